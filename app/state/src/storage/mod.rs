//! What is saved, restored or downloaded.

pub mod backup;
mod browser_history;
mod copies;
pub mod deferred;
pub mod keys;
pub mod merge;
pub mod progress_file;
#[cfg(test)]
mod released_tests;
pub mod run_navigation;
pub mod saved_state;
pub(super) mod startup;
