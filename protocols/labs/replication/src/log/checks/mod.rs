//! The lab's invariants, and the code that checks them. None of it is part of the protocol.

pub(crate) mod invariants;
pub(crate) mod lost_records;
pub(crate) mod monitor;
pub(crate) mod processing_checker;
pub(crate) mod replication_checker;
pub(crate) mod scan;
