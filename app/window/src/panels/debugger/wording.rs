//! How the panes that deal with lines of code refer to lines, events and values.

use run::debug::{LineValue, SourceLine};
use sim::EventId;
use sim::lab::code::files::Location;
use sim::lab::code::{Language, TokenKind};
use state::State;
use state::debugger::stepping::Handler;

/// The number of lines of a statement that are quoted.
const MAX_QUOTED_LINES: usize = 12;

/// Names a line at the start of a sentence, as in "Line 12" or "Line 12 of raft.py".
pub(super) fn line_title(state: &State, line: SourceLine) -> String {
    sim::kit::capitalized(&state.locate_line(line.line).to_string())
}

/// Names a line in a list of lines, as in "12" or "raft.py:12".
pub(in crate::panels) fn short_location(Location { file, line }: Location<'_>) -> String {
    file.map_or_else(|| line.to_string(), |file| format!("{file}:{line}"))
}

/// Names a line in a narrow column, as in "line 12" or "raft.py:12".
pub(super) fn line_label(location: Location<'_>) -> String {
    if location.file.is_some() { short_location(location) } else { location.to_string() }
}

/// The running program's code on `line`, continued until the brackets that it opens are closed.
pub(super) fn source_text(state: &State, line: SourceLine) -> String {
    let index = line.line.checked_sub(1);
    let (Some(index), Some(program)) = (index, state.program_text()) else { return String::new() };
    join_continued_lines(program.lines().skip(index as usize))
}

/// Joins the first of these lines of Python to those that continue it, without indentation and comments.
fn join_continued_lines<'a>(lines: impl Iterator<Item = &'a str>) -> String {
    let (mut joined, mut depth) = (String::new(), 0);
    for line in lines.take(MAX_QUOTED_LINES).map(str::trim) {
        let is_tight =
            joined.is_empty() || joined.ends_with(['(', '[', '{']) || line.starts_with([')', ']', '}']);
        joined += if is_tight { "" } else { " " };
        for (range, token) in Language::Python.tokenize(line) {
            let text = &line[range];
            if token == TokenKind::Punctuation {
                depth += text.matches(['(', '[', '{']).count();
                depth = depth.saturating_sub(text.matches([')', ']', '}']).count());
            }
            if token != TokenKind::Comment {
                joined += text;
            }
        }
        joined.truncate(joined.trim_end().len());
        if depth == 0 {
            break;
        }
    }
    if depth == 0 { joined } else { joined + " …" }
}

/// Says who handled `event` and when, as in "n1 at 0.516 s".
pub(super) fn describe_event(state: &State, event: EventId) -> String {
    let record = state.playback.trace().event(event);
    record.and_then(|it| Some(format!("{} at {}", it.actor?, it.at))).unwrap_or_default()
}

/// Says where the debugger has stopped, as in "n1 at 0.516 s, line 250".
pub(in crate::panels) fn describe_stop(state: &State, handler: &Handler) -> String {
    let (event, execution) = (describe_event(state, handler.event), handler.stepper.execution());
    let line = state.locate_line(handler.current_line().map_or(0, |at| at.line));
    let is_last = handler.step as usize + 1 == execution.steps.len();
    match (is_last && execution.is_truncated, handler.has_finished) {
        (true, _) => format!("{event} ran too many lines to record, and the record ends at {line}"),
        (false, true) => format!("{event}, after {line}"),
        (false, false) => format!("{event}, {line}"),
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

#[cfg(test)]
mod tests {
    use super::join_continued_lines;

    #[test]
    fn a_line_is_quoted_until_its_brackets_close() {
        for (code, quoted) in [
            ("  x = f(1)  # why (\ny = 2", "x = f(1)"),
            ("x = '('\ny = 2", "x = '('"),
            ("while a and f(\n    b,  # first\n    c[0]\n):\n    pass", "while a and f(b, c[0]):"),
            ("):\n    pass", "):"),
            ("x = [\n    1,", "x = [1, …"),
            ("", ""),
        ] {
            assert_eq!(join_continued_lines(code.lines()), quoted);
        }
    }
}
