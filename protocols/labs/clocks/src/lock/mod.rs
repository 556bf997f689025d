//! A distributed lock with leases, and the shopping list that it protects.
//!
//! Only the lock holder may change the list. Because a client may crash while holding the lock, the lock is a
//! lease that expires after a few seconds. But a client may also pause for longer than that, and then resume
//! as if it still held the lock. It cannot detect this, and the lock service cannot warn it in time.
//!
//! # The lock ([`service`], [`redlock`])
//!
//! The lock is granted either by a single service that issues fencing tokens (Burrows, “The Chubby lock
//! service”, OSDI 2006, section 2.4), or by five independent nodes, three of which must agree in time
//! (Redlock: Redis documentation, “Distributed locks with Redis”). The client measures its lease from when it
//! sent the request ([`client`]).
//!
//! # The store ([`store`])
//!
//! The store holds the data, so it is where a stale holder can be stopped. It checks fencing tokens on reads
//! as well as writes, because a read-modify-write could otherwise write back a stale read. Alternatively, it
//! checks nothing and relies on timing, which is all that Redlock can offer (Kleppmann, “How to do
//! distributed locking”, 2016; Sanfilippo, “Is Redlock safe?”, 2016).
//!
//! # Signed tokens ([`token`])
//!
//! A plain fencing token stops a stale client but not a malicious one, which can claim any number. A signed
//! token contains the number and its holder's permissions, and the store can verify it without contacting
//! another node (Birgisson et al., “Macaroons”, NDSS 2014, section IV).
//!
//! `card.md` states the rules, and lists how the lab differs from real systems.

pub(crate) mod client;
mod fact;
mod figures;
pub(crate) mod invariants;
mod lab;
mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
mod notes;
pub(crate) mod redlock;
mod scan;
pub(crate) mod service;
pub(crate) mod settings;
pub(crate) mod shopping_list;
pub(crate) mod store;
pub(crate) mod token;
mod view;
mod whiteboard;

use client::LockClient;
pub use fact::Fact;
use invariants::Invariant;
use message::{LockCredential, Message, RejectionReason, StoreRequest};
use redlock::RedlockNode;
use service::LockService;
use settings::{LockAlgorithm, Settings, StoreTokenCheck};
use shopping_list::{SHOPPING_LIST_DAYS, ShoppingList};
use sim::prelude::*;
use store::{DiskRecord, Durable, Store};
use token::Caveat;

/// The distributed lock protocol, applied to a shared shopping list.
#[derive(Clone, Debug)]
pub struct DistributedLock;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(stop_on_disk_failure, work)]
pub enum Actor {
    Store(Box<Store>),
    Service(Box<LockService>),
    Voter(RedlockNode),
    Client(Box<Client<LockClient>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// The lease expires at the lock service.
    #[shown]
    Expire,
    /// A client has finished editing and can write. This timer is due before `ClientLeaseExpiry`, because the client checks that
    /// its lease outlasts the edit. It therefore fires first even if a pause makes both overdue.
    Edit,
    /// The lease expires on the client's clock.
    #[shown]
    Lease,
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    nodes = 1 + settings.lock_nodes().count() as u16,
    lies = [lab::FORGED_TOKEN_ATTACK_ID],
    roles = ["holder"],
    parse_verb = LockClient::read
)]
impl Protocol for DistributedLock {
    type Durable = Durable;
    type Write = DiskRecord;

    fn start(durable: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        let me = context.me();
        if me.is_client() {
            Actor::Client(Box::new(Client::start(LockClient::default(), context)))
        } else if me == Settings::STORE_NODE {
            Actor::Store(Box::new(Store::start(durable)))
        } else if context.settings().lock == LockAlgorithm::Redlock {
            Actor::Voter(RedlockNode::start(recovery, context))
        } else {
            Actor::Service(Box::new(LockService::start(durable, context)))
        }
    }

    fn handle(actor: &mut Actor, event: Event, context: &mut Context<'_>) {
        use Timer::{Edit, Lease};
        match (actor, event) {
            (Actor::Client(it), Event::Timer(Edit)) => client::on_edit_finished(it, context),
            (Actor::Client(it), Event::Timer(Lease)) => client::on_lease_expired(it, context),
            (actor, event) => actor.handle(event, context),
        }
    }

    /// Resolves `@holder` to the most recent grantee among the clients that believe they hold the lock.
    fn who(_: &str, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        let holders = cluster.running(Actor::client).filter_map(|(id, client)| {
            let lease = client.memory.lease.as_ref()?;
            Some((lease.pass.fencing_token(), lease.until, id))
        });
        holders.max().map(|(.., id)| id)
    }

    /// Forges a request's token, claiming a number that has not been issued and dropping all caveats.
    fn bend(message: &Message, _: &str, _: ActorId, _: u64) -> Option<Message> {
        let Message::Request { number, pass, ask } = message else { return None };
        let lock = pass.fencing_token() + 1_000;
        let pass = match pass {
            LockCredential::Number(_) => LockCredential::Number(lock),
            LockCredential::Token(token) => LockCredential::Token(token.forged_with_id(lock).into()),
        };
        Some(Message::Request { number: *number, pass, ask: ask.clone() })
    }

    /// Places the clients between the lock nodes and the store, so that no messages cross.
    fn arrangement(settings: &Settings) -> ClusterLayout {
        let clients = client_ids(settings.clients);
        ClusterLayout::Columns(vec![settings.lock_nodes().collect(), clients, vec![Settings::STORE_NODE]])
    }
}
