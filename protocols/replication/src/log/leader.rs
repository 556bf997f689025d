//! The leader's side of a broker. It appends records, serves fetches and tracks each follower's log end offset. Those offsets
//! determine the high watermark, the acknowledgements and the ISR.

use super::coordinator_state::COORDINATOR_PARTITION;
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

/// If the record at `offset` is a duplicate, or follows a later record from its producer, says so in a clause to append.
fn describe_unchecked_append(
    log: &PartitionLog,
    offset: u64,
    (producer, request_id): (ActorId, u64),
) -> Option<String> {
    let previous = log.range(0, offset).rfind(|it| it.by.0 == producer && it.by.1 >= request_id)?;
    Some(match previous.by.1 == request_id {
        true => ", although it already has that record".to_owned(),
        false => format!(", although it already has {producer}'s later record “{}”", previous.display_text()),
    })
}

impl Broker {
    pub(super) fn on_request(
        &mut self,
        caller: ReplyTo,
        partition: u16,
        request: BrokerRequest,
        context: &mut Context<'_>,
    ) {
        use BrokerRequest::*;
        use BrokerResponse::{NoSuch, NotLeader};
        if self.leader_state_mut(partition).is_none() {
            let is_here = self.replica_by_partition.contains_key(&partition);
            let leader = self.partition_metadata(partition).and_then(|partition| partition.leader);
            let answer = if is_here { NotLeader { leader } } else { NoSuch { partition } };
            return reply_to_caller(caller, answer, context);
        }
        match request {
            Send { .. } => self.on_produce(caller, partition, request, context),
            Poll { .. } => self.on_poll(caller, partition, &request, context),
            BeginTransaction | End { .. } => self.on_transaction_request(caller, &request, context),
            JoinGroup | Alive { .. } | Commit { .. } => self.on_group_request(caller, &request, context),
            Mark(marker) => self.on_write_marker(caller.client, partition, marker, context),
        }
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
                context.rule("poll", || {
            format!("returns offset {at} to {client}, because it is below the last stable offset, {stable}")
                });
                BrokerResponse::from_polled_record(found)
            }
            None if is_long_poll => {
                return leader.defer_response(caller, offset, DeferredResponseCondition::Record);
            }
            None => {
                context.rule("poll", || format!("has no record for {client} from offset {offset}, because the last stable offset is {stable}"));
                BrokerResponse::NoVisibleRecord
            }
        };
        reply_to_caller(caller, answer, context);
    }

    fn on_produce(
        &mut self,
        caller: ReplyTo,
        partition: u16,
        send: BrokerRequest,
        context: &mut Context<'_>,
    ) {
        let BrokerRequest::Send { value, sequence, acks } = send else { return };
        let client = caller.client;
        if acks == Acks::All && self.is_below_min_insync(partition, context) {
            let in_sync = self.partition_metadata(partition).map_or(0, |it| it.in_sync.len() as u64);
            let needed = context.settings().min_insync.into();
            context.report_fact(Fact::TooFew { in_sync, needed });
            context.rule("produce", || {
                format!("rejects {value}, because the ISR's size ({in_sync}) is below min_insync ({needed})")
            });
            return reply_to_caller(caller, BrokerResponse::NotEnoughReplicas, context);
        }
        let admission = sequence.map(|it| self.partition_log(partition).check_sequence(client, it));
        let offset = match admission.unwrap_or(SequenceCheckResult::InOrder) {
            SequenceCheckResult::InOrder => {
                let (by, content) = ((client, caller.request_id), RecordContent::Value(Arc::clone(&value)));
                let offset = self.append_record(partition, by, sequence, content, context);
                let syncs = context.settings().syncs_each_record();
                context.rule("produce", || {
                    let log = self.partition_log(partition);
let check = match sequence {
Some(it) if it.in_transaction => format!(", because producer epoch {} is still valid and its sequence number, {}, is the next one", it.epoch, it.number),
Some(it) => format!(", because its sequence number, {}, is the next one", it.number),
None => describe_unchecked_append(&log, offset, by).unwrap_or_default(),
};
                    let cache = if syncs { "" } else { &format!(" to the {},", self.describe_page_cache()) };
                    let waits = acks != Acks::Leader;
                    let reply = if waits {
                        ""
                    } else {
                        ", and acknowledges it without waiting for a follower (acks=1)"
                    };
                    let place = format!("at offset {offset} of partition p{partition} in epoch {}", log.last_epoch());
                    format!("appends {value}{cache} {place}{check}{reply}")
                });
                context.report_fact(Fact::Appended { value, offset, partition });
                offset
            }
            SequenceCheckResult::Known(offset) => {
                context.rule("produce", || format!("does not append {value} again, because its sequence number is already at offset {offset}"));
                context.report_fact(Fact::Known { client, value, offset });
                offset
            }
            SequenceCheckResult::OutOfOrder => {
                context.rule("produce", || format!("rejects a record from {client}, because its sequence number or producer epoch is out of order"));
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

    // --- replication progress ---

    /// Handles a follower's fetch: records its progress or, if the logs have diverged, tells it where to truncate. They have
    /// diverged if the epoch of the follower's last record is missing from the leader's log, or ends at a lower offset there.
    /// This is the lab's `truncate` rule; see section 3.2 of Vanlightly's description of Kafka replication.
    pub(super) fn on_fetch(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Fetch { partition, number, life, end, last, watermark, .. } = message else { return };
        let (records, epoch) = (self.partition_log(partition), self.leader_epoch(partition));
        let now = context.monotonic_time();
        let Some(leader) = self.leader_state_mut(partition) else { return };
        if let Some(followers_epoch) = last {
            let (last, epoch_end) = records.end_offset_for_epoch(followers_epoch);
            if last < followers_epoch || epoch_end < end {
                return context
                    .send(from, Message::Differs { partition, epoch, number, last, end: epoch_end });
            }
        }
        let Some(progress) = leader.others.get_mut(&from).filter(|it| life >= it.incarnation) else { return };
        let known = progress.end.filter(|_| life == progress.incarnation);
        (progress.incarnation, progress.end) = (life, known.max(Some(end)));
        // The follower is caught up as of now, or as of its previous fetch.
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
        use BrokerResponse::{NotEnoughReplicas, Stored};
        let Some(metadata) = self.metadata.partitions.get(&partition) else { return };
        let (id, epoch, records) = (self.id, metadata.epoch, self.partition_log(partition));
        let Some(replica) = self.replica_by_partition.get_mut(&partition) else { return };
        let PartitionRole::Leader(leader) = &mut replica.role else { return };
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
                context.rule("watermark", || {
                    let record = records
                        .get(offset)
                        .map(|it| format!("“{}” from epoch {}", it.display_text(), it.epoch));
                    let record = record.unwrap_or_else(|| "the record".to_owned());
                    let ends = join_as_prose_list(members.iter().map(|it| format!("{} on {it}", end(it))));
                    let reason = format!("the ISR's logs end at {ends}");
                    format!("commits {record} at offset {offset} of partition p{partition}, because {reason}")
                });
            }
        }
        let (watermark, durable) = (replica.watermark, replica.durable);
        let batch = context.settings().batch;
        let enough = members.len() >= usize::from(context.settings().min_insync);
        let stable = leader.last_stable_offset(&records, watermark);
        leader.waiting.retain(|DeferredRequest { client, number, upto, wants }| {
            let unsafe_to_ack = *upto <= watermark && !enough;
            let answer = match wants {
                DeferredResponseCondition::Ok(Acks::All) if unsafe_to_ack => Some(NotEnoughReplicas),
                DeferredResponseCondition::Answer(it) if unsafe_to_ack && it.confirms_write() => {
                    Some(NotEnoughReplicas)
                }
                DeferredResponseCondition::Ok(acks) => {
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
        for (other, progress) in leader.others.iter_mut() {
            let news = |(_, end, known): &mut (u64, u64, u64)| {
                *end < records.end_offset() || watermark.min(*end) > *known
            };
            if let Some((number, end, _)) = progress.fetch_awaiting_new_data.take_if(news) {
                let records = records.range(end, end.saturating_add(batch)).cloned().collect();
                context.send(*other, Message::Records { partition, epoch, number, records, watermark });
            }
        }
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
        let lags = context.settings().potholes.join_at_watermark;
        let Some(replica) = self.replica_by_partition.get_mut(&partition) else { return };
        let PartitionRole::Leader(leader) = &mut replica.role else { return };
        let Some(FollowerProgress { incarnation, end, .. }) = leader.others.get(&follower) else { return };
        in_sync.insert(follower, *incarnation);
        let needed = if lags { replica.watermark } else { replica.watermark.max(leader.epoch_start_offset) };
        if leader.proposed.is_none() && *end >= Some(needed) {
            context.rule("isr", || {
let (end, start) = (end.unwrap_or_default(), leader.epoch_start_offset);
let epoch = if end < start { "although it lacks records from before" } else { "and" };
let reason = format!("its log end, {end}, has reached the high watermark, {}, {epoch}", replica.watermark);
format!("finds that {follower} can rejoin the ISR of p{partition}, because {reason} this epoch's start, {start}")
});
            leader.proposed = Some(in_sync.into());
            self.send_isr_proposal(partition, context);
        }
    }

    /// Proposes removing the followers that have lagged for too long from the ISR, and resends unanswered proposals.
    pub(super) fn shrink_isr(&mut self, context: &mut Context<'_>) {
        let (now, lag) = (context.monotonic_time(), context.settings().lag);
        for number in self.replica_by_partition.keys().copied().collect::<Vec<_>>() {
            let (end, map) = (self.log_end_offset(number), Arc::clone(&self.metadata));
            let Some(it) = map.partitions.get(&number) else { continue };
            let Some(leader) = self.leader_state_mut(number) else { continue };
            let is_late = |member: &ActorId| {
                let progress = leader.others.get(member);
                progress.is_some_and(|it| it.end != Some(end) && now.since(it.last_caught_up_at) > lag)
            };
            let stay: SortedSet<ActorId> = it.in_sync.iter().copied().filter(|id| !is_late(id)).collect();
            if leader.proposed.is_none() && stay.len() < it.in_sync.len() {
                context.rule("isr", || {
                    let late = join_as_prose_list(it.in_sync.iter().filter(|id| !stay.contains(id)));
                    format!("wants {late} out of the ISR of p{number}, for not catching up within {lag}")
                });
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
        context.rule("isr", || {
            let replicas = join_as_prose_list(in_sync.keys());
            format!("asks the controller to set the in-sync replicas of partition p{partition} to {replicas}")
        });
        context.send(context.settings().controller_id(), Message::Propose { partition, version, in_sync });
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

crate::deprecated::aliases!(log::leader);
