//! The debugger's values: states, disks, messages, output, histories and watches.

use super::{LAPTOP, PHONE, Window, harness, settle};
use crate::instruments::lab;
use actions::{Action, RunEdit, Selection, SidePanelTab};
use eframe::egui::accesskit::Role;
use eframe::egui::{Key, Modifiers, Shape, Vec2, vec2};
use egui_kittest::kittest::Queryable;
use sim::{ActorId, MessageId, RunPosition, Time};
use state::State;

/// Every 100 ms, n1 appends an entry on line 11 and sends it to n2, which keeps another.
const PROGRAM: &str = "from potholes import *

class Node:
    def start(self, disk):
        self.log = []
        self.count = 0
        if me() == 'n1':
            set_timer('tick', 100)
    def timer(self, name):
        self.count += 1
        self.log.append({'term': 1, 'value': self.count})
        print('x' * 700, 'finish', self.count)
        send('n2', {'type': 'entry', 'number': self.count})
        set_timer('tick', 100)
    def message(self, m):
        self.log.append({'term': 1, 'value': min(m['number'], 2)})
    def request(self, r):
        pass
";

fn apply(window: &mut Window, action: Action) {
    window.state_mut().state_mut().apply_action(action);
    settle(window);
}

fn click(window: &mut Window, label: &str) {
    window.get_by_label_contains(label).click();
    settle(window);
}

fn open_tab(window: &mut Window, label: &str) {
    window.get_by_role_and_label(Role::Tab, label).click();
    settle(window);
}

fn window_at(size: Vec2, state: State, millis: u64) -> Window {
    let mut window = harness(size, state);
    apply(&mut window, Action::Seek(RunPosition::end_of(Time::millis(millis))));
    window
}

fn debugging(size: Vec2, state: State, millis: u64) -> Window {
    let mut window = window_at(size, state, millis);
    window.key_press_modifiers(Modifiers::SHIFT, Key::D);
    settle(&mut window);
    window
}

fn program(size: Vec2) -> Window {
    running(size, PROGRAM)
}

fn running(size: Vec2, code: &str) -> Window {
    let mut state = lab("yours", 10, &["load=off", "language=python"]);
    state.apply_action(Action::Edit(RunEdit::Code(code.to_owned())));
    debugging(size, state, 390)
}

fn watch(window: &mut Window, expression: &str) {
    window.get_by_role_and_label(Role::TextInput, "Watch an expression").focus();
    window.run_steps(2);
    window.get_by_role_and_label(Role::TextInput, "Watch an expression").type_text(expression);
    window.key_press(Key::Enter);
    settle(window);
}

fn shown_time(window: &Window) -> String {
    window.state().state().playback.shown_moment().at.to_string()
}

#[test]
fn logs_are_compared_without_any_action() {
    let window = program(LAPTOP);
    window.get_by_label(r#"Entry n1: log[1] = {"term": 1, "value": 2}"#);
    window.get_by_label(r#"Entry n2: log[2] = {"term": 1, "value": 2}, differs, changed"#);
}

#[test]
fn an_entry_that_has_crossed_a_message_reads_the_same() {
    let code = PROGRAM
        .replace(
            "{'term': 1, 'value': self.count}",
            "{'value': self.count, 'type': 'put', 'term': 7, 'key': 0}",
        )
        .replace("'number': self.count", "'entry': self.log[-1]")
        .replace("{'term': 1, 'value': min(m['number'], 2)}", "m['entry']");
    let window = running(LAPTOP, &code);
    let is_label =
        |shape: &Shape| matches!(shape, Shape::Text(it) if it.galley.text() == "term=7 put key=0 value=2");
    assert_eq!(window.output().shapes.iter().filter(|it| is_label(&it.shape)).count(), 2);
    assert!(window.query_all_by_label_contains("}, differs").next().is_none());
}

#[test]
fn a_compacted_log_lines_up_and_its_entries_have_their_own_histories() {
    let code = PROGRAM.replace("min(m['number'], 2)})", "m['number']})\n        del self.log[:-2]");
    let mut window = running(LAPTOP, &code);
    let [whole, compacted] =
        ["Entry n1: log[2]", "Entry n2: log[1]"].map(|it| window.get_by_label_contains(it).rect());
    assert_eq!(whole.left(), compacted.left());
    assert!(window.query_all_by_label_contains("}, differs").next().is_none());
    click(&mut window, "Entry n2: log[1]");
    window.get_by_label_contains("self.log[1] on n2");
}

#[test]
fn a_clicked_cell_stays_in_place_and_its_rows_go_away_again() {
    let mut window = program(vec2(1366.0, 640.0));
    let cell = "Entry n1: log[2]";
    let places =
        |window: &Window| [cell, "n1: count = 3"].map(|it| window.get_by_label_contains(it).rect().top());
    let before = places(&window);
    for undo in [cell, "Collapse log[2]"] {
        click(&mut window, cell);
        assert_eq!(window.get_by_label_contains(cell).rect().top(), before[0]);
        click(&mut window, undo);
        assert_eq!(places(&window), before);
    }
}

#[test]
fn an_empty_list_in_a_message_starts_a_trail() {
    let mut window =
        running(LAPTOP, &PROGRAM.replace("'type': 'entry'", "'type': 'entry', 'rest': self.log[9:]"));
    open_tab(&mut window, "Messages");
    click(&mut window, r#"from n1["rest"] = []"#);
    click(&mut window, "Where did this come from?");
    window.get_by_label_contains("From line 13, on n1");
}

#[test]
fn a_click_on_a_value_lists_its_changes_and_a_click_on_a_change_goes_there() {
    let mut window = program(LAPTOP);
    click(&mut window, "n1: count = 3");
    window.get_by_label("Where did this come from?");
    click(&mut window, "n1: 1, line 10");
    assert_eq!(shown_time(&window), "0.100 s");
    window.get_by_label("n1: count = 1, differs, changed");
}

#[test]
fn a_watch_is_a_row_and_its_error_is_shown() {
    let mut window = program(LAPTOP);
    watch(&mut window, "len(self.log) * 2");
    click(&mut window, "n2: len(self.log) * 2 = 6");
    window.get_by_label_contains("n2: 4, n2 receives");
    click(&mut window, "Remove len(self.log) * 2");
    assert!(window.query_by_label_contains("* 2 =").is_none());
    watch(&mut window, "self.cuont");
    window.get_by_label_contains("AttributeError");
}

#[test]
fn failing_watches_leave_the_table_most_of_its_height() {
    let mut window = program(LAPTOP);
    let top = |window: &Window| window.get_by_label_contains("n1: count = 3").rect().top();
    let mut tops = vec![top(&window)];
    for number in 1..=6 {
        watch(&mut window, &format!("self.missing{number}"));
        tops.push(top(&window));
    }

    assert_eq!(tops[3], tops[6], "{tops:?}");
    assert!(tops[6] - tops[0] < 100.0, "{tops:?}");
    assert!(window.get_by_label("Remove self.missing6").rect().bottom() < tops[6]);
}

#[test]
fn messages_and_output_can_be_read_whole() {
    let mut window = program(LAPTOP);
    open_tab(&mut window, "Messages");
    window.get_by_label(r#"from n1["number"] = 3"#);
    open_tab(&mut window, "Output");
    window.get_all_by_label_contains("(line 12)").next().unwrap().click();
    settle(&mut window);
    assert_eq!(shown_time(&window), "0.100 s");
    window.get_by_label("Copy this event's output").click();
    window.step();
    let whole = format!("{} finish 1", "x".repeat(700));
    let copied = &window.output().platform_output.commands;
    assert_eq!(copied, &[eframe::egui::OutputCommand::CopyText(whole)]);
    open_tab(&mut window, "Messages");
    window.get_by_label(r#"sent to n2["number"] = 1"#);
}

#[test]
fn a_built_in_lab_shows_a_node_that_is_down_and_keeps_its_disk() {
    let mut window = debugging(LAPTOP, lab("raft", 10, &[]), 1_000);
    apply(&mut window, Action::Do(sim::command::parse_command("crash n2").unwrap()));
    window.get_by_label("n2 (down)");
    assert!(window.query_by_label_contains("n2: term").is_none());
    open_tab(&mut window, "Disk");
    assert!(window.query_all_by_label_contains("n2: ").next().is_some());
    open_tab(&mut window, "Clients");
    assert!(window.query_all_by_label_contains("c1: ").next().is_some());
}

#[test]
fn the_inspector_shows_a_delivered_message_and_leads_to_histories() {
    let mut window = window_at(LAPTOP, lab("raft", 10, &[]), 1_000);
    apply(&mut window, Action::Select(Selection::Message(MessageId(0))));
    window.get_by_label("Collapse fields");
    assert!(window.query_all_by_label_contains("fields.").next().is_some());
    apply(&mut window, Action::Select(Selection::Actor(ActorId::node(1))));
    apply(&mut window, Action::ShowTab(SidePanelTab::Inspector));
    window.get_by_role_and_label(Role::Button, "voted for n3").click();
    settle(&mut window);
    window.get_by_label("voted for on n1");
    window.get_by_label_contains(" s, n1: n3, n1 receives n3");
}

#[test]
fn a_phone_shows_the_field_for_a_watch_on_request() {
    let mut window = program(PHONE);
    open_tab(&mut window, "Values");
    assert!(window.query_by_role_and_label(Role::TextInput, "Watch an expression").is_none());
    click(&mut window, "Add a watch");
    watch(&mut window, "self.count + 1");
    window.get_by_label("n1: self.count + 1 = 4, differs");
}
