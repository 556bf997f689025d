//! Measures and draws the cards of a graph.

use actions::within::Within;
use eframe::egui::{Align2, Rect, Vec2, pos2, vec2};
use sim::whiteboard::{DiagramItem, Graph, GraphCard, ItemStyle};

use crate::whiteboard::diagram_painter::{self, DiagramPainter, LABEL_LINE_HEIGHT};

const MIN_WIDTH: f32 = 44.0;
const MAX_WIDTH: f32 = 300.0;
/// The gap between a card's border and its text, at each side.
const SIDE_PADDING: f32 = 7.0;
/// The gap between a card's border and the box of one of its lines. A mark's badge must be about as near to a line as to its card.
const LINE_INSET: f32 = 3.0;
const MAX_LINE_PITCH: f32 = 27.0;

fn vertical_padding(pen: &DiagramPainter<'_, '_>) -> f32 {
    if pen.is_figure { 6.0 } else { 4.0 }
}

fn line_pitch(pen: &DiagramPainter<'_, '_>) -> f32 {
    LABEL_LINE_HEIGHT + if pen.is_figure { 5.0 } else { 2.0 }
}

/// The least size at which a card's text fits.
pub(super) fn size(pen: &mut DiagramPainter<'_, '_>, card: &GraphCard) -> Vec2 {
    let mut width = pen.item_width(diagram_painter::heading_font(), &card.heading);
    for line in &card.lines {
        width = width.max(pen.item_width(diagram_painter::label_font(), line) + 4.0);
    }

    let heading_lines = if card.heading.text.contains('\n') { 2.0 } else { 1.0 };
    let text_height = heading_lines * LABEL_LINE_HEIGHT + card.lines.len() as f32 * line_pitch(pen);
    vec2(
        (width + 2.0 * SIDE_PADDING).ceil().within(MIN_WIDTH, MAX_WIDTH),
        text_height + 2.0 * vertical_padding(pen),
    )
}

/// A size that fits any card of the graph.
pub(super) fn largest_size(pen: &mut DiagramPainter<'_, '_>, graph: &Graph) -> Vec2 {
    graph.cards.iter().map(|card| size(pen, card)).fold(vec2(MIN_WIDTH, 0.0), Vec2::max)
}

pub(super) fn draw<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, card: &'a GraphCard) {
    pen.label_obstacles.push(rect);
    if card.lines.is_empty() {
        return pen.draw_labelled_box(rect, &card.heading);
    }
    pen.draw_box(rect, card.heading.style);

    let inside = rect.shrink2(vec2(SIDE_PADDING, vertical_padding(pen)));
    let (title, subtitle) = diagram_painter::first_two_label_lines(&card.heading);
    let mut at = inside.min + vec2(0.0, LABEL_LINE_HEIGHT / 2.0);
    let colour = pen.text_colour_in_box(card.heading.style);
    let font = diagram_painter::heading_font();
    pen.draw_first_line((at, Align2::LEFT_CENTER), font, (&card.heading, title), colour, inside.width());
    if let Some(subtitle) = subtitle {
        at.y += LABEL_LINE_HEIGHT;
        let colour = pen.painter.palette.soft;
        pen.draw_text(
            at,
            Align2::LEFT_CENTER,
            diagram_painter::small_font(),
            subtitle,
            colour,
            inside.width(),
        );
    }

    // A mark or an outline on the heading surrounds the whole card.
    let is_whole = pen.is_figure || !pen.outlines.is_empty();
    let heading = if is_whole { rect } else { rect.with_max_y(at.y + LABEL_LINE_HEIGHT / 2.0) };
    pen.interactive_item_rects.push((heading, &card.heading));

    // A figure's lines spread out if the card is taller than necessary.
    let least_pitch = line_pitch(pen);
    let roomy_pitch = (inside.bottom() - at.y - LABEL_LINE_HEIGHT / 2.0) / card.lines.len() as f32;
    let pitch = roomy_pitch.within(least_pitch, if pen.is_figure { MAX_LINE_PITCH } else { least_pitch });
    let line_size = vec2(rect.width() - 2.0 * LINE_INSET, (pitch - 4.0).max(LABEL_LINE_HEIGHT + 1.0));
    for line in &card.lines {
        at.y += pitch;
        draw_line(pen, Rect::from_center_size(pos2(rect.center().x, at.y), line_size), line);
    }
}

fn draw_line<'a>(pen: &mut DiagramPainter<'_, 'a>, place: Rect, line: &'a DiagramItem) {
    // A blank line only keeps room for a later one.
    if *line == DiagramItem::default() {
        return;
    }
    if !line.is_bare && !matches!(line.style, ItemStyle::Plain | ItemStyle::Faint) {
        pen.draw_box(place, line.style);
    }

    let is_button = line.style == ItemStyle::Plain && line.click_action.is_button();
    let colour = if is_button { pen.painter.palette.accent } else { pen.text_colour_in_box(line.style) };
    let indent = SIDE_PADDING - LINE_INSET;
    pen.draw_first_line(
        (place.left_center() + vec2(indent + 1.0, 0.0), Align2::LEFT_CENTER),
        diagram_painter::label_font(),
        (line, diagram_painter::first_two_label_lines(line).0),
        colour,
        place.width() - 2.0 * indent,
    );
    pen.interactive_item_rects.push((place, line));
}
