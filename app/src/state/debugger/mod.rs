//! The debugger: where it is in the run, and the questions that it is answering.
//!
//! Its event follows the playhead, and its node follows the selection, so the cluster, the code and the values always agree.

pub(crate) mod questions;
pub(crate) mod stepping;
pub(crate) mod values;

use run::debug::Position;
use sim::{ActorId, EventId};

use super::State;
use crate::action::{Answer, DebugAction, Selection};

#[derive(Default)]
pub(crate) struct Debugger {
    is_open: bool,
    /// The position that the user last went to. Its step counts only while the playhead stays at its event.
    target: Option<Position>,
    pub answer: Answer,
    /// The [`run::Playback::trace_version`] to which the answers belong.
    trace_version: u64,
    pub values: values::ValuesState,
    pub stepping: stepping::Stepping,
    pub questions: questions::Questions,
}

impl State {
    pub(crate) fn is_debugging(&self) -> bool {
        self.debugger.is_open
    }

    /// The actor to which stepping is confined.
    pub(crate) fn focused_actor(&self) -> Option<ActorId> {
        match self.selection {
            Selection::Actor(actor) => Some(actor),
            _ => None,
        }
    }

    /// The latest event at the playhead, or the focused actor's latest, with the step in it.
    pub(crate) fn debug_position(&self) -> Option<Position> {
        let trace = self.playback.trace();
        let mut events = (0..self.playback.shown_event_count().0).rev().map(EventId);
        let event = match self.focused_actor() {
            Some(actor) => events.find(|id| trace.event(*id).is_some_and(|it| it.actor == Some(actor))),
            None => events.next(),
        }?;
        Some(self.debugger.target.filter(|it| it.event == event).unwrap_or(Position { event, step: None }))
    }

    /// Opens the debugger at `position`. The playhead arrives there in a later frame, unless it is in that event already.
    pub(crate) fn debug_at(&mut self, position: Position) {
        let Some(record) = self.playback.trace().event(position.event) else { return };
        self.open_debugger();
        if self.focused_actor().is_some() {
            self.selection = record.actor.map_or(Selection::None, Selection::Actor);
        }
        if self.playback.seek_target().is_some() || self.playback.shown_event_count().0 != position.event.0 + 1 {
            self.seek_to_event(position.event);
        }
        self.debugger.target = Some(position);
    }

    /// Opens the debugger with `answer` in front.
    pub(crate) fn show_answer(&mut self, answer: Answer) {
        self.open_debugger();
        self.debugger.answer = answer;
    }

    pub(crate) fn open_debugger(&mut self) {
        self.pause_playback();
        self.debugger.is_open = true;
    }

    pub(super) fn apply_debug_action(&mut self, action: DebugAction) {
        self.discard_stale_answers();
        match action {
            DebugAction::Open => self.open_debugger(),
            DebugAction::Close => self.debugger.is_open = false,
            DebugAction::GoTo(position) => self.debug_at(position),
            DebugAction::Show(answer) => self.show_answer(answer),
            DebugAction::Values(action) => self.apply_values_action(action),
            DebugAction::Code(action) => self.apply_code_action(action),
        }
    }

    /// Does one frame's work on the open questions. Returns whether another frame is needed immediately.
    pub(super) fn poll_debugger(&mut self) -> bool {
        if !self.debugger.is_open {
            return false;
        }
        run::on_demand::call(|| {
            self.discard_stale_answers();
            self.working.is_none() && (self.poll_stepping() | self.poll_values() | self.poll_questions())
        })
    }

    fn discard_stale_answers(&mut self) {
        let (debugger, version) = (&mut self.debugger, self.playback.trace_version());
        if std::mem::replace(&mut debugger.trace_version, version) != version {
            debugger.target = None;
            debugger.values.reset();
            debugger.stepping.reset();
            debugger.questions.reset();
        }
    }
}
