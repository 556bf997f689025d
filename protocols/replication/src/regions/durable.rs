//! Durable state: for each range that a node stores, its log and the highest epoch that it has accepted.

use super::RowRange;
use crate::chain::write_log::{LogEntry, WriteLog};
use sim::prelude::*;
use std::sync::Arc;

/// One change to a node's durable state, as it is written to disk.
#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    Log(RowRange, RangeUpdate),
    /// Adds an EU-only key to the node's copy of the metadata that says where rows are stored. Only the
    /// `keys_in_global_map` pothole writes this.
    Lists(Arc<str>),
}

/// One change to the log or the epochs that a node persists for a range (a set of rows with its own leader).
#[derive(Clone, Debug, Serialize)]
pub enum RangeUpdate {
    /// Records this epoch (leadership term) as the highest that the replica has accepted, so that it rejects leaders of
    /// earlier epochs even after a restart.
    Promise(u64),
    /// Appends these entries to the log.
    Take(Arc<[LogEntry]>),
    /// Records that the replica's log now agrees with the log of its current epoch's leader, although it may be
    /// shorter. An election adopts the log for which this was recorded in the highest epoch.
    Fits,
    /// Replaces the log with a snapshot from another replica.
    Copy(Arc<WriteLog>),
    /// Compacts the log: drops the committed entries up to this position and keeps only their result.
    Fold(u64),
}

/// What a node persists for one range of rows: its log, and the epochs (leadership terms) that elections compare.
#[derive(Clone, Debug, Default, Serialize)]
pub struct RangeDurableState {
    /// The highest epoch that the replica has accepted. It rejects leaders of earlier epochs.
    pub promised: u64,
    /// The latest epoch in which this log was a prefix of the leader's log (the last normal view, in Viewstamped Replication).
    pub fits: u64,
    pub history: WriteLog,
}

impl RangeDurableState {
    pub fn apply(&mut self, change: &RangeUpdate) {
        match change {
            RangeUpdate::Promise(epoch) => self.promised = *epoch,
            RangeUpdate::Take(entries) => entries.iter().for_each(|entry| self.history.append(entry.clone())),
            RangeUpdate::Fits => self.fits = self.promised,
            RangeUpdate::Copy(log) => (self.history, self.fits) = (WriteLog::clone(log), self.promised),
            RangeUpdate::Fold(upto) => self.history.compact_through(*upto),
        }
    }
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Durable {
    pub logs: SortedMap<RowRange, RangeDurableState>,
    /// The EU-only keys in this node's copy of the metadata that says where rows are stored. It is empty unless the
    /// `keys_in_global_map` pothole is on.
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

crate::deprecated::aliases!(regions::durable);
