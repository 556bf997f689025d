//! Writes an assignment into a link. `lessons::assignment::format::link` reads it.

use lessons::Assignment;

use super::percent_encoding::percent_encode;

/// The link parameters that describe an assignment, starting with `&`.
pub fn assignment_link_params(assignment: &Assignment) -> String {
    if !assignment.text.is_empty() {
        return format!(
            "&assignment={}",
            lessons::format::link_encoding::encode_text_for_url(&assignment.text)
        );
    }
    let faults = assignment.faults.map(|faults| format!("&faults={faults}")).unwrap_or_default();
    let goal = assignment.goal.as_ref().map_or("", |goal| goal.text());
    format!("&task={}&goal={}{faults}", percent_encode(&assignment.title), percent_encode(goal))
}
