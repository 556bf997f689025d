//! The debugger's layout: how it opens, its keyboard, its links, and the failure that it keeps within reach.

use actions::{RunEdit, ViolationSearchAction};
use eframe::egui::{MouseWheelSource, MouseWheelUnit, Rect, TouchPhase};
use egui_kittest::kittest::NodeT;

use super::*;

/// Each node gives out the same ID twice, because of line 6.
const REPEATS_IDS: &str = "class Node:
    def start(self, disk):
        self.count = 0

    def request(self, r):
        self.count += 0
        reply(r, {'id': f'{me()}-{self.count}'})
";

/// Runs frames until the seek and the debugger's questions are done. It does not wait for a story.
fn settle(window: &mut Window) {
    pass(window, 8);
}

fn apply(window: &mut Window, action: Action) {
    window.state_mut().state_mut().apply_action(action);
    settle(window);
}

fn press(window: &mut Window, modifiers: Modifiers, key: Key) {
    window.key_press_modifiers(modifiers, key);
    settle(window);
}

fn click(window: &mut Window, role: Role, label: &str) {
    window.get_by_role_and_label(role, label).click();
    settle(window);
}

fn is_debugging(window: &Window) -> bool {
    window.state().state().share_link().contains("&debug=")
}

fn shown_time(window: &Window) -> Time {
    window.state().state().playback.shown_moment().at
}

/// Runs frames until an element's name starts with `name`, and returns the element's area.
fn wait_for(window: &mut Window, name: &str) -> Rect {
    for _ in 0..200 {
        pass(window, 1);
        let has_name = |node: &egui_kittest::Node<'_>| {
            node.accesskit_node().label().is_some_and(|it| it.starts_with(name))
        };
        if let Some(node) = window.query_all_by_label_contains(name).find(has_name) {
            return node.rect();
        }
    }
    panic!("nothing is called “{name}”");
}

/// Clicks the middle of an element, as the browser's tests do. That fails if the element has scrolled out of view.
fn click_on(window: &mut Window, name: &str) {
    let pos = wait_for(window, name).center();
    window.hover_at(pos);
    for pressed in [true, false] {
        window.event(Event::PointerButton {
            pos,
            button: PointerButton::Primary,
            pressed,
            modifiers: Modifiers::NONE,
        });
    }
    pass(window, 2);
}

/// [`REPEATS_IDS`] after its failure, with the verdict open.
fn failing_program(size: Vec2) -> Window {
    let mut run = Run::new(catalog::lab("yours").unwrap());
    run.parameters.assign("workload=unique-ids").unwrap();
    run.parameters.set_code(Some(sim::ProgramSource::new(REPEATS_IDS)));
    run.end = Time::millis(2_000);
    let mut state = lab();
    state.playback = Playback::new(run);
    state.playback.jump_to(RunPosition::end_of(Time::millis(2_000)));
    state.apply_action(Action::ShowTab(SidePanelTab::Verdict));
    state.run_frames_until_idle();
    let mut window = harness(size, state);
    settle(&mut window);
    window
}

#[test]
fn each_question_about_the_replicas_that_disagree_takes_at_most_three_clicks() {
    let mut window = harness(LAPTOP, problem("bug-raft-read"));
    for name in ["Debug", "n1: commit_index = 0", "0.516 s, n1: 1, line 251", "Locals"] {
        click_on(&mut window, name);
    }
    wait_for(&mut window, "committed = 1");
    click_on(&mut window, "Runs of line 250");
    wait_for(&mut window, "0.516 s, n1: committed = 1");
    for entry in ["Entry n1: log[1] = {\"term\": 1", "Entry n2: log[1] = {\"term\": 2"] {
        assert!(window.get_by_label_contains(entry).accesskit_node().label().unwrap().contains("differs"));
    }
}

#[test]
fn clicks_lead_from_the_wrong_response_to_the_line_with_the_bug() {
    let mut window = harness(LAPTOP, problem("bug-raft-read"));
    click_on(&mut window, "Debug");
    click_on(&mut window, "Trace the response to c1");
    let top = wait_for(&mut window, "From line 307, on n1").center();
    let delta = vec2(0.0, top.y - wait_for(&mut window, "Line 298 was true").center().y);
    let (unit, phase, source) = (MouseWheelUnit::Point, TouchPhase::Move, MouseWheelSource::Unknown);
    window.hover_at(top);
    window.event(Event::MouseWheel { unit, delta, phase, source, modifiers: Modifiers::NONE });
    settle(&mut window);
    click_on(&mut window, "self.commit_index = 1");
    click_on(&mut window, "committed = 1");
    wait_for(&mut window, "From line 250, on n1 at 0.516 s");
}

/// The visible lines of text in the answer's pane, from the top and without spaces.
fn answer_text(window: &Window) -> String {
    let [top, bottom] = ["Failure", "State"].map(|tab| window.get_by_role_and_label(Role::Tab, tab).rect());
    let right = window.get_by_label("Resize the code").rect().left();
    let pane = Rect::from_x_y_ranges(top.left() - 4.0..=right, top.bottom()..=bottom.top());
    let mut lines = labels::painted(&window.output().shapes);
    lines.retain(|line| pane.contains(line.rect.center()));
    lines.sort_by(|a, b| a.rect.top().total_cmp(&b.rect.top()));
    lines.iter().flat_map(|line| line.text.split_whitespace()).collect()
}

#[test]
fn answers_show_long_lines_whole() {
    let mut window = harness(LAPTOP, problem("bug-raft-read"));
    for name in ["Debug", "Trace the response to c1"] {
        click_on(&mut window, name);
    }
    wait_for(&mut window, "From line 307");
    window.get_by_label_contains("Line 298 was true").scroll_to_me();
    settle(&mut window);
    assert!(
        answer_text(&window).contains("whileself.last_applied<min(self.commit_index,self.last_index()):")
    );

    window.get_by_label_contains("Called from line 252").click_accesskit();
    settle(&mut window);
    click_on(&mut window, "Runs of line 250");
    wait_for(&mut window, "0.516 s, n1: committed = 1");
    settle(&mut window);
    let text = answer_text(&window);
    assert!(text.contains("self.last_index())") && text.contains("self.last_index()=1"), "{text}");
}

#[test]
fn an_enlarged_answer_shows_more_of_the_story() {
    let mut window = harness(LAPTOP, problem("bug-raft-read"));
    click_on(&mut window, "Debug");
    wait_for(&mut window, "Copy as Markdown");
    let before = answer_text(&window).len();
    click_on(&mut window, "Enlarge this pane");
    settle(&mut window);
    assert!(answer_text(&window).len() > 2 * before);
    window.get_by_role_and_label(Role::Tab, "Cluster");
    click_on(&mut window, "Shrink this pane");
    settle(&mut window);
    assert_eq!(answer_text(&window).len(), before);
}

#[test]
fn the_caption_below_the_cluster_describes_the_debuggers_event() {
    let mut window = harness(LAPTOP, problem("bug-raft-read"));
    for name in ["Debug", "n1: commit_index = 0", "0.516 s, n1: 1, line 251", "Runs of line 250"] {
        click_on(&mut window, name);
    }
    wait_for(&mut window, "0.516 s, n1: committed = 1");
    settle(&mut window);
    click_on(&mut window, "0.506 s, n3: committed = 2");
    settle(&mut window);
    let caption = window.get_by_label_contains("0.506 s: ").value().unwrap();
    assert!(caption.contains("n3 receives") && caption.contains("AppendEntries"), "{caption}");
}

#[test]
fn a_button_a_shortcut_and_the_palette_open_and_close_it() {
    let mut window = harness(LAPTOP, lab());
    click(&mut window, Role::Button, "Debug");
    window.get_by_role_and_label(Role::Tab, "Disk");
    press(&mut window, Modifiers::NONE, Key::Num1);
    press(&mut window, Modifiers::SHIFT, Key::D);
    assert!(!is_debugging(&window));
    assert!(window.state().state().playback.run().commands.is_empty(), "Shift+D is not a disk fault");
    press(&mut window, Modifiers::COMMAND, Key::P);
    window.get_by_role(Role::TextInput).type_text("debugger");
    settle(&mut window);
    press(&mut window, Modifiers::NONE, Key::Enter);
    assert!(is_debugging(&window));
}

#[test]
fn the_editor_keeps_its_place_when_the_debugger_closes() {
    let mut window = harness(LAPTOP, problem("bug-raft-read"));
    for name in ["Debug", "n1: commit_index = 0", "0.516 s, n1: 1, line 251", "Debug"] {
        click_on(&mut window, name);
    }
    settle(&mut window);
    let is_in_view = |label: &labels::Label| label.text.trim() == "250";
    assert!(labels::painted(&window.output().shapes).iter().any(is_in_view));
}

#[test]
fn stepping_stays_on_the_selected_node() {
    let mut window = failing_program(LAPTOP);
    apply(&mut window, Action::Seek(RunPosition::end_of(Time::millis(1_200))));
    apply(&mut window, Action::Select(Selection::Actor(ActorId::node(2))));
    for key in [Key::ArrowRight, Key::ArrowLeft, Key::D, Key::ArrowRight, Key::ArrowRight, Key::ArrowLeft] {
        if key == Key::D {
            press(&mut window, Modifiers::SHIFT, key);
            continue;
        }
        let before = shown_time(&window);
        press(&mut window, Modifiers::NONE, key);
        let playback = &window.state().state().playback;
        let last = playback.trace().event(sim::EventId(playback.shown_event_count().0 - 1)).unwrap();
        assert_eq!((last.actor, last.at > before), (Some(ActorId::node(2)), key == Key::ArrowRight));
    }
}

#[test]
fn a_link_keeps_the_event_the_step_and_the_node() {
    let mut window = failing_program(LAPTOP);
    press(&mut window, Modifiers::SHIFT, Key::D);
    press(&mut window, Modifiers::NONE, Key::Num2);
    press(&mut window, Modifiers::NONE, Key::ArrowUp);
    press(&mut window, Modifiers::NONE, Key::ArrowUp);
    let status = |window: &Window| window.get_by_label_contains(" s, line 6:").value().unwrap();
    assert!(status(&window).starts_with("n2 at"));

    let link = window.state().state().share_link();
    let pasted = format!("See https://example.org/#{link}, please");
    let mut other = harness(LAPTOP, State::from_link(&pasted, u64::MAX).unwrap());
    settle(&mut other);
    assert_eq!(status(&other), status(&window));
    assert_eq!(other.state().state().selection, Selection::Actor(ActorId::node(2)));
}

#[test]
fn a_link_to_the_table_of_node_states_opens_the_debugger() {
    let link = failing_program(LAPTOP).state().link_to_current_run();
    let state = State::from_link(&format!("#{link}&view=node-state"), u64::MAX).unwrap();
    assert!(state.share_link().ends_with("&debug=on") && state.toasts.visible_toasts().is_empty());
    assert!(!state.view_tab_ids().contains(&"What nodes remember"));
}

#[test]
fn the_failure_outlasts_details_and_an_edit() {
    let mut window = failing_program(LAPTOP);
    let failed_at = window.state().state().playback.harm().unwrap().at;
    let go_to_failure = format!("Go to {failed_at}");
    apply(&mut window, Action::Seek(RunPosition::end_of(Time::millis(1))));
    apply(&mut window, Action::Select(Selection::Actor(ActorId::node(1))));
    click(&mut window, Role::Link, "Details");
    click(&mut window, Role::Tab, "Failure");
    window.get_by_label("Copy as Markdown");

    let printing = format!("{REPEATS_IDS}        print(self.count)\n");
    apply(&mut window, Action::Edit(RunEdit::Code(printing.clone())));
    assert_eq!(shown_time(&window), Time::millis(1));
    click(&mut window, Role::Link, &go_to_failure);
    let state = window.state().state();
    assert!(state.playback.has_violation() && state.program_text() == Some(&printing));

    apply(&mut window, Action::Edit(RunEdit::Code(REPEATS_IDS.replace("+= 0", "+= 1"))));
    window.get_by_label_contains("No failure in this run");
}

#[test]
fn a_found_failure_opens_with_the_edited_program_and_its_tab_stays() {
    let mut window = failing_program(LAPTOP);
    click(&mut window, Role::Button, "Test");
    while window.state().state().search.is_running() {
        testkit::sleep_between_polls();
        pass(&mut window, 1);
    }
    click(&mut window, Role::Tab, "Tests");
    window.get_by_role_and_label(Role::Tab, "Tests");
    let edited = format!("{REPEATS_IDS}# edited\n");
    apply(&mut window, Action::Edit(RunEdit::Code(edited.clone())));
    apply(&mut window, Action::Edit(RunEdit::Seed(99)));
    apply(&mut window, Action::Search(ViolationSearchAction::OpenFoundRun));
    let state = window.state().state();
    let (found, ..) = state.search.latest_search().unwrap().smallest_failing_run().unwrap();
    assert_eq!((state.playback.run().seed, state.program_text()), (found.seed, Some(&*edited)));

    click(&mut window, Role::Button, "Debug this failure");
    click(&mut window, Role::Tab, "Tests");
    window.get_by_label_contains("An earlier version of your program");
}

#[test]
fn a_phone_shows_an_answer_below_the_other_panes() {
    let mut window = failing_program(PHONE);
    click(&mut window, Role::Button, "Menu");
    click(&mut window, Role::Button, "Debugger Shift+D");
    assert!(window.get_by_role(Role::MultilineTextInput).rect().height() > 200.0);
    click(&mut window, Role::Tab, "Values");
    assert!(window.query_by_role_and_label(Role::Tab, "Failure").is_none());
    window.get_by_label_contains("n1: count = 0").click();
    settle(&mut window);
    assert!(window.get_by_role_and_label(Role::Tab, "History").rect().top() > PHONE.y / 2.0);
    window.get_by_role_and_label(Role::Tab, "State");
    click(&mut window, Role::Tab, "Cluster");
    assert!(
        Rect::from_min_size(Default::default(), PHONE)
            .contains_rect(window.get_by_label_contains("Node n1").rect())
    );
    click(&mut window, Role::Button, "Close the debugger");
    assert!(!is_debugging(&window));
}

#[test]
fn a_lesson_does_not_inherit_the_debugger() {
    let mut window = harness(LAPTOP, lab());
    click(&mut window, Role::Button, "Debug");
    apply(&mut window, Action::OpenText("#lesson=two-proposers.2".to_owned()));
    assert!(window.state().state().lesson.is_some() && !is_debugging(&window));
}

#[test]
fn an_incident_has_no_debugger() {
    let mut window = harness(LAPTOP, problem("incident-missing-list-entry"));
    press(&mut window, Modifiers::SHIFT, Key::D);
    apply(&mut window, Action::Menu(MenuCommand::ToggleDebugger));
    assert!(!is_debugging(&window) && window.query_by_role_and_label(Role::Tab, "Disk").is_none());
}
