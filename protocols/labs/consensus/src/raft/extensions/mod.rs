//! Routes events and messages to the extensions, so that the files of the basic algorithm need not know them.
//! `mod.rs` lists the extensions and the problem that each one solves.

pub(crate) mod admin_commands;
pub(crate) mod pre_vote;
pub(crate) mod reads;
pub(crate) mod snapshots;
pub(crate) mod transfer;

use super::display::narrate;
use super::message::{InstallSnapshot, RequestVote};
use super::node::WaitingClient;
use super::{Context, Event, Message, MessageBody, RaftNode, ReadMode, Timer};
use crate::store::{ClientCommand, Operation};
use sim::prelude::*;

impl RaftNode {
    /// Does the housekeeping that precedes every event.
    pub(super) fn before_event(&mut self, context: &mut Context<'_>) {
        context.simulate_processing_time(context.settings().processing_time);
        self.block_on_earlier_fsync(context);
        self.compact_log_if_due(context);
    }

    pub(super) fn on_extension_event(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Timer(Timer::Transfer) => self.on_transfer_timeout(context),
            Event::LabCommand { verb, words } => self.on_user_command(&verb, &words, context),
            _ => {}
        }
    }

    /// Handles `message` if it is exempt from the rules about terms, and returns whether it was.
    pub(super) fn try_handle_without_term_check(
        &mut self,
        from: ActorId,
        message: &Message,
        context: &mut Context<'_>,
    ) -> bool {
        match message.body {
            // An operator has no term.
            MessageBody::Order { verb, node } => self.on_admin_command(verb, node, context),
            // A pre-vote is about a term that the sender has not entered.
            MessageBody::PreVote { last } => self.on_pre_vote_request(from, message.term, last, context),
            // Adopting the candidate's term would be enough to depose a working leader (§6).
            RequestVote { transfer: false, .. } if self.sticks_to_leader(message.term, context) => {
                context.rule("vote", narrate::protects_leader(self, from));
                self.deny_vote(from, message.term, context);
            }
            _ => return false,
        }
        true
    }

    /// Handles a message of the current term that is not in figure 2.
    pub(super) fn on_extension_message(
        &mut self,
        from: ActorId,
        body: MessageBody,
        context: &mut Context<'_>,
    ) {
        match body {
            InstallSnapshot { snapshot, round } => self.on_install_snapshot(from, snapshot, round, context),
            MessageBody::PreVoteReply { about, granted } => {
                self.on_pre_vote_reply(from, about, granted, context)
            }
            MessageBody::TimeoutNow => self.on_timeout_now(from, context),
            _ => {}
        }
    }

    /// Handles the two messages outside figure 2 that matter even if they are from an older term.
    pub(super) fn on_stale_extension_message(
        &mut self,
        from: ActorId,
        body: &MessageBody,
        context: &mut Context<'_>,
    ) {
        match *body {
            InstallSnapshot { .. } => self.reject_stale_snapshot(from, context),
            // A pre-vote does not update the voter's term, so a valid reply may carry an older one.
            MessageBody::PreVoteReply { about, granted } => {
                self.on_pre_vote_reply(from, about, granted, context)
            }
            _ => {}
        }
    }

    /// Restarts the election timer if it is too early for an election, and returns whether it did.
    pub(super) fn try_postpone_election(&mut self, context: &mut Context<'_>) -> bool {
        if context.settings().reads == ReadMode::Lease && self.has_recent_leader_contact(context) {
            // A leader with a lease answers reads on its own, trusting that no successor is elected before
            // the lease expires (Ongaro 2014, §6.4.1).
            context.rule("election-timeout", narrate::waits_for_lease());
        } else if self.is_syncing() {
            // Otherwise a slow disk makes a candidate abandon each election before its own vote counts.
            context.rule("election-timeout", narrate::waits_for_disk());
        } else {
            return false;
        }
        self.reset_election_timer(context);
        true
    }

    /// Handles `command` on the leader if it should get no log entry, and returns whether it did.
    pub(super) fn try_handle_without_appending(
        &mut self,
        command: &ClientCommand,
        context: &mut Context<'_>,
    ) -> bool {
        let requester = WaitingClient::of(command);
        if self.try_refuse_during_transfer(requester, context) {
            return true;
        }
        // A read changes nothing, so it needs no entry (§8).
        if let Operation::Get { key } = &command.operation {
            self.on_read(requester, Arc::clone(key), context);
            return true;
        }
        self.try_answer_retry(requester, context)
    }

    /// Reacts to nodes that have stopped responding to the leader, which may then no longer be the leader.
    pub(super) fn check_for_silent_followers(&mut self, context: &mut Context<'_>) {
        self.step_down_if_quorum_lost(context);
        self.abandon_stalled_catch_up(context);
    }
}
