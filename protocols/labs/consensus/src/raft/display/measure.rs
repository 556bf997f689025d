//! The measures computed from a run.

use crate::raft::Fact;
use sim::prelude::*;
use sim::trace::FactRecord;
use sim::trace::timeline_data::TimelineActorState;

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_ok_or_failed_operations(trace, end);
    let committed = sample_facts!(trace, Fact::Committed { index, .. } => index.0 as f64);

    /// The total time during which no node considered itself the leader.
    leaderless in "s" = trace.time_without_leader(end).seconds();
    /// The longest time from a leader's crash until another node hears from the next leader.
    failover in "ms" = longest_failover_ms(trace);
    /// The number of elections that produced a leader.
    elections = count_facts!(trace, Fact::Leader { .. });
    /// Operations completed per second.
    throughput in "1/s" = answers.successes_per_second();
    /// The share of finished operations that received a response.
    availability in "%" = answers.success_percent();
    /// The median latency of completed operations.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// The 99th percentile latency of completed operations.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// Log entries committed per second.
    committed in "1/s" = committed.max_or_zero() / end.seconds();
    /// Messages sent per completed operation.
    messages = answers.messages_per_success();
}

/// The longest failover in the run, in milliseconds. As in Ongaro 2014, §9.3, a failover lasts from a leader's crash until
/// another node hears from the next leader. Returns NaN if no leader crashed or the run ends during a failover.
fn longest_failover_ms(trace: &Trace) -> f64 {
    let (mut longest, mut newest_followed) = (f64::NAN, 0);
    for (index, record) in trace.facts.iter().enumerate() {
        if let Some(Fact::Follows { term, .. }) = record.downcast::<Fact>() {
            newest_followed = term.0.max(newest_followed);
        }
        if !record.is_crash() {
            continue;
        }
        // A stale leader has been replaced already, so its crash causes no failover.
        let Some(led) = leader_term_at_crash(trace, &record).filter(|led| *led >= newest_followed) else {
            continue;
        };
        let follows_successor = |record: &FactRecord| matches!(record.downcast(), Some(Fact::Follows { term, .. }) if term.0 > led);
        let Some(heard) = trace.facts.range(index..).find(follows_successor) else { return f64::NAN };
        longest = longest.max(heard.at.since(record.at).milliseconds());
    }
    longest
}

/// The node's term when it crashed, if it was the leader.
fn leader_term_at_crash(trace: &Trace, crash: &FactRecord) -> Option<u64> {
    let bands = &trace.timeline.lane(crash.actor)?.bands;
    let before = bands[..bands.partition_point(|band| band.event < crash.event)].last()?;
    match before.state {
        TimelineActorState::Role(role) if role.rank == RoleCategory::Leader => Some(role.version),
        _ => None,
    }
}
