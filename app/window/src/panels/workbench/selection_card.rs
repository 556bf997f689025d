//! The card beside the selected actor, link or message: its state, the faults that apply to it, and a request to send.

use actions::icon::Icon;
use actions::{Action, Answer, DebugAction, Selection, SidePanelTab};
use drawing::theme;
use drawing::widgets;
use eframe::egui::{Align, Label, Layout, Ui};
use sim::kit::capitalized;
use state::State;

use super::client::ClientRequestForm;
use super::{fault_buttons, inspector};

pub(crate) fn show(ui: &mut Ui, state: &State, form: &mut ClientRequestForm, actions: &mut Vec<Action>) {
    let actor = match state.selection {
        Selection::Actor(id) => state.displayed_view().actor(id),
        _ => None,
    };
    ui.horizontal(|ui| {
        if let Some(actor) = actor {
            let kind = capitalized(state.playback.actor_roles().kind_of(actor.id).name);
            ui.label(theme::subtitle_text(format!("{kind} {}", actor.id)));
        }
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            if widgets::icon_button(ui, Icon::Close, "Close the card", "").clicked() {
                actions.push(Action::Select(Selection::None));
            }
            if widgets::text_link(ui, "Details").clicked() {
                match actor.is_some_and(|it| inspector::has_values_in_debugger(state, it.id)) {
                    true => actions.push(DebugAction::Show(Answer::Panel(SidePanelTab::Inspector)).into()),
                    false => actions.push(Action::ShowTab(SidePanelTab::Inspector)),
                }
            }
        });
    });
    match (&state.selection, actor) {
        (_, Some(actor)) => {
            let status = || capitalized(actor.status.id());
            // One line, so that the buttons stay in place while the run plays.
            let summary = super::client::visible_last_result(state, actor)
                .or_else(|| inspector::actor_state_summary(&state.playback, actor))
                .unwrap_or_else(status);
            ui.add(Label::new(theme::secondary_text(ui, summary)).truncate());
            // The available faults depend on the actor's true state, even when viewing from another node's point of view.
            fault_buttons::show_fault_buttons(
                ui,
                state,
                state.playback.view().actor(actor.id).unwrap_or(actor),
                true,
                actions,
            );
            form.show_for_actor(ui, state, actor.id, actions);
            if let Some(hint) = state.isolated_leader_hint() {
                ui.label(theme::body_text(hint));
            }
        }
        (Selection::Actors(actors), _) => inspector::show_multi_selection(ui, state, actors, actions),
        (Selection::Link(from, to), _) => inspector::show_link_details(ui, state, *from, *to, actions),
        (Selection::Message(id), _) => inspector::show_message_details(ui, state, *id, actions),
        _ => {}
    }
}
