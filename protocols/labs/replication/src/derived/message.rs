//! Messages between the clients, the store and the derived copies.

use super::{DocumentId, VersionedRow};
use sim::kit::strip_incarnation_bits;
use sim::prelude::*;

/// A message between the clients, the primary store and the derived copies. `number` is a client's request ID, which
/// retries reuse and responses echo.
#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    /// A client asks the store to write a document, or to delete it if `gone` is set.
    #[says("{}", if *gone { "delete" } else { text })]
    #[detail("request {number}: {}", describe_write_request(*document, text, *gone))]
    #[asks]
    Put { number: u64, document: DocumentId, text: Arc<str>, gone: bool },
    /// The store acknowledges the `Put` with request ID `number`. `version` is the version that it created, or `None` if there
    /// was nothing to delete. `known` is the document's current version, which may be newer.
    #[says("{}", if version.is_some() { "ok" } else { "not found" })]
    #[detail("response to request {number}: {}", match version {
        Some(version) => format!("the write is stored as version {version}"),
        None => "there is nothing to delete".to_owned(),
    })]
    Ack { number: u64, version: Option<u64>, known: u64 },
    #[says("read {}", document.title())]
    #[detail("request {number}: read document {document} from the store")]
    #[asks]
    Read { number: u64, document: DocumentId },

    /// A client's request to read `document` from a derived copy (cache, search index or assistant). `number` is the request's
    /// ID.
    #[says("look up {}", document.title())]
    #[detail("request {number}: look up document {document}")]
    #[asks]
    Lookup { number: u64, document: DocumentId },
    /// The response to a read: `row` is the content of the document `source`. That is the requested document, unless an injected
    /// bug made the AI assistant quote a different one.
    #[says("{row}")]
    #[detail("response to request {number}: {}", describe_document_version(*source, row))]
    Found { number: u64, source: DocumentId, row: VersionedRow },
    /// A derived copy (cache, search index or assistant) rejects the read with the request ID `number`, because it has
    /// not synced with the store recently enough. The client then reads from the store.
    #[says("too stale")]
    #[detail("response to request {number}: this copy may be too stale, so read from the store instead")]
    TooStale { number: u64 },

    /// A cache miss. The client should fetch the document and fill the cache using `lease`.
    #[says("cache miss")]
    #[detail(
        "response to request {number}: cache miss; fetch the document from the store and fill the cache using \
         lease {}",
        strip_incarnation_bits(*lease)
    )]
    Miss { number: u64, lease: u64 },
    #[says("wait")]
    #[detail("response to request {number}: wait, because another client is already fetching the document")]
    Wait { number: u64 },
    #[says("cache fill")]
    #[detail("cache fill with lease {}: {}", strip_incarnation_bits(*lease), describe_document_version(*document, row))]
    #[asks]
    Fill { document: DocumentId, row: VersionedRow, lease: u64 },

    /// A derived copy polls the store for the changes after change log position `place`. `asked` is the send time on the copy's
    /// clock.
    #[says("poll changes")]
    #[detail("requests the changes after position {place} of the change log")]
    #[asks]
    #[routine]
    Poll { place: u64, asked: Time },
    /// The store's response to a poll: the latest version of each document that changed after change log position `after`, up to
    /// `upto`. `asked` echoes the poll's send time.
    #[says("{}", summarize_document_changes(rows))]
    #[detail("{}", if rows.is_empty() { format!("no changes after position {after}") } else { format!("the changes from position {after} to position {upto}: {}", list_document_changes(rows)) })]
    #[routine(rows.is_empty())]
    Changes { asked: Time, after: u64, upto: u64, rows: Arc<[(DocumentId, VersionedRow)]> },
    /// With the injected bug `dual_write`, the store notifies a derived copy of one change. The store never resends the
    /// notification, so the copy misses the change if the message is lost.
    #[says("{row}")]
    #[detail("change notification: {}", describe_document_version(*document, row))]
    Publish { document: DocumentId, row: VersionedRow },
}

impl Message {
    /// Returns the ID of the request that this message responds to, if it is a response.
    pub fn answered_request_id(&self) -> Option<u64> {
        match *self {
            Self::Ack { number, .. } | Self::Found { number, .. } | Self::TooStale { number } => Some(number),
            Self::Miss { number, .. } | Self::Wait { number } => Some(number),
            _ => None,
        }
    }
}

fn describe_write_request(document: DocumentId, text: &str, is_deletion: bool) -> String {
    if is_deletion {
        return format!("delete document {document}");
    }
    format!("write {text} to document {document}")
}

/// Returns a short label for a poll response: the first changed document's text and how many more changed, as in `milk
/// and 2 more`, or `no changes`.
fn summarize_document_changes(rows: &[(DocumentId, VersionedRow)]) -> String {
    match rows {
        [] => "no changes".to_owned(),
        [(_, row)] => row.to_string(),
        [(_, row), others @ ..] => format!("{row} and {} more", others.len()),
    }
}

/// Lists every change in a batch, as in `cafe/menu = milk, club/menu = tea`.
fn list_document_changes(rows: &[(DocumentId, VersionedRow)]) -> String {
    join_with(rows.iter().map(|(document, row)| format!("{document} = {row}")), ", ")
}

/// Returns a clause that says what `document` contains in `row` and at which version, or that it was deleted or does
/// not exist.
pub(super) fn describe_document_version(document: DocumentId, row: &VersionedRow) -> String {
    match row.version {
        0 => format!("document {document} does not exist"),
        version if row.gone => format!("document {document} was deleted in version {version}"),
        version => format!("document {document} contains {} (version {version})", row.text),
    }
}
