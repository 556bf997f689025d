//! The lab's views: each node's role and log position, a table that compares every copy's documents with the store's, and a table
//! of the assistant's cached answers.
//!
//! Conditions can refer to these fields: `place` on the store and the copies; `model` and `next` on the assistant; `asks`,
//! `waits` and `queue` on a client.

use super::ServiceKind::{self, PrimaryStore};
use super::assistant::{CachedAnswer, RetrievalAugmentedAssistant};
use super::document::{DOCUMENT_TITLES, DocumentId, VersionedRow};
use super::{Actor, DerivedDataLab, DurableState, Settings, node_id_of};
use sim::kit::inspector::*;

/// The state of every node and client of this lab at the displayed time.
pub(super) type ClusterState<'a> = Cluster<'a, DerivedDataLab>;

pub(super) fn describe_actor(_: ActorId, state: Option<&Actor>, stored: &DurableState, view: &mut ActorView) {
    let kind = ServiceKind::of_node(view.id);
    if let Some(kind) = kind.filter(|_| state.is_some()) {
        view.role = Some(kind.display_role());
    }
    let position = match state {
        Some(Actor::Store(store)) => {
            view.headline = "Primary store (the source of truth)".to_owned();
            store.in_memory_state().last_position()
        }
        Some(Actor::Cache(cache)) => {
            view.headline = "Cache of recently read documents".to_owned();
            cache.follower.applied_change_log_position()
        }
        Some(Actor::Index(index)) => {
            view.headline = "Search index".to_owned();
            index.follower.applied_change_log_position()
        }
        Some(Actor::Assistant(assistant)) => {
            view.headline = "AI assistant that quotes documents".to_owned();
            view.add_field("model", "embedding model", assistant.vectors.model, "switches");
            if let Some(next) = &assistant.next {
                view.subline = format!("Re-embedding all documents with model {}", next.model);
                let done = pluralize(next.of.len() as u64, "document");
                view.add_field("next", "re-embedded so far", done, "embeds");
            }
            assistant.index.follower.applied_change_log_position()
        }
        Some(Actor::Client(client)) => {
            client.fill_view(view, super::client::DocumentRequest::short_label);
            if let Some((document, _)) = client.memory.told {
                view.headline = format!("Client of the tenant “{}”", document.tenant_name());
                view.badge = format!("tenant {}", document.tenant_name());
            }
            return;
        }
        None if kind == Some(PrimaryStore) => stored.last_position(),
        None => return,
    };

    if view.subline.is_empty() {
        view.subline = match kind {
            Some(PrimaryStore) => format!("Has {} in its change log", pluralize(position, "change")),
            _ => format!("At position {position} of the change log"),
        };
    }
    view.add_field("position", "change log position", position, "");
}

/// Returns the version of document `id` on the node that runs the service `kind`. Returns `None` if that node is a
/// crashed derived copy, or is the cache and has no entry for the document.
pub(super) fn row_held_by(
    cluster: &ClusterState<'_>,
    kind: ServiceKind,
    id: DocumentId,
) -> Option<VersionedRow> {
    match cluster.actor_state(node_id_of(kind)) {
        Some(Actor::Store(store)) => Some(store.in_memory_state().row_or_default(id)),
        Some(Actor::Cache(cache)) => cache.cached_row(id).cloned(),
        Some(Actor::Index(index)) => Some(index.row_or_default(id)),
        Some(Actor::Assistant(assistant)) => Some(assistant.index.row_or_default(id)),
        None if kind == PrimaryStore => Some(cluster.disk(node_id_of(kind))?.row_or_default(id)),
        _ => None,
    }
}

/// Returns the primary store's version of `document`, from its disk if it is down, or an empty row with version 0 if
/// the document was never written.
pub(super) fn row_in_store(cluster: &ClusterState<'_>, document: DocumentId) -> VersionedRow {
    row_held_by(cluster, PrimaryStore, document).unwrap_or_default()
}

// --- state panels ---

pub(super) fn state_panels(cluster: &ClusterState<'_>) -> Vec<StatePanel> {
    let assistant = cluster.actor_state(node_id_of(ServiceKind::AiAssistant)).and_then(Actor::assistant);
    vec![document_copies_table(cluster), cached_answers_table(assistant)]
}

/// Returns the documents to display: those that the automatic workload uses, plus any other for which `written`
/// returns true.
pub(super) fn shown_documents(settings: &Settings, written: impl Fn(DocumentId) -> bool) -> Vec<DocumentId> {
    let of = |customer| (0..DOCUMENT_TITLES.len() as u8).map(move |subject| DocumentId { customer, subject });
    let is_shown = |document: &DocumentId| document.subject < settings.documents || written(*document);
    (0..settings.tenants).flat_map(of).filter(is_shown).collect()
}

/// Builds the table of each node's version of every document, one row per node. Entries that differ from the store's
/// are outlined.
fn document_copies_table(cluster: &ClusterState<'_>) -> StatePanel {
    let all = shown_documents(cluster.settings, |document| row_in_store(cluster, document).version > 0);
    let row = |kind: ServiceKind| {
        let node = node_id_of(kind);
        let cache = cluster.actor_state(node).and_then(Actor::cache);
        let entry = |document: DocumentId| {
            let Some(row) = row_held_by(cluster, kind, document) else {
                return match cache.is_some_and(|cache| cache.has_outstanding_lease(document)) {
                    true => TableEntry::new("fetching…").emphasised(Emphasis::InTransition),
                    false => TableEntry::new("–").emphasised(Emphasis::Faint),
                };
            };
            let tone = match row.text == row_in_store(cluster, document).text {
                false => Emphasis::Divergent,
                true if row.is_absent_or_deleted() => Emphasis::Faint,
                true => Emphasis::Plain,
            };
            let tooltip = super::message::describe_document_version(document, &row);
            TableEntry::new(row.to_string()).emphasised(tone).with_tooltip(tooltip)
        };
        let mut entries: Vec<TableEntry> = all.iter().copied().map(entry).collect();
        entries.push(TableEntry::new(format_staleness(cluster, kind)));
        TableRow { actor: Some(node), name: format!("{node} {}", kind.role_name()).into(), entries }
    };
    let columns = all.iter().map(DocumentId::to_string).chain(["estimated age".to_owned()]);
    let legend = "Outlined entries differ from the primary store. The last column shows each copy's own estimate of \
                  its staleness.";
    StatePanel::table("Documents", legend, columns, ServiceKind::ALL.map(row))
}

/// Formats a derived copy's estimate of its own staleness, as in `0.2 s old`, or `not synced`. Returns `down` for a
/// crashed node, and an empty string for a running store.
pub(super) fn format_staleness(cluster: &ClusterState<'_>, kind: ServiceKind) -> String {
    let node = node_id_of(kind);
    let follower = match cluster.actor_state(node) {
        Some(Actor::Cache(cache)) => cache.follower,
        Some(Actor::Index(index)) => index.follower,
        Some(Actor::Assistant(assistant)) => assistant.index.follower,
        Some(_) => return String::new(),
        None => return "down".to_owned(),
    };
    let clocks = cluster.clock_readings(node);
    let age = clocks.and_then(|(now, _)| follower.estimated_staleness(now, cluster.settings));
    age.map_or_else(|| "not synced".to_owned(), |age| format!("{:.1} s old", age.seconds()))
}

/// Builds a table with a row for each answer that the AI assistant has cached: the tenant, the quoted document, its
/// text and the embedding model's version. The table is empty if `assistant` is `None` (down).
fn cached_answers_table(assistant: Option<&RetrievalAugmentedAssistant>) -> StatePanel {
    let given = assistant.map_or(&[][..], |assistant| &assistant.given);
    let row = |given: &CachedAnswer| {
        let current_row = assistant.map(|it| it.index.row_or_default(given.source)).unwrap_or_default();
        let is_outdated = current_row.version != given.said.version;
        let tone = if is_outdated { Emphasis::Faint } else { Emphasis::Plain };
        let customer = DocumentId { customer: given.customer, subject: 0 }.tenant_name();
        let answer = if is_outdated { "outdated".to_owned() } else { current_row.to_string() };
        let texts = [given.source.to_string(), answer, given.model.to_string()];
        let entries = texts.map(|text| TableEntry::new(text).emphasised(tone)).into();
        TableRow { actor: Some(node_id_of(ServiceKind::AiAssistant)), name: customer.into(), entries }
    };
    let legend = "The answers that the assistant has cached for each tenant. An answer is pale if its source \
                  document has changed since.";
    StatePanel::table("Answers", legend, ["source", "answer", "model"], given.iter().map(row))
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::{ActorId, Parameters};

    #[test]
    fn there_is_a_column_for_each_document() {
        let settings = Settings::read(&Parameters::defaults(Settings::PARAMETERS));
        let named = |by_hand: &str| {
            let all = shown_documents(&settings, |document| document.to_string() == by_hand);
            all.iter().map(DocumentId::to_string).collect::<Vec<_>>()
        };
        assert_eq!(named(""), ["cafe/menu", "cafe/offer", "club/menu", "club/offer"]);
        assert_eq!(named("cafe/hours"), ["cafe/menu", "cafe/offer", "cafe/hours", "club/menu", "club/offer"]);
        assert_eq!(ActorId::node(4), node_id_of(ServiceKind::AiAssistant));
    }
}
