//! What the search for failures asks of a lab beyond its public interface.

use crate::environment::random::mix_u64;
use crate::lab::compare::FieldComparison;
use serde::{Deserialize, Serialize};

/// How far a search may vary a lab's load.
#[derive(Clone, Debug, Default)]
pub struct LoadLimits {
    /// The largest number of clients, if that is not simply one per node.
    pub max_clients: Option<u16>,
    /// The guarantees that set a deadline for a response, which a correct program may miss under a heavier load.
    pub timely_guarantees: Vec<&'static str>,
}

/// The number of items at the end of a list that a sketch remembers.
pub const SKETCHED_ITEMS: usize = 4;

/// A summary of a node's state that is enough to say how it relates to another node's, or to its own earlier state.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct StateSketch {
    /// Each field, under a hash of its name.
    pub fields: Vec<(u64, FieldSketch)>,
}

/// A summary of one field.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum FieldSketch {
    /// No value.
    Nil,
    /// A number, which is ahead of a smaller one.
    Number(i64),
    /// The hash of a word that names a state, such as "leader".
    Word(u64),
    /// The hash of a value that is only ever equal or different.
    Opaque(u64),
    /// A list, which is ahead of its prefixes.
    List {
        /// The number of items.
        length: usize,
        /// The hashes of the last items, starting with the very last.
        tail: [u64; SKETCHED_ITEMS],
    },
    /// A map or a set, as values under the hashes of their keys.
    Table(Vec<(u64, FieldSketch)>),
}

impl StateSketch {
    /// Compares the fields that both sketches have.
    pub fn compare(&self, other: &Self) -> Vec<(u64, FieldComparison)> {
        let compare = |(index, (field, ours)): (usize, &(u64, FieldSketch))| {
            let is_same_field = |it: &&(u64, FieldSketch)| it.0 == *field;
            let (_, theirs) = other
                .fields
                .get(index)
                .filter(is_same_field)
                .or_else(|| other.fields.iter().find(is_same_field))?;
            Some(match (ours, theirs) {
                // It matters which states the nodes are in, not only whether they differ.
                (FieldSketch::Word(a), FieldSketch::Word(b)) => {
                    (mix_u64(*field, a.wrapping_add(*b)), a.cmp(b).into())
                }
                _ => (*field, ours.compare(theirs)),
            })
        };
        let mut relations = Vec::with_capacity(self.fields.len());
        relations.extend(self.fields.iter().enumerate().filter_map(compare));
        relations
    }
}

impl FieldSketch {
    fn compare(&self, other: &Self) -> FieldComparison {
        match (self, other) {
            _ if self == other => FieldComparison::Equal,
            (Self::Nil, _) => FieldComparison::FirstValueBehind,
            (_, Self::Nil) => FieldComparison::FirstValueAhead,
            (Self::Number(a), Self::Number(b)) => a.cmp(b).into(),
            (Self::List { length: a, tail: ours }, Self::List { length: b, tail: theirs }) => {
                let common = *a.min(b);
                let shared = ours.iter().skip(a - common).zip(theirs.iter().skip(b - common)).take(common);
                if shared.into_iter().all(|(ours, theirs)| ours == theirs) {
                    a.cmp(b).into()
                } else {
                    FieldComparison::Conflicting
                }
            }
            (Self::Table(ours), Self::Table(theirs)) => {
                let find = |table: &'_ [(u64, Self)], key| table.iter().position(|it| it.0 == key);
                let lacks_key = theirs.iter().any(|(key, _)| find(ours, *key).is_none());
                let first =
                    if lacks_key { FieldComparison::FirstValueBehind } else { FieldComparison::Equal };
                ours.iter().fold(first, |relation, (key, value)| {
                    relation.combine(match find(theirs, *key) {
                        Some(index) => value.compare(&theirs[index].1),
                        None => FieldComparison::FirstValueAhead,
                    })
                })
            }
            _ => FieldComparison::Conflicting,
        }
    }
}
