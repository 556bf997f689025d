//! Warnings about settings and commands that are accepted but contradictory or ineffective.
//!
//! They are not errors, because released links and lessons may contain them and must still open.

use crate::format::request_types::{received_type, recorded_kinds};
use crate::run::Run;
use sim::command::{ActorSelector, Command, LinkSelector};
use sim::lab::parameter::ParameterValue;
use sim::protocol::ActorCounts;
use sim::trace::Trace;
use sim::{ActorId, Parameters};

/// Returns warnings about settings that contradict or override each other, at the start of the run or after one of its `set`
/// commands.
pub fn setting_warnings(run: &Run) -> Vec<String> {
    let of = |parameters: &Parameters| {
        let own = run.lab().setting_warnings(parameters);
        // A lab's own note on a range says more than the general one.
        let mut notes = min_above_max_warnings(parameters);
        notes.retain(|(ids, _)| !own.iter().any(|note| ids.iter().all(|id| note.contains(id))));
        notes.into_iter().map(|(_, note)| note).chain(own).collect::<Vec<_>>()
    };
    let mut parameters = run.parameters.clone();
    let mut current = of(&parameters);
    let mut notes = current.clone();
    let commands = crate::run::enabled_commands(&run.commands);
    for together in commands.chunk_by(|a, b| a.at.at == b.at.at) {
        let mut set = |command: &Command| matches!(command, Command::Set { parameter, value } if parameters.set(parameter, value).is_ok());
        if together.iter().filter(|timed| set(&timed.command)).count() > 0 {
            let before = std::mem::replace(&mut current, of(&parameters));
            let new = current.iter().filter(|note| !before.contains(note));
            notes.extend(new.map(|note| format!("From {} onwards: {note}", together[0].at.at)));
        }
    }
    notes
}

/// Finds each pair of settings `X_min` and `X_max` whose minimum is above its maximum. For each pair, returns the two names as
/// users type them, and a warning.
fn min_above_max_warnings(parameters: &Parameters) -> Vec<([&'static str; 2], String)> {
    let inverted = |low: &'static sim::Parameter| {
        let (_, high) = parameters.find(&format!("{}_max", low.id.strip_suffix("_min")?)).ok()?;
        let (from, to) = (parameters.get(low.id)?, parameters.get(high.id)?);
        let is_inverted = match (from, to) {
            (ParameterValue::Span(from), ParameterValue::Span(to)) => from > to,
            (ParameterValue::Count(from), ParameterValue::Count(to)) => from > to,
            _ => false,
        };
        let (from, to) = (low.format_value(from), high.format_value(to));
        let [low, high] = [low.id, high.id];
        let note = format!("{low}={from} is greater than {high}={to}, so the run always uses {from}.");
        is_inverted.then_some(([low, high], note))
    };
    parameters.specs().iter().filter_map(inverted).collect()
}

/// Returns a warning if `command` cannot work as written, for example because it partitions a node from itself. Given a `trace`,
/// it also warns about a message type that has never been sent.
pub fn command_warning(run: &Run, command: &Command, trace: Option<&Trace>) -> Option<String> {
    let shared = |one: &[ActorSelector], other: &[ActorSelector]| {
        one.iter().find_map(|who| match who {
            ActorSelector::Actor(id) if other.contains(who) => Some(*id),
            _ => None,
        })
    };
    let to_itself = |id| {
        format!(
            "{id} is both the sender and the receiver, but its messages to itself do not cross the network."
        )
    };
    match command {
        Command::Partition { groups, .. } => {
            let mut pairs = groups
                .iter()
                .enumerate()
                .flat_map(|(at, one)| groups[..at].iter().map(move |other| (one, other)));
            let id = pairs.find_map(|(one, other)| shared(one, other))?;
            Some(format!(
                "{id} is on more than one side of the partition, but cannot be separated from itself."
            ))
        }
        Command::PartitionOneWay { from, to, .. } if from.len() == 1 && to.len() == 1 => {
            shared(from, to).map(to_itself)
        }
        Command::Link { links, .. } | Command::Hold(links) => match links {
            LinkSelector::Directed(ActorSelector::Actor(from), ActorSelector::Actor(to))
            | LinkSelector::Both(ActorSelector::Actor(from), ActorSelector::Actor(to)) => {
                (from == to).then(|| to_itself(*from))
            }
            _ => None,
        },
        Command::Drop(which)
        | Command::Deliver(which)
        | Command::Duplicate(which)
        | Command::DropNext { which, .. }
        | Command::Delay { which, .. }
        | Command::Tamper { which, .. } => {
            let (kind, trace) = (which.kind.as_deref()?, trace?);
            let sent = &trace.timeline.kinds;
            let others = if sent.is_empty() {
                String::new()
            } else {
                format!(
                    " The types sent so far are {}.",
                    sim::kit::join_as_prose_list(
                        sent.iter().map(|kind| received_type(kind, &run.parameters))
                    )
                )
            };
            let is_sent = recorded_kinds(kind).any(|kind| sent.contains(&kind));

            // The trace records a program's responses as `answer`, but a command may name their own type.
            let is_response = sent.contains(&"answer")
                && (kind == "error"
                    || kind.strip_suffix("_ok").is_some_and(|request| sent.contains(&request)));
            (!is_sent && !is_response)
                .then(|| format!("No message of type “{kind}” has been sent in this run.{others}"))
        }
        Command::LabCommand { words, .. } => {
            unknown_actor_warning(words, run.lab().population(&run.parameters))
        }
        _ => None,
    }
}

fn unknown_actor_warning(args: &[std::sync::Arc<str>], population: ActorCounts) -> Option<String> {
    args.iter().filter_map(|word| word.trim_start_matches('@').parse::<ActorId>().ok()).find_map(|id| {
        let (kind, letter, count) = match id.is_client() {
            true => ("client", 'c', population.clients),
            false => ("node", 'n', population.nodes.saturating_add(population.spares)),
        };
        (id.number() > count).then(|| format!("There is no {kind} {id}; the last one is {letter}{count}."))
    })
}

/// Returns all warnings about the settings and enabled commands of `run`. `trace` must cover the run to its end.
pub fn warnings_for_finished_run(run: &Run, trace: &Trace) -> Vec<String> {
    let commands = crate::run::enabled_commands(&run.commands);
    let on_commands = commands.iter().filter_map(|timed| {
        Some(format!(
            "{} {}: {}",
            timed.at,
            timed.command,
            command_warning(run, &timed.command, Some(trace))?
        ))
    });
    setting_warnings(run).into_iter().chain(on_commands).collect()
}
