//! Shows lessons and problems as tiles, marked with the learner's progress.

use actions::Action;
use actions::ProblemKind;
use eframe::egui::{Id, Ui};
use lessons::Lesson;
use state::State;
use state::pages::home::LessonCompletion;
use state::pages::routes::{Route, Stop};
use state::problems::practice::Problem;
use state::storage::saved_state::SavedState;

use super::thumbnail::{ThumbnailCache, ThumbnailSubject};
use super::tile::{self, LessonProgressMark, ThumbnailTile, TileGrid};

/// The learner's progress, and what they should do next.
pub(super) struct Progress<'a> {
    pub state: &'a State,
    next_lesson: Option<&'static Lesson>,
    next_problem: Option<&'static Problem>,
}

impl<'a> Progress<'a> {
    /// Recommends a lesson, but no problem.
    pub fn of_course(state: &'a State) -> Self {
        Self { state, next_lesson: state.lesson_to_take_now(), next_problem: None }
    }

    pub fn mark(&self, stop: Stop) -> LessonProgressMark {
        let is_next = match stop {
            Stop::Lesson(lesson) => self.next_lesson.is_some_and(|next| next.id == lesson.id),
            Stop::Problem(problem) => self.next_problem.is_some_and(|next| next.id == problem.id),
        };
        match (is_done(self.state, stop), is_next) {
            (true, _) => LessonProgressMark::Done,
            (false, true) => LessonProgressMark::Recommended,
            (false, false) => LessonProgressMark::Unmarked,
        }
    }

    /// The few words below a stop's title.
    pub fn note(&self, stop: Stop, is_among_lessons: bool) -> String {
        match stop {
            Stop::Lesson(lesson) => {
                lesson_note(self.state, lesson, self.mark(stop) == LessonProgressMark::Recommended)
            }
            Stop::Problem(problem) => problem_note(&self.state.saved, problem, is_among_lessons),
        }
    }
}

/// Counts the finished stops, as in "3 of 5 done".
pub(super) fn describe_done<'a>(state: &State, stops: impl IntoIterator<Item = &'a Stop>) -> String {
    let finished = Vec::from_iter(stops.into_iter().map(|stop| is_done(state, *stop)));
    format!("{} of {} done", finished.iter().filter(|is_finished| **is_finished).count(), finished.len())
}

/// A stop's description for screen readers.
pub(super) fn describe_stop(stop: Stop, note: &str) -> String {
    let about = match stop {
        Stop::Lesson(lesson) => lesson.say.as_str(),
        Stop::Problem(problem) => problem.kind.title(),
    };
    format!("{note}. {about}")
}

fn is_done(state: &State, stop: Stop) -> bool {
    match stop {
        Stop::Lesson(lesson) => state.saved.has_finished_lesson(&lesson.id),
        Stop::Problem(problem) => state.saved.best_score(&problem.assignment).is_some(),
    }
}

/// Shows the tiles of one section. If `is_ordered` is set, lines connect the stops of each route. Returns the first tile's ID.
pub(super) fn show_tiles(
    ui: &mut Ui,
    state: &State,
    thumbnails: &mut ThumbnailCache,
    (section, routes): (&str, &[Route]),
    is_ordered: bool,
    actions: &mut Vec<Action>,
) -> Id {
    let next_problem = state.saved.next_problem(None).filter(|_| !is_ordered);
    let progress = Progress { next_problem, ..Progress::of_course(state) };
    let groups = Vec::from_iter(routes.iter().map(|route| (route.name.as_str(), route.stops.len())));
    let id = |group: usize, index: usize| Id::unique((section, group, index));
    let grid = TileGrid::for_width(ui.available_width());

    tile::show_tile_groups(ui, &groups, grid, is_ordered, |ui, grid, rect, group, index| {
        let stop = routes[group].stops[index];
        let thumbnail_subject = match stop {
            Stop::Lesson(lesson) => ThumbnailSubject::Lesson(&lesson.id),
            Stop::Problem(problem) => {
                let Some(given) = &problem.assignment.given else { return };
                ThumbnailSubject::Problem(stop.title(), &given.run)
            }
        };
        let subtitle = progress.note(stop, is_ordered);
        let tile = ThumbnailTile {
            thumbnail_subject,
            title: stop.title(),
            subtitle: &subtitle,
            accessible_description: &describe_stop(stop, &subtitle),
            progress_mark: progress.mark(stop),
        };
        if tile::show_tile(ui, thumbnails, grid, rect, id(group, index), &tile).clicked() {
            actions.push(stop.open_action());
        }
    });
    id(0, 0)
}

fn lesson_note(state: &State, lesson: &Lesson, is_next: bool) -> String {
    let is_open = state.lesson.as_ref().is_some_and(|open| open.lesson_id() == lesson.id);
    match state.lesson_completion(lesson) {
        LessonCompletion::Finished => "Done".to_owned(),
        // The welcome screen has the first lesson open, but the visitor has not begun it.
        _ if is_open && state.is_welcome_screen() => "Start here".to_owned(),
        LessonCompletion::Steps(steps) => format!("{steps} of {} steps", lesson.steps.len()),
        LessonCompletion::NotStarted if is_open => "In progress".to_owned(),
        LessonCompletion::NotStarted if is_next => "Next".to_owned(),
        LessonCompletion::NotStarted => format!("{} steps", lesson.steps.len()),
    }
}

/// The learner's best score, or else how hard the problem is. Among lessons, its kind takes the place of its difficulty.
fn problem_note(saved: &SavedState, problem: &Problem, is_among_lessons: bool) -> String {
    let minutes = problem.practice.minutes.unwrap_or_default();
    match (saved.best_score(&problem.assignment), problem.practice.par) {
        (Some(best), Some(par)) => format!("Best {best}, par {par}"),
        (Some(_), None) if problem.kind == ProblemKind::FindTheBug => "Solved".to_owned(),
        (Some(best), None) => format!("Best: {}", sim::kit::pluralize(best as u64, "attempt")),
        (None, _) if is_among_lessons => format!("{}, {minutes} min", problem.kind.title()),
        (None, _) => format!("{}, {minutes} min", problem.difficulty()),
    }
}
