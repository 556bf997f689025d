//! Keeps the failure within reach: finds it ahead of the playhead, and again after the program has been edited.

use actions::{Answer, Selection};
use sim::{RunPosition, Time};

use crate::State;
use crate::failures::story::start_story;

/// The replay first stops to look at this time, and then each time that the run has become twice as long.
const FIRST_STOP: Time = Time::millis(1_000);

/// A replay that looks for a failure after the playhead, and then returns to it.
#[derive(Clone, Copy)]
pub(super) struct LookAhead {
    /// The [`run::Playback::trace_version`] of the run that is being replayed.
    trace_version: u64,
    /// The time at which it gives up or, once it is over, the time that it reached.
    until: Time,
    /// The time to which it is seeking.
    stop: Time,
    /// Where the playhead was, or `None` once the replay is over.
    origin: Option<RunPosition>,
}

impl State {
    /// Simulates the run until it fails, or until `until`, so that the failure has a story and questions cover it.
    pub(crate) fn look_for_failure(&mut self, until: Time) {
        self.start_look_ahead(FIRST_STOP, until);
    }

    /// Simulates the run up to `time`, past any failure, and returns to the playhead with the story of what has gone wrong by then.
    pub(crate) fn play_ahead_to(&mut self, time: Time) {
        if !self.is_looking_for_failure() && !self.pace.is_playing() {
            self.start_look_ahead(time, time);
        }
    }

    fn start_look_ahead(&mut self, first_stop: Time, until: Time) {
        let (origin, until) = (self.resting_position(), until.min(self.playback.run().end));
        // A lesson's goals would react to the moments that the replay passes.
        if self.lesson.is_some() {
            return;
        }
        let stop = until.min(first_stop);
        self.seek(RunPosition::end_of(stop).max(origin));
        let trace_version = self.playback.trace_version();
        self.debugger.look_ahead = Some(LookAhead { trace_version, until, stop, origin: Some(origin) });
    }

    /// Where the playhead will be once any seek and any search for a failure are over.
    pub(super) fn resting_position(&self) -> RunPosition {
        let origin = self.debugger.look_ahead.and_then(|it| it.origin);
        origin.unwrap_or_else(|| self.position_after_pending_seek())
    }

    /// The time up to which the open run has been replayed in search of a failure, or is being replayed.
    pub(crate) fn failure_search_limit(&self) -> Option<Time> {
        let look_ahead = self.debugger.look_ahead;
        look_ahead.filter(|it| it.trace_version == self.playback.trace_version()).map(|it| it.until)
    }

    /// Leaves the playhead wherever the user has sent it in the meantime.
    pub(crate) fn stop_looking_for_failure(&mut self) {
        self.debugger.look_ahead.take_if(|it| it.origin.is_some());
    }

    pub fn is_looking_for_failure(&self) -> bool {
        self.debugger.look_ahead.is_some_and(|it| it.origin.is_some())
    }

    /// The time up to which the open run has been replayed in search of a failure.
    pub fn searched_for_failure_until(&self) -> Option<Time> {
        self.failure_search_limit().filter(|_| !self.is_looking_for_failure())
    }

    /// Once the replay has arrived at a stop, seeks to the next, or back to the playhead. Returns whether it started a seek.
    pub(crate) fn continue_looking_for_failure(&mut self) -> bool {
        let Some(replay @ LookAhead { origin: Some(origin), .. }) = self.debugger.look_ahead else {
            return false;
        };
        if self.pace.is_playing() || replay.trace_version != self.playback.trace_version() {
            self.debugger.look_ahead = None;
            return false;
        }
        if self.seek_progress.is_some() || self.playback.seek_target().is_some() {
            return false;
        }
        let reached = self.playback.shown_moment().at;
        let has_failed = self.playback.harm().is_some_and(|harm| harm.is_failure());
        // A run that is waiting for the learner's next move gets no further.
        let can_go_on = reached >= replay.stop && self.playback.stop_reason().is_none();
        if !has_failed && reached < replay.until && can_go_on {
            let stop = Time(reached.0.saturating_mul(2)).max(FIRST_STOP).min(replay.until);
            self.debugger.look_ahead = Some(LookAhead { stop, ..replay });
            self.playback.seek(RunPosition::end_of(stop));
            return true;
        }
        if let Some(harm) = self.playback.harm().filter(|_| self.story().is_none()) {
            // Returning without a story would report that the run has no failure.
            let Some(story) = start_story(self.playback.run(), harm) else { return false };
            self.narration.story_of_open_run = Some(story);
        }
        self.debugger.look_ahead = Some(LookAhead { origin: None, until: reached, ..replay });
        self.playback.seek(origin);
        true
    }

    /// Opens the debugger at the failure. If none is known, it plays the rest of the run to find one.
    pub(super) fn debug_failure(&mut self) {
        if let Some((moment, node)) = self.unmet_requirement().map(|unmet| (unmet.moment, unmet.node)) {
            self.show_answer(Answer::Failure);
            (self.selection, self.debugger.target) = (node.map_or(Selection::None, Selection::Actor), None);
            return self.seek(moment);
        }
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved_state::SavedState;
    use actions::Action;

    #[test]
    fn the_search_ends_where_the_run_waits_for_a_move() {
        let mut state = State::at_welcome_screen(SavedState::default());
        state.apply_action(Action::OpenLab("raft"));
        state.apply_action(Action::Do(sim::command::parse_command("moves on").unwrap()));
        state.run_frames_until_idle();

        state.debug_failure();
        state.run_frames_until_idle();
        assert_eq!(state.searched_for_failure_until(), Some(state.playback.shown_moment().at));
    }
}
