//! Linearizable reads that bypass the log, using ReadIndex or a leader lease (§8; Ongaro 2014, §6.4).
//!
//! A leader may have been replaced without knowing it. Before it answers from its own store, it must confirm that no other
//! leader has committed anything. Either a majority acknowledges a heartbeat sent after the read arrived, or a valid lease
//! shows that no other leader can have been elected. It must also have committed an entry of its own term, or it may not know
//! what its predecessors committed.

use crate::raft::display::narrate;
use crate::raft::fact::ReadConfirmation;
use crate::raft::node::{ClockReadings, Role, WaitingClient};
use crate::raft::{ClientResponse, Context, LeaderState, LogIndex, RaftNode, ReadMode};
use crate::store::Response;
use sim::prelude::*;

/// The round in a reply to a request from an earlier term. Rounds restart from 1 in each term, and the reply carries the current
/// term. If it echoed the request's round and was delayed, it could confirm a read that the sender receives as a later leader.
pub(crate) const NO_ROUND: u64 = 0;

#[derive(Clone, Debug, Serialize)]
pub struct PendingRead {
    client: ActorId,
    sequence: u64,
    key: Arc<str>,
    /// The read index, which must be applied before the read is answered.
    read_index: LogIndex,
    /// The heartbeat round that a majority must acknowledge to confirm that this node is still the leader and may answer the
    /// read.
    heartbeat_round: u64,
    /// How the node confirmed, after this read arrived, that it is still the leader. `None` while the read waits for
    /// confirmation.
    confirmation: Option<ReadConfirmation>,
}

/// When a starting node must assume that it last heard from a leader. With leases, a restarted node assumes
/// that it has only just done so, because a lease that it supported before the crash may still be valid.
pub(crate) fn assumed_leader_contact(recovery: &RecoveryInfo, context: &Context<'_>) -> Option<Time> {
    let lease_may_be_valid = context.settings().reads == ReadMode::Lease && recovery.starts > 0;
    lease_may_be_valid.then(|| context.monotonic_time())
}

impl RaftNode {
    pub(crate) fn on_read(&mut self, reader: WaitingClient, key: Arc<str>, context: &mut Context<'_>) {
        let WaitingClient { client, sequence } = reader;
        let committed = self.commit_index;
        let Role::Leader(leader) = &mut self.role else { return };
        // The read must see every write that has been acknowledged. A new leader's commit index may lag
        // behind its predecessor's, so the read also waits for the no-op at `start` (Ongaro 2014, §6.4, steps
        // 1 and 2).
        let read_index = committed.max(leader.start).max(leader.acknowledged);
        let (heartbeat_round, confirmation) = (leader.round, None);
        let read = PendingRead { client, sequence, key, read_index, heartbeat_round, confirmation };
        // Pothole: a deposed leader answers from a store that lacks its successor's writes.
        if context.settings().potholes.unconfirmed_reads {
            return self.answer_read(read, context);
        }
        if Self::has_valid_lease(leader, committed, context) {
            leader.reads.push(PendingRead { confirmation: Some(ReadConfirmation::LeaderLease), ..read });
        } else {
            // Only a round that starts after the read arrived proves that no successor existed by then (step
            // 3).
            let round = leader.round + 1;
            leader.reads.push(PendingRead { heartbeat_round: round, ..read });
            context.rule("read", narrate::delays_read(self, read_index, round, context));
            self.send_heartbeats(context);
        }
        self.serve_ready_reads(context);
    }

    /// Whether the leader has a valid lease, so that no other leader can have been elected.
    fn has_valid_lease(leader: &LeaderState, commit_index: LogIndex, context: &mut Context<'_>) -> bool {
        let uses_leases = context.settings().reads == ReadMode::Lease;
        if !uses_leases || leader.lease_given_away || commit_index < leader.start {
            return false;
        }
        // Pothole: a wall clock can be stepped back, which makes an expired lease look valid.
        let trusts_wall = context.settings().potholes.lease_under_drift;
        leader.lease.is_some_and(|until| match trusts_wall {
            true => context.wall_clock() < until.wall,
            false => context.monotonic_time() < until.monotonic,
        })
    }

    /// Numbers the heartbeats that are about to be sent, and notes the time. Followers echo the number, which
    /// confirms that they still followed this leader when the round began.
    pub(crate) fn begin_heartbeat_round(&mut self, context: &Context<'_>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let now = ClockReadings { monotonic: context.monotonic_time(), wall: context.wall_clock() };
        leader.round += 1;
        leader.rounds.push_back((leader.round, now));
    }

    /// Records that `follower` has answered heartbeat round `round`.
    pub(crate) fn record_reply(&mut self, follower: ActorId, round: u64, context: &Context<'_>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(progress) = leader.progress.get_mut(&follower) else { return };
        progress.record_contact(round, context.monotonic_time());
    }

    /// Finds the latest heartbeat round that a majority has acknowledged, and confirms the reads that were waiting for it. With
    /// lease reads, it also extends the leader's lease, counting from the time at which that round was sent.
    pub(crate) fn confirm_leadership(&mut self, context: &mut Context<'_>) {
        let Role::Leader(leader) = &self.role else { return };
        let Some(confirmed) = self.majority_value(leader.round, |it| it.round) else { return };
        let Role::Leader(leader) = &mut self.role else { return };
        leader.rounds.drain(..leader.rounds.partition_point(|(round, _)| *round < confirmed));
        if let Some((round, sent)) = leader.rounds.front().copied()
            && context.settings().reads == ReadMode::Lease
            && round == confirmed
            && !leader.lease_given_away
        {
            // The lease counts from when the round was sent, because a follower may have received it, and
            // started its election timeout, at any moment after that (Ongaro 2014, §6.4.1).
            let lease = context.settings().lease_duration();
            let old = leader.lease.unwrap_or(ClockReadings { monotonic: Time::ZERO, wall: Time::ZERO });
            let monotonic = old.monotonic.max(sent.monotonic + lease);
            leader.lease = Some(ClockReadings { monotonic, wall: old.wall.max(sent.wall + lease) });
        }
        self.confirm_reads(confirmed, context);
    }

    /// Records that a majority has acknowledged heartbeat round `confirmed_round`, which proves that this node was still the
    /// leader. Marks the reads that waited for that round or an earlier one as confirmed, and answers those that are ready.
    fn confirm_reads(&mut self, confirmed_round: u64, context: &mut Context<'_>) {
        let Role::Leader(leader) = &mut self.role else { return };
        for read in leader.reads.iter_mut().filter(|read| read.heartbeat_round <= confirmed_round) {
            read.confirmation.get_or_insert(ReadConfirmation::ReadIndex);
        }
        self.serve_ready_reads(context);
    }

    /// Answers the confirmed reads whose read index has been applied.
    pub(crate) fn serve_ready_reads(&mut self, context: &mut Context<'_>) {
        let applied = self.last_applied;
        let Role::Leader(leader) = &mut self.role else { return };
        let is_ready = |read: &mut PendingRead| read.confirmation.is_some() && read.read_index <= applied;
        let ready: Vec<PendingRead> = leader.reads.extract_if(.., is_ready).collect();
        for read in ready {
            self.answer_read(read, context);
        }
    }

    fn answer_read(&self, read: PendingRead, context: &mut Context<'_>) {
        let PendingRead { client, sequence, key, .. } = read;
        let confirmation = read.confirmation.unwrap_or(ReadConfirmation::Unconfirmed);
        let value = self.store.get(&key).cloned();
        context.rule("read", narrate::answers_read(self, client, confirmation, context));
        context.report_fact(narrate::read_fact(client, key, &value, confirmation));
        WaitingClient { client, sequence }.reply(ClientResponse::Response(Response::Value(value)), context);
    }
}
