//! The description of a planted bug.

/// A planted bug: a switch that injects a classic mistake into the protocol.
#[derive(Clone, Copy, Debug)]
pub struct Pothole {
    /// The ID of the on/off parameter that enables the bug.
    pub id: &'static str,
    /// The `PARAM=VALUE` assignment that enables the bug, such as `ack_before_fsync=on`.
    pub set: &'static str,
    /// The display title, such as `Acknowledge before fsync`.
    pub title: &'static str,
    /// The IDs of the properties that the bug can violate: consistency guarantees such as `linearizable`, or the lab's own
    /// invariants.
    pub breaks: &'static [&'static str],
}
