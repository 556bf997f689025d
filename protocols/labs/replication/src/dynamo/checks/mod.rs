//! The lab's invariants, and the code that checks them. None of it is part of the protocol.

pub(crate) mod freshness;
pub mod invariants;
pub(crate) mod monitor;
pub(crate) mod replaced_values;
pub(crate) mod scan;
