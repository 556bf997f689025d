//! A lab's potholes. `app/tests/own_lab` tries the same lab in the window and on the command line.

use super::extended::{Extended, LAB, Potholes};
use crate::support::{Run, setup};
use sim::trace::timeline_data::Value;
use sim::{Lab, Parameters, Simulation};

/// The backup misses every write, so a read from it returns nil.
const PARTITION: &str = "0s partition n1 | n2";

/// The results of the reads at 200, 400 and 600 ms.
fn reads(run: Run<Extended>) -> Vec<Value> {
    run.after(650).trace.timeline.operations.iter().flat_map(|operation| operation.output.to_vec()).collect()
}

#[test]
fn potholes_are_listed_in_the_order_of_their_fields() {
    let ids = ["discard_writes", "read_from_backup"];
    assert_eq!(Vec::from_iter(LAB.potholes().iter().map(|pothole| pothole.id)), ids);
    assert_eq!(Vec::from_iter(LAB.parameters().iter().map(|parameter| parameter.id)), ids);
    let parameters = setup::<Extended>(1, &["read_from_backup=on"], &[]).parameters;
    let Potholes { discard_writes, read_from_backup } = Potholes::read(&parameters);
    assert!(!discard_writes && read_from_backup);
}

#[test]
fn a_pothole_is_off_until_it_is_set() {
    assert_eq!(reads(Run::new(&[], &[PARTITION])), [1, 3, 5].map(Value::Int));
    assert_eq!(reads(Run::new(&["read_from_backup=on"], &[PARTITION])), [Value::Nil, Value::Nil, Value::Nil]);
}

#[test]
fn a_pothole_can_be_switched_during_a_run_and_rewound() {
    let commands = [PARTITION, "250ms set read_from_backup=on", "450ms set read_from_backup=off"];
    let run = Run::<Extended>::new(&[], &commands).after(350);
    let checkpoint = Run { world: run.world.clone(), trace: run.trace.clone() };
    for run in [run, checkpoint] {
        assert_eq!(reads(run), [Value::Int(1), Value::Nil, Value::Int(5)]);
    }
}

#[test]
fn adding_a_pothole_changes_no_trace_hash() {
    let hash = |specs| {
        let mut setup = setup::<Extended>(1, &[], &[PARTITION, "250ms set discard_writes=on"]);
        setup.parameters = Parameters::defaults(specs);
        let world = Run::<Extended>::of(setup).after(650).world;
        (world.digest(), world.state_digest())
    };
    assert_eq!(hash(LAB.parameters()), hash(&LAB.parameters()[..1]));
}
