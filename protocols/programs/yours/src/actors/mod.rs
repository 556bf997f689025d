//! The nodes, clients and services of a cluster that runs a learner's program.

pub(crate) mod budgets;
pub mod client;
pub(crate) mod fact;
pub(crate) mod groups;
pub(crate) mod limits;
pub mod message;
pub mod node;
pub(crate) mod service;
pub(crate) mod storage;
