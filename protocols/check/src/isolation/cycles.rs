//! Finds cycles in the dependency graph, classifies them by Adya's phenomena, and picks a short example of each.
//!
//! An acyclic history needs only one pass for strongly connected components (SCCs). Otherwise each nontrivial SCC is
//! examined on its own: first with data dependencies only, then with session order, then with real-time order.
//!
//! - G0, G1c: any edge of the relevant kind inside an SCC of the allowed edges closes a cycle. G0 considers only
//!   acknowledged transactions. An indeterminate one whose writes were read may still have aborted, which would only
//!   be G1.
//! - G-single: an anti-dependency closes a cycle if a path without anti-dependencies leads back. One pass over the
//!   condensed graph tests 64 of them at once.
//! - G-nonadjacent: each transaction is duplicated, according to whether it was reached by an anti-dependency, in
//!   which case no other may follow. Any SCC of this graph that contains an anti-dependency is such a cycle.
//! - G2-item: any other anti-dependency inside the SCC.
//!
//! An anomaly is skipped if one already found implies it. The reported cycle is the shortest through the first few
//! closing edges.

use super::evidence::{AnomalyFindings, AnomalyProof};
use super::explain::EdgeExplainer;
use super::graph::{
    EdgeKind, EdgeKindSet, EdgeList, Graph, MAX_CYCLE_CLOSING_EDGES_TRIED, PathFinder,
    StronglyConnectedComponents,
};
use super::history::TransactionHistory;
use super::lattice::{Anomaly, CycleShape, ExtraOrderingEdges};
use super::read_write_index::ReadWriteIndex;

/// The anomalies whose search ran out of steps without a result.
pub(crate) type AnomaliesLeftUndecided = Vec<Anomaly>;

/// A resumable search for dependency cycles.
#[derive(Clone, Debug)]
pub(crate) struct CycleSearch {
    components: StronglyConnectedComponents,
    /// Scratch space that [`Graph::induced_subgraph`] uses to renumber nodes, with one entry per node of the full graph. It is
    /// kept to avoid reallocating it.
    subgraph_index_scratch: Vec<u32>,
    are_components_computed: bool,
    next_query_index: u32,
    inconclusive_anomalies: AnomaliesLeftUndecided,
    /// The maximum number of steps to spend looking for one kind of cycle in one strongly connected component.
    step_limit_per_cycle_query: u64,
}

/// The kinds of dependency cycle to look for in each strongly connected component, in the order in which they are tried.
const SEARCHED_CYCLE_SHAPES: [CycleShape; 5] = [
    CycleShape::G0,
    CycleShape::G1c,
    CycleShape::GSingleItem,
    CycleShape::GNonadjacentItem,
    CycleShape::G2Item,
];

impl CycleSearch {
    pub(crate) fn new(graph: &Graph, steps_per_query: u64) -> Self {
        Self {
            components: StronglyConnectedComponents::new(graph, EdgeKindSet::ALL),
            subgraph_index_scratch: vec![u32::MAX; graph.node_count() as usize],
            are_components_computed: false,
            next_query_index: 0,
            inconclusive_anomalies: Vec::new(),
            step_limit_per_cycle_query: steps_per_query,
        }
    }

    /// The anomalies that could be neither found nor ruled out.
    pub(crate) fn into_inconclusive_anomalies(self) -> AnomaliesLeftUndecided {
        self.inconclusive_anomalies
    }

    /// Continues the search for about `budget` steps and adds the cycles it finds to `findings`. It pauses only between queries
    /// (one cycle shape in one strongly connected component). Returns true when the whole search has finished.
    pub(crate) fn advance(
        &mut self,
        history: &TransactionHistory,
        read_write_index: &ReadWriteIndex,
        graph: &Graph,
        findings: &mut AnomalyFindings,
        budget: &mut u64,
    ) -> bool {
        if !self.are_components_computed {
            self.are_components_computed = self.components.advance(graph, budget);
        }
        let explainer = EdgeExplainer { history, read_write_index };
        let query_count = (ExtraOrderingEdges::ALL.len() * SEARCHED_CYCLE_SHAPES.len()) as u32;
        while self.are_components_computed && *budget > 0 {
            // Run each query on all SCCs before the next, so that the simplest anomalies are found first.
            let nontrivial = self.components.multi_node_components().len() as u32;
            let query = self.next_query_index.checked_div(nontrivial).unwrap_or(query_count);
            if query >= query_count {
                return true;
            }
            let order = ExtraOrderingEdges::ALL[query as usize / SEARCHED_CYCLE_SHAPES.len()];
            let shape = SEARCHED_CYCLE_SHAPES[query as usize % SEARCHED_CYCLE_SHAPES.len()];
            let full_graph_node_ids =
                &self.components.multi_node_components()[(self.next_query_index % nontrivial) as usize];
            self.next_query_index += 1;
            if can_skip_cycle_search(findings, shape, order) {
                continue;
            }
            let scc = SccSubgraph {
                graph: graph.induced_subgraph(full_graph_node_ids, &mut self.subgraph_index_scratch),
                full_graph_node_ids,
                explainer,
            };
            let before = self.step_limit_per_cycle_query;
            let mut steps_left = before;
            let has_g0 = findings.implies_anomaly(Anomaly::Graph(CycleShape::G0, order));
            let found = scc.find_cycle(shape, order, has_g0, &mut steps_left);
            *budget = budget.saturating_sub(before - steps_left + 1);
            match found {
                Some(cycle) => scc.record_cycle(shape, order, &cycle, findings),
                None if steps_left == 0 => self.inconclusive_anomalies.push(Anomaly::Graph(shape, order)),
                None => {}
            }
        }
        false
    }
}

/// Whether the search for one cycle anomaly can be skipped, because `findings` already include or imply it. The anomaly is a
/// cycle of `shape`, such as G1c, that may use the session or real-time edges that `order` allows.
fn can_skip_cycle_search(findings: &AnomalyFindings, shape: CycleShape, order: ExtraOrderingEdges) -> bool {
    match shape {
        // Report these even if a worse anomaly implies them, unless they were already found with a weaker order.
        CycleShape::G0 | CycleShape::G1c | CycleShape::GSingleItem => {
            ExtraOrderingEdges::ALL
                .into_iter()
                .filter(|weaker| *weaker <= order)
                .any(|weaker| findings.anomalies().any(|found| found == Anomaly::Graph(shape, weaker)))
                || (order != ExtraOrderingEdges::DataDependenciesOnly
                    && findings.implies_anomaly(Anomaly::Graph(shape, order)))
        }
        _ => findings.implies_anomaly(Anomaly::Graph(shape, order)),
    }
}

/// The edge kinds that a path without anti-dependencies may use. These are write-write, write-read, the session or real-time
/// edges that `order` adds, and edges out of auxiliary nodes. An auxiliary node is not a transaction, but a junction that reduces
/// the number of edges.
fn edge_kinds_except_anti_dependencies(order: ExtraOrderingEdges) -> EdgeKindSet {
    let data = EdgeKindSet::NONE
        .with(EdgeKind::WriteWrite)
        .with(EdgeKind::WriteRead)
        .with(EdgeKind::ContinuesFromAuxiliaryNode);
    with_ordering_edge_kinds(data, order)
}

fn with_ordering_edge_kinds(allowed_kinds: EdgeKindSet, order: ExtraOrderingEdges) -> EdgeKindSet {
    match order {
        ExtraOrderingEdges::DataDependenciesOnly => allowed_kinds,
        ExtraOrderingEdges::SessionOrder => allowed_kinds.with(EdgeKind::SessionOrder),
        ExtraOrderingEdges::RealTime => allowed_kinds
            .with(EdgeKind::SessionOrder)
            .with(EdgeKind::RealTime)
            .with(EdgeKind::ContinuesFromAuxiliaryNode),
    }
}

/// One strongly connected component, extracted as its own graph.
struct SccSubgraph<'a> {
    graph: Graph,
    /// For each node of this subgraph, its ID in the full dependency graph.
    full_graph_node_ids: &'a [u32],
    explainer: EdgeExplainer<'a>,
}

/// A cycle as a list of edges, each given by its kind and its target node. The first edge starts at the target of the last.
type CyclePath = Vec<(EdgeKind, u32)>;

impl SccSubgraph<'_> {
    /// Finds a short cycle of the given shape, using data dependencies and the edges that `order` adds. `has_g0` says that a G0
    /// (write-only) cycle was already found, so such a cycle need not be reported as G1c.
    fn find_cycle(
        &self,
        shape: CycleShape,
        order: ExtraOrderingEdges,
        has_g0: bool,
        steps_left: &mut u64,
    ) -> Option<CyclePath> {
        match shape {
            CycleShape::G0 => {
                let allowed_kinds =
                    with_ordering_edge_kinds(EdgeKindSet::NONE.with(EdgeKind::WriteWrite), order);
                let mut acknowledged = EdgeList::default();
                let counts = |node: &u32| {
                    let node = self.full_graph_node_ids[*node as usize];
                    node >= self.explainer.history.len()
                        || self.explainer.read_write_index.is_commit_acknowledged(node)
                };
                for (from, kind, to) in
                    self.graph.all_edges().filter(|(from, _, to)| counts(from) && counts(to))
                {
                    acknowledged.push(from, kind, to);
                }
                let acknowledged = Graph::new(self.graph.node_count(), acknowledged);
                self.find_cycle_through_edge_kind(
                    &acknowledged,
                    EdgeKind::WriteWrite,
                    allowed_kinds,
                    steps_left,
                )
            }
            CycleShape::G1c => {
                // A cycle of only write-write edges is G0, unless one of its transactions is indeterminate.
                let seen = self.find_cycle_through_edge_kind(
                    &self.graph,
                    EdgeKind::WriteRead,
                    edge_kinds_except_anti_dependencies(order),
                    steps_left,
                );
                let overwritten = |steps_left| {
                    self.find_cycle_through_edge_kind(
                        &self.graph,
                        EdgeKind::WriteWrite,
                        edge_kinds_except_anti_dependencies(order),
                        steps_left,
                    )
                };
                seen.or_else(|| if has_g0 { None } else { overwritten(steps_left) })
            }
            CycleShape::GSingleItem => self.find_g_single(order, steps_left),
            CycleShape::GNonadjacentItem => self.find_g_nonadjacent(order, steps_left),
            _ => {
                let allowed_kinds = edge_kinds_except_anti_dependencies(order).with(EdgeKind::ReadWrite);
                self.find_cycle_through_edge_kind(&self.graph, EdgeKind::ReadWrite, allowed_kinds, steps_left)
            }
        }
    }

    /// Finds a short cycle of edges in `allowed_kinds` that includes an edge of `kind`.
    fn find_cycle_through_edge_kind(
        &self,
        graph: &Graph,
        kind: EdgeKind,
        allowed_kinds: EdgeKindSet,
        steps_left: &mut u64,
    ) -> Option<CyclePath> {
        let components = self.compute_components(graph, allowed_kinds, steps_left)?;
        let closes = |(from, edge, to): &(u32, EdgeKind, u32)| {
            *edge == kind && components.in_same_component(*from, *to)
        };
        PathFinder::shortest_cycle(graph, graph.all_edges().filter(closes), allowed_kinds, steps_left)
    }

    /// Finds a short cycle with exactly one anti-dependency (G-single).
    fn find_g_single(&self, order: ExtraOrderingEdges, steps_left: &mut u64) -> Option<CyclePath> {
        let allowed_kinds = edge_kinds_except_anti_dependencies(order);
        let components = self.compute_components(&self.graph, allowed_kinds, steps_left)?;
        // Sort the nodes in topological order of their components.
        let mut nodes: Vec<u32> = (0..self.graph.node_count()).collect();
        nodes.sort_by_key(|node| std::cmp::Reverse(components.component_of(*node)));
        let missed: Vec<(u32, u32)> = self
            .graph
            .all_edges()
            .filter(|(_, kind, _)| *kind == EdgeKind::ReadWrite)
            .map(|(from, _, to)| (from, to))
            .collect();
        let mut closing: Vec<(u32, u32)> = Vec::new();
        let mut reached = vec![0_u64; components.component_count() as usize];
        for batch in missed.chunks(64) {
            *steps_left =
                steps_left.saturating_sub(u64::from(self.graph.node_count() + self.graph.edge_count()));
            reached.fill(0);
            for ((_, to), bit) in batch.iter().zip(0..) {
                reached[components.component_of(*to) as usize] |= 1 << bit;
            }
            for node in &nodes {
                let bits = reached[components.component_of(*node) as usize];
                if bits == 0 {
                    continue;
                }
                for (_, to) in
                    self.graph.outgoing_edges(*node).filter(|(kind, _)| allowed_kinds.contains(*kind))
                {
                    reached[components.component_of(to) as usize] |= bits;
                }
            }
            let closes =
                |(from, bit): (u32, u32)| reached[components.component_of(from) as usize] & 1 << bit != 0;
            closing.extend(
                batch.iter().zip(0..).filter(|(edge, bit)| closes((edge.0, *bit))).map(|(edge, _)| edge),
            );
            if *steps_left == 0 || closing.len() >= MAX_CYCLE_CLOSING_EDGES_TRIED {
                break;
            }
        }
        let closing = closing.into_iter().map(|(from, to)| (from, EdgeKind::ReadWrite, to));
        PathFinder::shortest_cycle(&self.graph, closing, allowed_kinds, steps_left)
    }

    /// Finds a short cycle with no two adjacent anti-dependencies (G-nonadjacent).
    fn find_g_nonadjacent(&self, order: ExtraOrderingEdges, steps_left: &mut u64) -> Option<CyclePath> {
        let allowed_kinds = edge_kinds_except_anti_dependencies(order);
        let nodes = self.graph.node_count();
        // Node n + nodes is node n when reached by an anti-dependency.
        let mut edges = EdgeList::default();
        for (from, kind, to) in self.graph.all_edges() {
            if kind == EdgeKind::ReadWrite {
                edges.push(from, kind, to + nodes);
            } else if allowed_kinds.contains(kind) {
                edges.push(from, kind, to);
                edges.push(
                    from + nodes,
                    kind,
                    if kind == EdgeKind::ContinuesFromAuxiliaryNode { to + nodes } else { to },
                );
            }
        }
        let double = Graph::new(2 * nodes, edges);
        let mut cycle =
            self.find_cycle_through_edge_kind(&double, EdgeKind::ReadWrite, EdgeKindSet::ALL, steps_left)?;
        for (_, node) in &mut cycle {
            *node %= nodes;
        }
        // If the graph has a G1c cycle, the simplified cycle may have no anti-dependency, which is a different
        // anomaly.
        Some(to_simple_cycle(cycle)).filter(has_nonadjacent_anti_dependencies)
    }

    fn compute_components(
        &self,
        graph: &Graph,
        allowed_kinds: EdgeKindSet,
        steps_left: &mut u64,
    ) -> Option<StronglyConnectedComponents> {
        let mut components = StronglyConnectedComponents::new(graph, allowed_kinds);
        components.advance(graph, steps_left).then_some(components)
    }

    fn record_cycle(
        &self,
        shape: CycleShape,
        order: ExtraOrderingEdges,
        cycle: &[(EdgeKind, u32)],
        findings: &mut AnomalyFindings,
    ) {
        let cycle: CyclePath =
            cycle.iter().map(|(kind, node)| (*kind, self.full_graph_node_ids[*node as usize])).collect();
        let links = self.explainer.explain_cycle_from_edges(&cycle);
        let readers = links
            .iter()
            .filter(|link| self.explainer.read_write_index.final_writes(link.from).is_empty())
            .count();
        if shape == CycleShape::G2Item && order == ExtraOrderingEdges::DataDependenciesOnly && readers <= 1 {
            findings.record(Anomaly::GUpdate, || AnomalyProof::Cycle(links.clone()));
        }
        findings.record(Anomaly::Graph(shape, order), || AnomalyProof::Cycle(links));
    }
}

/// Reduces a closed walk with no adjacent anti-dependencies to a simple cycle. Wherever the walk revisits a node, it is split
/// into two loops, and one with no adjacent anti-dependencies is kept. The result may have no anti-dependency at all.
fn to_simple_cycle(mut cycle: CyclePath) -> CyclePath {
    loop {
        let meets = (0..cycle.len())
            .flat_map(|first| (first + 1..cycle.len()).map(move |second| (first, second)))
            .find(|(first, second)| cycle[*first].1 == cycle[*second].1);
        let Some((first, second)) = meets else { return cycle };
        let inner: CyclePath = cycle[first + 1..=second].to_vec();
        let outer: CyclePath = cycle[..=first].iter().chain(&cycle[second + 1..]).copied().collect();
        cycle = if has_nonadjacent_anti_dependencies(&inner) { inner } else { outer };
    }
}

/// Whether a cycle has at least one anti-dependency and no two adjacent ones.
fn has_nonadjacent_anti_dependencies(cycle: &CyclePath) -> bool {
    let kinds: Vec<EdgeKind> = cycle
        .iter()
        .map(|(kind, _)| *kind)
        .filter(|kind| *kind != EdgeKind::ContinuesFromAuxiliaryNode)
        .collect();
    let missed = |at: usize| kinds[at % kinds.len()] == EdgeKind::ReadWrite;
    let any = (0..kinds.len()).any(missed);
    any && !(0..kinds.len()).any(|at| missed(at) && missed(at + 1))
}
