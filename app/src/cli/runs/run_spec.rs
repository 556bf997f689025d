//! Builds the run that a command line describes, from its options, script, file or link.

use std::io::Read;
use std::path::Path;

use ::run::format::api::RunRequest;
use ::run::format::pasted_link::{self, ExtractLinkError, looks_like_file_name};
use ::run::format::pasted_link::{RunOrLink, parse_run_or_link};
use ::run::format::text_format::split_first_word;
use ::run::{ParsedRun, Run};
use console::{CliError, Console, truncate_for_error_message};
use lessons::{Assignment, CourseFileKind, Lesson, session};
use sim::kit::capitalized;
use sim::{Lab, RunPosition, TimedCommand};
use state::links::link_params::ParsedLinkParams;
use window::files::local_lessons::included_files;

use crate::cli::address::Address;
use args::{CliCommand, LessonCommand, RunSelectionArgs, SimulationOptions};

/// The size limit for run files and scripts.
const MAX_INPUT_FILE_BYTES: u64 = ::run::format::text_format::MAX_RUN_TEXT_BYTES as u64;

/// Builds the run that these arguments describe.
pub(crate) fn build_run_from_args(spec: &RunSelectionArgs) -> Result<Run, CliError> {
    build_run(&spec.how, &spec.lab)
}

/// Builds a run from a lab's ID, a file or a link, and applies `options` to it. The `--script` file is applied first, so the
/// other options override it.
pub(crate) fn build_run(options: &SimulationOptions, lab_or_source: &str) -> Result<Run, CliError> {
    let given = match find_lab(lab_or_source) {
        Ok(lab) => Run::new(lab),
        Err(_) if is_file_or_link(lab_or_source) => load_run(lab_or_source)?.run,
        Err(unknown) => return Err(unknown),
    };
    let lab = given.lab();
    let script = options.script.as_deref().map(|path| CommandScriptContents::read(path, lab)).transpose()?;
    let (base, script) = match script {
        Some(CommandScriptContents::Run(run)) => (*run, Vec::new()),
        Some(CommandScriptContents::Commands(commands)) => (given, commands),
        None => (given, Vec::new()),
    };
    let request = RunRequest {
        lab: lab.about().id.to_owned(),
        seed: options.seed,
        length: options.length.clone(),
        set: options
            .workload
            .iter()
            .map(|name| format!("workload={name}"))
            .chain(options.set.clone())
            .collect(),
        at: options.at.clone(),
        chaos: options.chaos.clone(),
        code: options
            .code
            .as_deref()
            .map(crate::cli::programs::missing_module::load_checking_imports)
            .transpose()?,
    };
    let is_new_program = options.program.bin.is_some() && base == Run::new(lab);
    let mut run = request.apply_to(base)?;
    let is_set = |id: &str| request.set.iter().any(|set| set.split('=').next().map(str::trim) == Some(id));
    if is_new_program && run.lab_id() == "yours" && !is_set("workload") {
        return Err(CliError::Other(
            "--bin needs the program's workload. Add an option such as -w broadcast".to_owned(),
        ));
    }
    crate::cli::programs::external::attach_external_program(&options.program, &mut run)?;
    if is_new_program && !is_set("fault_model") {
        crate::cli::programs::external::infer_program_fault_model(&mut run)?;
    }
    let (locations, commands): (Vec<String>, Vec<TimedCommand>) = script.into_iter().unzip();
    let before = run.commands.len();
    run.commands.extend(commands);
    for (location, timed) in locations.iter().zip(&run.commands[before..]) {
        ::run::run::validate_new_command(lab, &timed.command, &run.parameters, &run.commands)
            .map_err(|error| CliError::Other(format!("{location}: {error}")))?;
    }
    if run.commands.len() > ::run::run::MAX_COMMANDS {
        return Err(CliError::from_display(::run::format::text_format::ParseRunErrorKind::TooManyCommands));
    }
    if !run.has_room_for_command(0) {
        return Err(CliError::from_display(::run::format::text_format::ParseRunErrorKind::TextTooLong));
    }
    run.update_command_names();
    run.sort_commands();
    ::run::moves::place_moves(&mut run);
    Ok(run)
}

/// Looks up a lab by its ID.
pub(crate) fn find_lab(id: &str) -> Result<&'static dyn Lab, CliError> {
    ::run::format::text_format::find_lab(id, catalog::labs()).map_err(CliError::from_display)
}

/// The contents of a `--script` file.
enum CommandScriptContents {
    /// The file holds a complete run. It is used instead of the lab or run that the command line names.
    Run(Box<Run>),
    /// The file lists commands to add to the run. Each is paired with its location, such as `faults.txt, line 3`, for error
    /// messages.
    Commands(Vec<(String, TimedCommand)>),
}

impl CommandScriptContents {
    /// Returns `run`, which was read from the `--script` file at `path`, as the `Run` variant. Fails if the run belongs to a lab
    /// other than `lab`.
    fn try_from_run(path: &Path, run: Run, lab: &dyn Lab) -> Result<CommandScriptContents, CliError> {
        let (path, actual_lab, expected_lab) = (path.display(), run.lab_id(), lab.about().id);
        if actual_lab != expected_lab {
            return Err(CliError::Other(format!(
                "{path} contains a run of the lab “{actual_lab}”, not “{expected_lab}”"
            )));
        }
        Ok(CommandScriptContents::Run(Box::new(run)))
    }

    fn read(path: &Path, lab: &dyn Lab) -> Result<CommandScriptContents, CliError> {
        let text = read_text_file(path)?;
        if let Some(run) = initial_run_of_teaching_file(path, &text)? {
            return CommandScriptContents::try_from_run(path, run, lab);
        }
        let lines = text.lines().map(str::trim);
        let mut lines =
            (1..).zip(lines).filter(|(_, line)| !line.is_empty() && !line.starts_with('#')).peekable();
        if lines.peek().is_some_and(|(_, line)| line.split_whitespace().next() == Some("potholes")) {
            let run = Run::parse(&text, catalog::labs())
                .map_err(|error| CliError::Other(format!("{}: {error}", path.display())))?
                .run;
            return CommandScriptContents::try_from_run(path, run, lab);
        }
        let mut earlier = Vec::new();
        let commands = lines.map(|(number, line): (u32, _)| {
            let location = format!("{}, line {number}", path.display());
            // As in a run file: `at 1s heal`, `off at 1s heal`.
            let (off, rest) = match split_first_word(line) {
                ("off", rest) => (true, rest),
                _ => (false, line),
            };
            let words = match split_first_word(rest) {
                ("at", words) => words,
                _ => rest,
            };
            match ::run::moves::parse_script_command(words, &earlier) {
                Ok(timed) if timed.at.at > ::run::run::MAX_RUN_LENGTH => Err(CliError::Other(format!(
                    "{location}: {}",
                    ::run::format::text_format::ParseRunErrorKind::AfterEnd(timed.at)
                ))),
                Ok(mut timed) => {
                    timed.disabled = off;
                    earlier.push(timed.clone());
                    Ok((location, timed))
                }
                Err(error) => Err(CliError::Other(format!("{location}: {error}"))),
            }
        });
        Ok(CommandScriptContents::Commands(commands.collect::<Result<_, _>>()?))
    }
}

/// Reads and decodes a text file. Fails if it is larger than [`MAX_INPUT_FILE_BYTES`].
pub(crate) fn read_text_file(path: &Path) -> Result<String, CliError> {
    let to_error = |error| CliError::from_file_io(path, error);
    let file = std::fs::File::open(path).map_err(to_error)?;
    let mut bytes = Vec::new();
    file.take(MAX_INPUT_FILE_BYTES + 1).read_to_end(&mut bytes).map_err(to_error)?;
    if bytes.len() as u64 > MAX_INPUT_FILE_BYTES {
        let max_kilobytes = MAX_INPUT_FILE_BYTES / 1024;
        return Err(CliError::Other(format!(
            "{}: the file is longer than {max_kilobytes} kB, the limit for a run or script",
            path.display()
        )));
    }
    lessons::format::text_decoding::decode_text_file(&bytes)
        .map_err(|wrong| CliError::Other(format!("{}: {wrong}", path.display())))
}

/// Whether the argument is a file or a link rather than a lab's ID.
fn is_file_or_link(file_or_link: &str) -> bool {
    /// Every lab's ID is shorter than this, and every link to a run is longer.
    const MAX_LAB_ID_LENGTH: usize = 30;
    file_or_link.contains('#')
        || looks_like_file_name(file_or_link)
        || file_or_link.len() > MAX_LAB_ID_LENGTH
        || Path::new(file_or_link).is_file()
}

/// The initial run of an assignment or a lesson. Returns `None` if the file is neither.
fn initial_run_of_teaching_file(path: &Path, text: &str) -> Result<Option<Run>, CliError> {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    Ok(match CourseFileKind::detect(&name, text) {
        Some(CourseFileKind::Assignment) => {
            let text = included_files::expand(path, text).map_err(CliError::Other)?;
            Assignment::parse(&name, &text).map_err(CliError::from_display)?.given.map(|given| given.run)
        }
        Some(CourseFileKind::Lesson) => {
            let lesson = Lesson::parse(&name, text).map_err(CliError::from_display)?;
            Some(session::starting_run(&lesson).map_err(CliError::Other)?)
        }
        Some(CourseFileKind::Course) => {
            return Err(CliError::Other(format!(
                "{} is a list of lessons. Specify a single lesson instead",
                path.display()
            )));
        }
        None => None,
    })
}

/// Decodes the run in `link`. If the link holds an assignment or a lesson instead, returns the run that it starts with.
fn load_run_from_link(link: &str) -> Result<ParsedRun, String> {
    Run::from_link(link, catalog::labs()).or_else(|error| {
        let ParsedLinkParams { run: None, assignment, text, wrong: damage, .. } =
            ParsedLinkParams::parse(link)
        else {
            return Err(error.to_string());
        };
        let lesson = || session::starting_run(&Lesson::parse("lesson.md", &text?).ok()?).ok();
        let given = assignment.and_then(|asked| asked.given).map(|given| given.run);
        let run = given.or_else(lesson).ok_or_else(|| damage.unwrap_or_else(|| error.to_string()))?;
        Ok(ParsedRun { run, shown: RunPosition::START, digest: None, warning: None })
    })
}

/// Parses the contents of a run file or a pasted link. Returns the run and its link, without the leading `#`.
fn parse_run_returning_link(text: &str) -> Result<(ParsedRun, String), String> {
    match parse_run_or_link(text, catalog::labs())? {
        RunOrLink::Run(opened) => {
            let link = opened.run.to_link(opened.shown, opened.digest);
            Ok((*opened, link))
        }
        RunOrLink::Link(link) => {
            Ok((load_run_from_link(&link)?, ::run::format::link::url_payload(&link).to_owned()))
        }
    }
}

/// Prints any load warning, such as a version mismatch, for each run file or link in a command's arguments. Does nothing for
/// `replay` and `grade`, which print these warnings themselves.
pub(crate) fn warn_about_referenced_runs(command: &CliCommand, out: &mut Console<'_>) {
    let sources = match command {
        CliCommand::Run { what, .. } => referenced_run_files_or_links(Some(&what.lab), &what.how),
        CliCommand::Sweep(sweep) => referenced_run_files_or_links(Some(&sweep.what.lab), &sweep.what.how),
        CliCommand::Break(search) => referenced_run_files_or_links(Some(&search.what.lab), &search.what.how),
        CliCommand::EveryOrder(check) => {
            referenced_run_files_or_links(Some(&check.what.lab), &check.what.how)
        }
        CliCommand::Picture(picture) => {
            referenced_run_files_or_links(picture.lab.as_deref().or(picture.open.as_deref()), &picture.how)
        }
        CliCommand::Lesson { order: LessonCommand::New { from: file_or_link, .. } } => {
            vec![file_or_link.as_str()]
        }
        CliCommand::Serve(serve) => Vec::from_iter(serve.open.as_deref()),
        _ => Vec::new(),
    };
    sources.into_iter().for_each(|file_or_link| print_run_load_warning(file_or_link, out));
}

fn referenced_run_files_or_links<'a>(lab: Option<&'a str>, options: &'a SimulationOptions) -> Vec<&'a str> {
    let run = lab.filter(|lab| catalog::lab(lab).is_none());
    run.into_iter().chain(options.script.as_deref().and_then(Path::to_str)).collect()
}

/// Loads the run in a file or a link only to print its warning, if it has one, such as a version mismatch. Ignores load errors,
/// and skips a pipe because it can be read only once.
pub(crate) fn print_run_load_warning(file_or_link: &str, out: &mut Console<'_>) {
    // A pipe can be read only once, and the command needs it.
    let is_pipe = std::fs::metadata(file_or_link).is_ok_and(|found| !found.is_file());
    if !is_pipe && let Ok(ParsedRun { warning: Some(warning), .. }) = load_run(file_or_link) {
        out.print_error(&format!("potholes: {warning}"));
    }
}

/// The link, with its options, that a command's first argument holds. Returns `None` for a lab's ID, and for a pipe, which can be
/// read only once.
pub(crate) fn link_of_source(lab_or_source: &str) -> Option<String> {
    let is_pipe = std::fs::metadata(lab_or_source).is_ok_and(|found| !found.is_file());
    if is_pipe || find_lab(lab_or_source).is_ok() {
        return None;
    }
    load_run_returning_link(lab_or_source).ok().map(|(_, link)| link)
}

/// Opens the run in a file or a link.
pub(crate) fn load_run(file_or_link: &str) -> Result<ParsedRun, CliError> {
    load_run_returning_link(file_or_link).map(|(opened, _)| opened)
}

/// Loads a run from a file or a link. Also returns the URL fragment that opens the run, without the `#` but with any extra
/// parameters that the link had.
pub(crate) fn load_run_returning_link(file_or_link: &str) -> Result<(ParsedRun, String), CliError> {
    let path = Path::new(file_or_link);
    // Pipes count as files, as in `potholes replay <(…)`.
    if std::fs::metadata(path).is_ok_and(|found| !found.is_dir()) {
        let text = read_text_file(path)?;
        if let Some(run) = initial_run_of_teaching_file(path, &text)? {
            let link = run.to_link(RunPosition::START, None);
            return Ok((ParsedRun { run, shown: RunPosition::START, digest: None, warning: None }, link));
        }
        return parse_run_returning_link(&text).map_err(|error| {
            // In these cases the error already says what was expected.
            let is_explained = ::run::format::text_format::has_run_header(&text)
                || pasted_link::extract_link(&text) == Err(ExtractLinkError::NoLinkFound)
                    && text.trim().contains(char::is_whitespace);
            let what = if is_explained { "" } else { "this is neither a run file nor a valid link. " };
            let error = if is_explained { error } else { capitalized(&error) };
            CliError::Other(format!("{}: {what}{error}", path.display()))
        });
    }
    if let Some(address) = Address::parse(file_or_link)? {
        let opened =
            ParsedRun { run: address.into_run()?, shown: RunPosition::START, digest: None, warning: None };
        return Ok((opened, ::run::format::link::url_payload(file_or_link).to_owned()));
    }
    parse_run_returning_link(file_or_link).map_err(|error| {
        let shown = truncate_for_error_message(file_or_link);
        if path.is_dir() {
            return CliError::Other(format!("“{shown}” is a folder, not a file"));
        }
        if looks_like_file_name(file_or_link) {
            return CliError::Other(format!("the file “{shown}” does not exist"));
        }
        CliError::Other(format!("“{shown}” is neither a file nor a valid link: {error}"))
    })
}
