//! Membership protocols, which track the nodes that belong to a cluster and detect those that have failed.
//!
//! In [`swim`], members probe each other, gossip the results, and refute false suspicions.
//!
//! The lab is [`swim::LAB`]. To read it, start with [`swim::Swim`], which implements [`sim::Protocol`], and
//! [`Member`](swim::member::Member), which is one node. Members report what they observe as a [`swim::Fact`].
//!
//! This crate builds on the simulation kernel (`sim`). It must not depend on a checker, another family of labs or the user
//! interface. Only monitors know which members are really up.
//!
#![doc = include_str!("example.md")]

pub mod swim;

/// The source code of this crate's labs, for the app's code viewer.
pub static SOURCE_FILES: &[sim::rules::LabSource] = sim::rules::lab_sources!();
