//! `potholes break`: searches for a run that violates a guarantee, shrinks it, and prints how to replay it.

use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use ::run::Run;
use ::run::report::JSON_SCHEMA_VERSION;
use ::run::search::failure_search::{
    CoverageReport, FailureSearch, FoundViolation, SearchBudget, SearchGoal, SearchProgress, ShrinkStats,
    Variation, describe_changed_settings, describe_coverage, relevant_potholes,
};
use ::run::search::sweep;
use ::run::story::Story;
use ::run::story::allowed::Allowed;
use ::run::verdict::guarantees;
use console::{CliError, Console, Table};
use serde_json::json;
use sim::kit::{capitalized, pluralize};
use sim::names::NameKind;
use sim::{RunPosition, Span};
use state::background::{BackgroundFailureSearch, FailureSearchStatus};

use super::run::{simulate_with_guarantee_checks, trace_digest_at};
use super::{outcome, story};
use crate::cli::programs::external;
use crate::cli::wording;
use crate::cli::{EXIT_INCONCLUSIVE, EXIT_OK, EXIT_VIOLATION};
use args::ViolationSearchArgs;

/// The value of the JSON report's `guarantee` field for `--guarantee any`. It must not change, because users' scripts may compare
/// against it.
const JSON_VALUE_FOR_ANY_GUARANTEE: &str = "any promise";
/// The default simulated duration of each run when the search tests an external program (`--bin`). Shorter runs let the search
/// try more of them.
const DEFAULT_EXTERNAL_PROGRAM_RUN_DURATION: sim::Time = sim::Time::millis(15_000);
/// How often the search's progress is polled.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Runs `potholes break`: searches for a run that violates a guarantee, shrinks it and prints how to replay it. Returns the exit
/// code.
pub(crate) fn run_violation_search(
    args: &ViolationSearchArgs,
    out: &mut Console<'_>,
) -> Result<u8, CliError> {
    let mut base_run = super::run_spec::build_run_from_args(&args.what)?;
    external::ensure_program_available(&base_run)?;
    if args.what.how.program.bin.is_some()
        && args.what.how.length.is_none()
        && args.what.lab == base_run.lab_id()
    {
        base_run.end = DEFAULT_EXTERNAL_PROGRAM_RUN_DURATION;
    }
    let guarantee = base_run.lab().names().current_id(NameKind::Guarantee, &args.guarantee);
    let goal = SearchGoal::parse(&base_run, guarantee).map_err(CliError::from_display)?;
    let (budget, time_limit) = parse_budget(&args.budget, &base_run)?;
    warn_if_idle(&base_run, out);
    let started_at = Instant::now();
    let interrupted = out.interrupt_flag();
    let variation = variation_from_args(&args.what, &base_run);
    // This search is short, so its results come first.
    let allowed = Allowed::find(&base_run, goal, variation.clone());
    if !args.json && !allowed.anomalies.is_empty() {
        out.print_line(&outcome::format_anomalies(&allowed).join("\n"))?;
    }

    let search = FailureSearch::within(&base_run, goal, variation, budget);
    let mut search = BackgroundFailureSearch::run(search, time_limit.map(|limit| limit.seconds()));
    let elapsed_ms = || u64::try_from(started_at.elapsed().as_millis()).unwrap_or(u64::MAX);
    let mut found_ms = None;
    let mut status = loop {
        let status = search.poll_status();
        if let Some((run, violation, _)) = status.best.as_ref().filter(|_| found_ms.is_none()) {
            found_ms = Some(elapsed_ms());
            if !args.json && !status.ended {
                announce_failure(run, violation, started_at.elapsed(), out);
            }
        }
        if status.ended {
            break status;
        }
        if interrupted.load(Ordering::Relaxed) || out.is_stdout_closed() {
            // Wait for the search to stop before reading its status, or its last result could be missed.
            search.stop();
        }
        out.show_progress(&format_progress(&status));
        std::thread::sleep(POLL_INTERVAL);
    };
    let wall_ms = elapsed_ms();
    let single_faults = search.coverage().single_fault_progress;
    let stopped_early = interrupted.load(Ordering::Relaxed);
    if stopped_early && status.best.is_none() {
        out.print_error("potholes: the search was interrupted, so the result is undecided");
    }
    if stopped_early && status.best.is_some() && status.progress != SearchProgress::Done {
        out.print_error("potholes: shrinking was interrupted, so a shorter failure may exist");
    }
    let is_idle = status.best.is_none() && status.tried.0 > 0 && search.coverage().is_idle;
    let doubt = status.best.is_none().then(|| describe_doubt(&base_run, goal, &search)).flatten();
    let story = status.best.as_mut().and_then(|(run, violation, _)| {
        let execution = simulate_with_guarantee_checks(run, out);
        // The search has not tested whether the pothole that it suspects played a part.
        violation.blame =
            execution.attribute_violation(violation.goal.guarantee_id(run.lab()), violation.event);
        story::investigate(run, &execution, out)
    });
    let covered = status.best.is_none().then(|| CoverageReport::new(&base_run, &search.exercised()));
    if args.json {
        let mut document = json_report(&base_run, goal, &status, wall_ms);
        if let Some(story) = &story {
            document["found"]["story"] = json!(story);
        }
        document["allowed"] = outcome::anomalies_to_json(&allowed);
        document["interrupted"] = stopped_early.into();
        document["no_requests"] = is_idle.into();
        document["undecided"] = json!(doubt);
        document["shrinking_events"] = search.coverage().shrinking_event_count.into();
        document["found_ms"] = found_ms.into();
        document["single_faults"] = single_faults
            .map(|faults| json!({ "tried": faults.tried_fault_count, "total": faults.total_fault_count }))
            .into();
        document["exhaustive"] = json!(search.covered_cases());
        document["coverage"] = json!(covered);
        out.print_json(&document)?;
    } else if is_idle {
        out.print_line(
            "Undecided: no client sent a request in any run, so nothing was tested. Turn on the background load with --set, or \
             schedule requests with --at.",
        )?;
    } else if let Some(doubt) = &doubt {
        out.print_line(&format!(
            "Undecided: the search found no violation, but it could have missed one.\n{doubt}"
        ))?;
    } else {
        out.print_line(&format_report(
            &base_run,
            goal,
            &status,
            (story.as_ref(), &allowed),
            wall_ms,
            stopped_early,
        ))?;
        if let Some(covered) = covered {
            out.print_line(&covered.to_string())?;
        }
        let coverage = describe_coverage(&base_run, &search.covered_cases());
        let coverage = coverage.or_else(|| single_faults.map(|faults| faults.to_string()));
        if let Some(coverage) = coverage.filter(|_| status.best.is_none()) {
            out.print_line(&coverage)?;
        }
    }
    // Save only after printing, so that a write error does not lose the result of a long search.
    if let (Some(path), Some((run, violation, _))) = (&args.save, &status.best) {
        let shown = RunPosition::end_of(violation.at);
        external::save_run(run, shown, trace_digest_at(run, shown), path, out)?;
    }
    Ok(match &status.best {
        Some((run, ..)) => {
            super::run::course_faults::note_if_beyond_maelstrom(run, out);
            external::downgrade_success_if_nondeterministic(run, EXIT_VIOLATION, out)
        }
        None if stopped_early || is_idle || doubt.is_some() || status.tried.0 == 0 => EXIT_INCONCLUSIVE,
        None => external::downgrade_success_if_nondeterministic(&base_run, EXIT_OK, out),
    })
}

/// Says why a search that found nothing is not a pass, and what to do, if it left something unchecked.
fn describe_doubt(run: &Run, goal: SearchGoal, search: &BackgroundFailureSearch) -> Option<String> {
    if is_withdrawn(run, goal) {
        return Some(format!(
            "These settings do not offer {}, so its violations do not count as failures.",
            goal.title(run.lab())
        ));
    }

    // Settings can prevent the check of a guarantee that other settings require.
    let from_the_start = run.lab().start(run.simulator_setup()).doubts().into_iter().next();
    from_the_start.map(|doubt| doubt.reason).or_else(|| search.doubt())
}

/// Reports a failure on standard error, so that it can be opened while it is being shrunk.
fn announce_failure(run: &Run, violation: &FoundViolation, elapsed: Duration, out: &mut Console<'_>) {
    let headline = guarantees::violation_headline(
        run.lab(),
        violation.goal.guarantee_id(run.lab()),
        &violation.sentence,
    );
    out.print_error(&format!(
        "Found a failure after {:.1} s ({headline}): {}",
        elapsed.as_secs_f64(),
        violation.sentence
    ));
    if !run.has_external_program() {
        out.print_error(&format!(
            "To open it now: #{}",
            run.to_link(RunPosition::end_of(violation.at), None)
        ));
    }
    out.print_error("Shrinking it… Press Ctrl-C to stop with the smallest run so far.");
}

/// Parses `--budget` into a limit on events and a limit on time.
fn parse_budget(text: &str, run: &Run) -> Result<(SearchBudget, Option<Span>), CliError> {
    let events =
        |(suffix, unit): (char, u64)| text.strip_suffix(suffix)?.parse::<u64>().ok()?.checked_mul(unit);
    match [('k', 1_000), ('M', 1_000_000)].into_iter().find_map(events) {
        _ if text == "auto" => Ok((SearchBudget::default_for(run), None)),
        Some(events) => Ok((SearchBudget::Events(events), None)),
        None => match text.parse() {
            Ok(time) => Ok((SearchBudget::Unlimited, Some(time))),
            Err(error) => {
                Err(CliError::Other(format!("--budget: {error}. For a number of events, write 500k or 5M")))
            }
        },
    }
}

/// Lets the search vary the sizes and the workload, except for the settings that the user has chosen.
pub(crate) fn variation_from_args(args: &args::RunSelectionArgs, run: &Run) -> Variation {
    let names = run.lab().names();
    let assigned =
        args.how.set.iter().flat_map(|list| list.split([',', ' '])).filter_map(|set| set.split('=').next());
    Variation::around(run, &Vec::from_iter(assigned.map(|name| names.current_id(NameKind::Setting, name))))
}

/// Warns if the run's clients send nothing by themselves, as in most assignments.
fn warn_if_idle(run: &Run, out: &mut Console<'_>) {
    let (quiet, mut parameters) = (run.lab().quiet(), run.parameters.clone());
    if !quiet.is_empty()
        && quiet.iter().all(|setting| parameters.assign(setting).is_ok())
        && parameters == run.parameters
    {
        out.print_error(&format!(
            "potholes: warning: with {}, clients send no requests except those scheduled with --at, and most violations need \
             some. Change that setting with --set",
            quiet.join(" ")
        ));
    }
}

fn link_to_failing_run(run: &Run, violation: &FoundViolation) -> String {
    let shown = RunPosition::end_of(violation.at);
    run.to_link(shown, Some(trace_digest_at(run, shown)))
}

pub(crate) fn format_progress(status: &FailureSearchStatus) -> String {
    match &status.progress {
        SearchProgress::Hunting { attempts, events, found } => {
            format!("Searching: {attempts} runs, {events} events, {found} with a violation")
        }
        SearchProgress::Shrinking { now: ShrinkStats { before, after, attempts } } => {
            format!("Shrinking: {after} of {before} commands left after {attempts} runs")
        }
        SearchProgress::Done => "Done".to_owned(),
    }
}

fn json_report(
    base_run: &Run,
    goal: SearchGoal,
    status: &FailureSearchStatus,
    wall_ms: u64,
) -> serde_json::Value {
    let (attempts, events) = status.tried;
    let lab = base_run.lab();
    let found = status.best.as_ref().map(|(run, violation, shrink_stats)| {
        let id = violation.goal.guarantee_id(lab);
        let mut found = json!({
            "broken": id,
            "headline": guarantees::violation_headline(lab, id, &violation.sentence),
            "at_ns": violation.at.0,
            "sentence": violation.sentence,
            "blame": violation.blame.describe_for_lab(lab),
            "seed": run.seed,
            "set": run.parameters.non_default_assignments(),
            "commands": run.commands.iter().map(ToString::to_string).collect::<Vec<_>>(),
            "steps": run.commands.iter().map(|timed| lab.names().describe_command(&timed.command)).collect::<Vec<_>>(),
            "commands_before": shrink_stats.before,
            "shrinking_runs": shrink_stats.attempts,
            "replay": sweep::replay_command_line(run),
            "link": link_to_failing_run(run, violation),
        });
        wording::add_guarantee_title_to_json(&mut found, lab, id);
        found
    });
    let mut document = json!({
        "schema": JSON_SCHEMA_VERSION,
        "lab": base_run.lab_id(),
        "guarantee": goal.guarantee_id(lab),
        "found": found,
        "attempts": attempts,
        "events": events,
        "wall_ms": wall_ms,
    });
    match goal {
        SearchGoal::AnyViolation => {
            document["guarantee"] = JSON_VALUE_FOR_ANY_GUARANTEE.into();
            document["title"] = "Any guarantee".into();
        }
        _ => wording::add_guarantee_title_to_json(&mut document, lab, goal.guarantee_id(lab)),
    }
    document
}

fn format_report(
    base_run: &Run,
    goal: SearchGoal,
    status: &FailureSearchStatus,
    (story, allowed): (Option<&Story>, &Allowed),
    wall_ms: u64,
    interrupted: bool,
) -> String {
    let (attempts, events) = status.tried;
    let lab = base_run.lab();
    let effort = format!(
        "{} ({}) in {:.1} s",
        pluralize(attempts, "run"),
        pluralize(events, "event"),
        wall_ms as f64 / 1000.0
    );
    if let Some((run, violation, shrink_stats)) = &status.best {
        let mut lines = format_failure(run, violation, story, *shrink_stats);
        lines.push(format!("\nThe search tried {effort}."));
        lines.extend(describe_changed_settings(base_run, &run.parameters));
        return lines.join("\n");
    }
    if attempts == 0 {
        return "Undecided: the search ended before it could try any runs.".to_owned();
    }
    let verdict = match goal {
        _ if interrupted => "No violation was found before the search was interrupted.".to_owned(),
        SearchGoal::AnyViolation if !allowed.anomalies.is_empty() => {
            "The guarantees that these settings offer held in every run.".to_owned()
        }
        SearchGoal::AnyViolation => "No violation was found.".to_owned(),
        _ => format!(
            "No violation of {} was found.",
            guarantees::describe_guarantee(lab, goal.guarantee_id(lab)).title
        ),
    };
    let mut lines =
        vec![verdict, format!("The search tried {effort}, using both random and targeted faults.")];
    lines.extend(allowed.describe_gaps(base_run).iter().flat_map(|sentence| story::wrap("", sentence)));
    potholes_to_enable_table(base_run, goal)
        .append_to(&mut lines, "To see a violation, enable one of these potholes (planted bugs)");
    lines.join("\n")
}

/// Whether the goal is a guarantee that the lab offers by default, but not with the run's settings.
fn is_withdrawn(run: &Run, goal: SearchGoal) -> bool {
    let (lab, id) = (run.lab(), goal.guarantee_id(run.lab()));
    let is_offered = |run: &Run| lab.claims(&run.parameters).iter().any(|claim| claim.guarantee == id);
    is_offered(&Run::new(lab)) && !is_offered(run)
}

/// Returns a table of the potholes (planted bugs) that could cause the violation being searched for, each with the `--set` option
/// that enables it. The table is empty if one of them is already enabled.
fn potholes_to_enable_table(base_run: &Run, goal: SearchGoal) -> Table {
    let known: Vec<_> = relevant_potholes::potholes_able_to_violate(base_run, goal).collect();
    let mut table = Table::new();
    if !known.iter().any(|pothole| relevant_potholes::is_pothole_enabled(base_run, pothole)) {
        for pothole in known {
            table.add_row([pothole.title, &format!("--set {}", pothole.set)]);
        }
    }
    table
}

/// Returns the lines of text that report a failing run after it has been minimised: its story, its commands, and
/// how to replay it.
fn format_failure(
    run: &Run,
    violation: &FoundViolation,
    story: Option<&Story>,
    shrink_stats: ShrinkStats,
) -> Vec<String> {
    let (lab, names) = (run.lab(), run.lab().names());
    let id = violation.goal.guarantee_id(lab);
    let verdict = match story {
        Some(story) => format!("Violation at {}: {}", story.at, story.anomaly),
        None => format!("Violation at {}: {}", violation.at, violation.sentence),
    };
    let mut lines = story.map_or_else(|| vec![verdict.clone()], |story| story::format_story(story, &verdict));
    lines.push(format!(
        "\nGuarantee: {} ({})",
        guarantees::describe_violated(lab, id, &violation.sentence).title,
        id
    ));
    lines.extend(story::offer_of_hints(run, story));
    let mut steps = Table::new();
    for timed in run.commands.iter().filter(|timed| !timed.disabled) {
        steps.add_row([
            timed.at.to_string(),
            capitalized(&names.describe_command(&timed.command)),
            timed.command.to_string(),
        ]);
    }
    if steps.is_empty() {
        lines.push("\nThe violation happens without any commands.".to_owned());
    }
    steps.append_to(
        &mut lines,
        &format!(
            "Steps to reproduce (shrunk from {} to {})",
            pluralize(shrink_stats.before as u64, "command"),
            shrink_stats.after
        ),
    );
    lines.push(format!("\nReplay:  {}", sweep::replay_command_line(run)));
    lines.push(match run.has_external_program() {
        true => external::OPEN_EXTERNAL_RUN_HINT.to_owned(),
        false => format!("Link:    #{}", link_to_failing_run(run, violation)),
    });
    lines
}
