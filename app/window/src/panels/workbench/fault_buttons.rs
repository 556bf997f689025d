//! The buttons and menus that inject a fault into a node or a client, or fire its timer.

use actions::Action;
use actions::command::MenuCommand;
use drawing::shortcuts::shortcut_label;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Id, Layout, Popup, Response, Ui, vec2};
use run::Playback;
use sim::names::NameKind;
use sim::view::{ActorStatus, ActorView};
use sim::{ActorId, Command, Time};
use state::State;
use state::workbench::faults::toggle_fault_command;
use state::workbench::faults::{self, FaultMenuItem};

const FAULT_BUTTON_COMMANDS: &[MenuCommand] = &[
    MenuCommand::CrashNode,
    MenuCommand::PauseNode,
    MenuCommand::PartitionNodes,
    MenuCommand::SlowDownNode,
    MenuCommand::InjectClockFault,
    MenuCommand::InjectDiskFault,
];

/// The labs' commands that start a spare node and make it a member of the cluster.
const JOIN_COMMANDS: &[&str] = &["add", "join"];

/// The minimum panel width, in points, at which three fault buttons fit in a row without truncating a label such as "Reconnect".
const MIN_WIDTH_FOR_THREE_COLUMNS: f32 = 380.0;

/// Shows the fault buttons, two or three per row. If `is_compact` is set, there are three, and no shortcuts.
pub(super) fn show_fault_buttons(
    ui: &mut Ui,
    state: &State,
    actor: &ActorView,
    is_compact: bool,
    actions: &mut Vec<Action>,
) {
    // Starting a spare node would not make it a member, and most faults need a running node.
    if let Some(FaultMenuItem { label, command }) = join_item(state, actor) {
        if Button::secondary(&label).full_width().show(ui).clicked() {
            actions.push(Action::Do(command));
        }
        let start = Command::Restart(faults::actor_selector(actor.id));
        let mut others = vec![FaultMenuItem { label: "Start without joining".to_owned(), command: start }];
        let cut = faults::toggle_partition_command(&[actor.id], state.playback.view());
        let label = if matches!(cut, Command::Reconnect(_)) { "Reconnect" } else { "Partition" };
        others.push(FaultMenuItem { label: label.to_owned(), command: cut });
        return show_more_button(ui, state, others, actions);
    }

    let gap = spacing::STANDARD_GAP;
    let keys: Vec<MenuCommand> = FAULT_BUTTON_COMMANDS
        .iter()
        .copied()
        .filter(|key| {
            fault_command_for_shortcut(*key, &state.playback, actor)
                .is_some_and(|command| !state.is_forbidden_by_puzzle(&command))
        })
        .collect();
    let columns = if ui.available_width() < MIN_WIDTH_FOR_THREE_COLUMNS && !is_compact { 2 } else { 3 };
    let width = ((ui.available_width() - gap * (columns - 1) as f32) / columns as f32).floor();
    for row in keys.chunks(columns) {
        ui.horizontal(|ui| {
            ui.spacing_mut().item_spacing.x = gap;
            for key in row {
                let size = vec2(width, theme::control_height(ui));
                let inner = ui.allocate_ui_with_layout(size, Layout::top_down(Align::Min), |ui| {
                    ui.set_width(width);
                    show_fault_button(ui, state, actor, (*key, is_compact), actions)
                });
                match key {
                    MenuCommand::InjectClockFault => {
                        attach_fault_menu(&inner.inner, faults::clock_fault_menu(actor.id), state, actions)
                    }
                    MenuCommand::InjectDiskFault => {
                        attach_fault_menu(&inner.inner, faults::disk_fault_menu(actor.id), state, actions)
                    }
                    _ => {}
                }
            }
            if row.len() < columns {
                show_more_faults_button(ui, state, actor.id, actions);
            }
        });
        ui.add_space(gap - ui.spacing().item_spacing.y);
    }
    if actor.id.is_client() {
        show_client_fault_buttons(ui, &state.playback, actor.id, actions);
    }

    let mut is_more_shown = !keys.len().is_multiple_of(columns);
    if let Some(FaultMenuItem { label, command }) = main_timer(ui, state, actor.id) {
        let shares_row = !is_more_shown && columns == 3;
        let timer_width = if shares_row { 2.0 * width + gap } else { ui.available_width() };
        ui.horizontal(|ui| {
            ui.spacing_mut().item_spacing.x = gap;
            let button = Button::secondary(&label).tooltip("Do not wait for the timeout").full_width();
            if ui
                .allocate_ui(vec2(timer_width, theme::control_height(ui)), |ui| button.show(ui))
                .inner
                .clicked()
            {
                actions.push(Action::Do(command));
            }
            if shares_row {
                show_more_faults_button(ui, state, actor.id, actions);
            }
        });
        is_more_shown |= shares_row;
    }
    if !is_more_shown {
        show_more_faults_button(ui, state, actor.id, actions);
    }
}

/// The entry that adds `actor` to the cluster, if it is a spare node that has not been started.
fn join_item(state: &State, actor: &ActorView) -> Option<FaultMenuItem> {
    // At time zero, the other nodes may not have started either.
    if actor.status != ActorStatus::NotStarted || state.playback.shown_moment().at == Time::ZERO {
        return None;
    }
    faults::advanced_actor_fault_menu(actor.id, state.lab()).into_iter().find(|item| {
        matches!(&item.command, Command::LabCommand { verb, .. } if JOIN_COMMANDS.contains(&&**verb))
            && state.offers_command(&item.command)
    })
}

/// The entry that fires the first of the lab's timers, such as Raft's election timer, if that timer is running on `actor`.
fn main_timer(ui: &Ui, state: &State, actor: ActorId) -> Option<FaultMenuItem> {
    let view = state.playback.view().actor(actor)?;
    let command = toggle_fault_command(MenuCommand::FireTimer, view, state.lab())?;
    let timer = *state.lab().timers().first()?;
    let title = state.lab().names().title(NameKind::Timer, timer);
    (state.offers_command(&command) && is_timer_running(ui, state, view, timer))
        .then(|| FaultMenuItem { label: format!("Fire the {title} timer"), command })
}

/// While the run plays, the answer is renewed only when the actor's role changes, so that the buttons stay in place.
fn is_timer_running(ui: &Ui, state: &State, actor: &ActorView, timer: &str) -> bool {
    // A copy of an external program would have to replay its whole life.
    if state.playback.run().has_external_program() {
        return true;
    }

    let paused_at = (!state.pace.is_playing()).then(|| state.playback.view().events);
    let run = (state.run_navigation_index(), state.playback.run().commands.len());
    let key = Id::unique((run, actor.id, actor.status, actor.role, paused_at));
    let cache = Id::unique("running timer");
    if let Some((known, is_running)) = ui.data(|data| data.get_temp::<(Id, bool)>(cache))
        && known == key
    {
        return is_running;
    }

    // A program names its own timers, and the lab's one kind of timer stands for all of them.
    let is_program = state.program_text().is_some();
    let timers = state.playback.running_timers();
    let is_running =
        timers.iter().any(|running| running.actor == actor.id && (is_program || *running.kind == *timer));
    ui.data_mut(|data| data.insert_temp(cache, (key, is_running)));
    is_running
}

fn show_more_faults_button(ui: &mut Ui, state: &State, actor: ActorId, actions: &mut Vec<Action>) {
    let mut others = faults::advanced_actor_fault_menu(actor, state.lab());
    if let Some(timer) = main_timer(ui, state, actor) {
        others.retain(|item| item.command != timer.command);
    }
    show_more_button(ui, state, others, actions);
}

fn show_more_button(ui: &mut Ui, state: &State, others: Vec<FaultMenuItem>, actions: &mut Vec<Action>) {
    if others.iter().any(|item| state.offers_command(&item.command)) {
        let more = Button::secondary("More …").tooltip("More faults and actions").full_width().show(ui);
        attach_fault_menu(&more, others, state, actions);
    }
}

/// Shows a button for each of the lab's own faults that acts on a client, such as a surge of requests.
fn show_client_fault_buttons(ui: &mut Ui, playback: &Playback, client: ActorId, actions: &mut Vec<Action>) {
    for class in playback.lab().faults(playback.parameters()) {
        if let sim::lab::FaultClass::Verb { text: example, .. } = class
            && let Ok(Command::LabCommand { verb, who: sim::command::ActorSelector::Actor(target), words }) =
                sim::command::parse_command(example)
            && target.is_client()
        {
            let names = playback.lab().names();
            let title = sim::kit::capitalized(&names.title(sim::names::NameKind::LabCommand, &verb));
            let command =
                Command::LabCommand { verb, who: sim::command::ActorSelector::Actor(client), words };
            if Button::secondary(&title).tooltip(&command.to_string()).full_width().show(ui).clicked() {
                actions.push(Action::Do(command));
            }
        }
    }
}

fn fault_command_for_shortcut(key: MenuCommand, playback: &Playback, actor: &ActorView) -> Option<Command> {
    match key {
        MenuCommand::PartitionNodes => Some(faults::toggle_partition_command(&[actor.id], playback.view())),
        _ => toggle_fault_command(key, actor, playback.lab()),
    }
}

fn show_fault_button(
    ui: &mut Ui,
    state: &State,
    actor: &ActorView,
    (key, is_compact): (MenuCommand, bool),
    actions: &mut Vec<Action>,
) -> Response {
    let command = fault_command_for_shortcut(key, &state.playback, actor);
    let mends = matches!(&command, Some(Command::Reconnect(_)));
    let label = if mends { "Reconnect" } else { faults::fault_button_label(key, actor) };
    let shown_key =
        if state.saved.preferences.letter_keys { shortcut_label(ui.ctx(), key) } else { String::new() };
    let opens_menu = matches!(key, MenuCommand::InjectClockFault | MenuCommand::InjectDiskFault);
    let response = match is_compact {
        true => Button::secondary(label).tooltip(key.entry().tooltip).full_width().show(ui),
        false => widgets::shortcut_button(ui, label, &shown_key, key.entry().tooltip),
    };
    if let (Some(command), false) = (command, opens_menu) {
        // A click turns the button into its opposite, whose preview would seem to describe what has just happened.
        let has_moved = ui
            .input(|input| input.pointer.time_since_last_movement() < input.pointer.time_since_last_click());
        if response.clicked() {
            actions.push(Action::Do(command));
        } else if response.hovered() && has_moved || response.has_focus() {
            actions.push(Action::Preview(Some(command)));
        }
    }
    response
}

/// Attaches a menu of commands to `button`. Hovering over an entry previews its effect.
fn attach_fault_menu(
    button: &Response,
    choices: Vec<FaultMenuItem>,
    state: &State,
    actions: &mut Vec<Action>,
) {
    let entries = |ui: &mut Ui| {
        for FaultMenuItem { label, command } in
            choices.into_iter().filter(|item| state.offers_command(&item.command))
        {
            let allowed = state.playback.validate_command(&command).is_ok();
            let entry = ui.add_enabled(allowed, eframe::egui::Button::new(label));
            if entry.clicked() {
                actions.push(Action::Do(command));
                ui.close();
            } else if entry.hovered() {
                actions.push(Action::Preview(Some(command)));
            }
        }
    };
    Popup::menu(button).show(|ui| widgets::show_scrollable_menu(ui, button, entries));
}

/// Shows a line of text that says what the fault button under the pointer would do. The line is blank but still present when no
/// button is hovered, so that the layout does not jump.
pub(super) fn show_fault_preview(ui: &mut Ui, state: &State) {
    let told = state.preview.as_ref().map_or("", |(_, told)| told.as_str());
    ui.label(theme::secondary_text(ui, if told.is_empty() { " " } else { told }));
}
