//! The panels about a failure: its verdict, story and hints, the search for one, and comparisons with other runs.

mod allowed;
pub(crate) mod comparison;
pub(crate) mod failure_forecast;
pub(super) mod guarantees;
mod hints;
pub(crate) mod outcome;
pub(super) mod requirement;
pub(crate) mod run_summary;
pub(super) mod story;
pub(super) mod tested_program;
pub(crate) mod verdict;
pub(crate) mod violation_search;
