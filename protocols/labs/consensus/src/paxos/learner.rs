//! The learner and the client interface: it receives requests, learns chosen values, applies them in slot order and responds.

use super::log::AcceptedValue as Vote;
use super::node::PendingRequest;
use super::{
    Ballot, Context, DiskRecord, Fact, Message, PaxosNode, ProposerRole, Slot, SlotValue, SlotVotes, Timer,
    narrate,
};
use crate::store::ClientCommand;
use sim::prelude::*;

/// Limits the size of a response to a lagging node. If the node asks for the values from slot `s` on, the response ends no later
/// than slot `s + MAX_CATCH_UP_SLOTS`.
const MAX_CATCH_UP_SLOTS: u64 = 100;

impl PaxosNode {
    // --- client requests ---

    pub(super) fn on_request(&mut self, command: ClientCommand, context: &mut Context<'_>) {
        let (client, sequence) = (command.client, command.sequence);
        let Some(response) = self.store.cached_response(client, sequence) else {
            return self.add_pending_request(Arc::new(command), true, context);
        };
        context.rule("request", narrate::answers_from_session(client, sequence));
        context.report_fact(Fact::Deduplicated { client });
        context.send(client, Message::Reply { sequence, response });
    }

    /// Handles a request that another node has forwarded. A node that is not proposing drops it, and the sender retries.
    pub(super) fn on_forwarded_request(&mut self, command: Arc<ClientCommand>, context: &mut Context<'_>) {
        let applied = self.store.cached_response(command.client, command.sequence).is_some();
        if !applied && !matches!(self.role, ProposerRole::Acceptor) {
            self.add_pending_request(command, false, context);
        }
    }

    /// Records a pending request and tries to get it chosen. `mine` says whether this node must respond to the client.
    fn add_pending_request(&mut self, command: Arc<ClientCommand>, mine: bool, context: &mut Context<'_>) {
        match self.pending_requests.get_mut(&command.client) {
            Some(known) if known.command.sequence > command.sequence => return,
            Some(known) if known.command.sequence == command.sequence => known.mine |= mine,
            _ => {
                let sent = self.is_proposed(&command);
                self.pending_requests.insert(command.client, PendingRequest { command, mine, sent });
            }
        }
        self.propose_or_forward_pending(context);
    }

    // --- chosen values ---

    /// Records the values that node `from` reports as chosen. This node also promises the highest of their ballots, which a
    /// majority of acceptors has promised already. Otherwise a late accept request from a lower ballot could overwrite a chosen
    /// value, and this node could pass the wrong value on.
    pub(super) fn on_chosen(&mut self, from: ActorId, votes: &SlotVotes, context: &mut Context<'_>) {
        let Some(ballot) = votes.iter().map(|(_, vote)| vote.ballot).max() else { return };
        if let Some(sentence) = narrate::implied_promise(self, from, ballot, context) {
            context.rule("apply", sentence);
        }
        self.raise_promise_implicitly(from, ballot, context);
        let promised = self.durable_state.promised;
        // This can happen only with the pothole `accept_without_promise`.
        if promised < ballot {
            context.rule("accept", narrate::keeps_low_promise(ballot, promised));
            context.concerns(votes);
        }
        for (slot, vote) in votes.iter() {
            self.learn(*slot, vote, false, context);
        }
        if self.own_ballot().is_some_and(|own_ballot| own_ballot < ballot) {
            self.observe_ballot(ballot, context);
        }
    }

    /// Records that `vote`'s value is chosen for `slot`. `counted` is true if this node saw a majority accept the value, and
    /// false if another node reported it as chosen. The disk write is not synced, because the value can be fetched again.
    pub(super) fn learn(&mut self, slot: Slot, vote: &Vote, counted: bool, context: &mut Context<'_>) {
        let Vote { ballot, ref payload, .. } = *vote;
        if self.durable_state.chosen_value(slot) == Some(payload) {
            return;
        }
        let write = DiskRecord::Chosen { slot, ballot, payload: payload.clone() };
        self.durable_state.apply(&write);
        context.write(write);
        context.report_fact(Fact::Chosen { payload: payload.clone(), slot, ballot, counted });
        self.apply_chosen_values(context);
    }

    /// Applies the chosen values in slot order, up to the first gap.
    pub(super) fn apply_chosen_values(&mut self, context: &mut Context<'_>) {
        // Slots can be chosen in any order. A node that skipped a gap would run the commands in a different
        // order from the other nodes, and reach a different state (PMS 3).
        while let Some(payload) = self.durable_state.chosen_value(self.last_applied_slot.next()).cloned() {
            self.last_applied_slot = self.last_applied_slot.next();
            if let SlotValue::Command(command) = payload {
                self.execute_command(&command, context);
            }
        }
    }

    fn execute_command(&mut self, command: &ClientCommand, context: &mut Context<'_>) {
        let ClientCommand { client, sequence, .. } = *command;
        // A retried request can be chosen in two slots. Every node skips the second, so it takes effect once.
        let cached = self.store.cached_response(client, sequence);
        if cached.is_some() {
            context.rule("apply", narrate::skips_duplicate(client, sequence));
        }
        let response = cached.unwrap_or_else(|| self.store.apply(command));
        let pending = self.pending_requests.get(&client);
        let Some(pending) = pending.filter(|pending| pending.command.sequence <= sequence) else { return };
        if pending.mine && pending.command.sequence == sequence {
            context.rule("apply", narrate::responds(self.last_applied_slot, client));
            context.send(client, Message::Reply { sequence, response });
        }
        self.pending_requests.remove(&client);
        self.failed_ballot_attempts = 0;
        if self.pending_requests.is_empty() {
            context.cancel_timer(Timer::Propose);
        }
    }

    /// Handles a leader's heartbeat, and requests any chosen values that this node has missed.
    pub(super) fn on_heartbeat(
        &mut self,
        from: ActorId,
        ballot: Ballot,
        applied: Slot,
        context: &mut Context<'_>,
    ) {
        // An idle leader sends no accept requests, so this rejection is how it finds out that it was
        // replaced.
        let promised = self.durable_state.promised;
        if ballot < promised {
            context.rule("catch-up", narrate::rejects(from, ballot, promised));
            return self.reject(from, ballot, context);
        }

        self.observe_ballot(ballot, context);
        if self.last_applied_slot < applied {
            context.rule("catch-up", narrate::catches_up(self, from, applied));
            context.send(from, Message::CatchUp { from: self.last_applied_slot.next() });
        }
    }

    pub(super) fn on_catch_up_request(&self, from: ActorId, slot: Slot, context: &mut Context<'_>) {
        let to = Slot(self.last_applied_slot.0.min(slot.0.saturating_add(MAX_CATCH_UP_SLOTS)));
        let votes = self.durable_state.votes_in_range(slot, to).filter(|(_, vote)| vote.chosen);
        let votes = votes.map(|(slot, vote)| (slot, vote.clone())).collect();
        context.send(from, Message::Chosen { votes });
    }
}
