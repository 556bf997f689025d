//! Moves between steps. Each step that has been entered has a checkpoint, to which the run can be rewound.

use std::sync::Arc;

use run::{Playback, Run};
use sim::{EventId, Parameters, RunPosition, Span};

use super::actions::{make_room_to_wait, replay_with_program};
use super::departure::is_same_run;
use super::queue::SolutionQueue;
use super::{LessonSession, SolutionReplayError, StepPhase};
use crate::condition::ConditionEventWindow;
use crate::format::file::StepAction;
use crate::scene::{SceneCache, StepPeriods};

/// A position in a run, and the number of events up to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Moment {
    pub position: RunPosition,
    pub event_count: EventId,
}

impl Moment {
    pub fn shown_by(playback: &Playback) -> Self {
        Self { position: playback.shown_moment(), event_count: playback.shown_event_count() }
    }
}

/// The state of the run at the start or the end of a step.
#[derive(Clone, Debug)]
pub(super) struct Checkpoint {
    pub run: Run,
    /// The parameters in force, which include changes made during the run.
    pub parameters: Parameters,
    pub moment: Moment,
    /// The position of the last event up to `moment`.
    pub last_event: RunPosition,
    /// How far the run had been simulated. This is later than `moment` if the lesson has rewound it.
    reached: RunPosition,
    /// The step's conditions see only the events from `periods.start` on.
    pub periods: StepPeriods,
    order_check: Option<run::search::order_check::OrderCheck>,
    /// Whether the step's `first:` line failed on the way here.
    has_failed_setup: bool,
}

impl Checkpoint {
    pub fn of(playback: &Playback, periods: StepPeriods) -> Self {
        let moment = Moment::shown_by(playback);
        let last_event =
            moment.event_count.0.checked_sub(1).and_then(|last| playback.position_after_event(EventId(last)));
        Self {
            run: playback.run().clone(),
            parameters: playback.parameters().clone(),
            moment,
            last_event: last_event.unwrap_or(RunPosition::START),
            reached: playback.latest_simulated_moment(),
            periods,
            order_check: playback.order_check().cloned(),
            has_failed_setup: false,
        }
    }

    /// Shows the checkpoint, and keeps a different run of the same lab as a branch.
    pub fn restore(&self, playback: &mut Playback) {
        self.restore_at(self.moment.position, playback);
    }

    /// Like [`Self::restore`], but the timeline also ends where it did, so that it gives away no more than it did then.
    pub fn restore_exactly(&self, playback: &mut Playback) {
        let is_there = *playback.run() == self.run && playback.latest_simulated_moment() == self.reached;
        if !is_there {
            self.restore_at(self.reached, playback);
            playback.forget_future();
        }
        self.restore(playback);
    }

    fn restore_at(&self, position: RunPosition, playback: &mut Playback) {
        if self.run.lab_id() != playback.run().lab_id() {
            *playback = Playback::new(self.run.clone());
        }
        playback.switch_run_keeping_old_branch(self.run.clone(), position);
        playback.set_order_check(self.order_check.clone());
    }
}

impl StepAction {
    /// Whether the action discards the run, so that nothing before it matters.
    pub(crate) fn starts_new_run(&self) -> bool {
        matches!(self, Self::Lab(_) | Self::Replay(_))
    }
}

impl LessonSession {
    /// Moves to the next step, which starts where this step's recorded solution ends. Of the learner's run, only a program that
    /// this step asked for carries over. Returns false if this is the last step.
    ///
    /// # Errors
    /// Fails if the next step's `first:` actions cannot be performed. That step is then done, and has no explanation.
    pub fn advance_to_next_step(&mut self, playback: &mut Playback) -> Result<bool, SolutionReplayError> {
        let Some(next) = self.lesson.steps.get(self.step_index + 1) else { return Ok(false) };
        if !next.setup.first().is_some_and(StepAction::starts_new_run) {
            self.go_to_checked_ending(playback);
        }

        self.step_index += 1;
        self.enter_step(playback)?;
        Ok(true)
    }

    fn go_to_checked_ending(&mut self, playback: &mut Playback) {
        let solved = self.outcome.as_ref().map_or(playback.run(), |outcome| &outcome.ending.run);
        let program = self.takes_program().then(|| solved.parameters.code().cloned());

        let outcome = self.checked_outcome().or(self.outcome.as_ref());
        let ending = outcome.map_or(self.start(), |outcome| &outcome.ending).clone();
        self.checkpoints[self.step_index].periods = ending.periods;

        // The debugger loses its answers if the trace is cut short, and its line if the playhead moves.
        let is_debugged = self.step().show.iter().any(|part| part == "debugger");
        if !is_debugged || !is_same_run(&ending.run, playback.run()) {
            ending.restore_exactly(playback);
        } else if playback.shown_moment().at != ending.moment.position.at {
            ending.restore(playback);
        }

        if let Some(program) = program.filter(|program| program.as_ref() != ending.run.parameters.code()) {
            replay_with_program(playback, program);
        }
    }

    /// Returns to the start of the previous step. Returns false if this is the first one.
    pub fn try_return_to_previous_step(&mut self, playback: &mut Playback) -> bool {
        if self.step_index == 0 {
            return false;
        }
        self.step_index -= 1;
        self.checked_outcome = Arc::default();
        self.restart_step(playback);
        true
    }

    /// Restarts the current step, keeping the learner's attempt as a branch.
    pub fn restart_step(&mut self, playback: &mut Playback) {
        self.start().restore_exactly(playback);
        self.forget_progress();
        self.take_checkpoint(playback, self.start().periods.setup, self.start().has_failed_setup);
    }

    /// Rewinds to where the learner is asked to answer or to act, and keeps their answer.
    pub(super) fn return_to_question(&mut self, playback: &mut Playback, keeps_program: bool) {
        self.queue = SolutionQueue::default();
        self.cancel_controls();
        self.scene_cache = SceneCache::default();

        let program = playback.run().parameters.code().cloned();
        let mut start = self.start().clone();
        if keeps_program && self.is_lessons_run(playback.run()) {
            start.run.parameters.set_code(program.clone());
        }
        start.restore_exactly(playback);
        if keeps_program {
            replay_with_program(playback, program);
        }

        if let Some(play) = self.step().play.as_ref().filter(|_| self.phase != StepPhase::AutoPlaying) {
            // The condition has been met before, unless the learner's program has changed since.
            self.run_until(play, playback).ok();
            self.note_end_of_playing(playback);
        }
    }

    /// The current step's checkpoint.
    pub(super) fn start(&self) -> &Checkpoint {
        &self.checkpoints[self.step_index]
    }

    /// The run that this step began with.
    pub fn run_at_step_start(&self) -> Option<&Run> {
        self.checkpoints.get(self.step_index).map(|checkpoint| &checkpoint.run)
    }

    /// Whether the run is the one that this step began with.
    pub fn is_run_unchanged_this_step(&self, playback: &Playback) -> bool {
        self.run_at_step_start() == Some(playback.run())
    }

    /// The events that the current step's conditions consider, which are normally those since the step began. A step without an
    /// `until:` condition only asks about the past, so it considers the whole run.
    pub(crate) fn events_visible_to_step_conditions(&self) -> ConditionEventWindow {
        match self.step().until {
            Some(_) => ConditionEventWindow { since: self.periods_of_step(self.step_index).start },
            None => ConditionEventWindow::default(),
        }
    }

    /// Where a step that has been entered begins in the run.
    pub(crate) fn periods_of_step(&self, index: usize) -> StepPeriods {
        // A drag replays the run from its start, and then only the first event is sure to keep its number.
        // A demo is a run of its own.
        if self.lesson.steps.get(index).is_some_and(|step| step.offers_handles() || !step.demo.is_empty()) {
            return StepPeriods::default();
        }
        self.checkpoints.get(index).map(|checkpoint| checkpoint.periods).unwrap_or_default()
    }

    /// Records where the step's `play:` line has brought the run, which is where its question is asked.
    pub(super) fn note_end_of_playing(&mut self, playback: &Playback) {
        self.question = Moment::shown_by(playback);
        self.checkpoints[self.step_index].periods.asked = self.question.event_count;
    }

    /// Starts the current step: performs its setup actions (the `first:` line), and then saves the checkpoint to which the step
    /// rewinds.
    pub(super) fn enter_step(&mut self, playback: &mut Playback) -> Result<(), SolutionReplayError> {
        self.checkpoints.truncate(self.step_index);
        self.checked_outcome = Arc::default();
        self.forget_progress();

        let lesson = self.lesson.clone();
        let mut setup_start = playback.shown_event_count();
        let result = lesson.steps[self.step_index].setup.iter().try_for_each(|action| {
            self.perform_action(action, playback)?;
            // An action may rewind the run, or start another.
            setup_start = setup_start.min(playback.shown_event_count());
            Ok(())
        });

        // A learner who solves the step by hand needs as much time as its solution does.
        let waits = lesson.steps[self.step_index].solution.iter().filter_map(|action| match action {
            StepAction::Wait(span) => Some(span.0),
            _ => None,
        });
        if let Some(total) = waits.reduce(u64::saturating_add) {
            make_room_to_wait(Span(total), playback);
        }

        // A search made before this step used other settings, so it does not count.
        playback.record_violation_free_runs(&playback.parameters().clone(), 0);
        self.take_checkpoint(playback, setup_start, result.is_err());
        result
    }

    /// Forgets what has been done and found out in a step.
    fn forget_progress(&mut self) {
        self.answers[self.step_index] = None;
        self.queue = SolutionQueue::default();
        self.cancel_controls();
        self.scene_cache = SceneCache::default();
        self.has_just_played = false;
        self.outcome = None;
        self.other_solution = None;
    }

    /// Saves the state of the run as the point to which the current step rewinds, and starts the step's first phase.
    fn take_checkpoint(&mut self, playback: &Playback, setup_start: EventId, has_failed_setup: bool) {
        let periods = StepPeriods::new(setup_start, playback.shown_event_count());
        self.checkpoints.truncate(self.step_index);
        self.checkpoints.push(Checkpoint { has_failed_setup, ..Checkpoint::of(playback, periods) });
        self.question = Moment::shown_by(playback);

        self.is_broken = has_failed_setup;
        self.phase = match self.step().play {
            _ if has_failed_setup => StepPhase::Done,
            Some(_) => StepPhase::AutoPlaying,
            None => self.phase_after_playing(),
        };
    }

    /// Makes the current step's conditions ignore all events before the playback's current position. Called after the run has
    /// been rewound to an earlier step.
    pub(super) fn hide_past_events_from_conditions(&mut self, playback: &Playback) {
        if let Some(checkpoint) = self.checkpoints.get_mut(self.step_index) {
            checkpoint.periods = StepPeriods::new(checkpoint.periods.setup, playback.shown_event_count());
        }
    }
}
