//! Compares the run on screen with the one that the step's text describes, and leads back to that one.

use run::{Playback, Run};
use sim::{Command, Parameters, RunPosition};

use super::checkpoints::Moment;
use super::{LessonSession, StepPhase};
use crate::format::file::{LessonStep, StepAction};
use crate::scene::SceneCache;

/// Why the step's question, marks and explanation do not apply to the run on screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Departure {
    /// The learner has changed the run, or switched to another.
    ChangedRun,
    /// The learner has reached the goal in a run that the explanation does not fit.
    OtherSolution,
    /// The step's setup or its solution has failed, so no run fits.
    BrokenStep,
}

impl LessonSession {
    /// Returns `None` if the step's text applies to the run on screen.
    pub fn departure(&self, playback: &Playback) -> Option<Departure> {
        // A step that is being set up has no checkpoint yet.
        self.checkpoints.get(self.step_index)?;

        let step = self.step();
        let run = playback.run();
        let is_described = match &self.outcome {
            _ if self.is_broken => return Some(Departure::BrokenStep),
            _ if !step.is_about_run() => true,
            Some(outcome) => is_same_run(&outcome.ending.run, run),
            // The trials put their failures on screen.
            None if step.is_challenge() => true,
            None if self.phase == StepPhase::AwaitingLearnerAction && !step.is_scripted() => {
                self.continues_from_step_start(run)
            }
            None => self.is_lessons_run(run),
        };

        match &self.other_solution {
            _ if is_described => None,
            Some(solution) if is_same_run(solution, run) => Some(Departure::OtherSolution),
            _ => Some(Departure::ChangedRun),
        }
    }

    /// The moment that the step's text describes, if the learner has rewound or played on from there.
    pub fn moment_left(&self, playback: &Playback) -> Option<RunPosition> {
        let step = self.step();
        let moment = match (&self.outcome, self.phase) {
            (Some(outcome), _) => outcome.ending.moment,
            (None, StepPhase::AwaitingPrediction) => self.question,
            (None, StepPhase::AwaitingLearnerAction)
                if !step.button.is_empty() && !self.queue.is_requested =>
            {
                self.question
            }
            (None, _) => return None,
        };

        // The learner's program replays the run with other events.
        let has_left =
            moment.position != playback.shown_moment() && moment.event_count != playback.shown_event_count();
        (has_left && step.is_about_run()).then_some(moment.position)
    }

    /// Whether the playback is where the learner is asked to answer or to act, in the step's own run.
    pub fn is_at_question(&self, playback: &Playback) -> bool {
        is_same_run(&self.start().run, playback.run()) && self.question == Moment::shown_by(playback)
    }

    /// Shows the run and the moment that the step's text describes. The answer stays, and so does the learner's program.
    pub fn show_lessons_run(&mut self, playback: &mut Playback) {
        let Some(outcome) = &self.outcome else {
            return self.return_to_question(playback, self.takes_program());
        };

        outcome.ending.restore_exactly(playback);
        playback.record_violation_free_runs(&playback.parameters().clone(), outcome.passed_trials);
        self.scene_cache = SceneCache::default();
    }

    /// Shows the run of which the step's new phase was checked. Call it after each [`super::StepPhaseChange`].
    ///
    /// Playback stops wherever a frame or a seek happens to end, which may be later than where the question or the goal was checked.
    pub fn settle(&mut self, playback: &mut Playback) {
        if std::mem::take(&mut self.has_just_played) {
            self.return_to_question(playback, self.takes_program());
        }
        if self.phase != StepPhase::Done || self.other_solution.is_some() {
            return;
        }

        let is_at_ending = self.outcome.as_ref().is_none_or(|outcome| {
            is_same_run(&outcome.ending.run, playback.run())
                && outcome.ending.moment == Moment::shown_by(playback)
        });
        if self.step().is_challenge() {
            self.return_to_run_of_scene(playback);
        } else if !is_at_ending {
            self.show_lessons_run(playback);
        }
    }

    /// Whether the run on screen has work of the learner's that the lesson's own run lacks. Programs do not count, as they are kept.
    pub fn is_experiment(&self, playback: &Playback) -> bool {
        let run = playback.run();
        match &self.outcome {
            _ if !self.step().is_about_run() => false,
            Some(outcome) if self.takes_program() => !self.is_same_but_for_program(&outcome.ending.run, run),
            Some(outcome) if !is_same_run(&outcome.ending.run, run) => true,
            Some(_) => {
                self.checked_outcome().is_some_and(|checked| !has_same_commands(&checked.ending.run, run))
            }
            None => !self.step().is_challenge() && !self.is_lessons_run(run),
        }
    }

    /// Whether `run`, which was saved during this step, is more than a part of the step's solution.
    pub fn is_saved_experiment(&self, run: &Run) -> bool {
        let is_comparable = self.start().run.has_same_lab(run) && !run.has_external_program();
        if !is_comparable || !self.step().is_about_run() || self.takes_program() || self.is_lessons_run(run) {
            return false;
        }

        self.checked_outcome().is_none_or(|checked| {
            let mut part = checked.ending.run.clone();
            part.commands.truncate(run.commands.len());
            !has_same_commands(&part, run)
        })
    }
}

impl LessonSession {
    /// Whether the step runs a program that the learner writes, or has written.
    pub(super) fn takes_program(&self) -> bool {
        let step = self.step();
        step.is_programming_exercise()
            || step.is_challenge()
            || step.step_supplying_starting_program(&self.lesson).is_some()
    }

    /// Whether only the lesson has changed the run in this step.
    pub(super) fn is_lessons_run(&self, run: &Run) -> bool {
        self.is_same_but_for_program(self.queue.run.as_ref().unwrap_or(&self.start().run), run)
    }

    /// Whether the step's `until:` condition means here what its author meant. It does not in a run with another past, or in the
    /// past itself.
    pub(super) fn can_reach_goal_in(&self, playback: &Playback) -> bool {
        let step = self.step();
        let may_go_back = || {
            let looks_back = step.solution.iter().any(|action| matches!(action, StepAction::Look(_)));
            looks_back || step.offers_handles() || step.replaces_run()
        };

        step.is_challenge()
            || self.continues_from_step_start(playback.run())
                && (playback.shown_moment() >= self.start().last_event || may_go_back())
    }

    /// Whether the explanation holds in the learner's own run, which has just reached the goal.
    pub(super) fn fits_explanation(&self, playback: &Playback) -> bool {
        let step = self.step();
        let has_settings = *playback.parameters() == self.start().parameters || step.offers_settings();
        if !has_settings || !self.has_every_mark(playback) {
            return false;
        }

        // The explanation of a task is written for every solution, and that of a button for the button's commands.
        if !step.is_scripted() && step.predict.is_none() {
            return true;
        }
        self.checked_outcome().is_none_or(|checked| {
            checked.correct_choice() == self.correct_choice(playback)
                && (!step.is_scripted() || has_same_commands(&checked.ending.run, playback.run()))
        })
    }

    /// Whether `run` shares its past with the run that the step began with.
    fn continues_from_step_start(&self, run: &Run) -> bool {
        let step = self.step();
        let start = self.start();
        let past = start.run.commands.partition_point(|timed| timed.at <= start.moment.position);
        let has_same_past = run
            .commands
            .strip_prefix(&start.run.commands[..past])
            .is_some_and(|later| later.iter().all(|timed| timed.at.at >= start.last_event.at));

        let is_continued = has_same_randomness(&start.run, run)
            && (has_same_past || step.offers_handles())
            && (self.has_same_settings(&start.run.parameters, &run.parameters) || step.offers_settings());
        is_continued || step.replaces_run()
    }

    /// Like [`is_same_run`], but ignores the program in a step that takes the learner's.
    fn is_same_but_for_program(&self, one: &Run, other: &Run) -> bool {
        has_same_randomness(one, other)
            && one.commands == other.commands
            && self.has_same_settings(&one.parameters, &other.parameters)
    }

    fn has_same_settings(&self, one: &Parameters, other: &Parameters) -> bool {
        let with_other_program = || {
            let mut settings = one.clone();
            settings.set_code(other.code().cloned());
            settings
        };
        one == other || self.takes_program() && with_other_program() == *other
    }
}

impl LessonStep {
    /// Whether the lesson performs the step, so that its text describes one particular run.
    pub(super) fn is_scripted(&self) -> bool {
        !self.button.is_empty() || self.solution.is_empty()
    }

    /// Whether the step's solution, controls or handles change a setting.
    fn offers_settings(&self) -> bool {
        let controls = self.controls.iter().flat_map(|control| control.value.actions());
        let mut actions = self.solution.iter().chain(controls);
        self.offers_handles() || actions.any(|action| matches!(action.command(), Some(Command::Set { .. })))
    }

    /// Whether the step's solution switches to another run.
    fn replaces_run(&self) -> bool {
        self.solution.iter().any(|action| matches!(action, StepAction::Back(_)) || action.starts_new_run())
    }
}

/// Whether both runs have the same events. One of them may end earlier.
pub(super) fn is_same_run(one: &Run, other: &Run) -> bool {
    has_same_randomness(one, other) && one.parameters == other.parameters && one.commands == other.commands
}

/// Whether the runs differ at most in when their commands are given.
fn has_same_commands(one: &Run, other: &Run) -> bool {
    let [ones, others] = [one, other]
        .map(|run| run.commands.iter().filter(|timed| !timed.disabled).map(|timed| &timed.command));
    has_same_randomness(one, other) && one.parameters == other.parameters && ones.eq(others)
}

fn has_same_randomness(one: &Run, other: &Run) -> bool {
    one.has_same_lab(other) && one.seed == other.seed && one.chaos == other.chaos
}
