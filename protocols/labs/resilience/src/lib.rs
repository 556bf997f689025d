//! Labs about services that call each other over an unreliable network, and about keeping brief faults brief.
//!
//! [`calls`] covers retries and overload in a tiered system. [`jobs`] covers durable execution of workflows. [`functions`] covers
//! serverless functions in front of a database that does not scale with them. [`scale`] compares a replicated monolith with
//! microservices.
//!
//! Each of these modules exports its lab as `LAB`, such as [`calls::LAB`]. To read one, start with [`calls::OverloadLab`], which
//! implements [`sim::Protocol`], and [`calls::overload_protection`], which has the retry budget and the circuit breaker.
//!
//! This crate builds on the simulation kernel (`sim`). It must not depend on a checker, another family of labs or the user
//! interface.
//!
#![doc = include_str!("example.md")]

pub mod calls;
mod charts;
pub mod functions;
pub mod jobs;
mod outcome_window;
pub mod scale;

/// The source code of this crate's labs, for the app's code viewer.
pub static SOURCE_FILES: &[sim::rules::LabSource] = sim::rules::lab_sources!();
