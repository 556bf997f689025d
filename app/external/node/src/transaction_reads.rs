//! Notices a transactional store that stores nothing. Read uncommitted allows a read to return anything, and several stronger
//! levels allow every read to find its key empty.

use check::isolation::{MicroOp, ReadResult};
use check::read::{HistoryContents, ImportedHistory};

use crate::findings::MisbehaviourFinding;
use crate::report::{FinishedRun, OverallVerdict};
use text::shorten;

/// With fewer reads than this, all may find their keys empty by chance.
const MIN_READS_FOR_WARNING: u64 = 20;

impl FinishedRun {
    /// Fails a run that would otherwise pass if a read returned a value that no client wrote. Warns if no transaction read
    /// another's write.
    pub(crate) fn check_transaction_reads(&mut self, imported: &ImportedHistory) {
        let HistoryContents::Transactions(history) = &imported.subject else { return };
        if self.report.overall_verdict() == OverallVerdict::Violated {
            return;
        }
        let steps = || (0..history.len()).flat_map(|txn| history.micro_ops(txn).map(move |step| (txn, step)));
        let mut writer_by_version = vec![None; history.version_count() as usize];
        for (txn, step) in steps() {
            if let Some(version) = step.written_version() {
                writer_by_version[version as usize] = Some(txn);
            }
        }
        let (mut read_count, mut has_shared_a_write) = (0, false);
        for (txn, step) in steps() {
            let versions = match &step {
                MicroOp::Read { seen: ReadResult::Version(version), .. } => std::slice::from_ref(version),
                MicroOp::Read { seen: ReadResult::List(list), .. } => history.list_elements(*list),
                _ => continue,
            };
            read_count += 1;
            for &version in versions {
                let value = history.version_value(version);
                if let Some(writer) = writer_by_version[version as usize] {
                    has_shared_a_write |= writer != txn;
                } else if *value != check::Value::Nil {
                    let origin = imported.origins.get(txn as usize);
                    let node =
                        origin.and_then(|it| self.node_of_event(it.jepsen_index()?)).map(str::to_owned);
                    let at = origin.and_then(|it| it.completed_nanos()).unwrap_or(0) as f64 / 1e9;
                    let (value, key) = (shorten::after(&value.to_string(), 80), history.key_name(step.key()));
                    let sentence =
                        format!("returned {value} for key {key}, but no client wrote that value to that key");
                    return self.report.findings.push(MisbehaviourFinding {
                        kind: "answer",
                        node,
                        at,
                        sentence,
                        line: None,
                        times: 1,
                    });
                }
            }
        }
        if read_count >= MIN_READS_FOR_WARNING && !has_shared_a_write {
            let sentence = format!(
                "none of the {read_count} reads returned another transaction's write. The requested consistency \
                 models allow that, so this run does not show that the nodes store anything"
            );
            let at = self.report.seconds;
            self.report.notes.push(MisbehaviourFinding {
                kind: "empty",
                node: None,
                at,
                sentence,
                line: None,
                times: 1,
            });
        }
    }
}
