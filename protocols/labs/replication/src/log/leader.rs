//! The leader's side of a broker. It appends records, serves fetches and tracks each follower's log end offset. Those offsets
//! determine the high watermark, the acknowledgements and the ISR.

use super::checks::monitor::RecordPosition;
use super::coordinator_state::COORDINATOR_PARTITION;
use super::display::narrate;
use super::message::{
    AlterPartition, DivergingEpoch, EndTxn, FetchResponse, Heartbeat, OffsetCommit, Produce, WriteTxnMarkers,
};
use super::records::SequenceCheckResult;
use super::{Acks, Broker, BrokerRequest, BrokerResponse, Context, DiskRecord, Fact, Message, PartitionLog};
use super::{PartitionRole, ProducerSequence, Record, RecordContent};
use crate::caller::ReplyTo;
use sim::prelude::*;

pub use super::leader_state::{DeferredRequest, DeferredResponseCondition, FollowerProgress, LeaderState};

impl LeaderState {
    pub fn new(epoch_start_offset: u64, followers: impl Iterator<Item = ActorId>, now: Time) -> Self {
        let progress = FollowerProgress {
            incarnation: 0,
            end: None,
            last_caught_up_at: now,
            leader_end_at_last_fetch: (now, epoch_start_offset),
            fetch_awaiting_new_data: None,
        };
        let followers = followers.map(|other| (other, progress.clone())).collect();
        Self { epoch_start_offset, others: followers, ..Self::default() }
    }

    /// Queues `caller`'s request until its response can be sent. `condition` says what the request waits for, and `awaited_offset` is the log
    /// offset that this depends on. It replaces any request already queued for that client, such as an earlier attempt.
    fn defer_response(&mut self, caller: ReplyTo, awaited_offset: u64, condition: DeferredResponseCondition) {
        let ReplyTo { client, request_id: number } = caller;
        self.waiting.retain(|waiting| waiting.client != client);
        self.waiting.push(DeferredRequest { client, number, upto: awaited_offset, wants: condition });
    }

    /// Responds to each waiting request whose condition now holds. `durable` is the end of the log on the
    /// leader's disk, and `enough` says whether at least `min_insync` replicas are in sync.
    fn answer_clients(
        &mut self,
        records: &PartitionLog,
        watermark: u64,
        durable: u64,
        enough: bool,
        context: &mut Context<'_>,
    ) {
        use BrokerResponse::{NotEnoughReplicas, Stored};
        let stable = self.last_stable_offset(records, watermark);
        self.waiting.retain(|DeferredRequest { client, number, upto, wants }| {
            let unsafe_to_ack = *upto <= watermark && !enough;
            let answer = match wants {
                DeferredResponseCondition::Ok(Acks::All) if unsafe_to_ack => Some(NotEnoughReplicas),
                DeferredResponseCondition::Answer(it) if unsafe_to_ack && it.confirms_write() => {
                    Some(NotEnoughReplicas)
                }
                DeferredResponseCondition::Ok(acks) => {
                    // acks=1 waits only for the leader, so the record is lost if a follower that lacks it is
                    // elected.
                    let kept = if *acks == Acks::All { watermark } else { durable };
                    (*upto <= kept).then(|| Stored { offset: upto.saturating_sub(1) })
                }
                DeferredResponseCondition::Record => {
                    records.first_readable_record(*upto, stable).map(BrokerResponse::from_polled_record)
                }
                DeferredResponseCondition::Answer(answer) => (*upto <= watermark).then(|| answer.clone()),
            };
            let Some(answer) = answer else { return true };
            context.send(*client, Message::Reply { number: *number, answer });
            false
        });
    }

    /// Responds to each waiting Fetch for which there are new records or a higher watermark.
    fn answer_fetches(
        &mut self,
        partition: u16,
        epoch: u64,
        records: &PartitionLog,
        watermark: u64,
        context: &mut Context<'_>,
    ) {
        let batch = context.settings().batch;
        for (other, progress) in self.others.iter_mut() {
            let news = |(_, end, known): &mut (u64, u64, u64)| {
                *end < records.end_offset() || watermark.min(*end) > *known
            };
            if let Some((number, end, _)) = progress.fetch_awaiting_new_data.take_if(news) {
                let records = records.range(end, end.saturating_add(batch)).cloned().collect();
                context.send(*other, FetchResponse { partition, epoch, number, records, watermark });
            }
        }
    }

    /// Returns the last stable offset, where consumers must stop: the start of the earliest open transaction, or else the high
    /// watermark.
    fn last_stable_offset(&mut self, records: &PartitionLog, watermark: u64) -> u64 {
        let from = self.open_transaction_scan_offset;
        for (offset, record) in (from..watermark).zip(records.range(from, watermark)) {
            if let Some(producer) = record.transactional_producer() {
                self.open_transaction_offsets.entry(producer).or_insert(offset);
            } else if let RecordContent::End { producer, .. } = record.content {
                self.open_transaction_offsets.remove(&producer);
            }
        }
        self.open_transaction_scan_offset = self.open_transaction_scan_offset.max(watermark);
        self.open_transaction_offsets.values().copied().min().unwrap_or(watermark)
    }
}

fn reply_to_caller(caller: ReplyTo, answer: BrokerResponse, context: &mut Context<'_>) {
    context.send(caller.client, Message::Reply { number: caller.request_id, answer });
}

impl Broker {
    pub(super) fn on_request(
        &mut self,
        caller: ReplyTo,
        partition: u16,
        request: BrokerRequest,
        context: &mut Context<'_>,
    ) {
        use BrokerRequest::{Begin, JoinGroup, Poll};
        use BrokerResponse::{NoSuch, NotLeader};
        if self.leader_state_mut(partition).is_none() {
            let is_here = self.replica_by_partition.contains_key(&partition);
            let leader = self.partition_metadata(partition).and_then(|partition| partition.leader);
            let answer = if is_here { NotLeader { leader } } else { NoSuch { partition } };
            return reply_to_caller(caller, answer, context);
        }
        match request {
            Produce { .. } => self.on_produce(caller, partition, request, context),
            Poll { .. } => self.on_poll(caller, partition, &request, context),
            Begin | EndTxn { .. } => self.on_transaction_request(caller, &request, context),
            JoinGroup | Heartbeat { .. } | OffsetCommit { .. } => {
                self.on_group_request(caller, &request, context)
            }
            WriteTxnMarkers(marker) => self.on_write_marker(caller.client, partition, marker, context),
        }
    }

    /// Handles Produce: appends the record, and holds the response until `acks` is satisfied.
    fn on_produce(
        &mut self,
        caller: ReplyTo,
        partition: u16,
        send: BrokerRequest,
        context: &mut Context<'_>,
    ) {
        let Produce { value, sequence, acks } = send else { return };
        let client = caller.client;
        // acks=all means all in-sync replicas, which may be the leader alone. Without this minimum
        // (`min.insync.replicas`), one failure could lose an acknowledged record.
        if acks == Acks::All && self.is_below_min_insync(partition, context) {
            let in_sync = self.partition_metadata(partition).map_or(0, |it| it.in_sync.len() as u64);
            let needed = context.settings().min_insync.into();
            context.report_fact(Fact::NotEnoughReplicas { in_sync, needed });
            context.rule("produce", narrate::too_few_in_sync(&value, in_sync, needed));
            return reply_to_caller(caller, BrokerResponse::NotEnoughReplicas, context);
        }
        // A producer retries when a response is lost. Without sequence numbers, the retry would be appended a
        // second time, or after a later record (KIP-98).
        let admission = sequence.map(|it| self.partition_log(partition).check_sequence(client, it));
        let offset = match admission.unwrap_or(SequenceCheckResult::InOrder) {
            SequenceCheckResult::InOrder => {
                let (by, content) = ((client, caller.request_id), RecordContent::Value(Arc::clone(&value)));
                let offset = self.append_record(partition, by, sequence, content, context);
                context.rule("produce", narrate::appends(self, partition, offset, &value, acks, context));
                context.concerns(&(&value, RecordPosition { partition, offset }));
                context.report_fact(Fact::Appended { value, offset, partition });
                offset
            }
            SequenceCheckResult::Known(offset) => {
                context.rule("produce", narrate::duplicate_record(&value, offset));
                context.concerns(&(&value, RecordPosition { partition, offset }));
                context.report_fact(Fact::DuplicateDetected { client, value, offset });
                offset
            }
            SequenceCheckResult::OutOfOrder => {
                context.rule("produce", narrate::out_of_order(client));
                return reply_to_caller(caller, BrokerResponse::OutOfOrderSequence, context);
            }
        };
        if let Some(leader) = self.leader_state_mut(partition).filter(|_| acks != Acks::None) {
            leader.defer_response(caller, offset + 1, DeferredResponseCondition::Ok(acks));
        }
        self.advance_watermark(partition, context);
    }

    /// Returns true if the ISR is smaller than `min_insync`, in which case writes that must be durable are rejected.
    pub(super) fn is_below_min_insync(&self, partition: u16, context: &Context<'_>) -> bool {
        let needed = usize::from(context.settings().min_insync);
        self.partition_metadata(partition).is_none_or(|it| it.in_sync.len() < needed)
    }

    /// Appends a record to a partition that this broker leads, and returns its offset. `sender_and_request`, the sender's ID and
    /// its request ID, identifies the record. `sequence` lets later retries be recognised as duplicates.
    pub(super) fn append_record(
        &mut self,
        partition: u16,
        sender_and_request: (ActorId, u64),
        sequence: Option<ProducerSequence>,
        content: RecordContent,
        context: &mut Context<'_>,
    ) -> u64 {
        let (epoch, offset) = (self.leader_epoch(partition), self.log_end_offset(partition));
        let records = [Record { epoch, by: sender_and_request, sequence, content }].into();
        self.write_to_log(partition, DiskRecord::Append { partition, records }, context);
        offset
    }

    /// Serves a poll from the committed records only, because later ones may still be truncated. If no record is available and
    /// `poll` is a long poll, defers the response until one is.
    fn on_poll(&mut self, caller: ReplyTo, partition: u16, poll: &BrokerRequest, context: &mut Context<'_>) {
        let &BrokerRequest::Poll { offset, waits: is_long_poll } = poll else { return };
        let client = caller.client;
        let (records, watermark) = (self.partition_log(partition), self.high_watermark(partition));
        let Some(leader) = self.leader_state_mut(partition) else { return };
        let stable = leader.last_stable_offset(&records, watermark);
        let answer = match records.first_readable_record(offset, stable) {
            Some(found @ (at, _)) => {
                context.rule("poll", narrate::returns_record(client, at, stable));
                BrokerResponse::from_polled_record(found)
            }
            None if is_long_poll => {
                return leader.defer_response(caller, offset, DeferredResponseCondition::Record);
            }
            None => {
                context.rule("poll", narrate::no_record(client, offset, stable));
                BrokerResponse::NoVisibleRecord
            }
        };
        reply_to_caller(caller, answer, context);
    }

    // --- replication progress ---

    /// Handles a follower's fetch: records its progress or, if the logs have diverged, tells it where to truncate. They have
    /// diverged if the epoch of the follower's last record is missing from the leader's log, or ends at a lower offset there.
    /// This is the lab's `truncate` rule; see section 3.2 of Vanlightly's description of Kafka replication.
    pub(super) fn on_fetch(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Fetch { partition, number, life, end, last, watermark, .. } = message else { return };
        let (records, epoch) = (self.partition_log(partition), self.leader_epoch(partition));
        let now = context.monotonic_time();
        let Some(leader) = self.leader_state_mut(partition) else { return };
        // Offsets alone prove nothing: the follower may hold a deposed leader's records at the same offsets.
        // Counting those would commit records that it does not have.
        if let Some(followers_epoch) = last {
            let (last, epoch_end) = records.end_offset_for_epoch(followers_epoch);
            if last < followers_epoch || epoch_end < end {
                return context.send(from, DivergingEpoch { partition, epoch, number, last, end: epoch_end });
            }
        }
        // The fetch offset acknowledges every earlier record (KRP 2.2). A restart may have shortened the log,
        // so progress from an earlier incarnation does not count.
        let Some(progress) = leader.others.get_mut(&from).filter(|it| life >= it.incarnation) else { return };
        let known = progress.end.filter(|_| life == progress.incarnation);
        (progress.incarnation, progress.end) = (life, known.max(Some(end)));
        // The follower is caught up as of now, or as of its previous fetch. Without the second case, steady
        // writes would make a healthy follower look as if it never caught up.
        if end >= records.end_offset() {
            progress.last_caught_up_at = now;
        } else if end >= progress.leader_end_at_last_fetch.1 {
            progress.last_caught_up_at = progress.last_caught_up_at.max(progress.leader_end_at_last_fetch.0);
        }
        progress.leader_end_at_last_fetch = (now, records.end_offset());
        progress.fetch_awaiting_new_data = Some((number, end, watermark));
        self.maybe_expand_isr(from, partition, context);
        self.advance_watermark(partition, context);
    }

    /// Advances the high watermark to the lowest log end offset among the current and proposed in-sync replicas, then responds to
    /// the waiting clients and fetches. This is the lab's `watermark` rule. Section 6.5.2 of Vanlightly's description of Kafka
    /// replication calls this set of replicas the “maximal ISR”.
    ///
    /// The watermark may pass a write because the ISR shrank. If fewer than `min_insync` replicas are left, the write is not
    /// acknowledged (Kafka's `NOT_ENOUGH_REPLICAS_AFTER_APPEND`).
    pub(super) fn advance_watermark(&mut self, partition: u16, context: &mut Context<'_>) {
        let Some(metadata) = self.metadata.partitions.get(&partition) else { return };
        let (id, epoch, records) = (self.id, metadata.epoch, self.partition_log(partition));
        let Some(replica) = self.replica_by_partition.get_mut(&partition) else { return };
        let PartitionRole::Leader(leader) = &mut replica.role else { return };
        // The controller may already have accepted a proposal, and could then elect a proposed member. So a
        // record is committed only once the members of both the old and the new ISR have it.
        let mut members = metadata.in_sync.clone();
        members.extend(leader.proposed.iter().flat_map(|proposed| proposed.keys()).copied());
        let end = |member: &ActorId| match leader.others.get(member) {
            Some(progress) => progress.end.unwrap_or(0),
            None if *member == id => replica.durable,
            None => 0,
        };
        let reached = members.iter().map(end).min().unwrap_or(0);
        let may_grow =
            metadata.in_sync.len() >= usize::from(context.settings().min_isr_to_advance_watermark());
        let grows = may_grow && reached > replica.watermark;
        if grows {
            let before = std::mem::replace(&mut replica.watermark, reached);
            context.report_fact(Fact::Watermark { partition, offset: reached });
            for offset in before..reached {
                context.rule("watermark", narrate::commits(&records, partition, offset, &members, end));
            }
        }
        let enough = members.len() >= usize::from(context.settings().min_insync);
        leader.answer_clients(&records, replica.watermark, replica.durable, enough, context);
        leader.answer_fetches(partition, epoch, &records, replica.watermark, context);
        if grows && partition == COORDINATOR_PARTITION {
            self.send_transaction_markers(false, context);
        }
    }

    // --- ISR changes ---

    /// Proposes adding `follower` to the in-sync replicas (ISR) if it has reached the high watermark. It must also have reached
    /// the start of this epoch, because a new leader's watermark lags. This is the lab's `isr` rule; see section 6.5.3 of
    /// Vanlightly's description of Kafka replication.
    fn maybe_expand_isr(&mut self, follower: ActorId, partition: u16, context: &mut Context<'_>) {
        let Some(metadata) = self.partition_metadata(partition) else { return };
        if metadata.in_sync.contains(&follower) || !self.metadata.is_live(follower) {
            return;
        }
        let mut in_sync = self.metadata.incarnations_of(metadata.in_sync.iter());
        let Some(replica) = self.replica_by_partition.get_mut(&partition) else { return };
        let PartitionRole::Leader(leader) = &mut replica.role else { return };
        let Some(FollowerProgress { incarnation, end, .. }) = leader.others.get(&follower) else { return };
        in_sync.insert(follower, *incarnation);
        // Any member of the ISR can be elected, so a new member must have every committed record.
        let (watermark, epoch_start) = (replica.watermark, leader.epoch_start_offset);
        // Pothole: a lagging watermark admits a follower that lacks records which the last leader committed.
        let trusts_watermark = context.settings().potholes.join_at_watermark;
        let needed = if trusts_watermark { watermark } else { watermark.max(epoch_start) };
        if leader.proposed.is_none() && *end >= Some(needed) {
            context.rule("isr", narrate::expands_isr(follower, partition, *end, watermark, epoch_start));
            context.concerns(&follower);
            (end.unwrap_or(0)..epoch_start)
                .for_each(|offset| context.concerns(&RecordPosition { partition, offset }));
            leader.proposed = Some(in_sync.into());
            self.send_isr_proposal(partition, context);
        }
    }

    /// Proposes removing the followers that have lagged for too long from the ISR, and resends unanswered proposals.
    pub(super) fn shrink_isr(&mut self, context: &mut Context<'_>) {
        let (now, lag) = (context.monotonic_time(), context.settings().max_replica_lag);
        for number in self.replica_by_partition.keys().copied().collect::<Vec<_>>() {
            let (end, map) = (self.log_end_offset(number), Arc::clone(&self.metadata));
            let Some(it) = map.partitions.get(&number) else { continue };
            let Some(leader) = self.leader_state_mut(number) else { continue };
            let is_late = |member: &ActorId| {
                let progress = leader.others.get(member);
                progress.is_some_and(|it| it.end != Some(end) && now.since(it.last_caught_up_at) > lag)
            };
            let stay: SortedSet<ActorId> = it.in_sync.iter().copied().filter(|id| !is_late(id)).collect();
            // One stalled follower holds up every commit. The leader still cannot drop it on its own, because
            // the controller would go on treating that follower as safe to elect.
            if leader.proposed.is_none() && stay.len() < it.in_sync.len() {
                context.rule("isr", narrate::shrinks_isr(number, &it.in_sync, &stay, lag));
                leader.proposed = Some(map.incarnations_of(stay.iter()).into());
            }
            self.send_isr_proposal(number, context);
        }
    }

    /// Sends an empty response to every waiting poll, so that consumers know that their leader is alive.
    pub(super) fn expire_long_polls(&mut self, context: &mut Context<'_>) {
        for replica in self.replica_by_partition.values_mut() {
            let PartitionRole::Leader(leader) = &mut replica.role else { continue };
            let is_poll = |it: &mut DeferredRequest| matches!(it.wants, DeferredResponseCondition::Record);
            for poll in leader.waiting.extract_if(.., is_poll) {
                let answer = BrokerResponse::NoChanges;
                context.send(poll.client, Message::Reply { number: poll.number, answer });
            }
        }
    }

    fn send_isr_proposal(&mut self, partition: u16, context: &mut Context<'_>) {
        let version = self.partition_metadata(partition).map_or(0, |partition| partition.version);
        let Some(leader) = self.leader_state_mut(partition) else { return };
        let Some(in_sync) = leader.proposed.clone() else { return };
        context.rule("isr", narrate::proposes_isr(partition, &in_sync));
        context.send(context.settings().controller_id(), AlterPartition { partition, version, in_sync });
    }

    /// Handles the controller's decision on a partition's in-sync replicas (ISR), whether it changed them or declined to. Clears
    /// the leader's pending proposal and advances the high watermark if possible.
    pub(super) fn on_isr_update(&mut self, partition: u16, context: &mut Context<'_>) {
        if let Some(leader) = self.leader_state_mut(partition) {
            leader.proposed = None;
        }
        self.advance_watermark(partition, context);
    }

    pub(super) fn leader_state_mut(&mut self, partition: u16) -> Option<&mut LeaderState> {
        let role = &mut self.replica_by_partition.get_mut(&partition)?.role;
        if let PartitionRole::Leader(leader) = role { Some(leader) } else { None }
    }
}
