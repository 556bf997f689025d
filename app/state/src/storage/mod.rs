//! What is saved, restored or downloaded.

pub(crate) mod backup;
mod browser_history;
mod copies;
pub mod deferred;
pub mod keys;
pub mod merge;
pub mod progress_file;
#[cfg(test)]
mod released_tests;
pub(crate) mod run_navigation;
pub mod saved_state;
pub(super) mod startup;
