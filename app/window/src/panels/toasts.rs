//! Toast notifications, shown above the time bar.

use actions::Action;
use actions::icon::Icon;
use actions::within::Within;
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::accesskit::{Live, Role};
use eframe::egui::{Align2, Area, Frame, Id, Label, Rect, Sense, Ui, vec2};
use sim::kit::capitalized;
use state::State;

const MAX_WIDTH: f32 = 460.0;

/// Shows the current toasts above the bottom `bottom_inset` points of the window. Returns the index of the toast that the user
/// dismissed, if any.
pub fn show_toasts(
    ui: &mut Ui,
    state: &State,
    bottom_inset: f32,
    actions: &mut Vec<Action>,
) -> Option<usize> {
    announce(ui, &state.toasts.announcement);
    let mut dismissed = None;
    let shown = state.toasts.visible_toasts();
    if shown.is_empty() {
        return None;
    }
    let room = (ui.content_rect().width() - 4.0 * spacing::WIDE_GAP).within(120.0, MAX_WIDTH);
    // In a puzzle, toasts cover neither the run nor the controls for the next move.
    let (anchor, offset, room) = match (state.page.is_none() && state.unsolved_puzzle().is_some(), state.wide)
    {
        (true, true) => (Align2::LEFT_BOTTOM, vec2(spacing::STANDARD_GAP, -spacing::STANDARD_GAP), 320.0),
        (true, false) => (Align2::CENTER_TOP, vec2(0.0, 0.0), room),
        // On a phone, the lesson's text is at the bottom.
        (false, _) if room < MAX_WIDTH && state.page.is_none() && state.lesson.is_some() => {
            (Align2::CENTER_TOP, vec2(0.0, 0.0), room)
        }
        (false, _) => (Align2::CENTER_BOTTOM, vec2(0.0, -bottom_inset - spacing::WIDE_GAP), room),
    };
    let area = Area::new(Id::unique("toasts")).anchor(anchor, offset).order(eframe::egui::Order::Foreground);
    area.show(ui.ctx(), |ui| {
        for (index, toast) in shown.iter().enumerate() {
            Frame::popup(ui.style()).show(ui, |ui| {
                ui.set_max_width(room);
                ui.horizontal(|ui| {
                    let text = state.add_actor_kinds_to_sentence(&toast.text);
                    let text = if text == toast.text { text } else { capitalized(&text) };
                    let label = ui.scope(|ui| {
                        ui.set_max_width(room - theme::control_height(ui) - spacing::STANDARD_GAP);
                        ui.add(Label::new(theme::body_text(text)).wrap())
                    });
                    let label = label.inner;
                    ui.ctx().accesskit_node_builder(label.id, |node| node.set_live(Live::Polite));
                    if widgets::icon_button(ui, Icon::Close, "Dismiss this message", "").clicked() {
                        dismissed = Some(index);
                    }
                });
                if toast.buttons.is_empty() {
                    return;
                }
                ui.horizontal_wrapped(|ui| {
                    for (name, action) in &toast.buttons {
                        if widgets::Button::secondary(name).show(ui).clicked() {
                            actions.push(action.clone());
                            dismissed = Some(index);
                        }
                    }
                });
            });
        }
    });
    dismissed
}

fn announce(ui: &Ui, text: &str) {
    if text.is_empty() {
        return;
    }
    let region = ui.interact(Rect::ZERO, Id::unique("announcement"), Sense::hover());
    ui.ctx().accesskit_node_builder(region.id, |node| {
        node.set_role(Role::Status);
        node.set_label(text);
        node.set_live(Live::Polite);
    });
}
