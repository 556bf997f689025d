//! A row in a list of search results.

use eframe::egui::{CornerRadius, CursorIcon, Response, Role, Sense, Ui, pos2, vec2};

use super::{
    layout_limited_lines, layout_single_line, paint_focus_ring, set_accessible_selection, shortcut_font,
};
use crate::theme::{self, FontWeight, TextSize, spacing};

/// The contents of a [`search_result_row`].
#[derive(Clone, Copy, Debug, Default)]
pub struct SearchResultRow<'a> {
    pub label: &'a str,
    /// The description shown below the label. It is truncated to [`Self::lines`] lines.
    pub description: &'a str,
    pub lines: usize,
    /// The result's category and the lab it belongs to.
    pub kind: &'a str,
    /// The keyboard shortcut, or an empty string if there is none.
    pub key: &'a str,
}

/// Shows a search result: its label, category and shortcut, with the description below. `is_highlighted` highlights the row.
pub fn search_result_row(ui: &mut Ui, result: SearchResultRow<'_>, is_highlighted: bool) -> Response {
    const HORIZONTAL_MARGIN: f32 = 10.0;
    let palette = theme::palette(ui);
    let width = ui.available_width();
    let inner = (width - 2.0 * HORIZONTAL_MARGIN).max(24.0);
    let kind = layout_single_line(
        ui,
        result.kind,
        theme::text_font(TextSize::Secondary, FontWeight::Regular),
        palette.soft,
        inner / 2.0,
    );
    let key = layout_single_line(ui, result.key, shortcut_font(), palette.soft, inner / 3.0);
    let beside = kind.size().x
        + key.size().x
        + if result.key.is_empty() { spacing::STANDARD_GAP } else { spacing::WIDE_GAP };
    let font = (TextSize::Body, FontWeight::Medium);
    let label = layout_limited_lines(ui, result.label, font, palette.text, ((inner - beside).max(24.0), 2));
    let description = layout_limited_lines(
        ui,
        result.description,
        (TextSize::Secondary, FontWeight::Regular),
        palette.soft,
        (inner, result.lines),
    );
    let below = if result.description.is_empty() { 0.0 } else { description.size().y };
    let height = (label.size().y + below + 12.0).max(theme::control_height(ui));
    let (rect, response) = ui.allocate_exact_size(vec2(width, height), Sense::click());
    set_accessible_selection(ui, &response, Role::ListBoxOption, is_highlighted, result.label);
    ui.ctx().accesskit_node_builder(response.id, |node| node.set_description(result.description));
    if ui.is_rect_visible(rect) {
        if is_highlighted || response.hovered() {
            ui.painter().rect_filled(
                rect,
                CornerRadius::same(spacing::CONTROL_CORNER_RADIUS),
                palette.raised,
            );
        }
        paint_focus_ring(ui, &response, rect.shrink(2.0), spacing::CONTROL_CORNER_RADIUS);
        let top = rect.center().y - (label.size().y + below) / 2.0;
        let (left, right) = (rect.left() + HORIZONTAL_MARGIN, rect.right() - HORIZONTAL_MARGIN);
        ui.painter().galley(pos2(left, top + label.size().y), description, palette.soft);
        ui.painter().galley(pos2(left, top), label, palette.text);
        let key_left = right - key.size().x;
        let gap = if result.key.is_empty() { 0.0 } else { spacing::STANDARD_GAP };
        ui.painter().galley(pos2(key_left - gap - kind.size().x, top + 2.0), kind, palette.soft);
        ui.painter().galley(pos2(key_left, top + 3.0), key, palette.soft);
    }
    response.on_hover_cursor(CursorIcon::PointingHand)
}
