//! Distributed transaction protocols, each of which moves money atomically between the shards of a bank.
//!
//! [`two_phase`] (two-phase commit) holds locks until the outcome is decided. No reader sees money in
//! transit, but a participant blocks if the coordinator never recovers. [`saga`] commits each step on its own
//! and runs compensating transactions on failure. Nothing blocks, but intermediate states are visible. Both
//! use the [`bank`] workload.
//!
//! The two multi-version protocols use the [`household`] workload. [`percolator`] provides snapshot isolation
//! without a central coordinator: readers roll abandoned transactions forward or back. [`spanner`] assigns
//! externally consistent commit timestamps, using clocks with bounded uncertainty ([`clocks::truetime`]).
//!
//! [`isolation`] has a single database, which runs the learner's SQL as PostgreSQL would.
//!
//! Each protocol's module exports its lab as `LAB`, such as [`two_phase::LAB`]. To read one, start with
//! [`two_phase::TwoPhaseCommit`], which implements [`sim::Protocol`], and its two kinds of node:
//! [`Coordinator`](two_phase::coordinator::Coordinator) and [`Shard`](two_phase::shard::Shard).
//!
//! This crate depends on the simulation kernel (`sim`), on `clocks` and on `sql`. It must not depend on
//! another protocol family or the UI.
//!
#![doc = include_str!("example.md")]

mod bank;
mod collections;
mod household;
pub mod isolation;
mod names;
pub mod percolator;
pub mod saga;
pub mod spanner;
pub mod two_phase;
mod whiteboard_helpers;

/// The source code of this crate's labs, for the app's code viewer.
pub static SOURCE_FILES: &[sim::rules::LabSource] = sim::rules::lab_sources!();
