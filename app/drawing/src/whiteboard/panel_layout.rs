//! Lays out a whiteboard's panels and draws them into shapes that later frames can reuse.
//!
//! Panels share a row while they fit. A panel has its title and any violation at the top, where they are always in view, then its
//! diagram, then its other notes.

mod frames;

use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

use eframe::egui::emath::TSTransform;
use eframe::egui::epaint::{TessellationOptions, Tessellator};
use eframe::egui::{Color32, Galley, Mesh, Painter, Pos2, Rect, Shape, Ui, Vec2, pos2, vec2};
use sim::whiteboard::{Diagram, DiagramItem, GraphLayout, ItemStyle, Panel};

use super::diagram_painter::{self, DiagramPainter};
use super::grips::Grip;
use super::{
    DiagramSizeHint, brackets, chart, graph, grid, lanes, meters, nested_sets, outlines, pointer, token_ring,
    transcript,
};
use crate::canvas::labels::LabelCache;
use crate::plot::chart_painter::ChartPainter;
use crate::theme::{self, FontWeight, TextSize};

/// The gap between two panels.
const PANEL_GAP: Vec2 = vec2(24.0, 12.0);
/// The gap after a title or a note.
const PANEL_CAPTION_GAP: f32 = 3.0;
/// The maximum height, in points, to which a panel grows to fill spare space. A panel can still be taller if its row's content
/// needs it.
const MAX_STRETCHED_PANEL_HEIGHT: f32 = 560.0;
/// The factors by which a diagram with room to spare may be enlarged, largest first. They give text of 15, 14 and 13 points.
const ZOOM_STEPS: [f32; 3] = [15.0 / 12.0, 14.0 / 12.0, 13.0 / 12.0];

/// Shapes that are built once during layout and reused in later frames, with the bounding rectangles of the text among them.
#[derive(Default)]
pub(super) struct CachedShapeLayer {
    pub shapes: Vec<Shape>,
    pub text_rects: Vec<Rect>,
    /// How far `shapes` have been moved since layout, as of the last paint. `text_rects` are not moved, so add this offset to
    /// them.
    pub translation_since_layout: Vec2,
}

/// A whiteboard panel that has been laid out and drawn into cached shapes.
pub(super) struct LaidOutPanel {
    pub id: String,
    pub title: String,
    /// The panel's description for screen readers.
    pub accessible_description: String,
    /// The cached shapes of the panel's title and notes, laid out relative to the whiteboard's top-left corner.
    pub caption_layer: CachedShapeLayer,
    /// The area in which the diagram is shown, relative to the whiteboard's top-left corner. A wider diagram scrolls
    /// horizontally.
    pub diagram_viewport: Rect,
    /// The full size of the diagram, in points. It may be wider than `diagram_viewport`.
    pub diagram_size: Vec2,
    /// The width that the diagram needs in order to be shown without wrapping or scrolling.
    pub needed_width: f32,
    /// The factor by which the diagram was enlarged.
    pub zoom: f32,
    /// The diagram's cached shapes, laid out relative to the diagram's top-left corner.
    pub diagram_layer: CachedShapeLayer,
    /// The diagram's items that can be hovered or clicked, each with its rectangle relative to the diagram's top-left corner.
    pub interactive_item_rects: Vec<(Rect, DiagramItem)>,
    /// The grips of the diagram's items, relative to its top-left corner.
    pub grips: Vec<Grip>,
}

impl LaidOutPanel {
    /// The number of words in the panel, not counting numbers and IDs such as `n1`.
    pub fn word_count(&self) -> usize {
        let is_word = |word: &&str| word.chars().filter(|letter| letter.is_alphabetic()).count() > 1;
        let count = |shape: &Shape| match shape {
            Shape::Text(text) => text.galley.text().split(' ').filter(is_word).count(),
            _ => 0,
        };
        self.caption_layer.shapes.iter().chain(&self.diagram_layer.shapes).map(count).sum()
    }
}

/// A panel's title or one of its notes: the text, already wrapped to the panel's width, and its style.
type Caption = (Arc<Galley>, ItemStyle);

/// Which of a panel's captions are shown elsewhere.
#[derive(Clone, Copy)]
pub(super) struct OmittedCaptions {
    /// The first panel's title.
    pub title: bool,
    pub violation: bool,
}

#[derive(Clone, Copy)]
pub(super) struct LayoutOptions<'a> {
    pub omitted: OmittedCaptions,
    /// Whether each panel has a row to itself.
    pub is_stacked: bool,
    /// The greatest zoom for each panel. Panels beyond the end of the list have no limit.
    pub max_zooms: &'a [f32],
}

/// Wraps a panel's title and notes to `width`. Returns `[above, below]`: the title and any violation notes go above the diagram,
/// and the other notes below it.
fn captions_above_and_below(
    ui: &Ui,
    panel: &Panel,
    width: f32,
    omitted: OmittedCaptions,
) -> [Vec<Caption>; 2] {
    let wrap = |text: &str, size, weight| {
        let text = actions::text_format::bind_units(text);
        ui.painter().layout(text, theme::text_font(size, weight), Color32::PLACEHOLDER, width)
    };
    let (mut above, mut below) = (Vec::new(), Vec::new());
    if !omitted.title {
        above.push((wrap(&panel.title, TextSize::Secondary, FontWeight::Semibold), ItemStyle::Plain));
    }
    for note in panel.notes.iter().filter(|note| !omitted.violation || note.style != ItemStyle::Violation) {
        let (list, weight) = if note.style == ItemStyle::Violation {
            (&mut above, FontWeight::Semibold)
        } else {
            (&mut below, FontWeight::Regular)
        };
        list.push((wrap(&note.text, TextSize::Label, weight), note.style));
    }
    [above, below]
}

fn captions_height(captions: &[Caption]) -> f32 {
    captions.iter().map(|(galley, _)| (galley.size().y + PANEL_CAPTION_GAP).ceil()).sum()
}

/// Arranges the whiteboard's panels in rows for a viewport of `size` points. Returns the laid-out panels and the total size that
/// they occupy.
pub(super) fn lay_out_panels(
    ui: &Ui,
    labels: &mut LabelCache,
    panels: &[Cow<'_, Panel>],
    LayoutOptions { omitted, is_stacked, max_zooms }: LayoutOptions<'_>,
    size: Vec2,
) -> (Vec<LaidOutPanel>, Vec2) {
    let mut pen = DiagramPainter::new(ChartPainter::new(ui.painter().clone(), theme::palette(ui), labels));
    let mut size_hints = Vec::new();
    for panel in panels {
        pen.outlines = &panel.outlines;
        size_hints.push(diagram_size_hint(&mut pen, &panel.diagram, size.x));
    }
    let rows = break_panels_into_rows(&size_hints, if is_stacked { 0.0 } else { size.x });
    let widths: Vec<f32> =
        rows.iter().flat_map(|row| panel_widths_in_row(&size_hints[row.clone()], size.x)).collect();
    let captions: Vec<_> = panels
        .iter()
        .zip(&widths)
        .enumerate()
        .map(|(index, (panel, width))| {
            captions_above_and_below(
                ui,
                panel,
                *width,
                OmittedCaptions { title: omitted.title && index == 0, ..omitted },
            )
        })
        .collect();
    let min_height = |index: usize| {
        size_hints[index].min_size.y
            + captions_height(&captions[index][0])
            + captions_height(&captions[index][1])
    };
    let heights: Vec<f32> = rows.iter().map(|row| row.clone().map(min_height).fold(0.0, f32::max)).collect();
    let used = heights.iter().map(|height| height + PANEL_GAP.y).sum::<f32>() - PANEL_GAP.y;
    let spare = ((size.y - used) / rows.len().max(1) as f32).max(0.0).floor();
    let (mut composed, mut y) = (Vec::new(), 0.0);
    for (row, tallest) in rows.into_iter().zip(heights) {
        let (mut x, row_height) = (0.0, (tallest + spare).min(tallest.max(MAX_STRETCHED_PANEL_HEIGHT)));
        for index in row {
            // A panel beside one that is too tall for the view still fits into the view.
            let rect = Rect::from_min_size(
                pos2(x, y),
                vec2(widths[index], row_height.min(size.y.max(min_height(index)))),
            );
            let mut pen =
                DiagramPainter::new(ChartPainter::new(ui.painter().clone(), theme::palette(ui), labels));
            pen.outlines = &panels[index].outlines;
            let room = rect.size() - vec2(0.0, min_height(index) - size_hints[index].min_size.y);
            let max_zoom = max_zooms.get(index).copied().unwrap_or(f32::MAX);
            pen.zoom = zoom_to_fill(&mut pen, &panels[index].diagram, room, max_zoom);
            composed.push(lay_out_panel(pen, &panels[index], rect, size_hints[index], &captions[index]));
            x += widths[index] + PANEL_GAP.x;
        }
        y += row_height + PANEL_GAP.y;
    }
    (composed, vec2(size.x, (y - PANEL_GAP.y).max(0.0)))
}

/// The largest zoom, up to `max_zoom`, at which a diagram has all the space that it wants within `room`.
fn zoom_to_fill(pen: &mut DiagramPainter<'_, '_>, diagram: &Diagram, room: Vec2, max_zoom: f32) -> f32 {
    // These fill any space by themselves.
    if matches!(diagram, Diagram::Chart(_) | Diagram::MeterBars(_)) {
        return 1.0;
    }
    let fits = |zoom: &f32| {
        let room = room / *zoom;
        let hint = diagram_size_hint(pen, diagram, room.x);
        hint.preferred_width <= room.x && hint.min_size.y <= room.y
    };
    ZOOM_STEPS.into_iter().filter(|zoom| *zoom <= max_zoom).find(fits).unwrap_or(1.0)
}

fn lay_out_panel<'a>(
    mut pen: DiagramPainter<'_, 'a>,
    panel: &'a Panel,
    panel_rect: Rect,
    size_hint: DiagramSizeHint,
    [above, below]: &[Vec<Caption>; 2],
) -> LaidOutPanel {
    let diagram_viewport = Rect::from_x_y_ranges(
        panel_rect.x_range(),
        panel_rect.top() + captions_height(above)..=panel_rect.bottom() - captions_height(below),
    );
    let diagram_size = vec2(diagram_viewport.width().max(size_hint.min_size.x), diagram_viewport.height());
    let zoom = pen.zoom;
    draw_diagram(&mut pen, Rect::from_min_size(Pos2::ZERO, diagram_size / zoom), &panel.diagram);
    let item_rects = pen.interactive_item_rects.iter_mut().map(|(rect, _)| rect);
    for rect in item_rects.chain(&mut pen.text_rects).chain(&mut pen.label_obstacles) {
        *rect = *rect * zoom;
    }
    // The notes follow the diagram directly, which may not need all of its room.
    let drawn = pen
        .interactive_item_rects
        .iter()
        .map(|(rect, _)| rect)
        .chain(&pen.text_rects)
        .chain(&pen.label_obstacles);
    let end =
        drawn.map(|rect| rect.bottom() + 6.0).reduce(f32::max).unwrap_or(diagram_size.y).min(diagram_size.y);
    let mut caption_layer = CachedShapeLayer::default();
    for (list, mut y) in
        [(above, panel_rect.top()), (below, diagram_viewport.top() + end + PANEL_CAPTION_GAP)]
    {
        for (galley, style) in list {
            let at = pos2(panel_rect.left(), y.round());
            caption_layer.text_rects.push(Rect::from_min_size(at, galley.size()));
            caption_layer.shapes.push(Shape::galley(
                at,
                Arc::clone(galley),
                diagram_painter::text_colour(pen.painter.palette, *style),
            ));
            y += (galley.size().y + PANEL_CAPTION_GAP).ceil();
        }
    }
    let interactive_item_rects =
        pen.interactive_item_rects.into_iter().map(|(rect, item)| (rect, item.clone())).collect();
    let diagram_layer = CachedShapeLayer {
        shapes: merge_non_text_into_mesh(&pen.painter.painter, pen.painter.shapes, zoom),
        text_rects: pen.text_rects,
        translation_since_layout: Vec2::ZERO,
    };
    LaidOutPanel {
        id: panel.id.clone(),
        grips: pen.grips.into_iter().map(|grip| grip.transformed(zoom, Vec2::ZERO)).collect(),
        needed_width: needed_width(&panel.diagram, size_hint),
        zoom,
        title: panel.title.clone(),
        accessible_description: accessible_description(panel),
        caption_layer,
        diagram_viewport,
        diagram_size,
        diagram_layer,
        interactive_item_rects,
    }
}

/// Scales all shapes except text by `zoom` and turns them into a single mesh, so that frames do not tessellate them again. The
/// text goes on top.
pub(super) fn merge_non_text_into_mesh(painter: &Painter, shapes: Vec<Shape>, zoom: f32) -> Vec<Shape> {
    let options = TessellationOptions {
        coarse_tessellation_culling: false,
        ..painter.ctx().tessellation_options(|it| *it)
    };
    // Only text and prepared discs use the font texture, so its size does not matter here.
    let mut tessellator = Tessellator::new(painter.pixels_per_point(), options, [1, 1], Vec::new());
    let (mut mesh, mut texts) = (Mesh::default(), Vec::new());
    for mut shape in shapes {
        match shape {
            Shape::Text(_) => texts.push(shape),
            _ => {
                shape.transform(TSTransform::from_scaling(zoom));
                tessellator.tessellate_shape(shape, &mut mesh);
            }
        }
    }
    texts.insert(0, Shape::mesh(mesh));
    texts
}

/// The width that a diagram needs in order to be shown without wrapping or scrolling.
pub(super) fn needed_width(diagram: &Diagram, size_hint: DiagramSizeHint) -> f32 {
    match diagram {
        Diagram::Grid(table) if table.focused_column.is_none() => size_hint.preferred_width,
        Diagram::Graph(graph) if graph.layout == GraphLayout::FixedGrid => size_hint.preferred_width,
        _ => size_hint.min_size.x,
    }
}

/// Whether the pen's outlines are drawn round this diagram's items. Each frame of several has its own.
fn is_outlined(pen: &DiagramPainter<'_, '_>, diagram: &Diagram) -> bool {
    !pen.outlines.is_empty() && !matches!(diagram, Diagram::Frames(_))
}

pub(super) fn diagram_size_hint(
    pen: &mut DiagramPainter<'_, '_>,
    diagram: &Diagram,
    width: f32,
) -> DiagramSizeHint {
    let room = if is_outlined(pen, diagram) { outlines::ROOM } else { Vec2::ZERO };
    let hint = contents_size_hint(pen, diagram, width - room.x);
    DiagramSizeHint { min_size: hint.min_size + room, preferred_width: hint.preferred_width + room.x }
}

fn contents_size_hint(pen: &mut DiagramPainter<'_, '_>, diagram: &Diagram, width: f32) -> DiagramSizeHint {
    match diagram {
        Diagram::Grid(grid) => grid::size_hint(pen, grid, width),
        Diagram::Lanes(lanes) => lanes::size_hint(pen, lanes, width),
        Diagram::Graph(graph) => graph::size_hint(pen, graph, width),
        Diagram::MeterBars(meters) => meters::size_hint(pen, meters, width),
        Diagram::TokenRing(_) => token_ring::SIZE_HINT,
        Diagram::Brackets(sets) => brackets::size_hint(sets),
        Diagram::Frames(all) => frames::size_hint(pen, all, width),
        Diagram::NestedSets(sets) => run::on_demand::call(|| nested_sets::size_hint(pen, sets, width)),
        Diagram::Transcript(statements) => {
            run::on_demand::call(|| transcript::size_hint(pen, statements, width))
        }
        Diagram::Chart(_) => chart::CHART_SIZE_HINT,
    }
}

pub(super) fn draw_diagram<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, diagram: &'a Diagram) {
    if !is_outlined(pen, diagram) {
        return draw_contents(pen, rect, diagram);
    }

    let first_item = pen.interactive_item_rects.len();
    draw_contents(pen, outlines::inside(rect), diagram);
    outlines::draw(pen, first_item, rect);
}

fn draw_contents<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, diagram: &'a Diagram) {
    match diagram {
        Diagram::Grid(grid) => grid::draw_grid(pen, rect, grid),
        Diagram::Lanes(lanes) => lanes::draw_lanes(pen, rect, lanes),
        Diagram::Graph(graph) => graph::draw_graph(pen, rect, graph),
        Diagram::Chart(chart) => chart::draw_chart(pen, rect, chart),
        Diagram::MeterBars(meters) => meters::draw_meters(pen, rect, meters),
        // The first lesson has no ring.
        Diagram::TokenRing(ring) => run::on_demand::call(|| token_ring::draw(pen, rect, ring)),
        Diagram::Brackets(sets) => run::on_demand::call(|| brackets::draw(pen, rect, sets)),
        Diagram::Frames(all) => frames::draw(pen, rect, all),
        Diagram::NestedSets(sets) => run::on_demand::call(|| nested_sets::draw(pen, rect, sets)),
        Diagram::Transcript(statements) => run::on_demand::call(|| transcript::draw(pen, rect, statements)),
    }
}

/// A panel's description for screen readers: its notes, and the labels in its diagram. A grid is read by row, with the columns' names.
pub(super) fn accessible_description(panel: &Panel) -> String {
    let mut parts: Vec<String> = panel.notes.iter().filter_map(spoken_label).collect();
    parts.extend(panel.outlines.iter().filter_map(|outline| spoken_label(&outline.label)));
    describe_diagram(&panel.diagram, &mut parts);
    parts.join("; ")
}

fn spoken_label(item: &DiagramItem) -> Option<String> {
    let suffix = if item.is_struck_out { " (struck out)" } else { "" };
    (!item.text.is_empty()).then(|| pointer::single_line_label(item) + suffix)
}

fn describe_diagram(diagram: &Diagram, parts: &mut Vec<String>) {
    const MAX_SCREEN_READER_ITEMS: usize = 60;
    let label = spoken_label;
    if let Diagram::Frames(frames) = diagram {
        for frame in frames {
            parts.extend(label(&frame.caption));
            describe_diagram(&frame.diagram, parts);
        }
    } else if let Diagram::TokenRing(ring) = diagram {
        parts.extend(label(&ring.summary));
        let keys = ring.keys.iter().take(MAX_SCREEN_READER_ITEMS);
        parts.extend(keys.map(|key| key.item.tooltip.clone()).filter(|sentence| !sentence.is_empty()));
    } else if let Diagram::Grid(grid) = diagram {
        // Each row gets the same share, and keeps its last cells, which in a log are the newest.
        let share = (MAX_SCREEN_READER_ITEMS / grid.rows.len().max(1)).max(1);
        parts.extend(grid.column_markers.iter().filter_map(|(_, marker)| label(marker)));
        parts.extend(grid.rows.iter().map(|row| {
            let cells = grid
                .column_headings
                .iter()
                .zip(&row.cells)
                .filter_map(|(column, cell)| Some(format!("{column}: {}", label(cell.as_ref()?)?)));
            let mut cells: Vec<String> = cells.collect();
            cells.drain(..cells.len().saturating_sub(share));
            cells.extend(row.column_pointers.iter().filter_map(|(_, pointer)| label(pointer)));
            format!("{} ({})", label(&row.heading).unwrap_or_default(), cells.join(", "))
        }));
    } else {
        parts.extend(diagram.items().into_iter().filter_map(label).take(MAX_SCREEN_READER_ITEMS));
    }
}

/// Groups consecutive panels into rows that fit in `width`, and returns the range of panel indices in each row.
fn break_panels_into_rows(size_hints: &[DiagramSizeHint], width: f32) -> Vec<Range<usize>> {
    let (mut rows, mut used): (Vec<Range<usize>>, f32) = (Vec::new(), 0.0);
    for (index, panel) in size_hints.iter().enumerate() {
        used += PANEL_GAP.x + panel.min_size.x;
        match rows.last_mut() {
            Some(row) if used <= width => row.end += 1,
            _ => {
                rows.push(index..index + 1);
                used = panel.min_size.x;
            }
        }
    }
    rows
}

/// Divides `width` among the panels in a row and returns their widths. Each gets its minimum width, and the rest goes mostly to
/// those whose preferred width is furthest above their minimum.
fn panel_widths_in_row(row: &[DiagramSizeHint], width: f32) -> Vec<f32> {
    let growth_weight = |panel: &DiagramSizeHint| panel.preferred_width - panel.min_size.x + 40.0;
    let spare = width + PANEL_GAP.x - row.iter().map(|panel| panel.min_size.x + PANEL_GAP.x).sum::<f32>();
    let total: f32 = row.iter().map(growth_weight).sum();
    row.iter().map(|panel| (panel.min_size.x + spare * growth_weight(panel) / total).floor()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn panels_share_a_row_while_they_fit() {
        let panels = [300.0, 300.0, 500.0]
            .map(|width| DiagramSizeHint { min_size: vec2(width, 100.0), preferred_width: 500.0 });
        assert_eq!(break_panels_into_rows(&panels, 1_200.0).len(), 1);
        assert_eq!(break_panels_into_rows(&panels, 700.0), [0..2, 2..3]);
        assert_eq!(break_panels_into_rows(&panels, 360.0), [0..1, 1..2, 2..3]);
        assert_eq!(panel_widths_in_row(&panels[..2], 700.0), [338.0, 338.0]);
        assert_eq!(
            panel_widths_in_row(&panels[2..], 360.0),
            [360.0],
            "a panel that is too wide scrolls inside the view"
        );
    }
}
