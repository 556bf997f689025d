//! The messages between the orchestrator and participants, and between clients and the orchestrator.

use super::{IdempotencyKey, OrderId, Purchase, TicketShopRequest};
use crate::bank::response::{BankResponse, RejectionReason, format_balances, total_balance};
use crate::bank::{Account, Coins};
use sim::prelude::*;

/// The result of a step or compensation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum StepOutcome {
    /// The step or compensation was applied, or the compensation had nothing to undo.
    #[detail("succeeded")]
    #[named("done")]
    Succeeded,
    /// The step was rejected for the given reason, and changed nothing.
    #[detail("was rejected because {}", describe_rejection(*it))]
    Rejected(RejectionReason),
}

/// Why a participant rejected a step, as a clause.
pub(super) fn describe_rejection(reason: RejectionReason) -> String {
    match reason {
        RejectionReason::Cancelled => "its compensation arrived first".to_owned(),
        _ => reason.detail(),
    }
}

#[derive(Clone, Debug, Serialize, sim::Message)]
#[bytes(48)]
pub enum Message {
    /// A client's request for the operation `ask`. A retry has the same `number`. The orchestrator ignores the incarnation number
    /// `life`.
    #[named(ask.kind())]
    #[says("{}", ask.label())]
    #[detail("request {number}: {}", crate::bank::phrases::request_phrase(&ask.label()))]
    #[asks]
    Request { number: u64, life: u32, ask: TicketShopRequest },
    #[says("{}", answer.label())]
    #[detail("response to request {number}: {}", answer.detail())]
    Reply { number: u64, answer: BankResponse },
    /// Requests a step or compensation. All orders before `settled` have finished.
    #[named(key.short_action_name())]
    #[says("{key}")]
    #[detail("requests {} ({}, price {})", key.describe(), item.describe(), item.price)]
    #[asks]
    Do { key: IdempotencyKey, item: Purchase, settled: OrderId },
    #[named(outcome.kind())]
    #[says("order {} {}", key.order, if *outcome == StepOutcome::Succeeded { "step done" } else { "rejected" })]
    #[detail("{} {}", key.describe(), outcome.detail())]
    Came { key: IdempotencyKey, outcome: StepOutcome },
    /// Acknowledges a result, so that the participant stops resending it.
    #[says("ack {}", key.order)]
    #[detail("acknowledges the result of {}", key.describe())]
    #[routine]
    Ack { key: IdempotencyKey },
    /// Asks a participant for its balances, for audit request `number` from `client`.
    #[says("read balances")]
    #[detail("read every balance for audit request {number} from client {client}")]
    #[asks]
    ReadBalances { client: ActorId, number: u64 },
    #[says("subtotal {}", total_balance(balances))]
    #[detail("balances: {}", if balances.is_empty() { "none".to_owned() } else { format_balances(balances) })]
    #[bytes(48 + 12 * u32::try_from(balances.len()).unwrap_or(0))]
    Balances { client: ActorId, number: u64, balances: Arc<[(Account, Coins)]> },
}
