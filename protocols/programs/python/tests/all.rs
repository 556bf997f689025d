//! The interpreter's tests, built as one executable.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

mod conformance;
mod embedding;
mod errors;
mod expressions;
mod files;
mod fuzz;
mod runaway;
mod shortcuts;
mod support;
mod tracing;
