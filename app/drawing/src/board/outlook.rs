//! Labels a move as safe, or as one after which the run can still fail.

use std::sync::Arc;

use actions::icon::Icon;
use eframe::egui::{Color32, Galley, Rect, Role, Sense, Stroke, StrokeKind, Ui, Vec2, pos2, vec2};
use run::search::every_order::Outlook;

use super::text;
use crate::icons;
use crate::theme::{self, FontWeight, TextSize};
use crate::widgets;

const HEIGHT: f32 = 16.0;
const ICON_SIZE: f32 = 11.0;
const END_MARGIN: f32 = 6.0;
/// A control that is narrower gets only the icon.
const MIN_WIDTH_FOR_WORDS: f32 = 80.0;

/// The icon, its colour and the background.
fn style(ui: &Ui, outlook: Outlook) -> (Icon, Color32, Color32) {
    let palette = theme::palette(ui);
    match outlook {
        Outlook::Safe => (Icon::Check, palette.holds, palette.holds_background),
        Outlook::CanFail { .. } => (Icon::Flag, palette.broken, palette.broken_background),
    }
}

/// The outlook's words, shortened if they are wider than `width`.
fn lay_out(ui: &Ui, outlook: Outlook, width: f32) -> Arc<Galley> {
    let font = theme::text_font(TextSize::Label, FontWeight::Semibold);
    let colour = style(ui, outlook).1;
    let whole = text::whole(ui, &outlook.to_string(), font.clone(), colour);
    match outlook {
        _ if size_of(&whole).x <= width => whole,
        Outlook::Safe => text::whole(ui, "safe", font, colour),
        Outlook::CanFail { moves } => text::whole(ui, &format!("can fail in {moves}"), font, colour),
    }
}

fn size_of(words: &Galley) -> Vec2 {
    vec2(HEIGHT + words.size().x + END_MARGIN, HEIGHT)
}

fn paint(ui: &Ui, rect: Rect, outlook: Outlook, words: Option<Arc<Galley>>) {
    let (icon, ink, ground) = style(ui, outlook);
    let outline = Stroke::new(1.0, theme::blend_colours(ground, ink, 90));
    ui.painter().rect(rect, HEIGHT / 2.0, ground, outline, StrokeKind::Inside);

    let centre = pos2(rect.left() + HEIGHT / 2.0, rect.center().y);
    icons::paint_icon_on_background(ui.painter(), icon, centre, ICON_SIZE, ink, ground);
    if let Some(words) = words {
        text::paint(ui, rect.left() + HEIGHT, rect.center().y, words);
    }
}

/// Paints the label below a message, or across the lower edge of a button.
pub(super) fn paint_on(ui: &Ui, control: Rect, outlook: Outlook, is_message: bool) {
    if control.width() < MIN_WIDTH_FOR_WORDS {
        let badge = Rect::from_center_size(control.center() + vec2(9.0, 9.0), Vec2::splat(HEIGHT));
        return paint(ui, badge, outlook, None);
    }

    let words = lay_out(ui, outlook, control.width() - 2.0 * END_MARGIN);
    let size = size_of(&words);
    let corner = match is_message {
        true => control.left_bottom() + vec2(END_MARGIN, -3.0),
        false => control.right_bottom() - vec2(size.x + END_MARGIN, END_MARGIN),
    };
    paint(ui, Rect::from_min_size(corner.round(), size), outlook, Some(words));
}

/// Shows the label as a widget of its own.
pub fn show(ui: &mut Ui, outlook: Outlook) {
    let words = lay_out(ui, outlook, ui.available_width());
    let (rect, response) = ui.allocate_exact_size(size_of(&words), Sense::hover());
    widgets::set_accessible_name(ui, &response, Role::Label, &outlook.to_string());
    paint(ui, rect, outlook, Some(words));
}
