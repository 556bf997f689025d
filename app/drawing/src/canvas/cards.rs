//! The cards below a [row](super::row) of actors. They show a lab's grid, with each of its rows as a list that runs downwards, so
//! that the same item is at the same height on every card. An actor's second row is a note below its card.

use std::sync::Arc;

use actions::within::Within;
use eframe::egui::{
    Align2, Color32, Galley, Pos2, Rect, Role, Sense, Shape, Stroke, StrokeKind, Ui, Vec2, WidgetInfo, pos2,
    vec2,
};
use sim::ActorId;
use sim::whiteboard::{DiagramItem, Grid, GridRow, ItemStyle};

use super::Canvas;
use super::overlap::{PaintedElement, PaintedElementKind};
use super::row::Row;
use crate::icons;
use crate::theme::{self, FontWeight, Palette, spacing};

const CARD_CORNER_RADIUS: f32 = 10.0;
pub(super) const ITEM_CORNER_RADIUS: f32 = 6.0;

/// An item as it was painted.
pub struct PlacedItem<'a> {
    pub(super) item: &'a DiagramItem,
    pub(super) rect: Rect,
    /// The whole card or note that it is on.
    pub(super) card: Rect,
}

impl Canvas {
    /// Paints the cards below the row of actors that has just been painted in `rect`, and returns their items from left to right.
    pub fn show_cards<'a>(&mut self, ui: &Ui, rect: Rect, grid: &'a Grid) -> Vec<PlacedItem<'a>> {
        let Some(row) = &self.actor_layout.row else { return Vec::new() };
        let to_screen = self.camera.scene_to_screen(rect);
        let painter = CardPainter::new(ui, row, to_screen.scaling);
        let card_height = painter.card_height(grid.column_headings.len());
        let gap_above_notes = (0.95 * painter.item_height).within(26.0, 56.0);

        let mut items = Vec::new();
        for &actor in &row.actors {
            let Some(x) = row.x_of(actor) else { continue };
            let mut own = grid.rows.iter().filter(|list| list.heading.actor() == Some(actor));
            let top = to_screen * pos2(x, row.cards_top);
            let note_top = top + vec2(0.0, card_height + gap_above_notes);

            for (top, height) in [(top, card_height), (note_top, painter.card_height(1))] {
                let Some(list) = own.next() else { break };
                let card =
                    Align2::CENTER_TOP.anchor_size(top, vec2(row.card_width * to_screen.scaling, height));
                painter.paint_card(card, actor, list, &mut items);
                self.painted_elements
                    .push(PaintedElement::from_rect(PaintedElementKind::Caption(actor), card));
            }
        }

        if let Some(top) =
            self.partition_boundaries.iter().find_map(|boundary| boundary.lines.first()?.first())
        {
            let size = painter.heading_size();
            let label = painter.fitted("network partition", size, FontWeight::Medium, rect.width());
            let place = Align2::CENTER_BOTTOM
                .anchor_size(to_screen * *top - vec2(0.0, spacing::TIGHT_GAP), label.size());
            let place = place.translate(vec2(
                (rect.right() - place.right()).min(0.0),
                (rect.top() - place.top()).max(0.0),
            ));
            ui.painter().rect_filled(place, 3.0, painter.palette.canvas);
            ui.painter().galley(place.min, label, painter.palette.text);
            self.painted_elements.push(PaintedElement::from_rect(PaintedElementKind::RegionTitle, place));
        }
        items
    }
}

struct CardPainter<'a> {
    ui: &'a Ui,
    palette: &'static Palette,
    heading_height: f32,
    item_height: f32,
    /// The gap around an item.
    padding: f32,
    font_size: f32,
}

impl<'a> CardPainter<'a> {
    fn new(ui: &'a Ui, row: &Row, zoom: f32) -> Self {
        let item_height = row.item_height * zoom;
        let width = row.card_width * zoom;
        Self {
            ui,
            palette: theme::palette(ui),
            heading_height: row.heading_height * zoom,
            item_height,
            padding: (0.05 * width).min(0.16 * item_height).max(3.0),
            font_size: (0.46 * item_height).min(0.21 * width).max(13.0).round(),
        }
    }

    fn card_height(&self, item_count: usize) -> f32 {
        self.heading_height + self.item_height * item_count as f32 + self.padding / 2.0
    }

    fn heading_size(&self) -> f32 {
        (0.44 * self.heading_height).within(12.0, 16.0).round()
    }

    /// Lays out one line, in a smaller font if it would be wider than `width` and there is one.
    fn fitted(&self, text: &str, size: f32, weight: FontWeight, width: f32) -> Arc<Galley> {
        let lay_out = |size| {
            let font = theme::text_font_sized(size, weight);
            self.ui.painter().layout_no_wrap(text.to_owned(), font, Color32::PLACEHOLDER)
        };
        let galley = lay_out(size);
        match galley.size().x > width {
            true => lay_out((size * width / galley.size().x).floor()),
            false => galley,
        }
    }

    fn paint_card<'g>(&self, card: Rect, actor: ActorId, list: &'g GridRow, items: &mut Vec<PlacedItem<'g>>) {
        let Self { ui, palette, .. } = *self;
        let is_down = list.heading.style == ItemStyle::Down;
        if is_down {
            paint_dashed_outline(ui, card, palette.down);
        } else {
            let stroke = Stroke::new(spacing::HAIRLINE_WIDTH, palette.link);
            let fill = if actor.is_client() { palette.canvas } else { palette.raised };
            ui.painter().rect(card, CARD_CORNER_RADIUS, fill, stroke, StrokeKind::Inside);
        }
        self.paint_heading(card.with_max_y(card.top() + self.heading_height), &list.heading);

        for (index, item) in list.cells.iter().enumerate() {
            let Some(item) = item else { continue };
            let top = card.top() + self.heading_height + self.item_height * index as f32;
            let slot = Rect::from_x_y_ranges(card.x_range(), top..=top + self.item_height);
            let rect = slot.shrink2(vec2(self.padding, self.padding / 2.0));
            self.paint_item(rect, item, is_down);
            items.push(PlacedItem { item, rect, card });
        }

        let id = ui.scope_id().with(("card", actor, &list.heading.text));
        ui.interact(card, id, Sense::hover())
            .widget_info(|| WidgetInfo::labeled(Role::Label, true, describe(list)));
    }

    /// Paints a card's title. A heading that is struck out has a slash through its icon.
    fn paint_heading(&self, rect: Rect, heading: &DiagramItem) {
        let painter = self.ui.painter();
        let colour = if heading.is_struck_out { self.palette.broken } else { self.palette.soft };
        let icon_size = if heading.icon.is_some() { (0.62 * rect.height()).round() } else { 0.0 };
        let icon_width = 1.25 * icon_size;
        let width = rect.width() - icon_width - 4.0;
        let lay_out = |text| self.fitted(text, self.heading_size(), FontWeight::Medium, width);
        let mut title = lay_out(&heading.text);
        if title.size().x > width
            && let Some((qualifier, noun)) = heading.text.rsplit_once(' ')
        {
            // An icon can stand for the noun, and the actor above the card for its owner.
            title = lay_out(if heading.icon.is_some() { qualifier } else { noun });
        }

        let whole =
            Rect::from_center_size(rect.center() + vec2(0.0, 1.0), title.size() + vec2(icon_width, 0.0));
        painter.galley(whole.min + vec2(icon_width, 0.0), title, colour);
        let Some(icon) = heading.icon else { return };
        let square = Align2::LEFT_CENTER.anchor_size(whole.left_center(), Vec2::splat(icon_size));
        let mut shapes = icons::item_icon_shapes(icon, square, colour);
        if heading.is_struck_out {
            let slash = [square.left_bottom(), square.right_top()];
            shapes.push(Shape::line_segment(slash, Stroke::new(4.5, self.palette.canvas)));
            shapes.push(Shape::line_segment(slash, Stroke::new(spacing::LINE_WIDTH, colour)));
        }
        painter.extend(shapes);
    }

    fn paint_item(&self, rect: Rect, item: &DiagramItem, is_on_down_card: bool) {
        let Self { ui, palette, .. } = *self;
        let paint_box = |fill, line| {
            ui.painter().rect(
                rect,
                ITEM_CORNER_RADIUS,
                fill,
                Stroke::new(spacing::LINE_WIDTH, line),
                StrokeKind::Inside,
            );
        };
        let ink = match item.style {
            ItemStyle::Violation => {
                paint_box(palette.broken_background, palette.broken);
                palette.broken
            }
            ItemStyle::SeriesColour(number) => {
                let colour = palette.series[usize::from(number) % palette.series.len()];
                paint_box(colour.gamma_multiply(0.28), colour);
                palette.text
            }
            ItemStyle::Pending => {
                paint_dashed_outline(ui, rect, palette.link);
                // A write that awaits its reply has a second line, and a gap in a list does not.
                if item.text.contains('\n') { palette.text } else { palette.soft }
            }
            ItemStyle::Faint => palette.soft,
            _ if is_on_down_card => palette.faint,
            _ => palette.text,
        };

        let place = self.paint_lines(rect.shrink2(vec2(self.padding, 0.0)), item, ink);
        if item.is_struck_out {
            let stroke = Stroke::new((self.font_size / 13.0).max(1.5), ink);
            ui.painter().hline(place.x_range().expand(self.padding), place.center().y + 1.0, stroke);
        }
    }

    /// Paints an item's text, with its second line to the right if that fits and below otherwise. Returns the first line's place.
    fn paint_lines(&self, rect: Rect, item: &DiagramItem, ink: Color32) -> Rect {
        let is_emphasised = matches!(item.style, ItemStyle::Violation | ItemStyle::SeriesColour(_));
        let weight = if is_emphasised { FontWeight::Semibold } else { FontWeight::Medium };
        let paint = |anchor: Align2, at: Pos2, galley: Arc<Galley>| {
            let place = anchor.anchor_size(at, galley.size());
            self.ui.painter().galley(place.min, galley, ink);
            place
        };
        let Some((first, second)) = item.text.split_once('\n') else {
            return paint(
                Align2::CENTER_CENTER,
                rect.center(),
                self.fitted(&item.text, self.font_size, weight, rect.width()),
            );
        };

        let name = self.fitted(first, self.font_size, weight, rect.width());
        let remark = self.fitted(second, (0.8 * self.font_size).round(), weight, rect.width());
        if name.size().x + remark.size().x + spacing::TIGHT_GAP <= rect.width() {
            paint(Align2::RIGHT_CENTER, rect.right_center(), remark);
            return paint(Align2::LEFT_CENTER, rect.left_center(), name);
        }

        let size = (0.42 * rect.height()).within(12.0, self.font_size).round();
        let offset = vec2(0.0, 0.55 * size);
        let remark = self.fitted(second, (0.85 * size).round(), weight, rect.width());
        paint(Align2::CENTER_CENTER, rect.center() + offset, remark);
        paint(Align2::CENTER_CENTER, rect.center() - offset, self.fitted(first, size, weight, rect.width()))
    }
}

fn paint_dashed_outline(ui: &Ui, rect: Rect, colour: Color32) {
    let corners =
        [rect.left_top(), rect.right_top(), rect.right_bottom(), rect.left_bottom(), rect.left_top()];
    ui.painter().extend(Shape::dashed_line(&corners, Stroke::new(spacing::HAIRLINE_WIDTH, colour), 4.0, 4.0));
}

/// A card as text for screen readers, such as `n1's list: rice, milk, tea (deleted)`.
fn describe(list: &GridRow) -> String {
    let items = list.cells.iter().flatten().filter(|item| !item.text.is_empty());
    let texts = items.map(|item| {
        let remark = if item.is_struck_out { " (deleted)" } else { "" };
        format!("{}{remark}", item.text.replace('\n', " "))
    });
    format!("{}: {}", list.heading.text, sim::kit::join_or_fallback(texts, ", ", "empty"))
}
