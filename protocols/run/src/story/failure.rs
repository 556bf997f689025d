//! A failing run with its trace, and the questions about it that all parts of a story ask.

use super::conditions::{is_request, with_givens};
use super::fix::Remedy;
use super::harm::{Harm, HarmKind, Violated};
use super::reruns::Rerun;
use crate::format::history::find_operation;
use crate::run::Run;
use crate::verdict::blame::guarantee_applies_only_after_healing;
use sim::command::TimedCommand;
use sim::ids::EventId;
use sim::names::{Name, NameKind};
use sim::time::{RunPosition, Time};
use sim::trace::subject::Subject;
use sim::trace::timeline_data::{ExecutedCommand, OperationOutcome};
use sim::trace::{EventKind, Trace};

/// A run with more faults than this, and with requests that no command asks for, can fail in many unrelated ways.
pub(super) const MAX_FAULTS_OF_QUIET_RUN: usize = 12;
/// How many events after a request are searched for what it led to.
const MAX_EVENTS_AFTER_REQUEST: u64 = 5_000;

/// A failing run with its trace.
pub(super) struct Failure {
    pub run: Run,
    pub trace: Trace,
    pub harm: Harm,
    /// All of its violations.
    pub violations: Vec<Violated>,
    chaos: Vec<TimedCommand>,
}

impl Failure {
    pub fn new(run: Run, Rerun { trace, harm, violations }: Rerun) -> Option<Self> {
        Some(Self { harm: harm?, chaos: crate::moves::random_faults(&run), run, trace, violations })
    }

    /// The earliest position at which the first `count` events have happened.
    pub fn position_after_events(&self, count: u64) -> RunPosition {
        crate::playback::position_after_events(&self.trace, &self.run.commands, &self.chaos, count)
    }

    /// The run's commands up to the harm that are not [given](with_givens), each with its index and its record in the trace.
    pub fn commands(&self) -> impl Iterator<Item = (usize, &TimedCommand, &ExecutedCommand)> {
        let marks = self.trace.timeline.marks.iter().filter(|mark| !mark.by_chaos);
        let all = with_givens(&self.run).zip(marks).enumerate();
        all.filter(|(_, ((_, is_given), mark))| mark.event <= self.harm.event && !is_given)
            .map(|(index, ((timed, _), mark))| (index, timed, mark))
    }

    fn faults(&self) -> impl Iterator<Item = &ExecutedCommand> {
        self.commands().filter(|(_, timed, _)| !is_request(&timed.command)).map(|(.., mark)| mark)
    }

    pub fn fault_count(&self) -> usize {
        self.faults().count()
    }

    pub fn first_fault(&self) -> Option<EventId> {
        self.faults().find(|mark| mark.at > Time::ZERO).map(|mark| mark.event)
    }

    /// Whether so much goes on that a rerun with fewer faults is likely to fail in an unrelated way.
    pub fn is_busy(&self) -> bool {
        self.fault_count() > MAX_FAULTS_OF_QUIET_RUN
    }

    /// Whether the nodes run a program, which has states to compare instead of facts to tell.
    pub fn runs_program(&self) -> bool {
        self.run.lab().has_node_program(&self.run.parameters)
    }

    /// Whether the harm builds up over a period, so that no single event decides it.
    pub fn is_gradual(&self) -> bool {
        let name = self.harm.guarantee().and_then(|id| self.trace.names().get(NameKind::Guarantee, id));
        self.harm.is_about_progress() || name.is_some_and(Name::is_gradual)
    }

    /// Whether the harm is that something has not happened in time, so that the event at which it is noticed is arbitrary.
    pub fn is_deadline(&self) -> bool {
        let is_by_client =
            self.trace.delivered(self.harm.event).is_some_and(|(_, arrow)| arrow.to.is_client());
        let is_due = |id| guarantee_applies_only_after_healing(self.run.lab(), id) && !is_by_client;
        // A textbook workload's checker also runs between events.
        let is_between_events = self.runs_program() && self.trace.time_of(self.harm.event) < self.harm.at;
        self.is_gradual() || is_between_events || self.harm.guarantee().is_some_and(is_due)
    }

    /// The other violations that belong to this story, because the same fix prevents them.
    pub fn related_violations<'a>(&'a self, remedy: &'a Remedy) -> impl Iterator<Item = &'a Violated> {
        let is_prevented = |id| remedy.rerun.violations.iter().all(|other| other.id != id);
        self.violations.iter().filter(move |it| Some(it.id) != self.harm.guarantee() && is_prevented(it.id))
    }

    /// The first related invariant that failed on the way to the harm.
    pub fn first_internal_violation<'a>(&'a self, remedy: &'a Remedy) -> Option<&'a Violated> {
        // In a busy run, one that failed long before, or for another order or slot, belongs to another incident.
        let things = |id| Vec::from_iter(self.subjects_of(id).filter(|it| !matches!(it, Subject::Actor(_))));
        let ours = things(self.harm.guarantee());
        let is_same_incident = |it: &&Violated| {
            let theirs = things(Some(it.id));
            it.violation.at + super::faults::REACH >= self.harm.at
                && (ours.is_empty() || theirs.is_empty() || theirs.iter().any(|it| ours.contains(it)))
        };
        let earlier = self
            .related_violations(remedy)
            .filter(|it| it.violation.event < self.harm.event)
            .filter(|it| !self.is_busy() || is_same_incident(it));
        earlier.filter(|it| it.violation.operations.is_empty()).min_by_key(|it| it.violation.event)
    }

    /// What the monitor says that its violation of `guarantee` is about.
    pub fn subjects_of(&self, guarantee: Option<&str>) -> impl Iterator<Item = &Subject> {
        let invariant = self.run.lab().invariants().iter().position(|it| Some(it.name) == guarantee);
        let violation = self.trace.violations.iter().find(|it| Some(it.invariant) == invariant);
        violation.into_iter().flat_map(|it| self.trace.subjects_of(it))
    }

    pub fn subjects_of_harm(&self) -> impl Iterator<Item = &Subject> {
        self.subjects_of(self.harm.guarantee())
    }

    /// Whether the clients' operations prove the harm. Otherwise only the lab's own description of it does.
    pub fn has_proof(&self) -> bool {
        self.violations
            .iter()
            .any(|it| Some(it.id) == self.harm.guarantee() && !it.violation.operations.is_empty())
    }

    /// If the harm is that a request gets no response, returns the events that its messages led to, in order.
    pub fn descendants_of_stuck_request(&self) -> Vec<EventId> {
        let Self { trace, harm, .. } = self;
        let request = match harm.kind {
            HarmKind::Outage(since) => trace
                .timeline
                .operations
                .iter()
                .find(|it| it.invoked >= since && it.outcome != OperationOutcome::Ok),
            _ => harm
                .witnesses
                .first()
                .and_then(|id| find_operation(trace, *id))
                .filter(|it| it.completed_by != Some(harm.event)),
        };
        let Some(request) = request.filter(|it| self.is_deadline() && it.outcome != OperationOutcome::Ok)
        else {
            return Vec::new();
        };
        let mut events = vec![request.invoked_by];
        let end = harm.event.0.min(request.invoked_by.0 + MAX_EVENTS_AFTER_REQUEST);
        for (event, record) in
            (request.invoked_by.0 + 1..=end).map(EventId).filter_map(|it| Some((it, trace.event(it)?)))
        {
            let is_passed_on = matches!(record.kind, EventKind::Deliver(_) | EventKind::DiskSynced)
                && record.actor != Some(request.client);
            events.extend((is_passed_on && events.binary_search(&record.trigger).is_ok()).then_some(event));
        }
        events
    }
}
