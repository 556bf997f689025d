//! Draws the messages that wait for an actor, and those that a move would add.

use actions::icon::Icon;
use actions::moves::{SentMessage, Waiting};
use eframe::egui::{
    Color32, CursorIcon, Id, Key, Modifiers, Rect, Role, Sense, Shape, Stroke, StrokeKind, Ui, Vec2, epaint,
    pos2, vec2,
};
use run::moves::Move;
use run::pictures::scene::Mark;

use super::input::{Input, Stop};
use super::layout::{INBOX_HEADING_HEIGHT, Place};
use super::text::{self, small, strong};
use crate::icons;
use crate::theme::{self, FontWeight, spacing};
use crate::widgets::{self, marks};

const TEXT_MARGIN: f32 = 12.0;
const SHORTCUT_SIZE: f32 = 24.0;
/// The distance of each of a message's two lines from its middle.
const LINE_OFFSET: f32 = 9.0;
/// A label of more bytes may not fit a narrow card, so it gets a tooltip.
const MAX_UNSHORTENED_LABEL: usize = 16;
/// On a shorter line, the note of a message that would be sent leaves too little for its label.
const MIN_WIDTH_FOR_LONG_NOTE: f32 = 250.0;
const DROP_KEYS: [Key; 2] = [Key::Delete, Key::Backspace];
const DUPLICATE_KEYS: [Key; 3] = [Key::Plus, Key::Equals, Key::Insert];

pub(super) fn show<'a>(
    ui: &Ui,
    place: &Place<'a>,
    sent: &[SentMessage],
    marks: &[Mark],
    input: &mut Input<'a>,
) {
    let card = place.card;
    if place.has_heading {
        let (heading, colour) = match card.inbox.is_empty() {
            true => (format!("No messages for {}", card.actor), theme::palette(ui).faint),
            false => (format!("{}'s inbox ({})", card.actor, card.inbox.len()), theme::palette(ui).soft),
        };
        let corner = place.first_message.min + vec2(2.0, 2.0 - INBOX_HEADING_HEIGHT / 2.0);
        text::paint(ui, corner.x, corner.y, text::whole(ui, &heading, small(FontWeight::Semibold), colour));
    }

    for (index, message) in card.inbox.iter().enumerate().take(place.shown) {
        let mark = marks.iter().find(|mark| mark.target.messages.contains(&message.id));
        show_message(ui, place, place.message(index), message, mark, input);
    }

    let mut arrivals = sent.iter().filter(|message| message.to == card.actor);
    if let Some(first) = arrivals.next().filter(|_| place.has_ghost) {
        paint_ghost(ui, place, first, arrivals.count());
    }
}

fn corner_radius(place: &Place<'_>) -> u8 {
    if place.is_one_line() { 15 } else { 12 }
}

fn show_message<'a>(
    ui: &Ui,
    place: &Place<'a>,
    rect: Rect,
    message: &'a Waiting,
    mark: Option<&Mark>,
    input: &mut Input<'a>,
) {
    let palette = theme::palette(ui);
    let stop = Stop {
        id: Id::unique(("board message", message.id)),
        actor: place.card.actor,
        is_message: true,
        is_crash: false,
    };
    let offers: Vec<_> = message.offers().collect();
    let response = input.control(ui, rect, stop, &offers, message.deliver.is_some());
    if message.deliver.is_none() {
        let name = format!("{} from {}, waiting for {}", message.label, message.from, stop.actor);
        widgets::set_accessible_name(
            ui,
            &response,
            if offers.is_empty() { Role::Label } else { Role::Button },
            &name,
        );
    }
    let description = match &message.version {
        Some(version) => format!("{}; sent in {version}", message.detail),
        None => message.detail.clone(),
    };
    ui.ctx().accesskit_node_builder(response.id, |node| node.set_description(description));
    let response = match &message.obstacle {
        Some(obstacle) => response.on_hover_text(obstacle),
        None if message.label.len() > MAX_UNSHORTENED_LABEL => response.on_hover_text(&message.label),
        None => response,
    };
    if response.has_focus() {
        take_keys(ui, message, input);
    }

    let is_lit = !offers.is_empty() && (response.hovered() || input.is_active(&response));
    let (fill, outline) = match mark {
        _ if is_lit => (
            theme::blend_colours(palette.raised, palette.accent, 36),
            Stroke::new(spacing::LINE_WIDTH, palette.accent),
        ),
        Some(mark) => (palette.raised, Stroke::new(spacing::LINE_WIDTH, marks::colour(ui, mark.index))),
        None if message.obstacle.is_some() => (palette.canvas, theme::divider_stroke(ui)),
        None => (palette.raised, theme::divider_stroke(ui)),
    };
    ui.painter().rect(rect, corner_radius(place), fill, outline, StrokeKind::Inside);
    widgets::paint_focus_ring(ui, &response, rect, corner_radius(place));

    widgets::pointing::offer_message(ui, rect, message.id);

    // On a touch screen, these moves have larger buttons below the board.
    let shortcuts =
        [("Duplicate", "+", Icon::Copy, &message.duplicate), ("Drop", "Delete", Icon::Close, &message.drop)];
    let middle = rect.center().y + if place.is_one_line() { 0.0 } else { LINE_OFFSET };
    let mut right = rect.right() - spacing::STANDARD_GAP;
    let has_shortcuts = !theme::is_touch_mode(ui) && !crate::raster::is_export(ui.ctx());
    for (verb, key, icon, offer) in shortcuts.into_iter().filter(|_| has_shortcuts) {
        let Some(offer) = offer else { continue };
        let button =
            Rect::from_center_size(pos2(right - SHORTCUT_SIZE / 2.0, middle), Vec2::splat(SHORTCUT_SIZE));
        let shortcut = ui.interact(button, stop.id.with(verb), Sense::CLICK);
        paint_shortcut(ui, button, icon, shortcut.hovered(), fill);
        input.shortcut(ui, &shortcut, offer);
        widgets::with_tooltip(shortcut, verb, key).on_hover_cursor(CursorIcon::PointingHand);
        right = button.left();
    }

    let ink = if message.is_routine || message.obstacle.is_some() { palette.soft } else { palette.text };
    let sender = match &message.version {
        Some(version) => format!("{}, {version}", message.from),
        None => format!("from {}", message.from),
    };
    paint_words(ui, place, rect, right, (&message.label, ink), &sender);
    if let Some(mark) = mark
        && marks::badge(ui, rect.right_top() + vec2(-marks::BADGE_SIZE / 2.0, 0.0), mark, message.id)
            .clicked()
    {
        input.clicked_mark = Some(mark.index);
    }
}

fn take_keys<'a>(ui: &Ui, message: &'a Waiting, input: &mut Input<'a>) {
    let mut take = |keys: &[Key], offer: &'a Option<Move>| {
        if keys.iter().any(|key| ui.input_mut(|events| events.consume_key(Modifiers::NONE, *key))) {
            input.made = offer.as_ref().or(input.made);
        }
    };
    take(&DROP_KEYS, &message.drop);
    take(&DUPLICATE_KEYS, &message.duplicate);
}

fn paint_shortcut(ui: &Ui, rect: Rect, icon: Icon, is_hovered: bool, ground: Color32) {
    let palette = theme::palette(ui);
    let (fill, ink) = if is_hovered { (palette.accent, palette.on_accent) } else { (ground, palette.soft) };
    if is_hovered {
        ui.painter().circle_filled(rect.center(), SHORTCUT_SIZE / 2.0, fill);
    }
    icons::paint_icon_on_background(ui.painter(), icon, rect.center(), spacing::SMALL_ICON_SIZE, ink, fill);
}

/// Paints a message's label and its sender. The sender's line ends before `right`.
fn paint_words(
    ui: &Ui,
    place: &Place<'_>,
    rect: Rect,
    right: f32,
    (label, ink): (&str, Color32),
    sender: &str,
) {
    let left = rect.left() + TEXT_MARGIN;
    let middle = rect.center().y;
    let sender = text::whole(ui, sender, small(FontWeight::Regular), theme::palette(ui).soft);
    let fit = |words: &str, width: f32| {
        let large = text::whole(ui, words, strong(), ink);
        if large.size().x <= width {
            large
        } else {
            text::fit(ui, words, small(FontWeight::Semibold), ink, width, 1)
        }
    };

    if place.is_one_line() {
        let end = text::paint(ui, left, middle, fit(label, right - left - sender.size().x - TEXT_MARGIN));
        text::paint(ui, end + spacing::STANDARD_GAP, middle, sender);
        return;
    }

    // The contents tell two messages of a kind apart, so they take the second line if the sender fits on the first.
    let width = rect.right() - left - 6.0;
    let whole = fit(label, width);
    let parts = label.split_once(' ').filter(|_| whole.text() != label);
    let parts =
        parts.map(|(kind, contents)| (text::whole(ui, kind, small(FontWeight::Semibold), ink), contents));
    match parts.filter(|(kind, _)| kind.size().x + spacing::TIGHT_GAP + sender.size().x <= width) {
        Some((kind, contents)) => {
            let end = text::paint(ui, left, middle - LINE_OFFSET, kind);
            text::paint(ui, end + spacing::TIGHT_GAP, middle - LINE_OFFSET, sender);
            text::paint(
                ui,
                left,
                middle + LINE_OFFSET,
                text::fit(ui, contents, small(FontWeight::Semibold), ink, right - left, 1),
            );
        }
        None => {
            text::paint(ui, left, middle - LINE_OFFSET, whole);
            text::paint(ui, left, middle + LINE_OFFSET, sender);
        }
    }
}

/// Paints the first of the messages that a move would send to this inbox.
fn paint_ghost(ui: &Ui, place: &Place<'_>, message: &SentMessage, others: usize) {
    let act = theme::palette(ui).accent;
    let rect = place.ghost.shrink(0.5);

    let mut outline = Vec::new();
    epaint::tessellator::path::rounded_rectangle(
        &mut outline,
        epaint::RoundedRect::new(rect, f32::from(corner_radius(place))),
    );
    outline.extend(outline.first().copied());
    ui.painter().extend(Shape::dashed_line(&outline, Stroke::new(1.0, act), 4.0, 3.0));

    let note = match others {
        0 if place.is_one_line() && rect.width() < MIN_WIDTH_FOR_LONG_NOTE => "new".to_owned(),
        0 => "would be sent".to_owned(),
        _ => format!("{others} more"),
    };
    let note = text::whole(ui, &note, theme::text_font(theme::TextSize::Label, FontWeight::Regular), act);
    let left = rect.right() - note.size().x - if place.is_one_line() { TEXT_MARGIN } else { 6.0 };
    text::paint(ui, left, rect.center().y + if place.is_one_line() { 0.0 } else { LINE_OFFSET }, note);
    paint_words(ui, place, rect, left, (&message.label, act), &format!("from {}", message.from));
}

/// Shows a link that folds or unfolds part of the board, and returns whether it was clicked.
pub(super) fn fold_link(ui: &Ui, rect: Rect, id: Id, label: &str, name: &str) -> bool {
    let response = ui.interact(rect, id, Sense::click());
    widgets::set_accessible_name(ui, &response, Role::Button, name);
    widgets::paint_focus_ring(ui, &response, rect.shrink(3.0), spacing::CONTROL_CORNER_RADIUS);

    let label = text::fit(
        ui,
        label,
        small(FontWeight::Semibold),
        theme::palette(ui).accent,
        rect.width() - TEXT_MARGIN,
        1,
    );
    text::paint(ui, rect.left() + TEXT_MARGIN, rect.center().y, label);
    response.on_hover_cursor(CursorIcon::PointingHand).clicked()
}
