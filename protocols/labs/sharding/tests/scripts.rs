//! Golden scripts: each has commands, then `---`, then the expected output. `tests::script` describes the format.
//! `UPDATE=1 cargo test -p potholes-sharding scripts` rewrites the expected output.

use std::path::Path;
use tests::script::{ScriptConfig, assert_script_outputs_match, run_script_and_fill_outputs};

/// Fixed network and disk latencies, no load and no background activity.
const FIXED: &[&str] = &[
    "load=off",
    "latency_min=10ms",
    "latency_max=10ms",
    "sync_min=2ms",
    "sync_max=2ms",
    "service_time=0s",
    "window=600s",
    "resend_interval=60s",
    "keys=8",
    "shards=4",
];

/// In a script, `cluster 2` sets the number of servers.
const STAGE: ScriptConfig = ScriptConfig {
    default_setting_overrides: FIXED,
    hidden_fact_names: &["request-sent", "server-started", "epoch"],
    ..ScriptConfig::new(&sharding::store::LAB, "servers")
};

#[test]
fn store_scripts_match_their_expected_output() {
    assert_script_outputs_match(STAGE, &Path::new(env!("CARGO_MANIFEST_DIR")).join("src/store/scripts"), 8);
}

#[test]
fn a_script_can_fail() {
    let text = "# One write.\n(cluster 2)\nput c1 k0=milk\n---\nnothing\n";
    assert_ne!(run_script_and_fill_outputs(STAGE, text), text);
}
