//! Layout for a lab that describes its [`Roster`]: each disc holds an icon, and a name plate beside it says "broker n1".
//!
//! Plates are placed together with the actors, so they stay still while the run plays. Where space is short, a plate first
//! loses its caption line and then its component name. An actor with no room for a plate shows its ID in its disc.

use eframe::egui::{Rect, Vec2, vec2};
use sim::ActorId;
use sim::lab::roster::Roster;

use super::actor_layout::{ActorGroupFrame, ActorLayout, ActorPosition, radius_with_status_rings};
use super::decorations;
use super::labels::LabelStyle;
use super::name_plate::{NamePlate, NamePlateContents, NamePlateSide};
use super::overlap::ElementOutline;
use crate::theme::{FontWeight, TextSize};

/// The node radii to try when laying out actors with name plates, in points, largest first.
const NODE_RADII_TO_TRY: [f32; 9] = [38.0, 32.0, 27.0, 23.0, 20.0, 16.5, 13.9, 12.5, 11.0];
/// The largest radius for a node whose name is smaller than [`LARGE_FONT_SIZE`].
const MAX_USUAL_RADIUS: f32 = 27.0;
/// The size of the names in a scene, in points.
pub(super) const LARGE_FONT_SIZE: f32 = 15.0;
/// The space reserved for the caption under an actor's name, in points: its minimum width (x) and its height (y).
pub(super) const CAPTION_SIZE: Vec2 = vec2(52.0, 14.0);
/// The height of the title at the top of the frame around a group of actors, in points.
pub(super) const ACTOR_GROUP_TITLE_HEIGHT: f32 = 19.0;
/// The horizontal and vertical space between a group of actors and the frame around it, in points.
pub(super) const ACTOR_GROUP_FRAME_PADDING: Vec2 = vec2(6.0, 2.0);

/// Lays out the actors' name labels ("name plates") and the frames around groups of actors. It holds the measured sizes of the
/// names and group titles.
pub(super) struct NamePlatePlanner<'a> {
    pub actor_descriptions: &'a Roster,
    /// The actors to lay out, in ascending order of ID.
    pub sorted_actor_ids: &'a [ActorId],
    /// For each actor in `sorted_actor_ids`, the text size of its ID alone ("n1") and of its component name and ID ("broker n1").
    short_and_full_name_sizes: Vec<[Vec2; 2]>,
    /// The width needed for each group's title, in points, in the order of `actor_descriptions.groups()`.
    pub group_title_widths: Vec<f32>,
    is_large: bool,
}

impl<'a> NamePlatePlanner<'a> {
    /// Measures every actor's name and every group's title with `measure_text`. `font_size` is the size of the names, in points.
    pub fn new(
        actor_descriptions: &'a Roster,
        sorted_actor_ids: &'a [ActorId],
        font_size: f32,
        measure_text: &mut dyn FnMut(LabelStyle, &str) -> Vec2,
    ) -> Self {
        let mut roster = Self {
            actor_descriptions,
            sorted_actor_ids,
            short_and_full_name_sizes: Vec::new(),
            group_title_widths: Vec::new(),
            is_large: font_size >= LARGE_FONT_SIZE,
        };
        for actor in sorted_actor_ids {
            let style = LabelStyle::proportional_sized(font_size, FontWeight::Semibold);
            roster.short_and_full_name_sizes.push([
                measure_text(style, &actor.to_string()),
                measure_text(style, &actor_descriptions.kind_prefixed_id(*actor)),
            ]);
        }
        for group in actor_descriptions.groups() {
            roster.group_title_widths.push(
                measure_text(LabelStyle::proportional(TextSize::Label, FontWeight::Medium), &group.name).x
                    + 17.0,
            );
        }
        roster
    }

    /// The node radii to try in `area`, largest first. Large discs would leave little of a low canvas for the links.
    pub fn radii_to_try(&self, area: Rect) -> impl Iterator<Item = f32> + use<> {
        let max =
            if self.is_large { area.height() / 7.0 } else { (area.height() / 9.0).min(MAX_USUAL_RADIUS) };
        NODE_RADII_TO_TRY.into_iter().filter(move |radius| *radius <= max.max(14.0))
    }

    /// The size of an actor's name plate with the given contents.
    pub fn plate_size(&self, actor: ActorId, contents: NamePlateContents) -> Vec2 {
        let index = self.sorted_actor_ids.iter().position(|other| *other == actor);
        let name = index.map_or(Vec2::ZERO, |index| {
            self.short_and_full_name_sizes[index][usize::from(contents.shows_actor_kind)]
        });
        let min_width = if contents.shows_actor_kind { CAPTION_SIZE.x } else { 0.0 };
        if contents.has_caption { vec2(name.x.max(min_width), name.y + CAPTION_SIZE.y) } else { name }
    }

    /// Builds an actor's name plate on the given side, without checking for overlaps.
    pub fn name_plate_beside(
        &self,
        position: &ActorPosition,
        side: NamePlateSide,
        contents: NamePlateContents,
    ) -> NamePlate {
        let at = position.at + side.outward_direction() * name_plate_offset(position, side);
        let rect = side.plate_anchor().anchor_size(at, self.plate_size(position.actor, contents));
        NamePlate { actor: position.actor, side, contents, rect }
    }

    /// Places the nodes on an ellipse and gives the actors name plates. It uses the largest node size at which every plate has a
    /// full name and a caption, or else the size at which the plates show the most. Returns `None` if no size fits.
    pub fn place_nodes_on_ellipse(&self, area: Rect) -> Option<ActorLayout> {
        let framed = if self.actor_descriptions.groups().is_empty() { 0.0 } else { 1.0 };
        let area = Rect::from_min_max(area.min + vec2(0.0, ACTOR_GROUP_TITLE_HEIGHT * framed), area.max)
            .shrink2(ACTOR_GROUP_FRAME_PADDING * framed);
        let widest =
            self.short_and_full_name_sizes.iter().map(|[_, name]| name.x).fold(CAPTION_SIZE.x, f32::max)
                + 6.0;
        let mut best: Option<(f32, ActorLayout)> = None;
        for radius in self.radii_to_try(area) {
            for (aside, below) in
                [(widest, 34.0), (widest, 0.0), (widest / 4.0, 34.0), (0.0, 20.0), (0.0, 0.0)]
            {
                if below > 0.0 && area.height() < 200.0 && area.width() > 600.0 {
                    continue;
                }
                let inner = Rect::from_min_max(area.min + vec2(aside, 0.0), area.max - vec2(aside, below));
                let Some(mut ring) = ActorLayout::try_on_wide_ellipse(self.sorted_actor_ids, inner, radius)
                else {
                    continue;
                };
                if !has_room_for_fault_badges(&ring.spots) {
                    continue;
                }
                let quality = self.add_and_score_plates(&mut ring, area);
                if quality >= 1.0 {
                    return Some(ring);
                }
                if best.as_ref().is_none_or(|(best, _)| quality > *best) {
                    best = Some((quality, ring));
                }
            }
        }
        best.map(|(_, ring)| ring)
    }

    /// Gives every actor in `layout` a name plate, if one fits within `area`. Returns a score for comparing layouts, from 0 (no
    /// plates) to 1 (every actor has a plate with its component name and a caption).
    pub fn add_and_score_plates(&self, layout: &mut ActorLayout, area: Rect) -> f32 {
        const PLATE_CONTENTS_WITH_PREFERENCE_SCORES: [(NamePlateContents, f32); 3] = [
            (NamePlateContents { shows_actor_kind: true, has_caption: true }, 1.0),
            (NamePlateContents { shows_actor_kind: true, has_caption: false }, 0.75),
            (NamePlateContents { shows_actor_kind: false, has_caption: false }, 0.25),
        ];
        let mut best = 0.0;
        // Large plates that are placed early can take the room of later ones, so smaller forms are tried for all too.
        for forms in [&PLATE_CONTENTS_WITH_PREFERENCE_SCORES[..], &PLATE_CONTENTS_WITH_PREFERENCE_SCORES[1..]]
        {
            let (mut plates, mut quality) = (Vec::new(), 0.0);
            for position in &layout.spots {
                for (contents, worth) in forms {
                    if let Some(plate) =
                        self.best_non_overlapping_plate(position, *contents, layout, &plates, area)
                    {
                        plates.push(plate);
                        quality += worth;
                        break;
                    }
                }
            }
            if quality > best {
                (best, layout.name_plates) = (quality, plates);
            }
        }
        best / layout.spots.len().max(1) as f32
    }

    /// Returns the best name plate to the left of, to the right of or below the actor, or `None` if none fits without overlap.
    /// The best is the one that is in the way of the fewest of the actor's links.
    fn best_non_overlapping_plate(
        &self,
        position: &ActorPosition,
        contents: NamePlateContents,
        layout: &ActorLayout,
        placed_plates: &[NamePlate],
        area: Rect,
    ) -> Option<NamePlate> {
        let site = layout.regions.iter().find(|region| region.rect.contains(position.at));
        let area = site.map_or(area, |site| {
            site.rect.with_min_y(site.rect.top() + ACTOR_GROUP_TITLE_HEIGHT).shrink(1.0)
        });
        let mut best: Option<(usize, NamePlate)> = None;
        let (first, last) = if position.actor.is_client() {
            (NamePlateSide::Left, NamePlateSide::Below)
        } else {
            (NamePlateSide::Below, NamePlateSide::Left)
        };
        for side in [first, last, NamePlateSide::Right] {
            let mut plate = self.name_plate_beside(position, side, contents);
            if side == NamePlateSide::Below {
                let inwards =
                    (area.left() - plate.rect.left()).max(0.0) + (area.right() - plate.rect.right()).min(0.0);
                plate.rect = plate.rect.translate(vec2(inwards, 0.0));
            }
            let mut rect = plate.rect.expand2(vec2(3.0, 0.0));
            if side == NamePlateSide::Below {
                // The name moves up while no badge is in its way.
                rect.min.y = position.at.y + radius_with_status_rings(position.radius);
            }
            let others = || layout.spots.iter().filter(|other| other.actor != position.actor);
            let covers = |other: &ActorPosition| {
                outline_with_fault_badges(other).overlap_depth_with_rect(rect) > 0.0
                    || bounds_with_leader_crown(other).expand2(vec2(-9.0, 0.0)).intersects(rect)
            };
            if !area.expand(0.1).contains_rect(plate.rect)
                || others().any(covers)
                || placed_plates.iter().any(|other| other.rect.intersects(rect))
            {
                continue;
            }
            let crosses = |other: &&ActorPosition| {
                (other.actor.is_node() || position.actor.is_node())
                    && self.actor_descriptions.are_connected(position.actor, other.actor)
                    && (other.at - position.at).normalized().dot(side.outward_direction()) > 0.6
            };
            let links = others().filter(crosses).count();
            if best.is_none_or(|(least, _)| links < least) {
                best = Some((links, plate));
            }
        }
        best.map(|(_, plate)| plate)
    }

    /// Adds a titled frame to `layout.regions` for each group of actors that the lab defines. A frame is skipped if it would
    /// extend outside `area`, or touch another frame or an actor outside the group.
    pub fn add_actor_group_frames(&self, layout: &mut ActorLayout, area: Rect) {
        for (group, title) in self.actor_descriptions.groups().iter().zip(&self.group_title_widths) {
            let (mut frame, mut others) = (Rect::NOTHING, Vec::new());
            for position in &layout.spots {
                let plate = layout.name_plate_of(position.actor).map_or(Rect::NOTHING, |plate| plate.rect);
                if group.members.contains(&position.actor) {
                    frame = frame.union(bounds_with_leader_crown(position)).union(plate);
                } else {
                    others.extend([bounds_with_leader_crown(position), plate]);
                }
            }
            frame = frame.expand2(ACTOR_GROUP_FRAME_PADDING);
            frame.min.y -= ACTOR_GROUP_TITLE_HEIGHT - ACTOR_GROUP_FRAME_PADDING.y;
            others.extend(layout.regions.iter().map(|region| region.rect));
            let is_free = |frame: &Rect| {
                frame.is_positive()
                    && area.expand(2.0).contains_rect(*frame)
                    && !others.iter().any(|other| other.intersects(frame.shrink(0.5)))
            };
            let lacking = (title - frame.width()).max(0.0) / 2.0;
            let widened = [1.0, 0.8, 0.5, 0.0].map(|share| frame.expand2(vec2(lacking * share, 0.0)));
            if let Some(rect) = widened.into_iter().find(is_free) {
                layout.regions.push(ActorGroupFrame { name: group.name.as_str().into(), rect });
            }
        }
    }
}

/// Returns the distance from an actor's centre to the near edge of its name plate, in points. A plate below the actor also leaves
/// space for fault badges.
pub(super) fn name_plate_offset(position: &ActorPosition, side: NamePlateSide) -> f32 {
    let badges = decorations::radius_with_badges(position) - 1.0;
    if side == NamePlateSide::Below {
        badges.max(radius_with_status_rings(position.radius))
    } else {
        radius_with_status_rings(position.radius) + 3.0
    }
}

/// Returns the area that an actor can cover: its disc or square, its timer and selection rings and, for a node, any fault badges.
fn outline_with_fault_badges(position: &ActorPosition) -> ElementOutline {
    let far = radius_with_status_rings(position.radius);
    if position.actor.is_node() {
        ElementOutline::Disc(position.at, far.max(decorations::radius_with_badges(position) - 1.0))
    } else {
        ElementOutline::Box(Rect::from_center_size(position.at, Vec2::splat(2.0 * far)))
    }
}

/// Whether the nodes are far enough apart that no node's fault badges can touch another node or its rings.
pub(super) fn has_room_for_fault_badges(positions: &[ActorPosition]) -> bool {
    let nodes = || positions.iter().filter(|position| position.actor.is_node());
    nodes().all(|one| {
        let mut others = nodes().filter(|other| other.actor != one.actor);
        others.all(|other| {
            one.at.distance(other.at)
                >= decorations::radius_with_badges(one) + radius_with_status_rings(other.radius)
        })
    })
}

/// Returns the bounding box of an actor and its status rings. For a node, it includes space for a leader's crown icon, whether or
/// not the node is the leader now.
pub(super) fn bounds_with_leader_crown(position: &ActorPosition) -> Rect {
    let body =
        Rect::from_center_size(position.at, Vec2::splat(2.0 * radius_with_status_rings(position.radius)));
    if position.actor.is_node() { body.union(decorations::crown_rect(position)) } else { body }
}
