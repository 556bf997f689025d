//! What a passed test has covered, and the lines of the program that it never ran.

use actions::{Action, SidePanelTab};
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::{Id, Ui};
use state::State;

/// The key under which another panel asks the editor to scroll to the first untested line.
fn scroll_request_id() -> Id {
    Id::unique("show untested lines")
}

/// Says what the latest search covered, with a link to the untested lines.
pub fn show_report(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let Some(report) = state.coverage_report() else { return };
    ui.add_space(spacing::STANDARD_GAP);
    let is_edited = state.restorable_program_draft().is_some_and(|draft| state.program_text() != Some(draft));
    if is_edited || !state.has_editor() {
        ui.label(theme::secondary_text(ui, report.describe_faults()));
        return;
    }
    ui.label(theme::secondary_text(ui, report.to_string()));
    if report.never_ran.as_ref().is_some_and(|ranges| !ranges.is_empty())
        && widgets::text_link(ui, "Show the untested code").clicked()
    {
        ui.data_mut(|data| data.insert_temp(scroll_request_id(), true));
        actions.extend(state.overlay.is_some().then_some(Action::Close));
        actions.push(Action::ShowTab(SidePanelTab::CodeEditor));
    }
}

/// The untested lines that the editor marks.
#[derive(Default)]
pub(super) struct UntestedLines {
    line_numbers: Vec<u32>,
    /// The line that a link last led to.
    visited: Option<u32>,
}

impl UntestedLines {
    /// Returns a line to scroll to, if the learner has asked for one. Edited text has no marks, because its lines may have moved.
    pub fn update(&mut self, ui: &Ui, state: &State, shows_running_program: bool) -> Option<u32> {
        let report = state.coverage_report().filter(|_| shows_running_program);
        let ranges = report.and_then(|it| it.never_ran.as_deref()).unwrap_or_default();
        self.line_numbers = ranges.iter().flat_map(|it| it.first_line..=it.last_line).collect();
        self.visited.take_if(|_| ranges.is_empty());
        ui.data_mut(|data| data.remove_temp::<bool>(scroll_request_id()))?;
        self.visited = self.line_numbers.first().copied();
        self.visited
    }

    pub fn line_numbers(&self) -> &[u32] {
        &self.line_numbers
    }

    /// Shows a link that visits each block of untested lines in turn. Returns the block's first line when the link is clicked.
    pub fn show_link_to_next(&mut self, ui: &mut Ui, state: &State) -> Option<u32> {
        let mut starts = self.line_numbers.chunk_by(|line, next| line + 1 == *next).map(|block| block[0]);
        let next = starts.find(|line| Some(*line) > self.visited).or(self.line_numbers.first().copied())?;
        widgets::text_link(ui, &format!("Go to untested {}", state.locate_line(next)))
            .clicked()
            .then(|| *self.visited.insert(next))
    }
}
