//! The strip after the last event in move mode, in which dashed ghosts show what the move that is pointed at would do.

use eframe::egui::{Align2, Color32, Pos2, Rect, Shape, Stroke, Vec2, vec2};
use run::pictures::diagram::{Forecast, MessageDiagram};
use sim::kit::pluralize;
use sim::trace::timeline_data::{MessageOutcome, RoleCategory};

use super::geometry::{Flow, Geometry};
use super::labels::{ARROW_COST, Measure, Style, square};
use super::paint::{Picture, galley};
use super::placer::{Candidate, Placer, around, beside_path};
use crate::theme::{self, Palette, blend_colours};

/// How far into the strip the move's event is, and the ends of the messages that it sends.
const EVENT_SHARE: f32 = 0.24;
const END_SHARE: f32 = 0.68;
/// The distance between the ends of two ghosts that go to one actor.
const END_SPACING: f32 = 13.0;
const TEXT_MARGIN: Vec2 = vec2(10.0, 4.0);

/// A forecast that has been laid out.
#[derive(Clone, Debug, Default)]
pub(super) struct Ghosts {
    event: Option<Pos2>,
    is_violation: bool,
    role: Option<(RoleCategory, Rect)>,
    /// Each with the fate that its end shows.
    pub lines: Vec<([Pos2; 2], MessageOutcome)>,
    pub texts: Vec<(Rect, String)>,
}

impl Ghosts {
    pub fn new(
        forecast: &Forecast,
        diagram: &MessageDiagram,
        geometry: &Geometry,
        strip: Rect,
        measure: Measure<'_>,
    ) -> Self {
        let flow = geometry.flow;
        let along = |share: f32| flow.along(strip.min.to_vec2()) + flow.along(strip.size()) * share;
        let event = forecast.lane.map(|lane| flow.pos(along(EVENT_SHARE), geometry.lanes[lane]));
        let role = forecast.role.zip(forecast.lane).map(|(rank, lane)| {
            let across = geometry.lanes[lane];
            (rank, flow.rect([along(EVENT_SHARE), along(1.0)], [across - 3.0, across + 3.0]))
        });
        let mut ghosts = Self { event, role, is_violation: forecast.is_violation, ..Self::default() };

        // A message that is delivered or lost goes on from its open circle, and so does a duplicate.
        let waiting = forecast.arrow.and_then(|(arrow, _)| geometry.arrows[arrow].last().copied());
        if let Some((start, (_, fate))) = waiting.zip(forecast.arrow) {
            let ahead = flow.pos(along(EVENT_SHARE), flow.across(start.to_vec2()));
            match fate {
                MessageOutcome::InFlight => {}
                MessageOutcome::Delivered => ghosts.lines.extend(event.map(|event| ([start, event], fate))),
                _ => ghosts.lines.push(([start, ahead], fate)),
            }
        }

        let mut paths = Vec::new();
        for (index, ghost) in forecast.sent.iter().enumerate() {
            let sender = flow.pos(along(EVENT_SHARE), geometry.lanes[ghost.from]);
            let start = waiting.filter(|_| event.is_none()).unwrap_or(sender);
            let earlier = forecast.sent[..index].iter().filter(|other| other.to == ghost.to).count();
            let shortfall = (geometry.lane_gap * 0.3).min(30.0) + END_SPACING * earlier as f32;
            let side = if ghost.from > ghost.to { 1.0 } else { -1.0 };
            paths.push([start, flow.pos(along(END_SHARE), geometry.lanes[ghost.to] + side * shortfall)]);
        }
        ghosts.lines.extend(paths.iter().map(|path| (*path, MessageOutcome::InFlight)));

        ghosts.place_texts(forecast, diagram, geometry, strip, &paths, measure);
        ghosts
    }

    /// Places as many texts as fit, the most important first. `paths` has one for each message that would be sent.
    fn place_texts(
        &mut self,
        forecast: &Forecast,
        diagram: &MessageDiagram,
        geometry: &Geometry,
        strip: Rect,
        paths: &[[Pos2; 2]],
        measure: Measure<'_>,
    ) {
        let flow = geometry.flow;
        let mut placer = Placer::new(strip.shrink(3.0));
        for across in &geometry.lanes {
            let lane = [flow.pos(0.0, *across), flow.pos(flow.along(geometry.size), *across)];
            placer.avoid_path(&lane, flow.pick(ARROW_COST, ARROW_COST / 4.0));
        }
        for (line, _) in &self.lines {
            placer.avoid_path(line, ARROW_COST);
            placer.reserve(square(line[1], 5.0));
        }

        let mut place = |text: String, spots: &dyn Fn(Vec2) -> Vec<Candidate>| {
            let candidates = spots(measure(&text, Style::Label, f32::INFINITY));
            self.texts.extend(placer.place(&candidates, 3.0 * ARROW_COST).map(|(rect, _)| (rect, text)));
        };
        let inside = strip.shrink2(TEXT_MARGIN);
        let corners = |size: Vec2| {
            let corners = [Align2::RIGHT_TOP, Align2::RIGHT_BOTTOM, Align2::LEFT_BOTTOM, Align2::LEFT_TOP];
            let spots = corners.map(|corner| corner.align_size_within_rect(size, inside));
            Vec::from_iter(spots.into_iter().zip([0.0, 3.0, 4.0, 5.0]))
        };

        place(forecast.title.to_owned(), &corners);
        if let Some((note, event)) = forecast.note.clone().zip(self.event) {
            place(note, &|size| around(square(event, 6.0), size, flow.pos(0.0, -1.0).to_vec2(), 2));
        }
        for (ghost, path) in forecast.sent.iter().zip(paths) {
            let text = format!("for {}", diagram.lanes[ghost.to].actor);
            // Anywhere but straight after its circle, it would seem to be a neighbour's.
            let centre = |size: Vec2| path[1] + flow.pos(10.0 + flow.along(size) / 2.0, 0.0).to_vec2();
            place(text, &|size| vec![(Rect::from_center_size(centre(size), size), 0.0)]);
        }

        // Messages with the same label share it.
        for (index, ghost) in forecast.sent.iter().enumerate() {
            if forecast.sent[..index].iter().all(|other| other.label != ghost.label) {
                let alike =
                    || forecast.sent.iter().zip(paths).filter(|(other, _)| other.label == ghost.label);
                place(ghost.label.clone(), &|size| {
                    alike().flat_map(|(_, path)| beside_path(path, size, 0.5)).collect()
                });
            }
        }
        if forecast.hidden > 0 {
            place(format!("{} not drawn", pluralize(forecast.hidden as u64, "message")), &corners);
        }
    }
}

fn tint(palette: &Palette) -> Color32 {
    blend_colours(palette.canvas, palette.accent, 20)
}

impl Picture<'_> {
    /// Tints the strip, or says what it is for while no move is pointed at.
    pub fn strip(&self, has_ghosts: bool) {
        let Some(strip) = self.layout.geometry.strip.map(|strip| strip.translate(self.offset)) else {
            return;
        };
        let palette = theme::palette(self.ui);
        let painter = self.ui.painter();
        if has_ghosts {
            painter.rect_filled(strip, 8.0, tint(palette));
        } else if self.layout.geometry.flow == Flow::Rightwards {
            painter.rect_filled(strip, 8.0, palette.soft.gamma_multiply(0.03));
            let text = galley(self.ui, "Your next move", Style::Aside, f32::INFINITY);
            let place = Align2::RIGHT_TOP.align_size_within_rect(text.size(), strip.shrink2(TEXT_MARGIN));
            painter.galley(place.min, text, palette.faint);
        }
    }

    pub fn ghosts(&self, ghosts: &Ghosts) {
        let palette = theme::palette(self.ui);
        let painter = self.ui.painter();
        let stroke = Stroke::new(1.6, palette.accent);

        if let Some((rank, bar)) = ghosts.role {
            painter.rect_filled(bar.translate(self.offset), 3.0, self.role_colour(rank));
        }
        for (line, fate) in &ghosts.lines {
            let [start, end] = line.map(|point| point + self.offset);
            let direction = (end - start).normalized();
            painter.add(Shape::dashed_line(
                &[start + direction * 6.0, end - direction * 6.0],
                stroke,
                5.0,
                4.0,
            ));
            self.arrow_end(*fate, end, direction, stroke, stroke);
        }
        if let Some(event) = ghosts.event {
            let colour = if ghosts.is_violation { palette.broken } else { palette.accent };
            painter.circle(event + self.offset, 5.0, colour, Stroke::new(1.0, palette.canvas));
        }

        for (rect, text) in &ghosts.texts {
            let text = galley(self.ui, text, Style::Label, f32::INFINITY);
            painter.rect_filled(rect.translate(self.offset).shrink2(vec2(0.0, 2.0)), 3.0, tint(palette));
            painter.galley(rect.min + self.offset, text, palette.accent);
        }
    }
}
