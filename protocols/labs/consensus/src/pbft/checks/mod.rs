//! The lab's invariants, and the code that checks them. None of it is part of the protocol.

pub mod invariants;
pub(crate) mod monitor;
pub(crate) mod scan;
