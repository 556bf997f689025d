//! Tests of the search for a failure, and of shrinking.

pub(crate) mod coverage;
pub(crate) mod failure_search;
pub(crate) mod program_bugs;
pub(crate) mod program_shrinking;
