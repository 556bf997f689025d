//! Labs about services that call each other over an unreliable network, and about keeping brief faults brief.
//!
//! [`calls`] covers retries and overload in a tiered system. [`jobs`] covers durable execution of workflows. [`functions`] covers
//! serverless functions in front of a database that does not scale with them. [`scale`] compares a replicated monolith with
//! microservices.
//!
//! Knows: the kernel (`sim`).
//! Never knows: a checker, another family, a screen.

#[rustfmt::skip]
mod deprecated;
pub mod calls;
mod charts;
pub mod functions;
pub mod jobs;
mod outcome_window;
pub mod scale;

/// The source code of this crate's labs, for the app's code viewer.
pub static SOURCE_FILES: &[sim::rules::LabSource] = sim::rules::lab_sources!();
