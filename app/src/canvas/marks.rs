//! A scene's marks on the cluster: an outline and a badge for each actor or message that the text points at.

use eframe::egui::{Pos2, Rect, Stroke, StrokeKind, Ui, Vec2, vec2};
use run::Playback;
use run::scene::Mark;
use sim::{ActorId, MessageId};

use super::Canvas;
use super::actor_layout::radius_with_status_rings;
use super::overlap::{ElementOutline, PaintedElementKind};
use crate::action::UiAction;
use crate::theme::{self, FontWeight, TextSize, spacing};
use crate::widgets::marks::{self, BADGE_SIZE};

/// The most messages that one mark draws as arrows.
const MAX_ARROWS_PER_MARK: usize = 8;
/// How far an arrow runs beside its link, so that a request and its response do not coincide.
const ARROW_OFFSET: f32 = 7.0;

impl Canvas {
    /// Shows `marks` on the cluster that has just been painted in `rect`. With `marks_past`, an event is marked on its actor and a
    /// message that is no longer in flight is drawn as an arrow.
    pub(crate) fn show_marks(
        &self,
        ui: &Ui,
        rect: Rect,
        playback: &Playback,
        marks: &[Mark],
        marks_past: bool,
    ) -> Vec<UiAction> {
        let mut obstacles: Vec<ElementOutline> = self.painted_elements.iter().map(|it| it.outline).collect();
        let mut actions = Vec::new();
        for mark in marks {
            let stroke = Stroke::new(2.0, marks::colour(ui, mark.index));
            let mut items = Vec::new();
            for id in mark.target.messages.iter().take(MAX_ARROWS_PER_MARK) {
                items.extend(self.outline_message(
                    ui,
                    rect,
                    (playback, *id),
                    stroke,
                    marks_past,
                    &mut obstacles,
                ));
            }
            let has_events =
                marks_past && mark.target.messages.is_empty() && mark.target.item_words.is_empty();
            let events = mark.target.events.iter().filter(|_| has_events);
            let mut actors: Vec<ActorId> = mark.target.actors.clone();
            actors.extend(events.filter_map(|event| playback.trace().event(*event)?.actor));
            actors.sort_unstable();
            actors.dedup();
            items.extend(actors.into_iter().filter_map(|actor| self.outline_actor(ui, rect, actor, stroke)));

            for (number, item) in items.into_iter().enumerate() {
                let font = theme::text_font(TextSize::Body, FontWeight::Semibold);
                let label = mark.label.clone().filter(|_| number == 0);
                let label = label.map(|label| ui.painter().layout_no_wrap(label, font, stroke.color));
                let label_width = label.as_ref().map_or(0.0, |label| label.size().x + spacing::TIGHT_GAP);
                let place = place_beside(item, vec2(BADGE_SIZE + label_width, BADGE_SIZE), rect, &obstacles);
                obstacles.push(ElementOutline::Box(place));

                // The badge is the end that is nearer to the item.
                let side = if place.center().x < item.center().x { 1.0 } else { -1.0 };
                let centre = place.center() + vec2(side * label_width / 2.0, 0.0);
                if let Some(label) = label {
                    ui.painter().rect_filled(place, BADGE_SIZE / 2.0, theme::palette(ui).canvas);
                    let corner = place.center()
                        - vec2(side * (BADGE_SIZE + spacing::TIGHT_GAP), 0.0) / 2.0
                        - label.size() / 2.0;
                    ui.painter().galley(corner, label, stroke.color);
                }
                if marks::badge(ui, centre, mark, number).clicked() {
                    actions.extend(mark.moment.map(UiAction::Seek));
                }
            }
        }
        actions
    }

    /// Outlines an actor, and returns the outline's bounds. Returns `None` if the actor is hidden.
    fn outline_actor(&self, ui: &Ui, canvas: Rect, actor: ActorId, stroke: Stroke) -> Option<Rect> {
        let (centre, radius) = self.actor_centre_and_radius(actor, canvas)?;
        let radius =
            if actor.is_client() { radius + spacing::TIGHT_GAP } else { radius_with_status_rings(radius) };
        let bounds = Rect::from_center_size(centre, Vec2::splat(2.0 * radius));
        let corner = if actor.is_client() { radius / 2.0 } else { radius };
        ui.painter().rect_stroke(bounds, corner, stroke, StrokeKind::Inside);
        Some(bounds)
    }

    /// Outlines a message's pill or, failing that, draws its arrow and adds it to `obstacles`. Returns the area that the badge belongs beside.
    fn outline_message(
        &self,
        ui: &Ui,
        canvas: Rect,
        (playback, id): (&Playback, MessageId),
        stroke: Stroke,
        marks_past: bool,
        obstacles: &mut Vec<ElementOutline>,
    ) -> Option<Rect> {
        let pill = self.painted_elements.iter().find(|it| it.what == PaintedElementKind::Pill(id));
        if let Some(ElementOutline::Box(pill)) = pill.map(|it| it.outline) {
            ui.painter().rect_stroke(pill.expand(2.0), pill.height(), stroke, StrokeKind::Outside);
            return Some(pill.expand(spacing::TIGHT_GAP));
        }

        let arrow = playback.timeline().arrow(id).filter(|_| marks_past)?;
        let (from, from_radius) = self.actor_centre_and_radius(arrow.from, canvas)?;
        let (to, to_radius) =
            self.actor_centre_and_radius(arrow.to, canvas).filter(|_| arrow.to != arrow.from)?;
        let heading = (to - from).normalized();
        let aside = heading.rot90() * ARROW_OFFSET;
        let start = from + heading * radius_with_status_rings(from_radius) + aside;
        let end = to - heading * radius_with_status_rings(to_radius) + aside;

        // Only a delivered message reaches its receiver.
        let has_ended =
            arrow.ended <= playback.shown_moment().at && arrow.end_event < playback.shown_event_count();
        let is_lost = has_ended && arrow.end.is_lost();
        let tip = if has_ended && !is_lost { end } else { start.lerp(end, 0.6) };
        let barbs = [heading + heading.rot90() * 0.6, heading - heading.rot90() * 0.6].map(|barb| barb * 7.0);
        ui.painter().line_segment([start, tip], stroke);
        obstacles.extend(
            (0..=10_u8).map(|step| ElementOutline::Disc(start.lerp(tip, f32::from(step) / 10.0), 2.0)),
        );
        for barb in barbs {
            ui.painter().line_segment([tip - barb, if is_lost { tip + barb } else { tip }], stroke);
        }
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
    let covered =
        |place: &Rect| obstacles.iter().filter(|it| it.overlap_depth_with_rect(*place) > 0.0).count();
    around.min_by_key(covered).unwrap_or(item)
}
