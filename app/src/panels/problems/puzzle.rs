//! The column beside a puzzle's cluster: the selection's card, which would otherwise cover the run, and the task.

use eframe::egui::{Frame, ScrollArea, Ui};

use super::{practice, submission};
use crate::action::{Selection, UiAction};
use crate::panels::workbench::client::ClientRequestForm;
use crate::panels::workbench::selection_card;
use crate::state::State;
use crate::theme::{self, spacing};
use crate::widgets;

pub(crate) fn show_column(
    ui: &mut Ui,
    state: &State,
    form: &mut ClientRequestForm,
    actions: &mut Vec<UiAction>,
) {
    // A dialog with the same task may be in front.
    let Some(open) = state.unsolved_puzzle().filter(|_| state.page.is_none()) else { return };
    let has_card = state.is_selection_card_shown()
        && matches!(
            state.selection,
            Selection::Actor(_) | Selection::Actors(_) | Selection::Link(..) | Selection::Message(_)
        );
    // A new card starts in view, however far the task has been scrolled.
    ScrollArea::vertical().id_salt(format!("{:?}", state.selection)).auto_shrink(false).show(ui, |ui| {
        if has_card {
            let frame = Frame::new().stroke(theme::divider_stroke(ui)).corner_radius(8).inner_margin(10);
            frame.show(ui, |ui| selection_card::show(ui, state, form, actions));
            ui.add_space(spacing::STANDARD_GAP);
        }
        widgets::heading(ui, 2, theme::heading_text(format!("Task: {}", open.definition().title)));
        submission::show_task_text(ui, open, &state.playback);
        submission::show_requirements(ui, open, state.playback.run());
        if open.command_count(state.playback.run()) > 0 {
            for shortfall in open.definition().describe_shortfalls(&state.playback) {
                ui.label(theme::muted_text(ui, format!("So far, {shortfall}.")));
            }
        } else if !has_card {
            practice::show_controls_help(ui, state, open);
        }
        practice::show_clues(ui, &open.scheme.practice);
    });
}
