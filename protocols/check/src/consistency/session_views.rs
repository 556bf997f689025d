//! Checks the guarantees that give each session its own order: PRAM and causal memory.
//!
//! Each session needs an order of its own operations and all writes in which each of its reads returns the last
//! preceding write. This order must respect a *base order*: session order for *PRAM* (Lipton and Sandberg 1988), and
//! causal order for *causal memory* (Ahamad, Neiger, Burns, Kohli and Hutto 1995). One algorithm therefore handles
//! both.
//!
//! If each value is written once, such an order exists unless the required orderings form a cycle, or a write
//! precedes a read of its key's initial value. The required orderings are the relation HB of Bouajjani, Enea,
//! Guerraoui and Hamza (POPL 2017): the base order, plus the rule that a write that precedes a read of its key also
//! precedes the write that the read returned. They prove this for causal memory, and the proof for PRAM is the same.
//!
//! # Incremental checking
//! A session's *view* is the set of writes that precede its last operation. It is a vector clock, because each write
//! brings along the earlier writes of its session. A read adds the observed write and its predecessors to the view,
//! and all other writes to that key in the view must then precede the observed one. This can cause a violation only
//! if the write was already in the view, because a new write has no successors. The added edges are stored with their
//! target as a vector clock of its predecessors, so testing the order of two writes takes one lookup per session.
//!
//! A write that is ordered before a previously observed write also precedes everything that the session has done
//! since. Those reads are rechecked until a fixed point is reached.

use std::collections::BTreeMap;

use super::reads_from::{
    LastReadByKey, NO_INDEX, ReadSource, ReadsFromGraph, SessionOperation, VectorClock, VectorClockEntryLimit,
};
use super::{CounterexampleCandidates, FirstViolationByGuarantee};
use crate::names::Guarantee;

/// The writes that must precede one session's writes, beyond those implied by session order (for PRAM) or causal order (for
/// causal memory).
#[derive(Clone, Debug, Default)]
struct InferredWritePredecessors {
    /// The inferred predecessors as (sequence number of a write, vector clock) pairs, sorted by sequence number. The clocks are
    /// cumulative: each holds the predecessors of that write and of all earlier writes of the same session.
    clocks_by_write_sequence_number: Vec<(u32, VectorClock)>,
}

impl InferredWritePredecessors {
    /// The writes inferred to precede at least one of this session's first `write_count` writes, or `None` if there are none.
    fn predecessors_up_to(&self, write_count: u32) -> Option<&VectorClock> {
        let within = self.clocks_by_write_sequence_number.partition_point(|(index, _)| *index <= write_count);
        within.checked_sub(1).map(|last| &self.clocks_by_write_sequence_number[last].1)
    }

    /// Orders all writes in `predecessors` before the write with sequence number `sequence_number`.
    fn add_predecessors(&mut self, sequence_number: u32, predecessors: &VectorClock) {
        let at = self.clocks_by_write_sequence_number.partition_point(|(other, _)| *other < sequence_number);
        if self.clocks_by_write_sequence_number.get(at).is_none_or(|(other, _)| *other != sequence_number) {
            let before =
                at.checked_sub(1).map(|before| self.clocks_by_write_sequence_number[before].1.clone());
            self.clocks_by_write_sequence_number.insert(at, (sequence_number, before.unwrap_or_default()));
        }
        for (_, clock) in &mut self.clocks_by_write_sequence_number[at..] {
            clock.join(predecessors);
        }
    }
}

/// What one session's reads imply about the order in which it must have seen all writes.
#[derive(Clone, Debug, Default)]
struct SessionOrderConstraints {
    /// The session's view: the writes that its order must place no later than its last operation.
    writes_in_view: VectorClock,
    inferred_predecessors_by_writer: BTreeMap<u32, InferredWritePredecessors>,
    last_reads: LastReadByKey,
    /// The session's reads, in session order.
    reads: Vec<SessionRead>,
    /// How many times the session's earlier reads have been rechecked against newly inferred write orderings.
    read_recheck_count: u64,
}

/// One read of a session.
#[derive(Clone, Debug)]
struct SessionRead {
    key_id: u32,
    observed_write: Option<u32>,
    /// If the read is part of a successful compare-and-set, the ID of that operation's write. Otherwise `NO_INDEX`.
    cas_write_id: u32,
    /// The writes that precede this read.
    preceding_writes: VectorClock,
}

/// How many times in total one session's earlier reads may be rechecked against newly inferred write orderings before the checker
/// gives up.
const MAX_READ_RECHECKS_PER_SESSION: u64 = 2_000_000;

/// The incremental checker for PRAM or causal memory.
#[derive(Clone, Debug)]
pub(super) struct SessionViewChecker {
    guarantee: Guarantee,
    constraints_by_session: Vec<SessionOrderConstraints>,
    /// A running estimate of the entries in this checker's vector clocks, which is checked against `clock_entry_limit` to bound
    /// memory use.
    vector_clock_entry_count: u64,
    clock_entry_limit: VectorClockEntryLimit,
    /// The history position at which the checker gave up, because it exceeded `clock_entry_limit` or
    /// `MAX_READ_RECHECKS_PER_SESSION`.
    pub limit_exceeded_at_position: Option<u64>,
}

impl SessionViewChecker {
    /// Creates a checker. `guarantee` must be PRAM or causal memory.
    pub(super) fn new(guarantee: Guarantee, clock_entry_limit: VectorClockEntryLimit) -> Self {
        Self {
            guarantee,
            constraints_by_session: Vec::new(),
            vector_clock_entry_count: 0,
            clock_entry_limit,
            limit_exceeded_at_position: None,
        }
    }

    pub(super) fn guarantee(&self) -> Guarantee {
        self.guarantee
    }

    /// Counts the writes by `session` that precede `write`, including `write` itself if `session` made it. "Precede" refers to
    /// session order for PRAM, and to causal order for causal memory.
    fn count_session_writes_in_past(&self, reads_from: &ReadsFromGraph, write: u32, session: u32) -> u32 {
        let write = reads_from.write_by_id(write);
        match (write.session == session, self.guarantee) {
            (true, _) => write.sequence_number,
            (false, Guarantee::Pram) => 0,
            (false, _) => write.causal_past.get(session),
        }
    }

    /// A vector clock that includes `write` and every write that must precede it under the ordering constraints of one session,
    /// `view`.
    fn clock_of_write_and_predecessors(
        &self,
        reads_from: &ReadsFromGraph,
        view: &SessionOrderConstraints,
        write: u32,
    ) -> VectorClock {
        let mut predecessors = VectorClock::default();
        if self.guarantee == Guarantee::Pram {
            let write = reads_from.write_by_id(write);
            predecessors.raise_to_at_least(write.session, write.sequence_number);
        } else {
            reads_from.join_write_into_clock(&mut predecessors, write);
        }
        for (session, later) in &view.inferred_predecessors_by_writer {
            if let Some(more) =
                later.predecessors_up_to(self.count_session_writes_in_past(reads_from, write, *session))
            {
                predecessors.join(more);
            }
        }
        predecessors
    }

    /// Whether `write` must come before `other` under the ordering constraints of one session, `view`.
    fn write_precedes(
        &self,
        reads_from: &ReadsFromGraph,
        view: &SessionOrderConstraints,
        write: u32,
        other: u32,
    ) -> bool {
        let session = reads_from.write_by_id(write).session;
        if write == other {
            return false;
        }
        self.count_session_writes_in_past(reads_from, other, session)
            >= reads_from.write_by_id(write).sequence_number
            || view.inferred_predecessors_by_writer.iter().any(|(session, later)| {
                let predecessors =
                    later.predecessors_up_to(self.count_session_writes_in_past(reads_from, other, *session));
                predecessors.is_some_and(|predecessors| reads_from.clock_includes_write(predecessors, write))
            })
    }

    /// Adds `operation`, a completed operation of `session`, to that session's ordering constraints. Records a violation at `position`
    /// if they can no longer be satisfied.
    pub(super) fn check_operation(
        &mut self,
        reads_from: &ReadsFromGraph,
        session: u32,
        operation: SessionOperation,
        position: u64,
        violations: &mut FirstViolationByGuarantee,
    ) {
        if self.limit_exceeded_at_position.is_some()
            || !violations.is_requested_and_unviolated(self.guarantee)
        {
            return;
        }
        if self.constraints_by_session.len() <= session as usize {
            self.constraints_by_session.resize_with(session as usize + 1, SessionOrderConstraints::default);
        }
        let mut view = std::mem::take(&mut self.constraints_by_session[session as usize]);
        let holds = match operation.read_source {
            Some(ReadSource::Initial) => reads_from
                .latest_write_per_session(operation.key_id, &view.writes_in_view, operation.produced_write_id)
                .next()
                .is_none(),
            Some(ReadSource::Write(observed_write)) => {
                self.try_add_read_constraints(reads_from, &mut view, operation, observed_write)
            }
            Some(ReadSource::NeverWritten | ReadSource::Ambiguous) | None => true,
        };
        if !holds {
            violations.record(self.guarantee, position, CounterexampleCandidates::ShrinkFromAllOperations);
        }
        let observed_write = match operation.read_source {
            Some(ReadSource::Initial) => Some(None),
            Some(ReadSource::Write(observed_write)) => Some(Some(observed_write)),
            Some(ReadSource::NeverWritten | ReadSource::Ambiguous) | None => None,
        };
        if let Some(observed_write) = observed_write {
            self.vector_clock_entry_count += view.writes_in_view.entry_count();
            view.reads.push(SessionRead {
                key_id: operation.key_id,
                observed_write,
                cas_write_id: operation.produced_write_id,
                preceding_writes: view.writes_in_view.clone(),
            });
        }
        if operation.produced_write_id != NO_INDEX {
            let write = reads_from.write_by_id(operation.produced_write_id);
            if self.guarantee == Guarantee::Pram {
                view.inferred_predecessors_by_writer
                    .entry(session)
                    .or_default()
                    .add_predecessors(write.sequence_number, &view.writes_in_view);
            }
            view.writes_in_view.raise_to_at_least(session, write.sequence_number);
        }
        self.vector_clock_entry_count += view.writes_in_view.entry_count() * 2;
        let too_much = self.vector_clock_entry_count > self.clock_entry_limit.0
            || view.read_recheck_count > MAX_READ_RECHECKS_PER_SESSION;
        self.constraints_by_session[session as usize] = view;
        if too_much {
            self.limit_exceeded_at_position = Some(position);
            self.constraints_by_session.clear();
        }
    }

    /// Adds to `view` the write orderings that follow from `operation` having read `observed_write`. Returns false if they contradict
    /// the existing ones, which is a violation.
    fn try_add_read_constraints(
        &self,
        reads_from: &ReadsFromGraph,
        view: &mut SessionOrderConstraints,
        operation: SessionOperation,
        observed_write: u32,
    ) -> bool {
        let was_in_view = reads_from.clock_includes_write(&view.writes_in_view, observed_write);
        if !was_in_view {
            let predecessors = self.clock_of_write_and_predecessors(reads_from, view, observed_write);
            view.writes_in_view.join(&predecessors);
        }
        let mut before = VectorClock::default();
        let mut found = false;
        for other in view.last_reads.writes_to_check_read_against(
            reads_from,
            operation.key_id,
            &view.writes_in_view,
            operation.produced_write_id,
        ) {
            if other == observed_write {
                continue;
            }
            if was_in_view && self.write_precedes(reads_from, view, observed_write, other) {
                return false;
            }
            if !self.write_precedes(reads_from, view, other, observed_write) {
                before.join(&self.clock_of_write_and_predecessors(reads_from, view, other));
                found = true;
            }
        }
        if found {
            self.record_write_predecessors(reads_from, view, &before, observed_write, was_in_view);
            if was_in_view && !self.try_recheck_dependent_reads(reads_from, view, observed_write, before) {
                return false;
            }
        }
        view.last_reads.record_observed_write(
            reads_from,
            operation.key_id,
            observed_write,
            &view.writes_in_view,
            operation.produced_write_id,
        );
        true
    }

    /// Rechecks the session's earlier reads now that `new_predecessors` are known to precede `write`. This covers every read
    /// since the session first observed `write`. Returns false if one of them is now a violation.
    fn try_recheck_dependent_reads(
        &self,
        reads_from: &ReadsFromGraph,
        view: &mut SessionOrderConstraints,
        write: u32,
        new_predecessors: VectorClock,
    ) -> bool {
        let mut worklist = vec![(write, new_predecessors)];
        while let Some((write, new_predecessors)) = worklist.pop() {
            let is_earlier = |read: &SessionRead| {
                read.cas_write_id != write && !reads_from.clock_includes_write(&read.preceding_writes, write)
            };
            let start = view.reads.partition_point(is_earlier);
            for at in start..view.reads.len() {
                // The past only grows from read to read, so if this read already has them, the later ones do too.
                if !view.reads[at].preceding_writes.join(&new_predecessors) {
                    break;
                }
                view.read_recheck_count += 1;
                let SessionRead { key_id, observed_write, cas_write_id, .. } = view.reads[at];
                let others: Vec<u32> = reads_from
                    .latest_write_per_session(key_id, &view.reads[at].preceding_writes, cas_write_id)
                    .collect();
                let Some(observed_write) = observed_write else {
                    if others.is_empty() { continue } else { return false }
                };
                let mut more = VectorClock::default();
                for other in others.into_iter().filter(|other| *other != observed_write) {
                    if self.write_precedes(reads_from, view, observed_write, other) {
                        return false;
                    }
                    if !self.write_precedes(reads_from, view, other, observed_write) {
                        more.join(&self.clock_of_write_and_predecessors(reads_from, view, other));
                    }
                }
                if more.entry_count() > 0 {
                    self.record_write_predecessors(reads_from, view, &more, observed_write, true);
                    worklist.push((observed_write, more));
                }
            }
        }
        true
    }

    /// Records in `view` that the writes in `predecessors` precede `write`, and so also every write ordered after it.
    /// `was_in_view` says whether the session had already seen `write` before the current read. If not, nothing is ordered after
    /// it yet.
    fn record_write_predecessors(
        &self,
        reads_from: &ReadsFromGraph,
        view: &mut SessionOrderConstraints,
        predecessors: &VectorClock,
        write: u32,
        was_in_view: bool,
    ) {
        let mut above: Vec<(u32, u32)> = Vec::new();
        for (session, later) in view.inferred_predecessors_by_writer.iter().filter(|_| was_in_view) {
            let own = &reads_from.session_by_process[*session as usize].applied_write_ids;
            let after = |(index, _): &&(u32, VectorClock)| {
                self.write_precedes(reads_from, view, write, own[*index as usize - 1])
            };
            above.extend(
                later.clocks_by_write_sequence_number.iter().find(after).map(|(index, _)| (*session, *index)),
            );
        }
        let session = reads_from.write_by_id(write).session;
        view.inferred_predecessors_by_writer
            .entry(session)
            .or_default()
            .add_predecessors(reads_from.write_by_id(write).sequence_number, predecessors);
        for (session, index) in above {
            if let Some(later) = view.inferred_predecessors_by_writer.get_mut(&session) {
                later.add_predecessors(index, predecessors);
            }
        }
    }
}
