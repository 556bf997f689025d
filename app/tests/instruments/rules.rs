//! Rule cards in the window: the rule that fired, the line that a pothole changes, and the reasons for an election.

use actions::{Action, RULES_TAB_ID, RunEdit, Selection, SidePanelTab};
use egui_kittest::kittest::Queryable;
use sim::{RunPosition, Time};
use state::State;

use super::{DESK, harness, lab};

fn at_the_end(mut state: State) -> State {
    state.playback.jump_to(RunPosition::end_of(state.playback.run().end));
    state
}

#[test]
fn a_selected_event_shows_its_rule_and_the_values_compared() {
    let mut state = at_the_end(lab("lock", 2, &[]));
    let firings =
        state.playback.rules_fired_between(RunPosition::START, RunPosition::end_of(Time::millis(2_000)));
    let grant = firings.iter().find(|firing| firing.rule_id == "grant").unwrap();
    assert!(grant.source_location.file().ends_with("service.rs"), "{}", grant.source_location);
    let sentence = format!("Lock service n2 {}.", grant.explanation);
    state.apply_action(Action::ShowView(RULES_TAB_ID.to_owned()));
    let mut window = harness(DESK, state);
    window.run_steps(3);
    assert_eq!(window.query_all_by_label(&sentence).count(), 0);
    window.state_mut().state_mut().apply_action(Action::Select(Selection::Event(grant.event)));
    window.run_steps(3);
    assert!(sentence.contains("grants token 1"), "{sentence}");
    assert_eq!(window.query_all_by_label(&sentence).count(), 2, "on the card and in the inspector");
}

#[test]
fn enabling_a_pothole_shows_the_line_that_it_changes() {
    const BUGGY: &str = "if anyone holds the lock:";
    let mut state = lab("lock", 2, &[]);
    state.apply_action(Action::ShowView(RULES_TAB_ID.to_owned()));
    state.apply_action(Action::ShowTab(SidePanelTab::Settings));
    let mut window = harness(DESK, state);
    window.run_steps(3);
    assert_eq!(window.query_all_by_label(BUGGY).count(), 0);
    window
        .state_mut()
        .state_mut()
        .apply_action(Action::Edit(RunEdit::Parameter("release_any=on".to_owned())));
    window.run_steps(5);
    assert_eq!(window.query_all_by_label(BUGGY).count(), 2, "on the card and below the switch");
}

#[test]
fn an_election_is_explained_by_the_timeout_and_each_vote() {
    let mut state = at_the_end(lab("raft", 2, &[]));
    let leads = |actor: &&sim::view::ActorView| actor.role.is_some_and(|role| role.label == "leader");
    let leader = state.displayed_view().actors.iter().find(leads).unwrap().id;
    state.apply_action(Action::Select(Selection::Actor(leader)));
    state.apply_action(Action::ShowTab(SidePanelTab::Inspector));
    let mut window = harness(DESK, state);
    window.run_steps(3);
    window.get_by_label(&format!("Why is {leader} the leader?"));
    let votes = window.query_all_by_label_contains(&format!("grants its vote to {leader}")).count();
    assert_eq!(votes, 2, "a majority of five needs two more votes");
    window.get_by_label_contains("election timeout");
}

#[test]
fn the_differences_from_the_real_system_open_in_the_inspector() {
    let mut window = harness(DESK, lab("lock", 2, &[]));
    window.run_steps(3);
    window.get_by_label_contains("Distributed lock").click();
    window.run_steps(3);
    window.get_by_label("About this lab").click();
    window.run_steps(3);
    assert!(window.query_by_label_contains("A lease is never extended").is_none());
    window.get_by_label("How this differs from the real system").click();
    window.run_steps(3);
    window.get_by_label_contains("A lease is never extended");
}
