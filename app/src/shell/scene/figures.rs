//! Divides the stage among a scene's figures, and shows each under its title.
//!
//! Places depend on the kinds of figure and the size of the stage, and not on faults or messages, so playback moves nothing.

use eframe::egui::{Align, Label, Layout, Rect, RichText, Ui, UiBuilder, vec2};
use lessons::StepPhase;
use run::Playback;
use run::diagram::MessageDiagram;
use run::scene::{Figure, FigureContent, Mark, Scene, panel_shows};
use sim::ActorId;

use crate::action::UiAction;
use crate::diagram::DiagramView;
use crate::panels::learning::shopping_lists;
use crate::panels::workbench::{chips, code_figure};
use crate::shell::cluster_pane::canvas_ui;
use crate::shell::stage::paint_divider;
use crate::shell::{App, with_clipped_ui};
use crate::state::State;
use crate::state::scene::Occasion;
use crate::theme::{self, FontWeight, TextSize, spacing};
use crate::whiteboard::PanelView;
use crate::widgets;
use crate::within::Within;

/// A stage narrower than this has small margins, and shows one figure at a time unless it is tall.
const MIN_ROOMY_WIDTH: f32 = 520.0;
const MIN_WIDTH_FOR_COLUMNS: f32 = 800.0;
/// The height that two stacked figures need on a stage of `[less than, at least]` the roomy width.
const MIN_HEIGHTS_FOR_ROWS: [f32; 2] = [720.0, 480.0];
/// The first figure's share of the width, where the figures are side by side.
const FIRST_WIDTH_FRACTION: f32 = 0.56;
/// The least and the most that the lower figure gets of the height.
const LOWER_HEIGHT_FRACTIONS: [f32; 2] = [0.3, 0.48];
/// The share of the height for a lower figure that has no preferred height, such as the cluster.
const LOWER_CLUSTER_FRACTION: f32 = 0.38;
/// The width that the first title leaves for the chips, on a `[narrow, roomy]` stage.
const CHIPS_WIDTHS: [f32; 2] = [132.0, 300.0];

/// What the figures remember between frames.
#[derive(Default)]
pub(in crate::shell) struct SceneViews {
    diagrams: [DiagramView; 2],
    panels: [PanelView; 2],
    /// The area of the figures in this frame.
    pub rect: Option<Rect>,
    /// The area of the cluster in this frame, if it is one of the figures.
    pub cluster_rect: Option<Rect>,
    /// The height to which the learner has dragged the text on a phone.
    pub sheet_height: Option<f32>,
    /// The figure that the learner has switched to, where only one fits.
    chosen_figure: Option<(Occasion, usize)>,
    /// The mark that was lit in the previous frame.
    lit_mark: Option<usize>,
    /// The occasion on which the learner asked for the actors that the cluster hides.
    shows_all_actors: Option<Occasion>,
    /// The height of the title above each figure.
    header_heights: [f32; 2],
    /// The lower figure, the stage, and the height that the figure has needed so far on that stage.
    lower_height: Option<(FigureContent, Rect, f32)>,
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
        // A message diagram needs the whole width, and two panels often share their columns.
        let prefers_rows = contents.iter().any(|content| matches!(content, FigureContent::Messages(_)))
            || contents.iter().all(|content| matches!(content, FigureContent::Panel(_)));
        let has_height = stage.height() >= MIN_HEIGHTS_FOR_ROWS[usize::from(is_roomy(stage))];
        match (has_height, stage.width() >= MIN_WIDTH_FOR_COLUMNS) {
            (true, true) if prefers_rows => Self::Rows,
            (_, true) => Self::Columns,
            (true, false) => Self::Rows,
            (false, false) => Self::Single,
        }
    }
}

fn is_roomy(stage: Rect) -> bool {
    stage.width() >= MIN_ROOMY_WIDTH
}

fn side_margin(stage: Rect) -> f32 {
    if is_roomy(stage) { spacing::SECTION_GAP } else { 12.0 }
}

impl SceneViews {
    /// The height of the lower of two figures. It only grows, and only while the run is paused.
    fn lower_height(&mut self, content: &FigureContent, stage: Rect, is_playing: bool) -> f32 {
        let width = stage.width() - 2.0 * side_margin(stage);
        let preferred = match content {
            FigureContent::Messages(_) => self.diagrams[1].preferred_height(width),
            FigureContent::Panel(_) => self.panels[1].preferred_height(width),
            _ => return (stage.height() * LOWER_CLUSTER_FRACTION).round(),
        };
        let [min, max] = LOWER_HEIGHT_FRACTIONS.map(|fraction| fraction * stage.height());
        let is_same = |(shown, rect, _): &&mut (FigureContent, Rect, f32)| {
            *rect == stage
                && match (shown, content) {
                    (FigureContent::Panel(shown), FigureContent::Panel(panel)) => shown.id == panel.id,
                    (shown, content) => std::mem::discriminant(shown) == std::mem::discriminant(content),
                }
        };
        let Some((_, _, height)) = self.lower_height.as_mut().filter(is_same) else {
            // The preferred height is still that of the previous figure.
            self.lower_height = Some((content.clone(), stage, min));
            return min.round();
        };
        if !is_playing {
            *height = height.max(preferred + self.header_heights[1] + spacing::STANDARD_GAP).within(min, max);
        }
        height.round()
    }

    /// The figure to show where only one fits. While the learner must act, it is the cluster.
    fn front_figure(&self, state: &State, scene: &Scene) -> usize {
        let chosen = self.chosen_figure.filter(|(occasion, _)| *occasion == state.occasion());
        let must_act = state.lesson.as_ref().is_some_and(|open| {
            open.phase() == StepPhase::AwaitingLearnerAction && open.current_step().button.is_empty()
        });
        let cluster = scene.figures.iter().position(|it| matches!(it.content, FigureContent::Cluster(_)));
        let index = chosen.map(|(_, index)| index).or(cluster.filter(|_| must_act));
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
        FigureContent::Code(_) => false,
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
    pub(in crate::shell) fn scene_ui(&mut self, ui: &mut Ui, stage: Rect, actions: &mut Vec<UiAction>) {
        let Some(scene) = self.state.scene().filter(|scene| !scene.figures.is_empty()) else { return };
        let views = &mut self.panel_states.scene;
        views.rect = Some(stage);
        let has_chips = !crate::raster::is_export(ui.ctx());
        let is_playing = self.state.pace.is_playing();

        let arrangement = Arrangement::choose(&scene.figures, stage);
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
                let height = views.lower_height(&scene.figures[1].content, stage, is_playing);
                stage.split_top_bottom_at_y(stage.bottom() - height)
            }
            Arrangement::Columns => {
                stage.split_left_right_at_x((stage.left() + stage.width() * FIRST_WIDTH_FRACTION).round())
            }
        };
        for (index, rect) in [first, second].into_iter().enumerate() {
            let extras = HeaderExtras { has_chips: has_chips && index == 0, has_switch: false };
            self.figure_ui(ui, rect, index, extras, actions);
        }
        paint_divider(ui, first, second);

        // A figure knows its preferred height only once it has been shown.
        if let Some(lower) = self.state.scene().and_then(|scene| scene.figures.get(1))
            && arrangement == Arrangement::Rows
            && (self.panel_states.scene.lower_height(&lower.content, stage, is_playing) - second.height())
                .abs()
                > 1.0
        {
            ui.ctx().request_repaint();
        }
    }

    fn figure_ui(
        &mut self,
        ui: &mut Ui,
        rect: Rect,
        index: usize,
        extras: HeaderExtras,
        actions: &mut Vec<UiAction>,
    ) {
        let Self { state, panel_states, .. } = self;
        let Some(scene) = state.scene() else { return };
        let (figure, views) = (&scene.figures[index], &mut panel_states.scene);
        let stage = views.rect.unwrap_or(rect);
        let inside = rect.shrink2(vec2(side_margin(stage), 0.0));
        let title = views.title(state, figure, index);
        let bottom = with_clipped_ui(ui, inside, ["first title", "second title"][index], |ui| {
            ui.spacing_mut().item_spacing.y = 0.0;
            ui.add_space(if is_roomy(stage) { spacing::STANDARD_GAP } else { spacing::TIGHT_GAP });
            if extras.has_switch {
                let row = header_row(ui, theme::control_height(ui));
                let ui = &mut row_ui(ui, row, Layout::left_to_right(Align::Center));
                if let Some(chosen) = widgets::segmented_control(ui, &switch_labels(scene), index) {
                    views.chosen_figure = Some((state.occasion(), chosen));
                    ui.ctx().request_repaint();
                }
                chips_ui(ui, state, row.with_min_x(ui.cursor().left()), actions);
            }
            let has_chips = extras.has_chips && !extras.has_switch;
            title_ui(ui, state, (&title, figure.caption.as_deref()), has_chips, actions);
            ui.cursor().top()
        });
        views.header_heights[index] = bottom - rect.top();

        // A phone's figure needs all the width that it can get.
        let body = if is_roomy(stage) { inside } else { rect.shrink2(vec2(spacing::TIGHT_GAP, 0.0)) };
        let body = body.with_min_y(bottom.ceil()).with_max_y(rect.bottom() - spacing::TIGHT_GAP);
        if !body.is_positive() {
            return;
        }
        let (playback, marks, selection) = (&state.playback, &scene.marks[..], &state.selection);
        let salt = ["first figure", "second figure"][index];
        match &figure.content {
            FigureContent::Cluster(actors) => {
                let actors = actors.clone();
                return self.cluster_figure_ui(ui, body, &actors, actions);
            }
            FigureContent::Messages(spec) => with_clipped_ui(ui, body, salt, |ui| {
                actions.extend(views.diagrams[index].show(ui, body, playback, spec, marks, selection));
            }),
            FigureContent::Panel(spec) => with_clipped_ui(ui, body, salt, |ui| {
                actions.extend(views.panels[index].show(ui, body, playback, spec, marks, selection));
            }),
            FigureContent::Code(name) => {
                with_clipped_ui(ui, body, salt, |ui| code_figure::show(ui, state, name))
            }
        }
        if figure.title.is_none() && views.title(state, figure, index) != title {
            ui.ctx().request_repaint();
        }
    }

    /// Shows the cluster with only the `chosen` actors, above a line that names the others.
    fn cluster_figure_ui(
        &mut self,
        ui: &mut Ui,
        rect: Rect,
        chosen: &[ActorId],
        actions: &mut Vec<UiAction>,
    ) {
        let Self { state, panel_states, .. } = self;
        let Some(scene) = state.scene() else { return };
        let (views, canvas) = (&mut panel_states.scene, &mut panel_states.canvas);
        let actors = state.playback.view().actors.iter().map(|actor| actor.id);
        let hidden: Vec<ActorId> = actors.filter(|id| !chosen.is_empty() && !chosen.contains(id)).collect();
        let shows_all = views.shows_all_actors == Some(state.occasion());
        let footer_height = if hidden.is_empty() { 0.0 } else { theme::control_height(ui) };
        let (area, footer) = rect.split_top_bottom_at_y(rect.bottom() - footer_height);
        let with_lists = area;
        let has_lists = state.lesson_allows_ui_element("lists");
        let area = if has_lists { shopping_lists::area_left_of_shopping_lists(area) } else { area };
        views.cluster_rect = Some(area);

        // A message diagram is the better place to mark what has already happened.
        let marks_past = !scene.figures.iter().any(|it| matches!(it.content, FigureContent::Messages(_)));
        with_clipped_ui(ui, area, "canvas", |ui| {
            canvas.hidden_actors = if shows_all { Vec::new() } else { hidden.clone() };
            canvas.is_figure = true;
            canvas_ui(ui, canvas, state, state.is_beginner_mode(), [0.0; 2], actions);
            canvas.is_figure = false;
            canvas.hidden_actors.clear();
            actions.extend(canvas.show_marks(ui, area, &state.playback, &scene.marks, marks_past));
        });
        shopping_lists::show_shopping_lists(ui, &state.shopping_lists(), with_lists, |actor| {
            canvas.actor_centre_and_radius(actor, area)
        });
        if hidden.is_empty() {
            return;
        }

        let footer = footer
            .shrink2(vec2(if views.rect.is_some_and(is_roomy) { 0.0 } else { spacing::STANDARD_GAP }, 0.0));
        let ui = &mut row_ui(ui, footer, Layout::left_to_right(Align::Center));
        if !shows_all {
            ui.label(theme::secondary_text(ui, describe_hidden(&hidden)));
        }
        let link = if shows_all { "Hide the others" } else { "Show all" };
        if !crate::raster::is_export(ui.ctx()) && widgets::text_link(ui, link).clicked() {
            views.shows_all_actors = (!shows_all).then(|| state.occasion());
            ui.ctx().request_repaint();
        }
    }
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
                .map(|(count, noun)| crate::text_format::format_count_with_noun(count as u64, noun))
                .collect();
            format!("{} are hidden.", parts.join(" and "))
        }
    }
}

/// The names of the two figures in the switch, which has no room for their titles.
fn switch_labels(scene: &Scene) -> [&'static str; 2] {
    let labels = [0, 1].map(|index| match scene.figures[index].content {
        FigureContent::Cluster(_) => "Cluster",
        FigureContent::Messages(_) => "Messages",
        FigureContent::Panel(_) => "State",
        FigureContent::Code(_) => "Code",
    });
    if labels[0] == labels[1] { ["Figure 1", "Figure 2"] } else { labels }
}

fn header_row(ui: &mut Ui, height: f32) -> Rect {
    ui.allocate_space(vec2(ui.available_width(), height)).1
}

fn row_ui(ui: &mut Ui, rect: Rect, layout: Layout) -> Ui {
    ui.new_child(UiBuilder::new().max_rect(rect).layout(layout))
}

fn chips_ui(ui: &mut Ui, state: &State, rect: Rect, actions: &mut Vec<UiAction>) {
    if state.lesson_allows_ui_element("chips") {
        chips::show_fault_chips(&mut row_ui(ui, rect, Layout::right_to_left(Align::Center)), state, actions);
    }
}

/// Shows a title, with the caption beside it if that leaves room for the chips, and otherwise below it.
fn title_ui(
    ui: &mut Ui,
    state: &State,
    (title, caption): (&str, Option<&str>),
    has_chips: bool,
    actions: &mut Vec<UiAction>,
) {
    let (palette, whole) = (theme::palette(ui), ui.max_rect());
    let width = whole.width() - if has_chips { CHIPS_WIDTHS[usize::from(is_roomy(whole))] } else { 0.0 };
    let title_font = theme::text_font(TextSize::Subtitle, FontWeight::Semibold);
    let title_size = ui.painter().layout(title.to_owned(), title_font.clone(), palette.text, width).size();
    let caption = caption.map(|caption| {
        let font = theme::text_font(TextSize::Secondary, FontWeight::Regular);
        ui.painter().layout(caption.to_owned(), font, palette.soft, whole.width())
    });
    let (beside, below) = match caption {
        Some(caption) if title_size.x + spacing::WIDE_GAP + caption.size().x <= width => {
            (Some(caption), None)
        }
        caption => (None, caption),
    };

    let min_height = if has_chips { theme::control_height(ui) } else { spacing::CONTROL_HEIGHT };
    let row = header_row(ui, min_height.max(title_size.y));
    let line = Rect::from_center_size(row.center(), vec2(row.width(), title_size.y));
    let text_ui = &mut row_ui(ui, line.with_max_x(line.left() + width), Layout::top_down(Align::Min));
    let heading = widgets::heading(text_ui, 3, RichText::new(title).font(title_font).color(palette.text));
    let mut right = heading.rect.right();
    if let Some(caption) = beside {
        let ui = &mut row_ui(ui, row.with_min_x(right + 12.0), Layout::left_to_right(Align::Center));
        right = ui.add(Label::new(caption)).rect.right();
    }
    if has_chips {
        chips_ui(ui, state, row.with_min_x(right + spacing::STANDARD_GAP), actions);
    }
    if let Some(caption) = below {
        ui.add(Label::new(caption));
        ui.add_space(spacing::TIGHT_GAP);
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
