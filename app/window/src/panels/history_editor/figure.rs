//! Paints the lanes, the operations, and the chosen model's proof on top of them.

use std::cmp::Ordering;

use actions::icon::Icon;
use drawing::icons;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets;
use eframe::egui::epaint::CubicBezierShape;
use eframe::egui::{Align2, Color32, Pos2, Rect, Shape, Stroke, StrokeKind, Ui, Vec2, vec2};
use lessons::history_editor::{END_OF_TIME, History, NOTHING, Operation, Proof};
use state::history_editor::editor::HistoryEditor;

use super::arrows::{self, Arrow, Reason};
use super::geometry::Geometry;

const BADGE_RADIUS: f32 = 10.0;
const ARROWHEAD_LENGTH: f32 = 8.0;
/// The palette's series colours, without the one that resembles the green of a verdict.
const VALUE_SERIES: [usize; 5] = [0, 1, 2, 3, 5];
/// A shorter box has room only for its label.
const MIN_HEIGHT_FOR_GRIPS: f32 = 50.0;

/// A write and the reads that return its value share a colour.
fn value_colour(ui: &Ui, history: &History, index: usize) -> Color32 {
    let palette = theme::palette(ui);
    history.source(index).map_or(palette.soft, |write| {
        let earlier_writes = history.operations()[..write].iter().filter(|other| other.is_write()).count();
        palette.series_colour(VALUE_SERIES[earlier_writes % VALUE_SERIES.len()])
    })
}

pub(super) struct Figure<'a> {
    ui: &'a Ui,
    geometry: Geometry,
    editor: &'a HistoryEditor,
}

impl<'a> Figure<'a> {
    pub fn new(ui: &'a Ui, geometry: Geometry, editor: &'a HistoryEditor) -> Self {
        Self { ui, geometry, editor }
    }

    /// Paints everything. `active` is the operation under the pointer.
    pub fn paint(&self, active: Option<usize>) {
        let history = self.editor.history();
        self.paint_lanes();
        self.paint_guides(active);

        // Arrows pass behind the operations that are in their way. On a phone that is confusing, so numbers and colours must do.
        let numbered = arrows::numbered_operations(self.editor);
        let arrows = arrows::arrows(self.editor);
        let skips_lane =
            |arrow: &Arrow| self.operation(arrow.from).client.abs_diff(self.operation(arrow.to).client) > 1;
        if !self.geometry.is_vertical || numbered.is_empty() || !arrows.iter().any(skips_lane) {
            arrows.into_iter().for_each(|arrow| self.paint_arrow(arrow));
        }

        for index in 0..history.operations().len() {
            self.paint_operation(index, active == Some(index));
        }
        for (position, index) in numbered.iter().enumerate() {
            self.paint_number(*index, position + 1);
        }
    }

    fn operation(&self, index: usize) -> &Operation {
        &self.editor.history().operations()[index]
    }

    /// The operation's linearization point, if the proof has one.
    fn point(&self, index: usize) -> Option<f32> {
        let Proof::Points(points) = self.editor.proof() else { return None };
        points.iter().find(|(other, _)| *other == index).map(|(_, time)| *time)
    }

    /// The point at this time on one of the two long edges of an operation's box. `side` is -1 or 1.
    fn on_edge(&self, index: usize, time: f32, side: f32) -> Pos2 {
        let geometry = &self.geometry;
        geometry.at(time, self.operation(index).client) + geometry.across() * side * geometry.thickness / 2.0
    }

    fn paint_lanes(&self) {
        let Self { ui, geometry, .. } = self;
        let palette = theme::palette(ui);
        let end = END_OF_TIME as f32;
        for lane in 0..self.editor.history().clients() {
            let line = [geometry.at(0.0, lane), geometry.at(end, lane)];
            ui.painter().line_segment(line, Stroke::new(spacing::LINE_WIDTH, palette.hairline));
        }

        let stroke = Stroke::new(spacing::HAIRLINE_WIDTH, palette.link);
        let tip = geometry.on_axis(end) + geometry.along() * ARROWHEAD_LENGTH;
        ui.painter().line_segment([geometry.on_axis(0.0), geometry.on_axis(end)], stroke);
        self.paint_arrowhead(tip, geometry.along(), palette.link);

        let font = theme::text_font(TextSize::Small, FontWeight::Regular);
        ui.painter().text(geometry.axis_label(), Align2::RIGHT_TOP, "time", font, palette.faint);
    }

    /// Projects the linearization points onto the time axis, and shades the interval of the active operation.
    fn paint_guides(&self, active: Option<usize>) {
        let Self { ui, geometry, .. } = self;
        let palette = theme::palette(ui);
        if let Some(operation) = active.map(|index| self.operation(index)) {
            let first = geometry.at(operation.start as f32, 0) - geometry.across() * geometry.pitch / 2.0;
            let band = Rect::from_two_pos(first, geometry.on_axis(operation.end as f32));
            ui.painter().rect_filled(band, 0.0, palette.accent.gamma_multiply(0.08));
        }

        let Proof::Points(points) = self.editor.proof() else { return };
        for (index, time) in points {
            let line = [self.on_edge(*index, *time, -1.0), geometry.on_axis(*time)];
            let stroke = Stroke::new(spacing::HAIRLINE_WIDTH, palette.holds.gamma_multiply(0.45));
            ui.painter().line_segment(line, stroke);
            ui.painter().circle_filled(line[1], 3.5, palette.holds);
        }
    }

    /// The times at which an arrow leaves and arrives. They differ by kind, so that two arrows between the same boxes stay apart.
    fn arrow_times(&self, Arrow { from, to, reason }: Arrow) -> [f32; 2] {
        let middle = |index: usize| (self.operation(index).start + self.operation(index).end) as f32 / 2.0;
        match reason {
            Reason::ReadsFrom => [from, to].map(|index| self.point(index).unwrap_or(middle(index))),
            Reason::ModelOrder => {
                [self.operation(from).end as f32 - 0.35, self.operation(to).start as f32 + 0.35]
            }
            Reason::MissedWrite => [middle(from) + 0.5, middle(to) + 0.3],
        }
    }

    /// The control points of a curve between the facing edges of two operations. Within one lane, it is an arc.
    fn curve(&self, arrow: Arrow) -> [Pos2; 4] {
        let Arrow { from, to, reason } = arrow;
        let geometry = &self.geometry;
        let times = self.arrow_times(arrow);
        let lanes = [from, to].map(|index| self.operation(index).client);
        let arc_side = if reason == Reason::ModelOrder { -1.0 } else { 1.0 };
        let sides = match lanes[0].cmp(&lanes[1]) {
            Ordering::Less => [1.0, -1.0],
            Ordering::Equal => [arc_side; 2],
            Ordering::Greater => [-1.0, 1.0],
        };
        let start = self.on_edge(from, times[0], sides[0]);

        // An arrow back to a missed write keeps clear of the others by returning along the write's lane, if that is empty.
        let (_, idle_until) = self.editor.history().room_around(to);
        let write_end = self.operation(to).end as f32;
        if reason == Reason::MissedWrite && (write_end + 1.0..idle_until as f32).contains(&times[0]) {
            let corner = geometry.at(times[0], lanes[1]);
            return [start, corner, corner, geometry.at(write_end, lanes[1])];
        }

        let outwards = sides.map(|side| geometry.across() * side);
        let is_at_badge = sides[1] < 0.0 && self.point(to).is_some();
        let tip =
            self.on_edge(to, times[1], sides[1]) + outwards[1] * if is_at_badge { BADGE_RADIUS } else { 1.0 };

        // The curve stays in the gap between two lanes, and meets the box at a slant if it has come a long way.
        let gap = geometry.pitch - geometry.thickness;
        let lean = geometry.along() * ((times[0] - times[1]) * geometry.unit * 0.15);
        let reach = gap * if lanes[0] == lanes[1] { 0.45 } else { 0.55 };
        [start, start + outwards[0] * reach - lean, tip + outwards[1] * reach + lean, tip]
    }

    fn paint_arrow(&self, arrow: Arrow) {
        let colour = match arrow.reason {
            Reason::ReadsFrom => value_colour(self.ui, self.editor.history(), arrow.from),
            Reason::ModelOrder => theme::palette(self.ui).soft,
            Reason::MissedWrite => theme::palette(self.ui).broken,
        };
        let stroke = Stroke::new(spacing::LINE_WIDTH, colour);

        // The line stops inside the arrowhead.
        let [start, first, second, tip] = self.curve(arrow);
        let direction = (tip - second).normalized();
        let points = [start, first, second, tip - direction * ARROWHEAD_LENGTH * 0.8];
        let path = CubicBezierShape::from_points_stroke(points, false, Color32::TRANSPARENT, stroke)
            .flatten(Some(0.1));

        self.ui.painter().extend(match arrow.reason {
            Reason::ReadsFrom => vec![Shape::line(path, stroke)],
            Reason::ModelOrder => Shape::dashed_line(&path, stroke, 6.0, 4.0),
            Reason::MissedWrite => Shape::dotted_line(&path, colour, 5.0, 1.3),
        });
        self.paint_arrowhead(tip, direction, colour);
    }

    fn paint_arrowhead(&self, tip: Pos2, direction: Vec2, colour: Color32) {
        let base = tip - direction * ARROWHEAD_LENGTH;
        let side = direction.rot90() * ARROWHEAD_LENGTH / 2.0;
        self.ui.painter().add(Shape::convex_polygon(
            vec![tip, base - side, base + side],
            colour,
            Stroke::NONE,
        ));
    }

    fn paint_operation(&self, index: usize, is_active: bool) {
        let Self { ui, geometry, editor, .. } = self;
        let palette = theme::palette(ui);
        let operation = self.operation(index);
        let rect = geometry.bar(operation);
        let is_in_proof = arrows::is_in_proof(editor, index);
        let colour = if is_in_proof { value_colour(ui, editor.history(), index) } else { palette.faint };

        // A write is filled, and a read is hollow.
        let tint = if operation.is_write() && is_in_proof { 44 } else { 0 } + if is_active { 16 } else { 0 };
        let outline = match editor.proof() {
            _ if !is_in_proof => Stroke::new(spacing::HAIRLINE_WIDTH, palette.hairline),
            Proof::Refutation { .. } => Stroke::new(2.0, palette.broken),
            _ => Stroke::new(spacing::LINE_WIDTH, colour),
        };
        let fill = theme::blend_colours(palette.panel, colour, tint);
        ui.painter().rect(rect, spacing::CONTROL_CORNER_RADIUS, fill, outline, StrokeKind::Inside);

        if editor.setup.freedom.times && rect.height() >= MIN_HEIGHT_FOR_GRIPS {
            let reach = geometry.along() * (rect.size().dot(geometry.along()) / 2.0 - 5.0);
            let stroke = Stroke::new(2.0, if is_active { palette.accent } else { palette.link });
            for grip in [rect.center() - reach, rect.center() + reach] {
                ui.painter()
                    .line_segment([grip - geometry.across() * 8.0, grip + geometry.across() * 8.0], stroke);
            }
        }
        self.paint_label(operation, rect, colour);
    }

    /// Paints “read x” above the value, which has a chevron if it can be changed.
    fn paint_label(&self, operation: &Operation, rect: Rect, colour: Color32) {
        let ui = self.ui;
        let palette = theme::palette(ui);
        let room = rect.width() - if self.geometry.is_vertical { 4.0 } else { 16.0 };
        let spread = 8.5;

        let font = theme::text_font(TextSize::Secondary, FontWeight::Medium);
        let call = format!("{} {}", operation.verb(), operation.key);
        let call = widgets::layout_single_line(ui, &call, font, palette.soft, room);
        ui.painter().galley(rect.center() - vec2(0.0, spread) - call.size() / 2.0, call, palette.soft);

        let font = theme::text_font(TextSize::Subtitle, FontWeight::Semibold);
        let value = widgets::layout_single_line(ui, operation.value().unwrap_or(NOTHING), font, colour, room);
        let chevron = spacing::SMALL_ICON_SIZE;
        let has_chevron =
            !operation.is_write() && self.editor.setup.freedom.results && value.size().x + chevron <= room;
        let centre = rect.center() + vec2(if has_chevron { -chevron / 2.0 } else { 0.0 }, spread);
        if has_chevron {
            let beside = centre + vec2((value.size().x + chevron) / 2.0 + 2.0, 1.0);
            icons::paint_icon(ui.painter(), Icon::ChevronDown, beside, chevron, palette.accent);
        }
        ui.painter().galley(centre - value.size() / 2.0, value, colour);
    }

    /// A linearization point is a disc at its time. A place in an order without times is a square at the box's corner.
    fn paint_number(&self, index: usize, number: usize) {
        let palette = theme::palette(self.ui);
        let (centre, corner_radius) = match self.point(index) {
            Some(time) => (self.on_edge(index, time, -1.0), BADGE_RADIUS),
            None => (self.geometry.bar(self.operation(index)).min + Vec2::splat(2.0), 4.0),
        };
        let rect = Rect::from_center_size(centre, Vec2::splat(2.0 * BADGE_RADIUS));
        self.ui.painter().rect_filled(rect, corner_radius, palette.holds);

        let font = theme::text_font(TextSize::Small, FontWeight::Semibold);
        self.ui.painter().text(centre, Align2::CENTER_CENTER, number, font, palette.canvas);
    }
}
