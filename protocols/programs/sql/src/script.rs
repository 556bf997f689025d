//! Scripts in the style of Kleppmann's Hermitage, in which a comment at the end of a line says who sends its statements.
//!
//! ```sql
//! create table counter (id int primary key, value int);
//! begin; update counter set value = 1; -- T1
//! select * from counter; -- either. Anything may follow the first word.
//! select value < 5 from counter; -- invariant
//! ```
//!
//! A line with only such a tag, as in `-- T2`, applies to the untagged statements below it.

use super::syntax::lexer::{Token, TokenKind, tokenize};
use super::syntax::{Instruction, Name, parser};
use super::{SqlError, SqlState, Value};
use std::fmt;
use std::sync::Arc;

/// The number of connections that a script can name.
pub const MAX_CONNECTIONS: u8 = 4;
const MAX_STATEMENTS: usize = 200;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sender {
    /// `T1`, `T2` and so on.
    Connection(u8),
    /// Any connection that is outside a transaction.
    Either,
    /// The statement has no tag, and so sets the tables up.
    Unnamed,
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
        write!(f, "line {}: {}", self.line, self.error.message)
    }
}

impl std::error::Error for ScriptError {}

impl ScriptStep {
    pub(crate) fn locate(&self, error: SqlError) -> ScriptError {
        ScriptError { line: self.line, error }
    }

    pub(crate) fn mistake(&self, message: &str) -> ScriptError {
        self.locate(SqlState::SyntaxError.error(message))
    }
}

/// Reads the statements of a script, in order.
pub fn parse(text: &str) -> Result<Vec<ScriptStep>, ScriptError> {
    let all = tokenize(text).map_err(|(line, error)| ScriptError { line, error })?;
    let tags = read_tags(&all)?;
    let code = Vec::from_iter(all.into_iter().filter(|token| !matches!(token.kind, TokenKind::Comment(_))));
    let is_semicolon = |token: &Token| token.kind == TokenKind::Symbol(";");

    let mut steps = Vec::new();
    for tokens in code.split_inclusive(is_semicolon) {
        let line = tokens.last().map_or(1, |token| token.line);
        let tokens = &tokens[..tokens.len() - usize::from(tokens.last().is_some_and(is_semicolon))];
        let (Some(first), Some(last)) = (tokens.first(), tokens.last()) else { continue };

        let locate = |error| ScriptError { line, error };
        if steps.len() == MAX_STATEMENTS {
            let message = format!("a script can have at most {MAX_STATEMENTS} statements");
            return Err(locate(SqlState::ProgramLimitExceeded.error(message)));
        }

        // Two tags within one statement mean that the first line lacks its semicolon.
        if let Some(inner) = tags.iter().find(|tag| (first.line..line).contains(&tag.line))
            && (last.line > inner.line && tags.iter().any(|tag| tag.line == line) || inner.is_heading)
        {
            let error = SqlState::SyntaxError.error("a statement does not end here. Add a semicolon");
            return Err(ScriptError { line: inner.line, error });
        }

        let tag = tags.iter().rfind(|tag| tag.line == line || tag.is_heading && tag.line < line);
        steps.push(ScriptStep {
            sender: tag.map_or(Sender::Unnamed, |tag| tag.sender),
            instruction: parser::parse(tokens).map_err(locate)?,
            text: Vec::from_iter(text[first.place.start..last.place.end].lines().map(str::trim))
                .join(" ")
                .into(),
            line,
        });
    }
    Ok(steps)
}

/// A statement's text with these variables replaced by their values, except where INTO sets them.
pub fn fill_in(text: &str, variables: &[(Name, Value)]) -> String {
    let mut filled = String::new();
    let mut copied = 0;
    let mut is_target = false;

    for token in tokenize(text).unwrap_or_default() {
        match &token.kind {
            TokenKind::Word(word) => is_target = word == "into",
            TokenKind::Variable(name)
                if !is_target
                    && let Some((_, value)) = variables.iter().find(|(other, _)| **other == **name) =>
            {
                // Without brackets, “-” and a negative number could start a comment.
                let is_negative = matches!(value, Value::Integer(..0));
                filled += &text[copied..token.place.start];
                filled += &if is_negative { format!("({value})") } else { value.to_string() };
                copied = token.place.end;
            }
            _ => {}
        }
    }
    filled + &text[copied..]
}

/// A comment that names a sender.
struct Tag {
    line: u32,
    sender: Sender,
    /// Whether it has a line to itself.
    is_heading: bool,
}

fn read_tags(tokens: &[Token]) -> Result<Vec<Tag>, ScriptError> {
    let mut tags = Vec::new();
    let mut previous_line = 0;
    for Token { kind, line, .. } in tokens {
        let is_heading = std::mem::replace(&mut previous_line, *line) != *line;
        let TokenKind::Comment(comment) = kind else { continue };

        // On a line of its own, a longer comment is prose, even if it starts with “T1”.
        let mut words = comment.split(|letter: char| !letter.is_alphanumeric());
        let word = words.next().unwrap_or_default().to_lowercase();
        if is_heading && words.any(|word| !word.is_empty()) {
            continue;
        }

        let sender = sender_named(&word).map_err(|error| ScriptError { line: *line, error })?;
        tags.extend(sender.map(|sender| Tag { line: *line, sender, is_heading }));
    }
    Ok(tags)
}

fn sender_named(word: &str) -> Result<Option<Sender>, SqlError> {
    match word.strip_prefix('t').and_then(|digits| digits.parse::<u32>().ok()) {
        Some(number) if (1..=MAX_CONNECTIONS.into()).contains(&number) => {
            Ok(Some(Sender::Connection(number as u8)))
        }
        Some(number) => Err(SqlState::ProgramLimitExceeded
            .error(format!("there is no connection T{number}. Use T1 to T{MAX_CONNECTIONS}"))),
        None if word == "invariant" => Ok(Some(Sender::Invariant)),
        None => Ok((word == "either").then_some(Sender::Either)),
    }
}
