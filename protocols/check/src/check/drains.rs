//! Expands each queue drain into a series of separate dequeues, the last of which finds the queue empty.

use smallvec::SmallVec;

use crate::history::{History, HistoryError, Operation, Outcome};
use crate::value::{Value, Values};

/// Replaces each `drain` operation, which empties a queue, with a series of dequeues. Returns the new history and a scale factor,
/// or `None` if there is no drain. All operation IDs and event positions are multiplied by that factor, so that a drain's
/// dequeues can be numbered upwards from the drain's own ID. If `respects_real_time` is true, each dequeue spans the whole drain.
/// Otherwise only session order matters, and the dequeues run one after another.
///
/// # Errors
/// Never in practice: the result is as well formed as the input.
pub(super) fn expand_drains_into_dequeues(
    history: &History,
    respects_real_time: bool,
) -> Result<Option<(History, u64)>, HistoryError> {
    let is_drain =
        |operation: &&Operation| operation.function == "drain" && operation.outcome != Outcome::Failed;
    if !history.operations().iter().any(|operation| is_drain(&operation)) {
        return Ok(None);
    }
    // A drain with an unknown result may have taken any element that is not otherwise accounted for.
    let mut unaccounted = 0_usize;
    for operation in history.operations() {
        match (&*operation.function, operation.output.first()) {
            ("enqueue", _) if operation.outcome != Outcome::Failed => unaccounted += 1,
            ("drain", Some(Value::List(items))) => unaccounted = unaccounted.saturating_sub(items.len()),
            ("dequeue", Some(seen)) if *seen != Value::Nil => unaccounted = unaccounted.saturating_sub(1),
            _ => {}
        }
    }
    let parts = |operation: &Operation| match operation.output.first() {
        Some(Value::List(items)) => items.len() + 1,
        Some(_) => 1,
        None => unaccounted + 1,
    };
    let scale = 2 + 2 * history.operations().iter().filter(is_drain).map(parts).max().unwrap_or(0) as u64;
    let mut operations = Vec::with_capacity(history.operations().len());
    for operation in history.operations() {
        let part = |number: usize| {
            let at = |position: u64| position * scale + 2 * number as u64;
            let begun = if respects_real_time || number == 0 {
                at(operation.invoked)
            } else {
                at(operation.completed.unwrap_or(operation.invoked)) - 1
            };
            Operation {
                id: at(operation.id),
                invoked: begun,
                completed: operation.completed.map(at),
                ..operation.clone()
            }
        };
        if !is_drain(&operation) {
            operations.push(part(0));
            continue;
        }
        let drain_step = |taken: usize, seen: Value| Operation {
            input: SmallVec::from([Value::Int(operation.id as i64), Value::Int(taken as i64)]),
            output: SmallVec::from([seen]),
            ..part(taken)
        };
        match operation.output.first() {
            Some(Value::List(items)) => {
                operations
                    .extend(items.iter().enumerate().map(|(taken, item)| drain_step(taken, item.clone())));
                operations.push(drain_step(items.len(), Value::Nil));
            }
            Some(Value::Nil) => operations.push(drain_step(0, Value::Nil)),
            Some(_) => operations.push(part(0)),
            None => {
                let unknown = |number| {
                    let outcome =
                        if operation.completed.is_some() { Outcome::Unknown } else { Outcome::Pending };
                    let part = part(number);
                    let process = u64::MAX - part.id;
                    Operation { process, function: "dequeue".into(), input: Values::new(), outcome, ..part }
                };
                operations.extend((0..unaccounted).map(unknown));
                if operation.outcome == Outcome::Ok {
                    operations.push(Operation {
                        function: "dequeue".into(),
                        output: SmallVec::from([Value::Nil]),
                        ..part(unaccounted)
                    });
                }
            }
        }
    }
    operations.sort_unstable_by_key(|operation| operation.invoked);
    Ok(Some((History::from_operations(operations)?, scale)))
}
