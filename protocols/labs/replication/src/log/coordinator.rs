//! The coordinator, which holds the shared state of the consumer group and of transactions.
//!
//! Its entire state is the latest record of an internal log, p0, which is replicated like any other partition. The leader of p0
//! is the coordinator. It responds only after the state behind a response is committed, so its successor has that state too.

use super::display::narrate;
use super::leader::{DeferredRequest, DeferredResponseCondition};
use super::{Broker, BrokerResponse, Context, PartitionLog, RecordContent};
use crate::caller::ReplyTo;
use sim::prelude::*;

pub use super::coordinator_state::{COORDINATOR_PARTITION, CoordinatorSnapshot};

impl CoordinatorSnapshot {
    /// Returns the state in the last record before offset `end_offset`, or the default state if there is none.
    pub fn latest_before_offset(records: &PartitionLog, end_offset: u64) -> Arc<Self> {
        let newest = end_offset.checked_sub(1).and_then(|last| records.get(last));
        match newest.map(|record| &record.content) {
            Some(RecordContent::State(state)) => Arc::clone(state),
            _ => Arc::default(),
        }
    }

    /// Returns a one-line summary of the group's generation, its committed offsets and the unfinished transactions, such as
    /// “generation 2, p1 at 5, c1 open”.
    pub fn summary(&self) -> String {
        let super::group::ConsumerGroup { generation, offsets, .. } = &self.group;
        let group = (*generation > 0).then(|| format!("generation {generation}"));
        let offsets = offsets.iter().map(|(partition, offset)| format!("p{partition} at {offset}"));
        let unmarked = self.transactions.iter().filter(|(_, it)| !it.marked);
        let status =
            |end: Option<bool>| end.map_or("open", |commit| if commit { "committed" } else { "aborted" });
        let transactions = unmarked.map(|(producer, it)| format!("{producer} {}", status(it.end)));
        join_or_fallback(group.into_iter().chain(offsets).chain(transactions), ", ", "nothing open")
    }
}

impl Broker {
    /// Returns the latest coordinator state, which may not be committed yet.
    pub(super) fn coordinator_state(&self) -> Arc<CoordinatorSnapshot> {
        let log = self.partition_log(COORDINATOR_PARTITION);
        CoordinatorSnapshot::latest_before_offset(&log, log.end_offset())
    }

    /// Appends `state` to the coordinator's log. Returns false, without appending, if too few replicas are in sync.
    pub(super) fn try_append_coordinator_snapshot(
        &mut self,
        state: CoordinatorSnapshot,
        context: &mut Context<'_>,
    ) -> bool {
        if self.is_below_min_insync(COORDINATOR_PARTITION, context) {
            context.note_decision(narrate::cannot_persist());
            return false;
        }
        let by = (self.id, self.log_end_offset(COORDINATOR_PARTITION));
        context.rule("produce", narrate::appends_state(self, &state, by.1, context));
        self.append_record(COORDINATOR_PARTITION, by, None, RecordContent::State(state.into()), context);
        true
    }

    /// Sends `answer` once the current coordinator state is committed.
    pub(super) fn reply_on_commit(&mut self, to: ReplyTo, answer: BrokerResponse, context: &mut Context<'_>) {
        let ReplyTo { client, request_id: number } = to;
        let upto = self.log_end_offset(COORDINATOR_PARTITION);
        if let Some(leader) = self.leader_state_mut(COORDINATOR_PARTITION) {
            // A producer has one pending request at a time, but a consumer may have several.
            leader.waiting.retain(|it| it.client != client || (!client.is_client() && it.number != number));
            let wants = DeferredResponseCondition::Answer(answer);
            leader.waiting.push(DeferredRequest { client, number, upto, wants });
        }
        self.advance_watermark(COORDINATOR_PARTITION, context);
    }
}
