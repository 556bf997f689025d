//! [`QueueModel`]: a FIFO or unordered queue.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{CallsMadeLegal, Model, ModelError, PersistentSeq, expect_arguments};
use crate::history::{Operation, Outcome};
use crate::intern;
use crate::value::Value;

/// An initially empty queue. `enqueue` adds a value, and `dequeue` returns the oldest one, or nil if there is none.
///
/// A `drain` dequeues until the queue is empty and is not atomic. [`crate::check`] therefore splits it into several
/// `drain` operations, whose arguments are the drain's ID and the number of values that it has already taken.
///
/// A failed `dequeue`, which is how Jepsen's clients report an empty queue, does not constrain the state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct QueueModel {
    /// If true, a dequeue may return any value, not only the oldest.
    pub unordered: bool,
}

/// A call on a [`QueueModel`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum QueueCall {
    /// Adds the value at the tail.
    Enqueue(Value),
    /// Removes a value. `None` if the result is unknown.
    Dequeue(Option<Value>),
    /// A dequeue that found the queue empty.
    DequeueEmpty,
    /// One dequeue within a drain, an operation that dequeues until the queue is empty. `drain` is the drain's ID, and `taken`
    /// counts the values that it removed before this dequeue. `seen` is the value removed, [`Value::Nil`] if the queue was empty,
    /// or `None` if the result is unknown.
    Drain { drain: i64, taken: i64, seen: Option<Value> },
}

/// The state of a [`QueueModel`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct QueueState {
    /// The values, oldest first, or sorted if the queue is unordered.
    pub values: PersistentSeq,
    /// The number of dequeues whose result is unknown. That many elements of `values` are already gone, but it is not known
    /// which. Used only for unordered queues.
    dequeues_with_unknown_result: u32,
    /// A `(drain ID, number of values removed so far)` pair for each `drain` operation in progress, sorted by ID.
    removed_count_by_drain_id: Arc<[(i64, i64)]>,
}

impl QueueModel {
    fn state_after_dequeue(self, state: &QueueState, returned_value: Option<&Value>) -> Option<QueueState> {
        let QueueState { values, dequeues_with_unknown_result, .. } = state;
        if values.len() == *dequeues_with_unknown_result as usize {
            return returned_value.is_none().then(|| state.clone());
        }
        let at = match returned_value {
            None if self.unordered => {
                return Some(QueueState {
                    dequeues_with_unknown_result: dequeues_with_unknown_result + 1,
                    ..state.clone()
                });
            }
            None => 0,
            Some(returned_value) if self.unordered => values.binary_search(returned_value).ok()?,
            Some(returned_value) => (values.get(0) == Some(returned_value)).then_some(0)?,
        };
        Some(QueueState { values: values.with_removed(at), ..state.clone() })
    }

    fn state_after_empty_dequeue(state: &QueueState) -> Option<QueueState> {
        let is_empty = state.values.len() == state.dequeues_with_unknown_result as usize;
        is_empty.then(|| QueueState {
            removed_count_by_drain_id: Arc::clone(&state.removed_count_by_drain_id),
            ..QueueState::default()
        })
    }
}

impl Model for QueueModel {
    type State = QueueState;
    type Call = QueueCall;

    fn initial(&self) -> QueueState {
        QueueState::default()
    }

    fn call(&self, operation: &Operation) -> Result<Option<QueueCall>, ModelError> {
        let seen = operation.output.first();
        let call = match (&*operation.function, operation.input.as_slice()) {
            ("enqueue", _) => match &expect_arguments::<1>(operation)?[0] {
                // Nil cannot be enqueued, because a dequeue returns it for an empty queue.
                Value::Nil => return Err(ModelError::wrong_type(operation, &Value::Nil, "a value")),
                value => QueueCall::Enqueue(value.clone()),
            },
            ("dequeue", _) if seen == Some(&Value::Nil) => QueueCall::DequeueEmpty,
            ("dequeue", _) => QueueCall::Dequeue(seen.cloned()),
            ("drain", [Value::Int(drain), Value::Int(taken)]) => {
                QueueCall::Drain { drain: *drain, taken: *taken, seen: seen.cloned() }
            }
            ("drain", _) if seen.is_none() => QueueCall::Dequeue(None),
            ("drain", _) => {
                return Err(ModelError::wrong_type(
                    operation,
                    seen.unwrap_or(&Value::Nil),
                    "a list of the dequeued values",
                ));
            }
            _ => return Err(ModelError::no_such_function(operation, "queue", "enqueue, dequeue, drain")),
        };
        Ok((operation.outcome != Outcome::Failed).then_some(call))
    }

    fn step(&self, state: &QueueState, call: &QueueCall) -> Option<QueueState> {
        match call {
            QueueCall::Enqueue(value) => {
                let index = match state.values.binary_search(value) {
                    Ok(index) | Err(index) if self.unordered => index,
                    _ => state.values.len(),
                };
                Some(QueueState { values: state.values.with_inserted(index, value.clone()), ..state.clone() })
            }
            QueueCall::Dequeue(seen) => self.state_after_dequeue(state, seen.as_ref()),
            QueueCall::DequeueEmpty => Self::state_after_empty_dequeue(state),
            QueueCall::Drain { drain, taken, seen } => {
                let at = state.removed_count_by_drain_id.binary_search_by_key(drain, |(drain, _)| *drain);
                if at.map_or(0, |at| state.removed_count_by_drain_id[at].1) != *taken {
                    return None;
                }
                let mut after = match seen {
                    Some(Value::Nil) => Self::state_after_empty_dequeue(state)?,
                    seen => self.state_after_dequeue(state, seen.as_ref())?,
                };
                let others =
                    after.removed_count_by_drain_id.iter().copied().filter(|(other, _)| other != drain);
                let mut drains: Vec<(i64, i64)> = others.collect();
                if *seen != Some(Value::Nil) {
                    drains.insert(at.unwrap_or_else(|at| at), (*drain, taken + 1));
                }
                after.removed_count_by_drain_id = drains.into();
                Some(after)
            }
        }
    }

    fn is_pure(&self, call: &QueueCall) -> bool {
        matches!(call, QueueCall::DequeueEmpty) && !self.unordered
    }

    fn offers(&self, call: &QueueCall) -> CallsMadeLegal {
        match call {
            QueueCall::DequeueEmpty => CallsMadeLegal::MakesNoCallLegal,
            QueueCall::Enqueue(value) => CallsMadeLegal::Token(intern::hash_of(value)),
            QueueCall::Dequeue(_) | QueueCall::Drain { .. } => CallsMadeLegal::MayMakeAnyCallLegal,
        }
    }

    fn commute(&self, one: &QueueCall, other: &QueueCall) -> bool {
        self.unordered && matches!((one, other), (QueueCall::Enqueue(_), QueueCall::Enqueue(_)))
    }

    fn size(&self, state: &QueueState) -> u64 {
        state.values.bytes_per_modified_copy() + size_of_val(&*state.removed_count_by_drain_id) as u64
    }

    fn takes(&self, call: &QueueCall) -> CallsMadeLegal {
        match call {
            _ if self.unordered => CallsMadeLegal::MakesNoCallLegal,
            QueueCall::Enqueue(_)
            | QueueCall::DequeueEmpty
            | QueueCall::Drain { seen: Some(Value::Nil), .. } => CallsMadeLegal::MakesNoCallLegal,
            QueueCall::Dequeue(Some(seen)) | QueueCall::Drain { seen: Some(seen), .. } => {
                CallsMadeLegal::Token(intern::hash_of(seen))
            }
            QueueCall::Dequeue(None) | QueueCall::Drain { seen: None, .. } => {
                CallsMadeLegal::MayMakeAnyCallLegal
            }
        }
    }

    fn wrote(&self, writer: &QueueCall, reader: &QueueCall) -> bool {
        match (writer, reader) {
            (
                QueueCall::Enqueue(value),
                QueueCall::Dequeue(Some(seen)) | QueueCall::Drain { seen: Some(seen), .. },
            ) => value == seen,
            _ => false,
        }
    }

    fn feeds(&self, writer: &QueueCall, reader: &QueueCall) -> bool {
        match writer {
            QueueCall::Enqueue(_) => self.wrote(writer, reader),
            QueueCall::DequeueEmpty => false,
            QueueCall::Dequeue(_) | QueueCall::Drain { .. } => !matches!(reader, QueueCall::Enqueue(_)),
        }
    }
}
