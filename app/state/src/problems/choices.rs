//! The part of a learner's work on an assignment that is saved.

use run::Run;
use serde::{Deserialize, Serialize};

use super::attempt::AttemptChoices;

/// What the learner has typed or chosen. It has its default value until they change something.
#[derive(Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Choices {
    /// The text of the learner's run. A brief or an incident has `attempt` instead.
    pub run: Option<String>,
    pub attempt: AttemptChoices,
    /// The text of the run that passed.
    pub passed: Option<String>,
    pub is_repeat: bool,
    pub answers: Vec<String>,
    pub submitter: String,
}

/// How an open assignment relates to its saved work.
#[derive(Default)]
pub(super) struct WorkTracker {
    /// The saved text that it continues. Any other text under its key is work that it must not overwrite.
    pub base: Option<String>,
    /// The run and the choices when it was opened or last saved.
    pub seen: Option<(Run, Choices)>,
    /// Whether it came with a link, so that nothing about it is saved.
    pub is_linked: bool,
}
