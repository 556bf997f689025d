//! The home page, which the logo opens and returning users see first. It has a "Continue" card, a search field, the core course,
//! the project, the electives, the practice problems, the labs grouped by what can go wrong, and famous failures.
//!
//! Every item has an accessible name and can be reached with Tab or by touch. Off-screen items keep their names but are not
//! painted.

mod flow_layout;
mod practice;
mod project;
mod routes;
#[cfg(test)]
mod tests;
mod thumbnail;
mod tile;

use eframe::egui::{
    Align, CentralPanel, CornerRadius, CursorIcon, Event, Id, Key, Layout, Rect, Role, ScrollArea, Sense,
    Stroke, StrokeKind, Ui, UiBuilder, pos2, style::ScrollAnimation, vec2,
};

use self::thumbnail::{ThumbnailCache, ThumbnailSubject};
use self::tile::{LessonProgressMark, ThumbnailTile, TileGrid};
use crate::action::{AppPage, LessonAction, UiAction};
use crate::command::Command;
use crate::downloads;
use crate::icons::{self, Icon};
use crate::panels::command_palette::CommandSearch;
use crate::panels::{loading, top_bar};
use crate::state::State;
use crate::state::history_editor::address;
use crate::state::pages::core_course;
use crate::state::pages::gallery::{self, FailureSymptom, GalleryEntry};
use crate::state::pages::home;
use crate::state::pages::practice::PracticeSection;
use crate::state::pages::routes::{Route, short_routes};
use crate::state::storage::saved_state::SavedState;
use crate::theme::{self, FontWeight, TextSize, Verdict, spacing};
use crate::widgets::{self, Button, layout_limited_lines, paint_focus_ring};
use crate::within::Within;

const TAGLINE: &str = "Learn distributed systems by breaking them";
const WRITE_YOUR_OWN_LABEL: &str = "Write your own";
/// The ID of the lab whose nodes run a program that the learner writes.
const USER_PROGRAM_LAB_ID: &str = "yours";
/// Example queries shown below the search field. Each one must match at least one search result.
const SUGGESTED_QUERIES: &[&str] =
    &["failover", "split brain", "vector clocks", "retry storm", "Kafka", "Redis", "Paxos"];
/// The maximum width of the page, in points.
const MAX_PAGE_WIDTH: f32 = 1_080.0;
/// The minimum width of the home page, in points, at which the "Continue" card is placed beside the search field.
const MIN_TWO_COLUMN_WIDTH: f32 = 860.0;
/// The maximum number of lines of description on a card in the "Famous failures" section.
const MAX_DESCRIPTION_LINES: usize = 5;

/// The state of the home page: the search, the cached thumbnails and the section last scrolled to.
#[derive(Default)]
pub struct HomePage {
    search_field: CommandSearch,
    thumbnails: ThumbnailCache,
    last_scrolled_to_section: Option<AppPage>,
    /// The distance from the top of the lessons to the labs, in points, while the lessons have not been downloaded.
    placeholder_height: Option<f32>,
    last_practice_section: Option<PracticeSection>,
    problem_filter: String,
}

impl HomePage {
    /// Focuses the home page's search field and applies `typed_events`, the key presses and text that arrived before it had the
    /// focus.
    pub fn focus_search(&mut self, typed_events: &[Event]) {
        self.search_field.focus_with_early_input(typed_events);
    }

    /// Resets the search and the scroll position after the user has left the page.
    pub fn reset_search_and_scroll(&mut self) {
        self.last_practice_section = None;
        if self.last_scrolled_to_section.take().is_some() {
            self.search_field.clear();
        }
    }

    /// Shows the home page, and scrolls to `section` if it differs from the section that was last scrolled to.
    pub fn show(
        &mut self,
        ui: &mut Ui,
        state: &State,
        section: AppPage,
        is_phone: bool,
        actions: &mut Vec<UiAction>,
    ) {
        self.thumbnails.begin_frame();
        let practice = state.shown_practice_section();
        let has_moved = std::mem::replace(&mut self.last_practice_section, practice) != practice;
        if has_moved {
            self.problem_filter.clear();
        }
        self.show_header(ui, state, is_phone, actions);
        CentralPanel::default().frame(theme::canvas_background_frame(ui)).show(ui, |ui| {
            // Even an instant animation starts a frame late, which `keep_labs_in_place` cannot afford.
            let area = ScrollArea::vertical().id_salt(("home", practice)).animated(false);
            area.auto_shrink([false, false]).show(ui, |ui| {
                let margin = if is_phone { spacing::WIDE_GAP } else { spacing::SECTION_GAP };
                let width = (ui.available_width() - 2.0 * margin).within(120.0, MAX_PAGE_WIDTH).floor();
                let left = ((ui.available_width() - width) / 2.0).max(0.0).floor();
                let room = ui.available_rect_before_wrap();
                let column =
                    Rect::from_min_size(pos2(room.left() + left, room.top()), vec2(width, room.height()));
                ui.scope_builder(UiBuilder::new().max_rect(column), |ui| {
                    ui.set_width(width);
                    let Some(practice) = practice else {
                        return self.show_page_body(ui, state, section, actions);
                    };
                    practice::show_sections(ui, state, has_moved, &mut self.problem_filter, actions);
                    practice::show_problems(
                        ui,
                        state,
                        &mut self.thumbnails,
                        practice,
                        &mut self.problem_filter,
                        actions,
                    );
                });
            });
        });
        let escaped = ui.input(|input| input.key_pressed(Key::Escape));
        if escaped && state.page.is_none() {
            match self.search_field.is_query_blank() {
                true => actions.push(UiAction::Open(None)),
                false => self.search_field.clear(),
            }
        }
    }

    /// Shows the header: the logo, links to the sections, and the settings and theme buttons.
    fn show_header(&mut self, ui: &mut Ui, state: &State, is_phone: bool, actions: &mut Vec<UiAction>) {
        top_bar::page_bar(ui, is_phone).show(ui, |ui| {
            ui.horizontal_centered(|ui| {
                let room = ui.available_width();
                top_bar::show_logo(ui, room > 520.0, actions);
                // On a phone the links need the space of the theme button.
                let icons = if room > 440.0 {
                    &[Command::ShowPreferences, Command::ToggleTheme][..]
                } else {
                    &[Command::ShowPreferences]
                };
                let gap =
                    if room > 440.0 { spacing::WIDE_GAP } else { spacing::STANDARD_GAP + spacing::TIGHT_GAP };
                ui.spacing_mut().item_spacing.x = gap;
                let icons_width = icons.len() as f32 * (theme::control_height(ui) + spacing::TIGHT_GAP);
                // The parts of this page can also be reached by scrolling, so their links are dropped first.
                let spare = |ui: &Ui| {
                    ui.available_width() - icons_width - widgets::link_width(ui, WRITE_YOUR_OWN_LABEL)
                };
                for (action, name) in [
                    (UiAction::Open(Some(AppPage::Lessons)), "Lessons"),
                    (PracticeSection::FIRST.open_action(), "Practice"),
                    (UiAction::Open(Some(AppPage::Labs)), "Labs"),
                    (UiAction::Open(Some(AppPage::FailureGallery)), "Failures"),
                    (PracticeSection::Project.open_action(), "Project"),
                ] {
                    if spare(ui) < widgets::link_width(ui, name) + gap {
                        break;
                    }
                    if widgets::text_link(ui, name).clicked() {
                        self.last_scrolled_to_section = None;
                        actions.push(action);
                    }
                }
                if spare(ui) >= 0.0 && widgets::text_link(ui, WRITE_YOUR_OWN_LABEL).clicked() {
                    // Reopening the lab would discard a run that is in progress there.
                    let is_open = state.lab().about().id == USER_PROGRAM_LAB_ID && state.lesson.is_none();
                    actions.push(if is_open {
                        UiAction::Open(None)
                    } else {
                        UiAction::OpenLab(USER_PROGRAM_LAB_ID)
                    });
                    actions.push(UiAction::ShowTab(crate::action::SidePanelTab::CodeEditor));
                    actions.push(UiAction::Window(Command::EditProgram));
                }
                ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
                    ui.spacing_mut().item_spacing.x = spacing::TIGHT_GAP;
                    for &key in icons {
                        if top_bar::command_icon_button(ui, key).clicked() {
                            actions.push(UiAction::Window(key));
                        }
                    }
                });
            });
        });
    }

    fn show_page_body(&mut self, ui: &mut Ui, state: &State, section: AppPage, actions: &mut Vec<UiAction>) {
        let top = ui.cursor().min;
        let width = ui.available_width();
        ui.add_space(if width < MIN_TWO_COLUMN_WIDTH { spacing::WIDE_GAP } else { 40.0 });
        if width < MIN_TWO_COLUMN_WIDTH {
            self.show_resume_activity_card(ui, state, actions);
            ui.add_space(spacing::SECTION_GAP);
            self.show_search_field(ui, state);
        } else {
            ui.horizontal_top(|ui| {
                ui.spacing_mut().item_spacing.x = 0.0;
                let beside = 400.0;
                ui.allocate_ui(vec2(width - beside - 40.0, 0.0), |ui| {
                    ui.vertical(|ui| {
                        ui.spacing_mut().item_spacing.x = spacing::STANDARD_GAP;
                        self.show_search_field(ui, state);
                    });
                });
                ui.add_space(40.0);
                ui.allocate_ui(vec2(beside, 0.0), |ui| {
                    ui.vertical(|ui| {
                        ui.spacing_mut().item_spacing.x = spacing::STANDARD_GAP;
                        self.show_resume_activity_card(ui, state, actions);
                    });
                });
            });
        }
        let mut parts = vec![(AppPage::Home, top.y)];
        if self.search_field.is_query_blank() {
            ui.add_space(spacing::SECTION_GAP);
            show_imported_lessons(ui, &state.saved, actions);
            let lessons_top = self.show_lessons_section(ui, state, actions);
            practice::show_sections(ui, state, false, &mut self.problem_filter, actions);
            let labs_top = self.show_labs_section(ui, actions);
            self.keep_labs_in_place(ui, section, lessons_top, labs_top);
            parts.extend([(AppPage::Lessons, lessons_top), (AppPage::Labs, labs_top)]);
            parts.push((AppPage::FailureGallery, show_famous_failures_section(ui, actions)));
            show_more_section(ui, &state.saved, actions);
        } else {
            ui.add_space(spacing::WIDE_GAP);
            if self.search_field.pick_from_results(ui, actions) {
                self.search_field.clear();
            }
        }
        ui.add_space(spacing::SECTION_GAP);
        if self.last_scrolled_to_section != Some(section) {
            self.last_scrolled_to_section = Some(section);
            let at = parts.iter().find(|(one, _)| *one == section).map_or(top.y, |(_, at)| *at);
            let line = Rect::from_min_size(pos2(top.x, at - spacing::STANDARD_GAP), vec2(1.0, 1.0));
            ui.scroll_to_rect_animation(line, Some(Align::Min), ScrollAnimation::none());
        }
    }

    /// The lessons replace a short placeholder when they have been downloaded. If the user has scrolled past it, scrolls by the
    /// added height, so that nothing moves under the pointer. A pending jump to `section` takes precedence.
    fn keep_labs_in_place(&mut self, ui: &Ui, section: AppPage, lessons_top: f32, labs_top: f32) {
        let height = labs_top - lessons_top;
        if !downloads::are_downloaded_texts_ready() {
            self.placeholder_height = Some(height);
        } else if let Some(old_height) = self.placeholder_height.take()
            && self.last_scrolled_to_section == Some(section)
            && lessons_top < ui.clip_rect().top()
        {
            ui.scroll_with_delta_animation(vec2(0.0, old_height - height), ScrollAnimation::none());
            // Scrolling takes effect in the next pass, and this pass must not be shown or clicked.
            ui.ctx().request_discard("the lessons have arrived");
        }
    }

    fn show_search_field(&mut self, ui: &mut Ui, state: &State) {
        let narrow = ui.available_width() < 420.0;
        widgets::heading(
            ui,
            2,
            if narrow { theme::title_text(TAGLINE) } else { theme::headline_text(TAGLINE) },
        );
        ui.add_space(spacing::STANDARD_GAP);
        ui.scope(|ui| {
            ui.spacing_mut().interact_size.y = spacing::LARGE_CONTROL_HEIGHT;
            self.search_field.show_field(ui, state, "Search for a topic or a system");
        });
        ui.add_space(spacing::STANDARD_GAP);
        ui.horizontal_wrapped(|ui| {
            ui.spacing_mut().item_spacing = vec2(6.0, 6.0);
            for query in SUGGESTED_QUERIES {
                if show_suggested_query_button(ui, query) {
                    self.search_field.start_search(query);
                }
            }
        });
    }

    /// Shows the card that resumes where the user left off.
    fn show_resume_activity_card(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) {
        let (name, far) = state.current_activity_title_and_progress();
        let (head, button) = if state.is_welcome_screen() {
            ("Start here", "Start")
        } else if state.assignment.as_ref().is_some_and(|open| open.winning_score().is_some()) {
            ("Your last problem", "Open")
        } else if state.lesson.as_ref().is_some_and(|open| open.session().is_finished()) {
            ("Your last lesson", "Open")
        } else {
            ("Continue where you left off", "Continue")
        };
        let frame = theme::card_frame(ui).fill(theme::palette(ui).panel).stroke(theme::divider_stroke(ui));
        frame.show(ui, |ui| {
            ui.set_min_width(ui.available_width());
            ui.horizontal_top(|ui| {
                let size = vec2((ui.available_width() * 0.38).min(140.0), 88.0);
                let (rect, _) = ui.allocate_exact_size(size, Sense::hover());
                ui.painter().rect_filled(rect, spacing::CONTROL_CORNER_RADIUS, theme::palette(ui).canvas);
                self.thumbnails.paint(ui, rect, ThumbnailSubject::CurrentRun(state));
                ui.add_space(spacing::TIGHT_GAP);
                ui.vertical(|ui| {
                    ui.label(theme::secondary_text(ui, head));
                    ui.label(theme::subtitle_text(name));
                    ui.label(theme::secondary_text(ui, far));
                    ui.add_space(spacing::TIGHT_GAP);
                    if Button::primary(button).show(ui).clicked() {
                        actions.push(UiAction::Open(None));
                    }
                });
            });
            if let Some(next) = state.suggested_lesson().filter(|_| !state.is_welcome_screen()) {
                ui.add_space(spacing::TIGHT_GAP);
                if widgets::text_link(ui, &format!("Next lesson: {}", next.title)).clicked() {
                    actions.push(UiAction::Lesson(LessonAction::Begin(next.id.clone())));
                }
            }
        });
    }

    /// Shows the core course by week, the project, the short routes, and the electives by learning path. Returns the top y coordinate.
    fn show_lessons_section(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) -> f32 {
        if !downloads::are_downloaded_texts_ready() {
            let top = show_section_heading(ui, "Lessons", "");
            loading::check_downloaded_or_show_status(ui, "the lessons");
            return top;
        }
        let thumbnails = &mut self.thumbnails;
        let top = routes::show_section(ui, state, thumbnails, "Core course", &core_course::weeks(), actions);
        show_section_heading(ui, "The project", &project::describe_progress(&state.saved));
        project::show_stages(ui, &state.saved, actions);
        let mut section =
            |heading, all: &[Route]| routes::show_section(ui, state, thumbnails, heading, all, actions);
        section("Short routes", &short_routes());
        let electives = home::electives().into_iter().map(|path| Route::of_lessons(path.name, &path.lessons));
        section("Electives", &electives.collect::<Vec<_>>());
        top
    }

    /// Shows the home page's "Labs" section, which groups the labs by the problem that they demonstrate. Returns the section's
    /// top y coordinate.
    fn show_labs_section(&mut self, ui: &mut Ui, actions: &mut Vec<UiAction>) -> f32 {
        let troubles = home::labs_by_problem_topic();
        let top = show_section_heading(ui, "Labs", "Grouped by what can go wrong");
        let groups: Vec<(&str, usize)> = troubles.iter().map(|(name, labs)| (*name, labs.len())).collect();
        show_tile_groups(
            ui,
            &groups,
            TileGrid::for_width_with_long_subtitles(ui.available_width()),
            false,
            |ui, grid, rect, group, at| {
                let lab = troubles[group].1[at];
                let about = lab.about();
                let (title, subtitle, accessible_description) = (about.title, about.subtitle, about.summary);
                let tile = ThumbnailTile {
                    thumbnail_subject: ThumbnailSubject::Lab(lab),
                    title,
                    subtitle,
                    accessible_description,
                    progress_mark: LessonProgressMark::Unmarked,
                };
                let id = Id::unique(("lab", about.id));
                let response = tile::show_tile(ui, &mut self.thumbnails, grid, rect, id, &tile);
                if response.on_hover_text(about.summary).clicked() {
                    actions.push(UiAction::OpenLab(about.id));
                }
            },
        );
        top
    }
}

/// Lists the user-written lessons in the lesson folder that was opened last, in the folder's order. Finished ones are marked
/// "Done".
fn show_imported_lessons(ui: &mut Ui, saved: &SavedState, actions: &mut Vec<UiAction>) {
    let Some(folder) = &saved.folder else { return };
    let finished = |name: &str| saved.progress.get(name).is_some_and(|progress| progress.finished);
    let done = folder.files.iter().filter(|file| finished(&file.name)).count();
    let title = if folder.title.is_empty() { "Imported lessons" } else { &folder.title };
    show_section_heading(ui, title, &format!("{done} of {} done", folder.files.len()));
    for (number, file) in (1..).zip(&folder.files) {
        ui.horizontal(|ui| {
            if widgets::text_link(ui, &format!("{number}. {}", file.title)).clicked() {
                actions.push(UiAction::Lesson(LessonAction::Begin(file.name.clone())));
            }
            if finished(&file.name) {
                ui.label(theme::secondary_text(ui, "Done"));
            }
        });
    }
}

/// Shows a section heading. Returns its top y coordinate.
fn show_section_heading(ui: &mut Ui, name: &str, note: &str) -> f32 {
    ui.add_space(spacing::SECTION_GAP);
    let top = ui.cursor().top();
    ui.horizontal_wrapped(|ui| {
        let head = widgets::heading(ui, 2, theme::title_text(name));
        ui.ctx()
            .accesskit_node_builder(head.id, |node| node.set_role(eframe::egui::accesskit::Role::Heading));
        ui.label(theme::secondary_text(ui, note));
    });
    ui.add_space(spacing::STANDARD_GAP);
    top
}

/// Lays out groups of tiles in a grid. `groups` gives each group's heading and number of tiles, and `show_tile` draws one tile,
/// given its rectangle, its group's index and its index within the group. If `connects_tiles` is set, lines connect consecutive
/// tiles in a group.
fn show_tile_groups(
    ui: &mut Ui,
    groups: &[(&str, usize)],
    grid: TileGrid,
    connects_tiles: bool,
    mut show_tile: impl FnMut(&Ui, TileGrid, Rect, usize, usize),
) {
    let head = TextSize::Secondary.line_height() + spacing::STANDARD_GAP;
    let sizes: Vec<usize> = groups.iter().map(|(_, size)| *size).collect();
    for row in flow_layout::pack_into_rows(&sizes, grid.column_count) {
        let headed = row.iter().any(|piece| piece.tile_indices.start == 0);
        let above = if headed { head } else { 0.0 };
        let height = above
            + grid.tile_size.y
            + if grid.is_list_layout { spacing::TIGHT_GAP } else { spacing::WIDE_GAP };
        let (rect, _) = ui.allocate_exact_size(vec2(ui.available_width(), height), Sense::hover());
        let palette = theme::palette(ui);
        for piece in row {
            let place = |column: usize| {
                let corner = rect.min + vec2(grid.column_left_x(column), above);
                Rect::from_min_size(corner, grid.tile_size)
            };
            if piece.tile_indices.start == 0 && ui.is_rect_visible(rect) {
                let name = groups[piece.group_index].0;
                let room = grid.column_left_x(piece.tile_indices.len()) - grid.gap;
                let font = (TextSize::Secondary, FontWeight::Medium);
                let name = layout_limited_lines(ui, name, font, palette.soft, (room, 1));
                ui.painter().galley(
                    place(piece.first_column).min - vec2(0.0, head - 2.0),
                    name,
                    palette.soft,
                );
            }
            let road =
                Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, palette.hovered_colour(palette.hairline));
            for at in piece.tile_indices.clone() {
                let tile = place(piece.first_column + at - piece.tile_indices.start);
                let picture = grid.thumbnail_rect(tile);
                if connects_tiles && at > 0 && grid.is_list_layout {
                    let x = picture.center().x;
                    ui.painter().vline(
                        x,
                        picture.top() - (tile.height() - picture.height()) - spacing::TIGHT_GAP
                            ..=picture.top(),
                        road,
                    );
                } else if connects_tiles && at > piece.tile_indices.start {
                    let (y, left) = (picture.center().y, picture.left());
                    ui.painter().hline(left - grid.gap..=left, y, road);
                }
                show_tile(ui, grid, tile, piece.group_index, at);
            }
        }
    }
}

/// Shows the "Famous failures" section, with a card for each real incident or published failure that the app can replay. Returns
/// the section's top y coordinate.
fn show_famous_failures_section(ui: &mut Ui, actions: &mut Vec<UiAction>) -> f32 {
    const MIN_CARD_WIDTH: f32 = 300.0;
    let top =
        show_section_heading(ui, "Famous failures", "Replay each failure, fix it, or break it another way");
    loading::check_downloaded_or_show_status(ui, "the failures");
    let width = ui.available_width();
    let gap = spacing::WIDE_GAP;
    let columns = ((width + gap) / (MIN_CARD_WIDTH + gap)).floor().max(1.0);
    let across = ((width + gap) / columns - gap).floor();
    let lines = MAX_DESCRIPTION_LINES as f32 * TextSize::Secondary.line_height();
    let size = vec2(across, 24.0 + 2.0 * TextSize::Body.line_height() + lines + 12.0 + spacing::ROW_HEIGHT);
    let failures: Vec<GalleryEntry> = gallery::all_gallery_failures().collect();
    for row in failures.chunks(columns as usize) {
        let (rect, _) = ui.allocate_exact_size(vec2(width, size.y + gap), Sense::hover());
        for (at, failure) in row.iter().enumerate() {
            let corner = rect.min + vec2(at as f32 * (across + gap), 0.0);
            show_failure_card(ui, Rect::from_min_size(corner, size), failure, actions);
        }
    }
    top
}

fn show_failure_card(ui: &mut Ui, rect: Rect, failure: &GalleryEntry, actions: &mut Vec<UiAction>) {
    let palette = theme::palette(ui);
    let response = ui.interact(rect, Id::unique(("failure", failure.title)), Sense::click());
    widgets::set_accessible_name(ui, &response, Role::Button, &format!("Play {}", failure.title));
    ui.ctx().accesskit_node_builder(response.id, |node| node.set_description(failure.told));
    if response.gained_focus() {
        ui.scroll_to_rect(rect.expand(spacing::SECTION_GAP), None);
    }
    if response.clicked() {
        actions.push(UiAction::PlayFailure(failure.title));
    }
    if !ui.is_rect_visible(rect) {
        return;
    }
    let fill = widgets::hover_or_press_fill(ui, &response, palette.panel);
    let corner = CornerRadius::same(spacing::CARD_CORNER_RADIUS);
    ui.painter().rect(rect, corner, fill, theme::divider_stroke(ui), StrokeKind::Inside);
    paint_focus_ring(ui, &response, rect, spacing::CARD_CORNER_RADIUS);
    let inner = rect.shrink2(vec2(14.0, 12.0));
    let title = layout_limited_lines(
        ui,
        failure.title,
        (TextSize::Body, FontWeight::Semibold),
        palette.text,
        (inner.width(), 2),
    );
    let below = inner.top() + title.size().y + spacing::TIGHT_GAP;
    ui.painter().galley(inner.min, title, palette.text);
    let font = (TextSize::Secondary, FontWeight::Regular);
    let told =
        layout_limited_lines(ui, failure.told, font, palette.soft, (inner.width(), MAX_DESCRIPTION_LINES));
    ui.painter().galley(pos2(inner.left(), below), told, palette.soft);
    // The footer has the outcome and the copy-link button.
    let foot = inner.bottom() - spacing::ROW_HEIGHT / 2.0;
    let verdict = if matches!(failure.outcome, FailureSymptom::Breaks(_)) {
        Verdict::Violated
    } else {
        Verdict::Undecided
    };
    let (icon, colour) = (widgets::verdict_icon(verdict), palette.verdict_colour(verdict));
    icons::paint_icon_on_background(
        ui.painter(),
        icon,
        pos2(inner.left() + 8.0, foot),
        spacing::ICON_SIZE,
        colour,
        fill,
    );
    let room = inner.width() - 24.0 - spacing::ROW_HEIGHT;
    let outcome = layout_limited_lines(ui, &failure.symptom_label(), font, palette.text, (room, 1));
    let at = pos2(inner.left() + 24.0, foot - outcome.size().y / 2.0);
    ui.painter().galley(at, outcome, palette.text);
    let link = Rect::from_center_size(pos2(inner.right() - 8.0, foot), theme::square_control_size(ui));
    show_copy_link_button(ui, link, failure, actions);
    response.on_hover_cursor(CursorIcon::PointingHand).on_hover_text(failure.source);
}

fn show_copy_link_button(ui: &mut Ui, rect: Rect, failure: &GalleryEntry, actions: &mut Vec<UiAction>) {
    let mut ui = ui.new_child(UiBuilder::new().id_salt(("link", failure.title)).max_rect(rect));
    let name = format!("Copy link to {}", failure.title);
    if widgets::icon_button(&mut ui, Icon::Link, &name, "").clicked() {
        actions.extend(failure.autoplay_link().map(UiAction::Copy));
        actions.push(UiAction::Copied("Link copied. It opens and plays this run."));
    }
}

/// Shows the home page's "More" section, which links to the failures that the user has caused, the consistency models, the
/// figures and the welcome screen.
fn show_more_section(ui: &mut Ui, saved: &SavedState, actions: &mut Vec<UiAction>) {
    let notes = saved.field_guide.len();
    show_section_heading(ui, "More", "");
    ui.horizontal_wrapped(|ui| {
        ui.spacing_mut().item_spacing.x = spacing::SECTION_GAP;
        if widgets::text_link(ui, address::TITLE).on_hover_text(address::DESCRIPTION).clicked() {
            actions.push(address::open_action());
        }
        for key in [
            Command::ShowCausedFailures,
            Command::ShowConsistencyModels,
            Command::ShowFigures,
            Command::ShowWelcomeScreen,
        ] {
            let name = match key {
                Command::ShowCausedFailures if notes > 0 => format!("{} ({notes})", key.entry().label),
                _ => key.entry().label.to_owned(),
            };
            if widgets::text_link(ui, &name).on_hover_text(key.entry().tooltip).clicked() {
                actions.push(UiAction::Window(key));
            }
        }
    });
}

/// Shows a suggested query as a pill. Returns whether it was clicked.
fn show_suggested_query_button(ui: &mut Ui, query: &str) -> bool {
    let palette = theme::palette(ui);
    let font = (TextSize::Secondary, FontWeight::Regular);
    let galley = layout_limited_lines(ui, query, font, palette.text, (ui.available_width().max(60.0), 1));
    let height = if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT } else { spacing::ROW_HEIGHT };
    let (rect, response) = ui.allocate_exact_size(vec2(galley.size().x + 20.0, height), Sense::click());
    widgets::set_accessible_name(ui, &response, Role::Button, &format!("Search for {query}"));
    if ui.is_rect_visible(rect) {
        let pill = rect.shrink2(vec2(0.0, (height - spacing::ROW_HEIGHT) / 2.0));
        let fill = widgets::hover_or_press_fill(ui, &response, palette.raised);
        ui.painter().rect_filled(pill, CornerRadius::same((spacing::ROW_HEIGHT / 2.0) as u8), fill);
        paint_focus_ring(ui, &response, pill, (spacing::ROW_HEIGHT / 2.0) as u8);
        ui.painter().galley(pill.center() - galley.size() / 2.0, galley, palette.text);
    }
    response.on_hover_cursor(CursorIcon::PointingHand).clicked()
}

crate::deprecated::aliases!(panels::home);
