//! The facts about a learner's work that only grow: wrong attempts, hints and passes.
//!
//! Each kind is a set in [`SavedState::progress`]. Tabs merge sets by union, so no copy of the app can take a fact back, and recomputing
//! a result does not count it twice.

use serde::Serialize;

use super::assignment::ActiveAssignment;
use crate::state::storage::saved_state::SavedState;

#[derive(Clone, Copy)]
pub(crate) enum Fact {
    /// A wrong diagnosis, or a design or a remedy that failed its test.
    Failure,
    Clue,
    /// A stage of the hints about one failing run of a program.
    Hint,
    /// A run that passed one version of the assignment.
    Pass,
}

impl Fact {
    fn key(self, open: &ActiveAssignment) -> String {
        let kind = match self {
            Self::Failure => "failures",
            Self::Clue => "clues",
            Self::Hint => "hints",
            Self::Pass => "passes",
        };
        format!("{kind} in {}", open.work_name())
    }
}

pub(super) fn digest(value: &impl Serialize) -> String {
    format!("{:x}", sim::digest::hash_of(value))
}

impl SavedState {
    pub(in crate::state) fn record_fact(&mut self, open: &ActiveAssignment, fact: Fact, subject: &str) {
        self.progress.entry(fact.key(open)).or_default().done.insert(digest(&subject));
    }

    pub(in crate::state) fn has_fact(&self, open: &ActiveAssignment, fact: Fact, subject: &str) -> bool {
        self.progress.get(&fact.key(open)).is_some_and(|it| it.done.contains(&digest(&subject)))
    }

    pub(crate) fn fact_count(&self, open: &ActiveAssignment, fact: Fact) -> usize {
        self.progress.get(&fact.key(open)).map_or(0, |it| it.done.len())
    }
}
