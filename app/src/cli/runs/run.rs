//! `potholes run` and `potholes replay`.

pub(crate) mod course_faults;
mod inspect;
pub(crate) mod output;
pub(crate) mod progress;
mod requirement;
mod text;

use std::path::Path;

use ::run::format::export::{ExportFormat, ExportSelection, ExportSource, TimeRange};
use ::run::report::{DEFAULT_CHECKER_STEP_BUDGET, JsonReportDocument, RunExecution};
use ::run::story::Story;
use ::run::{Playback, Run};
use console::{CliError, Console, atomic_write};
use eframe::egui::Theme;
use sim::RunPosition;
use window::files::export;

use super::outcome::FaultReport;
use super::{history, run_spec, story};
use crate::cli::programs::external;
use args::inspect::InspectOptions;
use args::{RunOutputOptions, RunSelectionArgs};
use inspect::Inspection;
use requirement::CheckedRequirement;

/// The number of simulated events, or checker steps, between updates of the progress display.
const STEPS_PER_PROGRESS_UPDATE: u64 = 200_000;

/// Runs `potholes run`: simulates the run that the arguments describe, prints its report and returns the exit code.
pub(crate) fn run_simulation_command(
    run_spec: &RunSelectionArgs,
    output_options: &RunOutputOptions,
    out: &mut Console<'_>,
) -> Result<u8, CliError> {
    let run = super::run_spec::build_run_from_args(run_spec)?;
    validate_output_options(output_options)?;
    let link = super::run_spec::link_of_source(&run_spec.lab).unwrap_or_default();
    let requirement = CheckedRequirement::of_link(&link, &run, out)?;
    let execution = simulate_with_guarantee_checks(&run, out);
    write_outputs_and_report(&run, &execution, requirement.as_ref(), None, output_options, out)
}

/// Replays the run in a file or a link.
pub(crate) fn run_replay_command(
    file_or_link: &str,
    output_options: &RunOutputOptions,
    questions: Option<&InspectOptions>,
    out: &mut Console<'_>,
) -> Result<u8, CliError> {
    let (opened, link) = run_spec::load_run_returning_link(file_or_link)?;
    if let Some(warning) = &opened.warning {
        out.print_error(&format!("potholes: {warning}"));
    }
    validate_output_options(output_options)?;
    let run = opened.run;
    let inspection = questions.map(|questions| Inspection::of(&run, questions, out)).transpose()?;
    let requirement = CheckedRequirement::of_link(&link, &run, out)?;
    let execution = simulate_with_guarantee_checks(&run, out);
    let digest = || match opened.shown == RunPosition::end_of(run.end) {
        true => execution.trace_digest(),
        // The digest was recorded at the moment shown.
        false => trace_digest_at(&run, opened.shown),
    };
    let known = opened.digest.filter(|_| opened.warning.is_none());
    if known.is_some_and(|known| known != ::run::run::short_digest(digest())) {
        out.print_error(
            "potholes: warning: this run does not replay as it was recorded. It has changed since it was \
             saved, or it was saved by another version of Potholes",
        );
    }
    let requirement = requirement.as_ref();
    match inspection {
        Some(inspection) => {
            write_outputs_and_inspection(&run, &execution, requirement, &inspection, output_options, out)
        }
        None => {
            write_outputs_and_report(&run, &execution, requirement, Some(file_or_link), output_options, out)
        }
    }
}

/// Returns the part of `link` before the `#`, which is the web app's URL. Returns `None` if there is no `#` or the link is not an
/// HTTP or HTTPS URL.
fn page_url_of_link(link: &str) -> Option<&str> {
    let page_url = link.trim().split_once('#')?.0;
    (page_url.starts_with("https://") || page_url.starts_with("http://")).then_some(page_url)
}

/// Replays `run` up to `moment` and returns the hash of its trace so far. Comparing hashes shows whether a replay matches the
/// original.
pub(crate) fn trace_digest_at(run: &Run, moment: RunPosition) -> u64 {
    let mut playback = Playback::new(run.clone());
    playback.jump_to(moment);
    playback.trace_digest()
}

/// Simulates a run to its end and checks its guarantees.
pub(crate) fn simulate_with_guarantee_checks(run: &Run, out: &mut Console<'_>) -> RunExecution {
    let (mut execution, mut progress) = (RunExecution::new(run), progress::Progress::new(run));
    while !progress.advance(&mut execution, out) {}
    finish_checks(&mut execution, out);
    execution
}

/// Runs the checkers of a run that has ended, until they finish or exhaust their budget.
pub(crate) fn finish_checks(execution: &mut RunExecution, out: &mut Console<'_>) {
    let mut left = DEFAULT_CHECKER_STEP_BUDGET;
    while left > 0 && !execution.poll_checkers_done(STEPS_PER_PROGRESS_UPDATE) {
        left = left.saturating_sub(STEPS_PER_PROGRESS_UPDATE);
        out.show_progress(&format!(
            "Checking: {:.0} %",
            100.0 * (1.0 - left as f64 / DEFAULT_CHECKER_STEP_BUDGET as f64)
        ));
    }
}

/// Validates the output options before anything is simulated.
///
/// # Errors
/// Fails if an extension is unknown, the time window is invalid, or two outputs have the same name.
pub(crate) fn validate_output_options(output_options: &RunOutputOptions) -> Result<(), CliError> {
    for path in output_options.export.iter().filter(|path| !is_markdown(path) && !output::is_log_file(path)) {
        ExportFormat::from_file_name(&path.to_string_lossy()).map_err(CliError::from_display)?;
    }
    parse_export_window(output_options)?;
    let mut named: Vec<&Path> = output_options
        .save
        .iter()
        .chain(&output_options.history)
        .chain(&output_options.export)
        .map(AsRef::as_ref)
        .collect();
    named.sort_unstable();
    match named.windows(2).find(|pair| pair[0] == pair[1]) {
        Some(pair) => Err(CliError::Other(format!(
            "more than one option would write to the file {}",
            pair[0].display()
        ))),
        None => Ok(()),
    }
}

/// Whether an export to this file is the run's story, as opposed to a diagram or a log.
fn is_markdown(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("md"))
}

fn parse_export_window(output_options: &RunOutputOptions) -> Result<Option<TimeRange>, CliError> {
    let read = |text: &String| text.parse().map_err(|error| CliError::Other(format!("--window: {error}")));
    output_options.window.as_ref().map(read).transpose()
}

/// Writes the files that `--save`, `--history` and `--export` request. If `story` is `None`, the run is investigated only if a
/// Markdown export needs it.
pub(crate) fn write_output_files(
    run: &Run,
    execution: &RunExecution,
    story: Option<&Story>,
    output_options: &RunOutputOptions,
    out: &mut Console<'_>,
) -> Result<(), CliError> {
    if let Some(path) = &output_options.save {
        external::save_run(run, RunPosition::end_of(run.end), execution.trace_digest(), path, out)?;
    }
    if let Some(path) = &output_options.history {
        history::write_history_file(run, execution.trace(), path, out)?;
    }
    let (stories, others): (Vec<_>, Vec<_>) =
        output_options.export.iter().partition(|path| is_markdown(path));
    others.into_iter().try_for_each(|path| export_run(run, execution, output_options, path))?;
    for path in stories {
        let story = story.cloned().or_else(|| story::investigate(run, execution, out));
        let page = story.map_or_else(
            || "This run has no violation or outage to explain.\n".to_owned(),
            |story| story.to_markdown(run),
        );
        atomic_write::write_atomically(path, page.into_bytes())?;
    }
    Ok(())
}

/// Exports the run in the format that the file's extension selects.
fn export_run(
    run: &Run,
    execution: &RunExecution,
    output_options: &RunOutputOptions,
    path: &Path,
) -> Result<(), CliError> {
    if output::is_log_file(path) {
        return atomic_write::write_atomically(path, output::format_log(execution.trace()));
    }
    let format = ExportFormat::from_file_name(&path.to_string_lossy()).map_err(CliError::from_display)?;
    let mut part = ExportSelection::whole_trace(execution.trace());
    if let Some(window) = parse_export_window(output_options)? {
        part = ExportSelection::time_range(window.from, window.to.unwrap_or(part.to));
    }
    let title = export::title_for_export(run);
    let promises = execution.guarantee_statuses();
    let evidence = execution.counterexample();
    let broken = promises.iter().filter_map(|promise| promise.broken.as_ref()).map(|broken| broken.at);
    let violated = execution.trace().violations.iter().map(|violation| violation.at);
    let source = ExportSource {
        version: run.lab().about().version,
        proof: evidence.as_ref().map_or(&[][..], |evidence| &evidence.operations[..]),
        broken_at: broken.chain(violated).min(),
        ..ExportSource::new(execution.trace(), &title)
    };
    let theme = if output_options.theme == "dark" { Theme::Dark } else { Theme::Light };
    atomic_write::write_atomically(
        path,
        export::render_export(&source, &part, format, theme).map_err(CliError::from_display)?,
    )
}

/// What `--json` prints.
#[derive(serde::Serialize)]
struct DocumentWithStory<'a> {
    #[serde(flatten)]
    document: &'a JsonReportDocument,
    #[serde(skip_serializing_if = "Option::is_none")]
    story: Option<&'a Story>,
    #[serde(skip_serializing_if = "Option::is_none")]
    outcome: Option<FaultReport>,
    #[serde(skip_serializing_if = "Option::is_none")]
    requirement: Option<serde_json::Value>,
    #[serde(flatten)]
    inspection: Option<&'a Inspection>,
}

/// Like [`write_outputs_and_report`], but the text has only the answers, and so does not wait for the story.
fn write_outputs_and_inspection(
    run: &Run,
    execution: &RunExecution,
    requirement: Option<&CheckedRequirement>,
    inspection: &Inspection,
    output_options: &RunOutputOptions,
    out: &mut Console<'_>,
) -> Result<u8, CliError> {
    let story = output_options.json.then(|| story::investigate(run, execution, out)).flatten();
    write_output_files(run, execution, story.as_ref(), output_options, out)?;
    let document = execution.report_document();
    if output_options.json {
        out.print_json(&DocumentWithStory {
            document: &document,
            story: story.as_ref(),
            outcome: FaultReport::new(run, execution),
            requirement: requirement.map(CheckedRequirement::to_json),
            inspection: Some(inspection),
        })?;
    } else {
        out.print_line(&inspection.format())?;
    }
    Ok(exit_code(run, &document, requirement, out))
}

/// Writes the requested files, prints the report and returns the exit code. `source` is the file or link that holds this very run.
fn write_outputs_and_report(
    run: &Run,
    execution: &RunExecution,
    requirement: Option<&CheckedRequirement>,
    source: Option<&str>,
    output_options: &RunOutputOptions,
    out: &mut Console<'_>,
) -> Result<u8, CliError> {
    let document = execution.report_document();
    // As in a test, a violation comes before a requirement.
    let is_short = !output_options.json && !output_options.coverage && !document.report.has_violation();
    let only_failure = requirement.filter(|_| is_short).and_then(|checked| Some((checked, checked.unmet()?)));
    let story = if only_failure.is_some() { None } else { story::investigate(run, execution, out) };
    write_output_files(run, execution, story.as_ref(), output_options, out)?;

    if output_options.json {
        out.print_json(&DocumentWithStory {
            document: &document,
            story: story.as_ref(),
            outcome: FaultReport::new(run, execution),
            requirement: requirement.map(CheckedRequirement::to_json),
            inspection: None,
        })?;
    } else if let Some((checked, unmet)) = only_failure {
        out.print_line(&checked.format_failure(unmet, (run, execution, &document.report), source))?;
    } else {
        if let Some(checked) = requirement {
            out.print_line(&(checked.describe() + "\n"))?;
        }
        let page_url = source.and_then(page_url_of_link);
        let coverage = output_options.coverage;
        out.print_line(&text::format_report(
            run,
            execution,
            (&document, story.as_ref()),
            page_url,
            coverage,
        ))?;
    }

    if document.report.has_violation() {
        course_faults::note_if_beyond_maelstrom(run, out);
    }
    Ok(exit_code(run, &document, requirement, out))
}

fn exit_code(
    run: &Run,
    document: &JsonReportDocument,
    requirement: Option<&CheckedRequirement>,
    out: &mut Console<'_>,
) -> u8 {
    let code = document.report.exit_code();
    let code = requirement.map_or(code, |checked| checked.exit_code(code));
    external::downgrade_success_if_nondeterministic(run, code, out)
}
