//! The window shows the notes on settings and commands.

use actions::{Action, RunEdit, SidePanelTab};
use egui_kittest::kittest::Queryable;

use super::{DESK, harness, lab};

#[test]
fn contradictory_settings_are_noted_above_the_settings() {
    let mut state = lab("log", 5, &["latency_min=1s", "latency_max=1ms"]);
    state.apply_action(Action::ShowTab(SidePanelTab::Settings));
    let mut window = harness(DESK, state);
    window.run_steps(3);
    window.get_by_label_contains("latency_min=1s is greater than latency_max=1ms");
}

#[test]
fn a_command_for_a_missing_node_is_noted_in_the_list() {
    let mut state = lab("paxos", 5, &[]);
    let command = sim::command::parse_timed_command("1s put c1 list=milk to n99").unwrap();
    state.apply_action(Action::Edit(RunEdit::Commands(vec![command])));
    state.apply_action(Action::ShowTab(SidePanelTab::Commands));
    let mut window = harness(DESK, state);
    window.run_steps(3);
    window.get_by_label_contains("There is no node n99");
}
