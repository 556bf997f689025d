//! Prints a line for each submission, as text, JSON or CSV.

use console::{CliError, Console, punctuate_as_sentence};
use lessons::assignment::Grade;
use lessons::assignment::format::scheme::format_points;
use run::search::failure_search::GENERATOR_VERSION;
use serde_json::json;
use sim::kit::pluralize;

use crate::graded::{GradedSubmission, SimilarSubmission, most_similar_submission, points_json};
use crate::job::Job;
use crate::marking::Marked;
use crate::printable::{json_line, one_line};
use crate::roster;
use crate::test_marks::{self, TestMark};

/// The maximum width of the name column. A longer name overflows the column instead of widening every line.
const MAX_NAME_COLUMN_WIDTH: usize = 40;
/// The header row of the output of `potholes grade --csv`.
const CSV_COLUMNS: [&str; 9] =
    ["name", "done", "faults", "commands", "why", "same as", "like", "how alike", "remarks"];

pub fn print_grades(
    graded: &[GradedSubmission],
    job: &Job<'_>,
    out: &mut Console<'_>,
) -> Result<(), CliError> {
    if job.args.csv {
        let extra: &[&str] = if job.has_points() { &["student", "points"] } else { &[] };
        let tests: Vec<String> =
            job.scheme.tests.iter().map(|it| test_marks::column_title(&it.name)).collect();
        let tests: Vec<&str> = tests.iter().map(String::as_str).collect();
        out.print_csv_row(&[&CSV_COLUMNS[..], extra, &tests[..]].concat())?;
    }
    let name_width =
        graded.iter().map(|it| it.name.chars().count()).max().unwrap_or(0).min(MAX_NAME_COLUMN_WIDTH);
    for (index, one) in graded.iter().enumerate() {
        print_grade(one, most_similar_submission(index, graded).as_ref(), job, name_width, out)?;
    }
    Ok(())
}

fn print_grade(
    graded: &GradedSubmission,
    similar: Option<&SimilarSubmission<'_>>,
    job: &Job<'_>,
    name_width: usize,
    out: &mut Console<'_>,
) -> Result<(), CliError> {
    let (name, points) = (&graded.name, graded.points(job.total()));
    let total = job.has_points().then(|| job.total());
    let marks =
        graded.result.as_ref().map(|marked| test_marks::test_marks(marked, total)).unwrap_or_default();
    if job.args.json {
        let mut document = json!({ "schema": run::report::JSON_SCHEMA_VERSION, "name": name, "from": graded.source, "done": false });
        document["generator"] = GENERATOR_VERSION.into();
        match &graded.result {
            Ok(marked @ Marked { title, .. }) => {
                let grade = marked.grade_for_teacher();
                document["done"] = json!(grade.done);
                document["faults"] = json!(grade.faults);
                document["commands"] = json!(grade.commands);
                document["why"] = json!(grade.why);
                document["task"] = json!(title);
                document["remarks"] = json!(grade.remarks);
                if let Some(coverage) = &marked.score.coverage {
                    document["coverage"] = json!(coverage);
                }
            }
            Err(wrong) => document["error"] = json!(wrong),
        }
        if let Some(SimilarSubmission { name, similarity }) = similar {
            document[if similarity.same { "same_as" } else { "like" }] = json!(name);
            document["how_alike"] = json!(similarity.how);
        }
        if !marks.is_empty() {
            document["tests"] = marks.iter().map(TestMark::to_json).collect();
        }
        if job.has_points() {
            document["student"] = json!(graded.student());
            document["points"] = json!(points.map(points_json));
        }
        return out.print_line(&json_line(&document));
    }
    if job.args.csv {
        let mut cells = csv_cells(graded, similar).to_vec();
        if job.has_points() {
            cells.extend([
                graded.student().unwrap_or_default().to_owned(),
                points.map(format_points).unwrap_or_default(),
            ]);
        }
        cells.extend(job.scheme.tests.iter().map(|test| test_marks::cell(&marks, &test.name)));
        let cells: Vec<String> = cells.iter().map(|cell| roster::escape_formula(&one_line(cell))).collect();
        return out.print_csv_row(&cells.iter().map(String::as_str).collect::<Vec<_>>());
    }
    let (verdict, mut details) = match &graded.result {
        Ok(marked @ Marked { title, .. }) => {
            let grade = &marked.grade_for_teacher();
            let verdict = grade.done.map_or("undecided", |done| if done { "passed" } else { "not passed" });
            (verdict, format_grade_details(grade, &marks, title, similar, job.assignment.is_some()))
        }
        Err(wrong) => ("unreadable", punctuate_as_sentence(wrong)),
    };
    if let Some(points) = points.filter(|_| job.has_points()) {
        details = format!("{} of {} points. {details}", format_points(points), format_points(job.total()));
    }
    if let Ok(Marked { student: Some(student), .. }) = &graded.result {
        details = format!("{details} Variant of {student}.");
    }
    if let Some(submitters) = &graded.submitters {
        details = format!("{details} Handed in by {submitters}.");
    }
    out.print_line(&one_line(&format!("{verdict:<11}  {name:<name_width$}  {details}")))
}

/// The cells under [`CSV_COLUMNS`].
fn csv_cells(graded: &GradedSubmission, similar: Option<&SimilarSubmission<'_>>) -> [String; 9] {
    let name = escape_spreadsheet_formula(&graded.name);
    let grade = match &graded.result {
        Ok(marked) => marked.grade_for_teacher(),
        Err(wrong) => {
            return [name.as_str(), "no", "", "", &format!("cannot be read: {wrong}"), "", "", "", ""]
                .map(str::to_owned);
        }
    };
    let named = |same| {
        similar
            .filter(|it| it.similarity.same == same)
            .map(|it| escape_spreadsheet_formula(it.name))
            .unwrap_or_default()
    };
    [
        name,
        grade.done.map_or("not decided", |done| if done { "yes" } else { "no" }).to_owned(),
        grade.faults.to_string(),
        grade.commands.to_string(),
        grade.why.join("; "),
        named(true),
        named(false),
        similar.map(|it| it.similarity.how.clone()).unwrap_or_default(),
        grade.remarks.join("; "),
    ]
}

/// Formats the details printed after a submission's verdict and name, such as how many faults the student injected, the grader's
/// remarks and any similar submission. `task` is the assignment's title, which is shown only if the teacher gave no assignment
/// file.
fn format_grade_details(
    mark: &Grade,
    tests: &[TestMark<'_>],
    task: &str,
    similar: Option<&SimilarSubmission<'_>>,
    has_assignment_file: bool,
) -> String {
    let faults = pluralize(u64::from(mark.faults), "fault");
    let mut parts = Vec::new();
    if let Some(marks) = test_marks::describe(tests) {
        parts.extend((!has_assignment_file).then(|| format!("Task: {task}")));
        parts.push(marks);
        parts.extend(mark.why.iter().cloned());
    } else if has_assignment_file && mark.done == Some(true) && mark.commands == 0 {
        // “0 faults” would suggest that a program had not been tested under any.
        parts.push("Meets every requirement of the assignment".to_owned());
    } else if has_assignment_file {
        parts.push(format!("{faults}, {}", pluralize(mark.commands as u64, "command")));
        parts.extend(mark.why.iter().cloned());
    } else {
        parts.push(faults);
        parts.extend((!task.is_empty()).then(|| format!("Task: {task}")));
        if mark.done.is_none() {
            parts.extend(mark.why.iter().cloned());
        }
    }
    parts.extend(mark.remarks.iter().cloned());
    parts.extend(similar.map(SimilarSubmission::describe));
    parts.iter().map(|part| punctuate_as_sentence(part)).collect::<Vec<_>>().join(" ")
}

/// Prefixes a file name with `./` if a spreadsheet would read it as a formula. For example, `=1+1.txt` becomes `./=1+1.txt`,
/// which names the same file.
fn escape_spreadsheet_formula(name: &str) -> String {
    let computes = name.starts_with(['=', '+', '-', '@', '\t', '\r', '\n']);
    if computes { format!("./{name}") } else { name.to_owned() }
}
