//! Decides which lines surround the items that a mark points at.

use eframe::egui::{Pos2, Rect};
use run::pictures::scene::Mark;
use sim::whiteboard::{DiagramItem, ItemStyle};

use crate::widgets::pointing::clear_of_text;

/// Items that are at most this far apart share an outline.
const MAX_JOINED_GAP: f32 = 6.0;
const MAX_GAP_BETWEEN_CELLS: f32 = 18.0;
/// Cards that are at most this far apart share an outline, if there is nothing between them.
const MAX_GAP_BETWEEN_CARDS: f32 = 80.0;
/// A label that is at most this far from its dot or its bar belongs to it.
const MAX_LABEL_DISTANCE: f32 = 20.0;
/// How far a panel's own frame can be from its items.
const MAX_FRAME_PADDING: f32 = 11.0;

/// What a figure has drawn.
#[derive(Clone, Copy)]
pub(super) struct Drawing<'a> {
    pub items: &'a [(Rect, DiagramItem)],
    /// The rectangles of those items that are round.
    pub dots: &'a [Rect],
    pub arrow_points: &'a [Pos2],
    /// What a badge or a label should not cover.
    pub obstacles: &'a [Rect],
    /// The obstacles that a leader line must not cross either.
    pub texts: &'a [Rect],
    /// Small pieces of its arrows, axes and rules.
    pub lines: &'a [Rect],
    /// The frames of the panel's own outlines.
    pub frames: &'a [Rect],
    /// The tracks of its meters. A badge in one seems to mark that meter.
    pub tracks: &'a [Rect],
    pub bounds: Rect,
    pub is_table: bool,
    pub has_time_axis: bool,
}

#[derive(Clone, Copy)]
pub(super) struct MarkOutline {
    pub rect: Rect,
    pub line: Line,
}

/// Where an outline is drawn. A third line next to a cell's border and a frame would only blur them.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Line {
    Around,
    /// Over the items' own border, because a frame is close by.
    OnBorder,
    /// The panel's own frame serves as the outline.
    Frame,
}

pub(super) fn outlines_of(mark: &Mark, drawing: Drawing<'_>) -> Vec<MarkOutline> {
    let selected = Vec::from_iter(drawing.items.iter().filter(|(_, item)| mark.target.selects(item)));
    let rects = join_neighbours(join_labels(&selected, drawing), drawing);
    if let Some(frames) = frames_around(&rects, mark, drawing) {
        return frames.into_iter().map(|rect| MarkOutline { rect, line: Line::Frame }).collect();
    }

    // A dashed or red border means something, so it stays visible.
    let keeps_border = selected.iter().any(|(_, item)| {
        matches!(item.style, ItemStyle::Pending | ItemStyle::PendingSeriesColour(_) | ItemStyle::Violation)
    });
    let outline = |rect: Rect| {
        let is_framed = drawing.frames.iter().any(|frame| frame.expand(1.0).contains_rect(rect));
        let line = if is_framed && !keeps_border { Line::OnBorder } else { Line::Around };
        MarkOutline { rect: clear_of_text(rect, drawing.texts), line }
    };
    rects.into_iter().map(outline).collect()
}

/// The panel's frames that surround exactly `rects`, if there are such frames.
fn frames_around(rects: &[Rect], mark: &Mark, drawing: Drawing<'_>) -> Option<Vec<Rect>> {
    let is_exact = |frame: &Rect| {
        let members = rects.iter().copied().filter(|rect| frame.expand(1.0).contains_rect(*rect));
        let is_outsider = |(rect, item): &(Rect, DiagramItem)| {
            frame.contains(rect.center())
                && item.message.is_none()
                && !mark.target.selects(item)
                && !rects.iter().any(|member| member.contains(rect.center()))
        };
        members.reduce(Rect::union).is_some_and(|all| all.expand(MAX_FRAME_PADDING).contains_rect(*frame))
            && !drawing.items.iter().any(is_outsider)
    };
    let frames = Vec::from_iter(drawing.frames.iter().copied().filter(is_exact));
    let is_framed = |rect: &Rect| frames.iter().any(|frame| frame.expand(1.0).contains_rect(*rect));
    rects.iter().all(is_framed).then_some(frames)
}

/// Joins the parts of each item, such as a dot and the label beside it. A bar leaves its label out, or it would look longer.
fn join_labels(parts: &[&(Rect, DiagramItem)], drawing: Drawing<'_>) -> Vec<Rect> {
    let has_text = |rect: Rect| drawing.texts.iter().any(|text| rect.contains(text.center()));
    let mut joined: Vec<(Rect, &DiagramItem)> = Vec::new();
    for (part, item) in parts {
        let is_same = |(rect, other): &&mut (Rect, &DiagramItem)| {
            *other == item && rect.expand(MAX_LABEL_DISTANCE).intersects(*part)
        };
        let Some((rect, _)) = joined.iter_mut().find(is_same) else {
            joined.push((*part, item));
            continue;
        };
        let is_bar = drawing.has_time_axis && !drawing.dots.contains(rect);
        if !is_bar || has_text(*rect) || !has_text(*part) {
            *rect = rect.union(*part);
        }
    }
    joined.into_iter().map(|(rect, _)| rect).collect()
}

/// Joins the rectangles that are side by side in a row or a column.
fn join_neighbours(rects: Vec<Rect>, drawing: Drawing<'_>) -> Vec<Rect> {
    // In a table or on a time axis, a gap means something.
    let are_cards = !drawing.is_table && !drawing.has_time_axis;
    let max_gap = if drawing.is_table { MAX_GAP_BETWEEN_CELLS } else { MAX_JOINED_GAP };
    let are_neighbours = |one: Rect, other: Rect| {
        let is_between = |obstacle: &Rect| {
            let centre = obstacle.center();
            let is_card_round_one = obstacle.contains_rect(one.expand(1.0)) && !obstacle.contains_rect(other);
            is_card_round_one
                || one.union(other).contains(centre) && !one.contains(centre) && !other.contains(centre)
        };
        (one.x_range() == other.x_range() || one.y_range() == other.y_range())
            && (one.expand(max_gap).intersects(other)
                || are_cards
                    && one.expand(MAX_GAP_BETWEEN_CARDS).intersects(other)
                    && !drawing.obstacles.iter().any(is_between))
    };

    // The second pass joins rows into a block.
    let join = |rects: Vec<Rect>| {
        let mut joined: Vec<Rect> = Vec::new();
        for rect in rects {
            match joined.iter_mut().find(|other| are_neighbours(**other, rect)) {
                Some(other) => *other = other.union(rect),
                None => joined.push(rect),
            }
        }
        joined
    };
    join(join(rects))
}
