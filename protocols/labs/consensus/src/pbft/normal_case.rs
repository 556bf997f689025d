//! The normal case (sections 4.1 and 4.2): a request gets a sequence number, passes through three phases, and is executed.
//!
//! *Pre-prepare* and *prepare* make the honest replicas agree on one order within a view: a replica accepts only one request
//! per sequence number, and any two quorums of 2f+1 share an honest replica. *Commit* makes that order survive view changes:
//! once 2f+1 replicas have prepared a request, every quorum that starts a later view includes an honest replica that remembers
//! it.

use super::RejectionReason::{InvalidSignature, MalformedCertificate};
use super::byzantine::explain_misbehaviour;
use super::fact::{describe_request, describe_small_quorum};
use super::replica::PendingRequest;
use super::{
    Context, Digest, DiskRecord, ExecutionResult, Fact, Message, PreparedCertificate, Replica, Reply,
    Request, Role, SequenceNumber, Signature, Timer, View, Vote, VotePhase, keys,
};
use crate::store::{ClientCommand, Response, format_optional_value};
use sim::prelude::*;

impl Replica {
    // --- requests (section 4.1) ---

    /// Handles a request that a client has sent or a backup has forwarded.
    pub(super) fn on_request(&mut self, from: ActorId, request: Arc<Request>, context: &mut Context<'_>) {
        if Self::verified_request_digest(from, &request, context).is_none() {
            return;
        }
        let Request { client, timestamp, direct, .. } = *request;
        if direct {
            return self.serve_unordered_read(&request, context);
        }
        if let Some(response) = self.store.cached_response(client, timestamp) {
            if response == Response::Superseded {
                return context.rule("request", || {
                    format!(
                        "ignores request {timestamp} from {client}, \
                         because it has already replied to a later request"
                    )
                });
            }
            context.rule("request", || format!("resends its reply to {client}'s request {timestamp}"));
            context.report_fact(Fact::Repeated { client });
            return self.reply(&request, response, None, context);
        }
        // Queue the request. The primary assigns it a sequence number. A backup forwards it to the primary and
        // starts the view-change timer.
        self.enqueue_request(&request);
        match &self.role {
            Role::Primary(_) => self.propose_pending_requests(context),
            Role::Backup if from == client => self.forward_to_primary(request, context),
            Role::Backup | Role::Changing => {}
        }
        self.arm_view_change_timer(context);
    }

    /// Returns the request's digest if its client's signature is valid. Otherwise reports that `sender`, which sent or forwarded the
    /// request, sent an invalid message, and returns `None`.
    pub(super) fn verified_request_digest(
        sender: ActorId,
        request: &Request,
        context: &mut Context<'_>,
    ) -> Option<Digest> {
        let Request { client, timestamp, direct, signature, .. } = request;
        let digest = request.digest();
        let statement = Request::statement_to_sign(*client, *timestamp, digest, *direct);
        let is_valid = client.is_client()
            && (!direct || request.operation.is_read())
            && context.settings().signers.accepts_signature(*client, &statement, signature);
        if !is_valid {
            Self::report_invalid_message(InvalidSignature, sender, *client, context);
        }
        is_valid.then_some(digest)
    }

    fn forward_to_primary(&self, request: Arc<Request>, context: &mut Context<'_>) {
        let (primary, client) = (context.settings().primary(self.view()), request.client);
        context.rule("request", || format!("forwards {client}'s request to the primary, {primary}"));
        context.send(primary, Message::Request(request));
    }

    /// Forwards a backup's pending requests after a view change, because the new primary may never have received them.
    pub(super) fn forward_pending_requests(&self, context: &mut Context<'_>) {
        if let Role::Backup = self.role {
            self.pending_requests().for_each(|request| self.forward_to_primary(Arc::clone(request), context));
        }
    }

    fn enqueue_request(&mut self, request: &Arc<Request>) {
        if self.store.cached_response(request.client, request.timestamp).is_some() {
            return;
        }
        let place = self.next_request_arrival_number;
        let new = || PendingRequest { place, request: Arc::clone(request) };
        let known = self.pending_requests.entry(request.client).or_insert_with(new);
        if known.place == place {
            self.next_request_arrival_number += 1;
        } else if known.request.timestamp < request.timestamp {
            known.request = Arc::clone(request);
        }
    }

    /// Answers a read from this replica's own state, without running consensus (PBFT paper, section 5.1). That state holds only
    /// committed writes. A replica that restarts with an older state does not answer until it has caught up to where it was
    /// before.
    fn serve_unordered_read(&mut self, request: &Request, context: &mut Context<'_>) {
        let (executed, reached) = (self.last_executed, self.durable_state.reached);
        if executed < reached {
            return context.rule("direct-read", || {
                format!(
                    "cannot serve a direct read, because it had reached sequence number {reached} before it \
                     restarted and has only caught up to {executed}"
                )
            });
        }
        let key = request.operation.key();
        let (value, written) = (self.store.get(key).cloned(), self.store.write_sequence_number(key));
        context.rule("direct-read", || {
            let (client, result) = (request.client, quote_client_result(&format_optional_value(&value)));
            format!("answers {client}'s read from its state at sequence number {executed} with {result}")
        });
        self.reply(request, Response::Value(value), Some(written), context);
    }

    /// Signs a reply to `request` and sends it to the client. For a direct (unordered) read, `last_write` is the sequence
    /// number of the last write to the key; otherwise it is `None`.
    fn reply(
        &mut self,
        request: &Request,
        response: Response,
        last_write: Option<u64>,
        context: &mut Context<'_>,
    ) {
        let Request { client, timestamp, .. } = *request;
        // The signature is a placeholder until the reply is complete.
        let (view, by, signature) = (self.view(), self.id, Signature::Tag(0));
        let (direct, written) = (last_write.is_some(), last_write.unwrap_or_default());
        let mut reply = Reply { view, client, timestamp, response, direct, written, by, signature };
        reply.signature = keys::sign(&reply.signed_statement(), context);
        let message = Message::Reply(Arc::new(reply));
        if context.settings().uses_unordered_reads() {
            self.send_when_durable(client, message, context);
        } else {
            explain_misbehaviour(&message, std::iter::once(client), context);
            context.send(client, message);
        }
    }

    // --- pre-prepare ---

    /// As the primary, assigns sequence numbers to pending requests in arrival order, up to the high watermark.
    pub(super) fn propose_pending_requests(&mut self, context: &mut Context<'_>) {
        while let Role::Primary(order) = &self.role {
            let number = order.next.max(self.stable_checkpoint().next());
            let fresh = |PendingRequest { request, .. }: &&PendingRequest| {
                order.proposed.get(&request.client).is_none_or(|newest| *newest < request.timestamp)
            };
            let first = self.pending_requests.values().filter(fresh).min_by_key(|waiting| waiting.place);
            let Some(request) = first.map(|waiting| Arc::clone(&waiting.request)) else { return };
            if !self.is_within_watermarks(number, context) {
                return context.rule("pre-prepare", || {
                    format!("cannot assign sequence number {number} until the next checkpoint is stable")
                });
            }
            self.propose(number, request, context);
        }
    }

    /// As the primary, assigns `number` to the request and broadcasts the pre-prepare.
    fn propose(&mut self, number: SequenceNumber, request: Arc<Request>, context: &mut Context<'_>) {
        let client = request.client;
        if let Role::Primary(order) = &mut self.role {
            order.next = number.next();
            order.proposed.insert(client, request.timestamp);
        }
        let lapse = describe_unpersisted_vote(context);
        let censors = context.byzantine_behaviour() == Some("censor");
        context.rule("pre-prepare", || {
            let censorship = if censors { ", while it ignores another client's requests" } else { "" };
            let label = request.operation.label();
            format!("assigns sequence number {number} to {client}'s request “{label}”{censorship}{lapse}")
        });
        context.concerns(&(number, &request.operation));
        let vote = self.sign_vote(VotePhase::PrePrepare, number, request.digest(), context);
        self.accept_pre_prepare(&vote, &request, context);
        self.broadcast(&Message::PrePrepare { vote, request }, context);
        self.try_commit_and_execute(number, context);
    }

    fn accept_pre_prepare(&mut self, vote: &Vote, request: &Arc<Request>, context: &mut Context<'_>) {
        let text = request.short_label();
        self.persist(DiskRecord::Accept { vote: vote.clone(), request: Arc::clone(request) }, context);
        context.report_fact(Fact::PrePrepared { view: vote.view, number: vote.number, text });
    }

    /// As a backup, accepts a pre-prepare if it is validly signed, for the current view, within the watermarks, and does not
    /// conflict with an earlier one.
    pub(super) fn on_pre_prepare(
        &mut self,
        from: ActorId,
        vote: Vote,
        request: Option<&Arc<Request>>,
        context: &mut Context<'_>,
    ) {
        let (view, number) = (self.view(), vote.number);
        if !self.has_entered_view(vote.view) {
            let Some(request) = request else { return };
            return self.buffer_early_pre_prepare(from, (vote, Arc::clone(request)), context);
        }
        if vote.view != view || !self.is_within_watermarks(number, context) {
            return context.rule("prepare", || {
                if vote.view == view {
                    format!("ignores a {vote}, because that number is outside its watermarks")
                } else {
                    format!("ignores a {vote}, because it has left that view for view {view}")
                }
            });
        }
        if !Self::verify_or_reject_vote(from, &vote, context) {
            return;
        }
        if vote.phase != VotePhase::PrePrepare || vote.by != context.settings().primary(view) {
            return Self::report_invalid_message(MalformedCertificate, from, vote.by, context);
        }
        if let Some(&Vote { digest: held, .. }) = self.durable_state.accepted.get(&number) {
            if held != vote.digest {
                context.rule("prepare", || {
                    format!("rejects a {vote}, because it has already accepted digest {held} at that number")
                });
                context.report_fact(Fact::Equivocation { primary: vote.by, number });
            }
            return;
        }
        // A pre-prepare needs its request attached. Null requests are allowed only in a NEW-VIEW.
        let Some(request) = request else { return };
        if Self::verified_request_digest(from, request, context) != Some(vote.digest) {
            return context.rule("prepare", || {
                format!(
                    "ignores a {vote}, because the attached request \
                     does not match or has an invalid signature"
                )
            });
        }
        let lapse = describe_unpersisted_vote(context);
        context.rule("prepare", || {
            format!(
                "sends PREPARE, because it has no other request at sequence number {number} \
                 in view {view}{lapse}"
            )
        });
        context.concerns(&(number, &request.operation));
        self.accept_pre_prepare(&vote, request, context);
        self.enqueue_request(request);
        self.arm_view_change_timer(context);
        let prepare = self.sign_vote(VotePhase::Prepare, vote.number, vote.digest, context);
        self.broadcast_vote(prepare, context);
        self.try_commit_and_execute(vote.number, context);
    }

    /// Buffers a pre-prepare for a view that this replica has not entered yet. The buffer holds one per sequence number, and
    /// prefers the one for the lower view. Otherwise a Byzantine replica could evict an entry by naming a far-off view that never
    /// starts.
    fn buffer_early_pre_prepare(
        &mut self,
        from: ActorId,
        early: (Vote, Arc<Request>),
        context: &mut Context<'_>,
    ) {
        let (vote, primary) = (&early.0, context.settings().primary(early.0.view));
        let sooner = |(kept, _): &(Vote, Arc<Request>)| kept.view >= self.view() && kept.view <= vote.view;
        if (vote.phase, vote.by) == (VotePhase::PrePrepare, primary)
            && self.is_within_watermarks(vote.number, context)
            && !self.early_pre_prepares.get(&vote.number).is_some_and(sooner)
            && Self::verify_or_reject_vote(from, vote, context)
        {
            context.rule("prepare", || format!("buffers a {vote} until that view starts"));
            self.early_pre_prepares.insert(vote.number, early);
        }
    }

    /// Handles the buffered pre-prepares after entering a view.
    pub(super) fn replay_pre_prepares(&mut self, context: &mut Context<'_>) {
        for (vote, request) in std::mem::take(&mut self.early_pre_prepares).into_values() {
            self.on_pre_prepare(vote.by, vote, Some(&request), context);
        }
    }

    // --- prepare, commit ---

    /// Handles a PREPARE, COMMIT or CHECKPOINT.
    pub(super) fn on_vote(&mut self, from: ActorId, vote: Vote, context: &mut Context<'_>) {
        use VotePhase::*;
        let (number, settings) = (vote.number, context.settings());
        let in_range = match vote.phase {
            Checkpoint => number > self.stable_checkpoint() && settings.is_checkpoint_number(number),
            _ => self.is_within_watermarks(number, context),
        };
        if !in_range || vote.by == self.id || !Self::verify_or_reject_vote(from, &vote, context) {
            return;
        }
        match vote.phase {
            Prepare | Commit | Checkpoint => self.process_verified_vote(vote, context),
            PrePrepare => Self::report_invalid_message(MalformedCertificate, from, vote.by, context),
        }
    }

    /// Checks whether `number` is now prepared or committed, and executes whatever is ready.
    pub(super) fn try_commit_and_execute(&mut self, number: SequenceNumber, context: &mut Context<'_>) {
        self.try_become_prepared(number, context);
        if self.committed_digest(number).is_none()
            && let Some((view, digest)) = self.find_commit_quorum(number, context)
            && let Some(slot) = self.votes_by_slot.get_mut(&number)
        {
            let (safe, potholes) = (context.settings().safe_quorum_size(), context.settings().potholes);
            let disk = &self.durable_state;
            context.rule("execute", || {
                let matching = slot.commits.values().filter(|it| (it.view, it.digest) == (view, digest));
                let voters: Vec<ActorId> = matching.map(|vote| vote.by).collect();
                let request = describe_request(&disk.request_label(digest), digest);
                let treats = format!("treats {request} at sequence number {number} as committed");
                if potholes.execute_on_prepare && voters.len() < safe {
                    return format!("{treats} as soon as it is prepared, without waiting for {safe} commits");
                }
                let commits = pluralize(voters.len() as u64, "matching commit");
                let lapse = describe_small_quorum(voters.len(), safe);
                format!("{treats} after {commits} ({}){lapse}", join_as_prose_list(voters))
            });
            context.concerns(&number);
            if potholes.unproven_state
                && number <= self.last_executed
                && let Some(request) = disk.request_with_digest(digest)
                && self.store.cached_response(request.client, request.timestamp).is_none()
            {
                context.rule("execute", || {
                    let (client, label) = (request.client, request.operation.label());
                    format!(
                        "neither executes nor answers {client}'s request “{label}”, because it has installed \
                         an invented state that claims to be past that request"
                    )
                });
            }
            slot.committed = Some((view, digest));
            let text = self.durable_state.request_label(digest);
            context.report_fact(Fact::Committed { number, digest, text });
        }
        self.execute_committed_requests(context);
    }

    /// Checks *prepared(m, v, n, i)*: the replica holds the request, its pre-prepare, and 2f matching prepares from different
    /// backups. If so, it persists the certificate and broadcasts a COMMIT.
    fn try_become_prepared(&mut self, number: SequenceNumber, context: &mut Context<'_>) {
        let disk = &self.durable_state;
        let Some(order) = disk.accepted.get(&number).cloned() else { return };
        let is_active = !disk.changing && order.view == self.view() && self.has_request(order.digest);
        let known = disk.prepared.get(&number);
        if !is_active || known.is_some_and(|known| known.pre_prepare.matches_slot_and_digest(&order)) {
            return;
        }
        let Some(slot) = self.votes_by_slot.get(&number) else { return };
        let backups = slot.prepares.values().filter(|vote| vote.by != order.by);
        let matching = backups.filter(|vote| vote.matches_slot_and_digest(&order));
        let needed = usize::from(context.settings().required_prepares());
        let prepares: Arc<[Vote]> = matching.take(needed).cloned().collect();
        if prepares.len() < needed {
            return;
        }
        let Vote { view, digest, .. } = order;
        let (safe, lapse) = (context.settings().safe_quorum_size(), describe_unpersisted_vote(context));
        context.rule("commit", || {
            let request = describe_request(&disk.request_label(digest), digest);
            let client =
                disk.request_with_digest(digest).map_or_else(String::new, |it| format!("{}'s ", it.client));
            let (primary, backups) = (order.by, join_as_prose_list(prepares.iter().map(|vote| vote.by)));
            let prepares = pluralize(needed as u64, "matching prepare");
            let quorum = describe_small_quorum(needed + 1, safe);
            format!(
                "is prepared at sequence number {number}, because it has {primary}'s pre-prepare for \
                 {client}{request} and {prepares} ({backups}){quorum}{lapse}"
            )
        });
        context.concerns(&number);
        let certificate = PreparedCertificate { pre_prepare: order, prepares };
        self.persist(DiskRecord::Prepared(Arc::new(certificate)), context);
        let text = self.durable_state.request_label(digest);
        context.report_fact(Fact::Prepared { view, number, digest, text });
        if !context.settings().potholes.execute_on_prepare {
            let commit = self.sign_vote(VotePhase::Commit, number, digest, context);
            self.broadcast_vote(commit, context);
        }
    }

    /// Returns the view and request digest for which this replica holds 2f+1 matching commits at sequence number `number`, if
    /// any. The PBFT paper's *committed-local* also requires the request to be prepared locally, but 2f+1 signed commits prove
    /// that f+1 honest replicas have prepared it. A lagging replica may therefore accept such commits from any sender and for any
    /// view.
    fn find_commit_quorum(&self, number: SequenceNumber, context: &Context<'_>) -> Option<(View, Digest)> {
        let settings = context.settings();
        let slot = self.votes_by_slot.get(&number)?;
        if settings.potholes.execute_on_prepare
            && let Some(certificate) = self.durable_state.prepared.get(&number)
        {
            return Some((certificate.pre_prepare.view, certificate.pre_prepare.digest));
        }
        let alike = |vote| slot.commits.values().filter(|it| it.matches_slot_and_digest(vote)).count();
        let vote = slot.commits.values().find(|vote| alike(vote) >= usize::from(settings.quorum_size()))?;
        Some((vote.view, vote.digest))
    }

    // --- execution ---

    /// Executes committed requests in sequence-number order, stopping at the first gap.
    pub(super) fn execute_committed_requests(&mut self, context: &mut Context<'_>) {
        loop {
            let number = self.last_executed.next();
            let committed = self.votes_by_slot.get(&number).and_then(|slot| slot.committed);
            let Some((view, digest)) = committed.filter(|it| self.has_request(it.1)) else { return };
            self.last_executed = number;
            if context.settings().uses_unordered_reads() {
                self.persist(DiskRecord::Executed(number), context);
            }
            let request = self.durable_state.request_with_digest(digest).cloned();
            let done = request.as_ref().map(|request| self.apply_request(request, context));
            if done.as_ref().is_some_and(|done| !done.again) {
                self.reset_view_change_backoff(context);
            }
            context.report_fact(Fact::Executed { number, view, digest, done: done.clone() });
            if let (Some(request), Some(ExecutionResult { response, .. })) = (request, done)
                && response != Response::Superseded
            {
                if context.settings().potholes.first_reply {
                    context.rule("execute", || {
                        let result = quote_client_result(&response.detail());
                        format!("computes the correct result for {}: {result}", request.client)
                    });
                }
                if context.settings().potholes.unproven_state && context.byzantine_behaviour().is_none() {
                    context.rule("execute", || {
                        let (client, result) = (request.client, quote_client_result(&response.detail()));
                        format!("replies to {client} with {result}, computed from its own state")
                    });
                }
                self.reply(&request, response, None, context);
            }
            let potholes = context.settings().potholes;
            if potholes.timer_reset_by_any_request
                && let Some(timed) = self.timed_request_arrival_number.take()
                && !self.durable_state.changing
                && let Some(waiting) = self.pending_requests.values().find(|it| it.place == timed)
            {
                context.rule("timer", || {
                    let (client, request) = (waiting.request.client, waiting.request.operation.label());
                    format!(
                        "restarts its view-change timer after executing another request, although \
                         {client}'s request “{request}” is still waiting"
                    )
                });
            }
            self.arm_view_change_timer(context);
            if context.settings().is_checkpoint_number(number) {
                self.take_checkpoint(context);
            }
        }
    }

    /// Applies `request` to the key-value store and returns the result. If the request has already executed at another sequence
    /// number, the store does not change and the cached response is returned.
    fn apply_request(&mut self, request: &Request, context: &Context<'_>) -> ExecutionResult {
        let Request { client, timestamp, .. } = *request;
        let seen = self.store.cached_response(client, timestamp);
        let again = seen.is_some();
        let response = seen.unwrap_or_else(|| {
            let operation = request.operation.clone();
            let response = self.store.apply(&ClientCommand { client, sequence: timestamp, operation });
            if context.settings().uses_unordered_reads() && response == Response::Done {
                self.store.record_write_sequence_number(request.operation.key(), self.last_executed.0);
            }
            response
        });
        if self.pending_requests.get(&client).is_some_and(|waiting| waiting.request.timestamp <= timestamp) {
            self.pending_requests.remove(&client);
        }
        ExecutionResult { client, timestamp, response, text: request.short_label(), again }
    }

    /// Resets the view-change timeout to its initial value after progress (PBFT paper, section 4.5.2). Only a request's first
    /// execution counts as progress. Otherwise a Byzantine primary could stay in charge by proposing the same request again and
    /// again.
    pub(super) fn reset_view_change_backoff(&mut self, context: &Context<'_>) {
        self.has_executed_since_view_change = true;
        self.view_change_timeout = context.settings().view_change_timeout;
    }

    /// Starts or stops a backup's view-change timer (section 4.4). The timer runs for the oldest pending request and restarts
    /// only when that request executes, so that no client is starved (Castro and Liskov 2002, on fairness).
    pub(super) fn arm_view_change_timer(&mut self, context: &mut Context<'_>) {
        if self.durable_state.changing {
            return;
        }
        let first = self.pending_requests.values().map(|waiting| waiting.place).min();
        if first.is_none() || matches!(self.role, Role::Primary(_)) {
            self.timed_request_arrival_number = None;
            context.cancel_timer(Timer::ViewChange);
        } else if first != self.timed_request_arrival_number || !context.is_timer_set(Timer::ViewChange) {
            self.timed_request_arrival_number = first;
            context.set_timer(Timer::ViewChange, self.view_change_timeout);
        }
    }
}

/// A clause that admits that a vote is not persisted, or an empty string if it is.
fn describe_unpersisted_vote(context: &Context<'_>) -> &'static str {
    if context.settings().potholes.votes_not_persisted { ", but does not record that on disk" } else { "" }
}
