//! The panels of assignments and practice problems.

pub mod assignment;
pub(super) mod practice;
pub(crate) mod problem;
pub(crate) mod puzzle;
pub mod submission;
