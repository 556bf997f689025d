//! The panels of assignments and practice problems.

pub(crate) mod assignment;
mod handout;
pub(crate) mod linked_work;
pub(crate) mod named_tests;
pub(super) mod practice;
pub(crate) mod problem;
pub(crate) mod puzzle;
pub(crate) mod submission;
