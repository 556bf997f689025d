//! Tests of explanations, stories and hints.

mod anomalies;
pub(crate) mod hints;
pub(crate) mod instruments;
mod outcomes;
pub(crate) mod program_stories;
pub(crate) mod responses;
pub(crate) mod stories;
