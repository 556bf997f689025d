//! The Practice page: the problems by kind, topic and difficulty, with the learner's best scores.

use eframe::egui::Ui;
use lessons::LessonStep;

use super::thumbnail::ThumbnailCache;
use super::{routes, show_section_heading};
use crate::action::UiAction;
use crate::command::Command;
use crate::panels::pages::progress_file;
use crate::panels::{loading, top_bar};
use crate::state::State;
use crate::state::pages::home::learning_paths;
use crate::state::pages::practice::PracticeSection;
use crate::state::pages::routes::{Route, Stop};
use crate::state::problems::practice::{ProblemKind, problems};
use crate::theme::{self, spacing};
use crate::widgets::Button;

/// Shows the heading, and a button for each section. The open section's button takes the focus if `takes_focus` is set.
pub(super) fn show_sections(ui: &mut Ui, state: &State, takes_focus: bool, actions: &mut Vec<UiAction>) {
    let solved = problems().iter().filter_map(|problem| state.saved.best_score(&problem.assignment)).count();
    let note = if problems().is_empty() {
        String::new()
    } else {
        format!("{solved} of {} solved", problems().len())
    };
    show_section_heading(ui, "Practice", &note);
    ui.horizontal_wrapped(|ui| {
        for section in PracticeSection::all() {
            let is_open = state.shown_practice_section() == Some(section);
            let button = Button::secondary(section.title()).selected(is_open).show(ui);
            if is_open && takes_focus {
                button.request_focus();
            }
            if button.clicked() {
                actions.push(section.open_action());
            }
        }
        if top_bar::command_icon_button(ui, Command::OpenCommandPalette).clicked() {
            actions.push(UiAction::Window(Command::OpenCommandPalette));
        }
    });
    ui.add_space(spacing::WIDE_GAP);
}

pub(super) fn show_problems(
    ui: &mut Ui,
    state: &State,
    thumbnails: &mut ThumbnailCache,
    section: PracticeSection,
    actions: &mut Vec<UiAction>,
) {
    if !loading::check_downloaded_or_show_status(ui, "the problems") {
        return;
    }
    let (description, topics) = match section {
        PracticeSection::Problems(kind) => (kind.description(), by_topic(kind)),
        PracticeSection::ProgrammingLessons => {
            ("Build a node from scratch, in a lesson that tests it.", programming_lessons())
        }
    };
    ui.label(theme::body_text(description));
    ui.add_space(spacing::STANDARD_GAP);
    routes::show_tiles(ui, state, thumbnails, (section.title(), &topics), false, actions);
    progress_file::show_links(ui, state, actions);
    ui.add_space(spacing::SECTION_GAP);
}

/// The problems of one kind, grouped by topic, with the easiest first.
fn by_topic(kind: ProblemKind) -> Vec<Route> {
    let mut topics: Vec<Route> = Vec::new();
    for problem in problems().iter().filter(|problem| problem.kind == kind) {
        match topics.iter_mut().find(|topic| topic.name == problem.practice.topic) {
            Some(topic) => topic.stops.push(Stop::Problem(problem)),
            None => topics
                .push(Route { name: problem.practice.topic.clone(), stops: vec![Stop::Problem(problem)] }),
        }
    }
    topics
}

/// The lessons in which the learner writes a program, grouped by learning path.
fn programming_lessons() -> Vec<Route> {
    let paths = learning_paths().into_iter().map(|mut path| {
        path.lessons.retain(|lesson| lesson.steps.iter().any(LessonStep::is_programming_exercise));
        Route::of_lessons(path.name, &path.lessons)
    });
    paths.filter(|path| !path.stops.is_empty()).collect()
}
