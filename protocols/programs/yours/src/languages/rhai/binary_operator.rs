//! A parsed binary operator, with fast paths for integers and comparisons.

use super::value::Value;
use rhai::ImmutableString;
use std::cmp::Ordering;

/// A binary operator.
pub(super) struct BinaryOp {
    pub symbol: ImmutableString,
    pub kind: OperatorKind,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OperatorKind {
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
    Equal,
    NotEqual,
    /// One of `<`, `<=`, `>` and `>=`. Holds the ordering that makes it true, and whether equality does too: `<=` is `(Less,
    /// true)`.
    Comparison(Ordering, bool),
    Other,
}

impl BinaryOp {
    pub fn new(symbol: &str) -> Self {
        let kind = match symbol {
            "+" => OperatorKind::Add,
            "-" => OperatorKind::Subtract,
            "*" => OperatorKind::Multiply,
            "/" => OperatorKind::Divide,
            "%" => OperatorKind::Remainder,
            "==" => OperatorKind::Equal,
            "!=" => OperatorKind::NotEqual,
            "<" => OperatorKind::Comparison(Ordering::Less, false),
            "<=" => OperatorKind::Comparison(Ordering::Less, true),
            ">" => OperatorKind::Comparison(Ordering::Greater, false),
            ">=" => OperatorKind::Comparison(Ordering::Greater, true),
            _ => OperatorKind::Other,
        };
        Self { symbol: symbol.into(), kind }
    }

    pub fn is_operator_symbol(name: &str) -> bool {
        name.starts_with(|first: char| first.is_ascii_punctuation() && first != '_')
    }

    /// Applies the operator to two integers as a fast path. Returns `None` on overflow or division by zero, and for operators
    /// other than `+`, `-`, `*`, `/`, `%` and the comparisons.
    pub fn apply_to_integers(&self, a: i64, b: i64) -> Option<Value> {
        match self.kind {
            OperatorKind::Add => a.checked_add(b).map(Value::Int),
            OperatorKind::Subtract => a.checked_sub(b).map(Value::Int),
            OperatorKind::Multiply => a.checked_mul(b).map(Value::Int),
            OperatorKind::Divide => a.checked_div(b).map(Value::Int),
            OperatorKind::Remainder => a.checked_rem(b).map(Value::Int),
            _ => self.evaluate_comparison(a.cmp(&b)),
        }
    }

    /// Returns the boolean result of this operator, given how the left operand compares to the right. Returns `None` if the
    /// operator is not a comparison.
    pub fn evaluate_comparison(&self, ordering: Ordering) -> Option<Value> {
        Some(Value::Bool(match self.kind {
            OperatorKind::Equal => ordering.is_eq(),
            OperatorKind::NotEqual => ordering.is_ne(),
            OperatorKind::Comparison(wanted, or_equal) => ordering == wanted || or_equal && ordering.is_eq(),
            _ => return None,
        }))
    }
}
