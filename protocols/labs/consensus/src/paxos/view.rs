//! Paxos's inspector fields and the strip of slots.
//!
//! Conditions refer to the fields by ID. A node has `promised`, `applied` (the last slot before the first gap), `last` (the
//! highest slot with a value), `accepted` (that value and its ballot), `hears` (the last ballot seen), `wants` (pending requests)
//! and `values`. A proposer also has `ballot` and `promises`, and a leader has `ballot` and `open` (slots without a majority). A
//! client has `asks`, `waits` and `queue`.

use super::fact::{LEADER_LABEL, PROPOSER_LABEL, acceptor_role};
use super::node::{LeaderState, PrepareState};
use super::request_label::request_label;
use super::{AcceptedValue, Actor, Ballot, Durable, PaxosNode, PaxosStore, ProposerRole, Slot};
use sim::kit::inspector::*;
use sim::trace::timeline_data::Role;

/// How many of each node's newest log slots the “Slots” panel shows.
const MAX_CELLS_PER_ROW: u64 = 200;

pub(super) fn describe_actor(id: ActorId, state: Option<&Actor>, durable: &Durable, view: &mut ActorView) {
    match state {
        Some(Actor::Server(paxos)) => describe_server(paxos, view),
        Some(Actor::Client(client)) => client.fill_view(view, |request| request_label(&request.operation)),
        None if id.is_client() => {}
        None => {
            view.add_field("promised", "promised ballot on disk", durable.promised, "");
            view.add_field("last", "last slot with a value", durable.last_slot(), "");
            add_accepted_field(durable, view);
        }
    }
}

fn describe_server(paxos: &PaxosNode, view: &mut ActorView) {
    let promised = paxos.durable_state.promised;

    // A card on the board shows only the first few fields.
    view.add_field("promised", "promised ballot", promised, "promised");
    add_accepted_field(&paxos.durable_state, view);
    view.add_field("values", "stored values", paxos.store.describe_values(), "chosen");

    match &paxos.role {
        ProposerRole::Acceptor => {
            view.set_heading(acceptor_role(promised), &format!("Acceptor, promised ballot {promised}"));
            if promised == Ballot(0) {
                view.headline = "Acceptor, no promises yet".to_owned();
                view.badge = "no ballot".to_owned();
            }
        }
        ProposerRole::Preparing(PrepareState { ballot, promised, .. }) => {
            view.role = Some(Role::new(RoleCategory::Candidate, PROPOSER_LABEL, ballot.0));
            view.headline = format!("Proposer in ballot {ballot}");
            view.subline = format!("Has received {} so far", pluralize(promised.len() as u64, "promise"));
            view.add_field("promises", "acceptors that have promised", join_with(promised, ", "), "granted");
        }
        ProposerRole::Leading(LeaderState { ballot, open, .. }) => {
            view.role = Some(Role::new(RoleCategory::Leader, LEADER_LABEL, ballot.0));
            view.headline = format!("Leader of ballot {ballot}");
            if !open.is_empty() {
                view.subline = format!("Waiting for a majority on {}", pluralize(open.len() as u64, "slot"));
            }
            view.add_field("open", "slots awaiting a majority", open.len(), "proposes");
        }
    }
    view.add_field_if_some("ballot", "current ballot", paxos.own_ballot(), "ballot-started");
    view.add_field("applied", "last applied slot", paxos.last_applied_slot, "chosen");
    view.add_field("last", "last slot with a value", paxos.durable_state.last_slot(), "accepts");
    if let Some((ballot, at)) = paxos.highest_peer_ballot_seen {
        view.add_field("last-seen", "last ballot seen from another node", format!("{ballot}, at {at}"), "");
    }
    if !paxos.pending_requests.is_empty() {
        let operations = || paxos.pending_requests.values().map(|pending| &pending.command.operation);
        // The text of a read is just its key, and goals can match that text, so the label has to explain it.
        let label = match operations().filter(|operation| operation.is_read()).count() {
            0 => "pending writes",
            reads if reads == paxos.pending_requests.len() => "keys with pending reads",
            _ => "pending writes and keys with pending reads",
        };
        view.add_field("pending", label, join_with(operations().map(|it| it.short_label()), ", "), "");
    }
}

/// Adds the value in the last slot and the ballot in which it was accepted, as in `book, ballot 3`.
fn add_accepted_field(durable: &Durable, view: &mut ActorView) {
    let vote = durable.vote_in_slot(durable.last_slot());
    let text = vote.map(|vote| format!("{}, ballot {}", vote.payload.short_label(), vote.ballot));
    view.add_field("accepted", "accepted in the last slot", text.as_deref().unwrap_or("nothing"), "accepts");
}

/// Builds the “Slots” panel, which shows each node's log as a row of cells.
pub(super) fn state_panels(cluster: &Cluster<'_, PaxosStore>) -> Vec<StatePanel> {
    let rows = cluster.nodes_with_disks(Actor::server).map(|(actor, server, durable)| {
        let (disk, applied) =
            server.map_or((durable, Slot(0)), |paxos| (&paxos.durable_state, paxos.last_applied_slot));
        let stored_ballot = |slot| durable.vote_in_slot(slot).map(|known| known.ballot);
        let state_of = |slot: Slot, vote: &AcceptedValue| match vote.chosen {
            true if slot <= applied => LogCellState::Applied,
            true => LogCellState::Committed,
            false if stored_ballot(slot) == Some(vote.ballot) => LogCellState::Durable,
            false => LogCellState::Written,
        };
        let from = Slot(disk.last_slot().0.saturating_sub(MAX_CELLS_PER_ROW) + 1);
        let cells = disk.votes_in_range(from, disk.last_slot()).map(|(slot, vote)| LogCell {
            column: slot.0,
            version: vote.ballot.0,
            text: vote.payload.short_label().into(),
            state: state_of(slot, vote),
        });
        LogRow { actor, cells: cells.collect(), first: 1 }
    });
    let legend = "Number and colour show the ballot. Filled slots are known to be chosen, and a tick marks the last one applied.";
    vec![StatePanel::cell_rows("Slots", legend, rows)]
}
