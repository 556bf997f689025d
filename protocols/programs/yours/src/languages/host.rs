//! Implements the functions that [`super::host_api::API_REFERENCE`] lists.

use super::host_api::{HandlerContext, SideEffect};
use super::rhai::{
    EvalResult, Host, Map, ResourceMeter, Value, format_bytes, limit_exceeded_error, throw_text,
};
use super::value_conversion::{SerializableValue, describe_value, to_json};
use crate::actors::storage::{WriteKind, WriteRecord};
use rhai::Position;
use serde_json::Value as Json;
use sim::prelude::*;
use text::shorten;

/// A message's fields, as JSON.
type MessageBody = serde_json::Map<String, Json>;

/// The maximum number of messages, timer changes, disk operations and output lines that handling one event may produce.
pub(crate) const MAX_EFFECTS_PER_EVENT: usize = 1_000;
/// The maximum timer delay in milliseconds (one hour).
pub(crate) const MAX_TIMER_DELAY_MS: i64 = 3_600_000;
/// The longest line that `print` writes, in characters.
const MAX_PRINTED_CHARS: usize = 2_000;
/// Sending this many bytes of a message costs one step of the program's computation budget, to cover converting, hashing and
/// delivering them.
const SENT_BYTES_PER_BUDGET_STEP: u64 = 16;

/// The name and argument count of each function through which a program uses its node, such as `send` and `set_timer`.
pub const HOST_FUNCTION_ARITIES: [(&str, usize); 18] = [
    ("send", 2),
    ("reply", 1),
    ("reply", 2),
    ("fail", 3),
    ("set_timer", 2),
    ("cancel_timer", 1),
    ("write", 2),
    ("disk_append", 2),
    ("disk_truncate", 2),
    ("flush", 0),
    ("log", 1),
    ("sleep", 1),
    ("me", 0),
    ("now", 0),
    ("wall_clock", 0),
    ("nodes", 0),
    ("others", 0),
    ("random", 1),
];

/// What a correct wall clock reads at the start of a run, in milliseconds of Unix time.
const WALL_CLOCK_START_MS: i64 = 1_750_000_000_000;

/// The readings of a node's clocks during one event.
#[derive(Clone, Copy)]
pub(crate) struct Clocks {
    pub monotonic_ns: i64,
    pub wall_ms: i64,
}

impl Clocks {
    pub fn read(context: &crate::Context<'_>) -> Self {
        let wall_ns = i64::try_from(context.wall_clock().signed_nanos()).unwrap_or(i64::MAX);
        Self {
            monotonic_ns: i64::try_from(context.monotonic_time().0).unwrap_or(i64::MAX),
            wall_ms: WALL_CLOCK_START_MS + wall_ns.div_euclid(1_000_000),
        }
    }
}

/// The host of an invariant, which runs on no node and can only ask for `nodes()`.
pub(crate) struct InvariantHost {
    pub node_count: u16,
}

impl Host for InvariantHost {
    fn call(
        &mut self,
        name: &str,
        args: &[Value],
        _: Position,
        meter: &mut ResourceMeter,
    ) -> Option<EvalResult> {
        let nodes = (1..=self.node_count).map(ActorId::node).map(actor_id_value);
        match (name, args.len()) {
            ("nodes", 0) => Some(meter.charge_steps(30).map(|()| nodes.collect::<Vec<_>>().into())),
            ("log" | "print", 1) => Some(Ok(Value::Unit)),
            // Throwing would count as a violation.
            call => HOST_FUNCTION_ARITIES
                .contains(&call)
                .then(|| limit_exceeded_error(NO_NODE_IN_INVARIANT.to_owned())),
        }
    }
}

pub(crate) const NO_NODE_IN_INVARIANT: &str =
    "an invariant does not run on a node, so nodes() is the only Potholes function that it can call";

/// A side effect of a program. Effects are recorded, and applied in order when the handler returns.
pub(crate) enum HostEffect {
    /// A textbook algorithm's planted bug has struck, in this rule of its card.
    Pothole {
        rule: &'static str,
        explanation: &'static str,
    },
    Send {
        to: ActorId,
        body: MessageBody,
        size_bytes: u64,
        cached_body_value: Option<Value>,
    },
    /// Like `Send`, with a message that has already been built.
    SendMessage {
        to: ActorId,
        message: crate::actors::message::Message,
        size_bytes: u64,
    },
    CallService {
        name: &'static str,
        body: MessageBody,
        size_bytes: u64,
    },
    SetTimer {
        name: Arc<str>,
        delay: Span,
    },
    CancelTimer {
        name: Arc<str>,
    },
    Write(WriteRecord),
    Sync,
    Log {
        /// The line for the trace, which may be cut short.
        text: String,
        /// What was logged, if `text` may not show all of it.
        whole: Option<Value>,
    },
    Print(String),
}

impl HostEffect {
    /// Converts the effect to the public [`SideEffect`]. Returns `None` for effects that it cannot represent: `print`,
    /// `disk_append`, `disk_truncate` and calls to a service.
    pub fn into_side_effect(self) -> Option<SideEffect> {
        Some(match self {
            HostEffect::Send { to, body, .. } => SideEffect::Send { to, body },
            HostEffect::SendMessage { to, message, .. } => {
                SideEffect::Send { to, body: message.fields().clone() }
            }
            HostEffect::SetTimer { name, delay } => SideEffect::Set { name, after: delay },
            HostEffect::CancelTimer { name } => SideEffect::Cancel { name },
            HostEffect::Write(WriteRecord { key, value, kind: WriteKind::Replace }) => {
                SideEffect::Write { key, value: to_json(&value.0).unwrap_or_default() }
            }
            HostEffect::Sync => SideEffect::Sync,
            HostEffect::Log { text, .. } => SideEffect::Say { text },
            HostEffect::Write(_)
            | HostEffect::Print(_)
            | HostEffect::Pothole { .. }
            | HostEffect::CallService { .. } => return None,
        })
    }
}

/// Implements a program's calls to its node during one event, and collects their effects.
pub(crate) struct NodeHost<'a> {
    /// The current event's context, or `None` while the program's top-level statements run.
    event_context: Option<&'a mut HandlerContext>,
    /// The effects requested so far, in order, each with the number of the program line that caused it.
    pub effects: Vec<(u32, HostEffect)>,
    bytes_sent: u64,
    wall_ms: i64,
    pub has_read_wall_clock: bool,
}

impl Host for NodeHost<'_> {
    fn call(
        &mut self,
        name: &str,
        args: &[Value],
        at: Position,
        meter: &mut ResourceMeter,
    ) -> Option<EvalResult> {
        use Value::{Int, Str};
        let effect = match (name, args) {
            ("me", []) => return Some(self.require_context(meter, 8).map(|turn| actor_id_value(turn.me))),
            ("now", []) => return Some(self.require_context(meter, 1).map(|turn| Int(turn.now))),
            ("wall_clock", []) => {
                self.has_read_wall_clock = true;
                let reading = Int(self.wall_ms);
                return Some(self.require_context(meter, 1).map(|_| reading));
            }
            ("nodes" | "others", []) => return Some(self.node_names(name == "nodes", meter)),
            ("random", [Int(upper_bound)]) => return Some(self.random_below(*upper_bound, meter)),
            ("send", [Str(to), message @ Value::Map(_)]) => self.build_send_effect(to, message, meter),
            ("reply", [Value::Map(request)]) => {
                self.build_reply_effect(request, &Map::default().into(), meter)
            }
            ("reply", [Value::Map(request), body @ Value::Map(_)]) => {
                self.build_reply_effect(request, body, meter)
            }
            ("fail", [Value::Map(request), code @ Int(_), text @ Str(_)]) => {
                let fields = [("code", code.clone()), ("text", text.clone()), ("type", "error".into())];
                self.build_reply_effect(request, &Map::from_fields(fields).into(), meter)
            }
            ("set_timer", [Str(name), Int(after @ 0..=MAX_TIMER_DELAY_MS)]) => copy_name_metered(name, meter)
                .map(|name| HostEffect::SetTimer { name, delay: Span::millis(after.unsigned_abs()) }),
            ("set_timer", [Str(_), Int(after)]) => {
                throw_text(&format!("a timer waits 0 to {MAX_TIMER_DELAY_MS} milliseconds, not {after}"))
            }
            ("cancel_timer", [Str(name)]) => {
                copy_name_metered(name, meter).map(|name| HostEffect::CancelTimer { name })
            }
            ("write", [Str(key), value]) => build_write_effect(key, value, WriteKind::Replace, meter),
            ("disk_append", [Str(key), item]) => build_write_effect(key, item, WriteKind::Append, meter),
            ("disk_truncate", [Str(key), Int(length @ 0..)]) => {
                build_write_effect(key, &Value::Unit, WriteKind::Truncate(length.unsigned_abs()), meter)
            }
            ("flush", []) => Ok(HostEffect::Sync),
            ("log", [value]) => meter
                .charge_steps(50)
                .map(|()| HostEffect::Log { text: describe_value(value), whole: Some(value.clone()) }),
            ("print", [_]) if self.event_context.is_none() => return Some(Ok(Value::Unit)),
            ("print", [Str(text)]) => {
                meter.charge_steps(200).map(|()| HostEffect::Print(shorten::to_fit(text, MAX_PRINTED_CHARS)))
            }
            ("sleep", [Int(_)]) => throw_text(
                "a node does not sleep: call set_timer(\"again\", 100), and continue in fn timer(name)",
            ),
            _ => return None,
        };
        Some(effect.and_then(|effect| self.record_effect(effect, at, meter)))
    }
}

impl<'a> NodeHost<'a> {
    pub fn new(event_context: Option<&'a mut HandlerContext>) -> Self {
        let wall_ms = WALL_CLOCK_START_MS.saturating_add(event_context.as_ref().map_or(0, |turn| turn.now));
        Self { event_context, effects: Vec::new(), bytes_sent: 0, wall_ms, has_read_wall_clock: false }
    }

    /// Sets the wall clock, which otherwise agrees with the monotonic clock.
    pub fn with_clocks(self, clocks: Clocks) -> Self {
        Self { wall_ms: clocks.wall_ms, ..self }
    }

    fn require_context(
        &mut self,
        meter: &mut ResourceMeter,
        steps_to_charge: u64,
    ) -> EvalResult<&mut HandlerContext> {
        meter.charge_steps(steps_to_charge)?;
        let Some(turn) = self.event_context.as_deref_mut() else {
            return throw_text("outside of functions there is no node that could do this");
        };
        turn.was_used = true;
        Ok(turn)
    }

    fn record_effect(&mut self, effect: HostEffect, at: Position, meter: &mut ResourceMeter) -> EvalResult {
        self.require_context(meter, 20)?;
        if self.effects.len() >= MAX_EFFECTS_PER_EVENT {
            return limit_exceeded_error(format!(
                "more than {MAX_EFFECTS_PER_EVENT} messages, timers, writes and lines of output for one event"
            ));
        }
        let line = at.line().and_then(|line| u32::try_from(line).ok()).unwrap_or_default();
        self.effects.push((line, effect));
        Ok(Value::Unit)
    }

    fn node_names(&mut self, includes_this_node: bool, meter: &mut ResourceMeter) -> EvalResult {
        let turn = self.require_context(meter, 30)?;
        let nodes = (1..=turn.nodes).map(ActorId::node).filter(|node| includes_this_node || *node != turn.me);
        Ok(nodes.map(actor_id_value).collect::<Vec<_>>().into())
    }

    fn random_below(&mut self, upper_bound: i64, meter: &mut ResourceMeter) -> EvalResult {
        if upper_bound < 1 {
            return throw_text("random(6) is a number from 0 to 5: give it at least 1");
        }
        Ok(Value::Int(self.require_context(meter, 2)?.draw.random_range(0..upper_bound)))
    }

    /// Converts a message, or one of its fields, to JSON. Charges `meter` for the work, and counts the bytes against the event's
    /// limit on bytes sent.
    fn serialize_metered(&mut self, value: &Value, meter: &mut ResourceMeter) -> EvalResult<Json> {
        let bytes = value.size().bytes;
        self.bytes_sent += bytes;
        let limit = meter.limits().max_value_bytes;
        if self.bytes_sent > limit {
            let limit = format_bytes(limit);
            return limit_exceeded_error(format!("too many bytes sent: one event may send at most {limit}"));
        }
        meter.charge_steps(bytes / SENT_BYTES_PER_BUDGET_STEP)?;
        to_json(value).or_else(|reason| throw_text(&reason))
    }

    fn serialize_body(&mut self, message: &Value, meter: &mut ResourceMeter) -> EvalResult<MessageBody> {
        match self.serialize_metered(message, meter)? {
            Json::Object(body) => Ok(body),
            _ => throw_text("a message is a map: #{ type: \"hello\" }"),
        }
    }

    fn build_send_effect(
        &mut self,
        to: &str,
        message: &Value,
        meter: &mut ResourceMeter,
    ) -> EvalResult<HostEffect> {
        let count = self.require_context(meter, 1)?.nodes;
        let size_bytes = message.size().bytes;
        if let Some(name) = workload::MaelstromService::NAMES.into_iter().find(|name| *name == to) {
            let body = self.serialize_body_requiring_type(message, meter)?;
            return Ok(HostEffect::CallService { name, body, size_bytes });
        }
        let exists = |id: &ActorId| id.is_client() || id.number() <= count;
        let Some(to) = to.parse::<ActorId>().ok().filter(exists) else {
            let to = shorten::to_fit(to, 40);
            return throw_text(&format!("there is no “{to}”: nodes are n1 to n{count}"));
        };
        let cached_value = to.is_node().then(|| message.clone());
        let body = self.serialize_body_requiring_type(message, meter)?;
        Ok(HostEffect::Send { to, body, size_bytes, cached_body_value: cached_value })
    }

    fn serialize_body_requiring_type(
        &mut self,
        message: &Value,
        meter: &mut ResourceMeter,
    ) -> EvalResult<MessageBody> {
        let body = self.serialize_body(message, meter)?;
        if !body.get("type").is_some_and(Json::is_string) {
            return throw_text("a message says what it is: #{ type: \"hello\" }");
        }
        Ok(body)
    }

    /// Builds the effect that sends `response` to the sender of `request`. A response without a `type` gets the request's type
    /// plus `_ok`, such as `read_ok`.
    fn build_reply_effect(
        &mut self,
        request: &Map,
        response: &Value,
        meter: &mut ResourceMeter,
    ) -> EvalResult<HostEffect> {
        let text = |name: &str| request.get(name).and_then(Value::as_str);
        let sender = text("src").and_then(|src| src.parse::<ActorId>().ok());
        let (Some(to), Some(id)) = (sender, request.get("msg_id")) else {
            return throw_text("this is no request: reply(r, …) takes what request(r) was given");
        };
        let before = self.bytes_sent;
        let mut body = self.serialize_body(response, meter)?;
        if !body.contains_key("type") {
            let kind = format!("{}_ok", text("type").unwrap_or_default());
            body.insert("type".to_owned(), self.serialize_metered(&kind.as_str().into(), meter)?);
        }
        body.insert("in_reply_to".to_owned(), self.serialize_metered(id, meter)?);
        Ok(HostEffect::Send { to, body, size_bytes: self.bytes_sent - before, cached_body_value: None })
    }
}

/// Converts an actor's ID to a script string such as `"n1"`. Node IDs come from a table instead of being formatted, because
/// programs ask for them in nearly every event.
pub(crate) fn actor_id_value(actor: ActorId) -> Value {
    common_actor_name(actor).map_or_else(|| actor.to_string().as_str().into(), Value::from)
}

pub(crate) const NODE_NAMES: [&str; 9] = ["n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9"];
pub(crate) const CLIENT_NAMES: [&str; 9] = ["c1", "c2", "c3", "c4", "c5", "c6", "c7", "c8", "c9"];

fn common_actor_name(actor: ActorId) -> Option<&'static str> {
    let names = if actor.is_node() { &NODE_NAMES } else { &CLIENT_NAMES };
    names.get(usize::from(actor.number()).wrapping_sub(1)).copied()
}

/// Copies the name of a timer or a disk key. Charges `meter` in proportion to the name's length, because it may later be compared
/// with up to a hundred other names.
fn copy_name_metered(name: &str, meter: &mut ResourceMeter) -> EvalResult<Arc<str>> {
    meter.charge_steps(name.len() as u64 / 4)?;
    Ok(name.into())
}

fn build_write_effect(
    key: &str,
    value: &Value,
    kind: WriteKind,
    meter: &mut ResourceMeter,
) -> EvalResult<HostEffect> {
    if value.size().unserializable_count > 0 {
        return throw_text("only numbers, strings, arrays and maps can be written");
    }
    // The disk keeps a copy, and compares it with the previous one.
    meter.charge_copy(value)?;
    meter.charge_steps(value.size().bytes / 256)?;
    let key = copy_name_metered(key, meter)?;
    let value = SerializableValue(value.with_chars_as_strings(meter)?);
    Ok(HostEffect::Write(WriteRecord { key, value, kind }))
}
