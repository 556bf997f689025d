//! Checks that the project's marks follow the work: correct programs earn every point, starters and lazy solutions earn few, and
//! each bug fails a test.

use crate::project_programs::{WrongProgram, bugs, lazy_solutions, load, program};
use lessons::assignment::judge::test_result::{FailureReason, TestResult};
use lessons::assignment::marking::score::{Score, finish};
use lessons::library::project::{STAGES, Stage};
use sim::{ProgramSource, RunPosition};
use testkit::{pick_by_test_depth, sample_unless_deep};

/// The stages that have a folder in `tests/programs/project/second`.
const SECOND_SOLUTIONS: [u32; 4] = [1, 6, 7, 8];

/// Whether to check `stage`. The environment variable `STAGE` leaves out all stages but the one with that number.
fn is_selected(stage: &Stage) -> bool {
    std::env::var("STAGE").ok().is_none_or(|number| number == stage.number.to_string())
}

fn sample_stages(ids: &[&str]) -> impl Iterator<Item = &'static Stage> + use<> {
    let stages = sample_unless_deep(STAGES, ids, |stage, id| stage.id == id);
    stages.into_iter().filter(|stage| is_selected(stage))
}

fn sample(programs: Vec<WrongProgram>, labels: &[&str]) -> Vec<WrongProgram> {
    let mut programs = sample_unless_deep(programs, labels, |wrong, label| wrong.label() == label);
    programs.retain(|wrong| is_selected(wrong.stage));
    programs
}

fn score(stage: &Stage, source: ProgramSource) -> Score {
    let assignment = load(stage);
    let mut run = assignment.given.as_ref().unwrap().run.clone();
    run.parameters.set_code(Some(source));
    assignment.score(&run, RunPosition::START, &finish)
}

/// Whether the program raised an error or could not run. For a fixture, that only shows that the fixture is wrong.
fn is_broken(result: &TestResult) -> bool {
    match result.failure().map(|failure| &failure.reason) {
        Some(FailureReason::InvalidProgram { .. }) => true,
        Some(FailureReason::Violation { guarantee, .. }) => guarantee == "no-program-errors",
        _ => false,
    }
}

#[track_caller]
fn assert_no_problems(problems: &[String]) {
    assert!(problems.is_empty(), "\n{}", problems.join("\n"));
}

/// Checks that each stage's program called `name` passes every test, or in quick mode the first.
fn assert_full_marks(stages: impl Iterator<Item = &'static Stage>, name: &str) {
    let mut problems = Vec::new();
    for stage in stages {
        let source = program(stage, name);
        for test in load(stage).tests().iter().take(pick_by_test_depth(1, usize::MAX)) {
            if let Some(message) = test.run(&source).message() {
                problems.push(format!("{} {}: {message}", stage.number, test.name));
            }
        }
    }
    assert_no_problems(&problems);
}

/// Describes a score of more than a third of the points.
fn describe_excess(label: &str, score: &Score) -> Option<String> {
    let earned: f64 = score.tests.iter().map(TestResult::earned).sum();
    let total: f64 = score.tests.iter().map(|test| test.points).sum();
    assert!(total > 0.0, "{label}");

    let earning = score.tests.iter().filter(|test| test.earned() > 0.0);
    let names = Vec::from_iter(earning.map(|test| test.name.as_str())).join(", ");
    (3.0 * earned > total).then(|| format!("{label} earns {earned} of {total} points, in {names}"))
}

#[test]
fn solutions_earn_full_marks() {
    assert_full_marks(sample_stages(&["exactly-once", "log", "snapshots", "transactions"]), "solution");
}

#[test]
fn released_solutions_keep_full_marks() {
    assert_full_marks(sample_stages(&["election", "store", "shards"]), "released");
}

#[test]
fn second_solutions_keep_full_marks() {
    let stages = sample_stages(&["exactly-once", "transactions"]);
    assert_full_marks(stages.filter(|stage| SECOND_SOLUTIONS.contains(&stage.number)), "second");
}

#[test]
fn starters_earn_at_most_a_third() {
    let mut problems = Vec::new();
    for stage in sample_stages(&["election"]) {
        problems.extend(describe_excess(&stage.name(), &score(stage, program(stage, "starter"))));
    }
    assert_no_problems(&problems);
}

#[test]
fn lazy_solutions_earn_at_most_a_third() {
    let mut problems = Vec::new();
    for lazy in sample(lazy_solutions(), &["2 fixed-leader", "4 groups"]) {
        let score = score(lazy.stage, lazy.source());
        problems.extend(describe_excess(&lazy.label(), &score));
        if let Some(result) = score.tests.iter().find(|result| is_broken(result)) {
            problems.push(format!("{} is broken: {:?}", lazy.label(), result.message()));
        }
    }
    assert_no_problems(&problems);
}

#[test]
fn each_bug_fails_the_test_that_points_at_it() {
    let labels = ["1 sessions-not-durable", "6 lazy-never-compacts", "7 acknowledges-early", "8 no-recovery"];
    let mut problems = Vec::new();
    for bug in sample(bugs(), &labels) {
        let tests = load(bug.stage).tests();
        let test = tests.iter().find(|test| Some(&test.name) == bug.test.as_ref()).unwrap();
        let result = test.run(&bug.source());
        if result.failure().is_none() || is_broken(&result) {
            let outcome = result.message().unwrap_or_else(|| "it passes".to_owned());
            problems.push(format!("{} in {}: {outcome}", bug.label(), test.name));
        }
    }
    assert_no_problems(&problems);
}

#[test]
fn each_stage_has_bugs_and_a_lazy_solution_whose_diffs_apply() {
    let bugs = bugs();
    let lazy_solutions = lazy_solutions();
    for stage in STAGES {
        let tests = load(stage).tests();
        let own_bugs = Vec::from_iter(bugs.iter().filter(|bug| bug.stage == stage));
        assert!(own_bugs.len() >= 3, "{}", stage.id);
        assert!(lazy_solutions.iter().any(|lazy| lazy.stage == stage), "{}", stage.id);
        for bug in own_bugs {
            assert!(tests.iter().any(|test| Some(&test.name) == bug.test.as_ref()), "{}", bug.label());
        }
    }

    for wrong in bugs.iter().chain(&lazy_solutions) {
        assert_ne!(wrong.source().text(), program(wrong.stage, "solution").text(), "{}", wrong.label());
    }
}
