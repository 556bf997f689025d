//! Reads the assignment that a link contains.

use crate::LessonFileError;
use crate::assignment::Assignment;
use crate::format::link_encoding::{decode_text_from_url, percent_decode};

#[derive(Debug, thiserror::Error)]
pub enum LinkError {
    #[error("Could not read the assignment in this link: {0}")]
    Damaged(String),
    #[error("Could not read the assignment in this link: {0}")]
    Invalid(LessonFileError),
    #[error("Could not read the goal in this link: {0}")]
    InvalidGoal(String),
}

/// The last value of the parameter `name`.
fn parameter(link: &str, name: &str) -> Option<String> {
    let mut all =
        run::format::link::url_payload(link).split('&').map(|it| it.split_once('=').unwrap_or((it, "")));
    all.rfind(|(key, _)| *key == name).map(|(_, value)| percent_decode(value))
}

/// The assignment file next to the page that the link names, if any.
pub fn file_name(link: &str) -> Option<String> {
    parameter(link, "assignment").filter(|name| name.ends_with(".md"))
}

/// The text of the assignment in the link, if it has one that is intact.
pub fn text(link: &str) -> Option<String> {
    decode_text_from_url(&parameter(link, "assignment")?).ok()
}

/// Reads `assignment=`, or the older format's `task=`, `goal=` and `faults=`.
pub fn read(link: &str) -> Result<Option<Assignment>, LinkError> {
    if let Some(goal) = parameter(link, "goal") {
        let task = parameter(link, "task").unwrap_or_default();
        let faults = parameter(link, "faults").and_then(|number| number.parse().ok());
        let run = run::Run::from_link(link, catalog::labs()).ok().map(|opened| opened.run);
        let assignment = Assignment::from_legacy_link_fields(&task, &goal, faults, run.as_ref());
        return assignment.map(Some).map_err(LinkError::InvalidGoal);
    }
    let Some(packed) = parameter(link, "assignment").filter(|_| file_name(link).is_none()) else {
        return Ok(None);
    };
    let text = decode_text_from_url(&packed).map_err(LinkError::Damaged)?;
    Assignment::parse("assignment.md", &text).map(Some).map_err(LinkError::Invalid)
}
