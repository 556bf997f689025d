//! `potholes grade`: checks whether submitted runs meet their goal. With `--assignment`, any task or goal in a submission's link
//! is ignored. Without it, each link is graded against its own goal.
//!
//! Each submission is graded in a child process, so one that crashes does not affect the others. This module starts those
//! processes, and the `gradebook` crate does the grading.

use std::path::Path;

use ::lessons::Assignment;
use args::GradeArgs;
use console::{CliError, Console, atomic_write};
use gradebook::batch::{Limits, WorkerOutput};
use gradebook::graded::GradedSubmission;
use gradebook::job::Job;
use gradebook::marking::{self, AssignmentFile, GradingRequest};
use gradebook::{checkpoint, class, gradescope, report};

use super::worker::{self, ResourceLimits, Unfinished, WorkerFailure, WorkerJob};
use crate::cli::programs::external;
use crate::cli::{EXIT_INCONCLUSIVE, EXIT_INVALID_REQUEST, EXIT_OK, EXIT_VIOLATION};

/// Runs `potholes grade` and returns the exit code.
pub(crate) fn run_grade_command(args: &GradeArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    let class = &args.class;
    let assignment = args.assignment.as_deref().map(|path| read_assignment(path, out)).transpose()?;
    if let Some((file, parsed)) = &assignment
        && (class.roster.is_some() || args.gradescope.is_some())
        && parsed.scheme().is_students_copy()
    {
        return Err(CliError::Other(format!(
            "{} is the students' copy, which cannot mark exercises and has no hidden tests. Grade with your own \
             file, which has the “key:” line",
            file.name
        )));
    }

    let job = Job::new(args, assignment, grade_in_worker, out)?;
    for output in args.gradescope.iter().chain(&class.output) {
        job.ensure_not_an_input(output)?;
    }
    let uploads = job.read_uploads();
    let graded = if let Some(program) = &args.program.bin {
        vec![grade_executable(&job, program, out)?]
    } else if args.gradescope.is_some() {
        vec![gradescope::grade_upload(&job, &uploads, out)]
    } else {
        if uploads.is_empty() {
            return Err(CliError::Other(format!("no submissions found in {}", args.handed_in.join(", "))));
        }
        if let (Some(roster), Some(output)) = (&class.roster, &class.output) {
            let needs_review = class::grade_class(&job, &uploads, roster, output, out)?;
            return Ok(if needs_review { EXIT_INCONCLUSIVE } else { EXIT_OK });
        }
        if let Some(shard) = class.shard {
            let is_unfinished = job.grade_shard_of_each(&uploads, shard, out)?;
            return Ok(if is_unfinished { EXIT_INCONCLUSIVE } else { EXIT_OK });
        }
        job.grade_each(&uploads, out)
    };
    if let (Some(results), [graded]) = (&args.gradescope, &graded[..]) {
        gradescope::write_results(&job, &uploads, graded, results)?;
    }
    match &class.output {
        Some(path) => {
            let (mut marks, mut remarks) = (Vec::new(), Vec::new());
            report::print_grades(
                &graded,
                &job,
                &mut Console::new(&mut marks, &mut remarks, false, &Default::default),
            )?;
            String::from_utf8_lossy(&remarks).lines().for_each(|line| out.print_error(line));
            atomic_write::write_atomically(path, marks)?;
        }
        None => report::print_grades(&graded, &job, out)?,
    }
    let worst = [EXIT_INVALID_REQUEST, EXIT_VIOLATION, EXIT_INCONCLUSIVE]
        .into_iter()
        .find(|code| graded.iter().any(|it| exit_code(it) == *code));
    Ok(worst.unwrap_or(EXIT_OK))
}

/// Reads the teacher's assignment file and prints its warnings. Fails if the starting run already passes.
fn read_assignment(path: &Path, out: &mut Console<'_>) -> Result<(AssignmentFile, Assignment), CliError> {
    let text = super::handout::read_lesson_text(path)?;
    let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let parsed = Assignment::parse(&name, &text).map_err(CliError::from_display)?;
    super::handout::print_assignment_warnings(path, &parsed, out);
    parsed
        .check_not_already_solved()
        .map_err(|reason| CliError::Other(format!("{}: {reason}", path.display())))?;
    Ok((AssignmentFile { name, text }, parsed))
}

/// Grades the program that `--bin` names. It needs no worker process, because its launcher already limits its resources.
fn grade_executable(
    job: &Job<'_>,
    program: &Path,
    out: &mut Console<'_>,
) -> Result<GradedSubmission, CliError> {
    let file =
        job.assignment.as_ref().ok_or_else(|| CliError::Other("--bin needs --assignment FILE".to_owned()))?;
    if marking::run_for_program(&file.parse().map_err(CliError::Other)?).is_err() {
        return Err(CliError::Other(format!(
            "{}: --bin needs an assignment with “lab: yours” and “change: program”",
            file.name
        )));
    }
    if !external::is_wasi_module(program) {
        external::check_native_support()?;
        out.print_error("potholes: warning: a native program runs with your permissions. Ask students for a .wasm module, which runs in a sandbox");
    }
    let result = marking::grade_external(
        &job.args.program,
        external::attach_external_program,
        Some(file),
        &job.class.student,
        Some(job.limits().seconds),
        &|_| {},
    );
    let name = program.to_string_lossy().into_owned();
    Ok(GradedSubmission::new(name.clone(), name, result))
}

fn grade_in_worker(request: GradingRequest, limits: Limits) -> WorkerOutput {
    let Limits { seconds, counts_elapsed_time, memory_bytes } = limits;
    let for_worker = ResourceLimits { cpu_seconds: seconds, counts_elapsed_time, memory_bytes };
    match worker::run_job_with_limits(WorkerJob::GradeSubmission(request), for_worker) {
        Ok(json) => WorkerOutput::Finished(json),
        Err(Unfinished { failure, checkpoints }) => {
            let checkpoints = checkpoints.iter().map_while(|json| serde_json::from_slice(json).ok());
            let marked = checkpoint::result_after(checkpoints, &explain_failure(&failure, limits));
            WorkerOutput::CutShort(Box::new(Ok(marked)))
        }
    }
}

/// Says why a child process did not finish, and what to do.
fn explain_failure(failure: &WorkerFailure, limits: Limits) -> String {
    match failure {
        WorkerFailure::TimeLimitExceeded => {
            let kind = if limits.counts_elapsed_time { "" } else { " of CPU time" };
            format!("grading took more than {} s{kind}; raise --time-limit and try again", limits.seconds)
        }
        WorkerFailure::MemoryLimitExceeded => {
            let megabytes = limits.memory_bytes / 1_000_000;
            format!("grading needed more than {megabytes} MB; raise --memory-limit and try again")
        }
        WorkerFailure::Killed => {
            "grading was killed, perhaps because the machine ran out of memory; lower --jobs and try again"
                .to_owned()
        }
        WorkerFailure::Other(cause) => {
            format!("grading crashed ({cause}). This is a bug in Potholes; please report it")
        }
    }
}

fn exit_code(graded: &GradedSubmission) -> u8 {
    match graded.result.as_ref().map(|marked| marked.score.grade().done) {
        Err(_) => EXIT_INVALID_REQUEST,
        Ok(Some(true)) => EXIT_OK,
        Ok(Some(false)) => EXIT_VIOLATION,
        Ok(None) => EXIT_INCONCLUSIVE,
    }
}
