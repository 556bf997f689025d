//! The consumer group, on the coordinator: its members, their partitions and the committed offsets.
//!
//! The group rebalances when a consumer joins or its session expires. Each member finishes its current record, commits, and joins
//! the next generation (Kafka's classic protocol, `JoinGroup`). Commits from an earlier generation are rejected, because the
//! partition may have been reassigned.

use super::coordinator_state::CoordinatorSnapshot;
use super::display::narrate;
use super::message::{Heartbeat, OffsetCommit};
use super::{Broker, BrokerRequest, BrokerResponse, Context, Fact};
use crate::caller::ReplyTo;
use sim::prelude::*;

pub use super::coordinator_state::ConsumerGroup;

impl ConsumerGroup {
    /// Returns the member that owns `partition`. Partitions are assigned round-robin.
    pub fn partition_owner(&self, partition: u16) -> Option<ActorId> {
        let turn = usize::from(partition.max(1) - 1) % self.members.len().max(1);
        self.members.keys().nth(turn).copied()
    }

    /// Builds a member's JoinGroup response: its partitions, and the offset at which to resume each.
    fn assignment_response(&self, member: ActorId, partition_count: u16) -> BrokerResponse {
        let own = (1..=partition_count).filter(|partition| self.partition_owner(*partition) == Some(member));
        let own = own.map(|partition| (partition, self.offsets.get(&partition).copied().unwrap_or(0)));
        BrokerResponse::Joined { generation: self.generation, share: own.collect() }
    }
}

impl Broker {
    /// Handles a consumer's JoinGroup request, heartbeat or offset commit.
    pub(super) fn on_group_request(
        &mut self,
        caller: ReplyTo,
        request: &BrokerRequest,
        context: &mut Context<'_>,
    ) {
        use BrokerRequest::JoinGroup;
        let ReplyTo { client: from, request_id } = caller;
        let (now, state) = (context.monotonic_time(), self.coordinator_state());
        let group = &state.group;
        let sessions = &mut self.volatile_coordinator_state.members;
        sessions.last_heard_time_by_member.insert(from, now);
        let is_stable = sessions.rebalance_started_at.is_none();
        let is_current = |generation| generation == group.generation && group.members.contains_key(&from);
        let answer = match *request {
            JoinGroup if group.members.get(&from) == Some(&request_id) => {
                group.assignment_response(from, context.settings().partitions)
            }
            JoinGroup => {
                sessions.join_request_id_by_consumer.insert(from, request_id);
                sessions.rebalance_started_at.get_or_insert(now);
                return self.try_complete_rebalance(context);
            }
            Heartbeat { generation } if is_current(generation) && is_stable => BrokerResponse::NoChanges,
            OffsetCommit { generation, partition, offset } if is_current(generation) => {
                let mut next = CoordinatorSnapshot::clone(&state);
                let known = next.group.offsets.entry(partition).or_default();
                // A delayed duplicate of an earlier commit has no effect.
                if offset > *known {
                    *known = offset;
                    if !self.try_append_coordinator_snapshot(next, context) {
                        return;
                    }
                    context.report_fact(Fact::Committed { partition, offset, node: from });
                    context.rule("commit", narrate::accepts_commit(from, generation));
                }
                BrokerResponse::OffsetCommitted
            }
            // The generation fences a consumer that was presumed dead. Its partition may have a new owner,
            // whose offset it must not move.
            OffsetCommit { generation, partition, .. } => {
                context.report_fact(Fact::Outdated { node: from, partition, generation });
                context.rule("commit", narrate::rejects_commit(from, generation, group.generation));
                BrokerResponse::Over { generation }
            }
            Heartbeat { generation } => BrokerResponse::Over { generation },
            _ => return,
        };
        self.reply_on_commit(caller, answer, context);
    }

    /// Completes a rebalance by starting the consumer group's next generation, if every live member has rejoined. If the
    /// rebalance has lasted longer than a session timeout, it goes ahead with only the consumers that have joined.
    fn try_complete_rebalance(&mut self, context: &mut Context<'_>) {
        let (now, session) = (context.monotonic_time(), context.settings().session_timeout);
        let (state, sessions) = (self.coordinator_state(), &self.volatile_coordinator_state.members);
        let (last_heard, joined) =
            (&sessions.last_heard_time_by_member, &sessions.join_request_id_by_consumer);
        let is_live = |member: &&ActorId| last_heard.get(member).is_some_and(|at| now.since(*at) <= session);
        let all = state.group.members.keys().filter(is_live).all(|member| joined.contains_key(member));
        let is_late = sessions.rebalance_started_at.is_some_and(|at| now.since(at) > session);
        // A member rejoins only after it has released its partitions. Reassigning them earlier would let two
        // consumers process the same records.
        if joined.is_empty() || !(all || is_late) {
            return;
        }
        let members = joined.clone();
        let mut next = CoordinatorSnapshot::clone(&state);
        next.group.generation += 1;
        next.group.members = members.clone();
        let group = next.group.clone();
        // If too few replicas are in sync, try again at the next periodic check.
        if !self.try_append_coordinator_snapshot(next, context) {
            return;
        }
        self.volatile_coordinator_state.members.join_request_id_by_consumer.clear();
        self.volatile_coordinator_state.members.rebalance_started_at = None;
        let names: SortedSet<ActorId> = members.keys().copied().collect();
        context.report_fact(Fact::Generation { generation: group.generation, members: names.into() });
        context.rule("rebalance", narrate::completes_rebalance(&members, all));
        for (&client, &request_id) in &members {
            let share = group.assignment_response(client, context.settings().partitions);
            self.reply_on_commit(ReplyTo { client, request_id }, share, context);
        }
    }

    /// Starts a rebalance if a member's session has expired, so that the others take over its partitions.
    pub(super) fn expire_member_sessions(&mut self, context: &mut Context<'_>) {
        let (now, session) = (context.monotonic_time(), context.settings().session_timeout);
        let (state, sessions) = (self.coordinator_state(), &mut self.volatile_coordinator_state.members);
        for member in state.group.members.keys().filter(|_| sessions.rebalance_started_at.is_none()) {
            // A new coordinator gives every member a full session timeout.
            if now.since(*sessions.last_heard_time_by_member.entry(*member).or_insert(now)) > session {
                context.report_fact(Fact::SessionExpired { node: *member });
                context.rule("rebalance", narrate::starts_rebalance(*member, session));
                sessions.rebalance_started_at = Some(now);
                break;
            }
        }
        self.try_complete_rebalance(context);
    }
}
