//! How one node's state relates to another's. The search for failures uses this to recognise new states.

use std::cmp::Ordering;

/// A function that compares the states of two nodes field by field. For each field, it returns a number that identifies the field
/// and the result of the comparison.
pub type NodeComparator<Actor> = fn(&Actor, &Actor) -> Vec<(u64, FieldComparison)>;

/// How a field of one node compares with the same field of another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldComparison {
    /// The two values are the same.
    Equal,
    /// The first value is a smaller number than the second, or a prefix or subset of it.
    FirstValueBehind,
    /// The first value is a larger number than the second, or contains it as a prefix or subset.
    FirstValueAhead,
    /// The two values have diverged: they differ, and neither is a prefix or subset of the other.
    Conflicting,
}

impl FieldComparison {
    /// Returns the result of the same comparison with the two values swapped, so `FirstValueAhead` becomes `FirstValueBehind` and vice
    /// versa.
    pub fn reverse(self) -> Self {
        match self {
            FieldComparison::FirstValueBehind => FieldComparison::FirstValueAhead,
            FieldComparison::FirstValueAhead => FieldComparison::FirstValueBehind,
            symmetric => symmetric,
        }
    }

    /// Merges the comparisons of two parts of a value into a comparison of the whole. If either is `Equal`, the result is the
    /// other one. Otherwise the result is their common value if they agree, and `Conflicting` if they do not.
    pub fn combine(self, other: Self) -> Self {
        match (self, other) {
            (FieldComparison::Equal, relation) | (relation, FieldComparison::Equal) => relation,
            _ if self == other => self,
            _ => FieldComparison::Conflicting,
        }
    }
}

impl From<Ordering> for FieldComparison {
    fn from(ordering: Ordering) -> Self {
        match ordering {
            Ordering::Less => FieldComparison::FirstValueBehind,
            Ordering::Equal => FieldComparison::Equal,
            Ordering::Greater => FieldComparison::FirstValueAhead,
        }
    }
}
