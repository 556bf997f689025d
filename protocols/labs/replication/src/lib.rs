//! Replication protocols, which keep copies of the same data on several nodes consistent without running consensus for every
//! step.
//!
//! - [`dynamo`]: a leaderless store in which any replica accepts writes and readers resolve conflicts.
//! - [`log`]: a Kafka-style log with a leader and a set of in-sync replicas.
//! - [`chain`]: chain and primary-backup replication, with a separate manager that decides membership.
//! - [`derived`]: a cache, a search index and an AI assistant, all derived from one primary store.
//! - [`documents`]: CRDTs for a shared document that devices edit while offline.
//! - [`regions`]: a store that spans three regions, with follower reads and data residency rules.
//!
//! Each of these modules exports its lab as `LAB`, such as [`dynamo::LAB`]. To read one, start with [`dynamo::DynamoLab`], which
//! implements [`sim::Protocol`], and [`dynamo::node::Node`], which is one replica.
//!
//! This crate builds on the simulation kernel (`sim`). It must not depend on a checker, another family of labs or the user
//! interface.
//!
#![doc = include_str!("example.md")]

mod arguments;
mod caller;
pub mod chain;
pub mod derived;
pub mod documents;
pub mod dynamo;
pub mod log;
mod notes;
pub mod regions;
mod whiteboard_helpers;

/// The source code of this crate's labs, for the app's code viewer.
pub static SOURCE_FILES: &[sim::rules::LabSource] = sim::rules::lab_sources!();
