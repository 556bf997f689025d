//! The parameters, the mistakes that can be put in, and what follows from them.

use super::invariants::Invariant;
use sim::{ActorId, Parameters, Span};

/// Who gives the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Locks {
    /// One node, which numbers its grants.
    Service,
    /// Five nodes, of which three must agree.
    Redlock,
}

/// What the store wants to see.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Checks {
    Numbers,
    Token,
    Blind,
}

/// A lab run's parameters.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Who gives the lock: one service that numbers its grants; or five nodes of which three must agree, and which know no
    /// numbers.
    #[choice]
    pub lock: Locks,
    /// What the store wants to see of whoever comes: the number of its lock, a signed token that has it, or nothing. With
    /// Redlock there is nothing to see.
    #[choice]
    pub store: Checks,
    /// Clients who change the list. Where the store wants tokens, the last of them is a guest, who may only read.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// For how long the lock is given.
    #[span(2s, 10ms..=600s)]
    pub ttl: Span,
    /// For how long nobody gets the lock after it ran out, so that what its holder has sent can still arrive.
    #[span(0s, 0s..=60s)]
    pub lock_delay: Span,
    /// The lock service logs who holds the lock, and after a restart renews that lease for a full ttl, as etcd does. If off, it
    /// forgets the holder and grants nothing until any lease must have expired.
    #[switch(off)]
    pub durable_leases: bool,
    /// What a client needs to change the list, between reading it and writing it back.
    #[span(100ms, 1ms..=10s)]
    pub edit: Span,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(30ms)]
    pub latency_max: Span,
    #[common]
    pub sync_min: Span,
    #[common]
    pub sync_max: Span,
    #[common]
    pub work: Span,
    #[common]
    pub load: bool,
    #[common(150ms)]
    pub think: Span,
    #[common(30)]
    pub reads_share: u64,
    #[common(400ms)]
    pub timeout: Span,
    #[common(6s)]
    pub give_up: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The mistakes that can be put in.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// The store takes whatever comes, and compares no numbers.
    #[breaks("no fencing numbers", Invariant::NewestWins, "linearizable", "no-lost-write")]
    pub no_numbers: bool,
    /// The store compares numbers where somebody writes, and shows the list to anybody.
    #[breaks("only writes are checked", Invariant::NewestWins, "linearizable", "no-lost-write")]
    pub reads_unchecked: bool,
    /// Who waits gets the lock when its turn comes, though it asked so long ago that the lock is over.
    #[breaks("granted after it ran out in the queue", Invariant::GrantsLive)]
    pub grant_after_expiry: bool,
    /// Whoever says that it is done frees the lock, also somebody else's.
    #[breaks("anybody may free the lock", Invariant::HolderFrees, Invariant::LeaseLasts)]
    pub release_any: bool,
    /// The lock runs out by a wall clock, which may be set.
    #[breaks("expires by a wall clock", Invariant::LeaseLasts)]
    pub expire_by_wall_clock: bool,
    /// Whoever reaches the store may do everything there: no token is looked at.
    #[breaks(
        "whoever is in the network is trusted",
        Invariant::WithinToken,
        Invariant::NewestWins,
        "linearizable",
        "no-lost-write"
    )]
    pub trust_the_network: bool,
    /// The store sees that a token is genuine, and does not read what it is for.
    #[breaks(
        "signature checked, caveats unread",
        Invariant::WithinToken,
        Invariant::NewestWins,
        "linearizable",
        "no-lost-write"
    )]
    pub caveats_unread: bool,
}

impl Settings {
    /// Who keeps the list.
    pub const STORE: ActorId = ActorId::node(1);

    /// As they are set; but each mistake has the promise that it breaks, and Redlock's holders have nothing to show.
    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        let Potholes { no_numbers, reads_unchecked, grant_after_expiry, expire_by_wall_clock, .. } =
            settings.potholes;
        let of_tokens = settings.potholes.trust_the_network || settings.potholes.caveats_unread;
        let of_numbers = no_numbers || reads_unchecked;
        if of_tokens || of_numbers || grant_after_expiry || expire_by_wall_clock {
            settings.lock = Locks::Service;
        }
        if of_tokens {
            settings.store = Checks::Token;
        } else if of_numbers {
            settings.store = Checks::Numbers;
        }
        if settings.lock == Locks::Redlock {
            settings.store = Checks::Blind;
        }
        settings
    }

    /// Who gives the lock.
    pub fn lockers(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        let count = if self.lock == Locks::Redlock { 5 } else { 1 };
        (2..2 + count).map(ActorId::node)
    }

    /// How many of them must have given it: most.
    pub fn needed(&self) -> usize {
        self.lockers().count() / 2 + 1
    }

    /// Who may only read.
    pub fn guest(&self) -> Option<ActorId> {
        let has_one = self.store == Checks::Token && self.clients > 1;
        has_one.then(|| ActorId::client(self.clients))
    }

    /// For how long a client believes that it has the lock, from when it asked: a little less than it was given, for its
    /// clock may be slower than that of whoever gave it.
    pub fn believed(&self) -> Span {
        self.ttl - Span(self.ttl.0 / 40)
    }

    /// What a message to the store may take until it is done: its way, doubled perhaps, and what waits there before it.
    pub fn way(&self) -> Span {
        self.latency_max * 3 + self.work * (8 * u64::from(self.clients))
    }

    /// Whether nothing but the time keeps two holders apart.
    pub fn relies_on_time(&self) -> bool {
        self.store == Checks::Blind
    }

    /// From when the lock is free until its next holder is done.
    fn turn(&self) -> Span {
        self.way() * 4 + self.sync_max * 3 + self.edit
    }

    /// Whether the lock lasts for as long as a client needs it, and clients wait until all before them had their turn.
    /// Redlock has no queue: who asks at the wrong moments may do so for ever.
    pub fn is_patient(&self) -> bool {
        self.lock == Locks::Service
            && self.believed() > self.turn() + self.timeout
            && self.give_up > self.turn() * (u64::from(self.clients) + 1) + self.closed() + self.timeout * 2
    }

    /// Whether the lock runs out by a wall clock, as Redis' keys do.
    pub fn expires_by_wall(&self) -> bool {
        self.lock == Locks::Redlock || self.potholes.expire_by_wall_clock
    }

    /// For how long nobody gets the lock after a holder has vanished, or the service was away.
    pub fn closed(&self) -> Span {
        self.ttl + self.lock_delay
    }

    /// Until an answer comes once all is mended: what was begun before may be given up, what is asked then is answered.
    pub fn recovery(&self) -> Span {
        self.give_up * 2 + self.closed() + self.think * 2 + Span::secs(1)
    }
}
