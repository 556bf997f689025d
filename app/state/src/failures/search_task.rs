//! What a search or a check of every order is about: the program in the editor, with the settings that the learner chose.
//!
//! The open run may have neither. It may be a failure that an earlier search found, and the editor may have newer text.

use actions::RunEdit;
use run::{Playback, Run};
use sim::lab::code::files;
use sim::{Command, RunPosition};

use crate::State;
use crate::storage::keys::Key;
use crate::storage::saved_state::SavedState;

/// The program that a result is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TestedProgram<'a> {
    pub text: &'a str,
    /// Whether the editor still has this text.
    pub is_current: bool,
}

/// Recognises a failure after a restart or in a link, even if its program or its commands have been edited. Whether it has any
/// commands tells it from a lab that has just been opened.
fn digest_of_failure(run: &Run) -> String {
    let identity = format!("{}{}", run.to_setup().identity(), run.commands.is_empty());
    format!("{:x}", sim::trace::digest::hash_of(&identity))
}

impl SavedState {
    /// If `playback` has the failure that a search opened last, gives it the setup that the learner had chosen.
    pub(crate) fn restore_own_setup(&self, playback: &mut Playback) {
        if let Some((digest, setup)) = self.text_of(&Key::OwnSetup).and_then(|text| text.split_once('\n'))
            && digest == digest_of_failure(playback.run())
            && let Ok(own) = Run::parse(setup, &[playback.lab()])
        {
            playback.set_own_setup(Some(&own.run));
        }
    }
}

impl State {
    /// Makes the nodes run the editor's text. If that does not compile, says so and returns false.
    pub(crate) fn run_edited_program(&mut self) -> bool {
        let edited = self.editor_text().filter(|text| self.program_text() != Some(text));
        let Some(text) = edited.filter(|_| self.is_program_editable()).map(str::to_owned) else {
            return true;
        };

        if let Err(error) = self.lab().read_code(&text) {
            let place = files::locate(&text, error.line);
            self.toasts
                .show_message(format!("Nothing was tested. Fix the error at {place} of your program first"));
            return false;
        }
        self.apply_run_edit(RunEdit::Code(text));
        true
    }

    /// Compares `text`, which was tested, with the editor. Returns `None` if the nodes have no program to edit.
    pub fn tested_program<'a>(&self, text: &'a str) -> Option<TestedProgram<'a>> {
        self.is_program_editable()
            .then(|| TestedProgram { text, is_current: self.editor_text() == Some(text) })
    }

    /// The programs of the latest search in the open lab, and of the latest check of every order.
    pub fn shown_results(&self) -> Vec<TestedProgram<'_>> {
        let search =
            self.search.latest_search().filter(|search| search.base_run().has_same_lab(self.playback.run()));
        let searched = search.and_then(|search| self.tested_program(search.program()?));
        searched.into_iter().chain(self.program_of_order_check()).collect()
    }

    /// The settings, seed, chaos level and length that a search would start from now.
    pub(super) fn task_setup(&self) -> Run {
        self.base_run_for_violation_search().unwrap_or_else(|| self.playback.chosen_run()).to_setup()
    }

    /// Opens `found`, which a search or a check has made, on a new branch. The learner's own settings remain the task.
    pub(crate) fn open_keeping_task(&mut self, found: Run, moment: RunPosition, name: &str) {
        // A run that keeps the learner's `set` commands must not count them from its start.
        let has_changes = found.commands.iter().any(|timed| matches!(timed.command, Command::Set { .. }));
        let own = if has_changes { self.playback.own_run() } else { self.playback.chosen_run() };

        self.playback.open_on_new_branch(found, moment, name);
        self.set_own_setup(&own);
    }

    pub(crate) fn set_own_setup(&mut self, own: &Run) {
        self.playback.set_own_setup(Some(own));
        self.save_own_setup();
    }

    /// Saves the learner's own setup while a failure is open in free play, because the saved run has only the failure's.
    pub(crate) fn save_own_setup(&mut self) {
        let is_free_play = self.lesson.is_none() && self.assignment.is_none();
        let Some(own) = self.playback.own_setup().filter(|_| is_free_play) else { return };

        let text = format!("{}\n{}", digest_of_failure(self.playback.run()), own.to_text(None, None));
        if self.saved.text_of(&Key::OwnSetup) != Some(text.as_str()) {
            self.saved.store_text(&Key::OwnSetup, text);
        }
    }
}
