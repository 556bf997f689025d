//! Divides the stage among a scene's figures, and shows each under its title.
//!
//! Places depend on the kinds of figure and the size of the stage, and not on faults or messages, so playback moves nothing.

use actions::Action;
use actions::within::Within;
use drawing::diagram::DiagramView;
use drawing::requests::lineup::LineupView;
use drawing::theme::spacing;
use drawing::whiteboard::PanelView;
use drawing::widgets;
use eframe::egui::{Rect, ScrollArea, Ui, Vec2, vec2};
use lessons::StepPhase;
use run::Playback;
use run::pictures::diagram::MessageDiagram;
use run::pictures::scene::{Figure, FigureContent, Mark, Scene, panel_shows};
use sim::ActorId;
use sim::view::InFlightMessageView;
use state::State;
use state::scene::Occasion;

use super::board_figure::BoardFigure;
use super::cluster_figure::ClusterFigure;
use super::ending::{self, StepKey};
use super::header::{self, is_roomy};
use super::lists_figure::{self, ListsFigure};
use crate::panels::learning::pointing;
use crate::panels::workbench::code_figure;
use crate::shell::stage::paint_divider;
use crate::shell::{App, with_clipped_ui};

const BOARD_CAPTION: &str = "Nothing happens until you make a move";
const MIN_WIDTH_FOR_COLUMNS: f32 = 800.0;
/// The height that two stacked figures need on a stage of `[less than, at least]` the roomy width.
const MIN_HEIGHTS_FOR_ROWS: [f32; 2] = [720.0, 480.0];
/// The first figure's share of the width, where the figures are side by side.
const FIRST_WIDTH_FRACTION: f32 = 0.56;
/// The width of the check of every order, where another figure is beside it.
const ORDERS_WIDTH: f32 = 380.0;
/// The least and the most that the lower figure gets of the height.
const LOWER_HEIGHT_FRACTIONS: [f32; 2] = [0.3, 0.48];
/// The share of the height for a lower figure that has no preferred height, such as the cluster.
const LOWER_CLUSTER_FRACTION: f32 = 0.38;
/// The least and the most that a figure below the board gets of the height.
const BELOW_BOARD_FRACTIONS: [f32; 2] = [0.35, 0.55];
/// The same once the task is done, when the explanation is about that figure.
const BELOW_FINISHED_BOARD_FRACTIONS: [f32; 2] = [0.45, 0.7];
/// With more nodes, the board and the diagram each need the whole stage.
const MAX_NODES_ABOVE_DIAGRAM: usize = 6;

/// What the figures remember between frames.
#[derive(Default)]
pub(in crate::shell) struct SceneViews {
    diagrams: [DiagramView; 2],
    panels: [PanelView; 2],
    pub cluster: ClusterFigure,
    pub lists: ListsFigure,
    board: BoardFigure,
    lineups: [LineupView; 2],
    /// The area of the figures in this frame.
    pub rect: Option<Rect>,
    /// The height to which the learner has dragged the text on a phone.
    pub sheet_height: Option<f32>,
    /// The figure that the learner has switched to, where only one fits.
    chosen_figure: Option<(Occasion, usize)>,
    /// The mark that was lit in the previous frame.
    lit_mark: Option<usize>,
    /// The height of the title above each figure.
    header_heights: [f32; 2],
    lower_figure: Option<LowerFigure>,
    /// The step whose ending the figures are laid out for.
    foreseen_step: Option<StepKey>,
}

/// The lower of two figures, and the height that it has needed so far on this stage.
struct LowerFigure {
    content: FigureContent,
    stage: Rect,
    height: f32,
}

impl LowerFigure {
    /// Whether `content` takes this figure's place without moving it. A new subject is no reason to move.
    fn is_continued_by(&self, content: &FigureContent, stage: Rect) -> bool {
        let is_same_kind = match (&self.content, content) {
            (FigureContent::Panel(old), FigureContent::Panel(new)) => old.id == new.id,
            (FigureContent::Messages(_), FigureContent::Messages(_)) => true,
            _ => false,
        };
        is_same_kind && self.stage == stage
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Arrangement {
    /// One figure, with a switch if the scene has two.
    Single,
    Rows,
    Columns,
}

impl Arrangement {
    fn choose(figures: &[Figure], stage: Rect) -> Self {
        let [first, second, ..] = figures else { return Self::Single };
        let contents = [&first.content, &second.content];
        // The check is a narrow column, whatever is beside it.
        if has_orders(first) || has_orders(second) {
            return if stage.width() >= MIN_WIDTH_FOR_COLUMNS { Self::Columns } else { Self::Single };
        }

        // A message diagram needs the whole width, and two panels often share their columns.
        let prefers_rows = contents.iter().any(|content| matches!(content, FigureContent::Messages(_)))
            || contents.iter().all(|content| matches!(content, FigureContent::Panel(_)));

        let has_height = stage.height() >= MIN_HEIGHTS_FOR_ROWS[usize::from(is_roomy(stage))];
        if contents.iter().any(|content| matches!(content, FigureContent::Moves(_))) {
            let nodes = lanes_of(figures).iter().filter(|actor| actor.is_node()).count();
            let has_room = has_height && is_roomy(stage) && nodes <= MAX_NODES_ABOVE_DIAGRAM;
            return if has_room { Self::Rows } else { Self::Single };
        }
        match (has_height, stage.width() >= MIN_WIDTH_FOR_COLUMNS) {
            (true, true) if prefers_rows => Self::Rows,
            (_, true) => Self::Columns,
            (true, false) => Self::Rows,
            (false, false) => Self::Single,
        }
    }
}

fn has_orders(figure: &Figure) -> bool {
    matches!(figure.content, FigureContent::Orders { .. })
}

/// The width of the first of two figures that are side by side.
fn first_width(figures: &[Figure], stage: Rect) -> f32 {
    match figures.iter().position(has_orders) {
        Some(0) => ORDERS_WIDTH,
        Some(_) => stage.width() - ORDERS_WIDTH,
        None => stage.width() * FIRST_WIDTH_FRACTION,
    }
}

/// The actors that the scene's message diagram names, if it has one.
fn lanes_of(figures: &[Figure]) -> &[ActorId] {
    let lanes = figures.iter().find_map(|figure| match &figure.content {
        FigureContent::Messages(spec) => Some(&spec.actors[..]),
        _ => None,
    });
    lanes.unwrap_or_default()
}

fn side_margin(stage: Rect) -> f32 {
    if is_roomy(stage) { spacing::SECTION_GAP } else { 12.0 }
}

impl SceneViews {
    /// New figures that show what the user has unfolded in these.
    pub fn for_picture(&self) -> Self {
        Self {
            diagrams: self.diagrams.each_ref().map(DiagramView::for_picture),
            cluster: self.cluster.clone(),
            board: self.board.for_picture(),
            ..Self::default()
        }
    }

    /// The most by which a figure exceeded its room when it was last shown.
    pub fn overflow(&self) -> Vec2 {
        let diagrams = self.diagrams.iter().map(DiagramView::overflow);
        let panels = self.panels.iter().map(|panel| panel.overflow);
        diagrams.chain(panels).fold(vec2(0.0, self.board.view.overflow), Vec2::max)
    }

    /// Turns “Show all” on or off as a link has asked, and otherwise records it for the next link.
    fn sync_show_all_with_links(&mut self, state: &mut State) {
        let Some(scene) = state.scene().filter(|_| state.seek_progress.is_none()) else { return };
        let linked = &state.linkable_view_state;

        let mut expanded = [false; 2];
        for (index, figure) in scene.figures.iter().take(2).enumerate() {
            let requested = linked.is_expansion_unapplied.then_some(linked.expanded_figures[index]);
            expanded[index] = match &figure.content {
                FigureContent::Messages(spec) => {
                    requested.inspect(|shows_all| self.diagrams[index].set_shows_all(spec, *shows_all));
                    self.diagrams[index].shows_all(spec)
                }
                FigureContent::Cluster(_) => {
                    requested.inspect(|shows_all| self.cluster.set_shows_all(state, *shows_all));
                    self.cluster.shows_all(state)
                }
                _ => false,
            };
        }

        let linked = &mut state.linkable_view_state;
        (linked.expanded_figures, linked.is_expansion_unapplied) = (expanded, false);
    }

    /// Tells the figures how a new step will end.
    fn foresee(&mut self, state: &State) {
        let step = ending::step_key(state);
        if state.seek_progress.is_some() || std::mem::replace(&mut self.foreseen_step, step) == step {
            return;
        }

        let ending = ending::of_open_step(state);
        for index in 0..2 {
            let mut panel = None;
            let mut diagram = None;
            if let Some((playback, scene)) = &ending {
                match scene.figures.get(index).map(|figure| &figure.content) {
                    Some(FigureContent::Panel(spec)) => panel = playback.panel(spec).ok(),
                    Some(FigureContent::Messages(spec)) => {
                        diagram =
                            Some((MessageDiagram::of(playback, spec, &scene.marks), scene.marks.clone()));
                    }
                    _ => {}
                }
            }
            self.panels[index].set_ending(panel);
            self.diagrams[index].set_ending(diagram);
        }
    }

    /// The height of the lower of two figures. It only grows, and only while the run is paused.
    fn lower_height(&mut self, figures: &[Figure], stage: Rect, is_playing: bool) -> f32 {
        if matches!(figures[0].content, FigureContent::Moves(_)) {
            let fractions =
                if self.board.is_finished { BELOW_FINISHED_BOARD_FRACTIONS } else { BELOW_BOARD_FRACTIONS };
            let [min, max] = fractions.map(|fraction| fraction * stage.height());
            let board = self.header_heights[0] + self.board.view.preferred_height();
            return (stage.height() - board).within(min, max).round();
        }

        let content = &figures[1].content;
        let width = stage.width() - 2.0 * side_margin(stage);
        let preferred = match content {
            FigureContent::Messages(_) => self.diagrams[1].preferred_height(width),
            FigureContent::Panel(_) => self.panels[1].preferred_height(width),
            _ => return (stage.height() * LOWER_CLUSTER_FRACTION).round(),
        };
        let [min, max] = LOWER_HEIGHT_FRACTIONS.map(|fraction| fraction * stage.height());

        let Some(lower) = self.lower_figure.as_mut().filter(|lower| lower.is_continued_by(content, stage))
        else {
            // The preferred height is still that of the previous figure.
            self.lower_figure = Some(LowerFigure { content: content.clone(), stage, height: min });
            return min.round();
        };
        if !is_playing {
            let needed = preferred + self.header_heights[1] + spacing::STANDARD_GAP;
            lower.height = lower.height.max(needed).within(min, max);
        }
        lower.height.round()
    }

    /// The figure to show where only one fits. While the learner must act, it is the cluster or the board.
    fn front_figure(&self, state: &State, scene: &Scene) -> usize {
        let chosen = self.chosen_figure.filter(|(occasion, _)| *occasion == state.occasion());
        let must_act = state.lesson.as_ref().is_some_and(|open| {
            open.phase() == StepPhase::AwaitingLearnerAction && open.current_step().button.is_empty()
        });
        let cluster = scene
            .figures
            .iter()
            .position(|figure| matches!(figure.content, FigureContent::Cluster(_) | FigureContent::Moves(_)));

        let asked = scene.candidates.as_ref().filter(|_| !must_act).map(|candidates| candidates.figure);
        // Once the moves are made, the explanation's marks are in the other figure.
        let is_done = state.lesson.as_ref().is_some_and(|open| open.phase() == StepPhase::Done);
        let has_board_first =
            matches!(scene.figures[..], [Figure { content: FigureContent::Moves(_), .. }, _]);
        let explained = (is_done && has_board_first).then_some(1);

        let index = chosen.map(|(_, index)| index).or(asked).or(cluster.filter(|_| must_act)).or(explained);
        index.filter(|index| *index < scene.figures.len().min(2)).unwrap_or(0)
    }

    /// Switches to the other figure when the learner points at a mark that only it shows.
    fn follow_lit_mark(&mut self, ui: &Ui, state: &State, scene: &Scene) {
        let lit = widgets::marks::lit(ui.ctx());
        let is_new = std::mem::replace(&mut self.lit_mark, lit) != lit;
        let Some(mark) = scene.marks.iter().find(|mark| is_new && Some(mark.index) == lit) else { return };

        let front = self.front_figure(state, scene);
        let shows = |index: usize| {
            scene.figures.get(index).is_some_and(|figure| shows_mark(&state.playback, scene, figure, mark))
        };
        if !shows(front) && shows(1 - front) {
            self.chosen_figure = Some((state.occasion(), 1 - front));
        }
    }

    fn title(&self, state: &State, figure: &Figure, index: usize) -> String {
        figure.title.clone().unwrap_or_else(|| match &figure.content {
            FigureContent::Cluster(_) => "The cluster".to_owned(),
            FigureContent::Messages(spec) => DiagramView::default_title(&state.playback, spec),
            FigureContent::Panel(_) => self.panels[index].title().to_owned(),
            FigureContent::Moves(_) => "You are the network".to_owned(),
            FigureContent::Orders { .. } => "Every order".to_owned(),
            FigureContent::Systems(_) => "One fault, many systems".to_owned(),
            FigureContent::Code(name) => code_figure::default_title(state, name),
        })
    }
}

fn shows_mark(playback: &Playback, scene: &Scene, figure: &Figure, mark: &Mark) -> bool {
    match &figure.content {
        FigureContent::Cluster(chosen) => {
            mark.target.actors.iter().any(|actor| chosen.is_empty() || chosen.contains(actor))
        }
        FigureContent::Messages(spec) => MessageDiagram::of(playback, spec, &scene.marks).shows(&mark.target),
        FigureContent::Panel(spec) => {
            playback.panel(spec).is_ok_and(|panel| panel_shows(&panel, &mark.target))
        }
        FigureContent::Moves(spec) => {
            let is_waiting = |flight: &InFlightMessageView| mark.target.messages.contains(&flight.id);
            mark.target.actors.iter().any(|actor| spec.shows_actor(*actor))
                || playback.view().in_flight.iter().any(is_waiting)
        }
        FigureContent::Code(_) | FigureContent::Orders { .. } | FigureContent::Systems(_) => false,
    }
}

/// What goes with a figure's title.
#[derive(Clone, Copy)]
struct HeaderExtras {
    has_chips: bool,
    has_switch: bool,
}

impl App {
    /// Shows the scene's figures, each under its title, in `stage`.
    pub(in crate::shell) fn scene_ui(&mut self, ui: &mut Ui, stage: Rect, actions: &mut Vec<Action>) {
        let Some(candidates) = self.state.scene().and_then(|scene| scene.candidates.clone()) else {
            return self.figures_ui(ui, stage, actions);
        };
        let ctx = ui.ctx().clone();
        let spots = widgets::pointing::collect(&ctx, candidates, || self.figures_ui(ui, stage, actions));
        pointing::show_candidates(ui, &self.state, spots, actions);
    }

    fn figures_ui(&mut self, ui: &mut Ui, stage: Rect, actions: &mut Vec<Action>) {
        // The first lesson needs only the lists, so the other figures stay out of the web app's first load.
        if self.state.scene().and_then(lists_figure::spec_of).is_some() {
            self.lists_ui(ui, stage, actions);
        } else {
            run::on_demand::call(|| self.arranged_figures_ui(ui, stage, actions));
        }
    }

    /// Shows the lists, which need no title unless the author has given them one.
    fn lists_ui(&mut self, ui: &mut Ui, stage: Rect, actions: &mut Vec<Action>) {
        let Self { state, panel_states, .. } = self;
        let Some(scene) = state.scene() else { return };
        let figure = &scene.figures[0];

        let mut body = stage.shrink(spacing::TIGHT_GAP);
        if let Some(title) = &figure.title {
            body.min.y =
                with_clipped_ui(ui, stage.shrink2(vec2(side_margin(stage), 0.0)), "first title", |ui| {
                    ui.add_space(spacing::STANDARD_GAP);
                    header::title_ui(ui, state, title, figure.caption.as_deref(), false, actions);
                    ui.cursor().top()
                });
        }

        let views = &mut panel_states.scene;
        views.rect = Some(stage);
        views.cluster.rect = Some(body);
        if body.is_positive() {
            views.lists.show(ui, body, &mut panel_states.canvas, state, scene, actions);
        }
    }

    fn arranged_figures_ui(&mut self, ui: &mut Ui, stage: Rect, actions: &mut Vec<Action>) {
        self.panel_states.scene.sync_show_all_with_links(&mut self.state);
        let Some(scene) = self.state.scene().filter(|scene| !scene.figures.is_empty()) else { return };
        let views = &mut self.panel_states.scene;
        views.rect = Some(stage);
        views.foresee(&self.state);
        let is_export = drawing::raster::is_export(ui.ctx());
        let has_chips = !is_export;
        let is_playing = self.state.pace.is_playing();

        let arrangement = match Arrangement::choose(&scene.figures, stage) {
            // A picture has no switch.
            Arrangement::Single if is_export && scene.figures.len() > 1 => Arrangement::Rows,
            arrangement => arrangement,
        };
        let (first, second) = match arrangement {
            Arrangement::Single => {
                let extras = HeaderExtras { has_chips, has_switch: scene.figures.len() > 1 };
                if extras.has_switch {
                    views.follow_lit_mark(ui, &self.state, scene);
                }
                let index = views.front_figure(&self.state, scene);
                return self.figure_ui(ui, stage, index, extras, actions);
            }
            Arrangement::Rows => {
                let height = views.lower_height(&scene.figures, stage, is_playing);
                stage.split_top_bottom_at_y(stage.bottom() - height)
            }
            Arrangement::Columns => {
                stage.split_left_right_at_x((stage.left() + first_width(&scene.figures, stage)).round())
            }
        };

        for (index, rect) in [first, second].into_iter().enumerate() {
            let extras = HeaderExtras { has_chips: has_chips && index == 0, has_switch: false };
            self.figure_ui(ui, rect, index, extras, actions);
        }
        paint_divider(ui, first, second);

        // A figure knows its preferred height only once it has been shown.
        if arrangement == Arrangement::Rows
            && let Some(scene) = self.state.scene()
        {
            let wanted = self.panel_states.scene.lower_height(&scene.figures, stage, is_playing);
            if (wanted - second.height()).abs() > 1.0 {
                ui.ctx().request_repaint();
            }
        }
    }

    fn figure_ui(
        &mut self,
        ui: &mut Ui,
        rect: Rect,
        index: usize,
        extras: HeaderExtras,
        actions: &mut Vec<Action>,
    ) {
        let Self { state, panel_states, .. } = self;
        let Some(scene) = state.scene() else { return };
        let figure = &scene.figures[index];
        widgets::pointing::begin_figure(ui.ctx(), index);
        let views = &mut panel_states.scene;
        let stage = views.rect.unwrap_or(rect);
        let inside = rect.shrink2(vec2(side_margin(stage), 0.0));

        let title = views.title(state, figure, index);
        let bottom = with_clipped_ui(ui, inside, ["first title", "second title"][index], |ui| {
            ui.spacing_mut().item_spacing.y = 0.0;
            ui.add_space(if is_roomy(stage) { spacing::STANDARD_GAP } else { spacing::TIGHT_GAP });
            if extras.has_switch
                && let Some(chosen) = header::switch_ui(ui, state, scene, index, extras.has_chips, actions)
            {
                views.chosen_figure = Some((state.occasion(), chosen));
                ui.ctx().request_repaint();
            }
            // The open run's faults have nothing to do with a figure that has runs of its own.
            let has_chips = extras.has_chips
                && !extras.has_switch
                && !matches!(figure.content, FigureContent::Systems(_));
            let is_board = matches!(figure.content, FigureContent::Moves(_));
            let is_playable = !views.board.is_finished && !drawing::raster::is_export(ui.ctx());
            let invites_move = is_board && is_roomy(stage) && is_playable;
            let fault = if let FigureContent::Systems(spec) = &figure.content {
                Some(spec.fault.describe())
            } else {
                None
            };
            let caption = figure.caption.as_deref().or(fault).or(invites_move.then_some(BOARD_CAPTION));
            // The switch names the board, which needs all the height that it can get.
            if !(is_board && extras.has_switch && figure.title.is_none()) {
                header::title_ui(ui, state, &title, caption, has_chips, actions);
            }
            ui.cursor().top()
        });
        views.header_heights[index] = bottom - rect.top();

        // A phone's figure needs all the width that it can get.
        let has_margins = is_roomy(stage) || matches!(figure.content, FigureContent::Systems(_));
        let body = if has_margins { inside } else { rect.shrink2(vec2(spacing::TIGHT_GAP, 0.0)) };
        let body = body.with_min_y(bottom.ceil()).with_max_y(rect.bottom() - spacing::TIGHT_GAP);
        if !body.is_positive() {
            return;
        }

        let State { playback, selection, .. } = &*state;
        with_clipped_ui(ui, body, ["first figure", "second figure"][index], |ui| match &figure.content {
            FigureContent::Cluster(actors) => {
                views.cluster.show(ui, &mut panel_states.canvas, state, scene, actors, actions);
            }
            FigureContent::Messages(spec) => {
                views.diagrams[index].set_preview(state.move_preview().map(|(preview, _)| preview));
                actions.extend(views.diagrams[index].show(ui, body, playback, spec, &scene.marks, selection));
            }
            FigureContent::Panel(spec) => {
                actions.extend(views.panels[index].show(ui, body, playback, spec, &scene.marks));
                if let Some(drag) = views.panels[index].take_drag() {
                    actions.push(Action::Drag(drag));
                }
            }
            FigureContent::Orders { is_editable } => {
                panel_states.orders.show_figure(ui, state, *is_editable, actions)
            }
            FigureContent::Systems(spec) => {
                let rows = spec.systems.iter().map(|system| (system, state.lineups.row(system, spec.fault)));
                ScrollArea::vertical()
                    .show(ui, |ui| views.lineups[index].show(ui, spec.fault, rows, false, actions));
            }
            FigureContent::Code(name) => code_figure::show(ui, state, name),
            FigureContent::Moves(_) => views.board.show(ui, state, &scene.marks, actions),
        });

        // A panel knows its title only once it has been shown.
        if figure.title.is_none() && views.title(state, figure, index) != title {
            ui.ctx().request_repaint();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use eframe::egui::Pos2;

    #[test]
    fn two_figures_share_the_stage_where_both_fit() {
        let arrange = |contents: [FigureContent; 2], width, height| {
            let figures = contents.map(|content| Figure { title: None, caption: None, content });
            Arrangement::choose(&figures, Rect::from_min_size(Pos2::ZERO, vec2(width, height)))
        };
        let panel = || FigureContent::Panel(Default::default());
        let with_messages = || [FigureContent::Messages(Default::default()), panel()];
        let with_cluster = || [FigureContent::Cluster(Vec::new()), panel()];
        assert_eq!(arrange(with_messages(), 966.0, 672.0), Arrangement::Rows);
        assert_eq!(arrange(with_cluster(), 966.0, 672.0), Arrangement::Columns);
        assert_eq!(arrange(with_cluster(), 600.0, 672.0), Arrangement::Rows);
        assert_eq!(arrange(with_messages(), 390.0, 440.0), Arrangement::Single);
    }
}
