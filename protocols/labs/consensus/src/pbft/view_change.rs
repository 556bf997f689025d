//! View changes (section 4.4) and the rules that trigger them (section 4.5.2).
//!
//! A replica that times out stops taking part in its view and sends a VIEW-CHANGE with its prepared certificates. The next
//! primary collects 2f+1 of these messages, which leave it no choice: each sequence number keeps the request with the newest
//! certificate, and a number without a certificate gets the null request. Every backup recomputes that order from the same
//! messages, so a Byzantine primary gains nothing by falsifying it.
//!
//! For liveness, a replica starts its timer only once 2f+1 replicas have asked for its view or a later one, and doubles the
//! timeout after each failed view. If f+1 others ask for later views, it joins the earliest of them. The paper counts only
//! messages for exactly the same view, because it assumes that no message is lost. Here a replica may move on before its
//! VIEW-CHANGE arrives, so its later message counts for the earlier view too.

use super::RejectionReason::{self, InvalidNewView, InvalidSignature, MalformedCertificate};
use super::checkpoint::is_checkpoint_proof;
use super::fact::ViewChangeReason::{self, *};
use super::fact::describe_small_quorum;
use super::signed_messages::ViewChange;
use super::{
    Context, Digest, DiskRecord, Fact, Message, NewView, PreparedCertificate, Replica, Role, SequenceNumber,
    Settings, Timer, View, Vote, VotePhase, keys,
};
use sim::prelude::*;
/// The digest of the request that a new view assigns to each sequence number, in ascending order of sequence number.
type DigestsBySequenceNumber = Vec<(SequenceNumber, Digest)>;
/// The reason why a message is invalid, with a human-readable explanation.
type ExplainedRejection = (RejectionReason, String);

/// Computes which request each sequence number gets in a new view, from 2f+1 VIEW-CHANGE messages. Returns the latest stable
/// checkpoint (the paper's min-s) and an assignment for each later number up to the highest one that has a prepared certificate
/// (max-s). A number gets the request whose certificate has the highest view, or the null request if it has no certificate.
fn new_view_assignments(changes: &[Arc<ViewChange>]) -> (SequenceNumber, DigestsBySequenceNumber) {
    let stable = changes.iter().map(|change| change.stable).max().unwrap_or_default();
    let mut newest: SortedMap<SequenceNumber, (View, Digest)> = SortedMap::new();
    for certificate in changes.iter().flat_map(|change| change.prepared.iter()) {
        let Vote { view, number, digest, .. } = &certificate.pre_prepare;
        let known = newest.entry(*number).or_insert((*view, *digest));
        if known.0 < *view {
            *known = (*view, *digest);
        }
    }
    let last = newest.last_key_value().map_or(stable, |(number, _)| *number);
    let request = |number: SequenceNumber| newest.get(&number).map_or(Digest::NULL, |(_, digest)| *digest);
    let numbers = (stable.0 + 1..=last.0).map(SequenceNumber);
    (stable, numbers.map(|number| (number, request(number))).collect())
}

impl Replica {
    /// Moves on to the next view, because a request did not execute or the requested view did not start in time.
    pub(super) fn on_view_change_timeout(&mut self, context: &mut Context<'_>) {
        let (view, timeout) = (self.view(), self.view_change_timeout);
        let (reason, what) = match self.durable_state.changing {
            true => (NewViewTimedOut, "the new view has not started"),
            false => (RequestTimedOut, "a request has not executed"),
        };
        let primary = context.settings().primary(view);
        let is_hasty = self.durable_state.changing && context.settings().potholes.timers_for_small_messages;
        context.rule("timer", || {
            let lapse = if is_hasty {
                ", without allowing for the time that large signatures take to send"
            } else {
                ""
            };
            let timeout = timeout.rounded();
            format!("gives up on view {view} (led by {primary}), because {what} within {timeout}{lapse}")
        });
        self.start_view_change(view.next(), reason, context);
    }

    /// Handles the user's `suspect` command by starting a view change to the next view, as if the primary had failed.
    pub(super) fn on_suspect_primary_command(&mut self, context: &mut Context<'_>) {
        let view = self.view().next();
        context.await_goal(view, format!("no primary has started view {view}"));
        self.start_view_change(view, UserSuspectedPrimary, context);
    }

    /// Stops taking part in earlier views and broadcasts a VIEW-CHANGE for `view`. The timeout doubles if nothing was executed
    /// since the previous view change (section 4.5.2).
    fn start_view_change(&mut self, view: View, reason: ViewChangeReason, context: &mut Context<'_>) {
        let (abandoned, quorum) = (self.view(), context.settings().quorum_size());
        if self.durable_state.changing && context.settings().primary(abandoned) == self.id {
            context.rule("join", || {
                format!(
                    "could not start view {abandoned} as its primary, because it never held {quorum} valid \
                     VIEW-CHANGE messages for that view"
                )
            });
        }
        if !std::mem::take(&mut self.has_executed_since_view_change) {
            self.view_change_timeout =
                (self.view_change_timeout * 2).min(context.settings().view_change_timeout_max);
        }
        self.persist(DiskRecord::Change(view), context);
        self.role = Role::Changing;
        context.cancel_timer(Timer::ViewChange);
        context.report_fact(Fact::Changing { view, why: reason });
        let change = Arc::new(self.build_view_change(context));
        self.view_change_by_sender.insert(self.id, Arc::clone(&change));
        self.broadcast(&Message::ViewChange(change), context);
        self.advance_view_change(context);
    }

    /// Builds this replica's signed VIEW-CHANGE: its last stable checkpoint with proof, and its prepared certificates since
    /// then.
    pub(super) fn build_view_change(&self, context: &Context<'_>) -> ViewChange {
        let (view, stable, disk) = (self.view(), self.stable_checkpoint(), &self.durable_state);
        let proof = Arc::clone(&disk.proof);
        let prepared: Arc<[_]> = disk.prepared.values().cloned().collect();
        let signature = keys::sign(&ViewChange::statement_to_sign(view, stable, &proof, &prepared), context);
        ViewChange { view, stable, proof, prepared, by: self.id, signature }
    }

    /// Validates and records another replica's VIEW-CHANGE.
    pub(super) fn on_view_change(
        &mut self,
        from: ActorId,
        change: Arc<ViewChange>,
        context: &mut Context<'_>,
    ) {
        let (view, by) = (change.view, change.by);
        if by == self.id || self.view_change_by_sender.get(&by).is_some_and(|known| known.view >= view) {
            return;
        }
        if self.has_entered_view(view) {
            context.rule("join", || {
                let current = self.view();
                format!("ignores {by}'s VIEW-CHANGE for view {view}, because it is already in view {current}")
            });
            return self.send_current_view_proof(by, context);
        }
        if let Err((what, reason)) = check_view_change(&change, context.settings()) {
            context.rule("join", || format!("rejects {by}'s VIEW-CHANGE, because {reason}"));
            return Self::report_invalid_message(what, from, by, context);
        }
        self.view_change_by_sender.insert(by, change);
        self.advance_view_change(context);
    }

    /// Takes the next step in a view change, given the VIEW-CHANGE messages received so far. If f+1 replicas ask for later views,
    /// this replica joins the earliest of them. Otherwise, once a quorum asks for the view that it is changing to, it starts the
    /// view-change timer and, if it is that view's primary, starts the view.
    fn advance_view_change(&mut self, context: &mut Context<'_>) {
        let (view, settings) = (self.view(), context.settings());
        let (weak, quorum) = (usize::from(settings.weak_quorum_size()), usize::from(settings.quorum_size()));
        let primary = settings.primary(view);
        // Section 4.5.2: if f+1 others ask for later views, join the earliest of them.
        let later = || self.view_changes().map(|change| change.view).filter(|other| *other > view);
        let count = later().count();
        if let Some(smallest) = later().min().filter(|_| count >= weak) {
            context.rule("join", || {
                format!(
                    "joins view {smallest}, because {count} replicas want a view above {view}, \
                     and f+1 is {weak}"
                )
            });
            return self.start_view_change(smallest, RequestedByOtherReplicas, context);
        }
        if !self.durable_state.changing {
            return;
        }
        let as_far = self.view_changes().filter(|change| change.view >= view).count();
        if as_far >= quorum && !context.is_timer_set(Timer::ViewChange) {
            context.set_timer(Timer::ViewChange, self.view_change_timeout);
        }
        let here: Arc<[_]> = self.view_changes().filter(|change| change.view == view).cloned().collect();
        if primary == self.id && here.len() >= quorum {
            let safe = context.settings().safe_quorum_size();
            context.rule("new-view", || {
                let senders = join_as_prose_list(here.iter().map(|change| change.by));
                let lapse = describe_small_quorum(here.len(), safe);
                let prepared = here.iter().flat_map(|change| change.prepared.iter());
                let reports = match prepared.map(|it| it.pre_prepare.number).max() {
                    Some(last) => {
                        format!("the highest sequence number that they report as prepared is {last}")
                    }
                    None => "none of them reports a prepared request".to_owned(),
                };
                let (_, order) = new_view_assignments(&here);
                let gaps: Vec<_> = order.iter().filter(|it| it.1 == Digest::NULL).map(|it| it.0).collect();
                let nulls = match gaps[..] {
                    [] => String::new(),
                    [only] => format!(", and it fills the gap at {only} with a null request"),
                    [first, .., last] => {
                        format!(", and it fills the gaps from {first} to {last} with null requests")
                    }
                };
                format!(
                    "starts view {view} with VIEW-CHANGE messages from {senders}{lapse}; {reports}{nulls}"
                )
            });
            context.concerns(&view);
            self.start_view_as_primary(here, context);
        }
    }

    /// As the new primary, broadcasts a NEW-VIEW with the 2f+1 VIEW-CHANGE messages and the pre-prepares that follow from them.
    fn start_view_as_primary(&mut self, changes: Arc<[Arc<ViewChange>]>, context: &mut Context<'_>) {
        let view = self.view();
        let (_, order) = new_view_assignments(&changes);
        let vote = |(number, digest)| self.sign_vote(VotePhase::PrePrepare, number, digest, context);
        let proposals: Arc<[Vote]> = order.into_iter().map(vote).collect();
        let signature = keys::sign(&NewView::statement_to_sign(view, &changes, &proposals), context);
        let new_view = Arc::new(NewView { view, changes, proposals, by: self.id, signature });
        self.enter_view(&new_view, context);
        self.broadcast(&Message::NewView(new_view), context);
        self.propose_pending_requests(context);
    }

    /// Validates a NEW-VIEW, enters the view and sends a PREPARE for each of its pre-prepares.
    pub(super) fn on_new_view(&mut self, from: ActorId, new_view: &Arc<NewView>, context: &mut Context<'_>) {
        let (view, by, settings) = (new_view.view, new_view.by, context.settings());
        if self.has_entered_view(view) {
            if view < self.view() {
                context.rule("join", || {
                    let (votes, current) =
                        (pluralize(new_view.vote_count() as u64, "signed vote"), self.view());
                    format!(
                        "ignores {by}'s NEW-VIEW for view {view}, which carries {votes}, \
                         because it has already moved on to view {current}"
                    )
                });
            }
            return;
        }
        let is_signed =
            || settings.signers.accepts_signature(by, &new_view.signed_statement(), &new_view.signature);
        let is_primary =
            settings.is_or_was_valid(view, SequenceNumber(0), |settings| by == settings.primary(view));
        if !is_primary || by == self.id || !is_signed() {
            return Self::report_invalid_message(InvalidSignature, from, by, context);
        }
        let unchecked = settings.potholes.unchecked_new_view;
        if !unchecked && let Err((what, reason)) = check_new_view(new_view, settings) {
            context.rule("enter-view", || {
                format!("rejects the NEW-VIEW for view {view} from {by}, because {reason}")
            });
            return Self::report_invalid_message(what, from, by, context);
        }
        let explains = unchecked && context.is_replaying_for_explanation();
        let flaw = if explains { check_new_view(new_view, settings).err() } else { None };
        context.rule("enter-view", || {
            if let Some((_, reason)) = flaw {
                let carried = new_view.proposals.iter().filter(|vote| vote.digest != Digest::NULL);
                let requests = pluralize(carried.count() as u64, "request");
                return format!(
                    "enters view {view} without checking {by}'s NEW-VIEW, which carries over {requests} \
                     and is invalid, because {reason}"
                );
            }
            if unchecked {
                return format!("enters view {view} by trusting {by}'s NEW-VIEW, which happens to be valid");
            }
            format!("enters view {view} after checking that {by}'s pre-prepares follow from the VIEW-CHANGE messages")
        });
        context.concerns(&(by, view));
        self.enter_view(new_view, context);
        let stable = self.stable_checkpoint();
        for order in new_view.proposals.iter().filter(|order| order.number > stable) {
            let prepare = self.sign_vote(VotePhase::Prepare, order.number, order.digest, context);
            self.broadcast_vote(prepare, context);
        }
        self.replay_pre_prepares(context);
    }

    /// Enters a new view. Its pre-prepares replace those that the replica accepted in earlier views.
    fn enter_view(&mut self, new_view: &Arc<NewView>, context: &mut Context<'_>) {
        self.persist(DiskRecord::Enter(Arc::clone(new_view)), context);
        self.view_change_by_sender.retain(|_, change| change.view > new_view.view);
        context.cancel_timer(Timer::ViewChange);
        let (from, _) = new_view_assignments(&new_view.changes);
        let named = |vote: &Vote| (vote.number, vote.digest, self.durable_state.request_label(vote.digest));
        let order = new_view.proposals.iter().map(named).collect();
        context.report_fact(Fact::Entered { view: new_view.view, from, order });
        self.become_primary_or_backup(context);
        let newest = new_view.changes.iter().max_by_key(|change| change.stable);
        if let Some(change) = newest.filter(|change| change.stable > self.stable_checkpoint())
            && is_checkpoint_proof(&change.proof, change.stable, context.settings())
        {
            self.adopt_stable_checkpoint(Arc::clone(&change.proof), context);
        }
        self.arm_view_change_timer(context);
        self.forward_pending_requests(context);
    }

    /// Sends a lagging replica the NEW-VIEW for the current view, or this replica's VIEW-CHANGE if the view has not started.
    pub(super) fn send_current_view_proof(&mut self, replica: ActorId, context: &mut Context<'_>) {
        let proof = match self.durable_state.changing {
            true => self.view_change_by_sender.get(&self.id).cloned().map(Message::ViewChange),
            false => self.durable_state.new_view.clone().map(Message::NewView),
        };
        if let Some(Message::NewView(new_view)) = &proof
            && context.settings().link > 0
        {
            context.rule("join", || {
                let (view, votes) = (new_view.view, pluralize(new_view.vote_count() as u64, "signed vote"));
                format!(
                    "answers {replica} with another copy of the NEW-VIEW for view {view} ({votes}), \
                     so its later messages to {replica} queue behind that copy"
                )
            });
        }
        if let Some(proof) = proof {
            self.send_when_durable(replica, proof, context);
        }
    }
}

// --- certificates ---

/// Checks a VIEW-CHANGE: its signature, its checkpoint proof, and that each prepared certificate is signed by that view's
/// primary and 2f backups.
fn check_view_change(change: &ViewChange, settings: &Settings) -> Result<(), ExplainedRejection> {
    let ViewChange { by, stable, ref signature, .. } = *change;
    let is_signed = || settings.signers.accepts_signature(by, &change.signed_statement(), signature);
    if !settings.is_member(by) || !is_signed() {
        return Err((InvalidSignature, format!("{by}'s signature is invalid")));
    }
    let malformed = |reason: String| Err((MalformedCertificate, reason));
    if stable > SequenceNumber(0) && !is_checkpoint_proof(&change.proof, stable, settings) {
        return malformed(format!("the checkpoint at sequence number {stable} has no valid proof"));
    }
    let mut last = stable;
    for certificate in change.prepared.iter() {
        let Vote { number, view, .. } = certificate.pre_prepare;
        if number <= last || !settings.is_within_watermarks(stable, number) || view >= change.view {
            let reason =
                format!("the certificate for sequence number {number} is out of range or out of order");
            return malformed(reason);
        }
        if !settings.is_or_was_valid(view, number, |settings| is_valid_certificate(certificate, settings)) {
            return malformed(format!("the prepared certificate for sequence number {number} is invalid"));
        }
        last = number;
    }
    Ok(())
}

/// Checks that a NEW-VIEW has 2f+1 valid VIEW-CHANGE messages and exactly the pre-prepares that follow from them.
fn check_new_view(new_view: &NewView, settings: &Settings) -> Result<(), ExplainedRejection> {
    let invalid = |reason: String| Err((InvalidNewView, reason));
    let senders: SortedSet<ActorId> = new_view.changes.iter().map(|change| change.by).collect();
    let is_quorum = |settings: &Settings| senders.len() >= usize::from(settings.quorum_size());
    if !settings.is_or_was_valid(new_view.view, SequenceNumber(0), is_quorum)
        || senders.len() < new_view.changes.len()
    {
        let quorum = settings.quorum_size();
        return invalid(format!("it does not contain one VIEW-CHANGE each from at least {quorum} replicas"));
    }
    for change in new_view.changes.iter() {
        if change.view != new_view.view {
            return invalid(format!("{}'s VIEW-CHANGE is for view {}", change.by, change.view));
        }
        check_view_change(change, settings)?;
    }
    let (_, order) = new_view_assignments(&new_view.changes);
    if !new_view.proposals.iter().map(|vote| (vote.number, vote.digest)).eq(order) {
        return invalid("its pre-prepares do not follow from its VIEW-CHANGE messages".to_owned());
    }
    let signed = |vote: &Vote| {
        vote.phase == VotePhase::PrePrepare
            && (vote.view, vote.by) == (new_view.view, new_view.by)
            && vote.has_valid_signature(&settings.signers)
    };
    if !new_view.proposals.iter().all(signed) {
        return Err((InvalidSignature, format!("{}'s signature on a pre-prepare is invalid", new_view.by)));
    }
    Ok(())
}

/// Whether a prepared certificate is valid: a signed pre-prepare from the primary and 2f matching signed prepares from backups.
fn is_valid_certificate(certificate: &PreparedCertificate, settings: &Settings) -> bool {
    let order = &certificate.pre_prepare;

    let good = |vote: &&Vote| {
        vote.phase == VotePhase::Prepare
            && vote.matches_slot_and_digest(order)
            && vote.by != order.by
            && settings.is_signed_by_member(vote)
    };
    order.phase == VotePhase::PrePrepare
        && order.view > View(0)
        && order.by == settings.primary(order.view)
        && order.has_valid_signature(&settings.signers)
        && settings.count_distinct_signers(certificate.prepares.iter().filter(good))
            >= usize::from(settings.required_prepares())
}

#[cfg(test)]
mod tests {
    use super::super::keys::Signature;
    use super::*;
    use proptest::prelude::*;

    const NONE: Signature = Signature::Tag(0);

    fn d(n: u64) -> Digest {
        if n == 0 { Digest::NULL } else { Digest([n, 0, 0, 0]) }
    }

    /// A VIEW-CHANGE from node `by`, with a (sequence number, view, request) triple for each prepared certificate.
    fn change(by: u16, stable: u64, prepared: &[(u64, u64, u64)]) -> Arc<ViewChange> {
        let certificate = |(number, view, request): &(u64, u64, u64)| {
            let pre_prepare = Vote {
                phase: VotePhase::PrePrepare,
                view: View(*view),
                number: SequenceNumber(*number),
                digest: d(*request),
                by: ActorId::node(1),
                signature: NONE,
            };
            Arc::new(PreparedCertificate { pre_prepare, prepares: [].into() })
        };
        Arc::new(ViewChange {
            view: View(9),
            stable: SequenceNumber(stable),
            proof: [].into(),
            prepared: prepared.iter().map(certificate).collect(),
            by: ActorId::node(by),
            signature: NONE,
        })
    }

    /// Section 4.4: each sequence number between min-s and max-s gets the request with the newest certificate, or null.
    #[test]
    fn the_order_of_a_new_view_follows_from_what_prepared() {
        type Said = (u64, &'static [(u64, u64, u64)]);
        type Row = (&'static str, [Said; 3], u64, &'static [(u64, u64)]);
        let table: [Row; 6] = [
            ("nothing prepared", [(0, &[]), (0, &[]), (0, &[])], 0, &[]),
            ("one knows of it", [(0, &[(1, 1, 7)]), (0, &[]), (0, &[])], 0, &[(1, 7)]),
            (
                "a gap gets null",
                [(0, &[(1, 1, 7)]), (0, &[(3, 1, 8)]), (0, &[])],
                0,
                &[(1, 7), (2, 0), (3, 8)],
            ),
            (
                "the newest view counts",
                [(0, &[(1, 1, 7)]), (0, &[(1, 3, 8)]), (0, &[(1, 2, 9)])],
                0,
                &[(1, 8)],
            ),
            (
                "a null request may be the newest",
                [(0, &[(1, 1, 7)]), (0, &[(1, 2, 0)]), (0, &[])],
                0,
                &[(1, 0)],
            ),
            (
                "what is stable is over",
                [(10, &[(11, 2, 7)]), (0, &[(9, 1, 8), (10, 1, 9)]), (0, &[])],
                10,
                &[(11, 7)],
            ),
        ];
        for (what, said, stable, order) in table {
            let changes: Vec<Arc<ViewChange>> =
                (1..).zip(said).map(|(by, (stable, prepared))| change(by, stable, prepared)).collect();
            let order: Vec<(SequenceNumber, Digest)> =
                order.iter().map(|(n, r)| (SequenceNumber(*n), d(*r))).collect();
            assert_eq!(new_view_assignments(&changes), (SequenceNumber(stable), order), "{what}");
        }
    }

    proptest! {
        /// Section 4.5.1: a request that commits in a view has prepared at f+1 honest replicas, so any 2f+1 VIEW-CHANGE
        /// messages carry it over. The other replicas may report older certificates for other requests, newer certificates for
        /// the same request, or none.
        #[test]
        fn every_new_view_carries_over_a_committed_request(
            f in 1u16..=3,
            view in 2u64..6,
            says in prop::collection::vec((0u64..8, 1u64..4), 10),
            first in any::<prop::sample::Index>(),
            shuffle in Just((0u16..10).collect::<Vec<_>>()).prop_shuffle(),
        ) {
            let count = 3 * f + 1;
            let committed = 9;
            // Any f+1 consecutive replicas are honest and have prepared the request.
            let first = u16::try_from(first.index(usize::from(count))).unwrap();
            let saw = |by: u16| (by + count - first) % count <= f;
            let change_of = |by: u16| {
                let (at, request) = says[usize::from(by)];
                let certificate = match at {
                    _ if saw(by) => Some((1, view, committed)),
                    0 => None,
                    older if older < view => Some((1, older, request)),
                    newer => Some((1, newer, committed)),
                };
                change(by + 1, 0, certificate.as_slice())
            };
            let quorum: Vec<u16> = shuffle.into_iter().filter(|by| *by < count).take(usize::from(2 * f + 1)).collect();
            let changes: Vec<Arc<ViewChange>> = quorum.into_iter().map(change_of).collect();
            let (_, order) = new_view_assignments(&changes);
            prop_assert_eq!(order, vec![(SequenceNumber(1), d(committed))]);
        }
    }
}
