//! A step's `controls:`, `goal:` and `missed:` lines: what they offer, how they pace the run, and what `lesson check` rejects.

use lessons::task::{Availability, Control, Offer};
use lessons::{Lesson, LessonSession, StepPhase, StepPhaseChange, check};
use run::Playback;

const DO_LINE: usize = 8;
const CONTROLS_LINE: usize = 11;
const MISSED_LINE: usize = 12;
const CONTROLS: &str = "crash {n1..n3}; Buy {} at {} | put c1 list={bike, a book: book} to {n1, n3}";
const LESSON: &str = "---
title: T
lab: paxos seed=1 nodes=3 load=off heartbeat=60s
---
## One {#one}
Text.
first: wait 50ms
do: crash n1; put c1 list=book to n3
until: down(n1) and answered(c1, book)
goal: Buy the book without n1.
controls: crash {n1..n3}; Buy {} at {} | put c1 list={bike, a book: book} to {n1, n3}
missed: answered(c1, bike) | You bought the bike.
";

fn begin(text: &str) -> (LessonSession, Playback) {
    LessonSession::begin(Lesson::parse("t.md", text).unwrap()).unwrap()
}

fn offers(session: &LessonSession, playback: &Playback) -> Vec<Offer> {
    session.task(playback).controls.into_iter().flat_map(Control::all_offers).collect()
}

fn offer(session: &LessonSession, playback: &Playback, name: &str) -> Offer {
    let all = offers(session, playback);
    all.iter().find(|offer| offer.name == name).unwrap_or_else(|| panic!("no “{name}” in {all:?}")).clone()
}

/// Presses a control, and plays for as long as the window would.
fn press(session: &mut LessonSession, playback: &mut Playback, name: &str) -> Option<StepPhaseChange> {
    session.press_control(&offer(session, playback, name).actions, playback).unwrap();
    let end = playback.run().end;
    session.is_control_in_progress().then(|| session.play_until_phase_change(playback, end)).flatten()
}

/// Asserts that the lesson, with `from` replaced by `to`, has a problem on `line` that mentions `words`.
#[track_caller]
fn assert_rejected(from: &str, to: &str, line: usize, words: &str) {
    assert!(LESSON.contains(from));
    let problems: Vec<(usize, String)> = match Lesson::parse("t.md", &LESSON.replace(from, to)) {
        Err(error) => vec![(error.line, error.reason)],
        Ok(lesson) => {
            check::check_lesson(lesson).problems.into_iter().map(|wrong| (wrong.line, wrong.reason)).collect()
        }
    };
    assert!(problems.iter().any(|(at, reason)| *at == line && reason.contains(words)), "{problems:?}");
}

#[test]
fn choices_multiply_and_waiting_is_always_offered() {
    let (session, playback) = begin(LESSON);
    let names = Vec::from_iter(offers(&session, &playback).into_iter().map(|offer| offer.name));
    assert_eq!(
        names.join(", "),
        "Crash n1, Crash n2, Crash n3, Buy bike at n1, Buy bike at n3, Buy a book at n1, Buy a book at n3, Wait 1 s"
    );
    assert_eq!(check::check_lesson(session.lesson().clone()).problems, []);
}

#[test]
fn an_active_fault_offers_its_repair() {
    for (command, name, repair) in [
        ("crash n1", "Crash n1", "Restart n1"),
        ("pause n1", "Pause n1", "Resume n1"),
        ("hold n1→n2", "Hold n1→n2", "Release n1→n2"),
        ("partition n1 | n2 n3", "Partition n1 | n2 n3", "Reconnect n1 | n2 n3"),
    ] {
        let (mut session, mut playback) = begin(&LESSON.replace(CONTROLS, command));
        press(&mut session, &mut playback, name);
        assert_eq!(offer(&session, &playback, name).availability, Availability::InEffect);
        press(&mut session, &mut playback, repair);
        assert_eq!(offer(&session, &playback, name).availability, Availability::Ready);
    }
}

#[test]
fn a_control_that_would_do_nothing_says_why() {
    let controls = "restart n1; resume n1; release; reconnect; heal; deliver n1→n2; set nodes=3";
    let (session, playback) = begin(&LESSON.replace(CONTROLS, controls));
    let reasons = offers(&session, &playback).into_iter().map(|offer| match offer.availability {
        Availability::Blocked(reason) => reason,
        other => format!("{other:?}"),
    });
    assert_eq!(
        Vec::from_iter(reasons),
        [
            "n1 is already running",
            "n1 is not paused",
            "no messages are being held",
            "there is no partition",
            "there is no fault to heal",
            "no such message is in flight",
            "InEffect",
            "Ready"
        ]
    );
}

#[test]
fn the_run_plays_after_a_request_and_then_waits() {
    let (mut session, mut playback) = begin(LESSON);
    assert_eq!(press(&mut session, &mut playback, "Crash n2"), None);
    assert_eq!(session.task(&playback).miss, None);

    assert_eq!(press(&mut session, &mut playback, "Buy bike at n1"), Some(StepPhaseChange::AwaitingLearner));
    assert_eq!(session.task(&playback).miss.as_deref(), Some("You bought the bike."));

    session.restart_step(&mut playback);
    press(&mut session, &mut playback, "Crash n1");
    press(&mut session, &mut playback, "Buy a book at n3");
    assert_eq!(session.phase(), StepPhase::Done);
}

#[test]
fn a_joined_control_waits_between_its_commands() {
    let joined = "Go | put c1 list=book to n3 & until answered(c1, book) & wait 300ms & crash n1";
    let (mut session, mut playback) = begin(&LESSON.replace(CONTROLS, joined));
    press(&mut session, &mut playback, "Go");
    session.update_phase(&playback);
    assert_eq!(session.phase(), StepPhase::Done);

    let times = Vec::from_iter(playback.run().commands.iter().map(|timed| timed.at.at));
    assert!(times[1].since(times[0]) > sim::Span::millis(300), "{times:?}");
}

#[test]
fn a_wrong_control_is_rejected_with_its_line() {
    for (control, words) in [
        ("", "needs a command"),
        ("Label |", "needs a command"),
        ("crash {n1, n2", "braces"),
        ("crash n1}", "braces"),
        ("crash {n1,,n2}", "empty choice"),
        ("crash {n3..n1}", "not a range"),
        ("crash {n1..n9}", "more than 7"),
        ("put {c1} {a}={b} to {n1}", "at most 3"),
        ("Crash {} {} | crash {n1, n2}", "more {}"),
        ("back #one", "but not “back #one”"),
        ("crash {n1, n4}", "no node n4"),
        ("fire n1 nonsense", "nonsense"),
        ("set nonsense=1", "nonsense"),
        ("Go | crash n1 & until down(n9)", "n9"),
    ] {
        assert_rejected(CONTROLS, control, CONTROLS_LINE, words);
    }
    assert_rejected("controls:", "control:", CONTROLS_LINE, "did you mean “controls:”");
}

#[test]
fn wrong_goals_and_misses_are_rejected() {
    assert_rejected(" Buy the book without n1.", "", CONTROLS_LINE - 1, "needs a sentence");
    assert_rejected("missed:", "goal:", MISSED_LINE, "only one");
    assert_rejected(" | You bought the bike.", "", MISSED_LINE, "a condition and a reason");
    assert_rejected("answered(c1, bike)", "down(n9)", MISSED_LINE, "n9");
    assert_rejected("answered(c1, bike)", "down(n1)", MISSED_LINE, "on the way to the goal");
    assert_rejected("until:", "button: Go\nuntil:", 5, "cannot have “button:”");
}

#[test]
fn the_solution_must_be_possible_with_the_controls() {
    assert_rejected("{n1..n3}", "{n2, n3}", DO_LINE, "needs “crash n1”, which no control or figure offers");
    // A second request has to wait for the first one's response, which a crashed node never sends.
    let stuck = "put c1 list=bike to n1; put c1 list=book to n3";
    let lesson = LESSON.replace("heartbeat=60s", "heartbeat=60s timeout=5s");
    let wrong =
        check::check_lesson(Lesson::parse("t.md", &lesson.replace("put c1 list=book to n3", stuck)).unwrap());
    assert!(wrong.problems.iter().any(|wrong| wrong.reason.contains("c1 is still waiting")), "{wrong:?}");
    // With the controls, the request is answered before the learner can crash the node.
    assert_rejected(
        "do: crash n1; put c1 list=book to n3\nuntil: down(n1) and answered(c1, book)",
        "do: put c1 list=book to n3; crash n1\nuntil: answered(c1, book) > did(crash, n1) and down(n1)",
        DO_LINE,
        "Join actions",
    );
}

#[test]
fn a_board_offers_only_its_own_moves() {
    let with_board = |options: &str| {
        let text = LESSON
            .replace(
                "first: wait 50ms",
                &format!("scene: moves n1..n3 {options}\nfirst: wait 50ms; moves on"),
            )
            .replace("; put c1 list=book to n3\nuntil: down(n1) and answered(c1, book)", "\nuntil: down(n1)")
            .replace(CONTROLS, "pause n2");
        check::check_lesson(Lesson::parse("t.md", &text).unwrap()).problems
    };
    assert_eq!(with_board("offer=crash"), []);
    assert!(with_board("offer=deliver")[0].reason.contains("needs “crash n1”"));
}

#[test]
fn prose_that_begins_with_a_new_keyword_is_still_prose() {
    for prose in ["controls: the buttons are on the left.", "goal: to learn.", "missed: nothing | at all"] {
        let lesson = Lesson::parse("t.md", &LESSON.replace("Text.", prose)).unwrap();
        assert_eq!(lesson.steps[0].prose[0].plain_text(), prose);
    }
}

#[test]
fn a_sentence_that_parses_as_a_lab_s_command_stays_prose() {
    for sentence in ["controls: only n1 can write", "controls: the leader has {1} vote"] {
        let text = format!(
            "---\ntitle: T\nlab: raft\n---\n## One {{#one}}\n{sentence}\ndo: crash n1\nbutton: Crash n1\nuntil: down(n1)\nthen: Done.\n"
        );
        let lesson = lessons::Lesson::parse("t.md", &text).unwrap();
        assert!(!lesson.steps[0].has_controls(), "{sentence}");
        assert_eq!(lesson.steps[0].prose.len(), 1, "{sentence}");
    }
}
