//! Real-time guarantees for register reads: regularity, bounded staleness and no lost write.
//!
//! A write is *newer* than another if it was invoked after the other was acknowledged.
//!
//! - A register is *regular* (Lamport 1986; with several writers, the weakest condition of Shao, Welch, Pierce and
//!   Lee 2011) if each read returns a concurrent write, or a write such that no newer one was acknowledged before the
//!   read began.
//! - A read's *staleness* is the number of newer writes acknowledged before it began, and the time since the first of
//!   them was acknowledged. These are the k and t of Bailis et al. 2012.
//! - An acknowledged write is *missing* if a read that began after the acknowledgement returns an older value, and
//!   began later than every read that returns the write or a value that is not older. One such read may come from a
//!   lagging replica, so it decides nothing. The write is *lost* while two non-overlapping reads miss it.
//!
//! If a value was written several times, a read is matched to its most favourable write, so every reported violation
//! is real. A read of a value that was never written violates all three guarantees.

use std::collections::BTreeMap;
use std::sync::Arc;

use smallvec::SmallVec;

use super::{
    AnomalyInterval, CounterexampleCandidates, EventTimestampsByPosition, FirstViolationByGuarantee,
    OpIndexes, StalenessBound,
};
use crate::history::{History, Operation, Outcome};
use crate::intern::InternMap;
use crate::models::{RegisterCall, SingleValueModel, to_call_ignoring_outcome, to_call_unless_failed};
use crate::names::Guarantee;
use crate::value::Value;

/// A write or attempted write, with the times of its invocation and acknowledgement. A time is a history position plus one, which
/// leaves 0 for the pseudo-write of the initial value.
#[derive(Clone, Copy, Debug)]
struct WriteInterval {
    op_index: u32,
    invoked_at: u64,
    /// The history position of the write's acknowledgement plus one, or `u64::MAX` if it has not been acknowledged.
    acknowledged_at: u64,
    has_failed: bool,
}

const INITIAL_WRITE: WriteInterval =
    WriteInterval { op_index: u32::MAX, invoked_at: 0, acknowledged_at: 0, has_failed: false };

/// How far one read lagged behind the acknowledged writes, in versions and in time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Staleness {
    /// A lower bound on the number of writes that are newer than the one that the read returned and were acknowledged before the
    /// read began.
    pub versions: u64,
    /// The time from the earliest acknowledgement of a write newer than the returned one to the read's invocation. It is in
    /// nanoseconds if the history has timestamps, and otherwise in history positions.
    pub time: u64,
    /// The read's operation ID.
    pub operation: u64,
}

/// An acknowledged write that a later read failed to see, and that no read has seen since.
#[derive(Clone, Copy, Debug)]
struct MissedWrite {
    missed_write: WriteInterval,
    /// The invocation time (history position plus one) of the latest read that missed the write.
    stale_read_invoked_at: u64,
    /// The index of this write's anomaly interval. It indexes `missed_write_intervals` for an entry of `missed_writes`, and
    /// `lost_write_intervals` for an entry of `lost_writes`.
    interval_index: usize,
}

/// A read that missed an acknowledged write. It is kept until another stale read begins after it has completed. A write that both
/// reads miss then counts as lost.
#[derive(Clone, Copy, Debug)]
struct StaleRead {
    op_index: u32,
    invoked_at: u64,
    completed_at: u64,
    returned_write: WriteInterval,
}

#[derive(Clone, Debug, Default)]
struct KeyStalenessState {
    /// The key's acknowledged writes in completion order, each with the running maximum of their invocation times. That maximum
    /// usually shows without a scan that no write is newer than the one that a read returned.
    acked_writes_with_max_invocation: Vec<(WriteInterval, u64)>,
    /// The past reads of this key that `latest_read_of_writes_since` needs. Each is (when the returned write was acknowledged,
    /// when the read began), sorted by the first time. A read is dropped once another is at least as late in both times.
    read_freshness_frontier: Vec<(u64, u64)>,
    /// The acknowledged writes that at least one read has missed.
    missed_writes: Vec<MissedWrite>,
    /// The acknowledged writes that two non-overlapping reads have missed.
    lost_writes: Vec<MissedWrite>,
    stale_reads: Vec<StaleRead>,
    /// The operations that wrote or may have written each value, indexed by value ID.
    writers_by_value: Vec<SmallVec<WriteInterval, 1>>,
    /// For each value ID, the history indexes of the reads that returned the value while a write of it was still unacknowledged.
    /// They are checked again if that write fails.
    provisional_reads_by_value: Vec<SmallVec<u32, 1>>,
}

/// The incremental checker for three real-time guarantees: regular register semantics, bounded staleness and no lost write.
#[derive(Clone, Debug)]
pub(super) struct StaleReadChecker {
    state_by_key: BTreeMap<Option<Arc<str>>, KeyStalenessState>,
    /// Maps each (key, value) pair to its value ID, which indexes that key's `writers_by_value`.
    value_ids: InternMap<(Option<Arc<str>>, Value), u32>,
    staleness_bound: StalenessBound,
    /// The history position of the first append, if any. From then on, a value that was read can no longer be matched to a single
    /// write.
    pub uncheckable_since_append_at: Option<u64>,
    /// The history position at which a write first failed after its value had been read. That read may have been wrongly taken as
    /// evidence that a missing write survived, so the records of missed and lost writes are unreliable from then on.
    pub aborted_read_detected_at: Option<u64>,
    pub stalest_read_by_versions: Staleness,
    pub stalest_read_by_time: Staleness,
    /// The periods during which at least one read had missed an acknowledged write.
    pub missed_write_intervals: Vec<AnomalyInterval>,
    /// The ranges of history positions in which an acknowledged write counts as lost. A write is lost once two reads have missed
    /// it, the second of which began after the first completed.
    pub lost_write_intervals: Vec<AnomalyInterval>,
}

impl StaleReadChecker {
    pub(super) fn new(staleness_bound: StalenessBound) -> Self {
        Self {
            state_by_key: BTreeMap::new(),
            value_ids: InternMap::default(),
            staleness_bound,
            uncheckable_since_append_at: None,
            aborted_read_detected_at: None,
            stalest_read_by_versions: Staleness::default(),
            stalest_read_by_time: Staleness::default(),
            missed_write_intervals: Vec::new(),
            lost_write_intervals: Vec::new(),
        }
    }

    fn intern_value(&mut self, key: &Option<Arc<str>>, value: &Value) -> u32 {
        let Self { state_by_key, value_ids, .. } = self;
        *value_ids.entry((key.clone(), value.clone())).or_insert_with(|| {
            let home = state_by_key.entry(key.clone()).or_default();
            home.provisional_reads_by_value.push(SmallVec::new());
            home.writers_by_value.push(if *value == Value::Nil {
                SmallVec::from([INITIAL_WRITE])
            } else {
                SmallVec::new()
            });
            home.writers_by_value.len() as u32 - 1
        })
    }

    /// Updates the checker for the invocation of the operation at this index of the history.
    pub(super) fn on_invoke(&mut self, history: &History, op_index: u32) {
        let operation = &history.operations()[op_index as usize];
        let value = match to_call_ignoring_outcome(&SingleValueModel::KeyValue, operation) {
            Some(RegisterCall::Write(value)) => value,
            Some(RegisterCall::Cas { to, .. }) => to,
            Some(RegisterCall::Append(_)) => {
                self.uncheckable_since_append_at.get_or_insert(operation.invoked);
                return;
            }
            _ => return,
        };
        let value = self.intern_value(&operation.key, &value);
        let invoked_at = operation.invoked + 1;
        let writer = WriteInterval { op_index, invoked_at, acknowledged_at: u64::MAX, has_failed: false };
        self.key_state_mut(operation).writers_by_value[value as usize].push(writer);
    }

    fn key_state_mut(&mut self, operation: &Operation) -> &mut KeyStalenessState {
        self.state_by_key.entry(operation.key.clone()).or_default()
    }

    /// Updates the checker for the completion of the operation at this index of the history.
    pub(super) fn on_complete(
        &mut self,
        history: &History,
        op_index: u32,
        times: &EventTimestampsByPosition,
        violations: &mut FirstViolationByGuarantee,
    ) {
        let operation = &history.operations()[op_index as usize];
        let Some(completed) = operation.completed.filter(|_| operation.outcome != Outcome::Unknown) else {
            return;
        };
        let known = to_call_unless_failed(&SingleValueModel::KeyValue, operation);
        let (writes, sees) = match &known {
            Some(RegisterCall::Read(Some(seen)) | RegisterCall::Mismatch { seen, .. }) => {
                (None, Some(seen.clone()))
            }
            Some(RegisterCall::Write(value)) => (Some(value.clone()), None),
            Some(RegisterCall::Cas { from, to }) => (Some(to.clone()), Some(from.clone())),
            _ => (None, None),
        };
        let now = completed + 1;
        if let Some(seen) = sees {
            self.check_read(operation, op_index, &seen, completed, times, violations);
        }
        if let Some(value) = writes {
            let value = self.intern_value(&operation.key, &value);
            let key = self.key_state_mut(operation);
            let Some(writer) =
                key.writers_by_value[value as usize].iter_mut().find(|writer| writer.op_index == op_index)
            else {
                return;
            };
            writer.acknowledged_at = now;
            let writer = *writer;
            let latest = key
                .acked_writes_with_max_invocation
                .last()
                .map_or(0, |(_, latest)| *latest)
                .max(writer.invoked_at);
            key.acked_writes_with_max_invocation.push((writer, latest));
        } else if operation.outcome == Outcome::Failed {
            let asked = to_call_ignoring_outcome(&SingleValueModel::KeyValue, operation);
            if let Some(value) = asked.as_ref().and_then(RegisterCall::written_value) {
                let number = self.intern_value(&operation.key, value);
                let key = self.key_state_mut(operation);
                let writers = &mut key.writers_by_value[number as usize];
                writers
                    .iter_mut()
                    .filter(|writer| writer.op_index == op_index)
                    .for_each(|writer| writer.has_failed = true);
                // The readers of this value cannot have observed this write, so check them again.
                let affected_reads = std::mem::take(&mut key.provisional_reads_by_value[number as usize]);
                if !affected_reads.is_empty() {
                    self.aborted_read_detected_at.get_or_insert(completed);
                }
                for reader in affected_reads {
                    let reader_op = &history.operations()[reader as usize];
                    self.check_read(reader_op, reader, value, completed, times, violations);
                }
            }
        }
    }

    /// Checks whether `operation`, a read or compare-and-set that saw `observed`, was stale, and records any violation at
    /// `position`. This runs when the operation completes, and again if a write of that value later fails.
    fn check_read(
        &mut self,
        operation: &Operation,
        op_index: u32,
        observed: &Value,
        position: u64,
        times: &EventTimestampsByPosition,
        violations: &mut FirstViolationByGuarantee,
    ) {
        let read_invoked_at = operation.invoked + 1;
        let value = self.intern_value(&operation.key, observed);
        let grows =
            self.uncheckable_since_append_at.is_some() && matches!(observed, Value::Text(_) | Value::List(_));
        let key = self.key_state_mut(operation);
        let writers = &key.writers_by_value[value as usize];
        if writers.iter().any(|writer| writer.acknowledged_at == u64::MAX && !writer.has_failed) {
            key.provisional_reads_by_value[value as usize].push(op_index);
        }
        // The most favourable possible writer is the one that completed last.
        let ended = operation.completed.map_or(u64::MAX, |completed| completed + 1);
        let can = writers
            .iter()
            .filter(|writer| !writer.has_failed && writer.op_index != op_index && writer.invoked_at < ended);
        let Some(writer) = can.max_by_key(|writer| writer.acknowledged_at).copied() else {
            if !grows {
                let failed = writers.iter().map(|writer| writer.op_index).filter(|other| *other != op_index);
                let found: OpIndexes = std::iter::once(op_index).chain(failed).collect();
                for guarantee in [Guarantee::RegularRegister, Guarantee::BoundedStaleness] {
                    violations.record(
                        guarantee,
                        position,
                        CounterexampleCandidates::ShrinkFromOperations(found.clone()),
                    );
                }
                self.lost_write_intervals.push(AnomalyInterval {
                    start_position: position,
                    end_position: None,
                    suspect_operations: CounterexampleCandidates::ShrinkFromOperations(found),
                });
            }
            return;
        };
        if let Some(newer) = key.summarize_newer_writes(writer.acknowledged_at, read_invoked_at) {
            let time = times
                .elapsed_between(newer.earliest_acknowledged_write.acknowledged_at - 1, operation.invoked);
            let broken = self.staleness_bound.is_exceeded_by(newer.count, time);
            if broken && violations.is_requested_and_unviolated(Guarantee::BoundedStaleness) {
                let key = self.key_state_mut(operation);
                let writers =
                    key.newer_writes(writer.acknowledged_at, read_invoked_at).map(|writer| writer.op_index);
                let found = std::iter::once(op_index).chain(writers).chain(writer.history_index()).collect();
                violations.record(
                    Guarantee::BoundedStaleness,
                    position,
                    CounterexampleCandidates::ShrinkFromOperations(found),
                );
            }
            let found = [op_index, newer.earliest_acknowledged_write.op_index]
                .into_iter()
                .chain(writer.history_index())
                .collect();
            violations.record(
                Guarantee::RegularRegister,
                position,
                CounterexampleCandidates::ShrinkFromOperations(found),
            );
            let stale = Staleness { versions: newer.count, time, operation: operation.id };
            if stale.versions > self.stalest_read_by_versions.versions {
                self.stalest_read_by_versions = stale;
            }
            if stale.time > self.stalest_read_by_time.time {
                self.stalest_read_by_time = stale;
            }
            self.end_missed_write_intervals(operation, writer, position);
            self.mark_write_missed(operation, op_index, writer, newer.last_invoked_write, position);
            self.mark_lost_writes(operation, op_index, writer, position);
        } else {
            self.end_missed_write_intervals(operation, writer, position);
        }
    }

    /// Records that the read `operation` returned `returned_write`, and clears the missing or lost writes that this shows to have
    /// survived. A write is cleared if it is not newer than `returned_write` and this read began after the reads that missed it.
    /// Its anomaly interval then ends at `position`.
    fn end_missed_write_intervals(
        &mut self,
        operation: &Operation,
        returned_write: WriteInterval,
        position: u64,
    ) {
        let Self { state_by_key, missed_write_intervals, lost_write_intervals, .. } = self;
        let Some(key) = state_by_key.get_mut(&operation.key) else { return };
        let read_invoked_at = operation.invoked + 1;
        for (writes, spans) in
            [(&mut key.missed_writes, missed_write_intervals), (&mut key.lost_writes, lost_write_intervals)]
        {
            writes.retain(|write| {
                let found = write.missed_write.invoked_at <= returned_write.acknowledged_at
                    && read_invoked_at > write.stale_read_invoked_at;
                if found {
                    spans[write.interval_index].end_position = Some(position);
                }
                !found
            });
        }
        key.record_read(returned_write.acknowledged_at, read_invoked_at);
    }

    /// Records that the read `operation` returned `returned_write` although the newer `missed_write` had been acknowledged. If a
    /// read misses several writes, only the last invoked is tracked, because once a read sees that one, the others no longer
    /// count as missing either.
    fn mark_write_missed(
        &mut self,
        operation: &Operation,
        op_index: u32,
        returned_write: WriteInterval,
        missed_write: WriteInterval,
        position: u64,
    ) {
        let Some(key) = self.state_by_key.get_mut(&operation.key) else { return };
        let read_invoked_at = operation.invoked + 1;
        if key.latest_read_of_writes_since(missed_write.invoked_at) < read_invoked_at {
            let found =
                [op_index, missed_write.op_index].into_iter().chain(returned_write.history_index()).collect();
            record_missed_write(
                &mut key.missed_writes,
                &mut self.missed_write_intervals,
                (missed_write, read_invoked_at),
                position,
                found,
            );
        }
    }

    /// Marks as lost any write that both this read and an earlier, non-overlapping read missed.
    fn mark_lost_writes(
        &mut self,
        operation: &Operation,
        op_index: u32,
        returned_write: WriteInterval,
        position: u64,
    ) {
        let Some(key) = self.state_by_key.get_mut(&operation.key) else { return };
        let read_invoked_at = operation.invoked + 1;
        // The earlier reads can now be dropped: for later reads, this one takes their place.
        let (before, beside) = key
            .stale_reads
            .iter()
            .partition::<Vec<StaleRead>, _>(|stale| stale.completed_at < read_invoked_at);
        key.stale_reads = beside;
        let completed_at = operation.completed.map_or(u64::MAX, |completed| completed + 1);
        key.stale_reads.push(StaleRead {
            op_index,
            invoked_at: read_invoked_at,
            completed_at,
            returned_write,
        });
        for first in before {
            let older = first.returned_write.acknowledged_at.max(returned_write.acknowledged_at);
            let Some(write) =
                key.summarize_newer_writes(older, first.invoked_at).map(|newer| newer.last_invoked_write)
            else {
                continue;
            };
            if key.latest_read_of_writes_since(write.invoked_at) < first.invoked_at {
                let writers = [returned_write, first.returned_write]
                    .into_iter()
                    .filter_map(WriteInterval::history_index);
                let mut found: OpIndexes =
                    [op_index, first.op_index, write.op_index].into_iter().chain(writers).collect();
                found.sort_unstable();
                found.dedup();
                record_missed_write(
                    &mut key.lost_writes,
                    &mut self.lost_write_intervals,
                    (write, first.invoked_at),
                    position,
                    found,
                );
            }
        }
    }
}

/// Records in `writes` that a read invoked at `read_invoked_at` missed `missed_write`. If the write is already listed, only the
/// read's time is updated. Otherwise an anomaly interval that starts at `position` is added to `spans`, with `suspects` as the
/// operations that show the miss.
fn record_missed_write(
    writes: &mut Vec<MissedWrite>,
    spans: &mut Vec<AnomalyInterval>,
    (missed_write, read_invoked_at): (WriteInterval, u64),
    position: u64,
    suspects: OpIndexes,
) {
    if let Some(known) = writes.iter_mut().find(|known| known.missed_write.op_index == missed_write.op_index)
    {
        known.stale_read_invoked_at = known.stale_read_invoked_at.max(read_invoked_at);
        return;
    }
    // Drop the entries that any read that finds this write would also clear.
    writes.retain(|known| {
        let easier = known.missed_write.invoked_at <= missed_write.invoked_at
            && known.stale_read_invoked_at <= read_invoked_at;
        if easier {
            spans[known.interval_index].end_position = Some(position);
        }
        !easier
    });
    writes.push(MissedWrite {
        missed_write,
        stale_read_invoked_at: read_invoked_at,
        interval_index: spans.len(),
    });
    spans.push(AnomalyInterval {
        start_position: position,
        end_position: None,
        suspect_operations: CounterexampleCandidates::ShrinkFromOperations(suspects),
    });
}

/// A summary of the writes that make a read stale: those invoked after the returned write was acknowledged, and acknowledged
/// before the read began.
#[derive(Clone, Copy, Debug)]
struct NewerWritesSummary {
    count: u64,
    /// Among the writes newer than the one that the read returned, the one that was acknowledged first.
    earliest_acknowledged_write: WriteInterval,
    /// Among the writes newer than the one that the read returned, the one that was invoked last.
    last_invoked_write: WriteInterval,
}

impl WriteInterval {
    /// The history index of the write's operation, or `None` for `INITIAL_WRITE`, which stands for the key's initial value.
    fn history_index(self) -> Option<u32> {
        (self.op_index != INITIAL_WRITE.op_index).then_some(self.op_index)
    }
}

impl KeyStalenessState {
    /// The writes that were invoked after `write_acknowledged_at` and acknowledged before `read_invoked_at`, in completion order.
    fn newer_writes(
        &self,
        write_acknowledged_at: u64,
        read_invoked_at: u64,
    ) -> impl Iterator<Item = WriteInterval> {
        let end = self
            .acked_writes_with_max_invocation
            .partition_point(|(writer, _)| writer.acknowledged_at < read_invoked_at);
        // Fast path: the running maximum of the invocation times usually shows that there are none.
        let none = end == 0 || self.acked_writes_with_max_invocation[end - 1].1 <= write_acknowledged_at;
        let end = if none { 0 } else { end };
        let start = self.acked_writes_with_max_invocation[..end]
            .partition_point(|(writer, _)| writer.acknowledged_at <= write_acknowledged_at);
        let within = self.acked_writes_with_max_invocation[start..end].iter().map(|(writer, _)| *writer);
        within.filter(move |writer| writer.invoked_at > write_acknowledged_at)
    }

    fn summarize_newer_writes(
        &self,
        write_acknowledged_at: u64,
        read_invoked_at: u64,
    ) -> Option<NewerWritesSummary> {
        let mut all = self.newer_writes(write_acknowledged_at, read_invoked_at);
        let earliest_acknowledged_write = all.next()?;
        let mut newer = NewerWritesSummary {
            count: 1,
            earliest_acknowledged_write,
            last_invoked_write: earliest_acknowledged_write,
        };
        for writer in all {
            newer.count += 1;
            if writer.invoked_at > newer.last_invoked_write.invoked_at {
                newer.last_invoked_write = writer;
            }
        }
        Some(newer)
    }

    /// Records that a read invoked at `read_invoked_at` returned a write acknowledged at `write_acknowledged_at`.
    fn record_read(&mut self, write_acknowledged_at: u64, read_invoked_at: u64) {
        if self.latest_read_of_writes_since(write_acknowledged_at) >= read_invoked_at {
            return;
        }
        self.read_freshness_frontier
            .retain(|(other, other_began)| *other > write_acknowledged_at || *other_began > read_invoked_at);
        let index = self.read_freshness_frontier.partition_point(|(other, _)| *other < write_acknowledged_at);
        self.read_freshness_frontier.insert(index, (write_acknowledged_at, read_invoked_at));
    }

    /// Among the reads that returned a write acknowledged at or after `acknowledged_since`, the latest invocation time, or 0 if
    /// there are no such reads.
    fn latest_read_of_writes_since(&self, acknowledged_since: u64) -> u64 {
        let index =
            self.read_freshness_frontier.partition_point(|(completed, _)| *completed < acknowledged_since);
        self.read_freshness_frontier[index..]
            .iter()
            .map(|(_, read_invoked_at)| *read_invoked_at)
            .max()
            .unwrap_or(0)
    }
}
