//! The themed widgets that all panels are built from, one function each.
//!
//! Every widget has an accessible name and shows a ring while it has the keyboard focus. It is at least 40 points high in touch
//! mode, and paler when the [`Ui`] is disabled. Tooltips show keyboard shortcuts ([`with_tooltip`]). Widgets are
//! stateless: the caller owns the selection.

mod button;
mod chip;
mod choice;
pub mod code;
mod code_row;
mod field;
pub mod marks;
mod menu;
pub mod pointing;
pub mod qr;
mod row;
mod scroll;
mod search_result;
pub mod tree;
pub mod view_tabs;

pub use button::{
    Button, dropdown_button, icon_button, primary_button, round_button, search_button, secondary_button,
    shortcut_button, text_link, wrapped_link,
};
pub use button::{link_width, step_button};
pub use chip::fault_chip_width;
pub use chip::status_badge;
pub use chip::{
    FaultChipResponse, fault_chip, glossary_term_pill, verdict_badge, verdict_badge_width, verdict_icon,
    width_limited_verdict_badge,
};
pub use choice::tab_bar_min_width;
pub use choice::{checkbox_row, radio_row, segmented_control, step_progress_dots, tab_bar};
pub use choice::{progress_dot_rect, progress_dots, responsive_option_picker, sized_radio_row};
pub use code::CodeEditor;
pub use code::{highlight, token_format};
pub use code_row::{code_row, code_row_height, code_row_lines, wrapped_code_row};
pub use field::{slider, text_field};
pub use menu::{MENU_MARGIN, max_menu_height, show_scrollable_menu};
pub use row::marked_step_row;
pub use row::{TIME_COLUMN_WIDTH, elided_verdict_heading, indented_label, plain_key_value_row};
pub use row::{
    full_width_separator, guarantee_status_row, heading_with_note, key_value_row, lesson_waiting_hint_row,
    numbered_step_row, shortcut_keycap, timed_event_row, verdict_heading,
};
pub use scroll::scroll_with_bar_in_margin;
pub use search_result::{SearchResultRow, search_result_row};

use std::sync::Arc;

use eframe::egui::{
    Color32, CornerRadius, FontId, Galley, Mesh, Rect, Response, RichText, Role, StrokeKind, TextWrapMode,
    Ui, WidgetInfo, WidgetText, pos2,
    text::{LayoutJob, TextFormat, TextWrapping},
};

use crate::theme::{self, FontWeight, TextSize};

/// Adds a tooltip with a description and a keyboard shortcut. Either may be empty.
pub fn with_tooltip(response: Response, text: &str, shortcut: &str) -> Response {
    if text.is_empty() && shortcut.is_empty() {
        return response;
    }
    if shortcut.is_empty() {
        return response.on_hover_text(theme::body_text(text));
    }
    response.on_hover_ui(|ui| {
        ui.horizontal(|ui| {
            if !text.is_empty() {
                ui.label(theme::body_text(text));
            }
            shortcut_keycap(ui, shortcut);
        });
    })
}

/// Fades the right end of a scrolling row into the background colour, to show that there is more.
pub fn fade_right_edge(ui: &Ui, row: Rect, background: Color32) {
    const EDGE_FADE_WIDTH: f32 = 36.0;
    let left = row.right() - EDGE_FADE_WIDTH;
    let mut mesh = Mesh::default();
    for (x, colour) in [(left, Color32::TRANSPARENT), (row.right(), background)] {
        mesh.colored_vertex(pos2(x, row.top()), colour);
        mesh.colored_vertex(pos2(x, row.bottom()), colour);
    }
    mesh.add_triangle(0, 1, 2);
    mesh.add_triangle(1, 2, 3);
    ui.painter().add(mesh);
}

/// Lays out text on one line, elided with `…` if it is wider than `width`.
pub fn layout_single_line(ui: &Ui, text: &str, font: FontId, colour: Color32, width: f32) -> Arc<Galley> {
    let text = RichText::new(text).font(font.clone()).color(colour);
    WidgetText::from(text).into_galley(ui, Some(TextWrapMode::Truncate), width, font)
}

/// Lays out text wrapped to `width`.
fn layout_wrapped(
    ui: &Ui,
    text: &str,
    size: TextSize,
    weight: FontWeight,
    colour: Color32,
    width: f32,
) -> Arc<Galley> {
    let font = theme::text_font(size, weight);
    let text = RichText::new(actions::text_format::bind_units(text))
        .font(font.clone())
        .line_height(Some(size.line_height()))
        .color(colour);
    WidgetText::from(text).into_galley(ui, Some(TextWrapMode::Wrap), width, font)
}

/// Lays out text wrapped to `width` in at most `rows` lines, elided with `…` if it does not fit.
pub fn layout_limited_lines(
    ui: &Ui,
    text: &str,
    (size, weight): (TextSize, FontWeight),
    colour: Color32,
    (width, rows): (f32, usize),
) -> Arc<Galley> {
    let format = TextFormat {
        font_id: theme::text_font(size, weight),
        line_height: Some(size.line_height()),
        color: colour,
        ..TextFormat::default()
    };
    let mut job = LayoutJob::single_section(text.to_owned(), format);
    job.wrap = TextWrapping { max_width: width, max_rows: rows, ..TextWrapping::default() };
    ui.painter().layout_job(job)
}

/// Paints text with its left edge at `left`, centred vertically in `rect`.
fn paint_text_left_aligned(ui: &Ui, rect: Rect, left: f32, galley: Arc<Galley>) {
    let top = rect.center().y - galley.size().y / 2.0;
    ui.painter().galley(eframe::egui::pos2(left, top), galley, theme::palette(ui).text);
}

/// Paints text centred in `rect`.
fn paint_text_centred(ui: &Ui, rect: Rect, galley: Arc<Galley>) {
    paint_text_left_aligned(ui, rect, rect.center().x - galley.size().x / 2.0, galley);
}

/// Paints text with its right edge at `right`, centred vertically in `rect`.
fn paint_text_right_aligned(ui: &Ui, rect: Rect, right: f32, galley: Arc<Galley>) {
    paint_text_left_aligned(ui, rect, right - galley.size().x, galley);
}

/// Paints the focus ring around `rect` if the widget has the keyboard focus.
pub fn paint_focus_ring(ui: &Ui, response: &Response, rect: Rect, radius: u8) {
    if response.has_focus() {
        let corner = CornerRadius::same(radius.saturating_add(2));
        let stroke = theme::focus_ring_stroke(ui);
        ui.painter().rect_stroke(rect.expand(2.0), corner, stroke, StrokeKind::Outside);
    }
}

/// Returns the fill colour `resting_fill`, adjusted if the widget is hovered or pressed.
pub fn hover_or_press_fill(ui: &Ui, response: &Response, resting_fill: Color32) -> Color32 {
    let palette = theme::palette(ui);
    if response.is_pointer_button_down_on() {
        palette.pressed_colour(resting_fill)
    } else if response.hovered() {
        palette.hovered_colour(resting_fill)
    } else {
        resting_fill
    }
}

/// Shows a label that screen readers list as a heading. `level` is 2 for a panel's title and 3 for a section's.
pub fn heading(ui: &mut Ui, level: usize, text: eframe::egui::RichText) -> Response {
    let name = text.text().to_owned();
    let response = ui.label(text);
    ui.ctx().accesskit_node_builder(response.id, |node| {
        node.set_role(Role::Heading);
        node.set_label(name);
        node.set_level(level);
    });
    response
}

/// The keyboard can move the focus to a control that is scrolled out of view.
fn scroll_into_view_on_focus(response: &Response) {
    if response.gained_focus() {
        response.scroll_to_me(None);
    }
}

/// Sets a widget's accessibility role and name.
pub fn set_accessible_name(ui: &Ui, response: &Response, role: Role, name: &str) {
    let enabled = ui.is_enabled();
    scroll_into_view_on_focus(response);
    response.widget_info(|| WidgetInfo::labeled(role, enabled, name));
}

/// Sets a selectable widget's accessibility role, name and selected state.
pub fn set_accessible_selection(ui: &Ui, response: &Response, role: Role, is_selected: bool, name: &str) {
    let enabled = ui.is_enabled();
    scroll_into_view_on_focus(response);
    response.widget_info(|| WidgetInfo::selected(role, enabled, is_selected, name));
}

fn shortcut_font() -> FontId {
    theme::mono_font(TextSize::Small)
}

fn label_font() -> FontId {
    theme::text_font(TextSize::Body, FontWeight::Semibold)
}

#[cfg(test)]
mod tests;
