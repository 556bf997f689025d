//! The "Send a request" panel, where the learner picks a client and an operation and sends a request manually.

use eframe::egui::{Key, Ui};
use sim::kit::capitalized;
use sim::names::NameKind;
use sim::{ActorId, Command};

use crate::action::UiAction;
use crate::state::State;
use crate::theme::{self, spacing};
use crate::widgets::{self, Button};

/// The state of the "Send a request" form, in which the learner makes a simulated client send an operation.
#[derive(Default)]
pub struct ClientRequestForm {
    client_index: usize,
    operation_type_index: usize,
    arguments: String,
    error: Option<String>,
    wants_focus: bool,
}

impl ClientRequestForm {
    /// Moves the keyboard focus to the request's arguments when the panel is next shown.
    pub fn request_focus(&mut self) {
        self.wants_focus = true;
    }

    /// Shows the "Send a request" form, in which the learner picks a client and an operation to send.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) {
        let Self { client_index, operation_type_index, arguments, error, wants_focus } = self;
        ui.label(theme::title_text("Send a request"));
        ui.label(theme::secondary_text(ui, "Act as a client and send a request at the current time."));
        ui.add_space(spacing::STANDARD_GAP);
        let actors = &state.playback.view().actors;
        let clients: Vec<ActorId> = actors.iter().map(|actor| actor.id).filter(|id| id.is_client()).collect();
        let verbs: Vec<_> =
            state.lab().verbs().iter().filter(|operation_type_index| operation_type_index.client).collect();
        if clients.is_empty() || verbs.is_empty() {
            ui.label(theme::muted_text(ui, "This lab has no requests that you can send manually."));
            return;
        }
        let names: Vec<String> = clients.iter().map(|id| state.actor_display_name(*id)).collect();
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        *client_index = (*client_index).min(clients.len() - 1);
        *operation_type_index = (*operation_type_index).min(verbs.len() - 1);
        if let Some(index) = widgets::responsive_option_picker(ui, &names, *client_index) {
            *client_index = index;
        }
        ui.add_space(spacing::TIGHT_GAP);
        let titles: Vec<String> = verbs
            .iter()
            .map(|operation_type_index| {
                capitalized(&state.lab().names().title(NameKind::LabCommand, operation_type_index.name))
            })
            .collect();
        let verb_names: Vec<&str> = titles.iter().map(String::as_str).collect();
        if let Some(index) = widgets::responsive_option_picker(ui, &verb_names, *operation_type_index) {
            (*operation_type_index, *error) = (index, None);
        }
        ui.add_space(spacing::TIGHT_GAP);
        let chosen = verbs[*operation_type_index];
        ui.label(theme::secondary_text(ui, chosen.doc));
        ui.label(theme::mono_text(chosen.usage).color(theme::palette(ui).soft));
        let hint = chosen.usage.split_whitespace().skip(2).collect::<Vec<_>>().join(" ");
        let field = widgets::text_field(ui, arguments, &hint, "Request arguments");
        // On a touch screen, the keyboard would cover the form.
        if std::mem::take(wants_focus) && !theme::is_touch_mode(ui) {
            field.request_focus();
        }
        let entered = field.lost_focus() && ui.input(|input| input.key_pressed(Key::Enter));
        ui.add_space(spacing::TIGHT_GAP);
        // During a lesson, only the lesson's own button is primary.
        let send = if state.lesson.is_some() { Button::secondary("Send") } else { Button::primary("Send") };
        if send.tooltip("Send the request at the current time").full_width().show(ui).clicked() || entered {
            let text = format!("{} {} {}", chosen.name, clients[*client_index], arguments.trim());
            *error = match parse_command(state, text.trim()) {
                Ok(command) => {
                    actions.push(UiAction::Do(command));
                    None
                }
                Err(error) => Some(error),
            };
        }
        if let Some(error) = error {
            ui.label(theme::body_text(error.as_str()));
        }
    }
}

fn parse_command(state: &State, text: &str) -> Result<Command, String> {
    let mut command = sim::command::parse_command(text).map_err(|error| error.to_string())?;
    state.lab().names().resolve_aliases(&mut command);
    state.playback.validate_command(&command).map_err(|error| error.to_string())?;
    Ok(command)
}

crate::deprecated::aliases!(panels::client);
