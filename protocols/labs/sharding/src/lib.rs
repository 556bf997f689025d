//! Labs about sharding: how data is partitioned, which server owns each shard, and how that changes under load.
//!
//! [`placement`] implements seven placement schemes as pure functions. [`store`] is a key-value store that runs on any of them, with
//! a shard map, moves and splits. [`index`] reproduces two outages of a metadata service that every server depends on.
//!
//! The labs are [`store::LAB`] and [`index::LAB`]. Your own lab can place its shards with [`placement::assign_shards`] and any
//! [`PlacementScheme`](placement::PlacementScheme).
//!
//! This crate builds on the simulation kernel (`sim`). It must not depend on a checker, another family of labs or the user
//! interface.
//!
#![doc = include_str!("example.md")]

pub mod index;
pub mod placement;
pub mod store;

/// The source code of this crate's labs, for the app's code viewer.
pub static SOURCE_FILES: &[sim::rules::LabSource] = sim::rules::lab_sources!();
