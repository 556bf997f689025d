//! A timeline of each account's balance, the holders of its lock, and the transactions that queue for it.

use super::lock_history::{Claim, LockHistory, Status, Write};
use super::{balance_of, colour_of};
use crate::bank::{Account, Coins};
use crate::two_phase::TwoPhaseCommit;
use crate::two_phase::locks::LockMode;
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, PendingSeriesColour, Plain, SeriesColour, Violation};

pub(super) const ID: &str = "locks";

/// The kinds of lane, of which a scene may choose some.
const ALL_LANES: &str = "balance,lock,result";
const USUAL_LENGTH: Span = Span::secs(1);
const MAX_ACCOUNTS: usize = 6;
/// The maximum number of claims, of reads and of writes that are drawn for one account.
const MAX_ITEMS: usize = 12;

pub(super) fn panel(
    cluster: &Cluster<'_, TwoPhaseCommit>,
    past: &TraceSoFar<'_>,
    history: &LockHistory,
) -> Panel {
    let placement = cluster.settings.account_placement();
    let shows_all_reads = past.subject("reads") == Some("all");
    let chosen_lanes = past.subject("lanes").unwrap_or(ALL_LANES);
    let shows = |kind: &str| chosen_lanes.split(',').any(|chosen| chosen == kind);
    let (start, end) = past.timeline_window(USUAL_LENGTH);
    let period = (start, end.min(past.now()));
    let mut lanes = Swimlanes::new((start, end));

    // The latest balances run on into the margin, where their labels have room.
    let balances_end = end.min(past.now() + Span(end.since(start).0 / 8));
    for account in placement.accounts().take(MAX_ACCOUNTS) {
        if shows("balance") {
            lanes.lanes.push(balance_lane(cluster, history, account, (start, balances_end), shows_all_reads));
        }
        if shows("lock") {
            lanes.lanes.push(lock_lane(history, account, placement.shard_of(account), period));
        }
    }
    if shows("result") {
        lanes.lanes.push(result_lane(history, start, placement.total_money()));
    }

    Panel::new("Locks over time", Diagram::Lanes(lanes))
        .with_id(ID)
        .with_subject("lanes", &chosen_lanes)
        .with_subject("reads", &if shows_all_reads { "all" } else { "audits" })
}

fn balance_lane(
    cluster: &Cluster<'_, TwoPhaseCommit>,
    history: &LockHistory,
    account: Account,
    period: (Time, Time),
    shows_all_reads: bool,
) -> Lane {
    let node = cluster.settings.account_placement().shard_of(account);
    let writes = Vec::from_iter(history.writes.iter().filter(|write| write.change.account == account));
    let first_balance =
        writes.first().map_or_else(|| balance_of(cluster, account), |write| write.change.before);
    let mut lane = Lane::new(DiagramItem::new(&format!("{account}\nbalance"), Plain).selecting(node));
    add_balances(&mut lane, &writes, first_balance, period);

    let reads =
        history.reads.iter().rev().filter(|read| read.account == account && read.moment.0 >= period.0);
    for read in reads.filter(|read| shows_all_reads || history.is_audit(read.id)).take(MAX_ITEMS) {
        let (at, event) = read.moment;
        let latest = writes.iter().rfind(|write| write.moment.1 <= event);
        let balance = latest.map_or(first_balance, |write| write.change.after);
        let remark = if read.is_locked { "" } else { " (no lock)" };
        let item = DiagramItem::new(
            &format!("{} reads {balance}{remark}", read.id),
            SeriesColour(colour_of(read.id)),
        );
        lane.points.push((at, item.for_event(event)));
    }
    lane
}

/// A point for each audit that has reported a total since `start`, and a bar for each transaction that has timed out.
fn result_lane(history: &LockHistory, start: Time, true_total: Coins) -> Lane {
    let mut lane = Lane::new(DiagramItem::new("result", Plain));
    for (id, transaction) in history.transactions.iter() {
        let style = SeriesColour(colour_of(*id));
        match transaction.status {
            Status::Reported(at, total) if at >= start => {
                let style = if total == true_total { style } else { Violation };
                lane.points.push((at, DiagramItem::new(&format!("{id} reports {total}"), style)));
            }
            Status::TimedOut(at) if at >= start => {
                let text = format!("{id} times out after {}", at.since(transaction.began).rounded());
                lane.add_bar(transaction.began, at, DiagramItem::new(&text, style));
            }
            _ => {}
        }
    }

    lane.points.truncate(MAX_ITEMS);
    lane.bars.truncate(MAX_ITEMS);
    lane
}

/// Adds a bar for each balance that the account has had in the period.
fn add_balances(lane: &mut Lane, writes: &[&Write], first_balance: Coins, (start, end): (Time, Time)) {
    let first_shown =
        writes.partition_point(|write| write.moment.0 < start).max(writes.len().saturating_sub(MAX_ITEMS));
    let (earlier, shown) = writes.split_at(first_shown);
    let opening = earlier.last().map_or(first_balance, |write| write.change.after);
    let from = earlier.last().map_or(start, |write| write.moment.0.max(start));
    let until = shown.first().map_or(end, |write| write.moment.0);
    lane.add_bar(from, until, DiagramItem::new(&opening.to_string(), Faint));

    for (index, write) in shown.iter().enumerate() {
        let next = shown.get(index + 1);
        let is_lost = next.is_some_and(|next| next.change.before != write.change.after);
        let text = format!("{} wrote {}", write.id, write.change.after);
        let item = match is_lost {
            true => DiagramItem::new(&text, Violation).tooltip("The next writer never read this balance."),
            false => DiagramItem::new(&text, SeriesColour(colour_of(write.id))),
        };
        lane.add_bar(write.moment.0, next.map_or(end, |next| next.moment.0), item.for_event(write.moment.1));
    }
}

fn lock_lane(history: &LockHistory, account: Account, node: ActorId, (start, end): (Time, Time)) -> Lane {
    let is_shown =
        |claim: &&Claim| claim.account == account && claim.ended.is_none_or(|ended| ended >= start);
    let mut claims = Vec::from_iter(history.claims.iter().rev().filter(is_shown).take(MAX_ITEMS));
    claims.reverse();

    let mut lane = Lane::new(DiagramItem::new(&format!("{account}\nlock"), Plain).selecting(node));
    // The holders are added first, so that they are drawn above the queue.
    for claim in &claims {
        let Some((from, event)) = claim.acquired else { continue };
        let mode = if claim.mode == LockMode::Shared { "shared" } else { "exclusive" };
        let status = history.transactions.get(&claim.id).map(|transaction| transaction.status);
        let item = match status {
            Some(Status::TimedOut(at)) if at <= from => DiagramItem::new("", Faint).tooltip(&format!(
                "{} has already timed out, and holds the lock only until ABORT arrives.",
                claim.id
            )),
            _ => DiagramItem::new(&format!("{} {mode}", claim.id), SeriesColour(colour_of(claim.id)))
                .with_icon(ItemIcon::Lock),
        };
        lane.add_bar(from, claim.ended.unwrap_or(end), item.for_event(event));
    }
    for claim in &claims {
        let Some(wait) = &claim.wait else { continue };
        let (from, event) = wait.since;
        let colour = colour_of(claim.id);
        if wait.is_refused {
            let item = DiagramItem::new(&format!("{} aborts", claim.id), SeriesColour(colour));
            lane.points.push((claim.ended.unwrap_or(from), item.for_event(event)));
        } else {
            let item = DiagramItem::new(&format!("{} waits", claim.id), PendingSeriesColour(colour));
            lane.add_bar(
                from,
                claim.wait_ended().unwrap_or(end),
                item.with_icon(ItemIcon::Clock).for_event(event),
            );
        }
    }
    lane
}
