//! Durable execution: workflows that outlive their workers. Based on Burckhardt and others, “Durable Functions: Semantics for
//! Stateful Serverless”, PACMPL 5, OOPSLA, 2021 (cited by § below), with Temporal's task queue and retry rules. In the code, a
//! workflow is a *job*, an activity is a *step*, and an external service is a *tool*.
//!
//! A workflow runs several activities, and its worker may crash between any two of them. Recording completed activities and
//! resuming from there is easy. The hard case is an activity that was in progress, which may or may not have taken effect. Each
//! activity therefore runs at least once, and a service that must not repeat it has to deduplicate.
//!
//! # Workflow histories (§ 6.1; [`job`], [`store`])
//! The workflow service persists each event before anything acts on it. The history is a workflow's entire state, and is sent to
//! whichever worker continues the workflow.
//!
//! # Replay (§ 3.5, § 6.2; [`workflow`])
//! The workflow code is an ordinary function that is rerun from the start each time. Completed activities return their recorded
//! results, and the code stops at the first new call. It must therefore be deterministic: it runs in the version that the
//! workflow started with, and its calls depend on nothing but the history. Anything non-deterministic, such as the AI model's
//! answer, is an activity.
//!
//! # Task delivery (§ 5.1; [`service`], [`worker`])
//! A delivered task is hidden from other workers, and is redelivered if its worker stops responding (Amazon SQS calls that a
//! visibility timeout, Temporal a heartbeat timeout). The first result wins. A worker that cannot reach an external service
//! returns its task, because another worker may be able to. As in Temporal, a workflow that has started is retried without limit,
//! and a replay that does not match the history fails only that task (see the settings `retries` and `on_mismatch`). Unlike in
//! Temporal, a workflow whose first task times out too often is dead-lettered, because it may be what crashes the workers.
//!
//! # External services ([`external_service`])
//! The payment service deduplicates requests by idempotency key. The email service does not.
//!
//! # What is checked
//! Clients read the payment ledger page by page. Each page is checked as a log to which each workflow appends one entry, so a
//! duplicate payment, or a completed workflow without a payment, makes the history non-linearizable.
//!
//! # Left out
//! See “Differences” in `card.md`. Compensation is covered by the saga lab.

mod client;
pub(crate) mod external_service;
mod fact;
mod figures;
pub mod invariants;
pub(crate) mod job;
mod lab;
mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
mod notes;
mod scan;
pub(crate) mod service;
pub(crate) mod settings;
pub(crate) mod store;
mod view;
mod whiteboard;
pub(crate) mod worker;
pub(crate) mod workflow;

use client::ClientState;
use external_service::ExternalService;
pub use fact::Fact;
use invariants::Invariant;
use job::{Activity, ActivityResult, IdempotencyKey, JobId, LedgerPage, RecordedActivity, WorkflowOutcome};
use message::Message;
use service::WorkflowService;
use settings::{Settings, WORKFLOW_SERVICE_NODE};
use sim::prelude::*;
use store::{DiskWrite, DurableJobStore};
use worker::Worker;
use workflow::ReplayOutcome;

/// The durable execution lab: order workflows survive crashes because workers replay them from a recorded history, as in
/// Temporal.
#[derive(Clone, Debug)]
pub struct JobsLab;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(work, stop_on_disk_failure)]
pub enum Actor {
    Service(Box<WorkflowService>),
    Worker(Box<Worker>),
    Tool(Box<ExternalService>),
    Client(Box<Client<ClientState>>),
}

impl Actor {
    /// The in-memory copy of the node's durable state. Workers and clients have none.
    fn store(&self) -> Option<&DurableJobStore> {
        self.service().map(WorkflowService::store).or(self.tool().map(ExternalService::store))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// The timer for the workflow with this ID. At the workflow service, it ends a visibility timeout, a backoff or a sleep. At a
    /// worker, it ends the simulated wait for an `AskAiModel` activity, or times out a call to the payment or email service.
    Task(u64),
    /// A worker sends its next heartbeat.
    Heartbeat,
    /// A crashed worker process restarts.
    Restart,
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    nodes = settings.node_count(),
    roles = ["service"],
    mesh = false,
    parse_verb = client::validate_command
)]
impl Protocol for JobsLab {
    type Durable = DurableJobStore;
    type Write = DiskWrite;

    fn start(store: &DurableJobStore, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        let me = context.me();
        if me.is_client() {
            Actor::Client(Box::new(Client::start(ClientState::default(), context)))
        } else if me == WORKFLOW_SERVICE_NODE {
            Actor::Service(Box::new(WorkflowService::start(store, context)))
        } else if context.settings().is_worker(me) {
            Actor::Worker(Box::new(Worker::start(recovery, context)))
        } else {
            let pays = me == context.settings().external_service_node(true);
            Actor::Tool(Box::new(ExternalService::start(pays, store, context)))
        }
    }

    fn who(role: &str, _: &Cluster<'_, Self>) -> Option<ActorId> {
        (role == "service").then_some(WORKFLOW_SERVICE_NODE)
    }

    /// Routes a command for any node to the workflow service.
    fn addressee(_: &str, actor: ActorId, _: &Cluster<'_, Self>) -> Option<ActorId> {
        Some(if actor.is_node() { WORKFLOW_SERVICE_NODE } else { actor })
    }
}
