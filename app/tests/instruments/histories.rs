//! The viewer for histories that are imported from files.

use super::{DESK, PHONE, harness, lab, snapshot};
use check::names::Guarantee;
use eframe::egui::accesskit::Role;
use eframe::egui::{DroppedFile, Key, Theme};
use egui_kittest::kittest::Queryable;
use sim::{RunPosition, Time};
use state::State;
use std::path::Path;
use std::sync::Arc;

/// A register history with two clients and a partition, in which the second client reads an overwritten value.
const STALE: &str = "{:process 0, :type :invoke, :f :write, :value 3, :time 1000000000}
{:process 0, :type :ok, :f :write, :value 3, :time 1200000000}
{:process 1, :type :invoke, :f :read, :value nil, :time 1250000000}
{:process 1, :type :ok, :f :read, :value 3, :time 1290000000}
{:process :nemesis, :type :info, :f :start-partition, :value nil, :time 1300000000}
{:process 0, :type :invoke, :f :write, :value 4, :time 1400000000}
{:process 0, :type :ok, :f :write, :value 4, :time 1500000000}
{:process 2, :type :invoke, :f :write, :value 5, :time 1520000000}
{:process 1, :type :invoke, :f :read, :value nil, :time 1600000000}
{:process 1, :type :ok, :f :read, :value 3, :time 1700000000}
{:process :nemesis, :type :info, :f :stop-partition, :value nil, :time 1800000000}
{:process 2, :type :info, :f :write, :value 5, :time 2100000000}
";

fn opened() -> State {
    let mut state = lab("raft", 8, &[]);
    state.open_file("stale-read.edn", STALE.as_bytes());
    state.history.as_mut().expect("it reads").run_check_to_completion();
    state
}

/// A dropped file whose contents are in memory.
#[derive(Debug)]
struct InMemory(&'static str, &'static [u8]);

impl DroppedFile for InMemory {
    fn path(&self) -> &Path {
        Path::new(self.0)
    }

    fn bytes(&self) -> Result<Vec<u8>, String> {
        Ok(self.1.to_vec())
    }
}

#[test]
fn a_dropped_history_is_judged_and_scrubbed_like_a_run() {
    let mut window = harness(DESK, lab("raft", 8, &[]));
    window.run();
    let file = InMemory("/somewhere/stale-read.edn", STALE.as_bytes());
    window.input_mut().dropped_files.push(Arc::new(file));
    window.run_steps(4);
    window.run();
    window.get_by_label("stale-read.edn");
    window.get_by_role_and_label(Role::Button, "Not linearizable");
    let history = window.state().state().history.as_ref().expect("it is open");
    assert_eq!(history.selected_guarantee(), Some(Guarantee::Linearizable));
    assert_eq!(history.playhead_position().at, history.timeline_data().end);
    window.key_press(Key::Home);
    window.run();
    window.get_by_role_and_label(Role::Button, "No violation before 0.700 s");
    window.key_press(Key::ArrowRight);
    window.run();
    let history = window.state().state().history.as_ref().expect("it is open");
    assert_eq!(history.playhead_position(), RunPosition::end_of(Time::millis(200)));
    window.get_by_label("Back to the run").click();
    window.run();
    assert!(window.state().state().history.is_none());
    window.get_by_role_and_label(Role::Button, "Linearizable so far");
}

#[test]
fn an_invalid_history_is_reported_and_changes_nothing() {
    let mut window = harness(DESK, lab("raft", 8, &[]));
    window.run();
    window.input_mut().dropped_files.push(Arc::new(InMemory("cat.png", b"\x89PNG\r\n\x1a\n")));
    window.run_steps(3);
    let state = window.state().state();
    assert!(state.history.is_none());
    assert!(state.toasts.visible_toasts().iter().any(|toast| toast.text.starts_with("cat.png: ")));
}

#[test]
fn the_model_map_describes_the_history() {
    let mut window = harness(PHONE, opened());
    window.run();
    window.get_by_label("Play");
    window.state_mut().state_mut().apply_action(actions::Action::Open(actions::Overlay::ConsistencyModels));
    window.run_steps(3);
    window.run();
    window.get_all_by_label("Linearizability, violated").last().expect("it is listed").click();
    window.run();
    window.get_by_label("Violated in this history");
    assert!(window.state().state().selected_model_counterexample().len() > 1);
}

#[test]
fn matches_the_snapshot() {
    snapshot("history", PHONE, Theme::Dark, opened());
}

#[test]
fn a_history_whose_required_guarantees_cannot_be_checked_does_not_pass() {
    let mut state = lab("raft", 8, &[]);
    state.open_file("stale-read.edn", STALE.replacen('}', ", :potholes-asked [:progress]}", 1).as_bytes());
    state.history.as_mut().expect("it reads").run_check_to_completion();

    let mut window = harness(DESK, state);
    window.run();
    window.get_by_role_and_label(Role::Button, "No required guarantee can be checked");
}
