//! Misbehaviour of a program that is detected outside the history checker, with its node, output line and time.

use serde::Serialize;

/// One instance of misbehaviour by a program.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct MisbehaviourFinding {
    /// The category, such as `noise` (invalid output), `exit`, `hang`, `flood`, `answer` (an incorrect response),
    /// `violation` (of a named guarantee) or `unavailable`.
    pub kind: &'static str,
    /// The responsible node, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// When the misbehaviour first occurred, in seconds since the start of the run.
    pub at: f64,
    /// What happened, in a sentence.
    pub sentence: String,
    /// Evidence to quote in the report, such as the program's offending line of output or its last lines on standard error.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub line: Option<String>,
    /// The number of occurrences.
    pub times: u64,
}

/// The maximum number of distinct findings in a [`FindingList`]. Any further ones are dropped.
const MAX_FINDINGS: usize = 50;

/// A list of findings in which repeats with the same kind, node and sentence are merged into one entry with a count.
#[derive(Default)]
pub(crate) struct FindingList(pub Vec<MisbehaviourFinding>);

impl FindingList {
    /// Adds a finding. If one with the same kind, node and sentence is already listed, this increments that one's `times`
    /// instead.
    pub(crate) fn add(&mut self, finding: MisbehaviourFinding) {
        let known = self.0.iter().position(|other| {
            (other.kind, &other.node, &other.sentence) == (finding.kind, &finding.node, &finding.sentence)
        });
        match known {
            Some(known) => self.0[known].times += 1,
            // Drop findings beyond the limit.
            None if self.0.len() < MAX_FINDINGS => self.0.push(finding),
            None => {}
        }
    }
}
