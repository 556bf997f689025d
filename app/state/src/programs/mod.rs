//! The learner's program, its drafts and its tests.

pub(super) mod challenge;
pub(super) mod code;
pub(super) mod drafts;
pub(super) mod external_program;
pub mod language;
pub(crate) mod linked_work;
mod opening;
mod outside_file;
pub mod zip;
