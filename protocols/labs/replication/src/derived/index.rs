//! The search index, which holds a copy of every document. It keeps tombstones so that a late update cannot resurrect a deleted
//! document.

use super::follower::ChangeLogFollower;
use super::{Context, DocumentId, Event, Fact, Message, ServiceKind, Timer, VersionedRow};
use sim::prelude::*;

#[derive(Clone, Debug, Serialize)]
pub struct SearchIndex {
    pub follower: ChangeLogFollower,
    row_by_document: SortedMap<DocumentId, VersionedRow>,
}

impl SearchIndex {
    /// Creates an empty index and starts polling the store. `kind` is the service that owns the index, either the search index or
    /// the AI assistant, and the trace records that this service has started.
    pub fn start(kind: ServiceKind, context: &mut Context<'_>) -> Self {
        Self { follower: ChangeLogFollower::start(kind, context), row_by_document: SortedMap::new() }
    }

    /// Returns the index's version of `document`, or an empty row with version 0 if it has received none.
    pub fn row_or_default(&self, document: DocumentId) -> VersionedRow {
        self.row_by_document.get(&document).cloned().unwrap_or_default()
    }

    /// Returns the ID of every document that the index has received, including deleted ones.
    pub fn document_ids(&self) -> impl Iterator<Item = DocumentId> {
        self.row_by_document.keys().copied()
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Timer(Timer::Poll) => self.follower.poll_store_for_changes(context),
            Event::Message { from, message } => match message {
                Message::Lookup { number, document } if self.follower.admit_read(from, number, context) => {
                    let row = self.row_or_default(document);
                    context.rule("freshness", || match row.version {
                        0 => format!("finds nothing for {from}, because it has never received {document}"),
                        version => {
                            format!("serves {from} its copy of {document}, which is at version {version}")
                        }
                    });
                    context.send(from, Message::Found { number, source: document, row });
                }
                Message::Publish { document, row } => self.apply_change(document, &row, None, context),
                Message::Changes { asked, after, upto, rows }
                    if self.follower.advance_position_unless_gap(asked, after, upto, context) =>
                {
                    let poll = Some((context.monotonic_time().since(asked), after));
                    rows.iter().for_each(|(document, row)| self.apply_change(*document, row, poll, context));
                }
                _ => {}
            },
            _ => {}
        }
    }

    /// Stores `row` if it is newer than the index's version of `document`, because changes can arrive late or twice.
    /// The `last_arrival_wins` pothole stores older rows too. `poll_interval` is the age and log position of the poll that fetched `row`.
    fn apply_change(
        &mut self,
        document: DocumentId,
        row: &VersionedRow,
        poll: Option<(Span, u64)>,
        context: &mut Context<'_>,
    ) {
        let has = self.row_by_document.get(&document).map_or(0, |row| row.version);
        if row.version == has {
            return;
        }
        let text = row.to_string().into();
        let is_ignored = row.version < has && !context.settings().potholes.last_arrival_wins;
        context.rule("apply", || {
            let decision = if is_ignored { "ignores" } else { "applies" };
            let link = if !is_ignored && row.version < has { "although" } else { "because" };
            let version = row.version;
            let origin = poll.filter(|_| !is_ignored && version < has).map_or(String::new(), |(age, position)| {
                let age = age.rounded();
                format!("; this overtaken response answers a poll that it sent {age} ago, from position {position}")
            });
            format!("{decision} version {version} of {document}, {link} its own copy is at version {has}{origin}")
        });
        context.concerns(&document);
        if is_ignored {
            return context.report_fact(Fact::Late { document, text });
        }
        context.report_fact(Fact::Applied { document, text, version: row.version });
        self.row_by_document.insert(document, row.clone());
    }
}
