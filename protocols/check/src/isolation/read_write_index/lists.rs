//! Gathers facts and anomalies from list reads.
//!
//! Every list that was read is either a prefix of its key's [`TransactionHistory::longest_read_list`] (the *spine*) or
//! diverges from it. Elements are therefore analysed once per key, and a prefix read needs only its length checked. Divergent
//! lists are analysed element by element; each is evidence of [`Anomaly::IncompatibleOrder`] anyway.

use super::super::evidence::{AnomalyFindings, AnomalyProof, ExpectedInternalRead};
use super::super::history::{MicroOp, ObservedListHandle, ReadResult, TransactionHistory};
use super::super::lattice::Anomaly;
use super::{CommitStatus, MULTIPLE_WRITERS, NO_INDEX, ReadWriteIndexBuilder};

/// Per-key data for finding anomalies in list reads, relative to the key's [`TransactionHistory::longest_read_list`]. It locates
/// the first element whose writer aborted and the first that nobody wrote. It also records the reader of the longest prefix, and
/// the reads that are not a prefix.
#[derive(Clone, Debug, Default)]
pub(super) struct LongestReadListSummaries {
    /// For each key, the index in its longest read list of the first element whose writer aborted, or [`NO_INDEX`].
    first_aborted_element_by_key: Vec<u32>,
    /// For each key, the index in its longest read list of the first element that no transaction wrote, or [`NO_INDEX`].
    first_garbage_element_by_key: Vec<u32>,
    /// For each key, the longest read so far that is a prefix of [`TransactionHistory::longest_read_list`], as (length, reading
    /// transaction). It is `(0, NO_INDEX)` until there is a non-empty one.
    longest_prefix_reader_by_key: Vec<(u32, u32)>,
    /// The list reads that are not a prefix of [`TransactionHistory::longest_read_list`], as (key, reading transaction, index of
    /// the first element that differs).
    non_prefix_list_reads: Vec<(u32, u32, u32)>,
}

impl ReadWriteIndexBuilder {
    /// Indexes and checks the [`TransactionHistory::longest_read_list`] of the key being indexed. It records each element's
    /// index, the first element whose writer aborted, and the first that nobody wrote. It reports duplicates, out-of-order
    /// appends and dirty updates.
    pub(super) fn scan_longest_read_list(
        &mut self,
        history: &TransactionHistory,
        findings: &mut AnomalyFindings,
    ) {
        let key = self.current_txn_or_key;
        let (mut failed, mut unwritten) = (NO_INDEX, NO_INDEX);
        for (version, index) in history.longest_read_list(key).iter().zip(0_u32..) {
            let version = *version;
            if self.index.longest_list_position_by_version[version as usize] != NO_INDEX {
                // A duplicate. The spine's order is unreliable from here on.
                self.index.agreed_prefix_len_by_key[key as usize] =
                    self.index.agreed_prefix_len_by_key[key as usize].min(index);
                if !self.index.versions_written_repeatedly.contains(version) {
                    let reader = || find_reader_of_element(history, key, index);
                    findings.record(Anomaly::DuplicateElements, || AnomalyProof::Duplicate {
                        reader: reader(),
                        version,
                    });
                }
                continue;
            }
            self.index.longest_list_position_by_version[version as usize] = index;
            match self.index.writer_by_version[version as usize] {
                NO_INDEX => unwritten = unwritten.min(index),
                MULTIPLE_WRITERS => self.index.record_multi_writer_version(version),
                writer if self.index.commit_status_by_txn[writer as usize] == CommitStatus::Aborted => {
                    failed = failed.min(index);
                }
                writer => {
                    self.mark_writer_committed(version);
                    let prior = self.previous_append_by_version[version as usize];
                    if prior != NO_INDEX
                        && self.index.longest_list_position_by_version[prior as usize] == NO_INDEX
                    {
                        findings.record(Anomaly::IncompatibleOrder, || AnomalyProof::OutOfOrder {
                            reader: find_reader_of_element(history, key, index),
                            writer,
                            earlier: prior,
                            later: version,
                        });
                    }
                }
            }
            if self.index.versions_written_repeatedly.contains(version) {
                self.index.record_multi_writer_version(version);
            }
        }
        self.longest_read_list_summaries.first_aborted_element_by_key.push(failed);
        self.longest_read_list_summaries.first_garbage_element_by_key.push(unwritten);
        self.longest_read_list_summaries.longest_prefix_reader_by_key.push((0, NO_INDEX));
        if failed != NO_INDEX {
            self.check_dirty_update(history, findings, key, failed);
        }
    }

    /// Reports a dirty update if `key`'s longest read list has an element from an aborted transaction followed by one from a
    /// transaction that did not abort. `aborted_index` is the index of the first aborted element. Only the prefix on which all
    /// reads agree is examined.
    fn check_dirty_update(
        &self,
        history: &TransactionHistory,
        findings: &mut AnomalyFindings,
        key: u32,
        aborted_index: u32,
    ) {
        let spine = history.longest_read_list(key);
        let is_good = |version: u32| match self.index.unique_writer(version) {
            Some(writer) => self.index.commit_status_by_txn[writer as usize] != CommitStatus::Aborted,
            None => false,
        };
        let agreed = self.index.agreed_prefix_len_by_key[key as usize];
        let Some(later) = (aborted_index + 1..agreed).find(|index| is_good(spine[*index as usize])) else {
            return;
        };
        // Use the nearest aborted element before it.
        let is_bad = |version: u32| {
            let writer = self.index.unique_writer(version);
            writer.is_some_and(|writer| {
                self.index.commit_status_by_txn[writer as usize] == CommitStatus::Aborted
            })
        };
        let index = (aborted_index..later)
            .rev()
            .find(|index| is_bad(spine[*index as usize]))
            .unwrap_or(aborted_index);
        let (version, later_version) = (spine[index as usize], spine[later as usize]);
        if let (Some(aborted_writer), Some(by)) =
            (self.index.unique_writer(version), self.index.unique_writer(later_version))
        {
            findings.record(Anomaly::DirtyUpdate, || AnomalyProof::DirtyUpdate {
                reader: find_reader_of_element(history, key, later),
                failed: aborted_writer,
                version,
                by,
                later: later_version,
            });
        }
    }

    /// Checks one list read by the transaction being indexed for anomalies, and records the part that other transactions wrote as
    /// an external read. `op_index` is the read's index within the transaction.
    pub(super) fn index_list_read(
        &mut self,
        history: &TransactionHistory,
        findings: &mut AnomalyFindings,
        op_index: u32,
        key: u32,
        list: ObservedListHandle,
    ) {
        let txn = self.current_txn_or_key;
        let elements = history.list_elements(list);
        self.report_impossible_list_elements(history, findings, key, list);
        let before = *self.key_state_mut(key);
        let earlier = (before.last_read_micro_op != NO_INDEX)
            .then(|| list_read_by_micro_op(history, txn, before.last_read_micro_op))
            .flatten();
        let expected = self.find_internal_list_inconsistency(history, key, elements, list, earlier);
        let fits = expected.is_none();
        if let Some(expected) = expected {
            findings.record(Anomaly::Internal, || AnomalyProof::Internal {
                transaction: txn,
                step: op_index,
                expected,
            });
        }
        let state = self.key_state_mut(key);
        state.last_read_micro_op = op_index;
        state.appends_since_last_read = 0;
        state.longest_prefix_len_read =
            state.longest_prefix_len_read.max(list.len_if_prefix_of_longest().unwrap_or(0));
        // If this is its first read of the key, the prefix before its own appends is an external read.
        let own = match (before.has_written, earlier) {
            (false, _) => 0,
            (true, None) if fits => before.appends_since_last_read,
            (true, _) => return,
        };
        let under = elements.len() - own as usize;
        let version = elements[..under].last().copied().unwrap_or_else(|| history.initial_version(key));
        let writer = self.index.writer_by_version[version as usize];
        if writer == txn {
            return;
        }
        if writer < MULTIPLE_WRITERS && self.index.intermediate_versions.contains(version) {
            findings.record(Anomaly::G1b, || AnomalyProof::Intermediate { reader: txn, writer, version });
        }
        self.push_external_read(
            key,
            version,
            list.len_if_prefix_of_longest().map_or(NO_INDEX, |length| length - own),
        );
    }

    /// Reports any element of a list read that an aborted transaction wrote, that nobody wrote, that appears twice, or that the
    /// reader itself appends only later.
    fn report_impossible_list_elements(
        &mut self,
        history: &TransactionHistory,
        findings: &mut AnomalyFindings,
        key: u32,
        list: ObservedListHandle,
    ) {
        let txn = self.current_txn_or_key;
        let elements = history.list_elements(list);
        let aborted = |version: u32, facts: &super::ReadWriteIndex, findings: &mut AnomalyFindings| {
            if let Some(writer) = facts.unique_writer(version) {
                findings.record(Anomaly::G1a, || AnomalyProof::Aborted { reader: txn, writer, version });
            }
        };
        if let Some(length) = list.len_if_prefix_of_longest() {
            let longest = &mut self.longest_read_list_summaries.longest_prefix_reader_by_key[key as usize];
            if length > longest.0 {
                *longest = (length, txn);
            }
            let (failed, unwritten) = (
                self.longest_read_list_summaries.first_aborted_element_by_key[key as usize],
                self.longest_read_list_summaries.first_garbage_element_by_key[key as usize],
            );
            if failed < length {
                aborted(elements[failed as usize], &self.index, findings);
            }
            if unwritten < length {
                let version = elements[unwritten as usize];
                findings.record(Anomaly::UnwrittenRead, || AnomalyProof::Unwritten { reader: txn, version });
            }
            return;
        }
        let spine = history.longest_read_list(key);
        let index = spine.iter().zip(elements).take_while(|(ours, theirs)| ours == theirs).count() as u32;
        self.longest_read_list_summaries.non_prefix_list_reads.push((key, txn, index));
        let agreed = &mut self.index.agreed_prefix_len_by_key[key as usize];
        *agreed = (*agreed).min(index);
        let mut sorted = elements.to_vec();
        sorted.sort_unstable();
        for pair in sorted.windows(2).filter(|pair| pair[0] == pair[1]) {
            let version = pair[0];
            if !self.index.versions_written_repeatedly.contains(version) {
                findings
                    .record(Anomaly::DuplicateElements, || AnomalyProof::Duplicate { reader: txn, version });
            }
        }
        for version in elements {
            let version = *version;
            match self.index.writer_by_version[version as usize] {
                NO_INDEX => {
                    findings
                        .record(Anomaly::UnwrittenRead, || AnomalyProof::Unwritten { reader: txn, version });
                }
                MULTIPLE_WRITERS => self.index.record_multi_writer_version(version),
                writer if self.index.commit_status_by_txn[writer as usize] == CommitStatus::Aborted => {
                    aborted(version, &self.index, findings);
                }
                writer => {
                    if self.index.versions_written_repeatedly.contains(version) {
                        self.index.record_multi_writer_version(version);
                    }
                    if writer == txn && !self.current_txn_writes.iter().any(|(own, _)| *own == version) {
                        findings.record(Anomaly::FutureRead, || AnomalyProof::Future {
                            transaction: txn,
                            version,
                        });
                    }
                    self.mark_writer_committed(version);
                }
            }
        }
    }

    /// Checks a list read against the same transaction's previous read of `key` (`earlier_read`) and its appends since then.
    /// Returns `None` if they agree, and otherwise what the read should have returned. `elements` are the contents of `list`.
    fn find_internal_list_inconsistency(
        &mut self,
        history: &TransactionHistory,
        key: u32,
        elements: &[u32],
        list: ObservedListHandle,
        earlier_read: Option<ObservedListHandle>,
    ) -> Option<ExpectedInternalRead> {
        let state = *self.key_state_mut(key);
        let mut own = Vec::new();
        let mut number =
            if state.appends_since_last_read == 0 { NO_INDEX } else { state.last_append_index_in_txn };
        while number != NO_INDEX {
            let (version, before) = self.current_txn_writes[number as usize];
            own.push(version);
            number = before;
        }
        own.reverse();
        let Some(earlier_read) = earlier_read else {
            return (!elements.ends_with(&own)).then_some(ExpectedInternalRead::Ending(own));
        };
        let base = history.list_elements(earlier_read);
        let both_on_spine =
            earlier_read.len_if_prefix_of_longest().is_some() && list.len_if_prefix_of_longest().is_some();
        let fits = elements.len() == base.len() + own.len()
            && (both_on_spine || elements.starts_with(base))
            && elements.ends_with(&own);
        (!fits).then(|| ExpectedInternalRead::List([base, &own].concat()))
    }

    /// Reports an incompatible-order anomaly for each list read that diverges from [`TransactionHistory::longest_read_list`]. It
    /// also sets `observed_list_len` to [`NO_INDEX`] in every external read that is longer than the prefix on which all reads
    /// agree. Call it after all reads have been collected.
    pub(super) fn report_incompatible_list_orders(&mut self, findings: &mut AnomalyFindings) {
        for (key, txn, index) in std::mem::take(&mut self.longest_read_list_summaries.non_prefix_list_reads) {
            let (length, other) = self.longest_read_list_summaries.longest_prefix_reader_by_key[key as usize];
            if other != NO_INDEX && length > index {
                let (first, second) = (other.min(txn), other.max(txn));
                findings.record(Anomaly::IncompatibleOrder, || AnomalyProof::Incompatible {
                    key,
                    first,
                    second,
                    at: index,
                });
            }
        }
        // Reads beyond the agreed prefix have no usable length.
        for read in &mut self.index.external_reads {
            if read.observed_list_len != NO_INDEX
                && read.observed_list_len > self.index.agreed_prefix_len_by_key[read.key_id as usize]
            {
                read.observed_list_len = NO_INDEX;
            }
        }
    }
}

/// Finds a transaction that read the element at `index` of `key`'s [`TransactionHistory::longest_read_list`]. Only reads that are
/// a prefix of that list count. Returns [`NO_INDEX`] if there is none.
fn find_reader_of_element(history: &TransactionHistory, key: u32, index: u32) -> u32 {
    let saw = |txn: &u32| {
        history.micro_ops(*txn).any(|mop| match mop {
            MicroOp::Read { key: read, seen: ReadResult::List(list) } => {
                read == key && list.len_if_prefix_of_longest().is_some_and(|length| length > index)
            }
            _ => false,
        })
    };
    (0..history.len()).find(saw).unwrap_or(NO_INDEX)
}

/// The list that micro-operation `op_index` of `txn` read, counting from 0 within the transaction, or `None` if it is not a list read
/// with a known result.
fn list_read_by_micro_op(
    history: &TransactionHistory,
    txn: u32,
    op_index: u32,
) -> Option<ObservedListHandle> {
    match history.micro_op(history.micro_op_range(txn).start + op_index) {
        MicroOp::Read { seen: ReadResult::List(list), .. } => Some(list),
        _ => None,
    }
}
