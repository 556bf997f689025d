//! The home page's "Practice" section: the problems by topic, with the learner's best scores.

use eframe::egui::{Context, Id, Ui};

use super::thumbnail::{ThumbnailCache, ThumbnailSubject};
use super::tile::{self, LessonProgressMark, ThumbnailTile, TileGrid};
use super::{show_section_heading, show_tile_groups};
use crate::action::{AppPage, UiAction};
use crate::panels::{loading, progress_file};
use crate::state::State;
use crate::state::learning::practice::{Problem, problems};

/// Opens the home page at this section, which has no [`AppPage`] of its own because that released type cannot grow.
pub(in crate::panels) fn open(context: &Context, actions: &mut Vec<UiAction>) {
    context.data_mut(|data| data.insert_temp(request_id(), true));
    actions.push(UiAction::Open(Some(AppPage::Home)));
}

/// Returns true once after [`open`].
pub(super) fn take_scroll_request(context: &Context) -> bool {
    context.data_mut(|data| data.remove_temp::<bool>(request_id())).is_some()
}

fn request_id() -> Id {
    Id::unique("scroll to practice")
}

fn subtitle(problem: &Problem, best: Option<usize>) -> String {
    let minutes = problem.practice.minutes.unwrap_or_default();
    match (best, problem.practice.par) {
        (Some(best), Some(par)) => format!("Best {best}, par {par}"),
        (Some(_), None) => "Solved".to_owned(),
        (None, Some(par)) => format!("{minutes} min, par {par}"),
        (None, None) => format!("{minutes} min"),
    }
}

/// Shows the section, and returns its top y coordinate.
pub(super) fn show(
    ui: &mut Ui,
    state: &State,
    thumbnails: &mut ThumbnailCache,
    actions: &mut Vec<UiAction>,
) -> f32 {
    let best = |problem: &Problem| state.saved.best_score(&problem.assignment);
    let solved = problems().iter().filter_map(best).count();
    let note = if problems().is_empty() {
        String::new()
    } else {
        format!("{solved} of {} solved", problems().len())
    };
    let top = show_section_heading(ui, "Practice", &note);
    progress_file::show_links(ui, state, actions);
    loading::check_downloaded_or_show_status(ui, "the problems");
    let mut topics: Vec<(&str, Vec<&Problem>)> = Vec::new();
    for problem in problems() {
        match topics.iter_mut().find(|(topic, _)| *topic == problem.practice.topic) {
            Some((_, all)) => all.push(problem),
            None => topics.push((&problem.practice.topic, vec![problem])),
        }
    }
    let groups = Vec::from_iter(topics.iter().map(|(topic, all)| (*topic, all.len())));
    let next = state.saved.next_problem().map(|problem| &problem.assignment.title);
    show_tile_groups(
        ui,
        &groups,
        TileGrid::for_width(ui.available_width()),
        false,
        |ui, grid, rect, group, at| {
            let problem = topics[group].1[at];
            let (title, subtitle) = (&problem.assignment.title, subtitle(problem, best(problem)));
            let Some(given) = &problem.assignment.given else { return };
            let progress_mark = match best(problem) {
                Some(_) => LessonProgressMark::Done,
                None if next == Some(title) => LessonProgressMark::Recommended,
                None => LessonProgressMark::Unmarked,
            };
            let tile = ThumbnailTile {
                thumbnail_subject: ThumbnailSubject::Lab(given.run.lab()),
                title,
                subtitle: &subtitle,
                accessible_description: &format!("{}. {subtitle}", problem.practice.topic),
                progress_mark,
            };
            if tile::show_tile(ui, thumbnails, grid, rect, Id::unique(("problem", title)), &tile).clicked() {
                actions.push(problem.open_action());
            }
        },
    );
    top
}
