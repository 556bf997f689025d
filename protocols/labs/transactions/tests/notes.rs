//! Settings that contradict each other or are overruled get a note.

use tests::assertions::assert_notes;
use transactions::{percolator, saga, spanner, two_phase};

#[test]
fn conflicts_in_two_phase_get_a_note() {
    assert_notes(
        &two_phase::LAB,
        &[&["presume_while_deciding=on", "inquiry_interval=1s"], &["shards=5", "accounts=2"]],
    );
}

#[test]
fn conflicts_in_saga_get_a_note() {
    assert_notes(
        &saga::LAB,
        &[&["forgets_compensation=on", "saga_deadline=2s"], &["price=50", "initial_balance=10"]],
    );
}

#[test]
fn conflicts_in_percolator_get_a_note() {
    assert_notes(
        &percolator::LAB,
        &[&["untracked_reads=on", "isolation=snapshot"], &["max_staleness=5s", "read_mode=fresh"]],
    );
}

#[test]
fn conflicts_in_spanner_get_a_note() {
    assert_notes(
        &spanner::LAB,
        &[
            &["lease=1s", "uncertainty=600ms"],
            &["heartbeat=2s", "lease=1s"],
            &["staleness=5s", "read_mode=strong"],
        ],
    );
}
