//! The Messages view: a message diagram of the latest part of the run.

use actions::{Action, MESSAGES_TAB_ID};
use drawing::diagram::DiagramView;
use drawing::theme::spacing;
use drawing::widgets::view_tabs;
use eframe::egui::{Sense, Ui, UiBuilder, vec2};
use run::Playback;
use run::pictures::diagram::DiagramSpec;
use sim::EventId;
use state::State;

/// The number of messages with which the diagram starts afresh, and the number at which it does so. Its start moves in jumps,
/// because a diagram that slid with every message could not be read during playback.
const MESSAGE_COUNTS: [usize; 2] = [10, 22];
/// How many of the latest messages are searched for ones that are not routine.
const MAX_MESSAGES_SEARCHED: usize = 2_000;

#[derive(Default)]
pub(crate) struct MessagesTab {
    diagram: DiagramView,
    /// The diagram's first event, with the version of the trace in which it was chosen.
    start: Option<(u64, EventId)>,
}

impl MessagesTab {
    pub fn for_picture(&self) -> Self {
        Self { diagram: self.diagram.for_picture(), start: self.start }
    }

    /// Shows the view below the menu of views, whose IDs are in `tabs`.
    pub fn show(&mut self, ui: &mut Ui, state: &State, tabs: &[&str], actions: &mut Vec<Action>) {
        let (rect, _) = ui.allocate_exact_size(ui.available_size(), Sense::hover());
        // On a phone, the sheet's tab is the title.
        let height = if tabs.is_empty() { 0.0 } else { view_tabs::header_height(ui, tabs.len()) };
        let (head, body) = rect.split_top_bottom_at_y(rect.top() + height);
        if !tabs.is_empty() {
            let menu = view_tabs::ViewTabs {
                pictures_of: state.run_with_separate_pictures(),
                ..view_tabs::ViewTabs::new(state.lab().names(), tabs, MESSAGES_TAB_ID)
            };
            menu.show(ui, head, "The latest part of the run", actions);
        }

        let body = body.shrink2(vec2(spacing::STANDARD_GAP, spacing::TIGHT_GAP));
        if body.is_positive() {
            let spec = DiagramSpec { since: self.first_event(&state.playback), ..DiagramSpec::default() };
            let ui = &mut ui.new_child(UiBuilder::new().id_salt("messages").max_rect(body));
            actions.extend(self.diagram.show(ui, body, &state.playback, &spec, &[], &state.selection));
        }
    }

    fn first_event(&mut self, playback: &Playback) -> EventId {
        let arrows = &playback.timeline().arrows;
        let sent = arrows.partition_point(|arrow| arrow.sent_by < playback.shown_event_count());
        let oldest = sent.saturating_sub(MAX_MESSAGES_SEARCHED);
        let senders =
            arrows.range(oldest..sent).rev().filter(|arrow| !arrow.routine).map(|arrow| arrow.sent_by);
        let senders: Vec<EventId> = senders.take(MESSAGE_COUNTS[1]).collect();

        // The start stays while it gives the diagram neither too few messages nor too many.
        let floor = arrows.get(oldest).filter(|_| oldest > 0).map_or(EventId(0), |arrow| arrow.sent_by);
        let latest = senders.get(MESSAGE_COUNTS[0] - 1).or(senders.last()).copied();
        let latest = latest.or_else(|| Some(arrows.get(sent.checked_sub(MESSAGE_COUNTS[0])?)?.sent_by));
        let latest = latest.unwrap_or(floor);
        let earliest = senders.get(MESSAGE_COUNTS[1] - 1).copied().unwrap_or(floor);
        let version = playback.trace_version();
        let kept = self.start.filter(|(of, start)| *of == version && (earliest..=latest).contains(start));
        self.start.insert(kept.unwrap_or((version, latest))).1
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::{RunPosition, Time};

    #[test]
    fn the_diagram_follows_the_run_in_jumps() {
        let mut playback = Playback::new(run::Run::new(catalog::LABS[0]));
        let mut tab = MessagesTab::default();
        let mut starts = Vec::new();
        for millis in (1_000..3_000).step_by(5) {
            playback.jump_to(RunPosition::end_of(Time::millis(millis)));
            starts.push(tab.first_event(&playback));
        }
        let arrows = &playback.timeline().arrows;
        let count_since = |start| arrows.iter().filter(|it| !it.routine && it.sent_by >= start).count();
        starts.dedup();
        assert!(starts.is_sorted() && starts.len() > 1);
        assert!(starts.len() * 4 < count_since(starts[0]));
        assert!((MESSAGE_COUNTS[0]..MESSAGE_COUNTS[1] + 5).contains(&count_since(starts[starts.len() - 1])));

        playback.jump_to(RunPosition::end_of(Time::millis(1_000)));
        assert_eq!(tab.first_event(&playback), starts[0]);
    }
}
