//! Compares the brokers' logs pairwise, independently of the monitor.

use crate::log::{Actor, Invariant, KafkaLogLab};
use sim::protocol::Cluster;

/// Checks that the running brokers agree on their committed records. Returns a violation and its description for each pair of
/// brokers whose logs of a partition differ at an offset that both consider committed.
pub(crate) fn find_violations(cluster: &Cluster<'_, KafkaLogLab>) -> Vec<(Invariant, String)> {
    let brokers: Vec<_> = cluster.running(Actor::broker).collect();
    let mut violations = Vec::new();
    for partition in 1..=cluster.settings.partitions {
        for (index, (one, first)) in brokers.iter().enumerate() {
            for (other, second) in &brokers[..index] {
                let end = first.high_watermark(partition).min(second.high_watermark(partition));
                let (first, second) = (first.partition_log(partition), second.partition_log(partition));
                let Some(offset) = (0..end).find(|at| first.get(*at) != second.get(*at)) else { continue };
                let sentence = format!(
                    "brokers {one} and {other} have committed different records at offset {offset} of \
                             partition p{partition}"
                );
                violations.push((Invariant::LogMatching, sentence));
            }
        }
    }
    violations
}
