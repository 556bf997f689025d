//! Pre-vote: before starting an election, a voter checks that it could win (Ongaro, “Consensus: Bridging Theory and Practice”,
//! 2014, section 9.6).
//!
//! Granting a vote resets a voter's election timer. Without pre-vote, a candidate that cannot reach a majority, or cannot receive
//! responses, would keep viable candidates from ever running. For the same reason, a leader transfers leadership only to a voter
//! that can reach a majority.

use super::replica::PreVoteResponse;
use super::{Context, Message, Replica};
use sim::{ActorId, Time};

impl Replica {
    /// Asks every other voter whether it would vote for this replica (a pre-vote). Unlike a vote request, this changes
    /// no state at the receivers, so a replica that cannot win does not disrupt the others.
    pub(super) fn request_pre_votes(&self, context: &mut Context<'_>) {
        let (me, rows, requested_at) = (context.me(), self.range, context.monotonic_time());
        let others = context.settings().voter_nodes(rows).iter().copied().filter(|voter| *voter != me);
        context.broadcast(others, &Message::PreVote { rows, asked: requested_at });
    }

    pub fn on_pre_vote_request(&self, candidate: ActorId, requested_at: Time, context: &mut Context<'_>) {
        let (rows, epoch, is_granted) = (self.range, self.epoch(), !self.may_leader_lease_be_active(context));
        context
            .send(candidate, Message::PreVoteResponse { rows, epoch, asked: requested_at, free: is_granted });
    }

    pub fn on_pre_vote_response(
        &mut self,
        voter: ActorId,
        epoch: u64,
        requested_at: Time,
        is_granted: bool,
        context: &mut Context<'_>,
    ) {
        self.highest_epoch_seen = self.highest_epoch_seen.max(epoch);
        if self.pre_vote_responses.get(&voter).is_none_or(|known| known.requested_at < requested_at) {
            self.pre_vote_responses.insert(voter, PreVoteResponse { requested_at, is_granted });
        }
        let since = self.election_deadline;
        let is_fresh_grant = |it: &PreVoteResponse| it.is_granted && it.requested_at >= since;
        if !self.is_leader() && self.pre_vote_majority_satisfies(is_fresh_grant, context) {
            self.start_election(context);
        }
    }

    /// Returns true if a majority of the voters responded to a pre-vote request within the last election timeout.
    pub(super) fn can_reach_majority(&self, context: &Context<'_>) -> bool {
        let (now, election_timeout) = (context.monotonic_time(), context.settings().election_timeout);
        self.pre_vote_majority_satisfies(|it| now.since(it.requested_at) < election_timeout, context)
    }

    /// Returns true if this replica, plus the voters whose latest pre-vote response satisfies `condition`, form a majority.
    fn pre_vote_majority_satisfies(
        &self,
        condition: impl Fn(&PreVoteResponse) -> bool,
        context: &Context<'_>,
    ) -> bool {
        self.pre_vote_responses.values().filter(|it| condition(it)).count() + 1
            >= context.settings().majority_size(self.range)
    }
}
