//! The integration tests, built as one binary because each binary takes seconds to link.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

mod isolation;
mod notes;
mod percolator;
mod saga;
mod scripts;
mod spanner;
mod two_phase;
mod whiteboards;

#[test]
fn every_lab_has_conformance_tests() {
    tests::assert_every_lab_is_tested(transactions::SOURCE_FILES.len());
}
