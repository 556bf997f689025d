//! Spanner: externally consistent transactions across Paxos groups (Corbett et al., OSDI 2012; § below).
//!
//! Every transaction has a timestamp, and every account keeps all of its versions. A read-only transaction
//! picks a timestamp and reads at any replica without locks. The hard part is external consistency: if T1 is
//! acknowledged before T2 starts, T1 must get the smaller timestamp, even when they run on nodes with
//! different clocks. No clock is exact, but each has a known error bound. A coordinator therefore waits until
//! its commit timestamp has certainly passed before it reveals the commit (commit wait).
//!
//! # TrueTime (§3; [`settings::Settings::truetime_interval`])
//!
//! `TT.now()` returns an interval from [`clocks::truetime`]. The clocks lab shows how a node obtains one.
//! Here, each wall clock has a constant error of at most ε.
//!
//! # Replication (§2.1, §4.1.1 and the appendix on leases; [`replica`], [`leader`], [`log`])
//!
//! Each group agrees on a log using Paxos. Its leader holds a lease, and no other leader can be elected until
//! the lease expires. A new leader's timestamps are therefore all later, and earlier snapshot reads stay
//! valid.
//!
//! # Read-write transactions (§4.2.1; `client`, [`transaction_manager`])
//!
//! These read from the leaders under locks, and then run two-phase commit across the groups. The coordinator
//! chooses the timestamp, logs it and waits. The paper applies a commit after commit wait. Here it is applied
//! with its log record, and locks and safe time hide it until the wait ends.
//!
//! # Read-only transactions (§4.1.3, §4.2.2; [`replica_core`])
//!
//! These read at `TT.now().latest`. A replica responds once its safe time has reached that timestamp. Any
//! other timestamp works the same way, so a replica can serve a read from one second ago immediately,
//! provided that it is in contact with its leader and no transaction has been prepared for that long.
//!
//! # Workload
//!
//! See [`household`]. The combined balance of two accounts, stored in two groups, must not be negative.
//!
//! # Omissions
//!
//! See “Differences” in `card.md`.

mod client;
mod fact;
mod figures;
pub(crate) mod groups;
pub(crate) mod invariants;
mod lab;
pub(crate) mod leader;
pub(crate) mod log;
mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
mod notes;
pub(crate) mod replica;
pub(crate) mod replica_core;
mod scan;
pub(crate) mod settings;
pub(crate) mod store;
pub(crate) mod transaction_manager;
pub(crate) mod txn;
mod view;
mod whiteboard;

use crate::household;
use client::HouseholdClient;
use clocks::truetime::TimeInterval;
pub use fact::Fact;
use invariants::Invariant;
use log::{Ballot, DiskRecord, DurableState, LogRecord};
use message::{AttemptResponse, Message};
use replica::Replica;
use replica_core::ReplicaCore;
use settings::{ReadMode, Settings};
use sim::environment::clock::InherentClockError;
use sim::prelude::*;
use txn::{BalanceChanges, LockSet, PreparedParticipantState, TransactionAttempt};

/// The Spanner protocol, applied to a bank that is sharded over Paxos groups.
#[derive(Clone, Debug)]
pub struct Spanner;

/// The actor's current TrueTime interval, `TT.now()`.
fn truetime_now(context: &Context<'_>) -> TimeInterval {
    context.settings().truetime_interval(context.wall_clock())
}

/// Whether the true time is after `at`. A real node cannot know this, so it only selects the wording of an explanation. It relies
/// on this lab's monotonic clocks, which do not drift unless a command makes them.
fn has_truly_passed(at: Time, context: &Context<'_>) -> bool {
    context.monotonic_time().on_wall_clock() > at
}

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(stop_on_disk_failure, work)]
pub enum Actor {
    Replica(Box<Replica>),
    Client(Box<Client<HouseholdClient>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// The election timeout: a replica has not heard from a leader.
    Election,
    /// Fires when the leader is due to send its next heartbeat, which renews its lease.
    Heartbeat,
    /// A commit wait has ended, or a queued read's timestamp has been reached.
    #[shown]
    CommitWait,
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    nodes = settings.group_layout().node_count(),
    roles = ["leader"],
    by_hand = household::generator::to_user_command
)]
impl Protocol for Spanner {
    type Durable = DurableState;
    type Write = DiskRecord;

    fn write_quorums(settings: &Settings) -> Vec<Quorum> {
        let groups = settings.group_layout();
        (0..groups.groups).map(|group| Quorum::majority_of(groups.members(group))).collect()
    }

    fn crystal(settings: &Settings, _: ActorId, draw: &mut KeyedRng) -> InherentClockError {
        settings.random_clock_error(draw)
    }

    fn start(disk: &DurableState, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            Actor::Client(Box::new(Client::start(HouseholdClient::default(), context)))
        } else {
            Actor::Replica(Box::new(Replica::start(disk, recovery, context)))
        }
    }

    /// Resolves `@leader` to the leader of the first group that has one.
    fn who(role: &str, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        let mut leaders = cluster.running(Actor::replica).filter(|(_, it)| it.as_leader().is_some());
        leaders.next().map(|(id, _)| id).filter(|_| role == "leader")
    }

    fn check_verb_under(settings: &Settings, verb: &str, args: &[Arc<str>]) -> Result<(), String> {
        let node = HouseholdClient::read(verb, args)?.node;
        sim::client::check_target_node(node, 1..=settings.group_layout().node_count())
    }
}
