//! Pre-vote, leader stickiness and the quorum check: three extensions that keep a cluster available when its
//! network fails only in part. Each is a setting, and is on by default.
//!
//! Without the first two, a node that cannot reach the leader deposes one leader after another. Without the
//! quorum check, a leader that can send but not receive is followed forever (Howard and Abraham, “Raft does
//! not guarantee liveness in the face of network faults”, 2020).

use crate::raft::display::narrate;
use crate::raft::election::ElectionCause;
use crate::raft::node::{Role, VoteTally};
use crate::raft::{BecameFollowerReason, Context, EntryId, Fact, MessageBody, RaftNode, Term};
use sim::prelude::*;

impl RaftNode {
    // --- pre-vote (Ongaro 2014, §9.6) ---

    /// Asks the other voters whether this node would win an election. A single voter wins the pre-vote at once.
    pub(crate) fn start_pre_vote(&mut self, context: &mut Context<'_>) {
        // The term does not change yet. A partitioned node would otherwise raise its term at every timeout,
        // and depose a working leader with that term when it reconnects.
        self.role = Role::PreCandidate(VoteTally::default());
        context.report_fact(Fact::Precandidate { term: self.term() });
        self.reset_election_timer(context);
        for peer in self.peers() {
            self.send(peer, MessageBody::PreVote { last: self.last_entry_id() }, context);
        }
        let granted = true;
        self.on_pre_vote_reply(self.id, self.term().next(), granted, context);
    }

    /// Grants a pre-vote if the sender's term and log are up to date and this node has not heard from a leader recently.
    pub(crate) fn on_pre_vote_request(
        &mut self,
        from: ActorId,
        term: Term,
        last: EntryId,
        context: &mut Context<'_>,
    ) {
        let (own_term, own_last) = (self.term(), self.last_entry_id());
        let heard = self.has_recent_leader_contact(context);
        // Pothole: `vote_ignores_log` accepts any log.
        let is_log_acceptable = last >= own_last || context.settings().potholes.vote_ignores_log;
        let granted = term >= own_term && is_log_acceptable && !heard;
        context.rule("pre-vote", narrate::answers_pre_vote(self, from, term, last, heard, granted));
        // A pre-vote binds nobody, so nothing is persisted, and several nodes may be granted one.
        self.send(from, MessageBody::PreVoteReply { about: term.next(), granted }, context);
    }

    /// Records whether node `by` granted this node's pre-vote request for term `proposed_term`, and starts the real election once a
    /// majority has granted it.
    pub(crate) fn on_pre_vote_reply(
        &mut self,
        by: ActorId,
        proposed_term: Term,
        granted: bool,
        context: &mut Context<'_>,
    ) {
        let next = self.term().next();
        let Role::PreCandidate(votes) = &mut self.role else {
            return context.note_decision(narrate::late_pre_vote());
        };
        if proposed_term != next {
            return;
        }
        votes.insert_vote(by, granted);
        let granted = votes.granted.clone();
        if self.configuration().has_majority(&granted) {
            context.rule("campaign", narrate::wins_pre_vote(self, granted.len()));
            self.start_election(ElectionCause::Timeout, context);
        }
    }

    // --- leader stickiness (§6) ---

    /// Whether this node has heard from a leader too recently to consider a candidate in `term`. That holds
    /// even if a late reply has already moved this node to `term`, because the leader's lease relies on it.
    pub(crate) fn sticks_to_leader(&self, term: Term, context: &Context<'_>) -> bool {
        context.settings().leader_stickiness && term >= self.term() && self.has_recent_leader_contact(context)
    }

    /// Whether the node has heard from a leader within the minimum election timeout. If the node is itself the leader, whether it
    /// has heard from a majority within that time.
    pub(crate) fn has_recent_leader_contact(&self, context: &Context<'_>) -> bool {
        let is_recent = |at| context.monotonic_time().since(at) < context.settings().election_min;
        let Role::Leader(leader) = &self.role else {
            return self.last_heard_leader_at.is_some_and(is_recent);
        };
        let now = context.monotonic_time();
        let heard = |node| if node == self.id { now } else { leader.last_heard_at(node) };
        self.configuration().majority_value(heard).is_some_and(is_recent)
    }

    // --- the quorum check (Ongaro 2014, §6.2) ---

    /// Steps down if the leader has not heard from a majority within the maximum election timeout, so that
    /// its followers can elect another leader and its clients try other nodes.
    pub(crate) fn step_down_if_quorum_lost(&mut self, context: &mut Context<'_>) {
        let Role::Leader(leader) = &self.role else { return };
        let (now, timeout) = (context.monotonic_time(), context.settings().election_max);
        let heard = |node| if node == self.id { now } else { leader.last_heard_at(node) };
        let lost = self.configuration().majority_value(heard).is_none_or(|heard| now.since(heard) > timeout);
        if context.settings().check_quorum && lost {
            context.rule("check-quorum", narrate::lost_quorum(timeout));
            self.become_follower(self.term(), BecameFollowerReason::NoQuorum, context);
        }
    }
}
