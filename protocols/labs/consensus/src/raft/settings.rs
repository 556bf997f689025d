//! The lab's settings and potholes, and the values derived from them.

use super::Invariant;
use crate::requests::WorkloadMix;
use sim::{ParameterValue, Parameters, Span};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum ReadMode {
    /// ReadIndex: a majority confirms that the leader still leads (Ongaro 2014, §6.4).
    Index,
    /// The leader answers at once while its lease is valid, because no other leader can have been elected (§6.4.1).
    Lease,
}

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of voting nodes at the start.
    #[count(5, 1..=9, "nodes")]
    pub nodes: u16,
    /// Extra nodes that can be started and added to the cluster later.
    #[count(0, 0..=4, "nodes")]
    pub spares: u16,
    /// The number of clients of the key-value store.
    #[count(2, 0..=12, "clients")]
    pub clients: u16,
    /// The shortest election timeout. With pre-vote or leader stickiness, a node also denies votes for this long after it
    /// hears from a leader.
    #[span(300ms, 5ms..=60s)]
    pub election_min: Span,
    /// The longest election timeout. Each timeout is chosen at random between the minimum and this value.
    #[span(600ms, 5ms..=120s)]
    pub election_max: Span,
    /// How often the leader sends heartbeats to its followers.
    #[span(100ms, 2ms..=60s)]
    pub heartbeat: Span,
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
    /// The maximum number of entries in one AppendEntries message.
    #[count(16, 1..=1000, "entries")]
    pub batch: u64,
    /// The leader replicates new entries immediately instead of waiting for the next heartbeat.
    #[switch(on)]
    pub eager_replication: bool,
    /// The leader sends nothing to its followers, not even heartbeats, while it waits for an fsync. etcd works this way, so a
    /// slow disk on its leader causes elections. When off, the leader keeps sending while it writes.
    #[switch(off)]
    pub blocking_fsync: bool,
    /// A node takes a snapshot after applying this many entries since its last snapshot. 0 disables snapshots.
    #[count(40, 0..=100_000, "entries")]
    pub snapshot_every: u64,
    /// How many entries stay in the log after a snapshot, so that a slightly lagging follower can catch up without the
    /// snapshot.
    #[count(0, 0..=100_000, "entries")]
    pub trailing_logs: u64,
    /// A node checks whether it could win an election before it increments its term.
    #[switch(on)]
    pub prevote: bool,
    /// A candidate requests votes while it is still writing its own vote to disk. It becomes leader only once that vote is
    /// durable.
    #[switch(off)]
    pub parallel_votes: bool,
    /// A leader steps down if it has not heard from a majority for the longest election timeout. Otherwise, a leader that
    /// can send but not receive prevents the election of a new one.
    #[switch(on)]
    #[once(&[(2, ParameterValue::Switch(false))])]
    pub check_quorum: bool,
    /// A node that has recently heard from a leader refuses to vote for other candidates.
    #[switch(on)]
    pub leader_stickiness: bool,
    /// How the leader confirms its leadership before it answers a read: “index” waits for a majority to acknowledge a
    /// heartbeat (ReadIndex), and “lease” relies on a leader lease.
    #[choice]
    pub reads: ReadMode,
    /// The maximum clock drift, fast or slow, that the leader lease allows for.
    #[count(100_000, 0..=500_000, "ppm")]
    pub drift_limit: i64,
    #[common]
    pub load: bool,
    /// The number of keys that the background load uses. With a single key, that key is the shopping list.
    #[count(1, 1..=16, "keys")]
    pub keys: u16,
    #[common]
    pub think_time: Span,
    #[common]
    pub reads_share: u64,
    /// The share of background requests that are compare-and-set operations.
    #[count(15, 0..=100, "%")]
    pub cas_share: u64,
    /// The average time between membership changes, which an operator requests through the first client. 0s disables them.
    #[span(0s, 0s..=600s)]
    pub membership_churn: Span,
    /// How long a client waits for a response before it retries with another node.
    #[span(500ms, 5ms..=60s)]
    pub timeout: Span,
    #[common]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// The leader acknowledges a write as soon as the entry is in its own log, without waiting for a majority.
    #[breaks("Acknowledge before replicating", "linearizable", Invariant::Durability)]
    pub ack_before_majority: bool,
    /// A node keeps its current term and vote only in memory, so it forgets them in a crash.
    #[breaks(
        "Vote not persisted",
        "linearizable",
        "progress",
        Invariant::OneVotePerTerm,
        Invariant::ElectionSafety,
        Invariant::LogMatching,
        Invariant::LeaderCompleteness,
        Invariant::StateMachineSafety,
        Invariant::Durability
    )]
    pub vote_not_persisted: bool,
    /// Nodes acknowledge log entries before the entries are durable on disk.
    #[breaks(
        "Acknowledge before fsync",
        "linearizable",
        Invariant::LeaderCompleteness,
        Invariant::StateMachineSafety,
        Invariant::Durability
    )]
    pub ack_before_fsync: bool,
    /// A leader commits an entry from an earlier term as soon as a majority has it (figure 8 of the Raft paper). To expose
    /// the bug, entries are sent one at a time, with heartbeats.
    #[breaks(
        "Commit old entries by counting replicas",
        "linearizable",
        Invariant::LeaderCompleteness,
        Invariant::StateMachineSafety,
        Invariant::Durability
    )]
    pub commit_old_terms: bool,
    /// A leader answers reads from its local state without confirming that it is still the leader.
    #[breaks("Reads without a leadership check", "linearizable")]
    pub unconfirmed_reads: bool,
    /// The leader serves reads under a lease that relies on the wall clock and leaves no margin for drift. To expose the
    /// bug, the quorum check is off and clients read often.
    #[breaks("Lease ignores clock drift", "linearizable")]
    pub lease_under_drift: bool,
    /// The store does not detect duplicate requests, so a retried request can take effect twice.
    #[breaks("No client sessions", "linearizable")]
    pub no_sessions: bool,
    /// A new leader changes the membership before it has committed an entry in its own term. To expose the bug, an operator
    /// keeps changing the membership, and entries are sent only with heartbeats.
    #[breaks(
        "Membership change too early in a term",
        "linearizable",
        Invariant::ElectionSafety,
        Invariant::LeaderCompleteness,
        Invariant::StateMachineSafety,
        Invariant::Durability
    )]
    pub early_reconfiguration: bool,
    /// A follower deletes everything after prevLogIndex whenever it receives entries, even if no entry conflicts.
    #[breaks(
        "Truncate the log without a conflict",
        "linearizable",
        "progress",
        Invariant::LeaderCompleteness,
        Invariant::StateMachineSafety,
        Invariant::Durability
    )]
    pub always_truncate: bool,
    /// A node votes for a candidate whose log is less up to date than its own.
    #[breaks(
        "Vote without comparing logs",
        "linearizable",
        "progress",
        Invariant::ElectionSafety,
        Invariant::LogMatching,
        Invariant::LeaderCompleteness,
        Invariant::StateMachineSafety,
        Invariant::Durability
    )]
    pub vote_ignores_log: bool,
    /// A node votes for a candidate although it has already voted for another in the same term.
    #[breaks(
        "Vote twice in a term",
        "linearizable",
        "progress",
        Invariant::OneVotePerTerm,
        Invariant::ElectionSafety,
        Invariant::LogMatching,
        Invariant::LeaderCompleteness,
        Invariant::StateMachineSafety,
        Invariant::Durability
    )]
    pub vote_twice: bool,
    /// A node denies its vote unless the candidate's log is strictly more up to date than its own.
    #[breaks("Vote only for a newer log", "progress")]
    pub vote_needs_newer_log: bool,
    /// A follower that receives a request from an older term returns to that term and obeys the request.
    #[breaks(
        "Obey requests from old terms",
        "linearizable",
        "progress",
        Invariant::OneVotePerTerm,
        Invariant::ElectionSafety,
        Invariant::LogMatching,
        Invariant::LeaderCompleteness,
        Invariant::StateMachineSafety,
        Invariant::Durability
    )]
    pub obey_old_terms: bool,
    /// A follower accepts entries without comparing the term of its entry at prevLogIndex.
    #[breaks(
        "Skip the consistency check",
        "linearizable",
        "progress",
        Invariant::ElectionSafety,
        Invariant::LogMatching,
        Invariant::LeaderCompleteness,
        Invariant::StateMachineSafety,
        Invariant::Durability
    )]
    pub skip_consistency_check: bool,
    /// A follower keeps its own entry where the leader sends one from another term.
    #[breaks(
        "Keep conflicting entries",
        "linearizable",
        "progress",
        Invariant::ElectionSafety,
        Invariant::LogMatching,
        Invariant::LeaderCompleteness,
        Invariant::StateMachineSafety,
        Invariant::Durability
    )]
    pub keep_conflicts: bool,
    /// A follower rejects entries unless they begin at the very end of its log.
    #[breaks("Reject overlapping entries", "progress")]
    pub reject_overlap: bool,
    /// The leader commits nothing while an entry from an earlier term is uncommitted, not even entries of its own term.
    #[breaks("Never commit old entries", "progress")]
    pub never_commit_old_terms: bool,
}

impl Settings {
    /// Reads the settings from `parameters`. If a pothole (a deliberate bug) is enabled, overrides any setting that would hide
    /// its effect.
    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        let potholes = settings.potholes;
        if potholes.lease_under_drift {
            settings.reads = ReadMode::Lease;
            // The quorum check uses the monotonic clock, and would depose the leader before the faulty lease does harm.
            settings.check_quorum = false;
            // The bug shows when clients read often and retry quickly.
            settings.think_time = settings.think_time.min(Span::millis(100));
            settings.timeout = settings.timeout.min(Span::millis(300));
            settings.reads_share = settings.reads_share.max(70);
        }
        // A lease is safe only if followers refuse to vote while it lasts.
        settings.leader_stickiness |= settings.reads == ReadMode::Lease;
        if potholes.commit_old_terms {
            settings.batch = 1;
        }
        if potholes.early_reconfiguration {
            settings.membership_churn = settings.membership_churn.max(Span::millis(150));
        }
        // Entries that wait for a heartbeat stay longer on the leader alone, which exposes these bugs.
        settings.eager_replication &= !potholes.commit_old_terms && !potholes.early_reconfiguration;
        settings
    }

    /// The maximum clock drift that the leader lease allows for, in parts per billion.
    pub fn max_drift_ppb(&self) -> i64 {
        self.drift_limit * 1_000
    }

    /// The duration of a lease on the leader's clock, counted from when its heartbeat round was sent. It is the minimum
    /// election timeout, shortened for the worst case in which a follower's clock is as fast and the leader's as slow as
    /// `drift_limit` allows.
    pub fn lease_duration(&self) -> Span {
        if self.potholes.lease_under_drift { self.election_min } else { self.safe_lease_duration() }
    }

    /// The minimum election timeout, less a margin for the largest clock drift.
    pub(super) fn safe_lease_duration(&self) -> Span {
        let (billion, drift) = (1_000_000_000u128, u128::from(self.max_drift_ppb().unsigned_abs()));
        let nanos = u128::from(self.election_min.0) * (billion - drift) / (billion + drift);
        Span(u64::try_from(nanos).unwrap_or_default())
    }

    pub fn workload_mix(&self) -> WorkloadMix {
        WorkloadMix { clients: self.clients, keys: self.keys, reads: self.reads_share, swaps: self.cas_share }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lease_ends_before_anyone_whose_clock_is_within_bounds_may_vote() {
        for ppm in ["0", "200", "50000", "300000"] {
            let mut parameters = Parameters::defaults(Settings::PARAMETERS);
            parameters.set("drift_limit", ppm).unwrap();
            let settings = Settings::of(&parameters);
            let drift = settings.max_drift_ppb() as f64 / 1e9;
            let lease_in_true_time = settings.lease_duration().0 as f64 / (1.0 - drift);
            let timeout_in_true_time = settings.election_min.0 as f64 / (1.0 + drift);
            assert!(lease_in_true_time <= timeout_in_true_time + 1.0, "{ppm} ppm");
        }
    }

    #[test]
    fn the_lease_pothole_turns_on_lease_reads() {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        parameters.assign("lease_under_drift=on").unwrap();
        let settings = Settings::of(&parameters);
        assert_eq!((settings.reads, settings.leader_stickiness), (ReadMode::Lease, true));
        assert_eq!(settings.lease_duration(), settings.election_min);
    }
}
