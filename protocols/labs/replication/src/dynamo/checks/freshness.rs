//! Decides which reads reflect every write that was acknowledged before they began.
//!
//! A read that returns siblings must cover those writes with its vector clock. A read that returns one winner is judged by its
//! value instead, because the winner replaces writes that its clock does not mention, and may hide a later write that it does.

use crate::dynamo::fact::ResponseVersionInfo::{Saw, Wrote};
use crate::dynamo::{Fact, Key, VectorClock};
use sim::prelude::*;

/// Annotates the response to a read that returns only the version with the highest timestamp.
pub(crate) struct SingleWinner;

/// The acknowledged writes of one key.
#[derive(Clone, Default)]
struct Acknowledged {
    clock: VectorClock,
    /// The position, among the run's facts, at which the last of them began.
    last_start: usize,
}

/// The writes of one value to one key. The default stands for the initial, empty value.
#[derive(Default)]
struct Writes {
    unacknowledged: u32,
    /// The position of the last acknowledgement among the run's facts.
    last_end: usize,
}

#[derive(Default)]
struct KeyHistory {
    acknowledged: Acknowledged,
    /// No read can reflect a deletion whose tombstone has been purged.
    purged: VectorClock,
    writes: std::collections::BTreeMap<Option<Arc<str>>, Writes>,
}

pub(crate) fn fresh_read_percent(trace: &Trace) -> f64 {
    let mut keys: SortedMap<Key, KeyHistory> = SortedMap::new();
    let mut open_reads: SortedMap<ActorId, Acknowledged> = SortedMap::new();
    let mut open_writes: SortedMap<ActorId, (usize, Option<Arc<str>>)> = SortedMap::new();
    let (mut fresh, mut reads) = (0u32, 0u32);
    for (position, record) in trace.facts.iter().enumerate() {
        let Some(
            fact @ (Fact::Purged { key, .. }
            | Fact::RequestSent { key, .. }
            | Fact::ResponseReceived { key, .. }),
        ) = record.downcast::<Fact>()
        else {
            continue;
        };
        let history = keys.entry(key.clone()).or_default();
        match fact {
            Fact::Purged { knew, .. } => history.purged.merge(knew),
            Fact::RequestSent { reads: true, .. } => {
                _ = open_reads.insert(record.actor, history.acknowledged.clone())
            }
            Fact::RequestSent { value, .. } => {
                history.writes.entry(value.clone()).or_default().unacknowledged += 1;
                open_writes.insert(record.actor, (position, value.clone()));
            }
            Fact::ResponseReceived { learned: Wrote(dot), .. } => {
                let Some((start, value)) = open_writes.remove(&record.actor) else { continue };
                history.acknowledged.clock.insert(*dot);
                history.acknowledged.last_start = history.acknowledged.last_start.max(start);
                let writes = history.writes.entry(value).or_default();
                *writes = Writes { unacknowledged: writes.unacknowledged - 1, last_end: position };
            }
            Fact::ResponseReceived { learned: Saw(clock, values), .. } => {
                let Some(expected) = open_reads.remove(&record.actor) else { continue };
                let is_fresh = if trace.annotation::<SingleWinner>(record.event).is_some() {
                    // A value is stale if every write of it ended before one of the expected writes began.
                    let writes = history.writes.entry(values.first().cloned()).or_default();
                    writes.unacknowledged > 0 || writes.last_end >= expected.last_start
                } else {
                    let mut clock = clock.clone();
                    clock.merge(&history.purged);
                    clock.dominates(&expected.clock)
                };
                fresh += u32::from(is_fresh);
                reads += 1;
            }
            _ => {}
        }
    }
    percent(fresh.into(), reads.into())
}
