//! What becomes so at servers, manager and clients: feeds monitors, bands, measures, lesson conditions.

use super::config::{Config, Post};
use super::history::Id;
use serde::Serialize;
use sim::ActorId;
use sim::story::{Rank, Role};
use std::sync::Arc;

pub(super) fn manager(number: u64) -> Role {
    Role { rank: Rank::Learner, label: "manager", version: number }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    /// A server goes by a configuration from now on, with all writes up to this one.
    #[says("{me} is {} in configuration {config}, and has {}", told(*post), writes(last.place))]
    #[values(post.name(), config, last.place, last.config)]
    #[role(post.role(*config))]
    Stands { post: Post, config: u64, last: Id },
    /// A write is in its history now. `from` is whom it has it from; nobody where it gave the write its place.
    #[says("{me} {} write {}: {text}", if from.is_some() { "takes over" } else { "orders" }, id.place)]
    #[values(id.place, text, from, id.config)]
    Takes { id: Id, text: Arc<str>, from: Option<ActorId> },
    /// All copies have what stands up to there: of a primary, as many as it waits for.
    #[says("{me} knows that all up to write {place} is committed")]
    Committed { place: u64 },
    #[says("{me} copies {from}'s history of {}{}", writes(*has), thrown(*dropped))]
    #[values(from, has, dropped)]
    #[matters]
    Copied { from: ActorId, has: u64, dropped: u64 },
    #[says("{me} asks {judge} which version is committed, for {client}")]
    #[values(client, judge)]
    Asks { client: ActorId, judge: ActorId },
    /// It has not heard the manager for too long: others may have gone on without it.
    #[says("{me} answers no reads: it does not hear the manager")]
    #[matters]
    NoLease,
    #[says("{me} knows request {number} of {client} already")]
    Recognised { client: ActorId, number: u64 },

    /// The manager decides.
    #[says("{me} begins configuration {}: {config}", config.number)]
    #[values(config.number, config.to_string())]
    #[role(manager(config.number))]
    Configures { config: Config },
    #[says("{me} removes {node}, {}: it has heard nothing from it", told(*post))]
    #[values(node, post.name())]
    #[matters]
    Removes { node: ActorId, post: Post },
    #[says("{me} takes {node} back, as the last")]
    #[matters]
    Adds { node: ActorId },
    /// By what the two last told the manager.
    #[says("{me} puts {node} in the place of {before}{}", lacking(*lacks))]
    #[values(node, before, lacks)]
    #[matters]
    Promotes { node: ActorId, before: ActorId, lacks: u64 },

    #[says("{me} asks {node}: {text}")]
    Asked { text: Arc<str>, node: ActorId },
    #[says("{me} asks {node} again: {text}")]
    Retried { text: Arc<str>, node: ActorId },
    /// Of a write its place as well; of a read 0.
    #[says("{node} answered {me}: {text}, {answer}")]
    #[values(text, answer, node, wrote.place, wrote.config)]
    #[matters]
    Answered { text: Arc<str>, answer: Arc<str>, node: ActorId, wrote: Id },
    #[says("{me} gave up on {text}, and does not know what became of it")]
    #[matters]
    GaveUp { text: Arc<str> },
    /// A command had no effect.
    #[says("{me} declined: {reason}")]
    #[matters]
    Declined { reason: Arc<str> },
}

fn told(post: Post) -> String {
    match post {
        Post::Removed => "no member".to_owned(),
        Post::Standby => "a standby".to_owned(),
        Post::Middle => "in the middle".to_owned(),
        _ => format!("the {}", post.name()),
    }
}

pub(crate) fn writes(count: u64) -> String {
    sim::kit::counted(count, "write")
}

fn thrown(dropped: u64) -> String {
    if dropped == 0 { String::new() } else { format!(", and throws away {} of its own", writes(dropped)) }
}

fn lacking(lacks: u64) -> String {
    if lacks == 0 { String::new() } else { format!(", and it lacks {} of those", writes(lacks)) }
}
