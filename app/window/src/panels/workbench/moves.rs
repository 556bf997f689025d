//! What goes with the board of moves: the list of moves made, the column beside it and the bar below it.

use actions::Action;
use actions::command::MenuCommand;
use actions::icon::Icon;
use actions::text_format::format_count_with_noun;
use actions::{OrderAction, orders};
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Color32, CursorIcon, Layout, RichText, Role, ScrollArea, Sense, Ui, vec2};
use state::State;
use state::moves::ModeSwitch;

use super::mode_switch;
use super::scene_bar::BarContents;
use crate::panels::top_bar;

/// How many of the latest moves are listed.
const MAX_LISTED_MOVES: usize = 40;
const NUMBER_WIDTH: f32 = 28.0;
const TAP_HINT: &str = "Nothing happens until you make a move. Tap a message or a timer to see what it would do, and tap again to do it.";
/// In many labs only a client can make the first move, and a phone shows the clients last.
const IDLE_TAP_HINT: &str = "Fire a timer, or scroll down to a client and send a request. Tap a move to see what it would do, and tap again to make it.";

/// Shows “Your moves”, once there are any. A click on one goes back to it.
pub(crate) fn show_played_moves(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    if state.move_table().is_some() {
        run::on_demand::call(|| show_list(ui, state, actions));
    }
}

fn show_list(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let moves = state.own_moves();
    if moves.is_empty() {
        return;
    }
    let palette = theme::palette(ui);
    ui.add_space(spacing::STANDARD_GAP);
    let font = theme::text_font(TextSize::Secondary, FontWeight::Semibold);
    widgets::heading(ui, 3, RichText::new("Your moves").font(font).color(palette.faint));

    let skipped = moves.len().saturating_sub(MAX_LISTED_MOVES);
    if skipped > 0 {
        ui.label(theme::secondary_text(ui, format_count_with_noun(skipped as u64, "earlier move")));
    }
    ui.scope(|ui| {
        ui.spacing_mut().item_spacing.y = 0.0;
        for (index, played) in moves.iter().enumerate().skip(skipped) {
            let colour = if index + 1 == moves.len() { palette.text } else { palette.soft };
            if show_move(ui, index + 1, &played.sentence, state.describe_played_move(played), colour) {
                actions.push(Action::Seek(played.position));
            }
        }
    });
}

/// Shows `text`, with `sentence` as its accessible name. Returns whether it was clicked.
fn show_move(ui: &mut Ui, number: usize, sentence: &str, text: String, colour: Color32) -> bool {
    let palette = theme::palette(ui);
    let width = ui.available_width();
    let font = theme::text_font(TextSize::Body, FontWeight::Regular);
    let words = ui.painter().layout(text, font, colour, width - NUMBER_WIDTH);

    let height = (words.size().y + spacing::STANDARD_GAP).max(if theme::is_touch_mode(ui) {
        spacing::TOUCH_CONTROL_HEIGHT
    } else {
        0.0
    });
    let (rect, response) = ui.allocate_exact_size(vec2(width, height), Sense::click());
    widgets::set_accessible_name(ui, &response, Role::Link, &format!("Move {number}: {sentence}"));
    if response.hovered() {
        ui.painter().rect_filled(rect, spacing::CONTROL_CORNER_RADIUS, palette.raised);
    }
    widgets::paint_focus_ring(ui, &response, rect.shrink(3.0), 2);

    let corner = rect.left_center() - vec2(0.0, words.size().y / 2.0);
    let number =
        ui.painter().layout_no_wrap(number.to_string(), theme::mono_font(TextSize::Secondary), palette.faint);
    ui.painter().galley(corner + vec2(2.0, 0.0), number, palette.faint);
    ui.painter().galley(corner + vec2(NUMBER_WIDTH, 0.0), words, colour);
    response
        .on_hover_text("Go back to just after this move")
        .on_hover_cursor(CursorIcon::PointingHand)
        .clicked()
}

/// Shows the text beside the board in free play. A phone has room only for the moves.
pub(crate) fn show_column(ui: &mut Ui, state: &State, is_compact: bool, actions: &mut Vec<Action>) {
    if !is_compact {
        widgets::heading(ui, 2, theme::title_text(ModeSwitch::ENTER.label));
        ui.label(theme::muted_text(
            ui,
            "You decide which message arrives next, which timer fires and which node crashes.",
        ));
        if state.can_check_orders()
            && Button::secondary(orders::TITLE).tooltip(orders::TOOLTIP).show(ui).clicked()
        {
            actions.push(OrderAction::OpenPanel.into());
        }
    } else if state.own_moves().is_empty() {
        let hint = if waiting_count(state) > 0 { TAP_HINT } else { IDLE_TAP_HINT };
        ui.label(theme::muted_text(ui, hint));
    }
    if let Some(summary) = state.visible_summary().filter(|summary| !summary.link_caption().is_empty()) {
        ui.label(theme::body_text(summary.link_caption()));
    }

    let list = ScrollArea::vertical().id_salt("moves").auto_shrink(false).stick_to_bottom(true);
    list.min_scrolled_height(0.0).show(ui, |ui| show_played_moves(ui, state, actions));
}

/// Shows the bar below the board, which counts moves instead of time.
pub(crate) fn show_bar(ui: &mut Ui, state: &State, contents: BarContents, actions: &mut Vec<Action>) {
    let is_full = contents == BarContents::Full;
    ui.horizontal_centered(|ui| {
        if contents != BarContents::WithoutPlayback && state.has_move_to_play() {
            let play =
                top_bar::play_button(ui, state).on_hover_text("Makes the moves for you, one at a time");
            actions.extend(play.clicked().then_some(Action::Menu(MenuCommand::PlayOrPause)));
        }
        if is_full {
            show_counts(ui, state, actions);
        }

        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            ui.spacing_mut().item_spacing.x =
                if is_full { spacing::STANDARD_GAP } else { spacing::TIGHT_GAP };
            if Button::secondary("Workbench")
                .tooltip("Show the whole cluster, the timeline and every view")
                .show(ui)
                .clicked()
            {
                actions.push(Action::OpenWorkbench);
            }
            mode_switch::show_button(ui, state, actions);

            // A phone has no column for the button.
            let needs_button =
                theme::is_touch_mode(ui) && state.is_on_free_board() && state.can_check_orders();
            if needs_button && widgets::icon_button(ui, Icon::Branch, orders::TITLE, "").clicked() {
                actions.push(OrderAction::OpenPanel.into());
            }

            let action = state.undo_move_action();
            let undo = ui.add_enabled_ui(action.is_some(), |ui| match is_full {
                true => Button::secondary("Undo").tooltip("Take back the last move").show(ui),
                false => widgets::icon_button(ui, Icon::Undo, "Undo", ""),
            });
            actions.extend(action.filter(|_| undo.inner.clicked()));
        });
    });
}

fn show_counts(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let count = format!("move {}", state.own_moves().len());
    ui.label(RichText::new(count).font(theme::mono_medium_font(TextSize::Subtitle)));
    ui.add_space(spacing::STANDARD_GAP);

    if state.playback.is_showing_past() {
        let latest = widgets::text_link(ui, "Go to the last move");
        return actions.extend(latest.clicked().then_some(Action::Menu(MenuCommand::GoToEnd)));
    }
    let waiting = match waiting_count(state) {
        0 => "No messages are waiting".to_owned(),
        1 => "1 message is waiting".to_owned(),
        count => format!("{count} messages are waiting"),
    };
    ui.label(theme::secondary_text(ui, waiting));
}

fn waiting_count(state: &State) -> usize {
    state.move_table().map_or(0, |table| table.waiting_count())
}
