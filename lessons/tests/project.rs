//! Checks that the project's tests accept its solutions and reject the mistakes in `project/bugs.txt`.

use crate::repairs::apply;
use lessons::Assignment;
use lessons::assignment::includes;
use lessons::assignment::test_result::{FailureReason, TestResult};
use lessons::project::{self, STAGES, Stage};
use sim::ProgramSource;

/// The stages that are not taken from the Build Raft lessons.
const NEW_STAGES: [&str; 4] = ["exactly-once", "snapshots", "shards", "transactions"];

struct Bug {
    stage: &'static Stage,
    name: &'static str,
    test: &'static str,
    diff: &'static str,
}

fn bugs() -> impl Iterator<Item = Bug> {
    include_str!("../project/bugs.txt").split("\n== ").skip(1).map(|entry| {
        let (header, diff) = entry.split_once('\n').unwrap();
        let words = Vec::from_iter(header.split_once(':').unwrap().0.split(' '));
        Bug { stage: project::find(words[0]).unwrap(), name: words[1], test: words[2], diff }
    })
}

/// Returns a stage as its teacher has it, and its solution.
fn load(stage: &Stage) -> (Assignment, ProgramSource) {
    let mut read = |path: &str| {
        let path = format!("{}/project/{path}", env!("CARGO_MANIFEST_DIR"));
        std::fs::read_to_string(path).map_err(|error| error.to_string())
    };
    let name = format!("{}.md", stage.name());
    let text = read(&name).unwrap();
    let assignment = Assignment::parse(&name, &includes::expand(&name, &text, &mut read).unwrap()).unwrap();
    let solution = assignment.solution.as_ref().unwrap().run.parameters.code().unwrap().clone();
    (assignment, solution)
}

fn run_test(assignment: &Assignment, name: &str, program: &ProgramSource) -> TestResult {
    let test = assignment.tests().into_iter().find(|test| test.name == name).unwrap();
    test.run(program)
}

#[test]
fn each_solution_passes_and_each_starter_fails() {
    for stage in testkit::sample_unless_deep(STAGES, &NEW_STAGES, |stage, id| stage.id == id) {
        let (assignment, solution) = load(stage);
        let tests = assignment.tests();
        for test in tests.iter().take(if testkit::is_deep_test_run() { tests.len() } else { 2 }) {
            assert_eq!(test.run(&solution).message(), None, "{} {}", stage.id, test.name);
        }
        let starter = assignment.given.as_ref().unwrap().run.parameters.code().unwrap();
        assert!(tests.iter().any(|test| !test.run(starter).is_passed()), "{}", stage.id);
    }
}

#[test]
fn each_bug_fails_the_test_that_points_at_it() {
    let sample = ["sessions-not-durable", "lazy-never-compacts", "acknowledges-early", "no-recovery"];
    for bug in testkit::sample_unless_deep(bugs(), &sample, |bug, name| bug.name == name) {
        let (assignment, solution) = load(bug.stage);
        let result = run_test(&assignment, bug.test, &ProgramSource::new(&apply(bug.diff, solution.text())));
        // An exception would only show that the diff is wrong.
        match result.failure().map(|failure| &failure.reason) {
            Some(FailureReason::Violation { guarantee, .. }) => {
                assert_ne!(guarantee, "no mistake", "{}", bug.name)
            }
            Some(FailureReason::Requirement { .. }) => {}
            other => panic!("{}: {other:?}", bug.name),
        }
    }
}

#[test]
fn each_new_stage_has_classic_bugs_and_a_lazy_solution() {
    for id in NEW_STAGES {
        let (lazy, classic): (Vec<_>, Vec<_>) =
            bugs().filter(|bug| bug.stage.id == id).partition(|bug| bug.name.starts_with("lazy"));
        assert!(!lazy.is_empty() && classic.len() >= 4, "{id}");
        let solution = load(project::find(id).unwrap()).1;
        for bug in lazy.iter().chain(&classic) {
            assert_ne!(apply(bug.diff, solution.text()), solution.text(), "{}", bug.name);
        }
    }
}
