//! `potholes node`: real programs as the nodes of a cluster.

mod export;
mod store;
mod virtual_time;

use std::path::PathBuf;
use std::time::Duration;

use ::node::{
    ClusterRunReport, FinishedRun, InjectedFault, LatencyDistribution, MessageTracingOptions,
    MisbehaviourFinding, OverallVerdict, RunConfig, RunProgressEvent,
};
use ::run::format::export::{ExportFormat, TimeRange};
use check::check::CounterexampleOperation;
use check::names::Guarantee;
use console::{CliError, Console, Table, atomic_write};
use sim::kit::{capitalized, pluralize};

use crate::cli::runs::check::verdicts;
use crate::cli::{EXIT_INCONCLUSIVE, EXIT_OK, EXIT_VIOLATION};
use args::NodeArgs;

/// The maximum number of program errors, and separately of warnings, that the text report lists. The JSON report has them all.
const MAX_PRINTED_FINDINGS: usize = 10;
/// The maximum number of faults in the text report.
const MAX_PRINTED_FAULTS: usize = 30;

/// Runs a cluster of the user's program, and reports which guarantees held.
pub(crate) fn run_node_command(args: &NodeArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    let mut plan = build_run_config(args)?;
    validate_output_folders(args)?;
    if args.virtual_time {
        return virtual_time::run_in_virtual_time(args, &plan, out);
    }
    (plan.program, plan.arguments) = super::external::real_time::command_for(&plan.program, &plan.arguments)?;
    let window = args.window.as_ref().map(|text| text.parse::<TimeRange>()).transpose();
    let window = window.map_err(|error| CliError::Other(format!("--window: {error}")))?;
    let exports = args
        .export
        .iter()
        .map(|path| Ok((path, export::export_format_for(&path.to_string_lossy())?)))
        .collect::<Result<Vec<_>, CliError>>()?;
    let first_seed = plan.seed;
    for test_number in 1..=args.test_count {
        plan.seed = first_seed + u64::from(test_number - 1);
        let finished_run = run_real_time_test(args, &plan, out)?;
        let verdict = finished_run.report.overall_verdict();
        // Print the report first, so that it is not lost if a file cannot be written.
        if !args.json {
            print_test_heading(args, test_number, out)?;
            let has_history_file = args.history.is_some() || !args.no_store;
            out.print_line(&format_report(&finished_run, has_history_file))?;
        } else if verdict != OverallVerdict::GuaranteesHeld || test_number == args.test_count {
            let mut document = json_report(&finished_run);
            if args.test_count > 1 {
                document["tests_run"] = test_number.into();
            }
            out.print_json(&document)?;
        }
        store_by_default(args, &finished_run, out)?;
        write_output_files(args, &finished_run, &exports, window)?;
        match verdict {
            OverallVerdict::GuaranteesHeld => {}
            OverallVerdict::Violated => return Ok(EXIT_VIOLATION),
            OverallVerdict::Undecided => return Ok(EXIT_INCONCLUSIVE),
        }
    }
    Ok(EXIT_OK)
}

fn print_test_heading(args: &NodeArgs, number: u32, out: &mut Console<'_>) -> Result<(), CliError> {
    if args.test_count == 1 {
        return Ok(());
    }
    let gap = if number > 1 { "\n" } else { "" };
    out.print_line(&format!("{gap}Test {number} of {}", args.test_count))
}

/// Saves the results under `store` unless the options say otherwise, and returns their folder.
fn store_by_default(
    args: &NodeArgs,
    finished_run: &FinishedRun,
    out: &mut Console<'_>,
) -> Result<Option<PathBuf>, CliError> {
    if args.store.is_some() || args.no_store {
        return Ok(None);
    }
    let written = store::write_default_results_folder(finished_run);
    match &written {
        Ok(_) if args.json => {}
        Ok(folder) => out.print_line(&format!("\nSaved the results in {}", folder.display()))?,
        // The user did not ask for these files, so a failure to write them does not change the exit code.
        Err(error) => out.print_error(&format!("warning: {error}. Use --store FOLDER or --no-store.")),
    }
    Ok(written.ok())
}

/// Runs the cluster once, in real time, and checks its history.
fn run_real_time_test(
    args: &NodeArgs,
    plan: &RunConfig,
    out: &mut Console<'_>,
) -> Result<FinishedRun, CliError> {
    let interrupted = out.interrupt_flag();
    let mut on_event = |event: RunProgressEvent<'_>| match event {
        RunProgressEvent::Said { node, at, line } if args.log_stderr => {
            out.print_error(&format!("{:8.3} s  {node}  {line}", at.as_secs_f64()));
        }
        RunProgressEvent::Said { .. } => {}
        RunProgressEvent::Message { sent, at, line } => {
            let does = if sent { "send" } else { "recv" };
            out.print_error(&format!("{:8.3} s  {does}  {line}", at.as_secs_f64()));
        }
        RunProgressEvent::Phase(words, at) => {
            out.show_progress(&format!("{}: {:.0} s", capitalized(words), at.as_secs_f64()))
        }
    };
    let mut finished_run =
        ::node::run_cluster(plan, &interrupted, &mut on_event).map_err(CliError::from_display)?;
    finished_run.check_models_lacking_equivalent_guarantee(&args.consistency_models, &interrupted);

    let mut log = finished_run.said.iter().flat_map(|(_, lines)| lines);
    let doubt = log.find_map(|(_, line)| yours::external::doubt_in_real_time(line));
    finished_run.report.open.extend(doubt.map(str::to_owned));
    Ok(finished_run)
}

/// Writes every requested file, even if an earlier one fails.
fn write_output_files(
    args: &NodeArgs,
    finished_run: &FinishedRun,
    exports: &[(&PathBuf, ExportFormat)],
    window: Option<TimeRange>,
) -> Result<(), CliError> {
    let mut done = Vec::new();
    if let Some(path) = &args.history {
        done.push(atomic_write::write_records_atomically(path, |file| {
            finished_run.write_history(&path.to_string_lossy(), file)
        }));
    }
    if let Some(path) = &args.save {
        done.push(atomic_write::write_records_atomically(path, |file| {
            finished_run.write_run_as_json_lines(file)
        }));
    }
    if let Some(folder) = &args.store {
        done.push(store::write_results_folder(folder, finished_run));
    }
    for &(path, format) in exports {
        done.push(
            export::render_export(finished_run, format, window)
                .and_then(|text| atomic_write::write_atomically(path, text)),
        );
    }
    done.into_iter().collect()
}

/// Fails if the folder for a `--history`, `--save` or `--export` file does not exist. This is checked before the run, because a
/// real-time run cannot be reproduced if saving its results fails.
fn validate_output_folders(args: &NodeArgs) -> Result<(), CliError> {
    for path in args.history.iter().chain(&args.save).chain(&args.export) {
        let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty());
        if let Some(folder) = folder.filter(|folder| !folder.is_dir()) {
            return Err(CliError::Other(format!(
                "{}: the folder {} does not exist",
                path.display(),
                folder.display()
            )));
        }
    }
    Ok(())
}

fn build_run_config(args: &NodeArgs) -> Result<RunConfig, CliError> {
    let mut plan = RunConfig::new(args.workload, &args.bin);
    if let Some(nodes) = args.node_count {
        plan = plan.with_node_count(nodes);
    }
    if !args.nodes.is_empty() {
        plan.nodes.clone_from(&args.nodes);
    }
    plan.clients = args
        .concurrency
        .client_count(plan.nodes.len())
        .map_err(|error| CliError::Other(format!("--concurrency: {error}")))?;
    if !(0.0..=1e6).contains(&args.rate) {
        return Err(CliError::Other("--rate must be between 0 and 1000000 requests per second".to_owned()));
    }
    if !(0.0..=1.0).contains(&args.loss) {
        return Err(CliError::Other(
            "--loss must be between 0 and 1. For example, 0.1 drops one message in ten".to_owned(),
        ));
    }
    if args.nemesis_interval < Duration::from_millis(10) {
        return Err(CliError::Other("--nemesis-interval must be at least 0.01 seconds".to_owned()));
    }
    plan.asked.keys = args.key_count.unwrap_or(plan.asked.keys);
    plan.asked.steps = args.max_txn_length.unwrap_or(plan.asked.steps);
    plan.asked.writes = args.max_writes_per_key.unwrap_or(plan.asked.writes);
    Ok(RunConfig {
        arguments: args.arguments.clone(),
        rate: args.rate,
        time: args.time_limit,
        rest: args.rest,
        latency: LatencyDistribution { mean: args.latency, spread: args.latency_dist },
        loss: args.loss,
        faults: args.nemesis.clone(),
        interval: args.nemesis_interval,
        topology: args.topology,
        overhears: MessageTracingOptions { sent: args.log_net_send, received: args.log_net_recv },
        levels: requested_transaction_guarantees(args),
        availability: args.availability,
        seed: args.seed.unwrap_or_else(random_seed),
        ..plan
    })
}

/// Returns the guarantees to check for the requested consistency models. Falls back to read uncommitted if none of the models
/// corresponds to a guarantee.
fn requested_transaction_guarantees(args: &NodeArgs) -> Vec<Guarantee> {
    let guarantees: Vec<Guarantee> =
        args.consistency_models.iter().copied().filter_map(::node::guarantee_for_model).collect();
    if guarantees.is_empty() { vec![Guarantee::ReadUncommitted] } else { guarantees }
}

/// A seed that differs from run to run and is short enough to type.
fn random_seed() -> u64 {
    std::time::SystemTime::UNIX_EPOCH.elapsed().map_or(1, |since| since.as_micros() as u64 % 1_000_000_000)
}

/// The report as JSON, with the title of each guarantee.
fn json_report(finished_run: &FinishedRun) -> serde_json::Value {
    let mut document = finished_run.to_json();
    for (entry, claim) in
        document["claims"].as_array_mut().into_iter().flatten().zip(&finished_run.report.claims)
    {
        entry["title"] = verdicts::guarantee_title(claim).into();
    }
    document
}

/// Formats the run's report for the terminal. Counterexamples cite lines of the history file only if `has_history_file` is true.
fn format_report(finished_run: &FinishedRun, has_history_file: bool) -> String {
    let report = &finished_run.report;
    let mut lines = vec![
        format_verdict(report),
        format!(
            "Ran the {} workload on {} for {:.1} s, with seed {}.",
            report.workload,
            pluralize(report.nodes, "node"),
            report.seconds,
            finished_run.seed
        ),
    ];
    lines.extend(report.open.iter().map(|why| format!("Note: {why}")));
    append_misbehaviour_lines(&report.findings, "Errors", &mut lines);
    let mut guarantees = verdicts::guarantee_results_table(&report.claims);
    for result in &finished_run.model_verdicts {
        let status =
            result.is_satisfied.map_or("undecided", |holds| if holds { "holds" } else { "violated" });
        guarantees.add_row([status, &result.model.title(), result.model.name(), &result.reason]);
    }
    guarantees.append_to(&mut lines, "Guarantees");
    let mut claims = report.claims.clone();
    for operation in
        claims.iter_mut().flat_map(|claim| &mut claim.evidence).flat_map(|proof| &mut proof.operations)
    {
        operation.client = describe_operation_route_with_fault(finished_run, operation);
        operation.line = operation.line.filter(|_| has_history_file);
    }
    verdicts::append_counterexample_lines(&claims, &mut lines);
    let mut stderr = Table::new().with_right_aligned_columns(0..1);
    for logged in finished_run.stderr_excerpts() {
        stderr.add_row([format!("{:.3} s", logged.at), logged.node.to_owned(), logged.line]);
    }
    stderr.append_to(&mut lines, "Standard error (excerpts)");
    append_fault_lines(&finished_run.faults, &mut lines);
    append_misbehaviour_lines(&report.notes, "Warnings", &mut lines);
    if !report.functions.is_empty() {
        append_statistics_lines(report, &mut lines);
    }
    lines.join("\n")
}

/// Names an operation's client, its node and the fault at the time, such as `c0 → n2, during the partition at 1.204 s`.
fn describe_operation_route_with_fault(
    finished_run: &FinishedRun,
    operation: &CounterexampleOperation,
) -> String {
    let node = finished_run.node_that_received(operation).map(|node| format!(" → {node}"));
    let fault = finished_run.first_fault_active_during(operation);
    let fault = fault.map(|fault| format!(", during the {} at {:.3} s", fault.kind, fault.started_at));
    format!("{}{}{}", operation.client, node.unwrap_or_default(), fault.unwrap_or_default())
}

fn append_fault_lines(faults: &[InjectedFault], lines: &mut Vec<String>) {
    let mut table = Table::new().with_right_aligned_columns(0..2);
    for fault in faults.iter().take(MAX_PRINTED_FAULTS) {
        let end = fault.healed_at.map_or_else(|| "to the end".to_owned(), |end| format!("to {end:.3} s"));
        table.add_row([format!("{:.3} s", fault.started_at), end, fault.description.clone()]);
    }
    table.append_to(lines, "Faults");
    if faults.len() > MAX_PRINTED_FAULTS {
        lines
            .push(format!("  … and {} more (use --json to see them all)", faults.len() - MAX_PRINTED_FAULTS));
    }
}

/// Formats the report's one-line verdict. An error by the program under test takes precedence over a violated guarantee, because
/// the error may have caused the violation.
fn format_verdict(report: &ClusterRunReport) -> String {
    if let Some(finding) = report.findings.first() {
        let node = finding.node.as_deref().unwrap_or("a node");
        return match finding.kind {
            "noise" => format!("Failed: {node} wrote invalid output."),
            "exit" => format!("Failed: {node} stopped running."),
            "hang" => format!("Failed: {node} did not respond in time."),
            "flood" => format!("Failed: {node} flooded the network."),
            "answer" => format!("Failed: {node} sent an incorrect response."),
            "violation" if finding.node.is_some() => format!("Failed: {node} {}.", finding.sentence),
            "model" | "violation" => format!("Violation: {}.", finding.sentence),
            "unavailable" => "Failed: too few requests succeeded.".to_owned(),
            _ => format!("Failed: {node} misbehaved."),
        };
    }
    if report.overall_verdict() == OverallVerdict::Undecided && !report.open.is_empty() {
        return "Undecided: the run could not be checked completely.".to_owned();
    }
    verdicts::format_verdict(&report.claims)
}

fn append_misbehaviour_lines(findings: &[MisbehaviourFinding], heading: &str, lines: &mut Vec<String>) {
    let mut table = Table::new().with_right_aligned_columns(0..1);
    for MisbehaviourFinding { node, at, sentence: text, line, times, .. } in
        findings.iter().take(MAX_PRINTED_FINDINGS)
    {
        let subject = node.as_ref().map_or_else(|| capitalized(text), |node| format!("{node} {text}"));
        let repeats = if *times > 1 { format!(" This happened {times} times.") } else { String::new() };
        table.add_row([format!("{at:.3} s"), format!("{subject}.{repeats}")]);
        line.iter().flat_map(|line| line.lines()).for_each(|line| table.add_detail_line(line));
    }
    table.append_to(lines, heading);
    if findings.len() > MAX_PRINTED_FINDINGS {
        lines.push(format!(
            "  … and {} more (use --json to see them all)",
            findings.len() - MAX_PRINTED_FINDINGS
        ));
    }
}

/// Appends the report's statistics to `lines`, such as request counts, latencies and message counts.
fn append_statistics_lines(report: &ClusterRunReport, lines: &mut Vec<String>) {
    let mut table = Table::new().with_right_aligned_columns(1..8);
    table.add_row(["", "ok", "failed", "unknown", "p50 ms", "p95 ms", "p99 ms", "max ms"]);
    for (name, function) in &report.functions {
        let counts = [function.ok, function.failed, function.unknown].map(|count| count.to_string());
        let times =
            function.latency_ms.into_iter().flat_map(|times| [times.p50, times.p95, times.p99, times.max]);
        table.add_row(
            [(*name).to_owned()].into_iter().chain(counts).chain(times.map(|time| format!("{time:.1}"))),
        );
    }
    table.append_to(lines, "Requests");
    let (servers, all) = (report.messages.servers, report.messages.all);
    lines.push(format!(
        "\nMessages: {} in total, {} between nodes and services, or {:.2} per request (msgs-per-op)",
        all.sent, servers.sent, servers.per_operation
    ));
    if let Some(elements) = &report.elements {
        lines.push(format!(
            "Elements: {} attempted, {} stable ({} of them stale at first), {} lost, {} never read",
            elements.attempted, elements.stable, elements.stale, elements.lost, elements.never_read
        ));
        if let Some(times) = elements.stable_latency_ms {
            lines.push(format!(
                "Time until an element appears in every read: median {:.0} ms, maximum {:.0} ms (stable-latencies {})",
                times.p50,
                times.max,
                ::node::format_latencies(&times)
            ));
        }
    }
}
