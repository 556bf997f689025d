//! Decides how large a figure's diagram is drawn, and which way round.

use eframe::egui::{Pos2, Rect, Vec2, vec2};
use sim::whiteboard::{Diagram, DiagramItem, Grid, ItemStyle};

use super::diagram_painter::{self, DiagramPainter};
use super::{graph, grid, panel_layout};
use crate::widgets::marks::BADGE_SIZE;

/// The factors by which a diagram may be enlarged, largest first. They give text of 18 down to 12 points.
const ZOOM_STEPS: [f32; 6] = [18.0 / 12.0, 16.0 / 12.0, 15.0 / 12.0, 14.0 / 12.0, 13.0 / 12.0, 1.0];
/// The room that is kept below a table for the badges of marks, if there is any to spare.
pub(super) const BADGE_ROOM: f32 = BADGE_SIZE + 10.0;
/// How much taller than necessary a table or a graph would like to be.
pub(super) const STRETCH: f32 = 1.2;
/// How much taller than necessary it is drawn if there is room to spare.
const MAX_STRETCH: f32 = 1.7;
/// A table with this many columns may wrap for the sake of larger text.
const MIN_COLUMNS_TO_WRAP: usize = 16;
/// A ring is enlarged only as far as it keeps this diameter, so that its labels have room.
const MIN_RING_SIZE: f32 = 400.0;
const MAX_TRANSPOSED_COLUMNS: usize = 8;
const OUTLINE_ROOM: f32 = 4.0;

/// How a diagram is fitted into a view.
#[derive(Clone, Copy)]
pub(super) struct Placement {
    pub view: Vec2,
    pub zoom: f32,
    pub is_transposed: bool,
    /// The room that the diagram has.
    pub area: Vec2,
    /// The part of that room that it is drawn in, before zooming.
    pub rect: Rect,
    /// The extent of what it has drawn.
    pub drawn: Rect,
    pub notes_height: f32,
    pub natural_height: Option<f32>,
}

impl Placement {
    /// Whether `diagram` can be drawn in this placement, which was made for `ending`.
    pub fn suits(
        &self,
        pen: &mut DiagramPainter<'_, '_>,
        ending: &Diagram,
        diagram: &Diagram,
        is_transposed: bool,
    ) -> bool {
        if let (Diagram::Graph(later), Diagram::Graph(now)) = (ending, diagram)
            && graph::has_same_slots(later, now)
        {
            return true;
        }

        let least = panel_layout::diagram_size_hint(pen, diagram, self.rect.width()).min_size;
        self.is_transposed == is_transposed && (least - self.rect.size()).max_elem() <= 0.5
    }

    /// Whether the diagram still fits its view with notes of this height.
    pub fn has_room_for_notes(&self, height: f32) -> bool {
        self.area.x <= self.view.x && self.drawn.height() + height.max(self.notes_height) <= self.view.y
    }

    /// The extent to centre, now that a diagram in this placement has covered `drawn`. A little more width is no reason to move.
    pub fn extent_with(&self, drawn: Rect) -> Rect {
        let slack = vec2((self.view.x - self.drawn.width()) / 2.0, 0.5);
        if self.drawn.expand2(slack).contains_rect(drawn) { self.drawn } else { self.drawn.union(drawn) }
    }
}

/// The height that a diagram would like at this width, with its notes, or `None` if it fills any height.
pub(super) fn natural_height(
    pen: &mut DiagramPainter<'_, '_>,
    diagram: &Diagram,
    width: f32,
    notes_height: f32,
) -> Option<f32> {
    (!fills_its_room(diagram)).then(|| {
        let (zoom, least) = choose_zoom(pen, diagram, vec2(width, f32::INFINITY));
        (least.y * zoom * STRETCH + BADGE_ROOM + notes_height).ceil()
    })
}

/// Makes a diagram as large as `room` allows. Returns its zoom, the size used, which exceeds `room` if the diagram must scroll, and
/// the rectangle to draw it in.
pub(super) fn fit(pen: &mut DiagramPainter<'_, '_>, diagram: &Diagram, room: Vec2) -> (f32, Vec2, Rect) {
    let (zoom, least) = choose_zoom(pen, diagram, room);
    let least = least * zoom;
    let height = match diagram {
        Diagram::TokenRing(_) => room.y,
        _ if fills_its_room(diagram) => room.y.max(least.y),
        // A graph limits its own gaps, so a new edge does not move its cards.
        Diagram::Graph(_) => (room.y - BADGE_ROOM).max(least.y),
        _ => (room.y - BADGE_ROOM).min(least.y * MAX_STRETCH).max(least.y),
    };
    let area = vec2(room.x.max(least.x), height);

    // The outline of a marked item needs a little room at the sides, unless the diagram has none to give.
    let inset = if area.x - least.x >= 4.0 * OUTLINE_ROOM { 2.0 * OUTLINE_ROOM } else { 0.0 };
    (zoom, area, Rect::from_min_size(Pos2::ZERO, (area - vec2(inset, 0.0)) / zoom))
}

/// The transposed diagram, if it is a table that is too wide and can be turned.
pub(super) fn turned_to_fit(
    pen: &mut DiagramPainter<'_, '_>,
    diagram: &Diagram,
    width: f32,
) -> Option<Diagram> {
    match diagram {
        Diagram::Grid(table) if grid::size_hint(pen, table, width).preferred_width > width => {
            transpose(table).map(Diagram::Grid)
        }
        _ => None,
    }
}

/// Exchanges the rows and columns of a table that is too wide, which reads better than wrapping it. Returns `None` for a log, and if
/// the table would not become narrower or would become very tall.
fn transpose(table: &Grid) -> Option<Grid> {
    let is_plain = table.focused_column.is_none()
        && table.column_markers.is_empty()
        && table.rows.iter().all(|row| row.column_pointers.is_empty());
    if !is_plain || !(table.rows.len() + 1..=MAX_TRANSPOSED_COLUMNS).contains(&table.column_headings.len()) {
        return None;
    }

    let headings = table.rows.iter().map(|row| diagram_painter::first_two_label_lines(&row.heading).0);
    let mut turned = Grid::with_columns(&table.corner_label, headings);
    for (index, heading) in table.column_headings.iter().enumerate() {
        let cells = table.rows.iter().map(|row| row.cells.get(index).cloned().flatten());
        turned.push_row(DiagramItem::new(heading, ItemStyle::Plain), cells);
    }
    Some(turned)
}

pub(super) fn fills_its_room(diagram: &Diagram) -> bool {
    match diagram {
        Diagram::Frames(frames) => frames.iter().any(|frame| fills_its_room(&frame.diagram)),
        _ => matches!(diagram, Diagram::Lanes(_) | Diagram::Chart(_) | Diagram::TokenRing(_)),
    }
}

/// Returns the largest zoom at which a diagram fits `room`, and the least size that it then needs before zooming.
fn choose_zoom(pen: &mut DiagramPainter<'_, '_>, diagram: &Diagram, room: Vec2) -> (f32, Vec2) {
    let hints = ZOOM_STEPS.map(|zoom| (zoom, panel_layout::diagram_size_hint(pen, diagram, room.x / zoom)));
    let smallest = hints[hints.len() - 1];
    let fits = |(zoom, hint): &(f32, super::DiagramSizeHint)| {
        let needed = match diagram {
            Diagram::TokenRing(_) => Vec2::splat(MIN_RING_SIZE),
            Diagram::Grid(grid)
                if grid.focused_column.is_none() && grid.column_headings.len() >= MIN_COLUMNS_TO_WRAP =>
            {
                hint.min_size
            }
            // Larger text is not worth a table that wraps into more bands, or a shorter time axis.
            _ if hint.min_size.y > smallest.1.min_size.y * 1.3 => return false,
            Diagram::Grid(grid) if grid.focused_column.is_none() => hint.min_size,
            _ => vec2(hint.preferred_width, hint.min_size.y),
        };
        needed.x * zoom <= room.x && needed.y * zoom <= room.y
    };
    let (zoom, hint) = hints.into_iter().find(fits).unwrap_or(smallest);
    (zoom, hint.min_size)
}
