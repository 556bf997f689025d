//! Integration tests of the GUI and the command line. They form one test binary, because each binary takes seconds to link. A
//! file that is not listed here does not run, and a workspace test reports such files.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

#[path = "../../protocols/sim/tests/support/fuzz.rs"]
mod random;
mod support;

mod class;
mod cli;
mod docs;
mod instruments;
mod one_judge;
mod pasted;
mod released;
mod stories;
mod window;
