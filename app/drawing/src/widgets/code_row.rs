//! A row that leads to a place in a program's run.

use std::sync::Arc;

use eframe::egui::text::LayoutJob;
use eframe::egui::{CursorIcon, Galley, Response, Role, Sense, Ui, Vec2, vec2};

use super::{layout_single_line, paint_focus_ring, paint_text_left_aligned, set_accessible_selection};
use crate::theme::{self, FontWeight, TextSize, spacing};

/// The number of lines after which a [`wrapped_code_row`] is elided.
const MAX_WRAPPED_LINES: usize = 8;

/// The height of a [`code_row`] that has this many lines.
pub fn code_row_height(ui: &Ui, lines: usize) -> f32 {
    let first = if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT } else { 22.0 };
    first + lines.saturating_sub(1) as f32 * line_height(ui)
}

/// The number of lines that a [`code_row`] needs to show all of `code`, up to `max_lines`.
pub fn code_row_lines(ui: &Ui, place: &str, code: &str, max_lines: usize) -> usize {
    lay_out_code(ui, code, code_indent(&lay_out_place(ui, place)), max_lines).rows.len().max(1)
}

/// Shows a clickable row that has `place` in the accent colour, followed by `code` on `lines` lines. Text that does not fit is in
/// the tooltip.
pub fn code_row(ui: &mut Ui, place: &str, code: &str, lines: usize, is_current: bool) -> Response {
    let place = lay_out_place(ui, place);
    let offset = vec2(code_indent(&place), first_line_top(ui));
    let (code, height) = (lay_out_code(ui, code, offset.x, lines), code_row_height(ui, lines));
    show(ui, place, (code, offset), height, is_current)
}

/// Like [`code_row`], but code that does not fit beside `place` is wrapped below it.
pub fn wrapped_code_row(ui: &mut Ui, place: &str, code: &str, is_current: bool) -> Response {
    if code_row_lines(ui, place, code, 2) == 1 {
        return code_row(ui, place, code, 1, is_current);
    }
    let code = lay_out_code(ui, code, spacing::TIGHT_GAP, MAX_WRAPPED_LINES);
    let offset = vec2(spacing::TIGHT_GAP, first_line_top(ui) + line_height(ui));
    let (place, height) = (lay_out_place(ui, place), code_row_height(ui, 1 + code.rows.len()));
    show(ui, place, (code, offset), height, is_current)
}

fn line_height(ui: &Ui) -> f32 {
    ui.ctx().fonts_mut(|fonts| fonts.row_height(&theme::mono_font(TextSize::Label))).round()
}

fn first_line_top(ui: &Ui) -> f32 {
    (code_row_height(ui, 1) - line_height(ui)) / 2.0
}

fn lay_out_place(ui: &Ui, place: &str) -> Arc<Galley> {
    let font = theme::text_font(TextSize::Secondary, FontWeight::Medium);
    let width = ui.available_width() - 2.0 * spacing::TIGHT_GAP;
    layout_single_line(ui, place, font, theme::palette(ui).accent, width)
}

/// The distance from a row's left edge to code that follows `place`.
fn code_indent(place: &Galley) -> f32 {
    spacing::TIGHT_GAP + place.size().x + spacing::STANDARD_GAP
}

fn lay_out_code(ui: &Ui, code: &str, indent: f32, max_lines: usize) -> Arc<Galley> {
    let (font, width) =
        (theme::mono_font(TextSize::Label), ui.available_width() - indent - spacing::TIGHT_GAP);
    let mut job = LayoutJob::simple(code.to_owned(), font, theme::palette(ui).text, width.max(0.0));
    (job.wrap.max_rows, job.wrap.break_anywhere) = (max_lines, max_lines == 1);
    ui.painter().layout_job(job)
}

/// Shows the row, with `code` at `offset` from its top left corner.
fn show(
    ui: &mut Ui,
    place: Arc<Galley>,
    (code, offset): (Arc<Galley>, Vec2),
    height: f32,
    is_current: bool,
) -> Response {
    let palette = theme::palette(ui);
    let (rect, response) = ui.allocate_exact_size(vec2(ui.available_width(), height), Sense::click());
    let name = match code.text() {
        "" => place.text().to_owned(),
        code => format!("{}: {code}", place.text()),
    };
    set_accessible_selection(ui, &response, Role::Button, is_current, &name);
    if is_current || response.hovered() {
        let fill = if is_current { palette.accent.gamma_multiply(0.12) } else { palette.raised };
        ui.painter().rect_filled(rect, 4, fill);
    }
    paint_focus_ring(ui, &response, rect.shrink(3.0), 2);
    let is_cut = place.elided || code.elided;
    let first_line = rect.with_max_y(rect.top() + code_row_height(ui, 1));
    paint_text_left_aligned(ui, first_line, rect.left() + spacing::TIGHT_GAP, place);
    ui.painter().galley(rect.min + offset, code, palette.text);
    let response = response.on_hover_cursor(CursorIcon::PointingHand);
    if is_cut { response.on_hover_text(theme::mono_text(name)) } else { response }
}
