//! The Practice page: the problems by kind, topic and difficulty, with the learner's best scores.

use eframe::egui::Ui;
use lessons::LessonStep;

use super::thumbnail::ThumbnailCache;
use super::{project, routes, show_section_heading};
use crate::action::UiAction;
use crate::panels::loading;
use crate::panels::pages::progress_file;
use crate::state::State;
use crate::state::pages::home::learning_paths;
use crate::state::pages::practice::PracticeSection;
use crate::state::pages::routes::{Route, Stop};
use crate::state::problems::practice::{Problem, ProblemKind, problems};
use crate::theme::{self, spacing};
use crate::widgets::{self, Button};

const MAX_FILTER_WIDTH: f32 = 360.0;

/// Shows the heading, and a button for each section. The open section's button takes the focus if `takes_focus` is set.
pub(super) fn show_sections(
    ui: &mut Ui,
    state: &State,
    takes_focus: bool,
    filter: &mut String,
    actions: &mut Vec<UiAction>,
) {
    let solved = problems().iter().filter_map(|problem| state.saved.best_score(&problem.assignment)).count();
    let note = if state.shown_practice_section() == Some(PracticeSection::Project) {
        project::describe_progress(&state.saved)
    } else if problems().is_empty() {
        String::new()
    } else if state.shown_practice_section() == Some(PracticeSection::ProgrammingLessons) {
        let stops = Vec::from_iter(programming_lessons().into_iter().flat_map(|path| path.stops));
        format!(
            "{} of {} lessons done",
            stops.iter().filter(|stop| routes::is_done(state, **stop)).count(),
            stops.len()
        )
    } else {
        format!("{solved} of {} problems solved", problems().len())
    };
    show_section_heading(ui, "Practice", &note);
    ui.horizontal_wrapped(|ui| {
        for section in PracticeSection::all() {
            let is_open = state.shown_practice_section() == Some(section);
            // A filter lists problems of every kind.
            let button =
                Button::secondary(section.title()).selected(is_open && filter.trim().is_empty()).show(ui);
            if is_open && takes_focus {
                button.request_focus();
            }
            if button.clicked() {
                filter.clear();
                actions.push(section.open_action());
            }
        }
    });
    ui.add_space(spacing::WIDE_GAP);
}

pub(super) fn show_problems(
    ui: &mut Ui,
    state: &State,
    thumbnails: &mut ThumbnailCache,
    section: PracticeSection,
    filter: &mut String,
    actions: &mut Vec<UiAction>,
) {
    if !loading::check_downloaded_or_show_status(ui, "the problems") {
        return;
    }
    ui.scope(|ui| {
        ui.set_max_width(ui.available_width().min(MAX_FILTER_WIDTH));
        let field = widgets::text_field(ui, filter, "Find a problem", "Find a problem");
        if field.lost_focus()
            && ui.input(|input| input.key_pressed(eframe::egui::Key::Enter))
            && let [kind] = &matching(filter)[..]
            && let [only] = &kind.stops[..]
        {
            actions.push(only.open_action());
        }
    });
    ui.add_space(spacing::STANDARD_GAP);
    let (description, topics) = match section {
        _ if !filter.trim().is_empty() => {
            let found = matching(filter);
            (if found.is_empty() { "No problem matches." } else { "Matching problems of every kind:" }, found)
        }
        PracticeSection::Problems(kind) => (kind.description(), by_topic(kind)),
        PracticeSection::ProgrammingLessons => {
            ("Lessons in which you write a program, and Potholes tests it.", programming_lessons())
        }
        PracticeSection::Project => {
            project::show_stages(ui, &state.saved, actions);
            return show_footer(ui, state, actions);
        }
    };
    ui.label(theme::body_text(description));
    ui.add_space(spacing::STANDARD_GAP);
    routes::show_tiles(ui, state, thumbnails, (section.title(), &topics), false, actions);
    show_footer(ui, state, actions);
}

fn show_footer(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) {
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

/// The problems that have every word of `filter` in their title, topic or lab, grouped by kind.
fn matching(filter: &str) -> Vec<Route> {
    let filter = filter.to_lowercase();
    let is_match = |problem: &&Problem| {
        let lab = problem.assignment.given.as_ref().map_or("", |given| given.run.lab().about().title);
        let text = format!("{} {} {lab}", problem.assignment.title, problem.practice.topic).to_lowercase();
        filter.split_whitespace().all(|word| text.contains(word))
    };
    let of_kind = |kind: ProblemKind| Route {
        name: kind.title().to_owned(),
        stops: problems().iter().filter(|it| it.kind == kind).filter(is_match).map(Stop::Problem).collect(),
    };
    ProblemKind::ALL.into_iter().map(of_kind).filter(|group| !group.stops.is_empty()).collect()
}

/// The lessons in which the learner writes a program, grouped by learning path.
fn programming_lessons() -> Vec<Route> {
    let paths = learning_paths().into_iter().map(|mut path| {
        path.lessons.retain(|lesson| lesson.steps.iter().any(LessonStep::is_programming_exercise));
        Route::of_lessons(path.name, &path.lessons)
    });
    paths.filter(|path| !path.stops.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_filter_finds_problems_of_every_kind_but_not_by_their_answers() {
        let kinds = |filter| Vec::from_iter(matching(filter).into_iter().map(|group| group.name));
        assert_eq!(kinds("Holders  two"), ["Break it", "Find the bug"]);
        assert_eq!(kinds("tombstone"), [""; 0]);
    }
}
