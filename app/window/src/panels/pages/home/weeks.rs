//! The core course on the home page: a card for each week. Where there is room, the card lists the week's lessons.

use actions::Action;
use actions::Page;
use actions::icon::Icon;
use actions::page::LessonSection;
use actions::page::WEEK_COUNT;
use drawing::icons;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::{self, layout_limited_lines};
use eframe::egui::{
    CursorIcon, Id, Pos2, Rect, Role, Sense, Stroke, StrokeKind, Ui, UiBuilder, Vec2, pos2, vec2,
};
use state::State;
use state::downloads;
use state::pages::core_course::Week;
use state::pages::routes::Stop;

use super::routes::{self, Progress};
use super::show_section_heading;
use super::thumbnail::{ThumbnailCache, ThumbnailSubject};
use super::tile::{self, LessonProgressMark};
use crate::panels::loading;

/// The minimum width of a card that lists its lessons, in points.
const MIN_LISTING_WIDTH: f32 = 462.0;
const LISTING_HEIGHT: f32 = 188.0;
const LISTING_THUMBNAIL: Vec2 = vec2(188.0, 132.0);
const MIN_COMPACT_WIDTH: f32 = 136.0;
/// The height of a compact card's text, in points.
const COMPACT_TEXT_HEIGHT: f32 = 72.0;
const PADDING: f32 = 12.0;
const MARK_RADIUS: f32 = 6.0;

pub(super) fn show(ui: &mut Ui, state: &State, thumbnails: &mut ThumbnailCache, actions: &mut Vec<Action>) {
    let weeks = Vec::from_iter(Week::all());
    let is_ready = downloads::are_downloaded_texts_ready();
    let done = routes::describe_done(state, weeks.iter().flat_map(|week| &week.stops));
    show_section_heading(ui, "The course in twelve weeks", if is_ready { &done } else { "" });

    // The cards' places are reserved during the download, so that nothing moves under the pointer when it ends.
    let width = ui.available_width();
    let is_listing = width >= 2.0 * MIN_LISTING_WIDTH + spacing::WIDE_GAP && !theme::is_touch_mode(ui);
    let cards = if is_listing {
        tile::allocate_cards(ui, WEEK_COUNT, MIN_LISTING_WIDTH, LISTING_HEIGHT)
    } else {
        let min_width = if width < 520.0 { MIN_COMPACT_WIDTH } else { 190.0 };
        let thumbnail_height = (tile::columns(width, min_width).1 * 0.6).round();
        tile::allocate_cards(ui, WEEK_COUNT, min_width, thumbnail_height + COMPACT_TEXT_HEIGHT)
    };
    if !is_ready {
        let mut ui = ui.new_child(UiBuilder::new().max_rect(cards[0].with_max_x(cards[0].left() + width)));
        loading::check_downloaded_or_show_status(&mut ui, "the lessons");
        return;
    }

    run::on_demand::call(|| {
        let progress = Progress::of_course(state);
        for (rect, week) in cards.into_iter().zip(&weeks) {
            if is_listing {
                show_listing_card(ui, rect, week, &progress, thumbnails, actions);
            } else {
                show_compact_card(ui, rect, week, &progress, thumbnails, actions);
            }
        }
    });
}

/// Shows the part of a card that opens the week on the Lessons page.
fn open_week_on_click(ui: &Ui, rect: Rect, week: &Week, progress: &Progress<'_>, actions: &mut Vec<Action>) {
    let done = routes::describe_done(progress.state, &week.stops);
    if tile::show_card(ui, rect, Id::unique(("week", week.number)), &week.name(), &done).clicked() {
        actions.push(Action::Navigate(Page::Lessons(LessonSection::Week(week.number))));
    }

    if week.stops.iter().any(|stop| progress.mark(*stop) == LessonProgressMark::Recommended) {
        let line = Stroke::new(spacing::LINE_WIDTH, theme::palette(ui).accent);
        ui.painter().rect_stroke(rect, spacing::CARD_CORNER_RADIUS, line, StrokeKind::Inside);
    }
}

fn show_listing_card(
    ui: &Ui,
    rect: Rect,
    week: &Week,
    progress: &Progress<'_>,
    thumbnails: &mut ThumbnailCache,
    actions: &mut Vec<Action>,
) {
    open_week_on_click(ui, rect, week, progress, actions);
    let palette = theme::palette(ui);
    let inner = rect.shrink(PADDING);
    let figure = Rect::from_min_size(inner.left_bottom() - vec2(0.0, LISTING_THUMBNAIL.y), LISTING_THUMBNAIL);
    if ui.is_rect_visible(rect) {
        let font = (TextSize::Subtitle, FontWeight::Semibold);
        let number =
            layout_limited_lines(ui, &format!("Week {}", week.number), font, palette.soft, (80.0, 1));
        let topic = layout_limited_lines(ui, week.topic, font, palette.text, (inner.width() - 80.0, 1));
        ui.painter().galley(inner.min + vec2(number.size().x + 10.0, 0.0), topic, palette.text);
        ui.painter().galley(inner.min, number, palette.soft);
        ui.painter().rect_filled(figure, spacing::CONTROL_CORNER_RADIUS, palette.canvas);
        thumbnails.paint(ui, figure, ThumbnailSubject::Lesson(week.cover_lesson));
    }

    let list = figure.with_min_x(figure.right() + spacing::STANDARD_GAP).with_max_x(rect.right() - 6.0);
    for (index, stop) in week.stops.iter().enumerate() {
        let corner = list.min + vec2(0.0, index as f32 * spacing::ROW_HEIGHT);
        let row = Rect::from_min_size(corner, vec2(list.width(), spacing::ROW_HEIGHT));
        show_stop_row(ui, row, *stop, progress, actions);
    }
}

fn show_stop_row(ui: &Ui, rect: Rect, stop: Stop, progress: &Progress<'_>, actions: &mut Vec<Action>) {
    let response = ui.interact(rect, Id::unique(("stop", stop.title())), Sense::click());
    widgets::set_accessible_name(ui, &response, Role::Button, stop.title());
    let description = routes::describe_stop(stop, &progress.note(stop, true));
    ui.ctx().accesskit_node_builder(response.id, |node| node.set_description(description));
    if response.clicked() {
        actions.push(stop.open_action());
    }
    if !ui.is_rect_visible(rect) {
        return;
    }

    let palette = theme::palette(ui);
    if response.hovered() {
        ui.painter().rect_filled(rect, spacing::CONTROL_CORNER_RADIUS, palette.raised);
    }
    widgets::paint_focus_ring(ui, &response, rect, spacing::CONTROL_CORNER_RADIUS);
    let mark = progress.mark(stop);
    paint_mark(ui, rect.left_center() + vec2(12.0, 0.0), stop, mark);

    let ink = if mark == LessonProgressMark::Recommended { palette.accent } else { palette.text };
    let font = (TextSize::Body, FontWeight::Regular);
    let title = layout_limited_lines(ui, stop.title(), font, ink, (rect.width() - 28.0, 1));
    let is_elided = title.elided;
    ui.painter().galley(pos2(rect.left() + 26.0, rect.center().y - title.size().y / 2.0), title, ink);

    let response = response.on_hover_cursor(CursorIcon::PointingHand);
    if is_elided {
        response.on_hover_text(stop.title());
    }
}

fn show_compact_card(
    ui: &Ui,
    rect: Rect,
    week: &Week,
    progress: &Progress<'_>,
    thumbnails: &mut ThumbnailCache,
    actions: &mut Vec<Action>,
) {
    open_week_on_click(ui, rect, week, progress, actions);
    if !ui.is_rect_visible(rect) {
        return;
    }

    let palette = theme::palette(ui);
    let figure = rect.with_max_y(rect.bottom() - COMPACT_TEXT_HEIGHT).shrink(spacing::TIGHT_GAP);
    ui.painter().rect_filled(figure, spacing::CONTROL_CORNER_RADIUS, palette.canvas);
    thumbnails.paint(ui, figure, ThumbnailSubject::Lesson(week.cover_lesson));

    let text = rect.with_min_y(figure.bottom() + spacing::STANDARD_GAP).shrink2(vec2(10.0, 0.0));
    let font = (TextSize::Secondary, FontWeight::Medium);
    let number =
        layout_limited_lines(ui, &format!("Week {}", week.number), font, palette.soft, (text.width(), 1));
    let font = (TextSize::Body, FontWeight::Semibold);
    let topic = layout_limited_lines(ui, week.topic, font, palette.text, (text.width(), 2));
    let middle = text.top() + number.size().y / 2.0;
    ui.painter().galley(text.min + vec2(0.0, number.size().y + 2.0), topic, palette.text);
    ui.painter().galley(text.min, number, palette.soft);

    for (from_right, stop) in week.stops.iter().rev().enumerate() {
        let x = text.right() - MARK_RADIUS - from_right as f32 * (2.0 * MARK_RADIUS + 2.0);
        paint_mark(ui, pos2(x, middle), *stop, progress.mark(*stop));
    }
}

/// Paints a tick for a finished stop, a flag for a problem, and a ring for a lesson. The next lesson's ring has a dot.
fn paint_mark(ui: &Ui, centre: Pos2, stop: Stop, mark: LessonProgressMark) {
    let palette = theme::palette(ui);
    let painter = ui.painter();
    match (mark, stop) {
        (LessonProgressMark::Done, _) => {
            painter.circle_filled(centre, MARK_RADIUS, palette.holds);
            icons::paint_icon(painter, Icon::Check, centre, 9.0, palette.panel);
        }
        (_, Stop::Problem(_)) => icons::paint_icon(painter, Icon::Flag, centre, 13.0, palette.soft),
        (LessonProgressMark::Recommended, _) => {
            painter.circle_stroke(
                centre,
                MARK_RADIUS - 1.5,
                Stroke::new(spacing::LINE_WIDTH, palette.accent),
            );
            painter.circle_filled(centre, 2.5, palette.accent);
        }
        (LessonProgressMark::Unmarked, _) => {
            let line = Stroke::new(spacing::HAIRLINE_WIDTH, palette.soft);
            painter.circle_stroke(centre, MARK_RADIUS - 1.5, line);
        }
    }
}
