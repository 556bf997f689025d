//! What becomes so at the store, its copies and clients: feeds monitors, bands, measures, lesson conditions.

use super::document::Document;
use super::settings::node_of;
use serde::Serialize;
use sim::story::{Rank, Role};
use sim::{ActorId, Span};
use std::sync::Arc;

/// What a node is, in the order of the nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Kind {
    Store,
    Cache,
    Index,
    Assistant,
}

impl Kind {
    pub const ALL: [Kind; 4] = [Kind::Store, Kind::Cache, Kind::Index, Kind::Assistant];

    pub fn of(who: ActorId) -> Option<Kind> {
        Self::ALL.into_iter().find(|kind| node_of(*kind) == who)
    }

    pub fn name(self) -> &'static str {
        match self {
            Kind::Store => "store",
            Kind::Cache => "cache",
            Kind::Index => "index",
            Kind::Assistant => "assistant",
        }
    }

    pub fn role(self) -> Role {
        let rank = if self == Kind::Store { Rank::Leader } else { Rank::Follower };
        Role { rank, label: self.name(), version: 0 }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} is the {}{}", kind.name(), if *kind == Kind::Store { "" } else { ", and knows nothing yet" })]
    #[values(kind.name())]
    #[role(kind.role())]
    Starts { kind: Kind },

    /// At the store.
    #[says("{me} writes {text} in {document}, as change {version}")]
    Writes { document: Document, text: Arc<str>, version: u64 },

    /// At a copy: from now on it may answer.
    #[says("{me} has caught up with the store, up to change {place}")]
    #[matters]
    CaughtUp { place: u64 },
    #[says("{me} takes over {text} for {document}")]
    Takes { document: Document, text: Arc<str>, version: u64 },
    #[says("{me} does not take {text} for {document}: what it has is newer")]
    #[matters]
    Late { document: Document, text: Arc<str> },
    /// So long ago it asked the question whose answer was the last to arrive.
    #[says("{me} does not answer {client}: for {silent} it has not known what the store has")]
    #[values(client, silent.to_string())]
    #[matters]
    Behind { client: ActorId, silent: Span },

    /// At the cache.
    #[says("{me} drops {document}: it has changed")]
    Drops { document: Document },
    #[says("{me} has {client} fetch {document}")]
    Leases { document: Document, client: ActorId },
    #[says("{me} keeps {text} for {document}")]
    Keeps { document: Document, text: Arc<str> },
    #[says("{me} does not keep {text} for {document}: the lease is over")]
    #[matters]
    Refuses { document: Document, text: Arc<str> },

    /// At the assistant.
    #[says("{me} gives {client} an answer that it has given before, from {document}")]
    #[values(client, document)]
    Reuses { client: ActorId, document: Document },
    #[says("{me} begins to embed all documents with model {model}")]
    #[matters]
    Embeds { model: u64 },
    #[says("{me} answers by model {model} from now on")]
    #[matters]
    Switches { model: u64 },

    #[says("{me} asks {node}: {text}")]
    Asked { text: Arc<str>, node: ActorId },
    #[says("{me} asks {node} again: {text}")]
    Retried { text: Arc<str>, node: ActorId },
    #[says("{me} asks the store for {document}: {why}")]
    #[values(document, why.to_string())]
    Fetches { document: Document, why: Why },
    /// `source` is the document that the answer was read from.
    #[says("{node} answered {me}: {text}, {answer}")]
    #[values(text, answer, node)]
    #[matters]
    Answered { text: Arc<str>, answer: Arc<str>, node: ActorId, document: Document, source: Document },
    #[says("{me} gave up on {text}, and does not know what became of it")]
    #[matters]
    GaveUp { text: Arc<str> },
    /// A command asked for what was already the case. It changes nothing, so it adds nothing to the trace hash.
    #[named("declined")]
    #[says("{me} declined: {it}")]
    #[values(it)]
    #[serde(untagged)]
    Redundant(#[serde(skip)] Arc<str>),
}

/// Why a client asks the store and not a copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Why {
    /// The cache has not got it, and asks the client to fetch it.
    Missing,
    /// The copy says that it may be too old.
    Behind,
    /// It has seen a newer version than the copy has.
    Older,
    /// Whoever is fetching it for the cache takes too long.
    Waited,
}

impl std::fmt::Display for Why {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Why::Missing => "the cache has not got it",
            Why::Behind => "the copy may be too old",
            Why::Older => "it knows something newer than the copy",
            Why::Waited => "it has waited long enough for the cache",
        })
    }
}
