//! The row above the canvas: a chip for each active fault with a button that heals it, the branch menu and Undo.

use eframe::egui::{Align, Layout, ScrollArea, Ui};

use super::branches::BranchMenu;
use crate::action::{Selection, UiAction};
use crate::command::Command as Key;
use crate::state::State;
use crate::theme;
use crate::widgets::{self, Button};

/// Chips are not shortened to less than this width, in points. If they still do not fit, their row scrolls.
const MIN_CHIP_WIDTH: f32 = 170.0;

/// Shows the row above the canvas: a chip for each active fault, the branch menu and the Undo button.
pub fn show_status_chip_row(
    ui: &mut Ui,
    state: &State,
    branch_menu: &mut BranchMenu,
    actions: &mut Vec<UiAction>,
) {
    ui.horizontal_top(|ui| {
        ui.with_layout(Layout::right_to_left(Align::Min), |ui| {
            show_undo_button(ui, state, actions);
            branch_menu.show(ui, state, actions);
            let room = ui.available_size();
            ui.allocate_ui_with_layout(room, Layout::left_to_right(Align::Min).with_main_wrap(true), |ui| {
                let row = ScrollArea::horizontal().id_salt("chips").auto_shrink([false, true]);
                let row = row.show(ui, |ui| ui.horizontal(|ui| show_fault_chips(ui, state, actions)));
                if row.state.clamped_offset().x + row.inner_rect.width() + 1.0 < row.content_size.x {
                    widgets::fade_right_edge(ui, row.inner_rect, theme::palette(ui).canvas);
                }
            });
        });
    });
}

fn show_fault_chips(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) {
    // A chip's text is shortened, so that the buttons of the others stay in view.
    let count = state.playback.view().broken.len().max(1) as f32;
    let share = ui.available_width() / count - ui.spacing().item_spacing.x;
    let room = share.max(MIN_CHIP_WIDTH).min(ui.available_width());
    if let Some(of) = state.point_of_view_actor() {
        let chip = widgets::fault_chip(
            ui,
            &format!("showing only what {} can know", state.actor_display_name(of)),
            "show all",
            room,
        );
        if chip.mend.clicked() {
            actions.push(UiAction::Window(Key::ToggleNodePointOfView));
        }
    }
    // While a prediction question is open, a pothole's chip could give away the answer.
    let is_visible = |pothole: bool| !(pothole && state.is_prediction_pending());
    for fault in state.playback.view().broken.iter().filter(|fault| is_visible(fault.pothole)) {
        let chip = widgets::fault_chip(ui, &fault.text, fault.verb, room);
        if chip.mend.clicked() {
            actions.push(UiAction::Mend(fault.mend.clone()));
        }
        if chip.mend.hovered() {
            actions.push(UiAction::Preview(Some(fault.mend.clone())));
        }
        if let (true, Some([actor])) = (chip.body.clicked(), fault.sides.first().map(Vec::as_slice)) {
            actions.push(UiAction::Select(Selection::Actor(*actor)));
        }
    }
}

fn show_undo_button(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) {
    let Some(what) = state.playback.next_undo_label() else { return };
    let tip = format!("Undo “{what}”. The current run is kept as a branch.");
    if Button::secondary("Undo").tooltip(&tip).show(ui).clicked() {
        actions.push(UiAction::Window(Key::Undo));
    }
}

crate::deprecated::aliases!(panels::chips);
