//! Places all text on the canvas so that it overlaps no other text, actor or ring.
//!
//! Discs, squares, crowns and badges have fixed positions. Text takes the remaining space in priority order: names (on their
//! plates, if any), the selected message, clients' pending operations, node captions, other messages, and broadcast labels. An
//! actor with a plate has its captions under its name. Any other caption may go on any side of its actor; if no side is free,
//! it is omitted and appears only in the tooltip. A message pill travels from ring to ring, shifts slightly to avoid
//! obstacles, and becomes a dot while its label does not fit.

use std::fmt::Write as _;
use std::sync::Arc;

use actions::text_format::truncate_with_ellipsis;
use actions::within::Within;
use eframe::egui::{Align, Align2, Galley, Painter, Pos2, Rect, Vec2, emath::TSTransform, pos2, vec2};
use sim::view::{ActorStatus, ActorView, InFlightMessageView};
use sim::{ActorId, MessageId};

use super::actor_layout::{
    ActorGroupFrame, ActorLayout, ActorPosition, MIN_RADIUS_TO_FIT_NAME, radius_with_status_rings,
};
use super::decorations;
use super::labels::{LabelCache, LabelStyle};
use super::link_path::LinkPath;
use super::name_plate::{NamePlate, NamePlateSide};
use super::name_plates;
use super::network_geometry::{DeliveryState, DrawnMessage, NetworkGeometry, NetworkGeometryInputs};
use super::overlap::{PaintedElement, PaintedElementKind};
use crate::theme::{FontWeight, TextSize};

/// The radius of a node's disc, in points, at which its text is drawn at the nominal font size. Text scales with the radius
/// relative to this.
const NOMINAL_DISC_RADIUS: f32 = 28.0;
/// The smallest radius, in points, at which a node's disc can hold a caption under its name.
const MIN_RADIUS_FOR_INNER_CAPTION: f32 = 21.0;
/// The maximum length of a node name that is drawn inside the node's disc, in characters. Longer names go beside it.
const MAX_NAME_CHARS_IN_DISC: usize = 4;
/// When the canvas has more actors than this, a node name that does not fit inside its disc is shown only for leaders and
/// selected nodes.
const MAX_ACTORS_WITH_TEXT_LABELS: usize = 30;
/// The horizontal and vertical padding between a message label's text and its rounded box, in points.
const MESSAGE_PILL_PADDING: Vec2 = vec2(9.0, 3.0);
/// The minimum gap between a text and any other element on the canvas, in points.
const MIN_TEXT_GAP: f32 = 2.0;
/// Text avoids the crosses that mark lost messages only while there are at most this many crosses.
const MAX_LOSS_MARKERS_TO_AVOID: usize = 16;
/// The maximum number of broadcasts that get a label at one time. More labels would only hide each other.
const MAX_BROADCAST_LABELS: usize = 8;
/// The number of writes among which a beginner's label looks for the value that a message copies.
const MAX_RECENT_WRITES: usize = 8;
/// The geometry of the queue indicator: (size of one bar, distance between bars, maximum number of bars).
pub const QUEUE_INDICATOR_GEOMETRY: (Vec2, f32, u32) = (vec2(13.0, 3.5), 5.0, 4);

/// The emphasis with which text is painted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TextEmphasis {
    /// The normal text colour.
    Normal,
    /// Less prominent text, such as captions and the names of nodes that are down.
    Secondary,
    /// Faint text, for actors that have not been started.
    Faint,
}

/// A laid-out text and its position on the screen.
pub struct PlacedText {
    /// The actor that the text belongs to. `None` for region titles and broadcast labels.
    pub of: Option<ActorId>,
    pub rect: Rect,
    pub galley: Arc<Galley>,
    /// The emphasis, which selects the text's colour.
    pub ink: TextEmphasis,
    /// Whether to paint a background behind the text, because links may run under it.
    pub ground: bool,
}

/// The label of an in-flight message, drawn in a rounded box (a pill) that moves along the link.
pub struct MessageLabelPill {
    /// The index of the labelled message in [`NetworkGeometry::messages`], the list of messages being drawn.
    pub courier: usize,
    pub rect: Rect,
    /// The laid-out label.
    pub galley: Arc<Galley>,
}

/// The graphic that shows how many messages are queued at an actor. It is a small stack of bars, drawn next to the number.
pub struct QueueLengthIndicator {
    /// The length of the queue.
    pub count: u32,
    /// The bottom right corner of the lowest bar.
    pub corner: Pos2,
}

/// All placed text for one frame of the canvas.
#[derive(Default)]
pub struct PlacedCanvasTexts {
    /// All text other than message pills, such as actor names, captions and queue lengths.
    pub texts: Vec<PlacedText>,
    /// The labels of in-flight messages, in the same order as the list of drawn messages, [`NetworkGeometry::messages`].
    pub pills: Vec<MessageLabelPill>,
    /// The queue length indicators drawn beside actors that have a non-empty queue.
    pub stacks: Vec<QueueLengthIndicator>,
    /// The outlines of all elements that must not overlap.
    pub things: Vec<PaintedElement>,
}

/// The inputs for text placement: the scene and how it is displayed.
#[derive(Clone, Copy)]
pub struct TextLayoutInputs<'a> {
    pub scene: &'a NetworkGeometryInputs<'a>,
    /// The geometry of links and messages.
    pub placed: &'a NetworkGeometry,
    /// The transform from scene to screen coordinates.
    pub to_screen: TSTransform,
    /// The screen area that text must stay inside.
    pub room: Rect,
    /// The protocol's word for a numbered period of leadership, such as `term` in Raft. It appears in node captions, as in "term
    /// 3".
    pub version_word: &'a str,
    /// Whether to draw the simplified view for the welcome screen. It omits details such as lab-specific captions, term numbers
    /// and queue lengths.
    pub plain: bool,
    /// The client that is labelled "you".
    pub you: Option<ActorId>,
    /// The selected message.
    pub message: Option<MessageId>,
}

impl PlacedCanvasTexts {
    /// Lays out and places all text.
    pub fn new(inputs: TextLayoutInputs<'_>, label_cache: &mut LabelCache, painter: &Painter) -> Self {
        let mut writer = TextPlacer {
            inputs,
            label_cache,
            painter,
            placed_texts: Self::default(),
            text_buffer: String::new(),
        };
        writer.reserve_actor_outlines();
        writer.place_region_titles();
        writer.place_actor_names();
        let chosen = |message: &DrawnMessage| {
            inputs
                .scene
                .view
                .in_flight
                .get(message.flight)
                .is_some_and(|flight| Some(flight.id) == inputs.message)
        };
        writer.place_captions();
        // The selected message is placed in its usual order, so that labels do not swap places under the pointer.
        writer.place_message_pills(chosen);
        writer.place_broadcast_labels();
        writer.placed_texts
    }
}

/// Returns the name plates (labels beside the actors) to draw. Returns none when the canvas is zoomed out, because text has a
/// minimum size and would not fit.
pub(super) fn visible_name_plates(layout: &ActorLayout, to_screen: TSTransform) -> &[NamePlate] {
    if to_screen.scaling < 0.97 { &[] } else { &layout.name_plates }
}

struct TextPlacer<'a> {
    inputs: TextLayoutInputs<'a>,
    label_cache: &'a mut LabelCache,
    painter: &'a Painter,
    placed_texts: PlacedCanvasTexts,
    text_buffer: String,
}

impl TextPlacer<'_> {
    fn actors_on_screen(&self) -> impl Iterator<Item = (ActorPosition, &ActorView)> {
        let (scene, to_screen) = (self.inputs.scene, self.inputs.to_screen);
        // The view normally lists actors in the same order. Fall back to a search if it does not.
        scene.arrangement.spots.iter().zip(0usize..).filter_map(move |(position, index)| {
            let next = scene.view.actors.get(index).filter(|actor| actor.id == position.actor);
            let actor = next.or_else(|| scene.view.actor(position.actor))?;
            let (at, radius) = (to_screen * position.at, position.radius * to_screen.scaling);
            Some((ActorPosition { actor: position.actor, at, radius }, actor))
        })
    }

    fn name_plate_of(&self, actor: ActorId) -> Option<NamePlate> {
        visible_name_plates(self.inputs.scene.arrangement, self.inputs.to_screen)
            .iter()
            .find(|plate| plate.actor == actor)
            .copied()
    }

    fn lay_out_text(&mut self, style: LabelStyle, text: &str) -> Arc<Galley> {
        self.label_cache.cached_galley(self.painter, style, text)
    }

    fn is_area_free(&self, rect: Rect) -> bool {
        let wide = rect.expand(MIN_TEXT_GAP);
        // Avoid covering the cross of a recently lost message.
        let losses = &self.inputs.placed.losses;
        let lost = |at: Pos2| wide.expand(4.5).contains(self.inputs.to_screen * at);
        let row = self.inputs.scene.arrangement.row.as_ref();
        let cards_top = row.map(|row| (self.inputs.to_screen * pos2(0.0, row.cards_top)).y);

        self.inputs.room.contains_rect(rect)
            && cards_top.is_none_or(|top| rect.bottom() <= top)
            && (losses.len() > MAX_LOSS_MARKERS_TO_AVOID || !losses.iter().any(|loss| lost(loss.at)))
            && !self.placed_texts.things.iter().any(|thing| thing.outline.overlap_depth_with_rect(wide) > 0.0)
    }

    fn add_text(&mut self, kind: PaintedElementKind, text: PlacedText) {
        self.placed_texts.things.push(PaintedElement::from_rect(kind, text.rect));
        self.placed_texts.texts.push(text);
    }

    /// Records the space taken by node discs, client squares, leader crowns and fault badges, so that text is placed around them.
    fn reserve_actor_outlines(&mut self) {
        let mut things = Vec::with_capacity(2 * self.inputs.scene.arrangement.spots.len() + 16);
        for (position, actor) in self.actors_on_screen() {
            things.push(if position.actor.is_node() {
                PaintedElement::from_disc(
                    PaintedElementKind::Actor(position.actor),
                    position.at,
                    radius_with_status_rings(position.radius),
                )
            } else {
                let half = position.radius + (position.radius * 0.3).within(3.0, 6.5);
                PaintedElement::from_rect(
                    PaintedElementKind::Actor(position.actor),
                    Rect::from_center_size(position.at, Vec2::splat(2.0 * half)),
                )
            });
            if decorations::has_leader_crown(actor) {
                things.push(PaintedElement::from_rect(
                    PaintedElementKind::Crown(position.actor),
                    decorations::crown_rect(&position),
                ));
            }
            for (_, at, radius) in decorations::fault_badges(&position, actor) {
                things.push(PaintedElement::from_disc(PaintedElementKind::Badge(position.actor), at, radius));
            }
        }
        self.placed_texts.things = things;
    }

    /// Places each region's title in its top left corner, with its latency to other sites if that fits.
    fn place_region_titles(&mut self) {
        let inputs = self.inputs;
        for region in &inputs.placed.regions {
            let style = LabelStyle::proportional(TextSize::Label, FontWeight::Medium);
            let corner = inputs.to_screen * region.rect.min + vec2(8.0, 3.0);
            let room = (inputs.to_screen * region.rect.max).x - corner.x;
            let name = region.name.split(',').next().unwrap_or_default();
            let whole = self.lay_out_text(style, &region.name);
            let mut galley = if whole.size().x > room { self.lay_out_text(style, name) } else { whole };
            if galley.size().x > room {
                let letters = name.chars().count() as f32 * room / galley.size().x;
                galley = self.lay_out_text(
                    style,
                    &truncate_with_ellipsis(name, letters as usize - usize::from(letters >= 1.0)),
                );
            }
            let rect = Rect::from_min_size(corner, galley.size());
            self.add_text(
                PaintedElementKind::RegionTitle,
                PlacedText { of: None, rect, galley, ink: TextEmphasis::Secondary, ground: true },
            );
        }
    }

    fn place_actor_names(&mut self) {
        let inputs = self.inputs;
        let many = inputs.scene.arrangement.spots.len() > MAX_ACTORS_WITH_TEXT_LABELS;
        let positions: Vec<(ActorPosition, TextEmphasis, bool)> = self
            .actors_on_screen()
            .map(|(position, actor)| {
                let emphasis = match actor.status {
                    _ if position.actor.is_client() => TextEmphasis::Normal,
                    ActorStatus::Up | ActorStatus::Paused => TextEmphasis::Normal,
                    ActorStatus::Down => TextEmphasis::Secondary,
                    ActorStatus::NotStarted => TextEmphasis::Faint,
                };
                let is_prominent = inputs.scene.selection.contains_actor(position.actor)
                    || decorations::has_leader_crown(actor);
                (position, emphasis, is_prominent)
            })
            .collect();
        for (position, emphasis, is_prominent) in positions {
            if let Some(plate) = self.name_plate_of(position.actor) {
                self.place_name_on_plate(&position, &plate, emphasis);
                continue;
            }
            if position.actor.is_client() {
                self.place_client_name(&position);
                continue;
            }
            let _ = self.write_name_to_buffer(position.actor);
            let outside = self.text_buffer.len() > MAX_NAME_CHARS_IN_DISC
                || position.radius < MIN_RADIUS_TO_FIT_NAME - 0.5;
            if outside && many && !is_prominent {
                continue;
            }
            let points =
                TextSize::Subtitle.points() * (position.radius / NOMINAL_DISC_RADIUS).within(0.6, 3.0);
            let galley =
                self.lay_out_text_buffer(LabelStyle::proportional_sized(points, FontWeight::Semibold));
            let of = Some(position.actor);
            if !outside {
                let rect = Rect::from_center_size(position.at, galley.size());
                self.add_text(
                    PaintedElementKind::Name(position.actor),
                    PlacedText { of, rect, galley, ink: emphasis, ground: false },
                );
            } else if let Some((rect, _)) = self.find_space_beside_actor(&position, galley.size()) {
                self.add_text(
                    PaintedElementKind::Name(position.actor),
                    PlacedText { of, rect, galley, ink: emphasis, ground: true },
                );
            }
        }
    }

    /// Places an actor's name, such as "broker n1", at the top of its name plate.
    fn place_name_on_plate(&mut self, position: &ActorPosition, plate: &NamePlate, emphasis: TextEmphasis) {
        let TextLayoutInputs { scene, to_screen, .. } = self.inputs;
        let Some(actor) = scene.view.actor(position.actor) else { return };
        let has_caption = plate.contents.has_caption
            && (position.actor.is_client() || !self.status_caption(actor).is_empty());
        self.text_buffer.clear();
        if plate.contents.shows_actor_kind {
            self.text_buffer.extend([scene.arrangement.actor_descriptions.kind_of(position.actor).name, " "]);
        }
        let _ = write!(self.text_buffer, "{}", position.actor);
        let points = scene.arrangement.name_plate_font_size * to_screen.scaling.sqrt();
        let galley = self.lay_out_text_buffer(LabelStyle::proportional_sized(points, FontWeight::Semibold));
        let (room, size) = (to_screen * plate.rect, galley.size());
        let top = match plate.side {
            // The plate leaves room for a second badge, which is rare.
            NamePlateSide::Below if decorations::fault_badges(position, actor).count() < 2 => {
                position.at.y + radius_with_status_rings(position.radius)
            }
            NamePlateSide::Below => {
                position.at.y + name_plates::name_plate_offset(position, NamePlateSide::Below) + 0.1
            }
            _ if has_caption => position.at.y - (size.y + name_plates::CAPTION_SIZE.y) / 2.0,
            _ => position.at.y - size.y / 2.0,
        };
        let left = plate.side.plate_anchor().x().align_size_within_range(size.x, room.x_range()).min;
        let rect = Rect::from_min_size(pos2(left, top), size);
        self.add_text(
            PaintedElementKind::Name(position.actor),
            PlacedText { of: Some(position.actor), rect, galley, ink: emphasis, ground: true },
        );
    }

    /// Returns the rectangle and alignment for a text of this size under the last line of an actor's name plate, or `None` if
    /// that space is taken.
    fn find_space_below_plate(&self, plate: &NamePlate, size: Vec2) -> Option<(Rect, Align)> {
        let align = plate.side.plate_anchor().x();
        let above = self.placed_texts.texts.iter().rfind(|text| text.of == Some(plate.actor))?.rect;
        let room = self.inputs.room;
        let left = align.align_size_within_range(size.x, above.x_range()).min;
        let rect =
            Rect::from_min_size(pos2(left.within(room.left(), room.right() - size.x), above.bottom()), size);
        // A caption stays on its own side of a group's frame.
        let crosses = |region: &ActorGroupFrame| {
            let frame = self.inputs.to_screen * region.rect;
            frame.intersects(rect) && !frame.contains(above.center())
        };
        let is_free = room.expand(2.0).contains_rect(rect)
            && !self.placed_texts.things.iter().any(|thing| {
                // Two captions that touch would read as one.
                let gap = if matches!(thing.what, PaintedElementKind::Caption(_)) { 6.0 } else { 0.0 };
                thing.outline.overlap_depth_with_rect(rect.expand2(vec2(gap, 0.0))) > 0.5
            })
            && !self.inputs.placed.regions.iter().any(crosses);
        is_free.then_some((rect, align))
    }

    /// Puts an actor's display name in the text buffer. Returns true if that name is "you" instead of its ID.
    fn write_name_to_buffer(&mut self, actor: ActorId) -> bool {
        self.text_buffer.clear();
        let you = self.inputs.you == Some(actor);
        let _ = if you { write!(self.text_buffer, "you") } else { write!(self.text_buffer, "{actor}") };
        you
    }

    fn lay_out_text_buffer(&mut self, style: LabelStyle) -> Arc<Galley> {
        self.label_cache.cached_galley(self.painter, style, &self.text_buffer)
    }

    fn place_client_name(&mut self, position: &ActorPosition) {
        let half = position.radius;
        let points = TextSize::Body.points() * (half / 16.0).within(0.75, 1.25);
        // The "you" client also shows its ID, which is how the rest of the UI refers to it.
        let also = self.write_name_to_buffer(position.actor) && !self.inputs.plain && half >= 18.0;
        let galley = self.lay_out_text_buffer(LabelStyle::proportional_sized(points, FontWeight::Semibold));
        let at = position.at - vec2(0.0, if also { half * 0.34 } else { 0.0 });
        let rect = Rect::from_center_size(at, galley.size());
        let of = Some(position.actor);
        self.add_text(
            PaintedElementKind::Name(position.actor),
            PlacedText { of, rect, galley, ink: TextEmphasis::Normal, ground: false },
        );
        if also {
            self.text_buffer.clear();
            let _ = write!(self.text_buffer, "{}", position.actor);
            let galley = self.lay_out_text_buffer(LabelStyle::monospace(TextSize::Small));
            let rect = Rect::from_center_size(position.at + vec2(0.0, half * 0.48), galley.size());
            self.add_text(
                PaintedElementKind::Caption(position.actor),
                PlacedText { of, rect, galley, ink: TextEmphasis::Secondary, ground: false },
            );
        }
    }

    /// Finds a free rectangle of this size beside an actor, and the text alignment to use there.
    fn find_space_beside_actor(&self, position: &ActorPosition, size: Vec2) -> Option<(Rect, Align)> {
        if let Some(plate) = self.name_plate_of(position.actor) {
            return self.find_space_below_plate(&plate, size);
        }
        let far = radius_with_status_rings(position.radius) + MIN_TEXT_GAP + 0.5;
        let room = self.inputs.room;
        [
            (Align2::CENTER_TOP, vec2(0.0, far)),
            (Align2::LEFT_CENTER, vec2(far, 0.0)),
            (Align2::RIGHT_CENTER, vec2(-far, 0.0)),
            (Align2::CENTER_BOTTOM, vec2(0.0, -far)),
        ]
        .into_iter()
        .map(|(anchor, by)| {
            let rect = anchor.anchor_size(position.at + by, size);
            // Shift the text so that it does not hang off the canvas.
            let into = (room.left() - rect.left()).max(0.0) + (room.right() - rect.right()).min(0.0);
            (rect.translate(vec2(if anchor.x() == Align::Center { into } else { 0.0 }, 0.0)), anchor.x())
        })
        .find(|(rect, _)| self.is_area_free(*rect))
    }

    /// Positions the text around each actor: a client's pending operation, a node's status and the length of any message queue.
    fn place_captions(&mut self) {
        let view = self.inputs.scene.view;
        let positions: Vec<ActorPosition> = self.actors_on_screen().map(|(position, _)| position).collect();
        let folded =
            view.actors.len().saturating_sub(positions.len() + self.inputs.scene.arrangement.hidden_count);
        let stand_in = positions.iter().rfind(|position| position.actor.is_node()).filter(|_| folded > 0);
        if let Some(position) = stand_in {
            self.place_folded_count(position, folded);
        }
        for position in positions.iter().filter(|position| position.actor.is_client()) {
            let Some(actor) = view.actor(position.actor) else { continue };
            if !actor.badge.is_empty() && !self.inputs.plain {
                let galley = self.lay_out_text(LabelStyle::monospace(TextSize::Small), &actor.badge);
                self.place_caption_beside_actor(position, galley);
            }
            // In a row, the client's card shows its request.
            if let Some((what, whom)) = &actor.waiting
                && self.inputs.scene.arrangement.row.is_none()
            {
                self.place_pending_operation(position, what, whom);
            }
        }
        for position in positions.iter().filter(|position| position.actor.is_node()) {
            if let Some(actor) =
                view.actor(position.actor).filter(|actor| stand_in.is_none_or(|it| it.actor != actor.id))
            {
                self.place_node_caption(position, actor);
            }
        }
        if self.inputs.plain {
            return;
        }
        // An actor's own count includes expired timers, which would be mistaken for messages.
        let mut queued: sim::collections::ordered::SortedMap<ActorId, u32> = Default::default();
        for flight in view.in_flight.iter().filter(|it| it.waiting) {
            *queued.entry(flight.to).or_default() += 1;
        }
        for position in positions.iter().filter(|position| position.radius >= 10.0) {
            if let Some(count) = queued.get(&position.actor) {
                self.place_queue_indicator(position, *count);
            }
        }
    }

    /// Places the number of idle nodes that are not drawn next to the node that stands for them.
    fn place_folded_count(&mut self, position: &ActorPosition, count: usize) {
        let (text, ink) = (format!("+{count} idle"), TextEmphasis::Secondary);
        if self.try_place_wrapped_caption(position, &text, ink) {
            return;
        }
        let galley = self.lay_out_text(LabelStyle::monospace(TextSize::Small), &text);
        let offsets = (2..14_u8)
            .flat_map(|step| [Vec2::DOWN, Vec2::RIGHT, Vec2::LEFT].map(|way| way * 8.0 * f32::from(step)));
        let mut places = offsets.map(|by| Rect::from_center_size(position.at + by, galley.size()));
        if let Some(rect) = places.find(|rect| self.is_area_free(*rect)) {
            let text = PlacedText { of: Some(position.actor), rect, galley, ink, ground: true };
            self.add_text(PaintedElementKind::Caption(position.actor), text);
        }
    }

    fn place_caption_beside_actor(&mut self, position: &ActorPosition, galley: Arc<Galley>) {
        if let Some((rect, _)) = self.find_space_beside_actor(position, galley.size()) {
            let of = Some(position.actor);
            self.add_text(
                PaintedElementKind::Caption(position.actor),
                PlacedText { of, rect, galley, ink: TextEmphasis::Secondary, ground: true },
            );
        }
    }

    /// Places the caption for a client's pending operation: `operation` ("write tea") above `recipient` ("waits for n3"). If both
    /// lines do not fit, only `operation` is shown, or only its first word.
    fn place_pending_operation(&mut self, position: &ActorPosition, operation: &str, recipient: &str) {
        let size =
            if self.name_plate_of(position.actor).is_some() { TextSize::Small } else { TextSize::Secondary };
        let first = self.lay_out_text(LabelStyle::monospace(size), operation);
        let second =
            self.lay_out_text(LabelStyle::proportional(TextSize::Label, FontWeight::Regular), recipient);
        let size = vec2(first.size().x.max(second.size().x), first.size().y + second.size().y);
        let of = Some(position.actor);
        let both = if recipient.is_empty() { None } else { self.find_space_beside_actor(position, size) };
        if let Some((rect, align)) = both {
            self.placed_texts
                .things
                .push(PaintedElement::from_rect(PaintedElementKind::Caption(position.actor), rect));
            for (galley, top, emphasis) in [
                (first, rect.top(), TextEmphasis::Normal),
                (second.clone(), rect.bottom() - second.size().y, TextEmphasis::Secondary),
            ] {
                let x = align.align_size_within_range(galley.size().x, rect.x_range()).min;
                let rect = Rect::from_min_size(pos2(x, top), galley.size());
                self.placed_texts.texts.push(PlacedText { of, rect, galley, ink: emphasis, ground: true });
            }
            return;
        }
        let verb = operation.split([' ', '=']).next().unwrap_or_default();
        if !self.try_place_wrapped_caption(position, operation, TextEmphasis::Normal) {
            self.try_place_wrapped_caption(position, verb, TextEmphasis::Normal);
        }
    }

    /// Places a caption beside an actor, on two lines if one does not fit. Returns false if there is no room for either.
    fn try_place_wrapped_caption(&mut self, position: &ActorPosition, text: &str, ink: TextEmphasis) -> bool {
        let mut place = |text: &str| {
            let galley = self.lay_out_text(LabelStyle::monospace(TextSize::Small), text);
            let Some((rect, _)) = self.find_space_beside_actor(position, galley.size()) else { return false };
            let text = PlacedText { of: Some(position.actor), rect, galley, ink, ground: true };
            self.add_text(PaintedElementKind::Caption(position.actor), text);
            true
        };
        let middle =
            || text.match_indices(' ').map(|(at, _)| at).min_by_key(|at| at.abs_diff(text.len() / 2));
        place(text) || middle().is_some_and(|at| place(&[&text[..at], &text[at + 1..]].join("\n")))
    }

    /// Returns the caption that describes a node's state, such as "down" or "term 3". Returns an empty string if there is nothing
    /// to show.
    fn status_caption(&self, actor: &ActorView) -> String {
        let mut text = String::new();
        match (actor.status, actor.role) {
            (ActorStatus::Down, _) => text.push_str("down"),
            (ActorStatus::NotStarted, _) => {
                text.push_str(unstarted_node_label(self.inputs.scene.view.moment.at))
            }
            _ if self.inputs.plain => {}
            _ if !actor.badge.is_empty() => text.push_str(&actor.badge),
            (ActorStatus::Paused, None) => text.push_str("paused"),
            (_, Some(role)) if !self.inputs.version_word.is_empty() => {
                let _ = write!(text, "{} {}", self.inputs.version_word, role.version);
            }
            (ActorStatus::Up | ActorStatus::Paused, _) => {}
        }
        text
    }

    /// Places a node's status caption, such as "term 3", on its name plate, inside its disc or beside it. A small disc, or one in
    /// a crowd, gets a caption beside it only if the node is selected, is not up, or has a lab-specific caption (`actor.badge`).
    fn place_node_caption(&mut self, position: &ActorPosition, actor: &ActorView) {
        let text = self.status_caption(actor);
        if text.is_empty() {
            return;
        }
        let style =
            LabelStyle::monospace_sized(10.5 * (position.radius / NOMINAL_DISC_RADIUS).within(1.0, 2.0));
        let galley = self.lay_out_text(style, &text);
        if self.name_plate_of(position.actor).is_some() {
            self.try_place_wrapped_caption(position, &text, TextEmphasis::Secondary);
            return;
        }
        let is_selected = self.inputs.scene.selection.contains_actor(position.actor);
        let matters = !actor.badge.is_empty() || actor.status != ActorStatus::Up || is_selected;
        let is_crowded = self.inputs.scene.arrangement.spots.len() > MAX_ACTORS_WITH_TEXT_LABELS;
        if !self.try_place_caption_in_disc(position, &galley)
            && (matters || position.radius >= MIN_RADIUS_FOR_INNER_CAPTION && !is_crowded)
        {
            self.place_caption_beside_actor(position, galley);
        }
    }

    /// Tries to place a caption inside the disc, under the name, which moves up slightly. Returns false if it does not fit.
    fn try_place_caption_in_disc(&mut self, position: &ActorPosition, galley: &Arc<Galley>) -> bool {
        let (up, down) = (position.radius * 0.17, position.radius * 0.38);
        let corner = vec2(galley.size().x / 2.0, down + galley.size().y * 0.36);
        let name =
            self.placed_texts.texts.iter().position(|text| text.of == Some(position.actor) && !text.ground);
        let (Some(name), true) = (
            name,
            position.radius >= MIN_RADIUS_FOR_INNER_CAPTION && corner.length() <= position.radius + 1.0,
        ) else {
            return false;
        };
        let rect = Rect::from_center_size(position.at + vec2(0.0, down), galley.size());
        // The two lines may share the padding above and below their glyphs.
        let letters = rect.shrink2(vec2(0.0, rect.height() * 0.18));
        let badge = |thing: &&PaintedElement| thing.what == PaintedElementKind::Badge(position.actor);
        if self
            .placed_texts
            .things
            .iter()
            .filter(badge)
            .any(|thing| thing.outline.overlap_depth_with_rect(letters) > 0.0)
        {
            return false;
        }
        let text = &mut self.placed_texts.texts[name];
        text.rect = text.rect.translate(vec2(0.0, -up));
        let moved = text.rect;
        if let Some(thing) = self
            .placed_texts
            .things
            .iter_mut()
            .find(|thing| thing.what == PaintedElementKind::Name(position.actor))
        {
            *thing = PaintedElement::from_rect(thing.what, moved.shrink2(vec2(0.0, moved.height() * 0.18)));
        }
        self.placed_texts
            .things
            .push(PaintedElement::from_rect(PaintedElementKind::Caption(position.actor), letters));
        let of = Some(position.actor);
        self.placed_texts.texts.push(PlacedText {
            of,
            rect,
            galley: Arc::clone(galley),
            ink: TextEmphasis::Secondary,
            ground: false,
        });
        true
    }

    /// Places the indicator of an actor's message queue length at the first unoccupied corner around the actor. It is omitted if
    /// all four corners are occupied.
    fn place_queue_indicator(&mut self, position: &ActorPosition, queue_length: u32) {
        self.text_buffer.clear();
        let _ = write!(self.text_buffer, "{queue_length}");
        let galley = self.lay_out_text_buffer(LabelStyle::monospace(TextSize::Small));
        let (bar, apart, max_bars) = QUEUE_INDICATOR_GEOMETRY;
        let tall = (bar.y + apart * (queue_length.min(max_bars) - 1) as f32).max(galley.size().y);
        let size = vec2(bar.x + 4.0 + galley.size().x, tall);
        let far = radius_with_status_rings(position.radius) * 0.74 + MIN_TEXT_GAP;
        let sides = [(-1.0, 1.0), (1.0, 1.0), (-1.0, -1.0), (1.0, -1.0)].map(|(x, y)| {
            let middle = position.at + vec2(x * (far + size.x / 2.0), y * (far + size.y / 2.0));
            Rect::from_center_size(middle, size)
        });
        let Some(rect) = sides.into_iter().find(|rect| self.is_area_free(*rect)) else { return };
        self.placed_texts
            .things
            .push(PaintedElement::from_rect(PaintedElementKind::Queue(position.actor), rect));
        let figures = Align2::LEFT_BOTTOM.anchor_size(rect.left_bottom(), galley.size());
        let of = Some(position.actor);
        self.placed_texts.texts.push(PlacedText {
            of,
            rect: figures,
            galley,
            ink: TextEmphasis::Normal,
            ground: true,
        });
        self.placed_texts
            .stacks
            .push(QueueLengthIndicator { count: queue_length, corner: rect.right_bottom() });
    }

    /// A message's label for a beginner, who has not met the protocol's names. Internal coordination has none.
    fn plain_label(&self, flight: &InFlightMessageView) -> Option<String> {
        if flight.from.is_client() || flight.to.is_client() {
            return Some(flight.label.to_string());
        }

        if !flight.is_request {
            return None;
        }

        // A message copies one of the last few writes before it was sent.
        let operations = &self.inputs.scene.timeline.operations;
        let earlier = &operations[..operations.partition_point(|operation| operation.invoked <= flight.sent)];
        let written = earlier.iter().rev().filter_map(|operation| operation.input.last());
        let mut recent = written.take(MAX_RECENT_WRITES).map(ToString::to_string);
        let value = recent.find(|value| flight.label.contains(value.trim()))?;
        Some(format!("copy {}", value.trim()))
    }

    /// Places a label for each in-flight message, unless it is queued at its receiver. Background traffic such as heartbeats is
    /// skipped, as are labels with no free space, but the selected message always gets one.
    fn place_message_pills(&mut self, is_selected: impl Fn(&DrawnMessage) -> bool) {
        let inputs = self.inputs;
        for (message, place) in inputs.placed.messages.iter().zip(0usize..) {
            let must_show = is_selected(message);
            if matches!(message.place, DeliveryState::Waiting(_)) || inputs.placed.dots && !must_show {
                continue;
            }
            let Some(flight) = inputs.scene.view.in_flight.get(message.flight) else { continue };
            let plain_label = (inputs.plain && !flight.routine).then(|| self.plain_label(flight)).flatten();
            if (flight.routine || inputs.plain && plain_label.is_none()) && !must_show {
                continue;
            }

            let style = LabelStyle::proportional(TextSize::Small, FontWeight::Semibold);
            let galley = self.lay_out_text(style, plain_label.as_deref().unwrap_or(&flight.label));
            let size = galley.size() + 2.0 * MESSAGE_PILL_PADDING;
            let size = vec2(size.x.max(size.y), size.y);
            let ends = [flight.from, flight.to].map(|end| {
                let body = self
                    .placed_texts
                    .things
                    .iter()
                    .find(|thing| thing.what == PaintedElementKind::Actor(end));
                body.map(|thing| thing.outline)
            });
            let route = message.route.in_screen_space(inputs.to_screen);
            let clear = |end: usize, part: f32| {
                let rect = Rect::from_center_size(
                    route.point_at(part),
                    size + Vec2::splat(2.0 * MIN_TEXT_GAP + 1.0),
                );
                ends[end].is_none_or(|body| body.overlap_depth_with_rect(rect) <= 0.0)
            };
            let at = message_pill_centre(&route, message, clear);
            let found = at.and_then(|at| self.nudge_to_free_space(Rect::from_center_size(at, size)));
            // Where a link passes under a name, a dot would be hidden, so the label moves along the link.
            let found = found.or_else(|| {
                let dot = inputs.to_screen * message.at;
                self.placed_texts.texts.iter().find(|it| it.ground && it.rect.expand(2.0).contains(dot))?;
                [0.1, -0.1, 0.2, -0.2, 0.3, -0.3].into_iter().find_map(|shift| {
                    let part = Some(message.part + shift).filter(|it| (0.0..=1.0).contains(it))?;
                    self.nudge_to_free_space(Rect::from_center_size(
                        route.point_at(part * message.open),
                        size,
                    ))
                })
            });
            let anywhere = || Rect::from_center_size(inputs.to_screen * message.at, size);
            let Some(rect) = found.or_else(|| must_show.then(anywhere)) else { continue };
            self.placed_texts
                .things
                .push(PaintedElement::from_rect(PaintedElementKind::Pill(flight.id), rect));
            self.placed_texts.pills.push(MessageLabelPill { courier: place, rect, galley });
        }
    }

    /// Returns `rect`, moved slightly up or down if that is needed to avoid overlapping anything. Returns `None` if there is no
    /// unoccupied position nearby.
    fn nudge_to_free_space(&self, rect: Rect) -> Option<Rect> {
        if self.is_area_free(rect) {
            return Some(rect);
        }
        let max_shift = rect.height() + 4.0;
        let mut best: Option<f32> = None;
        for thing in &self.placed_texts.things {
            let (top, bottom) = thing.outline.top_and_bottom_within(rect.x_range().expand(MIN_TEXT_GAP));
            for by in [top - rect.bottom() - MIN_TEXT_GAP - 0.1, bottom - rect.top() + MIN_TEXT_GAP + 0.1] {
                let nearer = best.is_none_or(|best| by.abs() < best.abs());
                if by.abs() <= max_shift && nearer && self.is_area_free(rect.translate(vec2(0.0, by))) {
                    best = Some(by);
                }
            }
        }
        best.map(|by| rect.translate(vec2(0.0, by)))
    }

    /// Places one shared label for each broadcast.
    fn place_broadcast_labels(&mut self) {
        let inputs = self.inputs;
        if inputs.placed.fans.len() > 3 * MAX_BROADCAST_LABELS {
            return;
        }
        for fan in inputs.placed.fans.iter().take(MAX_BROADCAST_LABELS) {
            let first = inputs.placed.messages.get(fan.messages.start);
            let Some(flight) = first.and_then(|message| inputs.scene.view.in_flight.get(message.flight))
            else {
                continue;
            };
            self.text_buffer.clear();
            let _ = write!(self.text_buffer, "{} ×{}", flight.label, fan.messages.len());
            let galley =
                self.lay_out_text_buffer(LabelStyle::proportional(TextSize::Small, FontWeight::Medium));
            let rect = Rect::from_center_size(inputs.to_screen * fan.label, galley.size());
            if let Some(rect) = self.nudge_to_free_space(rect) {
                self.add_text(
                    PaintedElementKind::BroadcastLabel,
                    PlacedText { of: None, rect, galley, ink: TextEmphasis::Secondary, ground: true },
                );
            }
        }
    }
}

/// Returns the current centre of a message's label on `route`, or `None` if the route is too short for the label. The label moves
/// only along the part of the route where it overlaps neither actor. `is_clear_of_end(end, fraction)` says whether a label at
/// that fraction of the route avoids the sender (`end` 0) or the recipient (`end` 1).
fn message_pill_centre(
    route: &LinkPath,
    message: &DrawnMessage,
    is_clear_of_end: impl Fn(usize, f32) -> bool,
) -> Option<Pos2> {
    let (mut ends, open) = ([0.0, 1.0], message.open);
    for end in [0, 1] {
        // Bisect towards the midpoint to find where the pill clears this end.
        let (mut near, mut far) = (ends[end], 0.5);
        if !is_clear_of_end(end, far) {
            return None;
        }
        if !is_clear_of_end(end, near) {
            for _ in 0..9 {
                let middle = (near + far) / 2.0;
                *if is_clear_of_end(end, middle) { &mut far } else { &mut near } = middle;
            }
            near = far;
        }
        ends[end] = near;
    }
    let last = ends[1].min(open);
    (last >= ends[0]).then(|| route.point_at(ends[0] + (last - ends[0]) * message.part))
}

/// Returns the status label for a node that has never been started. It is "not started" at time 0, when the node may be about to
/// start, and "spare" afterwards.
pub(super) fn unstarted_node_label(now: sim::Time) -> &'static str {
    if now == sim::Time::ZERO { "not started" } else { "spare" }
}
