//! [`Playback`]: plays a run, with time travel, branches and undo.
//!
//! The simulation advances once, at its *frontier*, recording the trace and saving snapshots (*keyframes*). To show a
//! past moment, playback copies the previous keyframe and replays it without recording. A command issued in the past
//! creates a branch that holds the earlier commands and the new one. The old future remains available as another
//! branch.
//!
//! The state at a moment includes every event and command at or before that moment, and nothing else. This module
//! maintains one invariant: after any sequence of seeks, steps, commands and undos, the state shown equals that of a
//! fresh simulation of the same [`Run`] up to the same [`RunPosition`].
//!
//! - `mod`: queries about the moment shown.
//! - `seek`: seeking and stepping, in bounded slices of work.
//! - `edit`: issuing and editing commands, branches and undo.
//! - `handles`: the edits that dragging an item of a picture makes.
//! - `lesson_support`: operations that lessons need.
//! - `explain`: the actors' roles, the lab's diagram and the rules that fired.
//! - `moves`: move mode.
//! - `own_setup`: the user's own settings, while a run that a search found is open.
//! - `keyframes`: the snapshots that replays start from.

mod edit;
mod explain;
mod handles;
mod keyframes;
mod lesson_support;
mod moves;
mod own_setup;
mod panel;
mod seek;

pub(crate) use seek::position_after_events;

pub use crate::run::DEFAULT_MAX_EVENTS;
pub use edit::{IssuedCommand, RunEditError, TimelineBranch};
pub use keyframes::{DEFAULT_MEMORY_BUDGET_BYTES, EVENTS_PER_KEYFRAME};
pub use seek::{PlaybackProgress, SignificantEventKind};

use crate::explain::explanation::{ExplanationStep, TraceExplainer};
use crate::run::{ParsedRun, Run, enabled_commands, short_digest};
use crate::search::failure_search::SearchGoal;
use crate::story::{Harm, Violated};
use crate::verdict::blame;
use crate::verdict::guarantee_status::{
    GuaranteeStatus, GuaranteeViolation, InvariantGuaranteeStatus, ViolationCause,
};
use crate::verdict::ineffective_commands::{IncompleteCommand, IneffectiveCommand};
use crate::verdict::live_checker::{Counterexample, LiveChecker, LiveVerdict};
use crate::verdict::outage::Outage;
use edit::UndoEntry;
use keyframes::Keyframes;
use sim::command::{Command, TimedCommand};
use sim::ids::{ActorId, EventId};
use sim::lab::parameter::Parameters;
use sim::lab::roster::Roster;
use sim::lab::{Invariant, InvariantMode, InvariantStatus, Lab, MeasureSpec, Simulation};
use sim::protocol::DecisionNote;
use sim::time::{RunPosition, Time};
use sim::trace::timeline_data::TimelineData;
use sim::trace::{EventKind, Trace, TraceRecorder};
use sim::view::ClusterView;
use sim::whiteboard::Whiteboard;
use std::cell::OnceCell;
use std::sync::Arc;

/// The maximum number of events replayed to explain one part of a run. Such a replay collects the reasons that nodes give for
/// their decisions, or the protocol rules that they apply.
const MAX_EXPLANATION_REPLAY_EVENTS: u64 = 100_000;

/// A player for one run, with seeking, branches and undo. It holds the run, the trace simulated so far and the moment that the
/// user is looking at (the *moment shown*).
pub struct Playback {
    run: Run,
    /// The run's commands without the disabled ones, shared with the simulator.
    enabled_commands: Arc<[TimedCommand]>,
    /// The simulation at `latest_simulated_moment`, the furthest point computed so far. It records its events in `trace`.
    latest_simulation: Box<dyn Simulation>,
    /// How far the simulation has got: everything at or before this moment has been simulated.
    latest_simulated_moment: RunPosition,
    trace: Trace,
    /// Identifies this version of the trace. Starts as a hash of the run and is incremented whenever the trace is
    /// truncated.
    trace_version: u64,
    keyframes: Keyframes,
    /// The simulation state at the moment shown, or `None` if `latest_simulation` itself is being shown.
    forked_shown_simulation: Option<Box<dyn Simulation>>,
    shown_moment: RunPosition,
    /// Whether the state on display still belongs to the run as it was before an edit. It is true from the edit until the seek in
    /// the edited run finishes.
    shown_state_predates_edit: bool,
    /// The moment that [`Playback::advance_seek_and_checks`] is seeking to, or `None` if no seek is in progress.
    seek_target: Option<RunPosition>,
    /// The simulation that is partway through replaying to `seek_target`. It is kept here when [`Playback::advance_seek_and_checks`]
    /// reaches its event limit, so that the next call can resume it.
    seeking_simulation: Option<Box<dyn Simulation>>,
    /// The position that the current branch had been simulated to when the user last left it. After a switch back to the branch,
    /// [`Playback::advance_seek_and_checks`] simulates that far again.
    resimulation_target: RunPosition,
    /// The reason why the simulation cannot continue, if it has stopped.
    stop_reason: Option<Arc<str>>,
    max_events: u64,
    checker: LiveChecker,
    shown_moment_cache: ShownMomentCache,
    branches: Vec<TimelineBranch>,
    current_branch_index: usize,
    undo_stack: Vec<UndoEntry>,
    redo_stack: Vec<UndoEntry>,
    /// For a run opened from a link, the moment saved in the link and the trace digest expected at that moment. Cleared once the
    /// digest has been compared with this replay's.
    expected_trace_digest: Option<(RunPosition, u64)>,
    version_mismatch_warning: Option<String>,
    /// The result of the last search for a failing run, if it found none: the parameters that it used and the number of runs that
    /// it tried.
    last_search_without_violation: Option<(Parameters, u64)>,
    /// The commands that stay in the run when an earlier command is issued.
    fixed_commands: Vec<TimedCommand>,
    pub(crate) order_check: Option<crate::search::order_check::OrderCheck>,
}

/// Results that are computed on first use for the current playback position, such as the cluster view and the guarantees'
/// statuses. They are cleared whenever the position changes.
#[derive(Default)]
struct ShownMomentCache {
    view: OnceCell<ClusterView>,
    actor_roles: OnceCell<Roster>,
    whiteboard: OnceCell<Option<Whiteboard>>,
    verdict: OnceCell<LiveVerdict>,
    guarantee_statuses: OnceCell<Vec<GuaranteeStatus>>,
    invariant_applicability: OnceCell<Vec<InvariantGuaranteeStatus>>,
    counterexample: OnceCell<Option<Counterexample>>,
    outage: OnceCell<Option<Outage>>,
    harm: OnceCell<Option<Harm>>,
    board: OnceCell<Option<crate::moves::Board>>,
    played_moves: OnceCell<Vec<crate::moves::PlayedMove>>,
}

/// The approximate memory use of a playback.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemoryUsage {
    /// Bytes used by the trace.
    pub trace: u64,
    /// Bytes used by the keyframes.
    pub keyframes: u64,
    /// The number of keyframes.
    pub frames: u64,
}

impl Playback {
    /// Creates a playback positioned at the start of `run`.
    pub fn new(mut run: Run) -> Self {
        run.sort_commands();
        crate::moves::place_moves(&mut run);
        let enabled_commands: Arc<[TimedCommand]> = enabled_commands(&run.commands).into();
        let start = run.lab().start(run.simulator_setup());
        let checker = LiveChecker::new(run.lab(), &run.parameters);
        let branch = TimelineBranch::initial(run.clone());
        let mut playback = Self {
            enabled_commands,
            latest_simulation: start.fork(),
            latest_simulated_moment: RunPosition::START,
            trace: Trace::default(),
            trace_version: sim::trace::digest::hash_of(&run.to_text(None, None)),
            keyframes: Keyframes::new(start),
            forked_shown_simulation: None,
            shown_moment: RunPosition::START,
            shown_state_predates_edit: false,
            seek_target: None,
            seeking_simulation: None,
            resimulation_target: RunPosition::START,
            stop_reason: None,
            max_events: DEFAULT_MAX_EVENTS,
            checker,
            shown_moment_cache: ShownMomentCache::default(),
            branches: vec![branch],
            current_branch_index: 0,
            undo_stack: Vec::new(),
            redo_stack: Vec::new(),
            expected_trace_digest: None,
            version_mismatch_warning: None,
            last_search_without_violation: None,
            fixed_commands: Vec::new(),
            order_check: None,
            run,
        };
        playback.jump_to(RunPosition::START);
        playback
    }

    /// Creates a playback for a parsed run and starts seeking to its saved moment. Call [`Playback::advance_seek_and_checks`] to get
    /// there.
    pub fn open(opened: ParsedRun) -> Self {
        let ParsedRun { run, shown, digest, warning } = opened;
        let mut playback = Self::new(run);
        playback.version_mismatch_warning = warning;
        playback.expected_trace_digest = digest.map(|digest| (shown, digest));
        playback.seek(shown);
        playback
    }

    /// A warning that this replay may differ from what the sender of its link saw, with the reason. A difference in the events
    /// themselves is detected only once playback reaches the position saved in the link.
    pub fn replay_mismatch_warning(&self) -> Option<&str> {
        self.version_mismatch_warning.as_deref()
    }

    // --- the moment shown ---

    /// The run on the current branch.
    pub fn run(&self) -> &Run {
        &self.run
    }

    /// The lab being simulated.
    pub fn lab(&self) -> &'static dyn Lab {
        self.run.lab()
    }

    /// The position in the run that the user is looking at. It may be earlier than the latest simulated moment.
    pub fn shown_moment(&self) -> RunPosition {
        self.shown_moment
    }

    /// The state of the simulation at the moment that the user is looking at.
    fn shown_simulation(&self) -> &dyn Simulation {
        self.forked_shown_simulation.as_deref().unwrap_or(self.latest_simulation.as_ref())
    }

    fn shown_simulation_mut(&mut self) -> &mut dyn Simulation {
        match &mut self.forked_shown_simulation {
            Some(shown_state) => shown_state.as_mut(),
            None => self.latest_simulation.as_mut(),
        }
    }

    /// The number of events up to the moment shown, which is also the ID of the next event.
    pub fn shown_event_count(&self) -> EventId {
        self.shown_simulation().events()
    }

    /// The cluster at the moment shown.
    pub fn view(&self) -> &ClusterView {
        self.shown_moment_cache.view.get_or_init(|| {
            let mut view = self.shown_simulation().view();
            view.moment = self.shown_moment;
            view
        })
    }

    /// The trace computed so far. It may extend past the moment shown.
    pub fn trace(&self) -> &Trace {
        &self.trace
    }

    /// A version number for the trace. It differs between runs and changes whenever an edit or branch discards records.
    /// Anything derived from the trace under another version is stale.
    pub fn trace_version(&self) -> u64 {
        self.trace_version
    }

    /// The data that the timeline draws, such as each actor's states, the messages and the client operations. It covers
    /// everything simulated so far.
    pub fn timeline(&self) -> &TimelineData {
        &self.trace.timeline
    }

    /// The latest moment computed so far.
    pub fn latest_simulated_moment(&self) -> RunPosition {
        self.latest_simulated_moment
    }

    /// Whether any event has been computed after the moment shown.
    pub fn is_showing_past(&self) -> bool {
        self.shown_simulation().events() < self.latest_simulation.events()
    }

    /// Whether the end of the run is shown. A run that takes moves has no end, because each move makes it longer.
    pub fn is_at_end(&self) -> bool {
        self.shown_moment().at >= self.run.end && !self.is_taking_moves()
    }

    /// The reason why the simulation cannot continue, if it has stopped.
    pub fn stop_reason(&self) -> Option<&str> {
        self.stop_reason.as_deref()
    }

    /// The parameters in force at the moment shown.
    pub fn parameters(&self) -> &Parameters {
        self.shown_simulation().parameters()
    }

    /// Records that `runs` runs were tried with these parameters and none violated a guarantee.
    pub fn record_violation_free_runs(&mut self, parameters: &Parameters, runs: u64) {
        self.last_search_without_violation = Some((parameters.clone(), runs));
    }

    /// The number of runs that the last search for a violation tried without finding one. It is zero if the parameters or the
    /// program have changed since, or if this run has a violation by the current playback position.
    pub fn violation_free_search_run_count(&self) -> u64 {
        let noted = self
            .last_search_without_violation
            .as_ref()
            .filter(|(of, _)| of == self.parameters() && !self.has_violation());
        noted.map_or(0, |(_, runs)| *runs)
    }

    /// Whether a guarantee or an invariant has been violated by the moment shown.
    pub fn has_violation(&self) -> bool {
        self.first_violated_guarantee().is_some()
            || self.shown_simulation().standings().iter().any(|standing| standing.broken.is_some())
    }

    /// The trace hash of everything up to the moment shown.
    pub fn trace_digest(&self) -> u64 {
        self.shown_simulation().digest()
    }

    /// A hash of all actor states, disks and messages in flight at the current playback position.
    pub fn state_digest(&self) -> u64 {
        self.shown_simulation().state_digest()
    }

    /// The commands that random fault injection (chaos) adds to the run.
    pub fn chaos_generated_commands(&self) -> &[TimedCommand] {
        self.latest_simulation.chaos()
    }

    /// Returns each invariant with its status at the moment shown.
    pub fn invariant_statuses(&self) -> Vec<(&'static Invariant, InvariantStatus)> {
        self.lab().invariants().iter().zip(self.shown_simulation().standings().iter().cloned()).collect()
    }

    /// Returns the URL fragment (the part after `#`) of a link that opens this run at the current playback position.
    pub fn shareable_link(&self) -> String {
        self.run.to_link(self.shown_moment, Some(self.trace_digest()))
    }

    /// Returns each of the lab's measures with its value over everything simulated so far, which may extend past the moment
    /// shown.
    pub fn measure_values(&self) -> Vec<(&'static MeasureSpec, f64)> {
        let values =
            crate::measures::compute_measures(self.lab(), &self.trace, self.latest_simulated_moment.at);
        self.lab().measures().iter().zip(values).collect()
    }

    /// Returns the values of the lab's measures over the first `event_count` events, up to the time `end`. This copies the trace, so
    /// it returns `None` for a very long one.
    pub fn measure_values_before(&self, event_count: EventId, end: Time) -> Option<Vec<f64>> {
        const MAX_EVENTS_COPIED: usize = 300_000;
        let mut trace = (self.trace.events.len() <= MAX_EVENTS_COPIED).then(|| Trace::clone(&self.trace))?;
        let sent =
            trace.timeline.arrows.iter().take_while(|it| it.sent <= end && it.sent_by < event_count).count();
        trace.truncate(event_count, sim::MessageId(sent as u64), end);
        Some(crate::measures::compute_measures(self.lab(), &trace, end))
    }

    /// Estimates the memory used by the trace and the keyframes.
    pub fn memory_usage(&self) -> MemoryUsage {
        MemoryUsage {
            trace: self.trace.size_bytes(),
            keyframes: self.keyframes.size_bytes(),
            frames: self.keyframes.len() as u64,
        }
    }

    /// Sets the number of events between future keyframes. Pass the number that this machine replays in about 4 ms.
    pub fn set_events_per_keyframe(&mut self, events: u64) {
        self.keyframes.set_events_per_keyframe(events);
    }

    /// Sets the memory limit for keyframes, in bytes.
    pub fn set_memory_budget(&mut self, bytes: u64) {
        self.keyframes.set_memory_budget(bytes);
    }

    /// Sets the number of events after which the simulation stops.
    pub fn set_max_events(&mut self, events: u64) {
        self.max_events = events;
        self.stop_reason = None;
    }

    // --- verdicts ---

    /// Returns the first of the lab's guarantees that can be checked from the history, and whether the lab promises it under the
    /// run's settings. [`Self::first_checked_guarantee_verdict`] reports on this guarantee.
    pub fn first_checked_guarantee_claim_status(&self) -> (check::names::Guarantee, bool) {
        (self.checker.main(), self.checker.is_main_guarantee_claimed())
    }

    /// Whether [`Self::first_checked_guarantee_verdict`] alone can be presented as the run's pass or fail result. It is false if
    /// the lab's data model is transactional or has no checker. In that case, ignore that verdict and use
    /// [`Self::guarantee_statuses`].
    pub fn is_checker_verdict_overall_result(&self) -> bool {
        self.checker.is_verdict_overall_result()
    }

    /// The reason why the history cannot be checked, if there is one.
    pub fn uncheckable_history_reason(&self) -> Option<String> {
        self.checker.uncheckable_reason()
    }

    /// The consistency checker's verdict on the history up to the current playback position. It covers only the first of the
    /// lab's guarantees that can be checked from the history, such as linearizability.
    pub fn first_checked_guarantee_verdict(&self) -> &LiveVerdict {
        self.shown_moment_cache
            .verdict
            .get_or_init(|| self.checker.main_guarantee_verdict(&self.trace, self.shown_event_count()))
    }

    /// The status of each of the lab's guarantees at the current playback position. Those that the lab promises under the run's
    /// settings come first.
    pub fn guarantee_statuses(&self) -> &[GuaranteeStatus] {
        self.shown_moment_cache.guarantee_statuses.get_or_init(|| {
            crate::verdict::guarantee_status::guarantee_statuses(
                self.run(),
                &self.trace,
                &self.checker,
                self.shown_event_count(),
                self.shown_moment,
                &self.shown_simulation().doubts(),
            )
        })
    }

    /// Returns the guarantee that was violated first, and its violation, up to the current playback position. Guarantees that the
    /// lab does not promise under the run's settings are ignored.
    pub fn first_violated_guarantee(&self) -> Option<(&GuaranteeStatus, &GuaranteeViolation)> {
        let counts = self.guarantee_statuses().iter().filter(|promise| promise.counts_toward_run_failure());
        let broken = counts.filter_map(|promise| Some((promise, promise.broken.as_ref()?)));
        broken.min_by_key(|(_, breach)| breach.event)
    }

    /// Returns each violation that fails the run, up to the current playback position, as `(guarantee or invariant, time,
    /// event)`. Guarantees that the lab does not promise under the run's settings are left out.
    pub(crate) fn all_violations(&self) -> Vec<(SearchGoal, Time, EventId)> {
        let promises = self
            .guarantee_statuses()
            .iter()
            .filter(|promise| promise.counts_toward_run_failure())
            .filter_map(|promise| {
                let breach = promise.broken.as_ref()?;
                Some((SearchGoal::Guarantee(promise.guarantee), breach.at, breach.event))
            });
        let events = self.shown_event_count();
        let always =
            |at: usize| self.lab().invariants().get(at).is_some_and(|i| i.mode == InvariantMode::Always);
        let counts = |at: usize, event: EventId| {
            self.lab().invariants().get(at).is_some_and(|i| self.violation_counts_as_failure(i.name, event))
        };
        let violations = self.trace().violations.iter().filter(|v| v.event < events && always(v.invariant));
        let violations = violations.filter(|v| counts(v.invariant, v.event));
        let violations = violations.map(|v| (SearchGoal::Invariant(v.invariant), v.at, v.event));
        promises.chain(violations).collect()
    }

    /// Returns the commands that had no effect up to the moment shown. At the end of the run, this includes commands
    /// scheduled after the end.
    pub fn ineffective_commands(&self) -> Vec<IneffectiveCommand> {
        let ended = self.shown_moment >= RunPosition::end_of(self.run.end);
        crate::verdict::ineffective_commands::ineffective_commands(
            &self.run,
            &self.trace,
            self.shown_moment,
            ended,
        )
    }

    /// Returns the commands that were accepted, but have failed or are unfinished at the moment shown.
    pub fn incomplete_commands(&self) -> Vec<IncompleteCommand> {
        crate::verdict::ineffective_commands::incomplete_commands(&self.trace, self.view().events)
    }

    /// Returns the outage at the current playback position, if there is one. In an outage, clients have been waiting for a
    /// response for much longer than usual.
    pub fn current_outage(&self) -> Option<&Outage> {
        let seen = self
            .shown_moment_cache
            .outage
            .get_or_init(|| crate::verdict::outage::current_outage(&self.trace, self.shown_moment.at));
        seen.as_ref()
    }

    fn violations(&self) -> Vec<Violated> {
        Violated::all(&self.run, &self.trace, self.guarantee_statuses(), self.shown_event_count())
    }

    /// The error in the lab's own code that has stopped the run, if that was before the moment shown.
    pub fn lab_error(&self) -> Option<&sim::lab::LabError> {
        self.trace.lab_error(self.shown_event_count())
    }

    /// The most serious thing that has gone wrong up to the moment shown.
    pub fn harm(&self) -> Option<&Harm> {
        let find = || Harm::find(&self.run, &self.trace, &self.violations(), self.shown_moment.at);
        self.shown_moment_cache.harm.get_or_init(find).as_ref()
    }

    /// Whether a violation of the invariant with the ID `invariant` at `event` fails the run. It does, unless that ID also names
    /// a guarantee that the lab does not promise under the settings used up to `event`.
    pub fn violation_counts_as_failure(&self, invariant: &str, event: EventId) -> bool {
        crate::verdict::guarantee_status::is_violation_a_failure(&self.run, &self.trace, invariant, event)
    }

    /// Returns whether the named invariant is guaranteed at the moment shown, guaranteed only once the faults have healed, or not
    /// guaranteed. Use it for an invariant that has not been violated.
    pub fn invariant_guarantee_status(&self, invariant: &str) -> InvariantGuaranteeStatus {
        let dues = self.shown_moment_cache.invariant_applicability.get_or_init(|| {
            blame::invariant_guarantee_statuses_at(&self.run, &self.trace, self.shown_event_count())
        });
        let index = self.lab().invariants().iter().position(|known| known.name == invariant);
        index.and_then(|index| dues.get(index)).copied().unwrap_or(InvariantGuaranteeStatus::NotGuaranteed)
    }

    /// The operations that violate the guarantee that [`Self::first_checked_guarantee_verdict`] reports on. Returns `None` unless
    /// it is violated at the current playback position and [`Playback::advance_seek_and_checks`] has found a counterexample.
    pub fn counterexample(&self) -> Option<&Counterexample> {
        let broken = matches!(self.first_checked_guarantee_verdict(), LiveVerdict::Broken { .. });
        let evidence = self.shown_moment_cache.counterexample.get_or_init(|| {
            let mut evidence = self.checker.first_checked_guarantee_counterexample(&self.trace)?;
            evidence.moments = self.trace_explainer().explain_violation(&evidence.operations);
            Some(evidence)
        });
        evidence.as_ref().filter(|_| broken)
    }

    /// Determines what caused the violation of the guarantee or invariant with the ID `guarantee`. Returns
    /// [`ViolationCause::NoViolation`] if it still holds at the moment shown.
    pub fn attribute_violation(&self, guarantee: &str) -> ViolationCause {
        let broken = self
            .guarantee_statuses()
            .iter()
            .find(|promise| promise.guarantee == guarantee)
            .and_then(|promise| promise.broken.as_ref().map(|broken| broken.event));
        let invariant = || {
            let mut standings = self.invariant_statuses().into_iter();
            standings.find(|(i, _)| i.name == guarantee).and_then(|(_, s)| s.broken.map(|(event, ..)| event))
        };
        match broken.or_else(invariant) {
            Some(event) => crate::verdict::guarantee_status::attribute_violation(
                &self.run,
                &self.trace,
                guarantee,
                event,
            ),
            None => ViolationCause::NoViolation,
        }
    }

    // --- explanations ---

    fn trace_explainer(&self) -> TraceExplainer<'_> {
        TraceExplainer::new(&self.trace)
    }

    /// Explains an event as a short chain of causes, starting with the event itself and going back in time.
    pub fn explain_event(&self, event: EventId) -> Vec<ExplanationStep> {
        self.attach_decision_notes(self.trace_explainer().explain_event(event))
    }

    /// Explains why `actor` has the role, such as leader, that it took at event `since`. For a leader that has been replaced, the
    /// steps explain why it has not found out yet.
    pub fn explain_role(&self, actor: ActorId, since: EventId) -> Vec<ExplanationStep> {
        let last = self.shown_event_count().0.checked_sub(1).map(EventId);
        let sites = self.lab().sites(self.parameters());
        let still = last.map_or_else(Vec::new, |last| {
            self.trace_explainer().explain_stale_leader(actor, sites.groups(), last)
        });
        if !still.is_empty() {
            return self.attach_decision_notes(still);
        }
        let mut steps = self.explain_event(since);
        let starts = |step: &ExplanationStep| {
            self.trace.event(step.event).is_some_and(|record| record.kind == EventKind::ActorStarted)
        };
        if let [only] = &mut steps[..]
            && starts(only)
        {
            only.sentence = format!("{actor} has had this role since it started");
        }
        steps
    }

    fn attach_decision_notes(&self, mut steps: Vec<ExplanationStep>) -> Vec<ExplanationStep> {
        for step in &mut steps {
            step.note = self.decision_notes_of_event(step.event).pop().map(|note| note.text);
        }
        steps
    }

    /// Returns when, and in which event, `actor` last reported a record named `fact`, up to the current playback position. The
    /// inspector uses this to show when a field of the actor's state got its current value.
    pub fn when_actor_last_recorded_fact(&self, actor: ActorId, fact: &str) -> Option<(Time, EventId)> {
        let last = EventId(self.shown_event_count().0.checked_sub(1)?);
        let mut facts = self.trace.facts_by_name_up_to(last, fact);
        facts.find(|fact| fact.actor == actor).map(|fact| (fact.at, fact.event))
    }

    /// Returns the explanations that nodes gave for their decisions, such as why a vote was denied, after position `from` and up
    /// to `to`. They are not stored in the trace, so this replays that part of the run.
    pub fn decision_notes_between(&mut self, from: RunPosition, to: RunPosition) -> Vec<DecisionNote> {
        self.collect_decision_notes_by_replay(from, to.min(self.latest_simulated_moment))
    }

    fn decision_notes_of_event(&self, event: EventId) -> Vec<DecisionNote> {
        let Some((before, at)) = self.moments_before_and_after(event) else { return Vec::new() };
        let mut notes = self.collect_decision_notes_by_replay(before, at);
        notes.retain(|note| note.event == event);
        notes
    }

    /// The moments just before and just after an event.
    fn moments_before_and_after(&self, event: EventId) -> Option<(RunPosition, RunPosition)> {
        let at = self.position_after_event(event)?;
        Some((RunPosition { at: at.at, after: at.after.saturating_sub(1) }, at))
    }

    /// The latest saved simulation that has not yet simulated `event`: a keyframe, or the one that is being shown.
    pub(crate) fn latest_simulation_before(&self, event: EventId) -> &dyn Simulation {
        let (keyframe, shown) = (self.keyframes.latest_within(event.0), self.shown_simulation());
        let is_closer =
            !self.shown_state_predates_edit && (keyframe.events()..=event).contains(&shown.events());
        if is_closer { shown } else { keyframe }
    }

    /// Returns a new copy of the simulation at `moment`, replayed from the nearest earlier keyframe.
    fn replay_to(&self, moment: RunPosition) -> Box<dyn Simulation> {
        let (_, frame) = self.keyframes.latest_at_or_before(moment);
        let mut world = frame.fork();
        world.set_commands(self.enabled_commands.clone());
        world.advance(moment, u64::MAX, &mut TraceRecorder::discarding());
        world
    }

    fn collect_decision_notes_by_replay(&self, from: RunPosition, to: RunPosition) -> Vec<DecisionNote> {
        let mut notes = Vec::new();
        self.replay_to(from).advance(
            to,
            MAX_EXPLANATION_REPLAY_EVENTS,
            &mut TraceRecorder::for_decision_notes(&mut notes),
        );
        notes
    }

    /// Whether the lab's assumptions would make `command` have no effect at the moment shown.
    pub fn refuses(&self, command: &Command) -> bool {
        self.shown_simulation().refuses(command)
    }

    /// Describes in one sentence what a command would do at the moment shown.
    pub fn describe_command_effect(&self, command: &Command) -> String {
        self.shown_simulation().preview(command)
    }

    /// Sets `version_mismatch_warning` if a run opened from a link replays differently from the original. The link holds a
    /// position and a hash of the events up to it. The hash is checked once, when playback is at that position.
    fn warn_if_replay_diverged(&mut self) {
        if let Some((at, digest)) = self.expected_trace_digest.take_if(|(at, _)| *at == self.shown_moment)
            && digest != short_digest(self.trace_digest())
            && self.version_mismatch_warning.is_none()
        {
            self.version_mismatch_warning = Some(format!(
                "this run was saved by another version of Potholes, and the events up to {at} replay differently in this version"
            ));
        }
    }
}
