//! Rows for panels: key-value pairs, timestamped events, guarantees and headings.

use std::sync::Arc;

use actions::icon::Icon;
use actions::verdict::Verdict;
use eframe::egui::{
    CornerRadius, CursorIcon, Galley, Label, Pos2, Rect, Response, RichText, Role, Sense, Stroke, StrokeKind,
    Ui, pos2, vec2,
};
use run::pictures::scene::Mark;

use super::chip::verdict_icon;
use super::marks;
use super::{
    layout_single_line, layout_wrapped, paint_focus_ring, paint_text_centred, paint_text_left_aligned,
    paint_text_right_aligned, set_accessible_name, shortcut_font,
};
use crate::icons;
use crate::theme::{self, FontWeight, TextSize, spacing};

/// Shows a keyboard shortcut as a keycap.
pub fn shortcut_keycap(ui: &mut Ui, key: &str) -> Response {
    let palette = theme::palette(ui);
    let galley = layout_single_line(ui, key, shortcut_font(), palette.soft, ui.available_width().max(40.0));
    let (rect, response) = ui.allocate_exact_size(vec2(galley.size().x + 10.0, 18.0), Sense::hover());
    let border = Stroke::new(spacing::HAIRLINE_WIDTH, palette.hovered_colour(palette.hairline));
    ui.painter().rect(rect, CornerRadius::same(4), palette.raised, border, StrokeKind::Inside);
    paint_text_centred(ui, rect, galley);
    response
}

/// Shows a thin separator that extends through the panel's margins.
pub fn full_width_separator(ui: &mut Ui) {
    let margin = f32::from(spacing::PANEL_MARGIN);
    let (rect, _) = ui.allocate_exact_size(vec2(ui.available_width(), spacing::SECTION_GAP), Sense::hover());
    let across = rect.left() - margin..=rect.right() + margin;
    ui.painter().hline(across, rect.center().y.round() + 0.5, theme::divider_stroke(ui));
}

/// Shows a heading with a faint note beside it, such as the heading "Logs" with a legend for the logs below it.
pub fn heading_with_note(ui: &mut Ui, text: &str, note: &str) -> Response {
    ui.horizontal(|ui| {
        let heading = ui.label(theme::heading_text(text));
        ui.add(
            Label::new(
                theme::body_text(note)
                    .font(theme::text_font(TextSize::Label, FontWeight::Regular))
                    .color(theme::palette(ui).faint),
            )
            .truncate(),
        );
        heading
    })
    .inner
}

/// Shows a clickable key-value pair: `committed   3`.
pub fn key_value_row(ui: &mut Ui, key: &str, value: &str) -> Response {
    show_key_and_value(ui, key, value, true)
}

/// Like [`key_value_row`], for a value that leads nowhere. It does not look like a link.
pub fn plain_key_value_row(ui: &mut Ui, key: &str, value: &str) {
    show_key_and_value(ui, key, value, false);
}

fn show_key_and_value(ui: &mut Ui, key: &str, value: &str, is_link: bool) -> Response {
    let palette = theme::palette(ui);
    let width = ui.available_width();
    let value_font = theme::text_font(TextSize::Secondary, FontWeight::Medium);
    let value_width = layout_single_line(ui, value, value_font.clone(), palette.text, width).size().x;
    let key_room = (width - value_width - spacing::STANDARD_GAP).max(width * 0.6);
    let key_galley = layout_single_line(
        ui,
        key,
        theme::text_font(TextSize::Secondary, FontWeight::Regular),
        palette.soft,
        key_room,
    );
    let room = (width - key_galley.size().x - spacing::STANDARD_GAP).max(24.0);
    let value_galley = layout_single_line(ui, value, value_font, palette.text, room);
    let height = if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT } else { 18.0 };
    let (rect, response) = ui.allocate_exact_size(vec2(width, height), Sense::click());
    set_accessible_name(ui, &response, Role::Button, &format!("{key} {value}"));
    let cut_short = key_galley.elided || value_galley.elided;
    if ui.is_rect_visible(rect) {
        paint_focus_ring(ui, &response, rect.shrink(1.0), 4);
        if is_link && response.hovered() {
            let left = rect.right() - value_galley.size().x;
            let below = rect.center().y + value_galley.size().y / 2.0;
            ui.painter().hline(
                left..=rect.right(),
                below,
                Stroke::new(spacing::HAIRLINE_WIDTH, palette.faint),
            );
        }
        paint_text_left_aligned(ui, rect, rect.left(), key_galley);
        paint_text_right_aligned(ui, rect, rect.right(), value_galley);
    }
    let response = if is_link { response.on_hover_cursor(CursorIcon::PointingHand) } else { response };
    if cut_short { response.on_hover_text(format!("{key}: {value}")) } else { response }
}

/// Shows wrapped text that starts `indent` points from the left edge, for the details under a row.
pub fn indented_label(ui: &mut Ui, indent: f32, text: RichText) -> Response {
    ui.horizontal_top(|ui| {
        ui.add_space(indent);
        ui.add(Label::new(text).wrap())
    })
    .inner
}

/// The width of the time column in a [`timed_event_row`].
pub const TIME_COLUMN_WIDTH: f32 = 58.0;

/// Shows a clickable event with its time: `1.600 s   n1 crashes`.
pub fn timed_event_row(ui: &mut Ui, time_text: &str, text: &str) -> Response {
    let palette = theme::palette(ui);
    let width = ui.available_width();
    let time = layout_single_line(ui, time_text, theme::mono_font(TextSize::Label), palette.accent, width);
    // A long time label (a minute or more) pushes the text to the right instead of overlapping it.
    let left = TIME_COLUMN_WIDTH.max(time.size().x + spacing::STANDARD_GAP);
    let words = layout_wrapped(
        ui,
        text,
        TextSize::Secondary,
        FontWeight::Regular,
        palette.text,
        (width - left).max(24.0),
    );
    let min_height = if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT } else { 20.0 };
    let size = vec2(width, min_height.max(words.size().y + 2.0));
    let (rect, response) = ui.allocate_exact_size(size, Sense::click());
    set_accessible_name(ui, &response, Role::Button, &format!("{time_text} {text}"));
    if ui.is_rect_visible(rect) {
        paint_row_highlight(ui, &response, rect);
        let first_row = words.rows.first().map_or(words.size().y, |row| row.height());
        let top = rect.center().y - words.size().y / 2.0;
        let time_top = top + (first_row - time.size().y) / 2.0;
        ui.painter().galley(pos2(rect.left(), time_top), time, palette.accent);
        paint_text_left_aligned(ui, rect, rect.left() + left, words);
    }
    response.on_hover_cursor(CursorIcon::PointingHand)
}

/// Paints a clickable row's hover background and focus ring.
fn paint_row_highlight(ui: &Ui, response: &Response, rect: Rect) {
    if response.hovered() {
        let under = rect.expand2(vec2(6.0, 0.0));
        ui.painter().rect_filled(under, CornerRadius::same(4), theme::palette(ui).raised);
    }
    paint_focus_ring(ui, response, rect, 4);
}

/// Shows one clickable item of a numbered list, such as a key event in a run's summary. It is highlighted if `is_current` is
/// true.
pub fn numbered_step_row(ui: &mut Ui, number: usize, is_current: bool, text: &str) -> Response {
    step_row(ui, &number.to_string(), text, |ui, _, centre| {
        let palette = theme::palette(ui);
        let (fill, ink) =
            if is_current { (palette.accent, palette.panel) } else { (palette.raised, palette.soft) };
        let outline = Stroke::new(spacing::HAIRLINE_WIDTH, palette.accent);
        ui.painter().circle(centre, STEP_DISC_RADIUS, fill, outline);
        let font = theme::text_font(TextSize::Small, FontWeight::Semibold);
        let digit = layout_single_line(ui, &number.to_string(), font, ink, f32::INFINITY);
        ui.painter().galley(centre - digit.size() / 2.0, digit, ink);
    })
}

/// Like [`numbered_step_row`], but with the badge of `mark`, which is lit while the row is pointed at or has the focus.
pub fn marked_step_row(ui: &mut Ui, mark: &Mark, is_current: bool, text: &str) -> Response {
    step_row(ui, &mark.letter().to_string(), text, |ui, response, centre| {
        if response.hovered() || response.has_focus() {
            marks::light(ui.ctx(), mark.index);
        }
        let act = theme::palette(ui).accent;
        if marks::lit(ui.ctx()) == Some(mark.index) {
            ui.painter().rect_filled(response.rect, 4, act.gamma_multiply(0.12));
        }
        if is_current {
            ui.painter().circle_stroke(centre, STEP_DISC_RADIUS + 1.0, Stroke::new(2.0, act));
        }
        marks::paint_badge(ui, centre, mark);
    })
}

const STEP_DISC_RADIUS: f32 = 10.0;

/// Shows the step called `name`. `paint_disc` is given the row's response and the centre of the disc in its margin.
fn step_row(ui: &mut Ui, name: &str, text: &str, paint_disc: impl FnOnce(&Ui, &Response, Pos2)) -> Response {
    const TEXT_INDENT: f32 = 30.0;
    let palette = theme::palette(ui);
    let width = ui.available_width();
    let words = layout_wrapped(
        ui,
        text,
        TextSize::Body,
        FontWeight::Regular,
        palette.text,
        (width - TEXT_INDENT).max(24.0),
    );
    let min_height = if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT } else { 28.0 };
    let (rect, response) = ui.allocate_exact_size(
        vec2(width, min_height.max(words.size().y + spacing::STANDARD_GAP)),
        Sense::click(),
    );
    set_accessible_name(ui, &response, Role::Button, &format!("{name}. {text}"));
    if ui.is_rect_visible(rect) {
        paint_row_highlight(ui, &response, rect);
        let top = rect.center().y - words.size().y / 2.0;
        let first_row = words.rows.first().map_or(words.size().y, |row| row.height());
        paint_disc(ui, &response, pos2(rect.left() + STEP_DISC_RADIUS + 1.0, top + first_row / 2.0));
        paint_text_left_aligned(ui, rect, rect.left() + TEXT_INDENT, words);
    }
    response.on_hover_cursor(CursorIcon::PointingHand)
}

/// Shows a verdict as a panel heading, with its icon and colour but no background.
pub fn verdict_heading(ui: &mut Ui, verdict: Verdict, text: &str) -> Response {
    let colour = theme::palette(ui).verdict_colour(verdict);
    let galley = layout_wrapped(
        ui,
        text,
        TextSize::Subtitle,
        FontWeight::Semibold,
        colour,
        (ui.available_width() - 24.0).max(24.0),
    );
    show_laid_out_verdict_heading(ui, verdict, text, galley)
}

/// Like [`verdict_heading`], but elided to one line, with the full text on hover.
pub fn elided_verdict_heading(ui: &mut Ui, verdict: Verdict, text: &str) -> Response {
    let colour = theme::palette(ui).verdict_colour(verdict);
    let galley = layout_single_line(
        ui,
        text,
        theme::text_font(TextSize::Subtitle, FontWeight::Semibold),
        colour,
        (ui.available_width() - 24.0).max(24.0),
    );
    show_laid_out_verdict_heading(ui, verdict, text, galley)
}

fn show_laid_out_verdict_heading(ui: &mut Ui, verdict: Verdict, text: &str, galley: Arc<Galley>) -> Response {
    let palette = theme::palette(ui);
    let (colour, elided) = (palette.verdict_colour(verdict), galley.elided);
    let size = vec2(galley.size().x + 24.0, galley.size().y.max(spacing::ROW_HEIGHT));
    let (rect, response) = ui.allocate_exact_size(size, Sense::hover());
    set_accessible_name(ui, &response, Role::Label, text);
    let centre = rect.left_center() + vec2(spacing::ICON_SIZE / 2.0, 0.0);
    icons::paint_icon_on_background(
        ui.painter(),
        verdict_icon(verdict),
        centre,
        spacing::ICON_SIZE,
        colour,
        palette.panel,
    );
    paint_text_left_aligned(ui, rect, rect.left() + 24.0, galley);
    if elided { response.on_hover_text(text) } else { response }
}

/// Shows a clickable guarantee with its status icon.
pub fn guarantee_status_row(ui: &mut Ui, verdict: Verdict, text: &str) -> Response {
    let palette = theme::palette(ui);
    let width = (ui.available_width() - 24.0).max(24.0);
    let galley = layout_wrapped(ui, text, TextSize::Secondary, FontWeight::Medium, palette.text, width);
    let height = if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT } else { 24.0 };
    let size = vec2(galley.size().x + 24.0, height.max(galley.size().y + 6.0));
    let (rect, response) = ui.allocate_exact_size(size, Sense::click());
    let status = match verdict {
        Verdict::Holds => "holds",
        Verdict::Violated => "violated",
        Verdict::Undecided => "undecided",
        Verdict::NotGuaranteed => "not guaranteed",
        Verdict::Degraded => "degraded",
    };
    set_accessible_name(ui, &response, Role::Button, &format!("{text}, {status}"));
    if ui.is_rect_visible(rect) {
        paint_focus_ring(ui, &response, rect, 4);
        let centre = rect.left_center() + vec2(spacing::ICON_SIZE / 2.0, 0.0);
        let colour = palette.verdict_colour(verdict);
        icons::paint_icon_on_background(
            ui.painter(),
            verdict_icon(verdict),
            centre,
            spacing::ICON_SIZE,
            colour,
            palette.panel,
        );
        paint_text_left_aligned(ui, rect, rect.left() + 22.0, galley);
    }
    response.on_hover_cursor(CursorIcon::PointingHand)
}

/// Shows what a lesson is waiting for, as an arrow and muted text.
pub fn lesson_waiting_hint_row(ui: &mut Ui, text: &str) -> Response {
    let palette = theme::palette(ui);
    let galley = layout_wrapped(
        ui,
        text,
        TextSize::Secondary,
        FontWeight::Regular,
        palette.soft,
        (ui.available_width() - 22.0).max(24.0),
    );
    let size = vec2(galley.size().x + 22.0, galley.size().y.max(22.0));
    let (rect, response) = ui.allocate_exact_size(size, Sense::hover());
    set_accessible_name(ui, &response, Role::Label, text);
    let centre = rect.left_center() + vec2(spacing::SMALL_ICON_SIZE / 2.0, 0.0);
    icons::paint_icon(ui.painter(), Icon::ArrowRight, centre, spacing::SMALL_ICON_SIZE, palette.soft);
    paint_text_left_aligned(ui, rect, rect.left() + 22.0, galley);
    response
}
