//! The lines on standard error with which a program reports its state and its own checks.

use super::state::ReportedState;
use crate::display::whiteboard::Drawing;
use std::sync::Arc;
use text::shorten;

/// The length at which a report line is cut when it is shown in the log.
const MAX_LOGGED_CHARS: usize = 700;

/// A line of standard error that has a meaning.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Report<'a> {
    /// `state {…}`, with its JSON.
    State(&'a str),
    /// `draw […]`, with its JSON.
    Draw(&'a str),
    /// `violation NAME: text`.
    Violation { name: &'a str, text: &'a str },
    /// `check raft`.
    CheckRaft,
    /// `check skipped: reason`.
    CheckSkipped(&'a str),
}

impl<'a> Report<'a> {
    pub fn parse(line: &'a str) -> Option<Self> {
        if let Some((name, text)) = workload::parse_violation(line) {
            return Some(Self::Violation { name, text });
        }
        // Go's `log` package starts each line with the date and the time.
        let line = line.trim_start_matches(|c: char| c.is_ascii_digit() || "/:. \u{feff}".contains(c));
        let (word, rest) = line.split_once(char::is_whitespace)?;
        match (word, rest.trim()) {
            ("state", json) if json.starts_with('{') => Some(Self::State(json)),
            ("draw", json) if json.starts_with(['[', '{']) => Some(Self::Draw(json)),
            ("check", "raft") => Some(Self::CheckRaft),
            ("check", rest) => {
                let reason = rest.strip_prefix("skipped:")?.trim();
                Some(Self::CheckSkipped(shorten::prefix(reason, MAX_LOGGED_CHARS)))
            }
            _ => None,
        }
    }
}

/// Why a run in real time cannot pass if a node has printed `line` on standard error.
pub fn doubt_in_real_time(line: &str) -> Option<&str> {
    match Report::parse(line)? {
        Report::CheckRaft => Some("“check raft” needs virtual time. Add --virtual-time."),
        Report::CheckSkipped(reason) => Some(reason),
        _ => None,
    }
}

/// What one process has reported since it started.
#[derive(Clone, Debug, Default)]
pub(crate) struct Reported {
    pub state: ReportedState,
    pub drawing: Option<Arc<Drawing>>,
    /// Whether the process has asked for Raft's properties to be checked.
    pub is_raft: bool,
    /// Why the latest invalid `state` line was ignored.
    pub problem: Option<Arc<str>>,
    pub has_violation: bool,
    /// Why the process cannot make one of its own checks.
    pub skipped_check: Option<Arc<str>>,
}

impl Reported {
    /// Takes in a report. Returns the line to log for it, if any.
    pub(super) fn read(&mut self, report: Report<'_>) -> Option<String> {
        match report {
            Report::State(json) => {
                let reason = self.state.apply(json).err()?;
                let line = format!("state {} (ignored: {reason})", shorten::to_fit(json, MAX_LOGGED_CHARS));
                self.problem = Some(reason.into());
                return Some(line.replace(char::is_control, " "));
            }
            Report::Violation { name, text } => {
                self.has_violation = true;
                let text = shorten::to_fit(text, MAX_LOGGED_CHARS);
                return Some(format!("violation {name}: {text}").replace(char::is_control, " "));
            }
            Report::Draw(json) => self.drawing = Some(Arc::new(Drawing::parse(json))),
            Report::CheckRaft => self.is_raft = true,
            Report::CheckSkipped(reason) => {
                self.skipped_check = Some(reason.into());
                return Some(format!("check skipped: {reason}"));
            }
        }
        None
    }
}
