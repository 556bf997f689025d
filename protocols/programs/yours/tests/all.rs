//! The lab's integration tests, built as one executable.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

mod algorithm_pictures;
mod algorithms;
mod budgets;
mod connections;
mod doubts;
mod drawing;
mod every_order;
mod external;
mod generated;
mod groups;
mod hints;
mod language;
mod limits;
mod own_invariants;
mod own_lab;
mod programs;
mod python;
mod reports;
mod requirements;
mod stores;
mod workloads;

#[test]
fn every_lab_has_conformance_tests() {
    tests::assert_every_lab_is_tested(yours::SOURCE_FILES.len());
}
