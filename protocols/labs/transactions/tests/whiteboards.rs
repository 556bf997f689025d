//! Each lab's whiteboard explains what went wrong in its classic failures.

use sim::command::chaos::ChaosLevel;
use sim::whiteboard::{Diagram, ItemStyle, Panel, PanelRequest, TraceSoFar};
use sim::{EventId, Lab, Time};
use tests::assertions::{assert_says, marked};
use tests::run_helpers::{build_run_setup, run_to_end};
use transactions::{percolator, saga, spanner, two_phase};

const QUIET: &[&str] =
    &["load=off", "clients=2", "latency_min=20ms", "latency_max=20ms", "sync_min=5ms", "sync_max=5ms"];
const TWO_ACCOUNTS: &[&str] = &["shards=2", "accounts=2"];
/// Each transfer reaches its source account first.
const CROSSED_TRANSFERS: &[&str] = &[
    "50ms link n1→n4 delay 100ms",
    "50ms link n2→n3 delay 100ms",
    "100ms transfer c1 rent→food 20",
    "110ms transfer c2 food→rent 5",
];

/// The panel with this ID after `millis` of a quiet run, as a scene that covers the whole run gets it.
fn panel(lab: &'static dyn Lab, id: &str, millis: u64, set: &[&str], commands: &[&str]) -> Panel {
    let at = Time::millis(millis);
    let played =
        run_to_end(lab, build_run_setup(lab, 1, ChaosLevel::None, at, &[QUIET, set].concat(), commands));
    let events = EventId(played.trace.events.len().try_into().unwrap());
    let request = PanelRequest { panel: Some(id), subjects: &[], start: Time::ZERO };
    let past = TraceSoFar::new(&played.trace, events, at, None).with_request(request);
    played.simulation.whiteboard(&past).unwrap().panels.into_iter().find(|panel| panel.id == id).unwrap()
}

fn bank_panel(id: &str, millis: u64, setting: &str, commands: &[&str]) -> Panel {
    panel(&two_phase::LAB, id, millis, &[TWO_ACCOUNTS, &[setting]].concat(), commands)
}

fn labels(panel: &Panel) -> String {
    panel.items().iter().map(|item| item.text.as_str()).collect::<Vec<_>>().join(" | ")
}

fn violations(panel: &Panel) -> Vec<&str> {
    let wrong = panel.items().into_iter().filter(|item| item.style == ItemStyle::Violation);
    wrong.map(|item| item.text.as_str()).collect()
}

/// A graph's arrows, each as `from→to label`, in alphabetical order.
fn arrows(panel: &Panel) -> Vec<String> {
    let Diagram::Graph(graph) = &panel.diagram else { panic!("{} is no graph", panel.id) };
    let name = |card: usize| graph.cards[card].heading.text.lines().next().unwrap();
    let edges = graph.edges.iter();
    let mut arrows: Vec<_> = edges
        .map(|edge| format!("{}→{} {}", name(edge.from_card), name(edge.to_card), edge.label.text))
        .collect();
    arrows.sort();
    arrows
}

#[test]
fn the_logs_show_a_forgotten_commit_and_the_money_that_it_loses() {
    let commands =
        ["50ms partition n3 | n4", "50ms drop next 1 n1→n4 commit", "100ms transfer c1 rent→food 20"];
    let correct = bank_panel("logs", 900, "forget_before_acks=off", &commands);
    assert_says(&labels(&correct), &["prepare T1", "commit T1", "rent 80", "food 120"]);
    assert!(violations(&correct).is_empty());

    let forgetful = bank_panel("logs", 900, "forget_before_acks=on", &commands);
    assert_says(&labels(&forgetful), &["commit T1\ndeleted", "abort T1", "food 100"]);
    assert_eq!(violations(&forgetful), ["180, not 200"]);
}

#[test]
fn the_timeline_of_locks_shows_why_an_audit_is_right_or_wrong() {
    let commands = ["100ms transfer c1 rent→food 20", "195ms link n1→n4 delay 200ms", "240ms audit c2"];
    let locking = bank_panel("locks", 900, "deadlocks=timeout", &commands);
    assert_says(
        &labels(&locking),
        &["T1 exclusive", "T2 waits", "T2 shared", "T2 reads 120", "T2 reports 200"],
    );
    assert!(violations(&locking).is_empty());

    let careless = bank_panel("locks", 900, "audit_without_locks=on", &commands);
    assert_says(&labels(&careless), &["T2 reads 80 (no lock)", "T2 reads 100 (no lock)"]);
    assert_eq!(violations(&careless), ["T2 reports 180"]);
}

#[test]
fn the_wait_for_graph_has_a_cycle_only_in_a_deadlock() {
    let deadlock = bank_panel("wait-for", 500, "deadlocks=timeout", CROSSED_TRANSFERS);
    assert_eq!(arrows(&deadlock), ["T1→T2 waits for food", "T2→T1 waits for rent"]);
    assert_eq!(violations(&deadlock).len(), 2);

    let accounts = bank_panel("accounts", 500, "deadlocks=timeout", CROSSED_TRANSFERS);
    assert_says(&labels(&accounts), &["rent 100\nT1 holds, T2 waits", "food 100\nT2 holds, T1 waits"]);

    let wait_die = bank_panel("wait-for", 900, "deadlocks=wait-die", CROSSED_TRANSFERS);
    assert_eq!(arrows(&wait_die), ["T1→T2 waited for food", "T2→T1 may not wait for rent"]);
    assert!(violations(&wait_die).is_empty());
}

#[test]
fn write_skew_is_a_cycle_that_serializable_isolation_prevents() {
    let commands = ["1s take c1 ann 150", "1.05s take c2 bob 150"];
    let draw = |id, isolation| panel(&percolator::LAB, id, 3_000, &[isolation], &commands);

    let skew = draw("dependencies", "isolation=snapshot");
    assert_eq!(arrows(&skew), ["T1→T2 T1 missed the write to bob", "T2→T1 T2 missed the write to ann"]);
    assert_eq!(violations(&skew).len(), 2);
    assert_eq!(violations(&draw("schedule", "isolation=snapshot")), ["−100"]);

    assert_eq!(arrows(&draw("dependencies", "isolation=serializable")), ["T1→T2 T2 saw the write to ann"]);
    let schedule = draw("schedule", "isolation=serializable");
    assert_says(
        &labels(&schedule),
        &["aborts\nnot serializable", "retries and reads\nann −50, bob 100", "is declined"],
    );
    assert!(violations(&schedule).is_empty());
}

#[test]
fn two_phase_commit_shows_a_partial_commit() {
    let set = ["shards=2", "accounts=2", "abort_in_doubt=on"];
    let commands = ["50ms drop next 1 n1→n4 commit", "60ms transfer c1 rent→food 20"];
    let marked = marked(&two_phase::LAB, (3, 600), "atomic", &set, &commands);
    assert_says(
        &marked,
        &["aborted |", "participant n3 committed T1, but participant n4 aborted it on its own"],
    );
}

#[test]
fn two_phase_commit_blames_no_transaction_for_a_crash_that_it_survives() {
    let commands = [
        "50ms drop next 1 n1→n4 commit",
        "60ms transfer c1 rent→food 20",
        "300ms crash n4",
        "400ms restart n4",
    ];
    let marked = marked(&two_phase::LAB, (3, 2_000), "atomic", &["shards=2", "accounts=2"], &commands);
    assert_eq!(marked, "A guarantee was violated at 2.000 s.");
}

#[test]
fn a_saga_shows_a_duplicate_charge() {
    let commands = ["50ms drop next 1 n2→n1 done", "60ms buy c1 jazz from rent"];
    let marked = marked(&saga::LAB, (5, 550), "conservation", &["no_idempotency_keys=on"], &commands);
    assert_says(&marked, &["charge again", "applied 2 times at n2", "Duplicate charge"]);
}

#[test]
fn percolator_tells_a_lost_update_from_write_skew() {
    let commands = ["1s take c1 ann 60", "1s take c2 ann 60"];
    let lost = marked(&percolator::LAB, (1, 2_000), "serializable", &["blind_retry=on"], &commands);
    assert_says(&lost, &["T1 lost", "Lost update"]);
    let commands = ["900ms link n2→n4 delay 300ms", "1s take c1 ann 150", "1.3s take c2 bob 150"];
    let skew = marked(&percolator::LAB, (1, 3_000), "serializable", &["isolation=snapshot"], &commands);
    assert_says(&skew, &["Write skew", "is -100"]);
}

#[test]
fn spanner_shows_a_commit_acknowledged_before_its_timestamp() {
    let set = [
        "uncertainty=100ms",
        "latency_min=10ms",
        "latency_max=10ms",
        "sync_min=5ms",
        "sync_max=5ms",
        "no_commit_wait=on",
    ];
    let commands = ["1s add c1 ann 60", "1.07s add c2 bob 40", "1.14s read c3 ann"];
    let marked = marked(&spanner::LAB, (104, 2_000), "strict-serializable", &set, &commands);
    assert_says(
        &marked,
        &["reads ann 100, bob 140", "acknowledged before its timestamp", "Stale read", "1.227 s"],
    );
}
