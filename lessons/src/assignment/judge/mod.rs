//! The one judge of runs and programs. Lessons, practice problems, the window, `potholes test` and `potholes grade` each set it a
//! [`Task`], so they make the same checks with the same budgets.
//!
//! It works a slice at a time, and its verdict does not depend on the size of the slices. A failure is not shrunk.

pub mod design_test;
pub mod failed_test;
pub(crate) mod goal;
pub(crate) mod interleavings;
pub(crate) mod replay;
pub(crate) mod rules;
pub(crate) mod script;
pub mod task;
pub mod test_result;
pub mod unmet;
pub(crate) mod verdict;

use failed_test::FailedTest;
use goal::{Goal, GoalCheck, Shortfalls};
use replay::{MAX_EVENTS_PER_RUN, Replay};
use run::Run;
use run::search::failure_search::{
    ExecutionUntilViolation, FailureSearch, FoundViolation, SearchGoal, is_excused_by_load,
};
use sim::lab::LabError;
use sim::trace::coverage::Coverage;
use std::collections::VecDeque;
use task::{MilestoneTest, Task};
use test_result::TestOutcome;
use verdict::Verdict;

/// The most commands that can each be tested for being necessary. Every one of them costs a replay.
const MAX_NECESSARY_COMMANDS: usize = 30;
/// The size of a slice when nobody is waiting between them.
pub(super) const EVENTS_PER_SLICE: u64 = 100_000;
/// The share of a task's progress that its script stands for, if a search follows.
const SCRIPT_SHARE: f32 = 0.2;

/// The judging of one task, in progress.
pub struct Judge {
    task: Task,
    pending: VecDeque<Check>,
    running: Option<(Check, Work)>,
    search: SearchSource,
    verdict: Verdict,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    Working,
    /// Only the search that the caller has taken can settle the verdict.
    AwaitingSearch,
    Done,
}

/// How a search has ended, or how far it had got when it found its first failure.
#[derive(Clone, Default)]
pub struct SearchOutcome {
    pub failure: Option<(Run, FoundViolation)>,
    /// Why some run could not be checked, in sentences.
    pub doubt: Option<String>,
    /// Whether no run had a request.
    pub is_idle: bool,
    pub passed_trials: u64,
    pub events: u64,
    pub coverage: Coverage,
}

/// A check, with an index into the part of the task that it is about.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Check {
    EarlierFailure(usize),
    NoViolation,
    Goal,
    CommandCount,
    CommandIsNecessary(usize),
    Script(u64),
    Interleavings,
    Search,
    Milestone(usize),
}

enum Work {
    Violations(Box<ExecutionUntilViolation>),
    Goal(Box<GoalCheck>),
    Script(Box<Replay>),
    Search(Box<FailureSearch>),
}

/// Who runs the search.
enum SearchSource {
    Judge,
    Caller,
    Finished(Box<SearchOutcome>),
}

impl Judge {
    pub fn new(task: Task) -> Self {
        let mut pending =
            VecDeque::from_iter((0..task.earlier_failures.len()).rev().map(Check::EarlierFailure));
        pending.extend(task.forbids_violations.then_some(Check::NoViolation));
        pending.extend(task.goal.is_some().then_some(Check::Goal));
        if task.necessary_commands.len() > MAX_NECESSARY_COMMANDS {
            pending.push_back(Check::CommandCount);
        } else {
            pending.extend(task.necessary_commands.iter().copied().map(Check::CommandIsNecessary));
        }
        pending.extend((0..task.seeds).map(Check::Script));
        pending.extend(task.interleavings.is_some().then_some(Check::Interleavings));
        pending.extend(task.search.is_some().then_some(Check::Search));
        pending.extend((0..task.milestones.len()).map(Check::Milestone));

        Self { task, pending, running: None, search: SearchSource::Judge, verdict: Verdict::new() }
    }

    /// A judge that has already failed a program that cannot be run, for the reason in `message`.
    pub(super) fn refusing(run: Run, message: String) -> Self {
        let mut judge = Self::new(Task::new(run));
        judge.verdict.outcome = TestOutcome::invalid_program(message.clone());
        judge.verdict.reasons.push(message);
        judge
    }

    /// The verdict so far, which is final once [`Self::advance`] has returned [`Status::Done`].
    pub fn verdict(&self) -> &Verdict {
        &self.verdict
    }

    /// Simulates about `events` more events.
    pub fn advance(&mut self, events: u64) -> Status {
        if let Some((check, work)) = self.running.take() {
            self.running = self.continue_check(check, work, events).map(|work| (check, work));
        }

        while self.running.is_none() {
            let Some(&check) = self.pending.front() else { return Status::Done };
            if check == Check::Search && matches!(self.search, SearchSource::Caller) {
                return Status::AwaitingSearch;
            }
            self.pending.pop_front();
            self.running = self.start_check(check).map(|work| (check, work));
        }
        Status::Working
    }

    /// Judges to the end. The search must not have been taken.
    pub fn finish(mut self) -> Verdict {
        assert!(!matches!(self.search, SearchSource::Caller), "the caller has the search");
        while self.advance(EVENTS_PER_SLICE) != Status::Done {}
        self.verdict
    }

    /// Hands over the task's search, so that the caller can spread it over several threads and shrink its failure. Call this before
    /// the first [`Self::advance`], and pass the outcome to [`Self::finish_search`].
    pub fn take_search(&mut self) -> Option<FailureSearch> {
        let search = self.new_search()?;
        self.search = SearchSource::Caller;
        Some(search)
    }

    /// Supplies the outcome of the task's search, which the caller has run.
    pub fn finish_search(&mut self, outcome: SearchOutcome) {
        self.search = SearchSource::Finished(Box::new(outcome));
    }

    /// Roughly how much of the task is done, from 0 to 1.
    pub fn progress(&self) -> f32 {
        let script_share = match (self.task.seeds, self.task.search) {
            (0, _) => 0.0,
            (_, Some(_)) => SCRIPT_SHARE,
            (_, None) => 1.0,
        };
        match &self.running {
            Some((Check::Script(index), Work::Script(replay))) => {
                script_share * (*index as f32 + replay.progress()) / self.task.seeds as f32
            }
            Some((_, Work::Search(search))) => {
                let (used, total) = search.budget_used().unwrap_or_default();
                script_share + (1.0 - script_share) * used as f32 / total.max(1) as f32
            }
            None if self.pending.front() == Some(&Check::Search) => script_share,
            _ if self.pending.iter().any(|check| matches!(check, Check::Script(_) | Check::Search)) => 0.0,
            _ => 1.0,
        }
    }

    pub(super) fn take_counterexample(&mut self) -> Option<FailedTest> {
        self.verdict.counterexample.take()
    }

    fn new_search(&self) -> Option<FailureSearch> {
        let budget = self.task.search?;
        let base = self.task.search_base();
        Some(match self.task.aim {
            Some(situation) => FailureSearch::aimed_at(situation, &base, budget),
            None => FailureSearch::for_challenge(&base, budget),
        })
    }

    /// Returns the check's work, or `None` if it needs none.
    fn start_check(&mut self, check: Check) -> Option<Work> {
        let Task { run, submitted_at, .. } = &self.task;
        let violations = |run: &Run| {
            Work::Violations(Box::new(ExecutionUntilViolation::new(run.clone(), SearchGoal::AnyViolation)))
        };
        let goal_check =
            |goal: Goal, run: Run| Work::Goal(Box::new(GoalCheck::new(goal, run, *submitted_at)));

        match check {
            Check::EarlierFailure(index) => Some(violations(&self.task.earlier_failures[index])),
            Check::NoViolation => Some(violations(run)),
            Check::Goal => Some(goal_check(self.task.goal.clone()?, run.clone())),
            Check::CommandCount => {
                let count = self.task.necessary_commands.len();
                self.record_broken_rule(format!(
                    "the run has {count} commands, but a minimal run can have at most {MAX_NECESSARY_COMMANDS}"
                ));
                None
            }
            Check::CommandIsNecessary(index) => {
                let mut shorter = run.clone();
                shorter.commands.remove(index);
                Some(goal_check(self.task.goal.clone().unwrap_or_default(), shorter))
            }
            Check::Script(index) => {
                Some(Work::Script(Box::new(Replay::whole(self.task.scripted_run(index), MAX_EVENTS_PER_RUN))))
            }
            Check::Interleavings => {
                let check = self.task.interleavings.as_ref()?;
                self.record_outcome(run::on_demand::call(|| check.judge(run)));
                None
            }
            Check::Search => match std::mem::replace(&mut self.search, SearchSource::Judge) {
                SearchSource::Finished(outcome) => {
                    self.record_search(*outcome);
                    None
                }
                _ => Some(Work::Search(Box::new(self.new_search()?))),
            },
            Check::Milestone(_) if self.verdict.passes() != Some(false) => None,
            Check::Milestone(index) => match &self.task.milestones[index].test {
                MilestoneTest::Holds(condition) => {
                    let goal = Goal::from_condition(condition, &self.task.milestones[index].text);
                    Some(goal_check(goal, run.clone()))
                }
                MilestoneTest::Survives(trials) => {
                    if self.verdict.passed_trials >= *trials {
                        self.award_milestone(index);
                    }
                    None
                }
            },
        }
    }

    /// Does one slice of a check. Returns its work if that is unfinished.
    fn continue_check(&mut self, check: Check, work: Work, events: u64) -> Option<Work> {
        match work {
            Work::Violations(mut execution) => {
                if !execution.advance_and_check_done(events) {
                    return Some(Work::Violations(execution));
                }
                self.record_violations(check, *execution);
            }
            Work::Goal(mut goal_check) => match goal_check.advance(events) {
                Some(shortfalls) => self.record_goal(check, &goal_check, shortfalls),
                None => return Some(Work::Goal(goal_check)),
            },
            Work::Script(mut replay) => {
                if !replay.advance_unless(events, script::has_failed) {
                    return Some(Work::Script(replay));
                }
                self.record_script(&replay);
            }
            Work::Search(mut search) => {
                if !search.poll_verdict(events) {
                    return Some(Work::Search(search));
                }
                self.record_search(SearchOutcome {
                    failure: search.smallest_failure().map(|(run, violation, _)| (run, violation)),
                    doubt: search.doubt().map(str::to_owned),
                    is_idle: search.is_idle(),
                    passed_trials: search.passed_test_count(),
                    events: search.total_runs_and_events().1,
                    coverage: search.coverage().clone(),
                });
            }
        }
        None
    }

    fn record_violations(&mut self, check: Check, execution: ExecutionUntilViolation) {
        self.verdict.events += execution.event_count();
        self.verdict.coverage.merge(execution.coverage());

        if let Some(error) = execution.lab_error().filter(|_| execution.violation().is_none()) {
            return self.record_lab_error(error);
        }
        if check == Check::NoViolation
            && execution.violation().is_none()
            && !execution.has_passed_conclusively()
        {
            let reason =
                "the submitted run or its checker reached a limit before every guarantee was decided";
            self.verdict.record_doubt(reason.to_owned());
        }

        let (run, Some(violation)) = execution.into_run_and_violation() else { return };
        if !is_excused_by_load(&self.task.run.parameters, &run, &violation) {
            let search_events = (check != Check::NoViolation).then_some(0);
            self.verdict.record_counterexample(FailedTest { run, violation, search_events });
            self.skip_to_milestones();
        }
    }

    fn record_goal(&mut self, check: Check, goal_check: &GoalCheck, shortfalls: Shortfalls) {
        self.verdict.events += goal_check.playback().trace().events.len() as u64;
        match check {
            Check::Goal | Check::CommandIsNecessary(_)
                if let Some(error) = goal_check.playback().lab_error() =>
            {
                self.record_lab_error(error);
            }
            Check::CommandIsNecessary(index) if shortfalls.unmet.is_empty() => {
                let timed = &self.task.run.commands[index];
                let command = timed.command.to_string();
                let command = format!("the command “{} {command}”", timed.at);
                match shortfalls.undecided.first() {
                    Some(reason) => self.verdict.record_doubt(format!("without {command}, {reason}")),
                    None => self.record_broken_rule(format!("{command} is not needed")),
                }
            }
            Check::Milestone(index) if shortfalls.is_empty() => self.award_milestone(index),
            Check::Milestone(index) if shortfalls.unmet.is_empty() => {
                self.verdict.record_undecided_milestone(&self.task.milestones[index].text);
            }
            Check::Goal if !shortfalls.is_empty() => {
                match goal_check.explain() {
                    _ if shortfalls.unmet.is_empty() => {}
                    // The author of a program did not choose what happens in the run, and needs to be told.
                    Some(failure) if self.task.search.is_some() => {
                        let reason = failure.reason.to_string();
                        self.verdict.record_failure(failure, vec![reason]);
                    }
                    Some(failure) => self.verdict.record_failure(failure, shortfalls.unmet),
                    None => self.verdict.record_shortfalls(&self.task.run, shortfalls.unmet),
                }
                shortfalls.undecided.into_iter().for_each(|reason| self.verdict.record_doubt(reason));
                self.skip_to_milestones();
            }
            _ => {}
        }
    }

    fn record_script(&mut self, replay: &Replay) {
        self.verdict.events += replay.playback().trace().events.len() as u64;
        match script::judge(replay.playback(), &self.task.requirements) {
            TestOutcome::Undecided(_) if let Some(error) = replay.playback().lab_error() => {
                self.record_lab_error(error)
            }
            outcome => self.record_outcome(outcome),
        }
    }

    fn record_outcome(&mut self, outcome: TestOutcome) {
        match outcome {
            TestOutcome::Passed => {}
            TestOutcome::Undecided(reason) => self.verdict.record_doubt(reason),
            TestOutcome::Failed(failure) => {
                let reason = failure.reason.to_string();
                self.verdict.record_failure(failure, vec![reason]);
                self.skip_to_milestones();
            }
        }
    }

    fn record_search(&mut self, outcome: SearchOutcome) {
        self.verdict.passed_trials = if outcome.is_idle { 0 } else { outcome.passed_trials };
        self.verdict.events += outcome.events;
        self.verdict.coverage.merge(&outcome.coverage);

        if let Some((run, violation)) = outcome.failure {
            self.verdict.record_counterexample(FailedTest {
                run,
                violation,
                search_events: Some(outcome.events),
            });
        } else if outcome.is_idle {
            let reason = "no client sent a request during the search, because the task has neither a background load nor scripted requests";
            self.verdict.record_doubt(reason.to_owned());
        } else if let Some(doubt) = outcome.doubt {
            self.verdict.record_doubt(format!(
                "the search could not check every run. {}",
                doubt.trim_end_matches('.')
            ));
        }
    }

    /// Judging ends after this, because the other checks would use the same faulty code.
    fn record_lab_error(&mut self, error: &LabError) {
        self.verdict.record_doubt(error.description.clone());
        self.pending.clear();
    }

    /// Judging goes on after this, because there may be more to report.
    fn record_broken_rule(&mut self, clause: String) {
        self.verdict.record_shortfalls(&self.task.run, vec![clause]);
    }

    fn award_milestone(&mut self, index: usize) {
        let milestone = &self.task.milestones[index];
        self.verdict.partial_credit.push((milestone.points, milestone.text.clone()));
    }

    fn skip_to_milestones(&mut self) {
        self.pending.retain(|check| matches!(check, Check::Milestone(_)));
    }
}
