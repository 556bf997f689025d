//! The row of dots that shows a lesson's progress. Clicking a dot opens its step.

use eframe::egui::{CursorIcon, Role, Sense, Ui};
use lessons::step_references::format_step_reference;

use crate::action::{LessonAction, UiAction};
use crate::state::State;
use crate::state::learning::lesson::ActiveLesson;
use crate::theme;
use crate::widgets;

pub(super) fn show(ui: &mut Ui, state: &State, active_lesson: &ActiveLesson, actions: &mut Vec<UiAction>) {
    let lesson = active_lesson.lesson();
    let current = active_lesson.step_index();
    let is_done = |index| state.saved.is_step_done(lesson, index);
    let row = widgets::progress_dots(ui, current, lesson.steps.len(), &is_done);

    // A narrow row has no dots, and only the steps of a known lesson can be opened by name.
    let has_dots = row.rect.contains(widgets::progress_dot_rect(row.rect, lesson.steps.len()).center());
    if !has_dots || !lessons::lesson_exists(&lesson.id) {
        return;
    }

    for (index, step) in lesson.steps.iter().enumerate().filter(|(index, _)| *index != current) {
        let target = widgets::progress_dot_rect(row.rect, index);
        // The keyboard has Back and Skip, so the dots add no tab stops.
        let dot = ui.interact(target, row.id.with(index), Sense::CLICK);
        widgets::set_accessible_name(ui, &dot, Role::Link, &format!("Go to step {}", index + 1));

        if dot.hovered() {
            ui.painter().circle_filled(target.center(), 5.0, theme::palette(ui).text);
        }
        if dot.clicked() {
            actions.push(UiAction::Lesson(LessonAction::Begin(format_step_reference(&lesson.id, &step.id))));
        }
        widgets::with_tooltip(dot, &step.title, "").on_hover_cursor(CursorIcon::PointingHand);
    }
}
