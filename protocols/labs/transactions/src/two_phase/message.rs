//! The messages between coordinators and participants (R*, section 2.1), between in-doubt participants
//! (Bernstein et al., section 7.4), and between clients and coordinators.

use super::{ParticipantOperation, TransactionId, WaitDiePriority};
use crate::bank::response::{BankResponse, RejectionReason, format_balances};
use crate::bank::{Account, AccountPlacement, Coins};
use sim::prelude::*;

/// An operation that a client asks the bank to run as one transaction: a transfer or an audit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum BankRequest {
    #[says("{from}→{to} {amount}")]
    Transfer { from: Account, to: Account, amount: Coins },
    /// Read all accounts.
    #[says("audit")]
    Read,
}

impl BankRequest {
    /// An account that the operation refers to but that does not exist, if there is one.
    pub fn unknown_account(self, placement: &AccountPlacement) -> Option<Account> {
        let BankRequest::Transfer { from, to, .. } = self else { return None };
        [from, to].into_iter().find(|account| !placement.has_account(*account))
    }
}

/// A participant's vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display)]
pub enum Vote {
    /// The participant is able to commit, even after a crash, and waits for the decision.
    #[display("yes")]
    Yes,
    /// The participant cannot commit and has aborted.
    #[display("no")]
    No,
    /// The participant only read. It has released its locks and does not need the decision.
    #[display("read-only")]
    ReadOnly,
}

/// The name of an outcome: `commit` or `abort`.
pub(super) fn outcome_name(commit: bool) -> &'static str {
    if commit { "commit" } else { "abort" }
}

#[derive(Clone, Debug, Serialize, sim::Message)]
#[bytes(48)]
pub enum Message {
    /// A client asks a coordinator to run `ask`. A retry has the same `number`. `life` is the coordinator incarnation that the
    /// client expects: after a restart the coordinator refuses to execute an older request, because it may already have rejected
    /// it.
    #[named(ask.kind())]
    #[says("{}", ask.label())]
    #[detail("request {number}: {}", crate::bank::phrases::request_phrase(&ask.label()))]
    #[asks]
    Request { number: u64, life: u32, ask: BankRequest },
    #[says("{}", answer.label())]
    #[detail("response to request {number}: {}", answer.detail())]
    Reply { number: u64, answer: BankResponse },
    /// Asks a participant to lock its accounts and execute the operation `part`. `age` is the wait-die priority. All of this
    /// coordinator's transactions with an ID below `settled` have finished at every participant.
    #[says("{id}: {}", part.label())]
    #[detail("asks the participant to {part} as part of transaction {id}")]
    #[asks]
    Execute { id: TransactionId, age: WaitDiePriority, part: ParticipantOperation, settled: TransactionId },
    /// The participant has executed its operation and holds the locks. `ticket` is a random ID for this execution, which changes
    /// if the participant loses the work and repeats it.
    #[says("executed")]
    #[detail(
        "executed transaction {id} ({})",
        if balances.is_empty() { "no accounts read".to_owned() } else { format_balances(balances) }
    )]
    #[bytes(48 + 12 * u32::try_from(balances.len()).unwrap_or(0))]
    Executed { id: TransactionId, ticket: u64, balances: Arc<[(Account, Coins)]> },
    /// The participant cannot execute its operation for transaction `id`, and holds no locks for the transaction.
    #[says("{}", rejection_label(*reason))]
    #[detail("cannot execute transaction {id} because {}", reason.detail())]
    Rejected { id: TransactionId, reason: RejectionReason },
    /// Asks a participant to vote on transaction `id`. `ticket` is the execution ID that the participant reported in `Worked`,
    /// and `writers` lists the participants that write.
    #[says("PREPARE")]
    #[detail("prepare to commit transaction {id}")]
    #[asks]
    Prepare { id: TransactionId, ticket: u64, writers: Arc<[ActorId]> },
    #[says("VOTE {vote}")]
    #[detail("vote {vote} on transaction {id}")]
    Vote { id: TransactionId, vote: Vote },
    /// Tells a participant the outcome of transaction `id`: COMMIT if `commit` is true, and otherwise ABORT.
    #[named(outcome_name(*commit))]
    #[says("{}", if *commit { "COMMIT" } else { "ABORT" })]
    #[detail("{} transaction {id}", outcome_name(*commit))]
    #[asks]
    Outcome { id: TransactionId, commit: bool },
    /// A participant acknowledges that its commit of transaction `id` is durable. Once all have done so, the coordinator may
    /// forget the transaction.
    #[says("ACK")]
    #[detail("acknowledges the commit of transaction {id}")]
    Ack { id: TransactionId },
    /// An in-doubt participant asks for the outcome.
    #[says("INQUIRY")]
    #[detail("asks for the outcome of transaction {id}")]
    #[asks]
    Inquiry { id: TransactionId },
}

fn rejection_label(reason: RejectionReason) -> &'static str {
    match reason {
        RejectionReason::Held(_) => "lock conflict",
        RejectionReason::NotEnough(_) => "low balance",
        _ => "rejected",
    }
}
