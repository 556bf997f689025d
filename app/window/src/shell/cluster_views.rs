//! The views that go with the cluster: the lab's overview (or strip, rules or charts) and the timeline. This module builds their
//! inputs from the app's state and reports their preferred heights.

use actions::{Action, MESSAGES_TAB_ID, OUTCOME_TAB_ID, RULES_TAB_ID};
use drawing::plot::time_series::{self, TimeSeriesPanel};
use drawing::requests::Requests;
use drawing::timeline::{self, ClientRows, Timeline};
use drawing::whiteboard::{self, OverviewTab, Presentation, StateView, StateViewInputs};
use eframe::egui::Ui;
use run::story::outcome::Baseline;
use run::{LiveVerdict, Playback};
use sim::{OperationId, Time};
use state::State;

use crate::panels::failures::outcome::OutcomeTab;
use crate::panels::workbench::messages::MessagesTab;
use crate::panels::workbench::rules::RulesTab;

/// The state of the widgets under the canvas.
#[derive(Default)]
pub struct WidgetsBelowCanvas {
    state_view: StateView,
    overview_tab: OverviewTab,
    messages_tab: MessagesTab,
    outcome_tab: OutcomeTab,
    rules_tab: RulesTab,
    time_series_panel: TimeSeriesPanel,
    timeline: Timeline,
}

impl WidgetsBelowCanvas {
    /// The timeline as last painted, for tests.
    pub fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    /// Returns the Overview tab (the lab's own diagram of its state) as last painted, for tests.
    pub fn overview_tab(&self) -> &OverviewTab {
        &self.overview_tab
    }

    /// New widgets that show the same messages and the same time range.
    pub(super) fn for_picture(&self) -> Self {
        let mut copy = Self {
            messages_tab: self.messages_tab.for_picture(),
            outcome_tab: self.outcome_tab.for_picture(),
            ..Self::default()
        };
        if let Some(range) = self.timeline.user_chosen_visible_range() {
            copy.timeline.request_visible_range(range);
        }
        copy
    }

    /// Resets the timeline to its default view, for use when a different run is opened.
    pub fn reset_timeline(&mut self) {
        self.timeline = Timeline::default();
        self.overview_tab = OverviewTab::default();
        self.state_view = StateView::default();
        self.outcome_tab = OutcomeTab::default();
    }

    /// Synchronises the timeline's visible time range with shareable URLs. A range from a newly opened URL is applied to this
    /// timeline and to the one in `compared`, which shows the other run of a comparison. The range that the user chose in this
    /// timeline is saved in `state` for new URLs.
    pub(crate) fn sync_time_range_with_url(&mut self, compared: &mut WidgetsBelowCanvas, state: &mut State) {
        let viewing = &mut state.linkable_view_state;
        if let (true, Some(range)) =
            (std::mem::take(&mut viewing.is_timeline_range_unapplied), viewing.timeline_range)
        {
            self.timeline.request_visible_range(range);
            compared.timeline.request_visible_range(range);
        }
        viewing.timeline_range = self.timeline.user_chosen_visible_range();
    }

    /// The time range visible in the timeline, or `None` before its first frame.
    pub fn visible_time_range(&self) -> Option<(Time, Time)> {
        self.timeline.visible_time_range()
    }
}

/// Returns the preferred height, in points, of the active tab under the canvas: a lab-specific view, the overview, the rules or
/// the charts. Returns zero if no tab is shown.
pub fn preferred_lab_view_height(state: &State) -> f32 {
    match state.active_lab_view() {
        Some(strip) => StateView::preferred_height(strip),
        None if state.is_overview_shown()
            || [MESSAGES_TAB_ID, OUTCOME_TAB_ID, RULES_TAB_ID].contains(&state.active_view_id()) =>
        {
            whiteboard::PREFERRED_WHITEBOARD_HEIGHT
        }
        None if state.is_charts_tab_shown() => {
            time_series::preferred_height(state.selected_chart_ids().len())
        }
        None => 0.0,
    }
}

/// The timeline's preferred height in points: one lane per actor (taller for clients), the time labels and the scrubber.
pub fn preferred_timeline_height(state: &State) -> f32 {
    timeline_height_for(&state.playback)
}

/// Returns the preferred height, in points, of a timeline that shows `playback`. That may be the open run or one that it is
/// compared with.
pub fn timeline_height_for(playback: &Playback) -> f32 {
    let actors = &playback.view().actors;
    let clients = actors.iter().filter(|actor| actor.id.is_client()).count();
    let nodes = actors.len() - clients;
    70.0 + 26.0 * nodes as f32 + 34.0 * clients as f32
}

/// Shows the active view. `tabs` holds the IDs for the menu above it, and is empty on a phone, where the sheet has that menu.
pub(crate) fn view_ui(
    ui: &mut Ui,
    widgets: &mut WidgetsBelowCanvas,
    state: &State,
    tabs: &[&str],
    actions: &mut Vec<Action>,
) {
    let pictures_of = state.run_with_separate_pictures();
    let large_ring = state
        .active_lab_view()
        .and_then(|view| drawing::whiteboard::larger_picture_of(view, &state.playback));
    if let Some(strip) = state.active_lab_view().filter(|_| large_ring.is_none()) {
        let inputs = StateViewInputs {
            state: strip,
            playback: &state.playback,
            tabs,
            lists_pictures: pictures_of.is_some(),
            selection: &state.selection,
        };
        actions.extend(widgets.state_view.show(ui, inputs));
    } else if state.is_overview_shown() || large_ring.is_some() {
        widgets.overview_tab.presentation = Presentation {
            has_one_panel: pictures_of.is_some() || large_ring.is_some(),
            avoids_time_axis: !tabs.is_empty() && state.are_lanes_shown(),
            chosen_panel: large_ring.or(state.chosen_picture()),
            hides_violation_notes: !tabs.is_empty() && state.is_story_beside_picture(),
            ..Presentation::default()
        };
        widgets.overview_tab.request_panel(state.chosen_extra_picture(), state.assignment_panel());
        state.story_values().clone_into(&mut widgets.overview_tab.highlighted_values);
        widgets.overview_tab.has_grips =
            state.allows_free_dragging() && !drawing::raster::is_export(ui.ctx());
        actions.extend(widgets.overview_tab.show(ui, &state.playback, tabs));
        if let Some(drag) = widgets.overview_tab.take_drag() {
            actions.push(Action::Drag(drag));
        }
        widgets.timeline.picture_period = widgets.overview_tab.period;
    } else if state.active_view_id() == MESSAGES_TAB_ID {
        run::on_demand::call(|| widgets.messages_tab.show(ui, state, tabs, actions));
    } else if state.active_view_id() == OUTCOME_TAB_ID {
        if crate::panels::loading::check_downloaded_or_show_status(ui, "the outcome") {
            run::on_demand::call(|| widgets.outcome_tab.show(ui, state, tabs, actions));
        }
    } else if state.active_view_id() == RULES_TAB_ID {
        widgets.rules_tab.show(ui, state, tabs, actions);
    } else if state.is_charts_tab_shown() {
        widgets.timeline.set_displayed_run(
            &state.playback,
            state.timeline_auto_fit_target(),
            state.is_beginner_mode(),
        );
        let chosen = state.selected_chart_ids();
        let shown = time_series::TimeSeriesInputs {
            playback: &state.playback,
            chosen: &chosen,
            tabs,
            time: open_run_timeline_inputs(state),
            seconds_in_sight: false,
        };
        widgets.time_series_panel.lists_pictures = pictures_of.is_some();
        actions.extend(widgets.time_series_panel.show(ui, &mut widgets.timeline, shown));
    }
}

/// Shows the picture of `playback`, one of two compared runs. Returns the presentation that gives the other run the same picture
/// and time range, which the second call passes as `matching`.
pub(crate) fn compared_picture_ui(
    ui: &mut Ui,
    widgets: &mut WidgetsBelowCanvas,
    (state, playback): (&State, &Playback),
    matching: Option<Presentation>,
    actions: &mut Vec<Action>,
) -> Presentation {
    let tab = &mut widgets.overview_tab;
    tab.presentation = matching.unwrap_or(Presentation {
        has_one_panel: state.lesson.is_none(),
        chosen_panel: state.chosen_picture(),
        hides_violation_notes: state.is_story_beside_picture(),
        ..Presentation::default()
    });
    tab.request_panel(state.chosen_extra_picture(), state.assignment_panel());
    actions.extend(tab.show(ui, playback, &[]));
    widgets.timeline.picture_period = tab.period;
    Presentation { chosen_panel: Some(tab.shown_panel), period: tab.period, ..tab.presentation }
}

/// Shows the timeline of the open run, `state.playback`.
pub fn timeline_ui(ui: &mut Ui, widgets: &mut WidgetsBelowCanvas, state: &State, actions: &mut Vec<Action>) {
    playback_timeline_ui(ui, widgets, state, &state.playback, actions);
}

/// The number of the open run's clients.
pub(crate) fn client_count(state: &State) -> usize {
    state.playback.timeline().lanes.iter().filter(|lane| lane.actor.is_client()).count()
}

/// What the open run's clients saw, as far as the time bar of `inputs` may show it.
fn client_rows<'a>(
    state: &'a State,
    inputs: &timeline::TimelineInputs<'_>,
    no_baseline: &'a Baseline,
) -> ClientRows<'a> {
    let playback = &state.playback;
    let known = if inputs.future { playback.latest_simulated_moment() } else { playback.shown_moment() };
    let wrong = playback
        .harm()
        .filter(|_| state.is_headline_shown())
        .and_then(|harm| harm.wrong_request(playback.trace()));
    let requests = Requests {
        all: &playback.timeline().operations,
        clients: client_count(state),
        known: known.at,
        baseline: state.request_baseline().unwrap_or(no_baseline),
        wrong,
        version: playback.trace_version(),
    };

    // The twin changes only with the run's other commands.
    let version = requests.version.wrapping_add(playback.run().commands.len() as u64);
    let twin = state.twin_trace().map(|(trace, reached)| Requests {
        all: &trace.timeline.operations,
        known: reached.min(known.at),
        baseline: no_baseline,
        wrong: None,
        version,
        ..requests
    });
    let scene =
        state.outcome().filter(|_| state.is_outcome_shown()).and_then(|outcome| outcome.scene.as_ref());
    ClientRows { requests, twin, outcome: state.outcome(), marks: scene.map_or(&[], |scene| &scene.marks) }
}

/// Shows only what the open run's clients saw.
pub(crate) fn request_strip_ui(
    ui: &mut Ui,
    widgets: &mut WidgetsBelowCanvas,
    state: &State,
    actions: &mut Vec<Action>,
) {
    let inputs = open_run_timeline_inputs(state);
    actions.extend(widgets.timeline.show_as_strip(
        ui,
        inputs,
        client_rows(state, &inputs, &Baseline::default()),
    ));
}

/// Shows the open run's timeline with its lanes closed, and with what its clients saw if `has_requests` is set.
pub(crate) fn time_axis_ui(
    ui: &mut Ui,
    widgets: &mut WidgetsBelowCanvas,
    state: &State,
    has_requests: bool,
    actions: &mut Vec<Action>,
) {
    widgets.timeline.set_display_names(state.lab().names());
    let markers = state.analysis_timeline_markers();
    let inputs = timeline_inputs_for(state, &state.playback, &markers);
    let sites = state.lab().sites(state.playback.parameters());
    let no_baseline = Baseline::default();
    let clients = has_requests.then(|| client_rows(state, &inputs, &no_baseline));
    actions.extend(widgets.timeline.show_as_bar(ui, inputs, sites.groups(), clients));
}

/// Shows the timeline of `playback`, which is either the open run (`state.playback`) or one that it is compared with.
pub fn playback_timeline_ui(
    ui: &mut Ui,
    widgets: &mut WidgetsBelowCanvas,
    state: &State,
    playback: &Playback,
    actions: &mut Vec<Action>,
) {
    // The markers for explanations and comparisons belong to the main run.
    let markers = if is_open_run(state, playback) { state.analysis_timeline_markers() } else { Vec::new() };
    widgets.timeline.set_displayed_run(playback, state.timeline_auto_fit_target(), state.is_beginner_mode());
    actions.extend(widgets.timeline.show_with_playback(
        ui,
        timeline_inputs_for(state, playback, &markers),
        Some(playback),
    ));
}

fn is_open_run(state: &State, playback: &Playback) -> bool {
    std::ptr::eq(playback, &state.playback)
}

/// Returns the timeline's inputs for the open run, `state.playback`, as opposed to a run that it is compared with.
fn open_run_timeline_inputs(state: &State) -> timeline::TimelineInputs<'_> {
    timeline_inputs_for(state, &state.playback, &[])
}

fn timeline_inputs_for<'a>(
    state: &'a State,
    playback: &'a Playback,
    markers: &'a [(Time, String)],
) -> timeline::TimelineInputs<'a> {
    let is_main = is_open_run(state, playback);
    let unmet = state.unmet_requirement().filter(|_| is_main);
    let proof: &[OperationId] = match (playback.first_checked_guarantee_verdict(), playback.counterexample())
    {
        _ if let Some(unmet) = unmet => &unmet.operations,
        (LiveVerdict::Broken { .. }, Some(evidence)) if !state.is_showing_passing_sample() => {
            &evidence.operations
        }
        _ => &[],
    };
    let broken_at = match playback.first_checked_guarantee_verdict() {
        _ if let Some(unmet) = unmet => Some(unmet.moment.at),
        // The checker's anomaly may be one that the problem allows.
        _ if state.is_showing_missed_requirement() => state.story().map(|it| it.harm().at),
        _ if state.is_showing_passing_sample() => None,
        LiveVerdict::Broken { at, .. } => Some(*at),
        _ => None,
    };
    timeline::TimelineInputs {
        going_to: playback.seek_target().map(|moment| moment.at),
        in_flight: &playback.view().in_flight,
        proof,
        broken_at,
        future: !(state.is_prediction_pending() || is_main && state.point_of_view_actor().is_some()),
        lens: state.causal_filter().filter(|_| is_main),
        notches: markers,
        plain: state.is_beginner_mode(),
        version_word: playback.lab().about().version,
        ..timeline::TimelineInputs::new(
            playback.timeline(),
            playback.shown_moment(),
            playback.run().end,
            &state.selection,
        )
    }
}
