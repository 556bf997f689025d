//! Lectures: runs that are presented to an audience or embedded in an article.
//!
//! A lecture chooses the views below the canvas and has stops, at which the run pauses and shows a caption. The link contains all
//! of it, so it can be written by hand:
//! `#2…&present&show=logs&stop=1.2s The leader is cut off&stop=3s The others choose a new one`.

use actions::command::MenuCommand;
use actions::{CHARTS_TAB_ID, OVERVIEW_TAB_ID, WindowLayoutMode};
use lessons::session::lecture::Lecture as LessonLecture;
use run::Run;
use sim::{RunPosition, Time};

use crate::State;
use crate::links::percent_encoding::percent_encode;
use crate::workbench::playback_speed::PlaybackDirection;
use crate::workbench::view_tabs::to_kebab_case;

/// The maximum number of `stop=` parameters (pauses with a caption) in one link.
const MAX_LECTURE_STOPS: usize = 60;
/// The maximum length of a lecture caption, in characters. Longer captions cannot be read from the back of a room.
const MAX_CAPTION_CHARS: usize = 160;

/// A time at which the run pauses, and the caption to show there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LectureStop {
    at: Time,
    caption: String,
}

/// The link parameters that turn a run into a lecture: which views to show (`show=`) and when to pause for a caption (`stop=`).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LectureLinkParams {
    /// The comma-separated names of the views to show below the canvas, such as `logs,time`, as in a lesson's `show:` line.
    /// `None` shows only the timeline.
    lower_panel_view_names: Option<String>,
    stops: Vec<LectureStop>,
}

impl LectureLinkParams {
    /// Whether the link has any lecture parameters.
    pub fn is_any_param_set(&self) -> bool {
        self.lower_panel_view_names.is_some() || !self.stops.is_empty()
    }

    /// Sets which views appear below the canvas. `view_names` is the value of a link's `show=` parameter, such as `logs,time`.
    pub fn set_lower_panel_view_names(&mut self, view_names: &str) {
        self.lower_panel_view_names = Some(sanitize_caption(view_names));
    }

    /// Adds a stop from the value of a parameter such as `stop=1.2s The leader is cut off`.
    ///
    /// # Errors
    /// A message for the user, if the value does not start with a time or there are too many stops.
    pub fn parse_and_add_stop(&mut self, text: &str) -> Result<(), String> {
        let (at, caption) = run::format::text_format::split_first_word(text.trim());
        let at: RunPosition = at.parse().map_err(|error| {
            format!("Each “stop=” parameter in a link needs a time followed by a caption: {error}")
        })?;
        if self.stops.len() == MAX_LECTURE_STOPS {
            return Err(format!(
                "A link can have at most {MAX_LECTURE_STOPS} “stop=” parameters. The rest were ignored"
            ));
        }
        let index = self.stops.partition_point(|stop| stop.at <= at.at);
        self.stops.insert(index, LectureStop { at: at.at, caption: sanitize_caption(caption) });
        Ok(())
    }

    /// Formats the lecture's views and stops as the link parameters `&show=…&stop=…`.
    fn to_query_string(&self) -> String {
        let show = self.lower_panel_view_names.iter().map(|parts| format!("&show={}", percent_encode(parts)));
        let stops = self.stops.iter().map(|stop| {
            let at = RunPosition::at(stop.at);
            format!("&stop={}", percent_encode(format!("{at} {}", stop.caption).trim_end()))
        });
        show.chain(stops).collect()
    }
}

/// Sanitises text from a link for display: replaces control characters such as newlines with spaces, and truncates it to
/// [`MAX_CAPTION_CHARS`].
fn sanitize_caption(text: &str) -> String {
    let blank = |c: char| if c.is_control() { ' ' } else { c };
    text.trim().chars().map(blank).take(MAX_CAPTION_CHARS).collect()
}

/// Returns a link that opens a lesson's run as a lecture, which pauses with a caption at each step. The link selects embedded
/// mode if `layout_mode` is `Embedded`, and otherwise presentation mode. It has no leading `#`.
pub fn lecture_link(lecture: &LessonLecture, layout_mode: WindowLayoutMode) -> String {
    let shown = ["logs", "strip", "figures", "time", "timeline"];
    let show: Vec<&str> =
        shown.into_iter().filter(|part| lecture.shows.iter().any(|shown| shown == part)).collect();
    let stops = lecture
        .stops
        .iter()
        .take(MAX_LECTURE_STOPS)
        .map(|(at, caption)| LectureStop { at: *at, caption: sanitize_caption(caption) });
    let params = LectureLinkParams {
        lower_panel_view_names: (!show.is_empty()).then(|| show.join(",")),
        stops: stops.collect(),
    };
    let layout_param = if layout_mode == WindowLayoutMode::Embedded { "embed" } else { "present" };
    format!("{}&{layout_param}{}", lecture.run.to_link(RunPosition::START, None), params.to_query_string())
}

/// A run that is being presented or embedded, with the views to show and the times at which it pauses for a caption.
#[derive(Clone, Debug)]
pub struct ActiveLecture {
    params: LectureLinkParams,
    /// The caption that is shown from the start of the run until the lecture first pauses.
    opening_caption: String,
    /// The run that the captions describe.
    presented_run: Run,
    /// The ID of the view below the canvas, if the link names one.
    pub(crate) view_id: Option<String>,
    shows_timeline: bool,
}

impl State {
    /// Starts the lecture that `params` describes, or ends the current one if `params` is empty. The first line of `caption` is
    /// shown until the lecture first pauses. Playback rewinds to the start if the lecture has pauses and its link also opened the
    /// run (`is_new_run`).
    pub(crate) fn open_lecture(&mut self, params: LectureLinkParams, caption: &str, is_new_run: bool) {
        self.narration.lecture = None;
        if !params.is_any_param_set() {
            return;
        }
        let (view_id, shows_timeline) =
            self.resolve_lower_panel_views(params.lower_panel_view_names.as_deref());
        let (presented_run, opening_caption) =
            (self.playback.run().clone(), sanitize_caption(caption.lines().next().unwrap_or_default()));
        let end = presented_run.end;
        if params.stops.last().is_some_and(|last| last.at > end) {
            self.toasts
                .show_message(format!("This link asks to pause after the end of the run, which lasts {end}"));
        }
        let has_stops = !params.stops.is_empty();
        self.narration.lecture =
            Some(ActiveLecture { params, opening_caption, presented_run, view_id, shows_timeline });
        if has_stops && is_new_run {
            self.seek(RunPosition::START);
        }
    }

    /// Resolves the comma-separated view names of a link's `show=` parameter, and reports unknown ones in a toast. Returns the ID
    /// of the view to show below the canvas, if any, and whether to show the timeline.
    fn resolve_lower_panel_views(&mut self, view_names: Option<&str>) -> (Option<String>, bool) {
        let Some(view_names) = view_names else { return (None, true) };
        let titles: Vec<&'static str> =
            self.displayed_view().state_panels.iter().map(|strip| strip.title).collect();
        let (mut strip, mut time) = (None, false);
        for part in view_names.split([',', ' ']).filter(|part| !part.is_empty()) {
            let name = to_kebab_case(part);
            let matches = |known: &str| to_kebab_case(known).contains(&name);
            let by_id = titles.iter().copied().find(|id| matches(id));
            let by_title = titles.iter().copied().find(|id| matches(self.view_title(id)));
            match name.as_str() {
                "time" | "timeline" => time = true,
                "figures" | "charts" => strip = Some(CHARTS_TAB_ID),
                "overview" if self.lab().has_whiteboard() => strip = Some(OVERVIEW_TAB_ID),
                "logs" | "strip" => strip = by_id.or(titles.first().copied()),
                _ => match by_id.or(by_title) {
                    Some(title) => strip = Some(title),
                    None => {
                        let overview = self.lab().has_whiteboard().then_some(&OVERVIEW_TAB_ID);
                        let there: String = (overview.into_iter().chain(&titles))
                            .flat_map(|id| [", ".to_owned(), to_kebab_case(self.view_title(id))])
                            .collect();
                        let part: String = part.chars().take(40).collect();
                        self.toasts.show_message(format!(
                            "This lab has no view called “{part}”. Choose from: timeline, charts{there}"
                        ));
                    }
                },
            }
        }
        (strip.map(str::to_owned), time)
    }

    /// The lecture, if the window is in presentation or embedded mode.
    fn active_lecture(&self) -> Option<&ActiveLecture> {
        self.narration.lecture.as_ref().filter(|_| self.stage != WindowLayoutMode::AllPanels)
    }

    /// Returns `[shows_lab_view, shows_timeline]`: which panels appear below the canvas in presentation or embedded mode. A lab
    /// view is a tab such as the nodes' logs.
    pub fn lower_panel_visibility(&self) -> [bool; 2] {
        self.active_lecture()
            .map_or([false, true], |lecture| [lecture.view_id.is_some(), lecture.shows_timeline])
    }

    /// Whether each side of a side-by-side comparison shows its lab's overview diagram. This is the default. In a lesson it
    /// requires that the Overview tab is selected, and in a lecture that the link selects that tab or has no `show=` parameter.
    pub fn shows_overview_diagrams_in_comparison(&self) -> bool {
        if self.lesson.is_some() {
            return self.is_overview_shown();
        }
        self.active_lecture().is_none_or(|lecture| {
            lecture.params.lower_panel_view_names.is_none() || self.lecture_view_id() == Some(OVERVIEW_TAB_ID)
        })
    }

    /// The ID of the tab that the active lecture shows below the cluster diagram. `None` if there is no lecture or its link names
    /// no such tab.
    pub(crate) fn lecture_view_id(&self) -> Option<&str> {
        self.active_lecture()?.view_id.as_deref()
    }

    fn lecture_stops(&self) -> &[LectureStop] {
        self.active_lecture().map_or(&[], |lecture| &lecture.params.stops)
    }

    /// Whether a lecture is active and has at least one stop, where the run pauses to show a caption.
    pub fn has_lecture_stops(&self) -> bool {
        !self.lecture_stops().is_empty()
    }

    /// All of the active lecture's captions in order, starting with the one that is shown before the first pause.
    pub fn lecture_captions(&self) -> impl Iterator<Item = &str> {
        let opening = self.active_lecture().map(|lecture| lecture.opening_caption.as_str());
        opening.into_iter().chain(self.lecture_stops().iter().map(|stop| stop.caption.as_str()))
    }

    /// The caption of the lecture stop that playback passed most recently, or the opening caption before the first stop. Empty if
    /// the run has been edited, because the captions may no longer be true.
    pub fn current_lecture_caption(&self) -> &str {
        let Some(lecture) =
            self.active_lecture().filter(|lecture| lecture.presented_run == *self.playback.run())
        else {
            return "";
        };
        let shown = self.playback.shown_moment();
        let last = lecture.params.stops.iter().rfind(|stop| RunPosition::end_of(stop.at) <= shown);
        last.map_or(&lecture.opening_caption, |stop| &stop.caption)
    }

    /// The time at which the active lecture next pauses to show a caption, or `None` if no such stop lies ahead in the run.
    pub fn next_lecture_stop(&self) -> Option<Time> {
        let (shown, end) = (self.position_after_pending_seek(), self.playback.run().end);
        let next = self.lecture_stops().iter().find(|stop| RunPosition::end_of(stop.at) > shown);
        next.map(|stop| stop.at).filter(|at| *at <= end)
    }

    /// Plays on to the lecture's next stop, or jumps back to the previous one, as `request` asks.
    pub(crate) fn apply_lecture_action(&mut self, request: actions::LectureAction) {
        let next = self.next_lecture_stop();
        match request {
            // A second press during playback jumps straight to the stop.
            actions::LectureAction::PlayToNextPausePoint => match next {
                Some(stop) if self.pace.is_playing() => self.seek(RunPosition::end_of(stop)),
                _ if self.is_playback_at_end() => {}
                _ => self.run_ui_command(MenuCommand::PlayOrPause),
            },
            actions::LectureAction::GoToPreviousPausePoint => {
                let shown = self.position_after_pending_seek();
                let before = self.lecture_stops().iter().rfind(|stop| RunPosition::end_of(stop.at) < shown);
                let to = before.map_or(Time::ZERO, |stop| stop.at);
                self.seek(RunPosition::end_of(to));
            }
        }
    }

    /// The link parameters that describe the active lecture.
    pub(crate) fn lecture_link_params(&self) -> String {
        let Some(lecture) = self.active_lecture() else { return String::new() };
        let say = if lecture.opening_caption.is_empty() {
            String::new()
        } else {
            format!("&say={}", percent_encode(&lecture.opening_caption))
        };
        format!("{say}{}", lecture.params.to_query_string())
    }

    /// Pauses playback if it is running forwards and has reached `stop`, the time of the lecture's next caption. Does nothing if
    /// `stop` is `None`.
    pub(crate) fn pause_if_stop_time_reached(&mut self, stop: Option<Time>) {
        if stop.is_some_and(|stop| self.playback.shown_moment().at >= stop)
            && self.pace.motion == PlaybackDirection::Forwards
        {
            self.pause_playback();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved_state::SavedState;
    use actions::Action;

    const STOPS: &str = "&stop=2s n2 is gone & nobody minds&stop=1s%20Three agree";

    fn open(words: &str) -> State {
        let text =
            "potholes 1\nlab raft\nset nodes=3\nset load=off\nseed 7\nfor 4s\nat 2s crash n2\nshown 4s\n";
        let opened = Run::parse(text, catalog::LABS).unwrap();
        let mut state = State::restore(SavedState::default());
        state.open_link_or_run_text(&format!("#{}{words}", opened.run.to_link(opened.shown, None))).unwrap();
        state.run_frames_until_idle();
        state
    }

    fn press(state: &mut State, request: actions::LectureAction) {
        state.apply_action(Action::Lecture(request));
        while state.tick(0.1) {}
    }

    fn seen(state: &State) -> (u64, &str) {
        (state.playback.shown_moment().at.0 / 1_000_000, state.current_lecture_caption())
    }

    #[test]
    fn the_run_pauses_at_each_stop_and_shows_its_caption() {
        let mut state = open(&format!("&present&say=Raft&show=logs{}", STOPS.replace(" & ", " %26 ")));
        assert_eq!(
            (state.stage, seen(&state)),
            (WindowLayoutMode::Presentation, (0, "Raft")),
            "it begins at the beginning"
        );
        assert_eq!((state.lower_panel_visibility(), state.active_view_id()), ([true, false], "Logs"));
        assert!(state.visible_summary().is_none(), "nothing is told ahead");
        let steps = [
            (1_000, "Three agree"),
            (2_000, "n2 is gone & nobody minds"),
            (4_000, "n2 is gone & nobody minds"),
        ];
        for step in steps {
            press(&mut state, actions::LectureAction::PlayToNextPausePoint);
            assert_eq!(seen(&state), step);
        }
        press(&mut state, actions::LectureAction::PlayToNextPausePoint);
        assert!(state.toasts.visible_toasts().is_empty(), "a clicker may be pressed once too often");
        for step in [steps[1], steps[0], (0, "Raft"), (0, "Raft")] {
            press(&mut state, actions::LectureAction::GoToPreviousPausePoint);
            assert_eq!(seen(&state), step);
        }
        // A second press jumps to the stop.
        state.apply_action(Action::Lecture(actions::LectureAction::PlayToNextPausePoint));
        state.tick(0.01);
        press(&mut state, actions::LectureAction::PlayToNextPausePoint);
        assert_eq!(seen(&state), steps[0]);
        // A reload restores the lecture. Changing the run removes its captions, and returning to the workbench removes its stops.
        let saved = SavedState::from_json(&state.to_saved_state().to_json()).unwrap();
        let address = state.remember_url_fragment().unwrap();
        let mut again = State::restore(SavedState { address: Some(address.clone()), ..saved });
        again.open_startup_link(&address, true);
        again.run_frames_until_idle();
        assert_eq!((seen(&again), again.next_lecture_stop()), (steps[0], Some(Time::millis(2_000))));
        state.apply_action(Action::Do(sim::command::parse_command("crash n3").unwrap()));
        assert_eq!(state.current_lecture_caption(), "");
        state.apply_action(Action::SetLayout(WindowLayoutMode::AllPanels));
        assert!(!state.has_lecture_stops() && !state.url_fragment().unwrap().contains("stop="));
    }

    #[test]
    fn lecture_parameters_are_limited_and_errors_are_reported() {
        let long = format!("&embed&stop=1s {}%0A%1B[31m", "x".repeat(2_000));
        let state = open(&long);
        assert_eq!(
            state.lecture_captions().map(|words| words.chars().count()).max(),
            Some(MAX_CAPTION_CHARS)
        );
        let told = |words: &str| {
            open(words).toasts.visible_toasts().last().map(|toast| toast.text.clone()).unwrap_or_default()
        };
        assert!(told("&stop=soon it breaks").contains("soon"));
        assert!(told(&"&stop=1s x".repeat(MAX_LECTURE_STOPS + 1)).contains("at most"));
        assert!(told("&present&show=lgos").contains("logs"));
        assert_eq!(told("&present&show=charts,timeline"), "");
        assert!(told("&present&stop=9s x").contains("after the end"));
        assert_eq!(told("&present&show=figures,time"), "");
        assert_eq!(open("&stop=1s x").stage, WindowLayoutMode::Presentation, "stops are for an audience");
    }
}
