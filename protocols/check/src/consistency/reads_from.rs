//! The reads-from graph of a register history, built incrementally. All session-order guarantees are checked against
//! it.
//!
//! A *session* is one process's sequence of operations. A write counts once it is *certain*, that is, acknowledged or
//! observed. A successful compare-and-set is both a read and a write, and a failed one that reports the value it
//! found is a read. If each value is written once, every read has a unique writer. Otherwise the read is marked
//! [`ReadSource::Ambiguous`], and the checkers skip it.
//!
//! Each write carries a vector clock (Fidge and Mattern 1988) that counts each session's writes in its causal past,
//! which is Lamport's happens-before over session order and reads-from. Every write is invoked before it is read, so
//! an operation's past is fully known when it completes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use smallvec::SmallVec;

use crate::history::{History, Outcome};
use crate::intern::InternMap;
use crate::models::{RegisterCall, SingleValueModel, to_call_ignoring_outcome, to_call_unless_failed};
use crate::value::Value;

pub(super) const NO_INDEX: u32 = u32::MAX;

/// The most entries, of four bytes each, that one checker's vector clocks may hold.
const MAX_CLOCK_ENTRIES: u64 = 50_000_000;

/// The reason given for an undecided guarantee when a checker exceeds its [`VectorClockEntryLimit`].
pub(super) const OUT_OF_MEMORY_REASON: &str =
    "the history has too many operations and processes for the check to fit in memory";

/// The maximum total number of entries in all vector clocks of one checker. It bounds the checker's memory use.
#[derive(Clone, Copy, Debug)]
pub(super) struct VectorClockEntryLimit(pub u64);

impl VectorClockEntryLimit {
    /// Converts a total budget of `memory` bytes into a limit for one checker. The reads-from graph, the PRAM checker and the
    /// causal memory checker get a third each. The limit is at most `MAX_CLOCK_ENTRIES`, which is also the default.
    pub(super) fn from_memory_bytes(memory: Option<u64>) -> Self {
        Self(
            memory.map_or(MAX_CLOCK_ENTRIES, |bytes| {
                MAX_CLOCK_ENTRIES.min(bytes / 3 / size_of::<u32>() as u64)
            }),
        )
    }
}

impl Default for VectorClockEntryLimit {
    fn default() -> Self {
        Self::from_memory_bytes(None)
    }
}

/// A vector clock: a count of writes for each session.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct VectorClock(Vec<u32>);

impl VectorClock {
    /// The number of per-session counters that the clock stores, which measures its memory use.
    pub(super) fn entry_count(&self) -> u64 {
        self.0.len() as u64
    }

    pub(super) fn get(&self, session: u32) -> u32 {
        self.0.get(session as usize).copied().unwrap_or(0)
    }

    /// Raises a session's entry to at least `count`.
    pub(super) fn raise_to_at_least(&mut self, session: u32, count: u32) {
        if self.0.len() <= session as usize {
            self.0.resize(session as usize + 1, 0);
        }
        let mine = &mut self.0[session as usize];
        *mine = count.max(*mine);
    }

    /// Takes the entry-wise maximum with `other`. Returns true if any entry grew.
    pub(super) fn join(&mut self, other: &VectorClock) -> bool {
        if self.0.len() < other.0.len() {
            self.0.resize(other.0.len(), 0);
        }
        let mut grew = false;
        for (mine, theirs) in self.0.iter_mut().zip(&other.0) {
            if *mine < *theirs {
                *mine = *theirs;
                grew = true;
            }
        }
        grew
    }
}

#[derive(Clone, Debug)]
pub(super) struct TrackedWrite {
    /// The history index of the operation that made this write.
    pub op_index: u32,
    pub session: u32,
    /// The write's number, from 1, among the writes of its session that are known to have taken effect. It is 0 until this write
    /// is acknowledged or read.
    pub sequence_number: u32,
    pub key_id: u32,
    /// The write's causal past, excluding the write itself.
    pub causal_past: VectorClock,
    /// The ID of the written key-value pair, which is an index into `ReadsFromGraph::writes_by_value`.
    value_id: u32,
    /// For a compare-and-set, the interned value that it expected. Otherwise `NO_INDEX`.
    cas_expected_value_id: u32,
    /// The ID of the write whose value this compare-and-set replaced. It is `NO_INDEX` for a plain write, and while no such write
    /// is known.
    pub write_replaced_by_cas: u32,
}

/// The source of the value that a read returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ReadSource {
    /// The read returned the key's initial value, which no operation wrote.
    Initial,
    Write(u32),
    /// No operation can have written the value.
    NeverWritten,
    /// Several operations may have written the value.
    Ambiguous,
}

/// A completed register operation, reduced to its key, the source of the value that it read, and the write that it made.
#[derive(Clone, Copy, Debug)]
pub(super) struct SessionOperation {
    pub op_index: u32,
    pub key_id: u32,
    /// The source of the value that it read, or `None` for a plain write.
    pub read_source: Option<ReadSource>,
    /// The write that the operation made, or `NO_INDEX` if it only read.
    pub produced_write_id: u32,
}

#[derive(Clone, Debug)]
pub(super) struct ClientSessionState {
    /// The session's writes that are known to have taken effect, in order.
    pub applied_write_ids: Vec<u32>,
    /// The session's completed operations, in session order.
    pub completed_operations: Vec<SessionOperation>,
    /// The writes that causally precede the session's last completed operation, and that operation's own write, if any.
    pub causal_past: VectorClock,
    /// The history index of the session's pending operation, or `NO_INDEX`.
    pending_op_index: u32,
}

/// The IDs of the writes that stored one value in one key. There is usually just one.
type WriteIds = SmallVec<u32, 1>;

/// One session's writes to one key that are known to have taken effect, in session order.
#[derive(Clone, Debug)]
pub(super) struct SessionWritesToKey {
    pub session: u32,
    pub writes: Vec<u32>,
}

/// What the reads-from graph learned from an operation's completion, for the checkers to act on.
#[derive(Clone, Copy, Debug)]
pub(super) enum CompletionFinding {
    /// `operation` of `session` read a value, wrote one, or did both in that order (a compare-and-set).
    AccessedKey { session: u32, operation: SessionOperation },
    /// A write failed although its value had been read.
    WriteFailedAfterBeingRead { op_index: u32, observer_op_index: u32 },
}

/// For each key, the write that a session last read and the session's causal past at that time. The next read of the key then
/// need not be checked again against the writes in that past.
#[derive(Clone, Debug, Default)]
pub(super) struct LastReadByKey {
    last_read_by_key_id: BTreeMap<u32, (u32, VectorClock)>,
}

impl LastReadByKey {
    /// The writes that a new read of `key`, with the causal past `past`, must be checked against. One is the write that the
    /// previous read of `key` returned. The others are the last write to `key` (skipping `excluded_write`) of each session whose
    /// entry in `past` has grown since that read. Every other write to `key` in `past` precedes one of these.
    pub(super) fn writes_to_check_read_against(
        &self,
        reads_from: &ReadsFromGraph,
        key: u32,
        past: &VectorClock,
        excluded_write: u32,
    ) -> SmallVec<u32, 8> {
        let Some((last, then)) = self.last_read_by_key_id.get(&key) else {
            return reads_from.latest_write_per_session(key, past, excluded_write).collect();
        };
        let news = reads_from
            .key_writes_by_session(key)
            .iter()
            .filter(|session_writes| past.get(session_writes.session) > then.get(session_writes.session));
        let mut others: SmallVec<u32, 8> = news
            .filter_map(|session_writes| {
                reads_from.last_write_in_clock_except(session_writes, past, excluded_write)
            })
            .filter(|other| other != last)
            .collect();
        others.push(*last);
        others
    }

    /// Records that a read of `key` with the causal past `past` returned `observed_write`. Later reads can then assume that the
    /// other writes to `key` in `past` precede `observed_write`. The exception is `own_write`: the write that the reading
    /// operation itself made, if it is a compare-and-set.
    pub(super) fn record_observed_write(
        &mut self,
        reads_from: &ReadsFromGraph,
        key: u32,
        observed_write: u32,
        past: &VectorClock,
        own_write: u32,
    ) {
        let mut past = past.clone();
        if let Some(TrackedWrite { session, sequence_number, .. }) = reads_from.writes.get(own_write as usize)
            && past.get(*session) >= *sequence_number
        {
            past.0[*session as usize] = sequence_number.saturating_sub(1);
        }
        self.last_read_by_key_id.insert(key, (observed_write, past));
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct ReadsFromGraph {
    pub writes: Vec<TrackedWrite>,
    /// The writes that are known to have taken effect (acknowledged or observed), in the order in which that became
    /// known.
    pub acknowledged_or_observed_writes: Vec<u32>,
    /// The state of each session, keyed by process ID. A session's index in this map is its session number.
    pub session_by_process: InternMap<u64, ClientSessionState>,
    /// For each key, the writes that are known to have taken effect, grouped by session. A key's index in this map is its key ID.
    writes_by_key: InternMap<Option<Arc<str>>, Vec<SessionWritesToKey>>,
    /// Maps each (key ID, value) pair to the writes that may have stored that value in that key. A pair's index in this map is
    /// its value ID.
    writes_by_value: InternMap<(u32, Value), WriteIds>,
    /// For each operation of the history, the ID of the write that it attempts, or `NO_INDEX` if it attempts none.
    write_id_by_op_index: Vec<u32>,
    /// For each write, the operation whose completion showed that the write took effect, or `NO_INDEX`.
    first_evidence_op_by_write: Vec<u32>,
    /// The position from which the history cannot be analysed, and the reason.
    uncheckable_position_and_reason: Option<(u64, String)>,
    /// A running count of the entries in this graph's vector clocks, which is checked against `clock_entry_limit` to bound memory
    /// use.
    total_vector_clock_entries: u64,
    clock_entry_limit: VectorClockEntryLimit,
    /// The history position at which a read first could not be matched to one write, for example because several operations wrote
    /// its value.
    first_ambiguous_read_at: Option<u64>,
    /// The history indexes of the operations whose read value has several possible writers, as found by an earlier pass over the
    /// whole history.
    ops_with_ambiguous_writer: BTreeSet<u32>,
}

impl ReadsFromGraph {
    pub(super) fn new(clock_entry_limit: VectorClockEntryLimit) -> Self {
        Self { clock_entry_limit, ..Self::default() }
    }

    /// Sets the history indexes of the operations that read a value which several writes could have produced. Call it before
    /// adding events, because the graph cannot see writes that come later in the history.
    pub(super) fn set_ops_with_ambiguous_writer(&mut self, ambiguous: BTreeSet<u32>) {
        self.ops_with_ambiguous_writer = ambiguous;
    }

    /// The position from which the history cannot be analysed, and the reason.
    pub(super) fn uncheckable_position_and_reason(&self) -> Option<&(u64, String)> {
        self.uncheckable_position_and_reason.as_ref()
    }

    fn mark_uncheckable(&mut self, position: u64, reason: impl FnOnce() -> String) {
        self.uncheckable_position_and_reason.get_or_insert_with(|| (position, reason()));
    }

    /// Adds `added_count` to the total number of vector clock entries. If the total exceeds the limit, marks the history as
    /// uncheckable from `position` on.
    fn count_clock_entries_against_limit(&mut self, added_count: u64, position: u64) {
        self.total_vector_clock_entries += added_count;
        if self.total_vector_clock_entries > self.clock_entry_limit.0 {
            self.mark_uncheckable(position, || OUT_OF_MEMORY_REASON.to_string());
        }
    }

    /// The history position at which a read was first skipped because it could not be matched to one write, or `None` if none
    /// was.
    pub(super) fn first_ambiguous_read_at(&self) -> Option<u64> {
        self.first_ambiguous_read_at
    }

    /// The writes to a key that are known to have taken effect, grouped by session.
    pub(super) fn key_writes_by_session(&self, key: u32) -> &[SessionWritesToKey] {
        &self.writes_by_key[key as usize]
    }

    /// The last write in `session_writes` that is among the first `count` writes of its session.
    pub(super) fn last_write_in_session_prefix(
        &self,
        session_writes: &SessionWritesToKey,
        count: u32,
    ) -> Option<u32> {
        let within = session_writes
            .writes
            .partition_point(|write| self.writes[*write as usize].sequence_number <= count);
        within.checked_sub(1).map(|last| session_writes.writes[last])
    }

    pub(super) fn write_by_id(&self, write: u32) -> &TrackedWrite {
        &self.writes[write as usize]
    }

    /// Whether `clock` includes `write`.
    pub(super) fn clock_includes_write(&self, clock: &VectorClock, write: u32) -> bool {
        let TrackedWrite { session, sequence_number, .. } = self.writes[write as usize];
        clock.get(session) >= sequence_number
    }

    /// Adds a write and its causal past to `clock`.
    pub(super) fn join_write_into_clock(&self, clock: &mut VectorClock, write: u32) {
        let TrackedWrite { session, sequence_number, causal_past: past, .. } = &self.writes[write as usize];
        clock.join(past);
        clock.raise_to_at_least(*session, *sequence_number);
    }

    /// Each session's last write to `key` within `clock`, skipping the write `excluded_write`.
    pub(super) fn latest_write_per_session<'a>(
        &'a self,
        key: u32,
        clock: &'a VectorClock,
        excluded_write: u32,
    ) -> impl Iterator<Item = u32> + 'a {
        self.key_writes_by_session(key).iter().filter_map(move |session_writes| {
            self.last_write_in_clock_except(session_writes, clock, excluded_write)
        })
    }

    fn last_write_in_clock_except(
        &self,
        session_writes: &SessionWritesToKey,
        clock: &VectorClock,
        excluded_write: u32,
    ) -> Option<u32> {
        let last = self.last_write_in_session_prefix(session_writes, clock.get(session_writes.session))?;
        if last == excluded_write {
            self.last_write_in_session_prefix(session_writes, self.write_by_id(last).sequence_number - 1)
        } else {
            Some(last)
        }
    }

    /// Appends to `path_op_indexes` the history indexes of the reads and writes on a causal path from `write` to the operation at
    /// `op_index`, which belongs to `session`. They show why `write` causally precedes that operation.
    pub(super) fn collect_causal_path(
        &self,
        write: u32,
        session: u32,
        op_index: u32,
        path_op_indexes: &mut SmallVec<u32, 6>,
    ) {
        let (mut session, mut op_index) = (session, op_index);
        let leads = |other: u32| {
            other == write || self.clock_includes_write(&self.write_by_id(other).causal_past, write)
        };
        while self.write_by_id(write).session != session || self.write_by_id(write).op_index > op_index {
            let steps = &self.session_by_process[session as usize].completed_operations;
            let saw = |step: &&SessionOperation| {
                step.op_index <= op_index
                    && matches!(step.read_source, Some(ReadSource::Write(saw)) if leads(saw))
            };
            let step = steps.iter().find(saw);
            let next = match step.map(|step| (step.op_index, step.read_source)) {
                Some((by, Some(ReadSource::Write(saw)))) => {
                    path_op_indexes.push(by);
                    saw
                }
                // An unacknowledged compare-and-set.
                _ => {
                    match self
                        .write_id_by_op_index
                        .get(op_index as usize)
                        .and_then(|own| self.writes.get(*own as usize))
                    {
                        Some(TrackedWrite { write_replaced_by_cas, .. })
                            if *write_replaced_by_cas != NO_INDEX && leads(*write_replaced_by_cas) =>
                        {
                            *write_replaced_by_cas
                        }
                        _ => return,
                    }
                }
            };
            (session, op_index) = (self.write_by_id(next).session, self.write_by_id(next).op_index);
            path_op_indexes.push(op_index);
        }
        path_op_indexes.push(self.write_by_id(write).op_index);
    }

    // Events

    /// Updates the graph for the invocation of the operation at `op_index`, registering the write that it attempts, if any.
    pub(super) fn on_invoke(&mut self, history: &History, op_index: u32) {
        let operation = &history.operations()[op_index as usize];
        let session = self.intern_session(operation.process);
        let waiting =
            std::mem::replace(&mut self.session_by_process[session as usize].pending_op_index, op_index);
        if let Some(waiting) = history.operations().get(waiting as usize) {
            let process = operation.process;
            self.mark_uncheckable(operation.invoked, || match waiting.outcome {
                Outcome::Unknown => format!(
                    "process {process} continues after an operation with an unknown outcome, which could still \
                     take effect at any time; give the later operations a new process ID"
                ),
                _ => format!(
                    "process {process} has two operations in flight at once, so its operations have no session order"
                ),
            });
        }
        self.write_id_by_op_index.push(NO_INDEX);
        let (value_id, cas_expected_value_id) =
            match to_call_ignoring_outcome(&SingleValueModel::KeyValue, operation) {
                Some(RegisterCall::Write(value_id)) => (value_id, None),
                Some(RegisterCall::Cas { from: cas_expected_value_id, to }) => {
                    (to, Some(cas_expected_value_id))
                }
                Some(RegisterCall::Append(_)) => {
                    self.mark_uncheckable(operation.invoked, || {
                        "histories with appends are only checked for linearizability".to_string()
                    });
                    return;
                }
                _ => return,
            };
        let key_id = self.intern_key(operation.key.as_ref());
        let cas_expected_value_id = cas_expected_value_id
            .map_or(NO_INDEX, |cas_expected_value_id| self.intern_value(key_id, &cas_expected_value_id));
        let value_id = self.intern_value(key_id, &value_id);
        let write = self.writes.len() as u32;
        let causal_past = self.session_by_process[session as usize].causal_past.clone();
        self.count_clock_entries_against_limit(causal_past.entry_count(), operation.invoked);
        self.writes.push(TrackedWrite {
            op_index,
            session,
            sequence_number: 0,
            key_id,
            causal_past,
            value_id,
            cas_expected_value_id,
            write_replaced_by_cas: NO_INDEX,
        });
        self.first_evidence_op_by_write.push(NO_INDEX);
        self.writes_by_value[value_id as usize].push(write);
        self.write_id_by_op_index[op_index as usize] = write;
    }

    /// Updates the graph for the completion of the operation at `op_index`. Returns what the checkers must now examine, or `None`
    /// if the completion tells them nothing or the graph has exceeded its memory limit.
    pub(super) fn on_complete(&mut self, history: &History, op_index: u32) -> Option<CompletionFinding> {
        if self.total_vector_clock_entries > self.clock_entry_limit.0 {
            return None;
        }
        let operation = &history.operations()[op_index as usize];
        let position = operation.completed.unwrap_or(operation.invoked);
        let session = self.intern_session(operation.process);
        let write = self.write_id_by_op_index[op_index as usize];
        let known = match operation.outcome {
            Outcome::Ok | Outcome::Failed => to_call_unless_failed(&SingleValueModel::KeyValue, operation),
            // An indeterminate operation ends its session.
            Outcome::Pending | Outcome::Unknown => return None,
        };
        let open = &mut self.session_by_process[session as usize].pending_op_index;
        if *open == op_index {
            *open = NO_INDEX;
        }
        if operation.outcome == Outcome::Failed && write != NO_INDEX {
            if self.writes[write as usize].sequence_number > 0 {
                return Some(CompletionFinding::WriteFailedAfterBeingRead {
                    op_index,
                    observer_op_index: self.first_evidence_op_by_write[write as usize],
                });
            }
            let value = self.writes[write as usize].value_id;
            self.writes_by_value[value as usize].retain(|writer| *writer != write);
        }
        let key_id = self.intern_key(operation.key.as_ref());
        let mut step = SessionOperation { op_index, key_id, read_source: None, produced_write_id: NO_INDEX };
        match known {
            None | Some(RegisterCall::Read(None) | RegisterCall::Append(_)) => return None,
            Some(RegisterCall::Refused { .. }) => {
                // The value that it found is unknown.
                self.first_ambiguous_read_at.get_or_insert(position);
                return None;
            }
            Some(RegisterCall::Read(Some(seen)) | RegisterCall::Mismatch { seen, .. }) => {
                let seen = self.intern_value(key_id, &seen);
                step.read_source = Some(self.resolve_read_source(seen, op_index, position));
            }
            Some(RegisterCall::Write(_)) => {
                self.try_mark_write_took_effect(write, op_index, position);
                step.produced_write_id = write;
            }
            Some(RegisterCall::Cas { from, .. }) => {
                let from = self.intern_value(key_id, &from);
                step.read_source = Some(self.resolve_read_source(from, op_index, position));
                step.produced_write_id = write;
            }
        }
        self.extend_causal_past(session, step, position);
        Some(CompletionFinding::AccessedKey { session, operation: step })
    }

    /// The history indexes of the failed operations that were invoked before the one at `op_index` and tried to write the value
    /// that it read.
    pub(super) fn failed_writers_of_value(&self, history: &History, op_index: u32) -> SmallVec<u32, 6> {
        let all = history.operations();
        let reader = &all[op_index as usize];
        let Some(seen) = to_call_unless_failed(&SingleValueModel::KeyValue, reader) else {
            return SmallVec::new();
        };
        let wrote = |other: &&u32| {
            let other = &all[**other as usize];
            let failed = other.outcome == Outcome::Failed && other.key == reader.key;
            failed
                && to_call_ignoring_outcome(&SingleValueModel::KeyValue, other)
                    .is_some_and(|call| call.written_value() == seen.observed_value())
        };
        let before: Vec<u32> = (0..op_index).collect();
        before.iter().filter(wrote).copied().collect()
    }

    /// Adds what an operation read and wrote to its session's causal past.
    fn extend_causal_past(&mut self, session: u32, operation: SessionOperation, position: u64) {
        let mut past = std::mem::take(&mut self.session_by_process[session as usize].causal_past);
        let held = past.entry_count();
        if let Some(ReadSource::Write(seen)) = operation.read_source {
            self.join_write_into_clock(&mut past, seen);
            if let Some(write) = self.writes.get_mut(operation.produced_write_id as usize) {
                write.causal_past.join(&past);
                write.write_replaced_by_cas = seen;
            }
        }
        if operation.produced_write_id != NO_INDEX {
            self.try_mark_write_took_effect(operation.produced_write_id, operation.op_index, position);
            past.raise_to_at_least(
                session,
                self.writes[operation.produced_write_id as usize].sequence_number,
            );
        }
        self.count_clock_entries_against_limit(past.entry_count() - held, position);
        let session = &mut self.session_by_process[session as usize];
        session.causal_past = past;
        session.completed_operations.push(operation);
    }

    /// Finds the source of `value`, which the operation at `observer_op_index` read. If exactly one write can have produced it,
    /// also records that this write took effect.
    fn resolve_read_source(&mut self, value: u32, observer_op_index: u32, position: u64) -> ReadSource {
        if self.ops_with_ambiguous_writer.contains(&observer_op_index) {
            self.first_ambiguous_read_at.get_or_insert(position);
            return ReadSource::Ambiguous;
        }
        match self.possible_writers(value) {
            ([], true) => ReadSource::Initial,
            ([], false) => ReadSource::NeverWritten,
            ([write], false) => {
                let write = *write;
                if self.try_mark_write_took_effect(write, observer_op_index, position) {
                    ReadSource::Write(write)
                } else {
                    ReadSource::NeverWritten
                }
            }
            _ => {
                self.first_ambiguous_read_at.get_or_insert(position);
                ReadSource::Ambiguous
            }
        }
    }

    /// Records that `write` took effect. The evidence is the operation at `observer_op_index`, which is either the acknowledged
    /// write itself or a read of its value. Returns false if `write` is a compare-and-set whose expected value the key can never
    /// have held.
    fn try_mark_write_took_effect(&mut self, write: u32, observer_op_index: u32, position: u64) -> bool {
        // All earlier compare-and-sets in the chain become certain too.
        let mut chain: SmallVec<u32, 4> = SmallVec::new();
        let mut next = write;
        while self.writes[next as usize].sequence_number == 0 {
            chain.push(next);
            let cas_expected_value_id = self.writes[next as usize].cas_expected_value_id;
            if cas_expected_value_id == NO_INDEX {
                break;
            }
            if self.ops_with_ambiguous_writer.contains(&self.writes[next as usize].op_index) {
                self.first_ambiguous_read_at.get_or_insert(position);
                break;
            }
            match self.possible_writers(cas_expected_value_id) {
                ([], false) => return false,
                ([one], false) if !chain.contains(one) => next = *one,
                ([_], false) => return false,
                ([], true) => break,
                _ => {
                    self.first_ambiguous_read_at.get_or_insert(position);
                    break;
                }
            }
        }
        while let Some(write) = chain.pop() {
            let TrackedWrite { session, key_id, cas_expected_value_id, op_index, .. } =
                self.writes[write as usize];
            let is_plain =
                cas_expected_value_id != NO_INDEX && !self.ops_with_ambiguous_writer.contains(&op_index);
            if is_plain && let ([parent], false) = self.possible_writers(cas_expected_value_id) {
                let parent = *parent;
                let mut clock = std::mem::take(&mut self.writes[write as usize].causal_past);
                self.join_write_into_clock(&mut clock, parent);
                self.writes[write as usize].causal_past = clock;
                self.writes[write as usize].write_replaced_by_cas = parent;
            }
            self.acknowledged_or_observed_writes.push(write);
            let own = &mut self.session_by_process[session as usize].applied_write_ids;
            own.push(write);
            self.writes[write as usize].sequence_number = own.len() as u32;
            self.first_evidence_op_by_write[write as usize] = observer_op_index;
            let rows = &mut self.writes_by_key[key_id as usize];
            match rows.iter_mut().find(|session_writes| session_writes.session == session) {
                Some(session_writes) => session_writes.writes.push(write),
                None => rows.push(SessionWritesToKey { session, writes: vec![write] }),
            }
        }
        true
    }

    /// Returns the IDs of the writes that may have written the interned `value`, and whether that value is also the key's initial
    /// value (nil).
    fn possible_writers(&self, value: u32) -> (&[u32], bool) {
        let known = self.writes_by_value.get_index(value as usize);
        known.map_or((&[], false), |((_, value), writers)| (writers, *value == Value::Nil))
    }

    fn intern_session(&mut self, process: u64) -> u32 {
        let entry = self.session_by_process.entry(process);
        let number = entry.index() as u32;
        entry.or_insert_with(|| ClientSessionState {
            applied_write_ids: Vec::new(),
            completed_operations: Vec::new(),
            causal_past: VectorClock::default(),
            pending_op_index: NO_INDEX,
        });
        number
    }

    fn intern_key(&mut self, name: Option<&Arc<str>>) -> u32 {
        let entry = self.writes_by_key.entry(name.cloned());
        let number = entry.index() as u32;
        entry.or_default();
        number
    }

    fn intern_value(&mut self, key: u32, value: &Value) -> u32 {
        let entry = self.writes_by_value.entry((key, value.clone()));
        let number = entry.index() as u32;
        entry.or_default();
        number
    }
}
