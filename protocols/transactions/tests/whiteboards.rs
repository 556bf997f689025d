//! Each lab's whiteboard explains what went wrong in its classic failures.

use tests::assertions::{assert_says, marked};
use transactions::{percolator, saga, spanner, two_phase};

#[test]
fn two_phase_commit_shows_a_partial_commit() {
    let set = ["shards=2", "accounts=2", "abort_in_doubt=on"];
    let commands = ["50ms drop next 1 n1→n4 commit", "60ms transfer c1 rent→food 20"];
    let marked = marked(&two_phase::LAB, (3, 600), "atomic", &set, &commands);
    assert_says(
        &marked,
        &["aborted |", "participant n3 committed n1.1, but participant n4 aborted it on its own"],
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
    let marked = marked(&saga::LAB, (5, 550), "conservation", &["no_keys=on"], &commands);
    assert_says(&marked, &["charge again", "applied 2 times at n2", "Duplicate charge"]);
}

#[test]
fn percolator_tells_a_lost_update_from_write_skew() {
    let commands = ["1s take c1 ann 60", "1s take c2 ann 60"];
    let lost = marked(&percolator::LAB, (1, 2_000), "serializable", &["blind_retry=on"], &commands);
    assert_says(&lost, &["“milk” lost", "Lost update"]);
    let commands = ["900ms link n2→n4 delay 300ms", "1s take c1 ann 150", "1.3s take c2 bob 150"];
    let skew = marked(&percolator::LAB, (1, 3_000), "serializable", &["isolation=snapshot"], &commands);
    assert_says(&skew, &["Write skew", "is -100"]);
}

#[test]
fn spanner_shows_a_commit_acknowledged_before_its_timestamp() {
    let set = [
        "doubt=100ms",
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
