//! Translates the options of `potholes node` into a run of the `yours` lab.

use std::collections::BTreeSet;
use std::time::Duration;

use ::node::{FaultKind, FaultSchedule, FaultTargets, LatencyDistributionKind, RunConfig, ScheduledFault};
use ::run::Run;
use ::run::format::api::RunRequest;
use ::run::run::MAX_COMMANDS;
use actions::within::Within;
use console::CliError;
use sim::Time;
use sim::kit::join_with;
use yours::checks::maelstrom::{self, WORKLOAD_START};
use yours::settings::Settings;

use crate::cli::programs::external;
use crate::cli::runs::run_spec;
use args::{NodeArgs, ProgramOptions};

/// The lab's limits on the size of a cluster.
const MAX_NODES: usize = 25;
const MAX_CLIENTS: u32 = 50;
const MIN_LATENCY: Duration = Duration::from_nanos(maelstrom::MIN_LATENCY.0);
/// The shortest time limit and recovery period that the lab accepts.
const MIN_PHASE: Duration = Duration::from_millis(10);

/// One test, ready to simulate.
pub(super) struct Test {
    pub run: Run,
    pub settings: Settings,
    /// The options, with the lab's names for the nodes.
    pub config: RunConfig,
    pub faults: Vec<ScheduledFault>,
    /// When the final reads start or, in a workload without them, when clients stop sending.
    pub last_phase_start: Time,
    /// Sentences on how the run departs from the command line.
    pub notes: Vec<String>,
}

impl Test {
    pub fn new(args: &NodeArgs, asked: &RunConfig, seed: u64) -> Result<Self, CliError> {
        let count = asked.nodes.len();
        let names = |first: usize| Vec::from_iter((first..first + count).map(|number| format!("n{number}")));
        let zero_based_ids = asked.nodes == names(0);
        if count > MAX_NODES || !zero_based_ids && asked.nodes != names(1) {
            return Err(CliError::Other(format!(
                "--virtual-time supports up to {MAX_NODES} nodes, numbered in order from n0 or n1. Change the command, or \
                 leave out --virtual-time to run in real time"
            )));
        }
        let clients = asked.clients.min(MAX_CLIENTS);
        let config = RunConfig {
            nodes: names(1),
            clients,
            rate: asked.rate.min(f64::from(clients) * 1_000.0),
            time: asked.time.max(MIN_PHASE),
            rest: asked.rest.max(MIN_PHASE),
            seed,
            ..asked.clone()
        };
        let notes = [
            zero_based_ids.then(|| format!("Your program knows the node n{count} as n0.")),
            (clients < asked.clients).then(|| format!("Virtual time allows only {clients} clients.")),
            (config.rate < asked.rate)
                .then(|| "Each client sends at most 1000 requests per second.".to_owned()),
        ];
        let schedule = FaultSchedule::new(&config, WORKLOAD_START.0).with_random_delay();
        let faults = Vec::from_iter(schedule.take(MAX_COMMANDS + 1));
        let rest = if config.workload.has_final_reads() { config.rest } else { Duration::ZERO };
        let last_phase_start = Duration::from_nanos(WORKLOAD_START.0) + config.time + rest;
        let request = RunRequest {
            lab: "yours".to_owned(),
            seed: Some(seed),
            length: Some(micros(last_phase_start + config.client_timeout() * 2)),
            set: lab_settings(args, &config),
            at: loss_commands(&config).into_iter().chain(faults.iter().flat_map(fault_commands)).collect(),
            chaos: None,
            code: None,
        };
        let mut run = request.apply_to(Run::new(run_spec::find_lab("yours")?))?;
        // The lab checks one model, so that a saved run shows its violation. The verdict covers all of them.
        for level in config.levels.iter().rev() {
            run.parameters.set("consistency", level.name()).ok();
        }
        let program = ProgramOptions {
            bin: Some(args.bin.clone()),
            arguments: args
                .arguments
                .iter()
                .map(|argument| argument.to_string_lossy().into_owned())
                .collect(),
            zero_based_ids,
            topology: Some(args.topology),
        };
        external::attach_external_program(&program, &mut run)?;
        Ok(Self {
            settings: Settings::of(&run.parameters),
            last_phase_start: Time(last_phase_start.as_micros() as u64 * 1_000),
            notes: notes.into_iter().flatten().collect(),
            run,
            config,
            faults,
        })
    }
}

/// Formats a duration for a setting or a command, such as `1500us`.
fn micros(duration: Duration) -> String {
    format!("{}us", duration.as_micros())
}

fn lab_settings(args: &NodeArgs, config: &RunConfig) -> Vec<String> {
    let mean = args.latency.max(MIN_LATENCY);
    let fastest = if args.latency_dist == LatencyDistributionKind::Constant { mean } else { MIN_LATENCY };
    let think =
        Duration::from_secs_f64((f64::from(config.clients) / config.rate.max(1e-3)).within(0.001, 600.0));
    let has_kills = config.faults.contains(&FaultKind::Kill);
    let switch = |is_on| if is_on { "on" } else { "off" };
    vec![
        format!("workload={}", config.workload),
        format!("nodes={}", config.nodes.len()),
        format!("clients={}", config.clients),
        format!("latency_max={}", micros(mean * 2 - fastest)),
        format!("latency_min={}", micros(fastest)),
        format!("exponential_latency={}", switch(args.latency_dist == LatencyDistributionKind::Exponential)),
        format!("think_time={}", micros(think)),
        format!("load={}", switch(config.rate > 0.0)),
        format!("time_limit={}", micros(config.time)),
        format!("convergence_time={}", micros(config.rest)),
        format!("timeout={}", micros(config.client_timeout())),
        format!("key_count={}", args.key_count.unwrap_or(0)),
        format!("max_txn_length={}", args.max_txn_length.unwrap_or(0)),
        format!("max_writes_per_key={}", args.max_writes_per_key.unwrap_or(0)),
        format!("fault_model={}", if has_kills { "no-duplicates" } else { "no-crashes-or-duplicates" }),
        "consistency=read-uncommitted".to_owned(),
    ]
}

/// The commands for `--loss`, which lasts until the time limit.
fn loss_commands(config: &RunConfig) -> Vec<String> {
    let (start, percent, span) =
        (micros(Duration::from_nanos(WORKLOAD_START.0)), config.loss * 100.0, micros(config.time));
    let pairs = config.nodes.iter().flat_map(|one| config.nodes.iter().map(move |other| (one, other)));
    pairs
        .filter(|(one, other)| one < other && config.loss > 0.0)
        .map(|(one, other)| format!("{start} link {one}-{other} loss {percent:.2}% for {span}"))
        .collect()
}

fn fault_commands(fault: &ScheduledFault) -> Vec<String> {
    let [start, end] = [fault.start_ns, fault.end_ns].map(|at| format!("{}ms", at / 1_000_000));
    let names = |nodes: &[u32]| join_with(nodes.iter().map(|node| format!("n{}", node + 1)), " ");
    match &fault.targets {
        FaultTargets::Kill(nodes) => {
            let kill = |node| [format!("{start} crash {node}"), format!("{end} restart {node}")];
            nodes.chunks(1).map(names).flat_map(kill).collect()
        }
        FaultTargets::Partition(links, _) => {
            let cut = |[one, other]: [Vec<u32>; 2]| {
                format!("{start} partition {} | {}", names(&one), names(&other))
            };
            sides(links)
                .into_iter()
                .map(cut)
                .chain(links.first().map(|_| format!("{end} reconnect")))
                .collect()
        }
    }
}

/// Returns the two-sided partitions that together block these links. Only a ring needs more than one.
fn sides(links: &BTreeSet<(u32, u32)>) -> BTreeSet<[Vec<u32>; 2]> {
    FaultTargets::nodes_by_unreachable(links)
        .into_iter()
        .map(|(one, other)| if one < other { [one, other] } else { [other, one] })
        .collect()
}
