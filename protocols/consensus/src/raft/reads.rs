//! Linearizable reads that bypass the log, using ReadIndex or a leader lease (§8; Ongaro 2014, §6.4).
//!
//! A leader may have been replaced without knowing it. Before it answers from its own store, it must confirm that no other
//! leader has committed anything. Either a majority acknowledges a heartbeat sent after the read arrived, or a valid lease
//! shows that no other leader can have been elected. It must also have committed an entry of its own term, or it may not know
//! what its predecessors committed.

use super::fact::ReadConfirmation;
use super::node::{Role, WaitingClient};
use super::{ClientResponse, Context, Fact, LeaderState, LogIndex, RaftNode, ReadMode};
use crate::store::{Operation, Response, format_optional_value};
use sim::prelude::*;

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

impl RaftNode {
    pub(super) fn on_read(&mut self, reader: WaitingClient, key: Arc<str>, context: &mut Context<'_>) {
        let WaitingClient { client, sequence } = reader;
        let committed = self.commit_index;
        let Role::Leader(leader) = &mut self.role else { return };
        let read_index = committed.max(leader.start).max(leader.acknowledged);
        let (heartbeat_round, confirmation) = (leader.round, None);
        let read = PendingRead { client, sequence, key, read_index, heartbeat_round, confirmation };
        if context.settings().potholes.read_without_asking {
            return self.answer_read(read, context);
        }
        if Self::has_valid_lease(leader, committed, context) {
            leader.reads.push(PendingRead { confirmation: Some(ReadConfirmation::LeaderLease), ..read });
        } else {
            let round = leader.round + 1;
            leader.reads.push(PendingRead { heartbeat_round: round, ..read });
            let (now, heartbeat) = (context.monotonic_time(), context.settings().heartbeat);
            context.rule("read", || {
                let obstacle = self.explain_missing_majority(now, heartbeat * 2).unwrap_or_default();
                format!(
                    "delays a read at index {read_index} until a majority acknowledges heartbeat round \
                     {round}{obstacle}"
                )
            });
            self.start_heartbeat_round(context);
        }
        self.serve_ready_reads(context);
    }

    /// Whether the leader has a valid lease, so that no other leader can have been elected.
    fn has_valid_lease(leader: &LeaderState, commit_index: LogIndex, context: &mut Context<'_>) -> bool {
        let uses_leases = context.settings().reads == ReadMode::LeaderLease;
        if !uses_leases || leader.lease_given_away || commit_index < leader.start {
            return false;
        }
        let trusts_wall = context.settings().potholes.lease_under_drift;
        leader.lease.is_some_and(|until| match trusts_wall {
            true => context.wall_clock() < until.wall,
            false => context.monotonic_time() < until.monotonic,
        })
    }

    /// Records that a majority has acknowledged heartbeat round `confirmed_round`, which proves that this node was still the
    /// leader. Marks the reads that waited for that round or an earlier one as confirmed, and answers those that are ready.
    pub(super) fn confirm_reads(&mut self, confirmed_round: u64, context: &mut Context<'_>) {
        let Role::Leader(leader) = &mut self.role else { return };
        for read in leader.reads.iter_mut().filter(|read| read.heartbeat_round <= confirmed_round) {
            read.confirmation.get_or_insert(ReadConfirmation::ReadIndex);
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
            self.answer_read(read, context);
        }
    }

    fn answer_read(&self, read: PendingRead, context: &mut Context<'_>) {
        let PendingRead { client, sequence, key, .. } = read;
        let confirmation = read.confirmation.unwrap_or(ReadConfirmation::Unconfirmed);
        let value = self.store.get(&key).cloned();
        let is_leased =
            confirmation == ReadConfirmation::LeaderLease && context.is_replaying_for_explanation();
        let lapse = if is_leased { self.explain_unsafe_lease(context) } else { None };
        context.rule("read", || {
            let answers = format!("answers {client}'s read from its state at index {}", self.last_applied);
            match (lapse, &self.role) {
                (Some(lapse), _) => format!("{answers}, {lapse}"),
                (None, Role::Leader(leader)) if self.commit_index < leader.start => format!(
                    "{answers} {confirmation}, and before it has committed an entry of its own term and \
                     applied the rest of its log, which reaches index {}",
                    self.last_entry_id().index
                ),
                (None, _) => format!("{answers} {confirmation}"),
            }
        });
        let text = format!("{}: {}", Operation::Get { key }.label(), format_optional_value(&value)).into();
        context.report_fact(Fact::Read { client, text, sure: confirmation });
        WaitingClient { client, sequence }.reply(ClientResponse::Response(Response::Value(value)), context);
    }

    /// Names the followers that have been silent for longer than `limit`, if this leader has no majority without them.
    fn explain_missing_majority(&self, now: Time, limit: Span) -> Option<String> {
        let Role::Leader(leader) = &self.role else { return None };
        let (members, mut silent) = (self.configuration(), self.peers());
        silent.retain(|peer| now.since(leader.last_heard_at(*peer)) > limit);
        (members.voters().len() - silent.len() < members.majority_size()).then(|| {
            format!(", which cannot happen while it hears nothing from {}", join_as_prose_list(silent))
        })
    }

    /// Says why this leader trusts its lease, if a correctly timed lease would have expired by now.
    fn explain_unsafe_lease(&self, context: &Context<'_>) -> Option<String> {
        let (Role::Leader(leader), settings) = (&self.role, context.settings()) else { return None };
        let until = leader.lease.filter(|_| settings.potholes.lease_under_drift)?;
        let age = (context.monotonic_time() + settings.lease_duration()).since(until.monotonic);
        let (safe, left) = (settings.safe_lease_duration(), until.wall.since(context.wall_clock()));
        (age >= safe).then(|| {
            format!(
                "because its wall clock says that its leader lease is valid for another {}, although it \
                 renewed the lease {} ago by its monotonic clock, and a lease with a margin for drift lasts \
                 only {}",
                left.rounded(),
                age.rounded(),
                safe.rounded()
            )
        })
    }
}
