//! A lab as its author wrote it before there was a kit: it must go on to compile as it stands, and to run as it did. Do not
//! mend it here; mend `sim`.

#![allow(dead_code, clippy::all, reason = "kept as it was")]

mod snapshot;

use sim::chaos::Level;
use sim::lab::{Lab, Setup};
use sim::trace::Recorder;
use sim::{Moment, Parameters, Time};

fn hash(seed: u64, chaos: Level, end: u64, set: &str) -> String {
    let lab: &dyn Lab = &snapshot::LAB;
    let mut parameters = Parameters::defaults(lab.parameters());
    parameters.assign(set).unwrap();
    let end = Time::millis(end);
    let mut running = lab.start(Setup { parameters, seed, chaos, end, commands: [].into() });
    running.advance(Moment::end_of(end), u64::MAX, &mut Recorder::silent());
    format!("{:016x}", running.digest())
}

#[test]
fn a_lab_of_an_earlier_release_compiles_and_runs_as_it_did() {
    assert_eq!(hash(0, Level::None, 3_000, "nodes=4"), "9c7be79005d98721");
    // This run's faults overlap, so its hash is the one since each fault has had its own lifetime.
    assert_eq!(hash(1, Level::High, 10_000, "nodes=4"), "9e37ed9b477c566e");
}
