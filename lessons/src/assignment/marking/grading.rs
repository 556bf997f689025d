//! Grades a submission: checks it against the assignment's rules, and then asks the judge, once for the run or once for each named
//! test. The work is done in slices, so that the UI or a batch grader stays responsive.

use super::grade::Grade;
use crate::assignment::format::named_tests::NamedTest;
use crate::assignment::judge::design_test::DesignTest;
use crate::assignment::judge::failed_test::FailedTest;
use crate::assignment::judge::task::Task;
use crate::assignment::judge::test_result::{TestOutcome, TestResult};
use crate::assignment::judge::{EVENTS_PER_SLICE, Judge, SearchOutcome, Status};
use crate::assignment::{Assignment, ReferenceSolution};
use run::Run;
use run::search::failure_search::CoverageReport;
use sim::{ProgramSource, RunPosition};

/// The grading of one submission, in progress.
pub struct Grader {
    run: Run,
    stage: Stage,
    grade: Grade,
    is_finished: bool,
    /// The number of trials that the assignment asks for.
    required_trials: u64,
    tests: Vec<NamedTest>,
    /// The results of the first of `tests`.
    test_results: Vec<TestResult>,
}

/// An assignment has a goal, scenarios or named tests, but only one of them.
enum Stage {
    Refused,
    Run(Box<Judge>),
    Scenarios(Box<DesignTest>),
    /// The judge of the first test that has no result, once it has started.
    NamedTests(Option<Box<Judge>>),
}

impl Grader {
    /// Starts grading the run `submitted`, which was submitted at the moment `submitted_at`.
    pub fn new(assignment: &Assignment, submitted: &Run, submitted_at: RunPosition) -> Self {
        let scheme = assignment.scheme();
        let design = assignment.design_of(submitted);
        let judged = design.clone().or_else(|| assignment.run_for_named_tests(submitted));
        let checked = assignment.check_submission_rules(judged.as_ref().unwrap_or(submitted));
        let run = checked.normalized_run;
        let grade = Grade {
            done: None,
            why: checked.broken_rules,
            faults: checked.fault_count,
            commands: checked.student_command_indices.len(),
            remarks: checked.ignored_change_notes,
        };

        let mut test_results = Vec::new();
        let stage = if !grade.why.is_empty() {
            let refusal = TestOutcome::invalid_program(grade.why.join("; "));
            test_results.extend(scheme.tests.iter().map(|test| test.result(refusal.clone())));
            Stage::Refused
        } else if design.is_some() {
            Stage::Scenarios(Box::new(DesignTest::new(&scheme.scenarios, run.clone())))
        } else if !scheme.tests.is_empty() {
            Stage::NamedTests(None)
        } else {
            // A repair is judged on the whole of the problem's run, whichever moment the learner was looking at.
            let end = RunPosition::end_of(run.end);
            Stage::Run(Box::new(Judge::new(Task {
                submitted_at: if assignment.is_repair() { end } else { submitted_at.min(end) },
                necessary_commands: if assignment.smallest {
                    checked.student_command_indices
                } else {
                    Vec::new()
                },
                milestones: scheme.milestones,
                ..assignment.task(run.clone())
            })))
        };

        Self {
            run,
            stage,
            grade,
            is_finished: false,
            required_trials: assignment.survives,
            tests: scheme.tests,
            test_results,
        }
    }

    /// Leaves out the search for a failure, because the caller has seen the program survive that same search.
    pub fn skip_search(&mut self) {
        if let Stage::Run(judge) = &mut self.stage {
            judge.finish_search(SearchOutcome {
                passed_trials: self.required_trials,
                ..SearchOutcome::default()
            });
        }
    }

    /// Simulates about `event_budget` more events. Returns true when grading is complete.
    pub fn advance(&mut self, event_budget: u64) -> bool {
        self.is_finished = self.is_finished
            || match &mut self.stage {
                Stage::Refused => {
                    self.grade.done = Some(false);
                    true
                }
                Stage::Run(judge) => Self::advance_run(judge, &mut self.grade, event_budget),
                Stage::Scenarios(test) => Self::advance_scenarios(test, &mut self.grade, event_budget),
                Stage::NamedTests(judge) => {
                    let judge = judge.take();
                    self.advance_named_tests(judge, event_budget)
                }
            };
        self.is_finished
    }

    /// The grade so far, which is final once grading is complete.
    pub fn grade(&self) -> &Grade {
        &self.grade
    }

    /// Grades to completion and returns the result.
    pub fn grade_to_completion(mut self) -> Grade {
        finish(&mut self);
        self.grade
    }

    /// Takes the run in which the program failed, if there is one.
    pub fn take_failed_test(&mut self) -> Option<Box<FailedTest>> {
        let Stage::Run(judge) = &mut self.stage else { return None };
        judge.take_counterexample().map(Box::new)
    }

    /// Whether the submission passes. This stops at the first named test that does not.
    pub(crate) fn passes(mut self) -> bool {
        while self.grade.why.is_empty() && !self.advance(EVENTS_PER_SLICE) {}
        self.grade.done == Some(true)
    }

    /// The results of the named tests that have finished.
    pub fn finished_tests(&self) -> &[TestResult] {
        &self.test_results
    }

    /// A result for every named test, even if grading was stopped early.
    pub(crate) fn all_test_results(&self) -> Vec<TestResult> {
        let stopped = TestOutcome::Undecided("grading stopped before this test had finished".to_owned());
        let unfinished = self.tests.iter().skip(self.test_results.len());
        let unfinished = unfinished.map(|test| test.result(stopped.clone()));
        self.test_results.iter().cloned().chain(unfinished).collect()
    }

    /// The points for the milestones that a failing run has reached.
    pub(crate) fn partial_points(&self) -> f64 {
        if let Stage::Run(judge) = &self.stage { judge.verdict().partial_points() } else { 0.0 }
    }

    /// What the search covered, if the assignment has one and the submission has passed.
    pub(crate) fn coverage_report(&self) -> Option<CoverageReport> {
        let Stage::Run(judge) = &self.stage else { return None };
        let verdict = judge.verdict();
        (verdict.passed_trials > 0 && self.grade.done == Some(true))
            .then(|| CoverageReport::new(&self.run, &verdict.coverage))
    }

    fn advance_run(judge: &mut Judge, grade: &mut Grade, events: u64) -> bool {
        if judge.advance(events) != Status::Done {
            return false;
        }
        let verdict = judge.verdict();
        grade.done = verdict.passes();
        grade.why.clone_from(&verdict.reasons);
        grade.remarks.extend(verdict.counterexample.iter().map(FailedTest::remark));
        grade
            .remarks
            .extend(verdict.partial_credit.iter().map(|(_, text)| format!("partial credit: {text}")));
        true
    }

    fn advance_scenarios(test: &mut DesignTest, grade: &mut Grade, events: u64) -> bool {
        if !test.advance(events) {
            return false;
        }
        grade.done = test.is_decided().then(|| test.is_passed());
        grade.why = test.describe_misses();
        true
    }

    /// A failure does not end grading, because each test has its own points.
    fn advance_named_tests(&mut self, judge: Option<Box<Judge>>, events: u64) -> bool {
        let Some(test) = self.tests.get(self.test_results.len()) else {
            let is_undecided = |result: &TestResult| matches!(result.outcome, TestOutcome::Undecided(_));
            self.grade.done =
                (!self.test_results.iter().any(is_undecided)).then_some(self.grade.why.is_empty());
            return true;
        };

        let mut judge = judge.unwrap_or_else(|| Box::new(judge_of(test, self.run.parameters.code())));
        if judge.advance(events) != Status::Done {
            self.stage = Stage::NamedTests(Some(judge));
            return false;
        }

        let result = test.apply_needs(test.result_of(judge.verdict()), &self.test_results);
        self.grade.why.extend(result.explain());
        self.test_results.push(result);
        false
    }
}

fn judge_of(test: &NamedTest, program: Option<&ProgramSource>) -> Judge {
    match program {
        Some(program) => test.judge(program),
        None => Judge::refusing(test.task.run.clone(), "the run has no program of your own".to_owned()),
    }
}

/// Advances a grader without a time limit.
pub fn finish(grader: &mut Grader) {
    while !grader.advance(EVENTS_PER_SLICE) {}
}

impl Assignment {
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
    pub(crate) fn grade_as_submitted(&self, run: &Run, shown: Option<RunPosition>) -> Grade {
        let shown = shown.or_else(|| self.goal_reached_at(run)).unwrap_or(RunPosition::START);
        Grader::new(self, run, shown).grade_to_completion()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::draft::tests::LOST;

    fn assignment(asks: &str) -> Assignment {
        let text = format!("---\ntitle: T\nlab: raft seed=7 nodes=3\nfor: 10s\n{asks}---\n");
        Assignment::parse("x.md", &text).unwrap_or_else(|wrong| panic!("{wrong}"))
    }

    /// Grades the starting run with these settings and commands, submitted at `shown` milliseconds.
    fn mark(assignment: &Assignment, sets: &[&str], commands: &[&str], shown: u64) -> Grade {
        let mut run = assignment.given.as_ref().unwrap().run.clone();
        sets.iter().for_each(|set| run.parameters.assign(set).unwrap());
        run.commands
            .extend(commands.iter().map(|text| run::format::text_format::parse_timed_command(text).unwrap()));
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
        run.chaos = sim::command::chaos::ChaosLevel::High;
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
            run.commands.push(run::format::text_format::parse_timed_command("2s crash n2").unwrap());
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
    fn a_search_without_requests_passes_no_program() {
        let text = "---\ntitle: Echo\nlab: yours workload=echo nodes=1 load=off\nfor: 2s\nsurvives: 2\n---\n";
        let assignment = Assignment::parse("x.md", text).unwrap();
        let mut run = assignment.given.as_ref().unwrap().run.clone();
        run.parameters.set_code(Some(sim::ProgramSource::new("fn request(r) { reply(r, #{ echo: 0 }); }")));

        let mark = Grader::new(&assignment, &run, RunPosition::START).grade_to_completion();
        assert!(mark.done.is_none() && mark.why[0].contains("no client sent a request"), "{mark:?}");
    }

    #[test]
    fn a_program_that_fails_in_the_run_handed_in_does_not_pass() {
        let text = "---\ntitle: Echo\nlab: yours workload=echo nodes=1 load=off\nfor: 2s\nsurvives: 2\n---\n";
        let assignment = Assignment::parse("x.md", text).unwrap();
        let mut run = assignment.given.as_ref().unwrap().run.clone();
        run.parameters.set_code(Some(sim::ProgramSource::new("fn request(r) { reply(r, #{ echo: 0 }); }")));
        run.commands.push(run::format::text_format::parse_timed_command("1s echo c1 hello").unwrap());
        let mark = Grader::new(&assignment, &run, RunPosition::START).grade_to_completion();
        assert_eq!(mark.done, Some(false));
        assert!(mark.why[0].contains("the submitted run violates"), "{mark:?}");
    }
}
