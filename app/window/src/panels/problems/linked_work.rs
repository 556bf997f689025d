//! The notice that the open work came with a link, with the ways to the learner's own.

use actions::Action;
use actions::WorkAction;
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::{Frame, Margin, Panel, Ui};
use state::State;
use state::problems::assignment::ActiveAssignment;
use state::storage::saved_state::SavedState;

const OWN_WORK_LABEL: &str = "Go to my own work";
const ADOPT_LABEL: &str = "Make it mine";

/// Whether the notice has a bar across the window. An assignment or a lesson shows results even while the editor is hidden.
pub(crate) fn has_bar(state: &State) -> bool {
    (state.assignment.is_some() || state.lesson.is_some()) && state.is_work_from_link()
}

/// Shows that bar, if there is one.
pub(crate) fn show_bar(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    if has_bar(state) {
        let frame = Frame::new().fill(theme::palette(ui).raised).inner_margin(Margin::symmetric(12, 4));
        Panel::top("linked work")
            .resizable(false)
            .frame(frame)
            .show(ui, |ui| show_notice(ui, state, actions));
    }
}

/// Shows the notice. The open work must be from a link.
pub(crate) fn show_notice(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    match &state.assignment {
        Some(open) => show_assignment_notice(ui, &state.saved, open, actions),
        None => show_text_and_links(ui, "This is from a link. It is not your saved program.", true, actions),
    }
}

/// Shows the notice if the open assignment's work came with a link.
pub(super) fn show_assignment_notice(
    ui: &mut Ui,
    saved: &SavedState,
    open: &ActiveAssignment,
    actions: &mut Vec<Action>,
) {
    if !open.shows_outside_work() {
        return;
    }
    // Only a program carries over from another student's variant.
    let start = open.definition().given.as_ref().map(|given| &given.run);
    let has_program = start.is_some_and(|run| run.lab().code(&run.parameters).is_some());
    let can_adopt = has_program || !saved.is_other_students(open);
    show_text_and_links(ui, "This is from a link. It is not your saved work.", can_adopt, actions);
}

fn show_text_and_links(ui: &mut Ui, text: &str, can_adopt: bool, actions: &mut Vec<Action>) {
    let mut show_links = |ui: &mut Ui| {
        ui.spacing_mut().item_spacing.x = spacing::WIDE_GAP;
        if widgets::text_link(ui, OWN_WORK_LABEL).clicked() {
            actions.push(Action::Work(WorkAction::OpenOwn));
        }
        let tip = "Continue with this as your work. What you had before is kept, and you can load it again.";
        if can_adopt && widgets::text_link(ui, ADOPT_LABEL).on_hover_text(tip).clicked() {
            actions.push(Action::Work(WorkAction::AdoptLinked));
        }
    };

    let widths =
        [text, OWN_WORK_LABEL, ADOPT_LABEL].map(|part| widgets::link_width(ui, part) + spacing::WIDE_GAP);
    if widths.iter().sum::<f32>() <= ui.available_width() {
        ui.horizontal(|ui| {
            ui.spacing_mut().item_spacing.x = spacing::WIDE_GAP;
            ui.label(theme::body_text(text));
            show_links(ui);
        });
    } else {
        ui.label(theme::body_text(text));
        ui.horizontal(show_links);
    }
}
