//! Builds the text of messages and labels.
//!
//! This is a crate of its own because the simulator, the checkers and the workloads do not depend on each other. Some results end
//! up in traces, so a change here can change trace hashes.

pub mod english;
pub mod escape;
pub mod shorten;
pub mod spelling;
