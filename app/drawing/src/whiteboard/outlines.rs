//! Draws a panel's [`Outline`]s: labelled lines round groups of items, such as a majority.

use eframe::egui::{Align2, Pos2, Rect, Shape, Stroke, StrokeKind, Vec2, pos2, vec2};
use sim::whiteboard::{DiagramItem, Outline};

use super::diagram_painter::{DiagramPainter, LABEL_LINE_HEIGHT, label_font};

/// How far the first outline is from its items. One that crosses an earlier outline is this much farther out.
const PADDING: f32 = 3.0;
const CORNER_RADIUS: f32 = 7.0;
/// How far the line that joins an outline's separate parts is from them.
const RAIL_GAP: f32 = 6.0;
const LABEL_GAP: f32 = 5.0;
/// The size of the sample of an outline in a key.
const SWATCH_SIZE: Vec2 = vec2(16.0, 10.0);
const SIDE_ROOM: f32 = 2.0 * PADDING + 2.0;

/// The space that outlines need besides their diagram's.
pub(super) const ROOM: Vec2 = vec2(2.0 * SIDE_ROOM + RAIL_GAP, 2.0 * SIDE_ROOM + LABEL_LINE_HEIGHT + 2.0);

/// The part of `rect` that is left for the diagram.
pub(super) fn inside(rect: Rect) -> Rect {
    Rect::from_min_size(rect.min + Vec2::splat(SIDE_ROOM), rect.size() - ROOM)
}

/// Outlines the items that the pen has drawn since its `first_item`, and places the labels within `bounds`.
pub(super) fn draw(pen: &mut DiagramPainter<'_, '_>, first_item: usize, bounds: Rect) {
    let items = pen.interactive_item_rects[first_item..].to_vec();
    let groups =
        Vec::from_iter(pen.outlines.iter().map(|outline| parts_of(outline, &items, &pen.empty_cells)));

    let mut drawn: Vec<Rect> = Vec::new();
    let mut labels = Vec::new();
    for (index, outline) in pen.outlines.iter().enumerate() {
        let padding = padding_of(&groups, index);
        let parts = Vec::from_iter(groups[index].iter().map(|part| part.expand2(padding)));
        if let Some(extent) = draw_parts(pen, &parts, &outline.label) {
            labels.push((extent, &outline.label));
        }
        drawn.extend(parts);
    }

    // The labels come last, so that they keep clear of every outline.
    let obstacles = pen.label_obstacles.len();
    pen.label_obstacles.extend(&drawn);
    pen.label_obstacles.extend(items.iter().map(|(rect, _)| *rect));
    for (extent, label) in labels {
        draw_label(pen, extent, label, bounds);
    }
    pen.label_obstacles.truncate(obstacles + drawn.len());
    pen.outline_frames.extend(drawn);
}

/// How far the outline with this index is from its items, given the parts of all outlines.
fn padding_of(groups: &[Vec<Rect>], index: usize) -> Vec2 {
    let meets = |others: &[Vec<Rect>], margin: Vec2| {
        let is_near =
            |part: &Rect| others.iter().flatten().any(|other| other.intersects(part.expand2(margin)));
        groups[index].iter().any(is_near)
    };
    let meets_any = |margin| meets(&groups[..index], margin) || meets(&groups[index + 1..], margin);

    let inside = Vec2::splat(-1.0);
    if meets_any(inside) {
        return Vec2::splat(if meets(&groups[..index], inside) { 2.0 * PADDING } else { PADDING });
    }

    // Neighbouring outlines have only the gap between two cells to share.
    let along = |margin| if meets_any(margin) { 0.5 } else { PADDING };
    vec2(along(vec2(2.0 * PADDING, -1.0)), along(vec2(-1.0, 2.0 * PADDING)))
}

/// Rectangles that together cover the outline's members, and no other item.
fn parts_of(outline: &Outline, items: &[(Rect, &DiagramItem)], empty_cells: &[Rect]) -> Vec<Rect> {
    let is_member = |item: &DiagramItem| item.words.contains(&outline.word);
    let members = Vec::from_iter(items.iter().filter(|(_, item)| is_member(item)).map(|(rect, _)| *rect));

    // What is inside a member, such as a line of a card, belongs to it.
    let is_outsider = |centre: &Pos2| !members.iter().any(|member| member.contains(*centre));
    let others = items.iter().filter(|(_, item)| !is_member(item) && item.message.is_none());
    let outsiders = Vec::from_iter(others.map(|(rect, _)| rect.center()).filter(is_outsider));

    let mut parts: Vec<Rect> = Vec::new();
    for member in members {
        let can_grow = |part: &&mut Rect| {
            // A block of cells may be ragged, but a gap in a single row or column is someone who is not a member.
            let joined = part.union(member);
            let is_line = joined.x_range() == member.x_range() || joined.y_range() == member.y_range();
            let has_gap = is_line && empty_cells.iter().any(|cell| joined.contains(cell.center()));
            !has_gap && !outsiders.iter().any(|other| joined.contains(*other))
        };
        match parts.iter_mut().find(can_grow) {
            Some(part) => *part = part.union(member),
            None => parts.push(member),
        }
    }
    parts
}

/// Draws a frame round each part, and a line that joins them if they share a label. Returns the extent of it all, if there is any part.
fn draw_parts(pen: &mut DiagramPainter<'_, '_>, parts: &[Rect], label: &DiagramItem) -> Option<Rect> {
    let whole = parts.iter().copied().reduce(Rect::union)?;
    let colour = pen.text_colour(label.style);
    let stroke = Stroke::new(1.6, colour);
    for part in parts {
        pen.painter.shapes.extend([
            Shape::rect_filled(*part, CORNER_RADIUS, colour.gamma_multiply(0.06)),
            Shape::rect_stroke(*part, CORNER_RADIUS, stroke, StrokeKind::Middle),
        ]);
    }
    let ([first, .., last], false) = (parts, label.text.is_empty()) else { return Some(whole) };

    // The line runs beside parts that are above one another, and otherwise below them.
    let is_stacked = !first.y_range().intersects(last.y_range().shrink(2.0 * PADDING + 1.0));
    let stub = |part: &Rect| match is_stacked {
        true => [part.right_center(), pos2(whole.right() + RAIL_GAP, part.center().y)],
        false => [part.center_bottom(), pos2(part.center().x, whole.bottom() + RAIL_GAP)],
    };
    let rail = Rect::from_points(&Vec::from_iter(parts.iter().map(|part| stub(part)[1])));
    let lines = parts.iter().map(stub).chain([[rail.min, rail.max]]);
    pen.painter.shapes.extend(lines.map(|ends| Shape::line_segment(ends, stroke)));
    Some(whole.union(rail))
}

fn draw_label<'a>(pen: &mut DiagramPainter<'_, 'a>, extent: Rect, label: &'a DiagramItem, bounds: Rect) {
    let around = extent.expand2(vec2(LABEL_GAP, 2.0));
    let mut beside = [
        (around.right_center(), Align2::LEFT_CENTER),
        (around.center_bottom(), Align2::CENTER_TOP),
        (around.center_top(), Align2::CENTER_BOTTOM),
        (around.left_center(), Align2::RIGHT_CENTER),
    ];

    // In a neighbouring column, the label of a column's outline would pass for one of that column's cells.
    if extent.height() > extent.width()
        && pen.empty_cells.iter().any(|cell| cell.expand(LABEL_GAP).contains(beside[0].0))
    {
        beside[..3].rotate_left(1);
    }
    if label.text.is_empty() || pen.try_draw_label(&beside, label, bounds) {
        return;
    }

    // Failing that, it is a key below the diagram, after a sample of the outline.
    let bottom = pen.label_obstacles.iter().map(Rect::bottom).fold(extent.bottom(), f32::max);
    let y = (bottom + 2.0).min(bounds.bottom() - LABEL_LINE_HEIGHT);
    let width = pen.item_width(label_font(), label);
    let beside_swatch = bounds.with_min_x(bounds.left() + SWATCH_SIZE.x + LABEL_GAP);
    let lefts = [beside_swatch.left(), extent.center().x - width / 2.0, bounds.right() - width];
    if pen.try_draw_label(&lefts.map(|x| (pos2(x, y), Align2::LEFT_TOP)), label, beside_swatch)
        && let Some((text, _)) = pen.interactive_item_rects.last()
    {
        let swatch = Align2::RIGHT_CENTER.anchor_size(text.left_center() - vec2(2.0, 0.0), SWATCH_SIZE);
        pen.painter.shapes.push(Shape::rect_stroke(
            swatch,
            3,
            (1.6, pen.text_colour(label.style)),
            StrokeKind::Inside,
        ));
        pen.label_obstacles.push(swatch);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outline_never_surrounds_an_outsider() {
        let outline = Outline { word: "majority".to_owned(), ..Outline::default() };
        let member = DiagramItem::default().with_words("majority");
        let outsider = DiagramItem::default();
        let row = |index: u8| Rect::from_min_size(pos2(0.0, f32::from(index) * 30.0), vec2(80.0, 28.0));

        let adjacent = [(row(0), &member), (row(1), &member), (row(2), &outsider)];
        assert_eq!(parts_of(&outline, &adjacent, &[]), [row(0).union(row(1))]);

        let apart = [(row(0), &member), (row(1), &outsider), (row(2), &member)];
        assert_eq!(parts_of(&outline, &apart, &[]), [row(0), row(2)]);
        assert_eq!(parts_of(&outline, &[apart[0], apart[2]], &[row(1)]), [row(0), row(2)]);
    }
}
