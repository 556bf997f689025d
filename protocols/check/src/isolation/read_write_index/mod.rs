//! The facts of a history: which transaction wrote each version, which read it, and any internal contradictions.
//!
//! [`ReadWriteIndexBuilder`] makes three passes over the transactions (writers, reads, final writes) and records the non-cycle
//! anomalies on the way. The rest of the checker uses only [`ReadWriteIndex`], which are the same for lists and registers.
//!
//! # Which transactions count
//! Committed transactions count, and so do indeterminate ones whose writes a committed transaction read. An
//! unobserved indeterminate transaction need not have committed, and omitting it never causes a violation.
//!
//! # Which reads count
//! A read before its transaction's first write to the key is an *external* read. Later reads are checked against the
//! transaction's own writes. For a list, they also reveal the prefix before its own appends.
//!
//! # Values written more than once
//! A read is ambiguous if several non-aborted transactions wrote its version. Such reads yield no facts and set
//! [`ReadWriteIndex::read_version_with_multiple_writers`]. Any violation found is still real, but no model can be shown to hold.

mod lists;
mod registers;

use crate::history::Outcome;

use super::evidence::{AnomalyFindings, AnomalyProof};
use super::graph::JaggedArray;
use super::history::{InitialValue, KeyDataType, MicroOp, ReadResult, TransactionHistory};
use super::lattice::Anomaly;

/// Stands for "none" in a `u32` that otherwise holds a transaction number, a version number or an index.
pub(crate) const NO_INDEX: u32 = u32::MAX;
/// The value in `writer_by_version` for a version that more than one transaction may have written.
const MULTIPLE_WRITERS: u32 = u32::MAX - 1;

/// Whether a transaction committed. One whose outcome is unknown counts as committed if another transaction read its writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CommitStatus {
    /// The transaction committed, and its client received the acknowledgement.
    Acknowledged,
    /// The transaction's outcome is unknown, but its writes were read, so it committed. Its own reads are unknown.
    IndeterminateWithObservedWrites,
    /// The transaction's outcome is unknown, and none of its writes was read.
    IndeterminateWithoutObservedWrites,
    /// The transaction aborted.
    Aborted,
}

/// An external read: a transaction read a version that it had not written itself.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ExternalRead {
    pub(crate) key_id: u32,
    /// The version read. For a list, its last element, or the initial version if it is empty.
    pub(crate) version_id: u32,
    /// The length of the list that was read, not counting the reader's own appends. It is [`NO_INDEX`] for a register. It is also
    /// `NO_INDEX` if the list is longer than the prefix on which all reads of the key agree, since its length then says nothing
    /// reliable about the version order.
    pub(crate) observed_list_len: u32,
}

/// A transaction's final write to a key.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FinalWrite {
    pub(crate) key_id: u32,
    /// The last version that the transaction wrote to the key.
    pub(crate) version_id: u32,
}

/// Where a version of a key came from: the initial state, exactly one committed transaction, or an origin that cannot be
/// determined.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum VersionSource {
    /// The version is the key's value before any transaction wrote it.
    Initial,
    /// The version was written by the committed transaction with this number.
    WrittenBy(u32),
    /// The version has no single committed origin: it has several possible sources, or its writer is not known to have committed,
    /// or nothing wrote it.
    Ambiguous,
}

/// An index of what each transaction of a history read and wrote, in the same form for lists and registers. It holds each
/// transaction's external reads (of versions that it did not write itself) and its final write to each key.
#[derive(Clone, Debug)]
pub(crate) struct ReadWriteIndex {
    pub(crate) commit_status_by_txn: Vec<CommitStatus>,
    /// The transaction that wrote each version: [`NO_INDEX`] if none did, or [`MULTIPLE_WRITERS`] if it could be one of
    /// several.
    writer_by_version: Vec<u32>,
    /// The versions that were not their writer's final write to the key. Reading one is an intermediate read (G1b).
    intermediate_versions: BitSet,
    /// Versions that were written more than once.
    versions_written_repeatedly: BitSet,
    /// The initial version of each key, or [`NO_INDEX`] if it must be inferred from reads and none has revealed it yet.
    initial_version_by_key: Vec<u32>,
    read_offsets_by_txn: Vec<u32>,
    external_reads: Vec<ExternalRead>,
    write_offsets_by_txn: Vec<u32>,
    final_writes: Vec<FinalWrite>,
    /// For list histories, each version's index in its key's [`TransactionHistory::longest_read_list`], or [`NO_INDEX`] if it is
    /// not in that list.
    longest_list_position_by_version: Vec<u32>,
    /// For each key of a list history, the length of the list prefix on which all reads of the key agree. Empty for register
    /// histories.
    agreed_prefix_len_by_key: Vec<u32>,
    /// The first version found that was read and has several possible writers. If there is one, the anomalies found are still
    /// real, but a check that relies on knowing each read's writer cannot show that its model holds.
    pub(crate) read_version_with_multiple_writers: Option<u32>,
}

impl ReadWriteIndex {
    fn new(history: &TransactionHistory) -> Self {
        let (transactions, versions) = (history.len() as usize, history.version_count() as usize);
        let unstated = history.data_type() == KeyDataType::Registers
            && history.conventions().initial == InitialValue::InferredFromReads;
        let initial_version_by_key = (0..history.key_count())
            .map(|key| if unstated { NO_INDEX } else { history.initial_version(key) })
            .collect();
        let is_list = history.data_type() == KeyDataType::Lists;
        Self {
            commit_status_by_txn: (0..history.len())
                .map(|txn| match history.outcome_of(txn) {
                    Outcome::Ok => CommitStatus::Acknowledged,
                    Outcome::Failed => CommitStatus::Aborted,
                    Outcome::Pending | Outcome::Unknown => CommitStatus::IndeterminateWithoutObservedWrites,
                })
                .collect(),
            writer_by_version: vec![NO_INDEX; versions],
            intermediate_versions: BitSet::new(versions),
            versions_written_repeatedly: BitSet::new(versions),
            initial_version_by_key,
            read_offsets_by_txn: Vec::with_capacity(transactions + 1),
            external_reads: Vec::new(),
            write_offsets_by_txn: Vec::with_capacity(transactions + 1),
            final_writes: Vec::new(),
            longest_list_position_by_version: vec![NO_INDEX; if is_list { versions } else { 0 }],
            agreed_prefix_len_by_key: if is_list {
                (0..history.key_count()).map(|key| history.longest_read_list(key).len() as u32).collect()
            } else {
                Vec::new()
            },
            read_version_with_multiple_writers: None,
        }
    }

    /// Whether the transaction is known to have committed.
    pub(crate) fn is_committed(&self, txn: u32) -> bool {
        matches!(
            self.commit_status_by_txn[txn as usize],
            CommitStatus::Acknowledged | CommitStatus::IndeterminateWithObservedWrites
        )
    }

    /// Whether the transaction's commit was acknowledged.
    pub(crate) fn is_commit_acknowledged(&self, txn: u32) -> bool {
        self.commit_status_by_txn[txn as usize] == CommitStatus::Acknowledged
    }

    /// The initial version of `key`. If the history's format leaves initial values to be inferred and no read revealed this one,
    /// it falls back to [`TransactionHistory::initial_version`].
    pub(crate) fn initial_version(&self, history: &TransactionHistory, key: u32) -> u32 {
        match self.initial_version_by_key[key as usize] {
            NO_INDEX => history.initial_version(key),
            version => version,
        }
    }

    /// A transaction's external reads, in program order.
    pub(crate) fn external_reads(&self, txn: u32) -> &[ExternalRead] {
        let txn = txn as usize;
        &self.external_reads
            [self.read_offsets_by_txn[txn] as usize..self.read_offsets_by_txn[txn + 1] as usize]
    }

    /// A committed transaction's final writes, sorted by key.
    pub(crate) fn final_writes(&self, txn: u32) -> &[FinalWrite] {
        let txn = txn as usize;
        &self.final_writes
            [self.write_offsets_by_txn[txn] as usize..self.write_offsets_by_txn[txn + 1] as usize]
    }

    /// The last version that `txn` wrote to `key`, or `None` if it did not write the key or is not known to have committed.
    pub(crate) fn final_version_written(&self, txn: u32, key: u32) -> Option<u32> {
        let writes = self.final_writes(txn);
        let at = writes.binary_search_by_key(&key, |write| write.key_id).ok()?;
        Some(writes[at].version_id)
    }

    /// The external reads (of versions that it did not write itself) recorded so far for the transaction being indexed, latest
    /// first.
    fn current_txn_external_reads(&self) -> impl Iterator<Item = &ExternalRead> {
        let start = self.read_offsets_by_txn.last().copied().unwrap_or(0);
        self.external_reads[start as usize..].iter().rev()
    }

    /// The number of external reads (reads of versions that the reader did not write itself) in the whole history.
    pub(crate) fn external_read_count(&self) -> usize {
        self.external_reads.len()
    }

    /// A table with one row per key, listing the committed transactions that wrote the key.
    pub(crate) fn writers_by_key(&self, history: &TransactionHistory) -> JaggedArray {
        let of = |writer| self.final_writes(writer).iter().map(move |write| (write.key_id, writer));
        JaggedArray::from_pairs(history.key_count(), (0..history.len()).flat_map(of))
    }

    /// Whether `version` is the initial version of `key`.
    fn is_initial_version(&self, key: u32, version: u32) -> bool {
        self.initial_version_by_key[key as usize] == version
    }

    /// The origin of a version of `key`.
    pub(crate) fn version_source(&self, key: u32, version: u32) -> VersionSource {
        match self.writer_by_version[version as usize] {
            MULTIPLE_WRITERS => VersionSource::Ambiguous,
            writer if writer != NO_INDEX && self.is_committed(writer) => {
                if self.is_initial_version(key, version) {
                    VersionSource::Ambiguous
                } else {
                    VersionSource::WrittenBy(writer)
                }
            }
            _ if self.is_initial_version(key, version) => VersionSource::Initial,
            _ => VersionSource::Ambiguous,
        }
    }

    /// The transaction that wrote `version`, or `None` unless there is exactly one. That transaction need not have committed.
    pub(crate) fn unique_writer(&self, version: u32) -> Option<u32> {
        Some(self.writer_by_version[version as usize]).filter(|writer| *writer < MULTIPLE_WRITERS)
    }

    /// The index of element `version` in the list under `key`, or `None` if it is not in the prefix on which all reads of the key
    /// agree.
    pub(crate) fn position_in_agreed_list_prefix(&self, key: u32, version: u32) -> Option<u32> {
        Some(self.longest_list_position_by_version[version as usize])
            .filter(|index| *index < self.agreed_prefix_len_by_key[key as usize])
    }

    /// The length of the prefix of a key's list that all reads agree on.
    pub(crate) fn agreed_prefix_len(&self, key: u32) -> u32 {
        self.agreed_prefix_len_by_key[key as usize]
    }

    fn record_multi_writer_version(&mut self, version: u32) {
        self.read_version_with_multiple_writers.get_or_insert(version);
    }
}

/// A fixed-size bit set.
#[derive(Clone, Debug)]
pub(crate) struct BitSet(Vec<u64>);

impl BitSet {
    pub(crate) fn new(count: usize) -> Self {
        Self(vec![0; count.div_ceil(64)])
    }

    pub(crate) fn contains(&self, number: u32) -> bool {
        self.0[number as usize / 64] & 1 << (number % 64) != 0
    }

    pub(crate) fn set(&mut self, number: u32, is_set: bool) {
        let word = &mut self.0[number as usize / 64];
        if is_set {
            *word |= 1 << (number % 64);
        } else {
            *word &= !(1 << (number % 64));
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ReadWriteIndexingPass {
    IndexWriters,
    ScanLongestReadLists,
    CollectReads,
    CollectFinalWrites,
    Done,
}

/// The reads and writes of one key so far by the transaction being indexed.
#[derive(Clone, Copy, Debug)]
struct TxnKeyState {
    /// The transaction that this entry describes. Entries are reused, so one left by an earlier transaction is reset on access.
    txn: u32,
    /// The version that the transaction last wrote to the key, or [`NO_INDEX`]. The pass that collects final writes reuses this
    /// field for the write's index in `final_writes`.
    last_written_version: u32,
    /// For lists, the index in `current_txn_writes` of the transaction's latest append to this key, or [`NO_INDEX`] if it has
    /// made none.
    last_append_index_in_txn: u32,
    /// How many times the transaction has appended to the key since it last read it, or since it began if it has not read it.
    appends_since_last_read: u32,
    has_written: bool,
    /// The index, within the transaction, of the micro-operation that last read the key, or [`NO_INDEX`].
    last_read_micro_op: u32,
    /// The first version of the key that the transaction read and had not written itself, or [`NO_INDEX`].
    first_external_read_version: u32,
    /// The length of the transaction's longest read of this key that is a prefix of [`TransactionHistory::longest_read_list`], or
    /// 0 if there is none. If the transaction later appends an element within that prefix, the read was a future read.
    longest_prefix_len_read: u32,
}

impl TxnKeyState {
    const UNTOUCHED: TxnKeyState = TxnKeyState {
        txn: NO_INDEX,
        last_written_version: NO_INDEX,
        last_append_index_in_txn: NO_INDEX,
        appends_since_last_read: 0,
        has_written: false,
        last_read_micro_op: NO_INDEX,
        first_external_read_version: NO_INDEX,
        longest_prefix_len_read: 0,
    };
}

/// A resumable builder of [`ReadWriteIndex`].
#[derive(Clone, Debug)]
pub(crate) struct ReadWriteIndexBuilder {
    index: ReadWriteIndex,
    current_pass: ReadWriteIndexingPass,
    current_txn_or_key: u32,
    current_txn_state_by_key: Vec<TxnKeyState>,
    /// The writes and appends of the transaction being indexed, in program order, as (version, previous). `previous` is the index
    /// in this vector of the transaction's preceding write to the same key. It is [`NO_INDEX`] for the first write to a key, and
    /// for the first append after each read of a list.
    current_txn_writes: Vec<(u32, u32)>,
    /// For list histories, maps each version to the one that the same transaction appended to the same key just before it, or to
    /// [`NO_INDEX`].
    previous_append_by_version: Vec<u32>,
    /// For each version, the first transaction found to have read it and then written the same key, or [`NO_INDEX`]. A second
    /// such transaction is a lost update.
    overwriter_by_version: Vec<u32>,
    longest_read_list_summaries: lists::LongestReadListSummaries,
}

impl ReadWriteIndexBuilder {
    pub(crate) fn new(history: &TransactionHistory) -> Self {
        let is_list = history.data_type() == KeyDataType::Lists;
        Self {
            index: ReadWriteIndex::new(history),
            current_pass: ReadWriteIndexingPass::IndexWriters,
            current_txn_or_key: 0,
            current_txn_state_by_key: vec![TxnKeyState::UNTOUCHED; history.key_count() as usize],
            current_txn_writes: Vec::new(),
            previous_append_by_version: vec![
                NO_INDEX;
                if is_list { history.version_count() as usize } else { 0 }
            ],
            overwriter_by_version: vec![NO_INDEX; history.version_count() as usize],
            longest_read_list_summaries: lists::LongestReadListSummaries::default(),
        }
    }

    /// Returns the finished index. Call it only after [`Self::advance_indexing`] has returned true.
    pub(crate) fn into_index(self) -> ReadWriteIndex {
        self.index
    }

    /// Continues indexing for about `steps_left` steps, subtracting those it uses and adding any anomalies to `findings`. Returns
    /// true once the index is complete.
    pub(crate) fn advance_indexing(
        &mut self,
        history: &TransactionHistory,
        findings: &mut AnomalyFindings,
        steps_left: &mut u64,
    ) -> bool {
        while *steps_left > 0 && self.current_pass != ReadWriteIndexingPass::Done {
            let is_list = history.data_type() == KeyDataType::Lists;
            let end = if self.current_pass == ReadWriteIndexingPass::ScanLongestReadLists {
                history.key_count()
            } else {
                history.len()
            };
            if self.current_txn_or_key == end {
                self.current_txn_or_key = 0;
                self.current_txn_state_by_key.fill(TxnKeyState::UNTOUCHED);
                self.current_pass = match self.current_pass {
                    ReadWriteIndexingPass::IndexWriters if is_list => {
                        ReadWriteIndexingPass::ScanLongestReadLists
                    }
                    ReadWriteIndexingPass::IndexWriters | ReadWriteIndexingPass::ScanLongestReadLists => {
                        ReadWriteIndexingPass::CollectReads
                    }
                    ReadWriteIndexingPass::CollectReads => {
                        self.index.read_offsets_by_txn.push(self.index.external_reads.len() as u32);
                        self.report_incompatible_list_orders(findings);
                        ReadWriteIndexingPass::CollectFinalWrites
                    }
                    ReadWriteIndexingPass::CollectFinalWrites | ReadWriteIndexingPass::Done => {
                        self.index.write_offsets_by_txn.push(self.index.final_writes.len() as u32);
                        ReadWriteIndexingPass::Done
                    }
                };
                continue;
            }
            let cost = match self.current_pass {
                ReadWriteIndexingPass::ScanLongestReadLists => {
                    history.longest_read_list(self.current_txn_or_key).len() as u64
                }
                _ => history.micro_op_range(self.current_txn_or_key).len() as u64,
            };
            *steps_left = steps_left.saturating_sub(cost + 1);
            match self.current_pass {
                ReadWriteIndexingPass::IndexWriters => self.index_version_writers(history),
                ReadWriteIndexingPass::ScanLongestReadLists => self.scan_longest_read_list(history, findings),
                ReadWriteIndexingPass::CollectReads => {
                    self.collect_external_reads(history, findings, is_list)
                }
                ReadWriteIndexingPass::CollectFinalWrites => self.collect_final_writes(history),
                ReadWriteIndexingPass::Done => {}
            }
            self.current_txn_or_key += 1;
        }
        self.current_pass == ReadWriteIndexingPass::Done
    }

    fn key_state_mut(&mut self, key: u32) -> &mut TxnKeyState {
        let state = &mut self.current_txn_state_by_key[key as usize];
        if state.txn != self.current_txn_or_key {
            *state = TxnKeyState { txn: self.current_txn_or_key, ..TxnKeyState::UNTOUCHED };
        }
        state
    }

    fn index_version_writers(&mut self, history: &TransactionHistory) {
        let txn = self.current_txn_or_key;
        let is_list = history.data_type() == KeyDataType::Lists;
        for mop in history.micro_ops(txn) {
            let (key, Some(version)) = (mop.key(), mop.written_version()) else { continue };
            let before = std::mem::replace(&mut self.key_state_mut(key).last_written_version, version);
            if is_list {
                self.previous_append_by_version[version as usize] = before;
            }
            let facts = &mut self.index;
            if before != NO_INDEX && before != version {
                facts.intermediate_versions.set(before, true);
            }
            facts.intermediate_versions.set(version, false);
            let failed = |writer: u32| {
                facts.commit_status_by_txn.get(writer as usize).is_some_and(|s| *s == CommitStatus::Aborted)
            };
            let writer = facts.writer_by_version[version as usize];
            facts.writer_by_version[version as usize] = match writer {
                NO_INDEX => txn,
                _ => {
                    facts.versions_written_repeatedly.set(version, true);
                    match (failed(writer), failed(txn)) {
                        _ if writer == txn => txn,
                        // If one of two writers aborted, a correct read saw the other. A list may contain both.
                        (true, false) if !is_list => txn,
                        (false, true) if !is_list && writer != MULTIPLE_WRITERS => writer,
                        (true, true) => writer,
                        _ => MULTIPLE_WRITERS,
                    }
                }
            };
        }
    }

    fn collect_external_reads(
        &mut self,
        history: &TransactionHistory,
        findings: &mut AnomalyFindings,
        is_list_history: bool,
    ) {
        self.index.read_offsets_by_txn.push(self.index.external_reads.len() as u32);
        if self.index.commit_status_by_txn[self.current_txn_or_key as usize] != CommitStatus::Acknowledged {
            return;
        }
        self.current_txn_writes.clear();
        for (mop, step) in history.micro_ops(self.current_txn_or_key).zip(0_u32..) {
            match mop {
                MicroOp::Append { key, version } | MicroOp::Write { key, version } => {
                    self.record_current_txn_write(key, version, findings);
                }
                MicroOp::Read { key, seen: ReadResult::Unknown } => {
                    self.key_state_mut(key);
                }
                MicroOp::Read { key, seen: ReadResult::Version(version) } => {
                    debug_assert!(!is_list_history);
                    self.index_register_read(history, findings, step, key, version);
                }
                MicroOp::Read { key, seen: ReadResult::List(list) } => {
                    self.index_list_read(history, findings, step, key, list);
                }
            }
        }
    }

    /// Records a write or append by the transaction being indexed, and reports a future read or a lost update if the write
    /// reveals one.
    fn record_current_txn_write(&mut self, key: u32, version: u32, findings: &mut AnomalyFindings) {
        let txn = self.current_txn_or_key;
        let number = self.current_txn_writes.len() as u32;
        let state = self.key_state_mut(key);
        let first_write = !std::mem::replace(&mut state.has_written, true);
        let (seen, longest) = (state.first_external_read_version, state.longest_prefix_len_read);
        let before =
            if state.appends_since_last_read == 0 { NO_INDEX } else { state.last_append_index_in_txn };
        (state.last_written_version, state.last_append_index_in_txn) = (version, number);
        state.appends_since_last_read += 1;
        self.current_txn_writes.push((version, before));
        if self
            .index
            .longest_list_position_by_version
            .get(version as usize)
            .is_some_and(|spot| *spot < longest)
        {
            findings.record(Anomaly::FutureRead, || AnomalyProof::Future { transaction: txn, version });
        }
        if !first_write || seen == NO_INDEX {
            return;
        }
        // It overwrote the version that it read. If another transaction did too, an update was lost.
        if self.index.version_source(key, seen) == VersionSource::Ambiguous {
            return;
        }
        let other = &mut self.overwriter_by_version[seen as usize];
        if *other == NO_INDEX {
            *other = txn;
        } else {
            let first = *other;
            findings.record(Anomaly::LostUpdate, || AnomalyProof::LostUpdate {
                first,
                second: txn,
                version: seen,
            });
        }
    }

    /// Records an external read by the current transaction.
    fn push_external_read(&mut self, key_id: u32, version_id: u32, observed_list_len: u32) {
        let state = self.key_state_mut(key_id);
        if state.first_external_read_version == NO_INDEX {
            state.first_external_read_version = version_id;
        }
        self.index.external_reads.push(ExternalRead { key_id, version_id, observed_list_len });
    }

    /// If the only writer of `version` has an unknown outcome, marks it as committed. Call it when a committed transaction has
    /// read that version.
    fn mark_writer_committed(&mut self, version: u32) {
        if let Some(writer) = self.index.unique_writer(version) {
            let status = &mut self.index.commit_status_by_txn[writer as usize];
            if *status == CommitStatus::IndeterminateWithoutObservedWrites {
                *status = CommitStatus::IndeterminateWithObservedWrites;
            }
        }
    }

    fn collect_final_writes(&mut self, history: &TransactionHistory) {
        let txn = self.current_txn_or_key;
        let start = self.index.final_writes.len();
        self.index.write_offsets_by_txn.push(start as u32);
        if !self.index.is_committed(txn) {
            return;
        }
        for mop in history.micro_ops(txn) {
            let (key_id, Some(version_id)) = (mop.key(), mop.written_version()) else { continue };
            let number = self.index.final_writes.len() as u32;
            let at = &mut self.key_state_mut(key_id).last_written_version;
            if *at == NO_INDEX {
                *at = number;
                self.index.final_writes.push(FinalWrite { key_id, version_id });
            } else {
                let at = *at as usize;
                self.index.final_writes[at].version_id = version_id;
            }
        }
        self.index.final_writes[start..].sort_unstable_by_key(|write| write.key_id);
    }
}
