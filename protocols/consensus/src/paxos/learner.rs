//! The learner and the client interface: it receives requests, learns chosen values, applies them in slot order and responds.

use super::log::AcceptedValue as Vote;
use super::node::PendingRequest;
use super::{
    Ballot, Context, DiskRecord, Fact, Message, PaxosNode, ProposerRole, Slot, SlotValue, SlotVotes, Timer,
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
        context.rule("request", || format!("answers {client}'s request {sequence} from its session table"));
        context.report_fact(Fact::Recognised { client });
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
        if context.settings().potholes.forget_promise && self.durable_state.promised < ballot {
            context.rule("apply", || format!("hears from {from} of a value chosen in ballot {ballot}, which counts as promising that ballot"));
        }
        self.raise_promise_implicitly(from, ballot, context);
        let promised = self.durable_state.promised;
        if promised < ballot {
            context.rule("accept", || {
                format!(
                    "learns a value chosen in ballot {ballot}, but does not raise its promise, {promised}"
                )
            });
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
        while let Some(payload) = self.durable_state.chosen_value(self.last_applied_slot.next()).cloned() {
            self.last_applied_slot = self.last_applied_slot.next();
            if let SlotValue::Command(command) = payload {
                self.execute_command(&command, context);
            }
        }
    }

    fn execute_command(&mut self, command: &ClientCommand, context: &mut Context<'_>) {
        let ClientCommand { client, sequence, .. } = *command;
        let cached = self.store.cached_response(client, sequence);
        if cached.is_some() {
            context.rule("apply", || {
                format!("skips request {sequence} from {client}, because it has already been applied")
            });
        }
        let response = cached.unwrap_or_else(|| self.store.apply(command));
        let pending = self.pending_requests.get(&client);
        let Some(pending) = pending.filter(|pending| pending.command.sequence <= sequence) else { return };
        if pending.mine && pending.command.sequence == sequence {
            let slot = self.last_applied_slot;
            context.rule("apply", || format!("applies slot {slot} and responds to {client}"));
            context.send(client, Message::Reply { sequence, response });
        }
        self.pending_requests.remove(&client);
        self.failed_ballot_attempts = 0;
        if self.pending_requests.is_empty() {
            context.cancel_timer(Timer::ProposerBackoff);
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
        if self.reject_if_ballot_stale("catch-up", from, ballot, context) {
            return;
        }
        self.observe_ballot(ballot, context);
        if self.last_applied_slot < applied {
            context.rule("catch-up", || {
                format!("asks {from} for chosen values, because {from} has applied slot {applied} and it has only reached {}", self.last_applied_slot)
            });
            context.send(from, Message::Lacks { from: self.last_applied_slot.next() });
        }
    }

    pub(super) fn on_catch_up_request(&self, from: ActorId, slot: Slot, context: &mut Context<'_>) {
        let to = Slot(self.last_applied_slot.0.min(slot.0.saturating_add(MAX_CATCH_UP_SLOTS)));
        let votes = self.durable_state.votes_in_range(slot, to).filter(|(_, vote)| vote.chosen);
        let votes = votes.map(|(slot, vote)| (slot, vote.clone())).collect();
        context.send(from, Message::Chosen { votes });
    }
}
