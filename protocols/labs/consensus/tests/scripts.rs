//! Golden-file tests. A script has commands, then `---`, then the expected output. `UPDATE=1 cargo test -p potholes-consensus
//! scripts` rewrites the expected output.
//!
//! `tests::script` documents the common commands. Raft (`cluster 5` starts five nodes) adds these:
//!
//! - `elect n1` fires n1's election timer and runs until n1 is the leader.
//! - `logs`, `length` and `leads` print the logs, their lengths and the leaders.
//! - `sent` prints the number of messages between nodes since the previous `sent`.
//!
//! PBFT (`cluster 1` starts 3f+1 replicas for f = 1) adds these:
//!
//! - `slots` prints each replica's log. `2@1 milk` is sequence number 2 from view 1, marked `~` if pre-prepared, `=` if
//!   prepared, `+` if committed and `·` if executed.
//! - `heard` prints the votes for the sequence number in focus, with `*` on those that differ from the majority.
//!
//! Paxos (`cluster 5` starts five nodes) also has `slots`, with the ballot after `@`, `=` for durable and `+` for known to be
//! chosen. In the blockchain, blocks are mined only on command: `fire n3 block`.

use sim::ActorId;
use sim::trace::timeline_data::RoleCategory;
use sim::view::{ClusterView, Emphasis, LogCellState, StatePanelBody};
use std::path::{Path, PathBuf};
use tests::script::{ScriptConfig, ScriptRunner, assert_script_outputs_match, run_script_and_fill_outputs};

const RAFT: ScriptConfig = ScriptConfig {
    lab: &consensus::raft::LAB,
    cluster_size_parameter: "nodes",
    default_setting_overrides: &[
        "load=off",
        "clients=2",
        "snapshot_every=0",
        "latency_min=10ms",
        "latency_max=10ms",
        "sync_min=2ms",
        "sync_max=2ms",
        "work=0s",
        "election_max=3s",
    ],
    hidden_fact_names: &["applied", "request-sent", "follows", "granted", "denied"],
    format_actor: named,
    try_custom_command: raft_command,
};

const PBFT: ScriptConfig = ScriptConfig {
    lab: &consensus::pbft::LAB,
    cluster_size_parameter: "f",
    default_setting_overrides: &[
        "load=off",
        "clients=2",
        "latency_min=10ms",
        "latency_max=10ms",
        "sync_min=2ms",
        "sync_max=2ms",
        "work=0s",
    ],
    hidden_fact_names: &["request-sent"],
    format_actor: named,
    try_custom_command: pbft_command,
};

const PAXOS: ScriptConfig = ScriptConfig {
    lab: &consensus::paxos::LAB,
    cluster_size_parameter: "nodes",
    default_setting_overrides: PBFT.default_setting_overrides,
    hidden_fact_names: &["request-sent", "granted", "proposes", "accepts"],
    format_actor: named,
    try_custom_command: |script, words| {
        let known = *words == ["slots"];
        if known {
            print_slots(script);
        }
        known
    },
};

const BLOCKS: ScriptConfig = ScriptConfig {
    default_setting_overrides: &[
        "load=off",
        "clients=2",
        "block_time=600s",
        "confirmations=2",
        "latency_min=10ms",
        "latency_max=10ms",
        "sync_min=2ms",
        "sync_max=2ms",
        "work=0s",
    ],
    hidden_fact_names: &["request-sent", "mines", "adds", "reads", "starts"],
    ..ScriptConfig::new(&consensus::blocks::LAB, "nodes")
};

/// Labels a node with its term, view or ballot, as in `n1@3`.
fn named(id: ActorId, view: &ClusterView) -> String {
    let role = view.actor(id).and_then(|actor| actor.role).filter(|_| id.is_node());
    role.map_or_else(|| id.to_string(), |role| format!("{id}@{}", role.version))
}

// --- Raft ---

fn raft_command(script: &mut ScriptRunner, words: &[&str]) -> bool {
    match words {
        ["elect", node] => {
            script.run_command(&format!("fire {node} election"));
            script.run_until_fact("leader", &[node]);
        }
        ["logs"] => print_logs(script),
        ["length"] => print_lengths(script),
        ["leads"] => print_leaders(script),
        ["sent"] => print_message_count(script),
        _ => return false,
    }
    true
}

/// Prints each log. `2@1` is index 2 from term 1, followed by `·` if known to be committed or `~` if not yet durable.
fn print_logs(script: &mut ScriptRunner) {
    let view = script.view();
    for row in view.state_panels[0].rows() {
        let cells = row.cells.iter().map(|cell| {
            let mark = match cell.state {
                LogCellState::Applied | LogCellState::Committed => "·",
                LogCellState::Snapshot => " snapshot",
                LogCellState::Written | LogCellState::Volatile => "~",
                LogCellState::Durable => "",
            };
            let text =
                if cell.state == LogCellState::Snapshot { String::new() } else { format!(" {}", cell.text) };
            format!("{}@{}{text}{mark}", cell.column, cell.version)
        });
        let cells = cells.collect::<Vec<_>>().join(" | ");
        script.print_line(&named(row.actor, &view), &cells);
    }
}

/// Prints each log's last index and term.
fn print_lengths(script: &mut ScriptRunner) {
    let view = script.view();
    for row in view.state_panels[0].rows() {
        let last = row
            .cells
            .last()
            .map_or_else(String::new, |cell| format!("{} of term {}", cell.column, cell.version));
        script.print_line(&named(row.actor, &view), &last);
    }
}

/// Prints the nodes that believe they are the leader.
fn print_leaders(script: &mut ScriptRunner) {
    let view = script.view();
    let leaders =
        view.actors.iter().filter(|actor| actor.role.is_some_and(|role| role.rank == RoleCategory::Leader));
    let leaders: Vec<String> = leaders
        .map(|actor| format!("{}{}", named(actor.id, &view), if actor.stale { " (stale)" } else { "" }))
        .collect();
    script.print_line(
        "leads",
        if leaders.is_empty() { "nobody".to_owned() } else { leaders.join(", ") }.as_str(),
    );
}

/// Prints the number of messages between nodes since the previous call.
fn print_message_count(script: &mut ScriptRunner) {
    let all = script.trace().timeline.arrows.iter();
    let number = all.filter(|arrow| arrow.from.is_node() && arrow.to.is_node()).count();
    let before = std::mem::replace(&mut script.custom_command_scratch_counter, number);
    script.print_line("sent", &format!("{} messages", number - before));
}

// --- PBFT ---

fn pbft_command(script: &mut ScriptRunner, words: &[&str]) -> bool {
    match words {
        ["slots"] => print_slots(script),
        ["heard"] => print_votes(script),
        _ => return false,
    }
    true
}

fn print_slots(script: &mut ScriptRunner) {
    let view = script.view();
    for row in view.state_panels[0].rows() {
        let cells = row.cells.iter().map(|cell| {
            let mark = match cell.state {
                LogCellState::Written => "~",
                LogCellState::Durable => "=",
                LogCellState::Committed => "+",
                LogCellState::Applied => "·",
                LogCellState::Snapshot | LogCellState::Volatile => "",
            };
            format!("{}@{} {}{mark}", cell.column, cell.version, cell.text)
        });
        let cells = cells.collect::<Vec<_>>().join(" | ");
        script.print_line(&named(row.actor, &view), &cells);
    }
}

fn print_votes(script: &mut ScriptRunner) {
    let view = script.view();
    let StatePanelBody::Table(table) = &view.state_panels[1].body else { panic!("not a table") };
    for row in &table.rows {
        let entries = table.columns.iter().zip(&row.entries).filter(|(_, entry)| !entry.text.is_empty());
        let entries = entries.map(|(column, entry)| {
            let mark = if entry.tone == Emphasis::Divergent { "*" } else { "" };
            format!("{column}: {}{mark}", entry.text)
        });
        script.print_line(&row.name, &entries.collect::<Vec<_>>().join(" | "));
    }
}

fn folder(lab: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src").join(lab).join("scripts")
}

#[test]
fn raft_does_what_its_scripts_say() {
    assert_script_outputs_match(RAFT, &folder("raft"), 55);
}

#[test]
fn paxos_does_what_its_scripts_say() {
    assert_script_outputs_match(PAXOS, &folder("paxos"), 10);
}

#[test]
fn pbft_does_what_its_scripts_say() {
    assert_script_outputs_match(PBFT, &folder("pbft"), 20);
}

#[test]
fn blocks_do_what_their_scripts_say() {
    assert_script_outputs_match(BLOCKS, &folder("blocks"), 10);
}

#[test]
fn a_script_can_fail() {
    let text = "# One node.\n(cluster 1)\nuntil leader\n---\nnothing\n";
    assert_ne!(run_script_and_fill_outputs(RAFT, text), text);
    let text = "# One request.\n(cluster 1)\nput c1 list=milk\n---\nnothing\n";
    assert_ne!(run_script_and_fill_outputs(PBFT, text), text);
}
