//! Writes the results as JUnit XML, in the form that pytest uses.

use std::path::Path;
use std::time::Duration;
use text::escape::escape_markup;

use ::lessons::assignment::format::scheme::format_points;
use ::lessons::assignment::judge::test_result::TestOutcome;
use console::{CliError, atomic_write, escape_control_chars};

use super::{Finished, Session};

const SUITES_NAME: &str = "potholes test";
const UNFINISHED: &str = "the tests were stopped before they finished";

/// Creates the report's folder, and replaces any earlier report, which would otherwise survive if the process were killed.
/// Rejects a path that looks like a mistake, such as the student's source file.
pub(super) fn prepare(path: &Path) -> Result<(), CliError> {
    let is_source =
        path.extension().is_some_and(|extension| ["py", "rhai", "md"].iter().any(|it| extension == *it));
    if is_source || path.is_dir() {
        return Err(CliError::Other(format!(
            "--junit-xml will not overwrite {}. Give a name such as report.xml",
            path.display()
        )));
    }
    let folder = path.parent().unwrap_or(path);
    std::fs::create_dir_all(folder).map_err(|error| CliError::from_file_io(folder, error))?;
    if path.is_file() {
        atomic_write::write_atomically(path, error_document(UNFINISHED))?;
    }
    Ok(())
}

pub(super) fn document(session: &Session) -> String {
    let title = escape(&session.title);
    let duration = session.finished.iter().map(|finished| finished.duration).sum();
    let mut cases = Vec::from_iter(session.finished.iter().map(|finished| test_case(&title, finished)));
    cases.extend(session.is_interrupted.then(|| error_case(UNFINISHED)));
    let errors = session.undecided() + usize::from(session.is_interrupted);
    // A tool that gives points for each passing case must not give them for a blocked test.
    let failures = session.failed() + session.blocked().count();
    suite(&title, &cases, failures, errors, duration)
}

/// The report of a command that could not run the tests.
pub(super) fn error_document(message: &str) -> String {
    suite(SUITES_NAME, &[error_case(message)], 0, 1, Duration::ZERO)
}

fn suite(
    escaped_title: &str,
    cases: &[String],
    failures: usize,
    errors: usize,
    duration: Duration,
) -> String {
    format!(
        "<?xml version=\"1.0\" encoding=\"utf-8\"?>\n<testsuites name=\"{SUITES_NAME}\">\n  \
         <testsuite name=\"{escaped_title}\" tests=\"{}\" failures=\"{failures}\" errors=\"{errors}\" skipped=\"0\" time=\"{:.3}\">\n\
         {}  </testsuite>\n</testsuites>\n",
        cases.len(),
        duration.as_secs_f64(),
        cases.concat(),
    )
}

/// An error that belongs to no test. As in pytest, it gets a case of its own.
fn error_case(message: &str) -> String {
    let message = escape(message);
    format!(
        "    <testcase classname=\"\" name=\"{SUITES_NAME}\" time=\"0.000\">\n      \
         <error message=\"{message}\">{message}</error>\n    </testcase>\n"
    )
}

fn test_case(escaped_title: &str, Finished { result, duration, .. }: &Finished) -> String {
    let mut xml = format!(
        "    <testcase classname=\"{escaped_title}\" name=\"{}\" time=\"{:.3}\">\n      <properties>\n",
        escape(&result.name),
        duration.as_secs_f64()
    );
    for (name, points) in [("points", result.earned()), ("max_points", result.points)] {
        xml += &format!("        <property name=\"{name}\" value=\"{}\"/>\n", format_points(points));
    }
    xml += "      </properties>\n";
    if let Some(message) = result.message() {
        let tag = if matches!(result.outcome, TestOutcome::Undecided(_)) { "error" } else { "failure" };
        let (sentence, message) = (escape(&result.sentence), escape(&message));
        xml += &format!("      <{tag} message=\"{message}\">{sentence}\n{message}</{tag}>\n");
    }
    xml + "    </testcase>\n"
}

/// Escapes text for an element or an attribute. In an attribute, a literal newline would be read as a space.
fn escape(text: &str) -> String {
    escape_markup(&escape_control_chars(text)).replace('\n', "&#10;")
}
