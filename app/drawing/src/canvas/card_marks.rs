//! A scene's marks on the [cards](super::cards): one outline round the items of a mark, and a line from it to a label below.

use actions::within::Within;
use eframe::egui::{Rect, Stroke, StrokeKind, Ui, pos2, vec2};
use run::pictures::scene::Mark;

use super::Canvas;
use super::cards::{ITEM_CORNER_RADIUS, PlacedItem};
use super::overlap::{PaintedElement, PaintedElementKind};
use crate::theme::{self, spacing};
use crate::widgets::marks::{self, BADGE_SIZE};
use crate::widgets::pointing::{self, Outline};

/// How far an outline is from its items.
const OUTLINE_GAP: f32 = 3.0;
const OUTLINE_RADIUS: f32 = ITEM_CORNER_RADIUS + OUTLINE_GAP;

impl Canvas {
    /// Shows those `marks` that point at `items`, in the figure's `rect`.
    pub fn show_card_marks(&mut self, ui: &Ui, rect: Rect, items: &[PlacedItem<'_>], marks: &[Mark]) {
        pointing::offer(ui, |target| {
            let selected = items.iter().filter(|placed| target.selects(placed.item));
            Vec::from_iter(selected.map(|placed| Outline::boxed(placed.rect)))
        });

        for mark in marks {
            let selected = Vec::from_iter(items.iter().filter(|placed| mark.target.selects(placed.item)));
            let Some(first) = selected.first() else { continue };
            let stroke = Stroke::new(2.0, marks::colour(ui, mark.index));

            let groups = neighbouring_groups(&selected);
            for group in &groups {
                ui.painter().rect_stroke(*group, OUTLINE_RADIUS, stroke, StrokeKind::Middle);
            }
            for pair in groups.windows(2).filter(|pair| (pair[0].bottom() - pair[1].bottom()).abs() < 1.0) {
                ui.painter().hline(
                    pair[0].right() - OUTLINE_RADIUS..=pair[1].left() + OUTLINE_RADIUS,
                    pair[0].bottom(),
                    stroke,
                );
            }

            // The line to the label must not cross the items below, so it may have to run beside the card.
            let is_last = first.card.bottom() - groups[0].bottom() < first.rect.height() / 2.0;
            let x = if is_last { groups[0].center().x } else { first.card.right() + OUTLINE_GAP };
            let label = self.show_label_below(ui, rect, mark, x, first.card.bottom());
            let start = pos2(x.min(groups[0].right() - ITEM_CORNER_RADIUS), groups[0].bottom());
            ui.painter().line(vec![start, pos2(x, start.y), pos2(x, label.top())], stroke);
        }
    }

    /// Shows a mark's badge and label in the highest free place below `top` that spans `x`. Returns that place.
    fn show_label_below(&mut self, ui: &Ui, figure: Rect, mark: &Mark, x: f32, top: f32) -> Rect {
        let font = self.mark_label_font(figure);
        let first_top = top + (2.0 * font.size - 20.0).max(0.0);
        let colour = marks::colour(ui, mark.index);
        let label = ui.painter().layout_no_wrap(mark.label.clone().unwrap_or_default(), font, colour);
        let text_width = if mark.label.is_some() { label.size().x + spacing::TIGHT_GAP + 2.0 } else { 0.0 };
        let size = vec2(BADGE_SIZE + text_width, BADGE_SIZE);

        let lefts = [x - size.x / 2.0, x - BADGE_SIZE / 2.0, x + BADGE_SIZE / 2.0 - size.x];
        let at = |left: f32, top: f32| {
            Rect::from_min_size(pos2(left.within(figure.left(), figure.right() - size.x), top), size)
        };
        let is_free = |place: &Rect| {
            let padded = place.expand2(vec2(spacing::TIGHT_GAP, 1.0));
            let mut elements = self.painted_elements.iter();
            place.bottom() <= figure.bottom()
                && elements.all(|element| element.outline.overlap_depth_with_rect(padded) <= 0.0)
        };
        let mut places =
            (0..16_u8).flat_map(|step| lefts.map(|left| at(left, first_top + 8.0 * f32::from(step))));
        let place =
            places.find(is_free).unwrap_or_else(|| at(lefts[0], first_top.min(figure.bottom() - size.y)));

        ui.painter().rect_filled(place, BADGE_SIZE / 2.0, theme::palette(ui).canvas);
        ui.painter().galley(place.right_center() - vec2(label.size().x, label.size().y / 2.0), label, colour);
        marks::badge(ui, place.left_center() + vec2(BADGE_SIZE / 2.0, 0.0), mark, "card");
        self.painted_elements.push(PaintedElement::from_rect(PaintedElementKind::EventLabel, place));
        place
    }
}

/// The outlines round `items`. Items share one if they are next to each other on a card, or level on neighbouring cards.
fn neighbouring_groups(items: &[&PlacedItem<'_>]) -> Vec<Rect> {
    let mut groups: Vec<Rect> = Vec::new();
    for placed in items {
        let rect = placed.rect.expand(OUTLINE_GAP);
        let is_neighbour = |group: &&mut Rect| {
            let is_level = (group.top() - rect.top()).abs() < 1.0;
            is_level && rect.left() - group.right() < 0.75 * placed.card.width()
                || group.expand(OUTLINE_GAP).intersects(rect)
        };
        match groups.iter_mut().find(is_neighbour) {
            Some(group) => *group = group.union(rect),
            None => groups.push(rect),
        }
    }
    groups
}
