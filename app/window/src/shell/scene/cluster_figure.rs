//! The cluster as a scene's figure: the ordinary canvas with only the chosen actors, above a line that names the others.

use actions::Action;
use actions::text_format::format_count_with_noun;
use drawing::canvas::Canvas;
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::{Align, Layout, Rect, Ui, vec2};
use run::pictures::scene::{FigureContent, Scene};
use sim::ActorId;
use state::State;
use state::scene::Occasion;

use super::header::{is_roomy, row_ui};
use crate::panels::learning::shopping_lists;
use crate::shell::cluster_pane::canvas_ui;
use crate::shell::with_clipped_ui;

#[derive(Clone, Default)]
pub(in crate::shell) struct ClusterFigure {
    /// The area of the cluster in this frame, if it is one of the figures.
    pub rect: Option<Rect>,
    /// The occasion on which the learner asked for the hidden actors.
    shows_all_actors: Option<Occasion>,
}

impl ClusterFigure {
    pub(super) fn shows_all(&self, state: &State) -> bool {
        self.shows_all_actors == Some(state.occasion())
    }

    pub(super) fn set_shows_all(&mut self, state: &State, shows_all: bool) {
        self.shows_all_actors = shows_all.then(|| state.occasion());
    }

    /// Fills `ui` with the `chosen` actors, or with all of them if none are chosen.
    pub(super) fn show(
        &mut self,
        ui: &mut Ui,
        canvas: &mut Canvas,
        state: &State,
        scene: &Scene,
        chosen: &[ActorId],
        actions: &mut Vec<Action>,
    ) {
        let actors = state.playback.view().actors.iter().map(|actor| actor.id);
        let hidden: Vec<ActorId> = actors.filter(|id| !chosen.is_empty() && !chosen.contains(id)).collect();
        let shows_all = self.shows_all(state);

        let footer_height = if hidden.is_empty() { 0.0 } else { theme::control_height(ui) };
        let (body, footer) = ui.max_rect().split_top_bottom_at_y(ui.max_rect().bottom() - footer_height);
        let has_lists = state.lesson_allows_ui_element("lists");
        let area = if has_lists { shopping_lists::area_left_of_shopping_lists(body) } else { body };
        self.rect = Some(area);

        // A message diagram is the better place to mark what has already happened.
        let marks_past =
            !scene.figures.iter().any(|figure| matches!(figure.content, FigureContent::Messages(_)));
        with_clipped_ui(ui, area, "canvas", |ui| {
            // The workbench uses the same canvas, so these settings must not outlast the call.
            canvas.hidden_actors = if shows_all { Vec::new() } else { hidden.clone() };
            canvas.is_figure = true;
            canvas_ui(ui, canvas, state, state.is_beginner_mode(), [0.0; 2], actions);
            canvas.is_figure = false;
            canvas.hidden_actors.clear();

            actions.extend(canvas.show_marks(ui, area, &state.playback, &scene.marks, marks_past));
        });
        shopping_lists::show_shopping_lists(ui, &state.shopping_lists(), body, |actor| {
            canvas.actor_centre_and_radius(actor, area)
        });

        if !hidden.is_empty() && footer_ui(ui, footer, &hidden, shows_all) {
            self.set_shows_all(state, !shows_all);
            ui.ctx().request_repaint();
        }
    }
}

/// Says which actors are hidden. Returns whether the learner asked to show them, or to hide them again.
fn footer_ui(ui: &mut Ui, rect: Rect, hidden: &[ActorId], shows_all: bool) -> bool {
    // A phone's figure has almost no margin of its own.
    let margin = if is_roomy(ui.ctx().content_rect()) { 0.0 } else { spacing::STANDARD_GAP };
    let ui = &mut row_ui(ui, rect.shrink2(vec2(margin, 0.0)), Layout::left_to_right(Align::Center));
    if !shows_all {
        ui.label(theme::secondary_text(ui, describe_hidden(hidden)));
    }

    let link = if shows_all { "Hide the others" } else { "Show all" };
    widgets::text_link(ui, link).clicked()
}

fn describe_hidden(actors: &[ActorId]) -> String {
    match actors {
        [only] => format!("{only} is hidden."),
        [first, second] => format!("{first} and {second} are hidden."),
        [first, second, third] => format!("{first}, {second} and {third} are hidden."),
        _ => {
            let nodes = actors.iter().filter(|actor| actor.is_node()).count();
            let counts = [(nodes, "node"), (actors.len() - nodes, "client")].into_iter();
            let parts: Vec<String> = counts
                .filter(|(count, _)| *count > 0)
                .map(|(count, noun)| format_count_with_noun(count as u64, noun))
                .collect();
            format!("{} are hidden.", parts.join(" and "))
        }
    }
}
