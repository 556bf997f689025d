//! A partition's log: its records, their leader epochs, duplicate detection and transactional reads.

use super::coordinator_state::CoordinatorSnapshot;
use sim::prelude::*;
use smallvec::SmallVec;

/// How many of a producer's latest records are checked for duplicates.
const PRODUCER_DEDUP_WINDOW: usize = 5;

/// The offsets and sequence numbers of a producer's latest records.
type LatestSequences = SmallVec<(u64, ProducerSequence), PRODUCER_DEDUP_WINDOW>;

/// A record's producer epoch and its sequence number within the partition. A producer that gives up on a record bumps its epoch
/// and restarts at 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ProducerSequence {
    /// The producer's epoch. A new epoch restarts its sequence numbers at 0, and leaders reject new records from earlier epochs.
    pub epoch: u64,
    pub number: u64,
    /// True for a transactional record. A client acts as two producers, with separate sequences inside and outside transactions.
    pub in_transaction: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Record {
    /// The epoch of the leader that appended the record.
    pub epoch: u64,
    /// The ID of the actor that sent the record, and the ID of its request. The invariant checks use this pair to identify the
    /// record.
    pub by: (ActorId, u64),
    /// The producer's epoch and sequence number, which the leader uses to detect duplicates. `None` if the producer is not
    /// idempotent, or if a broker wrote the record.
    pub sequence: Option<ProducerSequence>,
    pub content: RecordContent,
}

/// A record's payload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum RecordContent {
    /// A value that a producer sent.
    Value(Arc<str>),
    /// A marker that ends a producer's transaction. The producer's later records must have at least this `epoch`.
    End { producer: ActorId, epoch: u64, committed: bool },
    /// A snapshot of the coordinator's state.
    State(Arc<CoordinatorSnapshot>),
}

impl Record {
    /// Returns the text that the UI shows for the record: its value, “commit” or “abort” for a transaction marker, or a summary
    /// of a coordinator snapshot.
    pub fn display_text(&self) -> Arc<str> {
        match &self.content {
            RecordContent::Value(value) => Arc::clone(value),
            RecordContent::End { committed: true, .. } => "commit".into(),
            RecordContent::End { .. } => "abort".into(),
            RecordContent::State(state) => state.summary().into(),
        }
    }

    fn sequence_for_producer(&self, producer: ActorId, in_transaction: bool) -> Option<ProducerSequence> {
        self.sequence.filter(|it| self.by.0 == producer && it.in_transaction == in_transaction)
    }

    /// Returns the producer whose transaction contains this record, if it is transactional.
    pub fn transactional_producer(&self) -> Option<ActorId> {
        self.sequence.filter(|sequence| sequence.in_transaction).map(|_| self.by.0)
    }
}

/// The result of checking a record's sequence number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SequenceCheckResult {
    InOrder,
    /// A duplicate of the record at this offset.
    Known(u64),
    /// The record must be rejected. Its sequence number is not the expected one, its producer epoch is stale, or its transaction
    /// has already ended.
    OutOfOrder,
}

/// A log of records, starting at offset 0. Clones share their common prefix.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct PartitionLog(ChunkedVec<Record>);

impl PartitionLog {
    /// Returns the log end offset, which the next record will get.
    pub fn end_offset(&self) -> u64 {
        self.0.len()
    }

    pub fn get(&self, offset: u64) -> Option<&Record> {
        self.0.get(offset)
    }

    pub fn range(&self, from: u64, to: u64) -> impl DoubleEndedIterator<Item = &Record> {
        self.0.range(from, to)
    }

    /// Returns the epoch of the last record, or 0 if the log is empty.
    pub fn last_epoch(&self) -> u64 {
        self.0.last().map_or(0, |record| record.epoch)
    }

    /// Quotes the first few records from `offset` onwards, and counts the rest.
    pub(super) fn quote_from(&self, offset: u64) -> String {
        const MAX_QUOTED: u64 = 3;
        let end = self.end_offset().min(offset + MAX_QUOTED);
        let quoted = self.range(offset, end).map(|it| format!("“{}”", it.display_text()));
        let rest = (end < self.end_offset()).then(|| format!("{} more", self.end_offset() - end));
        sim::kit::join_as_prose_list(quoted.chain(rest))
    }

    pub fn push(&mut self, record: Record) {
        self.0.push(record);
    }

    pub fn truncate(&mut self, end_offset: u64) {
        self.0.truncate(end_offset);
    }

    /// Returns the highest epoch up to `epoch` that has records in this log, and the offset at which it ends. Returns `(epoch,
    /// 0)` if there is none.
    pub fn end_offset_for_epoch(&self, epoch: u64) -> (u64, u64) {
        let end = self.0.partition_point(|record| record.epoch <= epoch);
        let found = end.checked_sub(1).and_then(|last| self.get(last));
        (found.map_or(epoch, |record| record.epoch), end)
    }

    /// Checks a sequence number against the producer's latest records, like Kafka's `ProducerAppendInfo`. It must follow the last
    /// one, or be 0 in a later epoch. Any sequence number is accepted from a producer that has no records here.
    pub fn check_sequence(&self, producer: ActorId, sequence: ProducerSequence) -> SequenceCheckResult {
        if sequence.in_transaction
            && let Some(newest) = self.latest_transactional_record(producer)
            && matches!(newest.content, RecordContent::End { epoch, .. } if sequence.epoch < epoch)
        {
            return SequenceCheckResult::OutOfOrder;
        }
        let latest = self.latest_sequences_of(producer, sequence.in_transaction);
        let Some((_, last)) = latest.first() else { return SequenceCheckResult::InOrder };
        let expected = if sequence.epoch == last.epoch { last.number + 1 } else { 0 };
        let follows = sequence.epoch >= last.epoch && sequence.number == expected;
        match latest.iter().find(|(_, known)| *known == sequence) {
            Some((offset, _)) => SequenceCheckResult::Known(*offset),
            None if follows => SequenceCheckResult::InOrder,
            None => SequenceCheckResult::OutOfOrder,
        }
    }

    /// Returns the offsets and sequence numbers of a producer's latest records in its latest epoch, newest first.
    fn latest_sequences_of(&self, producer: ActorId, in_transaction: bool) -> LatestSequences {
        let mut latest = LatestSequences::new();
        let own = |offset| Some((offset, self.get(offset)?.sequence_for_producer(producer, in_transaction)?));
        for (offset, sequence) in (0..self.end_offset()).rev().filter_map(own) {
            if latest.first().is_some_and(|(_, newest)| newest.epoch != sequence.epoch) {
                break;
            }
            latest.push((offset, sequence));
            if latest.len() == PRODUCER_DEDUP_WINDOW || sequence.number == 0 {
                break;
            }
        }
        latest
    }

    /// Returns a producer's latest transactional record or transaction marker.
    pub fn latest_transactional_record(&self, producer: ActorId) -> Option<&Record> {
        let concerns = |record: &&Record| match record.content {
            RecordContent::End { producer: of, .. } => of == producer,
            _ => record.transactional_producer() == Some(producer),
        };
        self.0.iter().rev().find(concerns)
    }

    /// Returns the first record in `from..last_stable_offset` that a consumer may read, with its offset. A consumer may read a
    /// produced value that is non-transactional or whose transaction has committed. The commit marker itself may lie beyond
    /// `last_stable_offset`.
    pub fn first_readable_record(&self, from: u64, last_stable_offset: u64) -> Option<(u64, &Record)> {
        let is_committed = |offset: u64, producer: ActorId| {
            let mut later = self.range(offset, self.end_offset()).map(|record| &record.content);
            let end =
                later.find(|it| matches!(it, RecordContent::End { producer: of, .. } if *of == producer));
            matches!(end, Some(RecordContent::End { committed: true, .. }))
        };
        (from..last_stable_offset).zip(self.range(from, last_stable_offset)).find(|(offset, record)| {
            matches!(record.content, RecordContent::Value(_))
                && record.transactional_producer().is_none_or(|producer| is_committed(*offset, producer))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(epochs: &[u64]) -> PartitionLog {
        let mut records = PartitionLog::default();
        for (number, epoch) in (1..).zip(epochs) {
            let by = (ActorId::client(1), number);
            records.push(Record {
                epoch: *epoch,
                by,
                sequence: None,
                content: RecordContent::Value("milk".into()),
            });
        }
        records
    }

    /// The cases from section 3.3 of Vanlightly's description: the leader's log, the follower's log, and where the follower
    /// truncates.
    #[test]
    fn diverged_logs_are_truncated_to_their_common_prefix() {
        for (case, leader, follower, end) in [
            ("a: behind", &[1, 1, 1][..], &[1, 1][..], None),
            ("b: behind, in another epoch", &[1, 2, 2], &[1], None),
            ("c: ahead", &[1, 1], &[1, 1, 1, 1], Some(2)),
            ("d: ahead, in an epoch that the leader has not", &[1, 1], &[1, 1, 2, 2], Some(2)),
            ("e: each has an epoch of its own", &[1, 1, 3], &[1, 1, 2], Some(2)),
            ("f: the leader has more of an earlier epoch", &[1, 1], &[1, 2, 2], Some(1)),
            ("g: no epoch in common", &[1], &[2, 2], Some(0)),
        ] {
            let (leader, follower) = (of(leader), of(follower));
            let (epoch, at) = leader.end_offset_for_epoch(follower.last_epoch());
            let differ = epoch < follower.last_epoch() || at < follower.end_offset();
            assert_eq!(differ.then(|| at.min(follower.end_offset_for_epoch(epoch).1)), end, "{case}");
        }
    }

    #[test]
    fn a_record_must_be_next_in_sequence_or_a_duplicate() {
        let client = ActorId::client(1);
        let sequence = |epoch, number| ProducerSequence { epoch, number, in_transaction: false };
        let mut records = PartitionLog::default();
        assert_eq!(
            records.check_sequence(client, sequence(0, 7)),
            SequenceCheckResult::InOrder,
            "nothing is known of it"
        );
        for number in 0..8 {
            let sequence = Some(sequence(1, number));
            let content = RecordContent::Value("milk".into());
            records.push(Record { epoch: 1, by: (client, number), sequence, content });
        }
        for (epoch, number, admission) in [
            (1, 8, SequenceCheckResult::InOrder),
            (1, 9, SequenceCheckResult::OutOfOrder),
            (1, 7, SequenceCheckResult::Known(7)),
            (1, 3, SequenceCheckResult::Known(3)),
            (1, 2, SequenceCheckResult::OutOfOrder),
            (0, 8, SequenceCheckResult::OutOfOrder),
            (2, 0, SequenceCheckResult::InOrder),
            (2, 8, SequenceCheckResult::OutOfOrder),
        ] {
            assert_eq!(
                records.check_sequence(client, sequence(epoch, number)),
                admission,
                "{epoch}, {number}"
            );
        }
        assert_eq!(records.check_sequence(ActorId::client(2), sequence(0, 0)), SequenceCheckResult::InOrder);
    }

    /// The commit marker for milk comes after the start of c2's open transaction. Readers stop at that transaction, but still see
    /// milk.
    #[test]
    fn a_marker_may_follow_the_last_stable_offset() {
        let (c1, c2) = (ActorId::client(1), ActorId::client(2));
        let sequence = Some(ProducerSequence { epoch: 1, number: 0, in_transaction: true });
        let mut records = PartitionLog::default();
        for (number, (by, sequence, content)) in (0..).zip([
            (c1, sequence, RecordContent::Value("milk".into())),
            (c2, sequence, RecordContent::Value("rice".into())),
            (c1, None, RecordContent::End { producer: c1, epoch: 2, committed: true }),
        ]) {
            records.push(Record { epoch: 1, by: (by, number), sequence, content });
        }
        assert_eq!(records.first_readable_record(0, 1).map(|(offset, _)| offset), Some(0));
    }

    /// c1's first transaction is committed, its second is aborted and its third is open. c2 uses no transactions.
    #[test]
    fn readers_skip_aborted_records_and_stop_at_open_ones() {
        let (c1, c2) = (ActorId::client(1), ActorId::client(2));
        let mut records = PartitionLog::default();
        let mut push = |by: ActorId, epoch: Option<u64>, content| {
            let number = records.end_offset();
            let sequence = epoch.map(|epoch| ProducerSequence { epoch, number: 0, in_transaction: true });
            records.push(Record { epoch: 1, by: (by, number), sequence, content });
        };
        let value = |value: &str| RecordContent::Value(value.into());
        let end = |epoch, committed| RecordContent::End { producer: c1, epoch, committed };
        push(c1, Some(1), value("milk"));
        push(c2, None, value("rice"));
        push(c1, None, end(2, true));
        push(c1, Some(2), value("tea"));
        push(c1, None, end(3, false));
        push(c2, None, value("salt"));
        push(c1, Some(3), value("eggs"));
        let read = |from, stable| {
            records
                .first_readable_record(from, stable)
                .map(|(offset, record)| (offset, &*record.display_text() == "salt"))
        };
        assert_eq!(read(0, 6), Some((0, false)), "milk is committed");
        assert_eq!(read(1, 6), Some((1, false)), "rice is in no transaction");
        assert_eq!(read(2, 6), Some((5, true)), "tea was aborted");
        assert_eq!(read(2, 5), None, "salt is not committed yet");
        let sequence = |epoch| ProducerSequence { epoch, number: 0, in_transaction: true };
        assert_eq!(records.check_sequence(c1, sequence(3)), SequenceCheckResult::Known(6));
        records.truncate(6);
        assert_eq!(
            records.check_sequence(c1, sequence(2)),
            SequenceCheckResult::OutOfOrder,
            "that transaction is over"
        );
        assert_eq!(records.check_sequence(c1, sequence(3)), SequenceCheckResult::InOrder);
    }
}
