//! Finds the record that a violation is about.

use super::{Fact, WhiteboardScene, produced_value};
use crate::log::checks::invariants::Invariant;
use crate::whiteboard_helpers::is_showing_violation_of;
use sim::{ActorId, Time};

/// How many of a log's newest records are searched for a duplicate.
const MAX_RECORDS_SCANNED_FOR_DUPLICATES: u64 = 200;

#[derive(Clone, Copy, PartialEq)]
pub(super) enum AnomalyKind {
    /// The group processed the record for a second time at this moment.
    ReprocessedAt(Time),
    /// The record was skipped: this consumer committed an offset past it, but no consumer processed it.
    SkippedBy(ActorId),
    /// The record was acknowledged, but the leader lacks it.
    AckedRecordLost,
    /// The record is also in the log at this earlier offset.
    DuplicateOfOffset(u64),
}

pub(super) struct Anomaly {
    pub kind: AnomalyKind,
    pub partition: u16,
    pub offset: u64,
    pub explanation: String,
}

impl WhiteboardScene<'_> {
    /// Finds the skipped, duplicated, lost or reprocessed record that explains the run's first violation, so that the diagram can
    /// highlight it. Once the diagram has moved on from that violation, finds any recently lost or reprocessed record instead.
    /// Returns `None` if there has been no violation.
    pub(super) fn find_anomaly(&self) -> Option<Anomaly> {
        let is_past = self.trace_so_far.violation()?.at != self.trace_so_far.time_in_view();
        let is = |invariant: Invariant| is_showing_violation_of(self.trace_so_far, invariant.name());
        if is(Invariant::AtLeastOnce) {
            self.find_skipped_record()
        } else if is(Invariant::IdempotentWrites) {
            (1..=self.cluster.settings.partitions).find_map(|partition| self.find_duplicate_record(partition))
        } else {
            self.find_lost_record()
                .or_else(|| self.find_reprocessed_record().filter(|_| is_past || is(Invariant::AtMostOnce)))
        }
    }

    fn find_reprocessed_record(&self) -> Option<Anomaly> {
        let (mut ends, mut found) = ([0; 4], None);
        for (index, (at, second, fact)) in self.recent_facts.iter().enumerate() {
            let Fact::Processed { value, partition, offset, .. } = fact else { continue };
            let end = ends.get_mut(usize::from(*partition))?;
            let is_same = |other: &Fact| matches!(other, Fact::Processed { value: v, partition: p, offset: o, .. } if (v, p, o) == (value, partition, offset));
            if *offset < *end
                && *at <= self.trace_so_far.time_in_view()
                && let Some((_, first, _)) =
                    self.recent_facts[..index].iter().rfind(|(.., other)| is_same(other))
            {
                let explanation = format!(
                    "Offset {offset} ({value}) was processed twice, by {first} and then by {second}. The group \
                     rebalanced while that record was still uncommitted."
                );
                let kind = AnomalyKind::ReprocessedAt(*at);
                found = Some(Anomaly { kind, partition: *partition, offset: *offset, explanation });
            }
            *end = (*end).max(offset + 1);
        }
        found
    }

    /// Finds a record that the consumer group skipped: a consumer committed an offset past it, and no consumer processed it.
    /// Returns the earliest one in `recent_facts`, and always `None` without the injected bug `commit_before_processing`.
    fn find_skipped_record(&self) -> Option<Anomaly> {
        if !self.cluster.settings.potholes.commit_before_processing {
            return None;
        }
        self.recent_facts.iter().find_map(|(.., fact)| {
            let Fact::Committed { partition, offset: next, node } = **fact else { return None };
            let offset = next.checked_sub(1)?;
            let is_done = |fact: &Fact| {
                matches!(*fact, Fact::Processed { partition: p, offset: o, .. } if (p, o) == (partition, offset))
            };
            if self.latest_facts().any(|(.., other)| is_done(other)) {
                return None;
            }
            let value = self.log_and_watermark(self.leader_of(partition)?, partition).0.get(offset)?.display_text();
            let explanation = format!(
                "Offset {offset} ({value}) was never processed. Consumer {node} committed offset {next} before \
                 processing it, so the group resumed there after the rebalance."
            );
            Some(Anomaly { kind: AnomalyKind::SkippedBy(node), partition, offset, explanation })
        })
    }

    fn find_lost_record(&self) -> Option<Anomaly> {
        self.recent_facts.iter().find_map(|(_, client, fact)| {
            let Fact::ResponseReceived { text, node, learned: Some(learned), .. } = fact else { return None };
            let (partition, offset) = (learned.partition, learned.offset);
            let leader = self.leader_of(partition).filter(|_| learned.is_produce_ack)?;
            if self.log_and_watermark(leader, partition).0.get(offset).is_some_and(|record| record.by == learned.producer_and_request) {
                return None;
            }
            let explanation = format!(
                "Offset {offset} ({}) is lost. Broker {node} acknowledged it to producer {client}, but the current \
                 leader, {leader}, does not have it.",
                produced_value(text)
            );
            Some(Anomaly { kind: AnomalyKind::AckedRecordLost, partition, offset, explanation })
        })
    }

    fn find_duplicate_record(&self, partition: u16) -> Option<Anomaly> {
        let (records, _) = self.log_and_watermark(self.leader_of(partition)?, partition);
        // Each producer's latest request, and its offset.
        let mut latest = [(0, 0); 13];
        (records.end_offset().saturating_sub(MAX_RECORDS_SCANNED_FOR_DUPLICATES)..records.end_offset()).find_map(|offset| {
            let record = records.get(offset).filter(|record| record.by.0.is_client())?;
            let (client, request) = record.by;
            let (before, first) = std::mem::replace(latest.get_mut(usize::from(client.number()))?, (request, offset));
            (before == request).then(|| {
                let explanation = format!(
                    "The log has “{}” twice, at offsets {first} and {offset}. The leader received producer {client}'s \
                     request twice and did not recognise the duplicate.",
                    record.display_text()
                );
                Anomaly { kind: AnomalyKind::DuplicateOfOffset(first), partition, offset, explanation }
            })
        })
    }
}
