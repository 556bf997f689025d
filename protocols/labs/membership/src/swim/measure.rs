//! The measures computed from a run, and the plots over time.

use super::Fact;
use sim::count_facts;
use sim::figure::PlottedQuantity;
use sim::kit::{ResponseStats, percent};
use sim::prelude::*;

sim::measures! {
    |trace, end|

    /// Requests completed per second.
    throughput in "1/s" = ResponseStats::from_successes(trace, end).successes_per_second();
    /// The share of probes that got neither a direct nor an indirect ack.
    failed_probes in "%" = failed_probe_percent(trace);
    /// How many times a member suspected another member after its own probe failed.
    suspicions = count_facts!(trace, Fact::Suspects { .. });
    /// How many times a member declared another member dead after a timeout.
    declared_dead = count_facts!(trace, Fact::DeclaresDead { .. });
    /// How many times a member refuted a report that it was suspected or dead.
    refuted = count_facts!(trace, Fact::Refutes { .. });
    /// The longest time from a member's crash until every other running member considered it dead, or until the run ended.
    detection_time in "ms" = longest_detection_time(trace, end).map_or(f64::NAN, |span| span.seconds() * 1_000.0);
}

/// A probe has failed once its sender suspects the target or moves on. One that a crash or the end of the run cuts short has no
/// outcome.
fn failed_probe_percent(trace: &Trace) -> f64 {
    let mut targets: SortedMap<ActorId, ActorId> = SortedMap::new();
    let mut failed = 0u32;
    for (_, member, fact) in trace.facts_of_type::<Fact>() {
        match fact {
            Fact::Pings { about } => failed += u32::from(targets.insert(member, *about).is_some()),
            Fact::Suspects { about, .. } | Fact::DeclaresDead { about, .. }
                if targets.get(&member) == Some(about) =>
            {
                targets.remove(&member);
                failed += 1;
            }
            Fact::AckReceived { .. } | Fact::Begins { .. } => _ = targets.remove(&member),
            _ => {}
        }
    }
    percent(failed.into(), f64::from(failed) + count_facts!(trace, Fact::AckReceived { .. }))
}

/// A pending detection is discarded if the observer crashes or the crashed member restarts.
fn longest_detection_time(trace: &Trace, end: Time) -> Option<Span> {
    // The members that each running member considers dead.
    let mut dead_by_observer: SortedMap<ActorId, Vec<ActorId>> = SortedMap::new();
    // The observer, the crashed member and the time of the crash.
    let mut undetected: Vec<(ActorId, ActorId, Time)> = Vec::new();
    let mut longest = None;
    for record in &trace.facts {
        let me = record.actor;
        match record.downcast() {
            Some(Fact::Begins { .. }) => {
                dead_by_observer.insert(me, Vec::new());
                undetected.retain(|(_, crashed, _)| *crashed != me);
            }
            Some(Fact::DeclaresDead { about, .. } | Fact::HearsDead { about, .. }) => {
                dead_by_observer.entry(me).or_default().push(*about);
                let detected =
                    undetected.extract_if(.., |(observer, crashed, _)| *observer == me && crashed == about);
                longest = longest.max(detected.map(|(.., at)| record.at.since(at)).max());
            }
            Some(Fact::Returns { about, .. }) => {
                dead_by_observer.entry(me).or_default().retain(|dead| dead != about)
            }
            None if record.is_crash() && dead_by_observer.contains_key(&me) => {
                dead_by_observer.remove(&me);
                undetected.retain(|(observer, ..)| *observer != me);
                let unaware = dead_by_observer.iter().filter(|(_, dead)| !dead.contains(&me));
                undetected.extend(unaware.map(|(observer, _)| (*observer, me, record.at)));
            }
            _ => {}
        }
    }
    longest.max(undetected.iter().map(|(.., at)| end.since(*at)).max())
}

sim::plots! {
    /// How many members each member considers alive, including itself.
    "alive": "Members considered alive" in "members" {
        "alive" => PlottedQuantity::fact_value_per_actor("period-starts", 0),
    }

    /// With detector=phi, the highest φ that each member has for any other member. φ grows with the length of
    /// a silence, and the silent member is declared dead when φ reaches the threshold.
    "phi": "Suspicion level (φ)" in "" {
        "φ" => PlottedQuantity::fact_value_per_actor("period-starts", 1),
    }

    /// Requests completed per second, and requests that clients gave up on.
    "answers": "Requests" in "1/s" {
        "answered" => PlottedQuantity::SuccessRate,
        "failed or timed out" => PlottedQuantity::FailureRate,
    }
}
