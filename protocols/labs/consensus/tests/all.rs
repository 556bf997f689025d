//! Integration tests for Raft, Paxos, PBFT and the blockchain. They share one binary, because each binary takes seconds to
//! link.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

mod blocks;
mod notes;
mod paxos;
mod pbft;
mod quorum;
mod raft;
mod scans;
mod scripts;
mod suites;
mod votes;
mod whiteboards;

#[test]
fn every_lab_has_conformance_tests() {
    tests::assert_every_lab_is_tested(consensus::SOURCE_FILES.len());
}
