//! Keyboard shortcuts that apply to the whole window.

use actions::Page;
use actions::command;
use actions::{Action, Selection};
use drawing::shortcuts::{debugger_shortcuts, take_pressed_shortcuts};
use eframe::egui::{self, Context, Key};

use super::App;

impl App {
    pub(super) fn handle_shortcuts(&mut self, context: &Context) {
        if self.panel_states.canvas.is_interacting() {
            return;
        }
        // The history editor uses the arrow keys, with and without Shift.
        let is_editing_history = self.state.shown_history_editor().is_some();
        let arrows = [Key::ArrowLeft, Key::ArrowRight, Key::ArrowUp, Key::ArrowDown];
        if is_editing_history && context.input(|input| arrows.iter().any(|key| input.key_pressed(*key))) {
            return;
        }
        let letters = self.state.saved.preferences.letter_keys;
        let at_home = self.state.page.is_some();
        // An overlay captures the keys, even a dialog whose field has lost the focus after invalid input.
        let is_covered = context.memory(|memory| memory.top_modal_layer().is_some());
        let is_covered = is_covered || self.panel_states.language_reference_opened_in_run.is_some();
        let is_overlay_open = self.panel_states.command_palette.is_open()
            || self.state.overlay.is_some()
            || at_home
            || is_covered;
        let is_run_hidden = at_home
            || is_editing_history
            || self.state.shown_exercise().is_some()
            || self.state.shown_problem().is_some();
        if !is_overlay_open && !is_run_hidden && self.state.history.is_none() {
            for command in self.take_debugger_shortcuts(context) {
                self.apply_action(Action::Menu(command));
            }
        }
        let pressed = take_pressed_shortcuts(context, letters && !is_overlay_open);
        for command in pressed.commands {
            if let Some(action) = self.state.history_editor_shortcut(command) {
                self.apply_action(action.into());
                continue;
            }
            match command {
                command::MenuCommand::OpenCommandPalette => self.focus_page_search(&pressed.typed),
                command::MenuCommand::CopyLink if drawing::widgets::tree::has_focus(context) => {}
                // Ignore commands that would affect a run that the user cannot see.
                command if is_run_hidden && command.entry().topic != command::CommandCategory::Window => {}
                command => self.apply_action(Action::Menu(command)),
            }
        }
        if is_overlay_open || self.panel_states.command_palette.is_open() || context.text_edit_focused() {
            return;
        }
        if letters && !is_run_hidden {
            for (number, extends_selection) in pressed_node_selection_keys(context) {
                self.state.select_node(number, extends_selection);
            }
        }
        let escaped = context.input(|input| input.key_pressed(Key::Escape));
        let chosen = self.state.selection != Selection::None || self.state.why.is_some();
        if escaped && chosen && !egui::Popup::is_any_open(context) {
            self.apply_action(Action::Select(Selection::None));
        }
    }

    /// It runs before the other shortcuts, which would take Shift+D for D.
    fn take_debugger_shortcuts(&self, context: &Context) -> Vec<command::MenuCommand> {
        let state = &self.state;
        let can_step = state.is_debugging() && state.is_program_editable();
        let is_free = |key: Key| match key {
            Key::F10 => can_step,
            // A focused control keeps the arrow keys.
            Key::ArrowUp | Key::ArrowDown => can_step && context.memory(|memory| memory.focused().is_none()),
            _ => state.saved.preferences.letter_keys && !context.text_edit_focused(),
        };

        let mut pressed = Vec::new();
        for (command, shortcut) in debugger_shortcuts().filter(|(_, shortcut)| is_free(shortcut.logical_key))
        {
            let presses = context
                .input_mut(|input| input.count_and_consume_key(shortcut.modifiers, shortcut.logical_key));
            pressed.extend(std::iter::repeat_n(command, presses));
        }
        pressed
    }

    /// Focuses the search field on the home page, or opens the command palette on any other page. `typed_events` is input that
    /// was typed right after the shortcut, and is passed on.
    pub(super) fn focus_page_search(&mut self, typed_events: &[egui::Event]) {
        if self.state.shown_problem().is_some() && self.state.page.is_none()
            || self.state.shown_page().is_some_and(|page| page != Page::Home)
            || self.state.shown_history_page().is_some()
        {
            // The palette's commands would act on a run that the learner cannot see.
            self.apply_action(Action::Navigate(Page::Home));
        }
        if self.state.page.is_some() && self.state.overlay.is_none() {
            self.panel_states.home_page.focus_search(typed_events);
        } else {
            self.panel_states.command_palette.open(typed_events);
        }
    }
}

/// The digit keys pressed in this frame, each with whether Shift was held to extend the selection.
fn pressed_node_selection_keys(context: &Context) -> Vec<(u16, bool)> {
    const DIGIT_KEYS: [Key; 9] =
        [Key::Num1, Key::Num2, Key::Num3, Key::Num4, Key::Num5, Key::Num6, Key::Num7, Key::Num8, Key::Num9];
    context.input(|input| {
        let pressed = input.events.iter().filter_map(|event| match event {
            egui::Event::Key { key, physical_key, pressed: true, modifiers, .. } if !modifiers.command => {
                let number =
                    DIGIT_KEYS.iter().position(|number| Some(*number) == *physical_key || number == key)?;
                Some((number as u16 + 1, modifiers.shift))
            }
            _ => None,
        });
        pressed.collect()
    })
}
