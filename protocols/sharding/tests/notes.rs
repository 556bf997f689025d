//! Settings that contradict each other or are overruled get a note.

use sharding::{index, store};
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
        let names_all = |note: &String| set.iter().all(|one| note.contains(shown(one)));
        assert!(notes.iter().any(names_all), "{set:?}: {notes:?}");
    }
}

#[test]
fn conflicts_in_index_get_a_note() {
    assert_notes(
        &index::LAB,
        &[&["on_path=on", "lease=1s"], &["no_backoff=on", "backoff=2s"], &["cost=1s", "timeout=100ms"]],
    );
}

#[test]
fn conflicts_in_store_get_a_note() {
    assert_notes(
        &store::LAB,
        &[
            &["modulo_placement=on", "placement=jump"],
            &["modulo_placement=on", "no_split=on"],
            &["no_split=on", "placement=ring"],
            &["no_split=on", "load=even"],
            &["shards=20", "keys=5"],
            &["bound=200", "placement=ring"],
            &["points=2", "placement=jump"],
        ],
    );
}
