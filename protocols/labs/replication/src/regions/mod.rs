//! Multi-region replication: write latency, failover after a partition, and data residency in a store that spans three regions
//! (CockroachDB documentation 24.1, “Multi-Region Survival Goals”, “Follower Reads”, “Data Domiciling”; Abadi, “Consistency
//! Tradeoffs in Modern Distributed Database System Design”, IEEE Computer, February 2012).
//!
//! Each range of rows has a home region, where its leader normally runs. Remote replicas involve a trade-off. A write that waits
//! for them survives the loss of the home region but costs a cross-region round trip; a write that does not wait is fast but can
//! be lost with the region. Some rows must not be replicated outside their home region at all.
//!
//! # Replica placement ([`region`])
//!
//! To survive a zone failure, a range has three voters in its home region and a non-voter in each other region. To survive a
//! region failure, it has five voters, two of them in the home region. A write is acknowledged once a majority of the voters has
//! it.
//!
//! # Writes, leases and elections ([`leader`], [`replica`])
//!
//! A leader serves requests while it holds a lease, which a majority of the voters renews by acknowledging its heartbeats. Those
//! voters refuse to elect another leader for slightly longer than the lease, which fences the old leader. A leader steps down
//! long after its lease has expired, and a voter starts an election only after a successful pre-vote (`prevote`), so any
//! connected majority elects a leader. A leader outside the home region transfers leadership to a home voter that has every
//! committed write.
//!
//! # Follower reads ([`replica::Replica::try_follower_read`])
//!
//! The leader sends each replica a closed timestamp: a log position that covers every write acknowledged until a few seconds ago.
//! The replica serves a read if that is within the staleness bound; otherwise it forwards the read to the leader or rejects it.
//! CockroachDB closes timestamps using wall clocks that are at most half a second apart. Here, the leader expresses the closed
//! timestamp as the send time of a message from that replica, on the replica's own clock, so no two clocks are ever compared.
//!
//! # Asynchronous standbys
//!
//! A common deployment has an asynchronous standby in another provider's cloud. The leader waits for no replica, so a failover
//! loses the writes in flight. This happened to GitHub, whose standby was in its own data centre, on 21 October 2018: its east
//! coast site was partitioned for 43 s, the old primaries had a few seconds of writes that the new ones lacked, and service was
//! degraded for a day (“October 21 post-incident analysis”). The pothole `promote_unfenced` models such a failover.
//!
//! # Data residency
//!
//! Storing anything from an EU-only row outside Europe is a violation, whether it is a replica, a key or a backup. Each of the
//! three residency potholes is a default or a known limitation that CockroachDB's page on domiciling describes. A client in
//! Europe sends requests for such rows only to nodes in Europe.
//!
//! # Differences from the real system
//!
//! The rule card, `card.md`, lists them. A region whose clients cannot reach one of two clouds, as in Russia in April 2018, can
//! be modelled as a partition: `partition c3 | n1 n2 n3 n5 n6 n7`.

mod client;
pub(crate) mod durable;
mod fact;
mod figures;
pub(crate) mod invariants;
mod lab;
pub(crate) mod leader;
mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
pub(crate) mod node;
mod prevote;
pub(crate) mod region;
pub(crate) mod replica;
mod scan;
pub(crate) mod settings;
mod view;
mod whiteboard;

use client::ClientState;
use durable::{DiskRecord, Durable};
pub use fact::Fact;
use fact::ReplicaRole;
use invariants::Invariant;
use message::{ClientResponse, Message, RequestOrigin};
use node::Node;
use region::{NODE_COUNT, RangeId, Region};
use replica::Replica;
use settings::Settings;
use sim::prelude::*;

/// The multi-region protocol: a key-value store replicated across three regions.
#[derive(Clone, Debug)]
pub struct MultiRegionLab;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(stop_on_disk_failure, work)]
pub enum Actor {
    Node(Box<Node>),
    Client(Box<Client<ClientState>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// The heartbeat tick. Leaders send heartbeats, and other voters check their election timeout.
    Heartbeat,
    Think,
    Retry,
    GiveUp,
}

// The latency settings apply within a region. The latency between regions is added to them.
#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    without(arrangement),
    nodes = region::NODE_COUNT,
    roles = ["leader"],
    setting_warnings = lab::setting_warnings,
    sites = lab::region_topology,
    by_hand = crate::chain::client::to_user_command
)]
impl Protocol for MultiRegionLab {
    type Durable = Durable;
    type Write = DiskRecord;

    fn write_quorums(settings: &Settings) -> Vec<Quorum> {
        RangeId::ALL.map(|rows| Quorum::majority_of(settings.voter_nodes(rows).iter().copied())).into()
    }

    fn start(durable: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            Actor::Client(Box::new(Client::start(ClientState::default(), context)))
        } else {
            Actor::Node(Box::new(Node::start(durable, recovery, context)))
        }
    }

    /// Returns the running node that leads, in the highest epoch, the rows that any region may store (keys that do not
    /// begin with `eu/`), or `None` if no node does.
    fn who(_: &str, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        view::newest_leader(cluster, RangeId::AnyRegion).map(|(id, _)| id)
    }

    fn check_verb_under(_: &Settings, verb: &str, arguments: &[Arc<str>]) -> Result<(), String> {
        sim::client::check_target_node(ClientState::read(verb, arguments)?.only, 1..=region::NODE_COUNT)
    }
}
