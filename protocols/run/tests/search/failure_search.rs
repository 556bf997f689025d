//! Tests the search for guarantee violations: what it finds, what remains after shrinking, and that both are deterministic.

#![allow(clippy::unwrap_used, reason = "a test")]

use crate::support;

use run::Run;
use run::search::failure_search::{
    CandidateRunGenerator, FailureSearch, SearchGoal, SearchProgress, Shrinker, run_until_violation,
};
use sim::Time;
use testkit::{every_nth_unless_deep, pick_by_test_depth};

fn notebook(pothole: bool) -> Run {
    let mut run = Run::new(&support::LAB);
    run.end = Time::millis(pick_by_test_depth(1_000, 3_000));
    if pothole {
        run.parameters.assign("ack_early=on").unwrap();
    }
    run
}

/// The first violation found within `attempts` attempts, with its run.
fn first(
    hunt: &CandidateRunGenerator,
    attempts: u64,
) -> Option<(Run, run::search::failure_search::FoundViolation)> {
    (0..attempts).find_map(|number| hunt.run_candidate(number).found)
}

#[test]
fn a_sound_lab_is_not_broken() {
    let hunt = CandidateRunGenerator::new(&notebook(false), SearchGoal::AnyViolation);
    assert!(first(&hunt, pick_by_test_depth(10, 120)).is_none());
}

#[test]
fn each_promise_of_a_pothole_is_broken_and_made_small() {
    for name in
        every_nth_unless_deep(["any", "linearizable", "no-lost-write", "what-was-acknowledged-is-kept"], 4)
    {
        let run = notebook(true);
        let goal = SearchGoal::parse(&run, name).unwrap();
        let (found, broken) = first(&CandidateRunGenerator::new(&run, goal), 200)
            .unwrap_or_else(|| panic!("{name} was never broken"));
        let mut shrink = Shrinker::new(&found, broken.clone());
        while !shrink.advance_by_attempts(50) {}
        let small = shrink.smallest_run();
        assert_eq!(shrink.violation().goal, broken.goal, "{name}");
        assert_eq!(run_until_violation(small, broken.goal).0.as_ref(), Some(shrink.violation()), "{name}");
        // Expect a badly timed crash and a restart, plus a later read if the goal is a guarantee.
        assert!(small.commands.len() <= 4, "{name}: {} commands left: {small:?}", small.commands.len());
        assert_eq!(small.chaos, sim::command::chaos::ChaosLevel::None);
        // The shrunken run survives a round trip through text, so it refers to no actor that was removed.
        let lab = small.lab();
        let read = Run::parse(&small.to_text(None, None), &[lab]).unwrap();
        assert_eq!(&read.run, small, "{name}");
        assert!(shrink.stats().before >= small.commands.len());
        // Every remaining command is necessary.
        for at in 0..small.commands.len() {
            let mut less = small.clone();
            less.commands.remove(at);
            let left = run_until_violation(&less, broken.goal).0;
            assert!(
                left.is_none_or(|left| left.goal != broken.goal),
                "{name}: {} is superfluous",
                small.commands[at]
            );
        }
    }
}

/// A fault and its repair may have no effect together, although removing only one of them changes the run.
#[testkit::needs(deep)]
#[test]
fn what_is_superfluous_only_together_is_taken_out_together() {
    // Two complete shrinks. At quick depth, the test above covers shrinking.
    let run = notebook(true);
    let goal = SearchGoal::parse(&run, "what-was-acknowledged-is-kept").unwrap();
    let (found, broken) = first(&CandidateRunGenerator::new(&run, goal), 200).unwrap();
    let mut shrink = Shrinker::new(&found, broken);
    while !shrink.advance_by_attempts(50) {}
    let small = shrink.smallest_run().clone();
    let mut more = small.clone();
    let set_and_back = ["0s link all loss 100%", "1ms link all ok"];
    more.commands.extend(set_and_back.map(|text| sim::command::parse_timed_command(text).unwrap()));
    more.sort_commands();
    let (broken, _) = run_until_violation(&more, shrink.violation().goal);
    let broken = broken.expect("what is mended at once does no harm");
    let mut without = more.clone();
    without.commands.retain(|timed| !timed.to_string().contains("link all ok"));
    let alone = run_until_violation(&without, broken.goal).0;
    assert!(alone.is_none(), "without its end it does: {alone:?}");
    let mut shrink = Shrinker::new(&more, broken);
    while !shrink.advance_by_attempts(50) {}
    assert_eq!(shrink.stats().after, small.commands.len(), "{:?}", shrink.smallest_run().commands);
}

#[test]
fn a_hunt_is_the_same_each_time_whoever_does_which_part() {
    let hunt = CandidateRunGenerator::new(&notebook(true), SearchGoal::AnyViolation);
    let backwards: Vec<_> = (0..40).rev().map(|number| format!("{:?}", hunt.run_candidate(number))).collect();
    let forwards: Vec<_> = (0..40).map(|number| format!("{:?}", hunt.run_candidate(number))).collect();
    assert!(forwards.iter().eq(backwards.iter().rev()));
    assert!((0..40).any(|number| hunt.candidate_run(number).chaos != sim::command::chaos::ChaosLevel::None));
}

#[test]
fn what_cannot_be_broken_by_name_is_told() {
    let error = SearchGoal::parse(&notebook(false), "serializable").unwrap_err().to_string();
    assert!(error.contains("“notebook” has no guarantee called “serializable”. Choose one of"), "{error}");
    assert!(error.contains("linearizable") && error.contains("what was acknowledged is kept"), "{error}");
}

#[testkit::needs(deep)]
#[test]
fn a_chase_ends_with_the_same_run_in_slices_and_with_attempts_told_in_any_order() {
    // Three complete searches. At quick depth, the tests above cover finding, shrinking and the order of attempts.
    let mut whole = FailureSearch::new(&notebook(true), SearchGoal::AnyViolation);
    while !whole.advance_and_check_done(u64::MAX) {}
    let mut sliced = FailureSearch::new(&notebook(true), SearchGoal::AnyViolation);
    while !sliced.advance_and_check_done(700) {}
    let mut shared = FailureSearch::new(&notebook(true), SearchGoal::AnyViolation);
    while !shared.is_shrinking() {
        let batch: Vec<_> = std::iter::from_fn(|| shared.next_job()).take(7).collect();
        batch.into_iter().rev().for_each(|job| shared.record_job_result(job.run_to_completion()));
    }
    while !shared.advance_and_check_done(u64::MAX) {}
    for chase in [&sliced, &shared] {
        assert_eq!(chase.smallest_failure(), whole.smallest_failure());
    }
    assert_eq!(whole.progress(), SearchProgress::Done);
    let mut early = FailureSearch::new(&notebook(true), SearchGoal::AnyViolation);
    assert!(!early.try_start_shrinking(), "nothing was found yet");
    assert!(matches!(early.progress(), SearchProgress::Hunting { attempts: 0, .. }));
}

#[test]
fn independent_attempts_can_drive_a_chase() {
    let mut chase = FailureSearch::new(&notebook(true), SearchGoal::AnyViolation);
    while chase.smallest_failure().is_none() {
        let number = chase.claim_attempt_number().filter(|number| *number < 200).unwrap();
        chase.record_attempt(chase.candidate_generator().run_candidate(number));
    }
    assert!(chase.try_start_shrinking());
}

/// A run with a single broadcast.
fn short_broadcast() -> Run {
    let mut run = Run::new(catalog::lab("yours").unwrap());
    for setting in ["workload=broadcast", "load=off", "nodes=2", "clients=2"] {
        run.parameters.assign(setting).unwrap();
    }
    run.commands = vec![sim::command::parse_timed_command("10ms broadcast c1 7").unwrap()];
    run.end = Time::millis(150);
    run
}

#[test]
fn every_single_fault_of_a_short_run_is_tried() {
    let run = short_broadcast();
    let mut execution = run::report::RunExecution::new(&run);
    execution.poll_run_ended(u64::MAX);
    let messages = execution.trace().timeline.arrows.len() as u64;
    let mut chase = FailureSearch::new(&run, SearchGoal::AnyViolation);
    while chase
        .single_fault_coverage()
        .is_none_or(|faults| faults.tried_fault_count < faults.total_fault_count)
    {
        assert!(
            !chase.advance_and_check_done(u64::MAX) && chase.total_runs_and_events().0 < 2_000,
            "{:?}",
            chase.smallest_failure()
        );
    }
    let faults = chase.single_fault_coverage().unwrap();
    // Each message can be lost, late or duplicated, and the nodes can crash or be cut off.
    assert!(faults.total_fault_count > 3 * messages, "{faults:?} for {messages} messages");
    let covered = chase.covered_cases();
    assert!(
        covered.iter().any(|case| case.requests.is_empty() && case.runs >= faults.total_fault_count),
        "{covered:?}"
    );
    assert!(faults.to_string().contains(&format!("all {}", faults.total_fault_count)));
    assert!(faults.to_string().contains("not a proof"));
}

#[test]
fn shrinking_keeps_the_workload_that_a_program_was_written_for() {
    let with_program = |run: &Run, text: &str| {
        let mut run = run.clone();
        run.parameters.set_code(Some(sim::ProgramSource::new(text)));
        run
    };
    let mut run = Run::new(catalog::lab("yours").unwrap());
    run.parameters.assign("workload=echo").unwrap();
    let wrong = with_program(&run, "fn request(r) { reply(r, #{ echo: 0 }); }");
    let mut shrink = Shrinker::new(&wrong, run_until_violation(&wrong, SearchGoal::AnyViolation).0.unwrap());
    while !shrink.advance_by_attempts(50) {}
    assert_eq!(shrink.smallest_run().parameters.get_choice("workload"), "echo");
    let fixed = with_program(shrink.smallest_run(), "fn request(r) { reply(r, #{ echo: r.echo }); }");
    assert_eq!(run_until_violation(&fixed, SearchGoal::AnyViolation).0, None);
}
