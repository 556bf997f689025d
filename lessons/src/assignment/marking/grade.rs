//! The grade of a submitted run.

use serde::{Deserialize, Serialize};

/// The result of grading a submission.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grade {
    /// The verdict: `Some(true)` if the submission passes and `Some(false)` if it fails. `None` if grading has no verdict yet, or
    /// if a requirement could not be decided; [`Self::why`] then says which.
    pub done: Option<bool>,
    /// The unmet requirements and broken rules, one sentence each.
    pub why: Vec<String>,
    /// The number of faults that the student injected.
    pub faults: u32,
    /// The number of commands that the student added to the starting run.
    pub commands: usize,
    /// Notes on parts of the submission that were ignored, one sentence each.
    pub remarks: Vec<String>,
}
