//! `potholes every-order`: checks every order of moves within a scope, and prints the answer.

use std::sync::atomic::Ordering;
use std::time::Instant;

use ::run::Run;
use ::run::search::every_order::document::{AnswerKind, Document, EndingKind, FailureEntry, OutcomeEntry};
use ::run::search::every_order::{
    Allowance, Counts, Goal, MAX_BYTES, Options, Scope, default_scope, headless,
};
use args::every_order::EveryOrderArgs;
use console::{CliError, Console, Table, one_line, truncate_for_error_message};
use sim::command::parse_command;
use sim::kit::pluralize;

use super::external;
use crate::cli::runs::{run_spec, story};
use crate::cli::{EXIT_INCONCLUSIVE, EXIT_INVALID_REQUEST, EXIT_OK, EXIT_VIOLATION};

/// What `--json` prints.
#[derive(serde::Serialize)]
struct TimedDocument<'a> {
    #[serde(flatten)]
    document: &'a Document,
    wall_ms: u64,
}

/// Runs `potholes every-order` and returns the exit code.
pub(crate) fn run_every_order_command(args: &EveryOrderArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    let run = run_spec::build_run_from_args(&args.what)?;
    let scope = scope_from_args(args, &run)?;
    let options = Options {
        goal: if args.outcomes { Goal::Guide } else { Goal::FirstFailure },
        max_bytes: args.memory.unwrap_or(MAX_BYTES),
    };

    let started_at = Instant::now();
    let interrupted = out.interrupt_flag();
    let document = headless::check_run(run, &scope, options, |counts| {
        out.show_progress(&format_progress(&counts));
        !interrupted.load(Ordering::Relaxed)
    });
    let document = document.map_err(CliError::Other)?;
    let wall_ms = u64::try_from(started_at.elapsed().as_millis()).unwrap_or(u64::MAX);

    if args.json {
        out.print_json(&TimedDocument { document: &document, wall_ms })?;
    } else if document.answer == AnswerKind::Refused {
        out.print_error(&format!("potholes: {}", document.headline));
    } else {
        out.print_line(&format_report(&document))?;
    }

    // Save only after printing, so that a write error does not lose the result of a long check.
    if let (Some(path), Some(FailureEntry { playback, .. })) = (&args.save, &document.failure) {
        external::save_run(playback.run(), playback.shown_moment(), playback.trace_digest(), path, out)?;
    }

    Ok(match document.answer {
        AnswerKind::NoOrderFails => EXIT_OK,
        AnswerKind::Fails => EXIT_VIOLATION,
        AnswerKind::Refused => EXIT_INVALID_REQUEST,
        AnswerKind::Unfinished => EXIT_INCONCLUSIVE,
    })
}

/// `--scope` or the run's default scope, with the parts that the other options replace.
fn scope_from_args(args: &EveryOrderArgs, run: &Run) -> Result<Scope, CliError> {
    let mut scope: Scope = match &args.scope {
        Some(text) => text.parse().map_err(|error| CliError::Other(format!("--scope: {error}")))?,
        None => default_scope(run),
    };

    if !args.requests.is_empty() {
        let parse = |text: &String| {
            parse_command(text).map_err(|error| {
                CliError::Other(format!("--request {}: {error}", truncate_for_error_message(text)))
            })
        };
        scope.requests = args.requests.iter().map(parse).collect::<Result<_, _>>()?;
    }

    for (option, text, allowance) in [
        ("--timeouts", &args.timeouts, &mut scope.timeouts),
        ("--losses", &args.losses, &mut scope.losses),
        ("--duplicates", &args.duplicates, &mut scope.duplicates),
        ("--crashes", &args.crashes, &mut scope.crashes),
    ] {
        if let Some(text) = text {
            *allowance =
                text.parse::<Allowance>().map_err(|error| CliError::Other(format!("{option}: {error}")))?;
        }
    }
    Ok(scope)
}

fn format_progress(counts: &Counts) -> String {
    format!(
        "Checking: {}, every order of {}, {} MiB",
        pluralize(counts.states, "state"),
        pluralize(counts.depth.into(), "move"),
        counts.bytes >> 20
    )
}

fn format_report(document: &Document) -> String {
    let mut lines = vec![one_line(&document.headline)];
    lines.extend(document.summary.iter().flat_map(|summary| story::wrap("", summary)));
    lines.push(format!("\nScope: {}", one_line(&document.scope)));

    if let Some(failure) = &document.failure {
        append_failure(failure, &mut lines);
    }

    let mut outcomes = Table::new();
    for outcome in document.outcomes.iter().flatten() {
        outcomes.add_row(outcome_row(outcome));
    }
    let heading = if document.has_every_outcome == Some(true) { "Outcomes" } else { "Outcomes found so far" };
    outcomes.append_to(&mut lines, &format!("{heading} (--json has a link to each)"));

    let mut first_moves = Table::new();
    for first in document.first_moves.iter().flatten() {
        first_moves.add_row([&first.sentence, &first.command, &first.outlook]);
    }
    first_moves.append_to(&mut lines, "First moves");

    lines.join("\n")
}

fn append_failure(failure: &FailureEntry, lines: &mut Vec<String>) {
    let name = failure.guarantee;
    lines.push(format!("Guarantee: {} ({name})", one_line(&failure.title)));
    lines.extend(failure.sentence.iter().map(|sentence| format!("Violation: {}", one_line(sentence))));

    let mut moves = Table::new().with_right_aligned_columns(0..1);
    for (number, played) in (1_u32..).zip(&failure.moves) {
        moves.add_row([&format!("{number}."), &played.sentence, &played.command]);
    }
    moves.append_to(lines, "A shortest failing run");

    lines.push(format!("\nLink: #{}", failure.link));
}

/// A cell for each request, and then how the run ends.
fn outcome_row(outcome: &OutcomeEntry) -> Vec<String> {
    let ending = match (outcome.ending, outcome.guarantee) {
        (_, Some(guarantee)) => format!("violates {guarantee}"),
        (EndingKind::Stuck, _) => "stuck".to_owned(),
        (EndingKind::NeedsTimeout, _) => "stuck without another timeout".to_owned(),
        (EndingKind::Answered | EndingKind::Fails, _) => String::new(),
    };

    let results = outcome.results.iter();
    let cells = results.map(|result| format!("{} {}: {}", result.client, result.request, result.response));
    cells.chain([pluralize(outcome.moves.len() as u64, "move"), ending]).collect()
}
