//! Tests the CRDT lab under every fault that it claims to tolerate.

use crate::support::{broken, panel_at_end, scripted};
use replication::documents::LAB;
use sim::Time;
use sim::command::chaos::ChaosLevel;
use sim::trace::timeline_data::OperationOutcome;
use sim::whiteboard::DiagramItem;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{assert_guarantees_hold_under_chaos, build_run_setup, run_to_end};

tests::conformance!(LAB);

#[test]
fn guarantees_hold_under_constant_editing() {
    assert_guarantees_hold_under_chaos(&LAB, 30, &["nodes=5", "think_time=40ms"]);
    assert_guarantees_hold_under_chaos(&LAB, 30, &["nodes=2", "think_time=40ms"]);
}

/// An fsync that began while the disk was 100 times slower takes its full time, even if the fault heals in the meantime.
#[test]
fn delivery_deadlines_allow_for_slow_fsyncs() {
    assert_guarantees_hold_under_chaos(&LAB, 50, &["sync_min=66ms"]);
}

#[test]
fn a_scan_finds_violations() {
    assert_full_scan_detects_violations(&LAB, &["insert_newest_first=on"], &["non-interleaving"]);
    assert_full_scan_detects_violations(&LAB, &["send_before_durable=on"], &["convergent"]);
}

/// The response to the last item that fits is lost, so the user retries that request when the list is already full.
#[test]
fn a_retried_add_succeeds_even_if_it_filled_the_list() {
    let add =
        |at: u64| format!("{}ms add c1 {}", at * 10, if at == 400 { "last".into() } else { at.to_string() });
    let mut commands: Vec<String> = (1..=401).map(add).collect();
    commands.push("3.995s drop next 1 n1→c1 reply".to_owned());
    let commands: Vec<&str> = commands.iter().map(String::as_str).collect();
    let set =
        ["load=off", "nodes=2", "latency_min=0s", "latency_max=0s", "sync_min=0s", "sync_max=0s", "work=0s"];
    let run =
        run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(6_000), &set, &commands));
    let outcomes: Vec<OperationOutcome> =
        run.trace.timeline.operations[398..].iter().map(|it| it.outcome).collect();
    assert_eq!(outcomes, [OperationOutcome::Ok, OperationOutcome::Ok, OperationOutcome::Failed]);
    assert!(run.trace.facts.iter().any(|fact| fact.name == "duplicate-detected"));
}

/// Returns the invariants that are violated when n1 makes `edit` while offline and n2 then saves a newer file.
fn overwritten(first: &str, edit: &str) -> Vec<&'static str> {
    let (first, edit) = (format!("0.5s {first}"), format!("1.5s {edit}"));
    let commands = [&first, "1s partition n1 | n2", &edit, "2s count c2 3", "3s reconnect"];
    assert_eq!(broken(&scripted(&LAB, 6, "nodes=2", &commands)), [""; 0], "merging keeps {edit}");
    broken(&scripted(&LAB, 6, "nodes=2 newest_file_wins=on", &commands))
}

#[test]
fn lost_counts_tags_and_values_are_reported() {
    for edit in ["count c1 5", "tag c1 party", "put c1 shop=corner"] {
        assert_eq!(overwritten("look c1", edit), ["no-lost-edits"], "{edit}");
    }
}

#[test]
fn a_removed_tag_or_replaced_value_that_returns_is_reported() {
    assert_eq!(overwritten("tag c1 party", "untag c1 party"), ["no-resurrection"]);
    assert_eq!(overwritten("put c1 shop=corner", "put c1 shop=market"), ["causal-overwrites"]);
}

#[test]
fn an_acknowledged_change_that_a_crash_undoes_is_reported() {
    // The device restarts while its acknowledgement is in flight, and then after it has arrived.
    for crash in ["1.015s", "1.1s"] {
        let (crash, restart) = (format!("{crash} crash n1 keep 0"), format!("{crash} restart n1"));
        let commands = ["0.5s partition n1 | n2", "1s add c1 milk", &crash, &restart];
        let set = "nodes=2 latency_min=10ms latency_max=10ms sync_min=200ms sync_max=200ms";
        assert_eq!(broken(&scripted(&LAB, 3, set, &commands)), [""; 0]);
        let hasty = scripted(&LAB, 3, &format!("{set} send_before_durable=on"), &commands);
        assert_eq!(broken(&hasty), ["no-lost-edits"], "{crash}");
    }
}

#[test]
fn a_change_that_never_arrives_is_reported_when_nothing_else_happens() {
    let commands = ["0.5s partition n1 | n2", "1s add c1 milk", "2s reconnect"];
    assert_eq!(broken(&scripted(&LAB, 10, "nodes=2 send_once=on", &commands)), ["eventual-delivery"]);
    assert_eq!(broken(&scripted(&LAB, 10, "nodes=2", &commands)), [""; 0]);
}

#[test]
fn an_item_that_returns_after_every_device_saw_its_deletion_is_reported() {
    // A copy of the document that still has milk reaches n2 at about 15 s.
    let commands = [
        "0.5s partition n1 | n2",
        "1s add c1 milk",
        "4.9s link n1->n2 delay 10s",
        "5s reconnect",
        "6s link n1->n2 ok",
        "8s delete c1 milk",
        "12s add c1 tea",
    ];
    let played = scripted(&LAB, 17, "nodes=2 expire_tombstones=on tombstone_ttl=1s", &commands);
    assert_eq!(broken(&played), ["no-resurrection", "convergent"]);
    assert_eq!(broken(&scripted(&LAB, 17, "nodes=2", &commands)), [""; 0]);
}

#[test]
fn the_whiteboard_shows_each_device_s_entries_and_tag_ids() {
    let offline = [
        "0.1s tag c1 party",
        "0.5s partition n1 | n2",
        "0.6s tag c1 party",
        "0.6s untag c2 party",
        "0.8s count c2 3",
    ];
    let cells = |commands: &[&str], id: &str| {
        let panel = panel_at_end(&scripted(&LAB, 3, "nodes=2", commands), id);
        let text = |item: &DiagramItem| format!("{}{}", if item.is_struck_out { "-" } else { "" }, item.text);
        Vec::from_iter(panel.items().into_iter().map(text)).join(", ")
    };
    assert_eq!(cells(&offline, "counter"), "on n1, 0, 0, 0, on n2, 0, 3, 3");
    assert_eq!(cells(&offline, "tags"), "on n1, party, party, party, on n2, -party, not seen, no tags");

    let synced = [&offline[..], &["1s heal"]].concat();
    assert_eq!(cells(&synced, "counter"), "on n1, 0, 3, 3, on n2, 0, 3, 3");
    assert_eq!(cells(&synced, "tags"), "on n1, -party, party, party, on n2, -party, party, party");
}
