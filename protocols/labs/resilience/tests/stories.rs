//! Scenario tests of the overload defences: each injects a brief fault and checks whether its effects outlast it.

use resilience::calls::LAB;
use resilience::calls::invariants::Invariant;
use sim::command::chaos::ChaosLevel;
use sim::trace::timeline_data::OperationOutcome;
use sim::{Lab, Time};
use tests::run_helpers::{FinishedRun, build_run_setup, run_to_end};

/// Runs the lab for `seconds` with the given settings and commands.
fn run(seconds: u64, set: &[&str], commands: &[&str]) -> FinishedRun {
    run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(seconds * 1_000), set, commands))
}

/// The percentage of the calls started between seconds `from` and `to` that completed in time.
fn success_rate(played: &FinishedRun, from: u64, to: u64) -> usize {
    let begun =
        |o: &&sim::trace::timeline_data::OperationRecord| (from..to).contains(&(o.invoked.0 / 1_000_000_000));
    let operations = &played.trace.timeline.operations;
    let (ok, all) = operations
        .iter()
        .filter(begun)
        .fold((0, 0), |(ok, all), o| (ok + usize::from(o.outcome == OperationOutcome::Ok), all + 1));
    ok * 100 / all.max(1)
}

fn goodput_broke(played: &FinishedRun) -> bool {
    played.violations().iter().any(|(name, _)| *name == Invariant::Goodput.name())
}

#[test]
fn almost_all_calls_succeed_without_faults() {
    let played = run(30, &[], &[]);
    assert!(success_rate(&played, 0, 28) >= 97, "{} %", success_rate(&played, 0, 28));
    assert!(success_rate(&played, 5, 28) >= 99, "{} %", success_rate(&played, 5, 28));
    assert_eq!(played.violations(), Vec::new());
}

/// The services are slow for two seconds. Without a retry budget they stay overloaded until the load is reduced.
#[test]
fn retries_sustain_a_failure_after_its_trigger_ends() {
    let trouble = ["5s slow n2 20x for 2s", "5s slow n3 20x for 2s", "7s heal"];
    let sound = run(25, &[], &trouble);
    assert!(success_rate(&sound, 5, 7) <= 60, "a trouble it was: {} %", success_rate(&sound, 5, 7));
    assert!(
        success_rate(&sound, 12, 23) >= 95,
        "and it left nothing behind: {} %",
        success_rate(&sound, 12, 23)
    );
    let dead = run(25, &["retry_without_budget=on"], &trouble);
    assert!(success_rate(&dead, 12, 23) <= 20, "{} % still answered in time", success_rate(&dead, 12, 23));
    assert!(goodput_broke(&dead));
    let mended = [&trouble[..], &["15s set retry_without_budget=off", "15s set max_attempts=1"]].concat();
    let mended = run(25, &["retry_without_budget=on"], &mended);
    assert!(success_rate(&mended, 19, 23) >= 95, "{} %", success_rate(&mended, 19, 23));
}

/// The pothole alone does no harm. A metastable failure also needs a trigger (Bronson et al., HotOS 2021).
#[test]
fn without_a_trigger_retries_do_no_harm() {
    let quiet = run(600, &["retry_without_budget=on"], &[]);
    assert!(success_rate(&quiet, 0, 598) >= 99, "{} %", success_rate(&quiet, 0, 598));
    assert!(!goodput_broke(&quiet));
}

/// The failure is sustained by work that nobody is waiting for, so LIFO ends it even though the load stays the same.
#[test]
fn lifo_ends_a_metastable_failure() {
    let trouble = ["5s slow n2 20x for 2s", "5s slow n3 20x for 2s", "7s heal"];
    let newest = [&trouble[..], &["15s set order=lifo"]].concat();
    let mended = run(30, &["retry_without_budget=on"], &newest);
    assert!(success_rate(&mended, 10, 14) <= 20, "{} %", success_rate(&mended, 10, 14));
    assert!(success_rate(&mended, 22, 28) >= 90, "{} %", success_rate(&mended, 22, 28));
}

/// A fault that expires by itself counts the same as one that is healed explicitly.
#[test]
fn goodput_is_checked_once_the_last_fault_expires() {
    let trouble = ["5s slow n2 20x for 2s", "5s slow n3 20x for 2s"];
    assert!(goodput_broke(&run(25, &["retry_without_budget=on"], &trouble)));
    assert!(!goodput_broke(&run(25, &[], &trouble)));
    let slow_for_good = ["5s slow n2 20x", "5s slow n3 20x"];
    assert!(!goodput_broke(&run(25, &["retry_without_budget=on"], &slow_for_good)));
}

/// Under every guard setting, a collapse after a surge is reported as a goodput violation.
#[test]
fn a_collapse_violates_goodput_under_every_guard() {
    for guard in ["guard=breaker", "guard=throttle", "guard=off"] {
        let set = ["max_attempts=3", "hedge_delay=0s", guard, "retry_without_budget=on"];
        let played = run(60, &set, &["10s surge c1 8x 3s", "10s surge c2 8x 3s"]);
        assert!(success_rate(&played, 30, 58) <= 10, "{guard}: {} %", success_rate(&played, 30, 58));
        assert!(goodput_broke(&played), "{guard}");
    }
}

/// Both services are slow for a while, and their late responses arrive while the breakers are open.
#[test]
fn a_breaker_stays_open_for_its_configured_time() {
    let slow = ["5s link n2->n1 delay 450ms for 20s", "5s link n3->n1 delay 450ms for 20s"];
    let turns = |set: &[&str]| {
        let played = run(30, &[&["retry_budget=0"], set].concat(), &slow);
        let opened = played.trace.facts.iter().filter(|fact| fact.name == "breaker").count();
        (opened, played.violations().iter().any(|(name, _)| *name == Invariant::BreakerStaysOpen.name()))
    };
    let ((sound, early), (hasty, broken)) = (turns(&[]), turns(&["late_response_closes=on"]));
    assert!(!early, "{sound} turns");
    assert!(broken && hasty > 10 * sound.max(1), "{hasty} turns, {sound} without the mistake");
}

/// Both caches are flushed, with no circuit breakers. They refill with request coalescing, and never do without it.
#[test]
fn a_stampede_never_ends_by_itself() {
    let trouble = ["5s flush n2", "5s flush n3"];
    let sound = run(25, &["guard=off", "cache_ttl=4s"], &trouble);
    assert!(success_rate(&sound, 9, 23) >= 95, "{} %", success_rate(&sound, 9, 23));
    let open = ["cache_stampede=on", "guard=off", "cache_ttl=4s"];
    assert!(success_rate(&run(25, &open, &[]), 0, 23) >= 99, "it takes a trigger");
    let dead = run(25, &open, &trouble);
    assert!(success_rate(&dead, 9, 23) <= 20, "{} %", success_rate(&dead, 12, 23));
}

/// Without jitter, devices that reconnected together stay in lockstep forever.
#[test]
fn without_jitter_a_herd_stays_together() {
    let trouble = ["5s crash n1", "5.2s restart n1", "5.3s heal"];
    let sound = run(25, &[], &trouble);
    assert!(success_rate(&sound, 11, 23) >= 95, "{} %", success_rate(&sound, 11, 23));
    let herd = run(25, &["no_jitter=on"], &trouble);
    assert!(success_rate(&herd, 11, 23) <= 85, "{} %", success_rate(&herd, 11, 23));
}

/// Without deadline checks, a node works through its whole queue of abandoned requests.
#[test]
fn serving_expired_requests_delays_recovery() {
    let trouble = ["5s surge c1 40x 3s", "5s surge c2 40x 3s"];
    let answered = |set: &[&str]| success_rate(&run(25, set, &trouble), 10, 13);
    assert!(answered(&[]) >= 90, "{} %", answered(&[]));
    for pothole in ["serve_expired=on", "no_deadline_propagation=on"] {
        assert!(answered(&[pothole]) <= 50, "{pothole}: {} %", answered(&[pothole]));
    }
}

#[test]
fn the_views_show_queued_requests() {
    let played = run(6, &[], &["5s slow n2 50x for 1s", "5s slow n3 50x for 1s"]);
    let view = played.simulation.view();
    assert_eq!(view.state_panels.len(), 3);
    let badges: Vec<&str> = view.actors.iter().map(|actor| actor.badge.as_str()).collect();
    assert!(badges.iter().any(|badge| badge.ends_with("waiting")), "{badges:?}");
    assert!(LAB.plots().len() == 3);
}
