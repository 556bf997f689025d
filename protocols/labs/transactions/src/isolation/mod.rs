//! Isolation levels in one database, as PostgreSQL implements them (its manual, chapter 13; Ports and Grittner 2012).
//!
//! The `sql` crate has the engine, the checker and the search through every interleaving. This lab puts a network and a disk around
//! that engine. The [`server`] logs each statement before it responds. Each [`connection`] sends its part of the learner's script, or
//! what the learner types, and c1 is the script's T1.
//!
//! `card.md` states the rules, and lists how the lab differs from PostgreSQL.

pub(crate) mod connection;
mod fact;
mod invariants;
mod lab;
mod measure;
mod message;
mod monitor;
mod names;
mod notes;
mod scan;
mod script;
pub(crate) mod server;
mod settings;
mod store;
mod view;
mod whiteboard;
mod wording;

use connection::Connection;
pub use fact::Fact;
use invariants::Invariant;
use message::Message;
use server::Server;
use settings::Settings;
use sim::lab::code::ProgramError;
use sim::prelude::*;
use sql::observation::ConnectionId;
use store::Store;

/// The only node.
const DATABASE: ActorId = ActorId::node(1);

/// One database, and a few connections that send it SQL.
#[derive(Clone, Debug)]
pub struct Isolation;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(stop_on_disk_failure)]
pub enum Actor {
    Server(Box<Server>),
    Connection(Box<Connection>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// The script's next line is due, whichever connection it belongs to.
    #[load]
    Turn,
    Keepalive,
    GiveUp,
    /// The server has not heard from this connection for too long.
    Silence(u8),
}

fn connection_of(client: ActorId) -> ConnectionId {
    client.number() as ConnectionId
}

fn client_of(connection: ConnectionId) -> ActorId {
    ActorId::client(connection.into())
}

#[sim::protocol(
    standard_layout,
    without(figures, plots, strips, by_hand),
    by_hand = lab::to_user_command,
    relations = lab::relations,
    nodes = 1,
    clients = settings.connection_count().into(),
    parse_verb = connection::Order::parse
)]
impl Protocol for Isolation {
    type Durable = Store;
    type Write = store::Write;

    const RUNS_SQL: bool = true;

    fn start(disk: &Store, _: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            Actor::Connection(Box::new(Connection::start(context)))
        } else {
            Actor::Server(Box::new(Server::start(disk, context)))
        }
    }

    /// This parses no SQL, so the web app can ask before it has downloaded the engine.
    fn code(parameters: &Parameters) -> Option<&'static str> {
        Some(Settings::read(parameters).script.text())
    }

    fn read_code(text: &str) -> Result<(), ProgramError> {
        script::check(text)
    }

    fn unsupported_request(settings: &Settings, verb: &str, words: &[Arc<str>]) -> Option<String> {
        lab::weakens_isolation(settings, verb, words)
    }

    fn fault_scripts(settings: &Settings) -> Vec<Vec<sim::TimedCommand>> {
        Vec::from_iter(lab::first_broken_interleaving(settings))
    }
}
