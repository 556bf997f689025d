//! A one-line row that leads to a place in a program's run.

use eframe::egui::{CursorIcon, Response, Role, Sense, Ui, vec2};

use super::{layout_single_line, paint_focus_ring, paint_text_left_aligned, set_accessible_selection};
use crate::theme::{self, FontWeight, TextSize, spacing};

/// The height of a [`code_row`].
pub(crate) fn code_row_height(ui: &Ui) -> f32 {
    if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT } else { 22.0 }
}

/// Shows a clickable row that has `place` in the accent colour, followed by `code`. Text that does not fit is in the tooltip.
pub(crate) fn code_row(ui: &mut Ui, place: &str, code: &str, is_current: bool) -> Response {
    let palette = theme::palette(ui);
    let (rect, response) =
        ui.allocate_exact_size(vec2(ui.available_width(), code_row_height(ui)), Sense::click());
    let name = if code.is_empty() { place.to_owned() } else { format!("{place}: {code}") };
    set_accessible_selection(ui, &response, Role::Button, is_current, &name);
    if is_current || response.hovered() {
        ui.painter().rect_filled(
            rect,
            4,
            if is_current { palette.act.gamma_multiply(0.12) } else { palette.raised },
        );
    }
    paint_focus_ring(ui, &response, rect.shrink(3.0), 2);
    let inner = rect.shrink2(vec2(spacing::TIGHT_GAP, 0.0));
    let font = theme::text_font(TextSize::Secondary, FontWeight::Medium);
    let place = layout_single_line(ui, place, font, palette.act, inner.width());
    let left = inner.left() + place.size().x + spacing::STANDARD_GAP;
    let room = (inner.right() - left).max(0.0);
    let code = layout_single_line(ui, code, theme::mono_font(TextSize::Label), palette.text, room);
    let is_cut = place.elided || code.elided;
    paint_text_left_aligned(ui, rect, inner.left(), place);
    paint_text_left_aligned(ui, rect, left, code);
    let response = response.on_hover_cursor(CursorIcon::PointingHand);
    if is_cut { response.on_hover_text(theme::mono_text(name)) } else { response }
}
