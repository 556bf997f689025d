//! Tells the user how an operator command ended. Nothing here is part of Raft, or affects the run.

use crate::raft::message::AdminCommand;
use crate::raft::node::Role;
use crate::raft::{Context, RaftNode};
use sim::ActorId;
use sim::command::GoalOutcome::{Failed, Reached};

/// A command about `node` that the leader of `term` accepted.
struct Accepted {
    command: AdminCommand,
    node: ActorId,
    term: u64,
}

impl RaftNode {
    pub(crate) fn await_admin_command(
        &self,
        command: AdminCommand,
        node: ActorId,
        context: &mut Context<'_>,
    ) {
        let missing = match command {
            AdminCommand::AddServer => format!("a configuration with {node} is not committed"),
            AdminCommand::RemoveServer => format!("a configuration without {node} is not committed"),
            AdminCommand::TransferLeadership => format!("{node} has not become the leader"),
        };
        context.await_goal(Accepted { command, node, term: self.term().0 }, missing);
        self.settle_membership_changes(context);
    }

    /// Records that this leader has given up on a command about `node`.
    pub(crate) fn fail_admin_command(
        &self,
        command: AdminCommand,
        node: ActorId,
        why: &str,
        context: &mut Context<'_>,
    ) {
        context.settle_goals(|goal: &Accepted| {
            ((goal.command, goal.node, goal.term) == (command, node, self.term().0))
                .then(|| Failed(format!("the leader, {}, gave up because {why}", self.id)))
        });
    }

    /// Once a leader has committed an entry of its own term, an earlier leader's change is either committed or lost.
    pub(crate) fn settle_membership_changes(&self, context: &mut Context<'_>) {
        let Role::Leader(leader) = &self.role else { return };
        context.settle_goals(|goal: &Accepted| {
            let term = self.term().0;
            if goal.command == AdminCommand::TransferLeadership
                || term < goal.term
                || self.commit_index < leader.start
            {
                return None;
            }
            let is_voter = self.configuration_at(self.commit_index).is_voter(goal.node);
            if is_voter == (goal.command == AdminCommand::AddServer) {
                return Some(Reached);
            }
            (term > goal.term).then(|| {
                Failed(format!(
                    "the change was lost, because {}, the leader of term {term}, did not have it",
                    self.id
                ))
            })
        });
    }

    /// Called when this node has won an election.
    pub(crate) fn settle_transfers(&self, context: &mut Context<'_>) {
        context.settle_goals(|goal: &Accepted| {
            (goal.command == AdminCommand::TransferLeadership && goal.term < self.term().0).then(|| {
                if goal.node == self.id {
                    Reached
                } else {
                    Failed(format!("{} was elected instead", self.id))
                }
            })
        });
    }
}
