//! Draws a [`TokenRing`]: tokens outside the circle, keys on it with their names inside, and a table in the middle.

use std::f32::consts::TAU;

use eframe::egui::{Align2, Pos2, Rect, Shape, Stroke, Vec2, pos2, vec2};
use sim::whiteboard::{DiagramItem, ItemStyle, RingKey, RingToken, TokenChange, TokenRing};

use super::DiagramSizeHint;
use super::diagram_painter::{DiagramPainter, LABEL_LINE_HEIGHT, heading_font, label_font, small_font};
use crate::theme::blend_colours;
use crate::within::nearest_point;

pub(super) const SIZE_HINT: DiagramSizeHint =
    DiagramSizeHint { min_size: vec2(290.0, 290.0), preferred_width: 440.0 };

const TOKEN_RADIUS: f32 = 12.0;
/// How far a token's centre is from the circle.
const TOKEN_DISTANCE: f32 = 24.0;
/// With more tokens than this, each is only a tick.
const MAX_LABELLED_TOKENS: usize = 24;
/// A caption that more keys than this have is left out, because the arcs and the table say the same.
const MAX_EQUAL_CAPTIONS: usize = 6;
const ARC_WIDTH: f32 = 7.0;
/// The width of an arc whose keys have just changed hands.
const CHANGED_ARC_WIDTH: f32 = 13.0;
const TABLE_ROW_HEIGHT: f32 = 16.0;
const TABLE_GAP: f32 = 10.0;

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

pub(super) fn draw<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, ring: &'a TokenRing) {
    let has_labels = ring.tokens.len() <= MAX_LABELLED_TOKENS;
    let margin = if has_labels { TOKEN_DISTANCE + TOKEN_RADIUS + 2.0 } else { CHANGED_ARC_WIDTH + 4.0 };
    let circle = Circle { centre: rect.center(), radius: (rect.size().min_elem() / 2.0 - margin).max(40.0) };

    draw_arcs(pen, circle, ring);
    if has_labels {
        draw_tokens(pen, circle, &ring.tokens);
    } else {
        draw_ticks(pen, circle, &ring.tokens);
    }
    match &ring.keys[..] {
        [key] => draw_walk(pen, circle, key, &ring.tokens),
        _ if has_labels => draw_direction(pen, circle, &ring.tokens),
        _ => {}
    }
    draw_table(pen, circle, ring);
    // The keys that stand out choose their places first.
    let has_moves = ring.keys.iter().any(|key| !key.caption.is_empty());
    for has_caption in [true, false] {
        for key in ring.keys.iter().filter(|key| key.caption.is_empty() != has_caption) {
            // Among so many arcs, nobody can follow the keys that stayed.
            if has_moves && !has_caption && !has_labels {
                draw_dot(pen, circle.point(turn_of(key.position), 0.0));
                continue;
            }
            let alike = ring.keys.iter().filter(|other| other.caption == key.caption).count();
            draw_key(pen, circle, key, has_caption && alike <= MAX_EQUAL_CAPTIONS);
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

        // A ring with a single key is about the walk from that key, and not about who owns the arcs.
        let is_walk = ring.keys.len() == 1;
        let colour = pen.line_colour(if is_walk { ItemStyle::Faint } else { owner.item.style });
        let holds_key =
            ring.keys.iter().any(|key| (end - turn_of(key.position)).rem_euclid(1.0) < end - start);
        let stroke = if token.change != TokenChange::Unchanged && holds_key && !is_walk {
            Stroke::new(CHANGED_ARC_WIDTH, colour)
        } else {
            Stroke::new(ARC_WIDTH, blend_colours(colour, pen.painter.palette.canvas, 130))
        };
        let steps = ((end - start) * 120.0).ceil().max(1.0);
        let points =
            (0..=steps as usize).map(|step| circle.point(start + (end - start) * step as f32 / steps, 0.0));
        pen.painter.shapes.push(Shape::line(points.collect(), stroke));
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
        let own = pen.line_colour(token.item.style);
        let (colour, fill, ink) = match token.change {
            TokenChange::Unchanged if token.item.style == ItemStyle::Faint => (own, palette.canvas, own),
            TokenChange::Unchanged => (own, blend_colours(own, palette.canvas, 215), palette.text),
            TokenChange::Added => (own, own, palette.canvas),
            TokenChange::Removed => (palette.faint, palette.canvas, palette.soft),
        };
        let (place, centre) = (turn_of(token.position), circle.point(turn, TOKEN_DISTANCE));
        let notch = [circle.point(place, -8.0), circle.point(place, 8.0)];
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
        pen.interactive_item_rects
            .push((Rect::from_center_size(centre, Vec2::splat(2.0 * TOKEN_RADIUS)), &token.item));
    }
}

/// Draws each token that is still on the ring as a tick in its server's colour.
fn draw_ticks(pen: &mut DiagramPainter<'_, '_>, circle: Circle, tokens: &[RingToken]) {
    for token in tokens.iter().filter(|token| token.change != TokenChange::Removed) {
        let ends = [8.0, 15.0].map(|outwards| circle.point(turn_of(token.position), outwards));
        let colour = pen.line_colour(token.item.style);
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

/// Draws the summary in the middle of the ring, and below it the table if that fits.
fn draw_table<'a>(pen: &mut DiagramPainter<'_, 'a>, circle: Circle, ring: &'a TokenRing) {
    let table = &ring.table;
    let heading_width =
        table.rows.iter().map(|row| pen.item_width(heading_font(), &row.heading)).fold(0.0, f32::max);
    let mut widths = Vec::new();
    for (index, name) in table.column_headings.iter().enumerate() {
        let cells = table.rows.iter().filter_map(|row| row.cells.get(index)?.as_ref());
        let widest = cells.map(|cell| pen.item_width(label_font(), cell)).fold(0.0, f32::max);
        widths.push(widest.max(pen.painter.text_width(small_font(), name)).min(80.0) + TABLE_GAP);
    }
    let size = vec2(
        heading_width + widths.iter().sum::<f32>(),
        (table.rows.len() + 2) as f32 * TABLE_ROW_HEIGHT + 4.0,
    );
    let area = Rect::from_center_size(circle.centre, size);
    let has_table = circle.holds(area, CHANGED_ARC_WIDTH);

    let top = if has_table { area.center_top() } else { circle.centre };
    let summary = Rect::from_center_size(
        top + vec2(0.0, 7.0),
        vec2(pen.item_width(heading_font(), &ring.summary), LABEL_LINE_HEIGHT),
    );
    draw_item(pen, summary, &ring.summary, true);
    if !has_table {
        return;
    }

    let palette = pen.painter.palette;
    let row_top = |row: usize| area.top() + 4.0 + (row + 1) as f32 * TABLE_ROW_HEIGHT;
    let cell_rect = |row: usize, column: usize| {
        let left = area.left() + heading_width + widths[..column].iter().sum::<f32>() + TABLE_GAP;
        Rect::from_min_size(pos2(left, row_top(row)), vec2(widths[column] - TABLE_GAP, TABLE_ROW_HEIGHT))
    };
    for (column, name) in table.column_headings.iter().enumerate() {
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
    for (index, row) in table.rows.iter().enumerate() {
        let heading =
            Rect::from_min_size(pos2(area.left(), row_top(index + 1)), vec2(heading_width, TABLE_ROW_HEIGHT));
        draw_item(pen, heading, &row.heading, true);
        for (column, cell) in row.cells.iter().enumerate().take(widths.len()) {
            if let Some(cell) = cell {
                draw_item(pen, cell_rect(index + 1, column), cell, false);
            }
        }
    }
    pen.label_obstacles.push(area);
}

fn draw_item<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, item: &'a DiagramItem, is_heading: bool) {
    let font = if is_heading { heading_font() } else { label_font() };
    let colour = pen.text_colour(item.style);
    pen.draw_text(rect.center(), Align2::CENTER_CENTER, font, &item.text, colour, rect.width() + 0.5);
    pen.interactive_item_rects.push((rect.expand2(vec2(3.0, if is_heading { 0.5 } else { -1.5 })), item));
}

/// Draws a key's dot, and its name where there is room. The caption is the first thing to be left out.
fn draw_key<'a>(pen: &mut DiagramPainter<'_, 'a>, circle: Circle, key: &'a RingKey, shows_caption: bool) {
    let palette = pen.painter.palette;
    let (turn, item) = (turn_of(key.position), &key.item);
    let dot = circle.point(turn, 0.0);
    let stands_out = !key.caption.is_empty();
    let name_width = pen.item_width(heading_font(), item) + if stands_out { 12.0 } else { 0.0 };
    let caption_width = pen.painter.text_width(small_font(), &key.caption) + 5.0;

    let widths = shows_caption.then_some(name_width + caption_width).into_iter().chain([name_width]);
    let place =
        widths.filter_map(|width| free_place(pen, circle, turn, vec2(width, LABEL_LINE_HEIGHT))).next();
    if let Some(place) = place {
        // The name is at the end that is nearer to the dot.
        let is_right = dot.x > place.center().x;
        let name = match is_right {
            true => place.with_min_x(place.right() - name_width),
            false => place.with_max_x(place.left() + name_width),
        };
        let colour = if item.style == ItemStyle::Plain { palette.text } else { pen.line_colour(item.style) };
        let line = Stroke::new(1.0, if stands_out { colour } else { colour.gamma_multiply(0.5) });
        pen.painter.shapes.push(Shape::line_segment([dot, nearest_point(name, dot)], line));
        if stands_out {
            pen.painter.fill_rect(name, 7, colour);
            pen.draw_text(
                name.center(),
                Align2::CENTER_CENTER,
                heading_font(),
                &item.text,
                palette.canvas,
                name_width,
            );
        } else {
            pen.draw_text(
                name.center(),
                Align2::CENTER_CENTER,
                small_font(),
                &item.text,
                colour,
                name_width + 0.5,
            );
        }
        if place.width() > name_width + 1.0 {
            let anchor = if is_right { Align2::LEFT_CENTER } else { Align2::RIGHT_CENTER };
            pen.draw_text(
                anchor.pos_in_rect(&place),
                anchor,
                small_font(),
                &key.caption,
                palette.text,
                caption_width,
            );
        }
        pen.label_obstacles.push(place);
    }
    draw_dot(pen, dot);
    pen.interactive_item_rects.push((
        place.map_or(Rect::from_center_size(dot, Vec2::splat(9.0)), |place| place.expand2(vec2(2.0, 0.5))),
        item,
    ));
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
