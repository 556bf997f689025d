//! A graded submission, and the one that most resembles it.

use lessons::assignment::format::scheme::format_points;
use lessons::assignment::marking::similarity::SubmissionSimilarity;
use serde_json::Value;

use crate::file_names::parse_moodle_name;
use crate::marking::GradingResult;
use crate::printable::one_line;
use crate::receipt::SubmissionReceipt;

/// The result of grading one submission.
pub struct GradedSubmission {
    pub name: String,
    /// The submission's path or link.
    pub source: String,
    pub result: GradingResult,
    pub(crate) receipt: Option<SubmissionReceipt>,
    /// The names of the students who handed it in, according to Gradescope's export.
    pub(crate) submitters: Option<String>,
    /// Those of the result's remarks that say which of the student's files were graded.
    pub(crate) remarks_on_files: Vec<String>,
    /// Why those may not be the files that the student meant.
    pub(crate) doubt: Option<String>,
}

impl GradedSubmission {
    pub fn new(name: String, source: String, result: GradingResult) -> Self {
        Self {
            name,
            source,
            result,
            receipt: None,
            submitters: None,
            remarks_on_files: Vec::new(),
            doubt: None,
        }
    }

    /// The points earned out of `total`, or `None` if the submission is unreadable or undecided.
    pub fn points(&self, total: f64) -> Option<f64> {
        let marked = self.result.as_ref().ok()?;
        marked.score.grade().done.map(|_| marked.credit() * total)
    }

    /// Whose the submission is, according to its link, its receipt or its folder in a download.
    pub fn student(&self) -> Option<&str> {
        let in_link = self.result.as_ref().ok().and_then(|marked| marked.student.as_deref());
        let in_folder = self.source.split(['/', '\\']).find_map(parse_moodle_name).map(|(name, _)| name);
        let in_receipt = self.receipt.as_ref().map(|receipt| receipt.student_name.as_str());
        in_link.or(in_folder).or(self.submitters.as_deref()).or(in_receipt)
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
    let is_partner =
        |other: &GradedSubmission| other.submitters.is_some() && other.source == all[index].source;
    let others = all.iter().enumerate().rev();
    let others = others.filter(|(at, other)| *at != index && !is_later(other) && !is_partner(other));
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
        format!("{relation} {}{how}", one_line(name))
    }
}

/// Points as a JSON number, which is an integer if they are whole.
pub fn points_json(points: f64) -> Value {
    format_points(points).parse().unwrap_or_default()
}
