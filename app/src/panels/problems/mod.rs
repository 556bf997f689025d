//! The panels of assignments and practice problems.

pub mod assignment;
pub(super) mod practice;
pub(crate) mod problem;
pub mod submission;
