//! Tells stale reads from other anomalies in the proof of a violation.

use check::names::Guarantee;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord, Value};

/// Returns a better name for the anomaly in the counterexample `proof`, or `None` if the usual name for violating this guarantee
/// fits. The only such case is a read of a value that nobody wrote: it violates every consistency model, but is neither stale nor
/// out of order.
pub fn anomaly_name_override(
    guarantee_id: &str,
    operations: &[OperationRecord],
    proof: &[sim::OperationId],
) -> Option<&'static str> {
    let is_named_in_general = guarantee_id == Guarantee::Linearizable.name();
    (!is_named_in_general && reads_unwritten_value(operations, proof)).then_some("Read of unwritten value")
}

/// Whether the counterexample `proof` consists of a single read, which returned a value that none of `operations` wrote to that
/// key.
pub(super) fn reads_unwritten_value(operations: &[OperationRecord], proof: &[sim::OperationId]) -> bool {
    let [id] = proof else { return false };
    let Some(read) = operations.iter().find(|operation| operation.id == *id) else { return false };
    let Some(seen) = value_read(read).filter(|seen| **seen != Value::Nil) else { return false };
    let mut writes = operations.iter().filter(|operation| operation.key == read.key && !is_read(operation));
    writes.all(|write| value_written(write).is_some_and(|written| written != seen))
}

/// If the proof ends with a stale read, returns the earlier, completed operation whose value that read should have seen.
pub(super) fn find_missed_operation<'a>(proof: &[&'a OperationRecord]) -> Option<&'a OperationRecord> {
    let read = *proof.iter().max_by_key(|operation| operation.completed_by)?;
    let same_key = || proof.iter().copied().filter(|operation| operation.key == read.key);
    let is_list = same_key().any(|operation| operation.function == "append");
    let value_read = |operation: &'a OperationRecord| match &operation.output[..] {
        [list @ Value::List(_)] if is_list => value_read(operation).and(Some(list)),
        _ => value_read(operation),
    };
    let seen = value_read(read)?;
    let only_grows = same_key().all(|operation| is_read(operation) || is_append(operation));
    let only_replaces = same_key().all(|operation| is_read(operation) || value_written(operation).is_some());
    let is_missed = |earlier: &'a OperationRecord| {
        if only_grows && is_append(earlier) {
            return earlier.input.last().is_some_and(|element| lacks_element(seen, element));
        }
        let Some(shown) = value_written(earlier).or(value_read(earlier)) else { return false };
        if shown == seen || *shown == Value::Nil {
            return false;
        }
        let mut sources = same_key().filter(|source| value_written(source) == Some(seen)).peekable();
        match sources.peek() {
            Some(_) => only_replaces && sources.all(|source| precedes(source, earlier)),
            None if *seen == Value::Nil => only_grows || only_replaces,
            None => only_grows && is_text_or_list_prefix(seen, shown),
        }
    };
    same_key().filter(|earlier| precedes(earlier, read)).find(|&earlier| is_missed(earlier))
}

/// Whether `first` succeeded before `second` began.
fn precedes(first: &OperationRecord, second: &OperationRecord) -> bool {
    first.outcome == OperationOutcome::Ok
        && first.completed_by.is_some_and(|event| event <= second.invoked_by)
}

fn is_read(operation: &OperationRecord) -> bool {
    matches!(operation.function, "read" | "get")
}

fn is_append(operation: &OperationRecord) -> bool {
    matches!(operation.function, "append" | "add")
}

fn value_read(operation: &OperationRecord) -> Option<&Value> {
    match &operation.output[..] {
        _ if !is_read(operation) || operation.outcome != OperationOutcome::Ok => None,
        // A multi-value register returns a list of siblings.
        [Value::List(siblings)] if operation.function == "get" && siblings.len() <= 1 => {
            siblings.first().or(Some(&Value::Nil))
        }
        [value] => Some(value),
        _ => None,
    }
}

fn value_written(operation: &OperationRecord) -> Option<&Value> {
    match operation.function {
        "write" | "put" => operation.input.first(),
        "cas" => operation.input.get(1),
        _ => None,
    }
}

fn lacks_element(collection: &Value, element: &Value) -> bool {
    match (collection, element) {
        (Value::Nil, _) => true,
        (Value::Text(text), Value::Text(piece)) => !text.contains(&**piece),
        (Value::List(items), _) => !items.contains(element),
        _ => false,
    }
}

fn is_text_or_list_prefix(older: &Value, newer: &Value) -> bool {
    match (older, newer) {
        (Value::Text(older), Value::Text(newer)) => newer.starts_with(&**older),
        (Value::List(older), Value::List(newer)) => newer.starts_with(older),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::{ActorId, EventId, OperationId, Time};

    /// The position of the missed operation in a proof. Each entry is a function, a value, and a start and end time.
    fn missed(proof: &[(&'static str, &str, u64, u64)]) -> Option<u64> {
        let operation = |(id, &(function, value, start, end)): (u64, &(&'static str, &str, u64, u64))| {
            let value = [if value.is_empty() { Value::Nil } else { value.into() }];
            let (input, output): (&[Value], &[Value]) =
                if function == "read" { (&[], &value) } else { (&value, &[]) };
            OperationRecord {
                id: OperationId(id),
                client: ActorId::client(1),
                process: id,
                function,
                key: "list".into(),
                input: input.iter().cloned().collect(),
                output: output.iter().cloned().collect(),
                invoked: Time(start),
                invoked_by: EventId(start),
                completed: Some(Time(end)),
                completed_by: Some(EventId(end)),
                outcome: OperationOutcome::Ok,
                answered_by: None,
                label: function.into(),
            }
        };
        let operations: Vec<OperationRecord> = (0..).zip(proof).map(operation).collect();
        find_missed_operation(&operations.iter().collect::<Vec<_>>()).map(|operation| operation.id.0)
    }

    #[test]
    fn a_read_that_misses_a_completed_operation_is_stale() {
        assert_eq!(missed(&[("write", "tea", 1, 2), ("read", "", 3, 4)]), Some(0));
        assert_eq!(
            missed(&[("write", "tea", 1, 2), ("write", "milk", 3, 4), ("read", "tea", 5, 6)]),
            Some(1)
        );
        assert_eq!(missed(&[("write", "tea", 1, 2), ("read", "milk", 3, 4), ("read", "tea", 5, 6)]), Some(1));
        assert_eq!(missed(&[("append", " tea", 1, 2), ("read", " milk", 3, 4)]), Some(0));
        assert_eq!(missed(&[("read", " milk tea", 1, 2), ("read", " milk", 3, 4)]), Some(0));
    }

    #[test]
    fn other_anomalies_are_not_stale_reads() {
        assert_eq!(missed(&[("write", "tea", 1, 2), ("read", "milk", 3, 4)]), None, "nobody wrote milk");
        assert_eq!(missed(&[("append", " tea", 1, 2), ("read", " tea tea", 3, 4)]), None, "a duplicate");
        assert_eq!(missed(&[("write", "tea", 1, 3), ("read", "", 2, 4)]), None, "they overlap");
        assert_eq!(missed(&[("cas", "tea", 1, 2), ("cas", "milk", 3, 4)]), None, "nothing is read");
        assert_eq!(missed(&[("write", "tea", 1, 2), ("delete", "", 3, 4), ("read", "", 5, 6)]), None);
    }
}
