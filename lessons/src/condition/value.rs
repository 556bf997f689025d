//! The values that expressions in conditions have.

use sim::{Span, Time};
use std::fmt;

/// The value of an expression.
#[derive(Clone, Debug, PartialEq)]
pub enum ConditionValue {
    /// A Boolean.
    Bool(bool),
    /// An integer.
    Number(i64),
    /// A duration.
    Span(Span),
    /// The time at which something last happened, or `None` if it has not.
    Happened(Option<Time>),
    /// A word or other text.
    Text(String),
    /// No value, as for a field that does not exist.
    Missing,
}

impl ConditionValue {
    /// Whether the value counts as true in a condition. Every value does except `Bool(false)`, `Number(0)`, `Happened(None)` and
    /// `Missing`.
    pub fn is_truthy(&self) -> bool {
        match self {
            ConditionValue::Bool(b) => *b,
            ConditionValue::Happened(at) => at.is_some(),
            ConditionValue::Number(n) => *n != 0,
            ConditionValue::Span(_) | ConditionValue::Text(_) => true,
            ConditionValue::Missing => false,
        }
    }

    pub(super) fn as_number(&self) -> Option<i64> {
        match self {
            ConditionValue::Number(n) => Some(*n),
            ConditionValue::Bool(b) => Some(i64::from(*b)),
            ConditionValue::Span(span) => i64::try_from(span.0).ok(),
            ConditionValue::Happened(at) => at.and_then(|at| i64::try_from(at.0).ok()),
            ConditionValue::Text(text) => text.parse().ok(),
            ConditionValue::Missing => None,
        }
    }

    pub(super) fn is_time(&self) -> bool {
        matches!(self, ConditionValue::Span(_) | ConditionValue::Happened(_))
    }
}

impl fmt::Display for ConditionValue {
    /// Formats the value for a lesson's prose, with times rounded.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ConditionValue::Bool(b) => f.write_str(if *b { "yes" } else { "no" }),
            ConditionValue::Number(n) => write!(f, "{n}"),
            ConditionValue::Span(span) => write_duration(*span, f),
            ConditionValue::Happened(Some(at)) => write_duration(Span(at.0), f),
            ConditionValue::Happened(None) | ConditionValue::Missing => f.write_str("never"),
            ConditionValue::Text(text) => f.write_str(text),
        }
    }
}

/// Formats a duration as seconds with one decimal, or as whole milliseconds if it is under a second.
fn write_duration(span: Span, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    if span.0 >= 1_000_000_000 {
        let tenths = (span.0 + 50_000_000) / 100_000_000;
        write!(f, "{}.{} s", tenths / 10, tenths % 10)
    } else {
        write!(f, "{} ms", (span.0 + 500_000) / 1_000_000)
    }
}
