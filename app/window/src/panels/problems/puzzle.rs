//! A puzzle's side column. It shows the task, and docks the selection card so that it does not cover the run.

use actions::verdict::Verdict;
use actions::{Action, Overlay, Selection, SidePanelTab, WorkAction};
use drawing::theme;
use drawing::widgets;
use eframe::egui::{ScrollArea, Ui};
use state::State;
use state::problems::assignment::ActiveAssignment;

use super::{practice, submission};
use crate::panels::workbench::client::ClientRequestForm;
use crate::panels::workbench::{moves, selection_card};

pub(crate) fn show_column(
    ui: &mut Ui,
    state: &State,
    form: &mut ClientRequestForm,
    actions: &mut Vec<Action>,
) {
    // A dialog with the same task may be in front.
    let Some(open) = state.unsolved_puzzle().filter(|_| state.overlay.is_none()) else { return };
    let has_card = state.is_selection_card_shown()
        && matches!(
            state.selection,
            Selection::Actor(_) | Selection::Actors(_) | Selection::Link(..) | Selection::Message(_)
        );
    theme::keep_scroll_bars_visible(ui);
    ui.spacing_mut().scroll.floating_allocated_width = ui.spacing().scroll.bar_width;
    // A new card starts in view, however far the task has been scrolled.
    ScrollArea::vertical().id_salt(format!("{:?}", state.selection)).auto_shrink(false).show(ui, |ui| {
        if has_card {
            selection_card::show(ui, state, form, actions);
            widgets::full_width_separator(ui);
        }
        if let Some(feedback) = state.puzzle_feedback() {
            practice::show_feedback(ui, 2, feedback);
            widgets::full_width_separator(ui);
        }
        widgets::heading(ui, 2, theme::heading_text(format!("Task: {}", open.definition().title)));
        practice::show_other_copies(ui, &state.saved, open, actions);
        submission::show_task_text(ui, open, &state.playback);
        submission::show_requirements(ui, open, state.playback.run());
        if open.command_count(state.playback.run()) > 0 {
            show_shortfalls(ui, state, open);
            if open.can_restart() {
                practice::show_restart_link(ui, actions);
            }
        } else if !has_card {
            practice::show_controls_help(ui, state, open);
        }
        if state.has_editor() && widgets::text_link(ui, "Show the program").clicked() {
            actions.push(Action::ShowTab(SidePanelTab::CodeEditor));
        }
        practice::show_clues(ui, &state.saved, open, actions);
    });
}

fn show_shortfalls(ui: &mut Ui, state: &State, open: &ActiveAssignment) {
    for shortfall in open.definition().describe_shortfalls(&state.playback) {
        ui.label(theme::muted_text(ui, actions::text_format::bind_units(&format!("So far, {shortfall}."))));
    }
}

/// Shows the task, its progress and the learner's moves beside the board.
pub(crate) fn show_board_column(
    ui: &mut Ui,
    state: &State,
    open: &ActiveAssignment,
    actions: &mut Vec<Action>,
) {
    // A dialog with the same task may be in front.
    if state.overlay == Some(Overlay::AssignmentInstructions) && !open.is_passed() {
        return;
    }
    theme::keep_scroll_bars_visible(ui);
    ScrollArea::vertical().id_salt("task").auto_shrink(false).show(ui, |ui| {
        if open.is_solved_by_other_run(state.playback.run()) {
            ui.label(theme::body_text("You have solved this problem, but with other moves than these."));
            if widgets::text_link(ui, "Show my solution").clicked() {
                actions.push(Action::Work(WorkAction::ShowSolution));
            }
            widgets::full_width_separator(ui);
        } else if open.is_passed() {
            let words = open
                .winning_score()
                .map_or_else(|| "Solved".to_owned(), |score| practice::describe_score(open, score));
            widgets::verdict_heading(ui, Verdict::Holds, &words);
        } else if let Some(feedback) = state.puzzle_feedback() {
            practice::show_feedback(ui, 2, feedback);
            widgets::full_width_separator(ui);
        }

        widgets::heading(ui, 2, theme::heading_text(format!("Task: {}", open.definition().title)));
        practice::show_other_copies(ui, &state.saved, open, actions);
        submission::show_task_text(ui, open, &state.playback);
        submission::show_requirements(ui, open, state.playback.run());
        if !state.own_moves().is_empty() {
            if !open.is_passed() {
                show_shortfalls(ui, state, open);
            }
            if open.can_restart() {
                practice::show_restart_link(ui, actions);
            }
        }
        practice::show_clues(ui, &state.saved, open, actions);
        moves::show_played_moves(ui, state, actions);
    });
}
