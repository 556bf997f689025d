//! Practical Byzantine Fault Tolerance (PBFT): 3f+1 replicas agree on the order of requests to a key-value store even if f of
//! them are Byzantine (Castro and Liskov, “Practical Byzantine Fault Tolerance”, OSDI 1999, to which the section numbers
//! refer).
//!
//! A Byzantine replica can tell different replicas different things, so a simple majority is not enough: two majorities may
//! overlap in that replica alone. PBFT uses quorums of 2f+1. Any two of them share f+1 replicas, at least one of which is
//! honest, and a quorum is still available if f replicas never respond. The rest of the protocol ensures that no single replica
//! has to be trusted.
//!
//! # Authentication (§2)
//! [`keys`] computes digests and real signatures, using the classical and post-quantum [`signature_schemes`]. [`signed_messages`] defines the
//! signed messages, and [`byzantine`] defines the Byzantine behaviours.
//!
//! # The normal case (§4.1, §4.2)
//! In `normal_case`, the primary assigns a request a sequence number (*pre-prepare*), the backups confirm that they accept no other
//! request at that number (*prepare*), and all replicas ensure that the assignment survives a view change (*commit*). A
//! [`client`] accepts a result after f+1 matching replies.
//!
//! # Checkpoints (§4.3), view changes (§4.4), liveness (§4.5.2)
//! In `checkpoint`, a state that 2f+1 replicas vouch for replaces the log before it. In `view_change`, a new view starts with
//! pre-prepares that follow from signed certificates, which every replica checks. In `catch_up`, any replica can retransmit
//! lost messages.
//!
//! # Persistence
//! See [`durable::Durable`]. The paper counts a replica that crashes and loses its state among the f faulty ones. Here replicas
//! persist their votes before sending them, so any number may crash and recover in addition to the f Byzantine ones.
//!
//! # Left out
//! `card.md` lists the differences from the paper. Most are optimisations that do not affect safety. The state is small enough
//! to transfer whole, and Byzantine clients gain nothing, because the store accepts any value from any client.

pub(crate) mod byzantine;
mod catch_up;
mod checkpoint;
pub mod checks;
pub(crate) mod client;
pub(crate) mod display;
pub(crate) mod durable;
pub(crate) mod fact;
mod former_quorums;
pub(crate) mod keys;
mod lab;
pub(crate) mod message;
mod normal_case;
pub(crate) mod replica;
pub(crate) mod settings;
pub(crate) mod signature_schemes;
pub(crate) mod signed_messages;
mod view_change;

use checks::invariants::Invariant;
use client::PbftClient;
use durable::{DiskRecord, Durable};
use fact::{ExecutionResult, Fact, RejectionReason};
use keys::{Digest, Keyring, Signature, SignedStatement};
use message::Message;
use replica::{Replica, Role};
use settings::Settings;
use signed_messages::{
    NewView, PreparedCertificate, Reply, Request, SequenceNumber, Snapshot, View, Vote, VotePhase,
};
use sim::environment::network::Network;
use sim::prelude::*;

// `#[sim::protocol]` finds these modules by name.
use checks::{invariants, monitor, scan};
use display::{figures, measure, names, notes, view, whiteboard};

/// The protocol of this lab: a key-value store replicated with PBFT.
#[derive(Clone, Debug)]
pub struct Pbft;

#[derive(Clone, Debug, Serialize, sim::Actor)]
pub enum Actor {
    Replica(Box<Replica>),
    Client(Box<Client<PbftClient>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// The view-change timer. It fires if a request does not execute, or a requested view does not start, in time.
    #[shown]
    ViewChange,
    /// Fires when a replica that is missing messages should report its status.
    Status,
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    without(arrangement),
    nodes = settings.node_count(),
    plots = display::figures::PLOTS,
    lies = byzantine::BYZANTINE_BEHAVIOURS,
    roles = ["primary"],
    quick = ["signatures=tags", "real_ml_dsa=off"],
    lies_drawn = byzantine::behaviours_for_random_faults,
    lies_beyond = byzantine::untolerated_behaviours,
    by_hand = crate::requests::to_user_command,
    bend = byzantine::tamper_with_message,
    withholds = byzantine::should_withhold_message,
    overlooked = byzantine::censored_client
)]
impl Protocol for Pbft {
    type Durable = Durable;
    type Write = DiskRecord;

    fn write_quorums(settings: &Settings) -> Vec<Quorum> {
        vec![Quorum { voters: settings.replica_ids().collect(), required_size: Some(settings.quorum_size()) }]
    }

    fn fixed_by_start(old: &Settings, new: &Settings) -> Option<&'static str> {
        // Direct reads add to the replicated state, so replicas that switched at different requests would disagree.
        (old.reads != new.reads).then_some("how reads are served")
    }

    fn adapt_settings(new: &mut Settings, cluster: &Cluster<'_, Self>) {
        new.signers.former_quorums = former_quorums::after_change(cluster);
    }

    fn cast(settings: &Settings) -> Roster {
        Roster::default().with_kind("replica", ActorIcon::Server, &node_ids(1, settings.node_count()))
    }

    fn network(settings: &Settings) -> Network {
        let mut network = Network::with_uniform_latency((settings.latency_min, settings.latency_max));
        network.nodes.bandwidth = Some(settings.link).filter(|bytes| *bytes > 0);
        network
    }

    fn start(durable: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            Actor::Client(Box::new(Client::start(PbftClient::default(), context)))
        } else {
            Actor::Replica(Box::new(Replica::start(durable, recovery, context)))
        }
    }

    /// Resolves `@primary` to the primary of the highest view. The primary of an older view may not yet know that it was
    /// replaced.
    fn who(role: &str, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        let leads = |replica: &Replica| role == "primary" && matches!(replica.role(), Role::Primary(_));
        let primaries = cluster.running(Actor::replica).filter(|(_, replica)| leads(replica));
        primaries.max_by_key(|(_, replica)| replica.view()).map(|(id, _)| id)
    }

    fn check_verb(verb: &str, args: &[Arc<str>]) -> Result<(), String> {
        match verb {
            "suspect" if args.is_empty() => Ok(()),
            "suspect" => Err("expected a command such as “suspect n2”".to_owned()),
            _ => crate::requests::parse_request(verb, args).map(|_| ()),
        }
    }
}
