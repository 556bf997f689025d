//! The lab's settings, its injectable bugs, and the time bounds derived from them.

use super::Invariant::{Atomic, NoOverdraft};
use crate::bank::Coins;
use crate::household::{Account, WorkloadMix};
use sim::lab::relation::Relation;
use sim::{ActorId, Span};

/// The isolation level.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Isolation {
    /// Every history is equivalent to a serial one (Cahill, Röhm and Fekete 2008).
    Serializable,
    /// Each transaction reads a snapshot, and no two concurrent transactions write the same account (Peng and
    /// Dabek 2010).
    Snapshot,
}

/// Whether a read-only transaction gets a new timestamp or may reuse a recent one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum ReadMode {
    Fresh,
    Stale,
}

/// Whether a worker prewrites and commits a transaction's accounts in parallel or one at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum CommitMode {
    /// In parallel, responding as soon as the primary has committed, as TiDB does.
    Parallel,
    /// Sequentially, responding when all accounts have committed, as in figure 6 of the paper.
    Sequential,
}

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Number of workers, which are stateless nodes that run transactions for clients.
    #[count(2, 1..=6, "nodes")]
    pub workers: u16,
    /// Number of shards, which store the accounts.
    #[count(2, 1..=6, "nodes")]
    pub shards: u16,
    /// Number of clients.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// Number of households (pairs of accounts) in use at a time. When a household runs out of money, clients move on
    /// to the next.
    #[count(1, 1..=8, "households")]
    pub households: u32,
    /// Initial balance of each account. A household has two accounts and may spend their combined balance.
    #[count(100, 0..=100_000, "coins")]
    pub initial_balance: Coins,
    /// The isolation level. “snapshot” is what Percolator and TiDB offer, and allows write skew. “serializable” also aborts
    /// transactions with dangerous read-write conflicts, as PostgreSQL's serializable level does.
    #[choice]
    #[live]
    pub isolation: Isolation,
    /// Which snapshot a read-only transaction uses. With “fresh”, it gets a new timestamp from the oracle and sees
    /// every commit. With “stale”, it saves a round trip by reusing a timestamp that its worker has already seen.
    #[choice]
    #[live]
    pub read_mode: ReadMode,
    /// Maximum age of the timestamp that a stale read may reuse.
    #[span(1s, 1ms..=600s)]
    pub max_staleness: Span,
    /// How a worker contacts the shards. With “parallel”, it sends all requests at once and responds when the primary
    /// has committed, as TiDB does. With “sequential”, it handles one account at a time, as in the Percolator paper.
    #[choice]
    #[live]
    pub commit_mode: CommitMode,
    /// How long a primary lock may be held before other transactions may roll its transaction back.
    #[span(500ms, 10ms..=600s)]
    pub lock_ttl: Span,
    /// How long a worker waits for a response from a shard or the oracle before it resends the request.
    #[span(100ms, 5ms..=60s)]
    pub resend_interval: Span,
    /// How many times a worker attempts a transaction before it reports a conflict to the client.
    #[count(4, 1..=100, "times")]
    pub max_attempts: u64,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(20ms)]
    pub latency_max: Span,
    #[common(2ms)]
    pub sync_min: Span,
    #[common(8ms)]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    #[common(500ms)]
    pub think_time: Span,
    #[common]
    pub reads_share: u64,
    #[common]
    pub timeout: Span,
    #[common(5s)]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// A shard does not record rollbacks, so a delayed prewrite can lock the account again for a transaction that was
    /// rolled back.
    #[breaks(
        "No rollback record",
        Atomic,
        NoOverdraft,
        "strict-serializable",
        "serializable",
        "snapshot-isolation"
    )]
    pub no_rollback_record: bool,
    /// After a restart, the timestamp oracle does not skip to the end of its reserved range, so it can reissue old
    /// timestamps.
    #[breaks(
        "Oracle reissues old timestamps",
        "strict-serializable",
        "serializable",
        "snapshot-isolation",
        Atomic,
        NoOverdraft
    )]
    pub timestamp_regression: bool,
    /// After a conflict, a worker retries its writes without reading the accounts again.
    #[breaks(
        "Retry without re-reading",
        "strict-serializable",
        "serializable",
        "snapshot-isolation",
        NoOverdraft
    )]
    pub blind_retry: bool,
    /// Readers ignore locks and read the previous version, so they can miss a transaction that commits before their
    /// snapshot.
    #[breaks(
        "Readers ignore locks",
        "strict-serializable",
        "serializable",
        "snapshot-isolation",
        NoOverdraft
    )]
    pub ignore_locks: bool,
    /// Read-only and declined transactions do not report their reads to the oracle, which allows the read-only anomaly
    /// (Fekete, O'Neil and O'Neil 2004).
    #[breaks("Read-only transactions are not tracked", "strict-serializable", "serializable")]
    pub untracked_reads: bool,
}

/// The assignment of roles to nodes: the oracle first, then the workers, then the shards.
#[derive(Clone, Copy, Debug)]
pub struct NodeLayout {
    worker_count: u16,
    shard_count: u16,
}

impl NodeLayout {
    pub fn oracle(self) -> ActorId {
        ActorId::node(1)
    }

    pub fn workers(self) -> impl DoubleEndedIterator<Item = ActorId> + use<> {
        (2..2 + self.worker_count).map(ActorId::node)
    }

    pub fn shards(self) -> impl DoubleEndedIterator<Item = ActorId> + use<> {
        (2 + self.worker_count..2 + self.worker_count + self.shard_count).map(ActorId::node)
    }

    pub fn is_worker(self, node: ActorId) -> bool {
        (2..2 + self.worker_count).contains(&node.number())
    }

    /// The shard that stores `account`. Placement is round-robin, so that the two accounts of a household are on different shards
    /// if there are several.
    pub fn shard_of(self, account: Account) -> ActorId {
        let index = account.0 % u32::from(self.shard_count.max(1));
        ActorId::node(2 + self.worker_count + u16::try_from(index).unwrap_or_default())
    }

    pub fn node_count(self) -> u16 {
        1 + self.worker_count + self.shard_count
    }
}

impl Settings {
    pub fn node_layout(&self) -> NodeLayout {
        NodeLayout { worker_count: self.workers, shard_count: self.shards }
    }

    pub fn workload_mix(&self) -> WorkloadMix {
        let Self { clients, households, reads_share, initial_balance, .. } = *self;
        WorkloadMix { clients, households, reads_share, opening: initial_balance }
    }

    /// An estimate of the longest that a request waits in a node's queue: the time to process eight messages per client, plus
    /// four more.
    fn max_queueing_delay(&self) -> Span {
        self.processing_time * (4 + 8 * u64::from(self.clients))
    }

    /// The longest that one attempt at a transaction takes without faults. It is five round trips from the worker (start
    /// timestamp, read, prewrite, commit timestamp, commit), or seven in sequential mode, which prewrites and commits two
    /// accounts one at a time.
    fn max_attempt_duration(&self) -> Span {
        let accounts = if self.commit_mode == CommitMode::Sequential { 2 } else { 1 };
        (self.latency_max * 2 + self.sync_max + self.max_queueing_delay()) * (3 + 2 * accounts)
    }

    /// The longest that a client may have to wait for a response after all faults have healed. It covers the expiry of crashed
    /// workers' locks, retries after conflicts, and a first response that only reports a worker restart. It also allows for one
    /// sync that began during a slow-disk fault and takes 100 times as long.
    pub fn recovery_time_bound(&self) -> Span {
        let lock_cleanup = self.lock_ttl + self.resend_interval * 4;
        let backoff = self.resend_interval * (self.max_attempts * (self.max_attempts - 1) / 2);
        let tries = self.max_attempt_duration() * self.max_attempts + backoff;
        lock_cleanup + tries + self.timeout + self.think_time * 2 + Span::millis(500).max(self.sync_max * 100)
    }

    /// Whether the timeouts are long enough to guarantee progress. Clients must wait out a recovery, and the lock TTL must
    /// outlast one transaction attempt. The resend interval must also be at least four times the worst queueing delay.
    pub fn timeouts_allow_progress(&self) -> bool {
        self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> [Relation; 3] {
        [
            Relation::at_least(
                "client_deadline",
                self.client_deadline,
                "the longest recovery time",
                self.recovery_time_bound(),
            ),
            Relation::at_least("lock_ttl", self.lock_ttl, "the longest attempt", self.max_attempt_duration()),
            Relation::at_least(
                "resend_interval",
                self.resend_interval,
                "four times the queueing delay",
                self.max_queueing_delay() * 4,
            ),
        ]
    }
}
