//! Chain replication (van Renesse and Schneider, OSDI 2004, cited as §), reads from any replica (Terrace and Freedman, USENIX ATC
//! 2009, “CRAQ”), and primary-backup replication, both as published and as commonly deployed.
//!
//! If every replica has a write before it is acknowledged, any replica can serve reads and any can fail without losing data. The
//! hard part is membership. The papers assume fail-stop servers whose failures are detected, whereas here a suspected server may
//! merely be slow or partitioned. Every message between servers therefore carries a configuration number, and a server that the
//! manager may have removed serves no reads.
//!
//! # Writes (§3; [`server`], [`write_log`])
//!
//! The head assigns each write a log position and forwards it. The tail replies to the client, because every replica has what the
//! tail has. Its acknowledgement travels back up the chain and tells each replica the commit position. A primary instead sends
//! writes to all its standbys and replies itself (§4), after waiting for all, one or none of them.
//!
//! # Reads (CRAQ, section 2.3; [`reads`])
//!
//! A replica whose newest version of the key is committed returns it. Otherwise it sends a version query to the tail or primary,
//! and returns the newest committed version.
//!
//! # Membership (§3.1; [`manager`], [`config`])
//!
//! The manager removes servers whose heartbeats stop, and adds returning servers at the end. New neighbours compare their logs,
//! and the predecessor resends the unacknowledged writes (the paper's *Sent* list). Read leases, which the manager waits out,
//! stop a server that was removed without noticing from serving reads.
//!
//! # Durable state ([`durable`])
//!
//! The log and the configuration are synced to disk before any message reveals them. A server that restarts before the manager
//! removes it therefore resumes where it stopped.
//!
//! # Common deployments
//!
//! A primary that waits for one standby or none gives weaker guarantees: `lost_writes` counts the acknowledged writes that the next
//! primary lacks. Redis controls this with `WAIT`, and PostgreSQL with `synchronous_commit`. Reads from the primary see a write
//! once enough standbys have it, as in PostgreSQL. Redis shows it before `WAIT` returns, and the replicas of both systems show
//! whatever they have, which is the pothole `read_uncommitted`. Like Redis Sentinel, the manager chooses a new primary from the
//! servers' latest reports instead of querying them as in §4, so even the most up-to-date candidate may lack a write that a
//! standby acknowledged.
//!
//! With `sync_standbys=one` a primary that has no standby blocks writes, as PostgreSQL does; with `sync_standbys=semi-sync` it falls back to
//! asynchronous replication, as MySQL does. The command `promote n3` is a manual failover, like Redis's `SENTINEL FAILOVER`: it
//! does not wait for the standby to catch up.
//!
//! # Differences from the real system
//!
//! The rule card, `card.md`, lists them.

pub(crate) mod client;
pub(crate) mod config;
pub(crate) mod durable;
pub(crate) mod fact;
mod figures;
pub(crate) mod invariants;
mod lab;
pub(crate) mod lost_writes;
pub(crate) mod manager;
pub(crate) mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
pub(crate) mod reads;
mod scan;
pub(crate) mod server;
pub(crate) mod settings;
mod view;
mod whiteboard;
pub(crate) mod write_log;

use client::ClientState;
use config::{ChainConfig, ReplicaRole};
use durable::{DiskRecord, Durable};
pub use fact::Fact;
use invariants::Invariant;
use manager::ConfigManager;
use message::{ClientResponse, Message};
use server::Server;
use settings::{Settings, StandbyAckPolicy, Topology};
use sim::figure::PlottedQuantity;
use sim::prelude::*;
use write_log::{LogEntry, WriteId, WriteLog};

/// The chain and primary-backup protocol: a key-value store whose replicas apply writes in one order.
#[derive(Clone, Debug)]
pub struct ChainLab;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(stop_on_disk_failure, work)]
pub enum Actor {
    Server(Box<Server>),
    Manager(Box<ConfigManager>),
    Client(Box<Client<ClientState>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// The heartbeat tick. Servers send heartbeats and retransmit, and the manager checks for failed servers.
    Heartbeat,
    Think,
    Retry,
    GiveUp,
}

// The nodes are the servers plus the manager.
#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    nodes = settings.nodes + 1,
    roles = ["head", "tail", "primary"],
    setting_warnings = lab::setting_warnings
)]
impl Protocol for ChainLab {
    type Durable = Durable;
    type Write = DiskRecord;

    fn start(durable: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            Actor::Client(Box::new(Client::start(ClientState::default(), context)))
        } else if context.me() == context.settings().manager_id() {
            Actor::Manager(Box::new(ConfigManager::start(durable, context)))
        } else {
            Actor::Server(Box::new(Server::start(durable, recovery, context)))
        }
    }

    /// Returns the tail, head or primary of the newest configuration that any server has adopted.
    fn who(role: &str, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        let configs = cluster.running(Actor::server).map(|(_, server)| server.config());
        let config = configs.max_by_key(|config| config.number)?;
        if role == "tail" { config.members.last().copied() } else { config.head_or_primary() }
    }

    fn other_plot_sources(quantity: PlottedQuantity) -> &'static [(&'static str, u8)] {
        if quantity == measure::LOG_LENGTH { &[("role-assigned", 2), ("copied", 1)] } else { &[] }
    }

    fn check_verb(verb: &str, arguments: &[Arc<str>]) -> Result<(), String> {
        match verb {
            lab::PROMOTE_COMMAND if arguments.is_empty() => Ok(()),
            lab::PROMOTE_COMMAND => {
                Err("expected nothing after the standby's name, as in “promote n3”".into())
            }
            _ => ClientState::read(verb, arguments).map(|_| ()),
        }
    }

    fn addressee(verb: &str, actor: ActorId, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        Some(if verb == lab::PROMOTE_COMMAND { cluster.settings.manager_id() } else { actor })
    }
}
