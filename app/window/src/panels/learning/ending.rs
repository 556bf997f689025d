//! The end of a lesson: its recap, its sources and where to go next.

use actions::Page;
use actions::command::MenuCommand;
use actions::page::PracticeSection;
use actions::{Action, LessonAction, SidePanelTab};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::Ui;
use state::learning::lesson::ActiveLesson;
use state::pages::routes::short_routes;
use state::pages::{core_course, gallery};
use state::storage::saved_state::SavedState;

use super::recap;

/// Shows what follows a lesson's takeaway: the recap of its terms, the source that it cites and links to related material.
pub(super) fn show(ui: &mut Ui, saved: &SavedState, active_lesson: &ActiveLesson, actions: &mut Vec<Action>) {
    let lesson = active_lesson.lesson();
    recap::show_lesson_recap(ui, lesson, actions);
    recap::show_sources(ui, &lesson.source);
    ui.add_space(spacing::STANDARD_GAP);
    crate::panels::loading::check_downloaded_or_show_status(ui, "the other lessons");
    // The primary button leads to a week's next lesson, so a week is listed only if its problem comes next.
    let mut routes = core_course::weeks();
    routes.retain(|week| week.stops.iter().rev().nth(1).is_some_and(|stop| stop.title() == lesson.title));
    routes.extend(short_routes());
    crate::panels::problems::practice::show_next_stops(ui, routes, &lesson.title, actions);
    // Leave out the next lesson, which already has the primary button.
    let next = active_lesson.main(saved).map(|main| Action::Lesson(main.ask));
    let links = lesson.next.iter().filter_map(|place| link_for_suggested_next_activity(place, &lesson.id));
    let links: Vec<_> = links.filter(|(_, action)| Some(action) != next.as_ref()).collect();
    if !links.is_empty() {
        ui.label(theme::secondary_text(ui, "Where to go next:"));
        for (name, action) in links {
            if widgets::wrapped_link(ui, &name).clicked() {
                actions.push(action);
            }
        }
        ui.add_space(spacing::STANDARD_GAP);
    }
    if Button::secondary("Break it yourself").full_width().show(ui).clicked() {
        actions.push(Action::Lesson(LessonAction::CloseLesson));
        actions.push(Action::ShowTab(SidePanelTab::ViolationSearch));
        // Resume playback so that the effects of the learner's faults are visible.
        actions.push(Action::Menu(MenuCommand::Play));
    }
    if lesson.steps.iter().any(lessons::LessonStep::is_programming_exercise)
        && Button::secondary("More programming lessons").full_width().show(ui).clicked()
    {
        actions.push(Action::Navigate(Page::Practice(PracticeSection::ProgrammingLessons)));
    }
    if Button::secondary("Copy link").full_width().show(ui).clicked() {
        actions.push(Action::Menu(MenuCommand::CopyLink));
    }
}

/// Resolves an entry of a lesson's `next` list to a link label and the action that the link performs. The entry is a lesson ID,
/// `failure <alias>` for an item in the failure gallery, or a lab ID followed by `name=value` settings. Returns `None` if it
/// matches nothing. The ID of the open lesson, `own_id`, stands for the lab of the same name.
fn link_for_suggested_next_activity(entry: &str, own_id: &str) -> Option<(String, Action)> {
    if let Some(asked) = entry.strip_prefix("failure ") {
        let failure =
            gallery::all_gallery_failures().find(|one| one.also.split(", ").any(|name| name == asked))?;
        // A failure's title ends with the name of the affected system.
        let whom = failure.title.rsplit(": ").next()?;
        return Some((whom.to_owned(), Action::PlayFailure(failure.title)));
    }
    if let Some(lesson) = lessons::find(entry).filter(|_| entry != own_id) {
        return Some((lesson.title.clone(), Action::Lesson(LessonAction::Begin(lesson.id.clone()))));
    }
    let mut words = entry.split_whitespace();
    let lab = catalog::lab(words.next()?)?;
    let mut run = run::Run::new(lab);
    let mut set = Vec::new();
    for assignment in words {
        run.parameters.assign(assignment).ok()?;
        if assignment == lessons::library::editions::PYTHON_SETTING {
            continue;
        }
        let (id, value) = assignment.split_once('=')?;
        let id = lab.names().current_id(sim::names::NameKind::Setting, id);
        let pothole = lab.potholes().iter().find(|pothole| pothole.id == id);
        let said = pothole.map_or_else(
            || lab.names().setting_heading(id, lab.names().current_choice(id, value)),
            |pothole| pothole.title.to_owned(),
        );
        set.push(said);
    }
    // Settings distinguish links to the same lab, so they take precedence over the subtitle.
    let about = if set.is_empty() { lab.about().subtitle.to_owned() } else { set.join(", ") };
    Some((format!("{} · {about}", lab.about().title), Action::OpenRun(Box::new(run))))
}
