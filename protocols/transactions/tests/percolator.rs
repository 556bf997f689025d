//! Snapshots under every fault that they claim to stand.

use sim::Time;
use sim::chaos::Level;
use sim::story::Outcome;
use tests::play::{chaotic, kept, play, setup, sound};
use transactions::percolator::LAB;

tests::conformance!(LAB);

#[test]
fn nothing_breaks_where_snapshots_are_enough() {
    sound(&LAB, 150, &["isolation=snapshot"]);
}

#[test]
fn nothing_breaks_where_everybody_wants_the_same_and_some_look_at_what_was() {
    sound(&LAB, 100, &["clients=8", "think=60ms", "looks=stale", "reads_share=60", "patience=300ms"]);
}

/// The checkers can tell the levels apart: what a weaker one lets through, they find broken by the name of the stronger one.
#[test]
fn snapshots_alone_let_write_skew_through() {
    let mut run = chaotic(&LAB);
    run.parameters.assign("isolation=snapshot").unwrap();
    for seed in 0..5 {
        assert_eq!(kept(&run, seed, "snapshot-isolation"), Some(true), "seed {seed}");
    }
    assert!((0..20).any(|seed| kept(&run, seed, "serializable") == Some(false)));
}

/// Nobody here only looks: all that the oracle may not hear of are refusals.
#[test]
fn a_refusal_has_its_place_in_the_order() {
    let even = ["load=off", "latency_min=10ms", "latency_max=10ms", "sync_min=0s", "sync_max=0s", "work=0s"];
    let broken_at = |mistake: &str| {
        let settings = [&even[..], &[mistake]].concat();
        let is_broken = |at: &u64| {
            let refused = format!("{at}ms take c3 ann 400 to n3");
            let commands = ["1s add c1 bob 100 to n3", "1.04s take c2 ann 150 to n2", &*refused];
            let setup = setup(&LAB, 1, Level::None, Time::millis(3_000), &settings, &commands);
            play(&LAB, setup).verdict() != "strict-serializable"
        };
        (1_000..1_300).step_by(5).filter(is_broken).collect::<Vec<_>>()
    };
    assert!(broken_at("missed_reads=on").contains(&1_090));
    assert_eq!(broken_at("missed_reads=off"), [0; 0]);
}

/// Whoever has committed answers its client, though it goes over to another pace between the two.
#[test]
fn a_pace_that_changes_on_the_way_costs_no_answer() {
    let even = ["load=off", "latency_min=10ms", "latency_max=10ms", "sync_min=0s", "sync_max=0s", "work=0s"];
    for (first, then) in [("one-by-one", "together"), ("together", "one-by-one")] {
        for at in (1_010..1_300).step_by(5) {
            let change = format!("{at}ms set pace={then}");
            let commands = ["1s take c1 ann bob cleo 10", &*change, "10s heal"];
            let pace = format!("pace={first}");
            let settings = [&even[..], &[&*pace]].concat();
            let setup = setup(&LAB, 1, Level::None, Time::millis(9_000), &settings, &commands);
            let outcomes: Vec<_> =
                play(&LAB, setup).trace.story.operations.iter().map(|it| it.outcome).collect();
            assert_eq!(outcomes, [Outcome::Ok], "{first}, and {then} from {at} ms on");
        }
    }
}
