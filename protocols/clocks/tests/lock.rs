//! The lock under every fault it claims to stand.

use clocks::lock::LAB;
use sim::Time;
use sim::chaos::Level;
use testkit::by_depth;
use tests::conformance::scan_finds;
use tests::play::{play, setup, sound};

tests::conformance!(LAB);

#[test]
fn nothing_breaks_with_tokens_or_where_only_time_is_relied_on() {
    sound(&LAB, 60, &["store=token", "clients=5"]);
    sound(&LAB, 60, &["store=blind"]);
    sound(&LAB, 60, &["lock=redlock"]);
}

#[test]
fn a_scan_finds_what_is_broken() {
    scan_finds(&LAB, &["expire_by_wall_clock=on"], &["a-lease-lasts"]);
}

/// Chaos has only nodes lie. With numbers alone one such client locks all others out, or writes over them.
#[test]
fn tokens_stand_clients_who_claim_more_than_they_were_given() {
    let answered = |store: &str| {
        let runs = (0..by_depth(2, 20)).map(|seed| {
            let (set, lies) = ([store, "clients=4"], ["1s lie c1 intruder", "2s lie c2 intruder"]);
            let run = play(&LAB, setup(&LAB, seed, Level::Low, Time::millis(20_000), &set, &lies));
            assert_eq!((run.broken(), &*run.verdict()), (Vec::new(), "linearizable"), "{store}, seed {seed}");
            let honest = |o: &&sim::story::Operation| o.client == sim::ActorId::client(3);
            let operations = run.trace.story.operations.iter().filter(honest);
            operations.filter(|o| o.outcome == sim::story::Outcome::Ok).count()
        });
        runs.sum::<usize>()
    };
    assert!(answered("store=token") > 10 * answered("store=numbers"));
}
