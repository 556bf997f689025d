//! The program panel's part in the debugger: the step buttons, and the marks and values on the lines that ran.

use actions::{Action, Answer, CodeAction, DebugAction, LineMotion};
use drawing::icons::StepIcon;
use drawing::widgets;
use drawing::widgets::code::{Annotation, LineRequest};
use eframe::egui::{Button, Id, Ui};
use run::debug::{LineStep, Position, SourceLine};
use state::State;

use super::line_map::LineMap;
use crate::panels::debugger::wording::{describe_stop, format_values};

pub(super) fn show_buttons(ui: &mut Ui, actions: &mut Vec<Action>) {
    ui.scope(|ui| {
        ui.spacing_mut().item_spacing.x = 0.0;
        for (motion, icon, name, shortcut) in [
            (LineMotion::Back, StepIcon::Back, "Step back a line", "Up"),
            (LineMotion::Over, StepIcon::Over, "Step over", "Down"),
            (LineMotion::Into, StepIcon::Into, "Step into", "Shift+Down"),
            (LineMotion::Out, StepIcon::Out, "Step out", "Shift+Up"),
        ] {
            if widgets::step_button(ui, icon, name, shortcut).clicked() {
                actions.push(CodeAction::Step(motion).into());
            }
        }
    });
}

/// Shows the motions that have no button.
pub(super) fn show_menu_entries(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let handler = state.stepped_handler();
    if ui.add_enabled(handler.is_some(), Button::new("Go to the event's first line")).clicked()
        && let Some(handler) = handler
    {
        actions.push(DebugAction::GoTo(handler.position_of(0)).into());
    }
    for (motion, name) in [(LineMotion::BackInto, "Step back into"), (LineMotion::BackOut, "Step back out")] {
        if ui.button(name).clicked() {
            actions.push(CodeAction::Step(motion).into());
        }
    }
    ui.separator();
}

/// The debugger's marks, on the lines of the editor's text.
#[derive(Default)]
pub(super) struct StepMarks {
    pub annotations: Vec<Annotation>,
    pub current_line: Option<u32>,
    /// The step and the frame to which the editor has scrolled, and where it was shown, because each place scrolls separately.
    revealed: Option<(Position, usize, Id)>,
}

impl StepMarks {
    /// Returns the current line if the debugger has moved, so that the editor can scroll to it.
    pub fn update(&mut self, ui: &Ui, state: &State, lines: LineMap) -> Option<u32> {
        let Some(handler) = state.stepped_handler() else {
            *self = Self::default();
            return None;
        };
        let in_draft = |at: SourceLine| lines.to_draft(at.line);
        let annotate = |(_, step): (u32, &LineStep)| {
            let assigned = step.values.iter().find(|it| it.is_assigned).map(|it| it.preview.to_string());
            let result = assigned.or(step.outcome.map(|outcome| outcome.to_string()));
            Some(Annotation { line: in_draft(step.at)?, values: format_values(&step.values), result })
        };
        self.annotations = handler.latest_runs().filter_map(annotate).collect();
        // The calls that led to an origin stay marked while the user looks at the conditions before them.
        let stop = state.debugger.questions.trail.stops().last().filter(|stop| {
            state.debugger.answer == Answer::Origin
                && stop.position().is_some_and(|it| it.event == handler.event)
        });
        for line in stop.into_iter().flat_map(|stop| &stop.callers).filter_map(|(at, _)| in_draft(*at)) {
            if let Err(index) = self.annotations.binary_search_by_key(&line, |it| it.line) {
                self.annotations.insert(index, Annotation { line, values: Vec::new(), result: None });
            }
        }
        let line = handler.current_line().and_then(in_draft);
        self.current_line = line.filter(|_| !handler.has_finished);
        let stop = (handler.position_of(handler.step), handler.selected_frame, ui.scope_id());
        line.filter(|_| self.revealed.replace(stop) != Some(stop))
    }
}

/// Says where the debugger is, and gives the current line's values, for which the line itself may have no room.
pub(super) fn status_text(state: &State, shows_running_program: bool) -> String {
    if state.debugger.stepping.is_searching() {
        return "Looking for the next line that ran…".to_owned();
    }
    let Some(handler) = state.stepped_handler() else {
        return match state.pace.is_playing() {
            true => "Pause the run to step through its lines.".to_owned(),
            false => "No line ran in this event. Press a step button above the code to reach one.".to_owned(),
        };
    };
    let stop = describe_stop(state, handler);
    if !shows_running_program {
        return format!("{stop} of the version that is running. “Run it” applies your changes.");
    }
    let step = handler.frames.get(handler.selected_frame).map_or(handler.step, |frame| frame.step);
    let step =
        handler.step_at(step).filter(|it| Some(it.at) == handler.current_line() && !handler.has_finished);
    match step.map(|it| format_values(&it.values)).filter(|values| !values.is_empty()) {
        Some(values) => format!("{stop}: {}", values.join(", ")),
        None => format!("{stop}."),
    }
}

/// Passes a question about a line of the editor's text to the debugger.
pub(super) fn ask(state: &State, request: LineRequest, lines: LineMap, actions: &mut Vec<Action>) {
    let (LineRequest::Runs(line) | LineRequest::Values(line)) = request;
    let Some(line) = lines.to_program(line).map(SourceLine::new) else {
        return actions.push(Action::Toast("Your changes have not run yet. Press “Run it” first".to_owned()));
    };
    match request {
        LineRequest::Runs(_) => actions.push(CodeAction::AskLineRuns(line).into()),
        LineRequest::Values(_) => {
            let Some(handler) = state.stepped_handler() else { return };
            if let Some((step, _)) = handler.latest_runs().find(|(_, step)| step.at == line) {
                actions.push(DebugAction::GoTo(handler.position_of(step)).into());
                actions.push(DebugAction::Show(Answer::Stack).into());
            }
        }
    }
}
