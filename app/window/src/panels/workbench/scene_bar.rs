//! The slim bar of a scene, and the buttons that lead from the scene to the workbench and back.

use actions::Action;
use actions::command::MenuCommand;
use actions::icon::Icon;
use drawing::theme::{self, TextSize, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Layout, RichText, Ui};
use state::State;

use super::{chips, time_controls};
use crate::panels::top_bar;

/// The width that [`BarContents::Full`] needs, in points.
const FULL_BAR_WIDTH: f32 = 620.0;
/// The width that the time needs in a compact bar.
const CLOCK_WIDTH: f32 = 72.0;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum BarContents {
    Full,
    /// Three playback buttons and the time.
    Compact,
    /// For a phone in landscape, whose top bar has the playback controls.
    WithoutPlayback,
}

impl BarContents {
    pub fn for_width(width: f32) -> Self {
        if width >= FULL_BAR_WIDTH { Self::Full } else { Self::Compact }
    }
}

pub(crate) fn show(ui: &mut Ui, state: &State, contents: BarContents, actions: &mut Vec<Action>) {
    ui.horizontal_centered(|ui| {
        match contents {
            BarContents::Full => {
                top_bar::show_playback_controls(ui, state, actions);
                ui.add_space(spacing::WIDE_GAP);
                top_bar::show_clock(ui, state, actions);
            }
            BarContents::Compact => show_compact_playback(ui, state, actions),
            BarContents::WithoutPlayback => {}
        }

        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            ui.spacing_mut().item_spacing.x = if contents == BarContents::Full { 8.0 } else { 4.0 };
            let button =
                Button::secondary("Workbench").tooltip("Show the whole cluster, the timeline and every view");
            if button.show(ui).clicked() {
                actions.push(Action::OpenWorkbench);
            }
            if contents != BarContents::Compact {
                chips::show_undo_button(ui, &state.playback, actions);
            } else if state.playback.next_undo_label().is_some()
                && widgets::icon_button(ui, Icon::Undo, "Undo", "").clicked()
            {
                actions.push(Action::Menu(MenuCommand::Undo));
            }
            if contents == BarContents::Full {
                time_controls::show_speed_menu(ui, state, actions);
            } else if contents == BarContents::Compact && ui.available_width() >= CLOCK_WIDTH {
                let now = RichText::new(state.playback.shown_moment().at.to_string());
                ui.with_layout(Layout::left_to_right(Align::Center), |ui| {
                    ui.label(now.font(theme::mono_medium_font(TextSize::Secondary)))
                });
            }
        });
    });
}

fn show_compact_playback(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    ui.spacing_mut().item_spacing.x = 0.0;
    for command in [MenuCommand::StepBack, MenuCommand::PlayOrPause, MenuCommand::StepForward] {
        let button = match command {
            MenuCommand::PlayOrPause => top_bar::play_button(ui, state),
            _ => top_bar::command_icon_button(ui, command),
        };
        actions.extend(button.clicked().then_some(Action::Menu(command)));
    }
}

fn return_label(state: &State) -> &'static str {
    match state.lesson {
        Some(_) => "Back to the scene",
        None if state.playback.is_taking_moves() => "Back to the board",
        None => "Story diagram",
    }
}

/// Like [`show_return_button`], as an entry in a menu.
pub(crate) fn show_return_entry(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    if state.is_scene_covered() && ui.button(return_label(state)).clicked() {
        actions.push(Action::OpenScene);
    }
}

/// Shows the button that returns to the scene, if the workbench or the debugger covers one.
pub(crate) fn show_return_button(ui: &mut Ui, state: &State, has_label: bool, actions: &mut Vec<Action>) {
    if !state.is_scene_covered() {
        return;
    }
    let label = return_label(state);
    let button = match has_label {
        true => Button::secondary(label).show(ui),
        false => widgets::icon_button(ui, Icon::ArrowLeft, label, ""),
    };
    if button.clicked() {
        actions.push(Action::OpenScene);
    }
}
