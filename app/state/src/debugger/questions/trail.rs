//! The trail from a value back through the lines that produced it.

use actions::Answer;
use run::Playback;
use run::debug::{self, Input, Origin, Position, Query, Source, SourceLine, Stepper, Subject};
use sim::OperationId;

use super::EVENTS_PER_FRAME;
use crate::State;

#[derive(Default)]
pub struct Trail {
    /// The values that the user has asked about, in order. The last is the one that is shown.
    stops: Vec<Stop>,
    /// The search for the last stop's origin, while it is under way.
    query: Option<Box<dyn Query<Answer = Option<Origin>>>>,
}

pub struct Stop {
    /// The expression that the user clicked.
    pub name: String,
    pub subject: Subject,
    pub origin: Option<Origin>,
    /// If the value is a field of a response, the response's other fields.
    pub siblings: Vec<Input>,
    /// The lines whose calls led to the origin's line, innermost first, each with the index of its step.
    pub callers: Vec<(SourceLine, u32)>,
}

impl Trail {
    pub fn stops(&self) -> &[Stop] {
        &self.stops
    }

    /// The share of the search that is done, until it is complete.
    pub fn progress(&self) -> Option<f32> {
        self.query.as_ref().map(|query| query.progress())
    }
}

impl Stop {
    /// Where the value was produced.
    pub fn position(&self) -> Option<Position> {
        match self.origin.as_ref()?.source {
            Source::Line { position, .. } => Some(position),
            Source::Outside { event, .. } => Some(Position { event, step: None }),
            Source::TopLevel(_) | Source::Unknown => None,
        }
    }

    fn find_callers(&self, playback: &Playback) -> Option<Vec<(SourceLine, u32)>> {
        let Position { event, step } = self.position()?;
        let frames = Stepper::new(playback, event)?.frames(step?);
        Some(frames.iter().rev().skip(1).map(|frame| (frame.at, frame.step)).collect())
    }
}

impl State {
    pub(super) fn start_trail(&mut self, name: String, subject: Subject) {
        self.debugger.questions.trail = Trail::default();
        self.follow(name, subject);
    }

    pub(super) fn start_trail_at_response(&mut self, operation: OperationId) {
        let mut fields = debug::responses(&self.playback, operation).into_iter();
        let Some(result) = fields.next() else {
            return self.toasts.show_message("The program did not send a response to that request");
        };
        self.start_trail(result.expression.to_string(), result.subject);
        self.debugger.questions.trail.stops[0].siblings = fields.collect();
    }

    pub(super) fn follow(&mut self, name: String, subject: Subject) {
        let trail = &mut self.debugger.questions.trail;
        if trail.query.replace(debug::origin(subject.clone())).is_some() {
            trail.stops.pop();
        }
        trail.stops.push(Stop { name, subject, origin: None, siblings: Vec::new(), callers: Vec::new() });
        self.show_answer(Answer::Origin);
    }

    pub(super) fn return_to_stop(&mut self, index: usize) {
        let trail = &mut self.debugger.questions.trail;
        if index + 1 < trail.stops.len() {
            trail.stops.truncate(index + 1);
            trail.query = None;
            self.go_to_last_stop();
        }
    }

    pub(super) fn poll_trail(&mut self) -> bool {
        let Trail { stops, query: pending } = &mut self.debugger.questions.trail;
        let Some((query, stop)) = pending.as_mut().zip(stops.last_mut()) else { return false };
        if query.advance(&self.playback, EVENTS_PER_FRAME) {
            stop.origin = query.answer().clone();
            stop.callers = stop.find_callers(&self.playback).unwrap_or_default();
            *pending = None;
            // A user who has turned to something else in the meantime stays where they are.
            if self.debugger.answer == Answer::Origin {
                self.go_to_last_stop();
            }
        }
        true
    }

    fn go_to_last_stop(&mut self) {
        if let Some(position) = self.debugger.questions.trail.stops.last().and_then(Stop::position) {
            self.debug_at(position);
        }
    }
}
