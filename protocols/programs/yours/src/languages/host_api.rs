//! The interface between a program and its node: the functions it can call and the context of the current event.

pub use super::host::HOST_FUNCTION_ARITIES;
use super::host::HostEffect;
use serde_json::Value as Json;
use sim::prelude::*;

/// An action that a program asks its node to perform, such as sending a message, setting a timer or writing to disk.
#[derive(Clone, Debug)]
pub enum SideEffect {
    /// Sends a message to a node or a client.
    Send { to: ActorId, body: serde_json::Map<String, Json> },
    /// Starts or restarts a timer.
    Set { name: Arc<str>, after: Span },
    /// Cancels a timer.
    Cancel { name: Arc<str> },
    /// Writes a value to disk, without syncing it.
    Write { key: Arc<str>, value: Json },
    /// Makes all of the node's earlier disk writes durable, like fsync.
    Sync,
    /// Shows `text` on the run's timeline. A program requests this by calling `log`.
    Say { text: String },
}

/// A side effect, with the line of the program that caused it.
#[derive(Clone, Debug)]
pub struct SideEffectWithLine {
    pub line: u32,
    /// The side effect itself.
    pub deed: SideEffect,
}

/// What a program's handler can see of its node while it handles one event, and the side effects that it has requested so far.
#[derive(Clone, Debug)]
pub struct HandlerContext {
    /// The node that handles the event.
    pub me: ActorId,
    /// The number of nodes in the cluster.
    pub nodes: u16,
    /// The node's local time, in milliseconds.
    pub now: i64,
    /// The random number generator behind `random()`.
    pub draw: KeyedRng,
    /// The side effects that the program has requested so far, in order.
    pub done: Vec<SideEffectWithLine>,
    /// Whether the handler has called any host function, such as `send`. If it has not, what it computed cannot depend on which
    /// node ran it or on the time.
    pub was_used: bool,
}

/// The reference shown to learners: an example and a description of each handler and function.
pub const API_REFERENCE: &[(&str, &str)] = &[
    (
        "fn start(disk)",
        "Called when the node starts or restarts. “disk” is a map of the data that the node has stored.",
    ),
    (
        "fn request(r)",
        "Called for each client request. r.type is the request's type, and r.src is the client.",
    ),
    ("fn message(m)", "Called for each message from another node or a service. m.src is the sender."),
    ("fn timer(name)", "Called when the timer with this name fires."),
    ("this.seen = []", "“this” is the node's in-memory state, which is lost in a crash."),
    ("const WAIT = 100;", "Declare constants at the top level, outside any function."),
    (
        "reply(r, #{ value: 7 })",
        "Responds to a client's request. By default, the response's type is the request's type followed by _ok.",
    ),
    (
        "fail(r, 22, \"why\")",
        "Responds with a Maelstrom error code, such as 11 (temporarily unavailable), 20 (key does not exist) or \
         22 (precondition failed).",
    ),
    (
        "send(\"n2\", #{ type: \"hello\" })",
        "Sends a message to another node. The network may lose, delay or duplicate it.",
    ),
    (
        "send(\"seq-kv\", #{ type: \"read\", key: 1, msg_id: 7 })",
        "Calls a key-value service: lin-kv, seq-kv or lww-kv. They support read, write and cas. The response arrives in \
         message(m), with m.src set to the service's name and m.in_reply_to set to your msg_id.",
    ),
    (
        "set_timer(\"again\", 100)",
        "Calls timer(\"again\") after 100 milliseconds. Setting the same timer again restarts it.",
    ),
    ("cancel_timer(\"again\")", "Cancels the timer with this name."),
    (
        "write(\"key\", value)",
        "Writes a value to disk. The value may be lost in a crash until flush() has synced it.",
    ),
    (
        "disk_append(\"log\", entry)",
        "Appends an item to an array on disk, without writing the whole array again. Like write(), it needs a flush().",
    ),
    ("disk_truncate(\"log\", 5)", "Keeps only the first 5 items of an array on disk."),
    (
        "flush()",
        "Syncs all earlier writes to disk. Messages and responses sent after this call are held until the sync \
         finishes.",
    ),
    (
        "me()  nodes()  others()",
        "Return this node's ID, the IDs of all nodes, and the IDs of all other nodes.",
    ),
    (
        "now()  random(6)",
        "Return the time in milliseconds on this node's clock, and a random number from 0 to 5.",
    ),
    ("wall_clock()", WALL_CLOCK_DESCRIPTION),
    ("log(value)", "Shows a value on the timeline."),
    (
        "fn invariant_safe(cluster)",
        "A function whose name starts with invariant_ is checked after every event. “cluster” maps each running node's ID \
         to its state. Return false or throw to report a violation.",
    ),
];

const WALL_CLOCK_DESCRIPTION: &str =
    "Returns this node's time of day in milliseconds. Clock faults can make it jump in either direction.";

/// The names of host functions, such as `send`, each with an example call to show when a program passes the wrong arguments.
const HOST_FN_USAGE_EXAMPLES: &[(&str, &str)] = &[
    ("send", "send(\"n2\", #{ type: \"hello\" })"),
    ("reply", "reply(r, #{ value: 7 })"),
    ("fail", "fail(r, 22, \"why\")"),
    ("set_timer", "set_timer(\"again\", 100), in milliseconds"),
    ("cancel_timer", "cancel_timer(\"again\")"),
    ("write", "write(\"key\", value)"),
    ("disk_append", "disk_append(\"log\", entry)"),
    ("disk_truncate", "disk_truncate(\"log\", 5), with a length of at least 0"),
    ("random", "random(6): a number from 0 to 5"),
    ("log", "log(\"text\")"),
];

/// Returns the error text for a call that matches no function.
pub fn unknown_function_message(signature: &str) -> String {
    let name = signature.split([' ', '(']).next().unwrap_or_default();
    match HOST_FN_USAGE_EXAMPLES.iter().find(|(known, _)| *known == name) {
        Some((_, usage)) => format!("“{name}” is called like this: {usage}"),
        // An unset value is `()`, and typically surfaces as an operand.
        None if signature.trim_start_matches(name).trim_start_matches(" (").contains("()") => {
            format!(
                "“{name}” is given nothing: “()” is what was never set. Write “this.count ?? 0” for a default"
            )
        }
        None => format!("there is no function “{name}” that takes what it is given here"),
    }
}

pub(crate) fn to_side_effects_with_lines(effects: Vec<(u32, HostEffect)>) -> Vec<SideEffectWithLine> {
    let effects = effects.into_iter();
    effects.filter_map(|(line, it)| Some(SideEffectWithLine { line, deed: it.into_side_effect()? })).collect()
}
