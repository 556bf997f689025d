//! Checks that `tests/hashes.txt` covers every lab. Each lab's own tests compare its runs with that file, and so do the browser
//! tests, which shows that debug, release and wasm builds agree.
//!
//! After a deliberate change to a lab, `UPDATE=1 cargo test -p potholes-tests hashes` rewrites the hashes. It also adds runs for
//! any lab that has none.

use conformance::hashes::{self, RecordedRun};

use crate::RECORDED_RUNS_FOLDER;

#[test]
fn every_lab_has_recorded_runs_and_all_hashes_differ() {
    hashes::update_trace_hashes_if_requested(catalog::LABS, RECORDED_RUNS_FOLDER);
    let recorded = hashes::read_golden_runs(RECORDED_RUNS_FOLDER);
    for lab in catalog::LABS {
        let runs = recorded.iter().filter(|run| run.is_run_of(*lab)).count();
        assert!(runs >= 10, "{}: {runs} runs", lab.about().id);
    }
    let distinct: std::collections::BTreeSet<_> =
        recorded.iter().map(|RecordedRun { trace_hash, .. }| trace_hash).collect();
    assert_eq!(distinct.len(), recorded.len(), "two different runs have the same hash");
}
