//! The Practice page: the problems by kind, topic and difficulty, with the learner's best scores.

use actions::Action;
use actions::Page;
use actions::ProblemKind;
use actions::page::PracticeSection;
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::Ui;
use lessons::LessonStep;
use state::State;
use state::pages::home::learning_paths;
use state::pages::routes::{Route, Stop};
use state::problems::practice::{Problem, problems};

use super::thumbnail::ThumbnailCache;
use super::{routes, show_introduction, show_section_buttons};
use crate::panels::command_palette::announce;
use crate::panels::pages::progress_file;

const MAX_FILTER_WIDTH: f32 = 360.0;

/// Shows the introduction, a button for each section, and the learner's progress.
pub(super) fn show_sections(
    ui: &mut Ui,
    state: &State,
    open: PracticeSection,
    is_arriving: bool,
    filter: &mut String,
    actions: &mut Vec<Action>,
) {
    let note = if open == PracticeSection::ProgrammingLessons {
        routes::describe_done(state, programming_lessons().iter().flat_map(|path| &path.stops))
    } else {
        let solved = problems().iter().filter_map(|problem| state.saved.best_score(&problem.assignment));
        format!("{} of {} problems solved", solved.count(), problems().len())
    };

    show_introduction(
        ui,
        "Problems to solve on your own. Potholes checks each answer and keeps your best score.",
    );
    let mut sections = Vec::from(ProblemKind::ALL.map(|kind| (kind.title(), Page::problems(kind))));
    sections.push(("Write it yourself", Page::Practice(PracticeSection::ProgrammingLessons)));

    // A filter lists problems of every kind.
    let open = filter.trim().is_empty().then_some(Page::Practice(open));
    if let Some(section) = show_section_buttons(ui, &sections, open, &note, is_arriving) {
        filter.clear();
        actions.push(Action::Navigate(section));
    }
    ui.add_space(spacing::STANDARD_GAP);
}

pub(super) fn show_problems(
    ui: &mut Ui,
    state: &State,
    thumbnails: &mut ThumbnailCache,
    section: PracticeSection,
    filter: &mut String,
    actions: &mut Vec<Action>,
) {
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

    let is_filtered = !filter.trim().is_empty();
    let (description, topics) = match section {
        _ if is_filtered => {
            let found = matching(filter);
            let count: usize = found.iter().map(|kind| kind.stops.len()).sum();
            (format!("{} found.", sim::kit::pluralize(count as u64, "problem")), found)
        }
        PracticeSection::Problems(kind) => (kind.description().to_owned(), by_topic(kind)),
        PracticeSection::ProgrammingLessons => {
            ("Lessons in which you write a program, and Potholes tests it.".to_owned(), programming_lessons())
        }
    };
    let label = ui.label(theme::body_text(description));
    if is_filtered {
        announce(ui, &label);
    }
    ui.add_space(spacing::STANDARD_GAP);

    routes::show_tiles(ui, state, thumbnails, ("practice", &topics), false, actions);
    progress_file::show_links(ui, state, actions);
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

/// The problems in whose title, topic, lab or difficulty each word of `filter` begins a word, grouped by kind.
fn matching(filter: &str) -> Vec<Route> {
    let words = |text: &str| {
        Vec::from_iter(text.to_lowercase().split(|c: char| !c.is_alphanumeric()).map(str::to_owned))
    };
    let typed = words(filter);
    let is_match = |problem: &&Problem| {
        let lab = problem.assignment.given.as_ref().map_or("", |given| given.run.lab().about().title);
        let known =
            words(&[&problem.assignment.title, &problem.practice.topic, lab, problem.difficulty()].join(" "));
        typed.iter().all(|start| known.iter().any(|word| word.starts_with(start)))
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

    #[test]
    fn a_difficulty_finds_its_problems_and_no_others() {
        for difficulty in ["Easy", "Medium", "Hard"] {
            let found =
                Vec::from_iter(matching(difficulty).into_iter().flat_map(|kind| kind.stops).map(Stop::title));
            let wanted = problems().iter().filter(|problem| problem.difficulty() == difficulty);
            assert_eq!(found, Vec::from_iter(wanted.map(|problem| problem.assignment.title.as_str())));
        }
    }
}
