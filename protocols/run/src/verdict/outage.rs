//! Detects whether clients are currently getting responses. An outage need not violate a guarantee: no lab promises
//! availability with three of its five nodes down.

use sim::ids::ActorId;
use sim::time::{Span, Time};
use sim::trace::Trace;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord};
use std::collections::BTreeSet;

/// An outage: clients are waiting, and none has had a response for much longer than the usual latency.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outage {
    /// When the outage began.
    pub since: Time,
    /// The waiting clients.
    pub clients: Vec<ActorId>,
    /// Whether only writes are waiting, because reads succeed or there are none.
    pub only_writes: bool,
}

/// The maximum number of recent operations examined to detect an outage. It keeps the check fast enough to run in one UI frame.
const MAX_RECENT_OPERATIONS_EXAMINED: usize = 1_000;
/// How long clients must wait before an outage is reported, as a multiple of the median latency of recent operations.
const OUTAGE_THRESHOLD_IN_MEDIAN_LATENCIES: u64 = 8;
/// The shortest wait that is ever reported as an outage, however low the median latency is.
const MIN_OUTAGE_THRESHOLD: Span = Span::millis(500);
/// The wait after which an outage of all clients is reported, however high the median latency is.
const MAX_OUTAGE_THRESHOLD: Span = Span::secs(5);
/// The shortest wait that is reported as an outage when some clients are waiting but others are not.
const MIN_PARTIAL_OUTAGE_THRESHOLD: Span = Span::secs(2);

/// Returns the outage at time `now`, if there is one.
pub(crate) fn current_outage(trace: &Trace, now: Time) -> Option<Outage> {
    let latest = recent_operations(trace, now);
    let all: Vec<&OperationRecord> = latest.iter().collect();
    let writes: Vec<&OperationRecord> = latest.iter().filter(|operation| !is_read(operation)).collect();
    let is_mixed = writes.len() < all.len();
    // Writes may take much longer than reads.
    let in_vain =
        |operations: &[&OperationRecord]| detect_outage(operations, now, outage_threshold(operations, now));
    let mut outage = in_vain(&all).or_else(|| is_mixed.then(|| in_vain(&writes)).flatten())?;
    // Without reads, a request may be for something other than data, such as a lock.
    outage.only_writes &=
        is_mixed || writes.iter().any(|it| matches!(it.function, "write" | "put" | "cas" | "append"));
    Some(outage)
}

/// The latest operations that had been invoked by `now`.
fn recent_operations(trace: &Trace, now: Time) -> &[OperationRecord] {
    let all = &trace.timeline.operations;
    let invoked = &all[..all.partition_point(|operation| operation.invoked <= now)];
    &invoked[invoked.len().saturating_sub(MAX_RECENT_OPERATIONS_EXAMINED)..]
}

/// Whether a client is waiting for the response to a write at `now`.
pub fn is_write_waiting(trace: &Trace, now: Time) -> bool {
    let mut operations = recent_operations(trace, now).iter();
    operations.any(|operation| !is_read(operation) && operation.completed.is_none_or(|at| at > now))
}

pub(crate) fn is_read(operation: &OperationRecord) -> bool {
    matches!(operation.function, "read" | "get")
}

/// Whether the client got a response saying that `operation` succeeded or failed. A failure normally counts only if its output
/// gives a reason. A compare-and-set that a server rejected counts without one, because the server need not report the value that
/// it found.
pub(crate) fn has_definite_response(operation: &OperationRecord) -> bool {
    match operation.outcome {
        OperationOutcome::Ok => true,
        OperationOutcome::Failed => {
            !operation.output.is_empty() || operation.function == "cas" && operation.answered_by.is_some()
        }
        OperationOutcome::Unknown | OperationOutcome::Pending => false,
    }
}

fn response_time_as_of(operation: &OperationRecord, now: Time) -> Option<Time> {
    operation.completed.filter(|at| has_definite_response(operation) && *at <= now)
}

fn outage_threshold(operations: &[&OperationRecord], now: Time) -> Span {
    let took = operations.iter().filter_map(|o| Some(response_time_as_of(o, now)?.since(o.invoked)));
    let mut took: Vec<Span> = took.collect();
    took.sort_unstable();
    let median = took.get(took.len() / 2).copied().unwrap_or(MAX_OUTAGE_THRESHOLD);
    (median * OUTAGE_THRESHOLD_IN_MEDIAN_LATENCIES).clamp(MIN_OUTAGE_THRESHOLD, MAX_OUTAGE_THRESHOLD)
}

fn detect_outage(operations: &[&OperationRecord], now: Time, outage_threshold: Span) -> Option<Outage> {
    let last = operations.iter().filter_map(|operation| response_time_as_of(operation, now)).max();
    let is_open = |o: &&&OperationRecord| o.completed.is_none_or(|at| at > now);
    let clients: BTreeSet<ActorId> = operations.iter().filter(is_open).map(|o| o.client).collect();
    // A request that is retried after a timeout has been waiting since its first attempt.
    let is_in_vain = |o: &&&OperationRecord| {
        response_time_as_of(o, now).is_none()
            && last.is_none_or(|last| o.completed.is_none_or(|at| at > last))
    };
    let in_vain: Vec<&&OperationRecord> = operations.iter().filter(is_in_vain).collect();
    let first = in_vain.iter().map(|o| o.invoked).min()?;
    let since = last.map_or(first, |last| last.max(first));
    let only_writes = !in_vain.iter().any(|operation| is_read(operation));
    // Some clients may only need an unavailable shard, so wait longer before reporting an outage.
    let everyone: BTreeSet<ActorId> = operations.iter().map(|o| o.client).collect();
    let outage_threshold = if clients.len() < everyone.len() {
        (outage_threshold * 4).max(MIN_PARTIAL_OUTAGE_THRESHOLD)
    } else {
        outage_threshold
    };
    let is_long = !clients.is_empty() && now.since(since) >= outage_threshold;
    is_long.then(|| Outage { since, clients: clients.into_iter().collect(), only_writes })
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::ids::{EventId, OperationId};
    use sim::trace::timeline_data::Value;

    /// Each operation is (client, function, invoked, completed), with times in milliseconds and 0 for never.
    fn at(now: u64, operations: &[(u16, &'static str, u64, u64)]) -> Option<(u64, usize, bool)> {
        let mut trace = Trace::default();
        for (id, (client, function, invoked, completed)) in (0..).zip(operations) {
            let completed = (*completed > 0).then(|| Time::millis(*completed));
            trace.timeline.operations.push(OperationRecord {
                id: OperationId(id),
                client: ActorId::client(*client),
                process: u64::from(*client),
                function,
                key: "x".into(),
                input: [Value::Int(1)].into_iter().collect(),
                output: Default::default(),
                invoked: Time::millis(*invoked),
                invoked_by: EventId(id),
                completed,
                completed_by: None,
                outcome: if completed.is_some() { OperationOutcome::Ok } else { OperationOutcome::Pending },
                answered_by: None,
                label: "x".into(),
            });
        }
        let found = current_outage(&trace, Time::millis(now))?;
        Some((found.since.0 / 1_000_000, found.clients.len(), found.only_writes))
    }

    #[test]
    fn nobody_is_answered_while_all_wait_for_long() {
        let all = [(1, "put", 0, 50), (2, "get", 10, 60), (1, "put", 100, 0), (2, "get", 110, 0)];
        assert_eq!(at(500, &all), None, "not long yet");
        assert_eq!(at(700, &all), Some((100, 2, false)));
        let again = [&all[..], &[(3, "put", 650, 690)]].concat();
        assert_eq!(at(700, &again), None, "somebody was answered just now");
        assert_eq!(at(700, &all[..2]), None, "nobody asks");
    }

    #[test]
    fn no_write_gets_through_while_reads_do() {
        let mut all = vec![(1, "put", 0, 50), (1, "put", 100, 0)];
        all.extend((1..20).map(|n| (2, "get", n * 50, n * 50 + 40)));
        all.sort_by_key(|operation| operation.2);
        assert_eq!(at(900, &all), Some((100, 1, true)));
    }

    #[test]
    fn a_request_for_a_lock_is_not_a_write() {
        assert_eq!(at(900, &[(1, "enter", 0, 50), (1, "enter", 100, 0)]), Some((100, 1, false)));
    }

    #[test]
    fn a_write_may_take_as_long_as_writes_do() {
        let mut all = vec![(1, "put", 0, 900), (1, "put", 1_000, 0)];
        all.extend((0..90).map(|n| (2, "get", n * 20, n * 20 + 10)));
        all.sort_by_key(|operation| operation.2);
        assert_eq!(at(1_790, &all), None);
    }

    /// The result for a past moment must not depend on later events.
    #[test]
    fn the_future_does_not_count() {
        let all = [(1, "put", 0, 50), (1, "put", 100, 5_000)];
        assert_eq!(at(1_000, &all), Some((100, 1, true)));
        assert_eq!(at(5_000, &all), None);
    }
}
