//! The debugger: where it is in the run, and the questions that it is answering.

mod failure;
mod position;
pub mod questions;
mod requirement;
pub mod stepping;
pub mod values;

use actions::command::MenuCommand;
use actions::{
    Answer, CodeAction, ComparisonAction, DebugAction, Pane, Selection, SidePanelTab, ValuesAction,
    ValuesTab, WindowLayoutMode,
};
use lessons::assignment::judge::unmet::RequirementCheck;

use super::State;

#[derive(Default)]
pub struct Debugger {
    is_open: bool,
    /// Whether a lesson's step opened it, so that the next step closes it.
    is_opened_by_lesson: bool,
    target: Option<position::Target>,
    event_search: Option<position::EventSearch>,
    look_ahead: Option<failure::LookAhead>,
    requirement: Option<RequirementCheck>,
    /// The panes that have been brought to the front, the latest last.
    raised: Vec<Pane>,
    pub answer: Answer,
    pub is_answer_large: bool,
    /// The [`run::Playback::trace_version`] to which the answers belong.
    trace_version: u64,
    pub values: values::ValuesState,
    pub stepping: stepping::Stepping,
    pub questions: questions::Questions,
}

impl Debugger {
    pub fn bring_to_front(&mut self, pane: Pane) {
        self.raised.retain(|other| *other != pane);
        self.raised.push(pane);
    }

    pub fn was_raised_last(&self, pane: Pane) -> bool {
        self.raised.last() == Some(&pane)
    }

    /// The one of `panes` that is shown if they share an area.
    pub fn frontmost(&self, panes: &[Pane]) -> Option<Pane> {
        const AT_FIRST: [Pane; 6] =
            [Pane::Lesson, Pane::Code, Pane::Values, Pane::Answer, Pane::Messages, Pane::Cluster];
        self.raised.iter().rev().chain(&AT_FIRST).copied().find(|pane| panes.contains(pane))
    }
}

impl State {
    /// Whether the debugger may be opened. It would give away an incident's cause, and a lesson may introduce it later.
    pub fn can_debug(&self) -> bool {
        let is_incident_open = self.assignment.as_ref().is_some_and(|open| {
            open.attempt.as_ref().is_some_and(|it| it.investigation.is_some()) && !open.is_passed()
        });
        self.stage == WindowLayoutMode::AllPanels
            && !is_incident_open
            && !self.is_welcome_screen()
            && self.shown_problem().is_none()
            && self.lesson_allows_ui_element("debugger")
    }

    /// Whether the window shows the debugger. A comparison of two runs covers it.
    pub fn is_debugging(&self) -> bool {
        self.debugger.is_open && self.beside.is_none() && self.can_debug()
    }

    /// Opens the debugger with `answer` in front.
    pub fn show_answer(&mut self, answer: Answer) {
        self.open_debugger();
        self.debugger.answer = answer;
        self.debugger.bring_to_front(Pane::Answer);
    }

    pub(crate) fn open_debugger(&mut self) {
        if !self.can_debug() {
            return;
        }
        self.pause_playback();
        if self.beside.is_some() {
            self.apply_comparison_action(ComparisonAction::EndComparison);
        }
        self.page = None;
        let was_open = std::mem::replace(&mut self.debugger.is_open, true);
        // The task of a find-the-bug problem describes how its run fails.
        let is_repair = self.assignment.as_ref().is_some_and(|open| open.is_repair());
        if !was_open && is_repair && self.story().is_none() && self.playback.harm().is_none() {
            self.look_for_failure(self.playback.run().end);
        }
    }

    /// Opens the debugger in place of the table of a program's state. A lesson's step that names the table plays on.
    pub(crate) fn open_debugger_for_state_table(&mut self) {
        match self.lesson {
            Some(_) => self.debugger.is_open = true,
            None => self.open_debugger(),
        }
    }

    pub(crate) fn close_debugger(&mut self) {
        self.debugger.is_open = false;
        // Otherwise a node that was only focused would get its card.
        self.is_selected_by_user = false;
    }

    /// Opens the debugger if the lesson's step shows it, without pausing the step. Otherwise closes it, unless the learner opened it.
    pub(crate) fn set_debugger_for_lesson_step(&mut self, is_shown: bool) {
        let was_shown = std::mem::replace(&mut self.debugger.is_opened_by_lesson, is_shown);
        if is_shown || was_shown {
            self.debugger.is_open = is_shown;
        }
        self.debugger.bring_to_front(Pane::Lesson);
    }

    /// Shows a side panel where the debugger has room for it.
    pub(crate) fn show_tab_in_debugger(&mut self, tab: SidePanelTab) {
        match tab {
            SidePanelTab::Verdict => self.show_answer(Answer::Failure),
            SidePanelTab::CodeEditor => self.debugger.bring_to_front(Pane::Code),
            SidePanelTab::Lesson => self.debugger.bring_to_front(Pane::Lesson),
            SidePanelTab::LabSpecificViews => self.close_debugger(),
            SidePanelTab::Timeline | SidePanelTab::Cluster => {}
            _ => self.show_answer(Answer::Panel(tab)),
        }
    }

    /// Shows the inspector for a selection that the values pane cannot show.
    pub(crate) fn show_selection_in_debugger(&mut self) {
        if matches!(self.selection, Selection::Link(..) | Selection::Operation(_) | Selection::Violation(_)) {
            self.show_answer(Answer::Panel(SidePanelTab::Inspector));
        }
    }

    /// Whether the search offers this command of the debugger's.
    pub(crate) fn offers_debug_command(&self, command: MenuCommand) -> bool {
        match command {
            _ if command.line_motion().is_some() => self.is_debugging() && self.is_program_editable(),
            MenuCommand::ShowOutput => self.can_debug() && self.program_text().is_some(),
            _ => self.can_debug(),
        }
    }

    pub(crate) fn run_debug_command(&mut self, command: MenuCommand) {
        self.discard_stale_answers();
        match command {
            _ if !self.can_debug() => self.toasts.show_message("The debugger is not available here"),
            _ if let Some(motion) = command.line_motion() => self.apply_code_action(CodeAction::Step(motion)),
            MenuCommand::DebugFailure => self.debug_failure(),
            MenuCommand::NewWatch => self.show_values(ValuesAction::NewWatch),
            MenuCommand::ShowOutput => self.show_values(ValuesAction::Show(ValuesTab::Output)),
            _ if self.is_debugging() => self.close_debugger(),
            _ => self.open_debugger(),
        }
    }

    fn show_values(&mut self, action: ValuesAction) {
        self.open_debugger();
        self.debugger.bring_to_front(Pane::Values);
        self.apply_values_action(action);
    }

    pub(super) fn apply_debug_action(&mut self, action: DebugAction) {
        self.discard_stale_answers();
        match action {
            DebugAction::BringToFront(pane) => self.debugger.bring_to_front(pane),
            DebugAction::ToggleLargeAnswer => {
                self.debugger.is_answer_large ^= true;
                self.debugger.bring_to_front(Pane::Answer);
            }
            DebugAction::GoTo(position) => self.debug_at(position),
            DebugAction::Show(answer) => self.show_answer(answer),
            DebugAction::Values(action) => self.apply_values_action(action),
            DebugAction::Code(action) => self.apply_code_action(action),
        }
    }

    /// Does one frame's work on the open questions. Returns whether another frame is needed immediately.
    pub(super) fn poll_debugger(&mut self) -> bool {
        if self.poll_event_search() {
            return true;
        }
        // A search for the failure may rest between two seeks at the end of a frame.
        let is_checking = self.poll_requirement() || self.is_looking_for_failure();
        if !self.is_debugging() {
            return is_checking;
        }
        run::on_demand::call(|| {
            self.discard_stale_answers();
            let is_settled = self.seek_progress.is_none() && !self.is_looking_for_failure();
            is_settled && (self.poll_stepping() | self.poll_values() | self.poll_questions()) || is_checking
        })
    }

    fn discard_stale_answers(&mut self) {
        let (debugger, version) = (&mut self.debugger, self.playback.trace_version());
        if std::mem::replace(&mut debugger.trace_version, version) != version {
            debugger.target = None;
            debugger.values.reset();
            debugger.stepping.reset();
            debugger.questions.reset();
            if matches!(debugger.answer, Answer::Origin | Answer::LineRuns) {
                debugger.answer = Answer::Failure;
            }
        }
    }
}
