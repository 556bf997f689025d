//! The record of a violated guarantee, which every kind of checker produces.

use sim::ids::{EventId, OperationId};
use sim::time::Time;

/// A violation of a guarantee.
#[derive(Clone, Debug, PartialEq)]
pub struct GuaranteeViolation {
    /// The time of the violation.
    pub at: Time,
    /// The event at which the guarantee was violated.
    pub event: EventId,
    /// A one-sentence description of the violation.
    pub sentence: String,
    /// The client operations involved in the violation.
    pub operations: Vec<OperationId>,
}
