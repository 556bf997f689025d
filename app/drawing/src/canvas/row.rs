//! The layout in which the actors form one row, clients first, each above a card with its list.
//!
//! Neighbours have a straight link, and the other links arch over the actors between them. A partition is a vertical line.

use actions::within::Within;
use eframe::egui::{Pos2, Rangef, Vec2, pos2};
use sim::ActorId;
use sim::collections::ordered::SortedMap;

/// The widest that an actor's column gets, in points.
const MAX_COLUMN_WIDTH: f32 = 250.0;
/// The sizes at scale 1, in points.
const NODE_RADIUS: f32 = 42.0;
const HEADING_HEIGHT: f32 = 34.0;
const ITEM_HEIGHT: f32 = 52.0;
/// The room below the cards for the labels of marks and for notes, at scale 1.
const FOOTER_HEIGHT: f32 = 170.0;
/// The room above the actors' centres for crowns and arches, in radii.
const HEADROOM: f32 = 3.7;
/// How far a link arches if it passes over one, two, three or more actors, in radii.
const ARCH_HEIGHTS: [f32; 4] = [1.5, 2.05, 2.25, 2.4];

/// What the cards need room for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowContents {
    /// Two items each.
    ShortLists,
    /// Three items each, with notes and the labels of marks below.
    AnnotatedLists,
}

/// The measurements of a row, in scene coordinates.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Row {
    /// The actors, from left to right.
    pub actors: Vec<ActorId>,
    pub first_x: f32,
    pub column_width: f32,
    pub radius: f32,
    pub centre_y: f32,
    pub card_width: f32,
    pub cards_top: f32,
    pub heading_height: f32,
    pub item_height: f32,
    /// Where a full card ends.
    cards_bottom: f32,
}

impl Row {
    /// `actors` must be sorted, which puts the nodes first.
    pub(super) fn new(actors: &[ActorId], size: Vec2, contents: RowContents) -> Self {
        let (nodes, clients) = actors.split_at(actors.partition_point(|actor| actor.is_node()));
        let count = actors.len().max(1) as f32;
        let column_width = (size.x / count).within(8.0, MAX_COLUMN_WIDTH);
        let card_width =
            column_width - (0.2 * column_width).within(2.0, 50.0) * (column_width / 160.0).min(1.0);

        let (items, footer) = match contents {
            RowContents::ShortLists => (2.0, 28.0),
            RowContents::AnnotatedLists => (3.0, FOOTER_HEIGHT),
        };
        let natural_height = (HEADROOM + 1.4) * NODE_RADIUS + HEADING_HEIGHT + items * ITEM_HEIGHT + footer;
        let scale = (size.y / natural_height).within(0.36, 1.15);
        let radius = (NODE_RADIUS * scale).min(0.27 * column_width);
        let heading_height = (HEADING_HEIGHT * scale).min(0.32 * card_width).max(20.0);
        let item_height = (ITEM_HEIGHT * scale).min(0.6 * card_width).max(20.0);

        let to_cards = radius + (0.4 * radius).max(11.0);
        let height = HEADROOM * radius + to_cards + heading_height + items * item_height + footer * scale;
        let centre_y = ((size.y - height) / 2.0).max(0.0) + HEADROOM * radius;
        Self {
            actors: [clients, nodes].concat(),
            first_x: (size.x - column_width * (count - 1.0)) / 2.0,
            column_width,
            radius,
            centre_y,
            card_width,
            cards_top: centre_y + to_cards,
            cards_bottom: centre_y + to_cards + heading_height + items * item_height,
            heading_height,
            item_height,
        }
    }

    fn column_of(&self, actor: ActorId) -> Option<usize> {
        self.actors.iter().position(|other| *other == actor)
    }

    /// How far the link between two actors arches, in points, or `None` if they are neighbours and so need no arch.
    pub(super) fn arch_height(&self, from: ActorId, to: ActorId) -> Option<f32> {
        let passed = self.column_of(from)?.abs_diff(self.column_of(to)?).checked_sub(2)?;
        Some(ARCH_HEIGHTS[passed.min(ARCH_HEIGHTS.len() - 1)] * self.radius)
    }

    pub(super) fn x_of(&self, actor: ActorId) -> Option<f32> {
        Some(self.first_x + self.column_width * self.column_of(actor)? as f32)
    }

    /// The lines between neighbours that are on different `sides` of a partition, each from its top.
    pub(super) fn boundaries(&self, sides: &SortedMap<ActorId, u8>) -> Vec<Vec<Pos2>> {
        let span = Rangef::new(self.centre_y - (HEADROOM - 0.55) * self.radius, self.cards_bottom);
        let affected = Vec::from_iter(self.actors.iter().filter(|actor| sides.contains_key(actor)));
        let divided = affected.windows(2).filter(|pair| sides.get(pair[0]) != sides.get(pair[1]));
        let places = divided.filter_map(|pair| Some(self.x_of(*pair[1])? - self.column_width / 2.0));
        places.map(|x| vec![pos2(x, span.min), pos2(x, span.max)]).collect()
    }
}
