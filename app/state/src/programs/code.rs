//! The program that the nodes run, in labs that let the user write one. The latest program is saved, and is restored when its lab
//! is opened again.

use actions::SidePanelTab;
use run::Run;
use sim::lab::code::files::{self, Location};
use sim::lab::code::{Language, ProgramError, ProgramSource};
use sim::{Lab, RunPosition, Time};

use super::language::language_setting;
use crate::State;
use crate::storage::keys::Key;
use crate::storage::saved_state::SavedState;
use crate::workbench::playback_speed::PlaybackDirection;

/// Loading a new program starts playback if the current simulated time is earlier than this. Otherwise playback is left as it is.
const PROGRAM_LOAD_AUTOPLAY_CUTOFF: Time = Time::millis(1_000);

/// How far beyond the previous program's failure a new program is replayed.
const LOOK_AHEAD_AFTER_FAILURE: sim::Span = sim::Span::secs(2);

/// The language of the program that `run` runs.
fn language_of(run: &Run) -> Language {
    if run.lab().runs_sql() {
        return Language::Sql;
    }
    let text = run.parameters.code().map(ProgramSource::text).or(run.lab().code(&run.parameters));
    Language::of(text.unwrap_or_default())
}

fn inactive_program_key(lab: &str, language: Language) -> Key {
    Key::InactiveLabProgram { lab: lab.to_owned(), language }
}

impl SavedState {
    fn program_run(&self, key: &Key) -> Option<Run> {
        Some(Run::parse(self.text_of(key)?, catalog::labs()).ok()?.run)
    }

    /// The latest program of the lab with this ID, as a run without commands.
    fn latest_program_run(&self, lab: &str) -> Option<Run> {
        self.program_run(&Key::LabProgram(lab.to_owned()))
    }
}

impl State {
    /// The program that the nodes run, or `None` if the lab is not programmable.
    pub fn program_text(&self) -> Option<&str> {
        let parameters = &self.playback.run().parameters;
        let built_in = self.lab().code(parameters)?;
        Some(parameters.code().map_or(built_in, ProgramSource::text))
    }

    /// Translates a line of the running program into the file and line that the learner knows.
    pub fn locate_line(&self, line: u32) -> Location<'_> {
        files::locate(self.program_text().unwrap_or_default(), line)
    }

    /// Whether the nodes run a program that the user may edit. A lesson may introduce the editor in a later step.
    pub fn has_editor(&self) -> bool {
        self.program_text().is_some()
            // A lesson's recording has nothing to edit.
            && !(self.lesson.is_some() && self.playback.run().has_external_program())
            && (self.lesson_allows_ui_element("program") || self.saved.layout.tab == SidePanelTab::CodeEditor)
    }

    /// Whether the nodes' program has text to edit. An external program has none.
    pub fn is_program_editable(&self) -> bool {
        self.program_text().is_some() && !self.playback.run().has_external_program()
    }

    /// The lab's built-in program, which the nodes run unless the user has written another.
    pub fn built_in_program_source(&self) -> Option<&'static str> {
        self.lab().code(&self.playback.run().parameters)
    }

    /// Returns the run to show when the user opens `lab`. If the user has saved a program for this lab, the run has that program
    /// and the settings saved with it. Otherwise it is the lab's default run, in the learner's language.
    pub(crate) fn saved_or_default_run(&self, lab: &'static dyn Lab) -> Run {
        let saved =
            self.saved.latest_program_run(lab.about().id).filter(|run| run.parameters.code().is_some());
        saved.unwrap_or_else(|| {
            let mut run = crate::workbench::opening_figure::opening_run(lab);
            if lab.has_node_program(&run.parameters) {
                _ = run.parameters.assign(&language_setting(self.saved.preferred_language()));
            }
            run
        })
    }

    /// Runs the learner's saved program in `language` with its settings, or else the built-in program in that language.
    pub(super) fn load_lab_program_in(&mut self, language: Language) {
        let id = self.lab().about().id;
        let latest = self.saved.latest_program_run(id).filter(|run| language_of(run) == language);
        let saved = latest.or_else(|| self.saved.program_run(&inactive_program_key(id, language)));
        let mut run = saved.filter(|run| run.parameters.code().is_some()).unwrap_or_else(|| {
            let mut run = Run::new(self.lab());
            run.parameters = self.playback.own_run().parameters;
            run.parameters.set_code(None);
            run
        });
        _ = run.parameters.assign(&language_setting(language));
        let name = format!("switch to {}", language.name());
        self.playback.open_on_new_branch(run, RunPosition::end_of(Time::ZERO), &name);
        self.playback.set_own_setup(None);
        self.pace.motion = PlaybackDirection::Forwards;
        self.rearm_alerts_after_run_edit();
        self.save_program();
    }

    /// Saves the open run's program with the learner's own settings, so that the lab opens with them next time. Does nothing in a
    /// lesson or an assignment, or with a program from a link.
    pub(super) fn save_program(&mut self) {
        let id = self.lab().about().id;
        if self.lesson.is_some() || self.assignment.is_some() || self.is_work_from_link() {
            return;
        }
        let mut run = Run::new(self.lab());
        run.parameters = self.playback.own_run().parameters;
        if let Some(old) =
            self.saved.latest_program_run(id).filter(|old| language_of(old) != language_of(&run))
        {
            self.saved.store_text(&inactive_program_key(id, language_of(&old)), old.to_text(None, None));
        }
        self.saved.store_text(&Key::LabProgram(id.to_owned()), run.to_text(None, None));
    }

    /// Runs a new program on all nodes, and marks on the timeline where the run first diverges from the previous one.
    pub(crate) fn run_program(&mut self, text: &str) {
        let before = self.playback.current_branch_index();
        // The same faults may make the new program fail a little later.
        let failing_until = self.story().map(|story| story.harm().at + LOOK_AHEAD_AFTER_FAILURE);
        let searched_until = failing_until.max(self.failure_search_limit());
        let is_own = self.is_program_challenge() || self.built_in_program_source() != Some(text);
        let language = self.program_language();
        self.inherit_program_origin(text);
        // Outside an exercise, each language has its own draft.
        if self.exercise_id().is_some()
            || language == Language::Sql
            || Language::detect(text).is_none_or(|new| new == language)
        {
            self.replace_draft(text);
        }
        self.playback.set_program(is_own.then(|| ProgramSource::new(text)));
        if self.program_language() != language {
            self.replace_draft(text);
        }
        self.save_program();
        if language == Language::Sql {
            return self.replay_script();
        }
        if !self.assignment.as_ref().is_some_and(|open| open.is_repair()) {
            self.apply_alternatives_action(actions::WhatIfAnalysisAction::Compare(Some(before)));
        }

        // For a learner who is the network, playing would make moves.
        let is_network = self.playback.is_taking_moves()
            || sim::command::moves::ends_in_mode(&self.playback.run().commands);
        let is_early = self.playback.shown_moment().at < PROGRAM_LOAD_AUTOPLAY_CUTOFF;
        if let Some(until) = searched_until.filter(|_| self.lesson.is_none()) {
            self.look_for_failure(until);
        } else if is_early && !is_network && !self.is_debugging() {
            // There is nothing to see this early in the run, so start playing.
            self.pace.motion = PlaybackDirection::Forwards;
        }
    }

    /// A script is over within seconds, so a new one plays from its start, unless the learner has been sending statements by hand.
    fn replay_script(&mut self) {
        if self.playback.run().commands.is_empty() {
            self.playback.seek(RunPosition::end_of(Time::ZERO));
            self.pace.motion = PlaybackDirection::Forwards;
        }
    }

    /// The error in the user's program that has stopped a node, if any.
    pub fn program_error(&self) -> Option<ProgramError> {
        self.stopped_node().map(|(_, error)| error.clone())
    }

    /// The calls that led to [`Self::program_error`].
    pub fn program_traceback(&self) -> Option<&yours::Traceback> {
        let (node, _) = self.stopped_node()?;
        let trace = self.playback.trace();
        let periods = &trace.timeline.lanes.iter().find(|lane| lane.actor == node)?.bands;
        // The node has been down since the event in which it failed.
        trace.annotation(periods.iter().rfind(|period| period.event < self.playback.view().events)?.event)
    }

    fn stopped_node(&self) -> Option<(sim::ActorId, &ProgramError)> {
        let mut actors = self.playback.view().actors.iter();
        actors.find_map(|actor| Some((actor.id, actor.aborted.as_ref()?.mistake.as_deref()?)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use actions::{Action, RunEdit};

    #[test]
    fn a_program_is_restored_when_its_lab_is_reopened() {
        let mut state = State::at_welcome_screen(SavedState::default());
        state.apply_action(Action::OpenLab("yours"));
        state.apply_action(Action::Edit(RunEdit::Parameter("workload=echo".to_owned())));
        let own = state.built_in_program_source().unwrap();
        let text = "fn request(r) {\n    reply(r, #{ echo: r.echo });\n}\n";
        state.apply_action(Action::Edit(RunEdit::Code(text.to_owned())));
        state.apply_action(Action::OpenLab("raft"));
        let mut state = State::restore(SavedState::from_json(&state.to_saved_state().to_json()).unwrap());
        state.apply_action(Action::OpenLab("yours"));
        assert_eq!(
            (state.program_text(), state.built_in_program_source()),
            (Some(text), Some(own)),
            "with its settings"
        );
        state.apply_action(Action::Edit(RunEdit::Code(own.to_owned())));
        state.apply_action(Action::OpenLab("yours"));
        let mut fresh = Run::new(state.lab());
        fresh.parameters.assign("language=python").unwrap();
        assert_eq!(state.playback.run(), &fresh, "afresh, once the lab's own is back");
    }

    #[test]
    fn the_line_that_stopped_a_node_is_marked() {
        let mut state = State::at_welcome_screen(SavedState::default());
        state.apply_action(Action::OpenLab("yours"));
        state.apply_action(Action::Edit(RunEdit::Code(
            "fn request(r) {\n    reply(r, nothing());\n}\n".to_owned(),
        )));
        state.playback.seek(RunPosition::end_of(Time::millis(3_000)));
        state.run_frames_until_idle();
        let wrong = state.program_error().expect("a node has stopped");
        assert_eq!(wrong.line, 2);
        assert!(wrong.text.contains("nothing"), "{}", wrong.text);
    }
}
