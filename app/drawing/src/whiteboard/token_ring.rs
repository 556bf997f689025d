//! Draws a [`TokenRing`]: tokens outside the circle, keys on it with their names inside, and a table in the middle or beside it.

use std::f32::consts::TAU;

use eframe::egui::{Align2, Color32, Pos2, Rect, Shape, Stroke, Vec2, pos2, vec2};
use sim::whiteboard::{DiagramItem, ItemStyle, RingKey, RingToken, TokenChange, TokenRing};

use super::DiagramSizeHint;
use super::diagram_painter::{DiagramPainter, LABEL_LINE_HEIGHT, heading_font, label_font, small_font};
use super::grips::Track;
use crate::geometry::nearest_point;
use crate::theme::blend_colours;

pub(super) const SIZE_HINT: DiagramSizeHint =
    DiagramSizeHint { min_size: vec2(290.0, 290.0), preferred_width: 440.0 };

const TOKEN_RADIUS: f32 = 12.0;
/// How far a token's centre is from the circle.
const TOKEN_DISTANCE: f32 = 24.0;
/// With more tokens than this, each is only a tick.
const MAX_LABELLED_TOKENS: usize = 24;
/// A caption that more keys than this have is left out, because the arcs and the table say the same.
const MAX_EQUAL_CAPTIONS: usize = 5;
/// The depth that the keys' names and captions need inside the circle.
const KEY_NAME_ROOM: f32 = 60.0;
const ARC_WIDTH: f32 = 7.0;
/// The width of an arc whose keys have just changed hands.
const CHANGED_ARC_WIDTH: f32 = 13.0;
const TABLE_ROW_HEIGHT: f32 = 16.0;
const TABLE_GAP: f32 = 10.0;
/// The room between a ring and a table beside it.
const SIDE_GAP: f32 = 16.0;

#[derive(Clone, Copy)]
struct Circle {
    centre: Pos2,
    radius: f32,
}

impl Circle {
    /// The point that is `turn` of the way round from the top, and `outwards` from the circle.
    fn point(self, turn: f32, outwards: f32) -> Pos2 {
        self.centre + direction(turn) * (self.radius + outwards)
    }

    fn holds(self, rect: Rect, margin: f32) -> bool {
        let corners = [rect.left_top(), rect.right_top(), rect.left_bottom(), rect.right_bottom()];
        corners.iter().all(|corner| corner.distance(self.centre) <= self.radius - margin)
    }
}

fn direction(turn: f32) -> Vec2 {
    Vec2::angled((turn - 0.25) * TAU)
}

fn turn_of(position: u32) -> f32 {
    position as f32 / u32::MAX as f32
}

/// Whether a colour's number is beyond the palette, so that a server with a lower number has the same hue.
fn repeats_hue(pen: &DiagramPainter<'_, '_>, style: ItemStyle) -> bool {
    matches!(style, ItemStyle::SeriesColour(number) if usize::from(number) >= pen.painter.palette.series.len())
}

/// A server's colour. A repeated hue gets a shade of its own.
fn server_colour(pen: &DiagramPainter<'_, '_>, style: ItemStyle) -> Color32 {
    let hue = pen.line_colour(style);
    if repeats_hue(pen, style) { blend_colours(hue, pen.painter.palette.text, 150) } else { hue }
}

pub(super) fn draw<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, ring: &'a TokenRing) {
    let has_labels = ring.tokens.len() <= MAX_LABELLED_TOKENS;
    let margin = if has_labels { TOKEN_DISTANCE + TOKEN_RADIUS + 4.0 } else { CHANGED_ARC_WIDTH + 4.0 };
    let diameter = rect.size().min_elem();
    let mut circle = Circle { centre: rect.center(), radius: (diameter / 2.0 - margin).max(40.0) };

    // A small ring needs its inside for the keys' names, so the table moves out if there is room.
    let table = TableLayout::measure(pen, ring);
    let mut table_area = Rect::from_center_size(circle.centre, table.size);
    let is_beside =
        !circle.holds(table_area, KEY_NAME_ROOM) && diameter + SIDE_GAP + table.size.x <= rect.width();
    if is_beside {
        circle.centre.x -= (SIDE_GAP + table.size.x) / 2.0;
        table_area = table_area.translate(vec2((diameter + SIDE_GAP) / 2.0, 0.0));
    }

    draw_arcs(pen, circle, ring);
    if has_labels {
        draw_tokens(pen, circle, &ring.tokens);
    } else {
        draw_ticks(pen, circle, &ring.tokens);
    }
    match ring.keys.first() {
        Some(key) if ring.shows_walk => draw_walk(pen, circle, key, &ring.tokens),
        // Beside a grip, the arrow would seem to say which way to drag.
        _ if has_labels && !pen.invites_drag => draw_direction(pen, circle, &ring.tokens),
        _ => {}
    }

    let summary_area = Rect::from_center_size(circle.centre, vec2(table.summary_width, LABEL_LINE_HEIGHT));
    if is_beside || circle.holds(table_area, CHANGED_ARC_WIDTH / 2.0) {
        table.draw(pen, table_area, ring);
    } else if circle.holds(summary_area, CHANGED_ARC_WIDTH / 2.0) {
        draw_item(pen, summary_area, &ring.summary, true);
    }
    draw_keys(pen, circle, &ring.keys, has_labels);
}

fn draw_keys<'a>(
    pen: &mut DiagramPainter<'_, 'a>,
    circle: Circle,
    keys: &'a [RingKey],
    has_labelled_tokens: bool,
) {
    // The keys that stand out choose their places first.
    let (captioned, others): (Vec<_>, Vec<_>) = keys.iter().partition(|key| !key.caption.is_empty());
    for key in &captioned {
        let alike = captioned.iter().filter(|other| other.caption == key.caption).count();
        draw_key(pen, circle, key, alike <= MAX_EQUAL_CAPTIONS);
    }

    for key in others {
        if has_labelled_tokens || captioned.is_empty() {
            draw_key(pen, circle, key, false);
        } else {
            // Among so many arcs, nobody can follow the keys that stayed.
            draw_dot(pen, circle.point(turn_of(key.position), 0.0));
        }
    }
}

/// Draws the arc that ends at each token, in the colour of its owner.
fn draw_arcs(pen: &mut DiagramPainter<'_, '_>, circle: Circle, ring: &TokenRing) {
    let tokens = &ring.tokens;

    for (index, token) in tokens.iter().enumerate() {
        let mut clockwise = tokens.iter().cycle().skip(index).take(tokens.len());
        let Some(owner) = clockwise.find(|token| token.change != TokenChange::Removed) else { return };
        let end = turn_of(token.position);
        let start = match index.checked_sub(1) {
            Some(previous) => turn_of(tokens[previous].position),
            None => turn_of(tokens[tokens.len() - 1].position) - 1.0,
        };

        let style = if ring.shows_walk { ItemStyle::Faint } else { owner.item.style };
        let colour = server_colour(pen, style);
        let holds_key =
            ring.keys.iter().any(|key| (end - turn_of(key.position)).rem_euclid(1.0) < end - start);
        let stroke = if token.change != TokenChange::Unchanged && holds_key && !ring.shows_walk {
            Stroke::new(CHANGED_ARC_WIDTH, colour)
        } else {
            Stroke::new(ARC_WIDTH, blend_colours(colour, pen.painter.palette.canvas, 130))
        };

        let steps = ((end - start) * 120.0).ceil().max(1.0);
        let points = Vec::from_iter(
            (0..=steps as usize).map(|step| circle.point(start + (end - start) * step as f32 / steps, 0.0)),
        );
        pen.painter.shapes.push(Shape::line(points.clone(), stroke));

        // Two shades of one hue are hard to tell apart, so the second is also a double line.
        if repeats_hue(pen, style) {
            pen.painter.shapes.push(Shape::line(points, (stroke.width / 3.0, pen.painter.palette.canvas)));
        }
    }

    // A mark's label must not cover the circle.
    let pieces = (0..72).map(|piece| circle.point(piece as f32 / 72.0, 0.0));
    pen.label_obstacles.extend(pieces.map(|centre| Rect::from_center_size(centre, Vec2::splat(ARC_WIDTH))));
}

/// Moves neighbouring turns apart until they are `gap` from each other, as far as there is room.
fn spread(turns: &mut [f32], gap: f32) {
    let count = turns.len();
    for _ in 0..60 {
        for index in (0..count).filter(|_| count > 1) {
            let next = (index + 1) % count;
            let distance = turns[next] - turns[index] + if next == 0 { 1.0 } else { 0.0 };
            let push = (gap - distance).max(0.0) / 2.0;
            turns[index] -= push;
            turns[next] += push;
        }
    }
}

fn draw_tokens<'a>(pen: &mut DiagramPainter<'_, 'a>, circle: Circle, tokens: &'a [RingToken]) {
    let palette = pen.painter.palette;
    let mut turns = Vec::from_iter(tokens.iter().map(|token| turn_of(token.position)));
    spread(&mut turns, (2.0 * TOKEN_RADIUS + 3.0) / (TAU * (circle.radius + TOKEN_DISTANCE)));

    for (token, turn) in tokens.iter().zip(turns) {
        let own = server_colour(pen, token.item.style);
        let (colour, fill, ink) = match token.change {
            TokenChange::Unchanged if token.item.style == ItemStyle::Faint => (own, palette.canvas, own),
            TokenChange::Unchanged => (own, blend_colours(own, palette.canvas, 215), palette.text),
            TokenChange::Added => (own, own, palette.canvas),
            TokenChange::Removed => (palette.faint, palette.canvas, palette.soft),
        };

        let centre = circle.point(turn, TOKEN_DISTANCE);
        let notch = [-8.0, 8.0].map(|outwards| circle.point(turn_of(token.position), outwards));
        pen.painter.shapes.extend([
            Shape::line_segment(notch, (4.0, palette.canvas)),
            Shape::line(vec![notch[0], notch[1], centre], (1.5, colour)),
            Shape::circle_filled(centre, TOKEN_RADIUS, fill),
        ]);
        if token.change == TokenChange::Removed {
            let outline = (0..=24).map(|step| centre + direction(step as f32 / 24.0) * TOKEN_RADIUS);
            pen.painter.shapes.extend(Shape::dashed_line(&Vec::from_iter(outline), (1.2, colour), 3.0, 3.0));
        } else {
            pen.painter.shapes.push(Shape::circle_stroke(centre, TOKEN_RADIUS, (1.2, colour)));
        }

        pen.draw_text(
            centre,
            Align2::CENTER_CENTER,
            heading_font(),
            &token.item.text,
            ink,
            2.0 * TOKEN_RADIUS,
        );
        pen.add_dot(centre, 2.0 * TOKEN_RADIUS, &token.item);
        pen.add_grip(&token.item, centre, Track::Circle { centre: circle.centre });
    }
}

/// Draws each token that is still on the ring as a tick in its server's colour.
fn draw_ticks(pen: &mut DiagramPainter<'_, '_>, circle: Circle, tokens: &[RingToken]) {
    for token in tokens.iter().filter(|token| token.change != TokenChange::Removed) {
        let ends = [8.0, 15.0].map(|outwards| circle.point(turn_of(token.position), outwards));
        let colour = server_colour(pen, token.item.style);
        pen.painter.shapes.push(Shape::line_segment(ends, (1.2, colour)));
    }
}

/// Shows which way is clockwise: from a removed token to its heir if there is one, or else beside the longest arc.
fn draw_direction(pen: &mut DiagramPainter<'_, '_>, circle: Circle, tokens: &[RingToken]) {
    let pairs = tokens.iter().zip(tokens.iter().cycle().skip(1));
    let arcs = pairs.map(|(start, end)| {
        (start.change == TokenChange::Removed, end.position.wrapping_sub(start.position), end.position)
    });
    let Some((is_inherited, length, end)) = arcs.max() else { return };
    let clearance = 2.0 * TOKEN_RADIUS / (TAU * circle.radius);
    let span =
        if is_inherited { turn_of(length) - 2.0 * clearance } else { (turn_of(length) / 2.0).min(0.1) };
    if span * TAU * circle.radius >= 40.0 {
        let stroke = Stroke::new(1.2, pen.painter.palette.soft);
        draw_arrow(pen, circle, turn_of(end) - clearance, span, TOKEN_DISTANCE - 4.0, stroke);
    }
}

/// Draws an arrow from a key to the furthest token that is not faint.
fn draw_walk(pen: &mut DiagramPainter<'_, '_>, circle: Circle, key: &RingKey, tokens: &[RingToken]) {
    let passed = tokens.iter().filter(|token| token.item.style != ItemStyle::Faint);
    let Some(length) = passed.map(|token| token.position.wrapping_sub(key.position)).max() else { return };
    let stroke = Stroke::new(2.0, pen.painter.palette.text);
    draw_arrow(pen, circle, turn_of(key.position) + turn_of(length), turn_of(length), -13.0, stroke);
}

/// Draws a clockwise arrow that is `span` of a turn long and ends at the turn `tip`, `outwards` from the circle.
fn draw_arrow(
    pen: &mut DiagramPainter<'_, '_>,
    circle: Circle,
    tip: f32,
    span: f32,
    outwards: f32,
    stroke: Stroke,
) {
    let steps = (span * 120.0).ceil().max(2.0);
    let points = Vec::from_iter(
        (0..=steps as usize).map(|step| circle.point(tip - span * step as f32 / steps, outwards)),
    );
    pen.label_obstacles.extend(points.iter().map(|point| Rect::from_center_size(*point, Vec2::splat(6.0))));
    pen.draw_triangle(points[0], direction(tip + 0.25), stroke.color);
    pen.painter.shapes.push(Shape::line(points, stroke));
}

/// The measurements of a ring's summary and of the table below it.
struct TableLayout {
    summary_width: f32,
    heading_width: f32,
    column_widths: Vec<f32>,
    size: Vec2,
}

impl TableLayout {
    fn measure(pen: &mut DiagramPainter<'_, '_>, ring: &TokenRing) -> Self {
        let rows = &ring.table.rows;
        let summary_width = pen.item_width(heading_font(), &ring.summary);
        let heading_width =
            rows.iter().map(|row| pen.item_width(heading_font(), &row.heading)).fold(0.0, f32::max);

        let mut column_widths = Vec::new();
        for (index, name) in ring.table.column_headings.iter().enumerate() {
            let cells = rows.iter().filter_map(|row| row.cells.get(index)?.as_ref());
            let widest = cells.map(|cell| pen.item_width(label_font(), cell)).fold(0.0, f32::max);
            column_widths.push(widest.max(pen.painter.text_width(small_font(), name)).min(80.0));
        }

        let width = heading_width + column_widths.iter().map(|width| TABLE_GAP + width).sum::<f32>();
        let size = vec2(width.max(summary_width), (rows.len() + 2) as f32 * TABLE_ROW_HEIGHT + 4.0);
        Self { summary_width, heading_width, column_widths, size }
    }

    fn draw<'a>(&self, pen: &mut DiagramPainter<'_, 'a>, area: Rect, ring: &'a TokenRing) {
        let palette = pen.painter.palette;
        let summary =
            Align2::CENTER_TOP.anchor_size(area.center_top(), vec2(self.summary_width, LABEL_LINE_HEIGHT));
        draw_item(pen, summary, &ring.summary, true);

        // Row 0 has the columns' headings. The columns end at the right edge.
        let row_top = |row: usize| area.top() + 4.0 + (row + 1) as f32 * TABLE_ROW_HEIGHT;
        let cell_rect = |row: usize, column: usize| {
            let after = self.column_widths[column + 1..].iter().map(|width| TABLE_GAP + width).sum::<f32>();
            let size = vec2(self.column_widths[column], TABLE_ROW_HEIGHT);
            Align2::RIGHT_TOP.anchor_size(pos2(area.right() - after, row_top(row)), size)
        };
        for (column, name) in ring.table.column_headings.iter().enumerate() {
            let rect = cell_rect(0, column);
            pen.draw_text(
                rect.center(),
                Align2::CENTER_CENTER,
                small_font(),
                name,
                palette.faint,
                rect.width() + 0.5,
            );
        }
        pen.painter.shapes.push(Shape::hline(area.x_range(), row_top(1), (1.0, palette.hairline)));

        for (number, row) in (1..).zip(&ring.table.rows) {
            let size = vec2(self.heading_width, TABLE_ROW_HEIGHT);
            draw_item(pen, Rect::from_min_size(pos2(area.left(), row_top(number)), size), &row.heading, true);
            for (column, cell) in row.cells.iter().enumerate().take(self.column_widths.len()) {
                if let Some(cell) = cell {
                    draw_item(pen, cell_rect(number, column), cell, false);
                }
            }
        }
        pen.label_obstacles.push(area);
    }
}

fn draw_item<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, item: &'a DiagramItem, is_heading: bool) {
    let font = if is_heading { heading_font() } else { label_font() };
    let colour = if repeats_hue(pen, item.style) {
        server_colour(pen, item.style)
    } else {
        pen.text_colour(item.style)
    };
    pen.draw_text(rect.center(), Align2::CENTER_CENTER, font, &item.text, colour, rect.width() + 0.5);
    pen.interactive_item_rects.push((rect.expand2(vec2(3.0, if is_heading { 0.5 } else { -1.5 })), item));
}

/// Draws a key's dot, and its name where there is room. The caption is the first thing to be left out.
fn draw_key<'a>(pen: &mut DiagramPainter<'_, 'a>, circle: Circle, key: &'a RingKey, shows_caption: bool) {
    let turn = turn_of(key.position);
    let dot = circle.point(turn, 0.0);
    if key.item.text.is_empty() {
        draw_dot(pen, dot);
        pen.add_dot(dot, 9.0, &key.item);
        return;
    }

    let padding = if key.caption.is_empty() { 0.0 } else { 12.0 };
    let name_width = pen.item_width(heading_font(), &key.item) + padding;
    let caption_width = pen.painter.text_width(small_font(), &key.caption) + 5.0;

    let mut widths = shows_caption.then_some(name_width + caption_width).into_iter().chain([name_width]);
    let place = widths.find_map(|width| free_place(pen, circle, turn, vec2(width, LABEL_LINE_HEIGHT)));
    if let Some(place) = place {
        draw_key_label(pen, key, dot, place, name_width);
    }
    draw_dot(pen, dot);

    match place {
        Some(place) => pen.interactive_item_rects.push((place.expand2(vec2(2.0, 0.5)), &key.item)),
        None => _ = pen.add_dot(dot, 9.0, &key.item),
    }
}

/// Draws a key's name at the end of `place` that is nearer to its dot, and its caption in any room that remains.
fn draw_key_label(pen: &mut DiagramPainter<'_, '_>, key: &RingKey, dot: Pos2, place: Rect, name_width: f32) {
    let palette = pen.painter.palette;
    let item = &key.item;
    let (name, caption_anchor) = match dot.x > place.center().x {
        true => (place.with_min_x(place.right() - name_width), Align2::LEFT_CENTER),
        false => (place.with_max_x(place.left() + name_width), Align2::RIGHT_CENTER),
    };

    let colour = if item.style == ItemStyle::Plain { palette.text } else { server_colour(pen, item.style) };
    let stands_out = !key.caption.is_empty();
    let line = Stroke::new(1.0, if stands_out { colour } else { colour.gamma_multiply(0.5) });
    pen.painter.shapes.push(Shape::line_segment([dot, nearest_point(name, dot)], line));
    if stands_out {
        pen.painter.fill_rect(name, 7, colour);
    }
    let (font, ink) = if stands_out { (heading_font(), palette.canvas) } else { (small_font(), colour) };
    pen.draw_text(name.center(), Align2::CENTER_CENTER, font, &item.text, ink, name_width + 0.5);

    // Nothing is drawn if there is no room.
    let at = caption_anchor.pos_in_rect(&place);
    pen.draw_text(at, caption_anchor, small_font(), &key.caption, palette.text, place.width() - name_width);
    pen.label_obstacles.push(place);
}

fn draw_dot(pen: &mut DiagramPainter<'_, '_>, centre: Pos2) {
    let palette = pen.painter.palette;
    pen.painter.shapes.extend([
        Shape::circle_filled(centre, 3.8, palette.canvas),
        Shape::circle_filled(centre, 2.6, palette.text),
    ]);
}

/// The free rectangle inside the circle that is nearest to the point at `turn`.
fn free_place(pen: &DiagramPainter<'_, '_>, circle: Circle, turn: f32, size: Vec2) -> Option<Rect> {
    let sideways = [0.0, 8.0, -8.0, 16.0, -16.0, 26.0, -26.0, 38.0, -38.0];
    let candidates = [14.0, 22.0, 34.0, 48.0].into_iter().flat_map(|depth: f32| {
        sideways.map(|shift: f32| {
            let turn = turn + shift / (TAU * circle.radius);
            let reach = direction(turn).abs().dot(size / 2.0);
            (depth + 1.3 * shift.abs(), Rect::from_center_size(circle.point(turn, -depth - reach), size))
        })
    });
    let is_free = |rect: Rect| {
        let mut taken = pen.text_rects.iter().chain(&pen.label_obstacles);
        circle.holds(rect, CHANGED_ARC_WIDTH / 2.0)
            && !taken.any(|other| other.intersects(rect.expand2(vec2(2.5, 0.5))))
    };
    candidates.filter(|(_, rect)| is_free(*rect)).min_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, rect)| rect)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn close_tokens_are_moved_apart_even_across_the_top() {
        let mut turns = [0.001, 0.5, 0.999];
        spread(&mut turns, 0.05);
        assert!(turns[0] + 1.0 - turns[2] > 0.049 && turns[1] == 0.5, "{turns:?}");
    }
}
