//! Checks that the built-in test budgets are large enough to reject repairs that only hide the symptom, and that the tests
//! accept correct repairs other than the solution.

use std::collections::BTreeSet;

use lessons::Assignment;
use lessons::assignment::Grader;
use lessons::assignment::practice::built_in_text;
use run::failure_search::{SearchGoal, run_until_violation};
use sim::{ProgramSource, RunPosition};
use tests::store::{bundle, read};

const WRONG: &str = include_str!("wrong_repairs.txt");
const CORRECT: &str = include_str!("correct_repairs.txt");

struct Repair {
    problem: &'static str,
    name: &'static str,
    diff: &'static str,
}

impl Repair {
    fn passes(&self) -> bool {
        let problem = Assignment::parse("problem.md", built_in_text(self.problem).unwrap()).unwrap();
        let program = problem.given.as_ref().unwrap().run.parameters.code().unwrap().text();
        passes(&problem, &apply(self.diff, program))
    }
}

fn repairs(list: &'static str) -> impl Iterator<Item = Repair> {
    list.split("\n== ").skip(1).map(|entry| {
        let (header, diff) = entry.split_once('\n').unwrap();
        let (problem, name) = header.split_once(':').unwrap().0.split_once(' ').unwrap();
        Repair { problem, name, diff }
    })
}

pub(crate) fn apply(diff: &str, program: &str) -> String {
    diff.split("@@\n").fold(program.to_owned(), |program, hunk| {
        let [old, new] = ['+', '-'].map(|omitted| {
            let lines = hunk.lines().filter(|line| !line.starts_with(omitted));
            String::from_iter(lines.flat_map(|line| [line.get(1..).unwrap_or_default(), "\n"]))
        });
        assert_eq!(program.matches(&old).count(), 1, "{hunk}");
        program.replace(&old, &new)
    })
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
    repairs.retain(Repair::passes);
    assert_eq!(Vec::from_iter(repairs.iter().map(|repair| repair.name)), [""; 0]);
}

#[test]
fn a_correct_repair_passes_its_problem() {
    let sample = ["outranks-peers"];
    let mut repairs =
        testkit::sample_unless_deep(repairs(CORRECT), &sample, |repair, name| repair.name == name);
    repairs.retain(|repair| !repair.passes());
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
