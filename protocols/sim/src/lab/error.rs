//! An error in code that belongs to a lab or an assignment, not to the learner.

/// An error in a workload's checker or clients, or in a file that an assignment supplies. It stops the run, which then has no verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LabError {
    /// The supplied file, or `None` for the workload.
    pub file: Option<String>,
    /// The line in that text, from 1.
    pub line: u32,
    /// What went wrong, where, and who can correct it. It has no initial capital and no final full stop.
    pub description: String,
    /// False if a malformed response or log line from the nodes' program could also explain the error.
    pub is_certain: bool,
}

impl LabError {
    /// The description as complete sentences.
    pub fn sentence(&self) -> String {
        crate::kit::capitalized(&self.description) + "."
    }
}

impl From<&LabError> for crate::lab::every_order::Refusal {
    fn from(error: &LabError) -> Self {
        Self::new(error.sentence())
    }
}
