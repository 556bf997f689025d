//! Maintains a topological order as edges are added and removed (Pearce and Kelly, "A Dynamic Topological Sort
//! Algorithm for Directed Acyclic Graphs", 2007).
//!
//! Fixed edges are stored in a [`Graph`], and each conditional edge carries the literal that enables it. An edge
//! against the current order moves only nodes between its endpoints. An edge that would close a cycle is rejected,
//! and the cycle's literals are returned.

use super::super::graph::Graph;

/// Stands in for the solver literal of an edge that is always present and therefore has none.
pub(super) const UNCONDITIONAL_EDGE_LITERAL: u32 = u32::MAX;
const NO_CONDITIONAL_EDGES: u32 = u32::MAX;

/// An acyclic graph with a dynamically maintained topological order.
#[derive(Clone, Debug, Default)]
pub(crate) struct DynamicTopologicalOrder {
    successors: Graph,
    predecessors: Graph,
    /// The position of each node in the order.
    position_by_node: Vec<u32>,
    /// For each node, its index in `conditional_edge_lists`, or [`NO_CONDITIONAL_EDGES`] if it has never had a conditional edge.
    conditional_edge_list_by_node: Vec<u32>,
    conditional_edge_lists: Vec<ConditionalEdges>,
    /// The conditional edges as (source, target), in insertion order, so that the latest can be removed on backtracking.
    conditional_edge_stack: Vec<(u32, u32)>,
    // Scratch.
    visit_generation_by_node: Vec<u32>,
    visit_generation: u32,
    search_parent_by_node: Vec<(u32, u32)>,
    dfs_stack: Vec<u32>,
    nodes_reached_by_forward_search: Vec<u32>,
    nodes_reached_by_backward_search: Vec<u32>,
    position_scratch: Vec<u32>,
}

#[derive(Clone, Debug, Default)]
struct ConditionalEdges {
    successors_with_literals: Vec<(u32, u32)>,
    predecessors_with_literals: Vec<(u32, u32)>,
}

impl DynamicTopologicalOrder {
    /// Creates the structure from an acyclic graph and a topological order of its nodes.
    pub(super) fn new(graph: Graph, order: &[u32]) -> Self {
        let nodes = graph.node_count() as usize;
        let mut position_by_node = vec![0; nodes];
        for (node, at) in order.iter().zip(0..) {
            position_by_node[*node as usize] = at;
        }
        Self {
            predecessors: graph.reversed(),
            successors: graph,
            position_by_node,
            conditional_edge_list_by_node: vec![NO_CONDITIONAL_EDGES; nodes],
            conditional_edge_lists: Vec::new(),
            conditional_edge_stack: Vec::new(),
            visit_generation_by_node: vec![0; nodes],
            visit_generation: 0,
            search_parent_by_node: vec![(0, 0); nodes],
            dfs_stack: Vec::new(),
            nodes_reached_by_forward_search: Vec::new(),
            nodes_reached_by_backward_search: Vec::new(),
            position_scratch: Vec::new(),
        }
    }

    /// Extends the graph to `node_count` nodes. New nodes go at the end of the order.
    pub(crate) fn grow_to(&mut self, node_count: u32) {
        self.successors.grow_to(node_count);
        self.predecessors.grow_to(node_count);
        self.position_by_node.extend(self.position_by_node.len() as u32..node_count);
        self.conditional_edge_list_by_node.resize(node_count as usize, NO_CONDITIONAL_EDGES);
        self.visit_generation_by_node.resize(node_count as usize, 0);
        self.search_parent_by_node.resize(node_count as usize, (0, 0));
    }

    /// The graph of the edges that are always present, without the conditional edges that the solver adds and removes.
    pub(super) fn graph_of_unconditional_edges(&self) -> &Graph {
        &self.successors
    }

    /// The nodes with a fixed edge to `node`. Conditional edges, which depend on the solver's choices, are ignored.
    pub(super) fn unconditional_predecessors(&self, node: u32) -> impl Iterator<Item = u32> + '_ {
        self.predecessors.outgoing_edges(node).map(|(_, from)| from)
    }

    /// A node's position in the order.
    pub(super) fn position(&self, node: u32) -> u32 {
        self.position_by_node[node as usize]
    }

    /// The number of conditional edges (those enabled by a solver literal) currently in the graph.
    pub(super) fn conditional_edge_count(&self) -> usize {
        self.conditional_edge_stack.len()
    }

    /// Removes the most recent conditional edges until `edge_count` remain.
    pub(super) fn truncate_conditional_edges(&mut self, edge_count: usize) {
        while self.conditional_edge_stack.len() > edge_count {
            let Some((from, to)) = self.conditional_edge_stack.pop() else { return };
            self.conditional_edge_lists[self.conditional_edge_list_by_node[from as usize] as usize]
                .successors_with_literals
                .pop();
            self.conditional_edge_lists[self.conditional_edge_list_by_node[to as usize] as usize]
                .predecessors_with_literals
                .pop();
        }
    }

    /// Adds an edge that exists only while the solver's `literal` is true, and updates the topological order.
    ///
    /// # Errors
    /// If it would close a cycle. The edge is not added, and the error lists the cycle's literals, including its own.
    pub(crate) fn insert_conditional_edge(
        &mut self,
        from: u32,
        to: u32,
        literal: u32,
        steps_left: &mut u64,
    ) -> Result<(), Vec<u32>> {
        let (min_position, max_position) =
            (self.position_by_node[to as usize], self.position_by_node[from as usize]);
        if min_position <= max_position {
            if from == to || self.reaches_goal_searching_forward(to, from, max_position, steps_left) {
                return Err(self.edge_literals_on_cycle(to, from, literal));
            }
            self.search_backward(from, min_position, steps_left);
            self.reassign_positions();
        }
        let row = self.get_or_create_edge_list(from);
        self.conditional_edge_lists[row].successors_with_literals.push((to, literal));
        let row = self.get_or_create_edge_list(to);
        self.conditional_edge_lists[row].predecessors_with_literals.push((from, literal));
        self.conditional_edge_stack.push((from, to));
        Ok(())
    }

    fn get_or_create_edge_list(&mut self, node: u32) -> usize {
        let slot = &mut self.conditional_edge_list_by_node[node as usize];
        if *slot == NO_CONDITIONAL_EDGES {
            *slot = self.conditional_edge_lists.len() as u32;
            self.conditional_edge_lists.push(ConditionalEdges::default());
        }
        *slot as usize
    }

    /// Searches forward from `start`, skipping nodes positioned after `max_position` in the topological order, and collects the
    /// visited nodes in `nodes_reached_by_forward_search`. Stops and returns true if it reaches `goal`.
    fn reaches_goal_searching_forward(
        &mut self,
        start: u32,
        goal: u32,
        max_position: u32,
        steps_left: &mut u64,
    ) -> bool {
        self.visit_generation += 1;
        self.nodes_reached_by_forward_search.clear();
        self.dfs_stack.clear();
        self.dfs_stack.push(start);
        self.visit_generation_by_node[start as usize] = self.visit_generation;
        while let Some(node) = self.dfs_stack.pop() {
            self.nodes_reached_by_forward_search.push(node);
            let fixed = self.successors.outgoing_edges(node).map(|(_, to)| (to, UNCONDITIONAL_EDGE_LITERAL));
            let row =
                self.conditional_edge_lists.get(self.conditional_edge_list_by_node[node as usize] as usize);
            let chosen = row.into_iter().flat_map(|row| row.successors_with_literals.iter().copied());
            for (to, literal) in fixed.chain(chosen) {
                *steps_left = steps_left.saturating_sub(1);
                if self.position_by_node[to as usize] > max_position
                    || self.visit_generation_by_node[to as usize] == self.visit_generation
                {
                    continue;
                }
                self.visit_generation_by_node[to as usize] = self.visit_generation;
                self.search_parent_by_node[to as usize] = (node, literal);
                if to == goal {
                    return true;
                }
                self.dfs_stack.push(to);
            }
        }
        false
    }

    /// Collects in `nodes_reached_by_backward_search` the nodes with a path to `start`, skipping those positioned before
    /// `min_position` in the topological order.
    fn search_backward(&mut self, start: u32, min_position: u32, steps_left: &mut u64) {
        self.visit_generation += 1;
        self.nodes_reached_by_backward_search.clear();
        self.dfs_stack.clear();
        self.dfs_stack.push(start);
        self.visit_generation_by_node[start as usize] = self.visit_generation;
        while let Some(node) = self.dfs_stack.pop() {
            self.nodes_reached_by_backward_search.push(node);
            let fixed = self.predecessors.outgoing_edges(node).map(|(_, from)| from);
            let row =
                self.conditional_edge_lists.get(self.conditional_edge_list_by_node[node as usize] as usize);
            let chosen =
                row.into_iter().flat_map(|row| row.predecessors_with_literals.iter().map(|(from, _)| *from));
            for from in fixed.chain(chosen) {
                *steps_left = steps_left.saturating_sub(1);
                if self.position_by_node[from as usize] >= min_position
                    && self.visit_generation_by_node[from as usize] != self.visit_generation
                {
                    self.visit_generation_by_node[from as usize] = self.visit_generation;
                    self.dfs_stack.push(from);
                }
            }
        }
    }

    /// Restores the topological order for a new edge that points backwards. The nodes found by the backward search move before
    /// those found by the forward search, reusing the same set of positions.
    fn reassign_positions(&mut self) {
        let Self {
            position_by_node,
            nodes_reached_by_backward_search,
            nodes_reached_by_forward_search,
            position_scratch,
            ..
        } = self;
        nodes_reached_by_backward_search.sort_unstable_by_key(|node| position_by_node[*node as usize]);
        nodes_reached_by_forward_search.sort_unstable_by_key(|node| position_by_node[*node as usize]);
        position_scratch.clear();
        position_scratch.extend(
            nodes_reached_by_backward_search
                .iter()
                .chain(nodes_reached_by_forward_search.iter())
                .map(|node| position_by_node[*node as usize]),
        );
        position_scratch.sort_unstable();
        for (node, at) in nodes_reached_by_backward_search
            .iter()
            .chain(nodes_reached_by_forward_search.iter())
            .zip(position_scratch.iter())
        {
            position_by_node[*node as usize] = *at;
        }
    }

    /// Returns the solver literals of the cycle that a new edge from `goal` to `start` would close. `literal` belongs to the new
    /// edge and is included. Call it right after [`Self::reaches_goal_searching_forward`] has found the rest of the cycle, the
    /// path from `start` to `goal`.
    fn edge_literals_on_cycle(&self, start: u32, goal: u32, literal: u32) -> Vec<u32> {
        let mut literals = vec![literal];
        let mut node = goal;
        while node != start {
            let (before, literal) = self.search_parent_by_node[node as usize];
            if literal != UNCONDITIONAL_EDGE_LITERAL {
                literals.push(literal);
            }
            node = before;
        }
        literals.sort_unstable();
        literals.dedup();
        literals
    }

    /// Whether the order respects all edges. Used by tests.
    #[cfg(test)]
    fn respects_all_edges(&self) -> bool {
        let mut positions = self.position_by_node.clone();
        positions.sort_unstable();
        positions.iter().zip(0..).all(|(position, at)| *position == at)
            && self.successors.all_edges().all(|(from, _, to)| self.position(from) < self.position(to))
            && self.conditional_edge_stack.iter().all(|(from, to)| self.position(*from) < self.position(*to))
            && self.conditional_edge_lists.iter().map(|row| row.successors_with_literals.len()).sum::<usize>()
                == self.conditional_edge_stack.len()
    }
}

#[cfg(test)]
mod tests {
    use super::super::super::graph::{EdgeKind, EdgeKindSet, EdgeList, StronglyConnectedComponents};
    use super::*;

    #[test]
    fn an_edge_is_refused_exactly_if_it_closes_a_cycle() {
        let mut random = 3_u64;
        let mut draw = |below: u32| {
            random = random.wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407);
            (random >> 33) as u32 % below
        };
        for _ in 0..400 {
            let nodes = 2 + draw(9);
            let mut fixed = EdgeList::default();
            for _ in 0..draw(8) {
                let (a, b) = (draw(nodes), draw(nodes));
                if a < b {
                    fixed.push(a, EdgeKind::WriteRead, b);
                }
            }
            let mut graph = Graph::new(nodes, fixed);
            let order: Vec<u32> = (0..nodes).collect();
            let mut topological = DynamicTopologicalOrder::new(graph.clone(), &order);
            let nodes = nodes + draw(3);
            graph.grow_to(nodes);
            topological.grow_to(nodes);
            let mut edges: Vec<(u32, u32)> = Vec::new();
            for literal in 0..20 {
                if draw(5) == 0 {
                    let depth = draw(edges.len() as u32 + 1) as usize;
                    topological.truncate_conditional_edges(depth);
                    edges.truncate(depth);
                    continue;
                }
                let (from, to) = (draw(nodes), draw(nodes));
                let mut all = EdgeList::default();
                for (from, to) in edges.iter().chain([&(from, to)]) {
                    all.push(*from, EdgeKind::WriteRead, *to);
                }
                let whole = graph.with_edges(all);
                let cyclic = from == to
                    || !StronglyConnectedComponents::compute(&whole, EdgeKindSet::ALL)
                        .multi_node_components()
                        .is_empty();
                let refused = topological.insert_conditional_edge(from, to, literal, &mut 1000);
                assert_eq!(refused.is_err(), cyclic);
                if refused.is_ok() {
                    edges.push((from, to));
                }
                assert_eq!(topological.conditional_edge_count(), edges.len());
                assert!(topological.respects_all_edges());
            }
        }
    }
}
