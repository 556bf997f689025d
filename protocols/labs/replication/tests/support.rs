//! Helpers for runs that are driven by a list of commands, without load or chaos.

use sim::command::chaos::ChaosLevel;
use sim::trace::timeline_data::OperationOutcome;
use sim::whiteboard::{ItemStyle, Panel, TraceSoFar, Violation};
use sim::{EventId, Lab, Time};
use tests::run_helpers::{FinishedRun, build_run_setup, run_to_end};

/// Runs `commands` for `seconds` of simulated time. `set` is a list of assignments separated by spaces.
pub fn scripted(lab: &'static dyn Lab, seconds: u64, set: &str, commands: &[&str]) -> FinishedRun {
    let set: Vec<&str> = ["load=off"].into_iter().chain(set.split_whitespace()).collect();
    run_to_end(lab, build_run_setup(lab, 1, ChaosLevel::None, Time::millis(seconds * 1_000), &set, commands))
}

/// Returns the names of the violated invariants, in the order of their violation.
pub fn broken(played: &FinishedRun) -> Vec<&'static str> {
    played.violations().into_iter().map(|(name, _)| name).collect()
}

pub fn measure(played: &FinishedRun, id: &str) -> f64 {
    let index = played.lab.measures().iter().position(|measure| measure.id == id).unwrap();
    played.lab.measure(&played.trace, played.simulation.setup().end)[index]
}

pub fn outcomes(played: &FinishedRun) -> Vec<OperationOutcome> {
    played.trace.timeline.operations.iter().map(|operation| operation.outcome).collect()
}

/// Returns the first value that the last operation returned.
pub fn last_output(played: &FinishedRun) -> Option<String> {
    played.trace.timeline.operations.last()?.output.first().map(ToString::to_string)
}

/// Returns the sentences of all facts with this name.
pub fn facts(played: &FinishedRun, name: &str) -> Vec<String> {
    played.trace.facts.iter().filter(|fact| fact.name == name).map(|fact| fact.sentence.to_string()).collect()
}

/// Returns the texts that the whiteboard marks as wrong at the end of a run.
pub fn shown_as_wrong(played: &FinishedRun) -> Vec<String> {
    let violation = played.trace.violations.first().map(|first| Violation {
        id: played.lab.invariants()[first.invariant].name,
        at: first.at,
        operations: &[],
    });
    let events = EventId(played.trace.events.len() as u64);
    let past = TraceSoFar::new(&played.trace, events, played.simulation.setup().end, violation);
    let picture = played.simulation.whiteboard(&past).unwrap();
    picture
        .items()
        .iter()
        .filter(|item| item.style == ItemStyle::Violation)
        .map(|item| item.text.clone())
        .collect()
}

/// Returns one of the whiteboard's panels at the end of a run, with no violation marked.
pub fn panel_at_end(played: &FinishedRun, id: &str) -> Panel {
    let events = EventId(played.trace.events.len() as u64);
    let past = TraceSoFar::new(&played.trace, events, played.simulation.setup().end, None);
    let panels = played.simulation.whiteboard(&past).unwrap().panels;
    panels.into_iter().find(|panel| panel.id == id).unwrap()
}
