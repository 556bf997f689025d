//! Settings that contradict each other or are overruled get a note.

use clocks::{board, lock, snapshot};
use tests::assertions::assert_notes;

#[test]
fn conflicts_in_board_get_a_note() {
    assert_notes(
        &board::LAB,
        &[&["drift=3000", "uncertainty_rate=2000"], &["order_by_wall=on", "order=commit"]],
    );
}

#[test]
fn conflicts_in_lock_get_a_note() {
    assert_notes(
        &lock::LAB,
        &[
            &["lock=redlock", "store=signed-token"],
            &["lock=redlock", "no_fencing=on"],
            &["store=unchecked", "ignore_caveats=on"],
            &["lock=redlock", "lock_delay=1s"],
            &["lock=redlock", "durable_leases=on"],
            &["edit_time=3s", "lock_ttl=1s"],
        ],
    );
}

#[test]
fn conflicts_in_snapshot_get_a_note() {
    assert_notes(&snapshot::LAB, &[&["no_markers=on", "late_markers=on"]]);
}
