//! The home page, and the pages of lessons, problems, labs, failures and the project. They share a header, and take the run's place.
//!
//! Every item has an accessible name and can be reached with Tab or by touch. Off-screen items keep their names but are not
//! painted.

mod failures;
mod flow_layout;
mod front;
mod header;
mod labs;
mod lesson_list;
mod one_fault;
mod practice;
mod project;
mod resume_card;
mod routes;
#[cfg(test)]
mod tests;
mod thumbnail;
mod tile;
mod weeks;

use actions::Action;
use actions::Page;
use actions::within::Within;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{CentralPanel, Event, Key, Label, Rect, ScrollArea, Ui, UiBuilder, pos2, vec2};
use state::State;

use self::thumbnail::ThumbnailCache;
use crate::panels::command_palette::CommandSearch;
use crate::panels::loading;

/// The maximum width of a page, in points.
const MAX_PAGE_WIDTH: f32 = 1_120.0;
/// The maximum width of a page's introduction, in points.
const MAX_TEXT_WIDTH: f32 = 720.0;

/// The state of the home page and of the pages beside it: the search and the cached thumbnails.
#[derive(Default)]
pub struct HomePage {
    search_field: CommandSearch,
    /// The home page's latest query, with the index of its entry in the browser's history. Back restores the query, but the
    /// logo makes a new entry, which starts without one.
    last_search: Option<(u32, String)>,
    thumbnails: ThumbnailCache,
    /// The page that the previous frame showed.
    last_page: Option<Page>,
    /// Whether the page has yet to be shown with its contents, which may still be downloading.
    is_arriving: bool,
    problem_filter: String,
    lineup: drawing::requests::lineup::LineupView,
}

impl HomePage {
    /// Focuses the home page's search field and applies `typed_events`, the key presses and text that arrived before it had the
    /// focus.
    pub fn focus_search(&mut self, typed_events: &[Event]) {
        self.search_field.focus_with_early_input(typed_events);
    }

    /// Resets the search after the user has left the page.
    pub fn reset_search_and_scroll(&mut self) {
        if self.last_page.take().is_some() {
            self.search_field.clear();
        }
    }

    /// Shows the page that `section` names.
    pub fn show(
        &mut self,
        ui: &mut Ui,
        state: &State,
        page: Page,
        is_phone: bool,
        actions: &mut Vec<Action>,
    ) {
        self.thumbnails.begin_frame();
        let is_new = self.last_page.replace(page) != Some(page);
        if is_new {
            self.is_arriving = true;
            self.problem_filter.clear();
            if page != Page::Home {
                self.search_field.clear();
            }
        }

        let entry = state.browser_entry_index();
        let earlier_search = self.last_search.take_if(|(searched_in, _)| *searched_in == entry);
        if let Some((_, query)) = earlier_search.filter(|_| is_new && page == Page::Home) {
            self.search_field.restore_query(&query);
        }

        header::show(ui, state, page, is_phone, actions);
        CentralPanel::default().frame(theme::canvas_background_frame(ui)).show(ui, |ui| {
            // A list keeps its scroll position for the way back, but the home page opens on its search field.
            let mut area = ScrollArea::vertical().id_salt(("home", page)).animated(false);
            if is_new && page == Page::Home {
                area = area.vertical_scroll_offset(0.0);
            }
            area.auto_shrink([false, false]).show(ui, |ui| {
                let margin = if is_phone { spacing::WIDE_GAP } else { spacing::SECTION_GAP };
                let width = (ui.available_width() - 2.0 * margin).within(120.0, MAX_PAGE_WIDTH).floor();
                let left = ((ui.available_width() - width) / 2.0).max(0.0).floor();
                let room = ui.available_rect_before_wrap();
                let column =
                    Rect::from_min_size(pos2(room.left() + left, room.top()), vec2(width, room.height()));
                ui.scope_builder(UiBuilder::new().max_rect(column), |ui| {
                    ui.set_width(width);
                    ui.add_space(if is_phone { spacing::WIDE_GAP } else { 36.0 });
                    self.show_body(ui, state, page, actions);
                    ui.add_space(spacing::SECTION_GAP);
                });
            });
        });

        if !self.search_field.is_query_blank() {
            self.last_search = Some((entry, self.search_field.query().to_owned()));
        }

        let escaped = ui.input(|input| input.key_pressed(Key::Escape));
        if escaped && state.overlay.is_none() {
            match self.search_field.is_query_blank() {
                true => actions.push(Action::Close),
                false => self.search_field.clear(),
            }
        }
    }

    fn show_body(&mut self, ui: &mut Ui, state: &State, page: Page, actions: &mut Vec<Action>) {
        let thumbnails = &mut self.thumbnails;
        let contents = match page {
            Page::Home => return front::show(ui, state, &mut self.search_field, thumbnails, actions),
            Page::Labs => return labs::show(ui, thumbnails, actions),
            Page::Lessons(_) => "the lessons",
            Page::Practice(_) => "the problems",
            Page::Failures => "the failures",
            Page::OneFault => "the systems",
            Page::Project => "the project",
        };
        show_page_title(ui, page);
        if !loading::check_downloaded_or_show_status(ui, contents) {
            return;
        }

        // The code of these pages arrives with their contents.
        let is_arriving = std::mem::take(&mut self.is_arriving);
        run::on_demand::call(|| match page {
            Page::Home | Page::Labs => {}
            Page::Lessons(section) => lesson_list::show(ui, state, thumbnails, section, is_arriving, actions),
            Page::Practice(section) => {
                practice::show_sections(ui, state, section, is_arriving, &mut self.problem_filter, actions);
                practice::show_problems(ui, state, thumbnails, section, &mut self.problem_filter, actions);
            }
            Page::Failures => failures::show(ui, thumbnails, actions),
            Page::OneFault => one_fault::show(ui, state, &mut self.lineup, actions),
            Page::Project => project::show(ui, state, thumbnails, actions),
        });
    }
}

fn show_page_title(ui: &mut Ui, page: Page) {
    widgets::heading(ui, 1, theme::headline_text(page.title()));
}

/// Shows the sentences below a page's title.
fn show_introduction(ui: &mut Ui, text: &str) {
    ui.scope(|ui| {
        ui.set_max_width(ui.available_width().min(MAX_TEXT_WIDTH));
        ui.label(theme::muted_text(ui, text));
    });
    ui.add_space(spacing::WIDE_GAP);
}

fn show_section_heading(ui: &mut Ui, name: &str, note: &str) {
    ui.add_space(spacing::SECTION_GAP);
    ui.horizontal_wrapped(|ui| {
        widgets::heading(ui, 2, theme::title_text(name));
        ui.add(Label::new(theme::secondary_text(ui, note)).extend());
    });
    ui.add_space(spacing::STANDARD_GAP);
}

/// Shows a button for each of a page's sections, and then the learner's `progress`. Returns the section that was clicked.
fn show_section_buttons(
    ui: &mut Ui,
    sections: &[(&str, Page)],
    open: Option<Page>,
    progress: &str,
    is_arriving: bool,
) -> Option<Page> {
    // A keyboard's user continues from the open section. After a click, the focus ring would only distract.
    let takes_focus = is_arriving && ui.input(|input| input.pointer.time_since_last_click() > 1.0);

    let mut clicked = None;
    ui.horizontal_wrapped(|ui| {
        ui.spacing_mut().item_spacing.y = spacing::STANDARD_GAP;
        for (title, section) in sections {
            let is_open = open == Some(*section);
            let button = Button::secondary(title).selected(is_open).show(ui);
            if is_open && takes_focus {
                button.request_focus();
            }
            if button.clicked() {
                clicked = Some(*section);
            }
        }
        ui.add(Label::new(theme::secondary_text(ui, progress)).extend());
    });
    clicked
}
