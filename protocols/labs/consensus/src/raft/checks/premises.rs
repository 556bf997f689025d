//! Premises of Raft's safety argument that the monitor checks directly. A bug breaks a premise long before it harms a client.

use super::invariants::Invariant;
use crate::raft::node::{RaftNode, Role};
use sim::prelude::*;

/// A heartbeat round as a violation's subject. The field has the same name as in the messages.
#[derive(Serialize)]
struct HeartbeatRound {
    round: u64,
}

/// A read waits for the leader's next heartbeat round. If a follower already counts as having answered that round, its reply is
/// older than any read that it will confirm.
pub(crate) fn check(id: ActorId, node: &RaftNode, report: &mut MonitorReport) {
    let Role::Leader(leader) = node.role() else { return };
    if let Some((follower, progress)) =
        leader.progress.iter().find(|(_, progress)| progress.round > leader.round)
    {
        let (answered, sent) = (progress.round, leader.round);
        report.violation(
            Invariant::FreshReadConfirmations,
            format!("{id} counts {follower} as having answered heartbeat round {answered}, but has sent only {sent} in this term"),
        );
        report.concerns(&(id, follower, HeartbeatRound { round: answered }));
    }
}
