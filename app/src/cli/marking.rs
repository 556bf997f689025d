//! Grades the text of one submission. That runs the student's program, so `potholes grade` calls it in a child process.

use ::lessons::Assignment;
use ::lessons::assignment::similarity::SubmissionFingerprint;
use ::lessons::assignment::{Grade, Grader};
use ::run::{ParsedRun, Run};
use serde::{Deserialize, Serialize};

use super::run_spec::{self, RunOrLink};
use crate::state::link_params::ParsedLinkParams;

/// A student's parsed submission: the run, and the assignment embedded in its link, if any. An error in the embedded assignment
/// is kept for later, because it matters only if the teacher supplies no assignment file.
struct ParsedSubmission {
    submitted_run: ParsedRun,
    embedded_assignment: Result<Option<Assignment>, String>,
}

/// The name and contents of the teacher's assignment file, in a form that can be sent to the child process that grades a
/// submission.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct AssignmentFile {
    pub name: String,
    pub text: String,
}

/// The assignment's title, the submission's grade, and its fingerprint for detecting copies. The error says why the submission
/// cannot be read.
pub(super) type GradingResult = Result<(String, Grade, SubmissionFingerprint), String>;

/// Grades the text of a submission. This runs the submitted program, so it is called in a child process.
pub(super) fn grade_submission_text(text: &str, assignment_file: Option<&AssignmentFile>) -> GradingResult {
    let assignment_file = assignment_file.map(|file| Assignment::parse(&file.name, &file.text)).transpose();
    let assignment_file = assignment_file.map_err(|wrong| wrong.to_string())?;
    let ParsedSubmission { submitted_run: ParsedRun { run, shown, warning, .. }, embedded_assignment } =
        match parse_submission(text) {
            Err(_) if is_python_program(text) => submit_program(text, assignment_file.as_ref())?,
            parsed => parsed?,
        };
    if run.has_external_program() {
        return Err("this run holds only the recorded output of a program, which can be forged. Grade the program with --bin".to_owned());
    }
    let embedded_assignment = if assignment_file.is_some() { None } else { embedded_assignment? };
    let assignment = assignment_file.as_ref().or(embedded_assignment.as_ref());
    let assignment =
        assignment.ok_or("this link does not include an assignment. Specify one with --assignment FILE")?;
    let mut mark = Grader::new(assignment, &run, shown).grade_to_completion();
    mark.remarks.extend(warning);
    if let Some(goal) =
        embedded_assignment.as_ref().and_then(|embedded_assignment| embedded_assignment.goal.as_ref())
    {
        mark.remarks.extend(::lessons::warnings::unknown_name_warnings_for_condition(goal, &run));
    }
    Ok((assignment.title.clone(), mark, SubmissionFingerprint::new(assignment, &run)))
}

/// Whether a submitted file is a bare Python node.
pub(super) fn is_python_program(text: &str) -> bool {
    text.split(['\n', '\r']).any(|line| line.starts_with("class Node"))
}

/// Puts a bare program into the assignment's starting run.
fn submit_program(text: &str, assignment: Option<&Assignment>) -> Result<ParsedSubmission, String> {
    let assignment =
        assignment.ok_or("this is a program, not a run. Specify its assignment with --assignment FILE")?;
    let given = assignment.given.as_ref().filter(|given| given.change.iter().any(|it| it == "program"));
    let mut run = given.ok_or("this is a program, but the assignment asks for a run")?.run.clone();
    let code = sim::ProgramSource::new(text);
    if code.text().len() > sim::code::MAX_PROGRAM_BYTES {
        return Err(::run::text_format::ParseRunErrorKind::ProgramTooLong.to_string());
    }
    // Checking it here gives an error the line number that it has in the student's file.
    run.lab().read_code(code.text()).map_err(|error| error.to_string())?;
    run.parameters.set_code(Some(code));
    parse_submission(&run.to_text(Some(sim::RunPosition::end_of(run.end)), None))
}

fn parse_submission(text: &str) -> Result<ParsedSubmission, String> {
    let link = match run_spec::parse_run_or_link(text)? {
        RunOrLink::Run(submitted_run) => {
            return Ok(ParsedSubmission { submitted_run: *submitted_run, embedded_assignment: Ok(None) });
        }
        RunOrLink::Link(link) => link,
    };
    let linked = ParsedLinkParams::parse(&link);
    if linked.run.is_none() && link.starts_with("#assignment=") {
        return Err(
            "this is the link to the assignment, not to a solution. Use “Submit” to get the link to your run"
                .to_owned(),
        );
    }
    let submitted_run = Run::from_link(&link, catalog::labs()).map_err(|wrong| wrong.to_string())?;
    Ok(ParsedSubmission {
        submitted_run,
        embedded_assignment: linked.wrong.map_or(Ok(linked.assignment), Err),
    })
}
