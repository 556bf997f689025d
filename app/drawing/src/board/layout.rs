//! Places the cards and the inboxes. Nothing here depends on the preview, so nothing moves under the pointer.

use actions::moves::{Card, Table};
use eframe::egui::{Pos2, Rect, pos2, vec2};
use run::pictures::scene::Mark;
use sim::ActorId;

use crate::theme::spacing::{STANDARD_GAP, TIGHT_GAP};

pub(super) const PADDING: f32 = 10.0;
pub(super) const HEADER_HEIGHT: f32 = 46.0;
pub(super) const ROW_HEIGHT: f32 = 20.0;
pub(super) const INBOX_HEADING_HEIGHT: f32 = 26.0;
pub(super) const MESSAGE_GAP: f32 = 4.0;
/// The gap that has room for a message's outlook.
pub(super) const GUIDED_MESSAGE_GAP: f32 = 18.0;
/// The room above the cards, for the badges on their edges.
const TOP_MARGIN: f32 = 12.0;
const COLUMN_GAP: f32 = 10.0;
const MIN_COLUMN_WIDTH: f32 = 156.0;
const MAX_COLUMN_WIDTH: f32 = 320.0;
/// Clients get a column each only if the columns are then this wide.
const COMFORTABLE_WIDTH: f32 = 210.0;
/// A message has one line in a column of this width, and two in a narrower one.
const ONE_LINE_WIDTH: f32 = 240.0;
/// On a narrower board, each actor has a row, with the inbox beside the card.
const MIN_WIDTH_FOR_COLUMNS: f32 = 488.0;
const MESSAGES_SHOWN: usize = 4;
/// An inbox is folded to fit the board's height, but never to fewer messages than this.
const MIN_MESSAGES_SHOWN: usize = 2;
/// How many more messages each click on a fold shows.
const MESSAGES_PER_UNFOLDING: usize = 20;
const CLIENTS_SHOWN: usize = 2;
const BUSY_CLIENTS_SHOWN: usize = 4;

/// What the learner has unfolded, and the room that the nodes' cards have needed so far, which keeps the inboxes in place.
#[derive(Default)]
pub(super) struct Memory {
    /// An actor is listed once for each click on its fold.
    pub unfolded: Vec<ActorId>,
    pub shows_all_clients: bool,
    rows: usize,
    buttons: usize,
}

pub(super) struct Place<'a> {
    message_gap: f32,
    pub card: &'a Card,
    pub rect: Rect,
    /// The first message's place. The others follow below it.
    pub first_message: Rect,
    pub has_heading: bool,
    /// The number of messages that are not folded.
    pub shown: usize,
    /// The place of the link that folds or unfolds the inbox.
    pub fold: Option<Rect>,
    /// The place that is kept free for the messages that a move would send.
    pub ghost: Rect,
    /// Whether that place is in use. Clients that share a column have it only while their inbox is empty.
    pub has_ghost: bool,
}

#[derive(Default)]
pub(super) struct Layout<'a> {
    pub places: Vec<Place<'a>>,
    /// The place of the link that shows or hides the other clients, and how many are hidden.
    pub client_fold: Option<(Rect, usize)>,
    pub height: f32,
    /// The height at which every card shows, with room for a few messages.
    pub preferred_height: f32,
}

pub(super) struct Planner<'a> {
    pub message_gap: f32,
    pub memory: &'a mut Memory,
    pub marks: &'a [Mark],
    pub control_height: f32,
    /// The height that can be seen without scrolling.
    pub visible_height: f32,
    /// Whether the task is done, so that no room need be kept for further messages.
    pub is_finished: bool,
    /// Whether the cards have room for their buttons, which a saved picture leaves out.
    pub has_buttons: bool,
}

impl Planner<'_> {
    /// Lays out the table from the origin.
    pub(super) fn lay_out<'a>(&mut self, table: &'a Table, width: f32) -> Layout<'a> {
        let (nodes, all_clients) =
            table.cards.split_at(table.cards.partition_point(|card| card.actor.is_node()));
        let reserved_buttons = self.memory.buttons.max(usize::from(table.expects_timers));
        self.memory.buttons = if self.is_finished { 0 } else { reserved_buttons };
        for card in nodes {
            self.memory.rows = self.memory.rows.max(card.rows.len());
            self.memory.buttons = self.memory.buttons.max(button_count(card));
        }
        let clients = self.shown_clients(all_clients);
        let hidden = all_clients.len() - clients.len();

        let mut layout = Layout::default();
        let corner = if width < MIN_WIDTH_FOR_COLUMNS {
            self.rows(nodes.iter().chain(clients), width, &mut layout)
        } else {
            self.columns(nodes, clients, width, &mut layout)
        };

        if hidden > 0 || self.memory.shows_all_clients {
            let rect = Rect::from_min_size(corner, vec2(MIN_COLUMN_WIDTH, self.control_height));
            layout.client_fold = Some((rect, hidden));
            layout.height = layout.height.max(rect.bottom());
        }
        layout
    }

    fn shown_clients<'a>(&self, clients: &'a [Card]) -> Vec<&'a Card> {
        if self.memory.shows_all_clients || clients.len() <= CLIENTS_SHOWN {
            return clients.iter().collect();
        }
        let (first, others) = clients.split_at(CLIENTS_SHOWN);
        let has_mail = |card: &&Card| !card.inbox.is_empty();
        let waiting = others.iter().filter(|card| !card.is_idle && card.inbox.is_empty());

        let busy = others.iter().filter(has_mail).chain(waiting).take(BUSY_CLIENTS_SHOWN - CLIENTS_SHOWN);
        let shown: Vec<ActorId> = first.iter().chain(busy).map(|card| card.actor).collect();
        clients.iter().filter(|card| shown.contains(&card.actor)).collect()
    }

    /// Gives each card a row, and returns the corner below the last.
    fn rows<'a>(&self, cards: impl Iterator<Item = &'a Card>, width: f32, layout: &mut Layout<'a>) -> Pos2 {
        let half = ((width - STANDARD_GAP) / 2.0).floor();
        layout.height = TOP_MARGIN;
        for card in cards {
            let rect = Rect::from_min_size(pos2(0.0, layout.height), vec2(half, self.card_height(card)));
            let place = self.place(card, rect, pos2(half + STANDARD_GAP, rect.top()), card.actor.is_node());
            layout.height = rect.bottom().max(place.bottom()) + TOP_MARGIN;
            layout.places.push(place);
        }
        layout.preferred_height = layout.height;
        pos2(0.0, layout.height)
    }

    /// Gives each node a column, in as many bands as it takes. Returns the corner below the last card's inbox.
    fn columns<'a>(
        &self,
        nodes: &'a [Card],
        clients: Vec<&'a Card>,
        width: f32,
        layout: &mut Layout<'a>,
    ) -> Pos2 {
        let fitting = |column: f32| (((width + COLUMN_GAP) / (column + COLUMN_GAP)) as usize).max(1);
        let most = fitting(MIN_COLUMN_WIDTH);

        // The clients share the columns that the nodes leave free.
        let free = match nodes.len() < most {
            true => fitting(COMFORTABLE_WIDTH).saturating_sub(nodes.len()).max(1),
            false => most - nodes.len() % most,
        };
        let per_column = clients.len().div_ceil(free).max(1);
        let mut columns: Vec<Vec<&Card>> = nodes.iter().map(|card| vec![card]).collect();
        columns.extend(clients.chunks(per_column).map(<[&Card]>::to_vec));

        let bands = columns.len().div_ceil(most).max(1);
        let across = columns.len().div_ceil(bands).max(1);
        let column_width = ((width + COLUMN_GAP) / across as f32 - COLUMN_GAP).min(MAX_COLUMN_WIDTH).floor();

        let mut corner = Pos2::ZERO;
        for band in columns.chunks(across) {
            let top = layout.height + TOP_MARGIN;
            for (index, column) in band.iter().enumerate() {
                corner = pos2(index as f32 * (column_width + COLUMN_GAP), top);
                for card in column {
                    let rect = Rect::from_min_size(corner, vec2(column_width, self.card_height(card)));
                    let has_heading = card.actor.is_node() || per_column == 1;
                    let gap = if has_heading { 0.0 } else { MESSAGE_GAP };
                    let place = self.place(card, rect, rect.left_bottom() + vec2(0.0, gap), has_heading);

                    corner.y = place.bottom() + STANDARD_GAP;
                    layout.height = layout.height.max(place.bottom());
                    layout.places.push(place);
                }
            }
        }

        let longest_inbox = layout.places.iter().map(|place| place.card.inbox.len()).max().unwrap_or(0);
        let lines = if self.is_finished { longest_inbox.min(MIN_MESSAGES_SHOWN + 1) } else { MESSAGES_SHOWN };
        let first_band = layout.places.first().map_or(0.0, |place| place.message(lines).top());
        layout.preferred_height = first_band * bands as f32;
        corner
    }

    fn card_height(&self, card: &Card) -> f32 {
        let (rows, buttons) = match card.actor.is_node() {
            true => (self.memory.rows, self.memory.buttons),
            false => (card.rows.len(), button_count(card)),
        };
        let buttons = if self.has_buttons { buttons as f32 * (self.control_height + TIGHT_GAP) } else { 0.0 };
        HEADER_HEIGHT + rows as f32 * ROW_HEIGHT + TIGHT_GAP + buttons + PADDING
    }

    fn place<'a>(&self, card: &'a Card, rect: Rect, inbox: Pos2, has_heading: bool) -> Place<'a> {
        let height = if rect.width() >= ONE_LINE_WIDTH { self.control_height } else { 44.0 };
        let corner = inbox + vec2(0.0, if has_heading { INBOX_HEADING_HEIGHT } else { 0.0 });
        let first_message = Rect::from_min_size(corner, vec2(rect.width(), height));
        let fitting = ((self.visible_height - corner.y + MESSAGE_GAP) / (height + self.message_gap)) as usize;
        let shown = self.shown_messages(card, fitting);

        let mut place = Place {
            message_gap: self.message_gap,
            card,
            rect,
            first_message,
            has_heading,
            shown,
            fold: None,
            ghost: first_message,
            has_ghost: !self.is_finished && (has_heading || card.inbox.is_empty()),
        };
        place.ghost = place.message(shown);
        if shown < card.inbox.len() || self.memory.unfolded.contains(&card.actor) && shown > 2 {
            place.fold = Some(place.ghost.with_max_y(place.ghost.top() + self.control_height));
            place.ghost = place.ghost.translate(vec2(0.0, self.control_height));
        }
        place
    }

    /// The number of messages to show in an inbox that has room for `fitting` lines.
    fn shown_messages(&self, card: &Card, fitting: usize) -> usize {
        let inbox = &card.inbox;
        // One line is kept for the fold. Folding is no use if the board scrolls anyway.
        let room = fitting.saturating_sub(1);
        let limit = if room < MIN_MESSAGES_SHOWN { MESSAGES_SHOWN } else { room.min(MESSAGES_SHOWN) };

        let significant = inbox.partition_point(|message| !message.is_routine);
        let unfoldings = self.memory.unfolded.iter().filter(|actor| **actor == card.actor).count();
        let usual = (significant + 1).min(limit) + unfoldings * MESSAGES_PER_UNFOLDING;

        let is_marked = |id| self.marks.iter().any(|mark| mark.target.messages.contains(id));
        let marked = inbox.iter().rposition(|message| is_marked(&message.id)).map_or(0, |index| index + 1);

        // A fold would take the place of the only message that it hides.
        let shown = usual.max(marked);
        if shown + 1 >= inbox.len() { inbox.len() } else { shown }
    }
}

impl Place<'_> {
    pub(super) fn message(&self, index: usize) -> Rect {
        self.first_message
            .translate(vec2(0.0, index as f32 * (self.first_message.height() + self.message_gap)))
    }

    fn bottom(&self) -> f32 {
        if self.has_ghost { self.ghost.bottom() } else { self.ghost.top() - MESSAGE_GAP }
    }

    pub(super) fn is_one_line(&self) -> bool {
        self.rect.width() >= ONE_LINE_WIDTH
    }

    pub(super) fn move_by(&mut self, origin: Pos2) {
        let rects =
            [&mut self.rect, &mut self.first_message, &mut self.ghost].into_iter().chain(&mut self.fold);
        rects.for_each(|rect| *rect = rect.translate(origin.to_vec2()));
    }
}

pub(super) fn button_count(card: &Card) -> usize {
    let (direct, in_menu) = card.split_buttons();
    direct.len() + usize::from(!in_menu.is_empty()) + usize::from(!card.requests.is_empty())
}
