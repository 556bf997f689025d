//! The proposer: when a node starts a ballot, and which values it may propose in it (PMS 2.2, 2.4, 3).
//!
//! In phase 1, the proposer sends Prepare and collects a Promise from a majority, which tells it what may
//! already have been chosen. In phase 2, it sends Accept, and the value is chosen once a majority responds
//! with Accepted. The two phases come first. The rest of the file decides which node proposes, which matters
//! for progress. PMS is Lamport's “Paxos Made Simple”.

use super::node::{LeaderState, OpenProposal, PrepareState};
use super::{
    AcceptedValue, Ballot, Context, DiskRecord, Fact, Message, PaxosNode, ProposerRole, Slot, SlotValue,
    SlotVotes, Timer, narrate,
};
use crate::store::ClientCommand;
use sim::prelude::*;

/// The number of consecutive failed attempts after which a node stops forwarding requests to the leader and starts its own
/// ballot. Without a limit, a leader that can send heartbeats but cannot receive requests would never be replaced.
const MAX_FORWARDING_ATTEMPTS: u32 = 3;

impl PaxosNode {
    // --- phase 1 ---

    /// Phase 1a: picks a new ballot and sends Prepare to the acceptors (PMS 2.2).
    pub(super) fn start_ballot(&mut self, context: &mut Context<'_>) {
        // Acceptors reject a ballot below their promise, so go above every ballot seen so far. Each node has
        // its own numbers, because a shared ballot could carry two values for one slot (PMS 2.5).
        let heard = self.highest_peer_ballot_seen.map_or(Ballot(0), |(ballot, _)| ballot);
        let highest = self.durable_state.promised.max(heard);
        let ballot = highest.next_owned_by(self.id, context.settings().nodes);
        context.rule("prepare", narrate::starts_ballot(ballot, highest, context));
        context.concerns(&ballot);
        // For the same reason, a ballot must not be reused after a crash, so it is on disk before Prepare
        // leaves.
        self.persist_promise(ballot, context);

        // One Prepare covers every slot from `from` on, so later commands need only phase 2 (PMS 3).
        let (from, own) = (self.last_applied_slot.next(), self.unsynced_writes.pending_sync());
        let (promised, found) = (SortedSet::new(), SortedMap::new());
        self.role = ProposerRole::Preparing(PrepareState { ballot, from, own, promised, found });
        self.reports.clear();
        context.report_fact(Fact::BallotStarted { ballot });
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat);
        for other in self.acceptors_to_contact_first(context) {
            self.unsynced_writes.send_after_sync(other, Message::Prepare { ballot, from }, context);
        }
        // The proposer is an acceptor too. Its promise counts once it is durable, normally in `on_synced`.
        if own.is_none() {
            self.count_own_promise(context);
        }
    }

    pub(super) fn count_own_promise(&mut self, context: &mut Context<'_>) {
        if let ProposerRole::Preparing(PrepareState { ballot, from, .. }) = self.role {
            self.on_promise(self.id, ballot, &self.votes_from_slot(from), context);
        }
    }

    /// Handles a Promise, which reports the values that acceptor `from` has accepted. A majority ends phase
    /// 1.
    pub(super) fn on_promise(
        &mut self,
        from: ActorId,
        ballot: Ballot,
        votes: &SlotVotes,
        context: &mut Context<'_>,
    ) {
        let majority = context.settings().majority();
        let potholes = context.settings().potholes;
        let ProposerRole::Preparing(preparing) = &mut self.role else { return };

        // A promise for an earlier ballot says nothing about what the acceptor has accepted since.
        // Pothole: `stale_promises` skips this check.
        if ballot != preparing.ballot && !potholes.stale_promises {
            return context.rule("count-promises", narrate::ignores_promise(from, ballot));
        }
        context.report_fact(Fact::Granted { ballot, by: from });
        preparing.promised.insert(from);
        context.rule("count-promises", narrate::counts_promise(preparing, from, ballot, votes, majority));
        context.concerns(&(from, preparing.ballot));

        // For each slot, keep the reported value with the highest ballot (PMS 2.2, P2c). Once a value is
        // chosen, every higher ballot proposes that value, whereas a lower ballot may carry one that lost. A
        // value that is already known to be chosen settles the question.
        for (slot, vote) in votes.iter() {
            // Pothole: whichever report arrives first is kept.
            if potholes.first_report {
                keep_first_report(preparing, from, *slot, vote, context);
                continue;
            }
            // Pothole: the proposer treats the slot as free, although its value may have been chosen.
            if potholes.ignore_reports && !vote.chosen {
                context.rule("adopt", narrate::disregards_report(from, *slot, vote));
                context.concerns(&(from, slot, &vote.payload));
                continue;
            }
            // Pothole: several reports from a ballot that failed can outnumber the one report of a chosen value.
            if potholes.most_reported {
                self.reports.retain(|(acceptor, other, _)| (*acceptor, other) != (from, slot));
                self.reports.push((from, *slot, vote.clone()));
                keep_most_reported(preparing, &self.reports, *slot, context);
                continue;
            }
            let known = preparing.found.entry(*slot).or_insert_with(|| vote.clone());
            if (vote.chosen, vote.ballot) > (known.chosen, known.ballot) {
                known.clone_from(vote);
            }
        }

        // A majority shares an acceptor with any majority that has chosen a value, so no chosen value can
        // have gone unreported (PMS 2.2).
        if preparing.promised.len() >= majority {
            // Pothole: some proposer has to be the first to propose a value.
            if potholes.wait_for_report && preparing.found.is_empty() {
                return context.rule("count-promises", narrate::waits_for_report(preparing.ballot));
            }
            context.rule("count-promises", narrate::leads(preparing));
            self.become_leader(context);
        }
    }

    /// Becomes the leader, and finishes the slots that earlier ballots left open before it proposes anything
    /// new.
    fn become_leader(&mut self, context: &mut Context<'_>) {
        let role = std::mem::replace(&mut self.role, ProposerRole::Acceptor);
        let ProposerRole::Preparing(PrepareState { ballot, from, found, .. }) = role else { return };
        let next = found.last_key_value().map_or(from, |(last, _)| last.next());
        self.role = ProposerRole::Leading(LeaderState { ballot, next, open: SortedMap::new() });
        context.report_fact(Fact::Leads { ballot });
        // This can happen only if a stale promise was counted.
        if next.0 < from.0 {
            context.rule("adopt", narrate::reuses_slots(from, next));
        }
        for slot in (from.0..next.0).map(Slot) {
            match found.get(&slot) {
                Some(vote) if vote.chosen => self.learn(slot, vote, false, context),
                // The value may have been chosen with the votes of acceptors that have not responded. The
                // leader cannot tell, so it must propose this value instead of its own (PMS 2.2, phase 2a).
                Some(AcceptedValue { ballot: before, payload, .. }) => {
                    context.rule("adopt", narrate::adopts(payload, slot, *before, context));
                    context.concerns(&(slot, payload));
                    context.report_fact(Fact::Adopts { payload: payload.clone(), slot, before: *before });
                    self.propose(slot, payload.clone(), context);
                }
                // No lower ballot can have chosen a value here, so any value is safe. A gap would keep all
                // later slots from being applied, so fill it with a no-op (PMS 3).
                None => {
                    context.rule("adopt", narrate::fills_gap(slot));
                    context.concerns(&slot);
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

    /// Proposes a new value. No promise reported anything from slot `next` on, so the leader is free to
    /// choose (PMS 3).
    fn propose_in_next_slot(&mut self, value: SlotValue, context: &mut Context<'_>) {
        let ProposerRole::Leading(leading) = &mut self.role else { return };
        let slot = leading.next;
        leading.next = slot.next();
        context.rule("propose", narrate::assigns_slot(&value, slot));
        self.propose(slot, value, context);
    }

    /// Phase 2a: sends Accept for `payload` in `slot` (PMS 2.2).
    fn propose(&mut self, slot: Slot, payload: SlotValue, context: &mut Context<'_>) {
        let Some(ballot) = self.own_ballot() else { return };
        context.report_fact(Fact::Proposes { payload: payload.clone(), slot, ballot });
        // The leader accepts its own proposal, and `on_synced` counts that vote once it is durable.
        self.persist(DiskRecord::Accept { slot, ballot, payload: payload.clone() }, context);
        let acceptors = self.acceptors_to_contact_first(context);
        context.broadcast(acceptors, &Message::Accept { ballot, slot, payload: payload.clone() });
        let own = self.unsynced_writes.pending_sync();
        if let ProposerRole::Leading(leading) = &mut self.role {
            leading.open.insert(slot, OpenProposal { payload, accepted: SortedSet::new(), own, late: false });
        }
    }

    /// Handles Accepted. The leader is the distinguished learner, which finds out that a value is chosen and
    /// tells the other nodes (PMS 2.3).
    pub(super) fn on_accepted(&mut self, by: ActorId, ballot: Ballot, slot: Slot, context: &mut Context<'_>) {
        let majority = context.settings().majority();
        let ProposerRole::Leading(leading) = &mut self.role else { return };
        // A value is chosen only when a majority accepts it in the same ballot (PMS 2.2). Votes from
        // different ballots do not add up, even for one value, because a ballot between them may carry
        // another.
        let Some(open) = leading.open.get_mut(&slot).filter(|_| leading.ballot == ballot) else { return };
        open.accepted.insert(by);
        if open.accepted.len() < majority {
            return;
        }
        let Some(OpenProposal { payload, accepted, .. }) = leading.open.remove(&slot) else { return };
        context.rule("choose", narrate::chooses(slot, ballot, &accepted));
        let vote = AcceptedValue { ballot, payload, chosen: true };
        // This announcement may be lost. A node that misses it notices at the next heartbeat and asks.
        if context.settings().eager_announce {
            let votes = [(slot, vote.clone())].into();
            context.broadcast(self.peer_ids(context), &Message::Chosen { votes });
        }
        self.learn(slot, &vote, true, context);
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

    /// Whether this node is the leader and has proposed `command` in a slot that still awaits a majority. That includes commands
    /// that it adopted from other acceptors in phase 1.
    pub(super) fn is_proposed(&self, command: &ClientCommand) -> bool {
        let ProposerRole::Leading(leading) = &self.role else { return false };
        leading.open.values().any(|open| matches!(&open.payload, SlotValue::Command(it) if **it == *command))
    }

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
                        context.rule("request", narrate::forwards(command.client, leader));
                        context.send(leader, Message::Forward(command));
                    }
                    self.start_backoff_timer(context);
                }
                None if context.is_timer_set(Timer::Propose) => {}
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
    /// Returns `None` if that ballot has not been seen recently, or if `MAX_FORWARDING_ATTEMPTS` attempts in a row have failed.
    /// With the `no_backoff` pothole (injected bug), nodes never forward, so the result is always `None`.
    pub fn forwarding_target(&self, context: &Context<'_>) -> Option<ActorId> {
        let (ballot, at) = self.highest_peer_ballot_seen?;
        let (owner, settings) = (ballot.owner(context.settings().nodes), context.settings());
        let trusts = self.failed_ballot_attempts < MAX_FORWARDING_ATTEMPTS && !settings.potholes.no_backoff;
        let recent = context.monotonic_time().since(at) < settings.backoff;
        (owner != self.id && trusts && recent).then_some(owner)
    }

    /// Starts the timer that delays this node's next ballot, because duelling proposers could otherwise preempt each other
    /// forever (“Paxos Made Simple”, section 2.4; “Paxos Made Moderately Complex”, section 3). The wait grows exponentially and
    /// has random jitter.
    fn start_backoff_timer(&self, context: &mut Context<'_>) {
        // Pothole: each proposer's Prepare can arrive in time to block the other's Accept, again and again.
        if context.settings().potholes.no_backoff {
            context.rule("preempted", narrate::skips_backoff());
            return context.set_timer(Timer::Propose, Span::millis(1));
        }
        if !context.is_timer_set(Timer::Propose) {
            let backoff = context.settings().backoff_after(self.failed_ballot_attempts);
            let wait = backoff + Span(context.new_rng().random_below(backoff.0));
            context.rule("preempted", narrate::backs_off(wait));
            context.set_timer(Timer::Propose, wait);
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
        // Acceptors that promise the higher ballot will reject this node's. Abandoning a ballot is always
        // safe (PMS 2.2), and competing at once could keep both from finishing (PMS 2.4).
        if self.own_ballot().is_some() {
            self.role = ProposerRole::Acceptor;
            self.failed_ballot_attempts += 1;
            context.cancel_timer(Timer::Heartbeat);
            context.report_fact(Fact::Preempted { ballot, to: ballot.owner(context.settings().nodes) });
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
        // Only a pothole makes an acceptor reject a ballot without having promised a higher one.
        let Some(ballot) = self.own_ballot().filter(|ballot| *ballot < promised) else { return };
        context.rule("preempted", narrate::abandons(ballot, from, promised));
        self.observe_ballot(promised, context);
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

/// The pothole `first_report`: records `vote` only if no other promise has reported a value for `slot`.
fn keep_first_report(
    preparing: &mut PrepareState,
    from: ActorId,
    slot: Slot,
    vote: &AcceptedValue,
    context: &mut Context<'_>,
) {
    let Some(first) = preparing.found.get(&slot) else {
        context.rule("count-promises", narrate::finds_report(from, slot, vote));
        context.concerns(&(from, slot, &vote.payload));
        preparing.found.insert(slot, vote.clone());
        return;
    };
    if first.payload != vote.payload && (vote.chosen, vote.ballot) > (first.chosen, first.ballot) {
        context.rule("adopt", narrate::ignores_report(from, slot, first, vote));
        context.concerns(&(from, slot, &first.payload, &vote.payload));
    }
}

/// The pothole `most_reported`: records the value that the most acceptors report for `slot`. A tie goes to the higher ballot.
fn keep_most_reported(
    preparing: &mut PrepareState,
    reports: &[(ActorId, Slot, AcceptedValue)],
    slot: Slot,
    context: &mut Context<'_>,
) {
    let votes = || reports.iter().filter(|(_, other, _)| *other == slot).map(|(_, _, vote)| vote);
    let count = |vote: &AcceptedValue| votes().filter(|other| other.payload == vote.payload).count();
    let rank = |vote: &AcceptedValue| (vote.chosen, vote.ballot);
    let Some(commonest) = votes().max_by_key(|vote| (count(vote), rank(vote))) else { return };

    let highest = votes().max_by_key(|vote| rank(vote));
    if let Some(highest) = highest.filter(|highest| highest.payload != commonest.payload) {
        context.rule("adopt", narrate::prefers_commonest(slot, commonest, highest));
        context.concerns(&(slot, &commonest.payload, &highest.payload));
    }
    preparing.found.insert(slot, commonest.clone());
}
