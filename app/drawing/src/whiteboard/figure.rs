//! Draws a panel into the shapes of a scene's figure.

use std::sync::Arc;

use eframe::egui::emath::TSTransform;
use eframe::egui::{Color32, Galley, Pos2, Rect, Shape, Ui, Vec2, pos2, vec2};
use sim::whiteboard::{Diagram, DiagramItem, ItemStyle, Outline, Panel};

use super::diagram_painter::{self, DiagramPainter};
use super::grips::Grip;
use super::mark_outlines::Drawing;
use super::panel_layout::{self, CachedShapeLayer};
use super::placement::{self, BADGE_ROOM, Placement, STRETCH};
use crate::canvas::labels::{LabelCache, LabelStyle};
use crate::plot::chart_painter::ChartPainter;
use crate::theme::{self, FontWeight, TextSize};

const NOTE_GAP: f32 = 6.0;
const MIN_WIDTH_FOR_LARGE_NOTES: f32 = 640.0;

type Note = (Arc<Galley>, ItemStyle);

/// A panel that has been drawn into shapes. All rectangles are relative to its top-left corner.
#[derive(Default)]
pub(super) struct Figure {
    pub title: String,
    pub description: String,
    /// The size of the view, or more if the diagram does not fit and must scroll.
    pub size: Vec2,
    /// The height that the panel would like at this width, or `None` if it fills any height.
    pub natural_height: Option<f32>,
    pub zoom: f32,
    pub placement: Option<Placement>,
    pub is_table: bool,
    pub has_time_axis: bool,
    pub layer: CachedShapeLayer,
    pub items: Vec<(Rect, DiagramItem)>,
    /// The rectangles of those items that are round.
    pub dots: Vec<Rect>,
    arrow_points: Vec<Pos2>,
    pub grips: Vec<Grip>,
    /// What a mark's badge and label should not cover.
    obstacles: Vec<Rect>,
    /// The frames of the panel's own outlines.
    outline_frames: Vec<Rect>,
    /// The heading and the frame of each nested set.
    pub set_frames: Vec<(Rect, Rect)>,
    meter_tracks: Vec<Rect>,
    /// The name of each curve, and the glow that it gets if it is marked.
    pub curve_glows: Vec<(DiagramItem, Shape)>,
    /// The obstacles that are text.
    pub texts: Vec<Rect>,
    /// Small pieces of the lines that a mark's label should keep off.
    lines: Vec<Rect>,
}

impl Figure {
    pub fn drawing(&self) -> Drawing<'_> {
        Drawing {
            items: &self.items,
            dots: &self.dots,
            arrow_points: &self.arrow_points,
            obstacles: &self.obstacles,
            texts: &self.texts,
            lines: &self.lines,
            frames: &self.outline_frames,
            tracks: &self.meter_tracks,
            bounds: Rect::from_min_size(Pos2::ZERO, self.size),
            is_table: self.is_table,
            has_time_axis: self.has_time_axis,
        }
    }

    pub fn mark_label_font(&self) -> LabelStyle {
        let size = if self.zoom > 1.0 { TextSize::Subtitle } else { TextSize::Secondary };
        LabelStyle::proportional(size, FontWeight::Semibold)
    }
}

/// Draws a panel's diagram in the middle of a view of this size, with its notes below it. If it fits, it takes the place of
/// the `ending` that it will grow into.
pub(super) fn lay_out(
    ui: &Ui,
    labels: &mut LabelCache,
    panel: &Panel,
    view: Vec2,
    invites_drag: bool,
    ending: Option<(&Panel, Placement)>,
) -> Figure {
    let no_members = [Outline::default()];
    let mut pen = DiagramPainter::new(ChartPainter::new(ui.painter().clone(), theme::palette(ui), labels));
    pen.is_figure = true;
    pen.invites_drag = invites_drag;

    // Outlines that come later need their room from the start.
    let awaits_outlines =
        panel.outlines.is_empty() && ending.is_some_and(|(ending, _)| !ending.outlines.is_empty());
    pen.outlines = if awaits_outlines { &no_members } else { &panel.outlines };

    let turned = placement::turned_to_fit(&mut pen, &panel.diagram, view.x);
    let is_transposed = turned.is_some();
    let diagram = turned.as_ref().unwrap_or(&panel.diagram);
    let ending =
        ending.filter(|(ending, kept)| kept.suits(&mut pen, &ending.diagram, diagram, is_transposed));

    // A key to the diagram gives way if the diagram needs its room.
    let wrap = |note: &DiagramItem| (wrap_note(ui, note, view.x, invites_drag), note.style);
    let mut notes = Vec::from_iter(panel.notes.iter().map(wrap));
    let natural_height = match ending {
        Some((_, kept)) => kept.natural_height,
        None => placement::natural_height(&mut pen, diagram, view.x, height_of(&notes)),
    };
    let least = panel_layout::diagram_size_hint(&mut pen, diagram, view.x).min_size.y;
    if natural_height.unwrap_or(least * STRETCH + height_of(&notes)) > view.y + 1.0 {
        notes.retain(|(_, style)| *style != ItemStyle::Faint);
    }

    let ending = ending.filter(|(_, kept)| kept.has_room_for_notes(height_of(&notes)));
    let kept = ending.map(|(_, kept)| kept);
    let notes_height = height_of(&notes).max(kept.map_or(0.0, |kept| kept.notes_height));
    let (zoom, area, rect) = match kept {
        Some(kept) => (kept.zoom, kept.area, kept.rect),
        None => placement::fit(&mut pen, diagram, view - vec2(0.0, notes_height)),
    };
    pen.zoom = zoom;
    pen.ending = ending.filter(|_| !is_transposed).map(|(ending, _)| &ending.diagram);
    panel_layout::draw_diagram(&mut pen, rect, diagram);

    let drawn = drawn_extent(&pen, diagram, area);
    let drawn = kept.map_or(drawn, |kept| kept.extent_with(drawn));
    let placement = Placement { view, zoom, is_transposed, area, rect, drawn, notes_height, natural_height };
    assemble(ui, pen, panel, diagram, notes, placement)
}

/// The part of `area` that counts as the diagram, after zooming. A table takes only the room that it needs.
fn drawn_extent(pen: &DiagramPainter<'_, '_>, diagram: &Diagram, area: Vec2) -> Rect {
    let item_rects = pen.interactive_item_rects.iter().map(|(rect, _)| rect);
    let rects = item_rects.chain(&pen.text_rects).chain(&pen.label_obstacles);
    let drawn = rects.map(|rect| *rect * pen.zoom).reduce(Rect::union);

    let whole = Rect::from_min_size(Pos2::ZERO, area);
    match (drawn, diagram) {
        // The verdict of a drag belongs right below the time axis.
        (Some(drawn), Diagram::Lanes(_)) if pen.invites_drag => whole.with_max_y(drawn.bottom().min(area.y)),
        (Some(drawn), _) if !placement::fills_its_room(diagram) => drawn,
        _ => whole,
    }
}

/// Moves what the pen has drawn to the middle of the view, and adds the notes below it.
fn assemble(
    ui: &Ui,
    pen: DiagramPainter<'_, '_>,
    panel: &Panel,
    diagram: &Diagram,
    notes: Vec<Note>,
    placement: Placement,
) -> Figure {
    let Placement { view, zoom, area, drawn, notes_height, natural_height, .. } = placement;
    let size = vec2(area.x, view.y.max(drawn.height() + notes_height));
    let spare = (size.y - drawn.height() - notes_height).max(0.0);
    let below = spare.min(BADGE_ROOM);
    let corner = vec2((size.x - drawn.width()).max(0.0), spare - below) / 2.0;
    let shift = (corner - drawn.min.to_vec2()).round();
    let place = |rect: &Rect| (*rect * zoom).translate(shift);

    let mut text_rects = Vec::from_iter(pen.text_rects.iter().map(place));
    let items =
        Vec::from_iter(pen.interactive_item_rects.iter().map(|(rect, item)| (place(rect), (*item).clone())));
    let mut obstacles =
        Vec::from_iter(pen.label_obstacles.iter().map(place).chain(items.iter().map(|(rect, _)| *rect)));
    let lines = Vec::from_iter(pen.painter.shapes.iter().flat_map(line_pieces).map(|piece| place(&piece)));
    let mut shapes = enlarge(ui, pen.painter.shapes, zoom);
    shapes.iter_mut().for_each(|shape| shape.translate(shift));

    let mut y = drawn.bottom() + shift.y + below;
    for (text, style) in notes {
        let at = pos2((view.x - text.size().x) / 2.0, y + NOTE_GAP).round();
        y += text.size().y + NOTE_GAP;
        text_rects.push(Rect::from_min_size(at, text.size()));
        shapes.push(Shape::galley(at, text, diagram_painter::text_colour(theme::palette(ui), style)));
    }
    obstacles.extend(&text_rects);

    let curve_glows = pen.curve_glows.into_iter().map(|(name, mut glow)| {
        glow.transform(TSTransform::new(shift, zoom));
        (name.clone(), glow)
    });

    Figure {
        title: panel.title.clone(),
        description: panel_layout::accessible_description(panel),
        size,
        natural_height,
        zoom,
        placement: Some(placement),
        is_table: matches!(diagram, Diagram::Grid(_) | Diagram::Brackets(_) | Diagram::Frames(_)),
        has_time_axis: has_time_axis(diagram),
        outline_frames: pen.outline_frames.iter().map(place).collect(),
        set_frames: pen.set_frames.iter().map(|(heading, frame)| (place(heading), place(frame))).collect(),
        meter_tracks: pen.meter_tracks.iter().map(place).collect(),
        curve_glows: curve_glows.collect(),
        texts: text_rects.clone(),
        lines,
        layer: CachedShapeLayer { shapes, text_rects, translation_since_layout: Vec2::ZERO },
        items,
        dots: pen.dots.iter().map(place).collect(),
        arrow_points: pen.arrow_points.iter().map(|point| *point * zoom + shift).collect(),
        grips: pen.grips.into_iter().map(|grip| grip.transformed(zoom, shift)).collect(),
        obstacles,
    }
}

/// Rectangles that follow a shape if it is a straight line or a thin rule.
fn line_pieces(shape: &Shape) -> Vec<Rect> {
    const PIECES: u8 = 24;
    match shape {
        Shape::Rect(rule) if rule.rect.height() <= 2.0 => vec![rule.rect],
        Shape::LineSegment { points: [from, to], .. } => {
            let whole = Rect::from_two_pos(*from, *to);
            if whole.size().min_elem() < 8.0 {
                return vec![whole];
            }
            let point = |index: u8| from.lerp(*to, f32::from(index) / f32::from(PIECES));
            (0..PIECES).map(|index| Rect::from_two_pos(point(index), point(index + 1))).collect()
        }
        _ => Vec::new(),
    }
}

fn has_time_axis(diagram: &Diagram) -> bool {
    match diagram {
        Diagram::Frames(frames) => frames.iter().any(|frame| has_time_axis(&frame.diagram)),
        _ => matches!(diagram, Diagram::Lanes(_)),
    }
}

/// In a figure with grips, the notes other than the key say what a drag has changed, so they are larger if there is room.
fn wrap_note(ui: &Ui, note: &DiagramItem, width: f32, invites_drag: bool) -> Arc<Galley> {
    let is_large = invites_drag && note.style != ItemStyle::Faint && width >= MIN_WIDTH_FOR_LARGE_NOTES;
    let size = if is_large { TextSize::Subtitle } else { TextSize::Body };
    let weight = if note.style == ItemStyle::Violation { FontWeight::Semibold } else { FontWeight::Regular };
    let text = actions::text_format::bind_units(&note.text);
    ui.painter().layout(text, theme::text_font(size, weight), Color32::PLACEHOLDER, width)
}

fn height_of(notes: &[Note]) -> f32 {
    notes.iter().map(|(text, _)| text.size().y + NOTE_GAP).sum()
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
