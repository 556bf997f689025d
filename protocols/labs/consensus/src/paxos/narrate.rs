//! The sentences in which the app explains a node's decisions. Nothing here is part of the algorithm.
//!
//! A sentence is returned as a closure, which runs only when an event is being explained.

use super::node::PrepareState;
use super::{AcceptedValue, Ballot, Context, PaxosNode, Slot, SlotValue, SlotVotes};
use sim::prelude::*;

// --- acceptors ---

pub(super) fn rejects(from: ActorId, ballot: Ballot, promised: Ballot) -> impl FnOnce() -> String {
    move || match ballot < promised {
        true => format!("rejects ballot {ballot} from {from}, because it has promised ballot {promised}"),
        false => {
            format!("rejects ballot {ballot} from {from}, although it is not below its promise, {promised}")
        }
    }
}

pub(super) fn promises<'a>(
    ballot: Ballot,
    promised: Ballot,
    votes: &'a SlotVotes,
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<'a> {
    let forgets = context.settings().potholes.forget_promise;
    move || {
        let how = if forgets { " in memory only" } else { "" };
        let values = pluralize(votes.len() as u64, "accepted value");
        if ballot < promised {
            return format!(
                "promises ballot {ballot}{how}, although it has promised the higher ballot {promised}"
            );
        }
        format!(
            "promises ballot {ballot}{how}, because it is not below its last promise, {promised}, \
             and reports {values}"
        )
    }
}

pub(super) fn accepts<'a>(
    node: &'a PaxosNode,
    ballot: Ballot,
    slot: Slot,
    payload: &'a SlotValue,
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<'a> {
    let promised = node.durable_state.promised;
    let skips_promise = context.settings().potholes.accept_without_promise && ballot > promised;
    move || {
        let bug = if skips_promise { ", but does not raise that promise" } else { "" };
        let value = payload.distinct_label();
        if ballot < promised {
            return format!(
                "accepts {value} for slot {slot} in ballot {ballot}, although it has promised the higher \
                 ballot {promised}"
            );
        }
        if let Some(newer) = node.durable_state.vote_in_slot(slot).filter(|it| it.ballot > ballot) {
            return format!(
                "accepts {value} for slot {slot} in ballot {ballot} and overwrites {} from the higher \
                 ballot {}, instead of rejecting the request, because its promise is only {promised}",
                newer.payload.distinct_label(),
                newer.ballot
            );
        }
        format!(
            "accepts {value} for slot {slot}, because ballot {ballot} is not below its promise, \
             {promised}{bug}"
        )
    }
}

/// Points out a promise that is about to be raised in memory only.
pub(super) fn unsaved_promise(
    node: &PaxosNode,
    ballot: Ballot,
    context: &Context<'_>,
) -> Option<impl FnOnce() -> String + use<>> {
    let promised = node.durable_state.promised;
    (context.settings().potholes.forget_promise && ballot > promised)
        .then_some(move || format!("raises its promise from {promised} to ballot {ballot} in memory only"))
}

// --- proposers ---

pub(super) fn starts_ballot(
    ballot: Ballot,
    highest: Ballot,
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<> {
    let forgets = context.settings().potholes.forget_promise;
    move || {
        let lapse = if forgets { ", but keeps its own promise in memory only" } else { "" };
        format!(
            "starts ballot {ballot}, because it has no leader to rely on and the highest ballot \
             that it has seen is {highest}{lapse}"
        )
    }
}

pub(super) fn ignores_promise(from: ActorId, ballot: Ballot) -> impl FnOnce() -> String {
    move || format!("ignores {from}'s promise for ballot {ballot}, which it has already abandoned")
}

pub(super) fn counts_promise(
    preparing: &PrepareState,
    from: ActorId,
    ballot: Ballot,
    votes: &SlotVotes,
    majority: usize,
) -> impl FnOnce() -> String {
    move || {
        let (own, count) = (preparing.ballot, preparing.promised.len());
        let towards = format!("towards ballot {own}, which has {count} of the {majority} that it needs");
        if ballot == own {
            return format!("counts {from}'s promise {towards}");
        }
        format!(
            "counts {from}'s promise for the old ballot {ballot} {towards}, although that promise \
             reports only what {from} had accepted back then ({})",
            pluralize(votes.len() as u64, "value")
        )
    }
}

pub(super) fn waits_for_report(ballot: Ballot) -> impl FnOnce() -> String {
    move || {
        format!("has a majority for ballot {ballot}, but keeps waiting because no promise reports a value")
    }
}

pub(super) fn leads(preparing: &PrepareState) -> impl FnOnce() -> String {
    move || {
        let (ballot, acceptors) = (preparing.ballot, join_as_prose_list(&preparing.promised));
        format!("becomes the leader of ballot {ballot}, because it has promises from {acceptors}")
    }
}

pub(super) fn finds_report(from: ActorId, slot: Slot, vote: &AcceptedValue) -> impl FnOnce() -> String {
    move || format!("finds the first report for slot {slot} in {from}'s promise: {}", describe_vote(vote))
}

pub(super) fn ignores_report(
    from: ActorId,
    slot: Slot,
    first: &AcceptedValue,
    vote: &AcceptedValue,
) -> impl FnOnce() -> String {
    move || {
        let kept = describe_vote(first);
        let newer = describe_vote(vote);
        format!("keeps {kept} for slot {slot}, although {from}'s promise reports {newer}")
    }
}

pub(super) fn disregards_report(from: ActorId, slot: Slot, vote: &AcceptedValue) -> impl FnOnce() -> String {
    move || format!("treats slot {slot} as free, although {from}'s promise reports {}", describe_vote(vote))
}

pub(super) fn prefers_commonest(
    slot: Slot,
    commonest: &AcceptedValue,
    highest: &AcceptedValue,
) -> impl FnOnce() -> String {
    move || {
        let (kept, newer) = (describe_vote(commonest), describe_vote(highest));
        format!("prefers {kept} to {newer} for slot {slot}, because more promises report it")
    }
}

fn describe_vote(vote: &AcceptedValue) -> String {
    format!("{} from ballot {}", vote.payload.distinct_label(), vote.ballot)
}

pub(super) fn reuses_slots(from: Slot, next: Slot) -> impl FnOnce() -> String {
    move || {
        format!(
            "moves its next free slot back from {from} to {next}, because a stale promise reports \
             only earlier slots"
        )
    }
}

pub(super) fn adopts<'a>(
    payload: &'a SlotValue,
    slot: Slot,
    before: Ballot,
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<'a> {
    let unsorted = context.settings().potholes.first_report;
    let counts_reports = !unsorted && context.settings().potholes.most_reported;
    move || {
        if counts_reports {
            return format!(
                "adopts {} for slot {slot}, the value reported most often",
                payload.distinct_label()
            );
        }
        let which = if unsorted { "first" } else { "highest" };
        format!(
            "adopts {} for slot {slot}, because its ballot, {before}, is the {which} one reported",
            payload.distinct_label()
        )
    }
}

pub(super) fn fills_gap(slot: Slot) -> impl FnOnce() -> String {
    move || format!("uses a no-op for slot {slot}, because no promise reports a value there")
}

pub(super) fn assigns_slot(value: &SlotValue, slot: Slot) -> impl FnOnce() -> String {
    move || format!("assigns {} to its next free slot, {slot}", value.quoted_label())
}

pub(super) fn chooses(slot: Slot, ballot: Ballot, accepted: &SortedSet<ActorId>) -> impl FnOnce() -> String {
    move || format!("has a majority for slot {slot} in ballot {ballot}: {}", join_as_prose_list(accepted))
}

pub(super) fn forwards(client: ActorId, leader: ActorId) -> impl FnOnce() -> String {
    move || format!("forwards {client}'s request to {leader}, whose ballot it has seen recently")
}

pub(super) fn skips_backoff() -> impl FnOnce() -> String {
    || "will start a higher ballot without backing off".to_owned()
}

pub(super) fn backs_off(wait: Span) -> impl FnOnce() -> String {
    move || format!("gives the other proposer {} before it tries again", wait.rounded())
}

pub(super) fn abandons(ballot: Ballot, from: ActorId, promised: Ballot) -> impl FnOnce() -> String {
    move || format!("abandons ballot {ballot}, because {from} has promised ballot {promised}")
}

// --- learners ---

/// Says why a chosen value raises the node's promise, if that promise will not be persisted.
pub(super) fn implied_promise(
    node: &PaxosNode,
    from: ActorId,
    ballot: Ballot,
    context: &Context<'_>,
) -> Option<impl FnOnce() -> String + use<>> {
    (context.settings().potholes.forget_promise && node.durable_state.promised < ballot).then_some(
        move || {
            format!(
                "hears from {from} of a value chosen in ballot {ballot}, which counts as promising that \
                 ballot"
            )
        },
    )
}

pub(super) fn keeps_low_promise(ballot: Ballot, promised: Ballot) -> impl FnOnce() -> String {
    move || format!("learns a value chosen in ballot {ballot}, but does not raise its promise, {promised}")
}

pub(super) fn answers_from_session(client: ActorId, sequence: u64) -> impl FnOnce() -> String {
    move || format!("answers {client}'s request {sequence} from its session table")
}

pub(super) fn skips_duplicate(client: ActorId, sequence: u64) -> impl FnOnce() -> String {
    move || format!("skips request {sequence} from {client}, because it has already been applied")
}

pub(super) fn responds(slot: Slot, client: ActorId) -> impl FnOnce() -> String {
    move || format!("applies slot {slot} and responds to {client}")
}

pub(super) fn catches_up(node: &PaxosNode, from: ActorId, applied: Slot) -> impl FnOnce() -> String {
    move || {
        format!(
            "asks {from} for chosen values, because {from} has applied slot {applied} and it has \
             only reached {}",
            node.last_applied_slot
        )
    }
}
