//! The Labs page, which groups the labs by the problem that they demonstrate.

use actions::Action;
use actions::Page;
use eframe::egui::{Id, Ui};
use state::pages::home;

use super::thumbnail::{ThumbnailCache, ThumbnailSubject};
use super::tile::{self, LessonProgressMark, ThumbnailTile, TileGrid};
use super::{show_introduction, show_page_title};

pub(super) fn show(ui: &mut Ui, thumbnails: &mut ThumbnailCache, actions: &mut Vec<Action>) {
    show_page_title(ui, Page::Labs);
    show_introduction(
        ui,
        "Each lab is a running system that you can break. They are grouped by what can go wrong.",
    );

    let topics = home::labs_by_problem_topic();
    let groups: Vec<(&str, usize)> = topics.iter().map(|(name, labs)| (*name, labs.len())).collect();
    let grid = TileGrid::for_width_with_long_subtitles(ui.available_width());
    tile::show_tile_groups(ui, &groups, grid, false, |ui, grid, rect, group, index| {
        let lab = topics[group].1[index];
        let about = lab.about();
        let tile = ThumbnailTile {
            thumbnail_subject: ThumbnailSubject::Lab(lab),
            title: about.title,
            subtitle: about.subtitle,
            accessible_description: about.summary,
            progress_mark: LessonProgressMark::Unmarked,
        };
        let response = tile::show_tile(ui, thumbnails, grid, rect, Id::unique(("lab", about.id)), &tile);
        if response.on_hover_text(about.summary).clicked() {
            actions.push(Action::OpenLab(about.id));
        }
    });
}
