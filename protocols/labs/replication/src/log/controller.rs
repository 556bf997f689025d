//! The controller, which elects partition leaders and maintains the ISRs. Kafka's controller is a Raft cluster. Here it is a
//! single node with a disk, and the metadata does not change while it is down.

use super::display::narrate;
use super::message::{AlterPartition, BrokerHeartbeat};
use super::metadata::BrokerRegistration;
use super::{ClusterMetadata, Context, DiskRecord, Durable, Event, Fact, Message, Timer};
use sim::command::GoalOutcome;
use sim::prelude::*;

/// A goal of an `elect` command: the broker takes over the partition.
#[derive(PartialEq)]
pub(super) struct Takeover {
    pub broker: ActorId,
    pub partition: u16,
}

#[derive(Clone, Debug, Serialize)]
pub struct Controller {
    metadata: Arc<ClusterMetadata>,
    unsynced_writes: UnsyncedWrites,
    /// When each broker's latest heartbeat arrived, on the controller's clock.
    last_heartbeat_times: SortedMap<ActorId, Time>,
    /// When the controller last broadcast the metadata.
    last_broadcast_at: Time,
}

impl Controller {
    /// Recovers the controller. Every broker gets a full session timeout, as if its heartbeat had just arrived.
    pub fn start(durable: &Durable, context: &mut Context<'_>) -> Self {
        let initial = || ClusterMetadata::initial(context.settings()).into();
        let metadata = durable.map.clone().unwrap_or_else(initial);
        let now = context.monotonic_time();
        let last_heartbeat_times = metadata.brokers.keys().map(|broker| (*broker, now)).collect();
        context.report_fact(Fact::ControllerStarted);
        context.set_timer(Timer::Session, context.settings().heartbeat_interval);
        let unsynced_writes = UnsyncedWrites::default();
        Self { metadata, unsynced_writes, last_heartbeat_times, last_broadcast_at: Time::ZERO }
    }

    pub fn metadata(&self) -> &ClusterMetadata {
        &self.metadata
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message: BrokerHeartbeat { life: incarnation, version } } => {
                self.on_heartbeat(from, incarnation, version, context);
            }
            Event::Message { from, message: AlterPartition { partition, version, in_sync } } => {
                self.on_alter_partition(from, partition, version, &in_sync, context);
            }
            Event::Timer(Timer::Session) => {
                context.set_timer(Timer::Session, context.settings().heartbeat_interval);
                self.fence_expired_brokers(context);
            }
            Event::Synced(sync) => self.unsynced_writes.on_synced(sync),
            Event::LabCommand { words, .. } => {
                if let Some(Ok(broker)) = words.first().map(|word| word.parse()) {
                    self.on_elect_command(broker, context);
                }
            }
            _ => {}
        }
    }

    /// Handles AlterPartition, a leader's proposal to change the ISR.
    fn on_alter_partition(
        &mut self,
        from: ActorId,
        partition: u16,
        version: u64,
        in_sync: &SortedMap<ActorId, u32>,
        context: &mut Context<'_>,
    ) {
        // A proposal must be based on the current version. Otherwise a deposed leader, or a delayed message,
        // could add a replica that lacks committed records.
        let mut metadata = ClusterMetadata::clone(&self.metadata);
        if !metadata.apply_isr_proposal(from, partition, version, in_sync) {
            context.rule("isr", narrate::stale_proposal(from, version));
            return self.send_metadata(from, context);
        }
        self.elect_and_publish_metadata(metadata, context);
    }

    /// Executes the `elect` command, or reports why it has no effect.
    fn on_elect_command(&mut self, broker: ActorId, context: &mut Context<'_>) {
        if let Some(reason) = self.metadata.why_node_cannot_be_elected(broker) {
            return context.report_fact(Fact::Declined { reason: reason.into() });
        }
        let mut metadata = ClusterMetadata::clone(&self.metadata);
        metadata.elect_preferred_leader(broker);
        for (&partition, new) in &metadata.partitions {
            if self.metadata.partitions.get(&partition).is_some_and(|old| old.leader != new.leader) {
                context.await_goal(
                    Takeover { broker, partition },
                    format!("{broker} has not taken over as the leader"),
                );
            }
        }
        self.elect_and_publish_metadata(metadata, context);
    }

    /// Handles a broker's heartbeat, which renews its session or registers it again. A broker that has restarted has lost its
    /// leader state, so it is first stripped of its leaderships (fenced). That way, whichever broker leads those partitions next
    /// starts a new epoch.
    fn on_heartbeat(&mut self, from: ActorId, incarnation: u32, version: u64, context: &mut Context<'_>) {
        let Some(known) = self.metadata.brokers.get(&from).copied() else { return };
        if incarnation < known.life {
            return context.note_decision(narrate::stale_heartbeat(from));
        }
        let (now, settle_time) = (context.monotonic_time(), context.settings().heartbeat_interval * 2);
        self.last_heartbeat_times.insert(from, now);
        if incarnation > known.life || known.fenced {
            let mut metadata = ClusterMetadata::clone(&self.metadata);
            if incarnation > known.life {
                metadata.fence_broker(from);
            }
            metadata.brokers.insert(from, BrokerRegistration { life: incarnation, fenced: false });
            context.report_fact(Fact::Registered { node: from });
            self.elect_and_publish_metadata(metadata, context);
        } else if version < self.metadata.version && now.since(self.last_broadcast_at) > settle_time {
            // The metadata update was probably lost, so resend it.
            self.send_metadata(from, context);
        }
    }

    fn fence_expired_brokers(&mut self, context: &mut Context<'_>) {
        let (now, session) = (context.monotonic_time(), context.settings().session_timeout);
        let mut metadata = ClusterMetadata::clone(&self.metadata);
        let mut expired = Vec::new();
        for (broker, last_heartbeat) in &self.last_heartbeat_times {
            if now.since(*last_heartbeat) > session && metadata.is_live(*broker) {
                context.report_fact(Fact::Fenced { node: *broker });
                metadata.fence_broker(*broker);
                expired.push(*broker);
            }
        }
        if !expired.is_empty() {
            context.rule("elect", narrate::fences(&expired, session));
        }
        self.elect_and_publish_metadata(metadata, context);
    }

    /// Elects leaders for leaderless partitions, persists the new metadata, and broadcasts it once it is durable.
    fn elect_and_publish_metadata(&mut self, mut metadata: ClusterMetadata, context: &mut Context<'_>) {
        // Every member of the ISR has every committed record, so any of them can lead without comparing logs.
        // Pothole: if none is live, another replica is elected, and the records that it lacks are lost.
        metadata.elect_missing_leaders(context.settings().potholes.unclean_election);
        if metadata == *self.metadata {
            return;
        }
        metadata.version += 1;
        self.report_changes(&metadata, context);
        // If a crash could erase an announced election, two leaders could be given the same epoch.
        self.metadata = metadata.into();
        self.unsynced_writes.write_and_sync(DiskRecord::Map(Arc::clone(&self.metadata)), context);
        self.last_broadcast_at = context.monotonic_time();
        self.metadata.brokers.keys().for_each(|broker| self.send_metadata(*broker, context));
    }

    /// Tells the app about the elections and ISR changes in `metadata`.
    fn report_changes(&self, metadata: &ClusterMetadata, context: &mut Context<'_>) {
        context.settle_goals(|&Takeover { broker, partition }: &Takeover| {
            (metadata.partitions.get(&partition)?.leader != Some(broker)).then(|| {
                GoalOutcome::Failed(format!("{broker} lost the leadership before it had taken over"))
            })
        });
        for (&partition, new) in &metadata.partitions {
            let Some(old) = self.metadata.partitions.get(&partition) else { continue };
            match new.leader {
                Some(leader) if new.epoch != old.epoch => {
                    let clean = old.in_sync.contains(&leader);
                    context.report_fact(Fact::Elected { partition, leader, epoch: new.epoch, clean });
                    context.rule("elect", narrate::elects(leader, partition, old, new, clean));
                    context.concerns(&Fact::Elected { partition, leader, epoch: new.epoch, clean });
                }
                None if old.leader.is_some() => {
                    context.report_fact(Fact::Leaderless { partition });
                    context.rule("elect", narrate::leaves_offline(partition, new));
                    context.concerns(&Fact::Leaderless { partition });
                }
                _ => {}
            }
            if new.in_sync != old.in_sync {
                context.report_fact(Fact::InSync { partition, in_sync: new.in_sync.clone().into() });
            }
        }
    }

    fn send_metadata(&self, broker: ActorId, context: &mut Context<'_>) {
        self.unsynced_writes.send_after_sync(broker, Message::Metadata(Arc::clone(&self.metadata)), context);
    }
}
