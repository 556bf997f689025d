//! The primary store, which is the source of truth. It updates a document, its version and the change log in one atomic write.

use super::settings::node_id_of;
use super::{Context, DocumentId, Event, Fact, Message, ServiceKind, VersionedRow};
use sim::prelude::*;
use std::sync::Arc;

/// What a node keeps on disk. The primary store uses it for documents and each client's latest write, and the assistant
/// only for `model`.
#[derive(Clone, Debug, Default, Serialize)]
pub struct DurableState {
    /// The position of the latest change in the log.
    last_position: u64,
    /// The latest version of each document. This doubles as the compacted change log.
    latest_row_by_document: SortedMap<DocumentId, VersionedRow>,
    /// For deduplicating retries: the ID of each client's latest write request, and the version that it created, if any.
    last_write_by_client: SortedMap<ActorId, (u64, Option<u64>)>,
    /// The version of the embedding model that the assistant last switched to. It is 0 before any upgrade, which stands
    /// for model 1.
    pub model: u64,
}

/// A disk write of the store or of the assistant.
#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    /// Stores a new version of a document, and the request that created it.
    Change { client: ActorId, number: u64, document: DocumentId, row: VersionedRow },
    /// Records that a delete found nothing, so that a retry gets the same response.
    Nothing { client: ActorId, number: u64 },
    /// Records the embedding model that the assistant has switched to.
    Model(u64),
}

impl DurableState {
    pub fn apply(&mut self, write: &DiskRecord) {
        match write {
            DiskRecord::Change { client, number, document, row } => {
                self.last_position = row.version;
                self.last_write_by_client.insert(*client, (*number, Some(row.version)));
                self.latest_row_by_document.insert(*document, row.clone());
            }
            DiskRecord::Nothing { client, number } => {
                _ = self.last_write_by_client.insert(*client, (*number, None))
            }
            DiskRecord::Model(model) => self.model = *model,
        }
    }

    pub fn last_position(&self) -> u64 {
        self.last_position
    }

    pub fn row_or_default(&self, document: DocumentId) -> VersionedRow {
        self.latest_row_by_document.get(&document).cloned().unwrap_or_default()
    }

    /// Returns the latest version of each document that changed after log position `position`, in log order.
    fn changes_after(&self, position: u64) -> Arc<[(DocumentId, VersionedRow)]> {
        let rows = self.latest_row_by_document.iter().filter(|(_, row)| row.version > position);
        let mut rows: Vec<_> = rows.map(|(document, row)| (*document, row.clone())).collect();
        rows.sort_unstable_by_key(|(_, row)| row.version);
        rows.into()
    }
}

#[derive(Clone, Debug, Serialize)]
pub struct PrimaryStore {
    /// The current state, including writes that are not yet durable.
    working_state: DurableState,
    unsynced_writes: UnsyncedWrites,
}

impl PrimaryStore {
    pub fn start(stored: &DurableState, context: &mut Context<'_>) -> Self {
        context.report_fact(Fact::Starts { kind: ServiceKind::PrimaryStore });
        Self { working_state: stored.clone(), unsynced_writes: UnsyncedWrites::default() }
    }

    pub fn working_state(&self) -> &DurableState {
        &self.working_state
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        let (from, message) = match event {
            Event::Message { from, message } => (from, message),
            Event::Synced(sync) => return self.unsynced_writes.on_synced(sync),
            _ => return,
        };
        let answer = match message {
            Message::Put { number, document, text, gone } => {
                let done = self.working_state.last_write_by_client.get(&from).copied().unwrap_or_default();
                if done.0 > number {
                    return context.rule("write", || {
                        format!("ignores an old request, because {from} has since sent a newer one")
                    });
                }
                let version = if done.0 == number {
                    done.1
                } else if gone && self.working_state.row_or_default(document).is_absent_or_deleted() {
                    self.apply_and_persist(DiskRecord::Nothing { client: from, number }, context);
                    None
                } else {
                    let version = self.working_state.last_position + 1;
                    let row = VersionedRow { version, text, gone };
                    self.commit_change((from, number), document, row, context);
                    Some(version)
                };
                Message::Done { number, version, known: self.working_state.row_or_default(document).version }
            }
            Message::Read { number, document } => {
                Message::Found { number, source: document, row: self.working_state.row_or_default(document) }
            }
            Message::Since { place, asked } => {
                let (state, upto) = (&self.working_state, self.working_state.last_position);
                let is_sent = context.settings().potholes.dual_write && place > 0;
                let rows: Arc<[_]> = if is_sent { [].into() } else { state.changes_after(place) };
                context.rule("poll", || {
                    let changes = pluralize(rows.len() as u64, "change");
                    format!("sends {from} {changes} after position {place}; its log ends at position {upto}")
                });
                Message::Changes { asked, after: place, upto, rows }
            }
            _ => return,
        };
        // Hold the response until the fsync, so that it never reveals state that a crash could lose.
        self.unsynced_writes.send_after_sync(from, answer, context);
    }

    fn apply_and_persist(&mut self, write: DiskRecord, context: &mut Context<'_>) {
        self.working_state.apply(&write);
        self.unsynced_writes.write_and_sync(write, context);
    }

    /// Writes `row` to disk as the latest version of `document`, and records `client`'s request `number` to deduplicate
    /// retries. Under the `dual_write` pothole, it also notifies each derived copy.
    fn commit_change(
        &mut self,
        (client, number): (ActorId, u64),
        document: DocumentId,
        row: VersionedRow,
        context: &mut Context<'_>,
    ) {
        let version = row.version;
        context.report_fact(Fact::Writes { document, text: row.to_string().into(), version });
        self.apply_and_persist(DiskRecord::Change { client, number, document, row: row.clone() }, context);
        let notifies = context.settings().potholes.dual_write;
        context.rule("write", || match notifies {
            true => format!("stores {document} as version {version}, then notifies each derived copy once"),
            false => format!(
                "stores {document} as version {version}, and appends it to the change log in the same write"
            ),
        });
        if notifies {
            for copy in ServiceKind::DERIVED_COPIES.map(node_id_of) {
                let change = Message::Publish { document, row: row.clone() };
                self.unsynced_writes.send_after_sync(copy, change, context);
            }
        }
    }
}

crate::deprecated::aliases!(derived::store);
