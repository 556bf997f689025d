//! Sketches a node's state for the search, knowing nothing about what the fields mean.

use super::Actor;
use super::languages::rhai::Value;
use sim::ActorId;
use sim::environment::random::mix_u64;
use sim::lab::compare::FieldComparison;
use sim::lab::search_support::{FieldSketch, SKETCHED_ITEMS, StateSketch};
use sim::trace::digest::hash_of;
use text::shorten;

const MAX_FIELDS: usize = 24;
/// How many entries of a nested map or list count, from its end.
const MAX_ENTRIES: usize = 12;
const MAX_DEPTH: u32 = 3;
/// How many numbers in a list's last item, such as a log entry's term, become fields of their own.
const MAX_NUMBERS_OF_LAST_ITEM: usize = 2;

/// One level of a value, in either language.
pub(crate) enum Shape<'a, V> {
    Nil,
    Number(i64),
    Text(&'a str),
    /// The length, and the last items in order.
    List(usize, Vec<V>),
    /// The last entries, with the hashes of their keys.
    Map(Vec<(u64, V)>),
}

pub(crate) trait Shaped: Sized {
    /// Includes at most `max_parts` items or entries.
    fn shape(&self, max_parts: usize) -> Shape<'_, Self>;
}

impl<'a> Shaped for &'a Value {
    fn shape(&self, max_parts: usize) -> Shape<'a, Self> {
        match *self {
            Value::Int(number) => Shape::Number(*number),
            Value::Bool(flag) => Shape::Number((*flag).into()),
            Value::Str(text) => Shape::Text(text),
            Value::Array(items) => {
                let last = items.len().saturating_sub(max_parts)..items.len();
                Shape::List(items.len(), last.filter_map(|index| items.get(index)).collect())
            }
            Value::Map(map) => {
                let last = map.iter().skip(map.keys().len().saturating_sub(max_parts));
                Shape::Map(last.map(|(key, value)| (hash_of(key.as_str()), value)).collect())
            }
            _ => Shape::Nil,
        }
    }
}

pub(super) fn sketch_node(actor: &Actor) -> Option<StateSketch> {
    let Actor::Node(node) = actor else { return None };
    Some(node.python().map_or_else(|| sketch(&&node.fields()), |python| sketch(&python.shaped())))
}

pub(super) fn compare_node_states(first: &Actor, second: &Actor) -> Vec<(u64, FieldComparison)> {
    sketch_node(first)
        .zip(sketch_node(second))
        .map_or_else(Vec::new, |(first, second)| first.compare(&second))
}

fn sketch<V: Shaped>(state: &V) -> StateSketch {
    let Shape::Map(entries) = state.shape(MAX_FIELDS) else { return StateSketch::default() };
    let mut fields = Vec::with_capacity(entries.len() + MAX_NUMBERS_OF_LAST_ITEM);
    for (field, value) in &entries {
        let shape = value.shape(MAX_ENTRIES);
        fields.push((*field, sketch_field(&shape)));
        let Shape::List(_, items) = shape else { continue };
        let parts = match items.last().map(|item| item.shape(MAX_ENTRIES)) {
            Some(Shape::Map(parts)) => parts,
            Some(Shape::List(_, parts)) => (0..).zip(parts).collect(),
            _ => continue,
        };
        let numbers = parts.iter().filter_map(|(key, part)| match part.shape(0) {
            Shape::Number(number) => Some((mix_u64(*field, *key), FieldSketch::Number(number))),
            _ => None,
        });
        fields.extend(numbers.take(MAX_NUMBERS_OF_LAST_ITEM));
    }
    StateSketch { fields }
}

fn sketch_field<V: Shaped>(shape: &Shape<'_, V>) -> FieldSketch {
    match *shape {
        Shape::Nil => FieldSketch::Nil,
        Shape::Number(number) => FieldSketch::Number(number),
        Shape::Text(text) if text.parse::<ActorId>().is_ok() => FieldSketch::Opaque(hash_of(text)),
        Shape::Text(text) => FieldSketch::Word(hash_of(text)),
        Shape::List(length, ref items) => {
            let mut hashes = items.iter().rev().map(|item| hash(item, 1));
            let tail: [u64; SKETCHED_ITEMS] = std::array::from_fn(|_| hashes.next().unwrap_or_default());
            FieldSketch::List { length, tail }
        }
        Shape::Map(ref entries) => {
            let entry = |value: &V| match value.shape(0) {
                Shape::Number(number) => FieldSketch::Number(number),
                _ => FieldSketch::Opaque(hash(value, 2)),
            };
            FieldSketch::Table(entries.iter().map(|(key, value)| (*key, entry(value))).collect())
        }
    }
}

fn hash<V: Shaped>(value: &V, depth: u32) -> u64 {
    match value.shape(if depth < MAX_DEPTH { MAX_ENTRIES } else { 0 }) {
        Shape::Nil => 0,
        Shape::Number(number) => mix_u64(1, number as u64),
        Shape::Text(text) => hash_of(shorten::prefix(text, 100)),
        Shape::List(length, items) => {
            items.iter().fold(length as u64, |sum, item| mix_u64(sum, hash(item, depth + 1)))
        }
        // A map that has passed through a message has its keys in another order.
        Shape::Map(entries) => entries
            .iter()
            .fold(2, |sum, (key, value)| sum.wrapping_add(mix_u64(*key, hash(value, depth + 1)))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn prefixes_and_subsets_are_behind_and_other_differences_conflict() {
        for (first, second, expected) in [
            (json!([1, 2]), json!([1, 2, 3]), FieldComparison::FirstValueBehind),
            (json!([1, 4]), json!([1, 2, 3]), FieldComparison::Conflicting),
            (json!({"a": 1}), json!({"a": 2, "b": 1}), FieldComparison::FirstValueBehind),
            (json!({"a": 3}), json!({"a": 2, "b": 1}), FieldComparison::Conflicting),
            (json!([{"a": "x"}]), json!([{"a": "x"}]), FieldComparison::Equal),
            (json!([{"a": "x"}]), json!([{"a": "y"}]), FieldComparison::Conflicting),
            (json!(null), json!("n1"), FieldComparison::FirstValueBehind),
        ] {
            let [first, second] =
                [first, second].map(|it| sketch(&&Value::from_json(&json!({ "field": it }))));
            assert_eq!(first.compare(&second)[0].1, expected, "{first:?} {second:?}");
            assert_eq!(second.compare(&first)[0].1, expected.reverse());
        }
    }
}
