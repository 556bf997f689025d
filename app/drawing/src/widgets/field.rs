//! Input widgets: a text field and a slider.

use std::ops::RangeInclusive;

use eframe::egui::{self, Color32, Margin, Rect, Response, Slider, Stroke, TextEdit, Ui, emath, pos2};

use crate::theme::{self, FontWeight, TextSize, spacing};

/// Shows a full-width, single-line text field, which displays `placeholder` while it is empty. `accessible_name` is its label for
/// screen readers.
pub fn text_field(ui: &mut Ui, text: &mut String, placeholder: &str, accessible_name: &str) -> Response {
    let palette = theme::palette(ui);
    let vertical = ((theme::control_height(ui) - TextSize::Body.points() * 1.25) / 2.0).max(2.0) as i8;
    let field = TextEdit::singleline(text)
        .hint_text(egui::RichText::new(placeholder).color(palette.faint))
        .font(theme::text_font(TextSize::Body, FontWeight::Regular))
        .margin(Margin::symmetric(10, vertical))
        .desired_width(f32::INFINITY);
    ui.scope(|ui| {
        let widgets = &mut ui.visuals_mut().widgets;
        widgets.inactive.bg_stroke = Stroke::new(spacing::HAIRLINE_WIDTH, palette.faint);
        widgets.hovered.bg_stroke = Stroke::new(spacing::HAIRLINE_WIDTH, palette.text);
        let mut output = field.show(ui);
        move_cursor_to_tap(ui, &mut output);
        output.response.response
    })
    .inner
    .accessible_name(accessible_name)
}

/// Moves the cursor to the tapped position. egui does not do this for the tap that focuses a field, or for a tap that starts and
/// ends within one frame.
pub(super) fn move_cursor_to_tap(ui: &Ui, output: &mut egui::text_edit::TextEditOutput) {
    let response = &output.response.response;
    let is_quick_tap = ui.input(|input| input.pointer.any_pressed() && !input.pointer.has_pointer())
        && !response.double_clicked()
        && !response.triple_clicked();
    // On a touch screen, a field senses drags only once it has the focus.
    if (!response.sense.senses_drag() || is_quick_tap)
        && response.clicked()
        && let Some(point) = response.interact_pointer_pos()
    {
        let cursor = output.galley.cursor_from_pos(point - output.galley_pos);
        output.state.cursor.set_char_range(Some(egui::text::CCursorRange::one(cursor)));
        output.state.clone().store(ui.ctx(), response.id);
    }
}

/// Shows a slider in the accent colour, `width` points wide. Each arrow key press moves it by `step`.
pub fn slider(
    ui: &mut Ui,
    value: &mut f32,
    range: RangeInclusive<f32>,
    step: f64,
    width: f32,
    accessible_name: &str,
) -> Response {
    let palette = theme::palette(ui);
    let response = ui
        .scope(|ui| {
            ui.spacing_mut().slider_width = width;
            let visuals = ui.visuals_mut();
            // egui's slider is invisible and only handles input. The rail and the knob are painted below.
            visuals.slider_trailing_fill = false;
            let widgets = &mut visuals.widgets;
            for state in [&mut widgets.inactive, &mut widgets.hovered, &mut widgets.active] {
                state.bg_fill = Color32::TRANSPARENT;
                state.bg_stroke = Stroke::NONE;
                state.fg_stroke = Stroke::NONE;
            }
            ui.add(Slider::new(value, range.clone()).show_value(false).step_by(step))
        })
        .inner
        .accessible_name(accessible_name);
    let rect = response.rect;
    // Match egui's knob position, which stays half a knob away from either end.
    let inset = rect.height() / 2.5;
    let at = emath::remap_clamp(*value, range, rect.left() + inset..=rect.right() - inset);
    let centre = pos2(at, rect.center().y);
    let rail = Rect::from_x_y_ranges(rect.x_range().shrink(inset), centre.y - 2.0..=centre.y + 2.0);
    ui.painter().rect_filled(rail, 2, palette.hovered_colour(palette.hairline));
    ui.painter().rect_filled(rail.with_max_x(at), 2, palette.accent);
    let knob = if response.hovered() || response.dragged() { 8.0 } else { 7.0 };
    ui.painter().circle_filled(centre, knob, palette.accent);
    if response.has_focus() {
        ui.painter().circle_stroke(centre, knob + 3.0, theme::focus_ring_stroke(ui));
    }
    response
}
