//! What the window knows about a failure: its verdict, story and hints, the search for one, and comparisons with other runs.

pub(super) mod alerts;
pub(crate) mod alternative_runs;
pub mod comparison;
pub mod fix_check;
pub mod headline;
pub(super) mod highlight;
pub(super) mod hints;
pub mod outcome;
pub mod run_summary;
pub mod search;
pub mod search_task;
pub(super) mod story;
mod story_scene;
