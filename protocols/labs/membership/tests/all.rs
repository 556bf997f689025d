//! Integration tests for the membership labs. They share one binary, because each binary takes seconds to link.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

mod scripts;
mod swim;

#[test]
fn every_lab_has_conformance_tests() {
    tests::assert_every_lab_is_tested(membership::SOURCE_FILES.len());
}
