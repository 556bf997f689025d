//! Tests of explanations, stories and hints.

pub(crate) mod hints;
pub(crate) mod instruments;
pub(crate) mod program_stories;
pub(crate) mod responses;
pub(crate) mod stories;
