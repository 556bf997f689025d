//! Gives moves their times in a run's list of commands, and postpones the scripted commands that wait for them.

use crate::format::text_format::{ParseRunErrorKind, parse_timed_command};
use crate::run::{DEFAULT_MAX_EVENTS, Run};
use sim::command::chaos::ChaosLevel;
use sim::command::moves::{ModeCommand, ends_in_mode, is_on_after, with_mode};
use sim::command::{TimedCommand, parse_command};
use sim::lab::{RunSetup, StopReason};
use sim::time::{RunPosition, Span};
use sim::trace::TraceRecorder;

/// Parses a script's line, given the `earlier` ones. In move mode it needs no time, and then follows the previous command.
///
/// # Errors
/// Fails if the time or the command is malformed.
pub fn parse_script_command(text: &str, earlier: &[TimedCommand]) -> Result<TimedCommand, ParseRunErrorKind> {
    let has_time = text.trim_start().starts_with(|first: char| !first.is_alphabetic());
    match earlier.iter().rfind(|timed| !timed.disabled) {
        Some(previous) if !has_time && ends_in_mode(earlier) => {
            Ok(TimedCommand::new(previous.at, parse_command(text)?))
        }
        _ => parse_timed_command(text),
    }
}

/// If a script lists several moves at one time, gives each the time at which it happens. Later commands and the run's end are
/// postponed accordingly. This simulates the run up to its last move.
pub fn place_moves(run: &mut Run) {
    if has_simultaneous_moves(&run.commands) {
        let commands = crate::on_demand::call(|| placed_commands(run));
        run.set_commands_keeping_length(commands);
    }
}

fn has_simultaneous_moves(commands: &[TimedCommand]) -> bool {
    let enabled = || commands.iter().filter(|timed| !timed.disabled);
    let mut pairs = enabled().zip(with_mode(enabled()).skip(1));
    pairs.any(|(previous, (timed, is_move))| is_move && timed.at.at == previous.at.at)
}

fn placed_commands(run: &Run) -> Vec<TimedCommand> {
    let mut simulation = run.lab().start(RunSetup { commands: [].into(), ..run.simulator_setup() });
    let mut commands = run.commands.clone();
    let mut postponement = Span::ZERO;
    let mut is_on = false;
    let mut is_stuck = false;

    for timed in &mut commands {
        timed.at.at += postponement;
        if timed.disabled || is_stuck {
            continue;
        }
        if let Some(earliest) = simulation.position_for_move(&timed.command) {
            postponement = postponement + earliest.at.since(timed.at.at);
            timed.at = RunPosition::at(earliest.at.max(timed.at.at));
        }

        simulation.add_commands(std::slice::from_ref(timed));
        is_on = is_on_after(is_on, timed);
        if is_on {
            let budget = DEFAULT_MAX_EVENTS.saturating_sub(simulation.events().0);
            let stop = simulation.advance(
                RunPosition::end_of(timed.at.at),
                budget,
                &mut TraceRecorder::discarding(),
            );
            is_stuck = stop != StopReason::NoMoreEvents;
        } else if simulation.is_taking_moves() {
            simulation.advance(timed.at, u64::MAX, &mut TraceRecorder::discarding());
        }
    }
    TimedCommand::sort(&mut commands);
    commands
}

/// The run's random faults, each at the time to which the moves postpone it. If the mode never ends, the later ones are left out.
pub(crate) fn random_faults(run: &Run) -> Vec<TimedCommand> {
    if run.chaos == ChaosLevel::None {
        return Vec::new();
    }
    let mut faults = run.lab().start(run.simulator_setup()).chaos().to_vec();
    let mut entered = None;
    for timed in &run.commands {
        match (entered, is_on_after(entered.is_some(), timed)) {
            (None, true) => entered = Some(timed.at),
            (Some(entry), false) => {
                for fault in faults.iter_mut().filter(|fault| fault.at > entry) {
                    fault.at.at += timed.at.at.since(entry.at);
                }
                entered = None;
            }
            _ => {}
        }
    }
    faults.retain(|fault| entered.is_none_or(|entry| fault.at <= entry));
    faults
}

/// Returns `commands` with `next` after the first `ran` enabled ones. It enters the mode or is a move, and replaces any later moves.
///
/// The scripted commands that have not run keep their distance from the last move. They are disabled while the mode is on, since
/// they would otherwise be moves. A disabled `moves off` goes before them, to tell them from commands that the user disabled.
pub(crate) fn commands_with_move(
    commands: &[TimedCommand],
    ran: usize,
    next: TimedCommand,
) -> Vec<TimedCommand> {
    let enabled_indices = (0..commands.len()).filter(|index| !commands[*index].disabled);
    let (past, future) = commands.split_at(enabled_indices.take(ran).last().map_or(0, |index| index + 1));
    let now = next.at;
    let was_on = ends_in_mode(past);
    let is_on = is_on_after(was_on, &next);

    // The waiting commands follow the end of the mode, and an enabled end takes precedence over a disabled one.
    let real_exit = future.iter().position(|timed| !is_on_after(true, timed));
    let exit = real_exit.or_else(|| future.iter().rposition(is_exit)).filter(|_| was_on);
    let (skipped, scripted, waiting_since) = match exit {
        Some(index) => (&future[..index], &future[index + 1..], future[index].at.at),
        None if was_on => (future, &[][..], now.at),
        None => (future, future, now.at),
    };
    let are_set_aside = was_on && real_exit.is_none();
    let postpone = |timed: &TimedCommand| {
        let at = RunPosition { at: now.at + timed.at.at.since(waiting_since), ..timed.at };
        TimedCommand { at: at.max(now), command: timed.command.clone(), disabled: is_on }
    };
    let scripted = scripted.iter().take_while(|timed| !is_on_after(false, timed));
    let waiting = Vec::from_iter(scripted.filter(|timed| timed.disabled == are_set_aside).map(postpone));

    // What the user disabled stays disabled, and before the marker.
    let mut edited = past.to_vec();
    let switched_off = skipped.iter().filter(|timed| timed.disabled && !is_exit(timed));
    edited.extend(switched_off.filter(|timed| waiting.is_empty() || timed.at <= now).cloned());
    edited.push(next);
    if is_on && !waiting.is_empty() {
        edited.push(TimedCommand { at: now, command: ModeCommand::Off.into(), disabled: true });
    }
    edited.extend(waiting);
    TimedCommand::sort(&mut edited);
    edited
}

/// Whether `timed` is `moves off`, enabled or not.
fn is_exit(timed: &TimedCommand) -> bool {
    ModeCommand::of(&timed.command) == Some(ModeCommand::Off)
}
