//! `potholes grade --gradescope`: grades one student's submission and writes Gradescope's `results.json`.
//!
//! The format is described at <https://gradescope-autograders.readthedocs.io/en/latest/specs/>. Students see the file, so it
//! never quotes the assignment file, and it marks all of its output as plain text.

use std::path::Path;

use console::{CliError, atomic_write, escape_control_chars, punctuate_as_sentence};
use lessons::assignment::scheme::Score;
use serde_json::{Value, json};

use crate::graded::{GradedSubmission, points_json};
use crate::job::{Job, unique_display_names};
use crate::uploads;

const UPLOAD_INSTRUCTIONS_TEXT: &str =
    "Upload one text file that contains the link from “Submit”, or your program";

/// Grades the command's arguments as one student's upload. An unusable upload still gets a result, which says what is wrong.
pub fn grade_upload(job: &Job<'_>) -> GradedSubmission {
    // An uploaded symbolic link could point at the instructor's solution.
    let files =
        uploads::read_all(&job.args.handed_in, &|path| path.is_symlink() || job.is_teachers_file(path));
    let graded = files.map_err(|error| error.to_string()).and_then(|files| {
        let file = uploads::choose(&files.iter().collect::<Vec<_>>())?;
        Ok(job.grade(file, &unique_display_names(std::slice::from_ref(file)).concat(), &job.class.student))
    });
    graded.unwrap_or_else(|reason| GradedSubmission {
        name: "submission".to_owned(),
        source: job.args.handed_in.join(" "),
        receipt: None,
        result: Err(reason),
    })
}

/// Writes a submission's grade to `path` in Gradescope's JSON format.
pub fn write_results(graded: &GradedSubmission, max_points: f64, path: &Path) -> Result<(), CliError> {
    atomic_write::write_atomically(path, format!("{:#}\n", results_json(graded, max_points)))
}

/// One test in the results. `share` and `credit` are its worth and its score, as fractions of `max_points`.
fn test_json(
    name: &str,
    (share, credit): (f64, f64),
    passed: bool,
    details: &[String],
    max_points: f64,
) -> Value {
    let lines: Vec<String> =
        details.iter().map(|detail| escape_control_chars(&punctuate_as_sentence(detail))).collect();
    json!({
        "name": name,
        "name_format": "text",
        "score": points_json(credit * max_points),
        "max_score": points_json(share * max_points),
        "status": if passed { "passed" } else { "failed" },
        "output": lines.join("\n"),
        "output_format": "text",
        "visibility": "visible",
    })
}

/// Builds Gradescope's results document. Exercises are a test of their own, which stays hidden until the marks are published, so
/// that a student cannot try every answer. Gradescope then hides the total too.
fn results_json(graded: &GradedSubmission, max_points: f64) -> Value {
    const NAME: &str = "The submission meets the assignment's requirements";
    let (summary, credit, tests) = match &graded.result {
        Err(reason) => {
            let details = [reason.clone(), UPLOAD_INSTRUCTIONS_TEXT.to_owned()];
            (
                "Your submission could not be read.",
                0.0,
                vec![test_json(NAME, (1.0, 0.0), false, &details, max_points)],
            )
        }
        Ok(marked) => {
            let Score { run, run_credit, exercises, .. } = &marked.score;
            let earned = |credit: f64| if run.done.is_some() { credit } else { 0.0 };
            let (details, passed) = ([&run.why[..], &run.remarks].concat(), run.done == Some(true));
            let mut tests = vec![test_json(
                NAME,
                (1.0 - exercises.share, earned(*run_credit)),
                passed,
                &details,
                max_points,
            )];
            let has_exercises = exercises.share > 0.0;
            if has_exercises {
                let (marks, passed) =
                    ((exercises.share, earned(exercises.credit)), exercises.mistakes.is_empty());
                tests.push(test_json(
                    "The answers to the exercises are correct",
                    marks,
                    passed,
                    &exercises.mistakes,
                    max_points,
                ));
                tests[1]["visibility"] = json!("after_published");
            }
            let summary = match run.done {
                None => {
                    "Your submission could not be graded automatically. Ask your instructor to review it."
                }
                Some(_) if exercises.needs_review => {
                    "One of your answers cannot be read. Check its format under “Show task”, and submit again."
                }
                Some(_) if has_exercises => {
                    "Your answers to the exercises are marked when the grades are published."
                }
                Some(true) => "Your submission passed.",
                Some(false) => "Your submission did not pass.",
            };
            (summary, earned(marked.credit()), tests)
        }
    };
    json!({
        "score": points_json(credit * max_points),
        "output": summary,
        "output_format": "text",
        "stdout_visibility": "hidden",
        "tests": tests,
    })
}
