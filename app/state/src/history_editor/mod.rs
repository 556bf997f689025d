//! The history editor, on its own page and in a lesson's step.
//!
//! Everything that parses or checks a history is reached through `run::on_demand`, which keeps it out of the first load.
//!
//! The page's address holds the whole history, so nothing is saved. During a drag, each frame applies the total movement to the
//! history as it was when the drag began. The verdicts follow at once, but only the drop can be undone or complete a step.

pub mod address;
pub mod editor;
pub mod examples;

use actions::Page;
use actions::command::MenuCommand;
use actions::{Action, HistoryEditorAction};
use lessons::history_editor::{Freedom, Goal, History, Model, Setup};
use lessons::{LessonStep, StepPhase};

use super::{AppShellRequest, State};
use crate::downloads;
use editor::HistoryEditor;
use examples::EXAMPLES;

/// The editor's page keeps its history while it is closed.
#[derive(Default)]
pub(super) struct HistoryEditorPage {
    editor: Option<Box<HistoryEditor>>,
    /// Whether it takes the home page's place.
    pub is_open: bool,
}

/// The learner's work on a lesson's history.
#[derive(Clone, Debug)]
pub(crate) struct HistoryAttempt {
    editor: HistoryEditor,
    goal: Goal,
    solution: History,
}

impl HistoryAttempt {
    pub(crate) fn begin(step: &LessonStep) -> Option<Box<Self>> {
        let task = step.history_task()?;
        run::on_demand::call(|| {
            let task = task.clone();
            let editor = HistoryEditor::new(task.setup, task.goal.first_model());
            Some(Box::new(Self { editor, goal: task.goal, solution: task.solution }))
        })
    }

    pub(crate) fn reveal(&mut self) {
        run::on_demand::call(|| self.editor.replace(self.solution.clone()));
    }
}

impl State {
    /// The editor of the page, if that page is shown.
    pub fn shown_history_page(&self) -> Option<&HistoryEditor> {
        let page = &self.history_editor_page;
        page.editor.as_deref().filter(|_| page.is_open && self.page.is_some())
    }

    /// The editor that takes the cluster's place in the open lesson, if there is one.
    pub(crate) fn shown_history_task(&self) -> Option<&HistoryEditor> {
        let is_covered = self.page.is_some() || self.history.is_some();
        let open = self.lesson.as_ref().filter(|open| open.reading.is_none() && !is_covered)?;
        Some(&open.history_attempt.as_ref()?.editor)
    }

    pub fn shown_history_editor(&self) -> Option<&HistoryEditor> {
        self.shown_history_page().or(self.shown_history_task())
    }

    /// The action that a window command stands for while an editor is shown.
    pub fn history_editor_shortcut(&self, command: MenuCommand) -> Option<HistoryEditorAction> {
        self.shown_history_editor().filter(|_| self.overlay.is_none())?;
        match command {
            MenuCommand::Undo => Some(HistoryEditorAction::Undo),
            MenuCommand::Redo => Some(HistoryEditorAction::Redo),
            MenuCommand::CopyLink => Some(HistoryEditorAction::CopyLink),
            _ => None,
        }
    }

    /// The part of the URL after `#`, if the editor's page is shown.
    pub(super) fn history_page_address(&self) -> Option<String> {
        let editor = self.shown_history_page()?;
        Some(run::on_demand::call(|| address::format(editor.settled_history(), editor.model)))
    }

    /// Opens the editor's page with the link's history. If the link has none, the page keeps its own.
    pub(super) fn open_history_link(&mut self, link: &str) -> Result<(), String> {
        if !downloads::are_downloaded_texts_ready() {
            self.defer_until_downloaded(Action::OpenText(link.to_owned()));
            return Ok(());
        }

        run::on_demand::call(|| {
            let (history, model) =
                address::parse(link).map_err(|reason| format!("This link cannot be opened: {reason}"))?;
            self.show_history_editor(history, model)
        })
    }

    /// Opens the editor's page. Without a `history`, it keeps its own.
    pub(super) fn show_history_editor(
        &mut self,
        history: Option<History>,
        model: Option<Model>,
    ) -> Result<(), String> {
        match history {
            Some(history) => self.load_history(history, Model::Linearizable),
            None if self.history_editor_page.editor.is_none() => self.load_example(0)?,
            None => {}
        }
        if let (Some(editor), Some(model)) = (&mut self.history_editor_page.editor, model) {
            editor.model = model;
        }

        self.show_page(Page::Home);
        self.history_editor_page.is_open = true;
        Ok(())
    }

    fn load_example(&mut self, index: usize) -> Result<(), String> {
        self.load_history(EXAMPLES[index].history.parse()?, EXAMPLES[index].model);
        Ok(())
    }

    /// Makes `history` the page's starting point. Undo brings back the history that it replaces.
    fn load_history(&mut self, history: History, model: Model) {
        let setup = Setup { history: history.clone(), freedom: Freedom::FULL, models: Model::ALL.to_vec() };
        let slot = &mut self.history_editor_page.editor;
        let editor = slot.get_or_insert_with(|| Box::new(HistoryEditor::new(setup.clone(), model)));
        editor.replace(history);
        editor.setup = setup;
        editor.model = model;
    }

    fn shown_history_editor_mut(&mut self) -> Option<&mut HistoryEditor> {
        if self.shown_history_page().is_some() {
            return self.history_editor_page.editor.as_deref_mut();
        }
        Some(&mut self.lesson.as_mut()?.history_attempt.as_mut()?.editor)
    }

    pub(super) fn apply_history_editor_action(&mut self, action: HistoryEditorAction) {
        let Some(editor) = self.shown_history_editor_mut() else { return };
        let mut result = Ok(());
        match action {
            // Only a drop can complete a step, so that the layout never changes under the pointer.
            HistoryEditorAction::Drag(edit) => return editor.drag(&edit),
            HistoryEditorAction::Drop => editor.settle(),
            HistoryEditorAction::Edit(edit) => result = editor.edit(&edit),
            HistoryEditorAction::Undo => editor.undo(),
            HistoryEditorAction::Redo => editor.redo(),
            HistoryEditorAction::StartOver => editor.replace(editor.setup.history.clone()),
            HistoryEditorAction::OpenExample(index) => result = self.load_example(index),
            HistoryEditorAction::ChooseModel(model) => editor.model = model,
            HistoryEditorAction::ChooseClient(client) => editor.client = Some(client),
            HistoryEditorAction::CopyLink => {
                let link = address::format(editor.history(), editor.model);
                self.requests.push(AppShellRequest::Copy(self.full_url_for_link(&link)));
                self.show_copied_toast("Link copied. It opens this history in the editor");
            }
        }

        match result {
            Ok(()) => self.check_history_goal(),
            Err(reason) => self.toasts.show_message(reason),
        }
    }

    fn check_history_goal(&mut self) {
        let Some(open) = self.lesson.as_mut().filter(|open| open.phase() != StepPhase::Done) else { return };
        if open.history_attempt.as_ref().is_some_and(|attempt| attempt.goal.is_met(attempt.editor.verdicts()))
        {
            open.complete_exercise(&mut self.saved);
        }
    }
}
