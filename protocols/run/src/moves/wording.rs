//! The words for moves.

use super::{Caveat, MoveKind};
use sim::command::moves::{ModeCommand, split_timer};
use sim::command::{ActorSelector, Command, MessageSelector};
use sim::kit::capitalized;
use sim::names::{DisplayNames, NameKind};
use sim::trace::Trace;
use sim::trace::timeline_data::ExecutedCommand;
use std::fmt;

impl fmt::Display for Caveat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::OutsideFaultModel => "This fault is outside the lab's fault model.",
            Self::LateMessage => "This makes a message late, and the protocol assumes timely messages.",
            Self::LateTimer => {
                "This overtakes an earlier deadline, and the protocol assumes that nodes act on time."
            }
        })
    }
}

impl MoveKind {
    pub fn of(command: &Command) -> Self {
        match command {
            Command::Deliver(_) => Self::Deliver,
            Command::Drop(_) => Self::Drop,
            Command::Duplicate(_) => Self::Duplicate,
            Command::Fire { .. } => Self::Fire,
            Command::Crash { .. } => Self::Crash,
            Command::Restart(_) | Command::Resume(_) => Self::Restart,
            Command::LabCommand { who: ActorSelector::Actor(actor), .. } if actor.is_client() => {
                Self::Request
            }
            Command::Moves(ModeCommand::Sync(_)) => Self::Sync,
            _ => Self::Other,
        }
    }
}

/// The label and the sentence of a move.
pub(super) fn describe(names: DisplayNames, command: &Command) -> (String, String) {
    let with_object = |verb: &str, object: String| (verb.to_owned(), format!("{verb} {object}"));
    match command {
        Command::Deliver(which) => with_object("Deliver", describe_message(names, which)),
        Command::Drop(which) => with_object("Drop", describe_message(names, which)),
        Command::Duplicate(which) => with_object("Duplicate", describe_message(names, which)),
        Command::Crash { who, .. } => with_object("Crash", who.to_string()),
        Command::Restart(who) => with_object("Restart", who.to_string()),
        Command::Resume(who) => with_object("Resume", who.to_string()),
        Command::Fire { who, timer } if &**timer == "think" => {
            ("Start next request".to_owned(), format!("Start {who}'s next request"))
        }
        Command::Fire { who, timer } => {
            let (kind, number) = split_timer(timer);
            let title = timer_title(names, kind, number);
            (format!("Fire {title}"), format!("Fire {who}'s {title}"))
        }
        Command::Moves(ModeCommand::Sync(node)) => {
            ("Finish sync".to_owned(), format!("Finish {node}'s disk sync"))
        }
        _ => (command.to_string(), as_sentence(&names.describe_command(command))),
    }
}

/// Describes a command as a clause. As a move, a delivery or a timer is not early, as it otherwise is.
pub fn describe_command(names: DisplayNames, command: &Command, is_move: bool) -> String {
    match command {
        Command::Deliver(which) if is_move => format!("{} is delivered", describe_message(names, which)),
        Command::Fire { who, timer } if is_move => {
            let (kind, number) = split_timer(timer);
            format!("{who}'s {} fires", timer_title(names, kind, number))
        }
        _ => names.describe_command(command),
    }
}

/// Like [`describe_command`], for a command in `trace`.
pub fn describe_executed(trace: &Trace, mark: &ExecutedCommand) -> String {
    match sim::command::moves::record(trace, mark.event).and(mark.command.as_ref()) {
        Some(command) => describe_command(trace.names(), command, true),
        None => mark.describe(trace.names()),
    }
}

/// Capitalises a clause, unless it starts with an ID such as `c1`.
fn as_sentence(clause: &str) -> String {
    let starts_with_id = clause.as_bytes().get(1).is_some_and(u8::is_ascii_digit);
    if starts_with_id { clause.to_owned() } else { capitalized(clause) }
}

pub(super) fn timer_title(names: DisplayNames, kind: &str, number: u32) -> String {
    let title = names.title(NameKind::Timer, kind);
    if number == 1 { format!("{title} timer") } else { format!("{title} timer {number}") }
}

/// Such as `n1's RequestVote to n2`, or `n1's second RequestVote to n2`.
fn describe_message(names: DisplayNames, which: &MessageSelector) -> String {
    let noun = which.kind.as_deref().map_or("message".into(), |kind| {
        let paper_name = names.get(NameKind::Message, kind).and_then(|name| name.paper_name());
        paper_name.map_or_else(|| names.title(NameKind::Message, kind), Into::into)
    });
    let owner = which.from.as_ref().map_or("the".to_owned(), |from| format!("{from}'s"));
    let position =
        if which.number > 1 { format!(" {}", sim::kit::ordinal(which.number.into())) } else { String::new() };
    let receiver = which.to.as_ref().map(|to| format!(" to {to}")).unwrap_or_default();
    format!("{owner}{position} {noun}{receiver}")
}
