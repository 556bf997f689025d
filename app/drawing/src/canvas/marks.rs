//! A scene's marks on the cluster: an outline and a badge for each actor or message that the text points at.

use actions::Action;
use eframe::egui::{FontId, Pos2, Rect, Response, Stroke, StrokeKind, Ui, Vec2, vec2};
use run::Playback;
use run::pictures::scene::Mark;
use sim::{ActorId, MessageId};

use super::Canvas;
use super::actor_layout::radius_with_status_rings;
use super::overlap::{ElementOutline, PaintedElementKind};
use crate::theme::{self, FontWeight, TextSize, spacing};
use crate::widgets::marks::{self, BADGE_SIZE};
use crate::widgets::pointing::{self, Outline};

/// The most messages that one mark draws as arrows.
const MAX_ARROWS_PER_MARK: usize = 8;
/// How far an arrow runs beside its link, so that a request and its response do not coincide.
const ARROW_OFFSET: f32 = 7.0;
/// In a row that is at least this wide, labels are larger.
const MIN_WIDTH_FOR_LARGE_LABELS: f32 = 600.0;

impl Canvas {
    /// Shows `marks` on the cluster that has just been painted in `rect`. With `marks_past`, an event is marked on its actor and a
    /// message that is no longer in flight is drawn as an arrow.
    pub fn show_marks(
        &self,
        ui: &Ui,
        rect: Rect,
        playback: &Playback,
        marks: &[Mark],
        marks_past: bool,
    ) -> Vec<Action> {
        let mut obstacles = Vec::from_iter(self.painted_elements.iter().map(|element| element.outline));
        let to_screen = self.camera.scene_to_screen(rect);
        let boundaries = self.partition_boundaries.iter().flat_map(|boundary| &boundary.lines);
        let segments = boundaries.flat_map(|line| line.windows(2));
        obstacles.extend(
            segments.map(|ends| ElementOutline::Box(to_screen * Rect::from_points(ends).expand(2.0))),
        );
        let mut painter = MarkPainter { canvas: self, ui, rect, playback, marks_past, obstacles };

        painter.offer_candidates();

        let mut actions = Vec::new();
        for mark in marks {
            for (number, item) in painter.outline_items(mark).into_iter().enumerate() {
                if painter.show_badge(mark, number, item).clicked() {
                    actions.extend(mark.moment.map(Action::Seek));
                }
            }
        }
        actions
    }

    /// The font of the marks' labels in a figure that fills `rect`. A row's labels match its large lists.
    pub(super) fn mark_label_font(&self, rect: Rect) -> FontId {
        let size = match &self.actor_layout.row {
            Some(_) if rect.width() >= MIN_WIDTH_FOR_LARGE_LABELS => TextSize::Title,
            Some(_) => TextSize::Secondary,
            None => TextSize::Body,
        };
        theme::text_font(size, FontWeight::Semibold)
    }
}

struct MarkPainter<'a> {
    canvas: &'a Canvas,
    ui: &'a Ui,
    rect: Rect,
    playback: &'a Playback,
    marks_past: bool,
    /// What a badge should not cover: the cluster, and the arrows and badges painted so far.
    obstacles: Vec<ElementOutline>,
}

impl MarkPainter<'_> {
    fn offer_candidates(&self) {
        pointing::offer(self.ui, |target| {
            let actors = target.actors.iter().filter_map(|actor| self.actor_shape(*actor));
            let pills = target.messages.iter().filter_map(|message| self.pill(*message));
            let actors = actors.map(|(bounds, corner)| Outline::Box(bounds, corner));
            Vec::from_iter(actors.chain(pills.map(|pill| Outline::round(pill.expand(2.0)))))
        });
    }

    /// Outlines the messages and actors that `mark` points at. Returns their bounds, so that a badge can be placed beside each.
    fn outline_items(&mut self, mark: &Mark) -> Vec<Rect> {
        let stroke = Stroke::new(2.0, marks::colour(self.ui, mark.index));
        let target = &mark.target;
        let messages = target.messages.iter().take(MAX_ARROWS_PER_MARK);
        let mut items: Vec<Rect> = messages.filter_map(|id| self.outline_message(*id, stroke)).collect();

        let mut actors = target.actors.clone();
        if self.marks_past && target.messages.is_empty() && target.item_words.is_empty() {
            actors
                .extend(target.events.iter().filter_map(|event| self.playback.trace().event(*event)?.actor));
        }
        actors.sort_unstable();
        actors.dedup();
        items.extend(actors.into_iter().filter_map(|actor| self.outline_actor(actor, stroke)));
        items
    }

    /// Shows the badge of a mark's item with this `number`. Only the first has the mark's label.
    fn show_badge(&mut self, mark: &Mark, number: usize, item: Rect) -> Response {
        let ui = self.ui;
        let colour = marks::colour(ui, mark.index);
        let label = mark.label.as_ref().filter(|_| number == 0).map(|label| {
            let font = self.canvas.mark_label_font(self.rect);
            ui.painter().layout_no_wrap(label.clone(), font, colour)
        });
        let label_width = label.as_ref().map_or(0.0, |label| label.size().x + spacing::TIGHT_GAP);
        let place =
            place_beside(item, vec2(BADGE_SIZE + label_width, BADGE_SIZE), self.rect, &self.obstacles);
        self.obstacles.push(ElementOutline::Box(place));

        // The badge is at the end that is nearer to the item.
        let towards_item = if place.center().x < item.center().x { Vec2::RIGHT } else { Vec2::LEFT };
        if let Some(label) = label {
            let centre = place.center() - towards_item * (BADGE_SIZE + spacing::TIGHT_GAP) / 2.0;
            ui.painter().rect_filled(place, BADGE_SIZE / 2.0, theme::palette(ui).canvas);
            ui.painter().galley(centre - label.size() / 2.0, label, colour);
        }
        marks::badge(ui, place.center() + towards_item * label_width / 2.0, mark, number)
    }

    /// Outlines an actor, and returns the outline's bounds. Returns `None` if the actor is hidden.
    fn outline_actor(&self, actor: ActorId, stroke: Stroke) -> Option<Rect> {
        let (bounds, corner) = self.actor_shape(actor)?;
        self.ui.painter().rect_stroke(bounds, corner, stroke, StrokeKind::Inside);
        Some(bounds)
    }

    /// The bounds of an actor's outline, and the radius of its corners.
    fn actor_shape(&self, actor: ActorId) -> Option<(Rect, f32)> {
        let (centre, radius) = self.canvas.actor_centre_and_radius(actor, self.rect)?;
        let radius =
            if actor.is_client() { radius + spacing::TIGHT_GAP } else { radius_with_status_rings(radius) };
        let bounds = Rect::from_center_size(centre, Vec2::splat(2.0 * radius));
        let corner = if actor.is_client() { radius / 2.0 } else { radius };
        Some((bounds, corner))
    }

    fn pill(&self, id: MessageId) -> Option<Rect> {
        let mut elements = self.canvas.painted_elements.iter();
        let pill = elements.find(|element| element.what == PaintedElementKind::Pill(id))?;
        if let ElementOutline::Box(rect) = pill.outline { Some(rect) } else { None }
    }

    /// Outlines a message's pill or, failing that, draws its arrow. Returns the area that the badge belongs beside.
    fn outline_message(&mut self, id: MessageId, stroke: Stroke) -> Option<Rect> {
        let Self { canvas, ui, rect, playback, .. } = *self;
        if let Some(pill) = self.pill(id) {
            ui.painter().rect_stroke(pill.expand(2.0), pill.height(), stroke, StrokeKind::Outside);
            return Some(pill.expand(spacing::TIGHT_GAP));
        }

        // After a rewind, the trace also has messages that are yet to be sent.
        let arrow = playback.timeline().arrow(id)?;
        if !self.marks_past || arrow.from == arrow.to || arrow.sent > playback.shown_moment().at {
            return None;
        }

        let (from, from_radius) = canvas.actor_centre_and_radius(arrow.from, rect)?;
        let (to, to_radius) = canvas.actor_centre_and_radius(arrow.to, rect)?;
        let heading = (to - from).normalized();
        let aside = heading.rot90() * ARROW_OFFSET;
        let start = from + heading * radius_with_status_rings(from_radius) + aside;
        let end = to - heading * radius_with_status_rings(to_radius) + aside;

        // Only a delivered message reaches its receiver.
        let has_ended =
            arrow.ended <= playback.shown_moment().at && arrow.end_event < playback.shown_event_count();
        let is_lost = has_ended && arrow.end.is_lost();
        let tip = if has_ended && !is_lost { end } else { start.lerp(end, 0.6) };

        // The barbs of a lost message go on to form a cross.
        ui.painter().line_segment([start, tip], stroke);
        for side in [0.6, -0.6] {
            let barb = (heading + heading.rot90() * side) * 7.0;
            ui.painter().line_segment([tip - barb, if is_lost { tip + barb } else { tip }], stroke);
        }

        let along = (0..=10_u8).map(|step| start.lerp(tip, f32::from(step) / 10.0));
        self.obstacles.extend(along.map(|point| ElementOutline::Disc(point, 2.0)));
        Some(Rect::from_center_size(start.lerp(tip, 0.5) + aside, Vec2::splat(spacing::STANDARD_GAP)))
    }
}

/// Returns the nearest place of `size` around `item` that is within `canvas` and covers the fewest obstacles.
fn place_beside(item: Rect, size: Vec2, canvas: Rect, obstacles: &[ElementOutline]) -> Rect {
    const DIRECTIONS: [(f32, f32); 8] = [
        (0.8, -0.8),
        (0.0, -1.0),
        (-0.8, -0.8),
        (1.0, 0.0),
        (-1.0, 0.0),
        (0.8, 0.8),
        (-0.8, 0.8),
        (0.0, 1.0),
    ];
    let around = [2.0, 14.0, 30.0, 50.0].into_iter().flat_map(|gap| {
        DIRECTIONS.map(|(x, y)| {
            let near = item.center() + vec2(x, y) * (item.size() / 2.0 + Vec2::splat(gap));
            let outwards = vec2(x.round(), y.round());
            let corner: Pos2 = near + (outwards - Vec2::splat(1.0)) * size / 2.0;
            Rect::from_min_size(corner.min(canvas.max - size).max(canvas.min), size)
        })
    });

    let covered = |place: &Rect| {
        obstacles.iter().filter(|outline| outline.overlap_depth_with_rect(*place) > 0.0).count()
    };
    around.min_by_key(covered).unwrap_or(item)
}
