//! The nodes, clients and services of a cluster that runs a learner's program.

pub(crate) mod budgets;
pub(crate) mod client;
pub(crate) mod fact;
pub(crate) mod groups;
pub(crate) mod limits;
pub(crate) mod message;
pub(crate) mod node;
pub(crate) mod service;
pub(crate) mod storage;
