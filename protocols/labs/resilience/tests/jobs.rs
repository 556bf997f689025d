//! Tests of the durable execution lab under all the faults that it tolerates.

use resilience::jobs::LAB;
use resilience::jobs::invariants::Invariant;
use sim::Time;
use sim::command::chaos::ChaosLevel;
use sim::trace::timeline_data::OperationOutcome;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{
    FinishedRun, assert_guarantees_hold_under_chaos, build_run_setup, high_chaos_run, run_to_end,
    violated_guarantees,
};

tests::conformance!(LAB);

#[test]
fn nothing_breaks_with_many_clients_and_with_few_workers() {
    assert_guarantees_hold_under_chaos(&LAB, 100, &["clients=10", "think_time=50ms", "workers=3"]);
    assert_guarantees_hold_under_chaos(&LAB, 50, &["workers=1", "postponed_share=100", "emails=4"]);
}

#[test]
fn a_scan_finds_what_is_broken() {
    assert_full_scan_detects_violations(
        &LAB,
        &["key_per_attempt=on"],
        &[Invariant::AtMostOncePayment.name()],
    );
    assert_full_scan_detects_violations(
        &LAB,
        &["map_order=on", "on_mismatch=fail"],
        &[Invariant::DeterministicReplay.name(), Invariant::AtLeastOnceEmail.name()],
    );
}

/// Runs the lab for `seconds` and returns the violated invariants.
fn broken_in(seconds: u64, set: &[&str], commands: &[&str]) -> Vec<&'static str> {
    let run = build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(seconds * 1_000), set, commands);
    run_to_end(&LAB, run).violations().into_iter().map(|(name, _)| name).collect()
}

#[test]
fn raising_the_model_latency_extends_the_time_limit() {
    assert_eq!(broken_in(20, &["client_deadline=60s"], &["1s set model_latency=2s"]), [""; 0]);
}

#[test]
fn a_lost_job_is_detected_without_further_facts() {
    let lost = ["1s order c1", "1.1s crash n2", "1.1s crash n3", "10s heal"];
    assert_eq!(
        broken_in(30, &["load=off", "postponed_share=0", "ack_first=on"], &lost),
        [Invariant::Termination.name()]
    );
    assert_eq!(broken_in(30, &["load=off", "postponed_share=0"], &lost), [""; 0]);
}

#[test]
fn a_poison_job_must_end_even_if_it_blocks_no_other() {
    assert_eq!(
        broken_in(30, &["load=off", "no_dead_letter_queue=on"], &["1s blank n1"]),
        [Invariant::Termination.name()]
    );
    assert_eq!(broken_in(30, &["load=off"], &["1s blank n1"]), [""; 0]);
}

/// c1 is partitioned while hundreds of jobs run, so its next job has a lower ID than all of them. The service loses that job's
/// end in a crash, and ends it again.
#[test]
fn emails_are_remembered_regardless_of_job_id() {
    let busy = ["clients=12", "think_time=1ms", "reads_share=0", "postponed_share=0"];
    let commands = [
        "1ms partition c1",
        "70s reconnect",
        "70.52s disk n1 slow 100x",
        "70.56s crash n1 keep 0",
        "70.6s heal",
    ];
    assert_eq!(broken_in(75, &busy, &commands), [""; 0]);
}

#[test]
fn a_flood_of_poison_orders_does_not_block_others_for_long() {
    let mut run = high_chaos_run(&LAB);
    run.chaos = ChaosLevel::None;
    run.commands = vec![sim::command::parse_timed_command("2s blank n1").unwrap(); 300];
    assert!(violated_guarantees(&run, 1).is_empty());
}

/// Plays one order with one mail for 20 s.
fn one_order(set: &[&str], commands: &[&str]) -> FinishedRun {
    let set = [&["load=off", "postponed_share=0", "emails=1"], set].concat();
    let commands = [&["100ms order c1"], commands].concat();
    run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(20_000), &set, &commands))
}

/// Returns the order's outcome, the number of payments and of mails, and the invariants that broke.
fn result(played: &FinishedRun) -> (OperationOutcome, usize, usize, Vec<&'static str>) {
    let count = |name| played.trace.facts.iter().filter(|fact| fact.name == name).count();
    let broken = played.violations().into_iter().map(|(name, _)| name).collect();
    (played.trace.timeline.operations[0].outcome, count("pays"), count("mails"), broken)
}

/// Crashes whichever worker has the mail step, three times in a row.
const THREE_CRASHES: &[&str] = &[
    "350ms crash n2",
    "400ms restart n2",
    "840ms crash n3",
    "900ms restart n3",
    "1340ms crash n2",
    "1400ms restart n2",
];

#[test]
fn a_paid_job_is_retried_until_its_mail_is_sent() {
    assert_eq!(result(&one_order(&[], THREE_CRASHES)), (OperationOutcome::Ok, 1, 1, vec![]));
}

#[test]
fn a_paid_job_that_runs_out_of_retries_is_neither_ok_nor_mailed() {
    let played = one_order(&["retries=limited"], THREE_CRASHES);
    assert_eq!(result(&played), (OperationOutcome::Unknown, 1, 0, vec![Invariant::AtLeastOnceEmail.name()]));
}

#[test]
fn a_paid_job_that_is_forgotten_is_not_mailed() {
    let (_, payments, mails, broken) = result(&one_order(&["ack_first=on"], &THREE_CRASHES[..2]));
    assert_eq!(
        (payments, mails, broken),
        (1, 0, vec![Invariant::Termination.name(), Invariant::AtLeastOnceEmail.name()])
    );
}

#[test]
fn a_rollback_rescues_a_job_whose_replay_does_not_match() {
    let (replay, mailed) = (Invariant::DeterministicReplay.name(), Invariant::AtLeastOnceEmail.name());
    let deploy_and_roll_back = ["270ms deploy n1", "2s deploy n1"];
    let retried = one_order(&["no_versioning=on"], &deploy_and_roll_back);
    assert_eq!(result(&retried), (OperationOutcome::Ok, 1, 1, vec![replay]));
    let failed = one_order(&["no_versioning=on", "on_mismatch=fail"], &deploy_and_roll_back);
    assert_eq!(result(&failed), (OperationOutcome::Unknown, 1, 0, vec![replay, mailed]));
}

#[test]
fn open_jobs_do_not_pile_up_while_a_tool_is_down() {
    let set = ["clients=12", "client_deadline=100ms", "think_time=10ms", "reads_share=0"];
    let played = run_to_end(
        &LAB,
        build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(3_000), &set, &["1ms crash n5"]),
    );
    let jobs = played.trace.facts.iter().filter(|fact| fact.name == "begins").count();
    assert!(played.trace.timeline.operations.len() > 200);
    assert_eq!(jobs, 100);
}

#[test]
fn a_blank_order_beyond_the_limit_is_declined() {
    let played = one_order(&[], &["1s blank n1"; 17]);
    assert_eq!(played.trace.facts.iter().filter(|fact| fact.name == "declined").count(), 1);
}
