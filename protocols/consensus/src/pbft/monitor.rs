//! Checks the invariants (section 4.5) incrementally from the facts that actors report.
//!
//! A Byzantine replica runs the honest code on the messages that it receives, and only its outgoing messages are tampered with.
//! Its own decisions are therefore checked like any other replica's.
//!
//! [`Monitor`] remembers the first request executed at each sequence number, recent prepared requests and state digests, and
//! the results of each client's latest requests.

use super::fact::{describe_request, quote_request};
use super::{
    Actor, Digest, ExecutionResult, Fact, Invariant, Keyring, Pbft, Replica, SequenceNumber, Settings, View,
    Vote,
};
use crate::store::{Operation, Response};
use sim::kit::monitor::keep_highest_keys;
use sim::kit::quote_result;
use sim::prelude::*;
use std::sync::Arc;

/// How many prepared requests, and how many state digests, the monitor remembers.
const MAX_TRACKED_MAP_ENTRIES: usize = 400;

/// The monitor's state. Cloning is cheap, because clones share their data until one is modified.
#[derive(Clone, Debug, Default)]
pub struct Monitor {
    /// The first execution at each sequence number, starting from 1.
    first_execution_by_slot: ChunkedVec<FirstExecution>,
    /// The first request prepared in each view at each sequence number.
    first_prepared_by_slot: Arc<SortedMap<(View, SequenceNumber), FirstPreparedRequest>>,
    /// The first state digest reported at each checkpoint, and the replica that reported it.
    first_checkpoint_digests: Arc<SortedMap<SequenceNumber, (Digest, ActorId)>>,
    /// The result of each recent request, by client and timestamp.
    result_by_request: Arc<SortedMap<(ActorId, u64), Response>>,
    /// Hashes of the key-value pairs that any replica has stored. A direct read must return one of them.
    stored_value_hashes: Arc<SortedSet<u64>>,
    /// The last sequence number that each replica executed, for comparison after it recovers.
    last_executed_by_replica: Arc<SortedMap<ActorId, SequenceNumber>>,
    /// The keys with which the monitor checks who really signed a vote.
    keyring: Keyring,
}

/// The first execution of a sequence number by any replica.
#[derive(Clone, Debug)]
struct FirstExecution {
    /// The request's digest, or `None` if replicas have only skipped this number by state transfer.
    digest: Option<Digest>,
    /// The request's short label.
    request_label: Arc<str>,
    replica: ActorId,
    /// The view in which the request committed.
    view: View,
}

/// A prepared request's digest and label, and the first replica to prepare it.
type FirstPreparedRequest = (Digest, Arc<str>, ActorId);

/// Identifies a read, by its label, together with its result.
fn hash_read_result(read: &str, value: &str) -> u64 {
    sim::digest::hash_of(&(read, value))
}

impl sim::Monitor<Pbft> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        Self { keyring: settings.signers.clone(), ..Self::default() }
    }

    fn on_fact(
        &mut self,
        _: Time,
        actor: ActorId,
        fact: &Fact,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        Invariant::report_coverage(fact, report);
        self.check_fact(actor, fact, report);
        if let Some(replica) = state.and_then(Actor::replica) {
            if let Fact::Executed { .. } | Fact::Installed { .. } = fact {
                self.record_stored_values(replica);
            }
            self.check_quorum_authentic(fact, replica, report);
        }
    }

    fn on_start(&mut self, _: Time, _: ActorId, state: Option<&Actor>, _: &mut MonitorReport) {
        if let Some(replica) = state.and_then(Actor::replica) {
            self.record_stored_values(replica);
        }
    }
}

impl Monitor {
    fn check_fact(&mut self, actor: ActorId, fact: &Fact, report: &mut MonitorReport) {
        match fact {
            Fact::Executed { number, view, digest, done } => {
                let request_label =
                    done.as_ref().map_or_else(|| "null".into(), |done| Arc::clone(&done.text));
                let first =
                    FirstExecution { digest: Some(*digest), request_label, replica: actor, view: *view };
                self.check_agreement(*number, first, report);
                if let Some(done) = done {
                    self.record_result(done);
                }
                Arc::make_mut(&mut self.last_executed_by_replica).insert(actor, *number);
            }
            Fact::Prepared { view, number, digest, text: request_label } => {
                self.check_unique_prepare(actor, (*view, *number), *digest, request_label, report);
            }
            Fact::Entered { view, from, order } => self.check_new_view(actor, *view, *from, order, report),
            Fact::Checkpointed { number, digest } | Fact::Installed { number, digest, .. } => {
                self.check_state_digest(actor, *number, *digest, report);
            }
            Fact::Answered { text: request_label, response, timestamp: Some(timestamp), .. } => {
                self.check_client_result(actor, request_label, *timestamp, response, report);
            }
            Fact::Answered {
                text: request_label,
                response: response @ Response::Value(Some(value)),
                timestamp: None,
                ..
            } if !self.stored_value_hashes.contains(&hash_read_result(request_label, value)) => {
                let sentence = format!(
                    "{actor} accepted “{}” as the result of its request “{request_label}”, but no replica has stored that value",
                    response.detail()
                );
                report.violation(Invariant::AcceptedResultsWereExecuted, sentence);
            }
            Fact::Recovered { number, .. }
                if self.last_executed_by_replica.get(&actor).is_some_and(|reached| number < reached) =>
            {
                report.goal_reached(Invariant::StaleStateRestartObserved);
            }
            _ => {}
        }
    }

    fn record_stored_values(&mut self, replica: &Replica) {
        for (key, value) in replica.store().values() {
            let hash = hash_read_result(&Operation::Get { key: Arc::clone(key) }.label(), value);
            if !self.stored_value_hashes.contains(&hash) {
                Arc::make_mut(&mut self.stored_value_hashes).insert(hash);
            }
        }
    }

    /// Checks the votes on which a replica relied when it prepared, committed or made a checkpoint stable.
    fn check_quorum_authentic(&self, fact: &Fact, replica: &Replica, report: &mut MonitorReport) {
        match fact {
            Fact::Prepared { number, .. } => {
                if let Some(certificate) = replica.durable_state().prepared.get(number) {
                    let order = std::iter::once(&certificate.pre_prepare);
                    self.check_signers(order.chain(certificate.prepares.iter()), replica, report);
                }
            }
            Fact::Committed { number, digest, .. } => {
                let commits =
                    replica.votes_by_slot().get(number).into_iter().flat_map(|slot| slot.commits.values());
                self.check_signers(commits.filter(|vote| vote.digest == *digest), replica, report);
            }
            Fact::Stable { .. } => self.check_signers(replica.durable_state().proof.iter(), replica, report),
            _ => {}
        }
    }

    /// Checks that each vote was really signed by the replica that it names, and that no replica is counted twice.
    fn check_signers<'a>(
        &self,
        votes: impl Iterator<Item = &'a Vote>,
        replica: &Replica,
        report: &mut MonitorReport,
    ) {
        let mut heard = SortedSet::new();
        for vote in votes {
            let (id, signer) = (replica.id(), vote.by);
            if !heard.insert(vote.by) {
                let sentence = format!("{id} relied on a {vote}, but it had already counted {signer}'s vote");
                return report.violation(Invariant::OneVotePerReplica, sentence);
            }
            if !self.keyring.was_signed_by_owner(vote.by, &vote.signed_statement(), &vote.signature) {
                let sentence = format!("{id} relied on a {vote}, but {signer} never signed that message");
                return report.violation(Invariant::VotesAreAuthentic, sentence);
            }
        }
    }

    fn check_agreement(
        &mut self,
        number: SequenceNumber,
        execution: FirstExecution,
        report: &mut MonitorReport,
    ) {
        let index = number.0 - 1;
        // There can be a gap of numbers that no replica executed, because a pothole can let a made-up state be installed.
        while self.first_execution_by_slot.len() <= index {
            self.first_execution_by_slot.push(FirstExecution { digest: None, ..execution.clone() });
        }
        match self.first_execution_by_slot.get(index).cloned() {
            Some(FirstExecution { digest: Some(first), request_label, replica, .. })
                if Some(first) != execution.digest =>
            {
                let other = if request_label == execution.request_label { "a different " } else { "" };
                let request = execution.digest.map_or_else(
                    || quote_request(&execution.request_label),
                    |digest| describe_request(&execution.request_label, digest),
                );
                let sentence = format!(
                    "{} executed {request} at sequence number {number}, but {replica} had already executed {other}{} there",
                    execution.replica,
                    describe_request(&request_label, first)
                );
                report.violation(Invariant::Agreement, sentence);
            }
            Some(FirstExecution { digest: Some(_), .. }) => {}
            _ => {
                self.first_execution_by_slot.set(index, execution);
            }
        }
    }

    fn record_result(&mut self, done: &ExecutionResult) {
        let results = Arc::make_mut(&mut self.result_by_request);
        if !done.again {
            results.entry((done.client, done.timestamp)).or_insert_with(|| done.response.clone());
        }
        let before = (done.client, done.timestamp.saturating_sub(20));
        results.retain(|request, _| !((done.client, 0)..before).contains(request));
    }

    /// Section 4.2: if one replica has prepared a request at a view and sequence number, no replica may prepare another there.
    fn check_unique_prepare(
        &mut self,
        actor: ActorId,
        (view, number): (View, SequenceNumber),
        digest: Digest,
        text: &Arc<str>,
        report: &mut MonitorReport,
    ) {
        let prepared = Arc::make_mut(&mut self.first_prepared_by_slot);
        let first = prepared.entry((view, number)).or_insert_with(|| (digest, Arc::clone(text), actor));
        let (first, before, at) = &*first;
        if *first != digest {
            let other = if before == text { "a different " } else { "" };
            let sentence = format!(
                "{actor} prepared {} at sequence number {number} in view {view}, but {at} prepared \
                 {other}{} at the same number",
                describe_request(text, digest),
                describe_request(before, *first)
            );
            report.violation(Invariant::OnePreparedRequestPerSlot, sentence);
        }
        keep_highest_keys(prepared, MAX_TRACKED_MAP_ENTRIES);
    }

    /// Section 4.4: a new view must carry over every request executed after the stable checkpoint that it starts from.
    fn check_new_view(
        &mut self,
        actor: ActorId,
        view: View,
        from: SequenceNumber,
        order: &[(SequenceNumber, Digest, Arc<str>)],
        report: &mut MonitorReport,
    ) {
        report.goal_reached_if(
            order.iter().any(|(_, digest, _)| *digest == Digest::NULL),
            Invariant::NullRequestGapFillObserved,
        );
        report.goal_reached_if(
            order.iter().any(|(_, digest, _)| *digest != Digest::NULL),
            Invariant::PreparedCarryOverObserved,
        );
        let order: SortedMap<SequenceNumber, (Digest, &str)> =
            order.iter().map(|(n, digest, request_label)| (*n, (*digest, &**request_label))).collect();
        for (number, first) in
            (from.0 + 1..).map(SequenceNumber).zip(self.first_execution_by_slot.range(from.0, u64::MAX))
        {
            let FirstExecution { digest, request_label, replica, view: committed } = first.clone();

            let now = order.get(&number).copied();
            if let Some(digest) = digest
                && committed < view
                && now.map(|(now, _)| now) != Some(digest)
            {
                let now = now.map_or_else(
                    || "no request".to_owned(),
                    |(digest, request_label)| describe_request(request_label, digest),
                );
                let sentence = format!(
                    "{replica} executed {} at sequence number {number}, but {actor} entered view {view} with {now} \
                     at that number",
                    describe_request(&request_label, digest)
                );
                return report.violation(Invariant::NewViewKeepsExecuted, sentence);
            }
        }
    }

    fn check_state_digest(
        &mut self,
        actor: ActorId,
        number: SequenceNumber,
        digest: Digest,
        report: &mut MonitorReport,
    ) {
        let states = Arc::make_mut(&mut self.first_checkpoint_digests);
        let (first, at) = *states.entry(number).or_insert((digest, actor));
        report.violation_if(first != digest, Invariant::CheckpointStatesMatch, || {
format!(
                "at sequence number {number}, {actor}'s state has digest {digest}, but {at}'s has digest {first}"
            )
        });
        keep_highest_keys(states, MAX_TRACKED_MAP_ENTRIES);
    }

    fn check_client_result(
        &mut self,
        client: ActorId,
        text: &str,
        timestamp: u64,
        response: &Response,
        report: &mut MonitorReport,
    ) {
        let problem = match self.result_by_request.get(&(client, timestamp)) {
            Some(result) if result == response => return,
            Some(result) => format!("the correct response was {}", quote_result(&result.detail())),
            None => "no replica has executed that request".to_owned(),
        };
        let accepted = quote_result(&response.detail());
        let sentence = format!("{client} accepted {accepted} in response to “{text}”, but {problem}");
        report.violation(Invariant::AcceptedResultsWereExecuted, sentence);
    }
}
