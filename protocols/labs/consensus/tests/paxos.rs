//! Tests Paxos under every fault that it claims to tolerate.

use consensus::paxos::LAB;
use consensus::paxos::invariants::Invariant;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::assert_guarantees_hold_under_chaos;

tests::conformance!(LAB);

#[test]
fn guarantees_hold_with_duelling_proposers() {
    assert_guarantees_hold_under_chaos(&LAB, 60, &["patience=20ms", "clients=8", "think_time=30ms"]);
    assert_guarantees_hold_under_chaos(
        &LAB,
        60,
        &["nodes=3", "heartbeat=20ms", "patience=30ms", "clients=6", "keys=3"],
    );
}

#[test]
fn a_scan_finds_what_is_broken() {
    assert_full_scan_detects_violations(&LAB, &["first_report=on"], &[Invariant::Agreement.name()]);
}
