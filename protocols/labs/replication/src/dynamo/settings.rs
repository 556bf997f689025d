//! The lab's settings and potholes (injected bugs), and the guarantees and time bounds derived from them.

use super::checks::invariants::Invariant::*;
use super::{ConflictResolution, QuorumGuarantees};
use sim::environment::network::{LatencyModel, LinkProfile, Network};
use sim::lab::relation::Relation;
use sim::{Parameters, Span};

/// The settings of a run.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of nodes in the ring at the start.
    #[count(5, 1..=9, "nodes")]
    pub nodes: u16,
    /// The number of spare nodes, which can be started and join the ring later.
    #[count(0, 0..=4, "nodes")]
    pub spares: u16,
    /// The number of clients.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// The replication factor N: the number of nodes that store each key.
    #[count(3, 1..=9, "nodes")]
    pub n: u16,
    /// The read quorum R: the number of nodes that must respond to a read.
    #[count(2, 1..=9, "nodes")]
    #[live]
    pub r: u16,
    /// The write quorum W: the number of nodes that must store a write before it is acknowledged.
    #[count(2, 1..=9, "nodes")]
    #[live]
    pub w: u16,
    /// The number of virtual nodes (tokens) that each node has on the ring.
    #[count(4, 1..=32, "tokens")]
    pub vnodes: u16,
    /// Which nodes count towards R and W. With “sloppy”, the first N reachable nodes in the preference list count. With
    /// “strict”, only the key's N replicas do.
    #[choice]
    #[live]
    pub quorum: QuorumMode,
    /// Which node coordinates a request. With “replica”, the request is forwarded to one of the key's replicas. With
    /// “contacted”, the node that the client contacted coordinates it.
    #[choice]
    pub coordinator: CoordinatorSelection,
    /// How concurrent writes are resolved. “siblings” returns all of them to the reader, and “newest” returns the one
    /// with the highest timestamp; Dynamo offers both. “cassandra” keeps whichever of two writes has the higher timestamp,
    /// concurrent or not.
    #[choice]
    pub conflicts: ConflictResolution,
    /// How long a tombstone is kept, like Cassandra's gc_grace_seconds (10 days by default). Unlike in Cassandra, 0s means
    /// forever.
    #[span(0s, 0s..=864000s)]
    #[live]
    pub gc_grace: Span,
    /// When a read updates stale replicas: “after” responding to the client, “before” responding, or never (“off”).
    #[choice]
    #[live]
    pub read_repair: ReadRepair,
    /// How often a node tries to deliver its hints. 0s disables hinted handoff.
    #[span(300ms, 0s..=600s)]
    pub handoff_interval: Span,
    /// How often a node compares its Merkle trees with another replica's. 0s disables anti-entropy.
    #[span(300ms, 0s..=600s)]
    pub anti_entropy_interval: Span,
    /// How often a node exchanges its membership list with another node, which also shows whether that node is up.
    #[span(300ms, 1ms..=600s)]
    pub gossip_interval: Span,
    /// How long a coordinator waits for a replica before suspecting it and trying a fallback node.
    #[span(150ms, 1ms..=60s)]
    pub replica_timeout: Span,
    /// How long a coordinator waits for a quorum before failing the request.
    #[span(450ms, 1ms..=120s)]
    pub quorum_timeout: Span,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(30ms)]
    pub latency_max: Span,
    /// The distribution of message latencies. “uniform” ranges from latency_min to latency_max. “lnkd-ssd” uses
    /// LinkedIn's measurements on SSDs (Bailis et al. 2012), with each client next to the node that it contacts.
    #[choice]
    pub latency_model: LatencyDistribution,
    #[common(2ms)]
    pub sync_min: Span,
    #[common(8ms)]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    /// The background workload. With “mixed”, clients read, write and delete shared keys. With “probe”, each client
    /// writes its own key and reads it back through another node. With “off”, clients send only the requests that you
    /// enter.
    #[choice]
    pub load: Workload,
    /// The number of keys that the background workload uses.
    #[count(2, 1..=8, "keys")]
    pub keys: u16,
    #[common]
    pub think_time: Span,
    /// With load=probe, how long a client waits after a write is acknowledged before reading it back.
    #[span(0s, 0s..=60s)]
    pub probe_delay: Span,
    #[common(50)]
    pub reads_share: u64,
    /// The share of background requests that are deletions.
    #[count(8, 0..=100, "%")]
    pub deletes_share: u64,
    /// Whether a client that finds siblings in a background read writes back their union.
    #[switch(on)]
    pub reconcile: bool,
    /// How long a client waits for a response before retrying on another node.
    #[span(500ms, 5ms..=60s)]
    pub timeout: Span,
    #[common]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum QuorumMode {
    Sloppy,
    Strict,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum CoordinatorSelection {
    Replica,
    Contacted,
}

/// When a read updates the stale replicas that it finds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum ReadRepair {
    /// After responding to the client (§5).
    After,
    /// Before responding: the response waits until a write quorum has the result.
    Before,
    Off,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum LatencyDistribution {
    Uniform,
    LnkdSsd,
}

/// The requests that clients generate on their own, in addition to those that the user enters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Workload {
    /// Clients read, write and delete shared keys.
    Mixed,
    /// Each client writes its own key and reads it back some time after the acknowledgement.
    Probe,
    /// Clients send only the requests that the user enters.
    Off,
}

/// The bugs that can be injected.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// The store uses R = W = 1 but still claims that reads see every acknowledged write, which requires R + W > N.
    #[breaks("Quorums that do not overlap", FreshReads, FreshReadsWithoutFaults, MonotonicQuorumReads)]
    pub weak_quorum: bool,
    /// The store claims to use a strict quorum, but counts responses from fallback nodes towards R and W.
    #[breaks("Sloppy quorum treated as strict", FreshReads, MonotonicQuorumReads)]
    pub fallbacks_count: bool,
    /// Replicas keep only the write with the highest wall-clock timestamp, as in Cassandra, even if the other write had
    /// seen it. The clocks are trusted to be correct.
    #[breaks(
        "Last write wins by wall clock",
        Durability,
        NoResurrection,
        NoResurrectedReads,
        ReplicaConvergence,
        FreshReads,
        FreshReadsWithoutFaults,
        MonotonicQuorumReads
    )]
    pub last_write_wins: bool,
    /// Stale replicas are never updated, because read repair, hinted handoff and anti-entropy are all disabled.
    #[breaks("No replica repair", ReplicaConvergence, NoResurrectedReads)]
    pub no_repair: bool,
    /// A deletion removes the key without leaving a tombstone, so a stale replica can bring the value back.
    #[breaks(
        "Delete without tombstones",
        NoResurrection,
        NoResurrectedReads,
        ReplicaConvergence,
        Durability,
        FreshReadsWithoutFaults,
        FreshReads,
        MonotonicQuorumReads
    )]
    pub no_tombstones: bool,
    /// The vector clock has a single counter per coordinator, so a write appears to have seen all earlier writes
    /// through the same coordinator.
    #[breaks(
        "Version vectors without dots",
        Durability,
        NoResurrection,
        NoResurrectedReads,
        ReplicaConvergence
    )]
    pub no_dots: bool,
    /// The coordinator assigns each write its version, as in the paper, so a retry becomes a second write.
    #[breaks("Retries treated as new writes", NoResurrectedReads)]
    pub non_idempotent_retries: bool,
    /// Nodes acknowledge and forward writes before syncing them to disk.
    #[breaks("Acknowledge before fsync", Durability, NoResurrection, FreshReads, MonotonicQuorumReads)]
    pub ack_before_fsync: bool,
}

/// The keys that the background workload uses.
const WORKLOAD_KEYS: [&str; 8] = [super::store::DEFAULT_KEY, "x", "y", "z", "a", "b", "c", "d"];

const INTERVAL_MEANING_DISABLED: Span = Span::ZERO;

impl Settings {
    /// Reads the settings from `parameters` and adjusts them for the enabled injected bugs. The adjustments turn on the guarantee
    /// that a bug breaks, or choose a workload that exposes it. For example, `fallbacks_count` selects strict quorums.
    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        let potholes = settings.potholes;
        if potholes.weak_quorum {
            (settings.r, settings.w) = (1, 1);
        }
        if potholes.weak_quorum || potholes.fallbacks_count {
            settings.quorum = QuorumMode::Strict;
        }
        if potholes.last_write_wins {
            settings.conflicts = ConflictResolution::Cassandra;
        }
        if potholes.no_repair {
            settings.read_repair = ReadRepair::Off;
            // Frequent writes repair a key as a side effect, so use enough keys that some stay untouched.
            settings.keys = WORKLOAD_KEYS.len() as u16;
        }
        settings.quorum_timeout = settings.quorum_timeout.max(settings.replica_timeout);
        settings
    }

    /// Returns the network model: one region, with datagram delivery.
    pub fn network_model(&self) -> Network {
        if self.latency_model == LatencyDistribution::LnkdSsd {
            let beside = LinkProfile::lossless(LatencyModel::Fixed(Span::ZERO));
            return Network::full_mesh(LinkProfile::lossless(linkedin_ssd_latency()), beside);
        }
        Network::with_uniform_latency((self.latency_min, self.latency_max))
    }

    /// Returns true if a fallback node's response counts towards R or W.
    pub fn counts_fallbacks_in_quorum(&self) -> bool {
        self.quorum == QuorumMode::Sloppy || self.potholes.fallbacks_count
    }

    /// Returns true if the store promises that every read quorum overlaps every write quorum, which it does if R + W > N. With
    /// the injected bug `weak_quorum`, it makes the promise even though it is false.
    pub fn advertises_quorum_overlap(&self) -> bool {
        self.overlap_relation().iter().all(Relation::holds)
    }

    pub(super) fn overlap_relation(&self) -> Option<Relation> {
        (!self.potholes.weak_quorum).then(|| Relation::above("R + W", self.r + self.w, "N", self.n))
    }

    /// Returns true if a read is guaranteed to reflect every write acknowledged before it, despite faults.
    pub fn guarantees_fresh_reads(&self) -> bool {
        self.quorum == QuorumMode::Strict
            && self.advertises_quorum_overlap()
            && self.keeps_concurrent_writes()
    }

    /// Returns true if a read is guaranteed to reflect every write that an earlier read returned. This requires guaranteed fresh
    /// reads, and read repair before the response.
    pub fn guarantees_monotonic_reads(&self) -> bool {
        self.guarantees_fresh_reads() && self.read_repair == ReadRepair::Before
    }

    /// Returns true if concurrent writes are guaranteed to survive as siblings.
    pub fn keeps_concurrent_writes(&self) -> bool {
        self.conflicts == ConflictResolution::Siblings || self.potholes.last_write_wins
    }

    /// Returns true if overwritten and deleted values are guaranteed never to come back, even under faults. This is false if
    /// tombstones expire, because a node may be down for longer than the grace period. It is also false with Cassandra-style
    /// last-write-wins, where a write retried through another coordinator gets a newer timestamp and beats the write that
    /// replaced it.
    pub fn guarantees_no_resurrection(&self) -> bool {
        self.gc_grace == INTERVAL_MEANING_DISABLED
            && (self.conflicts != ConflictResolution::Cassandra || self.potholes.last_write_wins)
    }

    /// Returns true if replicas are guaranteed to converge, which requires both anti-entropy and handoff.
    pub fn guarantees_convergence(&self) -> bool {
        self.anti_entropy_interval > INTERVAL_MEANING_DISABLED
            && self.handoff_interval > INTERVAL_MEANING_DISABLED
    }

    /// Returns the handoff interval, or `None` if handoff is disabled.
    pub fn handoff_interval(&self) -> Option<Span> {
        (self.handoff_interval > INTERVAL_MEANING_DISABLED && !self.potholes.no_repair)
            .then_some(self.handoff_interval)
    }

    /// Returns the anti-entropy interval, or `None` if anti-entropy is disabled.
    pub fn anti_entropy_interval(&self) -> Option<Span> {
        (self.anti_entropy_interval > INTERVAL_MEANING_DISABLED && !self.potholes.no_repair)
            .then_some(self.anti_entropy_interval)
    }

    /// Returns the maximum message latency, or a practical bound if the distribution is unbounded.
    pub fn max_message_latency(&self) -> Span {
        if self.latency_model == LatencyDistribution::LnkdSsd { Span::millis(10) } else { self.latency_max }
    }

    /// Returns true if the replica timeout and the gossip interval are long enough that a healthy node is never suspected. The
    /// replica timeout must cover a round trip, an fsync at both ends, and other requests' fsyncs queued ahead of them.
    pub fn timeouts_exceed_rtt(&self) -> bool {
        self.timing_relations().iter().all(Relation::holds)
    }

    pub(super) fn timing_relations(&self) -> [Relation; 2] {
        [
            Relation::at_least(
                "replica_timeout",
                self.replica_timeout,
                "a replica's longest response time",
                self.max_replica_round_trip(),
            ),
            Relation::at_least(
                "gossip_interval",
                self.gossip_interval,
                "one exchange of gossip",
                self.max_message_latency() * 2 + self.processing_time * 20,
            ),
        ]
    }

    /// Returns an upper bound on the time that a coordinator waits for a healthy replica's response, including fsyncs and
    /// processing.
    pub fn max_replica_round_trip(&self) -> Span {
        self.max_message_latency() * 2 + (self.sync_max + self.processing_time) * 6
    }

    /// An upper bound on the time until every write is on all its owners after all faults have healed. It allows for a full round
    /// of gossip (membership and liveness), then handoff, then anti-entropy between every pair of owners.
    pub fn max_convergence_time(&self) -> Span {
        let known = u64::from(self.nodes + self.spares);
        let exchange = (self.max_message_latency() + self.sync_max + self.processing_time) * 12;
        self.gossip_interval * known
            + self.handoff_interval * 2
            + self.anti_entropy_interval * known
            + self.quorum_timeout
            + exchange
    }

    /// Returns the background workload's key with this index, wrapping around.
    pub fn workload_key(&self, index: u64) -> &'static str {
        WORKLOAD_KEYS[usize::try_from(index).unwrap_or_default() % WORKLOAD_KEYS.len()]
    }
}

/// Returns the LNKD-SSD latency distribution from table 3 of Bailis et al., “Probabilistically Bounded Staleness for Practical
/// Partial Quorums”, VLDB 2012: 91.22 % Pareto with scale 0.235 ms and shape 10, otherwise exponential with rate 1.66 per ms.
fn linkedin_ssd_latency() -> LatencyModel {
    let pareto = LatencyModel::Pareto { scale: Span::micros(235), shape_milli: 10_000 };
    let exponential = LatencyModel::Exponential { min: Span::ZERO, mean: Span::nanos(602_410) };
    LatencyModel::Mixture([(9_122, pareto), (878, exponential)].into())
}

impl QuorumGuarantees {
    pub fn from_settings(settings: &Settings) -> Self {
        let overlaps = settings.advertises_quorum_overlap() && settings.keeps_concurrent_writes();
        let (fresh, forward) = (settings.guarantees_fresh_reads(), settings.guarantees_monotonic_reads());
        Self { overlaps, fresh, forward }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn settings(set: &[&str]) -> Settings {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        set.iter().for_each(|assignment| parameters.assign(assignment).unwrap());
        Settings::of(&parameters)
    }

    #[test]
    fn a_pothole_enables_the_guarantee_that_it_breaks() {
        let plain = settings(&[]);
        assert!(
            !plain.guarantees_fresh_reads()
                && plain.counts_fallbacks_in_quorum()
                && plain.timeouts_exceed_rtt()
        );
        let weak = settings(&["weak_quorum=on"]);
        assert!(weak.guarantees_fresh_reads() && (weak.r, weak.w) == (1, 1));
        let counted = settings(&["fallbacks_count=on"]);
        assert!(counted.guarantees_fresh_reads() && counted.counts_fallbacks_in_quorum());
        let strict = settings(&["quorum=strict"]);
        assert!(strict.guarantees_fresh_reads() && !strict.counts_fallbacks_in_quorum());
        assert!(!settings(&["quorum=strict", "r=1"]).guarantees_fresh_reads());
        assert!(!settings(&["quorum=strict", "conflicts=newest"]).guarantees_fresh_reads());
        assert!(settings(&["last_write_wins=on"]).keeps_concurrent_writes());
        assert!(settings(&["no_repair=on"]).guarantees_convergence());
        assert!(!settings(&["anti_entropy_interval=0s"]).guarantees_convergence());
    }
}
