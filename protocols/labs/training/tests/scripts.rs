//! Golden scripts: each has commands, then `---`, then the expected output. `tests::script` describes the format.
//! `UPDATE=1 cargo test -p potholes-training scripts` rewrites the expected output.

use std::path::Path;
use tests::script::{ScriptConfig, assert_script_outputs_match};

/// Fixed network and disk latencies, and no load. `cluster 3` sets the number of workers.
const DESCENT: ScriptConfig = ScriptConfig {
    default_setting_overrides: &[
        "load=off",
        "clients=2",
        "latency_min=5ms",
        "latency_max=5ms",
        "sync_min=1ms",
        "sync_max=1ms",
        "work=0s",
        "sample=1ms",
    ],
    hidden_fact_names: &["request-sent"],
    ..ScriptConfig::new(&training::descent::LAB, "workers")
};

#[test]
fn training_scripts_match_their_expected_output() {
    assert_script_outputs_match(
        DESCENT,
        &Path::new(env!("CARGO_MANIFEST_DIR")).join("src/descent/scripts"),
        6,
    );
}
