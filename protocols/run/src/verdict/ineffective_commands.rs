//! Commands that had no effect or did not complete. The run continues regardless, so they must be reported to the user.

use crate::run::Run;
use serde::Serialize;
use sim::command::{CommandGoal, GoalOutcome};
use sim::ids::EventId;
use sim::time::{RunPosition, Time};
use sim::trace::Trace;
use sim::trace::timeline_data::{ExecutedCommand, TimelineActorState};

/// A command that had no effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct IneffectiveCommand {
    /// When it was scheduled, in command syntax: `1.5s`.
    pub at: String,
    /// The command's text.
    pub command: String,
    /// Why it had no effect.
    pub why: String,
}

impl IneffectiveCommand {
    fn new(mark: &ExecutedCommand, why: String) -> Self {
        Self { at: RunPosition::at(mark.at).to_string(), command: mark.text.to_string(), why }
    }
}

/// A command that was accepted, but has failed or is unfinished. It may have had part of its effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct IncompleteCommand {
    #[serde(flatten)]
    pub issued: IneffectiveCommand,
    #[serde(flatten)]
    pub status: IncompleteStatus,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "status", rename_all = "lowercase")]
pub enum IncompleteStatus {
    Failed { failed_at_ns: u64 },
    Unfinished,
}

impl IncompleteCommand {
    /// What to say after the command, such as `failed at 2 s: n3 was elected instead`.
    pub fn describe(&self) -> String {
        match self.status {
            IncompleteStatus::Failed { failed_at_ns } => {
                format!("failed at {}: {}", Time(failed_at_ns), self.issued.why)
            }
            IncompleteStatus::Unfinished => format!("is not finished: {}", self.issued.why),
        }
    }
}

/// Returns the user's commands that have failed or are unfinished after the first `event_count` events, oldest first.
pub(crate) fn incomplete_commands(trace: &Trace, event_count: EventId) -> Vec<IncompleteCommand> {
    let goals = trace.command_goals().iter().filter(|goal| goal.since.0 < event_count);
    let mut unmet = Vec::from_iter(goals.filter_map(|goal| {
        let (status, why) = match goal.end.as_ref().filter(|(event, ..)| *event < event_count) {
            Some((_, at, GoalOutcome::Failed(why))) => {
                (IncompleteStatus::Failed { failed_at_ns: at.0 }, why.clone())
            }
            Some(_) => return None,
            None => (IncompleteStatus::Unfinished, describe_open_goal(trace, goal, event_count)),
        };
        let issued = IneffectiveCommand::new(trace.timeline.marks.get(goal.mark)?, why);
        Some((goal.mark, IncompleteCommand { issued, status }))
    }));
    // A command fails as soon as one of its goals does.
    unmet.sort_by_key(|(mark, command)| (*mark, command.status == IncompleteStatus::Unfinished));
    unmet.dedup_by_key(|(mark, _)| *mark);
    unmet.into_iter().map(|(_, command)| command).collect()
}

/// Says what is missing, and whether the actor that was given the command has crashed since.
fn describe_open_goal(trace: &Trace, goal: &CommandGoal, event_count: EventId) -> String {
    let mut bands = trace.timeline.lane(goal.actor).into_iter().flat_map(|lane| &lane.bands);
    let since = goal.since.0..event_count;
    match bands.find(|band| since.contains(&band.event) && matches!(band.state, TimelineActorState::Down)) {
        Some(down) => format!("{}, and {} crashed at {}", goal.missing, goal.actor, down.from),
        None => goal.missing.clone(),
    }
}

/// Returns the user's commands that had no effect up to `now`. If `has_run_ended` is true, this includes the commands scheduled
/// after `now`, which will never execute.
pub(crate) fn ineffective_commands(
    run: &Run,
    trace: &Trace,
    now: RunPosition,
    has_run_ended: bool,
) -> Vec<IneffectiveCommand> {
    let marks = trace.timeline.marks.iter().filter(|mark| mark.nothing_to_do && !mark.by_chaos);
    let found_nothing = marks
        .filter(|mark| mark.at <= now.at)
        .map(|mark| IneffectiveCommand::new(mark, mark.why.to_string()));
    let late = crate::run::enabled_commands(&run.commands)
        .into_iter()
        .filter(|timed| has_run_ended && timed.at > now);
    let too_late = late.map(|timed| IneffectiveCommand {
        at: RunPosition::at(timed.at.at).to_string(),
        command: timed.command.to_string(),
        why: describe_run_ended_reason(run, now.at),
    });
    let declined = trace.command_goals().iter().filter_map(|goal| {
        let mark = trace.timeline.marks.get(goal.mark)?;
        let why = match goal.end.as_ref().filter(|(_, at, _)| *at <= now.at)? {
            (.., GoalOutcome::Refused(why)) => why.clone(),
            // The goal that is set with the command ends at the event that handles it.
            (handler, ..) if goal.since.0 == mark.event => command_rejection_reason(trace, *handler)?,
            _ => return None,
        };
        Some(IneffectiveCommand::new(mark, why))
    });
    found_nothing.chain(declined).chain(too_late).collect()
}

/// Returns the reason in the `declined` fact that the lab reported at event `handler`, if there is one.
fn command_rejection_reason(trace: &Trace, handler: EventId) -> Option<String> {
    let facts = trace.facts.range(trace.facts.first_fact_index_from_event(handler)..);
    let fact = facts.take_while(|fact| fact.event == handler).find(|fact| fact.name == "declined")?;
    fact.values.first().map(ToString::to_string)
}

fn describe_run_ended_reason(run: &Run, now: Time) -> String {
    if now < run.end {
        format!("the run was stopped at {now}")
    } else {
        format!("the run ends at {}", run.end)
    }
}
