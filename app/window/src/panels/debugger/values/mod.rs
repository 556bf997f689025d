//! The nodes' values side by side, and the history of one value.

mod actors;
mod history;
pub(crate) mod messages;
mod output;

use actions::icon::Icon;
use actions::{Action, ValuesAction, ValuesTab};
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::{Align, Key, Label, Layout, ScrollArea, Ui};
use run::debug::WatchError;
use state::State;

const TABS: [(ValuesTab, &str); 5] = [
    (ValuesTab::State, "State"),
    (ValuesTab::Disk, "Disk"),
    (ValuesTab::Clients, "Clients"),
    (ValuesTab::Messages, "Messages"),
    (ValuesTab::Output, "Output"),
];
/// The width from which the field for watches is always shown, beside the tabs, in points.
const MIN_WIDTH_FOR_ONE_ROW: f32 = 540.0;
const MAX_WATCH_FIELD_WIDTH: f32 = 360.0;
/// The share of the table's height that the errors of watches may take. Any more of them scroll.
const MAX_WATCH_ERROR_SHARE: f32 = 0.3;

#[derive(Default)]
pub(crate) struct ValuesPane {
    /// The expression that the user is typing.
    watch_draft: String,
    /// Whether the field for a watch is in use. A narrow pane has no space for it otherwise.
    is_typing: bool,
    output: output::OutputList,
    history: history::HistoryList,
}

impl ValuesPane {
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        let tab = state.debugger.values.tab;
        let is_wide = ui.available_width() >= MIN_WIDTH_FOR_ONE_ROW;
        ui.spacing_mut().item_spacing.y = spacing::TIGHT_GAP;
        ui.horizontal(|ui| {
            if is_wide {
                show_tabs(ui, state, actions);
                ui.add_space(spacing::WIDE_GAP.max(ui.available_width() - MAX_WATCH_FIELD_WIDTH));
                return self.show_watch_field(ui, state, actions);
            }
            ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
                if widgets::icon_button(ui, Icon::Plus, "Add a watch", "").clicked() {
                    actions.push(ValuesAction::NewWatch.into());
                }
                ui.with_layout(Layout::left_to_right(Align::Center), |ui| show_tabs(ui, state, actions));
            });
        });
        if tab == ValuesTab::State {
            if !is_wide && (self.is_typing || state.debugger.values.is_watch_field_wanted.get()) {
                self.show_watch_field(ui, state, actions);
            }
            if state.debugger.values.watches.iter().any(|watch| watch.now.is_err()) {
                let height = MAX_WATCH_ERROR_SHARE * ui.available_height();
                let area = ScrollArea::vertical()
                    .id_salt("watch errors")
                    .max_height(height)
                    .min_scrolled_height(0.0);
                widgets::scroll_with_bar_in_margin(ui, area, |ui| self.show_watch_errors(ui, state, actions));
            }
        }
        ui.push_id(tab as u8, |ui| match tab {
            ValuesTab::State | ValuesTab::Disk | ValuesTab::Clients => actors::show(ui, state, actions),
            ValuesTab::Messages => messages::show(ui, state, actions),
            ValuesTab::Output => self.output.show(ui, state, actions),
        });
    }

    pub fn show_history(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        match &state.debugger.values.history {
            Some(history) => self.history.show(ui, state, history, actions),
            None => show_notice(ui, "Click a value to list its changes."),
        }
    }

    fn show_watch_field(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        let field =
            widgets::text_field(ui, &mut self.watch_draft, "Watch an expression", "Watch an expression");
        if field.lost_focus() && ui.input(|input| input.key_pressed(Key::Enter)) {
            actions.push(ValuesAction::AddWatch(std::mem::take(&mut self.watch_draft)).into());
        } else if state.debugger.values.is_watch_field_wanted.take() {
            field.request_focus();
        }
        self.is_typing = field.has_focus() || !self.watch_draft.is_empty();
    }

    fn show_watch_errors(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        // The newest comes first, so that the error of what was just typed is in view.
        for watch in state.debugger.values.watches.iter().rev() {
            let Err(error) = &watch.now else { continue };
            ui.horizontal(|ui| {
                ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
                    let name = format!("Remove {}", watch.expression);
                    let is_removed = widgets::icon_button(ui, Icon::Close, &name, "").clicked();
                    let is_edited = widgets::text_link(ui, "Edit").clicked();
                    if is_edited {
                        self.watch_draft = watch.expression.to_string();
                        actions.push(ValuesAction::NewWatch.into());
                    }
                    if is_removed || is_edited {
                        actions.push(ValuesAction::RemoveWatch(watch.expression.clone()).into());
                    }
                    ui.with_layout(Layout::top_down(Align::Min), |ui| {
                        ui.spacing_mut().item_spacing.y = 0.0;
                        // It may have a value at other moments.
                        if let WatchError::AlwaysFails(exception) = error {
                            if widgets::text_link(ui, &watch.expression).clicked() {
                                let action = ValuesAction::AskWatchHistory(watch.expression.clone(), None);
                                actions.push(action.into());
                            }
                            show_notice(ui, exception);
                        } else {
                            ui.add(Label::new(theme::mono_text(&*watch.expression)).truncate());
                            show_notice(ui, &error.to_string());
                        }
                    });
                });
            });
        }
    }
}

fn show_tabs(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let has_clients = state.playback.view().actors.iter().any(|actor| actor.id.is_client());
    let has_program = state.program_text().is_some() || state.playback.run().has_external_program();
    let is_offered = |(tab, _): &(ValuesTab, &str)| match tab {
        ValuesTab::Clients => has_clients,
        ValuesTab::Output => has_program,
        _ => true,
    };
    let (tabs, labels): (Vec<_>, Vec<_>) = TABS.into_iter().filter(is_offered).unzip();
    let active = tabs.iter().position(|tab| *tab == state.debugger.values.tab).unwrap_or(0);
    if let Some(index) = widgets::tab_bar(ui, &labels, active) {
        actions.push(ValuesAction::Show(tabs[index]).into());
    }
}

fn show_notice(ui: &mut Ui, text: &str) {
    ui.add(Label::new(theme::secondary_text(ui, text)).wrap());
}
