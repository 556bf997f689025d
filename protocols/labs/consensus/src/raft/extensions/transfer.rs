//! Leadership transfer (Ongaro 2014, §3.10), the extension that replaces a leader without waiting for a
//! timeout. The leader stops taking requests, brings its successor's log up to date, and sends it TimeoutNow.

use super::admin_commands::AdminResult;
use crate::raft::display::narrate;
use crate::raft::election::ElectionCause;
use crate::raft::message::AdminCommand;
use crate::raft::node::{Role, WaitingClient};
use crate::raft::{ClientResponse, Context, Fact, MessageBody, RaftNode, Timer};
use sim::prelude::*;

/// The state of a leader's attempt to hand its leadership over to a follower (Ongaro 2014, §3.10).
#[derive(Clone, Copy, Debug, Serialize)]
pub struct LeadershipTransfer {
    /// The follower that is to become the leader.
    pub to: ActorId,
    /// Whether the leader has sent TimeoutNow, which tells the chosen follower to start an election at once.
    pub told: bool,
}

impl RaftNode {
    /// Starts a transfer, or says why it cannot.
    pub(crate) fn transfer_leadership(&mut self, to: ActorId, context: &mut Context<'_>) -> AdminResult {
        let voter = self.configuration().is_voter(to);
        let Role::Leader(leader) = &mut self.role else {
            return Err("it is not the leader itself".to_owned());
        };
        if to == self.id {
            return Err(format!("{to} is already the leader"));
        }
        if !voter {
            return Err(format!("{to} is not a member"));
        }
        leader.transfer = Some(LeadershipTransfer { to, told: false });
        context.report_fact(Fact::Transferring { to });
        context.set_timer(Timer::Transfer, context.settings().election_max);
        self.send_heartbeats(context);
        self.send_timeout_now_if_ready(context);
        Ok(())
    }

    /// Turns a client away during a transfer, so that the successor can catch up. Returns whether it did.
    pub(crate) fn try_refuse_during_transfer(
        &self,
        requester: WaitingClient,
        context: &mut Context<'_>,
    ) -> bool {
        let is_transferring = matches!(&self.role, Role::Leader(leader) if leader.transfer.is_some());
        if is_transferring {
            context.rule("request", narrate::refuses_during_transfer(requester.client));
            requester.reply(ClientResponse::NotLeader { leader: None }, context);
        }
        is_transferring
    }

    /// Sends TimeoutNow to the transfer target once its log is up to date (§3.10). The leader gives up its lease for the rest
    /// of the term, because that message may arrive arbitrarily late.
    pub(crate) fn send_timeout_now_if_ready(&mut self, context: &mut Context<'_>) {
        let last = self.last_entry_id().index;
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(LeadershipTransfer { to, told: false }) = leader.transfer else { return };
        if leader.progress.get(&to).is_none_or(|progress| progress.matched < last) {
            return;
        }
        leader.transfer = Some(LeadershipTransfer { to, told: true });
        (leader.lease, leader.lease_given_away) = (None, true);
        context.rule("transfer", narrate::sends_timeout_now(to, last));
        self.send(to, MessageBody::TimeoutNow, context);
    }

    /// Starts an election at once, because the leader is transferring leadership to this node (Ongaro 2014, §3.10).
    pub(crate) fn on_timeout_now(&mut self, from: ActorId, context: &mut Context<'_>) {
        if self.is_leader() || !self.is_voter() {
            return context.rule("transfer", narrate::ignores_timeout_now(from));
        }
        context.rule("transfer", narrate::obeys_timeout_now(from));
        self.start_election(ElectionCause::LeadershipTransfer, context);
    }

    pub(crate) fn on_transfer_timeout(&mut self, context: &mut Context<'_>) {
        let Role::Leader(leader) = &mut self.role else { return };
        if let Some(LeadershipTransfer { to, .. }) = leader.transfer.take() {
            context.report_fact(Fact::TransferFailed { to });
            let why = format!("{to} did not take over in time");
            self.fail_admin_command(AdminCommand::TransferLeadership, to, &why, context);
        }
    }
}
