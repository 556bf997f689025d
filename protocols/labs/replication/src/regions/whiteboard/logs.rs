//! One range's log on each node, grouped by region.

use super::short_region_name;
use crate::regions::view::{
    ClusterState, all_node_ids, live_replica, log_and_commit_position, newest_leader,
};
use crate::regions::{Actor, RangeId, Region};
use ItemStyle::{Down, Faint, InTransition, Leader, Plain, Violation};
use sim::prelude::drawing::*;

/// How many of a log's latest writes are shown.
const MAX_WRITES: usize = 4;

pub(super) fn panel(cluster: &ClusterState<'_>, past: &TraceSoFar<'_>) -> Panel {
    let is_eu_only = past.subject("rows") == Some("eu");
    let range = if is_eu_only { RangeId::EuOnly } else { RangeId::AnyRegion };

    let mut graph = Graph { layout: GraphLayout::FixedGrid, ..Graph::default() };
    for (column, region) in (0..).zip([Region::West, Region::East, Region::Europe]) {
        let heading = DiagramItem::new(short_region_name(region), Plain).with_words("region");
        let mut card = GraphCard::new(heading).placed_at(column, 0);
        for id in all_node_ids().filter(|id| Region::of_actor(*id) == region) {
            // For EU-only rows, it matters which nodes have no copy.
            let empty = || is_eu_only.then(|| DiagramItem::new(&format!("{id}: no copy"), Faint));
            let key = listed_key(cluster, id).filter(|_| is_eu_only);
            card.lines.extend(log_line(cluster, id, range).or(key).or_else(empty));
        }
        graph.cards.push(card);
    }

    Panel::new("The writes that each node stores", Diagram::Graph(graph))
        .with_id("logs")
        .with_subject("rows", &if is_eu_only { "eu" } else { "unrestricted" })
}

/// A line for an EU-only key that a node outside Europe has in its metadata.
fn listed_key(cluster: &ClusterState<'_>, id: ActorId) -> Option<DiagramItem> {
    let Some(Actor::Node(node)) = cluster.actor_state(id) else { return None };
    let key =
        node.eu_keys_in_row_directory.iter().next().filter(|_| !RangeId::EuOnly.may_be_stored_on(id))?;
    Some(DiagramItem::new(&format!("{id}: key {key}"), Violation).with_words("metadata"))
}

/// A line with a replica's role and its latest writes, or `None` if the node has no replica of `range`.
fn log_line(cluster: &ClusterState<'_>, id: ActorId, range: RangeId) -> Option<DiagramItem> {
    let (log, _) = log_and_commit_position(cluster, id, range)?;
    let mut values =
        Vec::from_iter(log.entries().rev().take(MAX_WRITES).map(|entry| entry.value.to_string()));
    values.reverse();
    let is_abroad = !range.may_be_stored_on(id);
    if is_abroad && values.is_empty() {
        return None;
    }

    let is_newest = newest_leader(cluster, range).is_some_and(|(newest, _)| newest == id);
    let (role, style) = match live_replica(cluster, id, range) {
        None => (", down", Down),
        Some(_) if is_newest => (", leader", Leader),
        Some(replica) if replica.is_leader() => (", old leader", InTransition),
        Some(_) => ("", Plain),
    };
    let text = format!("{id}{role}: {}", join_or_fallback(values, ", ", "empty"));
    Some(DiagramItem::new(&text, if is_abroad { Violation } else { style }).with_words("log"))
}
