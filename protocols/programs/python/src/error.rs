//! The errors that the embedder sees.

use std::fmt;

/// Why a program could not be compiled or stopped running.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorKind {
    Syntax,
    /// A Python exception that nothing caught.
    Exception,
    /// Valid Python that this interpreter does not run. A program cannot catch it.
    Unsupported,
    /// A resource limit was exceeded. A program cannot catch it.
    Limit,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TraceEntry {
    pub function: String,
    pub line: u32,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    pub kind: ErrorKind,
    /// The exception's class, such as `KeyError`. Empty for limits and unsupported features.
    pub type_name: String,
    pub message: String,
    /// The line in the learner's file, counted from 1, or 0 if it is unknown.
    pub line: u32,
    /// The column in characters, counted from 1. It is 0 for errors at run time.
    pub column: u32,
    /// The calls in the learner's file, outermost first.
    pub traceback: Vec<TraceEntry>,
}

impl Error {
    pub(crate) fn new(kind: ErrorKind, type_name: &str, message: String) -> Self {
        Self { kind, type_name: type_name.to_owned(), message, line: 0, column: 0, traceback: Vec::new() }
    }

    /// Returned by a host function, this error raises the built-in exception named `type_name`.
    pub fn exception(type_name: &str, message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Exception, type_name, message.into())
    }

    pub fn limit(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Limit, "", message.into())
    }

    pub fn unsupported(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Unsupported, "", message.into())
    }

    /// Refuses a feature by name.
    pub(crate) fn refusal(feature: &str) -> Self {
        Self::unsupported(format!("{feature} is not supported in this subset of Python"))
    }

    pub(crate) fn set_traceback(&mut self, traceback: Vec<TraceEntry>) {
        self.line = traceback.last().map_or(0, |entry| entry.line);
        self.traceback = traceback;
    }

    /// The last line of a traceback, such as `KeyError: 'x'`.
    pub fn summary(&self) -> String {
        let separator = if self.type_name.is_empty() || self.message.is_empty() { "" } else { ": " };
        format!("{}{separator}{}", self.type_name, self.message)
    }
}

impl fmt::Display for Error {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        const SHOWN_REPEATS: usize = 3;
        if !self.traceback.is_empty() {
            writeln!(out, "Traceback (most recent call last):")?;
        } else if self.line > 0 {
            writeln!(out, "  line {}, column {}", self.line, self.column)?;
        }
        for repeats in self.traceback.chunk_by(|a, b| a == b) {
            for entry in repeats.iter().take(SHOWN_REPEATS) {
                writeln!(out, "  line {}, in {}", entry.line, entry.function)?;
            }
            if repeats.len() > SHOWN_REPEATS {
                writeln!(out, "  [Previous line repeated {} more times]", repeats.len() - SHOWN_REPEATS)?;
            }
        }
        out.write_str(&self.summary())
    }
}

impl std::error::Error for Error {}
