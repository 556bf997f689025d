//! A sharded key-value store whose shard map changes while clients are using it.
//!
//! Partitioning the keys is easy, and [`crate::placement`] offers seven placement schemes. The hard part is that ownership changes
//! and nodes learn of that at different times: a client routes by a stale map, a server gets a request before it has received the
//! shard, or a handoff arrives twice. Even so, at most one server may serve each key.
//!
//! # The shard map and epochs                     [`shard_map::ShardMap`], [`metadata_service::MetadataService`]
//! The metadata service (the *keeper* in the code) holds the authoritative map and gives each change a new epoch. Other nodes
//! cache copies, which may be stale. That is safe because each request carries the shard's epoch and the server checks it (like
//! MongoDB's shard versions and Slicer's assignment generations, section 4.4).
//!
//! # Moves                                        [`server::Server`]
//! The old owner stops serving, persists that and sends the shard; the new owner persists it and starts serving. Each step is
//! durable before the next. A key therefore never has two owners, at the cost of a moment with none.
//!
//! # Membership                                   `plan`, [`metadata_service::MetadataService`]
//! When a server joins or leaves, the placement scheme produces a new plan, and shards then move a few at a time. The schemes
//! differ in how many shards they move. On a ring, an operator can also move a token (`tokens`).
//!
//! # Hot ranges                                   [`metadata_service::MetadataService`]
//! Servers count their requests (Bigtable's tablets, section 5; Slicer, section 4.3). A range with too large a share of the load
//! is split, and its upper half moves to the least loaded server. A single hot key would need replication, which this lab does
//! not have.
//!
//! # Clients                                      [`client::ClientState`]
//!
//! # Left out
//! See “Differences” in `card.md`.

pub(crate) mod client;
mod durable;
mod lab;
mod map_change;
mod measure;
pub(crate) mod metadata_service;
mod names;
mod notes;
mod plan;
mod scan;
pub(crate) mod server;
pub(crate) mod shard_map;
mod tokens;
mod view;
mod whiteboard;

// The first release had these modules, so their paths still work. Their contents are internal.
pub(crate) mod fact;
pub(crate) mod invariants;
pub(crate) mod message;
pub(crate) mod monitor;
pub(crate) mod settings;

use client::ClientState;
use durable::{DiskRecord, DurableShards, ShardStatus, StoredShard};
use fact::Fact;
use invariants::Invariant;
use message::Message;
use metadata_service::MetadataService;
use server::Server;
use settings::Settings;
use shard_map::{Shard, ShardId, ShardMap};
use sim::prelude::*;
use std::cmp::Reverse;

/// The sharding lab.
#[derive(Clone, Debug)]
pub struct ShardingLab;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(stop_on_disk_failure)]
pub enum Actor {
    Keeper(Box<MetadataService>),
    Server(Box<Server>),
    Client(Box<Client<ClientState>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// The metadata service starts planned shard moves, and resends the commands for moves and splits that servers have not
    /// confirmed.
    Resend,
    /// A load reporting interval ends: a server sends its request counts, and the metadata service sums the counts and looks for
    /// a hot shard.
    Window,
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    nodes = 1 + settings.servers,
    spares = settings.spares,
    figures = crate::placement::figures,
    roles = ["metadata", "hottest"],
    no_load_settings = ["load=off"],
    parse_verb = lab::validate_command_arguments
)]
impl Protocol for ShardingLab {
    type Durable = DurableShards;
    type Write = DiskRecord;

    fn fixed_by_start(old: &Settings, new: &Settings) -> Option<&'static str> {
        (old.is_range_partitioned() != new.is_range_partitioned())
            .then_some("whether shards are key ranges or hashes")
    }

    fn unavailable_part(
        cluster: &sim::protocol::Cluster<'_, Self>,
        stopped: &[ActorId],
    ) -> Option<sim::view::UnavailablePart> {
        view::unavailable_shards(cluster, stopped)
    }

    fn start(durable: &DurableShards, _: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        let me = context.me();
        if me.is_client() {
            Actor::Client(Box::new(Client::start(ClientState::new(context.settings()), context)))
        } else if me == Settings::METADATA_SERVICE {
            Actor::Keeper(Box::new(MetadataService::start(durable, context)))
        } else {
            Actor::Server(Box::new(Server::start(durable, context)))
        }
    }

    /// Resolves the role `map` to the metadata service, and `hottest` to the busiest server.
    fn who(role: &str, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        if role == "metadata" {
            return Some(Settings::METADATA_SERVICE);
        }
        let servers = cluster.running(Actor::server);
        servers.max_by_key(|(id, server)| (server.requests_per_second(), Reverse(*id))).map(|(id, _)| id)
    }

    /// Routes join, leave, split and token commands to the metadata service, whichever node they name.
    fn addressee(verb: &str, actor: ActorId, _: &Cluster<'_, Self>) -> Option<ActorId> {
        Some(if matches!(verb, "join" | "leave" | "split" | "token") {
            Settings::METADATA_SERVICE
        } else {
            actor
        })
    }

    fn switches_on(verb: &str) -> bool {
        verb == "join"
    }

    /// Three columns: clients, the metadata service and the servers.
    fn arrangement(settings: &Settings) -> ClusterLayout {
        let clients = (1..=settings.clients).map(ActorId::client).collect();
        let servers = settings.server_ids().collect();
        ClusterLayout::Columns(vec![clients, vec![Settings::METADATA_SERVICE], servers])
    }
}
