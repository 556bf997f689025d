//! The acceptor, which makes promises and accepts only proposals that respect them (PMS 2.2). Its rules ensure that no slot
//! gets two values.

use super::{Ballot, Context, DiskRecord, Fact, Message, PaxosNode, Slot, SlotValue, SlotVotes};
use sim::prelude::*;

impl PaxosNode {
    /// Handles `proposer`'s prepare request (phase 1b). Unless `ballot` is stale, promises it and reports the values accepted
    /// from `first_slot` on. A repeated request is answered again, because the first response may have been lost.
    pub(super) fn on_prepare(
        &mut self,
        proposer: ActorId,
        ballot: Ballot,
        first_slot: Slot,
        context: &mut Context<'_>,
    ) {
        if self.reject_if_ballot_stale("promise", proposer, ballot, context) {
            return;
        }
        let (promised, forgets) = (self.durable_state.promised, context.settings().potholes.forget_promise);
        self.raise_promise(proposer, ballot, context);
        self.observe_ballot(ballot, context);
        let votes = self.votes_from_slot(first_slot);
        context.rule("promise", || {
            let how = if forgets { " in memory only" } else { "" };
            let values = pluralize(votes.len() as u64, "accepted value");
            format!("promises ballot {ballot}{how}, because it is not below its last promise, {promised}, and reports {values}")
        });
        self.unsynced_writes.send_after_sync(proposer, Message::Promise { ballot, votes }, context);
    }

    /// Handles proposer `from`'s accept request (phase 2b). Unless `ballot` is stale, accepts `payload` for `slot` and replies
    /// once that is on disk. It also promises `ballot`, because a lower ballot could otherwise overwrite the value.
    pub(super) fn on_accept(
        &mut self,
        from: ActorId,
        ballot: Ballot,
        slot: Slot,
        payload: SlotValue,
        context: &mut Context<'_>,
    ) {
        if self.reject_if_ballot_stale("accept", from, ballot, context) {
            return;
        }
        let promised = self.durable_state.promised;
        let skips_promise = context.settings().potholes.last_overwrites && ballot > promised;
        context.rule("accept", || {
            let bug = if skips_promise { ", but does not raise that promise" } else { "" };
            let value = payload.distinct_label();
            if let Some(newer) = self.durable_state.vote_in_slot(slot).filter(|it| it.ballot > ballot) {
                return format!(
                    "accepts {value} for slot {slot} in ballot {ballot} and overwrites {} from the higher \
                     ballot {}, instead of rejecting the request, because its promise is only {promised}",
                    newer.payload.distinct_label(),
                    newer.ballot
                );
            }
            format!("accepts {value} for slot {slot}, because ballot {ballot} is not below its promise, {promised}{bug}")
        });
        self.raise_promise_implicitly(from, ballot, context);
        context.report_fact(Fact::Accepts { payload: payload.clone(), slot, ballot });
        self.persist(DiskRecord::Accept { slot, ballot, payload }, context);
        self.observe_ballot(ballot, context);
        self.unsynced_writes.send_after_sync(from, Message::Accepted { ballot, slot }, context);
    }

    /// Treats accepting or learning a value in `ballot` as a promise to reject lower ballots, even if no prepare request arrived.
    /// The `last_overwrites` pothole skips this step.
    pub(super) fn raise_promise_implicitly(
        &mut self,
        from: ActorId,
        ballot: Ballot,
        context: &mut Context<'_>,
    ) {
        if !context.settings().potholes.last_overwrites {
            let promised = self.durable_state.promised;
            if context.settings().potholes.forget_promise && ballot > promised {
                context.rule("promise", || {
                    format!("raises its promise from {promised} to ballot {ballot} in memory only")
                });
            }
            self.raise_promise(from, ballot, context);
        }
    }

    fn raise_promise(&mut self, proposer: ActorId, ballot: Ballot, context: &mut Context<'_>) {
        if ballot > self.durable_state.promised {
            self.persist_promise(ballot, context);
            context.report_fact(Fact::Promised { ballot, to: proposer });
        }
    }

    /// If `ballot` is lower than the one that this node has promised, sends `from` a refusal and returns true. `rule` is the ID
    /// of the protocol rule, such as `promise`, that the app shows as the reason for the refusal.
    pub(super) fn reject_if_ballot_stale(
        &mut self,
        rule: &'static str,
        from: ActorId,
        ballot: Ballot,
        context: &mut Context<'_>,
    ) -> bool {
        let promised = self.durable_state.promised;
        if ballot >= promised {
            return false;
        }
        context.rule(rule, || {
            format!("rejects ballot {ballot} from {from}, because it has promised ballot {promised}")
        });
        self.unsynced_writes.send_after_sync(from, Message::Refused { ballot, promised }, context);
        true
    }

    /// The node's accepted and chosen values, from slot `first_slot` on.
    pub(super) fn votes_from_slot(&self, first_slot: Slot) -> SlotVotes {
        let votes = self.durable_state.votes_in_range(first_slot, self.durable_state.last_slot());
        votes.map(|(slot, vote)| (slot, vote.clone())).collect()
    }
}
