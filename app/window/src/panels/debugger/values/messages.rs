//! Messages with all their fields.

use std::sync::Arc;

use actions::Action;
use actions::ValuesAction;
use drawing::theme::{self, spacing};
use drawing::widgets::tree;
use eframe::egui::{ScrollArea, Ui};
use run::debug::{self, Location, MessageValue, Root, Tree};
use sim::MessageId;
use state::State;
use state::debugger::values::history::Topic;

/// Shows the selected message, and those that the current event received and sent.
pub(super) fn show(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let Some(messages) = &state.debugger.values.messages else { return };
    theme::keep_scroll_bars_visible(ui);
    ScrollArea::vertical().auto_shrink(false).animated(false).min_scrolled_height(0.0).show(ui, |ui| {
        if let Some(message) = &messages.selected {
            ui.label(theme::heading_text("Selected message"));
            show_list(
                ui,
                state,
                "selected",
                &[(format!("{} to {}", message.from, message.to), message)],
                actions,
            );
            ui.add_space(spacing::STANDARD_GAP);
        }
        if let Some(event) = messages.event.map(|event| debug::describe_event(&state.playback, event)) {
            ui.label(theme::heading_text(format!("When {event}")));
        }
        let mut list = Vec::from_iter(messages.received.iter().map(|it| (format!("from {}", it.from), it)));
        let mut counts = std::collections::BTreeMap::new();
        for message in &messages.sent {
            let count = counts.entry(message.to).and_modify(|count| *count += 1).or_insert(1_usize);
            let ordinal = if *count > 1 { format!(" ({count})") } else { String::new() };
            list.push((format!("sent to {}{ordinal}", message.to), message));
        }
        if list.is_empty() {
            return super::show_notice(ui, "This event neither receives nor sends a message.");
        }
        show_list(ui, state, "event", &list, actions);
        if state.can_trace_lines() {
            super::show_notice(ui, "To trace a field to its line, click it and ask where it came from.");
        }
    });
}

fn show_list(
    ui: &mut Ui,
    state: &State,
    id_salt: &str,
    list: &[(String, &MessageValue)],
    actions: &mut Vec<Action>,
) {
    let roots: Vec<_> =
        list.iter().map(|(name, message)| (name.as_str().into(), message.body.clone())).collect();
    let selected = state.debugger.values.history.as_ref().and_then(|history| {
        let Topic::Value(Location { root, path }) = &history.topic else { return None };
        Some((list.iter().position(|(_, message)| Root::Message(message.id) == *root)?, path.as_slice()))
    });
    if let Some((index, path)) = tree::named_values(ui, id_salt, &roots, 1, selected) {
        let root = Root::Message(list[index].1.id);
        actions.push(ValuesAction::AskHistory(Location { root, path }).into());
    }
}

/// The fields of the message in the inspector. Reading them replays a part of the run, so they are cached.
#[derive(Default)]
pub(crate) struct MessageFields {
    /// The trace's version and the message.
    source: Option<(u64, MessageId)>,
    body: Option<Tree>,
}

impl MessageFields {
    pub fn show(&mut self, ui: &mut Ui, state: &State, id: MessageId, actions: &mut Vec<Action>) {
        let source = (state.playback.trace_version(), id);
        if self.source.replace(source) != Some(source) {
            self.body = debug::message(&state.playback, id).map(|message| message.body);
        }
        let Some(body) = &self.body else { return };
        ui.add_space(spacing::STANDARD_GAP);
        let roots = [(Arc::from("fields"), body.clone())];
        if let Some((_, path)) = tree::named_values(ui, "message", &roots, 1, None) {
            actions.push(ValuesAction::AskHistory(Location { root: Root::Message(id), path }).into());
        }
    }
}
