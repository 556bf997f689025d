//! Group commit: one fsync runs at a time, and all writes made in the meantime share the next one (Ongaro 2014, section 10.2.2).

use super::{Context, DiskWrite, Fact, Message};
use sim::prelude::*;

#[derive(Clone, Debug, Default, Serialize)]
pub struct GroupCommitJournal {
    /// For each write that is not durable yet, the log's length at the time of that write.
    log_length_per_unsynced_write: VecDeque<u64>,
    /// How far the disk has been synced, as (the number of writes synced since startup, the log's length after the last of them).
    synced_writes_and_len: (u64, u64),
    /// The fsync in progress, and the number of writes that it covers.
    sync_in_flight: Option<(SyncId, u64)>,
    /// Outgoing messages that are waiting for an fsync, as (write count, recipient, message). Each is sent once the total number
    /// of durable writes reaches its write count.
    messages_awaiting_sync: VecDeque<(u64, ActorId, Message)>,
}

impl GroupCommitJournal {
    /// Creates the journal for a disk that holds a log of length `log_length`.
    pub fn new(log_length: u64) -> Self {
        Self { synced_writes_and_len: (0, log_length), ..Self::default() }
    }

    /// Returns how many log entries have been synced to disk. The result is valid only for a log that is never truncated.
    pub fn durable_log_length(&self) -> u64 {
        self.synced_writes_and_len.1
    }

    /// Buffers a write, after which the log has length `log_length`. The caller must then call [`GroupCommitJournal::start_sync_if_idle`].
    pub fn write(&mut self, write: DiskWrite, log_length: u64, context: &mut Context<'_>) {
        context.write(write);
        self.log_length_per_unsynced_write.push_back(log_length);
    }

    /// Starts an fsync for the pending writes. If one is already in progress, the next starts when it completes.
    pub fn start_sync_if_idle(&mut self, context: &mut Context<'_>) {
        if self.log_length_per_unsynced_write.is_empty() || self.sync_in_flight.is_some() {
            return;
        }
        let all = self.log_length_per_unsynced_write.len() as u64;
        let count = if context.settings().potholes.no_batching { 1 } else { all };
        if count > 1 {
            context.report_fact(Fact::GroupCommit { writes: count });
        }
        context.rule("fsync", || match count == all {
            true => format!("starts one fsync for {}", sim::kit::pluralize(all, "pending write")),
            false => format!("starts an fsync for only the oldest of {all} pending writes"),
        });
        self.sync_in_flight = Some((context.sync(), count));
    }

    pub fn on_synced(&mut self, sync: SyncId, context: &mut Context<'_>) {
        let Some((_, count)) = self.sync_in_flight.take_if(|(id, _)| *id == sync) else { return };
        for log_length in self.log_length_per_unsynced_write.drain(..count as usize) {
            self.synced_writes_and_len = (self.synced_writes_and_len.0 + 1, log_length);
        }
        let durable = self.synced_writes_and_len.0;
        while let Some((_, to, message)) = self.messages_awaiting_sync.pop_front_if(|held| held.0 <= durable)
        {
            context.send(to, message);
        }
        self.start_sync_if_idle(context);
    }

    /// Sends `message` once all earlier writes are durable, so that it never reveals state that a crash could lose.
    pub fn send_when_durable(&mut self, to: ActorId, message: Message, context: &mut Context<'_>) {
        if self.log_length_per_unsynced_write.is_empty() {
            return context.send(to, message);
        }
        let writes = self.synced_writes_and_len.0 + self.log_length_per_unsynced_write.len() as u64;
        self.messages_awaiting_sync.push_back((writes, to, message));
    }
}
