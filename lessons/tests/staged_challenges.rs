//! The staged Raft challenge: each stage starts from the solution to the one before, and that solution does not pass it.

use lessons::{Lesson, LessonSession, StepPhase};
use run::failure_search::{CandidateRunGenerator, SearchGoal};
use run::{Playback, Run};
use sim::code::Language;
use sim::{ProgramSource, Time};

/// The number of runs that a stage's program must survive.
const RUNS: u64 = 100;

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
    let in_rhai =
        stages().into_iter().map(|stage| lessons::editions::find(&stage.id, Language::Rhai).unwrap());
    for stage in stages().into_iter().chain(testkit::every_nth_unless_deep(in_rhai, 4)) {
        let hunt = CandidateRunGenerator::new(&challenge(stage), SearchGoal::AnyViolation);
        let failure = (0..RUNS).find(|number| hunt.run_candidate(*number).found.is_some());
        assert!(failure.is_some(), "{}", stage.id);
        println!("{}: the starter fails in run {failure:?}", stage.id);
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
