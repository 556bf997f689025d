//! The timeline with its lanes closed: one axis for the run so far, with its faults, its requests, its leaders and the steps of its story.

use actions::within::Within;
use actions::{Action, Selection};
use eframe::egui::{Align2, Rect, Role, Sense, Shape, Ui, WidgetInfo, pos2, vec2};
use sim::Time;
use sim::environment::groups::Groups;
use sim::trace::timeline_data::{RoleCategory, TimelineActorState};

use super::arrows::ArrowFilter;
use super::axis::{AxisSpacing, TimeAxis, VisibleRange};
use super::clients::{self, ClientRows, client_rows_height, heading_width};
use super::hit_testing::{HoverTarget, TimelineHitAreas, add_accessible_names};
use super::lane_layout::LaneLayout;
use super::paint::TimelinePainter;
use super::viewport::TimelineViewport;
use super::{DragMode, Timeline, TimelineInputs, axis_end_time, latest_time_to_draw};
use crate::canvas::labels::LabelStyle;
use crate::canvas::overlap::{PaintedElement, PaintedElementKind};
use crate::theme::{self, FontWeight, TextSize};
use crate::widgets::marks::BADGE_SIZE;

/// The distances, in points, from the top of the bar to the centre of the flags, to the track's edges and to the tick labels.
const FLAGS_Y: f32 = 14.0;
const TRACK_Y: [f32; 2] = [27.0, 59.0];
const TICKS_Y: f32 = 69.0;
/// Leaders that overlap in time are stacked in this many rows of the track. If there are more groups, each gets a row, which is
/// too thin for labels.
const LEADER_ROWS: usize = 2;
/// Only a node's latest periods are searched for leadership, so that the cost of a frame does not grow with the run.
const MAX_PERIODS_PER_NODE: usize = 200;

/// A round length for an axis that must reach `needed`. It grows in jumps, so the axis stays still while a run plays.
fn axis_length(needed: Time, whole: Time) -> Time {
    const SECONDS: [u64; 13] = [1, 2, 3, 5, 8, 12, 20, 30, 60, 120, 300, 600, 1_800];
    let mut lengths = SECONDS.into_iter().map(|seconds| Time::millis(seconds * 1_000));
    lengths.find(|length| *length > needed).map_or(whole, |length| length.min(whole))
}

/// Merges the markers of a story's steps that are too close to tell apart into one, labelled such as `2–5`.
fn merge_close_steps(markers: &[(Time, String)], x: impl Fn(Time) -> f32) -> Vec<(Time, String)> {
    const MIN_STEP_DISTANCE: f32 = 14.0;
    let is_close = |one: &(Time, String), next: &(Time, String)| {
        [one, next].iter().all(|(_, label)| label.parse::<u8>().is_ok() || label.len() == 1)
            && (x(next.0) - x(one.0)).abs() < MIN_STEP_DISTANCE
    };
    let merge = |group: &[(Time, String)]| match group {
        [(at, first), .., (_, last)] => (*at, format!("{first}–{last}")),
        _ => group[0].clone(),
    };
    markers.chunk_by(is_close).map(merge).collect()
}

impl Timeline {
    /// The bars of what clients saw as they were last painted, for tests.
    pub fn request_strip(&self) -> &crate::requests::RequestStrip {
        &self.client_strips.requests
    }

    /// Shows only what clients saw, as a phone does above its playback controls.
    pub fn show_as_strip(
        &mut self,
        ui: &mut Ui,
        inputs: TimelineInputs<'_>,
        clients: ClientRows<'_>,
    ) -> Vec<Action> {
        let (rect, response) = ui.allocate_exact_size(ui.available_size(), Sense::click());
        let playhead = inputs.going_to.unwrap_or(inputs.moment.at);
        let end = axis_length(latest_time_to_draw(&inputs).max(playhead), axis_end_time(&inputs));
        let rows = rect.with_min_x(rect.left() + heading_width(0.0, clients.requests.clients));

        let hovered = self.client_strips.show(ui, (rect.left(), rows), end, &clients);
        ui.painter().vline(
            clients::x_of(rows, end, playhead),
            rows.y_range(),
            (2.0, theme::palette(ui).accent),
        );
        response.widget_info(|| WidgetInfo::labeled(Role::Group, true, "Requests"));
        Vec::from_iter(
            hovered.filter(|_| response.clicked()).map(|id| Action::Select(Selection::Operation(id))),
        )
    }

    /// Shows the closed timeline. Clicking a request selects it, and clicking or dragging elsewhere seeks.
    pub fn show_as_bar(
        &mut self,
        ui: &mut Ui,
        inputs: TimelineInputs<'_>,
        groups: &Groups,
        clients: Option<ClientRows<'_>>,
    ) -> Vec<Action> {
        let mut actions = Vec::new();
        let (rect, response) = ui.allocate_exact_size(ui.available_size(), Sense::click_and_drag());
        let client_count = clients.map_or(0, |rows| rows.requests.clients);
        let rows_height = client_rows_height(client_count);
        let margin = 16.0 + if clients.is_some() { heading_width(rect.width(), client_count) } else { 0.0 };
        let track = Rect::from_min_max(
            rect.min + vec2(margin, TRACK_Y[0] + rows_height),
            pos2(rect.right() - 24.0, rect.top() + TRACK_Y[1] + rows_height),
        );
        let ticks_y = rect.top() + TICKS_Y + rows_height;
        let (known, playhead) = (latest_time_to_draw(&inputs), inputs.going_to.unwrap_or(inputs.moment.at));
        // Dragging to the end of the axis would otherwise lengthen it again and again.
        if !response.dragged() {
            self.bar_length = axis_length(known.max(playhead), axis_end_time(&inputs));
        }
        let window = VisibleRange { from: 0.0, span: self.bar_length.seconds().max(1e-3) };
        let arrows = &inputs.timeline.arrows;
        let axis = TimeAxis { across: track.x_range(), window, spacing: AxisSpacing::ByTime, arrows };
        self.visible_time_range = Some(axis.visible_time_range());

        let area = Rect::from_x_y_ranges(track.x_range(), track.top() - rows_height..=track.top());
        let hovered = clients
            .and_then(|rows| self.client_strips.show(ui, (rect.left() + 16.0, area), self.bar_length, &rows));
        let marks = clients.map_or(&[][..], |rows| rows.marks);
        let badges = clients::place_marks(track, self.bar_length, track.bottom() - BADGE_SIZE / 2.0, marks);

        self.label_cache.begin_frame(ui.ctx());
        let (palette, painter, rows) = (theme::palette(ui), ui.painter_at(rect), LaneLayout::default());
        let TimelineInputs { in_flight: flights, future, lens, .. } = inputs;
        let (top, shown) = (track.top(), inputs.moment.at);
        let viewport =
            TimelineViewport { axis, rows: &rows, top, shown, palette, in_flight: flights, future, lens };
        let mut brush = TimelinePainter::new(&painter, &mut self.label_cache, viewport, track);
        brush.lab_display_names = self.lab_display_names;
        brush.shapes.push(Shape::rect_filled(track, 4, palette.panel));
        brush.shapes.push(Shape::rect_filled(track.with_max_x(axis.time_to_x(known)), 4, palette.raised));
        let (handle_top, broken_at) =
            (rect.top() + FLAGS_Y - 2.0, inputs.broken_at.filter(|at| *at <= known));
        let icon = brush.reserve_header_marker_space(handle_top, Some(playhead), broken_at);
        let leaders = paint_leaders(&mut brush, &inputs, groups);
        if let Some((at, icon)) = broken_at.zip(icon) {
            brush.paint_violation_marker(at, icon, track.bottom());
        }
        let steps = merge_close_steps(inputs.notches, |at| axis.time_to_x(at));
        brush.paint_time_marker_lines(&steps, track.top(), track.bottom());
        let flags = brush.paint_command_markers(&inputs.timeline.marks, rect.top() + FLAGS_Y, track.bottom());
        match self.picture_period.take() {
            Some((from, to)) => {
                let x = |seconds: f64| {
                    track.left() + track.width() * ((seconds / window.span) as f32).within(0.0, 1.0)
                };
                paint_picture_bracket(&mut brush, x(from), x(to), ticks_y);
            }
            None => brush.paint_time_ticks(ticks_y, track.bottom()),
        }
        // The playhead's line must not run through a step's number, but may cross anything else.
        let (line, index) = (axis.time_to_x(playhead), brush.things.len());
        let line = Rect::from_x_y_ranges(line - 1.0..=line + 1.0, track.y_range());
        brush.things.push(PaintedElement::from_rect(PaintedElementKind::TimeMarker, line));
        brush.paint_time_marker_captions(&steps, track.bottom() + 1.0);
        brush.things.remove(index);
        for (band, name) in leaders {
            let style = LabelStyle::proportional(TextSize::Label, FontWeight::Medium);
            let size = brush.labels.cached_galley(&painter, style, &name).size();
            let inside = band.shrink2(vec2(8.0, 0.0));
            let places = [Align2::LEFT_CENTER, Align2::CENTER_CENTER, Align2::RIGHT_CENTER]
                .map(|at| at.align_size_within_rect(size, inside));
            let lines = steps.iter().map(|it| it.0).chain(flags.iter().map(|it| it.1.at));
            let is_crossed = |place: &Rect| {
                lines.clone().any(|at| place.x_range().contains(axis.time_to_x(at)))
                    || badges.iter().any(|centre| place.expand(BADGE_SIZE / 2.0).contains(*centre))
            };
            if let Some(place) =
                places.into_iter().find(|place| brush.is_clear_of_labels(*place) && !is_crossed(place))
            {
                let place = (place.center(), Align2::CENTER_CENTER);
                brush.paint_text_unless_overlapping(
                    PaintedElementKind::EventLabel,
                    place,
                    style,
                    &name,
                    palette.text,
                );
            }
        }
        brush.paint_playhead(playhead, handle_top, track.bottom());
        brush.flush_shapes_and_icons();
        self.painted_elements = std::mem::take(&mut brush.things);
        drop(brush);

        let clicked = clients::show_marks(ui, &badges, marks);
        actions.extend(clicked.and_then(|mark| mark.moment).map(Action::Seek));
        self.drag_mode = DragMode::Seeking;
        self.handle_pointer(ui, &inputs, &response, &axis, hovered.map(HoverTarget::Operation), &mut actions);
        self.handle_keys(ui, &inputs, &response, &axis, &mut actions);
        let hits = TimelineHitAreas::of_flags(ArrowFilter::default(), &inputs.timeline.marks, flags);
        add_accessible_names(ui, &inputs, self.lab_display_names, &hits, &mut actions);
        actions
    }
}

/// Marks the part of the track that the picture shows with a labelled bracket at height `y`.
fn paint_picture_bracket(brush: &mut TimelinePainter<'_>, left: f32, right: f32, y: f32) {
    const LABEL: &str = "shown above";
    let (palette, style) = (brush.palette(), LabelStyle::proportional(TextSize::Small, FontWeight::Regular));
    let corners = vec![pos2(left, y - 7.0), pos2(left, y), pos2(right, y), pos2(right, y - 7.0)];
    brush.shapes.push(Shape::line(corners, (1.0, palette.link)));
    let size = brush.labels.cached_galley(brush.painter, style, LABEL).size() + vec2(12.0, 0.0);
    let x = if right - left > size.x + 16.0 {
        left.midpoint(right)
    } else if left - size.x > brush.room.left() {
        left - size.x / 2.0 - 1.0
    } else {
        right + size.x / 2.0 + 1.0
    };
    brush.shapes.push(Shape::rect_filled(Rect::from_center_size(pos2(x, y), size), 0, palette.canvas));
    let place = (pos2(x, y), Align2::CENTER_CENTER);
    brush.paint_text_unless_overlapping(PaintedElementKind::SectionTitle, place, style, LABEL, palette.faint);
}

/// Paints a band for each period in which a node leads. Returns those that are wide enough for a label, each with its text.
fn paint_leaders(
    brush: &mut TimelinePainter<'_>,
    inputs: &TimelineInputs<'_>,
    groups: &Groups,
) -> Vec<(Rect, String)> {
    // One node cannot know who else leads.
    let end = if inputs.lens.is_some() { Time::ZERO } else { latest_time_to_draw(inputs) };
    let (track, axis) = (brush.room, brush.sight.axis);
    let (mut bands, mut labels): (Vec<Rect>, _) = (Vec::new(), Vec::new());
    let row_count = groups.replicated().count().max(LEADER_ROWS);
    for lane in inputs.timeline.lanes.iter().filter(|lane| lane.actor.is_node()) {
        let own_row = groups.replicated().position(|group| group.members.contains(&lane.actor));
        let mut until = end;
        for period in lane.bands.iter().rev().filter(|it| it.from < end).take(MAX_PERIODS_PER_NODE) {
            let across =
                axis.time_to_x(period.from)..=axis.time_to_x(std::mem::replace(&mut until, period.from));
            let TimelineActorState::Role(role) = period.state else { continue };
            if role.rank != RoleCategory::Leader {
                continue;
            }
            let height = track.height() / row_count as f32;
            let mut places = (0..row_count)
                .filter(|row| row_count == LEADER_ROWS || own_row == Some(*row))
                .map(|row| track.top() + row as f32 * height)
                .map(|top| Rect::from_x_y_ranges(across.clone(), top + 0.5..=top + height - 0.5));
            let is_free = |place: &Rect| bands.iter().all(|band| !band.shrink(0.5).intersects(*place));
            let Some(band) = places.find(|place| row_count > LEADER_ROWS || is_free(place)) else {
                continue;
            };
            let colour = brush.faded_if_future(brush.palette().leader, period.from).gamma_multiply(0.35);
            brush.shapes.push(Shape::rect_filled(band, 3, colour));
            bands.push(band);
            let title = brush.lab_display_names.title(sim::names::NameKind::Role, role.label);
            let full = format!("{title} {}", lane.actor);
            let fits =
                |text: &String| row_count == LEADER_ROWS && band.width() > 7.5 * text.len() as f32 + 16.0;
            labels.extend([full, lane.actor.to_string()].into_iter().find(fits).map(|text| (band, text)));
        }
    }
    labels
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn close_steps_share_a_marker() {
        let markers = [(0, "1"), (50, "2"), (55, "3"), (60, "4"), (61, "diverges")]
            .map(|(at, label)| (Time(at), label.to_owned()));
        let merged = merge_close_steps(&markers, |at| at.0 as f32);
        assert!(merged.iter().map(|(_, label)| label).eq(["1", "2–4", "diverges"]), "{merged:?}");
    }

    #[test]
    fn the_axis_grows_in_jumps_and_ends_with_the_run() {
        let length = |millis| axis_length(Time::millis(millis), Time::millis(45_000)).seconds();
        assert_eq!([0, 3_100, 4_900, 5_000, 31_000, 45_000].map(length), [1.0, 5.0, 5.0, 8.0, 45.0, 45.0]);
    }
}
