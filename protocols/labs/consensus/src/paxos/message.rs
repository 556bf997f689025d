//! The messages: the four of a ballot (PMS 2.2), heartbeats and catch-up, and client requests.

use super::request_label::request_label;
use super::{AcceptedValue, Ballot, Slot, SlotValue};
use crate::store::{ClientCommand, Operation, Response};
use sim::prelude::*;

/// Accepted or chosen values, each with its slot.
pub type SlotVotes = Arc<[(Slot, AcceptedValue)]>;

#[derive(Clone, Debug, Serialize, sim::Message)]
#[bytes(48)]
pub enum Message {
    /// Phase 1a: asks an acceptor to reject lower ballots and to report its votes from slot `from` on.
    #[says("Prepare {ballot}")]
    #[detail("prepare request for ballot {ballot}, covering all slots from {from} onwards")]
    #[asks]
    Prepare { ballot: Ballot, from: Slot },
    /// Phase 1b: promises to reject lower ballots, and reports the acceptor's votes.
    #[says("{}", promise_message_label(votes))]
    #[detail("promise for ballot {ballot}; the acceptor has accepted {}", describe_votes(votes))]
    #[bytes(wire_size_bytes(votes))]
    Promise { ballot: Ballot, votes: SlotVotes },
    /// Phase 2a: asks an acceptor to accept a value for a slot.
    #[says("Accept {} ({ballot})", payload.short_label())]
    #[detail("accept request for “{}” in slot {slot}, ballot {ballot}", payload.short_label())]
    #[asks]
    #[bytes(112)]
    Accept { ballot: Ballot, slot: Slot, payload: SlotValue },
    /// Phase 2b: confirms that the acceptor has durably accepted the value.
    #[says("Accepted")]
    #[detail("accepted the proposal for slot {slot} in ballot {ballot}")]
    Accepted { ballot: Ballot, slot: Slot },
    /// The response to a message whose ballot is below the acceptor's promise.
    #[says("rejected: promised {promised}")]
    #[detail("ballot {ballot} is rejected, because the acceptor has promised ballot {promised}")]
    Rejected { ballot: Ballot, promised: Ballot },
    #[says("{}", chosen_values_label(votes))]
    #[detail("announces that a majority has chosen {}", describe_votes(votes))]
    #[asks]
    #[bytes(wire_size_bytes(votes))]
    Chosen { votes: SlotVotes },
    /// The sender is still the leader, and has applied the log up to slot `applied`.
    #[detail("heartbeat from the leader of ballot {ballot}, which has applied the log up to slot {applied}")]
    #[asks]
    #[routine]
    Heartbeat { ballot: Ballot, applied: Slot },
    /// A lagging node's request for the values chosen from slot `from` on.
    #[says("fetch from slot {from}")]
    #[detail("request for the values chosen from slot {from} onwards")]
    #[asks]
    CatchUp { from: Slot },
    /// A client request, forwarded to the leader.
    #[says("{}", request_label(&it.operation))]
    #[detail("forwarded request {} from {}: {}", it.sequence, it.client, request_label(&it.operation))]
    #[asks]
    #[bytes(112)]
    Forward(Arc<ClientCommand>),
    /// A client request. A retry has the same sequence number.
    #[named(operation.kind())]
    #[says("{}", request_label(operation))]
    #[detail("request {sequence}: {}", request_label(operation))]
    #[asks]
    Request { sequence: u64, operation: Operation },
    #[says("{}", response.label())]
    #[detail("response to request {sequence}: {}", response.detail())]
    Reply { sequence: u64, response: Response },
}

fn wire_size_bytes(votes: &SlotVotes) -> u32 {
    u32::try_from(48 + 64 * votes.len()).unwrap_or(u32::MAX)
}

/// Returns the short label of a `Promise` message: `Promise`, `Promise: milk (5)` or `Promise: 3 values`. The label leaves out
/// the values in `votes` that are already known to be chosen.
fn promise_message_label(votes: &SlotVotes) -> String {
    let open: Vec<_> = votes.iter().filter(|(_, vote)| !vote.chosen).collect();
    match open[..] {
        [] => "Promise".to_owned(),
        [(_, vote)] => format!("Promise: {} ({})", vote.payload.short_label(), vote.ballot),
        _ => format!("Promise: {} values", open.len()),
    }
}

fn chosen_values_label(votes: &SlotVotes) -> String {
    match &votes[..] {
        [(_, vote)] => format!("chosen {}", vote.payload.short_label()),
        _ => format!("{} chosen", votes.len()),
    }
}

/// Describes votes in prose, as in `“milk” in slot 1 (ballot 3)`.
fn describe_votes(votes: &SlotVotes) -> String {
    let one = |(slot, vote): &(Slot, AcceptedValue)| {
        format!("“{}” in slot {slot} (ballot {})", vote.payload.short_label(), vote.ballot)
    };
    if votes.is_empty() { "nothing".to_owned() } else { sim::kit::join_as_prose_list(votes.iter().map(one)) }
}
