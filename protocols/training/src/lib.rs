//! Labs about distributed machine learning.
//!
//! [`descent`] covers data-parallel gradient descent: each worker computes the gradient of its share of a batch, and a ring
//! all-reduce or a parameter server sums the gradients.
//!
//! Knows: the kernel (`sim`).
//! Never knows: a checker, another family, a screen.

#[rustfmt::skip]
mod deprecated;
pub mod descent;

/// The source code of this crate's labs, for the app's code viewer.
pub static SOURCE_FILES: &[sim::rules::LabSource] = sim::rules::lab_sources!();
