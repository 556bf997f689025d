//! Shows one of a lab's panels as the figure of a scene: large, centred, and with the scene's marks on its items.

use std::sync::Arc;

use eframe::egui::emath::TSTransform;
use eframe::egui::{
    Align2, Color32, Galley, Pos2, Rect, Role, ScrollArea, Sense, Shape, StrokeKind, Ui, UiBuilder, Vec2,
    WidgetInfo, pos2, vec2,
};
use run::Playback;
use run::scene::{Mark, PanelSpec};
use sim::view::HashRingView;
use sim::whiteboard::{Diagram, DiagramItem, Grid, ItemStyle, Panel};

use super::diagram_painter::{self, DiagramPainter};
use super::freshness::Freshness;
use super::mark_layout::{self, PlacedMark};
use super::panel_layout::{self, CachedShapeLayer};
use super::pointer::WhiteboardInteraction;
use super::views::{self, LabViewLayout as _};
use crate::action::{Selection, UiAction};
use crate::canvas::labels::{LabelCache, LabelStyle};
use crate::plot::chart_painter::ChartPainter;
use crate::theme::{self, FontWeight, TextSize};
use crate::widgets::marks::{self, BADGE_SIZE};

/// The factors by which a diagram may be enlarged, largest first. They give text of 16 down to 12 points.
const ZOOM_STEPS: [f32; 5] = [16.0 / 12.0, 15.0 / 12.0, 14.0 / 12.0, 13.0 / 12.0, 1.0];
/// The room that is kept below a table for the badges of marks, if there is any to spare.
const BADGE_ROOM: f32 = BADGE_SIZE + 10.0;
/// How much taller than necessary a table or a graph is drawn, if there is room.
const STRETCH: f32 = 1.2;
/// A ring is enlarged only as far as it keeps this diameter, so that its labels have room.
const MIN_RING_SIZE: f32 = 400.0;
const NOTE_GAP: f32 = 6.0;

#[derive(Default)]
pub(crate) struct PanelView {
    spec: PanelSpec,
    freshness: Freshness,
    label_cache: LabelCache,
    figure: Figure,
    /// The marks that `placed_marks` was computed for.
    marks: Vec<Mark>,
    placed_marks: Vec<PlacedMark>,
    interaction: WhiteboardInteraction,
}

/// A panel that has been drawn into shapes. All rectangles are relative to its top-left corner.
#[derive(Default)]
struct Figure {
    title: String,
    description: String,
    /// The size of the view, or more if the diagram does not fit and must scroll.
    size: Vec2,
    /// The height that the panel would like at this width, or `None` if it fills any height.
    natural_height: Option<f32>,
    layer: CachedShapeLayer,
    items: Vec<(Rect, DiagramItem)>,
    /// What a mark's badge and label should not cover.
    obstacles: Vec<Rect>,
    /// A ring that is painted in every frame, and its place.
    hash_ring: Option<(Rect, HashRingView)>,
}

impl PanelView {
    /// The title of the panel that was last shown.
    pub fn title(&self) -> &str {
        &self.figure.title
    }

    /// The height at which the panel that was last shown looks best.
    pub fn preferred_height(&self, width: f32) -> f32 {
        self.figure.natural_height.unwrap_or(width.min(600.0))
    }

    pub fn show(
        &mut self,
        ui: &mut Ui,
        rect: Rect,
        playback: &Playback,
        spec: &PanelSpec,
        marks: &[Mark],
        selection: &Selection,
    ) -> Vec<UiAction> {
        let mut actions = Vec::new();
        if !rect.is_positive() {
            return actions;
        }
        self.label_cache.begin_frame(ui.ctx());
        self.refresh(ui, rect.size(), playback, spec, marks);

        let mut inside = ui.new_child(UiBuilder::new().max_rect(rect).id_salt(("panel", &spec.id)));
        let scrolls = [self.figure.size.x > rect.width(), self.figure.size.y > rect.height()];
        let area = ScrollArea::new(scrolls).min_scrolled_width(0.0).min_scrolled_height(0.0);
        area.auto_shrink(false).show(&mut inside, |ui| {
            let figure = &mut self.figure;
            let (place, response) = ui.allocate_exact_size(figure.size, Sense::CLICK);
            response.widget_info(|| WidgetInfo::labeled(Role::Image, true, &figure.title));
            ui.ctx().accesskit_node_builder(response.id, |node| node.set_description(&*figure.description));
            if let Some((area, ring)) = &figure.hash_ring {
                let mut painter =
                    ChartPainter::new(ui.painter().clone(), theme::palette(ui), &mut self.label_cache);
                views::ring::HashRingLayout::new(area.translate(place.min.to_vec2()), ring, Vec2::ZERO)
                    .paint(&mut painter, selection);
                painter.flush_shapes();
            }
            _ = super::paint_layer(ui, &mut figure.layer, place.min);
            self.interaction.handle_panel_input(ui, &response, &figure.items, playback, &mut actions);
            self.show_marks(ui, place.min.to_vec2(), &mut actions);
        });
        self.interaction.show_command_prompt(ui, playback, &mut actions);
        actions
    }

    /// Lays out the figure and its marks again, if they are out of date.
    fn refresh(&mut self, ui: &Ui, size: Vec2, playback: &Playback, spec: &PanelSpec, marks: &[Mark]) {
        let is_stale = self.freshness.renew(ui, playback, size, self.spec != *spec);
        if is_stale {
            self.spec.clone_from(spec);
            let panel = playback.panel(spec).unwrap_or_else(|error| {
                let note = format!("This picture cannot be shown now: {error}.");
                Panel::new("", Diagram::Grid(Grid::default())).with_note(&note, ItemStyle::Plain)
            });
            let old = std::mem::replace(&mut self.figure, lay_out(ui, &mut self.label_cache, &panel, size));
            // The window has already used the old title and height in this frame.
            if (&old.title, old.natural_height) != (&self.figure.title, self.figure.natural_height) {
                ui.ctx().request_repaint();
            }
        }
        if is_stale || self.marks != marks {
            self.marks = marks.to_vec();
            let Figure { items, obstacles, size, .. } = &self.figure;
            let mut painter =
                ChartPainter::new(ui.painter().clone(), theme::palette(ui), &mut self.label_cache);
            let mut width = |label: &str| painter.text_width(mark_label_font(), label);
            self.placed_marks = mark_layout::place_marks(
                marks,
                items,
                obstacles,
                Rect::from_min_size(Pos2::ZERO, *size),
                &mut width,
            );
        }
    }

    fn show_marks(&mut self, ui: &Ui, offset: Vec2, actions: &mut Vec<UiAction>) {
        for placed in &self.placed_marks {
            let mark = &self.marks[placed.position];
            let colour = marks::colour(ui, mark.index);
            for outline in placed.outlines.iter().map(|outline| outline.translate(offset).expand(1.0)) {
                if ui.rect_contains_pointer(outline) {
                    marks::light(ui.ctx(), mark.index);
                }
                ui.painter().rect_stroke(outline, 5, (1.8, colour), StrokeKind::Outside);
            }
            if let Some((place, label)) = placed.label.zip(mark.label.as_deref()) {
                let mut painter =
                    ChartPainter::new(ui.painter().clone(), theme::palette(ui), &mut self.label_cache);
                let at = place.left_center() + offset;
                painter.draw_truncated_text(
                    at,
                    Align2::LEFT_CENTER,
                    mark_label_font(),
                    label,
                    colour,
                    f32::INFINITY,
                );
                painter.flush_shapes();
            }
            if marks::badge(ui, placed.badge + offset, mark, &self.spec.id).clicked() {
                actions.extend(mark.moment.map(UiAction::Seek));
            }
        }
    }
}

fn mark_label_font() -> LabelStyle {
    LabelStyle::proportional(TextSize::Subtitle, FontWeight::Semibold)
}

/// Draws a panel's diagram in the middle of a view of this size, with its notes below it.
fn lay_out(ui: &Ui, labels: &mut LabelCache, panel: &Panel, view: Vec2) -> Figure {
    let palette = theme::palette(ui);
    let mut pen = DiagramPainter::new(ChartPainter::new(ui.painter().clone(), palette, labels));
    pen.is_figure = true;
    let diagram = &panel.diagram;

    // A key to the diagram gives way if the diagram needs its room.
    let mut notes = Vec::from_iter(panel.notes.iter().map(|note| (wrap_note(ui, note, view.x), note.style)));
    let height_of = |notes: &[(Arc<Galley>, ItemStyle)]| {
        notes.iter().map(|(text, _)| text.size().y + NOTE_GAP).sum::<f32>()
    };
    let natural_height = (!fills_its_room(diagram)).then(|| {
        let (zoom, least) = choose_zoom(&mut pen, diagram, vec2(view.x, f32::INFINITY));
        (least.y * zoom * STRETCH + BADGE_ROOM + height_of(&notes)).ceil()
    });
    let least = panel_layout::diagram_size_hint(&mut pen, diagram, view.x).min_size.y;
    if natural_height.unwrap_or(least * STRETCH + height_of(&notes)) > view.y + 1.0 {
        notes.retain(|(_, style)| *style != ItemStyle::Faint);
    }

    let room = view - vec2(0.0, height_of(&notes));
    let (zoom, least) = choose_zoom(&mut pen, diagram, room);
    let height = match diagram {
        Diagram::TokenRing(_) => room.y,
        _ if fills_its_room(diagram) => room.y.max(least.y * zoom),
        _ => (room.y - BADGE_ROOM).min(least.y * zoom * STRETCH).max(least.y * zoom),
    };
    let area = vec2(room.x.max(least.x * zoom), height);
    pen.zoom = zoom;
    panel_layout::draw_diagram(&mut pen, Rect::from_min_size(Pos2::ZERO, area / zoom), diagram);

    // A table takes only the room that it needs, so it is moved to the middle.
    let item_rects = pen.interactive_item_rects.iter().map(|(rect, _)| rect);
    let drawn = item_rects
        .chain(&pen.text_rects)
        .chain(&pen.label_obstacles)
        .map(|rect| *rect * zoom)
        .reduce(Rect::union);
    let drawn = drawn.filter(|_| !fills_its_room(diagram)).unwrap_or(Rect::from_min_size(Pos2::ZERO, area));
    let size = vec2(area.x, view.y.max(drawn.height() + height_of(&notes)));
    let spare = (size.y - drawn.height() - height_of(&notes)).max(0.0);
    let below = spare.min(BADGE_ROOM);
    let shift =
        vec2((size.x - drawn.width()).max(0.0) / 2.0 - drawn.left(), (spare - below) / 2.0 - drawn.top())
            .round();
    let place = |rect: &Rect| (*rect * zoom).translate(shift);

    let mut text_rects = Vec::from_iter(pen.text_rects.iter().map(place));
    let items =
        Vec::from_iter(pen.interactive_item_rects.iter().map(|(rect, item)| (place(rect), (*item).clone())));
    let mut obstacles =
        Vec::from_iter(pen.label_obstacles.iter().map(place).chain(items.iter().map(|(rect, _)| *rect)));
    let mut shapes = enlarge(ui, pen.painter.shapes, zoom);
    shapes.iter_mut().for_each(|shape| shape.translate(shift));

    let mut y = drawn.bottom() + shift.y + below;
    for (text, style) in notes {
        let at = pos2((view.x - text.size().x) / 2.0, y + NOTE_GAP).round();
        y += text.size().y + NOTE_GAP;
        text_rects.push(Rect::from_min_size(at, text.size()));
        shapes.push(Shape::galley(at, text, diagram_painter::text_colour(palette, style)));
    }
    obstacles.extend(&text_rects);

    Figure {
        title: panel.title.clone(),
        description: panel_layout::accessible_description(panel),
        size,
        natural_height,
        layer: CachedShapeLayer { shapes, text_rects, translation_since_layout: Vec2::ZERO },
        items,
        obstacles,
        hash_ring: match diagram {
            Diagram::Ring(ring) => Some((drawn.translate(shift), ring.clone())),
            _ => None,
        },
    }
}

fn fills_its_room(diagram: &Diagram) -> bool {
    !matches!(diagram, Diagram::Grid(_) | Diagram::Graph(_) | Diagram::MeterBars(_))
}

fn wrap_note(ui: &Ui, note: &DiagramItem, width: f32) -> Arc<Galley> {
    let weight = if note.style == ItemStyle::Violation { FontWeight::Semibold } else { FontWeight::Regular };
    let text = crate::text_format::bind_units(&note.text);
    ui.painter().layout(text, theme::text_font(TextSize::Body, weight), Color32::PLACEHOLDER, width)
}

/// Returns the largest zoom at which a diagram fits `room`, and the least size that it then needs before zooming.
fn choose_zoom(pen: &mut DiagramPainter<'_, '_>, diagram: &Diagram, room: Vec2) -> (f32, Vec2) {
    let hints = ZOOM_STEPS.map(|zoom| (zoom, panel_layout::diagram_size_hint(pen, diagram, room.x / zoom)));
    let smallest = hints[hints.len() - 1];
    let fits = |(zoom, hint): &(f32, super::DiagramSizeHint)| {
        let needed = match diagram {
            Diagram::TokenRing(_) => Vec2::splat(MIN_RING_SIZE),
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

/// Scales all shapes but text, which is already at its final size. A saved picture keeps them separate, so that it can be edited.
fn enlarge(ui: &Ui, shapes: Vec<Shape>, zoom: f32) -> Vec<Shape> {
    if !crate::raster::is_export(ui.ctx()) {
        return panel_layout::merge_non_text_into_mesh(ui.painter(), shapes, zoom);
    }
    let (texts, mut others): (Vec<Shape>, Vec<Shape>) =
        shapes.into_iter().partition(|shape| matches!(shape, Shape::Text(_)));
    others.iter_mut().for_each(|shape| shape.transform(TSTransform::from_scaling(zoom)));
    others.extend(texts);
    others
}
