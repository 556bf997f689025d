//! `potholes hint`: helps a learner to find the faulty line of their program.

use std::path::Path;

use ::run::Run;
use ::run::search::failure_search::{FailureSearch, SearchBudget, SearchGoal};
use ::run::story::Harm;
use ::run::story::hints::{HintBuilder, HintStage, Hints};
use args::hint::HintArgs;
use console::{CliError, Console};
use lessons::assignment::format::practice::Practice;
use lessons::{Assignment, assignment};
use serde_json::json;
use sim::RunPosition;
use state::background::BackgroundFailureSearch;
use window::files::local_lessons::included_files;

use crate::cli::runs::run::simulate_with_guarantee_checks;
use crate::cli::runs::run_spec;
use crate::cli::runs::story::wrap;
use crate::cli::runs::violation_search::{POLL_INTERVAL, format_progress, variation_from_args};
use crate::cli::{EXIT_OK, EXIT_VIOLATION};

const EVENTS_PER_PROGRESS_UPDATE: u64 = 20_000;
const FROM_SEARCH: &str = "The run that you gave does not fail, so the times below are those of a run that a search found. To \
                           inspect that run, save it with `potholes break --save FILE` and the same program and settings.";
const ONLY_QUESTION: &str =
    "A program of several files gets no further hints, because they would often blame the wrong file.";

pub(crate) fn run_hint_command(args: &HintArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    let given = run_spec::build_run_from_args(&args.what)?;
    if !Hints::apply_to(&given) {
        return Err(CliError::Other(
            "hints need a program of your own in Python or Rhai. Add --code FILE".to_owned(),
        ));
    }
    let stage = HintStage::from_id(&args.stage).unwrap_or(HintStage::Question);
    let Some((run, harm)) = harm_in(given.clone(), out).or_else(|| harm_in(search(args, &given, out)?, out))
    else {
        match args.json {
            true => {
                out.print_json(&json!({ "schema": ::run::report::JSON_SCHEMA_VERSION, "hints": null }))?
            }
            false => out.print_line("No violation was found, so there is nothing to give a hint about.")?,
        }
        return Ok(EXIT_OK);
    };
    let all_clues = clues_of_problem(&args.what.lab);
    let clues = clues_up_to(&all_clues, stage);
    let hints = match clues.first() {
        Some(first) => Hints { question: first.clone(), ..Hints::default() },
        None => compute_hints(&run, &harm, stage, out),
    };
    if args.json {
        let link = run.to_link(RunPosition::end_of(harm.at), None);
        let mut document = json!({ "schema": ::run::report::JSON_SCHEMA_VERSION, "headline": harm.sentence, "stage": stage.id(), "hints": hints, "link": link });
        if !clues.is_empty() {
            document["clues"] = json!(clues);
        }
        out.print_json(&document)?;
        return Ok(EXIT_VIOLATION);
    }
    let mut lines = [wrap("", &harm.sentence), vec![String::new()]].concat();
    if clues.is_empty() && run != given {
        lines.extend([wrap("", FROM_SEARCH), vec![String::new()]].concat());
    }
    let next = if clues.is_empty() && Hints::last_stage(&run) == HintStage::Question {
        lines.extend(
            [format_hints(&hints, HintStage::Question), vec![String::new()], wrap("", ONLY_QUESTION)]
                .concat(),
        );
        None
    } else if clues.is_empty() {
        lines.extend(format_hints(&hints, stage));
        stage.next().filter(|_| stage == HintStage::Question || hints.function.is_some())
    } else {
        lines.extend((1..).zip(clues).flat_map(|(number, clue)| wrap_prose(&format!("{number}. "), clue)));
        HintStage::ALL.into_iter().find(|next| clues_up_to(&all_clues, *next).len() > clues.len())
    };
    lines.extend(next.map(|next| format!("\nFor the next hint, add --stage {}.", next.id())));
    out.print_line(&lines.join("\n"))?;
    Ok(EXIT_VIOLATION)
}

/// The author's hints, if the argument is a practice problem's file or link.
fn clues_of_problem(file_or_link: &str) -> Vec<String> {
    let path = Path::new(file_or_link);
    let problem = match path.is_file() && catalog::lab(file_or_link).is_none() {
        true => run_spec::read_text_file(path).ok().and_then(|text| {
            Assignment::parse(file_or_link, &included_files::expand(path, &text).ok()?)
                .ok()
                .or_else(|| assignment::format::link::read(text.trim()).ok()?)
        }),
        false => assignment::format::link::read(file_or_link).ok().flatten(),
    };
    let practice = problem.map(|problem| problem.scheme().practice).filter(Practice::has_own_hints);
    practice.map(|practice| practice.clues).unwrap_or_default()
}

/// The first stage reveals the first clue, and only the last stage reveals the last.
fn clues_up_to(clues: &[String], stage: HintStage) -> &[String] {
    let count = match stage {
        HintStage::Question => 1,
        HintStage::Function => clues.len().saturating_sub(1).max(1),
        HintStage::Lines => clues.len(),
    };
    &clues[..count.min(clues.len())]
}

fn compute_hints(run: &Run, harm: &Harm, stage: HintStage, out: &mut Console<'_>) -> Hints {
    let mut builder = HintBuilder::new(run, harm);
    while !builder.advance_to(stage, EVENTS_PER_PROGRESS_UPDATE) {
        out.show_progress(&format!(
            "{}. Looking for the cause: {:.0} %",
            harm.name,
            100.0 * builder.share_done()
        ));
    }
    builder.hints_up_to(stage).cloned().unwrap_or_default().up_to(stage)
}

fn harm_in(run: Run, out: &mut Console<'_>) -> Option<(Run, Harm)> {
    let harm = simulate_with_guarantee_checks(&run, out).harm().filter(Harm::is_failure)?;
    Some((run, harm))
}

/// Returns the failing run that `potholes break` finds with the same arguments.
fn search(args: &HintArgs, base: &Run, out: &mut Console<'_>) -> Option<Run> {
    let (variation, budget) = (variation_from_args(&args.what, base), SearchBudget::default_for(base));
    let mut search = BackgroundFailureSearch::run(
        FailureSearch::within(base, SearchGoal::AnyViolation, variation, budget),
        None,
    );
    loop {
        let status = search.poll_status();
        if status.ended {
            return status.best.map(|(run, ..)| run);
        }
        out.show_progress(&format_progress(&status));
        std::thread::sleep(POLL_INTERVAL);
    }
}

fn format_hints(hints: &Hints, stage: HintStage) -> Vec<String> {
    let mut lines = wrap_prose("1. ", &hints.question);
    if stage >= HintStage::Function {
        lines.extend(wrap_prose("2. ", &hints.describe_function()));
    }
    lines.extend(hints.lines.first().map(|_| "3. These lines stand out, most suspect first:".to_owned()));
    for suspect in &hints.lines {
        lines.extend(wrap(&format!("{:>7} | ", suspect.location.label()), &suspect.text));
        lines.extend(wrap_prose("          ", &suspect.evidence));
    }
    lines
}

/// Like [`wrap`], without the backticks that mark code.
fn wrap_prose(prefix: &str, text: &str) -> Vec<String> {
    wrap(prefix, &text.replace('`', ""))
}
