//! The lab's own monitor and the history's checkers, as one more part of a state.

use super::World;
use super::table::{Table, push_json, push_number};
use crate::checks::monitor::Monitor;
use crate::checks::monitor::slow_clock::SlowMonitor;
use crate::checks::own_invariants::Failure;
use crate::{Actor, Fact};
use sim::command::{ActorSelector, Command};
use sim::lab::every_order::{Refusal, Request, RequestResult, Response, Task};
use sim::prelude::*;
use sim::protocol::MonitorEvent;
use sim::trace::HistoryStep;
use sim::{Monitor as _, Simulation as _};

/// The nominal size of a monitor with its workload's checker.
const RECORD_BYTES: u64 = 12_000;
const REPORT_BYTES: u64 = 1_000;
/// The work of passing one report to a monitor, as a number of typical events.
const COST_PER_REPORT: u64 = 50;

/// What the judge learns from one move.
pub(super) struct Report {
    actor: ActorId,
    is_crash: bool,
    /// Whether the move was a loss, a duplicate or a late timer.
    is_disturbance: bool,
    facts: Vec<Fact>,
    /// A client after the move. The monitor reads its response there.
    client: Option<Actor>,
    /// The operations that began or ended, as they were at that point.
    operations: Vec<(OperationRecord, Response)>,
}

impl Report {
    pub fn new(actor: ActorId, is_crash: bool) -> Self {
        Self {
            actor,
            is_crash,
            is_disturbance: false,
            facts: Vec::new(),
            client: None,
            operations: Vec::new(),
        }
    }

    pub fn add_facts(&mut self, actor: &Actor, facts: &[Fact]) {
        self.facts.extend_from_slice(facts);
        if matches!(actor, Actor::Client(_)) {
            self.client = Some(actor.clone());
        }
    }

    pub fn add_operations(&mut self, trace: &Trace) {
        for (_, HistoryStep::Invoked(id) | HistoryStep::Completed(id)) in &trace.history {
            let operation = &trace.timeline.operations[id.0 as usize];
            self.operations.push((operation.clone(), Response::of(operation, trace)));
        }
    }

    fn key(&self) -> Vec<u8> {
        let response = match &self.client {
            Some(Actor::Client(client)) => client.memory.last_reply.as_ref().map(|reply| &*reply.body),
            _ => None,
        };
        let mut key = Vec::new();
        push_json(&mut key, &(self.actor, self.is_crash, self.is_disturbance, &self.facts, response));
        key
    }
}

/// An invocation or a completion.
struct HistoryEvent {
    operation: OperationRecord,
    response: Response,
}

impl HistoryEvent {
    fn is_invocation(&self) -> bool {
        self.operation.outcome == OperationOutcome::Pending
    }
}

/// What the judge knows after some moves.
pub(super) struct Record {
    /// The guarantee that is violated. No move follows such a record.
    pub violation: Option<&'static str>,
    /// Whether every request has been sent and has ended.
    pub is_complete: bool,
    /// By node, whether the algorithm's assumptions let it crash, and restart.
    pub can_crash: Vec<bool>,
    pub can_restart: Vec<bool>,
    monitor: Monitor,
    slow_monitor: Option<Box<SlowMonitor>>,
    /// The numbers of the history's events. Neighbouring invocations are sorted, and so are neighbouring completions, because only
    /// whether one operation ended before another began can matter to a guarantee.
    history: Vec<u32>,
    /// The reports that have been made here, in order, each with the record that it leads to.
    successors: Vec<(u32, u32)>,
}

pub(super) struct Judge {
    pub records: Vec<Record>,
    pub cost: u64,
    record_keys: Table,
    reports: Vec<Report>,
    report_keys: Table,
    events: Vec<HistoryEvent>,
    event_keys: Table,
    /// The results of the history's checkers.
    history_verdicts: Vec<Option<&'static str>>,
    history_keys: Table,
    /// The requests that the clients have begun or will send, before any move.
    first_results: Vec<RequestResult>,
    nodes: Vec<ActorId>,
    start: Time,
}

impl Judge {
    /// The number of the report of a loss, a duplicate or a late timer.
    pub const DISTURBANCE: u32 = 0;

    /// The first record is the one at the start of the search.
    pub fn new(world: &World, task: &Task) -> Self {
        let mut judge = Self {
            records: Vec::new(),
            cost: 0,
            record_keys: Table::default(),
            reports: Vec::new(),
            report_keys: Table::default(),
            events: Vec::new(),
            event_keys: Table::default(),
            history_verdicts: Vec::new(),
            history_keys: Table::default(),
            first_results: first_results(world, task),
            nodes: node_ids(1, world.settings().nodes),
            start: world.moment().at,
        };
        judge.add_report(Report { is_disturbance: true, ..Report::new(ActorId::node(1), false) });
        let monitor = world.monitor().without_deadlines();
        let slow_monitor = SlowMonitor::new(&monitor, judge.start);
        judge.add_record(monitor, slow_monitor, Vec::new(), None);
        judge
    }

    pub fn size_bytes(&self) -> u64 {
        let nominal = self.records.len() as u64 * RECORD_BYTES + self.reports.len() as u64 * REPORT_BYTES;
        nominal
            + self.record_keys.size_bytes()
            + self.report_keys.size_bytes()
            + self.history_keys.size_bytes()
    }

    /// Returns the report's number, or `None` if it says nothing.
    pub fn add_report(&mut self, report: Report) -> Option<u32> {
        if report.facts.is_empty() && !report.is_crash && !report.is_disturbance {
            return None;
        }
        let (number, is_new) = self.report_keys.insert(&report.key());
        if is_new {
            self.reports.push(report);
        }
        Some(number)
    }

    /// The record that follows `record` after `report`.
    #[inline]
    pub fn next(&mut self, record: u32, report: u32, task: &Task) -> Result<u32, Refusal> {
        let known = &self.records[record as usize].successors;
        match known.binary_search_by_key(&report, |(known, _)| *known) {
            Ok(position) => Ok(known[position].1),
            Err(position) => {
                let next = self.observe(record, report, task)?;
                self.records[record as usize].successors.insert(position, (report, next));
                Ok(next)
            }
        }
    }

    /// The record that follows `record` when one of the program's invariants fails at `node`.
    #[cold]
    pub fn fail(&mut self, record: u32, failure: &Failure, node: ActorId, task: &Task) -> u32 {
        let Record { monitor, history, .. } = &self.records[record as usize];
        let mut findings = MonitorReport::default();
        monitor.report_own_failure(failure.clone(), node, &mut findings);
        match first_violation(&findings, task) {
            Some(guarantee) => self.add_record(monitor.clone(), None, history.clone(), Some(guarantee)),
            None => record,
        }
    }

    #[cold]
    fn observe(&mut self, record: u32, report: u32, task: &Task) -> Result<u32, Refusal> {
        let mut monitor = self.records[record as usize].monitor.clone();
        let mut slow_monitor = self.records[record as usize].slow_monitor.clone();
        let mut history = self.records[record as usize].history.clone();
        let mut findings = MonitorReport::default();
        let mut slow_findings = MonitorReport::default();
        let mut observe = |at, actor, event: &MonitorEvent<'_, _>, client: Option<&Actor>| {
            monitor.observe(at, actor, event, client, &mut findings);
            if let Some(slow_monitor) = &mut slow_monitor {
                slow_monitor.observe(actor, event, client, &mut slow_findings);
            }
        };

        let mut operations = self.reports[report as usize].operations.clone().into_iter();
        let has_operations = operations.len() > 0;

        for index in 0..self.reports[report as usize].facts.len() {
            if is_in_history(&self.reports[report as usize].facts[index])
                && let Some((operation, response)) = operations.next()
            {
                self.add_to_history(&mut history, HistoryEvent { operation, response });
            }
            let Report { actor, facts, client, .. } = &self.reports[report as usize];
            let fact = MonitorEvent::Fact(&facts[index]);
            observe(self.time_after(&history), *actor, &fact, client.as_ref());
        }

        let Report { actor, is_crash, is_disturbance, .. } = self.reports[report as usize];
        if is_crash || is_disturbance {
            let fault = if is_crash { MonitorEvent::Crashed } else { MonitorEvent::Disturbed };
            observe(self.time_after(&history), actor, &fault, None);
        }

        self.cost += COST_PER_REPORT;
        let mut violation = first_violation(&findings, task);
        if let Some(error) = findings.lab_error().filter(|_| violation.is_none()) {
            return Err(error.into());
        }
        if violation.is_none() && has_operations {
            violation = self.check_history(&history, task)?;
        }

        if let Some(slow_monitor) = slow_monitor.as_ref().filter(|_| violation.is_none()) {
            slow_monitor.wait(&mut slow_findings);
            self.cost += 2 * COST_PER_REPORT;
            let is_checked =
                |(index, _): &(usize, &str)| task.invariants.get(*index).is_some_and(Option::is_some);
            if let Some((_, sentence)) = slow_findings.all_violations().find(is_checked) {
                return Err(Refusal::new(format!(
                    "In one order, the workload's checker finds a violation once enough time has passed: {sentence}. The check \
                     has no clock, so it cannot replay that. Use the random search instead."
                )));
            }
        }
        Ok(self.add_record(monitor, slow_monitor, history, violation))
    }

    fn add_to_history(&mut self, history: &mut Vec<u32>, event: HistoryEvent) {
        let OperationRecord { client, label, key, input, outcome, output, .. } = &event.operation;
        let key = format!("{:?}", (client, label, key, input, outcome, output, &event.response));
        let (number, is_new) = self.event_keys.insert(key.as_bytes());
        if is_new {
            self.events.push(event);
        }

        let new = &self.events[number as usize];
        let is_later = |other: &&u32| {
            let other = &self.events[**other as usize];
            other.is_invocation() == new.is_invocation() && other.operation.client > new.operation.client
        };
        let later = history.iter().rev().take_while(is_later).count();
        history.insert(history.len() - later, number);
    }

    /// A clock that ticks between an invocation and a completion, so that the monitor can tell which operations overlap.
    fn time_after(&self, history: &[u32]) -> Time {
        let is_invocation = |number: &u32| self.events[*number as usize].is_invocation();
        let ticks = history.chunk_by(|first, second| is_invocation(first) == is_invocation(second)).count();
        self.start + Span::millis(ticks as u64)
    }

    fn check_history(&mut self, history: &[u32], task: &Task) -> Result<Option<&'static str>, Refusal> {
        let mut key = Vec::new();
        history.iter().for_each(|event| push_number(&mut key, *event));
        if let Some(number) = self.history_keys.find(&key) {
            return Ok(self.history_verdicts[number as usize]);
        }

        let operations = Vec::from_iter(history.iter().map(|event| &self.events[*event as usize].operation));
        let verdict = (task.history_checker)(&operations)?;
        self.history_keys.insert(&key);
        self.history_verdicts.push(verdict);
        Ok(verdict)
    }

    fn add_record(
        &mut self,
        monitor: Monitor,
        slow_monitor: Option<Box<SlowMonitor>>,
        history: Vec<u32>,
        violation: Option<&'static str>,
    ) -> u32 {
        let mut key = Vec::new();
        push_json(&mut key, &(violation, &history));
        if violation.is_none() {
            monitor.write_identity(&mut key);
        }
        let (number, is_new) = self.record_keys.insert(&key);
        if !is_new {
            return number;
        }

        let allowed = |command: fn(ActorSelector) -> Command| {
            let is_allowed =
                |node: &ActorId| monitor.refusal(self.start, &command(ActorSelector::Actor(*node))).is_none();
            self.nodes.iter().map(is_allowed).collect()
        };
        let completions =
            history.iter().filter(|event| !self.events[**event as usize].is_invocation()).count();
        self.records.push(Record {
            violation,
            is_complete: completions == self.first_results.len(),
            can_crash: allowed(|who| Command::Crash { who, keep: Some(0), torn: false }),
            can_restart: allowed(Command::Restart),
            monitor,
            slow_monitor,
            history,
            successors: Vec::new(),
        });
        number
    }

    /// What has become of each request.
    pub fn results(&self, record: u32) -> Vec<RequestResult> {
        let mut results = self.first_results.clone();
        for event in &self.records[record as usize].history {
            let HistoryEvent { operation, response } = &self.events[*event as usize];
            let is_open = |result: &&mut RequestResult| {
                result.client == operation.client
                    && matches!(result.response, Response::NotSent | Response::Waiting)
            };
            if let Some(result) = results.iter_mut().find(is_open) {
                result.request = operation.label.to_string();
                result.response = response.clone();
            }
        }
        results
    }
}

/// Whether a client reports `fact` as it begins or ends an operation.
fn is_in_history(fact: &Fact) -> bool {
    !matches!(fact, Fact::Starts { .. } | Fact::Becomes { .. } | Fact::Logs { .. } | Fact::Fails { .. })
}

fn first_violation(findings: &MonitorReport, task: &Task) -> Option<&'static str> {
    findings.all_violations().find_map(|(index, _)| *task.invariants.get(index)?)
}

/// Each client's request in progress, then those in its queue, and then the scope's.
fn first_results(world: &World, task: &Task) -> Vec<RequestResult> {
    let mut results = Vec::new();
    let mut add = |client, request, response| results.push(RequestResult { client, request, response });
    for operation in &task.pending {
        add(operation.client, operation.label.to_string(), Response::Waiting);
    }
    for id in client_ids(world.settings().total_clients()) {
        if let Some(Actor::Client(client)) = world.actor(id) {
            client.queued_requests().for_each(|request| add(id, request.label(), Response::NotSent));
        }
    }
    for Request { client, verb, words } in task.scope.requests.iter().filter_map(Request::of) {
        add(client, format!("{verb} {}", words.join(" ")).trim_end().to_owned(), Response::NotSent);
    }

    results.sort_by_key(|result| result.client);
    results
}
