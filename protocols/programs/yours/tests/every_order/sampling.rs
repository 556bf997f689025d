//! Random runs within a scope must end in a listed outcome. These scopes are too large for brute force.

use super::brute_force::{End, Observation, Position, first_failure, responses};
use super::differential::replay_outcomes;
use super::finish;
use super::generator::{Case, pick};
use run::search::every_order::{Allowance, Goal};
use sim::command::parse_command;
use sim::environment::random::KeyedRng;
use sim::{EventId, RunPosition, Time, TimedCommand, Trace, TraceRecorder};
use std::collections::BTreeSet;
use testkit::pick_by_test_depth;

/// Samples runs of many cases, each of which `widen` gives a larger scope. A sample is the outcomes that one run passes through.
fn assert_samples_are_listed(
    widen: impl Fn(&mut Case),
    sample: impl Fn(&mut Case, &Position) -> Vec<Observation>,
) {
    let seeds = pick_by_test_depth(4, 100);
    let mut distinct_count = 0;
    for mut case in (2_000..2_000 + seeds).map(Case::new) {
        widen(&mut case);
        let playback = case.board();
        let check = finish(&playback, &case.scope, Goal::Guide);
        let start = Position::new(&playback, &case.scope, check.granularity());
        let listed = replay_outcomes(&check, &start, &case);

        let sampled =
            BTreeSet::from_iter((0..pick_by_test_depth(40, 150)).flat_map(|_| sample(&mut case, &start)));
        for observation in &sampled {
            assert!(listed.contains_key(observation), "{observation:?} is not in {listed:?}: {case}");
        }
        distinct_count += sampled.len() as u64;
    }

    println!("{distinct_count} distinct outcomes in {seeds} cases");
    assert!(distinct_count > 2 * seeds, "the samples have only {distinct_count} distinct outcomes");
}

#[test]
fn random_moves_end_in_a_listed_outcome() {
    let widen = |case: &mut Case| {
        let scope = &mut case.scope;
        let allowances = [&mut scope.losses, &mut scope.duplicates, &mut scope.crashes, &mut scope.timeouts];
        let chosen = *pick(&[0, 1, 2, 3], &mut case.random);
        if let Some(Allowance::UpTo(count)) = allowances.into_iter().nth(chosen) {
            *count += 1;
        }
    };
    assert_samples_are_listed(widen, |case, start| random_walk(start, &mut case.random));
}

fn random_walk(position: &Position, random: &mut KeyedRng) -> Vec<Observation> {
    let moves = position.moves();
    let mut observations = Vec::from_iter(position.observe(&moves));
    if !moves.is_empty() {
        observations.extend(random_walk(&position.after(pick(&moves, random)), random));
    }
    observations
}

#[test]
fn ordinary_timed_runs_end_in_a_listed_outcome() {
    // In a timed run, every timer fires sooner or later.
    assert_samples_are_listed(|case| case.scope.timeouts = Allowance::Any, |case, _| vec![timed_run(case)]);
}

/// Plays the case outside move mode, with random latencies, and with its requests and faults at random times.
fn timed_run(case: &mut Case) -> Observation {
    let mut run = case.run();
    run.seed = case.random.random_below(1 << 40);
    let timeout = pick(&["timeout=90ms", "timeout=1s"], &mut case.random);
    for setting in ["latency_min=1ms", "latency_max=60ms", "sync_min=1ms", "sync_max=30ms", *timeout] {
        run.parameters.assign(setting).unwrap();
    }
    run.commands = timed_commands(case);
    run.sort_commands();

    let mut simulation = run.lab().start(run.simulator_setup());
    let mut trace = Trace::default();
    let end = RunPosition::end_of(Time::millis(4_000));
    simulation.advance(end, u64::MAX, &mut TraceRecorder::for_trace(&mut trace));

    match first_failure(run.lab(), &*simulation, &trace) {
        Some(event) => (End::Fails, responses(&trace, event)),
        None => (End::Answered, responses(&trace, EventId(u64::MAX))),
    }
}

fn timed_commands(case: &mut Case) -> Vec<TimedCommand> {
    let at = |millis| RunPosition::at(Time::millis(millis));
    let mut commands = Vec::new();
    let mut now = 0;
    for request in &case.scope.requests {
        now += case.random.random_between(1, 80);
        commands.push(TimedCommand::new(at(now), request.clone()));
    }

    let link = pick(&["n1->n2", "n2->n1", "c1->n1", "n1->c1"], &mut case.random);
    let node = pick(&["n1", "n2"], &mut case.random);
    let faults = [
        (case.scope.losses, vec![format!("drop {link}")]),
        (case.scope.duplicates, vec![format!("duplicate {link}")]),
        (case.scope.crashes, vec![format!("crash {node}"), format!("restart {node}")]),
    ];
    for (_, steps) in faults.iter().filter(|(allowance, _)| *allowance != Allowance::UpTo(0)) {
        let mut now = 0;
        for step in steps {
            now += case.random.random_between(1, 120);
            commands.push(TimedCommand::new(at(now), parse_command(step).unwrap()));
        }
    }
    commands
}
