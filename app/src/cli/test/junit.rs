//! Writes the results as JUnit XML, in the form that pytest uses.

use std::path::Path;

use ::lessons::assignment::scheme::format_points;
use ::lessons::assignment::test_runner::TestOutcome;
use console::{CliError, escape_control_chars};

use super::{Finished, Session};

/// Creates the report's folder. Rejects a path that looks like a mistake, such as the student's source file.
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
    std::fs::create_dir_all(folder).map_err(|error| CliError::from_file_io(folder, error))
}

pub(super) fn document(session: &Session) -> String {
    let title = escape(&session.title);
    let seconds: f64 = session.finished.iter().map(|it| it.duration.as_secs_f64()).sum();
    let cases: String = session.finished.iter().map(|it| test_case(&title, it)).collect();
    format!(
        "<?xml version=\"1.0\" encoding=\"utf-8\"?>\n<testsuites name=\"potholes test\">\n  \
         <testsuite name=\"{title}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" skipped=\"0\" time=\"{seconds:.3}\">\n\
         {cases}  </testsuite>\n</testsuites>\n",
        session.finished.len(),
        session.failed(),
        session.undecided(),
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

/// Escapes text for an element or an attribute. XML cannot hold most control characters, even as references.
fn escape(text: &str) -> String {
    let text = escape_control_chars(text).replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}").replace('&', "&amp;");
    text.replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;").replace('\n', "&#10;")
}
