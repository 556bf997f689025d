//! How the panes that deal with lines of code refer to lines, events and values.

use run::debug::{LineValue, SourceLine};
use sim::EventId;

use crate::state::State;
use crate::state::debugger::stepping::Handler;

/// The running program's text on `line`, without its indentation.
pub(super) fn source_text(state: &State, line: SourceLine) -> &str {
    let index = line.line.checked_sub(1).filter(|_| line.file == 0);
    index.and_then(|index| state.program_text()?.lines().nth(index as usize)).unwrap_or_default().trim()
}

/// Says who handled `event` and when, as in "n1 at 0.516 s".
pub(super) fn describe_event(state: &State, event: EventId) -> String {
    let record = state.playback.trace().event(event);
    record.and_then(|it| Some(format!("{} at {}", it.actor?, it.at))).unwrap_or_default()
}

/// Says where the debugger has stopped, as in "n1 at 0.516 s, line 250".
pub(in crate::panels) fn describe_stop(state: &State, handler: &Handler) -> String {
    let (event, execution) = (describe_event(state, handler.event), handler.stepper.execution());
    let line = handler.current_line().map_or(0, |at| at.line);
    let is_last = handler.step as usize + 1 == execution.steps.len();
    match (is_last && execution.is_truncated, handler.has_finished) {
        (true, _) => format!("{event} ran too many lines to record, and the record ends at line {line}"),
        (false, true) => format!("{event}, after line {line}"),
        (false, false) => format!("{event}, line {line}"),
    }
}

/// Writes each value as `index = 3`. If a line both reads and assigns a variable, the value that it read is `index was 2`.
pub(in crate::panels) fn format_values(values: &[LineValue]) -> Vec<String> {
    let format = |value: &LineValue| {
        let is_replaced =
            !value.is_assigned && values.iter().any(|it| it.is_assigned && it.expression == value.expression);
        format!("{} {} {}", value.expression, if is_replaced { "was" } else { "=" }, value.preview)
    };
    values.iter().map(format).collect()
}
