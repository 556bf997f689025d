//! The lab's invariants, and the coverage goals that a sweep must reach. The linearizability checker separately verifies, from
//! the clients' reads, that each payment is in the ledger once and that no acknowledged payment is missing.

use super::{Fact, WorkflowOutcome};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// No order is paid for more than once, however often the payment is retried.
    #[always]
    AtMostOncePayment,
    /// Every workflow completes or is dead-lettered within a bounded time after all faults have healed.
    #[always(after_healing, only_claimed)]
    Termination,
    /// A workflow that crashes its workers is dead-lettered and does not block other workflows for long.
    #[always(only_claimed)]
    PoisonIsolation,
    /// When a workflow is replayed, its code calls the same activities, in the same order, as its history records.
    #[always]
    DeterministicReplay,
    /// In the absence of faults, no email is sent twice.
    #[always(only_claimed)]
    NoNeedlessDuplicates,
    /// Every workflow that completes or takes a payment sends each of its emails at least once, even if it is later
    /// dead-lettered or gets stuck.
    #[always]
    AtLeastOnceEmail,
    /// A payment is retried after it has already succeeded, and the payment service deduplicates it by its idempotency
    /// key.
    #[sometimes(when = Fact::Deduplicated { .. })]
    PaymentDeduplicated,
    /// A task is redelivered to a second worker while the first worker is still alive.
    #[sometimes]
    TwoWorkersRunSameActivity,
    /// The workflow service ignores a result because it is no longer waiting for that task.
    #[sometimes(when = Fact::Late { .. })]
    ResultArrivesTooLate,
    /// An email is sent twice, because the email service has no idempotency keys.
    #[sometimes(when = Fact::Mails { times: 2.., .. })]
    EmailSentTwice,
    /// A workflow's timer expires while the workflow service is down.
    #[sometimes(when = Fact::Overdue { .. })]
    TimerOverdue,
    /// An order with a blank address crashes the worker that runs it.
    #[sometimes(when = Fact::Dies { .. })]
    PoisonTaskCrashesWorker,
    /// A workflow is moved to the dead-letter queue.
    #[sometimes(when = Fact::Ends { end: WorkflowOutcome::TaskTimedOut | WorkflowOutcome::ReplayMismatch, .. })]
    WorkflowDeadLettered,
    /// A client gives up on a request without knowing its outcome.
    #[sometimes(when = Fact::GivesUp { .. })]
    ClientGivesUp,
}
