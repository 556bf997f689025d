//! The parameters, the mistakes that can be put in, and what follows from them.

use super::coordinator;
use super::invariants::Invariant::{Agree, Linearizable, Once, Replicated, Skipped, Survives, Whole};
use serde::Serialize;
use sim::{ActorId, Parameters, Span};

/// When a producer hears ok.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Choice)]
pub enum Acks {
    /// Once all who are in sync have the record.
    All,
    /// Once its leader has it.
    #[named("1")]
    Leader,
    /// Once it is sent.
    #[named("0")]
    None,
}

/// When a broker forces its log to disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Fsync {
    /// After every record, before the broker acknowledges it (`flush.messages=1`).
    Record,
    /// Only at each checkpoint. Until then records are in the page cache, which is Kafka's default.
    Checkpoint,
}

/// A lab run's parameters.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Brokers, each with a copy of every partition. The node after them is the controller.
    #[count(3, 1..=7, "nodes")]
    pub brokers: u16,
    /// Producers and consumers.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// Partitions: each is a log of its own, with a leader of its own.
    #[count(1, 1..=3, "logs")]
    pub partitions: u16,
    /// Consumers that share the partitions among them as a group: nodes after the controller.
    #[count(2, 0..=3, "nodes")]
    pub consumers: u16,
    /// How long a consumer of the group works on a record.
    #[span(30ms, 0s..=1s)]
    pub handling: Span,
    /// When a producer hears ok: all, once every copy in sync has the record; 1, once its leader has it; 0, once it is sent.
    #[choice]
    #[live]
    pub acks: Acks,
    /// With acks=all, how many copies must be in sync (min.insync.replicas): with fewer, records are refused.
    /// Transactions and offset commits need as many, whatever acks is. Kafka's default is 1.
    #[count(2, 1..=7, "copies")]
    #[live]
    pub min_insync: u16,
    /// Kafka 4's strict min-ISR rule (KIP-966): the high watermark does not advance while fewer than min_insync replicas are
    /// in sync, so consumers never see an under-replicated record, whatever acks is. Off is Kafka 3's behaviour.
    #[switch(off)]
    #[live]
    pub strict_min_insync: bool,
    /// When a broker forces its log to disk: after every record, or only at each checkpoint. Kafka does not fsync each record
    /// by default, and relies on replication instead. A crash here is a power failure, so it loses the page cache.
    #[choice]
    pub fsync: Fsync,
    /// After which a follower that has not caught up is no longer in sync (replica.lag.time.max.ms).
    #[span(500ms, 10ms..=60s)]
    pub lag: Span,
    /// After which a follower asks again where its leader had nothing new.
    #[span(150ms, 5ms..=60s)]
    pub fetch: Span,
    /// The most records that a follower gets at once.
    #[count(16, 1..=1000, "records")]
    pub batch: u64,
    /// How often a broker tells the controller, and a consumer its group, that it is there.
    #[span(100ms, 5ms..=60s)]
    pub heartbeat: Span,
    /// After which a silent broker is taken for dead, and a silent consumer is out of its group.
    #[span(500ms, 10ms..=120s)]
    pub session: Span,
    /// How often a broker writes down how far its watermarks are.
    #[span(2s, 10ms..=600s)]
    pub checkpoint: Span,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(30ms)]
    pub latency_max: Span,
    #[common(2ms)]
    pub sync_min: Span,
    #[common(8ms)]
    pub sync_max: Span,
    #[common]
    pub work: Span,
    #[common]
    pub load: bool,
    #[common(200ms)]
    pub think: Span,
    #[common(40)]
    pub reads_share: u64,
    /// Of what clients send of their own accord, transactions of two records. Every reader here uses
    /// isolation.level=read_committed; Kafka's default is read_uncommitted.
    #[count(10, 0..=100, "%")]
    pub transactions: u64,
    /// After which a client without an answer asks another broker.
    #[span(400ms, 5ms..=60s)]
    pub timeout: Span,
    #[common]
    pub give_up: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The mistakes that can be put in.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// A broker that follows a new leader first cuts its log to its own watermark, which lags (Kafka until KIP-101).
    #[breaks(
        "a follower cuts to its watermark",
        Survives,
        Agree,
        Once,
        Linearizable,
        Whole,
        Skipped,
        Replicated
    )]
    pub cut_to_watermark: bool,
    /// A follower is in sync again once it has reached the leader's watermark. After an election that lags (KAFKA-7128): here it
    /// is that of the last checkpoint.
    #[breaks(
        "in sync again at a watermark that lags",
        Survives,
        Agree,
        Once,
        Linearizable,
        Whole,
        Skipped,
        Replicated
    )]
    pub join_at_watermark: bool,
    /// Where nobody in sync is there, anybody may lead (unclean.leader.election.enable, on by default until KIP-106).
    #[breaks("unclean leader election", Survives, Agree, Once, Linearizable, Whole, Skipped, Replicated)]
    pub unclean_election: bool,
    /// Brokers behave as with fsync=checkpoint, but the operator still expects acknowledged records to survive power
    /// failures (see KIP-966).
    #[breaks(
        "acknowledged before it is on disk",
        Survives,
        Agree,
        Once,
        Linearizable,
        Whole,
        Skipped,
        Replicated
    )]
    pub no_flush: bool,
    /// A follower that differs from its leader cuts once, to where the leader's epoch ends, and then takes what comes
    /// (Kafka until KIP-279).
    #[breaks(
        "a follower cuts to the leader's end alone",
        Agree,
        Survives,
        Once,
        Linearizable,
        Whole,
        Skipped,
        Replicated
    )]
    pub cut_to_leaders_end: bool,
    /// Leaders do not compare sequences: a record that is sent again is a new one (enable.idempotence=false).
    #[breaks("records without sequences", Once, Linearizable)]
    pub no_sequences: bool,
    /// A consumer commits its offset as soon as it has a record, and works on the record after that
    /// (confluentinc/librdkafka#1122).
    #[breaks("an offset is committed before the work is done", Skipped)]
    pub commit_before_work: bool,
    /// All transactions of a producer have the same epoch: a “commit” that comes late ends the next one, and a record may be
    /// taken for one of an earlier one (KAFKA-17754).
    #[breaks("one epoch for all transactions", Whole, Survives, Linearizable, Replicated)]
    pub one_epoch: bool,
}

impl Settings {
    /// As they are set. Who is in sync too early matters where watermarks lag far, and for as long as it takes to catch up: that
    /// mistake brings both. Another needs transactions, one after the other.
    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        if settings.potholes.join_at_watermark {
            settings.batch = 1;
        }
        if settings.potholes.one_epoch {
            (settings.transactions, settings.think) = (100, settings.think.min(Span::millis(10)));
        }
        settings
    }

    pub fn brokers(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        (1..=self.brokers).map(ActorId::node)
    }

    /// The node after the brokers.
    pub fn controller(&self) -> ActorId {
        ActorId::node(self.brokers + 1)
    }

    /// The nodes after the controller.
    pub fn group(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        let first = self.brokers + 2;
        (first..first + self.consumers).map(ActorId::node)
    }

    /// The logs that brokers keep: the partitions, and the coordinator's where it has something to do.
    pub fn logs(&self) -> impl Iterator<Item = u16> + Clone + use<> {
        let coordinates = self.consumers > 0 || self.transactions > 0;
        let first = if coordinates { coordinator::LOG } else { 1 };
        first..=self.partitions
    }

    /// How often a leader looks whether a follower is late.
    pub fn looks(&self) -> Span {
        Span(self.lag.0 / 2)
    }

    /// Whether producers count their records. Kafka's do so only with acks=all.
    pub fn counts(&self, acks: Acks) -> bool {
        acks == Acks::All && !self.potholes.no_sequences
    }

    /// Whether a broker syncs each record before it acknowledges it.
    pub fn syncs_each_record(&self) -> bool {
        self.fsync == Fsync::Record && !self.potholes.no_flush
    }

    /// How many replicas must be in sync for the high watermark to advance. Like Kafka, the strict rule never asks for more
    /// replicas than there are.
    pub fn min_insync_for_watermark(&self) -> u16 {
        if self.strict_min_insync { self.min_insync.min(self.brokers) } else { 1 }
    }

    /// A message's way, and what a node does before and after.
    fn way(&self) -> Span {
        self.latency_max + self.sync_max + self.work * 20
    }

    /// Whether nobody who works is taken for dead or late, and clients wait for as long as an answer takes: with acks=all up
    /// to six ways, and one to the broker that leads.
    pub fn is_timely(&self) -> bool {
        let busy = self.work * (8 * u64::from(self.brokers + self.clients + 1));
        self.session >= self.heartbeat * 2 + self.way() * 2
            && self.lag >= self.fetch + self.way() * 4
            && self.fetch >= self.way() * 2 + busy
            && self.heartbeat >= self.way() + busy
            && self.timeout >= self.way() * 8
            && self.give_up >= self.timeout * (u64::from(self.brokers) + 1)
    }

    /// Until somebody is answered once all is mended: brokers register, one leads, others catch up and are in sync, and a
    /// client has found it.
    pub fn recovery(&self) -> Span {
        self.session * 2
            + self.heartbeat * 4
            + self.lag * 2
            + self.fetch * 6
            + self.timeout * (u64::from(self.brokers) + 2)
            + self.way() * 20
            + self.think * 2
            + Span::secs(1)
    }
}
