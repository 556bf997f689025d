//! Questions that are answered by pointing: how their candidates are parsed, resolved and checked.

use lessons::session::LearnerAnswer;
use lessons::{Lesson, LessonSession, check};

const SCENE: &str = "scene: messages n1..n3 only=prepare,accept";
const PREDICT_LINE: usize = 10;
const FIRST: &str = "sent(n1, n2, prepare)";
const SECOND: &str = "sent(n1, n2, accept)";
const SECOND_LINE: usize = 13;
const LESSON: &str = "---
title: T
lab: paxos seed=1 nodes=3 load=off heartbeat=60s
---
## One {#one}
n1 proposes.
scene: messages n1..n3 only=prepare,accept
first: wait 50ms; put c1 list=bike to n1
play: answered(c1, bike)
predict: Which message is sent again for the book?
- The Prepare (@ sent(n1, n2, prepare)) | if not sent(n1, n3, accept)
  No.
- The Accept (@ sent(n1, n2, accept)) | if sent(n1, n3, accept)
  Yes.
- Neither | if not answered(c1, book)
  No.
do: put c1 list=book to n1
until: answered(c1, book)
";

/// Asserts that the lesson, with `from` replaced by `to`, has a problem that is on `line` and mentions `word`.
#[track_caller]
fn assert_rejected(from: &str, to: &str, line: usize, word: &str) {
    let problems = match Lesson::parse("t.md", &LESSON.replacen(from, to, 1)) {
        Ok(lesson) => {
            let wrong = check::check_lesson(lesson).problems;
            Vec::from_iter(wrong.into_iter().map(|problem| (problem.line, problem.reason)))
        }
        Err(error) => vec![(error.line, error.reason)],
    };
    assert!(problems.iter().any(|(at, reason)| *at == line && reason.contains(word)), "{to}: {problems:?}");
}

#[test]
fn a_target_is_no_part_of_its_choice_unless_the_lesson_has_no_scene() {
    let first_choice = |text: &str| {
        Lesson::parse("t.md", text).unwrap().steps[0].predict.as_ref().unwrap().choices[0].text.clone()
    };
    assert_eq!(first_choice(LESSON), "The Prepare");
    assert_eq!(first_choice(&LESSON.replace(SCENE, "")), format!("The Prepare (@ {FIRST})"));
    assert_eq!(check::check_lesson(Lesson::parse("t.md", LESSON).unwrap()).problems, []);
}

#[test]
fn candidates_appear_with_the_question_and_stay_what_they_were() {
    let (mut session, mut playback) = LessonSession::begin(Lesson::parse("t.md", LESSON).unwrap()).unwrap();
    assert_eq!(session.scene(&playback).unwrap().candidates, None);

    session.play_until_learner_must_act(&mut playback).unwrap();
    let asked = session.scene(&playback).unwrap().candidates.unwrap();
    assert!(
        asked.targets.iter().map(|(choice, target)| (*choice, target.messages.len())).eq([(0, 1), (1, 1)])
    );

    // The solution sends a later Accept, which the target would otherwise match.
    session.record_answer(LearnerAnswer::Choice(1));
    session.apply_recorded_step_solution(&mut playback).unwrap();
    assert_eq!(session.scene(&playback).unwrap().candidates, Some(asked));
    assert_eq!(session.answer_feedback(&playback).unwrap().right, Some(true));
}

#[test]
fn a_candidate_must_be_in_the_scene_when_the_question_is_asked() {
    for target in ["node(c1)", "sent(n2, n1, promise)", "answered(c1, book)", "item(bike)"] {
        assert_rejected(SECOND, target, SECOND_LINE, "is not in the scene");
    }
    let without_figure = LESSON.replace(SCENE, "scene: workbench");
    assert_rejected(LESSON, &without_figure, PREDICT_LINE, "no figure");
}

#[test]
fn candidates_must_not_overlap_or_stand_out() {
    assert_rejected(SECOND, "received(n1, n2, prepare)", SECOND_LINE, "overlap");
    assert_rejected(&format!("(@ {FIRST})"), "", PREDICT_LINE, "only one choice");
    assert_rejected("n1 proposes.", &format!("n1 [proposes](@ {SECOND})."), SECOND_LINE, "singles out");
}

#[test]
fn a_malformed_target_is_rejected() {
    assert_rejected(SECOND, "snet(n1)", SECOND_LINE, "sent");
    assert_rejected(SECOND, "node(n1) | a label", SECOND_LINE, "label");
    assert_rejected("- The Accept ", "- ", SECOND_LINE, "after its text");
}
