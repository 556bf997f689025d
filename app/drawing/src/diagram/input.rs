//! What the pointer and the keyboard do in a diagram.

use actions::{Action, Selection};
use eframe::egui::{CursorIcon, EventFilter, Key, Modifiers, Response};
use run::pictures::diagram::{Arrow, Point};
use sim::EventId;
use sim::trace::timeline_data::MessageOutcome;

use super::geometry::{distance_to_path, point_on};
use super::labels::roughly;
use super::paint::Picture;
use crate::theme;
use sim::kit::capitalized;

/// An item under the pointer, as an index into one of the diagram's lists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Hit {
    Point(usize),
    Arrow(usize),
    Period(usize),
}

impl Picture<'_> {
    pub fn hit(&self, response: &Response) -> Option<Hit> {
        let pointer = response.hover_pos().or(response.interact_pointer_pos())? - self.offset;
        let reach = if theme::is_touch_mode(self.ui) { 20.0 } else { 9.0 };
        let geometry = &self.layout.geometry;
        let nearest = |items: &mut dyn Iterator<Item = (Hit, f32)>| {
            let within = items.filter(|(_, distance)| *distance <= reach);
            within.min_by(|one, other| one.1.total_cmp(&other.1)).map(|(hit, _)| hit)
        };

        let arrows = || self.diagram.arrows.iter().zip(&geometry.arrows).enumerate();
        let tips =
            arrows().filter(|(_, (arrow, _))| arrow.ended_by.is_none()).map(|(index, (arrow, path))| {
                (Hit::Arrow(index), point_on(path, self.progress(arrow)).0.distance(pointer))
            });
        let points = self.diagram.points.iter().zip(&geometry.points).enumerate();
        let points = points
            .filter(|(_, (point, _))| point.lane.is_some())
            .map(|(index, (_, position))| (Hit::Point(index), position.distance(pointer)));
        let mut paths =
            arrows().map(|(index, (_, path))| (Hit::Arrow(index), distance_to_path(path, pointer)));

        nearest(&mut tips.chain(points)).or_else(|| nearest(&mut paths)).or_else(|| {
            geometry.periods.iter().rposition(|area| area.expand(3.0).contains(pointer)).map(Hit::Period)
        })
    }

    /// Shows a tooltip, and handles a click. `shaded` is the event whose past and future are shaded.
    pub fn point_and_click(
        &self,
        response: &Response,
        hit: Option<Hit>,
        shaded: &mut Option<EventId>,
        actions: &mut Vec<Action>,
    ) {
        if let Some(hit) = hit {
            if !matches!(hit, Hit::Period(_)) {
                self.ui.ctx().set_cursor_icon(CursorIcon::PointingHand);
            }
            response.clone().on_hover_ui_at_pointer(|ui| {
                ui.set_max_width(320.0);
                ui.label(self.describe(hit));
            });
        }

        // Enter also counts as a click, but has its own meaning here.
        if !response.clicked() || response.interact_pointer_pos().is_none() {
            return;
        }
        match hit {
            Some(Hit::Point(point)) => {
                *shaded = Some(self.diagram.points[point].event).filter(|event| Some(*event) != *shaded);
            }
            Some(Hit::Arrow(arrow)) => {
                actions.push(Action::Select(Selection::Message(self.diagram.arrows[arrow].message)));
            }
            Some(Hit::Period(_)) | None => {
                *shaded = None;
                actions.push(Action::Select(Selection::None));
            }
        }
    }

    /// The arrow keys go through the events and the actors, and Enter through the messages in flight.
    pub fn handle_keys(
        &self,
        response: &Response,
        selection: &Selection,
        shaded: &mut Option<EventId>,
        actions: &mut Vec<Action>,
    ) {
        if !response.has_focus() {
            return;
        }

        let filter = EventFilter { horizontal_arrows: true, vertical_arrows: true, ..EventFilter::default() };
        self.ui.memory_mut(|memory| memory.set_focus_lock_filter(response.id, filter));
        let pressed = |key| self.ui.input_mut(|input| input.consume_key(Modifiers::NONE, key));
        let sideways = [Key::ArrowLeft, Key::ArrowRight];
        let upright = [Key::ArrowUp, Key::ArrowDown];
        let (along, across) = self.layout.geometry.flow.pick((sideways, upright), (upright, sideways));

        let events = self.diagram.points.iter().filter(|point| point.lane.is_some()).map(|point| point.event);
        let actors = self.diagram.lanes.iter().map(|lane| Selection::Actor(lane.actor));
        for (direction, is_forwards) in [false, true].into_iter().enumerate() {
            if pressed(along[direction]) {
                *shaded = neighbour(events.clone().collect(), shaded.as_ref(), is_forwards);
            }
            if pressed(across[direction]) {
                actions.extend(
                    neighbour(actors.clone().collect(), Some(selection), is_forwards).map(Action::Select),
                );
            }
        }

        if pressed(Key::Enter) {
            let in_flight = self.diagram.arrows.iter().filter(|arrow| arrow.ended_by.is_none());
            let messages = in_flight.map(|arrow| Selection::Message(arrow.message)).collect();
            actions.extend(neighbour(messages, Some(selection), true).map(Action::Select));
        }
    }

    fn describe(&self, hit: Hit) -> String {
        match hit {
            Hit::Point(point) => self.describe_point(&self.diagram.points[point]),
            Hit::Arrow(arrow) => self.describe_arrow(&self.diagram.arrows[arrow]),
            Hit::Period(period) => {
                let period = &self.diagram.periods[period];
                format!("{}: {}", self.diagram.lanes[period.lane].actor, period.label)
            }
        }
    }

    pub fn describe_point(&self, point: &Point) -> String {
        let facts = self.playback.trace().facts.iter_for_event(point.event);
        let mut lines =
            vec![format!("{}: {}", point.at, run::debug::describe_event(self.playback, point.event))];
        lines.extend(facts.take(4).map(|fact| fact.sentence.to_string()));
        lines.extend(point.values.iter().cloned());
        lines.join("\n")
    }

    fn describe_arrow(&self, arrow: &Arrow) -> String {
        let from = self.diagram.lanes[arrow.from].actor;
        let to = self.diagram.lanes[arrow.to].actor;
        let fate = if arrow.is_waiting { "waiting for a move" } else { arrow.fate.description() };
        let mut text = format!("“{}” from {from} to {to}\n{}", arrow.label, capitalized(fate));
        if let Some(record) = self.playback.timeline().arrow(arrow.message)
            && arrow.fate == MessageOutcome::Delivered
        {
            text += &format!(" after {}", roughly(record.ended.since(record.sent)));
        }
        if !arrow.folded.is_empty() {
            text += &format!("\nSent {} times", arrow.folded.len() + 1);
        }
        text
    }
}

/// The item after or before `current`, going round at the ends.
fn neighbour<T: PartialEq>(mut items: Vec<T>, current: Option<&T>, is_forwards: bool) -> Option<T> {
    if !is_forwards {
        items.reverse();
    }
    let next =
        items.iter().position(|item| Some(item) == current).map_or(0, |index| (index + 1) % items.len());
    items.into_iter().nth(next)
}
