//! Settings that contradict each other or are overruled get a note.

use resilience::{calls, functions, jobs, scale};
use tests::assertions::assert_notes;

#[test]
fn conflicts_in_calls_get_a_note() {
    assert_notes(
        &calls::LAB,
        &[
            &["backoff=2s", "backoff_max=100ms"],
            &["timeout=5s", "deadline=1s"],
            &["services=1", "hedge=10ms"],
            &["retry_without_budget=on", "budget=50"],
            &["stragglers_close=on", "guard=off"],
            &["cold_cache_open=on", "fetches=5"],
        ],
    );
}

#[test]
fn conflicts_in_functions_get_a_note() {
    assert_notes(
        &functions::LAB,
        &[
            &["scale_on_cpu=on", "scaling=requests"],
            &["whole_batch=on", "swallowed_error=on"],
            &["compute=1s", "limit=100ms"],
            &["queue=sqs", "again=2s"],
            &["visibility=9s", "queue=backoff"],
        ],
    );
}

#[test]
fn conflicts_in_jobs_get_a_note() {
    assert_notes(
        &jobs::LAB,
        &[&["rest=5s", "rest_most=1s"], &["short_visibility=on", "hide=2s"], &["poison=on", "deliveries=2"]],
    );
}

#[test]
fn conflicts_in_scale_get_a_note() {
    assert_notes(
        &scale::LAB,
        &[
            &["one_queue=on", "shape=one"],
            &["sync_each=on", "batch=8"],
            &["shape=five", "nodes=7"],
            &["shape=one", "partner=1s"],
        ],
    );
}
