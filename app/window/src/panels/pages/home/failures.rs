//! The Failures page: a card for each real incident or published failure that the app can replay.

use actions::Action;
use actions::icon::Icon;
use actions::verdict::Verdict;
use drawing::icons;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::{self, layout_limited_lines};
use eframe::egui::{Id, Rect, Ui, UiBuilder, Vec2, pos2, vec2};
use state::pages::gallery::{self, FailureSymptom, GalleryEntry};

use super::thumbnail::{ThumbnailCache, ThumbnailSubject};
use super::{show_introduction, tile};

const MIN_CARD_WIDTH: f32 = 300.0;
const THUMBNAIL_SIZE: Vec2 = vec2(140.0, 84.0);
const MAX_TITLE_LINES: usize = 4;
const MAX_DESCRIPTION_LINES: usize = 5;

pub(super) fn show(ui: &mut Ui, thumbnails: &mut ThumbnailCache, actions: &mut Vec<Action>) {
    show_introduction(
        ui,
        "Real outages, and failures that papers warn about. Replay each one, fix it, or break it another way.",
    );
    if widgets::wrapped_link(ui, "Or see what one fault does to many systems").clicked() {
        actions.push(Action::Navigate(actions::Page::OneFault));
    }
    ui.add_space(spacing::STANDARD_GAP);

    let lines = MAX_DESCRIPTION_LINES as f32 * TextSize::Secondary.line_height();
    let height = 36.0 + THUMBNAIL_SIZE.y + lines + spacing::ROW_HEIGHT;
    let failures = Vec::from_iter(gallery::all_gallery_failures());
    let cards = tile::allocate_cards(ui, failures.len(), MIN_CARD_WIDTH, height);
    for (rect, failure) in cards.into_iter().zip(&failures) {
        show_failure_card(ui, rect, failure, thumbnails, actions);
    }
}

fn show_failure_card(
    ui: &mut Ui,
    rect: Rect,
    failure: &GalleryEntry,
    thumbnails: &mut ThumbnailCache,
    actions: &mut Vec<Action>,
) {
    let palette = theme::palette(ui);
    let name = format!("Play {}", failure.title);
    let response =
        tile::show_card(ui, rect, Id::unique(("failure", failure.title)), &name, failure.description);
    if response.clicked() {
        actions.push(Action::PlayFailure(failure.title));
    }
    if !ui.is_rect_visible(rect) {
        return;
    }
    let fill = widgets::hover_or_press_fill(ui, &response, palette.panel);
    let inner = rect.shrink2(vec2(14.0, 12.0));
    let figure =
        Rect::from_min_size(inner.min, vec2(THUMBNAIL_SIZE.x.min(inner.width() * 0.45), THUMBNAIL_SIZE.y));
    ui.painter().rect_filled(figure, spacing::CONTROL_CORNER_RADIUS, palette.canvas);
    if let Some(lab) = catalog::lab(failure.lab_id()) {
        thumbnails.paint(ui, figure, ThumbnailSubject::Lab(lab));
    }

    let left = figure.right() + 12.0;
    let title = layout_limited_lines(
        ui,
        failure.title,
        (TextSize::Body, FontWeight::Semibold),
        palette.text,
        (inner.right() - left, MAX_TITLE_LINES),
    );
    let below = figure.bottom() + spacing::STANDARD_GAP;
    ui.painter().galley(pos2(left, figure.center().y - title.size().y / 2.0), title, palette.text);
    let font = (TextSize::Secondary, FontWeight::Regular);
    let told = layout_limited_lines(
        ui,
        failure.description,
        font,
        palette.soft,
        (inner.width(), MAX_DESCRIPTION_LINES),
    );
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
    response.on_hover_text(failure.source);
}

fn show_copy_link_button(ui: &mut Ui, rect: Rect, failure: &GalleryEntry, actions: &mut Vec<Action>) {
    let mut ui = ui.new_child(UiBuilder::new().id_salt(("link", failure.title)).max_rect(rect));
    let name = format!("Copy link to {}", failure.title);
    if widgets::icon_button(&mut ui, Icon::Link, &name, "").clicked() {
        actions.extend(failure.autoplay_link().map(Action::Copy));
        actions.push(Action::Copied("Link copied. It opens and plays this run."));
    }
}
