//! Leader election (§5.2, §5.4.1), in the order in which it happens.
//!
//! ```text
//!   candidate                                     each other node
//!   1. times out, having heard no leader
//!   2. starts a new term, votes for itself
//!                 -------- RequestVote ------->   3. grants or denies its vote
//!   4. counts     <----- RequestVoteReply -----
//!   5. leads, if a majority voted for it
//!                 ------- AppendEntries ------>   6. follows the winner
//! ```
//!
//! Any two majorities share a node, so two rules for voters make this safe:
//!
//! - A node votes once per term, so a term has at most one leader (Election Safety).
//! - A node never votes for a log that is behind its own, so a leader has every committed entry
//!   (Leader Completeness).
//!
//! Timing affects only how soon there is a leader. If nobody wins, a timer expires and stage 1 begins again.
//!
//! A vote must survive a crash. `persist` writes it to the disk, it is *durable* once an fsync has finished,
//! and `send_when_durable` holds a message back until then (`persistence.rs`).
//!
//! On a first reading, skip whatever is marked “Extension” or “Pothole” (a planted bug, off by default), and
//! the calls to `context.rule` and `context.report_fact`, which only tell the app what happened.

use super::display::narrate;
use super::message::{RequestVote, RequestVoteReply};
use super::node::{FollowerProgress, Role};
use super::{
    BecameFollowerReason, Context, DiskRecord, EntryId, EntryPayload, Fact, LeaderState, RaftNode, Term,
    Timer,
};
use sim::prelude::*;

impl RaftNode {
    // --- 1. A follower times out ---

    /// Restarts the countdown to this node's next election. The leader's heartbeats keep restarting it, so
    /// it expires only when they stop arriving.
    pub(super) fn reset_election_timer(&mut self, context: &mut Context<'_>) {
        if !self.may_start_election() {
            return context.cancel_timer(Timer::Election);
        }
        // With equal timeouts, the followers would become candidates together and split the vote in term
        // after term. A new random timeout lets one of them go first (§5.2).
        let (min, max) = (context.settings().election_min, context.settings().election_max);
        let jitter = Span(context.new_rng().random_below(max.0 - min.0 + 1));
        context.set_timer(Timer::Election, min + jitter);
    }

    /// Handles a timeout: either the leader has gone silent, or the last election produced no winner (§5.2).
    pub(super) fn on_election_timeout(&mut self, context: &mut Context<'_>) {
        // Extension: a leader lease or a slow disk can postpone the election.
        if !self.may_start_election() || self.try_postpone_election(context) {
            return;
        }
        context.rule("election-timeout", narrate::times_out(self, context));
        // Extension: a trial run, on by default, which calls `start_election` if this node could win.
        if context.settings().prevote {
            return self.start_pre_vote(context);
        }
        self.start_election(ElectionCause::Timeout, context);
    }

    // --- 2. It becomes a candidate ---

    /// Takes the four steps of a new candidate (figure 2, Candidates).
    pub(super) fn start_election(&mut self, cause: ElectionCause, context: &mut Context<'_>) {
        let transfer = cause == ElectionCause::LeadershipTransfer;

        // Increment currentTerm, because the votes of the old term may already be spent.
        let term = self.term().next();
        self.persist(DiskRecord::Term(term), context);
        self.role = Role::Candidate(VoteTally { transfer, ..VoteTally::default() });
        context.report_fact(Fact::Candidate { term, transfer });

        // Vote for itself. That uses up its one vote, so it will deny every rival in this term.
        self.vote_for(self.id, context);

        // Reset the election timer. If the vote is split, the timer starts the next election.
        self.reset_election_timer(context);

        // Send RequestVote to all other nodes, which judge the candidate by its last log entry (§5.4.1).
        // The requests leave once the new term and vote are durable.
        context.rule("campaign", narrate::campaigns(self, context));
        context.concerns(&term);
        for peer in self.peers() {
            self.send_vote_request(peer, RequestVote { last: self.last_entry_id(), transfer }, context);
        }
        self.count_own_vote_when_durable(context);
    }

    // --- 3. The other nodes vote ---

    /// Decides whether to vote for `candidate` (figure 2, RequestVote RPC). `last_log` holds lastLogIndex
    /// and lastLogTerm. `on_message` has already rejected a request from an older term.
    pub(super) fn on_request_vote(
        &mut self,
        candidate: ActorId,
        last_log: EntryId,
        context: &mut Context<'_>,
    ) {
        let term = self.term();
        let potholes = context.settings().potholes;

        // One vote per term, first come first served (§5.2). A second vote could give two candidates a
        // majority each. A repeated request from the same candidate is harmless.
        // Pothole: `vote_twice` skips this check.
        if let Some(voted_for) = self.voted_for()
            && voted_for != candidate
            && !potholes.vote_twice
        {
            context.rule("vote", narrate::already_voted(candidate, voted_for, term));
            return self.deny_vote(candidate, term, context);
        }

        // The election restriction (§5.4.1). A candidate whose log is behind may lack a committed entry, and
        // as the leader it would overwrite that entry. Every majority includes a node that has the entry and
        // refuses here. Terms are compared first, because a longer log may hold only a deposed leader's
        // leftovers: a log with the terms [1, 1, 1] is behind a log with [1, 2].
        let own_last = self.last_entry_id();
        let is_behind = (last_log.term, last_log.index) < (own_last.term, own_last.index);
        // Pothole: `vote_ignores_log` skips this check.
        if is_behind && !potholes.vote_ignores_log {
            context.rule("vote", narrate::log_is_behind(candidate, last_log, own_last));
            return self.deny_vote(candidate, term, context);
        }
        // Pothole: an equal log is not good enough.
        if potholes.vote_needs_newer_log && last_log == own_last {
            context.rule("vote", narrate::log_is_only_equal(candidate, last_log));
            return self.deny_vote(candidate, term, context);
        }

        context.rule("vote", narrate::grants_vote(self, candidate, last_log, context));
        context.concerns(&(candidate, term));
        self.vote_for(candidate, context);
        // Give the candidate time to win. A denial does not restart the timer (figure 2, Followers).
        self.reset_election_timer(context);
        // The reply waits for the disk. Otherwise this node could crash, forget a vote that has been counted,
        // and vote again in the same term (Ongaro 2014, §3.8).
        self.send_when_durable(candidate, RequestVoteReply { granted: true }, context);
    }

    /// Sets votedFor, unless an earlier copy of the candidate's request has already set it.
    fn vote_for(&mut self, candidate: ActorId, context: &mut Context<'_>) {
        if self.voted_for().is_none() {
            self.persist(DiskRecord::Vote(candidate), context);
            context.report_fact(Fact::Voted { term: self.term(), candidate });
        }
    }

    /// Denies `candidate` a vote in `term`. A denial binds this node to nothing, so it is sent at once.
    pub(super) fn deny_vote(&mut self, candidate: ActorId, term: Term, context: &mut Context<'_>) {
        context.report_fact(Fact::Denied { term, candidate });
        self.send(candidate, RequestVoteReply { granted: false }, context);
    }

    // --- 4. The candidate counts the votes ---

    /// Counts one vote, and takes over on reaching a majority (figure 2, Candidates).
    pub(super) fn on_request_vote_reply(
        &mut self,
        voter: ActorId,
        vote_granted: bool,
        context: &mut Context<'_>,
    ) {
        // A node that has already won or lost has no use for further votes.
        let Role::Candidate(votes) = &mut self.role else { return };
        // The tally is a set of voters, so a duplicated reply cannot count twice.
        let gained_vote = votes.insert_vote(voter, vote_granted) && vote_granted;
        let votes = votes.clone();
        if gained_vote {
            context.report_fact(Fact::Granted { term: self.term(), voter });
        }

        // The majority is of all voters, not just of those that replied. Otherwise each side of a partition
        // could elect a leader (§5.2). Short of it, the node remains a candidate.
        if !self.configuration().has_majority(&votes.granted) {
            return self.report_missing_votes(&votes, gained_vote, context);
        }
        // Extension: with `parallel_votes`, the others' votes can arrive before its own is durable.
        if self.is_syncing() {
            return context.rule("win", narrate::waits_for_own_vote(self, &votes));
        }
        context.rule("win", narrate::wins(self, &votes));
        self.become_leader(context);
    }

    /// Treats the candidate like any other voter: it “replies” to itself once its vote is on disk. If that
    /// takes an fsync, `on_synced` calls this function again.
    pub(super) fn count_own_vote_when_durable(&mut self, context: &mut Context<'_>) {
        self.sync_pending_writes(context);
        if !self.is_syncing() {
            let vote_granted = true;
            self.on_request_vote_reply(self.id, vote_granted, context);
        }
    }

    // --- 5. The winner becomes the leader ---

    /// Takes over as the leader of the current term (figure 2, Leaders).
    fn become_leader(&mut self, context: &mut Context<'_>) {
        // The leader knows nothing about its followers' logs, so each matchIndex starts at 0. It guesses that
        // they match its own, and will move nextIndex back wherever that guess is wrong (§5.3).
        let next_index = self.last_log_index().next();
        let mut leader = LeaderState::new(next_index, context.settings());
        for peer in self.peers() {
            leader.progress.insert(peer, FollowerProgress::new(next_index, context.monotonic_time()));
        }
        self.role = Role::Leader(Box::new(leader));
        context.report_fact(Fact::Leader { term: self.term(), last: self.last_entry_id() });
        self.settle_transfers(context); // Extension: leadership transfer.

        // Announce the result before another node times out and starts a new election (§5.2).
        context.cancel_timer(Timer::Election);
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat);
        self.send_heartbeats(context);

        // Inherited entries can be committed only by an entry of this term (§5.4.2). Without the no-op, they
        // and all reads would have to wait for a client's next write (§8).
        self.propose(EntryPayload::NoOp, context);
    }

    // --- 6. The other nodes follow it ---

    /// Recognises the sender of an AppendEntries as the leader of this term. Returns false, and aborts the
    /// node, if this node leads the same term, which Election Safety rules out.
    pub(super) fn try_follow_leader(&mut self, leader: ActorId, context: &mut Context<'_>) -> bool {
        let term = self.term();
        if !context.assert_or_abort(!self.is_leader(), narrate::second_leader(leader, term)) {
            return false;
        }
        // Another node has won this term, so there is no point in collecting more votes (§5.2).
        if let Role::Candidate(_) | Role::PreCandidate(_) = self.role {
            self.become_follower(term, BecameFollowerReason::HeardLeader(leader), context);
        }
        // Remember the leader, in order to redirect clients to it (§8).
        if self.known_leader() != Some(leader) {
            self.role = Role::Follower { leader: Some(leader) };
            context.report_fact(Fact::Follows { term, leader });
        }
        // The leader is alive, so no election is needed, even if its entries turn out not to fit this log.
        self.last_heard_leader_at = Some(context.monotonic_time());
        self.reset_election_timer(context);
        true
    }

    // --- helpers ---

    fn may_start_election(&self) -> bool {
        !self.is_leader() && self.is_member()
    }

    /// Tells the app how a candidate without a majority is doing.
    fn report_missing_votes(&self, votes: &VoteTally, gained_vote: bool, context: &mut Context<'_>) {
        if self.configuration().has_majority(&votes.denied) {
            context.rule("win", narrate::cannot_win(self, votes));
        } else if gained_vote {
            context.rule("win", narrate::needs_votes(self, votes));
        }
    }
}

/// Why a node starts an election.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ElectionCause {
    Timeout,
    /// Extension: the leader has asked this node to take over (`transfer.rs`).
    LeadershipTransfer,
}

/// The responses that a candidate or pre-candidate has received.
#[derive(Clone, Debug, Default, Serialize)]
pub struct VoteTally {
    /// The nodes that have granted their vote.
    pub granted: SortedSet<ActorId>,
    /// The nodes that have denied their vote.
    pub denied: SortedSet<ActorId>,
    /// Whether the leader asked for this election in order to transfer its leadership.
    pub transfer: bool,
}

impl VoteTally {
    /// Records the response of `voter`. Returns true if it is new.
    pub(super) fn insert_vote(&mut self, voter: ActorId, granted: bool) -> bool {
        if granted { self.granted.insert(voter) } else { self.denied.insert(voter) }
    }
}
