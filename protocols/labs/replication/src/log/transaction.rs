//! Transactions, which write several records atomically (KIP-98).
//!
//! A producer begins a transaction at the coordinator, sends its records, and asks the coordinator to end it. The coordinator
//! logs the outcome, which is final from then on, and has the leader of every partition append a marker, retrying until all have
//! done so. Consumers read up to the first open transaction and skip aborted records.
//!
//! Each transaction has its own producer epoch (KIP-890). A delayed record, marker (KIP-1228) or end request from an earlier
//! transaction therefore cannot be mistaken for part of the next one.

use super::coordinator::{COORDINATOR_PARTITION, CoordinatorSnapshot};
use super::display::narrate;
use super::leader::{DeferredRequest, DeferredResponseCondition};
use super::message::{EndTxn, WriteTxnMarkers};
use super::{Broker, BrokerRequest, BrokerResponse, Context, Fact, Message, RecordContent};
use crate::caller::ReplyTo;
use sim::ActorId;

pub use super::coordinator_state::{Transaction, TransactionMarker};

impl Transaction {
    fn new(begin_request_id: u64, epoch: u64) -> Self {
        Self { begin_request_id, epoch, next_producer_epoch: epoch, end: None, marked: false }
    }

    /// Returns this transaction marked as aborted by the coordinator. This also increments the epoch that the producer must use
    /// for its next transaction.
    fn into_aborted(self) -> Self {
        Self { next_producer_epoch: self.epoch + 1, end: Some(false), ..self }
    }
}

impl Broker {
    /// Handles a producer's request to begin or end a transaction.
    pub(super) fn on_transaction_request(
        &mut self,
        caller: ReplyTo,
        request: &BrokerRequest,
        context: &mut Context<'_>,
    ) {
        use BrokerRequest::Begin;
        let ReplyTo { client: from, request_id: begin_request_id } = caller;
        let state = self.coordinator_state();
        let answer = match (request, state.transactions.get(&from).copied()) {
            (Begin, Some(last)) if last.begin_request_id == begin_request_id => match last.end {
                None => BrokerResponse::Begun { epoch: last.epoch },
                Some(committed) => BrokerResponse::Ended { committed },
            },
            (Begin, Some(last)) if last.begin_request_id > begin_request_id => return,
            // The producer gave up on its previous transaction, so abort it.
            (Begin, Some(last)) if last.end.is_none() => {
                self.try_append_transaction_outcome(from, last.into_aborted(), false, context);
                BrokerResponse::TransactionPending
            }
            (Begin, Some(last)) if !last.marked => BrokerResponse::TransactionPending,
            (Begin, last) => {
                let epoch = last.map_or(1, |last| last.next_producer_epoch);
                let begun = Transaction::new(begin_request_id, epoch);
                if !self.try_append_transaction_state(from, begun, context) {
                    return;
                }
                BrokerResponse::Begun { epoch }
            }
            (&EndTxn { epoch, commit }, Some(last)) if last.epoch == epoch => {
                if last.end.is_none() {
                    // A new epoch fences this transaction's delayed messages (KIP-890).
                    // Pothole: the epoch is reused, so a delayed EndTxn can end the next transaction.
                    let next_producer_epoch =
                        if context.settings().potholes.one_epoch { epoch } else { epoch + 1 };
                    let is_stale = caller.request_id < last.begin_request_id;
                    if is_stale {
                        context.rule("transaction", narrate::ends_wrong_transaction(from, epoch, commit));
                        context.concerns(&from);
                    }
                    let ended = Transaction { next_producer_epoch, end: Some(commit), ..last };
                    if !self.try_append_transaction_outcome(from, ended, is_stale, context) {
                        return;
                    }
                }
                BrokerResponse::Ended { committed: last.end.unwrap_or(commit) }
            }
            _ => {
                return context.rule("transaction", narrate::stale_transaction_request(from));
            }
        };
        self.reply_on_commit(caller, answer, context);
    }

    /// Appends a snapshot to the coordinator's log in which `latest` is `producer`'s latest transaction. Returns false, without
    /// appending, if too few replicas are in sync.
    fn try_append_transaction_state(
        &mut self,
        producer: ActorId,
        latest: Transaction,
        context: &mut Context<'_>,
    ) -> bool {
        let mut state = CoordinatorSnapshot::clone(&self.coordinator_state());
        state.transactions.insert(producer, latest);
        self.try_append_coordinator_snapshot(state, context)
    }

    /// Logs a transaction's outcome, which is final once that record is committed. Returns false if too few replicas are in sync
    /// to log it. `is_stale` means that a request for an earlier transaction ended this one, which the caller explains itself.
    fn try_append_transaction_outcome(
        &mut self,
        producer: ActorId,
        ended: Transaction,
        is_stale: bool,
        context: &mut Context<'_>,
    ) -> bool {
        let committed = ended.end == Some(true);
        if !self.try_append_transaction_state(producer, Transaction { marked: false, ..ended }, context) {
            return false;
        }
        self.volatile_coordinator_state.marking.confirmed_partitions.remove(&producer);
        context.report_fact(Fact::Decided { producer, committed });
        if !is_stale {
            context.rule("transaction", narrate::logs_outcome(producer, ended));
            context.concerns(&producer);
        }
        self.advance_watermark(COORDINATOR_PARTITION, context);
        true
    }

    /// Sends commit or abort markers to the partitions' leaders for transactions whose outcome is committed in the coordinator's
    /// log. Normally each marker is sent only once. With `resend_unconfirmed`, it is sent again to every partition that has not
    /// confirmed it.
    pub(super) fn send_transaction_markers(&mut self, resend_unconfirmed: bool, context: &mut Context<'_>) {
        // With too few replicas in sync, the watermark may cover a decision that only this broker has.
        if self.is_below_min_insync(COORDINATOR_PARTITION, context) {
            return;
        }
        // A marker cannot be taken back. If the outcome were not committed first, the next coordinator could
        // decide differently for the remaining partitions (KIP-98).
        let (log, end) =
            (self.partition_log(COORDINATOR_PARTITION), self.high_watermark(COORDINATOR_PARTITION));
        let decided = CoordinatorSnapshot::latest_before_offset(&log, end);
        let markers = &mut self.volatile_coordinator_state.marking.confirmed_partitions;
        for (&producer, it) in decided.transactions.iter().filter(|(_, it)| !it.marked) {
            let Some(committed) = it.end else { continue };
            if !resend_unconfirmed && markers.contains_key(&producer) {
                continue;
            }
            let marked = markers.entry(producer).or_default();
            let marker =
                TransactionMarker { producer, epoch: it.epoch, next: it.next_producer_epoch, committed };
            for (partition, it) in self.metadata.topic_partitions().filter(|(it, _)| !marked.contains(it)) {
                let Some(leader) = it.leader else { continue };
                if resend_unconfirmed {
                    context.rule("transaction", narrate::resends_marker(partition, producer));
                    context.concerns(&producer);
                }
                let ask = WriteTxnMarkers(marker);
                context.send(leader, Message::Request { number: 0, partition, ask });
            }
        }
    }

    /// Handles a partition leader's confirmation that it has written a transaction's commit or abort marker. Once all partitions
    /// have confirmed, the producer may begin its next transaction.
    pub(super) fn on_marker_confirmed(&mut self, answer: &BrokerResponse, context: &mut Context<'_>) {
        let &BrokerResponse::Marked { partition, marker } = answer else { return };
        let TransactionMarker { producer, epoch, committed, .. } = marker;
        let Some(latest) = self.coordinator_state().transactions.get(&producer).copied() else { return };
        if latest.epoch != epoch || latest.end != Some(committed) || latest.marked {
            return;
        }
        let marked =
            self.volatile_coordinator_state.marking.confirmed_partitions.entry(producer).or_default();
        marked.insert(partition);
        if marked.len() == usize::from(context.settings().partitions) {
            if self.try_append_transaction_state(producer, Transaction { marked: true, ..latest }, context) {
                self.advance_watermark(COORDINATOR_PARTITION, context);
            } else {
                // Resend the markers until their completion can be logged.
                self.volatile_coordinator_state.marking.confirmed_partitions.remove(&producer);
            }
        }
    }

    /// Aborts transactions that have timed out, so that a failed producer cannot block consumers, and resends unconfirmed
    /// markers.
    pub(super) fn abort_expired_transactions(&mut self, context: &mut Context<'_>) {
        let (now, state) = (context.monotonic_time(), self.coordinator_state());
        for (producer, open) in state.transactions.iter().filter(|(_, it)| it.end.is_none()) {
            let starts = &mut self.volatile_coordinator_state.marking.transaction_timeout_starts;
            let since = starts.entry(*producer).or_insert((open.begin_request_id, now));
            if since.0 != open.begin_request_id {
                *since = (open.begin_request_id, now);
            }
            if now.since(since.1) > context.settings().client_deadline {
                self.try_append_transaction_outcome(*producer, open.into_aborted(), false, context);
            }
        }
        self.send_transaction_markers(true, context);
    }

    /// Appends the coordinator's transaction marker to a partition that this broker leads, unless the transaction has already
    /// ended there.
    pub(super) fn on_write_marker(
        &mut self,
        from: ActorId,
        partition: u16,
        marker: TransactionMarker,
        context: &mut Context<'_>,
    ) {
        let TransactionMarker { producer, epoch, next, committed } = marker;
        let records = self.partition_log(partition);
        let newest = records.latest_transactional_record(producer);
        let is_there = match newest.map(|record| (&record.content, record.sequence)) {
            Some((RecordContent::End { epoch, .. }, _)) => *epoch >= next,
            // The producer's next transaction has begun here.
            Some((_, Some(sequence))) => sequence.epoch > epoch,
            _ => false,
        };
        if !is_there {
            if self.is_below_min_insync(partition, context) {
                return;
            }
            let end = RecordContent::End { producer, epoch: next, committed };
            let offset = records.end_offset();
            context.rule("transaction", narrate::appends_marker(from, partition, offset, marker, newest));
            context.concerns(&producer);
            self.append_record(partition, (self.id, offset), None, end, context);
        }
        let upto = self.log_end_offset(partition);
        if let Some(leader) = self.leader_state_mut(partition) {
            let answer = BrokerResponse::Marked { partition, marker };
            let mut awaited = leader.waiting.iter().filter(|it| it.client == from).map(|it| &it.wants);
            if !awaited.any(|it| matches!(it, DeferredResponseCondition::Answer(other) if *other == answer)) {
                let wants = DeferredResponseCondition::Answer(answer);
                leader.waiting.push(DeferredRequest { client: from, number: 0, upto, wants });
            }
        }
        self.advance_watermark(partition, context);
    }
}
