//! The lab's invariants, and the code that checks them. None of it is part of the protocol.

pub mod invariants;
pub(crate) mod lost_records;
pub mod monitor;
pub(crate) mod processing_checker;
pub(crate) mod replication_checker;
pub(crate) mod scan;
