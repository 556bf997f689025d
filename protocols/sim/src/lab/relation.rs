//! Inequalities between a lab's settings on which its guarantees depend, such as R + W > N.

use crate::time::Span;
use std::fmt;

/// The value of one side of a [`Relation`].
#[derive(Clone, Copy, Debug)]
pub enum Amount {
    Count(u64),
    Span(Span),
}

impl From<u16> for Amount {
    fn from(count: u16) -> Self {
        Self::Count(count.into())
    }
}

impl From<u64> for Amount {
    fn from(count: u64) -> Self {
        Self::Count(count)
    }
}

impl From<Span> for Amount {
    fn from(span: Span) -> Self {
        Self::Span(span)
    }
}

impl fmt::Display for Amount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Count(count) => write!(f, "{count}"),
            Self::Span(span) => write!(f, "{span}"),
        }
    }
}

/// An evaluated inequality. Each side has a name for the user, either a setting's ID or a phrase, and a value.
#[derive(Clone, Copy, Debug)]
pub struct Relation {
    sides: [(&'static str, Amount); 2],
    is_strict: bool,
    holds: bool,
}

impl Relation {
    /// The relation `a ≥ b`, where `left` names `a` and `right` names `b`.
    pub fn at_least<T: Ord + Into<Amount>>(left: &'static str, a: T, right: &'static str, b: T) -> Self {
        Self { holds: a >= b, is_strict: false, sides: [(left, a.into()), (right, b.into())] }
    }

    /// The relation `a > b`, where `left` names `a` and `right` names `b`.
    pub fn above<T: Ord + Into<Amount>>(left: &'static str, a: T, right: &'static str, b: T) -> Self {
        Self { holds: a > b, is_strict: true, sides: [(left, a.into()), (right, b.into())] }
    }

    pub fn holds(&self) -> bool {
        self.holds
    }

    /// States the relation and the values that violate it. Returns `None` if it holds.
    pub fn describe_failure(&self) -> Option<String> {
        let [(left, a), (right, b)] = self.sides;
        let (needed, found) = if self.is_strict { (">", "not greater") } else { ("is at least", "less") };
        (!self.holds).then(|| format!("{left} {needed} {right} (here {a} is {found} than {b})"))
    }
}
