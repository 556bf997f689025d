//! Toast notifications, shown at an edge of the window where they do not cover the timeline.

use eframe::egui::accesskit::Live;
use eframe::egui::{Align2, Area, Frame, Id, Label, Ui, Vec2, vec2};
use sim::kit::capitalized;

use crate::action::UiAction;
use crate::icons::Icon;
use crate::state::State;
use crate::theme::{self, spacing};
use crate::widgets;
use crate::within::Within;

/// Shows the current toasts above the bottom `bottom_inset` points of the window. Returns the index of the toast that the user
/// dismissed, if any.
pub fn show_toasts(
    ui: &mut Ui,
    state: &State,
    bottom_inset: f32,
    actions: &mut Vec<UiAction>,
) -> Option<usize> {
    let mut dismissed = None;
    let shown = state.toasts.visible_toasts();
    if shown.is_empty() {
        return None;
    }
    let (anchor, offset, max_width) = toast_placement(state, bottom_inset);
    let room = (ui.content_rect().width() - 4.0 * spacing::WIDE_GAP).within(120.0, max_width);
    let area = Area::new(Id::unique("toasts")).anchor(anchor, offset);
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
                if toast.ways.is_empty() {
                    return;
                }
                ui.horizontal_wrapped(|ui| {
                    for (name, action) in &toast.ways {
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

/// Returns `(anchor, offset, maximum width)` for the toasts, with lengths in points. They normally go at the bottom centre of the
/// window, `bottom_inset` points higher than usual. If that would cover the desktop layout's timeline, they go at the bottom of
/// the inspector, or below the top bar if the inspector is hidden.
fn toast_placement(state: &State, bottom_inset: f32) -> (Align2, Vec2, f32) {
    let layout = &state.saved.layout;
    if bottom_inset > 0.0 || !layout.time || state.home.is_some() || state.is_welcome_screen() {
        (Align2::CENTER_BOTTOM, vec2(0.0, -bottom_inset - spacing::WIDE_GAP), 460.0)
    } else if state.is_inspector_shown() {
        (
            Align2::RIGHT_BOTTOM,
            Vec2::splat(-spacing::STANDARD_GAP),
            spacing::INSPECTOR_WIDTH - 2.5 * spacing::WIDE_GAP,
        )
    } else {
        (Align2::CENTER_TOP, vec2(0.0, spacing::TOP_BAR_HEIGHT + spacing::TIGHT_GAP), 460.0)
    }
}

crate::deprecated::aliases!(panels::toasts);
