//! The crate's integration tests, built as one binary because each binary takes seconds to link.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

mod calls;
mod functions;
mod jobs;
mod notes;
mod scale;
mod scripts;
mod stories;
mod whiteboards;

#[test]
fn every_lab_has_conformance_tests() {
    tests::assert_every_lab_is_tested(resilience::SOURCE_FILES.len());
}
