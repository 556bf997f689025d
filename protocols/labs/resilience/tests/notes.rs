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
            &["services=1", "hedge_delay=10ms"],
            &["retry_without_budget=on", "retry_budget=50"],
            &["late_response_closes=on", "guard=off"],
            &["cache_stampede=on", "bulkhead=5"],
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
            &["compute_time=1s", "function_timeout=100ms"],
            &["queue=sqs", "backoff=2s"],
            &["visibility_timeout=9s", "queue=backoff"],
        ],
    );
}

#[test]
fn conflicts_in_jobs_get_a_note() {
    assert_notes(
        &jobs::LAB,
        &[
            &["backoff=5s", "backoff_max=1s"],
            &["short_visibility=on", "visibility_timeout=2s"],
            &["no_dead_letter_queue=on", "max_deliveries=2"],
        ],
    );
}

#[test]
fn conflicts_in_scale_get_a_note() {
    assert_notes(
        &scale::LAB,
        &[
            &["single_queue=on", "architecture=monolith"],
            &["no_batching=on", "batch=8"],
            &["architecture=microservices", "nodes=7"],
            &["architecture=monolith", "partner_latency=1s"],
        ],
    );
}
