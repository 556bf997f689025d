//! Operator commands to the leader: single-server membership changes (Ongaro 2014, chapter 4). `transfer.rs` carries out
//! the third command, leadership transfer.
//!
//! A leader appends a configuration only after the previous one is committed, and only after it has committed an entry of its
//! own term (Ongaro's 2015 fix). Otherwise two successive leaders could each change the same old configuration, and the
//! majorities of the two new configurations might not overlap.

use crate::raft::display::narrate;
use crate::raft::message::AdminCommand;
use crate::raft::node::{FollowerProgress, Role};
use crate::raft::{BecameFollowerReason, Configuration, Context, EntryPayload, Fact, LogIndex, RaftNode};
use sim::prelude::*;

/// The maximum number of replication rounds in which a new server's log must catch up before the leader gives up on adding it.
const MAX_CATCH_UP_ROUNDS: u32 = 10;

/// `Err` holds the reason why the leader refuses a command.
pub(crate) type AdminResult = Result<(), String>;

/// A new server that catches up in rounds before it becomes a voter (Ongaro 2014, §4.2.1).
#[derive(Clone, Copy, Debug, Serialize)]
pub struct JoiningServer {
    pub node: ActorId,
    pub round: u32,
    /// The log index that the new server must replicate to finish the current catch-up round.
    pub target: LogIndex,
    /// When the current catch-up round began, on the leader's clock.
    pub since: Time,
}

/// Returns the ID of the rule that explains `command`: "transfer" or "membership". The rules make up the summary of Raft that the
/// app shows to the user.
fn explaining_rule_id(command: AdminCommand) -> &'static str {
    if matches!(command, AdminCommand::TransferLeadership) { "transfer" } else { "membership" }
}

fn describe_refusal(command: AdminCommand, node: ActorId, reason: &str) -> String {
    match command {
        AdminCommand::TransferLeadership => format!("cannot transfer leadership to {node}, because {reason}"),
        _ => format!("cannot {} {node}, because {reason}", command.name()),
    }
}

impl RaftNode {
    /// Handles a user command: `add n6`, `remove n3` or `transfer n2`. The first argument names the node.
    pub(crate) fn on_user_command(&mut self, verb: &str, args: &[Arc<str>], context: &mut Context<'_>) {
        let Some(node) = args.first().and_then(|word| word.parse::<ActorId>().ok()) else { return };
        let Some(command) = AdminCommand::from_name(verb) else { return };
        if let Err(reason) = self.execute_admin_command(command, node, context) {
            let reason: Arc<str> = describe_refusal(command, node, &reason).into();
            context.rule(explaining_rule_id(command), || reason.to_string());
            context.report_fact(Fact::Declined { reason });
        } else {
            self.await_admin_command(command, node, context);
        }
    }

    /// Handles an operator command that was sent to every node. Only the leader executes it.
    pub(crate) fn on_admin_command(&mut self, verb: AdminCommand, node: ActorId, context: &mut Context<'_>) {
        if self.is_leader()
            && let Err(reason) = self.execute_admin_command(verb, node, context)
        {
            context.rule(explaining_rule_id(verb), || describe_refusal(verb, node, &reason));
        }
    }

    fn execute_admin_command(
        &mut self,
        command: AdminCommand,
        node: ActorId,
        context: &mut Context<'_>,
    ) -> AdminResult {
        match command {
            AdminCommand::AddServer => self.start_adding_server(node, context),
            AdminCommand::RemoveServer => self.remove_server(node, context),
            AdminCommand::TransferLeadership => self.transfer_leadership(node, context),
        }
    }

    // --- members ---

    /// Checks that this node is the leader and may start a membership change now, and otherwise returns the reason.
    fn check_can_reconfigure(&self, context: &mut Context<'_>) -> AdminResult {
        let Role::Leader(leader) = &self.role else {
            return Err("only the leader can change the membership".to_owned());
        };
        if leader.transfer.is_some() {
            return Err("a leadership transfer is in progress".to_owned());
        }
        // One change at a time. The majorities of two configurations are sure to overlap only if the
        // configurations differ by a single server (Ongaro 2014, §4.1).
        if let Some(index) = self.uncommitted_configuration_index() {
            return Err(format!("the membership change at index {index} is not committed yet"));
        }
        // An earlier leader may have started a change that this leader never saw. Committing an entry of this
        // term ensures that such a change can no longer win. Pothole: `early_reconfiguration` skips this check.
        let unproven = self.commit_index < leader.start;
        if unproven && !context.settings().potholes.early_reconfiguration {
            return Err(format!("it has not yet committed an entry in term {}", self.term()));
        }
        Ok(())
    }

    fn start_adding_server(&mut self, node: ActorId, context: &mut Context<'_>) -> AdminResult {
        if self.configuration().is_voter(node) {
            return Err(format!("{node} is already a member"));
        }
        self.check_can_reconfigure(context)?;
        let now = context.monotonic_time();
        let target = self.last_log_index();
        let Role::Leader(leader) = &mut self.role else { return Ok(()) };
        if let Some(joining) = leader.joining {
            return Err(format!("another new member, {}, is still catching up", joining.node));
        }
        // The server gets the log before it gets a vote. As a voter with an empty log, it could hold up
        // commits until it had caught up (Ongaro 2014, §4.2.1).
        leader.progress.entry(node).or_insert(FollowerProgress::new(target.next(), now));
        leader.joining = Some(JoiningServer { node, round: 1, target, since: now });
        self.first_catch_up_round = leader.round + 1;
        context.report_fact(Fact::CatchingUp { node });
        self.send_heartbeats(context);
        Ok(())
    }

    /// Whether `follower` is being added, and its reply to heartbeat round `round` is from before that. A server may be removed,
    /// wiped and added again within one term, so such a reply says nothing about its log. Once it has caught up, it has every
    /// entry that an old reply can name.
    pub(crate) fn predates_catch_up(&self, follower: ActorId, round: u64) -> bool {
        let Role::Leader(leader) = &self.role else { return false };
        leader.joining.is_some_and(|joining| joining.node == follower) && round < self.first_catch_up_round
    }

    fn remove_server(&mut self, node: ActorId, context: &mut Context<'_>) -> AdminResult {
        if !self.configuration().is_voter(node) {
            return Err(format!("{node} is not a member"));
        }
        if self.configuration().voters().len() == 1 {
            return Err(format!("{node} is the only member"));
        }
        self.check_can_reconfigure(context)?;
        self.propose_configuration(self.configuration().without_voter(node), context);
        Ok(())
    }

    /// Appends a new configuration, which takes effect at once.
    fn propose_configuration(&mut self, members: Configuration, context: &mut Context<'_>) {
        context.rule("membership", narrate::changes_membership(self, &members));
        self.propose(EntryPayload::Members(members), context);
        self.advance_commit_index(context);
    }

    /// Called when a follower's match index may have advanced. The follower may now be ready to become a voter or to take over.
    pub(crate) fn on_follower_progress(&mut self, node: ActorId, context: &mut Context<'_>) {
        let Role::Leader(leader) = &self.role else { return };
        let Some(progress) = leader.progress.get(&node).copied() else { return };
        if leader.joining.is_some_and(|joining| joining.node == node && progress.matched >= joining.target) {
            self.end_catch_up_round(node, context);
        }
        self.send_timeout_now_if_ready(context);
    }

    /// Ends a catch-up round (§4.2.1). If it took at most the minimum election timeout, the node becomes a voter. Otherwise
    /// another round starts.
    fn end_catch_up_round(&mut self, node: ActorId, context: &mut Context<'_>) {
        let (now, last) = (context.monotonic_time(), self.last_entry_id().index);
        let may = self.check_can_reconfigure(context);
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(joining) = &mut leader.joining else { return };
        let (took, timeout) = (now.since(joining.since), context.settings().election_min);
        if took > timeout && joining.round < MAX_CATCH_UP_ROUNDS {
            *joining = JoiningServer { node, round: joining.round + 1, target: last, since: now };
            return context.rule("membership", narrate::repeats_catch_up(node, took));
        }
        leader.joining = None;
        let too_slow = || Err(format!("{node} did not catch up in {MAX_CATCH_UP_ROUNDS} rounds"));
        let may = if took > timeout { too_slow() } else { may };
        if let Err(reason) = may {
            leader.progress.remove(&node);
            let why = if took > timeout {
                format!("{node} did not catch up in {MAX_CATCH_UP_ROUNDS} rounds")
            } else {
                format!("another change was in progress when {node} caught up")
            };
            self.fail_admin_command(AdminCommand::AddServer, node, &why, context);
            let reason = describe_refusal(AdminCommand::AddServer, node, &reason).into();
            return context.report_fact(Fact::Declined { reason });
        }
        self.propose_configuration(self.configuration().with_voter(node), context);
    }

    /// Gives up on adding a new server to the cluster if it has stopped responding while its log catches up.
    pub(crate) fn abandon_stalled_catch_up(&mut self, context: &mut Context<'_>) {
        let now = context.monotonic_time();
        let timeout = context.settings().election_max * u64::from(MAX_CATCH_UP_ROUNDS);
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(joining) = leader.joining else { return };
        if leader.progress.get(&joining.node).is_none_or(|progress| now.since(progress.heard) > timeout) {
            leader.joining = None;
            leader.progress.remove(&joining.node);
            let why = format!("{} did not respond", joining.node);
            self.fail_admin_command(AdminCommand::AddServer, joining.node, &why, context);
            let reason = format!("{} is not responding", joining.node);
            let reason = describe_refusal(AdminCommand::AddServer, joining.node, &reason).into();
            context.report_fact(Fact::Declined { reason });
        }
    }

    /// Reacts to a configuration that was committed after index `previous_commit_index`. The leader stops replicating to removed servers, and
    /// steps down if it was removed itself (§4.2.2).
    pub(crate) fn on_config_committed(&mut self, previous_commit_index: LogIndex, context: &mut Context<'_>) {
        self.settle_membership_changes(context);
        let Some((index, members)) = self.durable_state.latest_configuration() else { return };
        if !self.is_leader() || index <= previous_commit_index || index > self.commit_index {
            return;
        }
        let (old, now) = (self.configuration_at(index.previous()).clone(), members.clone());
        for node in now.voters().iter().filter(|node| !old.is_voter(**node)) {
            context.report_fact(Fact::Added { node: *node });
        }
        let gone: Vec<ActorId> = old.voters().iter().copied().filter(|node| !now.is_voter(*node)).collect();
        for node in &gone {
            context.report_fact(Fact::Removed { node: *node });
        }
        // Tell the removed servers that the change is committed, so that they do not start elections.
        self.send_heartbeats(context);
        if let Role::Leader(leader) = &mut self.role {
            leader.progress.retain(|node, _| !gone.contains(node));
        }
        if !now.is_voter(self.id) {
            self.become_follower(self.term(), BecameFollowerReason::RemovedFromCluster, context);
        }
    }
}
