//! Tests the derived-data lab under every fault that it claims to tolerate.

use crate::support::{facts, scripted};
use replication::derived::LAB;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::assert_guarantees_hold_under_chaos;

tests::conformance!(LAB);

#[test]
fn guarantees_hold_under_contention() {
    assert_guarantees_hold_under_chaos(
        &LAB,
        60,
        &["clients=12", "think_time=30ms", "tenants=1", "documents=1"],
    );
    assert_guarantees_hold_under_chaos(
        &LAB,
        60,
        &["clients=8", "think_time=50ms", "freshness=bounded", "max_staleness=300ms", "poll_interval=50ms"],
    );
}

#[test]
fn a_scan_finds_violations() {
    assert_full_scan_detects_violations(&LAB, &["shared_answer_cache=on"], &["tenant-isolation"]);
    assert_full_scan_detects_violations(&LAB, &["mixed_models=on"], &["correct-retrieval"]);
}

#[test]
fn a_second_upgrade_during_the_first_says_why_it_does_nothing() {
    let played = scripted(&LAB, 2, "", &["1s upgrade n4", "1.1s upgrade n4"]);
    assert_eq!(
        facts(&played, "declined"),
        ["n4 ignores the command, because the upgrade to model 2 is still in progress"]
    );
}
