//! The lab's invariants, and the coverage goals that a sweep must reach. The linearizability checker separately verifies, from
//! the clients' reads, that each payment is in the ledger once and that no acknowledged payment is missing.

use super::{Fact, WorkflowOutcome};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// No order is paid for more than once, however often the payment is retried.
    #[always("paid once")]
    PaidAtMostOnce,
    /// Every workflow completes or is dead-lettered within a bounded time after all faults have healed.
    #[always("every job ends", after_healing, only_claimed)]
    EveryWorkflowEnds,
    /// A workflow that crashes its workers is dead-lettered and does not block other workflows for long.
    #[always("others go on", only_claimed)]
    PoisonJobIsolated,
    /// When a workflow is replayed, its code calls the same activities, in the same order, as its history records.
    #[always("replay agrees")]
    ReplayMatchesHistory,
    /// In the absence of faults, no email is sent twice.
    #[always("no repeat without a fault", only_claimed)]
    NoDuplicateEmailIfNoFault,
    /// Every workflow that completes or takes a payment sends each of its emails at least once, even if it is later
    /// dead-lettered or gets stuck.
    #[always("mailed at least once")]
    EmailedAtLeastOnce,
    /// A payment is retried after it has already succeeded, and the payment service deduplicates it by its idempotency
    /// key.
    #[sometimes("a payment is tried again", when = Fact::Knows { .. })]
    SometimesPaymentDedup,
    /// A task is redelivered to a second worker while the first worker is still alive.
    #[sometimes("two workers do the same step")]
    SometimesTaskOnTwoWorkers,
    /// The workflow service ignores a result because it is no longer waiting for that task.
    #[sometimes("an answer comes too late", when = Fact::Late { .. })]
    SometimesLateResultIgnored,
    /// An email is sent twice, because the email service has no idempotency keys.
    #[sometimes("a mail is sent twice", when = Fact::Mails { times: 2.., .. })]
    SometimesDuplicateEmail,
    /// A workflow's timer expires while the workflow service is down.
    #[sometimes("a timer is overdue", when = Fact::Overdue { .. })]
    SometimesOverdueTimer,
    /// An order with a blank address crashes the worker that runs it.
    #[sometimes("a job kills a worker", when = Fact::Dies { .. })]
    SometimesPoisonJobCrash,
    /// A workflow is moved to the dead-letter queue.
    #[sometimes("a job is set aside", when = Fact::Ends { end: WorkflowOutcome::TaskTimedOut | WorkflowOutcome::ReplayMismatch, .. })]
    SometimesDeadLetter,
    /// A client gives up on a request without knowing its outcome.
    #[sometimes("a client gives up", when = Fact::GivesUp { .. })]
    SometimesClientGivesUp,
}
