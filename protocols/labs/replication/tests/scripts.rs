//! Runs the labs' scenario scripts. A script has commands, then `---`, then the expected output, which `UPDATE=1 cargo test -p
//! potholes-replication scripts` regenerates. `tests::script` describes the syntax.

use std::path::Path;
use tests::script::{ScriptConfig, assert_script_outputs_match, run_script_and_fill_outputs};

/// Dynamo's settings for scripts: fixed network and disk latencies, no load, and no background task except gossip.
const FIXED: &[&str] = &[
    "load=off",
    "latency_min=10ms",
    "latency_max=10ms",
    "sync_min=2ms",
    "sync_max=2ms",
    "work=0s",
    "gossip_interval=100ms",
    "handoff_interval=600s",
    "anti_entropy_interval=600s",
];

/// Dynamo's script setup, in which `cluster 5` starts five members.
const STAGE: ScriptConfig = ScriptConfig {
    default_setting_overrides: FIXED,
    hidden_fact_names: &["request-sent", "hints", "in-ring"],
    ..ScriptConfig::new(&replication::dynamo::LAB, "nodes")
};

/// The chain lab's script setup, in which `cluster 3` starts three replicas.
const CHAIN: ScriptConfig = ScriptConfig {
    lab: &replication::chain::LAB,
    default_setting_overrides: &[
        "load=off",
        "clients=2",
        "latency_min=10ms",
        "latency_max=10ms",
        "sync_min=2ms",
        "sync_max=2ms",
        "work=0s",
    ],
    hidden_fact_names: &["request-sent", "committed"],
    ..STAGE
};

/// The CRDT lab's script setup, in which `cluster 3` starts three devices.
const DOCUMENTS: ScriptConfig = ScriptConfig {
    lab: &replication::documents::LAB,
    default_setting_overrides: &[
        "load=off",
        "latency_min=10ms",
        "latency_max=10ms",
        "sync_min=2ms",
        "sync_max=2ms",
        "work=0s",
    ],
    hidden_fact_names: &["request-sent"],
    ..STAGE
};

/// The derived-data lab's script setup, in which `cluster 3` starts three clients of one tenant.
const DERIVED: ScriptConfig = ScriptConfig {
    lab: &replication::derived::LAB,
    cluster_size_parameter: "clients",
    default_setting_overrides: &[
        "load=off",
        "tenants=1",
        "documents=2",
        "freshness=bounded",
        "latency_min=10ms",
        "latency_max=10ms",
        "sync_min=2ms",
        "sync_max=2ms",
        "work=0s",
    ],
    hidden_fact_names: &["request-sent"],
    ..STAGE
};

#[test]
fn derived_scripts_pass() {
    assert_script_outputs_match(
        DERIVED,
        &Path::new(env!("CARGO_MANIFEST_DIR")).join("src/derived/scripts"),
        14,
    );
}

#[test]
fn documents_scripts_pass() {
    assert_script_outputs_match(
        DOCUMENTS,
        &Path::new(env!("CARGO_MANIFEST_DIR")).join("src/documents/scripts"),
        10,
    );
}

#[test]
fn chain_scripts_pass() {
    assert_script_outputs_match(CHAIN, &Path::new(env!("CARGO_MANIFEST_DIR")).join("src/chain/scripts"), 13);
}

/// The log lab's script setup, in which `cluster 3` starts three brokers. The next node is the controller.
const LOG: ScriptConfig = ScriptConfig {
    lab: &replication::log::LAB,
    cluster_size_parameter: "brokers",
    default_setting_overrides: &[
        "load=off",
        "consumers=0",
        "transactions=0",
        "clients=2",
        "latency_min=10ms",
        "latency_max=10ms",
        "sync_min=2ms",
        "sync_max=2ms",
        "work=0s",
    ],
    hidden_fact_names: &["request-sent", "watermark", "controller-started", "consumer-started"],
    ..STAGE
};

#[test]
fn dynamo_scripts_pass() {
    assert_script_outputs_match(STAGE, &Path::new(env!("CARGO_MANIFEST_DIR")).join("src/dynamo/scripts"), 20);
}

#[test]
fn log_scripts_pass() {
    assert_script_outputs_match(LOG, &Path::new(env!("CARGO_MANIFEST_DIR")).join("src/log/scripts"), 18);
}

/// The multi-region lab's script setup, in which `cluster 2` starts two clients: one in the east and one in the west.
const REGIONS: ScriptConfig = ScriptConfig {
    lab: &replication::regions::LAB,
    cluster_size_parameter: "clients",
    default_setting_overrides: &[
        "load=off",
        "latency_min=1ms",
        "latency_max=1ms",
        "sync_min=2ms",
        "sync_max=2ms",
        "work=0s",
    ],
    hidden_fact_names: &["request-sent"],
    ..STAGE
};

#[test]
fn regions_scripts_pass() {
    assert_script_outputs_match(
        REGIONS,
        &Path::new(env!("CARGO_MANIFEST_DIR")).join("src/regions/scripts"),
        8,
    );
}

#[test]
fn a_script_can_fail() {
    let text = "# One write.\n(cluster 3)\nput c1 list=milk\n---\nnothing\n";
    assert_ne!(run_script_and_fill_outputs(STAGE, text), text);
}
