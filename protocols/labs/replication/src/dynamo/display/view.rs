//! The lab's views: inspector fields for each actor, a table of the keys on each node, and the hash ring.
//!
//! Conditions can refer to these fields: `members`, `suspects`, `keys`, `hints`, `coordinates` and `values` on a node; `asks`,
//! `waits`, `queue` and `knows` on a client.

use crate::dynamo::message::format_versions;
use crate::dynamo::node::ring_from_members;
use crate::dynamo::ring::key_ring_position;
use crate::dynamo::{Actor, ClientState, Durable, DynamoLab, Key, MembershipView, Node, Ring, fact};
use sim::kit::inspector::*;
use sim::view::{HashRingKey, HashRingToken, HashRingView};
use std::sync::Arc;

/// The maximum number of keys to display.
const MAX_SHOWN_KEYS: usize = 40;

pub(crate) fn describe_actor(id: ActorId, state: Option<&Actor>, durable: &Durable, view: &mut ActorView) {
    match state {
        Some(Actor::Node(node)) => describe_node(id, node, view),
        Some(Actor::Client(client)) => describe_client(client, view),
        None if id.is_client() => {}
        None => {
            view.add_field("keys", "keys on disk", durable.entries.len(), "");
            view.add_field("hints", "hints on disk", durable.hints.len(), "");
        }
    }
}

fn describe_node(id: ActorId, node: &Node, view: &mut ActorView) {
    let is_member = node.members().contains(id);
    view.role = Some(if is_member { fact::MEMBER_ROLE } else { fact::NON_MEMBER_ROLE });
    let (keys, hints) = (node.durable().entries.len(), node.durable().hints.len());
    let kept = pluralize(keys as u64, "key");
    view.headline = format!("{} storing {kept}", if is_member { "Ring member" } else { "Not in the ring," });
    let suspects = node.suspected_peers();
    let names = if suspects.is_empty() { "no other node".to_owned() } else { join_as_prose_list(suspects) };
    view.subline = format!("Suspects {names}");
    if hints > 0 {
        view.badge = pluralize(hints as u64, "hint");
    }
    view.add_field("members", "ring members", node.members(), "joined");
    view.add_field("suspects", "suspected nodes", join_or_fallback(suspects, " ", "none"), "suspected");
    view.add_field("keys", "keys stored", keys, "stored");
    for (key, entry) in node.durable().entries.iter().take(MAX_SHOWN_KEYS) {
        let siblings = entry.versions().len();
        if siblings > 1 {
            view.add_field("siblings", "siblings", format!("{siblings} for key “{key}”"), "stored");
        }
    }
    view.add_field("hints", "hints held", hints, "hints");
    for ((owner, key), entry) in node.durable().hints.iter().take(MAX_SHOWN_KEYS) {
        view.add_field("hint", "hint", format!("{key} = {entry}, held for {owner}"), "hinted");
    }
    view.add_field("coordinates", "coordinating", pluralize(node.in_flight_count(), "request"), "");

    let entries = node.durable().entries.iter().take(MAX_SHOWN_KEYS);
    let values = entries.map(|(key, entry)| format!("{key}={}", join_with(entry.versions(), "|")));
    view.add_field("values", "stored values", join_or_fallback(values, ", ", "none"), "stored");
}

fn describe_client(client: &Client<ClientState>, view: &mut ActorView) {
    client.fill_view(view, |request| request.label());
    for (key, clock) in client.memory.contexts.iter().take(MAX_SHOWN_KEYS) {
        let context = if clock.is_empty() { "empty".to_owned() } else { clock.to_string() };
        view.add_field(
            "context",
            "causal context",
            format!("{context} for key “{key}”"),
            "response-received",
        );
    }
}

// --- strips ---

/// A node's stored data, read from disk if the node is down.
pub(crate) struct NodeStorageView<'a> {
    pub id: ActorId,
    pub durable: &'a Durable,
    is_up: bool,
}

pub(crate) fn node_storage_views<'a>(cluster: &'a Cluster<'_, DynamoLab>) -> Vec<NodeStorageView<'a>> {
    let nodes = cluster.nodes_with_disks(Actor::node);
    let nodes = nodes.map(|(id, node, disk)| (id, node.map_or(disk, Node::durable), node.is_some()));
    nodes.map(|(id, durable, is_up)| NodeStorageView { id, durable, is_up }).collect()
}

/// Returns the first `MAX_SHOWN_KEYS` keys, in sorted order, that any node stores as its own data or as a hint for another node.
pub(crate) fn stored_keys(stores: &[NodeStorageView<'_>]) -> Vec<Key> {
    let own = stores.iter().flat_map(|store| store.durable.entries.keys());
    let hinted = stores.iter().flat_map(|store| store.durable.hints.keys().map(|(_, key)| key));
    own.chain(hinted).cloned().collect::<SortedSet<Key>>().into_iter().take(MAX_SHOWN_KEYS).collect()
}

/// Builds the view of the hash ring and its keys.
pub(crate) fn hash_ring_view(cluster: &Cluster<'_, DynamoLab>, ring: &Ring) -> HashRingView {
    let stores = node_storage_views(cluster);
    build_ring_view(&stores, ring, cluster.settings.n, &stored_keys(&stores))
}

pub(crate) fn state_panels(cluster: &Cluster<'_, DynamoLab>) -> Vec<StatePanel> {
    let (stores, ring) = (node_storage_views(cluster), merged_membership_ring(cluster));
    let (keys, replica_count) = (stored_keys(&stores), cluster.settings.n);
    let keys_legend = "A bar separates siblings, and an arrow marks a hint for another node. Pale entries are deleted \
                  or not stored on that node. Entries are outlined where the replicas disagree.";
    let ring_legend =
        "Each token owns the arc that ends at it, and a key is stored on the next N nodes clockwise.";
    let table = StatePanelBody::Table(versions_by_node_table(&stores, &ring, replica_count, &keys));
    let ring = StatePanelBody::Ring(build_ring_view(&stores, &ring, replica_count, &keys));
    vec![
        StatePanel { title: "Keys", legend: keys_legend, body: table },
        StatePanel { title: "Ring", legend: ring_legend, body: ring },
    ]
}

/// Returns the ring built from the merge of all nodes' views of the membership.
pub(crate) fn merged_membership_ring(cluster: &Cluster<'_, DynamoLab>) -> Ring {
    let mut members = MembershipView::initial(cluster.settings.nodes);
    let nodes = cluster.nodes_with_disks(Actor::node);
    for view in nodes.filter_map(|(_, node, disk)| node.map(Node::members).or(disk.members.as_deref())) {
        members.merge(view);
    }
    ring_from_members(&members, cluster.settings.vnodes)
}

fn versions_by_node_table(stores: &[NodeStorageView<'_>], ring: &Ring, copies: u16, keys: &[Key]) -> Table {
    let owners: Vec<_> = keys.iter().map(|key| ring.replicas_at(key_ring_position(key), copies)).collect();
    let disagree = keys.iter().zip(&owners).map(|(key, owners)| replicas_disagree(stores, owners, key));
    let disagree: Vec<bool> = disagree.collect();
    let rows = stores.iter().filter(|it| it.is_up || !it.durable.entries.is_empty()).map(|it| {
        let cell = |at: usize| {
            stored_versions_table_cell(it.durable, &keys[at], owners[at].contains(&it.id), disagree[at])
        };
        TableRow::for_actor(it.id, (0..keys.len()).map(cell))
    });
    Table { columns: keys.to_vec(), rows: rows.collect() }
}

fn replicas_disagree(stores: &[NodeStorageView<'_>], owners: &[ActorId], key: &Key) -> bool {
    let replicas = stores.iter().filter(|store| owners.contains(&store.id));
    let mut entries = replicas.map(|store| store.durable.entries.get(key).cloned().unwrap_or_default());
    entries.next().is_some_and(|first| entries.any(|entry| !entry.has_same_versions(&first)))
}

/// Builds the table cell that shows what one node stores for `key`: its own versions, then each hint with an arrow to its
/// intended replica. The two flags affect the cell's style. `is_replica` is true if the node is a replica of the key, and
/// `disagree` if the replicas hold different versions.
fn stored_versions_table_cell(durable: &Durable, key: &Key, is_replica: bool, disagree: bool) -> TableEntry {
    let own = durable.entries.get(key);
    let hints: Vec<_> = durable.hints_for_key(key).collect();
    let mut text = own.map_or_else(String::new, |entry| entry.to_string());
    let mut detail = own.map_or_else(String::new, |entry| format_versions(entry));
    for (owner, entry) in &hints {
        let space = if text.is_empty() { "" } else { ", " };
        text.push_str(&format!("{space}{entry} → {owner}"));
        detail.push_str(&format!("{space}hint for {owner}: {}", format_versions(entry)));
    }
    let tone = match own {
        _ if !hints.is_empty() || (own.is_some() && !is_replica) => Emphasis::InTransition,
        _ if is_replica && disagree => Emphasis::Divergent,
        Some(entry) if !entry.is_deleted() => Emphasis::Plain,
        _ => Emphasis::Faint,
    };
    if text.is_empty() {
        return TableEntry::new(if is_replica { "–" } else { "" }).emphasised(tone);
    }
    let shown = own.or(hints.first().map(|(_, entry)| *entry));
    let version = shown.map_or(0, |entry| entry.combined_clock().write_count());
    TableEntry::new(text).emphasised(tone).with_version(version).with_tooltip(detail)
}

fn build_ring_view(stores: &[NodeStorageView<'_>], ring: &Ring, copies: u16, keys: &[Key]) -> HashRingView {
    let up = |node: ActorId| stores.iter().any(|store| store.id == node && store.is_up);
    let points = ring.tokens().iter().map(|&(at, actor)| HashRingToken { at, actor, up: up(actor) });
    let of = |key: &Key| {
        let at = key_ring_position(key);
        let owners = ring.replicas_at(at, copies);
        let strays = stores.iter().filter(|store| {
            let has = store.durable.entries.contains_key(key);
            let has_hint = store.durable.hints_for_key(key).next().is_some();
            has_hint || has != owners.contains(&store.id)
        });
        HashRingKey { at, name: Arc::clone(key), strays: strays.map(|store| store.id).collect(), owners }
    };
    HashRingView { points: points.collect(), keys: keys.iter().map(of).collect() }
}
