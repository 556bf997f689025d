//! Percolator: distributed transactions with snapshot isolation and no central coordinator, which commit
//! atomically at a primary lock (Peng and Dabek, OSDI 2010, § below), as TiDB runs them. The lab adds the
//! conflict check of serializable snapshot isolation (Cahill, Röhm and Fekete, SIGMOD 2008).
//!
//! Each transaction reads a snapshot at its start timestamp and writes at a later commit timestamp. Atomicity
//! is simple: a single row records the commit, and any reader that finds a leftover lock checks that row. The
//! harder problem is write skew: two concurrent transactions read the same rows and write different ones, so
//! neither sees the other's write and the result matches no serial order.
//!
//! # Timestamps (§2.3; [`oracle`])
//!
//! One node issues strictly increasing timestamps. It persists an upper limit in advance, and resumes above
//! that limit after a restart.
//!
//! # Transactions (§2.2, figure 6; [`worker`], [`worker::TransactionPhase`])
//!
//! A transaction gets a start timestamp and reads. It then prewrites each account, which fails if the account
//! is locked or has been written since the start timestamp. Finally it gets a commit timestamp and replaces
//! its first lock, the primary, with a write record. That is the commit point, and the secondary locks
//! follow.
//!
//! # Rows (§2.2, figure 5; [`store`], [`shard`])
//!
//! An account's data, lock and write records change only through atomic single-row operations. Shards keep no
//! other transaction state.
//!
//! # Cleaning up after a crashed worker (§2.2)
//!
//! A reader that finds a lock asks the primary's shard. If the primary has committed, the reader rolls the
//! lock forward. If the primary lock has expired or is missing, the primary is rolled back first, and a
//! rollback record is left because a prewrite may still be in flight. The paper asks a lock service whether
//! the worker is alive. Here, as in TiDB, locks have a TTL instead.
//!
//! # Serializability ([`oracle`])
//!
//! A committing transaction reports its read and write sets. The oracle rejects it if some transaction would
//! then have both an incoming and an outgoing read-write conflict. Read-only transactions must report too
//! (Fekete, O'Neil and O'Neil, SIGMOD Record 2004), and so must declined ones, because their response depends
//! on what they read.
//!
//! # Workload
//!
//! See [`household`]. The combined balance of two accounts must not be negative, and write
//! skew violates that constraint.
//!
//! # Omissions
//!
//! See “Differences” in `card.md`.

mod client;
mod fact;
mod figures;
pub(crate) mod invariants;
mod lab;
mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
mod notes;
pub(crate) mod oracle;
mod scan;
pub(crate) mod settings;
pub(crate) mod shard;
pub(crate) mod store;
pub(crate) mod timestamp;
mod view;
mod whiteboard;
pub(crate) mod worker;

use crate::household;
use client::HouseholdClient;
pub use fact::Fact;
use invariants::Invariant;
use message::{AbortReason, Message};
use oracle::TimestampOracle;
use settings::{Isolation, ReadMode, Settings};
use shard::Shard;
use sim::prelude::*;
use store::{AccountRow, DiskRecord, DurableState};
use timestamp::Timestamp;
use worker::Worker;

/// Google's Percolator transaction protocol, run on bank accounts that are spread over shards.
#[derive(Clone, Debug)]
pub struct Percolator;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(work, stop_on_disk_failure)]
pub enum Actor {
    Oracle(Box<TimestampOracle>),
    Worker(Box<Worker>),
    Shard(Box<Shard>),
    Client(Box<Client<HouseholdClient>>),
}

impl Actor {
    /// The shard's in-memory account rows, or `None` if this actor is not a shard.
    fn store(&self) -> Option<&DurableState> {
        self.shard().map(Shard::store)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// A worker resends a request, or retries a transaction after its backoff.
    Resend,
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    nodes = settings.node_layout().node_count(),
    roles = ["oracle"],
    by_hand = household::generator::to_user_command
)]
impl Protocol for Percolator {
    type Durable = DurableState;
    type Write = DiskRecord;

    fn start(store: &DurableState, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        let (me, nodes) = (context.me(), context.settings().node_layout());
        if me.is_client() {
            Actor::Client(Box::new(Client::start(HouseholdClient::default(), context)))
        } else if me == nodes.oracle() {
            Actor::Oracle(Box::new(TimestampOracle::start(store, context)))
        } else if nodes.is_worker(me) {
            Actor::Worker(Box::new(Worker::start(recovery, context)))
        } else {
            Actor::Shard(Box::new(Shard::start(store, context)))
        }
    }

    fn who(role: &str, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        (role == "oracle").then(|| cluster.settings.node_layout().oracle())
    }

    fn check_verb_under(settings: &Settings, verb: &str, args: &[Arc<str>]) -> Result<(), String> {
        sim::client::check_target_node(HouseholdClient::read(verb, args)?.node, 2..=1 + settings.workers)
    }
}
