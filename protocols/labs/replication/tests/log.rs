//! Tests the Kafka-style log under every fault that it claims to tolerate.

use crate::support::{broken, facts, last_output, measure, outcomes, scripted, shown_as_wrong};
use replication::log::LAB;
use sim::Lab;
use sim::lab::FaultClass;
use sim::trace::timeline_data::OperationOutcome;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{assert_guarantees_hold_under_chaos, parameters_with_overrides};

tests::conformance!(LAB);

#[test]
fn guarantees_hold_under_frequent_leader_changes() {
    assert_guarantees_hold_under_chaos(
        &LAB,
        40,
        &["partitions=3", "brokers=5", "session_timeout=250ms", "think_time=40ms"],
    );
}

#[test]
fn a_scan_finds_violations() {
    assert_full_scan_detects_violations(&LAB, &["unclean_election=on"], &["log-matching"]);
}

const PLAIN: &str = "consumers=0 transactions=0";
const FIXED_LATENCY: &str = "latency_min=20ms latency_max=20ms";

#[test]
fn lost_counts_records_that_a_deposed_leader_took() {
    let commands =
        ["1s partition n1 | n2 n3 n4", "2.5s send c1 tea", "3s send c1 rice", "4s reconnect", "5s poll c2 0"];
    for (acks, lost) in [("1", 2.0), ("0", 2.0), ("all", 0.0)] {
        let played = scripted(&LAB, 6, &format!("{PLAIN} acks={acks}"), &commands);
        assert_eq!(measure(&played, "lost"), lost, "acks={acks}");
    }
}

#[test]
fn lost_counts_a_dropped_send_but_not_one_in_flight() {
    let lost = |commands: &[&str]| measure(&scripted(&LAB, 2, &format!("{PLAIN} acks=0"), commands), "lost");
    assert_eq!(lost(&["1s crash n1", "1.1s send c1 tea"]), 1.0);
    assert_eq!(lost(&["1.999s send c1 tea"]), 0.0);
    assert_eq!(lost(&["0.5s send c1 tea", "1s elect n2", "1.5s elect n3"]), 0.0);
}

#[test]
fn lost_counts_the_records_of_a_committed_transaction() {
    let commands =
        ["0.1s crash n2", "1s transact c1 milk tea", "2s crash n1", "2s crash n3", "2s restart n2"];
    assert_eq!(measure(&scripted(&LAB, 4, "consumers=0 unclean_election=on", &commands), "lost"), 2.0);
}

#[test]
fn a_transaction_does_not_commit_on_fewer_than_min_insync_replicas() {
    let set = format!("consumers=0 {FIXED_LATENCY}");
    let commands = ["1s transact c1 milk tea", "1.25s partition n3 | n1 n2", "3s poll c2 0"];
    let cut = scripted(&LAB, 4, &set, &commands);
    assert_eq!(facts(&cut, "decided").len(), 1, "only the coordinator has the decision");
    assert_ne!(outcomes(&cut)[0], OperationOutcome::Ok);
    assert_eq!((last_output(&cut), broken(&cut)), (None, vec![]), "no marker has made milk readable");

    let healed = scripted(&LAB, 4, &set, &[commands[0], commands[1], "2s reconnect", commands[2]]);
    assert_eq!((outcomes(&healed)[0], last_output(&healed).as_deref()), (OperationOutcome::Ok, Some("milk")));
}

#[test]
fn an_offset_commit_is_not_acknowledged_on_fewer_than_min_insync_replicas() {
    let commands = ["1s send c1 milk", "1s send c2 tea", "1.12s partition n3 | n1 n2"];
    let played = scripted(&LAB, 4, FIXED_LATENCY, &commands);
    assert_eq!(facts(&played, "committed").len(), 1, "the coordinator has appended the first commit");
    assert_eq!(facts(&played, "processed").len(), 1, "the consumer still waits for that commit");
}

#[test]
fn a_record_that_is_processed_twice_is_reported() {
    let set = format!("{FIXED_LATENCY} consumers=2");
    let calm = scripted(&LAB, 4, &set, &["1s send c1 milk"]);
    assert_eq!((broken(&calm), measure(&calm, "reprocessed")), (vec![], 0.0));
    let played = scripted(&LAB, 4, &set, &["0.99s partition n5 | n3", "1s send c1 milk"]);
    assert_eq!((broken(&played), measure(&played, "reprocessed")), (vec!["at-most-once"], 1.0));
}

#[test]
fn a_skipped_record_is_reported_even_if_it_is_the_last_one() {
    let set = format!("{FIXED_LATENCY} record_processing_time=1s commit_before_processing=on");
    let crashed = scripted(&LAB, 4, &set, &["1s send c1 milk", "1.5s crash n5"]);
    assert_eq!(broken(&crashed), ["at-least-once"]);
    let paused = scripted(&LAB, 5, &set, &["1s send c1 milk", "1.5s pause n5 for 2s"]);
    assert_eq!((broken(&paused), facts(&paused, "processed").len()), (vec![], 1), "n5 finishes it late");
}

#[test]
fn without_fsync_records_survive_one_power_failure_but_not_three() {
    let run = |fsync: &str, nodes: &[&str]| {
        let failure = |node| [format!("1.5s crash {node} keep 0"), format!("1.6s restart {node}")];
        let failures: Vec<String> = nodes.iter().flat_map(failure).collect();
        let commands: Vec<&str> = failures.iter().map(String::as_str).chain(["1s send c1 milk"]).collect();
        measure(&scripted(&LAB, 3, &format!("{PLAIN} fsync={fsync}"), &commands), "lost")
    };
    let all = ["n1", "n2", "n3"];
    assert_eq!([run("record", &all), run("checkpoint", &all[..1]), run("checkpoint", &all)], [0.0, 0.0, 1.0]);
    let claims = LAB.claims(&parameters_with_overrides(&LAB, &["fsync=checkpoint"]));
    assert!(!claims[0].tolerates.contains(&FaultClass::Crash));
    assert_guarantees_hold_under_chaos(&LAB, 40, &["fsync=checkpoint"]);
}

#[test]
fn the_strict_min_isr_rule_hides_under_replicated_records() {
    let read = |strict: &str, more: &[&str]| {
        let commands = [&["0.5s partition n1 | n2 n3", "1s send c1 milk", "3.5s poll c2 0"], more].concat();
        last_output(&scripted(&LAB, 4, &format!("{PLAIN} acks=1 strict_min_insync={strict}"), &commands))
    };
    assert_eq!(read("off", &[]).as_deref(), Some("milk"));
    assert_eq!(read("on", &[]), None);
    assert_eq!(read("on", &["2.5s reconnect"]).as_deref(), Some("milk"));
    assert_guarantees_hold_under_chaos(&LAB, 40, &["strict_min_insync=on"]);
}

#[test]
fn an_election_that_changes_nothing_says_why() {
    for (commands, reason) in [
        (&["1s elect n4"][..], "n4 is not a broker"),
        (&["1s elect n1"], "n1 is already the leader"),
        (&["0.1s crash n2", "1s elect n2"], "n2 is fenced"),
        (&["0.1s partition n1 | n2", "0.2s send c1 milk", "1.5s elect n2"], "n2 is not an in-sync replica"),
    ] {
        let played = scripted(&LAB, 2, PLAIN, commands);
        assert!(facts(&played, "declined").concat().contains(reason), "{commands:?}");
        assert_eq!(measure(&played, "elections"), 0.0);
    }
    assert_eq!(facts(&scripted(&LAB, 2, PLAIN, &["1s elect n2"]), "declined"), [""; 0]);
}

#[test]
fn the_whiteboard_marks_the_record_in_question() {
    let lossy = format!("{PLAIN} acks=1");
    let retrying = format!("{PLAIN} no_idempotence=on");
    for (set, faults, note) in [
        ("", &["1.2s pause n5 for 1.5s"][..], "Offset 0 (tea) was processed twice, by n6 and then by n5"),
        (
            "commit_before_processing=on",
            &["1.3s crash n5"],
            "Offset 0 (tea) was never processed. Consumer n5",
        ),
        (&lossy, &["0.9s partition n1 | n2 n3", "1.2s crash n1"], "Offset 0 (tea) is lost. Broker n1"),
        (&retrying, &["0.9s drop next 1 n1→c1 reply"], "The log has “tea” twice, at offsets 0 and 1"),
    ] {
        let set = format!("{FIXED_LATENCY} record_processing_time=300ms {set}");
        let wrong = shown_as_wrong(&scripted(&LAB, 4, &set, &[faults, &["1s send c1 tea"]].concat()));
        assert!(wrong.len() > 1 && wrong.iter().any(|text| text.starts_with(note)), "{wrong:?}");
        let healthy = scripted(&LAB, 4, &set, &["1s send c1 tea"]);
        assert_eq!(shown_as_wrong(&healthy), [""; 0]);
    }
}
