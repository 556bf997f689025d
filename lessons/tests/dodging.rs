//! A pass is earned: programs that dodge the task fail the built-in challenges and the manual's assignments.

use lessons::assignment::Grader;
use lessons::check::warnings::trivial_program_warnings;
use lessons::{Assignment, LessonSession};
use run::Run;
use run::search::failure_search::{FailureSearch, SearchBudget};
use sim::{ProgramSource, RunPosition};
use testkit::{every_nth_unless_deep, pick_by_test_depth};

/// The run that a built-in lesson's challenge tests if the learner's run has no program, and the number of tests.
fn challenge(id: &str) -> (Run, u64) {
    let (mut session, mut playback) = LessonSession::begin(lessons::find(id).unwrap()).unwrap();
    session.skip_solution_program_tests();
    loop {
        let mut empty = playback.run().clone();
        empty.parameters.set_code(None);
        if let Some(run) = session.base_run_for_testing_program(&empty) {
            return (run, session.required_test_count().unwrap());
        }
        session.skip_step(&mut playback);
        assert!(session.advance_to_next_step(&mut playback).unwrap(), "{id} has no challenge");
    }
}

fn fails_challenge(run: &Run, tests: u64) -> bool {
    let mut search = FailureSearch::for_challenge(run, SearchBudget::Tests(tests));
    while !search.poll_verdict(u64::MAX) {}
    !search.has_passed()
}

fn with_program(run: &Run, program: Option<ProgramSource>) -> Run {
    let mut run = run.clone();
    run.parameters.set_code(program);
    run
}

#[test]
fn trivial_programs_fail_the_replication_challenges() {
    let ids = [
        "one-leader",
        "more-than-half",
        "tell-everybody",
        "count-once",
        "build-raft-election",
        "build-raft-log",
        "build-raft-persistence",
        "build-raft-store",
    ];
    for id in every_nth_unless_deep(ids, ids.len()) {
        let (run, tests) = challenge(id);
        assert!(run.parameters.code().is_some(), "{id} would test the built-in solution");
        let programs = run.lab().trivial_programs(&run.parameters);
        assert!(programs.len() >= 3, "{id}");
        for program in programs {
            assert!(
                fails_challenge(&with_program(&run, Some(program.source)), tests),
                "{id}: one that {}",
                program.what
            );
        }
    }
}

#[test]
fn the_case_studies_bugs_fail_their_challenges() {
    for id in every_nth_unless_deep(["real-raft-rs-votes", "real-foca", "real-yrs"], 3) {
        let (run, tests) = challenge(id);
        assert!(run.parameters.code().is_some() && fails_challenge(&run, tests), "{id}");
    }
}

#[test]
fn plausible_wrong_answers_fail_the_textbook_exercises() {
    let answers = [
        (
            "optimistic-concurrency",
            "for committed in self.commits[start:]",
            "for committed in self.commits[start:] if writes else []",
        ),
        ("reliable-broadcast", r#"not pothole("no_relay")"#, r#"m["id"].startswith(m["src"])"#),
        (
            "three-phase-commit",
            r#"or "precommitted" in states"#,
            r#"or all(s == "precommitted" for s in states)"#,
        ),
    ];
    for (id, right, wrong) in every_nth_unless_deep(answers, 3) {
        let (run, tests) = challenge(id);
        let solution = run.lab().code(&run.parameters).unwrap();
        let run = with_program(&run, Some(ProgramSource::new(&solution.replacen(right, wrong, 1))));
        assert_eq!(
            run::search::failure_search::run_until_violation(
                &run,
                run::search::failure_search::SearchGoal::AnyViolation
            )
            .0,
            None
        );
        assert!(fails_challenge(&run, tests), "{id}");
    }
}

/// The manual's programming assignments: echo, the replicated store and the election.
fn examples() -> [Assignment; 3] {
    let page = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../web/manual/assignments.md"))
        .unwrap();
    let blocks = page.split("~~~exercise\n").skip(1);
    let parse = |block: &str| Assignment::parse("example.md", block.split_once("~~~\n").unwrap().0).unwrap();
    blocks.map(parse).collect::<Vec<_>>().try_into().unwrap()
}

fn starting_run(assignment: &Assignment) -> &Run {
    &assignment.given.as_ref().unwrap().run
}

fn passes(assignment: &Assignment, run: &Run) -> bool {
    Grader::new(assignment, run, RunPosition::START).grade_to_completion().done.unwrap()
}

#[test]
fn the_manuals_assignments_need_a_real_program() {
    for assignment in every_nth_unless_deep(examples(), 2) {
        let start = starting_run(&assignment);
        let [rhai, python] = ["rhai", "python"].map(|language| {
            let mut parameters = start.parameters.clone();
            parameters.set("language", language).unwrap();
            with_program(start, start.lab().code(&parameters).map(ProgramSource::new))
        });
        for run in [start.clone(), with_program(start, None), rhai, python] {
            assert!(!passes(&assignment, &run), "{}", assignment.title);
        }
        assert_eq!(trivial_program_warnings(&assignment), [""; 0], "{}", assignment.title);
    }
}

#[test]
fn correct_programs_pass_the_manuals_assignments() {
    let [_, store, election] = examples();
    let election_source = starting_run(&election).lab().code(&starting_run(&election).parameters).unwrap();
    let raft = lessons::find("build-raft-store").unwrap().node_program_source("model").unwrap();
    for (mut assignment, program) in every_nth_unless_deep([(election, election_source), (store, raft)], 2) {
        assignment.survives = pick_by_test_depth(2, assignment.survives);
        let program = ProgramSource::new(&format!("# A student's copy.\n{program}"));
        let run = with_program(starting_run(&assignment), Some(program));
        assert!(passes(&assignment, &run), "{}", assignment.title);
    }
}

fn store_assignment(settings: &str, lines: &str) -> Assignment {
    let text = format!(
        "---\ntitle: Store\nlab: yours workload=lin-kv {settings}\nfor: 10s\n{lines}\n---\nReplicate.\n"
    );
    Assignment::parse("store.md", &text).unwrap()
}

#[test]
fn a_teacher_is_warned_of_each_trivial_program_that_passes() {
    let warnings = |settings| trivial_program_warnings(&store_assignment(settings, "survives: 1"));
    let lax = warnings("nodes=3");
    assert!(lax.len() == 2 && lax[0].contains("only copy") && lax[1].contains("services=off"), "{lax:?}");
    // One run is too few to lose every node, so this also shows that grading runs all the fault scripts.
    assert_eq!(warnings("nodes=3 survive_node_loss=on fault_model=no-duplicates"), lax[1..]);
}

#[test]
fn a_student_cannot_relax_the_requirements() {
    let assignment = store_assignment("majority_progress=on", "survives: 1\nchange: settings");
    let start = starting_run(&assignment);
    let single_copy = format!("// Mine.\n{}", start.lab().code(&start.parameters).unwrap());
    let mut run = with_program(start, Some(ProgramSource::new(&single_copy)));
    run.parameters.assign("majority_progress=off").unwrap();
    let grade = Grader::new(&assignment, &run, RunPosition::START).grade_to_completion();
    assert!(grade.done == Some(false) && grade.why[0].contains("majority_progress"), "{grade:?}");
}
