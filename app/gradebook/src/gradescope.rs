//! `potholes grade --gradescope`: grades one student's submission and writes Gradescope's `results.json`.
//!
//! The format is described at <https://gradescope-autograders.readthedocs.io/en/latest/specs/>. Students see the file, so it
//! never quotes the assignment file, and it marks all of its output as plain text. Nothing that students see before the grades
//! are published depends on a hidden test or an exercise. Gradescope hides the total while any test is hidden.

use std::path::Path;

use console::{CliError, Console, atomic_write, punctuate_as_sentence};
use lessons::assignment::marking::score::Score;
use serde_json::{Value, json};

use crate::choice;
use crate::graded::{GradedSubmission, points_json};
use crate::job::Job;
use crate::marking::Marked;
use crate::printable::one_line;
use crate::test_marks::{TestMark, test_marks};
use crate::uploads::Upload;

const UPLOAD_INSTRUCTIONS_TEXT: &str =
    "Upload one text file that contains the link from “Submit”, or your program";
const REQUIREMENTS_TEST: &str = "The submission meets the assignment's requirements";

/// Grades `uploads` as one student's upload. An unusable upload still gets a result, which says what is wrong.
pub fn grade_upload(job: &Job<'_>, uploads: &[Upload], out: &mut Console<'_>) -> GradedSubmission {
    match choice::choose(&Vec::from_iter(uploads), &job.layout) {
        Ok(choice) => job.grade(&job.work_for_each(&[choice]), out).remove(0),
        Err(reason) => {
            GradedSubmission::new("submission".to_owned(), job.args.handed_in.join(" "), Err(reason))
        }
    }
}

/// Writes a submission's grade to `path` in Gradescope's JSON format.
pub fn write_results(
    job: &Job<'_>,
    uploads: &[Upload],
    graded: &GradedSubmission,
    path: &Path,
) -> Result<(), CliError> {
    let results = match &graded.result {
        Ok(marked) => results_json(graded, marked, &job.hidden_tests(uploads), job.total()),
        Err(reason) => {
            let details = [reason.clone(), UPLOAD_INSTRUCTIONS_TEXT.to_owned()];
            let test = test_json(REQUIREMENTS_TEST, (1.0, 0.0), false, &details, job.total());
            let summary = "Your submission could not be read".to_owned();
            document(Some(0.0), &[&[summary], &graded.remarks_on_files[..]].concat(), &[test])
        }
    };
    atomic_write::write_atomically(path, format!("{results:#}\n"))
}

fn document(score: Option<f64>, output: &[String], tests: &[Value]) -> Value {
    let mut document = json!({
        "output": lines(output),
        "output_format": "text",
        "stdout_visibility": "hidden",
        "tests": tests,
    });
    if let Some(score) = score {
        document["score"] = points_json(score);
    }
    document
}

fn lines(clauses: &[String]) -> String {
    Vec::from_iter(clauses.iter().map(|clause| one_line(&punctuate_as_sentence(clause)))).join("\n")
}

/// One test in the results. `share` and `credit` are its worth and its score, as fractions of `max_points`.
fn test_json(
    name: &str,
    (share, credit): (f64, f64),
    passed: bool,
    details: &[String],
    max_points: f64,
) -> Value {
    json!({
        "name": name,
        "name_format": "text",
        "score": points_json(credit * max_points),
        "max_score": points_json(share * max_points),
        "status": if passed { "passed" } else { "failed" },
        "output": lines(details),
        "output_format": "text",
        "visibility": "visible",
    })
}

fn hide(mut test: Value) -> Value {
    test["visibility"] = json!("after_published");
    test
}

fn named_test_json(mark: &TestMark<'_>, is_hidden: bool) -> Value {
    let result = mark.result;
    let advice = mark.how_to_see_failure().filter(|_| !is_hidden);
    let details =
        Vec::from_iter([Some(result.sentence.clone()), result.message(), advice].into_iter().flatten());
    let marks = (mark.possible, mark.earned.unwrap_or(0.0));
    let test = test_json(&result.name, marks, result.is_credited(), &details, 1.0);
    if is_hidden { hide(test) } else { test }
}

/// Builds the results of a submission that could be read. A test that was not decided scores nothing, and the others keep their points.
fn results_json(
    graded: &GradedSubmission,
    marked: &Marked,
    hidden_tests: &[String],
    max_points: f64,
) -> Value {
    let Score { run, run_credit, exercises, .. } = &marked.score;
    if marked.is_withheld {
        // Gradescope rejects a file that has neither a total nor a score for every test.
        let test = test_json(
            "Your instructor has reviewed the submission",
            (1.0, 0.0),
            false,
            &run.why[..1],
            max_points,
        );
        let summary = "REVIEW: your submission has no score yet. Ask your instructor to review it".to_owned();
        return document(None, &[&[summary], &run.why[..1], &graded.remarks_on_files].concat(), &[test]);
    }

    // Hidden tests come last, so that they leave no gaps in Gradescope's numbering.
    let (hidden, visible): (Vec<_>, Vec<_>) = test_marks(marked, Some(max_points))
        .into_iter()
        .partition(|mark| hidden_tests.contains(&mark.result.name));
    let mut tests = Vec::from_iter(visible.iter().map(|mark| named_test_json(mark, false)));
    tests.extend(hidden.iter().map(|mark| named_test_json(mark, true)));

    let (passes, run_credit) = if tests.is_empty() {
        let credit = run.done.map_or(0.0, |_| *run_credit);
        // If a run that passes needs review, the first remark would give away that an exercise is wrong.
        let hidden_remarks = usize::from(marked.needs_review && run.done == Some(true));
        let details = Vec::from_iter(run.why.iter().chain(run.remarks.iter().skip(hidden_remarks)).cloned());
        let marks = (1.0 - exercises.share, credit);
        tests.push(test_json(REQUIREMENTS_TEST, marks, run.done == Some(true), &details, max_points));
        (run.done, credit)
    } else {
        let is_decided = visible.iter().all(|mark| mark.earned.is_some());
        (is_decided.then(|| visible.iter().all(|mark| mark.result.is_credited())), *run_credit)
    };

    // Exercises are hidden too, or a student could try every answer.
    let has_exercises = exercises.share > 0.0;
    if has_exercises {
        let name = "The answers to the exercises are correct";
        let marks = (exercises.share, exercises.credit);
        tests.push(hide(test_json(
            name,
            marks,
            exercises.mistakes.is_empty(),
            &exercises.mistakes,
            max_points,
        )));
    }

    // The student must not learn of an undecided hidden test, but the instructor must.
    if run.done.is_none() && passes.is_some() {
        tests.push(hide(test_json(
            "REVIEW: the score is incomplete",
            (0.0, 0.0),
            false,
            &run.why,
            max_points,
        )));
    }

    let summary = match passes {
        None => "REVIEW: your submission could not be graded automatically. Ask your instructor to review it",
        Some(_) if exercises.needs_review => {
            "One of your answers cannot be read. Check its format under “Show task”, and submit again"
        }
        Some(false) if marked.needs_review && !has_exercises => {
            "REVIEW: your submission did not pass, but it may not be what you meant to hand in. Submit again, or ask \
             your instructor to review it"
        }
        Some(_) if has_exercises => "Your answers to the exercises are marked when the grades are published",
        Some(true) if !hidden.is_empty() => {
            "Your submission passed the tests below. Your score is shown when the grades are published"
        }
        Some(true) => "Your submission passed",
        Some(false) => "Your submission did not pass",
    };
    let mut output = vec![summary.to_owned()];
    output.extend(graded.doubt.clone().filter(|_| passes != Some(true)));
    output.extend(graded.remarks_on_files.iter().cloned());
    document(Some((run_credit + exercises.credit) * max_points), &output, &tests)
}
