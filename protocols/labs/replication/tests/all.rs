//! The labs' integration tests, in one binary because each binary takes seconds to link.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

mod chain;
mod derived;
mod documents;
mod dynamo;
mod figures;
mod limits;
mod log;
mod notes;
mod regions;
mod scripts;
mod support;
mod told;

#[test]
fn every_lab_has_conformance_tests() {
    tests::assert_every_lab_is_tested(replication::SOURCE_FILES.len());
}
