//! The user's selection.

use sim::{ActorId, EventId, MessageId, OperationId};

/// The selected item. The inspector shows its details, and the canvas draws a ring around it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Selection {
    /// Nothing is selected.
    #[default]
    None,
    /// A node or client.
    Actor(ActorId),
    /// Several actors, in the order of selection. The `X` key partitions them from the rest as one group.
    Actors(Vec<ActorId>),
    /// The link between two actors, in both directions.
    Link(ActorId, ActorId),
    /// A message, in flight or past.
    Message(MessageId),
    /// An event of the run.
    Event(EventId),
    /// A client's operation.
    Operation(OperationId),
    /// An invariant violation, identified by its index in the `violations` list of the run's trace.
    Violation(usize),
}

impl Selection {
    /// The selected actors, in the order of selection.
    pub fn actors(&self) -> &[ActorId] {
        match self {
            Selection::Actor(actor) => std::slice::from_ref(actor),
            Selection::Actors(actors) => actors,
            _ => &[],
        }
    }

    /// Whether this actor is selected.
    pub fn contains_actor(&self, actor: ActorId) -> bool {
        self.actors().contains(&actor)
    }

    /// Returns the selection with `actor` added, or removed if it was selected.
    pub fn with_actor_toggled(&self, actor: ActorId) -> Selection {
        let mut actors = self.actors().to_vec();
        match actors.iter().position(|selected| *selected == actor) {
            Some(index) => {
                actors.remove(index);
            }
            None => actors.push(actor),
        }
        match actors.as_slice() {
            [] => Selection::None,
            [only] => Selection::Actor(*only),
            _ => Selection::Actors(actors),
        }
    }
}
