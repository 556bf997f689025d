//! A lesson's prose: paragraphs with plain text, **bold** text, `code` and live values from the run.
//!
//! `[1.4 s](= expression)` is a live value. The app shows the expression's value in the learner's run, and the lesson check
//! compares the written value with the recorded run.

use crate::condition::{Condition, ConditionEventWindow};
use run::Playback;

/// A stretch of a paragraph with one kind of markup: plain text, bold text, inline code or a value computed from the run.
#[derive(Clone, Debug, PartialEq)]
pub enum ProseSpan {
    /// Plain text.
    Plain(String),
    /// Bold text: `**words**`.
    Strong(String),
    /// Inline code, written in backticks.
    Code(String),
    /// A value computed from the learner's run, written as `[1.4 s](= EXPRESSION)`.
    Value {
        /// The text that the author wrote for the value: `1.4 s` in `[1.4 s](= …)`.
        written: String,
        /// The expression that computes the value from the run.
        is: Condition,
    },
}

/// A parsed paragraph.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Paragraph {
    /// The number of its first line in the file, from 1.
    pub line: usize,
    /// Its spans, in order.
    pub pieces: Vec<ProseSpan>,
}

/// A stretch of a paragraph that is ready to display, with any embedded expression replaced by its value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RenderedProseSpan {
    /// Plain text.
    Plain(String),
    /// Bold text.
    Strong(String),
    /// Inline code.
    Code(String),
    /// The current value of an expression embedded in the text, formatted for display.
    Value(String),
}

impl Paragraph {
    /// Parses a paragraph.
    ///
    /// # Errors
    /// Fails if a computed value, written as `[TEXT](= EXPRESSION)`, lacks its closing parenthesis or has an invalid expression.
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut pieces = Vec::new();
        let mut rest = text;
        let mut plain = String::new();
        while let Some(c) = rest.chars().next() {
            if let Some((piece, after)) = parse_markup(rest)? {
                if !plain.is_empty() {
                    pieces.push(ProseSpan::Plain(std::mem::take(&mut plain)));
                }
                pieces.push(piece);
                rest = after;
            } else {
                plain.push(c);
                rest = &rest[c.len_utf8()..];
            }
        }
        if !plain.is_empty() {
            pieces.push(ProseSpan::Plain(plain));
        }
        Ok(Self { line: 0, pieces })
    }

    /// The number of words in the paragraph.
    pub fn word_count(&self) -> usize {
        self.plain_text().split_whitespace().count()
    }

    /// The paragraph's text without markup. A computed value such as `[1.4 s](= …)` appears as the text that the author wrote,
    /// here `1.4 s`.
    pub fn plain_text(&self) -> String {
        self.pieces.iter().map(ProseSpan::source_text).collect()
    }

    /// Converts the paragraph to spans for display. Embedded expressions are evaluated at the playback's current position,
    /// considering only the events in `scope`.
    pub fn render(&self, playback: &Playback, scope: ConditionEventWindow) -> Vec<RenderedProseSpan> {
        let show = |piece: &ProseSpan| match piece {
            ProseSpan::Plain(text) => RenderedProseSpan::Plain(text.clone()),
            ProseSpan::Strong(text) => RenderedProseSpan::Strong(text.clone()),
            ProseSpan::Code(text) => RenderedProseSpan::Code(text.clone()),
            ProseSpan::Value { is, .. } => RenderedProseSpan::Value(match is.evaluate(playback, scope) {
                // The figure groups a check's counts in the same way.
                crate::condition::ConditionValue::Number(count @ 0..) if is.calls_function("orders") => {
                    run::search::every_order::with_commas(count.unsigned_abs())
                }
                value => value.to_string(),
            }),
        };
        self.pieces.iter().map(show).collect()
    }

    /// The paragraph's computed values, written as `[TEXT](= EXPRESSION)`, as pairs of text and expression.
    pub fn embedded_expressions(&self) -> impl Iterator<Item = (&str, &Condition)> {
        self.pieces.iter().filter_map(|piece| match piece {
            ProseSpan::Value { written, is } => Some((written.as_str(), is)),
            _ => None,
        })
    }
}

impl ProseSpan {
    fn source_text(&self) -> &str {
        match self {
            ProseSpan::Plain(text) | ProseSpan::Strong(text) | ProseSpan::Code(text) => text,
            ProseSpan::Value { written, .. } => written,
        }
    }
}

pub(crate) fn parse_markup(rest: &str) -> Result<Option<(ProseSpan, &str)>, String> {
    if let Some(inner) = rest.strip_prefix("**")
        && let Some((strong, after)) = inner.split_once("**")
    {
        return Ok(Some((ProseSpan::Strong(strong.to_owned()), after)));
    }
    if let Some(inner) = rest.strip_prefix('`')
        && let Some((code, after)) = inner.split_once('`')
    {
        return Ok(Some((ProseSpan::Code(code.to_owned()), after)));
    }
    // Search only up to the next `[`, so that parsing takes linear time even if the text is all brackets.
    if let Some(inner) = rest.strip_prefix('[')
        && let Some((written, _)) = inner.split('[').next().and_then(|inner| inner.split_once("](="))
    {
        let after = &inner[written.len() + "](=".len()..];
        let end = find_closing_parenthesis(after)
            .ok_or_else(|| format!("the value “[{written}](= …” has no closing bracket"))?;
        let is = Condition::parse(&after[..end]).map_err(|e| format!("in the value “{written}”: {e}"))?;
        let piece = ProseSpan::Value { written: written.to_owned(), is };
        return Ok(Some((piece, &after[end + 1..])));
    }
    Ok(None)
}

/// The byte offset of the parenthesis that closes one opened just before `text`.
pub(crate) fn find_closing_parenthesis(text: &str) -> Option<usize> {
    let mut open = 1;
    for (at, c) in text.char_indices() {
        match c {
            '(' => open += 1,
            ')' => open -= 1,
            _ => {}
        }
        if open == 0 {
            return Some(at);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_is_split_into_pieces() {
        let p = Paragraph::parse(
            "After [1.4 s](= asked(c1, tea) - asked(c1, milk)) the word is **majority**: `2@1`.",
        )
        .unwrap();
        assert_eq!(p.pieces.len(), 7);
        assert_eq!(p.embedded_expressions().count(), 1);
        assert_eq!(p.word_count(), 8);
        assert!(Paragraph::parse("[x](= leads(n1)").is_err());
        assert!(Paragraph::parse("[x](= and)").is_err());
        assert_eq!(Paragraph::parse("a [b] c ** d").unwrap().pieces.len(), 1);
    }
}
