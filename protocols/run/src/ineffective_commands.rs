//! Commands that had no effect. The run continues regardless, so they must be reported to the user.

use crate::run::Run;
use serde::Serialize;
use sim::ids::EventId;
use sim::time::{RunPosition, Time};
use sim::trace::Trace;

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

/// Returns the user's commands that had no effect up to `now`. If `has_run_ended` is true, this includes the commands scheduled
/// after `now`, which will never execute.
pub(crate) fn ineffective_commands(
    run: &Run,
    trace: &Trace,
    now: RunPosition,
    has_run_ended: bool,
) -> Vec<IneffectiveCommand> {
    let marks = trace.story.marks.iter().filter(|mark| mark.nothing_to_do && !mark.by_chaos);
    let found_nothing = marks.filter(|mark| mark.at <= now.at).map(|mark| IneffectiveCommand {
        at: RunPosition::at(mark.at).to_string(),
        command: mark.text.to_string(),
        why: mark.why.to_string(),
    });
    let late = crate::run::enabled_commands(&run.commands)
        .into_iter()
        .filter(|timed| has_run_ended && timed.at > now);
    let too_late = late.map(|timed| IneffectiveCommand {
        at: RunPosition::at(timed.at.at).to_string(),
        command: timed.command.to_string(),
        why: describe_run_ended_reason(run, now.at),
    });
    let by_hand = trace.story.marks.iter().filter(|mark| !mark.nothing_to_do && !mark.by_chaos);
    let declined = by_hand.filter_map(|mark| {
        let why = command_rejection_reason(trace, mark.event, now.at)?;
        Some(IneffectiveCommand {
            at: RunPosition::at(mark.at).to_string(),
            command: mark.text.to_string(),
            why,
        })
    });
    found_nothing.chain(declined).chain(too_late).collect()
}

/// Returns the reason that the lab gave for rejecting the command executed at event `command`, if it did so by `now`. The reason
/// comes from a `declined` entry in `trace.facts`. A running node logs that at once, so only the next few entries are searched.
fn command_rejection_reason(trace: &Trace, command: EventId, now: Time) -> Option<String> {
    const MAX_FACTS_SEARCHED_FOR_REJECTION: usize = 32;
    let first = trace.facts.first_fact_index_from_event(command);
    let mut facts = trace.facts.range(first..trace.facts.len().min(first + MAX_FACTS_SEARCHED_FOR_REJECTION));
    let answers = |event| trace.event(event).is_some_and(|record| record.trigger == command);
    let fact = facts.find(|fact| fact.name == "declined" && fact.at <= now && answers(fact.event))?;
    fact.values.first().map(|reason| trace.names().current_wording(&reason.to_string()).into_owned())
}

fn describe_run_ended_reason(run: &Run, now: Time) -> String {
    if now < run.end {
        format!("the run was stopped at {now}")
    } else {
        format!("the run ends at {}", run.end)
    }
}

crate::deprecated::aliases!(ineffective_commands);
