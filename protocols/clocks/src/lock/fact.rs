//! What becomes so at nodes and clients: feeds monitors, bands, measures, lesson conditions.

use super::message::Refusal;
use serde::Serialize;
use sim::story::{Rank, Role};
use sim::{ActorId, Span};
use std::sync::Arc;

pub(super) const CLIENT: Role = Role { rank: Rank::Client, label: "client", version: 0 };

/// Who believes that it has the lock of that number.
pub(super) const fn holder(version: u64) -> Role {
    Role { rank: Rank::Leader, label: "holder", version }
}

/// In whole milliseconds: as much as a person reads.
pub(super) fn short(Span(nanos): Span) -> Span {
    Span::millis(nanos / 1_000_000)
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    // --- whoever gives the lock ---
    #[says("{me} hears that {client} wants the lock")]
    Heard { client: ActorId },
    #[says("{client} waits: {holder} has the lock")]
    Waits { client: ActorId, holder: ActorId },
    #[says("{me} gives {client} lock {lock}")]
    #[matters]
    Gives { client: ActorId, lock: u64 },
    #[says("{me} says yes to {client}")]
    Votes { client: ActorId },
    #[says("the lock runs out that {me} gave to {client}")]
    #[matters]
    Expired { client: ActorId },
    #[says("{by} is done: {me} takes the lock back from {client}")]
    #[values(by, client)]
    Freed { by: ActorId, client: ActorId },
    #[says("{me} forgets that {client} waits: it asked too long ago")]
    Forgot { client: ActorId },
    #[says("{me} has started again, and does not know whose the lock is: for {span} nobody gets it")]
    #[values(span.0)]
    Shut { span: Span },
    // --- the store ---
    #[says("{me} shows {client} the list")]
    #[values(client, lock)]
    Shown { client: ActorId, lock: u64 },
    #[says("{me} takes the list from {client}: {text}")]
    #[values(client, text, lock)]
    #[matters]
    Took { client: ActorId, text: Arc<str>, lock: u64 },
    /// Besides what it changed, the list that came was older than the one that was there.
    #[says("with that {client} undoes what others wrote: {text} is gone")]
    #[matters]
    Undone { client: ActorId, text: String },
    #[says("{me} turns {client} away: {why}")]
    #[values(client, why.to_string())]
    #[matters]
    Refused { client: ActorId, why: Refusal },
    #[says("{me} knows that write of {client} already")]
    Known { client: ActorId },
    // --- clients ---
    #[says("{me} has the lock, for {} more", short(*left))]
    #[values(lock, left.0)]
    #[role(holder(*lock))]
    Holds { lock: u64, left: Span },
    /// From here on it does not look again.
    #[says("{me} sees that it has the lock for {} more, and changes the list", short(*left))]
    #[values(left.0)]
    Checked { left: Span },
    #[says("{me} sends the list back, with {text}")]
    #[matters]
    Sends { text: Arc<str> },
    #[says("{me} gives the lock back")]
    #[role(CLIENT)]
    #[minor]
    GaveBack,
    #[says("{me} sees that its lock has run out")]
    #[role(CLIENT)]
    RanOut,
    #[says("{me} starts over: {why}")]
    StartsOver { why: String },
    #[says("{me} wants to {text}")]
    Asked { text: Arc<str> },
    #[says("{me} is done: {text}: {answer}")]
    #[matters]
    Answered { text: Arc<str>, answer: Arc<str> },
    #[says("{me} gave up on {text}, and does not know what became of it")]
    #[role(CLIENT)]
    GaveUp { text: Arc<str> },
    // --- the lock service, with durable leases ---
    #[says("{me} finds in its log that {client} holds lock {lock}, and renews the lease")]
    #[matters]
    Recovers { client: ActorId, lock: u64 },
}
