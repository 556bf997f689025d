//! A line of a program, numbered as the learner's editor numbers it.

use serde::Serialize;
use sim::lab::code::files::{self, Location};

/// An owned [`Location`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct FileLine {
    /// The line's number within its file, from 1.
    pub line: u32,
    /// `None` in a single-file program.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
}

impl FileLine {
    /// Translates a line of the whole of `program`.
    pub(super) fn of(program: &str, line: u32) -> Self {
        let Location { file, line } = files::locate(program, line);
        Self { line, file: file.map(str::to_owned) }
    }

    /// The form for a sentence.
    pub(super) fn as_location(&self) -> Location<'_> {
        Location { file: self.file.as_deref(), line: self.line }
    }

    /// The form for the margin of a listing: `12`, or `raft.py:12`.
    pub fn label(&self) -> String {
        self.file.as_ref().map_or_else(|| self.line.to_string(), |file| format!("{file}:{}", self.line))
    }
}
