//! [Move mode](crate::moves) at the moment shown.

use super::{IssuedCommand, Playback, RunEditError};
use crate::moves::{self, Board, Move, MoveMaker, PlayedMove, Preview};
use crate::on_demand;
use sim::command::moves::{Granularity, ModeCommand, WaitingTimer};
use sim::command::{Command, TimedCommand};
use sim::time::{RunPosition, Time};
use sim::trace::TraceRecorder;

impl Playback {
    /// Whether the run is in move mode at the moment shown.
    pub fn is_taking_moves(&self) -> bool {
        self.shown_simulation().is_taking_moves()
    }

    /// What waits for a move at the moment shown, or `None` outside the mode.
    pub fn board(&self) -> Option<&Board> {
        let build = || on_demand::call(|| self.move_maker().board(self.view()));
        self.shown_moment_cache.board.get_or_init(|| self.is_taking_moves().then(build).flatten()).as_ref()
    }

    /// The timers that are running at the moment shown. Outside the mode, this copies the simulation, so it is too slow for every frame.
    pub fn running_timers(&self) -> Vec<WaitingTimer> {
        let in_copy = || {
            let mut fork = self.simulation_after_move()?;
            let next = Time(fork.moment().at.0 + 1);
            let start_mode = ModeCommand::On(Granularity::Plain);
            fork.add_commands(&[TimedCommand::new(RunPosition::at(next), start_mode.into())]);
            fork.advance(RunPosition::end_of(next), u64::MAX, &mut TraceRecorder::discarding());
            fork.waiting()
        };
        self.shown_simulation().waiting().or_else(in_copy).map(|waiting| waiting.timers).unwrap_or_default()
    }

    /// Any command as a move, with its words and its caveat.
    pub fn move_for(&self, mut command: Command) -> Move {
        self.lab().names().update_names(&mut command);
        let offered = self.board().and_then(|board| board.moves().find(|offered| offered.command == command));
        offered.cloned().unwrap_or_else(|| on_demand::call(|| self.move_maker().make(command, None)))
    }

    fn move_maker(&self) -> MoveMaker<'_> {
        MoveMaker::new(self.lab(), self.shown_simulation())
    }

    /// What `command` would do as the next move. Returns `None` outside the mode, for an invalid command, and until the seek
    /// after an edit has finished.
    pub fn preview_move(&self, command: &Command) -> Option<Preview> {
        if !self.is_taking_moves()
            || self.shown_state_predates_edit
            || self.validate_command(command).is_err()
        {
            return None;
        }
        let mut command = command.clone();
        self.lab().names().update_names(&mut command);

        let fork = self.simulation_after_move()?;
        on_demand::call(|| moves::preview(self.lab(), fork, &self.trace.timeline.operations, command))
    }

    /// A copy of the simulation at the end of the move that is shown, without the run's later commands.
    pub(crate) fn simulation_after_move(&self) -> Option<Box<dyn sim::Simulation>> {
        let mut fork = self.shown_simulation().fork();
        fork.set_commands(self.enabled_commands.get(..self.executed_command_count())?.into());
        fork.advance(RunPosition::end_of(fork.moment().at), u64::MAX, &mut TraceRecorder::discarding());
        Some(fork)
    }

    /// Issues the move's command.
    ///
    /// # Errors
    /// As for [`Playback::issue_command`].
    pub fn make_move(&mut self, chosen: &Move) -> Result<IssuedCommand, RunEditError> {
        self.issue_command(chosen.command.clone())
    }

    /// The moves since the mode began, up to the moment shown. There are none outside the mode.
    pub fn played_moves(&self) -> &[PlayedMove] {
        if !self.is_taking_moves() {
            return &[];
        }
        let list = || moves::played_moves(&self.trace, self.lab().names(), self.shown_event_count());
        self.shown_moment_cache.played_moves.get_or_init(|| on_demand::call(list))
    }

    /// In the mode, goes to the end of the move that is shown, and returns when `command` would happen as the next one.
    pub(super) fn finish_move_and_place_next(&mut self, command: &Command) -> Option<RunPosition> {
        if self.is_taking_moves() {
            self.jump_to(RunPosition::end_of(self.shown_simulation().moment().at));
        }
        self.shown_simulation().position_for_move(command)
    }

    /// How many of the run's own commands have run by the moment shown. A move may run later than its time in the list.
    pub(super) fn executed_command_count(&self) -> usize {
        let marks = self.trace.timeline.marks.iter().take_while(|mark| mark.event < self.shown_event_count());
        marks.filter(|mark| !mark.by_chaos).count()
    }
}
