//! `potholes grade --gradescope`: grades one student's submission and writes Gradescope's `results.json`.
//!
//! The format is described at <https://gradescope-autograders.readthedocs.io/en/latest/specs/>. Students see the file, so it
//! never quotes the assignment file, and it marks all of its output as plain text.

use std::path::Path;

use ::lessons::assignment::similarity::SubmissionFingerprint;
use serde_json::{Value, json};

use super::{GradedSubmission, grade_submission, list_submissions, read_submission, unique_display_names};
use crate::cli::marking::{AssignmentFile, is_python_program};
use crate::cli::terminal::escape_control_chars;
use crate::cli::wording::punctuate_as_sentence;
use crate::cli::worker::ResourceLimits;
use crate::cli::{CliError, atomic_write};
use args::GradeArgs;

const UPLOAD_INSTRUCTIONS_TEXT: &str =
    "Upload one text file that contains the link from “Submit”, or your Python program";

/// Grades a student's upload and writes the Gradescope results to `results_path`. An unusable upload still gets a results file,
/// which says what is wrong. Returns the path or link that was submitted, and its grade.
pub(super) fn grade_and_write_results(
    args: &GradeArgs,
    assignment: &AssignmentFile,
    results_path: &Path,
) -> Result<(String, GradedSubmission), CliError> {
    ensure_inputs_not_overwritten(args, results_path)?;
    let (source, graded) = match select_submission(args) {
        Ok(source) => {
            let name = unique_display_names(std::slice::from_ref(&source)).concat();
            let limits = ResourceLimits { cpu_seconds: args.time_limit, memory_bytes: args.memory_limit };
            let graded = grade_submission(&source, &name, Some(assignment), limits);
            (source, graded)
        }
        Err(reason) => {
            let (name, task_title) = ("submission".to_owned(), String::new());
            (
                args.handed_in.join(" "),
                GradedSubmission {
                    name,
                    task_title,
                    grade: Err(reason),
                    similarity_fingerprint: SubmissionFingerprint::default(),
                },
            )
        }
    };
    write_results(args, &graded, results_path)?;
    Ok((source, graded))
}

/// Writes a submission's grade to `results_path` in Gradescope's JSON format. Fails if that would overwrite an input.
pub(super) fn write_results(
    args: &GradeArgs,
    graded: &GradedSubmission,
    results_path: &Path,
) -> Result<(), CliError> {
    ensure_inputs_not_overwritten(args, results_path)?;
    atomic_write::write_atomically(results_path, format!("{:#}\n", results_json(graded, args.points)))
}

/// Fails if the results would replace the assignment, a submitted file or anything in a submitted folder.
fn ensure_inputs_not_overwritten(args: &GradeArgs, results_path: &Path) -> Result<(), CliError> {
    let Some(existing) = results_path.canonicalize().ok().filter(|path| path.is_file()) else {
        return Ok(());
    };
    let inputs = args
        .handed_in
        .iter()
        .map(Path::new)
        .chain(args.assignment.as_deref())
        .chain(args.program.bin.as_deref());
    if inputs.filter_map(|input| input.canonicalize().ok()).any(|input| existing.starts_with(input)) {
        return Err(CliError::Other(format!(
            "{} is an input of this command, so Potholes will not overwrite it. Choose another name for the output",
            results_path.display()
        )));
    }
    Ok(())
}

/// Returns the one uploaded file or link to grade, ignoring any other files. A Python program counts if there is no run.
/// Fails if there is nothing to grade, or if several files contain a run.
fn select_submission(args: &GradeArgs) -> Result<String, String> {
    let mut files =
        list_submissions(&args.handed_in, args.assignment.as_deref()).map_err(|error| error.to_string())?;
    // An uploaded symbolic link could point at the instructor's solution.
    let assignment = args.assignment.as_deref().and_then(|path| path.canonicalize().ok());
    files.retain(|file| !Path::new(file).is_symlink() && Path::new(file).canonicalize().ok() != assignment);
    let mut contents = "a run";
    if files.len() > 1 {
        let has_run = |text: String| {
            ::run::text_format::has_run_header(&text) || ::run::pasted_link::extract_link(&text).is_ok()
        };
        let (runs, mut others): (Vec<_>, Vec<_>) =
            files.into_iter().partition(|file| read_submission(file).is_ok_and(has_run));
        others.retain(|file| read_submission(file).is_ok_and(|text| is_python_program(&text)));
        (files, contents) = if runs.is_empty() { (others, "a program") } else { (runs, contents) };
    }
    match &files[..] {
        [] => Err("no link or saved run was found".to_owned()),
        [file] => Ok(file.clone()),
        [_, _, ..] => Err(format!(
            "more than one file contains {contents} ({})",
            unique_display_names(&files[..2]).join(", ")
        )),
    }
}

/// Builds Gradescope's results document. It has a single test, which earns `max_points` if the submission passed and zero
/// otherwise.
fn results_json(graded: &GradedSubmission, max_points: u32) -> Value {
    let (summary, details) = match &graded.grade {
        Err(reason) => {
            ("Your submission could not be read.", vec![reason.clone(), UPLOAD_INSTRUCTIONS_TEXT.to_owned()])
        }
        Ok(mark) => {
            let summary = match mark.done {
                Some(true) => "Your submission passed.",
                Some(false) => "Your submission did not pass.",
                None => {
                    "Your submission could not be graded automatically. Ask your instructor to review it."
                }
            };
            (summary, [&mark.why[..], &mark.remarks].concat())
        }
    };
    let passed = graded.grade.as_ref().is_ok_and(|mark| mark.done == Some(true));
    let score = if passed { max_points } else { 0 };
    let lines: Vec<String> =
        details.iter().map(|detail| escape_control_chars(&punctuate_as_sentence(detail))).collect();
    json!({
        "score": score,
        "output": summary,
        "output_format": "text",
        "stdout_visibility": "hidden",
        "tests": [{
            "name": "The submission meets the assignment's requirements",
            "name_format": "text",
            "score": score,
            "max_score": max_points,
            "status": if passed { "passed" } else { "failed" },
            "output": lines.join("\n"),
            "output_format": "text",
            "visibility": "visible",
        }],
    })
}
