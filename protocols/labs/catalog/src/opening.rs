//! What each lab shows when it opens.
//!
//! A lab opens on the first panel of its whiteboard, unless it is listed here. Links name those panels by position, so their order
//! cannot change, and some of the best figures are drawn only on request.

use sim::Lab;

/// How a lab opens for free play.
#[derive(Clone, Copy, Debug)]
pub struct Opening {
    /// The ID of the panel to show.
    pub figure: &'static str,
    /// The settings that the panel needs, if the lab's defaults do not suit it.
    pub settings: &'static [&'static str],
}

const OPENINGS: [(&str, Opening); 6] = [
    ("dynamo", Opening { figure: "responses", settings: &[] }),
    ("sharding", Opening { figure: "ring", settings: &["placement=ring"] }),
    ("saga", Opening { figure: "steps", settings: &[] }),
    // With three acceptors, a laptop has room for the logs below the votes.
    ("paxos", Opening { figure: "votes", settings: &["nodes=3"] }),
    ("training", Opening { figure: "exchange", settings: &[] }),
    ("bully", Opening { figure: "ring", settings: &[] }),
];

/// Returns `None` if the lab opens on its first panel.
pub fn opening(lab: &dyn Lab) -> Option<Opening> {
    OPENINGS.iter().find(|(id, _)| *id == lab.about().id).map(|(_, opening)| *opening)
}

#[cfg(test)]
mod tests {
    #[test]
    fn each_opening_belongs_to_a_lab() {
        for (id, _) in super::OPENINGS {
            assert!(crate::lab(id).is_some(), "{id}");
        }
    }
}
