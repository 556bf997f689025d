//! Durable state: for each range that a node stores, its log and the highest epoch that it has accepted.

use super::RangeId;
use crate::chain::write_log::{LogEntry, WriteLog};
use sim::prelude::*;

/// One change to a node's durable state, as it is written to disk.
#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    Log(RangeId, RangeDiskRecord),
    /// Lists the key of an EU-only row in this node's copy of the row directory, the global metadata that lists each row's
    /// region. Only the injected bug `keys_in_global_metadata` writes this.
    Lists(Arc<str>),
}

/// One change to the log or the epochs that a node persists for a range (a set of rows with its own leader).
#[derive(Clone, Debug, Serialize)]
pub enum RangeDiskRecord {
    /// Records this epoch (leadership term) as the highest that the replica has accepted, so that it rejects leaders of
    /// earlier epochs even after a restart.
    Promise(u64),
    /// Appends these entries to the log.
    Take(Arc<[LogEntry]>),
    /// Records that the replica's log is a prefix of the leader's log in the current epoch (leadership term). Voters report the
    /// latest epoch in which this held, so that a new leader can adopt the most recent log.
    LogMatchesLeader,
    /// Replaces the log with a snapshot from another replica.
    Copy(Arc<WriteLog>),
    /// Compacts the log: applies the committed entries up to this position to a key-value snapshot and drops them. The most
    /// recent entries stay in the log.
    Fold(u64),
}

/// What a node persists for one range of rows: its log, and the epochs (leadership terms) that elections compare.
#[derive(Clone, Debug, Default, Serialize)]
pub struct RangeDurableState {
    /// The highest epoch that the replica has accepted. It rejects leaders of earlier epochs.
    pub promised: u64,
    /// The latest epoch in which this replica's log was known to match the start of that epoch's leader's log. Elections compare
    /// it to find the most recent log. Viewstamped Replication calls it the last normal view.
    pub fits: u64,
    pub history: WriteLog,
}

impl RangeDurableState {
    pub fn apply(&mut self, change: &RangeDiskRecord) {
        match change {
            RangeDiskRecord::Promise(epoch) => self.promised = *epoch,
            RangeDiskRecord::Take(entries) => {
                entries.iter().for_each(|entry| self.history.append(entry.clone()))
            }
            RangeDiskRecord::LogMatchesLeader => self.fits = self.promised,
            RangeDiskRecord::Copy(log) => (self.history, self.fits) = (WriteLog::clone(log), self.promised),
            RangeDiskRecord::Fold(upto) => self.history.compact_through(*upto),
        }
    }
}

/// Everything that a node keeps on disk, and so still has after a crash.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Durable {
    pub logs: SortedMap<RangeId, RangeDurableState>,
    /// The keys of EU-only rows that are listed in this node's copy of the row directory, the global metadata that lists each
    /// row's region. Only the injected bug `keys_in_global_metadata` adds any.
    pub listed: SortedSet<Arc<str>>,
}

impl Durable {
    pub fn apply(&mut self, write: &DiskRecord) {
        match write {
            DiskRecord::Log(rows, change) => self.logs.entry(*rows).or_default().apply(change),
            DiskRecord::Lists(key) => _ = self.listed.insert(Arc::clone(key)),
        }
    }
}
