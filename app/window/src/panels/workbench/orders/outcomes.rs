//! The table of outcomes, with a column for each request. An outcome that a move rules out stays in place, struck out.

use actions::Action;
use actions::OrderAction;
use actions::icon::Icon;
use actions::text_format::format_count_with_noun;
use drawing::icons;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets;
use eframe::egui::{Color32, CursorIcon, Rect, Role, Sense, Stroke, Ui, pos2, vec2};
use run::search::order_check::{ListedOutcome, OrderCheck};
use state::State;

const MAX_ROWS: usize = 100;
/// The width of the icon before a row's results, and of the word after them.
const ICON_WIDTH: f32 = 26.0;
const NOTE_WIDTH: f32 = 44.0;
const HEADER_LINE_HEIGHT: f32 = 17.0;

pub(super) fn show(ui: &mut Ui, state: &State, check: &OrderCheck, actions: &mut Vec<Action>) {
    let Some(first) = check.outcomes.first() else { return };
    let total = check.outcomes.len();
    let possible = check.possible_outcomes().count();

    ui.horizontal(|ui| {
        let title = match possible == total {
            true => format_count_with_noun(total as u64, "possible outcome"),
            false => format!("{possible} of {total} outcomes still possible"),
        };
        widgets::heading(
            ui,
            3,
            theme::body_text(title).font(theme::text_font(TextSize::Body, FontWeight::Semibold)),
        );

        let has_moved = check.request.is_guided && state.playback.shown_moment() > check.request.start.moment;
        if has_moved
            && widgets::text_link(ui, "Rewind").on_hover_text("Go back to where the check began").clicked()
        {
            actions.push(OrderAction::Rewind.into());
        }
    });

    ui.scope(|ui| {
        ui.spacing_mut().item_spacing.y = 0.0;
        show_header(ui, first);
        for outcome in check.outcomes.iter().take(MAX_ROWS) {
            if show_row(ui, outcome) {
                let path = outcome.path.clone();
                actions.push(OrderAction::OpenPath { path, is_failure: outcome.is_failure }.into());
            }
        }
    });
    if total > MAX_ROWS {
        ui.label(theme::secondary_text(
            ui,
            format_count_with_noun((total - MAX_ROWS) as u64, "more outcome"),
        ));
    }
}

/// The area of a row's cell for the request with this index.
fn cell(row: Rect, index: usize, count: usize) -> Rect {
    let width = (row.width() - ICON_WIDTH - NOTE_WIDTH) / count as f32;
    let left = row.left() + ICON_WIDTH + index as f32 * width;
    Rect::from_x_y_ranges(left..=left + width - spacing::TIGHT_GAP, row.y_range())
}

/// Paints one line from the left of `area`, and returns its right end.
fn paint_text(ui: &Ui, area: Rect, text: &str, size: TextSize, weight: FontWeight, colour: Color32) -> f32 {
    let galley = widgets::layout_single_line(ui, text, theme::text_font(size, weight), colour, area.width());
    let size = galley.size();
    ui.painter().galley(area.left_center() - vec2(0.0, size.y / 2.0), galley, colour);
    area.left() + size.x
}

fn show_header(ui: &mut Ui, outcome: &ListedOutcome) {
    let palette = theme::palette(ui);
    let size = vec2(ui.available_width(), 2.0 * HEADER_LINE_HEIGHT + spacing::TIGHT_GAP);
    let (row, _) = ui.allocate_exact_size(size, Sense::hover());

    for (index, result) in outcome.results.iter().enumerate() {
        let area = cell(row, index, outcome.results.len()).with_max_y(row.top() + HEADER_LINE_HEIGHT);
        let below = area.translate(vec2(0.0, HEADER_LINE_HEIGHT));
        paint_text(
            ui,
            area,
            &result.client.to_string(),
            TextSize::Secondary,
            FontWeight::Semibold,
            palette.soft,
        );
        paint_text(ui, below, &result.request, TextSize::Secondary, FontWeight::Regular, palette.soft);
    }
    ui.painter().hline(row.x_range(), row.bottom(), theme::divider_stroke(ui));
}

/// Returns whether the row was clicked.
fn show_row(ui: &mut Ui, outcome: &ListedOutcome) -> bool {
    let palette = theme::palette(ui);
    let (icon, note, colour) = match (outcome.is_failure, outcome.is_stuck) {
        (true, _) => (Icon::GuaranteeViolated, "fails", palette.broken),
        (_, true) => (Icon::Clock, "stuck", palette.soft),
        _ => (Icon::Check, "", palette.holds),
    };
    let ink = |colour| if outcome.is_possible { colour } else { palette.faint };

    let (row, response) =
        ui.allocate_exact_size(vec2(ui.available_width(), theme::control_height(ui)), Sense::click());
    let description = describe(outcome, note);
    widgets::set_accessible_name(ui, &response, Role::Button, &description);
    if ui.is_rect_visible(row) {
        let fill = if response.hovered() { palette.raised } else { palette.panel };
        if response.hovered() {
            ui.painter().rect_filled(row, spacing::CONTROL_CORNER_RADIUS, fill);
        }
        widgets::paint_focus_ring(ui, &response, row.shrink(3.0), 2);
        let centre = pos2(row.left() + ICON_WIDTH / 2.0 - 2.0, row.center().y);
        icons::paint_icon_on_background(
            ui.painter(),
            icon,
            centre,
            spacing::SMALL_ICON_SIZE,
            ink(colour),
            fill,
        );

        let weight = if outcome.is_possible { FontWeight::Medium } else { FontWeight::Regular };
        let mut right = row.left() + ICON_WIDTH;
        for (index, result) in outcome.results.iter().enumerate() {
            let area = cell(row, index, outcome.results.len());
            let (size, colour) = match result.is_answered {
                true => (TextSize::Body, palette.text),
                false => (TextSize::Secondary, palette.soft),
            };
            right = paint_text(ui, area, &result.response, size, weight, ink(colour));
        }
        if !note.is_empty() {
            let area = row.with_min_x(row.right() - NOTE_WIDTH);
            right = paint_text(ui, area, note, TextSize::Secondary, weight, ink(colour));
        }

        if !outcome.is_possible {
            let stroke = Stroke::new(spacing::HAIRLINE_WIDTH, palette.faint);
            ui.painter().hline(
                row.left() + ICON_WIDTH - 2.0..=right + 2.0,
                row.center().y.round() + 0.5,
                stroke,
            );
        }
    }

    let tooltip = format!("{description}. Click to open its run.");
    response.on_hover_text(tooltip).on_hover_cursor(CursorIcon::PointingHand).clicked()
}

fn describe(outcome: &ListedOutcome, note: &str) -> String {
    let results = outcome
        .results
        .iter()
        .map(|result| format!("{}'s {}: {}", result.client, result.request, result.response));
    let results = Vec::from_iter(results).join(", ");

    let lead = if outcome.is_possible { "Outcome" } else { "No longer possible" };
    match note {
        "" => format!("{lead}: {results}"),
        _ => format!("{lead}: {results} ({note})"),
    }
}
