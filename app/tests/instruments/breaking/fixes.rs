//! A story's fix is offered side by side only if it fixes the run.

use actions::{Action, SidePanelTab};
use egui_kittest::kittest::Queryable;
use run::{Playback, Run};
use sim::RunPosition;
use state::State;
use state::storage::saved_state::SavedState;

use super::{Window, act, open, press, shows};

const FIX_BUTTON: &str = "Run the fix side by side";

/// The verdict at the end of the run that `text` describes.
fn verdict(text: &str) -> Window {
    let run = Run::parse(&format!("potholes 1\n{text}"), catalog::labs()).unwrap().run;
    let end = RunPosition::end_of(run.end);
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();

    let mut window = open(State::new(Playback::new(run), saved));
    act(&mut window, Action::Seek(end));
    act(&mut window, Action::ShowTab(SidePanelTab::Verdict));
    window.get_by_label("Copy as Markdown");
    window
}

#[test]
fn a_pothole_that_was_turned_on_during_the_run_has_a_fix() {
    let mut window = verdict("lab 2pc\nfor 8s\nat 2s set unlock_at_vote=on\n");
    press(&mut window, FIX_BUTTON);
    act(&mut window, Action::Seek(RunPosition::end_of(sim::Time::millis(8_000))));

    let state = window.state().state();
    let comparison = state.beside.as_ref().unwrap();
    assert!(state.playback.has_violation() && !comparison.compared_run_playback().has_violation());
    let [with_bug, fixed] = comparison.run_titles();
    assert_ne!(with_bug, fixed);
}

#[test]
fn a_change_that_only_withdraws_the_guarantee_is_not_offered() {
    let window =
        verdict("lab dynamo 3\nset n=2\nset r=1\nset w=1\nset weak_quorum=on\nseed 3\nchaos high\nfor 10s\n");
    assert!(shows(&window, "This change alone does not fix the run") && !shows(&window, FIX_BUTTON));
}

#[test]
fn a_fix_that_keeps_the_strict_quorum_is_offered() {
    let commands = "at 200ms partition n1 n2 n4\nat 226ms put c3 x=tea\nat 300ms get c1 x\n";
    let settings = "set nodes=4\nset load=off\nset weak_quorum=on\nseed 918201\nfor 442ms\n";
    verdict(&format!("lab dynamo 3\n{settings}{commands}")).get_by_label(FIX_BUTTON);
}
