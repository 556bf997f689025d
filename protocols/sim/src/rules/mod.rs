//! Rule cards, and the record of which rules fired.
//!
//! A lab's `card.md` states its protocol in the manner of figure 2 of the Raft paper. The protocol's code calls
//! [`Context::rule`](crate::Context::rule) where it carries out one of those rules. Firings are collected only while a stretch
//! of a run is replayed for reading, so they are part of neither the state nor the trace hash.
//!
//! ````markdown
//! # raft
//! Source: Ongaro and Ousterhout 2014, figure 2
//!
//! ## Roles
//! - Follower: responds to leaders and candidates.
//!
//! ## State
//! - Server, durable: `votedFor`, the candidate that received this server's vote in the current term.
//! - Leader: `nextIndex`, the next log entry to send to each follower.
//!
//! ## Rules
//! ### vote: Follower receives RequestVote
//! Section: §5.2
//! Example: nodes=3; 1s crash @leader
//! ```
//! if votedFor is empty and the candidate's log is up to date:
//!   votedFor = candidate
//!   fsync, then grant the vote
//! ! vote_before_fsync: grant the vote without waiting for fsync
//! ```
//!
//! ## Potholes
//! - vote_before_fsync (a vote reaches the disk before it is sent): A follower grants its vote before it is durable. If it crashes in between, it can vote again in the same term, so two candidates can each win a majority.
//!
//! ## Differences
//! - Entries are never larger than one message.
//! ````
//!
//! The first line is the lab's ID. In a rule's pseudocode, a line `! POTHOLE: text` replaces the line above it while that
//! pothole is enabled, or removes that line if there is no text, and `+ POTHOLE: text` adds a line. `Section` and `Example` are
//! optional. An example lists settings and timed commands under which a rare rule fires. `Potholes` is optional
//! too. It says what each pothole does wrong and how that does harm, for the stories of the failures that it causes.
//! The optional words in brackets name the safeguard that the pothole removes, for “What saved it”.
//! A setting that weakens a guarantee can have an entry there too, headed `ID=VALUE`. The `Tell` and `Blame` lines of older cards
//! are ignored.

mod parse;
mod source;

pub use derive::lab_sources;
pub use parse::ParseCardError;
pub use source::{LabSource, SourceFile};

use crate::ids::{ActorId, EventId};
use crate::time::Time;
use std::panic::Location;

/// Includes a lab's card, given its path from the calling file. The web app fetches cards on demand, so there it is empty.
#[macro_export]
macro_rules! card {
    ($path:literal) => {
        if cfg!(target_arch = "wasm32") { "" } else { include_str!($path) }
    };
}

/// A record that an actor applied one of the protocol's rules during an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleFiring {
    /// The event during which the rule fired.
    pub event: EventId,
    /// The virtual time at which the rule fired.
    pub at: Time,
    /// The node or client that applied the rule.
    pub actor: ActorId,
    /// The [`Rule::id`] of the rule that fired.
    pub rule_id: &'static str,
    /// What the actor decided, with the values that it compared.
    pub explanation: String,
    /// Where the rule is in the source code.
    pub source_location: &'static Location<'static>,
    /// The 1-based numbers of the lines that ran, in ascending order, if the rule called a user-written program. Otherwise empty.
    pub executed_program_line_numbers: Vec<u32>,
    /// What the decision was about, if the lab says so with [`Context::concerns`](crate::Context::concerns).
    pub subjects: Vec<crate::trace::subject::Subject>,
}

/// A lab's rule card: a summary of its protocol's roles, state and rules, like figure 2 of the Raft paper.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RuleCard {
    /// The lab's ID.
    pub lab_id: String,
    /// The paper or manual that the rules come from. Each [`Rule::citation_section`] names a section of it.
    pub cited_document: String,
    /// Each role's name and what it does.
    pub roles: Vec<(String, String)>,
    /// The state that each role keeps.
    pub state_variables: Vec<StateVariable>,
    /// The protocol's rules, each an event handler in pseudocode.
    pub rules: Vec<Rule>,
    /// How the lab differs from the real system, one difference each.
    pub differences_from_real_system: Vec<String>,
    potholes: Vec<PotholeEntry>,
}

/// An entry under the heading “Potholes”.
#[derive(Clone, Debug, PartialEq, Eq)]
struct PotholeEntry {
    id: String,
    /// Empty if the card names none.
    safeguard: String,
    explanation: String,
}

impl RuleCard {
    /// The rule with this ID.
    pub fn rule(&self, id: &str) -> Option<&Rule> {
        self.rules.iter().find(|rule| rule.id == id)
    }

    /// What the pothole with this ID does wrong, and how that does harm.
    pub fn pothole_explanation(&self, id: &str) -> Option<&str> {
        self.potholes.iter().find(|entry| entry.id == id).map(|entry| entry.explanation.as_str())
    }

    /// The correct behaviour that the pothole with this ID removes, such as "a write waits for a majority".
    pub fn safeguard(&self, id: &str) -> Option<&str> {
        let entry = self.potholes.iter().find(|entry| entry.id == id && !entry.safeguard.is_empty())?;
        Some(&entry.safeguard)
    }
}

/// A variable in the protocol's state, such as Raft's `votedFor`, as listed in the lab's summary of the protocol (its
/// [`RuleCard`]).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateVariable {
    /// The role that holds this variable.
    pub owner_role: String,
    /// Whether the variable is stored on disk and survives a crash.
    pub is_durable: bool,
    /// The variable's name, in backticks, and its meaning.
    pub description: String,
}

/// One rule of a protocol: an event handler, written as pseudocode.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rule {
    /// The rule's ID, which the protocol's code passes to [`Context::rule`](crate::Context::rule).
    pub id: String,
    /// The role that applies the rule and the event that triggers it, such as `Follower receives RequestVote`.
    pub title: String,
    /// The section of the cited paper or manual that states the rule. Empty if there is none.
    pub citation_section: String,
    /// The settings and timed commands of an example run in which the rule fires, such as `nodes=3` and `1s crash @leader`. Empty
    /// if the rule fires in ordinary runs.
    pub example_setup: Vec<String>,
    /// The lines of the rule's pseudocode, in order.
    pub pseudocode_lines: Vec<PseudocodeLine>,
}

impl Rule {
    /// Whether the pothole (planted bug) with this ID changes any line of the rule's pseudocode.
    pub fn is_changed_by_pothole(&self, pothole: &str) -> bool {
        self.pseudocode_lines
            .iter()
            .flat_map(|line| &line.buggy_variants)
            .any(|change| change.pothole_id == pothole)
    }
}

/// A line of pseudocode.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PseudocodeLine {
    /// The correct line, with its indentation. Empty if the line exists only while a pothole (planted bug) is enabled.
    pub text: String,
    /// The buggy versions of this line, one for each pothole (planted bug) that changes it.
    pub buggy_variants: Vec<BuggyLineVariant>,
}

/// The change that a pothole (a planted bug) makes to a line of pseudocode.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BuggyLineVariant {
    /// The ID of the pothole (planted bug) that makes this change.
    pub pothole_id: String,
    /// The line as it reads while the pothole (planted bug) is enabled. It has the indentation of the correct line that it
    /// replaces or follows. Empty if the pothole removes the line.
    pub buggy_line: String,
}
