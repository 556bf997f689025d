//! Facts that the store, the derived copies and the clients report. They feed monitors, timeline bands, measures and lesson
//! conditions.

use super::DocumentId;
use sim::prelude::*;

/// The service that a node runs: the primary store or one of its three derived copies. The variants are in node order,
/// n1 to n4.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ServiceKind {
    PrimaryStore,
    Cache,
    SearchIndex,
    AiAssistant,
}

impl ServiceKind {
    /// Returns the service's name for use in sentences, such as `primary store` or `AI assistant`.
    pub(super) fn display_name(self) -> &'static str {
        match self {
            ServiceKind::PrimaryStore => "primary store",
            ServiceKind::Cache => "cache",
            ServiceKind::SearchIndex => "search index",
            ServiceKind::AiAssistant => "AI assistant",
        }
    }

    pub const ALL: [ServiceKind; 4] = [Self::PrimaryStore, Self::Cache, Self::SearchIndex, Self::AiAssistant];
    pub(super) const DERIVED_COPIES: [ServiceKind; 3] = [Self::Cache, Self::SearchIndex, Self::AiAssistant];

    /// Returns the service that `node` runs, or `None` for a client.
    pub fn of_node(node: ActorId) -> Option<ServiceKind> {
        Self::ALL.into_iter().find(|kind| node_id_of(*kind) == node)
    }

    /// Returns the service's one-word name, as used in user commands and in the trace: `store`, `cache`, `index` or `assistant`.
    pub fn role_name(self) -> &'static str {
        match self {
            ServiceKind::PrimaryStore => "store",
            ServiceKind::Cache => "cache",
            ServiceKind::SearchIndex => "index",
            ServiceKind::AiAssistant => "assistant",
        }
    }

    pub fn display_role(self) -> Role {
        let rank = if self == Self::PrimaryStore { RoleCategory::Leader } else { RoleCategory::Follower };
        Role { rank, label: self.role_name(), version: 0 }
    }
}

/// An event that a node or client records in the run's trace. The invariant checks, the run's statistics and the timeline are
/// based on these events.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{}", describe_node_start(me, *kind))]
    #[values(kind.role_name())]
    #[role(kind.display_role())]
    Starts { kind: ServiceKind },

    /// The primary store wrote or deleted `document` at change log position `version`. For a deletion, `text` is
    /// `deleted`.
    #[says("{me} stores {} for document {document} as change {version}", describe_document_content(text))]
    Writes { document: DocumentId, text: Arc<str>, version: u64 },

    /// A derived copy got its first poll response since it started, up to change log position `place`, and may now
    /// serve reads.
    #[says("{me} has caught up with the store's change log, up to position {place}")]
    #[matters]
    CaughtUp { place: u64 },
    #[says(
        "{me} applies change {version} and stores {} for document {document}",
        describe_document_content(text)
    )]
    Applied { document: DocumentId, text: Arc<str>, version: u64 },
    #[says("{me} ignores a late update of document {document} ({text}), because it has a newer version")]
    #[matters]
    Late { document: DocumentId, text: Arc<str> },
    /// A derived copy (cache, search index or assistant) rejected `client`'s read as too stale. `silent` is how long ago the copy
    /// sent the latest poll that the store answered. If the store has answered none yet, it is how long ago the copy started.
    #[says(
        "{me} rejects {client}'s read, because it has not been able to confirm for {silent} that it is up to date"
    )]
    #[values(client, silent.to_string())]
    #[matters]
    TooStale { client: ActorId, silent: Span },

    /// The cache evicted its entry for `document`, because the document changed in the store.
    #[says("{me} invalidates its cache entry for document {document}, which has changed")]
    Invalidated { document: DocumentId },
    #[says("{me} has no cache entry for document {document} and gives {client} a lease to fetch it")]
    Leases { document: DocumentId, client: ActorId },
    #[says("{me} caches {} for document {document}", describe_document_content(text))]
    Cached { document: DocumentId, text: Arc<str> },
    #[says(
        "{me} refuses to cache {} for document {document}, because the client's lease is no longer valid",
        describe_document_content(text)
    )]
    #[matters]
    FillRejected { document: DocumentId, text: Arc<str> },

    /// The assistant sent `client` a cached answer that quotes `document`, instead of generating a new one.
    #[says("{me} sends {client} a cached answer based on document {document}")]
    #[values(client, document)]
    Reuses { client: ActorId, document: DocumentId },
    #[says("{me} starts re-embedding all documents with model {model}")]
    #[matters]
    Embeds { model: u64 },
    #[says("{me} switches to embedding model {model}")]
    #[matters]
    Switches { model: u64 },

    #[says("{me} sends the request “{}” to {node}", expand_request_label(text))]
    RequestSent { text: Arc<str>, node: ActorId },
    #[says("{me} resends the request “{}” to {node}", expand_request_label(text))]
    Retried { text: Arc<str>, node: ActorId },
    #[says("{me} reads document {document} from the store, because {}", why.explanation())]
    #[values(document, why.to_string())]
    Fetches { document: DocumentId, why: StoreReadReason },
    /// A client received a response from `node`. `text` is the request's short label, such as `get menu`, and `answer` is the
    /// result. `document` is the document that the client asked for and `source` the one that it got, which differ only if the AI
    /// assistant quoted the wrong document.
    #[says(
        "{me} receives {} from {node} in response to “{}”",
        quote_client_result(answer),
        expand_request_label(text)
    )]
    #[values(text, answer, node)]
    #[matters]
    ResponseReceived {
        text: Arc<str>,
        answer: Arc<str>,
        node: ActorId,
        document: DocumentId,
        source: DocumentId,
    },
    #[says("{me} gives up on the request “{}” without learning its outcome", expand_request_label(text))]
    #[matters]
    GaveUp { text: Arc<str> },
    /// The AI assistant ignored an `upgrade` command, because it is still upgrading its embedding model. The field is the reason
    /// shown to the user. Nothing changed, so this event is left out of the hash that fingerprints the run's trace.
    #[says("{me} ignores the command, because {reason}", reason = it)]
    #[values(it)]
    #[serde(untagged)]
    Declined(#[serde(skip)] Arc<str>),
}

/// Why a client reads from the primary store instead of a derived copy (cache, search index or assistant). The `Display` text is
/// recorded in the trace. It must not change, because lessons and scripts can test for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display)]
pub enum StoreReadReason {
    /// The document was not cached, so the cache gave the client a lease to fetch it and fill the entry.
    #[display("the cache has not got it")]
    CacheMiss,
    /// The cache, search index or assistant rejected the read, because it has not synced with the store recently
    /// enough.
    #[display("the copy may be too old")]
    DerivedCopyTooStale,
    /// The derived copy returned an older version of the document than the client has already seen.
    #[display("it knows something newer than the copy")]
    ClientSawNewerVersion,
    /// The client has used up its cache retries while waiting for another client to fetch and cache the document.
    #[display("it has waited long enough for the cache")]
    FillWaitTimedOut,
}

impl StoreReadReason {
    /// Returns the reason as a clause that can follow “because”.
    pub(super) fn explanation(self) -> &'static str {
        match self {
            Self::CacheMiss => "it is not in the cache",
            Self::DerivedCopyTooStale => "the derived copy may be too stale",
            Self::ClientSawNewerVersion => {
                "the derived copy is older than a version that the client has seen"
            }
            Self::FillWaitTimedOut => "another client is taking too long to fill the cache",
        }
    }
}

fn describe_node_start(me: ActorId, kind: ServiceKind) -> String {
    let data = if kind == ServiceKind::PrimaryStore { "" } else { ", with no data yet" };
    format!("{me} starts as the {}{data}", kind.display_name())
}

/// Turns a row's displayed text into a phrase for a sentence: `a tombstone` for `deleted`, `an empty result` for
/// `nothing`, and otherwise the text in quotes.
fn describe_document_content(displayed_row: &str) -> String {
    match displayed_row {
        "deleted" => "a tombstone".to_owned(),
        "nothing" => "an empty result".to_owned(),
        _ => format!("“{displayed_row}”"),
    }
}

/// Gives the label of a write its verb: `menu=milk` becomes `write menu=milk`.
fn expand_request_label(label: &str) -> String {
    if label.contains(' ') { label.to_owned() } else { format!("write {label}") }
}

/// Returns the ID of the node that runs the service: n1 for the store, n2 for the cache, n3 for the search index and n4
/// for the assistant.
pub fn node_id_of(kind: ServiceKind) -> ActorId {
    ActorId::node(kind as u16 + 1)
}
