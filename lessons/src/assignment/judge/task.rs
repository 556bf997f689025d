//! What the [judge](super) is asked about a run or a program. Lessons, assignments and named tests differ only in the task
//! that they set.

use super::goal::Goal;
use super::interleavings::ScriptCheck;
use crate::assignment::Assignment;
use crate::assignment::format::scenarios::Requirement;
use crate::condition::Condition;
use run::Run;
use run::search::failure_search::{SearchBudget, Situation, has_automatic_load};
use sim::command::chaos::ChaosLevel;
use sim::{Command, RunPosition, TimedCommand};

/// The checks that a run and its program must pass, in the order in which they are made.
#[derive(Clone, Debug)]
pub struct Task {
    /// The submitted run, or the first run of a test's script.
    pub(crate) run: Run,
    pub(crate) submitted_at: RunPosition,
    /// Runs in which earlier versions of the program failed. The last is replayed first.
    pub(crate) earlier_failures: Vec<Run>,
    /// Whether `run` must violate no guarantee.
    pub(crate) forbids_violations: bool,
    pub(crate) goal: Option<Goal>,
    /// The indexes of the commands without any one of which `run` must miss the goal.
    pub(crate) necessary_commands: Vec<usize>,
    /// The number of runs of the script, which differ in their seeds.
    pub(crate) seeds: u64,
    /// What must hold at the end of each of those runs.
    pub(crate) requirements: Vec<Requirement>,
    /// What must be true of an SQL script.
    pub(crate) interleavings: Option<ScriptCheck>,
    pub(crate) search: Option<SearchBudget>,
    /// The situation that the search is spent on.
    pub(crate) aim: Option<Situation>,
    /// The random faults that the search starts from.
    pub(crate) search_chaos: ChaosLevel,
    /// The commands that the task's author scheduled, if `run` may also have the learner's.
    pub(crate) given_commands: Option<Vec<TimedCommand>>,
    /// What may earn points if a check fails.
    pub(crate) milestones: Vec<Milestone>,
}

/// Partial credit for a run that follows the rules but does not pass.
#[derive(Clone, Debug)]
pub(crate) struct Milestone {
    pub points: f64,
    pub test: MilestoneTest,
    pub text: String,
}

#[derive(Clone, Debug)]
pub(crate) enum MilestoneTest {
    Holds(Condition),
    /// The program passes the first so many trials of the search.
    Survives(u64),
}

impl Task {
    /// A task without checks.
    pub(crate) fn new(run: Run) -> Self {
        Self {
            submitted_at: RunPosition::end_of(run.end),
            search_chaos: run.chaos,
            run,
            earlier_failures: Vec::new(),
            forbids_violations: false,
            goal: None,
            necessary_commands: Vec::new(),
            seeds: 0,
            requirements: Vec::new(),
            interleavings: None,
            search: None,
            aim: None,
            given_commands: None,
            milestones: Vec::new(),
        }
    }

    /// A lesson's challenge: the program in `run` must survive a search with that run's settings.
    pub fn challenge(run: Run, budget: SearchBudget) -> Self {
        Self { search: Some(budget), ..Self::new(run) }
    }

    /// Also replays `failures` with this task's program, before any other check.
    #[must_use]
    pub fn with_earlier_failures(mut self, failures: Vec<Run>) -> Self {
        self.earlier_failures = failures;
        for run in &mut self.earlier_failures {
            run.parameters.set_code(self.run.parameters.code().cloned());
        }
        self
    }

    /// The run that the search varies. Without a background load, it has the task's scripted requests, or it would test nothing.
    pub(crate) fn search_base(&self) -> Run {
        let mut base = self.run.clone();
        base.chaos = self.search_chaos;

        let is_request = |timed: &&TimedCommand| match &timed.command {
            Command::LabCommand { who, .. } => who.actor().is_some_and(|actor| actor.is_client()),
            _ => false,
        };
        let script = self.given_commands.as_ref().unwrap_or(&self.run.commands);
        base.commands = match has_automatic_load(&base) {
            true => Vec::new(),
            false => script.iter().filter(is_request).cloned().collect(),
        };
        base
    }

    /// Run number `index`, from 0, of the script.
    pub(crate) fn scripted_run(&self, index: u64) -> Run {
        self.run.with_seed((self.run.seed + index) % run::run::SEED_UPPER_BOUND)
    }
}

impl Assignment {
    /// What the assignment asks of `run`, which follows its rules. Its scenarios, named tests and partial credit are not included.
    pub(crate) fn task(&self, run: Run) -> Task {
        // A goal may call for a violation, but not in a problem whose starting run shows the bug to repair.
        let may_violate = !self.breaks.is_empty() || self.goal.is_some() && !self.is_repair();
        Task {
            forbids_violations: self.survives > 0 && !may_violate,
            goal: Goal::of(self),
            search: (self.survives > 0).then_some(SearchBudget::Tests(self.survives)),
            given_commands: Some(self.given_commands_for_search()),
            ..Task::new(run)
        }
    }

    fn given_commands_for_search(&self) -> Vec<TimedCommand> {
        self.given.as_ref().map(|given| given.run.commands.clone()).unwrap_or_default()
    }

    /// What the assignment asks of the program in `learner_run`, for testing it before it is submitted. A goal that the learner has
    /// yet to reach by hand is left out. Returns `None` if there is no `survives:` line, or if `learner_run` is from another lab.
    pub fn program_task(&self, learner_run: &Run) -> Option<Task> {
        let base = self.base_run_for_grading_program(learner_run)?;
        let submission = self.check_submission_rules(&self.run_to_submit(learner_run));
        let is_whole = submission.broken_rules.is_empty() && (self.is_repair() || Goal::of(self).is_none());
        Some(match is_whole {
            true => self.task(submission.normalized_run),
            false => Task {
                given_commands: Some(self.given_commands_for_search()),
                ..Task::challenge(base, SearchBudget::Tests(self.survives))
            },
        })
    }
}
