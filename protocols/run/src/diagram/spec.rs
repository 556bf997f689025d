//! What a message diagram is to show.

use sim::ids::{ActorId, EventId};

/// The default shows every message but the routine ones, among whichever actors take part.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DiagramSpec {
    /// The lanes, in order. Without any, each actor that takes part gets one.
    pub actors: Vec<ActorId>,
    /// The first event that may be shown.
    pub since: EventId,
    /// The IDs of the kinds of message to show. Without any, all are shown but the routine ones and those in `except`.
    pub only: Vec<String>,
    pub except: Vec<String>,
    /// Names and values, such as `slot` and `1`. A message or a fact is hidden if it has another value under that name.
    pub subjects: Vec<(String, String)>,
    /// The ID of an actor's field, whose value is shown beside each event that changes it.
    pub value: Option<String>,
    /// The IDs of the facts to label.
    pub facts: Vec<String>,
    pub colouring: Colouring,
    /// Whether to keep only what the marks need: their causal past, the losses, and what the marked events send.
    pub is_limited_to_marks: bool,
    /// The event whose past and future are shaded until the learner picks another.
    pub shaded_event: Option<EventId>,
}

/// What an arrow's colour stands for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Colouring {
    /// The actor that began the exchange, so that a response has the colour of its request.
    #[default]
    Origin,
    Sender,
    /// The value that the message has under this name, such as `ballot`.
    Subject(String),
    None,
}
