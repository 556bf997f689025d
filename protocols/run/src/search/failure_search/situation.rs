//! The situations that a drill can set up on purpose.

use serde::{Deserialize, Serialize};

/// A situation in which replicated systems often break. None depends on what a program calls its messages or timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Situation {
    /// The cluster relies on a lagging node while it catches up, or just afterwards, and then loses its leader. In each round,
    /// the drill delays a follower or its acknowledgements. The leader commits with only that follower, and crashes. Then the
    /// clients read.
    CatchUp,
    /// Messages arrive, or arrive again, long after they were sent. The drill holds back copies of the messages of some
    /// requests, and delivers them during a later outage.
    OldMessage,
    /// Admin requests overlap other requests, and a fault interrupts them. Nodes crash part of the way through some requests, and
    /// admin requests follow before the cluster has cleaned up.
    Admin,
}

impl Situation {
    /// Every situation.
    pub const ALL: &[Self] = &[Self::CatchUp, Self::OldMessage, Self::Admin];

    /// The situation's name in a test's `aim:` line.
    pub fn name(self) -> &'static str {
        match self {
            Self::CatchUp => "catch-up",
            Self::OldMessage => "old-message",
            Self::Admin => "admin",
        }
    }

    /// A noun phrase that describes the situation to a student.
    pub fn description(self) -> &'static str {
        match self {
            Self::CatchUp => "faults while a lagging node catches up, or just afterwards",
            Self::OldMessage => "messages that arrive, or arrive again, much later",
            Self::Admin => "admin requests and crashes in the middle of other requests",
        }
    }
}
