//! Labs about sharding: how data is partitioned, which server owns each shard, and how that changes under load.
//!
//! [`placement`] implements seven placement schemes as pure functions. [`store`] is a key-value store that runs on any of them, with
//! a shard map, moves and splits. [`index`] reproduces two outages of a metadata service that every server depends on.
//!
//! Knows: the kernel (`sim`).
//! Never knows: a checker, another family, a screen.

#[rustfmt::skip]
mod deprecated;
pub mod index;
pub mod placement;
pub mod store;

/// The source code of this crate's labs, for the app's code viewer.
pub static SOURCE_FILES: &[sim::rules::LabSource] = sim::rules::lab_sources!();

crate::deprecated::aliases!(crate);
