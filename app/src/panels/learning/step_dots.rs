//! The row of dots that shows a lesson's progress. Clicking a dot opens its step.

use eframe::egui::{CursorIcon, Rect, Role, Sense, Ui, pos2, vec2};
use lessons::step_references::format_step_reference;

use crate::action::{LessonAction, UiAction};
use crate::state::State;
use crate::state::learning::lesson::ActiveLesson;
use crate::{theme, widgets};

/// Where [`widgets::progress_dots_with_skips`] puts the first dot's centre, and how far apart it puts the dots, in points.
const FIRST_DOT_OFFSET: f32 = 6.0;
const DOT_SPACING: f32 = 18.0;

pub(super) fn show(ui: &mut Ui, state: &State, active_lesson: &ActiveLesson, actions: &mut Vec<UiAction>) {
    let lesson = active_lesson.lesson();
    let current = active_lesson.step_index();
    let progress = state.saved.progress.get(&lesson.id);
    let is_done =
        |index: &usize| progress.is_some_and(|progress| progress.done.contains(&lesson.steps[*index].id));
    let skipped: Vec<usize> = (0..current).filter(|index| !is_done(index)).collect();
    let row = widgets::progress_dots_with_skips(ui, current, lesson.steps.len(), &skipped);

    // A narrow row has no dots, and only the steps of a known lesson can be opened by name.
    if row.rect.width() < lesson.steps.len() as f32 * DOT_SPACING || !lessons::lesson_exists(&lesson.id) {
        return;
    }

    for (index, step) in lesson.steps.iter().enumerate().filter(|(index, _)| *index != current) {
        let centre =
            pos2(row.rect.left() + FIRST_DOT_OFFSET + index as f32 * DOT_SPACING, row.rect.center().y);
        let target = Rect::from_center_size(centre, vec2(DOT_SPACING, row.rect.height()));
        // The keyboard has Back and Skip, so the dots add no tab stops.
        let dot = ui.interact(target, row.id.with(index), Sense::CLICK);
        widgets::set_accessible_name(ui, &dot, Role::Link, &format!("Go to step {}", index + 1));

        if dot.hovered() {
            ui.painter().circle_filled(centre, 5.0, theme::palette(ui).text);
        }
        if dot.clicked() {
            actions.push(UiAction::Lesson(LessonAction::Begin(format_step_reference(&lesson.id, &step.id))));
        }
        widgets::with_tooltip(dot, &step.title, "").on_hover_cursor(CursorIcon::PointingHand);
    }
}
