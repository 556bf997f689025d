//! Tests of the analysis tools: causal cones, explanations, exports, forks and the point of no return.

mod cone;
mod export;
mod forks;
mod why;

use run::{Playback, Run};
use sim::{RunPosition, Time};

/// Plays a lab from the catalog for `millis` milliseconds with these commands.
fn played(lab: &str, seed: u64, millis: u64, commands: &[&str]) -> Playback {
    let mut run = Run::new(catalog::lab(lab).unwrap());
    (run.seed, run.end) = (seed, Time::millis(millis));
    run.commands =
        commands.iter().map(|text| run::format::text_format::parse_timed_command(text).unwrap()).collect();
    let end = RunPosition::end_of(run.end);
    let mut playback = Playback::new(run);
    playback.jump_to(end);
    while playback.advance_seek_and_checks(100_000) != run::PlaybackProgress::Done {}
    playback
}

/// A Raft run with every kind of fault that the timeline draws.
fn troubled() -> Playback {
    let commands = [
        "800ms crash n1",
        "1200ms partition n2 | n3 n4",
        "1600ms heal",
        "1700ms pause n4 for 200ms",
        "1900ms crash n1",
        "2200ms restart n1",
    ];
    played("raft", 7, 3_000, &commands)
}
