//! The trail that leads to where a value came from.

use std::sync::Arc;

use actions::Action;
use actions::icon::Icon;
use actions::text_format::truncate_with_ellipsis;
use actions::{CodeAction, DebugAction};
use drawing::icons;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, tree};
use eframe::egui::{self, Label, ProgressBar, Response, ScrollArea, Ui};
use run::debug::{Condition, Hop, Input, Key, Location, Position, Root, Source, SourceLine, Subject, Tree};
use sim::trace::EventKind;
use sim::{ActorId, MessageId, OperationId};
use state::State;
use state::debugger::questions::trail::Stop;

use super::wording::{describe_event, line_title, short_location, source_text};

/// The number of a failure's responses, counting from the latest, from which a trail is offered.
const MAX_TRAIL_STARTS: usize = 3;
const MAX_STOP_NAME_CHARS: usize = 24;
const MAX_PREVIEW_CHARS: usize = 60;

#[derive(Default)]
pub(crate) struct OriginPane {
    /// The value that the pane showed last. Another one is shown from the top.
    subject: Option<Subject>,
    /// Whether the user has followed a value with a key. Its row is then gone, so the focus moves to the answer.
    is_focus_lost: bool,
    /// Whether Enter or Space was pressed in the previous frame.
    was_key_pressed: bool,
}

impl OriginPane {
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        let trail = &state.debugger.questions.trail;
        let Some((stop, earlier)) = trail.stops().split_last() else {
            ui.label(theme::muted_text(ui, "Click a local variable to see where its value came from."));
            return;
        };
        let mut area = ScrollArea::vertical().id_salt("origin").auto_shrink(false).min_scrolled_height(0.0);
        if self.subject.as_ref() != Some(&stop.subject) {
            self.subject = Some(stop.subject.clone());
            self.is_focus_lost = self.was_key_pressed;
            area = area.vertical_scroll_offset(0.0);
        }
        self.was_key_pressed =
            ui.input(|input| input.key_pressed(egui::Key::Enter) || input.key_pressed(egui::Key::Space));
        area.show(ui, |ui| {
            ui.spacing_mut().item_spacing.y = 0.0;
            show_earlier_stops(ui, state, earlier, actions);
            if let Some(share) = trail.progress() {
                ui.label(theme::body_text(format!("Finding where {} came from…", stop.name)));
                ui.add_space(spacing::TIGHT_GAP);
                ui.add(ProgressBar::new(share).desired_height(spacing::TIGHT_GAP));
            } else {
                // Rows that were expanded at one stop stay collapsed at the others.
                let source =
                    show_stop(ui, state, stop, &format!("origin {} {}", earlier.len(), stop.name), actions);
                if std::mem::take(&mut self.is_focus_lost) {
                    source.inspect(Response::request_focus);
                }
            }
        });
    }
}

/// Offers a trail from each of the latest responses among `operations`, which prove a failure.
pub(in crate::panels) fn show_trail_starts(
    ui: &mut Ui,
    state: &State,
    operations: &[OperationId],
    actions: &mut Vec<Action>,
) {
    if !state.can_trace_lines() {
        return;
    }
    let trace = state.playback.trace();
    let operations =
        operations.iter().rev().filter_map(|id| run::format::history::find_operation(trace, *id));
    let mut answered = operations.filter(|it| it.answered_by.is_some()).take(MAX_TRAIL_STARTS).peekable();
    // The debugger's pane has no room to spare for the question.
    if answered.peek().is_some() && !state.is_debugging() {
        ui.add_space(spacing::TIGHT_GAP);
        ui.label(theme::secondary_text(ui, "Where did this response come from?"));
    }
    for operation in answered {
        let place = format!("Trace the response to {}", operation.client);
        if widgets::code_row(ui, &place, &operation.result_label(), 1, false).clicked() {
            actions.push(CodeAction::AskResponseOrigin(operation.id).into());
        }
    }
}

/// A node's response that a client received in the debugger's event, in which no line of the program runs.
pub(in crate::panels) struct ReceivedResponse {
    id: MessageId,
    node: ActorId,
    client: ActorId,
}

impl ReceivedResponse {
    pub fn current(state: &State) -> Option<Self> {
        if state.pace.is_playing()
            || state.debugger.stepping.is_searching()
            || state.stepped_handler().is_some()
        {
            return None;
        }
        let record = state.playback.trace().event(state.debug_position()?.event)?;
        let EventKind::Deliver(id) = record.kind else { return None };
        let arrow = state.playback.timeline().arrow(id)?;
        let (node, client) = (arrow.from, arrow.to);
        (node.is_node() && client.is_client()).then_some(Self { id, node, client })
    }

    /// Offers to go to the code that sent the response.
    pub fn show(&self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        let place = format!("Go to the line where {} responded to {}", self.node, self.client);
        if widgets::code_row(ui, &place, "", 1, false).clicked() {
            let location = Location { root: Root::Message(self.id), path: Vec::new() };
            let subject = Subject::at(location, state.playback.shown_event_count());
            actions.push(CodeAction::AskOrigin { name: "response".to_owned(), subject }.into());
        }
    }
}

/// The expression for a part of the value called `name`.
pub(super) fn name_of_part(name: &str, path: &[Key]) -> String {
    path.iter().fold(name.to_owned(), |name, key| format!("{name}{key}"))
}

/// Returns the row of the line that produced the value.
fn show_stop(
    ui: &mut Ui,
    state: &State,
    stop: &Stop,
    id: &str,
    actions: &mut Vec<Action>,
) -> Option<Response> {
    let mut source_row = None;
    let origin = stop.origin.as_ref();
    match origin.and_then(|it| it.value.as_ref()) {
        Some(value) => {
            let clicked = tree::value_tree(ui, id, &[(stop.name.as_str().into(), value.clone())]);
            if let Some((_, path)) = clicked.filter(|(_, path)| !path.is_empty()) {
                follow(&stop.name, &stop.subject, &path, actions);
            }
        }
        None => drop(ui.label(theme::mono_text(&stop.name))),
    }
    origin.into_iter().flat_map(|it| &it.hops).for_each(|hop| show_hop(ui, state, hop, actions));
    match origin.map_or(&Source::Unknown, |it| &it.source) {
        Source::Line { node, at, position, line, inputs, conditions } => {
            let place = format!("From {}, on {node} at {at}", state.locate_line(line.line));
            source_row = Some(show_line(ui, state, &place, "", *position, actions));
            let code =
                widgets::highlight(&source_text(state, *line), state.program_language(), theme::palette(ui));
            ui.horizontal_top(|ui| {
                ui.add_space(spacing::TIGHT_GAP);
                ui.add(Label::new(code).wrap());
            });
            let mut shown = Vec::from_iter(inputs);
            if !shown.is_empty() {
                show_caption(ui, "It read these values. Click one to see where it came from.");
            }
            show_inputs(ui, &format!("{id} inputs"), &shown, actions);
            if !conditions.is_empty() || !stop.callers.is_empty() {
                show_caption(ui, "That line ran because");
            }
            let show_caller = |ui: &mut Ui, &(line, step): &(SourceLine, u32), actions: &mut Vec<Action>| {
                let place = format!("Called from {}", state.locate_line(line.line));
                let position = Position { step: Some(step), ..*position };
                show_line(ui, state, &place, &source_text(state, line), position, actions);
            };
            // Calls and conditions form one list, which leads back in time.
            let mut callers = stop.callers.iter().peekable();
            for (index, (test, inputs)) in conditions.iter().enumerate() {
                while let Some(caller) = callers.next_if(|(_, step)| *step >= test.step) {
                    show_caller(ui, caller, actions);
                }
                let place = format!("{} {}", line_title(state, test.at), describe_outcome(state, test));
                let position = Position { step: Some(test.step), ..*position };
                show_line(ui, state, &place, &source_text(state, test.at), position, actions);
                // Neighbouring conditions often test the same values.
                let is_new = |input: &&Input| {
                    shown
                        .iter()
                        .all(|other| other.expression != input.expression || other.value != input.value)
                };
                let new = Vec::from_iter(inputs.iter().filter(is_new));
                show_inputs(ui, &format!("{id} condition {index}"), &new, actions);
                shown.extend(new);
            }
            callers.for_each(|caller| show_caller(ui, caller, actions));
        }
        Source::Outside { sender, at, .. } => {
            show_caption(ui, &format!("It comes from outside the program: {sender} sent it at {at}."));
        }
        Source::TopLevel(line) => {
            show_caption(ui, "The top level of the file set it, before any event.");
            if let Some(line) = line {
                let place = short_location(state.locate_line(line.line));
                ui.label(theme::mono_text(format!("{place}  {}", source_text(state, *line))));
            }
        }
        Source::Unknown => show_caption(ui, "No line that set this value was found. Try one of its parts."),
    }
    if !stop.siblings.is_empty() {
        show_caption(ui, "The rest of the response");
        show_inputs(ui, &format!("{id} siblings"), &Vec::from_iter(&stop.siblings), actions);
    }
    source_row
}

/// What a test found, as a predicate. A `for` loop tests whether it has another item.
pub(super) fn describe_outcome(state: &State, test: &Condition) -> &'static str {
    match (source_text(state, test.at).starts_with("for "), test.outcome) {
        (true, true) => "had another item",
        (true, false) => "had no more items",
        (false, true) => "was true",
        (false, false) => "was false",
    }
}

fn show_caption(ui: &mut Ui, text: &str) {
    ui.add_space(spacing::STANDARD_GAP);
    ui.label(theme::secondary_text(ui, text));
}

fn show_hop(ui: &mut Ui, state: &State, hop: &Hop, actions: &mut Vec<Action>) {
    let (text, kind, event) = match *hop {
        Hop::Message { id, from, to } => {
            let timeline = state.playback.timeline();
            let Some(arrow) = timeline.arrow(id) else { return };
            let kind = timeline.kinds.get(usize::from(arrow.kind)).filter(|_| from.is_node() && to.is_node());
            (format!("Sent from {from} to {to}"), kind.copied(), arrow.sent_by)
        }
        Hop::Restart { event, .. } => {
            (format!("Read from disk at the restart of {}", describe_event(state, event)), None, event)
        }
    };
    show_line(ui, state, &text, kind.unwrap_or_default(), Position { event, step: None }, actions);
}

fn show_line(
    ui: &mut Ui,
    state: &State,
    place: &str,
    code: &str,
    position: Position,
    actions: &mut Vec<Action>,
) -> Response {
    let row = widgets::wrapped_code_row(ui, place, code, state.debug_position() == Some(position));
    if row.clicked() {
        actions.push(DebugAction::GoTo(position).into());
    }
    row
}

fn show_inputs(ui: &mut Ui, id: &str, inputs: &[&Input], actions: &mut Vec<Action>) {
    let roots: Vec<(Arc<str>, Tree)> =
        inputs.iter().map(|it| (it.expression.clone(), it.value.clone())).collect();
    if let Some((index, path)) = tree::value_tree(ui, id, &roots) {
        follow(&inputs[index].expression, &inputs[index].subject, &path, actions);
    }
}

fn follow(name: &str, subject: &Subject, path: &[Key], actions: &mut Vec<Action>) {
    actions.push(CodeAction::Follow { name: name_of_part(name, path), subject: subject.part(path) }.into());
}

/// Shows the trail so far as a row of links.
fn show_earlier_stops(ui: &mut Ui, state: &State, stops: &[Stop], actions: &mut Vec<Action>) {
    if stops.is_empty() {
        return;
    }
    ui.horizontal_wrapped(|ui| {
        ui.spacing_mut().item_spacing.x = spacing::TIGHT_GAP;
        for (index, stop) in stops.iter().enumerate() {
            let name = match stop.name.chars().count() > MAX_STOP_NAME_CHARS {
                true => truncate_with_ellipsis(&stop.name, MAX_STOP_NAME_CHARS),
                false => stop.name.clone(),
            };
            if widgets::link_width(ui, &name) + 2.0 * spacing::SMALL_ICON_SIZE
                > ui.available_size_before_wrap().x
            {
                ui.end_row();
            }
            let link = widgets::text_link(ui, &name).accessible_name(format!("Back to {}", stop.name));
            if link.on_hover_text(describe_earlier_stop(state, stop)).clicked() {
                actions.push(CodeAction::ReturnTo(index).into());
            }
            icons::show_icon(ui, Icon::ChevronRight, spacing::SMALL_ICON_SIZE, theme::palette(ui).faint);
        }
    });
}

fn describe_earlier_stop(state: &State, stop: &Stop) -> String {
    let mut text = format!("Go back to {}", stop.name);
    let Some(origin) = &stop.origin else { return text };
    if let Some(value) = &origin.value {
        text += &format!(" = {}", tree::preview(value, MAX_PREVIEW_CHARS));
    }
    if let Source::Line { node, at, line, .. } = &origin.source {
        text += &format!(", from {} on {node} at {at}", state.locate_line(line.line));
    }
    text
}
