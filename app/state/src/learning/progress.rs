//! A learner's progress in lessons: which are finished, where each reopens, and the scores of exercises and reviews.
//!
//! Completed steps are never removed, and a lesson is finished when all its steps are complete. Its bookmark holds the data that
//! later work overwrites: the learner's position, unfinished answers and scores. Working in a lesson updates the bookmark, but
//! opening a link does not.

use actions::{Action, LessonAction, WindowLayoutMode};
use lessons::{Lesson, LessonHandle, StepPhase};
use run::Playback;
use serde::{Deserialize, Serialize};
use sim::collections::ordered::SortedMap;

use super::lesson::{self, ActiveLesson};
use super::node_exercise::NodeScore;
use super::study::UnfinishedAnswer;
use crate::State;
use crate::storage::keys::Key;
use crate::storage::saved_state::SavedState;

/// The part of a lesson's progress that later work replaces. Completed steps only accumulate, and are in `SavedState::progress`.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct Bookmark {
    /// The ID of the step that the learner last moved to or worked on. Merely opening a link does not change it.
    step: Option<String>,
    /// The score of each unfinished “be the node” exercise, by step ID.
    node_scores: SortedMap<String, NodeScore>,
    /// The answer so far to each other unfinished exercise, by step ID.
    answers: SortedMap<String, UnfinishedAnswer>,
    /// Whether the latest answer to each question of a review was correct, by step ID.
    review_answers: SortedMap<String, bool>,
}

/// The results of a review's questions.
#[derive(Default)]
pub struct ReviewScore {
    pub correct_count: usize,
    /// The indices of the questions that the learner got wrong or was not sure about.
    pub missed: Vec<usize>,
    /// The indices of the questions that have no recorded answer.
    pub unscored: Vec<usize>,
}

impl SavedState {
    /// Whether the lesson with this ID is finished. It stays finished if a later version adds a step.
    pub fn has_finished_lesson(&self, id: &str) -> bool {
        let Some(progress) = self.progress.get(id) else { return false };

        // The flag is missing if the steps were done on several devices, or out of order in an earlier release.
        progress.finished
            || lesson::find_lesson(id, self.folder.as_ref())
                .is_ok_and(|lesson| lesson.steps.iter().all(|step| progress.done.contains(&step.id)))
    }

    pub fn is_step_done(&self, lesson: &Lesson, index: usize) -> bool {
        self.progress.get(&lesson.id).is_some_and(|progress| progress.done.contains(&lesson.steps[index].id))
    }

    fn bookmark(&self, lesson: &Lesson) -> Bookmark {
        let text = self.text_of(&Key::Bookmark(lesson.id.clone()));
        text.and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default()
    }

    /// The index of the step at which `lesson` reopens: the first from its bookmark that is not done, wrapping around. A finished
    /// lesson starts again.
    pub fn step_to_reopen(&self, lesson: &Lesson) -> usize {
        if self.has_finished_lesson(&lesson.id) {
            return 0;
        }

        let count = lesson.steps.len();
        let bookmarked = self.bookmark(lesson).step.and_then(|id| lesson.step_index(&id));
        let last_done = || (0..count).rfind(|index| self.is_step_done(lesson, *index));
        let start = bookmarked.or_else(last_done).unwrap_or(0);
        (start..count).chain(0..start).find(|index| !self.is_step_done(lesson, *index)).unwrap_or(0)
    }

    /// Opens a lesson where the learner left it, in their language.
    pub(super) fn reopen_lesson(&self, name: &str) -> Result<(ActiveLesson, Playback), String> {
        let lesson = match self.lesson_edition(name) {
            Some(edition) => LessonHandle::from(edition),
            None => lesson::find_lesson(name, self.folder.as_ref())?,
        };

        let step = self.step_to_reopen(&lesson);
        ActiveLesson::resume_past_broken_steps(lesson, step)
    }

    pub fn review_score(&self, review: &Lesson) -> ReviewScore {
        let answers = self.bookmark(review).review_answers;
        let mut score = ReviewScore::default();
        for (index, step) in review.steps.iter().enumerate() {
            match answers.get(&step.id) {
                Some(true) => score.correct_count += 1,
                Some(false) => score.missed.push(index),
                None => score.unscored.push(index),
            }
        }
        score
    }
}

impl State {
    /// Saves the open step as the learner's place in its lesson, together with the step's score.
    pub(super) fn update_bookmark(&mut self) {
        let Some(open) = self.lesson.as_ref().filter(|_| !self.is_counterexample_open()) else { return };
        let step = &open.current_step().id;
        let old = self.saved.bookmark(open.lesson());
        let mut new = Bookmark { step: Some(step.clone()), ..old.clone() };

        match &open.node_attempt {
            Some(attempt) if attempt.is_complete() => _ = new.node_scores.remove(step),
            Some(attempt) => new.node_scores.extend(attempt.score().map(|score| (step.clone(), score))),
            None => {}
        }
        match &open.attempt {
            Some(attempt) if attempt.is_solved() => _ = new.answers.remove(step),
            Some(attempt) => {
                new.answers.extend(attempt.unfinished_answer().map(|answer| (step.clone(), answer)))
            }
            None => {}
        }

        if open.lesson().is_review_lesson()
            && open.phase() == StepPhase::Done
            && !open.is_step_skipped
            && let Some(feedback) = open.answer_feedback(&self.playback)
        {
            new.review_answers.insert(step.clone(), feedback.right == Some(true));
        }

        if new != old {
            // Serialising plain data with string keys cannot fail.
            let text = serde_json::to_string(&new).unwrap_or_default();
            self.saved.store_text(&Key::Bookmark(open.lesson_id().to_owned()), text);
        }
    }

    /// Continues the open step's exercise from its saved score or answer, unless the learner has begun it since.
    pub(super) fn restore_exercise(&mut self) {
        let Some(open) = self.lesson.as_mut().filter(|open| open.current_step().has_exercise()) else {
            return;
        };
        let mut bookmark = self.saved.bookmark(open.lesson());
        let step = &open.current_step().id;
        let (score, answer) = (bookmark.node_scores.remove(step), bookmark.answers.remove(step));

        if let (Some(attempt), Some(score)) = (&mut open.node_attempt, score) {
            attempt.continue_from(score);
        }
        if let (Some(attempt), Some(answer)) = (&mut open.attempt, answer) {
            attempt.continue_from(answer);
        }
    }

    /// The index of the step that the learner had reached in the open lesson, if an earlier step is open now.
    pub fn later_step_to_reopen(&self) -> Option<usize> {
        let open = self.lesson.as_ref()?;
        let step = self.saved.step_to_reopen(open.lesson());
        let is_at_bookmark =
            self.saved.bookmark(open.lesson()).step.as_ref() == Some(&open.current_step().id);
        (step > open.step_index() && !is_at_bookmark).then_some(step)
    }

    /// Offers the way to the step that the learner had reached, after a link has opened an earlier one.
    pub(super) fn offer_later_step(&mut self) {
        let (Some(open), Some(step)) = (&self.lesson, self.later_step_to_reopen()) else { return };
        if self.stage == WindowLayoutMode::AllPanels {
            let reopen = Action::Lesson(LessonAction::Begin(open.lesson_id().to_owned()));
            let text = format!("You left this lesson at step {}.", step + 1);
            self.toasts.show_with_buttons(text, vec![("Go there", reopen)]);
        }
    }

    /// The navigation index of the review that the learner left in order to revisit the open lesson.
    pub fn review_to_return_to(&self) -> Option<u32> {
        let revisited = self.lesson.as_ref()?.lesson();
        // A jump to another step of the lesson adds a run to the history.
        let (index, earlier) = self
            .earlier_lessons()
            .find(|(_, earlier)| earlier.is_none_or(|earlier| earlier.id != revisited.id))?;
        let review = earlier.filter(|earlier| earlier.is_review_lesson())?;

        let mut reviewed = review.steps.iter().filter_map(|step| step.original_step_being_reviewed());
        (review.path == revisited.path || reviewed.any(|(lesson, _)| lesson.id == revisited.id))
            .then_some(index)
    }

    /// Returns to that review, exactly as the learner left it.
    pub(super) fn return_to_review(&mut self) {
        if let Some(index) = self.review_to_return_to() {
            self.navigate_to_history_index(index);
            self.toasts.replace_messages(String::new());
        }
    }
}
