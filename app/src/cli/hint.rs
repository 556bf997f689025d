//! `potholes hint`: helps a learner to find the faulty line of their program.

use ::run::Run;
use ::run::failure_search::{FailureSearch, SearchBudget, SearchGoal};
use ::run::story::Harm;
use ::run::story::hints::{HintBuilder, HintStage, Hints};
use args::hint::HintArgs;
use console::{CliError, Console};
use serde_json::json;
use sim::RunPosition;

use super::run::simulate_with_guarantee_checks;
use super::story::wrap;
use super::violation_search::{POLL_INTERVAL, format_progress, variation_from_args};
use super::{EXIT_OK, EXIT_VIOLATION, run_spec};
use crate::background::BackgroundFailureSearch;

const EVENTS_PER_PROGRESS_UPDATE: u64 = 20_000;

pub(super) fn run_hint_command(args: &HintArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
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
            true => out.print_json(&json!({ "schema": 1, "hints": null }))?,
            false => out.print_line("No violation was found, so there is nothing to give a hint about.")?,
        }
        return Ok(EXIT_OK);
    };
    let mut builder = HintBuilder::new(&run, &harm);
    while !builder.advance(EVENTS_PER_PROGRESS_UPDATE) {
        out.show_progress(&format!(
            "{}. Looking for the cause: {:.0} %",
            harm.name,
            100.0 * builder.share_done()
        ));
    }
    let hints = builder.hints().cloned().unwrap_or_default().up_to(stage);
    if args.json {
        let link = run.to_link(RunPosition::end_of(harm.at), None);
        out.print_json(&json!({ "schema": 1, "headline": harm.sentence, "stage": stage.id(), "hints": hints, "link": link }))?;
    } else {
        out.print_line(&format_hints(&harm, &hints, stage).join("\n"))?;
    }
    Ok(EXIT_VIOLATION)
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

fn format_hints(harm: &Harm, hints: &Hints, stage: HintStage) -> Vec<String> {
    let mut lines = [wrap("", &harm.sentence), vec![String::new()], wrap("1. ", &hints.question)].concat();
    if stage >= HintStage::Function {
        lines.extend(wrap("2. ", &hints.describe_function()));
    }
    lines.extend(hints.lines.first().map(|_| "3. These lines stand out, most suspect first:".to_owned()));
    for suspect in &hints.lines {
        lines.extend(wrap(&format!("{:>7} | ", suspect.line), &suspect.text));
        lines.extend(wrap("          ", &suspect.evidence));
    }
    let next = stage.next().filter(|_| stage == HintStage::Question || hints.function.is_some());
    lines.extend(next.map(|next| format!("\nFor the next hint, add --stage {}.", next.id())));
    lines
}
