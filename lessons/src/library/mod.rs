//! Where lessons come from: the built-in ones, those that a program bundles, and a teacher's folder.

pub(crate) mod bundled;
pub mod editions;
pub mod folder;
pub(crate) mod handle;
pub mod project;
pub mod recordings;
pub mod step_references;
