//! Recovery from message loss. A replica that is missing something broadcasts its status, and the others retransmit what it
//! lacks.
//!
//! The paper assumes retransmission (section 3), and Castro's thesis (2001, section 5.2) describes status messages like these.
//! Because every message is signed, any replica can relay another's votes. A single replica that holds 2f+1 commits can
//! therefore bring another up to date, whichever view that replica is in.

use super::message::{ReplicaStatus, ResentSlot};
use super::{
    Context, Digest, DiskRecord, Message, RejectionReason, Replica, SequenceNumber, Timer, Vote, VotePhase,
};
use sim::prelude::*;

/// The maximum number of sequence numbers whose messages a replica resends to a lagging peer in one `Relay` message.
const MAX_RESENT_SLOTS: usize = 8;
/// While a replica makes no progress, its status interval doubles, up to this multiple of the configured interval.
const MAX_STATUS_BACKOFF_FACTOR: u64 = 4;

impl Replica {
    fn current_progress(&self) -> ReplicaStatus {
        let (stable, executed) = (self.stable_checkpoint(), self.last_executed);
        ReplicaStatus { view: self.view(), changing: self.durable_state.changing, stable, executed }
    }

    /// Whether the replica may lack something that its peers can resend: a NEW-VIEW, a state snapshot, votes or the proof of a
    /// stable checkpoint. This is also true just after a restart.
    fn is_missing_messages(&self) -> bool {
        let (disk, stable, executed) = (&self.durable_state, self.stable_checkpoint(), self.last_executed);
        self.just_restarted
            || disk.changing
            || executed < stable
            || self.votes_by_slot.last_key_value().is_some_and(|(number, _)| *number > executed)
            || disk.accepted.last_key_value().is_some_and(|(number, _)| *number > executed)
            || disk.latest_snapshot().is_some_and(|snapshot| snapshot.number > stable)
    }

    /// Starts the status timer, with exponential backoff, if the replica is missing something.
    pub(super) fn arm_status_timer(&mut self, context: &mut Context<'_>) {
        if self.is_missing_messages() && !context.is_timer_set(Timer::Status) {
            let progress = self.current_progress();
            if self.progress_at_status_timer_start.replace(progress) != Some(progress) {
                self.status_count_since_progress = 0;
            }
            let backoff = (1u64 << self.status_count_since_progress.min(10)).min(MAX_STATUS_BACKOFF_FACTOR);
            let wait = context.settings().status_interval * backoff;
            let wait = if self.just_restarted { context.settings().latency_min } else { wait };
            context.set_timer(Timer::Status, wait);
        }
    }

    /// Broadcasts the replica's status if it has made no progress since the timer was set.
    pub(super) fn on_status_timer(&mut self, context: &mut Context<'_>) {
        let has_progressed = self.progress_at_status_timer_start != Some(self.current_progress());
        if !self.is_missing_messages() || (has_progressed && !self.just_restarted) {
            return;
        }
        self.just_restarted = false;
        self.status_count_since_progress += 1;
        let status @ ReplicaStatus { changing, stable, executed, .. } = self.current_progress();
        self.broadcast(&Message::Status(status), context);
        if let Some(change) = self.view_change_by_sender.get(&self.id).filter(|_| changing).cloned() {
            let resends = || {
                let (view, votes) = (change.view, pluralize(change.vote_count() as u64, "signed vote"));
                format!("resends its VIEW-CHANGE for view {view}, which carries {votes}, to every replica")
            };
            // The timer runs once a quorum wants the view, so only the NEW-VIEW is missing.
            let awaits_new_view = context.is_timer_set(Timer::ViewChange);
            if awaits_new_view && context.settings().potholes.timers_for_small_messages {
                context.rule("timer", || {
                    format!("{}, without allowing time for a large NEW-VIEW to arrive", resends())
                });
            } else {
                context.rule("join", resends);
            }
            self.explain_stalled_view_change(context);
            self.broadcast(&Message::ViewChange(change), context);
        }
        if executed < stable {
            self.request_state_transfer(context);
        }
    }

    /// With only 3f replicas, says so if an honest replica has long been waiting for a view that too few others want.
    fn explain_stalled_view_change(&self, context: &mut Context<'_>) {
        const MIN_RETRIES: u32 = 6;
        if !context.settings().potholes.three_f
            || self.status_count_since_progress < MIN_RETRIES
            || context.byzantine_behaviour().is_some()
        {
            return;
        }
        let (view, settings) = (self.view(), context.settings());
        let (needed, size) = (usize::from(settings.weak_quorum_size()), settings.replica_count());
        let senders = || self.view_changes().filter(|change| change.view >= view).map(|change| change.by);
        if senders().count() < needed {
            context.rule("join", || {
                format!(
                    "is stuck waiting for view {view} with VIEW-CHANGE messages from only {}, and the others \
                     join only after {needed}; it no longer votes, and with {size} replicas instead of {}, too few \
                     other backups time out with it",
                    join_as_prose_list(senders()),
                    size + 1
                )
            });
        }
    }

    /// Sends `from` whatever its status shows that it lacks and this replica has.
    pub(super) fn on_status(&mut self, from: ActorId, status: ReplicaStatus, context: &mut Context<'_>) {
        let ReplicaStatus { view, changing, stable, executed } = status;
        if view < self.view() || (view == self.view() && changing) {
            self.send_current_view_proof(from, context);
        }
        if stable < self.stable_checkpoint() {
            let proof = Arc::clone(&self.durable_state.proof);
            self.send_when_durable(from, Message::Proof(proof), context);
        } else {
            // Resend this replica's CHECKPOINT messages for sequence numbers above `stable`.
            let own = self.checkpoint_votes.values().filter(|it| it.by == self.id && it.number > stable);
            for vote in own.cloned().collect::<Vec<_>>() {
                self.send_when_durable(from, Message::Vote(vote), context);
            }
        }
        let from_number = executed.max(self.stable_checkpoint()).next();
        let voted = self.votes_by_slot.range(from_number..).map(|(number, _)| *number);
        let accepted = self.durable_state.accepted.range(from_number..).map(|(number, _)| *number);
        let numbers: SortedSet<SequenceNumber> = voted.chain(accepted).collect();
        let numbers = numbers.into_iter().take(MAX_RESENT_SLOTS);
        let slots: Arc<[_]> = numbers.filter_map(|number| self.build_resent_slot(number)).collect();
        if !slots.is_empty() {
            self.send_when_durable(from, Message::Relay(slots), context);
        }
    }

    /// Collects the pre-prepare, request and votes that this replica holds for sequence number `number`, to resend to a lagging
    /// peer. Returns `None` if it has neither a pre-prepare nor votes.
    fn build_resent_slot(&self, number: SequenceNumber) -> Option<ResentSlot> {
        let slot = self.votes_by_slot.get(&number);
        let pre_prepare = self.durable_state.accepted.get(&number).cloned();
        let digest = self.committed_digest(number).or(pre_prepare.as_ref().map(|vote| vote.digest));
        let request = digest.and_then(|digest| self.durable_state.request_with_digest(digest)).cloned();
        let votes = slot.into_iter().flat_map(|slot| slot.prepares.values().chain(slot.commits.values()));
        let votes: Arc<[Vote]> = votes.cloned().collect();
        let has_content = pre_prepare.is_some() || !votes.is_empty();
        has_content.then_some(ResentSlot { number, pre_prepare, request, votes })
    }

    /// Handles the pre-prepares, requests and votes that `from` has resent to help this replica catch up. Each validly signed
    /// vote counts as if its signer had sent it directly.
    pub(super) fn on_resent_slots(&mut self, from: ActorId, slots: &[ResentSlot], context: &mut Context<'_>) {
        for ResentSlot { number, pre_prepare, request, votes } in slots.iter().take(MAX_RESENT_SLOTS) {
            if !self.is_within_watermarks(*number, context) {
                continue;
            }
            let digest = request.as_ref().and_then(|it| Self::verified_request_digest(from, it, context));
            if let Some(vote) = pre_prepare.as_ref().filter(|vote| vote.number == *number) {
                self.on_pre_prepare(from, vote.clone(), request.as_ref(), context);
            }
            let votes = votes.iter().filter(|vote| vote.number == *number);
            let votes = votes.filter(|vote| matches!(vote.phase, VotePhase::Prepare | VotePhase::Commit));
            let settings = context.settings();
            let unsigned = settings.potholes.unsigned_relay;
            let valid =
                |vote: &Vote| (unsigned && settings.is_member(vote.by)) || settings.is_signed_by_member(vote);
            let (valid, forged): (Vec<Vote>, Vec<Vote>) = votes.cloned().partition(valid);
            let mixes_schemes =
                settings.potholes.scheme_from_message || settings.potholes.old_scheme_accepted;
            let is_forged = |vote: &&Vote| {
                let is_relabelled = vote.signature.scheme() != settings.signers.scheme();
                (unsigned && !settings.is_signed_by_member(vote))
                    || (mixes_schemes && is_relabelled && vote.by != from)
            };
            let accepted_forgeries = valid.iter().filter(is_forged).count();
            if let Some(vote) = forged.first() {
                Self::report_invalid_message(RejectionReason::InvalidSignature, from, vote.by, context);
            }
            for vote in valid.iter().filter(|_| !unsigned) {
                Self::report_other_algorithm(from, vote, context);
            }
            if !valid.is_empty() {
                context.rule("relay", || {
                    let votes = pluralize(valid.len() as u64, "vote");
                    let accepts = format!("accepts {votes} for sequence number {number} from {from}");
                    let forged = format!("{accepted_forgeries} of them are forged in other replicas' names");
                    match (unsigned, accepted_forgeries) {
                        (true, 0) => format!("{accepts} on trust, and none is forged"),
                        (true, _) => format!("{accepts} without checking each signature; {forged}"),
                        (false, 0) => format!("{accepts} after checking each signature"),
                        (false, _) => format!("{accepts}; {forged}"),
                    }
                });
                context.concerns(&(from, number));
            }
            self.record_resent_votes(*number, &valid, context);
            // Store a request that the replica knew only by its digest (the paper's replica that is “missing some request
            // message m”).
            if let (Some(request), Some(digest)) = (request, digest)
                && self.is_missing_request(*number, digest)
            {
                let request = Arc::clone(request);
                self.persist(DiskRecord::Body { number: *number, digest, request }, context);
                self.try_commit_and_execute(*number, context);
            }
        }
    }

    /// Records the `votes` that a peer has resent for sequence number `number`. Normally only a signer's first vote counts, but a
    /// set of 2f+1 matching commits replaces earlier votes. Otherwise a Byzantine replica's earlier, conflicting vote could block
    /// the quorum.
    fn record_resent_votes(&mut self, number: SequenceNumber, votes: &[Vote], context: &mut Context<'_>) {
        let (settings, quorum) = (context.settings(), usize::from(context.settings().quorum_size()));
        let commits = || votes.iter().filter(|vote| vote.phase == VotePhase::Commit);
        let alike = |one| commits().filter(move |vote| vote.matches_slot_and_digest(one));

        let decided = commits().find(|one| settings.count_distinct_signers(alike(*one)) >= quorum);
        for vote in votes {
            if vote.phase == VotePhase::Commit && decided.is_some_and(|it| vote.matches_slot_and_digest(it)) {
                self.votes_by_slot.entry(number).or_default().commits.insert(vote.by, vote.clone());
            } else if vote.by != self.id {
                self.record_vote(vote.clone());
            }
        }
        if !votes.is_empty() {
            self.try_commit_and_execute(number, context);
        }
    }

    /// Whether the replica has accepted or committed `digest` at `number`, but does not have the request.
    fn is_missing_request(&self, number: SequenceNumber, digest: Digest) -> bool {
        let accepted = self.durable_state.accepted.get(&number).is_some_and(|vote| vote.digest == digest);
        let wanted = accepted || self.committed_digest(number) == Some(digest);
        number > self.stable_checkpoint() && wanted && !self.has_request(digest)
    }
}
