//! The crate's integration tests, built as one binary because each binary takes seconds to link.
#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

mod index;
mod notes;
mod scripts;
mod store;

use sim::trace::timeline_data::OperationOutcome;
use sim::{Span, Time};
use tests::run_helpers::FinishedRun;

/// The simulated duration of these tests' runs.
const END: Time = Time::millis(30_000);

/// The longest period after `from` in which no request succeeded.
fn outage(played: &FinishedRun, from: Time) -> Span {
    let answered =
        played.trace.timeline.operations.iter().filter(|operation| operation.outcome == OperationOutcome::Ok);
    let mut times: Vec<Time> = answered.filter_map(|operation| operation.completed).collect();
    times.retain(|at| *at > from);
    times.extend([from, END]);
    times.sort_unstable();
    times.windows(2).map(|pair| pair[1].since(pair[0])).max().unwrap()
}

#[test]
fn every_lab_has_conformance_tests() {
    tests::assert_every_lab_is_tested(sharding::SOURCE_FILES.len());
}
