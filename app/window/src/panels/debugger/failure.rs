//! The run's failure and its story, which stay the same wherever the playhead is.

use actions::Action;
use actions::command::MenuCommand;
use actions::verdict::Verdict;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Layout, ProgressBar, Ui};
use state::State;

use crate::panels::failures::{requirement, verdict};

pub(crate) fn show(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    if requirement::show(ui, state, actions) {
        return;
    }
    if state.is_looking_for_failure() {
        ui.label(theme::muted_text(ui, "Replaying the run to find its failure…"));
        ui.add(ProgressBar::new(state.seek_progress.unwrap_or_default()).desired_width(ui.available_width()));
    } else if let Some(story) = state.story() {
        let harm = story.harm();
        let verdict = if harm.is_failure() { Verdict::Violated } else { Verdict::NotGuaranteed };
        ui.horizontal(|ui| {
            ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
                if widgets::text_link(ui, &format!("Go to {}", harm.at)).clicked() {
                    actions.push(Action::Menu(MenuCommand::DebugFailure));
                }
                ui.with_layout(Layout::left_to_right(Align::Center), |ui| {
                    widgets::verdict_heading(ui, verdict, &harm.name);
                });
            });
        });
        verdict::show_story_without_heading(ui, state, "", actions);
    } else if let Some(until) = state.searched_for_failure_until().filter(|_| state.playback.harm().is_none())
    {
        widgets::verdict_heading(ui, Verdict::Holds, &format!("No failure in this run up to {until}"));
        if state.is_program_editable() {
            ui.label(theme::secondary_text(ui, "Press “Test” to try your program under other faults."));
        }
    } else {
        if let Some(harm) = state.playback.harm() {
            super::origin::show_trail_starts(ui, state, &harm.witnesses, actions);
        }
        verdict::show_verdict_summary(ui, state);
        ui.add_space(spacing::STANDARD_GAP);
        let can_look_ahead = state.lesson.is_none() && state.playback.harm().is_none();
        if can_look_ahead && Button::secondary("Check the rest of the run").show(ui).clicked() {
            actions.push(Action::Menu(MenuCommand::DebugFailure));
        }
        ui.add_space(spacing::STANDARD_GAP);
        ui.label(theme::muted_text(ui, "Click any value, and its changes are listed here."));
    }
}

/// Whether the run fails, or has been searched for a failure.
pub(crate) fn is_expected(state: &State) -> bool {
    state.is_looking_for_failure()
        || state.requirement_check().is_some()
        || state.searched_for_failure_until().is_some()
        || state.story().is_some()
        || state.playback.harm().is_some()
}

/// Offers to open the debugger at the failure.
pub(in crate::panels) fn show_debug_button(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    if state.can_debug() && !state.is_debugging() {
        if Button::secondary("Debug this failure").full_width().show(ui).clicked() {
            actions.push(Action::Menu(MenuCommand::DebugFailure));
        }
        ui.add_space(spacing::TIGHT_GAP);
    }
}
