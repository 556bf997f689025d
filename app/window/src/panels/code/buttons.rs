//! The program panel's title row, buttons and menu.

use actions::command::MenuCommand;
use actions::icon::Icon;
use actions::{Action, RunEdit};
use drawing::shortcuts::localize_shortcuts;
use drawing::theme;
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Layout, Ui};
use sim::lab::code::Language;
use sim::lab::code::files::{self, ProgramFile};
use state::State;
use state::programs::language::language_setting;

use super::{EditorBuffer, EditorButtonAction, earlier_draft_label};

const KEPT_AS_DRAFT_TIP: &str = "Your program stays in this menu, as an earlier draft";

pub(super) fn show_title_row(
    ui: &mut Ui,
    state: &State,
    title: &str,
    language: Language,
    is_phone_layout: bool,
    actions: &mut Vec<Action>,
) {
    ui.horizontal(|ui| {
        widgets::heading(ui, 3, theme::heading_text(title));
        ui.label(theme::secondary_text(ui, format!("in {}", language.name())));
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            if !is_phone_layout
                && widgets::icon_button(ui, Icon::ChevronRight, "Hide the program", "").clicked()
            {
                actions.push(Action::Menu(MenuCommand::ToggleInspector));
            }
            show_header_links(ui, state, language, is_phone_layout, actions);
        });
    });
}

pub(super) fn show_header_links(
    ui: &mut Ui,
    state: &State,
    language: Language,
    is_phone_layout: bool,
    actions: &mut Vec<Action>,
) {
    if is_phone_layout {
        show_debug_button(ui, state, actions);
    }
    let reference = widgets::text_link(ui, &format!("{} reference", language.name()));
    if reference.on_hover_text(MenuCommand::ShowRhaiReference.entry().label).clicked() {
        actions.push(Action::Menu(MenuCommand::ShowRhaiReference));
    }
}

pub(super) fn show_debug_button(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    if state.can_debug() && Button::secondary("Debug").show(ui).clicked() {
        actions.push(Action::Menu(MenuCommand::ToggleDebugger));
    }
}

/// Whether “Test” tries every interleaving of a script. An assignment runs its own tests instead.
pub(super) fn checks_interleavings(state: &State) -> bool {
    state.lab().runs_sql() && !state.is_program_challenge()
}

/// Shows “Test” and “Run it”. If `is_narrow`, it shows only “Run it” while there are changes, and otherwise only “Test”.
pub(super) fn show_program_run_buttons(
    ui: &mut Ui,
    state: &State,
    buffer: &EditorBuffer,
    is_narrow: bool,
) -> Option<EditorButtonAction> {
    let test = match checks_interleavings(state) {
        true => {
            Button::primary("Is my code safe?").tooltip("Try every interleaving at each isolation level.")
        }
        false => Button::primary("Test").tooltip("Search for a run in which this program fails."),
    };
    // If it were disabled, a click right after the keystroke that ends a syntax error could be lost.
    let tests = !(is_narrow && buffer.is_modified()) && test.show(ui).clicked();
    if is_narrow && !buffer.is_modified() {
        return tests.then_some(EditorButtonAction::TestProgram);
    }
    let tip =
        "Replay the same run with this program (Ctrl+Enter). The first difference is marked on the timeline.";
    let tip = localize_shortcuts(ui.ctx(), tip);
    let run = Button::secondary("Run it").tooltip(&tip);
    let runs = ui
        .add_enabled_ui(buffer.can_run(), |ui| run.show(ui))
        .inner
        .on_disabled_hover_text("Edit the program, and fix any syntax error, to replay this run with it.")
        .clicked();
    tests.then_some(EditorButtonAction::TestProgram).or(runs.then_some(EditorButtonAction::RunProgram))
}

/// Shows the menu's entries that only a Python program has. `deleted` is the file that can be restored.
pub(super) fn show_python_menu(ui: &mut Ui, deleted: Option<&ProgramFile>) -> Option<EditorButtonAction> {
    let adds = ui.button("New file").clicked();
    let restores = deleted.is_some_and(|file| ui.button(format!("Restore {}", file.name)).clicked());
    let goes = ui.add(eframe::egui::Button::new("Go to definition").shortcut_text("F12")).clicked();
    adds.then_some(EditorButtonAction::NewFile)
        .or(restores.then_some(EditorButtonAction::RestoreFile))
        .or(goes.then_some(EditorButtonAction::GoToDefinition))
}

pub(super) fn show_program_menu(
    ui: &mut Ui,
    state: &State,
    buffer: &EditorBuffer,
    actions: &mut Vec<Action>,
) -> Option<EditorButtonAction> {
    // In a challenge, the built-in program is the solution.
    if let Some(default) = state
        .built_in_program_source()
        .filter(|_| !state.is_program_challenge())
        .filter(|default| !buffer.is_modified() && *default != buffer.running_program_at_load)
    {
        let restore = ui.button("Restore the default program");
        if restore.on_hover_text(KEPT_AS_DRAFT_TIP).clicked() {
            actions.push(Action::Edit(RunEdit::Code(default.to_owned())));
        }
    }
    if state.is_program_challenge()
        && let Some(starter) = state.starter_program().filter(|starter| *starter != buffer.text)
        && ui.button("Restore the starter code").on_hover_text(KEPT_AS_DRAFT_TIP).clicked()
    {
        actions.push(Action::Edit(RunEdit::Code(starter.to_owned())));
    }
    if let Some(other) = state.other_language() {
        let switch = ui.button(format!("Switch to {}", other.name()));
        if switch.on_hover_text("Your work in each language is kept").clicked() {
            actions.push(Action::Edit(RunEdit::Parameter(language_setting(other))));
        }
    }
    for draft in state.earlier_drafts() {
        if ui.button(earlier_draft_label(state, draft)).clicked() {
            actions.push(Action::Edit(RunEdit::Code(draft.to_owned())));
        }
    }
    let finds = ui.button("Find and replace").clicked();
    let save =
        ui.button("Save to a file").on_hover_text("To open a .py, .rhai or .sql file, drop it on the window");
    let zips = files::has_headers(&buffer.text) && ui.button("Save the files as a zip").clicked();
    finds
        .then_some(EditorButtonAction::Find)
        .or(save.clicked().then_some(EditorButtonAction::SaveToFile))
        .or(zips.then_some(EditorButtonAction::SaveAsZip))
}
