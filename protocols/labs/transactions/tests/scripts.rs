//! Golden tests. Each script holds commands, then `---`, then the expected output. `UPDATE=1 cargo test -p
//! potholes-transactions scripts` rewrites the output. See `tests::script` for the syntax.

use std::path::Path;
use tests::script::{ScriptConfig, assert_script_outputs_match, run_script_and_fill_outputs};

/// Fixed network and disk latencies, and no background load.
const FIXED: &[&str] = &[
    "load=off",
    "clients=2",
    "latency_min=10ms",
    "latency_max=10ms",
    "sync_min=2ms",
    "sync_max=2ms",
    "work=0s",
];

/// In a script, `cluster 3` sets the number of shards.
const TWO_PHASE: ScriptConfig = ScriptConfig {
    default_setting_overrides: FIXED,
    hidden_fact_names: &["request-sent", "blocked"],
    ..ScriptConfig::new(&transactions::two_phase::LAB, "shards")
};

const SAGA: ScriptConfig = ScriptConfig {
    lab: &transactions::saga::LAB,
    hidden_fact_names: &["request-sent", "orders", "step-requested"],
    ..TWO_PHASE
};

/// In a script, `cluster 2` sets the number of shards.
const PERCOLATOR: ScriptConfig =
    ScriptConfig { lab: &transactions::percolator::LAB, hidden_fact_names: &["request-sent"], ..TWO_PHASE };

/// In a script, `cluster 2` sets the number of groups.
const SPANNER: ScriptConfig = ScriptConfig {
    default_setting_overrides: FIXED,
    hidden_fact_names: &["request-sent", "read-served"],
    ..ScriptConfig::new(&transactions::spanner::LAB, "groups")
};

fn folder(lab: &str) -> std::path::PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src").join(lab).join("scripts")
}

#[test]
fn two_phase_commit_does_what_its_scripts_say() {
    assert_script_outputs_match(TWO_PHASE, &folder("two_phase"), 20);
}

#[test]
fn sagas_do_what_their_scripts_say() {
    assert_script_outputs_match(SAGA, &folder("saga"), 10);
}

#[test]
fn percolator_does_what_its_scripts_say() {
    assert_script_outputs_match(PERCOLATOR, &folder("percolator"), 8);
}

#[test]
fn spanner_does_what_its_scripts_say() {
    assert_script_outputs_match(SPANNER, &folder("spanner"), 8);
}

#[test]
fn a_script_can_fail() {
    let text = "# One transfer.\n(cluster 1)\ntransfer c1 rent→food 20\n---\nnothing\n";
    assert_ne!(run_script_and_fill_outputs(TWO_PHASE, text), text);
}
