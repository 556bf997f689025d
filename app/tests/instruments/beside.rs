//! Two runs side by side.

use super::{DESK, PHONE, harness, lab, snapshot, until};
use actions::{Action, ComparisonAction, ComparisonVariation, SidePanelTab};
use eframe::egui::accesskit::Role;
use eframe::egui::{Key, Theme};
use egui_kittest::kittest::Queryable;
use sim::view::ActorStatus;
use sim::{ActorId, RunPosition, Time};
use state::State;

#[test]
fn a_compared_lab_gets_the_same_faults() {
    let mut state = lab("raft", 8, &[]);
    state.playback.jump_to(RunPosition::end_of(Time::millis(2_000)));
    let mut window = harness(DESK, state);
    window.run();
    window.key_press(Key::V);
    window.run();
    window.get_by_label("Find a lab").focus();
    window.run();
    window.get_by_label("Find a lab").type_text("byzantine");
    window.run();
    assert!(
        window.query_by_role_and_label(Role::Button, "Dynamo-style quorums").is_none(),
        "it is no answer"
    );
    window.get_by_role_and_label(Role::Button, "PBFT").click();
    window.run_steps(3);
    until(&mut window, |state| {
        state
            .beside
            .as_ref()
            .is_some_and(|beside| beside.compared_run_playback().shown_moment().at == Time::millis(2_000))
    });
    window.run();
    assert_eq!(window.get_all_by_label("Cluster").count(), 2);
    window.get_by_label("Raft (left)");
    window.get_by_label("PBFT (right)");
    window
        .state_mut()
        .state_mut()
        .apply_action(Action::Do(sim::command::parse_command("crash n2").expect("a command")));
    window.run_steps(3);
    window.run();
    let beside = window.state().state().beside.as_ref().expect("it stands");
    let other = beside.compared_run_playback().view().actor(ActorId::node(2)).expect("it has a second node");
    assert_eq!(other.status, ActorStatus::Down, "the same fault there");
    window.get_by_role_and_label(Role::Button, "Play").click();
    window.run_steps(6);
    window.get_by_label("Pause").click();
    window.run_steps(6);
    window.run();
    let state = window.state().state();
    let there = state.beside.as_ref().map(|beside| beside.compared_run_playback().shown_moment().at);
    assert_eq!(there, Some(state.playback.shown_moment().at), "both play together");
    window.get_by_role_and_label(Role::Button, "Stop comparing").click();
    window.run();
    assert_eq!(window.get_all_by_label("Cluster").count(), 1);
}

#[test]
fn on_a_phone_the_runs_are_stacked() {
    let mut window = harness(PHONE, compared());
    window.run_steps(3);
    window.run();
    let clusters: Vec<_> = window.get_all_by_label("Cluster").map(|cluster| cluster.rect()).collect();
    assert!(clusters.len() == 2 && clusters[0].bottom() <= clusters[1].top(), "{clusters:?}");
}

/// A comparison in which only the main run has a stale read.
fn compared() -> State {
    let mut state = lab("raft", 8, &["unconfirmed_reads=on"]);
    state.wide = true;
    state.playback.jump_to(RunPosition::end_of(Time::millis(2_000)));
    state.apply_action(Action::Do(sim::command::parse_command("partition @leader").expect("a command")));
    state.apply_action(Action::ShowTab(SidePanelTab::Comparison));
    state.apply_action(Action::Comparison(ComparisonAction::Compare(ComparisonVariation::Setting(
        "unconfirmed_reads=off".to_owned(),
    ))));
    state.apply_action(Action::Seek(RunPosition::end_of(Time::millis(6_000))));
    while state.tick(0.1) {}
    state
}

#[test]
fn matches_the_snapshot() {
    snapshot("beside", PHONE, Theme::Dark, compared());
}
