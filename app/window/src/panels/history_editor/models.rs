//! The consistency models as nested sets, which are lit while the history is inside them.

use actions::Action;
use actions::HistoryEditorAction;
use actions::verdict::Verdict;
use drawing::icons;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets;
use eframe::egui::{Align2, CursorIcon, Id, Rect, Role, Sense, Stroke, StrokeKind, Ui, pos2, vec2};
use lessons::history_editor::{Model, Proof};
use state::history_editor::editor::HistoryEditor;

/// The distance between a set's outline and the next one inside it.
const PADDING: f32 = 5.0;
const ROW_HEIGHT: f32 = spacing::TOUCH_CONTROL_HEIGHT;
const CAPTION_HEIGHT: f32 = 22.0;

pub(super) fn verdict(proof: &Proof) -> (Verdict, &'static str) {
    match proof.holds() {
        Some(true) => (Verdict::Holds, "holds"),
        Some(false) => (Verdict::Violated, "violated"),
        None => (Verdict::Undecided, "undecided"),
    }
}

/// The session guarantees make up the outermost set. Inside it, each stronger model is nested in the one before.
pub(super) fn show(ui: &mut Ui, editor: &HistoryEditor, actions: &mut Vec<Action>) {
    let shown = Model::ALL.into_iter().filter(|model| editor.setup.models.contains(model));
    let (sessions, nested): (Vec<Model>, Vec<Model>) = shown.partition(|model| model.is_session_guarantee());

    let caption_height = if sessions.is_empty() { 0.0 } else { CAPTION_HEIGHT };
    let sessions_height = caption_height + sessions.len().div_ceil(2) as f32 * ROW_HEIGHT;
    let nested_height =
        if nested.is_empty() { 0.0 } else { ROW_HEIGHT + 2.0 * PADDING * (nested.len() - 1) as f32 };
    let margin = if sessions.is_empty() { 0.0 } else { PADDING };
    let (_, whole) =
        ui.allocate_space(vec2(ui.available_width(), nested_height + sessions_height + 2.0 * margin));
    let holds = |model: &Model| editor.verdicts().proof(*model).holds() == Some(true);

    if !sessions.is_empty() {
        paint_set(ui, whole, sessions.iter().all(holds), 0);

        let corner = whole.min + vec2(2.0 * PADDING + 6.0, PADDING + nested_height + caption_height);
        let font = theme::text_font(TextSize::Secondary, FontWeight::Regular);
        ui.painter().text(corner, Align2::LEFT_BOTTOM, "Session guarantees", font, theme::palette(ui).soft);
    }

    // Each set keeps a share of the width for its label, in proportion to the label's length.
    let inside = whole.shrink(margin);
    let mut set = inside.with_max_y(inside.top() + nested_height);
    let weight = |model: &Model| model.title().len() as f32 + 6.0;
    let share = (set.width() - PADDING * nested.len().saturating_sub(1) as f32)
        / nested.iter().map(weight).sum::<f32>();
    let mut labels = Vec::new();
    for (depth, model) in nested.iter().rev().enumerate() {
        paint_set(ui, set, holds(model), depth + 1);
        let size = vec2(share * weight(model), ROW_HEIGHT);
        labels.push((*model, Rect::from_min_size(pos2(set.left(), set.center().y - ROW_HEIGHT / 2.0), size)));
        set = set.shrink(PADDING).with_min_x(set.left() + size.x);
    }
    labels.reverse();

    let size = vec2(inside.width() / 2.0, ROW_HEIGHT);
    for (position, model) in sessions.into_iter().enumerate() {
        let offset = vec2((position % 2) as f32, (position / 2) as f32) * size
            + vec2(0.0, nested_height + caption_height);
        labels.push((model, Rect::from_min_size(inside.min + offset, size)));
    }

    for (model, rect) in labels {
        if show_label(ui, editor, model, rect) {
            actions.push(HistoryEditorAction::ChooseModel(model).into());
        }
    }
}

/// A lit set is green, and more so the deeper it lies.
fn paint_set(ui: &Ui, rect: Rect, is_lit: bool, depth: usize) {
    let palette = theme::palette(ui);
    let (fill, outline) = match is_lit {
        true => (theme::blend_colours(palette.canvas, palette.holds, 10 + 10 * depth as u16), palette.holds),
        false => (palette.canvas, palette.link),
    };
    let radius = spacing::CARD_CORNER_RADIUS + 4 - 2 * depth as u8;
    ui.painter().rect(rect, radius, fill, Stroke::new(spacing::HAIRLINE_WIDTH, outline), StrokeKind::Inside);
}

/// Shows a model's name and verdict. Returns whether it was clicked.
fn show_label(ui: &Ui, editor: &HistoryEditor, model: Model, rect: Rect) -> bool {
    let palette = theme::palette(ui);
    let (verdict, word) = verdict(editor.verdicts().proof(model));
    let is_chosen = editor.model == model;

    let response = ui.interact(rect, Id::unique(("history model", model)), Sense::click());
    let name = format!("{}: {word}", model.title());
    widgets::set_accessible_selection(ui, &response, Role::RadioButton, is_chosen, &name);

    let pill = rect.shrink(PADDING);
    let radius = spacing::CONTROL_CORNER_RADIUS;
    if is_chosen {
        ui.painter().rect(pill, radius, palette.panel, Stroke::new(2.0, palette.accent), StrokeKind::Inside);
    } else if response.hovered() {
        ui.painter().rect_filled(pill, radius, palette.accent.gamma_multiply(0.12));
    }
    widgets::paint_focus_ring(ui, &response, pill, radius);

    let icon = pill.left_center() + vec2(14.0, 0.0);
    let colour = palette.verdict_colour(verdict);
    icons::paint_icon_on_background(
        ui.painter(),
        widgets::verdict_icon(verdict),
        icon,
        spacing::ICON_SIZE,
        colour,
        palette.canvas,
    );

    let ink = if verdict == Verdict::Holds { palette.text } else { palette.soft };
    let font = theme::text_font(TextSize::Body, FontWeight::Semibold);
    let title = widgets::layout_single_line(ui, model.title(), font, ink, pill.width() - 27.0);
    ui.painter().galley(icon + vec2(12.0, -title.size().y / 2.0), title, ink);
    response.on_hover_cursor(CursorIcon::PointingHand).clicked()
}
