//! The lab's settings, its injectable bugs, and the time bounds derived from them.

use super::Invariant::{Atomic, MonotonicTimestamps, StableSnapshots};
use super::groups::GroupLayout;
use crate::bank::Coins;
use crate::household::WorkloadMix;
use clocks::truetime::TimeInterval;
use sim::environment::clock::InherentClockError;
use sim::lab::relation::Relation;
use sim::prelude::*;

/// Whether a read-only transaction reads at the current time or at a past timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum ReadMode {
    Strong,
    Stale,
}

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Number of Paxos groups. Each group stores some of the accounts.
    #[count(2, 1..=4, "groups")]
    pub groups: u16,
    /// Number of replicas in each group, including its leader.
    #[count(3, 1..=5, "replicas")]
    pub replicas: u16,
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
    /// The largest possible clock error in either direction (ε in the Spanner paper). Each clock is off by an unknown
    /// amount within this bound.
    #[span(50ms, 0s..=10s)]
    pub uncertainty: Span,
    /// Which timestamp a read-only transaction uses. With “strong”, it reads the latest data. With “stale”, it reads at
    /// a past timestamp, which any replica in contact with its leader can serve without waiting.
    #[choice]
    #[live]
    pub read_mode: ReadMode,
    /// How far in the past a stale read's timestamp is.
    #[span(1s, 0s..=600s)]
    #[live]
    pub staleness: Span,
    /// How long a replica refuses to vote for another candidate after hearing from its leader. The lease must be longer
    /// than twice the clock uncertainty.
    #[span(1s, 20ms..=60s)]
    pub lease: Span,
    /// How often a leader sends a heartbeat, which renews its lease and advances the replicas' safe time.
    #[span(50ms, 5ms..=10s)]
    pub heartbeat: Span,
    /// How long a leader waits to hear from a transaction's client before it aborts the transaction and releases its
    /// locks.
    #[span(700ms, 50ms..=600s)]
    pub transaction_timeout: Span,
    #[common]
    pub latency_min: Span,
    #[common]
    pub latency_max: Span,
    #[common]
    pub sync_min: Span,
    #[common]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    #[common(500ms)]
    pub think_time: Span,
    #[common]
    pub reads_share: u64,
    #[common(300ms)]
    pub timeout: Span,
    #[common(8s)]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// A leader acknowledges a commit and releases its locks as soon as the commit is logged, even if its timestamp is
    /// still in the future.
    #[breaks("No commit wait", "strict-serializable")]
    pub no_commit_wait: bool,
    /// TrueTime reports only a tenth of the real clock uncertainty.
    #[breaks(
        "Clock uncertainty is understated",
        "strict-serializable",
        "serializable",
        MonotonicTimestamps,
        StableSnapshots,
        Atomic
    )]
    pub uncertainty_too_small: bool,
    /// A new leader advances the safe time to the start of its lease, although a transaction prepared by an earlier
    /// leader may still commit before that time.
    #[breaks(
        "Safe time ignores prepared transactions",
        "strict-serializable",
        "serializable",
        StableSnapshots
    )]
    pub safe_time_ignores_prepared: bool,
    /// Replicas vote for a new leader before the old leader's lease has expired.
    #[breaks(
        "Election during the old lease",
        "strict-serializable",
        "serializable",
        MonotonicTimestamps,
        StableSnapshots,
        Atomic
    )]
    pub old_lease_ignored: bool,
    /// A leader advances the safe time only when it has a record to log, so reads at an idle group are left waiting.
    #[breaks("Safe time stalls in idle groups", "progress")]
    pub safe_time_stalls: bool,
}

impl Settings {
    pub fn group_layout(&self) -> GroupLayout {
        GroupLayout { groups: self.groups, replicas: self.replicas }
    }

    pub fn workload_mix(&self) -> WorkloadMix {
        let Self { clients, households, reads_share, initial_balance, .. } = *self;
        WorkloadMix { clients, households, reads_share, opening: initial_balance }
    }

    /// The TrueTime interval, `TT.now()`, when the wall clock reads `wall`.
    pub fn truetime_interval(&self, wall: Time) -> TimeInterval {
        let doubt = if self.potholes.uncertainty_too_small {
            Span(self.uncertainty.0 / 10)
        } else {
            self.uncertainty
        };
        TimeInterval { earliest: Time(wall.0.saturating_sub(doubt.0)), latest: wall + doubt }
    }

    /// Returns a random error for an actor's clock, drawn from the random number generator `draw`. The error is a constant offset
    /// within the configured clock uncertainty, with no drift.
    pub fn random_clock_error(&self, draw: &mut KeyedRng) -> InherentClockError {
        let skew = i128::from(draw.random_below(2 * self.uncertainty.0 + 1)) - i128::from(self.uncertainty.0);
        InherentClockError { skew: i64::try_from(skew).unwrap_or_default(), drift: 0 }
    }

    /// An upper bound on how long a message waits for a busy node. It allows for a burst of a few messages from every client,
    /// group and fellow replica.
    fn max_queueing_delay(&self) -> Span {
        self.processing_time * (8 + 4 * u64::from(self.clients + self.groups + self.replicas))
    }

    /// An upper bound on one round trip, including a disk sync and queueing.
    fn max_round_trip(&self) -> Span {
        self.latency_max * 2 + self.sync_max + self.max_queueing_delay()
    }

    /// The longest that a transaction holds its locks without faults: reading, preparing, committing and
    /// commit wait.
    fn max_lock_duration(&self) -> Span {
        self.max_round_trip() * 5 + self.uncertainty * 4 + self.heartbeat
    }

    /// An upper bound on the time for a group to elect a leader that serves requests, after all faults have healed. It includes
    /// the rest of the old leader's lease, during which voters refuse other candidates.
    fn max_election_time(&self) -> Span {
        self.lease + self.uncertainty * 4 + self.heartbeat * 8 + self.max_round_trip() * 4
    }

    /// An upper bound on how long a client waits for a response after all faults have healed. It allows for an election, the
    /// timeout of abandoned locks, and every other client holding the locks once. It also allows for one sync still in progress
    /// from a slow-disk fault, which can take 100 times longer than usual.
    pub fn recovery_time_bound(&self) -> Span {
        let turns = self.max_lock_duration() * (u64::from(self.clients) + 1);
        self.sync_max * 100 + self.max_election_time() + self.transaction_timeout + turns + self.timeout * 2
    }

    /// Whether the configured timeouts are long enough to guarantee progress. For example, a lease must outlast the messages that
    /// renew it, and clients must not give up before the cluster can recover.
    pub fn timeouts_allow_progress(&self) -> bool {
        self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> [Relation; 4] {
        [
            Relation::at_least(
                "client_deadline",
                self.client_deadline,
                "the longest recovery time",
                self.recovery_time_bound(),
            ),
            Relation::at_least(
                "lease",
                self.lease,
                "the time to renew a lease safely",
                self.uncertainty * 4 + self.heartbeat * 3 + self.max_round_trip() * 2,
            ),
            Relation::at_least(
                "heartbeat",
                self.heartbeat,
                "twice the queueing delay",
                self.max_queueing_delay() * 2,
            ),
            Relation::at_least(
                "transaction_timeout",
                self.transaction_timeout,
                "timeout plus two round trips",
                self.timeout + self.max_round_trip() * 2,
            ),
        ]
    }
}
