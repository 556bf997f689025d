//! The home page itself: the search, where the learner left off, the course by week, and a few other ways in.

use actions::Page;
use actions::command::MenuCommand;
use actions::icon::Icon;
use actions::page::LessonSection;
use actions::{Action, LessonAction};
use drawing::icons;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::{self, Button, layout_limited_lines, paint_focus_ring};
use eframe::egui::{CornerRadius, CursorIcon, Id, Role, Sense, Ui, pos2, vec2};
use state::State;
use state::history_editor::address as editor_address;
use state::storage::saved_state::SavedState;

use super::resume_card::ResumeCard;
use super::thumbnail::ThumbnailCache;
use super::{show_section_heading, tile, weeks};
use crate::panels::command_palette::CommandSearch;

const TAGLINE: &str = "Learn distributed systems by breaking them";
const SUBLINE: &str = "Crash nodes, partition networks and skew clocks, then rewind to see what went wrong.";
/// Example queries shown below the search field. Each one must match at least one search result.
const SUGGESTED_QUERIES: &[&str] =
    &["split brain", "Kafka", "Redis", "Paxos", "failover", "vector clocks", "retry storm"];
/// The minimum width of the page, in points, at which the "Continue" card is placed beside the search field.
const MIN_TWO_COLUMN_WIDTH: f32 = 940.0;
const RESUME_CARD_WIDTH: f32 = 456.0;
const COLUMN_GAP: f32 = 40.0;
const MIN_WAY_IN_WIDTH: f32 = 300.0;
const WAY_IN_HEIGHT: f32 = 72.0;

/// The cards below the course, each with its icon, title and description.
const WAYS_IN: [(Icon, &str, &str, Page); 6] = [
    (
        Icon::Clock,
        "Take a short route",
        "The essentials in two hours, or practice for system-design interviews",
        Page::Lessons(LessonSection::Routes),
    ),
    (
        Icon::Flag,
        "Solve a problem",
        "Break a system, find a bug, go on call or design a service",
        Page::PRACTICE,
    ),
    (
        Icon::Scissors,
        "Explore a lab",
        "Run Raft, Dynamo, Spanner and more, with every fault at hand",
        Page::Labs,
    ),
    (
        Icon::Lightning,
        "Replay a famous failure",
        "See how Redis, Postgres, Kafka and etcd can go wrong",
        Page::Failures,
    ),
    (
        Icon::Disk,
        "Build a store",
        "Write a replicated, sharded key-value store, stage by stage",
        Page::Project,
    ),
    (
        Icon::Branch,
        "Choose an elective",
        "Case studies, classic algorithms, model checking and more",
        Page::Lessons(LessonSection::Electives),
    ),
];

pub(super) fn show(
    ui: &mut Ui,
    state: &State,
    search: &mut CommandSearch,
    thumbnails: &mut ThumbnailCache,
    actions: &mut Vec<Action>,
) {
    let width = ui.available_width();
    if width < MIN_TWO_COLUMN_WIDTH {
        show_search(ui, state, search);
        // On a phone, the card would push the results under the keyboard.
        if search.is_query_blank() {
            ui.add_space(spacing::STANDARD_GAP);
            show_resume_card(ui, state, thumbnails, actions);
        }
    } else {
        ui.horizontal_top(|ui| {
            let gap = ui.spacing().item_spacing.x;
            ui.allocate_ui(vec2(width - RESUME_CARD_WIDTH - COLUMN_GAP, 0.0), |ui| {
                ui.vertical(|ui| show_search(ui, state, search));
            });
            ui.add_space(COLUMN_GAP - gap);
            ui.vertical(|ui| show_resume_card(ui, state, thumbnails, actions));
        });
    }

    if !search.is_query_blank() {
        ui.add_space(spacing::STANDARD_GAP);
        search.pick_from_results(ui, actions);
        return;
    }

    show_imported_lessons(ui, &state.saved, actions);
    weeks::show(ui, state, thumbnails, actions);
    show_ways_in(ui, actions);
    show_footer(ui, &state.saved, actions);
}

fn show_search(ui: &mut Ui, state: &State, search: &mut CommandSearch) {
    let is_narrow = ui.available_width() < 420.0;
    widgets::heading(
        ui,
        1,
        if is_narrow { theme::title_text(TAGLINE) } else { theme::headline_text(TAGLINE) },
    );
    if !is_narrow {
        ui.label(theme::muted_text(ui, SUBLINE));
    }
    ui.add_space(spacing::STANDARD_GAP);

    ui.scope(|ui| {
        ui.spacing_mut().interact_size.y = spacing::LARGE_CONTROL_HEIGHT;
        search.show_field(ui, state, "Search for a topic or a system");
    });
    ui.add_space(if is_narrow { 0.0 } else { spacing::TIGHT_GAP });

    let query_count = if is_narrow { 4 } else { SUGGESTED_QUERIES.len() };
    ui.horizontal_wrapped(|ui| {
        ui.spacing_mut().item_spacing = vec2(6.0, 6.0);
        for query in &SUGGESTED_QUERIES[..query_count] {
            if show_suggested_query_button(ui, query) {
                search.start_search(query);
            }
        }
    });
}

/// Shows the card that resumes where the user left off.
fn show_resume_card(ui: &mut Ui, state: &State, thumbnails: &mut ThumbnailCache, actions: &mut Vec<Action>) {
    let card = ResumeCard::of(state);
    let frame = theme::card_frame(ui).fill(theme::palette(ui).panel).stroke(theme::divider_stroke(ui));
    frame.show(ui, |ui| {
        ui.set_min_width(ui.available_width());
        ui.horizontal_top(|ui| {
            let size = vec2((ui.available_width() * 0.47).min(200.0).floor(), 120.0);
            let (rect, _) = ui.allocate_exact_size(size, Sense::hover());
            ui.painter().rect_filled(rect, spacing::CONTROL_CORNER_RADIUS, theme::palette(ui).canvas);
            thumbnails.paint(ui, rect, card.thumbnail);
            ui.add_space(spacing::TIGHT_GAP);
            ui.vertical(|ui| {
                ui.label(theme::secondary_text(ui, card.heading));
                ui.label(theme::subtitle_text(card.title));
                ui.label(theme::secondary_text(ui, card.detail));
                ui.add_space(spacing::TIGHT_GAP);
                if Button::primary(card.button).show(ui).clicked() {
                    actions.push(card.action);
                }
            });
        });
        if let Some((label, action)) = card.link
            && widgets::text_link(ui, &label).clicked()
        {
            actions.push(action);
        }
    });
}

/// Lists the user-written lessons in the lesson folder that was opened last, in the folder's order. Finished ones are marked
/// "Done".
pub(super) fn show_imported_lessons(ui: &mut Ui, saved: &SavedState, actions: &mut Vec<Action>) {
    let Some(folder) = &saved.folder else { return };
    let done = folder.files.iter().filter(|file| saved.has_finished_lesson(&file.name)).count();
    let title = if folder.title.is_empty() { "Imported lessons" } else { &folder.title };
    show_section_heading(ui, title, &format!("{done} of {} done", folder.files.len()));
    for (number, file) in (1..).zip(&folder.files) {
        ui.horizontal(|ui| {
            if widgets::text_link(ui, &format!("{number}. {}", file.title)).clicked() {
                actions.push(Action::Lesson(LessonAction::Begin(file.name.clone())));
            }
            if saved.has_finished_lesson(&file.name) {
                ui.label(theme::secondary_text(ui, "Done"));
            }
        });
    }
}

fn show_ways_in(ui: &mut Ui, actions: &mut Vec<Action>) {
    show_section_heading(ui, "Other ways in", "");
    let palette = theme::palette(ui);
    let cards = tile::allocate_cards(ui, WAYS_IN.len(), MIN_WAY_IN_WIDTH, WAY_IN_HEIGHT);
    for (rect, (icon, title, description, page)) in cards.into_iter().zip(WAYS_IN) {
        let response = tile::show_card(ui, rect, Id::unique(("way in", title)), title, description);
        if response.clicked() {
            actions.push(Action::Navigate(page));
        }

        let centre = rect.left_center() + vec2(34.0, 0.0);
        ui.painter().circle_filled(centre, 20.0, theme::blend_colours(palette.panel, palette.accent, 36));
        icons::paint_icon(ui.painter(), icon, centre, spacing::LARGE_ICON_SIZE, palette.accent);

        let left = rect.left() + 66.0;
        let room = (rect.right() - left - 12.0).max(20.0);
        let title =
            layout_limited_lines(ui, title, (TextSize::Body, FontWeight::Semibold), palette.text, (room, 1));
        let font = (TextSize::Secondary, FontWeight::Regular);
        let description = layout_limited_lines(ui, description, font, palette.soft, (room, 2));
        let top = rect.center().y - (title.size().y + description.size().y) / 2.0;
        ui.painter().galley(pos2(left, top + title.size().y), description, palette.soft);
        ui.painter().galley(pos2(left, top), title, palette.text);
    }
}

/// Shows links to the history editor, the failures that the user has caused, the consistency models, the
/// figures and the welcome screen.
fn show_footer(ui: &mut Ui, saved: &SavedState, actions: &mut Vec<Action>) {
    let notes = saved.field_guide.len();
    ui.add_space(spacing::WIDE_GAP);
    ui.horizontal_wrapped(|ui| {
        ui.spacing_mut().item_spacing = vec2(spacing::SECTION_GAP, 0.0);
        if widgets::text_link(ui, editor_address::TITLE).on_hover_text(editor_address::DESCRIPTION).clicked()
        {
            actions.push(Action::OpenHistoryEditor);
        }
        for key in [
            MenuCommand::ShowCausedFailures,
            MenuCommand::ShowConsistencyModels,
            MenuCommand::ShowFigures,
            MenuCommand::ShowWelcomeScreen,
        ] {
            let name = match key {
                MenuCommand::ShowCausedFailures if notes > 0 => format!("{} ({notes})", key.entry().label),
                _ => key.entry().label.to_owned(),
            };
            if widgets::text_link(ui, &name).on_hover_text(key.entry().tooltip).clicked() {
                actions.push(Action::Menu(key));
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
