//! Members that watch each other, under every fault they claim to stand.

use membership::swim::LAB;
use sim::chaos::Level;
use sim::lab::Lab;
use sim::trace::Recorder;
use sim::{Moment, Time};
use testkit::by_depth;
use tests::play::{play, setup, sound};

tests::conformance!(LAB);

#[test]
fn nothing_breaks_with_heartbeats_or_without_helpers() {
    sound(&LAB, 60, &["detector=timeout"]);
    sound(&LAB, 60, &["detector=phi"]);
    sound(&LAB, 60, &["helpers=0", "clients=4"]);
}

/// Not even while they start: what lies before the first heartbeat is no gap between two.
#[test]
fn nobody_is_buried_where_nothing_is_broken() {
    for detector in ["detector=swim", "detector=timeout", "detector=phi"] {
        for seed in 0..by_depth(2, 20) {
            let played = play(&LAB, setup(&LAB, seed, Level::None, Time::millis(20_000), &[detector], &[]));
            assert_eq!(sim::kit::facts(&played.trace, "buries"), 0.0, "{detector}, seed {seed}");
        }
    }
}

/// n1 hears that n2 died as number 3. Then comes what n3 had told it long before: n2 is alive, as number 2.
#[test]
fn a_scan_finds_what_old_news_revives() {
    let commands = [
        "1s crash n2",
        "5s cut n2→n1",
        "5s cut n4→n1",
        "5s hold n3→n1",
        "5.1s restart n2",
        "5.6s crash n2",
        "5.7s restart n2",
        "6.2s crash n2",
        "12s mend n4→n1",
        "13s deliver n3→n1 ping",
        "13.1s deliver n3→n1 ping",
        "13.2s deliver n3→n1 ping",
    ];
    let found = |pothole| {
        let set = ["nodes=4", "load=off", pothole];
        let mut running = LAB.start(setup(&LAB, 1, Level::None, Time::millis(15_000), &set, &commands));
        let looks = (1_300..1_500).map(|look| Moment::end_of(Time::millis(look * 10)));
        let mut names = looks.flat_map(|until| {
            running.advance(until, u64::MAX, &mut Recorder::silent());
            running.scan()
        });
        names.next().map(|(name, _)| name)
    };
    assert_eq!((found("old_news_revives=on"), found("old_news_revives=off")), (Some("no-way-back"), None));
}
