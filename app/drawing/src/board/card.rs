//! Draws an actor's card: its role, a few fields, and the moves that it can make by itself.

use actions::icon::Icon;
use actions::moves::{Card, Change, MoveButton, Request, Row, Status};
use actions::text_format::format_count_with_noun;
use eframe::egui::{
    Align2, Atom, Button, Color32, CursorIcon, Id, Popup, Rect, Response, Role, Sense, Stroke, StrokeKind,
    Ui, Vec2, pos2, vec2,
};
use run::pictures::scene::Mark;
use sim::trace::timeline_data::RoleCategory;

use super::input::{Input, Stop};
use super::layout::{HEADER_HEIGHT, PADDING, Place, ROW_HEIGHT, button_count};
use super::text::{self, small, strong};
use crate::canvas::primitives;
use crate::icons;
use crate::raster::is_export;
use crate::theme::{self, FontWeight, Palette, TextSize, spacing};
use crate::widgets::{self, marks};
use sim::kit::capitalized;

const DISC_RADIUS: f32 = 16.0;
const LABEL_GAP: f32 = 10.0;
/// In narrower rows, values are smaller.
const MIN_WIDTH_FOR_LARGE_VALUES: f32 = 200.0;

pub(super) fn status_colour(palette: &Palette, status: &Status) -> Color32 {
    status.category.map_or(palette.down, |category| primitives::role_colour(palette, category))
}

pub(super) fn show<'a>(
    ui: &Ui,
    place: &Place<'a>,
    change: Option<&Change>,
    marks: &[Mark],
    input: &mut Input<'a>,
) {
    let Place { card, rect, .. } = *place;
    let palette = theme::palette(ui);
    let own_marks = || marks.iter().filter(|mark| mark.target.actors.contains(&card.actor));

    let outline = match own_marks().next() {
        _ if change.is_some() => Stroke::new(spacing::LINE_WIDTH, palette.accent),
        Some(mark) => Stroke::new(spacing::LINE_WIDTH, marks::colour(ui, mark.index)),
        None => theme::divider_stroke(ui),
    };
    let fill = if card.status.category.is_some() { palette.panel } else { palette.canvas };
    ui.painter().rect(rect, spacing::CARD_CORNER_RADIUS, fill, outline, StrokeKind::Inside);
    widgets::pointing::offer_actor(ui, rect, card.actor);

    let inside = rect.shrink2(vec2(PADDING, 0.0));
    let header = inside.with_max_y(rect.top() + HEADER_HEIGHT);
    show_header(ui, card, header, change.and_then(|change| change.status.as_ref()), input);
    show_rows(ui, card, inside.with_min_y(header.bottom()), change);
    if !is_export(ui.ctx()) {
        show_buttons(ui, card, inside.with_max_y(rect.bottom() - PADDING), input);
    }

    let mut right = rect.right() - PADDING;
    for mark in own_marks() {
        right = show_mark(ui, rect.with_max_x(right), card, mark, input) - spacing::TIGHT_GAP;
    }
}

/// Shows a mark's badge and label at the right end of the top edge of `rect`. Returns their left edge.
fn show_mark(ui: &Ui, rect: Rect, card: &Card, mark: &Mark, input: &mut Input<'_>) -> f32 {
    let mut left = rect.right() - marks::BADGE_SIZE;
    let room = left - rect.left() - 2.0 * DISC_RADIUS - 2.0 * PADDING;
    if let Some(label) = mark.label.as_ref().filter(|_| room > 2.0 * marks::BADGE_SIZE) {
        let label = text::fit(ui, label, small(FontWeight::Semibold), marks::colour(ui, mark.index), room, 1);
        left -= label.size().x + spacing::STANDARD_GAP;

        let ground = Rect::from_x_y_ranges(left..=rect.right(), rect.top() - 9.0..=rect.top() + 9.0);
        ui.painter().rect_filled(ground, 9.0, theme::palette(ui).canvas);
        text::paint(ui, left + marks::BADGE_SIZE + spacing::TIGHT_GAP, rect.top(), label);
    }

    if marks::badge(ui, pos2(left + marks::BADGE_SIZE / 2.0, rect.top()), mark, card.actor).clicked() {
        input.clicked_mark = Some(mark.index);
    }
    left
}

fn show_header<'a>(ui: &Ui, card: &'a Card, rect: Rect, next: Option<&Status>, input: &mut Input<'a>) {
    let palette = theme::palette(ui);
    let disc =
        Rect::from_center_size(rect.left_center() + vec2(DISC_RADIUS, 0.0), Vec2::splat(2.0 * DISC_RADIUS));
    show_disc(ui, card, disc, input);

    let mut right = rect.right();
    if let Some(crash) = card.crash.as_ref().filter(|_| !is_export(ui.ctx())) {
        let centre = rect.right_center() - vec2(spacing::ICON_SIZE / 2.0, 0.0);
        let button = Rect::from_center_size(centre, theme::square_control_size(ui));
        let response = input.control(ui, button, stop(card, "crash"), &[("Crash", crash)], true);
        let is_lit = response.hovered() || input.is_active(&response);
        if is_lit {
            ui.painter().circle_filled(centre, 14.0, palette.hovered_colour(palette.raised));
        }
        let ink = if is_lit { palette.text } else { palette.faint };
        icons::paint_icon(ui.painter(), Icon::Lightning, centre, spacing::ICON_SIZE, ink);
        widgets::paint_focus_ring(ui, &response, Rect::from_center_size(centre, Vec2::splat(24.0)), 12);
        right -= spacing::ICON_SIZE + spacing::TIGHT_GAP;
    }

    let left = disc.right() + spacing::STANDARD_GAP;
    let font = theme::text_font(TextSize::Subtitle, FontWeight::Semibold);
    let large = |status: &Status| text::whole(ui, &status.text, font.clone(), status_colour(palette, status));
    let mut parts = vec![large(&card.status)];
    if let Some(next) = next {
        parts.extend([text::whole(ui, " → ", font.clone(), palette.accent), large(next)]);
    }

    if parts.iter().map(|part| part.size().x).sum::<f32>() > right - left {
        let (words, colour) = match next {
            Some(next) => (format!("→\u{a0}{}", next.text), palette.accent),
            None => (card.status.text.clone(), status_colour(palette, &card.status)),
        };
        parts = vec![text::fit(ui, &words, small(FontWeight::Semibold), colour, right - left, 2)];
    }
    parts.into_iter().fold(left, |left, part| text::paint(ui, left, rect.center().y, part));
}

/// Shows the actor's name in a ring. A click opens its card of faults, and a screen reader gets its state here.
fn show_disc(ui: &Ui, card: &Card, rect: Rect, input: &mut Input<'_>) {
    let palette = theme::palette(ui);
    let reach = (theme::control_height(ui) / 2.0 - DISC_RADIUS).max(0.0);
    let response = ui.interact(rect.expand(reach), Id::unique(("board actor", card.actor)), Sense::click());
    widgets::set_accessible_name(ui, &response, Role::Button, &format!("Card of {}", card.actor));
    ui.ctx().accesskit_node_builder(response.id, |node| {
        let rows = card.rows.iter().map(|row| format!(", {} {}", row.label, row.value));
        node.set_description(card.status.text.clone() + rows.collect::<String>().as_str());
    });
    if response.clicked() {
        input.selected_actor = Some(card.actor);
    }

    let category = card.status.category;
    let colour = status_colour(palette, &card.status);
    let role = category.map_or(theme::NodeRole::Down, primitives::theme_role_for_category);
    let fill = widgets::hover_or_press_fill(ui, &response, palette.role_fill_colour(role));
    let ring = Stroke::new(if category == Some(RoleCategory::Leader) { 3.0 } else { 2.0 }, colour);
    match category {
        Some(RoleCategory::Client) => drop(ui.painter().rect(rect, 8.0, fill, ring, StrokeKind::Inside)),
        Some(RoleCategory::Candidate) | None => {
            let mut dashes = Vec::new();
            primitives::push_dashed_ring(&mut dashes, rect.center(), DISC_RADIUS, ring);
            ui.painter().circle_filled(rect.center(), DISC_RADIUS, fill);
            ui.painter().extend(dashes);
        }
        Some(_) => drop(ui.painter().circle(rect.center(), DISC_RADIUS - 1.0, fill, ring)),
    }

    ui.painter().text(rect.center(), Align2::CENTER_CENTER, card.actor, strong(), palette.text);
    widgets::paint_focus_ring(ui, &response, rect, DISC_RADIUS as u8);
    response.on_hover_cursor(CursorIcon::PointingHand);
}

fn show_rows(ui: &Ui, card: &Card, area: Rect, change: Option<&Change>) {
    let palette = theme::palette(ui);
    let label_of = |row: &Row| {
        let lay_out = |words: &str| {
            text::fit(ui, words, small(FontWeight::Regular), palette.faint, 0.62 * area.width(), 1)
        };
        let label = lay_out(&row.label);
        if label.text() == row.label {
            return label;
        }

        // The ID is shorter. It takes the label's case, so that the card's rows match.
        let id = row.id.replace('_', " ");
        lay_out(&if row.label.starts_with(char::is_uppercase) { capitalized(&id) } else { id })
    };
    let size = if area.width() >= MIN_WIDTH_FOR_LARGE_VALUES { TextSize::Body } else { TextSize::Secondary };
    let labels: Vec<_> = card.rows.iter().map(label_of).collect();
    let column = area.left() + labels.iter().map(|label| label.size().x).fold(0.0, f32::max) + LABEL_GAP;

    for (index, (row, label)) in card.rows.iter().zip(labels).enumerate() {
        let top = area.top() + index as f32 * ROW_HEIGHT;
        let line = Rect::from_x_y_ranges(area.x_range(), top..=top + ROW_HEIGHT);
        let next = change.and_then(|change| change.values.iter().find(|(id, _)| *id == row.id));

        let (start, column) = match row.label.is_empty() {
            true => (line.left(), line.left()),
            false => (text::paint(ui, line.left(), line.center().y, label) + LABEL_GAP / 2.0, column),
        };
        let is_whole =
            show_value(ui, row, next.map(|(_, value)| value.as_str()), line.with_min_x(start), column, size);
        if !is_whole {
            let response = ui.interact(line, Id::unique(("board field", card.actor, index)), Sense::hover());
            response.on_hover_text(format!("{} {}", row.label, row.value).trim_start());
        }
    }
}

/// Paints a value and the one that would replace it. They start at `column` if they fit there. Returns whether nothing was left out.
fn show_value(ui: &Ui, row: &Row, next: Option<&str>, line: Rect, column: f32, size: TextSize) -> bool {
    let palette = theme::palette(ui);
    let colour = if next.is_some() || row.label.is_empty() { palette.soft } else { palette.text };
    let font = |weight| theme::text_font(size, weight);

    let old = text::fit(ui, &row.value, font(FontWeight::Medium), colour, line.width(), 1);
    let is_whole = old.text() == row.value;
    let mut parts = vec![old];
    if let Some(next) = next {
        let new =
            text::fit(ui, &format!("→ {next}"), font(FontWeight::Semibold), palette.accent, line.width(), 1);
        parts.retain(|old| old.size().x + spacing::TIGHT_GAP + new.size().x <= line.width());
        parts.push(new);
    }

    let width: f32 = parts.iter().map(|part| part.size().x + spacing::TIGHT_GAP).sum();
    let left = column.min(line.right() + spacing::TIGHT_GAP - width).max(line.left());
    parts
        .into_iter()
        .fold(left, |left, part| text::paint(ui, left, line.center().y, part) + spacing::TIGHT_GAP);
    is_whole
}

fn stop(card: &Card, name: &str) -> Stop {
    Stop {
        id: Id::unique(("board button", card.actor, name)),
        actor: card.actor,
        is_message: false,
        is_crash: name == "crash",
    }
}

/// Shows the card's buttons at the bottom of `area`.
fn show_buttons<'a>(ui: &Ui, card: &'a Card, area: Rect, input: &mut Input<'a>) {
    let height = theme::control_height(ui);
    let mut slots = (1..=button_count(card)).rev().map(|from_bottom| {
        let top = area.bottom() + spacing::TIGHT_GAP - from_bottom as f32 * (height + spacing::TIGHT_GAP);
        Rect::from_x_y_ranges(area.x_range(), top..=top + height)
    });

    let (direct, in_menu) = card.split_buttons();
    for (button, rect) in direct.iter().zip(slots.by_ref()) {
        let response = input.control(
            ui,
            rect,
            stop(card, &button.offer.sentence),
            &[(button.verb, &button.offer)],
            true,
        );
        paint_button(
            ui,
            &response,
            input.is_active(&response),
            button.icon,
            [&button.label, &button.short_label],
        );
    }

    if !in_menu.is_empty()
        && let Some(rect) = slots.next()
    {
        let label = if direct.is_empty() {
            "Fire a timer".to_owned()
        } else {
            format_count_with_noun(in_menu.len() as u64, "more timer")
        };
        let button = menu_button(ui, card, rect, &label, &format!("More moves of {}", card.actor), input);
        show_menu(&button, |ui| show_button_entries(ui, in_menu, input));
    }
    if let Some(rect) = slots.next() {
        let button = menu_button(
            ui,
            card,
            rect,
            "Send a request",
            &format!("Send a request from {}", card.actor),
            input,
        );
        show_menu(&button, |ui| show_requests(ui, &card.requests, input));
    }
}

fn menu_button(ui: &Ui, card: &Card, rect: Rect, label: &str, name: &str, input: &mut Input<'_>) -> Response {
    let stop = stop(card, name);
    let response = ui.interact(rect, stop.id, Sense::click());
    widgets::set_accessible_name(ui, &response, Role::Button, name);
    input.stops.push(stop);

    paint_button(ui, &response, false, Icon::ChevronDown, [label; 2]);
    response.on_hover_cursor(CursorIcon::PointingHand)
}

fn show_menu(button: &Response, add_entries: impl FnOnce(&mut Ui)) {
    Popup::menu(button).show(|ui| widgets::show_scrollable_menu(ui, button, add_entries));
}

fn show_button_entries<'a>(ui: &mut Ui, buttons: &'a [MoveButton], input: &mut Input<'a>) {
    for button in buttons {
        let response = ui.button(button.label.as_str());
        input.shortcut(ui, &response, &button.offer);
    }
}

fn show_requests<'a>(ui: &mut Ui, requests: &'a [Request], input: &mut Input<'a>) {
    // The requests' own buttons have one width, which lines up the nodes' buttons beside them.
    let font = theme::text_font(TextSize::Body, FontWeight::Medium);
    let widths = requests
        .iter()
        .map(|request| text::whole(ui, &request.label, font.clone(), Color32::PLACEHOLDER).size().x);
    let label_width = widths.fold(0.0, f32::max) + spacing::WIDE_GAP;

    let targets = requests.iter().map(|request| request.targets.len()).max().unwrap_or_default();
    let width = label_width + (targets + 1) as f32 * (theme::control_height(ui) + spacing::TIGHT_GAP);
    ui.set_width(width.min(ui.ctx().content_rect().width() - widgets::MENU_MARGIN));
    requests.iter().for_each(|request| show_request(ui, request, label_width, input));
}

fn show_request<'a>(ui: &mut Ui, request: &'a Request, label_width: f32, input: &mut Input<'a>) {
    let height = theme::control_height(ui);
    ui.horizontal_wrapped(|ui| {
        ui.spacing_mut().item_spacing.x = 2.0;
        let own = Button::new((request.label.as_str(), Atom::grow())).min_size(vec2(label_width, height));
        let response = ui.add_enabled(request.offer.is_some(), own);
        if let Some(offer) = &request.offer {
            input.shortcut(ui, &response, offer);
        }

        if !request.targets.is_empty() {
            ui.label(theme::secondary_text(ui, format!("{} ", request.preposition)));
        }
        for (node, offer) in &request.targets {
            let button = Button::new(node.to_string()).min_size(Vec2::splat(height));
            let response = ui.add(button);
            input.shortcut(ui, &response, offer);
        }
    });
}

/// Paints a button with the first of `labels` that fits. The icon gives way to the longer one.
fn paint_button(ui: &Ui, response: &Response, is_active: bool, icon: Icon, [long, short]: [&str; 2]) {
    let palette = theme::palette(ui);
    let rect = response.rect;
    let fill = widgets::hover_or_press_fill(ui, response, palette.raised);
    let outline = if is_active { Stroke::new(spacing::LINE_WIDTH, palette.accent) } else { Stroke::NONE };
    ui.painter().rect(rect, spacing::CONTROL_CORNER_RADIUS, fill, outline, StrokeKind::Inside);
    widgets::paint_focus_ring(ui, response, rect, spacing::CONTROL_CORNER_RADIUS);

    let icon_width = spacing::SMALL_ICON_SIZE + 6.0;
    let room = rect.width() - spacing::STANDARD_GAP;
    let fitting = [
        (strong(), icon_width),
        (small(FontWeight::Semibold), icon_width),
        (small(FontWeight::Semibold), 0.0),
    ]
    .into_iter()
    .map(|(font, beside)| (text::whole(ui, long, font, palette.text), beside))
    .find(|(label, beside)| label.size().x + beside <= room);
    let (label, beside) = fitting.unwrap_or_else(|| {
        (text::fit(ui, short, small(FontWeight::Semibold), palette.text, room - icon_width, 1), icon_width)
    });

    let left = rect.center().x - (label.size().x + beside) / 2.0;
    if beside > 0.0 {
        let centre = pos2(left + spacing::SMALL_ICON_SIZE / 2.0, rect.center().y);
        icons::paint_icon_on_background(
            ui.painter(),
            icon,
            centre,
            spacing::SMALL_ICON_SIZE,
            palette.soft,
            fill,
        );
    }
    text::paint(ui, left + beside, rect.center().y, label);
}
