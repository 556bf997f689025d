//! The time limits that a history file states for its guarantees.

use super::ImportedHistory;
use crate::check::HistoryCheckOptions;

/// The limits, in nanoseconds, of the guarantees that have one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TimeLimits {
    /// How old a read's value may be under bounded staleness.
    pub staleness: Option<u64>,
    /// How long after the last write reads may disagree under convergence.
    pub settle: Option<u64>,
}

impl TimeLimits {
    /// Returns `options` with these limits in place of its own.
    pub fn applied_to(self, mut options: HistoryCheckOptions) -> HistoryCheckOptions {
        options.bound.time = self.staleness.or(options.bound.time);
        options.settle = self.settle.unwrap_or(options.settle);
        options
    }
}

/// A history, with the time limits that its file states.
#[derive(Clone, Debug)]
pub struct HistoryFile {
    /// The operations and their metadata.
    pub history: ImportedHistory,
    /// The limits against which to check them.
    pub limits: TimeLimits,
}

impl From<ImportedHistory> for HistoryFile {
    fn from(history: ImportedHistory) -> Self {
        Self { history, limits: TimeLimits::default() }
    }
}
