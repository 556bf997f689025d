//! Golden scripts: each has commands, then `---`, then the expected output. `tests::script` describes the format.
//! `UPDATE=1 cargo test -p potholes-resilience scripts` rewrites the expected output.

use std::path::Path;
use tests::script::{ScriptConfig, assert_script_outputs_match};

/// Fixed network and disk latencies, no load, and a model that never postpones. `cluster 2` sets the number of workers.
const JOBS: ScriptConfig = ScriptConfig {
    default_setting_overrides: &[
        "load=off",
        "postponed_share=0",
        "latency_min=10ms",
        "latency_max=10ms",
        "sync_min=2ms",
        "sync_max=2ms",
        "work=0s",
    ],
    hidden_fact_names: &["delivered", "activity-started"],
    ..ScriptConfig::new(&resilience::jobs::LAB, "workers")
};

/// Fixed network, disk and cold start times, and no load. `cluster 3` sets the number of instances.
const FUNCTIONS: ScriptConfig = ScriptConfig {
    default_setting_overrides: &[
        "load=off",
        "clients=3",
        "latency_min=5ms",
        "latency_max=5ms",
        "sync_min=1ms",
        "sync_max=1ms",
        "cold_start_time=0s",
        "compute_time=10ms",
    ],
    hidden_fact_names: &["instance-state", "works", "connections", "handled"],
    ..ScriptConfig::new(&resilience::functions::LAB, "instances")
};

#[test]
fn job_scripts_match_their_expected_output() {
    assert_script_outputs_match(JOBS, &Path::new(env!("CARGO_MANIFEST_DIR")).join("src/jobs/scripts"), 8);
}

#[test]
fn function_scripts_match_their_expected_output() {
    assert_script_outputs_match(
        FUNCTIONS,
        &Path::new(env!("CARGO_MANIFEST_DIR")).join("src/functions/scripts"),
        8,
    );
}
