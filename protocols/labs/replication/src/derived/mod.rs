//! Derived data: a primary store, and a cache, a search index and an AI assistant that are built from it. Section numbers (§)
//! refer to Nishtala et al., “Scaling Memcache at Facebook”, NSDI 2013.
//!
//! A derived copy holds data that was once correct and may now be stale. It converges only if every change reaches it together
//! with its version, and it can bound its staleness only by polling the store.
//!
//! # Primary store ([`store`])
//!
//! A document, its version and its change log entry are updated in one atomic write. The log retains the latest change to each
//! document, including deletions, like a compacted Kafka topic. An empty copy can therefore bootstrap by reading the same log
//! from the start.
//!
//! # Following the change log ([`follower`])
//!
//! Each copy polls for the changes after the last one it has, so the next poll makes up for a lost response. A poll carries its
//! send time on the copy's own clock, and the response proves that the copy was up to date at that time. If that time is too long
//! ago, the copy rejects reads and the client falls back to the store.
//!
//! # Cache ([`cache`]; § 3.2.1)
//!
//! A change invalidates the cached document. The next client to miss gets a lease and fetches the document from the store while
//! other clients wait. A further change revokes the lease, so a stale fill is rejected. The next lease is available immediately;
//! Facebook's cache issues one per key every 10 s.
//!
//! # Search index ([`index`]) and assistant ([`assistant`])
//!
//! Both apply a change only if its version is higher than the stored one, and both keep tombstones. The assistant finds documents
//! by their embedding vectors. To upgrade the embedding model, it builds a second vector index and then switches queries and
//! vectors together. It reuses a cached answer only for the same tenant, model and document version.
//!
//! # Clients (`client`)
//!
//! Each client belongs to a tenant (`customer` in the code) and sees only that tenant's documents. If a copy returns an older
//! version than the client has seen, the client reads from the store. This provides read-your-writes and monotonic reads.
//!
//! # Omissions
//!
//! See “Differences” in `card.md`.

pub(crate) mod assistant;
pub(crate) mod cache;
mod client;
pub(crate) mod document;
pub(crate) mod fact;
mod figures;
pub(crate) mod follower;
pub(crate) mod index;
pub(crate) mod invariants;
mod lab;
mod measure;
pub(crate) mod message;
mod monitor;
mod names;
mod scan;
pub(crate) mod settings;
pub(crate) mod store;
mod view;
mod whiteboard;

use assistant::RetrievalAugmentedAssistant;
use cache::Cache;
use client::{ClientState, retry_cache_lookup};
use document::{DocumentId, VersionedRow};
pub use fact::Fact;
use fact::ServiceKind;
use index::SearchIndex;
use invariants::Invariant;
use message::Message;
use settings::{FreshnessPolicy, Settings, node_id_of};
use sim::prelude::*;
use store::{DiskRecord, DurableState, PrimaryStore};

/// The derived-data protocol: a primary store and the copies built from its change log.
#[derive(Clone, Debug)]
pub struct DerivedDataLab;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(work, stop_on_disk_failure)]
pub enum Actor {
    Store(Box<PrimaryStore>),
    Cache(Box<Cache>),
    Index(Box<SearchIndex>),
    Assistant(Box<RetrievalAugmentedAssistant>),
    Client(Box<Client<ClientState>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// A derived copy polls the store for changes.
    Poll,
    /// During an upgrade of its embedding model (the text-to-vector function), the AI assistant computes the new search
    /// vector of one more document.
    Embed,
    /// A client that was told to wait retries its cache lookup.
    CacheRetry,
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    nodes = ServiceKind::ALL.len() as u16,
    roles = ["store", "cache", "index", "assistant"],
    setting_warnings = lab::setting_warnings
)]
impl Protocol for DerivedDataLab {
    type Durable = DurableState;
    type Write = DiskRecord;

    fn start(stored: &DurableState, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        match ServiceKind::of_node(context.me()) {
            None => Actor::Client(Box::new(Client::start(ClientState::default(), context))),
            Some(ServiceKind::PrimaryStore) => Actor::Store(Box::new(PrimaryStore::start(stored, context))),
            Some(ServiceKind::Cache) => Actor::Cache(Box::new(Cache::start(recovery, context))),
            Some(kind @ ServiceKind::SearchIndex) => {
                Actor::Index(Box::new(SearchIndex::start(kind, context)))
            }
            Some(ServiceKind::AiAssistant) => {
                Actor::Assistant(Box::new(RetrievalAugmentedAssistant::start(stored, context)))
            }
        }
    }

    fn handle(actor: &mut Actor, event: Event, context: &mut Context<'_>) {
        match (actor, event) {
            (Actor::Client(it), Event::Timer(Timer::CacheRetry)) => retry_cache_lookup(it, context),
            (actor, event) => actor.handle(event, context),
        }
    }

    fn who(role: &str, _: &Cluster<'_, Self>) -> Option<ActorId> {
        ServiceKind::ALL.iter().find(|kind| kind.role_name() == role).map(|kind| node_id_of(*kind))
    }

    fn addressee(verb: &str, actor: ActorId, _: &Cluster<'_, Self>) -> Option<ActorId> {
        let is_upgrade = verb == lab::UPGRADE_EMBEDDING_MODEL_COMMAND;
        Some(if is_upgrade { node_id_of(ServiceKind::AiAssistant) } else { actor })
    }

    fn check_verb(verb: &str, arguments: &[Arc<str>]) -> Result<(), String> {
        match verb {
            lab::UPGRADE_EMBEDDING_MODEL_COMMAND if arguments.is_empty() => Ok(()),
            lab::UPGRADE_EMBEDDING_MODEL_COMMAND => {
                Err("expected nothing after the node's name, as in “upgrade n4”".to_owned())
            }
            _ => ClientState::read(verb, arguments).map(|_| ()),
        }
    }
}
