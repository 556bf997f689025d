//! `potholes test`: runs an assignment's tests on a student's folder, with pytest's conventions.

mod failures;
mod junit;
mod keywords;
mod report;
mod workers;

use std::path::{Path, PathBuf};
use std::time::Duration;

use ::lessons::assignment::format::named_tests::NamedTest;
use ::lessons::assignment::judge::test_result::{TestOutcome, TestResult};
use ::lessons::{Assignment, unknown_word_message};
use args::project::TestArgs;
use console::{CliError, Console, atomic_write, program_folder, truncate_for_error_message};
use sim::ProgramSource;
use sim::lab::code::files::{self, ProgramFile};

use super::assignment_source::{AssignmentSource, read_assignment};
use super::missing_module;
use crate::cli::{EXIT_INCONCLUSIVE, EXIT_INVALID_REQUEST, EXIT_OK, EXIT_VIOLATION};
use failures::SavedFailures;

/// pytest's exit code for a selection without tests.
const EXIT_NO_TESTS: u8 = 5;
/// The main file of an assignment in Rhai, as `potholes init` names it.
const RHAI_MAIN_FILE: &str = "main.rhai";

/// A finished test.
struct Finished {
    result: TestResult,
    duration: Duration,
    /// The file that holds its failing run.
    saved: Option<PathBuf>,
}

/// What one `potholes test` selected, and the results so far.
struct Session {
    title: String,
    selected: Vec<NamedTest>,
    /// How many of `selected` are there only because other tests need them.
    prerequisites: usize,
    deselected: usize,
    /// The results of the first of `selected`.
    finished: Vec<Finished>,
    is_interrupted: bool,
}

impl Session {
    fn results(&self) -> impl Iterator<Item = &TestResult> {
        self.finished.iter().map(|it| &it.result)
    }

    fn failed(&self) -> usize {
        self.results().filter(|result| result.failure().is_some()).count()
    }

    /// The tests that pass, but earn nothing because of a test that they need.
    fn blocked(&self) -> impl Iterator<Item = &TestResult> {
        self.results().filter(|result| result.blocked_by.is_some())
    }

    fn undecided(&self) -> usize {
        self.results().filter(|result| matches!(result.outcome, TestOutcome::Undecided(_))).count()
    }

    fn exit_code(&self) -> u8 {
        if self.selected.is_empty() {
            EXIT_NO_TESTS
        } else if self.is_interrupted {
            EXIT_INVALID_REQUEST
        } else if self.failed() > 0 {
            EXIT_VIOLATION
        } else if self.undecided() > 0 {
            EXIT_INCONCLUSIVE
        } else {
            EXIT_OK
        }
    }
}

/// The positional arguments.
#[derive(Default)]
struct Targets<'a> {
    /// The program's folder, which is empty for the current one.
    folder: PathBuf,
    main_file: Option<PathBuf>,
    names: Vec<&'a str>,
}

impl<'a> Targets<'a> {
    /// Tells the path from the names of tests. As in pytest, `PATH::NAME` gives both.
    fn parse(arguments: &'a [String]) -> Result<Self, CliError> {
        let (mut targets, mut location) = (Self::default(), None);
        for argument in arguments {
            let is_path = argument.contains(['.', '/', '\\']) || Path::new(argument).is_dir();
            let (path, name) = match argument.split_once("::") {
                Some(both) => both,
                None if is_path => (argument.as_str(), ""),
                None => ("", argument.as_str()),
            };
            targets.names.extend(Some(name).filter(|name| !name.is_empty()));
            if !path.is_empty() && location.replace(path).is_some_and(|other| other != path) {
                return Err(CliError::Other(
                    "give only one folder. To test many, use `potholes grade`".to_owned(),
                ));
            }
        }
        match location.map(Path::new) {
            Some(path) if path.is_dir() => targets.folder = path.to_owned(),
            Some(path) if path.extension().is_some_and(|extension| extension == "md") => {
                return Err(CliError::Other(format!(
                    "to use the tests in {0}, write --assignment {0}",
                    path.display()
                )));
            }
            Some(path) if path.is_file() => {
                targets.folder = path.parent().unwrap_or(path).to_owned();
                targets.main_file = Some(path.to_owned());
            }
            Some(path) => {
                let shown = truncate_for_error_message(&path.to_string_lossy());
                return Err(CliError::Other(format!("there is no file or folder “{shown}”")));
            }
            None => {}
        }
        Ok(targets)
    }
}

/// Runs `potholes test` and returns the exit code.
pub(crate) fn run_test_command(args: &TestArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    let Some(path) = &args.junit_xml else { return Ok(run_tests(args, out)?.exit_code()) };

    junit::prepare(path)?;
    let outcome = run_tests(args, out);
    let document = match &outcome {
        Ok(session) => junit::document(session),
        Err(error) => junit::error_document(&error.to_string()),
    };
    let written = atomic_write::write_atomically(path, document);
    let exit_code = outcome?.exit_code();
    written.map(|()| exit_code)
}

fn run_tests(args: &TestArgs, out: &mut Console<'_>) -> Result<Session, CliError> {
    let targets = Targets::parse(&args.targets)?;
    let assignment = match &args.assignment {
        Some(argument) => AssignmentSource::open(argument)?.assignment,
        None => assignment_in(&targets.folder)?,
    };
    let failures = SavedFailures::in_folder(&targets.folder, &assignment);
    let mut session = select(&assignment, &targets.names, args, &failures)?;
    if args.list {
        report::print_list(&session, args, out)?;
        return Ok(session);
    }
    let program = if args.solution {
        let code = assignment.solution.as_ref().and_then(|solution| solution.run.parameters.code().cloned());
        code.ok_or_else(|| {
            CliError::Other("--solution: this assignment has no ```solution block".to_owned())
        })?
    } else {
        read_program(&targets, &assignment, out)?
    };

    report::print_header(&session, &program, args, out)?;
    let max_failures = if args.exitfirst { 1 } else { args.maxfail.map_or(usize::MAX, usize::from) };
    let tests = session.selected.clone();
    let is_interrupted = workers::run_in_order(&tests, &program, args.jobs, out, |result, duration, out| {
        let result = tests[session.finished.len()].apply_needs(result, session.results());
        let saved = failures.record(&result).unwrap_or_else(|error| {
            out.print_error(&format!("potholes: warning: cannot save the failing run: {error}"));
            None
        });
        session.finished.push(Finished { result, duration, saved });
        report::print_latest(&session, args, out)?;
        Ok(session.failed() < max_failures)
    })?;
    session.is_interrupted = is_interrupted;
    report::print_conclusion(&session, args, out)?;
    Ok(session)
}

fn assignment_in(folder: &Path) -> Result<Assignment, CliError> {
    let path = folder.join(program_folder::ASSIGNMENT_FILE);
    if !path.exists() {
        return Err(CliError::Other(format!(
            "{} does not exist. Run this in a folder that `potholes init` wrote, or add --assignment FILE",
            path.display()
        )));
    }
    read_assignment(&path)
}

fn select(
    assignment: &Assignment,
    names: &[&str],
    args: &TestArgs,
    failures: &SavedFailures,
) -> Result<Session, CliError> {
    let mut tests = assignment.tests();
    let (title, total) = (assignment.title.clone(), tests.len());
    if tests.is_empty() {
        return Err(CliError::Other(format!(
            "“{title}” has no tests of a program. Check a submission with `potholes grade`"
        )));
    }
    let known = Vec::from_iter(tests.iter().map(|test| test.name.as_str()));
    if let Some(unknown) = names.iter().find(|name| !known.contains(name)) {
        return Err(CliError::Other(unknown_word_message(
            "test",
            &truncate_for_error_message(unknown),
            &known,
        )));
    }
    tests.retain(|test| names.is_empty() || names.contains(&test.name.as_str()));
    if let Some(text) = &args.keywords {
        let expression =
            keywords::Expression::parse(text).map_err(|error| CliError::Other(format!("-k: {error}")))?;
        tests.retain(|test| expression.matches(&test.name));
    }
    if args.last_failed && tests.iter().any(|test| failures.contains(&test.name)) {
        tests.retain(|test| failures.contains(&test.name));
    }
    if args.failed_first {
        tests.sort_by_cached_key(|test| !failures.contains(&test.name));
    }

    let chosen = tests.len();
    if !args.list {
        tests = with_prerequisites(&tests, &assignment.tests());
    }
    Ok(Session {
        title,
        prerequisites: tests.len() - chosen,
        deselected: total - tests.len(),
        selected: tests,
        finished: Vec::new(),
        is_interrupted: false,
    })
}

/// The `chosen` tests, each after those of `all` that it needs, because its points depend on their results.
fn with_prerequisites(chosen: &[NamedTest], all: &[NamedTest]) -> Vec<NamedTest> {
    let mut ordered = Vec::<NamedTest>::new();
    for test in chosen {
        for next in all.iter().filter(|other| test.needs.contains(&other.name)).chain([test]) {
            if ordered.iter().all(|earlier| earlier.name != next.name) {
                ordered.push(next.clone());
            }
        }
    }
    ordered
}

/// Reads the student's program as grading would, with the assignment's own copy of each supplied file.
fn read_program(
    targets: &Targets<'_>,
    assignment: &Assignment,
    out: &mut Console<'_>,
) -> Result<ProgramSource, CliError> {
    let folder = if targets.folder.as_os_str().is_empty() { Path::new(".") } else { &targets.folder };
    let in_rhai = Some(folder.join(RHAI_MAIN_FILE)).filter(|path| path.is_file());
    let starters = assignment.starter_files();
    let main = match targets.main_file.clone().or(program_folder::main_file_like(&starters, folder)) {
        Some(path) => path,
        None => program_folder::main_file(folder).or_else(|error| in_rhai.ok_or(error))?,
    };
    let supplied = Vec::from_iter(starters.into_iter().filter(|file| file.is_supplied));
    for ProgramFile { name, text, .. } in &supplied {
        if program_folder::read_file(&folder.join(name))
            .is_ok_and(|copy| !copy.text.split_whitespace().eq(text.split_whitespace()))
        {
            out.print_error(&format!(
                "potholes: warning: the assignment supplies {name}, so the tests ignore your changes to it"
            ));
        }
    }
    let text =
        files::join(&program_folder::read_program_with(&main, &supplied)?).map_err(CliError::from_display)?;
    let program =
        assignment.with_supplied_files(&ProgramSource::new(&text)).map_err(CliError::from_display)?;
    if let Some(explanation) = missing_module::explain(program.text(), &main) {
        out.print_error(&format!("potholes: note: {explanation}"));
    }
    Ok(program)
}
