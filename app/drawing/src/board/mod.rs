//! Draws the board on which the learner is the network: a card for each actor, and the messages that wait for it.
//!
//! `layout` places everything, `card`, `inbox` and `footer` paint it, and `input` collects what the learner does. This file turns
//! that into actions, and decides which move is previewed and where the focus goes.
//!
//! A preview does not change the layout. Each inbox reserves a slot for the messages that a move would send, and with a mouse the
//! line below the cards has a fixed height. After a move, its control shows no preview until the pointer or the focus leaves it,
//! because that would hide the move's result.

mod card;
mod footer;
mod inbox;
mod input;
mod layout;
pub mod outlook;
mod text;

use actions::moves::{Effects, Table};
use actions::text_format::format_count_with_noun;
use actions::{Action, Selection};
use eframe::egui::{Id, Pos2, Rect, ScrollArea, Sense, Ui, UiBuilder, Vec2, vec2};
use run::moves::Move;
use run::pictures::scene::Mark;
use run::search::every_order::Outlook;
use sim::Command;

use crate::raster::is_export;
use crate::theme;
use footer::{Footer, FooterState};
use input::{Choice, Input, Stop};
use layout::{Layout, Memory, Planner};

/// After a move, the pointer must travel this far before it previews another.
const RESTING_DISTANCE: f32 = 6.0;
/// The room around the cards for focus rings, and for the scroll bar on the right.
const MARGIN: f32 = 4.0;

/// What the board shows.
pub struct BoardInputs<'a> {
    pub table: &'a Table,
    /// What the move that is pointed at would do.
    pub preview: Option<&'a Effects>,
    pub last_move: Option<&'a Effects>,
    pub marks: &'a [Mark],
    /// Whether a guided check is open, even if it has no answer for this move yet.
    pub is_guided: bool,
    /// What a guided check of every order says about the moves.
    pub outlooks: &'a [(Command, Outlook)],
    /// Whether the learner has completed the task.
    pub is_finished: bool,
}

#[derive(Default)]
pub struct BoardView {
    memory: Memory,
    revision: u64,
    choice: Option<Choice>,
    /// Where the pointer made the last move. It previews nothing there, so that the cards show the move's result.
    resting_pointer: Option<Pos2>,
    /// The control with which the keyboard made the last move, which previews nothing for the same reason.
    resting_focus: Option<Id>,
    /// The move's control that had the focus most recently, while the focus is on the board.
    focus: Option<Stop>,
    wants_focus: bool,
    requested_preview: Option<Command>,
    preferred_height: f32,
    /// By how much the cards exceeded their height when they were last shown.
    pub overflow: f32,
}

impl BoardView {
    /// A new board with the same inboxes and clients unfolded, for a saved picture.
    pub fn for_picture(&self) -> Self {
        let mut copy = Self::default();
        copy.memory.unfolded.clone_from(&self.memory.unfolded);
        copy.memory.shows_all_clients = self.memory.shows_all_clients;
        copy
    }

    /// Gives the first move the focus when the board is next shown.
    pub fn request_focus(&mut self) {
        self.wants_focus = true;
    }

    /// The height that the board wanted when it was last shown.
    pub fn preferred_height(&self) -> f32 {
        self.preferred_height
    }

    pub fn show(&mut self, ui: &mut Ui, rect: Rect, inputs: &BoardInputs<'_>) -> Vec<Action> {
        let is_new_table =
            std::mem::replace(&mut self.revision, inputs.table.revision) != inputs.table.revision;
        if is_new_table {
            self.choice = None;
        }

        let preview = inputs.preview;
        let has_moves = !is_export(ui.ctx());
        let state = FooterState {
            has_buttons: self.choice.is_some(),
            has_card_buttons: has_moves
                && inputs.table.cards.iter().any(|card| layout::button_count(card) > 0),
            has_messages: has_moves && inputs.table.waiting_count() > 0,
            is_message_focused: self.focus.is_some_and(|stop| stop.is_message),
        };
        let footer = Footer::new(ui, rect.width(), preview.or(inputs.last_move), preview.is_some(), state);
        let (cards, strip) = rect.split_top_bottom_at_y(rect.bottom() - footer.height);

        let mut input = Input {
            chosen: self.choice.as_ref().map(|choice| choice.id),
            outlooks: inputs.outlooks,
            ..Input::default()
        };
        let mut inside = ui.new_child(UiBuilder::new().id_salt("cards").max_rect(cards));
        inside.shrink_clip_rect(cards);
        theme::keep_scroll_bars_visible(&mut inside);
        ScrollArea::vertical().auto_shrink(false).animated(false).min_scrolled_height(0.0).show(
            &mut inside,
            |ui| {
                self.show_cards(ui, cards.size(), inputs, &mut input);
            },
        );

        let pressed = footer.show(ui, strip, &mut self.choice);
        footer::announce(ui, inputs.last_move);
        self.keep_focus(ui, &input, is_new_table);

        let mut actions =
            Vec::from_iter(input.selected_actor.map(|actor| Action::Select(Selection::Actor(actor))));
        let clicked_mark = inputs.marks.iter().find(|mark| Some(mark.index) == input.clicked_mark);
        actions.extend(clicked_mark.and_then(|mark| mark.moment).map(Action::Seek));
        if let Some(tapped) = input.tapped.take() {
            self.choice = Some(tapped);
        }
        actions.extend(self.move_or_preview(ui, &input, pressed.as_ref().or(input.made)));
        actions
    }

    fn show_cards<'a>(&mut self, ui: &mut Ui, size: Vec2, inputs: &BoardInputs<'a>, input: &mut Input<'a>) {
        let mut planner = Planner {
            memory: &mut self.memory,
            message_gap: if inputs.is_guided { layout::GUIDED_MESSAGE_GAP } else { layout::MESSAGE_GAP },
            marks: inputs.marks,
            control_height: theme::control_height(ui),
            visible_height: size.y,
            is_finished: inputs.is_finished,
            has_buttons: !is_export(ui.ctx()),
        };
        let mut layout = planner.lay_out(inputs.table, size.x - 3.0 * MARGIN);
        self.preferred_height = layout.preferred_height + footer::HEIGHT + 2.0 * MARGIN;
        self.overflow = (layout.height + MARGIN - size.y).max(0.0);

        let (area, _) =
            ui.allocate_exact_size(vec2(ui.available_width(), layout.height + MARGIN), Sense::hover());
        let origin = (area.min + vec2(MARGIN, 0.0)).round();
        let preview = inputs.preview;
        for place in &mut layout.places {
            place.move_by(origin);
            card::show(
                ui,
                place,
                preview.and_then(|effects| effects.change_of(place.card.actor)),
                inputs.marks,
                input,
            );
            inbox::show(ui, place, preview.map_or(&[], |effects| &effects.sent), inputs.marks, input);
            self.show_inbox_fold(ui, place);
        }
        self.show_client_fold(ui, &layout, origin);

        // A label overlaps its neighbours, so it goes on top of them all.
        input.labelled.iter().for_each(|(control, outlook)| {
            let is_message = input.stops.iter().any(|stop| stop.is_message && stop.id == control.id);
            outlook::paint_on(ui, control.rect, *outlook, is_message);
        });
    }

    fn show_inbox_fold(&mut self, ui: &Ui, place: &layout::Place<'_>) {
        let Some(rect) = place.fold else { return };
        let actor = place.card.actor;
        let folded = &place.card.inbox[place.shown..];

        let (label, name) = match folded.first() {
            None if is_export(ui.ctx()) => return,
            None => ("Show fewer".to_owned(), format!("Show fewer messages for {actor}")),
            Some(first) => {
                let kind = if first.is_routine { " routine" } else { "" };
                (format!("{} more{kind}", folded.len()), format!("Show more messages for {actor}"))
            }
        };
        if inbox::fold_link(ui, rect, Id::unique(("board fold", actor)), &label, &name) {
            match folded.is_empty() {
                true => self.memory.unfolded.retain(|other| *other != actor),
                false => self.memory.unfolded.push(actor),
            }
            ui.ctx().request_repaint();
        }
    }

    fn show_client_fold(&mut self, ui: &Ui, layout: &Layout<'_>, origin: Pos2) {
        let Some((rect, hidden)) = layout.client_fold else { return };
        let (label, name) = match hidden {
            0 if is_export(ui.ctx()) => return,
            0 => ("Show fewer clients".to_owned(), "Show fewer clients"),
            _ => (format_count_with_noun(hidden as u64, "more client"), "Show all clients"),
        };
        if inbox::fold_link(ui, rect.translate(origin.to_vec2()), Id::unique("board clients"), &label, name) {
            self.memory.shows_all_clients ^= true;
            ui.ctx().request_repaint();
        }
    }

    /// If a move has removed the focused control, passes the focus to the nearest message, or else to a button of the same actor.
    fn keep_focus(&mut self, ui: &Ui, input: &Input<'_>, is_new_table: bool) {
        let focused = ui.memory(|memory| memory.focused());
        let previous = std::mem::replace(
            &mut self.focus,
            input.stops.iter().copied().find(|stop| Some(stop.id) == focused),
        );
        let is_gone = |stop: &Stop| is_new_table && input.stops.iter().all(|other| other.id != stop.id);
        let lost = previous.filter(|stop| focused.is_none_or(|id| id == stop.id) && is_gone(stop));
        if lost.is_none() && !std::mem::take(&mut self.wants_focus) {
            return;
        }

        let distance = |stop: &&Stop| {
            let is_elsewhere = lost.is_some_and(|lost| lost.actor != stop.actor);
            let wants_message = lost.is_none_or(|lost| lost.is_message);
            (wants_message != stop.is_message, is_elsewhere, stop.is_crash)
        };
        if let Some(stop) = input.stops.iter().min_by_key(distance) {
            ui.memory_mut(|memory| memory.request_focus(stop.id));
            ui.ctx().request_repaint();
        }
    }

    fn move_or_preview(&mut self, ui: &Ui, input: &Input<'_>, made: Option<&Move>) -> Option<Action> {
        let pointer = ui.input(|events| events.pointer.latest_pos());
        let focus = input.focused.map(|(stop, _)| stop.id);
        if let Some(offer) = made {
            self.resting_pointer = pointer;
            self.resting_focus = focus;
            self.choice = None;
            return Some(Action::Do(offer.command.clone()));
        }

        self.resting_pointer.take_if(|rest| pointer.is_none_or(|now| now.distance(*rest) > RESTING_DISTANCE));
        self.resting_focus.take_if(|rest| focus != Some(*rest));
        let hovered = input.hovered.filter(|_| self.resting_pointer.is_none());
        let chosen = self.choice.as_ref().and_then(|choice| choice.offers.first()).map(|(_, offer)| offer);
        let focused = input.focused.filter(|_| self.resting_focus.is_none()).map(|(_, offer)| offer);

        // The shell does not repaint for a preview that merely replaces another.
        let command = hovered.or(chosen).or(focused).map(|offer| &offer.command);
        if self.requested_preview.as_ref() != command {
            self.requested_preview = command.cloned();
            ui.ctx().request_repaint();
        }
        command.map(|command| Action::Preview(Some(command.clone())))
    }
}
