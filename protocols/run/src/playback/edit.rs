//! Issuing and editing commands, branching, and undo.
//!
//! Every edit turns one [`Run`] into another. The computed prefix that both share is reused: playback rewinds only to
//! the last keyframe before their first difference.

use super::own_setup::OwnSetup;
use super::{Playback, ShownMomentCache};
use crate::format::text_format::MAX_RUN_TEXT_BYTES;
use crate::run::{MAX_COMMANDS, Run, enabled_commands};
use crate::verdict::live_checker::LiveChecker;
use sim::command::{Command, CommandError, TimedCommand};
use sim::lab::code::ProgramSource;
use sim::lab::parameter::ParameterError;
use sim::time::{RunPosition, Time};
use sim::trace::{Trace, TraceRecorder};
use std::sync::Arc;

/// The maximum number of branches. At the limit, the oldest unnamed branch is evicted.
const MAX_BRANCHES: usize = 64;
/// The maximum depth of the undo stack.
const MAX_UNDO_STEPS: usize = 200;

/// The reason why a command or parameter change was rejected.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum RunEditError {
    /// The command is not valid in this lab or state.
    #[error(transparent)]
    Command(#[from] CommandError),
    /// The parameter is unknown or its value is invalid.
    #[error(transparent)]
    Parameter(#[from] ParameterError),
    /// The run already has the maximum number of commands.
    #[error("a run is limited to {MAX_COMMANDS} commands. Remove some first")]
    TooManyCommands,
    /// The run would no longer fit in a link or file.
    #[error("this run would exceed the limit of {} kB of text. Remove some commands first", MAX_RUN_TEXT_BYTES / 1024)]
    RunTooLong,
}

/// The result of issuing a command at the moment shown.
#[derive(Clone, Debug, PartialEq)]
pub struct IssuedCommand {
    /// The moment at which the command was scheduled.
    pub at: RunPosition,
    /// Whether a branch was created because the run already continued past the moment shown.
    pub branched: bool,
    /// The command as display text.
    pub text: String,
}

/// One alternative version of a run, with the playback position at which the user last left it.
#[derive(Clone, Debug, PartialEq)]
pub struct TimelineBranch {
    /// The display name.
    pub name: String,
    /// The run as it was when the user left the branch. For the current branch, use [`Playback::run`].
    pub run: Run,
    /// The moment shown when the user left the branch.
    pub shown: RunPosition,
    /// How far the branch had been simulated when the user left it.
    pub reached: RunPosition,
    /// The moment at which this branch forked from its parent. `None` for the first branch.
    pub left: Option<RunPosition>,
    /// Whether the user chose the name.
    pub named: bool,
    /// An ID that stays the same as other branches are added and removed.
    id: u64,
    /// Present if the branch descends from a run that a search found.
    pub(super) own_setup: Option<OwnSetup>,
}

impl TimelineBranch {
    pub(super) fn initial(run: Run) -> Self {
        let (shown, reached) = (RunPosition::START, RunPosition::START);
        Self {
            name: "first".to_owned(),
            run,
            shown,
            reached,
            left: None,
            named: false,
            id: 0,
            own_setup: None,
        }
    }
}

/// An entry on the undo stack: the branch ID and run before and after an edit.
#[derive(Clone, Debug)]
pub(super) struct UndoEntry {
    label: String,
    branch_run_before_edit: (u64, Run),
    branch_run_after_edit: (u64, Run),
    /// The branch that the edit created, in its initial state.
    created_branch: Option<TimelineBranch>,
    /// The ID of the branch that preserves the edited run while the edit is undone.
    redo_branch_id: Option<u64>,
}

impl Playback {
    // --- issuing commands ---

    /// Checks whether a command is valid in this lab at the moment shown.
    ///
    /// # Errors
    /// The error says what is wrong and what is allowed instead.
    pub fn validate_command(&self, command: &Command) -> Result<(), CommandError> {
        crate::run::validate_new_command(self.lab(), command, self.parameters(), &self.run.commands)
    }

    /// Sets the commands that belong to the task and not to the user. Issuing an earlier command leaves them in the run, except in
    /// move mode.
    pub fn set_fixed_commands(&mut self, commands: Vec<TimedCommand>) {
        self.fixed_commands = commands;
    }

    /// Runs `command` at the current playback position and moves to just after it. The command's time is rounded to few digits,
    /// but stays before the next event. If the run already continues past this position, a new branch is created with only the
    /// earlier commands and this one.
    ///
    /// In move mode, the command is the next move, and the run's scripted commands wait until the mode ends.
    ///
    /// # Errors
    /// Fails if the command is invalid, or if the run has reached its command or size limit.
    pub fn issue_command(&mut self, command: Command) -> Result<IssuedCommand, RunEditError> {
        self.issue_command_rounded(command, None)
    }

    /// Like [`Playback::issue_command`], but rounds the command's time up by at most `max_rounding`, if that is given. In a quiet
    /// run, the next event may be seconds away.
    pub fn issue_command_rounded(
        &mut self,
        mut command: Command,
        max_rounding: Option<sim::Span>,
    ) -> Result<IssuedCommand, RunEditError> {
        self.lab().names().update_names(&mut command);
        self.finish_seek_after_edit();
        self.validate_command(&command)?;
        if self.run.commands.len() >= MAX_COMMANDS {
            return Err(RunEditError::TooManyCommands);
        }
        let text = command.to_string();
        let move_position = self.finish_move_and_place_next(&command);
        let at = move_position.unwrap_or_else(|| self.position_for_new_command(max_rounding));
        if at.at > crate::run::MAX_RUN_LENGTH {
            let reason = "a run is limited to ten hours. Undo some moves first".to_owned();
            return Err(CommandError::Verb { verb: command.keyword().to_owned(), reason }.into());
        }
        if !self.run.has_room_for_command(format!("at {at} {command}\n").len()) {
            return Err(RunEditError::RunTooLong);
        }

        let ran = self.executed_command_count();
        let is_replaced =
            |timed: &TimedCommand| timed.at > self.shown_moment && !self.fixed_commands.contains(timed);
        let has_later_commands = match move_position {
            Some(_) => ran < self.enabled_commands.len(),
            None => self.enabled_commands.iter().any(is_replaced),
        };
        let branched = has_later_commands || self.is_showing_past();
        let branch_run_before_edit = (self.branches[self.current_branch_index].id, self.run.clone());
        if branched {
            self.save_branch_position();
        }
        let timed = TimedCommand::new(at, command);
        let is_in_mode_after = sim::command::moves::is_on_after(move_position.is_some(), &timed);
        let commands = if move_position.is_some() || is_in_mode_after {
            crate::moves::commands_with_move(&self.run.commands, ran, timed)
        } else {
            let mut commands = self.run.commands.clone();
            commands.retain(|timed| {
                !branched || timed.at <= self.shown_moment || self.fixed_commands.contains(timed)
            });
            commands.insert(commands.partition_point(|timed| timed.at <= at), timed);
            commands
        };
        self.run.set_commands_keeping_length(commands);
        if branched {
            self.add_branch(&text);
        }
        self.truncate_to_shown_moment();
        let created_branch = branched.then(|| self.branches[self.current_branch_index].clone());
        let branch_run_after_edit = (self.branches[self.current_branch_index].id, self.run.clone());
        self.push_undo(UndoEntry {
            label: text.clone(),
            branch_run_before_edit,
            branch_run_after_edit,
            created_branch,
            redo_branch_id: None,
        });
        // If the command is scheduled at exactly the moment shown, that moment is complete only after this advance.
        let to = if is_in_mode_after { RunPosition::end_of(at.at) } else { at };
        self.simulate_event_batch(self.shown_moment.max(to), u64::MAX);
        self.jump_to(self.latest_simulated_moment);
        Ok(IssuedCommand { at, branched, text })
    }

    /// Returns the position at which to schedule a command that the user issues at the moment shown. It is before the next event,
    /// but never before a command that has already run.
    fn position_for_new_command(&mut self, max_rounding: Option<sim::Span>) -> RunPosition {
        let at = self.shown_simulation_mut().hand_moment();
        let ran = self
            .enabled_commands
            .iter()
            .rev()
            .find(|timed| timed.at <= self.shown_moment)
            .map(|timed| timed.at);
        let at = at.max(ran.unwrap_or(RunPosition::START)).min(RunPosition::end_of(self.run.end));
        match max_rounding.filter(|step| at.at > self.shown_moment.at + *step) {
            Some(step) => RunPosition::at(Time((self.shown_moment.at.0 / step.0 + 1) * step.0)),
            None => at,
        }
    }

    /// Discards what has been simulated after the moment shown, as if playback had never gone further. The run is unchanged.
    pub fn forget_future(&mut self) {
        self.finish_seek_after_edit();
        if self.latest_simulated_moment > self.shown_moment {
            self.truncate_to_shown_moment();
        }
    }

    /// Rewinds the simulation to the moment shown and gives it the run's current commands. The trace and keyframes after that
    /// moment are discarded.
    fn truncate_to_shown_moment(&mut self) {
        self.enabled_commands = enabled_commands(&self.run.commands).into();
        if let Some(shown_state) = self.forked_shown_simulation.take() {
            self.latest_simulation = shown_state;
            self.truncate_trace_to_latest_simulation();
            self.keyframes.retain_up_to(self.shown_moment, self.latest_simulation.events().0);
            self.checker.rebuild_after_truncation(&self.trace, &self.run.parameters);
            self.stop_reason = None;
        }
        self.latest_simulation.set_commands(Arc::clone(&self.enabled_commands));
        self.latest_simulated_moment = self.shown_moment;
        self.cancel_seek();
    }

    /// Discards the trace records that `latest_simulation` has not reached. Call this after rewinding that simulation.
    fn truncate_trace_to_latest_simulation(&mut self) {
        self.trace_version = self.trace_version.wrapping_add(1);
        let Self { trace, latest_simulation, .. } = self;
        trace.truncate(
            latest_simulation.events(),
            latest_simulation.messages(),
            latest_simulation.moment().at,
        );
    }

    fn cancel_seek(&mut self) {
        self.seek_target = None;
        self.seeking_simulation = None;
        self.resimulation_target = RunPosition::START;
        self.expected_trace_digest = None;
        self.shown_moment_cache = ShownMomentCache::default();
    }

    /// Applies a `name=value` assignment. A parameter that can change during a run is set by a command at the moment
    /// shown. Any other restarts the run on a new branch, and [`Playback::advance_seek_and_checks`] returns to this moment.
    ///
    /// # Errors
    /// Fails if the parameter is unknown or the value is invalid.
    pub fn set_parameter(&mut self, assignment: &str) -> Result<IssuedCommand, RunEditError> {
        self.finish_seek_after_edit();
        let mut parameters = self.parameters().clone();
        parameters.assign(assignment)?;
        let (id, value) = assignment.split_once('=').unwrap_or((assignment, ""));
        let (id, value) = (id.trim(), value.trim());
        let (_, spec) = parameters.find(id)?;
        if spec.live && self.shown_event_count().0 > 0 {
            return self.issue_command(Command::Set { parameter: id.into(), value: value.into() });
        }
        let mut run = self.run.clone();
        run.parameters.assign(assignment)?;
        run.drop_invalid_commands();
        let text = format!("set {}={value}", spec.id);
        self.replace_run(run, &text, true);
        Ok(IssuedCommand { at: RunPosition::START, branched: true, text })
    }

    /// Replaces the program that the nodes run, restarting the run on a new branch. `None` selects the lab's default
    /// program.
    pub fn set_program(&mut self, code: Option<ProgramSource>) {
        let mut run = self.run.clone();
        run.parameters.set_code(code);
        run.drop_invalid_commands();
        if run != self.run {
            self.replace_run(run, "change the program", true);
        }
    }

    // --- editing ---

    /// Replaces the run's commands, as an undoable edit. What was simulated before the first changed command is reused. Call
    /// [`Playback::advance_seek_and_checks`] to get back to the current playback position.
    pub fn set_commands(&mut self, commands: Vec<TimedCommand>) {
        self.replace_commands_with_undo_label(commands, "edit the commands");
    }

    fn replace_commands_with_undo_label(&mut self, mut commands: Vec<TimedCommand>, label: &str) {
        commands.truncate(MAX_COMMANDS);
        let mut run = self.run.clone();
        TimedCommand::sort(&mut commands);
        run.set_commands_keeping_length(commands);
        run.update_command_names();
        if run != self.run {
            self.replace_run(run, label, false);
        }
    }

    /// Removes the command at index `index`. Returns false if the index is out of range.
    pub fn remove_command(&mut self, index: usize) -> bool {
        let mut commands = self.run.commands.clone();
        if index >= commands.len() {
            return false;
        }
        let taken = commands.remove(index);
        self.replace_commands_with_undo_label(commands, &format!("remove {}", taken.command));
        true
    }

    /// Disables or re-enables the command at index `index`. Returns false if the index is out of range.
    pub fn toggle_command(&mut self, index: usize) -> bool {
        let mut commands = self.run.commands.clone();
        let Some(timed) = commands.get_mut(index) else { return false };
        timed.disabled = !timed.disabled;
        let label = format!("{} {}", if timed.disabled { "disable" } else { "enable" }, timed.command);
        self.replace_commands_with_undo_label(commands, &label);
        true
    }

    /// Reschedules the command at `index` to the position `to`. Returns false if the index is out of range.
    pub fn move_command(&mut self, index: usize, to: RunPosition) -> bool {
        let mut commands = self.run.commands.clone();
        if index >= commands.len() {
            return false;
        }
        let mut timed = commands.remove(index);
        timed.at = to.min(RunPosition::end_of(self.run.end));
        let label = format!("move {}", timed.command);
        let new_index = commands.partition_point(|other| other.at <= timed.at);
        commands.insert(new_index, timed);
        self.replace_commands_with_undo_label(commands, &label);
        true
    }

    /// Changes the seed, restarting the run on a new branch.
    pub fn set_seed(&mut self, seed: u64) {
        let mut run = self.run.clone();
        run.seed = seed % crate::run::SEED_UPPER_BOUND;
        let label = format!("seed {}", run.seed);
        self.replace_run(run, &label, true);
    }

    /// Changes the virtual time at which the run ends. If random fault injection (chaos) is on, its schedule depends on that
    /// time, so the run restarts on a new branch. Otherwise past events are unaffected.
    pub fn set_end_time(&mut self, end: Time) {
        let mut run = self.run.clone();
        run.end = end.clamp(Time(1), crate::run::MAX_RUN_LENGTH);
        if run.chaos == sim::command::chaos::ChaosLevel::None {
            self.run.end = run.end;
            self.switch_to_run(run);
        } else {
            self.replace_run(run, "change the length of the run", true);
        }
    }

    /// Changes the chaos level, restarting the run on a new branch.
    pub fn set_chaos(&mut self, chaos: sim::command::chaos::ChaosLevel) {
        let mut run = self.run.clone();
        run.chaos = chaos;
        self.replace_run(run, &format!("chaos {chaos}"), true);
    }

    /// Replaces the run as an undoable edit, on a new branch if `on_new_branch` is true.
    pub(super) fn replace_run(&mut self, run: Run, label: &str, on_new_branch: bool) {
        let branch_run_before_edit = (self.branches[self.current_branch_index].id, self.run.clone());
        if on_new_branch {
            self.save_branch_position();
            self.add_branch(label);
        }
        self.switch_to_run(run);
        if on_new_branch {
            // Otherwise an edit back to the value that the search chose would not count as the user's.
            self.set_own_setup(self.own_setup().as_ref());
        }
        let created_branch = on_new_branch.then(|| self.branches[self.current_branch_index].clone());
        let branch_run_after_edit = (self.branches[self.current_branch_index].id, self.run.clone());
        self.push_undo(UndoEntry {
            label: label.to_owned(),
            branch_run_before_edit,
            branch_run_after_edit,
            created_branch,
            redo_branch_id: None,
        });
    }

    /// Undoes the last edit and forgets it, together with any branch that it created.
    pub fn discard_last_edit(&mut self) {
        let Some(edit) = self.undo_stack.pop() else { return };
        self.restore_branch_and_run(&edit.branch_run_before_edit);
        self.branches.retain(|branch| edit.created_branch.as_ref().is_none_or(|new| new.id != branch.id));
        self.select_branch_by_id(edit.branch_run_before_edit.0);
    }

    /// Makes `run` the current run and starts seeking to the moment shown, or to the target of a seek in progress. The simulation
    /// is kept for as long as the old and new runs agree.
    fn switch_to_run(&mut self, run: Run) {
        let target = self.seek_target.unwrap_or(self.shown_moment);
        let same_start = run.parameters == self.run.parameters
            && (run.seed, run.chaos) == (self.run.seed, self.run.chaos)
            && (run.end_without_moves() == self.run.end_without_moves()
                || run.chaos == sim::command::chaos::ChaosLevel::None);
        let commands: Arc<[TimedCommand]> = enabled_commands(&run.commands).into();
        self.view();
        self.run = run;
        self.seeking_simulation = None;
        self.resimulation_target = RunPosition::START;
        self.expected_trace_digest = None;
        if same_start {
            self.apply_enabled_commands(commands);
        } else {
            self.enabled_commands = commands;
            self.restart();
        }
        self.seek_target = Some(target.min(RunPosition::end_of(self.run.end)));
    }

    /// Restarts the simulation from time zero with an empty trace. The old state stays on display until the next seek finishes.
    fn restart(&mut self) {
        self.ensure_shown_simulation_forked();
        self.shown_state_predates_edit = true;
        let start = self.run.lab().start(self.run.simulator_setup());
        self.latest_simulation = start.fork();
        self.keyframes.discard_all_and_start_from(start);
        self.reset_trace();
    }

    fn reset_trace(&mut self) {
        self.latest_simulated_moment = RunPosition::START;
        self.trace = Trace::default();
        self.trace_version = self.trace_version.wrapping_add(1);
        self.checker = LiveChecker::new(self.run.lab(), &self.run.parameters);
        self.stop_reason = None;
        self.simulate_events_at_time_zero();
    }

    /// Runs the commands scheduled at the very start of the run. Afterwards, `latest_simulation` includes everything at
    /// [`RunPosition::START`].
    fn simulate_events_at_time_zero(&mut self) {
        let mut budget = u64::MAX;
        self.simulate_within_event_budget(RunPosition::START, &mut budget);
    }

    fn ensure_shown_simulation_forked(&mut self) {
        if self.forked_shown_simulation.is_none() {
            self.forked_shown_simulation = Some(self.latest_simulation.fork());
        }
    }

    /// Gives the simulation `commands` as its new list of commands to execute. If it has already reached the first command that
    /// differs from the old list, it is rewound to the last snapshot (keyframe) before that command.
    fn apply_enabled_commands(&mut self, commands: Arc<[TimedCommand]>) {
        let same =
            self.enabled_commands.iter().zip(commands.iter()).take_while(|(old, new)| old == new).count();
        let at = |list: &[TimedCommand]| list.get(same).map(|timed| timed.at);
        let first = match (at(&self.enabled_commands), at(&commands)) {
            (Some(old), Some(new)) => Some(old.min(new)),
            (old, new) => old.or(new),
        };
        // If the run was shortened, discard everything beyond its new end.
        let cut = (self.latest_simulated_moment.at > self.run.end).then(|| RunPosition::end_of(self.run.end));
        let first = match (first, cut) {
            (Some(first), Some(cut)) => Some(first.min(cut)),
            (first, cut) => first.or(cut),
        };
        self.enabled_commands = commands;
        let Some(first) = first else { return };
        if first > self.latest_simulated_moment {
            self.latest_simulation.set_commands(Arc::clone(&self.enabled_commands));
            if let Some(shown_state) = &mut self.forked_shown_simulation {
                shown_state.set_commands(Arc::clone(&self.enabled_commands));
            }
            return;
        }
        self.ensure_shown_simulation_forked();
        self.shown_state_predates_edit = true;
        self.keyframes.retain_before(first);
        let (bound, mut frontier) = self.keyframes.clone_latest_keyframe();
        frontier.set_commands(Arc::clone(&self.enabled_commands));
        self.latest_simulation = frontier;
        let Some(bound) = bound else {
            self.reset_trace();
            return;
        };
        self.truncate_trace_to_latest_simulation();
        self.checker.rebuild_after_truncation(&self.trace, &self.run.parameters);
        self.stop_reason = None;
        self.latest_simulated_moment = bound;
        // The keyframe lacks any command that was added later at exactly its moment.
        self.latest_simulation.advance(bound, u64::MAX, &mut TraceRecorder::for_trace(&mut self.trace));
        self.checker.feed_new_history_steps(&self.trace);
    }

    // --- undo ---

    fn push_undo(&mut self, edit: UndoEntry) {
        self.redo_stack.clear();
        self.undo_stack.push(edit);
        if self.undo_stack.len() > MAX_UNDO_STEPS {
            self.undo_stack.remove(0);
        }
    }

    /// Clears the undo and redo stacks. The edits made so far stay in the run but can no longer be undone.
    pub fn clear_undo_history(&mut self) {
        self.undo_stack.clear();
        self.redo_stack.clear();
    }

    /// The label of the edit that [`Self::undo`] would revert, if any.
    pub fn next_undo_label(&self) -> Option<String> {
        self.undo_stack.last().map(|edit| edit.label.clone())
    }

    /// Reverts the last edit and returns its label, or `None` if there is nothing to undo. The edited run stays available as a
    /// branch. If the edit created that branch, the parent becomes current again, including its commands after the fork. Call
    /// [`Playback::advance_seek_and_checks`] to get back to the current playback position.
    pub fn undo(&mut self) -> Option<String> {
        let mut edit = self.undo_stack.pop()?;
        if edit.created_branch.is_none() && !self.is_prefix_of_another_branch() {
            edit.redo_branch_id = Some(self.save_as_branch(&edit.label));
        }
        self.restore_branch_and_run(&edit.branch_run_before_edit);
        let label = edit.label.clone();
        self.redo_stack.push(edit);
        Some(label)
    }

    /// Reapplies the most recently undone edit and returns its label.
    pub fn redo(&mut self) -> Option<String> {
        let mut edit = self.redo_stack.pop()?;
        if let Some(created_branch) = &edit.created_branch
            && self.branches.iter().all(|branch| branch.id != created_branch.id)
        {
            self.save_branch_position();
            self.branches.push(created_branch.clone());
        }
        self.restore_branch_and_run(&edit.branch_run_after_edit);
        if sim::command::moves::ends_in_mode(&self.run.commands) {
            // Playing does not lead to the move that is redone, so go there.
            self.seek(RunPosition::end_of(self.run.end));
        }
        if let Some(saved_branch) = edit.redo_branch_id.take() {
            self.branches.retain(|branch| branch.id != saved_branch);
            self.select_branch_by_id(edit.branch_run_after_edit.0);
        }
        let label = edit.label.clone();
        self.undo_stack.push(edit);
        Some(label)
    }

    /// Switches to the branch with the ID `id` and makes `run` its run. The pair comes from an entry on the undo or redo stack.
    fn restore_branch_and_run(&mut self, (id, run): &(u64, Run)) {
        if self.branches[self.current_branch_index].id != *id {
            self.save_branch_position();
        }
        let reached = self.branches.iter().find(|branch| branch.id == *id).map(|branch| branch.reached);
        let other = self.branches[self.current_branch_index].id != *id;
        self.select_branch_by_id(*id);
        self.switch_to_run(run.clone());
        if let (true, Some(reached)) = (other, reached) {
            self.resimulation_target = reached;
        }
    }

    // --- branches ---

    /// All branches, including the current one.
    pub fn branches(&self) -> &[TimelineBranch] {
        &self.branches
    }

    /// The index of the current branch in [`Self::branches`].
    pub fn current_branch_index(&self) -> usize {
        self.current_branch_index
    }

    /// Saves the run and playback position in the current branch before switching away from it.
    fn save_branch_position(&mut self) {
        let branch = &mut self.branches[self.current_branch_index];
        branch.run = self.run.clone();
        branch.shown = self.shown_moment;
        branch.reached = self.latest_simulated_moment;
    }

    /// Whether another branch's run is the current run plus zero or more later commands, with the same parameters, seed, chaos
    /// level and length. An undo normally saves the current run as a branch, but skips that if this is true. A series of undos
    /// therefore saves only the longest version.
    fn is_prefix_of_another_branch(&self) -> bool {
        let same = |run: &Run| {
            run.parameters == self.run.parameters
                && (run.seed, run.chaos) == (self.run.seed, self.run.chaos)
                && run.end_without_moves() == self.run.end_without_moves()
                && run.commands.starts_with(&self.run.commands)
        };
        self.branches
            .iter()
            .enumerate()
            .any(|(at, branch)| at != self.current_branch_index && same(&branch.run))
    }

    /// Saves the current run as a new branch without switching to it. Returns the new branch's ID.
    fn save_as_branch(&mut self, name: &str) -> u64 {
        let (current, reached) = (self.branches[self.current_branch_index].id, self.latest_simulated_moment);
        self.add_branch(name);
        let index = self.current_branch_index;
        self.branches[index].reached = reached;
        let id = self.branches[index].id;
        self.select_branch_by_id(current);
        id
    }

    /// Adds a branch and makes it current, evicting an old branch if necessary.
    fn add_branch(&mut self, name: &str) {
        let own_setup = self.branches[self.current_branch_index].own_setup.clone();
        if self.branches.len() >= MAX_BRANCHES {
            let current = self.branches[self.current_branch_index].id;
            let oldest =
                self.branches.iter().skip(1).position(|branch| !branch.named && branch.id != current);
            self.branches.remove(oldest.map_or(1, |at| at + 1));
        }
        let id = self.branches.iter().map(|branch| branch.id).max().unwrap_or(0) + 1;
        let id = id.max(
            self.redo_stack
                .iter()
                .filter_map(|edit| edit.created_branch.as_ref())
                .map(|b| b.id + 1)
                .max()
                .unwrap_or(0),
        );
        self.branches.push(TimelineBranch {
            name: name.to_owned(),
            run: self.run.clone(),
            shown: self.shown_moment,
            reached: self.shown_moment,
            left: Some(self.shown_moment),
            named: false,
            id,
            own_setup,
        });
        self.current_branch_index = self.branches.len() - 1;
    }

    fn select_branch_by_id(&mut self, id: u64) {
        match self.branches.iter().position(|branch| branch.id == id) {
            Some(at) => self.current_branch_index = at,
            None => {
                // The branch was evicted, so recreate it from the current run.
                let mut branch = TimelineBranch::initial(self.run.clone());
                branch.id = id;
                branch.name = "earlier".to_owned();
                self.branches.push(branch);
                self.current_branch_index = self.branches.len() - 1;
            }
        }
    }

    /// Switches to the branch at `branch_index` and starts seeking to the moment that the user last saw there. Later calls to
    /// [`Playback::advance_seek_and_checks`] simulate the branch again, as far as it had been simulated before.
    pub fn switch_to_branch(&mut self, branch_index: usize) {
        if branch_index >= self.branches.len() || branch_index == self.current_branch_index {
            return;
        }
        self.save_branch_position();
        self.current_branch_index = branch_index;
        let TimelineBranch { run, shown, reached, .. } = self.branches[branch_index].clone();
        self.switch_to_run(run);
        self.resimulation_target = reached;
        self.seek(shown);
    }

    /// Renames the branch at this index. The name is truncated to 60 characters.
    pub fn rename_branch(&mut self, branch: usize, name: &str) {
        if let Some(branch) = self.branches.get_mut(branch) {
            branch.name = name.chars().take(60).collect();
            branch.named = true;
        }
    }

    /// Removes the branch at this index unless it is the current one. Returns true if it was removed.
    pub fn remove_branch(&mut self, branch: usize) -> bool {
        if branch >= self.branches.len() || branch == self.current_branch_index {
            return false;
        }
        let current = self.branches[self.current_branch_index].id;
        self.branches.remove(branch);
        self.select_branch_by_id(current);
        true
    }
}
