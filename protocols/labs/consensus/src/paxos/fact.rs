//! The events that nodes and clients report. Monitors, timeline bands, measures and lesson conditions read them.

use super::{Ballot, Slot, SlotValue};
use sim::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} starts as an acceptor that has {}", describe_last_promise(*promised))]
    #[role(acceptor_role(*promised))]
    #[minor]
    Starts { promised: Ballot },
    #[says("{me} starts ballot {ballot} and sends prepare requests")]
    #[role(Role::new(RoleCategory::Candidate, PROPOSER_LABEL, ballot.0))]
    BallotStarted { ballot: Ballot },
    #[says("{me} promises {to} that it will reject ballots below {ballot}")]
    #[role(acceptor_role(*ballot))]
    #[minor]
    Promised { ballot: Ballot, to: ActorId },
    /// A proposer has received the promise of acceptor `by`.
    #[says("{me} {}", if me == *by { format!("counts itself towards the majority that it needs for ballot {ballot}") } else { format!("receives {by}'s promise for ballot {ballot}") })]
    Granted { ballot: Ballot, by: ActorId },
    /// A proposer becomes the leader, because a majority of acceptors has promised its `ballot`.
    #[says("{me} becomes the leader of ballot {ballot} with promises from a majority")]
    #[role(Role::new(RoleCategory::Leader, LEADER_LABEL, ballot.0))]
    Leads { ballot: Ballot },
    #[says("{me} is preempted by {to}, which has the higher ballot {ballot}")]
    #[values(ballot, to)]
    #[role(acceptor_role(*ballot))]
    Preempted { ballot: Ballot, to: ActorId },
    #[says("{me} proposes {} for slot {slot} in ballot {ballot}", payload.quoted_label())]
    #[values(payload, slot, ballot)]
    Proposes { payload: SlotValue, slot: Slot, ballot: Ballot },
    /// A new leader adopts a value that an acceptor accepted in the lower ballot `before`.
    #[says("{me} adopts {} for slot {slot}, a value that was accepted in ballot {before}", payload.quoted_label())]
    #[values(payload, slot, before)]
    #[matters]
    Adopts { payload: SlotValue, slot: Slot, before: Ballot },
    /// A new leader proposes a no-op for `slot`, because none of the acceptors that promised its ballot reported a value there.
    #[says("{me} fills the gap at slot {slot} by proposing a no-op")]
    #[matters]
    Fills { slot: Slot },
    #[says("{me} accepts {} for slot {slot} in ballot {ballot}", payload.quoted_label())]
    #[values(payload, slot, ballot)]
    Accepts { payload: SlotValue, slot: Slot, ballot: Ballot },
    /// A node learns that `payload` is chosen for `slot`. `counted` is true if it counted a majority of votes itself, and false
    /// if another node told it.
    #[says(
        "{me} learns that {} is chosen for slot {slot}{}",
        payload.quoted_label(), if *counted { ", because a majority has accepted it" } else { "" }
    )]
    #[values(payload, slot, ballot)]
    #[matters(*counted)]
    Chosen { payload: SlotValue, slot: Slot, ballot: Ballot, counted: bool },
    #[says("{me} detects a duplicate request from {client} and does not apply it again")]
    Deduplicated { client: ActorId },
    #[says("{me} sends the request “{text}” to {node}")]
    RequestSent { text: Arc<str>, node: ActorId },
    #[says("{me} retries the request “{text}”, sending it to {node}")]
    Retried { text: Arc<str>, node: ActorId },
    #[says("{node} responds to {me}'s request “{text}” with {}", quote_client_result(answer))]
    #[matters]
    ResponseReceived { text: Arc<str>, answer: Arc<str>, node: ActorId },
    #[says("{me} gives up on the request “{text}” without knowing whether it took effect")]
    #[matters]
    GaveUp { text: Arc<str> },
}

pub(super) const PROPOSER_LABEL: &str = "proposer";
pub(super) const LEADER_LABEL: &str = "leader";

pub(super) fn acceptor_role(ballot: Ballot) -> Role {
    Role::new(RoleCategory::Follower, "acceptor", ballot.0)
}

fn describe_last_promise(promised: Ballot) -> String {
    match promised {
        Ballot(0) => "made no promises yet".to_owned(),
        _ => format!("promised ballot {promised}"),
    }
}
