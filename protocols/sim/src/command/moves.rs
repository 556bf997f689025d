//! Move mode ("be the network"), in which nothing happens until a command makes it happen.
//!
//! Between `moves on` and `moves off`, every command is a *move*. A move has an instant of its own: the next whole millisecond,
//! or the deadline of the timer that it fires. Its handler happens at that instant, and so do the syncs that it starts and the
//! messages that the actor sends to itself, unless the [`Granularity`] makes them moves. Other messages, timers, random faults
//! and the ends of faults wait.
//!
//! A move that lets time pass while something else is due is [late](Lateness), which is a fault. Delivering and firing are not.

use crate::command::syntax::{ActorSelector, Command, MessageSelector, TimedCommand};
use crate::ids::{ActorId, EventId, MessageId};
use crate::time::{Span, Time};
use crate::trace::Trace;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::sync::Arc;

/// The first word of a [`ModeCommand`].
pub const KEYWORD: &str = "moves";

/// What waits for a move, from the coarsest to the finest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Granularity {
    /// `moves on`: timers, and messages to other actors.
    #[default]
    Plain,
    /// `moves on syncs`: disk syncs as well.
    Syncs,
    /// `moves on all`: an actor's messages to itself as well. A message can also be delivered to a crashed node, which loses it.
    All,
}

/// A command that starts with `moves`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ModeCommand {
    On(Granularity),
    /// `moves off`.
    Off,
    /// `moves sync n1` finishes the node's oldest sync.
    Sync(ActorId),
}

impl ModeCommand {
    pub fn of(command: &Command) -> Option<Self> {
        if let Command::Moves(command) = command { Some(*command) } else { None }
    }

    /// Parses the words after [`KEYWORD`].
    pub(crate) fn from_words<'a>(mut words: impl Iterator<Item = &'a str>) -> Option<Self> {
        match [words.next(), words.next(), words.next()] {
            [Some("on"), None, _] => Some(Self::On(Granularity::Plain)),
            [Some("on"), Some("syncs"), None] => Some(Self::On(Granularity::Syncs)),
            [Some("on"), Some("all"), None] => Some(Self::On(Granularity::All)),
            [Some("off"), None, _] => Some(Self::Off),
            [Some("sync"), Some(node), None] => node.parse().ok().map(Self::Sync),
            _ => None,
        }
    }

    /// The words after [`KEYWORD`].
    pub(crate) fn words(self) -> Vec<Arc<str>> {
        match self {
            Self::On(Granularity::Plain) => vec!["on".into()],
            Self::On(Granularity::Syncs) => vec!["on".into(), "syncs".into()],
            Self::On(Granularity::All) => vec!["on".into(), "all".into()],
            Self::Off => vec!["off".into()],
            Self::Sync(node) => vec!["sync".into(), node.to_string().into()],
        }
    }

    pub(crate) fn describe(self) -> String {
        match self {
            Self::On { .. } => "the run starts to wait for moves".to_owned(),
            Self::Off => "the run plays on by itself".to_owned(),
            Self::Sync(node) => format!("{node}'s disk finishes a sync"),
        }
    }
}

impl From<ModeCommand> for Command {
    fn from(command: ModeCommand) -> Self {
        Command::Moves(command)
    }
}

/// Whether the mode is on after `timed`, given whether it was on before.
pub fn is_on_after(was_on: bool, timed: &TimedCommand) -> bool {
    match ModeCommand::of(&timed.command).filter(|_| !timed.disabled) {
        Some(ModeCommand::On { .. }) => true,
        Some(ModeCommand::Off) => false,
        Some(ModeCommand::Sync(_)) | None => was_on,
    }
}

/// Whether the mode is on after all of `commands`, which are in the order in which they run.
pub fn ends_in_mode<'a>(commands: impl IntoIterator<Item = &'a TimedCommand>) -> bool {
    commands.into_iter().fold(false, is_on_after)
}

/// Pairs each of `commands` with whether it is a move, because the mode is on when it runs.
pub fn with_mode<'a>(
    commands: impl IntoIterator<Item = &'a TimedCommand>,
) -> impl Iterator<Item = (&'a TimedCommand, bool)> {
    commands.into_iter().scan(false, |is_on, timed| {
        let was_on = std::mem::replace(is_on, is_on_after(*is_on, timed));
        Some((timed, was_on))
    })
}

/// Whether `command`, as a move, only chooses which of the waiting events happens next.
pub fn only_chooses_order(command: &Command) -> bool {
    matches!(command, Command::Deliver(_) | Command::Fire { .. }) || ModeCommand::of(command).is_some()
}

/// Leaves out the commands that enter or leave the mode, and the moves that [only choose the order](only_chooses_order).
pub fn without_ordering_moves<'a>(
    commands: impl IntoIterator<Item = &'a TimedCommand>,
) -> impl Iterator<Item = &'a TimedCommand> {
    let is_kept = |timed: &TimedCommand, is_move: bool| {
        if is_move { !only_chooses_order(&timed.command) } else { ModeCommand::of(&timed.command).is_none() }
    };
    with_mode(commands).filter_map(move |(timed, is_move)| is_kept(timed, is_move).then_some(timed))
}

/// The virtual time that `commands` spend in the mode.
pub fn time_in_mode(commands: &[TimedCommand]) -> Span {
    let (mut total, mut previous) = (Span::ZERO, Time::ZERO);
    for (timed, is_move) in with_mode(commands.iter().filter(|timed| !timed.disabled)) {
        if is_move {
            total = total + timed.at.at.since(previous);
        }
        previous = timed.at.at;
    }
    total
}

/// Splits the timer of a `fire` command, such as `retry #2`, into its name and its position among the timers of that name.
pub fn split_timer(timer: &str) -> (&str, u32) {
    let numbered = timer.split_once(" #").and_then(|(name, number)| Some((name, number.parse().ok()?)));
    numbered.unwrap_or((timer, 1))
}

/// The inverse of [`split_timer`].
pub(crate) fn join_timer(name: &str, number: u32) -> Arc<str> {
    if number == 1 { name.into() } else { format!("{name} #{number}").into() }
}

/// Everything that a move can choose from.
#[derive(Clone, Debug, PartialEq)]
pub struct Waiting {
    /// Oldest first.
    pub messages: Vec<WaitingMessage>,
    /// The timers of the actors that are up, by actor and then oldest first.
    pub timers: Vec<WaitingTimer>,
    /// The nodes that have an unfinished sync.
    pub syncs: Vec<ActorId>,
    pub granularity: Granularity,
}

#[derive(Clone, Debug, PartialEq)]
pub struct WaitingMessage {
    pub id: MessageId,
    /// Selects it in `deliver`, `drop` and `duplicate`.
    pub selector: MessageSelector,
    pub obstacle: Option<Obstacle>,
    /// What delivering it would make late.
    pub lateness: Option<Lateness>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct WaitingTimer {
    pub actor: ActorId,
    /// The ID of its kind, or the name that a program gave it.
    pub kind: Arc<str>,
    /// Its position among the actor's timers of that kind, from 1 for the oldest.
    pub number: u32,
    /// See [`Timer::is_load`](crate::protocol::Timer::is_load).
    pub is_load: bool,
    pub due: Time,
    /// What firing it would make late.
    pub lateness: Option<Lateness>,
}

impl WaitingTimer {
    /// The command that fires it.
    pub fn command(&self) -> Command {
        Command::Fire { who: ActorSelector::Actor(self.actor), timer: join_timer(&self.kind, self.number) }
    }
}

/// Why a waiting message cannot be delivered now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// Its link is FIFO, and has an older message.
    BehindOlderMessage,
    Partition,
    ReceiverDown,
    ReceiverPaused,
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::BehindOlderMessage => "the link is FIFO, so an older message must go first",
            Self::Partition => "a partition blocks the link",
            Self::ReceiverDown => "the receiver is down",
            Self::ReceiverPaused => "the receiver is paused",
        })
    }
}

/// What a move keeps waiting for longer than a healthy cluster would.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lateness {
    /// A message between these actors, as `delay` would.
    Message { from: ActorId, to: ActorId },
    /// A timer or a sync of this actor, as `pause` would.
    Actor(ActorId),
}

/// What the trace holds, outside its hash, about a command that ran in the mode.
#[derive(Clone, Debug, PartialEq)]
pub struct MoveRecord {
    /// The message that it delivered, dropped or duplicated.
    pub message: Option<MessageId>,
    pub lateness: Option<Lateness>,
}

/// The record of the command at `event`, or `None` if that command was not a move.
pub fn record(trace: &Trace, event: EventId) -> Option<&MoveRecord> {
    trace.annotation(event)
}
