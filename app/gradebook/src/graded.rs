//! A graded submission, and the one that most resembles it.

use lessons::assignment::scheme::format_points;
use lessons::assignment::similarity::SubmissionSimilarity;
use serde_json::Value;

use crate::file_names::parse_moodle_name;
use crate::marking::GradingResult;
use crate::receipt::SubmissionReceipt;

/// The result of grading one submission.
pub struct GradedSubmission {
    pub name: String,
    /// The submission's path or link.
    pub source: String,
    pub receipt: Option<SubmissionReceipt>,
    pub result: GradingResult,
}

impl GradedSubmission {
    /// The points earned out of `total`, or `None` if the submission is unreadable or undecided.
    pub fn points(&self, total: f64) -> Option<f64> {
        let marked = self.result.as_ref().ok()?;
        marked.score.grade().done.map(|_| marked.credit() * total)
    }

    /// Whose the submission is, according to its link, its receipt or its folder in a Moodle download.
    pub fn student(&self) -> Option<&str> {
        let in_link = self.result.as_ref().ok().and_then(|marked| marked.student.as_deref());
        let in_folder = self.source.split(['/', '\\']).find_map(parse_moodle_name).map(|(name, _)| name);
        in_link.or(in_folder).or(self.receipt.as_ref().map(|receipt| receipt.student_name.as_str()))
    }
}

/// Another submission that this one resembles.
pub struct SimilarSubmission<'a> {
    pub name: &'a str,
    pub similarity: SubmissionSimilarity,
}

/// Returns the submission that most resembles the one at `index`, or `None` if any resemblance could be chance. A submission that
/// is known to have arrived later cannot be the original. If the order is unknown, each of the two names the other.
pub fn most_similar_submission(index: usize, all: &[GradedSubmission]) -> Option<SimilarSubmission<'_>> {
    let own = all[index].result.as_ref().ok()?;
    let is_later = |other: &GradedSubmission| {
        all[index]
            .receipt
            .as_ref()
            .zip(other.receipt.as_ref())
            .is_some_and(|(own, other)| own.is_before(other))
    };
    let others = all.iter().enumerate().rev().filter(|(at, other)| *at != index && !is_later(other));
    let found = others.filter_map(|(_, other)| {
        let similarity =
            own.fingerprint.similarity_to(&other.result.as_ref().ok()?.fingerprint, all.len())?;
        Some(SimilarSubmission { name: &other.name, similarity })
    });
    found.max_by(|one, other| one.similarity.cmp(&other.similarity))
}

impl SimilarSubmission<'_> {
    pub fn describe(&self) -> String {
        let Self { name, similarity } = self;
        let relation = if similarity.same { "Same run as" } else { "Similar to" };
        let how = if similarity.how.is_empty() { String::new() } else { format!(" ({})", similarity.how) };
        format!("{relation} {}{how}", replace_control_chars(name))
    }
}

/// Points as a JSON number, which is an integer if they are whole.
pub fn points_json(points: f64) -> Value {
    format_points(points).parse().unwrap_or_default()
}

/// Replaces control characters, so that each submission takes exactly one line whatever its name is.
pub fn replace_control_chars(name: &str) -> String {
    name.chars().map(|c| if c.is_control() { '\u{fffd}' } else { c }).collect()
}
