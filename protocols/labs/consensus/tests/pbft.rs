//! Tests PBFT under every fault that it claims to tolerate, including a Byzantine replica.

use consensus::pbft::LAB;
use sim::command::chaos::ChaosLevel;
use sim::trace::timeline_data::OperationOutcome;
use sim::{ActorId, Lab, RunPosition, Span, Time};
use std::collections::BTreeSet;
use testkit::{every_nth_unless_deep, pick_by_test_depth};
use tests::run_helpers::{FinishedRun, assert_guarantees_hold_under_chaos, build_run_setup, run_to_end};

const END: Time = Time::millis(30_000);
/// Selects a fast substitute for signatures. A test below compares it with real signatures.
const FAST_SIGNATURES: &str = "signatures=tags";

tests::conformance!(LAB);

/// Whether, after `heal`, some client went without a response for longer than the progress guarantee allows. Clients send
/// requests throughout.
fn stalled(played: &FinishedRun, heal: Time) -> bool {
    let claims = LAB.claims(played.simulation.parameters());
    let within = claims.iter().find_map(|claim| claim.within).unwrap();
    let operations = &played.trace.timeline.operations;
    let clients: BTreeSet<ActorId> = operations.iter().map(|operation| operation.client).collect();
    clients.into_iter().any(|client| longest_outage(played, client, heal) > within)
}

/// The longest period after `from` in which `client` received no response.
fn longest_outage(played: &FinishedRun, client: ActorId, from: Time) -> Span {
    let operations = played.trace.timeline.operations.iter().filter(|o| o.client == client);
    let answered =
        operations.filter(|o| matches!(o.outcome, OperationOutcome::Ok | OperationOutcome::Failed));
    let mut times: Vec<Time> = answered.filter_map(|o| o.completed).filter(|at| *at > from).collect();
    times.sort();
    let ends = times.iter().copied().chain([END]);
    let starts = [from].into_iter().chain(times.iter().copied());
    starts.zip(ends).map(|(a, b)| b.since(a)).max().unwrap_or(Span::ZERO)
}

#[test]
fn guarantees_hold_with_direct_reads() {
    assert_guarantees_hold_under_chaos(&LAB, 80, &["reads=direct", "reads_share=60", "clients=3"]);
}

#[test]
fn guarantees_hold_with_two_byzantine_replicas_of_seven() {
    assert_guarantees_hold_under_chaos(&LAB, 40, &["f=2", "clients=3"]);
}

#[test]
fn guarantees_hold_with_small_checkpoint_intervals_and_windows() {
    assert_guarantees_hold_under_chaos(
        &LAB,
        60,
        &["checkpoint_every=1", "window=1", "clients=4", "think_time=20ms", "keys=3"],
    );
    assert_guarantees_hold_under_chaos(
        &LAB,
        40,
        &["checkpoint_every=3", "window=5", "patience=60ms", "status_interval=30ms"],
    );
}

#[test]
fn guarantees_hold_with_zero_latency_and_a_checkpoint_per_request() {
    let still =
        ["latency_min=0s", "latency_max=0s", "sync_min=0s", "sync_max=0s", "work=0s", "think_time=1ms"];
    let busy = ["f=2", "clients=12", "checkpoint_every=1", "window=1", "patience=5ms", FAST_SIGNATURES];
    let set = [&still[..], &busy].concat();
    let played = run_to_end(
        &LAB,
        build_run_setup(&LAB, 3, ChaosLevel::High, Time::millis(pick_by_test_depth(100, 500)), &set, &[]),
    );
    assert!(played.violations().is_empty(), "{:?}", played.violations());
}

/// From 24.2 s on, one replica is Byzantine or down and everything else is healthy. The number of faulty replicas stays within
/// f, because the `heal` command also ends the faults that chaos would have continued.
#[test]
fn one_byzantine_or_crashed_replica_does_not_block_progress() {
    let at = Time::millis(24_200);
    for seed in every_nth_unless_deep(0..88, 13) {
        let node = seed % 4 + 1;
        let when = RunPosition::at(at);
        let fault = match LAB.lies().get(usize::try_from(seed / 4 % 11).unwrap()) {
            Some(lie) => format!("{when} lie n{node} {lie}"),
            None => format!("{when} crash n{node}"),
        };
        for set in [&[FAST_SIGNATURES][..], &[FAST_SIGNATURES, "reads=direct"]] {
            let played = run_to_end(
                &LAB,
                build_run_setup(&LAB, seed, ChaosLevel::High, END, set, &["24.1s heal", &fault]),
            );
            assert!(played.violations().is_empty(), "seed {seed}, {fault}: {:?}", played.violations());
            assert!(!stalled(&played, at), "seed {seed}, {fault}: nobody is answered");
        }
    }
}

/// Section 4.4: the view-change timer belongs to the request that started it. n1 serves c1 and c3, but ignores c2.
#[test]
fn a_primary_that_ignores_one_client_is_replaced() {
    let ignored = |lie: &str, set: &[&str]| {
        let set = [&["clients=3", "reads_share=0", "cas_share=0", FAST_SIGNATURES], set].concat();
        let played = run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, END, &set, &[lie]));
        assert!(played.violations().is_empty(), "{:?}", played.violations());
        let since = Time::millis(1_000);
        (longest_outage(&played, ActorId::client(2), since), stalled(&played, since))
    };
    let lie = "1s byzantine n1 censor to c2";
    assert!(ignored(lie, &[]).0 < Span::secs(2));
    assert!(ignored(lie, &["f=2"]).0 < Span::secs(2));
    let (silence, stalled) = ignored(lie, &["timer_reset_by_any_request=on"]);
    assert!(silence > Span::secs(25) && stalled, "the others' requests keep the backups calm: {silence}");
}

/// The same starvation without a Byzantine node: c1 cannot reach the primary, and the requests that backups forward are lost.
#[test]
fn a_client_that_the_primary_does_not_hear_is_served() {
    let commands = [
        "1s partition c1→n1",
        "1s drop next 9999 n2→n1 put",
        "1s drop next 9999 n3→n1 put",
        "1s drop next 9999 n4→n1 put",
    ];
    let unheard = |set: &[&str]| {
        let set = [&["clients=3", "reads_share=0", "cas_share=0", FAST_SIGNATURES], set].concat();
        let played = run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, END, &set, &commands));
        longest_outage(&played, ActorId::client(1), Time::millis(1_000))
    };
    assert!(unheard(&[]) < Span::secs(2));
    assert!(unheard(&["timer_reset_by_any_request=on"]) > Span::secs(25));
}

/// The values “lies”, “milk” and “lies” are written in turn, and n4 always reports “lies”. The three replicas that report this
/// value refer to two different writes. A read that trusted them would be followed by a read that returns “milk”.
#[test]
fn a_direct_read_tells_two_writes_of_the_same_value_apart() {
    let set = [
        "reads=direct",
        "load=off",
        "patience=10s",
        "status_interval=10s",
        "timeout=10s",
        "client_deadline=20s",
    ];
    let commands = [
        "100ms put c1 list=lies",
        "900ms link n1→n3 delay 500ms",
        "900ms link n2→n3 delay 500ms",
        "900ms link n4→n3 delay 500ms",
        "1s put c1 list=milk",
        "1250ms drop next 9 *→n2 commit",
        "1250ms drop next 9 *→n4 commit",
        "1250ms drop next 99 n1→n3",
        "1250ms drop next 99 n2→n3",
        "1250ms drop next 99 n4→n3",
        "1250ms put c2 list=lies",
        "1390ms byzantine n4 falsify",
        "1400ms get c1 list",
        "1500ms byzantine n4 off",
        "1750ms get c1 list",
    ];
    let played = run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, END, &set, &commands));
    assert_eq!(played.main_guarantee_verdict(), "linearizable");
    assert_eq!(played.trace.timeline.operations.len(), 5);
}

/// Runs with tags and with real signatures have identical events, so the results of sweeps with tags also hold for signatures.
#[test]
fn tags_and_signatures_produce_the_same_run() {
    let end = Time::millis(8_000);
    for (seed, pothole) in [(0, ""), (1, ""), (2, "weak_quorums=on"), (3, "unsigned_relay=on"), (7, "")] {
        let set =
            |signatures| [signatures, pothole].into_iter().filter(|set| !set.is_empty()).collect::<Vec<_>>();
        let play = |signatures| {
            run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::High, end, &set(signatures), &[]))
        };
        let (real, quick) = (play("signatures=ed25519"), play(FAST_SIGNATURES));
        assert_eq!(real.trace.events, quick.trace.events, "seed {seed}");
        assert_eq!(real.trace.facts, quick.trace.facts, "seed {seed}");
        assert_ne!(real.simulation.digest(), quick.simulation.digest(), "signatures travel");
    }
}

/// The primary crashes permanently, and links carry fifty votes per second (125 kB/s with ML-DSA-44). With timers sized for
/// small messages, the cluster never recovers. It does recover with timers that fit the link, whether derived or set
/// explicitly.
#[test]
fn long_signatures_need_timers_that_fit_the_link() {
    let last_answer = |seed, signed: &[&str], more: &[&str]| {
        let set = [signed, more].concat();
        let played =
            run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::None, END, &set, &["5s crash n1"]));
        let answers = played.trace.timeline.operations.iter().filter(|o| o.outcome == OperationOutcome::Ok);
        answers.filter_map(|answer| answer.completed).max().unwrap()
    };
    let small = "timers_for_small_messages=on";
    let by_hand = [small, "status_interval=4s", "patience=2s", "view_change_timeout_max=16s"];
    let real = ["signatures=ml-dsa-44", "bandwidth=125"];
    let played = ["signatures=ml-dsa-65", "bandwidth=169"];
    // Real post-quantum signatures are slow to compute.
    if testkit::is_deep_test_run() {
        assert!(last_answer(0, &real, &[small]) < Time::millis(6_000));
    }
    for seed in 0..pick_by_test_depth(1, 5) {
        assert!(last_answer(seed, &played, &[small]) < Time::millis(6_000), "seed {seed}");
        assert!(last_answer(seed, &played, &[]) > Time::millis(28_000), "seed {seed}");
        assert!(last_answer(seed, &played, &by_hand) > Time::millis(28_000), "seed {seed}");
    }
}

/// Once Ed25519 is no longer accepted, chaos also picks attackers that have a quantum computer.
#[test]
fn post_quantum_signatures_tolerate_quantum_attackers() {
    assert_guarantees_hold_under_chaos(&LAB, 60, &["signatures=ml-dsa-65"]);
    // These signatures are really computed, which is slow. `tests/src/liars.rs` covers them at quick depth.
    if testkit::is_deep_test_run() {
        assert_guarantees_hold_under_chaos(&LAB, 1, &["signatures=ml-dsa-44"]);
    }
    assert_guarantees_hold_under_chaos(&LAB, 60, &["signatures=slh-dsa-128s", "bandwidth=2000"]);
}

#[test]
fn a_forged_reply_to_a_direct_read_is_not_a_true_answer() {
    let broken = |asked: &str| {
        let set = [FAST_SIGNATURES, "reads=direct", "first_reply=on", "load=off"];
        let commands =
            ["0.1s put c1 list=milk", "0.5s byzantine n4 falsify", &format!("0.6s get c1 list to {asked}")];
        run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(1_000), &set, &commands))
            .violations()
    };
    assert_eq!(broken("n3"), []);
    let broken = broken("n4");
    assert!(matches!(&broken[..], [("correct-results", _)]), "{broken:?}");
}
