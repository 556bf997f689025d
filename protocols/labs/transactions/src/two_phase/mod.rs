//! Two-phase commit with write-ahead logging, recovery and presumed abort, for a sharded bank (Gray 1978;
//! Mohan, Lindsay and Obermarck 1986, "R*" below; Bernstein, Hadzilacos and Goodman 1987, chapter 7, "BHG").
//!
//! The hard case is a participant that has voted yes and then receives nothing. It has given up its right to
//! abort and does not know whether the others committed, so it blocks, along with every transaction that
//! needs its locks. Other protocols block less often: Paxos Commit makes progress while a majority of several
//! coordinators are up (Gray and Lamport 2006). No protocol avoids blocking if messages can be lost (BHG,
//! section 7.3).
//!
//! # Where the protocol's rules are
//!
//! | Rule                                         | File             | Function                       |
//! | -------------------------------------------- | ---------------- | ------------------------------ |
//! | Phase one: send PREPARE (R* 2.1)             | `coordinator.rs` | `on_participant_executed`      |
//! | Vote YES, NO or READ (R* 2.1, 3)             | `shard.rs`       | `on_prepare`                   |
//! | Force a prepare record before YES (R* 2.1)   | `shard.rs`       | `log_prepare_and_vote`         |
//! | A single NO aborts (R* 2.1)                  | `coordinator.rs` | `on_vote`                      |
//! | Force a commit record before COMMIT (R* 2.1) | `coordinator.rs` | `commit`                       |
//! | Force a commit record before ACK (R* 2.1)    | `shard.rs`       | `on_commit`                    |
//! | Forget after the last ACK (R* 2.1)           | `coordinator.rs` | `on_ack`                       |
//! | Send ABORT and forget at once (R* 3)         | `coordinator.rs` | `abort`                        |
//! | No record means ABORT (R* 3)                 | `coordinator.rs` | `on_inquiry`                   |
//! | Resume phase two after a crash (R* 2.2)      | `coordinator.rs` | `start`                        |
//! | Recover in doubt, with locks (R* 2.2)        | `shard.rs`       | `recover_prepared_transaction` |
//! | Abort if a vote is late (BHG 7.4)            | `coordinator.rs` | `on_decision_timeout`          |
//! | Abort if PREPARE is late (BHG 7.4)           | `shard.rs`       | `abort_idle_transactions`      |
//! | Block while in doubt (BHG 7.4)               | `shard.rs`       | `inquire_about_outcomes`       |
//! | Cooperative termination (BHG 7.4)            | `shard.rs`       | `on_inquiry`                   |
//!
//! YES, NO and READ travel as `Message::Vote`, and COMMIT and ABORT as `Message::Outcome`.
//!
//! A comment with “Pothole:” marks a planted bug, which is off by default. Calls to `context.rule` and
//! `context.report_fact` only tell the app what happened, and `narrate.rs` holds the sentences.
//!
//! # The two phases (R*, section 2.1)
//!
//! [`coordinator::Coordinator`] sends each participant its part, requests votes once all have executed,
//! decides and announces the outcome. [`coordinator::TransactionPhase`] tracks its progress. [`shard::Shard`] is a
//! participant, which executes its part under locks and tracks it in a [`shard::ParticipantStage`]. [`log::LogRecord`]
//! lists the log records and says which are forced.
//!
//! # Presumed abort (R*, section 3)
//!
//! A coordinator answers ABORT for any transaction that it has no record of. The [`coordinator`] module lists
//! the rules that make this safe. A participant that only read votes read-only, releases its locks and skips
//! the second phase. If all participants do, nothing is logged.
//!
//! # Recovery (R*, section 2.2)
//!
//! A commit record without an end record is announced again. A prepare record without an outcome leaves the
//! participant in doubt, so it reacquires the locks and inquires. With cooperative termination enabled, it
//! also asks the other participants (BHG, section 7.4).
//!
//! # Isolation and deadlock
//!
//! [`locks`] implements strict two-phase locking, with either wait-die or timeouts.
//!
//! # Clients
//!
//! A client retries at the same coordinator until it gets a response. The coordinator recognises a retry by
//! its request number. After a crash, it relies on the commit records in its log and on its incarnation
//! number, so that a delayed message cannot execute a request that an earlier incarnation rejected.
//!
//! # Omissions
//!
//! See “Differences” in `card.md`. One-phase commit is omitted because it would hide the votes.

mod client;
pub(crate) mod coordinator;
mod exercises;
mod fact;
mod figure;
pub(crate) mod invariants;
mod lab;
pub(crate) mod locks;
pub(crate) mod log;
mod measure;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
mod narrate;
mod notes;
mod scan;
pub(crate) mod settings;
pub(crate) mod shard;
pub(crate) mod transaction;
mod view;
mod whiteboard;

pub use exercises::NODE_EXERCISES;

use crate::bank::{Bank, BankCustomer, Client, Fold};
use coordinator::{Coordinator, TransactionPhase};
pub use fact::Fact;
use invariants::Invariant;
use log::{BalanceChange, LogRecord, TransactionLog};
use message::{BankRequest, Message, Vote};
use settings::Settings;
use shard::Shard;
use sim::prelude::*;
use transaction::{ParticipantOperation, TransactionId, WaitDiePriority};

/// The two-phase commit protocol, applied to transfers in a sharded bank.
#[derive(Clone, Debug)]
pub struct TwoPhaseCommit;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(work, stop_on_disk_failure)]
pub enum Actor {
    /// Runs transactions for clients.
    Coordinator(Box<Coordinator>),
    /// A participant, which stores accounts.
    Shard(Box<Shard>),
    Client(Box<Client<TwoPhaseCommit>>),
}

impl Actor {
    /// A node's log and the number of its records that are durable, or `None` for a client.
    pub fn log_with_durable_len(&self) -> Option<(&TransactionLog, u64)> {
        let disk = match self {
            Actor::Coordinator(coordinator) => coordinator.write_ahead_log(),
            Actor::Shard(shard) => shard.write_ahead_log(),
            Actor::Client(_) => return None,
        };
        Some((disk.log(), disk.durable_record_count()))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// Fires when a coordinator has waited too long for a transaction's execution results or votes, so that it aborts the
    /// transaction.
    #[shown]
    VoteTimeout,
    /// A coordinator resends unacknowledged commits.
    Resend,
    /// An in-doubt participant inquires about the outcome.
    #[shown]
    Inquiry,
    /// Fires when a participant has waited too long for a transaction's PREPARE, so that it aborts the transaction.
    Idle,
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    nodes = settings.coordinators + settings.shards,
    figures = figure,
    roles = ["coordinator"],
    parse_verb = Self::read
)]
impl Protocol for TwoPhaseCommit {
    type Durable = TransactionLog;
    type Write = LogRecord;

    fn start(log: &TransactionLog, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        let me = context.me();
        if me.is_client() {
            Actor::Client(Box::new(BankCustomer::start(context)))
        } else if context.settings().is_coordinator(me) {
            Actor::Coordinator(Box::new(Coordinator::start(log, recovery, context)))
        } else {
            Actor::Shard(Box::new(Shard::start(log, recovery, context)))
        }
    }

    /// Resolves `@coordinator` to the one with the most transactions in the voting phase, whose crash would
    /// block the most.
    fn who(role: &str, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        let coordinators = cluster.running(Actor::coordinator).filter(|_| role == "coordinator");
        let undecided = |coordinator: &Coordinator| {
            let open = coordinator.open_transactions().values();
            open.filter(|open| open.phase == TransactionPhase::Voting).count()
        };
        coordinators.max_by_key(|(id, it)| (undecided(it), std::cmp::Reverse(*id))).map(|(id, _)| id)
    }
}
