//! Labs about distributed machine learning.
//!
//! [`descent`] covers data-parallel gradient descent: each worker computes the gradient of its share of a batch, and a ring
//! all-reduce or a parameter server sums the gradients.
//!
//! The lab is [`descent::LAB`]. To read it, start with [`descent::DistributedTraining`], which implements [`sim::Protocol`], and
//! its two kinds of node: [`Worker`](descent::worker::Worker) and [`ParameterServer`](descent::server::ParameterServer).
//!
//! This crate builds on the simulation kernel (`sim`). It must not depend on a checker, another family of labs or the user
//! interface.
//!
#![doc = include_str!("example.md")]

pub mod descent;

/// The source code of this crate's labs, for the app's code viewer.
pub static SOURCE_FILES: &[sim::rules::LabSource] = sim::rules::lab_sources!();
