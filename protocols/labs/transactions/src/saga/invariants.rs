//! The invariants of a saga (Garcia-Molina and Salem 1987, section 1), and the coverage goals that a sweep
//! must reach.

use super::Fact;
use crate::bank::{ClientFact, RejectionReason};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// When an order finishes, either all of its steps have been applied or every applied step has been compensated.
    /// An order that is reported to its client as failed never completes.
    #[always]
    Atomic,
    /// The total amount of money and the total number of seats never change, counting those held by open orders.
    #[always]
    Conservation,
    /// Each step and each compensation takes effect at most once, however often it is retried.
    #[always]
    Idempotence,
    /// No account ever has a negative balance.
    #[always]
    NoOverdraft,
    /// Once all faults have healed, every accepted order completes or is compensated within a bounded time.
    #[always(after_healing)]
    Termination,
    /// An order charges the account, books the seat and pays the seller.
    #[sometimes]
    OrderCompleted,
    /// An order fails after at least one step was applied, and that step is compensated.
    #[sometimes]
    OrderCompensated,
    /// An order misses its deadline, so the orchestrator cancels it without knowing whether the current step ran.
    #[sometimes(when = Fact::Cancelled { .. })]
    OrderCancelled,
    /// A compensation overtakes the step that it undoes, so the participant later rejects that step.
    #[sometimes(when = Fact::Refused { reason: RejectionReason::Cancelled, .. })]
    EarlyCompensation,
    /// A participant recognises a retried step by its idempotency key and does not run it again.
    #[sometimes(when = Fact::Duplicate { .. })]
    DuplicateStep,
    /// The orchestrator recognises a client's retry and does not start a second order.
    #[sometimes(when = Fact::Recognised { .. })]
    DuplicateRequest,
    /// The orchestrator restarts and resumes an open order from its saga log.
    #[sometimes(when = Fact::OrchestratorStarted { open: 1.., .. })]
    OpenOrderSurvivesCrash,
    /// A node restarts without some of the log records that it wrote but had not synced.
    #[sometimes]
    UnsyncedLogRecordLost,
    /// A booking fails because the show is sold out, after the account has been charged.
    #[sometimes(when = Fact::Refused { reason: RejectionReason::SoldOut(_), .. })]
    ShowSellsOut,
    /// An order fails at its first step because the account has insufficient funds.
    #[sometimes(when = Fact::Refused { reason: RejectionReason::NotEnough(_), .. })]
    InsufficientFunds,
    /// An audit's total is too low because sagas are not isolated and some money is in transit.
    #[sometimes]
    AuditMissesMoneyInTransit,
    /// A client gives up on a request without learning its outcome.
    #[sometimes(when = Fact::Client(ClientFact::GaveUp { .. }))]
    ClientGivesUp,
}
