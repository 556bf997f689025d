//! Playback operations that lessons need: switching to another run without losing the current one, experimenting on a
//! copy, and finding when a guarantee was violated.

use super::Playback;
use crate::run::Run;
use sim::ids::{ActorId, EventId};
use sim::time::{RunPosition, Time};

impl Playback {
    /// Switches to `run` on a new branch and jumps to the position `shown`. The old run stays available as a branch. If `run`
    /// equals the current run, only the position changes.
    pub fn switch_run_keeping_old_branch(&mut self, run: Run, shown: RunPosition) {
        if run != self.run {
            self.replace_run(run, "return to an earlier run", true);
        }
        self.jump_to(shown);
    }

    /// Opens `run` on a new branch called `name`, as an undoable edit, and starts seeking to `to`. Call
    /// [`Playback::advance_seek_and_checks`] to get there.
    pub fn open_on_new_branch(&mut self, run: Run, to: RunPosition, name: &str) {
        if run != self.run {
            self.replace_run(run, name, true);
        }
        self.seek(to);
    }

    /// Returns an independent playback of the same run at the same moment, without the branches or the undo stack.
    pub fn fork(&self) -> Playback {
        let mut fork = Playback::new(self.run.clone());
        fork.jump_to(self.shown_moment);
        fork
    }

    /// The size of all the messages that `actor` has sent to nodes, up to the moment shown.
    pub fn bytes_sent(&self, actor: ActorId) -> u64 {
        self.shown_simulation().bytes_sent(actor)
    }

    /// An actor's state at the moment shown, as the lab's own type. It has none while it is down.
    pub fn actor_state(&self, actor: ActorId) -> Option<&dyn std::any::Any> {
        self.shown_simulation().actor_state(actor)
    }

    /// The value of a state or a disk at the moment shown, if it has one.
    pub fn read_value(&self, root: sim::debug::Root) -> Option<sim::debug::Tree> {
        sim::debug::read(self.shown_simulation(), root, &[], None)
    }

    /// Returns the time and event at which the named guarantee or invariant was violated, up to the moment shown.
    pub fn violation_time_and_event(&self, guarantee: &str) -> Option<(Time, EventId)> {
        crate::verdict::guarantee_status::violation_time_and_event(
            &self.run,
            &self.trace,
            &self.checker,
            guarantee,
            self.shown_moment,
            self.shown_event_count(),
        )
    }
}
