//! Searches for a version order when the reads do not reveal it. This decides serializability, snapshot isolation,
//! prefix consistency and parallel snapshot isolation.
//!
//! # The problem
//! Each level requires choosing an order for every two writers of a key such that a graph of events stays acyclic (a
//! *polygraph*: Papadimitriou 1979; Cobra, OSDI 2020; PolySI, VLDB 2023; Viper, EuroSys 2023).
//!
//! - *Serializability*: one event per transaction. Readers of the first writer's version precede the second writer.
//! - *Snapshot isolation*: each transaction has a snapshot event and a commit event. Transactions that it read from
//!   or overwrote commit before its snapshot, and its snapshot precedes the commits of those that it missed. A cycle
//!   of events is then a dependency cycle with no adjacent anti-dependencies, which is exactly what snapshot
//!   isolation forbids (Cerone and Gotsman, PODC 2016).
//! - *Prefix consistency*: the same, except that writers of one key only need to commit in order.
//! - *Parallel snapshot isolation*: one event per transaction, and no anti-dependency edges. Instead, no transaction
//!   may miss the write of one that precedes it (Cerone, Gotsman and Yang, CONCUR 2015).
//!
//! # The search
//! There are too many pairs of writers, so constraints are added lazily. The events are sorted topologically, as
//! close to real-time order as possible, and each read is checked against that order. If a read would have returned
//! another version, or two writers of a key overlap, the two writers become a variable of the [`AcyclicitySolver`], which
//! produces the next order. An order with no conflicts is the witness. If the constraints are unsatisfiable,
//! [`refute`] builds a small case analysis.

mod order;
mod refute;
mod solver;

use super::explain::{DependencyPathStep, EdgeExplainer};
use super::graph::{EdgeKind, EdgeKindSet, EdgeList, Graph, JaggedArray, PathFinder};
use super::history::TransactionHistory;
use super::lattice::{ExtraOrderingEdges, Model};
use super::read_write_index::{ExternalRead, NO_INDEX, ReadWriteIndex, VersionSource};
use crate::intern::InternMap;
use indexmap::map::Entry;

use solver::{AcyclicitySolver, SolverStatus};

pub(crate) use order::DynamicTopologicalOrder;
pub(crate) use refute::RefutationBuilder;

/// The isolation level that a [`VersionOrderSearch`] tries to satisfy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TargetIsolationLevel {
    Serializable,
    SnapshotIsolation,
    PrefixConsistency,
    ParallelSnapshotIsolation,
}

impl TargetIsolationLevel {
    /// The [`Model`] for this level, in the plain, strong session or real-time variant that `order` selects. Levels with no
    /// real-time variant use the strong session one.
    pub(crate) fn to_consistency_model(self, order: ExtraOrderingEdges) -> Model {
        match (self, order) {
            (TargetIsolationLevel::Serializable, ExtraOrderingEdges::DataDependenciesOnly) => {
                Model::Serializable
            }
            (TargetIsolationLevel::Serializable, ExtraOrderingEdges::SessionOrder) => {
                Model::StrongSessionSerializable
            }
            (TargetIsolationLevel::Serializable, ExtraOrderingEdges::RealTime) => Model::StrictSerializable,
            (TargetIsolationLevel::SnapshotIsolation, ExtraOrderingEdges::DataDependenciesOnly) => {
                Model::SnapshotIsolation
            }
            (TargetIsolationLevel::SnapshotIsolation, ExtraOrderingEdges::SessionOrder) => {
                Model::StrongSessionSnapshotIsolation
            }
            (TargetIsolationLevel::SnapshotIsolation, ExtraOrderingEdges::RealTime) => {
                Model::StrongSnapshotIsolation
            }
            (TargetIsolationLevel::PrefixConsistency, ExtraOrderingEdges::DataDependenciesOnly) => {
                Model::Prefix
            }
            (TargetIsolationLevel::PrefixConsistency, _) => Model::StrongSessionPrefix,
            (TargetIsolationLevel::ParallelSnapshotIsolation, ExtraOrderingEdges::DataDependenciesOnly) => {
                Model::ParallelSnapshotIsolation
            }
            (TargetIsolationLevel::ParallelSnapshotIsolation, _) => {
                Model::StrongSessionParallelSnapshotIsolation
            }
        }
    }

    /// Whether a transaction has two events: its snapshot and its commit.
    fn has_separate_snapshot_event(self) -> bool {
        matches!(self, TargetIsolationLevel::SnapshotIsolation | TargetIsolationLevel::PrefixConsistency)
    }

    /// Whether anti-dependencies (rw edges) constrain the order of events at this level. They do at every level except parallel
    /// snapshot isolation.
    fn is_constrained_by_anti_dependencies(self) -> bool {
        self != TargetIsolationLevel::ParallelSnapshotIsolation
    }
}

/// Maps transactions to the nodes of the graph that the search orders. Each transaction has one node, or a snapshot node and a
/// commit node, depending on the level. The dependency graph's auxiliary nodes come after those.
#[derive(Clone, Copy, Debug)]
struct EventNumbering {
    isolation_level: TargetIsolationLevel,
    transaction_count: u32,
}

impl EventNumbering {
    /// The graph node for the moment at which `transaction` takes its snapshot. At levels without snapshots, this is the
    /// transaction's only node.
    fn snapshot_event_of(self, transaction: u32) -> u32 {
        if self.isolation_level.has_separate_snapshot_event() { 2 * transaction } else { transaction }
    }

    /// The graph node for the moment at which `transaction` commits. At levels without snapshots, this is the transaction's only
    /// node.
    fn commit_event_of(self, transaction: u32) -> u32 {
        if self.isolation_level.has_separate_snapshot_event() { 2 * transaction + 1 } else { transaction }
    }

    fn event_count(self) -> u32 {
        if self.isolation_level.has_separate_snapshot_event() {
            2 * self.transaction_count
        } else {
            self.transaction_count
        }
    }

    /// The transaction of an event, or `None` for an auxiliary node.
    fn transaction_of_event(self, event: u32) -> Option<u32> {
        (event < self.event_count()).then_some(if self.isolation_level.has_separate_snapshot_event() {
            event / 2
        } else {
            event
        })
    }

    /// Maps a dependency between transactions `from` and `to` to the (source, target) events of its edge. For example, a
    /// write-read dependency runs from the writer's commit to the reader's snapshot.
    fn dependency_endpoint_events(self, from: u32, kind: EdgeKind, to: u32) -> (u32, u32) {
        let leaves = if kind == EdgeKind::ReadWrite {
            self.snapshot_event_of(from)
        } else {
            self.commit_event_of(from)
        };
        let enters = match kind {
            EdgeKind::ReadWrite => self.commit_event_of(to),
            EdgeKind::WriteWrite | EdgeKind::InferredCommitOrder
                if self.isolation_level == TargetIsolationLevel::PrefixConsistency =>
            {
                self.commit_event_of(to)
            }
            _ => self.snapshot_event_of(to),
        };
        (leaves, enters)
    }

    /// Converts the graph of dependencies between transactions into a graph of their snapshot and commit events. It keeps only
    /// the edges that `isolation_level` and `order` require. In `dependencies`, a helper node (one that is not a transaction)
    /// carries anti-dependencies if its number is below `first_real_time_node`, and real-time order otherwise.
    fn event_graph_from_dependencies(
        self,
        dependencies: &Graph,
        first_real_time_node: u32,
        order: ExtraOrderingEdges,
    ) -> Graph {
        let auxiliary = |node: u32| self.event_count() + (node - self.transaction_count);
        let mut edges = EdgeList::default();
        for (from, kind, to) in dependencies.all_edges() {
            let stays = match kind {
                EdgeKind::ReadWrite => self.isolation_level.is_constrained_by_anti_dependencies(),
                EdgeKind::SessionOrder => order != ExtraOrderingEdges::DataDependenciesOnly,
                EdgeKind::RealTime => order == ExtraOrderingEdges::RealTime,
                _ => true,
            };
            if !stays {
                continue;
            }
            let (is_from, is_to) = (from < self.transaction_count, to < self.transaction_count);
            let (leaves, enters) = match (is_from, is_to) {
                (true, true) => self.dependency_endpoint_events(from, kind, to),
                (true, false) if kind == EdgeKind::ReadWrite => (self.snapshot_event_of(from), auxiliary(to)),
                (true, false) => (self.commit_event_of(from), auxiliary(to)),
                (false, true) if from < first_real_time_node => (auxiliary(from), self.commit_event_of(to)),
                (false, true) => (auxiliary(from), self.snapshot_event_of(to)),
                (false, false) => (auxiliary(from), auxiliary(to)),
            };
            edges.push(leaves, kind, enters);
        }
        if self.isolation_level.has_separate_snapshot_event() {
            for transaction in 0..self.transaction_count {
                edges.push(
                    self.snapshot_event_of(transaction),
                    EdgeKind::ContinuesFromAuxiliaryNode,
                    self.commit_event_of(transaction),
                );
            }
        }
        Graph::new(self.event_count() + (dependencies.node_count() - self.transaction_count), edges)
    }
}

/// Two transactions that wrote the same key, in an order that the solver has to choose.
#[derive(Clone, Copy, Debug)]
struct WriteOrderChoice {
    first_writer: u32,
    second_writer: u32,
    /// A key that both `first_writer` and `second_writer` wrote.
    key_written_by_both: u32,
}

/// A constraint that one read places on the order: if `writer_of_version_read` precedes `competing_writer`, which wrote the same key,
/// then `reader` must precede `competing_writer` too, or it would have seen that write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct PolygraphConstraint {
    reader: u32,
    key_id: u32,
    /// The writer of the version that was read, or [`NO_INDEX`] for the initial version.
    writer_of_version_read: u32,
    competing_writer: u32,
}

/// A resumable search for a version order (an order of each key's writes) under which the history satisfies one
/// [`TargetIsolationLevel`].
#[derive(Clone, Debug)]
pub(crate) struct VersionOrderSearch {
    event_numbering: EventNumbering,
    solver: AcyclicitySolver,
    /// Maps each pair of writers whose order the solver must choose, lower transaction number first, to a key that both wrote. An
    /// entry's index is the number of the pair's solver variable.
    conflicting_key_by_writer_pair: InternMap<(u32, u32), u32>,
    read_constraints: std::collections::BTreeSet<PolygraphConstraint>,
    /// One row per key, listing the transactions that wrote it. Each row is sorted by commit position when the solver's proposed
    /// order is checked.
    writers_by_key: JaggedArray,
    /// `None` while the search is running, `Some(None)` if no valid order exists, and otherwise the order that was found. At
    /// levels with snapshots, each transaction appears in it twice: at its snapshot and at its commit.
    witness_order_if_finished: Option<Option<Vec<u32>>>,
    /// A cursor for checking the order that the solver proposes. The check visits each key's writers and then each transaction's
    /// reads. A value `n` below the number of keys means that key `n` is next; otherwise transaction `n - key_count` is.
    candidate_order_check_progress: u32,
    /// The conflicts found so far while checking the solver's proposed order against the history.
    conflicts: Vec<VersionOrderConflict>,
}

/// Assumed orders between writers of the same key, each as (key, earlier writer, later writer). Together with the known
/// dependencies, they form a path from one transaction to another.
type AssumedWriterOrderings = Vec<(u32, u32, u32)>;

/// A reason why the order of events that the solver currently proposes cannot explain the history.
#[derive(Clone, Debug)]
enum VersionOrderConflict {
    /// In the order that the solver proposes, the reader would have seen the write of `competing_writer` instead of the version that
    /// it actually read.
    WrongVersionRead(PolygraphConstraint),
    /// Under snapshot isolation, two transactions that wrote the same key are concurrent: `second_writer` takes its snapshot
    /// before `first_writer` commits.
    OverlappingWriters { key_id: u32, first_writer: u32, second_writer: u32 },
    /// For parallel snapshot isolation: a reader did not see the write of a transaction that precedes it. The second field lists
    /// the orders between writers, as proposed by the solver, that put that transaction before the reader.
    ReaderMissedPrecedingWriter(PolygraphConstraint, AssumedWriterOrderings),
}

impl VersionOrderSearch {
    /// Sets up the search for a version order that satisfies `isolation_level`. Call it only if no forbidden dependency cycle has
    /// been found yet. It fails if the known dependencies already form a cycle of snapshot and commit events; the error is that
    /// cycle, as (edge kind, target event) pairs.
    pub(crate) fn new(
        history: &TransactionHistory,
        facts: &ReadWriteIndex,
        dependencies: &Graph,
        first_real_time_node: u32,
        isolation_level: TargetIsolationLevel,
        order: ExtraOrderingEdges,
    ) -> Result<Self, Vec<(EdgeKind, u32)>> {
        let event_numbering = EventNumbering { isolation_level, transaction_count: history.len() };
        let graph = event_numbering.event_graph_from_dependencies(dependencies, first_real_time_node, order);
        let keys = initial_event_sort_keys(history, event_numbering);
        let Some(sorted) = graph.topological_order_by(|event| keys.get(event as usize).copied().unwrap_or(0))
        else {
            return Err(find_short_cycle(&graph));
        };
        Ok(Self {
            event_numbering,
            solver: AcyclicitySolver::new(DynamicTopologicalOrder::new(graph, &sorted)),
            conflicting_key_by_writer_pair: InternMap::default(),
            read_constraints: Default::default(),
            writers_by_key: facts.writers_by_key(history),
            witness_order_if_finished: None,
            candidate_order_check_progress: 0,
            conflicts: Vec::new(),
        })
    }

    /// Roughly how many bytes the solver and the pending conflicts use, not counting the graph that was built from the history.
    pub(crate) fn memory_bytes(&self) -> u64 {
        self.solver.memory_bytes() + size_of_val(self.conflicts.as_slice()) as u64
    }

    /// Returns `None` while the search is running, `Some(None)` if no valid order exists, and otherwise the order of transactions
    /// that it found.
    pub(crate) fn found_order_if_finished(&self) -> Option<&Option<Vec<u32>>> {
        self.witness_order_if_finished.as_ref()
    }

    /// Continues the search for about `steps_left` steps, subtracting those it uses. Returns true once it has found a valid order
    /// or shown that none exists.
    pub(crate) fn advance(
        &mut self,
        history: &TransactionHistory,
        facts: &ReadWriteIndex,
        steps_left: &mut u64,
    ) -> bool {
        while *steps_left > 0 && self.witness_order_if_finished.is_none() {
            match self.solver.run_one_iteration(steps_left) {
                SolverStatus::Running => {}
                SolverStatus::Unsatisfiable => self.witness_order_if_finished = Some(None),
                SolverStatus::Satisfied if self.candidate_order_check_progress < history.key_count() => {
                    self.order_writers_of_next_key(steps_left)
                }
                SolverStatus::Satisfied
                    if self.candidate_order_check_progress < history.key_count() + history.len() =>
                {
                    let reader = self.candidate_order_check_progress - history.key_count();
                    self.candidate_order_check_progress += 1;
                    self.check_reads_against_candidate_order(facts, reader, steps_left);
                }
                SolverStatus::Satisfied => self.finish_candidate_order_check(steps_left),
            }
        }
        self.witness_order_if_finished.is_some()
    }

    /// Sorts the next unchecked key's writers by their commit positions in the order that the solver proposes. Under snapshot
    /// isolation, also records a conflict for each two consecutive writers that are concurrent.
    fn order_writers_of_next_key(&mut self, steps_left: &mut u64) {
        let Self {
            writers_by_key, solver, event_numbering, conflicts, candidate_order_check_progress, ..
        } = self;
        let key_id = *candidate_order_check_progress;
        *candidate_order_check_progress += 1;
        let position = |event: u32| solver.topological_order.position(event);
        let row = writers_by_key.row_mut(key_id);
        row.sort_unstable_by_key(|writer| position(event_numbering.commit_event_of(*writer)));
        *steps_left = steps_left.saturating_sub(1 + row.len() as u64);
        if event_numbering.isolation_level == TargetIsolationLevel::SnapshotIsolation {
            let overlap = |pair: &&[u32]| {
                position(event_numbering.snapshot_event_of(pair[1]))
                    < position(event_numbering.commit_event_of(pair[0]))
            };
            conflicts.extend(row.windows(2).filter(overlap).map(|pair| {
                VersionOrderConflict::OverlappingWriters {
                    key_id,
                    first_writer: pair[0],
                    second_writer: pair[1],
                }
            }));
        }
    }

    /// Checks each external read of transaction `reader` against the order that the solver currently proposes, and records a
    /// conflict for each read that this order cannot explain.
    fn check_reads_against_candidate_order(
        &mut self,
        facts: &ReadWriteIndex,
        reader: u32,
        steps_left: &mut u64,
    ) {
        for read in facts.external_reads(reader) {
            *steps_left = steps_left.saturating_sub(1);
            if facts.version_source(read.key_id, read.version_id) == VersionSource::Ambiguous {
                continue;
            }
            let read = PolygraphConstraint {
                reader,
                key_id: read.key_id,
                writer_of_version_read: writer_of_read(facts, read),
                competing_writer: NO_INDEX,
            };
            if self.event_numbering.isolation_level == TargetIsolationLevel::ParallelSnapshotIsolation {
                self.check_for_missed_writer(facts, read, steps_left);
            } else {
                self.check_read_against_order(read);
            }
        }
    }

    /// Records a conflict if, in the order that the solver proposes, the last writer to commit before the reader's snapshot is
    /// not the one whose version was read.
    fn check_read_against_order(&mut self, read: PolygraphConstraint) {
        let position = |event| self.solver.topological_order.position(event);
        let snapshot = position(self.event_numbering.snapshot_event_of(read.reader));
        let writers = self.writers_by_key.row(read.key_id);
        let count = writers
            .partition_point(|writer| position(self.event_numbering.commit_event_of(*writer)) < snapshot);
        let last = writers[..count].iter().rev().find(|writer| **writer != read.reader).copied();
        if let Some(competing_writer) = last.filter(|last| *last != read.writer_of_version_read) {
            self.conflicts.push(VersionOrderConflict::WrongVersionRead(PolygraphConstraint {
                competing_writer,
                ..read
            }));
        }
    }

    /// For parallel snapshot isolation: records a conflict if, given the write orders that the solver proposes, the reader
    /// depends on a transaction that wrote a newer version of the key than the one it read.
    fn check_for_missed_writer(
        &mut self,
        facts: &ReadWriteIndex,
        read: PolygraphConstraint,
        steps_left: &mut u64,
    ) {
        let position = |node| self.solver.topological_order.position(node);
        let writers = self.writers_by_key.row(read.key_id);
        // The writers of the key between the observed writer and the reader.
        let from = if read.writer_of_version_read == NO_INDEX {
            0
        } else {
            writers.partition_point(|writer| position(*writer) <= position(read.writer_of_version_read))
        };
        let to = writers.partition_point(|writer| position(*writer) < position(read.reader));
        if from >= to {
            return;
        }
        let min_position = position(writers[from]);
        let Some((competing_writer, path)) =
            self.find_preceding_writer(facts, read, min_position, steps_left)
        else {
            return;
        };
        self.conflicts.push(VersionOrderConflict::ReaderMissedPrecedingWriter(
            PolygraphConstraint { competing_writer, ..read },
            path,
        ));
    }

    /// Finds another transaction that wrote `read.key_id` and precedes `read.reader`. It searches backwards over the known
    /// dependencies and the write orders that the solver proposes, skipping nodes before `min_position` in the topological order.
    /// Returns that writer, and the proposed write orders on its path to the reader.
    fn find_preceding_writer(
        &self,
        facts: &ReadWriteIndex,
        read: PolygraphConstraint,
        min_position: u32,
        steps_left: &mut u64,
    ) -> Option<(u32, AssumedWriterOrderings)> {
        let position = |node: u32| self.solver.topological_order.position(node);
        let mut parents: std::collections::BTreeMap<u32, (u32, u32)> = Default::default();
        let mut queue = std::collections::VecDeque::from([read.reader]);
        parents.insert(read.reader, (NO_INDEX, NO_INDEX));
        while let Some(node) = queue.pop_front() {
            let is_transaction = node < self.event_numbering.transaction_count;
            if is_transaction
                && node != read.reader
                && facts.final_version_written(node, read.key_id).is_some()
            {
                let mut path = Vec::new();
                let mut at = node;
                while at != read.reader {
                    let (next, key) = parents[&at];
                    if key != NO_INDEX {
                        path.push((key, at, next));
                    }
                    at = next;
                }
                return Some((node, path));
            }
            let known =
                self.solver.topological_order.unconditional_predecessors(node).map(|from| (from, NO_INDEX));
            let writes = if is_transaction { facts.final_writes(node) } else { &[] };
            let versions = writes.iter().filter_map(|write| {
                let writers = self.writers_by_key.row(write.key_id);
                let at = writers.partition_point(|writer| position(*writer) < position(node));
                Some((*writers.get(at.checked_sub(1)?)?, write.key_id))
            });
            for (from, key) in known.chain(versions) {
                *steps_left = steps_left.saturating_sub(1);
                if position(from) >= min_position && !parents.contains_key(&from) {
                    parents.insert(from, (node, key));
                    queue.push_back(from);
                }
            }
        }
        None
    }

    /// Finishes checking the order that the solver proposed. An order with no conflicts becomes the search's result. Otherwise
    /// the solver restarts with new constraints that rule those conflicts out.
    fn finish_candidate_order_check(&mut self, steps_left: &mut u64) {
        self.candidate_order_check_progress = 0;
        let conflicts = std::mem::take(&mut self.conflicts);
        if conflicts.is_empty() {
            self.witness_order_if_finished = Some(Some(self.witness_order()));
            return;
        }
        self.solver.restart();
        for one in conflicts {
            match one {
                VersionOrderConflict::OverlappingWriters { key_id, first_writer, second_writer } => {
                    self.literal_for_write_order(key_id, first_writer, second_writer, steps_left);
                }
                VersionOrderConflict::WrongVersionRead(constraint) => {
                    self.add_read_constraint(constraint, steps_left)
                }
                VersionOrderConflict::ReaderMissedPrecedingWriter(constraint, path) => {
                    self.add_missed_writer_clause(constraint, &path, steps_left)
                }
            }
        }
    }

    fn witness_order(&self) -> Vec<u32> {
        let count = self.event_numbering.event_count();
        let mut events: Vec<u32> = (0..count).collect();
        events.sort_unstable_by_key(|event| self.solver.topological_order.position(*event));
        events.into_iter().filter_map(|event| self.event_numbering.transaction_of_event(event)).collect()
    }

    /// Returns the solver literal that means "transaction `first` precedes transaction `second`", where both wrote `key`. Creates
    /// the pair's variable on first use.
    fn literal_for_write_order(&mut self, key: u32, first: u32, second: u32, steps_left: &mut u64) -> u32 {
        let (low, high) = (first.min(second), first.max(second));
        let Self { conflicting_key_by_writer_pair, solver, event_numbering, .. } = self;
        let entry = conflicting_key_by_writer_pair.entry((low, high));
        let variable = entry.index() as u32;
        if let Entry::Vacant(entry) = entry {
            entry.insert(key);
            solver
                .add_variable((event_numbering.commit_event_of(low), event_numbering.commit_event_of(high)));
            let (from, to) =
                event_numbering.dependency_endpoint_events(low, EdgeKind::InferredCommitOrder, high);
            solver.add_edge(2 * variable, from, to, steps_left);
            let (from, to) =
                event_numbering.dependency_endpoint_events(high, EdgeKind::InferredCommitOrder, low);
            solver.add_edge(2 * variable + 1, from, to, steps_left);
        }
        2 * variable + u32::from(first != low)
    }

    /// Tells the solver that if the writer of the version read precedes `constraint.competing_writer`, then the reader must precede
    /// `competing_writer` too.
    fn add_read_constraint(&mut self, constraint: PolygraphConstraint, steps_left: &mut u64) {
        // Readers of the initial version already have fixed edges to all writers, so they cannot conflict.
        debug_assert_ne!(constraint.writer_of_version_read, NO_INDEX);
        if constraint.writer_of_version_read == NO_INDEX {
            return;
        }
        let literal = self.literal_for_write_order(
            constraint.key_id,
            constraint.writer_of_version_read,
            constraint.competing_writer,
            steps_left,
        );
        if self.read_constraints.insert(constraint) {
            let (from, to) = self.event_numbering.dependency_endpoint_events(
                constraint.reader,
                EdgeKind::ReadWrite,
                constraint.competing_writer,
            );
            self.solver.add_edge(literal, from, to, steps_left);
        }
    }

    /// For parallel snapshot isolation: adds a solver clause that rules out one case of a reader missing the write of a
    /// transaction that precedes it. `assumed_write_orders` lists the (key, earlier writer, later writer) choices that put that
    /// transaction before the reader. The clause requires one of them to be reversed, or the missed write to be older than the
    /// version that was read.
    fn add_missed_writer_clause(
        &mut self,
        constraint: PolygraphConstraint,
        assumed_write_orders: &[(u32, u32, u32)],
        steps_left: &mut u64,
    ) {
        let mut clause = Vec::new();
        if constraint.writer_of_version_read != NO_INDEX {
            clause.push(
                self.literal_for_write_order(
                    constraint.key_id,
                    constraint.writer_of_version_read,
                    constraint.competing_writer,
                    steps_left,
                ) ^ 1,
            );
        }
        for (key, earlier, later) in assumed_write_orders {
            clause.push(self.literal_for_write_order(*key, *earlier, *later, steps_left) ^ 1);
        }
        self.read_constraints.insert(constraint);
        self.solver.add_clause(&clause);
    }

    /// Starts building the proof that no version order satisfies the isolation level.
    pub(crate) fn start_refutation(&self) -> RefutationBuilder {
        RefutationBuilder::new(self)
    }
}

/// Returns a sort key for each snapshot and commit event, used to pick the first order to try. If the history has real-time
/// information, a snapshot sorts by its transaction's start and a commit by its end. Otherwise events sort by their position
/// within their session.
fn initial_event_sort_keys(history: &TransactionHistory, events: EventNumbering) -> Vec<u64> {
    let by_time = history.has_real_time();
    let mut places = vec![0_u64; history.process_count() as usize];
    let mut keys = Vec::with_capacity(events.event_count() as usize);
    for transaction in 0..history.len() {
        let place = &mut places[history.process_of(transaction) as usize];
        *place += 1;
        let spots = if by_time {
            let when = history.get(transaction);
            let began = when.began.map_or(u64::MAX, |moment| moment.at);
            (began, when.ended.map_or(u64::MAX, |moment| moment.at))
        } else {
            (2 * *place, 2 * *place + 1)
        };
        if events.isolation_level.has_separate_snapshot_event() {
            keys.push(spots.0);
        }
        keys.push(spots.1);
    }
    keys
}

/// Returns a short cycle of `graph` as (edge kind, target) pairs, or an empty vector if it finds none.
fn find_short_cycle(graph: &Graph) -> Vec<(EdgeKind, u32)> {
    let components = super::graph::StronglyConnectedComponents::compute(graph, EdgeKindSet::ALL);
    let Some(scc) = components.multi_node_components().iter().min_by_key(|scc| scc.len()) else {
        return Vec::new();
    };
    let edges =
        scc.iter().flat_map(|from| graph.outgoing_edges(*from).map(move |(kind, to)| (*from, kind, to)));
    let closing = edges.filter(|(from, _, to)| components.in_same_component(*from, *to));
    PathFinder::shortest_cycle(graph, closing, EdgeKindSet::ALL, &mut u64::MAX.clone()).unwrap_or_default()
}

impl EventNumbering {
    /// Converts a cycle over snapshot and commit events into the same cycle over the dependency graph's nodes. Edges from a
    /// transaction's snapshot to its own commit are dropped.
    fn to_transaction_cycle(self, path: Vec<DependencyPathStep>) -> Vec<DependencyPathStep> {
        let node = |event: u32| {
            self.transaction_of_event(event)
                .unwrap_or_else(|| event - self.event_count() + self.transaction_count)
        };
        let mut from = path.last().map_or(NO_INDEX, |step| node(step.target_node));
        let mut steps = Vec::new();
        for step in path {
            let to = node(step.target_node);
            // Skip the edge from a transaction's snapshot to its own commit.
            if to != from {
                steps.push(DependencyPathStep { target_node: to, ..step });
            }
            from = to;
        }
        steps
    }
}

/// Converts a cycle of snapshot and commit events into dependencies between transactions, each with its reason. `path` is the
/// error that [`VersionOrderSearch::new`] returns for `isolation_level` when the known dependencies are already cyclic.
pub(crate) fn explain_event_cycle(
    explainer: EdgeExplainer<'_>,
    isolation_level: TargetIsolationLevel,
    path: &[(EdgeKind, u32)],
) -> Vec<super::evidence::Dependency> {
    let events = EventNumbering { isolation_level, transaction_count: explainer.history.len() };
    explainer.explain_cycle_as_dependencies(events.to_transaction_cycle(DependencyPathStep::from_path(path)))
}

/// The committed transaction that wrote the version that `read` returned. Returns [`NO_INDEX`] if that version is the initial one
/// or has no single committed writer.
fn writer_of_read(facts: &ReadWriteIndex, read: &ExternalRead) -> u32 {
    match facts.version_source(read.key_id, read.version_id) {
        VersionSource::WrittenBy(writer) => writer,
        VersionSource::Initial | VersionSource::Ambiguous => NO_INDEX,
    }
}
