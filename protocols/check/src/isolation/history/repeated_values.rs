//! Uses real-time order to find the write that a read observed, when several writes stored the same value in a register.

use std::collections::BTreeMap;

use super::{InitialValue, MicroOp, ReadResult, TransactionHistory};
use crate::history::Outcome;
use crate::sorting::SharedSort;

/// A write that may have committed.
#[derive(Clone)]
struct Write {
    txn: u32,
    /// The version that only this write installs.
    version: u32,
    /// The position by which all writes of the same value that began earlier had ended.
    earlier_writes_ended: Option<u64>,
}

impl TransactionHistory {
    /// Returns a copy of a timed register history in which every write has a version of its own. A read keeps its result only
    /// if real time leaves one write that it can have observed. If the copy is not strictly serializable, neither is the original.
    pub(crate) fn with_reads_resolved_by_real_time(&self) -> Self {
        let mut resolved = self.clone();
        let mut txns: Vec<u32> = (0..self.len()).collect();
        txns.order_by(|txn| self.began_at(*txn));
        let mut writes_by_value: Vec<Vec<Write>> = vec![Vec::new(); self.version_table.len()];
        for txn in txns {
            for step in self.micro_op_range(txn) {
                let MicroOp::Write { key, version: value } = self.micro_op(step) else { continue };
                let version = resolved.version_count();
                resolved.version_table.push(self.version_table[value as usize].clone());
                resolved.micro_ops[step as usize] = MicroOp::Write { key, version };
                if self.outcome_of(txn) != Outcome::Failed {
                    let writes = &mut writes_by_value[value as usize];
                    writes.pop_if(|write| write.txn == txn);
                    let earlier_writes_ended = writes
                        .last()
                        .and_then(|last| last.earlier_writes_ended.max(Some(self.committed_by(last.txn))));
                    writes.push(Write { txn, version, earlier_writes_ended });
                }
            }
        }
        for txn in 0..self.len() {
            let mut own_writes = BTreeMap::new();
            for step in self.micro_op_range(txn) {
                match resolved.micro_op(step) {
                    MicroOp::Write { key, version } => _ = own_writes.insert(key, version),
                    MicroOp::Read { key, seen: ReadResult::Version(value) } => {
                        let source = match own_writes.get(&key) {
                            Some(own) => {
                                (resolved.version_value(*own) == self.version_value(value)).then_some(*own)
                            }
                            None => self.only_source(txn, value, &writes_by_value[value as usize]),
                        };
                        let seen = source.map_or(ReadResult::Unknown, ReadResult::Version);
                        resolved.micro_ops[step as usize] = MicroOp::Read { key, seen };
                    }
                    _ => {}
                }
            }
        }
        resolved
    }

    /// The only version in which `reader` can have found `value`. `writes` are that value's writes, in the order in which they began.
    fn only_source(&self, reader: u32, value: u32, writes: &[Write]) -> Option<u32> {
        let may_be_initial = value == self.initial_version(self.key_of_version(value))
            || self.conventions().initial == InitialValue::InferredFromReads;
        let begun = writes.partition_point(|write| self.began_at(write.txn) <= self.committed_by(reader));
        let Some(last) = writes[..begun].iter().rfind(|write| write.txn != reader) else {
            return may_be_initial.then_some(value);
        };
        let is_alone = last.earlier_writes_ended.is_none() && !may_be_initial;
        let hides_the_others = last.earlier_writes_ended < Some(self.began_at(last.txn))
            && self.committed_by(last.txn) < self.began_at(reader);
        (is_alone || hides_the_others).then_some(last.version)
    }

    fn began_at(&self, txn: u32) -> u64 {
        self.get(txn).began.map_or(0, |began| began.at)
    }

    /// The last position at which a transaction can have committed.
    fn committed_by(&self, txn: u32) -> u64 {
        self.get(txn).ended.filter(|_| self.outcome_of(txn) == Outcome::Ok).map_or(u64::MAX, |ended| ended.at)
    }
}
