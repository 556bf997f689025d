//! The lab's invariants, and the code that checks them. None of it is part of the protocol.

pub mod invariants;
pub(crate) mod monitor;
#[cfg(test)]
pub(crate) mod paper_tests;
pub(crate) mod premises;
pub(crate) mod scan;
