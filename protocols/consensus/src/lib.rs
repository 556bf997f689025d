//! Consensus protocols, in which nodes agree on one log even if a minority of them fails. Raft, Paxos and PBFT all replicate
//! the same key-value store ([`store`]) for the same clients ([`requests`]). For comparison, [`blocks`] has a blockchain, whose
//! decisions are never final, and a signed log, which relies on a single operator.
//!
//! Knows: the kernel (`sim`).
//! Never knows: a checker, another family, a screen.

#[rustfmt::skip]
mod deprecated;
pub mod blocks;
mod names;
mod overrides;
pub mod paxos;
pub mod pbft;
pub mod raft;
pub mod requests;
pub mod store;
mod whiteboard_helpers;

/// The source code of this crate's labs, for the app's code viewer.
pub static SOURCE_FILES: &[sim::rules::LabSource] = sim::rules::lab_sources!();
