//! The lab's settings, its injectable bugs, and the time bounds derived from them.

use super::Invariant::*;
use sim::lab::relation::Relation;
use sim::{ActorId, Parameters, Span};

/// How the lock is implemented: by a single lock service, or by a quorum of Redlock nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum LockAlgorithm {
    /// A single node that issues fencing tokens.
    Service,
    /// Five nodes, of which three must agree.
    Redlock,
}

/// What the store checks on each request: a fencing token, a signed token, or nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum StoreTokenCheck {
    Fencing,
    SignedToken,
    Unchecked,
}

/// The settings of a run.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// How the lock is implemented: “service” is a single lock service that issues fencing tokens, and “redlock” needs
    /// three of five independent nodes to agree and issues no tokens.
    #[choice]
    pub lock: LockAlgorithm,
    /// What the store checks on each request: “fencing” checks the fencing token, “signed-token” checks a signed token
    /// (a macaroon) that contains it, and “unchecked” checks nothing. Redlock always runs unchecked.
    #[choice]
    pub store: StoreTokenCheck,
    /// The number of clients that edit the shopping list. With store=signed-token, the last client has read-only
    /// access.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// How long a client's lease on the lock lasts.
    #[span(2s, 10ms..=600s)]
    pub lock_ttl: Span,
    /// How long the lock stays unavailable after a lease expires, so that the old holder's in-flight requests can
    /// drain.
    #[span(0s, 0s..=60s)]
    pub lock_delay: Span,
    /// The lock service logs the lock holder and, after a restart, renews its lease for a full lock_ttl, as etcd does.
    /// If off, the service forgets the holder and grants nothing until any lease must have expired.
    #[switch(off)]
    pub durable_leases: bool,
    /// How long a client takes to edit the shopping list, between reading it and writing it back.
    #[span(100ms, 1ms..=10s)]
    pub edit_time: Span,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(30ms)]
    pub latency_max: Span,
    #[common]
    pub sync_min: Span,
    #[common]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    #[common(150ms)]
    pub think_time: Span,
    #[common(30)]
    pub reads_share: u64,
    #[common(400ms)]
    pub timeout: Span,
    #[common(6s)]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// The store accepts every request without checking its fencing token.
    #[breaks("No fencing tokens", Fencing, "linearizable", "no-lost-write")]
    pub no_fencing: bool,
    /// The store checks the fencing token on writes, but not on reads.
    #[breaks("Fence only writes", Fencing, "linearizable", "no-lost-write")]
    pub unfenced_reads: bool,
    /// The lock service grants the lock to a queued client even if the request is so old that the lease has already
    /// expired.
    #[breaks("Grant an expired lease", NoExpiredGrants)]
    pub grant_after_expiry: bool,
    /// A release from any client frees the lock, even if another client holds it.
    #[breaks("Any client can unlock", OnlyHolderUnlocks, MutualExclusion)]
    pub release_any: bool,
    /// The lock service times leases with its wall clock, which can jump, instead of a monotonic clock.
    #[breaks("Expire leases by wall clock", MutualExclusion)]
    pub expire_by_wall_clock: bool,
    /// The store trusts every client that can reach it and does not verify signed tokens.
    #[breaks("Signed tokens not verified", Authorisation, Fencing, "linearizable", "no-lost-write")]
    pub trust_the_network: bool,
    /// The store verifies a token's signature but ignores its caveats, such as read-only access.
    #[breaks("Ignore token caveats", Authorisation, Fencing, "linearizable", "no-lost-write")]
    pub ignore_caveats: bool,
}

impl Settings {
    /// The node that stores the list.
    pub const STORE_NODE: ActorId = ActorId::node(1);

    /// Reads the settings and resolves conflicts between them. Some bugs need the lock service or a particular token check, so
    /// enabling one overrides the `lock` or `store` setting. Redlock issues no tokens, so choosing it turns off the store's token
    /// check.
    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        let potholes = settings.potholes;
        let of_tokens = potholes.trust_the_network || potholes.ignore_caveats;
        let of_numbers = potholes.no_fencing || potholes.unfenced_reads;
        if of_tokens || of_numbers || potholes.grant_after_expiry || potholes.expire_by_wall_clock {
            settings.lock = LockAlgorithm::Service;
        }
        if of_tokens {
            settings.store = StoreTokenCheck::SignedToken;
        } else if of_numbers {
            settings.store = StoreTokenCheck::Fencing;
        }
        if settings.lock == LockAlgorithm::Redlock {
            settings.store = StoreTokenCheck::Unchecked;
        }
        settings
    }

    /// The nodes that grant the lock.
    pub fn lock_nodes(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        let count = if self.lock == LockAlgorithm::Redlock { 5 } else { 1 };
        (2..2 + count).map(ActorId::node)
    }

    /// The number of lock nodes that must grant a request, which is a majority.
    pub fn lock_quorum_size(&self) -> usize {
        self.lock_nodes().count() / 2 + 1
    }

    /// The client that gets read-only tokens, if there is one.
    pub fn read_only_client(&self) -> Option<ActorId> {
        let has_one = self.store == StoreTokenCheck::SignedToken && self.clients > 1;
        has_one.then(|| ActorId::client(self.clients))
    }

    /// The lease duration that a client assumes, measured from its request. It is slightly less than the TTL,
    /// because the client's clock may be slower than the grantor's.
    pub fn client_lease_duration(&self) -> Span {
        self.lock_ttl - Span(self.lock_ttl.0 / 40)
    }

    /// An upper bound on the time until the store has handled a request, allowing for duplication and
    /// queueing.
    pub fn max_store_request_delay(&self) -> Span {
        self.latency_max * 3 + self.processing_time * (8 * u64::from(self.clients))
    }

    /// Whether the lock's safety depends on timing alone. This is true when the store checks no tokens, because the store then
    /// cannot reject a late write from a previous lock holder.
    pub fn safety_relies_on_timing(&self) -> bool {
        self.store == StoreTokenCheck::Unchecked
    }

    /// An upper bound on one client's turn with the lock. The turn starts when the lock becomes free, so it includes the grant as
    /// well as the client's read, edit and write.
    fn max_lock_hold_time(&self) -> Span {
        self.max_store_request_delay() * 4 + self.sync_max * 3 + self.edit_time
    }

    /// Whether the timeouts guarantee that every client makes progress. A lease must outlast an operation, and the `client_deadline`
    /// timeout must outlast the whole queue for the lock. Always false for Redlock, which has no queue, so an unlucky client can
    /// starve.
    pub fn timeouts_allow_progress(&self) -> bool {
        self.lock == LockAlgorithm::Service && self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> [Relation; 2] {
        let turn = self.max_lock_hold_time();
        let max_wait = turn * (u64::from(self.clients) + 1) + self.max_lock_downtime() + self.timeout * 2;
        [
            Relation::above(
                "the usable part of a lease",
                self.client_lease_duration(),
                "one edit plus timeout",
                turn + self.timeout,
            ),
            Relation::above(
                "client_deadline",
                self.client_deadline,
                "the longest wait for the lock",
                max_wait,
            ),
        ]
    }

    /// Whether leases expire by the wall clock, as Redis keys do.
    pub fn leases_use_wall_clock(&self) -> bool {
        self.lock == LockAlgorithm::Redlock || self.potholes.expire_by_wall_clock
    }

    /// How long the lock stays unavailable after its holder crashes or the service restarts.
    pub fn max_lock_downtime(&self) -> Span {
        self.lock_ttl + self.lock_delay
    }

    /// The longest that a client should have to wait for a response after all faults have healed. It allows for one earlier
    /// request to time out before the next one succeeds.
    pub fn recovery_time_bound(&self) -> Span {
        self.client_deadline * 2 + self.max_lock_downtime() + self.think_time * 2 + Span::secs(1)
    }
}
