//! The lab's settings and potholes (injected bugs), and the quorums and time bounds derived from them.

use super::Invariant::{DataResidency, Durability, SingleActiveLeader};
use super::{NODE_COUNT, RangeId};
use crate::chain::settings::drift_safe_lease_duration;
use sim::lab::relation::Relation;
use sim::{ActorId, Span};

pub use super::region::VoterPlacement;

/// Which replica serves reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum ReadPolicy {
    /// The replica that receives a read serves it if its data is fresh enough. Otherwise it forwards the read to the leader, or
    /// rejects it if it knows of no live leader.
    Nearest,
    /// The leader serves every read.
    Leader,
}

/// The multi-region lab's settings, such as replica placement, read policy, latencies and timeouts.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of clients. They are assigned to regions in turn: c1 to the east, c2 to the west, c3 to Europe, and
    /// so on.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// Where the voting replicas are. With “regions”, a write waits for three of five replicas in three regions and
    /// survives a region failure. With “zones”, it waits for two of three replicas in the home region and survives a
    /// zone failure. With “standby”, it waits only for the leader and is replicated asynchronously.
    #[choice]
    pub placement: VoterPlacement,
    /// Which replica serves reads: the “nearest” replica, which may be slightly stale, or the “leader”.
    #[choice]
    pub reads: ReadPolicy,
    /// The maximum staleness of a follower read. A replica that is more stale forwards the read to the leader or
    /// rejects it.
    #[span(5s, 100ms..=600s)]
    pub max_staleness: Span,
    /// How far the closed timestamp trails the present. The leader tells each follower when that follower has every
    /// write made before this timestamp. CockroachDB's default is 3 s.
    #[span(3s, 0s..=60s)]
    #[live]
    pub closed_timestamp_lag: Span,
    /// How often a leader sends heartbeats to its followers.
    #[span(200ms, 5ms..=60s)]
    pub heartbeat_interval: Span,
    /// The least time that a voter waits without hearing from the leader before starting an election. The leader's lease is
    /// slightly shorter.
    #[span(1500ms, 10ms..=600s)]
    pub election_timeout: Span,
    /// The maximum clock drift that leases allow for, in either direction.
    #[count(100_000, 0..=500_000, "ppm")]
    pub drift_limit: i64,
    /// The one-way latency between the east and west regions.
    #[span(33ms, 0s..=10s)]
    pub east_west: Span,
    /// The one-way latency between the east region and Europe.
    #[span(30ms, 0s..=10s)]
    pub east_europe: Span,
    /// The one-way latency between the west region and Europe.
    #[span(70ms, 0s..=10s)]
    pub west_europe: Span,
    #[common(500us)]
    pub latency_min: Span,
    #[common(2ms)]
    pub latency_max: Span,
    #[common]
    pub sync_min: Span,
    #[common]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    #[common]
    pub think_time: Span,
    #[common(50)]
    pub reads_share: u64,
    #[common]
    pub timeout: Span,
    #[common(5s)]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected into the multi-region lab. Each field is true if its bug is switched on.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// The leader acknowledges writes without waiting for other replicas and keeps serving when it is partitioned.
    /// Nothing stops it before a new leader is promoted.
    #[breaks("Failover without fencing", SingleActiveLeader, Durability, "bounded-staleness")]
    pub promote_unfenced: bool,
    /// A replica serves reads from its own data, however stale that data is.
    #[breaks("Unbounded stale reads", "bounded-staleness")]
    pub unbounded_staleness: bool,
    /// Every region gets a non-voting replica of every row, including the EU-only rows.
    #[breaks("Non-voting replicas in every region", DataResidency)]
    pub non_voters_everywhere: bool,
    /// The metadata that says where each row is stored contains the rows' keys, and it is replicated to every region.
    #[breaks("Keys in global metadata", DataResidency)]
    pub keys_in_global_metadata: bool,
    /// When a replica of the EU-only rows falls silent, the leader creates a replacement outside Europe.
    #[breaks("Replace a replica outside Europe", DataResidency)]
    pub repair_abroad: bool,
}

impl Settings {
    pub fn voter_nodes(&self, range: RangeId) -> &'static [ActorId] {
        range.voter_nodes(self.placement)
    }

    pub fn majority_size(&self, range: RangeId) -> usize {
        self.voter_nodes(range).len() / 2 + 1
    }

    /// Returns every node that the leader replicates `range` to: the voters and the non-voters.
    pub fn replica_nodes(&self, range: RangeId) -> Vec<ActorId> {
        let mut keepers = self.voter_nodes(range).to_vec();
        keepers.extend(range.non_voter_nodes(self.placement));
        if range == RangeId::EuOnly && self.potholes.non_voters_everywhere {
            keepers.extend([ActorId::node(1), ActorId::node(4)]);
        }
        keepers
    }

    /// Returns true if the leader acknowledges writes to `range` without waiting for any other replica.
    pub fn acks_without_replication(&self, range: RangeId) -> bool {
        self.potholes.promote_unfenced
            || range == RangeId::AnyRegion && self.placement == VoterPlacement::Standby
    }

    pub fn allows_follower_reads(&self) -> bool {
        self.reads == ReadPolicy::Nearest || self.potholes.unbounded_staleness
    }

    /// Returns the lease duration on the leader's clock, counted from the send time of a message that a majority acknowledged. It
    /// is the voters' election timeout, shortened to allow for clock drift.
    pub fn lease_duration(&self) -> Span {
        drift_safe_lease_duration(self.election_timeout, self.drift_limit)
    }

    /// Returns how old a replica's data may be, on its own clock, for it to serve a read without asking the leader.
    /// This is the `max_staleness` setting, shortened because that clock may run slow.
    pub fn drift_adjusted_staleness_limit(&self) -> Span {
        let (whole, slow) = (1_000_000u128, u128::from(self.drift_limit.unsigned_abs()));
        Span(u64::try_from(u128::from(self.max_staleness.0) * (whole - slow) / whole).unwrap_or_default())
    }

    /// Returns an upper bound on a round trip between the two most distant regions, including fsyncs and processing.
    fn max_round_trip_time(&self) -> Span {
        let far = self.east_west.max(self.east_europe).max(self.west_europe);
        (far + self.latency_max + self.sync_max) * 2 + self.processing_time * 20
    }

    /// Returns true if these settings let the lab guarantee that requests complete once faults have healed: heartbeats
    /// renew leases in time, nodes keep up with the load, and clients wait long enough for a response.
    pub fn can_guarantee_progress(&self) -> bool {
        self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> [Relation; 5] {
        let round_trip = self.max_round_trip_time();
        let burst = self.processing_time * (u64::from(self.clients + NODE_COUNT) * 8);
        [
            Relation::at_least(
                "the lease",
                self.lease_duration(),
                "three heartbeats plus two round trips",
                self.heartbeat_interval * 3 + round_trip * 2,
            ),
            Relation::at_least(
                "heartbeat_interval",
                self.heartbeat_interval,
                "the time to process a burst of messages",
                burst,
            ),
            Relation::at_least("timeout", self.timeout, "the time to process a burst of messages", burst),
            Relation::at_least(
                "4 × think_time",
                self.think_time * 4,
                "the time to process a burst of messages",
                burst,
            ),
            Relation::at_least(
                "client_deadline",
                self.client_deadline,
                "timeout plus three round trips",
                round_trip * 3 + self.timeout,
            ),
        ]
    }

    /// An upper bound on a client's response time after all faults have healed. It allows for two elections, a leadership
    /// transfer to the home region, and the client's retries.
    pub fn max_latency_after_healing(&self) -> Span {
        let slowest_disk = self.sync_max * 100;
        let client_retries = self.timeout * 4 + self.client_deadline + self.think_time * 2;
        self.election_timeout * 10 + self.max_round_trip_time() * 10 + client_retries + slowest_disk
    }
}
