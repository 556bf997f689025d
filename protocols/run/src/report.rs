//! Executes a whole run, checks its history, and builds the report of its results.

use crate::explain::responses;
use crate::measures;
use crate::run::Run;
use crate::story::{Harm, Violated};
use crate::verdict::blame;
use crate::verdict::guarantee_status::{
    self, GuaranteeOfferStatus, GuaranteeStatus, InvariantGuaranteeStatus, ViolationCause,
};
use crate::verdict::ineffective_commands::{self, IncompleteCommand, IneffectiveCommand};
use crate::verdict::live_checker::{CounterexampleOperation, LiveChecker, LiveVerdict};
use serde::{Serialize, Serializer};
use sim::collections::ordered::SortedMap;
use sim::command::TimedCommand;
use sim::ids::EventId;
use sim::lab::{InvariantMode, InvariantStatus, Simulation, StopReason};
use sim::names::NameKind;
use sim::time::{RunPosition, Time};
use sim::trace::timeline_data::{OperationOutcome, RoleCategory};
use sim::trace::{Trace, TraceRecorder};
use sim::view::ActorView;
use std::borrow::Cow;

/// The schema version of the JSON documents.
pub const JSON_SCHEMA_VERSION: u32 = 2;
/// The default budget of checker steps at the end of a run.
pub const DEFAULT_CHECKER_STEP_BUDGET: u64 = 20_000_000;
/// The maximum number of events simulated before the new history is passed to the checkers. It is small enough that the new
/// records are still in the CPU cache.
const EVENTS_BETWEEN_CHECKER_UPDATES: u64 = 50_000;

/// A run that is being executed to its end, with a full trace and incremental checking.
pub struct RunExecution {
    run: Run,
    simulation: Box<dyn Simulation>,
    trace: Trace,
    checker: LiveChecker,
    stop_reason: Option<String>,
    max_events: u64,
    /// Where [`RunExecution::poll_run_ended`] stops: the run's end, unless [`RunExecution::stop_at`] set an earlier time.
    stop_simulating_at: Time,
    is_done: bool,
}

/// A saved state of a [`RunExecution`]. It can be resumed any number of times, each time as an independent execution.
pub(crate) struct ExecutionSnapshot {
    run: Run,
    simulation: Box<dyn Simulation>,
    trace: Trace,
}

impl ExecutionSnapshot {
    pub fn resume(&self) -> RunExecution {
        RunExecution::from_parts(&self.run, self.simulation.fork(), self.trace.clone())
    }
}

impl RunExecution {
    /// Creates an execution at time zero.
    pub fn new(run: &Run) -> Self {
        let mut run = run.clone();
        crate::moves::place_moves(&mut run);
        Self::from_parts(&run, run.lab().start(run.simulator_setup()), Trace::default())
    }

    fn from_parts(run: &Run, simulation: Box<dyn Simulation>, trace: Trace) -> Self {
        Self {
            run: run.clone(),
            stop_simulating_at: run.end,
            simulation,
            trace,
            checker: LiveChecker::new(run.lab(), &run.parameters),
            stop_reason: None,
            max_events: crate::run::DEFAULT_MAX_EVENTS,
            is_done: false,
        }
    }

    /// Sets the number of events after which the run is stopped early.
    pub fn set_max_events(&mut self, events: u64) {
        self.max_events = events;
    }

    /// Simulates at most `max_events` events. Returns true when the run has ended.
    pub fn poll_run_ended(&mut self, max_events: u64) -> bool {
        let mut left = max_events;
        while left > 0 && !self.is_done {
            let so_far = self.simulation.events().0;
            let room = self.max_events.saturating_sub(so_far);
            if room == 0 {
                self.stop_reason = Some(format!("stopped early, after {so_far} events"));
                self.is_done = true;
                break;
            }
            let slice = left.min(room).min(EVENTS_BETWEEN_CHECKER_UPDATES);
            let end = RunPosition::end_of(self.stop_simulating_at);
            let mut used = 0;
            match self.simulation.advance(end, slice, &mut TraceRecorder::for_trace(&mut self.trace)) {
                StopReason::EventLimitReached => used = slice,
                StopReason::ReachedTargetTime | StopReason::NoMoreEvents => self.is_done = true,
                StopReason::Stuck(reason) => {
                    self.stop_reason = Some(reason.to_string());
                    self.is_done = true;
                }
            }
            self.checker.feed_new_history_steps(&self.trace);
            left = left.saturating_sub(used.max(self.simulation.events().0 - so_far).max(1));
        }
        self.is_done
    }

    /// Simulates at most `max_events` events towards `until`, without checking the history. Returns false if it hit that limit
    /// first, and true if it reached `until` or the simulation cannot continue.
    pub(crate) fn poll_reached(&mut self, until: RunPosition, max_events: u64) -> bool {
        self.simulation.advance(until, max_events, &mut TraceRecorder::for_trace(&mut self.trace))
            != StopReason::EventLimitReached
    }

    /// Ends the execution at this time if the run is longer.
    pub fn stop_at(&mut self, end: Time) {
        self.stop_simulating_at = end.min(self.run.end);
    }

    /// Moves the end of a run without chaos to `end`, or to the present if that is later, and returns the new end. It must not
    /// be after the original end.
    pub fn set_end(&mut self, end: Time) -> Time {
        self.run.end = end.max(self.now());
        (self.stop_simulating_at, self.is_done) = (self.run.end, self.stop_reason.is_some());
        self.run.end
    }

    /// What the run has exercised so far.
    pub fn coverage(&self) -> &sim::trace::coverage::Coverage {
        self.simulation.coverage()
    }

    pub(crate) fn snapshot(&self) -> ExecutionSnapshot {
        ExecutionSnapshot {
            run: self.run.clone(),
            simulation: self.simulation.fork(),
            trace: self.trace.clone(),
        }
    }

    /// Replaces the run's commands. Those that have already run must stay the same.
    pub(crate) fn set_commands(&mut self, commands: Vec<TimedCommand>) {
        self.run.commands = commands;
        self.simulation.set_commands(crate::run::enabled_commands(&self.run.commands).into());
    }

    /// Adds commands at or after the current moment.
    pub(crate) fn add_commands(&mut self, new: Vec<TimedCommand>) {
        self.simulation.add_commands(&new);
        for timed in new {
            let index = self.run.commands.partition_point(|earlier| earlier.at <= timed.at);
            self.run.commands.insert(index, timed);
        }
    }

    /// Returns the position at which to schedule a new command so that it runs before the next event. Of the possible times, it
    /// picks one with few digits, such as 1.2 s rather than 1.2037 s.
    pub(crate) fn position_for_new_command(&mut self) -> RunPosition {
        self.simulation.hand_moment()
    }

    pub(crate) fn run(&self) -> &Run {
        &self.run
    }

    pub(crate) fn simulation(&self) -> &dyn Simulation {
        self.simulation.as_ref()
    }

    pub(crate) fn now(&self) -> Time {
        self.simulation.moment().at
    }

    /// The fraction of the run's virtual time that has elapsed, from 0 to 1.
    pub fn fraction_of_virtual_time_elapsed(&self) -> f32 {
        (self.simulation.moment().at.0 as f64 / self.run.end.0.max(1) as f64).min(1.0) as f32
    }

    /// Why the history cannot be checked, if it cannot.
    pub fn uncheckable_reason(&self) -> Option<String> {
        self.checker.uncheckable_reason()
    }

    /// Runs the checkers for at most `max_steps` steps. Returns true when they have finished.
    pub fn poll_checkers_done(&mut self, max_steps: u64) -> bool {
        self.checker.poll_for_new_result(max_steps);
        self.checker.is_finished()
    }

    /// Runs the checkers for at most `max_steps` search steps, but skips the slower search for counterexamples. Returns true once
    /// the checkers have no work left.
    pub(crate) fn poll_verdicts_done(&mut self, max_steps: u64) -> bool {
        self.checker.run_checkers_within_budget(max_steps);
        !self.checker.has_pending_work()
    }

    /// Whether the lab promises, under this run's settings, the guarantee that [`Self::main_guarantee_verdict`] reports on.
    pub(crate) fn is_main_guarantee_claimed(&self) -> bool {
        self.checker.is_main_guarantee_claimed()
    }

    /// The trace so far.
    pub fn trace(&self) -> &Trace {
        &self.trace
    }

    pub(crate) fn into_trace(self) -> Trace {
        self.trace
    }

    /// The most serious thing that has gone wrong so far.
    pub fn harm(&self) -> Option<Harm> {
        Harm::find(&self.run, &self.trace, &self.violations(), self.actual_end_position().at)
    }

    pub(crate) fn violations(&self) -> Vec<Violated> {
        Violated::all(&self.run, &self.trace, &self.guarantee_statuses(), self.event_count())
    }

    /// Checks the history that [`Self::poll_reached`] has added, for at most `max_steps` steps.
    pub(crate) fn catch_up_with_checks(&mut self, max_steps: u64) {
        self.checker.feed_new_history_steps(&self.trace);
        self.poll_verdicts_done(max_steps);
    }

    /// The number of events so far.
    pub fn event_count(&self) -> EventId {
        self.simulation.events()
    }

    /// The trace hash so far.
    pub fn trace_digest(&self) -> u64 {
        self.simulation.digest()
    }

    /// Why the run was stopped early, if it was.
    pub fn stop_reason(&self) -> Option<&str> {
        self.stop_reason.as_deref()
    }

    /// The status of each invariant.
    pub fn invariant_statuses(&self) -> &[InvariantStatus] {
        self.simulation.standings()
    }

    /// The consistency checker's verdict on the history so far. It covers only the first of the lab's guarantees that can be
    /// checked from the history, such as linearizability.
    pub fn main_guarantee_verdict(&self) -> LiveVerdict {
        self.checker.main_guarantee_verdict(&self.trace, self.simulation.events())
    }

    /// The status of each of the lab's guarantees.
    pub fn guarantee_statuses(&self) -> Vec<GuaranteeStatus> {
        let now = RunPosition::end_of(self.simulation.moment().at);
        guarantee_status::guarantee_statuses(
            &self.run,
            &self.trace,
            &self.checker,
            self.simulation.events(),
            now,
            &self.simulation.doubts(),
        )
    }

    /// The evidence of a violation in the history, if the checkers have found any.
    pub fn counterexample(&self) -> Option<crate::verdict::live_checker::Counterexample> {
        self.checker.first_checked_guarantee_counterexample(&self.trace)
    }

    /// The values of the lab's measures, in the order they are declared.
    pub fn measure_values(&self) -> Vec<f64> {
        measures::compute_measures(self.run.lab(), &self.trace, self.simulation.moment().at)
    }

    /// Determines what caused a guarantee or an invariant to be violated at `event`. If a pothole is only one of several
    /// explanations, this reruns the start of the run without it.
    pub fn attribute_violation(&self, guarantee: &str, event: EventId) -> ViolationCause {
        let without_pothole = || {
            let fixed = blame::without_suspected_pothole(&self.run, &self.trace, guarantee, event)?;
            let (at, _) = self.violation_time_and_event(guarantee)?;
            let mut rerun = RunExecution::new(&fixed);
            rerun.stop_at(at);
            while !rerun.poll_run_ended(u64::MAX) {}
            rerun.poll_verdicts_done(DEFAULT_CHECKER_STEP_BUDGET);

            // The pothole played no part if the violation comes at the very same time without it.
            let (_, event) = rerun.violation_time_and_event(guarantee).filter(|(again, _)| *again == at)?;
            let cause = rerun.attribute_violation(guarantee, event);
            // Some potholes also select the mode in which the lab offers the guarantee.
            (!matches!(cause, ViolationCause::NotPromised { .. })).then_some(cause)
        };
        without_pothole()
            .unwrap_or_else(|| blame::attribute_violation(&self.run, &self.trace, guarantee, event))
    }

    fn violation_time_and_event(&self, guarantee: &str) -> Option<(Time, EventId)> {
        let now = RunPosition::end_of(self.now());
        guarantee_status::violation_time_and_event(
            &self.run,
            &self.trace,
            &self.checker,
            guarantee,
            now,
            self.event_count(),
        )
    }

    /// The error in the lab's own code that stopped the run, if there was one.
    pub fn lab_error(&self) -> Option<&sim::lab::LabError> {
        self.trace.lab_error(self.event_count())
    }

    /// Whether a violation of the invariant with the ID `invariant` at `event` fails the run. It does, unless that ID also names
    /// a guarantee that the lab does not promise under the settings used up to `event`.
    pub fn violation_counts_as_failure(&self, invariant: &str, event: EventId) -> bool {
        guarantee_status::is_violation_a_failure(&self.run, &self.trace, invariant, event)
    }

    /// Builds the report of the run so far.
    pub fn report(&self) -> RunReport {
        let lab = self.run.lab();
        let names = lab.measures().iter().map(|measure| measure.id);
        RunReport {
            schema: JSON_SCHEMA_VERSION,
            lab: lab.about().id,
            seed: self.run.seed,
            events: self.simulation.events().0,
            virtual_ns: self.simulation.moment().at.0,
            trace_hash: format!("{:016x}", self.simulation.digest()),
            operations: OperationCounts::from_trace(&self.trace),
            at_end: self.final_state(),
            measures: MeasureValues(names.zip(self.measure_values()).collect()),
            claims: self
                .guarantee_statuses()
                .into_iter()
                .map(|promise| self.guarantee_verdict_report(promise))
                .collect(),
            invariants: self.invariant_reports(),
            nothing_to_do: ineffective_commands::ineffective_commands(
                &self.run,
                &self.trace,
                self.actual_end_position(),
                true,
            ),
            link: self.run.to_link(RunPosition::end_of(self.run.end), Some(self.simulation.digest())),
            stopped: self.stop_reason.clone(),
        }
    }

    /// Builds the document that `potholes run --json` prints: the report, the display titles for its IDs, and warnings about the
    /// run's settings and commands.
    pub fn report_document(&self) -> JsonReportDocument {
        let report = self.report();
        let mut titles =
            ReportTitlesById::for_lab(self.run.lab(), report.claims.iter().map(|claim| claim.guarantee));
        for invariant in &report.invariants {
            if let Some(name) =
                invariant.sentence.as_deref().and_then(crate::verdict::guarantees::reported_name)
            {
                titles.titles_by_property_id.insert(invariant.name, name.to_owned().into());
            }
        }

        let mut notes = crate::verdict::warnings::warnings_for_finished_run(&self.run, &self.trace);
        notes.extend(self.picture_errors());
        JsonReportDocument {
            report,
            titles,
            notes,
            incomplete_commands: ineffective_commands::incomplete_commands(&self.trace, self.event_count()),
        }
    }

    /// Describes the panels that the learner's program fails to draw at the end of the run.
    fn picture_errors(&self) -> Vec<String> {
        let past = sim::whiteboard::TraceSoFar::new(
            &self.trace,
            self.event_count(),
            self.simulation.moment().at,
            None,
        );
        let whiteboard = self.run.parameters.code().and_then(|_| self.simulation.whiteboard(&past));
        let panels = whiteboard.unwrap_or_default().panels.into_iter();
        panels.filter_map(|panel| Some(format!("{}: {}", panel.title, panel.error?))).collect()
    }

    fn final_state(&self) -> FinalClusterState {
        let view = self.simulation.view();
        let leads = |actor: &ActorView| {
            let role = actor.role.filter(|role| role.rank == RoleCategory::Leader)?;
            Some(SelfDeclaredLeader { node: actor.id.to_string(), role: role.label, replaced: actor.stale })
        };
        let leaders = view.actors.iter().filter_map(leads).collect();
        let clients = view.actors.iter().filter(|actor| actor.id.is_client());
        let told = clients.filter_map(|client| {
            let operation = responses::last_answered_operation(&self.trace, client.id)?;
            let (event, response) = responses::last_response(&self.trace, operation)?;
            Some(LastClientResponse {
                client: client.id.to_string(),
                answer: response.with_request(operation),
                at_ns: self.trace.event(event)?.at.0,
            })
        });
        FinalClusterState { leaders, last_responses: told.collect() }
    }

    /// The moment at which the run finished: its scheduled end or, if it was stopped early, the time at which it stopped.
    pub(crate) fn actual_end_position(&self) -> RunPosition {
        let end = if self.stop_reason.is_some() { self.simulation.moment().at } else { self.run.end };
        RunPosition::end_of(end)
    }

    fn guarantee_verdict_report(&self, mut promise: GuaranteeStatus) -> GuaranteeVerdictReport {
        let judged = promise
            .guarantee
            .parse::<check::names::Guarantee>()
            .ok()
            .filter(|guarantee| self.checker.is_checking(*guarantee));
        let proof = judged
            .filter(|_| promise.broken.is_some())
            .and_then(|guarantee| self.checker.counterexample_for(guarantee, &self.trace));
        let cause =
            promise.broken.as_ref().map(|broken| self.attribute_violation(promise.guarantee, broken.event));
        if let Some(ViolationCause::Outside { sentence, .. }) = &cause {
            promise.promised = GuaranteeOfferStatus::outside(sentence);
        }
        let blame = cause.map(|cause| cause.describe_for_lab(self.run.lab()));
        let (promised, counts) = (promise.is_offered(), promise.counts_toward_run_failure());
        let why_not = promise.promised.not_offered_reason().map(str::to_owned);
        let evidence = promise.broken.map(|broken| ViolationEvidenceReport {
            sentence: broken.sentence,
            at_ns: broken.at.0,
            event: broken.event.0,
            because: proof.as_ref().map(|proof| proof.lines.clone()).unwrap_or_default(),
            operations: match proof {
                Some(proof) => proof.proof.into_iter().map(|it| self.with_later_response(it)).collect(),
                None => {
                    broken.operations.iter().filter_map(|id| self.counterexample_operation(*id)).collect()
                }
            },
        });
        let (guarantee, holds) = (promise.guarantee, promise.holds.filter(|_| promise.doubt.is_none()));
        let undecided = match promise.doubt {
            Some(doubt) => Some(doubt.reason),
            None => judged
                .filter(|_| holds.is_none())
                .and_then(|guarantee| self.checker.undecided_reason(guarantee)),
        };
        GuaranteeVerdictReport { guarantee, holds, promised, why_not, undecided, evidence, blame, counts }
    }

    /// A proof covers the history only up to the violation. This adds the time of a response that arrived after it.
    fn with_later_response(&self, operation: CounterexampleOperation) -> CounterexampleOperation {
        let later = || self.counterexample_operation(operation.operation)?.answered;
        CounterexampleOperation { answered: operation.answered.or_else(later), ..operation }
    }

    fn counterexample_operation(&self, id: sim::OperationId) -> Option<CounterexampleOperation> {
        let operation = crate::format::history::find_operation(&self.trace, id)?;
        Some(CounterexampleOperation {
            operation: id,
            client: operation.client.to_string(),
            label: operation.result_label(),
            invoked: operation.invoked,
            answered: operation.completed.filter(|_| operation.outcome != OperationOutcome::Unknown),
            source: false,
        })
    }

    fn invariant_reports(&self) -> Vec<InvariantReport> {
        let dues = blame::invariant_guarantee_statuses_at(&self.run, &self.trace, self.event_count());
        let invariants = self.run.lab().invariants().iter().zip(self.invariant_statuses()).zip(dues);
        let doubts = self.simulation.doubts();
        let is_doubted = |name| {
            self.lab_error().is_some()
                || doubts.iter().any(|doubt| self.run.lab().invariants()[doubt.invariant].name == name)
        };
        let one = |((invariant, standing), due): (
            (&sim::lab::Invariant, &InvariantStatus),
            InvariantGuaranteeStatus,
        )| {
            let (mode, event) = match invariant.mode {
                InvariantMode::Always => ("always", standing.broken.as_ref().map(|(event, ..)| event.0)),
                InvariantMode::Sometimes => ("sometimes", standing.reached.map(|(event, _)| event.0)),
            };
            let sentence = standing.broken.as_ref().map(|(.., sentence)| sentence.to_string());
            let name = invariant.name;
            let judged_at = standing.broken.as_ref().map_or(self.event_count(), |(event, ..)| *event);
            let counts = self.violation_counts_as_failure(name, judged_at);
            // Faults after the violation do not excuse it.
            let promised = match &standing.broken {
                Some((event, ..)) => {
                    counts
                        && !matches!(self.attribute_violation(name, *event), ViolationCause::Outside { .. })
                }
                None => {
                    invariant.mode == InvariantMode::Sometimes || due == InvariantGuaranteeStatus::AppliesNow
                }
            };
            // Do not report success for an invariant that is unclaimed, and so may be unmonitored, or that is not due yet.
            let says = |holds: &bool| {
                !*holds
                    || invariant.mode == InvariantMode::Sometimes
                    || counts
                        && due != InvariantGuaranteeStatus::SuspendedUntilFaultsHeal
                        && !is_doubted(name)
            };
            let holds = standing.holds(invariant.mode).filter(says);
            InvariantReport { name, mode, holds, promised, event, sentence, counts }
        };
        invariants.map(one).collect()
    }
}

/// Executes a run to its end, checks it and returns its report.
pub fn execute_run(run: &Run) -> RunReport {
    let mut execution = RunExecution::new(run);
    while !execution.poll_run_ended(u64::MAX) {}
    run_checkers_to_completion(&mut execution, DEFAULT_CHECKER_STEP_BUDGET);
    execution.report()
}

/// Runs the checkers until they finish or have used `max_steps` steps.
pub(crate) fn run_checkers_to_completion(execution: &mut RunExecution, max_steps: u64) {
    const CHECKER_STEPS_PER_SLICE: u64 = 200_000;
    let mut left = max_steps;
    while left > 0 && !execution.poll_checkers_done(CHECKER_STEPS_PER_SLICE.min(left)) {
        left = left.saturating_sub(CHECKER_STEPS_PER_SLICE);
    }
}

/// What `potholes run --json` prints.
#[derive(Clone, Debug, Serialize)]
pub struct JsonReportDocument {
    /// The results of the run.
    #[serde(flatten)]
    pub report: RunReport,
    /// The display titles for the IDs of the lab, guarantees, invariants and measures in `report`.
    pub titles: ReportTitlesById,
    /// Warnings about contradictory settings and commands; see [`crate::verdict::warnings`].
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
    /// The commands that were accepted, but failed later or were unfinished at the end.
    pub incomplete_commands: Vec<IncompleteCommand>,
}

/// Display titles for the IDs in a [`RunReport`] or in a sweep's summary.
#[derive(Clone, Debug, Serialize)]
pub struct ReportTitlesById {
    /// The lab's title.
    #[serde(rename = "lab")]
    pub lab_title: &'static str,
    /// The display title of each guarantee and invariant, by ID.
    #[serde(rename = "guarantees")]
    pub titles_by_property_id: SortedMap<&'static str, Cow<'static, str>>,
    /// The title of each measure, by ID.
    pub measures: SortedMap<&'static str, Cow<'static, str>>,
}

impl ReportTitlesById {
    /// Collects the display titles of the lab, its invariants, its measures and the guarantees whose IDs are in `claims`.
    pub(crate) fn for_lab(lab: &dyn sim::Lab, claims: impl Iterator<Item = &'static str>) -> Self {
        let guarantees = claims.chain(lab.invariants().iter().map(|invariant| invariant.name));
        let measures = lab.measures().iter().map(|measure| measure.id);
        Self {
            lab_title: lab.about().title,
            titles_by_property_id: guarantees
                .map(|id| (id, crate::verdict::guarantees::describe_guarantee(lab, id).title))
                .collect(),
            measures: measures.map(|id| (id, lab.names().title(NameKind::Measure, id))).collect(),
        }
    }
}

/// The results of a run.
#[derive(Clone, Debug, Serialize)]
pub struct RunReport {
    /// The version of the report's JSON format, [`JSON_SCHEMA_VERSION`].
    pub schema: u32,
    /// The lab's ID.
    pub lab: &'static str,
    /// The random seed of the run.
    pub seed: u64,
    /// How many events happened.
    pub events: u64,
    /// The virtual time that the simulation reached, in nanoseconds.
    pub virtual_ns: u64,
    /// The trace hash, in hexadecimal.
    pub trace_hash: String,
    /// The outcomes of the client operations.
    pub operations: OperationCounts,
    /// The cluster's leaders and each client's last response at the end of the run.
    pub at_end: FinalClusterState,
    /// The values of the lab's measures.
    pub measures: MeasureValues,
    /// The verdict on each of the lab's guarantees.
    pub claims: Vec<GuaranteeVerdictReport>,
    /// The result for each of the lab's invariants.
    pub invariants: Vec<InvariantReport>,
    /// The commands that had no effect, with the reasons.
    pub nothing_to_do: Vec<IneffectiveCommand>,
    /// The URL fragment (the part after `#`) of a link that opens this run at its end.
    pub link: String,
    /// Why the run was stopped early, if it was.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stopped: Option<String>,
}

impl RunReport {
    /// Whether a guarantee or an `always` invariant was violated. Guarantees that the lab does not promise under the run's
    /// settings are ignored. A violation counts even if it was caused by a fault that the lab is not designed to tolerate.
    pub fn has_violation(&self) -> bool {
        self.claims.iter().any(|claim| claim.counts && claim.holds == Some(false))
            || self.invariants.iter().any(|invariant| invariant.counts && invariant.holds == Some(false))
    }

    fn is_undecided(&self) -> bool {
        self.claims.iter().any(|claim| claim.counts && claim.holds.is_none()) || self.stopped.is_some()
    }

    /// The process exit code: 0 if everything held, 1 for a violation, and 3 if something is undecided.
    pub fn exit_code(&self) -> u8 {
        match self.has_violation() {
            true => 1,
            false if self.is_undecided() => 3,
            false => 0,
        }
    }
}

/// The final state of a run.
#[derive(Clone, Debug, Serialize)]
pub struct FinalClusterState {
    /// The nodes that believe they are leaders. Empty if the lab has no such role.
    pub leaders: Vec<SelfDeclaredLeader>,
    /// The last response that each client received.
    #[serde(rename = "last_responses")]
    pub last_responses: Vec<LastClientResponse>,
}

/// A node that believes it is a leader.
#[derive(Clone, Debug, Serialize)]
pub struct SelfDeclaredLeader {
    /// The node's ID, such as `n3`.
    pub node: String,
    /// The lab's name for the leader role, such as `leader` or `coordinator`.
    pub role: &'static str,
    /// Whether it is a stale leader that has been replaced.
    pub replaced: bool,
}

/// The last response that one client received in a run.
#[derive(Clone, Debug, Serialize)]
pub struct LastClientResponse {
    /// The client's ID, such as `c1`.
    pub client: String,
    /// The request and its result, such as `get list: tea`, or the reason why it failed or was refused.
    pub answer: String,
    /// When the response arrived, in nanoseconds of virtual time.
    pub at_ns: u64,
}

/// The number of client operations with each outcome.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct OperationCounts {
    /// Operations that succeeded.
    pub ok: u64,
    /// Operations that definitely took no effect.
    pub failed: u64,
    /// Operations with an unknown outcome, because the client gave up.
    pub unknown: u64,
    /// Operations still pending when the run ended.
    pub open: u64,
    /// Operations that ended without a response, for example because the client timed out. They are also counted under their
    /// outcome, and latency measures exclude them.
    pub unanswered: u64,
}

impl OperationCounts {
    /// Counts the operations in a trace.
    pub fn from_trace(trace: &Trace) -> Self {
        let mut found = Self::default();
        for operation in &trace.timeline.operations {
            let count = match operation.outcome {
                OperationOutcome::Ok => &mut found.ok,
                OperationOutcome::Failed => &mut found.failed,
                OperationOutcome::Unknown => &mut found.unknown,
                OperationOutcome::Pending => &mut found.open,
            };
            *count += 1;
            let in_vain = operation.outcome != OperationOutcome::Pending && operation.answered_by.is_none();
            found.unanswered += u64::from(in_vain);
        }
        found
    }

    /// Adds the counts of another run.
    pub fn add(&mut self, other: &Self) {
        let Self { ok, failed, unknown, open, unanswered } = other;
        self.ok += ok;
        self.failed += failed;
        self.unknown += unknown;
        self.open += open;
        self.unanswered += unanswered;
    }

    /// Returns a warning to show next to a latency measure, such as `40 of 400 requests got no response`. Returns `None` if every
    /// request got a response or `measure` is not the ID of a latency measure.
    pub fn unanswered_requests_caveat(&self, measure: &str) -> Option<String> {
        let ended = self.ok + self.failed + self.unknown;
        let told = || format!("{} of {ended} requests got no response", self.unanswered);
        (measure.starts_with("latency_") && self.unanswered > 0).then(told)
    }
}

/// Measure values by ID, in the lab's order. A value that is undefined for the run is serialised as null.
#[derive(Clone, Debug)]
pub struct MeasureValues(pub Vec<(&'static str, f64)>);

impl Serialize for MeasureValues {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let finite = self.0.iter().map(|(name, value)| (name, value.is_finite().then_some(*value)));
        serializer.collect_map(finite)
    }
}

/// The verdict on one claimed guarantee.
#[derive(Clone, Debug, Serialize)]
pub struct GuaranteeVerdictReport {
    /// The guarantee's ID, such as `linearizable`.
    pub guarantee: &'static str,
    /// Whether the guarantee held, or `None` (null in JSON) if the checker reached no verdict.
    pub holds: Option<bool>,
    /// Whether the lab offers this guarantee under the run's settings and the faults that occurred. `holds` is reported either
    /// way.
    pub promised: bool,
    /// The reason why the lab does not offer the guarantee in this run, or `None` if it does.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why_not: Option<String>,
    /// The reason why the checker reached no verdict on the guarantee, if it gave one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub undecided: Option<String>,
    /// The evidence of the violation, or `None` if the guarantee was not violated.
    pub evidence: Option<ViolationEvidenceReport>,
    /// A description of what caused the violation, or `None` if the guarantee was not violated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub blame: Option<String>,
    /// Whether a violation of this guarantee fails the run. It is false if the lab does not promise the guarantee under the run's
    /// settings, or promises it only once the current faults have healed.
    #[serde(rename = "affects_exit_code")]
    pub counts: bool,
}

/// The evidence of a violation.
#[derive(Clone, Debug, Serialize)]
pub struct ViolationEvidenceReport {
    /// A one-sentence description of the violation.
    pub sentence: String,
    /// The time of the violation, in nanoseconds.
    pub at_ns: u64,
    /// The ID of the event that caused the violation.
    pub event: u64,
    /// The explanation of why the operations violate the guarantee, one step per entry. It is empty if no checker produced a
    /// counterexample.
    pub because: Vec<String>,
    /// The operations involved.
    pub operations: Vec<CounterexampleOperation>,
}

/// The result of checking one invariant over a run.
#[derive(Clone, Debug, Serialize)]
pub struct InvariantReport {
    /// The invariant's ID.
    pub name: &'static str,
    /// The kind of invariant: `always` if it must hold after every event, or `sometimes` if at least one run of a sweep must
    /// reach it.
    pub mode: &'static str,
    /// Whether it held or was reached. Null for a `sometimes` invariant that was not reached, because another run may reach
    /// it.
    pub holds: Option<bool>,
    /// Whether the lab guarantees this invariant in this run. It is false if the lab does not claim it under the run's settings,
    /// or if a fault outside the lab's fault model caused the violation.
    pub promised: bool,
    /// The ID of the event at which an `always` invariant was first violated or a `sometimes` invariant was first reached.
    pub event: Option<u64>,
    /// A description of the violation, or `None` if the invariant was not violated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sentence: Option<String>,
    /// Whether a violation of this invariant fails the run. It does not if the invariant is a guarantee that the lab does not
    /// promise under the run's settings.
    #[serde(rename = "affects_exit_code")]
    pub counts: bool,
}
