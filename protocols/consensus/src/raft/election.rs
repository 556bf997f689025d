//! Leader election (§5.2, §5.4.1), pre-vote (Ongaro 2014, §9.6) and leader stickiness (§6).

use super::node::Role;
use super::phrases::describe_log_end;
use super::{Context, DiskRecord, EntryId, Fact, LogIndex, MessageBody, RaftNode, ReadMode, Term, Timer};
use sim::prelude::*;

impl RaftNode {
    /// Restarts the election timer with a new random timeout, so that split votes rarely repeat (§5.2). A leader, or a node
    /// that may not campaign, has no timer.
    pub(super) fn reset_election_timer(&mut self, context: &mut Context<'_>) {
        if !self.may_campaign() || self.is_leader() {
            return context.cancel_timer(Timer::Election);
        }
        let (min, max) = (context.settings().election_min, context.settings().election_max);
        let added = context.new_rng().random_below(max.0 - min.0 + 1);
        context.set_timer(Timer::Election, min + Span(added));
    }

    pub(super) fn on_election_timeout(&mut self, context: &mut Context<'_>) {
        if !self.may_campaign() || self.is_leader() {
            return;
        }
        let lease = context.settings().reads == ReadMode::LeaderLease;
        if lease && self.has_recent_leader_contact(context) {
            context.rule("election-timeout", || {
                "postpones its election, because the leader's lease may still be valid".into()
            });
            return self.reset_election_timer(context);
        }
        if self.is_syncing() {
            context.rule("election-timeout", || {
                "postpones its election until its own writes are durable".into()
            });
            return self.reset_election_timer(context);
        }
        let (min, max) = (context.settings().election_min, context.settings().election_max);
        let now = context.monotonic_time();
        context.rule("election-timeout", || {
            let term = self.term();
            let reason = match (&self.role, self.last_heard_leader_at) {
                (Role::Candidate(_), _) => format!("its election in term {term} has produced no leader"),
                (Role::PreCandidate(_), _) => "its last pre-vote did not reach a majority".to_owned(),
                (_, Some(at)) => {
                    format!("it has not heard from a leader for {}", now.since(at).rounded())
                }
                (_, None) => "it knows of no leader".to_owned(),
            };
            format!("reaches its election timeout (chosen at random from {min} to {max}), because {reason}")
        });
        if context.settings().prevote { self.start_pre_vote(context) } else { self.campaign(false, context) }
    }

    /// Asks the other voters whether this node would win an election. A single voter wins the pre-vote at once.
    fn start_pre_vote(&mut self, context: &mut Context<'_>) {
        self.become_precandidate(context);
        for peer in self.peers() {
            self.send(peer, MessageBody::PreVote { last: self.last_entry_id() }, context);
        }
        self.on_pre_vote_reply(self.id, self.term().next(), true, context);
    }

    /// Starts an election (§5.2). Vote requests go out once the node's own vote is durable or, with `parallel_votes`, while it
    /// is being written. Either way, that vote counts only once it is durable.
    pub(super) fn campaign(&mut self, is_leadership_transfer: bool, context: &mut Context<'_>) {
        let log_is_durable = !self.is_syncing();
        self.become_candidate(is_leadership_transfer, context);
        let last_entry = self.last_entry_id();
        let forgets = context.settings().potholes.vote_not_persisted;
        context.rule("campaign", || {
            let lapse = if forgets { ", but does not persist its term or vote" } else { "" };
            let (term, log_end) = (self.term(), describe_log_end(last_entry));
            format!("votes for itself in term {term} and requests votes with a log that {log_end}{lapse}")
        });
        // Only the vote may still be unsynced. Voters decide on the candidate's log, so the log must be durable.
        let in_parallel = context.settings().parallel_votes && log_is_durable;
        let request = MessageBody::Vote { last: last_entry, transfer: is_leadership_transfer };
        for peer in self.peers() {
            match in_parallel {
                true => self.send(peer, request.clone(), context),
                false => self.send_when_durable(peer, request.clone(), context),
            }
        }
        if self.sync_pending_writes(context).is_none() {
            self.on_vote_reply(self.id, true, context);
        }
    }

    /// Whether the node may start an election. A voter may, and so may a node whose removal is not yet committed, because it
    /// could be the only node whose log is up to date (Ongaro 2014, §4.2.2).
    fn may_campaign(&self) -> bool {
        let was_voter = |index: LogIndex| self.configuration_at(index.previous()).is_voter(self.id);
        self.is_voter() || self.uncommitted_configuration_index().is_some_and(was_voter)
    }

    pub(super) fn peers(&self) -> Vec<ActorId> {
        self.configuration().voters().iter().copied().filter(|voter| *voter != self.id).collect()
    }

    // --- as a voter ---

    /// Whether to deny `from` a vote in `term`, without adopting that term, because this node has recently heard from a leader
    /// (leader stickiness; §6, disruptive servers). The vote is denied even if a late response has already moved this node to
    /// `term`, because the leader's lease relies on the denial.
    pub(super) fn should_deny_vote(&self, from: ActorId, term: Term, context: &mut Context<'_>) -> bool {
        let is_sticky = context.settings().sticky && term >= self.term();
        let protects = is_sticky && self.has_recent_leader_contact(context);
        if protects {
            context.rule("vote", || {
                let reason = match self.known_leader() {
                    Some(leader) if leader == self.id => "it is still the leader itself".to_owned(),
                    Some(leader) => format!("it has recently heard from the leader, {leader}"),
                    None => "it has recently heard from a leader".to_owned(),
                };
                format!("denies {from} its vote, because {reason}")
            });
        }
        protects
    }

    /// Tells candidate `from` that its vote request for `term` is denied. This node's own term does not change, and may be lower
    /// than `term`.
    pub(super) fn deny_vote(&mut self, from: ActorId, term: Term, context: &mut Context<'_>) {
        context.report_fact(Fact::Denied { term, candidate: from });
        self.send(from, MessageBody::VoteReply { granted: false }, context);
    }

    /// Grants a pre-vote if the sender's term and log are up to date and this node has not heard from a leader recently.
    pub(super) fn on_pre_vote_request(
        &mut self,
        from: ActorId,
        term: Term,
        last: EntryId,
        context: &mut Context<'_>,
    ) {
        let (own_term, own_last) = (self.term(), self.last_entry_id());
        let heard = self.has_recent_leader_contact(context);
        let granted = term >= own_term && last >= own_last && !heard;
        context.rule("pre-vote", || {
            let reason = match heard {
                _ if term < own_term => {
                    format!("{from} is in term {term} and the current term is {own_term}")
                }
                true if self.is_leader() => "it is still the leader itself".to_owned(),
                true => "it has recently heard from a leader".to_owned(),
                false if last < own_last => explain_stale_log(last, own_last),
                false => explain_up_to_date(from, last, own_last),
            };
            format!("{} the pre-vote, because {reason}", if granted { "grants" } else { "denies" })
        });
        self.send(from, MessageBody::PreVoteReply { about: term.next(), granted }, context);
    }

    /// Handles RequestVote (§5.2, §5.4.1): one vote per term, first come first served, and only for a log at least as up to
    /// date.
    pub(super) fn on_vote_request(&mut self, from: ActorId, last: EntryId, context: &mut Context<'_>) {
        let (term, own_last) = (self.term(), self.last_entry_id());
        let rival = self.durable_state.vote.filter(|vote| *vote != from);
        if rival.is_some() || last < own_last {
            context.rule("vote", || {
                let already_voted = |rival| format!("it has already voted for {rival} in term {term}");
                let reason = rival.map_or_else(|| explain_stale_log(last, own_last), already_voted);
                format!("denies {from} its vote, because {reason}")
            });
            return self.deny_vote(from, term, context);
        }
        let (reason, lapse) = match context.settings().potholes.vote_not_persisted {
            true => ("remembers no other vote", ", but does not persist the vote"),
            false => ("has voted for no other candidate", ""),
        };
        context.rule("vote", || {
            let log = explain_up_to_date(from, last, own_last);
            format!("grants its vote to {from}, because it {reason} in term {term} and {log}{lapse}")
        });
        if self.durable_state.vote.is_none() {
            self.persist(DiskRecord::Vote(from), context);
            context.report_fact(Fact::Voted { term, candidate: from });
        }
        self.reset_election_timer(context);
        self.send_when_durable(from, MessageBody::VoteReply { granted: true }, context);
    }

    /// Starts an election at once, because the leader is transferring leadership to this node (Ongaro 2014, §3.10).
    pub(super) fn on_timeout_now(&mut self, from: ActorId, context: &mut Context<'_>) {
        if self.is_leader() || !self.is_voter() {
            return context.rule("transfer", || {
                format!("ignores TimeoutNow from {from}, because it is already the leader or is not a voter")
            });
        }
        context.rule("transfer", || {
            format!("starts an election at once, because the leader, {from}, sent TimeoutNow")
        });
        self.campaign(true, context);
    }

    // --- as a candidate ---

    /// Records whether node `by` granted this node's pre-vote request for term `proposed_term`, and starts the real election once a
    /// majority has granted it.
    pub(super) fn on_pre_vote_reply(
        &mut self,
        by: ActorId,
        proposed_term: Term,
        granted: bool,
        context: &mut Context<'_>,
    ) {
        let next = self.term().next();
        let Role::PreCandidate(votes) = &mut self.role else {
            return context.note_decision(|| "ignores a late response to a pre-vote that has ended".into());
        };
        if proposed_term != next {
            return;
        }
        votes.insert_vote(by, granted);
        let granted = votes.granted.clone();
        if self.configuration().has_majority(&granted) {
            let (count, of) = (granted.len(), self.configuration().voters().len());
            context.rule("campaign", || format!("wins the pre-vote with {count} of {of} votes"));
            self.campaign(false, context);
        }
    }

    pub(super) fn on_vote_reply(&mut self, from: ActorId, granted: bool, context: &mut Context<'_>) {
        let Role::Candidate(votes) = &mut self.role else { return };
        let new = votes.insert_vote(from, granted);
        let votes = votes.clone();
        if granted && new {
            context.report_fact(Fact::Granted { term: self.term(), voter: from });
        }
        let (members, count) = (self.configuration(), votes.granted.len());
        let (won, of) = (members.has_majority(&votes.granted), members.voters().len());
        // A node must not lead before its term is durable. After a crash, it could be elected again in the same term.
        if won && self.is_syncing() {
            context.rule("win", || {
                format!("has {count} of {of} votes, but waits until its own vote is durable")
            });
        } else if won {
            context.rule("win", || {
                let (term, voters) = (self.term(), join_as_prose_list(votes.granted.iter()));
                let members = self.describe_changed_membership();
                format!(
                    "wins the election for term {term} with {count} of {of} votes, from {voters}{members}"
                )
            });
            self.become_leader(context);
        } else if members.has_majority(&votes.denied) {
            context.rule("win", || {
                let denied = votes.denied.len();
                format!("cannot win this election, because {denied} of {of} nodes have denied their votes")
            });
        } else if granted && new {
            context.rule("win", || {
                format!("has {count} of the {} votes that it needs", members.majority_size())
            });
        }
    }
}

/// Returns a phrase that explains why the log of `candidate`, which ends with `last_entry`, is at least as up to date as the
/// voter's, which ends with `own_last_entry` (§5.4.1).
fn explain_up_to_date(candidate: ActorId, last_entry: EntryId, own_last_entry: EntryId) -> String {
    let (candidate_end, own_end) = (describe_log_end(last_entry), describe_log_end(own_last_entry));
    if last_entry == own_last_entry {
        format!("{candidate}'s log, which {candidate_end}, is as up to date as its own")
    } else {
        format!("{candidate}'s log, which {candidate_end}, is ahead of its own, which {own_end}")
    }
}

/// Returns a phrase that explains why a candidate whose log ends with `last` is less up to date than a voter whose log ends with
/// `own`.
fn explain_stale_log(last: EntryId, own: EntryId) -> String {
    if last.term < own.term {
        format!("the candidate's last log term, {}, is older than its own, {}", last.term, own.term)
    } else {
        format!("the candidate's log ends at index {}, but its own reaches index {}", last.index, own.index)
    }
}
