//! Data-parallel training: several workers train one model and sum their gradients in every step (Patarasuk and Yuan 2009; Li and
//! others, OSDI 2014; Ho and others, NIPS 2013).
//!
//! Each batch is divided among the workers, which shortens a step, but the next step depends on all of their gradients.
//! Synchronous training waits for every worker. It learns exactly the model that a single machine would, at the pace of the
//! slowest worker. Training with stale weights is faster, but can diverge.
//!
//! # The model ([`model`])
//! A real but small linear regression that predicts the price of an apartment from eight features, trained by gradient descent.
//! It uses fixed-point arithmetic, so sums do not depend on the order of addition.
//!
//! # Summing gradients ([`worker`], [`gradient_sum`])
//! Gradients are summed by a ring all-reduce, in which each worker sends less than twice its gradient's size regardless of the
//! number of workers, or by the parameter server. Each chunk carries a checksum. A receiver reports a mismatch, and the sender is
//! quarantined for a while.
//!
//! # Bandwidth (Patarasuk and Yuan, section 3)
//! Each node has one full-duplex network interface with `bandwidth` in each direction, and a gradient takes up `gradient_size` on
//! the wire. With n workers, latency L, size S and bandwidth B, one exchange takes 2(n − 1)(L + S/nB) in a ring and 2(L + nS/B)
//! through the server. So the server is faster for small gradients, and the ring for large ones. Checkpoints do not use the
//! interface: `save` sets how long they take.
//!
//! # Stale gradients (Ho and others, section 2; [`model::Model::weights_for_step`])
//! With `staleness=s`, each gradient is computed from weights that lack the last s updates. In the paper, a worker also sees its
//! own updates and any others that have arrived. Here it sees none of them, so the result does not depend on timing. The result
//! is not the model that one machine learns, so “as on one machine” is guaranteed only with `staleness=0`.
//!
//! # Worker failures ([`server`])
//! The remaining workers resume from the last checkpoint and share the failed worker's samples. Li and others replicate their
//! parameter servers; here a single server stores the model on its disk.
//!
//! # Left out
//! See “Differences” in `card.md`.

mod baseline;
mod client;
mod fact;
mod figures;
pub(crate) mod gradient_sum;
pub(crate) mod invariants;
mod lab;
mod learning;
mod measure;
pub(crate) mod message;
pub(crate) mod model;
pub(crate) mod monitor;
mod names;
mod network_interface;
mod notes;
mod reference;
mod scan;
pub(crate) mod server;
pub(crate) mod settings;
pub(crate) mod store;
mod view;
mod whiteboard;
pub(crate) mod worker;

use client::TrainingClient;
pub use fact::Fact;
use gradient_sum::GradientSum;
use invariants::Invariant;
use message::{Message, ServerResponse};
use model::{Model, WEIGHT_COUNT, Weights};
use server::ParameterServer;
use settings::{GradientExchange, Settings};
use sim::prelude::*;
use store::{ServerDiskRecord, ServerDurableState};
use worker::Worker;

/// The distributed training lab.
#[derive(Clone, Debug)]
pub struct DistributedTraining;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(work, stop_on_disk_failure)]
pub enum Actor {
    Server(Box<ParameterServer>),
    Worker(Box<Worker>),
    Client(Box<Client<TrainingClient>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// A worker sends its next heartbeat.
    Heartbeat,
    /// A worker retries whatever it has been waiting for since this timer last fired. For a gradient sum, it asks the previous
    /// worker in the ring for the missing chunk, or resends its own gradient to the server. For a checkpoint, it resends its
    /// request to save.
    Resend,
    /// The server checks which workers are alive.
    CheckWorkers,
    /// Fires when the server should write the next part of the checkpoint in progress to disk.
    CheckpointWrite,
    Think,
    Retry,
    GiveUp,
    /// A worker that trains alone starts its next step.
    Next,
    /// A node's network interface has finished sending a gradient.
    Sent,
    /// A node's network interface has finished receiving a gradient.
    Received,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    nodes = 1 + settings.workers,
    lies = [lab::CORRUPT_GRADIENT_FAULT_ID],
    roles = ["server"],
    parse_verb = TrainingClient::read
)]
impl Protocol for DistributedTraining {
    type Durable = ServerDurableState;
    type Write = ServerDiskRecord;

    fn start(store: &ServerDurableState, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            Actor::Client(Box::new(Client::start(TrainingClient, context)))
        } else if context.me() == Settings::SERVER_NODE {
            Actor::Server(Box::new(ParameterServer::start(store, context)))
        } else {
            Actor::Worker(Box::new(Worker::start(recovery, context)))
        }
    }

    /// Injects silent data corruption into the gradients that a worker sends. The server's sums are never corrupted.
    fn bend(message: &Message, _: &str, _: ActorId, _: u64) -> Option<Message> {
        let mut corrupted = message.clone();
        let (Message::Chunk { sum, .. } | Message::Push { sum, .. }) = &mut corrupted else { return None };
        *sum = Arc::new(sum.with_flipped_bit());
        Some(corrupted)
    }

    fn who(role: &str, _: &Cluster<'_, Self>) -> Option<ActorId> {
        (role == "server").then_some(Settings::SERVER_NODE)
    }
}
