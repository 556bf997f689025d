//! Looks for errors in an assignment's workload and supplied files by running them, so that the teacher sees them before a student does.

use crate::assignment::format::programs::{Label, Role};
use crate::assignment::{Assignment, LineError};
use crate::format::markdown;
use run::Run;
use run::report::RunExecution;
use sim::command::{ActorSelector, Command};
use sim::lab::code::files::{self, ProgramFile};
use sim::lab::{FaultClass, LabError};
use sim::{ActorId, ProgramSource, RunPosition, Time, TimedCommand};

const MAX_EVENTS_PER_RUN: u64 = 5_000;
/// What an unfinished program may do with a request, and the Python that does it.
const STAND_INS: [(&str, &str); 3] = [
    ("never responds", "pass"),
    ("responds without any fields", "reply(r)"),
    ("refuses every request", "fail(r, 11, \"unavailable\")"),
];

/// Returns the errors in the teacher's code, and warnings about those that a malformed response may also explain. `text` is the
/// teacher's file.
pub fn find(assignment: &Assignment, text: &str) -> (Vec<LineError>, Vec<LineError>) {
    let Some(given) = &assignment.given else { return Default::default() };
    let has_workload = run::is_third_party_lab(given.run.lab());
    let starter = assignment.starter_files();
    if !has_workload && !starter.iter().any(|file| file.is_supplied) {
        return Default::default();
    }

    let mut found = Findings { text, errors: Vec::new(), warnings: Vec::new() };
    for error in static_errors(&given.run, starter) {
        found.add(&error, error.description.clone(), true);
    }

    let mut runs = vec![given.run.clone(), with_crash(&given.run)];
    runs.extend(assignment.solution.iter().map(|solution| solution.run.clone()));
    runs.extend(assignment.tests().into_iter().map(|test| test.task.run));

    let solution = assignment.solution.as_ref().map(|solution| solution.run.parameters.code());
    if let Some(solution) = solution {
        found.try_program(&runs, solution, "the solution", true);
    }
    if solution != Some(given.run.parameters.code()) {
        found.try_program(&runs, given.run.parameters.code(), "the starter program", false);
    }
    if has_workload
        && given.run.lab().code(&given.run.parameters).is_some()
        && given.change.iter().any(|allowed| allowed == "program")
    {
        for (behaviour, statement) in STAND_INS {
            let program =
                ProgramSource::new(&format!("class Node:\n    def request(self, r):\n        {statement}\n"));
            found.try_program(&runs, Some(&program), &format!("a program that {behaviour}"), false);
        }
    }

    found.warnings.retain(|(line, _)| found.errors.iter().all(|(other, _)| other != line));
    (found.errors, found.warnings)
}

struct Findings<'a> {
    text: &'a str,
    errors: Vec<LineError>,
    warnings: Vec<LineError>,
}

impl Findings<'_> {
    fn try_program(&mut self, runs: &[Run], program: Option<&ProgramSource>, name: &str, is_correct: bool) {
        for run in runs {
            let mut run = run.clone();
            run.parameters.set_code(program.cloned());
            let mut execution = RunExecution::new(&run);
            execution.set_max_events(MAX_EVENTS_PER_RUN);
            while !execution.poll_run_ended(u64::MAX) {}
            if let Some(error) = execution.lab_error() {
                let is_error = error.is_certain || is_correct;
                let advice = if is_error {
                    ""
                } else {
                    ". Such a program gets no mark, unless the Checker reports it with violation()"
                };
                self.add(error, format!("with {name}, {}{advice}", error.description), is_error);
            }
        }
    }

    /// Records a message about `error`, unless its line already has one.
    fn add(&mut self, error: &LabError, message: String, is_error: bool) {
        let line = line_in_assignment(self.text, error);
        let findings = if is_error { &mut self.errors } else { &mut self.warnings };
        if findings.iter().all(|(other, _)| *other != line) {
            findings.push((line, message));
        }
    }
}

/// The errors that show without a run: undefined names, and exceptions at the top level of a supplied file.
fn static_errors(run: &Run, mut starter: Vec<ProgramFile>) -> Vec<LabError> {
    // The starter program need not import the supplied files.
    let modules =
        starter.iter().filter(|file| file.is_supplied).filter_map(|file| file.name.strip_suffix(".py"));
    let imports = String::from_iter(modules.map(|module| format!("\nimport {module}\n")));
    let Some(main) = starter.first_mut().filter(|_| !imports.is_empty()) else {
        return catalog::undefined_names(&run.parameters);
    };
    main.text += &imports;
    let Ok(source) = files::join(&starter) else { return Vec::new() };

    if let Err(error) = run.lab().read_code(&source) {
        let files::Location { file, line } = files::locate(&source, error.line);
        let description = format!("a supplied file cannot be imported: {}", error.describe_in(&source));
        return vec![LabError { file: file.map(str::to_owned), line, description, is_certain: true }];
    }
    let mut parameters = run.parameters.clone();
    parameters.set_code(Some(ProgramSource::new(&source)));
    catalog::undefined_names(&parameters)
}

/// `run`, in which n1 also crashes and restarts if the lab has crashes.
fn with_crash(run: &Run) -> Run {
    let mut run = run.clone();
    if run.lab().faults(&run.parameters).contains(&FaultClass::Crash) {
        let who = ActorSelector::Actor(ActorId::node(1));
        let at = RunPosition::end_of(Time(run.end.0 / 4).min(Time::millis(1_000)));
        let commands = [Command::Crash { who: who.clone(), keep: None, torn: false }, Command::Restart(who)];
        run.commands.extend(commands.map(|command| TimedCommand::new(at, command)));
        run.sort_commands();
    }
    run
}

/// The line of `text` that `error` is about, or 1 if its code is not in that file.
fn line_in_assignment(text: &str, error: &LabError) -> usize {
    let text = markdown::without_comments(text);
    let lines = Vec::from_iter(text.lines());
    let has_error = |start: &usize| {
        Label::parse(lines[*start]).is_some_and(|label| match &error.file {
            Some(file) => {
                label.role == Role::Supplied && label.text.split_whitespace().any(|word| word == file)
            }
            None => label.role == Role::Workload,
        })
    };
    let mut starts = markdown::fenced_blocks(&lines, 0).into_iter().map(|block| block.line_range.start);
    starts.find(has_error).map_or(1, |start| start + 1 + error.line as usize)
}
