//! Paints one frame of the timeline, from the back layer to the front.

use actions::Selection;
use actions::causal_filter::CausalFilter;
use actions::number_format::format_with_unit;
use actions::within::Within;
use eframe::egui::{self, Align2, Rect, Shape, pos2, vec2};
use sim::lab::roster::ActorKind;

use super::arrows::{ArrowDetailLevel, ArrowFilter};
use super::hit_testing::TimelineHitAreas;
use super::message_rate::MessageRateChart;
use super::paint::TimelinePainter;
use super::{COMMAND_MARKER_ROW_Y, TimelineAreas, TimelineInputs, TimelineOverlays, latest_time_to_draw};
use crate::canvas::labels::LabelStyle;
use crate::canvas::overlap::PaintedElementKind;
use crate::theme::{FontWeight, TextSize, spacing};

pub(super) fn paint_timeline(
    painter: &mut TimelinePainter<'_>,
    inputs: &TimelineInputs<'_>,
    (rect, areas): (Rect, TimelineAreas),
    TimelineOverlays { causal_chain, actor_kind_per_lane, milestones }: TimelineOverlays<'_>,
    previous_detail: ArrowDetailLevel,
) -> TimelineHitAreas {
    let (lanes, story) = (areas.lanes_area, inputs.timeline);
    let palette = painter.sight.palette;
    let bottom = (lanes.top() + painter.sight.rows.height).min(lanes.bottom());
    let nodes_end = (painter.sight.top + painter.sight.rows.node_lanes_bottom()).within(lanes.top(), bottom);
    let label = LabelStyle::proportional(TextSize::Small, FontWeight::Regular);
    let foot = pos2(areas.lane_names_right_x + 4.0, areas.scrubber_track.center().y);
    if !inputs.bare && !crate::raster::is_export(painter.painter.ctx()) {
        painter.paint_text_unless_overlapping(
            PaintedElementKind::SectionTitle,
            (foot, Align2::RIGHT_CENTER),
            label,
            "run",
            palette.soft,
        );
    }
    let drawn = match inputs.plain {
        true => ArrowFilter::default(),
        false => ArrowFilter::new(&painter.sight, story, lanes, inputs.selection.actors(), previous_detail),
    };
    let has_load = drawn.detail == ArrowDetailLevel::HighlightedOnly
        && !matches!(inputs.lens, Some(CausalFilter::Knowledge { .. }));
    let load = Rect::from_x_y_ranges(
        lanes.x_range(),
        rect.top() + COMMAND_MARKER_ROW_Y - 8.0..=rect.top() + COMMAND_MARKER_ROW_Y + 9.0,
    );
    let peak = if has_load { paint_message_rate_row(painter, inputs, load) } else { 0.0 };
    // The most important labels claim their space first.
    let broken_at = inputs.broken_at.filter(|at| *at <= latest_time_to_draw(inputs));
    let marker = inputs.going_to.unwrap_or(inputs.moment.at);
    let broken =
        painter.reserve_header_marker_space(rect.top() + 22.0, (!inputs.bare).then_some(marker), broken_at);
    // Lines go under all text.
    if let (Some(at), Some(sign)) = (broken_at, broken) {
        painter.paint_violation_marker(at, sign, bottom);
    }
    painter.paint_time_marker_lines(inputs.notches, rect.top() + COMMAND_MARKER_ROW_Y, bottom);
    // On a narrow timeline, the playhead at the very start takes the title's place.
    let title = LabelStyle::proportional(TextSize::Body, FontWeight::Semibold);
    let place = (rect.min + vec2(17.0, 15.0), Align2::LEFT_CENTER);
    painter.paint_text_unless_overlapping(
        PaintedElementKind::SectionTitle,
        place,
        title,
        "Timeline",
        palette.text,
    );
    let flags = painter.paint_command_markers(&story.marks, rect.top() + COMMAND_MARKER_ROW_Y, nodes_end);
    painter.paint_time_ticks(rect.top() + 16.0, bottom);
    if peak > 0.0 {
        paint_message_rate_labels(painter, load, areas.lane_names_right_x, peak);
    }

    paint_lane_heading_column(painter, inputs, (rect, areas), actor_kind_per_lane);
    let (mut operation_rects, mut diamonds) = (Vec::new(), Vec::new());
    // Leave space for crowns above the bands and flags above the first lane.
    let inside = Rect::from_min_max(lanes.min - vec2(4.0, 10.0), pos2(lanes.right() + 8.0, lanes.bottom()));
    painter.with_clip(inside, |painter| {
        // Arrows go under the bands so that thick bands stay intact. The selected arrow and its causes go on top.
        let lines = painter.sight.arrows_mesh(story, &drawn, lanes);
        painter.shapes.push(lines);
        for lane in &story.lanes {
            painter.paint_lane(lane, latest_time_to_draw(inputs));
        }
        painter.flush_shapes_and_icons();
        painter.dim_causally_filtered_lanes(story);
        if !causal_chain.is_empty() {
            painter.shapes.push(painter.sight.causal_chain_mesh(story, causal_chain));
        }
        let selected = if let Selection::Operation(id) = inputs.selection { Some(*id) } else { None };
        operation_rects = painter.paint_operations(story, inputs.proof, selected);
        if !inputs.plain {
            diamonds = milestones.paint(painter);
        }
    });
    painter.paint_time_marker_captions(inputs.notches, bottom);
    if !inputs.bare {
        painter.paint_playhead(marker, rect.top() + 22.0, bottom + 4.0);
    }
    TimelineHitAreas {
        operation_rects,
        milestone_rects: diamonds,
        ..TimelineHitAreas::of_flags(drawn, &story.marks, flags)
    }
}

/// Paints the headings to the left of the lanes, and an arrow above or below them if there are more lanes to scroll to. `actor_kinds`
/// holds the kind of each lane's actor, or is empty to show only their names.
fn paint_lane_heading_column(
    painter: &mut TimelinePainter<'_>,
    inputs: &TimelineInputs<'_>,
    (rect, areas): (Rect, TimelineAreas),
    actor_kinds: &[ActorKind],
) {
    let lanes = areas.lanes_area;
    painter.with_clip(Rect::from_x_y_ranges(rect.x_range(), lanes.y_range()), |painter| {
        if actor_kinds.is_empty() {
            painter.paint_lane_names(inputs.timeline, areas.lane_names_right_x, inputs.plain, |actor| {
                inputs.selection.contains_actor(actor)
            });
        } else {
            painter.paint_lane_headings(
                inputs.timeline,
                actor_kinds,
                areas.lane_names_right_x,
                inputs.selection.actors(),
            );
        }
    });
    let above = lanes.top() - painter.sight.top;
    let below = painter.sight.rows.height - above - lanes.height();
    for (hidden, y, way) in [(above, lanes.top() - 6.0, -4.0), (below, lanes.bottom() + 7.0, 4.0)] {
        if hidden > 1.0 {
            let tip = pos2(if way < 0.0 { rect.left() + 23.0 } else { areas.lane_names_right_x - 6.0 }, y);
            let arrow = vec![tip - vec2(4.0, way), tip, tip - vec2(-4.0, way)];
            painter
                .shapes
                .push(Shape::line(arrow, egui::Stroke::new(spacing::LINE_WIDTH, painter.sight.palette.link)));
        }
    }
}

/// Paints an area chart of the message rate in `row`, above the lanes and behind the labels of executed commands. Returns the
/// peak rate in messages per second.
fn paint_message_rate_row(painter: &mut TimelinePainter<'_>, inputs: &TimelineInputs<'_>, row: Rect) -> f64 {
    let crowd =
        MessageRateChart::from_timeline_data(&painter.sight, inputs.timeline, painter.sight.axis.across);
    if crowd.most > 0.0 {
        let now = painter.sight.axis.time_to_x(inputs.moment.at);
        painter.shapes.push(crowd.to_area_chart_shape(
            row,
            now,
            painter.sight.palette.follower.gamma_multiply(0.4),
        ));
    }
    crowd.most
}

/// Labels the message rate chart in `row`. The heading "load" ends near `right_x`. `peak_rate`, in messages per second, is shown
/// only if the labels of executed commands leave space for it.
fn paint_message_rate_labels(painter: &mut TimelinePainter<'_>, row: Rect, right_x: f32, peak_rate: f64) {
    let (style, colour) =
        (LabelStyle::proportional(TextSize::Small, FontWeight::Regular), painter.sight.palette.soft);
    let heading = (pos2(right_x + 5.0, row.center().y), Align2::RIGHT_CENTER);
    painter.paint_text_unless_overlapping(PaintedElementKind::SectionTitle, heading, style, "load", colour);
    let hint = if row.width() > 700.0 { "; zoom in to see each message" } else { "" };
    let text = format!("up to {}{hint}", format_with_unit(peak_rate.round(), "messages per second"));
    let size = painter.labels.cached_galley(painter.painter, style, &text).size();
    let places = (0..8_u8).map(|step| row.right_center() - vec2(60.0 * f32::from(step), 0.0));
    let mut places = places.map(|at| Align2::RIGHT_CENTER.anchor_size(at, size));
    if let Some(rect) = places.find(|rect| rect.left() >= row.left() && painter.is_clear_of_labels(*rect)) {
        painter.shapes.push(Shape::rect_filled(
            rect.expand2(vec2(3.0, 0.0)),
            3.0,
            painter.sight.palette.canvas,
        ));
        painter.paint_text_unless_overlapping(
            PaintedElementKind::EventLabel,
            (rect.center(), Align2::CENTER_CENTER),
            style,
            &text,
            colour,
        );
    }
}
