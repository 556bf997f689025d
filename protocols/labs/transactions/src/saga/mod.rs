//! Sagas: a sharded ticket shop in which each order is a sequence of local transactions with compensations
//! (Garcia-Molina and Salem 1987, "the paper" below), over at-least-once messaging (Helland 2007).
//!
//! The difficulty is that no message is delivered exactly once. A step may have run although no response
//! arrived, a compensation may overtake its step, and a node may crash between applying a step and reporting
//! it. Every step therefore has an idempotency key ([`order::IdempotencyKey`]) that is logged with it, and every message
//! is resent until it is acknowledged.
//!
//! # Orders (the paper, sections 1, 4 and 5)
//!
//! [`orchestrator::Orchestrator`] runs the [`order::SAGA_STEPS`] in sequence. Until the seat is booked, a failed
//! order uses backward recovery: its steps are compensated in reverse order. After that it uses forward
//! recovery: the last step cannot be rejected, and is retried until it succeeds.
//!
//! # The saga log (the paper, section 4)
//!
//! See [`log::LogRecord`]. After a restart, the orchestrator finds each order's current step in the log and
//! requests it again.
//!
//! # Exactly-once effects
//!
//! These come from at-least-once delivery ([`outbox::Outbox`]) plus deduplication by idempotency key in
//! [`shard::Shard`]. The message and the key are logged in the same entry as the state change. Keys are
//! discarded once the orchestrator reports that all orders below some ID have finished, and a late message is
//! then recognised by its order ID.
//!
//! # No isolation
//!
//! Each step commits and becomes visible at once. An audit can miss money in transit, and a seat that will
//! later be released is unavailable in the meantime. A compensation reverses a step's effect, but others may
//! already have observed it.
//!
//! # Omissions
//!
//! See “Differences” in `card.md`.

mod client;
mod fact;
pub(crate) mod invariants;
mod lab;
pub(crate) mod log;
mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
mod notes;
pub(crate) mod orchestrator;
pub(crate) mod order;
pub(crate) mod outbox;
mod scan;
pub(crate) mod settings;
pub(crate) mod shard;
mod view;
mod whiteboard;

use crate::bank::{Bank, BankCustomer, Client, Fold};
pub use fact::Fact;
use invariants::Invariant;
use log::{AtomicLogWrite, LogRecord, OrderOutcome, OrderStage, OutboxMessage, OutboxPayload, SagaLog};
use message::{Message, StepOutcome};
use orchestrator::Orchestrator;
use order::{IdempotencyKey, OrderId, Purchase, SAGA_STEPS, SagaStep, TheatreShow, TicketShopRequest};
use settings::Settings;
use shard::Shard;
use sim::prelude::*;

/// The saga protocol, applied to seat orders in a sharded ticket shop.
#[derive(Clone, Debug)]
pub struct Saga;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(work, stop_on_disk_failure)]
pub enum Actor {
    /// Accepts orders and drives their steps.
    Orchestrator(Box<Orchestrator>),
    /// A participant, which stores accounts and seats.
    Shard(Box<Shard>),
    Client(Box<Client<Saga>>),
}

impl Actor {
    /// This node's saga log and the number of its records that are durable, or `None` if the actor is a client.
    pub fn log_and_durable_count(&self) -> Option<(&SagaLog, u64)> {
        let outbox = match self {
            Actor::Orchestrator(orchestrator) => orchestrator.outbox(),
            Actor::Shard(shard) => shard.outbox(),
            Actor::Client(_) => return None,
        };
        Some((outbox.log(), outbox.durable_record_count()))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// Resends unacknowledged outbox messages.
    #[shown]
    Relay,
    /// An order's saga deadline has passed.
    #[shown]
    SagaDeadline,
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    without(figures),
    nodes = 1 + settings.shards,
    roles = ["orchestrator"],
    parse_verb = Self::read
)]
impl Protocol for Saga {
    type Durable = SagaLog;
    type Write = AtomicLogWrite;

    fn start(log: &SagaLog, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        let me = context.me();
        if me.is_client() {
            Actor::Client(Box::new(BankCustomer::start(context)))
        } else if me == Settings::ORCHESTRATOR {
            Actor::Orchestrator(Box::new(Orchestrator::start(log, recovery, context)))
        } else {
            Actor::Shard(Box::new(Shard::start(log, recovery, context)))
        }
    }

    fn who(role: &str, _: &Cluster<'_, Self>) -> Option<ActorId> {
        (role == "orchestrator").then_some(Settings::ORCHESTRATOR)
    }
}
