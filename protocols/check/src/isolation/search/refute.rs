//! Builds a case analysis that shows why no version order exists.
//!
//! It revisits the choices involved in the failed search's conflicts and tries each both ways, until the known and
//! assumed edges form a cycle. A choice that fails immediately in one direction is made first. If a branch does not
//! use its assumption, it covers the other branch too, so the proof contains no irrelevant choices. If there are
//! still too many cycles to read, only the transactions are reported.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::super::evidence::{AnomalyProof, Dependency, DependencyReason, VersionOrderCaseAnalysis};
use super::super::explain::{DependencyPathStep, EdgeExplainer};
use super::super::graph::{EdgeKind, Graph};
use super::super::read_write_index::NO_INDEX;
use super::order::UNCONDITIONAL_EDGE_LITERAL;
use super::{
    EventNumbering, PolygraphConstraint, TargetIsolationLevel, VersionOrderSearch, WriteOrderChoice,
};

/// The maximum number of edges to visit while building a proof.
const REFUTATION_STEP_BUDGET: u64 = 5_000_000;
/// The maximum number of cycles in a proof. A longer one would be too hard to read.
const MAX_PROOF_CYCLES: u32 = 24;

/// Builds a proof that every order of the conflicting writes leads to a dependency cycle, so that no valid version order exists.
#[derive(Clone, Debug)]
pub(crate) struct RefutationBuilder {
    event_numbering: EventNumbering,
    /// The graph of the edges that hold whichever way the writes are ordered. To keep searches short, it has only the snapshot
    /// and commit events on paths between the transactions in `write_order_choices` and `read_constraints`.
    graph: Graph,
    event_by_subgraph_index: Vec<u32>,
    subgraph_index_by_event: BTreeMap<u32, u32>,
    write_order_choices: Vec<WriteOrderChoice>,
    read_constraints: Vec<PolygraphConstraint>,
    steps_left: u64,
}

/// A graph edge that exists only if an assumed order of two writers holds.
#[derive(Clone, Copy, Debug)]
struct AssumedEdge {
    to: u32,
    kind: EdgeKind,
    sat_literal: u32,
    /// For an anti-dependency, the read that causes it.
    anti_dependency_read: Option<PolygraphConstraint>,
}

/// One edge of a cycle, as (source node, kind, SAT literal, read). The literal is the assumed write order that creates the edge,
/// or `UNCONDITIONAL_EDGE_LITERAL` if the edge needs no assumption. The read is set for an anti-dependency that a read constraint
/// adds.
type RefutationCycleEdge = (u32, EdgeKind, u32, Option<PolygraphConstraint>);

/// A dependency cycle, with the assumed write orders (as SAT literals) that create it. Those orders cannot all hold together.
struct RefutingCycle {
    dependencies: Vec<Dependency>,
    assumed_write_orders: BTreeSet<u32>,
}

/// A proof by cases that the write orders in `assumed_write_orders` (SAT literals) cannot all hold together. Each case orders further
/// pairs of writers and ends in a dependency cycle.
struct Subproof {
    case_analysis: VersionOrderCaseAnalysis,
    assumed_write_orders: BTreeSet<u32>,
}

/// The write orders assumed in the current case of the proof, as SAT literals, and the edges that they imply.
#[derive(Default)]
struct WriteOrderAssumptions {
    literals: BTreeSet<u32>,
    edges_by_source_node: BTreeMap<u32, Vec<AssumedEdge>>,
}

impl RefutationBuilder {
    pub(super) fn new(search: &VersionOrderSearch) -> Self {
        let core = search.solver.unsatisfiable_core();
        let choice = |variable: &u32| {
            let ((first, second), key) =
                search.conflicting_key_by_writer_pair.get_index(*variable as usize)?;
            Some(WriteOrderChoice { first_writer: *first, second_writer: *second, key_written_by_both: *key })
        };
        let write_order_choices: Vec<WriteOrderChoice> = core.iter().filter_map(choice).collect();
        let pairs: BTreeSet<(u32, u32)> =
            write_order_choices.iter().map(|choice| (choice.first_writer, choice.second_writer)).collect();
        let matters = |constraint: &&PolygraphConstraint| {
            let pair = (
                constraint.writer_of_version_read.min(constraint.competing_writer),
                constraint.writer_of_version_read.max(constraint.competing_writer),
            );
            constraint.writer_of_version_read == NO_INDEX || pairs.contains(&pair)
        };
        let read_constraints: Vec<PolygraphConstraint> =
            search.read_constraints.iter().filter(matters).copied().collect();
        let event_numbering = search.event_numbering;
        let mut ends: Vec<u32> = Vec::new();
        let readers = read_constraints.iter().map(|constraint| constraint.reader);
        let others = read_constraints.iter().map(|constraint| constraint.competing_writer);
        let writers =
            write_order_choices.iter().flat_map(|choice| [choice.first_writer, choice.second_writer]);
        for transaction in readers.chain(others).chain(writers) {
            ends.extend([
                event_numbering.snapshot_event_of(transaction),
                event_numbering.commit_event_of(transaction),
            ]);
        }
        let whole = search.solver.topological_order.graph_of_unconditional_edges();
        let event_by_subgraph_index = nodes_on_paths_between(whole, &ends);
        let graph = whole
            .induced_subgraph(&event_by_subgraph_index, &mut vec![u32::MAX; whole.node_count() as usize]);
        let subgraph_index_by_event = event_by_subgraph_index.iter().copied().zip(0..).collect();
        Self {
            event_numbering,
            graph,
            event_by_subgraph_index,
            subgraph_index_by_event,
            write_order_choices,
            read_constraints,
            steps_left: REFUTATION_STEP_BUDGET,
        }
    }

    /// Builds the proof that no version order exists. If the case analysis would be too large, the proof only lists the
    /// transactions involved.
    pub(crate) fn build_proof(mut self, explainer: EdgeExplainer<'_>) -> AnomalyProof {
        let mut assumed = WriteOrderAssumptions::default();
        match self.refute_assumptions(explainer, &mut assumed, MAX_PROOF_CYCLES) {
            Some(Subproof { case_analysis: VersionOrderCaseAnalysis::Circle(links), .. }) => {
                AnomalyProof::Cycle(links)
            }
            Some(part) => AnomalyProof::Cases(part.case_analysis),
            None => {
                let mut transactions: Vec<u32> = self
                    .write_order_choices
                    .iter()
                    .flat_map(|choice| [choice.first_writer, choice.second_writer])
                    .collect();
                transactions.extend(self.read_constraints.iter().map(|constraint| constraint.reader));
                transactions.sort_unstable();
                transactions.dedup();
                AnomalyProof::Exhausted { transactions }
            }
        }
    }

    /// Proves that the write orders in `assumed` lead to a cycle, however the remaining pairs of writers are ordered. Returns
    /// `None` if it finds no proof that has at most `max_cycles` cycles, or if the step budget runs out.
    fn refute_assumptions(
        &mut self,
        explainer: EdgeExplainer<'_>,
        assumed: &mut WriteOrderAssumptions,
        max_cycles: u32,
    ) -> Option<Subproof> {
        if assumed.literals.is_empty()
            && let Some(cycle) = self.find_cycle(explainer, assumed, None)
        {
            return Some(cycle.into());
        }
        if max_cycles < 2 || self.steps_left == 0 {
            return None;
        }
        // A choice that fails both ways finishes the proof. One that fails one way is preferred to the rest.
        let mut half: Option<(u32, RefutingCycle)> = None;
        let mut open = None;
        for variable in 0..self.write_order_choices.len() as u32 {
            let (first, second) = (2 * variable, 2 * variable + 1);
            if assumed.literals.contains(&first) || assumed.literals.contains(&second) {
                continue;
            }
            open = open.or(Some(first));
            let if_first = self.cycle_created_by_assuming(explainer, assumed, first);
            let if_second = self.cycle_created_by_assuming(explainer, assumed, second);
            match (if_first, if_second) {
                (Some(if_first), Some(if_second)) => {
                    return Some(self.join_write_order_cases(variable, if_first.into(), if_second.into()));
                }
                (Some(cycle), None) => half = half.or(Some((first, cycle))),
                // Settle the writers that ran in history order first, so that the last cycle is the anomaly itself.
                (None, Some(cycle)) => {
                    half = half.filter(|(literal, _)| literal & 1 == 1).or(Some((second, cycle)))
                }
                (None, None) => {}
            }
        }
        let (literal, known) = match half {
            Some((literal, cycle)) => (literal, Some(Subproof::from(cycle))),
            None => (open?, None),
        };
        let one = match known {
            Some(part) => part,
            None => self.refute_assuming_literal(explainer, assumed, literal, max_cycles - 1)?,
        };
        if !one.assumed_write_orders.contains(&literal) {
            return Some(one);
        }
        let other = self.refute_assuming_literal(
            explainer,
            assumed,
            literal ^ 1,
            max_cycles - one.case_analysis.cycle_count(),
        )?;
        if !other.assumed_write_orders.contains(&(literal ^ 1)) {
            return Some(other);
        }
        let (if_first, if_second) = if literal & 1 == 0 { (one, other) } else { (other, one) };
        Some(self.join_write_order_cases(literal / 2, if_first, if_second))
    }

    /// Like [`Self::refute_assumptions`], but with `literal` temporarily added to `assumed`.
    fn refute_assuming_literal(
        &mut self,
        explainer: EdgeExplainer<'_>,
        assumed: &mut WriteOrderAssumptions,
        literal: u32,
        max_cycles: u32,
    ) -> Option<Subproof> {
        let edges = self.edges_implied_by(literal);
        assumed.add(literal, &edges);
        let part = self.refute_assumptions(explainer, assumed, max_cycles);
        assumed.retract_assumption(literal, &edges);
        part
    }

    /// Returns the cycle that arises if `literal` is added to `assumed`, or `None` if there is none without further assumptions.
    fn cycle_created_by_assuming(
        &mut self,
        explainer: EdgeExplainer<'_>,
        assumed: &mut WriteOrderAssumptions,
        literal: u32,
    ) -> Option<RefutingCycle> {
        let edges = self.edges_implied_by(literal);
        assumed.add(literal, &edges);
        let cycle = self.find_cycle(explainer, assumed, Some(&edges));
        assumed.retract_assumption(literal, &edges);
        cycle
    }

    fn join_write_order_cases(&self, variable: u32, if_first: Subproof, if_second: Subproof) -> Subproof {
        let WriteOrderChoice { first_writer, second_writer, key_written_by_both } =
            self.write_order_choices[variable as usize];
        let mut assumed_literals: BTreeSet<u32> =
            if_first.assumed_write_orders.union(&if_second.assumed_write_orders).copied().collect();
        assumed_literals.remove(&(2 * variable));
        assumed_literals.remove(&(2 * variable + 1));
        let case_analysis = VersionOrderCaseAnalysis::Either {
            key: key_written_by_both,
            first: first_writer,
            second: second_writer,
            if_first: Box::new(if_first.case_analysis),
            if_second: Box::new(if_second.case_analysis),
        };
        Subproof { case_analysis, assumed_write_orders: assumed_literals }
    }

    /// Returns the edges that hold if `sat_literal` is true, each with its source node. The literal orders two writers, so these
    /// are the edge between them and the anti-dependencies from the earlier writer's readers to the later writer.
    fn edges_implied_by(&self, sat_literal: u32) -> Vec<(u32, AssumedEdge)> {
        let WriteOrderChoice { first_writer, second_writer, .. } =
            self.write_order_choices[sat_literal as usize / 2];
        let (first_writer, second_writer) =
            if sat_literal & 1 == 0 { (first_writer, second_writer) } else { (second_writer, first_writer) };
        let mut edges = Vec::new();
        let mut push = |from: u32, kind: EdgeKind, to: u32, constraint: Option<PolygraphConstraint>| {
            let (from, to) = self.event_numbering.dependency_endpoint_events(from, kind, to);
            if let (Some(from), Some(to)) =
                (self.subgraph_index_by_event.get(&from), self.subgraph_index_by_event.get(&to))
            {
                edges.push((
                    *from,
                    AssumedEdge { to: *to, kind, sat_literal, anti_dependency_read: constraint },
                ));
            }
        };
        push(first_writer, EdgeKind::InferredCommitOrder, second_writer, None);
        if self.event_numbering.isolation_level.is_constrained_by_anti_dependencies() {
            for constraint in self.read_constraints.iter().filter(|constraint| {
                (constraint.writer_of_version_read, constraint.competing_writer)
                    == (first_writer, second_writer)
            }) {
                push(constraint.reader, EdgeKind::ReadWrite, second_writer, Some(*constraint));
            }
        }
        edges
    }

    /// Finds a cycle in `self.graph` plus the edges in `assumed`. Returns the shortest cycle through one of `new_edges`, if there
    /// is one. Failing that, under parallel snapshot isolation, it looks for a cycle that the anti-dependency of one of
    /// `read_constraints` closes.
    fn find_cycle(
        &mut self,
        explainer: EdgeExplainer<'_>,
        assumed: &WriteOrderAssumptions,
        new_edges: Option<&[(u32, AssumedEdge)]>,
    ) -> Option<RefutingCycle> {
        let mut best: Option<(usize, RefutingCycle)> = None;
        for (from, edge) in new_edges.unwrap_or_default() {
            let Some(path) = self.shortest_path(assumed, edge.to, *from) else { continue };
            let mut incoming_edges = vec![(*from, edge.kind, edge.sat_literal, edge.anti_dependency_read)];
            incoming_edges.extend(path);
            let cycle = self.explain_cycle(explainer, &incoming_edges, edge.to);
            if best.as_ref().is_none_or(|(length, _)| cycle.dependencies.len() < *length) {
                best = Some((cycle.dependencies.len(), cycle));
            }
        }
        if best.is_none()
            && self.event_numbering.isolation_level == TargetIsolationLevel::ParallelSnapshotIsolation
        {
            for constraint in self.read_constraints.clone() {
                // The initial version is always first, so it needs no assumption.
                let literal = self.literal_for_constraint(constraint);
                if literal.is_some_and(|literal| !assumed.literals.contains(&literal)) {
                    continue;
                }
                let ends = (
                    self.subgraph_index_by_event.get(&constraint.reader),
                    self.subgraph_index_by_event.get(&constraint.competing_writer),
                );
                let (Some(reader), Some(other)) = ends else { continue };
                let (reader, other) = (*reader, *other);
                let Some(path) = self.shortest_path(assumed, other, reader) else { continue };
                let mut incoming_edges = vec![(
                    reader,
                    EdgeKind::ReadWrite,
                    literal.unwrap_or(UNCONDITIONAL_EDGE_LITERAL),
                    Some(constraint),
                )];
                incoming_edges.extend(path);
                return Some(self.explain_cycle(explainer, &incoming_edges, other));
            }
        }
        best.map(|(_, cycle)| cycle)
    }

    /// Returns the SAT literal that means "`constraint.writer_of_version_read` precedes `constraint.competing_writer`". Returns
    /// `None` if the read saw the initial version, or if that pair of writers is not in `write_order_choices`.
    fn literal_for_constraint(&self, constraint: PolygraphConstraint) -> Option<u32> {
        if constraint.writer_of_version_read == NO_INDEX {
            return None;
        }
        let pair = (
            constraint.writer_of_version_read.min(constraint.competing_writer),
            constraint.writer_of_version_read.max(constraint.competing_writer),
        );
        let variable = self
            .write_order_choices
            .iter()
            .position(|choice| (choice.first_writer, choice.second_writer) == pair)?;
        Some(2 * variable as u32 + u32::from(constraint.writer_of_version_read != pair.0))
    }

    /// Finds a shortest path from `start` to `goal` in `self.graph` plus the edges in `assumed`.
    fn shortest_path(
        &mut self,
        assumed: &WriteOrderAssumptions,
        start: u32,
        goal: u32,
    ) -> Option<Vec<RefutationCycleEdge>> {
        let mut incoming_edges: BTreeMap<u32, RefutationCycleEdge> = BTreeMap::new();
        let mut queue = VecDeque::from([start]);
        while let Some(node) = queue.pop_front() {
            if node == goal {
                let mut path = Vec::new();
                let mut at = goal;
                while at != start {
                    let step = incoming_edges[&at];
                    path.push(step);
                    at = step.0;
                }
                path.reverse();
                return Some(path);
            }
            let known = self
                .graph
                .outgoing_edges(node)
                .map(|(kind, to)| (to, kind, UNCONDITIONAL_EDGE_LITERAL, None));
            let chosen = assumed.edges_by_source_node.get(&node).into_iter().flatten();
            let chosen = chosen.map(|edge| (edge.to, edge.kind, edge.sat_literal, edge.anti_dependency_read));
            for (to, kind, literal, constraint) in known.chain(chosen) {
                self.steps_left = self.steps_left.checked_sub(1)?;
                if to == start || incoming_edges.contains_key(&to) {
                    continue;
                }
                incoming_edges.insert(to, (node, kind, literal, constraint));
                if kind == EdgeKind::ContinuesFromAuxiliaryNode {
                    queue.push_front(to);
                } else {
                    queue.push_back(to);
                }
            }
        }
        None
    }

    /// Converts a cycle of graph edges into dependencies between transactions. The result also lists the assumed write orders (as
    /// SAT literals) that those edges rely on. `second_node` is the target of the first edge, and is only used in an assertion.
    fn explain_cycle(
        &self,
        explainer: EdgeExplainer<'_>,
        incoming_edges: &[RefutationCycleEdge],
        second_node: u32,
    ) -> RefutingCycle {
        let facts = explainer.read_write_index;
        let assumed_literals = incoming_edges
            .iter()
            .map(|step| step.2)
            .filter(|literal| *literal != UNCONDITIONAL_EDGE_LITERAL)
            .collect();
        let ends = incoming_edges[1..].iter().map(|step| step.0).chain([incoming_edges[0].0]);
        debug_assert!(incoming_edges.len() < 2 || incoming_edges[1].0 == second_node);
        let steps: Vec<DependencyPathStep> = incoming_edges
            .iter()
            .zip(ends)
            .map(|((_, kind, _, constraint), to)| {
                let reason = constraint.map(|constraint| {
                    let reads = facts.external_reads(constraint.reader).iter();
                    let is_it = |read: &&super::super::read_write_index::ExternalRead| {
                        read.key_id == constraint.key_id
                            && super::writer_of_read(facts, read) == constraint.writer_of_version_read
                    };
                    DependencyReason::Missed {
                        seen: reads.clone().find(is_it).map_or(NO_INDEX, |read| read.version_id),
                        written: facts
                            .final_version_written(constraint.competing_writer, constraint.key_id)
                            .unwrap_or(NO_INDEX),
                    }
                });
                DependencyPathStep {
                    kind: *kind,
                    target_node: self.event_by_subgraph_index[to as usize],
                    reason,
                }
            })
            .collect();
        RefutingCycle {
            dependencies: explainer
                .explain_cycle_as_dependencies(self.event_numbering.to_transaction_cycle(steps)),
            assumed_write_orders: assumed_literals,
        }
    }
}

impl From<RefutingCycle> for Subproof {
    fn from(cycle: RefutingCycle) -> Self {
        Subproof {
            case_analysis: VersionOrderCaseAnalysis::Circle(cycle.dependencies),
            assumed_write_orders: cycle.assumed_write_orders,
        }
    }
}

impl WriteOrderAssumptions {
    fn add(&mut self, literal: u32, edges: &[(u32, AssumedEdge)]) {
        self.literals.insert(literal);
        for (from, edge) in edges {
            self.edges_by_source_node.entry(*from).or_default().push(*edge);
        }
    }

    fn retract_assumption(&mut self, literal: u32, edges: &[(u32, AssumedEdge)]) {
        self.literals.remove(&literal);
        for (from, _) in edges {
            if let Some(row) = self.edges_by_source_node.get_mut(from) {
                row.pop();
            }
        }
    }
}

/// The nodes in `endpoints`, and all nodes on paths between them.
fn nodes_on_paths_between(graph: &Graph, endpoints: &[u32]) -> Vec<u32> {
    let reached = reachable_nodes(graph, endpoints);
    let back = reachable_nodes(&graph.reversed(), endpoints);
    (0..graph.node_count()).filter(|node| reached[*node as usize] && back[*node as usize]).collect()
}

fn reachable_nodes(graph: &Graph, starts: &[u32]) -> Vec<bool> {
    let mut reached = vec![false; graph.node_count() as usize];
    let mut stack: Vec<u32> = starts.to_vec();
    while let Some(node) = stack.pop() {
        if !std::mem::replace(&mut reached[node as usize], true) {
            stack.extend(graph.outgoing_edges(node).map(|(_, to)| to));
        }
    }
    reached
}
