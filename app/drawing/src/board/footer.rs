//! The strip below the cards. It says what a move would do or has done, and has the buttons of the move that was tapped.

use std::sync::Arc;

use actions::icon::Icon;
use actions::moves::Effects;
use eframe::egui::accesskit::Live;
use eframe::egui::{Align, Galley, Id, Layout, Rect, Role, Sense, Ui, UiBuilder, Vec2, vec2};
use run::moves::Move;

use super::input::Choice;
use super::text::{self, small};
use crate::theme::{self, FontWeight, spacing};
use crate::widgets::{self, Button};

/// The height with a mouse, which is fixed because a growing strip could cover the move under the pointer.
pub(super) const HEIGHT: f32 = 40.0;
const HINT: &str = "Click a message to deliver it, or point at any move to see what it would do.";
const IDLE_HINT: &str =
    "No message is waiting, so press a button on a card. Point at any move to see what it would do.";
const KEYS_HINT: &str = "Enter delivers it, Delete drops it, and + duplicates it.";

pub(super) struct Footer {
    lines: Vec<Arc<Galley>>,
    is_violation: bool,
    pub height: f32,
}

impl Footer {
    /// `effects` are those of the previewed move if `is_preview` is set, and otherwise those of the last one.
    pub(super) fn new(
        ui: &Ui,
        width: f32,
        effects: Option<&Effects>,
        is_preview: bool,
        state: FooterState,
    ) -> Self {
        let palette = theme::palette(ui);
        let is_touch = theme::is_touch_mode(ui);
        let width = width - 2.0 * spacing::STANDARD_GAP;
        let violation = effects.and_then(|effects| effects.violation.as_deref());
        let caveat = effects.and_then(|effects| effects.caveat.as_deref());

        // A phone has no height to spare for what the cards already show.
        let summary = match effects {
            _ if is_touch && !is_preview => None,
            Some(effects) => Some(effects.summary.as_str()),
            None if state.has_messages => Some(HINT),
            None => state.has_card_buttons.then_some(IDLE_HINT),
        };
        let keys = (state.is_message_focused && violation.or(caveat).is_none()).then_some(KEYS_HINT);

        // The warnings take their lines first.
        let mut rows = if is_touch { 5 } else { 2 };
        let mut lay_out = |words: Option<&str>, weight, colour, max_rows: usize| {
            let galley =
                text::fit(ui, words.filter(|_| rows > 0)?, small(weight), colour, width, rows.min(max_rows));
            rows -= galley.rows.len().min(rows);
            Some(galley)
        };
        let warning_rows =
            if is_touch { 3 } else { 1 + usize::from(violation.is_none() || caveat.is_none()) };
        let violation = lay_out(violation, FontWeight::Semibold, palette.broken, warning_rows);
        let caveat = lay_out(caveat, FontWeight::Medium, palette.text, warning_rows);
        let keys = lay_out(keys, FontWeight::Regular, palette.faint, 1);
        let summary =
            lay_out(summary, FontWeight::Regular, if is_preview { palette.accent } else { palette.soft }, 3);

        let is_violation = violation.is_some();
        let lines: Vec<_> = [summary, violation, caveat, keys].into_iter().flatten().collect();
        let text_height = match is_touch {
            true if lines.is_empty() => 0.0,
            true => lines.iter().map(|line| line.size().y).sum::<f32>() + spacing::STANDARD_GAP,
            false => HEIGHT,
        };
        let buttons = if state.has_buttons { theme::control_height(ui) + spacing::TIGHT_GAP } else { 0.0 };
        Self { lines, is_violation, height: (text_height + buttons).ceil() }
    }

    /// Shows the strip, and returns the move whose button was pressed. The button that cancels clears `choice`.
    pub(super) fn show(self, ui: &mut Ui, rect: Rect, choice: &mut Option<Choice>) -> Option<Move> {
        let palette = theme::palette(ui);
        if self.is_violation || choice.is_some() {
            let fill = if self.is_violation { palette.broken_background } else { palette.panel };
            ui.painter().rect_filled(rect, spacing::CONTROL_CORNER_RADIUS, fill);
        }

        let buttons_height =
            if choice.is_some() { theme::control_height(ui) + spacing::TIGHT_GAP } else { 0.0 };
        let (words, buttons) = rect.split_top_bottom_at_y(rect.bottom() - buttons_height);
        let mut top = words.center().y - self.lines.iter().map(|line| line.size().y).sum::<f32>() / 2.0;
        for (index, line) in self.lines.into_iter().enumerate() {
            let area = Rect::from_min_size((words.left() + spacing::STANDARD_GAP, top).into(), line.size());
            let response = ui.interact(area, Id::unique(("board footer", index)), Sense::hover());
            widgets::set_accessible_name(ui, &response, Role::Label, line.text());
            text::paint(ui, area.left(), area.center().y, line);
            top = area.bottom();
        }

        let offers = &choice.as_ref()?.offers;
        let area =
            buttons.shrink2(vec2(spacing::TIGHT_GAP, 0.0)).with_max_y(buttons.bottom() - spacing::TIGHT_GAP);
        let ui = &mut ui.new_child(
            UiBuilder::new()
                .id_salt("chosen move")
                .max_rect(area)
                .layout(Layout::left_to_right(Align::Center)),
        );
        let mut pressed = None;
        for (index, (verb, offer)) in offers.iter().enumerate() {
            let button = if index == 0 { Button::primary(verb) } else { Button::secondary(verb) }.show(ui);
            ui.ctx().accesskit_node_builder(button.id, |node| node.set_description(offer.sentence.as_str()));
            if button.clicked() {
                pressed = Some(offer.clone());
            }
        }
        if widgets::icon_button(ui, Icon::Close, "Cancel", "").clicked() {
            *choice = None;
        }
        pressed
    }
}

#[derive(Clone, Copy)]
pub(super) struct FooterState {
    pub has_buttons: bool,
    pub has_card_buttons: bool,
    pub has_messages: bool,
    pub is_message_focused: bool,
}

/// Has a screen reader say what the last move did.
pub(super) fn announce(ui: &Ui, last_move: Option<&Effects>) {
    let region = ui.interact(
        Rect::from_min_size(ui.max_rect().min, Vec2::ZERO),
        Id::unique("last move"),
        Sense::hover(),
    );
    ui.ctx().accesskit_node_builder(region.id, |node| {
        let parts = last_move.into_iter().flat_map(|effects| {
            [Some(&effects.summary), effects.violation.as_ref(), effects.caveat.as_ref()]
        });
        node.set_role(Role::Status);
        node.set_label(Vec::from_iter(parts.flatten().map(String::as_str)).join(" "));
        node.set_live(Live::Polite);
    });
}
