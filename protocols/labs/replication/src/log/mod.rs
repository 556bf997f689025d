//! A Kafka-style partitioned log, replicated across several brokers.
//!
//! Every replicated system must define when a record is committed. Raft requires a majority. Kafka requires every *in-sync
//! replica* (the ISR), and removes slow replicas from that set. Two replicas therefore tolerate the loss of one, and a partition
//! can stay available with a single replica. In exchange, an acknowledgement is only as strong as the settings make it, and the
//! ISR is smallest when faults are worst.
//!
//! The protocol is that of Kafka 3.5 with KRaft, as described by Jack Vanlightly (`Vanlightly/kafka-tlaplus`, cited as “KRP”).
//!
//! # Where the protocol's rules are
//!
//! | Rule                                      | File             | Function                   |
//! | ----------------------------------------- | ---------------- | -------------------------- |
//! | Produce needs `min.insync.replicas`       | `leader.rs`      | `on_produce`               |
//! | Deduplicate retries (KIP-98)              | `records.rs`     | `check_sequence`           |
//! | A Fetch acknowledges records (KRP 2.2)    | `leader.rs`      | `on_fetch`                 |
//! | Commit what the whole ISR has (KRP 6.5.2) | `leader.rs`      | `advance_watermark`        |
//! | Acknowledge according to `acks`           | `leader.rs`      | `answer_clients`           |
//! | Consumers read only committed records     | `leader.rs`      | `on_poll`                  |
//! | Drop a lagging follower from the ISR      | `leader.rs`      | `shrink_isr`               |
//! | Readmit a follower (KRP 6.5.3)            | `leader.rs`      | `maybe_expand_isr`         |
//! | Reject a stale AlterPartition             | `controller.rs`  | `on_alter_partition`       |
//! | Elect a leader from the ISR               | `metadata.rs`    | `elect_missing_leaders`    |
//! | Ignore other leader epochs                | `broker.rs`      | `handle`                   |
//! | Truncate by leader epoch (KRP 3.2)        | `follower.rs`    | `on_log_divergence`        |
//! | Reject a stale OffsetCommit               | `group.rs`       | `on_group_request`         |
//! | Commit an offset after processing         | `consumer.rs`    | `on_record_processed`      |
//! | One epoch per transaction (KIP-890)       | `transaction.rs` | `on_transaction_request`   |
//! | Log the outcome before markers (KIP-98)   | `transaction.rs` | `send_transaction_markers` |
//!
//! A comment with “Pothole:” marks a planted bug, which is off by default. Calls to `context.rule` and
//! `context.report_fact` only tell the app what happened, and `narrate.rs` holds the sentences.
//!
//! # Records and sequence numbers ([`records`])
//!
//! A leader accepts only a producer's next sequence number, and recognises duplicates of its last five records
//! (`ProducerAppendInfo`). Each record carries the epoch of the leader that appended it, which shows where two logs diverge.
//!
//! # Leaders and followers ([`leader`], `follower`, [`broker`])
//!
//! A follower fetches the records after its last one, which also tells the leader its log end offset (KRP 2.2). If the logs
//! diverge, the leader tells the follower where to truncate (KRP 3.2). The high watermark is the lowest log end offset among the
//! current and proposed in-sync replicas (KRP 6.5.2). A new leader's high watermark lags until they have all fetched, so an empty
//! poll does not prove that no record exists.
//!
//! # The ISR and leader election ([`metadata`], [`controller`])
//!
//! The leader proposes ISR changes and the controller decides. Each proposal names the version that it is based on, so stale
//! proposals are rejected. To join the ISR, a follower must have reached both the high watermark and the start of the leader's
//! epoch (KRP 6.5.3).
//!
//! # Consumer groups and transactions ([`coordinator`], [`group`], [`consumer`], [`transaction`])
//!
//! One broker acts as the coordinator and stores its state in a log that is replicated like any other. The group rebalances
//! whenever a member joins or leaves, and commits its offsets. A transaction's outcome is first logged by the coordinator and
//! then written as a marker to every partition (KIP-98, KIP-890).
//!
//! # Differences from Kafka
//!
//! The rule card, `card.md`, lists them.

pub(crate) mod broker;
pub(crate) mod checks;
pub(crate) mod client;
pub(crate) mod consumer;
pub(crate) mod controller;
pub(crate) mod coordinator;
mod coordinator_state;
pub(crate) mod display;
pub(crate) mod durable;
mod fact;
mod follower;
pub(crate) mod group;
mod lab;
pub(crate) mod leader;
mod leader_state;
pub(crate) mod message;
pub(crate) mod metadata;
pub(crate) mod records;
pub(crate) mod settings;
pub(crate) mod transaction;

use broker::{Broker, PartitionRole};
use checks::invariants::Invariant;
use client::ClientState;
use consumer::Consumer;
use controller::Controller;
use durable::{DiskRecord, Durable};
pub use fact::Fact;
use message::{BrokerRequest, BrokerResponse, Message};
use metadata::ClusterMetadata;
use records::{PartitionLog, ProducerSequence, Record, RecordContent};
use settings::{Acks, Settings};
use sim::figure::PlottedQuantity;
use sim::prelude::*;
use std::cmp::Reverse;

// `#[sim::protocol]` finds these modules by name.
use checks::{invariants, monitor, scan};
use display::{figures, measure, names, view, whiteboard};

/// Kafka's replication protocol, based on in-sync replicas.
#[derive(Clone, Debug)]
pub struct KafkaLogLab;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(work, stop_on_disk_failure)]
pub enum Actor {
    Controller(Box<Controller>),
    Broker(Box<Broker>),
    Consumer(Box<Consumer>),
    Client(Box<Client<ClientState>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// A broker sends a heartbeat to the controller, or a consumer sends one to the coordinator.
    Heartbeat,
    /// The controller checks for brokers whose session has expired.
    Session,
    /// A follower resends its fetch request for this partition.
    Fetch(u16),
    /// A broker checks for lagging followers and, as coordinator, for expired sessions and transactions.
    LagCheck,
    /// A broker saves its high watermarks to disk.
    Checkpoint,
    /// A consumer finishes processing a record from this partition.
    Processing(u16),
    /// A consumer retries its pending request for this partition.
    ConsumerRetry(u16),
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    nodes = settings.brokers + 1 + settings.consumers,
    roles = ["leader", "controller", "coordinator"],
    setting_warnings = lab::setting_warnings
)]
impl Protocol for KafkaLogLab {
    type Durable = Durable;
    type Write = DiskRecord;

    fn history_guarantees(settings: &Settings) -> Vec<&'static str> {
        // With fewer acknowledgements, a producer may be told of an offset that another record then takes.
        let durable = ["no-lost-write", "no-duplicate", "no-inconsistent-offsets", "no-G1a"];
        durable.into_iter().filter(|_| settings.acks == settings::Acks::All).collect()
    }

    fn start(durable: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        let me = context.me();
        if me.is_client() {
            Actor::Client(Box::new(Client::start(ClientState::default(), context)))
        } else if me == context.settings().controller_id() {
            Actor::Controller(Box::new(Controller::start(durable, context)))
        } else if me > context.settings().controller_id() {
            Actor::Consumer(Box::new(Consumer::start(recovery, context)))
        } else {
            Actor::Broker(Box::new(Broker::start(durable, recovery, context)))
        }
    }

    fn handle(actor: &mut Actor, event: Event, context: &mut Context<'_>) {
        actor.handle(event, context);
        if let Actor::Client(client) = actor {
            client::complete_acks_zero_sends(client, context);
        }
    }

    /// Returns the node with the given role. If several brokers claim it, picks the one in the highest epoch.
    fn who(role: &str, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        if role == "controller" {
            return Some(cluster.settings.controller_id());
        }
        let epoch = |it: &Broker| match role {
            "coordinator" => it.is_coordinator().then(|| it.leader_epoch(coordinator::COORDINATOR_PARTITION)),
            _ => it.highest_epoch_as_leader(),
        };
        let leaders = cluster.running(Actor::broker).filter_map(|(id, it)| Some((epoch(it)?, Reverse(id))));
        leaders.max().map(|(_, id)| id.0)
    }

    fn addressee(verb: &str, actor: ActorId, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        Some(if verb == "elect" { cluster.settings.controller_id() } else { actor })
    }

    fn check_verb(verb: &str, arguments: &[Arc<str>]) -> Result<(), String> {
        match verb {
            "elect" if arguments.is_empty() => Ok(()),
            "elect" => Err("expected nothing after the broker's name, as in “elect n2”".to_owned()),
            _ => ClientState::read(verb, arguments).map(|_| ()),
        }
    }

    fn initial_value(quantity: PlottedQuantity, settings: &Settings) -> Option<(ActorId, f64)> {
        (quantity == display::measure::ISR_SIZE_METRIC)
            .then(|| (settings.controller_id(), settings.brokers.into()))
    }
}
