//! When a line ran, and why it did not run in the current event.

use actions::Answer;
use run::debug::{self, LineRuns, Query, SkipReason, SourceLine, WatchError};
use sim::{ActorId, EventId};

use super::EVENTS_PER_FRAME;
use crate::State;

pub struct LineQuestion {
    pub line: SourceLine,
    pub node: Option<ActorId>,
    /// A Python expression, or nothing.
    pub condition: String,
    query: Box<dyn Query<Answer = Result<LineRuns, WatchError>>>,
    /// The length of the trace when the query was last complete.
    answered_events: Option<usize>,
    /// An event, and why the line did not run in it, unless it did.
    skip: Option<(EventId, Option<SkipReason>)>,
}

impl LineQuestion {
    /// The runs that have been found so far.
    pub fn answer(&self) -> &Result<LineRuns, WatchError> {
        self.query.answer()
    }

    /// The share of the search that is done, until it is complete.
    pub fn progress(&self) -> Option<f32> {
        self.answered_events.is_none().then(|| self.query.progress())
    }

    pub fn why_skipped_in(&self, event: EventId) -> Option<&SkipReason> {
        self.skip.as_ref().filter(|(of, _)| *of == event)?.1.as_ref()
    }
}

impl State {
    pub(super) fn ask_line_runs(&mut self, line: SourceLine, node: Option<ActorId>, condition: String) {
        let query = debug::line_runs(line, node, Some(condition.trim()).filter(|it| !it.is_empty()));
        self.debugger.questions.line =
            Some(LineQuestion { line, node, condition, query, answered_events: None, skip: None });
        self.show_answer(Answer::LineRuns);
    }

    pub(super) fn poll_line_runs(&mut self) -> bool {
        if self.debugger.answer != Answer::LineRuns {
            return false;
        }
        let Some(mut question) = self.debugger.questions.line.take() else { return false };
        if let Some(handler) = self.stepped_handler()
            && question.skip.as_ref().is_none_or(|(event, _)| *event != handler.event)
        {
            question.skip = Some((handler.event, handler.stepper.why_skipped(question.line)));
        }
        let events = self.playback.trace().events.len();
        if question.answered_events != Some(events) {
            let is_complete = question.query.advance(&self.playback, EVENTS_PER_FRAME);
            question.answered_events = is_complete.then_some(events);
        }
        self.debugger.questions.line.insert(question).answered_events.is_none()
    }
}
