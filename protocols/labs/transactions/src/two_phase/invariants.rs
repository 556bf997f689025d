//! The invariants of atomic commitment (Bernstein et al., section 7.3) and of the bank, and the coverage
//! goals that a sweep must reach.

use super::Fact;
use crate::bank::{ClientFact, RejectionReason};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// No transaction commits at one participant and is aborted or lost at another (Bernstein et al., AC1), or is
    /// reported to its client as failed.
    #[always("atomic")]
    Atomicity,
    /// The money in all accounts, plus committed transfers that are not yet applied, always equals the initial total.
    #[always("conservation")]
    MoneyConserved,
    /// Every audit sees all balances as they were at one instant between its request and its response.
    #[always("strict-serializable")]
    StrictSerializability,
    /// A participant that has voted yes never forgets its vote or aborts unilaterally.
    #[always("a yes is kept")]
    YesVoteIsBinding,
    /// A transfer that was acknowledged to the client is never aborted or lost at any participant.
    #[always("an ok is kept")]
    AcknowledgedCommitIsDurable,
    /// No account ever has a negative balance.
    #[always("no account is overdrawn")]
    NoAccountOverdrawn,
    /// Every lock belongs to a transaction that is active or in doubt at that participant.
    #[always("locks are held by the living")]
    NoOrphanedLocks,
    /// Once all faults have healed, every in-doubt participant learns the outcome within a bounded time (Bernstein et
    /// al., AC5).
    #[always("doubt ends", after_healing)]
    InDoubtResolved,
    /// A coordinator crashes before it decides, leaving the participants that voted yes in doubt.
    #[sometimes("a coordinator goes between the votes and the decision")]
    SometimesCoordinatorCrashUndecided,
    /// A transaction is blocked by a lock that an in-doubt transaction holds.
    #[sometimes("a request waits for an account in doubt", when = Fact::Waits { in_doubt: true, .. })]
    SometimesInDoubtBlocking,
    /// A participant restarts and finds a prepare record with no outcome in its log.
    #[sometimes("doubt survives a crash", when = Fact::Recovered { .. })]
    SometimesInDoubtAfterRestart,
    /// A coordinator restarts and finds a commit in its log that it must announce again.
    #[sometimes("a decision survives a crash", when = Fact::Coordinates { unfinished: 1.., .. })]
    SometimesCommitResend,
    /// A coordinator has no record of a transaction, so it answers an inquiry with ABORT.
    #[sometimes("an abort is presumed", when = Fact::Presumed { .. })]
    SometimesPresumedAbort,
    /// An in-doubt participant learns the outcome from another participant (cooperative termination).
    #[sometimes("a shard hears the outcome from another", when = Fact::Helped { .. })]
    SometimesOutcomeLearnedFromPeer,
    /// A transaction aborts because an older transaction holds, or is waiting for, a lock that it needs.
    #[sometimes("a transaction dies", when = Fact::Died { .. })]
    SometimesWaitDieAbort,
    /// A transaction waits for a lock that another transaction holds.
    #[sometimes("a transaction waits", when = Fact::Waits { .. })]
    SometimesLockWait,
    /// A transfer is rejected because the source account has insufficient funds.
    #[sometimes("there is not enough money", when = Fact::Decided { reason: Some(RejectionReason::NotEnough(_)), .. })]
    SometimesInsufficientFunds,
    /// A participant votes no because it has lost the work that it is asked to prepare.
    #[sometimes("a shard votes no", when = Fact::Decided { reason: Some(RejectionReason::Forgotten(_)), .. })]
    SometimesParticipantVotedNo,
    /// A coordinator recognises a client's retry and does not execute the request again.
    #[sometimes("a retry is recognised", when = Fact::Recognised { .. })]
    SometimesDuplicateRequest,
    /// A node restarts without some of the log records that it wrote but had not synced.
    #[sometimes("an unsynced record is lost")]
    SometimesUnsyncedRecordLoss,
    /// A client gives up on a request without learning its outcome.
    #[sometimes("a client gives up", when = Fact::Client(ClientFact::GaveUp { .. }))]
    SometimesClientGivesUp,
    /// An audit reads every account and returns the balances.
    #[sometimes("an audit succeeds", when = Fact::Read { .. })]
    SometimesSuccessfulAudit,
}
