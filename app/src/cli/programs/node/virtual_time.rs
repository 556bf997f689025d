//! `potholes node --virtual-time`: runs a Maelstrom command line in the `yours` lab, and judges it like a run in real time.

mod record;
mod setup;

use std::sync::atomic::AtomicBool;

use ::node::{FinishedRun, OverallVerdict, RunConfig};
use ::run::Run;
use ::run::report::RunExecution;
use ::run::story::Story;
use console::{CliError, Console, atomic_write};
use sim::{RunPosition, Span, Time};
use yours::checks::invariants::Invariant;
use yours::checks::maelstrom::WORKLOAD_START;

use super::store;
use crate::cli::programs::external;
use crate::cli::runs::run::progress::Progress;
use crate::cli::runs::{run, story};
use crate::cli::{EXIT_INCONCLUSIVE, EXIT_OK, EXIT_VIOLATION};
use args::{NodeArgs, RunOutputOptions};
use setup::Test;

/// The clients have finished once they have been idle for this long, which is more than the pause between two final polls.
const IDLE_TIME: Span = Span::millis(125);
/// How much of a passing run's workload is repeated to check that the program is deterministic.
const SPOT_CHECK_DURATION: Span = Span::secs(2);

/// Runs the tests until one does not pass, prints their reports and returns the exit code.
pub(super) fn run_in_virtual_time(
    args: &NodeArgs,
    config: &RunConfig,
    out: &mut Console<'_>,
) -> Result<u8, CliError> {
    let files = RunOutputOptions {
        save: args.save.clone(),
        history: args.history.clone(),
        export: args.export.clone(),
        window: args.window.clone(),
        ..RunOutputOptions::default()
    };
    run::validate_output_options(&files)?;
    for number in 1..=args.test_count {
        let mut test = Test::new(args, config, args.seed.unwrap_or(1) + u64::from(number - 1))?;
        let execution = simulate(&mut test, out);
        record::print_logs(args, &test, execution.trace(), out);
        let document = execution.report_document();
        let mut finished = record::judge(&test, &execution, &document);
        finished.check_models_lacking_equivalent_guarantee(&args.consistency_models, &AtomicBool::new(false));
        let story =
            document.report.has_violation().then(|| story::investigate(&test.run, &execution, out)).flatten();
        let exit_code = exit_code(&test.run, &finished, out);
        let is_last = exit_code != EXIT_OK || number == args.test_count;
        if !args.json {
            super::print_test_heading(args, number, out)?;
            let report = format_report(args, &test, &finished, story.as_ref(), &document.report.trace_hash);
            out.print_line(&report)?;
        } else if is_last {
            let mut document = serde_json::to_value(&document)?;
            document["maelstrom"] = super::json_report(&finished);
            document["tests_run"] = number.into();
            if let Some(story) = &story {
                document["story"] = serde_json::to_value(story)?;
            }
            out.print_json(&document)?;
        }
        if is_last {
            run::write_output_files(&test.run, &execution, story.as_ref(), &files, out)?;
            store_results(args, &test.run, &execution, &finished, out)?;
            return Ok(exit_code);
        }
    }
    Ok(EXIT_OK)
}

/// Simulates and checks a test. It shortens the run to end when the clients have finished or a node has failed, because any later
/// gossip would count towards the messages per request.
fn simulate(test: &mut Test, out: &mut Console<'_>) -> RunExecution {
    let (mut execution, mut progress) = (RunExecution::new(&test.run), Progress::new(&test.run));
    let (latest_end, mut idle_since) = (test.run.end, test.last_phase_start);
    loop {
        test.run.end = execution.set_end((idle_since + IDLE_TIME).min(latest_end));
        while !progress.advance(&mut execution, out) {
            if has_node_failed(&execution) {
                test.run.end = execution.set_end(Time::ZERO);
            }
        }
        let operations = &execution.trace().timeline.operations;
        let is_busy = operations.iter().any(|it| it.completed.is_none_or(|at| at > idle_since));
        if !is_busy
            || test.run.end == latest_end
            || has_node_failed(&execution)
            || execution.stop_reason().is_some()
        {
            break;
        }
        idle_since = test.run.end;
    }
    run::finish_checks(&mut execution, out);
    execution
}

fn has_node_failed(execution: &RunExecution) -> bool {
    execution.trace().violations.iter().any(|it| it.invariant == Invariant::NoProgramErrors as usize)
}

fn exit_code(run: &Run, finished: &FinishedRun, out: &mut Console<'_>) -> u8 {
    let mut repeated = run.clone();
    let code = match finished.report.overall_verdict() {
        OverallVerdict::GuaranteesHeld => {
            repeated.end = run.end.min(WORKLOAD_START + SPOT_CHECK_DURATION);
            EXIT_OK
        }
        OverallVerdict::Violated => EXIT_VIOLATION,
        OverallVerdict::Undecided => EXIT_INCONCLUSIVE,
    };
    out.show_progress("Checking that the run repeats");
    external::downgrade_success_if_nondeterministic(&repeated, code, out)
}

fn format_report(
    args: &NodeArgs,
    test: &Test,
    finished: &FinishedRun,
    story: Option<&Story>,
    hash: &str,
) -> String {
    let mut lines = vec![super::format_report(finished, !args.no_store)];
    if let Some(story) = story.filter(|story| !story.steps.is_empty()) {
        lines.push(String::new());
        lines.extend(story::format_story(story, &format!("Violation at {}: {}", story.at, story.anomaly)));
    }
    lines.push(String::new());
    lines.extend(test.notes.iter().map(|note| format!("Note:    {note}")));
    lines.push(format!("Replay:  --seed {} repeats this run, with trace hash {hash}.", test.run.seed));
    lines.push(external::OPEN_EXTERNAL_RUN_HINT.to_owned());
    lines.join("\n")
}

/// Writes the same folder as a run in real time, and adds the run itself.
fn store_results(
    args: &NodeArgs,
    run: &Run,
    execution: &RunExecution,
    finished: &FinishedRun,
    out: &mut Console<'_>,
) -> Result<(), CliError> {
    if let Some(folder) = &args.store {
        store::write_results_folder(folder, finished)?;
    }
    let Some(folder) = super::store_by_default(args, finished, out)?.or(args.store.clone()) else {
        return Ok(());
    };
    let text = run.to_text(Some(RunPosition::end_of(run.end)), Some(execution.trace_digest()));
    atomic_write::write_atomically(&folder.join("run.potholes"), text)
}
