//! Gathers facts and anomalies from register reads.

use super::super::evidence::{AnomalyFindings, AnomalyProof, ExpectedInternalRead};
use super::super::history::{InitialValue, MicroOp, ReadResult, TransactionHistory};
use super::super::lattice::Anomaly;
use super::{CommitStatus, MULTIPLE_WRITERS, NO_INDEX, ReadWriteIndexBuilder};

impl ReadWriteIndexBuilder {
    /// Checks one register read by the transaction being indexed for anomalies, and records it if it is an external read. `step`
    /// is the read's index within the transaction, and `version` is what it returned.
    pub(super) fn index_register_read(
        &mut self,
        history: &TransactionHistory,
        findings: &mut AnomalyFindings,
        step: u32,
        key: u32,
        version: u32,
    ) {
        let txn = self.current_txn_or_key;
        let state = self.key_state_mut(key);
        let earlier = std::mem::replace(&mut state.last_read_micro_op, step);
        if state.has_written {
            let own = state.last_written_version;
            if own != version {
                let expected = ExpectedInternalRead::Version(own);
                findings.record(Anomaly::Internal, || AnomalyProof::Internal {
                    transaction: txn,
                    step,
                    expected,
                });
                self.validate_as_external_read(history, findings, key, version);
            }
            return;
        }
        let earlier = (earlier != NO_INDEX).then(|| version_read_at_step(history, txn, earlier)).flatten();
        if earlier == Some(version) {
            // This version was already checked, but the reads in between may forbid reading it again.
            if self
                .index
                .current_txn_external_reads()
                .any(|read| (read.key_id, read.version_id) == (key, version))
            {
                self.push_external_read(key, version, NO_INDEX);
            }
            return;
        }
        let is_external = self.validate_as_external_read(history, findings, key, version);
        if let Some(first) = earlier {
            let expected = ExpectedInternalRead::Version(first);
            findings.record(Anomaly::Internal, || AnomalyProof::Internal {
                transaction: txn,
                step,
                expected,
            });
            if is_external {
                findings.record(Anomaly::NonRepeatableRead, || AnomalyProof::NotRepeated {
                    transaction: txn,
                    first,
                    second: version,
                });
            }
        }
        if is_external {
            self.push_external_read(key, version, NO_INDEX);
        }
    }

    /// Checks a register read of `version` by the transaction being indexed, and reports any anomaly, such as a read of an
    /// aborted write. Returns true if it is an external read, that is, of the initial value or of a write by another transaction
    /// that did not abort.
    fn validate_as_external_read(
        &mut self,
        history: &TransactionHistory,
        findings: &mut AnomalyFindings,
        key: u32,
        version: u32,
    ) -> bool {
        let txn = self.current_txn_or_key;
        let writer = self.index.writer_by_version[version as usize];
        if writer == NO_INDEX {
            // If the initial value is unstated, the first unwritten value that is read defines it.
            if self.index.initial_version_by_key[key as usize] == NO_INDEX
                && history.conventions().initial == InitialValue::InferredFromReads
            {
                self.index.initial_version_by_key[key as usize] = version;
            }
            if !self.index.is_initial_version(key, version) {
                findings.record(Anomaly::UnwrittenRead, || AnomalyProof::Unwritten { reader: txn, version });
                return false;
            }
            return true;
        }
        if writer == MULTIPLE_WRITERS {
            self.index.record_multi_writer_version(version);
            return true;
        }
        let is_initial = self.index.is_initial_version(key, version);
        if self.index.commit_status_by_txn[writer as usize] == CommitStatus::Aborted {
            if !is_initial {
                findings.record(Anomaly::G1a, || AnomalyProof::Aborted { reader: txn, writer, version });
            }
            return is_initial;
        }
        if is_initial {
            // The value may be the initial one or a later write.
            self.index.record_multi_writer_version(version);
            return true;
        }
        if writer == txn {
            if !self.current_txn_writes.iter().any(|(own, _)| *own == version) {
                findings.record(Anomaly::FutureRead, || AnomalyProof::Future { transaction: txn, version });
            }
            return false;
        }
        self.mark_writer_committed(version);
        if self.index.intermediate_versions.contains(version) {
            findings.record(Anomaly::G1b, || AnomalyProof::Intermediate { reader: txn, writer, version });
        }
        true
    }
}

/// The register version that micro-operation `step` of `txn` read, counting from 0 within the transaction, or `None` if it is not
/// a register read with a known result.
fn version_read_at_step(history: &TransactionHistory, txn: u32, step: u32) -> Option<u32> {
    match history.micro_op(history.micro_op_range(txn).start + step) {
        MicroOp::Read { seen: ReadResult::Version(version), .. } => Some(version),
        _ => None,
    }
}
