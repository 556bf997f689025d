//! Checks the workload's guarantees, a task's requirements and the program's own invariants.

pub mod invariants;
pub mod maelstrom;
pub(crate) mod majority_monitor;
pub(crate) mod monitor;
pub(crate) mod own_invariants;
pub(crate) mod registers;
pub(crate) mod requirements;
pub(crate) mod scan;
pub(crate) mod trivial;
pub(crate) mod written_keys;
