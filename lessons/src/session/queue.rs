//! Performs a step's recorded solution at the learner's request, action by action as the run plays.

use std::collections::VecDeque;

use run::{Playback, Run};
use sim::{RunPosition, Time};

use super::{CONDITION_WAIT_EVENT_BUDGET, LessonSession, StepPhase, make_room_to_wait};
use crate::format::file::StepAction;

#[derive(Clone, Debug, Default)]
pub(super) struct SolutionQueue {
    /// The actions that have yet to be performed.
    actions: VecDeque<StepAction>,
    /// The time at which the `wait` action at the front ends.
    wait_ends_at: Option<Time>,
    /// Whether the learner has asked for the solution, and none of its actions has failed.
    pub is_requested: bool,
    /// The run as the latest action left it.
    pub run: Option<Run>,
    /// How far the solution has played. No action is due before then, even if the learner rewinds.
    reached: Option<RunPosition>,
}

impl SolutionQueue {
    /// When the current `wait` ends, if that is still to come.
    pub fn end_of_wait(&self, playback: &Playback) -> Option<Time> {
        self.wait_ends_at.filter(|end| playback.shown_moment() < RunPosition::end_of(*end))
    }
}

impl LessonSession {
    /// Queues the step's recorded solution, for [`LessonSession::play_until_phase_change`] to perform as the run plays. Does
    /// nothing unless the step is waiting for the learner to act. This first rewinds to where the learner was asked to act, and
    /// keeps their attempt as a branch.
    pub fn queue_solution(&mut self, playback: &mut Playback) {
        if self.phase != StepPhase::AwaitingLearnerAction {
            return;
        }

        let watched = self.is_run_unchanged_this_step(playback).then(|| playback.shown_moment().at);
        self.return_to_question(playback, self.solution_uses_learner_program());

        // What the solution first waits for is not shown again if the learner has already watched it.
        if let (Some(StepAction::Until(condition)), Some(watched)) = (self.step().solution.first(), watched)
            && watched > playback.shown_moment().at
        {
            let events = self.events_visible_to_step_conditions();
            playback.run_until(
                &|playback| condition.holds(playback, events),
                watched,
                CONDITION_WAIT_EVENT_BUDGET,
            );
        }

        self.queue = SolutionQueue {
            actions: self.step().solution.iter().cloned().collect(),
            is_requested: true,
            reached: Some(playback.shown_moment()),
            ..SolutionQueue::default()
        };
    }

    /// Stops the solution if the learner has changed the run under it. The step's button then returns.
    pub(super) fn drop_solution_if_run_changed(&mut self, playback: &Playback) {
        if self.queue.is_requested && !self.is_lessons_run(playback.run()) {
            self.queue = SolutionQueue::default();
        }
    }

    /// Goes back if the learner has stepped or jumped past where the solution has got to, because its next action may have been due.
    pub(super) fn return_to_next_action(&mut self, playback: &mut Playback) {
        self.drop_solution_if_run_changed(playback);
        let is_timed = self.phase == StepPhase::AwaitingLearnerAction && !self.is_waiting_for_program_tests();
        if let Some(reached) = self.queue.reached.filter(|reached| playback.shown_moment() > *reached)
            && is_timed
            && !self.queue.actions.is_empty()
        {
            playback.jump_to(reached);
        }
    }

    fn start_queued_action(&mut self, action: &StepAction, playback: &mut Playback) -> bool {
        let is_started = self.start_action(action, playback).is_ok();
        self.queue.run = Some(playback.run().clone());
        self.queue.reached = Some(playback.shown_moment());
        is_started
    }

    /// Whether the step's solution is being performed at the learner's request. This normally stays true until the step is
    /// complete. A solution that runs the learner's own program may never complete the step, so it counts as over after its last
    /// action.
    pub fn is_solution_playback_in_progress(&self) -> bool {
        // The learner's program may never reach the goal, so the button and the hints return once the actions are done.
        let may_have_failed = self.queue.actions.is_empty() && self.solution_uses_learner_program();
        self.queue.is_requested && self.phase == StepPhase::AwaitingLearnerAction && !may_have_failed
    }

    /// Whether the current step's recorded solution runs the learner's own program. That is so if the step carries over their
    /// code from an earlier step (with `continue`) and the solution does not load other code.
    fn solution_uses_learner_program(&self) -> bool {
        self.step().step_supplying_starting_program(&self.lesson).is_some()
            && !self.step().is_programming_exercise()
    }

    /// Whether the step's solution is waiting at a `search` action, which tests the program in many generated runs. The session
    /// does not run those tests itself, but waits for the UI to run them.
    pub fn is_waiting_for_program_tests(&self) -> bool {
        matches!(self.queue.actions.front(), Some(StepAction::Search(_)))
    }

    /// Performs the next queued action in move mode, where there is nothing to wait for. Returns false if none is left, and the
    /// solution is then over.
    pub fn perform_next_move(&mut self, playback: &mut Playback) -> bool {
        self.drop_solution_if_run_changed(playback);
        // A move in the past would replace the solution's earlier moves.
        if let Some(reached) = self.queue.reached.filter(|reached| playback.shown_moment() < *reached) {
            playback.jump_to(reached);
        }

        let is_wait = |action: &StepAction| matches!(action, StepAction::Wait(_) | StepAction::Until(_));
        let next = std::iter::from_fn(|| self.queue.actions.pop_front()).find(|action| !is_wait(action));

        let is_made = next.is_some_and(|action| self.start_queued_action(&action, playback));
        if !is_made {
            self.queue = SolutionQueue { run: self.queue.run.take(), ..SolutionQueue::default() };
        }
        is_made
    }

    /// Performs the queued actions that are due at the current time. In move mode, [`Self::perform_next_move`] paces them instead.
    pub(super) fn perform_due_step_actions(&mut self, playback: &mut Playback) {
        let now = Some(playback.shown_moment());
        if self.queue.actions.is_empty() || now < self.queue.reached && !self.is_waiting_for_program_tests() {
            return;
        }
        self.queue.reached = now;

        while let Some(action) = self.queue.actions.front().filter(|_| !playback.is_taking_moves()).cloned() {
            if playback.is_awaiting_order_report() {
                return;
            }

            match &action {
                StepAction::Wait(span) => {
                    let until =
                        *self.queue.wait_ends_at.get_or_insert_with(|| make_room_to_wait(*span, playback));
                    if playback.shown_moment() < RunPosition::end_of(until) {
                        return;
                    }
                    self.queue.wait_ends_at = None;
                }
                StepAction::Until(condition) => {
                    if !condition.holds(playback, self.events_visible_to_step_conditions()) {
                        return;
                    }
                }
                // The UI runs the search and records how many runs passed.
                StepAction::Search(runs) => {
                    if playback.violation_free_search_run_count() < *runs {
                        return;
                    }
                }
                StepAction::Command { .. }
                | StepAction::Lab(_)
                | StepAction::Replay(_)
                | StepAction::Drag { .. }
                | StepAction::Orders(_)
                | StepAction::Continue { .. }
                | StepAction::Back(_)
                | StepAction::Look(_)
                | StepAction::Program(_) => {
                    // If an action fails, drop the rest. The step keeps waiting, and its hints explain what is needed.
                    if !self.start_queued_action(&action, playback) {
                        self.queue = SolutionQueue::default();
                        return;
                    }
                }
            }
            self.queue.actions.pop_front();
        }
    }
}
