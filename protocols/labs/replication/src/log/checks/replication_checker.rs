//! Checks that a write reached `min_insync` brokers before it was acknowledged. It looks at the brokers' logs, and not at
//! watermarks or in-sync sets.

use crate::log::coordinator::CoordinatorSnapshot;
use crate::log::{Invariant, PartitionLog};
use sim::prelude::*;

/// The brokers that have stored one write.
#[derive(Clone, Debug, Default)]
struct BrokersStoringWrite {
    /// The ID of the client's request that identifies the write: the one that sent the record or, for a commit, the one that
    /// began the transaction.
    write_request_id: u64,
    stored_on: SortedSet<ActorId>,
}

impl BrokersStoringWrite {
    /// Records that `broker` has a write. Only a client's latest write is tracked, because it has one pending request at a time.
    fn record_stored_on_broker(&mut self, write_request_id: u64, broker: ActorId) {
        if write_request_id > self.write_request_id {
            *self = Self { write_request_id, stored_on: SortedSet::default() };
        }
        if write_request_id == self.write_request_id {
            self.stored_on.insert(broker);
        }
    }
}

/// What an acknowledgement to a client confirms: a single record, or the commit of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum WriteKind {
    Record,
    TransactionCommit,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ReplicatedBeforeAckChecker {
    storing_brokers_by_write: SortedMap<(ActorId, WriteKind), BrokersStoringWrite>,
    /// For each client, how many brokers must have stored its pending write before the write may be acknowledged.
    required_replicas_by_client: SortedMap<ActorId, u16>,
}

impl ReplicatedBeforeAckChecker {
    /// Records that a client sent a request that `required_replicas` brokers must store.
    pub fn on_request_sent(&mut self, client: ActorId, required_replicas: u16) {
        self.required_replicas_by_client.insert(client, required_replicas);
    }

    /// Caps the replica count that each pending request needs at `min_insync`, after that setting has changed. The leader may
    /// have applied either the old or the new value to such a request, so the checker requires only the lower one.
    pub fn lower_required_replicas(&mut self, min_insync: u16) {
        self.required_replicas_by_client.values_mut().for_each(|count| *count = min_insync.min(*count));
    }

    /// Records that `broker` has stored the last `count` records of `log`.
    pub fn on_records_stored(&mut self, broker: ActorId, log: &PartitionLog, count: u64) {
        for record in log.range(log.end_offset().saturating_sub(count), log.end_offset()) {
            let (sender, request_id) = record.by;
            if sender.is_client() {
                self.brokers_storing_write_mut(sender, WriteKind::Record)
                    .record_stored_on_broker(request_id, broker);
            }
        }
    }

    /// Records that `broker` has stored the decision to commit each transaction that `log` shows as committed. `log` is the
    /// broker's replica of the coordinator's log, and only its latest snapshot is read.
    pub fn on_commit_decisions_stored(&mut self, broker: ActorId, log: &PartitionLog) {
        let state = CoordinatorSnapshot::latest_before_offset(log, log.end_offset());
        for (producer, it) in state.transactions.iter().filter(|(_, it)| it.end == Some(true)) {
            self.brokers_storing_write_mut(*producer, WriteKind::TransactionCommit)
                .record_stored_on_broker(it.begin_request_id, broker);
        }
    }

    fn brokers_storing_write_mut(&mut self, client: ActorId, kind: WriteKind) -> &mut BrokersStoringWrite {
        self.storing_brokers_by_write.entry((client, kind)).or_default()
    }

    /// Checks an acknowledgement that a client received, and reports a violation if too few brokers have stored the write.
    /// `subjects` names the write in that violation.
    pub fn check_ack(
        &self,
        client: ActorId,
        kind: WriteKind,
        request_id: u64,
        subjects: &impl Serialize,
        report: &mut MonitorReport,
    ) {
        let Some(&required) = self.required_replicas_by_client.get(&client) else { return };
        let stored =
            self.storing_brokers_by_write.get(&(client, kind)).filter(|it| it.write_request_id == request_id);
        let count = stored.map_or(0, |stored| stored.stored_on.len() as u64);
        let what = if kind == WriteKind::Record { "a record" } else { "a transaction commit" };
        report.violation_if(count < required.into(), Invariant::MinimumReplication, || {
        let brokers = if count == 0 { "no broker".to_owned() } else { format!("only {}", pluralize(count, "broker")) };
        format!("{client} got an acknowledgement for {what} when {brokers} had stored it, although min_insync is {required}")
        });
        report.concerns(&(client, subjects, stored.map(|it| &it.stored_on)));
    }
}
