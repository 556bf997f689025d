//! The scene of the open lesson step or story, and the choice between it and the workbench.

use actions::{ExportRequest, PictureSubject, SidePanelTab, WindowLayoutMode};
use lessons::StepPhase;
use run::pictures::scene::{FigureContent, Scene};
use sim::EventId;

use super::State;

#[derive(Default)]
pub(super) struct SceneState {
    current: Option<Scene>,
    /// What a lesson's scene was computed from. Matching its marks searches the trace, so an idle frame must not repeat it.
    inputs: Option<LessonSceneInputs>,
    /// The learner's choice between the scene and the workbench. It lapses when the occasion changes.
    choice: Option<Choice>,
}

#[derive(Clone, Copy)]
struct Choice {
    occasion: Occasion,
    is_scene: bool,
}

/// A run and, in a lesson, a step before or after it is done. Finishing a step thus brings back the figure that explains it.
#[derive(Clone, Copy, PartialEq)]
pub struct Occasion {
    run: u32,
    step: Option<(usize, bool)>,
}

#[derive(Clone, Copy, PartialEq)]
struct LessonSceneInputs {
    occasion: Occasion,
    phase: StepPhase,
    trace_version: u64,
    shown_events: EventId,
}

/// Whether `tab` can hold the text of a story's scene.
pub(super) fn tells_story(tab: SidePanelTab) -> bool {
    matches!(tab, SidePanelTab::Verdict | SidePanelTab::ViolationSearch)
}

impl State {
    /// The scene of the open lesson step or story as of the latest frame, even while the workbench covers it.
    pub fn scene(&self) -> Option<&Scene> {
        self.scene.current.as_ref()
    }

    /// The scene, if the stage shows it in place of the workbench.
    pub fn shown_scene(&self) -> Option<&Scene> {
        let scene = self.scene().filter(|_| self.can_show_scene() && !self.is_debugging())?;
        self.prefers_scene().then_some(scene)
    }

    /// Whether a scene would take the workbench's place, if there were one.
    pub(super) fn prefers_scene(&self) -> bool {
        match self.scene.choice {
            Some(choice) if choice.occasion == self.occasion() => choice.is_scene,
            _ => !self.needs_workbench(),
        }
    }

    /// The ways to save what the stage shows, each with its label. The debugger, exercises and pages have no stage.
    pub fn picture_menu_entries(&self) -> impl Iterator<Item = (&'static str, ExportRequest)> {
        let is_covered = self.page.is_some() || self.history.is_some() || self.shown_problem().is_some();
        let has_own_layout = self.is_welcome_screen()
            || self.is_debugging()
            || self.shown_exercise().is_some()
            || self.shown_history_task().is_some();

        let subject =
            if self.shown_scene().is_some() { PictureSubject::Scene } else { PictureSubject::Workbench };
        (!is_covered && !has_own_layout)
            .then(|| subject.menu_entries(self.playback.run()))
            .into_iter()
            .flatten()
    }

    /// Whether the scene on screen offers handles.
    pub fn is_scene_draggable(&self) -> bool {
        let mut figures = self.shown_scene().into_iter().flat_map(|scene| &scene.figures);
        figures
            .any(|figure| matches!(&figure.content, FigureContent::Panel(spec) if !spec.handles.is_empty()))
    }

    /// Whether a scene is available, but the workbench or the debugger is shown instead.
    pub fn is_scene_covered(&self) -> bool {
        self.scene().is_some() && self.can_show_scene() && self.shown_scene().is_none()
    }

    /// Whether the learner has left a scene that would otherwise be shown.
    pub fn has_left_scene(&self) -> bool {
        self.is_scene_covered() && !self.needs_workbench()
    }

    fn can_show_scene(&self) -> bool {
        // A presented or embedded link chooses its own views.
        let is_presented_lesson = self.stage == WindowLayoutMode::Presentation && self.lesson.is_some();
        (self.stage == WindowLayoutMode::AllPanels || is_presented_lesson)
            && self.beside.is_none()
            && self.shown_exercise().is_none()
            && self.shown_history_task().is_none()
            && !self.is_welcome_screen()
    }

    /// Whether the learner's task is in a panel that a scene does not have, such as the editor.
    fn needs_workbench(&self) -> bool {
        let Some(open) = &self.lesson else {
            return !self.is_story_presented() && self.board_scene().is_none();
        };
        let step = open.current_step();
        step.is_programming_exercise() && open.phase() != StepPhase::Done
            || step.show.iter().any(|part| part == "story") && !self.is_prediction_pending()
    }

    pub fn occasion(&self) -> Occasion {
        let step = self.lesson.as_ref().map(|open| (open.step_index(), open.phase() == StepPhase::Done));
        Occasion { run: self.run_navigation_index(), step }
    }

    pub(super) fn open_scene(&mut self) {
        self.scene.choice = Some(Choice { occasion: self.occasion(), is_scene: true });
        self.close_debugger();
    }

    pub(super) fn open_workbench(&mut self) {
        self.scene.choice = Some(Choice { occasion: self.occasion(), is_scene: false });
    }

    /// Leaves the scene for something that only the workbench can show. A story that begins later still gets its scene.
    pub(super) fn leave_scene(&mut self) {
        if self.scene().is_some() {
            self.open_workbench();
        }
    }

    /// Leaves the scene, unless `tab` is its text.
    pub(super) fn leave_scene_for_tab(&mut self, tab: SidePanelTab) {
        let is_text = tab == SidePanelTab::Lesson || self.lesson.is_none() && tells_story(tab);
        if !is_text {
            self.leave_scene();
        }
    }

    /// Makes the next frame compute the scene again.
    pub(super) fn invalidate_scene(&mut self) {
        self.scene.inputs = None;
    }

    pub(super) fn update_scene(&mut self) {
        let Some(open) = self.lesson.as_ref().filter(|_| !self.is_counterexample_open()) else {
            // A proof's run, within a lesson, has no scene.
            let scene =
                if self.lesson.is_none() { self.board_scene().or_else(|| self.story_scene()) } else { None };
            if scene != self.scene() {
                self.scene.current = scene.cloned();
            }
            self.scene.inputs = None;
            return;
        };

        // During a seek, the trace may not have reached the moment shown.
        let inputs = self.seek_progress.is_none().then(|| LessonSceneInputs {
            occasion: self.occasion(),
            phase: open.phase(),
            trace_version: self.playback.trace_version(),
            shown_events: self.playback.shown_event_count(),
        });
        if inputs.is_none() || inputs != self.scene.inputs {
            self.scene.current = open.session().scene(&self.playback);
            self.scene.inputs = inputs;
        }
    }
}
