//! Settings that contradict each other or are overruled get a note.

use clocks::{board, lock, snapshot};
use tests::assertions::assert_notes;

#[test]
fn conflicts_in_board_get_a_note() {
    assert_notes(&board::LAB, &[&["drift=3000", "doubt_rate=2000"], &["order_by_wall=on", "order=commit"]]);
}

#[test]
fn conflicts_in_lock_get_a_note() {
    assert_notes(
        &lock::LAB,
        &[
            &["lock=redlock", "store=token"],
            &["lock=redlock", "no_numbers=on"],
            &["store=blind", "caveats_unread=on"],
            &["lock=redlock", "lock_delay=1s"],
            &["lock=redlock", "durable_leases=on"],
            &["edit=3s", "ttl=1s"],
        ],
    );
}

#[test]
fn conflicts_in_snapshot_get_a_note() {
    assert_notes(&snapshot::LAB, &[&["just_ask=on", "late_markers=on"]]);
}
