//! Checks the invariants during a run.
//!
//! For each partition, [`Monitor`] tracks the acknowledged records and the records that any broker has considered committed. It
//! checks each new leader's log against the former, and each broker's log, up to its high watermark, against the latter.
//!
//! It also checks that clients' responses are linearizable. Offsets fix the order, so no search is needed. Each record was
//! appended between the time it was sent and the time any client first learned of it, and these intervals must be consistent with
//! the order of the offsets. An empty poll imposes no constraint.

use super::processing_checker::{ConsumerProcessingChecker, first_consumer_visible_offset};
use super::replication_checker::{ReplicatedBeforeAckChecker, WriteKind};
use crate::log::coordinator::COORDINATOR_PARTITION;
use crate::log::fact::ObservedRecord;
use crate::log::{Acks, Actor, Fact, Invariant, KafkaLogLab, PartitionLog, Record, RecordContent, Settings};
use sim::prelude::*;
use sim::protocol::MonitorEvent;

/// Identifies a record by its sender and the ID of the request that sent it.
type RequestKey = (ActorId, u64);

/// A record's position as a violation's subject. The fields have the same names as in facts.
#[derive(Clone, Copy, Serialize)]
pub(crate) struct RecordPosition {
    pub partition: u16,
    pub offset: u64,
}

/// The epoch in which a record was appended, as a subject. It tells apart two records that have had the same position.
#[derive(Serialize)]
pub(crate) struct RecordEpoch(pub u64);

/// A leader epoch as a violation's subject.
#[derive(Serialize)]
struct LeaderEpoch {
    epoch: u64,
}

/// A transaction as a violation's subject. Facts carry the ID of the request that began it under both of these names.
#[derive(Serialize)]
struct TransactionId {
    transaction: u64,
    began: u64,
}

#[derive(Clone, Debug, Default)]
struct PartitionHistory {
    /// The leader with the highest epoch so far, that epoch, and the leader's log as of its election or latest append.
    newest_leader: Option<(ActorId, u64, PartitionLog)>,
    /// The offset of every record that was acknowledged to a client, with the producer and request ID that identify the record.
    acked_records: ChunkedVec<(u64, RequestKey, Arc<str>)>,
    /// The record at each committed offset, according to the first broker that considered it committed.
    committed_records: ChunkedVec<Record>,
    /// The request ID of each producer's latest committed record. A client has two producers, for which the key's flag is true
    /// and false: one for its transactions and one for its other records.
    last_committed_request_ids: SortedMap<(ActorId, bool), u64>,
    /// For each broker, the offset up to which its log has been compared with `committed_records`.
    compared_end_offset_by_broker: SortedMap<ActorId, u64>,
    /// For each offset that clients have learned about: the record there, and when a client first learned of it.
    first_client_observation_by_offset: ChunkedVec<Option<(RequestKey, Time)>>,
    /// How many in-sync replicas (ISR) the partition had when the controller last reported them.
    isr_size: u64,
    /// For each committed offset, whether consumers should see the record: it is in no transaction, or in a committed one.
    is_offset_visible: ChunkedVec<bool>,
    /// The records of each producer's open transaction in this partition, with their offsets.
    open_transaction_records: SortedMap<ActorId, Vec<(RequestKey, u64)>>,
    /// Each producer's last transaction whose commit or abort marker is committed in this partition. A transaction is identified
    /// by the ID of the request that began it.
    last_transaction_by_producer: SortedMap<ActorId, u64>,
    processing_checker: ConsumerProcessingChecker,
}

#[derive(Clone, Debug)]
pub struct Monitor {
    partitions: SortedMap<u16, PartitionHistory>,
    /// The send time of each record whose offset no client has learned yet.
    send_times_awaiting_offset: SortedMap<RequestKey, Time>,
    transactions: TransactionTracker,
    ack_checker: ReplicatedBeforeAckChecker,
    settings: Settings,
}

/// Tracks transactions. Each is identified by the request that began it.
#[derive(Clone, Debug, Default)]
struct TransactionTracker {
    /// Maps each transactional record (its producer and request ID) to the ID of the request that began its transaction.
    transaction_id_by_record: SortedMap<RequestKey, u64>,
    /// Whether each transaction committed, according to the first partition or producer that learned the outcome.
    is_committed_by_transaction: SortedMap<RequestKey, bool>,
}

impl sim::Monitor<KafkaLogLab> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        let history = PartitionHistory { isr_size: settings.brokers.into(), ..PartitionHistory::default() };
        Self {
            partitions: settings.all_partition_numbers().map(|number| (number, history.clone())).collect(),
            send_times_awaiting_offset: SortedMap::new(),
            transactions: TransactionTracker::default(),
            ack_checker: ReplicatedBeforeAckChecker::default(),
            settings: settings.clone(),
        }
    }

    fn set(&mut self, settings: &Settings) {
        self.ack_checker.lower_required_replicas(settings.min_insync);
        // A batch of the old size may still be in flight.
        self.settings = Settings { batch: settings.batch.max(self.settings.batch), ..settings.clone() };
    }

    fn observe(
        &mut self,
        at: Time,
        actor: ActorId,
        happening: &MonitorEvent<'_, KafkaLogLab>,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        match happening {
            MonitorEvent::Crashed | MonitorEvent::Fact(Fact::Joined { .. }) => {
                let consumer = state.and_then(Actor::consumer);
                for (partition, history) in self.partitions.iter_mut() {
                    let resumes = consumer.and_then(|it| it.tasks.get(partition)).map(|task| task.next);
                    let (checker, visible) = (&mut history.processing_checker, &history.is_offset_visible);
                    let records = &history.committed_records;
                    checker.on_consumer_restarted(actor, (*partition, resumes), visible, records, report);
                }
            }
            MonitorEvent::Fact(fact) => {
                let broker = state.and_then(Actor::broker);
                let log = |partition| broker.map(|it| it.partition_log(partition)).unwrap_or_default();
                self.check_fact(at, actor, fact, log, report);
            }
            // The broker may have lost the tail of its log.
            MonitorEvent::Started => self
                .partitions
                .values_mut()
                .for_each(|it| _ = it.compared_end_offset_by_broker.remove(&actor)),
            _ => {}
        }
    }
}

impl Monitor {
    fn check_fact(
        &mut self,
        at: Time,
        actor: ActorId,
        fact: &Fact,
        log_of_partition: impl Fn(u16) -> PartitionLog,
        report: &mut MonitorReport,
    ) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::Leads { partition, epoch, watermark, .. } => {
                let history = self.partitions.entry(*partition).or_default();
                let lags = *watermark < history.committed_records.len();
                report.goal_reached_if(lags, Invariant::NewLeaderHighWatermarkLags);
                if history.newest_leader.as_ref().is_none_or(|(_, newest, _)| newest < epoch) {
                    history.newest_leader = Some((actor, *epoch, log_of_partition(*partition)));
                    history.check_new_leader(*partition, report);
                }
            }
            Fact::Appended { partition, .. } => {
                let history = self.partitions.entry(*partition).or_default();
                let log = log_of_partition(*partition);
                self.ack_checker.on_records_stored(actor, &log, 1);
                if let Some((.., known)) = history.newest_leader.as_mut().filter(|(id, ..)| *id == actor) {
                    *known = log;
                }
            }
            Fact::Replicated { partition: COORDINATOR_PARTITION, .. } | Fact::Decided { .. } => {
                self.ack_checker.on_commit_decisions_stored(actor, &log_of_partition(COORDINATOR_PARTITION));
            }
            Fact::Replicated { partition, .. } => {
                self.ack_checker.on_records_stored(actor, &log_of_partition(*partition), self.settings.batch);
            }
            Fact::RequestSent { sends, .. } => {
                let is_plain_record = sends.is_some_and(|sent| sent.transaction.is_none());
                let waits_for_all = !is_plain_record || self.settings.acks == Acks::All;
                let required = if waits_for_all { self.settings.min_insync } else { 0 };
                self.ack_checker.on_request_sent(actor, required);
                let Some(sent) = sends else { return };
                self.send_times_awaiting_offset.insert((actor, sent.request_id), at);
                if let Some(transaction) = sent.transaction {
                    self.transactions.transaction_id_by_record.insert((actor, sent.request_id), transaction);
                }
            }
            Fact::Transacted { text, node, began, committed, .. } => {
                let (transactions, key) = (&mut self.transactions, (actor, *began));
                let subjects = (text, node);
                transactions.check_transaction_outcome_consistent(
                    key,
                    *committed,
                    "the producer",
                    &subjects,
                    report,
                );
                if *committed {
                    self.ack_checker.check_ack(
                        actor,
                        WriteKind::TransactionCommit,
                        *began,
                        &subjects,
                        report,
                    );
                }
            }
            Fact::Committed { partition, offset, node } => {
                let history = self.partitions.entry(*partition).or_default();
                history.processing_checker.on_offset_committed(*node, *offset);
            }
            Fact::Processed { value, partition, offset, from } => {
                let history = self.partitions.entry(*partition).or_default();
                let was_read = |record: &Record| record.display_text() == *value;
                history.check_read_committed(actor, (*partition, *offset), was_read, report);
                let (checker, visible) = (&mut history.processing_checker, &history.is_offset_visible);
                let (position, records) = ((*partition, *from, *offset), &history.committed_records);
                checker.on_record_processed(actor, value, position, visible, records, report);
            }
            Fact::ResponseReceived { learned: Some(observed), node, text, answer } => {
                let ObservedRecord { partition, offset, producer_and_request: key, .. } = *observed;
                let history = self.partitions.entry(partition).or_default();
                if observed.is_produce_ack {
                    history.on_record_acknowledged(observed, text, *node, report);
                    let subjects = (text, node, RecordPosition { partition, offset });
                    self.ack_checker.check_ack(actor, WriteKind::Record, key.1, &subjects, report);
                } else {
                    history.check_read_committed(actor, (partition, offset), |it| it.by == key, report);
                }
                let sent = self.send_times_awaiting_offset.remove(&key);
                let label = if observed.is_produce_ack { text } else { answer };
                history.check_observed_record_linearizable(at, actor, observed, label, sent, report);
            }
            Fact::Watermark { partition, offset } => {
                let history = self.partitions.entry(*partition).or_default();
                let (log, transactions) = (log_of_partition(*partition), &mut self.transactions);
                history.check_committed_prefix(*partition, actor, &log, *offset, transactions, report);
            }
            Fact::Truncated { partition, end, .. } => {
                report.goal_reached(Invariant::LogTruncated);
                let history = self.partitions.entry(*partition).or_default();
                let compared_end = history.compared_end_offset_by_broker.entry(actor);
                compared_end.and_modify(|verified| *verified = *end.min(verified));
            }
            Fact::InSync { partition, in_sync } => {
                let (history, now) = (self.partitions.entry(*partition).or_default(), in_sync.len() as u64);
                report.goal_reached_if(now == 1, Invariant::OnlyOneReplicaInSync);
                report.goal_reached_if(now > history.isr_size, Invariant::FollowerBackInSync);
                history.isr_size = now;
            }
            _ => {}
        }
    }
}

impl PartitionHistory {
    /// Checks that a newly elected leader has every acknowledged record.
    fn check_new_leader(&self, partition: u16, report: &mut MonitorReport) {
        let Some((leader, epoch, log)) = &self.newest_leader else { return };
        let has = |offset, key| log.get(offset).is_some_and(|record| record.by == key);
        let mut gone = self.acked_records.iter().filter(|(offset, key, _)| !has(*offset, *key));
        let Some((offset, (client, _), request)) = gone.next() else { return };
        let count = gone.count() + 1;
        let total = (count > 1).then(|| format!(" ({count} acknowledged records are missing in total)"));
        let sentence = format!(
            "{client} got an acknowledgement for “{request}” at offset {offset} of partition p{partition}, but \
             {leader}, the leader in epoch {epoch}, is missing that record{}",
            total.unwrap_or_default()
        );
        report.violation(Invariant::Durability, sentence);
        report.concerns(&(request, leader, client, RecordPosition { partition, offset: *offset }));
    }

    /// Records that `broker` acknowledged a record to its producer. Reports a violation if the partition's newest leader lacks
    /// that record, even if another broker or an earlier epoch acknowledged it.
    fn on_record_acknowledged(
        &mut self,
        ack: &ObservedRecord,
        request: &Arc<str>,
        broker: ActorId,
        report: &mut MonitorReport,
    ) {
        let ObservedRecord { partition, offset, producer_and_request: request_key, .. } = *ack;
        self.acked_records.push((offset, request_key, request.clone()));
        let Some((leader, epoch, log)) = &self.newest_leader else { return };
        let (producer, is_lost) = (request_key.0, log.get(offset).is_none_or(|it| it.by != request_key));
        report.violation_if(is_lost, Invariant::Durability, || {
            format!(
                "{broker} acknowledged {producer}'s “{request}” at offset {offset} of partition p{partition}, but \
                 {leader}, the leader in epoch {epoch}, is missing that record"
            )
        });
        report.concerns(&(request, leader, broker, producer, RecordPosition { partition, offset }));
    }

    /// Reports a linearizability violation if the record and offset in a response to `client` contradict earlier responses or
    /// real-time order, or if a poll skipped a record. `sent_at` is when the producer sent the record. It is `None` if an earlier
    /// response has already revealed this record's offset. `label` is the record's value, or the label of the request that sent it.
    fn check_observed_record_linearizable(
        &mut self,
        at: Time,
        client: ActorId,
        observed: &ObservedRecord,
        label: &str,
        sent_at: Option<Time>,
        report: &mut MonitorReport,
    ) {
        let ObservedRecord { partition, poll_start_offset, offset, producer_and_request, .. } = *observed;
        let observations = &mut self.first_client_observation_by_offset;
        observations.pad_to(offset + 1);
        let passed = first_consumer_visible_offset(&self.is_offset_visible, poll_start_offset, offset);
        let (acked, committed) = (&self.acked_records, &self.committed_records);
        // `other` is the offset and key of the record that the response conflicts with.
        let mut broken = |how: &str, other: Option<(u64, RequestKey)>| {
            let sentence =
                format!("the response to {client} for offset {offset} of partition p{partition} {how}");
            report.violation(Invariant::Linearizable, sentence);
            report.concerns(&(client, label, RecordPosition { partition, offset }));
            let Some((offset, key)) = other else { return };
            let request = acked.iter().rev().find(|it| it.1 == key).map(|it| &it.2);
            let value = committed.get(offset).filter(|it| it.by == key).map(Record::display_text);
            report.concerns(&(request, value, RecordPosition { partition, offset }));
        };
        if let Some(passed) = passed {
            let other = committed.get(passed).map(|it| (passed, it.by));
            broken(&format!("skips the record at offset {passed}"), other);
        }
        let observed_at = |offset: u64| observations.get(offset).copied().flatten();
        match (observed_at(offset), sent_at) {
            (Some((known, _)), _) if known != producer_and_request => {
                let other = Some((offset, known));
                broken("contradicts an earlier response, which had a different record at that offset", other)
            }
            (Some(_), _) => {}
            (None, None) => {
                let has_record =
                    |it: &u64| observed_at(*it).is_some_and(|(key, _)| key == producer_and_request);
                let other = (0..observations.len()).rfind(has_record).map(|it| (it, producer_and_request));
                broken(
                    "contradicts an earlier response, which had the same record at a different offset",
                    other,
                )
            }
            (None, Some(sent_at)) => {
                let other = (offset + 1..observations.len()).find_map(|later| {
                    let (key, since) = observed_at(later)?;
                    (since < sent_at).then_some((later, key))
                });
                if other.is_some() {
                    let how =
                        "contains a record that was sent after a higher offset had already been written";
                    broken(how, other);
                }
                observations.set(offset, Some((producer_and_request, at)));
            }
        }
    }

    /// Reports a violation if `broker` has committed a different record than an earlier broker did at the same offset. It
    /// compares the part of `log` below `watermark`, the broker's high watermark. Records that no broker had committed before are
    /// added to `committed_records`.
    fn check_committed_prefix(
        &mut self,
        partition: u16,
        broker: ActorId,
        log: &PartitionLog,
        watermark: u64,
        transactions: &mut TransactionTracker,
        report: &mut MonitorReport,
    ) {
        let from = self.compared_end_offset_by_broker.get(&broker).copied().unwrap_or(0);
        for offset in from..watermark {
            let Some(record) = log.get(offset) else { continue };
            match self.committed_records.get(offset) {
                Some(known) if (known.epoch, known.by) != (record.epoch, record.by) => {
                    let is_state = partition == COORDINATOR_PARTITION;
                    let kind = if is_state { "the coordinator state" } else { "the record" };
                    let [new, old] =
                        [record, known].map(|it| format!("“{}” from epoch {}", it.display_text(), it.epoch));
                    let sentence = format!(
                        "at offset {offset} of partition p{partition}, broker {broker} has committed {kind} {new}, \
                                             but {old} was already committed there"
                    );
                    report.violation(Invariant::LogMatching, sentence);
                    let both = [record, known].map(|it| (it.display_text(), LeaderEpoch { epoch: it.epoch }));
                    let displaced = RecordEpoch(known.epoch);
                    report.concerns(&(broker, both, RecordPosition { partition, offset }, displaced));
                }
                Some(_) => {}
                None => self.on_record_committed(partition, offset, record, transactions, report),
            }
        }
        self.compared_end_offset_by_broker.insert(broker, from.max(watermark));
    }

    fn on_record_committed(
        &mut self,
        partition: u16,
        offset: u64,
        record: &Record,
        transactions: &mut TransactionTracker,
        report: &mut MonitorReport,
    ) {
        let (client, number) = record.by;
        let producer = (client, record.transactional_producer().is_some());
        if let Some(latest) = self.last_committed_request_ids.get(&producer).filter(|it| number <= **it) {
            let value = record.display_text();
            let place = format!("at offset {offset} of partition p{partition}");
            let how = match number == *latest {
                true => format!("a second time, {place}"),
                false => format!("{place} after a record that was sent later"),
            };
            let sentence = format!("{client} sent {value} once, but it appears {how}");
            report.violation(Invariant::IdempotentWrites, sentence);
            report.concerns(&(client, value, RecordPosition { partition, offset }));
        }
        self.last_committed_request_ids.insert(producer, number);
        self.committed_records.push(record.clone());
        let is_value = matches!(record.content, RecordContent::Value(_));
        self.is_offset_visible.push(is_value && record.transactional_producer().is_none());
        if let RecordContent::End { producer, committed, .. } = record.content {
            let open = self.open_transaction_records.remove(&producer).unwrap_or_default();
            for (part, at) in &open {
                self.is_offset_visible.set(*at, committed);
                let Some(transaction) = transactions.transaction_id_by_record.remove(part) else { continue };
                report.goal_reached_if(!committed, Invariant::TransactionAborted);
                self.last_transaction_by_producer.insert(producer, transaction);
                let (key, observer) = ((producer, transaction), format!("partition p{partition}"));
                let value = self.committed_records.get(*at).map(|it| &it.content);
                let subjects = (value, [*at, offset].map(|offset| RecordPosition { partition, offset }));
                transactions
                    .check_transaction_outcome_consistent(key, committed, &observer, &subjects, report);
            }
        } else if record.transactional_producer().is_some() {
            let transaction = transactions.transaction_id_by_record.get(&record.by);
            let ended = self.last_transaction_by_producer.get(&client);
            if transaction.is_some() && transaction <= ended {
                let sentence = format!(
                    "{client}'s record {} reached offset {offset} of partition p{partition} after its \
                     transaction had ended there, so the transaction completed without it",
                    record.display_text()
                );
                report.violation(Invariant::TransactionAtomicity, sentence);
                let id = transaction.map(|&began| TransactionId { transaction: began, began });
                report.concerns(&(client, id, &record.content, RecordPosition { partition, offset }));
            }
            self.open_transaction_records.entry(client).or_default().push((record.by, offset));
        }
    }

    /// Reports a violation if `reader` read a record of a transaction that has not committed. `was_read` returns true for the
    /// record that was actually read, which is needed because diverged logs can hold different records at the same offset.
    fn check_read_committed(
        &self,
        reader: ActorId,
        (partition, offset): (u16, u64),
        was_read: impl Fn(&Record) -> bool,
        report: &mut MonitorReport,
    ) {
        let Some(record) = self.committed_records.get(offset).filter(|it| was_read(it)) else { return };
        if record.transactional_producer().is_some() && self.is_offset_visible.get(offset) == Some(&false) {
            let sentence = format!(
                "{reader} read {} at offset {offset} of partition p{partition}, but that record's transaction \
                 was not committed",
                record.display_text()
            );
            report.violation(Invariant::TransactionAtomicity, sentence);
            report.concerns(&(reader, record.by.0, &record.content, RecordPosition { partition, offset }));
        }
    }
}

impl TransactionTracker {
    /// Reports an atomicity violation if `committed` contradicts the first outcome reported for a transaction. `key` is the
    /// producer and the ID of its begin request. `observer` names who learned this outcome, such as “partition p1”.
    /// `subjects` names the request or the record through which it did so.
    fn check_transaction_outcome_consistent(
        &mut self,
        key: RequestKey,
        committed: bool,
        observer: &str,
        subjects: &impl Serialize,
        report: &mut MonitorReport,
    ) {
        let known = *self.is_committed_by_transaction.entry(key).or_insert(committed);
        report.violation_if(known != committed, Invariant::TransactionAtomicity, || {
            let [first, second] = [known, committed].map(|it| if it { "committed" } else { "aborted" });
            format!("{}'s transaction was {first}, but {observer} was told that it was {second}", key.0)
        });
        report.concerns(&(key.0, TransactionId { transaction: key.1, began: key.1 }, subjects));
        // Forget transactions that ended long ago, which will not be reported again.
        self.is_committed_by_transaction
            .retain(|(producer, began), _| *producer != key.0 || began + 100 > key.1);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::log::coordinator::CoordinatorSnapshot;
    use crate::log::fact::SentRecord;
    use crate::log::records::ProducerSequence;
    use crate::log::transaction::Transaction;
    use sim::Monitor as _;
    use sim::trace::timeline_data::{Role, RoleCategory};

    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);
    const C1: ActorId = ActorId::client(1);

    /// The invariants that these facts break. Each fact comes with the log that its actor has then.
    fn broken(facts: &[(ActorId, Fact, &[Record])]) -> Vec<&'static str> {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        let mut monitor = Monitor::new(&Settings::of(&parameters), &parameters);
        let mut report = MonitorReport::default();
        for (actor, fact, records) in facts {
            let mut log = PartitionLog::default();
            records.iter().cloned().for_each(|record| log.push(record));
            monitor.check_fact(Time::ZERO, *actor, fact, |_| log.clone(), &mut report);
        }
        report.all_violations().map(|(place, _)| Invariant::ALL[place].name).collect()
    }

    fn milk(sequence: Option<ProducerSequence>) -> Record {
        Record { epoch: 1, by: (C1, 1), sequence, content: RecordContent::Value("milk".into()) }
    }

    fn asked(sends: Option<SentRecord>) -> (ActorId, Fact, &'static [Record]) {
        (C1, Fact::RequestSent { text: "".into(), node: N1, sends }, &[])
    }

    fn sent() -> (ActorId, Fact, &'static [Record]) {
        asked(Some(SentRecord { request_id: 1, transaction: None }))
    }

    fn answered(is_produce_ack: bool) -> (ActorId, Fact, &'static [Record]) {
        let learned = Some(ObservedRecord {
            partition: 1,
            poll_start_offset: 0,
            offset: 0,
            producer_and_request: (C1, 1),
            is_produce_ack,
        });
        (C1, Fact::ResponseReceived { text: "".into(), answer: "".into(), node: N1, learned }, &[])
    }

    fn appended() -> Fact {
        Fact::Appended { value: "milk".into(), offset: 0, partition: 1 }
    }

    #[test]
    fn a_record_must_be_on_min_insync_brokers_when_it_is_acknowledged() {
        let log = &[milk(None)][..];
        let (leader, follower) =
            ((N1, appended(), log), (N2, Fact::Replicated { partition: 1, end: 1 }, log));
        assert_eq!(broken(&[sent(), leader.clone(), follower, answered(true)]), [""; 0]);
        assert_eq!(broken(&[sent(), leader, answered(true)]), [Invariant::MinimumReplication.name()]);
    }

    #[test]
    fn a_commit_must_be_on_min_insync_brokers_when_it_is_acknowledged() {
        let mut state = CoordinatorSnapshot::default();
        state.transactions.insert(
            C1,
            Transaction {
                begin_request_id: 1,
                epoch: 1,
                next_producer_epoch: 2,
                end: Some(true),
                marked: false,
            },
        );
        let log =
            &[Record { epoch: 1, by: (N1, 0), sequence: None, content: RecordContent::State(state.into()) }]
                [..];
        let leader = (N1, Fact::Decided { producer: C1, committed: true }, log);
        let follower = (N2, Fact::Replicated { partition: COORDINATOR_PARTITION, end: 1 }, log);
        let told =
            Fact::Transacted { text: "".into(), answer: "".into(), node: N1, began: 1, committed: true };
        let told = (C1, told, &[][..]);
        assert_eq!(broken(&[asked(None), leader.clone(), follower, told.clone()]), [""; 0]);
        assert_eq!(broken(&[asked(None), leader, told]), [Invariant::MinimumReplication.name()]);
    }

    #[test]
    fn a_late_acknowledgement_is_checked_when_the_same_broker_leads_again() {
        let log = &[milk(None)][..];
        let role = Role { rank: RoleCategory::Leader, label: "leader", version: 0 };
        let leads = |epoch| (N1, Fact::Leads { partition: 1, epoch, end: 0, watermark: 0, role }, &[][..]);
        let stored =
            [leads(1), sent(), (N1, appended(), log), (N2, Fact::Replicated { partition: 1, end: 1 }, log)];
        assert_eq!(broken(&[&stored[..], &[answered(true)]].concat()), [""; 0]);
        assert_eq!(
            broken(&[&stored[..], &[leads(2), answered(true)]].concat()),
            [Invariant::Durability.name()]
        );
    }

    #[test]
    fn reading_a_record_of_an_aborted_transaction_is_reported() {
        let after = |committed| {
            let end = RecordContent::End { producer: C1, epoch: 2, committed };
            let log = [
                milk(Some(ProducerSequence { epoch: 1, number: 0, in_transaction: true })),
                Record { epoch: 1, by: (N1, 1), sequence: None, content: end },
            ];
            broken(&[sent(), (N1, Fact::Watermark { partition: 1, offset: 2 }, &log[..]), answered(false)])
        };
        assert_eq!(after(true), [""; 0]);
        assert_eq!(after(false), [Invariant::TransactionAtomicity.name()]);
    }
}
