//! Splits SQL into tokens.

use crate::{SqlError, SqlState};
use std::fmt;
use std::ops::Range;

/// The length of a script, in bytes.
const MAX_LENGTH: usize = 20_000;
/// Longer symbols come before their prefixes.
const SYMBOLS: [&str; 17] =
    ["<=", ">=", "<>", "!=", "<", ">", "=", "+", "-", "*", "/", "%", "(", ")", ",", ";", "."];

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Token {
    pub kind: TokenKind,
    /// The line on which it ends, counted from 1.
    pub line: u32,
    /// Its bytes in the text.
    pub place: Range<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TokenKind {
    /// A keyword or a name, in lower case.
    Word(String),
    QuotedName(String),
    Variable(String),
    Integer(i64),
    Text(String),
    Symbol(&'static str),
    /// What follows `--` on a line.
    Comment(String),
}

impl fmt::Display for TokenKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Word(text) | Self::QuotedName(text) | Self::Comment(text) => f.write_str(text),
            Self::Variable(name) => write!(f, ":{name}"),
            Self::Integer(value) => value.fmt(f),
            Self::Text(text) => write!(f, "'{text}'"),
            Self::Symbol(symbol) => f.write_str(symbol),
        }
    }
}

/// An error comes with its line.
pub fn tokenize(text: &str) -> Result<Vec<Token>, (u32, SqlError)> {
    if text.len() > MAX_LENGTH {
        let message = format!("the SQL is longer than {MAX_LENGTH} bytes. Use fewer statements or rows");
        return Err((1, SqlState::ProgramLimitExceeded.error(message)));
    }

    let mut tokens = Vec::new();
    let mut rest = text.trim_start_matches('\u{feff}');
    let mut line = 1;
    let count_lines = |part: &str| part.matches('\n').count() as u32;
    loop {
        let trimmed = rest.trim_start();
        line += count_lines(&rest[..rest.len() - trimmed.len()]);
        if trimmed.is_empty() {
            return Ok(tokens);
        }

        let (kind, length) = next_token(trimmed).map_err(|error| (line, error))?;
        let start = text.len() - trimmed.len();
        line += count_lines(&trimmed[..length]);
        tokens.extend(kind.map(|kind| Token { kind, line, place: start..start + length }));
        rest = &trimmed[length..];
    }
}

/// The token at the start of `text`, and its length. A block comment has no token.
fn next_token(text: &str) -> Result<(Option<TokenKind>, usize), SqlError> {
    let word = |from: usize| {
        let rest = &text[from..];
        &rest[..rest.find(|letter: char| !letter.is_alphanumeric() && letter != '_').unwrap_or(rest.len())]
    };
    let first = text.chars().next().unwrap_or_default();

    let (kind, length) = match first {
        '-' if text.starts_with("--") => {
            let length = text.find('\n').unwrap_or(text.len());
            (TokenKind::Comment(text[2..length].trim().to_owned()), length)
        }
        '/' if text.starts_with("/*") => {
            let end = text[2..]
                .find("*/")
                .ok_or_else(|| SqlState::SyntaxError.error("a comment is not closed. Add “*/”"))?;
            return Ok((None, end + 4));
        }
        '\'' => quoted(text, first).map(|(contents, length)| (TokenKind::Text(contents), length))?,
        '"' => quoted(text, first).map(|(contents, length)| (TokenKind::QuotedName(contents), length))?,
        ':' if !word(1).is_empty() => (TokenKind::Variable(word(1).to_ascii_lowercase()), 1 + word(1).len()),
        '0'..='9' => {
            let digits = word(0);
            let invalid =
                |_| SqlState::SyntaxError.error(format!("“{digits}” is not an integer of at most 64 bits"));
            (TokenKind::Integer(digits.parse().map_err(invalid)?), digits.len())
        }
        _ if !word(0).is_empty() => (TokenKind::Word(word(0).to_ascii_lowercase()), word(0).len()),
        '‘' | '’' | '“' | '”' => {
            return Err(SqlState::SyntaxError
                .error(format!("{first} is a curly quote. Write text in straight quotes, as in 'ann'")));
        }
        _ => {
            let symbol = SYMBOLS.into_iter().find(|symbol| text.starts_with(symbol));
            let symbol = symbol.ok_or_else(|| {
                SqlState::FeatureNotSupported.error(format!("the symbol “{first}” is not supported"))
            })?;
            (TokenKind::Symbol(symbol), symbol.len())
        }
    };
    Ok((Some(kind), length))
}

/// Reads up to the closing `quote`. A doubled quote stands for itself.
fn quoted(text: &str, quote: char) -> Result<(String, usize), SqlError> {
    let mut contents = String::new();
    let mut letters = text.char_indices().skip(1).peekable();
    while let Some((index, letter)) = letters.next() {
        if letter == quote && letters.next_if(|(_, next)| *next == quote).is_none() {
            return Ok((contents, index + 1));
        }
        contents.push(letter);
    }
    Err(SqlState::SyntaxError.error(format!("a quote is not closed. Add {quote} after it")))
}
