//! One Byzantine node breaks Raft, which does not claim to tolerate it, but does not break PBFT.

use run::Run;
use run::search::sweep::{self, SeedResult};
use sim::time::Time;
use testkit::pick_by_test_depth;

/// The leader, n1, alters what clients wrote. It then crashes, and the clients read.
const BYZANTINE_LEADER_COMMANDS: &[&str] = &[
    "2s byzantine n1 equivocate",
    "2.5s put c1 list=milk",
    "2.5s put c2 list=tea",
    "4s crash n1",
    "8s get c1 list",
    "10s get c2 list",
];

fn run_with_byzantine_leader(lab: &str, seed: u64, assignments: &[&str]) -> SeedResult {
    let mut run = Run::new(catalog::lab(lab).unwrap());
    for assignment in ["load=off"].iter().chain(assignments) {
        run.parameters.assign(assignment).unwrap();
    }
    run.end = Time::millis(12_000);
    run.commands = BYZANTINE_LEADER_COMMANDS
        .iter()
        .map(|text| sim::command::parse_timed_command(text).unwrap())
        .collect();
    sweep::execute_with_seed(&run, seed)
}

#[test]
fn one_byzantine_node_breaks_raft_outside_its_fault_model() {
    let mut broken = 0;
    for seed in 0..pick_by_test_depth(5, 30) {
        for violation in run_with_byzantine_leader("raft", seed, &["nodes=5"]).violations {
            assert!(
                violation.blame.contains("outside the fault model: n1 turns Byzantine (equivocation)"),
                "seed {seed}: {}",
                violation.blame
            );
            broken += u32::from(violation.guarantee == Some("linearizable"));
        }
    }
    assert!(broken > 0, "no seed broke anything");
}

#[test]
fn pbft_tolerates_one_byzantine_node() {
    for seed in 0..pick_by_test_depth(1, 10) {
        let result = run_with_byzantine_leader("pbft", seed, &[]);
        assert_eq!(result.violations, Vec::new(), "seed {seed}");
        assert_eq!(result.undecided, Vec::<&str>::new(), "seed {seed}");
    }
}

#[test]
fn two_byzantine_nodes_of_four_are_outside_the_fault_model_of_pbft() {
    let mut run = Run::new(catalog::lab("pbft").unwrap());
    run.parameters.assign("clients=4").unwrap();
    run.parameters.assign("signatures=tags").unwrap();
    run.end = Time::millis(pick_by_test_depth(4_000, 20_000));
    run.commands = ["1s byzantine n1 equivocate", "1s byzantine n2 swap to n3"]
        .iter()
        .map(|text| sim::command::parse_timed_command(text).unwrap())
        .collect();
    let mut broken = 0;
    for seed in 0..pick_by_test_depth(6, 40) {
        for violation in sweep::execute_with_seed(&run, seed).violations {
            assert!(
                violation.blame.contains("outside the fault model: n2 turns Byzantine"),
                "{}",
                violation.blame
            );
            broken += 1;
        }
    }
    assert!(broken > 0, "no seed broke anything");
}

/// A node that can forge Ed25519 signatures breaks PBFT, and the report says that this is outside the fault model.
#[test]
fn a_quantum_computer_is_outside_the_fault_model_of_ed25519() {
    let commands = [
        "500ms put c1 list=rice",
        "700ms put c2 list=oats",
        "1s byzantine n4 quantum",
        "1.1s put c1 list=milk",
        "1.1s put c2 list=tea",
    ];
    let play = |signatures: &str| {
        let mut run = Run::new(catalog::lab("pbft").unwrap());
        ["load=off", signatures].iter().for_each(|set| run.parameters.assign(set).unwrap());
        run.end = Time::millis(4_000);
        run.commands = commands.iter().map(|text| sim::command::parse_timed_command(text).unwrap()).collect();
        sweep::execute_with_seed(&run, 1).violations
    };
    let broken = play("signatures=ed25519");
    assert!(broken.iter().any(|violation| violation.invariant == Some("agreement")), "{broken:?}");
    for violation in &broken {
        assert!(
            violation.blame.contains("outside the fault model: n4 turns Byzantine (quantum"),
            "{}",
            violation.blame
        );
    }
    assert_eq!(play("signatures=ml-dsa-44"), Vec::new());
}
