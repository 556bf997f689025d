//! A member of the consumer group. It processes the records of its partitions one at a time and commits its offsets.
//!
//! A consumer commits after processing a record, so after a crash its successor may process that record again (at least once). A
//! consumer that commits before processing may skip the record instead (at most once).

use super::checks::monitor::RecordPosition;
use super::coordinator::COORDINATOR_PARTITION;
use super::display::narrate;
use super::metadata::preferred_leader;
use super::{BrokerRequest, BrokerResponse, Context, Event, Fact, Message, Timer};
use sim::client::next_node;
use sim::prelude::*;

/// A consumer's progress in one of its assigned partitions.
#[derive(Clone, Debug, Serialize)]
pub struct ConsumerPartitionProgress {
    /// The next offset to process. All earlier records are done.
    pub next: u64,
    /// The offset and value of the record being processed.
    pub record: Option<(u64, Arc<str>)>,
}

/// A request that is awaiting its response.
#[derive(Clone, Debug, Serialize)]
struct PendingRequest {
    request_id: u64,
    /// The partition whose leader the request is sent to: the polled partition for a poll, and [`COORDINATOR_PARTITION`] for any
    /// other request.
    destination_partition: u16,
    request: BrokerRequest,
    /// True if the broker redirected the request to another broker.
    was_redirected: bool,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Consumer {
    /// The last known leader of each partition. The entry for the internal partition 0 is the group coordinator.
    known_leader_by_partition: SortedMap<u16, ActorId>,
    /// The ID of the consumer's latest request.
    last_request_id: u64,
    /// The requests that await a response, keyed by the partition that each concerns. A JoinGroup request concerns no partition
    /// of the topic, so its key is `COORDINATOR_PARTITION`.
    pending_requests: SortedMap<u16, PendingRequest>,
    /// The group generation that the consumer belongs to, or 0 before it has joined.
    pub generation: u64,
    /// True if the consumer will rejoin the group once it has no record in progress.
    must_rejoin_group: bool,
    /// The number of consecutive unanswered heartbeats.
    missed_heartbeats: u64,
    pub tasks: SortedMap<u16, ConsumerPartitionProgress>,
}

impl Consumer {
    /// Starts a consumer with no state. It learns its partitions and offsets by joining the group.
    pub fn start(recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let mut consumer = Self { last_request_id: recovery.first_request_number(), ..Self::default() };
        context.report_fact(Fact::ConsumerStarted);
        consumer.start_request(COORDINATOR_PARTITION, BrokerRequest::JoinGroup, context);
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat_interval);
        consumer
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message: Message::Reply { number, answer } } => {
                self.on_response(from, number, answer, context);
            }
            Event::Timer(Timer::Heartbeat) => self.send_heartbeat(context),
            Event::Timer(Timer::ConsumerRetry(subject_partition)) => {
                self.retry_request(subject_partition, context)
            }
            Event::Timer(Timer::Processing(partition)) => self.on_record_processed(partition, context),
            _ => {}
        }
    }

    // --- requests ---

    fn start_request(&mut self, partition: u16, request: BrokerRequest, context: &mut Context<'_>) {
        self.last_request_id += 1;
        let (request_id, is_poll) = (self.last_request_id, matches!(request, BrokerRequest::Poll { .. }));
        let destination_partition = if is_poll { partition } else { COORDINATOR_PARTITION };
        let pending = PendingRequest { request_id, destination_partition, request, was_redirected: false };
        self.pending_requests.insert(partition, pending);
        self.send_pending_request(partition, context);
    }

    fn send_pending_request(&self, partition: u16, context: &mut Context<'_>) {
        let Some(pending) = self.pending_requests.get(&partition).cloned() else { return };
        self.send_to_leader(pending.destination_partition, pending.request_id, pending.request, context);
        context.set_timer(Timer::ConsumerRetry(partition), context.settings().timeout);
    }

    fn send_to_leader(&self, partition: u16, number: u64, ask: BrokerRequest, context: &mut Context<'_>) {
        context.send(self.presumed_leader(partition, context), Message::Request { number, partition, ask });
    }

    fn presumed_leader(&self, partition: u16, context: &Context<'_>) -> ActorId {
        let known = self.known_leader_by_partition.get(&partition).copied();
        known.unwrap_or_else(|| preferred_leader(partition, context.settings().brokers))
    }

    /// Resends the pending request about `subject_partition`. It goes to the leader that a redirect named or, if there was no
    /// redirect, to the next broker in turn.
    fn retry_request(&mut self, subject_partition: u16, context: &mut Context<'_>) {
        let Some(open) = self.pending_requests.get_mut(&subject_partition) else { return };
        let partition = open.destination_partition;
        if !std::mem::take(&mut open.was_redirected) {
            self.guess_next_leader(partition, context);
        }
        self.send_pending_request(subject_partition, context);
    }

    fn guess_next_leader(&mut self, partition: u16, context: &Context<'_>) {
        let next = next_node(self.presumed_leader(partition, context), context.settings().brokers);
        self.known_leader_by_partition.insert(partition, next);
    }

    /// Sends a heartbeat to the coordinator, unless the consumer is still joining the group, and schedules the next one.
    /// Heartbeats have no request ID, so a successful response to any of them resets the count of unanswered ones. If that count
    /// grows too high, the consumer tries another broker.
    fn send_heartbeat(&mut self, context: &mut Context<'_>) {
        let Span(heartbeat) = context.settings().heartbeat_interval;
        context.set_timer(Timer::Heartbeat, Span(heartbeat));
        if self.generation == 0 || self.pending_requests.contains_key(&COORDINATOR_PARTITION) {
            return;
        }
        self.missed_heartbeats += 1;
        if self.missed_heartbeats > context.settings().timeout.0 / heartbeat.max(1) {
            self.missed_heartbeats = 0;
            self.guess_next_leader(COORDINATOR_PARTITION, context);
        }
        let ask = BrokerRequest::ConsumerHeartbeat { generation: self.generation };
        self.send_to_leader(COORDINATOR_PARTITION, 0, ask, context);
    }

    // --- responses ---

    fn on_response(&mut self, from: ActorId, number: u64, answer: BrokerResponse, context: &mut Context<'_>) {
        let pending = self.pending_requests.iter().find(|(_, open)| open.request_id == number);
        let subject_partition = pending.map(|(partition, _)| *partition);
        match (answer, subject_partition) {
            (BrokerResponse::NoChanges, Some(partition)) => self.poll_partition(partition, context),
            (BrokerResponse::NoChanges, None) => self.missed_heartbeats = 0,
            (BrokerResponse::Over { generation }, subject_partition) => {
                // The record in progress now belongs to another consumer.
                if let Some(partition) = subject_partition {
                    self.release_partition(partition, context);
                }
                if generation == self.generation {
                    self.missed_heartbeats = 0;
                    self.prepare_to_rejoin(context);
                }
            }
            (BrokerResponse::NotLeader { leader: Some(leader) }, None) if number == 0 => {
                self.known_leader_by_partition.insert(COORDINATOR_PARTITION, leader);
            }
            (BrokerResponse::NotLeader { leader }, Some(subject_partition)) => {
                let Some(open) = self.pending_requests.get_mut(&subject_partition) else { return };
                let mut wait = context.settings().fetch_wait;
                if let Some(other) = leader.filter(|leader| *leader != from) {
                    (open.was_redirected, wait) = (true, Span::millis(2));
                    self.known_leader_by_partition.insert(open.destination_partition, other);
                }
                context.set_timer(Timer::ConsumerRetry(subject_partition), wait);
            }
            (BrokerResponse::Joined { generation, share }, Some(COORDINATOR_PARTITION)) => {
                self.on_joined(generation, &share, context)
            }
            (BrokerResponse::Found { offset, value, .. }, Some(partition)) => {
                self.clear_pending_request(partition, context);
                let Some(task) = self.tasks.get_mut(&partition) else { return };
                task.record = Some((offset, value));
                if context.settings().potholes.commit_before_processing {
                    // Pothole: if the consumer crashes after this commit, its successor skips the record.
                    context.rule("consume", narrate::commits_early(partition, offset));
                    context.concerns(&RecordPosition { partition, offset });
                    self.commit_offset(partition, context);
                } else {
                    context
                        .set_timer(Timer::Processing(partition), context.settings().record_processing_time);
                }
            }
            (BrokerResponse::OffsetCommitted, Some(partition)) => {
                self.clear_pending_request(partition, context);
                if context.settings().potholes.commit_before_processing {
                    context
                        .set_timer(Timer::Processing(partition), context.settings().record_processing_time);
                } else {
                    self.advance_past_record(partition, context);
                }
            }
            (BrokerResponse::NotEnoughReplicas, Some(_)) => {
                context.note_decision(narrate::will_retry(number))
            }
            _ => context.note_decision(narrate::late_response(number)),
        }
    }

    fn clear_pending_request(&mut self, subject_partition: u16, context: &mut Context<'_>) {
        self.pending_requests.remove(&subject_partition);
        context.cancel_timer(Timer::ConsumerRetry(subject_partition));
    }

    // --- group membership ---

    fn on_joined(&mut self, generation: u64, assignment: &[(u16, u64)], context: &mut Context<'_>) {
        self.clear_pending_request(COORDINATOR_PARTITION, context);
        (self.generation, self.must_rejoin_group, self.missed_heartbeats) = (generation, false, 0);
        let idle_at = |next| ConsumerPartitionProgress { next, record: None };
        self.tasks = assignment.iter().map(|&(partition, next)| (partition, idle_at(next))).collect();
        let label = super::message::format_assignment(assignment);
        context.report_fact(Fact::Joined { generation, share: label.into() });
        for (partition, offset) in assignment {
            context.rule("rejoin", narrate::resumes(*partition, *offset));
            context.concerns(&RecordPosition { partition: *partition, offset: *offset });
            self.poll_partition(*partition, context);
        }
    }

    /// Starts releasing this consumer's partitions for a rebalance, after which it rejoins the group. Idle partitions are
    /// released at once. A record in progress is first finished, and its offset is committed if the coordinator still accepts
    /// that.
    fn prepare_to_rejoin(&mut self, context: &mut Context<'_>) {
        self.must_rejoin_group = true;
        let idle = self.tasks.iter().filter(|(_, task)| task.record.is_none());
        let idle: Vec<u16> = idle.map(|(partition, _)| *partition).collect();
        idle.into_iter().for_each(|partition| self.release_partition(partition, context));
        self.join_group_when_idle(context);
    }

    fn release_partition(&mut self, partition: u16, context: &mut Context<'_>) {
        self.clear_pending_request(partition, context);
        context.cancel_timer(Timer::Processing(partition));
        if let Some((offset, value)) = self.tasks.remove(&partition).and_then(|task| task.record) {
            context.rule("rejoin", narrate::releases(partition, offset, &value, context));
            context.concerns(&RecordPosition { partition, offset });
        }
    }

    fn join_group_when_idle(&mut self, context: &mut Context<'_>) {
        let is_joining = self.pending_requests.contains_key(&COORDINATOR_PARTITION);
        if self.must_rejoin_group && self.tasks.is_empty() && !is_joining {
            context.rule("rejoin", narrate::rejoins(self.generation));
            self.start_request(COORDINATOR_PARTITION, BrokerRequest::JoinGroup, context);
        }
    }

    // --- processing records ---

    fn poll_partition(&mut self, partition: u16, context: &mut Context<'_>) {
        let Some(offset) = self.tasks.get(&partition).map(|task| task.next) else { return };
        self.start_request(partition, BrokerRequest::Poll { offset, waits: true }, context);
    }

    fn commit_offset(&mut self, partition: u16, context: &mut Context<'_>) {
        let record = self.tasks.get(&partition).and_then(|task| task.record.as_ref());
        let Some(offset) = record.map(|(at, _)| at + 1) else { return };
        let generation = self.generation;
        self.start_request(partition, BrokerRequest::OffsetCommit { generation, partition, offset }, context);
    }

    fn on_record_processed(&mut self, partition: u16, context: &mut Context<'_>) {
        let Some(task) = self.tasks.get(&partition) else { return };
        let Some((offset, value)) = task.record.clone() else { return };
        context.report_fact(Fact::Processed { value, partition, offset, from: task.next });
        if context.settings().potholes.commit_before_processing {
            context.rule("consume", narrate::processed_after_commit(offset));
            context.concerns(&RecordPosition { partition, offset });
            self.advance_past_record(partition, context);
        } else {
            // The commit comes last, so a crash can repeat a record but never skip one.
            context.rule("consume", narrate::processed(offset));
            context.concerns(&RecordPosition { partition, offset });
            self.commit_offset(partition, context);
        }
    }

    fn advance_past_record(&mut self, partition: u16, context: &mut Context<'_>) {
        if let Some(task) = self.tasks.get_mut(&partition) {
            task.next = task.record.take().map_or(task.next, |(offset, _)| offset + 1);
        }
        if self.must_rejoin_group {
            self.release_partition(partition, context);
            self.join_group_when_idle(context);
        } else {
            self.poll_partition(partition, context);
        }
    }
}
