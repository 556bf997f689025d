//! Pauses a playing run when the user isolates the selected leader. Such a leader steps down within moments, which would leave
//! no time to send it a request.

use sim::timeline_data::RoleCategory;
use sim::{ActorId, Command};

use super::State;
use super::playback_speed::PlaybackDirection;
use crate::action::{Selection, UiAction};

impl State {
    /// Like [`State::apply_action`], but pauses if the action isolates the selected leader. The run resumes when the user issues
    /// the next command or closes the card.
    pub(crate) fn apply_user_action(&mut self, action: UiAction) {
        if matches!(action, UiAction::Preview(_)) {
            return self.apply_action(action);
        }
        let resumes =
            matches!(action, UiAction::Do(_) | UiAction::Mend(_) | UiAction::Select(Selection::None));
        // The user may prefer to send the request from a client's card.
        let keeps_waiting = !resumes && matches!(action, UiAction::Select(_) | UiAction::ShowTab(_));
        if !keeps_waiting && self.isolated_leader.take().is_some() && resumes {
            self.pace.motion = PlaybackDirection::Forwards;
        }
        let (leader, count) = (self.selected_leader(), self.playback.run().commands.len());
        self.apply_action(action);
        let added = self.playback.run().commands.get(count);
        let is_cut = added.is_some_and(|timed| matches!(timed.command, Command::Cut { .. }));
        if is_cut
            && leader.is_some()
            && leader == self.selected_leader()
            && self.pace.is_playing()
            && self.lesson.is_none()
        {
            self.pause_playback();
            self.isolated_leader = leader;
        }
    }

    fn selected_leader(&self) -> Option<ActorId> {
        let Selection::Actor(id) = self.selection else { return None };
        (self.playback.view().actor(id)?.role?.rank == RoleCategory::Leader).then_some(id)
    }

    /// Explains why playback has paused, while it waits after the isolation of a leader.
    pub(crate) fn isolated_leader_hint(&self) -> Option<String> {
        let leader =
            self.isolated_leader.filter(|_| !self.pace.is_playing() && self.selection != Selection::None)?;
        Some(format!("Paused before {leader} notices. Send a request or press Play."))
    }
}
