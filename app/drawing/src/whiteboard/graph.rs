//! Draws a [`Graph`]: boxes and the arrows between them.

mod cards;
mod edges;
mod grid_layout;
mod ring_layout;
mod routes;

use eframe::egui::Rect;
use sim::whiteboard::{Diagram, Graph, GraphCard, GraphLayout};

use super::DiagramSizeHint;
use super::diagram_painter::DiagramPainter;
use grid_layout::GridLayout;

/// The space that a graph needs, given that at most `width` is available.
pub(super) fn size_hint(pen: &mut DiagramPainter<'_, '_>, graph: &Graph, width: f32) -> DiagramSizeHint {
    match graph.layout {
        GraphLayout::Ring => ring_layout::size_hint(pen, graph, width),
        _ => grid_layout::size_hint(pen, graph, width),
    }
}

pub(super) fn has_same_slots(one: &Graph, other: &Graph) -> bool {
    let slot = |card: &GraphCard| (card.column, card.row);
    one.layout == other.layout && one.cards.iter().map(slot).eq(other.cards.iter().map(slot))
}

/// Enlarges the cards of `ending`, which is only measured, until each has room for the same card of `graph`. Returns whether any grew.
pub(super) fn make_room(pen: &mut DiagramPainter<'_, '_>, ending: &mut Graph, graph: &Graph) -> bool {
    if !has_same_slots(ending, graph) {
        return false;
    }

    let mut has_grown = false;
    for (later, card) in ending.cards.iter_mut().zip(&graph.cards) {
        let excess = cards::size(pen, card) - cards::size(pen, later);
        if excess.max_elem() > 0.0 {
            later.lines.extend(card.lines.iter().skip(later.lines.len()).cloned());
            has_grown = true;
        }
        if excess.x > 0.0 {
            later.heading = card.heading.clone();
            later.lines[..card.lines.len()].clone_from_slice(&card.lines);
        }
    }
    has_grown
}

pub(super) fn draw_graph<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, graph: &'a Graph) {
    let measured = match pen.ending {
        Some(Diagram::Graph(ending)) if has_same_slots(ending, graph) => ending,
        _ => graph,
    };
    let places = match graph.layout {
        GraphLayout::Ring => ring_layout::card_rects(pen, measured, rect),
        _ => GridLayout::fitting(pen, measured, rect.width()).card_rects(pen, measured, rect),
    };
    let routes = routes::route_edges(graph, &places, rect);

    for route in &routes {
        edges::draw_arrow(pen, route);
    }
    for (card, place) in graph.cards.iter().zip(&places) {
        if let Some(place) = place {
            cards::draw(pen, *place, card);
        }
    }
    edges::draw_labels(pen, &routes, rect);
}
