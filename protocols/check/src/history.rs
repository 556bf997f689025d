//! Histories: the invocations and completions of client operations, as one totally ordered sequence of events.
//!
//! An [`Operation`] covers one client call, including all its retries. Events are added to a [`History`] in order,
//! each at a *position*: any strictly increasing number (an event index, or virtual time with ties already broken).
//! An operation *precedes* another in real time if and only if it completed at a smaller position than the other was
//! invoked. No two events share a position, so there are no ties.
//!
//! # Outcomes
//! - [`Outcome::Ok`]: the operation took effect exactly once, between invocation and completion, and returned
//!   `output`. A successful read without an output returned a value that was not recorded, so it constrains nothing.
//! - [`Outcome::Failed`]: the operation definitely did not take effect. A failed compare-and-set that reports the
//!   value it found (`output` is not empty) counts as a read of that value, which must differ from the expected one.
//!   So does a transaction that was rejected because of what it read: see [`History::with_rejected_txns_as_reads`].
//! - [`Outcome::Unknown`], and [`Outcome::Pending`] while it lasts: the operation is *indeterminate*. It may take effect
//!   at any later time, even after the client gave up, or never. The client continues as a new process on the same
//!   lane.

use std::borrow::Cow;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;
use thiserror::Error;

use crate::intern::InternSet;
use crate::value::{Value, Values};

/// The outcome of an operation, as far as the history records it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Outcome {
    /// Pending: invoked but not yet completed.
    #[default]
    #[serde(rename = "Open")]
    Pending,
    /// The operation took effect (Jepsen's `:ok`).
    Ok,
    /// The operation definitely did not take effect (Jepsen's `:fail`).
    Failed,
    /// Indeterminate because of a timeout, a lost connection or a client crash (Jepsen's `:info`).
    Unknown,
}

/// A client's request: the part of an operation that is known when it is invoked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Invocation {
    /// The operation's ID, unique within its history.
    pub id: u64,
    /// The row of the timeline that shows the invoking client. Each client has its own lane.
    pub lane: u32,
    /// The ID of the session that the operation belongs to. A client continues as a new process after an indeterminate operation.
    pub process: u64,
    /// The function name, such as `read`, `write`, `cas` or `append`. The model interprets it.
    pub function: Cow<'static, str>,
    /// The key of the object, if the history has several objects.
    pub key: Option<Arc<str>>,
    /// The arguments, such as the value to write, or the expected and new values of a `cas`.
    pub input: Values,
}

impl Invocation {
    /// Creates an invocation that reads the object at `key`.
    pub fn read(id: u64, lane: u32, key: Option<Arc<str>>) -> Self {
        Self::new(id, lane, "read", key, Values::new())
    }

    /// A write of `value`.
    pub fn write(id: u64, lane: u32, key: Option<Arc<str>>, value: impl Into<Value>) -> Self {
        Self::new(id, lane, "write", key, SmallVec::from([value.into()]))
    }

    /// A compare-and-set that writes `new` if the object holds `expected`.
    pub fn cas(
        id: u64,
        lane: u32,
        key: Option<Arc<str>>,
        expected: impl Into<Value>,
        new: impl Into<Value>,
    ) -> Self {
        Self::new(id, lane, "cas", key, SmallVec::from([expected.into(), new.into()]))
    }

    /// An append of `value` to the text or list in the object.
    pub fn append(id: u64, lane: u32, key: Option<Arc<str>>, value: impl Into<Value>) -> Self {
        Self::new(id, lane, "append", key, SmallVec::from([value.into()]))
    }

    /// Creates an invocation of `function` with the arguments `input`. Its `process` is set to `lane`; overwrite that field if
    /// the client has continued as a new process after an indeterminate operation.
    pub fn new(
        id: u64,
        lane: u32,
        function: impl Into<Cow<'static, str>>,
        key: Option<Arc<str>>,
        input: Values,
    ) -> Self {
        Self { id, lane, process: u64::from(lane), function: function.into(), key, input }
    }

    /// Converts the invocation into a pending operation, invoked at position `position`.
    pub fn into_pending_operation(self, position: u64) -> Operation {
        let Invocation { id, lane, process, function, key, input } = self;
        Operation {
            id,
            lane,
            process,
            function,
            key,
            input,
            output: Values::new(),
            invoked: position,
            completed: None,
            outcome: Outcome::Pending,
        }
    }
}

/// One operation of a history.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation {
    /// The operation's ID, unique within its history.
    pub id: u64,
    /// The row of the timeline that shows the invoking client. Each client has its own lane.
    pub lane: u32,
    /// The ID of the session that the operation belongs to. A client continues as a new process after an indeterminate operation.
    pub process: u64,
    /// The name of the operation's function, such as `read`, `write` or `cas`. The data model defines what it means.
    pub function: Cow<'static, str>,
    /// The key of the object, if the history has several objects.
    pub key: Option<Arc<str>>,
    /// The operation's arguments, such as the value to write.
    pub input: Values,
    /// The return values. Empty while the operation is pending, for writes, and if the result was not recorded.
    pub output: Values,
    /// The position of the operation's invocation among the history's events.
    pub invoked: u64,
    /// The position of the operation's completion event. Operations with an unknown outcome have one too.
    pub completed: Option<u64>,
    /// Whether the operation succeeded, failed, is indeterminate or is still pending.
    pub outcome: Outcome,
}

impl Operation {
    /// Whether this operation completed before `other` was invoked (real-time order). Always false for an
    /// indeterminate operation.
    pub fn precedes_in_real_time(&self, other: &Operation) -> bool {
        match (self.outcome, self.completed) {
            (Outcome::Ok | Outcome::Failed, Some(completed)) => completed < other.invoked,
            _ => false,
        }
    }

    /// Returns the operation as it was just after the event at `position`, or `None` if it had not been invoked yet.
    pub fn as_of_position(&self, position: u64) -> Option<Operation> {
        if self.invoked > position {
            return None;
        }
        let mut then = self.clone();
        if then.completed.is_some_and(|completed| completed > position) {
            then.completed = None;
            then.outcome = Outcome::Pending;
            then.output = Values::new();
        }
        Some(then)
    }
}

/// Why a history rejected an event. The history is left unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum HistoryError {
    /// An event at position `at` follows one at position `last`, but positions must be strictly increasing.
    #[error(
        "the event at position {at} follows an event at position {last}; add events in strictly increasing order \
         of position"
    )]
    OutOfOrder { at: u64, last: u64 },
    /// An operation invoked at position `at` reuses the ID `id` of an earlier operation.
    #[error("operation {id} was invoked twice (again at position {at}); give each operation a unique ID")]
    InvokedTwice { id: u64, at: u64 },
    /// Operation `id` completes at position `at`, but was never invoked.
    #[error("operation {id} completes at position {at} but was never invoked; add its invocation first")]
    NeverInvoked { id: u64, at: u64 },
    /// Operation `id` completes at position `at`, but it already completed at position `first`.
    #[error("operation {id} completes at position {at}, but it already completed at position {first}")]
    CompletedTwice { id: u64, at: u64, first: u64 },
    /// An operation cannot complete with the outcome `Pending`.
    #[error(
        "operation {id} cannot complete with the outcome “open” (position {at}); use ok, failed or unknown, or \
         omit the event"
    )]
    CompletedOpen { id: u64, at: u64 },
    /// An operation has an outcome but no completion position.
    #[error("operation {id} has an outcome but no completion position; specify when it completed")]
    NeverCompleted { id: u64 },
    /// The position `at` is too large, or the history has too many operations. The largest positions are reserved to mean
    /// "never", and operation indexes are 32-bit.
    #[error(
        "position {at} is too large, or the history has too many operations; use smaller positions or a shorter \
         history"
    )]
    TooLarge { at: u64 },
}

/// A list of operations in invocation order, built by adding events in order.
#[derive(Clone, Debug, Default)]
pub struct History {
    operations: Vec<Operation>,
    /// The ID of each operation, at the same index as in `operations`, for lookup by ID.
    operation_ids: InternSet<u64>,
    last_position: Option<u64>,
}

impl History {
    /// An empty history.
    pub fn new() -> Self {
        Self::default()
    }

    /// Builds a history from operations that are sorted by invocation.
    ///
    /// # Errors
    /// If two events share a position, an operation completes before it is invoked, or an operation's outcome and
    /// completion position disagree about whether it has completed.
    pub fn from_operations(operations: Vec<Operation>) -> Result<Self, HistoryError> {
        if operations.len() >= (u32::MAX / 4) as usize {
            return Err(HistoryError::TooLarge { at: 0 });
        }
        let mut events: Vec<u64> = Vec::with_capacity(operations.len() * 2);
        let mut operation_ids = InternSet::default();
        for (index, operation) in operations.iter().enumerate() {
            let Operation { id, invoked, completed, outcome, .. } = *operation;
            let last = index.checked_sub(1).map(|before| operations[before].invoked);
            if let Some(last) = last.filter(|last| *last >= invoked) {
                return Err(HistoryError::OutOfOrder { at: invoked, last });
            }
            match completed {
                Some(position) if position <= invoked => {
                    return Err(HistoryError::OutOfOrder { at: position, last: invoked });
                }
                Some(position) if outcome == Outcome::Pending => {
                    return Err(HistoryError::CompletedOpen { id, at: position });
                }
                None if outcome != Outcome::Pending => return Err(HistoryError::NeverCompleted { id }),
                _ => {}
            }
            if !operation_ids.insert(id) {
                return Err(HistoryError::InvokedTwice { id, at: invoked });
            }
            events.push(invoked);
            events.extend(completed);
        }
        events.sort_unstable();
        if let Some(pair) = events.windows(2).find(|pair| pair[0] == pair[1]) {
            return Err(HistoryError::OutOfOrder { at: pair[1], last: pair[0] });
        }
        if let Some(position) = events.last().filter(|position| **position >= u64::MAX - 1) {
            return Err(HistoryError::TooLarge { at: *position });
        }
        Ok(Self { last_position: events.last().copied(), operations, operation_ids })
    }

    /// The operations, in the order of their invocations.
    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }

    /// Looks up an operation by ID.
    pub fn get(&self, id: u64) -> Option<&Operation> {
        self.index_of(id).map(|index| &self.operations[index as usize])
    }

    /// The history as it was right after the event at `position`.
    pub fn as_of_position(&self, position: u64) -> History {
        let operations: Vec<Operation> =
            self.operations.iter().map_while(|operation| operation.as_of_position(position)).collect();
        let events = operations.iter().flat_map(|operation| [Some(operation.invoked), operation.completed]);
        let last_position = events.flatten().max();
        let operation_ids = operations.iter().map(|operation| operation.id).collect();
        History { operations, operation_ids, last_position }
    }

    /// Turns each transaction that was rejected because of what it read ("not enough money") into a successful
    /// read-only transaction. Its client learned something about the data, so it must be ordered like any other read.
    ///
    /// Such a rejection is a failed `txn` whose output is the reason followed by the reads. A failure that gives only
    /// a reason (a conflict, a timeout) reveals nothing about the data and is left unchanged.
    #[must_use]
    pub fn with_rejected_txns_as_reads(mut self) -> History {
        let is_read = |step: &Value| matches!(step, Value::List(parts) if parts.first() == Some(&"r".into()));
        for operation in self.operations.iter_mut().filter(|one| one.outcome == Outcome::Failed) {
            let [Value::Text(_), reads @ ..] = &operation.output[..] else { continue };
            if operation.function == "txn" && !reads.is_empty() && reads.iter().all(is_read) {
                operation.input.retain(|step| is_read(step));
                operation.output.remove(0);
                operation.outcome = Outcome::Ok;
            }
        }
        self
    }

    /// Position of the last event.
    pub fn last_event_position(&self) -> Option<u64> {
        self.last_position
    }

    /// The index of operation `id` in [`Self::operations`].
    pub(crate) fn index_of(&self, id: u64) -> Option<u32> {
        self.operation_ids.get_index_of(&id).map(|index| index as u32)
    }

    /// Records an invocation. Returns the operation's index in [`Self::operations`].
    ///
    /// # Errors
    /// If the position is not greater than the previous one, or the ID is already in use.
    pub fn record_invocation(&mut self, position: u64, call: Invocation) -> Result<u32, HistoryError> {
        self.validate_next_position(position)?;
        let id = call.id;
        if self.index_of(id).is_some() {
            return Err(HistoryError::InvokedTwice { id, at: position });
        }
        let index = u32::try_from(self.operations.len()).unwrap_or(u32::MAX);
        if index >= u32::MAX / 4 {
            return Err(HistoryError::TooLarge { at: position });
        }
        self.operations.push(call.into_pending_operation(position));
        self.operation_ids.insert(id);
        self.last_position = Some(position);
        Ok(index)
    }

    /// Records a completion. Returns the operation's index in [`Self::operations`].
    ///
    /// # Errors
    /// If the position is not greater than the previous one, or the operation is unknown or has already completed.
    pub fn record_completion(
        &mut self,
        position: u64,
        id: u64,
        outcome: Outcome,
        output: Values,
    ) -> Result<u32, HistoryError> {
        self.validate_next_position(position)?;
        let index = self.index_of(id).ok_or(HistoryError::NeverInvoked { id, at: position })?;
        let operation = &mut self.operations[index as usize];
        if let Some(first) = operation.completed {
            return Err(HistoryError::CompletedTwice { id, at: position, first });
        }
        if outcome == Outcome::Pending {
            return Err(HistoryError::CompletedOpen { id, at: position });
        }
        operation.completed = Some(position);
        operation.outcome = outcome;
        operation.output = output;
        self.last_position = Some(position);
        Ok(index)
    }

    fn validate_next_position(&self, position: u64) -> Result<(), HistoryError> {
        if position >= u64::MAX - 1 {
            return Err(HistoryError::TooLarge { at: position });
        }
        match self.last_position {
            Some(last) if last >= position => Err(HistoryError::OutOfOrder { at: position, last }),
            _ => Ok(()),
        }
    }
}

/// Returns the events of `operations` in order, each as (position, operation number, whether it is a completion).
pub(crate) fn events_sorted_by_position<'o>(
    operations: impl IntoIterator<Item = &'o Operation>,
) -> Vec<(u64, u32, bool)> {
    let mut events = Vec::new();
    for (number, operation) in (0..).zip(operations) {
        events.push((operation.invoked, number, false));
        events.extend(operation.completed.map(|completed| (completed, number, true)));
    }
    events.sort_unstable();
    events
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn malformed_events_are_rejected_and_change_nothing() {
        let mut history = History::new();
        history.record_invocation(5, Invocation::write(1, 0, None, 7)).unwrap();
        let before = history.operations().to_vec();
        let again = Invocation::write(1, 0, None, 8);
        assert_eq!(
            history.record_invocation(6, again.clone()),
            Err(HistoryError::InvokedTwice { id: 1, at: 6 })
        );
        assert_eq!(history.record_invocation(5, again), Err(HistoryError::OutOfOrder { at: 5, last: 5 }));
        assert_eq!(
            history.record_completion(6, 2, Outcome::Ok, Values::new()),
            Err(HistoryError::NeverInvoked { id: 2, at: 6 })
        );
        assert_eq!(
            history.record_completion(6, 1, Outcome::Pending, Values::new()),
            Err(HistoryError::CompletedOpen { id: 1, at: 6 })
        );
        assert_eq!(
            history.record_completion(u64::MAX, 1, Outcome::Ok, Values::new()),
            Err(HistoryError::TooLarge { at: u64::MAX })
        );
        assert_eq!(history.operations(), before);
        history.record_completion(6, 1, Outcome::Ok, Values::new()).unwrap();
        assert_eq!(
            history.record_completion(7, 1, Outcome::Ok, Values::new()),
            Err(HistoryError::CompletedTwice { id: 1, at: 7, first: 6 })
        );
    }

    #[test]
    fn as_of_ignores_later_events() {
        let mut history = History::new();
        history.record_invocation(2, Invocation::read(1, 0, None)).unwrap();
        history.record_completion(4, 1, Outcome::Ok, SmallVec::from([Value::Int(3)])).unwrap();
        let read = history.get(1).unwrap();
        assert_eq!(read.as_of_position(1), None);
        assert_eq!(read.as_of_position(3).unwrap().outcome, Outcome::Pending);
        assert!(read.as_of_position(3).unwrap().output.is_empty());
        assert_eq!(read.as_of_position(4).as_ref(), Some(read));
    }
}
