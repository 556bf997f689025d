//! Writes an expression as SQL.

use super::parser::PRECEDENCE;
use super::{Aggregate, Expression, Operator};
use std::fmt;

/// An operator's level in [`PRECEDENCE`], and its symbol.
fn look_up(operator: Operator) -> (usize, &'static str) {
    let find = |(level, operators): (usize, &&[(&'static str, Operator)])| {
        operators.iter().find(|(_, other)| *other == operator).map(|(symbol, _)| (level, *symbol))
    };
    PRECEDENCE.iter().enumerate().find_map(find).expect("every operator can be parsed")
}

impl Expression {
    /// The expression as an operand, in brackets unless it binds more tightly than the operators of `level`.
    fn operand(&self, level: usize) -> String {
        match self {
            Self::Binary(operator, _) if look_up(*operator).0 > level => self.to_string(),
            Self::Binary(..) | Self::Not(_) | Self::IsNull(_) | Self::In(..) => format!("({self})"),
            _ => self.to_string(),
        }
    }
}

impl fmt::Display for Expression {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let tightest = PRECEDENCE.len();
        match self {
            Self::Literal(value) => value.fmt(f),
            Self::Column(name) => name.fmt(f),
            Self::Variable(name) => write!(f, ":{name}"),
            Self::Not(inner) => write!(f, "not {}", inner.operand(tightest)),
            Self::IsNull(inner) => write!(f, "{} is null", inner.operand(tightest)),
            Self::In(inner, list) => {
                let items = Vec::from_iter(list.iter().map(Self::to_string));
                write!(f, "{} in ({})", inner.operand(tightest), items.join(", "))
            }
            Self::Binary(operator, operands) => {
                let (level, symbol) = look_up(*operator);
                write!(f, "{} {symbol} {}", operands[0].operand(level), operands[1].operand(level))
            }
            Self::Aggregate(Aggregate::Count, inner) if **inner == Self::TRUE => f.write_str("count(*)"),
            Self::Aggregate(Aggregate::Count, inner) => write!(f, "count({inner})"),
            Self::Aggregate(Aggregate::Sum, inner) => write!(f, "sum({inner})"),
        }
    }
}
