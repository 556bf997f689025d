//! The macros that complete a lab: what they generate by default, from options, and around the items that a lab writes.

mod backup;
mod counter;
mod display;
mod extended;
mod potholes;

use crate::support::Run;
use backup::Backup;
use counter::Counter;
use sim::kit::ToleratedFaults;
use sim::lab::FaultClass;
use sim::protocol::ActorCounts;
use sim::trace::timeline_data::{OperationOutcome, Value};
use sim::view::ActorStatus;
use sim::{Lab, Parameters, Protocol, Simulation, Span};

#[test]
fn a_minimal_lab_describes_itself() {
    let (lab, parameters) = (&backup::LAB, Parameters::defaults(&[]));
    assert_eq!((lab.about().id, lab.about().title, lab.about().model), ("backup", "backup", "register"));
    assert_eq!(lab.population(&parameters), ActorCounts { nodes: 2, spares: 0, clients: 1 });
    assert_eq!(lab.faults(&parameters), [FaultClass::Delay, FaultClass::Partition]);
    let claims: Vec<_> = lab.claims(&parameters).into_iter().map(|it| (it.guarantee, it.tolerates)).collect();
    assert_eq!(claims, [("linearizable", lab.faults(&parameters))]);
    assert!(lab.parameters().is_empty() && lab.invariants().is_empty() && lab.measures().is_empty());
}

#[test]
fn a_minimal_lab_runs_and_its_reads_can_be_stale() {
    let first_read = |commands| {
        let run = Run::<Backup>::new(&[], commands).after(200);
        let read = run.trace.timeline.operations.get(1).cloned().unwrap();
        assert_eq!(read.outcome, OperationOutcome::Ok);
        read.output.to_vec()
    };
    assert_eq!(first_read(&[]), [Value::Int(1)]);
    assert_eq!(first_read(&["0s partition n1 | n2"]), [Value::Int(0)]);
}

#[test]
fn settings_supply_the_population_and_the_latencies() {
    let mut parameters = Parameters::defaults(counter::LAB.parameters());
    parameters.assign("nodes=4").unwrap();
    let settings = Counter::settings(&parameters);
    assert_eq!(settings.majority, 3, "an inherent `of` is used");
    assert_eq!(Counter::population(&settings), ActorCounts { nodes: 4, spares: 2, clients: 0 });
    assert_eq!(Counter::sync_latency(&settings), (Span::millis(1), Span::millis(4)));
    assert_eq!((counter::LAB.quiet(), counter::LAB.roles()), (&["load=off"][..], &["first"][..]));
    assert_eq!(counter::LAB.faults(&parameters), *ToleratedFaults::standard());
}

#[test]
fn nodes_recover_from_their_writes_and_stop_when_the_disk_fails() {
    let commands = ["250ms crash n1", "260ms restart n1", "250ms disk n2 full"];
    let view = Run::<Counter>::new(&[], &commands).after(400).world.view();
    assert_eq!((view.actors[0].status, &*view.actors[0].badge), (ActorStatus::Up, "3"));
    assert_eq!(view.actors[1].aborted.as_ref().map(|it| &*it.reason), Some("its disk is full"));
}

#[test]
fn a_cluster_lists_the_running_actors_of_one_kind() {
    let run = Run::<Counter>::new(&[], &["50ms crash n1"]).after(100);
    assert_eq!(run.world.who("first"), Some(sim::ActorId::node(2)));
}
