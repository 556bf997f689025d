//! The typed form of [`StepAction::Command`]. The released [`StepAction`] cannot gain variants, so that one holds the source text
//! of several kinds of action. Add a new kind here, and perform it in `session`.

use crate::format::file::StepAction;
use crate::format::header::LabRunSpec;
use crate::session::staged_challenges::parse_absolute_or_relative_reference;
use crate::task::orders::OrderAction;

pub(crate) const CONTINUE_USAGE: &str = "“continue” belongs in a “first:” line and names a step, as in “continue #elect” or \
     “continue election.md~elect”";

pub(crate) enum StepCommand<'a> {
    Simulator(sim::Command),
    /// `lab paxos 1 seed=3` starts a new run.
    Lab(LabRunSpec),
    /// `drag timeout=2s` moves one of the handles that the step's scene offers.
    Drag {
        handle: &'a str,
        value: &'a str,
    },
    Orders(OrderAction),
    /// `replay NAME` opens a recording.
    Replay(&'a str),
    /// `continue LESSON~STEP` carries the learner's program over. `lesson` is `None` for a step of the same lesson.
    Continue {
        lesson: Option<&'a str>,
        step: &'a str,
    },
}

impl<'a> StepCommand<'a> {
    pub fn parse(text: &'a str) -> Result<Self, String> {
        match text.split_once(char::is_whitespace).map(|(verb, rest)| (verb, rest.trim_start())) {
            Some(("lab", spec)) => LabRunSpec::parse(spec).map(Self::Lab),
            // An outside lab may have a command called `drag`, which has an actor next.
            Some(("drag", rest))
                if let Some((handle, value)) = rest.split_once('=')
                    && !handle.contains(' ') =>
            {
                Ok(Self::Drag { handle, value })
            }
            Some((verb @ ("check" | "guide"), rest))
                if let Some(scope) = rest.strip_prefix("orders")
                    && (scope.is_empty() || scope.starts_with(' ')) =>
            {
                run::on_demand::call(|| OrderAction::parse_check(scope, verb == "guide")).map(Self::Orders)
            }
            Some(("open", "failure")) => Ok(Self::Orders(OrderAction::OpenFailure)),
            Some(("replay", name)) => crate::library::recordings::find(name).map(|_| Self::Replay(name)),
            Some(("continue", reference)) => {
                let (lesson, step) = parse_absolute_or_relative_reference(reference).ok_or(CONTINUE_USAGE)?;
                Ok(Self::Continue { lesson, step })
            }
            _ => sim::command::parse_command(text).map(Self::Simulator).map_err(|error| error.to_string()),
        }
    }
}

impl StepAction {
    pub(crate) fn command(&self) -> Option<StepCommand<'_>> {
        let StepAction::Command(text) = self else { return None };
        StepCommand::parse(text).ok()
    }
}
