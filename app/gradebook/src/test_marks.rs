//! A submission's marks for each named test, before any deduction for lateness.

use lessons::assignment::format::scheme::format_points;
use lessons::assignment::judge::test_result::TestResult;
use serde_json::{Value, json};

use crate::graded::points_json;
use crate::marking::Marked;

pub struct TestMark<'a> {
    pub result: &'a TestResult,
    /// `None` if the test, or one that it needs, is undecided.
    pub earned: Option<f64>,
    pub possible: f64,
}

/// The marks, scaled so that the whole assignment is worth `total`. Without one, they are in the assignment's own points.
pub fn test_marks(marked: &Marked, total: Option<f64>) -> Vec<TestMark<'_>> {
    let scale = total.map_or(1.0, |total| total / marked.total);
    let marks = marked.score.tests.iter().map(|result| TestMark {
        result,
        earned: result.is_decided().then(|| result.earned() * scale),
        possible: result.points * scale,
    });
    marks.collect()
}

/// Lists the marks, as in “marks per test: basic 3/3, restart 0/2”. Returns `None` if there are none.
pub fn describe(marks: &[TestMark<'_>]) -> Option<String> {
    let describe = |mark: &TestMark<'_>| {
        let earned = mark.earned.map_or_else(|| "?".to_owned(), format_points);
        let needs =
            mark.result.blocked_by.as_ref().map(|prerequisite| format!(" (needs {})", prerequisite.name));
        format!("{} {earned}/{}{}", mark.result.name, format_points(mark.possible), needs.unwrap_or_default())
    };
    (!marks.is_empty())
        .then(|| format!("marks per test: {}", marks.iter().map(describe).collect::<Vec<_>>().join(", ")))
}

/// Like [`describe`], for a student. The marks of the tests that students do not have are added up, and those tests are not named.
pub fn describe_for_student(visible: &[TestMark<'_>], hidden: &[TestMark<'_>]) -> Option<String> {
    let earned: Option<f64> = hidden.iter().map(|mark| mark.earned).sum();
    let earned = earned.map_or_else(|| "?".to_owned(), format_points);
    let possible = format_points(hidden.iter().map(|mark| mark.possible).sum());
    let sum = if hidden.is_empty() { String::new() } else { format!(", hidden tests {earned}/{possible}") };
    Some(format!("{}{sum}", describe(visible)?))
}

/// The title of a test's column in a table.
pub fn column_title(name: &str) -> String {
    format!("test: {name}")
}

/// The cell of the test `name`, which is empty if the test has no mark.
pub fn cell(marks: &[TestMark<'_>], name: &str) -> String {
    let mark = marks.iter().find(|mark| mark.result.name == name);
    mark.and_then(|mark| mark.earned).map(format_points).unwrap_or_default()
}

impl TestMark<'_> {
    /// Tells the student how to see the failure, if there is one. A link would hold the whole program.
    pub fn how_to_see_failure(&self) -> Option<String> {
        let name = &self.result.name;
        self.result.failure().map(|_| {
            format!("to see the failure, run the test “{name}” in the window, or `potholes test {name}` in your folder")
        })
    }

    pub fn to_json(&self) -> Value {
        let mut json = json!({
            "name": self.result.name,
            "passed": self.earned.map(|_| self.result.is_passed()),
            "points": self.earned.map(points_json),
            "max_points": points_json(self.possible),
            "why": self.result.message(),
            "link": self.result.failure().and_then(|failure| failure.link.as_ref()).map(|link| format!("#{link}")),
        });
        if let Some(prerequisite) = &self.result.blocked_by {
            json["blocked_by"] = json!(prerequisite.name);
        }
        json
    }
}
