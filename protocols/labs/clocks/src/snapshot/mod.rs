//! Chandy-Lamport snapshots: recording a consistent global state of a running system (Chandy and Lamport
//! 1985, "the paper").
//!
//! The example is a bank's total. Asking each node for its balance gives the wrong answer, because money in
//! flight is missed or counted twice. Stopping the system works but is unacceptable. The algorithm lets each
//! node record its state at a different moment while the system runs, and still produces a state that *could*
//! have occurred.
//!
//! # Channels ([`channel`]; the paper, section 2)
//!
//! The paper assumes reliable FIFO channels. Here they are built from sequence numbers, acknowledgements and
//! retransmission, over a network that loses, duplicates and reorders messages.
//!
//! # The rules ([`branch`]; the paper, section 3.2)
//!
//! A node records its state and then sends markers before any other message. Whatever arrives on a channel
//! between that moment and the channel's marker was in flight. The paper leaves open how the parts are
//! collected, and here each node sends its part to the initiator. Several snapshots may run at once, each
//! with its own markers. A request to a node that is already running a snapshot shares its result, because
//! money is conserved and a later snapshot would give the same total.
//!
//! # What a snapshot means (the paper, section 4)
//!
//! The recorded state may not have existed at any instant. However, it is reachable from the state in which
//! the snapshot began, and the state in which it ended is reachable from it. Any stable property that holds
//! in the snapshot therefore holds when it ends.
//!
//! `card.md` states the rules, and lists how the lab differs from real systems.

pub(crate) mod branch;
pub(crate) mod channel;
mod client;
mod fact;
mod figures;
pub(crate) mod invariants;
mod lab;
mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
mod notes;
mod scan;
pub(crate) mod settings;
mod view;
mod whiteboard;

use branch::BankBranch;
use client::BankClient;
pub use fact::Fact;
use invariants::Invariant;
use message::{Message, SnapshotId};
use settings::Settings;
use sim::prelude::*;

/// The Chandy-Lamport protocol, applied to money that moves between bank branches.
#[derive(Clone, Debug)]
pub struct ChandyLamport;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(work)]
pub enum Actor {
    /// A node, which holds one account.
    Branch(Box<BankBranch>),
    Client(Box<Client<BankClient>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// Retransmits unacknowledged messages.
    Resend,
    /// Sends the markers that the `late_markers` bug postponed.
    Late,
    Think,
    Retry,
    GiveUp,
}

// The network delivers datagrams. FIFO order comes from the channels' sequence numbers and acknowledgements.
#[sim::protocol(standard_layout, relations = lab::relations, without(arrangement), parse_verb = lab::validate_command_arguments)]
impl Protocol for ChandyLamport {
    fn start(_: &(), _: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            Actor::Client(Box::new(Client::start(BankClient, context)))
        } else {
            Actor::Branch(Box::new(BankBranch::start(context)))
        }
    }
}
