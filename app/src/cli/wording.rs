//! Phrases that several commands share.

use std::path::Path;

use ::run::report::OperationCounts;
use ::run::verdict::guarantees;
use actions::number_format::format_number;
use serde_json::Value;
use sim::Lab;
use sim::kit::{capitalized, join_as_prose_list, plural_form, pluralize};

/// The verdict that the command line prints when every guarantee that is expected to hold does hold.
pub(super) const NO_VIOLATION_MESSAGE: &str = "No guarantee is violated.";

/// The verdict when the guarantees with these titles could not be decided.
pub(super) fn format_inconclusive_verdict(guarantee_titles: &[String]) -> String {
    let subject = if guarantee_titles.len() > 2 {
        pluralize(guarantee_titles.len() as u64, "guarantee")
    } else {
        join_as_prose_list(guarantee_titles)
    };
    format!("Undecided: the checker could not decide {subject}.")
}

/// Adds a guarantee's `title` and `alias` (always null) to a JSON object, whose `sentence` may describe a violation.
pub(super) fn add_guarantee_title_to_json(object: &mut Value, lab: &dyn Lab, guarantee_id: &str) {
    let title =
        guarantees::describe_violated(lab, guarantee_id, object["sentence"].as_str().unwrap_or_default())
            .title;
    object["title"] = title.into();
    object["alias"] = Value::Null;
}

/// Formats the number of operations or transactions with each outcome, such as `Operations: 8 succeeded, 1 failed`. `noun` is the
/// singular name of what was counted. Outcomes with a count of zero are omitted.
pub(super) fn format_outcome_counts(noun: &str, [ok, failed, unknown, in_progress]: [u64; 4]) -> String {
    let parts = [
        (ok, "succeeded"),
        (failed, "failed"),
        (unknown, "with an unknown outcome"),
        (in_progress, "still in progress"),
    ];
    let parts: Vec<String> = parts
        .iter()
        .filter(|(count, _)| *count > 0)
        .map(|(count, outcome)| format!("{count} {outcome}"))
        .collect();
    let counts = if parts.is_empty() { "none".to_owned() } else { parts.join(", ") };
    format!("{}: {counts}", capitalized(&plural_form(noun)))
}

/// Formats a metric's value with [`format_number`], or as a dash if it is not finite.
pub(super) fn format_metric_value(value: f64) -> String {
    if value.is_finite() { format_number(value) } else { "–".to_owned() }
}

/// Returns a footnote that says how many operations never got a response, which distorts the latency metrics.
/// Returns `None` if this affects none of the lab's metrics.
pub(super) fn unanswered_operations_footnote(lab: &dyn Lab, operations: &OperationCounts) -> Option<String> {
    lab.measures().iter().any(|measure| operations.unanswered_requests_caveat(measure.id).is_some()).then(
        || {
            format!(
                "  {} never received a response. Read the latencies with that in mind.",
                pluralize(operations.unanswered, "operation")
            )
        },
    )
}

/// A path as an argument of a command that the user can paste.
pub(super) fn shell_quoted(path: &Path) -> String {
    text::escape::shell_word(&path.to_string_lossy())
}
