//! The debugger's position. Its event follows the playhead and its actor follows the selection, so the panes always agree.

use std::ops::Range;

use actions::{Answer, Pane, Selection, ValuesAction};
use run::Playback;
use run::debug::Position;
use sim::view::ActorStatus;
use sim::{ActorId, EventId, RunPosition};

use super::questions::EVENTS_PER_FRAME;
use crate::State;
use crate::links::view::DebuggerView;

/// How many events are searched for one that the focused actor handled.
const MAX_EVENTS_SKIPPED: usize = 20_000;

/// The position that the user last went to.
#[derive(Clone, Copy)]
pub(super) struct Target {
    position: Position,
    /// The playhead's position there. A command and the events that it triggers share one, so it does not identify the event.
    moment: RunPosition,
}

/// A step to an actor's next event, which may take several frames if that has to be simulated.
pub(super) struct EventSearch {
    actor: ActorId,
    /// The IDs of the events that are still to be looked at.
    events: Range<u64>,
    /// Where the playhead was, and the number of events that it showed there.
    origin: (RunPosition, EventId),
    /// The [`Playback::trace_version`] and the playhead after the last frame. If they change, the user has gone elsewhere.
    reached: (u64, RunPosition),
}

fn is_handled_by(playback: &Playback, event: EventId, actor: ActorId) -> bool {
    playback.trace().event(event).is_some_and(|record| record.actor == Some(actor))
}

/// The last event before `end` that `actor` handled.
fn last_event_of(playback: &Playback, actor: ActorId, end: EventId) -> Option<EventId> {
    let mut events = (0..end.0).rev().take(MAX_EVENTS_SKIPPED).map(EventId);
    events.find(|event| is_handled_by(playback, *event, actor))
}

impl State {
    /// The actor to which stepping is confined.
    pub(crate) fn focused_actor(&self) -> Option<ActorId> {
        match self.selection {
            Selection::Actor(actor) => Some(actor),
            _ => None,
        }
    }

    /// The latest event at the playhead, or the focused actor's latest, with the step in it.
    pub fn debug_position(&self) -> Option<Position> {
        let (playback, actor) = (&self.playback, self.focused_actor());
        let target = self.debugger.target.filter(|it| {
            it.moment == playback.shown_moment()
                && it.position.event < playback.shown_event_count()
                && self.debugger.trace_version == playback.trace_version()
                && actor.is_none_or(|actor| is_handled_by(playback, it.position.event, actor))
        });
        target.map(|it| it.position).or_else(|| {
            let end = playback.shown_event_count();
            let event = match actor {
                Some(actor) => last_event_of(playback, actor, end)?,
                None => EventId(end.0.checked_sub(1)?),
            };
            Some(Position { event, step: None })
        })
    }

    /// Opens the debugger at `position`. The playhead arrives there in a later frame, unless it is in that event already.
    pub(crate) fn debug_at(&mut self, position: Position) {
        let Some(record) = self.playback.trace().event(position.event) else { return };
        self.open_debugger();
        if self.focused_actor().is_some() {
            self.selection = record.actor.map_or(Selection::None, Selection::Actor);
        }
        let moment = self.playback.position_after_event(position.event);
        self.stop_looking_for_failure();
        if moment != Some(self.position_after_pending_seek()) {
            self.seek_to_event(position.event);
        }
        if position.step.is_some() {
            self.debugger.bring_to_front(Pane::Code);
        }
        self.set_debug_target(position);
    }

    /// Makes `position` the debugger's, for as long as the playhead stays where it is going now.
    pub(super) fn set_debug_target(&mut self, position: Position) {
        self.discard_stale_answers();
        self.debugger.target = Some(Target { position, moment: self.resting_position() });
    }

    /// The selected actor, if stepping by event skips the events of all others. Outside the debugger, that is so beside the editor.
    pub(crate) fn actor_to_step_through(&self) -> Option<ActorId> {
        let is_editing = self.lesson.is_none() && self.is_program_editable() && self.is_inspector_shown();
        let actor = self.focused_actor().filter(|it| self.is_debugging() || is_editing && it.is_node())?;
        self.playback.view().actor(actor).filter(|it| it.status == ActorStatus::Up).map(|it| it.id)
    }

    /// Goes to `actor`'s previous event. Returns false if there is none.
    pub(crate) fn step_back_through(&mut self, actor: ActorId) -> bool {
        let end = match self.debug_position() {
            Some(position) if self.is_debugging() => position.event,
            _ => EventId(self.playback.shown_event_count().0.saturating_sub(1)),
        };
        last_event_of(&self.playback, actor, end).inspect(|event| self.jump_to_event(*event)).is_some()
    }

    /// Goes to `actor`'s next event, in this frame or a later one. Stays in place if there is none.
    pub(crate) fn step_forward_through(&mut self, actor: ActorId) {
        if self.debugger.event_search.is_some() {
            return;
        }
        let shown = self.playback.shown_event_count();
        let first =
            self.debug_position().filter(|_| self.is_debugging()).map_or(shown.0, |it| it.event.0 + 1);
        self.debugger.event_search = Some(EventSearch {
            actor,
            events: first..first + 2 * MAX_EVENTS_SKIPPED as u64,
            origin: (self.playback.shown_moment(), shown),
            reached: (self.playback.trace_version(), self.position_after_pending_seek()),
        });
        self.poll_event_search();
    }

    /// Does one frame's work on a step to an actor's next event. Returns whether a step was under way.
    pub(super) fn poll_event_search(&mut self) -> bool {
        let Some(mut search) = self.debugger.event_search.take() else { return false };
        let (origin, shown_at_origin) = search.origin;
        if self.pace.is_playing()
            || search.reached != (self.playback.trace_version(), self.position_after_pending_seek())
        {
            return true;
        }
        if self.focused_actor() != Some(search.actor) {
            self.playback.seek(origin);
            return true;
        }

        let mut budget = EVENTS_PER_FRAME;
        while let Some(event) = search.events.next().map(EventId) {
            if self.playback.trace().event(event).is_none() {
                self.playback.jump_to(self.playback.latest_simulated_moment());
                if !self.playback.try_step_one_event() {
                    break;
                }
                budget -= 1;
            }
            if is_handled_by(&self.playback, event, search.actor) {
                self.jump_to_event(event);
                self.finish_step_forward(shown_at_origin);
                return true;
            }
            if budget == 0 {
                search.reached.1 = self.position_after_pending_seek();
                self.debugger.event_search = Some(search);
                return true;
            }
        }

        self.playback.seek(origin);
        let actor = search.actor;
        self.toasts
            .show_message(format!("{actor} has no further event. Press Esc to step through all events"));
        true
    }

    fn jump_to_event(&mut self, event: EventId) {
        self.seek_to_event(event);
        self.playback.jump_to(self.position_after_pending_seek());
        self.set_debug_target(Position { event, step: None });
    }

    /// The value of a link's `debug=` option. It is empty while the debugger is closed.
    pub fn debug_link_value(&self) -> String {
        self.debugger_view().map(|view| view.format_position()).unwrap_or_default()
    }

    /// What a link says about the debugger, or `None` while it is closed.
    pub(crate) fn debugger_view(&self) -> Option<DebuggerView> {
        let debugger = self.is_debugging().then_some(&self.debugger)?;
        let target = debugger.target.map(|target| target.position);
        let mut view = DebuggerView {
            position: target.filter(|position| Some(*position) == self.debug_position()),
            answer: None,
            values: debugger.values.tab,
            raised: debugger.raised.clone(),
            watches: debugger.values.watches.iter().map(|watch| watch.expression.to_string()).collect(),
        };

        // The other answers belong to a question, which a link does not have.
        let is_linkable = matches!(debugger.answer, Answer::Failure | Answer::Stack | Answer::Panel(_));
        view.answer = Some(debugger.answer).filter(|answer| is_linkable && *answer != view.usual_answer());
        Some(view)
    }

    /// Opens the debugger as a link describes it, or closes it.
    pub(crate) fn show_debugger_view(&mut self, view: Option<&DebuggerView>) {
        let Some(view) = view else {
            self.debugger.is_open = false;
            return;
        };
        if !self.is_debugging() {
            self.open_debugger();
        }
        if let Some(position) = view.position {
            self.set_debug_target(position);
        }
        self.debugger.answer = view.answer.unwrap_or(view.usual_answer());
        view.raised.iter().for_each(|pane| self.debugger.bring_to_front(*pane));

        run::on_demand::call(|| {
            let watches = view.watches.iter().cloned().map(ValuesAction::AddWatch);
            for action in watches.chain([ValuesAction::Show(view.values)]) {
                self.apply_values_action(action);
            }
        });
    }
}
