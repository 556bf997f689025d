//! A broker: its replicas of all partitions, its disk, and the metadata from the controller. For each partition it acts as the
//! leader ([`super::leader`]) or as a follower (`follower`).

use super::checks::monitor::RecordPosition;
use super::controller::Takeover;
use super::coordinator_state::{COORDINATOR_PARTITION, VolatileCoordinatorState};
use super::display::narrate;
use super::leader_state::LeaderState;
use super::message::{BrokerHeartbeat, DivergingEpoch, FetchResponse};
use super::metadata::PartitionMetadata;
use super::{BrokerResponse, ClusterMetadata, Context, DiskRecord, Durable, Event, Fact, Message};
use super::{PartitionLog, Timer};
use crate::caller::ReplyTo;
use sim::command::GoalOutcome;
use sim::prelude::*;

/// What a broker does for one partition.
#[derive(Clone, Debug, Default, Serialize)]
pub enum PartitionRole {
    /// The broker knows of no leader for the partition.
    #[default]
    Idle,
    Leader(Box<LeaderState>),
    Follower {
        leader: ActorId,
        /// The ID of the pending fetch. Responses to other fetches are stale.
        asked: u64,
        /// True once the follower has handled a response, in this epoch, that tells it to truncate its diverged log. With the
        /// injected bug `truncate_once`, the follower then stops checking for divergence.
        cut: bool,
    },
}

/// A broker's volatile state for one partition.
#[derive(Clone, Debug, Default, Serialize)]
pub struct PartitionReplica {
    pub role: PartitionRole,
    /// The high watermark known to this broker. Records below it are committed.
    pub watermark: u64,
    /// Records below this offset are durable on this broker's disk.
    pub durable: u64,
}

#[derive(Clone, Debug, Serialize)]
pub struct Broker {
    pub(super) id: ActorId,
    /// The broker's incarnation number: how many times it had started before.
    pub(super) incarnation: u32,
    pub(super) metadata: Arc<ClusterMetadata>,
    /// The current logs, including writes that are not yet durable.
    state_including_unsynced_writes: Durable,
    pub(super) replica_by_partition: SortedMap<u16, PartitionReplica>,
    /// Pending fsyncs, each with its partition and the log end offset that it will make durable.
    offsets_awaiting_fsync: VecDeque<(SyncId, u16, u64)>,
    /// The ID of the broker's latest fetch request.
    pub(super) last_fetch_id: u64,
    /// The in-memory state of the coordinator for consumer groups and transactions. It is used only while this broker is the
    /// coordinator, which is the leader of the internal partition 0.
    pub(super) volatile_coordinator_state: VolatileCoordinatorState,
}

impl Broker {
    /// Recovers a broker from its logs. It learns the leaders from the controller after registering, except on the first start,
    /// when every broker knows the initial metadata.
    pub fn start(durable: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let replica = |number| {
            let written = durable.logs.get(&number).cloned().unwrap_or_default();
            let end = written.records.end_offset();
            let watermark = written.watermark.min(end);
            (number, PartitionReplica { role: PartitionRole::Idle, watermark, durable: end })
        };
        let mut broker = Self {
            id: context.me(),
            incarnation: recovery.starts,
            metadata: Arc::default(),
            state_including_unsynced_writes: durable.clone(),
            replica_by_partition: context.settings().all_partition_numbers().map(replica).collect(),
            offsets_awaiting_fsync: VecDeque::new(),
            last_fetch_id: recovery.first_request_number(),
            volatile_coordinator_state: VolatileCoordinatorState::default(),
        };
        if recovery.starts == 0 {
            broker.on_metadata(ClusterMetadata::initial(context.settings()).into(), context);
        } else {
            for (partition, PartitionReplica { watermark, durable, .. }) in &broker.replica_by_partition {
                context.rule("watermark", narrate::recovers(*partition, *durable, *watermark));
            }
        }
        broker.send_heartbeat(context);
        context.set_timer(Timer::LagCheck, context.settings().lag_check_interval());
        context.set_timer(Timer::Checkpoint, context.settings().checkpoint_interval);
        broker
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => match message {
                Message::Metadata(metadata) => self.on_metadata(metadata, context),
                Message::Request { number, partition, ask } => {
                    self.on_request(ReplyTo { client: from, request_id: number }, partition, ask, context);
                }
                // The leader epoch fences a deposed leader: once a member of its ISR has moved to a newer
                // epoch, the old leader gets no more acknowledgements from it, and cannot commit new records.
                Message::Fetch { partition, epoch, .. }
                | FetchResponse { partition, epoch, .. }
                | DivergingEpoch { partition, epoch, .. }
                    if self.leader_epoch(partition) != epoch =>
                {
                    context.note_decision(narrate::wrong_epoch(self, from, partition, epoch));
                }
                Message::Fetch { .. } => self.on_fetch(from, message, context),
                FetchResponse { .. } => self.on_fetch_response(message, context),
                DivergingEpoch { .. } => self.on_log_divergence(message, context),
                Message::Reply { answer, .. } if self.is_coordinator() => {
                    self.on_marker_confirmed(&answer, context)
                }
                _ => {}
            },
            Event::Timer(Timer::Heartbeat) => self.send_heartbeat(context),
            Event::Timer(Timer::Fetch(partition)) => self.send_fetch(partition, true, context),
            Event::Timer(Timer::LagCheck) => {
                context.set_timer(Timer::LagCheck, context.settings().lag_check_interval());
                self.shrink_isr(context);
                self.expire_long_polls(context);
                if self.is_coordinator() {
                    self.expire_member_sessions(context);
                    self.abort_expired_transactions(context);
                }
            }
            Event::Timer(Timer::Checkpoint) => self.checkpoint_watermarks(context),
            Event::Synced(done) => self.on_synced(done, context),
            _ => {}
        }
    }

    fn send_heartbeat(&mut self, context: &mut Context<'_>) {
        let message = BrokerHeartbeat { life: self.incarnation, version: self.metadata.version };
        context.send(context.settings().controller_id(), message);
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat_interval);
    }

    // --- storage ---

    pub fn partition_log(&self, partition: u16) -> PartitionLog {
        self.state_including_unsynced_writes.partition_log(partition)
    }

    pub(super) fn log_end_offset(&self, partition: u16) -> u64 {
        self.state_including_unsynced_writes.logs.get(&partition).map_or(0, |log| log.records.end_offset())
    }

    /// Writes to a partition's log and starts an fsync, unless the settings leave records in the page cache.
    pub(super) fn write_to_log(&mut self, partition: u16, write: DiskRecord, context: &mut Context<'_>) {
        self.state_including_unsynced_writes.apply(&write);
        context.write(write);
        let end = self.log_end_offset(partition);
        if context.settings().syncs_each_record() {
            self.offsets_awaiting_fsync.push_back((context.sync(), partition, end));
        } else if let Some(replica) = self.replica_by_partition.get_mut(&partition) {
            replica.durable = end;
        }
    }

    /// Truncates a partition's log to `end_offset`, and lowers the high watermark and the durable offset to match. It also lowers
    /// the offset that each pending fsync will make durable. Otherwise an earlier fsync could make the replacement records count
    /// as durable.
    pub(super) fn truncate_log(&mut self, partition: u16, end_offset: u64, context: &mut Context<'_>) {
        let lost = self.log_end_offset(partition).saturating_sub(end_offset);
        let replica = self.replica_by_partition.get_mut(&partition);
        let Some(replica) = replica.filter(|_| lost > 0) else { return };
        replica.watermark = replica.watermark.min(end_offset);
        replica.durable = replica.durable.min(end_offset);
        for (.., end) in self.offsets_awaiting_fsync.iter_mut().filter(|(_, of, _)| *of == partition) {
            *end = end_offset.min(*end);
        }
        self.write_to_log(partition, DiskRecord::Cut { partition, end: end_offset }, context);
        context.report_fact(Fact::Truncated { partition, end: end_offset, lost });
    }

    fn on_synced(&mut self, done: SyncId, context: &mut Context<'_>) {
        let mut grown: Vec<u16> = Vec::new();
        let awaiting = &mut self.offsets_awaiting_fsync;
        while let Some((_, partition, end)) = awaiting.pop_front_if(|(sync, ..)| *sync <= done) {
            if let Some(replica) = self.replica_by_partition.get_mut(&partition) {
                replica.durable = end;
            }
            grown.push(partition);
        }
        grown.dedup();
        grown.into_iter().for_each(|partition| self.advance_watermark(partition, context));
    }

    /// Sends `message` once all pending fsyncs have completed.
    pub(super) fn send_after_sync(&self, to: ActorId, message: Message, context: &mut Context<'_>) {
        context.send_when_synced(self.offsets_awaiting_fsync.back().map(|(sync, ..)| *sync), to, message);
    }

    /// Saves the high watermarks to disk. This happens only periodically, so they are stale after a restart.
    fn checkpoint_watermarks(&mut self, context: &mut Context<'_>) {
        context.set_timer(Timer::Checkpoint, context.settings().checkpoint_interval);
        for (partition, replica) in &self.replica_by_partition {
            let write = DiskRecord::Checkpoint { partition: *partition, watermark: replica.watermark };
            self.state_including_unsynced_writes.apply(&write);
            context.write(write);
        }
        context.sync();
    }

    // --- metadata from the controller ---

    pub(super) fn partition_metadata(&self, partition: u16) -> Option<&PartitionMetadata> {
        self.metadata.partitions.get(&partition)
    }

    pub(super) fn leader_epoch(&self, partition: u16) -> u64 {
        self.partition_metadata(partition).map_or(0, |partition| partition.epoch)
    }

    pub(super) fn high_watermark(&self, partition: u16) -> u64 {
        self.replica_by_partition.get(&partition).map_or(0, |replica| replica.watermark)
    }

    /// Returns the highest epoch in which this broker leads a partition of the topic, or `None` if it leads none.
    pub fn highest_epoch_as_leader(&self) -> Option<u64> {
        let partitions = self.metadata.topic_partitions();
        partitions.filter(|(_, it)| it.leader == Some(self.id)).map(|(_, it)| it.epoch).max()
    }

    /// Returns true if this broker is the group and transaction coordinator.
    pub fn is_coordinator(&self) -> bool {
        self.partition_metadata(COORDINATOR_PARTITION).is_some_and(|log| log.leader == Some(self.id))
    }

    /// Returns the role to display, which is leader if the broker leads any partition. Epochs are per partition, so none is shown
    /// if there are several partitions.
    pub fn display_role(&self) -> sim::trace::timeline_data::Role {
        let mut epochs = self.metadata.topic_partitions().map(|(_, partition)| partition.epoch);
        let version = epochs.next().filter(|_| epochs.next().is_none()).unwrap_or(0);
        match self.highest_epoch_as_leader() {
            Some(_) => sim::trace::timeline_data::Role::new(RoleCategory::Leader, "leader", version),
            None => sim::trace::timeline_data::Role::new(RoleCategory::Follower, "follower", version),
        }
    }

    /// Applies newer metadata. Metadata from before the broker registered is ignored, because it may name a previous incarnation
    /// as leader.
    fn on_metadata(&mut self, metadata: Arc<ClusterMetadata>, context: &mut Context<'_>) {
        let registered = metadata.brokers.get(&self.id).is_some_and(|known| known.life == self.incarnation);
        let (version, own) = (metadata.version, self.metadata.version);
        if !registered || version <= own {
            return context.note_decision(narrate::stale_metadata(version, own));
        }
        let before = std::mem::replace(&mut self.metadata, Arc::clone(&metadata));
        for (number, partition) in &metadata.partitions {
            let known = before.partitions.get(number);
            if known.is_none_or(|known| (known.leader, known.epoch) != (partition.leader, partition.epoch)) {
                self.on_leader_change(*number, partition, context);
            } else if known.is_some_and(|known| known.version != partition.version) {
                self.on_isr_update(*number, context);
            }
        }
    }

    /// Takes on the broker's new role after a partition's leader or epoch has changed.
    fn on_leader_change(&mut self, partition: u16, metadata: &PartitionMetadata, context: &mut Context<'_>) {
        let (end, epoch, role) = (self.log_end_offset(partition), metadata.epoch, self.display_role());
        let checkpoint =
            self.state_including_unsynced_writes.logs.get(&partition).map_or(0, |log| log.watermark);
        let Some(replica) = self.replica_by_partition.get_mut(&partition) else { return };
        if let PartitionRole::Leader(leader) = std::mem::take(&mut replica.role) {
            // The waiting producers' records may or may not survive. Only the new leader can tell.
            for waiting in leader.waiting {
                let answer = BrokerResponse::NotLeader { leader: metadata.leader };
                context.send(waiting.client, Message::Reply { number: waiting.number, answer });
            }
        }
        context.cancel_timer(Timer::Fetch(partition));
        if partition == COORDINATOR_PARTITION {
            self.volatile_coordinator_state = VolatileCoordinatorState::default();
        }
        match metadata.leader {
            Some(leader) if leader == self.id => {
                let others = self.metadata.brokers.keys().copied().filter(|broker| *broker != leader);
                let state = LeaderState::new(end, others, context.monotonic_time());
                replica.role = PartitionRole::Leader(Box::new(state));
                // Pothole: the checkpoint is stale, which widens the gap that `maybe_expand_isr` overlooks.
                if context.settings().potholes.join_at_watermark {
                    replica.watermark = checkpoint;
                    context.rule("watermark", narrate::uses_checkpoint(partition, checkpoint));
                }
                let watermark = replica.watermark;
                context.report_fact(Fact::Leads { partition, epoch, end, watermark, role });
                let takeover = Takeover { broker: context.me(), partition };
                context.settle_goals(|goal: &Takeover| (*goal == takeover).then_some(GoalOutcome::Reached));
                self.advance_watermark(partition, context);
            }
            Some(leader) => {
                replica.role = PartitionRole::Follower { leader, asked: 0, cut: false };
                let watermark = replica.watermark;
                context.report_fact(Fact::Follows { partition, epoch, leader, role });
                // A follower keeps its log until the leader says where they diverge (KIP-101).
                // Pothole: it truncates to its own watermark, which lags, and so deletes committed records.
                if context.settings().potholes.truncate_to_watermark {
                    if watermark < end {
                        context
                            .rule("truncate", narrate::truncates_blindly(self, partition, watermark, leader));
                        (watermark..end)
                            .for_each(|offset| context.concerns(&RecordPosition { partition, offset }));
                    }
                    self.truncate_log(partition, watermark, context);
                }
                self.send_fetch(partition, false, context);
            }
            None => context.report_fact(Fact::Idle { partition, epoch, role }),
        }
    }
}
