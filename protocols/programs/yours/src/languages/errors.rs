//! The wording in which users see the errors of a program.
//!
//! A Rhai program can catch an error and act on its text, and some texts come from Rhai itself. So the texts that the evaluator
//! raises are part of the language. This table explains them to users, and the submodules add hints for Python and JavaScript
//! programmers.

mod runtime;
mod syntax;

use sim::lab::code::ProgramError;
use sim::lab::code::files::Location;
use std::borrow::Cow;

/// Rewords an internal error `text` for users, and appends a hint on fixing it if there is one. A text that is not a known error,
/// such as one that a program has thrown, is returned unchanged.
pub(crate) fn reword_error_with_hint(text: &str) -> Cow<'_, str> {
    let reworded =
        ERROR_REWORDINGS.iter().find_map(|(raised, shown)| sim::names::rewrite(text, raised, shown));
    let wording = reworded.map_or(Cow::Borrowed(text), Cow::Owned);
    let Some(hint) = runtime::hint_for_error(text) else { return wording };
    // A specific hint replaces the general advice about variables and unset values.
    let general = [". Declare it with", ". Provide a default"].iter().find_map(|advice| wording.find(advice));
    format!("{}. {hint}", &wording[..general.unwrap_or(wording.len())]).into()
}

/// Returns the phrase " at line N of its program" for an error message. It is empty for line 0, which external programs report.
pub(crate) fn at_program_line_phrase(line: u32) -> String {
    if line == 0 { String::new() } else { format!(" at line {line} of its program") }
}

/// Returns the phrase "line N of the program", or "line N of FILE" if the program has several files.
pub(crate) fn program_line_phrase(at: Location<'_>) -> String {
    format!("line {} of {}", at.line, at.file.unwrap_or("the program"))
}

/// Returns a syntax error in `source`, reworded for users. If it matches a common mistake, the result explains the fix, and may
/// point to an earlier line where the fix belongs.
pub(crate) fn syntax_error_for_display(source: &str, error: &ProgramError) -> ProgramError {
    syntax::error_with_hint(source, error).unwrap_or_else(|| error_for_display(error))
}

/// Returns a copy of `error` whose text is reworded for users.
pub(crate) fn error_for_display(error: &ProgramError) -> ProgramError {
    ProgramError { text: reword_error_with_hint(&error.text).into_owned(), ..*error }
}

/// Maps each internal error text to the wording that users see. The first entry that matches is used. Braces mark placeholders,
/// so a wording cannot contain literal ones; it copies any code example with braces from the internal text through a `{}`.
#[rustfmt::skip]
const ERROR_REWORDINGS: &[(&str, &str)] = &[
    // Reading a program
    ("“start” is given 1: write {}", "the handler “start” takes at most one parameter. Declare it as {}"),
    ("“{}” is given 1: write {}", "the handler “{}” takes exactly one parameter. Declare it as {}"),
    ("nothing here handles what clients ask: write {}", "the program has no handler for client requests. Add {}"),
    ("“{}” would be forgotten: write {}",
        "“{1}” is declared outside a function, where only constants are allowed. Write “const {1} = …”, or use “this.{1}” \
         inside a function if the value changes"),
    ("outside of functions there is no node that could do this",
        "this call only works inside a function, because top-level code does not run on a node"),
    // The language
    ("there is no “{}” here: what a node remembers {}",
        "the variable “{1}” is not defined here. Declare it with “let {1} = …” inside a function or “const {1} = …” \
         outside, or use “this.{1}” for node state"),
    ("“this” is known only in a function that is called as “this.name()”",
        "“this” is not available here. To use “this” in a helper function, call the function as “this.name()”"),
    ("“this” holds something that is no number, text, list or map",
        "the node's state (“this”) can only hold numbers, booleans, strings, arrays and maps"),
    ("“{}” is given nothing: “()” is what was never set{}",
        "an argument of “{1}” is “()”, which usually means that a value was never set. Provide a default, as in \
         “this.count ?? 0”"),
    ("there is no function “{}” that takes what it is given here",
        "there is no function “{}” that accepts these arguments"),
    ("Data race detected on {}",
        "Data race on the variable “{1}”. A closure uses “{1}” while a method call on “{1}” is still running. Make a copy \
         before the call (let copy = {1};) and use the copy in the closure"),
    ("Data type incorrect: {} (expecting a character, a number or a boolean)",
        "expected a character, a number or a boolean, but got a value of type {}"),
    ("Data type incorrect: {} (expecting {})", "expected a value of type {2}, but got {1}"),
    ("Indexer unavailable: {} [{}]", "a value of type {} cannot be indexed with a value of type {}"),
    ("For loop expects iterable type",
        "a for loop cannot iterate over this value. To loop over a map, use its keys() or values()"),
    ("“{}” cannot be set on a value of type {}", "the property “{}” cannot be set on a value of type {}"),
    ("the result of a method cannot be assigned to", "cannot assign to the result of a method call"),
    ("values have no tags: keep the number in a map beside the value",
        "Rhai's value tags are not supported. Store the tag and the value together in a map instead"),
    ("pad needs a padding that is not empty", "pad() needs a padding string that is not empty"),
    ("parse_json needs a JSON object", "parse_json() can only parse a JSON object"),
    ("parse_json: only integers are supported", "parse_json() does not support floating-point numbers"),
    ("parse_json: {}", "parse_json() was given invalid JSON ({})"),
    // The lab's functions
    ("“set_timer” is called like this: {}, in milliseconds",
        "“set_timer” was called with the wrong arguments. It takes a name and a delay in milliseconds, as in {}"),
    ("“random” is called like this: {}",
        "“random” was called with the wrong arguments. It takes an upper bound, so random(6) returns a number from 0 to 5"),
    ("“{}” is called like this: {}", "“{}” was called with the wrong arguments. A correct call looks like {}"),
    ("a timer waits 0 to {} milliseconds, not {}", "a timer's delay must be 0 to {} milliseconds, but it is {}"),
    ("a node does not sleep: call {}",
        "a node cannot sleep. Call set_timer(\"again\", 100) and continue in fn timer(name) instead"),
    ("random(6) is a number from 0 to 5: give it at least 1",
        "the argument of random() must be at least 1. For example, random(6) returns a number from 0 to 5"),
    ("a message is a map: {}", "a message must be a map, such as {}"),
    ("a message says what it is: {}", "a message needs a “type” field that holds a string, as in {}"),
    ("there is no “{}”: nodes are n1 to n1", "cannot send to “{}”, because the only node is n1"),
    ("there is no “{}”: nodes are n1 to {}", "cannot send to “{}”, because the nodes are n1 to {}"),
    ("this is no request: reply(r, …) takes what request(r) was given",
        "the first argument of reply() or fail() must be a request, such as the r in fn request(r)"),
    ("a value of type {} cannot be sent", "a message cannot contain a value of type {}"),
    ("only numbers, strings, arrays and maps can be written",
        "write() can only store numbers, booleans, strings, arrays and maps"),
    // Limits for one event
    ("more than {} steps for one event: is there an infinite loop?",
        "handling one event took more than {} steps. Is there an infinite loop?"),
    ("more than {} steps for one event: does a loop copy a large array or map?",
        "handling one event took more than {} steps. Does a loop copy a large array or map?"),
    ("more than {} messages, timers, writes and lines of output for one event",
        "handling one event produced more than {} messages, timers, writes and lines of output"),
    ("calls nest more than {} deep: is there endless recursion?",
        "function calls are nested more than {} levels deep. Is there endless recursion?"),
    ("calls and expressions nest more than {} deep", "calls and expressions are nested more than {} levels deep"),
    ("a function has at most {} variables", "a function can have at most {} variables"),
    ("too large: a string holds at most {}", "a string is too large. The limit is {}"),
    ("too large: a value, including the node's whole state, holds at most {} at this point in the run",
        "a value is too large. At this point in the run, the limit is {} for any value, including the node's whole state"),
    ("too large: arrays and maps nest at most {} deep",
        "a value is too large. Arrays and maps can be nested at most {} levels deep"),
    ("too much memory: one event may allocate or copy at most {}",
        "the handler used too much memory. It may allocate or copy at most {} per event"),
    ("too many bytes sent: one event may send at most {}",
        "too many bytes sent. A handler may send at most {} per event"),
    // Limits for a node and for a run
    ("a node has at most {} timers: is there one with a new name each time?",
        "a node can have at most {} timers. Does the program use a new timer name each time?"),
    ("more than {} calls of flush() are waiting for the disk: flush less often",
        "more than {} calls to flush() are waiting for the disk. Flush less often"),
    ("a disk has room for {} keys, and this would be one more", "the disk is full. It can hold at most {} keys"),
    ("the disk is full: it holds at most {} at this point in the run",
        "the disk is full. It can hold at most {} at this point in the run"),
    ("more than {} are written but not synced: call flush(), or write less",
        "more than {} of data has been written but not synced. Call flush(), or write less"),
    ("too much computation: {}",
        "too much computation. The nodes have used all the steps that this run allows. Does a timer fire too often, or does \
         a handler loop over the whole state on every event?"),
    ("message storm: the nodes keep sending more than {} messages per second{}",
        "the nodes are causing a message storm of more than {1} messages per second. Does each message trigger several more? \
         Forward only new information"),
    ("too many bytes sent: the nodes' messages {}",
        "too many bytes sent. The nodes have exceeded this run's traffic limit. Send only the data that the receiver is \
         missing"),
    ("too many bytes sent: more than {} of messages are waiting to be delivered",
        "too many bytes sent. More than {} of messages are waiting to be delivered"),
    ("too many bytes sent: replies to clients keep exceeding {} per second",
        "too many bytes sent. The nodes' replies to clients keep exceeding {} per second"),
    ("too much output: log and print keep exceeding {} per second",
        "too much output. Calls to log() and print() keep exceeding {} per second"),
];
