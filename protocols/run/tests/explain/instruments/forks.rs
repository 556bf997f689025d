//! Tests of alternative futures: reseeding, comparing branches, and finding the point of no return.

use super::played;
use run::explain::compare::RunComparison;
use run::explain::failure_forecast::{
    self, FailureForecaster, FailureProbabilityEstimate, ForecastSamplingPlan, ViolationOnsetEstimate,
};
use run::search::failure_search::{FailureSearch, SearchGoal};
use run::{Playback, Run};
use sim::command::parse_command;
use sim::{RunPosition, Time};

fn at(playback: &mut Playback, millis: u64) {
    playback.jump_to(RunPosition::end_of(Time::millis(millis)));
}

#[test]
fn a_redraw_changes_the_future_and_nothing_before() {
    let plain = played("raft", 5, 3_000, &[]);
    let other = played("raft", 5, 3_000, &["1s reseed 1"]);
    let again = played("raft", 5, 3_000, &["1s reseed 1"]);
    let third = played("raft", 5, 3_000, &["1s reseed 2"]);
    assert_eq!(other.trace_digest(), again.trace_digest());
    let before = |playback: &Playback| {
        let trace = playback.trace();
        let count = trace.events.partition_point(|event| event.at < Time::millis(1_000));
        (
            count,
            trace.events.range(..count).map(|event| (event.at, event.actor, event.kind)).collect::<Vec<_>>(),
        )
    };
    assert_eq!(before(&plain), before(&other));
    assert_ne!(plain.trace().events.len(), other.trace().events.len());
    assert_ne!(other.trace_digest(), third.trace_digest());
    // Reseeding is an ordinary command, so a link includes it.
    let opened = Run::from_link(&other.shareable_link(), catalog::LABS).unwrap();
    assert_eq!(opened.run, *other.run());
}

#[test]
fn branches_diverge_at_the_added_command() {
    let mut playback = played("raft", 5, 3_000, &[]);
    at(&mut playback, 1_500);
    playback.issue_command(parse_command("crash @leader").unwrap()).unwrap();
    at(&mut playback, 3_000);
    let first = playback.branches()[0].run.clone();
    let mut other = RunComparison::new(&first);
    let mut slices = 0;
    while !other.advance_comparison(playback.trace(), 50) {
        slices += 1;
    }
    assert!(slices > 3);
    let difference = other.divergence().unwrap();
    assert!(difference.at >= Time::millis(1_500) && difference.at < Time::millis(1_600), "{difference:?}");
    assert!(difference.here.as_ref().unwrap().contains("crash"), "{difference:?}");
    assert!(difference.there.is_some());
    // A run does not differ from itself.
    let mut same = RunComparison::new(playback.run());
    while !same.advance_comparison(playback.trace(), 1_000) {}
    assert_eq!(same.divergence(), None);
}

/// A run that loses a write because it was acknowledged before it reached the disk.
fn lost_write() -> Playback {
    let mut run = Run::new(&crate::support::LAB);
    run.end = Time::millis(3_000);
    run.parameters.assign("ack_early=on").unwrap();
    let goal = SearchGoal::parse(&run, "linearizable").unwrap();
    let failure = if testkit::is_deep_test_run() {
        let mut search = FailureSearch::new(&run, goal);
        while !search.advance_and_check_done(u64::MAX) {}
        search.smallest_failure().map(|(found, broken, _)| (found, broken))
    } else {
        run.commands = ["1s crash n1 keep 0", "1.01s restart n1"]
            .map(|it| sim::command::parse_timed_command(it).unwrap())
            .into();
        (1..60).find_map(|seed| {
            let seeded = run.with_seed(seed);
            let broken = run::search::failure_search::run_until_violation(&seeded, goal).0?;
            Some((seeded, broken))
        })
    };
    let (found, broken) = failure.unwrap();
    let mut playback = Playback::new(found);
    playback.jump_to(RunPosition::end_of(broken.at));
    while playback.advance_seek_and_checks(100_000) != run::PlaybackProgress::Done {}
    playback
}

#[testkit::needs(deep)]
#[test]
fn failure_probability_rises_towards_the_violation() {
    // This simulates hundreds of futures. At quick depth, the UI's tests compute a few.
    let playback = lost_write();
    let (goal, broken, _) = failure_forecast::first_violation(&playback).unwrap();
    let plan = ForecastSamplingPlan::new(&playback, 24).unwrap();
    assert!(
        plan.fork_points().len() >= 4 && plan.fork_points().len() <= failure_forecast::MAX_FORK_POINTS,
        "{}",
        plan.fork_points().len()
    );
    assert!(plan.fork_points().iter().all(|step| step.at.at <= broken));
    let mut fate = FailureForecaster::new(plan.clone());
    while !fate.advance_and_check_done(50_000) {}
    assert_eq!(fate.finished_continuation_count(), plan.continuation_count());
    let points = fate.estimates();
    assert!(points.iter().all(|point| point.tried == 24 && point.broken <= 24));
    let share = |at: usize| points[at].failure_fraction().unwrap();
    let last = points.len() - 1;
    assert!(share(last) > share(0) || share(0) == 1.0, "{points:?}");
    // The results do not depend on how or in which order the futures are run.
    let mut alone = FailureForecaster::new(plan.clone());
    for number in (0..plan.continuation_count()).rev().step_by(7) {
        alone.record_result(number, plan.simulate_continuation(number));
    }
    let told: u32 = alone.estimates().iter().map(|point| point.broken).sum();
    assert!(told <= points.iter().map(|point| point.broken).sum());
    // Each example future can be reopened and has the reported outcome.
    for (step, point) in points.iter().enumerate().step_by(3) {
        for (which, breaks) in [(point.breaks, true), (point.escapes, false)] {
            let Some(run) = which.and_then(|which| plan.build_continuation_run(step, which)) else {
                continue;
            };
            assert_eq!(
                run::search::failure_search::run_until_violation(&run, goal).0.is_some(),
                breaks,
                "{step}"
            );
        }
    }
    if let Some(jump) = fate.largest_probability_jump() {
        assert!(jump.step > 0 && jump.after > jump.before);
    }
}

#[test]
fn a_run_without_a_violation_has_no_plan() {
    let playback = played("raft", 1, 1_000, &[]);
    assert!(
        failure_forecast::first_violation(&playback).is_none()
            && ForecastSamplingPlan::new(&playback, 10).is_none()
    );
}

#[test]
fn confidence_intervals_match_the_wilson_formula() {
    let point =
        |tried, broken| FailureProbabilityEstimate { tried, broken, ..FailureProbabilityEstimate::default() };
    assert_eq!(point(0, 0).failure_fraction(), None);
    assert_eq!(point(0, 0).confidence_interval(), (0.0, 1.0));
    let (low, high) = point(100, 50).confidence_interval();
    assert!((low - 0.404).abs() < 0.002 && (high - 0.596).abs() < 0.002, "{low} {high}");
    let (low, high) = point(10, 0).confidence_interval();
    assert!(low == 0.0 && (high - 0.278).abs() < 0.002, "{high}");
}

#[test]
fn only_significant_jumps_are_reported() {
    let playback = lost_write();
    let plan = ForecastSamplingPlan::new(&playback, 40).unwrap();
    let steps = plan.fork_points().len() as u64;
    let told = |share: &dyn Fn(u64) -> u64| {
        let mut fate = FailureForecaster::new(plan.clone());
        for number in 0..plan.continuation_count() {
            let (step, which) = (number % steps, number / steps);
            fate.record_result(number, Some(which < share(step)));
        }
        fate.largest_probability_jump()
    };
    let jump = told(&|step| if step < 2 { 4 } else { 38 }).unwrap();
    assert_eq!(jump.step, 2);
    assert!((jump.before - 0.1).abs() < 1e-9 && (jump.after - 0.95).abs() < 1e-9);
    assert_eq!(told(&|step| 20 + step % 2), None, "that is chance");
}

#[test]
fn conclusions_need_enough_samples() {
    let plan = ForecastSamplingPlan::new(&lost_write(), 40).unwrap();
    let steps = plan.fork_points().len() as u64;
    let told = |rounds: u64, share: &dyn Fn(u64) -> Option<u64>| {
        let mut fate = FailureForecaster::new(plan.clone());
        for number in 0..rounds * steps {
            let (step, which) = (number % steps, number / steps);
            fate.record_result(number, share(step).map(|share| which < share));
        }
        assert_eq!(fate.finished_continuation_count(), rounds * steps);
        fate.estimate_violation_onset()
    };
    assert_eq!(
        told(1, &|_| Some(40)),
        ViolationOnsetEstimate::TooFewSamples,
        "one of one is not nearly every one"
    );
    assert_eq!(
        told(40, &|_| None),
        ViolationOnsetEstimate::TooFewSamples,
        "what could not be told counts for nothing"
    );
    assert_eq!(told(40, &|_| Some(39)), ViolationOnsetEstimate::LikelyFromTheStart);
    assert_eq!(told(40, &|_| Some(1)), ViolationOnsetEstimate::StayedAvoidable);
    let gradual = |step: u64| Some(4 + 34 * step / (steps - 1).max(1));
    if steps > 8 {
        assert_eq!(told(40, &gradual), ViolationOnsetEstimate::ProbabilityRisesGradually);
    }
    assert!(matches!(told(40, &|step| Some(if step < 2 { 4 } else { 38 })), ViolationOnsetEstimate::At(_)));
}
