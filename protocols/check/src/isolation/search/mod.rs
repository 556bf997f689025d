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

/// The isolation level to search for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TargetIsolationLevel {
    Serializable,
    SnapshotIsolation,
    PrefixConsistency,
    ParallelSnapshotIsolation,
}

impl TargetIsolationLevel {
    /// The corresponding model for `order`.
    pub(crate) fn to_lattice_model(self, order: ExtraOrderingEdges) -> Model {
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
    fn has_snapshots(self) -> bool {
        matches!(self, TargetIsolationLevel::SnapshotIsolation | TargetIsolationLevel::PrefixConsistency)
    }

    /// Whether anti-dependencies are edges of the event graph.
    fn has_anti_dependency_edges(self) -> bool {
        self != TargetIsolationLevel::ParallelSnapshotIsolation
    }
}

/// The numbering of the event graph's nodes: each transaction's events, followed by the auxiliary nodes.
#[derive(Clone, Copy, Debug)]
struct EventGraphNodeNumbering {
    target_level: TargetIsolationLevel,
    transaction_count: u32,
}

impl EventGraphNodeNumbering {
    /// A transaction's snapshot event.
    fn snapshot_event_of(self, transaction: u32) -> u32 {
        if self.target_level.has_snapshots() { 2 * transaction } else { transaction }
    }

    /// A transaction's commit event.
    fn commit_event_index(self, transaction: u32) -> u32 {
        if self.target_level.has_snapshots() { 2 * transaction + 1 } else { transaction }
    }

    fn event_count(self) -> u32 {
        if self.target_level.has_snapshots() { 2 * self.transaction_count } else { self.transaction_count }
    }

    /// The transaction of an event, or `None` for an auxiliary node.
    fn transaction_of_event(self, event: u32) -> Option<u32> {
        (event < self.event_count()).then_some(if self.target_level.has_snapshots() {
            event / 2
        } else {
            event
        })
    }

    /// The two events that a dependency connects.
    fn dependency_endpoint_events(self, from: u32, kind: EdgeKind, to: u32) -> (u32, u32) {
        let leaves = if kind == EdgeKind::ReadWrite {
            self.snapshot_event_of(from)
        } else {
            self.commit_event_index(from)
        };
        let enters = match kind {
            EdgeKind::ReadWrite => self.commit_event_index(to),
            EdgeKind::WriteWrite | EdgeKind::InferredCommitOrder
                if self.target_level == TargetIsolationLevel::PrefixConsistency =>
            {
                self.commit_event_index(to)
            }
            _ => self.snapshot_event_of(to),
        };
        (leaves, enters)
    }

    /// Builds the event graph from the dependency graph. Auxiliary nodes before `first_real_time_node` carry anti-dependencies,
    /// and the rest carry real-time order.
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
                EdgeKind::ReadWrite => self.target_level.has_anti_dependency_edges(),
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
                (true, false) => (self.commit_event_index(from), auxiliary(to)),
                (false, true) if from < first_real_time_node => {
                    (auxiliary(from), self.commit_event_index(to))
                }
                (false, true) => (auxiliary(from), self.snapshot_event_of(to)),
                (false, false) => (auxiliary(from), auxiliary(to)),
            };
            edges.push(leaves, kind, enters);
        }
        if self.target_level.has_snapshots() {
            for transaction in 0..self.transaction_count {
                edges.push(
                    self.snapshot_event_of(transaction),
                    EdgeKind::ContinuesFromAuxiliaryNode,
                    self.commit_event_index(transaction),
                );
            }
        }
        Graph::new(self.event_count() + (dependencies.node_count() - self.transaction_count), edges)
    }
}

/// Two writers of a key whose order must be chosen.
#[derive(Clone, Copy, Debug)]
struct WriteOrderChoice {
    first_writer: u32,
    second_writer: u32,
    /// A key that both wrote.
    key_written_by_both: u32,
}

/// A polygraph constraint: if writer `writer_of_version_read` precedes writer `other_writer`, then so must `reader`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct PolygraphConstraint {
    reader: u32,
    key_id: u32,
    /// The writer of the version that was read, or [`NO_INDEX`] for the initial version.
    writer_of_version_read: u32,
    other_writer: u32,
}

/// A resumable search for a version order that satisfies one level.
#[derive(Clone, Debug)]
pub(crate) struct VersionOrderSearch {
    event_numbering: EventGraphNodeNumbering,
    solver: AcyclicitySolver,
    /// The solver's variables: pairs of writers, lower number first, each with a key that both wrote.
    shared_key_by_writer_pair: InternMap<(u32, u32), u32>,
    read_constraints: std::collections::BTreeSet<PolygraphConstraint>,
    /// The writers of each key, in the candidate order.
    writers_by_key: JaggedArray,
    /// The result once decided: the witness order, in which transactions appear twice if they have snapshots, or
    /// `None` if there is none.
    witness_order_once_decided: Option<Option<Vec<u32>>>,
    /// Progress in checking the candidate order: counts the keys checked so far, and then the readers.
    checked_key_and_reader_count: u32,
    /// The conflicts between the candidate order and the history found so far.
    conflicts: Vec<VersionOrderConflict>,
}

/// The version-order choices along a path, as (key, earlier writer, later writer).
type ChosenWriteOrders = Vec<(u32, u32, u32)>;

/// A conflict between the candidate order and the history.
#[derive(Clone, Debug)]
enum VersionOrderConflict {
    /// A read would have returned a different version.
    WrongVersionRead(PolygraphConstraint),
    /// Two writers of a key overlap.
    OverlappingWriters { key_id: u32, first_writer: u32, second_writer: u32 },
    /// For parallel snapshot isolation: a reader missed a writer that precedes it through these version-order
    /// choices.
    ReaderMissedPrecedingWriter(PolygraphConstraint, ChosenWriteOrders),
}

impl VersionOrderSearch {
    /// Starts the search for a history with no known forbidden cycle. If the level's event graph is already cyclic,
    /// returns the cycle as the error.
    pub(crate) fn new(
        history: &TransactionHistory,
        facts: &ReadWriteIndex,
        dependencies: &Graph,
        first_real_time_node: u32,
        target_level: TargetIsolationLevel,
        order: ExtraOrderingEdges,
    ) -> Result<Self, Vec<(EdgeKind, u32)>> {
        let event_numbering = EventGraphNodeNumbering { target_level, transaction_count: history.len() };
        let graph = event_numbering.event_graph_from_dependencies(dependencies, first_real_time_node, order);
        let keys = initial_event_sort_keys(history, event_numbering);
        let Some(sorted) = graph.topological_order_by(|event| keys.get(event as usize).copied().unwrap_or(0))
        else {
            return Err(find_short_cycle(&graph));
        };
        Ok(Self {
            event_numbering,
            solver: AcyclicitySolver::new(DynamicTopologicalOrder::new(graph, &sorted)),
            shared_key_by_writer_pair: InternMap::default(),
            read_constraints: Default::default(),
            writers_by_key: facts.writers_by_key(history),
            witness_order_once_decided: None,
            checked_key_and_reader_count: 0,
            conflicts: Vec::new(),
        })
    }

    /// Roughly how many bytes the search has accumulated, besides its graph of the history.
    pub(crate) fn memory_bytes(&self) -> u64 {
        self.solver.memory_bytes() + size_of_val(self.conflicts.as_slice()) as u64
    }

    /// `None` while the search is running, and then the order that it found, if any.
    pub(crate) fn result_if_finished(&self) -> Option<&Option<Vec<u32>>> {
        self.witness_order_once_decided.as_ref()
    }

    /// Runs for about `steps_left` steps. Returns true once decided.
    pub(crate) fn advance(
        &mut self,
        history: &TransactionHistory,
        facts: &ReadWriteIndex,
        steps_left: &mut u64,
    ) -> bool {
        while *steps_left > 0 && self.witness_order_once_decided.is_none() {
            match self.solver.step(steps_left) {
                SolverStatus::Running => {}
                SolverStatus::Unsatisfiable => self.witness_order_once_decided = Some(None),
                SolverStatus::Satisfied if self.checked_key_and_reader_count < history.key_count() => {
                    self.check_next_key_writers(steps_left)
                }
                SolverStatus::Satisfied
                    if self.checked_key_and_reader_count < history.key_count() + history.len() =>
                {
                    let reader = self.checked_key_and_reader_count - history.key_count();
                    self.checked_key_and_reader_count += 1;
                    self.check_reads_against_candidate_order(facts, reader, steps_left);
                }
                SolverStatus::Satisfied => self.accept_order_or_add_constraints(steps_left),
            }
        }
        self.witness_order_once_decided.is_some()
    }

    /// Sorts the next key's writers by the candidate order, and records any that overlap.
    fn check_next_key_writers(&mut self, steps_left: &mut u64) {
        let Self { writers_by_key, solver, event_numbering, conflicts, checked_key_and_reader_count, .. } =
            self;
        let key_id = *checked_key_and_reader_count;
        *checked_key_and_reader_count += 1;
        let position = |event: u32| solver.topological_order.position(event);
        let row = writers_by_key.row_mut(key_id);
        row.sort_unstable_by_key(|writer| position(event_numbering.commit_event_index(*writer)));
        *steps_left = steps_left.saturating_sub(1 + row.len() as u64);
        if event_numbering.target_level == TargetIsolationLevel::SnapshotIsolation {
            let overlap = |pair: &&[u32]| {
                position(event_numbering.snapshot_event_of(pair[1]))
                    < position(event_numbering.commit_event_index(pair[0]))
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

    /// Checks a transaction's reads against the candidate order.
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
                other_writer: NO_INDEX,
            };
            if self.event_numbering.target_level == TargetIsolationLevel::ParallelSnapshotIsolation {
                self.check_read_missed_preceding_writer(facts, read, steps_left);
            } else {
                self.detect_read_conflict(read);
            }
        }
    }

    /// Records a conflict if the read would have returned a different version in the candidate order.
    fn detect_read_conflict(&mut self, read: PolygraphConstraint) {
        let position = |event| self.solver.topological_order.position(event);
        let snapshot = position(self.event_numbering.snapshot_event_of(read.reader));
        let writers = self.writers_by_key.row(read.key_id);
        let count = writers
            .partition_point(|writer| position(self.event_numbering.commit_event_index(*writer)) < snapshot);
        let last = writers[..count].iter().rev().find(|writer| **writer != read.reader).copied();
        if let Some(other_writer) = last.filter(|last| *last != read.writer_of_version_read) {
            self.conflicts
                .push(VersionOrderConflict::WrongVersionRead(PolygraphConstraint { other_writer, ..read }));
        }
    }

    /// Records a conflict if the reader missed a writer that precedes it, given the candidate version order.
    fn check_read_missed_preceding_writer(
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
        let Some((other_writer, path)) = self.find_preceding_writer(facts, read, min_position, steps_left)
        else {
            return;
        };
        self.conflicts.push(VersionOrderConflict::ReaderMissedPrecedingWriter(
            PolygraphConstraint { other_writer, ..read },
            path,
        ));
    }

    /// Searches backwards from the reader, down to position `min_position`, for a writer of its key. Returns that writer
    /// and the version-order choices on the path.
    fn find_preceding_writer(
        &self,
        facts: &ReadWriteIndex,
        read: PolygraphConstraint,
        min_position: u32,
        steps_left: &mut u64,
    ) -> Option<(u32, ChosenWriteOrders)> {
        let position = |node: u32| self.solver.topological_order.position(node);
        let mut parents: std::collections::BTreeMap<u32, (u32, u32)> = Default::default();
        let mut queue = std::collections::VecDeque::from([read.reader]);
        parents.insert(read.reader, (NO_INDEX, NO_INDEX));
        while let Some(node) = queue.pop_front() {
            let is_transaction = node < self.event_numbering.transaction_count;
            if is_transaction && node != read.reader && facts.version_written_to(node, read.key_id).is_some()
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
            let known = self
                .solver
                .topological_order
                .predecessors_over_unconditional_edges(node)
                .map(|from| (from, NO_INDEX));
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

    /// Finishes checking a candidate order: accepts it, or turns its conflicts into constraints.
    fn accept_order_or_add_constraints(&mut self, steps_left: &mut u64) {
        self.checked_key_and_reader_count = 0;
        let conflicts = std::mem::take(&mut self.conflicts);
        if conflicts.is_empty() {
            self.witness_order_once_decided = Some(Some(self.witness_order()));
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
                    self.add_clause_forbidding_choices(constraint, &path, steps_left)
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

    /// Returns the literal for `first` preceding `second`, which both wrote `key`. Creates the variable if needed.
    fn literal_for_write_order(&mut self, key: u32, first: u32, second: u32, steps_left: &mut u64) -> u32 {
        let (low, high) = (first.min(second), first.max(second));
        let Self { shared_key_by_writer_pair, solver, event_numbering, .. } = self;
        let entry = shared_key_by_writer_pair.entry((low, high));
        let variable = entry.index() as u32;
        if let Entry::Vacant(entry) = entry {
            entry.insert(key);
            solver.add_variable((
                event_numbering.commit_event_index(low),
                event_numbering.commit_event_index(high),
            ));
            let (from, to) =
                event_numbering.dependency_endpoint_events(low, EdgeKind::InferredCommitOrder, high);
            solver.add_edge(2 * variable, from, to, steps_left);
            let (from, to) =
                event_numbering.dependency_endpoint_events(high, EdgeKind::InferredCommitOrder, low);
            solver.add_edge(2 * variable + 1, from, to, steps_left);
        }
        2 * variable + u32::from(first != low)
    }

    /// Adds a polygraph constraint to the solver.
    fn add_read_constraint(&mut self, constraint: PolygraphConstraint, steps_left: &mut u64) {
        // Readers of the initial version already have fixed edges to all writers, so they cannot conflict.
        debug_assert_ne!(constraint.writer_of_version_read, NO_INDEX);
        if constraint.writer_of_version_read == NO_INDEX {
            return;
        }
        let literal = self.literal_for_write_order(
            constraint.key_id,
            constraint.writer_of_version_read,
            constraint.other_writer,
            steps_left,
        );
        if self.read_constraints.insert(constraint) {
            let (from, to) = self.event_numbering.dependency_endpoint_events(
                constraint.reader,
                EdgeKind::ReadWrite,
                constraint.other_writer,
            );
            self.solver.add_edge(literal, from, to, steps_left);
        }
    }

    /// For parallel snapshot isolation: adds a clause that forbids this combination of choices.
    fn add_clause_forbidding_choices(
        &mut self,
        constraint: PolygraphConstraint,
        path: &[(u32, u32, u32)],
        steps_left: &mut u64,
    ) {
        let mut clause = Vec::new();
        if constraint.writer_of_version_read != NO_INDEX {
            clause.push(
                self.literal_for_write_order(
                    constraint.key_id,
                    constraint.writer_of_version_read,
                    constraint.other_writer,
                    steps_left,
                ) ^ 1,
            );
        }
        for (key, earlier, later) in path {
            clause.push(self.literal_for_write_order(*key, *earlier, *later, steps_left) ^ 1);
        }
        self.read_constraints.insert(constraint);
        self.solver.add_clause(&clause);
    }

    /// Starts building the proof that no order exists.
    pub(crate) fn start_refutation(&self) -> RefutationBuilder {
        RefutationBuilder::new(self)
    }
}

/// The sort key of each event for the first candidate order: its time, or else its index in its session.
fn initial_event_sort_keys(history: &TransactionHistory, events: EventGraphNodeNumbering) -> Vec<u64> {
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
        if events.target_level.has_snapshots() {
            keys.push(spots.0);
        }
        keys.push(spots.1);
    }
    keys
}

/// Finds a short cycle in a cyclic graph.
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

impl EventGraphNodeNumbering {
    /// Converts a cycle of events into a cycle of transactions and auxiliary nodes.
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

/// Explains a cycle of known dependencies that the level forbids.
pub(crate) fn explain_event_cycle(
    explainer: EdgeExplainer<'_>,
    target_level: TargetIsolationLevel,
    path: &[(EdgeKind, u32)],
) -> Vec<super::evidence::Dependency> {
    let events = EventGraphNodeNumbering { target_level, transaction_count: explainer.history.len() };
    explainer.explain_cycle_steps(events.to_transaction_cycle(DependencyPathStep::from_path(path)))
}

/// The writer of the version that a read returned, or [`NO_INDEX`] if it is initial or ambiguous.
fn writer_of_read(facts: &ReadWriteIndex, read: &ExternalRead) -> u32 {
    match facts.version_source(read.key_id, read.version_id) {
        VersionSource::WrittenBy(writer) => writer,
        VersionSource::Initial | VersionSource::Ambiguous => NO_INDEX,
    }
}
