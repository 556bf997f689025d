//! What `potholes test` prints, as text or as JSON.

use ::lessons::assignment::format::named_tests::NamedTest;
use ::lessons::assignment::format::scheme::{describe_points, format_points};
use ::lessons::assignment::judge::test_result::{FailureReason, TestOutcome, TestResult};
use ::run::report::RunExecution;
use args::project::TestArgs;
use console::{CliError, Console, punctuate_as_sentence};
use gradebook::graded::points_json;
use serde_json::{Value, json};
use sim::ProgramSource;
use sim::kit::pluralize;
use sim::lab::code::files;

use super::{Finished, Session};
use crate::cli::runs::run::output;
use crate::cli::runs::story::wrap;
use crate::cli::wording::shell_quoted;

const WIDTH: usize = 80;

fn print(lines: &[String], out: &mut Console<'_>) -> Result<(), CliError> {
    lines.iter().try_for_each(|line| out.print_line(line))
}

fn banner(title: &str) -> String {
    format!("{:=^WIDTH$}", format!(" {title} "))
}

fn outcome_word(result: &TestResult) -> &'static str {
    match result.outcome {
        TestOutcome::Passed => "passed",
        TestOutcome::Failed(_) => "failed",
        TestOutcome::Undecided(_) => "undecided",
    }
}

/// How the JSON report spells an outcome or a count.
fn json_name(word: &str) -> String {
    if word == "undecided" { "inconclusive".to_owned() } else { word.replace(' ', "_") }
}

fn name_width(session: &Session) -> usize {
    session.selected.iter().map(|test| test.name.chars().count()).max().unwrap_or(0)
}

pub(super) fn print_list(session: &Session, args: &TestArgs, out: &mut Console<'_>) -> Result<(), CliError> {
    if args.json {
        let describe = |test: &NamedTest| json!({ "name": test.name, "sentence": test.sentence, "max_points": points_json(test.points), "needs": test.needs, "description": test.describe() });
        let tests = Vec::from_iter(session.selected.iter().map(describe));
        return out.print_json(&json!({ "schema": ::run::report::JSON_SCHEMA_VERSION, "assignment": session.title, "tests": tests }));
    }
    let (mut lines, width) = (Vec::new(), name_width(session));
    for test in &session.selected {
        if args.quiet {
            lines.push(test.name.clone());
            continue;
        }
        lines.push(format!("{:width$}  {:9}  {}", test.name, describe_points(test.points), test.sentence));
        if args.verbose {
            lines.extend(test.describe().iter().flat_map(|sentence| wrap("    ", sentence)));
        }
    }
    print(&lines, out)
}

pub(super) fn print_header(
    session: &Session,
    program: &ProgramSource,
    args: &TestArgs,
    out: &mut Console<'_>,
) -> Result<(), CliError> {
    if args.json || args.quiet {
        return Ok(());
    }
    let mut lines = vec![banner(&session.title)];
    if files::has_headers(program.text()) {
        let names = Vec::from_iter(files::spans(program.text()).iter().map(|file| file.name));
        lines.push(format!("program: {}", names.join(", ")));
    }
    let mut collected =
        format!("collected {}", pluralize((session.selected.len() + session.deselected) as u64, "test"));
    if session.deselected > 0 {
        collected += &format!(" / {} deselected / {} selected", session.deselected, session.selected.len());
    }
    if session.prerequisites > 0 {
        collected += &format!(", including {}", pluralize(session.prerequisites as u64, "prerequisite"));
    }
    lines.extend([collected, String::new()]);
    print(&lines, out)
}

/// Prints the line of the test that finished last.
pub(super) fn print_latest(
    session: &Session,
    args: &TestArgs,
    out: &mut Console<'_>,
) -> Result<(), CliError> {
    let Some(result) = session.results().last().filter(|_| !args.json && !args.quiet) else { return Ok(()) };
    let width = name_width(session);
    let mut line = format!("{:width$}  {}", result.name, outcome_word(result).to_uppercase());
    if let Some(prerequisite) = &result.blocked_by {
        line += &format!(", but needs {}", prerequisite.name);
    }
    if args.verbose {
        let (earned, events) = (format_points(result.earned()), pluralize(result.events, "event"));
        line += &format!("  {earned} of {}, {events}", describe_points(result.points));
    }
    let percent = 100 * session.finished.len() / session.selected.len();
    print(&[format!("{line:0$} [{percent:3}%]", WIDTH - " [100%]".len())], out)
}

/// Prints the failures and the summary.
pub(super) fn print_conclusion(
    session: &Session,
    args: &TestArgs,
    out: &mut Console<'_>,
) -> Result<(), CliError> {
    if args.json {
        return out.print_json(&document(session));
    }
    let mut lines = Vec::new();
    let unsuccessful = Vec::from_iter(session.finished.iter().filter(|it| !it.result.is_passed()));
    let invalid = session
        .results()
        .filter_map(TestResult::failure)
        .find(|it| matches!(it.reason, FailureReason::InvalidProgram { .. }));
    if let Some(failure) = invalid {
        // Every test fails for the same reason.
        lines.extend([String::new(), banner("ERROR")]);
        lines.extend(wrap("E   ", &punctuate_as_sentence(&failure.reason.to_string())));
    } else if !unsuccessful.is_empty() {
        lines.extend([String::new(), banner("FAILURES")]);
        lines.extend(unsuccessful.into_iter().flat_map(describe_failure));
    }
    if session.blocked().next().is_some() {
        lines.extend([String::new(), banner("POINTS WITHHELD")]);
        for result in session.blocked() {
            lines.extend(wrap("", &format!("{}: {}.", result.name, result.message().unwrap_or_default())));
        }
    }
    if !args.quiet || !lines.is_empty() {
        lines.push(String::new());
    }
    if session.is_interrupted {
        lines.push(format!("{:!^WIDTH$}", " interrupted "));
    }
    lines.push(if args.quiet { summary(session) } else { banner(&summary(session)) });
    print(&lines, out)
}

fn describe_failure(Finished { result, saved, .. }: &Finished) -> Vec<String> {
    let mut lines = vec![format!("{:_^WIDTH$}", format!(" {} ", result.name))];
    lines.extend(wrap("", &result.sentence));
    lines.push(String::new());
    lines.extend(wrap("E   ", &punctuate_as_sentence(&result.message().unwrap_or_default())));
    if let Some(opened) = result.failure().and_then(|failure| failure.open()) {
        let mut execution = RunExecution::new(&opened.run);
        execution.poll_run_ended(u64::MAX);
        output::append_excerpt(&opened.run, execution.trace(), &mut lines);
    }
    if let Some(file) = saved.as_deref().map(shell_quoted) {
        lines.push(String::new());
        lines.push(format!("Debug it:        potholes {file}"));
        lines.push(format!("Read its story:  potholes replay {file}"));
    }
    lines
}

/// The points that the finished tests earned, and those that the selected tests are worth.
fn points(session: &Session) -> (f64, f64) {
    // The sum of no floats is -0.
    let earned = session.results().fold(0.0, |sum, result| sum + result.earned());
    (earned, session.selected.iter().fold(0.0, |sum, test| sum + test.points))
}

fn counts(session: &Session) -> [(&'static str, usize); 5] {
    [
        ("failed", session.failed()),
        ("passed", session.results().filter(|result| result.is_passed()).count()),
        ("undecided", session.undecided()),
        ("not run", session.selected.len() - session.finished.len()),
        ("deselected", session.deselected),
    ]
}

fn summary(session: &Session) -> String {
    let counts = counts(session).into_iter().filter(|(_, count)| *count > 0);
    let counts = Vec::from_iter(counts.map(|(what, count)| format!("{count} {what}"))).join(", ");
    if session.selected.is_empty() {
        return counts;
    }
    let (earned, possible) = points(session);
    format!("{counts}; {} of {}", format_points(earned), describe_points(possible))
}

fn document(session: &Session) -> Value {
    let test = |Finished { result, saved, duration }: &Finished| {
        json!({
            "name": result.name,
            "sentence": result.sentence,
            "outcome": json_name(outcome_word(result)),
            "points": points_json(result.earned()),
            "max_points": points_json(result.points),
            "events": result.events,
            "wall_ms": u64::try_from(duration.as_millis()).unwrap_or(u64::MAX),
            "message": result.message(),
            "blocked_by": result.blocked_by.as_ref().map(|prerequisite| &prerequisite.name),
            "saved": saved.as_ref().map(|path| path.to_string_lossy()),
        })
    };
    let (earned, possible) = points(session);
    json!({
        "schema": ::run::report::JSON_SCHEMA_VERSION,
        "assignment": session.title,
        "tests": Vec::from_iter(session.finished.iter().map(test)),
        "summary": Value::from_iter(counts(session).map(|(what, count)| (json_name(what), count))),
        "points": points_json(earned),
        "max_points": points_json(possible),
        "interrupted": session.is_interrupted,
    })
}
