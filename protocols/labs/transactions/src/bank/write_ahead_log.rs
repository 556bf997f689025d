//! A node's write-ahead log. Keeps an in-memory copy of everything written and tracks how much of it is
//! durable.

use sim::Context;
use sim::prelude::*;

/// State that is built by applying log records in order. The same type represents the log in memory and on
/// disk.
pub trait Fold: Clone + Serialize {
    /// A log record.
    type Record;

    /// Appends a record and updates the state.
    fn apply(&mut self, record: &Self::Record);

    /// The number of records applied so far.
    fn written(&self) -> u64;
}

/// A node's write-ahead log. It applies each record to an in-memory copy, writes it to disk, and tracks how many records are
/// durable.
#[derive(Clone, Debug, Default, Serialize)]
pub struct WriteAheadLog<L> {
    log: L,
    /// The syncs in progress, each with the number of records that are durable once it completes.
    pending_syncs: VecDeque<(SyncId, u64)>,
    durable_record_count: u64,
}

impl<L: Fold> WriteAheadLog<L> {
    /// Starts from the log recovered from disk, all of which is durable.
    pub fn new(log: &L) -> Self {
        Self { durable_record_count: log.written(), log: log.clone(), pending_syncs: VecDeque::new() }
    }

    /// The whole log, including records that are not yet durable.
    pub fn log(&self) -> &L {
        &self.log
    }

    /// The number of log records that have been synced to disk, and so survive a crash.
    pub fn durable_record_count(&self) -> u64 {
        self.durable_record_count
    }

    /// Returns the latest disk sync if it is still in progress, or `None` if all syncs have completed. Once it completes, every
    /// record added with [`Self::append_and_sync`] is durable.
    pub fn pending_sync(&self) -> Option<SyncId> {
        self.pending_syncs.back().map(|(sync, _)| *sync)
    }

    /// Appends a record without syncing the disk. It becomes durable with the sync of the next [`Self::append_and_sync`].
    pub fn append_unsynced<P: Protocol<Write = L::Record>>(
        &mut self,
        record: L::Record,
        context: &mut Context<'_, P>,
    ) {
        self.log.apply(&record);
        context.write(record);
    }

    /// Appends a record and starts a sync. Returns the sync that makes the record durable.
    pub fn append_and_sync<P>(&mut self, record: L::Record, context: &mut Context<'_, P>) -> SyncId
    where
        P: Protocol<Write = L::Record>,
    {
        self.append_unsynced(record, context);
        let sync = context.sync();
        self.pending_syncs.push_back((sync, self.log.written()));
        sync
    }

    /// Marks the records covered by a completed sync as durable.
    pub fn on_synced(&mut self, sync: SyncId) {
        while let Some((_, upto)) = self.pending_syncs.pop_front_if(|(of, _)| *of <= sync) {
            self.durable_record_count = upto;
        }
    }

    /// Sends a message once every sync started so far has completed, so that it never reveals state that a crash could undo. It
    /// does not wait for records appended since the last sync started.
    pub fn send_when_durable<P: Protocol<Write = L::Record>>(
        &self,
        to: sim::ActorId,
        message: P::Message,
        context: &mut Context<'_, P>,
    ) {
        context.send_when_synced(self.pending_sync(), to, message);
    }
}
