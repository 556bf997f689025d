//! The parameters, the mistakes that can be put in, and what follows from them.

use super::invariants::Invariant;
use crate::bank::{Branches, Coins};
use sim::{ActorId, Parameters, Span};

/// What a transaction does that finds an account locked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Deadlocks {
    /// An older one waits, a younger one dies: nobody ever waits in a circle.
    WaitDie,
    /// It waits until its coordinator has waited long enough.
    TimeOut,
}

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Nodes that carry out transactions for clients.
    #[count(2, 1..=4, "nodes")]
    pub coordinators: u16,
    /// Nodes that keep accounts.
    #[count(3, 1..=6, "nodes")]
    pub shards: u16,
    /// Accounts, dealt out to the shards.
    #[count(6, 2..=24, "accounts")]
    pub accounts: u8,
    /// What is in each account at the start.
    #[count(100, 0..=100_000, "coins")]
    pub opening: Coins,
    /// Clients of the bank.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// How long a coordinator waits for everybody's work, and then for everybody's vote, before it aborts.
    #[span(800ms, 5ms..=60s)]
    pub decide: Span,
    /// How long a shard in doubt waits for the decision before it asks, and asks again.
    #[span(400ms, 5ms..=60s)]
    pub ask: Span,
    /// How long a shard keeps locks for work that nobody asks it to prepare.
    #[span(2s, 5ms..=120s)]
    pub idle: Span,
    /// After how long a coordinator tells of a commit again, until it is acknowledged.
    #[span(400ms, 5ms..=60s)]
    pub resend: Span,
    /// A shard in doubt asks the other shards too, not only the coordinator.
    #[switch(on)]
    pub cooperative: bool,
    /// At a locked account: the older transaction waits and the younger one dies, or all wait until time is up.
    #[choice]
    pub deadlocks: Deadlocks,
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
    #[common]
    pub load: bool,
    #[common]
    pub think: Span,
    /// Of the clients' own requests, audits: all accounts are read.
    #[count(20, 0..=100, "%")]
    pub audits: u64,
    /// The most that a client moves at once.
    #[count(40, 1..=100_000, "coins")]
    pub amount: u64,
    /// After which a client without an answer asks its coordinator again.
    #[span(700ms, 5ms..=60s)]
    pub timeout: Span,
    #[common(4s)]
    pub give_up: Span,
    #[potholes]
    pub potholes: Potholes,
}

#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// A shard says yes before its prepare record is durable.
    #[breaks(
        "yes before it is on disk",
        Invariant::Atomic,
        Invariant::Conservation,
        Invariant::Strict,
        Invariant::Yes,
        Invariant::Ok
    )]
    pub vote_before_durable: bool,
    /// A shard that has said yes and hears nothing aborts by itself.
    #[breaks(
        "abort while in doubt",
        Invariant::Atomic,
        Invariant::Conservation,
        Invariant::Strict,
        Invariant::Yes,
        Invariant::Ok,
        Invariant::Overdrawn
    )]
    pub abort_in_doubt: bool,
    /// A coordinator tells of a commit before its own record of it is durable.
    #[breaks(
        "tell before it is logged",
        Invariant::Atomic,
        Invariant::Conservation,
        Invariant::Strict,
        Invariant::Yes,
        Invariant::Ok
    )]
    pub tell_before_logging: bool,
    /// A coordinator that is asked while it still counts votes answers “aborted”; shards ask early.
    #[breaks(
        "“aborted” while still deciding",
        Invariant::Atomic,
        Invariant::Conservation,
        Invariant::Strict,
        Invariant::Yes,
        Invariant::Ok
    )]
    pub presume_while_deciding: bool,
    /// A coordinator forgets a commit once it has told of it, acknowledged or not.
    #[breaks(
        "forget before all have heard",
        Invariant::Atomic,
        Invariant::Conservation,
        Invariant::Strict,
        Invariant::Yes,
        Invariant::Ok
    )]
    pub forget_before_acks: bool,
    /// A shard acknowledges a commit before its own record of it is durable.
    #[breaks(
        "acknowledged before it is on disk",
        Invariant::Atomic,
        Invariant::Conservation,
        Invariant::Strict,
        Invariant::Yes,
        Invariant::Ok
    )]
    pub ack_before_durable: bool,
    /// A shard lets go of its locks when it votes, not when it knows the decision.
    #[breaks("locks let go with the vote", Invariant::Conservation, Invariant::Strict, Invariant::Overdrawn)]
    pub unlock_at_vote: bool,
    /// An audit reads each account as it is, locked or not.
    #[breaks("an audit takes no locks", Invariant::Strict)]
    pub audit_without_locks: bool,
}

impl Settings {
    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        if settings.potholes.presume_while_deciding {
            // Who asks early finds the coordinator still counting.
            settings.ask = settings.ask.min(Span::millis(60));
        }
        settings
    }

    /// The first nodes coordinate, those after them keep accounts.
    pub fn branches(&self) -> Branches {
        let Self { coordinators, shards, accounts, opening, .. } = *self;
        Branches { first: coordinators + 1, shards, accounts, opening }
    }

    pub fn coordinators(&self) -> impl DoubleEndedIterator<Item = ActorId> + use<> {
        (1..=self.coordinators).map(ActorId::node)
    }

    pub fn is_coordinator(&self, who: ActorId) -> bool {
        who.is_node() && who.number() <= self.coordinators
    }

    /// The longest that an exchange of a few messages and syncs takes where nothing is broken, and each node has something
    /// to do for every client first. What a disk had begun while it was a hundred times as slow takes that long all the same.
    pub fn exchange(&self) -> Span {
        let busy = self.work * (4 * u64::from(self.clients) + 4);
        self.latency_max * 4 + self.sync_max * 4 + busy + Span::millis(500).max(self.sync_max * 100)
    }

    /// Whether nodes handle messages faster than they are resent. If not, queues grow and a shard can stay in doubt indefinitely.
    pub fn keeps_up(&self) -> bool {
        self.work * (8 * u64::from(self.clients) + 8) <= self.ask.min(self.resend)
    }

    /// How long after all is mended a shard may still be in doubt: it asks, is answered, and once more, for the first
    /// question may meet a coordinator that has not decided.
    pub fn doubt(&self) -> Span {
        self.ask * 2 + self.decide * 2 + self.resend + self.exchange()
    }
}
