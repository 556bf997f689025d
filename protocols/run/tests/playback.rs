//! Tests the playback invariant: after any sequence of seeks, steps, commands, edits and undos, the state shown equals
//! a fresh run of the same commands up to the same moment.

#![allow(clippy::unwrap_used, reason = "a test")]

use crate::support;

use proptest::prelude::*;
use run::{Playback, PlaybackProgress, Run};
use sim::command::parse_command;
use sim::{EventId, RunPosition, Time};

fn short() -> Run {
    let mut run = Run::new(&support::LAB);
    run.end = Time::millis(2_000);
    run
}

/// Formats everything that the UI can see at the moment shown.
fn visible_state(playback: &Playback) -> String {
    format!("{:#?}\n{:#?}", playback.view(), playback.invariant_statuses())
}

/// Asserts that the state shown and the computed trace equal those of a fresh playback of the same run.
fn assert_matches_fresh_run(playback: &mut Playback) {
    while playback.advance_seek_and_checks(777) != PlaybackProgress::Done {}
    let mut fresh = Playback::new(playback.run().clone());
    fresh.jump_to(playback.shown_moment());
    let (old, new) = (visible_state(playback), visible_state(&fresh));
    let (old, new): (Vec<&str>, Vec<&str>) = (old.lines().collect(), new.lines().collect());
    assert_same(&format!("at {} of\n{:?}", playback.shown_moment(), playback.run()), &old, &new);
    assert_eq!(playback.state_digest(), fresh.state_digest());
    assert_eq!(playback.trace_digest(), fresh.trace_digest());
    let events = playback.shown_event_count();
    let (old, new) = (playback.trace(), fresh.trace());
    assert_eq!(fresh.shown_event_count(), events);
    assert_same("events", &listed(old.events.range(..events.0 as usize)), &listed(&new.events));
    let before = |event: EventId| event < events;
    assert!(old.facts.iter().filter(|fact| before(fact.event)).eq(&new.facts));
    assert!(old.history.iter().filter(|(event, _)| before(*event)).eq(&new.history));
    assert!(old.timeline.marks.iter().filter(|mark| before(mark.event)).eq(&new.timeline.marks));
    let sent = new.timeline.arrows.len();
    for (old, new) in old.timeline.arrows.range(..sent).zip(&new.timeline.arrows) {
        assert_eq!((old.sent, old.from, old.to, old.sent_by), (new.sent, new.from, new.to, new.sent_by));
        if new.end != sim::trace::timeline_data::MessageOutcome::InFlight {
            assert_eq!(old, new);
        }
    }
    for (old, new) in old.timeline.lanes.iter().zip(&new.timeline.lanes) {
        assert!(old.bands.iter().filter(|band| before(band.event)).eq(&new.bands));
    }
    fresh.jump_to(playback.latest_simulated_moment());
    assert_same("all events", &listed(&playback.trace().events), &listed(&fresh.trace().events));
    assert_same("all operations", &playback.trace().timeline.operations, &fresh.trace().timeline.operations);
    assert_same("all arrows", &listed(&playback.timeline().arrows), &listed(&fresh.timeline().arrows));
    fresh.jump_to(playback.shown_moment());
    while fresh.advance_seek_and_checks(10_000) != PlaybackProgress::Done {}
    assert_eq!(fresh.first_checked_guarantee_verdict(), playback.first_checked_guarantee_verdict());
    assert_eq!(fresh.guarantee_statuses(), playback.guarantee_statuses());
}

fn listed<T>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    items.into_iter().collect()
}

/// Asserts that two lists are equal, reporting their first difference.
fn assert_same<T: PartialEq + std::fmt::Debug>(what: &str, old: &[T], new: &[T]) {
    let differs = old.iter().zip(new).position(|(a, b)| a != b);
    if let Some(at) = differs {
        panic!("{what}: number {at} is {:?}, in a fresh run {:?}", old[at], new[at]);
    }
    assert_eq!(old.len(), new.len(), "{what}");
}

#[derive(Clone, Debug)]
enum Action {
    Seek(u64, u32),
    Slice(u64, u64),
    Play(u64),
    Step,
    Back,
    Next,
    Previous,
    Act(usize),
    Undo,
    Redo,
    Toggle(usize),
    Remove(usize),
    Move(usize, u64, u32),
    Set(usize),
    Switch(usize),
    End(u64),
}

const COMMANDS: &[&str] = &[
    "crash n1",
    "crash n1 keep 0",
    "restart n1",
    "partition n1 | n2 n3",
    "reconnect",
    "pause n1 for 50ms",
    "drop next 2 n1→c1",
    "deliver n1→c1",
    "hold all",
    "release",
    "set ack_early=on",
    "put c1 77",
    "fire c2 think",
    "heal",
    "slow n1 5x for 100ms",
    "clock n1 drift 200ppm",
    "duplicate c1→n1",
    "reseed 5",
];
const SETTINGS: &[&str] = &["nodes=2", "clients=4", "loss=500", "ack_early=on", "ack_early=off"];

fn action() -> impl Strategy<Value = Action> {
    let at = || 0u64..2_200_000_000;
    let after = prop_oneof![Just(0u32), 0u32..4, Just(u32::MAX)];
    prop_oneof![
        3 => (at(), after.clone()).prop_map(|(at, after)| Action::Seek(at / 1_000_000 * 1_000_000, after)),
        2 => (at(), 1u64..400).prop_map(|(at, events)| Action::Slice(at, events)),
        3 => (1u64..300_000_000).prop_map(Action::Play),
        4 => Just(Action::Step),
        3 => Just(Action::Back),
        2 => Just(Action::Next),
        2 => Just(Action::Previous),
        6 => (0..COMMANDS.len()).prop_map(Action::Act),
        3 => Just(Action::Undo),
        2 => Just(Action::Redo),
        1 => (0usize..8).prop_map(Action::Toggle),
        1 => (0usize..8).prop_map(Action::Remove),
        1 => (0usize..8, at(), after).prop_map(|(which, at, after)| Action::Move(which, at / 1_000_000 * 1_000_000, after)),
        1 => (0..SETTINGS.len()).prop_map(Action::Set),
        1 => (0usize..4).prop_map(Action::Switch),
        1 => (300u64..2_500).prop_map(Action::End),
    ]
}

fn perform(playback: &mut Playback, action: &Action) {
    match *action {
        Action::Seek(at, after) => playback.jump_to(RunPosition { at: Time(at), after }),
        Action::Slice(at, events) => {
            playback.seek(RunPosition::end_of(Time(at)));
            playback.advance_seek_and_checks(events);
        }
        Action::Play(span) => playback.advance_to(Time(playback.shown_moment().at.0 + span)),
        Action::Step => drop(playback.try_step_one_event()),
        Action::Back => drop(playback.step_back()),
        Action::Next => drop(playback.try_seek_next_significant_event()),
        Action::Previous => drop(playback.try_seek_previous_significant_event()),
        Action::Act(which) => drop(playback.issue_command(parse_command(COMMANDS[which]).unwrap())),
        Action::Undo => drop(playback.undo()),
        Action::Redo => drop(playback.redo()),
        Action::Toggle(which) => drop(playback.toggle_command(which)),
        Action::Remove(which) => drop(playback.remove_command(which)),
        Action::Move(which, at, after) => {
            let _ = playback.move_command(which, RunPosition { at: Time(at), after });
        }
        Action::Set(which) => drop(playback.set_parameter(SETTINGS[which])),
        Action::Switch(branch) => playback.switch_to_branch(branch),
        Action::End(millis) => playback.set_end_time(Time::millis(millis)),
    }
}

/// Applies the actions to a run, checking the playback invariant along the way.
fn check_actions(mut run: Run, actions: &[Action], every: u64, chaos: bool) {
    run.end = Time::millis(2_000);
    if chaos {
        run.chaos = sim::command::chaos::ChaosLevel::High;
    }
    let mut playback = Playback::new(run);
    playback.set_events_per_keyframe(every);
    playback.set_memory_budget(300_000);
    for (at, action) in actions.iter().enumerate() {
        perform(&mut playback, action);
        // Sometimes let several actions pile up before any pending work is done.
        if at % 3 != 1 {
            assert_matches_fresh_run(&mut playback);
        }
    }
    assert_matches_fresh_run(&mut playback);
}

fn keyframe_interval() -> impl Strategy<Value = u64> {
    prop_oneof![Just(7u64), Just(50), Just(4_000)]
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: testkit::pick_by_test_depth(24, ProptestConfig::default().cases),
        max_shrink_iters: 400, failure_persistence: None, ..ProptestConfig::default()
    })]

    #[test]
    fn what_is_shown_is_a_function_of_the_run_and_the_moment(
        actions in prop::collection::vec(action(), 1..25),
        every in keyframe_interval(),
        chaos in any::<bool>(),
    ) {
        check_actions(short(), &actions, every, chaos);
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: testkit::pick_by_test_depth(1, 24), max_shrink_iters: 100, failure_persistence: None, ..ProptestConfig::default()
    })]

    #[test]
    fn the_playback_invariant_holds_for_every_lab(
        actions in prop::collection::vec(action(), 1..12),
        every in keyframe_interval(),
        chaos in any::<bool>(),
    ) {
        for lab in catalog::LABS {
            check_actions(Run::new(*lab), &actions, every, chaos);
        }
    }
}

#[test]
fn stepping_visits_every_event_both_ways() {
    let mut playback = Playback::new(short());
    playback.jump_to(RunPosition::at(Time::millis(200)));
    playback.issue_command(parse_command("crash n1").unwrap()).unwrap();
    playback.jump_to(RunPosition::START);
    let mut forwards = vec![playback.shown_event_count().0];
    while playback.shown_moment().at < Time::millis(300) && playback.try_step_one_event() {
        forwards.push(playback.shown_event_count().0);
    }
    assert!(forwards.len() > 100);
    assert!(forwards.is_sorted_by(|a, b| a < b));
    let mut backwards = vec![playback.shown_event_count().0];
    while playback.step_back() {
        backwards.push(playback.shown_event_count().0);
        assert!(backwards.len() < 10_000, "stuck at {}", playback.shown_moment());
    }
    backwards.reverse();
    assert_eq!(forwards, backwards);
}

#[test]
fn acting_in_the_past_makes_a_branch_and_undo_goes_back() {
    let mut playback = Playback::new(short());
    playback.advance_to(Time::millis(500));
    assert!(!playback.is_showing_past());
    let acted = playback.issue_command(parse_command("crash n2").unwrap()).unwrap();
    assert!(!acted.branched, "nothing came after");
    playback.advance_to(Time::millis(900));
    let future = playback.trace_digest();
    playback.jump_to(RunPosition::end_of(Time::millis(700)));
    assert!(playback.is_showing_past());
    let acted = playback.issue_command(parse_command("crash n1").unwrap()).unwrap();
    assert!(acted.branched && !playback.is_showing_past());
    assert_eq!((playback.branches().len(), playback.current_branch_index()), (2, 1));
    assert_eq!(playback.next_undo_label().as_deref(), Some("crash n1"));
    assert_eq!(playback.undo().as_deref(), Some("crash n1"));
    while playback.advance_seek_and_checks(100) != PlaybackProgress::Done {}
    assert_eq!((playback.branches().len(), playback.current_branch_index()), (2, 0), "what it led to stays");
    assert_eq!(playback.run().commands.len(), 1);
    assert!(playback.is_showing_past(), "the old future is back");
    playback.jump_to(RunPosition::end_of(Time::millis(900)));
    assert_eq!(playback.trace_digest(), future);
    assert_eq!(playback.redo().as_deref(), Some("crash n1"));
    assert_eq!((playback.branches().len(), playback.current_branch_index()), (2, 1));
    playback.switch_to_branch(0);
    while playback.advance_seek_and_checks(100) != PlaybackProgress::Done {}
    assert_eq!(playback.latest_simulated_moment(), RunPosition::end_of(Time::millis(900)));
    assert_eq!(playback.run().commands.len(), 1);
}

#[test]
fn undone_edits_stay_as_one_branch_until_redone() {
    let mut playback = Playback::new(short());
    let settle =
        |playback: &mut Playback| while playback.advance_seek_and_checks(100) != PlaybackProgress::Done {};
    for (ms, command) in [(300, "crash n2"), (500, "crash n1"), (700, "restart n2")] {
        playback.advance_to(Time::millis(ms));
        playback.issue_command(parse_command(command).unwrap()).unwrap();
    }
    playback.advance_to(Time::millis(900));
    let future = playback.trace_digest();
    for left in [2, 1, 0] {
        playback.undo().unwrap();
        settle(&mut playback);
        assert_eq!(playback.run().commands.len(), left);
        assert_eq!(
            (playback.branches().len(), playback.current_branch_index()),
            (2, 0),
            "the longest stands for all"
        );
    }
    playback.switch_to_branch(1);
    settle(&mut playback);
    assert_eq!(playback.run().commands.len(), 3);
    playback.jump_to(RunPosition::end_of(Time::millis(900)));
    assert_eq!(playback.trace_digest(), future);
    playback.switch_to_branch(0);
    for left in [1, 2, 3] {
        playback.redo().unwrap();
        settle(&mut playback);
        assert_eq!(playback.run().commands.len(), left);
    }
    assert_eq!((playback.branches().len(), playback.current_branch_index()), (1, 0));
    playback.jump_to(RunPosition::end_of(Time::millis(900)));
    assert_eq!(playback.trace_digest(), future);
}

/// Two potholes can violate the same guarantee, and one is disabled when the other is enabled.
#[test]
fn an_enabled_pothole_is_blamed_before_a_disabled_one() {
    let mut run = Run::new(catalog::lab("snapshot").unwrap());
    for set in ["no_markers=on", "load=off", "latency_min=20ms", "latency_max=20ms"] {
        run.parameters.assign(set).unwrap();
    }
    let late = ["1ms set no_markers=off", "1ms set late_markers=on", "10ms snapshot c1 at n1"];
    let asked = ["10ms snapshot c1 at n1", "900ms set late_markers=on", "900ms set no_markers=off"];
    for (commands, send, blamed) in [
        (late, "10ms send c2 20 from n1 to n2", "late_markers"),
        (asked, "10ms send c2 20 from n2 to n1", "no_markers"),
    ] {
        let mut run = run.clone();
        let commands = commands.into_iter().chain([send]);
        run.commands.extend(commands.map(|text| sim::command::parse_timed_command(text).unwrap()));
        run.commands.sort_by_key(|timed| timed.at);
        let mut playback = Playback::new(run);
        playback.jump_to(RunPosition::end_of(Time::millis(1_000)));
        while playback.advance_seek_and_checks(10_000) != PlaybackProgress::Done {}
        let blame = playback.attribute_violation("conservation");
        assert!(
            matches!(blame, run::ViolationCause::Pothole { id, .. } if id == blamed),
            "{blamed}: {blame:?}"
        );
    }
}

#[test]
fn a_lost_write_is_found_blamed_and_explained() {
    let mut run = short();
    run.parameters.assign("ack_early=on").unwrap();
    run.commands.push(sim::command::parse_timed_command("1s crash n1 keep 0").unwrap());
    run.commands.push(sim::command::parse_timed_command("1.01s restart n1").unwrap());
    let mut found = false;
    for seed in 1..60 {
        let mut playback = Playback::new(run.with_seed(seed));
        playback.jump_to(RunPosition::end_of(Time::millis(2_000)));
        while playback.advance_seek_and_checks(10_000) != PlaybackProgress::Done {}
        let run::LiveVerdict::Broken { at, .. } = *playback.first_checked_guarantee_verdict() else {
            continue;
        };
        found = true;
        let evidence = playback.counterexample().expect("it is broken and worked out");
        assert!(!evidence.operations.is_empty() && !evidence.moments.is_empty());
        assert!(evidence.moments.iter().any(|step| step.sentence.contains("n1 crashes")), "{evidence:#?}");
        assert!(matches!(
            playback.attribute_violation("linearizable"),
            run::ViolationCause::Pothole { id: "ack_early", .. }
        ));
        let promises = playback.guarantee_statuses();
        assert!(
            promises.iter().any(|p| p.guarantee == "no-lost-write" && p.holds == Some(false)),
            "{promises:?}"
        );
        playback.jump_to(RunPosition::at(at));
        assert!(
            matches!(playback.first_checked_guarantee_verdict(), run::LiveVerdict::Holds { .. }),
            "before it broke it held"
        );
        assert!(playback.counterexample().is_none());
    }
    assert!(found, "no seed lost a write");
}

/// Guarantees other than the lab's main one are also checked from the history, attributed and explained.
#[test]
fn every_claimed_guarantee_is_checked() {
    let mut run = short();
    run.parameters.assign("ack_early=on").unwrap();
    run.commands.push(sim::command::parse_timed_command("1s crash n1 keep 0").unwrap());
    run.commands.push(sim::command::parse_timed_command("1.01s restart n1").unwrap());
    let mut found = 0;
    for seed in 1..200 {
        let mut execution = run::report::RunExecution::new(&run.with_seed(seed));
        while !execution.poll_run_ended(10_000) {}
        while !execution.poll_checkers_done(1_000_000) {}
        let promises = execution.guarantee_statuses();
        let regular = promises.iter().find(|promise| promise.guarantee == "regular").unwrap();
        assert!(regular.holds.is_some(), "{regular:?}");
        let Some(broken) = &regular.broken else { continue };
        found += 1;
        assert!(broken.sentence.contains("more recent write"), "{broken:?}");
        assert!(!broken.operations.is_empty());
        let report = serde_json::to_value(execution.report()).unwrap();
        let claim = report["claims"].as_array().unwrap().iter().find(|claim| claim["guarantee"] == "regular");
        let claim = claim.unwrap();
        assert_eq!(claim["holds"], false);
        assert!(!claim["evidence"]["because"].as_array().unwrap().is_empty(), "{claim}");
        assert!(claim["blame"].as_str().unwrap().contains("pothole"), "{claim}");
        if !testkit::is_deep_test_run() {
            break;
        }
    }
    assert!(found > 0, "no seed read what was overwritten");
}

#[test]
fn why_leads_back_to_the_command() {
    let mut playback = Playback::new(short());
    playback.advance_to(Time::millis(500));
    playback.issue_command(parse_command("partition n1 | n2 n3 c1 c2").unwrap()).unwrap();
    playback.advance_to(Time::millis(1_000));
    let gave_up = playback.trace().events.iter().rposition(|record| {
        matches!(record.kind, sim::trace::EventKind::Timer(2)) && record.at > Time::millis(600)
    });
    let steps = playback.explain_event(EventId(gave_up.expect("a client gave up") as u64));
    assert!(steps.iter().any(|step| step.sentence.contains("blocked by a partition")), "{steps:#?}");
    assert!(steps.iter().any(|step| step.sentence.starts_with("n1 is partitioned from n2")), "{steps:#?}");
    let ok = playback.trace().facts.iter().find(|fact| fact.name == "acknowledged").unwrap().event;
    assert!(!playback.explain_event(ok).is_empty());
    let notes = playback.decision_notes_between(RunPosition::START, RunPosition::end_of(Time::millis(400)));
    assert!(notes.iter().any(|note| note.text.contains("waits for sync")));
}

#[test]
fn just_before_an_event_it_has_not_happened() {
    let mut run = short();
    // One command is scheduled at the start of an instant, and one is issued at the end of an instant.
    run.commands = vec![run::format::text_format::parse_timed_command("400ms crash n1").unwrap()];
    let mut playback = Playback::new(run);
    playback.advance_to(Time::millis(500));
    playback.issue_command(parse_command("restart n1").unwrap()).unwrap();
    playback.advance_to(Time::millis(700));
    let events = playback.trace().events.len() as u64;
    let commands = playback.timeline().marks.iter().map(|mark| mark.event.0).collect::<Vec<_>>();
    assert_eq!(commands.len(), 2);
    for event in commands.into_iter().chain((0..events).step_by(7)).map(EventId) {
        let (before, then) =
            (playback.position_before_event(event), playback.position_after_event(event).unwrap());
        playback.jump_to(before);
        assert!(playback.shown_event_count() <= event, "{event:?} has happened at {before}");
        assert!(before < then || before == RunPosition::START, "{before} {then}");
        playback.jump_to(then);
        assert!(playback.shown_event_count() > event);
    }
}

#[test]
fn a_run_stops_at_the_event_limit() {
    let mut playback = Playback::new(short());
    playback.set_max_events(200);
    playback.jump_to(RunPosition::end_of(Time::millis(2_000)));
    assert!(playback.stop_reason().is_some());
    assert!(playback.shown_event_count().0 >= 200 && playback.shown_event_count().0 < 220);
    assert!(!playback.try_step_one_event());
    playback.jump_to(RunPosition::START);
    assert!(playback.try_step_one_event());
}

#[test]
fn it_runs_until_a_condition() {
    let mut playback = Playback::new(short());
    let two = |playback: &Playback| playback.trace().history.len() >= 6;
    assert!(playback.run_until(&two, Time::millis(2_000), 100_000));
    assert_eq!(playback.trace().history.len(), 6);
    assert!(!playback.run_until(&|_| false, Time::millis(300), 100_000));
    assert_eq!(playback.shown_moment(), RunPosition::end_of(Time::millis(300)));
}
