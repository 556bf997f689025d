//! Directed graphs of transactions with labelled edges in compressed rows, and their strongly connected components.
//!
//! The first nodes are the history's transactions. The rest are *auxiliary nodes*, which encode a dense relation with
//! few edges, such as all readers of a version before all its overwriters, or real-time order. A path through
//! auxiliary nodes is shown to the user as one edge.

use std::ops::Range;

/// The kind of dependency or ordering constraint that an edge between transactions represents.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub(crate) enum EdgeKind {
    /// The later transaction overwrote the earlier one's write (ww).
    WriteWrite,
    /// The later transaction read the earlier one's write (wr).
    WriteRead,
    /// The earlier transaction did not see the later one's write (rw, an anti-dependency).
    ReadWrite,
    /// The same process (session) ran the earlier transaction before the later one.
    SessionOrder,
    /// The earlier transaction completed before the later one began.
    RealTime,
    /// An edge out of an auxiliary node, which is a helper node that encodes many dependencies with few edges. It continues the
    /// edge that entered that node and is not a dependency of its own.
    ContinuesFromAuxiliaryNode,
    /// The source must commit before the target. The history does not show this directly; it follows from the rules of the
    /// isolation level being checked.
    InferredCommitOrder,
}

const ALL_EDGE_KINDS: [EdgeKind; 7] = [
    EdgeKind::WriteWrite,
    EdgeKind::WriteRead,
    EdgeKind::ReadWrite,
    EdgeKind::SessionOrder,
    EdgeKind::RealTime,
    EdgeKind::ContinuesFromAuxiliaryNode,
    EdgeKind::InferredCommitOrder,
];

/// A set of edge kinds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct EdgeKindSet(u8);

impl EdgeKindSet {
    pub(crate) const NONE: EdgeKindSet = EdgeKindSet(0);
    pub(crate) const ALL: EdgeKindSet = EdgeKindSet(u8::MAX);

    pub(crate) const fn with(self, kind: EdgeKind) -> EdgeKindSet {
        EdgeKindSet(self.0 | 1 << kind as u8)
    }

    pub(crate) const fn contains(self, kind: EdgeKind) -> bool {
        self.0 & 1 << kind as u8 != 0
    }
}

const EDGE_KIND_BIT_SHIFT: u32 = 29;
const NODE_INDEX_MASK: u32 = (1 << EDGE_KIND_BIT_SHIFT) - 1;

/// The maximum number of nodes in a graph. Node numbers get only 29 bits, because an edge's kind and its target share one `u32`.
pub(crate) const MAX_NODES: u32 = NODE_INDEX_MASK;

/// An unsorted edge list for building a graph.
#[derive(Clone, Debug, Default)]
pub(crate) struct EdgeList {
    packed_edges: Vec<(u32, u32)>,
}

impl EdgeList {
    pub(crate) fn push(&mut self, from: u32, kind: EdgeKind, to: u32) {
        debug_assert!(from < MAX_NODES && to < MAX_NODES);
        self.packed_edges.push((from, to | (kind as u32) << EDGE_KIND_BIT_SHIFT));
    }

    pub(crate) fn len(&self) -> usize {
        self.packed_edges.len()
    }
}

/// A jagged array of numbers in compressed sparse row form.
#[derive(Clone, Debug, Default)]
pub(crate) struct JaggedArray {
    row_offsets: Vec<u32>,
    values: Vec<u32>,
}

impl JaggedArray {
    /// Groups (row, number) pairs by row, keeping their order within each row.
    pub(crate) fn from_pairs(row_count: u32, pairs: impl Iterator<Item = (u32, u32)> + Clone) -> Self {
        let mut row_offsets = vec![0_u32; row_count as usize + 1];
        for (row, _) in pairs.clone() {
            row_offsets[row as usize + 1] += 1;
        }
        for place in 1..row_offsets.len() {
            row_offsets[place] += row_offsets[place - 1];
        }
        let mut values = vec![0; row_offsets[row_count as usize] as usize];
        let mut next = row_offsets.clone();
        for (row, number) in pairs {
            let place = &mut next[row as usize];
            values[*place as usize] = number;
            *place += 1;
        }
        Self { row_offsets, values }
    }

    fn row_range(&self, row: u32) -> Range<usize> {
        self.row_offsets[row as usize] as usize..self.row_offsets[row as usize + 1] as usize
    }

    pub(crate) fn row(&self, row: u32) -> &[u32] {
        &self.values[self.row_range(row)]
    }

    pub(crate) fn row_mut(&mut self, row: u32) -> &mut [u32] {
        let range = self.row_range(row);
        &mut self.values[range]
    }
}

/// A directed graph stored as adjacency lists.
#[derive(Clone, Debug, Default)]
pub(crate) struct Graph {
    packed_adjacency: JaggedArray,
}

impl Graph {
    /// Builds a graph from an edge list.
    pub(crate) fn new(node_count: u32, edges: EdgeList) -> Graph {
        Self::from_packed_edges(node_count, edges.packed_edges.iter().copied())
    }

    fn from_packed_edges(node_count: u32, pairs: impl Iterator<Item = (u32, u32)> + Clone) -> Graph {
        Graph { packed_adjacency: JaggedArray::from_pairs(node_count, pairs) }
    }

    /// Adds nodes with no edges until the graph has `node_count` nodes.
    pub(crate) fn grow_to(&mut self, node_count: u32) {
        self.packed_adjacency
            .row_offsets
            .resize(node_count as usize + 1, self.packed_adjacency.values.len() as u32);
    }

    pub(crate) fn node_count(&self) -> u32 {
        self.packed_adjacency.row_offsets.len().saturating_sub(1) as u32
    }

    pub(crate) fn edge_count(&self) -> u32 {
        self.packed_adjacency.values.len() as u32
    }

    /// A node's outgoing edges, as (kind, target).
    pub(crate) fn outgoing_edges(
        &self,
        node: u32,
    ) -> impl ExactSizeIterator<Item = (EdgeKind, u32)> + Clone + '_ {
        self.packed_adjacency.row(node).iter().map(|packed_edge| unpack_edge(*packed_edge))
    }

    /// All edges, as (source, kind, target).
    pub(crate) fn all_edges(&self) -> impl Iterator<Item = (u32, EdgeKind, u32)> + Clone + '_ {
        (0..self.node_count())
            .flat_map(|from| self.outgoing_edges(from).map(move |(kind, to)| (from, kind, to)))
    }

    /// The subgraph of the first `node_count` nodes and the edge kinds in `allowed_kinds`.
    pub(crate) fn filtered_subgraph(&self, node_count: u32, allowed_kinds: EdgeKindSet) -> Graph {
        let pairs = (0..node_count).flat_map(|from| {
            let heads = self.packed_adjacency.row(from).iter();
            let stays = |packed_edge: &&u32| {
                let (kind, to) = unpack_edge(**packed_edge);
                allowed_kinds.contains(kind) && to < node_count
            };
            heads.filter(stays).map(move |packed_edge| (from, *packed_edge))
        });
        Self::from_packed_edges(node_count, pairs)
    }

    /// A copy of the graph with `edges` added.
    pub(crate) fn with_edges(&self, edges: EdgeList) -> Graph {
        let own = (0..self.node_count()).flat_map(|from| {
            self.packed_adjacency.row(from).iter().map(move |packed_edge| (from, *packed_edge))
        });
        Self::from_packed_edges(self.node_count(), own.chain(edges.packed_edges.iter().copied()))
    }

    /// A topological order that prefers lower-numbered nodes, or `None` if there is a cycle.
    pub(crate) fn topological_order(&self) -> Option<Vec<u32>> {
        self.topological_order_by(|node| node)
    }

    /// A topological order that prefers nodes with smaller keys, or `None` if there is a cycle.
    pub(crate) fn topological_order_by<K: Ord>(&self, key: impl Fn(u32) -> K) -> Option<Vec<u32>> {
        let mut waits = vec![0_u32; self.node_count() as usize];
        for packed_edge in &self.packed_adjacency.values {
            waits[(packed_edge & NODE_INDEX_MASK) as usize] += 1;
        }
        let entry = |node: u32| std::cmp::Reverse((key(node), node));
        let mut ready: std::collections::BinaryHeap<_> =
            (0..self.node_count()).filter(|node| waits[*node as usize] == 0).map(entry).collect();
        let mut sorted = Vec::with_capacity(waits.len());
        while let Some(std::cmp::Reverse((_, node))) = ready.pop() {
            sorted.push(node);
            for (_, to) in self.outgoing_edges(node) {
                waits[to as usize] -= 1;
                if waits[to as usize] == 0 {
                    ready.push(entry(to));
                }
            }
        }
        (sorted.len() == waits.len()).then_some(sorted)
    }

    /// A copy of the graph with every edge reversed.
    pub(crate) fn reversed(&self) -> Graph {
        let turned = (0..self.node_count()).flat_map(|from| {
            self.packed_adjacency.row(from).iter().map(move |packed_edge| {
                (packed_edge & NODE_INDEX_MASK, from | (packed_edge & !NODE_INDEX_MASK))
            })
        });
        Self::from_packed_edges(self.node_count(), turned)
    }

    /// The subgraph induced by `members`, renumbered in their order. `index_scratch` is scratch space with one entry per
    /// node, which is all [`u32::MAX`] before and after the call.
    pub(crate) fn induced_subgraph(&self, members: &[u32], index_scratch: &mut [u32]) -> Graph {
        for (member, place) in members.iter().zip(0..) {
            index_scratch[*member as usize] = place;
        }
        let mut packed_adjacency =
            JaggedArray { row_offsets: Vec::with_capacity(members.len() + 1), values: Vec::new() };
        packed_adjacency.row_offsets.push(0);
        for member in members {
            for packed_edge in self.packed_adjacency.row(*member) {
                let place = index_scratch[(packed_edge & NODE_INDEX_MASK) as usize];
                if place != u32::MAX {
                    packed_adjacency.values.push(place | (packed_edge & !NODE_INDEX_MASK));
                }
            }
            packed_adjacency.row_offsets.push(packed_adjacency.values.len() as u32);
        }
        for member in members {
            index_scratch[*member as usize] = u32::MAX;
        }
        Graph { packed_adjacency }
    }
}

fn unpack_edge(packed_edge: u32) -> (EdgeKind, u32) {
    (ALL_EDGE_KINDS[(packed_edge >> EDGE_KIND_BIT_SHIFT) as usize], packed_edge & NODE_INDEX_MASK)
}

/// The strongly connected components of a graph, following only edges of the allowed kinds. They are computed by a resumable,
/// iterative version of Tarjan's algorithm (1972).
#[derive(Clone, Debug)]
pub(crate) struct StronglyConnectedComponents {
    allowed_kinds: EdgeKindSet,
    /// Each node's component number, in reverse topological order of the components. While a node is on Tarjan's stack, its entry
    /// instead holds its DFS visit number with [`ON_STACK_BIT`] set.
    component_by_node: Vec<u32>,
    component_count: u32,
    low_link: Vec<u32>,
    stack: Vec<u32>,
    /// The depth-first path: each node and how many of its edges have been followed.
    dfs_path: Vec<(u32, u32)>,
    next_dfs_root: u32,
    visited_count: u32,
    /// The components with more than one node.
    multi_node_components: Vec<Vec<u32>>,
}

/// Marks a node that has not been visited yet.
const UNVISITED: u32 = u32::MAX;
/// Set in a node's entry in `component_by_node` while the node is on Tarjan's stack. The other bits then hold its DFS visit
/// number instead of a component number.
const ON_STACK_BIT: u32 = 1 << 31;

impl StronglyConnectedComponents {
    pub(crate) fn new(graph: &Graph, allowed_kinds: EdgeKindSet) -> Self {
        let node_count = graph.node_count() as usize;
        Self {
            allowed_kinds,
            component_by_node: vec![UNVISITED; node_count],
            component_count: 0,
            low_link: vec![0; node_count],
            stack: Vec::new(),
            dfs_path: Vec::new(),
            next_dfs_root: 0,
            visited_count: 0,
            multi_node_components: Vec::new(),
        }
    }

    /// Computes all strongly connected components of `graph` in one call, following only edges in `allowed_kinds`.
    pub(crate) fn compute(graph: &Graph, allowed_kinds: EdgeKindSet) -> Self {
        let mut components = Self::new(graph, allowed_kinds);
        components.advance(graph, &mut u64::MAX.clone());
        components
    }

    /// Works for at most `steps_left` steps, each visiting one node or edge. Returns true when finished.
    pub(crate) fn advance(&mut self, graph: &Graph, steps_left: &mut u64) -> bool {
        while *steps_left > 0 {
            *steps_left -= 1;
            let Some((node, followed)) = self.dfs_path.last_mut() else {
                if !self.try_visit_next_root() {
                    self.low_link = Vec::new();
                    return true;
                }
                continue;
            };
            let Some(packed_edge) = graph.packed_adjacency.row(*node).get(*followed as usize) else {
                let node = *node;
                self.dfs_path.pop();
                self.finish_node(node);
                continue;
            };
            *followed += 1;
            let (kind, to) = unpack_edge(*packed_edge);
            if !self.allowed_kinds.contains(kind) {
                continue;
            }
            let node = *node;
            let seen = self.component_by_node[to as usize];
            if seen == UNVISITED {
                self.visit(to);
            } else if seen & ON_STACK_BIT != 0 {
                let low = &mut self.low_link[node as usize];
                *low = (*low).min(seen & !ON_STACK_BIT);
            }
        }
        self.dfs_path.is_empty()
            && self.next_dfs_root as usize >= self.component_by_node.len()
            && self.low_link.is_empty()
    }

    fn try_visit_next_root(&mut self) -> bool {
        while let Some(seen) = self.component_by_node.get(self.next_dfs_root as usize) {
            if *seen == UNVISITED {
                self.visit(self.next_dfs_root);
                return true;
            }
            self.next_dfs_root += 1;
        }
        false
    }

    fn visit(&mut self, node: u32) {
        self.component_by_node[node as usize] = self.visited_count | ON_STACK_BIT;
        self.low_link[node as usize] = self.visited_count;
        self.visited_count += 1;
        self.stack.push(node);
        self.dfs_path.push((node, 0));
    }

    fn finish_node(&mut self, node: u32) {
        let low = self.low_link[node as usize];
        if let Some((above, _)) = self.dfs_path.last() {
            let above = &mut self.low_link[*above as usize];
            *above = (*above).min(low);
        }
        if low != self.component_by_node[node as usize] & !ON_STACK_BIT {
            return;
        }
        let begin = self.stack.iter().rposition(|member| *member == node).unwrap_or(0);
        for member in &self.stack[begin..] {
            self.component_by_node[*member as usize] = self.component_count;
        }
        if self.stack.len() - begin > 1 {
            self.multi_node_components.push(self.stack[begin..].to_vec());
        }
        self.stack.truncate(begin);
        self.component_count += 1;
    }

    /// The components with more than one node.
    pub(crate) fn multi_node_components(&self) -> &[Vec<u32>] {
        &self.multi_node_components
    }

    pub(crate) fn component_count(&self) -> u32 {
        self.component_count
    }

    /// The component of a node. An edge from one component to another leads to a smaller number.
    pub(crate) fn component_of(&self, node: u32) -> u32 {
        self.component_by_node[node as usize]
    }

    /// Whether two nodes are in the same component.
    pub(crate) fn in_same_component(&self, a: u32, b: u32) -> bool {
        self.component_by_node[a as usize] == self.component_by_node[b as usize]
    }
}

/// The maximum number of edges that [`PathFinder::shortest_cycle`] tries to extend into a cycle. Each try costs one shortest-path
/// search.
pub(crate) const MAX_CYCLE_CLOSING_EDGES_TRIED: usize = 64;

/// Reusable buffers for breadth-first shortest-path searches in one graph. [`EdgeKind::ContinuesFromAuxiliaryNode`] edges have
/// length zero, so a dependency that is routed through helper nodes counts as one edge.
#[derive(Clone, Debug)]
pub(crate) struct PathFinder {
    /// For each node, the number of the last search that reached it.
    last_visiting_search_by_node: Vec<u32>,
    /// For each node, its predecessor on the shortest path and the kind of the edge between them.
    incoming_edge_by_node: Vec<(u32, EdgeKind)>,
    distance_by_node: Vec<u32>,
    current_search_id: u32,
    queue: std::collections::VecDeque<u32>,
}

impl PathFinder {
    pub(crate) fn new(graph: &Graph) -> Self {
        let node_count = graph.node_count() as usize;
        Self {
            last_visiting_search_by_node: vec![0; node_count],
            incoming_edge_by_node: vec![(0, EdgeKind::ContinuesFromAuxiliaryNode); node_count],
            distance_by_node: vec![0; node_count],
            current_search_id: 0,
            queue: std::collections::VecDeque::new(),
        }
    }

    /// Finds a shortest path from `start` to `goal` over the edge kinds in `allowed_kinds`, as (kind, target) pairs. It is
    /// empty if they are equal. Returns `None` if there is no path or the steps run out.
    pub(crate) fn shortest_path(
        &mut self,
        graph: &Graph,
        allowed_kinds: EdgeKindSet,
        start: u32,
        goal: u32,
        steps_left: &mut u64,
    ) -> Option<Vec<(EdgeKind, u32)>> {
        self.current_search_id += 1;
        self.queue.clear();
        self.queue.push_back(start);
        self.last_visiting_search_by_node[start as usize] = self.current_search_id;
        self.distance_by_node[start as usize] = 0;
        while let Some(node) = self.queue.pop_front() {
            if node == goal {
                return Some(self.trace_path(start, goal));
            }
            for (kind, to) in graph.outgoing_edges(node) {
                *steps_left = steps_left.checked_sub(1)?;
                if !allowed_kinds.contains(kind) {
                    continue;
                }
                // An edge from an auxiliary node adds no distance.
                let distance = self.distance_by_node[node as usize]
                    + u32::from(kind != EdgeKind::ContinuesFromAuxiliaryNode);
                let to_before = self.last_visiting_search_by_node[to as usize] == self.current_search_id;
                if to_before && self.distance_by_node[to as usize] <= distance {
                    continue;
                }
                self.last_visiting_search_by_node[to as usize] = self.current_search_id;
                self.distance_by_node[to as usize] = distance;
                self.incoming_edge_by_node[to as usize] = (node, kind);
                if kind == EdgeKind::ContinuesFromAuxiliaryNode {
                    self.queue.push_front(to);
                } else {
                    self.queue.push_back(to);
                }
            }
        }
        None
    }

    /// Finds a short cycle through one of `closing_edges`, and returns it as (kind, target) pairs. For each of the first
    /// [`MAX_CYCLE_CLOSING_EDGES_TRIED`] such edges, it searches for a path back to the edge's source over `return_path_kinds`,
    /// and it keeps the shortest cycle. `steps_left` limits the search only after a first cycle is found.
    pub(crate) fn shortest_cycle(
        graph: &Graph,
        closing_edges: impl Iterator<Item = (u32, EdgeKind, u32)>,
        return_path_kinds: EdgeKindSet,
        steps_left: &mut u64,
    ) -> Option<Vec<(EdgeKind, u32)>> {
        let mut finder = Self::new(graph);
        let mut best: Option<(usize, Vec<(EdgeKind, u32)>)> = None;
        for (from, kind, to) in closing_edges.take(MAX_CYCLE_CLOSING_EDGES_TRIED) {
            // The first cycle is certain to exist, so search for it without a limit. Shorter ones get a limited
            // budget.
            let before = if best.is_some() { (*steps_left).min(200_000) } else { u64::MAX };
            let mut here = before;
            let found = finder.shortest_path(graph, return_path_kinds, to, from, &mut here);
            *steps_left = steps_left.saturating_sub(before - here);
            let Some(found) = found else { continue };
            let length =
                1 + found.iter().filter(|(kind, _)| *kind != EdgeKind::ContinuesFromAuxiliaryNode).count();
            if best.as_ref().is_none_or(|(shortest, _)| length < *shortest) {
                best = Some((length, [vec![(kind, to)], found].concat()));
            }
            if length == 2 {
                break;
            }
        }
        best.map(|(_, cycle)| cycle)
    }

    fn trace_path(&self, start: u32, goal: u32) -> Vec<(EdgeKind, u32)> {
        let mut found_path = Vec::new();
        let mut node = goal;
        while node != start {
            let (before, kind) = self.incoming_edge_by_node[node as usize];
            found_path.push((kind, node));
            node = before;
        }
        found_path.reverse();
        found_path
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn graph(nodes: u32, pairs: &[(u32, u32)]) -> Graph {
        let mut edges = EdgeList::default();
        for (from, to) in pairs {
            edges.push(*from, EdgeKind::WriteRead, *to);
        }
        Graph::new(nodes, edges)
    }

    /// The transitive closure, by Floyd-Warshall.
    fn reaches(nodes: u32, pairs: &[(u32, u32)]) -> Vec<Vec<bool>> {
        let mut reach = vec![vec![false; nodes as usize]; nodes as usize];
        for (from, to) in pairs {
            reach[*from as usize][*to as usize] = true;
        }
        for middle in 0..nodes as usize {
            for from in 0..nodes as usize {
                for to in 0..nodes as usize {
                    reach[from][to] |= reach[from][middle] && reach[middle][to];
                }
            }
        }
        reach
    }

    #[test]
    fn components_and_paths_match_the_transitive_closure() {
        let mut random = 7_u64;
        let mut draw = |below: u64| {
            random = random.wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407);
            (random >> 33) % below
        };
        for _ in 0..500 {
            let nodes = 1 + draw(9) as u32;
            let pairs: Vec<(u32, u32)> =
                (0..draw(16)).map(|_| (draw(nodes.into()) as u32, draw(nodes.into()) as u32)).collect();
            let graph = graph(nodes, &pairs);
            let reach = reaches(nodes, &pairs);
            let mut components = StronglyConnectedComponents::new(&graph, EdgeKindSet::ALL);
            while !components.advance(&graph, &mut 3) {}
            let mut ways = PathFinder::new(&graph);
            for a in 0..nodes {
                for b in 0..nodes {
                    let both = a == b || (reach[a as usize][b as usize] && reach[b as usize][a as usize]);
                    assert_eq!(components.in_same_component(a, b), both);
                    if reach[a as usize][b as usize] {
                        assert!(components.component_of(a) >= components.component_of(b));
                    }
                    let found_path = ways.shortest_path(&graph, EdgeKindSet::ALL, a, b, &mut 1000);
                    assert_eq!(found_path.is_some(), a == b || reach[a as usize][b as usize]);
                }
            }
            let knotted: usize = components.multi_node_components().iter().map(Vec::len).sum();
            let expected =
                (0..nodes).filter(|a| (0..nodes).any(|b| b != *a && components.in_same_component(*a, b)));
            assert_eq!(knotted, expected.count());
            let reversed = graph.reversed();
            let mut turned: Vec<_> = reversed.all_edges().map(|(from, kind, to)| (to, kind, from)).collect();
            let mut edges: Vec<_> = graph.all_edges().collect();
            turned.sort_unstable();
            edges.sort_unstable();
            assert_eq!(turned, edges);
        }
    }

    #[test]
    fn a_path_through_auxiliary_nodes_counts_as_one_edge() {
        let mut edges = EdgeList::default();
        edges.push(0, EdgeKind::ReadWrite, 1);
        edges.push(1, EdgeKind::ContinuesFromAuxiliaryNode, 2);
        edges.push(2, EdgeKind::ContinuesFromAuxiliaryNode, 3);
        edges.push(0, EdgeKind::WriteRead, 4);
        edges.push(4, EdgeKind::WriteRead, 3);
        let graph = Graph::new(5, edges);
        let found_path = PathFinder::new(&graph).shortest_path(&graph, EdgeKindSet::ALL, 0, 3, &mut 100);
        assert_eq!(
            found_path,
            Some(vec![
                (EdgeKind::ReadWrite, 1),
                (EdgeKind::ContinuesFromAuxiliaryNode, 2),
                (EdgeKind::ContinuesFromAuxiliaryNode, 3)
            ])
        );
        let without = EdgeKindSet::ALL.0 & !EdgeKindSet::NONE.with(EdgeKind::ReadWrite).0;
        let found_path = PathFinder::new(&graph).shortest_path(&graph, EdgeKindSet(without), 0, 3, &mut 100);
        assert_eq!(found_path, Some(vec![(EdgeKind::WriteRead, 4), (EdgeKind::WriteRead, 3)]));
        assert_eq!(PathFinder::new(&graph).shortest_path(&graph, EdgeKindSet::ALL, 0, 3, &mut 1), None);
    }
}
