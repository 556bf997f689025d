//! Tests of the sharded store under all the faults that it tolerates, with every placement scheme.

use crate::{END, outage};
use sharding::store::LAB;
use sim::command::chaos::ChaosLevel;
use sim::trace::TraceRecorder;
use sim::view::ActorStatus;
use sim::{ActorId, Lab, RunPosition, Span, Time};
use testkit::pick_by_test_depth;
use tests::conformance::{assert_full_scan_detects_violations, boundary_value_assignments};
use tests::parallel::run_seeds_in_parallel;
use tests::run_helpers::{
    FinishedRun, assert_guarantees_hold_under_chaos, build_run_setup, parameters_with_overrides, run_to_end,
};

tests::conformance!(LAB);

#[test]
fn nothing_breaks_however_shards_are_placed() {
    for placement in ["ring", "rendezvous", "jump", "maglev", "bounded", "modulo"] {
        assert_guarantees_hold_under_chaos(&LAB, 6, &[&format!("placement={placement}"), "spares=2"]);
    }
    assert_guarantees_hold_under_chaos(
        &LAB,
        6,
        &["load=hot-key", "keys=4", "shards=2", "clients=8", "think_time=10ms"],
    );
    assert_guarantees_hold_under_chaos(&LAB, 6, &["servers=1", "spares=3", "max_moves=16", "window=300ms"]);
}

#[test]
fn extreme_settings_break_nothing_and_can_be_displayed() {
    for end in
        LAB.parameters().iter().filter(|parameter| !parameter.pothole).flat_map(boundary_value_assignments)
    {
        for set in [&[&*end][..], &["placement=ring", &end]] {
            let played = run_to_end(
                &LAB,
                build_run_setup(
                    &LAB,
                    3,
                    ChaosLevel::High,
                    Time::millis(pick_by_test_depth(1_000, 6_000)),
                    set,
                    &[],
                ),
            );
            assert_eq!(
                (played.violations(), &*played.main_guarantee_verdict()),
                (vec![], "linearizable"),
                "{set:?}"
            );
            assert!(!played.simulation.view().state_panels.is_empty(), "{set:?}");
        }
    }
}

/// The rarest violation appears in four runs out of a thousand. It needs a crash between sending a shard and the fsync, and then
/// a client's request to the old owner.
#[test]
fn every_pothole_breaks_its_expected_guarantees() {
    let breaks = |set: &str, names: &[&str]| {
        let mut left = names.to_vec();
        let one = |seed| {
            let played = run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::High, END, &[set], &[]));
            let broken = played.violations().into_iter().map(|(name, _)| name.to_owned());
            broken.chain([played.main_guarantee_verdict()]).collect::<Vec<_>>()
        };
        run_seeds_in_parallel(2_000, one, |broken| {
            left.retain(|name| !broken.iter().any(|broken| broken == name));
            left.is_empty()
        });
        assert!(left.is_empty(), "{set} never broke {left:?}");
    };
    let (one, lost) = ("single-owner", "not linearizable");
    breaks("epoch_unchecked=on", &["only-owner-serves", lost]);
    let moves = ["minimal-movement-join", "minimal-movement-leave"];
    breaks("modulo_placement=on", &moves);
    breaks("no_split=on", &["hot-range-split"]);
    if testkit::is_deep_test_run() {
        breaks("handover_before_fsync=on", &[one, lost]);
    }
    breaks("serve_while_moving=on", &[one, lost]);
}

/// Issues hundreds of user requests and commands in an arbitrary order.
#[test]
fn arbitrary_user_commands_break_nothing() {
    let mut commands: Vec<String> = Vec::new();
    for at in 0..300u64 {
        let (client, node) = (at % 4 + 1, at * 7 % 6 + 1);
        let word = match at % 7 {
            0 => format!("put c{client} k{}=v{at}", at % 50),
            1 => format!("get c{client} k{}", at % 50),
            2 => format!("put c{client} k{}=w{at} to n{node}", at % 50),
            3 => format!("split n1 k{}", at % 60),
            4 => format!("join n{node}"),
            5 => format!("leave n{node}"),
            _ => format!("crash n{}", at % 5 + 1),
        };
        commands.push(format!("{}ms {word}", at * 20));
        commands.push(format!("{}ms restart n{}", at * 20 + 400, at % 5 + 1));
    }
    commands.push("8s heal".to_owned());
    let commands: Vec<&str> = commands.iter().map(String::as_str).collect();
    for placement in ["placement=range", "placement=ring"] {
        let set = [placement, "load=off"];
        let played = run_to_end(
            &LAB,
            build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(20_000), &set, &commands),
        );
        assert_eq!(
            (played.violations(), &*played.main_guarantee_verdict()),
            (vec![], "linearizable"),
            "{placement}"
        );
    }
}

/// Some time after the faults heal, every shard is on its planned owner, provided that all nodes are up.
#[test]
fn all_moves_eventually_complete() {
    let (mut settled, seeds) = (0, pick_by_test_depth(3, 30));
    for seed in 0..seeds {
        let mut played = run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::High, END, &[], &[]));
        let until = RunPosition::end_of(END + Span::secs(30));
        played.simulation.advance(until, u64::MAX, &mut TraceRecorder::discarding());
        let view = played.simulation.view();
        // A node that notices its failing disk only after the heal stays down, and moves that involve it cannot finish.
        let down = view.actors.iter().any(|actor| actor.status == ActorStatus::Down);
        let Some(keeper) = view.actor(ActorId::node(1)).filter(|_| !down) else { continue };
        let moving = keeper.fields.iter().find(|field| field.id == "moving").unwrap();
        assert_eq!(moving.value, "0", "seed {seed}");
        settled += 1;
    }
    assert!(settled * 10 > seeds * 9, "in {settled} of {seeds} runs all nodes were there");
}

/// A server crashes permanently just when progress becomes due. Clients give up on it, and the other servers keep serving them.
#[test]
fn one_failed_server_does_not_block_the_others() {
    let claims = LAB.claims(&parameters_with_overrides(&LAB, &[]));
    let within = claims.iter().find_map(|claim| claim.within).unwrap();
    for seed in 0..pick_by_test_depth(4, 30) {
        let crash = format!("24s crash n{}", 2 + seed % 4);
        let played = run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::None, END, &[], &[&crash]));
        assert_eq!(
            (played.violations(), &*played.main_guarantee_verdict()),
            (vec![], "linearizable"),
            "seed {seed}, {crash}"
        );
        assert!(outage(&played, Time::millis(24_000)) <= within, "seed {seed}, {crash}");
        assert!(
            played.reached_coverage_goals().contains("client-gives-up"),
            "seed {seed}, {crash}: nobody missed it"
        );
    }
}

/// The value of the lab's measure with this ID.
fn measured(played: &FinishedRun, id: &str) -> f64 {
    let at = LAB.measures().iter().position(|measure| measure.id == id).unwrap();
    LAB.measure(&played.trace, END)[at]
}

/// When a server joins, modulo placement moves nearly every shard, and a ring moves only the new server's share.
#[test]
fn a_join_moves_as_many_shards_as_its_scheme_predicts() {
    let moves = |placement| {
        let played = run_to_end(
            &LAB,
            build_run_setup(&LAB, 1, ChaosLevel::None, END, &[placement, "shards=32"], &["2s join n6"]),
        );
        assert_eq!(played.main_guarantee_verdict(), "linearizable");
        (measured(&played, "moves"), measured(&played, "unnecessary_moves"))
    };
    let (ring, needless) = moves("placement=ring");
    assert!(ring < 16.0 && needless == 0.0, "{ring} {needless}");
    let (modulo, needless) = moves("placement=modulo");
    assert!(modulo > 19.0 && needless > 12.0, "{modulo} {needless}");
}

/// Splits reduce the busiest server's load, but cannot relieve a single hot key.
#[test]
fn splits_spread_the_load_but_not_a_hot_key() {
    let hottest = |set: &[&str]| {
        measured(&run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, END, set, &[])), "hottest")
    };
    let (whole, split) = (hottest(&["no_split=on"]), hottest(&[]));
    assert!(whole > 50.0 && split < whole - 10.0, "{whole} % and {split} %");
    let celebrity = hottest(&["load=hot-key"]);
    assert!(celebrity > 50.0, "{celebrity} %");
}

#[test]
fn a_scan_finds_a_shard_with_two_servers() {
    assert_full_scan_detects_violations(&LAB, &["serve_while_moving=on"], &["single-owner"]);
}
