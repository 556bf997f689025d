//! Reads and writes the parameters that follow the run in a link, as in `#2…&embed&play`.
//!
//! | parameter | meaning |
//! |-|-|
//! | `embed` | hides the panels, for an article or a slide |
//! | `present` | uses the large, uncluttered layout for lectures |
//! | `play` | starts playing immediately |
//! | `show=…` | the views below the canvas in those layouts: `logs,time`, or a view's title such as `ring` |
//! | `stop=…` | a time to pause at and its caption: `1.2s The leader is cut off`; may be repeated |
//! | `assignment=…` | an [`Assignment`]: its packed text, or the name of a file next to the page, such as `homework.md` |
//! | `task=…`, `goal=…`, `faults=…` | an assignment in the older format: its instructions, its goal and its limit on faults |
//! | `say=…` | the sender's caption: a headline, and optionally an explanation on the following lines |
//! | `beside=…` | the run to compare with: `PARAM=VALUE`, or a lab's ID |
//! | `lesson=…` | a lesson and its step, 1 by default: `lost-write.3`, or `quorum.md.3` for a file next to the page |
//! | `step=…` | the ID of that step, in a built-in lesson; it overrides the number |
//! | `text=…` | that lesson's packed text |
//!
//! The parameters that restore the view, such as `view=` and `range=`, are in the `view` module. Unknown parameters are
//! ignored, because they may come from a later version.

use lessons::Assignment;
use lessons::format::link_encoding::{decode_text_from_url, encode_text_for_url};

use crate::learning::lecture::LectureLinkParams;
use crate::problems::assignment::ActiveAssignment;

use super::percent_encoding::percent_decode;
pub use super::percent_encoding::percent_encode;
use super::problem_address::ProblemAddress;
use super::view::View;
use crate::{AppShellRequest, State};
use actions::command::MenuCommand;
use actions::{ComparisonVariation, SidePanelTab, WindowLayoutMode};

/// The maximum number of frames that [`State::run_frames_until_idle`] runs before it gives up and leaves partial results.
const MAX_FRAMES_UNTIL_IDLE: u32 = 10_000;
/// The maximum length of the part of the URL after `#`, in bytes. Some chat apps truncate longer links.
const MAX_URL_FRAGMENT_BYTES: usize = 1_900;

/// A parsed link: its encoded run and its parameters.
#[derive(Debug, Default)]
pub struct ParsedLinkParams {
    /// The encoded run, or `None` if the link has only parameters.
    pub run: Option<String>,
    /// The window layout to use.
    pub stage: WindowLayoutMode,
    /// Whether playback starts immediately.
    pub play: bool,
    /// The link's `show=` and `stop=` parameters, for presenting the run. They choose the views to show and the times at which
    /// playback pauses to display a caption.
    pub lecture: LectureLinkParams,
    /// The assignment that the link contains.
    pub assignment: Option<Assignment>,
    /// The `say=` parameter: a caption that the link's sender wrote to explain the run.
    pub say: Option<String>,
    /// The `beside=` parameter: the other setting or lab to run side by side with this run.
    pub beside: Option<ComparisonVariation>,
    /// The lesson to open, as `(lesson name, zero-based step index)`.
    pub lesson: Option<(String, usize)>,
    /// The lesson's text, if the link contains it.
    pub text: Option<String>,
    /// The name of an assignment file to download from the same web directory as the app, if the link refers to one.
    pub file: Option<String>,
    /// An error message about a parameter that could not be parsed.
    pub wrong: Option<String>,
}

impl ParsedLinkParams {
    /// Whether the link has an effect even if it contains no run, in which case it applies to the open run. This is true if it
    /// sets a layout, starts playback or a comparison, opens a lesson or an assignment, or has a parameter error to report.
    pub fn can_apply_to_current_run(&self) -> bool {
        let shown = self.stage != WindowLayoutMode::AllPanels
            || self.play
            || self.beside.is_some()
            || self.lesson.is_some();
        shown || self.assignment.is_some() || self.file.is_some() || self.wrong.is_some()
    }

    /// Parses a link, which may be a whole URL or just the part that [`run::format::link::url_payload`] extracts. Unknown parameters are
    /// ignored.
    pub fn parse(link: &str) -> ParsedLinkParams {
        let mut linked = ParsedLinkParams::default();
        let mut step = None;
        for word in run::format::link::url_payload(link).split('&') {
            match word.split_once('=').unwrap_or((word, "")) {
                ("embed", _) => linked.stage = WindowLayoutMode::Embedded,
                ("present", _) => linked.stage = WindowLayoutMode::Presentation,
                ("play", _) => linked.play = true,
                ("show", parts) => linked.lecture.set_lower_panel_view_names(&percent_decode(parts)),
                ("stop", text) => {
                    if let Err(error) = linked.lecture.parse_and_add_stop(&percent_decode(text)) {
                        linked.wrong = Some(error);
                    }
                }
                ("assignment" | "task" | "goal" | "faults", _) => {}
                ("text", text) => match decode_text_from_url(text) {
                    Ok(text) => linked.text = Some(text),
                    Err(error) => {
                        linked.wrong = Some(format!("Could not read the lesson in this link: {error}"))
                    }
                },
                ("say", text) => linked.say = Some(percent_decode(text)),
                ("beside", text) => linked.beside = parse_compared_run_difference(&percent_decode(text)),
                ("step", id) => step = Some(percent_decode(id)),
                ("lesson", text) => {
                    // A number stands for the step that once had it. No step has the empty ID, so that opens today's first.
                    step = step.or((!text.contains('.')).then(String::new));
                    linked.lesson = Some(parse_lesson_id_and_step(&percent_decode(text)));
                }
                _ if word.is_empty() || word.contains('=') || linked.run.is_some() => {}
                _ => linked.run = Some(word.to_owned()),
            }
        }
        if let (Some((name, _)), Some(step)) = (&mut linked.lesson, step) {
            *name = lessons::library::step_references::format_step_reference(name, &step);
        }
        if linked.lecture.is_any_param_set() && linked.stage == WindowLayoutMode::AllPanels {
            linked.stage = WindowLayoutMode::Presentation;
        }
        linked.file = lessons::assignment::format::link::file_name(link);
        match lessons::assignment::format::link::read(link) {
            Ok(assignment) => linked.assignment = assignment,
            Err(error) => linked.wrong = Some(error.to_string()),
        }
        linked
    }
}

/// Parses a link's `beside=` parameter, which says how the second run of a side-by-side comparison differs from the first. `text`
/// is a changed setting (`PARAM=VALUE`), one that changes at some time (`PARAM=VALUE@2s`), or another lab's ID. Returns `None` for an unknown lab.
pub fn parse_compared_run_difference(text: &str) -> Option<ComparisonVariation> {
    if let Some((assignment, time)) = text.split_once('@') {
        let time = sim::Time::ZERO + time.parse::<sim::Span>().ok()?;
        return Some(ComparisonVariation::LateSetting(assignment.to_owned(), time));
    }
    if text.contains('=') {
        return Some(ComparisonVariation::Setting(text.to_owned()));
    }
    catalog::lab(text).map(|lab| ComparisonVariation::Lab(lab.about().id))
}

/// Parses the value of a link's `lesson=` parameter into a lesson ID and a zero-based step index: `lost-write.3` gives
/// `("lost-write", 2)`. Without a number, it is the first step.
fn parse_lesson_id_and_step(text: &str) -> (String, usize) {
    let numbered = text.rsplit_once('.').and_then(|(name, step)| Some((name, step.parse::<usize>().ok()?)));
    let (name, step) = numbered.unwrap_or((text, 1));
    (name.to_owned(), step.saturating_sub(1))
}

impl State {
    /// Starts the assignment that `link_params` describes, on the open run. `None` closes the current assignment.
    pub(crate) fn set_assignment_from_params(&mut self, link_params: Option<&str>) {
        let linked = link_params.map(ParsedLinkParams::parse).unwrap_or_default();
        let previous = self.assignment.take();
        self.assignment = linked
            .assignment
            .map(|assignment| ActiveAssignment::replacing(previous, assignment, self.playback.run()));
        self.resume_work();
        self.toasts.show_message(linked.wrong.unwrap_or_default());
    }

    /// Applies a link's parameters to the open run, apart from those of the view.
    pub(crate) fn apply_link_params(&mut self, linked: ParsedLinkParams) {
        let run = self.playback.run();
        let sent_program = linked.run.is_some().then(|| (run.lab_id(), run.parameters.code().cloned()));

        self.set_window_mode(linked.stage);
        // A hosted assignment stays open while its file is downloaded again.
        if linked.file.is_none() || linked.file.as_deref() != self.assignment_source() {
            self.assignment = linked
                .assignment
                .map(|assignment| ActiveAssignment::resumed(assignment, self.playback.run()));
            self.resume_work_unless_linked(linked.run.is_some());
            if linked.run.is_some()
                && self.assignment.as_ref().is_some_and(ActiveAssignment::continues_saved_work)
            {
                self.toasts.show_message("This is your own saved work on the assignment");
            }
        }
        if let Some(file) = &linked.file {
            self.start_lesson_download(file, 0);
        }
        if let Some(error) = linked.wrong {
            self.toasts.show_message(error);
        }
        if let Some((name, step)) = linked.lesson {
            let linked_run = linked
                .run
                .is_some()
                .then(|| (self.playback.run().clone(), self.position_after_pending_seek()));
            self.open_linked_lesson(&name, step, linked.text);
            if let Some((run, moment)) = linked_run {
                self.keep_program_for_download(&name);
                self.show_saved_experiment(run, moment);
            }
        }
        if let Some((lab_id, program)) = sent_program {
            self.show_linked_program(lab_id, program);
        }
        if let Some(change) = linked.beside {
            self.apply_comparison_action(actions::ComparisonAction::Compare(change));
            self.show_tab(SidePanelTab::Comparison);
        }
        let caption = linked.say.unwrap_or_default();
        self.open_lecture(linked.lecture, &caption, linked.run.is_some());
        if linked.play {
            self.run_ui_command(MenuCommand::Play);
        }
    }

    /// Opens a link in a new, paused state and finishes all background work. At most `max_events` events are simulated.
    ///
    /// # Errors
    /// A message for the user, if the link cannot be read.
    pub fn from_link(link: &str, max_events: u64) -> Result<State, String> {
        let mut saved = crate::SavedState::default();
        saved.layout.reveal_all_panels();
        let mut state = State::new(run::Playback::new(crate::learning::lesson::fallback_run()), saved);
        state.open_link_or_run_text(link)?;
        state.playback.set_max_events(max_events);
        state.run_frames_until_idle();
        Ok(state)
    }

    /// Pauses playback, then runs frames until background work, such as a seek or a consistency check, has finished.
    pub fn run_frames_until_idle(&mut self) {
        self.pause_playback();
        let _ = (0..MAX_FRAMES_UNTIL_IDLE).find(|_| !self.tick(0.0));
    }

    /// The position in the run that playback is seeking to, or its current position if no seek is in progress.
    pub(crate) fn position_after_pending_seek(&self) -> sim::RunPosition {
        self.playback.seek_target().unwrap_or(self.playback.shown_moment())
    }

    /// Switches the window's layout.
    pub fn set_window_mode(&mut self, mode: WindowLayoutMode) {
        if self.stage != mode {
            self.stage = mode;
            self.saved.layout.first = false;
            self.requests.push(AppShellRequest::ApplyPreferences);
        }
    }

    /// A link that reopens this run at the current moment, with its side-by-side comparison, its lesson and the current view.
    pub fn share_link(&self) -> String {
        let mut link = self.link_with_view(&self.shown_view(false));
        // A proof's run is not one of the step's.
        if let Some(open) = self.lesson.as_ref().filter(|_| !self.is_counterexample_open()) {
            link.push_str(&self.lesson_link_params());

            // Only a built-in or hosted lesson can be found by its name.
            let file = self.saved.folder.as_ref().and_then(|folder| folder.find_file(open.lesson_id()));
            if let Some(file) = file.filter(|_| self.folder_source().is_none()) {
                link.push_str(&format!("&text={}", encode_text_for_url(&file.text)));
            }
        }
        link
    }

    fn link_with_view(&self, view: &View) -> String {
        let mut link = self.playback.shareable_link();
        if let Some(beside) = &self.beside {
            let difference = match beside.difference_from_original() {
                ComparisonVariation::Setting(assignment) => assignment.clone(),
                ComparisonVariation::LateSetting(assignment, time) => {
                    format!("{assignment}@{}", time.since(sim::Time::ZERO).to_command_syntax())
                }
                ComparisonVariation::Lab(id) => (*id).to_owned(),
            };
            link.push_str(&format!("&beside={}", percent_encode(&difference)));
        }
        link + view.to_options().as_str()
    }

    fn lesson_link_params(&self) -> String {
        let Some(open) = &self.lesson else { return String::new() };
        let is_built_in = lessons::lesson_exists(open.lesson_id());
        let step = if is_built_in { format!("&step={}", open.current_step().id) } else { String::new() };
        format!("{step}&lesson={}.{}", percent_encode(open.lesson_id()), open.step_index() + 1)
    }

    /// The part of the page's URL after `#`. Copying it shares the current view, and reloading it restores that view.
    ///
    /// It is empty on the welcome screen, and if it would be too long for a chat app. `None` means that the URL should stay as it
    /// is, such as during a seek.
    pub fn url_fragment(&self) -> Option<String> {
        if let Some(address) = self.history_page_address() {
            return Some(address);
        }
        if let Some(page) = self.shown_page() {
            return Some(self.address_of(page));
        }
        if self.is_welcome_screen() || self.history.is_some() {
            return Some(String::new());
        }
        if self.playback.seek_target().is_some() || self.is_looking_for_failure() {
            return None;
        }

        // A reload lets the learner do a finished step again, so the address says nothing of its result.
        let view = if self.is_step_done() { View::default() } else { self.shown_view(true) };
        let mut address = self.untouched_lab_address(&view).unwrap_or_else(|| self.link_with_view(&view));
        let assignment = self.assignment.as_ref().map(ActiveAssignment::link_params).unwrap_or_default();
        address.push_str(&assignment);
        address.push_str(&self.lesson_link_params());
        address.push_str(match self.stage {
            WindowLayoutMode::AllPanels => "",
            WindowLayoutMode::Embedded => "&embed",
            WindowLayoutMode::Presentation => "&present",
        });
        address.push_str(&self.lecture_link_params());
        if self.has_lecture_stops() && address.len() > MAX_URL_FRAGMENT_BYTES {
            // Keep the link that opened the lecture. Reloading it restarts the lecture.
            return None;
        }
        if address.len() > MAX_URL_FRAGMENT_BYTES {
            // Reloading in this browser restores the saved run. Anywhere else, the address starts the assignment or the step.
            address = [assignment, self.lesson_link_params()].concat().trim_start_matches('&').to_owned();
        }
        if let Some(open) = self.assignment.as_ref().filter(|_| address.len() > MAX_URL_FRAGMENT_BYTES) {
            address = run::on_demand::call(|| ProblemAddress::of(open).to_fragment());
        }
        Some(if address.len() > MAX_URL_FRAGMENT_BYTES { String::new() } else { address })
    }

    /// Returns [`State::url_fragment`] and records it in the saved state, so that a reload of that address can be recognised.
    pub fn remember_url_fragment(&mut self) -> Option<String> {
        let address = self.url_fragment()?;
        self.save_assignment_behind(&address);
        self.save_draft_address(&address);
        self.saved.address = Some(address.clone());
        Some(address)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::learning::lesson::ActiveLesson;
    use crate::problems::assignment::assignment_link_params;
    use crate::storage::saved_state::SavedState;
    use actions::Action;
    use run::{Playback, Run};
    use sim::RunPosition;

    #[test]
    fn parameters_and_the_run_can_come_in_any_order() {
        let linked = ParsedLinkParams::parse("https://example.org/#2abc&embed&play&unknown=1");
        assert_eq!(
            (linked.run.as_deref(), linked.stage, linked.play),
            (Some("2abc"), WindowLayoutMode::Embedded, true)
        );
        let linked = ParsedLinkParams::parse("#embed&2abc");
        assert_eq!((linked.run.as_deref(), linked.stage), (Some("2abc"), WindowLayoutMode::Embedded));
        assert_eq!(ParsedLinkParams::parse("embed").run, None);
        assert_eq!(ParsedLinkParams::parse("#present").stage, WindowLayoutMode::Presentation);
    }

    /// The Raft lab at two seconds, with all panels shown.
    fn lab() -> State {
        let mut state =
            State::new(Playback::new(Run::new(catalog::lab("raft").unwrap())), SavedState::default());
        state.saved.layout.reveal_all_panels();
        state.playback.jump_to(RunPosition::end_of(sim::Time::millis(2_000)));
        state
    }

    #[test]
    fn the_address_restores_the_view() {
        let mut state = lab();
        assert_eq!(state.url_fragment(), Some(state.playback.shareable_link() + "&screen=workbench"));
        state.apply_action(Action::Comparison(actions::ComparisonAction::Compare(
            ComparisonVariation::Setting("nodes=3".to_owned()),
        )));
        let words = assignment_link_params(
            &Assignment::from_legacy_link_fields("Crash it", "down(n2)", Some(1), None).unwrap(),
        );
        state.apply_action(Action::Assign(Some(words)));
        state.run_frames_until_idle();
        let other = State::from_link(&state.url_fragment().unwrap(), u64::MAX).unwrap();
        assert_eq!(
            (other.playback.run(), other.playback.shown_moment()),
            (state.playback.run(), state.playback.shown_moment())
        );
        let asked = |state: &State| state.assignment.as_ref().map(|open| open.definition().clone());
        assert!(asked(&other).is_some() && asked(&other) == asked(&state));
        let beside =
            |state: &State| state.beside.as_ref().map(|beside| beside.compared_run_playback().run().clone());
        assert!(beside(&other).is_some() && beside(&other) == beside(&state));
        // An older version opens the first run and ignores the parameters that it does not know.
        assert!(Run::from_link(&state.url_fragment().unwrap(), catalog::LABS).is_ok());

        let mut state = lab();
        state.apply_action(Action::Lesson(actions::LessonAction::Begin("leader-nobody-hears".to_owned())));
        state.run_frames_until_idle();
        let address = state.url_fragment().unwrap();
        assert!(address.ends_with("&lesson=leader-nobody-hears.1"), "{address}");
        let other = State::from_link(&address, u64::MAX).unwrap();
        assert_eq!(other.lesson.as_ref().map(ActiveLesson::lesson_id), Some("leader-nobody-hears"));
        assert_eq!(State::at_welcome_screen(SavedState::default()).url_fragment().as_deref(), Some(""));
    }

    #[test]
    fn an_overlong_address_is_left_empty() {
        let mut state = lab();
        let any = |n: u64, below: u64| n * 7_919 % 104_729 % below + 1;
        let timed = |n: u64| {
            let words =
                format!("link n{} delay {}us for {}us", any(n, 5), any(n + 1, 9_973), any(n + 2, 99_991));
            let at = RunPosition::at(sim::Time(any(n + 3, 104_000) * 10_007));
            sim::TimedCommand::new(at, sim::command::parse_command(&words).unwrap())
        };
        state.playback.set_commands((0..400).map(timed).collect());
        state.run_frames_until_idle();
        assert!(state.share_link().len() > MAX_URL_FRAGMENT_BYTES);
        assert_eq!(state.url_fragment().as_deref(), Some(""));
    }

    #[test]
    fn an_assignment_survives_its_link() {
        let task = "Cause a stale read & say “why”: 100 %";
        let made = Assignment::from_legacy_link_fields(task, "broken(linearizable)", Some(1), None).unwrap();
        let linked = ParsedLinkParams::parse(&format!("#2abc{}", assignment_link_params(&made)));
        assert_eq!(linked.assignment, Some(made));
        let text = format!("---\ntitle: {task} # &\nlab: raft\ngoal: down(n2)\n---\n");
        let made = Assignment::parse("assignment.md", &text).unwrap();
        assert_eq!(
            ParsedLinkParams::parse(&format!("#2abc{}", assignment_link_params(&made))).assignment,
            Some(made)
        );
        assert!(
            ParsedLinkParams::parse("#2abc&goal=flies(n1)").wrong.is_some_and(|wrong| wrong.contains("goal"))
        );
        assert_eq!(percent_decode("%zz%4"), "%zz%4", "what is damaged stands as it is");
    }
}
