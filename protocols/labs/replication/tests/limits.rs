//! Tests Dynamo with settings at the ends of their ranges under the strongest read guarantees, and with arbitrary commands.

use replication::dynamo::LAB;
use sim::command::chaos::ChaosLevel;
use sim::{Lab, Span, Time};
use testkit::pick_by_test_depth;
use tests::conformance::boundary_value_assignments;
use tests::run_helpers::{build_run_setup, run_to_end};

fn holds(set: &[&str], length: Span) {
    let played = run_to_end(&LAB, build_run_setup(&LAB, 3, ChaosLevel::High, Time::ZERO + length, set, &[]));
    assert_eq!(played.violations(), Vec::new(), "{set:?}");
}

#[test]
fn each_parameter_at_its_limits_with_a_strict_quorum() {
    for end in
        LAB.parameters().iter().filter(|parameter| !parameter.pothole).flat_map(boundary_value_assignments)
    {
        holds(&[&end, "quorum=strict", "read_repair=before"], Span::secs(pick_by_test_depth(1, 4)));
    }
}

#[test]
fn guarantees_hold_with_zero_latency_and_maximum_load() {
    let still =
        ["latency_min=0s", "latency_max=0s", "sync_min=0s", "sync_max=0s", "work=0s", "think_time=1ms"];
    let busy =
        ["nodes=9", "clients=12", "gossip_interval=1ms", "handoff_interval=1ms", "anti_entropy_interval=1ms"];
    holds(&[still.as_slice(), &busy].concat(), Span::millis(pick_by_test_depth(200, 1_000)));
}

/// Issues hundreds of client requests and operator commands in an arbitrary order.
#[test]
fn guarantees_hold_under_arbitrary_commands() {
    let mut commands: Vec<String> = Vec::new();
    for at in 0..300u64 {
        let (client, node) = (at % 3 + 1, at * 7 % 6 + 1);
        let word = match at % 7 {
            0 => format!("put c{client} k{}=v{at}", at % 5),
            1 => format!("get c{client} k{}", at % 5),
            2 => format!("del c{client} k{} to n{node}", at % 5),
            3 => format!("merge c{client} k{}", at % 5),
            4 => format!("join n{node}"),
            5 => format!("leave n{node}"),
            _ => format!("crash n{}", at % 5 + 1),
        };
        commands.push(format!("{}ms {word}", at * 20));
        commands.push(format!("{}ms restart n{}", at * 20 + 400, at % 5 + 1));
    }
    commands.push("8s heal".to_owned());
    let commands: Vec<&str> = commands.iter().map(String::as_str).collect();
    let played = run_to_end(
        &LAB,
        build_run_setup(
            &LAB,
            1,
            ChaosLevel::None,
            Time::millis(20_000),
            &["spares=1", "load=off"],
            &commands,
        ),
    );
    assert_eq!(played.violations(), Vec::new());
}
