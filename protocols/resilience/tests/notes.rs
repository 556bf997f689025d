//! Settings that contradict each other or are overruled get a note.

use resilience::{calls, functions, jobs, scale};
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
