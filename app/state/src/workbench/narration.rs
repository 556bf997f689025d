//! The text that explains the open run: a shared run's summary, a lecture's captions, and the story line.

use run::Playback;
use sim::EventId;
use sim::names::NameKind;
use sim::trace::EventKind;
use sim::trace::timeline_data::ExecutedCommand;

use crate::State;
use crate::failures::run_summary::RunSummaryState;
use crate::learning::lecture::ActiveLecture;

/// The text that explains a run: the summary of a run opened from a shared link, or the captions of a presentation. A run
/// embedded in a web page can have both. Back and Forward restore this state together with its run.
#[derive(Default)]
pub(crate) struct NarrationState {
    /// The summary that is shown for a run opened from a shared link. It may still be being computed.
    pub summary_of_linked_run: Option<RunSummaryState>,
    /// The story of the failure that the verdict panel shows, unless the link's summary already tells it.
    pub story_of_open_run: Option<run::story::StoryBuilder>,
    pub hints: Option<crate::failures::hints::GivenHints>,
    /// The presentation script from the run's link: which views to show, and when to pause for a caption. It applies only in
    /// presentation or embedded mode.
    pub lecture: Option<ActiveLecture>,
    pub things_to_try: Option<super::things_to_try::ThingsToTry>,
}

/// Describes the latest significant protocol event or executed command up to the current moment, as `TIME: SENTENCE`. If there is
/// none, returns only the current time.
fn describe_latest_event(playback: &Playback) -> String {
    let shown = playback.shown_moment();
    let events = playback.view().events;
    let trace = playback.trace();
    let fact = trace.facts.previous_significant_fact_index(trace.facts.first_fact_index_from_event(events));
    let fact = fact.and_then(|index| trace.facts.get(index));
    let marks = &trace.timeline.marks;
    let mark =
        marks[..marks.partition_point(|mark| mark.event < events)].iter().rfind(|it| !it.nothing_to_do);
    let describe =
        |mark: &ExecutedCommand| format!("{}: {}", mark.at, run::moves::describe_executed(trace, mark));
    match (fact, mark) {
        (Some(fact), Some(mark)) if mark.event > fact.event => describe(mark),
        (Some(fact), _) => format!("{}: {}", fact.at, fact.sentence),
        (None, Some(mark)) => describe(mark),
        (None, None) if holds_elections(playback) => {
            format!("{}: no leader yet. The first node to time out starts an election", shown.at)
        }
        (None, None) => format!("{}", shown.at),
    }
}

/// Whether the nodes run a built-in protocol that elects its leader.
fn holds_elections(playback: &Playback) -> bool {
    let lab = playback.lab();
    lab.names().get(NameKind::Role, "candidate").is_some() && lab.code(playback.parameters()).is_none()
}

impl State {
    /// Returns a line that tells the user what has just happened, as `TIME: SENTENCE`. It describes the latest significant
    /// protocol event or command up to the playback position. When the run is shown from one actor's point of view, only events
    /// that the actor can know about count.
    pub fn narration_line(&self) -> String {
        let line = self
            .highlight_mode
            .narration_line(&self.playback)
            .unwrap_or_else(|| describe_latest_event(&self.playback));
        self.add_actor_kinds_to_sentence(&line)
    }

    /// Describes the event at which the debugger has paused, as `TIME: SENTENCE`, whether or not it is significant.
    pub fn debugged_event_line(&self) -> Option<String> {
        if !self.is_debugging() || self.pace.is_playing() || self.point_of_view_actor().is_some() {
            return None;
        }
        self.event_line(self.debug_position()?.event)
    }

    /// Has screen readers describe the event that a step has reached. The narration line skips routine events, and a scene has none.
    pub(crate) fn announce_latest_event(&mut self) {
        // The debugger has a line of its own, and a point of view must not reveal what its actor cannot know.
        if self.is_debugging() || self.point_of_view_actor().is_some() {
            return;
        }
        let event = self.playback.shown_event_count().0.checked_sub(1).map(EventId);
        self.toasts.announcement = event.and_then(|event| self.event_line(event)).unwrap_or_default();
    }

    fn event_line(&self, event: EventId) -> Option<String> {
        let trace = self.playback.trace();
        let record = trace.event(event)?;
        let command = match record.kind {
            EventKind::Command(index) => trace.timeline.marks.get(index as usize),
            _ => None,
        };
        let sentence = match (command, trace.facts.iter_for_event(event).find(|fact| fact.is_key_event)) {
            (Some(command), _) => run::moves::describe_executed(trace, command),
            (None, Some(fact)) => fact.sentence.to_string(),
            (None, None) => run::on_demand::call(|| run::debug::describe_event(&self.playback, event)),
        };
        Some(self.add_actor_kinds_to_sentence(&format!("{}: {sentence}", record.at)))
    }
}
