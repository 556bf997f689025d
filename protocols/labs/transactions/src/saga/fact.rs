//! The events that the orchestrator, participants and clients record. Monitors, timeline bands, measures and
//! lesson conditions all read them.

use super::message::describe_rejection;
use super::order::SagaStep::{BookSeat, ChargeBuyer, PaySeller};
use super::{IdempotencyKey, OrderId, OrderOutcome, Purchase};
use crate::bank::{ClientFact, Coins, RejectionReason};
use sim::kit::ordinal;
use sim::prelude::*;

pub(super) const ORCHESTRATOR_ROLE: Role = Role::new(RoleCategory::Leader, "orchestrator", 0);
pub(super) const PARTICIPANT_ROLE: Role = Role::new(RoleCategory::Follower, "shard", 0);

/// An event that a saga run records in its trace. An event about an order lists the order ID first in its `#[values]`, because
/// duration measurements pair up events by that value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    /// The orchestrator started, with `records` records and `open` unfinished orders in its saga log.
    #[says("orchestrator {me} {}", describe_node_start(*open, *records))]
    #[role(ORCHESTRATOR_ROLE)]
    OrchestratorStarted { open: u64, records: u64 },
    /// A participant started, with `records` records in its log.
    #[says("participant {me} {}", if *records == 0 { "starts with an empty log" } else { "recovers from its log" })]
    #[role(PARTICIPANT_ROLE)]
    ParticipantStarted { records: u64 },
    /// The orchestrator accepted an order.
    #[says("orchestrator {me} accepts order {order} from client {client} ({})", item.describe())]
    #[values(order.0, client, item.to_string())]
    #[matters]
    Begun { order: OrderId, client: ActorId, item: Purchase },
    #[says("orchestrator {me} recognises request {number} from client {client} as a retry")]
    Recognised { client: ActorId, number: u64 },
    /// The orchestrator requested an order's next step or compensation.
    #[says("orchestrator {me} requests {}", key.describe())]
    #[values(key.order.0, key.short_action_name())]
    StepRequested { key: IdempotencyKey },
    #[says("orchestrator {me} cancels order {order} because its deadline passed")]
    #[values(order.0)]
    #[matters]
    Cancelled { order: OrderId },
    #[named(ending.label())]
    #[says("order {order} {}", describe_order_outcome(*ending))]
    #[values(order.0)]
    #[matters]
    Ended { order: OrderId, item: Purchase, ending: OrderOutcome },
    /// A participant applied a step or compensation. `times` counts its applications so far.
    #[says(
        "participant {me} {}{}",
        describe_applied_step(*key, *item),
        if *times > 1 { format!(" a {} time", ordinal(u64::from(*times))) } else { String::new() }
    )]
    #[values(key.order.0, key.short_action_name(), times)]
    #[matters]
    Applied { key: IdempotencyKey, item: Purchase, times: u32 },
    #[says("participant {me} rejects {} because {}", key.describe(), describe_rejection(*reason))]
    #[values(key.order.0, key.short_action_name())]
    #[matters]
    Refused { key: IdempotencyKey, reason: RejectionReason },
    /// A participant received a compensation for a step that it has not applied.
    #[says("participant {me} records {}, although there is nothing to compensate", key.describe())]
    #[values(key.order.0, key.short_action_name())]
    #[matters]
    EmptyCompensation { key: IdempotencyKey },
    /// A participant skipped a duplicate of a step or compensation that it has already applied or rejected.
    #[says("participant {me} recognises the idempotency key of {} and skips the duplicate", key.describe())]
    #[values(key.order.0, key.short_action_name())]
    #[matters]
    Duplicate { key: IdempotencyKey },
    #[says("orchestrator {me} completes client {client}'s audit with a total balance of {total}")]
    Audited { client: ActorId, total: Coins },
    /// The orchestrator's totals changed. `open` counts the unfinished orders, and `undoing` counts those of them that are being
    /// compensated. `on_its_way` is its estimate of the money in transit: the total price of the open orders that are past the
    /// charge step.
    #[says(
        "orchestrator {me} has {} ({undoing} being rolled back) and {on_its_way} coins in transit",
        pluralize(*open, "open order")
    )]
    Orders { open: u64, undoing: u64, on_its_way: Coins },
    #[transparent]
    Client(ClientFact),
}

fn describe_node_start(open_orders: u64, record_count: u64) -> String {
    match (record_count, open_orders) {
        (0, _) => "starts with an empty saga log".to_owned(),
        (_, 0) => "finds no open orders in its saga log".to_owned(),
        _ => format!("recovers {} from its saga log", pluralize(open_orders, "open order")),
    }
}

fn describe_order_outcome(ending: OrderOutcome) -> String {
    match ending {
        OrderOutcome::Completed => "completes".to_owned(),
        OrderOutcome::Undone(reason) => format!("is rolled back because {}", reason.detail()),
    }
}

fn describe_applied_step(key: IdempotencyKey, item: Purchase) -> String {
    let (Purchase { show, account, price }, order) = (item, key.order);
    match (key.step, key.undo) {
        (ChargeBuyer, false) => format!("charges {price} to account “{account}” for order {order}"),
        (ChargeBuyer, true) => format!("refunds {price} to account “{account}” to compensate order {order}"),
        (BookSeat, false) => format!("books a seat at the “{show}” show for order {order}"),
        (BookSeat, true) => format!("releases a seat at the “{show}” show to compensate order {order}"),
        (PaySeller, false) => format!("pays {price} into the seller's account (the till) for order {order}"),
        (PaySeller, true) => format!("applies {}", key.describe()),
    }
}
