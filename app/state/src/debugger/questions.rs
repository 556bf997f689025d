//! Questions about the program: when a line ran, and where a value came from.

pub mod line_runs;
pub mod trail;

use actions::{Answer, CodeAction, Selection};
use run::debug::Position;
use sim::RunPosition;

use crate::State;
use line_runs::LineQuestion;
use trail::Trail;

/// The work that a query does in one frame, in simulated events.
pub(super) const EVENTS_PER_FRAME: u64 = 1_000;

#[derive(Default)]
pub struct Questions {
    pub line: Option<LineQuestion>,
    pub trail: Trail,
}

impl Questions {
    /// Forgets what was computed from the run, which has changed.
    pub(super) fn reset(&mut self) {
        *self = Self::default();
    }

    pub fn has_origin(&self) -> bool {
        !self.trail.stops().is_empty()
    }

    pub fn has_line_runs(&self) -> bool {
        self.line.is_some()
    }
}

impl State {
    pub(super) fn apply_code_action(&mut self, action: CodeAction) {
        match action {
            CodeAction::Step(motion) => self.step_by_line(motion),
            CodeAction::OpenStoryStep { moment, position } => self.open_story_step(moment, position),
            _ if !self.can_trace_lines() => {}
            CodeAction::SelectFrame(index) => self.debugger.stepping.select_frame(index),
            CodeAction::AskLineRuns(line) => self.ask_line_runs(line, None, String::new()),
            CodeAction::FilterLineRuns { node, condition } => {
                if let Some(question) = &self.debugger.questions.line {
                    self.ask_line_runs(question.line, node, condition);
                }
            }
            CodeAction::AskOrigin { name, subject } => self.start_trail(name, subject),
            CodeAction::AskResponseOrigin(operation) => self.start_trail_at_response(operation),
            CodeAction::Follow { name, subject } => self.follow(name, subject),
            CodeAction::ReturnTo(index) => self.return_to_stop(index),
        }
    }

    fn open_story_step(&mut self, moment: RunPosition, position: Position) {
        if !self.is_debugging() {
            self.show_answer(Answer::Failure);
        }
        if self.story().is_some_and(|it| it.story().smaller_run.is_some()) {
            self.open_rerun_of_story(moment);
            // The rerun has not been simulated yet, so the event's actor is unknown.
            self.selection = Selection::None;
            self.set_debug_target(position);
        } else {
            self.highlight_story_step(moment);
            self.debug_at(position);
        }
    }

    /// Returns whether there is more to do.
    pub(super) fn poll_questions(&mut self) -> bool {
        self.poll_trail() | self.poll_line_runs()
    }
}
