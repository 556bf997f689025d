//! Compares two nodes' states field by field, knowing nothing about what the fields mean.

use super::Actor;
use super::lang::{Map, Value};
use sim::ActorId;
use sim::compare::FieldComparison;
use sim::digest::hash_of;
use sim::random::mix_u64;

/// The maximum number of fields compared per map.
const MAX_COMPARED_FIELDS: usize = 24;
/// The maximum number of nested values examined when one field of two nodes' states is compared. Arrays are compared from the
/// end, where replicas usually differ.
const MAX_VALUES_COMPARED_PER_FIELD: u32 = 400;

/// Compares the state of two nodes field by field. For each field that both have, returns a hash that identifies the
/// field, and whether `first` is ahead, behind, equal or in conflict. For example, a larger number is ahead, and so is an array
/// that extends the other.
pub(super) fn compare_node_states(first: &Actor, second: &Actor) -> Vec<(u64, FieldComparison)> {
    let (Actor::Node(first), Actor::Node(second)) = (first, second) else { return Vec::new() };
    let (first, second) = match first.python().zip(second.python()) {
        Some((first, second)) => (first.state_to_compare_with(second), second.state_to_compare_with(first)),
        None => (first.fields(), second.fields()),
    };
    let Some((first, second)) = first.as_map().zip(second.as_map()) else {
        return Vec::new();
    };
    let mut relations = Vec::new();
    for (name, ours) in first.iter().take(MAX_COMPARED_FIELDS) {
        let Some(theirs) = second.get(name) else { continue };
        let field = hash_of(name.as_str());
        match (ours, theirs) {
            (Value::Str(ours), Value::Str(theirs)) if ours.parse::<ActorId>().is_err() => {
                // A word such as "leader" is a state, so it matters which one the nodes have.
                let words = hash_of(ours.as_str()).wrapping_add(hash_of(theirs.as_str()));
                relations.push((mix_u64(field, words), ours.cmp(theirs).into()));
            }
            _ => relations
                .push((field, compare_value_progress(ours, theirs, &mut { MAX_VALUES_COMPARED_PER_FIELD }))),
        }
        // The numbers in an array's last entry, such as a log entry's term, are compared as fields of their own.
        if let (Some(ours), Some(theirs)) = (last_array_item_as_map(ours), last_array_item_as_map(theirs)) {
            let number = |(name, value): (&rhai::ImmutableString, &Value)| {
                let relation = value.as_int()?.cmp(&theirs.get(name)?.as_int()?).into();
                Some((mix_u64(field, hash_of(name.as_str())), relation))
            };
            relations.extend(ours.iter().take(MAX_COMPARED_FIELDS).filter_map(number).take(2));
        }
    }
    relations
}

/// Returns the last item of `value` if `value` is an array that ends in a map, such as the latest entry of a log.
fn last_array_item_as_map(value: &Value) -> Option<&Map> {
    let Value::Array(array) = value else { return None };
    array.get(array.len().checked_sub(1)?)?.as_map()
}

fn compare_value_progress(first: &Value, second: &Value, comparisons_left: &mut u32) -> FieldComparison {
    *comparisons_left = comparisons_left.saturating_sub(1);
    match (first, second) {
        (Value::Unit, Value::Unit) => FieldComparison::Equal,
        (Value::Unit, _) => FieldComparison::FirstValueBehind,
        (_, Value::Unit) => FieldComparison::FirstValueAhead,
        (Value::Int(first), Value::Int(second)) => first.cmp(second).into(),
        (Value::Float(first), Value::Float(second)) => {
            first.partial_cmp(second).map_or(FieldComparison::Conflicting, Into::into)
        }
        (Value::Bool(first), Value::Bool(second)) => first.cmp(second).into(),
        (Value::Str(first), Value::Str(second)) if first == second => FieldComparison::Equal,
        (Value::Array(first), Value::Array(second)) => {
            for index in (0..first.len().min(second.len())).rev() {
                if *comparisons_left == 0 {
                    break;
                }
                if compare_value_progress(&first[index], &second[index], comparisons_left)
                    != FieldComparison::Equal
                {
                    return FieldComparison::Conflicting;
                }
            }
            first.len().cmp(&second.len()).into()
        }
        (Value::Map(first), Value::Map(second)) => compare_map_progress(first, second, comparisons_left),
        _ => FieldComparison::Conflicting,
    }
}

fn compare_map_progress(first: &Map, second: &Map, comparisons_left: &mut u32) -> FieldComparison {
    let (mut relation, mut shared) = (FieldComparison::Equal, 0);
    for (key, value) in first.iter() {
        if *comparisons_left == 0 {
            return relation;
        }
        let other = second.get(key);
        shared += usize::from(other.is_some());
        relation =
            relation.combine(compare_value_progress(value, other.unwrap_or(&Value::Unit), comparisons_left));
    }
    if shared < second.keys().len() { relation.combine(FieldComparison::FirstValueBehind) } else { relation }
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
            (json!(null), json!("n1"), FieldComparison::FirstValueBehind),
        ] {
            let (first, second) = (Value::from_json(&first), Value::from_json(&second));
            assert_eq!(compare_value_progress(&first, &second, &mut 100), expected, "{first:?} {second:?}");
            assert_eq!(compare_value_progress(&second, &first, &mut 100), expected.reverse());
        }
    }
}
