//! Turns a new value of a picture's [`Handle`] into an edit of the run.

use sim::command::{ActorSelector, ClockChange, Command, TimedCommand};
use sim::ids::ActorId;
use sim::time::{RunPosition, Span, Time};
use sim::whiteboard::{Handle, HandleEdit, HandleUnit};

use super::{Playback, RunEditError};
use crate::run::{MAX_COMMANDS, Run};

/// When a dragged clock is set. No command works at the very start, before the nodes have started.
const CLOCK_STEP_POSITION: RunPosition = RunPosition::at(Time::millis(1));

impl Playback {
    /// Gives `handle` a new value, as one undoable edit that keeps the time shown. Returns whether the run changed. Call
    /// [`Playback::advance_seek_and_checks`] to replay it.
    ///
    /// # Errors
    /// Fails if the lab does not accept the value, or if the run has no room for another command.
    pub fn move_handle(&mut self, handle: &Handle, value: i64) -> Result<bool, RunEditError> {
        if value == handle.value {
            return Ok(false);
        }

        let mut shown = self.seek_target.unwrap_or(self.shown_moment);
        let mut run = self.run.clone();
        let added = match &handle.edit {
            HandleEdit::Setting(id) => {
                change_setting(&mut run, id, &format_setting(handle.unit, value), shown)?;
                None
            }
            HandleEdit::ClockOffset(actor) => step_clock(&mut run, *actor, value - handle.value),
            HandleEdit::TimeOf(command) => {
                let is_in_reach = |at: Time| {
                    let nanos = at.0.cast_signed();
                    nanos == handle.value || handle.range.contains(&nanos)
                };
                run.commands.retain(|timed| timed.command != *command || !is_in_reach(timed.at.at));
                Some(TimedCommand::new(RunPosition::at(Time(value.max(0).cast_unsigned())), command.clone()))
            }
            HandleEdit::LastWordOf(command) => {
                // The command needs the rest of this instant to run.
                shown = RunPosition::end_of(shown.at);
                Some(repeat_with_last_word(&mut run, command, value, shown.at))
            }
        };

        if let Some(timed) = added {
            self.validate_command(&timed.command)?;
            if run.commands.len() >= MAX_COMMANDS {
                return Err(RunEditError::TooManyCommands);
            }
            if !run.has_room_for_command(format!("at {} {}\n", timed.at, timed.command).len()) {
                return Err(RunEditError::RunTooLong);
            }
            run.commands.push(timed);
            run.sort_commands();
        }

        let has_changed = run != self.run;
        if has_changed {
            self.replace_run(run, &format!("drag “{}”", handle.name), false);
            self.seek(shown);
        }
        Ok(has_changed)
    }

    /// Whether the state shown is still that of the run before its latest edit.
    pub fn is_replaying_edit(&self) -> bool {
        self.shown_state_predates_edit
    }
}

fn format_setting(unit: HandleUnit, value: i64) -> String {
    match unit {
        HandleUnit::Nanoseconds => Span(value.max(0).cast_unsigned()).to_command_syntax(),
        HandleUnit::Count | HandleUnit::Degrees => value.to_string(),
    }
}

/// Changes a setting where it got the value that it has at `shown`: in a `set` command, or else at the start.
fn change_setting(run: &mut Run, id: &str, text: &str, shown: RunPosition) -> Result<(), RunEditError> {
    let mut parameters = run.parameters.clone();
    parameters.set(id, text)?;

    let past = run.commands.iter_mut().rev().filter(|timed| !timed.disabled && timed.at <= shown);
    let mut values = past.filter_map(|timed| match &mut timed.command {
        Command::Set { parameter, value } if **parameter == *id => Some(value),
        _ => None,
    });
    match values.next() {
        Some(value) => *value = text.into(),
        None => run.parameters = parameters,
    }
    Ok(())
}

/// Removes the step that earlier drags gave a clock. Returns the step that replaces it, unless that would be zero.
fn step_clock(run: &mut Run, actor: ActorId, nanos: i64) -> Option<TimedCommand> {
    let who = ActorSelector::Actor(actor);
    let mut total = nanos;
    run.commands.retain(|timed| match &timed.command {
        Command::Clock { who: other, change: ClockChange::Step(step), .. }
            if *other == who && timed.at == CLOCK_STEP_POSITION && !timed.disabled =>
        {
            total = total.saturating_add(*step);
            false
        }
        _ => true,
    });

    let command = Command::Clock { who, change: ClockChange::Step(total), span: None };
    (total != 0).then(|| TimedCommand::new(CLOCK_STEP_POSITION, command))
}

/// Returns `command` with `value` appended, after the other commands at `now`. It replaces one at `now` with another value.
fn repeat_with_last_word(run: &mut Run, command: &Command, value: i64, now: Time) -> TimedCommand {
    let is_same_but_for_value = |other: &Command| {
        let mut other = other.clone();
        if let Command::LabCommand { words, .. } = &mut other {
            words.pop();
        }
        other == *command
    };
    run.commands.retain(|timed| timed.at.at != now || !is_same_but_for_value(&timed.command));

    let mut command = command.clone();
    if let Command::LabCommand { words, .. } = &mut command {
        words.push(value.to_string().into());
    }
    let latest = run.commands.iter().map(|timed| timed.at).filter(|position| position.at == now).max();
    TimedCommand::new(latest.unwrap_or(RunPosition::at(now)), command)
}
