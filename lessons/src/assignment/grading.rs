//! Grades a run against an assignment. The work is done in slices, so that the UI or a batch grader stays responsive.

use super::design_test::DesignTest;
use super::failed_test::FailedTest;
use super::named_tests::NamedTest;
use super::replay::guarantee_holds;
use super::test_runner::{TestOutcome, TestResult, TestRunner};
use super::{Assignment, ReferenceSolution};
use crate::condition::ConditionEventWindow;
use run::failure_search::{CoverageReport, ExecutionUntilViolation, FailureSearch, SearchBudget, SearchGoal};
use run::{Playback, PlaybackProgress, Run};
use serde::{Deserialize, Serialize};
use sim::coverage::Coverage;
use sim::{EventId, RunPosition};
use std::collections::VecDeque;

/// Limits the work that the consistency checkers may do after playback has reached the position to be graded. The unit is calls
/// to `Playback::advance_seek_and_checks`. A guarantee that is still unchecked at the limit counts as undecided.
pub(super) const MAX_EXTRA_CHECKER_CALLS: u32 = 200;
/// The maximum number of student commands when an assignment requires every command to be necessary. Each one is tested by
/// replaying the run without it.
const MAX_COMMANDS_FOR_MINIMALITY_CHECK: usize = 30;
/// A submitted run is stopped after this many events.
pub(super) const MAX_EVENTS_PER_RUN: u64 = 3_000_000;

/// The result of grading a submission.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grade {
    /// The verdict: `Some(true)` if the submission passes and `Some(false)` if it fails. `None` if grading has no verdict yet, or
    /// if a requirement could not be decided; [`Self::why`] then says which.
    pub done: Option<bool>,
    /// The unmet requirements and broken rules, one sentence each.
    pub why: Vec<String>,
    /// The number of faults that the student injected.
    pub faults: u32,
    /// The number of commands that the student added to the starting run.
    pub commands: usize,
    /// Notes on parts of the submission that were ignored, one sentence each.
    pub remarks: Vec<String>,
}

/// The grading of one submission, in progress.
pub struct Grader {
    assignment: Assignment,
    run: Run,
    submitted_at: RunPosition,
    pending_checks: VecDeque<GradingCheck>,
    running_check: Option<GradingCheckInProgress>,
    grade: Grade,
    has_undecided_check: bool,
    failed_test: Option<Box<FailedTest>>,
    /// The number of tests that the program has passed.
    pub(super) survived_runs: u64,
    /// What the tests of the program have exercised.
    coverage: Coverage,
    tests: Vec<NamedTest>,
    /// The results of the first of `tests`.
    test_results: Vec<TestResult>,
    /// Results that the caller already has.
    known_test_results: Vec<TestResult>,
}

/// One of the checks that grading performs in sequence.
enum GradingCheck {
    /// Check that the submitted run meets the goal, and that it violates or preserves the guarantees that the assignment lists.
    MeetsRequirements,
    /// Replay the run without the command at this index, and check that it no longer meets every requirement.
    CommandIsNecessary(usize),
    /// Check that the student's program violates no guarantee in the submitted run.
    SubmittedRunHasNoViolation,
    /// Check that the student's program survives the assignment's search for a failure.
    SurvivesSearch,
    /// Check that the settings meet the requirements of every scenario.
    PassesScenarios,
    /// Run the named test at this index.
    PassesTest(usize),
}

enum GradingCheckInProgress {
    GoalRequirements(Box<RequirementCheckingReplay>),
    ViolationsInSubmittedRun(Box<ExecutionUntilViolation>),
    Search(Box<FailureSearch>),
    Scenarios(Box<DesignTest>),
    Test(Box<TestRunner>),
}

/// A replay of a run that checks the assignment's goal and guarantees. It plays to the position where the student submitted the
/// run, and then on to the end if the goal is not yet met or there are guarantees to check.
struct RequirementCheckingReplay {
    grading_check: GradingCheck,
    playback: Playback,
    /// Whether the assignment's goal held at the position in the run where the student submitted it. `None` until playback has
    /// reached that position.
    was_goal_met_at_submission: Option<bool>,
    extra_checker_calls: u32,
}

/// The result of checking one run against an assignment: a message for each requirement that is unmet, and for each that could
/// not be decided.
struct GradingCheckOutcome {
    unmet_requirements: Vec<String>,
    undecided_requirements: Vec<String>,
}

impl Grader {
    /// Starts grading the run `submitted`, which was submitted at the moment `submitted_at`.
    pub fn new(assignment: &Assignment, submitted: &Run, submitted_at: RunPosition) -> Self {
        let design = assignment.design_of(submitted);
        let judged = design.clone().or_else(|| assignment.run_for_named_tests(submitted));
        let checked = assignment.check_submission_rules(judged.as_ref().unwrap_or(submitted));
        let tests = if assignment.has_named_tests() { assignment.tests() } else { Vec::new() };
        let mut test_results = Vec::new();
        let (faults, commands, remarks) =
            (checked.fault_count, checked.student_command_indices.len(), checked.ignored_change_notes);
        let mut grade = Grade { done: None, why: checked.broken_rules, faults, commands, remarks };
        let mut pending_checks = VecDeque::new();
        let plays =
            assignment.goal.is_some() || !assignment.breaks.is_empty() || !assignment.keeps.is_empty();
        if grade.why.is_empty() {
            pending_checks.extend(design.is_some().then_some(GradingCheck::PassesScenarios));
            pending_checks.extend(plays.then_some(GradingCheck::MeetsRequirements));
            if assignment.smallest
                && checked.student_command_indices.len() > MAX_COMMANDS_FOR_MINIMALITY_CHECK
            {
                let many = checked.student_command_indices.len();
                grade.why.push(format!(
                    "the run has {many} commands, but a minimal run can have at most {MAX_COMMANDS_FOR_MINIMALITY_CHECK}"
                ));
            } else if assignment.smallest {
                pending_checks.extend(
                    checked.student_command_indices.iter().map(|at| GradingCheck::CommandIsNecessary(*at)),
                );
            }
            if assignment.survives > 0 && assignment.breaks.is_empty() && assignment.goal.is_none() {
                pending_checks.push_back(GradingCheck::SubmittedRunHasNoViolation);
            }
            pending_checks.extend((assignment.survives > 0).then_some(GradingCheck::SurvivesSearch));
            pending_checks.extend((0..tests.len()).map(GradingCheck::PassesTest));
        } else {
            let refusal = TestOutcome::invalid_program(grade.why.join("; "));
            test_results.extend(tests.iter().map(|test| test.result(0, refusal.clone())));
        }
        let submitted_at = submitted_at.min(RunPosition::end_of(checked.normalized_run.end));
        Self {
            assignment: assignment.clone(),
            run: checked.normalized_run,
            submitted_at,
            pending_checks,
            running_check: None,
            grade,
            has_undecided_check: false,
            failed_test: None,
            survived_runs: 0,
            coverage: Coverage::default(),
            tests,
            test_results,
            known_test_results: Vec::new(),
        }
    }

    /// Takes these results instead of running their tests. They must be those of the same program.
    #[doc(hidden)]
    pub fn reuse_test_results(&mut self, results: &[TestResult]) {
        self.known_test_results = results.to_vec();
    }

    /// The results of the named tests so far, in the assignment's order.
    #[doc(hidden)]
    pub fn test_results(&self) -> &[TestResult] {
        &self.test_results
    }

    /// A result for every named test, even if grading was stopped early.
    pub(super) fn all_test_results(&self) -> Vec<TestResult> {
        let stopped = TestOutcome::Undecided("grading stopped before this test had finished".to_owned());
        let unfinished = self.tests.iter().skip(self.test_results.len());
        let unfinished = unfinished.map(|test| test.result(0, stopped.clone()));
        self.test_results.iter().cloned().chain(unfinished).collect()
    }

    /// Whether the submission passes. This stops at the first named test that does not.
    pub(crate) fn passes(mut self) -> bool {
        while self.grade.why.is_empty() && !self.advance(100_000) {}
        self.grade.done == Some(true)
    }

    /// Leaves out the search for a failure, because the caller has seen the program survive that same search.
    #[doc(hidden)]
    pub fn skip_search(&mut self) {
        self.pending_checks.retain(|check| !matches!(check, GradingCheck::SurvivesSearch));
        self.survived_runs = self.assignment.survives;
    }

    /// Simulates about `event_budget` more events. Returns true when grading is complete.
    pub fn advance(&mut self, event_budget: u64) -> bool {
        match self.running_check.take() {
            Some(GradingCheckInProgress::GoalRequirements(mut played)) => {
                match played.advance_toward_outcome(&self.assignment, self.submitted_at, event_budget) {
                    Some(outcome) => self.record_outcome(played.grading_check, outcome),
                    None => self.running_check = Some(GradingCheckInProgress::GoalRequirements(played)),
                }
            }
            Some(GradingCheckInProgress::ViolationsInSubmittedRun(mut look)) => {
                if !look.advance_and_check_done(event_budget) {
                    self.running_check = Some(GradingCheckInProgress::ViolationsInSubmittedRun(look));
                } else if let Some(violation) = look.violation().cloned() {
                    self.record_failed_test(FailedTest {
                        run: self.run.clone(),
                        violation,
                        search_events: None,
                    });
                }
            }
            Some(GradingCheckInProgress::Search(mut search)) => {
                if search.poll_verdict(event_budget) {
                    self.record_search_result(&search);
                } else {
                    self.running_check = Some(GradingCheckInProgress::Search(search));
                }
            }
            Some(GradingCheckInProgress::Scenarios(mut test)) => {
                if test.advance(event_budget) {
                    test.describe_misses().into_iter().for_each(|reason| self.record_failure_reason(reason));
                } else {
                    self.running_check = Some(GradingCheckInProgress::Scenarios(test));
                }
            }
            Some(GradingCheckInProgress::Test(mut runner)) => match runner.advance(event_budget) {
                Some(result) => self.record_test_result(result),
                None => self.running_check = Some(GradingCheckInProgress::Test(runner)),
            },
            None => {}
        }
        if self.running_check.is_some() {
            return false;
        }
        match self.pending_checks.pop_front() {
            Some(GradingCheck::SubmittedRunHasNoViolation) => {
                self.running_check = Some(GradingCheckInProgress::ViolationsInSubmittedRun(Box::new(
                    ExecutionUntilViolation::new(self.run.clone(), SearchGoal::AnyViolation),
                )));
                false
            }
            Some(GradingCheck::PassesScenarios) => {
                let test = DesignTest::new(&self.assignment.scheme().scenarios, self.run.clone());
                self.running_check = Some(GradingCheckInProgress::Scenarios(Box::new(test)));
                false
            }
            Some(GradingCheck::PassesTest(index)) => {
                self.start_test(index);
                false
            }
            Some(GradingCheck::SurvivesSearch) => {
                let mut base = self.run.clone();
                base.commands.clear();
                let search =
                    FailureSearch::for_challenge(&base, SearchBudget::Tests(self.assignment.survives));
                self.running_check = Some(GradingCheckInProgress::Search(Box::new(search)));
                false
            }
            Some(check) => {
                let mut run = self.run.clone();
                if let GradingCheck::CommandIsNecessary(at) = check {
                    run.commands.remove(at);
                }
                let mut playback = Playback::new(run);
                playback.set_max_events(MAX_EVENTS_PER_RUN);
                playback.seek(self.submitted_at);
                self.running_check =
                    Some(GradingCheckInProgress::GoalRequirements(Box::new(RequirementCheckingReplay {
                        grading_check: check,
                        playback,
                        was_goal_met_at_submission: None,
                        extra_checker_calls: 0,
                    })));
                false
            }
            None => {
                if self.grade.done.is_none() {
                    self.grade.done =
                        Some(self.grade.why.is_empty()).filter(|done| *done || !self.has_undecided_check);
                }
                true
            }
        }
    }

    /// The grade so far, which is final once grading is complete.
    pub fn grade(&self) -> &Grade {
        &self.grade
    }

    /// What the tests covered, if the assignment has tests and the submission has passed.
    pub(super) fn coverage_report(&self) -> Option<CoverageReport> {
        (self.survived_runs > 0 && self.grade.done == Some(true))
            .then(|| CoverageReport::new(&self.run, &self.coverage))
    }

    /// Grades to completion and returns the result.
    pub fn grade_to_completion(mut self) -> Grade {
        super::scheme::finish(&mut self);
        self.grade
    }

    /// Takes the run in which the program failed, if there is one.
    #[doc(hidden)]
    pub fn take_failed_test(&mut self) -> Option<Box<FailedTest>> {
        self.failed_test.take()
    }

    fn start_test(&mut self, index: usize) {
        let test = &self.tests[index];
        let known = self.known_test_results.iter().find(|result| result.name == test.name);
        match (known.cloned(), self.run.parameters.code()) {
            (Some(result), _) => self.record_test_result(result),
            (None, Some(program)) => {
                self.running_check =
                    Some(GradingCheckInProgress::Test(Box::new(TestRunner::new(test, program))));
            }
            (None, None) => {
                let outcome = TestOutcome::invalid_program("the run has no program of your own".to_owned());
                self.record_test_result(test.result(0, outcome));
            }
        }
    }

    /// A failure does not end grading, because each test has its own points.
    fn record_test_result(&mut self, result: TestResult) {
        let name = &result.name;
        match &result.outcome {
            TestOutcome::Passed => {}
            TestOutcome::Failed(it) => self.grade.why.push(format!("the test “{name}” fails: {}", it.reason)),
            TestOutcome::Undecided(reason) => {
                self.record_undecided(&format!("in the test “{name}”, {reason}"))
            }
        }
        self.test_results.push(result);
    }

    fn record_failed_test(&mut self, test: FailedTest) {
        self.record_failure_reason(test.reason());
        self.grade.remarks.push(test.remark());
        self.failed_test = Some(Box::new(test));
    }

    fn record_search_result(&mut self, search: &FailureSearch) {
        self.survived_runs = search.passed_test_count();
        self.coverage.merge(search.coverage());
        if let Some((run, violation, _)) = search.smallest_failure() {
            let search_events = Some(search.total_runs_and_events().1);
            self.record_failed_test(FailedTest { run, violation, search_events });
        } else if search.has_undecided_run() {
            self.record_undecided(
                "the checker could not tell whether another run of the same program violates a guarantee",
            );
        }
    }

    fn record_undecided(&mut self, reason: &str) {
        self.has_undecided_check = true;
        self.grade.why.push(format!("not decided: {reason}"));
    }

    fn record_failure_reason(&mut self, reason: String) {
        self.grade.done = Some(false);
        self.grade.why.push(reason);
        self.pending_checks.clear();
    }

    fn record_outcome(&mut self, check: GradingCheck, outcome: GradingCheckOutcome) {
        match check {
            GradingCheck::CommandIsNecessary(at) => {
                // The command was necessary unless the run still meets every requirement without it.
                if outcome.unmet_requirements.is_empty() && outcome.undecided_requirements.is_empty() {
                    let spell = |timed: &sim::TimedCommand| {
                        format!("{} {}", timed.at, self.run.lab().names().format_with_aliases(&timed.command))
                    };
                    let command = self.run.commands.get(at).map(spell).unwrap_or_default();
                    self.grade.done = Some(false);
                    self.grade.why.push(format!("the command “{command}” is not needed"));
                }
            }
            _ => {
                let is_wrong = !outcome.unmet_requirements.is_empty();
                if is_wrong || !outcome.undecided_requirements.is_empty() {
                    self.pending_checks.clear();
                    self.grade.done = is_wrong.then_some(false);
                }
                self.grade.why.extend(outcome.unmet_requirements);
                outcome.undecided_requirements.iter().for_each(|reason| self.record_undecided(reason));
            }
        }
    }
}

impl RequirementCheckingReplay {
    /// Continues the replay for about `event_budget` events. The replay runs to `submitted_at`, and on to the end of the run if
    /// the goal is not met there or the assignment lists guarantees. Returns `None` until it has finished, and then the
    /// requirements that failed or could not be decided.
    fn advance_toward_outcome(
        &mut self,
        assignment: &Assignment,
        submitted_at: RunPosition,
        event_budget: u64,
    ) -> Option<GradingCheckOutcome> {
        let working = self.playback.advance_seek_and_checks(event_budget) != PlaybackProgress::Done;
        self.extra_checker_calls += u32::from(working && self.playback.seek_target().is_none());
        if working && self.extra_checker_calls < MAX_EXTRA_CHECKER_CALLS {
            return None;
        }
        let holds = || {
            assignment
                .goal
                .as_ref()
                .is_none_or(|goal| goal.holds(&self.playback, ConditionEventWindow::default()))
        };
        let end = RunPosition::end_of(self.playback.run().end);
        let Some(held_at_submission) = self.was_goal_met_at_submission else {
            let held_at_submission = holds();
            self.was_goal_met_at_submission = Some(held_at_submission);
            let goes_on =
                !held_at_submission || !assignment.breaks.is_empty() || !assignment.keeps.is_empty();
            if goes_on && submitted_at < end {
                self.extra_checker_calls = 0;
                self.playback.seek(end);
                return None;
            }
            return Some(self.evaluate_requirements(assignment, held_at_submission));
        };
        Some(self.evaluate_requirements(assignment, held_at_submission || holds()))
    }

    /// Lists the assignment's requirements that are unmet or undecided. Guarantees are checked at the playback's current
    /// position, while the result for the goal is passed in as `is_goal_met`.
    fn evaluate_requirements(&self, assignment: &Assignment, is_goal_met: bool) -> GradingCheckOutcome {
        let mut outcome =
            GradingCheckOutcome { unmet_requirements: Vec::new(), undecided_requirements: Vec::new() };
        if let Some(goal) = assignment.goal_text().filter(|_| !is_goal_met) {
            outcome
                .unmet_requirements
                .push(format!("the goal was not met. It requires the following, at submission or at the end of the run: {goal}"));
        }
        for id in &assignment.breaks {
            let name = assignment.guarantee_title(id);
            match guarantee_holds(&self.playback, id) {
                Ok(Some(false)) => {}
                Ok(Some(true)) => outcome.unmet_requirements.push(format!("“{name}” is not violated")),
                Ok(None) => outcome
                    .undecided_requirements
                    .push(format!("the checker could not tell whether “{name}” is violated")),
                // A guarantee that cannot be checked yet is not violated.
                Err(_) => outcome.unmet_requirements.push(format!("“{name}” is not violated")),
            }
        }
        for id in &assignment.keeps {
            let name = assignment.guarantee_title(id);
            match guarantee_holds(&self.playback, id) {
                Ok(Some(true)) => {}
                Ok(Some(false)) => outcome.unmet_requirements.push(format!("“{name}” is violated")),
                Ok(None) => outcome
                    .undecided_requirements
                    .push(format!("the checker could not tell whether “{name}” holds")),
                Err(reason) => {
                    outcome.unmet_requirements.push(format!("“{name}” cannot be checked, because {reason}"))
                }
            }
        }
        if let Some(stopped) = self.playback.stop_reason() {
            outcome.undecided_requirements.push(stopped.to_owned());
        }
        outcome
    }
}

impl Assignment {
    /// A cheap pre-check for grading: whether the run appears to meet the requirements and rules at the playback's current
    /// position. It uses only results that are already computed, so a full grading can still fail.
    pub fn appears_to_meet_requirements(&self, playback: &Playback) -> bool {
        let broken = |name: &&str| playback.violation_time_and_event(name).is_some();
        !self.has_scenarios()
            && !self.has_named_tests()
            && self
                .goal
                .as_ref()
                .is_none_or(|goal| goal.holds(playback, ConditionEventWindow { since: EventId(0) }))
            && self.breaks.iter().all(&broken)
            && !self.keeps.iter().any(broken)
            && playback.violation_free_search_run_count() >= self.survives
            && self.check_submission_rules(&self.run_to_submit(playback.run())).broken_rules.is_empty()
    }

    /// Returns `(current, target)` for a numeric goal that has not been reached yet.
    #[doc(hidden)]
    pub fn goal_progress(&self, playback: &Playback) -> Option<(i64, i64)> {
        self.goal.as_ref()?.progress(playback)
    }

    /// What keeps the run from passing at the playback's current position, one clause each.
    #[doc(hidden)]
    pub fn describe_shortfalls(&self, playback: &Playback) -> Vec<String> {
        let is_unmet =
            self.goal.as_ref().is_some_and(|goal| !goal.holds(playback, ConditionEventWindow::default()));
        let goal = is_unmet.then(|| match self.goal_progress(playback) {
            _ if self.goal.as_ref().is_some_and(|goal| goal.has_exceeded_a_count(playback)) => {
                "the run has more requests or other events than the goal allows. Press “Undo” or start again"
                    .to_owned()
            }
            Some((number, target)) if let Some(text) = self.goal_text() => {
                format!("this goal is not met: “{text}” (you have reached {number} of {target})")
            }
            Some((number, target)) => format!("the goal is not met: you have reached {number} of {target}"),
            None if let Some(text) = self.goal_text().filter(|_| !self.breaks.is_empty()) => {
                format!("this goal is not met: “{text}”")
            }
            None => "the goal is not met".to_owned(),
        });
        let intact = self.breaks.iter().filter(|id| playback.violation_time_and_event(id).is_none());
        let intact = intact.map(|id| format!("“{}” has not been violated", self.guarantee_title(id)));
        self.broken_rules(playback.run()).into_iter().chain(goal).chain(intact).collect()
    }

    /// Checks that a student cannot pass by submitting the starting run unchanged. It grades that run twice: as if submitted at
    /// the very beginning, and as if submitted when the goal first holds.
    ///
    /// # Errors
    /// Returns a message for the teacher if the unchanged run passes.
    pub fn check_not_already_solved(&self) -> Result<(), String> {
        let Some(given) = self.given.as_ref().filter(|_| self.has_run_task()) else { return Ok(()) };
        let done = |moment| Grader::new(self, &given.run, moment).passes();
        let reached = self.goal_reached_at(&given.run);
        if !done(RunPosition::START) && !reached.is_some_and(done) {
            return Ok(());
        }
        let at = reached.map_or_else(String::new, |moment| format!(" at {}", moment.at));
        Err(format!(
            "the starting run already meets every requirement{at}, so every student would pass without doing anything"
        ))
    }

    /// Grades the teacher's solution, if the file has one.
    pub fn grade_solution(&self) -> Option<Grade> {
        let ReferenceSolution { run, shown, .. } = self.solution.as_ref()?;
        Some(self.grade_as_submitted(run, *shown))
    }

    /// Grades `run` as if a student had submitted it at `shown`, or by default as soon as it met the goal.
    pub(super) fn grade_as_submitted(&self, run: &Run, shown: Option<RunPosition>) -> Grade {
        let shown = shown.or_else(|| self.goal_reached_at(run)).unwrap_or(RunPosition::START);
        Grader::new(self, run, shown).grade_to_completion()
    }

    /// Replays `run` and returns the first position at which the assignment's goal holds. Returns `None` if there is no goal, or
    /// if it is not reached by the end of the run or within `MAX_EVENTS_PER_RUN` events.
    pub(super) fn goal_reached_at(&self, run: &Run) -> Option<RunPosition> {
        let goal = self.goal.as_ref()?;
        let mut playback = Playback::new(run.clone());
        let is_met = playback.run_until(
            &|now| goal.holds(now, ConditionEventWindow::default()),
            run.end,
            MAX_EVENTS_PER_RUN,
        );
        is_met.then(|| playback.shown_moment())
    }
}

crate::deprecated::aliases!(assignment::grading);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::draft::tests::LOST;

    fn assignment(asks: &str) -> Assignment {
        let text = format!("---\ntitle: T\nlab: raft seed=7 nodes=3\nfor: 10s\n{asks}---\n");
        Assignment::parse("x.md", &text).unwrap_or_else(|wrong| panic!("{wrong}"))
    }

    /// Grades the starting run with these settings and commands, submitted at `shown` milliseconds.
    fn mark(assignment: &Assignment, sets: &[&str], commands: &[&str], shown: u64) -> Grade {
        let mut run = assignment.given.as_ref().unwrap().run.clone();
        sets.iter().for_each(|set| run.parameters.assign(set).unwrap());
        run.commands.extend(commands.iter().map(|text| run::text_format::parse_timed_command(text).unwrap()));
        run.sort_commands();
        Grader::new(assignment, &run, RunPosition::end_of(sim::Time::millis(shown))).grade_to_completion()
    }

    fn why(mark: &Grade) -> String {
        mark.why.join("; ")
    }

    #[test]
    fn a_goal_counts_at_the_moment_handed_in_and_at_the_end() {
        let crash = assignment("goal: down(n2)\nfaults: 1\n");
        assert_eq!(crash.check_not_already_solved(), Ok(()));
        assert_eq!(mark(&crash, &[], &["2s crash n2", "3s restart n2"], 2_500).done, Some(true));
        assert_eq!(mark(&crash, &[], &["2s crash n2"], 1_000).done, Some(true));
        let other = mark(&crash, &[], &["2s crash n2", "3s restart n2"], 4_000);
        assert!(other.done == Some(false) && why(&other).contains("down(n2)"), "{other:?}");
        let two = mark(&crash, &[], &["1s crash n3", "2s crash n2"], 2_500);
        assert!(two.done == Some(false) && why(&two).contains("2 faults"), "{two:?}");
        for by_itself in ["up(n2)", "leads(n1 n2 n3) and now < 3s", "now > 1s and not committed(n1, tea)"] {
            let wrong = assignment(&format!("goal: {by_itself}\n")).check_not_already_solved().unwrap_err();
            assert!(wrong.contains("every student would pass"), "{by_itself}: {wrong}");
        }
    }

    #[test]
    fn forbidden_changes_are_reported() {
        let plain = assignment("goal: down(n2)\n");
        let crash = ["2s crash n2"];
        assert!(why(&mark(&plain, &["nodes=5"], &crash, 2_500)).contains("nodes is 5 instead of 3"));
        let mistake = ["ack_before_fsync=on"];
        assert!(why(&mark(&plain, &mistake, &crash, 2_500)).contains("ack_before_fsync is on"));
        let set = ["1s set ack_before_fsync=on", "2s crash n2"];
        assert!(why(&mark(&plain, &[], &set, 2_500)).contains("sets ack_before_fsync=on"));
        let free = assignment("goal: down(n2)\nchange: mistakes\nfaults: 1\n");
        assert_eq!(mark(&free, &mistake, &set, 2_500).done, Some(true), "allowed, it is no fault");
        let sites = ["1s site a n1", "1s site b n2 n3", "2s apart a b 20s"];
        assert_eq!(mark(&free, &[], &sites, 2_500).faults, 1, "to move sites apart is one");
        let mut run = Run::new(catalog::lab("2pc").unwrap());
        assert!(
            why(&Grader::new(&free, &run, RunPosition::START).grade_to_completion())
                .contains("instead of “raft”")
        );
        run = free.given.as_ref().unwrap().run.clone();
        run.chaos = sim::chaos::ChaosLevel::High;
        assert!(
            why(&Grader::new(&free, &run, RunPosition::START).grade_to_completion())
                .contains("the chaos level is high")
        );
    }

    #[test]
    fn commands_after_the_end_are_ignored_with_a_note() {
        let crash = assignment("goal: down(n2)\ncommands: 1\n");
        let late = mark(&crash, &[], &["2s crash n2", "11s restart n2", "12s heal"], 2_500);
        assert_eq!((late.done, late.commands), (Some(true), 1));
        assert_eq!(late.remarks, ["ignored 2 commands issued after the time limit of 10 s"]);
        assert!(mark(&crash, &[], &["2s crash n2"], 2_500).remarks.is_empty());
    }

    #[test]
    fn crashing_a_site_counts_one_fault_per_node() {
        let crash = assignment("faults: 1\ngoal: down(n2)\n");
        let at = |site: &str| [format!("1s site west {site}"), "2s crash west".to_owned()];
        let faults = |site: &str, more: &[&str]| {
            let both = at(site);
            let all = [&[both[0].as_str()], more, &[both[1].as_str()]].concat();
            mark(&crash, &[], &all, 2_500).faults
        };
        assert_eq!((faults("n2", &[]), faults("n1 n2", &[])), (1, 2));
        // A node that has moved to another site is not affected.
        assert_eq!(faults("n1 n2", &["1.5s site east n1"]), 1);
    }

    #[test]
    fn repeating_a_given_command_counts_as_the_students() {
        let given = assignment("at: 1s clock n1 step +100ms\nfaults: none\ngoal: down(n2)\n");
        assert_eq!(mark(&given, &[], &[], 2_500).faults, 0);
        let again = mark(&given, &[], &["1s clock n1 step +100ms", "1s clock n1 step +100ms"], 2_500);
        assert_eq!((again.faults, again.commands), (2, 2));
    }

    #[test]
    fn the_teachers_solution_is_judged_as_any_other_and_learners_never_get_it() {
        let done = |lines: &str| assignment(lines).grade_solution().map(|mark| mark.done);
        assert_eq!(done("goal: down(n2)\n"), None);
        // The goal holds for only a second, so the solution must be graded at that moment.
        assert_eq!(
            done("goal: down(n2)\nsolution: 2s crash n2\nsolution: 3s restart n2\n"),
            Some(Some(true))
        );
        assert_eq!(done("goal: down(n2)\nsolution: 2s crash n3\n"), Some(Some(false)));
        assert_eq!(done("goal: down(n2)\nfaults: none\nsolution: 2s crash n2\n"), Some(Some(false)));
        let link = {
            let mut run = assignment("goal: down(n2)\n").given.unwrap().run;
            run.commands.push(run::text_format::parse_timed_command("2s crash n2").unwrap());
            run.to_link(RunPosition::end_of(sim::Time::millis(2_500)), None)
        };
        let linked = assignment(&format!("goal: down(n2)\nsolution: {link}\n"));
        assert_eq!(linked.grade_solution().unwrap().done, Some(true));
        assert!(!linked.text.contains(&link) && !linked.text.contains("solution"), "{}", linked.text);
        assert!(linked.text.contains("goal: down(n2)\n---\n"));
    }

    #[test]
    fn a_command_that_is_not_needed_is_named() {
        let small = assignment("goal: down(n2)\nsmallest: yes\n");
        assert_eq!(mark(&small, &[], &["2s crash n2"], 2_500).done, Some(true));
        let large = mark(&small, &[], &["1s crash n3", "2s crash n2"], 2_500);
        assert!(
            large.done == Some(false) && why(&large).contains("“1s crash n3” is not needed"),
            "{large:?}"
        );
    }

    #[test]
    fn breaks_and_keeps_can_be_combined() {
        let text = "---\ntitle: T\nlab: raft seed=3 nodes=3 load=off ack_before_fsync=on\nfor: 8s\nbreaks: linearizable\n\
            keeps: progress\n---\n";
        let both = Assignment::parse("x.md", text).unwrap();
        let open = mark(&both, &[], &LOST, 5_400);
        assert!(open.done == Some(false) && why(&open).contains("a fault is still active"), "{open:?}");
        let mended = [&LOST[..], &["5.5s heal", "6s get c2 list"]].concat();
        assert_eq!(
            mark(&both, &[], &mended, 5_400),
            Grade { done: Some(true), faults: 4, commands: 9, ..Grade::default() }
        );
    }

    #[test]
    fn a_program_is_tried_in_other_runs() {
        let tests = testkit::pick_by_test_depth(2, 10);
        let text = format!(
            "---\ntitle: T\nlab: yours workload=echo nodes=1 clients=2\nsurvives: {tests}\n---\n\
            ```program\nfn request(r) {{\n    reply(r);\n}}\n```\n"
        );
        let echo = Assignment::parse("x.md", &text).unwrap();
        assert_eq!(echo.check_not_already_solved(), Ok(()));
        let marked = |program: &str| {
            let mut run = echo.given.as_ref().unwrap().run.clone();
            run.parameters.set_code(Some(sim::ProgramSource::new(program)));
            Grader::new(&echo, &run, RunPosition::START).grade_to_completion()
        };
        let right = "fn request(r) { reply(r, #{ echo: r.echo }); }";
        assert_eq!(marked(right).done, Some(true));
        let solved = format!("{text}```solution\n{right}\n```\nSay it back.\n");
        let solved = Assignment::parse("x.md", &solved).unwrap();
        assert_eq!(solved.grade_solution().unwrap().done, Some(true));
        assert!(
            !solved.text.contains("r.echo") && solved.text.ends_with("```\nSay it back.\n"),
            "{}",
            solved.text
        );
        assert_eq!(solved.given, echo.given, "learners begin with the program that does not do it");
        for wrong in
            ["fn request(r) { reply(r); }", "fn request(r) { }", "", "fn request(r) { loop { } }", "}"]
        {
            let mark = marked(wrong);
            assert!(mark.done == Some(false) && !mark.why.is_empty(), "{wrong}: {mark:?}");
        }
    }

    #[test]
    fn a_program_that_fails_in_the_run_handed_in_does_not_pass() {
        let text = "---\ntitle: Echo\nlab: yours workload=echo nodes=1 load=off\nfor: 2s\nsurvives: 2\n---\n";
        let assignment = Assignment::parse("x.md", text).unwrap();
        let mut run = assignment.given.as_ref().unwrap().run.clone();
        run.parameters.set_code(Some(sim::ProgramSource::new("fn request(r) { reply(r, #{ echo: 0 }); }")));
        run.commands.push(run::text_format::parse_timed_command("1s echo c1 hello").unwrap());
        let mark = Grader::new(&assignment, &run, RunPosition::START).grade_to_completion();
        assert_eq!(mark.done, Some(false));
        assert!(mark.why[0].contains("the submitted run violates"), "{mark:?}");
    }
}
