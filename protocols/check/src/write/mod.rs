//! Writing: histories as files for other programs, and for [`crate::read`].
//!
//! # Our own form: JSON Lines
//! ```text
//! {"potholes":"history","version":1,"model":"kv"}
//! {"index":0,"time":2100000,"type":"invoke","process":0,"client":"c1","f":"write","key":"list","value":"milk"}
//! {"index":1,"time":2300000,"type":"ok","process":0,"client":"c1","f":"write","key":"list","value":"milk"}
//! ```
//! The first line says what it is. After it comes a line for each invocation and each completion, in order, with the
//! names that Jepsen's histories have:
//!
//! | name | is |
//! |-|-|
//! | `index` | the event's number, from 0 |
//! | `time` | nanoseconds since some beginning; absent where nobody knows |
//! | `type` | `invoke`, `ok` (it happened), `fail` (it did not), `info` (nobody knows) |
//! | `process` | a number; after an operation of unknown outcome a client goes on as another. `nemesis`: what was done to the cluster |
//! | `client` | the lane it is drawn on |
//! | `f` | the function: `read`, `write`, `cas`, ..., `txn` |
//! | `key` | the object, null where there is one only; absent in transactions |
//! | `value` | what was given; of a completed read what it brought. Of a transaction its steps: `[["append","x",1],["r","y",[2]]]` |
//! | `input` | exactly what was given, as a list, where `value` does not say it |
//! | `output` | exactly what was returned, as a list, where `value` does not say it: what a failed `cas` saw, a lock's token |
//! | `final?` | `true` for an operation that ran at the end, after the cluster had settled; otherwise absent |
//!
//! An answered read without `value` (a step `["r",key]`) brought something that nobody kept. Values are written as JSON has
//! them; a word of another format is `{"word":":x"}`, and a map whose keys JSON cannot hold is `{"map":[[key,value],..]}`.
//! The first line may say what was to hold, `"asked":["no-lost-write"]`: a reader leads with that, and what else is broken
//! breaks no promise. Of transactions it also says `initial` and `sessions`: what the history has by convention
//! ([`crate::isolation::Conventions`]).
//!
//! Where messages are known, a line each follows, which a time line draws and no judge sees; `lost` says why it did not arrive:
//!
//! ```text
//! {"message":"gossip","from":"n0","to":"n1","time":2200000,"ended":2250000}
//! {"message":"gossip","from":"n0","to":"n2","time":2200000,"ended":2250000,"lost":"cut"}
//! ```
//!
//! Readers pass over names that they do not know.
//!
//! # EDN and JSON
//! [`Form::Edn`] is what Jepsen's own tools read: the same names, one map a line. Operations on keys have `[key value]` as
//! their value there, as Jepsen's `independent` has it, and say the exact values besides. [`Form::Json`] is one list of the
//! same objects, as elle-cli takes it. Both leave out the header line. The guarantees that were expected to hold go
//! into the first event instead, under `potholes-asked`.

mod events;
mod print;

use std::io::{self, Write};

use crate::read::Imported;

use events::{Event, Style};
use print::Pen;

/// The form of a written history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// Our own: JSON Lines.
    Lines,
    /// Jepsen's: EDN, a map a line.
    Edn,
    /// One list of JSON.
    Json,
}

/// Writes a history.
///
/// # Errors
/// Those of `to`.
pub fn write(history: &Imported, form: Form, to: &mut dyn Write) -> io::Result<()> {
    let mut text = String::new();
    match form {
        Form::Lines => print::header(history, &mut text),
        Form::Json => text.push('['),
        Form::Edn => {}
    }
    let style = if form == Form::Edn { Style::Edn } else { Style::Json };
    let mut first = true;
    events::each(history, style, &mut |event| {
        if form == Form::Json {
            text.push_str(if first { "\n" } else { ",\n" });
        }
        let mut pen = Pen { to: &mut text, style };
        if first && form != Form::Lines {
            pen.event(&Event { asked: &history.asked, ..event.clone() });
        } else {
            pen.event(event);
        }
        first = false;
        if form != Form::Json {
            text.push('\n');
        }
        to.write_all(text.as_bytes())?;
        text.clear();
        Ok(())
    })?;
    if form == Form::Json {
        text.push_str("\n]\n");
    }
    for message in history.messages.iter().filter(|_| form == Form::Lines) {
        Pen { to: &mut text, style }.message(message);
        to.write_all(text.as_bytes())?;
        text.clear();
    }
    to.write_all(text.as_bytes())
}
