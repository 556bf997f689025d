//! The sentences in which the app explains a node's decisions. Nothing here is part of the algorithm.
//!
//! A sentence is returned as a closure, which runs only when an event is being explained.

use super::coordinator::OpenTransaction;
use super::coordinator::TransactionPhase::{self, Logging};
use super::fact::format_changes;
use super::shard::ParticipantTransaction;
use super::{BalanceChange, Context, ParticipantOperation, Shard, TransactionId, Vote};
use crate::bank::response::format_balances;
use crate::bank::{Account, Coins, RejectionReason};
use sim::prelude::*;

// --- coordinator ---

pub(super) fn recovers(life: u32, unfinished: u64) -> impl FnOnce() -> String {
    move || {
        let commits = pluralize(unfinished, "commit");
        format!("starts incarnation {life} and finds {commits} without an end record in its log")
    }
}

pub(super) fn not_ready() -> impl FnOnce() -> String {
    || "ignores the request because its new incarnation number is not durable yet".to_owned()
}

pub(super) fn stale_request(from: ActorId, number: u64) -> impl FnOnce() -> String {
    move || format!("ignores request {number} because client {from} has already sent a newer request")
}

pub(super) fn duplicate_request(from: ActorId, number: u64) -> impl FnOnce() -> String {
    move || format!("has already seen request {number} from {from}, so it does not run it again")
}

pub(super) fn wrong_incarnation(number: u64, target_incarnation: u32, life: u32) -> impl FnOnce() -> String {
    move || {
        format!(
            "rejects request {number}, which was sent to incarnation {target_incarnation} rather \
             than the current incarnation {life}"
        )
    }
}

pub(super) fn begins(
    id: TransactionId,
    parts: &SortedMap<ActorId, ParticipantOperation>,
) -> impl FnOnce() -> String {
    move || format!("starts transaction {id} and sends its work to {}", join_as_prose_list(parts.keys()))
}

pub(super) fn sends_prepare(id: TransactionId, open: &OpenTransaction) -> impl FnOnce() -> String {
    move || {
        let shards = join_as_prose_list(open.shares.keys());
        format!(
            "sends PREPARE for transaction {id}, because every participant ({shards}) has executed \
             its part"
        )
    }
}

pub(super) fn counts_vote(
    from: ActorId,
    id: TransactionId,
    vote: Vote,
    open: &OpenTransaction,
) -> impl FnOnce() -> String {
    move || {
        let all = open.shares.len();
        let (yes, read) = (open.voters_for(Vote::Yes).count(), open.voters_for(Vote::ReadOnly).count());
        let missing = open.shares.iter().find(|(_, share)| share.vote.is_none() && vote != Vote::No);
        let wait = missing.map_or(String::new(), |(shard, _)| format!(" and waits for {shard}'s vote"));
        format!(
            "counts {from}'s {vote} vote on transaction {id} ({yes} yes and {read} \
             read-only so far, out of {all}){wait}"
        )
    }
}

pub(super) fn finishes_read_only(id: TransactionId) -> impl FnOnce() -> String {
    move || format!("finishes transaction {id} without logging anything, because every vote was read-only")
}

pub(super) fn decides_commit(
    id: TransactionId,
    writers: &[ActorId],
    durable: Option<SyncId>,
) -> impl FnOnce() -> String {
    move || {
        let when = if durable.is_some() { "once" } else { "before" };
        let voters = join_as_prose_list(writers.iter());
        format!(
            "commits transaction {id}, because {voters} voted yes, and sends COMMIT {when} its \
             commit record is durable"
        )
    }
}

pub(super) fn decides_abort(id: TransactionId, why: RejectionReason) -> impl FnOnce() -> String {
    move || format!("aborts and forgets transaction {id}, because {}", why.detail())
}

pub(super) fn forgets_early(id: TransactionId) -> impl FnOnce() -> String {
    move || format!("sends COMMIT once and forgets transaction {id} without waiting for any ACK")
}

pub(super) fn counts_ack(
    from: ActorId,
    id: TransactionId,
    left: &SortedSet<ActorId>,
) -> impl FnOnce() -> String {
    move || {
        let missing = || join_as_prose_list(left.iter());
        match left.is_empty() {
            true => format!("forgets transaction {id}, because {from} sent the last ACK"),
            false => format!("keeps transaction {id}, because it has no ACK from {} yet", missing()),
        }
    }
}

pub(super) fn resends_commit(id: TransactionId, left: &SortedSet<ActorId>) -> impl FnOnce() -> String {
    move || format!("resends COMMIT for transaction {id} to {}", join_as_prose_list(left.iter()))
}

pub(super) fn answers_commit(id: TransactionId) -> impl FnOnce() -> String {
    move || format!("has a durable commit record for transaction {id}, so it answers COMMIT")
}

pub(super) fn withholds_answer(
    from: ActorId,
    id: TransactionId,
    phase: &TransactionPhase,
) -> impl FnOnce() -> String {
    move || {
        if matches!(phase, Logging(_)) {
            return format!("is still logging its commit of transaction {id}, so {from} must wait");
        }
        format!("has not decided transaction {id} yet, so participant {from} must wait")
    }
}

pub(super) fn answers_abort(
    from: ActorId,
    id: TransactionId,
    known: Option<&TransactionPhase>,
) -> impl FnOnce() -> String {
    move || match known {
        None => format!("has no record of transaction {id}, so it answers ABORT to {from}"),
        Some(Logging(_)) => {
            format!("is still logging its commit of transaction {id}, but answers ABORT to {from}")
        }
        Some(_) => format!("has not decided transaction {id} yet, but answers ABORT to {from}"),
    }
}

pub(super) fn guesses_commit(from: ActorId, id: TransactionId) -> impl FnOnce() -> String {
    move || format!("has no durable commit record for transaction {id}, but answers COMMIT to {from}")
}

pub(super) fn stays_silent(from: ActorId, id: TransactionId) -> impl FnOnce() -> String {
    move || format!("does not answer {from}, because it began transaction {id} before its restart")
}

// --- shard ---

pub(super) fn recovers_nothing() -> impl FnOnce() -> String {
    || "finds no pending prepare record in its log, so it has no changes to commit".to_owned()
}

pub(super) fn recovers_in_doubt(id: TransactionId) -> impl FnOnce() -> String {
    move || format!("finds a prepare record but no outcome for transaction {id}, so it takes its locks again")
}

pub(super) fn stale_work(id: TransactionId) -> impl FnOnce() -> String {
    move || format!("ignores a stale message for the finished transaction {id}")
}

pub(super) fn votes_no_unknown(id: TransactionId) -> impl FnOnce() -> String {
    move || format!("votes no because it has no record of transaction {id}")
}

pub(super) fn votes_read_only(id: TransactionId) -> impl FnOnce() -> String {
    move || format!("votes read-only on transaction {id}, because it wrote nothing")
}

pub(super) fn votes_no_lost_work(id: TransactionId) -> impl FnOnce() -> String {
    move || {
        format!(
            "votes no because PREPARE refers to an earlier execution of transaction {id}, which was \
             lost"
        )
    }
}

pub(super) fn votes_yes_early(id: TransactionId) -> impl FnOnce() -> String {
    move || format!("votes yes on transaction {id} before its prepare record is durable")
}

pub(super) fn votes_yes(id: TransactionId) -> impl FnOnce() -> String {
    move || format!("logs a prepare record for transaction {id}, and votes yes once the record is durable")
}

pub(super) fn unlocks_early(id: TransactionId) -> impl FnOnce() -> String {
    move || format!("releases the locks of transaction {id}, although it does not know the outcome")
}

pub(super) fn only_acknowledges(id: TransactionId) -> impl FnOnce() -> String {
    move || format!("has nothing left to commit for transaction {id}, so it only acknowledges")
}

pub(super) fn also_in_doubt(id: TransactionId) -> impl FnOnce() -> String {
    move || format!("cannot answer the inquiry because it is also in doubt about transaction {id}")
}

pub(super) fn aborts_idle(id: TransactionId) -> impl FnOnce() -> String {
    move || format!("aborts transaction {id}, which is safe because it has not voted")
}

pub(super) fn waits_for_lock(
    id: TransactionId,
    account: Account,
    holder: TransactionId,
) -> impl FnOnce() -> String {
    move || {
        format!(
            "makes transaction {id} wait for the lock on account “{account}”, behind transaction \
             {holder}"
        )
    }
}

pub(super) fn dies(id: TransactionId, holder: TransactionId) -> impl FnOnce() -> String {
    move || format!("does not let transaction {id} wait because transaction {holder} is older")
}

pub(super) fn low_balance(
    id: TransactionId,
    account: Account,
    before: Coins,
    amount: Coins,
) -> impl FnOnce() -> String {
    move || {
        format!(
            "rejects transaction {id} because account “{account}” has a balance of {before}, less \
             than the {amount} needed"
        )
    }
}

pub(super) fn takes_released_lock(id: TransactionId, other: TransactionId) -> impl FnOnce() -> String {
    move || {
        format!(
            "lets transaction {id} take a lock that transaction {other} released when it voted yes, \
             although {other} is still in doubt"
        )
    }
}

pub(super) fn executes(
    node: &Shard,
    id: TransactionId,
    part: ParticipantOperation,
    changes: &[BalanceChange],
    locked: bool,
) -> impl FnOnce() -> String {
    move || {
        let how = if locked { "while holding its locks" } else { "without taking locks" };
        let work = match part.is_write() {
            true => format_changes(changes),
            false => format!("reading {}", format_balances(&node.balances().collect::<Vec<_>>())),
        };
        let conflict = node.pending_write(part).map_or(String::new(), |(other, it)| {
            let changes = format_changes(&it.changes);
            format!(", although it has yet to apply the prepared transaction {other} ({changes})")
        });
        format!("executes its part of transaction {id} ({work}) {how}{conflict}")
    }
}

pub(super) fn overwrites(
    id: TransactionId,
    change: &BalanceChange,
    balance: Coins,
) -> impl FnOnce() -> String {
    move || {
        let BalanceChange { account, before, after } = change;
        format!(
            "overwrites the balance of {balance} in account “{account}” with {after}, which \
             transaction {id} computed from the old balance of {before}"
        )
    }
}

pub(super) fn commits<'a>(
    from: ActorId,
    id: TransactionId,
    changes: &'a [BalanceChange],
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<'a> {
    let early = context.settings().potholes.ack_before_durable;
    let is_unilateral = from == context.me();
    move || {
        let when = if early { "before" } else { "once" };
        let changes = format_changes(changes);
        if is_unilateral {
            return format!("has no decision for transaction {id}, but commits it ({changes})");
        }
        format!(
            "commits transaction {id} ({changes}) on COMMIT from {from}, and sends ACK {when} its \
             commit record is durable"
        )
    }
}

pub(super) fn aborts(
    from: ActorId,
    id: TransactionId,
    task: &ParticipantTransaction,
) -> impl FnOnce() -> String {
    move || match task.is_in_doubt() {
        true => format!(
            "aborts transaction {id} and discards its changes ({}), because ABORT from {from} \
             arrives while it is in doubt about the outcome",
            format_changes(&task.changes)
        ),
        false => format!("aborts transaction {id} on ABORT from {from}, and releases its locks"),
    }
}

pub(super) fn aborts_in_doubt(
    id: TransactionId,
    restarted: bool,
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<> {
    let timeout = context.settings().inquiry_interval;
    move || {
        let when = if restarted { "its restart".to_owned() } else { format!("waiting {timeout}") };
        format!("has no decision for transaction {id} after {when} and aborts it, although it voted yes")
    }
}

pub(super) fn inquires(id: TransactionId, context: &Context<'_>) -> impl FnOnce() -> String + use<> {
    let locks = if context.settings().potholes.unlock_at_vote { "" } else { "keeps its locks and " };
    move || format!("voted yes on transaction {id} and has no decision, so it {locks}asks for the outcome")
}

pub(super) fn answers_peer(id: TransactionId, commit: bool, over: bool) -> impl FnOnce() -> String {
    move || match (commit, over) {
        (true, _) => format!("answers that transaction {id} committed"),
        (false, true) => {
            format!("answers that transaction {id} has finished, so any participant still in doubt may abort")
        }
        (false, false) => format!("answers that transaction {id} has not committed here and never will"),
    }
}
