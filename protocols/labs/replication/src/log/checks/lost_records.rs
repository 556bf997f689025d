//! Counts lost records: those that a producer considers written but that the partition's latest leader does not have.
//!
//! A trace has facts but no logs. However, a broker's log is always a prefix of the log of some epoch's leader, so the latest
//! leader's log can be traced back through the epochs.

use crate::log::Fact;
use sim::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

/// The state of one broker's replica of a partition, as reconstructed from the events in the run's trace.
#[derive(Clone, Copy, Default)]
struct ReconstructedReplica {
    /// The epoch in which the broker currently leads or follows.
    current_epoch: u64,
    /// The latest epoch in which this replica led or copied records from the leader. Its log is a prefix of the log of that
    /// epoch's leader.
    log_source_epoch: u64,
}

#[derive(Default)]
struct ReconstructedPartition {
    replicas: SortedMap<ActorId, ReconstructedReplica>,
    /// Maps each leader epoch to the log that its leader had when elected. A value `(earlier_epoch, length)` means the first
    /// `length` records in the log of the leader of `earlier_epoch`.
    inherited_log_prefix_by_epoch: SortedMap<u64, (u64, u64)>,
    /// The epoch, offset and value of every record that a leader appended.
    appended_records: Vec<(u64, u64, Value)>,
}

impl ReconstructedPartition {
    /// Returns the values of the records that have survived all leader changes, which are those in the log of the partition's
    /// latest leader.
    fn surviving_values(self) -> impl Iterator<Item = Value> {
        let mut ends = BTreeMap::new();
        let prefixes = &self.inherited_log_prefix_by_epoch;
        let mut next = prefixes.last_key_value().map(|(epoch, _)| (*epoch, u64::MAX));
        while let Some((epoch, end)) = next {
            ends.insert(epoch, end);
            let earlier = prefixes.get(&epoch).filter(|(source, _)| *source < epoch);
            next = earlier.map(|(source, length)| (*source, end.min(*length)));
        }
        let survives = move |epoch, offset| ends.get(&epoch).is_some_and(|end| offset < *end);
        let records = self.appended_records.into_iter();
        records.filter_map(move |(epoch, offset, value)| survives(epoch, offset).then_some(value))
    }
}

fn reconstruct_partitions(trace: &Trace) -> BTreeMap<u16, ReconstructedPartition> {
    use Fact::{Appended, Follows, Leads, Replicated};
    let mut partitions: BTreeMap<u16, ReconstructedPartition> = BTreeMap::new();
    for (_, broker, fact) in trace.facts_of_type() {
        let number = match fact {
            Leads { partition, .. } | Follows { partition, .. } => partition,
            Replicated { partition, .. } | Appended { partition, .. } => partition,
            _ => continue,
        };
        let partition = partitions.entry(*number).or_default();
        let replica = partition.replicas.entry(broker).or_default();
        match fact {
            Leads { epoch, end, .. } => {
                partition.inherited_log_prefix_by_epoch.insert(*epoch, (replica.log_source_epoch, *end));
                *replica = ReconstructedReplica { current_epoch: *epoch, log_source_epoch: *epoch };
            }
            Follows { epoch, .. } => replica.current_epoch = *epoch,
            Appended { value, offset, .. } => {
                partition.appended_records.push((replica.current_epoch, *offset, Value::Text(value.clone())))
            }
            Replicated { .. } => replica.log_source_epoch = replica.current_epoch,
            _ => {}
        }
    }
    partitions
}

/// The partition and value of each record that an operation writes.
pub(crate) fn records_written_by(operation: &OperationRecord) -> Vec<(Value, Value)> {
    let step = |step: &Value| match step {
        Value::List(parts) => Some((parts.get(1)?.clone(), parts.get(2)?.clone())),
        _ => None,
    };
    match (operation.function, operation.input.first()) {
        ("send", Some(value)) => vec![(Value::from(&*operation.key), value.clone())],
        ("txn", Some(Value::List(steps))) => steps.iter().filter_map(step).collect(),
        _ => Vec::new(),
    }
}

pub(crate) fn count_lost_records(trace: &Trace) -> u64 {
    let mut surviving: BTreeMap<(Value, Value), u64> = BTreeMap::new();
    for (number, partition) in reconstruct_partitions(trace) {
        let name = Value::from(&*format!("p{number}"));
        let records = partition.surviving_values().map(|value| (name.clone(), value));
        records.for_each(|record| *surviving.entry(record).or_default() += 1);
    }
    // With acks=0 a send completes at once, so its record may still be in flight.
    let in_flight = trace.timeline.arrows.iter().filter(|arrow| arrow.ended == Time::MAX);
    let in_flight: BTreeSet<_> = in_flight.map(|arrow| arrow.sent_by).collect();
    let is_in_flight = |it: &OperationRecord| it.output.is_empty() && in_flight.contains(&it.invoked_by);
    let written = trace.timeline.operations.iter().filter(|it| it.is_ok() && !is_in_flight(it));
    let mut lost = 0;
    for record in written.flat_map(records_written_by) {
        match surviving.get_mut(&record) {
            Some(copies) if *copies > 0 => *copies -= 1,
            _ => lost += 1,
        }
    }
    lost
}
