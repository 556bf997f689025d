//! Protocols about time: what physical and logical clocks can and cannot say about the order of events.
//!
//! [`board`] compares five clocks on the same messages: wall clocks synchronised by [`sync`], Lamport, vector
//! and hybrid logical clocks ([`logical`]), and uncertainty intervals ([`truetime`]). [`snapshot`] records a
//! consistent global state with the Chandy-Lamport algorithm. [`lock`] is a lease-based lock service whose
//! clients may pause for longer than their lease.
//!
//! The labs are [`board::LAB`], [`snapshot::LAB`] and [`lock::LAB`]. The snapshot lab is small and uses most of `sim`, so it is a
//! good model for your own. Any lab can use [`LamportClock`](logical::LamportClock), [`VectorClock`](logical::VectorClock) and
//! [`HybridClock`](logical::HybridClock).
//!
//! This crate depends on the simulation kernel (`sim`). It must not depend on a checker, another protocol
//! family or the UI, and only monitors may read true time.
//!
#![doc = include_str!("example.md")]

pub mod board;
pub mod lock;
pub mod logical;
pub mod snapshot;
pub mod sync;
pub mod truetime;

/// The source code of this crate's labs, for the app's code viewer.
pub static SOURCE_FILES: &[sim::rules::LabSource] = sim::rules::lab_sources!();
