//! Prepares assignments for a class: writes out the ready-made ones, and checks any assignment before students receive it.

use std::path::Path;

use ::lessons::Assignment;
use ::lessons::assignment::audit::{self, CopyOutcome};
use ::lessons::assignment::{leaks, ready};
use console::{CliError, Console, atomic_write};
use rayon::prelude::*;
use serde::Serialize;

use super::EXIT_OK;
use crate::files::local_lessons;

/// The number of pairs of students between whom copying is tried.
const COPY_TRIALS: usize = 200;
/// `lesson check` warns if a copy fails for a smaller percentage of the other students.
const MIN_COPY_FAILURE_PERCENT: f64 = 95.0;

/// A line number, from 1, and a message.
type Finding = (usize, String);

/// Runs `potholes assignments`. A file that exists is kept, because the teacher may have edited it.
pub(super) fn write_ready_assignments(folder: &Path, out: &mut Console<'_>) -> Result<u8, CliError> {
    std::fs::create_dir_all(folder).map_err(|error| CliError::from_file_io(folder, error))?;
    for (id, text) in ready::ALL {
        let path = folder.join(format!("{id}.md"));
        if path.exists() {
            out.print_line(&format!("Kept {}, which already exists", path.display()))?;
        } else {
            atomic_write::write_atomically(&path, text)?;
            let title = Assignment::parse(id, text).map_err(CliError::from_display)?.title;
            out.print_line(&format!("Wrote {} ({title})", path.display()))?;
        }
    }
    out.print_line("\nThese files contain the solutions. Give students the link from `potholes lesson link FILE --page URL` instead.")?;
    Ok(EXIT_OK)
}

/// Runs `potholes variant`. Its output is itself an assignment file, which `run` and `grade` accept.
pub(super) fn print_variant(path: &Path, student: &str, out: &mut Console<'_>) -> Result<u8, CliError> {
    let text = read_lesson_text(path)?;
    // Parsing the original first gives an error the line number that it has in the teacher's file.
    Assignment::parse(&path.to_string_lossy(), &text).map_err(CliError::from_display)?;
    let solved = audit::solved_variant(&text, student)
        .map_err(|(_, reason)| CliError::Other(format!("{}: {reason}", path.display())))?;
    for line in solved.lines() {
        out.print_verbatim(line)?;
    }
    Ok(EXIT_OK)
}

/// Returns the errors that should stop an assignment from being handed out, and warnings. `text` is the teacher's file.
pub(super) fn inspect(assignment: &Assignment, text: &str) -> (Vec<Finding>, Vec<Finding>) {
    let (mut errors, mut warnings) = (Vec::new(), Vec::new());
    let line_of = |wanted: &str| {
        text.lines().position(|line| line.trim_start().starts_with(wanted)).map_or(1, |index| index + 1)
    };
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
    if scheme.variants.count() > 1 {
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
pub(super) fn ensure_fit_for_students(
    path: &Path,
    assignment: &Assignment,
    out: &mut Console<'_>,
) -> Result<(), CliError> {
    print_assignment_warnings(path, assignment, out);
    out.show_progress("Checking the assignment…");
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
pub(super) struct CopyRate {
    pairs: usize,
    failed_percent: f64,
    /// The average share of the points that a copy earns.
    points_percent: f64,
}

impl CopyRate {
    /// Measures the rate for the teacher's file `text`. Returns `None` if it has no solution to copy.
    pub(super) fn measure(text: &str) -> Option<Self> {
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

    pub(super) fn describe(self) -> String {
        let Self { pairs, failed_percent, points_percent } = self;
        format!(
            "a copied answer fails for {failed_percent}% of {pairs} other students, and earns {points_percent}% of the points on average"
        )
    }

    pub(super) fn warning(self, assignment: &Assignment) -> Option<String> {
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
pub(super) fn print_assignment_warnings(path: &Path, assignment: &Assignment, out: &mut Console<'_>) {
    for warning in ::lessons::warnings::assignment_warnings(assignment) {
        out.print_error(&format!("potholes: {}: warning: {warning}", path.display()));
    }
}

/// The text of a lesson's or an assignment's file.
pub(super) fn read_lesson_text(path: &Path) -> Result<String, CliError> {
    let files = local_lessons::read_lesson_texts_by_name(path).map_err(CliError::Other)?;
    files
        .into_iter()
        .next()
        .map(|(_, text)| text)
        .ok_or_else(|| CliError::Other(format!("{}: no file found", path.display())))
}
