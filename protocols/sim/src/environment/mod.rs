//! What surrounds a protocol: clocks, disks, the network, sites, groups, randomness and resource budgets.

pub mod budget;
pub mod clock;
pub(crate) mod disk;
pub mod groups;
pub mod network;
pub mod random;
pub mod sites;
