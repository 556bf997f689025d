//! Raft: an elected leader replicates a log to every node, and a key-value store applies that log. Section
//! numbers refer to the extended version of Ongaro and Ousterhout 2014. “Ongaro 2014” is the dissertation.
//!
//! # The idea
//! Nodes that apply the same commands in the same order reach the same state. So the nodes need to agree
//! only on a **log** of commands, and Raft lets one node, the **leader**, decide its order. The **followers**
//! copy the leader's log. Once a majority has stored the leader's new entry, that entry is **committed**: it
//! will never be lost, so the nodes may apply it and the client gets its response.
//!
//! When the leader goes silent, a follower becomes a **candidate** and asks the others to elect it. Each
//! election opens a new, numbered **term**. Every message between nodes carries its sender's term, which is
//! how a replaced leader is recognised and made to step down.
//!
//! ```text
//!                times out                 wins a majority
//!   Follower  -------------->  Candidate  ----------------->  Leader
//!      ^                           |                            |
//!      +---------------------------+----------------------------+
//!         hears from the winner,          sees a newer term
//!         or sees a newer term
//! ```
//!
//! Committing takes a majority and so does winning, and any two majorities share a node. That node has the
//! committed entry, and refuses to vote for a log that is behind its own. Every new leader therefore has all
//! committed entries, and can safely overwrite whatever differs in a follower's log. The argument has one
//! catch: it holds only if a leader counts replicas for entries of its own term (figure 8).
//!
//! # Where the paper's rules are
//! Read `node.rs`, `election.rs` and `log_replication.rs`, in that order. On a first reading, skip whatever
//! is marked “Extension” or “Pothole” (a planted bug, off by default). Calls to `context.rule` and
//! `context.report_fact` only tell the app what happened, and `narrate.rs` holds their sentences.
//!
//! | Rule                                              | File                 | Function                     |
//! | ------------------------------------------------- | -------------------- | ---------------------------- |
//! | Adopt a newer term, reject an older one (§5.1)    | `node.rs`            | `on_message`                 |
//! | Randomise election timeouts (§5.2)                | `election.rs`        | `reset_election_timer`       |
//! | Start an election (§5.2)                          | `election.rs`        | `start_election`             |
//! | One vote per term (§5.2)                          | `election.rs`        | `on_request_vote`            |
//! | Election restriction (§5.4.1)                     | `election.rs`        | `on_request_vote`            |
//! | Win with a majority (§5.2)                        | `election.rs`        | `on_request_vote_reply`      |
//! | Start a term with a no-op (§8)                    | `election.rs`        | `become_leader`              |
//! | A candidate yields to a leader (§5.2)             | `election.rs`        | `try_follow_leader`          |
//! | Append a client's command (§5.3)                  | `log_replication.rs` | `on_client_request`          |
//! | Send entries from nextIndex (§5.3)                | `log_replication.rs` | `send_append_entries`        |
//! | Send heartbeats (§5.2)                            | `log_replication.rs` | `on_heartbeat_timer`         |
//! | Consistency check; delete conflicts (§5.3)        | `log_replication.rs` | `on_append_entries`          |
//! | Advance matchIndex (figure 2)                     | `log_replication.rs` | `on_append_entries_ok`       |
//! | Move nextIndex back (§5.3)                        | `log_replication.rs` | `on_append_entries_rejected` |
//! | Count replicas for the current term only (§5.4.2) | `log_replication.rs` | `advance_commit_index`       |
//! | Apply in log order (§5.3)                         | `state_machine.rs`   | `apply_committed`            |
//! | Persist before responding (figure 2)              | `persistence.rs`     | `send_when_durable`          |
//!
//! The handlers use figure 2's names. The public types spell some of them differently:
//!
//! | Figure 2                  | In the handlers             | In the public types                 |
//! | ------------------------- | --------------------------- | ----------------------------------- |
//! | currentTerm, votedFor     | `term()`, `voted_for()`     | `Durable::{term, vote}`             |
//! | nextIndex, matchIndex     | `next_index`, `match_index` | `FollowerProgress::{next, matched}` |
//! | RequestVote               | `RequestVote`               | `MessageBody::RequestVote`                 |
//! | lastLogIndex, lastLogTerm | `last_log.index`, `.term`   | its field `last`                    |
//! | AppendEntries             | `AppendEntries`             | `MessageBody::AppendEntries`               |
//! | prevLogIndex, prevLogTerm | `prev_log.index`, `.term`   | its field `previous`                |
//! | leaderCommit              | `leader_commit`             | its field `committed`               |
//! | success = true            | `AppendEntriesOk`           | `MessageBody::AppendEntriesOk`              |
//! | success = false           | `AppendEntriesRejected`     | `MessageBody::AppendEntriesRejected`              |
//!
//! # Extensions
//! Each solves one problem that figure 2 leaves open. `extensions.rs` routes their messages.
//!
//! | Problem                              | Extension                                | File                |
//! | ------------------------------------ | ---------------------------------------- | ------------------- |
//! | Each entry costs a round trip        | Pipelining, conflict hints (§5.3)        | `progress.rs`       |
//! | A bad link keeps deposing leaders    | Pre-vote, leader stickiness (§6)         | `pre_vote.rs`       |
//! | A leader can send but not receive    | Quorum check (Ongaro 2014, §6.2)         | `pre_vote.rs`       |
//! | The log grows forever                | Snapshots (§7, figure 13)                | `snapshots.rs`      |
//! | A retried command runs twice         | Client sessions (§8)                     | `state_machine.rs`  |
//! | A replaced leader serves stale reads | ReadIndex, leader leases (§8)            | `reads.rs`          |
//! | Servers must be replaced             | Membership changes (Ongaro 2014, §4.1)   | `admin_commands.rs` |
//! | The leader needs maintenance         | Leadership transfer (Ongaro 2014, §3.10) | `transfer.rs`       |
//!
//! # Left out
//! `card.md` lists the differences from real implementations. Snapshots are small, single-server changes reach every
//! configuration, and clients are few and never restart, so the lab needs no chunking, joint consensus or session expiry.

mod byzantine;
pub mod checks;
pub(crate) mod client;
pub(crate) mod configuration;
pub(crate) mod display;
pub(crate) mod durable;
mod election;
mod exercises;
mod extensions;
pub mod fact;
mod lab;
mod leader_state;
pub(crate) mod log;
mod log_replication;
pub(crate) mod message;
pub(crate) mod node;
mod persistence;
mod planted_bugs;
mod progress;
pub(crate) mod settings;
mod state_machine;

pub use exercises::NODE_EXERCISES;

use checks::invariants::Invariant;
use client::RaftClient;
use configuration::Configuration;
use durable::{DiskRecord, Durable, Snapshot};
use fact::{BecameFollowerReason, Fact};
use log::{Entry, EntryId, EntryPayload, Log, LogIndex, Term};
use message::{ClientResponse, Message, MessageBody};
use node::{LeaderState, RaftNode};
use settings::{ReadMode, Settings};
use sim::prelude::*;

// `#[sim::protocol]` finds these modules by name.
use checks::{invariants, monitor, scan};
use display::{figures, measure, names, notes, view};

/// The protocol of this lab: a key-value store replicated with Raft.
#[derive(Clone, Debug)]
pub struct RaftStore;

#[derive(Clone, Debug, Serialize, sim::Actor)]
pub enum Actor {
    Server(Box<RaftNode>),
    Client(Box<Client<RaftClient>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// The election timeout, which fires if no leader has been heard from.
    #[shown]
    Election,
    /// Fires when the leader should send heartbeats.
    Heartbeat,
    /// Fires if a leadership transfer takes too long.
    Transfer,
    Think,
    /// Fires when the simulated operator should request the next membership change.
    #[load]
    Reconfigure,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    without(arrangement, plots),
    spares = settings.spares,
    lies = byzantine::BYZANTINE_BEHAVIOURS,
    roles = ["leader"],
    whiteboard = display::plain_pictures::draw,
    by_hand = crate::requests::to_user_command
)]
impl Protocol for RaftStore {
    type Durable = Durable;
    type Write = DiskRecord;

    fn write_quorums(settings: &Settings) -> Vec<Quorum> {
        vec![Quorum::majority_of((1..=settings.nodes + settings.spares).map(ActorId::node))]
    }

    fn cast(settings: &Settings) -> Roster {
        let servers = node_ids(1, settings.nodes + settings.spares);
        Roster::default().with_kind("server", ActorIcon::Server, &servers)
    }

    fn start(durable: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            let client = Client::start(RaftClient::default(), context);
            client::schedule_membership_change(context);
            Actor::Client(Box::new(client))
        } else {
            Actor::Server(Box::new(RaftNode::start(durable, recovery, context)))
        }
    }

    fn handle(actor: &mut Actor, event: Event, context: &mut Context<'_>) {
        match (actor, event) {
            (Actor::Client(_), Event::Timer(Timer::Reconfigure)) => {
                client::request_membership_change(context)
            }
            (actor, event) => actor.handle(event, context),
        }
    }

    /// Resolves `@leader` to the leader of the highest term. A stale leader may not yet know that it was replaced.
    fn who(role: &str, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        let leaders = cluster.running(Actor::server).filter(|(_, raft)| role == "leader" && raft.is_leader());
        leaders.max_by_key(|(_, raft)| raft.term()).map(|(id, _)| id)
    }

    fn addressee(verb: &str, actor: ActorId, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        match verb {
            "add" | "remove" | "transfer" => Self::who("leader", cluster),
            _ => Some(actor),
        }
    }

    fn switches_on(verb: &str) -> bool {
        verb == "add"
    }

    fn check_verb(verb: &str, args: &[Arc<str>]) -> Result<(), String> {
        match verb {
            "add" | "remove" | "transfer" if args.is_empty() => Ok(()),
            "add" | "remove" | "transfer" => Err(format!("expected a command such as “{verb} n3”")),
            _ => crate::requests::parse_request(verb, args).map(|_| ()),
        }
    }

    fn bend(message: &Message, lie: &str, to: ActorId, _draw: u64) -> Option<Message> {
        // Tests replace tampered messages with messages of their own.
        #[cfg(test)]
        if let Some(message) = checks::paper_tests::take_injected_message() {
            return Some(message);
        }
        byzantine::tamper_with_message(message, lie, to)
    }

    fn withholds(_message: &Message, lie: &str, _to: ActorId, _draw: u64) -> bool {
        byzantine::should_withhold_message(lie)
    }
}
