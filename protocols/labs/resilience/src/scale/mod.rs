//! Scaling one shop under two architectures: a monolith whose log is replicated on several servers, and five microservices.
//!
//! Adding servers is easy, but they must agree. The leader exchanges messages with every follower for each write, so write
//! throughput falls as the cluster grows. Reads need no agreement and do scale, because any server can answer them. Splitting the
//! program into services is also easy, but every service boundary adds latency and another way to fail.
//!
//! # An order
//! An order is priced, reserved, charged and recorded ([`order::ORDER_STEPS`]). [`shop_state`] implements these steps for both
//! architectures.
//!
//! # The monolith (Ongaro 2014, sections 10.2.1 and 10.2.2)
//! [`server`]: the leader writes to its disk in parallel with the followers. Orders that arrive meanwhile are batched into the
//! next message and the next fsync ([`journal`]). Messages are pipelined, and after a timeout the leader resends from the
//! follower's last confirmed index. Any server can serve reads (Hunt et al. 2010, section 4.4): a client sends the highest index
//! that it has seen, and a server that lags behind it delays the read.
//!
//! # Microservices
//! The [`front_end`] calls the [`service`]s in series under one deadline. An order that misses the deadline is rolled back with
//! compensating steps (the saga lab covers those in depth).
//!
//! # The universal scalability law (Gunther 2007)
//! N machines achieve N/(1 + α(N−1) + βN(N−1)) times the throughput of one, where α is contention and β is the cost of coherency.
//! The figures fit this law to a published benchmark, and compare this shop's throughput with ZooKeeper's.
//!
//! # Left out
//! See “Differences” in `card.md`. Elections are covered by the Raft lab.

mod client;
mod fact;
mod figures;
pub(crate) mod front_end;
pub mod invariants;
pub(crate) mod journal;
mod lab;
pub(crate) mod log;
mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
mod notes;
pub(crate) mod order;
mod scan;
pub(crate) mod server;
pub(crate) mod service;
pub(crate) mod settings;
pub(crate) mod shop_state;
pub(crate) mod utilisation;
mod view;
mod whiteboard;

use client::ClientState;
pub use fact::Fact;
use fact::NodeRole;
use front_end::FrontEnd;
use invariants::Invariant;
use journal::GroupCommitJournal;
use log::{DiskWrite, DurableState, ServerSet};
use message::{ClientResponse, Message};
use order::{ORDER_STEPS, Order, OrderId, OrderStep};
use server::Server;
use service::Microservice;
use settings::{Architecture, ReadPolicy, Settings};
use shop_state::ShopState;
use sim::prelude::*;
use sim::protocol::ActorCounts;
use utilisation::UtilisationMeter;

/// The scaling and microservices lab.
#[derive(Clone, Debug)]
pub struct ScalingLab;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(stop_on_disk_failure)]
pub enum Actor {
    /// A replica of the monolith.
    Server(Box<Server>),
    /// The microservices' front end.
    Front(Box<FrontEnd>),
    Service(Box<Microservice>),
    Client(Box<Client<ClientState>>),
}

impl Actor {
    pub fn utilisation_meter(&self) -> Option<&UtilisationMeter> {
        match self {
            Actor::Server(server) => Some(server.utilisation_meter()),
            Actor::Front(front) => Some(front.utilisation_meter()),
            Actor::Service(service) => Some(service.utilisation_meter()),
            Actor::Client(_) => None,
        }
    }

    pub fn shop_state(&self) -> Option<&ShopState> {
        self.server().map(Server::shop_state).or(self.service().map(Microservice::shop_state))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// A zero-delay timer with which a server batches its log work. When it fires, the server starts an fsync, replicates new
    /// entries if it is the leader, and applies committed entries.
    Batch,
    Heartbeat,
    /// The utilisation meter starts a new one-second window.
    Metrics,
    /// A per-peer timer, whose meaning depends on the node that sets it. At the leader, it resends entries to the follower with
    /// this number. At the front end, it retries the service call for the client with this number. At a service, it simulates the
    /// external supplier's response to that client's order.
    Retransmit(u16),
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(standard_layout, relations = lab::relations, roles = ["leader"], mesh = settings.architecture == Architecture::Monolith)]
impl Protocol for ScalingLab {
    type Durable = DurableState;
    type Write = DiskWrite;

    fn population(settings: &Settings) -> ActorCounts {
        let (nodes, spares) = settings.node_and_spare_counts();
        ActorCounts { nodes, spares, clients: settings.clients }
    }

    fn start(disk: &DurableState, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        use Architecture::{Microservices, Monolith};
        let me = context.me();
        if me.is_client() {
            return Actor::Client(Box::new(Client::start(ClientState::new(context), context)));
        }
        // A node added during the run always joins the monolith, even if the architecture setting has changed since the start.
        let is_added = recovery.starts == 0 && context.monotonic_time() > Time::ZERO;
        let shape = disk.shape.unwrap_or(if is_added { Monolith } else { context.settings().architecture });
        let step = ORDER_STEPS.into_iter().find(|step| Settings::service_node(*step) == me);
        if disk.shape.is_none() {
            context.write(DiskWrite::Is(shape));
            if shape == Microservices && step == Some(OrderStep::LookUpPrice) {
                // The pricing service never writes again, so no later fsync would make this write durable.
                context.sync();
            }
        }
        match (shape, step) {
            (Monolith, _) => Actor::Server(Box::new(Server::start(disk, recovery, context))),
            (Microservices, Some(step)) => {
                Actor::Service(Box::new(Microservice::start(step, disk, recovery, context)))
            }
            (Microservices, None) => Actor::Front(Box::new(FrontEnd::start(disk, recovery, context))),
        }
    }

    fn who(role: &str, _: &Cluster<'_, Self>) -> Option<ActorId> {
        (role == "leader").then_some(Settings::ORDER_ENTRY_NODE)
    }

    fn addressee(verb: &str, actor: ActorId, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        let leader = Settings::ORDER_ENTRY_NODE;
        if verb == "add" { cluster.actor_state(leader)?.server().map(|_| leader) } else { Some(actor) }
    }

    fn switches_on(verb: &str) -> bool {
        verb == "add"
    }

    fn check_verb(verb: &str, args: &[Arc<str>]) -> Result<(), String> {
        match verb {
            "add" if args.is_empty() => Ok(()),
            "add" => Err("add takes only a spare server, as in “add n4”".to_owned()),
            _ => ClientState::read(verb, args).map(|_| ()),
        }
    }
}
