//! The lab's settings and potholes (injected bugs), and the node IDs and time bounds derived from them.

use super::ChainConfig;
use super::Invariant::{Durability, UpdatePropagation};
use sim::lab::relation::Relation;
use sim::{ActorId, Span};

pub use super::config::Topology;

/// Which replicas serve reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum ReadPolicy {
    /// Any replica, using a version query if its newest version may be uncommitted (Terrace and Freedman 2009).
    Any,
    /// Only the tail or the primary.
    One,
}

/// How many standbys must have a write before the primary acknowledges it to the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum StandbyAckPolicy {
    /// Every standby in the current configuration.
    All,
    /// Any one standby. Without a standby, writes block, as in PostgreSQL.
    One,
    /// Asynchronous replication.
    #[named("none")]
    NoStandby,
    /// Any one standby, or none while there is no standby, like MySQL's semi-synchronous replication.
    SemiSync,
}

/// Which standby the manager promotes in a failover.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum PromotionPolicy {
    /// The live standby that last reported the longest log.
    Newest,
    /// The next standby in the configuration, however far it lags.
    Next,
}

/// The key that a `get` command reads if it names none. It is also the first key of the automatic workload.
pub(crate) const DEFAULT_KEY: &str = "list";

/// The settings of the chain and primary-backup lab: cluster size, replication policies, timing, workload and injected bugs.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of replicas. The manager runs on an extra node.
    #[count(3, 1..=10, "nodes")]
    pub nodes: u16,
    /// The number of clients.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// How writes reach the replicas. With “chain”, each replica passes them to the next. With “primary”, the primary
    /// sends them to all its standbys.
    #[choice]
    pub topology: Topology,
    /// Which replicas serve reads. With “any”, every replica does, as in CRAQ (chain replication with apportioned
    /// queries). With “one”, only the tail or the primary does.
    #[choice]
    #[live]
    pub reads: ReadPolicy,
    /// How many standbys must have a write before the primary acknowledges it. “all” waits for every standby that the
    /// manager has not removed. “one” waits for any one standby, and blocks writes while there is none, as in
    /// PostgreSQL. “none” is asynchronous replication, the default in Redis and PostgreSQL. “semi-sync” waits for one,
    /// but stops waiting once the manager has removed every standby, as MySQL does after a timeout. A chain always
    /// waits for all replicas.
    #[choice]
    #[live]
    pub sync_standbys: StandbyAckPolicy,
    /// Which standby the manager promotes in a failover. “newest” picks the standby that last reported the most writes,
    /// and “next” picks the next one in the configuration.
    #[choice]
    #[live]
    pub promote: PromotionPolicy,
    /// How often servers send heartbeats to the manager and retransmit unacknowledged writes.
    #[span(100ms, 5ms..=60s)]
    pub heartbeat_interval: Span,
    /// How long the manager waits for a heartbeat before removing a server. A replica that cannot reach the manager
    /// stops serving reads a little earlier, when its read lease expires.
    #[span(500ms, 10ms..=600s)]
    pub failure_timeout: Span,
    /// The maximum clock drift that leases allow for, in either direction.
    #[count(100_000, 0..=500_000, "ppm")]
    pub drift_limit: i64,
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
    /// The extra time that the head or primary takes to execute a write, on top of processing_time.
    #[span(0s, 0s..=1s)]
    pub write_time: Span,
    /// The extra time that each other replica takes to apply the result of a write, on top of processing_time.
    #[span(0s, 0s..=1s)]
    pub replay_time: Span,
    /// The extra time that a replica takes to serve a read, on top of processing_time.
    #[span(0s, 0s..=1s)]
    pub read_time: Span,
    #[common]
    pub load: bool,
    /// The number of keys that the background workload uses.
    #[count(1, 1..=8, "keys")]
    pub keys: u16,
    #[common]
    pub think_time: Span,
    #[common(50)]
    pub reads_share: u64,
    /// How long a client waits for a response before retrying on another server.
    #[span(500ms, 5ms..=60s)]
    pub timeout: Span,
    #[common(5s)]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// The head or primary acknowledges a write as soon as it has stored it locally, without waiting for the other
    /// replicas.
    #[breaks("Acknowledge before replicating", "linearizable", Durability)]
    pub ack_before_replication: bool,
    /// The head or primary keeps its data only in memory. If it restarts before the manager notices, it comes back
    /// empty and the other replicas copy its empty state.
    #[breaks("Primary restarts with no data", "linearizable", Durability, UpdatePropagation)]
    pub primary_restarts_empty: bool,
    /// A replica serves its newest version without checking that it is committed.
    #[breaks("Read uncommitted versions", "linearizable")]
    pub read_uncommitted: bool,
    /// A server keeps serving reads after it has been removed or has lost contact with the manager.
    #[breaks("Serve reads without a lease", "linearizable")]
    pub no_read_lease: bool,
    /// Replicas do not check sequence numbers, so they apply a retransmitted write a second time.
    #[breaks("Apply retransmitted writes twice", "linearizable", "progress", UpdatePropagation, Durability)]
    pub no_deduplication: bool,
}

impl Settings {
    /// Returns the IDs of the servers, from `n1` upwards. The manager is not included; it has the next ID.
    pub fn server_ids(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        (1..=self.nodes).map(ActorId::node)
    }

    pub fn manager_id(&self) -> ActorId {
        ActorId::node(self.nodes + 1)
    }

    pub fn initial_config(&self) -> ChainConfig {
        ChainConfig { number: 1, members: self.server_ids().collect(), fresh: None }
    }

    /// Returns true if a write is acknowledged only after every replica has it.
    pub fn waits_for_all_replicas(&self) -> bool {
        self.topology == Topology::Chain || self.sync_standbys == StandbyAckPolicy::All
    }

    /// Whether the primary waits for a standby in a cluster that has none, so that no write is ever acknowledged.
    pub fn lacks_required_standby(&self) -> bool {
        self.topology == Topology::Primary && self.sync_standbys == StandbyAckPolicy::One && self.nodes == 1
    }

    /// Returns how long a read lease lasts on the server's clock, counted from when the server sent its heartbeat. It is shorter
    /// than the manager's failure timeout. The margin ensures that the lease expires first, even if both clocks drift by
    /// `drift_limit` in opposite directions.
    pub fn read_lease_duration(&self) -> Span {
        drift_safe_lease_duration(self.failure_timeout, self.drift_limit)
    }

    /// An upper bound on the time that a server spends on one write or read.
    fn max_server_processing_time(&self) -> Span {
        self.processing_time * 4 + self.write_time.max(self.replay_time).max(self.read_time)
    }

    /// Returns an upper bound on a client's response time without faults. It allows for the request to reach any server, then the
    /// head, and to travel down the chain and back, with an fsync at each hop.
    pub fn max_response_time(&self) -> Span {
        let hops = u64::from(self.nodes) * 2 + 3;
        (self.latency_max + self.sync_max + self.max_server_processing_time()) * hops
            + self.heartbeat_interval
    }

    /// Returns true if these settings let the lab guarantee that requests complete once faults have healed. Heartbeats must renew
    /// leases in time, so that no healthy server is removed. Servers must also keep up with the load, and clients must wait long
    /// enough for a response.
    pub fn can_guarantee_progress(&self) -> bool {
        self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> [Relation; 5] {
        let round = self.latency_max * 2 + self.sync_max * 3 + self.max_server_processing_time() * 4;
        let burst = self.max_server_processing_time() * (u64::from(self.clients + self.nodes) * 4);
        [
            Relation::at_least(
                "the read lease",
                self.read_lease_duration(),
                "two heartbeats plus a round trip",
                self.heartbeat_interval * 2 + round,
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
                "timeout plus the longest response time",
                self.max_response_time() + self.timeout,
            ),
        ]
    }

    /// An upper bound on a client's response time after all faults have healed. It allows for removing failed servers, adding
    /// returning ones one at a time, and the client's retries.
    pub fn max_recovery_time(&self) -> Span {
        let joining =
            (self.heartbeat_interval * 3 + self.latency_max * 6 + self.sync_max * 6) * u64::from(self.nodes);
        self.failure_timeout * 2
            + joining
            + self.max_response_time() * 2
            + self.timeout * 4
            + self.think_time * 2
    }

    pub fn workload_key(&self, index: u64) -> &'static str {
        const WORKLOAD_KEYS: [&str; 8] = [DEFAULT_KEY, "x", "y", "z", "a", "b", "c", "d"];
        WORKLOAD_KEYS[usize::try_from(index).unwrap_or_default() % WORKLOAD_KEYS.len()]
    }
}

/// Returns a lease duration, on the holder's clock, that ends before another node's clock has measured `timeout`, provided that
/// each clock drifts by at most `max_drift_ppm` parts per million.
pub(crate) fn drift_safe_lease_duration(timeout: Span, max_drift_ppm: i64) -> Span {
    let (whole, drift) = (1_000_000u128, u128::from(max_drift_ppm.unsigned_abs()));
    let nanos = u128::from(timeout.0) * (whole - drift) / (whole + drift);
    Span(u64::try_from(nanos).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Parameters;

    #[test]
    fn a_lease_expires_before_the_manager_removes_its_holder() {
        for ppm in ["0", "200", "100000", "500000"] {
            let mut parameters = Parameters::defaults(Settings::PARAMETERS);
            parameters.set("drift_limit", ppm).unwrap();
            let settings = Settings::read(&parameters);
            let drift = settings.drift_limit as f64 / 1e6;
            let lease = settings.read_lease_duration().0 as f64 / (1.0 - drift);
            let removal = settings.failure_timeout.0 as f64 / (1.0 + drift);
            assert!(lease <= removal + 1.0, "{ppm} ppm");
        }
    }
}
