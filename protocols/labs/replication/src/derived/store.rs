//! The primary store, which is the source of truth. It updates a document, its version and the change log in one atomic write.

use super::settings::node_id_of;
use super::{Context, DocumentId, Event, Fact, Message, ServiceKind, VersionedRow};
use sim::prelude::*;

/// A write or deletion request that the store has handled, and its result.
#[derive(Clone, Copy, Debug, Default, Serialize)]
struct HandledWrite {
    request_id: u64,
    /// The document version that the request created, or `None` if there was nothing to delete.
    created_version: Option<u64>,
}

/// What a node keeps on disk. The primary store keeps its documents and each client's latest write here. The AI
/// assistant keeps only the version number of its embedding model, which turns text into search vectors.
#[derive(Clone, Debug, Default, Serialize)]
pub struct DurableState {
    /// The change log position of the store's latest write or deletion. Positions count from 1, so 0 means none yet.
    last_position: u64,
    /// The latest version of each document. A version number is also a change log position, so this map serves as the
    /// change log, without the entries that later writes replaced.
    latest_row_by_document: SortedMap<DocumentId, VersionedRow>,
    /// Each client's latest write request, so that the store does not apply a retry twice.
    last_write_by_client: SortedMap<ActorId, HandledWrite>,
    /// The version of the embedding model (the function that turns text into search vectors) that the AI assistant resumes with
    /// after a restart. 0 means that no upgrade has finished yet, so the assistant uses the initial version, 1.
    pub model: u64,
}

/// A record that a node writes to its disk. The primary store records the result of each write or deletion, and the AI assistant
/// records each finished upgrade of its embedding model.
#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    /// Stores `row` as the latest version of `document`. `client` and its request ID `number` are stored with it, so
    /// that a retry is not applied twice.
    Change { client: ActorId, number: u64, document: DocumentId, row: VersionedRow },
    /// Records that `client`'s request with the ID `number` tried to delete a document that did not exist, so that a
    /// retry gets the same response.
    Nothing { client: ActorId, number: u64 },
    /// Records that the AI assistant now computes search vectors with this version of its embedding model, so that a
    /// restart does not undo the upgrade.
    Model(u64),
}

impl DurableState {
    pub fn apply(&mut self, write: &DiskRecord) {
        match write {
            DiskRecord::Change { client, number, document, row } => {
                self.last_position = row.version;
                let handled = HandledWrite { request_id: *number, created_version: Some(row.version) };
                self.last_write_by_client.insert(*client, handled);
                self.latest_row_by_document.insert(*document, row.clone());
            }
            DiskRecord::Nothing { client, number } => {
                let handled = HandledWrite { request_id: *number, created_version: None };
                self.last_write_by_client.insert(*client, handled);
            }
            DiskRecord::Model(model) => self.model = *model,
        }
    }

    pub fn last_position(&self) -> u64 {
        self.last_position
    }

    /// Returns the latest version of `document`, or an empty row with version 0 if it was never written.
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

    /// Describes the response to a poll from `copy`, which is behind at `position`, under the injected bug `dual_write`.
    fn describe_dual_write_poll(&self, copy: ActorId, position: u64) -> String {
        let (changes, end) = (self.changes_after(position), self.last_position);
        let changes = changes.iter().map(|(document, row)| format!("version {} of {document}", row.version));
        let changes = join_as_prose_list(changes);
        match position {
            0 => format!("sends {copy} {changes} as its initial load, which takes it past position 0"),
            _ => format!(
                "tells {copy} to advance from position {position} to {end}, without sending {changes}"
            ),
        }
    }
}

#[derive(Clone, Debug, Serialize)]
pub struct PrimaryStore {
    /// The current state, including writes that are not yet durable.
    in_memory_state: DurableState,
    unsynced_writes: UnsyncedWrites,
}

impl PrimaryStore {
    pub fn start(stored: &DurableState, context: &mut Context<'_>) -> Self {
        context.report_fact(Fact::Starts { kind: ServiceKind::PrimaryStore });
        Self { in_memory_state: stored.clone(), unsynced_writes: UnsyncedWrites::default() }
    }

    /// Returns the store's in-memory state, including writes that a crash could still lose.
    pub fn in_memory_state(&self) -> &DurableState {
        &self.in_memory_state
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        let (from, message) = match event {
            Event::Message { from, message } => (from, message),
            Event::Synced(sync) => return self.unsynced_writes.on_synced(sync),
            _ => return,
        };
        let response = match message {
            Message::Put { number, document, text, gone } => {
                let last = self.in_memory_state.last_write_by_client.get(&from).copied().unwrap_or_default();
                if last.request_id > number {
                    return context.rule("write", || {
                        format!("ignores an old request, because {from} has since sent a newer one")
                    });
                }
                let version = if last.request_id == number {
                    last.created_version
                } else if gone && self.in_memory_state.row_or_default(document).is_absent_or_deleted() {
                    self.apply_and_persist(DiskRecord::Nothing { client: from, number }, context);
                    None
                } else {
                    let version = self.in_memory_state.last_position + 1;
                    let row = VersionedRow { version, text, gone };
                    self.commit_change((from, number), document, row, context);
                    Some(version)
                };
                let known = self.in_memory_state.row_or_default(document).version;
                Message::Ack { number, version, known }
            }
            Message::Read { number, document } => {
                let row = self.in_memory_state.row_or_default(document);
                Message::Found { number, source: document, row }
            }
            Message::Poll { place, asked } => {
                let (state, upto) = (&self.in_memory_state, self.in_memory_state.last_position);
                let skips_log = context.settings().potholes.dual_write && place > 0;
                let rows: Arc<[_]> = if skips_log { [].into() } else { state.changes_after(place) };
                let is_dual_write = context.settings().potholes.dual_write;
                context.rule("poll", || {
                    if is_dual_write && place < upto {
                        return state.describe_dual_write_poll(from, place);
                    }
                    let changes = pluralize(rows.len() as u64, "change");
                    format!("sends {from} {changes} after position {place}; its log ends at position {upto}")
                });
                Message::Changes { asked, after: place, upto, rows }
            }
            _ => return,
        };
        // Hold the response until the fsync, so that it never reveals state that a crash could lose.
        self.unsynced_writes.send_after_sync(from, response, context);
    }

    fn apply_and_persist(&mut self, write: DiskRecord, context: &mut Context<'_>) {
        self.in_memory_state.apply(&write);
        self.unsynced_writes.write_and_sync(write, context);
    }

    /// Writes `row` to disk as the latest version of `document`, along with `client`'s request ID, so that a retry is
    /// not applied twice. With the injected bug `dual_write`, it also notifies each derived copy.
    fn commit_change(
        &mut self,
        (client, request_id): (ActorId, u64),
        document: DocumentId,
        row: VersionedRow,
        context: &mut Context<'_>,
    ) {
        let version = row.version;
        context.report_fact(Fact::Writes { document, text: row.to_string().into(), version });
        let record = DiskRecord::Change { client, number: request_id, document, row: row.clone() };
        self.apply_and_persist(record, context);
        let notifies = context.settings().potholes.dual_write;
        context.rule("write", || match notifies {
            true => format!("stores {document} as version {version}, then notifies each derived copy once"),
            false => format!(
                "stores {document} as version {version}, and appends it to the change log in the same write"
            ),
        });
        context.concerns(&document);
        if notifies {
            for copy in ServiceKind::DERIVED_COPIES.map(node_id_of) {
                let change = Message::Publish { document, row: row.clone() };
                self.unsynced_writes.send_after_sync(copy, change, context);
            }
        }
    }
}
