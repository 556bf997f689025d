//! Converts the interpreter's errors to what the learner reads.

use super::MAX_ERROR_CHARS;
use python::Error;
use sim::lab::code::{ProgramError, files};
use text::shorten;

const MAX_CALLERS_SHOWN: usize = 4;

/// A Python error in a nested call. It [annotates](sim::Trace::annotation) the event in which the node stopped.
#[derive(Debug)]
pub struct Traceback {
    pub message: String,
    function: String,
    /// Each calling function and the line of its call, innermost first.
    pub callers: Vec<(String, u32)>,
}

impl Traceback {
    /// Returns `None` if the failing function had no caller in the learner's program.
    pub(super) fn of(error: &Error) -> Option<Self> {
        let mut frames: Vec<_> = error.traceback.iter().rev().collect();
        frames.dedup();
        let (innermost, callers) = frames.split_first().filter(|(_, callers)| !callers.is_empty())?;
        let callers = callers.iter().take(MAX_CALLERS_SHOWN).map(|it| (it.function.to_string(), it.line));
        Some(Self {
            message: message(error),
            function: innermost.function.to_string(),
            callers: callers.collect(),
        })
    }

    fn to_one_line(&self, source: &str) -> String {
        let callers = self
            .callers
            .iter()
            .map(|(function, line)| format!("from {function} at {}", files::locate(source, *line)));
        format!("{} (in {}, called {})", self.message, self.function, Vec::from_iter(callers).join(", "))
    }
}

pub(super) fn message(error: &Error) -> String {
    let mut text = shorten::to_fit(&error.summary(), MAX_ERROR_CHARS);
    if error.kind == python::ErrorKind::Unsupported && text.contains("'asyncio") {
        text.push_str(". Use sleep(), rpc(), spawn() and gather(), which need no import");
    } else if error.type_name == "ModuleNotFoundError" {
        text.push_str(
            ". Check the file's name, including its capitals. A program's files must be in one folder, and packages from pip are not available",
        );
    }
    text
}

/// Converts an error, with its traceback, to one line of text. `default_line` is used if none of the learner's code was running.
pub(super) fn program_error(error: &Error, default_line: u32) -> ProgramError {
    program_error_in("", error, default_line)
}

/// Like [`program_error`], but names each caller's file if the program `source` has several.
pub(super) fn program_error_in(source: &str, error: &Error, default_line: u32) -> ProgramError {
    let text = Traceback::of(error).map_or_else(|| message(error), |traceback| traceback.to_one_line(source));
    ProgramError { line: if error.line == 0 { default_line } else { error.line }, column: error.column, text }
}
