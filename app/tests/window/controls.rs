//! Steps that the learner solves by hand: their controls, their success, and the forms of steps that have no controls.

use egui_kittest::kittest::NodeT;
use lessons::{Lesson, LessonHandle};

use super::*;

/// A step of the kind that was written before there were controls.
const PLAIN_STEP: &str = "---
title: T
lab: paxos seed=1 nodes=3 load=off heartbeat=60s
---
## Buy {#buy}
Buy the book.
show: inspector
first: wait 50ms
do: put c2 list=book to n3
until: answered(c2, book)
waiting: the book to be bought
";

fn window_at(size: Vec2, lesson: LessonHandle, id: &str) -> Harness<'static, App> {
    let step = lesson.step_index(id).unwrap();
    let mut window = harness(size, scenes::at_step(lesson, step, false));
    pass(&mut window, 4);
    window
}

fn built_in(size: Vec2, lesson: &str, step: &str) -> Harness<'static, App> {
    window_at(size, lessons::find(lesson).unwrap().into(), step)
}

/// Clicks a button, and lets the run play until it pauses by itself.
fn tap(window: &mut Harness<'_, App>, label: &str) {
    let is_button = |node: &egui_kittest::Node<'_>| node.accesskit_node().role() == Role::Button;
    let button = window.get_all_by_label_contains(label).find(is_button).expect(label);
    // The board scrolls, so a message may be out of sight.
    if label.starts_with("Deliver") {
        button.click_accesskit()
    } else {
        button.click()
    }
    pass(window, 4);
    for _ in 0..2_000 {
        if !window.state().state().pace.is_playing() {
            return pass(window, 3);
        }
        pass(window, 1);
    }
    panic!("the run plays on after “{label}”");
}

/// Completes a step on a laptop and on a phone, by pressing the buttons with these names.
fn assert_won(lesson: &str, step: &str, presses: &[&str]) {
    for size in [LAPTOP, PHONE] {
        let mut window = built_in(size, lesson, step);
        for label in presses {
            assert!(!is_done(&window), "done before “{label}”");
            assert!(window.state().scene_rect().is_some_and(|figure| figure.height() > 200.0));
            let commands = window.state().state().playback.run().commands.len();
            tap(&mut window, label);

            // On a phone, the first tap on a move previews it.
            let is_move = window.state().state().playback.is_taking_moves();
            if is_move && window.state().state().playback.run().commands.len() == commands {
                tap(&mut window, label);
            }
        }

        window.get_by_role_and_label(Role::Heading, "Goal reached");
        assert!(window.query_by_label("Start again").is_none());
        assert!(window.query_by_label("Wait 1 s").is_none());
        assert!(window.state().state().scene().unwrap().marks.len() >= 2, "the explanation has its marks");
    }
}

#[test]
fn an_early_retry_adds_a_track_twice() {
    let deliver = "Deliver c1's";
    assert_won("lost-answer", "twice", &["Fire c1's retry timer", deliver, deliver]);
}

#[test]
fn one_receipt_makes_two_lamport_timestamps_tie() {
    assert_won("before-and-after", "tie", &["Deliver the next post", "Post “tails” at n3"]);
}

#[test]
fn an_answer_overtakes_its_question() {
    let presses = ["Deliver n2's post to n3", "Answer at n3", "Deliver n3's post to n4"];
    assert_won("vector-clocks", "overtake", &presses);
}

#[test]
fn the_book_overtakes_the_bike() {
    let presses = [
        "Deliver n3's Prepare to n2",
        "Deliver n2's Promise to n3",
        // This detour is not in the lesson's own solution.
        "Deliver n1's Accept to n2",
        "Deliver n3's Accept to n2",
    ];
    assert_won("two-proposers", "overtake", &presses);
}

#[test]
fn a_held_write_loses_an_update() {
    assert_won("lock-expired", "delay", &["Hold back c1→n1", "c2 adds Tom", "Wait 2 s", "Release c1→n1"]);
}

#[test]
fn four_replicas_with_large_quorums_agree() {
    assert_won("why-three-f-plus-one", "more", &["4 replicas, quorums of 3"]);
}

#[test]
fn only_a_larger_quorum_stops_equivocation() {
    assert_won("one-liar", "mend", &["Wait for three votes"]);

    let mut window = built_in(LAPTOP, "one-liar", "mend");
    for (button, reason) in [
        ("Use stronger signatures", "Nothing was forged"),
        ("Use seven replicas and three votes", "Among seven replicas"),
        ("Replace a slow primary sooner", "n1 is not slow"),
    ] {
        tap(&mut window, button);
        assert!(window.query_all_by_label_contains(reason).next().is_some(), "{button}");
        tap(&mut window, "Start again");
    }
}

#[test]
fn a_stale_map_loses_a_write() {
    // The first read is not in the lesson's own solution.
    assert_won("which-shard", "lose", &["Read k0 from c2", "Write grace from c1", "Read k0 from c2"]);
}

#[test]
fn a_spoilt_run_says_why_and_starts_again() {
    let mut window = built_in(LAPTOP, "why-three-f-plus-one", "more");
    assert!(window.query_by_label("Start again").is_none());

    for (replicas, quorum) in [(3, 2), (4, 2), (6, 3), (6, 4), (7, 3), (7, 5)] {
        let button = format!("{replicas} replicas, quorums of {quorum}");
        tap(&mut window, &button);
        let reason = format!("Among {replicas} replicas, two quorums of {quorum}");
        assert!(window.query_all_by_label_contains(&reason).next().is_some(), "{button}");
        assert!(window.query_by_label(&button).is_none());

        tap(&mut window, "Start again");
        let state = window.state().state();
        assert!(state.lesson.as_ref().unwrap().session().is_run_unchanged_this_step(&state.playback));
    }
}

#[test]
fn a_dot_opens_its_step() {
    let mut window = built_in(LAPTOP, "lock-expired", "pause");
    for step in [5, 1] {
        window.get_by_label(&format!("Go to step {step}")).click();
        pass(&mut window, 4);
        assert_eq!(window.state().state().lesson.as_ref().unwrap().step_index() + 1, step);
    }
}

#[test]
fn a_pothole_keeps_its_chip_during_a_prediction() {
    let question = "predict: Is it bought?\n- Yes | if answered(c2, book)\n  It is.\n- No | if not answered(c2, book)\n  It is not.\ndo:";
    let pothole = catalog::lab("paxos").unwrap().potholes()[0].id;
    let text = PLAIN_STEP.replace("do:", question).replace("show: inspector", "show: chips");
    let text = text.replace("load=off", &format!("load=off {pothole}=on"));
    let window = window_at(LAPTOP, Lesson::parse("t.md", &text).unwrap().into(), "buy");

    let state = window.state().state();
    assert!(state.lesson.as_ref().unwrap().is_prediction_pending());
    assert!(window.query_all_by_label_contains(&state.playback.view().broken[0].text).next().is_some());
}

#[test]
fn a_repair_leaves_the_other_controls_in_place() {
    let mut window = built_in(LAPTOP, "lock-expired", "delay");
    let before = window.get_by_label("c2 adds Tom").rect();
    tap(&mut window, "Hold back c1→n1");
    window.get_by_label("Release c1→n1");
    assert_eq!(window.get_by_label("c2 adds Tom").rect(), before);
}

#[test]
fn the_run_stands_still_while_the_learner_thinks() {
    let mut window = built_in(LAPTOP, "lock-expired", "delay");
    tap(&mut window, "Hold back c1→n1");
    let before = window.state().state().playback.shown_moment();
    pass(&mut window, 40);
    assert_eq!(window.state().state().playback.shown_moment(), before);
}

#[test]
fn a_disabled_control_gives_its_reason_and_the_keyboard_reaches_the_others() {
    let text = format!("{PLAIN_STEP}controls: Buy | put c2 list=book to n3; resume n1\n");
    let mut window = window_at(LAPTOP, Lesson::parse("t.md", &text).unwrap().into(), "buy");
    let resume = window.get_by_label("Resume n1").accesskit_node();
    assert!(resume.is_disabled());
    assert_eq!(resume.description().as_deref(), Some("n1 is not paused"));
    tap(&mut window, "Resume n1");
    assert!(window.state().state().playback.run().commands.is_empty());
    assert!(window.query_all_by_label_contains("n1 is not paused").next().is_some());

    let mut window = window_at(LAPTOP, Lesson::parse("t.md", &text).unwrap().into(), "buy");
    for key in [Key::Tab, Key::Enter] {
        window.key_press(key);
        pass(&mut window, 2);
    }
    pass(&mut window, 150);
    assert!(is_done(&window));
}

#[test]
fn a_form_offers_the_steps_own_request_and_then_closes() {
    for size in [LAPTOP, PHONE] {
        let mut window = window_at(size, Lesson::parse("t.md", PLAIN_STEP).unwrap().into(), "buy");
        window.get_by_label("Goal: the book to be bought");
        let open = match size == LAPTOP {
            true => Action::Select(Selection::Actor(ActorId::node(1))),
            false => Action::ShowTab(SidePanelTab::ClientRequests),
        };
        window.state_mut().state_mut().apply_action(open);
        pass(&mut window, 4);

        press(&mut window, "Send");
        pass(&mut window, 150);
        window.get_by_role_and_label(Role::Heading, "Goal reached");
        assert!(window.query_by_label("Request arguments").is_none());
    }
}

#[test]
fn a_message_that_has_just_left_can_be_clicked() {
    let mut state = lab();
    state.apply_action(Action::Do(sim::command::parse_command("fire n3 election").unwrap()));
    let is_new = |state: &State| {
        let view = state.playback.view();
        view.in_flight
            .iter()
            .find(|flight| flight.from == ActorId::node(3) && flight.sent == view.moment.at)
            .cloned()
    };
    while is_new(&state).is_none() {
        assert!(state.playback.try_step_one_event());
    }
    let flight = is_new(&state).unwrap();

    let mut window = harness(DESK, state);
    pass(&mut window, 4);
    window.get_by_label_contains(&format!("n3→{} #{}", flight.to, flight.number)).click();
    pass(&mut window, 3);
    assert!(matches!(window.state().state().selection, Selection::Message(_)));
}
