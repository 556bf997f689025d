//! Checks two variants of causal consistency for registers, using the bad patterns of Bouajjani, Enea, Guerraoui and
//! Hamza (POPL 2017). Each value must be written at most once.
//!
//! The *causal order* is the transitive closure of session order and reads-from. *Weak* causal consistency (their CC)
//! requires each read to be explained by some order of the writes in its causal past, which may differ from read to
//! read. It is violated by a read of the initial value with a write to its key in its past (WriteCOInitRead), and by
//! a read of a write that another write, causally between the two, has overwritten (WriteCORead). *Causal
//! convergence* (CCv) requires one total order of all writes. A read that observes one of several writes in its past
//! puts that write last among them. The total order exists unless these conflict edges and the causal order form a
//! cycle (CyclicCF).
//!
//! Causal *memory* (CM), the third variant, is checked in `views`.
//!
//! A read costs a few steps per session that wrote to its key, plus maintaining the topological order.

use smallvec::SmallVec;

use super::reads_from::{LastReadByKey, NO_INDEX, ReadSource, ReadsFromGraph, SessionOperation};
use super::{CounterexampleCandidates, FirstViolationByGuarantee};
use crate::isolation::DynamicTopologicalOrder;
use crate::names::Guarantee;

/// The incremental checker for weak causal consistency and causal convergence.
#[derive(Clone, Debug, Default)]
pub(super) struct CausalChecker {
    /// The required order of writes, as a graph kept in topological order to detect cycles. An edge comes either from causal
    /// order, or from a read that returned one write although it had the other in its causal past.
    write_order: DynamicTopologicalOrder,
    /// How many of the writes that are known to have taken effect have had their causal edges added.
    writes_with_causal_edges_count: usize,
    /// For each session, the writes that it has read since its own last write.
    next_write_dependencies_by_session: Vec<Vec<u32>>,
    /// For each session, its last read of each key. The write orderings that follow from those reads are already in
    /// `write_order`, so they are not derived again.
    last_reads_by_session: Vec<LastReadByKey>,
}

impl CausalChecker {
    /// Checks `step`, a completed operation of `session`, against weak causal consistency and causal convergence. Records any
    /// violations at the history position `position`.
    pub(super) fn check_operation(
        &mut self,
        reads_from: &ReadsFromGraph,
        session: u32,
        step: SessionOperation,
        position: u64,
        violations: &mut FirstViolationByGuarantee,
    ) {
        let past = &reads_from.session_by_process[session as usize].causal_past;
        let observed_write = match step.read_source {
            Some(ReadSource::Initial) => None,
            Some(ReadSource::Write(observed_write)) => Some(observed_write),
            Some(ReadSource::NeverWritten | ReadSource::Ambiguous) | None => {
                self.add_causal_edges(reads_from);
                return;
            }
        };
        let mut others = reads_from.latest_write_per_session(step.key_id, past, step.produced_write_id);
        let replaced = match observed_write {
            None => others.next(),
            Some(observed_write) => others.find(|other| {
                reads_from.clock_includes_write(&reads_from.write_by_id(*other).causal_past, observed_write)
            }),
        };
        if let Some(by) = replaced {
            let mut found: SmallVec<u32, 6> = SmallVec::from([step.op_index]);
            reads_from.collect_causal_path(by, session, step.op_index, &mut found);
            if let Some(observed_write) = observed_write {
                let by = reads_from.write_by_id(by);
                reads_from.collect_causal_path(observed_write, by.session, by.op_index, &mut found);
            }
            violations.record(
                Guarantee::WeakCausal,
                position,
                CounterexampleCandidates::ShrinkFromOperations(found.clone()),
            );
            violations.record(
                Guarantee::CausalConvergence,
                position,
                CounterexampleCandidates::ShrinkFromOperations(found),
            );
        }
        self.check_causal_convergence(reads_from, session, step, observed_write, position, violations);
    }

    /// Checks one operation against causal convergence. If it read `observed_write`, every other write to that key in its causal
    /// past must come before that write. Adds those edges to `write_order`, and records a violation if they form a cycle.
    fn check_causal_convergence(
        &mut self,
        reads_from: &ReadsFromGraph,
        session: u32,
        step: SessionOperation,
        observed_write: Option<u32>,
        position: u64,
        violations: &mut FirstViolationByGuarantee,
    ) {
        if !violations.is_requested_and_unviolated(Guarantee::CausalConvergence) {
            return;
        }
        if let Some(observed_write) = observed_write {
            if self.next_write_dependencies_by_session.len() <= session as usize {
                self.next_write_dependencies_by_session.resize_with(session as usize + 1, Vec::new);
                self.last_reads_by_session.resize_with(session as usize + 1, LastReadByKey::default);
            }
            self.next_write_dependencies_by_session[session as usize].push(observed_write);
        }
        self.add_causal_edges(reads_from);
        let Some(observed_write) = observed_write else { return };
        let past = &reads_from.session_by_process[session as usize].causal_past;
        let settled = &mut self.last_reads_by_session[session as usize];
        let others =
            settled.writes_to_check_read_against(reads_from, step.key_id, past, step.produced_write_id);
        settled.record_observed_write(reads_from, step.key_id, observed_write, past, step.produced_write_id);
        for other in others {
            if other != observed_write
                && !reads_from
                    .clock_includes_write(&reads_from.write_by_id(observed_write).causal_past, other)
                && !self.add_edge_if_acyclic(other, observed_write)
            {
                violations.record(
                    Guarantee::CausalConvergence,
                    position,
                    CounterexampleCandidates::ShrinkFromAllOperations,
                );
                return;
            }
        }
    }

    /// Adds an edge to `write_order` that puts the write `from` before the write `to`. Returns false if it would close a cycle.
    fn add_edge_if_acyclic(&mut self, from: u32, to: u32) -> bool {
        self.write_order.insert_conditional_edge(from, to, 0, &mut u64::MAX.clone()).is_ok()
    }

    /// Adds to `write_order` the causal edges into each write that has been acknowledged or observed since the last call.
    fn add_causal_edges(&mut self, reads_from: &ReadsFromGraph) {
        self.write_order.grow_to(reads_from.writes.len() as u32);
        for number in &reads_from.acknowledged_or_observed_writes[self.writes_with_causal_edges_count..] {
            let write = reads_from.write_by_id(*number);
            if let Some(before) = write.sequence_number.checked_sub(2) {
                let before =
                    reads_from.session_by_process[write.session as usize].applied_write_ids[before as usize];
                self.add_edge_if_acyclic(before, *number);
            }
            let fresh = self
                .next_write_dependencies_by_session
                .get_mut(write.session as usize)
                .map(std::mem::take)
                .unwrap_or_default();
            for before in
                fresh.into_iter().chain([write.write_replaced_by_cas]).filter(|before| *before != NO_INDEX)
            {
                self.add_edge_if_acyclic(before, *number);
            }
        }
        self.writes_with_causal_edges_count = reads_from.acknowledged_or_observed_writes.len();
    }
}

/// Whether the guarantee is a variant of causal consistency.
pub(super) fn is_causal_consistency_variant(guarantee: Guarantee) -> bool {
    matches!(guarantee, Guarantee::Causal | Guarantee::WeakCausal | Guarantee::CausalConvergence)
}
