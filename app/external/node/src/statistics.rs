//! The statistics of a run, computed as in Maelstrom and Jepsen.

use std::collections::BTreeMap;

use check::read::{HistoryContents, ImportedHistory};
use check::{Outcome, Value};
use serde::Serialize;

use crate::history_recorder::RequestRecord;

/// Latency quantiles, in milliseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
pub struct LatencyQuantiles {
    /// The minimum.
    pub min: f64,
    /// The median.
    pub p50: f64,
    /// The 95th percentile.
    pub p95: f64,
    /// The 99th percentile.
    pub p99: f64,
    /// The maximum.
    pub max: f64,
}

impl LatencyQuantiles {
    /// Computes the quantiles of durations given in nanoseconds. Returns `None` if there are none.
    fn from_durations(mut durations_ns: Vec<u64>) -> Option<Self> {
        durations_ns.sort_unstable();
        let last = durations_ns.len().checked_sub(1)?;
        // This is Jepsen's definition of a quantile.
        let at = |part: f64| durations_ns[last.min((durations_ns.len() as f64 * part) as usize)] as f64 / 1e6;
        Some(Self { min: at(0.0), p50: at(0.5), p95: at(0.95), p99: at(0.99), max: at(1.0) })
    }
}

/// The statistics for one kind of request.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct RequestStats {
    /// The number of requests that succeeded.
    pub ok: u64,
    /// The number of requests that definitely took no effect.
    pub failed: u64,
    /// The number of requests with an unknown outcome.
    pub unknown: u64,
    /// The latency quantiles of the successful requests, in milliseconds, or `None` if none succeeded.
    pub latency_ms: Option<LatencyQuantiles>,
    /// Whether any request failed with an error that a correct program may return. Examples are a missing key, a transaction
    /// conflict, and a compare-and-set with a stale value.
    #[serde(skip)]
    pub refused: bool,
}

/// Computes the statistics for each kind of request.
pub(crate) fn stats_by_operation_type(requests: &[RequestRecord]) -> BTreeMap<&'static str, RequestStats> {
    let mut functions: BTreeMap<&'static str, (RequestStats, Vec<u64>)> = BTreeMap::new();
    for request in requests {
        let (function, durations_ns) = functions.entry(request.function).or_default();
        match request.outcome {
            "ok" => function.ok += 1,
            "fail" => function.failed += 1,
            _ => function.unknown += 1,
        }
        function.refused |= matches!(request.error, Some(14 | 20 | 21 | 22 | 30));
        if request.outcome == "ok" {
            durations_ns.extend(request.completed.map(|completed| completed.saturating_sub(request.invoked)));
        }
    }
    let done = |(name, (function, durations_ns))| {
        (name, RequestStats { latency_ms: LatencyQuantiles::from_durations(durations_ns), ..function })
    };
    functions.into_iter().map(done).collect()
}

/// Returns a copy of the per-request statistics in which each Kafka poll and the commit after it count as one operation, as in
/// Maelstrom. The `commit_offsets` entry is removed, and each commit that did not succeed turns a successful poll into one with
/// an unknown outcome.
pub(crate) fn merge_kafka_commits_into_polls(
    stats_by_type: &BTreeMap<&'static str, RequestStats>,
) -> BTreeMap<&'static str, RequestStats> {
    let mut operations = stats_by_type.clone();
    if let (Some(commits), Some(polls)) = (operations.remove("commit_offsets"), operations.get_mut("poll")) {
        let uncommitted = polls.ok.min(commits.failed + commits.unknown);
        polls.ok -= uncommitted;
        polls.unknown += uncommitted;
    }
    operations
}

/// Statistics on the elements of a set, as in Jepsen's `set-full` checker.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
pub struct SetElementStats {
    /// The number of elements that clients tried to add.
    pub attempted: u64,
    /// The number of elements that became permanently visible: from some point on, every read includes them.
    pub stable: u64,
    /// The number of elements that became permanently visible, but only after a stale read: one that omitted the element although
    /// it began after the element was acknowledged or first seen.
    pub stale: u64,
    /// The number of elements that were acknowledged or seen, but are missing from the final reads.
    pub lost: u64,
    /// The number of elements for which the reads show neither that they stayed visible nor that they were lost. Usually no read
    /// began after they were acknowledged or first seen.
    pub never_read: u64,
    /// Quantiles of how long elements took to become permanently visible, in milliseconds, or `None` if none did. Each time runs
    /// from when the element was acknowledged or first seen to the start of the last read that omitted it. It is 0 if no later
    /// read omitted the element.
    pub stable_latency_ms: Option<LatencyQuantiles>,
}

/// The timestamps that show whether an element added to a set stayed visible to reads or was lost. They are when it was first
/// acknowledged or seen, when the last read that included it began, and when the last read that omitted it began. Each is stored
/// as nanoseconds plus 1, so that 0 can mean never.
#[derive(Clone, Copy, Default)]
struct SetElementVisibilityTimes {
    first_confirmed_at: u64,
    last_read_with_element_at: u64,
    last_read_without_element_at: u64,
}

/// Computes the statistics on a set's elements. Returns `None` for a history of another kind.
pub(crate) fn compute_set_element_stats(imported: &ImportedHistory) -> Option<SetElementStats> {
    let HistoryContents::Objects(history) = &imported.subject else { return None };
    let operations = || history.operations().iter().zip(&imported.origins);
    let time = |time: Option<i64>| time.and_then(|time| u64::try_from(time).ok()).map_or(0, |time| time + 1);
    let mut elements: BTreeMap<&Value, SetElementVisibilityTimes> = BTreeMap::new();
    for (operation, origin) in operations().filter(|(operation, _)| operation.function == "add") {
        let seen = elements.entry(operation.input.first()?).or_default();
        if operation.outcome == Outcome::Ok {
            seen.first_confirmed_at = time(origin.completed_nanos());
        }
    }
    let mut elements: Vec<(&Value, SetElementVisibilityTimes)> = elements.into_iter().collect();
    for (operation, origin) in operations().filter(|(operation, _)| operation.outcome == Outcome::Ok) {
        let ("read", Some(Value::List(items))) = (&*operation.function, operation.output.first()) else {
            continue;
        };
        let (began, ended) = (time(origin.invoked_nanos()), time(origin.completed_nanos()));
        let mut items: Vec<&Value> = items.iter().collect();
        items.sort_unstable();
        let mut items = items.into_iter().peekable();
        for (element, seen) in &mut elements {
            while items.next_if(|item| item < element).is_some() {}
            if items.peek() == Some(element) {
                seen.last_read_with_element_at = seen.last_read_with_element_at.max(began);
                seen.first_confirmed_at =
                    if seen.first_confirmed_at == 0 { ended } else { seen.first_confirmed_at.min(ended) };
            } else {
                seen.last_read_without_element_at = seen.last_read_without_element_at.max(began);
            }
        }
    }
    let mut counts = SetElementStats { attempted: elements.len() as u64, ..SetElementStats::default() };
    let mut latencies = Vec::new();
    for (
        _,
        SetElementVisibilityTimes {
            first_confirmed_at,
            last_read_with_element_at,
            last_read_without_element_at,
        },
    ) in elements
    {
        if last_read_with_element_at > last_read_without_element_at {
            let latency = last_read_without_element_at.saturating_sub(first_confirmed_at);
            counts.stable += 1;
            counts.stale += u64::from(latency > 0);
            latencies.push(latency);
        } else if first_confirmed_at > 0 && last_read_without_element_at > first_confirmed_at {
            counts.lost += 1;
        } else {
            counts.never_read += 1;
        }
    }
    counts.stable_latency_ms = LatencyQuantiles::from_durations(latencies);
    Some(counts)
}

#[cfg(test)]
mod tests {
    use check::names::DataModelName;
    use check::read::{HistoryReadOptions, read_history_from_bytes};

    use super::*;

    #[test]
    fn quantiles() {
        let times = (1..=101).map(|ms| ms * 1_000_000).collect();
        let expected = LatencyQuantiles { min: 1.0, p50: 51.0, p95: 96.0, p99: 100.0, max: 101.0 };
        assert_eq!(LatencyQuantiles::from_durations(times), Some(expected));
        assert_eq!(LatencyQuantiles::from_durations(Vec::new()), None);
    }

    #[test]
    fn elements_are_stable_stale_lost_or_never_read() {
        // 1 is 20 ms late, 2 is lost, 3 is visible at once, and 4 is added after the last read.
        let events = [
            (0, "invoke", 0, "broadcast", "1"),
            (10, "ok", 0, "broadcast", "1"),
            (10, "invoke", 0, "broadcast", "2"),
            (20, "ok", 0, "broadcast", "2"),
            (20, "invoke", 0, "broadcast", "3"),
            (25, "ok", 0, "broadcast", "3"),
            (30, "invoke", 1, "read", "nil"),
            (31, "ok", 1, "read", "[3 2]"),
            (40, "invoke", 1, "read", "nil"),
            (41, "ok", 1, "read", "[1 3]"),
            (42, "invoke", 0, "broadcast", "4"),
            (43, "ok", 0, "broadcast", "4"),
        ];
        let line = |(ms, kind, process, function, value): (u64, &str, u64, &str, &str)| {
            let time = ms * 1_000_000;
            format!("{{:time {time}, :type :{kind}, :process {process}, :f :{function}, :value {value}}}\n")
        };
        let text: String = events.into_iter().map(line).collect();
        let options = HistoryReadOptions { model: Some(DataModelName::Set), ..HistoryReadOptions::default() };
        let counted =
            compute_set_element_stats(&read_history_from_bytes("x.edn", text.as_bytes(), &options).unwrap())
                .unwrap();
        let SetElementStats { attempted, stable, stale, lost, never_read, stable_latency_ms } = counted;
        assert_eq!((attempted, stable, stale, lost, never_read), (4, 2, 1, 1, 1));
        assert_eq!(stable_latency_ms.map(|latency| (latency.min, latency.max)), Some((0.0, 20.0)));
    }
}
