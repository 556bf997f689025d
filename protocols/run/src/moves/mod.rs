//! Move mode ("be the network"): what waits at each actor, the moves on offer, and what a move would do.
//!
//! [`sim::command::moves`] has the mode's rules. A [`Playback`](crate::Playback) has these methods for it:
//!
//! | method | result |
//! |-|-|
//! | `is_taking_moves() -> bool` | whether the mode is on at the moment shown |
//! | `board() -> Option<&Board>` | the [`Board`], which is computed once per moment |
//! | `move_for(Command) -> Move` | any command, such as a request, as a [`Move`] |
//! | `preview_move(&Command) -> Option<Preview>` | what the command would do. It simulates, so keep the result. |
//! | `make_move(&Move) -> Result<IssuedCommand, RunEditError>` | `issue_command` with the move's command |
//! | `played_moves() -> &[PlayedMove]` | the moves since the mode began, up to the moment shown |
//!
//! To enter or leave the mode, issue a [`ModeCommand`], as in `ModeCommand::Off.into()`. `validate_command` says why a run
//! cannot enter it.

mod board;
mod preview;
mod schedule;
mod wording;

pub use schedule::{parse_script_command, place_moves};
pub use sim::command::moves::{Granularity, ModeCommand, Obstacle};
pub use wording::{describe_command, describe_executed};

pub(crate) use board::{MoveMaker, played_moves};
pub(crate) use preview::preview;
pub(crate) use schedule::{commands_with_move, random_faults};

use sim::command::Command;
use sim::ids::{ActorId, EventId, MessageId, OperationId};
use sim::time::{RunPosition, Span};
use sim::trace::timeline_data::{OperationOutcome, Role};
use sim::view::ActorStatus;

/// Everything that waits for a move.
#[derive(Clone, Debug, PartialEq)]
pub struct Board {
    /// Nodes first, then clients.
    pub actors: Vec<ActorCard>,
    pub granularity: Granularity,
}

impl Board {
    pub fn card(&self, actor: ActorId) -> Option<&ActorCard> {
        self.actors.iter().find(|card| card.id == actor)
    }

    /// The messages in all inboxes.
    pub fn messages(&self) -> impl Iterator<Item = &InboxMessage> {
        self.actors.iter().flat_map(|card| &card.inbox)
    }

    /// Every move on offer.
    pub fn moves(&self) -> impl Iterator<Item = &Move> {
        self.actors.iter().flat_map(ActorCard::moves)
    }
}

/// One actor, with what waits for it.
#[derive(Clone, Debug, PartialEq)]
pub struct ActorCard {
    pub id: ActorId,
    pub state: ActorState,
    /// Oldest first.
    pub inbox: Vec<InboxMessage>,
    /// Oldest first. A client's timeouts are here too. A paused actor offers none.
    pub timers: Vec<Timer>,
    /// Finishes the oldest disk sync, if one is waiting.
    pub sync: Option<Move>,
    /// `None` for a client, for a node that is down, and if the lab's assumptions rule it out.
    pub crash: Option<Move>,
    /// Restarts a crashed node, or resumes a paused actor.
    pub restart: Option<Move>,
    /// A client's request in progress, such as `write tea`.
    pub request: Option<String>,
}

impl ActorCard {
    pub fn moves(&self) -> impl Iterator<Item = &Move> {
        let on_messages = self.inbox.iter().flat_map(InboxMessage::moves);
        let on_timers = self.timers.iter().map(|timer| &timer.fire);
        on_messages.chain(on_timers).chain(&self.sync).chain(&self.crash).chain(&self.restart)
    }
}

/// What an actor shows of itself.
#[derive(Clone, Debug, PartialEq)]
pub struct ActorState {
    pub status: ActorStatus,
    pub role: Option<Role>,
    /// The role's title, such as `candidate`. It is empty if there is no role.
    pub role_title: String,
    /// A phrase such as `Has 1 of 3 votes`, which may be empty.
    pub summary: String,
    pub fields: Vec<Field>,
}

impl ActorState {
    pub fn field(&self, id: &str) -> Option<&Field> {
        self.fields.iter().find(|field| field.id == id)
    }
}

/// One of the lab's inspector fields.
#[derive(Clone, Debug, PartialEq)]
pub struct Field {
    pub id: &'static str,
    pub title: String,
    pub value: String,
}

/// A message that waits, or that a move would send.
#[derive(Clone, Debug, PartialEq)]
pub struct Message {
    pub id: MessageId,
    pub from: ActorId,
    pub to: ActorId,
    /// The ID of its kind, such as `vote`.
    pub kind: &'static str,
    /// See [`sim::Message::label`].
    pub label: String,
    /// See [`sim::Message::detail`].
    pub detail: String,
    pub is_request: bool,
    /// Whether it is background traffic, such as a heartbeat.
    pub is_routine: bool,
}

/// A waiting message and its moves. A move is `None` if an obstacle or the lab's assumptions rule it out.
#[derive(Clone, Debug, PartialEq)]
pub struct InboxMessage {
    pub message: Message,
    /// Why it cannot be delivered now. [`Obstacle`] displays as a clause.
    pub obstacle: Option<Obstacle>,
    pub deliver: Option<Move>,
    pub drop: Option<Move>,
    pub duplicate: Option<Move>,
}

impl InboxMessage {
    pub fn moves(&self) -> impl Iterator<Item = &Move> {
        self.deliver.iter().chain(&self.drop).chain(&self.duplicate)
    }
}

/// A pending timer.
#[derive(Clone, Debug, PartialEq)]
pub struct Timer {
    /// The ID of its kind, such as `election`, or the name that a program gave it.
    pub kind: String,
    /// Such as `election timer`, or `retry timer 2` for the second of a kind.
    pub title: String,
    /// Whether it belongs to the background load, and so starts a generated request.
    pub is_load: bool,
    /// The time until its deadline, which is zero if that has passed.
    pub remaining: Span,
    pub fire: Move,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MoveKind {
    Deliver,
    Drop,
    Duplicate,
    Fire,
    Sync,
    Crash,
    /// A restart, or the end of a pause.
    Restart,
    /// A client's request.
    Request,
    Other,
}

/// A command, with the words for offering it.
#[derive(Clone, Debug, PartialEq)]
pub struct Move {
    pub kind: MoveKind,
    pub command: Command,
    /// A button's text, such as `Deliver` or `Fire election timer`.
    pub label: String,
    /// Such as `Deliver n1's RequestVote to n2`.
    pub sentence: String,
    pub caveat: Option<Caveat>,
}

/// Why the lab's guarantees may not survive a move. It displays as a sentence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Caveat {
    /// The lab does not tolerate this kind of fault.
    OutsideFaultModel,
    /// The lab assumes that messages arrive in time, and the move makes one late.
    LateMessage,
    /// The lab assumes that timers fire on time, and the move makes one late.
    LateTimer,
}

/// What a command would do.
#[derive(Clone, Debug, PartialEq)]
pub struct Preview {
    pub command: Command,
    /// The position just after the move.
    pub position: RunPosition,
    /// The actor that would handle the move, crash or restart. `None` for a move such as a drop.
    pub actor: Option<ActorId>,
    /// The message that it would deliver, drop or duplicate.
    pub message: Option<MessageId>,
    /// Why it would have no effect, if so.
    pub no_effect: Option<String>,
    /// The actors whose state would change.
    pub changes: Vec<ActorChange>,
    pub facts: Vec<ReportedFact>,
    /// The messages that would join the inboxes, including a duplicate.
    pub sent: Vec<Message>,
    pub responses: Vec<Response>,
    /// The lab's invariants that it would violate. The clients' history is checked only once a move is made.
    pub violations: Vec<Violation>,
    /// The trace hash after the move.
    pub digest: u64,
}

impl Preview {
    pub fn change(&self, actor: ActorId) -> Option<&ActorChange> {
        self.changes.iter().find(|change| change.actor == actor)
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct ActorChange {
    pub actor: ActorId,
    pub before: ActorState,
    pub after: ActorState,
}

impl ActorChange {
    /// The role after the move, if it or its term is new.
    pub fn new_role(&self) -> Option<Role> {
        self.after.role.filter(|role| Some(*role) != self.before.role)
    }

    /// The fields that are new or have a new value.
    pub fn new_fields(&self) -> impl Iterator<Item = &Field> {
        self.after.fields.iter().filter(|field| !self.before.fields.contains(field))
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct ReportedFact {
    pub actor: ActorId,
    /// The ID of its kind, such as `leader`.
    pub name: &'static str,
    pub sentence: String,
    /// See [`sim::Fact::matters`].
    pub matters: bool,
}

/// The end of a client's operation.
#[derive(Clone, Debug, PartialEq)]
pub struct Response {
    pub client: ActorId,
    pub operation: OperationId,
    pub outcome: OperationOutcome,
    /// The request and its result, such as `get list: tea`.
    pub text: String,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Violation {
    /// The invariant's ID.
    pub invariant: &'static str,
    pub sentence: String,
}

/// A move that has been made.
#[derive(Clone, Debug, PartialEq)]
pub struct PlayedMove {
    pub kind: MoveKind,
    pub sentence: String,
    /// The event of its command.
    pub event: EventId,
    /// The position just after the move.
    pub position: RunPosition,
    pub had_effect: bool,
}
