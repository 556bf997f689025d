//! Reconstructs the servers' earlier logs from the facts that they recently reported.
//!
//! By Log Matching, a log's last entry determines all the others. It is therefore enough to know where each log ended, and after
//! which entry each term began.

use super::ServerLog;
use crate::raft::{EntryId, Fact, LogIndex};
use crate::store::Operation;
use crate::whiteboard_helpers::MAX_FACTS_SCANNED_PER_DIAGRAM;
use sim::EventId;
use sim::prelude::drawing::*;

/// How many of the clients' requests are searched for the one that an entry holds.
const MAX_REQUESTS_SCANNED: usize = 200;

#[derive(Clone, Copy)]
pub(super) struct Record<'a> {
    pub at: Time,
    pub server: ActorId,
    pub event: EventId,
    pub fact: &'a Fact,
}

/// The entries up to index `end` of the log whose last entry is `last`.
#[derive(Clone, Copy)]
pub(super) struct Prefix {
    pub last: EntryId,
    pub end: LogIndex,
}

impl Prefix {
    fn whole(last: EntryId) -> Self {
        Self { last, end: last.index }
    }
}

/// A change to a server's log.
pub(super) struct Change<'a> {
    pub record: Record<'a>,
    pub before: Prefix,
    pub after: Prefix,
}

impl Change<'_> {
    /// Whether the server truncated its log, or lost its end in a crash.
    pub fn is_deletion(&self) -> bool {
        self.after.end < self.before.end
    }
}

pub(super) struct History<'a> {
    pub past: &'a TraceSoFar<'a>,
    pub servers: &'a [ServerLog<'a>],
    /// The recent facts, oldest first.
    pub records: Vec<Record<'a>>,
    /// The facts that announce a leader.
    pub wins: Vec<Record<'a>>,
    pub changes: Vec<Change<'a>>,
    /// What leaders have committed, and in which event.
    commits: Vec<(EventId, Prefix)>,
}

impl<'a> History<'a> {
    pub fn new(past: &'a TraceSoFar<'a>, servers: &'a [ServerLog<'a>]) -> Self {
        let facts = past.facts_with_events((Time::ZERO, past.now()));
        let newest = facts.rev().take(MAX_FACTS_SCANNED_PER_DIAGRAM);
        let mut records =
            Vec::from_iter(newest.map(|(at, server, event, fact)| Record { at, server, event, fact }));
        records.reverse();

        let mut wins = Vec::new();
        let mut changes: Vec<Change<'a>> = Vec::new();
        let mut commits = Vec::new();
        let mut logs: SortedMap<ActorId, Prefix> = SortedMap::new();
        for &record in &records {
            let known = logs.get(&record.server).copied();
            let (before, after) = match *record.fact {
                Fact::Appended { from, last, .. } => {
                    (Prefix { last, end: from.previous() }, Prefix::whole(last))
                }
                Fact::Truncated { from, last, .. } => {
                    (Prefix::whole(last), Prefix { last, end: from.index.previous() })
                }
                Fact::Recovered { last, .. } => (known.unwrap_or(Prefix::whole(last)), Prefix::whole(last)),
                Fact::Installed { last, .. } => match known {
                    Some(log) if log.end < last.index => (log, Prefix::whole(last)),
                    _ => continue,
                },
                Fact::Leader { .. } => {
                    wins.push(record);
                    continue;
                }
                Fact::Committed { index, counted: true, .. } => {
                    commits.extend(known.map(|log| (record.event, Prefix { end: index, ..log })));
                    continue;
                }
                _ => continue,
            };
            logs.insert(record.server, after);
            changes.push(Change { record, before, after });
        }

        Self { past, servers, records, wins, changes, commits }
    }

    /// A server's log just before `event`.
    pub fn log_before(&self, server: &ServerLog<'_>, event: EventId) -> Prefix {
        let mut later = self.changes.iter().filter(|change| change.record.event >= event);
        let next = later.find(|change| change.record.server == server.id);
        next.map_or(Prefix::whole(server.log.last_entry_id()), |change| change.before)
    }

    /// The entry at `index` of an earlier log. Returns `None` if there was none, or if the facts about it are too old.
    pub fn entry_at(&self, log: Prefix, index: LogIndex) -> Option<EntryId> {
        let mut last = (index <= log.end).then_some(log.last)?;
        while index < last.index {
            let mut holders = self.servers.iter().filter(|server| server.log.contains(last));
            if let Some(id) = holders.find_map(|server| server.log.id_at(index)) {
                return Some(id);
            }

            let inherited = self.inherited_entry(last)?;
            last = if index > inherited.index { EntryId { index, ..last } } else { inherited };
        }
        Some(last).filter(|last| last.index == index)
    }

    /// The last entry with which the leader that created `id` was elected.
    fn inherited_entry(&self, id: EntryId) -> Option<EntryId> {
        self.wins.iter().find_map(|record| match *record.fact {
            Fact::Leader { term, last } if term == id.term && last.index < id.index => Some(last),
            _ => None,
        })
    }

    /// The event in which a leader appended the entry to its own log.
    fn creation(&self, id: EntryId) -> Option<EventId> {
        let first =
            self.changes.iter().find(|change| change.after.last == id && change.before.end < id.index)?;
        Some(first.record.event)
    }

    /// Whether any leader had committed the entry before `event`, whatever the servers knew of it.
    pub fn is_committed(&self, id: EntryId, event: EventId) -> bool {
        let mut earlier = self.commits.iter().rev().filter(|(at, _)| *at < event);
        if earlier.any(|(_, log)| self.entry_at(*log, id.index) == Some(id)) {
            return true;
        }

        // The commit may be older than the facts.
        self.servers.iter().any(|server| server.commit_index >= id.index && server.log.contains(id))
            && (event >= self.past.next_event_id() || self.creation(id).is_none())
    }

    /// What an entry holds, even if every server has deleted it.
    pub fn label(&self, id: EntryId) -> String {
        let mut holders = self.servers.iter().filter(|server| server.log.contains(id));
        if let Some(entry) = holders.find_map(|server| server.log.get(id.index)) {
            return super::logs::entry_text(&entry.payload);
        }
        if self.inherited_entry(id).is_some_and(|last| last.index.next() == id.index) {
            return "no-op".to_owned();
        }
        self.written_value(id).unwrap_or_else(|| "entry".to_owned())
    }

    /// The value in the client's request for which a leader created the entry.
    fn written_value(&self, id: EntryId) -> Option<String> {
        let message = self.past.message(self.past.message_handled_in(self.creation(id)?)?)?;
        let requests = &self.past.trace().timeline.operations;
        let earlier = &requests[..requests.partition_point(|request| request.invoked_by <= message.sent_by)];
        let mut recent = earlier.iter().rev().take(MAX_REQUESTS_SCANNED);
        let request = recent.find(|request| request.client == message.from)?;

        let key = Arc::clone(&request.key);
        let operation = match &request.input[..] {
            [Value::Text(value)] => Operation::Put { key, value: value.trim_start().into() },
            [Value::Text(from), Value::Text(to)] => {
                Operation::Cas { key, from: Some(Arc::clone(from)), to: Arc::clone(to) }
            }
            _ => return None,
        };
        Some(operation.short_label())
    }
}
