//! A name plate: the area beside an actor that holds its name and caption, such as "broker n1".

use eframe::egui::{Align2, Rect, Vec2};
use sim::ActorId;

/// The side of an actor on which its name plate is placed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NamePlateSide {
    Below,
    Right,
    Left,
}

impl NamePlateSide {
    /// The direction from the actor to the plate.
    pub fn outward_direction(self) -> Vec2 {
        match self {
            Self::Below => Vec2::DOWN,
            Self::Right => Vec2::RIGHT,
            Self::Left => Vec2::LEFT,
        }
    }

    /// Returns the point of the name plate that is nearest to the actor, such as the top centre for a plate below it.
    pub fn plate_anchor(self) -> Align2 {
        match self {
            Self::Below => Align2::CENTER_TOP,
            Self::Right => Align2::LEFT_CENTER,
            Self::Left => Align2::RIGHT_CENTER,
        }
    }
}

/// The optional texts that fit on a name plate besides the actor's ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct NamePlateContents {
    /// Whether the plate shows the actor's component name before its ID, as in "broker n1".
    pub shows_actor_kind: bool,
    /// Whether a caption fits under the name.
    pub has_caption: bool,
}

/// The rectangle beside an actor that is reserved for its name, such as "broker n1", and a line of caption below the name.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct NamePlate {
    pub actor: ActorId,
    pub side: NamePlateSide,
    pub contents: NamePlateContents,
    pub rect: Rect,
}
