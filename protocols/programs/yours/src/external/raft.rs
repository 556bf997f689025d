//! Checks those properties of the Raft paper's figure 3 that span several nodes, from the states that the nodes report.

use super::state::{ReportedState, common_prefix, find_count, find_field, is_same};
use crate::languages::rhai::Value;
use crate::languages::value_conversion::describe_value;
use sim::prelude::{ActorId, Arc, RoleCategory, SortedMap};
use std::collections::BTreeMap;
use std::panic::{RefUnwindSafe, UnwindSafe};

/// The name of a violated property, and what violates it.
type Violation = (&'static str, String);

/// A node's log. The entries up to `snapshot_index` have been compacted.
#[derive(Clone, Debug, Default)]
struct Log {
    entries: Value,
    snapshot_index: u64,
    snapshot_term: Option<u64>,
}

impl Log {
    fn entry(&self, index: u64) -> Option<Entry> {
        let Value::Array(entries) = &self.entries else { return None };
        let fields =
            entries.get(usize::try_from(index.checked_sub(self.snapshot_index + 1)?).ok()?)?.as_map()?;
        let command = find_field(fields, "command").cloned().unwrap_or_default();
        Some(Entry { term: find_count(fields, "term")?, command })
    }

    /// Whether this is a list in which every entry after `index` has a term.
    fn is_readable_after(&self, index: u64) -> bool {
        match &self.entries {
            Value::Array(entries) => {
                let last = self.snapshot_index + entries.len() as u64;
                (index.max(self.snapshot_index) + 1..=last).all(|index| self.entry(index).is_some())
            }
            other => matches!(other, Value::Unit),
        }
    }

    fn entries_after(&self, index: u64) -> impl Iterator<Item = (u64, Entry)> {
        (index.max(self.snapshot_index) + 1..).map_while(|index| Some((index, self.entry(index)?)))
    }
}

#[derive(Clone, Debug)]
struct Entry {
    term: u64,
    command: Value,
}

impl PartialEq for Entry {
    fn eq(&self, other: &Self) -> bool {
        self.term == other.term && is_same(&self.command, &other.command)
    }
}

impl std::fmt::Display for Entry {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match &self.command {
            Value::Unit => write!(f, "an entry of term {}", self.term),
            command => write!(f, "“{}” of term {}", describe_value(command), self.term),
        }
    }
}

/// The first appearance of an entry in any log.
#[derive(Clone, Debug)]
struct Appended {
    entry: Entry,
    node: ActorId,
    previous_term: Option<u64>,
    /// Whether another node has had it too.
    is_replicated: bool,
}

/// The first time that any node's commit index covered an entry.
#[derive(Clone, Debug)]
struct Committed {
    entry: Entry,
    node: ActorId,
    in_term: u64,
}

/// What has been checked of one node, so that the next check looks only at what is new.
#[derive(Clone, Debug, Default)]
struct Checked {
    state: ReportedState,
    log: Log,
    commit_index: u64,
}

#[derive(Clone, Debug, Default)]
pub(super) struct RaftChecker {
    nodes: SortedMap<ActorId, Checked>,
    leaders: BTreeMap<u64, ActorId>,
    /// By index and term.
    appended: BTreeMap<(u64, u64), Appended>,
    committed: BTreeMap<u64, Committed>,
    seen: SeenFields,
}

/// What any node has reported so far. A field with the wrong name or type would otherwise switch its checks off.
#[derive(Clone, Copy, Debug, Default)]
struct SeenFields {
    role: bool,
    term: bool,
    log: bool,
    commit_index: bool,
    unreadable_log: bool,
}

// Rhai's types allow interior mutability, but these values come from JSON and are never changed in place.
impl UnwindSafe for RaftChecker {}
impl RefUnwindSafe for RaftChecker {}

impl RaftChecker {
    /// Says which field the checks need but have not had, if any.
    pub fn missing_input(&self) -> Option<&'static str> {
        let seen = self.seen;
        let problems = [
            (!seen.role, "no state line has a “role” of “leader”, “candidate” or “follower”"),
            (!seen.term, "no state line has an integer “term”"),
            (!seen.log, "no state line has a “log”. Report an empty list if the nodes have none"),
            (seen.unreadable_log, "“log” must be a list of objects that each have an integer “term”"),
            (!seen.commit_index && !self.appended.is_empty(), "no state line has an integer “commit_index”"),
        ];
        problems.into_iter().find_map(|(is_missing, problem)| is_missing.then_some(problem))
    }

    pub fn check(&mut self, node: ActorId, state: &ReportedState) -> Result<(), Violation> {
        let (fields, checked) = (state.fields(), self.nodes.entry(node).or_default());
        if Arc::ptr_eq(checked.state.fields(), fields) {
            return Ok(());
        }
        let count = |names| find_count(fields, names).unwrap_or(0);
        let (term, commit_index) = (count("term|current_term"), count("commit_index"));
        let log = Log {
            entries: find_field(fields, "log").cloned().unwrap_or_default(),
            snapshot_index: count("snapshot_index"),
            snapshot_term: find_count(fields, "snapshot_term").filter(|term| *term > 0),
        };
        let old =
            std::mem::replace(checked, Checked { state: state.clone(), log: log.clone(), commit_index });
        let unchanged = match old.log.snapshot_index == log.snapshot_index {
            true => log.snapshot_index + common_prefix(&old.log.entries, &log.entries) as u64,
            false => 0,
        };

        self.seen.role |= state.role().is_some_and(|role| role != crate::actors::fact::DEFAULT_NODE_ROLE);
        self.seen.term |= find_count(fields, "term|current_term").is_some();
        // Go writes an empty slice as null.
        self.seen.log |= fields.keys().iter().any(|key| key.eq_ignore_ascii_case("log"));
        self.seen.commit_index |= find_count(fields, "commit_index").is_some();
        self.seen.unreadable_log |= !log.is_readable_after(unchanged);

        let settled = unchanged.min(old.commit_index);
        if state.role().is_some_and(|role| role.rank == RoleCategory::Leader) {
            self.check_leader(node, term, &log, settled)?;
        }
        self.check_matching(node, &log, unchanged)?;
        for (index, entry) in log.entries_after(settled).take_while(|(index, _)| *index <= commit_index) {
            let new = || Committed { entry: entry.clone(), node, in_term: term };
            let first = self.committed.entry(index).or_insert_with(new);
            if first.entry != entry {
                let text = format!(
                    "{node}'s commit index covers {entry} at index {index}, where {} had committed {}",
                    first.node, first.entry
                );
                return Err(("State Machine Safety", text));
            }
        }
        match self.committed.get(&log.snapshot_index).zip(log.snapshot_term) {
            Some((first, term)) if first.entry.term != term => Err((
                "State Machine Safety",
                format!(
                    "{node}'s snapshot ends with term {term} at index {}, where {} had committed {}",
                    log.snapshot_index, first.node, first.entry
                ),
            )),
            _ => Ok(()),
        }
    }

    /// Checks a leader whose entries up to the index `settled` are known to be the committed ones.
    fn check_leader(&mut self, node: ActorId, term: u64, log: &Log, settled: u64) -> Result<(), Violation> {
        let first = *self.leaders.entry(term).or_insert(node);
        if first != node {
            return Err(("Election Safety", format!("{first} and {node} were both elected in term {term}")));
        }
        if !matches!(log.entries, Value::Array(_)) {
            // The node does not report its log.
            return Ok(());
        }
        let mut due = self.committed.range(settled.max(log.snapshot_index) + 1..);
        match due.find(|(index, it)| it.in_term < term && log.entry(**index).as_ref() != Some(&it.entry)) {
            Some((index, Committed { entry, node: other, in_term })) => Err((
                "Leader Completeness",
                format!(
                    "{node} leads term {term} without {entry} at index {index}, which {other} committed in term {in_term}"
                ),
            )),
            None => Ok(()),
        }
    }

    /// By induction, logs match if an index and a term always come with the same command and the same previous term.
    fn check_matching(&mut self, node: ActorId, log: &Log, unchanged: u64) -> Result<(), Violation> {
        for (index, entry) in log.entries_after(unchanged) {
            let previous_term = log.entry(index - 1).map(|it| it.term).or(log.snapshot_term);
            let new = || Appended { entry: entry.clone(), node, previous_term, is_replicated: false };
            let first = self.appended.entry((index, entry.term)).or_insert_with(new);
            first.is_replicated |= first.node != node;
            if !first.is_replicated {
                // A leader that lost an unsent entry in a crash may reuse its index without harm.
                *first = new();
            }
            let other = first.node;
            let text = match previous_term.zip(first.previous_term) {
                _ if first.entry != entry => {
                    format!("{node} has {entry} at index {index}, where {other} had {}", first.entry)
                }
                Some((ours, theirs)) if ours != theirs => format!(
                    "{node} has {entry} at index {index} after an entry of term {ours}, but on {other} it followed one of term {theirs}"
                ),
                _ => continue,
            };
            return Err(("Log Matching", text));
        }
        Ok(())
    }
}
