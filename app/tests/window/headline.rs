//! The headline reports the most serious problem at the current time.

use actions::verdict::Verdict;
use run::{Playback, PlaybackProgress, Run};
use sim::command::parse_timed_command;
use sim::{RunPosition, Time};
use state::failures::headline::VerdictHeadline;

fn headline(set: &[&str], commands: &[&str], seconds: u64) -> (Verdict, String) {
    headline_of("raft", set, commands, seconds)
}

fn headline_of(lab: &str, set: &[&str], commands: &[&str], seconds: u64) -> (Verdict, String) {
    let mut run = Run::new(catalog::lab(lab).unwrap());
    set.iter().for_each(|set| run.parameters.assign(set).unwrap());
    run.commands = commands.iter().map(|command| parse_timed_command(command).unwrap()).collect();
    run.end = Time::millis(seconds * 1_000);
    headline_at_end(run)
}

fn headline_of_file(text: &str) -> (Verdict, String) {
    headline_at_end(Run::parse(text, catalog::LABS).unwrap().run)
}

fn headline_at_end(run: Run) -> (Verdict, String) {
    let end = RunPosition::end_of(run.end);
    let mut playback = Playback::new(run);
    playback.seek(end);
    while playback.advance_seek_and_checks(1_000_000) != PlaybackProgress::Done {}
    let headline = VerdictHeadline::for_playback(&playback);
    (headline.verdict, headline.words)
}

#[test]
fn a_healthy_run_reports_that_its_guarantee_holds() {
    assert_eq!(headline(&[], &[], 3), (Verdict::Holds, "Linearizable so far".to_owned()));
}

#[test]
fn a_run_that_ends_before_convergence_is_due_is_not_fully_checked() {
    const FORGETFUL: &str = "class Node:
    def request(self, r):
        reply(r, {'value': []} if r['type'] == 'read' else {})
";
    let mut run = Run::new(catalog::lab("yours").unwrap());
    ["workload=g-set", "language=python"].iter().for_each(|set| run.parameters.assign(set).unwrap());
    run.parameters.set_code(Some(sim::ProgramSource::new(FORGETFUL)));
    run.end = Time::millis(1_500);
    assert_eq!(headline_at_end(run.clone()), (Verdict::Undecided, "Not fully checked".to_owned()));

    // At the same moment of a longer run, the deadline is still to come.
    run.end = Time::millis(10_000);
    let mut playback = Playback::new(run);
    playback.jump_to(RunPosition::end_of(Time::millis(1_500)));
    assert_eq!(VerdictHeadline::for_playback(&playback).verdict, Verdict::Holds);
}

#[test]
fn while_a_majority_is_down_nobody_can_write() {
    let (verdict, words) = headline(&[], &["3s crash n1", "3s crash n2", "3s crash n3"], 6);
    assert_eq!(verdict, Verdict::Undecided);
    assert!(["Writes are blocked", "Reads and writes are blocked"].contains(&words.as_str()), "{words}");
}

#[test]
fn while_a_majority_is_down_nobody_can_write_whether_anybody_tries_or_not() {
    let down = ["1s crash n1", "1s crash n2", "1s crash n3"];
    let nobody = (Verdict::Undecided, "Writes are blocked".to_owned());
    assert_eq!(headline(&["load=off"], &down, 2), nobody);
    assert_eq!(headline(&["load=off"], &["1s partition n1 n2 | n3 n4 | n5"], 2), nobody);
    assert_eq!(headline(&["load=off"], &down[..2], 2).0, Verdict::Holds);
}

#[test]
fn each_lab_says_which_quorums_its_writes_need() {
    let words = |lab, set: &[&str], commands: &[&str]| {
        headline_of(lab, &[&["load=off"], set].concat(), commands, 2).1
    };
    let crashed = ["1s crash n1", "1s crash n2", "1s crash n4", "1s crash n5"];
    assert_eq!(words("spanner", &["groups=2", "replicas=3"], &crashed), "Writes are blocked");
    assert_eq!(words("spanner", &["groups=2", "replicas=3"], &crashed[..2]), "Some writes are blocked");
    assert_eq!(
        words("regions", &[], &["1s partition n1 | n2 | n3 | n4 | n5 | n6 | n7"]),
        "Writes are blocked"
    );
    // Four of seven are a majority, but PBFT needs five.
    assert_eq!(words("pbft", &["f=2", "signatures=tags"], &crashed[..3]), "Writes are blocked");
    // A blockchain keeps growing with any number of miners.
    assert!(!words("blocks", &[], &crashed).contains("blocked"));
    assert!(!words("raft", &[], &["1s link n1->n2 loss 1%", "1s link all delay 1ms"]).contains("blocked"));
}

#[test]
fn the_lost_value_is_named() {
    let set = ["nodes=3", "load=off", "ack_before_majority=on"];
    let lost = ["1s partition @leader", "1.1s put c1 list=tea", "2s heal"];
    let (verdict, words) = headline(&set, &lost, 5);
    assert_eq!((verdict, words.as_str()), (Verdict::Violated, "Lost write: “tea”"));
}

#[test]
fn a_read_that_misses_an_acknowledged_write_is_a_stale_read() {
    let stale_leader = headline_of_file(include_str!("../../state/gallery/stale-leader.txt"));
    assert_eq!(stale_leader, (Verdict::Violated, "Stale read".to_owned()));
    let small_quorum = headline_of_file(include_str!("../../state/gallery/one-answer-is-enough.txt"));
    assert_eq!(small_quorum, (Verdict::NotGuaranteed, "Stale read (allowed by these settings)".to_owned()));
}

#[test]
fn a_read_of_a_value_that_nobody_wrote_is_not_called_stale() {
    let run = "potholes 1\nlab derived\nset load=off\nset non_atomic_version=on\nseed 16\nfor 388ms\n\
        at 200ms get c1 offer\nat 250ms put c3 offer=dates\n";
    assert_eq!(headline_of_file(run), (Verdict::Violated, "Read of unwritten value".to_owned()));
}

#[test]
fn a_lab_that_knows_where_a_value_came_from_names_the_anomaly() {
    let leak = headline_of_file(include_str!("../../state/gallery/somebody-elses-answer.txt"));
    assert_eq!(leak, (Verdict::Violated, "Data leaked to another tenant".to_owned()));
}

#[test]
fn a_lost_write_is_reported_even_if_the_settings_allow_it() {
    let (verdict, words) = headline_of_file(include_str!("../../state/gallery/kafka-acks-one.txt"));
    assert_eq!(verdict, Verdict::NotGuaranteed);
    assert!(words.ends_with("(allowed by these settings)"), "{words}");
}

#[test]
fn a_lost_write_is_named_when_several_invariants_fail_at_once() {
    assert_eq!(
        headline_of_file(include_str!("../../state/gallery/forgotten-write.txt")).1,
        "Lost write: “tea”"
    );
}

#[test]
fn a_wiped_disk_voids_the_guarantees() {
    let (verdict, words) = headline(&[], &["2s disk n1 wipe"], 3);
    assert_eq!(
        (verdict, words.as_str()),
        (Verdict::NotGuaranteed, "Linearizable so far (no longer guaranteed)")
    );
}

#[test]
fn only_a_fault_that_the_lab_does_not_tolerate_is_outside_the_fault_model() {
    let after = |fault| headline_of("dynamo", &["load=off"], &[fault], 2);
    assert_eq!(after("1s crash n1"), (Verdict::Holds, "Guarantees hold so far".to_owned()));
    assert_eq!(after("1s disk n1 wipe"), (Verdict::NotGuaranteed, "Outside the fault model".to_owned()));
}

/// Withdrawing 300 coins out of 200 must be reported, even though snapshot isolation allows it.
#[test]
fn an_anomaly_is_reported_even_if_the_isolation_level_allows_it() {
    let both = ["1s take c1 ann 150", "1s take c2 bob 150"];
    let of = |set: &str| headline_of("percolator", &["load=off", set], &both, 3);
    assert_eq!(
        of("isolation=snapshot"),
        (Verdict::NotGuaranteed, "Not serializable (allowed by these settings)".to_owned())
    );
    assert_eq!(of("isolation=serializable").0, Verdict::Holds);
}

#[test]
fn a_read_that_waits_at_one_standby_says_nothing_about_writes() {
    let settings = ["load=off", "clients=1", "copies=primary", "wait=none"];
    let commands = ["100ms put c1 plan=Pro", "1s pause n2", "1100ms get c1 plan to n2"];
    assert_eq!(headline_of("chain", &settings, &commands, 2).1, "Requests get no response");
}
