//! Settings that contradict each other or are overruled get a note.

use tests::assertions::assert_notes;
use transactions::{percolator, saga, spanner, two_phase};

#[test]
fn conflicts_in_two_phase_get_a_note() {
    assert_notes(&two_phase::LAB, &[&["presume_while_deciding=on", "ask=1s"], &["shards=5", "accounts=2"]]);
}

#[test]
fn conflicts_in_saga_get_a_note() {
    assert_notes(&saga::LAB, &[&["forgets_undo=on", "patience=2s"], &["price=50", "opening=10"]]);
}

#[test]
fn conflicts_in_percolator_get_a_note() {
    assert_notes(
        &percolator::LAB,
        &[&["missed_reads=on", "isolation=snapshot"], &["stale_for=5s", "looks=fresh"]],
    );
}

#[test]
fn conflicts_in_spanner_get_a_note() {
    assert_notes(
        &spanner::LAB,
        &[&["lease=1s", "doubt=600ms"], &["heartbeat=2s", "lease=1s"], &["ago=5s", "looks=now"]],
    );
}
