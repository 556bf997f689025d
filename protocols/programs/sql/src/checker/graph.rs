//! Dependencies among transactions, and their cycles.

use super::TransactionIndex;
use crate::syntax::{Name, Query};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::sync::Arc;

/// Why one transaction must come before another in any serial order.
#[derive(Clone, Debug, PartialEq)]
pub struct Dependency {
    pub from: TransactionIndex,
    pub to: TransactionIndex,
    pub kind: DependencyKind,
    pub table: Name,
    pub row: u32,
    pub access: Access,
}

/// How the dependent statement came upon the row.
#[derive(Clone, Debug, PartialEq)]
pub enum Access {
    Read,
    /// An UPDATE, a DELETE or a SELECT … FOR UPDATE read it.
    LockingRead,
    /// This query did not match the row, but would have matched another of its versions.
    Search(Arc<Query>),
    /// A write found that the row did not have its key, which another of its versions has.
    KeyCheck,
    /// `is_blind` says that a column which the first transaction had set was replaced without regard to its value.
    Overwrite {
        is_blind: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DependencyKind {
    /// The second transaction overwrites the first's write.
    WriteWrite,
    /// The second reads the first's write.
    WriteRead,
    /// The first misses the second's write. This is an anti-dependency.
    ReadWrite,
}

impl Dependency {
    pub fn is_predicate(&self) -> bool {
        matches!(self.access, Access::Search(_) | Access::KeyCheck)
    }

    /// A cycle with fewer anti-dependencies shows a graver anomaly. After that, one without predicates is easier to follow.
    fn cost(&self) -> u64 {
        let kind = match self.kind {
            DependencyKind::WriteWrite => 2,
            DependencyKind::WriteRead => 3,
            DependencyKind::ReadWrite => 1 << 40,
        };
        kind + (u64::from(self.is_predicate()) << 20)
    }
}

/// The cheapest cycle through each anti-dependency that is on one, and the cycles without any. The cheapest of all comes first.
/// There are `count` transactions.
pub(super) fn cycles(count: usize, edges: &[Dependency]) -> Vec<Vec<Dependency>> {
    let outgoing = outgoing_edges(count, edges);
    let mut cycles = Vec::new();
    for start in reached_by_cycles(&outgoing) {
        let reached_by = cheapest_paths(start, &outgoing);
        for closing in edges.iter().filter(|edge| edge.to == start && reached_by[edge.from].is_some()) {
            let backwards = std::iter::successors(Some(closing), |edge| reached_by[edge.from]);
            let mut cycle = Vec::from_iter(backwards.cloned());
            cycle.reverse();

            let is_anti_dependency = |edge: &Dependency| edge.kind == DependencyKind::ReadWrite;
            if is_anti_dependency(closing) || !cycle.iter().any(is_anti_dependency) {
                cycles.push(cycle);
            }
        }
    }

    // A cycle is easiest to follow from a write that was missed.
    for cycle in &mut cycles {
        let anti_dependencies =
            cycle.iter().enumerate().filter(|(_, edge)| edge.kind == DependencyKind::ReadWrite);
        let first = anti_dependencies.min_by_key(|(_, edge)| edge.from).map_or(0, |(index, _)| index);
        cycle.rotate_left(first);
    }
    cycles.sort_by_key(|cycle| cycle.iter().map(Dependency::cost).sum::<u64>());
    cycles
}

pub(super) fn has_cycle(count: usize, edges: &[Dependency]) -> bool {
    reached_by_cycles(&outgoing_edges(count, edges)).next().is_some()
}

fn outgoing_edges(count: usize, edges: &[Dependency]) -> Vec<Vec<&Dependency>> {
    let mut outgoing = vec![Vec::new(); count];
    edges.iter().for_each(|edge| outgoing[edge.from].push(edge));
    outgoing
}

/// The transactions that remain after a topological sort. There are usually none.
fn reached_by_cycles(outgoing: &[Vec<&Dependency>]) -> impl Iterator<Item = TransactionIndex> + use<> {
    let mut incoming = vec![0; outgoing.len()];
    outgoing.iter().flatten().for_each(|edge| incoming[edge.to] += 1);

    let mut free = Vec::from_iter((0..outgoing.len()).filter(|node| incoming[*node] == 0));
    while let Some(node) = free.pop() {
        for edge in &outgoing[node] {
            incoming[edge.to] -= 1;
            free.extend((incoming[edge.to] == 0).then_some(edge.to));
        }
    }
    (0..incoming.len()).filter(move |node| incoming[*node] > 0)
}

/// Dijkstra's algorithm. Returns the last edge of the path from `start` to each other transaction.
fn cheapest_paths<'a>(
    start: TransactionIndex,
    outgoing: &[Vec<&'a Dependency>],
) -> Vec<Option<&'a Dependency>> {
    let mut reached_by = vec![None; outgoing.len()];
    let leaving = |node: usize, cost: u64| {
        outgoing[node].iter().enumerate().map(move |(index, edge)| Reverse((cost + edge.cost(), node, index)))
    };

    let mut frontier = BinaryHeap::from_iter(leaving(start, 0));
    while let Some(Reverse((cost, node, index))) = frontier.pop() {
        let edge = outgoing[node][index];
        if edge.to != start && reached_by[edge.to].is_none() {
            reached_by[edge.to] = Some(edge);
            frontier.extend(leaving(edge.to, cost));
        }
    }
    reached_by
}
