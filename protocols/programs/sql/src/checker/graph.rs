//! Dependencies among transactions, and their simplest cycle.

use super::TransactionIndex;
use crate::syntax::Name;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// Why one transaction must come before another in any serial order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dependency {
    pub from: TransactionIndex,
    pub to: TransactionIndex,
    pub kind: DependencyKind,
    pub table: Name,
    pub row: u32,
    /// Whether the read did not match the row, but would have matched another of its versions.
    pub is_predicate: bool,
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
    /// A cycle with fewer anti-dependencies shows a graver anomaly. After that, one without predicates is easier to follow.
    fn cost(&self) -> u64 {
        let kind = match self.kind {
            DependencyKind::WriteWrite => 2,
            DependencyKind::WriteRead => 3,
            DependencyKind::ReadWrite => 1 << 40,
        };
        kind + (u64::from(self.is_predicate) << 20)
    }
}

/// The cheapest cycle among `count` transactions, if there is any.
pub(super) fn simplest_cycle(count: usize, edges: &[Dependency]) -> Option<Vec<Dependency>> {
    let mut outgoing = vec![Vec::new(); count];
    let mut incoming = vec![0; count];
    for edge in edges {
        outgoing[edge.from].push(edge);
        incoming[edge.to] += 1;
    }

    // A topological sort removes every transaction that no cycle leads to, which is usually all of them.
    let mut free = Vec::from_iter((0..count).filter(|node| incoming[*node] == 0));
    while let Some(node) = free.pop() {
        for edge in &outgoing[node] {
            incoming[edge.to] -= 1;
            free.extend((incoming[edge.to] == 0).then_some(edge.to));
        }
    }

    let cycles =
        (0..count).filter(|node| incoming[*node] > 0).filter_map(|node| cheapest_return(node, &outgoing));
    cycles.min_by_key(|cycle| cycle.iter().map(Dependency::cost).sum::<u64>())
}

/// Dijkstra's algorithm, from `start` back to itself.
fn cheapest_return(start: TransactionIndex, outgoing: &[Vec<&Dependency>]) -> Option<Vec<Dependency>> {
    let mut reached_by: Vec<Option<&Dependency>> = vec![None; outgoing.len()];
    let leaving = |node: usize, cost: u64| {
        outgoing[node].iter().enumerate().map(move |(index, edge)| Reverse((cost + edge.cost(), node, index)))
    };

    let mut frontier = BinaryHeap::from_iter(leaving(start, 0));
    while reached_by[start].is_none() {
        let Reverse((cost, node, index)) = frontier.pop()?;
        let edge = outgoing[node][index];
        if reached_by[edge.to].is_none() {
            reached_by[edge.to] = Some(edge);
            frontier.extend(leaving(edge.to, cost));
        }
    }

    let backwards =
        std::iter::successors(reached_by[start], |edge| reached_by[edge.from].filter(|_| edge.from != start));
    let mut cycle = Vec::from_iter(backwards.cloned());
    cycle.reverse();
    Some(cycle)
}
