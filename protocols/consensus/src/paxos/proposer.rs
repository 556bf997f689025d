//! The proposer: when a node starts a ballot, and which values it may propose in it (PMS 2.2, 2.4, 3).

use super::node::{LeaderState, OpenProposal, PrepareState};
use super::{
    AcceptedValue, Ballot, Context, DiskRecord, Fact, Message, PaxosNode, ProposerRole, Slot, SlotValue,
    SlotVotes, Timer,
};
use crate::store::ClientCommand;
use sim::prelude::*;

/// The number of consecutive failed attempts after which a node stops forwarding requests to the leader and starts its own
/// ballot. Without a limit, a leader that can send heartbeats but cannot receive requests would never be replaced.
const MAX_FORWARDING_ATTEMPTS: u32 = 3;

impl PaxosNode {
    // --- choosing a proposer ---

    /// Sends the pending client requests on towards consensus. A leader proposes them. A node that is only an acceptor forwards
    /// them to the presumed leader or, if there is none, starts its own ballot once its backoff has ended.
    pub(super) fn propose_or_forward_pending(&mut self, context: &mut Context<'_>) {
        match &self.role {
            ProposerRole::Leading(_) => {
                for command in self.take_unsent_requests() {
                    self.propose_in_next_slot(SlotValue::Command(command), context);
                }
            }
            ProposerRole::Preparing(_) => {}
            ProposerRole::Acceptor => match self.forwarding_target(context) {
                Some(leader) => {
                    for command in self.take_unsent_requests() {
                        let client = command.client;
                        context.rule("request", || {
                            format!(
                                "forwards {client}'s request to {leader}, \
                                 whose ballot it has seen recently"
                            )
                        });
                        context.send(leader, Message::Pass(command));
                    }
                    self.start_backoff_timer(context);
                }
                None if context.is_timer_set(Timer::ProposerBackoff) => {}
                None => self.start_ballot(context),
            },
        }
    }

    /// Returns the pending requests that have been neither proposed nor forwarded, and marks them as sent. Requests from this
    /// node's own clients come first.
    fn take_unsent_requests(&mut self) -> Vec<Arc<ClientCommand>> {
        let mut unsent: Vec<_> = self.pending_requests.values_mut().filter(|pending| !pending.sent).collect();
        unsent.sort_by_key(|pending| !pending.mine);
        unsent.iter_mut().for_each(|pending| pending.sent = true);
        unsent.iter().map(|pending| Arc::clone(&pending.command)).collect()
    }

    /// Returns the presumed leader, to which this node can forward requests: the owner of the highest ballot seen from a peer.
    /// Returns `None` if that ballot has not been seen recently, or if [`MAX_FORWARDING_ATTEMPTS`] attempts in a row have failed.
    /// With the `no_waiting` pothole (injected bug), nodes never forward, so the result is always `None`.
    pub fn forwarding_target(&self, context: &Context<'_>) -> Option<ActorId> {
        let (ballot, at) = self.highest_peer_ballot_seen?;
        let (owner, settings) = (ballot.owner(context.settings().nodes), context.settings());
        let trusts = self.failed_ballot_attempts < MAX_FORWARDING_ATTEMPTS && !settings.potholes.no_waiting;
        let recent = context.monotonic_time().since(at) < settings.patience;
        (owner != self.id && trusts && recent).then_some(owner)
    }

    /// Starts the timer that delays this node's next ballot, because duelling proposers could otherwise preempt each other
    /// forever (“Paxos Made Simple”, section 2.4; “Paxos Made Moderately Complex”, section 3). The wait grows exponentially and
    /// has random jitter.
    fn start_backoff_timer(&self, context: &mut Context<'_>) {
        if context.settings().potholes.no_waiting {
            context.rule("preempted", || "will start a higher ballot without backing off".to_owned());
            return context.set_timer(Timer::ProposerBackoff, Span::millis(1));
        }
        if !context.is_timer_set(Timer::ProposerBackoff) {
            let backoff = context.settings().backoff_after(self.failed_ballot_attempts);
            let wait = backoff + Span(context.new_rng().random_below(backoff.0));
            context.rule("preempted", || {
                format!("gives the other proposer {} before it tries again", wait.rounded())
            });
            context.set_timer(Timer::ProposerBackoff, wait);
        }
    }

    /// Tries again to get the pending requests chosen, now that the backoff timer has fired. The node increments
    /// `failed_ballot_attempts`, then forwards the requests to the presumed leader or, if there is none, starts its own ballot.
    /// Does nothing if the node already has a ballot in progress or is the leader.
    pub(super) fn on_backoff_expired(&mut self, context: &mut Context<'_>) {
        if matches!(self.role, ProposerRole::Acceptor) {
            self.failed_ballot_attempts += 1;
            self.pending_requests.values_mut().for_each(|pending| pending.sent = false);
            self.propose_or_forward_pending(context);
        }
    }

    /// Records that another node is using `ballot`. If that is the highest ballot seen from a peer so far, this node abandons any
    /// ballot of its own, backs off, and tries to forward its pending requests.
    pub(super) fn observe_ballot(&mut self, ballot: Ballot, context: &mut Context<'_>) {
        let known = self.highest_peer_ballot_seen.map_or(Ballot(0), |(known, _)| known);
        if ballot >= known {
            self.highest_peer_ballot_seen = Some((ballot, context.monotonic_time()));
        }
        if ballot <= known {
            return;
        }
        if self.own_ballot().is_some() {
            self.role = ProposerRole::Acceptor;
            self.failed_ballot_attempts += 1;
            context.cancel_timer(Timer::Heartbeat);
            context.report_fact(Fact::GivesWay { ballot, to: ballot.owner(context.settings().nodes) });
            // Drop forwarded requests, because their senders will forward them again.
            self.pending_requests.retain(|_, pending| pending.mine);
        }
        if !self.pending_requests.is_empty() {
            self.pending_requests.values_mut().for_each(|pending| pending.sent = false);
            self.start_backoff_timer(context);
            self.propose_or_forward_pending(context);
        }
    }

    /// Handles acceptor `from`'s refusal of this node's ballot: abandons that ballot, because `from` has promised the higher
    /// ballot `promised`.
    pub(super) fn on_refused(&mut self, from: ActorId, promised: Ballot, context: &mut Context<'_>) {
        let Some(ballot) = self.own_ballot() else { return };
        context.rule("preempted", || {
            format!("abandons ballot {ballot}, because {from} has promised ballot {promised}")
        });
        self.observe_ballot(promised, context);
    }

    // --- phase 1 ---

    /// Starts phase 1 with a ballot above all that the node has seen. The ballot is persisted before it is sent, because a ballot
    /// reused after a crash could carry two different values (“Paxos Made Simple”, section 2.5).
    pub(super) fn start_ballot(&mut self, context: &mut Context<'_>) {
        let heard = self.highest_peer_ballot_seen.map_or(Ballot(0), |(ballot, _)| ballot);
        let highest = self.durable_state.promised.max(heard);
        let ballot = highest.next_owned_by(self.id, context.settings().nodes);
        let forgets = context.settings().potholes.forget_promise;
        context.rule("prepare", || {
            let lapse = if forgets { ", but keeps its own promise in memory only" } else { "" };
            format!(
                "starts ballot {ballot}, because it has no leader to rely on and the highest ballot that it \
                 has seen is {highest}{lapse}"
            )
        });
        self.persist_promise(ballot, context);
        let (from, own) = (self.last_applied_slot.next(), self.unsynced_writes.pending_sync());
        let (promised, found) = (SortedSet::new(), SortedMap::new());
        self.role = ProposerRole::Preparing(PrepareState { ballot, from, own, promised, found });
        context.report_fact(Fact::Begins { ballot });
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat);
        for other in self.acceptors_to_contact_first(context) {
            self.unsynced_writes.send_after_sync(other, Message::Prepare { ballot, from }, context);
        }
        if own.is_none() {
            self.count_own_promise(context);
        }
    }

    /// The acceptors to contact first: all other nodes or, if `thrifty` is on, a random set that forms a majority with this
    /// node.
    fn acceptors_to_contact_first(&self, context: &mut Context<'_>) -> Vec<ActorId> {
        let mut others: Vec<ActorId> = self.peer_ids(context).collect();
        if context.settings().thrifty {
            let needed = context.settings().majority() - 1;
            let mut draw = context.new_rng();
            while others.len() > needed {
                let spared = draw.random_below(others.len() as u64);
                others.remove(usize::try_from(spared).unwrap_or_default());
            }
        }
        others
    }

    pub(super) fn count_own_promise(&mut self, context: &mut Context<'_>) {
        if let ProposerRole::Preparing(PrepareState { ballot, from, .. }) = self.role {
            self.on_promise(self.id, ballot, &self.votes_from_slot(from), context);
        }
    }

    pub(super) fn on_promise(
        &mut self,
        from: ActorId,
        ballot: Ballot,
        votes: &SlotVotes,
        context: &mut Context<'_>,
    ) {
        let (majority, potholes) = (context.settings().majority(), context.settings().potholes);
        let ProposerRole::Preparing(preparing) = &mut self.role else { return };
        if ballot != preparing.ballot && !potholes.stale_promises {
            return context.rule("count-promises", || {
                format!("ignores {from}'s promise for ballot {ballot}, which it has already abandoned")
            });
        }
        context.report_fact(Fact::Granted { ballot, by: from });
        preparing.promised.insert(from);
        context.rule("count-promises", || {
            let (own, count) = (preparing.ballot, preparing.promised.len());
            let towards = format!("towards ballot {own}, which has {count} of the {majority} that it needs");
if ballot == own { return format!("counts {from}'s promise {towards}"); }
format!("counts {from}'s promise for the old ballot {ballot} {towards}, although that promise reports \
                 only what {from} had accepted back then ({})", pluralize(votes.len() as u64, "value"))
        });
        for (slot, vote) in votes.iter() {
            if potholes.first_report {
                explain_report(from, *slot, vote, preparing.found.get(slot), context);
            }
            let known = preparing.found.entry(*slot).or_insert_with(|| vote.clone());
            // A value known to be chosen wins, and otherwise the higher ballot does.
            if !potholes.first_report && (vote.chosen, vote.ballot) > (known.chosen, known.ballot) {
                known.clone_from(vote);
            }
        }
        if preparing.promised.len() >= majority {
            context.rule("count-promises", || {
                let (ballot, acceptors) = (preparing.ballot, join_as_prose_list(&preparing.promised));
                format!("becomes the leader of ballot {ballot}, because it has promises from {acceptors}")
            });
            self.become_leader(context);
        }
    }

    /// Makes this node the leader and starts phase 2, after a majority has promised its ballot. In each slot for which the
    /// promises report values, it proposes the one with the highest ballot, because that may have been chosen (“Paxos Made
    /// Simple”, section 2.2). It fills the gaps with no-ops, because no value can have been chosen there.
    fn become_leader(&mut self, context: &mut Context<'_>) {
        let role = std::mem::replace(&mut self.role, ProposerRole::Acceptor);
        let ProposerRole::Preparing(PrepareState { ballot, from, found, .. }) = role else { return };
        let next = found.last_key_value().map_or(from, |(last, _)| last.next());
        self.role = ProposerRole::Leading(LeaderState { ballot, next, open: SortedMap::new() });
        context.report_fact(Fact::Leads { ballot });
        if next.0 < from.0 {
            context.rule("adopt", || {
                format!("moves its next free slot back from {from} to {next}, because a stale promise reports only earlier slots")
            });
        }
        for slot in (from.0..next.0).map(Slot) {
            match found.get(&slot) {
                Some(vote) if vote.chosen => self.learn(slot, vote, false, context),
                Some(AcceptedValue { ballot: before, payload, .. }) => {
                    let unsorted = context.settings().potholes.first_report;
                    context.rule("adopt", || {
                        let which = if unsorted { "first" } else { "highest" };
                        format!("adopts {} for slot {slot}, because its ballot, {before}, is the {which} one reported", payload.distinct_label())
                    });
                    context.report_fact(Fact::Keeps { payload: payload.clone(), slot, before: *before });
                    self.propose(slot, payload.clone(), context);
                }
                None => {
                    context.rule("adopt", || {
                        format!("uses a no-op for slot {slot}, because no promise reports a value there")
                    });
                    context.report_fact(Fact::Fills { slot });
                    self.propose(slot, SlotValue::NoOp, context);
                }
            }
        }
        // The adopted values may already include some pending requests.
        let mut pending = std::mem::take(&mut self.pending_requests);
        pending.values_mut().for_each(|pending| pending.sent = self.is_proposed(&pending.command));
        self.pending_requests = pending;
        self.propose_or_forward_pending(context);
    }

    // --- phase 2 ---

    fn propose_in_next_slot(&mut self, value: SlotValue, context: &mut Context<'_>) {
        let ProposerRole::Leading(leading) = &mut self.role else { return };
        let slot = leading.next;
        leading.next = slot.next();
        context.rule("propose", || format!("assigns {} to its next free slot, {slot}", value.quoted_label()));
        self.propose(slot, value, context);
    }

    fn propose(&mut self, slot: Slot, payload: SlotValue, context: &mut Context<'_>) {
        let Some(ballot) = self.own_ballot() else { return };
        context.report_fact(Fact::Proposes { payload: payload.clone(), slot, ballot });
        self.persist(DiskRecord::Accept { slot, ballot, payload: payload.clone() }, context);
        let acceptors = self.acceptors_to_contact_first(context);
        context.broadcast(acceptors, &Message::Accept { ballot, slot, payload: payload.clone() });
        let own = self.unsynced_writes.pending_sync();
        if let ProposerRole::Leading(leading) = &mut self.role {
            leading.open.insert(slot, OpenProposal { payload, accepted: SortedSet::new(), own, late: false });
        }
    }

    /// Whether this node is the leader and has proposed `command` in a slot that still awaits a majority. That includes commands
    /// that it adopted from other acceptors in phase 1.
    pub(super) fn is_proposed(&self, command: &ClientCommand) -> bool {
        let ProposerRole::Leading(leading) = &self.role else { return false };
        leading.open.values().any(|open| matches!(&open.payload, SlotValue::Command(it) if **it == *command))
    }

    pub(super) fn on_accepted(&mut self, by: ActorId, ballot: Ballot, slot: Slot, context: &mut Context<'_>) {
        let majority = context.settings().majority();
        let ProposerRole::Leading(leading) = &mut self.role else { return };
        let Some(open) = leading.open.get_mut(&slot).filter(|_| leading.ballot == ballot) else { return };
        open.accepted.insert(by);
        if open.accepted.len() < majority {
            return;
        }
        let Some(OpenProposal { payload, accepted, .. }) = leading.open.remove(&slot) else { return };
        context.rule("choose", || {
            format!("has a majority for slot {slot} in ballot {ballot}: {}", join_as_prose_list(&accepted))
        });
        let vote = AcceptedValue { ballot, payload, chosen: true };
        if context.settings().eager {
            let votes = [(slot, vote.clone())].into();
            context.broadcast(self.peer_ids(context), &Message::Chosen { votes });
        }
        self.learn(slot, &vote, true, context);
    }

    /// Sends heartbeats if the node is the leader, and resends unanswered prepare or accept requests.
    pub(super) fn on_heartbeat_due(&mut self, context: &mut Context<'_>) {
        let others = self.peer_ids(context);
        match &mut self.role {
            ProposerRole::Acceptor => return,
            &mut ProposerRole::Preparing(PrepareState { ballot, from, ref promised, .. }) => {
                for other in others.filter(|other| !promised.contains(other)) {
                    self.unsynced_writes.send_after_sync(other, Message::Prepare { ballot, from }, context);
                }
            }
            ProposerRole::Leading(LeaderState { ballot, open, .. }) => {
                let (ballot, applied) = (*ballot, self.last_applied_slot);
                for other in others {
                    context.send(other, Message::Heartbeat { ballot, applied });
                    let late = |open: &OpenProposal| open.late && !open.accepted.contains(&other);
                    for (slot, open) in open.iter().filter(|(_, open)| late(open)) {
                        let payload = open.payload.clone();
                        context.send(other, Message::Accept { ballot, slot: *slot, payload });
                    }
                }
                open.values_mut().for_each(|open| open.late = true);
            }
        }
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat);
    }
}

/// Reports what a proposer with the pothole `first_report` does with `vote`, given the `first` report for that slot.
fn explain_report(
    from: ActorId,
    slot: Slot,
    vote: &AcceptedValue,
    first: Option<&AcceptedValue>,
    context: &mut Context<'_>,
) {
    let describe = |it: &AcceptedValue| format!("{} from ballot {}", it.payload.distinct_label(), it.ballot);
    match first {
        None => context.rule("count-promises", || {
            format!("finds the first report for slot {slot} in {from}'s promise: {}", describe(vote))
        }),
        Some(first)
            if first.payload != vote.payload && (vote.chosen, vote.ballot) > (first.chosen, first.ballot) =>
        {
            context.rule("adopt", || {
                let (kept, newer) = (describe(first), describe(vote));
                format!("keeps {kept} for slot {slot}, although {from}'s promise reports {newer}")
            });
        }
        Some(_) => {}
    }
}

crate::deprecated::aliases!(paxos::proposer);
