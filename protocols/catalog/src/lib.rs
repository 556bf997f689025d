//! The list of labs: the one place that names them all.
//!
//! Knows: every protocol family.
//! Never knows: what is done with a lab.

use sim::{Lab, Labs};

/// Every lab, in the order a menu shows them.
pub const LABS: &Labs = &ALL;

/// This must be a `static`. A constant is copied into every crate that names it, and each of those crates would compile the
/// kernel's generic code for every lab again.
static ALL: [&dyn Lab; 26] = [
    &consensus::raft::LAB,
    &replication::dynamo::LAB,
    &replication::chain::LAB,
    &replication::log::LAB,
    &replication::regions::LAB,
    &replication::documents::LAB,
    &replication::derived::LAB,
    &sharding::store::LAB,
    &sharding::index::LAB,
    &transactions::two_phase::LAB,
    &transactions::saga::LAB,
    &transactions::percolator::LAB,
    &transactions::spanner::LAB,
    &resilience::calls::LAB,
    &resilience::jobs::LAB,
    &resilience::functions::LAB,
    &resilience::scale::LAB,
    &clocks::board::LAB,
    &clocks::snapshot::LAB,
    &clocks::lock::LAB,
    &consensus::pbft::LAB,
    &consensus::paxos::LAB,
    &consensus::blocks::LAB,
    &membership::swim::LAB,
    &training::descent::LAB,
    &yours::LAB,
];

/// The lab of that name.
pub fn lab(id: &str) -> Option<&'static dyn Lab> {
    LABS.iter().copied().find(|lab| lab.about().id == id)
}
