//! The panels about a failure: its verdict, story and hints, the search for one, and comparisons with other runs.

pub mod comparison;
pub mod failure_forecast;
pub(super) mod guarantees;
mod hints;
pub(super) mod requirement;
pub mod run_summary;
pub(super) mod story;
pub(super) mod tested_program;
pub mod verdict;
pub mod violation_search;
