//! The row of dots that shows a lesson's progress. Clicking a dot opens its step. A small window has them in a menu.

use actions::{Action, LessonAction};
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::{Align, Atom, Button, CursorIcon, Label, Layout, Popup, Role, Sense, Stroke, Ui, vec2};
use lessons::library::step_references::format_step_reference;
use state::State;
use state::learning::lesson::ActiveLesson;

const MENU_WIDTH: f32 = 300.0;

pub(super) fn show(ui: &mut Ui, state: &State, active_lesson: &ActiveLesson, actions: &mut Vec<Action>) {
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
            actions.push(Action::Lesson(LessonAction::Begin(format_step_reference(&lesson.id, &step.id))));
        }
        widgets::with_tooltip(dot, &step.title, "").on_hover_cursor(CursorIcon::PointingHand);
    }
}

/// Shows the lesson's title and the current step, such as `3 of 8`, for the top bar.
pub fn show_title_and_step(ui: &mut Ui, active_lesson: &ActiveLesson) {
    let lesson = active_lesson.lesson();
    let count = format!("{} of {}", active_lesson.step_index() + 1, lesson.steps.len());
    ui.label(theme::secondary_text(ui, count));
    ui.with_layout(Layout::left_to_right(Align::Center), |ui| {
        ui.add(Label::new(theme::subtitle_text(lesson.title.as_str())).truncate());
    });
}

/// Shows the current step, such as `3 of 8`, and the lesson's title, from right to left. The step opens a menu of all steps, whose
/// rows are large enough for a finger.
pub(in crate::panels) fn show_menu_and_title(
    ui: &mut Ui,
    state: &State,
    active_lesson: &ActiveLesson,
    actions: &mut Vec<Action>,
) {
    let lesson = active_lesson.lesson();
    if !lessons::lesson_exists(&lesson.id) {
        return show_title_and_step(ui, active_lesson);
    }

    let link =
        widgets::text_link(ui, &format!("{} of {}", active_lesson.step_index() + 1, lesson.steps.len()));
    Popup::menu(&link).show(|ui| {
        widgets::show_scrollable_menu(ui, &link, |ui| {
            ui.set_max_width(MENU_WIDTH);
            for index in 0..lesson.steps.len() {
                ui.horizontal(|ui| show_menu_row(ui, state, active_lesson, index, actions));
            }
        });
    });
    ui.with_layout(Layout::left_to_right(Align::Center), |ui| {
        ui.add(Label::new(theme::subtitle_text(lesson.title.as_str())).truncate());
    });
}

fn show_menu_row(
    ui: &mut Ui,
    state: &State,
    active_lesson: &ActiveLesson,
    index: usize,
    actions: &mut Vec<Action>,
) {
    let lesson = active_lesson.lesson();
    let step = &lesson.steps[index];
    let is_current = index == active_lesson.step_index();

    let palette = theme::palette(ui);
    let centre = ui.allocate_space(vec2(spacing::ICON_SIZE, theme::control_height(ui))).1.center();
    if is_current {
        ui.painter().circle_filled(centre, 5.0, palette.accent);
    } else if state.saved.is_step_done(lesson, index) {
        ui.painter().circle_filled(centre, 4.0, palette.holds);
    } else {
        ui.painter().circle_stroke(centre, 3.5, Stroke::new(spacing::HAIRLINE_WIDTH, palette.faint));
    }

    let button = Button::new((format!("{}. {}", index + 1, step.title), Atom::grow())).truncate();
    if ui.add(button.min_size(vec2(ui.available_width(), theme::control_height(ui)))).clicked() && !is_current
    {
        actions.push(Action::Lesson(LessonAction::Begin(format_step_reference(&lesson.id, &step.id))));
    }
}
