//! Being the network: the board by mouse, keyboard and touch, in free play, in a lesson and in a puzzle.

use eframe::egui::Rect;
use egui_kittest::Node;
use egui_kittest::kittest::NodeT;
use lessons::{Assignment, Lesson};

use super::*;

type Window = Harness<'static, App>;

const RAFT: &str = "lab raft\nset nodes=3\nset load=off\nset prevote=off\n";
const FIRE_N1: &str = "Fire n1's election timer";
const FIRE_N3: &str = "Fire n3's election timer";
const ASK_N2: &str = "Deliver n1's RequestVote to n2";

const LESSON: &str = "---
title: Elections
lab: raft seed=1 nodes=3 load=off prevote=off
---
## Be the network {#elect}
[n1](@ node(n1) | wants to lead) needs one more vote, so it sends [a request](@ sent(n1, n2)).
scene: moves n1..n3 fields=term,voted_for,votes:summary offer=deliver,drop,fire timers=election
scene: messages n1..n3 | Your run so far
first: wait 1ms; moves on
do: fire n1 election; deliver n1->n2; deliver n2->n1
until: leads(n1)
goal: Elect n1.
then: n1 leads.
";

const PUZZLE: &str = "---
title: Crown n2
par: 3
lab: raft seed=1 nodes=3 load=off prevote=off
for: 10s
at: 1ms moves on
board: n1..n3 c1 fields=term timers=election
request: put c1 list=tea to n2
faults: 1 drop
goal: leads(n2)
debrief: One vote is enough.
---
Make n2 the leader.
";

fn state_of(run: &str, millis: u64) -> State {
    let mut state = lab();
    state.playback = Playback::new(Run::parse(&format!("potholes 1\n{run}"), catalog::labs()).unwrap().run);
    state.playback.jump_to(RunPosition::end_of(Time::millis(millis)));
    state
}

/// Opens a run, and enters the mode with the workbench's button.
fn on_board(size: Vec2, run: &str, millis: u64) -> Window {
    let mut window = harness(size, state_of(run, millis));
    pass(&mut window, 3);
    click(&mut window, "Be the network");
    window
}

fn button<'a>(window: &'a Window, name: &'a str) -> Node<'a> {
    window.get_by_role_and_label(Role::Button, name)
}

fn has_button(window: &Window, name: &str) -> bool {
    window.query_by_role_and_label(Role::Button, name).is_some()
}

/// The name of the first button that begins and ends with these words.
fn name_between(window: &Window, start: &str, end: &str) -> String {
    let mut names = window.query_all_by_role(Role::Button).filter_map(|node| node.accesskit_node().label());
    names
        .find(|name| name.starts_with(start) && name.ends_with(end))
        .unwrap_or_else(|| panic!("no “{start}…{end}”"))
}

fn click(window: &mut Window, name: &str) {
    button(window, name).click();
    pass(window, 4);
}

fn point_at(window: &mut Window, name: &str) {
    window.hover_at(button(window, name).rect().left_center() + vec2(14.0, 0.0));
    pass(window, 4);
}

fn key(window: &mut Window, key: Key) {
    window.key_press(key);
    pass(window, 4);
}

fn playback(window: &Window) -> &Playback {
    &window.state().state().playback
}

fn played(window: &Window) -> Vec<String> {
    playback(window).played_moves().iter().map(|played| played.sentence.clone()).collect()
}

fn role(window: &Window, node: u16) -> &'static str {
    playback(window).view().actor(ActorId::node(node)).unwrap().role.unwrap().label
}

fn shows(window: &Window, words: &str) -> bool {
    labels::painted(&window.output().shapes).iter().any(|label| label.text.contains(words))
}

fn focused(window: &Window) -> String {
    let node = window.query_all_by_role(Role::Button).find(|node| node.is_focused());
    node.and_then(|node| node.accesskit_node().label()).unwrap_or_default()
}

fn tab_to(window: &mut Window, name: &str) {
    for _ in 0..40 {
        if focused(window) == name {
            return;
        }
        key(window, Key::Tab);
    }
    panic!("Tab never reaches “{name}”");
}

fn announcements(window: &Window) -> String {
    window.query_all_by_role(Role::Status).filter_map(|node| node.accesskit_node().label()).collect()
}

#[test]
fn a_split_vote_and_an_election_take_eight_clicks() {
    let mut window = on_board(LAPTOP, RAFT, 1);
    for name in [FIRE_N1, FIRE_N3, "Deliver n1's RequestVote to n3", "Deliver n3's RequestVote to n1"] {
        click(&mut window, name);
    }
    assert_eq!([1, 2, 3].map(|node| role(&window, node)), ["candidate", "follower", "candidate"]);

    click(&mut window, "Drop n3's RequestVote to n2");
    click(&mut window, ASK_N2);
    let vote = name_between(&window, "Deliver n2's", "to n1");
    click(&mut window, &vote);
    assert_eq!(role(&window, 1), "leader");
    window.get_by_label(&format!("Move 7: {vote}"));

    click(&mut window, "Undo");
    assert_eq!((role(&window, 1), played(&window).len()), ("candidate", 6));
    assert!(has_button(&window, &vote));
}

#[test]
fn pointing_previews_a_move_and_moves_nothing() {
    let mut window = on_board(LAPTOP, RAFT, 1);
    click(&mut window, FIRE_N1);
    assert!(!shows(&window, "would be sent"), "the resting pointer shows the result, and not the next move");
    click(&mut window, ASK_N2);

    let places = |window: &Window| -> Vec<Rect> {
        window.query_all_by_role(Role::Button).map(|node| node.rect()).collect()
    };
    let before = places(&window);
    let vote = name_between(&window, "Deliver n2's", "to n1");
    point_at(&mut window, &vote);
    assert!(shows(&window, "would be sent") && shows(&window, "leader"));
    assert_eq!((places(&window), role(&window, 1)), (before, "candidate"));

    let computations = window.state().state().move_computations();
    window.run();
    pass(&mut window, 5);
    assert_eq!(window.state().state().move_computations(), computations, "an idle frame computes nothing");
}

#[test]
fn a_preview_warns_of_a_violation_and_the_board_reports_it() {
    let mut window = on_board(LAPTOP, "lab bully\nset nodes=3\nset load=off\n", 3_000);
    click(&mut window, "Fire n2's silence timer");
    point_at(&mut window, "Fire n2's no answer timer");
    assert!(
        shows(&window, "This would be a violation: n2 and n3") && shows(&window, "assumes timely messages")
    );

    click(&mut window, "Fire n2's no answer timer");
    assert!(shows(&window, "Violation: n2 and n3") && has_button(&window, "Crash n1"));

    // The verdict takes the place of the list of moves.
    let verdict = name_between(&window, "Two leaders", "");
    click(&mut window, &verdict);
    click(&mut window, "Close");
    assert!(shows(&window, "Your moves") && has_button(&window, "Crash n1"));
}

#[test]
fn a_preview_warns_of_a_stale_read() {
    let script = "at 1s moves on\nat 1s put c1 list=milk\nat 1s deliver c1->n1\nat 1s deliver n1->c1\nat 1s get c2 list\nat 1s deliver c2->n3\n";
    let run = format!("lab chain\nset nodes=3\nset load=off\nset ack_before_replication=on\n{script}");
    let mut window = harness(LAPTOP, state_of(&run, 2_000));
    pass(&mut window, 4);

    let response = name_between(&window, "Deliver n3's", "to c2");
    point_at(&mut window, &response);
    assert!(shows(&window, "This would be a violation") && !playback(&window).has_violation());
    click(&mut window, &response);
    assert!(playback(&window).has_violation());
}

#[test]
fn with_pre_vote_and_a_leader_a_split_vote_and_an_election_take_nine_clicks() {
    let mut window = on_board(LAPTOP, "lab raft\nset nodes=3\nset load=off\n", 2_000);
    let mut nodes = [1, 2, 3];
    nodes.sort_by_key(|node| role(&window, *node));
    let [one, other, leader] = nodes;
    let deliver = |window: &mut Window, from: u16, to: u16| {
        let name = name_between(window, &format!("Deliver n{from}'s"), &format!("to n{to}"));
        click(window, &name);
    };

    for node in [one, other] {
        click(&mut window, &format!("Fire n{node}'s election timer"));
    }
    for (from, to) in [(one, other), (other, one)].repeat(2) {
        deliver(&mut window, from, to);
    }
    assert_eq!([one, other].map(|node| role(&window, node)), ["candidate"; 2]);

    click(&mut window, &format!("Deliver n{one}'s RequestVote to n{leader}"));
    deliver(&mut window, leader, one);
    assert_eq!(role(&window, one), "leader");
}

#[test]
fn the_keyboard_delivers_drops_and_duplicates_and_keeps_its_place() {
    let mut window = harness(LAPTOP, state_of(RAFT, 1));
    pass(&mut window, 3);
    tab_to(&mut window, "Be the network");
    key(&mut window, Key::Enter);
    assert_eq!(focused(&window), FIRE_N1);
    assert!(shows(&window, "would be sent"));

    key(&mut window, Key::Enter);
    assert_eq!((role(&window, 1), focused(&window)), ("candidate", FIRE_N1.to_owned()));
    assert!(announcements(&window).contains("n1 sends"), "{}", announcements(&window));

    key(&mut window, Key::ArrowRight);
    key(&mut window, Key::ArrowDown);
    assert_eq!(focused(&window), ASK_N2);
    key(&mut window, Key::Plus);
    key(&mut window, Key::Delete);
    assert_eq!(focused(&window), ASK_N2, "the copy is next in the same inbox");
    key(&mut window, Key::Enter);
    assert_eq!(
        played(&window)[1..],
        ["Duplicate", "Drop", "Deliver"].map(|verb| ASK_N2.replace("Deliver", verb))
    );

    assert!(focused(&window).starts_with("Deliver n2's"), "{}", focused(&window));
    key(&mut window, Key::Enter);
    assert_eq!(role(&window, 1), "leader");
}

#[test]
fn on_a_phone_a_tap_previews_and_a_button_or_a_second_tap_acts() {
    let mut window = on_board(PHONE, RAFT, 1);
    click(&mut window, FIRE_N1);
    assert!(played(&window).is_empty() && shows(&window, "would be sent"));
    click(&mut window, FIRE_N1);
    assert_eq!(role(&window, 1), "candidate");

    click(&mut window, ASK_N2);
    for name in [ASK_N2, "Deliver", "Drop", "Duplicate", "Cancel", "Crash n1", FIRE_N1] {
        assert!(button(&window, name).rect().size().min_elem() >= 44.0, "{name}");
    }
    click(&mut window, "Drop");
    assert_eq!(played(&window), [FIRE_N1, "Drop n1's RequestVote to n2"]);
    assert!(!has_button(&window, "Deliver"));
}

#[test]
fn a_client_sends_a_request_to_a_chosen_node_and_a_node_crashes_and_restarts() {
    let mut window = on_board(LAPTOP, RAFT, 2_000);
    for (client, value) in [("c1", "milk"), ("c2", "tea")] {
        click(&mut window, &format!("Send a request from {client}"));
        let request = name_between(&window, &format!("{client} writes"), "n2");
        assert!(request.contains(value), "{request}");
        click(&mut window, &request);
    }
    name_between(&window, "Deliver c1's", "to n2");
    click(&mut window, "More moves of c1");
    click(&mut window, "Fire c1's deadline timer");
    assert!(shows(&window, "gave up"));

    click(&mut window, "Crash n2");
    assert_eq!(status(&window, 2), ActorStatus::Down);
    click(&mut window, "Restart n2");
    assert_eq!(status(&window, 2), ActorStatus::Up);
}

#[test]
fn a_long_inbox_is_folded() {
    let mut window = on_board(LAPTOP, RAFT, 1);
    (0..7).for_each(|_| click(&mut window, FIRE_N1));
    let count = |window: &Window| {
        let names = window
            .query_all_by_label_contains("Deliver n1's")
            .filter_map(|node| node.accesskit_node().label());
        names.filter(|name| name.ends_with("to n2")).count()
    };
    assert_eq!(count(&window), 3, "the fold takes the last line that is in view");
    press(&mut window, "Show more messages for n2");
    assert_eq!(count(&window), 7);
}

#[test]
fn messages_that_differ_only_in_their_term_say_so() {
    let mut window = on_board(LAPTOP, RAFT, 1);
    let mut replies = Vec::new();
    for _ in 0..2 {
        click(&mut window, FIRE_N1);
        let names = window.query_all_by_label_contains("Deliver n1's");
        let request = names
            .filter_map(|node| node.accesskit_node().label())
            .find(|name| name.starts_with("Deliver") && name.ends_with("to n2"));
        click(&mut window, &request.unwrap());

        let waiting = window.query_all_by_label_contains("Deliver n2's");
        replies.push(Vec::from_iter(waiting.filter_map(|node| node.accesskit_node().description())));
    }

    assert_eq!(replies[0], ["vote granted in term 1"]);
    assert!(
        replies[1][0].ends_with("sent in term 1") && replies[1][1].ends_with("sent in term 2"),
        "{replies:?}"
    );
}

#[test]
fn play_makes_moves_and_let_it_run_leaves() {
    let mut window = on_board(LAPTOP, RAFT, 1);
    window.state_mut().state_mut().apply_action(Action::Pace(8.0));
    click(&mut window, "Play");
    pass(&mut window, 20);
    click(&mut window, "Pause");
    assert!((1..=3).any(|node| role(&window, node) == "leader"), "{:?}", played(&window));

    let time = playback(&window).shown_moment().at;
    click(&mut window, "Let it run");
    assert!(window.state().scene_rect().is_none() && playback(&window).shown_moment().at > time);
}

#[test]
fn the_workbench_is_one_click_away_and_a_link_opens_on_the_board() {
    for run in [RAFT, "lab bully\n"] {
        let mut window = on_board(LAPTOP, run, 1);
        click(&mut window, "Crash n1");
        click(&mut window, "Workbench");
        assert!(window.state().scene_rect().is_none() && has_button(&window, "Let it run"));
        click(&mut window, "Back to the board");
        let link = format!("#{}", window.state().state().share_link());
        assert!(has_button(&window, "Restart n1"));

        let mut other = harness(LAPTOP, State::from_link(&link, u64::MAX).unwrap());
        pass(&mut other, 4);
        other.get_by_label("Move 1: Crash n1");

        click(&mut other, "Undo");
        click(&mut other, "Crash n2");
        assert_eq!(played(&other), ["Crash n2"]);
    }
}

#[test]
fn the_menu_and_the_palette_enter_the_mode_and_the_debugger_returns_to_it() {
    let mut phone = harness(PHONE, state_of(RAFT, 1));
    pass(&mut phone, 3);
    click(&mut phone, "Menu");
    phone.query_all_by_role_and_label(Role::Button, "Be the network").last().unwrap().click_accesskit();
    pass(&mut phone, 4);
    assert!(has_button(&phone, FIRE_N1));

    let mut window = harness(LAPTOP, state_of(RAFT, 1));
    pass(&mut window, 3);
    click(&mut window, "Search");
    window.event(Event::Text("be the network".to_owned()));
    pass(&mut window, 3);
    key(&mut window, Key::Enter);
    click(&mut window, FIRE_N1);

    click(&mut window, "Debug");
    assert!(window.state().scene_rect().is_none());
    click(&mut window, "Debug");
    assert!(has_button(&window, ASK_N2));
}

fn in_lesson(size: Vec2) -> Window {
    let (open, playback) =
        ActiveLesson::open_at_step(Lesson::parse("e", LESSON).unwrap().into(), 0, false).unwrap();
    let mut state = lab();
    (state.playback, state.lesson) = (playback, Some(open));
    state.reveal_panels_for_lesson_step();

    let mut window = harness(size, state);
    pass(&mut window, 4);
    window
}

fn phase(window: &Window) -> StepPhase {
    window.state().state().lesson.as_ref().unwrap().phase()
}

#[test]
fn a_lesson_offers_only_its_moves_and_shows_its_marks() {
    let mut window = in_lesson(LAPTOP);
    click(&mut window, FIRE_N1);
    for name in ["Crash n1", "Duplicate n1's RequestVote to n2", "Let it run", "Play", "Card of c1"] {
        assert!(!has_button(&window, name), "{name}");
    }
    let message = button(&window, ASK_N2).rect().expand(12.0);
    let painted = labels::painted(&window.output().shapes);
    assert!(painted.iter().any(|label| label.text == "B" && message.contains_rect(label.rect)));
    assert!(shows(&window, "wants to lead") && !window.state().state().pace.is_playing());

    click(&mut window, ASK_N2);
    let vote = name_between(&window, "Deliver n2's", "to n1");
    click(&mut window, &vote);
    assert_eq!(phase(&window), StepPhase::Done);
    window.get_by_label(&format!("Move 3: {vote}"));
}

#[test]
fn a_lesson_s_solution_is_played_move_by_move() {
    let mut window = in_lesson(LAPTOP);
    click(&mut window, FIRE_N3);
    window.state_mut().state_mut().apply_action(Action::Lesson(LessonAction::PerformStepAutomatically));

    let mut counts = Vec::new();
    for _ in 0..40 {
        pass(&mut window, 1);
        counts.push(played(&window).len());
    }
    counts.dedup();
    assert_eq!((counts, phase(&window)), (vec![0, 1, 2, 3], StepPhase::Done));
}

fn in_puzzle(size: Vec2) -> Window {
    let mut state = lab();
    state.open_assignment(Assignment::parse("p.md", PUZZLE).unwrap());
    let mut window = harness(size, state);
    pass(&mut window, 4);
    window
}

#[test]
fn a_puzzle_opens_on_the_board_with_only_the_moves_that_its_rules_allow() {
    let mut window = in_puzzle(LAPTOP);
    assert!(
        shows(&window, "Make n2 the leader.")
            && !has_button(&window, "Crash n1")
            && !has_button(&window, "Let it run")
    );

    click(&mut window, "Fire n2's election timer");
    assert!(!has_button(&window, "Duplicate n2's RequestVote to n1"));
    click(&mut window, "Drop n2's RequestVote to n3");
    assert!(!has_button(&window, "Drop n2's RequestVote to n1"), "the only fault is used up");

    let request = name_between(&window, "c1 writes", "n2");
    click(&mut window, &request);
    assert!(!has_button(&window, &request) && shows(&window, "waiting"));

    click(&mut window, "Deliver n2's RequestVote to n1");
    let vote = name_between(&window, "Deliver n1's", "to n2");
    click(&mut window, &vote);
    pass(&mut window, 4);
    assert!(shows(&window, "One vote is enough."));
    click(&mut window, "Look at the run");
    assert!(shows(&window, "Solved with 5 commands"));
}

/// What is cut off, shortened or overlapped on the board and in its bar. The cards scroll.
fn defects(window: &Window) -> Vec<String> {
    let stage = window.state().scene_rect().unwrap();
    let diagram = window
        .query_by_label("Your run so far")
        .map_or(Rect::NOTHING, |title| stage.with_min_y(title.rect().top()));
    let area = stage.with_max_y(stage.bottom() + 48.0);

    let mut labels = labels::painted(&window.output().shapes);
    labels.retain(|label| {
        area.contains(label.visible_rect().center()) && !diagram.contains(label.visible_rect().center())
    });
    labels::defects(&labels, stage)
}

#[test]
fn every_lab_s_board_is_free_of_clipped_and_overlapping_text() {
    let labs =
        testkit::every_nth_unless_deep(catalog::labs(), 7).map(|lab| format!("lab {}\n", lab.about().id));
    let mut wrong = Vec::new();
    for run in labs.chain(["lab raft\nset nodes=9\nset clients=12\n".to_owned()]) {
        let mut window = on_board(LAPTOP, &run, 1_500);
        window.state_mut().state_mut().apply_action(Action::Pace(16.0));
        click(&mut window, "Play");
        pass(&mut window, 6);
        window.state_mut().state_mut().pause_playback();

        for size in [LAPTOP, PHONE] {
            window.set_size(size);
            pass(&mut window, 4);
            let mut found = defects(&window);

            let first = playback(&window).board().unwrap().moves().next().unwrap().sentence.clone();
            window.query_by_role_and_label(Role::Button, &first).iter().for_each(Node::focus);
            pass(&mut window, 4);
            found.extend(defects(&window));
            wrong.extend(found.iter().map(|what| format!("{} at {size}: {what}", run.trim())));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
