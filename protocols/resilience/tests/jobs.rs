//! Jobs under every fault that they claim to stand.

use resilience::jobs::LAB;
use resilience::jobs::invariants::Invariant;
use sim::Time;
use sim::chaos::Level;
use tests::conformance::scan_finds;
use tests::play::{broken, chaotic, play, setup, sound};

tests::conformance!(LAB);

#[test]
fn nothing_breaks_with_many_clients_and_with_few_workers() {
    sound(&LAB, 100, &["clients=10", "think=50ms", "workers=3"]);
    sound(&LAB, 50, &["workers=1", "later=100", "mails=4"]);
}

#[test]
fn a_scan_finds_what_is_broken() {
    scan_finds(&LAB, &["key_per_try=on"], &[Invariant::PaidOnce.name()]);
    scan_finds(&LAB, &["map_order=on"], &[Invariant::Replay.name()]);
}

/// The invariants that break in so many seconds.
fn broken_in(seconds: u64, set: &[&str], commands: &[&str]) -> Vec<&'static str> {
    let run = setup(&LAB, 1, Level::None, Time::millis(seconds * 1_000), set, commands);
    play(&LAB, run).broken().into_iter().map(|(name, _)| name).collect()
}

#[test]
fn jobs_have_more_time_once_the_model_is_set_to_think_longer() {
    assert_eq!(broken_in(20, &["give_up=60s"], &["1s set thinking=2s"]), [""; 0]);
}

#[test]
fn a_lost_job_is_missed_though_nothing_is_said_any_more() {
    let lost = ["1s order c1", "1.1s crash n2", "1.1s crash n3", "10s heal"];
    assert_eq!(broken_in(30, &["load=off", "later=0", "ack_first=on"], &lost), [Invariant::Ends.name()]);
    assert_eq!(broken_in(30, &["load=off", "later=0"], &lost), [""; 0]);
}

#[test]
fn a_deadly_job_has_to_end_though_no_other_waits() {
    assert_eq!(broken_in(30, &["load=off", "poison=on"], &["1s blank n1"]), [Invariant::Ends.name()]);
    assert_eq!(broken_in(30, &["load=off"], &["1s blank n1"]), [""; 0]);
}

/// c1 was cut off while hundreds of jobs went by, so its next one has a lower number than all of these. The service loses the
/// end of that one in a crash, and ends it once more.
#[test]
fn mails_are_remembered_whatever_the_number_of_their_job() {
    let busy = ["clients=12", "think=1ms", "reads_share=0", "later=0"];
    let commands =
        ["1ms cut c1", "70s mend", "70.52s disk n1 slow 100x", "70.56s crash n1 keep 0", "70.6s heal"];
    assert_eq!(broken_in(75, &busy, &commands), [""; 0]);
}

#[test]
fn a_flood_of_blank_orders_holds_nobody_up_for_long() {
    let mut run = chaotic(&LAB);
    run.chaos = Level::None;
    run.commands = vec![sim::command::parse_timed("2s blank n1").unwrap(); 300];
    assert!(broken(&run, 1).is_empty());
}
