//! Performs one action of a step's `first:` or `do:` line.

use run::{Playback, PlaybackProgress};
use sim::{ProgramSource, RunPosition, Span, Time};

use super::{LessonSession, SolutionReplayError};
use crate::condition::{Condition, ConditionEventWindow, ConditionValue};
use crate::format::file::StepAction;

/// The maximum simulated time to wait for a condition in a recorded solution or in a step's `play`.
const MAX_CONDITION_WAIT: Span = Span::secs(60);
/// The maximum number of events to simulate while waiting for a condition to become true. The same number is used as the batch
/// size when a run is replayed with `Playback::advance_seek_and_checks`.
pub(crate) const CONDITION_WAIT_EVENT_BUDGET: u64 = 300_000;
/// The latest time at which a `wait` may end. The window performs a `first:` line at once, so this limits how long it can freeze.
const MAX_END_OF_WAIT: Time = Time::millis(300_000);
/// How long a run continues after a `wait` that has made it longer.
const TIME_AFTER_LONG_WAIT: Span = Span::secs(30);

impl LessonSession {
    /// Performs `action`, and waits for any check of every order that it calls for.
    pub(crate) fn perform_action(
        &mut self,
        action: &StepAction,
        playback: &mut Playback,
    ) -> Result<(), SolutionReplayError> {
        self.start_action(action, playback)?;
        playback.finish_order_check();
        Ok(())
    }

    /// Performs `action`, but leaves a check of every order to the window, which shows its progress.
    pub(super) fn start_action(
        &mut self,
        action: &StepAction,
        playback: &mut Playback,
    ) -> Result<(), SolutionReplayError> {
        self.try_start_action(action, playback)
            .map_err(|reason| self.solution_error(action.to_string(), &reason))
    }

    fn try_start_action(&mut self, action: &StepAction, playback: &mut Playback) -> Result<(), String> {
        match action {
            StepAction::Command { command: sim::Command::Set { parameter, value }, .. } => {
                playback.set_parameter(&format!("{parameter}={value}")).map_err(|error| error.to_string())?;
                finish_replay(playback);
            }
            StepAction::Command { command, .. } => {
                playback.issue_command(command.clone()).map_err(|error| error.to_string())?;
            }
            StepAction::Lab(spec) => *playback = Playback::new(spec.to_run()?),
            StepAction::Replay(name) => *playback = Playback::new(crate::library::recordings::open(name)?),
            StepAction::Drag { handle, value } => {
                run::on_demand::call(|| self.drag(handle, value, playback))?;
                finish_replay(playback);
            }
            StepAction::Orders(action) => run::on_demand::call(|| action.clone().start(playback))?,
            // Only the UI has the learner's saved programs, so it handles `continue`.
            StepAction::Continue { .. } => {}
            StepAction::Program(name) => self.load_program(name, playback)?,
            StepAction::Search(runs) => self.test_program(*runs, playback)?,
            StepAction::Wait(span) => wait(*span, playback)?,
            StepAction::Until(condition) => self.run_until(condition, playback)?,
            StepAction::Look(moment) => self.look_at(moment, playback)?,
            StepAction::Back(id) => self.go_back(id, playback)?,
        }
        Ok(())
    }

    fn load_program(&self, name: &str, playback: &mut Playback) -> Result<(), &'static str> {
        let program = match self.lesson.node_program_source(name) {
            Some(text) => Some(ProgramSource::new(text)),
            // `own` is the lab's built-in program for this workload. A challenge tests only a program that the run holds.
            None if name == "own" => playback
                .lab()
                .code(playback.parameters())
                .filter(|_| self.step().is_challenge())
                .map(ProgramSource::new),
            None => return Err("the lesson has no program with that name"),
        };
        replay_with_program(playback, program);
        Ok(())
    }

    fn look_at(&self, moment: &Condition, playback: &mut Playback) -> Result<(), &'static str> {
        let position = self.jump_position(moment, playback).ok_or("that event has not happened")?;
        playback.jump_to(position);
        Ok(())
    }

    fn go_back(&mut self, step_id: &str, playback: &mut Playback) -> Result<(), &'static str> {
        let checkpoint = self.lesson.step_index(step_id).and_then(|index| self.checkpoints.get(index));
        checkpoint.ok_or("no earlier step has that ID")?.restore(playback);
        // Later events belong to the current step.
        self.hide_past_events_from_conditions(playback);
        Ok(())
    }

    /// Plays until `condition` holds, for at most [`MAX_CONDITION_WAIT`] and [`CONDITION_WAIT_EVENT_BUDGET`] events.
    pub(super) fn run_until(&self, condition: &Condition, playback: &mut Playback) -> Result<(), String> {
        let scope = self.events_visible_to_step_conditions();
        let limit = playback.shown_moment().at + MAX_CONDITION_WAIT;
        let is_met = playback.run_until(
            &|playback| condition.holds(playback, scope),
            limit,
            CONDITION_WAIT_EVENT_BUDGET,
        );
        if is_met {
            return Ok(());
        }

        let now = playback.shown_moment().at;
        let ending = if now >= playback.run().end {
            ", when the run ends unless a “wait” makes it longer"
        } else {
            ""
        };
        Err(format!(
            "the condition was not met by {now}{ending}. Check its values, and check its names with `potholes lab ID`"
        ))
    }

    pub(super) fn solution_error(&self, action: String, reason: &str) -> SolutionReplayError {
        SolutionReplayError { step: self.step().id.clone(), action, reason: reason.to_owned() }
    }

    /// Evaluates the expression that gives the target time of a reply's `see:` link or a `look` action. It first considers only the
    /// events that the current step's conditions see. If the event that the expression names is not among them, it considers the
    /// whole run.
    pub(crate) fn evaluate_jump_time(
        &self,
        time_expression: &Condition,
        playback: &Playback,
    ) -> ConditionValue {
        let here = time_expression.evaluate(playback, self.events_visible_to_step_conditions());
        if here.is_truthy() {
            here
        } else {
            time_expression.evaluate(playback, ConditionEventWindow::default())
        }
    }

    /// The position that a `see:` link or a `look` action jumps to, if its event has happened.
    pub(super) fn jump_position(
        &self,
        time_expression: &Condition,
        playback: &Playback,
    ) -> Option<RunPosition> {
        match self.evaluate_jump_time(time_expression, playback) {
            ConditionValue::Happened(time) => time.map(RunPosition::end_of),
            _ => None,
        }
    }
}

/// Extends the run, if necessary, to fit a wait of `span` from the moment shown. Returns the time at which the wait ends.
pub(crate) fn make_room_to_wait(span: Span, playback: &mut Playback) -> Time {
    let shown = playback.shown_moment();
    let end = shown.at + span;
    if (playback.run().end..=MAX_END_OF_WAIT).contains(&end) && !playback.is_taking_moves() {
        playback.set_end_time(end + TIME_AFTER_LONG_WAIT);
        playback.jump_to(shown);
    }
    end
}

/// Lets all of `span` pass, or fails. In move mode time stands still, so a wait does nothing, which `lesson check` reports.
fn wait(span: Span, playback: &mut Playback) -> Result<(), String> {
    let end = make_room_to_wait(span, playback);
    if end > MAX_END_OF_WAIT && !playback.is_taking_moves() {
        return Err(format!(
            "the wait would end at {end}, but the limit is {MAX_END_OF_WAIT}. Shorten it, or start a new run with “lab”"
        ));
    }

    playback.advance_to(end);
    let now = playback.shown_moment().at;
    match playback.stop_reason().filter(|_| now < end) {
        Some(reason) => Err(format!("the run cannot continue after {now}: {reason}")),
        None => Ok(()),
    }
}

/// Replaces the run's program, and replays the run up to the position that was shown.
pub(super) fn replay_with_program(playback: &mut Playback, program: Option<ProgramSource>) {
    playback.set_program(program);
    finish_replay(playback);
}

/// Finishes any seek, and the checks of the history so far.
pub(crate) fn finish_replay(playback: &mut Playback) {
    while playback.advance_seek_and_checks(CONDITION_WAIT_EVENT_BUDGET) != PlaybackProgress::Done {}
}
