//! `potholes grade --bin`: grades one external program against an assignment.

use std::time::{Duration, Instant};

use ::lessons::Assignment;
use ::lessons::assignment::similarity::SubmissionFingerprint;
use ::lessons::assignment::{Grade, Grader};
use sim::RunPosition;

use super::GradedSubmission;
use crate::cli::CliError;
use crate::cli::marking::AssignmentFile;
use args::GradeArgs;

/// The number of events to simulate between checks of the grading time limit.
const EVENTS_PER_DEADLINE_CHECK: u64 = 4_000;

/// Grades a student's executable (`--bin`) by making every node run it in the scenario that the assignment provides. `name`
/// labels the result. No worker process is needed, because the `supervisor` crate, which launches the executable, already limits
/// its resources.
pub(super) fn grade_program(
    args: &GradeArgs,
    file: &AssignmentFile,
    name: &str,
) -> Result<GradedSubmission, CliError> {
    let assignment = Assignment::parse(&file.name, &file.text).map_err(CliError::from_display)?;
    let given =
        assignment.given.as_ref().filter(|given| given.change.iter().any(|allowed| allowed == "program"));
    let mut run = given
        .filter(|given| given.run.lab_id() == "yours")
        .map(|given| given.run.clone())
        .ok_or_else(|| {
            CliError::Other(format!(
                "{}: --bin needs an assignment with “lab: yours” and “change: program”",
                file.name
            ))
        })?;
    supervisor::check_platform_support().map_err(CliError::from_display)?;
    let grade = crate::cli::external::attach_external_program(&args.program, &mut run)
        .map_err(|error| error.to_string())
        .map(|()| {
            let deadline = Instant::now() + Duration::from_secs(args.time_limit.into());
            let mut grader = Grader::new(&assignment, &run, RunPosition::end_of(run.end));
            while !grader.advance(EVENTS_PER_DEADLINE_CHECK) {
                if Instant::now() > deadline {
                    let why = format!(
                        "grading took more than {} s; raise --time-limit and try again",
                        args.time_limit
                    );
                    return Grade { done: None, why: vec![why], ..Grade::default() };
                }
            }
            grader.grade().clone()
        });
    Ok(GradedSubmission {
        name: name.to_owned(),
        task_title: assignment.title,
        grade,
        similarity_fingerprint: SubmissionFingerprint::default(),
    })
}
