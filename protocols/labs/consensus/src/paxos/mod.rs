//! Multi-Paxos. Before a proposer may get a value chosen, it must find any value that may already have been chosen, and adopt
//! it.
//!
//! Citations: PMS is Lamport, “Paxos Made Simple”, 2001; PMMC is van Renesse and Altinbuken, “Paxos Made Moderately Complex”,
//! 2015; PML is Chandra, Griesemer and Redstone, “Paxos Made Live”, 2007. Each slot runs the single-value algorithm of PMS 2.
//! The sequence of slots replicates the same key-value store as Raft's log, under the same faults.
//!
//! Competing proposers threaten progress but not safety. The hard part is what a new proposer may propose: a value that just
//! one acceptor of its majority reports may have been chosen by acceptors that it did not ask.
//!
//! # Where the paper's rules are
//! | Rule                                                   | File          | Function                  |
//! | ------------------------------------------------------ | ------------- | ------------------------- |
//! | Phase 1a: Prepare, with a unique ballot (PMS 2.2, 2.5) | `proposer.rs` | `start_ballot`            |
//! | Phase 1b: Promise, with the accepted values (PMS 2.2)  | `acceptor.rs` | `on_prepare`              |
//! | P2c: find a majority's highest-ballot value (PMS 2.2)  | `proposer.rs` | `on_promise`              |
//! | Adopt that value; fill gaps with no-ops (PMS 2.2, 3)   | `proposer.rs` | `become_leader`           |
//! | Phase 2a: Accept (PMS 2.2)                             | `proposer.rs` | `propose`                 |
//! | Phase 2b, P1a: accept unless promised higher (PMS 2.2) | `acceptor.rs` | `on_accept`               |
//! | A majority in one ballot chooses (PMS 2.2, 2.3)        | `proposer.rs` | `on_accepted`             |
//! | Learn a chosen value (PMS 2.3)                         | `learner.rs`  | `on_chosen`               |
//! | Avoid duelling proposers (PMS 2.4)                     | `proposer.rs` | `start_backoff_timer`     |
//! | Persist before responding (PMS 2.5)                    | `acceptor.rs` | `on_prepare`, `on_accept` |
//! | Apply in slot order (PMS 3)                            | `learner.rs`  | `apply_chosen_values`     |
//!
//! A comment with “Pothole:” marks a planted bug, which is off by default. Calls to `context.rule` and
//! `context.report_fact` only tell the app what happened, and `narrate.rs` holds the sentences.
//!
//! # Ballots (PMS 2.2, 2.5)
//! Each node owns a disjoint set of [`log::Ballot`] numbers, and persists a ballot before using it. `proposer` implements both
//! phases. `acceptor` makes them safe: its promise never decreases, and accepting a value raises it too. That last rule is easy
//! to overlook in PMS (Brooker, “The Bug in Paxos Made Simple”, 2021).
//!
//! # Many slots (PMS 3)
//! One prepare request covers all slots that the proposer does not know to be chosen, so a leader then needs only phase 2.
//! Slots are chosen in any order but applied in sequence, and a new leader fills gaps with no-ops.
//!
//! # Choosing a proposer (PMS 2.4, PMMC 3)
//! A node that receives a request proposes it, unless it has recently heard from another proposer. In that case it forwards the
//! request and waits, with exponential backoff. As in PMMC, the node that a client contacted sends the response.
//!
//! # Persistence (PML 4.2)
//! [`log::Durable`] holds the promise and the vote for each slot. Both are synced before the acceptor replies. Chosen values
//! are also written, but nothing waits for that write, because they can be fetched again.
//!
//! # Left out
//! `card.md` lists the differences from real implementations.

mod acceptor;
mod client;
mod exercises;
pub(crate) mod fact;
mod figures;
pub mod invariants;
mod lab;
mod learner;
pub(crate) mod log;
mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
mod narrate;
pub(crate) mod node;
mod notes;
mod proposer;
mod request_label;
mod scan;
pub(crate) mod settings;
mod tally;
mod view;
mod whiteboard;

pub use exercises::NODE_EXERCISES;

use client::PaxosClient;
use fact::Fact;
use invariants::Invariant;
use log::{AcceptedValue, Ballot, DiskRecord, Durable, Slot, SlotValue};
use message::{Message, SlotVotes};
use node::{PaxosNode, ProposerRole};
use settings::Settings;
use sim::prelude::*;

/// The protocol of this lab: a key-value store replicated with Multi-Paxos.
#[derive(Clone, Debug)]
pub struct PaxosStore;

#[derive(Clone, Debug, Serialize, sim::Actor)]
pub enum Actor {
    Server(Box<PaxosNode>),
    Client(Box<Client<PaxosClient>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// Fires when a node has waited long enough for another proposer to get its pending requests chosen. The node then forwards
    /// them again or starts its own ballot.
    #[shown]
    Propose,
    /// Fires periodically at a proposer, which sends heartbeats and resends unanswered messages.
    Heartbeat,
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    without(arrangement, plots),
    roles = ["leader"],
    by_hand = crate::requests::to_user_command,
    parse_verb = crate::requests::parse_request
)]
impl Protocol for PaxosStore {
    type Durable = Durable;
    type Write = DiskRecord;

    fn write_quorums(settings: &Settings) -> Vec<Quorum> {
        vec![Quorum::majority_of((1..=settings.nodes).map(ActorId::node))]
    }

    fn cast(settings: &Settings) -> Roster {
        Roster::default().with_kind("acceptor", ActorIcon::Server, &node_ids(1, settings.nodes))
    }

    fn start(durable: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            Actor::Client(Box::new(Client::start(PaxosClient::start(context), context)))
        } else {
            Actor::Server(Box::new(PaxosNode::start(durable, recovery, context)))
        }
    }

    /// Resolves `@leader` to the leader of the highest ballot. The leader of a lower ballot may not yet know that it was
    /// preempted.
    fn who(role: &str, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        let leaders = cluster.running(Actor::server).filter(|(_, node)| role == "leader" && node.is_leader());
        leaders.max_by_key(|(_, paxos)| paxos.own_ballot()).map(|(id, _)| id)
    }
}
