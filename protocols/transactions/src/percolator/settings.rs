//! The parameters, the mistakes that can be put in, and what follows from them.

use super::invariants::Invariant;
use crate::bank::Coins;
use crate::household::{Account, Habits};
use sim::{ActorId, Span};

/// What transactions beside each other may miss of each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Isolation {
    /// Nothing that could not be so if they came one after another (Cahill, Röhm and Fekete 2008).
    Serializable,
    /// Each reads a snapshot, and no two write the same (Peng and Dabek 2010).
    Snapshot,
}

/// From when a transaction reads that only looks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Looks {
    Fresh,
    Stale,
}

/// How a worker asks several accounts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Pace {
    /// All at once, and it answers as soon as the primary has committed, as TiDB does.
    Together,
    /// One after the other, and it answers when all have committed, as figure 6 of the paper has it.
    OneByOne,
}

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Nodes that run transactions for clients, and keep nothing.
    #[count(2, 1..=6, "nodes")]
    pub workers: u16,
    /// Nodes that keep accounts.
    #[count(2, 1..=6, "nodes")]
    pub shards: u16,
    /// Clients of the bank.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// Households whose accounts clients use at a time; once one has spent its money, the next comes.
    #[count(1, 1..=8, "households")]
    pub households: u32,
    /// What is in each account at first. A household has two, and may spend what both have together.
    #[count(100, 0..=100_000, "coins")]
    pub opening: Coins,
    /// The isolation level. “snapshot” is what Percolator and TiDB offer, and allows write skew. “serializable” also aborts
    /// transactions with dangerous read-write conflicts, as PostgreSQL's serializable level does.
    #[choice]
    #[live]
    pub isolation: Isolation,
    /// Whether who only looks asks for the time, and sees all that is committed; or takes a time that its worker has heard of,
    /// and saves a question.
    #[choice]
    #[live]
    pub looks: Looks,
    /// How old that time may be.
    #[span(1s, 1ms..=600s)]
    pub stale_for: Span,
    /// Whether a worker asks all accounts together, or one by one as the paper prints it.
    #[choice]
    #[live]
    pub pace: Pace,
    /// How long an account may be locked before others take the transaction for dead.
    #[span(500ms, 10ms..=600s)]
    pub patience: Span,
    /// After which a worker asks again for what it has not been answered.
    #[span(100ms, 5ms..=60s)]
    pub resend: Span,
    /// How often a transaction is begun before its client is told that others were in the way.
    #[count(4, 1..=100, "times")]
    pub tries: u64,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(20ms)]
    pub latency_max: Span,
    #[common(2ms)]
    pub sync_min: Span,
    #[common(8ms)]
    pub sync_max: Span,
    #[common]
    pub work: Span,
    #[common]
    pub load: bool,
    #[common(500ms)]
    pub think: Span,
    #[common]
    pub reads_share: u64,
    #[common]
    pub timeout: Span,
    #[common(5s)]
    pub give_up: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The mistakes that can be put in.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// Who rolls a transaction back leaves no word of it: what of it arrives late locks the account once more.
    #[breaks(
        "no record of a rollback",
        Invariant::Atomic,
        Invariant::Covered,
        "strict-serializable",
        "serializable",
        "snapshot-isolation"
    )]
    pub no_rollback_record: bool,
    /// The oracle starts again from where it last was sure to be, and not from where it may have been.
    #[breaks(
        "the oracle goes back in time",
        "strict-serializable",
        "serializable",
        "snapshot-isolation",
        Invariant::Atomic,
        Invariant::Covered
    )]
    pub oracle_goes_back: bool,
    /// A worker that was beaten writes the same once more, and does not look again.
    #[breaks(
        "a retry writes without looking again",
        "strict-serializable",
        "serializable",
        "snapshot-isolation",
        Invariant::Covered
    )]
    pub blind_retry: bool,
    /// Readers take no notice of locks, and see what was there before.
    #[breaks(
        "readers pass by locks",
        "strict-serializable",
        "serializable",
        "snapshot-isolation",
        Invariant::Covered
    )]
    pub ignore_locks: bool,
    /// The oracle is not told what was read by those who only look, or find too little: they change nothing, after all. But what
    /// they saw can be of no order with the others (Fekete, O'Neil and O'Neil 2004).
    #[breaks("those who only look are not counted", "strict-serializable", "serializable")]
    pub missed_reads: bool,
}

/// Who is what: the oracle, then workers, then shards.
#[derive(Clone, Copy, Debug)]
pub struct Nodes {
    workers: u16,
    shards: u16,
}

impl Nodes {
    pub fn oracle(self) -> ActorId {
        ActorId::node(1)
    }

    pub fn workers(self) -> impl DoubleEndedIterator<Item = ActorId> + use<> {
        (2..2 + self.workers).map(ActorId::node)
    }

    pub fn shards(self) -> impl DoubleEndedIterator<Item = ActorId> + use<> {
        (2 + self.workers..2 + self.workers + self.shards).map(ActorId::node)
    }

    pub fn is_worker(self, who: ActorId) -> bool {
        (2..2 + self.workers).contains(&who.number())
    }

    /// Accounts are dealt out, so that those of a household lie on two shards.
    pub fn shard_of(self, account: Account) -> ActorId {
        let place = account.0 % u32::from(self.shards.max(1));
        ActorId::node(2 + self.workers + u16::try_from(place).unwrap_or_default())
    }

    pub fn count(self) -> u16 {
        1 + self.workers + self.shards
    }
}

impl Settings {
    pub fn nodes(&self) -> Nodes {
        Nodes { workers: self.workers, shards: self.shards }
    }

    pub fn habits(&self) -> Habits {
        let Self { clients, households, reads_share, opening, .. } = *self;
        Habits { clients, households, reads_share, opening }
    }

    /// The longest that a node is busy with what all others may ask of it at once.
    fn busy(&self) -> Span {
        self.work * (4 + 8 * u64::from(self.clients))
    }

    /// The longest that a try takes while all is well: five questions of the worker, with their answers.
    fn one_try(&self) -> Span {
        let accounts = if self.pace == Pace::OneByOne { 2 } else { 1 };
        (self.latency_max * 2 + self.sync_max + self.busy()) * (3 + 2 * accounts)
    }

    /// Until a client is answered once all is mended: locks of the dead are in its way, then others who want the same, again
    /// and again; and the first that it hears may be that its worker is new. What a disk had begun while it was a hundred times
    /// as slow takes that long all the same.
    pub fn recovery(&self) -> Span {
        let dead = self.patience + self.resend * 4;
        let pauses = self.resend * (self.tries * (self.tries - 1) / 2);
        let tries = self.one_try() * self.tries + pauses;
        dead + tries + self.timeout + self.think * 2 + Span::millis(500).max(self.sync_max * 100)
    }

    /// Whether a client waits for as long as an answer may take, and locks are not taken away from those who live.
    pub fn is_timely(&self) -> bool {
        self.give_up >= self.recovery() && self.patience >= self.one_try() && self.busy() * 4 <= self.resend
    }
}
