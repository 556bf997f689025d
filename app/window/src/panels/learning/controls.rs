//! The buttons of a step's `controls:` lines.
//!
//! A control reads as a sentence. Its last word with choices is a row of buttons, so that one press acts, and any earlier one is a
//! segmented control.

use sim::kit::capitalized;
use std::sync::Arc;

use actions::Action;
use actions::icon::Icon;
use drawing::icons;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets;
use eframe::egui::{
    Align, Color32, CornerRadius, CursorIcon, Galley, Label, Layout, Response, Role, Sense, Stroke,
    StrokeKind, Ui, vec2,
};
use lessons::task::{Availability, Control, Offer};

use super::keyboard_focus::{focus_on_first_tab_press, request_focus_after_keyboard_press};

/// The padding on each side of a button's caption, in points.
const PADDING: f32 = 10.0;
const ICON_WIDTH: f32 = spacing::SMALL_ICON_SIZE + 2.0;

/// Shows the controls. With `takes_focus`, the first one is where the keyboard starts.
pub(super) fn show(ui: &mut Ui, controls: &[Control], takes_focus: bool, actions: &mut Vec<Action>) {
    let mut buttons = Buttons { takes_focus };
    // Plain buttons share a row with their neighbours.
    let rows = controls.chunk_by(|one, next| one.choices.is_empty() && next.choices.is_empty());
    for (index, row) in rows.enumerate() {
        show_row(ui, index, |ui| row.iter().for_each(|control| buttons.show_control(ui, control, actions)));
    }

    // Repairs come below all the controls, so that no button moves when one appears.
    if controls.iter().any(|control| !control.repairs.is_empty()) {
        show_row(ui, controls.len(), |ui| {
            for repair in controls.iter().flat_map(|control| &control.repairs) {
                buttons.show_button(ui, repair, &repair.name, Some(Icon::Restart), actions);
            }
        });
    }
}

fn show_row(ui: &mut Ui, index: usize, contents: impl FnOnce(&mut Ui)) {
    let layout = Layout::left_to_right(Align::Center).with_main_wrap(true);
    let size = vec2(ui.available_width(), theme::control_height(ui));
    ui.push_id(("control", index), |ui| {
        ui.allocate_ui_with_layout(size, layout, |ui| {
            ui.spacing_mut().item_spacing = vec2(spacing::STANDARD_GAP, spacing::TIGHT_GAP);
            contents(ui);
        })
    });
    ui.add_space(spacing::TIGHT_GAP);
}

struct Buttons {
    takes_focus: bool,
}

impl Buttons {
    fn show_control(&mut self, ui: &mut Ui, control: &Control, actions: &mut Vec<Action>) {
        let Some((last, earlier)) = control.choices.split_last() else {
            for offer in &control.offers {
                self.show_button(ui, offer, &offer.name, None, actions);
            }
            return;
        };

        let mut combination = 0;
        for (index, (phrase, captions)) in control.phrases.iter().zip(earlier).enumerate() {
            show_phrase(ui, phrase);
            combination = combination * captions.len() + show_selector(ui, index, captions);
        }
        show_phrase(ui, &control.phrases[earlier.len()]);

        // The choices stay together on one line, if any line can hold them.
        let gap = spacing::TIGHT_GAP;
        let width: f32 = last.iter().map(|caption| button_width(lay_out(ui, caption).size().x) + gap).sum();
        if width - gap > ui.available_size_before_wrap().x {
            ui.end_row();
        }
        ui.spacing_mut().item_spacing.x = gap;
        for (caption, offer) in last.iter().zip(&control.offers[combination * last.len()..]) {
            self.show_button(ui, offer, caption, None, actions);
        }
        show_phrase(ui, &control.phrases[control.choices.len()]);
    }

    fn show_button(
        &mut self,
        ui: &mut Ui,
        offer: &Offer,
        caption: &str,
        icon: Option<Icon>,
        actions: &mut Vec<Action>,
    ) {
        let response = paint_button(ui, offer, caption, icon);
        if std::mem::take(&mut self.takes_focus) {
            focus_on_first_tab_press(ui, &response);
        }

        let reason = match &offer.availability {
            Availability::Blocked(reason) => Some(sentence(reason)),
            Availability::InEffect => Some("This is already in effect".to_owned()),
            Availability::Ready => None,
        };
        if response.clicked() {
            // A finger cannot hover, so pressing a disabled button says why it is.
            actions.push(match reason.clone() {
                Some(reason) => Action::Toast(reason),
                None => Action::PressControl(offer.actions.clone()),
            });
            request_focus_after_keyboard_press(ui, &response);
        }

        match reason {
            Some(reason) => {
                ui.ctx().accesskit_node_builder(response.id, |node| {
                    node.set_description(reason.as_str());
                    if offer.availability != Availability::InEffect {
                        node.set_disabled();
                    }
                });
                widgets::with_tooltip(response, &reason, "")
            }
            None if caption == offer.name => response.on_hover_cursor(CursorIcon::PointingHand),
            None => {
                widgets::with_tooltip(response, &offer.name, "").on_hover_cursor(CursorIcon::PointingHand)
            }
        };
    }
}

/// Capitalises a reason, unless it begins with the name of a node or a client.
fn sentence(reason: &str) -> String {
    let names_actor = reason.split(' ').next().is_some_and(|word| word.parse::<sim::ActorId>().is_ok());
    if names_actor { reason.to_owned() } else { capitalized(reason) }
}

fn show_phrase(ui: &mut Ui, phrase: &str) {
    if !phrase.is_empty() {
        ui.add(Label::new(theme::body_text(phrase)).extend());
    }
}

/// Shows the choices for the word at `position`, and returns the index of the chosen one.
fn show_selector(ui: &mut Ui, position: usize, captions: &[String]) -> usize {
    let id = ui.scope_id().with((position, captions));
    let chosen = ui.data(|data| data.get_temp(id)).unwrap_or(0);
    let captions: Vec<&str> = captions.iter().map(String::as_str).collect();
    let chosen = widgets::segmented_control(ui, &captions, chosen).unwrap_or(chosen);
    ui.data_mut(|data| data.insert_temp(id, chosen));
    chosen
}

fn lay_out(ui: &Ui, caption: &str) -> Arc<Galley> {
    let font = theme::text_font(TextSize::Body, FontWeight::Semibold);
    let width = ui.max_rect().width() - 2.0 * PADDING - ICON_WIDTH;
    ui.painter().layout(caption.to_owned(), font, Color32::PLACEHOLDER, width)
}

fn button_width(content_width: f32) -> f32 {
    (content_width + 2.0 * PADDING).max(spacing::TOUCH_CONTROL_HEIGHT)
}

fn paint_button(ui: &mut Ui, offer: &Offer, caption: &str, icon: Option<Icon>) -> Response {
    let palette = theme::palette(ui);
    let (ink, fill, outline) = match offer.availability {
        Availability::Ready => (palette.text, palette.raised, palette.faint),
        Availability::InEffect => (palette.on_accent, palette.accent, palette.accent),
        Availability::Blocked(_) => (palette.faint, palette.panel, palette.hairline),
    };

    let galley = lay_out(ui, caption);
    let content_width = galley.size().x + icon.map_or(0.0, |_| ICON_WIDTH);
    let width = button_width(content_width);
    let height = theme::control_height(ui).max(galley.size().y + spacing::STANDARD_GAP);
    let (rect, response) = ui.allocate_exact_size(vec2(width, height), Sense::click());
    match offer.availability {
        Availability::InEffect => {
            widgets::set_accessible_selection(ui, &response, Role::Button, true, &offer.name)
        }
        _ => widgets::set_accessible_name(ui, &response, Role::Button, &offer.name),
    }

    let is_enabled = offer.availability == Availability::Ready;
    let fill = if is_enabled { widgets::hover_or_press_fill(ui, &response, fill) } else { fill };
    let corner = CornerRadius::same(spacing::CONTROL_CORNER_RADIUS);
    ui.painter().rect(rect, corner, fill, Stroke::new(spacing::HAIRLINE_WIDTH, outline), StrokeKind::Inside);
    widgets::paint_focus_ring(ui, &response, rect, spacing::CONTROL_CORNER_RADIUS);

    let left = rect.center() - vec2(content_width / 2.0, 0.0);
    if let Some(icon) = icon {
        let centre = left + vec2(spacing::SMALL_ICON_SIZE / 2.0, 0.0);
        icons::paint_icon(ui.painter(), icon, centre, spacing::SMALL_ICON_SIZE, ink);
    }
    ui.painter().galley(left + vec2(content_width - galley.size().x, -galley.size().y / 2.0), galley, ink);
    response
}
