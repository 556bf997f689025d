//! `potholes grade`: checks whether submitted runs meet their goal. With `--assignment`, any task or goal in a submission's link
//! is ignored. Without it, each link is graded against its own goal.
//!
//! Each submission is graded in a child process, so one that crashes does not affect the others. The report flags submissions
//! that resemble an earlier one.

mod gradescope;
mod program;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use ::lessons::Assignment;
use ::lessons::assignment::Grade;
use ::lessons::assignment::similarity::{SubmissionFingerprint, SubmissionSimilarity};
use rayon::prelude::*;
use serde_json::json;
use sim::kit::pluralize;

use super::marking::{AssignmentFile, GradingResult};
use super::terminal::Console;
use super::wording::punctuate_as_sentence;
use super::worker::{self, ResourceLimits, WorkerFailure, WorkerJob};
use super::{
    CliError, EXIT_INCONCLUSIVE, EXIT_INVALID_REQUEST, EXIT_OK, EXIT_VIOLATION, receipt, run_spec,
    truncate_for_error_message,
};
use args::GradeArgs;

/// The result of grading one submission.
struct GradedSubmission {
    name: String,
    /// The title of the assignment that the submission was graded against.
    task_title: String,
    grade: Result<Grade, String>,
    /// The parts of the run that are compared with other submissions to detect copies.
    similarity_fingerprint: SubmissionFingerprint,
}

/// An earlier submission that this one resembles.
struct SimilarSubmission<'a> {
    name: &'a str,
    similarity: SubmissionSimilarity,
}

/// The warning that students can edit the task in their own links. It is printed when grading without `--assignment`.
const NO_ASSIGNMENT_WARNING: &str = "potholes: warning: without --assignment FILE, each submission is graded against the task in its own \
     link, which a student can edit";
/// The maximum width of the name column. A longer name overflows the column instead of widening every line.
const MAX_NAME_COLUMN_WIDTH: usize = 40;
/// The header row of the output of `potholes grade --csv`.
const CSV_COLUMNS: [&str; 9] =
    ["name", "done", "faults", "commands", "why", "same as", "like", "how alike", "remarks"];

/// Runs `potholes grade`: grades students' submissions and returns the exit code. Each submission is given as a link to a run, a
/// file that contains such a link, or a folder of such files.
pub(crate) fn run_grade_command(args: &GradeArgs, out: &mut Console<'_, '_>) -> Result<u8, CliError> {
    let assignment = args.assignment.as_deref().map(|path| read_assignment_file(path, out)).transpose()?;
    if let Some(path) = &args.program.bin {
        let assignment =
            assignment.ok_or_else(|| CliError::Other("--bin needs --assignment FILE".to_owned()))?;
        let name = path.to_string_lossy();
        let graded = program::grade_program(args, &assignment, &name)?;
        if let Some(results) = &args.gradescope {
            gradescope::write_results(args, &graded, results)?;
        }
        if args.csv {
            out.print_csv_row(&CSV_COLUMNS)?;
        }
        print_grade(&graded, &name, None, args, 0, out)?;
        return Ok(graded.exit_code());
    }
    if let (Some(results), Some(assignment)) = (&args.gradescope, &assignment) {
        let (source, graded) = gradescope::grade_and_write_results(args, assignment, results)?;
        if args.csv {
            out.print_csv_row(&CSV_COLUMNS)?;
        }
        print_grade(&graded, &source, None, args, 0, out)?;
        return Ok(graded.exit_code());
    }
    let sources = list_submissions(&args.handed_in, args.assignment.as_deref())?;
    if sources.is_empty() {
        return Err(CliError::Other(format!("no submissions found in {}", args.handed_in.join(", "))));
    }
    if assignment.is_none() {
        out.print_error(NO_ASSIGNMENT_WARNING);
    }
    if args.csv {
        out.print_csv_row(&CSV_COLUMNS)?;
    }
    let named: Vec<(&String, String)> = sources.iter().zip(unique_display_names(&sources)).collect();
    let widths = named.iter().map(|(_, name)| name.chars().count());
    let name_width = widths.max().unwrap_or(0).min(MAX_NAME_COLUMN_WIDTH);
    let mut earlier_submissions: Vec<(String, SubmissionFingerprint)> = Vec::new();
    let mut codes = Vec::new();
    let limits = ResourceLimits { cpu_seconds: args.time_limit, memory_bytes: args.memory_limit };
    let resubmitted = receipt::resubmission_notes_by_path(&sources);
    // Grade in batches, so that results stay in order but appear early. A class can take minutes.
    for batch in named.chunks(8 * rayon::current_num_threads()) {
        let graded = batch
            .par_iter()
            .map(|(source, name)| grade_submission(source, name, assignment.as_ref(), limits));
        for ((source, _), mut graded) in batch.iter().zip(graded.collect::<Vec<GradedSubmission>>()) {
            if let Ok(mark) = &mut graded.grade {
                mark.remarks.extend(resubmitted.get(source.as_str()).cloned());
            }
            codes.push(graded.exit_code());
            let is_read = graded.grade.is_ok();
            let similar =
                most_similar_submission(&graded, &earlier_submissions, sources.len()).filter(|_| is_read);
            print_grade(&graded, source, similar.as_ref(), args, name_width, out)?;
            if is_read {
                earlier_submissions.push((graded.name, graded.similarity_fingerprint));
            }
        }
    }
    let worst = [EXIT_INVALID_REQUEST, EXIT_VIOLATION, EXIT_INCONCLUSIVE]
        .into_iter()
        .find(|code| codes.contains(code));
    Ok(worst.unwrap_or(EXIT_OK))
}

/// Reads and validates the teacher's assignment file, and prints its warnings. Fails if the starting run already passes, because
/// every student would then pass without doing anything.
fn read_assignment_file(path: &Path, out: &mut Console<'_, '_>) -> Result<AssignmentFile, CliError> {
    let said = |wrong: String| CliError::Other(format!("{}: {wrong}", path.display()));
    let text = super::lessons::read_lesson_text(path)?;
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let assignment = Assignment::parse(&name, &text).map_err(CliError::from_display)?;
    super::lessons::print_assignment_warnings(path, &assignment, out);
    assignment.check_not_already_solved().map_err(said)?;
    Ok(AssignmentFile { name: name.into_owned(), text })
}

/// How many levels of folders are searched for submissions, counting the folder that the teacher names. Some course systems
/// create one subfolder per student.
const MAX_SUBMISSION_FOLDER_DEPTH: u8 = 3;

/// Returns `submissions` with each folder replaced by the files in it, except for `excluded_file`.
fn list_submissions(submissions: &[String], excluded_file: Option<&Path>) -> Result<Vec<String>, CliError> {
    let excluded_file = excluded_file.and_then(|path| path.canonicalize().ok());
    let mut all = Vec::new();
    for source in submissions {
        let path = Path::new(source);
        if !path.is_dir() {
            all.push(source.clone());
            continue;
        }
        let mut files = Vec::new();
        collect_files_recursively(path, MAX_SUBMISSION_FOLDER_DEPTH, &mut files)?;
        files.retain(|file| file.canonicalize().ok() != excluded_file);
        all.extend(files.into_iter().map(|file| file.to_string_lossy().into_owned()));
    }
    Ok(all)
}

/// Collects a folder's files recursively, sorted by name. Skips hidden files, which operating systems create.
fn collect_files_recursively(folder: &Path, max_depth: u8, files: &mut Vec<PathBuf>) -> Result<(), CliError> {
    let found = fs::read_dir(folder).map_err(|error| CliError::from_file_io(folder, error))?;
    let mut entries: Vec<PathBuf> = found.flatten().map(|entry| entry.path()).collect();
    entries.sort();
    for entry in entries {
        let is_hidden = entry.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'));
        if is_hidden {
            continue;
        }
        if entry.is_file() {
            files.push(entry);
        } else if entry.is_dir() && max_depth > 1 && !entry.is_symlink() {
            collect_files_recursively(&entry, max_depth - 1, files)?;
        }
    }
    Ok(())
}

/// Returns the earlier submission that most resembles `graded`, or `None` if any resemblance could be chance in a class of
/// `submission_count` submissions. Ties go to the earliest.
fn most_similar_submission<'a>(
    graded: &GradedSubmission,
    earlier_submissions: &'a [(String, SubmissionFingerprint)],
    submission_count: usize,
) -> Option<SimilarSubmission<'a>> {
    let found = earlier_submissions.iter().rev().filter_map(|(name, earlier)| {
        let similarity = graded.similarity_fingerprint.similarity_to(earlier, submission_count)?;
        Some(SimilarSubmission { name, similarity })
    });
    found.max_by(|one, other| one.similarity.cmp(&other.similarity))
}

/// A display name for each submission: its file name, with as many folders as it takes to make it unique.
fn unique_display_names(sources: &[String]) -> Vec<String> {
    const MAX_PATH_COMPONENTS: usize = 20;
    let last = |source: &String, parts: usize| -> String {
        if !Path::new(source).is_file() && !run_spec::looks_like_file_name(source) {
            return format!("{}…", truncate_for_error_message(source));
        }
        let path: Vec<_> = Path::new(source).components().collect();
        let last: PathBuf = path[path.len().saturating_sub(parts)..].iter().collect();
        last.to_string_lossy().into_owned()
    };
    let mut names: Vec<String> = sources.iter().map(|source| last(source, 1)).collect();
    for parts in 2..MAX_PATH_COMPONENTS {
        let mut once = BTreeSet::new();
        let twice: BTreeSet<String> = names.iter().filter(|name| !once.insert(*name)).cloned().collect();
        if twice.is_empty() {
            break;
        }
        for (name, source) in names.iter_mut().zip(sources).filter(|(name, _)| twice.contains(*name)) {
            *name = last(source, parts);
        }
    }
    names
}

fn grade_submission(
    source: &str,
    name: &str,
    assignment: Option<&AssignmentFile>,
    limits: ResourceLimits,
) -> GradedSubmission {
    let marked = read_submission(source).and_then(|submission| {
        let output = worker::run_job_with_limits(
            WorkerJob::GradeSubmission { submission, assignment: assignment.cloned() },
            limits,
        );
        let parse = |bytes: Vec<u8>| {
            serde_json::from_slice(&bytes).map_err(|error| WorkerFailure::Other(error.to_string()))
        };
        output.and_then(parse).unwrap_or_else(|failure| result_for_worker_failure(&failure, limits))
    });
    let name = name.to_owned();
    match marked {
        Ok((task_title, mark, similarity_fingerprint)) => {
            GradedSubmission { name, task_title, grade: Ok(mark), similarity_fingerprint }
        }
        Err(wrong) => GradedSubmission {
            name,
            task_title: String::new(),
            grade: Err(wrong),
            similarity_fingerprint: SubmissionFingerprint::default(),
        },
    }
}

/// The result for a submission whose child process failed: undecided if it exceeded a limit, and an error if it crashed.
fn result_for_worker_failure(failure: &WorkerFailure, limits: ResourceLimits) -> GradingResult {
    let why = match failure {
        WorkerFailure::TimeLimitExceeded => {
            format!(
                "grading took more than {} s of CPU time; raise --time-limit and try again",
                limits.cpu_seconds
            )
        }
        WorkerFailure::MemoryLimitExceeded => {
            format!(
                "grading needed more than {} MB; raise --memory-limit and try again",
                limits.memory_bytes / 1_000_000
            )
        }
        WorkerFailure::Other(cause) => {
            return Err(format!("grading crashed ({cause}). This is a bug in Potholes; please report it"));
        }
    };
    Ok((
        String::new(),
        Grade { done: None, why: vec![why], ..Grade::default() },
        SubmissionFingerprint::default(),
    ))
}

/// Returns the text of a submission: the contents of a file, or the argument itself if it is a link.
fn read_submission(source: &str) -> Result<String, String> {
    let path = Path::new(source);
    if !path.is_file() {
        return if run_spec::looks_like_file_name(source) {
            Err("the file does not exist".to_owned())
        } else {
            Ok(source.to_owned())
        };
    }
    run_spec::read_text_file(path).map_err(|wrong| match wrong {
        // The line begins with the file's name.
        CliError::Other(said) => said.replace(&format!("{}: ", path.display()), ""),
        CliError::FileIo { error, .. } => error.to_string(),
        other => other.to_string(),
    })
}

impl GradedSubmission {
    fn exit_code(&self) -> u8 {
        match &self.grade {
            Err(_) => EXIT_INVALID_REQUEST,
            Ok(mark) => match mark.done {
                Some(true) => EXIT_OK,
                Some(false) => EXIT_VIOLATION,
                None => EXIT_INCONCLUSIVE,
            },
        }
    }
}

fn print_grade(
    graded: &GradedSubmission,
    source: &str,
    similar: Option<&SimilarSubmission<'_>>,
    args: &GradeArgs,
    name_width: usize,
    out: &mut Console<'_, '_>,
) -> Result<(), CliError> {
    let name = &graded.name;
    if args.json {
        let mut document = json!({ "schema": 1, "name": name, "from": source, "done": false });
        match &graded.grade {
            Ok(mark) => {
                document["done"] = json!(mark.done);
                document["faults"] = json!(mark.faults);
                document["commands"] = json!(mark.commands);
                document["why"] = json!(mark.why);
                document["task"] = json!(graded.task_title);
                document["remarks"] = json!(mark.remarks);
            }
            Err(wrong) => document["error"] = json!(wrong),
        }
        if let Some(SimilarSubmission { name, similarity }) = similar {
            document[if similarity.same { "same_as" } else { "like" }] = json!(name);
            document["how_alike"] = json!(similarity.how);
        }
        return out.print_json(&document);
    }
    if args.csv {
        let name = escape_spreadsheet_formula(name);
        let as_which = |same| {
            similar
                .filter(|similar| similar.similarity.same == same)
                .map(|similar| escape_spreadsheet_formula(similar.name))
        };
        let [same_as, is_like] = [true, false].map(|same| as_which(same).unwrap_or_default());
        let how = similar.map_or("", |similar| similar.similarity.how.as_str());
        return match &graded.grade {
            Ok(mark) => {
                let done = mark.done.map_or("not decided", |done| if done { "yes" } else { "no" });
                let (faults, commands) = (mark.faults.to_string(), mark.commands.to_string());
                let (why, remarks) = (mark.why.join("; "), mark.remarks.join("; "));
                out.print_csv_row(&[&name, done, &faults, &commands, &why, &same_as, &is_like, how, &remarks])
            }
            Err(wrong) => {
                let why = format!("cannot be read: {wrong}");
                out.print_csv_row(&[&name, "no", "", "", &why, "", "", "", ""])
            }
        };
    }
    let (verdict, details) = match &graded.grade {
        Ok(mark) => {
            let verdict = mark.done.map_or("not decided", |done| if done { "passed" } else { "not passed" });
            (verdict, format_grade_details(mark, &graded.task_title, similar, args.assignment.is_some()))
        }
        Err(wrong) => ("unreadable", punctuate_as_sentence(wrong)),
    };
    out.print_line(&format!("{verdict:<11}  {:<name_width$}  {details}", replace_control_chars(name)))
}

/// Formats the details printed after a submission's verdict and name, such as how many faults the student injected, the grader's
/// remarks and any similar submission. `task` is the assignment's title, which is shown only if the teacher gave no assignment
/// file.
fn format_grade_details(
    mark: &Grade,
    task: &str,
    similar: Option<&SimilarSubmission<'_>>,
    has_assignment_file: bool,
) -> String {
    let faults = pluralize(u64::from(mark.faults), "fault");
    let mut parts = Vec::new();
    if has_assignment_file && mark.done == Some(true) && mark.commands == 0 {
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
    if let Some(SimilarSubmission { name, similarity }) = similar {
        let relation = if similarity.same { "Same run as" } else { "Similar to" };
        let how = if similarity.how.is_empty() { String::new() } else { format!(" ({})", similarity.how) };
        parts.push(format!("{relation} {}{how}", replace_control_chars(name)));
    }
    parts.iter().map(|part| punctuate_as_sentence(part)).collect::<Vec<_>>().join(" ")
}

/// Replaces control characters, so that each submission takes exactly one line whatever its name is.
fn replace_control_chars(name: &str) -> String {
    name.chars().map(|c| if c.is_control() { '\u{fffd}' } else { c }).collect()
}

/// Prefixes a file name with `./` if a spreadsheet would read it as a formula. For example, `=1+1.txt` becomes `./=1+1.txt`,
/// which names the same file.
fn escape_spreadsheet_formula(name: &str) -> String {
    let computes = name.starts_with(['=', '+', '-', '@', '\t', '\r', '\n']);
    if computes { format!("./{name}") } else { name.to_owned() }
}
