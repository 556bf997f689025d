//! Places the cards of a graph in rows and columns, with room for the edges and their labels.

use actions::within::Within;
use eframe::egui::{Rect, Vec2, pos2, vec2};
use sim::whiteboard::{Graph, GraphCard, GraphLayout};

use super::{cards, edges, routes};
use crate::geometry::up_to;
use crate::whiteboard::DiagramSizeHint;
use crate::whiteboard::diagram_painter::{DiagramPainter, LABEL_LINE_HEIGHT};

/// The minimum number of columns shown by a graph with the [`GraphLayout::GridClippedOnLeft`] layout, if it has that many.
const MIN_VISIBLE_COLUMNS: usize = 3;
/// The room that the outline of a marked card needs.
const MARK_ROOM: f32 = 2.0;
const MAX_LABEL_ROOM: f32 = 120.0;
/// How much wider and taller the gaps may become if there is room to spare.
const MAX_EXTRA_GAP: Vec2 = vec2(36.0, 26.0);
/// In a figure, the distance between the centres of neighbouring cards grows to this size, so that arrows are long and a new label
/// moves nothing.
const FIGURE_PITCH: Vec2 = vec2(250.0, 160.0);
/// How much wider and taller a figure's cards may become.
const MAX_CARD_GROWTH: Vec2 = vec2(20.0, 16.0);

/// A card's (column, row).
type Slot = (usize, usize);

/// How much width a layout saves.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Density {
    /// All columns are equally wide, and labels are on one line.
    Even,
    /// Each column is as wide as its cards, and labels may take two lines.
    Narrow,
    /// Labels get no room of their own between the columns.
    Tight,
}

pub(super) struct GridLayout {
    /// Each card's slot, or `None` if its column is left out.
    slots: Vec<Option<Slot>>,
    column_widths: Vec<f32>,
    row_heights: Vec<f32>,
    gap: Vec2,
    /// The room for arches to the left of the cards and above them.
    before: Vec2,
    /// The room for arches to the right of the cards and below them.
    after: Vec2,
    /// How much taller than necessary each card is drawn.
    added_height: f32,
    /// Whether the width was too small for the labels, or for the lab's arrangement of the cards.
    is_squeezed: bool,
}

pub(super) fn size_hint(pen: &mut DiagramPainter<'_, '_>, graph: &Graph, width: f32) -> DiagramSizeHint {
    let layout = GridLayout::fitting(pen, graph, width);
    let mut min_size = layout.size();
    let pitch = cards::largest_size(pen, graph).x + layout.gap.x;
    let preferred_width = match graph.layout {
        GraphLayout::GridClippedOnLeft => {
            min_size.x = min_size.x.min(MIN_VISIBLE_COLUMNS as f32 * pitch - layout.gap.x);
            extent(&given_slots(pen, graph)).0.max(8) as f32 * pitch - layout.gap.x
        }
        GraphLayout::FixedGrid if !pen.is_figure => GridLayout::fitting(pen, graph, f32::MAX).size().x,
        // Larger text is not worth losing the labels or the arrangement.
        GraphLayout::FixedGrid if layout.is_squeezed => {
            let slots = given_slots(pen, graph);
            GridLayout::new(pen, graph, &slots, Density::Narrow).size().x
        }
        _ => min_size.x,
    };
    DiagramSizeHint { min_size, preferred_width: preferred_width.max(min_size.x) }
}

/// The slots that the lab chose. A scene may have removed cards, so a figure leaves out empty rows and columns.
fn given_slots(pen: &DiagramPainter<'_, '_>, graph: &Graph) -> Vec<Option<Slot>> {
    let given = Vec::from_iter(graph.cards.iter().map(|card| [card.column, card.row].map(usize::from)));
    let [columns, rows] = [0, 1].map(|axis| {
        let mut used = Vec::from_iter(given.iter().map(|slot| slot[axis]));
        used.sort_unstable();
        used.dedup();
        used
    });

    let rank = |used: &[usize], index: usize| match pen.is_figure {
        true => used.partition_point(|other| *other < index),
        false => index,
    };
    given.iter().map(|[column, row]| Some((rank(&columns, *column), rank(&rows, *row)))).collect()
}

/// The size of the smallest grid that has all of these slots, as (columns, rows).
fn extent(slots: &[Option<Slot>]) -> Slot {
    let slots = slots.iter().flatten();
    slots.fold((1, 1), |(columns, rows), (column, row)| (columns.max(column + 1), rows.max(row + 1)))
}

/// The length of a series of columns or rows, with gaps between them.
fn total(lengths: &[f32], gap: f32) -> f32 {
    lengths.iter().map(|length| length + gap).sum::<f32>() - gap
}

/// The centre of each of a series of columns or rows that begins at `start`.
fn centres(lengths: &[f32], gap: f32, start: f32) -> Vec<f32> {
    let centre = |next: &mut f32, length: &f32| {
        *next += length + gap;
        Some(*next - gap - length / 2.0)
    };
    lengths.iter().scan(start, centre).collect()
}

impl GridLayout {
    /// The roomiest layout that fits `width`. The rows of a [`GraphLayout::FixedGrid`] that is too wide become columns or, if there
    /// are too many of those as well, its cards fill the available columns in order.
    pub fn fitting(pen: &mut DiagramPainter<'_, '_>, graph: &Graph, width: f32) -> Self {
        let given = given_slots(pen, graph);
        let fits = |layout: &Self| layout.size().x <= width + 0.5;

        if graph.layout == GraphLayout::FixedGrid {
            let turned = Vec::from_iter(given.iter().map(|slot| slot.map(|(column, row)| (row, column))));
            let options = [
                (&given, Density::Even),
                (&given, Density::Narrow),
                (&turned, Density::Even),
                (&turned, Density::Narrow),
                (&given, Density::Tight),
                (&turned, Density::Tight),
            ];
            let mut layouts =
                options.into_iter().map(|(slots, density)| Self::new(pen, graph, slots, density));
            if let Some(layout) = layouts.find(fits) {
                return layout;
            }
        }

        // Otherwise the number of columns is reduced until they fit.
        let is_clipped = graph.layout == GraphLayout::GridClippedOnLeft;
        let all_columns = if is_clipped { extent(&given).0 } else { given.len().max(1) };
        let mut columns = ((width / cards::largest_size(pen, graph).x) as usize).within(1, all_columns);
        loop {
            let slot = |(index, given): (usize, &Option<Slot>)| match *given {
                Some((column, row)) if is_clipped => Some((column.checked_sub(all_columns - columns)?, row)),
                _ => Some((index % columns, index / columns)),
            };
            let slots = Vec::from_iter(given.iter().enumerate().map(slot));
            let layout = Self::new(pen, graph, &slots, Density::Even);
            if columns == 1 || fits(&layout) {
                return Self { is_squeezed: true, ..layout };
            }
            columns -= 1;
        }
    }

    fn new(
        pen: &mut DiagramPainter<'_, '_>,
        graph: &Graph,
        slots: &[Option<Slot>],
        density: Density,
    ) -> Self {
        let (columns, rows) = extent(slots);
        let least_width = if density == Density::Even { cards::largest_size(pen, graph).x } else { 0.0 };
        let margin = Vec2::splat(if pen.is_figure { MARK_ROOM } else { 0.0 });
        let mut layout = Self {
            slots: slots.to_vec(),
            column_widths: vec![least_width; columns],
            row_heights: vec![LABEL_LINE_HEIGHT; rows],
            gap: if graph.edges.is_empty() { vec2(10.0, 8.0) } else { vec2(20.0, 14.0) },
            before: margin,
            after: margin,
            added_height: 0.0,
            is_squeezed: density == Density::Tight,
        };

        for (card, slot) in graph.cards.iter().zip(slots) {
            let Some((column, row)) = *slot else { continue };
            let size = cards::size(pen, card);
            layout.column_widths[column] = layout.column_widths[column].max(size.x);
            layout.row_heights[row] = layout.row_heights[row].max(size.y);
        }
        layout.make_room_for_edges(pen, graph, density);
        layout
    }

    fn make_room_for_edges(&mut self, pen: &mut DiagramPainter<'_, '_>, graph: &Graph, density: Density) {
        let stubs = if pen.is_figure && density == Density::Even { 26.0 } else { 14.0 };
        for edge in &graph.edges {
            let (Some(&Some(from)), Some(&Some(to))) =
                (self.slots.get(edge.from_card), self.slots.get(edge.to_card))
            else {
                continue;
            };
            let label = edges::label_width(pen, &edge.label, density != Density::Even).min(MAX_LABEL_ROOM);
            let parallel =
                graph.edges.iter().filter(|other| routes::are_parallel(edge, other)).count() as f32;

            // An arch passes on the side that faces away from the middle of the graph.
            if self.is_blocked(from, to) {
                let axis = usize::from(from.1 == to.1);
                let (line, lines) = if axis == 1 {
                    (from.1, self.row_heights.len())
                } else {
                    (from.0, self.column_widths.len())
                };
                let overhang = if axis == 1 { LABEL_LINE_HEIGHT } else { label };
                let room = match line {
                    0 => &mut self.before[axis],
                    _ if line + 1 == lines => &mut self.after[axis],
                    _ => &mut self.gap[axis],
                };
                *room = room.max(routes::ARCH_SPACING * parallel + overhang / 2.0 + 2.0);
                continue;
            }

            if label > 0.0 && from.0 != to.0 && density != Density::Tight {
                self.gap.x = self.gap.x.max(label + stubs);
            }
            if pen.is_figure && from.0 == to.0 && parallel > 2.0 && density != Density::Tight {
                let width = &mut self.column_widths[from.0];
                *width = width.max(parallel * routes::CROWDED_SPACING);
            }
            if label > 0.0 && from.1 != to.1 && (from.0 == to.0 || !pen.is_figure) {
                let stacked = if parallel > 2.0 { parallel } else { 1.0 };
                self.gap.y = self.gap.y.max(stacked * LABEL_LINE_HEIGHT + stubs + 1.0);
            }
        }
    }

    /// Whether two slots are in one row or column, with a card between them.
    fn is_blocked(&self, from: Slot, to: Slot) -> bool {
        let is_between = |slot: &Slot| {
            let is_in_line = from.0 == to.0 && slot.0 == to.0 || from.1 == to.1 && slot.1 == to.1;
            is_in_line && from.min(to) < *slot && *slot < from.max(to)
        };
        self.slots.iter().flatten().any(is_between)
    }

    fn cards_size(&self) -> Vec2 {
        vec2(total(&self.column_widths, self.gap.x), total(&self.row_heights, self.gap.y))
    }

    fn size(&self) -> Vec2 {
        self.before + self.cards_size() + self.after
    }

    /// Widens the gaps, and in a figure the cards too, to use up some of the `room`.
    fn spread(&mut self, room: Vec2, is_figure: bool, has_edges: bool) {
        let counts = vec2(self.column_widths.len() as f32, self.row_heights.len() as f32);
        if is_figure {
            let growth = up_to((room - self.size()) / counts / vec2(5.0, 3.0), MAX_CARD_GROWTH);
            self.column_widths.iter_mut().for_each(|width| *width += growth.x);
            self.row_heights.iter_mut().for_each(|height| *height += growth.y);
            self.added_height = growth.y;
        }

        let mut extra = MAX_EXTRA_GAP;
        if is_figure && has_edges {
            let pitch = (self.cards_size() + self.gap) / counts;
            extra = extra.max(FIGURE_PITCH - pitch);
        }
        let gaps = (counts - Vec2::splat(1.0)).max(Vec2::splat(1.0));
        self.gap += up_to((room - self.size()) / gaps, extra);
    }

    /// Each card's rectangle within `rect`, or `None` if its column is left out. A figure is centred.
    pub fn card_rects(
        mut self,
        pen: &mut DiagramPainter<'_, '_>,
        graph: &Graph,
        rect: Rect,
    ) -> Vec<Option<Rect>> {
        self.spread(rect.size(), pen.is_figure, !graph.edges.is_empty());
        let spare = if pen.is_figure { (rect.size() - self.size()).max(Vec2::ZERO) } else { Vec2::ZERO };
        let corner = rect.min + self.before + spare / 2.0;
        let xs = centres(&self.column_widths, self.gap.x, corner.x);
        let ys = centres(&self.row_heights, self.gap.y, corner.y);

        let place = |(slot, card): (&Option<Slot>, &GraphCard)| {
            let (column, row) = (*slot)?;
            let size = cards::size(pen, card);
            let fills_row = graph.layout == GraphLayout::WrappingFlow;
            let height = if fills_row { self.row_heights[row] } else { size.y + self.added_height };
            Some(Rect::from_center_size(pos2(xs[column], ys[row]), vec2(self.column_widths[column], height)))
        };
        self.slots.iter().zip(&graph.cards).map(place).collect()
    }
}
