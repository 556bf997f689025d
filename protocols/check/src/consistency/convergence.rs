//! Convergence: once writes stop, all clients eventually read the same value (eventual consistency: Vogels 2009).
//!
//! A finite history cannot refute "eventually", so the check uses this definition. Writes to a key have *ceased* when
//! all of them have completed or timed out. If a timed-out write is observed later, it counts as ending only then,
//! because it may have just taken effect. A key has converged if the last reads of all processes agree, counting only
//! reads that began after that point plus the settling time, if any. The settling time prevents a slow but correct
//! system from being reported as divergent.
//!
//! If no key was read by two processes after its writes had ceased, the result is undecided.

use std::collections::BTreeMap;
use std::sync::Arc;

use smallvec::SmallVec;

use super::{AnomalyInterval, CounterexampleCandidates, EventTimestampsByPosition, OpIndexes};
use crate::history::{History, Operation, Outcome};
use crate::models::{
    RegisterCall, SetCall, SetModel, SingleValueModel, to_call_ignoring_outcome, to_call_unless_failed,
};
use crate::value::Value;

/// The data type whose convergence is checked. It determines which operations count as writes and which as reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ConvergentDataType {
    Registers,
    Set,
}

#[derive(Clone, Debug, Default)]
struct KeyConvergenceState {
    /// The number of pending writes.
    pending_write_count: u32,
    /// For each value, the number of writes of it whose outcome is unknown and that no read has observed yet.
    unobserved_indeterminate_writes: BTreeMap<Value, u32>,
    /// The operations that wrote each value.
    writers_by_value: BTreeMap<Value, SmallVec<u32, 1>>,
    /// The history position at which a write to this key last completed, or `None` if none has. A read that observes a write with
    /// an unknown outcome also moves it forward, because that write may only just have taken effect.
    last_write_end_position: Option<u64>,
    /// Each process's last read since the writes ended, as (value, operation index).
    last_read_by_process: BTreeMap<u64, (Value, u32)>,
    /// While the key's last reads disagree, the index of that period in the checker's list of divergences.
    divergence_interval_index: Option<usize>,
}

/// The incremental convergence checker.
#[derive(Clone, Debug)]
pub(super) struct ConvergenceChecker {
    data_type: ConvergentDataType,
    settle_time: u64,
    state_by_key: BTreeMap<Option<Arc<str>>, KeyConvergenceState>,
    /// The periods during which the last reads of some key disagreed.
    pub divergence_intervals: Vec<AnomalyInterval>,
    /// The ranges of history positions in which convergence can be decided. That requires a key that at least two processes have
    /// read since the writes to it stopped.
    pub convergence_checkable_intervals: Vec<AnomalyInterval>,
    /// The number of keys that at least two processes have read since the writes to that key stopped. Only such keys can show
    /// whether clients converged.
    convergence_checkable_key_count: u32,
    /// The longest time after the last write to a key at which reads of it still disagreed. It is in nanoseconds if the history
    /// has timestamps, and otherwise in history positions.
    pub longest_time_to_converge: u64,
}

impl ConvergenceChecker {
    pub(super) fn new(data_type: ConvergentDataType, settle_time: u64) -> Self {
        Self {
            data_type,
            settle_time,
            state_by_key: BTreeMap::new(),
            divergence_intervals: Vec::new(),
            convergence_checkable_intervals: Vec::new(),
            convergence_checkable_key_count: 0,
            longest_time_to_converge: 0,
        }
    }

    /// The value that an operation tries to write, if any.
    fn written_value(&self, operation: &Operation) -> Option<Value> {
        match self.data_type {
            ConvergentDataType::Registers => {
                match to_call_ignoring_outcome(&SingleValueModel::KeyValue, operation)? {
                    RegisterCall::Write(value) | RegisterCall::Append(value) => Some(value),
                    RegisterCall::Cas { to, .. } => Some(to),
                    _ => None,
                }
            }
            ConvergentDataType::Set => match to_call_ignoring_outcome(&SetModel, operation)? {
                SetCall::Add(value) | SetCall::Remove(value) => Some(value),
                _ => None,
            },
        }
    }

    /// The value that an operation observed, if any.
    fn observed_value(&self, operation: &Operation) -> Option<Value> {
        match self.data_type {
            ConvergentDataType::Registers => {
                match to_call_unless_failed(&SingleValueModel::KeyValue, operation)? {
                    RegisterCall::Read(observed) => observed,
                    RegisterCall::Mismatch { seen: observed, .. } => Some(observed),
                    _ => None,
                }
            }
            ConvergentDataType::Set => match to_call_unless_failed(&SetModel, operation)? {
                SetCall::Read(observed) => observed.map(Value::List),
                _ => None,
            },
        }
    }

    /// Updates the checker for the invocation of the operation at this index of the history.
    pub(super) fn on_invoke(&mut self, history: &History, op_index: u32) {
        let operation = &history.operations()[op_index as usize];
        let Some(value) = self.written_value(operation) else { return };
        let key = self.state_by_key.entry(operation.key.clone()).or_default();
        key.pending_write_count += 1;
        key.writers_by_value.entry(value).or_default().push(op_index);
        self.discard_reads_before_write(&operation.key, operation.invoked);
    }

    /// Forgets the reads of `key` so far, because a write has made them irrelevant to convergence. The intervals that rested on
    /// those reads end at the history position `position`.
    fn discard_reads_before_write(&mut self, key: &Option<Arc<str>>, position: u64) {
        let Self {
            state_by_key,
            divergence_intervals,
            convergence_checkable_intervals,
            convergence_checkable_key_count,
            ..
        } = self;
        let Some(key) = state_by_key.get_mut(key) else { return };
        if key.last_read_by_process.len() > 1 {
            *convergence_checkable_key_count -= 1;
            if *convergence_checkable_key_count == 0
                && let Some(span) = convergence_checkable_intervals.last_mut()
            {
                span.end_position = Some(position);
            }
        }
        key.last_read_by_process.clear();
        if let Some(span) = key.divergence_interval_index.take() {
            divergence_intervals[span].end_position = Some(position);
        }
    }

    /// Updates the checker for the completion of the operation at this index of the history.
    pub(super) fn on_complete(
        &mut self,
        history: &History,
        op_index: u32,
        times: &EventTimestampsByPosition,
    ) {
        let operation = &history.operations()[op_index as usize];
        let position = operation.completed.unwrap_or(operation.invoked);
        if let Some(value) = self.written_value(operation) {
            let key = self.state_by_key.entry(operation.key.clone()).or_default();
            key.pending_write_count -= 1;
            key.last_write_end_position = Some(position);
            match operation.outcome {
                Outcome::Unknown => *key.unobserved_indeterminate_writes.entry(value).or_default() += 1,
                Outcome::Failed => {
                    let writers = key.writers_by_value.entry(value).or_default();
                    writers.retain(|writer| *writer != op_index);
                }
                Outcome::Ok | Outcome::Pending => {}
            }
        }
        if matches!(operation.outcome, Outcome::Ok | Outcome::Failed)
            && let Some(observed) = self.observed_value(operation)
        {
            self.record_read(operation, op_index, observed, position, times);
        }
    }

    fn record_read(
        &mut self,
        operation: &Operation,
        op_index: u32,
        observed: Value,
        position: u64,
        times: &EventTimestampsByPosition,
    ) {
        let key = self.state_by_key.entry(operation.key.clone()).or_default();
        if mark_indeterminate_write_observed(key, &observed) {
            key.last_write_end_position = Some(position);
            self.discard_reads_before_write(&operation.key, position);
            return;
        }
        let ceased = key.last_write_end_position;
        let since = ceased.map_or(u64::MAX, |ceased| times.elapsed_between(ceased, operation.invoked));
        if key.pending_write_count > 0
            || ceased.is_some_and(|ceased| operation.invoked < ceased)
            || since < self.settle_time
        {
            return;
        }
        let before = key.last_read_by_process.len();
        key.last_read_by_process.insert(operation.process, (observed.clone(), op_index));
        if before < 2 && key.last_read_by_process.len() == 2 {
            if self.convergence_checkable_key_count == 0 {
                self.convergence_checkable_intervals.push(AnomalyInterval {
                    start_position: position,
                    end_position: None,
                    suspect_operations: CounterexampleCandidates::ShrinkFromAllOperations,
                });
            }
            self.convergence_checkable_key_count += 1;
        }
        let other = key.last_read_by_process.values().find(|(value, _)| *value != observed).cloned();
        match (other, key.divergence_interval_index) {
            (None, Some(span)) => {
                key.divergence_interval_index = None;
                self.divergence_intervals[span].end_position = Some(position);
            }
            (Some((value, other)), None) => {
                key.divergence_interval_index = Some(self.divergence_intervals.len());
                let mut found: OpIndexes = [op_index, other].into_iter().collect();
                for writer in
                    [&observed, &value].into_iter().filter_map(|value| key.writers_by_value.get(value))
                {
                    found.extend(writer.iter().copied());
                }
                let suspect_operations = match self.data_type {
                    ConvergentDataType::Registers => CounterexampleCandidates::ShrinkFromOperations(found),
                    ConvergentDataType::Set => CounterexampleCandidates::ShrinkFromAllOperations,
                };
                self.divergence_intervals.push(AnomalyInterval {
                    start_position: position,
                    end_position: None,
                    suspect_operations,
                });
                self.longest_time_to_converge =
                    self.longest_time_to_converge.max(if ceased.is_some() { since } else { 0 });
            }
            (Some(_), Some(_)) => {
                self.longest_time_to_converge =
                    self.longest_time_to_converge.max(if ceased.is_some() { since } else { 0 })
            }
            (None, None) => {}
        }
    }
}

/// Returns true if `observed`, the result of a read, contains a value from the key's `unobserved_indeterminate_writes`. Removes
/// that value from the map, unless another write of the same value could explain the read.
fn mark_indeterminate_write_observed(key: &mut KeyConvergenceState, observed: &Value) -> bool {
    let elements = match observed {
        Value::List(items) if !key.unobserved_indeterminate_writes.contains_key(observed) => items.to_vec(),
        other => vec![other.clone()],
    };
    let mut shows = false;
    for element in elements {
        let alone = key.writers_by_value.get(&element).is_none_or(|writers| writers.len() == 1);
        if key.unobserved_indeterminate_writes.contains_key(&element) {
            shows = true;
            if alone {
                key.unobserved_indeterminate_writes.remove(&element);
            }
        }
    }
    shows
}
