//! Tests Percolator under every fault that it claims to tolerate.

use sim::command::chaos::ChaosLevel;
use sim::command::parse_timed_command;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord};
use sim::{Lab, Parameters, Time};
use testkit::pick_by_test_depth;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{
    assert_guarantees_hold_under_chaos, build_run_setup, guarantee_held_with_seed, high_chaos_run, run_to_end,
};
use transactions::percolator::LAB;

tests::conformance!(
    LAB,
    scan_fires_with = (&["isolation=snapshot", "load=off"], &["1s take c1 ann 150", "1s take c2 bob 150"])
);

#[test]
fn nothing_breaks_under_snapshot_isolation() {
    assert_guarantees_hold_under_chaos(&LAB, 150, &["isolation=snapshot"]);
}

#[test]
fn nothing_breaks_under_contention_with_stale_reads() {
    assert_guarantees_hold_under_chaos(
        &LAB,
        100,
        &["clients=8", "think_time=60ms", "read_mode=stale", "reads_share=60", "patience=300ms"],
    );
}

/// The checkers distinguish the isolation levels: a history that snapshot isolation allows is reported as not
/// serializable.
#[test]
fn snapshots_alone_let_write_skew_through() {
    let mut run = high_chaos_run(&LAB);
    run.parameters.assign("isolation=snapshot").unwrap();
    for seed in 0..pick_by_test_depth(1, 5) {
        assert_eq!(guarantee_held_with_seed(&run, seed, "snapshot-isolation"), Some(true), "seed {seed}");
    }
    assert!((0..20).any(|seed| guarantee_held_with_seed(&run, seed, "serializable") == Some(false)));
}

/// There are no read-only transactions here, so declined withdrawals are the only reads that can go
/// unreported to the oracle.
#[test]
fn declined_transactions_are_serializable() {
    let even = ["load=off", "latency_min=10ms", "latency_max=10ms", "sync_min=0s", "sync_max=0s", "work=0s"];
    let broken_at = |mistake: &str| {
        let settings = [&even[..], &[mistake]].concat();
        let is_broken = |at: &u64| {
            let refused = format!("{at}ms take c3 ann 400 to n3");
            let commands = ["1s add c1 bob 100 to n3", "1.04s take c2 ann 150 to n2", &*refused];
            let setup = build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(3_000), &settings, &commands);
            run_to_end(&LAB, setup).main_guarantee_verdict() != "strict-serializable"
        };
        (1_000..1_300).step_by(5).filter(is_broken).collect::<Vec<_>>()
    };
    assert!(broken_at("untracked_reads=on").contains(&1_090));
    assert_eq!(broken_at("untracked_reads=off"), [0; 0]);
}

/// The loser of a lock conflict leaves a rollback record on the account. That must not make the winner's lock
/// look expired.
#[test]
fn no_live_transaction_is_rolled_back_without_faults() {
    for seed in 0..pick_by_test_depth(3, 40) {
        let run =
            run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::None, Time::millis(10_000), &[], &[]));
        assert!(!run.reached_coverage_goals().contains("lock-lost"), "seed {seed}");
    }
}

/// c1 misses n2's restart notice and learns of the restart from its next response. It then stays idle for
/// several seconds.
#[test]
fn an_idle_client_does_not_violate_progress() {
    let mut run = high_chaos_run(&LAB);
    run.parameters.assign("load=off").unwrap();
    (run.chaos, run.end) = (ChaosLevel::None, Time::millis(20_000));
    let restart = ["1s partition n2 | c1", "1.1s crash n2", "1.2s restart n2", "2s heal"];
    let commands = restart.into_iter().chain(["10s take c1 ann 10", "14.7s take c1 ann 10"]);
    run.commands = commands.map(|command| parse_timed_command(command).unwrap()).collect();
    assert_eq!(guarantee_held_with_seed(&run, 1, "progress"), Some(true));
}

#[test]
fn accounts_stay_short_when_clients_get_no_responses() {
    let run = run_to_end(
        &LAB,
        build_run_setup(
            &LAB,
            1,
            ChaosLevel::None,
            Time::millis(60_000),
            &["client_deadline=20ms", "think_time=100ms"],
            &[],
        ),
    );
    let of_ann = |it: &&OperationRecord| it.label.split(' ').any(|word| word == "ann");
    let all = &run.trace.timeline.operations;
    assert!(all.len() > 1_000 && all.iter().all(|it| it.outcome != OperationOutcome::Ok));
    assert!(all.iter().filter(of_ann).count() < 150);
}

#[test]
fn requests_can_only_be_sent_to_workers() {
    let check = |text| {
        LAB.check(&sim::command::parse_command(text).unwrap(), &Parameters::defaults(LAB.parameters()))
    };
    assert!(check("read c1 ann").is_ok() && check("read c1 ann to n3").is_ok());
    for text in ["read c1 ann to n4", "read c1 ann to n99", "take c1 ann 5 to @oracle"] {
        assert!(check(text).unwrap_err().to_string().contains("one of n2 to n3"), "{text}");
    }
}

/// A worker that has committed responds to its client, even if the commit mode changes in between.
#[test]
fn changing_the_commit_mode_loses_no_response() {
    let even = ["load=off", "latency_min=10ms", "latency_max=10ms", "sync_min=0s", "sync_max=0s", "work=0s"];
    for (first, then) in [("one-by-one", "together"), ("together", "one-by-one")] {
        for at in (1_010..1_300).step_by(5) {
            let change = format!("{at}ms set commit_mode={then}");
            let commands = ["1s take c1 ann bob cleo 10", &*change, "10s heal"];
            let pace = format!("commit_mode={first}");
            let settings = [&even[..], &[&*pace]].concat();
            let setup = build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(9_000), &settings, &commands);
            let outcomes: Vec<_> =
                run_to_end(&LAB, setup).trace.timeline.operations.iter().map(|it| it.outcome).collect();
            assert_eq!(outcomes, [OperationOutcome::Ok], "{first}, and {then} from {at} ms on");
        }
    }
}

#[test]
fn a_scan_finds_write_skew() {
    assert_full_scan_detects_violations(&LAB, &["isolation=snapshot", "think_time=50ms"], &["no-overdraft"]);
}

#[test]
fn the_summary_names_the_default_isolation_level() {
    let claims = LAB.claims(&Parameters::defaults(LAB.parameters()));
    assert!(claims.iter().any(|claim| claim.guarantee == "serializable"));
    let about = LAB.about();
    assert!(
        about.summary.contains("this lab is serializable") && about.summary.contains("isolation=snapshot")
    );
    assert!(!about.title.contains("serializable"), "the title also heads runs under snapshot isolation");
}
