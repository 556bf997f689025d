//! Tests of event order, determinism, forks and command validation.

use super::support::chatter::Chatter;
use super::support::puppet::Puppets;
use super::support::{Run, list, setup};
use super::{ms, puppets};
use sim::command::chaos::ChaosLevel;
use sim::command::{parse_command, validate_command};
use sim::lab::StopReason;
use sim::trace::EventKind;
use sim::{ActorId, Parameters, Protocol, RunPosition, Simulation, Span, Time, TraceRecorder, World};
use std::collections::BTreeMap;

#[test]
fn too_much_at_one_instant_stops_with_a_reason() {
    let mut run: Run<Puppets> = Run::new(&[], &["10ms spin n1"]);
    let StopReason::Stuck(reason) = run.to(1_000) else { panic!("it went on") };
    assert!(reason.contains("1000000 events happened at 0.010 s"), "{reason}");
    assert_eq!(run.to(1_000), StopReason::Stuck(reason), "and stays there");
}

#[test]
fn a_command_is_ordered_within_its_instant() {
    // Three messages arrive at 10 ms, in the order of their senders.
    let with = |cut: &str| {
        let says = ["0s say n2 n1 a", "0s say n3 n1 b", "0s say n4 n1 c"];
        puppets(&[says[0], says[1], says[2], cut]).seen(1).len()
    };
    assert_eq!([with("10ms crash n4"), with("10ms partition n1")], [3, 0]);
    assert_eq!(
        [with("10ms+1 partition n1"), with("10ms+2 partition n1"), with("10ms+3 partition n1")],
        [1, 2, 3]
    );
}

#[test]
fn a_switched_off_command_does_nothing() {
    assert_eq!(puppets(&["off 0s partition n1", "0s say n1 n2 a"]).seen(2), ["10 n1 a"]);
}

#[test]
fn a_run_without_events_is_quiet() {
    let mut run: Run<Puppets> = Run::new(&[], &[]);
    assert_eq!(run.to(10), StopReason::NoMoreEvents);
    assert_eq!(run.world.moment().at, ms(10));
}

/// Creates a `Chatter` cluster with this chaos level.
fn chatter(seed: u64, level: ChaosLevel, commands: &[&str]) -> Run<Chatter> {
    let mut setup = setup::<Chatter>(seed, &[], commands);
    (setup.chaos, setup.end) = (level, ms(5_000));
    Run::of(setup)
}

#[test]
fn two_runs_of_one_seed_agree_event_by_event() {
    for seed in 0..6 {
        let (mut one, mut two) = (chatter(seed, ChaosLevel::High, &[]), chatter(seed, ChaosLevel::High, &[]));
        let until = RunPosition::end_of(ms(5_000));
        for step in 0.. {
            // Only one run records a trace, which must make no difference.
            let stop = one.world.advance(until, 1, &mut TraceRecorder::for_trace(&mut one.trace));
            assert_eq!(two.world.advance(until, 1, &mut TraceRecorder::discarding()), stop);
            assert_eq!(one.world.digest(), two.world.digest(), "seed {seed}, event {step}");
            if step % 97 == 0 {
                assert_eq!(one.world.state_digest(), two.world.state_digest(), "seed {seed}, event {step}");
            }
            if stop != StopReason::EventLimitReached {
                assert!(step > 1_000, "seed {seed}: only {step} events");
                break;
            }
        }
    }
}

#[test]
fn seeds_and_commands_change_the_digest() {
    let digest =
        |seed, commands: &[&str]| chatter(seed, ChaosLevel::None, commands).after(1_000).world.digest();
    assert_eq!(digest(1, &[]), digest(1, &[]));
    assert_ne!(digest(1, &[]), digest(2, &[]));
    assert_ne!(digest(1, &[]), digest(1, &["500ms pause n1 for 1ms"]));
}

#[test]
fn a_fork_goes_on_as_the_original_would() {
    for seed in 0..10 {
        let straight = chatter(seed, ChaosLevel::Medium, &[]).after(5_000).world;
        let mut stem = chatter(seed, ChaosLevel::Medium, &[]).after(1_000 + seed * 300);
        let mut fork = stem.world.fork();
        fork.advance(RunPosition::end_of(ms(5_000)), u64::MAX, &mut TraceRecorder::discarding());
        assert_eq!((fork.digest(), fork.state_digest()), (straight.digest(), straight.state_digest()));
        stem.to(5_000);
        assert_eq!(stem.world.state_digest(), straight.state_digest(), "the fork left its stem alone");
    }
}

#[test]
fn advancing_in_slices_gives_the_same_run() {
    let whole = chatter(3, ChaosLevel::High, &[]).after(5_000).world.state_digest();
    let mut pieces = chatter(3, ChaosLevel::High, &[]);
    for millis in (0..=5_000).step_by(7).chain([5_000]) {
        pieces.to(millis);
    }
    assert_eq!(pieces.world.state_digest(), whole);
}

#[test]
fn a_manual_command_runs_before_the_next_event() {
    let mut run = chatter(5, ChaosLevel::None, &[]).after(300);
    let at = run.world.hand_moment();
    let next = run.world.next().unwrap();
    assert!(at.at >= ms(300) && at.at < next.at, "{at} not before {}", next.at);
    let text = format!("{at} crash n1");
    run.world.set_commands(list(&[&text]));
    run.to(400);
    assert_eq!(run.trace.timeline.marks.len(), 1);
    let mut again = chatter(5, ChaosLevel::None, &[&text]);
    again.to(400);
    assert_eq!(again.world.state_digest(), run.world.state_digest());
}

#[test]
fn adding_commands_during_a_run_is_the_same_as_scripting_them() {
    let all = ["100ms crash n1", "200ms restart n1", "400ms crash n2", "500ms restart n2", "700ms pause n3"];
    let mut run = chatter(5, ChaosLevel::None, &[all[0], all[3]]).after(150);
    run.world.add_commands(&list(&all[1..2]));
    run.to(300);
    run.world.add_commands(&list(&all[2..3]));
    run.to(600);
    run.world.set_commands(list(&all));
    run.to(800);
    assert_eq!(run.trace.timeline.marks.len(), all.len());
    assert_eq!(run.world.state_digest(), chatter(5, ChaosLevel::None, &all).after(800).world.state_digest());
}

/// Counts the events by time, actor and kind, ignoring their run-wide IDs.
fn events(run: &Run<Chatter>, from: Time) -> BTreeMap<(u64, Option<ActorId>, u8), u32> {
    let mut events = BTreeMap::new();
    for event in run.trace.events.iter().filter(|event| event.at > from) {
        let kind = match event.kind {
            EventKind::Deliver(_) => 1,
            EventKind::Timer(_) => 2,
            EventKind::DiskSynced => 3,
            EventKind::Lost(_) => 4,
            _ => continue,
        };
        *events.entry((event.at.0, event.actor, kind)).or_default() += 1;
    }
    events
}

#[test]
fn one_lost_message_changes_little_elsewhere() {
    let (mut differing, mut all) = (0, 0);
    for seed in 0..20 {
        let plain = chatter(seed, ChaosLevel::None, &[]).after(5_000);
        // Drop the oldest message in flight at 500 ms.
        let lossy = chatter(seed, ChaosLevel::None, &["500ms drop *→*"]).after(5_000);
        assert!(lossy.idle_commands().is_empty());
        let (before, after) = (events(&plain, ms(500)), events(&lossy, ms(500)));
        all += before.values().sum::<u32>();
        differing +=
            before.iter().map(|(key, n)| n.abs_diff(after.get(key).copied().unwrap_or(0))).sum::<u32>();
    }
    let percent = f64::from(differing) * 100.0 / f64::from(all);
    println!("after one lost message {percent:.2} % of the later events differ ({differing} of {all})");
    assert!(differing > 0 && percent < 6.0, "{percent:.2} %");
}

#[test]
fn commands_are_checked_against_the_lab() {
    let parameters = Parameters::defaults(Puppets::parameters());
    let told = |text: &str| match validate_command::<Puppets>(&parse_command(text).unwrap(), &parameters) {
        Ok(()) => "fine".to_owned(),
        Err(why) => why.to_string(),
    };
    for fine in [
        "crash n5",
        "partition n1 c1 | n2",
        "reconnect n1 | n2",
        "pause c1",
        "crash @eldest",
        "byzantine n1 shout",
        "byzantine n1 off",
        "fire n1 bell",
        "set live=on",
        "say n1 n2 x",
        "ask c1 x",
        "drop *→n2 whatever",
        "link all ok",
        "heal n1",
    ] {
        assert_eq!(told(fine), "fine", "{fine}");
    }
    for (text, why) in [
        ("crash n6", "there is no node n6 (this run has n1 to n5)"),
        ("partition n1 | n2 n9", "there is no node n9 (this run has n1 to n5)"),
        ("pause c2", "there is no client c2 (this run has only c1)"),
        ("drop n1→n7", "there is no node n7 (this run has n1 to n5)"),
        ("crash c1", "crash applies only to nodes, but c1 is a client"),
        ("say c1 n2 x", "say applies only to nodes, but c1 is a client"),
        ("ask n1 x", "ask applies only to clients, but n1 is a node"),
        ("crash @eldst", "unknown role “eldst” (did you mean “eldest”?); this lab has eldest"),
        (
            "byzantine n1 shuot",
            "unknown Byzantine behaviour “shuot” (did you mean “shout”?); this lab has shout, mute, deaf",
        ),
        ("fire n1 drum", "unknown timer “drum”; this lab has bell, gong"),
        ("set nodes=3", "set: nodes cannot be changed during a run. Set it before the run starts"),
        ("set live=7", "set: “7” is not a valid value for live (allowed: on or off)"),
        ("say n1 n2", "say: say to whom, and what: say n1 n2 hello"),
    ] {
        assert_eq!(told(text), why, "{text}");
    }
    assert!(told("set speed=3").contains("unknown setting “speed”; this lab has nodes, stream"));
    assert!(told("set nods=3").contains("unknown setting “nods” (did you mean “nodes”?); this lab has"));
    let told = told("crsh n1");
    assert!(
        told.starts_with("unknown command “crsh” (did you mean “crash”?); this lab has say, cry"),
        "{told}"
    );
    assert!(told.contains(", partition, "), "{told}");
}

#[test]
fn chaos_runs_at_every_level_and_ends_healed() {
    for seed in 0..30 {
        for level in [ChaosLevel::Low, ChaosLevel::Medium, ChaosLevel::High] {
            let mut run = chatter(seed, level, &[]);
            assert_eq!(run.to(5_000), StopReason::ReachedTargetTime);
            let view = run.world.view();
            // A heal does not reset clocks, so only clock offsets may remain.
            let left = view.broken.iter().filter(|chip| !chip.text.contains("clock"));
            assert_eq!(left.count(), 0, "seed {seed}, {level}: {:?}", view.broken);
            assert!(view.actors.iter().all(|actor| actor.status == sim::view::ActorStatus::Up));
            assert!(!run.world.chaos().is_empty());
        }
    }
}

#[test]
fn a_big_cluster_of_spans_is_no_trouble() {
    let mut setup = setup::<Puppets>(
        1,
        &["nodes=200"],
        &["0s partition n1", "0s say n1 n200 a", "1ms heal", "2ms say n1 n200 b"],
    );
    setup.end = Time(Span::secs(1).0);
    let mut run = Run { world: World::<Puppets>::new(setup), trace: sim::Trace::default() };
    run.to(100);
    assert_eq!(run.deliveries(), [10, 12], "mended before the first would arrive");
}
