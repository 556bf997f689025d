//! The integration tests, built as one binary because each binary takes seconds to link.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

mod board;
mod lock;
mod notes;
mod scripts;
mod snapshot;

#[test]
fn every_lab_has_conformance_tests() {
    tests::assert_every_lab_is_tested(clocks::SOURCE_FILES.len());
}
