//! `potholes interleavings`: tries every interleaving of an SQL script at each level, and prints how many go wrong.

use args::interleavings::{InterleavingsArgs, LEVELS};
use console::program_folder::load_program;
use console::{CliError, Console};
use sim::lab::code::without_markdown_fence;
use sql::engine::Potholes;
use sql::interleavings::{self, Interleaving, Tally};
use sql::syntax::IsolationLevel;
use sql::workload::Workload;

use crate::cli::{EXIT_INCONCLUSIVE, EXIT_OK, EXIT_VIOLATION};

#[derive(serde::Serialize)]
struct Report {
    has_invariant: bool,
    levels: Vec<LevelReport>,
}

#[derive(serde::Serialize)]
struct LevelReport {
    level: &'static str,
    /// `None` if the check stopped before it had found an unsafe interleaving.
    safe: Option<bool>,
    complete: bool,
    tried: usize,
    #[serde(rename = "unsafe")]
    broken: Share,
    abort: Share,
    deadlock: Share,
}

/// The interleavings with some property.
#[derive(serde::Serialize)]
struct Share {
    count: usize,
    /// The value of the setting `interleaving` that plays the first of them.
    first: Option<u32>,
}

impl LevelReport {
    fn new(level: &'static str, tally: &Tally) -> Self {
        let share = |property: fn(&Interleaving) -> bool| Share {
            count: tally.numbers(property).count(),
            first: tally.numbers(property).next(),
        };
        let broken = share(|one| one.is_broken);
        Self {
            level,
            safe: (tally.is_complete || broken.count > 0).then_some(broken.count == 0),
            complete: tally.is_complete,
            tried: tally.interleavings.len(),
            broken,
            abort: share(|one| one.has_abort),
            deadlock: share(|one| one.has_deadlock),
        }
    }
}

pub(crate) fn run_interleavings_command(
    args: &InterleavingsArgs,
    out: &mut Console<'_>,
) -> Result<u8, CliError> {
    let script = load_program(&args.script)?;
    let locate = |error| CliError::Other(format!("{}: {error}", args.script.display()));
    let workload = Workload::parse(&without_markdown_fence(script.text())).map_err(locate)?;

    let mut report = Report { has_invariant: !workload.invariants.is_empty(), levels: Vec::new() };
    for (name, level) in LEVELS.into_iter().zip(IsolationLevel::ALL) {
        let tally = interleavings::search(&workload, level, Potholes::default()).map_err(locate)?;
        report.levels.push(LevelReport::new(name, &tally));
    }

    let decisive = report.levels.iter().find(|level| level.level == args.level).unwrap_or(&report.levels[0]);
    if args.json {
        out.print_json(&report)?;
    } else {
        format_report(&report, decisive, args).iter().try_for_each(|line| out.print_line(line))?;
    }

    Ok(match decisive.safe {
        Some(true) => EXIT_OK,
        Some(false) => EXIT_VIOLATION,
        None => EXIT_INCONCLUSIVE,
    })
}

fn format_report(report: &Report, decisive: &LevelReport, args: &InterleavingsArgs) -> Vec<String> {
    let mut lines = vec![format!(
        "{:<17}{:<11}{:>7}{:>8}{:>8}{:>10}",
        "level", "answer", "tried", "unsafe", "abort", "deadlock"
    )];
    for LevelReport { level, safe, tried, broken, abort, deadlock, .. } in &report.levels {
        let answer = safe.map_or("undecided", |is_safe| if is_safe { "safe" } else { "not safe" });
        lines.push(format!(
            "{level:<17}{answer:<11}{tried:>7}{:>8}{:>8}{:>10}",
            broken.count, abort.count, deadlock.count
        ));
    }

    lines.push(match report.has_invariant {
        true => "\n“Unsafe” means that the invariant is false in the end.".to_owned(),
        false => "\nThe script has no invariant, so “unsafe” means not serializable.".to_owned(),
    });
    for LevelReport { level, tried, .. } in report.levels.iter().filter(|level| !level.complete) {
        lines.push(format!(
            "At {level}, the check stopped after {tried} interleavings. Use fewer statements or rows."
        ));
    }

    if let Some(first) = decisive.broken.first {
        let file = text::escape::shell_word(&args.script.to_string_lossy());
        lines.push(format!("\nTo see the first unsafe one:\n  potholes run isolation --code {file} --set level={} --set interleaving={first}", decisive.level));
    }
    lines
}
