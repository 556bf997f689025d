//! Consensus protocols, in which nodes agree on one log even if a minority of them fails. Raft, Paxos and PBFT all replicate
//! the same key-value store ([`store`]) for the same clients ([`requests`]). For comparison, [`blocks`] has a blockchain, whose
//! decisions are never final, and a signed log, which relies on a single operator.
//!
//! The labs are [`raft::LAB`], [`paxos::LAB`], [`pbft::LAB`] and [`blocks::LAB`]. To read one, start with [`raft::RaftStore`], which
//! implements [`sim::Protocol`], and [`raft::node::RaftNode`], which is one server.
//!
//! This crate builds on the simulation kernel (`sim`). It must not depend on a checker, another family of labs or the user
//! interface.
//!
#![doc = include_str!("example.md")]

pub mod blocks;
mod names;
mod overrides;
pub mod paxos;
pub mod pbft;
pub mod raft;
mod requests;
mod store;
mod whiteboard_helpers;

/// The source code of this crate's labs, for the app's code viewer.
pub static SOURCE_FILES: &[sim::rules::LabSource] = sim::rules::lab_sources!();
