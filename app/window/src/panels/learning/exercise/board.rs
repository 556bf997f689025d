//! The grid that every exercise's diagram is drawn on, and the items on it that can be selected.

use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets;
use eframe::egui::{
    Align2, Color32, CursorIcon, FontId, Id, Pos2, Rect, Response, Role, Sense, Shape, Stroke, StrokeKind,
    Ui, Vec2, pos2, vec2,
};

use super::stage_height;

/// On the stage, a diagram is enlarged by the ratio of its width to this one, up to `MAX_SCALE`.
const UNSCALED_WIDTH: f32 = 540.0;
const MAX_SCALE: f32 = 1.44;
/// How much taller than its enlarged height a row may grow to fill the stage.
const MAX_STRETCH: f32 = 1.4;

fn font(scale: f32, weight: FontWeight) -> FontId {
    theme::text_font_sized((2.0 * TextSize::Secondary.points() * scale).round() / 2.0, weight)
}

/// What a diagram shows besides the exercise itself.
pub(super) struct Marks<'a> {
    /// Each item in words, for screen readers.
    pub facts: Vec<String>,
    pub picked: Vec<usize>,
    /// The items that a counterexample names.
    pub wrong: &'a [usize],
    /// Whether the answer is known to be right, and can no longer be edited.
    pub is_solved: bool,
    /// The height of the controls below the diagram, for which it leaves room on the stage.
    pub controls_height: f32,
}

/// A labelled box or circle.
pub(super) struct Item {
    pub rect: Rect,
    pub label: String,
    pub radius: u8,
    pub is_selected: bool,
    pub is_wrong: bool,
    /// Its fill and the colour of its label, if they are not the usual ones.
    pub colours: Option<(Color32, Color32)>,
}

impl Item {
    pub fn new(rect: Rect, label: String) -> Self {
        Item {
            rect,
            label,
            radius: spacing::CONTROL_CORNER_RADIUS,
            is_selected: false,
            is_wrong: false,
            colours: None,
        }
    }

    /// Dims an item that plays no part in the answer.
    pub fn dim(&mut self, ui: &Ui) {
        self.colours = Some((theme::palette(ui).canvas, theme::palette(ui).faint));
    }

    /// Paints the item. It is a toggle button if `response` senses clicks.
    pub fn show(&self, ui: &Ui, response: &Response, description: &str, scale: f32) {
        let (palette, painter) = (theme::palette(ui), ui.painter());
        let usual = if self.is_selected {
            (palette.accent, palette.on_accent)
        } else {
            (palette.raised, palette.text)
        };
        let (mut fill, ink) = self.colours.unwrap_or(usual);
        let mut outline = palette.link;
        if response.sense.senses_click() {
            widgets::set_accessible_selection(ui, response, Role::Button, self.is_selected, description);
            (fill, outline) = (widgets::hover_or_press_fill(ui, response, fill), palette.accent);
            response.clone().on_hover_cursor(CursorIcon::PointingHand);
        } else {
            widgets::set_accessible_name(ui, response, Role::Label, description);
        }
        painter.rect(
            self.rect,
            self.radius,
            fill,
            Stroke::new(spacing::HAIRLINE_WIDTH, outline),
            StrokeKind::Inside,
        );
        if self.is_wrong {
            let ring = Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, palette.broken);
            painter.rect_stroke(self.rect.expand(1.0), self.radius + 1, ring, StrokeKind::Outside);
        }
        widgets::paint_focus_ring(ui, response, self.rect, self.radius);
        let font = font(scale, FontWeight::Medium);
        let middle = (self.label.lines().count() as f32 - 1.0) / 2.0;
        for (row, line) in self.label.lines().enumerate() {
            let centre = self.rect.center() + vec2(0.0, (row as f32 - middle) * 15.0 * scale);
            painter.text(centre, Align2::CENTER_CENTER, line, font.clone(), ink);
        }
    }
}

/// Equal cells, with a gutter on the left for the rows' names.
pub(super) struct Board<'a> {
    pub ui: &'a Ui,
    pub rect: Rect,
    pub cell: Vec2,
    /// The factor by which text and items are enlarged.
    pub scale: f32,
    /// The item that was pressed in this frame.
    pub pressed: Option<usize>,
    id: Id,
    gutter: f32,
    is_solved: bool,
}

impl<'a> Board<'a> {
    pub fn new(
        ui: &'a mut Ui,
        marks: &Marks<'_>,
        [columns, rows]: [usize; 2],
        gutter: f32,
        row_height: f32,
    ) -> Self {
        let height = stage_height(ui).map(|height| height - marks.controls_height);
        let scale = height.map_or(1.0, |height| {
            let fitting = (ui.available_width() / UNSCALED_WIDTH).min(height / (rows as f32 * row_height));
            if fitting > 1.0 { fitting.min(MAX_SCALE) } else { 1.0 }
        });
        let stretched = (height.unwrap_or(0.0) / rows as f32).min(row_height * scale * MAX_STRETCH);
        let row_height = stretched.max(row_height).floor();
        let gutter = gutter * scale;

        let (id, rect) = ui.allocate_space(vec2(ui.available_width(), rows as f32 * row_height));
        // The margin leaves room for the rings around items.
        let rect = rect.shrink2(vec2(spacing::TIGHT_GAP, 0.0));
        let cell = vec2(((rect.width() - gutter) / columns as f32).max(8.0), row_height);
        Board { ui, rect, cell, scale, pressed: None, id, gutter, is_solved: marks.is_solved }
    }

    /// The centre of a cell.
    pub fn at(&self, column: usize, row: usize) -> Pos2 {
        self.rect.min + vec2(self.gutter, 0.0) + vec2(column as f32 + 0.5, row as f32 + 0.5) * self.cell
    }

    /// The box for a row's name.
    pub fn header(&self, row: usize) -> Rect {
        let size = vec2(self.gutter - 8.0 * self.scale, 32.0 * self.scale);
        Rect::from_min_size(pos2(self.rect.left(), self.at(0, row).y - size.y / 2.0), size)
    }

    pub fn text(&self, centre: Pos2, text: &str, colour: Color32) {
        self.ui.painter().text(
            centre,
            Align2::CENTER_CENTER,
            text,
            font(self.scale, FontWeight::Semibold),
            colour,
        );
    }

    /// Draws text that stays within the board's width and hides any line behind it.
    pub fn caption(&self, centre: Pos2, text: &str, colour: Color32) {
        let painter = self.ui.painter();
        let galley = painter.layout_no_wrap(text.to_owned(), font(self.scale, FontWeight::Semibold), colour);
        let half = galley.size() / 2.0;
        let x = centre.x.min(self.rect.right() - half.x).max(self.rect.left() + half.x);
        let place = Rect::from_center_size(pos2(x, centre.y), galley.size());
        painter.rect_filled(place.expand2(vec2(2.0, 0.0)), 4.0, self.ui.stack().bg_color());
        painter.galley(place.min, galley, colour);
    }

    pub fn stroke(&self, colour: Color32) -> Stroke {
        Stroke::new(spacing::LINE_WIDTH * self.scale, colour)
    }

    /// Draws a row's name and its time axis.
    pub fn lane(&self, row: usize, name: &str) {
        let (palette, y) = (theme::palette(self.ui), self.at(0, row).y);
        self.text(self.header(row).center(), name, palette.soft);
        self.arrow(
            [pos2(self.rect.left() + self.gutter, y), pos2(self.rect.right() + spacing::TIGHT_GAP, y)],
            0.0,
            palette.link,
        );
    }

    /// Draws an arrow that stops `gap` short of both points.
    pub fn arrow(&self, [from, to]: [Pos2; 2], gap: f32, colour: Color32) {
        let along = (to - from).normalized();
        let tip = to - along * gap;
        let base = tip - along * 8.0 * self.scale;
        let side = along.rot90() * 4.0 * self.scale;
        self.ui.painter().line_segment([from + along * gap, base], self.stroke(colour));
        self.ui.painter().add(Shape::convex_polygon(
            vec![tip, base - side, base + side],
            colour,
            Stroke::NONE,
        ));
    }

    /// Shows an item that can be pressed anywhere in `target`.
    pub fn button(&mut self, index: usize, item: &Item, target: Rect, description: &str) {
        let sense = if self.is_solved { Sense::hover() } else { Sense::click() };
        let response = self.ui.interact(target, self.id.with(index), sense);
        item.show(self.ui, &response, description, self.scale);
        self.pressed = self.pressed.or(response.clicked().then_some(index));
    }

    /// Shows an item that cannot be pressed.
    pub fn label(&self, item: &Item, description: &str) {
        item.show(
            self.ui,
            &self.ui.interact(item.rect, self.id.with(description), Sense::hover()),
            description,
            self.scale,
        );
    }

    /// The whole width of a row.
    pub fn row(&self, row: usize) -> Rect {
        Rect::from_center_size(
            pos2(self.rect.center().x, self.at(0, row).y),
            vec2(self.rect.width(), self.cell.y),
        )
    }
}
