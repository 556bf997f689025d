//! The map of consistency models. It shows which models a run or history satisfies, with explanations and proofs.
//!
//! Stronger models are above weaker ones, and lines connect each model to those it implies. A model's colour and icon give the
//! checker's result. The disc beside its name shows whether the model can stay available during a network partition.

use actions::verdict::Verdict;
use actions::within::Within;
use actions::{Action, Selection};
use check::check::model_map::{ConsistencyModelWithStatus, ModelStatus, ModelStatusMap};
use check::isolation::lattice::{
    Model, ModelHierarchyDiagram, ModelSet, OperationGranularity, PartitionAvailability,
};
use drawing::icons;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::timeline::{self, Timeline};
use drawing::widgets;
use eframe::egui::{
    Align, Color32, CornerRadius, Layout, Painter, Pos2, Rect, RichText, Role, Sense, Shape, Stroke,
    StrokeKind, TextStyle, TextWrapMode, Ui, WidgetInfo, WidgetText, pos2, vec2,
};
use run::sorting::SharedSort;
use sim::names::DisplayNames;
use sim::{OperationId, Time};
use state::State;

/// The maximum width of the page, in points.
pub const MAX_PAGE_WIDTH: f32 = 1_180.0;
/// The minimum page width, in points, at which the consistency models are shown as a diagram instead of a list.
const MIN_WIDTH_FOR_MODEL_DIAGRAM: f32 = 620.0;
/// The minimum page width, in points, at which the selected model's explanation goes beside the diagram instead of below it.
const MIN_TWO_COLUMN_WIDTH: f32 = 900.0;
/// The width, in points, of the pane that explains the selected consistency model when that pane is beside the diagram.
const EXPLANATION_PANE_WIDTH: f32 = 300.0;
/// The height of a consistency model's box in the diagram, in points.
const MODEL_BOX_HEIGHT: f32 = 36.0;
/// The maximum width of a consistency model's box in the diagram, in points.
const MAX_MODEL_BOX_WIDTH: f32 = 140.0;
/// The vertical distance between rows of the consistency model diagram, in points.
const MODEL_DIAGRAM_ROW_SPACING: f32 = 60.0;
/// The height, in points, of the timeline that shows a counterexample to a consistency model.
const COUNTEREXAMPLE_TIMELINE_HEIGHT: f32 = 210.0;

/// The UI state of the consistency models page: the timeline that shows a counterexample, and the cached layout of the model
/// diagram.
#[derive(Default)]
pub struct ConsistencyModelsPage {
    counterexample_timeline: Timeline,
    cached_layout: Option<(OperationGranularity, ModelHierarchyDiagram)>,
}

impl ConsistencyModelsPage {
    /// Shows the page of consistency models, marking which of them the open run or imported history satisfies.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        let Some(map) = state.model_status_map() else {
            ui.label(theme::muted_text(
                ui,
                state.history.as_ref().and_then(|h| h.uncheckable_reason()).unwrap_or("…"),
            ));
            return;
        };
        show_summary_and_legend(ui, state, map, actions);
        ui.add_space(spacing::STANDARD_GAP);
        let available_width = ui.available_width();
        let scope = state.displayed_history_kind();
        let selected = state.selected_model_entry();
        if available_width < MIN_WIDTH_FOR_MODEL_DIAGRAM {
            show_model_explanation(ui, state, selected);
            self.show_counterexample_timeline(ui, state, actions);
            widgets::full_width_separator(ui);
            show_model_list(ui, map, scope, selected, actions);
            return;
        }
        if available_width < MIN_TWO_COLUMN_WIDTH {
            self.show_model_diagram(ui, map, scope, selected, actions);
            show_model_explanation(ui, state, selected);
        } else {
            ui.horizontal_top(|ui| {
                let size = vec2(available_width - EXPLANATION_PANE_WIDTH - spacing::SECTION_GAP, 0.0);
                ui.allocate_ui_with_layout(size, Layout::top_down(Align::Min), |ui| {
                    ui.set_width(size.x);
                    self.show_model_diagram(ui, map, scope, selected, actions);
                });
                ui.add_space(spacing::WIDE_GAP);
                ui.vertical(|ui| {
                    ui.set_width(EXPLANATION_PANE_WIDTH);
                    show_model_explanation(ui, state, selected);
                });
            });
        }
        self.show_counterexample_timeline(ui, state, actions);
    }

    fn show_model_diagram(
        &mut self,
        ui: &mut Ui,
        map: &ModelStatusMap,
        scope: OperationGranularity,
        selected: Option<&ConsistencyModelWithStatus>,
        actions: &mut Vec<Action>,
    ) {
        if self.cached_layout.as_ref().is_none_or(|(of, _)| *of != scope) {
            self.cached_layout =
                Some((scope, ModelHierarchyDiagram::from_models(models_for_history_kind(scope))));
        }
        let Some((_, layout)) = &self.cached_layout else { return };
        let size = vec2(ui.available_width(), layout.layers as f32 * MODEL_DIAGRAM_ROW_SPACING);
        let (rect, _) = ui.allocate_exact_size(size, Sense::hover());
        let to_screen = |(x, y): (u32, u32)| {
            pos2(rect.left() + rect.width() * x as f32 / 1e3, rect.top() + rect.height() * y as f32 / 1e3)
        };
        paint_implication_lines(ui, layout, selected, &to_screen);
        for placed in &layout.models {
            let Some(node) = map.nodes.iter().find(|node| node.model == placed.model) else { continue };
            let width = (min_horizontal_spacing_in_row(layout, placed.y) * rect.width()
                - spacing::STANDARD_GAP)
                .within(44.0, MAX_MODEL_BOX_WIDTH);
            let rect = Rect::from_center_size(to_screen((placed.x, placed.y)), vec2(width, MODEL_BOX_HEIGHT));
            if show_model_button(
                ui,
                node,
                rect,
                selected.is_some_and(|selected| selected.model == node.model),
            ) {
                actions.push(Action::Models(actions::ConsistencyMapAction::Choose(node.model)));
            }
        }
    }

    /// Shows the counterexample's operations on a timeline of the run or imported history. Clicking the timeline closes the page
    /// and jumps to that moment.
    fn show_counterexample_timeline(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        let proof = state.selected_model_counterexample();
        if proof.is_empty() {
            return;
        }
        ui.add_space(spacing::WIDE_GAP);
        let none = Selection::None;
        let (story, end) = match &state.history {
            Some(history) => (history.timeline_data(), history.timeline_data().end),
            None => (state.playback.timeline(), state.playback.timeline().end),
        };
        let moment = match &state.history {
            Some(history) => history.playhead_position(),
            None => state.playback.shown_moment(),
        };
        self.counterexample_timeline.set_display_names(if state.history.is_some() {
            DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES
        } else {
            state.lab().names()
        });
        let shown = timeline::TimelineInputs {
            proof: &proof,
            broken_at: violation_time(story, &proof),
            version_word: state.lab().about().version,
            ..timeline::TimelineInputs::new(story, moment, end, &none)
        };
        let asked = ui
            .allocate_ui(vec2(ui.available_width(), COUNTEREXAMPLE_TIMELINE_HEIGHT), |ui| {
                self.counterexample_timeline.show(ui, shown)
            })
            .inner;
        for action in asked {
            let to = match (action, state.history.is_some()) {
                (Action::Seek(moment), true) => Action::History(actions::ImportedHistoryAction::Seek(moment)),
                (Action::Select(selection), true) => {
                    Action::History(actions::ImportedHistoryAction::Select(selection))
                }
                (Action::ShowEvent(event), true) => {
                    Action::History(actions::ImportedHistoryAction::Flag(event.0))
                }
                (other, _) => other,
            };
            actions.push(to);
            actions.push(Action::Close);
        }
    }
}

/// Returns the time of a violation, which is when the last of its counterexample's operations completed, or `None` if none of
/// them did.
fn violation_time(timeline: &sim::TimelineData, counterexample_operations: &[OperationId]) -> Option<Time> {
    let of = |id: &OperationId| timeline.operations.get(usize::try_from(id.0).ok()?);
    counterexample_operations.iter().filter_map(of).filter_map(|operation| operation.completed).max()
}

/// Returns the consistency models for one kind of history (transactions or single-object operations). Strict serializability is
/// always included, because it is the strongest model for both kinds.
fn models_for_history_kind(history_kind: OperationGranularity) -> ModelSet {
    let shown =
        |model: &Model| model.operation_granularity() == history_kind || *model == Model::StrictSerializable;
    Model::ALL.into_iter().filter(shown).collect()
}

/// Returns the smallest horizontal distance between neighbours in row `y` of the consistency model diagram, as a fraction of the
/// diagram's width. Both model boxes and the bends of connecting lines count.
fn min_horizontal_spacing_in_row(layout: &ModelHierarchyDiagram, y: u32) -> f32 {
    let mut places: Vec<u32> =
        layout.models.iter().filter(|placed| placed.y == y).map(|placed| placed.x).collect();
    let bends = layout.lines.iter().flat_map(|line| line.through.iter());
    places.extend(bends.filter(|(_, at)| *at == y).map(|(x, _)| *x));
    places.order_with(Ord::cmp);
    places.dedup();
    let nearest = places.windows(2).map(|pair| pair[1] - pair[0]).min();
    nearest.unwrap_or(1_000) as f32 / 1e3
}

fn show_summary_and_legend(ui: &mut Ui, state: &State, map: &ModelStatusMap, actions: &mut Vec<Action>) {
    let what = match &state.history {
        Some(history) => format!("Results for the history in {}.", history.file_name()),
        None => format!("Results for this run up to {}.", state.playback.shown_moment().at),
    };
    let name = |models: &[Model]| -> Vec<String> {
        models.iter().map(|model| map.entry(*model).title.clone()).collect()
    };
    let (held, broken) = (name(&map.strongest_satisfied()), name(&map.weakest_violated()));
    let mut told = what;
    if !held.is_empty() {
        told.push_str(&format!(" Strongest consistency models satisfied: {}.", held.join(", ")));
    }
    if !broken.is_empty() {
        told.push_str(&format!(" Weakest consistency models violated: {}.", broken.join(", ")));
    }
    ui.label(theme::body_text(told));
    if widgets::wrapped_link(ui, "Try the models on a small history of your own").clicked() {
        actions.push(Action::OpenHistoryEditor);
    }
    ui.add_space(spacing::TIGHT_GAP);
    ui.horizontal_wrapped(|ui| {
        let scopes = [OperationGranularity::SingleObjectOperations, OperationGranularity::Transactions];
        let at = scopes.iter().position(|scope| *scope == state.displayed_history_kind()).unwrap_or(0);
        if let Some(at) = widgets::segmented_control(ui, &["single-object", "transactional"], at) {
            actions.push(Action::Models(actions::ConsistencyMapAction::Show(scopes[at])));
        }
        ui.add_space(spacing::STANDARD_GAP);
        for availability in [
            PartitionAvailability::TotallyAvailable,
            PartitionAvailability::StickyAvailable,
            PartitionAvailability::Unavailable,
        ] {
            show_legend_entry(ui, availability);
        }
        if state.model_check_progress() < 1.0 {
            ui.label(theme::secondary_text(
                ui,
                format!("checking: {:.0} %", state.model_check_progress() * 100.0),
            ));
        }
    });
}

/// Shows one legend entry: an availability disc and its label, which wrap to the next line together.
fn show_legend_entry(ui: &mut Ui, availability: PartitionAvailability) {
    const AVAILABILITY_DISC_DIAMETER: f32 = 12.0;
    let text = WidgetText::from(theme::secondary_text(ui, availability_label(availability)));
    let galley = text.into_galley(ui, Some(TextWrapMode::Extend), f32::INFINITY, TextStyle::Body);
    if AVAILABILITY_DISC_DIAMETER + ui.spacing().item_spacing.x + galley.size().x
        > ui.available_size_before_wrap().x
    {
        ui.end_row();
    }
    let (rect, _) =
        ui.allocate_exact_size(vec2(AVAILABILITY_DISC_DIAMETER, theme::control_height(ui)), Sense::hover());
    paint_availability_marker(ui.painter(), rect.center(), availability, theme::palette(ui).soft);
    ui.label(galley);
}

const fn availability_label(availability: PartitionAvailability) -> &'static str {
    match availability {
        PartitionAvailability::TotallyAvailable => "totally available",
        PartitionAvailability::StickyAvailable => "sticky available",
        PartitionAvailability::Unavailable => "unavailable",
        PartitionAvailability::NotStatedInLiterature => "availability unknown",
    }
}

const fn availability_description(availability: PartitionAvailability) -> &'static str {
    match availability {
        PartitionAvailability::TotallyAvailable => {
            "This model is totally available: during a network partition, every reachable node can keep serving \
             requests."
        }
        PartitionAvailability::StickyAvailable => {
            "This model is sticky available: during a network partition, nodes can keep serving requests as long \
             as each client stays with the same node."
        }
        PartitionAvailability::Unavailable => {
            "This model is unavailable under partitions: to preserve it, some nodes must stop serving requests."
        }
        PartitionAvailability::NotStatedInLiterature => {
            "The cited sources do not say whether this model can stay available during a network partition."
        }
    }
}

const fn verdict_for_model_status(status: ModelStatus) -> Verdict {
    match status {
        ModelStatus::Holds => Verdict::Holds,
        ModelStatus::Violated => Verdict::Violated,
        ModelStatus::Undecided => Verdict::Undecided,
    }
}

const fn status_label(status: ModelStatus) -> &'static str {
    match status {
        ModelStatus::Holds => "holds",
        ModelStatus::Violated => "violated",
        ModelStatus::Undecided => "undecided",
    }
}

/// Paints the marker for how available a consistency model can be during a network partition. It is a full disc for totally
/// available, a half disc for sticky available, and a ring for unavailable. Nothing is painted if the literature does not say.
fn paint_availability_marker(
    painter: &Painter,
    centre: Pos2,
    availability: PartitionAvailability,
    colour: Color32,
) {
    const AVAILABILITY_DISC_RADIUS: f32 = 4.0;
    match availability {
        PartitionAvailability::NotStatedInLiterature => return,
        PartitionAvailability::TotallyAvailable => {
            painter.circle_filled(centre, AVAILABILITY_DISC_RADIUS, colour);
        }
        PartitionAvailability::StickyAvailable => {
            let arc = (0..=12).map(|step| {
                let angle = std::f32::consts::PI * (0.5 + step as f32 / 12.0);
                centre + AVAILABILITY_DISC_RADIUS * vec2(angle.cos(), angle.sin())
            });
            painter.add(Shape::convex_polygon(arc.collect(), colour, Stroke::NONE));
        }
        PartitionAvailability::Unavailable => {}
    }
    painter.circle_stroke(centre, AVAILABILITY_DISC_RADIUS, Stroke::new(spacing::HAIRLINE_WIDTH, colour));
}

/// Paints a line from each consistency model to the models that it implies, highlighting the chains of implication that lead to
/// or from `selected`. `to_screen` converts layout coordinates to screen positions.
fn paint_implication_lines(
    ui: &Ui,
    layout: &ModelHierarchyDiagram,
    selected: Option<&ConsistencyModelWithStatus>,
    to_screen: &dyn Fn((u32, u32)) -> Pos2,
) {
    let palette = theme::palette(ui);
    let of_chosen = |from: Model, to: Model| {
        selected.is_some_and(|selected| {
            selected.model.is_at_least_as_strong_as(from) || to.is_at_least_as_strong_as(selected.model)
        })
    };
    let (mut plain, mut bright) = (Vec::new(), Vec::new());
    for line in &layout.lines {
        let points: Vec<Pos2> = line.through.iter().map(|at| to_screen(*at)).collect();
        if of_chosen(line.from, line.to) {
            bright.push(Shape::line(points, Stroke::new(spacing::LINE_WIDTH, palette.accent)));
        } else {
            plain.push(Shape::line(points, Stroke::new(spacing::HAIRLINE_WIDTH, palette.link)));
        }
    }
    ui.painter().extend(plain);
    ui.painter().extend(bright);
}

/// Shows one consistency model as a clickable box in `rect`, coloured by whether the model holds. Returns whether it was clicked.
fn show_model_button(ui: &mut Ui, node: &ConsistencyModelWithStatus, rect: Rect, is_selected: bool) -> bool {
    let palette = theme::palette(ui);
    let verdict = verdict_for_model_status(node.standing);
    let id = ui.scope_id().with(("model", node.model.name()));
    let response = ui.interact(rect, id, Sense::click());
    let name = format!("{}, {}", node.title, status_label(node.standing));
    response.widget_info(|| WidgetInfo::selected(Role::Button, true, is_selected, &name));
    let ground =
        if verdict == Verdict::Undecided { palette.raised } else { palette.verdict_background(verdict) };
    let ground = if response.hovered() { palette.hovered_colour(ground) } else { ground };
    let colour = if verdict == Verdict::Undecided { palette.faint } else { palette.verdict_colour(verdict) };
    let edge = match (is_selected, response.has_focus()) {
        (true, _) => Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, palette.accent),
        (false, true) => theme::focus_ring_stroke(ui),
        (false, false) if node.judged => Stroke::new(spacing::LINE_WIDTH, colour),
        (false, false) => Stroke::new(spacing::HAIRLINE_WIDTH, colour),
    };
    ui.painter().rect(
        rect,
        CornerRadius::same(spacing::CONTROL_CORNER_RADIUS),
        ground,
        edge,
        StrokeKind::Inside,
    );
    let mark = rect.left_center() + vec2(12.0, -7.0);
    icons::paint_icon_on_background(
        ui.painter(),
        widgets::verdict_icon(verdict),
        mark,
        spacing::SMALL_ICON_SIZE - 1.0,
        colour,
        ground,
    );
    paint_availability_marker(
        ui.painter(),
        rect.left_center() + vec2(12.0, 8.0),
        node.availability,
        palette.soft,
    );
    let ink = if verdict == Verdict::Undecided { palette.soft } else { palette.text };
    let words =
        RichText::new(&node.title).font(theme::text_font(TextSize::Small, FontWeight::Medium)).color(ink);
    let words = words.line_height(Some(12.0));
    let width = rect.width() - 26.0;
    let font = theme::text_font(TextSize::Small, FontWeight::Medium);
    let galley = WidgetText::from(words).into_galley(ui, Some(TextWrapMode::Wrap), width, font);
    let at = pos2(rect.left() + 22.0, rect.center().y - galley.size().y / 2.0);
    ui.painter().with_clip_rect(rect.shrink(1.0)).galley(at, galley, ink);
    response.on_hover_text(node.reason.as_str()).clicked()
}

/// Shows the consistency models as a list, for screens that are too narrow for the diagram.
fn show_model_list(
    ui: &mut Ui,
    map: &ModelStatusMap,
    scope: OperationGranularity,
    selected: Option<&ConsistencyModelWithStatus>,
    actions: &mut Vec<Action>,
) {
    let shown = models_for_history_kind(scope);
    for (status, head) in [
        (ModelStatus::Violated, "Violated"),
        (ModelStatus::Holds, "Satisfied"),
        (ModelStatus::Undecided, "Undecided"),
    ] {
        let nodes = || map.nodes.iter().filter(|node| node.standing == status && shown.contains(node.model));
        if nodes().next().is_none() {
            continue;
        }
        ui.label(theme::heading_text(head));
        for node in nodes() {
            let is_chosen = selected.is_some_and(|selected| selected.model == node.model);
            let title = if is_chosen { format!("{} (shown above)", node.title) } else { node.title.clone() };
            let row = widgets::guarantee_status_row(ui, verdict_for_model_status(status), &title);
            if row.on_hover_text(node.reason.as_str()).clicked() {
                actions.push(Action::Models(actions::ConsistencyMapAction::Choose(node.model)));
            }
        }
        ui.add_space(spacing::TIGHT_GAP);
    }
}

/// Shows the selected model's definition, whether it holds and why.
fn show_model_explanation(ui: &mut Ui, state: &State, selected: Option<&ConsistencyModelWithStatus>) {
    let Some(node) = selected else {
        ui.label(theme::muted_text(
            ui,
            "Select a consistency model to see its definition and whether it holds.",
        ));
        ui.add_space(spacing::STANDARD_GAP);
        ui.label(theme::secondary_text(
            ui,
            "Stronger models are at the top, with lines to the weaker models they imply. Models with a thick \
             border were checked directly; the other results are inferred.",
        ));
        return;
    };
    widgets::heading(ui, 2, theme::title_text(node.title.as_str()));
    let of = if state.history.is_some() { "history" } else { "run" };
    let line = match node.standing {
        ModelStatus::Holds => format!("Holds in this {of}"),
        ModelStatus::Violated => format!("Violated in this {of}"),
        ModelStatus::Undecided => "Undecided".to_owned(),
    };
    widgets::verdict_heading(ui, verdict_for_model_status(node.standing), &line);
    ui.label(theme::body_text(node.words));
    ui.add_space(spacing::TIGHT_GAP);
    ui.label(theme::muted_text(ui, availability_description(node.availability)));
    ui.add_space(spacing::TIGHT_GAP);
    widgets::heading(ui, 3, theme::heading_text("Why?"));
    let evidence = node.evidence.as_ref();
    // For a directly checked model, the reason repeats the proof's first sentence, which is shown below.
    if evidence.is_none_or(|evidence| evidence.sentence != node.reason) {
        ui.label(theme::body_text(node.reason.as_str()));
    }
    if let Some(evidence) = evidence {
        show_counterexample_text(ui, evidence);
    }
}

/// Shows a counterexample to a consistency model as text: the anomaly, the operations involved and why they violate the model.
pub fn show_counterexample_text(ui: &mut Ui, counterexample: &check::check::Counterexample) {
    /// The maximum number of operations listed as text. Any further ones appear only on the timeline.
    const MAX_OPERATIONS_LISTED_AS_TEXT: usize = 12;
    theme::verdict_frame(ui, Verdict::Violated).show(ui, |ui| {
        ui.set_width(ui.available_width());
        ui.label(theme::body_text(sim::kit::capitalized(&counterexample.sentence)));
        for shown in counterexample.operations.iter().take(MAX_OPERATIONS_LISTED_AS_TEXT) {
            ui.horizontal_wrapped(|ui| {
                let name = shown.name.as_deref().unwrap_or(&shown.client);
                ui.label(theme::secondary_text(ui, name));
                ui.label(theme::mono_text(shown.label.as_str()));
                let alike = counterexample.operations.iter().filter(|it| {
                    (&it.name, &it.client, &it.label) == (&shown.name, &shown.client, &shown.label)
                });
                if alike.count() > 1 {
                    ui.label(theme::secondary_text(ui, format!("operation {}", shown.operation)));
                }
            });
        }
        if counterexample.operations.len() > MAX_OPERATIONS_LISTED_AS_TEXT {
            let more = counterexample.operations.len() - MAX_OPERATIONS_LISTED_AS_TEXT;
            ui.label(theme::secondary_text(ui, format!("and {more} more on the timeline")));
        }
        for line in &counterexample.because {
            ui.label(theme::body_text(line.as_str()));
        }
    });
}
