//! Writes histories to files, for other tools and for [`crate::read`].
//!
//! # The Potholes format: JSON Lines
//!
//! ```text
//! {"potholes":"history","version":1,"model":"kv"}
//! {"index":0,"time":2100000,"type":"invoke","process":0,"client":"c1","f":"write","key":"list","value":"milk"}
//! {"index":1,"time":2300000,"type":"ok","process":0,"client":"c1","f":"write","key":"list","value":"milk"}
//! ```
//!
//! The first line is a header. It is followed by one line for each invocation and completion, in order, with the
//! field names of Jepsen's histories:
//!
//! | field | meaning |
//! |-|-|
//! | `index` | the event's number, from 0 |
//! | `time` | nanoseconds since an arbitrary origin; absent if unknown |
//! | `type` | `invoke`, `ok` (took effect), `fail` (did not take effect) or `info` (indeterminate) |
//! | `process` | a number, which changes after an indeterminate operation; or `nemesis` for a fault |
//! | `client` | the name of the timeline lane |
//! | `f` | the function: `read`, `write`, `cas`, ..., `txn` |
//! | `key` | the object; null if there is only one, and absent in transactions |
//! | `value` | the argument, a completed read's result, or a transaction's steps: `[["append","x",1],["r","y",[2]]]` |
//! | `input` | the exact list of arguments, if `value` is not enough |
//! | `output` | the exact list of results, if `value` is not enough: what a failed `cas` found, or a lock's token |
//! | `final?` | `true` for an operation that ran at the end, after the cluster had settled; otherwise absent |
//!
//! A successful read without `value` (or a step `["r",key]`) has an unknown result, so no guarantee can be said to hold.
//! Values are plain JSON, except that a word from another format is `{"word":":x"}` and a map with keys that JSON cannot express is
//! `{"map":[[key,value],..]}`.
//!
//! The header may list the expected guarantees, as in `"asked":["no-lost-write"]`. Reports lead with those, and
//! violations of the others are not failures. A history cannot show `progress`, so a file that lists nothing else expects nothing
//! that can be checked. `staleness` and `settle` give the `TimeLimits`, in nanoseconds. For transactions, the header also gives `initial` and `sessions`
//! ([`crate::isolation::HistoryFormatAssumptions`]).
//!
//! Any known network messages follow, one per line. They are drawn on the timeline but not checked. `lost` says why a
//! message did not arrive:
//!
//! ```text
//! {"message":"gossip","from":"n0","to":"n1","time":2200000,"ended":2250000}
//! {"message":"gossip","from":"n0","to":"n2","time":2200000,"ended":2250000,"lost":"cut"}
//! ```
//!
//! Readers ignore unknown fields, but refuse a file in which one may decide an outcome, such as `"applied":false`.
//!
//! # EDN and JSON
//! [`OutputFormat::Edn`] is what Jepsen's own tools read: the same fields, with one map per line. Operations on keys have
//! `[key value]` as their value, as with Jepsen's `independent`, and also list their exact values. [`OutputFormat::Json`] is
//! one list of the same objects, as elle-cli expects. Both omit the header, and put its fields in the
//! first event: `potholes-model`, `potholes-asked`, `potholes-staleness` and `potholes-settle`.

mod events;
mod print;

use std::io::{self, Write};

use crate::read::{HistoryFile, ImportedHistory, TimeLimits};

use events::{OutputEvent, OutputSyntax};
use print::EventPrinter;

/// An output format for histories.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OutputFormat {
    /// The Potholes format: JSON Lines with a header.
    JsonLines,
    /// Jepsen's EDN, with one map per line.
    Edn,
    /// A single JSON array with one object per event.
    Json,
}

/// Writes a history in the given format.
///
/// # Errors
/// If writing to `writer` fails.
pub fn write_history(
    history: &ImportedHistory,
    format: OutputFormat,
    writer: &mut dyn Write,
) -> io::Result<()> {
    write_with_limits(history, TimeLimits::default(), format, writer)
}

/// Like [`write_history`], but also writes the time limits.
///
/// # Errors
/// If writing to `writer` fails.
pub fn write_history_file(
    file: &HistoryFile,
    format: OutputFormat,
    writer: &mut dyn Write,
) -> io::Result<()> {
    write_with_limits(&file.history, file.limits, format, writer)
}

fn write_with_limits(
    history: &ImportedHistory,
    limits: TimeLimits,
    format: OutputFormat,
    writer: &mut dyn Write,
) -> io::Result<()> {
    let mut text = String::new();
    match format {
        OutputFormat::JsonLines => print::write_header(history, limits, &mut text),
        OutputFormat::Json => text.push('['),
        OutputFormat::Edn => {}
    }
    let syntax = if format == OutputFormat::Edn { OutputSyntax::Edn } else { OutputSyntax::Json };
    let mut first = true;
    events::for_each_output_event(history, syntax, &mut |event| {
        if format == OutputFormat::Json {
            text.push_str(if first { "\n" } else { ",\n" });
        }
        let mut printer = EventPrinter { output: &mut text, syntax };
        if first && format != OutputFormat::JsonLines {
            printer.write_event(&OutputEvent { header: Some((history, limits)), ..event.clone() });
        } else {
            printer.write_event(event);
        }
        first = false;
        if format != OutputFormat::Json {
            text.push('\n');
        }
        writer.write_all(text.as_bytes())?;
        text.clear();
        Ok(())
    })?;
    if format == OutputFormat::Json {
        text.push_str("\n]\n");
    }
    for message in history.messages.iter().filter(|_| format == OutputFormat::JsonLines) {
        EventPrinter { output: &mut text, syntax }.write_message(message);
        writer.write_all(text.as_bytes())?;
        text.clear();
    }
    writer.write_all(text.as_bytes())
}
