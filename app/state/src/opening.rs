//! Opens a lab, a link or a file in place of the current run.

use actions::{Selection, SidePanelTab};
use lessons::CourseFileKind;
use run::ParsedRun;
use run::format::pasted_link::ExtractLinkError;
use run::{Playback, Run};
use sim::{Lab, RunPosition, Time};

use super::State;
use super::failures::alternative_runs::AlternativeRunsState;
use super::failures::highlight::HighlightMode;
use super::learning::user_lessons::UserLessonContent;
use super::links::problem_address::ProblemAddress;
use super::links::{lab_address, link_params, view_params};
use super::pages::history::ImportedHistorySession;
use super::programs::zip::is_zip_file;
use super::storage::deferred;
use super::workbench::narration::NarrationState;
use super::workbench::playback_speed::PlaybackDirection;

/// Decodes the run in `link`, or says why it has none.
fn decode_run(link: &str) -> Result<run::ParsedRun, String> {
    Run::from_link(link, catalog::labs())
        .map_err(|error| lab_address::describe_unknown_address(link).unwrap_or_else(|| error.to_string()))
}

impl State {
    /// Starts a new run of a lab and plays it.
    pub fn open_lab(&mut self, lab: &'static dyn Lab) {
        self.open_run(Playback::new(self.saved_or_default_run(lab)));
        self.reset_for_new_run();
        self.start_exploring();
    }

    /// Plays the open run, with its lab's things to try.
    pub(crate) fn start_exploring(&mut self) {
        self.narration.things_to_try = Some(Default::default());
        self.saved.layout.reveal_all_panels();
        self.show_default_figure();

        // A lab opens on its figure, and on its program if that is the learner's to write.
        if self.is_textbook_program() {
            self.collapse_editor();
        } else {
            let has_editor = self.has_editor();
            let tab = if has_editor { SidePanelTab::CodeEditor } else { SidePanelTab::Inspector };
            (self.saved.layout.drawer, self.saved.layout.tab) = (has_editor, tab);
        }
        self.pace.motion = PlaybackDirection::Forwards;
    }

    /// Starts a run of the lab `id` on its built-in program, which has the lab's potholes.
    pub(super) fn open_built_in_program(&mut self, id: &str) {
        let Some(lab) = catalog::lab(id) else { return };
        let mut run = Run::new(lab);
        // Only `yours` has a choice of language. A textbook algorithm is always in Python.
        _ = run.parameters.set("language", "python");
        self.open_run_at_start(run);
    }

    /// Opens `run` at its start.
    pub(super) fn open_run_at_start(&mut self, run: Run) {
        self.open_parsed_run(ParsedRun { run, shown: sim::RunPosition::START, digest: None, warning: None });
    }

    fn open_parsed_run(&mut self, opened: ParsedRun) {
        self.show_opened_run(opened);
        if self.runs_other_program() {
            self.mark_work_as_linked();
        }
    }

    /// Opens a link or the text of a run.
    ///
    /// # Errors
    /// A message for the user, if the text cannot be read. The state is then unchanged.
    pub fn open_link_or_run_text(&mut self, text: &str) -> Result<(), String> {
        // Some editors start a file with a byte order mark.
        let text = text.trim_start_matches(|c: char| c.is_whitespace() || c == '\u{feff}');
        if self.try_open_page_link(text) {
            return Ok(());
        }
        if super::history_editor::address::leads_to_editor(text) {
            return self.open_history_link(text);
        }
        let link = if run::format::text_format::has_run_header(text) || ProblemAddress::parse(text).is_some()
        {
            Err(ExtractLinkError::NoLinkFound)
        } else {
            run::format::pasted_link::extract_link(text)
        };
        let text = match &link {
            Ok(link) => link.as_str(),
            Err(ExtractLinkError::NoLinkFound)
                if run::format::text_format::has_run_header(text) || text.starts_with("potholes ") =>
            {
                self.open_parsed_run(
                    Run::parse_checking_truncation(text, catalog::labs())
                        .map_err(|error| error.to_string())?,
                );
                return Ok(());
            }
            // A link may consist of options alone, such as `#present`.
            Err(ExtractLinkError::NoLinkFound) => text,
            Err(error) => return Err(error.to_string()),
        };
        if deferred::is_link_awaiting_download(text) {
            self.defer_until_downloaded(actions::Action::OpenText(text.to_owned()));
            return Ok(());
        }
        if let Some(address) = ProblemAddress::parse(text) {
            return run::on_demand::call(|| self.open_problem_address(&address));
        }
        let mut linked = link_params::ParsedLinkParams::parse(text);
        if let Some(error) = self.describe_missing_lesson(&linked) {
            if linked.run.is_none() {
                return Err(error);
            }
            (linked.lesson, linked.wrong) = (None, Some(error));
        }

        match &linked.run {
            Some(run) => {
                self.show_opened_run(decode_run(run)?);
                self.forget_earlier_view();
            }
            None if let Some(id) = lab_address::lab_id_in(text) => {
                self.open_lab_at_address(&id)?;
                // It is playing already, and would speed up.
                linked.play = false;
            }
            None if linked.assignment.as_ref().is_some_and(|assignment| assignment.given.is_some()) => {
                let Some(assignment) = linked.assignment else { return Ok(()) };
                self.open_linked_assignment(assignment);
                return Ok(());
            }
            // A link without a run applies to the open run.
            None if linked.can_apply_to_current_run() => {}
            None => drop(decode_run(text)?),
        }
        self.page = None;
        self.apply_link_params(linked);
        self.apply_link_view_params(text);
        Ok(())
    }

    /// Opens a file that was dropped on the window or named on the command line: a lesson, an assignment, a program, a run, a
    /// link, a history or a progress file.
    pub fn open_file(&mut self, name: &str, bytes: &[u8]) {
        if self.try_load_progress_file(name, bytes) {
            return;
        }
        let decoded = lessons::format::text_decoding::decode_text_file(bytes);
        let (is_text, text) = (decoded.is_ok(), decoded.unwrap_or_default());
        if is_text && CourseFileKind::detect(name, &text).is_some() {
            return match UserLessonContent::parse(name, &text) {
                Ok(Some(own)) => self.open_user_lesson_content(own),
                Ok(None) => self.toasts.show_message(format!(
                    "{name} is only a list of lessons. Open the folder that contains the lesson files instead"
                )),
                Err(error) => self.toasts.show_message(error),
            };
        }
        // Longer files can only be histories.
        let text = if bytes.len() <= 2 * run::format::link::MAX_LINK_CHARS { text } else { String::new() };
        let is_run = run::format::text_format::has_run_header(&text);
        let opened = if [".py", ".rhai", ".sql"].iter().any(|ending| name.to_lowercase().ends_with(ending))
            && !is_run
        {
            self.open_program_files(&[(name, bytes)])
        } else if is_zip_file(name) {
            run::on_demand::call(|| self.open_zipped_program(bytes))
                .map_err(|error| format!("{name}: {error}"))
        } else if is_run {
            self.open_link_or_run_text(&text).map_err(|error| format!("{name}: {error}"))
        } else {
            match ImportedHistorySession::open(name, bytes) {
                Err(_)
                    if run::format::pasted_link::extract_link(&text)
                        != Err(ExtractLinkError::NoLinkFound) =>
                {
                    self.open_link_or_run_text(&text).map_err(|error| format!("{name}: {error}"))
                }
                history => history.map(|history| self.show_history(history)),
            }
        };
        match opened {
            Ok(()) => self.saved.layout.first = false,
            Err(error) => self.toasts.show_message(error),
        }
    }

    pub(super) fn show_opened_run(&mut self, mut opened: run::ParsedRun) {
        if opened.shown == RunPosition::START && opened.digest.is_none() {
            // No node has started before the end of time zero.
            opened.shown = RunPosition::end_of(Time::ZERO);
        }
        self.open_run(Playback::open(opened));
        self.reset_for_new_run();
        self.saved.layout.reveal_all_panels();
        self.show_default_figure();
    }

    /// Clears everything that belonged to the previous run, after that run has been replaced.
    pub(super) fn reset_for_new_run(&mut self) {
        self.selection = Selection::None;
        self.why = None;
        self.debugger = Default::default();
        self.reset_run_analyses();
        self.linkable_view_state = view_params::LinkableViewState::default();
        self.preview = None;
        self.lesson = None;
        (self.page, self.overlay) = (None, None);
        self.history = None;
        self.beside = None;
        self.assignment = None;
        self.narration = NarrationState::default();
        self.shown_alerts.has_warned_version_mismatch = false;
        self.pause_playback();
        self.rearm_alerts_after_run_edit();
        if self.program_text().is_some() {
            self.show_tab(SidePanelTab::CodeEditor);
        }
    }

    /// Discards the analyses of the previous run: the highlighted causes or point of view, the comparison with another branch,
    /// and the replays that estimate when a violation became inevitable.
    pub(super) fn reset_run_analyses(&mut self) {
        self.highlight_mode = HighlightMode::default();
        self.alternative_runs = AlternativeRunsState::default();
        self.outcome = Default::default();
    }
}
