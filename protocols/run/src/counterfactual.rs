//! Finds the decisive step of a violation by counterfactual simulation.
//!
//! A pothole (a planted bug) can be fixed at any moment of a run. If it is fixed at the start, the guarantee holds. If
//! it is fixed after the violation, it is too late. In between lies an event before which the fix still helps and after
//! which it does not, and that is where the bug did its damage. Binary search finds this event in about log2(events)
//! runs. The user's commands are also removed one at a time: a command is necessary if the guarantee holds without it.
//!
//! The result is a tested counterfactual cause rather than a guess from the trace.

use crate::explanation::{ExplanationStep, TraceExplainer};
use crate::failure_search::SearchGoal;
use crate::guarantee_status::ViolationCause;
use crate::playback::Playback;
use crate::report::RunExecution;
use crate::run::Run;
use sim::chaos::ChaosLevel;
use sim::command::{Command, TimedCommand};
use sim::ids::EventId;
use sim::time::{RunPosition, Span, Time};
use sim::trace::Trace;

/// Violations after more than this many events are not analysed, because about twenty runs of that length would be too
/// slow.
const MAX_EVENTS_FOR_COUNTERFACTUAL_ANALYSIS: u64 = 200_000;
/// The search tests which commands a violation needs, by rerunning without each one, only if the violation occurs within this
/// many events of the start of the run.
const MAX_EVENTS_FOR_COMMAND_REMOVAL: u64 = 40_000;
/// The maximum number of commands that are tested as causes of a violation, by rerunning without each one. The most recent
/// commands are chosen.
const MAX_COMMANDS_TESTED_AS_CAUSES: usize = 16;
/// How long a rerun continues past the time of the violation that is being analysed. A violation within this period counts as the
/// same one, merely delayed.
const SAME_VIOLATION_TIME_TOLERANCE: Span = Span::millis(1_000);
/// The maximum number of events scanned to find the last one that a command triggered immediately. The command and those events
/// are treated as one atomic step.
const MAX_ATOMIC_COMMAND_SCAN_EVENTS: u64 = 64;
/// The number of events that a rerun simulates between checks for whether the violation has recurred.
const EVENTS_PER_VIOLATION_CHECK: u64 = 500;
/// The maximum number of steps that the consistency checkers may take on one trial run. Beyond it, the guarantee is treated as
/// not having held.
const MAX_CHECKER_STEPS_PER_TRIAL: u64 = 2_000_000;

/// The counterfactual causes of a violation.
#[derive(Clone, Debug, PartialEq)]
pub struct CounterfactualCauses {
    /// The guarantee or invariant that was violated.
    pub goal: SearchGoal,
    /// The event at which [`Self::goal`] was violated.
    pub broken: EventId,
    /// The event at which the planted bug took effect, if one was found. Switching the bug off just before this event prevents
    /// the violation, and switching it off just after does not.
    pub mistake: Option<ExplanationStep>,
    /// The positions in the run just before and just after [`Self::mistake`], the event at which the planted bug took effect.
    pub between: Option<(RunPosition, RunPosition)>,
    /// The events of the commands without which the violation does not occur.
    pub needed: Vec<EventId>,
}

/// A rerun that tests whether the violation still occurs with a planted bug switched off or one command removed. It is simulated
/// until shortly after the time of the original violation.
struct CounterfactualTrial {
    execution: RunExecution,
    goal: SearchGoal,
    simulate_until: Time,
    max_events: u64,
    checker_steps_used: u64,
}

impl CounterfactualTrial {
    fn new(mut run: Run, goal: SearchGoal, simulate_until: Time, max_events: u64) -> Self {
        // With chaos, the faults depend on the length of the run, so it must not change.
        if run.chaos == ChaosLevel::None {
            run.end = run.end.min(simulate_until);
        }
        run.sort_commands();
        Self { execution: RunExecution::new(&run), goal, simulate_until, max_events, checker_steps_used: 0 }
    }

    /// Continues the trial and subtracts the work done from `event_budget`. Returns whether the guarantee held, or `None` if the
    /// budget ran out first. A trial that exceeds its limit on events or checker steps returns `Some(false)`.
    fn poll_guarantee_held(&mut self, event_budget: &mut u64) -> Option<bool> {
        let over = |execution: &RunExecution, until| {
            execution.trace().events.iter().next_back().is_some_and(|last| last.at > until)
        };
        while *event_budget > 0 && !over(&self.execution, self.simulate_until) {
            *event_budget = event_budget.saturating_sub(EVENTS_PER_VIOLATION_CHECK);
            let ended = self.execution.poll_run_ended(EVENTS_PER_VIOLATION_CHECK);
            if let SearchGoal::Invariant(at) = self.goal
                && let Some((_, broke, _)) = self.execution.invariant_statuses().get(at)?.broken.as_ref()
            {
                return Some(*broke > self.simulate_until);
            }
            if self.execution.event_count().0 > self.max_events {
                return Some(false);
            }
            if ended {
                break;
            }
        }
        if *event_budget == 0 {
            return None;
        }
        let SearchGoal::Guarantee(name) = self.goal else { return Some(true) };
        while !self.execution.poll_verdicts_done(EVENTS_PER_VIOLATION_CHECK * 20) {
            self.checker_steps_used += EVENTS_PER_VIOLATION_CHECK * 20;
            *event_budget = event_budget.saturating_sub(EVENTS_PER_VIOLATION_CHECK);
            if self.checker_steps_used > MAX_CHECKER_STEPS_PER_TRIAL {
                return Some(false);
            }
            if *event_budget == 0 {
                return None;
            }
        }
        let promises = self.execution.guarantee_statuses();
        let promise = promises.iter().find(|promise| promise.guarantee == name);
        Some(promise.is_some_and(|promise| match &promise.broken {
            Some(breach) => breach.at > self.simulate_until,
            None => promise.holds == Some(true),
        }))
    }
}

/// The kind of trial (a rerun with one change) that the counterfactual search is currently running.
enum CounterfactualStage {
    /// Reruns with the planted bug switched off after this many events, to find the event at which it took effect. The search
    /// first tries just after the violation, then at the start of the run, and then bisects between the two.
    FixBugAfterEvents(u64),
    /// Reruns with the planted bug switched off just before the event at which it took effect, to see what would have happened
    /// there instead. The earlier `FixBugAfterEvents` trials found that event.
    FixBugBeforeBisectedEvent,
    /// Reruns without one command, to test whether the violation needs it. Holds an index into
    /// `CounterfactualSearch::commands_to_test_as_causes`.
    WithoutCommand(usize),
    Done,
}

/// An incremental search for the counterfactual causes of one violation.
pub(crate) struct CounterfactualSearch {
    causes: CounterfactualCauses,
    simulate_until: Time,
    blamed_injected_bug: Option<(&'static str, &'static str)>,
    /// The lower bound of the binary search for the event at which the planted bug took effect. Switching the bug off after this
    /// many events still prevents the violation.
    latest_effective_fix_point: u64,
    /// The upper bound of the binary search for the event at which the planted bug took effect. Switching the bug off after this
    /// many events is too late to prevent the violation.
    earliest_ineffective_fix_point: u64,
    stage: CounterfactualStage,
    /// The user's commands to test: each one's index in the run and the event in which it ran.
    commands_to_test_as_causes: Vec<(usize, EventId)>,
    current_trial: Option<CounterfactualTrial>,
}

impl CounterfactualSearch {
    /// Starts a search for the causes of a violation in `playback`. `goal` is the guarantee or invariant that was violated, at
    /// time `at` in event `violation_event`.
    pub fn new(playback: &Playback, goal: SearchGoal, at: Time, violation_event: EventId) -> Self {
        let blamed_injected_bug = match playback.attribute_violation(goal.guarantee_id(playback.lab())) {
            ViolationCause::Pothole { id, title } => Some((id, title)),
            _ => None,
        };
        let marks = playback.timeline().marks.iter().filter(|mark| !mark.by_chaos).enumerate();
        let candidates = marks.filter(|(_, mark)| {
            mark.event <= violation_event
                && !mark.nothing_to_do
                && !mark.is_client_request()
                && &*mark.word != "redraw"
        });
        let mut commands_to_test_as_causes: Vec<_> =
            candidates.map(|(index, mark)| (index, mark.event)).collect();
        commands_to_test_as_causes
            .drain(..commands_to_test_as_causes.len().saturating_sub(MAX_COMMANDS_TESTED_AS_CAUSES));
        if violation_event.0 > MAX_EVENTS_FOR_COMMAND_REMOVAL {
            commands_to_test_as_causes.clear();
        }
        let earliest_ineffective_fix_point = violation_event.0 + 1;
        let stage = match blamed_injected_bug {
            _ if violation_event.0 > MAX_EVENTS_FOR_COUNTERFACTUAL_ANALYSIS => CounterfactualStage::Done,
            Some(_) => CounterfactualStage::FixBugAfterEvents(earliest_ineffective_fix_point),
            None => CounterfactualStage::WithoutCommand(0),
        };
        let causes = CounterfactualCauses {
            goal,
            broken: violation_event,
            mistake: None,
            between: None,
            needed: Vec::new(),
        };
        Self {
            causes,
            simulate_until: at + SAME_VIOLATION_TIME_TOLERANCE,
            blamed_injected_bug,
            latest_effective_fix_point: 0,
            earliest_ineffective_fix_point,
            stage,
            commands_to_test_as_causes,
            current_trial: None,
        }
    }

    /// Returns the causes that the search found. Call this after [`Self::advance_search`] has returned true.
    pub fn into_causes(self) -> CounterfactualCauses {
        self.causes
    }

    /// Builds the modified run that the search simulates next: the original with either the planted bug switched off or one
    /// command removed. Returns `None` if nothing is left to try.
    fn next_trial_run(&self, playback: &Playback) -> Option<Run> {
        let mut run = playback.run().clone();
        run.commands = crate::run::enabled_commands(&run.commands);
        match self.stage {
            CounterfactualStage::FixBugAfterEvents(events) => {
                self.disable_blamed_bug_from(&mut run, playback.position_after_events(events))
            }
            CounterfactualStage::FixBugBeforeBisectedEvent => self.disable_blamed_bug_from(
                &mut run,
                playback.position_after_events(self.latest_effective_fix_point),
            ),
            CounterfactualStage::WithoutCommand(index) => {
                let (index, _) = *self.commands_to_test_as_causes.get(index)?;
                if index >= run.commands.len() {
                    return None;
                }
                run.commands.remove(index);
            }
            CounterfactualStage::Done => return None,
        }
        Some(run)
    }

    /// Edits `run` so that the planted bug that is blamed for the violation is switched off from `at` onwards.
    fn disable_blamed_bug_from(&self, run: &mut Run, at: RunPosition) {
        let Some((id, _)) = self.blamed_injected_bug else { return };
        let is_it =
            |command: &Command| matches!(command, Command::Set { parameter, .. } if &**parameter == id);
        run.commands.retain(|timed| timed.at <= at || !is_it(&timed.command));
        let index = run.commands.partition_point(|timed| timed.at <= at);
        let mended = Command::Set { parameter: id.into(), value: "off".into() };
        run.commands.insert(index, TimedCommand::new(at, mended));
    }

    /// Continues the search for about `event_budget` simulated events. Returns true once the search has finished.
    pub fn advance_search(&mut self, playback: &Playback, mut event_budget: u64) -> bool {
        while event_budget > 0 {
            if self.current_trial.is_none() {
                let Some(run) = self.next_trial_run(playback) else {
                    self.stage = CounterfactualStage::Done;
                    return true;
                };
                let max_events = 2 * self.causes.broken.0 + 20_000;
                self.current_trial =
                    Some(CounterfactualTrial::new(run, self.causes.goal, self.simulate_until, max_events));
            }
            let Some(held) =
                self.current_trial.as_mut().and_then(|trial| trial.poll_guarantee_held(&mut event_budget))
            else {
                break;
            };
            let trial = self.current_trial.take();
            // Without its program, a recorded run cannot show what a change would have done.
            if playback.run().has_external_program()
                && trial.as_ref().is_some_and(|trial| trial.execution.stop_reason().is_some())
            {
                self.stage = CounterfactualStage::Done;
                return true;
            }
            self.finish_trial(playback, held, trial);
        }
        matches!(self.stage, CounterfactualStage::Done)
    }

    /// Records the result of the trial that has just finished, and sets `stage` to the trial to run next.
    fn finish_trial(
        &mut self,
        playback: &Playback,
        guarantee_held: bool,
        trial: Option<CounterfactualTrial>,
    ) {
        let last = self.causes.broken.0 + 1;
        self.stage = match self.stage {
            // Bisection needs a late fix to fail and a fix at the start to succeed. Otherwise it is skipped.
            CounterfactualStage::FixBugAfterEvents(events) if events == last && guarantee_held => {
                CounterfactualStage::WithoutCommand(0)
            }
            CounterfactualStage::FixBugAfterEvents(events) if events == last => {
                CounterfactualStage::FixBugAfterEvents(0)
            }
            CounterfactualStage::FixBugAfterEvents(0) if !guarantee_held => {
                CounterfactualStage::WithoutCommand(0)
            }
            CounterfactualStage::FixBugAfterEvents(events) => {
                let end = if guarantee_held {
                    &mut self.latest_effective_fix_point
                } else {
                    &mut self.earliest_ineffective_fix_point
                };
                *end = events;
                if self.earliest_ineffective_fix_point - self.latest_effective_fix_point > 1 {
                    CounterfactualStage::FixBugAfterEvents(
                        self.latest_effective_fix_point
                            + (self.earliest_ineffective_fix_point - self.latest_effective_fix_point) / 2,
                    )
                } else {
                    CounterfactualStage::FixBugBeforeBisectedEvent
                }
            }
            CounterfactualStage::FixBugBeforeBisectedEvent => {
                let at = |events| playback.position_after_events(events);
                self.causes.between =
                    Some((at(self.latest_effective_fix_point), at(self.earliest_ineffective_fix_point)));
                self.causes.mistake = trial
                    .and_then(|trial| self.describe_where_bug_took_effect(playback, trial.execution.trace()));
                CounterfactualStage::WithoutCommand(0)
            }
            CounterfactualStage::WithoutCommand(index) => {
                let command = self.commands_to_test_as_causes.get(index).filter(|_| guarantee_held);
                self.causes.needed.extend(command.map(|(_, event)| *event));
                CounterfactualStage::WithoutCommand(index + 1)
            }
            CounterfactualStage::Done => CounterfactualStage::Done,
        };
    }

    /// Describes the event at which the planted bug took effect, by comparing the original trace with `fixed_trace`, where the
    /// bug was switched off just before that event. The text names something that an actor reported only with the bug. If there
    /// is nothing, it describes the event and adds anything that was reported only with the fix.
    fn describe_where_bug_took_effect(
        &self,
        playback: &Playback,
        fixed_trace: &Trace,
    ) -> Option<ExplanationStep> {
        let trace = playback.trace();
        // A command and the events that it triggers happen atomically.
        let moment = playback.position_after_events(self.earliest_ineffective_fix_point);
        let atomic = (self.earliest_ineffective_fix_point
            ..self.earliest_ineffective_fix_point + MAX_ATOMIC_COMMAND_SCAN_EVENTS)
            .take_while(|end| playback.position_after_events(*end) == moment);
        let end = atomic.last().unwrap_or(self.earliest_ineffective_fix_point).min(trace.events.len() as u64);
        let facts = |trace: &Trace, from: u64, to: u64| -> Vec<(EventId, bool, String)> {
            let range = trace.facts.first_fact_index_from_event(EventId(from))
                ..trace.facts.first_fact_index_from_event(EventId(to));
            let facts = trace.facts.range(range);
            facts.map(|fact| (fact.event, fact.matters, fact.sentence.to_string())).collect()
        };
        let here = facts(trace, self.latest_effective_fix_point, end);
        // The fix is itself an event, which shifts the IDs by one.
        let there = facts(fixed_trace, self.latest_effective_fix_point + 1, end + 1);
        let only = |these: &[(EventId, bool, String)], those: &[(EventId, bool, String)]| {
            let mut new = these.iter().filter(|(.., told)| !those.iter().any(|(.., other)| other == told));
            let first = new.clone().next().cloned();
            new.find(|(_, matters, _)| *matters).cloned().or(first)
        };
        let at = EventId(self.latest_effective_fix_point);
        let reader = TraceExplainer::new(trace);
        let (event, told, instead) = match (only(&here, &there), only(&there, &here)) {
            (Some((event, _, told)), _) => (event, told, None),
            (None, instead) => {
                let known = here.iter().find(|(_, matters, _)| *matters).or(here.first());
                let (event, told) = match known {
                    Some((event, _, told)) => (*event, told.clone()),
                    None => (at, reader.describe_event(at, trace.event(at)?)),
                };
                (event, told, instead)
            }
        };
        let (_, title) = self.blamed_injected_bug?;
        let mut sentence = format!(
            "{told}. If the bug “{title}” had been fixed by this point, this violation would not have happened"
        );
        if let Some((.., instead)) = instead {
            sentence += &format!(". In the fixed version, {instead}");
        }
        Some(ExplanationStep { at: trace.event(event)?.at, event, sentence, note: None })
    }
}

crate::deprecated::aliases!(counterfactual);
