//! The labs from outside, in one program: each costs seconds to link.
#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

mod index;
mod notes;
mod scripts;
mod store;

use sim::story::Outcome;
use sim::{Span, Time};
use tests::play::Played;

/// How long the runs of these tests are.
const END: Time = Time::millis(30_000);

/// The longest time without an answer from a moment on.
fn outage(played: &Played, from: Time) -> Span {
    let answered = played.trace.story.operations.iter().filter(|operation| operation.outcome == Outcome::Ok);
    let mut times: Vec<Time> = answered.filter_map(|operation| operation.completed).collect();
    times.retain(|at| *at > from);
    times.extend([from, END]);
    times.sort_unstable();
    times.windows(2).map(|pair| pair[1].since(pair[0])).max().unwrap()
}
