//! The pages that cover the run. This file shows the modal ones: field guide, glossary, figures, consistency models, assignments, shortcuts and preferences.

pub(crate) mod consistency_models;
pub mod figures;
pub(crate) mod history;
pub(crate) mod home;
pub(super) mod progress_file;
mod terms;
pub(crate) mod welcome;

use actions::command::{CommandCategory, MenuCommand};
use actions::icon::Icon;
use actions::within::Within;
use actions::{Action, AppStateBackupAction, Overlay};
use drawing::shortcuts::shortcut_label;
use drawing::shortcuts::shortcuts;
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::Key::{ArrowDown, ArrowUp, PageDown, PageUp};
use eframe::egui::{
    FocusDirection, Frame, Grid, Id, Margin, Modal, Modifiers, OpenUrl, ScrollArea, Ui, vec2,
};
use state::State;
use state::storage::saved_state::SavedState;
use state::storage::saved_state::{Preferences, ThemeChoice};

use super::problems::{assignment, submission};
use crate::files::web_app;

/// The UI state of the modal pages, such as cached layouts and form input.
#[derive(Default)]
pub struct ModalPages {
    figures: figures::FiguresPage,
    consistency_models: consistency_models::ConsistencyModelsPage,
    assignment: assignment::AssignmentForm,
    submission: submission::SubmissionPage,
    glossary: terms::GlossaryPage,
}

/// Shows the open page, if any. Returns the new preferences if the user changed them.
pub fn show_current_modal_page(
    ui: &mut Ui,
    state: &State,
    pages: &mut ModalPages,
    actions: &mut Vec<Action>,
) -> Option<Preferences> {
    let page = state.overlay?;
    let mut preferences = state.saved.preferences.clone();
    let room = ui.content_rect().size();
    let frame = Frame::popup(ui.style()).inner_margin(Margin::same(spacing::PANEL_MARGIN));
    let modal = Modal::new(Id::unique("page")).frame(frame).show(ui.ctx(), |ui| {
        let widest = match page {
            Overlay::Figures => figures::MAX_PAGE_WIDTH,
            Overlay::ConsistencyModels => consistency_models::MAX_PAGE_WIDTH,
            Overlay::AssignmentInstructions
                if state.assignment.as_ref().is_some_and(|it| it.has_long_handout()) =>
            {
                760.0
            }
            _ => 620.0,
        };
        ui.set_width((room.x - 4.0 * spacing::WIDE_GAP).within(200.0, widest));
        ui.horizontal(|ui| {
            widgets::heading(ui, 2, theme::title_text(page_title(page, state)));
            ui.with_layout(eframe::egui::Layout::right_to_left(eframe::egui::Align::Center), |ui| {
                if widgets::icon_button(ui, Icon::Close, "Close", "Esc").clicked() {
                    actions.push(Action::Close);
                }
            });
        });
        ui.add_space(spacing::STANDARD_GAP);
        let large = matches!(page, Overlay::Figures | Overlay::ConsistencyModels);
        let tall = (room.y - if large { 110.0 } else { 160.0 }).max(120.0);
        // Use the full available height when the content needs it.
        let area = ScrollArea::vertical().id_salt((page as u8, state.run_navigation_index()));
        area.max_height(tall).min_scrolled_height(tall).show(ui, |ui| {
            scroll_by_keys(ui, tall);
            match page {
                // These take the run's place, and are not modal.
                Overlay::UserViolationList => show_violations_caused_by_user(ui, &state.saved, actions),
                Overlay::Glossary => pages.glossary.show(ui, state.lab()),
                Overlay::Settings => {
                    show_session_recovery_options(ui, state, actions);
                    show_manual_link(ui);
                    // The dialog would hide the message that reports the result.
                    if progress_file::show_links(ui, state, actions) {
                        actions.push(Action::Close);
                    }
                    ui.add_space(spacing::TIGHT_GAP);
                    show_preferences(ui, &mut preferences);
                }
                Overlay::Figures => pages.figures.show(ui, state, actions),
                Overlay::ConsistencyModels => pages.consistency_models.show(ui, state, actions),
                Overlay::CreateAssignment => pages.assignment.show(ui, state, actions),
                Overlay::AssignmentInstructions => submission::show_assignment_task(ui, state, actions),
                Overlay::SubmitAssignment => pages.submission.show(ui, state, actions),
            }
        });
    });
    // A problem's result opens by itself, so a click that was meant for the workbench must not dismiss it.
    let is_result = page == Overlay::AssignmentInstructions
        && (state.is_puzzle_out_of_time()
            || state.assignment.as_ref().is_some_and(|it| it.winning_score().is_some()));
    if modal.should_close() && !(is_result && modal.backdrop_response.clicked()) {
        actions.push(Action::Close);
    }
    (preferences != state.saved.preferences).then_some(preferences)
}

/// Scrolls the page with Page Up and Page Down, and with the arrow keys while no control has the focus.
pub(super) fn scroll_by_keys(ui: &Ui, page_height: f32) {
    let line = if ui.memory(|memory| memory.focused().is_none()) { 48.0 } else { 0.0 };
    let page = page_height - 48.0;
    for (key, by) in [(ArrowUp, line), (ArrowDown, -line), (PageUp, page), (PageDown, -page)] {
        if by != 0.0 && ui.input_mut(|input| input.consume_key(Modifiers::NONE, key)) {
            ui.memory_mut(|memory| memory.move_focus(FocusDirection::None));
            ui.scroll_with_delta(vec2(0.0, by));
        }
    }
}

/// Returns a page's title. If an app command (a menu item) opens the page, the title is that command's label.
fn page_title(page: Overlay, state: &State) -> &'static str {
    let is_problem = state.assignment.as_ref().is_some_and(|open| open.scheme.practice.is_problem());
    let is_stage = state.assignment.as_ref().is_some_and(|open| open.stage().is_some());
    match page {
        Overlay::AssignmentInstructions if is_problem => "Practice",
        Overlay::AssignmentInstructions if is_stage => "The project",
        Overlay::UserViolationList => MenuCommand::ShowCausedFailures.entry().label,
        Overlay::Glossary => MenuCommand::ShowGlossary.entry().label,
        Overlay::Settings => MenuCommand::ShowPreferences.entry().label,
        Overlay::Figures => MenuCommand::ShowFigures.entry().label,
        Overlay::ConsistencyModels => MenuCommand::ShowConsistencyModels.entry().label,
        Overlay::CreateAssignment => MenuCommand::CreateAssignment.entry().label,
        Overlay::AssignmentInstructions => "Your assignment",
        Overlay::SubmitAssignment => "Submit your work",
    }
}

fn show_violations_caused_by_user(ui: &mut Ui, saved: &SavedState, actions: &mut Vec<Action>) {
    if saved.field_guide.is_empty() {
        ui.label(theme::muted_text(
            ui,
            "Whenever you cause a guarantee to be violated, the failure is recorded here with a link that replays it.",
        ));
    }
    for note in saved.field_guide.iter().rev() {
        ui.label(theme::body_text(note.sentence.as_str()));
        ui.horizontal(|ui| {
            ui.label(theme::secondary_text(ui, note.lab.as_str()));
            if widgets::text_link(ui, "Replay").clicked() {
                actions.push(Action::OpenText(note.link.clone()));
            }
            if widgets::text_link(ui, "Copy link").clicked() {
                actions.push(Action::Copy(note.link.clone()));
            }
        });
        ui.add_space(spacing::STANDARD_GAP);
    }
}

/// Shows links to reopen, save or discard a previous session that was backed up because it crashed the app or could not be read.
/// Shows nothing if there is no such backup.
fn show_session_recovery_options(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    if state.backup.is_none() {
        return;
    }
    widgets::heading(ui, 3, theme::heading_text("Backup of your previous session"));
    ui.label(theme::muted_text(
        ui,
        "Your previous session was not restored, because it crashed Potholes or could not be read.",
    ));
    ui.horizontal_wrapped(|ui| {
        let ways = [
            ("Reopen the run", AppStateBackupAction::OpenBackedUpRun),
            ("Save as a file", AppStateBackupAction::SaveToFile),
            ("Discard", AppStateBackupAction::Delete),
        ];
        for (name, way) in ways {
            if widgets::text_link(ui, name).clicked() {
                actions.push(Action::Backup(way));
            }
        }
    });
    ui.add_space(spacing::STANDARD_GAP);
}

fn show_manual_link(ui: &mut Ui) {
    if !web_app::has_manual() {
        ui.label(theme::muted_text(
            ui,
            "This build has no manual. Read it in web/manual in Potholes' source, or install a package.",
        ));
    } else if widgets::text_link(ui, "Read the manual").clicked()
        && let Some(url) = web_app::manual_url()
    {
        ui.ctx().open_url(OpenUrl::new_tab(url));
    }
}

const THEME_CHOICES: &[(ThemeChoice, &str)] =
    &[(ThemeChoice::System, "System"), (ThemeChoice::Dark, "Dark"), (ThemeChoice::Light, "Light")];
const TEXT_SCALE_CHOICES: &[(f32, &str)] =
    &[(1.0, "100 %"), (1.25, "125 %"), (1.5, "150 %"), (2.0, "200 %"), (3.0, "300 %")];

fn show_preferences(ui: &mut Ui, preferences: &mut Preferences) {
    let names: Vec<&str> = THEME_CHOICES.iter().map(|(_, name)| *name).collect();
    let chosen = THEME_CHOICES.iter().position(|(choice, _)| *choice == preferences.theme).unwrap_or(0);
    widgets::heading(ui, 3, theme::heading_text("Theme"));
    if let Some(index) = widgets::segmented_control(ui, &names, chosen) {
        preferences.theme = THEME_CHOICES[index].0;
    }
    ui.add_space(spacing::TIGHT_GAP);
    widgets::heading(ui, 3, theme::heading_text("Text size"));
    let names: Vec<&str> = TEXT_SCALE_CHOICES.iter().map(|(_, name)| *name).collect();
    let chosen =
        TEXT_SCALE_CHOICES.iter().position(|(scale, _)| (*scale - preferences.text_scale).abs() < 0.01);
    if let Some(index) = widgets::segmented_control(ui, &names, chosen.unwrap_or(usize::MAX)) {
        preferences.text_scale = TEXT_SCALE_CHOICES[index].0;
    }
    ui.add_space(spacing::TIGHT_GAP);
    let system = theme::system_prefers_reduced_motion();
    let still = preferences.is_motion_reduced(system);
    if widgets::checkbox_row(ui, still, "Reduce motion").clicked() {
        preferences.set_reduced_motion(!still, system);
    }
    let switches = [
        (&mut preferences.letter_keys, "Single-letter shortcuts"),
        (&mut preferences.touch, "Larger controls for touch"),
    ];
    for (on, name) in switches {
        if widgets::checkbox_row(ui, *on, name).clicked() {
            *on = !*on;
        }
    }
    widgets::full_width_separator(ui);
    for topic in CommandCategory::ALL {
        ui.label(theme::heading_text(topic.display_name()));
        Grid::new(topic.display_name())
            .num_columns(2)
            .spacing(vec2(spacing::WIDE_GAP, spacing::TIGHT_GAP))
            .show(ui, |ui| {
                let keys = MenuCommand::ALL
                    .iter()
                    .filter(|key| key.entry().topic == *topic && shortcuts(**key).next().is_some());
                for key in keys {
                    widgets::shortcut_keycap(ui, &shortcut_label(ui.ctx(), *key));
                    ui.label(theme::body_text(key.entry().label)).on_hover_text(key.entry().tooltip);
                    ui.end_row();
                }
            });
        ui.add_space(spacing::STANDARD_GAP);
    }
    ui.label(theme::secondary_text(
        ui,
        "Press 1 to 9 to select a node, or hold Shift to add it to the selection. Esc clears the selection.",
    ));
}
