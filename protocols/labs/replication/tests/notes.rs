//! Tests the notes on settings that contradict each other or are overruled.

use replication::{chain, derived, documents, dynamo, log, regions};
use sim::Lab;
use tests::run_helpers::parameters_with_overrides;

fn notes(lab: &dyn Lab, set: &str) -> Vec<String> {
    lab.setting_warnings(&parameters_with_overrides(lab, &set.split_whitespace().collect::<Vec<_>>()))
}

/// Asserts that each list of assignments gets one note, which quotes all of them.
fn each_is_noted(lab: &dyn Lab, conflicts: &[&str]) {
    for set in conflicts {
        let notes = notes(lab, set);
        assert_eq!(notes.len(), 1, "{set}: {notes:?}");
        let is_quoted = |assignment: &str| notes[0].contains(assignment);
        assert!(set.split(' ').all(is_quoted), "{set}: {notes:?}");
    }
}

#[test]
fn defaults_and_single_potholes_get_no_note() {
    let labs: [&dyn Lab; 6] =
        [&chain::LAB, &derived::LAB, &documents::LAB, &dynamo::LAB, &log::LAB, &regions::LAB];
    for lab in labs {
        for set in lab.potholes().iter().map(|pothole| pothole.set).chain([""]) {
            assert_eq!(notes(lab, set), [""; 0], "{} {set}", lab.about().id);
        }
    }
}

#[test]
fn log_conflicts_are_noted() {
    each_is_noted(
        &log::LAB,
        &[
            "min_insync=7 brokers=3",
            "brokers=1",
            "session_timeout=50ms",
            "acks=1 min_insync=3",
            "acks=0 transactions=50",
            "join_at_watermark=on batch=5",
            "one_epoch=on transactions=50",
            "one_epoch=on think_time=1s",
        ],
    );
    assert_eq!(notes(&log::LAB, "acks=1 min_insync=1 transactions=0"), [""; 0]);
}

#[test]
fn chain_conflicts_are_noted() {
    each_is_noted(
        &chain::LAB,
        &["sync_standbys=none topology=chain", "promote=next", "failure_timeout=50ms"],
    );
    assert_eq!(notes(&chain::LAB, "topology=primary sync_standbys=none promote=next"), [""; 0]);
    assert!(notes(&chain::LAB, "topology=primary sync_standbys=one nodes=1")[0].contains("nodes=1"));
    assert!(
        notes(&chain::LAB, "topology=primary sync_standbys=one ack_before_replication=on")[0]
            .contains("ack_before_replication=on")
    );
}

#[test]
fn regions_conflicts_are_noted() {
    each_is_noted(
        &regions::LAB,
        &[
            "reads=leader unbounded_staleness=on",
            "reads=leader max_staleness=1s",
            "reads=leader closed_timestamp_lag=1s",
            "max_staleness=1s",
            "election_timeout=100ms",
            "placement=zones promote_unfenced=on",
        ],
    );
}

#[test]
fn dynamo_conflicts_are_noted() {
    each_is_noted(
        &dynamo::LAB,
        &[
            "n=7 nodes=5",
            "r=4 n=3",
            "w=4 n=3",
            "quorum_timeout=100ms",
            "weak_quorum=on r=3",
            "weak_quorum=on w=3",
            "last_write_wins=on conflicts=newest",
            "no_repair=on read_repair=before",
            "no_repair=on handoff_interval=1s",
            "no_repair=on anti_entropy_interval=1s",
            "no_repair=on keys=1",
            "no_tombstones=on gc_grace=2s",
            "latency_model=lnkd-ssd latency_max=1s",
            "probe_delay=1s",
        ],
    );
}

#[test]
fn derived_and_documents_conflicts_are_noted() {
    each_is_noted(
        &derived::LAB,
        &["freshness=any max_staleness=2s", "no_lease=on lease_ttl=1s", "poll_interval=2s"],
    );
    each_is_noted(&documents::LAB, &["tombstone_ttl=1s"]);
}
