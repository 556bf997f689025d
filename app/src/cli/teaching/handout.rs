//! Prepares assignments for a class: writes out the ready-made ones, and checks any assignment before students receive it.

mod add_key;
mod students_copy;

pub(crate) use add_key::run_add_key_command;
pub(crate) use students_copy::run_handout_command;

use std::path::{Path, PathBuf};

use ::lessons::assignment::audit::leaks;
use ::lessons::assignment::audit::{self, CopyOutcome};
use ::lessons::assignment::ready;
use ::lessons::{Assignment, CourseFileKind, Lesson};
use console::{CliError, Console, atomic_write};
use rayon::prelude::*;
use serde::Serialize;
use window::files::{local_lessons, teachers_key};

use crate::cli::EXIT_OK;

/// The number of pairs of students between whom copying is tried.
const COPY_TRIALS: usize = 200;
/// `lesson check` warns if a copy fails for a smaller percentage of the other students.
const MIN_COPY_FAILURE_PERCENT: f64 = 95.0;

const MISSING_KEY: &str = "students can make Potholes print and mark the answers to the exercises, because this file has no \
    teacher's key. Run `potholes add-key` on it. That gives every student other questions, so do it before they start";

/// A line number, from 1, and a message.
type Finding = (usize, String);

/// A teacher's lesson, assignment or list of lessons.
pub(crate) struct CourseFile {
    pub path: PathBuf,
    pub name: String,
    pub kind: CourseFileKind,
    pub text: String,
}

impl CourseFile {
    /// Reads the file at `path`, or all those in it if it is a folder.
    pub fn read_all(path: &Path) -> Result<Vec<Self>, CliError> {
        let texts = local_lessons::read_lesson_texts_by_name(path).map_err(CliError::Other)?;
        // A single file of no known kind counts as a lesson, whose parser says what is wrong with it.
        let default_kind = (!path.is_dir()).then_some(CourseFileKind::Lesson);
        let read = |(name, text): (String, String)| {
            let kind = CourseFileKind::detect(&name, &text).or(default_kind)?;
            let path = if path.is_dir() { path.join(&name) } else { path.to_owned() };
            Some(Self { path, name, kind, text })
        };

        let files = Vec::from_iter(texts.into_iter().filter_map(read));
        if files.is_empty() {
            return Err(CliError::Other(format!(
                "{}: this folder contains no lessons or assignments. They start with a header between two “---” lines",
                path.display()
            )));
        }
        Ok(files)
    }

    /// Checks the file and prints its warnings. Returns its text as students receive it.
    pub fn students_text(&self, out: &mut Console<'_>) -> Result<String, CliError> {
        match self.kind {
            CourseFileKind::Assignment => {
                ensure_fit_for_students(&self.path, &self.parse_assignment()?, out)?
            }
            CourseFileKind::Lesson => {
                _ = Lesson::parse(&self.name, &self.text).map_err(CliError::from_display)?
            }
            CourseFileKind::Course => {}
        }
        self.kind.students_text(&self.name, &self.text).map_err(CliError::from_display)
    }

    fn parse_assignment(&self) -> Result<Assignment, CliError> {
        Assignment::parse(&self.name, &self.text).map_err(CliError::from_display)
    }
}

/// Runs `potholes assignments`. A file that exists is kept, because the teacher may have edited it.
pub(crate) fn write_ready_assignments(folder: &Path, out: &mut Console<'_>) -> Result<u8, CliError> {
    std::fs::create_dir_all(folder).map_err(|error| CliError::from_file_io(folder, error))?;
    for (id, text) in ready::ALL {
        let path = folder.join(format!("{id}.md"));
        if path.exists() {
            out.print_line(&format!("Kept {}, which already exists", path.display()))?;
        } else {
            atomic_write::write_atomically(
                &path,
                teachers_key::with_new_key(text).map_err(CliError::Other)?,
            )?;
            let title = Assignment::parse(id, text).map_err(CliError::from_display)?.title;
            out.print_line(&format!("Wrote {} ({title})", path.display()))?;
        }
    }
    out.print_line(
        "\nThese files contain the solutions and your keys. Keep them private, and back them up.\n\
         Give students the links from `potholes lesson link`, or the files from `potholes handout`.",
    )?;
    Ok(EXIT_OK)
}

/// Runs `potholes variant`. Its output is itself an assignment file, which `run` and `grade` accept.
pub(crate) fn print_variant(path: &Path, student: &str, out: &mut Console<'_>) -> Result<u8, CliError> {
    let text = read_lesson_text(path)?;
    // Parsing the original first gives an error the line number that it has in the teacher's file.
    let assignment = Assignment::parse(&path.to_string_lossy(), &text).map_err(CliError::from_display)?;
    if assignment.key.is_some() {
        out.print_error(
            "potholes: this variant contains your key and the answers. For a worksheet, print a variant of the \
             students' copy from `potholes handout`",
        );
    }

    let solved = audit::solved_variant(&text, student)
        .map_err(|(_, reason)| CliError::Other(format!("{}: {reason}", path.display())))?;
    for line in solved.lines() {
        out.print_verbatim(line)?;
    }
    Ok(EXIT_OK)
}

/// Returns the errors that should stop an assignment from being handed out, and warnings. `text` is the teacher's file.
pub(crate) fn inspect(assignment: &Assignment, text: &str) -> (Vec<Finding>, Vec<Finding>) {
    let (mut errors, mut warnings) = ::lessons::assignment::audit::lab_errors::find(assignment, text);
    let line_of = |wanted: &str| {
        text.lines().position(|line| line.trim_start().starts_with(wanted)).map_or(1, |index| index + 1)
    };
    let misspellings = ::lessons::check::assignment_misspellings(text);
    errors.extend(misspellings.into_iter().map(|problem| (problem.line, problem.reason)));
    for leak in leaks::find(assignment) {
        let (findings, verb) =
            if leak.is_certain { (&mut errors, "looks like") } else { (&mut warnings, "may be") };
        findings.push((line_of(leak.text), format!(
            "this {verb} a solution, and students would see it. Put commands in “solution:” lines of the header, a program in a \
             ```solution block, and notes in <!-- comments -->"
        )));
    }
    let scheme = assignment.scheme();
    if scheme.student.is_some() {
        errors.push((
            line_of("student"),
            "remove the “student:” line, or everyone will get that student's variant".to_owned(),
        ));
    }
    if scheme.needs_key() {
        warnings.push((line_of("exercise"), MISSING_KEY.to_owned()));
    }
    // The variants of a students' copy were verified when it was made.
    if scheme.variants.count() > 1 && !scheme.is_students_copy() {
        if assignment.solution.is_none() && assignment.has_run_task() {
            errors.push((
                line_of("vary"),
                "an assignment with “vary:” needs a solution, to verify that every variant can be solved"
                    .to_owned(),
            ));
        } else {
            errors.extend(
                scheme
                    .variants
                    .sample_students()
                    .par_iter()
                    .find_map_first(|student| audit::check_variant(text, student).err()),
            );
        }
    }
    warnings.extend(
        audit::milestone_warnings(assignment).into_iter().map(|warning| (line_of("partial"), warning)),
    );
    warnings.extend(audit::test_warnings(assignment));
    (errors, warnings)
}

/// Prints the warnings about the assignment in the file `path`, and fails if students should not receive it.
pub(crate) fn ensure_fit_for_students(
    path: &Path,
    assignment: &Assignment,
    out: &mut Console<'_>,
) -> Result<(), CliError> {
    print_assignment_warnings(path, assignment, out);
    out.show_progress(&format!("Checking {}…", path.display()));
    let (errors, warnings) = inspect(assignment, &read_lesson_text(path)?);
    for (line, warning) in warnings {
        out.print_error(&format!("potholes: {}:{line}: warning: {warning}", path.display()));
    }
    errors
        .first()
        .map_or(Ok(()), |(line, error)| Err(CliError::Other(format!("{}:{line}: {error}", path.display()))))
}

/// How a correct answer fares when other students replay it in their own variants.
#[derive(Clone, Copy, Serialize)]
pub(crate) struct CopyRate {
    pairs: usize,
    failed_percent: f64,
    /// The average share of the points that a copy earns.
    points_percent: f64,
}

impl CopyRate {
    /// Measures the rate for the teacher's file `text`. Returns `None` if it has no solution to copy.
    pub(crate) fn measure(text: &str) -> Option<Self> {
        let attempt = |pair| audit::try_copy(text, &format!("author{pair}"), &format!("copier{pair}"));
        let copies: Vec<CopyOutcome> =
            (0..COPY_TRIALS).into_par_iter().map(attempt).collect::<Option<_>>()?;
        let percent = |sum: f64| (1_000.0 * sum / COPY_TRIALS as f64).round() / 10.0;
        Some(Self {
            pairs: COPY_TRIALS,
            failed_percent: percent(copies.iter().filter(|copy| !copy.passes).count() as f64),
            points_percent: percent(copies.iter().map(|copy| copy.credit).sum()),
        })
    }

    pub(crate) fn describe(self) -> String {
        let Self { pairs, failed_percent, points_percent } = self;
        format!(
            "a copied answer fails for {failed_percent}% of {pairs} other students, and earns {points_percent}% of the points on average"
        )
    }

    pub(crate) fn warning(self, assignment: &Assignment) -> Option<String> {
        let advice = if assignment.survives > 0 {
            "A correct program works in every variant, so rely on the similarity flags of `potholes grade`"
        } else if assignment.has_run_task() {
            "Use “vary:” to make the goal depend on more nodes, values or times"
        } else {
            "Add more exercises"
        };
        (self.failed_percent < MIN_COPY_FAILURE_PERCENT).then(|| {
            format!("a copied answer fails for fewer than {MIN_COPY_FAILURE_PERCENT}% of students. {advice}")
        })
    }
}

/// Prints a warning for each name in the assignment's goal, such as a message or a role, that its lab does not seem to have.
/// Called before the assignment is handed out or graded.
pub(crate) fn print_assignment_warnings(path: &Path, assignment: &Assignment, out: &mut Console<'_>) {
    for warning in ::lessons::check::warnings::assignment_warnings(assignment) {
        out.print_error(&format!("potholes: {}: warning: {warning}", path.display()));
    }
}

/// The text of a lesson's or an assignment's file.
pub(crate) fn read_lesson_text(path: &Path) -> Result<String, CliError> {
    let files = local_lessons::read_lesson_texts_by_name(path).map_err(CliError::Other)?;
    let [(_, text)] = <[_; 1]>::try_from(files).map_err(|_| {
        CliError::Other(format!("{} is a folder. Name the file in it that you mean", path.display()))
    })?;
    Ok(text)
}
