//! Checks `no-lost-write` (durability): detects writes that were acknowledged and later disappeared.

use crate::verdict::breach::GuaranteeViolation;
use sim::ids::{ActorId, EventId, OperationId};
use sim::time::Time;
use sim::trace::timeline_data::{
    ActorStatePeriod, OperationOutcome, OperationRecord, TimelineActorState, Value,
};
use sim::trace::{HistoryStep, Trace};
use std::collections::BTreeMap;
use std::sync::Arc;

/// An incremental detector of lost writes.
///
/// A write counts as lost once an operation invoked after its acknowledgement observes the value of an earlier write,
/// or no value on a key that is never deleted. It stops counting as lost if a later operation observes it. To avoid
/// mistaking an old leader's stale read for a loss, a response counts only if it comes from the node that acknowledged
/// the write or from a node whose role has a later version (such as a Raft term).
#[derive(Clone, Debug, Default)]
pub struct LostWriteDetector {
    writes_by_key: BTreeMap<Arc<str>, KeyWriteHistory>,
    lost_writes: Vec<LostWrite>,
}

/// A write that was observed to be missing.
#[derive(Clone, Copy, Debug)]
struct LostWrite {
    write: OperationId,
    exposing_read: OperationId,
    /// The index in [`Trace::history`] of the response that first showed the write to be missing.
    missing_since_history_index: usize,
    /// The index in [`Trace::history`] of the response that showed the written value again, if there was one.
    reappeared_at_history_index: Option<usize>,
}

#[derive(Clone, Debug, Default)]
struct KeyWriteHistory {
    /// The acknowledged writes, in order of acknowledgement.
    acknowledged_writes: Vec<AcknowledgedWrite>,
    /// For each value written to the key, how many writes of that value were invoked, and the index in [`Trace::history`] of the
    /// latest acknowledgement, if any.
    count_and_ack_by_value: BTreeMap<Value, (u32, Option<usize>)>,
    /// Whether the key has operations, such as deletes or appends, that can legitimately remove a value.
    has_deletes_or_other_updates: bool,
}

#[derive(Clone, Copy, Debug)]
struct AcknowledgedWrite {
    response_index: usize,
    invocation_index: usize,
    write: OperationId,
    /// The index in `acknowledged_writes` of the write that was invoked last, among this entry and all earlier entries. Writes
    /// can be acknowledged out of order, so it need not be this entry's own index.
    last_invoked_write_index: usize,
}

impl LostWriteDetector {
    /// Updates the detector with the invocation or completion at `history_index` in `trace.history`. It records writes, and
    /// checks each value that is read against the writes acknowledged earlier.
    pub fn process_history_step(&mut self, trace: &Trace, history_index: usize) {
        let Some((_, step)) = trace.history.get(history_index) else { return };
        let (HistoryStep::Invoked(id) | HistoryStep::Completed(id)) = *step;
        let Some(operation) = crate::format::history::find_operation(trace, id) else { return };
        let key = self.writes_by_key.entry(operation.key.clone()).or_default();
        if matches!(step, HistoryStep::Invoked(_)) {
            match written_value(operation) {
                Some(value) => key.count_and_ack_by_value.entry(value.clone()).or_default().0 += 1,
                None if observed_value(operation).is_none() && !is_read(operation) => {
                    key.has_deletes_or_other_updates = true
                }
                None => {}
            }
            return;
        }
        if operation.outcome == OperationOutcome::Ok
            && let Some(value) = written_value(operation)
        {
            let invocation_index = history_index_of_invocation(trace, operation);
            if let Some(writer) = key.count_and_ack_by_value.get_mut(value) {
                writer.1 = Some(history_index);
            }
            let last = key.acknowledged_writes.last().copied();
            let index = key.acknowledged_writes.len();
            let last_invoked_write_index =
                match last.map(|last| key.acknowledged_writes[last.last_invoked_write_index]) {
                    Some(last_invoked_write_index)
                        if last_invoked_write_index.invocation_index > invocation_index =>
                    {
                        last.map_or(index, |last| last.last_invoked_write_index)
                    }
                    _ => index,
                };
            key.acknowledged_writes.push(AcknowledgedWrite {
                response_index: history_index,
                invocation_index,
                write: id,
                last_invoked_write_index,
            });
        }
        if let Some(seen) = observed_value(operation) {
            self.record_observation(trace, operation, seen, history_index);
        }
    }

    /// Records that the operation `reader`, which completed at `history_index`, saw `observed_value`. This may reveal that an
    /// acknowledged write was lost, or that a lost write has reappeared.
    fn record_observation(
        &mut self,
        trace: &Trace,
        reader: &OperationRecord,
        observed_value: &Value,
        history_index: usize,
    ) {
        for lost in self.lost_writes.iter_mut().filter(|lost| lost.reappeared_at_history_index.is_none()) {
            let write = crate::format::history::find_operation(trace, lost.write);
            if write
                .is_some_and(|write| write.key == reader.key && written_value(write) == Some(observed_value))
            {
                lost.reappeared_at_history_index = Some(history_index);
            }
        }
        let Some(key) = self.writes_by_key.get(&reader.key) else { return };
        if key.has_deletes_or_other_updates {
            return;
        }
        // When the observed value had certainly been written: at the start, or when its only write was acknowledged.
        let since = match (observed_value, key.count_and_ack_by_value.get(observed_value)) {
            (Value::Nil, None) => None,
            (_, Some((1, Some(answered)))) => Some(*answered),
            _ => return,
        };
        let asked = history_index_of_invocation(trace, reader);
        let before = key.acknowledged_writes.partition_point(|write| write.response_index < asked);
        let Some(latest) = before
            .checked_sub(1)
            .map(|last| key.acknowledged_writes[key.acknowledged_writes[last].last_invoked_write_index])
        else {
            return;
        };
        if since.is_some_and(|since| since >= latest.invocation_index)
            || self.lost_writes.iter().any(|l| l.write == latest.write)
        {
            return;
        }
        let Some(write) = crate::format::history::find_operation(trace, latest.write) else { return };
        if written_value(write) != Some(observed_value) && can_read_prove_loss(trace, write, reader) {
            self.lost_writes.push(LostWrite {
                write: latest.write,
                exposing_read: reader.id,
                missing_since_history_index: history_index,
                reappeared_at_history_index: None,
            });
        }
    }

    /// Returns a violation for the earliest acknowledged write that is lost, and has not reappeared, after the first
    /// `event_count` events. Returns `None` if there is no such write.
    pub fn first_violation(&self, trace: &Trace, event_count: EventId) -> Option<GuaranteeViolation> {
        let steps = crate::format::history::history_event_count(trace, event_count);
        let lost = self.lost_writes.iter().find(|l| {
            l.missing_since_history_index < steps
                && l.reappeared_at_history_index.is_none_or(|until| until >= steps)
        })?;
        let write = crate::format::history::find_operation(trace, lost.write)?;
        let seen_by = crate::format::history::find_operation(trace, lost.exposing_read)?;
        let (event, _) = *trace.history.get(lost.missing_since_history_index)?;
        Some(GuaranteeViolation {
            at: trace.event(event)?.at,
            event,
            sentence: format!(
                "{writer}'s operation “{operation}” was acknowledged but then lost: {reader} later {read_value}.",
                writer = write.client,
                operation = write.label,
                reader = seen_by.client,
                read_value = seen_by
                    .output
                    .first()
                    .or(seen_by.input.first())
                    .filter(|value| **value != Value::Nil)
                    .map_or_else(|| "found no value".to_owned(), |value| format!("read “{value}”"))
            ),
            operations: vec![lost.write, lost.exposing_read],
        })
    }
}

/// The value that an operation writes, if its input alone determines that.
fn written_value(operation: &OperationRecord) -> Option<&Value> {
    match operation.function {
        "write" | "put" => operation.input.first(),
        "cas" => operation.input.get(1),
        _ => None,
    }
}

fn is_read(operation: &OperationRecord) -> bool {
    matches!(operation.function, "read" | "get")
}

/// The value that an operation observed, if any.
fn observed_value(operation: &OperationRecord) -> Option<&Value> {
    match (operation.function, operation.outcome) {
        ("read" | "get", OperationOutcome::Ok) => operation.output.first(),
        ("cas", OperationOutcome::Ok) => operation.input.first(),
        ("cas", OperationOutcome::Failed) => operation.output.first(),
        _ => None,
    }
}

/// Returns the index in [`Trace::history`] of the invocation of `operation`.
fn history_index_of_invocation(trace: &Trace, operation: &OperationRecord) -> usize {
    let from = trace.history.partition_point(|(event, _)| *event < operation.invoked_by);
    let same = |(_, step): &(EventId, HistoryStep)| *step == HistoryStep::Invoked(operation.id);
    trace.history[from..].iter().position(same).map_or(from, |history_index| from + history_index)
}

/// Whether `read` can prove that `write` was lost, as opposed to being a stale read from an old leader. This is true if the read
/// was answered in a later term (or view) than the write, or by the same node in the same term. It is also true if either term or
/// answering node is unknown.
fn can_read_prove_loss(trace: &Trace, write: &OperationRecord, read: &OperationRecord) -> bool {
    let (Some(first), Some(second)) = (write.answered_by, read.answered_by) else { return true };
    let version = |actor: ActorId, history_index: Option<Time>| {
        let bands = &trace.timeline.lane(actor)?.bands;
        let upto: &[ActorStatePeriod] =
            &bands[..bands.partition_point(|band| Some(band.from) <= history_index)];
        upto.iter().rev().find_map(|band| match band.state {
            TimelineActorState::Role(role) => Some(role.version),
            _ => None,
        })
    };
    match (version(first, write.completed), version(second, read.completed)) {
        (Some(old), Some(new)) => new > old || (new == old && first == second),
        _ => true,
    }
}
