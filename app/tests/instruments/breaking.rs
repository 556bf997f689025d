//! "Break something": the ready-made bugs, and the search for a run that violates a guarantee.

mod first_node;
mod fixes;
mod results;

use super::{DESK, PHONE, harness, lab, snapshot, until};
use actions::{Action, SidePanelTab};
use eframe::egui::accesskit::Role;
use eframe::egui::{Key, Theme};
use egui_kittest::kittest::Queryable;
use sim::RunPosition;
use state::failures::search::ViolationSearch;

type Window = egui_kittest::Harness<'static, window::App>;

/// A desktop window whose searches are short.
fn open(mut state: state::State) -> Window {
    state.search.limit_events(testkit::pick_by_test_depth(100_000, 1_000_000));
    let mut window = harness(DESK, state);
    window.run_steps(3);
    window
}

fn settle(window: &mut Window) {
    window.state_mut().state_mut().run_frames_until_idle();
    window.run_steps(3);
}

fn act(window: &mut Window, action: Action) {
    window.state_mut().state_mut().apply_action(action);
    settle(window);
}

#[track_caller]
fn press(window: &mut Window, label: &str) {
    window.get_by_role_and_label(Role::Button, label).click_accesskit();
    window.run_steps(3);
}

fn finish_search(window: &mut Window) {
    until(window, |state| !state.search.is_running());
    settle(window);
}

fn shows(window: &Window, words: &str) -> bool {
    window.query_all_by_label_contains(words).next().is_some()
}

#[test]
fn a_shortcut_opens_the_search_and_its_result_is_shown_at_the_violation() {
    let (id, seconds, pothole, headline) = testkit::pick_by_test_depth(
        ("chain", 1, "ack_before_replication=on", "Stale read"),
        // The headline names the most serious problem. Here the read misses a write because that write was lost.
        ("raft", 8, "ack_before_fsync=on", "Lost write"),
    );
    let mut window = harness(DESK, lab(id, seconds, &[pothole]));
    window.run();
    window.key_press(Key::B);
    window.run();
    window.get_by_label("Search options").click();
    window.run();
    window.get_by_role_and_label(Role::RadioButton, "Linearizability").click_accesskit();
    window.run();
    let had = window.state().state().playback.run().clone();
    window.get_all_by_label("Break it for me").last().unwrap().click_accesskit();
    window.run_steps(2);
    // The failure takes the place of the progress report as soon as it is found.
    let has_found = window.state().state().search.latest_search().unwrap().smallest_failing_run().is_some();
    window.get_by_label(if has_found { "Not linearizable" } else { "Trying to violate Linearizability" });
    window.get_by_role_and_label(Role::Button, "Stop");
    until(&mut window, |state| !state.search.is_running());
    until(&mut window, |state| state.seek_progress.is_none());
    window.run();
    let state = window.state().state();
    let (found, broken, _) =
        state.search.latest_search().and_then(ViolationSearch::smallest_failing_run).expect("it is found");
    assert_eq!(state.playback.run(), found);
    assert_eq!(state.playback.shown_moment(), RunPosition::end_of(broken.at));
    assert_eq!(state.verdict_headline().verdict, actions::verdict::Verdict::Violated);
    assert!(state.verdict_headline().words.starts_with(headline), "{}", state.verdict_headline().words);
    window.get_by_label("Not linearizable");
    window.get_by_role_and_label(Role::Button, "Replay the failure");
    // Below a long list of commands, the button has to be scrolled to.
    window.get_by_role_and_label(Role::Button, "Back to my previous run").scroll_to_me();
    window.run();
    window.get_by_role_and_label(Role::Button, "Back to my previous run").click();
    window.run_steps(3);
    window.run();
    assert_eq!(*window.state().state().playback.run(), had);
    window.get_by_role_and_label(Role::Button, "Show the failure");
}

#[test]
fn a_lab_opens_with_things_to_try_and_ticks_them() {
    let mut state = lab("raft", 8, &[]);
    state.apply_action(Action::OpenLab("raft"));
    state.playback.jump_to(sim::RunPosition::end_of(sim::Time::millis(2_000)));
    let mut window = harness(DESK, state);
    window.run_steps(3);
    window.get_by_label("Try 0/3");
    let state = window.state_mut().state_mut();
    state.apply_action(Action::Do(sim::command::parse_command("crash @leader").unwrap()));
    state.apply_action(Action::Seek(sim::RunPosition::end_of(sim::Time::millis(6_000))));
    window.run_steps(4);
    window.get_by_label("Try 1/3");
}

#[test]
fn an_enabled_pothole_offers_a_search() {
    // This bug takes thousands of runs to find, so the search has no failure to open when it is stopped.
    let mut state = lab("raft", 8, &["lease_under_drift=on"]);
    state.apply_action(Action::ShowTab(SidePanelTab::Settings));
    let mut window = harness(DESK, state);
    window.run();
    // The last one is beside the pothole.
    window.get_all_by_label("Break it for me").next_back().unwrap().click_accesskit();
    window.run_steps(2);
    assert!(window.state().state().search.is_running());
    window.get_by_role_and_label(Role::Button, "Stop").click();
    until(&mut window, |state| !state.search.is_running());
    window.run(); // fails while anything still asks to be repainted
}

#[test]
fn a_ready_made_bug_violates_a_guarantee_in_two_clicks() {
    let mut window = harness(DESK, lab("raft", 8, &[]));
    window.run();
    window.key_press(Key::B);
    window.run();
    window.get_by_label("Plant this bug: Acknowledge before replicating").click();
    until(&mut window, |state| {
        state.seek_progress.is_none() && state.playback.shown_moment().at > sim::Time::ZERO
    });
    window.run(); // time stands until a hand acts
    window.get_by_label(
        "Partition the leader. It keeps acknowledging writes while the other nodes elect a new leader.",
    );
    window.get_by_label("Do it for me: Acknowledge before replicating").click();
    until(&mut window, |state| state.playback.violation_time_and_event("durability").is_some());
    until(&mut window, |state| !state.pace.is_playing());
}

#[test]
fn one_click_searches_a_correct_lab_and_then_offers_a_pothole() {
    let (id, seconds) = testkit::pick_by_test_depth(("chain", 1), ("raft", 8));
    let mut window = harness(DESK, lab(id, seconds, &[]));
    window.run_steps(3);
    window.get_by_label("Break it for me").click();
    window.run_steps(3);
    assert!(window.state().state().search.is_running());
    window.get_by_role_and_label(Role::Button, "Stop").click();
    until(&mut window, |state| !state.search.is_running());
    window.run_steps(3);
    window.get_by_label("The search was stopped");
    window.get_by_role_and_label(Role::CheckBox, "Acknowledge before replicating").click_accesskit();
    window.run_steps(2);
    until(&mut window, |state| !state.search.is_running());
    until(&mut window, |state| state.playback.has_violation());
    window.run_steps(3);
    window.get_by_label("How did this happen?");
}

#[test]
fn on_a_phone_it_is_a_tab_of_the_sheet() {
    let mut state = lab("2pc", 8, &[]);
    state.apply_action(Action::ShowTab(SidePanelTab::ViolationSearch));
    let mut window = harness(PHONE, state);
    window.run();
    window.get_by_role_and_label(Role::Tab, "Break it");
    window.get_by_label("Search options");
}

#[test]
fn matches_the_snapshot() {
    let mut state = lab("raft", 8, &["ack_before_fsync=on"]);
    state.apply_action(Action::ShowTab(SidePanelTab::ViolationSearch));
    snapshot("break-form", PHONE, Theme::Light, state);
}
