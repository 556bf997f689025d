//! Pill-shaped widgets: fault chips, verdict badges and glossary terms.

use actions::icon::Icon;
use actions::verdict::Verdict;
use eframe::egui::{
    CornerRadius, CursorIcon, Frame, Popup, PopupCloseBehavior, Response, Role, Sense, Stroke, StrokeKind,
    Ui, vec2,
};

use super::{
    hover_or_press_fill, label_font, layout_single_line, paint_focus_ring, paint_text_centred,
    paint_text_left_aligned, set_accessible_name,
};
use crate::icons;
use crate::theme::{self, FontWeight, TextSize, spacing};

/// The egui responses of a [`fault_chip`]: one for the fault's description and one for its heal button.
pub struct FaultChipResponse {
    /// The response of the part of the chip that shows the fault's description.
    pub body: Response,
    /// The response of the chip's heal button. A click on it asks to heal the fault.
    pub mend: Response,
}

const CHIP_PADDING: f32 = 12.0;
const TEXT_TO_BUTTON_GAP: f32 = 16.0;

/// The width of a [`fault_chip`] whose text is not shortened.
pub fn fault_chip_width(ui: &Ui, text: &str, heal_label: &str) -> f32 {
    let (palette, font) = (theme::palette(ui), theme::text_font(TextSize::Body, FontWeight::Medium));
    layout_single_line(ui, text, font, palette.text, f32::INFINITY).size().x
        + layout_single_line(ui, heal_label, label_font(), palette.accent, f32::INFINITY).size().x
        + 2.0 * CHIP_PADDING
        + TEXT_TO_BUTTON_GAP
}

/// Shows an active fault with a button that heals it: `n1 cannot reach n2   reconnect`.
///
/// The button's accessible name includes the fault, so that screen reader users can tell chips apart. The chip is at most `max_width`
/// wide. In a scrolling row, pass the row's whole width rather than the remaining width.
pub fn fault_chip(ui: &mut Ui, text: &str, heal_label: &str, max_width: f32) -> FaultChipResponse {
    let palette = theme::palette(ui);
    let mend = layout_single_line(ui, heal_label, label_font(), palette.accent, max_width);
    let mend_width = mend.size().x + CHIP_PADDING + TEXT_TO_BUTTON_GAP / 2.0;
    let font = theme::text_font(TextSize::Body, FontWeight::Medium);
    let body = layout_single_line(
        ui,
        text,
        font,
        palette.text,
        (max_width - mend_width - CHIP_PADDING - TEXT_TO_BUTTON_GAP / 2.0 + 1.0).max(24.0),
    );
    let height = if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT } else { spacing::ROW_HEIGHT };
    let size = vec2(body.size().x + CHIP_PADDING + TEXT_TO_BUTTON_GAP / 2.0 + mend_width, height);
    let (whole, body_response) = ui.allocate_exact_size(size, Sense::hover());
    let body_response = if body.elided { body_response.on_hover_text(text) } else { body_response };
    let mut mend_rect = whole;
    mend_rect.min.x = whole.max.x - mend_width;
    let mend_response = ui.interact(mend_rect, body_response.id.with("mend"), Sense::click());
    set_accessible_name(ui, &body_response, Role::Label, text);
    set_accessible_name(ui, &mend_response, Role::Button, &format!("{heal_label} {text}"));
    if ui.is_rect_visible(whole) {
        let corner = CornerRadius::same((height / 2.0) as u8);
        let fill = if body_response.hovered() { palette.raised } else { palette.panel };
        let border = Stroke::new(spacing::HAIRLINE_WIDTH, palette.hovered_colour(palette.hairline));
        ui.painter().rect(whole, corner, fill, border, StrokeKind::Inside);
        paint_text_left_aligned(ui, whole, whole.left() + CHIP_PADDING, body);
        if mend_response.hovered() {
            let below = whole.center().y + mend.size().y / 2.0;
            let left = mend_rect.left() + TEXT_TO_BUTTON_GAP / 2.0;
            let underline = Stroke::new(spacing::HAIRLINE_WIDTH, palette.accent);
            ui.painter().hline(left..=left + mend.size().x, below, underline);
        }
        paint_text_left_aligned(ui, whole, mend_rect.left() + TEXT_TO_BUTTON_GAP / 2.0, mend);
        paint_focus_ring(ui, &mend_response, mend_rect.shrink2(vec2(2.0, 3.0)), 8);
    }
    FaultChipResponse { body: body_response, mend: mend_response.on_hover_cursor(CursorIcon::PointingHand) }
}

/// The icon of a verdict.
pub const fn verdict_icon(verdict: Verdict) -> Icon {
    match verdict {
        Verdict::Holds => Icon::GuaranteeHolds,
        Verdict::Violated => Icon::GuaranteeViolated,
        Verdict::Undecided | Verdict::NotGuaranteed | Verdict::Degraded => Icon::GuaranteeUndecided,
    }
}

/// The width of a badge without its label: the icon and the padding.
const BADGE_WIDTH_WITHOUT_LABEL: f32 = 6.0 + spacing::ICON_SIZE + 7.0 + 14.0;
/// A badge with less space than this for its label shows only its icon.
const MIN_BADGE_LABEL_WIDTH: f32 = 40.0;

/// The width of a verdict badge with this label.
pub fn verdict_badge_width(ui: &Ui, text: &str) -> f32 {
    layout_single_line(ui, text, label_font(), theme::palette(ui).text, f32::INFINITY).size().x
        + BADGE_WIDTH_WITHOUT_LABEL
}

/// Shows a verdict as a clickable coloured badge, as in the top bar.
pub fn verdict_badge(ui: &mut Ui, verdict: Verdict, text: &str) -> Response {
    let max_width = ui.available_width().max(BADGE_WIDTH_WITHOUT_LABEL + MIN_BADGE_LABEL_WIDTH);
    width_limited_verdict_badge(ui, verdict, text, max_width)
}

/// Like [`verdict_badge`], but at most `max_width` wide. If the label does not fit, only the icon is shown.
pub fn width_limited_verdict_badge(ui: &mut Ui, verdict: Verdict, text: &str, max_width: f32) -> Response {
    badge(ui, verdict, text, max_width, Role::Button)
}

/// Like [`verdict_badge`], but it cannot be pressed.
pub fn status_badge(ui: &mut Ui, verdict: Verdict, text: &str) -> Response {
    badge(ui, verdict, text, f32::INFINITY, Role::Label)
}

fn badge(ui: &mut Ui, verdict: Verdict, text: &str, max_width: f32, role: Role) -> Response {
    let palette = theme::palette(ui);
    let colour = palette.verdict_colour(verdict);
    let words = max_width - BADGE_WIDTH_WITHOUT_LABEL;
    let galley =
        (words >= MIN_BADGE_LABEL_WIDTH).then(|| layout_single_line(ui, text, label_font(), colour, words));
    let height = if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT } else { spacing::ROW_HEIGHT };
    let width = galley
        .as_ref()
        .map_or(12.0 + spacing::ICON_SIZE, |galley| galley.size().x + BADGE_WIDTH_WITHOUT_LABEL);
    let sense = if role == Role::Button { Sense::click() } else { Sense::hover() };
    let (rect, response) = ui.allocate_exact_size(vec2(width, height), sense);
    set_accessible_name(ui, &response, role, text);
    if ui.is_rect_visible(rect) {
        // On a touch screen the hit area grows, but the badge keeps its height.
        let pill = rect.shrink2(vec2(0.0, (height - spacing::ROW_HEIGHT) / 2.0));
        let ground = hover_or_press_fill(ui, &response, palette.verdict_background(verdict));
        ui.painter().rect_filled(pill, CornerRadius::same((spacing::ROW_HEIGHT / 2.0) as u8), ground);
        paint_focus_ring(ui, &response, pill, (spacing::ROW_HEIGHT / 2.0) as u8);
        let centre = pill.left_center() + vec2(6.0 + spacing::ICON_SIZE / 2.0, 0.0);
        icons::paint_icon_on_background(
            ui.painter(),
            verdict_icon(verdict),
            centre,
            spacing::ICON_SIZE,
            colour,
            ground,
        );
        if let Some(galley) = galley {
            paint_text_left_aligned(ui, pill, pill.left() + 6.0 + spacing::ICON_SIZE + 7.0, galley);
        }
    }
    if role == Role::Button { response.on_hover_cursor(CursorIcon::PointingHand) } else { response }
}

/// Shows a glossary term whose definition is available on hover, on tap and to screen readers.
pub fn glossary_term_pill(ui: &mut Ui, term: &str, definition: &str) -> Response {
    let palette = theme::palette(ui);
    let font = theme::text_font(TextSize::Secondary, FontWeight::Regular);
    let galley = layout_single_line(ui, term, font, palette.text, ui.available_width());
    let height = if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT } else { 22.0 };
    let (rect, response) = ui.allocate_exact_size(vec2(galley.size().x + 18.0, height), Sense::click());
    set_accessible_name(ui, &response, Role::Button, term);
    ui.ctx().accesskit_node_builder(response.id, |node| node.set_description(definition));
    if ui.is_rect_visible(rect) {
        let pill = rect.shrink2(vec2(0.0, (height - 22.0) / 2.0));
        let fill = hover_or_press_fill(ui, &response, palette.raised);
        ui.painter().rect_filled(pill, CornerRadius::same(11), fill);
        paint_focus_ring(ui, &response, pill, 11);
        paint_text_centred(ui, pill, galley);
    }
    let explain = |ui: &mut Ui| {
        ui.set_max_width(spacing::TEXT_COLUMN_WIDTH);
        ui.label(theme::heading_text(term));
        ui.label(theme::body_text(definition));
    };
    let open = Popup::from_toggle_button_response(&response)
        .close_behavior(PopupCloseBehavior::CloseOnClickOutside)
        .frame(Frame::popup(ui.style()).inner_margin(12))
        .show(explain)
        .is_some();
    if open { response } else { response.on_hover_ui(explain) }
}
