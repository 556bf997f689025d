//! Checks histories of concurrent operations against consistency models and explains each violation.
//!
//! A lab does not call this crate. It names a model from [`models`] and claims each [`Guarantee`](names::Guarantee) by ID, and
//! Potholes checks its clients' history.
//!
//! Within the workspace, this crate depends only on `text`. It must not know about the simulator, protocols or the UI,
//! and it must not use the wall clock, threads, I/O or hash-map iteration order.
//!
//! Pass the events of a run to a [`LinearizabilityMonitor`] as they happen, and ask for the [`LinearizabilityVerdict`] at any time. After a
//! violation, [`LinearizabilityMonitor::start_counterexample_search`] searches incrementally for a [`ViolationProof`] (a minimal counterexample).
//!
//! ```
//! use check::{Invocation, LinearizabilityMonitor, LinearizabilityVerdict, Outcome, SingleValueModel, Value};
//!
//! let mut monitor = LinearizabilityMonitor::new(SingleValueModel::KeyValue);
//! monitor.record_invocation(1, Invocation::write(0, 2, None, "milk"))?;
//! monitor.record_completion(2, 0, Outcome::Ok, [])?;
//! monitor.record_invocation(3, Invocation::write(1, 2, None, "salt"))?;
//! monitor.record_completion(4, 1, Outcome::Ok, [])?;
//! monitor.record_invocation(5, Invocation::read(2, 2, None))?;
//! monitor.record_completion(6, 2, Outcome::Ok, [Value::from("milk")])?;
//! assert_eq!(monitor.verdict(), LinearizabilityVerdict::Broken { at: 6, key: None });
//! assert_eq!(monitor.verdict_at(5), LinearizabilityVerdict::Holds);
//!
//! let mut search = monitor.start_counterexample_search().expect("it is broken");
//! while !search.advance(1000) {}
//! let explanation = search.evidence().expect("it is done").explain();
//! assert_eq!(
//!     explanation.headline,
//!     "c2 read milk after its own write of salt had been acknowledged. No order that respects real time explains both."
//! );
//! # Ok::<(), check::RejectedEventError>(())
//! ```
//!
//! # Modules by topic
//! - [`read`] and [`mod@write`]: parse and serialise history files. [`mod@check`]: check a complete history.
//! - [`history`]: [`Value`], [`Operation`], [`Invocation`], [`Outcome`] and [`History`].
//! - [`models`]: the [`Model`] trait for sequential specifications, and [`SingleValueModel`] for registers and key-value stores.
//! - [`linearizable`]: [`linearizable::zones::RegisterZoneChecker`] for registers, and [`linearizable::search::LinearizabilitySearch`] for any
//!   model.
//! - [`consistency`]: weaker single-object models, such as sequential and causal consistency, session guarantees and
//!   bounded staleness.
//! - [`isolation`]: transaction histories and isolation levels.
//! - [`linearizability_monitor`]: [`LinearizabilityMonitor`], the incremental linearizability checker.
//! - [`live`]: [`LiveCheckers`], which checks all guarantees of a run incrementally.
//! - [`mod@proof`]: counterexamples ([`Explains`], [`ViolationProof`], [`ProofOrderingConstraint`]) and their explanation in prose ([`ViolationExplanation`]).

pub mod append_rewrite;
pub mod check;
pub mod consistency;
mod english;
mod explanation;
mod history;
mod intern;
pub mod isolation;
mod kafka;
mod linearizability_monitor;
pub mod linearizable;
pub mod live;
pub mod models;
pub mod names;
mod proof;
pub mod read;
pub mod sorting;
mod txn;
mod value;
mod versioned;
pub mod write;

pub use explanation::ViolationExplanation;
pub use history::{History, HistoryError, Invocation, Operation, Outcome};
pub use linearizability_monitor::{LinearizabilityMonitor, LinearizabilityVerdict, RejectedEventError};
pub use live::LiveCheckers;
pub use models::{Model, ModelError, RegisterCall, SingleValueModel};
pub use proof::{Explains, OrderingConstraintReason, ProofOrderingConstraint, ViolationProof};
pub use value::{Value, Values};
pub use versioned::versioned_operation_label;
