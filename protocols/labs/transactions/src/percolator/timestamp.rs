//! The logical timestamps that the oracle issues.

use serde::Serialize;

/// A logical timestamp. The oracle issues them in increasing order, and never the same one twice.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, sim::Display, sim::ToValue,
)]
#[display("{it}")]
#[value(self.0)]
pub struct Timestamp(pub u64);
