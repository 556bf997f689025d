//! The crate's integration tests, built as one program because each program takes seconds to link. A file that is not
//! listed here does not run, which a workspace test detects.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

#[path = "../../sim/tests/support/fuzz.rs"]
mod random;
mod support;

mod debug;
mod explain;
mod format;
mod moves;
mod pictures;
mod playback;
mod search;
mod verdict;
