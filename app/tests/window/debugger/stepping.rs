//! The debugger's view of a Python program: stepping, values beside lines, the runs of a line, and the trail of a value.

use eframe::egui::accesskit::Role;
use eframe::egui::{Event, Key, Modifiers, MouseWheelSource, MouseWheelUnit, TouchPhase, Vec2, vec2};
use egui_kittest::kittest::Queryable;
use run::Playback;
use sim::{RunPosition, Time};
use state::State;
use state::storage::saved_state::SavedState;

use super::{LAPTOP, PHONE, Window, harness, settle};

/// The debugger at a stale read in “Raft: replicas that disagree”, whose bug is on line 250.
fn at_failure(size: Vec2) -> Window {
    let text = lessons::assignment::format::practice::built_in_text("bug-raft-read").unwrap();
    let mut text = text.replace("services=off", "services=off load=off");
    for (old, new) in [
        ("at: 150ms write c1 0 7\n", ""),
        ("at: 300ms write c2 1 8\n", "at: 300ms write c2 0 7\nat: 450ms read c1 0\n"),
        ("at: 900ms read c3 0\n", ""),
    ] {
        assert!(text.contains(old));
        text = text.replace(old, new);
    }
    let mut run = lessons::Assignment::parse("problem.md", &text).unwrap().given.unwrap().run;
    run.end = Time::millis(700);
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(run), saved);
    state.playback.jump_to(RunPosition::end_of(Time::millis(700)));
    state.run_frames_until_idle();
    let mut window = harness(size, state);
    settle(&mut window);
    press(&mut window, Modifiers::SHIFT, Key::F);
    window
}

/// The debugger on the line at which n1 responds to the read.
fn at_reply(size: Vec2) -> Window {
    let mut window = at_failure(size);
    click(&mut window, "Trace the response to c1");
    window
}

fn press(window: &mut Window, modifiers: Modifiers, key: Key) {
    window.key_press_modifiers(modifiers, key);
    settle(window);
}

/// Clicks the first control whose name starts with `label`, even if it is scrolled out of view.
#[track_caller]
fn click(window: &mut Window, label: &str) {
    let is_match = |name: String| name.starts_with(label);
    window.get_all_by(|node| node.label().is_some_and(is_match)).next().unwrap().click_accesskit();
    settle(window);
}

fn has(window: &Window, text: &str) -> bool {
    window.query_all_by_label_contains(text).next().is_some()
}

#[test]
fn a_stale_read_is_followed_to_the_bug_by_clicks_alone() {
    let mut window = at_reply(LAPTOP);
    let [top, condition] =
        ["From line 307", "Line 298 was true"].map(|name| window.get_by_label_contains(name).rect().center());
    let (unit, phase, source) = (MouseWheelUnit::Point, TouchPhase::Move, MouseWheelSource::Unknown);
    window.hover_at(top);
    window.event(Event::MouseWheel {
        unit,
        delta: top - condition,
        phase,
        source,
        modifiers: Modifiers::NONE,
    });
    settle(&mut window);
    for input in ["self.commit_index = ", "committed = "] {
        click(&mut window, input);
    }
    assert!(has(&window, "From line 250, on n1 at 0.5") && has(&window, "Runs of line 250"));
    assert!(has(&window, "s, line 250: committed = "), "the debugger has moved there");
    click(&mut window, "m[\"leader_commit\"] = ");
    assert!(has(&window, "Sent from n2 to n1: AppendEntries"));
    click(&mut window, "Back to committed");
    assert!(has(&window, "s, line 250: ") && !has(&window, "Sent from n2"));
}

#[test]
fn following_a_value_with_the_keyboard_moves_the_focus_to_its_line() {
    let mut window = at_reply(LAPTOP);
    window.get_by_label_contains("Line 298 was true").focus();
    settle(&mut window);
    for key in [Key::Tab, Key::ArrowDown, Key::Enter] {
        press(&mut window, Modifiers::NONE, key);
    }
    assert!(window.get_by_label_contains("From line 251").is_focused());
}

#[test]
fn buttons_and_keys_step_and_a_local_starts_a_trail() {
    for size in [LAPTOP, PHONE] {
        let mut window = at_reply(size);
        click(&mut window, "Locals");
        assert!(has(&window, "command = {") && has(&window, "Line 252: on_append_entries"));
        press(&mut window, Modifiers::SHIFT, Key::ArrowUp);
        assert!(has(&window, "s, line 253"));
        click(&mut window, "Step back a line");
        press(&mut window, Modifiers::NONE, Key::ArrowUp);
        assert!(has(&window, "s, line 251") && !has(&window, "Values of line 252"));
        click(&mut window, "m = {");
        assert!(has(&window, "From line 76, on n1"));
    }
}

#[test]
fn stepping_back_from_the_failure_leads_to_the_node_that_responded() {
    let mut window = at_failure(LAPTOP);
    click(&mut window, "Step back a line");
    assert!(has(&window, "Calls on n1 at 0.5") && has(&window, "committed = "));
}

#[test]
fn the_failure_offers_the_response_first_and_the_line_that_sent_it() {
    let mut window = at_failure(LAPTOP);
    let tab = window.get_by_role_and_label(Role::Tab, "Failure").rect();
    assert!(window.get_by_label_contains("Trace the response to c1").rect().top() < tab.bottom() + 110.0);
    click(&mut window, "Go to the line where n1 responded to c1");
    assert!(has(&window, "From line 307, on n1") && has(&window, "s, line 307"));
}

#[test]
fn an_origin_leads_to_the_callers_of_its_line() {
    let mut window = at_reply(LAPTOP);
    click(&mut window, "Called from line 252: self.apply_committed()");
    assert!(has(&window, "s, line 252"));
}

#[test]
fn the_values_of_a_line_that_is_too_long_stay_in_view_and_cover_no_code() {
    let mut window = at_reply(vec2(1100.0, 768.0));
    press(&mut window, Modifiers::SHIFT, Key::ArrowUp);
    let editor = window.get_by_role(Role::MultilineTextInput).rect();
    let chip = window.get_by_label_contains("Values of line 250: ");
    assert!(editor.y_range().contains(chip.rect().center().y) && chip.rect().right() < editor.left());
    chip.click();
    settle(&mut window);
    assert!(has(&window, "s, line 250: "));
}

#[test]
fn a_line_number_says_why_the_line_was_skipped_and_lists_its_runs() {
    let mut window = at_reply(LAPTOP);
    press(&mut window, Modifiers::SHIFT, Key::ArrowUp);
    window.get_by_label("Runs of line 248").click();
    settle(&mut window);
    assert!(has(&window, "because this line was false"));
    click(&mut window, "Line 247: if index <= last_new_index:");
    assert!(has(&window, "s, line 247: "));

    assert!(has(&window, " s, n3: "));
    click(&mut window, "All nodes");
    click(&mut window, "Only n1");
    assert!(has(&window, " s, n1: ") && !has(&window, " s, n3: "));
    window.get_by_label("Condition for the runs").focus();
    settle(&mut window);
    window.get_by_label("Condition for the runs").type_text("index > 99");
    press(&mut window, Modifiers::NONE, Key::Enter);
    assert!(has(&window, "0 matching runs"));
}

#[test]
fn values_move_with_their_lines_when_the_draft_is_edited() {
    let mut window = at_reply(LAPTOP);
    press(&mut window, Modifiers::SHIFT, Key::ArrowUp);
    assert!(has(&window, "Values of line 250: committed = "));
    window.get_by_role(Role::MultilineTextInput).focus();
    settle(&mut window);
    press(&mut window, Modifiers::COMMAND, Key::ArrowUp);
    window.event(Event::Paste("# A new line\n".to_owned()));
    press(&mut window, Modifiers::NONE, Key::ArrowDown);
    assert!(has(&window, "s, line 253 of the version that is running"), "an arrow key only moves the cursor");
    press(&mut window, Modifiers::NONE, Key::F8);
    window.get_by_role_and_label(Role::Heading, "Line 2");
    click(&mut window, "Step back a line");
    assert!(has(&window, "Values of line 251: committed = ") && !has(&window, "Values of line 250"));
}

#[test]
fn a_step_of_the_story_opens_the_debugger_there() {
    let mut window = at_failure(LAPTOP);
    press(&mut window, Modifiers::SHIFT, Key::D);
    let verdict = actions::Action::ShowTab(actions::SidePanelTab::Verdict);
    window.state_mut().state_mut().apply_action(verdict);
    settle(&mut window);
    assert!(!has(&window, "Step over"));
    click(&mut window, "B. ");
    assert!(has(&window, "Step over") && has(&window, "Trace the response"));
    assert!(window.state().state().playback.shown_moment().at < Time::millis(450));
}
