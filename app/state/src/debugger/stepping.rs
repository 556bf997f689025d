//! Stepping through the lines of an event, and on to the same node's other events.

mod motion;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, VecDeque};

use actions::{Answer, LineMotion};
use run::debug::{Frame, LineStep, Position, Query, SourceLine, Stepper};
use sim::lab::code::Language;
use sim::trace::EventKind;
use sim::{ActorId, EventId};

use super::questions::EVENTS_PER_FRAME;
use crate::{MAKE_PREDICTION_FIRST_MESSAGE, State};

/// Further key presses are dropped, so that stepping stops soon after a held key is released.
const MAX_QUEUED_MOTIONS: usize = 8;
/// The number of events by which a step past the end of the trace extends the run in one frame.
const NEW_EVENTS_PER_FRAME: u64 = 200;

#[derive(Default)]
pub struct Stepping {
    /// The debugger's position when `handler` was last updated.
    position: Option<Position>,
    /// It is `None` if the event at `position` runs no Python.
    handler: Option<Handler>,
    motions: VecDeque<LineMotion>,
    departure: Option<Departure>,
}

/// The Python code that ran in one event, stopped at one of its steps.
pub struct Handler {
    pub stepper: Stepper,
    pub event: EventId,
    /// The step that is about to run. At the end of the event it is the last step.
    pub step: u32,
    pub has_finished: bool,
    /// The call stack, outermost first.
    pub frames: Vec<Frame>,
    pub selected_frame: usize,
    /// The latest step of each line that has run, up to and including `step`.
    latest_steps: BTreeMap<SourceLine, u32>,
}

/// A move out of the current event, which may take several frames.
struct Departure {
    from: Position,
    /// The node whose events are entered, or `None` for any.
    node: Option<ActorId>,
    is_forwards: bool,
    /// The number of events that playback shows. If it changes otherwise, the user has gone elsewhere.
    shown_events: EventId,
    search: Search,
}

enum Search {
    /// For the other side of an `await`. If there is none, the move ends at the step `otherwise`, or else in another event.
    Await { query: Box<dyn Query<Answer = Option<Position>>>, otherwise: Option<u32> },
    /// For an event that runs Python, beyond this one.
    Event(EventId),
}

impl Handler {
    fn new(stepper: Stepper, event: EventId) -> Option<Self> {
        (!stepper.execution().steps.is_empty()).then(|| Self {
            stepper,
            event,
            step: 0,
            has_finished: false,
            frames: Vec::new(),
            selected_frame: 0,
            latest_steps: BTreeMap::new(),
        })
    }

    fn stop_at(&mut self, step: Option<u32>) {
        let steps = &self.stepper.execution().steps;
        let last = steps.len() as u32 - 1;
        (self.step, self.has_finished) = (step.map_or(last, |step| step.min(last)), step.is_none());
        self.latest_steps.clear();
        for (step, index) in steps.iter().zip(0..=self.step) {
            self.latest_steps.insert(step.at, index);
        }
        self.frames = self.stepper.frames(self.step);
        self.selected_frame = self.frames.len().saturating_sub(1);
    }

    pub fn position_of(&self, step: u32) -> Position {
        Position { event: self.event, step: Some(step) }
    }

    pub fn step_at(&self, index: u32) -> Option<&LineStep> {
        self.stepper.execution().steps.get(index as usize)
    }

    /// The line at which the selected call is stopped.
    pub fn current_line(&self) -> Option<SourceLine> {
        self.frames.get(self.selected_frame).map(|it| it.at).or(self.step_at(self.step).map(|it| it.at))
    }

    /// The latest run of each line up to the current step, with its index, in the order of the lines.
    pub fn latest_runs(&self) -> impl Iterator<Item = (u32, &LineStep)> {
        self.latest_steps.values().filter_map(|index| Some((*index, self.step_at(*index)?)))
    }
}

impl Stepping {
    /// Forgets what was computed from the run, which has changed.
    pub(super) fn reset(&mut self) {
        *self = Self::default();
    }

    /// Whether a step is still looking for its destination.
    pub fn is_searching(&self) -> bool {
        self.departure.is_some()
    }

    pub(super) fn select_frame(&mut self, index: usize) {
        if let Some(handler) = self.handler.as_mut().filter(|it| index < it.frames.len()) {
            handler.selected_frame = index;
        }
    }
}

impl State {
    /// Whether the nodes run Python, whose lines can be stepped through and whose values can be traced.
    pub fn can_trace_lines(&self) -> bool {
        self.is_program_editable() && self.program_language() == Language::Python && self.can_debug()
    }

    /// The Python code at the debugger's position. During a seek it is still that of the previous position.
    pub fn stepped_handler(&self) -> Option<&Handler> {
        self.debugger.stepping.handler.as_ref().filter(|_| self.is_debugging() && self.can_trace_lines())
    }

    pub(super) fn step_by_line(&mut self, motion: LineMotion) {
        if self.is_prediction_pending() {
            return self.toasts.show_message(MAKE_PREDICTION_FIRST_MESSAGE);
        }
        if !self.can_trace_lines() {
            return self.toasts.show_message("Only a Python program can be stepped through by line");
        }
        // A trail or a list that the user is working through stays in front.
        let answer = self.debugger.answer;
        self.show_answer(if answer == Answer::Failure { Answer::Stack } else { answer });
        if self.debugger.stepping.motions.len() < MAX_QUEUED_MOTIONS {
            self.debugger.stepping.motions.push_back(motion);
        }
    }

    /// Returns whether there is more to do.
    pub(super) fn poll_stepping(&mut self) -> bool {
        if self.pace.is_playing() || !self.can_trace_lines() {
            self.debugger.stepping.reset();
            return false;
        }
        if self.playback.seek_target().is_some() {
            return true;
        }
        if let Some(departure) = self.debugger.stepping.departure.take() {
            if departure.shown_events == self.playback.shown_event_count() {
                self.continue_departure(departure);
            } else {
                self.debugger.stepping.motions.clear();
            }
            return true;
        }
        let Some(position) = self.debug_position() else {
            self.debugger.stepping.reset();
            return false;
        };
        self.load_handler(position);
        let Some(motion) = self.debugger.stepping.motions.pop_front() else { return false };
        self.start_motion(position, motion);
        true
    }

    fn load_handler(&mut self, position: Position) {
        let stepping = &mut self.debugger.stepping;
        let previous = stepping.position.replace(position);
        if previous == Some(position) {
            return;
        }
        if previous.map(|it| it.event) != Some(position.event) {
            let stepper = Stepper::new(&self.playback, position.event);
            stepping.handler = stepper.and_then(|stepper| Handler::new(stepper, position.event));
        }
        if let Some(handler) = &mut stepping.handler {
            handler.stop_at(position.step);
        }
    }

    fn start_motion(&mut self, from: Position, motion: LineMotion) {
        let is_forwards = motion::is_forwards(motion);
        let search = match &self.debugger.stepping.handler {
            Some(handler) if handler.has_finished && !is_forwards => {
                return self.debug_at(handler.position_of(handler.step));
            }
            Some(handler) if !handler.has_finished => {
                let (stepper, step) = (&handler.stepper, handler.step);
                let is_same_handler = |other| stepper.same_handler(step, other);
                match motion::destination(&stepper.execution().steps, step, motion, &is_same_handler) {
                    motion::Destination::Step(step) => return self.debug_at(handler.position_of(step)),
                    motion::Destination::Beyond { other_handler } => Search::Await {
                        query: stepper.across_await(step, is_forwards),
                        otherwise: other_handler,
                    },
                }
            }
            _ => Search::Event(from.event),
        };
        let node = self.node_to_step_on(from.event);
        let shown_events = self.playback.shown_event_count();
        self.debugger.stepping.departure = Some(Departure { from, node, is_forwards, shown_events, search });
    }

    /// The node that handled `event`. If a client did, it is the node whose response the client received.
    fn node_to_step_on(&self, event: EventId) -> Option<ActorId> {
        let trace = self.playback.trace();
        let record = trace.event(event)?;
        let sender = trace.event(record.trigger).filter(|_| matches!(record.kind, EventKind::Deliver(_)));
        [record.actor, sender.and_then(|it| it.actor)].into_iter().flatten().find(|actor| actor.is_node())
    }

    fn continue_departure(&mut self, mut departure: Departure) {
        let Departure { from, node, is_forwards, .. } = departure;
        match &mut departure.search {
            Search::Await { query, otherwise } => {
                if query.advance(&self.playback, EVENTS_PER_FRAME) {
                    let in_this_event = otherwise.map(|step| Position { step: Some(step), ..from });
                    match *query.answer() {
                        Some(position) => return self.debug_at(position),
                        // The handler is still waiting where the trace ends.
                        None if is_forwards && query.progress() < 1.0 && self.extend_run() => {}
                        None => match in_this_event {
                            Some(position) => return self.debug_at(position),
                            None => departure.search = Search::Event(from.event),
                        },
                    }
                }
            }
            Search::Event(passed) => match self.neighbouring_event(*passed, node, is_forwards) {
                Some(event) if self.enter_event(event, is_forwards) => return,
                Some(event) => *passed = event,
                None if is_forwards && self.extend_run() => {}
                None => return self.abandon_departure(from, node, is_forwards),
            },
        }
        departure.shown_events = self.playback.shown_event_count();
        self.debugger.stepping.departure = Some(departure);
    }

    /// The nearest event beyond `event` that `node`, or else any node, handled.
    fn neighbouring_event(
        &self,
        event: EventId,
        node: Option<ActorId>,
        is_forwards: bool,
    ) -> Option<EventId> {
        let trace = self.playback.trace();
        let is_handled = |id: &EventId| {
            trace.event(*id).filter(|it| !matches!(it.kind, EventKind::Lost(_))).is_some_and(|record| {
                record.actor.is_some_and(|actor| node.map_or(actor.is_node(), |node| node == actor))
            })
        };
        match is_forwards {
            true => (event.0 + 1..trace.events.len() as u64).map(EventId).find(is_handled),
            false => (0..event.0).map(EventId).rfind(is_handled),
        }
    }

    /// Goes to the first line of `event`, or to its last if moving backwards. Returns false if it runs no Python.
    fn enter_event(&mut self, event: EventId, is_forwards: bool) -> bool {
        let Some(mut handler) = Stepper::new(&self.playback, event).and_then(|it| Handler::new(it, event))
        else {
            return false;
        };
        let step = if is_forwards { 0 } else { handler.stepper.execution().steps.len() as u32 - 1 };
        handler.stop_at(Some(step));
        let position = handler.position_of(step);
        (self.debugger.stepping.position, self.debugger.stepping.handler) = (Some(position), Some(handler));
        self.debug_at(position);
        true
    }

    /// Simulates a little more of the run. Returns false if it has ended.
    fn extend_run(&mut self) -> bool {
        self.playback.jump_to(self.playback.latest_simulated_moment());
        (0..NEW_EVENTS_PER_FRAME).take_while(|_| self.playback.try_step_one_event()).count() > 0
    }

    fn abandon_departure(&mut self, from: Position, node: Option<ActorId>, is_forwards: bool) {
        let direction = if is_forwards { "later" } else { "earlier" };
        self.toasts.show_message(match node {
            Some(node) => format!("{node} has no {direction} event in this run"),
            None => format!("No node has any {direction} event in this run"),
        });
        self.debugger.stepping.motions.clear();
        self.debug_at(from);
    }
}
