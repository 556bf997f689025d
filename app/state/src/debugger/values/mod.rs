//! The values that the debugger shows, their histories, and watched expressions.

pub mod history;
#[cfg(test)]
mod tests;
pub mod watches;

use std::cell::Cell;

use actions::{Answer, Selection, ValuesAction, ValuesTab};
use run::Playback;
use run::debug::{self, ActorValues, MessageValue, Root};
use sim::{EventId, MessageId};

use crate::{AppShellRequest, State};
use history::{Topic, ValueHistory};
use watches::Watch;

/// During playback, the values are read once in this many frames.
const FRAMES_PER_READING: u32 = 8;

#[derive(Default)]
pub struct ValuesState {
    pub tab: ValuesTab,
    pub snapshot: Option<Snapshot>,
    pub messages: Option<Messages>,
    pub watches: Vec<Watch>,
    pub history: Option<ValueHistory>,
    /// Whether the field for a new watch is to take the focus when it is next shown.
    pub is_watch_field_wanted: Cell<bool>,
    /// The message that was last selected, which brought the messages to the front.
    selected_message: Option<MessageId>,
    /// The ID of the lab that the watches and the history are about.
    lab: &'static str,
    frames_until_reading: u32,
}

/// The moment whose values are shown.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Moment {
    /// The number of events that have happened.
    pub events: EventId,
    /// The event whose changes are marked. There is none during playback, when they would only flicker.
    pub marked: Option<EventId>,
}

pub struct Snapshot {
    pub moment: Moment,
    pub actors: Vec<ActorValues>,
    /// The earlier values of the actors that the marked event can have changed.
    pub before: Vec<ActorValues>,
}

/// The messages of one event, and the one that the user has selected.
pub struct Messages {
    pub event: Option<EventId>,
    pub selected: Option<MessageValue>,
    pub received: Option<MessageValue>,
    pub sent: Vec<MessageValue>,
}

impl Snapshot {
    fn read(playback: &Playback, moment: Moment) -> Self {
        let mut before = Vec::new();
        if let Some(event) = moment.marked {
            let actor = playback.trace().event(event).and_then(|record| record.actor);
            before = debug::values_after(playback, event);
            before.retain(|values| actor.is_none_or(|actor| actor == values.actor));
        }
        Self { moment, actors: debug::values_after(playback, moment.events), before }
    }
}

impl ValuesState {
    /// Forgets what was computed from the run, which has changed. The questions are asked again.
    pub(super) fn reset(&mut self) {
        (self.snapshot, self.messages, self.frames_until_reading) = (None, None, 0);
        for watch in &mut self.watches {
            *watch = Watch::new(watch.expression.clone());
        }
        // The same ID may now stand for another message.
        let topic = self.history.take().map(|history| history.topic);
        let is_message =
            |topic: &Topic| matches!(topic, Topic::Value(it) if matches!(it.root, Root::Message(_)));
        self.history = topic.filter(|topic| !is_message(topic)).map(ValueHistory::new);
    }

    pub fn has_history(&self) -> bool {
        self.history.is_some()
    }

    fn forget_other_labs(&mut self, lab: &'static str) {
        if self.lab != lab {
            let tab = if self.lab.is_empty() { self.tab } else { ValuesTab::default() };
            *self = Self { lab, tab, ..Self::default() };
        }
    }

    fn read(&mut self, playback: &Playback, moment: Moment, event: Option<EventId>) {
        match self.tab {
            ValuesTab::State | ValuesTab::Disk | ValuesTab::Clients => {
                if self.snapshot.as_ref().is_none_or(|snapshot| snapshot.moment != moment) {
                    self.snapshot = Some(Snapshot::read(playback, moment));
                }
                for watch in self.watches.iter_mut().filter(|_| self.tab == ValuesTab::State) {
                    watch.evaluate(playback, moment);
                }
            }
            ValuesTab::Messages => {
                let old = self.messages.take();
                let mut messages = old.filter(|old| old.event == event).unwrap_or_else(|| {
                    let (received, sent) =
                        event.map(|it| debug::messages_of(playback, it)).unwrap_or_default();
                    Messages { event, selected: None, received, sent }
                });
                if messages.selected.as_ref().map(|message| message.id) != self.selected_message {
                    messages.selected = self.selected_message.and_then(|id| debug::message(playback, id));
                }
                self.messages = Some(messages);
            }
            ValuesTab::Output => {}
        }
    }
}

impl State {
    pub(super) fn apply_values_action(&mut self, action: ValuesAction) {
        let values = &mut self.debugger.values;
        values.forget_other_labs(self.playback.lab().about().id);
        values.frames_until_reading = 0;
        match action {
            ValuesAction::Show(tab) => values.tab = tab,
            ValuesAction::NewWatch => {
                values.tab = ValuesTab::State;
                values.is_watch_field_wanted.set(true);
            }
            ValuesAction::AskHistory(location) => self.ask_history(Topic::Value(location)),
            ValuesAction::AskWatchHistory(expression, node) => {
                self.ask_history(Topic::Watch { expression, node })
            }
            ValuesAction::CopyValue => self.copy_history_value(),
            ValuesAction::AddWatch(expression) => {
                let expression = expression.trim();
                if !expression.is_empty() && values.watches.iter().all(|it| &*it.expression != expression) {
                    values.watches.push(Watch::new(expression.into()));
                }
                values.tab = ValuesTab::State;
            }
            ValuesAction::RemoveWatch(removed) => {
                values.watches.retain(|watch| watch.expression != removed);
                values.history.take_if(
                    |it| matches!(&it.topic, Topic::Watch { expression, .. } if *expression == removed),
                );
            }
        }
    }

    fn ask_history(&mut self, topic: Topic) {
        let history = &mut self.debugger.values.history;
        if history.as_ref().is_none_or(|history| history.topic != topic) {
            *history = Some(ValueHistory::new(topic));
        }
        self.show_answer(Answer::History);
    }

    fn copy_history_value(&mut self) {
        let Some(history) = &self.debugger.values.history else { return };
        match run::on_demand::call(|| history.topic.current_text(&self.playback)) {
            Some(text) => {
                self.requests.push(AppShellRequest::Copy(text));
                self.toasts.show_message("Copied the value");
            }
            None => self.toasts.show_message("The value does not exist at this point in the run"),
        }
    }

    /// Returns whether there is more to do.
    pub(super) fn poll_values(&mut self) -> bool {
        let is_playing = self.pace.is_playing();
        let event = self.debug_position().map(|position| position.event);
        let moment =
            Moment { events: self.playback.shown_event_count(), marked: event.filter(|_| !is_playing) };
        let values = &mut self.debugger.values;
        values.forget_other_labs(self.playback.lab().about().id);
        let selected = if let Selection::Message(id) = self.selection { Some(id) } else { None };
        if std::mem::replace(&mut values.selected_message, selected) != selected && selected.is_some() {
            values.tab = ValuesTab::Messages;
        }
        if !is_playing || values.frames_until_reading == 0 {
            values.read(&self.playback, moment, event);
            values.frames_until_reading = FRAMES_PER_READING;
        }
        values.frames_until_reading -= 1;
        let history = values.history.as_mut().filter(|_| self.debugger.answer == Answer::History);
        history.is_some_and(|history| !history.advance(&self.playback))
    }
}
