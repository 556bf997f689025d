//! The Lessons page: the core course by week, the electives by learning path, and the short routes.

use actions::Action;
use actions::Page;
use actions::page::LessonSection;
use drawing::theme::spacing;
use eframe::egui::{Align, Rect, Ui, style::ScrollAnimation, vec2};
use state::State;
use state::pages::routes::{Route, short_routes};
use state::pages::{core_course, home};

use super::thumbnail::ThumbnailCache;
use super::{front, routes, show_introduction, show_section_buttons, show_section_heading};
use crate::panels::pages::progress_file;

const SECTIONS: [(&str, Page); 3] = [
    ("Core course", Page::LESSONS),
    ("Electives", Page::Lessons(LessonSection::Electives)),
    ("Short routes", Page::Lessons(LessonSection::Routes)),
];

pub(super) fn show(
    ui: &mut Ui,
    state: &State,
    thumbnails: &mut ThumbnailCache,
    section: LessonSection,
    is_arriving: bool,
    actions: &mut Vec<Action>,
) {
    let (section, week) = match section {
        LessonSection::Week(week) => (LessonSection::Core, Some(week)),
        _ => (section, None),
    };
    let (description, all) = match section {
        LessonSection::Core | LessonSection::Week(_) => {
            ("Twelve weeks that assume no background. Each ends with a problem.", core_course::weeks())
        }
        LessonSection::Electives => {
            let paths = home::electives().into_iter().map(|path| Route::of_lessons(path.name, &path.lessons));
            ("Paths that go deeper into one subject. Take them in any order.", paths.collect())
        }
        LessonSection::Routes => ("Lessons and problems for when time is short.", short_routes()),
    };

    show_introduction(ui, description);
    let done = routes::describe_done(state, all.iter().flat_map(|route| &route.stops));
    // The focus would scroll the page away from a week.
    let is_at_top = is_arriving && week.is_none();
    let clicked = show_section_buttons(ui, &SECTIONS, Some(Page::Lessons(section)), &done, is_at_top);
    actions.extend(clicked.map(Action::Navigate));

    if section == LessonSection::Core {
        front::show_imported_lessons(ui, &state.saved, actions);
    }

    for (number, route) in (1..).zip(all) {
        let top = ui.cursor().min;
        show_section_heading(ui, &route.name, "");
        let tiles = [Route { name: String::new(), stops: route.stops }];
        let first = routes::show_tiles(ui, state, thumbnails, (&route.name, &tiles), true, actions);
        if is_arriving && week == Some(number) {
            let line = Rect::from_min_size(top, vec2(1.0, 1.0));
            ui.scroll_to_rect_animation(line, Some(Align::Min), ScrollAnimation::none());
            ui.memory_mut(|memory| memory.request_focus(first));
        }
    }

    ui.add_space(spacing::WIDE_GAP);
    progress_file::show_links(ui, state, actions);
}
