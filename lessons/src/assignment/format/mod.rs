//! The assignment file format, with one module for each group of header lines.

pub(crate) mod board;
pub mod deadline;
pub(crate) mod earlier_answers;
pub mod feedback;
pub(crate) mod file;
pub(crate) mod header;
pub(crate) mod hidden_tests;
pub mod incident;
pub mod includes;
pub mod link;
pub mod named_tests;
pub mod practice;
pub(crate) mod programs;
pub mod scenarios;
pub mod scheme;
pub(crate) mod supplied;
pub mod variants;
