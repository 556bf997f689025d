//! Conditions for "Run until", written in the lessons' condition language and evaluated as the run advances.

use lessons::condition::ConditionEventWindow;
use run::{Playback, Run};
use sim::EventId;

/// Example conditions. The first is the input field's placeholder.
pub const EXAMPLE_CONDITIONS: &[&str] =
    &["leads(n3)", "down(n1)", "broken(linearizable)", "field(n1, committed) >= 3"];

/// The condition at which the "Run until" command stops playback. It can be set to ignore earlier events; see
/// [`Self::starting_at_event`].
#[derive(Clone, Debug)]
pub struct RunUntilCondition {
    condition: lessons::Condition,
    visible_events: ConditionEventWindow,
}

/// Parses a condition and checks its names against this run.
///
/// # Errors
/// A message for the user, if the syntax is invalid or the run has no such name.
pub fn parse_condition(text: &str, run: &Run) -> Result<RunUntilCondition, String> {
    let condition = lessons::Condition::parse(text).map_err(|error| error.to_string())?;
    condition.validate_as_boolean(Some(run))?;
    Ok(RunUntilCondition { condition, visible_events: ConditionEventWindow::default() })
}

impl RunUntilCondition {
    /// Makes the condition ignore all events before `event`. A condition that an earlier event already satisfied then waits for
    /// the next occurrence.
    pub fn starting_at_event(mut self, event: EventId) -> RunUntilCondition {
        self.visible_events = ConditionEventWindow { since: event };
        self
    }

    /// Whether the condition holds at the current moment.
    pub fn holds(&self, playback: &Playback) -> bool {
        self.condition.holds(playback, self.visible_events)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_examples_parse_and_invalid_conditions_do_not() {
        let run = Run::new(catalog::lab("raft").unwrap());
        for example in EXAMPLE_CONDITIONS {
            assert!(parse_condition(example, &run).is_ok(), "{example}");
        }
        for wrong in ["", "and", "leads(", "flies(n1)", "banana", "brokn", "down(n9)"] {
            assert!(parse_condition(wrong, &run).is_err(), "{wrong}");
        }
    }
}
