//! The last line of a collected submission, which says who sent it and when. `serve` writes it, and `grade` uses it to tell the
//! teacher which of several submissions under one name is the latest. Anyone can give any name, so if those submissions differ, none
//! of them counts unless they all earn full marks.

use std::collections::BTreeMap;
use std::fmt;
use std::path::Path;
use std::time::SystemTime;

use lessons::assignment::format::deadline::{Lateness, parse_timestamp};
use lessons::assignment::format::scheme::{Scheme, describe_points, format_points};

use crate::choice::Choice;
use crate::graded::GradedSubmission;

/// Why a student gets no automatic mark.
pub const CONFLICT: &str = "different submissions arrived under this name, and nothing shows who sent them";

/// Who sent a submission and when it arrived. Receipts sort by time of arrival.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SubmissionReceipt {
    /// The time of arrival, such as `2026-03-01 14:05:09 UTC`.
    received_at: String,
    /// The submission's number among those with the same student name, from 1.
    pub submission_number: u32,
    pub student_name: String,
}

impl SubmissionReceipt {
    pub fn new(student_name: &str, submission_number: u32, received_at: SystemTime) -> SubmissionReceipt {
        SubmissionReceipt {
            received_at: server::UtcDateTime::from_system_time(received_at).to_string(),
            submission_number,
            student_name: student_name.to_owned(),
        }
    }

    /// Whether this submission certainly arrived before `other`.
    pub fn is_before(&self, other: &Self) -> bool {
        self.received_at < other.received_at
    }

    pub fn lateness(&self, scheme: &Scheme) -> Lateness {
        lateness_at(parse_timestamp(&self.received_at), scheme)
    }

    /// Reads the receipt at the end of a submission's text.
    pub fn parse(text: &str) -> Option<SubmissionReceipt> {
        let line = text.trim_end().lines().next_back()?;
        // Earlier releases wrote "hand-in".
        let line = line.strip_prefix("submission ").or_else(|| line.strip_prefix("hand-in "))?;
        let (number, rest) = line.split_once(" from ")?;
        let (name, received) = rest.split_once(", received ")?;
        Some(SubmissionReceipt {
            received_at: received.to_owned(),
            submission_number: number.parse().ok()?,
            student_name: name.to_owned(),
        })
    }
}

impl fmt::Display for SubmissionReceipt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "submission {} from {}, received {}",
            self.submission_number, self.student_name, self.received_at
        )
    }
}

/// How late work is that arrived at `time`, in seconds since 1970.
pub fn lateness_at(time: Option<i64>, scheme: &Scheme) -> Lateness {
    time.zip(scheme.due.as_ref()).map_or(Lateness::Unknown, |(time, (_, due))| Lateness::after(time - due))
}

/// Says what one of several submissions under one name earns.
pub fn describe_earnings(file_name: &str, points: Option<f64>) -> String {
    format!("{file_name} earns {}", points.map_or_else(|| "no automatic mark".to_owned(), describe_points))
}

/// Whether it does not matter which of several submissions counts, because all of these `marks` are the `total`.
pub fn are_full_marks(mut marks: impl Iterator<Item = Option<f64>>, total: f64) -> bool {
    marks.all(|points| points.map(format_points) == Some(format_points(total)))
}

/// Withholds the marks of different work under the same name. `graded` has a result for each of `choices`.
pub fn withhold_conflicting_marks(choices: &[Choice], graded: &mut [GradedSubmission], total: f64) {
    let name_of = |graded: &GradedSubmission| Some(graded.receipt.as_ref()?.student_name.to_lowercase());
    let claims = Vec::from_iter(graded.iter().map(|graded| (name_of(graded), graded.points(total))));
    for ((graded, choice), (name, points)) in graded.iter_mut().zip(choices).zip(&claims) {
        let conflicts = |((other_name, other_points), other): (&(Option<String>, Option<f64>), &Choice)| {
            other_name == name
                && !are_full_marks([*points, *other_points].into_iter(), total)
                && !other.upload.has_same_work(&choice.upload)
        };
        if let Ok(marked) = &mut graded.result
            && name.is_some()
            && claims.iter().zip(choices).any(conflicts)
        {
            marked.withhold(format!("{CONFLICT}; {}", describe_earnings("this one", *points)));
        }
    }
}

/// Finds students who submitted more than once, and returns a note for each of their files, keyed by path. The note says which
/// submission is the latest.
pub fn resubmission_notes_by_path<'a>(
    files: impl Iterator<Item = (SubmissionReceipt, &'a str)>,
) -> BTreeMap<&'a str, String> {
    let mut by_name: BTreeMap<String, Vec<(SubmissionReceipt, &str)>> = BTreeMap::new();
    for (receipt, file) in files {
        by_name.entry(receipt.student_name.to_lowercase()).or_default().push((receipt, file));
    }
    let mut remarks = BTreeMap::new();
    for mut group in by_name.into_values() {
        group.sort();
        let count = group.len();
        let [earlier @ .., (last, latest)] = group.as_slice() else { continue };
        let latest_name = Path::new(latest).file_name().unwrap_or_default().to_string_lossy();
        for (SubmissionReceipt { student_name, received_at, .. }, file) in earlier {
            let remark = format!("received {received_at}; {student_name} later submitted {latest_name}");
            remarks.insert(*file, remark);
        }
        if count > 1 {
            let remark = format!(
                "received {}, the latest of {count} submissions from {}",
                last.received_at, last.student_name
            );
            remarks.insert(*latest, remark);
        }
    }
    remarks
}
