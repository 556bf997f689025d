//! The client workload. Clients write and delete documents at the store, and read them through the cache, the search index or the
//! assistant. They fall back to the store if a copy does not respond or is too stale.

use super::ServiceKind::{self, AiAssistant, Cache, PrimaryStore, SearchIndex};
use super::document::{DocumentId, VersionedRow, document_title, parse_title_index};
use super::fact::StoreReadReason::{self, *};
use super::settings::{CACHE_RETRY_INTERVAL, MAX_LOOKUP_RETRIES, node_id_of};
use super::{Context, DerivedDataLab, Fact, FreshnessPolicy, Message, Settings, Timer};
use ClientOperation::{Delete, Put, Read};
use sim::client::{excerpt, unique_value};
use sim::prelude::*;

/// The maximum length of a document's text, in bytes.
const MAX_DOCUMENT_TEXT_BYTES: usize = 200;
/// The prefix of a tombstone's text. A unique number follows it, so that the consistency checker can tell deletions
/// apart.
const TOMBSTONE_TEXT_PREFIX: &str = "deleted";

/// A client actor: its unanswered request, if any, and its [`ClientState`].
type ClientActor = Client<ClientState>;
/// A request that the client has issued and that is still waiting for its response.
type PendingOp = OutstandingRequest<DocumentRequest>;

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum ClientOperation {
    Put(Arc<str>),
    Delete,
    /// Reads the document from the given derived copy: the cache, the search index or the assistant.
    Read(ServiceKind),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct DocumentRequest {
    /// The index of the document's title in [`super::document::DOCUMENT_TITLES`].
    title_index: u8,
    operation: ClientOperation,
}

impl DocumentRequest {
    /// Returns a short label, such as `menu=milk`, `delete menu` or `search for menu`.
    pub fn short_label(&self) -> String {
        let title = document_title(self.title_index);
        match &self.operation {
            Put(text) => format!("{title}={text}"),
            Delete => format!("delete {title}"),
            Read(SearchIndex) => format!("search for {title}"),
            Read(AiAssistant) => format!("ask about {title}"),
            Read(_) => format!("get {title}"),
        }
    }
}

/// Where the client sends its current read: first to a derived copy (cache, search index or assistant), then to the
/// primary store if the copy cannot serve it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
enum ReadTarget {
    #[default]
    DerivedCopy,
    /// After a cache miss, the client reads from the store and then fills the cache, using the lease with this ID.
    PrimaryStoreForCacheFill {
        lease_id: u64,
    },
    PrimaryStore,
}

/// The client's session: its progress with the pending request, and the versions that it has seen.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ClientState {
    /// How many requests this client has issued, not counting retries. It makes the text of each generated write
    /// unique.
    issued_request_count: u64,
    /// The text that the pending request writes.
    pending_write_text: Arc<str>,
    read_target: ReadTarget,
    /// How many times the cache has told the pending read to wait for another client's fill. Above
    /// `MAX_LOOKUP_RETRIES`, the client reads from the store.
    lookup_retry_count: u32,
    /// The row whose text the client has read from the store, while it waits for a second read to supply the version. Only the
    /// injected bug `non_atomic_version` splits the read like this. A write between the two reads pairs the old text with the new
    /// version, so the cache mistakes it for current.
    row_awaiting_version_read: Option<VersionedRow>,
    /// The newest version of each document that the client has seen.
    newest_seen_versions: SortedMap<DocumentId, u64>,
    /// The pair `(requested document, returned document)` for the latest successful request, or `None` before the first.
    /// Invariants compare the two to detect a response that came from the wrong document.
    pub told: Option<(DocumentId, DocumentId)>,
}

impl ClientState {
    fn record_seen_version(&mut self, document: DocumentId, version: u64) {
        let known = self.newest_seen_versions.entry(document).or_default();
        *known = version.max(*known);
    }

    /// Returns a number that is unique to this client's next request, across all clients. It goes into the text of a generated
    /// write, or of the tombstone that a deletion stores, so that the consistency checker can tell which request a read observed.
    fn unique_number_for_write_text(&self, context: &Context<'_>) -> u64 {
        let (clients, me) = (u64::from(context.settings().clients.max(1)), u64::from(context.me().number()));
        self.issued_request_count * clients + me - 1
    }
}

fn requested_document(request: &DocumentRequest, context: &Context<'_>) -> DocumentId {
    DocumentId { customer: context.settings().tenant_index_of(context.me()), subject: request.title_index }
}

impl Requests for ClientState {
    type Protocol = DerivedDataLab;
    type Request = DocumentRequest;

    sim::default_pacing!(Timer, Settings);

    /// Parses a command's arguments: `menu=milk` for `put`, otherwise `menu`.
    fn read(verb: &str, arguments: &[Arc<str>]) -> Result<DocumentRequest, String> {
        let (name, operation) = match (verb, arguments) {
            ("put", [pair]) => {
                let (name, text) =
                    pair.split_once('=').ok_or("expected DOCUMENT=TEXT, as in “put c1 menu=milk”")?;
                if text.starts_with(TOMBSTONE_TEXT_PREFIX) {
                    return Err(format!(
                        "a document's text cannot begin with “{TOMBSTONE_TEXT_PREFIX}”, because that word marks a deletion"
                    ));
                }
                if text.is_empty() || text.len() > MAX_DOCUMENT_TEXT_BYTES {
                    return Err(format!(
                        "“{}” is not valid document text; use one word of at most {MAX_DOCUMENT_TEXT_BYTES} bytes, \
                         as in “put c1 menu=milk”",
                        excerpt(text)
                    ));
                }
                (name, Put(text.into()))
            }
            ("put", _) => return Err("expected one DOCUMENT=TEXT, as in “put c1 menu=milk”".to_owned()),
            ("delete", [name]) => (&**name, Delete),
            ("find", [name]) => (&**name, Read(SearchIndex)),
            ("ask", [name]) => (&**name, Read(AiAssistant)),
            (_, [name]) => (&**name, Read(Cache)),
            _ => return Err(format!("expected one document, as in “{verb} c1 menu”")),
        };
        Ok(DocumentRequest { title_index: parse_title_index(name)?, operation })
    }

    /// Picks a random request. Every write has a unique text, which makes histories easy to check.
    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<DocumentRequest> {
        let (mut rng, settings) = (context.new_rng(), context.settings());
        let title_index = rng.random_range(0..settings.documents.max(1));
        let operation = match (rng.random_range(0..100) < settings.reads_share, rng.random_range(0..4)) {
            (true, 0) => Read(SearchIndex),
            (true, 1) => Read(AiAssistant),
            (true, _) => Read(Cache),
            (false, 0) => Delete,
            (false, _) => Put(unique_value(client.memory.unique_number_for_write_text(context))),
        };
        Some(DocumentRequest { title_index, operation })
    }

    fn begin(&mut self, request: &DocumentRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let number = self.unique_number_for_write_text(context);
        self.issued_request_count += 1;
        (self.read_target, self.lookup_retry_count, self.row_awaiting_version_read) = Default::default();
        context.cancel_timer(Timer::CacheRetry);
        let (function, node) = match &request.operation {
            Put(text) => {
                self.pending_write_text = Arc::clone(text);
                ("put", PrimaryStore)
            }
            Delete => {
                self.pending_write_text = format!("{TOMBSTONE_TEXT_PREFIX}{number}").into();
                ("write", PrimaryStore)
            }
            Read(kind) => ("get", *kind),
        };
        let input = (function != "get").then(|| self.pending_write_text.to_value());
        let key = requested_document(request, context).to_string();
        let id = context.invoke_operation(function, &key, input, request.short_label());
        context.report_fact(Fact::RequestSent { text: request.short_label().into(), node: node_id_of(node) });
        (id, node_id_of(node))
    }

    /// Sends the pending request. After a timeout, the retry always goes to the store.
    fn send(&mut self, pending: &mut PendingOp, is_retry: bool, context: &mut Context<'_>) -> Option<Span> {
        let (number, document) = (pending.number, requested_document(&pending.request, context));
        if is_retry {
            (self.read_target, self.row_awaiting_version_read) = (ReadTarget::PrimaryStore, None);
        }
        let message = match (&pending.request.operation, self.read_target) {
            (Read(_), ReadTarget::DerivedCopy) => Message::Lookup { number, document },
            (Read(_), _) => Message::Read { number, document },
            (ask, _) => {
                Message::Put { number, document, text: self.pending_write_text.clone(), gone: *ask == Delete }
            }
        };
        if !matches!(message, Message::Lookup { .. }) {
            pending.node = node_id_of(PrimaryStore);
        }
        if is_retry {
            let text = pending.request.short_label().into();
            context.report_fact(Fact::Retried { text, node: pending.node });
        }
        context.send(pending.node, message);
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, pending: &PendingOp, context: &mut Context<'_>) {
        context.report_fact(Fact::GaveUp { text: pending.request.short_label().into() });
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        let Some(number) = message.answered_request_id() else { return };
        let Some(pending) = client.outstanding_request_for_response(number, context) else { return };
        let document = requested_document(&pending.request, context);
        let waits_for_copy = client.memory.read_target == ReadTarget::DerivedCopy;
        match message {
            Message::Ack { version: None, known, .. } => {
                let Some(open) = client.take_request_for_response(number, context) else { return };
                // The client now knows of another client's deletion, so it must not read an older version from a copy.
                client.memory.record_seen_version(document, known);
                let (text, answer) = (open.request.short_label().into(), "there is nothing to delete".into());
                context.report_fact(Fact::ResponseReceived {
                    text,
                    answer,
                    node: from,
                    document,
                    source: document,
                });
                // The request got a response, but it wrote nothing.
                context.describe_response(open.id, "there is nothing to delete");
                client.complete_request(open.id, OperationOutcome::Failed, Some(Value::Nil), from, context);
            }
            Message::Ack { version: Some(version), .. } => {
                let row = VersionedRow { version, ..VersionedRow::default() };
                complete_request(client, from, document, row, context);
            }
            Message::Found { source, row, .. } => on_read_response(client, from, source, row, context),
            _ if !waits_for_copy => {}
            Message::TooStale { .. } => fall_back_to_store(client, None, DerivedCopyTooStale, context),
            Message::Miss { lease, .. } => fall_back_to_store(client, Some(lease), CacheMiss, context),
            Message::Wait { .. } => {
                client.memory.lookup_retry_count += 1;
                if client.memory.lookup_retry_count > MAX_LOOKUP_RETRIES {
                    fall_back_to_store(client, None, FillWaitTimedOut, context);
                } else {
                    context.set_timer(Timer::CacheRetry, CACHE_RETRY_INTERVAL);
                }
            }
            _ => {}
        }
    }
}

/// Asks the cache for the document again, because the client that was fetching it may have cached it by now. Does
/// nothing if the read has already moved on to the store.
pub(super) fn retry_cache_lookup(client: &mut ClientActor, context: &mut Context<'_>) {
    if client.memory.read_target == ReadTarget::DerivedCopy {
        client.send_outstanding_request(false, context);
    }
}

/// Resends the client's pending read to the primary store, and reports `why`. With a `lease_id`, the client later puts
/// the result in the cache.
fn fall_back_to_store(
    client: &mut ClientActor,
    lease_id: Option<u64>,
    why: StoreReadReason,
    context: &mut Context<'_>,
) {
    let Some(open) = client.outstanding_request() else { return };
    let document = requested_document(&open.request, context);
    context.report_fact(Fact::Fetches { document, why });
    context.rule("read", || format!("reads {document} from the store, because {}", why.explanation()));
    client.memory.read_target = lease_id
        .map_or(ReadTarget::PrimaryStore, |lease_id| ReadTarget::PrimaryStoreForCacheFill { lease_id });
    client.send_outstanding_request(false, context);
}

/// Handles the `row` returned for the pending read: fills the cache with it if the read followed a cache miss, then completes the
/// read. With session guarantees, the client instead retries at the primary store if a derived copy returned an older version
/// than the client has already seen.
fn on_read_response(
    client: &mut ClientActor,
    responder: ActorId,
    returned_document: DocumentId,
    mut row: VersionedRow,
    context: &mut Context<'_>,
) {
    let Some(open) = client.outstanding_request() else { return };
    let document = requested_document(&open.request, context);
    let (freshness, reads_separately) =
        (context.settings().freshness, context.settings().potholes.non_atomic_version);
    let (is_store, read_target) = (responder == node_id_of(PrimaryStore), client.memory.read_target);
    let seen_version = client.memory.newest_seen_versions.get(&document).copied().unwrap_or_default();
    let has_session_guarantees = freshness == FreshnessPolicy::Session;
    if !is_store && has_session_guarantees && row.version < seen_version {
        if read_target == ReadTarget::DerivedCopy {
            fall_back_to_store(client, None, ClientSawNewerVersion, context);
        }
        return;
    }
    if is_store && let ReadTarget::PrimaryStoreForCacheFill { lease_id: lease } = read_target {
        let mut text_version = row.version;
        if reads_separately {
            let Some(first) = client.memory.row_awaiting_version_read.take() else {
                context.rule("read", || {
                    format!(
                        "gets the text of {document} ({row}), and asks for its version in a second request"
                    )
                });
                context.concerns(&document);
                client.memory.row_awaiting_version_read = Some(row);
                return client.send_outstanding_request(false, context);
            };
            text_version = first.version;
            row = VersionedRow { version: row.version, ..first };
        }
        context.rule("read", || {
            let how = match text_version {
                version if version == row.version => "",
                0 => ", although it read that empty text before the document existed",
                version => &format!(", although it read that text from version {version}"),
            };
            format!("sends “{row}” to the cache as version {} of {document}{how}", row.version)
        });
        context.send(node_id_of(Cache), Message::Fill { document, row: row.clone(), lease });
    }
    complete_request(client, responder, returned_document, row, context);
}

fn complete_request(
    client: &mut ClientActor,
    responder: ActorId,
    returned_document: DocumentId,
    row: VersionedRow,
    context: &mut Context<'_>,
) {
    let Some(pending) = client.take_outstanding_request() else { return };
    let document = requested_document(&pending.request, context);
    let is_read = matches!(pending.request.operation, Read(_));
    if returned_document == document {
        client.memory.record_seen_version(document, row.version);
    }
    client.memory.told = Some((document, returned_document));
    let answer = if is_read { row.to_string() } else { "ok".to_owned() }.into();
    let text = pending.request.short_label().into();
    let fact = Fact::ResponseReceived { text, answer, node: responder, document, source: returned_document };
    context.report_fact(fact);
    let output = is_read.then(|| row.to_value());
    client.complete_request(pending.id, OperationOutcome::Ok, output, responder, context);
}

/// Returns the command that a user would type to issue the same operation.
pub(super) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    let OperationRecord { client, label, .. } = operation;
    match label.rsplit_once(' ') {
        Some(("ask about", title)) => Some(format!("ask {client} {title}")),
        Some(("search for", title)) => Some(format!("find {client} {title}")),
        Some((verb, title)) => Some(format!("{verb} {client} {title}")),
        None => Some(format!("put {client} {label}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(verb: &str, words: &str) -> Result<DocumentRequest, String> {
        ClientState::read(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn manual_requests_are_parsed() {
        for (verb, words, label) in [
            ("put", "menu=milk", "menu=milk"),
            ("delete", "offer", "delete offer"),
            ("get", "rules", "get rules"),
            ("find", "menu", "search for menu"),
            ("ask", "hours", "ask about hours"),
        ] {
            assert_eq!(request(verb, words).unwrap().short_label(), label);
        }
    }

    #[test]
    fn invalid_requests_are_rejected() {
        let long = format!("menu={}", "y".repeat(MAX_DOCUMENT_TEXT_BYTES + 1));
        for (verb, words) in [
            ("put", "menu"),
            ("put", ""),
            ("put", "menu="),
            ("put", "menus=milk"),
            ("put", "menu=deleted7"),
            ("put", &long),
            ("get", ""),
            ("get", "menu offer"),
            ("delete", "milk"),
        ] {
            assert!(request(verb, words).is_err(), "{verb} {words}");
        }
    }
}
