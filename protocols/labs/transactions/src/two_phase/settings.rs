//! The lab's settings, its injectable bugs, and the time bounds derived from them.

use super::Invariant;
use crate::bank::{AccountPlacement, Coins};
use sim::lab::relation::Relation;
use sim::{ActorId, Parameters, Span};

/// The deadlock policy: what a transaction does when it finds an account locked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum DeadlockPolicy {
    /// An older transaction waits and a younger one aborts, so no waits-for cycle can form.
    WaitDie,
    /// The transaction waits until its coordinator times out.
    Timeout,
}

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Number of coordinators, which run transactions for clients.
    #[count(2, 1..=4, "nodes")]
    pub coordinators: u16,
    /// Number of participants. Each participant is a shard that stores some of the accounts.
    #[count(3, 1..=6, "nodes")]
    pub shards: u16,
    /// Number of accounts, spread evenly over the participants.
    #[count(6, 2..=24, "accounts")]
    pub accounts: u8,
    /// Initial balance of each account.
    #[count(100, 0..=100_000, "coins")]
    pub initial_balance: Coins,
    /// Number of clients.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// How long a coordinator waits for the participants to execute a transaction, and then for their votes, before it
    /// aborts.
    #[span(800ms, 5ms..=60s)]
    pub vote_timeout: Span,
    /// How often an in-doubt participant asks for the outcome of a transaction.
    #[span(400ms, 5ms..=60s)]
    pub inquiry_interval: Span,
    /// How long a participant holds a transaction's locks without receiving PREPARE before it aborts the transaction.
    #[span(2s, 5ms..=120s)]
    pub idle_timeout: Span,
    /// How often a coordinator resends COMMIT to participants that have not acknowledged it.
    #[span(400ms, 5ms..=60s)]
    pub resend_interval: Span,
    /// Lets an in-doubt participant ask the other participants for the outcome, as well as the coordinator.
    #[switch(on)]
    pub cooperative: bool,
    /// How deadlocks are handled. With “wait-die”, an older transaction waits for a lock and a younger one aborts. With
    /// “timeout”, every transaction waits until its coordinator times out.
    #[choice]
    pub deadlocks: DeadlockPolicy,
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
    #[common]
    pub load: bool,
    #[common]
    pub think_time: Span,
    /// Share of generated requests that are audits, which read every account.
    #[count(20, 0..=100, "%")]
    pub audits: u64,
    /// Largest amount that a generated transfer moves.
    #[count(40, 1..=100_000, "coins")]
    pub max_amount: u64,
    /// How long a client waits for a response before it retries at the same coordinator.
    #[span(700ms, 5ms..=60s)]
    pub timeout: Span,
    #[common(4s)]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// A participant votes yes before its prepare record is durable.
    #[breaks(
        "Vote yes before fsync",
        Invariant::Atomic,
        Invariant::Conservation,
        Invariant::StrictSerializable,
        Invariant::BindingVotes,
        Invariant::Durability
    )]
    pub vote_before_durable: bool,
    /// An in-doubt participant aborts unilaterally when it receives no decision.
    #[breaks(
        "Abort while in doubt",
        Invariant::Atomic,
        Invariant::Conservation,
        Invariant::StrictSerializable,
        Invariant::BindingVotes,
        Invariant::Durability,
        Invariant::NoOverdraft
    )]
    pub abort_in_doubt: bool,
    /// A coordinator announces a commit before its commit record is durable.
    #[breaks(
        "Announce commit before logging it",
        Invariant::Atomic,
        Invariant::Conservation,
        Invariant::StrictSerializable,
        Invariant::BindingVotes,
        Invariant::Durability
    )]
    pub announce_before_logging: bool,
    /// A coordinator that is still collecting votes answers an inquiry with ABORT. Participants also inquire sooner, to
    /// expose the bug.
    #[breaks(
        "Presume abort while still deciding",
        Invariant::Atomic,
        Invariant::Conservation,
        Invariant::StrictSerializable,
        Invariant::BindingVotes,
        Invariant::Durability
    )]
    pub presume_while_deciding: bool,
    /// A coordinator forgets a transaction as soon as it has sent COMMIT, without waiting for acknowledgements.
    #[breaks(
        "Forget a commit too early",
        Invariant::Atomic,
        Invariant::Conservation,
        Invariant::StrictSerializable,
        Invariant::BindingVotes,
        Invariant::Durability
    )]
    pub forget_before_acks: bool,
    /// A participant acknowledges COMMIT before its own commit record is durable.
    #[breaks(
        "Acknowledge commit before fsync",
        Invariant::Atomic,
        Invariant::Conservation,
        Invariant::StrictSerializable,
        Invariant::BindingVotes,
        Invariant::Durability
    )]
    pub ack_before_durable: bool,
    /// A participant releases its locks when it votes, instead of holding them until it learns the decision.
    #[breaks(
        "Release locks when voting",
        Invariant::Conservation,
        Invariant::StrictSerializable,
        Invariant::NoOverdraft
    )]
    pub unlock_at_vote: bool,
    /// An audit reads accounts without locking them, so it can see half of a transfer.
    #[breaks("Audit without locks", Invariant::StrictSerializable)]
    pub audit_without_locks: bool,
    /// An in-doubt participant commits unilaterally when it receives no decision.
    #[breaks(
        "Commit while in doubt",
        Invariant::Atomic,
        Invariant::Conservation,
        Invariant::StrictSerializable
    )]
    pub commit_in_doubt: bool,
    /// A coordinator answers an inquiry with COMMIT even if it has no durable commit record.
    #[breaks(
        "Answer COMMIT without a record",
        Invariant::Atomic,
        Invariant::Conservation,
        Invariant::StrictSerializable
    )]
    pub commit_without_record: bool,
    /// A restarted coordinator sends no outcome for the transactions that it began before its crash.
    #[breaks("Stay silent after a restart", Invariant::Termination)]
    pub silent_after_restart: bool,
}

impl Settings {
    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        if settings.potholes.presume_while_deciding {
            // An early inquiry reaches the coordinator while it is still collecting votes.
            settings.inquiry_interval = settings.inquiry_interval.min(Span::millis(60));
        }
        settings
    }

    /// Describes which participant stores each account. Participants have the node numbers that follow those of the coordinators.
    pub fn account_placement(&self) -> AccountPlacement {
        let Self { coordinators, shards, accounts, initial_balance, .. } = *self;
        AccountPlacement { first: coordinators + 1, shards, accounts, opening: initial_balance }
    }

    pub fn coordinators(&self) -> impl DoubleEndedIterator<Item = ActorId> + use<> {
        (1..=self.coordinators).map(ActorId::node)
    }

    pub fn is_coordinator(&self, actor: ActorId) -> bool {
        actor.is_node() && actor.number() <= self.coordinators
    }

    /// An upper bound on four message delays and four disk syncs, used as a margin in the lab's progress deadlines. It includes
    /// time spent queued behind requests from every client. It assumes no faults, except for one sync that began while the disk
    /// was 100 times slower.
    pub fn max_message_exchange_time(&self) -> Span {
        let busy = self.processing_time * (4 * u64::from(self.clients) + 4);
        self.latency_max * 4 + self.sync_max * 4 + busy + Span::millis(500).max(self.sync_max * 100)
    }

    /// Whether nodes handle messages faster than they are resent. If not, queues grow and a shard can stay in doubt indefinitely.
    pub fn nodes_can_keep_up(&self) -> bool {
        self.load_relations().iter().all(Relation::holds)
    }

    pub(super) fn load_relations(&self) -> [Relation; 2] {
        let burst = self.processing_time * (8 * u64::from(self.clients) + 8);
        [
            Relation::at_least(
                "inquiry_interval",
                self.inquiry_interval,
                "the time to process a burst of messages",
                burst,
            ),
            Relation::at_least(
                "resend_interval",
                self.resend_interval,
                "the time to process a burst of messages",
                burst,
            ),
        ]
    }

    /// How long a participant may stay in doubt after all faults have healed. It allows for two inquiries,
    /// because the first may reach a coordinator that has not decided yet.
    pub fn max_time_in_doubt(&self) -> Span {
        self.inquiry_interval * 2
            + self.vote_timeout * 2
            + self.resend_interval
            + self.max_message_exchange_time()
    }
}
