//! Places the cards of a graph in a ring.

use std::f32::consts::TAU;

use eframe::egui::{Pos2, Rect, Vec2, vec2};
use sim::whiteboard::{Graph, GraphCard};

use super::{cards, edges, routes};
use crate::whiteboard::DiagramSizeHint;
use crate::whiteboard::diagram_painter::{DiagramPainter, LABEL_LINE_HEIGHT};

/// The least room that each card has around it.
const MIN_GAP: Vec2 = vec2(18.0, 16.0);
/// A larger ring has too little room for gaps that fit its labels.
const MAX_CARDS_WITH_LABEL_ROOM: usize = 6;
const MAX_DIAMETER: f32 = 520.0;

pub(super) fn size_hint(pen: &mut DiagramPainter<'_, '_>, graph: &Graph, width: f32) -> DiagramSizeHint {
    let card = cards::largest_size(pen, graph);
    let (columns, rows) = ring_grid_dimensions(graph.cards.len().max(1) as u16);
    let cells = vec2(columns.into(), rows.into());
    let mut min_size = cells * (card + MIN_GAP);

    if pen.is_figure || graph.cards.len() == 2 {
        // Two cards have an arch above them and one below, each with its label.
        let arches = 2.0 * (routes::ARCH_SPACING + LABEL_LINE_HEIGHT);
        min_size.y += if graph.cards.len() <= MAX_CARDS_WITH_LABEL_ROOM { arches } else { 0.0 };
    }
    let labels = graph.edges.iter().map(|edge| edges::label_width(pen, &edge.label, true));
    let with_labels = min_size.x + (cells.x - 1.0) * labels.fold(0.0, f32::max);
    let preferred_width = if pen.is_figure { with_labels.min(width) } else { with_labels };
    DiagramSizeHint { min_size, preferred_width: preferred_width.max(min_size.x) }
}

/// Each card's rectangle within `rect`.
pub(super) fn card_rects(pen: &mut DiagramPainter<'_, '_>, graph: &Graph, rect: Rect) -> Vec<Option<Rect>> {
    let size = cards::largest_size(pen, graph);
    // In a figure, a ring of many cards is a circle, across which arrows are easier to follow.
    let is_round = pen.is_figure && graph.cards.len() > MAX_CARDS_WITH_LABEL_ROOM;
    let largest = if is_round {
        Vec2::splat(rect.height().min(MAX_DIAMETER)) + vec2(size.x, 0.0)
    } else {
        vec2(rect.height() * 2.6, 420.0)
    };
    let largest = largest.max(size * 4.0);
    let area = Rect::from_center_size(rect.center(), rect.size().min(largest));
    let centres = ring_card_centres(graph.cards.len(), area.shrink2(size / 2.0), size);

    let place = |(centre, card): (Pos2, &GraphCard)| {
        Some(Rect::from_center_size(centre, vec2(size.x, cards::size(pen, card).y)))
    };
    centres.into_iter().zip(&graph.cards).map(place).collect()
}

/// Returns the (columns, rows) of a grid with enough cells around its edge to arrange `card_count` cards in a ring.
fn ring_grid_dimensions(card_count: u16) -> (u16, u16) {
    match card_count {
        0..=2 => (2, 1),
        3..=4 => (2, 2),
        5..=6 => (3, 2),
        7..=8 => (3, 3),
        _ => ((card_count - 1) / 2, 3),
    }
}

/// Arranges `card_count` cards in a ring and returns their centres in clockwise order. The centres lie on the ellipse inscribed
/// in `area` or, if that would crowd the cards, along the edges of `area`.
fn ring_card_centres(card_count: usize, area: Rect, card_size: Vec2) -> Vec<Pos2> {
    let on_ellipse = |index: usize| {
        let angle = TAU * index as f32 / card_count as f32;
        // The first card is on the left, like the first node of the cluster diagram.
        area.center() - vec2(angle.cos(), angle.sin()) * area.size() / 2.0
    };
    let round: Vec<Pos2> = (0..card_count).map(on_ellipse).collect();
    let apart = |(one, other): (&Pos2, &Pos2)| {
        let gap = (*one - *other).abs() - card_size;
        gap.max_elem() >= 14.0
    };
    if card_count < 2 || card_count > 2 && round.iter().zip(round.iter().cycle().skip(1)).all(apart) {
        return round;
    }
    // There is no room for an ellipse, so the boxes go around the edge of the area.
    let (columns, rows) = ring_grid_dimensions(card_count as u16);
    let (right, bottom) = (columns - 1, rows - 1);
    let edge = (0..columns).map(|x| (x, 0)).chain((1..rows).map(|y| (right, y)));
    let edge = edge.chain((0..right).rev().map(|x| (x, bottom))).chain((1..bottom).rev().map(|y| (0, y)));
    let share = |index: u16, last: u16| if last == 0 { 0.5 } else { f32::from(index) / f32::from(last) };
    edge.take(card_count).map(|(x, y)| area.lerp_inside(vec2(share(x, right), share(y, bottom)))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_boxes_of_a_ring_do_not_overlap_in_the_least_room() {
        let card = vec2(100.0, 40.0);
        for count in 1..=16 {
            let (columns, rows) = ring_grid_dimensions(count);
            let room = vec2(columns.into(), rows.into()) * (card + MIN_GAP);
            let middles = ring_card_centres(count.into(), Rect::from_min_size(Pos2::ZERO, room - card), card);
            assert_eq!(middles.len(), usize::from(count));
            for (index, one) in middles.iter().enumerate() {
                let clear = |other: &Pos2| ((*one - *other).abs() - card).max_elem() > 0.0;
                assert!(middles[..index].iter().all(clear), "{count} boxes: {middles:?}");
            }
        }
    }
}
