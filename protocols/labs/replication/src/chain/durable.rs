//! Durable state: a server's log and configuration, or the manager's configuration.

use super::{ChainConfig, LogEntry, WriteLog};
use sim::prelude::*;

/// A change to a node's [`Durable`] state, as written to disk.
#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    /// Adopts a configuration. `whole` is true if this server has every committed write.
    Config { config: ChainConfig, whole: bool },
    /// Appends writes to the log.
    Take(Arc<[LogEntry]>),
    /// Records that this server's log is a prefix of the log of the server that sends it writes. This also marks the server as
    /// caught up.
    Fits,
    /// Replaces the log with a snapshot from the upstream server.
    Copy(Arc<WriteLog>),
    /// Compacts the committed writes up to this log position.
    Fold(u64),
}

/// What a server or the manager has on its disk. The manager uses only `config`.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Durable {
    pub config: ChainConfig,
    pub history: WriteLog,
    /// True if, in this configuration, the log is known to be a prefix of the upstream server's log.
    pub fits: bool,
    /// True if the server has every committed write. For a rejoining server, it is false until its log is confirmed as a prefix
    /// of the upstream server's log or is replaced by a snapshot.
    pub whole: bool,
}

impl Durable {
    pub fn apply(&mut self, write: &DiskRecord) {
        match write {
            DiskRecord::Config { config, whole } => {
                (self.config, self.whole, self.fits) = (config.clone(), *whole, false);
            }
            DiskRecord::Take(entries) => entries.iter().for_each(|it| self.history.append(it.clone())),
            DiskRecord::Fits => (self.fits, self.whole) = (true, true),
            DiskRecord::Copy(history) => {
                (self.history, self.fits, self.whole) = (WriteLog::clone(history), true, true);
            }
            DiskRecord::Fold(upto) => self.history.compact_through(*upto),
        }
    }
}
