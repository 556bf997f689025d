//! The list of a run's commands, where each command can be edited, disabled, reordered or deleted.

use actions::icon::Icon;
use actions::{Action, RunEdit};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Key, ScrollArea, Ui};
use run::Playback;
use run::verdict::ineffective_commands::IneffectiveCommand;
use sim::kit::capitalized;
use sim::{RunPosition, TimedCommand};
use state::State;

/// The state of the command list.
#[derive(Default)]
pub struct CommandListPanel {
    /// The row that is being edited, as `(command index, typed text, error message)`. For a new command, the index is the length
    /// of the list.
    line_being_edited: Option<(usize, String, Option<String>)>,
    /// Whether that line's field has been shown, and so has been given the focus.
    is_editor_shown: bool,
}

impl CommandListPanel {
    /// Shows the editable list of the run's timed commands.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        widgets::heading(ui, 2, theme::title_text("Commands"));
        ui.label(theme::secondary_text(ui, "The faults and requests in this run, in chronological order."));
        ui.add_space(spacing::STANDARD_GAP);
        self.is_editor_shown &= self.line_being_edited.is_some();
        let commands = &state.playback.run().commands;
        if commands.is_empty() {
            ui.label(theme::muted_text(
                ui,
                "No commands yet. Whatever you do to the cluster will be listed here.",
            ));
        }
        ScrollArea::vertical().id_salt("commands").auto_shrink([false, true]).show(ui, |ui| {
            for (index, (timed, is_move)) in sim::command::moves::with_mode(commands).enumerate() {
                self.show_command_row(ui, &state.playback, index, (timed, is_move), actions);
            }
            if matches!(&self.line_being_edited, Some((index, ..)) if *index == commands.len()) {
                self.show_command_editor(ui, &state.playback, actions);
            } else if Button::secondary("Add a command").icon(Icon::Plus).show(ui).clicked() {
                let text = format!("{} ", state.playback.shown_moment());
                self.line_being_edited = Some((commands.len(), text, None));
            }
        });
    }

    fn show_command_row(
        &mut self,
        ui: &mut Ui,
        playback: &Playback,
        index: usize,
        (timed, is_move): (&TimedCommand, bool),
        actions: &mut Vec<Action>,
    ) {
        if matches!(&self.line_being_edited, Some((place, ..)) if *place == index) {
            return self.show_command_editor(ui, playback, actions);
        }
        let commands = &playback.run().commands;
        let names = playback.lab().names();
        let text = format_timed_command(timed);
        ui.horizontal(|ui| {
            let mut on = !timed.disabled;
            let name = format!("Enable {text}");
            let check = ui.add(eframe::egui::Checkbox::without_text(&mut on));
            let check = eframe::egui::Response::accessible_name(check, name);
            if check.on_hover_text("Enable or disable this command without deleting it").changed() {
                actions.push(Action::Edit(RunEdit::Commands(sorted_commands_after_edit(commands, |list| {
                    list[index].disabled = !on
                }))));
            }
            let words = theme::mono_text(text.clone());
            let words =
                if timed.disabled { words.color(theme::palette(ui).faint).strikethrough() } else { words };
            let label = ui.add(eframe::egui::Button::new(words).frame(false).truncate());
            if label.on_hover_text(format!("Edit “{text}”")).clicked() {
                (self.line_being_edited, self.is_editor_shown) = (Some((index, text.clone(), None)), false);
            }
        });
        widgets::indented_label(
            ui,
            spacing::SECTION_GAP,
            theme::secondary_text(
                ui,
                capitalized(&run::moves::describe_command(names, &timed.command, is_move)),
            ),
        );
        let (when, command) = (RunPosition::at(timed.at.at).to_string(), timed.command.to_string());
        let is_this = |idle: &&IneffectiveCommand| idle.command == command && idle.at == when;
        let idle = playback
            .ineffective_commands()
            .iter()
            .find(is_this)
            .map(|idle| format!("This command had no effect: {}", idle.why))
            .or_else(|| {
                let incomplete =
                    playback.incomplete_commands().into_iter().find(|it| is_this(&&it.issued))?;
                Some(format!("This command {}", incomplete.describe()))
            });
        // Before the command has run, its kind of message may not have been sent yet.
        let trace = (playback.shown_moment() > timed.at).then(|| playback.trace());
        let note =
            idle.or_else(|| run::verdict::warnings::command_warning(playback.run(), &timed.command, trace));
        if let Some(note) = note.filter(|_| !timed.disabled) {
            widgets::indented_label(ui, spacing::SECTION_GAP, theme::secondary_text(ui, note));
        }
        ui.horizontal(|ui| {
            ui.add_space(spacing::SECTION_GAP);
            if index > 0
                && widgets::icon_button(ui, Icon::ArrowUp, &format!("Move earlier: {text}"), "").clicked()
            {
                actions.push(Action::Edit(RunEdit::Commands(with_commands_swapped(
                    commands,
                    index - 1,
                    index,
                ))));
            }
            if index + 1 < commands.len()
                && widgets::icon_button(ui, Icon::ArrowDown, &format!("Move later: {text}"), "").clicked()
            {
                actions.push(Action::Edit(RunEdit::Commands(with_commands_swapped(
                    commands,
                    index,
                    index + 1,
                ))));
            }
            if widgets::icon_button(ui, Icon::Flag, &format!("Go to {text}"), "").clicked() {
                actions.push(Action::Seek(timed.at));
            }
            if widgets::icon_button(ui, Icon::Close, &format!("Delete {text}"), "").clicked() {
                actions.push(Action::Edit(RunEdit::Commands(sorted_commands_after_edit(commands, |list| {
                    drop(list.remove(index))
                }))));
            }
        });
    }

    fn show_command_editor(&mut self, ui: &mut Ui, playback: &Playback, actions: &mut Vec<Action>) {
        let Some((index, mut text, mut parse_error)) = self.line_being_edited.take() else {
            return;
        };
        let field = widgets::text_field(ui, &mut text, "1.5s partition n1 | n2 n3", "Command");
        if !std::mem::replace(&mut self.is_editor_shown, true) {
            // Without its old cursor, the field puts a new one at the end of the text.
            eframe::egui::TextEdit::store_state(ui.ctx(), field.id, Default::default());
            field.request_focus();
            field.scroll_to_me(Some(eframe::egui::Align::Center));
        }
        let entered = field.lost_focus() && ui.input(|input| input.key_pressed(Key::Enter));
        let mut keep = !(field.lost_focus() && ui.input(|input| input.key_pressed(Key::Escape)));
        if let Some(parse_error) = &parse_error {
            ui.label(theme::body_text(parse_error.as_str()));
        }
        ui.horizontal(|ui| {
            if Button::primary("Apply").show(ui).clicked() || entered {
                match parse_and_validate_command(playback, &text) {
                    Ok(timed) => {
                        let commands = &playback.run().commands;
                        let edited = sorted_commands_after_edit(commands, |list| match list.get_mut(index) {
                            Some(old) => *old = TimedCommand { disabled: old.disabled, ..timed },
                            None => list.push(timed),
                        });
                        actions.push(Action::Edit(RunEdit::Commands(edited)));
                        keep = false;
                    }
                    Err(error) => parse_error = Some(error),
                }
            }
            if Button::secondary("Cancel").show(ui).clicked() {
                keep = false;
            }
        });
        if keep {
            self.line_being_edited = Some((index, text, parse_error));
        }
    }
}

/// Formats a timed command as the command list shows it, using user-facing names: `1.5s partition n1 | n2 n3`.
fn format_timed_command(timed: &TimedCommand) -> String {
    format!("{} {}", timed.at, timed.command)
}

/// Parses a timed command, such as `1.5s partition n1 | n2 n3`, and checks that it is valid for the open run.
fn parse_and_validate_command(playback: &Playback, text: &str) -> Result<TimedCommand, String> {
    let mut timed =
        run::format::text_format::parse_timed_command(text.trim()).map_err(|error| error.to_string())?;
    playback.lab().names().update_names(&mut timed.command);
    playback.validate_command(&timed.command).map_err(|error| error.to_string())?;
    Ok(timed)
}

fn sorted_commands_after_edit(
    commands: &[TimedCommand],
    change: impl FnOnce(&mut Vec<TimedCommand>),
) -> Vec<TimedCommand> {
    let mut list = commands.to_vec();
    change(&mut list);
    TimedCommand::sort(&mut list);
    list
}

/// Returns a copy of `commands` in which the neighbours at indices `first` and `second` have swapped positions and scheduled
/// times.
fn with_commands_swapped(commands: &[TimedCommand], first: usize, second: usize) -> Vec<TimedCommand> {
    let mut list = commands.to_vec();
    let (early, late) = (list[first].at, list[second].at);
    list.swap(first, second);
    list[first].at = early;
    list[second].at = late;
    list
}
