//! Parses the lines of a step in which the learner edits a history.

use super::{HintKind, LessonStep};
use crate::history_editor::{Goal, History, Setup, Task};

/// What follows `history` in the value of an `exercise:` line. Older lessons may have prose that begins in the same way.
pub(super) fn history_setup(value: &str) -> Option<&str> {
    let rest = value.trim_start().strip_prefix("history ")?;
    (rest.contains('=') || rest.trim_start().starts_with("c1")).then_some(rest)
}

/// Whether the instruction starts a history's task, or means something else in a step that has one.
pub(super) fn is_history_instruction(has_history: bool, key: &str, value: &str) -> bool {
    match key {
        "exercise" => history_setup(value).is_some(),
        "play" | "meanwhile" | "predict" | "do" | "button" | "until" => has_history,
        _ => false,
    }
}

/// The parts of a history's task that have been read so far.
#[derive(Default)]
pub(super) struct HistoryLines {
    setup: Option<Setup>,
    solution: Option<History>,
    goal: Option<Goal>,
}

impl HistoryLines {
    /// Parses such an instruction of `step`, which is on the line with this number.
    pub(super) fn add(
        &mut self,
        step: &mut LessonStep,
        line: usize,
        key: &str,
        value: &str,
    ) -> Result<(), String> {
        match key {
            "exercise" => self.setup = Some(history_setup(value).unwrap_or(value).parse()?),
            "do" => {
                self.solution = Some(value.parse()?);
                step.lines.solution = line;
            }
            "until" => {
                step.waiting = self.goal.insert(value.parse()?).describe();
                step.lines.until = line;
            }
            _ => return Err(format!("a step with “exercise: history” cannot have “{key}:”")),
        }
        Ok(())
    }

    /// The task, or what the finished `step` lacks, or has but cannot use.
    pub(super) fn finish(self, step: &LessonStep) -> Result<Task, &'static str> {
        let Self { setup: Some(setup), solution: Some(solution), goal: Some(goal) } = self else {
            return Err("a step with “exercise: history” needs a solution in “do:” and a goal in “until:”");
        };

        let points = step.hints.iter().any(|hint| matches!(hint.kind, HintKind::Point(_)));
        if points || step.has_controls() || !step.misses.is_empty() {
            return Err(
                "a step with “exercise: history” cannot have “controls:”, “missed:” or a “point” hint",
            );
        }
        Ok(Task { setup, goal, solution })
    }
}
