//! Tests the failure detectors under every fault that they claim to tolerate.

use membership::swim::LAB;
use sim::command::chaos::ChaosLevel;
use sim::lab::Lab;
use sim::trace::TraceRecorder;
use sim::whiteboard::TraceSoFar;
use sim::{EventId, RunPosition, Time};
use testkit::pick_by_test_depth;
use tests::run_helpers::{
    FinishedRun, assert_guarantees_hold_under_chaos, build_run_setup, high_chaos_run,
    parameters_with_overrides, run_to_end, violated_guarantees,
};

/// n1 learns that n2 is dead at incarnation 3. Then it receives n3's delayed update that n2 is alive at incarnation 2.
const OLD_NEWS: &[&str] = &[
    "1s crash n2",
    "5s partition n2→n1",
    "5s partition n4→n1",
    "5s hold n3→n1",
    "5.1s restart n2",
    "5.6s crash n2",
    "5.7s restart n2",
    "6.2s crash n2",
    "12s reconnect n4→n1",
    "13s deliver n3→n1 ping",
    "13.1s deliver n3→n1 ping",
    "13.2s deliver n3→n1 ping",
];

tests::conformance!(LAB, scan_fires_with = (&["nodes=4", "load=off", "stale_gossip_revives=on"], OLD_NEWS));

#[test]
fn nothing_breaks_with_heartbeats_or_without_helpers() {
    assert_guarantees_hold_under_chaos(&LAB, 60, &["detector=timeout"]);
    assert_guarantees_hold_under_chaos(&LAB, 60, &["detector=phi"]);
    assert_guarantees_hold_under_chaos(&LAB, 60, &["indirect_probes=0", "clients=4"]);
}

/// This includes startup, because the time before the first heartbeat does not count as a gap.
#[test]
fn there_are_no_false_positives_without_faults() {
    for detector in ["detector=swim", "detector=timeout", "detector=phi"] {
        for seed in 0..pick_by_test_depth(2, 20) {
            let played = run_to_end(
                &LAB,
                build_run_setup(&LAB, seed, ChaosLevel::None, Time::millis(20_000), &[detector], &[]),
            );
            assert_eq!(
                sim::kit::count_facts_named(&played.trace, "declares-dead"),
                0.0,
                "{detector}, seed {seed}"
            );
        }
    }
}

#[test]
fn detection_time_waits_for_the_last_running_member() {
    let detection_time = |commands: &[&str]| {
        let (end, set) =
            (Time::millis(10_000), ["nodes=3", "detector=timeout", "period=100ms", "heartbeat_timeout=1s"]);
        let played = run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, end, &set, commands));
        LAB.measure(&played.trace, end)
            [LAB.measures().iter().position(|it| it.id == "detection_time").unwrap()]
    };
    assert!(detection_time(&[]).is_nan() && detection_time(&["2s crash n3", "2.2s restart n3"]).is_nan());
    for commands in [&["2s crash n3"][..], &["2s crash n3", "2.5s crash n2"]] {
        assert!((900.0..1_200.0).contains(&detection_time(commands)), "{commands:?}");
    }
    assert_eq!(detection_time(&["2s crash n3", "2s pause n2"]), 8_000.0);
}

#[test]
fn a_scan_finds_what_old_news_revives() {
    let found = |pothole| {
        let set = ["nodes=4", "load=off", pothole];
        let mut running =
            LAB.start(build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(15_000), &set, OLD_NEWS));
        let looks = (1_300..1_500).map(|look| RunPosition::end_of(Time::millis(look * 10)));
        let mut names = looks.flat_map(|until| {
            running.advance(until, u64::MAX, &mut TraceRecorder::discarding());
            running.scan()
        });
        names.next().map(|(name, _)| name)
    };
    assert_eq!(
        (found("stale_gossip_revives=on"), found("stale_gossip_revives=off")),
        (Some("monotonic-incarnations"), None)
    );
}

#[test]
fn nothing_breaks_when_replies_wait_for_the_disk() {
    assert_guarantees_hold_under_chaos(&LAB, 100, &["check_disk=on", "clients=6"]);
    assert_guarantees_hold_under_chaos(&LAB, 40, &["check_disk=on", "detector=phi"]);
}

fn run(seconds: u64, set: &[&str], commands: &[&str]) -> FinishedRun {
    run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(seconds * 1_000), set, commands))
}

#[test]
fn phi_learns_that_heartbeats_get_lost() {
    let false_alarms = |pause| {
        let played = run(60, &["detector=phi", "load=off", pause], &["0s link all loss 10%"]);
        sim::kit::count_facts_named(&played.trace, "declares-dead")
    };
    assert_eq!(false_alarms("acceptable_pause=3"), 0.0);
    let strict = false_alarms("acceptable_pause=0");
    assert!((1.0..400.0).contains(&strict), "{strict} false alarms");
}

#[test]
fn phi_still_finds_a_crashed_member() {
    let played = run(4, &["detector=phi", "load=off"], &["2s crash n2"]);
    assert_eq!(sim::kit::count_facts_named(&played.trace, "declares-dead"), 7.0);
}

/// Plain SWIM misses the gray failure, and the verdict says so.
#[test]
fn a_member_with_a_broken_disk_answers_pings_unless_it_checks_the_disk() {
    for fault in ["1s disk n2 slow 10000x", "1s disk n2 fail", "1s disk n2 full"] {
        let outcome = |check| {
            let played = run(6, &["clients=6", check], &[fault]);
            let names: Vec<_> = played.violations().into_iter().map(|(name, _)| name).collect();
            (sim::kit::count_facts_named(&played.trace, "declares-dead") > 0.0, names)
        };
        assert_eq!(outcome("check_disk=off"), (false, vec!["no-gray-failure"]), "{fault}");
        assert_eq!(outcome("check_disk=on"), (true, vec![]), "{fault}");
    }
}

#[test]
fn old_news_revives_is_found_in_a_few_seeds() {
    let mut run = high_chaos_run(&LAB);
    run.parameters.assign("stale_gossip_revives=on").unwrap();
    assert!(
        (920_000..920_010).any(|seed| violated_guarantees(&run, seed).contains("monotonic-incarnations"))
    );
}

#[test]
fn conflicting_settings_get_a_note() {
    let notes = |set: &[&str]| LAB.setting_warnings(&parameters_with_overrides(&LAB, set));
    assert!(
        notes(&[]).is_empty()
            && notes(&["nodes=3"]).is_empty()
            && notes(&["detector=phi", "phi_threshold=3"]).is_empty()
    );
    assert!(LAB.setting_warnings(&sim::Parameters::defaults_at_revision(LAB.parameters(), 1)).is_empty());
    for (set, expected) in [
        (&["detector=phi", "reset_incarnation=on"][..], "uses detector=swim"),
        (&["phi_threshold=3", "heartbeat_timeout=2s"], "ignores heartbeat_timeout, phi_threshold"),
        (&["ping_timeout=1s"], "ping_timeout=100ms"),
        (&["suspicion_max=2"], "suspicion_min=2"),
        (&["nodes=4", "indirect_probes=5"], "indirect_probes=2"),
        (&["detector=timeout", "heartbeat_timeout=50ms"], "heartbeat_timeout is shorter than period"),
    ] {
        let notes = notes(set);
        assert!(matches!(&notes[..], [note] if note.contains(expected)), "{set:?}: {notes:?}");
    }
}

#[test]
fn the_heartbeats_panel_tells_a_crash_from_a_network_fault() {
    let words_of_bars = |command: &str| {
        let end = Time::millis(4_000);
        let set = ["nodes=2", "clients=0", "load=off", "detector=timeout", "heartbeat_timeout=1s"];
        let played = run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, end, &set, &[command]));
        let past = TraceSoFar::new(&played.trace, EventId(played.trace.events.len() as u64), end, None);

        let panels = played.simulation.whiteboard(&past).unwrap().panels;
        let heartbeats = panels.iter().find(|panel| panel.id == "heartbeats").unwrap();
        Vec::from_iter(heartbeats.items().into_iter().flat_map(|item| item.words.clone()))
    };
    assert_eq!(words_of_bars("1s crash n2"), ["expired", "undetected", "detection"]);
    assert_eq!(words_of_bars("1s partition n2→n1"), ["network", "expired", "mistake"]);
}
