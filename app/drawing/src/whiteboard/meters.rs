//! Draws [`MeterBar`]s: horizontal bars that fill up to a limit.

use eframe::egui::{Align2, Rect, Stroke, pos2, vec2};
use sim::whiteboard::MeterBar;

use super::DiagramSizeHint;
use super::diagram_painter::{self, DiagramPainter};

fn min_row_height(pen: &mut DiagramPainter<'_, '_>, meters: &[MeterBar], width: f32) -> f32 {
    let heading = pen.heading_column_width(&mut meters.iter().map(|meter| &meter.heading), width);
    meters.iter().map(|meter| pen.heading_height(&meter.heading, heading)).fold(20.0, f32::max)
}

pub(super) fn size_hint(
    pen: &mut DiagramPainter<'_, '_>,
    meters: &[MeterBar],
    width: f32,
) -> DiagramSizeHint {
    DiagramSizeHint {
        min_size: vec2(290.0, meters.len() as f32 * min_row_height(pen, meters, width)),
        preferred_width: 400.0,
    }
}

pub(super) fn draw_meters<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, meters: &'a [MeterBar]) {
    let heading = pen.heading_column_width(&mut meters.iter().map(|meter| &meter.heading), rect.width());
    let value = pen.heading_column_width(&mut meters.iter().map(|meter| &meter.value_label), rect.width());
    let total = |meter: &MeterBar| meter.segments.iter().map(|(amount, _)| amount).sum::<f64>();
    let greatest =
        meters.iter().map(|meter| total(meter).max(meter.capacity.unwrap_or(0.0))).fold(1e-9, f64::max);
    let (left, length) = (rect.left() + heading, rect.width() - heading - value);
    let x = |amount: f64| left + length * (amount / greatest) as f32;
    let height = (rect.height() / meters.len().max(1) as f32)
        .min(44.0)
        .max(min_row_height(pen, meters, rect.width()))
        .floor();
    for (index, meter) in meters.iter().enumerate() {
        let row =
            Rect::from_min_size(rect.min + vec2(0.0, index as f32 * height), vec2(rect.width(), height));
        let bar = row.shrink2(vec2(0.0, (height - 24.0).max(3.0) / 2.0));
        let between =
            |from: f64, to: f64| Rect::from_x_y_ranges(x(from)..=x(to).max(x(from) + 2.0), bar.y_range());
        pen.draw_row_heading(row.with_max_x(left), &meter.heading);
        let mut filled = 0.0;
        for (amount, item) in meter.segments.iter().filter(|(amount, _)| *amount > 0.0) {
            let place = between(filled, filled + amount);
            if pen.item_width(diagram_painter::label_font(), item) + 4.0 <= place.width() {
                pen.draw_labelled_box(place, item);
            } else {
                pen.draw_box(place, item.style);
                pen.interactive_item_rects.push((place, item));
            }
            filled += amount;
        }
        if let Some(limit) = meter.capacity {
            let track = between(0.0, limit).expand(1.0);
            pen.painter.stroke_rect(track, 3, Stroke::new(1.0, pen.painter.palette.link));
            pen.meter_tracks.push(track);
        }
        let after = pos2(x(filled.max(meter.capacity.unwrap_or(0.0))) + 7.0, row.center().y);
        let (text, ink) = (
            diagram_painter::first_two_label_lines(&meter.value_label).0,
            pen.text_colour(meter.value_label.style),
        );
        pen.draw_text(
            after,
            Align2::LEFT_CENTER,
            diagram_painter::label_font(),
            text,
            ink,
            rect.right() - after.x + 1.0,
        );
        pen.interactive_item_rects.push((row.with_min_x(after.x), &meter.value_label));
    }
}
