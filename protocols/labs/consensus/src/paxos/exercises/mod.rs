//! The “be the node” exercises: the acceptor's rule, and the proposer's choice of value. Both are about the log's first slot.

mod acceptor;
mod harms;
mod proposer;
mod scripts;

use super::{AcceptedValue, Actor, Ballot, PaxosNode, Slot, SlotValue};
use sim::lab::cases::{Call, NodeExercise};
use sim::prelude::drawing::*;

pub static NODE_EXERCISES: &[NodeExercise] = &[
    NodeExercise {
        id: "paxos-acceptor",
        title: "Be the acceptor",
        lab: &super::LAB,
        rule: "accept",
        situations: acceptor::SITUATIONS,
        outcome: acceptor::outcome,
        describe: |call| acceptor::describe(call).expect("every situation has a request"),
    },
    NodeExercise {
        id: "paxos-value",
        title: "Be the proposer",
        lab: &super::LAB,
        rule: "adopt",
        situations: proposer::SITUATIONS,
        outcome: proposer::outcome,
        describe: |call| proposer::describe(call).expect("every situation has a proposal"),
    },
];

const SLOT: Slot = Slot(1);
const NODES: u16 = 5;

fn node_before<'a>(call: &Call<'a>) -> Option<&'a PaxosNode> {
    call.state_before::<Actor>()?.server()
}

fn node_after<'a>(call: &Call<'a>) -> Option<&'a PaxosNode> {
    call.state_after::<Actor>()?.server()
}

fn vote_of(node: &PaxosNode) -> Option<&AcceptedValue> {
    node.durable_state.vote_in_slot(SLOT)
}

fn actor_heading(text: &str, actor: ActorId) -> DiagramItem {
    DiagramItem::new(text, ItemStyle::Plain).selecting(actor)
}

/// A ballot has the colour of its proposer, as in the lab's picture.
fn ballot_style(ballot: Ballot) -> ItemStyle {
    ItemStyle::series_colour_for(u64::from(ballot.owner(NODES).number() - 1))
}

fn ballot_cell(ballot: Ballot) -> DiagramItem {
    DiagramItem::new(&ballot.to_string(), ballot_style(ballot))
}

fn value_cell(proposal: Option<(Ballot, &SlotValue)>) -> DiagramItem {
    match proposal {
        Some((ballot, value)) => DiagramItem::new(&value.short_label(), ballot_style(ballot)),
        None => DiagramItem::new("nothing", ItemStyle::Faint),
    }
}

/// The cells for the ballot and the value of what an acceptor has accepted.
fn vote_cells(vote: Option<&AcceptedValue>) -> [Option<DiagramItem>; 2] {
    let value = value_cell(vote.map(|vote| (vote.ballot, &vote.payload)));
    [vote.map(|vote| ballot_cell(vote.ballot)), Some(value)]
}
