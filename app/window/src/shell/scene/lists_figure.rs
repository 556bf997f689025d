//! A lab's panel of lists as a scene's figure: the moving cluster in a row, with each actor's list on a card below it.
//!
//! The first lesson shows this figure, so nothing here may use [`run::on_demand`].

use actions::Action;
use drawing::canvas::{Canvas, RowContents};
use eframe::egui::{Rect, Ui};
use run::pictures::scene::{FigureContent, Mark, PanelSpec, Scene};
use sim::EventId;
use sim::whiteboard::{Diagram, Grid};
use state::State;

use crate::shell::cluster_pane::canvas_ui;
use crate::shell::with_clipped_ui;

/// The ID of the panel that is drawn in this way, if it is a scene's only figure.
const PANEL_ID: &str = "lists";

/// The panel of lists, if that is all that `scene` shows.
pub(super) fn spec_of(scene: &Scene) -> Option<&PanelSpec> {
    match &scene.figures[..] {
        [only] => match &only.content {
            FigureContent::Panel(spec) if spec.id == PANEL_ID => Some(spec),
            _ => None,
        },
        _ => None,
    }
}

#[derive(Default)]
pub(in crate::shell) struct ListsFigure {
    grid: Grid,
    /// What `grid` was drawn from: the run, the version of its trace, the number of events shown, and the request.
    inputs: Option<(u32, u64, EventId, PanelSpec)>,
}

impl ListsFigure {
    /// Fills `rect` with the figure and its marks.
    pub(super) fn show(
        &mut self,
        ui: &mut Ui,
        rect: Rect,
        canvas: &mut Canvas,
        state: &State,
        scene: &Scene,
        actions: &mut Vec<Action>,
    ) {
        let Some(spec) = spec_of(scene) else { return };
        self.update(state, spec);
        with_clipped_ui(ui, rect, "canvas", |ui| {
            self.row_ui(ui, canvas, state, RowContents::AnnotatedLists, &scene.marks, actions);
        });
    }

    /// Fills `rect` with the figure as the welcome screen shows it, before any lesson has marked it.
    pub(in crate::shell) fn show_unmarked(
        &mut self,
        ui: &mut Ui,
        rect: Rect,
        canvas: &mut Canvas,
        state: &State,
        actions: &mut Vec<Action>,
    ) {
        self.update(state, &PanelSpec { id: PANEL_ID.to_owned(), ..PanelSpec::default() });
        with_clipped_ui(ui, rect, "canvas", |ui| {
            self.row_ui(ui, canvas, state, RowContents::ShortLists, &[], actions);
        });
    }

    fn update(&mut self, state: &State, spec: &PanelSpec) {
        let playback = &state.playback;
        let inputs =
            (state.run_navigation_index(), playback.trace_version(), playback.view().events, spec.clone());
        if self.inputs.as_ref() == Some(&inputs) {
            return;
        }

        self.grid = match playback.panel(spec).map(|panel| panel.diagram) {
            Ok(Diagram::Grid(grid)) => grid,
            _ => Grid::default(),
        };
        // During a seek, the trace may not have reached the moment shown.
        self.inputs = state.seek_progress.is_none().then_some(inputs);
    }

    fn row_ui(
        &self,
        ui: &mut Ui,
        canvas: &mut Canvas,
        state: &State,
        contents: RowContents,
        marks: &[Mark],
        actions: &mut Vec<Action>,
    ) {
        let rect = ui.max_rect();
        let actors = state.playback.view().actors.iter().map(|actor| actor.id);
        let has_card = |actor| self.grid.rows.iter().any(|list| list.heading.actor() == Some(actor));

        // The workbench uses the same canvas, so these settings must not outlast the call.
        canvas.hidden_actors =
            actors.filter(|actor| !self.grid.rows.is_empty() && !has_card(*actor)).collect();
        canvas.row_contents = Some(contents);
        canvas.hides_messages = !state.pace.is_playing()
            && !marks.is_empty()
            && marks.iter().all(|mark| mark.target.messages.is_empty());
        canvas_ui(ui, canvas, state, true, [0.0; 2], actions);
        canvas.row_contents = None;
        canvas.hides_messages = false;
        canvas.hidden_actors.clear();

        let items = canvas.show_cards(ui, rect, &self.grid);
        canvas.show_card_marks(ui, rect, &items, marks);
        actions.extend(canvas.show_marks(ui, rect, &state.playback, marks, false));
    }
}
