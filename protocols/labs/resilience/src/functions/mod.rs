//! Serverless functions: a platform runs as many instances of a function as the load needs, and scales to zero when idle.
//! Modelled on AWS Lambda (the headings below cite its Developer Guide) and the Kubernetes autoscaler.
//!
//! Scaling out is automatic. The hard parts are a database with a fixed connection limit behind the instances, and the platform's
//! automatic retries, which end in a dead-letter queue.
//!
//! # Requests (“Understanding Lambda function scaling”)      [`platform`], [`instance`]
//! An instance serves one request at a time, and a new instance needs a cold start. Between requests an instance is frozen, and
//! it is stopped if it stays idle. At the concurrency limit, requests are throttled with a 429 error.
//!
//! # Orders (“How Lambda handles errors and retries”, “Handling errors for an SQS event source”)      [`platform`]
//! An order is acknowledged once it is in the queue. The platform delivers orders to the function in batches, and the function
//! reports which of them failed. Those are retried with exponential backoff, and dead-lettered after too many attempts. An order
//! is also retried if no instance is free, or if its instance times out or stops responding, but those attempts do not count. An
//! order may therefore run twice, so the database deduplicates by order ID.
//!
//! AWS's defaults differ, and `queue=sqs` selects them: one failure returns the whole batch after the visibility timeout, and
//! every delivery counts towards the dead-letter queue.
//!
//! # The database      [`database`]
//! The database has a connection limit. Instances share a small pool and borrow a connection for each query. The back office
//! connects directly.
//!
//! # The autoscaler (“Horizontal Pod Autoscaling”, “Algorithm details”)      [`autoscaler`]
//! An optional alternative to starting instances on demand: the measured load sets the number of instances, and requests queue
//! for them.
//!
//! # Modelling
//! A protocol cannot start nodes, so each instance is a node that acts as “not running” until it is invoked. What takes minutes
//! in AWS or Kubernetes takes seconds here, and limits are scaled by 1/100: 10 instances instead of 1,000.
//!
//! # Left out
//! See “Differences” in `card.md`.

pub(crate) mod autoscaler;
pub(crate) mod client;
pub(crate) mod database;
pub(crate) mod fact;
mod figures;
pub(crate) mod instance;
pub mod invariants;
mod lab;
mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
mod notes;
pub(crate) mod platform;
mod scan;
pub(crate) mod settings;
pub(crate) mod store;
mod view;
mod whiteboard;

use client::{Client, UserCommand};
use database::Database;
use fact::{Fact, InstanceState};
use instance::FunctionInstance;
use invariants::Invariant;
use message::{DatabaseQuery, DatabaseResponse, Message, Order, OrderPayload};
use platform::FaasPlatform;
use settings::{DATABASE_NODE, PLATFORM_NODE, Settings};
use sim::prelude::*;
use store::{DurableOrderStore, OrderId, OrderStoreDiskWrite};

/// The serverless functions lab, modelled on AWS Lambda: a platform starts and stops instances of a function as the load changes.
#[derive(Clone, Debug)]
pub struct ServerlessLab;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(stop_on_disk_failure)]
pub enum Actor {
    Platform(Box<FaasPlatform>),
    Database(Box<Database>),
    Instance(Box<FunctionInstance>),
    Client(Box<Client>),
}

impl Actor {
    /// The in-memory copy of the node's durable state. Instances and clients have none.
    fn platform_or_database_store(&self) -> Option<&DurableOrderStore> {
        self.platform().map(FaasPlatform::order_store).or(self.database().map(Database::order_store))
    }
}

/// The timers of the clients, the platform, the instances and the database.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// A client sends its next request.
    #[load]
    NextRequest,
    /// A client's load surge ends, and its request rate returns to normal.
    SurgeEnd,
    /// A client has had no response to the request with this ID in time, and sends it again.
    Retry(u64),
    /// A client reaches the deadline of the request with this ID, and stops retrying it.
    GiveUp(u64),
    /// The platform checks its queue, and invokes function instances on the orders that are due.
    Poll,
    /// The autoscaler measures the load and recomputes how many instances to run.
    Sample,
    /// The instance in the slot with this index has been idle or unresponsive for long enough to be stopped.
    Idle(u16),
    /// The platform stops waiting for the result of the invocation with this ID.
    Invocation(u64),
    /// A new instance has finished booting (its cold start), and can run the invocation that started it.
    #[shown]
    Start,
    /// The running function reaches its time limit, so the instance aborts it and reports that to the platform.
    FunctionTimeout,
    /// The database finishes the query with this ID.
    Query(u64),
    /// The instance with this node number has sent no query for a while, so the database closes its connections.
    IdleConnection(u16),
}

#[sim::protocol(standard_layout, relations = lab::relations, nodes = settings.instances + 2, mesh = false, parse_verb = UserCommand::parse)]
impl Protocol for ServerlessLab {
    type Durable = DurableOrderStore;
    type Write = OrderStoreDiskWrite;

    fn start(store: &DurableOrderStore, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        match context.me() {
            client if client.is_client() => Actor::Client(Box::new(Client::start(context))),
            PLATFORM_NODE => Actor::Platform(Box::new(FaasPlatform::start(store, recovery, context))),
            DATABASE_NODE => Actor::Database(Box::new(Database::start(store, recovery, context))),
            _ => Actor::Instance(Box::new(FunctionInstance::start(context))),
        }
    }
}
