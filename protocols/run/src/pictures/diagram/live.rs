//! Keeps a diagram up to date, at a cost that does not grow with the run.

use std::ops::Range;

use sim::ids::EventId;
use sim::trace::Trace;

use super::moves::Spells;
use super::replay::Observer;
use super::{DiagramSpec, HiddenReason, MessageDiagram, Source};
use crate::Playback;
use crate::pictures::scene::{Mark, Target};

/// A diagram covers at most this many events.
const MAX_EVENTS: u64 = 6_000;
/// The limit for a diagram that keeps only what its marks need, because they may be far apart.
const MAX_EVENTS_FOR_MARKS: u64 = 45_000;
/// Such a diagram ends this many events after its last mark.
const EVENTS_AFTER_MARKS: u64 = 2_000;

#[derive(Default)]
pub struct LiveDiagram {
    diagram: MessageDiagram,
    revision: u64,
    spec: DiagramSpec,
    marks: Vec<Target>,
    shows_all: bool,
    /// The trace's version and the number of the run's commands.
    branch: Option<(u64, usize)>,
    /// The furthest that the playhead has been on this branch, as a number of events.
    reached: EventId,
    window: Range<EventId>,
    replay: Option<Observer>,
}

impl LiveDiagram {
    pub fn diagram(&self) -> &MessageDiagram {
        &self.diagram
    }

    pub(super) fn into_diagram(self) -> MessageDiagram {
        self.diagram
    }

    /// A number that changes whenever the drawing or its marks do.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// Extends the diagram to the moment shown. After a seek backwards on the same branch, it keeps what it had, except in
    /// move mode, where the messages that wait again must be drawn as waiting.
    pub fn update(&mut self, playback: &Playback, spec: &DiagramSpec, marks: &[Mark], shows_all: bool) {
        let trace = playback.trace();
        let shown = playback.shown_event_count().min(EventId(trace.events.len() as u64));
        let branch = Some((playback.trace_version(), playback.run().commands.len()));
        if branch != self.branch || *spec != self.spec {
            self.replay = None;
            self.reached = shown;
            self.spec.clone_from(spec);
            // Until its seek has finished, the moment shown may belong to the run as it was before an edit.
            self.branch = branch.filter(|_| playback.seek_target().is_none());
        }

        let are_marks_new = !self.marks.iter().eq(marks.iter().map(|mark| &mark.target));
        if are_marks_new {
            self.marks = marks.iter().map(|mark| mark.target.clone()).collect();
        }

        let is_before_window = shown < self.window.start && self.window.start > spec.since;
        let reached =
            if is_before_window || playback.is_taking_moves() { shown } else { self.reached.max(shown) };
        if self.replay.is_some() && reached == self.reached && !are_marks_new && shows_all == self.shows_all {
            return;
        }
        self.reached = reached;
        self.shows_all = shows_all;

        let window = self.window_in(trace);
        let can_continue = window.start == self.window.start && window.end >= self.window.end;
        let replay = self.replay.take().filter(|_| can_continue);
        let mut replay = replay.unwrap_or_else(|| Observer::new(playback, spec, window.start));
        replay.advance_to(playback, window.end);
        self.window = window.clone();

        let spells = Spells::before(trace, window.end);
        let source =
            Source { playback, trace, spec, replay: &replay, window, spells, marks: &self.marks, shows_all };
        let mut diagram = source.build();

        // The messages on either side of the window are only counted.
        let sent_in = |events: Range<EventId>| {
            messages_before(trace, events.end).saturating_sub(messages_before(trace, events.start))
        };
        let first_sent = messages_before(trace, spec.since);
        let carried_over = replay.carried_over().filter(|message| message.0 >= first_sent).count() as u64;
        let earlier = sent_in(spec.since..self.window.start).saturating_sub(carried_over);
        diagram.tally.leave_out(HiddenReason::Earlier, earlier);
        diagram.tally.leave_out(HiddenReason::Later, sent_in(self.window.end..reached));

        self.revision += u64::from(are_marks_new || !diagram.is_drawn_like(&self.diagram));
        self.diagram = diagram;
        self.replay = Some(replay);
    }

    fn window_in(&self, trace: &Trace) -> Range<EventId> {
        let events = self.marks.iter().flat_map(|target| &target.events).copied();
        let messages = self.marks.iter().flat_map(|target| &target.messages);
        let sends = messages.filter_map(|message| trace.timeline.arrow(*message)).map(|arrow| arrow.sent_by);
        let (end, length) = match events.chain(sends).max().filter(|_| self.spec.is_limited_to_marks) {
            Some(last) => (self.reached.0.min(last.0 + EVENTS_AFTER_MARKS), MAX_EVENTS_FOR_MARKS),
            None => (self.reached.0, MAX_EVENTS),
        };

        // The start moves in strides, because each move takes a new replay.
        let since = self.spec.since.0.min(end);
        EventId(since + (end - since).saturating_sub(length).next_multiple_of(length / 3))..EventId(end)
    }
}

/// The number of messages that were sent before `event`.
fn messages_before(trace: &Trace, event: EventId) -> u64 {
    let arrows = &trace.timeline.arrows;
    let Some(record) = trace.event(event) else { return arrows.len() as u64 };
    let earlier = arrows.partition_point(|arrow| arrow.sent < record.at);
    let at_once =
        arrows.range(earlier..).take_while(|arrow| arrow.sent == record.at && arrow.sent_by < event);
    (earlier + at_once.count()) as u64
}
