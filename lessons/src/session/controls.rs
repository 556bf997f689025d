//! Performs a step's controls, and plays the run just long enough to show their effect.
//!
//! Time passes only after a press, so thinking costs the learner nothing. `lesson check` replays solutions at the same pace.
//!
//! Pauses are decided in simulated time, so the pace does not depend on the frame rate.

use std::collections::VecDeque;

use run::Playback;
use sim::{Command, Span, Time};

use super::{LessonSession, SolutionReplayError, StepPhase, StepPhaseChange, make_room_to_wait};
use crate::condition::ConditionEventWindow;
use crate::format::file::StepAction;
use crate::task::{Control, ControlLine, Task};

/// How long the network must be quiet before the run pauses. It covers a node's work between two messages.
const QUIET_PERIOD: Span = Span::millis(120);
/// The longest that the run plays after a command, because a network with retries or background load is never quiet.
const MAX_SETTLING_TIME: Span = Span::secs(2);
/// The longest that a control's `until` waits.
const MAX_CONDITION_WAIT: Span = Span::secs(60);
/// The control that lets time pass in a step whose author has not written one.
const DEFAULT_WAIT: &str = "Wait 1 s | wait 1s";

/// What remains to be done for the controls that the learner has pressed.
#[derive(Clone, Debug, Default)]
pub(super) struct PressedControls {
    actions: VecDeque<StepAction>,
    /// The events since the latest press, which are those that an `until` considers.
    events: ConditionEventWindow,
    /// When the action at the front ends at the latest or, if there is none, when the run pauses.
    deadline: Option<Time>,
    /// Messages in flight postpone the pause, but not beyond this time.
    latest_pause: Time,
}

impl LessonSession {
    /// The current step's controls, and whether its goal has been missed.
    pub fn task(&self, playback: &Playback) -> Task {
        let step = self.step();
        if !step.has_controls() && step.misses.is_empty() {
            return Task::default();
        }

        run::on_demand::call(|| {
            let mut lines: Vec<ControlLine> =
                step.controls.iter().map(|control| control.value.clone()).collect();
            if !playback.is_taking_moves() && needs_default_wait(&lines, playback) {
                lines.extend(ControlLine::parse_all(DEFAULT_WAIT).unwrap_or_default());
            }

            let events = self.events_visible_to_step_conditions();
            let mut misses = step.misses.iter().map(|miss| &miss.value);
            Task {
                controls: lines.into_iter().map(|line| Control::new(line, playback)).collect(),
                miss: misses
                    .find(|miss| miss.condition.holds(playback, events))
                    .map(|miss| miss.reason.clone()),
            }
        })
    }

    /// Starts a control's `actions`. If they take time, [`Self::play_until_phase_change`] continues them, and then reports that
    /// the step awaits the learner.
    ///
    /// # Errors
    /// Returns the action that failed.
    pub fn press_control(
        &mut self,
        actions: &[StepAction],
        playback: &mut Playback,
    ) -> Result<(), SolutionReplayError> {
        if self.pressed.actions.is_empty() {
            self.pressed.deadline = None;
        }
        self.pressed.events = ConditionEventWindow { since: playback.shown_event_count() };
        self.pressed.actions.extend(actions.iter().cloned());
        self.perform_due_control_actions(playback)
    }

    /// Lets the run play after `command` until the network is quiet. After a fault or a setting, there is nothing to watch yet.
    pub fn settle_after(&mut self, command: &Command, playback: &Playback) {
        let has_effect_to_watch = match command {
            Command::Deliver(_) | Command::Fire { .. } | Command::Duplicate(_) => true,
            Command::Set { .. } => false,
            _ => !command.is_fault(),
        };

        if has_effect_to_watch && self.pressed.actions.is_empty() && !playback.is_taking_moves() {
            let now = playback.shown_moment().at;
            self.pressed.deadline = Some(now + QUIET_PERIOD);
            self.pressed.latest_pause = now + MAX_SETTLING_TIME;
            self.postpone_pause(playback);
        }
    }

    /// Whether the run should be playing to show the effect of a control.
    pub fn is_control_in_progress(&self) -> bool {
        self.pressed.deadline.is_some() && self.phase == StepPhase::AwaitingLearnerAction
    }

    /// The requests of the step's solution that the learner has yet to send, each with its source text.
    pub fn unsent_requests(&self, playback: &Playback) -> Vec<(Command, &str)> {
        let earlier = self.run_at_step_start().map_or(0, |run| run.commands.len());
        let mut sent: Vec<&Command> =
            playback.run().commands.iter().skip(earlier).map(|timed| &timed.command).collect();

        let mut unsent = Vec::new();
        for action in &self.step().solution {
            let (StepAction::Command { text, .. }, Some(command)) = (action, action.command_in(playback))
            else {
                continue;
            };
            match sent.iter().position(|other| is_same_request(other, &command)) {
                Some(index) => drop(sent.remove(index)),
                None if is_request(&command) => unsent.push((command, text.as_str())),
                None => {}
            }
        }
        unsent
    }
}

impl LessonSession {
    pub(super) fn cancel_controls(&mut self) {
        self.pressed = PressedControls::default();
    }

    /// Plays up to `until`, or until the step is done or the controls in progress have had their effect.
    pub(super) fn play_controls(&mut self, playback: &mut Playback, until: Time) -> Option<StepPhaseChange> {
        while let Some(deadline) = self.pressed.deadline {
            let limit = deadline.min(until);
            let has_stepped =
                playback.next_event_time().is_some_and(|next| next <= limit) && playback.try_step_one_event();
            if !has_stepped && playback.shown_moment().at < limit {
                playback.advance_to(limit);
            }
            if let Some(change) = self.update_phase(playback) {
                return Some(change);
            }

            let now = playback.shown_moment().at;
            if !self.pressed.actions.is_empty() {
                // A failed action has been dropped with those after it, so the run pauses.
                self.perform_due_control_actions(playback).ok();
            } else if has_stepped {
                self.postpone_pause(playback);
            } else if now >= deadline {
                self.pressed.deadline = None;
            }

            // The run may have ended or stopped short of the limit.
            if !has_stepped && now < limit {
                self.cancel_controls();
            } else if !has_stepped && now >= until && self.pressed.deadline.is_some() {
                return None;
            }
        }
        self.update_phase(playback).or(Some(StepPhaseChange::AwaitingLearner))
    }

    fn perform_due_control_actions(&mut self, playback: &mut Playback) -> Result<(), SolutionReplayError> {
        while let Some(action) = self.pressed.actions.front().cloned() {
            let now = playback.shown_moment().at;
            let longest_wait = match &action {
                _ if playback.is_taking_moves() => Span::ZERO,
                StepAction::Wait(span) => {
                    self.pressed.deadline.get_or_insert_with(|| make_room_to_wait(*span, playback));
                    *span
                }
                StepAction::Until(condition) if !condition.holds(playback, self.pressed.events) => {
                    MAX_CONDITION_WAIT
                }
                _ => Span::ZERO,
            };
            if longest_wait > Span::ZERO && now < *self.pressed.deadline.get_or_insert(now + longest_wait) {
                return Ok(());
            }

            self.pressed.deadline = None;
            self.pressed.actions.pop_front();
            if let Some(command) = action.command_in(playback) {
                self.start_action(&action, playback).inspect_err(|_| self.cancel_controls())?;
                self.settle_after(&command, playback);
            } else if action.is_about_orders() {
                self.start_action(&action, playback).inspect_err(|_| self.cancel_controls())?;
            }
        }
        Ok(())
    }

    /// Moves the pause to after the arrival of the messages that are worth watching.
    fn postpone_pause(&mut self, playback: &Playback) {
        let flights = playback.view().in_flight.iter();
        let travelling = flights.filter(|flight| !flight.routine && !flight.held && !flight.waiting);
        let quiet_at = travelling.map(|flight| flight.arrives + QUIET_PERIOD).max();
        self.pressed.deadline = self.pressed.deadline.max(quiet_at).min(Some(self.pressed.latest_pause));
    }
}

/// Whether some control leaves the run paused before its effect shows, and none lets time pass.
fn needs_default_wait(lines: &[ControlLine], playback: &Playback) -> bool {
    let controls = || lines.iter().flat_map(|line| &line.variants).map(|variant| &variant.actions[..]);
    let plays_on = |actions: &[StepAction]| match actions {
        [.., StepAction::Wait(_) | StepAction::Until(_)] => true,
        [.., last] if last.is_about_orders() => true,
        [_, .., last] => last.command_in(playback).is_some_and(|command| is_request(&command)),
        _ => false,
    };

    !controls().all(plays_on) && !controls().any(|actions| matches!(actions, [StepAction::Wait(_)]))
}

fn is_request(command: &Command) -> bool {
    matches!(command, Command::LabCommand { who, .. } if who.actor().is_some_and(|actor| actor.is_client()))
}

/// Whether both commands are a client's request, and differ at most in who sends it and to which node.
fn is_same_request(one: &Command, other: &Command) -> bool {
    match (one, other) {
        (
            Command::LabCommand { verb, words, .. },
            Command::LabCommand { verb: other_verb, words: other_words, .. },
        ) => is_request(one) && verb == other_verb && words.first() == other_words.first(),
        _ => false,
    }
}
