//! The built-in lessons: every step has its picture, and every lesson can be finished with the controls on screen.

mod detours;
mod disturbances;
mod learner;

use lessons::format::file::StepAction;
use lessons::scene::Passage;
use lessons::{Lesson, LessonHandle, LessonStep};

use super::*;
use learner::Learner;

/// The lessons that quick tests check. They are named because some lessons take ten times as long as others.
const QUICK_SAMPLE: &[&str] =
    &["lost-write", "one-then-two", "ask-the-tail", "two-phase-locking", "first-program"];

/// The lessons that a test checks: those that an author has chosen, or else all of them or a sample.
fn sample() -> Vec<&'static Lesson> {
    let has_id = |lesson: &&Lesson, id: &str| lesson.id == id;
    chosen_lessons().unwrap_or_else(|| testkit::sample_unless_deep(lessons::all(), QUICK_SAMPLE, has_id))
}

/// Whether the learner solves the step in the debugger.
fn is_debugging(step: &LessonStep) -> bool {
    step.show.iter().any(|part| part == "debugger")
}

/// Whether the step needs the editor or the debugger, which a scene would hide.
fn needs_workbench(step: &LessonStep) -> bool {
    let tests_program = step.solution.iter().any(|action| matches!(action, StepAction::Search(_)));
    step.is_programming_exercise() || tests_program || is_debugging(step)
}

/// What a completed step lacks: a scene for what it ran, or a mark in its explanation.
fn missing_direction(lesson: LessonHandle, index: usize) -> Option<&'static str> {
    let step = &lesson.steps[index];
    let has_run = step.play.is_some() || !step.solution.is_empty();
    if !has_run || needs_workbench(step) {
        return None;
    }

    let state = scenes::at_step(lesson.clone(), index, true);
    let phrases = state.lesson.as_ref().unwrap().session().marked_phrases(&state.playback);
    match state.scene() {
        None => Some("a scene"),
        Some(_) if phrases.iter().all(|phrase| matches!(phrase.passage, Passage::Intro(_))) => Some("a mark"),
        Some(_) => None,
    }
}

#[test]
fn every_step_that_runs_something_has_a_scene_and_a_mark() {
    let mut wrong = Vec::new();
    for lesson in sample() {
        for (index, step) in lesson.steps.iter().enumerate() {
            let missing = missing_direction(lesson.into(), index);
            wrong.extend(missing.map(|what| format!("{}~{} needs {what}", lesson.id, step.id)));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_step_without_a_scene_or_a_mark_is_noticed() {
    let missing = |scene: &str, then: &str| {
        let step = format!(
            "## Crash {{#crash}}\nCrash n1.\n{scene}first: wait 1s\ndo: crash n1\nbutton: Crash\nuntil: down(n1)\n"
        );
        let text = format!("---\ntitle: T\nlab: raft load=off\n---\n{step}waiting: a crash\nthen: {then}\n");
        missing_direction(Lesson::parse("crash", &text).unwrap().into(), 0)
    };

    assert_eq!(missing("", "n1 is down."), Some("a scene"));
    assert_eq!(missing("scene: cluster\n", "n1 is down."), Some("a mark"));
    assert_eq!(missing("scene: cluster\n", "[n1](@ node(n1)) is down."), None);
}

/// Finishes the sampled lessons whose position has this remainder modulo 2, so that two tests share the work.
fn finish_half(remainder: usize) {
    let lessons = sample().into_iter().skip(remainder).step_by(2);
    let finish = |lesson: &Lesson| Learner::begin(lesson).finish().err();
    let failures = Vec::from_iter(lessons.filter_map(finish));
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn odd_lessons_are_finished_with_the_controls_on_screen() {
    finish_half(0);
}

#[test]
fn even_lessons_are_finished_with_the_controls_on_screen() {
    finish_half(1);
}
