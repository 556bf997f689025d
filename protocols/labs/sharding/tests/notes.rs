//! Settings that contradict each other or are overruled get a note.

use sharding::{index, store};
use tests::assertions::assert_notes;

#[test]
fn conflicts_in_index_get_a_note() {
    assert_notes(
        &index::LAB,
        &[
            &["on_path=on", "lease=1s"],
            &["no_backoff=on", "backoff=2s"],
            &["lookup_time=1s", "timeout=100ms"],
        ],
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
            &["no_split=on", "load=uniform"],
            &["shards=20", "keys=5"],
            &["load_bound=200", "placement=ring"],
            &["virtual_nodes=2", "placement=jump"],
        ],
    );
}
