//! Implements the `_host` calls of `potholes.py`, by recording the same effects as a Rhai program does.

use super::data::{as_text, charge_for_encoding, decode, encode, encode_for_disk};
use super::key_lists::KeyLists;
use super::outbox::Outbox;
use super::{ALARM_TIMER, Environment};
use crate::actors::message::Message;
use crate::actors::storage::{Storage, WriteKind, WriteRecord};
use crate::algorithms::Configured;
use crate::languages::host::{
    Clocks, HostEffect, MAX_EFFECTS_PER_EVENT, MAX_TIMER_DELAY_MS, NO_NODE_IN_INVARIANT, actor_id_value,
};
use crate::languages::host_api::HandlerContext;
use crate::languages::program::Program;
use crate::languages::rhai as lang;
use crate::languages::rhai::format_bytes;
use crate::languages::value_conversion::SerializableValue;
use python::{Error, Host, Location, Machine, Outside, Value};
use serde_json::{Map, Value as Json};
use sim::environment::groups::Groups;
use sim::prelude::*;
use text::shorten;

const MAX_LOGGED_CHARS: usize = 300;
const MAX_NAME_BYTES: usize = 1_000;
const STEPS_PER_EFFECT: u64 = 80;
/// The cost of a call that raises an exception. It may have looked at a huge argument first, and a loop can catch the exception.
const STEPS_PER_FAILED_CALL: u64 = 50_000;

/// Counts a node's calls of `flush`, which finish in order.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Syncs {
    pub started: i64,
    pub finished: i64,
    pub last_awaited: i64,
}

/// The host of a node during one event.
pub(super) struct PythonHost<'a> {
    context: &'a mut HandlerContext,
    clocks: Clocks,
    disk: &'a Storage,
    algorithm: Option<&'a Configured>,
    program: &'a Program,
    outbox: &'a mut Outbox,
    disk_keys: &'a mut KeyLists,
    max_value_bytes: u64,
    bytes_sent: u64,
    pub syncs: &'a mut Syncs,
    /// The effects requested so far, each with the line that caused it.
    pub effects: Vec<(u32, HostEffect)>,
    /// The timestamps that `logging` adds do not count.
    pub has_read_wall_clock: bool,
}

impl Host for PythonHost<'_> {
    fn print(&mut self, text: &str, at: Location<'_>) -> Result<(), Error> {
        let whole = text.trim_end();
        let text = shorten::to_fit(whole, MAX_LOGGED_CHARS).replace('\n', " ");
        let whole = (whole != text).then(|| whole.into());
        self.record(HostEffect::Log { text, whole }, at.line)
    }

    fn random(&mut self) -> u64 {
        self.context.draw.random()
    }

    fn wall_clock_ms(&self) -> i64 {
        self.clocks.wall_ms
    }

    fn call(
        &mut self,
        machine: &mut Machine,
        name: &str,
        args: &[Value],
        at: Location<'_>,
    ) -> Result<Value, Error> {
        let HandlerContext { me, nodes, .. } = *self.context;
        let names = self.program.python().map_or(&[][..], |program| &program.node_names);
        match (name, args) {
            ("me", _) => node_name(machine, names, me),
            ("nodes", _) => new_node_list(machine, names, nodes, None),
            ("others", _) => new_node_list(machine, names, nodes, Some(me)),
            ("groups", _) => {
                let plan = self.algorithm.map(Configured::group_plan).or(self.program.groups.as_ref().ok());
                new_group_dict(machine, &plan.map(|plan| plan.resolve(nodes)).unwrap_or_default(), false)
            }
            ("monotonic_ns", _) => {
                machine.note_dependence(Outside::Clock, at.line);
                Ok(Value::Int(self.clocks.monotonic_ns))
            }
            ("is_unknown_delay", &[ms]) => Ok(Value::Bool(is_unknown_delay(machine, ms))),
            ("wall_clock", _) => {
                machine.note_dependence(Outside::Clock, at.line);
                self.has_read_wall_clock = true;
                Ok(Value::Int(self.clocks.wall_ms))
            }
            ("setting" | "pothole", &[id]) => {
                let value = read_setting(machine, self.algorithm, id)?;
                let struck =
                    self.algorithm.filter(|_| name == "pothole" && matches!(value, Value::Bool(true)));
                if let Some((rule, explanation)) = struck.and_then(|it| it.strike(as_text(machine, id)?)) {
                    self.record(HostEffect::Pothole { rule, explanation }, at.line)?;
                }
                Ok(value)
            }
            ("watch_sync", [Value::Int(number)]) => {
                self.syncs.last_awaited = self.syncs.last_awaited.max(*number);
                Ok(Value::Bool(*number > self.syncs.finished))
            }
            ("flush", _) => {
                machine.charge_steps(STEPS_PER_EFFECT)?;
                self.record(HostEffect::Sync, at.line)?;
                self.syncs.started += 1;
                Ok(Value::Int(self.syncs.started))
            }
            _ => {
                let effect = self.effect(machine, name, args);
                machine.charge_steps(if effect.is_ok() {
                    STEPS_PER_EFFECT
                } else {
                    STEPS_PER_FAILED_CALL
                })?;
                self.record(effect?, at.line).map(|()| Value::None)
            }
        }
    }
}

impl<'a> PythonHost<'a> {
    pub fn new(
        Environment { context, clocks, limits, disk, algorithm, program }: Environment<'a>,
        syncs: &'a mut Syncs,
        outbox: &'a mut Outbox,
        disk_keys: &'a mut KeyLists,
    ) -> Self {
        Self {
            context,
            clocks,
            disk,
            algorithm,
            program,
            outbox,
            disk_keys,
            max_value_bytes: limits.max_value_bytes,
            bytes_sent: 0,
            has_read_wall_clock: false,
            syncs,
            effects: Vec::with_capacity(4),
        }
    }

    #[inline]
    fn record(&mut self, effect: HostEffect, line: u32) -> Result<(), Error> {
        if self.effects.len() >= MAX_EFFECTS_PER_EVENT {
            return Err(Error::limit(format!(
                "handling one event produced more than {MAX_EFFECTS_PER_EVENT} messages, timers, writes and lines of output"
            )));
        }
        self.effects.push((line, effect));
        Ok(())
    }

    fn effect(&mut self, machine: &mut Machine, name: &str, args: &[Value]) -> Result<HostEffect, Error> {
        let timer_name = |value| name_argument(machine, value, "a timer's name").map(Arc::<str>::from);
        Ok(match (name, args) {
            ("send", &[to, body])
                if let Some(to) = self.node_named(machine, to)
                    && let Some(packed) = self.outbox.message(machine, self.program, body)
                    && packed.1 <= self.max_value_bytes =>
            {
                self.send_packed(machine, to, packed)?
            }
            ("send", &[to, body]) => {
                let to = name_argument(machine, to, "the destination of a message")?.to_owned();
                let (body, bytes) = self.encode_body(machine, body)?;
                self.send(&to, body, bytes)?
            }
            ("reply", &[request, body]) => self.reply(machine, request, body)?,
            ("set_timer", &[name, ms]) if is_unknown_delay(machine, ms) => {
                HostEffect::SetTimer { name: timer_name(name)?, delay: Span::ZERO }
            }
            ("set_timer", &[name, ms]) => HostEffect::SetTimer { name: timer_name(name)?, delay: delay(ms)? },
            ("cancel_timer", &[name]) => HostEffect::CancelTimer { name: timer_name(name)? },
            ("wake_at", &[Value::Int(deadline)]) => {
                let nanos = deadline
                    .saturating_sub(self.clocks.monotonic_ns)
                    .clamp(0, MAX_TIMER_DELAY_MS * 1_000_000);
                HostEffect::SetTimer { name: ALARM_TIMER.into(), delay: Span(nanos.unsigned_abs()) }
            }
            ("wake_at", _) => HostEffect::CancelTimer { name: ALARM_TIMER.into() },
            ("write" | "disk_append", &[key, value]) => {
                let old =
                    as_text(machine, key).filter(|_| name == "write").and_then(|key| self.disk.get(key));
                let value = encode_for_disk(machine, value, old, self.disk_keys, self.max_value_bytes)?;
                write(
                    machine,
                    key,
                    value,
                    if name == "write" { WriteKind::Replace } else { WriteKind::Append },
                )?
            }
            ("disk_truncate", &[key, Value::Int(length @ 0..)]) => {
                write(machine, key, lang::Value::Unit, WriteKind::Truncate(length.unsigned_abs()))?
            }
            ("disk_truncate", _) => {
                return Err(value_error("disk_truncate() needs a length that is an int of at least 0"));
            }
            _ => return Err(type_error(format!("{name}() was called with the wrong arguments"))),
        })
    }

    fn encode_body(&self, machine: &mut Machine, body: Value) -> Result<(Map<String, Json>, u64), Error> {
        match encode(machine, body, self.max_value_bytes)? {
            (Json::Object(fields), bytes) => Ok((fields, bytes)),
            _ => Err(type_error(format!(
                "a message or a response must be a dict, not {}",
                machine.type_name(body)
            ))),
        }
    }

    fn node_named(&self, machine: &Machine, name: Value) -> Option<ActorId> {
        let id = match self.program.python()?.node_names.iter().zip(1..).find(|(known, _)| **known == name) {
            Some((_, number)) => ActorId::node(number),
            None => as_text(machine, name).filter(|text| text.starts_with('n'))?.parse().ok()?,
        };
        (id.is_node() && id.number() <= self.context.nodes).then_some(id)
    }

    fn send_packed(
        &mut self,
        machine: &mut Machine,
        to: ActorId,
        (message, size_bytes): (Message, u64),
    ) -> Result<HostEffect, Error> {
        charge_for_encoding(machine, size_bytes)?;
        self.count_bytes_sent(size_bytes)?;
        Ok(HostEffect::SendMessage { to, message, size_bytes })
    }

    fn count_bytes_sent(&mut self, size_bytes: u64) -> Result<(), Error> {
        self.bytes_sent += size_bytes;
        if self.bytes_sent > self.max_value_bytes {
            let limit = format_bytes(self.max_value_bytes);
            return Err(Error::limit(format!(
                "too many bytes sent. A handler may send at most {limit} per event"
            )));
        }
        Ok(())
    }

    fn send(&mut self, to: &str, body: Map<String, Json>, size_bytes: u64) -> Result<HostEffect, Error> {
        check_type(&body)?;
        self.count_bytes_sent(size_bytes)?;
        if let Some(name) = workload::MaelstromService::NAMES.into_iter().find(|name| *name == to) {
            return Ok(HostEffect::CallService { name, body, size_bytes });
        }
        let count = self.context.nodes;
        match to.parse::<ActorId>() {
            Ok(to) if to.is_client() || to.number() <= count => {
                Ok(HostEffect::Send { to, body, size_bytes, cached_body_value: None })
            }
            _ => Err(value_error(format!(
                "cannot send to “{}”, because the nodes are n1 to n{count}",
                shorten::to_fit(to, 40)
            ))),
        }
    }

    fn reply(&mut self, machine: &mut Machine, request: Value, body: Value) -> Result<HostEffect, Error> {
        let (mut sender, mut id, mut kind, mut steps) = (None, None, None, 0);
        for (key, value) in machine.entries(request).into_iter().flatten() {
            steps += 4;
            match machine.as_exact_str(key) {
                Some("src") => sender = Some(value),
                Some("msg_id") => id = Some(value),
                Some("type") => kind = Some(value),
                _ => {}
            }
        }
        machine.charge_steps(steps)?;
        let (Some(sender), Some(id)) = (sender, id) else {
            return Err(type_error(
                "the first argument of reply() or fail() must be a request, which is a dict with \"src\" and \"msg_id\". \
                 To respond to a plain message, call send(m[\"src\"], …)",
            ));
        };
        let kind = kind.map_or(Ok(""), |kind| name_argument(machine, kind, "a request's type"))?;
        let to = name_argument(machine, sender, "a request's \"src\"")?;
        // The ID 0 may be that of `topology`, whose response is not sent.
        if let Value::Int(id @ 1..) = id
            && let Some(to) = self.node_named(machine, sender)
            && let Some(packed) = self.outbox.response(machine, self.program, body, (kind, id))
            && packed.1 <= self.max_value_bytes
        {
            return self.send_packed(machine, to, packed);
        }
        let (to, default_type) = (to.to_owned(), [kind, "_ok"].concat());
        let (mut body, bytes) = self.encode_body(machine, body)?;
        let (id, id_bytes) = encode(machine, id, self.max_value_bytes)?;
        body.entry("type").or_insert(Json::String(default_type));
        body.insert("in_reply_to".to_owned(), id);
        // A response that is passed on still names its first sender.
        body.remove("src");
        self.send(&to, body, bytes + id_bytes)
    }
}

/// The host of code that runs on no node: the top level of the file, and invariants.
#[derive(Clone, Debug)]
pub(super) struct DetachedHost {
    /// The size of the cluster, which is not known at the top level.
    node_count: Option<u16>,
    groups: Arc<Groups>,
    draws: u64,
}

impl DetachedHost {
    pub fn at_top_level() -> Self {
        Self { node_count: None, groups: Arc::default(), draws: 0 }
    }

    pub fn for_invariants(node_count: u16, groups: Groups) -> Self {
        Self { node_count: Some(node_count), groups: Arc::new(groups), draws: 0 }
    }

    pub fn has_drawn_random_number(&self) -> bool {
        self.draws > 0
    }
}

impl Host for DetachedHost {
    fn print(&mut self, _: &str, _: Location<'_>) -> Result<(), Error> {
        Ok(())
    }

    fn random(&mut self) -> u64 {
        self.draws += 1;
        sim::trace::digest::hash_of(&self.draws)
    }

    fn call(
        &mut self,
        machine: &mut Machine,
        name: &str,
        _: &[Value],
        _: Location<'_>,
    ) -> Result<Value, Error> {
        let text = match self.node_count {
            Some(count) if name == "nodes" => return new_node_list(machine, &[], count, None),
            Some(_) if name == "groups" => return new_group_dict(machine, &self.groups, false),
            Some(_) => NO_NODE_IN_INVARIANT,
            None => {
                "no node is running at the top level of the file. Move this call into start() or another handler"
            }
        };
        Err(Error::exception("RuntimeError", text))
    }
}

/// Reads a setting or a pothole's switch of a textbook algorithm.
pub(super) fn read_setting(
    machine: &mut Machine,
    algorithm: Option<&Configured>,
    id: Value,
) -> Result<Value, Error> {
    let id = name_argument(machine, id, "the name of a setting or a pothole")?;
    let Some(value) = algorithm.and_then(|it| it.setting(id)) else {
        let id = shorten::to_fit(id, 40);
        machine.charge_steps(STEPS_PER_FAILED_CALL)?;
        return Err(value_error(format!(
            "this lab gives programs no setting or pothole named “{id}”. Run a textbook algorithm in its own lab"
        )));
    };
    decode(machine, &value)
}

fn check_type(body: &Map<String, Json>) -> Result<(), Error> {
    if body.get("type").is_some_and(Json::is_string) {
        return Ok(());
    }
    Err(type_error("a message needs a \"type\" that is a string, as in {\"type\": \"hello\"}"))
}

/// `names` has the strings for the first nodes.
pub(super) fn node_name(machine: &mut Machine, names: &[Value], id: ActorId) -> Result<Value, Error> {
    match names.get(usize::from(id.number()) - 1) {
        Some(name) => Ok(*name),
        None => machine.new_str(actor_id_value(id).as_str().unwrap_or_default()),
    }
}

pub(super) fn new_node_list(
    machine: &mut Machine,
    names: &[Value],
    count: u16,
    except: Option<ActorId>,
) -> Result<Value, Error> {
    let mut ids = Vec::with_capacity(count.into());
    for id in (1..=count).map(ActorId::node).filter(|id| Some(*id) != except) {
        ids.push(node_name(machine, names, id)?);
    }
    machine.new_list(ids)
}

/// Maps each group's name to the list of its members.
pub(super) fn new_group_dict(
    machine: &mut Machine,
    groups: &Groups,
    only_replicated: bool,
) -> Result<Value, Error> {
    let mut entries = Vec::new();
    for group in groups.iter().filter(|group| group.is_replicated || !only_replicated) {
        let members =
            group.members.iter().map(|node| node_name(machine, &[], *node)).collect::<Result<_, _>>()?;
        entries.push((machine.new_str(&group.name)?, machine.new_list(members)?));
    }
    machine.new_dict(&entries)
}

/// Reads an argument that names something. `what` describes it in errors.
fn name_argument<'a>(machine: &'a Machine, value: Value, what: &str) -> Result<&'a str, Error> {
    match as_text(machine, value) {
        Some(text) if text.len() <= MAX_NAME_BYTES => Ok(text),
        Some(_) => Err(value_error(format!("{what} can be at most {MAX_NAME_BYTES} bytes long"))),
        None => Err(type_error(format!("{what} must be a string, not {}", machine.type_name(value)))),
    }
}

/// Whether `ms` is an unknown number whose every value is a valid delay.
fn is_unknown_delay(machine: &Machine, ms: Value) -> bool {
    machine.unknown_range(ms).is_some_and(|(low, high)| low >= 0.0 && high <= MAX_TIMER_DELAY_MS as f64)
}

fn delay(ms: Value) -> Result<Span, Error> {
    match ms {
        Value::Int(ms @ 0..=MAX_TIMER_DELAY_MS) => Ok(Span::millis(ms.unsigned_abs())),
        Value::Float(ms) if (0.0..=MAX_TIMER_DELAY_MS as f64).contains(&ms) => Ok(Span((ms * 1e6) as u64)),
        _ => Err(value_error(format!("a delay must be 0 to {MAX_TIMER_DELAY_MS} milliseconds"))),
    }
}

fn write(machine: &Machine, key: Value, value: lang::Value, kind: WriteKind) -> Result<HostEffect, Error> {
    let key = name_argument(machine, key, "a key on disk")?.into();
    Ok(HostEffect::Write(WriteRecord { key, value: SerializableValue(value), kind }))
}

fn type_error(text: impl Into<String>) -> Error {
    Error::exception("TypeError", text)
}

fn value_error(text: impl Into<String>) -> Error {
    Error::exception("ValueError", text)
}
