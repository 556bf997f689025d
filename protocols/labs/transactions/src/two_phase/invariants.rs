//! The invariants of atomic commitment (Bernstein et al., section 7.3) and of the bank, and the coverage
//! goals that a sweep must reach.

use super::Fact;
use crate::bank::{ClientFact, RejectionReason};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// No transaction commits at one participant and is aborted or lost at another (Bernstein et al., AC1), or is
    /// reported to its client as failed.
    #[always]
    Atomic,
    /// The money in all accounts, plus committed transfers that are not yet applied, always equals the initial total.
    #[always]
    Conservation,
    /// Every audit sees all balances as they were at one instant between its request and its response.
    #[always]
    StrictSerializable,
    /// A participant that has voted yes never forgets its vote or aborts unilaterally.
    #[always]
    BindingVotes,
    /// A transfer that was acknowledged to the client is never aborted or lost at any participant.
    #[always]
    Durability,
    /// No account ever has a negative balance.
    #[always]
    NoOverdraft,
    /// Every lock belongs to a transaction that is active or in doubt at that participant.
    #[always]
    NoOrphanedLocks,
    /// Once all faults have healed, every in-doubt participant learns the outcome within a bounded time (Bernstein et
    /// al., AC5).
    #[always(after_healing)]
    Termination,
    /// A coordinator crashes before it decides, leaving the participants that voted yes in doubt.
    #[sometimes]
    CrashBeforeDecision,
    /// A transaction is blocked by a lock that an in-doubt transaction holds.
    #[sometimes(when = Fact::Waits { in_doubt: true, .. })]
    Blocking,
    /// A participant restarts and finds a prepare record with no outcome in its log.
    #[sometimes(when = Fact::Recovered { .. })]
    InDoubtRecovery,
    /// A coordinator restarts and finds a commit in its log that it must announce again.
    #[sometimes(when = Fact::CoordinatorStarted { unfinished: 1.., .. })]
    DecisionRecovery,
    /// A coordinator has no record of a transaction, so it answers an inquiry with ABORT.
    #[sometimes(when = Fact::Presumed { .. })]
    PresumedAbort,
    /// An in-doubt participant learns the outcome from another participant (cooperative termination).
    #[sometimes(when = Fact::Helped { .. })]
    CooperativeTermination,
    /// A transaction aborts because an older transaction holds, or is waiting for, a lock that it needs.
    #[sometimes(when = Fact::Died { .. })]
    WaitDieAbort,
    /// A transaction waits for a lock that another transaction holds.
    #[sometimes(when = Fact::Waits { .. })]
    LockWait,
    /// A transfer is rejected because the source account has insufficient funds.
    #[sometimes(when = Fact::Decided { reason: Some(RejectionReason::NotEnough(_)), .. })]
    InsufficientFunds,
    /// A participant votes no because it has lost the work that it is asked to prepare.
    #[sometimes(when = Fact::Decided { reason: Some(RejectionReason::Forgotten(_)), .. })]
    VoteNo,
    /// A coordinator recognises a client's retry and does not execute the request again.
    #[sometimes(when = Fact::Recognised { .. })]
    RetryRecognised,
    /// A node restarts without some of the log records that it wrote but had not synced.
    #[sometimes]
    UnsyncedLogRecordLost,
    /// A client gives up on a request without learning its outcome.
    #[sometimes(when = Fact::Client(ClientFact::GaveUp { .. }))]
    ClientGivesUp,
    /// An audit reads every account and returns the balances.
    #[sometimes(when = Fact::Read { .. })]
    AuditSucceeds,
}
