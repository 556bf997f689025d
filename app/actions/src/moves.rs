//! The moves on offer while the learner is the network. `state::moves` works them out, and `board` draws them.

use run::moves::Move;
use sim::trace::timeline_data::RoleCategory;
use sim::{ActorId, MessageId};

use crate::icon::Icon;

/// A card has at most this many buttons besides the one for requests. The last may be a menu of the others.
pub const MAX_BUTTONS: usize = 2;

/// The board at one moment, with only what the lesson or the puzzle allows.
#[derive(Default)]
pub struct Table {
    /// Whether the author has named timers, whose buttons get their room from the start.
    pub expects_timers: bool,
    /// The nodes come before the clients.
    pub cards: Vec<Card>,
    /// Changes whenever the table is computed again.
    pub revision: u64,
}

impl Table {
    /// The number of messages in all the inboxes.
    pub fn waiting_count(&self) -> usize {
        self.cards.iter().map(|card| card.inbox.len()).sum()
    }
}

pub struct Card {
    pub actor: ActorId,
    pub status: Status,
    pub rows: Vec<Row>,
    pub crash: Option<Move>,
    pub buttons: Vec<MoveButton>,
    pub requests: Vec<Request>,
    /// Routine messages come last, and otherwise the oldest comes first.
    pub inbox: Vec<Waiting>,
    /// Whether it has no request in progress, which is always so for a node.
    pub is_idle: bool,
}

/// A node's role, or the progress of a client's request.
#[derive(Clone, PartialEq)]
pub struct Status {
    pub text: String,
    /// `None` if the actor is not running.
    pub category: Option<RoleCategory>,
}

/// A line of an actor's state. One without a label is a phrase.
pub struct Row {
    pub id: String,
    pub label: String,
    pub value: String,
}

pub struct MoveButton {
    pub icon: Icon,
    /// The verb on the button that confirms it on a touch screen.
    pub verb: &'static str,
    pub label: String,
    /// The label on a narrow card.
    pub short_label: String,
    pub offer: Move,
}

/// A request that a client can send, either to the node of its own choice or to one of `targets`.
pub struct Request {
    pub label: String,
    pub offer: Option<Move>,
    /// The word before a target, such as `to`.
    pub preposition: &'static str,
    pub targets: Vec<(ActorId, Move)>,
}

pub struct Waiting {
    pub id: MessageId,
    pub from: ActorId,
    /// The sender's term or view, such as `term 2`, if only that tells the message from another in its inbox.
    pub version: Option<String>,
    pub label: String,
    pub detail: String,
    /// Why it cannot be delivered now.
    pub obstacle: Option<String>,
    pub is_routine: bool,
    pub deliver: Option<Move>,
    pub drop: Option<Move>,
    pub duplicate: Option<Move>,
}

/// What a move would do, or has just done.
pub struct Effects {
    pub changes: Vec<Change>,
    pub sent: Vec<SentMessage>,
    /// The move and its effects, in words.
    pub summary: String,
    pub violation: Option<String>,
    /// Why the move is outside the fault model.
    pub caveat: Option<String>,
}

pub struct Change {
    pub actor: ActorId,
    pub status: Option<Status>,
    /// The new values, each after the ID of its row.
    pub values: Vec<(String, String)>,
}

pub struct SentMessage {
    pub from: ActorId,
    pub to: ActorId,
    pub label: String,
}

impl Card {
    /// The buttons that the card shows, and those that it has in a menu. A busy client has few, so that its inbox stays in view.
    pub fn split_buttons(&self) -> (&[MoveButton], &[MoveButton]) {
        let limit = if self.is_idle { MAX_BUTTONS } else { 1 };
        self.buttons.split_at(if self.buttons.len() > limit { limit - 1 } else { self.buttons.len() })
    }
}

impl Waiting {
    /// The moves that are on offer, each after its verb.
    pub fn offers(&self) -> impl Iterator<Item = (&'static str, &Move)> {
        let all = [("Deliver", &self.deliver), ("Drop", &self.drop), ("Duplicate", &self.duplicate)];
        all.into_iter().filter_map(|(verb, offer)| Some((verb, offer.as_ref()?)))
    }
}

impl Effects {
    pub fn change_of(&self, actor: ActorId) -> Option<&Change> {
        self.changes.iter().find(|change| change.actor == actor)
    }
}
