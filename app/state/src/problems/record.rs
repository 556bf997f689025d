//! The facts about a learner's work that only grow: wrong attempts, hints and passes.
//!
//! Each kind is a set in [`SavedState::progress`]. Tabs merge sets by union, so no copy of the app can take a fact back, and recomputing
//! a result does not count it twice.

use serde::Serialize;

use crate::storage::saved_state::SavedState;

#[derive(Clone, Copy)]
pub enum Fact {
    /// A wrong diagnosis, or a design or a remedy that failed its test.
    Failure,
    Clue,
    /// A stage of the hints about one failing run of a program.
    Hint,
    /// A run that passed one version of the assignment.
    Pass,
}

impl Fact {
    fn key(self, work_name: &str) -> String {
        let kind = match self {
            Self::Failure => "failures",
            Self::Clue => "clues",
            Self::Hint => "hints",
            Self::Pass => "passes",
        };
        format!("{kind} in {work_name}")
    }
}

pub(super) fn digest(value: &impl Serialize) -> String {
    format!("{:x}", sim::trace::digest::hash_of(value))
}

impl SavedState {
    pub(crate) fn record_fact(&mut self, work_name: &str, fact: Fact, subject: &str) {
        self.progress.entry(fact.key(work_name)).or_default().done.insert(digest(&subject));
    }

    pub(crate) fn has_fact(&self, work_name: &str, fact: Fact, subject: &str) -> bool {
        self.progress.get(&fact.key(work_name)).is_some_and(|it| it.done.contains(&digest(&subject)))
    }

    pub fn fact_count(&self, work_name: &str, fact: Fact) -> usize {
        self.progress.get(&fact.key(work_name)).map_or(0, |it| it.done.len())
    }
}
