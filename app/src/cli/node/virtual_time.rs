//! `potholes node --virtual-time`: translates a Maelstrom command line into a run of the `yours` lab.

use std::time::Duration;

use ::node::{FaultKind, LatencyDistributionKind, RunConfig};
use ::run::Run;
use ::run::api::RunRequest;
use ::run::report::OperationCounts;
use sim::random::{KeyedRng, RandomPurpose};
use sim::{ActorId, Span};

use crate::cli::terminal::Console;
use crate::cli::{CliError, EXIT_VIOLATION, run, run_spec};
use crate::within::Within;
use args::{NodeArgs, ProgramOptions, RunOutputOptions};

/// The maximum number of nodes in a virtual-time run. The limit comes from the lab `yours`, which simulates the cluster.
const MAX_NODES: usize = 9;
/// The maximum number of clients in a virtual-time run. A larger request is reduced to this.
const MAX_CLIENTS: u64 = 12;
/// The minimum message latency, used when `--latency` is lower or zero. Virtual time would stand still if nodes could exchange
/// messages instantly.
const MIN_LATENCY: Duration = Duration::from_micros(500);
/// The virtual time from the start of the run to the first `--nemesis` fault. The nodes have been initialised by then.
const FIRST_FAULT_AT: Duration = Duration::from_millis(100);
/// The minimum time that clients get for their final reads, which check every node's final state. These reads follow the
/// fault-free recovery period (`--rest`).
const FINAL_READS_DURATION: Duration = Duration::from_secs(3);

/// Runs the cluster in virtual time, prints the report of `potholes run` and returns the exit code.
pub(super) fn run_in_virtual_time(
    args: &NodeArgs,
    config: &RunConfig,
    out: &mut Console<'_, '_>,
) -> Result<u8, CliError> {
    reject_unsupported_options(args, config)?;
    let output_options = RunOutputOptions {
        json: args.json,
        save: args.save.clone(),
        history: args.history.clone(),
        export: args.export.clone(),
        window: args.window.clone(),
        ..RunOutputOptions::default()
    };
    run::validate_output_options(&output_options)?;
    let run = build_run(args, config)?;
    let execution = run::simulate_with_guarantee_checks(&run, out);
    let exit_code = run::write_outputs_and_report(&run, &execution, None, &output_options, out)?;
    let OperationCounts { ok, failed, unknown, .. } = OperationCounts::from_trace(execution.trace());
    let total = ok + failed + unknown;
    if args.availability.is_some_and(|required| (ok as f64) < required.0 * total as f64) {
        out.print_error(&format!(
            "potholes: only {ok} of {total} requests succeeded, which is fewer than --availability requires"
        ));
        return Ok(EXIT_VIOLATION);
    }
    Ok(exit_code)
}

fn reject_unsupported_options(args: &NodeArgs, config: &RunConfig) -> Result<(), CliError> {
    let unsupported = [
        (config.nodes.len() > MAX_NODES, "more than 9 nodes"),
        (!args.nodes.is_empty(), "--nodes"),
        (args.latency_dist == LatencyDistributionKind::Exponential, "--latency-dist exponential"),
        (args.consistency_models.len() > 1, "more than one consistency model"),
        (args.key_count.is_some(), "--key-count"),
        (args.max_txn_length.is_some(), "--max-txn-length"),
        (args.max_writes_per_key.is_some(), "--max-writes-per-key"),
        (args.store.is_some(), "--store"),
        (args.test_count > 1, "--test-count (`potholes sweep --bin` runs many seeds)"),
        (
            args.log_stderr || args.log_net_send || args.log_net_recv,
            "the --log options (a saved run has every log line and message)",
        ),
    ];
    match unsupported.iter().find(|(is_used, _)| *is_used) {
        Some((_, what)) => Err(CliError::Other(format!(
            "--virtual-time does not support {what}. Change the command, or leave out --virtual-time to run in real time"
        ))),
        None => Ok(()),
    }
}

fn to_span(duration: Duration) -> Span {
    Span(u64::try_from(duration.as_nanos()).unwrap_or(u64::MAX))
}

/// Formats a duration in whole microseconds, such as `1500us`, for use in a setting or a script command.
fn format_as_microseconds(duration: Duration) -> String {
    format!("{}us", duration.as_micros())
}

fn build_run(args: &NodeArgs, config: &RunConfig) -> Result<Run, CliError> {
    let clients = u64::from(config.clients).min(MAX_CLIENTS);
    let mean = args.latency.max(MIN_LATENCY);
    let (fastest, slowest) = match args.latency_dist {
        LatencyDistributionKind::Uniform => (MIN_LATENCY, mean * 2),
        _ => (mean, mean),
    };
    let think = Duration::from_secs_f64((clients as f64 / args.rate.max(1e-3)).within(0.001, 10.0));
    let has_kills = args.nemesis.contains(&FaultKind::Kill);
    let mut set = vec![
        format!("workload={}", args.workload.name()),
        format!("nodes={}", config.nodes.len()),
        format!("clients={clients}"),
        format!("latency_max={}", format_as_microseconds(slowest)),
        format!("latency_min={}", format_as_microseconds(fastest)),
        format!("think={}", format_as_microseconds(think)),
        format!("load={}", if args.rate > 0.0 { "on" } else { "off" }),
        format!("settle={}", format_as_microseconds(args.rest.max(Duration::from_millis(10)))),
        "timeout=5s".to_owned(),
        format!("fault_model={}", if has_kills { "no-duplicates" } else { "no-crashes-or-duplicates" }),
    ];
    set.extend(args.consistency_models.iter().map(|model| format!("consistency={}", model.name())));
    let seed = args.seed.unwrap_or(1);
    let request = RunRequest {
        lab: "yours".to_owned(),
        seed: Some(seed),
        length: Some(format_as_microseconds(
            args.time_limit + args.rest + FINAL_READS_DURATION.max(think * 4),
        )),
        set,
        at: fault_injection_commands(args, config.nodes.len() as u16, seed),
        chaos: None,
        code: None,
    };
    let mut run = request.apply_to(Run::new(run_spec::find_lab("yours")?))?;
    let program = ProgramOptions {
        bin: Some(args.bin.clone()),
        arguments: args.arguments.iter().map(|argument| argument.to_string_lossy().into_owned()).collect(),
        zero_based_ids: args.node_count.is_some(),
        topology: Some(args.topology),
    };
    crate::cli::external::attach_external_program(&program, &mut run)?;
    Ok(run)
}

/// Returns the script commands that inject the faults requested by `--loss` and `--nemesis`. Faulty and healthy periods of
/// `--nemesis-interval` alternate, and all faults end by the time limit.
fn fault_injection_commands(args: &NodeArgs, node_count: u16, seed: u64) -> Vec<String> {
    let nodes: Vec<String> = (1..=node_count).map(|number| ActorId::node(number).to_string()).collect();
    let mut commands = Vec::new();
    if args.loss > 0.0 {
        for (from, to) in nodes
            .iter()
            .flat_map(|from| nodes.iter().map(move |to| (from, to)))
            .filter(|(from, to)| from != to)
        {
            commands.push(format!(
                "0s link {from}->{to} loss {:.2}% for {}",
                args.loss * 100.0,
                format_as_microseconds(args.time_limit)
            ));
        }
    }
    let starts = (0..::run::run::MAX_COMMANDS as u32)
        .map(|round| FIRST_FAULT_AT + args.nemesis_interval * (2 * round));
    for start in starts.take_while(|start| *start < args.time_limit && !args.nemesis.is_empty()) {
        let mut rng = KeyedRng::new(seed, RandomPurpose::RandomFaultInjection, 0, to_span(start).0, 0);
        let mut shuffled = nodes.clone();
        shuffled.sort_by_cached_key(|_| rng.random_u64());
        let (minority, majority) =
            shuffled.split_at(1 + rng.random_below(u64::from(node_count / 2).max(1)) as usize);
        let (from, until) = (
            format_as_microseconds(start),
            format_as_microseconds((start + args.nemesis_interval).min(args.time_limit)),
        );
        if args.nemesis[rng.random_below(args.nemesis.len() as u64) as usize] == FaultKind::Kill {
            commands.extend(
                minority
                    .iter()
                    .flat_map(|node| [format!("{from} crash {node}"), format!("{until} restart {node}")]),
            );
        } else if !majority.is_empty() {
            commands.push(format!("{from} partition {} | {}", minority.join(" "), majority.join(" ")));
            commands.push(format!("{until} reconnect"));
        }
    }
    commands
}
