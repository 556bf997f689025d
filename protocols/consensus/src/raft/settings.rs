//! The parameters, the mistakes that can be put in, and what follows from them.

use super::invariants::Invariant;
use crate::requests::Habits;
use sim::{ParameterValue, Parameters, Span};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Reads {
    /// ReadIndex: a majority confirms that the leader still leads (Ongaro 2014, §6.4).
    Index,
    /// Nobody else can have been elected since a majority was last heard (§6.4.1).
    Lease,
}

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Servers that vote from the start.
    #[count(5, 1..=9, "nodes")]
    pub nodes: u16,
    /// Servers that can be started and added later.
    #[count(0, 0..=4, "nodes")]
    pub spares: u16,
    /// Clients of the key-value store.
    #[count(2, 0..=12, "clients")]
    pub clients: u16,
    /// The shortest election timeout; by prevote and sticky, a node that heard a leader more recently denies votes.
    #[span(300ms, 5ms..=60s)]
    pub election_min: Span,
    /// The longest election timeout; each is drawn anew.
    #[span(600ms, 5ms..=120s)]
    pub election_max: Span,
    /// How often a leader says that it still leads.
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
    pub work: Span,
    /// Entries in one append at most.
    #[count(16, 1..=1000, "entries")]
    pub batch: u64,
    /// A leader sends entries at once, not with the next heartbeat.
    #[switch(on)]
    pub eager: bool,
    /// The leader sends nothing to its followers, not even heartbeats, while it waits for an fsync. etcd works this way, so a
    /// slow disk on its leader causes elections. When off, the leader keeps sending while it writes.
    #[switch(off)]
    pub blocking_fsync: bool,
    /// A node takes a snapshot once it has applied this many entries since the last; 0 is never.
    #[count(40, 0..=100_000, "entries")]
    pub snapshot_every: u64,
    /// Of the entries that a snapshot covers, the newest that stay in the log: a follower that lacks no more than these
    /// needs no snapshot.
    #[count(0, 0..=100_000, "entries")]
    pub trailing: u64,
    /// A candidate asks whether it would win before it enters a new term.
    #[switch(on)]
    pub prevote: bool,
    /// A candidate asks for votes while its own is still being written; it leads once that cannot be forgotten.
    #[switch(off)]
    pub parallel_votes: bool,
    /// A leader that hears no majority for the longest election timeout steps down; else one that is heard and hears nobody
    /// keeps the others from electing another.
    #[switch(on)]
    #[once(&[(2, ParameterValue::Switch(false))])]
    pub check_quorum: bool,
    /// A node that hears a leader denies its vote to others.
    #[switch(on)]
    pub sticky: bool,
    /// How a leader makes sure that it still leads before it answers a read: it asks a majority, or trusts a lease.
    #[choice]
    pub reads: Reads,
    /// How far a clock's rate may be off, either way: the margin that a lease leaves.
    #[count(100_000, 0..=500_000, "ppm")]
    pub drift_limit: i64,
    #[common]
    pub load: bool,
    /// Keys that the clients' own requests use; one is the list.
    #[count(1, 1..=16, "keys")]
    pub keys: u16,
    #[common]
    pub think: Span,
    #[common]
    pub reads_share: u64,
    /// Of the clients' own requests, compare-and-sets.
    #[count(15, 0..=100, "%")]
    pub cas_share: u64,
    /// Between two changes of the members that an operator at the first client orders, on average; 0s is never.
    #[span(0s, 0s..=600s)]
    pub churn: Span,
    /// After which a client without an answer asks another node.
    #[span(500ms, 5ms..=60s)]
    pub timeout: Span,
    #[common]
    pub give_up: Span,
    #[potholes]
    pub potholes: Potholes,
}

#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// The leader says ok once it has the entry itself.
    #[breaks("ok before a majority has it", "linearizable", Invariant::Survives)]
    pub ack_before_majority: bool,
    /// Term and vote are kept in memory only: a crash forgets them.
    #[breaks(
        "vote not persisted",
        "linearizable",
        "progress",
        Invariant::OneVote,
        Invariant::Election,
        Invariant::Matching,
        Invariant::Completeness,
        Invariant::StateMachine,
        Invariant::Survives
    )]
    pub vote_not_persisted: bool,
    /// Entries are acknowledged before they are durable.
    #[breaks(
        "acknowledge before fsync",
        "linearizable",
        Invariant::Completeness,
        Invariant::StateMachine,
        Invariant::Survives
    )]
    pub ack_before_fsync: bool,
    /// A leader commits an older term's entry once a majority has it (figure 8); entries travel one by one, with
    /// heartbeats.
    #[breaks(
        "commit an old term's entry by counting",
        "linearizable",
        Invariant::Completeness,
        Invariant::StateMachine,
        Invariant::Survives
    )]
    pub commit_old_terms: bool,
    /// A leader answers reads from memory without asking anyone.
    #[breaks("reads ask nobody", "linearizable")]
    pub read_without_asking: bool,
    /// Reads by lease, and the lease trusts the wall clock and leaves no margin for its drift; the leader does not check
    /// its quorum, and clients read often.
    #[breaks("lease trusted under clock drift", "linearizable")]
    pub lease_under_drift: bool,
    /// A retry is not recognised: where its request is in the log already, it takes effect again.
    #[breaks("no client sessions", "linearizable")]
    pub no_sessions: bool,
    /// Members may change before the leader has committed an entry of its own term; an operator keeps changing them, and
    /// entries travel with heartbeats.
    #[breaks(
        "members change too early",
        "linearizable",
        Invariant::Election,
        Invariant::Completeness,
        Invariant::StateMachine,
        Invariant::Survives
    )]
    pub unfixed_membership: bool,
    /// An append that matches removes everything after its previous entry.
    #[breaks(
        "a matching prefix truncates",
        "linearizable",
        "progress",
        Invariant::Completeness,
        Invariant::StateMachine,
        Invariant::Survives
    )]
    pub prefix_truncates: bool,
}

impl Settings {
    /// As they are set, and what each pothole needs in order to show.
    pub fn of(parameters: &Parameters) -> Self {
        let mut it = Self::read(parameters);
        let potholes = it.potholes;
        if potholes.lease_under_drift {
            it.reads = Reads::Lease;
            // It goes by the other clock, and would make the leader step down before the false lease does harm.
            it.check_quorum = false;
            // It shows where clients read often and are quick to ask elsewhere.
            it.think = it.think.min(Span::millis(100));
            it.timeout = it.timeout.min(Span::millis(300));
            it.reads_share = it.reads_share.max(70);
        }
        // A lease is a promise of the followers: it needs them to keep it.
        it.sticky |= it.reads == Reads::Lease;
        if potholes.commit_old_terms {
            it.batch = 1;
        }
        if potholes.unfixed_membership {
            it.churn = it.churn.max(Span::millis(150));
        }
        // Entries that wait for a heartbeat make the moments longer in which only the leader has them.
        it.eager &= !potholes.commit_old_terms && !potholes.unfixed_membership;
        it
    }

    /// How far a clock's rate may be off, in parts in 10⁹.
    pub fn drift_ppb(&self) -> i64 {
        self.drift_limit * 1_000
    }

    /// How long a lease lasts by the leader's clock, from when the round that renewed it was sent: the shortest time
    /// in which a follower's clock, as fast as allowed, passes the shortest election timeout, seen on a leader's clock
    /// as slow as allowed.
    pub fn lease(&self) -> Span {
        if self.potholes.lease_under_drift {
            return self.election_min;
        }
        let (whole, drift) = (1_000_000_000u128, u128::from(self.drift_ppb().unsigned_abs()));
        let nanos = u128::from(self.election_min.0) * (whole - drift) / (whole + drift);
        Span(u64::try_from(nanos).unwrap_or_default())
    }

    pub fn habits(&self) -> Habits {
        Habits { clients: self.clients, keys: self.keys, reads: self.reads_share, swaps: self.cas_share }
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
            let drift = settings.drift_ppb() as f64 / 1e9;
            let lease_in_true_time = settings.lease().0 as f64 / (1.0 - drift);
            let timeout_in_true_time = settings.election_min.0 as f64 / (1.0 + drift);
            assert!(lease_in_true_time <= timeout_in_true_time + 1.0, "{ppm} ppm");
        }
    }

    #[test]
    fn the_pothole_of_the_lease_brings_the_lease() {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        parameters.assign("lease_under_drift=on").unwrap();
        let settings = Settings::of(&parameters);
        assert_eq!((settings.reads, settings.sticky), (Reads::Lease, true));
        assert_eq!(settings.lease(), settings.election_min);
    }
}
