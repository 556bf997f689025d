//! The follower's side of a broker. It fetches the leader's records and truncates any that diverge (KRP 3.2).

use super::{Broker, Context, DiskRecord, Fact, Message, PartitionRole, Timer};
use sim::kit::strip_incarnation_bits;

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
        // Before KIP-595, a fetch did not carry the epoch of the last record, so logs were compared only once.
        let compares = !(*cut && context.settings().potholes.cut_to_leaders_end);
        let (end, last) = (records.end_offset(), compares.then(|| records.last_epoch()));
        let (leader, number, life, watermark) = (*leader, *asked, self.incarnation, replica.watermark);
        let message = Message::Fetch { partition, epoch, number, life, end, last, watermark };
        self.send_after_sync(leader, message, context);
        context.set_timer(Timer::Fetch(partition), context.settings().fetch);
    }

    /// Returns true if `id` is the ID of the pending fetch for `partition`.
    fn is_pending_fetch(&self, partition: u16, id: u64, context: &mut Context<'_>) -> bool {
        let role = self.replica_by_partition.get(&partition).map(|replica| &replica.role);
        let is_pending = matches!(role, Some(PartitionRole::Follower { asked, .. }) if *asked == id);
        if !is_pending {
            context
                .note_decision(|| format!("ignores a late response to fetch {}", strip_incarnation_bits(id)));
        }
        is_pending
    }

    /// Says where an unsynced record is and what puts it at risk, for a rule's explanation.
    pub(super) fn describe_page_cache(&self) -> String {
        format!("page cache, without an fsync (a crash of {} can erase it)", self.id)
    }

    pub(super) fn on_fetch_response(&mut self, message: Message, context: &mut Context<'_>) {
        let Message::Records { partition, number, records, watermark, .. } = message else { return };
        if !self.is_pending_fetch(partition, number, context) {
            return;
        }
        if !records.is_empty() {
            let start = self.log_end_offset(partition);
            self.write_to_log(partition, DiskRecord::Append { partition, records }, context);
            if !context.settings().syncs_each_record() && context.is_replaying_for_explanation() {
                let log = self.partition_log(partition);
                for (offset, record) in (start..).zip(log.range(start, log.end_offset())) {
                    context.rule("produce", || {
                        let record =
                            format!("“{}” at offset {offset} of p{partition}", record.display_text());
                        format!("confirms {record} to the leader from its {}", self.describe_page_cache())
                    });
                }
            }
            context.report_fact(Fact::Copied { partition, end: self.log_end_offset(partition) });
        }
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
        let Message::Differs { partition, number: fetch_id, last: epoch, end, .. } = message else { return };
        if !self.is_pending_fetch(partition, fetch_id, context) {
            return;
        }
        let own = self.partition_log(partition).end_offset_for_epoch(epoch).1;
        let alone = context.settings().potholes.cut_to_leaders_end;
        context.rule("truncate", || {
            let news =
                format!("learns that epoch {epoch} ends at offset {end} in the leader's log of p{partition}");
            let log = self.partition_log(partition);
            let kept = if alone { end.min(log.end_offset()) } else { end.min(own) };
            // The first record from a later epoch or, failing that, the last record that stays.
            let offset = own.min(kept.saturating_sub(1));
            match log.get(offset).filter(|it| alone && offset < kept && it.epoch != epoch) {
                Some(record) => {
                    let record =
                        format!("“{}” from epoch {} at offset {offset}", record.display_text(), record.epoch);
                    format!("{news}, but keeps its own {record}, and never compares the logs again")
                }
                None => {
                    format!("{news} and at {own} in its own, so it keeps the records below offset {kept}")
                }
            }
        });
        self.truncate_log(partition, if alone { end } else { end.min(own) }, context);
        let role = self.replica_by_partition.get_mut(&partition).map(|replica| &mut replica.role);
        if let Some(PartitionRole::Follower { cut, .. }) = role {
            *cut = true;
        }
        self.send_fetch(partition, false, context);
    }
}
