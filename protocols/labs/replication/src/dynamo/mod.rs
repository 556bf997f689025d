//! Dynamo, a leaderless key-value store that always accepts writes (DeCandia et al., SOSP 2007, cited as §).
//!
//! Each key is replicated on N nodes. A write is acknowledged once W of them have it, and a read returns once R have responded.
//! Any reachable node accepts a write, and conflicts are resolved at read time. The hard part is to see which guarantees remain.
//! R + W > N ensures that a read sees every acknowledged write only if both quorums come from the same N nodes, and even then the
//! store is not linearizable.
//!
//! # Where the paper's rules are
//!
//! | Rule                                 | File             | Function                    |
//! | ------------------------------------ | ---------------- | --------------------------- |
//! | Hash a key onto the ring (§4.2)      | `ring.rs`        | `key_ring_position`         |
//! | Replicate on N distinct nodes (§4.3) | `ring.rs`        | `preference_list`           |
//! | Route to a coordinator (§4.5)        | `coordinator.rs` | `on_request`                |
//! | A put supersedes its context (§4.4)  | `coordinator.rs` | `coordinate_put`            |
//! | Syntactic reconciliation (§4.4)      | `version.rs`     | `drop_superseded`           |
//! | A put waits for W nodes (§4.5)       | `coordinator.rs` | `check_write_quorum`        |
//! | A get waits for R nodes (§4.5)       | `coordinator.rs` | `check_read_quorum`         |
//! | Semantic reconciliation (§4.4)       | `client.rs`      | `build_sibling_merge_write` |
//! | Sloppy quorum (§4.6)                 | `coordinator.rs` | `counts_towards_quorum`     |
//! | Replace a silent replica (§4.6)      | `coordinator.rs` | `on_replica_timeout`        |
//! | Hinted handoff (§4.6)                | `repair.rs`      | `start_handoffs`            |
//! | Compare Merkle trees (§4.7)          | `repair.rs`      | `on_merkle_hashes`          |
//! | Gossip the membership (§4.8.1)       | `node.rs`        | `on_gossip`                 |
//! | Detect failures locally (§4.8.3)     | `node.rs`        | `mark_suspected`            |
//! | Read repair (§5)                     | `coordinator.rs` | `send_read_repairs`         |
//!
//! A comment with “Pothole:” marks a planted bug, which is off by default. Calls to `context.rule` and
//! `context.report_fact` only tell the app what happened, and `narrate.rs` holds the sentences.
//!
//! # Partitioning (§4.2, §4.3)
//!
//! [`ring`] implements consistent hashing with several virtual nodes per node. A key's preference list is the clockwise walk from
//! its hash.
//!
//! # Versions (§4.4)
//!
//! Each write creates an immutable [`version`] whose vector [`clock`] records what its writer had read. Concurrent versions are
//! kept as siblings, which a [`client`] reconciles. Alternatively, readers get the sibling with the highest timestamp (§6,
//! “timestamp based reconciliation”). Cassandra's last-write-wins rule, which ignores causality, is available for comparison.
//!
//! Unlike in the paper, the client assigns a write's ID, not the coordinator. Otherwise a put retried through another coordinator
//! would be a second write, and would survive the deletion of the first. Potholes restore the paper's scheme.
//!
//! # Requests (§4.5, §4.6)
//!
//! [`coordinator`] has the coordinator's put and get, sloppy quorums and hints. `replica` stores the versions that other nodes
//! send.
//!
//! # Convergence (§4.6, §4.7, §5)
//!
//! Replicas converge through read repair, hinted handoff, and anti-entropy with Merkle trees ([`repair`], [`merkle_tree`]).
//!
//! # Membership and failure detection (§4.8, §4.9)
//!
//! Nodes join and leave by explicit command, and gossip spreads the change ([`members`]). Failure detection is local: a node
//! suspects a peer that does not respond, and round-robin gossip detects its return.
//!
//! # Durable state
//!
//! [`store::Durable`] holds entries, hints and the membership. If coordinators assign write IDs, it also holds their per-key
//! counters, because a reused ID would merge two writes into one. All of it is synced before any message reveals it.
//!
//! # Differences from the real system
//!
//! The rule card, `card.md`, lists them.

pub mod checks;
pub(crate) mod client;
pub(crate) mod clock;
pub(crate) mod coordinator;
pub mod display;
pub(crate) mod fact;
mod in_flight;
mod lab;
pub(crate) mod members;
pub(crate) mod merkle_tree;
pub(crate) mod message;
pub(crate) mod node;
pub(crate) mod repair;
mod replica;
pub(crate) mod ring;
pub(crate) mod settings;
pub(crate) mod store;
pub(crate) mod version;

use checks::invariants::Invariant;
use client::ClientState;
use clock::{Dot, VectorClock};
use fact::{Fact, QuorumGuarantees, ResponseVersionInfo};
use members::MembershipView;
use message::{ClientResponse, Message};
use node::Node;
use ring::{Ring, RingRange};
use settings::Settings;
use sim::environment::network::Network;
use sim::prelude::*;
use store::{DiskRecord, Durable, Key};
use version::{ConflictResolution, Version, VersionSet};

// `#[sim::protocol]` finds these modules by name.
use checks::{invariants, monitor, scan};
use display::{figures, measure, names, view, whiteboard};

/// The Dynamo protocol, as the simulator runs it.
#[derive(Clone, Debug)]
pub struct DynamoLab;

#[derive(Clone, Debug, Serialize, sim::Actor)]
pub enum Actor {
    Node(Box<Node>),
    Client(Box<Client<ClientState>>),
}

/// The lab's timers. A coordinator's timers carry the ID of the request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
#[kind_below(4)]
pub enum Timer {
    /// A node gossips with the next peer.
    Gossip,
    /// A node hands off its hints and the keys that it no longer owns, and purges expired tombstones.
    Handoff,
    /// A node starts anti-entropy with the next member.
    AntiEntropy,
    /// The replica timeout for the request with this ID. The coordinator stops waiting for the nodes that it asked, and tries the
    /// next nodes in the preference list.
    ReplicaTimeout(u64),
    /// The quorum timeout for the request with this ID. The coordinator gives up on the request.
    QuorumTimeout(u64),
    Think,
    /// Under the write-then-read-back workload, a client reads the key that it has just written.
    ProbeRead,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    without(arrangement),
    spares = settings.spares,
    plots = lab::PLOTS,
    no_load_settings = ["load=off"],
    setting_warnings = lab::setting_warnings
)]
impl Protocol for DynamoLab {
    type Durable = Durable;
    type Write = DiskRecord;

    fn network(settings: &Settings) -> Network {
        settings.network_model()
    }

    fn start(durable: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            Actor::Client(Box::new(Client::start(ClientState::default(), context)))
        } else {
            Actor::Node(Box::new(Node::start(durable, recovery, context)))
        }
    }

    fn handle(actor: &mut Actor, event: Event, context: &mut Context<'_>) {
        match (actor, event) {
            (Actor::Client(client), Event::Timer(Timer::ProbeRead)) => {
                client::read_back_own_write(client, context)
            }
            (actor, event) => actor.handle(event, context),
        }
    }

    /// Routes `join` or `leave` for a node that is down to any live member (§4.8.1). The node may be gone permanently, or not
    /// started yet.
    fn addressee(verb: &str, actor: ActorId, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        if !matches!(verb, "join" | "leave") || cluster.actor_state(actor).is_some() {
            return Some(actor);
        }
        cluster.running(Actor::node).find(|(id, node)| node.members().contains(*id)).map(|(id, _)| id)
    }

    fn switches_on(verb: &str) -> bool {
        verb == "join"
    }

    fn check_verb(verb: &str, arguments: &[Arc<str>]) -> Result<(), String> {
        match verb {
            "join" | "leave" if arguments.is_empty() => Ok(()),
            "join" | "leave" => Err(format!("expected nothing after the node's name, as in “{verb} n3”")),
            _ => ClientState::read(verb, arguments).map(|_| ()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::protocol::Timer as _;

    /// A timer's packed value is part of every run's trace hash.
    #[test]
    fn timer_packing_is_stable() {
        for (kind, timer) in (0..).zip([Timer::Gossip, Timer::Handoff, Timer::AntiEntropy]) {
            assert_eq!((timer.pack(), Timer::unpack(kind)), (kind, timer));
        }
        for number in [0, 7, u64::from(u32::MAX) << 24] {
            for (kind, timer) in [(3, Timer::ReplicaTimeout(number)), (4, Timer::QuorumTimeout(number))] {
                assert_eq!((timer.pack(), Timer::unpack(timer.pack())), (number << 4 | kind, timer));
            }
        }
        let last = Timer::unpack(8);
        assert_eq!((last, last.pack(), last.name()), (Timer::GiveUp, 8, "give-up"));
    }
}
