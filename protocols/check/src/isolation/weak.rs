//! Checks monotonic atomic view, read atomic and causal consistency, as defined by Biswas and Enea ("On the
//! Complexity of Checking Transactional Consistency", OOPSLA 2019), with the algorithms of AWDIT ("An Optimal Weak
//! Database Isolation Tester", PLDI 2025).
//!
//! Each level requires a total commit order that extends reads-from (and session order, if it applies) and obeys one
//! axiom: if a transaction reads x from T1, and T2 also wrote x and is visible to the read, then T2 commits before
//! T1. The levels differ in when T2 is *visible*:
//!
//! - monotonic atomic view (their read committed): the transaction has already read from T2;
//! - read atomic: the transaction reads from T2 at any point, or T2 precedes it in its session;
//! - causal: a chain of reads-from and session edges leads from T2 to the transaction.
//!
//! Each level is therefore decided by adding the edges that its axiom requires and looking for a cycle. Causal
//! consistency uses vector clocks, because only each session's last visible writer of x matters. Clocks are computed
//! for one block of sessions at a time, so they never take more than [`MAX_VECTOR_CLOCK_ENTRIES`] entries.
//!
//! If the version order is known (for lists), the commit order must extend it too.

use super::evidence::{Dependency, DependencyReason};
use super::explain::EdgeExplainer;
use super::graph::{
    EdgeKind, EdgeKindSet, EdgeList, Graph, JaggedArray, PathFinder, StronglyConnectedComponents,
};
use super::history::TransactionHistory;
use super::lattice::{Anomaly, ExtraOrderingEdges, Model};
use super::read_write_index::{NO_INDEX, ReadWriteIndex, VersionSource};

/// The maximum number of 32-bit entries in all vector clocks together (256 MiB).
const MAX_VECTOR_CLOCK_ENTRIES: usize = 1 << 26;

/// An isolation level that can be checked in polynomial time, by inferring commit order edges and looking for a cycle.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WeakIsolationLevel {
    MonotonicAtomicView,
    ReadAtomic,
    Causal,
}

impl WeakIsolationLevel {
    /// Returns the [`Model`] for this level. It is the plain variant if `order` is `DataDependenciesOnly`, and otherwise the
    /// strong session variant, which also respects session order.
    pub(crate) fn to_consistency_model(self, order: ExtraOrderingEdges) -> Model {
        match (self, order) {
            (WeakIsolationLevel::MonotonicAtomicView, ExtraOrderingEdges::DataDependenciesOnly) => {
                Model::MonotonicAtomicView
            }
            (WeakIsolationLevel::MonotonicAtomicView, _) => Model::StrongSessionMonotonicAtomicView,
            (WeakIsolationLevel::ReadAtomic, ExtraOrderingEdges::DataDependenciesOnly) => Model::ReadAtomic,
            (WeakIsolationLevel::ReadAtomic, _) => Model::StrongSessionReadAtomic,
            (WeakIsolationLevel::Causal, ExtraOrderingEdges::DataDependenciesOnly) => Model::CausalCerone,
            (WeakIsolationLevel::Causal, _) => Model::StrongSessionCausal,
        }
    }

    fn violation_anomaly(self, order: ExtraOrderingEdges) -> Anomaly {
        match self {
            WeakIsolationLevel::MonotonicAtomicView => Anomaly::Vanished(order),
            WeakIsolationLevel::ReadAtomic => Anomaly::Fractured(order),
            WeakIsolationLevel::Causal => Anomaly::NotCausal(order),
        }
    }
}

/// A partition of the committed transactions into chains, each of which is totally ordered and is normally one client's session.
/// It also indexes each key's writers by chain.
#[derive(Clone, Debug)]
struct SessionChains {
    /// The number of each transaction's chain (normally its client's session), or [`NO_INDEX`] if the transaction is not known to
    /// have committed.
    chain_by_txn: Vec<u32>,
    /// Each transaction's position, from 0, within its chain (normally its client's session).
    index_in_chain_by_txn: Vec<u32>,
    chain_count: u32,
    /// For each key, the committed transactions that wrote it. They are sorted by chain (normally one client's session) and then
    /// by position within the chain.
    writers_by_key: JaggedArray,
}

impl SessionChains {
    fn new(history: &TransactionHistory, facts: &ReadWriteIndex, order: ExtraOrderingEdges) -> Self {
        let mut chains = Self {
            chain_by_txn: vec![NO_INDEX; history.len() as usize],
            index_in_chain_by_txn: vec![0; history.len() as usize],
            chain_count: 0,
            writers_by_key: facts.writers_by_key(history),
        };
        // An indeterminate transaction precedes nothing in its session, so it gets its own chain unless it is the
        // last.
        let mut last = vec![NO_INDEX; history.process_count() as usize];
        for transaction in (0..history.len()).filter(|index| facts.is_committed(*index)) {
            last[history.process_of(transaction) as usize] = transaction;
        }
        // Each process's chain and its length so far.
        let mut current = vec![(NO_INDEX, 0); history.process_count() as usize];
        for transaction in (0..history.len()).filter(|index| facts.is_committed(*index)) {
            let process = history.process_of(transaction) as usize;
            let alone = order == ExtraOrderingEdges::DataDependenciesOnly
                || !(facts.is_commit_acknowledged(transaction) || last[process] == transaction);
            if alone || current[process].0 == NO_INDEX {
                chains.chain_by_txn[transaction as usize] = chains.chain_count;
                if !alone {
                    current[process] = (chains.chain_count, 1);
                }
                chains.chain_count += 1;
                continue;
            }
            (chains.chain_by_txn[transaction as usize], chains.index_in_chain_by_txn[transaction as usize]) =
                current[process];
            current[process].1 += 1;
        }
        let Self { chain_by_txn, index_in_chain_by_txn: index, writers_by_key, .. } = &mut chains;
        for key in 0..history.key_count() {
            let row = writers_by_key.row_mut(key);
            row.sort_unstable_by_key(|writer| (chain_by_txn[*writer as usize], index[*writer as usize]));
        }
        chains
    }

    fn chain_position(&self, transaction: u32) -> (u32, u32) {
        (self.chain_by_txn[transaction as usize], self.index_in_chain_by_txn[transaction as usize])
    }

    /// Returns the last of `writers` that comes before position `index` in `chain`. A chain is a sequence of transactions,
    /// normally one client's session. `writers` must be sorted by chain and then by position.
    fn last_writer_before(&self, writers: &[u32], chain: u32, index: u32) -> Option<u32> {
        let count = writers.partition_point(|writer| self.chain_position(*writer) < (chain, index));
        let last = *writers[..count].last()?;
        (self.chain_by_txn[last as usize] == chain).then_some(last)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum WeakIsolationCheckPass {
    InferEdges,
    SearchForCycle,
    Done,
}

/// A check of a history against one [`WeakIsolationLevel`], which runs a bounded number of steps at a time.
#[derive(Clone, Debug)]
pub(crate) struct WeakIsolationCheck {
    level: WeakIsolationLevel,
    additional_order_edges: ExtraOrderingEdges,
    chains: SessionChains,
    /// The edges known before any inference, which the commit order must respect: reads-from, version order and, if it applies,
    /// session order.
    known_commit_order_edges: Graph,
    /// The commit order edges that the isolation level has been found to require so far.
    inferred_edges: EdgeList,
    /// A violation, if one was found: a transaction read a key's initial version although another's write of that key was visible
    /// to it. Holds (reader, key, writer).
    stale_initial_read_violation: Option<(u32, u32, u32)>,
    pass: WeakIsolationCheckPass,
    next_txn_index: u32,
    // The following fields are only for causal consistency.
    /// The transaction numbers in the order in which the check visits them. For causal consistency, each comes after its causal
    /// predecessors. At the other levels they are in numeric order.
    txns_in_causal_order: Vec<u32>,
    /// The direct causal predecessors of each transaction.
    causal_predecessors: Graph,
    /// The number of the first chain (normally one client's session) that the vector clocks currently cover. To limit memory,
    /// they cover one block of consecutive chains at a time.
    first_chain_covered_by_clocks: u32,
    /// The number of entries in each vector clock, one per chain (normally one client's session). If the history has more chains
    /// than this, the check makes several passes.
    chains_per_vector_clock: u32,
    /// Each transaction's vector clock, as one row of `chains_per_vector_clock` entries. Each entry stands for one chain
    /// (normally one client's session) and counts that chain's transactions that causally precede this one.
    vector_clocks_by_txn: Vec<u32>,
    /// For each key, the transaction processed most recently that read it, and the version that it read. Only read atomic uses
    /// this.
    last_reader_and_version_by_key: Vec<(u32, u32)>,
    commit_order_graph_with_sccs: Option<(Graph, StronglyConnectedComponents)>,
}

impl WeakIsolationCheck {
    /// Starts checking `history` for `level`. The reads-from, version order and (if it applies) session order edges of `graph`
    /// must not form a cycle. `max_bytes` limits the memory for vector clocks.
    pub(crate) fn new(
        history: &TransactionHistory,
        facts: &ReadWriteIndex,
        graph: &Graph,
        level: WeakIsolationLevel,
        additional_order_edges: ExtraOrderingEdges,
        max_bytes: u64,
    ) -> Self {
        let chains = SessionChains::new(history, facts, additional_order_edges);
        let causes = add_session_edges_if_required(
            EdgeKindSet::NONE.with(EdgeKind::WriteRead),
            additional_order_edges,
        );
        let known_commit_order_edges =
            graph.filtered_subgraph(history.len(), causes.with(EdgeKind::WriteWrite));
        let (txns_in_causal_order, causal_predecessors, chains_per_vector_clock) = if level
            == WeakIsolationLevel::Causal
        {
            let causes = graph.filtered_subgraph(history.len(), causes);
            let words = (max_bytes / size_of::<u32>() as u64).min(MAX_VECTOR_CLOCK_ENTRIES as u64) as usize;
            let chains_per_vector_clock = (words / history.len().max(1) as usize).max(1) as u32;
            (
                causes.topological_order().unwrap_or_default(),
                causes.reversed(),
                chains_per_vector_clock.min(chains.chain_count.max(1)),
            )
        } else {
            ((0..history.len()).collect(), Graph::default(), 1)
        };
        let clocks = if level == WeakIsolationLevel::Causal {
            chains_per_vector_clock as usize * history.len() as usize
        } else {
            0
        };
        Self {
            level,
            additional_order_edges,
            chains,
            known_commit_order_edges,
            inferred_edges: EdgeList::default(),
            stale_initial_read_violation: None,
            pass: WeakIsolationCheckPass::InferEdges,
            next_txn_index: 0,
            txns_in_causal_order,
            causal_predecessors,
            first_chain_covered_by_clocks: 0,
            chains_per_vector_clock,
            vector_clocks_by_txn: vec![0; clocks],
            last_reader_and_version_by_key: vec![
                (NO_INDEX, NO_INDEX);
                if level == WeakIsolationLevel::ReadAtomic {
                    history.key_count() as usize
                } else {
                    0
                }
            ],
            commit_order_graph_with_sccs: None,
        }
    }

    /// Estimates the number of steps that [`Self::advance`] needs for the whole check.
    pub(crate) fn estimated_steps(&self, facts: &ReadWriteIndex) -> u64 {
        let size = self.txns_in_causal_order.len() as u64 + facts.external_read_count() as u64;
        match self.level {
            WeakIsolationLevel::Causal => size * u64::from(self.chains.chain_count).max(1),
            WeakIsolationLevel::MonotonicAtomicView | WeakIsolationLevel::ReadAtomic => size,
        }
    }

    /// Continues the check until it is decided or `steps_left`, which it decrements, runs out. Returns true once it is decided.
    pub(crate) fn advance(&mut self, facts: &ReadWriteIndex, steps_left: &mut u64) -> bool {
        while *steps_left > 0 && self.pass == WeakIsolationCheckPass::InferEdges {
            if self.stale_initial_read_violation.is_some() {
                self.pass = WeakIsolationCheckPass::Done;
                break;
            }
            if self.next_txn_index as usize == self.txns_in_causal_order.len() {
                self.next_txn_index = 0;
                self.first_chain_covered_by_clocks += self.chains_per_vector_clock;
                if self.level == WeakIsolationLevel::Causal
                    && self.first_chain_covered_by_clocks < self.chains.chain_count
                {
                    continue;
                }
                self.pass = WeakIsolationCheckPass::SearchForCycle;
                self.vector_clocks_by_txn = Vec::new();
                let inferred = std::mem::take(&mut self.inferred_edges);
                let graph = self.known_commit_order_edges.with_edges(inferred);
                let components = StronglyConnectedComponents::new(&graph, EdgeKindSet::ALL);
                self.commit_order_graph_with_sccs = Some((graph, components));
                break;
            }
            let transaction = self.txns_in_causal_order[self.next_txn_index as usize];
            self.next_txn_index += 1;
            let before = self.inferred_edges.len();
            let reads = facts.external_reads(transaction).len() as u64;
            let cost = match self.level {
                WeakIsolationLevel::MonotonicAtomicView => {
                    self.infer_monotonic_view_edges(facts, transaction)
                }
                WeakIsolationLevel::ReadAtomic => self.infer_read_atomic_edges(facts, transaction),
                WeakIsolationLevel::Causal => self.infer_causal_edges(facts, transaction),
            };
            *steps_left =
                steps_left.saturating_sub(1 + reads + cost + (self.inferred_edges.len() - before) as u64);
        }
        if self.pass == WeakIsolationCheckPass::SearchForCycle
            && let Some((graph, components)) = &mut self.commit_order_graph_with_sccs
            && components.advance(graph, steps_left)
        {
            self.pass = WeakIsolationCheckPass::Done;
        }
        self.pass == WeakIsolationCheckPass::Done
    }

    /// Records that `visible_writer` must commit before the writer of `version`, because it also wrote `key` and was visible when
    /// `reader` read that version. If `version` is the initial one, this records a violation instead.
    fn apply_commit_order_axiom(
        &mut self,
        facts: &ReadWriteIndex,
        reader: u32,
        key: u32,
        version: u32,
        visible_writer: u32,
    ) {
        match facts.version_source(key, version) {
            VersionSource::WrittenBy(writer) if writer != visible_writer => {
                self.inferred_edges.push(visible_writer, EdgeKind::InferredCommitOrder, writer)
            }
            VersionSource::Initial => self.stale_initial_read_violation = Some((reader, key, visible_writer)),
            VersionSource::WrittenBy(_) | VersionSource::Ambiguous => {}
        }
    }

    /// Adds the commit order edges that monotonic atomic view requires for the reads of transaction `reader`. Once it has read
    /// from a writer, that writer is visible to all its later reads. Returns the cost in steps.
    fn infer_monotonic_view_edges(&mut self, facts: &ReadWriteIndex, reader: u32) -> u64 {
        let reads = facts.external_reads(reader);
        let mut by_key: Vec<(u32, u32)> = reads.iter().zip(0..).map(|(read, at)| (read.key_id, at)).collect();
        by_key.sort_unstable();
        let mut sources: Vec<u32> = Vec::new();
        let mut cost = 0;
        for (read, at) in reads.iter().zip(0_u32..) {
            let VersionSource::WrittenBy(seen) = facts.version_source(read.key_id, read.version_id) else {
                continue;
            };
            // A writer that was seen before adds no new edges.
            if let Err(slot) = sources.binary_search(&seen) {
                sources.insert(slot, seen);
            } else {
                continue;
            }
            let (writes, rest) = (facts.final_writes(seen), &reads[at as usize + 1..]);
            if writes.len() < rest.len() {
                cost += writes.len() as u64;
                for write in writes {
                    // Only the first later read of another writer's version needs an edge. The rest follow from it.
                    let slot = by_key.partition_point(|spot| *spot <= (write.key_id, at));
                    let later = by_key[slot..].iter().take_while(|(key, _)| *key == write.key_id);
                    let version = |(_, later): &(u32, u32)| reads[*later as usize].version_id;
                    let is_other = |version: &u32| {
                        facts.version_source(write.key_id, *version) != VersionSource::WrittenBy(seen)
                    };
                    if let Some(version) = later.map(version).find(is_other) {
                        self.apply_commit_order_axiom(facts, reader, write.key_id, version, seen);
                    }
                }
            } else {
                cost += rest.len() as u64;
                for later in
                    rest.iter().filter(|later| facts.final_version_written(seen, later.key_id).is_some())
                {
                    self.apply_commit_order_axiom(facts, reader, later.key_id, later.version_id, seen);
                }
            }
        }
        cost
    }

    /// Adds the commit order edges that read atomic requires for the reads of transaction `reader`. Each version that it read
    /// must be no older than the writes of that key that it must see: those of every transaction that it reads from, and the last
    /// one in its own session. Returns the cost in steps.
    fn infer_read_atomic_edges(&mut self, facts: &ReadWriteIndex, reader: u32) -> u64 {
        let reads = facts.external_reads(reader);
        let mut cost = 0;
        let mut sources: Vec<u32> = Vec::new();
        let (chain, index) = self.chains.chain_position(reader);
        for read in reads {
            self.last_reader_and_version_by_key[read.key_id as usize] = (reader, read.version_id);
            if let VersionSource::WrittenBy(seen) = facts.version_source(read.key_id, read.version_id) {
                sources.push(seen);
            }
            let writers = self.chains.writers_by_key.row(read.key_id);
            if let Some(last) = self.chains.last_writer_before(writers, chain, index) {
                self.apply_commit_order_axiom(facts, reader, read.key_id, read.version_id, last);
            }
        }
        sources.sort_unstable();
        sources.dedup();
        for seen in sources {
            let writes = facts.final_writes(seen);
            cost += writes.len().min(reads.len()) as u64;
            if writes.len() <= reads.len() {
                for write in writes {
                    let (by, version) = self.last_reader_and_version_by_key[write.key_id as usize];
                    if by == reader {
                        self.apply_commit_order_axiom(facts, reader, write.key_id, version, seen);
                    }
                }
            } else {
                for read in
                    reads.iter().filter(|read| facts.final_version_written(seen, read.key_id).is_some())
                {
                    self.apply_commit_order_axiom(facts, reader, read.key_id, read.version_id, seen);
                }
            }
        }
        cost
    }

    /// Adds the commit order edges that causal consistency requires for the reads of transaction `reader`. In each chain
    /// (normally one client's session) that the vector clocks currently cover, it considers only the key's last writer that
    /// causally precedes `reader`. Returns the cost in steps.
    fn infer_causal_edges(&mut self, facts: &ReadWriteIndex, reader: u32) -> u64 {
        let width = self.chains_per_vector_clock as usize;
        let block = self.first_chain_covered_by_clocks
            ..(self.first_chain_covered_by_clocks + self.chains_per_vector_clock)
                .min(self.chains.chain_count);
        let row = reader as usize * width;
        self.vector_clocks_by_txn[row..row + width].fill(0);
        let mut cost = width as u64;
        for (_, cause) in self.causal_predecessors.outgoing_edges(reader) {
            cost += width as u64;
            let other = cause as usize * width;
            for column in 0..block.len() {
                self.vector_clocks_by_txn[row + column] =
                    self.vector_clocks_by_txn[row + column].max(self.vector_clocks_by_txn[other + column]);
            }
            let (chain, index) = self.chains.chain_position(cause);
            if block.contains(&chain) {
                let slot = &mut self.vector_clocks_by_txn[row + (chain - block.start) as usize];
                *slot = (*slot).max(index + 1);
            }
        }
        for read in facts.external_reads(reader) {
            let source = facts.version_source(read.key_id, read.version_id);
            let writers = self.chains.writers_by_key.row(read.key_id);
            let mut from =
                writers.partition_point(|writer| self.chains.chain_position(*writer).0 < block.start);
            let mut found: Vec<u32> = Vec::new();
            while let Some(first) = writers.get(from) {
                let (chain, _) = self.chains.chain_position(*first);
                if chain >= block.end {
                    break;
                }
                cost += 1;
                let column = (chain - block.start) as usize;
                let rest = &writers[from..];
                let seen = self.vector_clocks_by_txn[row + column];
                if let Some(last) = self.chains.last_writer_before(rest, chain, seen) {
                    // No edge is needed if it already precedes the writer.
                    let known = matches!(source, VersionSource::WrittenBy(writer)
                        if self.vector_clocks_by_txn[writer as usize * width + column] > self.chains.chain_position(last).1);
                    if !known {
                        found.push(last);
                    }
                }
                from += rest.partition_point(|writer| self.chains.chain_position(*writer).0 == chain);
            }
            for last in found {
                self.apply_commit_order_axiom(facts, reader, read.key_id, read.version_id, last);
            }
        }
        cost
    }

    /// The anomaly to report if the history violates the isolation level being checked.
    pub(crate) fn anomaly_reported_if_violated(&self) -> Anomaly {
        self.level.violation_anomaly(self.additional_order_edges)
    }

    /// Returns a valid commit order of the committed transactions, or else a dependency cycle that rules one out. Call it only
    /// after [`Self::advance`] has returned true.
    pub(crate) fn commit_order_or_cycle(
        &self,
        explainer: EdgeExplainer<'_>,
    ) -> Result<Vec<u32>, Vec<Dependency>> {
        if let Some((reader, key, other)) = self.stale_initial_read_violation {
            let facts = explainer.read_write_index;
            let seen = facts.initial_version(explainer.history, key);
            let written = facts.final_version_written(other, key).unwrap_or(NO_INDEX);
            let missed =
                Dependency { from: reader, to: other, because: DependencyReason::Missed { seen, written } };
            let mut links = vec![missed];
            links.extend(self.causal_path_to_reader(explainer, other, reader));
            return Err(links);
        }
        let Some((graph, components)) = &self.commit_order_graph_with_sccs else { return Ok(Vec::new()) };
        let Some(scc) = components.multi_node_components().iter().min_by_key(|scc| scc.len()) else {
            let order = graph.topological_order().unwrap_or_default();
            return Ok(order
                .into_iter()
                .filter(|index| explainer.read_write_index.is_committed(*index))
                .collect());
        };
        Err(self.find_short_cycle(explainer, graph, components, scc))
    }

    /// Finds a short cycle that includes at least one [`EdgeKind::InferredCommitOrder`] edge. The cycle lies within the strongly
    /// connected component `scc`.
    fn find_short_cycle(
        &self,
        explainer: EdgeExplainer<'_>,
        graph: &Graph,
        components: &StronglyConnectedComponents,
        scc: &[u32],
    ) -> Vec<Dependency> {
        let edges =
            scc.iter().flat_map(|from| graph.outgoing_edges(*from).map(move |(kind, to)| (*from, kind, to)));
        let closing = edges.filter(|(from, kind, to)| {
            *kind == EdgeKind::InferredCommitOrder && components.in_same_component(*from, *to)
        });
        let path = PathFinder::shortest_cycle(graph, closing, EdgeKindSet::ALL, &mut u64::MAX.clone())
            .unwrap_or_default();
        let mut from = path.last().map_or(0, |(_, node)| *node);
        let mut links = Vec::new();
        for (kind, to) in path {
            links.push(match kind {
                EdgeKind::InferredCommitOrder => self.explain_inferred_edge(explainer, from, to),
                _ => explainer.explain_edge(from, kind, to),
            });
            from = to;
        }
        links
    }

    /// Explains why transaction `from` must commit before `to`, by finding a read that returned `to`'s write although `from`'s
    /// write of the same key was visible to it.
    fn explain_inferred_edge(&self, explainer: EdgeExplainer<'_>, from: u32, to: u32) -> Dependency {
        let facts = explainer.read_write_index;
        let mut found = None;
        'search: for reader in 0..explainer.history.len() {
            for (read, at) in facts.external_reads(reader).iter().zip(0_usize..) {
                if facts.version_source(read.key_id, read.version_id) != VersionSource::WrittenBy(to) {
                    continue;
                }
                let Some(other) = facts.final_version_written(from, read.key_id) else { continue };
                if self.is_writer_visible_to_read(explainer, from, reader, at) {
                    found = Some((reader, read.version_id, other));
                    break 'search;
                }
            }
        }
        let because = match found {
            Some((reader, seen, other)) => DependencyReason::Must {
                reader,
                seen,
                other,
                via: self.causal_path_to_reader(explainer, from, reader),
            },
            None => DependencyReason::AssumedWriteOrder,
        };
        Dependency { from, to, because }
    }

    /// Whether the isolation level requires a read to see the writes of transaction `writer` (or newer ones). The read is the
    /// external read at `read_index` in transaction `reader`.
    fn is_writer_visible_to_read(
        &self,
        explainer: EdgeExplainer<'_>,
        writer: u32,
        reader: u32,
        read_index: usize,
    ) -> bool {
        let reads = explainer.read_write_index.external_reads(reader);
        let limit =
            if self.level == WeakIsolationLevel::MonotonicAtomicView { read_index } else { reads.len() };
        let saw = reads[..limit].iter().any(|read| {
            explainer.read_write_index.version_source(read.key_id, read.version_id)
                == VersionSource::WrittenBy(writer)
        });
        if saw || self.level == WeakIsolationLevel::MonotonicAtomicView {
            return saw;
        }
        let ((chain, index), other) =
            (self.chains.chain_position(writer), self.chains.chain_position(reader));
        if chain == other.0 && index < other.1 {
            return true;
        }
        self.level == WeakIsolationLevel::Causal
            && !self.causal_path_to_reader(explainer, writer, reader).is_empty()
    }

    /// Returns a path of dependencies from transaction `earlier` to transaction `reader` along reads-from edges and, if it
    /// applies, session order. The path is empty if there is none.
    fn causal_path_to_reader(
        &self,
        explainer: EdgeExplainer<'_>,
        earlier: u32,
        reader: u32,
    ) -> Vec<Dependency> {
        let facts = explainer.read_write_index;
        let saw = |read: &super::read_write_index::ExternalRead| {
            facts.version_source(read.key_id, read.version_id) == VersionSource::WrittenBy(earlier)
        };
        if facts.external_reads(reader).iter().any(saw) {
            return vec![explainer.explain_edge(earlier, EdgeKind::WriteRead, reader)];
        }
        let ((chain, index), other) =
            (self.chains.chain_position(earlier), self.chains.chain_position(reader));
        if chain == other.0 && index < other.1 {
            return vec![explainer.explain_edge(earlier, EdgeKind::SessionOrder, reader)];
        }
        let kinds = add_session_edges_if_required(
            EdgeKindSet::NONE.with(EdgeKind::WriteRead),
            self.additional_order_edges,
        );
        let path = PathFinder::new(&self.known_commit_order_edges).shortest_path(
            &self.known_commit_order_edges,
            kinds,
            earlier,
            reader,
            &mut u64::MAX.clone(),
        );
        explainer.explain_path(earlier, &path.unwrap_or_default())
    }
}

fn add_session_edges_if_required(kinds: EdgeKindSet, order: ExtraOrderingEdges) -> EdgeKindSet {
    if order == ExtraOrderingEdges::DataDependenciesOnly { kinds } else { kinds.with(EdgeKind::SessionOrder) }
}
