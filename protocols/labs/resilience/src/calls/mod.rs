//! Retries and overload in a tiered shop: devices call a front end, the front end calls one of several services, and a service
//! reads from a store on a cache miss.
//!
//! A call can time out or be rejected. Retrying one call is easy; the hard part is the combined effect of all retries. A brief
//! fault fills the queues, and requests that wait too long are abandoned and retried, so the queues stay full of useless work
//! long after the fault has ended. This is a *metastable* failure (Bronson et al., HotOS 2021). It needs a system that is busy
//! enough to be *vulnerable*, a *trigger*, and a *sustaining effect*, which here is retries. It ends when load drops, when
//! capacity grows, or when nodes serve the callers that are still waiting. Every mechanism in this lab either prevents such a
//! failure or recovers from it.
//!
//! # The caller's side      [`caller`], [`overload_protection`]
//! Timeouts and deadlines; retries with exponential backoff and full jitter (Brooker 2015); a retry budget (Site Reliability
//! Engineering, chapter 21); circuit breakers (Nygard 2007) or client-side throttling (chapter 21); hedged requests (Dean and
//! Barroso 2013).
//!
//! # The callee's side      [`server`]
//! A bounded FIFO or LIFO queue. Requests are shed on arrival if they would miss their deadline, and dropped if they expire in
//! the queue.
//!
//! # Soft state      [`cache`]
//! Each service caches what it has read. A crash empties the cache, which is refilled from the store with request coalescing and
//! a limit on concurrent reads (a bulkhead).
//!
//! # Actors      [`node`], [`client`]
//! The front end, the services and the store, and clients that each simulate many devices generating open-loop load.
//!
//! # Left out
//! See “Differences” in `card.md`. Sagas cover writes and idempotency, deadline propagation does nearly as well as cancellation,
//! and scaling out would take longer than any run here.

pub(crate) mod cache;
pub(crate) mod caller;
pub(crate) mod client;
pub mod fact;
mod figures;
pub mod invariants;
mod lab;
mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
pub(crate) mod node;
mod notes;
pub mod overload_protection;
mod scan;
pub(crate) mod server;
pub mod settings;
mod view;
mod whiteboard;

use caller::OutboundCallManager;
use client::{Client, parse_command};
use fact::Fact;
use invariants::Invariant;
use message::{ItemKey, Message, ResponseStatus};
use node::{Node, Tier};
use overload_protection::BreakerState;
use server::ReceivedRequest;
use settings::{FRONT_END_NODE, INITIAL_RETRIES_IN_BUDGET, OverloadGuardKind, Settings};
use sim::prelude::*;

/// The lab about retries and overload, in which clients call a front end, caching services and a store.
#[derive(Clone, Debug)]
pub struct OverloadLab;

#[derive(Clone, Debug, Serialize, sim::Actor)]
pub enum Actor {
    /// The front end, a service or the store.
    Node(Box<Node>),
    /// A client, which generates the calls of many simulated end-user devices.
    Client(Box<Client>),
}

impl Actor {
    pub fn outbound_calls(&self) -> &OutboundCallManager {
        match self {
            Actor::Node(node) => node.outbound_calls(),
            Actor::Client(client) => client.outbound_calls(),
        }
    }
}

/// Timers of nodes and clients. A `u64` payload is the ID of the call that the timer belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// The node has finished one time slice of work on the request that it is serving.
    Next,
    /// It is time for one of the client's simulated devices to make its next call. Holds the device's index, from 0.
    #[load]
    NextCall(u16),
    /// A load surge ends.
    SurgeEnd,
    /// The latest attempt of the call with this ID has timed out.
    Attempt(u64),
    /// The backoff of the call with this ID has elapsed, so its retry can be sent.
    Retry(u64),
    /// The call with this ID has waited long enough to send a hedged request: a duplicate to a second callee.
    Hedge(u64),
    /// The call with this ID has reached its overall deadline.
    Deadline(u64),
}

#[sim::protocol(standard_layout, relations = lab::relations, nodes = settings.services + 2, mesh = false, parse_verb = parse_command)]
impl Protocol for OverloadLab {
    fn start((): &(), recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            Actor::Client(Box::new(Client::start(context)))
        } else {
            Actor::Node(Box::new(Node::start(recovery, context)))
        }
    }

    fn by_hand(operation: &OperationRecord) -> Option<String> {
        Some(format!("get {} {}", operation.client, operation.key))
    }
}
