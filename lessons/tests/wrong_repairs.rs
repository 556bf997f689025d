//! Checks that the built-in test budgets are large enough to reject repairs that only hide the symptom, and that the tests
//! accept correct repairs other than the solution.

use std::collections::BTreeSet;

use lessons::Assignment;
use lessons::assignment::Grader;
use run::search::failure_search::{SearchGoal, run_until_violation};
use sim::{ProgramSource, RunPosition};
use tests::store::{bundle, read};

use crate::repairs::{Repair, WRONG, apply, repairs};

const CORRECT: &str = include_str!("correct_repairs.txt");

fn passes_its_problem(repair: &Repair) -> bool {
    passes(&repair.assignment(), &repair.program())
}

/// Returns whether `program` passes the assignment. Panics if it fails even without injected faults.
fn passes(assignment: &Assignment, program: &str) -> bool {
    let mut run = assignment.given.as_ref().unwrap().run.clone();
    run.parameters.set_code(Some(ProgramSource::new(program)));
    let mut calm = run.clone();
    calm.commands.clear();
    assert_eq!(run_until_violation(&calm, SearchGoal::AnyViolation).0, None, "{program}");
    Grader::new(assignment, &run, RunPosition::START).grade_to_completion().done.unwrap()
}

#[test]
fn a_wrong_repair_fails_its_problem() {
    let sample =
        ["mutex-from-clock", "resend-twenty-times", "saves-twice", "scans-once-per-node", "writes-back-once"];
    let mut repairs =
        testkit::sample_unless_deep(repairs(WRONG), &sample, |repair, name| repair.name == name);
    repairs.retain(passes_its_problem);
    assert_eq!(Vec::from_iter(repairs.iter().map(|repair| repair.name)), [""; 0]);
}

#[test]
fn a_correct_repair_passes_its_problem() {
    let sample = ["outranks-peers"];
    let mut repairs =
        testkit::sample_unless_deep(repairs(CORRECT), &sample, |repair, name| repair.name == name);
    repairs.retain(|repair| !passes_its_problem(repair));
    assert_eq!(Vec::from_iter(repairs.iter().map(|repair| repair.name)), [""; 0]);
}

#[test]
fn every_problem_with_a_wrong_repair_has_a_correct_one() {
    let problems = |list| BTreeSet::from_iter(repairs(list).map(|repair| repair.problem));
    assert_eq!(problems(WRONG), problems(CORRECT));
}

#[testkit::needs(deep)]
#[test]
fn a_store_that_installs_a_stale_snapshot_fails_and_the_correct_one_passes() {
    let mut assignment = Assignment::parse("kv.md", &read("kv.md")).unwrap();
    assignment.survives = 10;
    let store = bundle("kv");
    let patch = read("bugs/stale-snapshot.patch");
    assert!(!passes(&assignment, &apply(patch.rsplit_once("@@\n").unwrap().1, &store)));
    assert!(passes(&assignment, &store));
}
