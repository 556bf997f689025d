//! The lab's settings, its injectable bugs, and the time bounds derived from them.

use super::Invariant::*;
use crate::bank::{AccountPlacement, Coins};
use sim::lab::relation::Relation;
use sim::{ActorId, Parameters, Span};

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Number of participants. Each participant is a shard that stores some of the accounts and seats.
    #[count(3, 1..=6, "nodes")]
    pub shards: u16,
    /// Number of accounts, spread evenly over the participants.
    #[count(6, 1..=24, "accounts")]
    pub accounts: u8,
    /// Initial balance of each account.
    #[count(100, 0..=100_000, "coins")]
    pub initial_balance: Coins,
    /// Number of shows, spread evenly over the participants.
    #[count(3, 1..=6, "shows")]
    pub shows: u8,
    /// Number of seats available for each show.
    #[count(12, 0..=10_000, "seats")]
    pub seats: u64,
    /// Price of one seat.
    #[count(15, 1..=10_000, "coins")]
    pub price: Coins,
    /// Number of clients.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// How long an order may take to book its seat before the orchestrator cancels it and compensates its steps.
    #[span(1s, 5ms..=60s)]
    pub saga_deadline: Span,
    /// How often a node resends an unacknowledged message from its outbox.
    #[span(300ms, 5ms..=60s)]
    pub resend_interval: Span,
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
    #[count(15, 0..=100, "%")]
    pub audits: u64,
    #[common(700ms)]
    pub timeout: Span,
    #[common(5s)]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// Participants ignore idempotency keys, so a step that is retried runs twice.
    #[breaks("No idempotency keys", Idempotence, Conservation, NoOverdraft, Atomic)]
    pub no_idempotency_keys: bool,
    /// A compensation's idempotency key is not checked, so a retried compensation refunds the money or releases the seat twice.
    #[breaks("Non-idempotent compensation", Idempotence, Conservation)]
    pub compensate_without_key: bool,
    /// The orchestrator sends each compensation only once and does not retry if it gets no response.
    #[breaks("Compensation is never retried", Termination, "progress")]
    pub no_compensation_retry: bool,
    /// A participant does not record a compensation that arrives before its step, so the late step still runs. Orders
    /// also time out sooner, to expose the bug.
    #[breaks("Early compensation is forgotten", Atomic, Conservation)]
    pub forgets_compensation: bool,
    /// A node sends each message immediately and only once, instead of logging it in an outbox together with the state
    /// change.
    #[breaks(
        "Dual write without an outbox",
        Termination,
        Atomic,
        Conservation,
        Idempotence,
        NoOverdraft,
        "progress"
    )]
    pub dual_write: bool,
}

impl Settings {
    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        if settings.potholes.forgets_compensation {
            // A short deadline cancels orders while a step is in flight, so the compensation sometimes
            // overtakes it.
            settings.saga_deadline = settings.saga_deadline.min(Span::millis(90));
        }
        settings
    }

    /// The node that runs the orchestrator.
    pub const ORCHESTRATOR: ActorId = ActorId::node(1);

    pub fn account_placement(&self) -> AccountPlacement {
        let Self { shards, accounts, initial_balance, .. } = *self;
        AccountPlacement { first: 2, shards, accounts, opening: initial_balance }
    }

    /// The longest that an order may stay open after all faults have healed. It adds up the saga deadline, two resend intervals
    /// for lost messages, and the round trips and disk syncs of the longest sequence of steps. It also allows for one sync that
    /// began during a slow-disk fault and takes 100 times as long.
    pub fn max_order_duration(&self) -> Span {
        self.saga_deadline
            + self.resend_interval * 2
            + (self.latency_max * 2 + self.sync_max * 4) * 5
            + self.sync_max * 100
    }

    /// Whether a node can process a burst of messages for all clients' orders within one resend interval, so that queueing alone
    /// causes no resends.
    pub fn keeps_up_with_resends(&self) -> bool {
        self.load_relations().iter().all(Relation::holds)
    }

    pub(super) fn load_relations(&self) -> [Relation; 1] {
        [Relation::at_least(
            "resend_interval",
            self.resend_interval,
            "the time to process a burst of messages",
            self.processing_time * (8 * u64::from(self.clients) + 8),
        )]
    }
}
