//! Pauses a playing run when the user isolates the selected leader. Such a leader steps down within moments, which would leave
//! no time to send it a request.

use actions::command::MenuCommand;
use actions::{Action, Selection};
use run::Playback;
use sim::trace::timeline_data::RoleCategory;
use sim::{ActorId, Command, Span};

use super::faults;
use super::playback_speed::PlaybackDirection;
use crate::State;

/// How far the run may play on before the partition, so that a client is free to send a request.
const MAX_WAIT_FOR_CLIENT: Span = Span::millis(200);
const MAX_EVENTS_WHILE_WAITING: u64 = 500;

impl State {
    /// Like [`State::apply_action`], but pauses if the action isolates the selected leader. The run resumes when the user issues
    /// the next command or closes the card.
    pub fn apply_user_action(&mut self, action: Action) {
        if matches!(action, Action::Preview(_)) {
            return self.apply_action(action);
        }
        let resumes = matches!(action, Action::Do(_) | Action::Select(Selection::None));
        // The user may prefer to send the request from a client's card.
        let keeps_waiting = !resumes && matches!(action, Action::Select(_) | Action::ShowTab(_));
        if !keeps_waiting && self.isolated_leader.take().is_some() && resumes {
            self.pace.motion = PlaybackDirection::Forwards;
        }
        let isolates = |leader: &ActorId| {
            let toggle = faults::toggle_partition_command(&[*leader], self.playback.view());
            matches!(toggle, Command::Partition { .. })
                && [Action::Menu(MenuCommand::PartitionNodes), Action::Do(toggle)].contains(&action)
        };
        let is_free_play = self.pace.motion == PlaybackDirection::Forwards && self.lesson.is_none();
        if let Some(leader) = self.selected_leader().filter(|leader| is_free_play && isolates(leader)) {
            self.play_until_a_client_is_idle();
            self.pause_playback();
            self.isolated_leader = Some(leader);
        }
        self.apply_action(action);
    }

    /// A client that is waiting for the leader when it is isolated could send nothing until the leader had stepped down.
    fn play_until_a_client_is_idle(&mut self) {
        let has_idle_client = |playback: &Playback| {
            playback.view().actors.iter().any(|it| it.id.is_client() && it.waiting.is_none())
        };
        let limit = (self.playback.shown_moment().at + MAX_WAIT_FOR_CLIENT).min(self.playback.run().end);
        self.playback.run_until(&has_idle_client, limit, MAX_EVENTS_WHILE_WAITING);
    }

    fn selected_leader(&self) -> Option<ActorId> {
        let Selection::Actor(id) = self.selection else { return None };
        (self.playback.view().actor(id)?.role?.rank == RoleCategory::Leader).then_some(id)
    }

    /// Explains why playback has paused, while it waits after the isolation of a leader.
    pub fn isolated_leader_hint(&self) -> Option<String> {
        let leader =
            self.isolated_leader.filter(|_| !self.pace.is_playing() && self.selection != Selection::None)?;
        Some(format!("Paused before {leader} notices. Send a request or press Play."))
    }
}
