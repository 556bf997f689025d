//! Runs real programs as the nodes of a cluster. Any program that speaks Maelstrom's protocol on standard input and output
//! runs in real time over a simulated network, and `check` checks the resulting history.
//!
//! This crate is internal to Potholes, and a lab does not need it. Use it through `potholes node`, which calls [`run_cluster`].
//!
//! This crate depends on `check` and `workload`, and never on the simulator or the UI.
//!
//! The protocol, services, faults and statistics follow `doc/protocol.md` in github.com/jepsen-io/maelstrom. Unlike in
//! Maelstrom, a killed node restarts (`--nemesis kill`), messages can be lost at random, and a protocol violation is reported
//! immediately, with the node and the offending line. `web/manual/maelstrom.md` lists all the differences.
//!
//! | module | contents |
//! |-|-|
//! | `config` | the options and resource limits of a run |
//! | `event_loop` | the event loop that connects programs, network, services and clients |
//! | `program`, `line_reader`, `daemons` | child processes, their output, and the daemons they leave behind |
//! | `network`, `faults` | latency, loss and partitions; the fault schedule, which virtual time uses too |
//! | `simulated` | judges a run that took place in virtual time |
//! | `message_log`, `stderr_log`, `history_recorder`, `findings` | the logs, the history as EDN, and misbehaviour of programs |
//! | `verdict`, `models`, `statistics`, `report`, `results_edn`, `export` | checking, statistics and output formats |

mod config;
mod daemons;
mod event_loop;
mod executable;
mod export;
mod faults;
mod findings;
mod history_recorder;
mod line_reader;
mod message_log;
mod models;
mod network;
mod process_tree;
mod program;
mod report;
mod results_edn;
mod rng;
mod simulated;
mod statistics;
mod stderr_excerpts;
mod stderr_log;
mod transaction_reads;
mod verdict;

use std::path::PathBuf;
use std::sync::atomic::AtomicBool;

pub use config::{
    ClientConcurrency, FaultKind, LatencyDistribution, LatencyDistributionKind, MAX_CLIENTS, MAX_NODES,
    MessageTracingOptions, RequiredAvailability, ResourceLimits, RunConfig,
};
pub use daemons::kill_all_daemons;
pub use event_loop::RunProgressEvent;
pub use faults::InjectedFault;
pub use findings::MisbehaviourFinding;
pub use history_recorder::RequestRecord;
pub use message_log::{MessageCounts, NetworkStats};
pub use models::guarantee_for_model;
#[cfg(windows)]
pub use process_tree::kill_on_close;
pub use report::{ClusterRunReport, FinishedRun, OutcomeCounts, OverallVerdict};
pub use results_edn::format_latencies;
pub use statistics::{LatencyQuantiles, RequestStats, SetElementStats};
pub use stderr_excerpts::StderrLine;
pub use verdict::ModelVerdict;
pub use {
    faults::{FaultSchedule, FaultTargets, ScheduledFault},
    message_log::MessageOutcome,
    simulated::SimulatedRun,
};

/// Why a run could not start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The nodes' executable was not found. Holds the path or name that was given for it.
    #[error("cannot find the program {}. Use --bin to name the executable that each node runs", .0.display())]
    NoProgram(PathBuf),
    /// The program exists but could not be started.
    #[error("cannot start {}: {error}{hint}", .program.display())]
    NotStarted { program: PathBuf, error: std::io::Error, hint: &'static str },
    /// The number of nodes is out of range, or a node's name is invalid. Holds the error message.
    #[error("{0}")]
    Nodes(String),
}

/// Runs a cluster until its time is up or `interrupted` is set, then checks the history. `on_progress` receives progress updates.
///
/// # Errors
/// If the nodes are invalid or the program cannot be started.
pub fn run_cluster(
    config: &RunConfig,
    interrupted: &AtomicBool,
    on_progress: &mut dyn FnMut(RunProgressEvent<'_>),
) -> Result<FinishedRun, StartError> {
    let is_valid_name = |name: &String| {
        !name.is_empty() && !name.starts_with('c') && !name.contains('-') && name.chars().count() <= 40
    };
    let mut names = config.nodes.clone();
    names.sort_unstable();
    names.dedup();
    if names.len() != config.nodes.len() || !names.iter().all(is_valid_name) {
        let rule = "node names must be unique and 1 to 40 characters long. They cannot contain a hyphen or start \
             with “c”, which is reserved for clients";
        return Err(StartError::Nodes(rule.to_owned()));
    }
    if names.is_empty() || names.len() > usize::from(MAX_NODES) {
        return Err(StartError::Nodes(format!(
            "a cluster must have 1 to {MAX_NODES} nodes, not {}",
            names.len()
        )));
    }
    let config = &executable::resolve(config).map_err(StartError::NoProgram)?;
    let hub = event_loop::EventLoop::new(config).map_err(|error| {
        let hint = match error.kind() {
            _ if cfg!(windows) => {
                ". On Windows, give an .exe or .py file, or give the interpreter and then the script after --"
            }
            std::io::ErrorKind::PermissionDenied => ". Make the file executable with `chmod +x`",
            _ if error.raw_os_error() == Some(8) => {
                ". A script must start with a line such as #!/usr/bin/env python3"
            }
            _ => "",
        };
        StartError::NotStarted { program: config.program.clone(), error, hint }
    })?;
    let results = hub.run(interrupted, on_progress);
    Ok(FinishedRun::new(config, results, interrupted, on_progress))
}
