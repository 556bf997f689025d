//! Draws the items of a diagram in their styles, and keeps their labels from overlapping.

use eframe::egui::{Align2, Color32, Pos2, Rect, Shape, Stroke, Vec2, pos2, vec2};
use sim::whiteboard::{Diagram, DiagramItem, ItemIcon, ItemStyle, Outline};

use super::grips::{GRIP_RADIUS, Grip, Track};
use crate::canvas::labels::LabelStyle as Font;
use crate::plot::chart_painter::ChartPainter;
use crate::theme::{FontWeight, Palette, TextSize, blend_colours};

/// The height of one line of a label.
pub(super) const LABEL_LINE_HEIGHT: f32 = 15.0;
/// The widest that a row's heading may be.
const MAX_HEADING_WIDTH: f32 = 150.0;
const HEADING_LINE_HEIGHT: f32 = 13.5;
/// The least gap between a row's heading and its contents.
const HEADING_GAP: f32 = 6.0;
const ICON_SIZE: f32 = 12.0;

/// The font of labels.
pub(super) fn label_font() -> Font {
    Font::proportional(TextSize::Label, FontWeight::Medium)
}

/// The font of headings.
pub(super) fn heading_font() -> Font {
    Font::proportional(TextSize::Label, FontWeight::Semibold)
}

/// The font for minor text, such as axis labels and the second line of an item's label.
pub(super) fn small_font() -> Font {
    Font::proportional(TextSize::Small, FontWeight::Regular)
}

/// Splits an item's label at its first line break, returning the first line and the rest, if any.
pub(super) fn first_two_label_lines(item: &DiagramItem) -> (&str, Option<&str>) {
    item.text
        .split_once('\n')
        .map_or((&item.text, None), |(first, second)| (first, (!second.is_empty()).then_some(second)))
}

/// The width that an item's icon adds to the first line of its label.
fn icon_width(item: &DiagramItem) -> f32 {
    item.icon.map_or(0.0, |_| ICON_SIZE + 4.0)
}

/// The colour of a style's lines.
fn line_colour(palette: &Palette, style: ItemStyle) -> Color32 {
    match style {
        ItemStyle::Faint => blend_colours(palette.link, palette.canvas, 90),
        ItemStyle::Leader => palette.leader,
        ItemStyle::InTransition => palette.candidate,
        ItemStyle::Down => palette.down,
        ItemStyle::Violation => palette.broken,
        ItemStyle::Outlined => palette.text,
        ItemStyle::SeriesColour(number)
        | ItemStyle::PendingSeriesColour(number)
        | ItemStyle::HollowSeriesColour(number) => palette.series[usize::from(number) % palette.series.len()],
        _ => palette.follower,
    }
}

/// The colour of a style's text, where the text is not inside a box.
pub(super) fn text_colour(palette: &Palette, style: ItemStyle) -> Color32 {
    match style {
        ItemStyle::Plain => palette.text,
        ItemStyle::Faint => palette.faint,
        ItemStyle::Pending | ItemStyle::Down => palette.soft,
        _ => line_colour(palette, style),
    }
}

/// A painter that records the rectangles of what it has drawn, for placing labels and for hit testing.
pub(super) struct DiagramPainter<'p, 'a> {
    pub painter: ChartPainter<'p>,
    /// The factor by which the diagram is enlarged. Text is set at its final size and position, so that it stays sharp. All other
    /// shapes and all rectangles are scaled after drawing.
    pub zoom: f32,
    /// Whether the diagram is a scene's figure, in which a mark may point at any one item.
    pub is_figure: bool,
    /// Whether the scene asks the learner to drag something in the diagram.
    pub invites_drag: bool,
    /// The outlines of the panel that is being measured or drawn.
    pub outlines: &'a [Outline],
    /// What the diagram is expected to grow into.
    pub ending: Option<&'a Diagram>,
    /// The frames that have been drawn for those outlines.
    pub outline_frames: Vec<Rect>,
    /// The heading and the frame of each nested set.
    pub set_frames: Vec<(Rect, Rect)>,
    /// The outline of each meter's capacity.
    pub meter_tracks: Vec<Rect>,
    /// The name of each curve, and the glow that it gets if it is marked.
    pub curve_glows: Vec<(&'a DiagramItem, Shape)>,
    /// The places in a table that have no cell.
    pub empty_cells: Vec<Rect>,
    /// The rectangles of the text drawn so far.
    pub text_rects: Vec<Rect>,
    /// The areas that labels must not overlap in addition to `text_rects`, such as bars, dots and graph cards.
    pub label_obstacles: Vec<Rect>,
    /// The items that can be hovered or clicked. Later ones are on top.
    pub interactive_item_rects: Vec<(Rect, &'a DiagramItem)>,
    /// The rectangles of those items that are round.
    pub dots: Vec<Rect>,
    /// Points along the arrows, from which a mark's label should keep its distance.
    pub arrow_points: Vec<Pos2>,
    pub grips: Vec<Grip>,
}

impl<'p, 'a> DiagramPainter<'p, 'a> {
    pub fn new(painter: ChartPainter<'p>) -> Self {
        Self {
            painter,
            zoom: 1.0,
            is_figure: false,
            invites_drag: false,
            outlines: &[],
            ending: None,
            outline_frames: Vec::new(),
            set_frames: Vec::new(),
            meter_tracks: Vec::new(),
            curve_glows: Vec::new(),
            empty_cells: Vec::new(),
            text_rects: Vec::new(),
            label_obstacles: Vec::new(),
            interactive_item_rects: Vec::new(),
            dots: Vec::new(),
            arrow_points: Vec::new(),
            grips: Vec::new(),
        }
    }

    /// Records a round item that can be hovered or clicked, and returns its rectangle.
    pub fn add_dot(&mut self, centre: Pos2, diameter: f32, item: &'a DiagramItem) -> Rect {
        let rect = Rect::from_center_size(centre, Vec2::splat(diameter));
        self.dots.push(rect);
        self.interactive_item_rects.push((rect, item));
        rect
    }

    /// Keeps labels off a point on an arrow that is `width` points wide.
    pub fn add_arrow_point(&mut self, point: Pos2, width: f32) {
        self.arrow_points.push(point);
        self.label_obstacles.push(Rect::from_center_size(point, Vec2::splat(width)));
    }

    /// Records where the item's grip goes, if it has a handle, and keeps labels away from there.
    pub fn add_grip(&mut self, item: &DiagramItem, centre: Pos2, track: Track) {
        if let Some(handle) = item.handle.as_deref() {
            self.grips.push(Grip { handle: handle.clone(), centre, track });
            self.label_obstacles.push(Rect::from_center_size(centre, Vec2::splat(2.0 * GRIP_RADIUS)));
        }
    }

    /// The colour of lines in this style, in the current theme.
    pub fn line_colour(&self, style: ItemStyle) -> Color32 {
        line_colour(self.painter.palette, style)
    }

    /// The colour of text in this style where it is not inside a box, in the current theme.
    pub fn text_colour(&self, style: ItemStyle) -> Color32 {
        text_colour(self.painter.palette, style)
    }

    /// The colour of text inside a box of this style.
    pub fn text_colour_in_box(&self, style: ItemStyle) -> Color32 {
        match style {
            ItemStyle::Leader
            | ItemStyle::InTransition
            | ItemStyle::SeriesColour(_)
            | ItemStyle::HollowSeriesColour(_) => self.painter.palette.text,
            _ => self.text_colour(style),
        }
    }

    /// The width of an item's label, in points: the wider of its first line, set in `font`, and its second line, set in the small
    /// font.
    pub fn item_width(&mut self, font: Font, item: &DiagramItem) -> f32 {
        let (first, second) = first_two_label_lines(item);
        (self.painter.text_width(font, first) + icon_width(item))
            .max(second.map_or(0.0, |second| self.painter.text_width(small_font(), second)))
    }

    /// Returns the width, in points, of the column for the row headings `headings`, including the gap after it. The column fits
    /// the widest heading, up to a limit that depends on `available`, the width of the whole diagram.
    pub fn heading_column_width(
        &mut self,
        headings: &mut dyn Iterator<Item = &DiagramItem>,
        available: f32,
    ) -> f32 {
        let widest = headings.map(|item| self.item_width(heading_font(), item)).fold(0.0, f32::max);
        widest.min(MAX_HEADING_WIDTH).min((available * 0.36).max(96.0)).ceil() + 8.0
    }

    /// Draws one line of text with its `anchor` point at `at`. Text wider than `max_width` points is shortened with an ellipsis,
    /// and nothing is drawn if `max_width` is below 7.
    pub fn draw_text(
        &mut self,
        at: Pos2,
        anchor: Align2,
        font: Font,
        text: &str,
        colour: Color32,
        max_width: f32,
    ) {
        if !text.is_empty() && max_width >= 7.0 {
            // Glyphs do not scale exactly, so whether the text fits is decided at the size at which it was measured.
            let fits = self.painter.text_width(font, text) <= max_width;
            let (font, max_width) =
                (font.scaled(self.zoom), if fits { f32::INFINITY } else { max_width * self.zoom });
            let rect =
                self.painter.draw_truncated_text(at * self.zoom, anchor, font, text, colour, max_width);
            self.text_rects.push(rect / self.zoom);
        }
    }

    /// The length in bytes of as many words of `text` as fit in `width`, or `None` if the first word does not fit.
    pub fn line_break(&mut self, font: Font, text: &str, width: f32) -> Option<usize> {
        let mut ends = std::iter::once(text.len()).chain(text.rmatch_indices(' ').map(|(at, _)| at));
        ends.find(|end| self.painter.text_width(font, &text[..*end]) <= width)
    }

    /// Like [`DiagramPainter::draw_text`] for the first line of an item's label, with its icon and the line that strikes it out.
    pub fn draw_first_line(
        &mut self,
        (at, anchor): (Pos2, Align2),
        font: Font,
        (item, text): (&DiagramItem, &str),
        colour: Color32,
        max_width: f32,
    ) {
        let icon_width = icon_width(item);
        let text_width = self.painter.text_width(font, text).min(max_width - icon_width).max(0.0);
        let line = anchor.anchor_size(at, vec2(icon_width + text_width, LABEL_LINE_HEIGHT));

        let shift = vec2(icon_width * (1.0 - anchor.x().to_factor()), 0.0);
        self.draw_text(at + shift, anchor, font, text, colour, max_width - icon_width);
        if let Some(icon) = item.icon {
            let is_crown = matches!(icon, ItemIcon::Leader | ItemIcon::StaleLeader);
            let colour = if is_crown { self.painter.palette.leader } else { colour };
            let square = Align2::LEFT_CENTER.anchor_size(line.left_center(), Vec2::splat(ICON_SIZE));
            self.painter.shapes.extend(crate::icons::item_icon_shapes(icon, square, colour));
            self.label_obstacles.push(square);
        }
        if item.is_struck_out {
            let across = line.left() + icon_width - 1.5..=line.right() + 1.5;
            self.painter.shapes.push(Shape::hline(across, line.center().y + 0.5, (1.0, colour)));
        }
    }

    /// Draws an item's label, which has one or two lines, inside `rect`. The second line is omitted if `rect` is too short for
    /// it.
    fn draw_item_label(
        &mut self,
        rect: Rect,
        anchor: Align2,
        font: Font,
        item: &DiagramItem,
        colour: Color32,
    ) {
        let at = anchor.pos_in_rect(&rect);
        match first_two_label_lines(item) {
            (first, Some(second)) if rect.height() >= 2.0 * LABEL_LINE_HEIGHT - 3.0 => {
                let soft =
                    if item.style == ItemStyle::Violation { colour } else { self.painter.palette.soft };
                self.draw_first_line(
                    (at - vec2(0.0, 6.5), anchor),
                    font,
                    (item, first),
                    colour,
                    rect.width(),
                );
                self.draw_text(at + vec2(0.0, 7.0), anchor, small_font(), second, soft, rect.width());
            }
            (first, _) => self.draw_first_line((at, anchor), font, (item, first), colour, rect.width()),
        }
    }

    /// Wraps a row's heading to fit a column of this width. Each line comes with whether it belongs to the smaller, second part.
    fn heading_lines<'t>(&mut self, item: &'t DiagramItem, column_width: f32) -> Vec<(&'t str, bool)> {
        let (first, second) = first_two_label_lines(item);
        let mut lines = Vec::new();
        for (mut rest, font, is_minor) in
            [(first, heading_font(), false), (second.unwrap_or_default(), small_font(), true)]
        {
            while !rest.is_empty() {
                let room = column_width - HEADING_GAP - if lines.is_empty() { icon_width(item) } else { 0.0 };
                let end = self.line_break(font, rest, room);
                let (line, after) = rest.split_at(end.unwrap_or(rest.len()));
                lines.push((line, is_minor));
                rest = after.trim_start();
            }
        }
        lines
    }

    /// The height of a row's heading in a column of this width.
    pub fn heading_height(&mut self, item: &DiagramItem, column_width: f32) -> f32 {
        self.heading_lines(item, column_width).len() as f32 * HEADING_LINE_HEIGHT + 3.0
    }

    /// Draws a row's heading at the left of a rectangle, which must be at least [`DiagramPainter::heading_height`] tall.
    pub fn draw_row_heading(&mut self, rect: Rect, item: &'a DiagramItem) {
        let lines = self.heading_lines(item, rect.width());
        let mut at = rect.left_center() - vec2(0.0, (lines.len() as f32 - 1.0) * HEADING_LINE_HEIGHT / 2.0);
        for (index, (line, is_minor)) in lines.into_iter().enumerate() {
            let is_soft = is_minor && item.style != ItemStyle::Violation;
            let colour = if is_soft { self.painter.palette.soft } else { self.text_colour(item.style) };
            let font = if is_minor { small_font() } else { heading_font() };
            let room = rect.width() - HEADING_GAP;
            if index == 0 {
                self.draw_first_line((at, Align2::LEFT_CENTER), font, (item, line), colour, room);
            } else {
                self.draw_text(at, Align2::LEFT_CENTER, font, line, colour, room);
            }
            at.y += HEADING_LINE_HEIGHT;
        }
        self.interactive_item_rects.push((rect, item));
    }

    /// Draws a box with the fill and outline of `style`.
    pub fn draw_box(&mut self, rect: Rect, style: ItemStyle) {
        let (palette, colour) = (self.painter.palette, self.line_colour(style));
        let rect = self.painter.round_to_pixels(rect);
        let fill = match style {
            ItemStyle::Faint
            | ItemStyle::Pending
            | ItemStyle::PendingSeriesColour(_)
            | ItemStyle::HollowSeriesColour(_)
            | ItemStyle::Outlined
            | ItemStyle::Down => palette.canvas,
            ItemStyle::Violation => palette.broken_background,
            ItemStyle::Plain => blend_colours(colour, palette.canvas, 215),
            _ => blend_colours(colour, palette.canvas, 185),
        };
        self.painter.fill_rect(rect.shrink(1.0), 0, fill);
        if style == ItemStyle::Down {
            self.painter.hatch_rect(rect, palette.hairline);
        }
        match style {
            ItemStyle::PendingSeriesColour(_) => self
                .painter
                .stroke_dashed_rect(rect, Stroke::new(if self.is_figure { 1.0 } else { 2.0 }, colour)),
            ItemStyle::Pending => self.painter.stroke_dashed_rect(rect, Stroke::new(1.0, colour)),
            ItemStyle::Violation | ItemStyle::Outlined => {
                self.painter.stroke_rect(rect, 2, Stroke::new(2.0, colour))
            }
            _ => self.painter.stroke_rect(rect, 2, Stroke::new(1.0, colour)),
        }
    }

    /// Draws an item as a box with its label in the middle.
    pub fn draw_labelled_box(&mut self, rect: Rect, item: &'a DiagramItem) {
        self.draw_cell(rect, item, true);
        self.interactive_item_rects.push((rect, item));
    }

    /// Like [`DiagramPainter::draw_labelled_box`], but not interactive, and with the label's second line only if `has_caption`
    /// is set.
    pub fn draw_cell(&mut self, rect: Rect, item: &'a DiagramItem, has_caption: bool) {
        if !item.is_bare {
            self.draw_box(rect, item.style);
        }
        self.draw_cell_label(rect, item, has_caption);
    }

    pub fn draw_cell_label(&mut self, rect: Rect, item: &DiagramItem, has_caption: bool) {
        let height = if has_caption { rect.height() } else { LABEL_LINE_HEIGHT };
        let inside = Rect::from_center_size(rect.center(), vec2(rect.width() - 4.0, height));
        self.draw_item_label(
            inside,
            Align2::CENTER_CENTER,
            label_font(),
            item,
            self.text_colour_in_box(item.style),
        );
    }

    /// Draws a label at the first candidate position that overlaps nothing, after shifting it sideways into `bounds`. Returns
    /// whether any position was free.
    pub fn try_draw_label(
        &mut self,
        candidate_positions: &[(Pos2, Align2)],
        item: &'a DiagramItem,
        bounds: Rect,
    ) -> bool {
        let text = first_two_label_lines(item).0;
        if text.is_empty() {
            return false;
        }
        let width = self.painter.text_width(label_font(), text) + icon_width(item);
        let size = vec2(width.min(bounds.width()), LABEL_LINE_HEIGHT - 1.0);
        let free =
            candidate_positions.iter().map(|(at, anchor)| anchor.anchor_size(*at, size)).find_map(|rect| {
                let shift = (bounds.left() - rect.left()).max(0.0) + (bounds.right() - rect.right()).min(0.0);
                let rect = rect.translate(vec2(shift, 0.0));
                let padded = rect.expand2(vec2(2.0, -0.5));
                let collides = self.label_obstacles.iter().any(|other| other.intersects(padded))
                    || self.text_rects.iter().any(|other| other.expand2(vec2(4.0, 0.0)).intersects(padded));
                (!collides && rect.top() >= bounds.top() - 1.0 && rect.bottom() <= bounds.bottom() + 1.0)
                    .then_some(rect)
            });
        let Some(rect) = free else { return false };
        self.painter.fill_rect(
            rect.expand2(vec2(2.0, 0.0)),
            2,
            self.painter.palette.canvas.gamma_multiply(0.88),
        );
        self.draw_first_line(
            (rect.left_center(), Align2::LEFT_CENTER),
            label_font(),
            (item, text),
            self.text_colour(item.style),
            size.x + 0.5,
        );
        self.interactive_item_rects.push((rect.expand2(vec2(2.0, 0.0)), item));
        true
    }

    /// Draws a line segment: dashed for [`ItemStyle::Pending`] and [`ItemStyle::Down`], and thicker for [`ItemStyle::Violation`].
    pub fn draw_line(&mut self, ends: [Pos2; 2], style: ItemStyle) {
        let stroke =
            Stroke::new(if style == ItemStyle::Violation { 2.0 } else { 1.3 }, self.line_colour(style));
        if matches!(style, ItemStyle::Pending | ItemStyle::Down) {
            self.painter.draw_dashed_line(ends, stroke);
        } else {
            self.painter.shapes.push(Shape::line_segment(ends, stroke));
        }
    }

    /// Draws an arrow from `from` to `to`. In [`ItemStyle::Down`], it ends in a cross instead of an arrowhead, like a lost
    /// message.
    pub fn draw_arrow(&mut self, [from, to]: [Pos2; 2], style: ItemStyle) {
        self.draw_line([from, to], style);
        let colour = self.line_colour(style);
        if style == ItemStyle::Down {
            for diagonal in [vec2(3.5, 3.5), vec2(3.5, -3.5)] {
                self.painter.shapes.push(Shape::line_segment([to - diagonal, to + diagonal], (1.6, colour)));
            }
        } else {
            self.draw_triangle(to, (to - from).normalized(), colour);
        }
    }

    /// Draws a small triangle that points in a direction.
    pub fn draw_triangle(&mut self, tip: Pos2, direction: Vec2, colour: Color32) {
        let (base, side) = (tip - direction * 7.0, direction.rot90() * 3.5);
        self.painter.shapes.push(Shape::convex_polygon(
            vec![tip, base - side, base + side],
            colour,
            Stroke::NONE,
        ));
    }

    /// Draws a vertical line through `area` at `x`. The item's label goes in the first free spot above `area` that lies within
    /// `bounds`.
    pub fn draw_vertical_marker(&mut self, x: f32, area: Rect, item: &'a DiagramItem, bounds: Rect) {
        self.draw_line([pos2(x, area.top() - 2.0), pos2(x, area.bottom())], item.style);
        self.interactive_item_rects.push((Rect::from_x_y_ranges(x - 3.0..=x + 3.0, area.y_range()), item));
        let positions = [0.0, LABEL_LINE_HEIGHT].map(|up| {
            let y = area.top() - 2.0 - up;
            [Align2::CENTER_BOTTOM, Align2::RIGHT_BOTTOM, Align2::LEFT_BOTTOM]
                .map(|anchor| (pos2(x, y), anchor))
        });
        self.try_draw_label(positions.as_flattened(), item, bounds);
    }
}
