//! Compares the brokers' logs pairwise, independently of the monitor.

use super::{Actor, Invariant, KafkaLogLab};
use sim::protocol::Cluster;

/// Returns the current violations of log matching: two live brokers with different records below both their high watermarks.
pub(super) fn find_violations(cluster: &Cluster<'_, KafkaLogLab>) -> Vec<(Invariant, String)> {
    let brokers: Vec<_> = cluster.running(Actor::broker).collect();
    let mut violations = Vec::new();
    for partition in 1..=cluster.settings.partitions {
        let committed = |at: usize| {
            let (id, broker) = brokers[at];
            (id, broker.partition_log(partition), broker.high_watermark(partition))
        };
        for one in 0..brokers.len() {
            for other in 0..one {
                let ((one, first, here), (other, second, there)) = (committed(one), committed(other));
                let differs = |offset: &u64| first.get(*offset) != second.get(*offset);
                if let Some(offset) = (0..here.min(there)).find(differs) {
                    let sentence = format!(
                        "brokers {one} and {other} have committed different records at offset {offset} of \
                         partition p{partition}"
                    );
                    violations.push((Invariant::CommittedLogsAgree, sentence));
                }
            }
        }
    }
    violations
}
