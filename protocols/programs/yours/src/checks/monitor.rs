//! Checks the invariants during a run. Apart from the program's own and `election_safety`, they use only what clients see.

mod counter;
mod elections;
mod evidence;
mod identity;
mod sets;
pub(crate) mod slow_clock;

use self::counter::Counter;
use self::elections::{ElectionMonitor, Term};
use self::evidence::Evidence;
use self::sets::{SetAdd, SetElement};
use super::invariants::Invariant;
use super::majority_monitor::{Attempt, MajorityMonitor};
use super::own_invariants::{Failure, OwnInvariants};
use super::registers::KnownRegisters;
use super::requirements::Requirement;
use super::written_keys::WrittenKeys;
use crate::actors::fact::{Fact, SharedRequest};
use crate::actors::node::Node;
use crate::algorithms::monitor::AlgorithmMonitor;
use crate::external::monitor::ReportMonitor;
use crate::languages::errors;
use crate::settings::{ConsistencyModel, Settings, WorkloadKind};
use crate::{Actor, UserProgramProtocol};
use serde_json::Value as Json;
use sim::kit::monitor::ClusterHealth;
use sim::prelude::*;
use sim::protocol::{Doubt, MonitorEvent};
use std::collections::BTreeMap;
use text::shorten;
use workload::{KafkaLogChecker, LeaderByTerm, LogAnomaly, SuccessfulResponse};

/// A successful client request: who sent it, which node served it, and when it was sent and answered.
#[derive(Clone, Copy)]
struct CompletedRequest {
    client: ActorId,
    node: ActorId,
    sent_at: Time,
    response_received_at: Time,
}

/// A message that `node` has acknowledged in the Kafka workload.
#[derive(Clone, Debug)]
struct AcknowledgedSend {
    message: Json,
    node: ActorId,
    at: Time,
}

/// The first acknowledged message at each offset of each log. [`KafkaLogChecker`] describes an anomaly only in words, so the
/// messages that it concerns are looked up here.
#[derive(Clone, Debug, Default)]
struct AcknowledgedSends(BTreeMap<String, BTreeMap<i64, AcknowledgedSend>>);

impl AcknowledgedSends {
    /// The log, offset and message of each entry in the response to a `send` or a `poll`.
    fn entries<'a>(response: &SuccessfulResponse<'a>) -> Vec<(&'a str, i64, &'a Json)> {
        let entry = |log: &'a str, pair: &'a Json| (log, pair[0].as_i64().unwrap_or_default(), &pair[1]);
        let mut entries = Vec::new();
        match (response.request.function, response.output.first()) {
            // [["send", log, [offset, message]]]
            ("send", Some(steps)) => {
                entries.push(entry(steps[0][1].as_str().unwrap_or_default(), &steps[0][2]));
            }
            // [["poll", {log: [[offset, message], ..]}]]
            ("poll", Some(steps)) => {
                for (log, pairs) in steps[0][1].as_object().into_iter().flatten() {
                    for pair in pairs.as_array().into_iter().flatten() {
                        entries.push(entry(log.as_str(), pair));
                    }
                }
            }
            _ => {}
        }
        entries
    }

    fn record(&mut self, node: ActorId, response: &SuccessfulResponse<'_>) {
        if response.request.function != "send" {
            return;
        }
        for (log, offset, message) in Self::entries(response) {
            let send = AcknowledgedSend { message: message.clone(), node, at: Time(response.completed_at) };
            self.0.entry(log.to_owned()).or_default().entry(offset).or_insert(send);
        }
    }

    fn get(&self, log: &str, offset: i64) -> Option<&AcknowledgedSend> {
        self.0.get(log)?.get(&offset)
    }

    /// Names the message that `response` should not contain. For an offset with two messages, also names the earlier message and
    /// the node that acknowledged it.
    fn name_unexpected(
        &self,
        rule: LogAnomaly,
        response: &SuccessfulResponse<'_>,
        report: &mut MonitorReport,
    ) {
        let mut suspects = Self::entries(response);
        suspects
            .retain(|&(log, offset, message)| self.get(log, offset).is_none_or(|it| it.message != *message));
        let conflict =
            suspects.iter().find_map(|&(log, offset, message)| Some((message, self.get(log, offset)?)));
        if let Some((message, earlier)) = conflict.filter(|_| rule == LogAnomaly::InconsistentOffset) {
            report.concerns(&(to_plain_text(message), to_plain_text(&earlier.message), earlier.node));
        } else if let [(_, _, message)] = suspects[..] {
            // If there are several, some may only be waiting for their acknowledgement.
            report.concerns(&to_plain_text(message));
        }
    }

    /// Names the first message that a poll leaves out, the node that acknowledged it, and the message that the poll skips to.
    /// `is_due` takes the time of an acknowledgement, and says whether even an empty poll must see that message.
    fn name_missing(
        &self,
        rule: LogAnomaly,
        response: &SuccessfulResponse<'_>,
        is_due: &dyn Fn(u64) -> bool,
        report: &mut MonitorReport,
    ) {
        let Some(steps) = response.output.first() else { return };
        let logs = &steps[0][1];
        let polled = || response.request.body["offsets"].as_object().into_iter().flatten();
        let names_no_log = polled().all(|(log, _)| logs.get(log).is_none());
        for (log, from) in polled() {
            let pairs = logs.get(log.as_str());
            let Some(sends) = self.0.get(log).filter(|_| pairs.is_some() || names_no_log) else { continue };
            let pairs = pairs.and_then(Json::as_array).map(Vec::as_slice).unwrap_or_default();
            for (offset, send) in sends.range(from.as_i64().unwrap_or_default()..) {
                let Err(index) = pairs.binary_search_by_key(&Some(*offset), |pair| pair[0].as_i64()) else {
                    continue;
                };
                let is_missing = match rule {
                    LogAnomaly::LostMessage => pairs.is_empty() && is_due(send.at.0),
                    _ => index < pairs.len() && send.at.0 <= response.invoked_at,
                };
                if is_missing {
                    let next = pairs.get(index).map(|pair| to_plain_text(&pair[1]));
                    return report.concerns(&(to_plain_text(&send.message), next, send.node));
                }
            }
        }
    }
}

/// The number of consecutive failed or timed-out requests of one type that violates [`Invariant::Availability`].
const MAX_CONSECUTIVE_REQUEST_FAILURES: u32 = 5;

#[derive(Clone, Debug)]
pub struct Monitor {
    workload: WorkloadKind,
    node_count: u16,
    allowed_convergence_time: Span,
    /// In a test like Maelstrom's, when the final reads start. Earlier reads may be stale.
    final_reads_start: Option<Time>,
    health: ClusterHealth,
    /// Each client's pending request, and when it was sent.
    pending_requests: SortedMap<ActorId, (SharedRequest, Time)>,
    /// The elements that clients have tried to add to the set.
    set_adds: BTreeMap<SetElement, SetAdd>,
    counter: Counter,
    client_by_issued_id: BTreeMap<Arc<str>, ActorId>,
    lock_holder: Option<ActorId>,
    /// The clients that were granted the lock, or may have been, and have not been told that it is released.
    possible_lock_holders: SortedSet<ActorId>,
    leader_by_term: LeaderByTerm,
    /// Present if the task requires election safety.
    elections: Option<ElectionMonitor>,
    /// For each request type, the number of consecutive failures and timeouts since all faults healed.
    failure_streak_by_request_type: SortedMap<&'static str, u32>,
    registers: KnownRegisters,
    /// What transactions have written, if the task requires replicas to converge.
    written_keys: Option<WrittenKeys>,
    /// The same, if the isolation level does not forbid reading a value that was never written.
    readable_writes: Option<WrittenKeys>,
    log_checker: KafkaLogChecker,
    acknowledged_sends: AcknowledgedSends,
    majority: MajorityMonitor,
    evidence: Evidence,
    /// The checks that the settings prevent, or that have had to stop.
    doubts: Vec<Doubt>,
    /// The program's own invariants, until one fails.
    own_invariants: Option<Box<OwnInvariants>>,
    reports: Option<ReportMonitor>,
    /// The judge of a textbook algorithm, which replaces the workload's checks.
    algorithm: Option<Box<AlgorithmMonitor>>,
}

impl sim::Monitor<UserProgramProtocol> for Monitor {
    fn new(settings: &Settings, _: &Parameters) -> Self {
        Self {
            workload: settings.workload,
            node_count: settings.nodes,
            allowed_convergence_time: settings.convergence_time,
            final_reads_start: super::maelstrom::final_reads_start(settings),
            health: ClusterHealth::default(),
            pending_requests: SortedMap::new(),
            set_adds: BTreeMap::new(),
            counter: Counter::new(),
            client_by_issued_id: BTreeMap::new(),
            lock_holder: None,
            possible_lock_holders: SortedSet::new(),
            leader_by_term: LeaderByTerm::default(),
            elections: ElectionMonitor::new(settings),
            failure_streak_by_request_type: SortedMap::new(),
            registers: KnownRegisters::default(),
            written_keys: settings.replicate_writes.then(WrittenKeys::default),
            readable_writes: (settings.consistency == ConsistencyModel::ReadUncommitted)
                .then(WrittenKeys::default),
            log_checker: KafkaLogChecker::default(),
            acknowledged_sends: AcknowledgedSends::default(),
            majority: MajorityMonitor::new(settings),
            evidence: Evidence::default(),
            doubts: Requirement::BOTH.iter().filter_map(|requirement| requirement.doubt(settings)).collect(),
            own_invariants: OwnInvariants::new(settings).map(Box::new),
            reports: ReportMonitor::new(settings),
            algorithm: AlgorithmMonitor::new(settings).map(Box::new),
        }
    }

    fn observe(
        &mut self,
        at: Time,
        actor: ActorId,
        event: &MonitorEvent<'_, UserProgramProtocol>,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        self.health.observe(at, event, report);
        match event {
            MonitorEvent::Fact(fact) => self.on_fact(at, actor, fact, state, report),
            MonitorEvent::Crashed => self.check_crash(at, actor, report),
            MonitorEvent::Disturbed => self.on_fault(),
            MonitorEvent::Started | MonitorEvent::Healed => {}
        }
    }

    fn looks_around(&self) -> bool {
        true
    }

    fn health(&mut self) -> Option<&mut ClusterHealth> {
        Some(&mut self.health)
    }

    fn watches_majority(&self) -> bool {
        self.majority.is_enabled()
    }

    fn on_majority(&mut self, at: Time, members: &[ActorId]) {
        self.majority.on_majority(at, members);
    }

    fn on_fault(&mut self) {
        self.majority.on_fault();
        if let Some(algorithm) = &mut self.algorithm {
            algorithm.calm_since = None;
        }
    }

    fn awaits_calm(&self) -> bool {
        self.algorithm.as_ref().is_some_and(|algorithm| algorithm.calm_since.is_none())
    }

    fn on_calm(&mut self, from: Time) {
        if let Some(algorithm) = &mut self.algorithm {
            algorithm.calm_since = Some(from);
        }
    }

    fn refusal(&self, at: Time, command: &sim::command::Command) -> Option<String> {
        self.algorithm.as_ref()?.refusal(at, command)
    }

    fn set(&mut self, settings: &Settings) {
        if let Some((algorithm, configured)) = self.algorithm.as_mut().zip(settings.algorithm()) {
            algorithm.configured = configured.clone();
        }
    }

    fn due(&self) -> Option<Time> {
        self.algorithm.as_ref()?.next_tick()
    }

    fn on_due(&mut self, at: Time, report: &mut MonitorReport) {
        if let Some(algorithm) = &mut self.algorithm {
            algorithm.tick(at, report);
        }
    }

    fn doubts(&self) -> Vec<Doubt> {
        let of_reports = self.reports.as_ref().and_then(ReportMonitor::doubt);
        let present = [self.convergence_doubt(), self.availability_doubt(), of_reports].into_iter().flatten();
        let of_algorithm = self.algorithm.iter().flat_map(|algorithm| algorithm.doubts());
        self.doubts.iter().cloned().chain(present).chain(of_algorithm).collect()
    }

    fn watches_states(&self) -> bool {
        self.own_invariants.is_some() || self.reports.is_some() || self.algorithm.is_some()
    }

    fn on_state(
        &mut self,
        at: Time,
        actor: ActorId,
        state: &Actor,
        coverage: &mut sim::trace::coverage::Coverage,
        report: &mut MonitorReport,
    ) -> u64 {
        if let Some(reports) = &mut self.reports {
            reports.on_state(actor, state, report);
        }
        let cost = self.algorithm.as_mut().map_or(0, |algorithm| algorithm.take_cost());
        cost + state
            .node()
            .map_or(0, |node| self.check_own_invariants(at, actor, Some(node), &mut coverage.reached, report))
    }

    fn on_fact(
        &mut self,
        at: Time,
        actor: ActorId,
        fact: &Fact,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        if self.reports.as_mut().is_some_and(|reports| reports.absorbs(actor, fact, report)) {
            return;
        }
        let reply = match state {
            Some(Actor::Client(client)) => client.memory.last_reply.as_ref(),
            _ => None,
        };
        if let (Some(elections), Fact::Becomes { role }) = (&mut self.elections, fact) {
            elections.on_role(actor, *role, report);
        }
        if let Some(algorithm) = &mut self.algorithm {
            algorithm.on_fact(at, actor, fact, reply.map(|reply| &*reply.body), report);
            if !matches!(fact, Fact::Fails { .. } | Fact::InvalidResponse { .. }) {
                return;
            }
        }
        match fact {
            Fact::Starts { time } if *time > 1 => report.goal_reached(Invariant::NodeRestarts),
            Fact::Fails { line, text } => {
                let location = state.and_then(|actor| actor.node()?.panic_location());
                let location = location.unwrap_or_else(|| errors::at_program_line_phrase(*line));
                let error = errors::reword_error_with_hint(text);
                report.violation(Invariant::NoProgramErrors, format!("{actor} stopped{location}: {error}"));
            }
            Fact::RequestSent { question, .. } => self.on_request(at, actor, question),
            Fact::ResponseReceived { question, output, node, .. } => {
                let Some((_, sent_at)) = self.pending_requests.remove(&actor) else { return };
                self.failure_streak_by_request_type.remove(&question.function);
                let attempt = Attempt { client: actor, request: question, sent_at, ended_at: at };
                self.majority.on_success(attempt, output, report);
                let completed =
                    CompletedRequest { client: actor, node: *node, sent_at, response_received_at: at };
                self.weigh_success(completed, question, output);
                self.on_success(completed, question, output, report);
                if let Some(reply) = reply.filter(|_| self.workload == WorkloadKind::Kafka) {
                    let response = SuccessfulResponse {
                        client: &actor.to_string(),
                        node: &node.to_string(),
                        request: question,
                        output,
                        body: &reply.body,
                        invoked_at: sent_at.0,
                        completed_at: at.0,
                    };
                    self.check_kafka_response(completed, &response, report);
                }
            }
            Fact::Refused { .. } => {
                let is_indefinite = reply.is_some_and(|reply| reply.is_indefinite);
                if let Some(reply) = reply.filter(|_| !is_indefinite) {
                    self.check_refused_update(actor, reply.body.get("code").and_then(Json::as_i64), report);
                }
                if !is_indefinite {
                    self.on_definite_failure(actor);
                }
                self.on_request_failed(at, actor, is_indefinite, report);
            }
            Fact::InvalidResponse { text, why, node, .. } => {
                let text = match self.pending_requests.remove(&actor) {
                    Some((request, _)) => crate::actors::client::displayed_label(text, &request),
                    None => text.to_string(),
                };
                let sentence =
                    format!("{node} sent an invalid response to {actor}'s request “{text}”: {why}");
                report.violation(Invariant::ValidResponses, sentence);
                report.concerns(&[actor, *node]);
            }
            Fact::GaveUp { .. } => {
                self.on_request_failed(at, actor, true, report);
                report.goal_reached(Invariant::ClientTimesOut);
            }
            _ => {}
        }
    }
}

/// When one client's reads must see acknowledged writes: once the nodes have had time to converge, after all faults have healed
/// or, if the data must survive it, after one node was lost.
#[derive(Clone, Copy)]
struct Convergence {
    /// When that period began, or `None` outside one.
    since: Option<Time>,
    settle: Span,
    lost_node: Option<ActorId>,
    final_reads_start: Option<Time>,
}

impl Convergence {
    fn must_see(self, acknowledged_at: Time, read_sent_at: Time) -> bool {
        self.since.is_some_and(|since| match self.final_reads_start {
            Some(start) => start.max(since + self.settle).max(acknowledged_at) <= read_sent_at,
            None => since.max(acknowledged_at) + self.settle <= read_sent_at,
        })
    }

    /// Reports a read that missed a write, which violates `invariant` unless the loss of a node is to blame.
    fn report_miss(self, invariant: Invariant, sentence: String, report: &mut MonitorReport) {
        let sentence = format!("{sentence}. Nodes must converge within {} (convergence_time)", self.settle);
        self.report_wrong_read(invariant, sentence, report);
    }

    fn report_wrong_read(self, invariant: Invariant, sentence: String, report: &mut MonitorReport) {
        match self.lost_node {
            Some(node) => {
                report.violation(Invariant::SurvivesNodeLoss, format!("without {node}, {sentence}"))
            }
            None => report.violation(invariant, sentence),
        }
        report.concerns(&self.lost_node);
    }
}

/// The amount that an `add` request adds to a counter.
fn delta(request: &SharedRequest) -> i64 {
    request.input.first().and_then(Json::as_i64).unwrap_or_default()
}

/// Serialises a JSON value to text, so that it can be used as a key in a map or a set.
fn to_json_text(value: &Json) -> Arc<str> {
    value.to_string().into()
}

/// A value as a violation's subject: its JSON text, but without the quotes around a string.
fn to_plain_text(value: &Json) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// Truncates part of a reply so that it can be quoted in a violation's description.
fn truncate_for_violation_message(text: &str) -> String {
    shorten::to_fit(text, 80)
}

impl Monitor {
    /// Reports that one of the program's invariants has failed after an event at `node`.
    pub(crate) fn report_own_failure(&self, failure: Failure, node: ActorId, report: &mut MonitorReport) {
        match &self.algorithm {
            Some(algorithm) => algorithm.report_failure(failure, node, report),
            None => failure.report(Invariant::OwnInvariants, node, report),
        }
    }

    fn check_crash(&mut self, at: Time, actor: ActorId, report: &mut MonitorReport) {
        if let Some(algorithm) = &mut self.algorithm {
            algorithm.on_crash(at, actor, report);
        }
        if actor.is_node() {
            self.check_own_invariants(at, actor, None, &mut Vec::new(), report);
        }
    }

    /// Runs the program's invariants, as [`OwnInvariants::check`] does, unless one has already failed.
    fn check_own_invariants(
        &mut self,
        at: Time,
        id: ActorId,
        node: Option<&Node>,
        reached: &mut Vec<bool>,
        report: &mut MonitorReport,
    ) -> u64 {
        let Some(invariants) = &mut self.own_invariants else { return 0 };
        invariants.check(at, id, node, reached).unwrap_or_else(|failure| {
            self.report_own_failure(failure, id, report);
            self.own_invariants = None;
            let reason =
                format!("The invariants have not run since one of them failed at {at}. Fix that first.");
            self.doubts.push(match &self.algorithm {
                Some(algorithm) => Doubt::unchecked(algorithm.own_invariants_index(), reason),
                None => Doubt::unchecked(Invariant::OwnInvariants, reason),
            });
            0
        })
    }

    fn on_request(&mut self, at: Time, client: ActorId, request: &SharedRequest) {
        self.pending_requests.insert(client, (Arc::clone(request), at));
        match (self.workload, request.function, request.input.first()) {
            (task, "add", Some(value)) if task.is_set_workload() => {
                self.set_adds.entry(SetElement::from_json(value)).or_default().unrefused_count += 1;
            }
            (task, "add", _) if task.is_counter_workload() => self.counter.invoke(delta(request)),
            (WorkloadKind::LinKv, "write" | "cas", _) => self.registers.begin_update(request),
            (_, "txn", _) => {
                for keys in self.written_keys.iter_mut().chain(&mut self.readable_writes) {
                    keys.begin(&request.input);
                }
            }
            (WorkloadKind::Kafka, ..) => self.log_checker.record_invocation(request),
            (WorkloadKind::Lock, "release", _) if self.lock_holder == Some(client) => self.lock_holder = None,
            _ => {}
        }
    }

    /// Reports a store that keeps denying that a key has the value that it certainly has.
    fn check_refused_update(&mut self, client: ActorId, code: Option<i64>, report: &mut MonitorReport) {
        const PRECONDITION_FAILED: i64 = 22;
        let Some((request, sent_at)) = self.pending_requests.get(&client) else { return };
        let is_settled =
            self.convergence(client).must_see(Time::ZERO, *sent_at) && self.health.healthy_since().is_some();
        if !(self.registers.refuse(request) && code == Some(PRECONDITION_FAILED) && is_settled) {
            return;
        }
        let count = self.failure_streak_by_request_type.entry(request.function).or_insert(0);
        *count += 1;
        if *count == MAX_CONSECUTIVE_REQUEST_FAILURES {
            let label = crate::actors::client::request_label(request);
            let sentence = format!(
                "{count} cas requests in a row were refused although the key had the expected value, most \
                 recently {client}'s “{label}”"
            );
            report.violation(Invariant::Availability, sentence);
            report.concerns(&[client, crate::actors::client::node_of(client, self.node_count)]);
            // All keys share a few values, so only its label identifies the write.
            report.concerns(
                &self.registers.last_update(&request.key).map(crate::actors::client::request_label),
            );
        }
    }

    /// Checks that a key holds a written value once it has had time to spread, which weak isolation alone does not require.
    fn check_writes_are_replicated(
        &mut self,
        completed: CompletedRequest,
        steps: &[Json],
        report: &mut MonitorReport,
    ) {
        let CompletedRequest { client, node, sent_at, response_received_at } = completed;
        let convergence = self.convergence(client);
        let Some(keys) = &mut self.written_keys else { return };
        for step in steps {
            let (key, value) = (&step[1], &step[2]);
            if step[0] != "r" {
                keys.acknowledge(key, response_received_at, node);
            } else if let Some((at, writer)) = keys.write_missed_by(key, value)
                && convergence.must_see(at, sent_at)
            {
                let found = if value.is_null() || value.as_array().is_some_and(Vec::is_empty) {
                    "has no value".to_owned()
                } else {
                    format!(
                        "holds {}, which no client wrote to it",
                        truncate_for_violation_message(&value.to_string())
                    )
                };
                let sentence = format!(
                    "a write to key {key} was acknowledged at {at}, but {node} told {client} that the key {found}"
                );
                convergence.report_miss(Invariant::NoLostValues, sentence, report);
                report.concerns(&(to_plain_text(key), client, node, writer));
            }
        }
    }

    fn check_reads_were_written(
        &self,
        completed: CompletedRequest,
        steps: &[Json],
        report: &mut MonitorReport,
    ) {
        let CompletedRequest { client, node, .. } = completed;
        let Some(keys) = &self.readable_writes else { return };
        let mut reads = steps.iter().filter(|step| step[0] == "r");
        if let Some((key, value)) =
            reads.find_map(|step| Some((&step[1], keys.find_unwritten(&step[1], &step[2])?)))
        {
            let quoted = truncate_for_violation_message(&value.to_string());
            let sentence =
                format!("{node} told {client} that key {key} holds {quoted}, which no client wrote to it");
            report.violation(Invariant::NoFabricatedValues, sentence);
            report.concerns(&(to_plain_text(key), client, node));
        }
    }

    fn on_definite_failure(&mut self, client: ActorId) {
        let Some((request, _)) = self.pending_requests.get(&client) else { return };
        if request.function == "add" && self.workload.is_counter_workload() {
            self.counter.fail(delta(request));
        } else if let ("add", Some(value)) = (request.function, request.input.first())
            && let Some(add) = self.set_adds.get_mut(&SetElement::from_json(value))
        {
            add.unrefused_count -= 1;
        } else if self.workload == WorkloadKind::Kafka {
            self.log_checker.record_rejection(request);
        }
    }

    /// Removes a client's pending request after it failed or timed out. Reports a violation if too many requests of its type fail
    /// in a row after the cluster has had time to recover from all faults.
    fn on_request_failed(
        &mut self,
        at: Time,
        client: ActorId,
        is_indefinite: bool,
        report: &mut MonitorReport,
    ) {
        let Some((request, sent_at)) = self.pending_requests.remove(&client) else { return };
        // A failed `acquire` or `cas` can be a valid result: the lock is taken, or the value has changed.
        let is_valid = match request.function {
            "acquire" if is_indefinite => {
                self.possible_lock_holders.insert(client);
                true
            }
            "acquire" => !self.possible_lock_holders.is_empty(),
            function => function == "cas",
        };
        if is_valid {
            return;
        }
        self.weigh_failure();
        self.majority.on_failure(Attempt { client, request: &request, sent_at, ended_at: at }, report);
        if self.final_reads_start.is_some()
            || self.health.healthy_since().is_none_or(|since| since + self.allowed_convergence_time > sent_at)
        {
            return;
        }
        let count = self.failure_streak_by_request_type.entry(request.function).or_insert(0);
        *count += 1;
        if *count == MAX_CONSECUTIVE_REQUEST_FAILURES {
            let kind = crate::actors::client::request_type(&request);
            let sentence = format!(
                "{count} {kind} requests in a row have failed or timed out although no fault is active, most \
                 recently {client}'s"
            );
            report.violation(Invariant::Availability, sentence);
            report.concerns(&[client, crate::actors::client::node_of(client, self.node_count)]);
        }
    }

    fn existing_node(&self, name: &str) -> Option<ActorId> {
        self.majority.node_named(name).filter(|node| node.number() <= self.node_count)
    }

    fn convergence(&self, client: ActorId) -> Convergence {
        let (lost_node, lost_at) = self.majority.lost_node(client).unzip();
        Convergence {
            since: lost_at.or(self.health.healthy_since()),
            settle: self.allowed_convergence_time,
            lost_node,
            final_reads_start: self.final_reads_start,
        }
    }

    fn on_success(
        &mut self,
        completed: CompletedRequest,
        request: &SharedRequest,
        output: &[Json],
        report: &mut MonitorReport,
    ) {
        let CompletedRequest { client, node, response_received_at: now, .. } = completed;
        match (self.workload, request.function, output.first()) {
            (task, "add", _) if task.is_set_workload() => {
                if let Some(value) = request.input.first() {
                    self.set_adds.entry(SetElement::from_json(value)).or_default().acknowledged_at =
                        Some(now);
                }
            }
            (task, "add", _) if task.is_counter_workload() => self.counter.acknowledge(delta(request), now),
            (task, "read", Some(seen)) if task.is_set_workload() => {
                // The error "key does not exist" reads as null, and says that the set is empty.
                let seen = seen.as_array().map(Vec::as_slice).unwrap_or_default();
                self.check_returned_set_elements(completed, seen, report);
            }
            (task, "read", Some(sum)) if task.is_counter_workload() => {
                self.check_counter_read(completed, sum.as_i64().unwrap_or_default(), report);
            }
            (WorkloadKind::UniqueIds, "generate", Some(id)) => {
                if let Some(other) = self.client_by_issued_id.insert(to_json_text(id), client) {
                    let quoted = truncate_for_violation_message(&to_json_text(id));
                    let sentence =
                        format!("{client} received the ID {quoted}, which had already been given to {other}");
                    report.violation(Invariant::UniqueIds, sentence);
                    let other_node = crate::actors::client::node_of(other, self.node_count);
                    report.concerns(&(to_plain_text(id), client, node, other, other_node));
                }
            }
            (WorkloadKind::LinKv, ..) => self.registers.acknowledge(request),
            (_, "txn", _) => {
                self.check_writes_are_replicated(completed, output, report);
                self.check_reads_were_written(completed, output, report);
            }
            (WorkloadKind::Lock, "acquire", _) => {
                if let Some(holder) = self.lock_holder.filter(|holder| *holder != client) {
                    let sentence = format!("{client} was granted the lock while {holder} still held it");
                    report.violation(Invariant::MutualExclusion, sentence);
                    report.concerns(&[client, holder]);
                }
                self.lock_holder = Some(client);
                self.possible_lock_holders.insert(client);
            }
            (WorkloadKind::Lock, "release", _) => _ = self.possible_lock_holders.remove(&client),
            (WorkloadKind::Election, "leader", _) => {
                let conflict = self.leader_by_term.record_leader_returning_conflict(output);
                if let Some((term, leader, first)) = conflict {
                    let leaders = [leader, &*first].map(|name| self.existing_node(name));
                    let (leader, first) =
                        (truncate_for_violation_message(leader), truncate_for_violation_message(&first));
                    let sentence = format!(
                        "{client} was told that {leader} is the leader of term {term}, but an earlier response \
                         named {first}"
                    );
                    report.violation(Invariant::ElectionSafety, sentence);
                    report.concerns(&(
                        client,
                        leaders,
                        u64::try_from(term).ok().map(|version| Term { version }),
                    ));
                } else if let Some(name) = workload::named_leader(output)
                    && self.existing_node(name).is_none()
                {
                    let name = truncate_for_violation_message(name);
                    let sentence = format!(
                        "{node} told {client} that “{name}” is the leader, but there is no such node"
                    );
                    report.violation(Invariant::ValidResponses, sentence);
                    report.concerns(&[client, node]);
                }
            }
            _ => {}
        }
    }

    fn check_kafka_response(
        &mut self,
        completed: CompletedRequest,
        response: &SuccessfulResponse<'_>,
        report: &mut MonitorReport,
    ) {
        use LogAnomaly::*;
        let CompletedRequest { client, node, .. } = completed;
        let (healed_at, convergence) = (self.health.healthy_since(), self.convergence(client));
        // Maelstrom never requires a poll or a listing to be recent.
        let is_due = |at| {
            convergence.final_reads_start.is_none()
                && convergence.must_see(Time(at), Time(response.invoked_at))
        };
        let mut named_rules = Vec::new();
        for (rule, sentence) in self.log_checker.check_response(response, &is_due) {
            let invariant = match rule {
                // After a fault, the network may have delivered the request twice, and at-least-once logs are allowed.
                DuplicateMessage | AbortedRead if healed_at != Some(Time::ZERO) => continue,
                FabricatedMessage | FabricatedCommittedOffset | AbortedRead => Invariant::NoFabricatedValues,
                InconsistentOffset | DuplicateMessage => Invariant::ConsistentOffsets,
                NonMonotonicPoll | SkippedMessage => Invariant::NoSkippedMessages,
                LostMessage | LostCommit => Invariant::NoLostValues,
                _ => Invariant::ValidResponses,
            };
            match rule {
                LostMessage | LostCommit => convergence.report_miss(invariant, sentence, report),
                _ => report.violation(invariant, sentence),
            }
            // One long poll can break a rule hundreds of times, and the story tells only the first.
            if named_rules.contains(&rule) {
                continue;
            }
            named_rules.push(rule);
            report.concerns(&[client, node]);
            match rule {
                SkippedMessage | LostMessage => {
                    self.acknowledged_sends.name_missing(rule, response, &is_due, report)
                }
                InconsistentOffset | DuplicateMessage | FabricatedMessage | AbortedRead => {
                    self.acknowledged_sends.name_unexpected(rule, response, report);
                }
                LostCommit => {
                    let at = self.log_checker.time_of_lost_commit(response, &is_due);
                    report.concerns(&at.map(sim::trace::subject::CompletedAt));
                }
                _ => {}
            }
        }
        self.acknowledged_sends.record(node, response);
    }
}
