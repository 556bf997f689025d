//! Exercise steps, "Going further" notes and proofs in a lesson file.

use lessons::library::step_references;
use lessons::{Lesson, LessonSession, StepPhase, check};

const LESSON: &str = "---
title: T
lab: raft 2 seed=1 nodes=3 load=off
---
## One {#one}
exercise: vector seed=3
## Two {#two}
exercise: cut
### Going further: More {#more #tea}
One
paragraph.

Another.
### Proof: Durability {#proof}
1. A majority has the entry.
   unless: ack_before_majority=on
   run: wait 20ms; fire n1 election; until leads(n1); partition n1 | n2 n3;
     put c1 list=tea to n1
   fails: answered(c1, tea)
   then: It is acknowledged too early.
2. So it survives.
";

fn problems(text: &str) -> String {
    match Lesson::parse("t.md", text) {
        Ok(lesson) => {
            check::check_lesson(lesson).problems.iter().map(|it| format!("{}: {it}", it.line)).collect()
        }
        Err(error) => format!("{}: {}", error.line, error.reason),
    }
}

#[test]
fn a_note_is_not_a_step_but_references_to_it_resolve() {
    let lesson = Lesson::parse("t.md", LESSON).unwrap();
    assert_eq!((lesson.steps.len(), lesson.note("tea").unwrap().1.blocks.len()), (2, 2));
    assert_eq!(step_references::resolve_step_index(&lesson, Some("more"), 0), 1);
    // “tea” used to be this lesson's second step.
    let moved =
        Lesson::parse("lost-write", &LESSON.replace("## One {#one}\nexercise: vector seed=3\n", "")).unwrap();
    assert_eq!(step_references::resolve_step_index(&moved, None, 1), 0);
    assert_eq!(Lesson::parse("t.md", &LESSON.replace('\n', " \r\n")).unwrap(), lesson);
}

#[test]
fn an_exercise_waits_for_the_learner_and_can_be_skipped() {
    let (mut session, mut playback) = LessonSession::begin(Lesson::parse("t.md", LESSON).unwrap()).unwrap();
    assert_eq!(session.step().exercise().unwrap().to_string(), "vector seed=3");
    assert_eq!(session.play_until_phase_change(&mut playback, sim::Time::millis(100)), None);
    assert!(session.ui_elements_revealed_so_far().is_empty());
    session.skip_step(&mut playback);
    assert_eq!(session.phase(), StepPhase::Done);
}

#[test]
fn the_text_of_an_ordinary_step_may_look_like_an_exercise_or_a_note() {
    for text in ["Exercise: crash n1.", "exercise: cut the link", "### Proof"] {
        assert_eq!(problems(&LESSON.replace("exercise: cut", &format!("{text}\nuntil: up(n1)"))), "");
    }
}

#[test]
fn a_proof_can_assume_that_an_action_does_not_happen() {
    let text = LESSON.replace("ack_before_majority=on", "partition n1 | n2 n3");
    assert_eq!(problems(&text.replace("answered(c1, tea)", "leads(n2 n3)")), "");
}

#[test]
fn false_claims_and_malformed_lines_are_reported() {
    assert_eq!(problems(LESSON), "");
    for (from, to, line, reason) in [
        ("ack_before_majority=on", "no_sessions=on", 16, "never becomes true"),
        (" partition n1 | n2 n3;", "", 16, "even without"),
        ("ack_before_majority=on", "ack_before_majorty=on", 16, "ack_before_majority"),
        ("ack_before_majority=on", "crash n2", 16, "one of the actions"),
        ("until leads(n1)", "until down(n1)", 16, "is not met"),
        ("answered(c1, tea)", "broken(banana)", 16, "banana"),
        ("wait 20ms", "wait soon", 17, "soon"),
        ("fails:", "fail:", 15, "in this order"),
        ("#more", "#one", 9, "already has"),
        ("Going further", "Proof", 9, "numbered step"),
        ("Going further", "Aside", 9, "expected"),
        ("Another.", "predict: Why?", 13, "instruction"),
        ("Another.", "[1 s](= now)", 13, "cannot quote"),
        ("Another.", &"word ".repeat(199), 9, "201 words"),
        ("vector", "vectr", 6, "vector"),
        ("seed=3", "3", 6, "seed=7"),
        ("seed=3", "\nuntil: up(n1)", 5, "only"),
    ] {
        let found = problems(&LESSON.replace(from, to));
        assert!(found.starts_with(&format!("{line}: ")) && found.contains(reason), "{to}: {found}");
    }
}
