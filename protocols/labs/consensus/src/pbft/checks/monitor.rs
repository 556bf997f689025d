//! Checks the invariants (section 4.5) incrementally from the facts that actors report.
//!
//! A Byzantine replica runs the honest code on the messages that it receives, and only its outgoing messages are tampered with.
//! Its own decisions are therefore checked like any other replica's.
//!
//! [`Monitor`] remembers the first request executed at each sequence number, recent prepared requests and state digests, and
//! the results of each client's latest requests.

use crate::pbft::Invariant::{self, *};
use crate::pbft::fact::{describe_request, format_quoted_request_label};
use crate::pbft::{
    Actor, Digest, ExecutionResult, Fact, Keyring, Pbft, Replica, SequenceNumber, Settings, View, Vote,
};
use crate::store::{Operation, Response};
use sim::kit::monitor::keep_highest_keys;
use sim::prelude::*;

/// The size limit of the monitor's maps of prepared requests and of checkpoint digests. When a map grows larger, its oldest
/// entries are dropped.
const MAX_REMEMBERED_DIGESTS: usize = 400;

/// Checks PBFT's invariants against the events that replicas and clients report. Cloning is cheap, because clones share their
/// data until one is modified.
#[derive(Clone, Debug, Default)]
pub struct Monitor {
    /// The first execution at each sequence number, starting from 1.
    first_execution_by_slot: ChunkedVec<FirstExecution>,
    /// The first request prepared in each view at each sequence number.
    first_prepared_by_slot: Arc<SortedMap<(View, SequenceNumber), PreparedRequestWithReplica>>,
    /// The first state digest reported at each checkpoint, and the replica that reported it.
    first_checkpoint_digests: Arc<SortedMap<SequenceNumber, (Digest, ActorId)>>,
    /// The results of each client's latest requests (about 20), keyed by client and request timestamp. The monitor checks the
    /// results that clients accept against them.
    result_by_request: Arc<SortedMap<(ActorId, u64), Response>>,
    /// Hashes of the key-value pairs that any replica has stored. A direct read must return one of them.
    valid_read_result_hashes: Arc<SortedSet<u64>>,
    /// The last sequence number that each replica executed. The monitor uses it to notice when a replica restarts with an older
    /// state.
    last_executed_by_replica: Arc<SortedMap<ActorId, SequenceNumber>>,
    /// The keys with which the monitor checks who really signed a vote.
    keyring: Keyring,
}

/// Which request was first executed at a sequence number, and by which replica. The monitor compares later executions with it.
#[derive(Clone, Debug)]
struct FirstExecution {
    /// The request's digest, or `None` if no replica has executed this sequence number, because a state transfer skipped over it.
    digest: Option<Digest>,
    /// The request's short label.
    request_label: Arc<str>,
    replica: ActorId,
    /// The view in which the request committed.
    view: View,
}

/// A client's number for a request, as a violation's subject. The field has the same name as in the facts and messages.
#[derive(Serialize)]
struct RequestTimestamp {
    timestamp: u64,
}

/// A prepared request's digest and label, and the first replica to prepare it.
type PreparedRequestWithReplica = (Digest, Arc<str>, ActorId);
/// A view and a sequence number within it. Replicas may prepare at most one request for each such pair.
type Slot = (View, SequenceNumber);

/// Hashes a read's key and value together. `read` is the read request's label, which names the key. The monitor uses these hashes
/// to check that a read returns a value that was once stored under its key.
fn hash_read_result(read: &str, value: &str) -> u64 {
    sim::trace::digest::hash_of(&(read, value))
}

/// A request's short label as a violation's subject, or `None` for a read, because all reads have the same label. A [`Digest`]
/// cannot identify the request instead, because an array of numbers yields no subject.
fn distinctive_label(label: &str) -> Option<&str> {
    (label != "read").then_some(label)
}

impl sim::Monitor<Pbft> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        Self { keyring: settings.signers.clone(), ..Self::default() }
    }

    fn on_fact(
        &mut self,
        _: Time,
        id: ActorId,
        fact: &Fact,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        Invariant::report_coverage(fact, report);
        self.check_reported_protocol_step(id, fact, report);
        if let Some(replica) = state.and_then(Actor::replica) {
            if let Fact::Executed { .. } | Fact::Installed { .. } = fact {
                self.record_valid_read_results(replica);
            }
            self.check_quorum_signatures_genuine(fact, replica, report);
        }
    }

    fn on_start(&mut self, _: Time, _: ActorId, state: Option<&Actor>, _: &mut MonitorReport) {
        if let Some(replica) = state.and_then(Actor::replica) {
            self.record_valid_read_results(replica);
        }
    }
}

impl Monitor {
    fn check_reported_protocol_step(&mut self, actor: ActorId, fact: &Fact, report: &mut MonitorReport) {
        match fact {
            &Fact::Executed { number, view, digest, ref done } => {
                let request_label = done.as_ref().map_or_else(|| "null".into(), |it| Arc::clone(&it.text));
                let first = FirstExecution { digest: Some(digest), request_label, replica: actor, view };
                self.check_agreement(number, first, report);
                if let Some(done) = done {
                    self.record_execution_result(done);
                }
                Arc::make_mut(&mut self.last_executed_by_replica).insert(actor, number);
            }
            Fact::Prepared { view, number, digest, text } => {
                let prepared = (*digest, Arc::clone(text), actor);
                self.check_no_conflicting_prepare((*view, *number), prepared, report);
            }
            Fact::Entered { view, from, order } => self.check_new_view(actor, *view, *from, order, report),
            Fact::Checkpointed { number, digest } | Fact::Installed { number, digest, .. } => {
                let states = Arc::make_mut(&mut self.first_checkpoint_digests);
                let (first, at) = *states.entry(*number).or_insert((*digest, actor));
                report.violation_if(first != *digest, CheckpointAgreement, || {
                    format!(
                        "at sequence number {number}, {actor}'s state has digest {digest}, \
                         but {at}'s has digest {first}"
                    )
                });
                let source = if let Fact::Installed { from, .. } = fact { Some(from) } else { None };
                report.concerns(&(number, actor, at, source));
                keep_highest_keys(states, MAX_REMEMBERED_DIGESTS);
            }
            Fact::ResponseReceived { text, response, timestamp: Some(timestamp), .. } => {
                let problem = match self.result_by_request.get(&(actor, *timestamp)) {
                    Some(result) if result == response => return,
                    Some(result) => {
                        format!("the correct response was {}", quote_client_result(&result.detail()))
                    }
                    None => "no replica has executed that request".to_owned(),
                };
                let accepted = quote_client_result(&response.detail());
                let sentence = format!("{actor} accepted {accepted} in response to “{text}”, but {problem}");
                report.violation(CorrectResults, sentence);
                let correct = self.result_by_request.get(&(actor, *timestamp));
                report.concerns(&(
                    actor,
                    distinctive_label(text),
                    RequestTimestamp { timestamp: *timestamp },
                    response,
                    correct,
                ));
            }
            Fact::ResponseReceived { text, response: response @ Response::Value(Some(value)), .. }
                if !self.valid_read_result_hashes.contains(&hash_read_result(text, value)) =>
            {
                let sentence = format!(
                    "{actor} accepted “{}” as the result of its request “{text}”, \
                     but no replica has stored that value",
                    response.detail()
                );
                report.violation(CorrectResults, sentence);
                report.concerns(&(actor, distinctive_label(text), value));
            }
            Fact::Recovered { number, .. } => {
                let reached = self.last_executed_by_replica.get(&actor);
                report.goal_reached_if(reached.is_some_and(|it| number < it), ReplicaRecoversFromOlderState);
            }
            _ => {}
        }
    }

    fn record_valid_read_results(&mut self, replica: &Replica) {
        for (key, value) in replica.store().values() {
            let hash = hash_read_result(&Operation::Get { key: Arc::clone(key) }.label(), value);
            if !self.valid_read_result_hashes.contains(&hash) {
                Arc::make_mut(&mut self.valid_read_result_hashes).insert(hash);
            }
        }
    }

    /// Checks the votes on which a replica relied when it prepared, committed or made a checkpoint stable. Each must really be
    /// signed by the replica that it names, and no replica may be counted twice.
    fn check_quorum_signatures_genuine(&self, fact: &Fact, replica: &Replica, report: &mut MonitorReport) {
        let (id, disk) = (replica.id(), replica.durable_state());
        let votes: Vec<&Vote> = match fact {
            Fact::Prepared { number, .. } => {
                let Some(certificate) = disk.prepared.get(number) else { return };
                std::iter::once(&certificate.pre_prepare).chain(certificate.prepares.iter()).collect()
            }
            Fact::Committed { number, digest, .. } => {
                let Some(slot) = replica.votes_by_slot().get(number) else { return };
                slot.commits.values().filter(|vote| vote.digest == *digest).collect()
            }
            Fact::Stable { .. } => disk.proof.iter().collect(),
            _ => return,
        };
        let request = match fact {
            Fact::Prepared { text, .. } | Fact::Committed { text, .. } => distinctive_label(text),
            _ => None,
        };
        let mut heard = SortedSet::new();
        for vote @ Vote { by: signer, .. } in votes.iter().copied() {
            if !heard.insert(vote.by) {
                let sentence = format!("{id} relied on a {vote}, but it had already counted {signer}'s vote");
                report.violation(OneVotePerReplica, sentence);
                return report.concerns(&(id, signer, vote.number, request));
            }
            if !self.keyring.was_really_signed_by(vote.by, &vote.signed_statement(), &vote.signature) {
                let sentence = match votes.iter().filter(|it| it.by == *signer).count() {
                    1 => format!("{id} relied on a {vote}, but {signer} never signed that message"),
                    count => format!(
                        "{id} relied on a forged certificate, which counts one {vote} as {count} votes"
                    ),
                };
                report.violation(Authenticity, sentence);
                return report.concerns(&(id, signer, vote.number, request));
            }
        }
    }

    fn check_agreement(&mut self, number: SequenceNumber, new: FirstExecution, report: &mut MonitorReport) {
        let (executions, index) = (&mut self.first_execution_by_slot, number.0 - 1);
        // There can be a gap of numbers that no replica executed, because a pothole can let a made-up state be installed.
        while executions.len() <= index {
            executions.push(FirstExecution { digest: None, ..new.clone() });
        }
        let Some(old @ &FirstExecution { digest: Some(first), .. }) = executions.get(index) else {
            executions.set(index, new);
            return;
        };
        report.violation_if(Some(first) != new.digest, Agreement, || {
            let (label, earlier) = (&new.request_label, describe_request(&old.request_label, first));
            let other = if old.request_label == *label { "a different " } else { "" };
            let request = new
                .digest
                .map_or_else(|| format_quoted_request_label(label), |it| describe_request(label, it));
            format!(
                "{} executed {request} at sequence number {number}, \
                 but {} had already executed {other}{earlier} there",
                new.replica, old.replica
            )
        });
        let requests = (distinctive_label(&new.request_label), distinctive_label(&old.request_label));
        report.concerns(&(number, new.replica, old.replica, requests));
    }

    fn record_execution_result(&mut self, result: &ExecutionResult) {
        let results = Arc::make_mut(&mut self.result_by_request);
        if !result.again {
            results.entry((result.client, result.timestamp)).or_insert_with(|| result.response.clone());
        }
        let before = (result.client, result.timestamp.saturating_sub(20));
        results.retain(|request, _| !((result.client, 0)..before).contains(request));
    }

    /// Section 4.2: if one replica has prepared a request at a view and sequence number, no replica may prepare another there.
    fn check_no_conflicting_prepare(
        &mut self,
        slot: Slot,
        new: PreparedRequestWithReplica,
        report: &mut MonitorReport,
    ) {
        let prepared = Arc::make_mut(&mut self.first_prepared_by_slot);
        let (first, before, at) = &*prepared.entry(slot).or_insert_with(|| new.clone());
        let ((view, number), &(digest, ref text, actor)) = (slot, &new);
        report.violation_if(*first != digest, UniquePrepare, || {
            let other = if before == text { "a different " } else { "" };
            let (new, old) = (describe_request(text, digest), describe_request(before, *first));
            format!(
                "{actor} prepared {new} at sequence number {number} in view {view}, but {at} prepared \
                 {other}{old} at the same number"
            )
        });
        report.concerns(&(view, number, actor, at, distinctive_label(text), distinctive_label(before)));
        keep_highest_keys(prepared, MAX_REMEMBERED_DIGESTS);
    }

    /// Checks that `view` carries over every request that an earlier view executed after the stable checkpoint `from` (PBFT
    /// paper, section 4.4). `order` lists the sequence number, digest and label of each request with which replica `actor`
    /// entered the view.
    fn check_new_view(
        &mut self,
        actor: ActorId,
        view: View,
        from: SequenceNumber,
        order: &[(SequenceNumber, Digest, Arc<str>)],
        report: &mut MonitorReport,
    ) {
        report.goal_reached_if(order.iter().any(|it| it.1 == Digest::NULL), NullRequestFillsGap);
        let has_request = order.iter().any(|it| it.1 != Digest::NULL);
        report.goal_reached_if(has_request, RequestsCarriedOver);
        let numbers = (from.0 + 1..).map(SequenceNumber);
        for (number, first) in numbers.zip(self.first_execution_by_slot.range(from.0, u64::MAX)) {
            let FirstExecution { digest, request_label, replica, view: committed } = first.clone();
            let now = order.iter().rfind(|(other, ..)| *other == number);
            if let Some(digest) = digest
                && committed < view
                && now.is_none_or(|(_, now, _)| *now != digest)
            {
                let replacement = now.and_then(|(_, _, text)| distinctive_label(text));
                let now = now.map(|(_, now, text)| describe_request(text, *now));
                let now = join_or_fallback(now, "", "no request");
                let sentence = format!(
                    "{replica} executed {} at sequence number {number}, but {actor} entered view {view} with {now} \
                     at that number",
                    describe_request(&request_label, digest)
                );
                report.violation(ViewChangeSafety, sentence);
                let executed = distinctive_label(&request_label);
                return report.concerns(&(view, number, replica, actor, executed, replacement));
            }
        }
    }
}
