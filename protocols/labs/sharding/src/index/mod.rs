//! Two metadata service outages: an index that was restarted all at once (S3, 28 February 2017), and one that a thundering herd
//! overloaded (DynamoDB, 20 September 2015).
//!
//! A storage server may serve clients only while it has current membership data, which it looks up at an index server. Normally
//! that costs one lookup every few seconds. After a disruption, all storage servers lose their leases and send lookups together.
//! The queueing delay at the index then exceeds the lookup timeout, so every response arrives after its sender has already
//! retried. The overload sustains itself even when its cause is gone.
//!
//! # The index                                    [`server::IndexServer`]
//! An index server must load its index before it can respond. S3's index had not been fully restarted for years, and had grown so
//! large that loading took hours.
//!
//! # Storage servers                              [`storage::StorageServer`]
//! Storage servers retry lookups with backoff. In DynamoDB's outage, the responses had grown since the timeouts were chosen (the
//! setting `lookup_time`), and the metadata service lacked the capacity for all servers at once, so a brief network disruption was
//! enough. The outage ended when AWS paused the lookups and added capacity (here `load_shedding=on`, a longer `backoff` or a smaller
//! `cost`, during a run). AWS's account does not say whether its storage servers backed off; retrying without backoff is this
//! lab's own pothole.
//!
//! In S3 the index is on the path of every request (`on_path=on`), so an index outage is felt at once. DynamoDB's storage servers
//! look up their membership periodically, and keep serving while their lease is valid.
//!
//! # The operator console                         [`console::OperatorConsole`]
//! The console performs rolling restarts of the index servers. The command that began S3's outage removed more servers than
//! intended, so the whole index had to be restarted while every request waited for it.
//!
//! # Left out
//! See “Differences” in `card.md`.

mod client;
pub(crate) mod console;
mod lab;
mod measure;
mod names;
mod notes;
pub(crate) mod server;
pub(crate) mod storage;
mod view;
mod whiteboard;

// The first release had these modules, so their paths still work. Their contents are internal.
pub mod fact;
pub(crate) mod invariants;
pub(crate) mod message;
pub(crate) mod monitor;
pub(crate) mod settings;

use client::StatelessClient;
use console::OperatorConsole;
use fact::Fact;
use invariants::Invariant;
use message::{DurableRestartState, Message, RestartCommand};
use server::IndexServer;
use settings::Settings;
use sim::prelude::*;
use storage::StorageServer;

/// The lab that simulates outages of a metadata service, modelled on those of Amazon S3 in 2017 and DynamoDB in 2015.
#[derive(Clone, Debug)]
pub struct MetadataOutageLab;

#[derive(Clone, Debug, Serialize, sim::Actor)]
pub enum Actor {
    Console(Box<OperatorConsole>),
    Index(Box<IndexServer>),
    Storage(Box<StorageServer>),
    Client(Box<Client<StatelessClient>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// A periodic tick, on which an index server sends its status report and the console resends any unfinished restart command.
    Status,
    /// An index server finishes loading its index.
    #[shown]
    Load,
    /// An index server finishes processing a lookup.
    LookupDone,
    /// A storage server sends a lookup to renew its lease.
    Renew,
    /// A storage server's lookup times out.
    LookupTimeout,
    /// A storage server's lease expires.
    #[shown]
    Expire,
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    without(figures),
    nodes = 1 + settings.index_servers + settings.storage_servers,
    no_load_settings = ["requests=off"],
    scan = monitor::find_violations
)]
impl Protocol for MetadataOutageLab {
    type Durable = DurableRestartState;
    type Write = RestartCommand;

    fn sync_latency(_: &Settings) -> (Span, Span) {
        (Span::millis(2), Span::millis(8))
    }

    fn apply_write(durable: &mut DurableRestartState, write: &RestartCommand) {
        durable.last_command = Some(*write);
    }

    fn start(durable: &DurableRestartState, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        let me = context.me();
        if me.is_client() {
            Actor::Client(Box::new(Client::start(StatelessClient, context)))
        } else if me == Settings::CONSOLE_NODE {
            Actor::Console(Box::new(OperatorConsole::start(durable, context)))
        } else if context.settings().is_index_server(me) {
            Actor::Index(Box::new(IndexServer::start(durable, recovery.starts, context)))
        } else {
            Actor::Storage(Box::new(StorageServer::start(recovery.starts, context)))
        }
    }

    fn handle(actor: &mut Actor, event: Event, context: &mut Context<'_>) {
        let Event::DiskFailed { .. } = event else { return actor.handle(event, context) };
        context.assert_or_abort(false, || {
            "the disk failed, so the last restart command may not be durable".to_owned()
        });
    }

    /// Routes a planned restart to the console, whichever server it names.
    fn addressee(verb: &str, actor: ActorId, _: &Cluster<'_, Self>) -> Option<ActorId> {
        Some(if verb == "planned-restart" { Settings::CONSOLE_NODE } else { actor })
    }

    fn by_hand(operation: &OperationRecord) -> Option<String> {
        Some(format!("get {}", operation.client))
    }

    fn check_verb(verb: &str, arguments: &[Arc<str>]) -> Result<(), String> {
        match verb {
            "planned-restart" if arguments.is_empty() => Ok(()),
            "planned-restart" => Err("use “planned-restart n2”".to_owned()),
            _ => StatelessClient::read(verb, arguments),
        }
    }

    /// One column per tier, in request order: clients, storage servers, index servers, console.
    fn arrangement(settings: &Settings) -> ClusterLayout {
        let clients = client_ids(settings.clients);
        let storage = settings.storage_server_ids().collect();
        let index = settings.index_server_ids().collect();
        ClusterLayout::Columns(vec![clients, storage, index, vec![Settings::CONSOLE_NODE]])
    }
}
