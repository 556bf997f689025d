//! A review's score, the links to what the learner should revise, and the way back from those links.

use actions::{Action, LessonAction, StudyAction};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::Ui;
use lessons::library::step_references::{format_step_reference, split_lesson_and_step};
use lessons::{Lesson, LessonStep};
use state::State;

/// Shows the score and what to revise, and returns the score as text. Shows nothing before the first answer.
pub(super) fn show_score(
    ui: &mut Ui,
    state: &State,
    review: &Lesson,
    actions: &mut Vec<Action>,
) -> Option<String> {
    let score = state.saved.review_score(review);
    if score.unscored.len() == review.steps.len() {
        return None;
    }

    let heading = format!("Your score: {} of {}", score.correct_count, review.steps.len());
    widgets::heading(ui, 3, theme::title_text(&heading));
    if score.correct_count == review.steps.len() {
        ui.label(theme::muted_text(ui, "You have nothing to revise."));
    }

    if !score.missed.is_empty() {
        ui.add_space(spacing::STANDARD_GAP);
        ui.label(theme::heading_text("What to revise"));
    }
    for index in score.missed {
        ui.label(theme::secondary_text(ui, question_title(review, index)));
        show_revisit_link(ui, &review.steps[index], actions);
        ui.add_space(spacing::TIGHT_GAP);
    }

    if !score.unscored.is_empty() {
        ui.add_space(spacing::STANDARD_GAP);
        ui.label(theme::heading_text("Not scored yet"));
    }
    for index in score.unscored {
        if widgets::wrapped_link(ui, &question_title(review, index)).clicked() {
            let question = format_step_reference(&review.id, &review.steps[index].id);
            actions.push(Action::Lesson(LessonAction::Begin(question)));
        }
    }
    Some(heading)
}

fn question_title(review: &Lesson, index: usize) -> String {
    format!("Question {}: {}", index + 1, review.steps[index].title)
}

/// Shows a link to the lesson step that teaches the answer to `question`, if that is a review's question.
pub(super) fn show_revisit_link(ui: &mut Ui, question: &LessonStep, actions: &mut Vec<Action>) {
    let Some((lesson, step)) = question.original_step_being_reviewed() else { return };
    let note = split_lesson_and_step(&question.id).1.and_then(|id| lesson.note(id));
    let title = note.as_ref().map_or(&step.title, |(_, note)| &note.title);

    if widgets::wrapped_link(ui, &format!("Revisit “{title}” in “{}”", lesson.title)).clicked() {
        actions.push(Action::Lesson(LessonAction::Begin(question.id.clone())));
    }
}

/// The height that [`show_way_back`] takes, in points.
pub(super) fn way_back_height(ui: &Ui, state: &State) -> f32 {
    state.review_to_return_to().map_or(0.0, |_| theme::control_height(ui) + ui.spacing().item_spacing.y)
}

/// Shows the button that returns to a review, if the learner came from one.
pub(super) fn show_way_back(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    if state.review_to_return_to().is_some() && Button::secondary("Back to the review").show(ui).clicked() {
        actions.push(Action::Study(StudyAction::ReturnToReview));
    }
}
