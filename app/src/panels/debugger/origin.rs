//! The trail that leads to where a value came from.

use std::sync::Arc;

use eframe::egui::{Label, ProgressBar, ScrollArea, Ui};
use run::debug::{Hop, Input, Key, Position, Source, SourceLine, Subject, Tree};
use sim::OperationId;

use super::wording::{describe_event, source_text};
use crate::action::{CodeAction, DebugAction, UiAction};
use crate::state::State;
use crate::state::debugger::questions::trail::Stop;
use crate::theme::{self, spacing};
use crate::widgets::{self, tree};

/// The number of a failure's responses, counting from the latest, from which a trail is offered.
const MAX_TRAIL_STARTS: usize = 3;
const MAX_PREVIEW_CHARS: usize = 60;

#[derive(Default)]
pub(crate) struct OriginPane {
    /// The value that the pane showed last. Another one is shown from the top.
    subject: Option<Subject>,
}

impl OriginPane {
    pub fn show(&mut self, ui: &mut Ui, state: &State, _actions: &mut Vec<UiAction>) {
        let trail = &state.debugger.questions.trail;
        let Some((stop, earlier)) = trail.stops().split_last() else {
            ui.label(theme::muted_text(ui, "Click a local variable to see where its value came from."));
            return;
        };
        let mut area = ScrollArea::vertical().id_salt("origin").auto_shrink(false).min_scrolled_height(0.0);
        if self.subject.as_ref() != Some(&stop.subject) {
            self.subject = Some(stop.subject.clone());
            area = area.vertical_scroll_offset(0.0);
        }
        area.show(ui, |ui| {
            ui.spacing_mut().item_spacing.y = 0.0;
            if let Some(share) = trail.progress() {
                ui.label(theme::body_text(format!("Finding where {} came from …", stop.name)));
                ui.add_space(spacing::TIGHT_GAP);
                ui.add(ProgressBar::new(share).desired_height(spacing::TIGHT_GAP));
            } else {
                // Rows that were expanded at one stop stay collapsed at the others.
                show_stop(ui, state, stop, &format!("origin {} {}", earlier.len(), stop.name));
            }
            show_earlier_stops(ui, state, earlier);
        });
    }
}

/// Offers a trail from each of the latest responses among `operations`, which prove a failure.
pub(in crate::panels) fn show_trail_starts(ui: &mut Ui, state: &State, operations: &[OperationId]) {
    if !state.can_trace_lines() {
        return;
    }
    let trace = state.playback.trace();
    let operations = operations.iter().rev().filter_map(|id| run::history::find_operation(trace, *id));
    let mut answered = operations.filter(|it| it.answered_by.is_some()).take(MAX_TRAIL_STARTS).peekable();
    if answered.peek().is_some() {
        ui.label(theme::secondary_text(ui, "Where did this response come from?"));
    }
    for operation in answered {
        let place = format!("Trace the response to {}", operation.client);
        if widgets::code_row(ui, &place, &operation.result_label(), false).clicked() {
            state.queued_actions.push(CodeAction::AskResponseOrigin(operation.id));
        }
    }
}

/// The expression for a part of the value called `name`.
pub(super) fn name_of_part(name: &str, path: &[Key]) -> String {
    path.iter().fold(name.to_owned(), |name, key| format!("{name}{key}"))
}

fn show_stop(ui: &mut Ui, state: &State, stop: &Stop, id: &str) {
    let origin = stop.origin.as_ref();
    match origin.and_then(|it| it.value.as_ref()) {
        Some(value) => {
            let clicked = tree::value_tree(ui, id, &[(stop.name.as_str().into(), value.clone())]);
            if let Some((_, path)) = clicked.filter(|(_, path)| !path.is_empty()) {
                follow(state, &stop.name, &stop.subject, &path);
            }
        }
        None => drop(ui.label(theme::mono_text(&stop.name))),
    }
    origin.into_iter().flat_map(|it| &it.hops).for_each(|hop| show_hop(ui, state, hop));
    match origin.map_or(&Source::Unknown, |it| &it.source) {
        Source::Line { node, at, position, line, inputs, conditions } => {
            show_caption(ui, "It comes from");
            show_line(ui, state, &format!("Line {}, on {node} at {at}", line.line), *line, *position);
            show_inputs(ui, state, &format!("{id} inputs"), inputs);
            if !conditions.is_empty() {
                show_caption(ui, "That line ran because");
            }
            for (index, (test, inputs)) in conditions.iter().enumerate() {
                let place = format!("Line {} was {}", test.at.line, test.outcome);
                show_line(ui, state, &place, test.at, Position { step: Some(test.step), ..*position });
                show_inputs(ui, state, &format!("{id} condition {index}"), inputs);
            }
        }
        Source::Outside { sender, at, .. } => {
            show_caption(ui, &format!("It comes from outside the program: {sender} sent it at {at}."));
        }
        Source::TopLevel(line) => {
            show_caption(ui, "The top level of the file set it, before any event.");
            if let Some(line) = line {
                ui.label(theme::mono_text(format!("{}  {}", line.line, source_text(state, *line))));
            }
        }
        Source::Unknown => show_caption(ui, "No line that set this value was found. Try one of its parts."),
    }
    if !stop.siblings.is_empty() {
        show_caption(ui, "The rest of the response");
        show_inputs(ui, state, &format!("{id} siblings"), &stop.siblings);
    }
}

fn show_caption(ui: &mut Ui, text: &str) {
    ui.add_space(spacing::STANDARD_GAP);
    ui.label(theme::secondary_text(ui, text));
}

fn show_hop(ui: &mut Ui, state: &State, hop: &Hop) {
    let (text, event) = match *hop {
        Hop::Message { id, from, to } => {
            let timeline = state.playback.timeline();
            let Some(arrow) = timeline.arrow(id) else { return };
            let kind = timeline.kinds.get(usize::from(arrow.kind)).unwrap_or(&"a message");
            (format!("Sent from {from} to {to} in {kind}, at {}", arrow.sent), arrow.sent_by)
        }
        Hop::Restart { event, .. } => {
            (format!("Read from disk at the restart of {}", describe_event(state, event)), event)
        }
    };
    if widgets::code_row(ui, &text, "", false).clicked() {
        state.queued_actions.push(DebugAction::GoTo(Position { event, step: None }));
    }
}

/// Shows a row that goes to `position`, above the text of its line.
fn show_line(ui: &mut Ui, state: &State, place: &str, line: SourceLine, position: Position) {
    if widgets::code_row(ui, place, "", state.debug_position() == Some(position)).clicked() {
        state.queued_actions.push(DebugAction::GoTo(position));
    }
    ui.horizontal_top(|ui| {
        ui.add_space(spacing::TIGHT_GAP);
        let code = widgets::highlight(source_text(state, line), state.program_language(), theme::palette(ui));
        ui.add(Label::new(code).wrap());
    });
}

fn show_inputs(ui: &mut Ui, state: &State, id: &str, inputs: &[Input]) {
    let roots: Vec<(Arc<str>, Tree)> =
        inputs.iter().map(|it| (it.expression.clone(), it.value.clone())).collect();
    if let Some((index, path)) = tree::value_tree(ui, id, &roots) {
        follow(state, &inputs[index].expression, &inputs[index].subject, &path);
    }
}

fn follow(state: &State, name: &str, subject: &Subject, path: &[Key]) {
    state
        .queued_actions
        .push(CodeAction::Follow { name: name_of_part(name, path), subject: subject.part(path) });
}

fn show_earlier_stops(ui: &mut Ui, state: &State, stops: &[Stop]) {
    if !stops.is_empty() {
        show_caption(ui, "The trail so far, latest first");
    }
    for (index, stop) in stops.iter().enumerate().rev() {
        let origin = stop.origin.as_ref();
        let place = match origin.map(|it| &it.source) {
            Some(Source::Line { node, line, .. }) => format!("Back to line {} on {node}", line.line),
            _ => "Back".to_owned(),
        };
        let value = match origin.and_then(|it| it.value.as_ref()) {
            Some(value) => format!("{} = {}", stop.name, tree::preview(value, MAX_PREVIEW_CHARS)),
            None => stop.name.clone(),
        };
        if widgets::code_row(ui, &place, &value, false).clicked() {
            state.queued_actions.push(CodeAction::ReturnTo(index));
        }
    }
}
