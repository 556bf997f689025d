//! Membership protocols, which track the nodes that belong to a cluster and detect those that have failed.
//!
//! In [`swim`], members probe each other, gossip the results, and refute false suspicions.
//!
//! Knows: the kernel (`sim`).
//! Never knows: a checker, another family, a screen. Only monitors know which members are really up.

#[rustfmt::skip]
mod deprecated;
pub mod swim;

/// The source code of this crate's labs, for the app's code viewer.
pub static SOURCE_FILES: &[sim::rules::LabSource] = sim::rules::lab_sources!();
