//! A replicated message board on which every post is timestamped by five clocks at once.
//!
//! Ordering events is easy when one clock timestamps them all. In a distributed system, each node has its own
//! imperfect clock and learns about the others only through messages with unknown delays. Each of the five
//! clocks handles this differently and has its own limits, so the lab shows them side by side.
//!
//! # Wall clocks ([`crate::sync`]; Mills, RFC 5905)
//!
//! Each server periodically polls the time server ([`time_server`]), measures the offset and delay, and slews or
//! steps its clock. In this lab a clock never goes backwards, whereas NTP steps back a clock that is far
//! ahead.
//!
//! # Logical clocks ([`crate::logical`]; Lamport 1978, Fidge 1988, Mattern 1989, Kulkarni et al. 2014)
//!
//! Logical timestamps travel with posts, and clients pass them on ([`post::MaxSeenTimestamps`]), so whatever a client has
//! seen happens before its next post at any server. By default the board is sorted by hybrid timestamp
//! ([`settings::PostSortOrder`]). A timestamp that is too far ahead is rejected, along with the post that carries it
//! (Kulkarni et al., section 4.1; CockroachDB's maximum offset).
//!
//! Lamport's happens-before relation includes every message. Here it includes only messages that reveal a
//! post. Others, such as time requests and gossip requests, carry no timestamps.
//!
//! # TrueTime and commit wait ([`crate::truetime`]; Corbett et al. 2012, sections 3 and 4.1.2)
//!
//! A post's commit timestamp is the upper end of its uncertainty interval. The post is acknowledged and
//! published once that time has certainly passed. Any post timestamped after the acknowledgement therefore
//! gets a later timestamp, even if no message connects the two.
//!
//! # The lease ([`lease`]; Gray and Cheriton 1989)
//!
//! The time server grants the lease. The holder measures it on its monotonic clock, starting from its
//! request, and shortens it to allow for drift.
//!
//! # Durable state ([`durable`])
//!
//! A server syncs its own posts and their timestamps before it reveals them. After a crash, its logical
//! clocks resume from the last post, and no commit timestamp is reused. Other servers' posts are fetched
//! again.
//!
//! `card.md` states the rules, and lists how the lab differs from real systems.

mod client;
pub(crate) mod durable;
mod fact;
#[cfg(test)]
mod faulty_clock_tests;
mod figures;
pub mod invariants;
mod lab;
pub(crate) mod lease;
mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
mod notes;
pub(crate) mod post;
mod scan;
pub(crate) mod server;
pub(crate) mod settings;
pub(crate) mod time_server;
mod view;
mod whiteboard;

use client::BoardClient;
use durable::{DurableState, LogEntry};
pub use fact::Fact;
use invariants::Invariant;
use message::Message;
use post::{MaxSeenTimestamps, Post, PostId, Timestamps};
use server::Server;
use settings::Settings;
use sim::environment::clock::InherentClockError;
use sim::prelude::*;
use time_server::TimeServer;

/// The message board protocol, which timestamps each post with five clocks: wall, Lamport, vector, hybrid logical and TrueTime.
#[derive(Clone, Debug)]
pub struct MessageBoard;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(work, stop_on_disk_failure)]
pub enum Actor {
    /// The time server.
    Master(TimeServer),
    /// A server that holds a replica of the board.
    Server(Box<Server>),
    Client(Box<Client<BoardClient>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// It is time for a server to ask the time server for the current time.
    Poll,
    /// A post's commit wait has ended.
    #[shown]
    CommitWait,
    /// Asks another server for missing posts.
    Gossip,
    /// Requests or renews the lease.
    Renew,
    /// The lease expires.
    #[shown]
    LeaseExpiry,
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(standard_layout, relations = lab::relations, nodes = 1 + settings.servers, roles = ["leaseholder"], parse_verb = BoardClient::read)]
impl Protocol for MessageBoard {
    type Durable = DurableState;
    type Write = LogEntry;

    fn crystal(settings: &Settings, actor: ActorId, draw: &mut KeyedRng) -> InherentClockError {
        settings.random_clock_error(actor, draw)
    }

    fn start(log: &DurableState, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        let me = context.me();
        if me.is_client() {
            Actor::Client(Box::new(Client::start(BoardClient::default(), context)))
        } else if me == Settings::TIME_SERVER {
            Actor::Master(TimeServer::start(log, recovery, context))
        } else {
            Actor::Server(Box::new(Server::start(log, recovery, context)))
        }
    }

    fn who(role: &str, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        let servers = cluster.running(Actor::server);
        let holders = servers.filter_map(|(id, server)| Some((server.lease_state().held_lease()?.epoch, id)));
        holders.max().map(|(_, id)| id).filter(|_| role == "leaseholder")
    }
}
