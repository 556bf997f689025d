//! [`LogModel`]: an append-only log in which each entry has its own offset.

use std::ops::Range;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{CallsMadeLegal, Model, ModelError, PersistentSeq};
use crate::history::{Operation, Outcome};
use crate::intern;
use crate::value::Value;

/// An initially empty log. `append` (or `send`) adds a value at the end and returns its offset, which is larger than
/// all earlier ones. Offsets may have gaps, as in a log that also holds internal entries. `read` with an offset
/// returns the value there, or nil if there is none yet. `read` without an offset returns all values in order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LogModel;

/// The maximum number of entries in a read's result that [`Model::feeds`] scans for an appended value. A longer result is assumed
/// to contain the value, because that method is called very often and may return false positives.
const MAX_ENTRIES_SCANNED_FOR_VALUE: usize = 256;

/// A call on a [`LogModel`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum LogCall {
    /// Appends a value, at an offset that may be unknown.
    Append { value: Value, offset: Option<i64> },
    /// Reads the entry at an offset. `Some(Value::Nil)` means that there is no entry, and `None` that the result is
    /// unknown.
    ReadAt(i64, Option<Value>),
    /// Reads all values in log order. `None` if the result is unknown.
    ReadAll(Option<Arc<[Value]>>),
}

/// The state of a [`LogModel`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LogState {
    /// The log's entries in append order, as `(offset, value)` pairs. The offset is `None` if it is unknown.
    entries: PersistentSeq<(Option<i64>, Value)>,
    /// The offsets at which a read found nothing, sorted.
    empty_reads: Vec<EmptyRead>,
}

/// An offset at which a read found nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct EmptyRead {
    offset: i64,
    /// How many entries at the start of the log are known not to be at `offset`, because the read would have found them. An entry
    /// that was appended after the read can still have that offset.
    log_prefix_len_without_offset: usize,
}

impl LogState {
    /// Returns the half-open range `(start, end)` of the indexes of entries whose offset is unknown but could be `offset`. The
    /// range lies between the nearest entries with known offsets.
    fn possible_indexes_for_offset(&self, offset: i64) -> (usize, usize) {
        let known = |(at, _): &(Option<i64>, Value), beyond: bool| {
            at.is_some_and(|at| if beyond { at > offset } else { at <= offset })
        };
        let places = || self.entries.iter().enumerate();
        let start = places().filter(|(_, entry)| known(entry, false)).last();
        let end = places().find(|(_, entry)| known(entry, true));
        (start.map_or(0, |(at, _)| at + 1), end.map_or(self.entries.len(), |(at, _)| at))
    }

    fn value_at_offset(&self, offset: i64) -> Option<&Value> {
        let (_, value) = self.entries.iter().find(|(at, _)| *at == Some(offset))?;
        Some(value)
    }

    /// Whether a read found nothing at `offset` when the entry at `index` was already in the log.
    fn is_offset_ruled_out(&self, offset: i64, index: usize) -> bool {
        let found = self.empty_reads.binary_search_by_key(&offset, |read| read.offset);
        found.is_ok_and(|at| index < self.empty_reads[at].log_prefix_len_without_offset)
    }

    /// Whether there are enough free offsets for the entries at `indexes`, whose own offsets are unknown. They need increasing
    /// offsets strictly between `previous_offset` and `offset`, avoiding any that an empty read rules out. If `previous_offset`
    /// is `None`, there is no lower bound.
    fn entries_fit_between_offsets(
        &self,
        previous_offset: Option<i64>,
        offset: i64,
        indexes: Range<usize>,
    ) -> bool {
        // Giving each entry the lowest offset that it can have leaves the most room for the rest.
        let mut free_offsets = previous_offset.map_or(i64::MIN, |at| at.saturating_add(1))..offset;
        previous_offset.is_none_or(|at| at < offset)
            && indexes.into_iter().all(|index| free_offsets.any(|at| !self.is_offset_ruled_out(at, index)))
    }

    /// Whether the known offsets are increasing and leave enough unused offsets between them for the entries whose offsets are
    /// unknown.
    fn has_consistent_offsets(&self) -> bool {
        let (mut previous_offset, mut first_unknown) = (None, 0);
        self.entries.iter().enumerate().all(|(index, (offset, _))| {
            let Some(offset) = *offset else { return true };
            let unknown = std::mem::replace(&mut first_unknown, index + 1)..index;
            self.entries_fit_between_offsets(previous_offset.replace(offset), offset, unknown)
        })
    }

    /// Whether a new entry can be appended at `offset`.
    fn can_append_at(&self, offset: i64) -> bool {
        let known = |at: &usize| self.entries.get(*at).is_some_and(|(offset, _)| offset.is_some());
        let length = self.entries.len();
        let last = (0..length).rev().find(known);
        let before = last.and_then(|at| self.entries.get(at)?.0);
        self.entries_fit_between_offsets(before, offset, last.map_or(0, |at| at + 1)..length)
    }

    fn states_after_read(&self, offset: i64, observed: &Value) -> Vec<LogState> {
        if let Some(value) = self.value_at_offset(offset) {
            return if value == observed { vec![self.clone()] } else { Vec::new() };
        }
        let (start, end) = self.possible_indexes_for_offset(offset);
        let mut found = Vec::new();
        if *observed == Value::Nil {
            let mut after = self.clone();
            // The read says something new only about entries whose offset is unknown.
            if start < end {
                let read = EmptyRead { offset, log_prefix_len_without_offset: end };
                match after.empty_reads.binary_search_by_key(&offset, |read| read.offset) {
                    Ok(at) => after.empty_reads[at] = read,
                    Err(at) => after.empty_reads.insert(at, read),
                }
            }
            found.push(after);
        } else {
            let is_seen = |at: &usize| self.entries.get(*at).is_some_and(|(_, value)| value == observed);
            for at in (start..end).filter(is_seen).filter(|at| !self.is_offset_ruled_out(offset, *at)) {
                let entries =
                    self.entries.with_removed(at).with_inserted(at, (Some(offset), observed.clone()));
                found.push(LogState { entries, empty_reads: self.empty_reads.clone() });
            }
        }
        found.retain(LogState::has_consistent_offsets);
        found
    }
}

impl LogModel {
    fn parse_offset(operation: &Operation, value: &Value) -> Result<Option<i64>, ModelError> {
        match value {
            Value::Int(offset) => Ok(Some(*offset)),
            Value::Nil => Ok(None),
            other => Err(ModelError::wrong_type(operation, other, "an integer offset")),
        }
    }
}

impl Model for LogModel {
    type State = LogState;
    type Call = LogCall;

    fn initial(&self) -> LogState {
        LogState::default()
    }

    fn call(&self, operation: &Operation) -> Result<Option<LogCall>, ModelError> {
        let observed = operation.output.first();
        let offset =
            |value: Option<&Value>| value.map(|value| Self::parse_offset(operation, value)).transpose();
        let call = match &*operation.function {
            "append" | "send" => match operation.input.as_slice() {
                [Value::Nil] => return Err(ModelError::wrong_type(operation, &Value::Nil, "a value")),
                [value] => LogCall::Append { value: value.clone(), offset: offset(observed)?.flatten() },
                _ => {
                    return Err(super::expect_arguments::<1>(operation)
                        .err()
                        .unwrap_or_else(|| unknown_function_error(operation)));
                }
            },
            "read" | "get" => match offset(operation.input.first())?.flatten() {
                Some(at) => LogCall::ReadAt(at, observed.cloned()),
                None => LogCall::ReadAll(match observed {
                    None => None,
                    Some(Value::Nil) => Some(Arc::from([])),
                    Some(Value::List(items)) => Some(Arc::clone(items)),
                    Some(other) => return Err(ModelError::wrong_type(operation, other, "a list")),
                }),
            },
            _ => return Err(unknown_function_error(operation)),
        };
        Ok((operation.outcome != Outcome::Failed).then_some(call))
    }

    fn step(&self, state: &LogState, call: &LogCall) -> Option<LogState> {
        match call {
            LogCall::Append { value, offset } => {
                let entries = || state.entries.with_inserted(state.entries.len(), (*offset, value.clone()));
                let fits = offset.is_none_or(|offset| state.can_append_at(offset));
                fits.then(|| LogState { entries: entries(), empty_reads: state.empty_reads.clone() })
            }
            // Entries with unknown offsets are matched by value. Among equal values, take the first.
            LogCall::ReadAt(offset, Some(observed)) => {
                state.states_after_read(*offset, observed).into_iter().next()
            }
            LogCall::ReadAll(Some(observed)) => {
                let same = observed.len() == state.entries.len()
                    && observed
                        .iter()
                        .zip(state.entries.iter())
                        .all(|(observed, (_, value))| observed == value);
                same.then(|| state.clone())
            }
            LogCall::ReadAt(_, None) | LogCall::ReadAll(None) => Some(state.clone()),
        }
    }

    fn is_pure(&self, call: &LogCall) -> bool {
        // A read at an offset may fix an entry's offset, which changes the state.
        matches!(call, LogCall::ReadAll(_) | LogCall::ReadAt(_, None))
    }

    fn size(&self, state: &LogState) -> u64 {
        state.entries.bytes_per_modified_copy() + size_of_val(&*state.empty_reads) as u64
    }

    fn needs(&self, call: &LogCall) -> Option<u64> {
        match call {
            LogCall::ReadAt(_, Some(observed)) if *observed != Value::Nil => Some(intern::hash_of(observed)),
            _ => None,
        }
    }

    fn offers(&self, call: &LogCall) -> CallsMadeLegal {
        match call {
            LogCall::Append { value, .. } => CallsMadeLegal::Token(intern::hash_of(value)),
            LogCall::ReadAt(..) | LogCall::ReadAll(_) => CallsMadeLegal::MakesNoCallLegal,
        }
    }

    fn feeds(&self, writer: &LogCall, reader: &LogCall) -> bool {
        let LogCall::Append { value, offset } = writer else { return false };
        match reader {
            LogCall::ReadAt(at, Some(observed)) => {
                observed == value && offset.is_none_or(|offset| offset == *at)
            }
            LogCall::ReadAll(Some(observed)) => {
                observed.len() > MAX_ENTRIES_SCANNED_FOR_VALUE || observed.contains(value)
            }
            _ => false,
        }
    }

    fn only_adds(&self, _call: &LogCall) -> bool {
        true
    }

    fn leads_to(&self, state: &LogState, goal: &LogCall) -> bool {
        match goal {
            LogCall::Append { offset: Some(offset), .. } => state.can_append_at(*offset),
            LogCall::ReadAt(offset, Some(observed)) => {
                state.value_at_offset(*offset).is_none_or(|value| value == observed)
            }
            // The older entries were checked when they were appended.
            LogCall::ReadAll(Some(observed)) => {
                let newest = state.entries.len().checked_sub(1);
                newest.is_none_or(|at| observed.get(at) == state.entries.get(at).map(|(_, value)| value))
            }
            _ => true,
        }
    }
}

fn unknown_function_error(operation: &Operation) -> ModelError {
    ModelError::no_such_function(operation, "log", "append or send, read")
}
