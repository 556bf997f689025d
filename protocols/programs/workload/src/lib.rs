//! Maelstrom's workloads: generating requests, interpreting responses, and the guarantees to check.
//!
//! Choose a [`Workload`]. Its [`WorkloadClient`] generates each [`WorkloadRequest`], and turns the response into a [`RequestOutcome`].
//!
//! Within the workspace, this crate depends only on `derive`. It knows nothing of transport, time, threads or I/O.
//!
//! ```
//! use serde_json::json;
//! use workload::{RequestOutcome, Workload, WorkloadClient, WorkloadRequest};
//!
//! let workload: Workload = "lin-kv".parse()?;
//! let mut client = WorkloadClient::new(workload, 0, 1);
//! let request = WorkloadRequest::parse(workload, "write", &["1", "2"])?;
//! assert_eq!(request.body, json!({"type": "write", "key": 1, "value": 2}));
//! let outcome = client.handle_response(&request, &json!({"type": "write_ok", "in_reply_to": 7}));
//! assert_eq!(outcome, Ok(RequestOutcome::Ok(vec![])));
//! let wrong = client.handle_response(&request, &json!({"type": "ok"})).unwrap_err();
//! assert_eq!(wrong, "the type must be “write_ok” or “error”, but it is “ok”");
//! # Ok::<(), String>(())
//! ```
//!
//! # Workloads
//! | workload | requests and responses | guarantee |
//! |-|-|-|
//! | `echo` | `echo{echo}` → `{echo}` | the response repeats the request, which [`WorkloadClient::handle_response`] checks |
//! | `unique-ids` | `generate` → `{id}` | no ID is issued twice |
//! | `broadcast` | `broadcast{message}`, `read` → `{messages}` | no acknowledged or observed value is lost |
//! | `g-set` | `add{element}`, `read` → `{value}` | no acknowledged or observed value is lost |
//! | `pn-counter`, `g-counter` | `add{delta}`, `read` → `{value}` | the final reads return the sum |
//! | `lin-kv` | `read{key}` → `{value}`, `write{key,value}`, `cas{key,from,to}` | linearizable |
//! | `kafka` | `send{key,msg}` → `{offset}`, `poll{offsets}` → `{msgs}`, `commit_offsets{offsets}`, `list_committed_offsets{keys}` → `{offsets}` | the rules of [`KafkaLogChecker`]: no message is lost, skipped, reordered or fabricated |
//! | `lock` | `acquire`, `release` | mutual exclusion |
//! | `election` | `leader` → `{leader, term}` | at most one leader per term ([`LeaderByTerm`]) |
//! | `txn-list-append`, `txn-rw-register` | `txn{txn}` → `{txn}` | strict serializability |
//!
//! Requests and results have the form that the models of `check` expect (`protocols/check/src/models/mod.rs`).
//! [`Workload::checker_model_name`] names the model, and [`Workload::guarantee_ids_to_check`] lists what to check. In that form, each generated ID is
//! a separate object, keyed by itself. The protocol is Maelstrom's (`doc/protocol.md` and `doc/workloads.md` in
//! github.com/jepsen-io/maelstrom).

mod client;
mod election_checker;
mod error;
mod kafka_checker;
mod kafka_generator;
mod maelstrom_client;
mod mix;
mod request;
mod response;
mod service;
#[cfg(test)]
mod tests;
mod topology;
mod violation_line;

use std::fmt;
use std::str::FromStr;
use text::shorten;

use serde::{Serialize, Serializer};

pub use client::{LogEndOffsets, WorkloadClient, WorkloadOptions};
pub use election_checker::LeaderByTerm;
pub use election_checker::named_leader;
pub use error::{ErrorCode, error_code};
pub use kafka_checker::{KafkaLogChecker, LogAnomaly, SuccessfulResponse};
pub use kafka_generator::{KafkaConsumer, KafkaGenerator};
pub use maelstrom_client::{MaelstromClient, ToleratedFlaw};
pub use request::WorkloadRequest;
pub use response::RequestOutcome;
pub use service::MaelstromService;
pub use topology::Topology;
pub use violation_line::parse_violation;

/// The service that a cluster must implement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Workload {
    /// Echoes each request.
    Echo,
    /// Generates unique IDs.
    UniqueIds,
    /// Broadcasts messages to all nodes.
    Broadcast,
    /// A grow-only set.
    GSet,
    /// A counter that can be incremented and decremented.
    PnCounter,
    /// A grow-only counter.
    GCounter,
    /// A key-value store that is linearizable.
    LinKv,
    /// Kafka-style append-only logs with offsets.
    Kafka,
    /// Transactions that append to lists and read them.
    TxnListAppend,
    /// Transactions that write and read registers.
    TxnRwRegister,
    /// A distributed lock. This is not a Maelstrom workload.
    Lock,
    /// Leader election. This is not a Maelstrom workload.
    Election,
}

impl Workload {
    /// All workloads.
    pub const ALL: &'static [Workload] = &[
        Workload::Echo,
        Workload::UniqueIds,
        Workload::Broadcast,
        Workload::GSet,
        Workload::PnCounter,
        Workload::GCounter,
        Workload::LinKv,
        Workload::Kafka,
        Workload::TxnListAppend,
        Workload::TxnRwRegister,
        Workload::Lock,
        Workload::Election,
    ];

    /// The workload's name as Maelstrom spells it, such as `lin-kv`.
    pub fn name(self) -> &'static str {
        match self {
            Workload::Echo => "echo",
            Workload::UniqueIds => "unique-ids",
            Workload::Broadcast => "broadcast",
            Workload::GSet => "g-set",
            Workload::PnCounter => "pn-counter",
            Workload::GCounter => "g-counter",
            Workload::LinKv => "lin-kv",
            Workload::Kafka => "kafka",
            Workload::TxnListAppend => "txn-list-append",
            Workload::TxnRwRegister => "txn-rw-register",
            Workload::Lock => "lock",
            Workload::Election => "election",
        }
    }

    /// The name of the model in the `check` crate that verifies this workload's history, such as `kv`. Empty for `echo` and
    /// `election`, which are checked as responses arrive.
    pub fn checker_model_name(self) -> &'static str {
        match self {
            Workload::Echo => "",
            Workload::UniqueIds => "unique-ids",
            Workload::Broadcast | Workload::GSet => "set",
            Workload::PnCounter | Workload::GCounter => "counter",
            Workload::LinKv => "kv",
            Workload::Kafka => "kafka",
            Workload::TxnListAppend => "list-append",
            Workload::TxnRwRegister => "rw-register",
            Workload::Lock => "mutex",
            Workload::Election => "",
        }
    }

    /// The IDs of the consistency guarantees to check this workload's history against, such as `linearizable`. The list is empty
    /// for `echo` and `election`, which are checked as responses arrive. It is also empty for `kafka`, which needs no selection
    /// because all of the `check` crate's log guarantees apply.
    pub fn guarantee_ids_to_check(self) -> &'static [&'static str] {
        match self {
            Workload::Echo | Workload::Kafka | Workload::Election => &[],
            Workload::UniqueIds | Workload::LinKv | Workload::Lock => &["linearizable"],
            Workload::Broadcast | Workload::GSet => &["no-lost-write"],
            Workload::PnCounter | Workload::GCounter => &["interval-counter"],
            Workload::TxnListAppend | Workload::TxnRwRegister => &["strict-serializable"],
        }
    }

    /// Whether clients read the final state once writes have stopped and the cluster has had time to converge. See
    /// [`WorkloadClient::next_final_read`].
    pub fn has_final_reads(self) -> bool {
        matches!(self.checker_model_name(), "set" | "counter" | "kafka")
    }

    /// Whether the checker ignores all reads except the final ones ([`WorkloadClient::next_final_read`]). This holds for the
    /// counter workloads, whose earlier reads may be stale.
    pub fn checks_only_final_reads(self) -> bool {
        matches!(self, Workload::PnCounter | Workload::GCounter)
    }
}

impl fmt::Display for Workload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for Workload {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        let found = Self::ALL.iter().find(|workload| workload.name() == name);
        found.copied().ok_or_else(|| {
            let known: Vec<&str> = Self::ALL.iter().map(|workload| workload.name()).collect();
            format!("unknown workload “{}”. The workloads are {}", shorten::after(name, 40), known.join(", "))
        })
    }
}

impl Serialize for Workload {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}
