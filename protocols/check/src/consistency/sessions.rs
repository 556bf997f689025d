//! Checks the session guarantees for registers: read your writes, monotonic reads, monotonic writes and writes follow
//! reads (Terry et al. 1994), as far as clients can observe them.
//!
//! A register read returns one value, never the set of writes that a replica has applied. Each session is therefore
//! treated as a growing view: once it has seen a write, it must keep seeing that write or a newer one. *Newer* covers
//! only the certain cases. The later of one session's two writes to a key is newer, and every write is newer than the
//! initial value. Writes from different sessions may be arbitrated either way, even if they do not overlap.
//!
//! - *Read your writes* is violated if a session reads the initial value or an older write of its own after making a
//!   newer one.
//! - *Monotonic reads* is violated if a session reads something older than it has already seen, or returns to a value
//!   that it had seen replaced.
//! - *Monotonic writes* is violated if a session sees a write and then misses, or sees for the first time, an earlier
//!   write by the same writer.
//! - *Writes follow reads* is violated if a session sees a write and then misses, or sees for the first time, a write
//!   that the writer had read before.
//!
//! PRAM implies the first three, and causal consistency implies the last. Each violation is detected at the offending
//! read, in a few steps per observed session.
//!
//! The last two checks are stricter than the original definitions if sessions move between replicas without monotonic
//! reads. A store that satisfies them on each replica, as Terry et al. define them, may be reported here because a
//! session observed a violation.

use std::collections::{BTreeMap, BTreeSet};

use smallvec::SmallVec;

use super::reads_from::{NO_INDEX, ReadSource, ReadsFromGraph, SessionOperation, TrackedWrite};
use super::{CounterexampleCandidates, FirstViolationByGuarantee};
use crate::names::Guarantee;

/// A record that a session read a particular write, and how many writes of its own it had made by then.
#[derive(Clone, Copy, Debug)]
struct WriteObservation {
    /// How many of the reading session's own writes were known to have taken effect before this read.
    own_writes_before_read: u32,
    /// The observed write's sequence number within its session.
    write_sequence_number: u32,
    /// The history index of the operation that read the write.
    observer_op_index: u32,
}

/// What a session has observed of one key.
#[derive(Clone, Debug, Default)]
struct ObservedWritesOfKey {
    /// The session's latest read of this key, not counting reads of the initial value. It is (ID of the write that it returned,
    /// history index of the read).
    last_read_of_write: Option<(u32, u32)>,
    /// For each writing session, this session's reads of its writes to the key, oldest first. A read is listed only if it
    /// returned a later write of that writer than all earlier reads did.
    observations_by_writer: BTreeMap<u32, Vec<WriteObservation>>,
    /// The IDs of all writes to this key that the session has read.
    observed_writes: BTreeSet<u32>,
}

impl ObservedWritesOfKey {
    /// Returns the newest write by `session` to this key that the reading session had seen at a given point. That point is just
    /// before the reader's own write with the sequence number `own_sequence_number`. Pass `NO_INDEX` to consider all its reads so
    /// far.
    fn newest_seen_before_own_write(
        &self,
        session: u32,
        own_sequence_number: u32,
    ) -> Option<WriteObservation> {
        let observations = self.observations_by_writer.get(&session)?;
        let within = observations
            .partition_point(|observation| observation.own_writes_before_read < own_sequence_number);
        within.checked_sub(1).map(|last| observations[last])
    }
}

/// The two newest writes, to different keys, that a reader has seen from one writing session. The first is the newest overall,
/// and the second is the newest to any other key. Each is (sequence number, key ID, history index of the read).
#[derive(Clone, Copy, Debug)]
struct NewestObservedWrites {
    newest_overall: (u32, u32, u32),
    newest_on_different_key: Option<(u32, u32, u32)>,
}

/// The writes that one session has read, indexed both by key and by writing session.
#[derive(Clone, Debug, Default)]
struct WritesSeenBySession {
    observations_by_key: BTreeMap<u32, ObservedWritesOfKey>,
    /// For each session whose writes this session has read, the newest of those writes.
    newest_writes_by_writer_session: BTreeMap<u32, NewestObservedWrites>,
}

/// The incremental checker for the session guarantees.
#[derive(Clone, Debug, Default)]
pub(super) struct SessionGuaranteeChecker {
    observations_by_session: Vec<WritesSeenBySession>,
}

impl SessionGuaranteeChecker {
    /// Checks a completed operation of `session` against the four session guarantees, and records any violations at `position`.
    /// The operation is skipped unless it read the initial value or a value with exactly one possible writer.
    pub(super) fn check_operation(
        &mut self,
        reads_from: &ReadsFromGraph,
        session: u32,
        operation: SessionOperation,
        position: u64,
        violations: &mut FirstViolationByGuarantee,
    ) {
        if self.observations_by_session.len() <= session as usize {
            self.observations_by_session.resize_with(session as usize + 1, WritesSeenBySession::default);
        }
        let observed_write = match operation.read_source {
            Some(ReadSource::Initial) => None,
            Some(ReadSource::Write(write)) => Some(write),
            Some(ReadSource::NeverWritten | ReadSource::Ambiguous) | None => return,
        };
        let read = CompletedRead { reads_from, session, operation, observed_write };
        let judged = [
            (Guarantee::ReadYourWrites, read.check_read_your_writes()),
            (Guarantee::MonotonicReads, self.check_monotonic_reads(&read)),
            (Guarantee::MonotonicWrites, self.check_monotonic_writes(&read)),
            (Guarantee::WritesFollowReads, self.check_writes_follow_reads(&read)),
        ];
        for (guarantee, suspects) in judged {
            if let Some(suspects) = suspects {
                violations.record(guarantee, position, suspects);
            }
        }
        if let Some(write) = observed_write {
            self.record_read(&read, write);
        }
    }

    fn key_observations(&self, session: u32, key: u32) -> Option<&ObservedWritesOfKey> {
        self.observations_by_session.get(session as usize)?.observations_by_key.get(&key)
    }

    /// Records that the session of `read` has now observed the write with ID `write`.
    fn record_read(&mut self, read: &CompletedRead<'_>, write: u32) {
        let CompletedRead { reads_from, session, operation, .. } = *read;
        let own_writes_before_read = reads_from.session_by_process[session as usize].applied_write_ids.len()
            as u32
            - u32::from(operation.produced_write_id != NO_INDEX);
        let TrackedWrite { session: writer, sequence_number, key_id, .. } = *reads_from.write_by_id(write);
        let view = &mut self.observations_by_session[session as usize];
        let seen = view.observations_by_key.entry(key_id).or_default();
        seen.last_read_of_write = Some((write, operation.op_index));
        seen.observed_writes.insert(write);
        let observations = seen.observations_by_writer.entry(writer).or_default();
        if observations.last().is_none_or(|last| last.write_sequence_number < sequence_number) {
            observations.push(WriteObservation {
                own_writes_before_read,
                write_sequence_number: sequence_number,
                observer_op_index: operation.op_index,
            });
        }
        let one = (sequence_number, key_id, operation.op_index);
        let met = view
            .newest_writes_by_writer_session
            .entry(writer)
            .or_insert(NewestObservedWrites { newest_overall: one, newest_on_different_key: None });
        if met.newest_overall.0 < sequence_number {
            if met.newest_overall.1 != key_id {
                met.newest_on_different_key = Some(met.newest_overall);
            }
            met.newest_overall = one;
        } else if met.newest_overall.1 != key_id
            && met.newest_on_different_key.is_none_or(|(other, ..)| other < sequence_number)
        {
            met.newest_on_different_key = Some(one);
        }
    }

    /// Checks monotonic reads: a read must not return an older value than its session has already seen. On a violation, returns
    /// the operations from which to shrink a counterexample.
    fn check_monotonic_reads(&self, read: &CompletedRead<'_>) -> Option<CounterexampleCandidates> {
        let CompletedRead { reads_from, session, operation, observed_write } = *read;
        let seen = self.key_observations(session, operation.key_id)?;
        let (last, last_op_index) = seen.last_read_of_write?;
        let newer = match observed_write {
            None => Some((last, last_op_index)),
            Some(observed_write) => {
                let TrackedWrite { session: writer, sequence_number, .. } =
                    *reads_from.write_by_id(observed_write);
                let newest =
                    seen.observations_by_writer.get(&writer).and_then(|observations| observations.last());
                let went_back = |newest: &&WriteObservation| {
                    newest.write_sequence_number > sequence_number
                        || (newest.write_sequence_number == sequence_number && last != observed_write)
                };
                let write = |newest: &WriteObservation| {
                    reads_from.session_by_process[writer as usize].applied_write_ids
                        [newest.write_sequence_number as usize - 1]
                };
                newest.filter(went_back).map(|newest| (write(newest), newest.observer_op_index))
            }
        };
        newer.map(|(newer, by)| read.counterexample_starting_operations(&[last, newer], &[by, last_op_index]))
    }

    /// Checks monotonic writes: once a session has seen a write, its reads must not miss an earlier write by the same writer. On
    /// a violation, returns the operations from which to shrink a counterexample.
    fn check_monotonic_writes(&self, read: &CompletedRead<'_>) -> Option<CounterexampleCandidates> {
        let CompletedRead { reads_from, session, operation, observed_write } = *read;
        let view = &self.observations_by_session[session as usize];
        let seen = view.observations_by_key.get(&operation.key_id);
        let newest_seen = |writer: u32| {
            seen.and_then(|seen| seen.newest_seen_before_own_write(writer, NO_INDEX))
                .map_or(0, |observation| observation.write_sequence_number)
        };
        // The read misses a write that preceded an observed write to another key.
        for row in reads_from.key_writes_by_session(operation.key_id) {
            let Some(NewestObservedWrites { newest_overall: (met, _, by), .. }) =
                view.newest_writes_by_writer_session.get(&row.session)
            else {
                continue;
            };
            let Some(before) = reads_from.last_write_in_session_prefix(row, met - 1) else { continue };
            let older = observed_write.is_none_or(|observed_write| {
                reads_from.write_by_id(observed_write).session == row.session
                    && reads_from.write_by_id(observed_write).sequence_number
                        < reads_from.write_by_id(before).sequence_number
            });
            if older && newest_seen(row.session) < reads_from.write_by_id(before).sequence_number {
                let met =
                    reads_from.session_by_process[row.session as usize].applied_write_ids[*met as usize - 1];
                return Some(read.counterexample_starting_operations(&[before, met], &[*by]));
            }
        }
        // The read sees a write for the first time, after a later write to the same key.
        let (observed_write, seen) = (observed_write?, seen?);
        let TrackedWrite { session: writer, sequence_number, .. } = *reads_from.write_by_id(observed_write);
        let later = seen
            .newest_seen_before_own_write(writer, NO_INDEX)
            .filter(|later| later.write_sequence_number > sequence_number)?;
        let met = reads_from.session_by_process[writer as usize].applied_write_ids
            [later.write_sequence_number as usize - 1];
        (!seen.observed_writes.contains(&observed_write))
            .then(|| read.counterexample_starting_operations(&[met], &[later.observer_op_index]))
    }

    /// Checks writes follow reads: once a session has seen a write, its reads must not miss a write that the writer had read
    /// beforehand. On a violation, returns the operations from which to shrink a counterexample.
    fn check_writes_follow_reads(&self, read: &CompletedRead<'_>) -> Option<CounterexampleCandidates> {
        let CompletedRead { reads_from, session, operation, observed_write } = *read;
        let view = &self.observations_by_session[session as usize];
        let seen = view.observations_by_key.get(&operation.key_id);
        let newest_seen = |writer: u32| {
            seen.and_then(|seen| seen.newest_seen_before_own_write(writer, NO_INDEX))
                .map_or(0, |observation| observation.write_sequence_number)
        };
        let suspects = |writer: u32, met: u32, by: u32, head: u32, observation: WriteObservation| {
            let write = |session: u32, sequence_number: u32| {
                reads_from.session_by_process[session as usize].applied_write_ids
                    [sequence_number as usize - 1]
            };
            let writes = [write(writer, met), write(head, observation.write_sequence_number)];
            // Include the read that shows what the writer had seen.
            read.counterexample_starting_operations(&writes, &[by, observation.observer_op_index])
        };
        // The read misses a write that was read before an observed write to another key was made.
        for (writer, met) in &view.newest_writes_by_writer_session {
            let Some((sequence_number, _, by)) = [Some(met.newest_overall), met.newest_on_different_key]
                .into_iter()
                .flatten()
                .find(|(_, key, _)| *key != operation.key_id)
            else {
                continue;
            };
            let Some(theirs) = self.key_observations(*writer, operation.key_id) else { continue };
            let lacks = |head: &u32| {
                let observation = theirs.newest_seen_before_own_write(*head, sequence_number)?;
                let older = observed_write.is_none_or(|observed_write| {
                    reads_from.write_by_id(observed_write).session == *head
                        && reads_from.write_by_id(observed_write).sequence_number
                            < observation.write_sequence_number
                });
                (older && newest_seen(*head) < observation.write_sequence_number)
                    .then_some((*head, observation))
            };
            let found = match observed_write {
                Some(observed_write) => lacks(&reads_from.write_by_id(observed_write).session),
                None => theirs.observations_by_writer.keys().find_map(lacks),
            };
            if let Some((head, observation)) = found {
                return Some(suspects(*writer, sequence_number, by, head, observation));
            }
        }
        // The read sees a write for the first time, after a write to the same key whose author had read it.
        let (observed_write, seen) = (observed_write?, seen?);
        if seen.observed_writes.contains(&observed_write) {
            return None;
        }
        let TrackedWrite { session: head, sequence_number, .. } = *reads_from.write_by_id(observed_write);
        for (writer, observations) in &seen.observations_by_writer {
            let Some(met) = observations.last() else { continue };
            let theirs = self
                .key_observations(*writer, operation.key_id)
                .and_then(|theirs| theirs.newest_seen_before_own_write(head, met.write_sequence_number));
            // A compare-and-set is also a read, even while it is pending.
            let write = reads_from.write_by_id(
                reads_from.session_by_process[*writer as usize].applied_write_ids
                    [met.write_sequence_number as usize - 1],
            );
            let swapped = (write.write_replaced_by_cas != NO_INDEX)
                .then(|| reads_from.write_by_id(write.write_replaced_by_cas));
            let swapped = swapped
                .filter(|parent| parent.session == head && parent.key_id == operation.key_id)
                .map(|parent| WriteObservation {
                    own_writes_before_read: 0,
                    write_sequence_number: parent.sequence_number,
                    observer_op_index: write.op_index,
                });
            if let Some(observation) = [theirs, swapped]
                .into_iter()
                .flatten()
                .find(|observation| observation.write_sequence_number >= sequence_number)
            {
                return Some(suspects(
                    *writer,
                    met.write_sequence_number,
                    met.observer_op_index,
                    head,
                    observation,
                ));
            }
        }
        None
    }
}

/// A completed read with the context needed to check it.
#[derive(Clone, Copy)]
struct CompletedRead<'a> {
    reads_from: &'a ReadsFromGraph,
    session: u32,
    operation: SessionOperation,
    /// The observed write, or `None` for the initial value.
    observed_write: Option<u32>,
}

impl CompletedRead<'_> {
    /// Checks read your writes: a read must not return an older value than its own session last wrote to the key. On a violation,
    /// returns the operations from which to shrink a counterexample.
    fn check_read_your_writes(&self) -> Option<CounterexampleCandidates> {
        let Self { reads_from, session, operation, observed_write } = *self;
        let own =
            reads_from.key_writes_by_session(operation.key_id).iter().find(|row| row.session == session)?;
        // A compare-and-set reads before it writes.
        let newest = own.writes.iter().rev().find(|write| **write != operation.produced_write_id).copied()?;
        let is_older = observed_write.is_none_or(|observed_write| {
            reads_from.write_by_id(observed_write).session == session
                && reads_from.write_by_id(observed_write).sequence_number
                    < reads_from.write_by_id(newest).sequence_number
        });
        is_older.then(|| self.counterexample_starting_operations(&[newest], &[]))
    }

    /// Collects the operations from which to shrink a counterexample: this read, the write that it returned, `writes` (write IDs)
    /// and `other_op_indexes` (history indexes).
    fn counterexample_starting_operations(
        &self,
        writes: &[u32],
        other_op_indexes: &[u32],
    ) -> CounterexampleCandidates {
        let mut all: SmallVec<u32, 6> = SmallVec::from([self.operation.op_index]);
        let writes = self.observed_write.into_iter().chain(writes.iter().copied());
        all.extend(writes.map(|write| self.reads_from.write_by_id(write).op_index));
        all.extend(other_op_indexes);
        CounterexampleCandidates::ShrinkFromOperations(all)
    }
}
