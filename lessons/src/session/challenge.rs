//! Steps that test the learner's program in many generated runs.

use run::search::failure_search::SearchBudget;
use run::{Playback, Run};
use sim::RunPosition;

use super::actions::replay_with_program;
use super::checkpoints::Checkpoint;
use super::{LessonSession, SolutionReplayError};
use crate::assignment::judge::Judge;
use crate::assignment::judge::task::Task;
use crate::format::file::StepAction;
use crate::scene::SceneCache;

impl LessonSession {
    /// From now on, skips the `search` actions in recorded solutions and counts them as passed. A search tests a program in many
    /// generated runs, which could block the UI for a minute. The UI therefore calls this when it skips a step or resumes a
    /// lesson at a later step. The searches still run in [`crate::check`], and in the UI after [`LessonSession::queue_solution`].
    pub fn skip_solution_program_tests(&mut self) {
        self.skips_solution_program_tests = true;
    }

    /// Returns the run on which to base the generated runs that test the learner's program. Returns `None` unless the lab runs a
    /// program and the step's `until:` condition calls `survived()`, which counts the tests passed. The run has no commands
    /// and has the settings that the step began with. Only the program, and any setting that the step's solution changes, are
    /// taken from `learner_run`.
    pub fn base_run_for_testing_program(&self, learner_run: &Run) -> Option<Run> {
        let checkpoint = self.checkpoints.get(self.step_index).filter(|_| self.step().is_challenge())?;
        checkpoint.run.lab().code(&checkpoint.parameters)?;

        let mut run = checkpoint.run.clone();
        run.commands.clear();
        run.parameters = checkpoint.parameters.clone();
        // A run without a program must not pass on the lab's built-in solution.
        run.parameters.set_code(learner_run.parameters.code().or(checkpoint.parameters.code()).cloned());

        for action in &self.step().solution {
            if let Some(sim::Command::Set { parameter, .. }) = action.command()
                && let Ok((index, _)) = run.parameters.find(parameter)
                && let Some(value) = learner_run.parameters.value_at(index)
            {
                run.parameters.set_value(index, value);
            }
        }
        Some(run)
    }

    /// The number of tests that the step asks for, which is the count in its solution's `search` action.
    pub fn required_test_count(&self) -> Option<u64> {
        let count =
            |action: &StepAction| if let StepAction::Search(tests) = action { Some(*tests) } else { None };
        self.step().solution.iter().filter_map(count).max()
    }

    /// If the step is a challenge with a scene, replaces an earlier failure on screen with the run that its marks describe: its
    /// demo, or else its own run. The program and its passed trials stay.
    pub fn return_to_run_of_scene(&mut self, playback: &mut Playback) {
        if !self.step().demo.is_empty() {
            // The learner's program may never meet one of the demo's conditions. The scene then shows the run so far.
            self.play_demo(playback).ok();
            return;
        }

        let Some(tested) = self.base_run_for_testing_program(playback.run()) else { return };
        let is_own_run = self.start().run.commands == playback.run().commands
            && tested.parameters == *playback.parameters();
        if is_own_run || self.step().scene.is_empty() {
            return;
        }

        let passed = playback.violation_free_search_run_count();
        self.start().restore(playback);
        replay_with_program(playback, tested.parameters.code().cloned());
        self.explain_with_run(playback, passed);
    }

    /// Makes the run on screen the one that the explanation describes, and carries the `passed` trials over to it.
    fn explain_with_run(&mut self, playback: &mut Playback, passed: u64) {
        playback.record_violation_free_runs(&playback.parameters().clone(), passed);
        let ending = Checkpoint::of(playback, self.start().periods);
        if let Some(outcome) = &mut self.outcome {
            outcome.ending = ending;
        }
        self.scene_cache = SceneCache::default();
    }

    /// If the step has a `demo:` line, performs it in a new run of the program that has just passed. The passed trials stay.
    pub(super) fn play_demo(&mut self, playback: &mut Playback) -> Result<(), SolutionReplayError> {
        let tested = self.base_run_for_testing_program(playback.run());
        let Some(tested) = tested.filter(|_| !self.step().demo.is_empty()) else { return Ok(()) };
        let passed = playback.violation_free_search_run_count();
        playback.switch_run_keeping_old_branch(tested, RunPosition::START);

        let lesson = self.lesson.clone();
        let demo = &lesson.steps[self.step_index].demo;
        let result = demo.iter().try_for_each(|action| self.perform_action(action, playback));

        self.explain_with_run(playback, passed);
        result
    }

    /// Performs a `search` action, and records in the playback how many of the `runs` passed.
    pub(super) fn test_program(&self, runs: u64, playback: &mut Playback) -> Result<(), String> {
        let parameters = playback.parameters().clone();
        if self.skips_solution_program_tests {
            playback.record_violation_free_runs(&parameters, runs);
            return Ok(());
        }

        let base =
            self.base_run_for_testing_program(playback.run()).unwrap_or_else(|| playback.run().clone());
        let verdict = Judge::new(Task::challenge(base, SearchBudget::Tests(runs))).finish();
        playback.record_violation_free_runs(&parameters, verdict.passed_trials);
        match verdict.counterexample() {
            Some((_, violation)) => {
                Err(format!("the search found a run that violates a guarantee: {}", violation.sentence))
            }
            None if verdict.passes() == Some(true) => Ok(()),
            None => Err(format!("the program has not passed the search: {}", verdict.reasons.join("; "))),
        }
    }
}
