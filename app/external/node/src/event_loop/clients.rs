//! The clients. Each has at most one open request, and continues as a new process after an unknown outcome.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use rand::RngExt;
use serde_json::Value;
use workload::{MaelstromClient, RequestOutcome, ToleratedFlaw, Workload, WorkloadRequest};

use super::{EventLoop, RunPhase, ScheduledAction, truncated_body};
use crate::config::RunConfig;
use crate::history_recorder::ClientIdentity;
use crate::network::ParticipantIndex;
use text::shorten;

/// How far the clients may fall behind the request schedule and still catch up, in nanoseconds. If they fall further behind, the
/// schedule is shifted later to avoid a burst of requests.
const MAX_REQUEST_SCHEDULE_LAG_NS: u64 = 100_000_000;
/// A run that is expected to perform fewer operations than this gets no warning about a low request rate, because its rate varies
/// too much by chance.
const MIN_OPERATIONS_FOR_RATE_WARNING: f64 = 100.0;
/// A run that achieves less than this fraction of the requested rate gets a warning.
const MIN_ACHIEVED_RATE_FRACTION: f64 = 0.75;

/// The state of one client.
pub(super) struct ClientState {
    participant_index: ParticipantIndex,
    identity: ClientIdentity,
    workload_client: MaelstromClient,
    pending_request: Option<PendingRequest>,
    /// The number of requests that the client has sent, which is also the `msg_id` of the latest one.
    sent_message_count: u64,
    /// The IDs of the requests that timed out.
    timed_out_message_ids: BTreeSet<u64>,
}

/// A request that is awaiting its response.
pub(super) struct PendingRequest {
    pub request: WorkloadRequest,
    message_id: u64,
    /// The request's index in `HistoryRecorder::requests`.
    request_record_index: usize,
    is_final_read: bool,
    node: ParticipantIndex,
    /// When the request was sent, in nanoseconds since the start of the run.
    pub invoked_at: u64,
}

impl ClientState {
    pub(super) fn new(
        config: &RunConfig,
        client_index: u32,
        participant_index: ParticipantIndex,
        identity: ClientIdentity,
    ) -> Self {
        let short = |number: u32| u16::try_from(number).unwrap_or(u16::MAX);
        let workload_client =
            MaelstromClient::new(config.workload, short(client_index), short(config.clients), config.asked);
        Self {
            participant_index,
            identity,
            workload_client,
            pending_request: None,
            sent_message_count: 0,
            timed_out_message_ids: BTreeSet::new(),
        }
    }
}

impl EventLoop<'_> {
    /// Sends the request scheduled for `scheduled_at` from a random idle client, and schedules the next one.
    pub(super) fn send_next_request(&mut self, scheduled_at: u64) {
        if self.phase != RunPhase::RunningWorkload {
            return;
        }
        let Some(client_index) = self.pick_idle_client() else {
            self.all_clients_busy_since.get_or_insert(scheduled_at);
            return;
        };
        self.end_all_clients_busy_period();
        let client = &mut self.clients[client_index];
        let request = client.workload_client.next_request(&mut self.kafka_generator, &mut self.rng);
        self.started_operation_count += 1;
        self.send_request(client_index, request, false);
        // Requests come at random, on average at the rate asked for.
        let gap_seconds = (self.rng.random_range(0.0..2.0) / self.config.rate).min(1e6);
        let since = scheduled_at.max(self.elapsed_ns().saturating_sub(MAX_REQUEST_SCHEDULE_LAG_NS));
        self.scheduled_actions
            .push(Reverse((since + (gap_seconds * 1e9) as u64, ScheduledAction::SendRequest)));
    }

    pub(super) fn pick_idle_client(&mut self) -> Option<usize> {
        let is_idle = |client_index: &usize| self.clients[*client_index].pending_request.is_none();
        let idle: Vec<usize> = (0..self.config.clients as usize).filter(is_idle).collect();
        (!idle.is_empty()).then(|| idle[self.rng.random_range(0..idle.len() as u64) as usize])
    }

    pub(super) fn end_all_clients_busy_period(&mut self) {
        if let Some(since) = self.all_clients_busy_since.take() {
            self.delay_from_busy_clients_ns += self.elapsed_ns().saturating_sub(since);
        }
    }

    /// Adds a warning, with the likely cause, if the clients fell well short of the requested rate.
    pub(super) fn warn_of_low_request_rate(&mut self) {
        let (rate, seconds) = (self.config.rate, self.config.time.as_secs_f64());
        let achieved = self.started_operation_count as f64 / seconds;
        if self.early_end_reason.is_some()
            || rate * seconds < MIN_OPERATIONS_FOR_RATE_WARNING
            || achieved >= rate * MIN_ACHIEVED_RATE_FRACTION
        {
            return;
        }
        let missed_seconds = seconds * (1.0 - achieved / rate);
        let busy_seconds = self.delay_from_busy_clients_ns as f64 / 1e9;
        let advice = if busy_seconds >= missed_seconds / 2.0 {
            format!(
                "They were all waiting for responses for {busy_seconds:.1} s, so a higher --concurrency may help"
            )
        } else {
            "Waiting for responses explains less than half of that gap, so this machine may be overloaded"
                .to_owned()
        };
        let sentence =
            format!("the clients sent {achieved:.1} requests per second instead of {rate}. {advice}");
        self.record_warning("rate", None, sentence, None);
    }

    /// Gives a client a new process ID in the history, as Jepsen does after a crash. A Kafka client also forgets its assigned
    /// logs and offsets, unless it has started its final polls.
    pub(super) fn restart_client(&mut self, client_index: usize) {
        let client = &mut self.clients[client_index];
        client.identity.restart();
        client.workload_client.restart();
    }

    /// Sends this client's next final read, which checks the state after all faults have healed. Does nothing if the client is
    /// awaiting a response or has no reads left.
    pub(super) fn send_final_read(&mut self, client_index: usize) {
        if self.clients[client_index].pending_request.is_some() {
            return;
        }
        if let Some(request) =
            self.clients[client_index].workload_client.next_final_read(&self.kafka_generator)
        {
            self.send_request(client_index, request, true);
        }
    }

    fn send_request(&mut self, client_index: usize, request: WorkloadRequest, is_final_read: bool) {
        let now = self.elapsed_ns();
        let worker = &mut self.clients[client_index];
        worker.sent_message_count += 1;
        let (message_id, name) = (worker.sent_message_count, worker.participant_index);
        // A client's process changes after an unknown outcome, but final reads must still cover every node.
        let node = (if is_final_read { client_index as u64 } else { worker.identity.process_id }
            % self.nodes.len() as u64) as ParticipantIndex;
        let request_record_index =
            self.history.record_invocation(now, &mut worker.identity, node, &request, is_final_read);
        let mut body = request.body.clone();
        body["msg_id"] = message_id.into();
        self.kafka_log_checker.record_invocation(&request);
        worker.pending_request = Some(PendingRequest {
            request,
            message_id,
            request_record_index,
            is_final_read,
            node,
            invoked_at: now,
        });
        self.send_message(name, node, body);
        self.schedule(
            self.config.client_timeout(),
            ScheduledAction::RequestTimeout(client_index, message_id),
        );
        if self.history.edn_text.len() > self.config.limits.history {
            self.end_run_early("the history reached its size limit");
        }
    }

    /// Handles a message to a client, including responses to setup messages.
    pub(super) fn on_client_message(&mut self, to: ParticipantIndex, from: ParticipantIndex, body: &Value) {
        let client_index = to as usize - self.nodes.len() - self.built_in_services.len();
        let Some(worker) = self.clients.get_mut(client_index) else { return self.on_setup_reply(from, body) };
        // Accept the response from any node, because nodes may forward requests.
        let is_reply =
            |pending: &mut PendingRequest| body["in_reply_to"].as_u64() == Some(pending.message_id);
        let Some(pending) = worker.pending_request.take_if(is_reply) else {
            let sentence = match body["in_reply_to"].as_u64() {
                Some(message) if worker.timed_out_message_ids.remove(&message) => {
                    "responded to a request after the client had timed out"
                }
                Some(message) if (1..=worker.sent_message_count).contains(&message) => {
                    "responded to the same request more than once"
                }
                None => "sent a client a message without an integer in_reply_to, so the client ignored it",
                _ => "sent a client a message that is not a response to any of its requests",
            };
            self.record_warning("useless", Some(from), sentence.to_owned(), Some(truncated_body(body)));
            if let Some(node) = self.nodes.get_mut(from as usize) {
                node.unexpected_message_count += 1;
                if node.unexpected_message_count > self.config.limits.waiting {
                    let limit = self.config.limits.waiting;
                    let cause = format!("More than {limit} messages did not match any pending request");
                    self.abort_on_message_flood(from, &cause);
                }
            }
            return;
        };
        let (answer, flaw) =
            worker.workload_client.interpret(&pending.request, body).unwrap_or_else(|error| {
                let sentence = format!("sent a client an invalid response: {error}");
                self.record_finding("answer", Some(from), sentence, Some(truncated_body(body)));
                (MaelstromClient::malformed_outcome(), None)
            });
        if let Some(flaw) = flaw {
            let line = (flaw == ToleratedFlaw::DuplicateElement).then(|| truncated_body(body));
            self.record_warning(flaw.kind(), Some(from), flaw.warning().to_owned(), line);
        }
        match (self.config.workload, &answer) {
            (Workload::Election, RequestOutcome::Ok(told)) => self.check_one_leader_per_term(from, told),
            (Workload::Kafka, RequestOutcome::Ok(output)) => {
                self.check_kafka_response((to, from), &pending, output, body)
            }
            (Workload::Kafka, RequestOutcome::Failed(..)) => {
                self.kafka_log_checker.record_rejection(&pending.request)
            }
            _ => {}
        }
        self.complete_request(client_index, &pending, &answer);
    }

    /// Records the term and leader in `output`, an election response from node `from`. Adds a finding if an earlier response
    /// named a different leader for that term, or if the leader is not a node.
    fn check_one_leader_per_term(&mut self, from: ParticipantIndex, output: &[Value]) {
        if let Some(leader) = workload::named_leader(output)
            && !self.config.nodes.iter().any(|node| node == leader)
        {
            let sentence =
                format!("reported “{}” as the leader, but there is no such node", shorten::after(leader, 40));
            self.record_finding("answer", Some(from), sentence, None);
        }
        if let Some((term, leader, known)) = self.leader_by_term.record_leader_returning_conflict(output) {
            let sentence = format!(
                "reported {leader} as the leader of term {term}, but {known} had already been reported as \
                 that term's leader"
            );
            self.record_finding("answer", Some(from), sentence, None);
        }
    }

    pub(super) fn on_request_timeout(&mut self, client_index: usize, message_id: u64) {
        if let Some(pending) =
            self.clients[client_index].pending_request.take_if(|pending| pending.message_id == message_id)
        {
            let worker = &mut self.clients[client_index];
            worker.timed_out_message_ids.insert(message_id);
            self.nodes[pending.node as usize].timed_out_request_count += 1;
            let answer = pending.request.timeout_outcome();
            self.complete_request(client_index, &pending, &answer);
        }
    }

    fn complete_request(&mut self, client_index: usize, pending: &PendingRequest, answer: &RequestOutcome) {
        let now = self.elapsed_ns();
        let worker = &mut self.clients[client_index];
        self.history.record_completion(
            now,
            &mut worker.identity,
            pending.request_record_index,
            &pending.request,
            answer,
        );
        if let Some(commit) =
            worker.workload_client.complete(&mut self.kafka_generator, &pending.request, answer)
        {
            return self.send_request(client_index, commit, pending.is_final_read);
        }
        match self.phase {
            RunPhase::RunningWorkload if self.all_clients_busy_since.is_some() => self.send_next_request(now),
            RunPhase::FinalReads => {
                // A final poll without a commit returned nothing, so give the node time to catch up.
                if pending.is_final_read && pending.request.function == "poll" {
                    self.schedule(
                        MaelstromClient::FINAL_POLL_RETRY_DELAY,
                        ScheduledAction::RetryFinalReadOfClient(client_index),
                    );
                } else {
                    self.send_final_read(client_index);
                }
                self.end_run_if_clients_finished();
            }
            RunPhase::AwaitingConvergence => self.end_run_if_clients_finished(),
            _ => {}
        }
    }

    /// Ends the run if no client is awaiting a response or still has a final read to send.
    pub(super) fn end_run_if_clients_finished(&mut self) {
        let will_read = match self.phase {
            RunPhase::AwaitingConvergence => self.config.workload.has_final_reads(),
            _ => self.clients.iter().any(|client| !client.workload_client.has_caught_up()),
        };
        if !will_read && self.clients.iter().all(|worker| worker.pending_request.is_none()) {
            self.phase = RunPhase::Finished;
        }
    }
}
