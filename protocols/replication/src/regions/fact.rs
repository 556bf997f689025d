//! What becomes so at nodes and clients: feeds monitors, bands, measures, lesson conditions.

use super::region::{Region, Rows};
use crate::chain::fact::writes;
use crate::chain::history::Id;
use serde::Serialize;
use sim::story::{Rank, Role};
use sim::{ActorId, Span};
use std::sync::Arc;

/// What a node is to some rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Post {
    Leader,
    Voter,
    /// Has a copy, and no say.
    Reader,
}

impl Post {
    pub fn name(self) -> &'static str {
        match self {
            Post::Leader => "leader",
            Post::Voter => "voter",
            Post::Reader => "reader",
        }
    }

    /// A node's role is what it is to the open rows: one leader has the crown.
    pub fn role(self, rows: Rows, epoch: u64) -> Option<Role> {
        let rank = match self {
            Post::Leader => Rank::Leader,
            Post::Voter => Rank::Follower,
            Post::Reader => Rank::Learner,
        };
        (rows == Rows::Open).then_some(Role { rank, label: self.name(), version: epoch })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    /// What it is from now on, with all writes up to this one.
    #[says("{me} is {} of the {rows} rows in epoch {epoch}, and has {}", told(*post), writes(last.place))]
    #[values(rows.to_string(), post.name(), epoch, last.place, last.config)]
    #[role(post.role(*rows, *epoch))]
    #[matters(*post == Post::Leader)]
    Stands { rows: Rows, post: Post, epoch: u64, last: Id },
    #[says(
        "{me} has not heard the leader of the {rows} rows for too long, and wants to lead in epoch {epoch}"
    )]
    #[values(rows.to_string(), epoch)]
    Bids { rows: Rows, epoch: u64 },
    #[says("{me} hands the {rows} rows over to {node}, which is at home and has all committed writes")]
    #[values(rows.to_string(), node)]
    #[matters]
    HandsOver { rows: Rows, node: ActorId },
    /// A write is in its history now. `from` is whom it has it from; nobody where it gave the write its place.
    #[says("{me} {} {key}={text}", if from.is_some() { "takes over" } else { "writes" })]
    #[values(key, text, from, id.place, id.config, (Rows::of(key) == Rows::Open).then_some(id.place))]
    Takes { id: Id, key: Arc<str>, text: Arc<str>, from: Option<ActorId> },
    #[says("{me} says ok to {client}, as leader of the {rows} rows in epoch {epoch}")]
    #[values(client, rows.to_string(), epoch)]
    Confirms { rows: Rows, epoch: u64, client: ActorId },
    #[says("{me} copies {from}'s history of the {rows} rows, {}{}", writes(*has), thrown(*dropped))]
    #[values(from, rows.to_string(), has, dropped)]
    #[matters]
    Copied { rows: Rows, from: ActorId, has: u64, dropped: u64 },
    /// It has not heard from most voters for too long.
    #[says("{me} leads the {rows} rows and answers nobody: most voters may follow another one by now")]
    #[values(rows.to_string())]
    #[matters]
    NoLease { rows: Rows },
    /// It answers a read with what it has.
    #[says("{me} answers {client} from its copy, {}", complete(*age_ms))]
    #[values(client, age_ms)]
    Near { client: ActorId, age_ms: Option<u64> },
    #[says("{me} refuses {client} a read: its copy is older than allowed, and it hears no leader")]
    #[matters]
    TooOld { client: ActorId },
    #[says("{me} knows request {number} of {client} already")]
    Recognised { client: ActorId, number: u64 },

    /// The mistakes.
    #[says("{me}, in the {}, knows that there is a row {key}", Region::of(me).name())]
    Lists { key: Arc<str> },
    #[says("{me} does not hear {missing}, and has {node} keep a copy of the {rows} rows instead")]
    #[values(rows.to_string(), node, missing)]
    #[matters]
    Repairs { rows: Rows, node: ActorId, missing: ActorId },

    #[says("{me} asks {node}: {text}")]
    Asked { text: Arc<str>, node: ActorId },
    #[says("{me} asks {node} instead: {text}")]
    Retried { text: Arc<str>, node: ActorId },
    /// `wrote` identifies a write to an open row, and `wrote_bound` a write to a bound row. Each is 0 otherwise.
    #[says("{node} answered {me}: {text}, {answer}")]
    #[values(text, answer, node, wrote.place, wrote.config, wrote_bound.place, wrote_bound.config)]
    #[matters]
    Answered {
        text: Arc<str>,
        answer: Arc<str>,
        node: ActorId,
        wrote: Id,
        /// Left out of the trace hash, which already covers the reply that carried it.
        #[serde(skip)]
        wrote_bound: Id,
    },
    #[says("{me} gave up on {text}, and does not know what became of it")]
    #[matters]
    GaveUp { text: Arc<str> },
}

fn told(post: Post) -> &'static str {
    match post {
        Post::Leader => "the leader",
        Post::Voter => "a voter",
        Post::Reader => "a reader",
    }
}

pub(super) fn age(ms: u64) -> Span {
    Span::millis(ms)
}

fn complete(ms: Option<u64>) -> String {
    match ms {
        Some(ms) => format!("which is complete up to {} ago", age(ms)),
        None => "and does not know how old that is".to_owned(),
    }
}

fn thrown(dropped: u64) -> String {
    if dropped == 0 { String::new() } else { format!(", and throws away {} of its own", writes(dropped)) }
}
