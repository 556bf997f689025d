//! Golden-file tests. A script has commands, then `---`, then the expected output. `tests::script` documents the commands.
//! `UPDATE=1 cargo test -p potholes-membership scripts` rewrites the expected output.

use std::path::Path;
use tests::script::{ScriptConfig, assert_script_outputs_match, run_script_and_fill_outputs};

/// In a script, `cluster 3` starts three members.
const SWIM: ScriptConfig = ScriptConfig {
    default_setting_overrides: &[
        "load=off",
        "latency_min=10ms",
        "latency_max=10ms",
        "sync_min=1ms",
        "sync_max=1ms",
        "work=0s",
    ],
    hidden_fact_names: &[
        "pings",
        "period-starts",
        "ack-received",
        "renews",
        "request-sent",
        "takes",
        "works",
    ],
    ..ScriptConfig::new(&membership::swim::LAB, "nodes")
};

#[test]
fn members_do_what_their_scripts_say() {
    assert_script_outputs_match(SWIM, &Path::new(env!("CARGO_MANIFEST_DIR")).join("src/swim/scripts"), 8);
}

#[test]
fn a_script_can_fail() {
    let text = "# One dies.\n(cluster 3)\ncrash n2\nuntil buries n1\n---\nnothing\n";
    assert_ne!(run_script_and_fill_outputs(SWIM, text), text);
}
