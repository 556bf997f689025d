//! Decides which guarantees a run keeps, which of them the lab offers, and what is to blame for a violation.

pub(crate) mod blame;
pub(crate) mod breach;
pub mod guarantee_status;
pub mod guarantees;
pub mod ineffective_commands;
pub mod live_checker;
pub(crate) mod liveness;
pub(crate) mod lost_writes;
pub(crate) mod missing_claims;
pub(crate) mod offered_guarantees;
pub mod outage;
pub mod warnings;
