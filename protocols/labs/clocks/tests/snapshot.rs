//! Tests Chandy-Lamport snapshots under every fault that they claim to tolerate.

use clocks::snapshot::LAB;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::assert_guarantees_hold_under_chaos;

tests::conformance!(LAB);

#[test]
fn nothing_breaks_when_snapshots_overlap() {
    assert_guarantees_hold_under_chaos(&LAB, 40, &["snapshots=50", "nodes=6", "think_time=30ms"]);
}

#[test]
fn a_scan_finds_what_is_broken() {
    assert_full_scan_detects_violations(&LAB, &["no_markers=on"], &["conservation"]);
}
