//! One event of a Jepsen history: a map that says what happened to whom.

use crate::history::Outcome;

use super::error::{Cause, ReadError};
use super::source::Place;
use super::tape::{Item, Kind};

/// What an event does to its operation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Type {
    Invoke,
    Ok,
    Fail,
    #[default]
    Info,
}

impl Type {
    pub(crate) fn of(name: &str) -> Option<Self> {
        Some(match name {
            "invoke" => Type::Invoke,
            "ok" => Type::Ok,
            "fail" => Type::Fail,
            "info" => Type::Info,
            _ => return None,
        })
    }

    /// What an operation is after this event.
    pub(crate) fn outcome(self) -> Outcome {
        match self {
            Type::Invoke => Outcome::Open,
            Type::Ok => Outcome::Ok,
            Type::Fail => Outcome::Failed,
            Type::Info => Outcome::Unknown,
        }
    }
}

/// Who acts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Process<'t> {
    /// Nobody says.
    #[default]
    Missing,
    Number(i64),
    Name(&'t str),
    /// Whoever injects faults: no client.
    Nemesis,
}

/// An event as it stands in the file.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Event<'t> {
    pub line: u64,
    pub kind: Type,
    pub process: Process<'t>,
    /// Our own: the lane of the process.
    pub client: Option<Item<'t>>,
    pub function: Option<&'t str>,
    /// Porcupine's and our own.
    pub key: Option<Item<'t>>,
    pub value: Option<Item<'t>>,
    /// Our own: what was given, where `value` does not say it exactly.
    pub input: Option<Item<'t>>,
    /// Our own: what was returned.
    pub output: Option<Item<'t>>,
    /// Of consumers of logs: which logs were given to others meanwhile, or whether they are read anew.
    pub beside: Option<Item<'t>>,
    /// Whether Jepsen marked the operation as final: it ran after the faults had healed and the cluster had settled.
    pub is_final: bool,
    /// Our own: the guarantees that were expected to hold, in formats that have no header line.
    pub asked: Option<Item<'t>>,
    pub index: Option<i64>,
    pub time: Option<i64>,
}

/// What an event says, of what is read here.
const NAMES: [&str; 10] =
    ["type", "process", "f", "client", "key", "value", "input", "output", "index", "time"];

impl<'t> Event<'t> {
    /// Reads the map of an event.
    pub(crate) fn read(map: Item<'t>, place: Place) -> Result<Self, ReadError> {
        let wrong = |cause| Err(ReadError::at(place, cause));
        if map.kind() != Kind::Map {
            return wrong(Cause::NotAnEvent(map.shown()));
        }
        let mut kind = None;
        let mut event = Event { line: place.line, ..Event::default() };
        let mut said = 0_u32;
        for (name, item) in map.pairs() {
            if let Some(which) = name.name().and_then(|name| NAMES.iter().position(|known| *known == name)) {
                if said & (1 << which) != 0 {
                    return wrong(Cause::SaidTwice(NAMES[which].to_owned()));
                }
                said |= 1 << which;
            }
            match name.name() {
                Some("type") => match item.name().and_then(Type::of) {
                    Some(known) => kind = Some(known),
                    None => return wrong(Cause::BadType(item.shown())),
                },
                Some("process") => match process(item) {
                    Some(process) => event.process = process,
                    None => return wrong(Cause::BadProcess(item.shown())),
                },
                Some("f") => match item.name() {
                    Some(function) => event.function = Some(function),
                    None if item.is_nil() => {}
                    None => return wrong(Cause::BadFunction(item.shown())),
                },
                Some("client") => event.client = Some(item),
                Some("key") => event.key = Some(item),
                Some("value") => event.value = Some(item),
                Some("input") => event.input = Some(item),
                Some("output") => event.output = Some(item),
                Some(name @ ("rebalance-log" | "seek-to-beginning?")) if event.beside.is_some() => {
                    return wrong(Cause::SaidTwice(name.to_owned()));
                }
                Some("rebalance-log" | "seek-to-beginning?") => event.beside = Some(item),
                Some("final?" | "final") => event.is_final = item.name() == Some("true"),
                Some("potholes-asked") => event.asked = Some(item),
                Some("index") => event.index = item.int(),
                Some("time") => event.time = item.int(),
                _ => {}
            }
        }
        if event.process == Process::Missing {
            // Some clients log who asked as `client`, and no process beside it.
            event.process = event.client.take().and_then(process).unwrap_or(Process::Missing);
        }
        match kind {
            Some(kind) => Ok(Event { kind, ..event }),
            None => wrong(Cause::NoType),
        }
    }
}

fn process(item: Item<'_>) -> Option<Process<'_>> {
    Some(match (item.int(), item.name()) {
        _ if item.is_nil() => Process::Missing,
        (Some(number), _) => Process::Number(number),
        (_, Some("nemesis")) => Process::Nemesis,
        (_, Some(name)) => Process::Name(name),
        _ => return None,
    })
}
