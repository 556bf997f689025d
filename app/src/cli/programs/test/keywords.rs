//! The expressions of `-k`, as in pytest: parts of names, combined with `and`, `or`, `not` and parentheses.

use std::iter::Peekable;
use std::str::SplitWhitespace;

/// The limit on an expression's words, which bounds the depth of recursion.
const MAX_WORDS: usize = 200;

type Words<'a> = Peekable<SplitWhitespace<'a>>;

pub(super) enum Expression {
    /// Matches the names that contain this text, in any case.
    Part(String),
    Not(Box<Expression>),
    All(Vec<Expression>),
    Any(Vec<Expression>),
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum ParseError {
    #[error("the expression has more than {MAX_WORDS} words")]
    TooLong,
    #[error("the expression is incomplete. Write it like 'restart and not (vote or random)'")]
    Incomplete,
    #[error("did not expect “{0}”. Write the expression like 'restart and not (vote or random)'")]
    Unexpected(String),
}

impl Expression {
    /// An empty expression matches every name.
    pub fn parse(text: &str) -> Result<Self, ParseError> {
        let spaced = text.to_lowercase().replace('(', " ( ").replace(')', " ) ");
        let mut words = spaced.split_whitespace().peekable();
        match words.clone().count() {
            0 => return Ok(Self::All(Vec::new())),
            1..=MAX_WORDS => {}
            _ => return Err(ParseError::TooLong),
        }
        let expression = Self::parse_any(&mut words)?;
        words.next().map_or(Ok(expression), |word| Err(ParseError::Unexpected(word.to_owned())))
    }

    fn parse_any(words: &mut Words<'_>) -> Result<Self, ParseError> {
        let parse_all =
            |words: &mut Words<'_>| Self::parse_list(words, "and", Self::parse_operand).map(Self::All);
        Self::parse_list(words, "or", parse_all).map(Self::Any)
    }

    fn parse_list(
        words: &mut Words<'_>,
        operator: &str,
        parse_item: fn(&mut Words<'_>) -> Result<Self, ParseError>,
    ) -> Result<Vec<Self>, ParseError> {
        let mut items = vec![parse_item(words)?];
        while words.next_if(|word| *word == operator).is_some() {
            items.push(parse_item(words)?);
        }
        Ok(items)
    }

    fn parse_operand(words: &mut Words<'_>) -> Result<Self, ParseError> {
        match words.next().ok_or(ParseError::Incomplete)? {
            "not" => Ok(Self::Not(Box::new(Self::parse_operand(words)?))),
            "(" => {
                let inner = Self::parse_any(words)?;
                match words.next().ok_or(ParseError::Incomplete)? {
                    ")" => Ok(inner),
                    word => Err(ParseError::Unexpected(word.to_owned())),
                }
            }
            word @ ("and" | "or" | ")") => Err(ParseError::Unexpected(word.to_owned())),
            word => Ok(Self::Part(word.to_owned())),
        }
    }

    pub fn matches(&self, name: &str) -> bool {
        match self {
            Self::Part(part) => name.to_lowercase().contains(part.as_str()),
            Self::Not(inner) => !inner.matches(name),
            Self::All(items) => items.iter().all(|item| item.matches(name)),
            Self::Any(items) => items.iter().any(|item| item.matches(name)),
        }
    }
}
