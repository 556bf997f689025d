//! Builds the dependency graph of a history (Adya's direct serialization graph, plus session and real-time order).
//!
//! # Lists
//! As far as all reads of a key agree, they reveal its version order (Alvaro and Kingsbury, "Elle", VLDB 2020). Each
//! writer has a write-write dependency on the previous one. A reader has a write-read dependency on the writer of its
//! last element, and an anti-dependency to the writer of the next. Unobserved appends come after the agreed prefix,
//! in no particular order.
//!
//! # Registers
//! Each read's writer is known, but the version order mostly is not. Two rules hold at every level above read
//! uncommitted: the initial version precedes all others, and a version that a transaction read precedes the one that
//! it then wrote. Readers of the older version therefore have an anti-dependency to the writer of the newer one. The
//! rest is left to [`super::search`].
//!
//! # Session and real-time order
//! Session edges lead from each committed transaction to the next of its process. Real-time edges lead from completed
//! transactions to those that began later, through a chain of auxiliary nodes, one for each invocation that follows
//! new completions. An indeterminate transaction may take effect at any time, so it has no outgoing edges of either
//! kind.

use super::graph::{EdgeKind, EdgeList, Graph};
use super::history::{KeyDataType, MicroOp, TransactionHistory};
use super::read_write_index::{NO_INDEX, ReadWriteIndex, VersionSource};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum BuildStage {
    VersionOrderEdges,
    PerTransactionEdges,
    AntiDependencies,
    RealTimeEdges,
    Done,
}

/// A resumable builder of the dependency graph.
#[derive(Clone, Debug)]
pub(crate) struct DependencyGraphBuilder {
    stage: BuildStage,
    next_item_in_stage: u32,
    edges: EdgeList,
    node_count: u32,
    /// For each key that holds a list, the offset at which that key's section of `next_appender_by_list_prefix` starts.
    next_appender_offsets_by_key: Vec<u32>,
    /// For each prefix of each key's list, the transaction that appended the next element, or `NO_INDEX` if no later writer is
    /// known. The index is the key's offset in `next_appender_offsets_by_key` plus the prefix length. Only the part of a list on
    /// which all reads agree is covered.
    next_appender_by_list_prefix: Vec<u32>,
    /// For each key that holds a list, (last appender, last acknowledged appender) as transaction numbers. Only the prefix of the
    /// list on which all reads agree counts. Either is `NO_INDEX` if there is none.
    agreed_prefix_last_writers: Vec<(u32, u32)>,
    /// The readers that still need outgoing anti-dependency edges. If keys hold registers, each entry is (version, transaction
    /// that read it). If they hold lists, it is (key, transaction that read the list up to the end of the prefix on which all
    /// reads agree).
    pending_anti_dependency_sources: Vec<(u32, u32)>,
    /// The writers that still need incoming anti-dependency edges. If keys hold registers, each entry is (version, transaction
    /// that overwrote it). If they hold lists, it is (key, transaction whose appended element is not in the prefix on which all
    /// reads agree).
    pending_anti_dependency_targets: Vec<(u32, u32)>,
    /// For each process, its latest transaction so far whose commit was acknowledged, or `NO_INDEX`. The process's next
    /// session-order edge starts there.
    last_acked_txn_by_process: Vec<u32>,
    /// The invocations and completions of transactions, from which the real-time edges are built. Each is (position, whether it
    /// is an invocation, transaction).
    invocation_or_completion_events: Vec<(u64, bool, u32)>,
    first_real_time_auxiliary_node: u32,
    /// Real-time order is encoded as a chain of auxiliary nodes, which stand for points in time and not for transactions. This is
    /// the newest of them, or `NO_INDEX` if there is none yet.
    newest_real_time_auxiliary_node: u32,
    /// The transactions that have completed since the last invocation. At the next invocation, each gets an edge to a new node in
    /// the chain that encodes real-time order.
    txns_awaiting_real_time_edge: Vec<u32>,
}

impl DependencyGraphBuilder {
    pub(crate) fn new(history: &TransactionHistory) -> Self {
        let is_list = history.data_type() == KeyDataType::Lists;
        Self {
            stage: if is_list { BuildStage::VersionOrderEdges } else { BuildStage::PerTransactionEdges },
            next_item_in_stage: 0,
            edges: EdgeList::default(),
            node_count: history.len(),
            next_appender_offsets_by_key: Vec::new(),
            next_appender_by_list_prefix: Vec::new(),
            agreed_prefix_last_writers: Vec::new(),
            pending_anti_dependency_sources: Vec::new(),
            pending_anti_dependency_targets: Vec::new(),
            last_acked_txn_by_process: vec![NO_INDEX; history.process_count() as usize],
            invocation_or_completion_events: Vec::new(),
            first_real_time_auxiliary_node: history.len(),
            newest_real_time_auxiliary_node: NO_INDEX,
            txns_awaiting_real_time_edge: Vec::new(),
        }
    }

    /// Returns the finished graph and the ID of the first auxiliary (non-transaction) node that encodes real-time order.
    /// Auxiliary nodes with smaller IDs encode anti-dependencies.
    pub(crate) fn into_graph_and_first_time_node(self) -> (Graph, u32) {
        (Graph::new(self.node_count, self.edges), self.first_real_time_auxiliary_node)
    }

    /// Continues building the graph for about `steps_left` steps and subtracts the steps used. Returns true once the graph is
    /// complete.
    pub(crate) fn advance(
        &mut self,
        history: &TransactionHistory,
        index: &ReadWriteIndex,
        steps_left: &mut u64,
    ) -> bool {
        while *steps_left > 0 && self.stage != BuildStage::Done {
            let end = match self.stage {
                BuildStage::VersionOrderEdges => history.key_count(),
                BuildStage::PerTransactionEdges => history.len(),
                BuildStage::AntiDependencies => 1,
                BuildStage::RealTimeEdges | BuildStage::Done => {
                    self.invocation_or_completion_events.len() as u32
                }
            };
            if self.next_item_in_stage == end {
                self.next_item_in_stage = 0;
                self.stage = match self.stage {
                    BuildStage::VersionOrderEdges => BuildStage::PerTransactionEdges,
                    BuildStage::PerTransactionEdges => BuildStage::AntiDependencies,
                    BuildStage::AntiDependencies => {
                        self.first_real_time_auxiliary_node = self.node_count;
                        // At equal positions an invocation sorts first, so that it counts as concurrent with the
                        // completion.
                        self.invocation_or_completion_events
                            .sort_unstable_by_key(|(at, begins, txn)| (*at, !begins, *txn));
                        BuildStage::RealTimeEdges
                    }
                    BuildStage::RealTimeEdges | BuildStage::Done => BuildStage::Done,
                };
                continue;
            }
            let cost = match self.stage {
                BuildStage::VersionOrderEdges => {
                    self.add_version_order_edges(history, index);
                    index.agreed_prefix_len(self.next_item_in_stage)
                }
                BuildStage::PerTransactionEdges => {
                    match history.data_type() {
                        KeyDataType::Lists => self.add_list_data_dependencies(history, index),
                        KeyDataType::Registers => self.add_register_data_dependencies(history, index),
                    }
                    self.add_session_order_edge(history, index);
                    history.micro_op_range(self.next_item_in_stage).len() as u32
                }
                BuildStage::AntiDependencies => self.add_anti_dependencies(history, index),
                BuildStage::RealTimeEdges | BuildStage::Done => {
                    self.add_real_time_edges();
                    1
                }
            };
            *steps_left = steps_left.saturating_sub(u64::from(cost) + 1);
            self.next_item_in_stage += 1;
        }
        self.stage == BuildStage::Done
    }

    /// Adds write-write edges between consecutive appenders to one list, the key with the ID `next_item_in_stage`. Only the
    /// prefix of the list on which all reads agree is covered.
    fn add_version_order_edges(&mut self, history: &TransactionHistory, index: &ReadWriteIndex) {
        let key = self.next_item_in_stage;
        let start = self.next_appender_by_list_prefix.len();
        self.next_appender_offsets_by_key.push(start as u32);
        let (mut previous, mut previous_acked) = (NO_INDEX, NO_INDEX);
        for version in &history.longest_read_list(key)[..index.agreed_prefix_len(key) as usize] {
            let VersionSource::WrittenBy(writer) = index.version_source(key, *version) else {
                self.next_appender_by_list_prefix.push(NO_INDEX);
                continue;
            };
            self.next_appender_by_list_prefix.push(writer);
            self.add_write_write_edges(index, (previous, previous_acked), writer);
            previous = writer;
            if index.is_commit_acknowledged(writer) {
                previous_acked = writer;
            }
        }
        self.next_appender_by_list_prefix.push(NO_INDEX);
        self.agreed_prefix_last_writers.push((previous, previous_acked));
        // Where a writer is unknown, use the next known one.
        let mut follower = NO_INDEX;
        for slot in self.next_appender_by_list_prefix[start..].iter_mut().rev() {
            if *slot == NO_INDEX {
                *slot = follower;
            }
            follower = *slot;
        }
    }

    /// Adds a write-write edge to `writer` from the key's previous writer, `previous`. If `writer` is acknowledged, also adds one
    /// from the last acknowledged writer, `previous_acked`, which remains valid even if `previous` turns out to have aborted.
    fn add_write_write_edges(
        &mut self,
        index: &ReadWriteIndex,
        (previous, previous_acked): (u32, u32),
        writer: u32,
    ) {
        if previous != NO_INDEX && previous != writer {
            self.edges.push(previous, EdgeKind::WriteWrite, writer);
        }
        let between = previous_acked != previous && previous_acked != writer && previous_acked != NO_INDEX;
        if between && index.is_commit_acknowledged(writer) {
            self.edges.push(previous_acked, EdgeKind::WriteWrite, writer);
        }
    }

    fn add_list_data_dependencies(&mut self, history: &TransactionHistory, index: &ReadWriteIndex) {
        let txn = self.next_item_in_stage;
        if !index.is_committed(txn) {
            return;
        }
        for read in index.external_reads(txn) {
            if let VersionSource::WrittenBy(writer) = index.version_source(read.key_id, read.version_id)
                && writer != txn
            {
                self.edges.push(writer, EdgeKind::WriteRead, txn);
            }
            if read.observed_list_len == NO_INDEX {
                continue;
            }
            let follower = self.next_appender_by_list_prefix
                [(self.next_appender_offsets_by_key[read.key_id as usize] + read.observed_list_len) as usize];
            if follower == NO_INDEX {
                self.pending_anti_dependency_sources.push((read.key_id, txn));
            } else if follower != txn {
                self.edges.push(txn, EdgeKind::ReadWrite, follower);
            }
        }
        for mop in history.micro_ops(txn) {
            if let MicroOp::Append { key, version } = mop
                && index.position_in_agreed_list_prefix(key, version).is_none()
                && self.pending_anti_dependency_targets.last() != Some(&(key, txn))
            {
                self.pending_anti_dependency_targets.push((key, txn));
            }
        }
    }

    fn add_register_data_dependencies(&mut self, history: &TransactionHistory, index: &ReadWriteIndex) {
        let txn = self.next_item_in_stage;
        for read in index.external_reads(txn) {
            match index.version_source(read.key_id, read.version_id) {
                VersionSource::Ambiguous => continue,
                VersionSource::WrittenBy(writer) => {
                    self.edges.push(writer, EdgeKind::WriteRead, txn);
                    if index.final_version_written(txn, read.key_id).is_some() {
                        self.pending_anti_dependency_targets.push((read.version_id, txn));
                    }
                }
                VersionSource::Initial => {}
            }
            self.pending_anti_dependency_sources.push((read.version_id, txn));
        }
        for write in index.final_writes(txn) {
            // Every write overwrites the initial version, whatever its value.
            self.pending_anti_dependency_targets.push((index.initial_version(history, write.key_id), txn));
        }
    }

    /// If the transaction being processed committed, adds a session-order edge to it from its process's last acknowledged
    /// transaction. Also records its invocation and completion for the real-time edges.
    fn add_session_order_edge(&mut self, history: &TransactionHistory, index: &ReadWriteIndex) {
        let txn = self.next_item_in_stage;
        if !index.is_committed(txn) {
            return;
        }
        let is_ok = index.is_commit_acknowledged(txn);
        let previous = &mut self.last_acked_txn_by_process[history.process_of(txn) as usize];
        if *previous != NO_INDEX {
            self.edges.push(*previous, EdgeKind::SessionOrder, txn);
        }
        if is_ok {
            *previous = txn;
        }
        let transaction = history.get(txn);
        self.invocation_or_completion_events.extend(transaction.began.map(|moment| (moment.at, true, txn)));
        if is_ok && transaction.began.is_some() {
            self.invocation_or_completion_events
                .extend(transaction.ended.map(|moment| (moment.at, false, txn)));
        }
    }

    /// Adds the pending anti-dependency edges, which lead from the readers of a list or register version to the transactions that
    /// later appended to it or overwrote it. Returns the cost in steps.
    fn add_anti_dependencies(&mut self, history: &TransactionHistory, index: &ReadWriteIndex) -> u32 {
        self.pending_anti_dependency_sources.sort_unstable();
        self.pending_anti_dependency_sources.dedup();
        self.pending_anti_dependency_targets.sort_unstable();
        self.pending_anti_dependency_targets.dedup();
        let readers = std::mem::take(&mut self.pending_anti_dependency_sources);
        let writers = std::mem::take(&mut self.pending_anti_dependency_targets);
        let mut from = 0;
        for group in writers.chunk_by(|a, b| a.0 == b.0) {
            let of = group[0].0;
            if history.data_type() == KeyDataType::Lists {
                let last = self.agreed_prefix_last_writers[of as usize];
                for (_, writer) in group {
                    self.add_write_write_edges(index, last, *writer);
                }
            }
            from += readers[from..].partition_point(|(other, _)| *other < of);
            let count = readers[from..].partition_point(|(other, _)| *other == of);
            self.add_all_pairs_anti_dependencies(&readers[from..from + count], group);
        }
        debug_assert!(index.external_read_count() >= readers.len());
        (readers.len() + writers.len()) as u32
    }

    /// Adds an anti-dependency edge from every reader to every writer other than itself. Each entry is (list key or register
    /// version, transaction), of which only the transaction is used. `writers` must be sorted by transaction.
    fn add_all_pairs_anti_dependencies(&mut self, readers: &[(u32, u32)], writers: &[(u32, u32)]) {
        if readers.len() * writers.len() <= 2 * (readers.len() + writers.len()) + 8 {
            for (_, reader) in readers {
                for (_, writer) in writers.iter().filter(|(_, writer)| writer != reader) {
                    self.edges.push(*reader, EdgeKind::ReadWrite, *writer);
                }
            }
            return;
        }
        // Avoid a quadratic number of edges with two chains of auxiliary nodes, for the suffixes and the prefixes of
        // the writers. A reader that is also a writer uses both to skip itself.
        let count = writers.len() as u32;
        let (onwards, backwards) = (self.node_count, self.node_count + count);
        self.node_count += 2 * count;
        for ((_, writer), at) in writers.iter().zip(0..) {
            self.edges.push(onwards + at, EdgeKind::ContinuesFromAuxiliaryNode, *writer);
            self.edges.push(backwards + at, EdgeKind::ContinuesFromAuxiliaryNode, *writer);
            if at + 1 < count {
                self.edges.push(onwards + at, EdgeKind::ContinuesFromAuxiliaryNode, onwards + at + 1);
                self.edges.push(backwards + at + 1, EdgeKind::ContinuesFromAuxiliaryNode, backwards + at);
            }
        }
        for (_, reader) in readers {
            match writers.binary_search_by_key(reader, |(_, writer)| *writer) {
                Err(_) => self.edges.push(*reader, EdgeKind::ReadWrite, onwards),
                Ok(at) => {
                    let at = at as u32;
                    if at + 1 < count {
                        self.edges.push(*reader, EdgeKind::ReadWrite, onwards + at + 1);
                    }
                    if at > 0 {
                        self.edges.push(*reader, EdgeKind::ReadWrite, backwards + at - 1);
                    }
                }
            }
        }
    }

    fn add_real_time_edges(&mut self) {
        let (_, begins, txn) = self.invocation_or_completion_events[self.next_item_in_stage as usize];
        if !begins {
            self.txns_awaiting_real_time_edge.push(txn);
            return;
        }
        if !self.txns_awaiting_real_time_edge.is_empty() {
            let auxiliary = self.node_count;
            self.node_count += 1;
            for ended in self.txns_awaiting_real_time_edge.drain(..) {
                self.edges.push(ended, EdgeKind::RealTime, auxiliary);
            }
            if self.newest_real_time_auxiliary_node != NO_INDEX {
                self.edges.push(
                    self.newest_real_time_auxiliary_node,
                    EdgeKind::ContinuesFromAuxiliaryNode,
                    auxiliary,
                );
            }
            self.newest_real_time_auxiliary_node = auxiliary;
        }
        if self.newest_real_time_auxiliary_node != NO_INDEX {
            self.edges.push(self.newest_real_time_auxiliary_node, EdgeKind::ContinuesFromAuxiliaryNode, txn);
        }
    }
}
