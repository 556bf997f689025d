//! Settings that contradict each other or are overruled get a note.

use sim::Lab;
use sim::names::NameKind;
use tests::run_helpers::parameters_with_overrides;
use transactions::{percolator, saga, spanner, two_phase};

/// Asserts that the defaults get no note, and that each list of settings gets a note that names all of them.
fn assert_notes(lab: &dyn Lab, conflicts: &[&[&'static str]]) {
    assert_eq!(lab.setting_warnings(&parameters_with_overrides(lab, &[])), [""; 0]);
    for set in conflicts {
        let notes = lab.setting_warnings(&parameters_with_overrides(lab, set));
        let shown =
            |one: &&'static str| lab.names().alias_or_id(NameKind::Setting, one.split('=').next().unwrap());
        let names_all = |note: &String| set.iter().all(|one| note.contains(shown(one)));
        assert!(notes.iter().any(names_all), "{set:?}: {notes:?}");
    }
}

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
