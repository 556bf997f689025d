//! The call stack and the local variables.

use actions::Action;
use actions::{CodeAction, DebugAction, LineMotion};
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::{ScrollArea, Ui};
use run::debug::Subject;
use state::State;
use state::debugger::stepping::Handler;

use super::origin::{ReceivedResponse, name_of_part};
use super::wording::{describe_event, line_title};

pub(crate) fn show(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let Some(handler) = state.stepped_handler() else {
        if !state.can_trace_lines() {
            ui.label(theme::muted_text(ui, "Only a Python program has local variables to show."));
            return;
        }
        ui.label(theme::muted_text(ui, "No line of the program ran in this event."));
        if let Some(response) = ReceivedResponse::current(state) {
            response.show(ui, state, actions);
        }
        for (motion, label) in [
            (LineMotion::BackInto, "Go to the previous line that ran"),
            (LineMotion::Into, "Go to the next line"),
        ] {
            if widgets::text_link(ui, label).clicked() {
                actions.push(CodeAction::Step(motion).into());
            }
        }
        return;
    };
    ScrollArea::vertical().id_salt("stack").auto_shrink(false).min_scrolled_height(0.0).show(ui, |ui| {
        ui.spacing_mut().item_spacing.y = 0.0;
        show_calls(ui, state, handler, actions);
        ui.add_space(spacing::STANDARD_GAP);
        show_locals(ui, state, handler, actions);
    });
}

fn show_calls(ui: &mut Ui, state: &State, handler: &Handler, actions: &mut Vec<Action>) {
    ui.horizontal(|ui| {
        ui.label(theme::secondary_text(ui, format!("Calls on {}", describe_event(state, handler.event))));
        if handler.has_finished && widgets::text_link(ui, "Step through this event").clicked() {
            actions.push(DebugAction::GoTo(handler.position_of(0)).into());
        }
    });
    for (index, frame) in handler.frames.iter().enumerate().rev() {
        let place = line_title(state, frame.at);
        if widgets::code_row(ui, &place, &frame.function, 1, index == handler.selected_frame).clicked() {
            actions.push(CodeAction::SelectFrame(index).into());
        }
    }
}

fn show_locals(ui: &mut Ui, state: &State, handler: &Handler, actions: &mut Vec<Action>) {
    let Some(frame) = handler.frames.get(handler.selected_frame) else { return };
    let moment = if handler.selected_frame + 1 == handler.frames.len() { "before" } else { "during" };
    let line = state.locate_line(frame.at.line);
    let caption = match frame.locals.is_empty() {
        true => format!("There are no local variables {moment} {line}."),
        false => format!("Variables {moment} {line}. Click one to see where it came from."),
    };
    ui.label(theme::secondary_text(ui, caption));
    ui.add_space(spacing::TIGHT_GAP);
    if let Some((index, path)) = widgets::tree::value_tree(ui, "locals", &frame.locals) {
        let variable = &frame.locals[index].0;
        let name = name_of_part(variable, &path);
        let subject =
            Subject::local(handler.position_of(handler.step), handler.selected_frame, variable, path);
        actions.push(CodeAction::AskOrigin { name, subject }.into());
    }
}
