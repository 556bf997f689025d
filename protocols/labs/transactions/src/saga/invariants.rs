//! The invariants of a saga (Garcia-Molina and Salem 1987, section 1), and the coverage goals that a sweep
//! must reach.

use super::Fact;
use crate::bank::{ClientFact, RejectionReason};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// When an order finishes, either all of its steps have been applied or every applied step has been compensated.
    /// An order that is reported to its client as failed never completes.
    #[always("atomic")]
    Atomicity,
    /// The total amount of money and the total number of seats never change, counting those held by open orders.
    #[always("conservation")]
    MoneyAndSeatsConserved,
    /// Each step and each compensation takes effect at most once, however often it is retried.
    #[always("a step happens once")]
    StepAppliedAtMostOnce,
    /// No account ever has a negative balance.
    #[always("no account is overdrawn")]
    NoAccountOverdrawn,
    /// Once all faults have healed, every accepted order completes or is compensated within a bounded time.
    #[always("every order ends", after_healing)]
    EveryOrderEnds,
    /// An order charges the account, books the seat and pays the seller.
    #[sometimes("an order is done")]
    SometimesCompletedOrder,
    /// An order fails after at least one step was applied, and that step is compensated.
    #[sometimes("an order is undone")]
    SometimesCompensatedOrder,
    /// An order misses its deadline, so the orchestrator cancels it without knowing whether the current step ran.
    #[sometimes("an order is cancelled", when = Fact::Cancelled { .. })]
    SometimesCancelledOrder,
    /// A compensation overtakes the step that it undoes, so the participant later rejects that step.
    #[sometimes("an undoing overtakes its step", when = Fact::Refused { reason: RejectionReason::Cancelled, .. })]
    SometimesCompensationOvertakesStep,
    /// A participant recognises a retried step by its idempotency key and does not run it again.
    #[sometimes("a step is known by its key", when = Fact::Known { .. })]
    SometimesDuplicateStep,
    /// The orchestrator recognises a client's retry and does not start a second order.
    #[sometimes("a request is known by its number", when = Fact::Recognised { .. })]
    SometimesDuplicateRequest,
    /// The orchestrator restarts and resumes an open order from its saga log.
    #[sometimes("an order survives a crash", when = Fact::Orchestrates { open: 1.., .. })]
    SometimesOrderResumed,
    /// A node restarts without some of the log records that it wrote but had not synced.
    #[sometimes("an unsynced record is lost")]
    SometimesUnsyncedRecordLoss,
    /// A booking fails because the show is sold out, after the account has been charged.
    #[sometimes("a show is sold out", when = Fact::Refused { reason: RejectionReason::SoldOut(_), .. })]
    SometimesSoldOutShow,
    /// An order fails at its first step because the account has insufficient funds.
    #[sometimes("there is not enough money", when = Fact::Refused { reason: RejectionReason::NotEnough(_), .. })]
    SometimesInsufficientFunds,
    /// An audit's total is too low because sagas are not isolated and some money is in transit.
    #[sometimes("an audit misses money")]
    SometimesAuditShortfall,
    /// A client gives up on a request without learning its outcome.
    #[sometimes("a client gives up", when = Fact::Client(ClientFact::GaveUp { .. }))]
    SometimesClientGivesUp,
}
