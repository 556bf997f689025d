//! How one node's state relates to another's. The search for failures uses this to recognise new states.

use std::cmp::Ordering;

/// Returns the relation of each field of two nodes, with a number that identifies the field.
pub type NodeComparator<Actor> = fn(&Actor, &Actor) -> Vec<(u64, FieldComparison)>;

/// How a field of one node compares with the same field of another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FieldComparison {
    /// The two values are the same.
    Equal,
    /// The first is a smaller number, or a prefix or subset of the second.
    FirstBehind,
    /// The first is a larger number, or extends the second.
    FirstAhead,
    /// Neither value extends the other.
    Conflicting,
}

impl FieldComparison {
    /// The relation of the second value to the first.
    pub fn reverse(self) -> Self {
        match self {
            FieldComparison::FirstBehind => FieldComparison::FirstAhead,
            FieldComparison::FirstAhead => FieldComparison::FirstBehind,
            symmetric => symmetric,
        }
    }

    /// The relation between two compound values whose parts have these two relations.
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
            Ordering::Less => FieldComparison::FirstBehind,
            Ordering::Equal => FieldComparison::Equal,
            Ordering::Greater => FieldComparison::FirstAhead,
        }
    }
}
