//! Turns source text into a syntax tree.

pub(crate) mod ast;
mod expressions;
mod lexer;
mod parser;
mod patterns;
mod statements;
mod strings;

use crate::error::{Error, ErrorKind};
use crate::limits::MAX_SYNTAX_DEPTH;

pub use lexer::KEYWORDS;
pub use parser::parse;

/// The error is boxed to keep the stack frames of the recursive descent small.
pub type Parsed<T> = Result<T, Box<Error>>;

/// A line and a column, both counted from 1.
#[derive(Clone, Copy, Debug, Default)]
pub struct Position {
    pub line: u32,
    pub column: u32,
}

impl Position {
    #[cold]
    pub fn locate(self, error: Error) -> Box<Error> {
        Box::new(Error { line: self.line, column: self.column, ..error })
    }

    #[cold]
    fn syntax_error(self, class: &str, message: &str) -> Box<Error> {
        self.locate(Error::new(ErrorKind::Syntax, class, message.to_owned()))
    }

    pub fn error<T>(self, message: &str) -> Parsed<T> {
        Err(self.syntax_error("SyntaxError", message))
    }

    fn indentation_error<T>(self, message: &str) -> Parsed<T> {
        Err(self.syntax_error("IndentationError", message))
    }

    pub fn unsupported<T>(self, feature: &str) -> Parsed<T> {
        Err(self.locate(Error::refusal(feature)))
    }

    /// Increments a recursion depth, unless it has reached the limit.
    pub fn descend(self, depth: &mut u32) -> Parsed<()> {
        if *depth >= MAX_SYNTAX_DEPTH {
            return Err(self.locate(Error::limit("too deeply nested: split this code into smaller parts")));
        }
        *depth += 1;
        Ok(())
    }
}
