//! The program lines that ran in the selected event.

use sim::EventId;
use state::State;

use crate::panels::workbench::rules::selected_event;

/// The program lines that ran in the selected event. Finding them replays part of the run, so they are cached until the event
/// changes.
#[derive(Default)]
pub(super) struct ExecutedLineHighlights {
    /// The event whose lines are highlighted, and the [`run::Playback::trace_version`] at which they were found. The lines are
    /// recomputed when either changes.
    highlighted_event_cache_key: Option<(EventId, u64)>,
    line_numbers: Vec<u32>,
    caption: Option<String>,
    /// Whether the debugger was open in the last frame. The editor stays where the debugger left it.
    was_debugging: bool,
}

impl ExecutedLineHighlights {
    /// Updates the highlighted lines to those that ran in the selected event. If the event has changed, returns a
    /// line for the editor to scroll to. Nothing is highlighted unless `shows_running_program` is true, because the line numbers
    /// would not match edited text.
    pub fn highlight_lines_of_selected_event(
        &mut self,
        state: &State,
        shows_running_program: bool,
    ) -> Option<u32> {
        let playback = &state.playback;
        if state.seek_progress.is_some() && shows_running_program {
            return None;
        }
        let has_left_debugger =
            std::mem::replace(&mut self.was_debugging, state.is_debugging()) && !state.is_debugging();
        let event = match state.is_debugging() {
            // The debugger marks a Python program's lines step by step.
            true if state.can_trace_lines() || state.pace.is_playing() => None,
            true => state.debug_position().map(|position| position.event),
            false => selected_event(state).or_else(|| event_at_paused_playhead(state)),
        };
        let event = event.filter(|_| shows_running_program && !state.is_prediction_pending());
        let key = event.map(|event| (event, playback.trace_version()));
        if std::mem::replace(&mut self.highlighted_event_cache_key, key) == key {
            return None;
        }
        self.line_numbers = event.map(|event| playback.executed_program_lines(event)).unwrap_or_default();
        let record = event.and_then(|event| playback.trace().events.get(event.0 as usize));
        self.caption = record.filter(|_| !self.line_numbers.is_empty()).and_then(|record| {
            Some(format!("The highlighted lines ran on {} at {}.", record.actor?, record.at))
        });
        // The first line that ran is often in a helper, far from those that the story quotes.
        let story = state.story().map(|it| it.story()).filter(|it| it.smaller_run.is_none());
        let step = story.and_then(|story| story.steps.iter().find(|it| Some(it.event) == event));
        let quoted = step.and_then(|it| it.code.first()).map(|(line, _)| line);
        quoted.or(self.line_numbers.first()).copied().filter(|_| !has_left_debugger)
    }

    pub fn line_numbers(&self) -> &[u32] {
        &self.line_numbers
    }

    /// Returns a sentence that says on which node and at what time the highlighted lines ran, or `None` if no lines are
    /// highlighted.
    pub fn caption(&self) -> Option<&str> {
        self.caption.as_deref()
    }
}

/// Returns the most recent event if playback is paused at exactly that event's time, and `None` otherwise.
fn event_at_paused_playhead(state: &State) -> Option<EventId> {
    let playback = &state.playback;
    let latest = playback.shown_event_count().0.checked_sub(1).filter(|_| !state.pace.is_playing())?;
    (playback.trace().events.get(latest as usize)?.at == playback.shown_moment().at)
        .then_some(EventId(latest))
}
