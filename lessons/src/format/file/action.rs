//! The actions of a step's `first:`, `do:` and `demo:` lines, and of its controls. `session` performs them.

use std::fmt;

use sim::Span;

use crate::condition::Condition;
use crate::format::header::LabRunSpec;
use crate::session::staged_challenges::parse_absolute_or_relative_reference;
use crate::task::orders::OrderAction;

pub(super) const CONTINUE_USAGE: &str = "“continue” belongs in a “first:” line and names a step, as in “continue #elect” or \
     “continue election.md~elect”";

/// An action in a step's setup or recorded solution.
#[derive(Clone, Debug, PartialEq)]
pub enum StepAction {
    /// Issue a command in the simulator's syntax. Setting a parameter that cannot change during a run restarts the run.
    Command {
        command: sim::Command,
        /// The author's wording, which messages and pages quote.
        text: String,
    },
    /// `lab paxos 1 seed=3` starts a new run.
    Lab(LabRunSpec),
    /// `replay NAME` opens a recording.
    Replay(String),
    /// `drag timeout=2s` moves one of the handles that the step's scene offers.
    Drag {
        handle: String,
        value: String,
    },
    Orders(OrderAction),
    /// `continue LESSON~STEP` carries the learner's program over. `lesson` is `None` for a step of the same lesson.
    Continue {
        lesson: Option<String>,
        step: String,
    },
    /// Let this much time pass.
    Wait(Span),
    /// Let time pass until this holds.
    Until(Condition),
    /// Rewind the run to the start of the step with this ID.
    Back(String),
    /// Move the playback to the time that this expression evaluates to. Written as `look EXPRESSION`.
    Look(Condition),
    /// Make the nodes run the source code that the lesson defines under this name, and replay the run from the start.
    Program(String),
    /// Search this many generated runs of the current program for a guarantee violation. The action succeeds if none has one. See
    /// [`run::Playback::violation_free_search_run_count`].
    Search(u64),
}

impl fmt::Display for StepAction {
    /// Formats the action as it is written in a lesson.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            StepAction::Command { text, .. } => f.write_str(text),
            StepAction::Lab(spec) => write!(f, "lab {spec}"),
            StepAction::Replay(name) => write!(f, "replay {name}"),
            StepAction::Drag { handle, value } => write!(f, "drag {handle}={value}"),
            StepAction::Orders(action) => action.fmt(f),
            StepAction::Continue { lesson: Some(lesson), step } => write!(f, "continue {lesson}~{step}"),
            StepAction::Continue { lesson: None, step } => write!(f, "continue #{step}"),
            StepAction::Wait(span) => write!(f, "wait {}", span.to_command_syntax()),
            StepAction::Until(condition) => write!(f, "until {condition}"),
            StepAction::Back(step) => write!(f, "back #{step}"),
            StepAction::Look(moment) => write!(f, "look {moment}"),
            StepAction::Program(name) => write!(f, "program {name}"),
            StepAction::Search(runs) => write!(f, "search {runs}"),
        }
    }
}

impl StepAction {
    /// Parses an action that needs no checks against the rest of its lesson. Whatever is no other action is a simulator command.
    pub(super) fn parse_command(text: &str) -> Result<Self, String> {
        match text.split_once(char::is_whitespace).map(|(verb, rest)| (verb, rest.trim_start())) {
            Some(("lab", spec)) => {
                let spec = LabRunSpec::parse(spec)?;
                spec.to_run()?;
                Ok(Self::Lab(spec))
            }
            // An outside lab may have a command called `drag`, which has an actor next.
            Some(("drag", rest))
                if let Some((handle, value)) = rest.split_once('=')
                    && !handle.contains(' ') =>
            {
                Ok(Self::Drag { handle: handle.to_owned(), value: value.to_owned() })
            }
            Some((verb @ ("check" | "guide"), rest))
                if let Some(scope) = rest.strip_prefix("orders")
                    && (scope.is_empty() || scope.starts_with(' ')) =>
            {
                run::on_demand::call(|| OrderAction::parse_check(scope, verb == "guide")).map(Self::Orders)
            }
            Some(("open", "failure")) => Ok(Self::Orders(OrderAction::OpenFailure)),
            Some(("replay", name)) => {
                crate::library::recordings::find(name).map(|_| Self::Replay(name.to_owned()))
            }
            Some(("continue", reference)) => {
                let (lesson, step) = parse_absolute_or_relative_reference(reference).ok_or(CONTINUE_USAGE)?;
                Ok(Self::Continue { lesson: lesson.map(str::to_owned), step: step.to_owned() })
            }
            _ => {
                let command = sim::command::parse_command(text).map_err(|error| error.to_string())?;
                Ok(Self::Command { command, text: text.to_owned() })
            }
        }
    }

    /// The simulator's command that this action issues, with any former names as they were written.
    pub(crate) fn command(&self) -> Option<&sim::Command> {
        if let Self::Command { command, .. } = self { Some(command) } else { None }
    }
}
