//! Checks whether the consumer group skips a record of one partition, or processes one twice.

use super::monitor::RecordPosition;
use crate::log::{Invariant, Record};
use sim::prelude::*;

#[derive(Clone, Debug, Default)]
pub(crate) struct ConsumerProcessingChecker {
    /// The consumer that first processed each offset, and the value that it found there.
    first_processing_by_offset: ChunkedVec<Option<(ActorId, Arc<str>)>>,
    /// The consumer that processed a record most recently.
    last_processing_consumer: Option<ActorId>,
    /// The consumer, if any, that has committed an offset past a record that it is still processing. That record does not count
    /// as skipped while the consumer may yet finish it.
    consumer_committed_before_processing: Option<ActorId>,
    /// The furthest offset at which a consumer has resumed after a rebalance.
    max_offset_after_rebalance: u64,
}

/// Returns the first offset in `from..to` whose record consumers should see. `visible` has an entry for each committed offset.
pub(crate) fn first_consumer_visible_offset(visible: &ChunkedVec<bool>, from: u64, to: u64) -> Option<u64> {
    (from..to).find(|offset| visible.get(*offset) == Some(&true))
}

impl ConsumerProcessingChecker {
    /// The offset after the furthest record that has been processed.
    fn processed_end_offset(&self) -> u64 {
        self.first_processing_by_offset.len()
    }

    /// Reports skipped or repeated records after `consumer` has processed `value` at `offset`, which it found by polling from the
    /// offset `from`. `is_offset_visible` says which committed offsets hold a record that consumers should see.
    pub fn on_record_processed(
        &mut self,
        consumer: ActorId,
        value: &Arc<str>,
        (partition, from, offset): (u16, u64, u64),
        is_offset_visible: &ChunkedVec<bool>,
        committed_records: &ChunkedVec<Record>,
        report: &mut MonitorReport,
    ) {
        let describe =
            || format!("consumer {consumer} processed {value} at offset {offset} of partition p{partition}");
        let end = self.processed_end_offset();
        let processed = RecordPosition { partition, offset };
        let mut skipped = |offset: u64, how: String| {
            report.violation(Invariant::AtLeastOnce, format!("offset {offset} was never processed: {how}"));
            let missed = committed_records.get(offset).map(Record::display_text);
            // The consumer that reveals the gap need not be the one that caused it.
            report.concerns(&(missed, RecordPosition { partition, offset }));
        };
        if let Some(passed) = first_consumer_visible_offset(is_offset_visible, from, offset) {
            skipped(passed, format!("{} without first processing offset {passed}", describe()));
        } else if from > end {
            skipped(end, format!("{}, so the group has skipped the earlier record", describe()));
        }
        let previous = self.last_processing_consumer.replace(consumer);
        let is_reassigned = previous.is_some_and(|it| it != consumer);
        report.goal_reached_if(is_reassigned, Invariant::ConsumerTakesOver);
        self.first_processing_by_offset.pad_to(offset + 1);
        if let Some(Some((first, earlier))) = self.first_processing_by_offset.get(offset)
            && earlier == value
        {
            let how = format!("{}, although {first} had already done so", describe());
            let sentence = format!("offset {offset} was processed twice: {how}");
            report.violation(Invariant::AtMostOnce, sentence);
            report.concerns(&(consumer, first, value, processed));
        } else {
            self.first_processing_by_offset.set(offset, Some((consumer, Arc::clone(value))));
        }
    }

    /// Records that the coordinator accepted a consumer's offset commit.
    pub fn on_offset_committed(&mut self, consumer: ActorId, offset: u64) {
        if offset > self.processed_end_offset() {
            self.consumer_committed_before_processing = Some(consumer);
        }
    }

    /// Checks for skipped records when `consumer` crashes or rejoins the group, which abandons any record that it was processing.
    /// Reports a violation if the group has resumed past an unprocessed record. `resume_offset` is where the consumer resumes in
    /// `partition`, or `None` if it is not assigned that partition.
    pub fn on_consumer_restarted(
        &mut self,
        consumer: ActorId,
        (partition, resume_offset): (u16, Option<u64>),
        is_offset_visible: &ChunkedVec<bool>,
        committed_records: &ChunkedVec<Record>,
        report: &mut MonitorReport,
    ) {
        self.consumer_committed_before_processing.take_if(|holder| *holder == consumer);
        self.max_offset_after_rebalance = self.max_offset_after_rebalance.max(resume_offset.unwrap_or(0));
        let (end, resumed) = (self.processed_end_offset(), self.max_offset_after_rebalance);
        if self.consumer_committed_before_processing.is_none()
            && let Some(passed) = first_consumer_visible_offset(is_offset_visible, end, resumed)
        {
            let sentence = format!(
                "offset {passed} was never processed: the consumer group skipped it by resuming at offset {resumed} of \
                         partition p{partition}"
            );
            report.violation(Invariant::AtLeastOnce, sentence);
            // The offset commit that caused the skip carries `resumed`, not the skipped offset.
            let positions = [passed, resumed].map(|offset| RecordPosition { partition, offset });
            report.concerns(&(consumer, committed_records.get(passed).map(Record::display_text), positions));
        }
    }
}
