//! Linearizability: every operation appears to take effect atomically at some point between its invocation and its
//! completion (Herlihy and Wing 1990).
//!
//! - [`zones`]: an incremental, nearly linear-time check for registers in which each value is written at most once.
//! - [`search`]: a resumable search for any model, exponential in the worst case.
//!
//! Histories of appends to strings and lists are first [rewritten](crate::append_rewrite) so that each value is written once.

pub mod search;
pub(crate) mod segment_tree;
pub mod zones;

use smallvec::SmallVec;

/// The zone algorithm cannot decide this history, for example because a value was written twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ZoneCheckUnsupported;

/// A linearizability violation: where it occurred and which operations are involved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinearizabilityViolation {
    /// The position in the history of the first event that violates linearizability.
    pub at: u64,
    /// The operations to blame, numbered in invocation order. They cannot be linearized even if every other operation is free to
    /// take effect at any time or not at all.
    pub suspects: SmallVec<u32, 4>,
}
