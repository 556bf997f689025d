//! Parses the lines of a step in which the learner edits a history.

use super::{HintKind, LessonStep};
use crate::history_editor::{Goal, History, Setup};

/// What follows `history` in the value of an `exercise:` line. Older lessons may have prose that begins in the same way.
pub(super) fn history_setup(value: &str) -> Option<&str> {
    let rest = value.trim_start().strip_prefix("history ")?;
    (rest.contains('=') || rest.trim_start().starts_with("c1")).then_some(rest)
}

/// Whether the instruction starts a history's task, or means something else in a step that has one.
pub(super) fn is_history_instruction(step: &LessonStep, key: &str, value: &str) -> bool {
    match key {
        "exercise" => history_setup(value).is_some(),
        "play" | "meanwhile" | "predict" | "do" | "button" | "until" => step.has_history_task(),
        _ => false,
    }
}

/// Parses such an instruction, which is on the line with this number.
pub(super) fn parse_instruction(
    step: &mut LessonStep,
    line: usize,
    key: &str,
    value: &str,
) -> Result<(), String> {
    let value = history_setup(value).filter(|_| key == "exercise").unwrap_or(value);
    match key {
        "exercise" => drop(value.parse::<Setup>()?),
        "do" => {
            value.parse::<History>()?;
            step.lines.solution = line;
        }
        "until" => {
            step.waiting = value.parse::<Goal>()?.describe();
            step.lines.until = line;
        }
        _ => return Err(format!("a step with “exercise: history” cannot have “{key}:”")),
    }
    step.add_history_line(key, value);
    Ok(())
}

/// What the finished step lacks, or has but cannot use.
pub(super) fn problem(step: &LessonStep) -> Option<&'static str> {
    if step.lines.solution == 0 || step.lines.until == 0 {
        return Some("a step with “exercise: history” needs a solution in “do:” and a goal in “until:”");
    }
    let points = step.hints.iter().any(|hint| matches!(hint.kind, HintKind::Point(_)));
    let acts_on_run = points || step.has_controls() || step.miss_lines().next().is_some();
    acts_on_run
        .then_some("a step with “exercise: history” cannot have “controls:”, “missed:” or a “point” hint")
}
