//! Paints a diagram that has been laid out.

use std::f32::consts::FRAC_PI_2;
use std::sync::Arc;

use actions::{Action, Selection};
use eframe::egui::epaint::TextShape;
use eframe::egui::{Color32, Galley, Pos2, Rect, Shape, Stroke, StrokeKind, Ui, Vec2, vec2};
use run::Playback;
use run::pictures::diagram::{Anchor, Arrow, Cone, MessageDiagram, Period, PeriodKind, Tint};
use run::pictures::scene::Mark;
use sim::EventId;
use sim::trace::timeline_data::{MessageOutcome, RoleCategory};

use super::badges::BADGE_GAP;
use super::geometry::{BREAK_SIGN_SIZE, Flow, point_on};
use super::labels::{Label, Style, VALUE_PADDING};
use super::layout::{Emphasis, Layout, is_arrow_among};
use crate::geometry::nearest_point;
use crate::theme::{self, FontWeight, Palette, blend_colours};
use crate::widgets::marks::{self, BADGE_SIZE};

const ARROW_WIDTH: f32 = 1.4;
const MARKED_ARROW_WIDTH: f32 = 2.6;
/// How much of its colour, out of 256, an arrow keeps if the marks are about something else.
const FADED_WEIGHT: u16 = 150;
const DOT_RADIUS: f32 = 3.5;

/// Lays out a text in no particular colour.
pub(super) fn galley(ui: &Ui, text: &str, style: Style, wrap_width: f32) -> Arc<Galley> {
    scaled_galley(ui, text, style, wrap_width, 1.0)
}

/// Lays out a text that is enlarged by `scale`, as is the width at which it wraps.
pub(super) fn scaled_galley(ui: &Ui, text: &str, style: Style, wrap_width: f32, scale: f32) -> Arc<Galley> {
    let (size, weight) = match style {
        Style::Label => (13.5, FontWeight::Medium),
        Style::Aside => (13.0, FontWeight::Regular),
        Style::Value => (13.0, FontWeight::Medium),
        Style::ShortValue => (15.0, FontWeight::Semibold),
        Style::Mark => (14.0, FontWeight::Semibold),
    };
    // What is said in passing grows less, so that it stays in the background.
    let scale = if style == Style::Aside { scale.sqrt() } else { scale };
    let font = theme::text_font_sized((2.0 * size * scale).round() / 2.0, weight);
    let lay_out = |text: &str, width: f32| {
        ui.painter().layout(text.to_owned(), font.clone(), Color32::PLACEHOLDER, width)
    };
    let galley = lay_out(text, wrap_width * scale);
    if galley.rows.len() <= text.lines().count() {
        return galley;
    }

    // A word is never broken, even if it is wider than the label should be.
    let words = text.split_inclusive(|letter: char| !letter.is_alphabetic());
    let widths = words.map(|word| lay_out(word.trim_end(), f32::INFINITY).size().x + 1.0);
    lay_out(text, widths.fold(wrap_width * scale, f32::max))
}

fn head_length(stroke: Stroke) -> f32 {
    7.0 + stroke.width * 1.4
}

/// One frame of a diagram.
pub(super) struct Picture<'a> {
    pub ui: &'a Ui,
    pub playback: &'a Playback,
    pub diagram: &'a MessageDiagram,
    pub layout: &'a Layout,
    pub marks: &'a [Mark],
    /// Where the layout's origin is on the screen.
    pub offset: Vec2,
}

impl Picture<'_> {
    fn palette(&self) -> &'static Palette {
        theme::palette(self.ui)
    }

    fn colour(&self, tint: Tint) -> Color32 {
        let palette = self.palette();
        self.layout.colours.get(palette, tint).unwrap_or(palette.soft)
    }

    /// The colour of the bar of a leader or a candidate. It is muted, because the messages matter more.
    pub fn role_colour(&self, rank: RoleCategory) -> Color32 {
        let palette = self.palette();
        let colour = if rank == RoleCategory::Leader { palette.leader } else { palette.candidate };
        self.wash(colour, if self.layout.has_marks { 110 } else { 160 })
    }

    /// An opaque wash of a colour, so that overlapping shapes leave no seams.
    fn wash(&self, colour: Color32, weight_of_256: u16) -> Color32 {
        blend_colours(self.palette().canvas, colour, weight_of_256)
    }

    fn pos(&self, along: f32, across: f32) -> Pos2 {
        self.layout.geometry.flow.pos(along, across) + self.offset
    }

    fn is_lit(&self, mark: usize) -> bool {
        marks::lit(self.ui.ctx()) == Some(self.marks[mark].index)
    }

    /// How much of its path a message has covered.
    pub fn progress(&self, arrow: &Arrow) -> f32 {
        if arrow.ended_by.is_some() || arrow.was_held || arrow.is_waiting {
            return 1.0;
        }
        let view = self.playback.view();
        let Some(flight) = view.in_flight.iter().find(|flight| flight.id == arrow.message) else {
            return 0.9;
        };
        let share = view.moment.at.since(flight.sent).seconds()
            / flight.arrives.since(flight.sent).seconds().max(1e-9);
        0.15 + 0.75 * share.min(1.0) as f32
    }

    pub fn cone(&self, cone: &Cone) {
        let geometry = &self.layout.geometry;
        let half = (geometry.lane_gap * 0.3).min(34.0);
        let length = geometry.flow.along(geometry.size);
        let sides = [
            (&cone.future, self.palette().candidate, length, -7.0),
            (&cone.past, self.palette().accent, 0.0, 7.0),
        ];
        for (columns, colour, edge, overhang) in sides {
            let fill = self.wash(colour, if self.palette().dark { 30 } else { 24 });
            let reach = |lane: usize| columns[lane].map(|column| geometry.columns[column] + overhang);
            let quad = |(near, from): (f32, f32), (far, to): (f32, f32)| {
                let corners =
                    vec![self.pos(edge, from), self.pos(near, from), self.pos(far, to), self.pos(edge, to)];
                self.ui.painter().add(Shape::convex_polygon(corners, fill, Stroke::new(1.0, fill)));
            };

            for (lane, across) in geometry.lanes.iter().enumerate() {
                let Some(along) = reach(lane) else { continue };
                quad((along, across - half), (along, across + half));
                if let Some((next, next_across)) =
                    geometry.lanes.get(lane + 1).and_then(|next| Some((reach(lane + 1)?, next)))
                {
                    quad((along, across + half), (next, next_across - half));
                }
            }
        }
    }

    pub fn lanes_and_periods(&self) {
        let painter = self.ui.painter();
        let palette = self.palette();
        let geometry = &self.layout.geometry;

        let congestion = palette.candidate.gamma_multiply(if self.layout.has_marks { 0.07 } else { 0.12 });
        for (period, area) in self.diagram.periods.iter().zip(&geometry.periods) {
            if matches!(period.kind, PeriodKind::Congestion { .. }) {
                painter.rect_filled(area.translate(self.offset), 9.0, congestion);
            }
        }
        for lane in &geometry.lanes {
            let line = [self.pos(0.0, *lane), self.pos(geometry.flow.along(geometry.size), *lane)];
            painter.line_segment(line, Stroke::new(1.2, self.wash(palette.link, 190)));
        }

        let (operation_weight, fault_weight) = if self.layout.has_marks { (60, 110) } else { (95, 170) };
        for (period, area) in self.diagram.periods.iter().zip(&geometry.periods) {
            let area = area.translate(self.offset);
            let colour = self.colour(period.tint);
            let (radius, fill, edge) = match period.kind {
                PeriodKind::Operation => (4.0, self.wash(colour, operation_weight), Color32::TRANSPARENT),
                PeriodKind::Bar => (4.0, self.wash(colour, 36), self.wash(colour, 170)),
                PeriodKind::Down | PeriodKind::Paused => (5.0, self.wash(palette.down, 36), palette.down),
                PeriodKind::Partition => (9.0, self.wash(palette.down, 50), Color32::TRANSPARENT),
                PeriodKind::PartialPartition { .. } => {
                    // Other actors' messages get through, so its outline has gaps.
                    let corners = [
                        area.left_top(),
                        area.right_top(),
                        area.right_bottom(),
                        area.left_bottom(),
                        area.left_top(),
                    ];
                    painter.rect_filled(area, 0.0, self.wash(palette.down, 30));
                    painter.add(Shape::dashed_line(&corners, Stroke::new(1.0, palette.down), 5.0, 4.0));
                    continue;
                }
                PeriodKind::Congestion { .. } => continue,
                PeriodKind::Fault => (1.5, self.wash(palette.candidate, fault_weight), Color32::TRANSPARENT),
                // It would only underline a bar that has a label.
                PeriodKind::Role(_) if self.has_bar_along(period) => continue,
                PeriodKind::Role(rank) => (3.0, self.role_colour(rank), Color32::TRANSPARENT),
            };
            painter.rect(area, radius, fill, Stroke::new(1.0, edge), StrokeKind::Inside);
        }
    }

    /// Whether a bar on the same lane lasts exactly as long as `period`.
    fn has_bar_along(&self, period: &Period) -> bool {
        let mut bars = self.diagram.periods.iter().filter(|other| other.kind == PeriodKind::Bar);
        bars.any(|bar| (bar.lane, bar.start, bar.end) == (period.lane, period.start, period.end))
    }

    /// Shows each long wait as a break in every lane, or where time runs downwards, as a stripe that holds its label.
    pub fn breaks(&self) {
        let painter = self.ui.painter();
        let palette = self.palette();
        let geometry = &self.layout.geometry;

        for (_, area) in &geometry.breaks {
            if geometry.flow == Flow::Downwards {
                painter.rect_filled(area.translate(self.offset), 5.0, palette.soft.gamma_multiply(0.06));
                continue;
            }
            for lane in geometry.lanes_with_break_sign(self.diagram, *area) {
                let slash = |shift: f32| {
                    let centre = self.pos(area.center().x + shift, lane);
                    let half = vec2(2.5, -BREAK_SIGN_SIZE / 2.0);
                    [centre - half, centre + half]
                };
                painter.line_segment(slash(0.0), Stroke::new(5.0, palette.canvas));
                for shift in [-3.0, 3.0] {
                    painter.line_segment(slash(shift), Stroke::new(1.3, palette.faint));
                }
            }
        }
    }

    pub fn outlines(&self) {
        let geometry = &self.layout.geometry;
        for (mark, outline) in &self.layout.outlines {
            let colour = marks::colour(self.ui, self.marks[*mark].index);
            let stroke = Stroke::new(if self.is_lit(*mark) { 2.8 } else { 1.8 }, colour);
            let outline = outline.translate(self.offset);
            self.ui.painter().rect(outline, 9.0, colour.gamma_multiply(0.04), stroke, StrokeKind::Middle);
        }

        // A command that concerns no lane in particular is a line across all of them.
        for (mark, anchors) in self.marks.iter().zip(&self.layout.anchors) {
            for anchor in anchors {
                if let Anchor::Point(point) = *anchor
                    && self.diagram.points[point].lane.is_none()
                {
                    let along = geometry.columns[self.diagram.points[point].column];
                    let line = geometry.span(14.0).map(|across| self.pos(along, across));
                    let stroke = Stroke::new(1.2, marks::colour(self.ui, mark.index));
                    self.ui.painter().add(Shape::dashed_line(&line, stroke, 4.0, 4.0));
                }
            }
        }
    }

    pub fn arrows(&self, selection: &Selection, hovered: Option<usize>) {
        let palette = self.palette();
        let lit = (0..self.marks.len()).find(|mark| self.is_lit(*mark));
        for &(emphasis, index) in &self.layout.arrows {
            let arrow = &self.diagram.arrows[index];
            let path = &self.layout.geometry.arrows[index];
            if !self.ui.is_rect_visible(Rect::from_points(path).translate(self.offset).expand(8.0)) {
                continue;
            }

            let is_picked = lit.is_some_and(|mark| is_arrow_among(&self.layout.anchors[mark], index))
                || *selection == Selection::Message(arrow.message);
            let is_bold = is_picked || hovered == Some(index) || emphasis == Emphasis::Marked;
            let is_faded = emphasis == Emphasis::Faded && !is_bold;

            let colour = match arrow.tint {
                _ if is_picked => palette.accent,
                Tint::Plain if emphasis == Emphasis::Marked => palette.text,
                tint => self.colour(tint),
            };
            let colour = if is_faded { self.wash(colour, FADED_WEIGHT) } else { colour };
            let width = if is_bold { MARKED_ARROW_WIDTH } else { ARROW_WIDTH };
            let stroke = Stroke::new(width * self.layout.geometry.text_scale, colour);
            let cross =
                if is_faded { Stroke::new(1.8, palette.soft) } else { Stroke::new(2.2, palette.text) };
            self.arrow(arrow, path, stroke, cross);
        }
    }

    fn arrow(&self, arrow: &Arrow, path: &[Pos2], stroke: Stroke, cross: Stroke) {
        let painter = self.ui.painter();
        let flow = self.layout.geometry.flow;

        let (end, direction) = point_on(path, self.progress(arrow));
        let is_before_end = |corner: &&Pos2| flow.along(end - **corner) > 0.0;
        let corners = path[1..path.len() - 1].iter().filter(is_before_end);
        let mut line: Vec<Pos2> =
            path[..1].iter().chain(corners).map(|corner| *corner + self.offset).collect();
        let end = end + self.offset;

        let shortfall = match arrow.fate {
            MessageOutcome::InFlight => {
                let ahead = [end, path[path.len() - 1] + self.offset];
                let faint = Stroke::new(1.0, stroke.color.gamma_multiply(0.5));
                painter.add(Shape::dashed_line(&ahead, faint, 3.0, 5.0));
                0.0
            }
            MessageOutcome::Delivered => DOT_RADIUS + head_length(stroke),
            _ => 5.0,
        };
        line.push(end - direction * shortfall);
        if arrow.is_dashed {
            painter.add(Shape::dashed_line(&line, stroke, 6.0, 4.5));
        } else {
            painter.line(line, stroke);
        }
        self.arrow_end(arrow.fate, end, direction, stroke, cross);
    }

    /// Paints an open circle, an arrowhead or a cross.
    pub fn arrow_end(&self, fate: MessageOutcome, end: Pos2, direction: Vec2, stroke: Stroke, cross: Stroke) {
        let painter = self.ui.painter();
        match fate {
            MessageOutcome::InFlight => {
                painter.circle(end, 5.0, self.palette().canvas, Stroke::new(2.2, stroke.color));
            }
            MessageOutcome::Delivered => {
                let tip = end - direction * DOT_RADIUS;
                let base = tip - direction * head_length(stroke);
                let wing = direction.rot90() * (2.6 + stroke.width * 0.8);
                painter.add(Shape::convex_polygon(
                    vec![tip, base + wing, base - wing],
                    stroke.color,
                    Stroke::NONE,
                ));
            }
            _ => {
                for arm in [vec2(5.0, 5.0), vec2(5.0, -5.0)] {
                    painter.line_segment([end - arm, end + arm], cross);
                }
            }
        }
    }

    pub fn points(&self, ringed: [Option<EventId>; 2]) {
        let painter = self.ui.painter();
        let palette = self.palette();
        let mut previous = None;
        for (point, position) in self.diagram.points.iter().zip(&self.layout.geometry.points) {
            let position = *position + self.offset;
            if point.lane.is_none() || !self.ui.clip_rect().expand(8.0).contains(position) {
                continue;
            }
            if ringed.contains(&Some(point.event)) {
                painter.circle_filled(position, 11.0, palette.accent.gamma_multiply(0.35));
            }

            // Two events may share a dot.
            if previous.replace(position) == Some(position) && !point.is_violation {
                continue;
            }
            let (radius, colour) =
                if point.is_violation { (5.5, palette.broken) } else { (DOT_RADIUS, palette.soft) };
            painter.circle(position, radius, colour, Stroke::new(1.0, palette.canvas));
        }
    }

    /// Paints the labels that are wholly in view.
    pub fn labels(&self, actions: &mut Vec<Action>) {
        let visible = self.ui.clip_rect().expand(0.5);
        let is_visible = |label: &&Label| visible.contains_rect(label.rect.translate(self.offset));
        for label in self.layout.labels.iter().filter(is_visible) {
            if let Some((item, mark)) = label.leader.zip(label.badge) {
                let line = [item + self.offset, label.badge_rect().center() + self.offset];
                self.ui
                    .painter()
                    .line_segment(line, Stroke::new(1.4, marks::colour(self.ui, self.marks[mark].index)));
            } else if let Some(item) = label.leader {
                let line = [item + self.offset, nearest_point(label.rect, item) + self.offset];
                self.ui.painter().add(Shape::dashed_line(
                    &line,
                    Stroke::new(1.0, self.palette().faint),
                    2.0,
                    2.0,
                ));
            }
        }

        for (index, label) in self.layout.labels.iter().enumerate().filter(|(_, label)| is_visible(label)) {
            self.label(index, label, actions);
        }
    }

    fn label(&self, index: usize, label: &Label, actions: &mut Vec<Action>) {
        let painter = self.ui.painter();
        let palette = self.palette();
        let rect = label.rect.translate(self.offset);

        let value_mark = label.owner.and_then(|owner| self.layout.mark_at(owner));
        let value_colour = match value_mark {
            None if self.layout.has_marks => blend_colours(palette.soft, palette.text, 128),
            _ => palette.text,
        };
        let mut colour = match label.style {
            Style::Value => value_colour,
            _ if label.is_violation => palette.broken,
            Style::ShortValue => value_colour,
            _ if label.is_marked && label.tint == Tint::Plain => palette.text,
            _ => self.colour(label.tint),
        };

        let mut left = rect.left();
        if label.style == Style::Value {
            let edge = match value_mark {
                _ if label.is_violation => Stroke::new(1.6, palette.broken),
                Some(mark) => Stroke::new(1.6, marks::colour(self.ui, self.marks[mark].index)),
                None => Stroke::new(1.0, palette.link),
            };
            painter.rect(rect, 5.0, palette.panel, edge, StrokeKind::Inside);
            left += VALUE_PADDING.x;
        } else if label.is_crossed {
            painter.rect_filled(rect.expand2(vec2(1.5, 0.0)), 4.0, palette.canvas.gamma_multiply(0.96));
        }

        if let Some(position) = label.badge {
            let mark = &self.marks[position];
            if self.ui.rect_contains_pointer(rect) {
                marks::light(self.ui.ctx(), mark.index);
            }
            let centre = label.badge_rect().center() + self.offset;
            if marks::badge(self.ui, centre, mark, index).clicked() {
                actions.extend(mark.moment.map(Action::Seek));
            }
            if label.tint == Tint::Plain || self.is_lit(position) {
                colour = marks::colour(self.ui, mark.index);
            }
            if !label.is_badge_last {
                left += BADGE_SIZE + BADGE_GAP;
            }
        }

        let scale = self.layout.geometry.text_scale;
        let text = scaled_galley(self.ui, &label.text, label.style, label.wrap_width, scale);
        if label.is_turned {
            painter.add(TextShape::new(rect.left_bottom(), text, colour).with_angle(-FRAC_PI_2));
        } else {
            painter.galley(Pos2::new(left, rect.center().y - text.size().y / 2.0), text, colour);
        }
    }

    /// The playhead's position along the lanes, if anything after it is drawn.
    pub fn playhead(&self) -> Option<f32> {
        let shown = self.playback.shown_event_count();
        let reached = self.diagram.points.partition_point(|point| point.event < shown);
        self.diagram.points.get(reached)?;
        let last = reached.checked_sub(1).map(|last| self.diagram.points[last].column);
        Some(last.map_or(2.0, |column| self.layout.geometry.columns[column] + 5.0))
    }

    /// Fades what comes after the playhead.
    pub fn veil(&self, playhead: f32) {
        let geometry = &self.layout.geometry;
        let flow = geometry.flow;
        let breadth = flow.across(geometry.size);
        let later = flow.rect([playhead, flow.along(geometry.size)], [0.0, breadth]).translate(self.offset);
        self.ui.painter().rect_filled(later, 0.0, self.palette().canvas.gamma_multiply(0.55));
        let line = [self.pos(playhead, 0.0), self.pos(playhead, breadth)];
        self.ui.painter().line_segment(line, Stroke::new(1.5, self.palette().accent));
    }
}
