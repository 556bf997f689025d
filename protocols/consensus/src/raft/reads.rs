//! Linearizable reads that bypass the log, using ReadIndex or a leader lease (§8; Ongaro 2014, §6.4).
//!
//! A leader may have been replaced without knowing it. Before it answers from its own store, it must confirm that no other
//! leader has committed anything. Either a majority acknowledges a heartbeat sent after the read arrived, or a valid lease
//! shows that no other leader can have been elected. It must also have committed an entry of its own term, or it may not know
//! what its predecessors committed.

use super::fact::ReadConfirmation;
use super::node::Role;
use super::{ClientResponse, Context, Fact, LeaderState, LogIndex, RaftNode, ReadMode};
use crate::store::{Operation, Response, format_optional_value};
use sim::prelude::*;
use std::sync::Arc;

#[derive(Clone, Debug, Serialize)]
pub struct PendingRead {
    client: ActorId,
    sequence: u64,
    key: Arc<str>,
    /// The read index, which must be applied before the read is answered.
    read_index: LogIndex,
    /// The heartbeat round that a majority must acknowledge.
    heartbeat_round: u64,
    /// How the leadership was confirmed, or `None` while the read is waiting for that.
    confirmation: Option<ReadConfirmation>,
}

impl RaftNode {
    pub(super) fn on_read(
        &mut self,
        client: ActorId,
        sequence: u64,
        key: Arc<str>,
        context: &mut Context<'_>,
    ) {
        let committed = self.commit_index;
        let Role::Leader(leader) = &self.role else { return };
        if context.settings().potholes.read_without_asking {
            return self.answer_read(client, sequence, &key, ReadConfirmation::Unconfirmed, context);
        }
        let read_index = committed.max(leader.start).max(leader.acknowledged);
        let confirmation =
            Self::has_valid_lease(leader, committed, context).then_some(ReadConfirmation::LeaderLease);
        let heartbeat_round = if confirmation.is_some() { leader.round } else { leader.round + 1 };
        let Role::Leader(leader) = &mut self.role else { return };
        leader.reads.push(PendingRead { client, sequence, key, read_index, heartbeat_round, confirmation });
        if confirmation.is_none() {
            context.rule("read", || {
                format!(
                    "delays a read at index {read_index} until a majority acknowledges heartbeat round {heartbeat_round}"
                )
            });
            self.start_heartbeat_round(context);
        }
        self.serve_ready_reads(context);
    }

    /// Whether the leader has a valid lease, so that no other leader can have been elected.
    fn has_valid_lease(leader: &LeaderState, committed: LogIndex, context: &mut Context<'_>) -> bool {
        if context.settings().reads != ReadMode::LeaderLease
            || leader.lease_given_away
            || committed < leader.start
        {
            return false;
        }
        let trusts_wall = context.settings().potholes.lease_under_drift;
        leader.lease.is_some_and(|until| {
            if trusts_wall {
                context.wall_time() < until.wall
            } else {
                context.monotonic_time() < until.monotonic
            }
        })
    }

    /// Confirms the reads that were waiting for a round up to `confirmed_round`, which a majority has acknowledged.
    pub(super) fn confirm_reads(&mut self, confirmed_round: u64, context: &mut Context<'_>) {
        let Role::Leader(leader) = &mut self.role else { return };
        for read in &mut leader.reads {
            if read.heartbeat_round <= confirmed_round && read.confirmation.is_none() {
                read.confirmation = Some(ReadConfirmation::ReadIndex);
            }
        }
        self.serve_ready_reads(context);
    }

    /// Answers the confirmed reads whose read index has been applied.
    pub(super) fn serve_ready_reads(&mut self, context: &mut Context<'_>) {
        let applied = self.last_applied;
        let Role::Leader(leader) = &mut self.role else { return };
        let is_ready = |read: &mut PendingRead| read.confirmation.is_some() && read.read_index <= applied;
        let ready: Vec<PendingRead> = leader.reads.extract_if(.., is_ready).collect();
        for read in ready {
            let confirmation = read.confirmation.unwrap_or(ReadConfirmation::Unconfirmed);
            self.answer_read(read.client, read.sequence, &read.key, confirmation, context);
        }
    }

    fn answer_read(
        &mut self,
        client: ActorId,
        sequence: u64,
        key: &Arc<str>,
        confirmation: ReadConfirmation,
        context: &mut Context<'_>,
    ) {
        let value = self.store.get(key).cloned();
        context.rule("read", || {
            format!("answers {client}'s read from its state at index {} {confirmation}", self.last_applied)
        });
        let read = Operation::Get { key: Arc::clone(key) }.label();
        let text = format!("{read}: {}", format_optional_value(&value)).into();
        context.report_fact(Fact::Read { client, text, sure: confirmation });
        self.reply_to_client(client, sequence, ClientResponse::Response(Response::Value(value)), context);
    }
}
