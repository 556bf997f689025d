//! The follower's side of a broker. It fetches the leader's records and truncates any that diverge (KRP 3.2).

use super::checks::monitor::{RecordEpoch, RecordPosition};
use super::display::narrate;
use super::message::{DivergingEpoch, FetchResponse};
use super::{Broker, Context, DiskRecord, Fact, Message, PartitionRole, Timer};

impl Broker {
    /// Requests the records after the follower's log end. A fetch acknowledges all earlier records as durable, so it is sent only
    /// after the fsync. With `is_retry`, the request keeps its ID, so a response to either attempt is accepted.
    pub(super) fn send_fetch(&mut self, partition: u16, is_retry: bool, context: &mut Context<'_>) {
        let (records, epoch) = (self.partition_log(partition), self.leader_epoch(partition));
        let Some(replica) = self.replica_by_partition.get_mut(&partition) else { return };
        let PartitionRole::Follower { leader, asked, cut } = &mut replica.role else { return };
        if !is_retry {
            self.last_fetch_id += 1;
            *asked = self.last_fetch_id;
        }
        // The last record's epoch lets the leader detect divergence, which can take several rounds to repair.
        // Pothole: the logs are compared only once, as they were before KIP-595 added that epoch to Fetch.
        let compares = !(*cut && context.settings().potholes.truncate_once);
        let (end, last) = (records.end_offset(), compares.then(|| records.last_epoch()));
        let (leader, number, life, watermark) = (*leader, *asked, self.incarnation, replica.watermark);
        let message = Message::Fetch { partition, epoch, number, life, end, last, watermark };
        self.send_after_sync(leader, message, context);
        context.set_timer(Timer::Fetch(partition), context.settings().fetch_wait);
    }

    pub(super) fn on_fetch_response(&mut self, message: Message, context: &mut Context<'_>) {
        let FetchResponse { partition, number, records, watermark, .. } = message else { return };
        // The records belong at the offset that was fetched. A late or duplicate response would put them
        // elsewhere.
        if !self.is_pending_fetch(partition, number, context) {
            return;
        }
        if !records.is_empty() {
            let start = self.log_end_offset(partition);
            self.write_to_log(partition, DiskRecord::Append { partition, records }, context);
            self.explain_unsynced_records(partition, start, context);
            context.report_fact(Fact::Replicated { partition, end: self.log_end_offset(partition) });
        }
        // A follower outside the ISR may not have all the committed records yet.
        let known = watermark.min(self.log_end_offset(partition));
        let replica = self.replica_by_partition.get_mut(&partition);
        if let Some(replica) = replica.filter(|it| it.watermark != known) {
            // The high watermark can move backwards, because a new leader's watermark lags.
            replica.watermark = known;
            context.report_fact(Fact::Watermark { partition, offset: known });
        }
        self.send_fetch(partition, false, context);
    }

    /// Handles the leader's response that this follower's log has diverged, which names an epoch and where it ends in the
    /// leader's log. Truncates the follower's log to that offset or to its own end of that epoch, whichever is lower, and fetches
    /// again.
    pub(super) fn on_log_divergence(&mut self, message: Message, context: &mut Context<'_>) {
        let DivergingEpoch { partition, number: fetch_id, last: epoch, end, .. } = message else { return };
        if !self.is_pending_fetch(partition, fetch_id, context) {
            return;
        }
        // The logs can match only as far as both have this epoch (KIP-101, KIP-279).
        let own = self.partition_log(partition).end_offset_for_epoch(epoch).1;
        // Pothole: the leader's offset alone decides, so divergent records below it survive.
        let alone = context.settings().potholes.truncate_once;
        context.rule("truncate", narrate::truncates(self, partition, epoch, end, own, alone));
        (own..end.min(self.log_end_offset(partition)))
            .for_each(|offset| context.concerns(&RecordPosition { partition, offset }));
        self.truncate_log(partition, if alone { end } else { end.min(own) }, context);
        let role = self.replica_by_partition.get_mut(&partition).map(|replica| &mut replica.role);
        if let Some(PartitionRole::Follower { cut, .. }) = role {
            *cut = true;
        }
        self.send_fetch(partition, false, context);
    }

    /// Returns true if `id` is the ID of the pending fetch for `partition`.
    fn is_pending_fetch(&self, partition: u16, id: u64, context: &mut Context<'_>) -> bool {
        let role = self.replica_by_partition.get(&partition).map(|replica| &replica.role);
        let is_pending = matches!(role, Some(PartitionRole::Follower { asked, .. }) if *asked == id);
        if !is_pending {
            context.note_decision(narrate::late_fetch_response(id));
        }
        is_pending
    }

    /// Tells the app if the records from offset `start` will be acknowledged without an fsync.
    fn explain_unsynced_records(&self, partition: u16, start: u64, context: &mut Context<'_>) {
        if !context.settings().syncs_each_record() && context.is_replaying_for_explanation() {
            let log = self.partition_log(partition);
            for (offset, record) in (start..).zip(log.range(start, log.end_offset())) {
                context.rule("produce", narrate::confirms_unsynced(self, partition, offset, record));
                context.concerns(&(RecordPosition { partition, offset }, RecordEpoch(record.epoch)));
            }
        }
    }
}
