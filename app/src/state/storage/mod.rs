//! What is saved, restored or downloaded.

pub mod backup;
pub mod deferred;
pub(crate) mod progress_file;
pub mod run_navigation;
pub mod saved_state;
pub(super) mod startup;
