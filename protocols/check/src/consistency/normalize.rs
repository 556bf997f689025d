//! Normalises a history for the checkers: appends become compare-and-sets, and initial values become nil.

use std::collections::BTreeMap;

use super::ConsistencyOptions;
use crate::append_rewrite::rewrite_appends_as_cas;
use crate::history::{History, Operation};
use crate::models::{RegisterCall, SingleValueModel, to_call_ignoring_outcome};
use crate::names::DataModelName;
use crate::value::Value;

/// A history as prepared for the checkers, with appends rewritten as compare-and-sets and initial values replaced by nil.
#[derive(Debug)]
pub(super) struct NormalizedHistory {
    /// The normalised history, or `None` if nothing changed. Operations keep their IDs.
    pub history_if_changed: Option<History>,
    /// Whether the rewriting of appends had to guess which append a read saw, because the same value was appended to a key more
    /// than once. A guarantee that holds on the rewritten history really holds, but a violation may be due to a wrong guess.
    pub has_guessed_append_visibility: bool,
}

/// Prepares a register or key-value history for the checkers: appends become compare-and-sets where possible, and initial values
/// become nil. Histories of other data models are left unchanged.
pub(super) fn normalize_history(
    history: &History,
    model: DataModelName,
    options: &ConsistencyOptions,
) -> NormalizedHistory {
    let mut normalized = NormalizedHistory { history_if_changed: None, has_guessed_append_visibility: false };
    if !model.is_register_like() {
        return normalized;
    }
    if let Ok(Some(unfolded)) = rewrite_appends_as_cas(history) {
        normalized.has_guessed_append_visibility = has_duplicate_appends(history);
        normalized.history_if_changed = Some(unfolded.history);
    }
    if options.synthetic_operations > 0 {
        let current = normalized.history_if_changed.as_ref().unwrap_or(history);
        normalized.history_if_changed =
            without_synthetic_initial_writes(current, options.synthetic_operations)
                .or(normalized.history_if_changed);
    }
    normalized
}

fn has_duplicate_appends(history: &History) -> bool {
    let mut seen = std::collections::BTreeSet::new();
    history.operations().iter().any(|operation| {
        let piece = operation.input.first().filter(|_| operation.function == "append");
        piece.is_some_and(|piece| !seen.insert((operation.key.as_ref(), piece)))
    })
}

/// Returns an equivalent history in which every key starts as nil. It drops the first `synthetic_count` operations, which write
/// the initial values, and swaps those values with nil: if a key started as 5, every 5 becomes nil and every nil becomes 5.
/// Returns `None` if the dropped operations are not all writes or the result is not well formed.
fn without_synthetic_initial_writes(history: &History, synthetic_count: u32) -> Option<History> {
    let (first, rest) = history.operations().split_at_checked(synthetic_count as usize)?;
    let mut initial = BTreeMap::new();
    for operation in first {
        let Some(RegisterCall::Write(value)) =
            to_call_ignoring_outcome(&SingleValueModel::KeyValue, operation)
        else {
            return None;
        };
        initial.insert(operation.key.clone(), value);
    }
    let normalized = |operation: &Operation| {
        let mut operation = operation.clone();
        let Some(initial) = initial.get(&operation.key).filter(|initial| **initial != Value::Nil) else {
            return operation;
        };
        if operation.function == "delete" {
            operation.function = "write".into();
            operation.input.push(Value::Nil);
        }
        for value in operation.input.iter_mut().chain(&mut operation.output) {
            if value == initial {
                *value = Value::Nil;
            } else if *value == Value::Nil {
                *value = initial.clone();
            }
        }
        operation
    };
    History::from_operations(rest.iter().map(normalized).collect()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{Invocation, Outcome};
    use smallvec::SmallVec;

    #[test]
    fn the_initial_value_is_swapped_with_nil() {
        let mut history = History::new();
        history.record_invocation(0, Invocation::write(0, 0, None, 5)).unwrap();
        history.record_completion(1, 0, Outcome::Ok, SmallVec::new()).unwrap();
        history.record_invocation(2, Invocation::cas(1, 1, None, 5, 6)).unwrap();
        history.record_completion(3, 1, Outcome::Ok, SmallVec::new()).unwrap();
        history.record_invocation(4, Invocation::new(2, 1, "delete", None, SmallVec::new())).unwrap();
        history.record_completion(5, 2, Outcome::Ok, SmallVec::new()).unwrap();
        let setting = ConsistencyOptions { synthetic_operations: 1, ..ConsistencyOptions::default() };
        let normalized = normalize_history(&history, DataModelName::Kv, &setting).history_if_changed.unwrap();
        let [swap, delete] = normalized.operations() else { panic!("two are left") };
        assert_eq!(swap.input.as_slice(), [Value::Nil, 6.into()]);
        assert_eq!((&*delete.function, delete.input.as_slice()), ("write", [Value::Int(5)].as_slice()));
    }
}
