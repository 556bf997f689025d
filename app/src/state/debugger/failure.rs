//! Keeps the failure within reach: finds it ahead of the playhead, and again after the program has been edited.

use sim::{RunPosition, Time};

use crate::action::{Answer, Selection};
use crate::state::State;
use crate::state::failures::story::start_story;

/// A replay that looks for a failure after the playhead, and then returns to it.
#[derive(Clone, Copy)]
pub(super) struct LookAhead {
    /// The [`run::Playback::trace_version`] of the run that is being replayed.
    trace_version: u64,
    until: Time,
    /// Where the playhead was, or `None` once the replay is over.
    origin: Option<RunPosition>,
}

impl State {
    /// Simulates the run until `until`, so that its failure has a story and questions cover all of that time.
    pub(in crate::state) fn look_for_failure(&mut self, until: Time) {
        let (origin, until) = (self.position_after_pending_seek(), until.min(self.playback.run().end));
        // A lesson's goals would react to the moments that the replay passes.
        if self.lesson.is_some() {
            return;
        }
        self.seek(RunPosition::end_of(until).max(origin));
        let trace_version = self.playback.trace_version();
        self.debugger.look_ahead = Some(LookAhead { trace_version, until, origin: Some(origin) });
    }

    /// Leaves the playhead wherever the user has sent it in the meantime.
    pub(in crate::state) fn stop_looking_for_failure(&mut self) {
        self.debugger.look_ahead.take_if(|it| it.origin.is_some());
    }

    pub(crate) fn is_looking_for_failure(&self) -> bool {
        self.debugger.look_ahead.is_some_and(|it| it.origin.is_some())
    }

    /// The time up to which the open run has been replayed in search of a failure.
    pub(crate) fn searched_for_failure_until(&self) -> Option<Time> {
        let done = self.debugger.look_ahead.filter(|it| it.origin.is_none());
        done.filter(|it| it.trace_version == self.playback.trace_version()).map(|it| it.until)
    }

    /// Returns to the playhead's position once the replay has arrived. Returns whether it did.
    pub(in crate::state) fn finish_looking_for_failure(&mut self) -> bool {
        let Some(replay @ LookAhead { origin: Some(origin), .. }) = self.debugger.look_ahead else {
            return false;
        };
        if self.pace.is_playing() || replay.trace_version != self.playback.trace_version() {
            self.debugger.look_ahead = None;
            return false;
        }
        if self.working.is_some() || self.playback.seek_target().is_some() {
            return false;
        }
        if let Some(harm) = self.playback.harm().filter(|_| self.story().is_none()) {
            self.narration.story_of_open_run = start_story(self.playback.run(), harm);
        }
        self.debugger.look_ahead = Some(LookAhead { origin: None, ..replay });
        self.playback.seek(origin);
        true
    }

    /// Opens the debugger at the failure. If none is known, it plays the rest of the run to find one.
    pub(super) fn debug_failure(&mut self) {
        let event = self.story().map(|story| story.harm()).or(self.playback.harm()).map(|harm| harm.event);
        self.show_answer(Answer::Failure);
        match event.and_then(|event| self.playback.position_after_event(event)) {
            Some(moment) => {
                (self.selection, self.debugger.target) = (Selection::None, None);
                self.seek(moment);
            }
            None => self.look_for_failure(self.playback.run().end),
        }
    }
}
