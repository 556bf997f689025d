//! The contents of a simulated disk: durable state and unsynced writes. Disk timing and faults are in `kernel`.

pub use crate::protocol::storage::Disk;
