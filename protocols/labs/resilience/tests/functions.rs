//! Tests of the serverless lab under all the faults that it tolerates.

use resilience::functions::LAB;
use resilience::functions::invariants::Invariant;
use sim::command::chaos::ChaosLevel;
use sim::{Lab, Time};
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{
    FinishedRun, assert_guarantees_hold_under_chaos, build_run_setup, parameters_with_overrides, run_to_end,
};

tests::conformance!(LAB);

#[test]
fn nothing_breaks_with_an_autoscaler() {
    assert_guarantees_hold_under_chaos(&LAB, 150, &["scaling=autoscaler"]);
    assert_guarantees_hold_under_chaos(
        &LAB,
        40,
        &["scaling=autoscaler", "target_utilisation=90", "period=60ms", "cold_start_time=2s"],
    );
}

#[test]
fn a_scan_finds_what_is_broken() {
    assert_full_scan_detects_violations(
        &LAB,
        &["pool_per_instance=on"],
        &[Invariant::NoConnectionExhaustion.name()],
    );
    assert_full_scan_detects_violations(&LAB, &["whole_batch=on"], &[Invariant::NoValidDeadLetters.name()]);
}

#[test]
fn no_claimed_guarantee_breaks_with_sqs() {
    assert_guarantees_hold_under_chaos(&LAB, 60, &["queue=sqs"]);
    assert_guarantees_hold_under_chaos(
        &LAB,
        60,
        &["queue=sqs-partial", "instances=2", "visibility_timeout=500ms"],
    );
}

/// Plays 25 s without load or cold starts.
fn play_commands(set: &[&str], commands: &[&str]) -> FinishedRun {
    let set = [&["load=off", "cold_start_time=0s"], set].concat();
    run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(25_000), &set, commands))
}

/// Returns the second in which each fact with this name happened.
fn seconds(played: &FinishedRun, name: &str) -> Vec<u64> {
    let facts = played.trace.facts.iter().filter(|fact| fact.name == name);
    facts.map(|fact| fact.at.0 / 1_000_000_000).collect()
}

fn broken(played: &FinishedRun) -> Vec<&'static str> {
    played.violations().into_iter().map(|(name, _)| name).collect()
}

const BAD_BATCH: &[&str] = &["1s order c1 milk", "1s order c2 bad", "1s order c3 tea"];

#[test]
fn sqs_retries_the_whole_batch_after_the_visibility_timeout() {
    let played = play_commands(&["queue=sqs"], BAD_BATCH);
    assert_eq!(seconds(&played, "invoked"), [1, 5, 9]);
    assert_eq!((seconds(&played, "done").len(), seconds(&played, "dead-lettered").len()), (1, 3));
    assert_eq!(broken(&played), [Invariant::NoValidDeadLetters.name()]);
}

#[test]
fn partial_batch_responses_retry_only_the_bad_order() {
    let played = play_commands(&["queue=sqs-partial"], BAD_BATCH);
    assert_eq!(seconds(&played, "invoked"), [1, 5, 9]);
    assert_eq!((seconds(&played, "done").len(), seconds(&played, "dead-lettered").len()), (2, 1));
    assert_eq!(broken(&played), [""; 0]);
}

#[test]
fn sqs_counts_a_delivery_that_no_function_ran() {
    let commands = ["500ms crash n3", "1s order c1 milk"];
    let played = play_commands(&["queue=sqs-partial", "instances=1"], &commands);
    assert!(broken(&played).contains(&Invariant::AttemptBeforeDeadLetter.name()));
    assert_eq!(broken(&play_commands(&["instances=1"], &commands)), [""; 0]);
}

#[test]
fn an_outage_dead_letters_a_valid_order_only_if_timeouts_count() {
    let outage = ["1s crash n2", "1s order c1 milk", "20s restart n2"];
    let patient = play_commands(&[], &outage);
    assert_eq!((seconds(&patient, "done").len(), broken(&patient)), (1, vec![]));
    let counting = play_commands(&["count_timeouts=on"], &outage);
    assert_eq!(
        (seconds(&counting, "done").len(), broken(&counting)),
        (0, vec![Invariant::NoValidDeadLetters.name()])
    );
    let claims = LAB.claims(&parameters_with_overrides(&LAB, &["count_timeouts=on"]));
    assert!(claims.iter().all(|claim| claim.guarantee != Invariant::NoValidDeadLetters.name()));
}
