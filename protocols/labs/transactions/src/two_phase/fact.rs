//! The events that coordinators, participants and clients record. Monitors, timeline bands, measures and
//! lesson conditions all read them.

use super::message::outcome_name;
use super::{BalanceChange, TransactionId, Vote};
use crate::bank::phrases::request_phrase;
use crate::bank::response::total_balance;
use crate::bank::{Account, ClientFact, Coins, RejectionReason};
use sim::prelude::*;

/// The role that the UI shows for a coordinator, which is drawn as a leader. Its term number (`version`) is always 0, because no
/// coordinator supersedes another.
pub(super) const COORDINATOR_ROLE: Role = Role::new(RoleCategory::Leader, "coordinator", 0);
pub(super) const PARTICIPANT_ROLE: Role = Role::new(RoleCategory::Follower, "shard", 0);

/// Why a participant aborted its part of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum AbortCause {
    /// The participant received ABORT from the given node, which is the coordinator or another participant.
    AbortReceivedFrom(ActorId),
    /// The given peer, which is in doubt, asked for the outcome before this participant had voted.
    InquiryFromPeer(ActorId),
    /// No PREPARE arrived before the idle timeout.
    PrepareTimedOut,
    /// PREPARE referred to an earlier execution of the operation, which the participant has lost, for example in a crash. The
    /// participant has since started the operation again.
    PrepareForLostWork,
    /// The participant timed out while in doubt (the `abort_in_doubt` bug).
    TimedOutInDoubt,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    /// A coordinator started incarnation `life`. Its log holds `unfinished` commits that may not have reached
    /// every participant.
    #[says("coordinator {me} {}", describe_coordinator_start(*life, *unfinished))]
    #[role(COORDINATOR_ROLE)]
    CoordinatorStarted { life: u32, unfinished: u64 },
    /// A participant started, with `records` records in its log and `in_doubt` transactions in doubt.
    #[says("participant {me} {}", describe_participant_start(*records, *in_doubt))]
    #[role(PARTICIPANT_ROLE)]
    ParticipantStarted { records: u64, in_doubt: u64 },
    #[says("coordinator {me} begins transaction {id} for client {client}, to {}", request_phrase(text))]
    #[values(id, client, text)]
    Begun { id: TransactionId, client: ActorId, text: Arc<str>, reads: bool },
    #[says("coordinator {me} recognises request {number} from client {client} as a retry")]
    Recognised { client: ActorId, number: u64 },
    #[says(
        "participant {me} executes its part of transaction {id} {}",
        if *locked { "and holds its locks" } else { "without taking locks" }
    )]
    #[values(id)]
    Executed {
        id: TransactionId,
        #[serde(skip)]
        locked: bool,
    },
    /// A transaction is waiting for a lock. `in_doubt` says whether the holder is in doubt.
    #[says("transaction {id} waits at participant {me} for the lock on account “{account}”, behind \
         transaction {holder}{}", if *in_doubt { ", which is in doubt" } else { "" })]
    #[values(id, account, holder)]
    #[matters]
    Waits { id: TransactionId, account: Account, holder: TransactionId, in_doubt: bool },
    #[says(
        "transaction {id} aborts at participant {me} rather than wait for the older transaction {holder} to \
         finish with account “{account}” (wait-die)"
    )]
    #[matters]
    Died { id: TransactionId, account: Account, holder: TransactionId },
    #[says("coordinator {me} asks the participants to prepare transaction {id}")]
    PrepareSent { id: TransactionId },
    /// A participant voted no or read-only. A yes vote is [`Fact::Prepared`].
    #[says("participant {me} {}", describe_vote(*id, *vote))]
    #[values(id, vote.to_string())]
    Voted { id: TransactionId, vote: Vote },
    /// A participant voted yes, and is in doubt until it learns the outcome.
    #[says(
        "participant {me} votes yes on transaction {id} ({}) and is now in doubt",
        format_changes(changes)
    )]
    #[values(id)]
    Prepared { id: TransactionId, changes: Arc<[BalanceChange]> },
    #[says("coordinator {me} decides to {} transaction {id}{}", outcome_name(*commit), describe_rejection_reason(*reason))]
    #[values(id, outcome_name(*commit))]
    #[matters]
    Decided { id: TransactionId, commit: bool, reason: Option<RejectionReason> },
    /// The decision to commit is durable.
    #[says("coordinator {me}'s commit record for transaction {id} becomes durable")]
    Logged { id: TransactionId },
    #[says("coordinator {me} completes audit {id} with a total balance of {}", total_balance(balances))]
    #[values(id, total_balance(balances))]
    Read { id: TransactionId, balances: Arc<[(Account, Coins)]> },
    #[says(
        "participant {me} commits transaction {id} {}",
        if me == *by { "unilaterally".to_owned() } else { format!("after learning the outcome from {by}") }
    )]
    #[matters]
    Committed { id: TransactionId, by: ActorId },
    #[says("participant {me} aborts transaction {id}{}", describe_abort_cause(*why))]
    #[values(id)]
    Aborted { id: TransactionId, why: AbortCause },
    #[says("coordinator {me} forgets the finished transaction {id}")]
    Forgot { id: TransactionId },
    #[says("participant {me} finds its yes vote on transaction {id} in its log and is in doubt again")]
    #[matters]
    Recovered { id: TransactionId },
    #[says("participant {me} asks for the outcome of transaction {id}")]
    Inquires { id: TransactionId },
    /// The coordinator answered an inquiry with ABORT, because it has no record of the transaction.
    #[says("coordinator {me} presumes that transaction {id} aborted and tells participant {shard}")]
    #[matters]
    Presumed { id: TransactionId, shard: ActorId },
    /// A participant told its in-doubt peer `shard` the outcome of transaction `id`: COMMIT if `commit` is true, and otherwise
    /// ABORT. `over` is true if it inferred ABORT from the transaction having finished, since a commit cannot finish while a peer
    /// is in doubt.
    #[says("participant {me} tells participant {shard} that {}", describe_outcome_inquiry_response(*id, *commit, *over))]
    #[values(id, shard, outcome_name(*commit))]
    #[matters]
    Helped {
        id: TransactionId,
        shard: ActorId,
        commit: bool,
        #[serde(skip)]
        over: bool,
    },
    /// The number of transactions at a participant that are in doubt, and the number waiting for a lock.
    #[says("participant {me} has {} in doubt and {waiting} waiting for a lock", pluralize(*in_doubt, "transaction"))]
    Blocked { in_doubt: u64, waiting: u64 },
    #[transparent]
    Client(ClientFact),
}

fn describe_coordinator_start(incarnation: u32, unacknowledged_commits: u64) -> String {
    let commits = || pluralize(unacknowledged_commits, "transaction");
    match (incarnation, unacknowledged_commits) {
        (1, _) => "starts".to_owned(),
        (_, 0) => format!("restarts as incarnation {incarnation}"),
        _ => format!("restarts as incarnation {incarnation} and must resend COMMIT for {}", commits()),
    }
}

fn describe_participant_start(record_count: u64, in_doubt_count: u64) -> String {
    match (record_count, in_doubt_count) {
        (0, _) => "starts with an empty log".to_owned(),
        (_, 0) => "recovers from its log".to_owned(),
        _ => format!("recovers from its log with {} in doubt", pluralize(in_doubt_count, "transaction")),
    }
}

fn describe_vote(id: TransactionId, vote: Vote) -> String {
    match vote {
        Vote::ReadOnly => format!("votes read-only on transaction {id} and releases its locks"),
        _ => format!("votes {vote} on transaction {id}"),
    }
}

fn describe_rejection_reason(reason: Option<RejectionReason>) -> String {
    reason.map_or_else(String::new, |reason| format!(" because {}", reason.detail()))
}

fn describe_abort_cause(cause: AbortCause) -> String {
    use AbortCause::*;
    match cause {
        AbortReceivedFrom(by) => format!(" after learning the outcome from {by}"),
        InquiryFromPeer(peer) => format!(" because it has not voted and participant {peer} is in doubt"),
        PrepareTimedOut => " because no PREPARE arrived in time".to_owned(),
        PrepareForLostWork => " because it lost the work that it was asked to prepare".to_owned(),
        TimedOutInDoubt => " unilaterally, although it voted yes".to_owned(),
    }
}

fn describe_outcome_inquiry_response(id: TransactionId, commit: bool, is_finished: bool) -> String {
    match (is_finished, commit) {
        (true, _) => format!("transaction {id} has finished, so any participant still in doubt may abort"),
        (_, true) => format!("transaction {id} committed"),
        (_, false) => format!("transaction {id} will never commit"),
    }
}

/// Formats balance changes as a comma-separated list. Each shows the account and its old and new balance, such as `rent 100 →
/// 80`.
pub(super) fn format_changes(changes: &[BalanceChange]) -> String {
    join_with(changes.iter().map(|c| format!("{} {} → {}", c.account, c.before, c.after)), ", ")
}
