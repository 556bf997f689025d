//! What a search is about, and what counts as a pass.

use actions::{Action, RunEdit, ViolationSearchAction};
use egui_kittest::kittest::Queryable;
use run::Run;
use sim::command::parse_command;

use super::first_node::{broadcast_lab, paste, program};
use super::{DESK, PHONE, act, finish_search, harness, lab, open, press, shows};

const START: Action = Action::Search(ViolationSearchAction::StartSearch);

#[test]
fn a_search_without_requests_is_not_a_pass() {
    let mut window = open(lab("chain", 1, &["load=off"]));
    press(&mut window, "Break it for me");
    finish_search(&mut window);
    assert!(shows(&window, "Nothing was tested") && !shows(&window, "No violation found"));

    press(&mut window, "Turn on the load and search again");
    finish_search(&mut window);
    window.get_by_label("No violation found");

    act(&mut window, Action::Edit(RunEdit::Parameter("clients=1".to_owned())));
    assert!(shows(&window, "Out of date") && !shows(&window, "No violation found"));
}

#[test]
fn a_search_runs_the_text_in_the_editor_first() {
    let mut window = broadcast_lab();
    paste(&mut window, "class Node(:");
    act(&mut window, START);
    let state = window.state().state();
    assert!(state.search.latest_search().is_none());
    assert!(state.toasts.visible_toasts().last().unwrap().text.contains("Fix the error at line 1"));

    paste(&mut window, program("first.py"));
    act(&mut window, START);
    let results = window.state().state().shown_results();
    assert!(matches!(&results[..], [tested] if tested.is_current && tested.text == program("first.py")));
}

#[test]
fn a_request_to_a_missing_node_is_refused_but_a_stored_one_opens() {
    for (id, text) in [
        ("raft", "put c1 x=1 to n9"),
        ("raft", "get c1 x @n9"),
        ("swim", "work c1 at n19"),
        ("snapshot", "send c1 5 n1 n9"),
    ] {
        let mut state = lab(id, 5, &[]);
        state.apply_action(Action::Do(parse_command(text).unwrap()));
        let message = &state.toasts.visible_toasts().last().unwrap().text;
        assert!(
            state.playback.run().commands.is_empty() && message.contains("no node n"),
            "{text}: {message}"
        );
    }

    let raft = lab("raft", 5, &[]);
    assert_eq!(raft.playback.validate_command(&parse_command("get c1 n9 to n5").unwrap()), Ok(()));
    assert!(Run::parse("potholes 1\nlab raft\nat 1s put c1 x=1 to n9\n", catalog::labs()).is_ok());
}

#[test]
fn the_search_stays_in_reach_behind_many_faults() {
    for size in [DESK, PHONE] {
        let mut state = lab("raft", 8, &["ack_before_fsync=on"]);
        state.playback.advance_to(sim::Time::millis(1_000));
        for fault in ["partition n1 n2", "crash n3", "pause n4", "slow n5 10x"] {
            state.apply_action(Action::Do(parse_command(fault).unwrap()));
            let mut window = harness(size, state);
            window.run_steps(4);

            let button = window.get_by_label("Break it for me").rect();
            assert!(button.right() <= window.get_by_label("Undo").rect().left(), "{size}: {fault}");
            state = std::mem::replace(window.state_mut().state_mut(), lab("raft", 1, &[]));
        }
    }
}
