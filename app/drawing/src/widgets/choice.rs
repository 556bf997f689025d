//! Selection widgets (radio buttons, checkboxes, tabs and segmented controls) and a lesson's progress dots.

use actions::icon::Icon;
use eframe::egui::{
    CornerRadius, CursorIcon, Rect, Response, Role, Sense, Stroke, StrokeKind, Ui, Vec2, WidgetInfo, pos2,
    vec2,
};
use run::sorting::SharedSort;

use super::{
    label_font, layout_single_line, layout_wrapped, paint_focus_ring, paint_text_centred,
    paint_text_left_aligned, set_accessible_selection,
};
use crate::icons;
use crate::theme::{self, FontWeight, TextSize, spacing};

/// Shows a full-width radio button.
pub fn radio_row(ui: &mut Ui, is_selected: bool, text: &str) -> Response {
    sized_radio_row(ui, is_selected, text, TextSize::Body)
}

pub fn sized_radio_row(ui: &mut Ui, is_selected: bool, text: &str, size: TextSize) -> Response {
    row_with_check_mark(ui, Role::RadioButton, is_selected, text, size, |ui, centre, is_selected, hovered| {
        let palette = theme::palette(ui);
        let line = match (is_selected, hovered) {
            (true, _) => palette.accent,
            (false, true) => palette.text,
            (false, false) => palette.faint,
        };
        ui.painter().circle_stroke(centre, 7.0, Stroke::new(spacing::LINE_WIDTH, line));
        if is_selected {
            ui.painter().circle_filled(centre, 3.8, palette.accent);
        }
    })
}

/// Shows a full-width checkbox.
pub fn checkbox_row(ui: &mut Ui, is_checked: bool, text: &str) -> Response {
    row_with_check_mark(
        ui,
        Role::CheckBox,
        is_checked,
        text,
        TextSize::Body,
        |ui, centre, is_checked, hovered| {
            let palette = theme::palette(ui);
            let square = Rect::from_center_size(centre, Vec2::splat(15.0));
            let corner = CornerRadius::same(4);
            if is_checked {
                ui.painter().rect_filled(square, corner, palette.accent);
                icons::paint_icon(ui.painter(), Icon::Check, centre, 12.0, palette.on_accent);
            } else {
                let line = if hovered { palette.text } else { palette.faint };
                ui.painter().rect_stroke(
                    square,
                    corner,
                    Stroke::new(spacing::LINE_WIDTH, line),
                    StrokeKind::Inside,
                );
            }
        },
    )
}

/// Shows a row that starts with a mark. `paint_mark` draws the mark, given its centre and whether the row is selected and hovered.
fn row_with_check_mark(
    ui: &mut Ui,
    role: Role,
    is_selected: bool,
    text: &str,
    text_size: TextSize,
    paint_mark: impl FnOnce(&Ui, eframe::egui::Pos2, bool, bool),
) -> Response {
    const CHECK_MARK_WIDTH: f32 = 24.0;
    let palette = theme::palette(ui);
    let width = ui.available_width();
    let galley = layout_wrapped(
        ui,
        text,
        text_size,
        FontWeight::Regular,
        palette.text,
        (width - CHECK_MARK_WIDTH).max(24.0),
    );
    let min_height = if theme::is_touch_mode(ui) {
        spacing::TOUCH_CONTROL_HEIGHT
    } else {
        spacing::ROW_HEIGHT - spacing::TIGHT_GAP
    };
    let size = vec2(
        width,
        min_height.max(galley.size().y + if theme::is_touch_mode(ui) { spacing::WIDE_GAP } else { 2.0 }),
    );
    let (rect, response) = ui.allocate_exact_size(size, Sense::click());
    set_accessible_selection(ui, &response, role, is_selected, text);
    if ui.is_rect_visible(rect) {
        paint_focus_ring(ui, &response, rect.expand2(vec2(2.0, 0.0)), 4);
        let first_row = galley.rows.first().map_or(galley.size().y, |row| row.height());
        let top = rect.center().y - galley.size().y / 2.0;
        paint_mark(ui, pos2(rect.left() + 8.0, top + first_row / 2.0), is_selected, response.hovered());
        paint_text_left_aligned(ui, rect, rect.left() + CHECK_MARK_WIDTH, galley);
    }
    response.on_hover_cursor(CursorIcon::PointingHand)
}

/// The width to which the widest tabs must shrink so that all tabs fit into `available_width`. Infinite if they already fit.
pub(crate) fn max_tab_width_to_fit(widths: &[f32], mut available_width: f32) -> f32 {
    let mut sorted = widths.to_vec();
    sorted.order_with(f32::total_cmp);
    for (index, width) in sorted.iter().enumerate() {
        let share = available_width / (sorted.len() - index) as f32;
        if *width > share {
            return share.max(0.0);
        }
        available_width -= width;
    }
    f32::INFINITY
}

/// Shows a row of tabs with the active one underlined. Returns the index of the tab that was clicked, if any.
pub fn tab_bar(ui: &mut Ui, labels: &[&str], active_index: usize) -> Option<usize> {
    let palette = theme::palette(ui);
    let mut pressed = None;
    let widths: Vec<f32> = labels
        .iter()
        .map(|name| layout_single_line(ui, name, label_font(), palette.soft, f32::INFINITY).size().x)
        .collect();
    let room = |gap: f32| ui.available_width() - (gap + 6.0) * labels.len() as f32 + gap;
    // Crowded tabs move closer together before any of them is elided.
    let gap = if widths.iter().sum::<f32>() <= room(20.0) { 20.0 } else { CROWDED_TAB_GAP };
    let limit = max_tab_width_to_fit(&widths, room(gap));
    ui.horizontal(|ui| {
        ui.spacing_mut().item_spacing.x = gap;
        for (index, name) in labels.iter().enumerate() {
            let is_shown = index == active_index;
            let colour = if is_shown { palette.accent } else { palette.soft };
            let galley = layout_single_line(ui, name, label_font(), colour, limit.max(24.0));
            let elided = galley.elided;
            let size = vec2(galley.size().x + 6.0, theme::control_height(ui));
            let (rect, response) = ui.allocate_exact_size(size, Sense::click());
            set_accessible_selection(ui, &response, Role::Tab, is_shown, name);
            if ui.is_rect_visible(rect) {
                paint_focus_ring(ui, &response, rect.shrink(2.0), spacing::CONTROL_CORNER_RADIUS);
                paint_text_centred(ui, rect, galley);
                if is_shown || response.hovered() {
                    let line = if is_shown { palette.accent } else { palette.hairline };
                    ui.painter().hline(rect.x_range(), rect.bottom() - 1.0, Stroke::new(2.0, line));
                }
            }
            let response = if elided { response.on_hover_text(*name) } else { response };
            if response.on_hover_cursor(CursorIcon::PointingHand).clicked() {
                pressed = Some(index);
            }
        }
    });
    pressed
}

/// The least width in which a [`tab_bar`] elides none of its labels.
pub fn tab_bar_min_width(ui: &Ui, labels: &[&str]) -> f32 {
    let width = |name: &&str| {
        layout_single_line(ui, name, label_font(), theme::palette(ui).soft, f32::INFINITY).size().x
    };
    labels.iter().map(|name| width(name) + 6.0 + CROWDED_TAB_GAP).sum::<f32>() - CROWDED_TAB_GAP
}

const CROWDED_TAB_GAP: f32 = 10.0;
/// The horizontal padding of one option in a segmented control, in points, left and right combined.
const SEGMENT_PADDING: f32 = 20.0;

/// Shows the options as a [`segmented_control`] if that fits, or else as one [`radio_row`] each. Returns the index of the option
/// that was clicked, if any.
pub fn responsive_option_picker(ui: &mut Ui, labels: &[&str], selected_index: usize) -> Option<usize> {
    let (font, colour) = (theme::text_font(TextSize::Secondary, FontWeight::Medium), theme::palette(ui).text);
    let width = |name: &&str| {
        layout_single_line(ui, name, font.clone(), colour, f32::INFINITY).size().x + SEGMENT_PADDING
    };
    if labels.iter().map(width).sum::<f32>() + 4.0 <= ui.available_width() {
        return segmented_control(ui, labels, selected_index);
    }
    let mut pressed = None;
    for (index, name) in labels.iter().enumerate() {
        if radio_row(ui, index == selected_index, name).clicked() {
            pressed = Some(index);
        }
    }
    pressed
}

/// Shows a few mutually exclusive options side by side in one control. Returns the index of the option that was clicked, if
/// any.
pub fn segmented_control(ui: &mut Ui, labels: &[&str], selected_index: usize) -> Option<usize> {
    let palette = theme::palette(ui);
    let galleys: Vec<_> = labels
        .iter()
        .enumerate()
        .map(|(index, name)| {
            let colour = if index == selected_index { palette.text } else { palette.soft };
            layout_single_line(
                ui,
                name,
                theme::text_font(TextSize::Secondary, FontWeight::Medium),
                colour,
                ui.available_width(),
            )
        })
        .collect();
    let widths: Vec<f32> = galleys.iter().map(|galley| galley.size().x + SEGMENT_PADDING).collect();
    let height = theme::control_height(ui);
    let (whole, _) = ui.allocate_exact_size(vec2(widths.iter().sum::<f32>() + 4.0, height), Sense::hover());
    ui.painter().rect_filled(whole, CornerRadius::same(spacing::CONTROL_CORNER_RADIUS), palette.raised);
    let id = ui.next_auto_id();
    let mut left = whole.left() + 2.0;
    let mut pressed = None;
    for (index, (galley, width)) in galleys.into_iter().zip(widths).enumerate() {
        let rect = Rect::from_min_size(pos2(left, whole.top()), vec2(width, height));
        left += width;
        let response = ui.interact(rect, id.with(index), Sense::click());
        set_accessible_selection(ui, &response, Role::RadioButton, index == selected_index, labels[index]);
        let inner = rect.shrink2(vec2(0.0, 2.0));
        if index == selected_index {
            let fill = if palette.dark { palette.pressed_colour(palette.raised) } else { palette.panel };
            let border = Stroke::new(spacing::HAIRLINE_WIDTH, palette.hairline);
            let corner = CornerRadius::same(spacing::CONTROL_CORNER_RADIUS - 1);
            ui.painter().rect(inner, corner, fill, border, StrokeKind::Inside);
        }
        paint_focus_ring(ui, &response, inner, spacing::CONTROL_CORNER_RADIUS);
        paint_text_centred(ui, rect, galley);
        if response.on_hover_cursor(CursorIcon::PointingHand).clicked() {
            pressed = Some(index);
        }
    }
    pressed
}

/// Shows a lesson's progress as one dot per step, followed by "Step 3 of 6". `current` counts from zero.
pub fn step_progress_dots(ui: &mut Ui, current: usize, total: usize) -> Response {
    progress_dots(ui, current, total, &|index| index < current)
}

const PROGRESS_DOT_SPACING: f32 = 18.0;

/// The part of a `row` of progress dots that belongs to the dot with this index.
pub fn progress_dot_rect(row: Rect, index: usize) -> Rect {
    let centre = pos2(row.left() + 6.0 + index as f32 * PROGRESS_DOT_SPACING, row.center().y);
    Rect::from_center_size(centre, vec2(PROGRESS_DOT_SPACING, row.height()))
}

/// Like [`step_progress_dots`], for steps that are done in any order. The others are hollow.
pub fn progress_dots(ui: &mut Ui, current: usize, total: usize, is_done: &dyn Fn(usize) -> bool) -> Response {
    let palette = theme::palette(ui);
    let progress_text = format!("Step {} of {total}", (current + 1).min(total));
    let words = layout_single_line(
        ui,
        &progress_text,
        theme::text_font(TextSize::Secondary, FontWeight::Regular),
        palette.soft,
        ui.available_width(),
    );
    // If the dots do not fit, show only the text.
    let room = ui.available_width() - words.size().x - spacing::WIDE_GAP;
    let dots = if total as f32 * PROGRESS_DOT_SPACING <= room { total } else { 0 };
    let words_left = if dots == 0 { 0.0 } else { dots as f32 * PROGRESS_DOT_SPACING + 14.0 };
    let size = vec2(words_left + words.size().x, 20.0);
    let (rect, response) = ui.allocate_exact_size(size, Sense::hover());
    let enabled = ui.is_enabled();
    response.widget_info(|| WidgetInfo::labeled(Role::ProgressIndicator, enabled, &progress_text));
    for index in 0..dots {
        let centre = progress_dot_rect(rect, index).center();
        if index == current {
            ui.painter().circle_filled(centre, 5.0, palette.accent);
        } else if is_done(index) {
            ui.painter().circle_filled(centre, 4.0, palette.holds);
        } else {
            ui.painter().circle_stroke(centre, 3.5, Stroke::new(spacing::HAIRLINE_WIDTH, palette.faint));
        }
    }
    ui.ctx().accesskit_node_builder(response.id, |node| {
        node.set_description(format!("{} done", (0..total).filter(|index| is_done(*index)).count()))
    });
    paint_text_left_aligned(ui, rect, rect.left() + words_left, words);
    response
}
