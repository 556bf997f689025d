//! The acceptor, which makes promises and accepts only proposals that respect them (PMS 2.2). Together with the
//! proposer's rule P2c, this ensures that at most one value is chosen for a slot.
//!
//! PMS is Lamport's “Paxos Made Simple”, which calls a ballot a proposal number. `mod.rs` lists the function
//! behind each of its rules.

use super::{Ballot, Context, DiskRecord, Fact, Message, PaxosNode, Slot, SlotValue, SlotVotes, narrate};
use sim::prelude::*;
use std::cmp::Ordering;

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
        // A promise is never taken back, because the proposer of the higher ballot relies on it (PMS 2.2).
        let promised = self.durable_state.promised;
        if is_rejected(ballot, promised, context) {
            context.rule("promise", narrate::rejects(proposer, ballot, promised));
            return self.reject(proposer, ballot, context);
        }

        // The proposer cannot predict what lower ballots this acceptor will accept, so the acceptor promises
        // to accept none. That makes the report below final.
        if ballot != promised {
            self.promise(proposer, ballot, context);
        }
        self.observe_ballot(ballot, context);
        // Any value that this acceptor has accepted may have been chosen, so the proposer must hear of it.
        let votes = self.votes_from_slot(first_slot);
        context.rule("promise", narrate::promises(ballot, promised, &votes, context));
        context.concerns(&(proposer, ballot));
        // The response waits for the disk. Otherwise a crash could make the node break its promise (PMS 2.5).
        self.unsynced_writes.send_after_sync(proposer, Message::Promise { ballot, votes }, context);
    }

    /// Handles proposer `from`'s accept request (phase 2b). Unless `ballot` is stale, accepts `payload` for `slot` and replies
    /// once that is on disk.
    pub(super) fn on_accept(
        &mut self,
        from: ActorId,
        ballot: Ballot,
        slot: Slot,
        payload: SlotValue,
        context: &mut Context<'_>,
    ) {
        // Keep the promise (PMS 2.2, P1a). A higher ballot's proposer has been told what this acceptor
        // accepted. Accepting a lower ballot now could get a value chosen that this proposer will never hear
        // of.
        let promised = self.durable_state.promised;
        if is_rejected(ballot, promised, context) {
            context.rule("accept", narrate::rejects(from, ballot, promised));
            return self.reject(from, ballot, context);
        }

        context.rule("accept", narrate::accepts(self, ballot, slot, &payload, context));
        context.concerns(&(ballot, slot, &payload));
        // This acceptor may have missed the ballot's prepare request. Unless accepting also counts as a
        // promise, a lower ballot could still overwrite the value (Brooker, “The Bug in Paxos Made Simple”,
        // 2021).
        self.raise_promise_implicitly(from, ballot, context);
        context.report_fact(Fact::Accepts { payload: payload.clone(), slot, ballot });
        self.persist(DiskRecord::Accept { slot, ballot, payload }, context);
        self.observe_ballot(ballot, context);
        // This vote may complete a majority. If a crash could erase it, a later ballot might find no trace of
        // the chosen value and choose another (PMS 2.5).
        self.unsynced_writes.send_after_sync(from, Message::Accepted { ballot, slot }, context);
    }

    /// Treats accepting or learning a value in `ballot` as a promise to reject lower ballots, even if no prepare request arrived.
    pub(super) fn raise_promise_implicitly(
        &mut self,
        from: ActorId,
        ballot: Ballot,
        context: &mut Context<'_>,
    ) {
        // Pothole: the promise stays low, so a delayed accept request can overwrite a chosen value.
        if context.settings().potholes.accept_without_promise {
            return;
        }
        if let Some(sentence) = narrate::unsaved_promise(self, ballot, context) {
            context.rule("promise", sentence);
            context.concerns(&(from, ballot));
        }
        if ballot > self.durable_state.promised {
            self.promise(from, ballot, context);
        }
    }

    fn promise(&mut self, proposer: ActorId, ballot: Ballot, context: &mut Context<'_>) {
        self.persist_promise(ballot, context);
        context.report_fact(Fact::Promised { ballot, to: proposer });
    }

    /// Tells proposer `to` that this node has promised a higher ballot. Silence would be just as safe, but
    /// the proposer would keep waiting instead of abandoning `ballot` (end of PMS 2.2).
    pub(super) fn reject(&mut self, to: ActorId, ballot: Ballot, context: &mut Context<'_>) {
        let promised = self.durable_state.promised;
        self.unsynced_writes.send_after_sync(to, Message::Rejected { ballot, promised }, context);
    }

    /// The node's accepted and chosen values, from slot `first_slot` on.
    pub(super) fn votes_from_slot(&self, first_slot: Slot) -> SlotVotes {
        let votes = self.durable_state.votes_in_range(first_slot, self.durable_state.last_slot());
        votes.map(|(slot, vote)| (slot, vote.clone())).collect()
    }
}

/// Whether an acceptor rejects a request. It should do so only if `ballot` is below its promise (PMS 2.2, P1a).
fn is_rejected(ballot: Ballot, promised: Ballot, context: &Context<'_>) -> bool {
    let potholes = context.settings().potholes;
    match ballot.cmp(&promised) {
        // Pothole: the acceptor breaks the promise on which a higher ballot relies.
        Ordering::Less => !potholes.serve_lower_ballot,
        // Pothole: the acceptors that promised a ballot reject its proposals.
        Ordering::Equal => potholes.reject_equal_ballot,
        // Pothole: no proposer can take over from one that has crashed.
        Ordering::Greater => potholes.reject_higher_ballot && promised != Ballot(0),
    }
}
