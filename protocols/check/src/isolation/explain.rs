//! Turns graph edges into explained dependencies, with the key and versions behind each.
//!
//! The graph stores only edge kinds. The few edges that appear in a proof are explained afterwards from the steps of
//! their two transactions.

use super::evidence::{Dependency, DependencyReason};
use super::graph::EdgeKind;
use super::history::{KeyDataType, MicroOp, TransactionHistory};
use super::read_write_index::{ReadWriteIndex, VersionSource};

/// One edge of a path through the dependency graph. `reason` is usually `None`, and [`EdgeExplainer`] then works it out from the
/// history. It is set only where that is not possible.
#[derive(Clone, Debug)]
pub(crate) struct DependencyPathStep {
    pub(crate) kind: EdgeKind,
    pub(crate) target_node: u32,
    pub(crate) reason: Option<DependencyReason>,
}

impl DependencyPathStep {
    /// Converts a path of (edge kind, target node) pairs into one [`DependencyPathStep`] per edge. Each `reason` is left as
    /// `None`, for [`EdgeExplainer`] to work out from the history.
    pub(crate) fn from_path(path: &[(EdgeKind, u32)]) -> Vec<DependencyPathStep> {
        path.iter()
            .map(|(kind, node)| DependencyPathStep { kind: *kind, target_node: *node, reason: None })
            .collect()
    }
}

/// Shortens a cycle, given as (source transaction, step) pairs, by merging each run of session-order edges or of real-time edges
/// into one edge. This is valid because both orders are transitive. It never shortens a cycle to fewer than two edges.
fn merge_transitive_edges(edges: &mut Vec<(u32, DependencyPathStep)>) {
    let is_order = |kind: EdgeKind| matches!(kind, EdgeKind::SessionOrder | EdgeKind::RealTime);
    let mut at = 0;
    while edges.len() > 2 && at < edges.len() {
        let next = (at + 1) % edges.len();
        if is_order(edges[at].1.kind) && edges[at].1.kind == edges[next].1.kind {
            edges[at].1.target_node = edges[next].1.target_node;
            edges.remove(next);
            at = at.min(edges.len() - 1);
        } else {
            at += 1;
        }
    }
}

/// Looks up why each edge of a history's dependency graph exists, and turns the edge into a [`Dependency`] that gives the reason.
#[derive(Clone, Copy)]
pub(crate) struct EdgeExplainer<'a> {
    pub(crate) history: &'a TransactionHistory,
    pub(crate) read_write_index: &'a ReadWriteIndex,
}

impl EdgeExplainer<'_> {
    /// Converts a cycle of graph edges into dependencies between transactions, each with its reason. Each step of `path` starts
    /// at the previous step's target. Nodes that are not transactions are skipped, and consecutive session or real-time edges are
    /// merged.
    pub(crate) fn explain_cycle_as_dependencies(&self, path: Vec<DependencyPathStep>) -> Vec<Dependency> {
        // Start after an edge that ends at a transaction, so that no link is split in two.
        let Some(begin) = path.iter().position(|step| !self.is_auxiliary_node(step.target_node)) else {
            return Vec::new();
        };
        let mut edges: Vec<(u32, DependencyPathStep)> = Vec::new();
        let (mut from, mut kind, mut reason) =
            (path[begin].target_node, EdgeKind::ContinuesFromAuxiliaryNode, None);
        for step in path[begin + 1..].iter().chain(&path[..=begin]) {
            if step.kind != EdgeKind::ContinuesFromAuxiliaryNode {
                (kind, reason) = (step.kind, step.reason.clone());
            }
            if !self.is_auxiliary_node(step.target_node) {
                edges.push((
                    from,
                    DependencyPathStep { kind, target_node: step.target_node, reason: reason.clone() },
                ));
                from = step.target_node;
            }
        }
        merge_transitive_edges(&mut edges);
        // Start with the transaction that comes first in the history.
        let first = (0..edges.len()).min_by_key(|at| edges[*at].0).unwrap_or(0);
        edges.rotate_left(first);
        let link = |(from, step): (u32, DependencyPathStep)| match step.reason {
            Some(because) => Dependency { from, to: step.target_node, because },
            None => self.explain_edge(from, step.kind, step.target_node),
        };
        edges.into_iter().map(link).collect()
    }

    /// Like [`Self::explain_cycle_as_dependencies`], for a cycle given as (edge kind, target) pairs.
    pub(crate) fn explain_cycle_from_edges(&self, path: &[(EdgeKind, u32)]) -> Vec<Dependency> {
        self.explain_cycle_as_dependencies(DependencyPathStep::from_path(path))
    }

    /// Converts a path of graph edges into dependencies between transactions, each with its reason. `path` lists (edge kind,
    /// target) pairs, beginning at transaction `start`. Nodes that are not transactions are skipped.
    pub(crate) fn explain_path(&self, start: u32, path: &[(EdgeKind, u32)]) -> Vec<Dependency> {
        let (mut from, mut kind) = (start, EdgeKind::ContinuesFromAuxiliaryNode);
        let mut links = Vec::new();
        for (step, node) in path {
            if *step != EdgeKind::ContinuesFromAuxiliaryNode {
                kind = *step;
            }
            if !self.is_auxiliary_node(*node) {
                links.push(self.explain_edge(from, kind, *node));
                from = *node;
            }
        }
        links
    }

    fn is_auxiliary_node(&self, node: u32) -> bool {
        node >= self.history.len()
    }

    /// Returns the [`Dependency`] for an edge between two transactions, looking up its reason, such as the version that one read
    /// from the other.
    pub(crate) fn explain_edge(&self, from: u32, kind: EdgeKind, to: u32) -> Dependency {
        let because = match kind {
            EdgeKind::WriteWrite => self.explain_write_write(from, to),
            EdgeKind::WriteRead => self.explain_write_read(from, to),
            EdgeKind::ReadWrite => self.explain_anti_dependency(from, to),
            EdgeKind::SessionOrder => DependencyReason::SessionOrder,
            EdgeKind::RealTime => DependencyReason::RealTimeOrder,
            EdgeKind::ContinuesFromAuxiliaryNode | EdgeKind::InferredCommitOrder => {
                DependencyReason::AssumedWriteOrder
            }
        };
        Dependency { from, to, because }
    }

    fn explain_write_read(&self, from: u32, to: u32) -> DependencyReason {
        let mut reads = self.read_write_index.external_reads(to).iter();
        let read = reads.find(|read| {
            self.read_write_index.version_source(read.key_id, read.version_id)
                == VersionSource::WrittenBy(from)
        });
        debug_assert!(read.is_some(), "{to} saw nothing of {from}");
        DependencyReason::Saw { version: read.map_or(0, |read| read.version_id) }
    }

    fn explain_write_write(&self, from: u32, to: u32) -> DependencyReason {
        // Prefer the pair that is closest in the version order, if that is known.
        let mut best: Option<(u32, u32, u32)> = None;
        for (later, key) in self.versions_written(to) {
            let late = self.read_write_index.list_position_sort_key(self.history, key, later);
            for (earlier, _) in self.versions_written(from).filter(|(_, other)| *other == key) {
                let early = self.read_write_index.list_position_sort_key(self.history, key, earlier);
                if early < late && best.is_none_or(|(distance, ..)| late - early < distance) {
                    best = Some((late - early, earlier, later));
                }
            }
        }
        debug_assert!(best.is_some(), "{to} overwrote nothing of {from}");
        best.map_or(DependencyReason::AssumedWriteOrder, |(_, earlier, later)| DependencyReason::Overwrote {
            earlier,
            later,
        })
    }

    fn explain_anti_dependency(&self, from: u32, to: u32) -> DependencyReason {
        let is_list = self.history.data_type() == KeyDataType::Lists;
        let mut best: Option<(u32, u32, u32)> = None;
        for read in self.read_write_index.external_reads(from) {
            for (written, _) in self.versions_written(to).filter(|(_, key)| *key == read.key_id) {
                if !is_list {
                    if self.definitely_overwrote(to, read.key_id, read.version_id, written) {
                        return DependencyReason::Missed { seen: read.version_id, written };
                    }
                    continue;
                }
                let place = self.read_write_index.list_position_sort_key(self.history, read.key_id, written);
                if read.observed_list_len <= place
                    && best.is_none_or(|(distance, ..)| place - read.observed_list_len < distance)
                {
                    best = Some((place - read.observed_list_len, read.version_id, written));
                }
            }
        }
        debug_assert!(best.is_some(), "{from} missed nothing of {to}");
        best.map_or(DependencyReason::AssumedWriteOrder, |(_, seen, written)| DependencyReason::Missed {
            seen,
            written,
        })
    }

    /// Whether the history proves that `writer` overwrote the register version `old_version` with `new_version`. That requires
    /// `new_version` to be its final write to `key`. Also, `old_version` must be the initial version, or a version with one
    /// committed writer that `writer` read.
    fn definitely_overwrote(&self, writer: u32, key: u32, old_version: u32, new_version: u32) -> bool {
        if self.read_write_index.final_version_written(writer, key) != Some(new_version) {
            return false;
        }
        let saw_it = || {
            self.read_write_index
                .external_reads(writer)
                .iter()
                .any(|read| (read.key_id, read.version_id) == (key, old_version))
        };
        match self.read_write_index.version_source(key, old_version) {
            VersionSource::Initial => true,
            VersionSource::WrittenBy(_) => saw_it(),
            VersionSource::Ambiguous => false,
        }
    }

    /// Every version that `txn` wrote or appended, as (version, key) pairs in program order.
    fn versions_written(&self, txn: u32) -> impl Iterator<Item = (u32, u32)> + '_ {
        self.history.micro_ops(txn).filter_map(|mop| match mop {
            MicroOp::Append { key, version } | MicroOp::Write { key, version } => Some((version, key)),
            MicroOp::Read { .. } => None,
        })
    }
}

impl ReadWriteIndex {
    /// Returns a sort key that puts the elements of `key`'s list in list order. It is the index of the element `version` within
    /// the prefix on which all reads of the key agree. Any other element gets that prefix's length, so that it sorts last, and a
    /// register's versions all get 0.
    pub(crate) fn list_position_sort_key(&self, history: &TransactionHistory, key: u32, version: u32) -> u32 {
        match history.data_type() {
            KeyDataType::Registers => 0,
            KeyDataType::Lists => self
                .position_in_agreed_list_prefix(key, version)
                .unwrap_or_else(|| self.agreed_prefix_len(key)),
        }
    }
}
