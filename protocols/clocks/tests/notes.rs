//! Settings that contradict each other or are overruled get a note.

use clocks::{board, lock, snapshot};
use sim::Lab;
use sim::names::NameKind;
use tests::run_helpers::parameters_with_overrides;

/// Asserts that the defaults get no note, and that each list of settings gets a note that names all of them.
fn assert_notes(lab: &dyn Lab, conflicts: &[&[&'static str]]) {
    assert_eq!(lab.setting_warnings(&parameters_with_overrides(lab, &[])), [""; 0]);
    for set in conflicts {
        let notes = lab.setting_warnings(&parameters_with_overrides(lab, set));
        let shown =
            |one: &&'static str| lab.names().alias_or_id(NameKind::Setting, one.split('=').next().unwrap());
        let names_all = |note: &String| set.iter().map(shown).all(|name| note.contains(name));
        assert!(notes.iter().any(names_all), "{set:?}: {notes:?}");
    }
}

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
