//! The lab's settings and potholes (injected bugs), and the node IDs and time bounds derived from them.

use super::checks::invariants::Invariant::*;
use super::coordinator_state::COORDINATOR_PARTITION;
use sim::lab::relation::Relation;
use sim::prelude::*;

/// When a producer considers a record written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Choice)]
pub enum Acks {
    /// Once every in-sync replica has the record.
    All,
    /// Once the leader has the record.
    #[named("1")]
    Leader,
    /// As soon as the record is sent.
    #[named("0")]
    None,
}

/// When a broker forces its log to disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum FsyncPolicy {
    /// After every record, before the broker acknowledges it (`flush.messages=1`).
    Record,
    /// Only at each checkpoint. Until then records are in the page cache, which is Kafka's default.
    Checkpoint,
}

/// The settings of a run.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of brokers. Each has a replica of every partition, and the controller runs on an extra node.
    #[count(3, 1..=7, "nodes")]
    pub brokers: u16,
    /// The number of clients, which both send records and poll for them.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// The number of partitions in the topic. Each is a separate log with its own leader.
    #[count(1, 1..=3, "partitions")]
    pub partitions: u16,
    /// The number of consumers in the consumer group. They divide the partitions among themselves, and each runs on its
    /// own node.
    #[count(2, 0..=3, "nodes")]
    pub consumers: u16,
    /// How long a consumer in the group takes to process one record.
    #[span(30ms, 0s..=1s)]
    pub record_processing_time: Span,
    /// What a producer waits for. With “all”, every in-sync replica must have the record. With “1”, only the leader
    /// must have it. With “0”, the producer does not wait.
    #[choice]
    #[live]
    pub acks: Acks,
    /// The minimum number of in-sync replicas needed to accept a record with acks=all. Transactions and offset commits
    /// always need this many. Kafka's default is 1.
    #[count(2, 1..=7, "replicas")]
    #[live]
    pub min_insync: u16,
    /// Enables Kafka 4's strict min-ISR rule (KIP-966). The high watermark does not advance while fewer than min_insync
    /// replicas are in sync, so consumers never see an under-replicated record, whatever acks is. Turning it off gives
    /// Kafka 3's behaviour.
    #[switch(off)]
    #[live]
    pub strict_min_insync: bool,
    /// When a broker syncs its log to disk. With “record”, no record waits in the page cache for a checkpoint. By default Kafka does
    /// not fsync each record and relies on replication instead. A crash in this lab is a power failure, so it loses the
    /// page cache.
    #[choice]
    pub fsync: FsyncPolicy,
    /// How long a follower can go without catching up before it is dropped from the in-sync replicas.
    #[span(500ms, 10ms..=60s)]
    pub max_replica_lag: Span,
    /// How long a follower waits for new records before sending another fetch request.
    #[span(150ms, 5ms..=60s)]
    pub fetch_wait: Span,
    /// The maximum number of records in one fetch response.
    #[count(16, 1..=1000, "records")]
    pub batch: u64,
    /// How often brokers send heartbeats to the controller, and consumers to the group coordinator.
    #[span(100ms, 5ms..=60s)]
    pub heartbeat_interval: Span,
    /// How long a broker can go without a heartbeat before it is fenced, and a consumer before it is removed from the
    /// group.
    #[span(500ms, 10ms..=120s)]
    pub session_timeout: Span,
    /// How often a broker saves its high watermarks to disk.
    #[span(2s, 10ms..=600s)]
    pub checkpoint_interval: Span,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(30ms)]
    pub latency_max: Span,
    #[common(2ms)]
    pub sync_min: Span,
    #[common(8ms)]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    #[common(200ms)]
    pub think_time: Span,
    #[common(40)]
    pub reads_share: u64,
    /// The share of background writes that are two-record transactions. All readers in this lab use
    /// isolation.level=read_committed, whereas Kafka's default is read_uncommitted.
    #[count(10, 0..=100, "%")]
    pub transactions: u64,
    /// How long a client waits for a response before retrying on another broker.
    #[span(400ms, 5ms..=60s)]
    pub timeout: Span,
    #[common]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected into the Kafka lab. Each field is true if its bug is switched on.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// When it starts following a new leader, a broker truncates its log to its own high watermark, which may be out of
    /// date (Kafka before KIP-101).
    #[breaks(
        "Truncate to the high watermark",
        Durability,
        LogMatching,
        IdempotentWrites,
        Linearizable,
        TransactionAtomicity,
        AtLeastOnce,
        MinimumReplication
    )]
    pub truncate_to_watermark: bool,
    /// A follower rejoins the in-sync replicas as soon as it reaches the leader's high watermark, which is stale after
    /// an election (KAFKA-7128). In this lab, the new leader uses the watermark from its last checkpoint.
    #[breaks(
        "Rejoin the ISR at a stale watermark",
        Durability,
        LogMatching,
        IdempotentWrites,
        Linearizable,
        TransactionAtomicity,
        AtLeastOnce,
        MinimumReplication
    )]
    pub join_at_watermark: bool,
    /// If no in-sync replica is available, the controller elects an out-of-sync broker as leader (Kafka's default
    /// before KIP-106).
    #[breaks(
        "Unclean leader election",
        Durability,
        LogMatching,
        IdempotentWrites,
        Linearizable,
        TransactionAtomicity,
        AtLeastOnce,
        MinimumReplication
    )]
    pub unclean_election: bool,
    /// Brokers behave as with fsync=checkpoint, but the operator still expects acknowledged records to survive power
    /// failures (see KIP-966).
    #[breaks(
        "Acknowledge before fsync",
        Durability,
        LogMatching,
        IdempotentWrites,
        Linearizable,
        TransactionAtomicity,
        AtLeastOnce,
        MinimumReplication
    )]
    pub no_flush: bool,
    /// A follower whose log diverges truncates it only once, to the end of the leader's epoch, without checking that
    /// the remaining records match (Kafka before KIP-279).
    #[breaks(
        "Truncate without rechecking the epoch",
        LogMatching,
        Durability,
        IdempotentWrites,
        Linearizable,
        TransactionAtomicity,
        AtLeastOnce,
        MinimumReplication
    )]
    pub truncate_once: bool,
    /// Producers send no sequence numbers, so a leader appends a retried record a second time.
    #[breaks("Non-idempotent producer", IdempotentWrites, Linearizable)]
    pub no_idempotence: bool,
    /// A consumer commits a record's offset as soon as it receives the record, before processing it
    /// (confluentinc/librdkafka#1122).
    #[breaks("Commit offsets before processing", AtLeastOnce)]
    pub commit_before_processing: bool,
    /// A producer uses the same epoch for all its transactions, so a delayed commit can end the next transaction and a
    /// record can be assigned to the wrong one (KAFKA-17754).
    #[breaks(
        "One epoch for all transactions",
        TransactionAtomicity,
        Durability,
        Linearizable,
        MinimumReplication
    )]
    pub one_epoch: bool,
}

impl Settings {
    /// Reads the settings from `parameters`, and overrides some so that the enabled potholes (injected bugs) can be triggered.
    /// `join_at_watermark` needs followers to catch up slowly, so it sets the batch size to 1. `one_epoch` needs back-to-back
    /// transactions, so it makes every write a transaction and shortens the think time.
    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        if settings.potholes.join_at_watermark {
            settings.batch = 1;
        }
        if settings.potholes.one_epoch {
            (settings.transactions, settings.think_time) = (100, settings.think_time.min(Span::millis(10)));
        }
        settings
    }

    pub fn broker_ids(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        (1..=self.brokers).map(ActorId::node)
    }

    /// Returns the controller's ID, which follows the brokers' IDs.
    pub fn controller_id(&self) -> ActorId {
        ActorId::node(self.brokers + 1)
    }

    /// Returns the consumers' IDs, which follow the controller's ID.
    pub fn consumer_ids(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        let first = self.brokers + 2;
        (first..first + self.consumers).map(ActorId::node)
    }

    /// Returns the partition numbers of the logs that brokers store. The coordinator's log is included if there are consumers or
    /// transactions.
    pub fn all_partition_numbers(&self) -> impl Iterator<Item = u16> + Clone + use<> {
        let coordinates = self.consumers > 0 || self.transactions > 0;
        let first = if coordinates { COORDINATOR_PARTITION } else { 1 };
        first..=self.partitions
    }

    /// Returns the interval at which a leader checks for lagging followers.
    pub fn lag_check_interval(&self) -> Span {
        Span(self.max_replica_lag.0 / 2)
    }

    /// Returns true if producers use sequence numbers. Kafka's producers do so only with acks=all.
    pub fn uses_sequence_numbers(&self, acks: Acks) -> bool {
        acks == Acks::All && !self.potholes.no_idempotence
    }

    /// Whether a broker syncs each record before it acknowledges it.
    pub fn syncs_each_record(&self) -> bool {
        self.fsync == FsyncPolicy::Record && !self.potholes.no_flush
    }

    /// Returns how many replicas must be in sync for the high watermark to advance: `min_insync` if `strict_min_insync` is on,
    /// and otherwise 1. As in Kafka, it is capped at the number of brokers.
    pub fn min_isr_to_advance_watermark(&self) -> u16 {
        if self.strict_min_insync { self.min_insync.min(self.brokers) } else { 1 }
    }

    /// Returns an upper bound on the time for one message to be delivered and handled: network latency, an fsync and processing.
    fn max_message_hop_time(&self) -> Span {
        self.latency_max + self.sync_max + self.processing_time * 20
    }

    /// Returns true if the timeouts are long enough for every request to complete once faults have healed. A healthy broker must
    /// never lose its session or be dropped from the in-sync replicas. Clients must also wait long enough to find the leader and
    /// get a response, which takes up to six message hops with acks=all.
    pub fn can_guarantee_progress(&self) -> bool {
        self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> [Relation; 6] {
        let hop = self.max_message_hop_time();
        let busy = self.processing_time * (8 * u64::from(self.brokers + self.clients + 1));
        [
            Relation::at_least(
                "session_timeout",
                self.session_timeout,
                "two heartbeats plus a round trip",
                self.heartbeat_interval * 2 + hop * 2,
            ),
            Relation::at_least(
                "max_replica_lag",
                self.max_replica_lag,
                "fetch_wait plus two round trips",
                self.fetch_wait + hop * 4,
            ),
            Relation::at_least(
                "fetch_wait",
                self.fetch_wait,
                "a round trip to a busy broker",
                hop * 2 + busy,
            ),
            Relation::at_least(
                "heartbeat_interval",
                self.heartbeat_interval,
                "a message's delay at a busy broker",
                hop + busy,
            ),
            Relation::at_least("timeout", self.timeout, "four round trips", hop * 8),
            Relation::at_least(
                "client_deadline",
                self.client_deadline,
                "timeout × (brokers + 1)",
                self.timeout * (u64::from(self.brokers) + 1),
            ),
        ]
    }

    /// An upper bound on the time until a client gets a response after all faults have healed. Brokers must register, a leader
    /// must be elected, followers must rejoin the ISR, and the client must find the leader.
    pub fn max_recovery_time(&self) -> Span {
        let elect = self.session_timeout * 2 + self.heartbeat_interval * 4;
        let rejoin = self.max_replica_lag * 2 + self.fetch_wait * 6;
        let find_leader = self.timeout * (u64::from(self.brokers) + 2);
        elect + rejoin + find_leader + self.max_message_hop_time() * 20 + self.think_time * 2 + Span::secs(1)
    }
}
