//! The staged Raft challenge: each stage starts from the solution to the one before, and that solution does not pass it.

use lessons::{Lesson, LessonSession, StepPhase};
use run::search::failure_search::{CandidateRunGenerator, FailureSearch, SearchBudget, SearchGoal};
use run::{Playback, Run};
use sim::lab::code::Language;
use sim::{ProgramSource, Time};

fn stages() -> Vec<&'static Lesson> {
    lessons::lessons_on_learning_path("build raft")
        .into_iter()
        .filter(|lesson| !lesson.is_review_lesson())
        .collect()
}

/// Follows a lesson's recorded solution to the start of a step.
fn at(lesson: &'static Lesson, step: &str) -> (LessonSession, Playback) {
    let (mut session, mut playback) = LessonSession::begin(lesson).unwrap();
    session.skip_solution_program_tests();
    while session.step().id != step {
        session.skip_step(&mut playback);
        assert!(session.advance_to_next_step(&mut playback).unwrap());
    }
    (session, playback)
}

/// The run that a stage's search starts from, with its starter.
fn challenge(lesson: &'static Lesson) -> Run {
    let (session, playback) = at(lesson, "implement");
    session.base_run_for_testing_program(playback.run()).unwrap()
}

fn passes(lesson: &'static Lesson, program: Option<&str>) -> bool {
    let (mut run, tests) = (challenge(lesson), at(lesson, "implement").0.required_test_count().unwrap());
    if let Some(program) = program {
        run.parameters.set_code(Some(ProgramSource::new(program)));
    }
    let mut search = FailureSearch::for_challenge(&run, SearchBudget::Tests(tests));
    while !search.poll_verdict(u64::MAX) {}
    search.has_passed()
}

#[testkit::needs(deep)]
#[test]
fn the_last_stage_fails_the_known_raft_bugs() {
    let read = |name| {
        std::fs::read_to_string(format!(
            "{}/../protocols/programs/yours/tests/bugs/{name}",
            env!("CARGO_MANIFEST_DIR")
        ))
        .unwrap()
    };
    let (bugs, raft, mut tried, mut passed) = (read("bugs.txt"), read("raft.py"), 0, Vec::new());
    for bug in bugs.split("\n\n") {
        let value = |key| bug.lines().find_map(|line| line.strip_prefix(key)).unwrap().trim();
        if value("program:") == "raft" {
            let program = raft.replace(value("correct in Python:"), value("buggy in Python:"));
            passed.extend(passes(stages()[3], Some(&program)).then(|| value("bug:")));
            tried += 1;
        }
    }
    assert!(tried >= 15 && passed.is_empty(), "{passed:?} of {tried}");
}

#[test]
fn the_step_after_a_challenge_starts_from_the_challenges_own_run() {
    let (mut session, mut playback) = at(stages()[1], "implement");
    let (start, own) = (playback.run().clone(), ProgramSource::new("fn request(r) {}"));
    let mut failure = start.with_seed(99);
    failure.parameters.assign("clients=1").unwrap();
    failure.parameters.set_code(Some(own.clone()));
    playback = Playback::new(failure);
    assert!(session.advance_to_next_step(&mut playback).unwrap());
    let run = playback.run();
    assert_eq!(
        (run.seed, run.parameters.get_integer("clients"), run.parameters.code()),
        (start.seed, 3, Some(&own))
    );
}

#[test]
fn each_stage_continues_the_one_before() {
    assert_eq!(stages().len(), 4);
    for pair in stages().windows(2) {
        let step = &pair[1].steps[pair[1].step_index("implement").unwrap()];
        assert_eq!(step.step_supplying_starting_program(pair[1]), Some((pair[0].id.as_str(), "implement")));
        assert_eq!(
            challenge(pair[1]).parameters.code().map(ProgramSource::text),
            pair[0].node_program_source("model")
        );
    }
}

#[test]
fn no_stage_is_passed_by_its_starter() {
    let in_rhai = stages()
        .into_iter()
        .map(|stage| lessons::library::editions::find(&stage.id, Language::Rhai).unwrap());
    for stage in stages().into_iter().chain(testkit::every_nth_unless_deep(in_rhai, 4)) {
        assert!(!passes(stage, None), "{}", stage.id);
    }
}

#[test]
fn a_log_without_deduplication_does_not_pass() {
    let lesson = lessons::find("log-on-lin-kv").unwrap();
    let program = lesson.node_program_source("model").unwrap().replace("if entry in entries", "if False");
    let mut run = challenge(lesson);
    run.parameters.set_code(Some(ProgramSource::new(&program)));
    let (_, broken) =
        CandidateRunGenerator::new(&run, SearchGoal::AnyViolation).run_candidate(0).found.unwrap();
    assert!(broken.sentence.contains("sent once"), "{}", broken.sentence);
}

#[test]
fn the_solution_of_a_continuing_step_tests_the_learners_program() {
    let (mut session, mut playback) = at(lessons::find("available-transactions").unwrap(), "heal");
    let own = ProgramSource::new("fn request(r) {}");
    playback.set_program(Some(own.clone()));
    session.queue_solution(&mut playback);
    assert_eq!(playback.run().parameters.code(), Some(&own));
    assert!(session.is_solution_playback_in_progress());
    (1..=50).for_each(|tick| _ = session.play_until_phase_change(&mut playback, Time::millis(100 * tick)));
    assert_eq!(
        (session.phase(), session.is_solution_playback_in_progress()),
        (StepPhase::AwaitingLearnerAction, false),
        "the learner can try again"
    );
}

#[test]
fn a_demo_runs_the_learners_program_only_after_it_has_passed() {
    let (mut session, mut playback) = at(lessons::find("no-id-twice").unwrap(), "mend");
    assert!(playback.run().commands.is_empty() && session.scene(&playback).is_none());

    let program = ProgramSource::new("fn request(r) { reply(r, #{ id: `${r.src}-${r.msg_id}` }); }");
    playback.set_program(Some(program.clone()));
    let tested = session.base_run_for_testing_program(playback.run());
    playback.record_violation_free_runs(&playback.parameters().clone(), 10);
    session.update_phase(&playback);
    session.return_to_run_of_scene(&mut playback);

    assert_eq!(session.scene(&playback).unwrap().marks.len(), 2);
    assert_eq!(playback.parameters().code(), Some(&program));
    assert_eq!(playback.violation_free_search_run_count(), 10);
    assert_eq!(session.base_run_for_testing_program(playback.run()), tested);
}

#[test]
fn only_a_challenge_can_have_a_demo() {
    let text = "---\ntitle: T\nlab: yours\n---\n## A {#a}\nuntil: up(n1)\ndemo: wait 1s\n";
    assert!(Lesson::parse("demo.md", text).unwrap_err().reason.contains("survived()"));
}
