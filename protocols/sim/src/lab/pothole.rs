//! The description of a planted bug.

/// A planted bug: a switch that injects a classic mistake into the protocol.
#[derive(Clone, Copy, Debug)]
pub struct Pothole {
    /// The ID of the on/off parameter that enables the bug.
    pub id: &'static str,
    /// The assignment that enables the bug, such as `ack_before_fsync=on`.
    pub set: &'static str,
    /// The display title, such as `Acknowledge before fsync`.
    pub title: &'static str,
    /// The IDs of the guarantees and invariants that the bug can violate.
    pub breaks: &'static [&'static str],
}
