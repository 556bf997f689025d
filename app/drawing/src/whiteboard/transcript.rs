//! Draws a [`Transcript`]: a lane for each column, with the entries on their lanes, one below the other.

use actions::within::Within;
use eframe::egui::{Align2, Rect, Shape, Vec2, pos2, vec2};
use sim::whiteboard::{DiagramItem, ItemStyle, Transcript};

use super::DiagramSizeHint;
use super::diagram_painter::{
    DiagramPainter, LABEL_LINE_HEIGHT, first_two_label_lines, label_font, small_font,
};

const PADDING: Vec2 = vec2(6.0, 3.0);
const GAP: f32 = 5.0;
/// The space between a request and a response on the same line.
const RESPONSE_GAP: f32 = 10.0;
const HEADING_HEIGHT: f32 = 32.0;
const BUTTON_HEIGHT: f32 = 24.0;
const MIN_WIDTH: f32 = 300.0;
const PREFERRED_WIDTH: f32 = 520.0;
/// A narrower transcript wraps more, so it saves height by letting an entry rise beside the previous one, by `STAGGER`.
const MIN_ROOMY_WIDTH: f32 = 420.0;
const STAGGER: f32 = 12.0;
const MAX_WIDTH: f32 = 760.0;
/// An entry may be wider than its column, up to this share of the transcript's width.
const MAX_ENTRY_SHARE: f32 = 0.7;

/// An item's box, and the pieces of its label. Their positions are relative to the box.
struct Block<'a> {
    item: &'a DiagramItem,
    rect: Rect,
    /// Each with whether it belongs to the response.
    pieces: Vec<(Vec2, &'a str, bool)>,
}

struct Layout<'a> {
    column_width: f32,
    blocks: Vec<Block<'a>>,
    /// Where the lanes end.
    lanes_bottom: f32,
    buttons: Vec<(Rect, &'a DiagramItem)>,
    height: f32,
}

/// Wraps an item's label to `max_width`. A short response follows the request on its line.
fn wrap<'a>(pen: &mut DiagramPainter<'_, '_>, item: &'a DiagramItem, max_width: f32) -> Block<'a> {
    let room = max_width - 2.0 * PADDING.x;
    let (request, response) = first_two_label_lines(item);
    let mut pieces = Vec::new();
    let mut size = Vec2::ZERO;
    let mut line_end = room;

    for (mut rest, font, is_response) in
        [(request, label_font(), false), (response.unwrap_or_default(), small_font(), true)]
    {
        while !rest.is_empty() {
            let follows = is_response && line_end + RESPONSE_GAP + pen.painter.text_width(font, rest) <= room;
            let (line, after) = rest
                .split_at(pen.line_break(font, rest, room).unwrap_or(rest.find(' ').unwrap_or(rest.len())));
            let left = if follows { line_end + RESPONSE_GAP } else { 0.0 };

            size.y += if follows { 0.0 } else { LABEL_LINE_HEIGHT };
            pieces.push((PADDING + vec2(left, size.y - LABEL_LINE_HEIGHT / 2.0), line, is_response));
            line_end = left + pen.painter.text_width(font, line).min(room);
            size.x = size.x.max(line_end);
            rest = after.trim_start();
        }
    }
    Block { item, rect: Rect::from_min_size(pos2(0.0, 0.0), (size + 2.0 * PADDING).ceil()), pieces }
}

impl Block<'_> {
    /// Moves the block sideways to `centre`, or as near as `width` allows.
    fn centred(self, centre: f32, width: f32) -> Self {
        let left = (centre - self.rect.width() / 2.0).min(width - self.rect.width()).max(0.0);
        Self { rect: self.rect.translate(vec2(left.round(), 0.0)), ..self }
    }

    /// Returns where the next block can start.
    fn add_at(self, top: f32, blocks: &mut Vec<Self>) -> f32 {
        let rect = self.rect.translate(vec2(0.0, top));
        blocks.push(Self { rect, ..self });
        rect.bottom() + GAP
    }
}

/// Lets a block start beside the previous one if they do not overlap, though low enough to show that it comes later.
fn highest_free_top(earlier: &[Block<'_>], block: &Block<'_>) -> f32 {
    let limit = |other: &Block<'_>| match other.rect.x_range().expand(GAP).intersects(block.rect.x_range()) {
        true => other.rect.bottom() + GAP,
        false => other.rect.bottom() - STAGGER,
    };
    earlier.iter().map(limit).fold(HEADING_HEIGHT + GAP, f32::max)
}

fn lay_out<'a>(pen: &mut DiagramPainter<'_, '_>, transcript: &'a Transcript, width: f32) -> Layout<'a> {
    let column_width = width / transcript.columns.len().max(1) as f32;
    let centre_of = |column: usize| column_width * (column as f32 + 0.5);
    let mut blocks: Vec<Block<'a>> = Vec::new();

    let mut y = HEADING_HEIGHT + GAP;
    let mut lanes_bottom = y;
    for (column, item) in &transcript.entries {
        let block = match column {
            Some(column) => {
                wrap(pen, item, column_width.max(width * MAX_ENTRY_SHARE)).centred(centre_of(*column), width)
            }
            None => wrap(pen, item, width).centred(width / 2.0, width),
        };

        let top = if width < MIN_ROOMY_WIDTH { highest_free_top(&blocks, &block) } else { y };
        y = y.max(block.add_at(top, &mut blocks));
        lanes_bottom = if column.is_some() { y } else { lanes_bottom };
    }

    // The columns' prompts are side by side.
    let prompts_top = y + GAP;
    for (index, column) in transcript.columns.iter().enumerate() {
        let mut top = prompts_top;
        for prompt in &column.prompts {
            top = wrap(pen, prompt, column_width - GAP)
                .centred(centre_of(index), width)
                .add_at(top, &mut blocks);
            y = y.max(top);
        }
    }

    let mut buttons = Vec::new();
    let mut at = pos2(0.0, y + GAP);
    for button in &transcript.buttons {
        let size = vec2(pen.item_width(label_font(), button) + 3.0 * PADDING.x, BUTTON_HEIGHT);
        if at.x + size.x > width {
            at = pos2(0.0, at.y + BUTTON_HEIGHT + GAP);
        }
        buttons.push((Rect::from_min_size(at, size), button));
        at.x += size.x + 2.0 * GAP;
        y = at.y + BUTTON_HEIGHT;
    }
    Layout { column_width, blocks, lanes_bottom, buttons, height: y }
}

pub(super) fn size_hint(
    pen: &mut DiagramPainter<'_, '_>,
    transcript: &Transcript,
    width: f32,
) -> DiagramSizeHint {
    let height = lay_out(pen, transcript, width.within(MIN_WIDTH, MAX_WIDTH)).height;
    DiagramSizeHint { min_size: vec2(MIN_WIDTH, height), preferred_width: PREFERRED_WIDTH }
}

pub(super) fn draw<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, transcript: &'a Transcript) {
    let layout = lay_out(pen, transcript, rect.width().min(MAX_WIDTH));
    let origin = rect.min.to_vec2();

    for (index, column) in transcript.columns.iter().enumerate() {
        let heading = Rect::from_min_size(
            rect.min + vec2(layout.column_width * index as f32, 0.0),
            vec2(layout.column_width, HEADING_HEIGHT),
        );
        let stroke = (1.0, pen.line_colour(column.heading.style));
        let lane =
            Shape::vline(heading.center().x, heading.bottom()..=rect.top() + layout.lanes_bottom, stroke);

        pen.painter
            .shapes
            .extend([Shape::hline(heading.shrink(GAP).x_range(), heading.bottom(), stroke), lane]);
        pen.draw_cell_label(heading, &column.heading, true);
        pen.interactive_item_rects.push((heading.shrink2(vec2(GAP, 0.0)), &column.heading));
    }

    for Block { item, rect: place, pieces } in layout.blocks {
        let place = place.translate(origin);
        pen.draw_box(place, item.style);
        for (offset, text, is_response) in pieces {
            let colour = match item.style {
                ItemStyle::Violation => pen.text_colour(item.style),
                // A hollow box has a response that is not a result, such as an error.
                ItemStyle::HollowSeriesColour(_) => pen.painter.palette.text,
                _ if is_response => pen.painter.palette.soft,
                _ => pen.painter.palette.text,
            };
            let font = if is_response { small_font() } else { label_font() };
            pen.draw_text(
                place.min + offset,
                Align2::LEFT_CENTER,
                font,
                text,
                colour,
                place.width() - offset.x - PADDING.x + 1.0,
            );
        }
        pen.label_obstacles.push(place);
        pen.interactive_item_rects.push((place, item));
    }

    for (place, button) in layout.buttons {
        pen.draw_labelled_box(place.translate(origin), button);
    }
}
