//! Scripts in the style of Kleppmann's Hermitage, in which a comment at the end of a line says who sends its statements.
//!
//! ```sql
//! create table counter (id int primary key, value int);
//! begin; update counter set value = 1; -- T1
//! select * from counter; -- either. Anything may follow the first word.
//! select value < 5 from counter; -- invariant
//! ```

use super::syntax::lexer::{Token, TokenKind, tokenize};
use super::syntax::{Instruction, parser};
use super::{SqlError, SqlState};
use std::fmt;
use std::sync::Arc;

/// The number of connections that a script can name.
pub const MAX_CONNECTIONS: u8 = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sender {
    /// `T1`, `T2` and so on.
    Connection(u8),
    /// A connection outside any transaction. This is also the sender of a statement without a comment.
    Either,
    /// Nobody: the statement is a SELECT whose values should all be true in the end.
    Invariant,
}

#[derive(Clone, Debug, PartialEq)]
pub struct ScriptStep {
    pub sender: Sender,
    pub instruction: Instruction,
    /// The statement as it was written.
    pub text: Arc<str>,
    /// The line on which it ends.
    pub line: u32,
}

/// What is wrong with a script, and where.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScriptError {
    pub line: u32,
    pub error: SqlError,
}

impl fmt::Display for ScriptError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.error)
    }
}

impl std::error::Error for ScriptError {}

/// Reads the statements of a script, in order.
pub fn parse(text: &str) -> Result<Vec<ScriptStep>, ScriptError> {
    let all = tokenize(text).map_err(|(line, error)| ScriptError { line, error })?;
    let (comments, code): (Vec<_>, Vec<_>) =
        all.into_iter().partition(|token| matches!(token.kind, TokenKind::Comment(_)));
    let is_semicolon = |token: &Token| token.kind == TokenKind::Symbol(";");

    let mut steps = Vec::new();
    for tokens in code.split_inclusive(is_semicolon) {
        let line = tokens.last().map_or(1, |token| token.line);
        let tokens = &tokens[..tokens.len() - usize::from(tokens.last().is_some_and(is_semicolon))];
        let (Some(first), Some(last)) = (tokens.first(), tokens.last()) else { continue };

        let locate = |error| ScriptError { line, error };
        let comment = comments.iter().find(|comment| comment.line == line);
        steps.push(ScriptStep {
            sender: comment.map_or(Ok(Sender::Either), |comment| sender(&comment.kind)).map_err(locate)?,
            instruction: parser::parse(tokens).map_err(locate)?,
            text: text[first.place.start..last.place.end].into(),
            line,
        });
    }
    Ok(steps)
}

fn sender(comment: &TokenKind) -> Result<Sender, SqlError> {
    let TokenKind::Comment(text) = comment else { return Ok(Sender::Either) };
    let word = text.split(|letter: char| !letter.is_alphanumeric()).next().unwrap_or_default().to_lowercase();

    match word.strip_prefix('t').and_then(|digits| digits.parse::<u32>().ok()) {
        Some(number) if (1..=MAX_CONNECTIONS.into()).contains(&number) => {
            Ok(Sender::Connection(number as u8))
        }
        Some(number) => Err(SqlState::ProgramLimitExceeded
            .error(format!("there is no connection T{number}. Use T1 to T{MAX_CONNECTIONS}"))),
        None if word == "invariant" => Ok(Sender::Invariant),
        None => Ok(Sender::Either),
    }
}
