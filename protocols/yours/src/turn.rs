//! What a program may do while it handles an event. It is written down and done when the handler is over, in order.

use super::data;
use rhai::{Array, Dynamic, Engine, EvalAltResult, ImmutableString, Map, NativeCallContext, Position};
use serde_json::Value as Json;
use sim::rand::RngExt;
use sim::random::Draw;
use sim::{ActorId, Span};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Things that a program may do for one event.
const MOST: usize = 1_000;
/// The longest a timer waits, in milliseconds: an hour.
const LATEST: i64 = 3_600_000;

type Wrong = Box<EvalAltResult>;

/// One thing a program does.
#[derive(Clone, Debug)]
pub enum Deed {
    Send { to: ActorId, body: serde_json::Map<String, Json> },
    Set { name: Arc<str>, after: Span },
    Cancel { name: Arc<str> },
    Write { key: Arc<str>, value: Json },
    Sync,
    Say { text: String },
}

/// A deed, and the line that did it.
#[derive(Clone, Debug)]
pub struct Done {
    pub line: u32,
    pub deed: Deed,
}

/// What a program knows while it handles an event, and what it has done so far.
#[derive(Clone, Debug)]
pub struct Turn {
    pub me: ActorId,
    pub nodes: u16,
    /// By its own clock, in milliseconds.
    pub now: i64,
    pub draw: Draw,
    pub done: Vec<Done>,
    /// Whether the program has asked or done anything here. Until it has, it cannot tell one node or moment from another.
    pub was_used: bool,
}

/// How the functions below find the turn they belong to.
#[derive(Clone)]
pub struct Tag(pub Arc<Mutex<Turn>>);

/// What a program is made of, for its reader.
pub const WORDS: &[(&str, &str)] = &[
    ("fn start(disk)", "The node starts, the first time or after a crash. “disk” is what it kept."),
    ("fn request(r)", "A client asks. r.type says what, r.src who."),
    ("fn message(m)", "Another node sent this: m.src says which."),
    ("fn timer(name)", "The time of that timer is up."),
    ("this.seen = []", "What a node remembers. A crash takes it away."),
    ("const WAIT = 100;", "What never changes stands outside of functions."),
    (
        "reply(r, #{ value: 7 })",
        "Answers a client. Its type is that of the request with _ok, unless you say another.",
    ),
    (
        "fail(r, 22, \"why\")",
        "Refuses, with one of Maelstrom's codes: 11 not now, 20 no such key, 22 not as expected.",
    ),
    ("send(\"n2\", #{ type: \"hello\" })", "Sends a message. It may be lost, late, or arrive twice."),
    (
        "set_timer(\"again\", 100)",
        "Has timer(\"again\") called in so many milliseconds. Set again, it begins anew.",
    ),
    ("cancel_timer(\"again\")", "No longer."),
    (
        "write(\"key\", value)",
        "Writes to the disk. It is sure to be there after a crash only once that is synced.",
    ),
    ("flush()", "What is sent after this leaves when the disk has kept all that was written before."),
    ("me()  nodes()  others()", "This node's name; all names; all but this one's."),
    ("now()  random(6)", "Milliseconds by this node's clock; a number from 0 to 5."),
    ("log(value)", "Says something on the time line."),
];

/// What each function looks like, for who calls it with something else.
const USAGE: &[(&str, &str)] = &[
    ("send", "send(\"n2\", #{ type: \"hello\" })"),
    ("reply", "reply(r, #{ value: 7 })"),
    ("fail", "fail(r, 22, \"why\")"),
    ("set_timer", "set_timer(\"again\", 100), in milliseconds"),
    ("cancel_timer", "cancel_timer(\"again\")"),
    ("write", "write(\"key\", value)"),
    ("random", "random(6): a number from 0 to 5"),
    ("log", "log(\"text\")"),
];

/// What to say where nothing takes a call like this.
pub fn no_such_function(signature: &str) -> String {
    let name = signature.split([' ', '(']).next().unwrap_or_default();
    match USAGE.iter().find(|(known, _)| *known == name) {
        Some((_, usage)) => format!("“{name}” is called like this: {usage}"),
        // What was never set is nothing, and it shows where somebody calculates with it.
        None if signature.contains("()") => {
            format!(
                "“{name}” is given nothing: “()” is what was never set. Write “this.count ?? 0” for a default"
            )
        }
        None => format!("there is no function “{name}” that takes what it is given here"),
    }
}

fn wrong(text: impl Into<String>, context: &NativeCallContext<'_>) -> Wrong {
    EvalAltResult::ErrorRuntime(Dynamic::from(text.into()), context.call_position()).into()
}

fn with<T>(context: &NativeCallContext<'_>, read: impl FnOnce(&mut Turn) -> T) -> Result<T, Wrong> {
    let tag = context.tag().and_then(|tag| tag.read_lock::<Tag>().map(|tag| tag.clone()));
    let Some(Tag(turn)) = tag else {
        return Err(wrong("outside of functions there is no node that could do this", context));
    };
    let mut turn: MutexGuard<'_, Turn> = turn.lock().unwrap_or_else(PoisonError::into_inner);
    turn.was_used = true;
    Ok(read(&mut turn))
}

fn act(context: &NativeCallContext<'_>, deed: Deed) -> Result<(), Wrong> {
    let line = line(context.call_position());
    let is_room = with(context, |turn| {
        let is_room = turn.done.len() < MOST;
        if is_room {
            turn.done.push(Done { line, deed });
        }
        is_room
    })?;
    if is_room {
        Ok(())
    } else {
        Err(wrong(format!("more than {MOST} messages, timers and writes for one event"), context))
    }
}

fn line(position: Position) -> u32 {
    position.line().and_then(|line| u32::try_from(line).ok()).unwrap_or_default()
}

fn body(map: &Map, context: &NativeCallContext<'_>) -> Result<serde_json::Map<String, Json>, Wrong> {
    let entry = |(key, value): (&_, &Dynamic)| Ok((ToString::to_string(key), data::to_json(value)?));
    map.iter().map(entry).collect::<Result<_, String>>().map_err(|why| wrong(why, context))
}

fn send(context: NativeCallContext<'_>, to: ImmutableString, message: Map) -> Result<(), Wrong> {
    let count = with(&context, |turn| turn.nodes)?;
    let known = |id: &ActorId| id.is_client() || id.number() <= count;
    let Some(to) = to.parse::<ActorId>().ok().filter(known) else {
        return Err(wrong(format!("there is no “{to}”: nodes are n1 to n{count}"), &context));
    };
    let body = body(&message, &context)?;
    if !body.get("type").is_some_and(Json::is_string) {
        return Err(wrong("a message says what it is: #{ type: \"hello\" }", &context));
    }
    act(&context, Deed::Send { to, body })
}

/// To whoever sent the request. Unless it says otherwise, the answer to `read` is a `read_ok`.
fn reply(context: NativeCallContext<'_>, request: Map, answer: Map) -> Result<(), Wrong> {
    let text = |name: &str| request.get(name).and_then(|value| value.clone().into_immutable_string().ok());
    let to = text("src").and_then(|src| src.parse::<ActorId>().ok());
    let (Some(to), Some(number)) = (to, request.get("msg_id")) else {
        return Err(wrong("this is no request: reply(r, …) takes what request(r) was given", &context));
    };
    let mut body = body(&answer, &context)?;
    let kind = text("type").unwrap_or_default();
    body.entry("type").or_insert_with(|| format!("{kind}_ok").into());
    body.insert("in_reply_to".to_owned(), data::to_json(number).unwrap_or_default());
    act(&context, Deed::Send { to, body })
}

fn fail(context: NativeCallContext<'_>, request: Map, code: i64, text: ImmutableString) -> Result<(), Wrong> {
    let answer = [("type", "error".into()), ("code", code.into()), ("text", text.into())];
    reply(
        context,
        request,
        answer.into_iter().map(|(key, value): (&str, Dynamic)| (key.into(), value)).collect(),
    )
}

/// Everything a program can call, besides what belongs to its language.
pub fn register(engine: &mut Engine) {
    engine.register_fn("send", send);
    engine.register_fn("reply", reply);
    engine.register_fn("reply", |context: NativeCallContext<'_>, request: Map| {
        reply(context, request, Map::new())
    });
    engine.register_fn("fail", fail);
    engine.register_fn("set_timer", |context: NativeCallContext<'_>, name: ImmutableString, after: i64| {
        if !(0..=LATEST).contains(&after) {
            return Err(wrong(format!("a timer waits 0 to {LATEST} milliseconds, not {after}"), &context));
        }
        let after = Span::millis(after.unsigned_abs());
        act(&context, Deed::Set { name: name.as_str().into(), after })
    });
    engine.register_fn("cancel_timer", |context: NativeCallContext<'_>, name: ImmutableString| {
        act(&context, Deed::Cancel { name: name.as_str().into() })
    });
    engine.register_fn("write", |context: NativeCallContext<'_>, key: ImmutableString, value: Dynamic| {
        let value = data::to_json(&value).map_err(|why| wrong(why, &context))?;
        act(&context, Deed::Write { key: key.as_str().into(), value })
    });
    engine.register_fn("flush", |context: NativeCallContext<'_>| act(&context, Deed::Sync));
    engine.register_fn("log", |context: NativeCallContext<'_>, value: Dynamic| {
        act(&context, Deed::Say { text: data::told(&value) })
    });
    // In the place of Rhai's own, which would stop the whole workbench for real seconds.
    engine.register_fn("sleep", |context: NativeCallContext<'_>, _: i64| -> Result<(), Wrong> {
        Err(wrong("a node does not sleep: set_timer(\"again\", 100), and go on in fn timer(name)", &context))
    });
    engine.register_fn("me", |context: NativeCallContext<'_>| with(&context, |turn| turn.me.to_string()));
    engine.register_fn("now", |context: NativeCallContext<'_>| with(&context, |turn| turn.now));
    engine.register_fn("nodes", |context: NativeCallContext<'_>| with(&context, |turn| named(turn, None)));
    engine.register_fn("others", |context: NativeCallContext<'_>| {
        with(&context, |turn| named(turn, Some(turn.me)))
    });
    engine.register_fn("random", |context: NativeCallContext<'_>, below: i64| {
        if below < 1 {
            return Err(wrong("random(6) is a number from 0 to 5: give it at least 1", &context));
        }
        with(&context, |turn| turn.draw.random_range(0..below))
    });
}

fn named(turn: &Turn, but: Option<ActorId>) -> Array {
    let all = (1..=turn.nodes).map(ActorId::node).filter(|node| Some(*node) != but);
    all.map(|node| node.to_string().into()).collect()
}
