//! Golden tests. Each script holds commands, then `---`, then the expected output. `UPDATE=1 cargo test -p
//! potholes-clocks scripts` rewrites the output. See `tests::script` for the syntax.

use std::path::Path;
use tests::script::{ScriptConfig, assert_script_outputs_match, run_script_and_fill_outputs};

/// Fixed latencies, exact clocks and no background load. In a script, `cluster 3` sets the number of servers.
const BOARD: ScriptConfig = ScriptConfig {
    default_setting_overrides: &[
        "load=off",
        "clients=2",
        "skew=0s",
        "drift=0",
        "latency_min=5ms",
        "latency_max=5ms",
        "sync_min=1ms",
        "sync_max=1ms",
        "work=0s",
    ],
    hidden_fact_names: &["request-sent", "uncertainty", "granted"],
    ..ScriptConfig::new(&clocks::board::LAB, "servers")
};

/// In a script, `cluster 3` sets the number of nodes.
const SNAPSHOT: ScriptConfig = ScriptConfig {
    lab: &clocks::snapshot::LAB,
    cluster_size_parameter: "nodes",
    default_setting_overrides: &["load=off", "clients=2", "latency_min=10ms", "latency_max=10ms", "work=0s"],
    hidden_fact_names: &["request-sent"],
    ..BOARD
};

/// In a script, `cluster 3` sets the number of clients.
const LOCK: ScriptConfig = ScriptConfig {
    lab: &clocks::lock::LAB,
    cluster_size_parameter: "clients",
    default_setting_overrides: &[
        "load=off",
        "latency_min=10ms",
        "latency_max=10ms",
        "sync_min=1ms",
        "sync_max=1ms",
        "work=0s",
    ],
    hidden_fact_names: &["request-sent", "lock-requested"],
    ..BOARD
};

fn folder(lab: &str) -> std::path::PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src").join(lab).join("scripts")
}

#[test]
fn the_board_does_what_its_scripts_say() {
    assert_script_outputs_match(BOARD, &folder("board"), 6);
}

#[test]
fn snapshots_do_what_their_scripts_say() {
    assert_script_outputs_match(SNAPSHOT, &folder("snapshot"), 5);
}

#[test]
fn the_lock_does_what_its_scripts_say() {
    assert_script_outputs_match(LOCK, &folder("lock"), 8);
}

#[test]
fn a_script_can_fail() {
    let text = "# One post.\n(cluster 1)\npost c1 milk to n2\n---\nnothing\n";
    assert_ne!(run_script_and_fill_outputs(BOARD, text), text);
}
