//! What the current step puts on screen: its text, its hints and the UI elements that it reveals.

use run::Playback;
use run::sorting::SharedSort;
use sim::Span;

use super::{LessonSession, StepPhase};
use crate::condition::ConditionEventWindow;
use crate::format::file::{HintKind, LessonStep};
use crate::format::prose::{Paragraph, RenderedProseSpan};

impl LessonSession {
    /// Whether a UI element, one of [`crate::format::file::REVEALABLE_UI_ELEMENTS`], is visible in the current step. An element that a
    /// `show:` line lists is hidden before that step and visible from then on. An element that no step lists is visible until a
    /// step turns on beginner mode with `show: plain`. The modes `plain` and `lists` are off until a step lists them.
    pub fn is_ui_element_visible(&self, element: &str) -> bool {
        let (before, after) = self.lesson.steps.split_at(self.step_index + 1);
        let brings = |steps: &[LessonStep], element: &str| {
            steps.iter().any(|step| step.show.iter().any(|shown| shown == element))
        };
        let is_usual = !matches!(element, "plain" | "lists");
        brings(before, element) || is_usual && !brings(before, "plain") && !brings(after, element)
    }

    /// The UI elements revealed by the current step and all earlier ones.
    pub fn ui_elements_revealed_so_far(&self) -> Vec<&str> {
        let steps = &self.lesson.steps[..=self.step_index];
        let mut panels: Vec<&str> = steps.iter().flat_map(|step| &step.show).map(String::as_str).collect();
        panels.order_with(Ord::cmp);
        panels.dedup();
        panels
    }

    /// The current step's hints that are due after the learner has made no progress for `idle_time`, earliest first. There are
    /// none while the step's solution is being performed, so that the learner is not told to start it again.
    pub fn due_hints(&self, idle_time: Span) -> impl Iterator<Item = &HintKind> {
        let shown =
            self.phase == StepPhase::AwaitingLearnerAction && !self.is_solution_playback_in_progress();
        self.step().hints.iter().filter(move |hint| shown && hint.after <= idle_time).map(|hint| &hint.kind)
    }

    /// The step's introductory paragraphs, ready to display, with their embedded expressions evaluated at the playback's current
    /// position.
    pub fn render_intro(&self, playback: &Playback) -> Vec<Vec<RenderedProseSpan>> {
        render_paragraphs(&self.step().prose, playback)
    }

    /// The step's closing text. Empty until the step is done.
    pub fn render_closing_text(&self, playback: &Playback) -> Vec<Vec<RenderedProseSpan>> {
        match &self.outcome {
            Some(outcome) => outcome.closing_text.clone(),
            None if self.phase == StepPhase::Done && !self.is_broken => {
                render_paragraphs(&self.step().then, playback)
            }
            None => Vec::new(),
        }
    }

    /// The text that tells the learner what the step is waiting for, if it has one.
    pub fn current_step_status_message(&self) -> Option<&str> {
        let text = match self.phase {
            StepPhase::AutoPlaying => self.step().meanwhile.as_str(),
            StepPhase::AwaitingLearnerAction => self.step().waiting.as_str(),
            StepPhase::AwaitingPrediction | StepPhase::Done => "",
        };
        (!text.is_empty()).then_some(text)
    }
}

fn render_paragraphs(paragraphs: &[Paragraph], playback: &Playback) -> Vec<Vec<RenderedProseSpan>> {
    paragraphs.iter().map(|paragraph| paragraph.render(playback, ConditionEventWindow::default())).collect()
}
